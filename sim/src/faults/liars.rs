//! The liars: the lies that they have been told to tell, and the data that they need.
//!
//! A lie is armed for every liar and changes the next messages of its kind. The message is chosen when the liar sends
//! it. Where a lie makes no sense for a message, it waits for the next one.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::random::Keys;
use crate::protocol::lie::{Field, How, Liar, Lie};
use crate::protocol::observation::{MessageKind, Observation, Seen};

/// How many messages of each kind a liar keeps for replays.
const PAST_MAX: usize = 8;
/// The most copies of a message in a flood.
const FLOOD_MAX: u8 = 32;

/// A lie that a liar has not told yet.
#[derive(Clone, Copy, Debug)]
struct Armed {
    liar: ReplicaId,
    lie: Lie,
    left: u8,
}

/// A message that a liar was going to send.
#[derive(Clone, Debug)]
struct Past<M> {
    liar: ReplicaId,
    kind: MessageKind,
    event: u64,
    message: M,
}

/// The liars of a run and their lies.
#[derive(Clone, Debug)]
pub struct Lies<M> {
    armed: Vec<Armed>,
    liars: Vec<Liar>,
    replicas: u8,
    /// Whether past messages are kept for replays.
    remembers: bool,
    past: Vec<Past<M>>,
    /// The last false message of each kind, for the other liars to agree with.
    false_claims: Vec<FalseClaim<M>>,
}

/// A false message, and the fields that lie in it.
#[derive(Clone, Debug)]
pub struct FalseClaim<M> {
    liar: ReplicaId,
    kind: MessageKind,
    /// The fields, with the ways in which they lie.
    pub lies: Vec<(Field, How)>,
    /// The message.
    pub message: M,
}

impl<M> Default for Lies<M> {
    fn default() -> Self {
        Lies {
            armed: Vec::new(),
            liars: Vec::new(),
            replicas: 1,
            remembers: false,
            past: Vec::new(),
            false_claims: Vec::new(),
        }
    }
}

impl<M: Clone> Lies<M> {
    /// Resets everything for a run with these liars. `remembers` says whether their messages are kept for replays.
    pub fn reset(&mut self, keys: &Keys, replicas: u8, liars: ReplicaSet, remembers: bool) {
        self.armed.clear();
        self.past.clear();
        self.false_claims.clear();
        self.replicas = replicas;
        self.remembers = remembers;
        self.liars.clear();
        for id in liars.iter().filter(|id| id.0 < replicas) {
            self.liars.push(Liar::new(id, replicas, keys.replicas()[id.index()]));
        }
    }

    /// The liars, lowest first.
    pub fn liars(&self) -> impl Iterator<Item = ReplicaId> + '_ {
        self.liars.iter().map(|liar| liar.id)
    }

    /// Whether past messages are kept.
    pub(crate) fn remembers(&self) -> bool {
        self.remembers
    }

    /// Arms the lie for every liar.
    pub fn arm(&mut self, lie: Lie) {
        for liar in &self.liars {
            self.armed.push(Armed { liar: liar.id, lie, left: lie.count.max(1) });
        }
    }

    /// Removes all lies that were not told yet.
    pub fn heal(&mut self) {
        self.armed.clear();
    }

    /// The first lie at or after position `from` that applies to this message, and the position after it.
    pub fn find(&self, from: usize, liar: ReplicaId, to: ReplicaId, kind: MessageKind) -> Option<(usize, Lie)> {
        let fits = |armed: &Armed| {
            let aimed = armed.lie.to.is_none_or(|wanted| wanted.0 % self.replicas == to.0);
            armed.liar == liar && armed.lie.kind == kind && aimed
        };
        let place = from + self.armed.get(from..)?.iter().position(fits)?;
        Some((place, self.armed[place].lie))
    }

    /// Records that the lie at this position was told. Returns whether that was the last time; the next lie then moves
    /// to its position.
    pub fn told(&mut self, place: usize) -> bool {
        self.armed[place].left -= 1;
        let last = self.armed[place].left == 0;
        if last {
            self.armed.remove(place);
        }
        last
    }

    /// The data that this liar can use.
    pub fn liar(&mut self, id: ReplicaId) -> Option<&mut Liar> {
        self.liars.iter_mut().find(|liar| liar.id == id)
    }

    /// Keeps a message that the liar was going to send during this event. Only one copy of a broadcast is kept.
    pub fn remember(&mut self, liar: ReplicaId, kind: MessageKind, event: u64, message: &M) {
        if !self.remembers {
            return;
        }
        let same = |past: &&Past<M>| past.liar == liar && past.kind == kind;
        if self.past.iter().rev().find(same).is_some_and(|past| past.event == event) {
            return;
        }
        if self.past.iter().filter(same).count() == PAST_MAX {
            let oldest = self.past.iter().position(|past| same(&past));
            oldest.map(|oldest| self.past.remove(oldest));
        }
        self.past.push(Past { liar, kind, event, message: message.clone() });
    }

    /// A past message of this liar and kind: the last one for amount 0, the one before it for 1, and so on, modulo
    /// their number.
    pub fn past(&self, liar: ReplicaId, kind: MessageKind, amount: u8) -> Option<&M> {
        let same = |past: &&Past<M>| past.liar == liar && past.kind == kind;
        let count = self.past.iter().filter(same).count();
        let back = usize::from(amount) % count.max(1);
        self.past.iter().rev().filter(same).nth(back).map(|past| &past.message)
    }

    /// Keeps a false message of this liar, if there are others who could agree with it.
    pub fn claims(&mut self, liar: ReplicaId, kind: MessageKind, lies: &[(Field, How)], message: &M) {
        if self.liars.len() > 1 && !lies.is_empty() {
            self.false_claims.retain(|said| said.liar != liar || said.kind != kind);
            self.false_claims.push(FalseClaim { liar, kind, lies: lies.to_vec(), message: message.clone() });
        }
    }

    /// The last false message of this kind from another liar.
    pub fn claim_of_others(&self, liar: ReplicaId, kind: MessageKind) -> Option<&FalseClaim<M>> {
        self.false_claims.iter().rev().find(|said| said.liar != liar && said.kind == kind)
    }

    /// Records the positions that a liar assigns as a primary.
    pub fn observe(&mut self, seen: &Seen) {
        let Observation::Appended { view, op, .. } = seen.what else { return };
        let Some(liar) = seen.who.replica().and_then(|id| self.liar(id)).filter(|liar| liar.leads(view)) else {
            return;
        };
        match liar.assigned.iter_mut().find(|(led, ..)| *led == view) {
            Some((_, first, last)) => (*first, *last) = (op.min(*first), op.max(*last)),
            None => liar.assigned.push((view, op, op)),
        }
    }
}

/// The number of copies in a flood.
pub fn flood(amount: u8) -> u8 {
    amount.clamp(2, FLOOD_MAX)
}

/// Whether the world tells this lie without the system's help.
pub fn worldly(how: How) -> bool {
    matches!(how, How::Silence | How::Replay | How::Flood | How::Agree)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::observation::Who;

    fn lies() -> Lies<u32> {
        let mut lies = Lies::default();
        lies.reset(&Keys::new(1), 4, ReplicaSet(0b0100), true);
        lies
    }

    fn lie(kind: MessageKind, to: Option<u8>, count: u8) -> Lie {
        Lie { kind, field: Field::View, how: How::Increase, amount: 1, to: to.map(ReplicaId), count }
    }

    #[test]
    fn a_lie_fits_its_kind_and_receiver_until_it_is_told_often_enough() {
        let (mut lies, liar) = (lies(), ReplicaId(2));
        lies.arm(lie(MessageKind::Prepare, Some(5), 2));
        lies.arm(lie(MessageKind::Prepare, None, 1));
        let find = |lies: &Lies<u32>, from, to, kind| lies.find(from, liar, ReplicaId(to), kind).map(|found| found.0);
        assert_eq!(find(&lies, 0, 0, MessageKind::Commit), None);
        assert_eq!(find(&lies, 0, 0, MessageKind::Prepare), Some(1));
        assert_eq!(find(&lies, 0, 1, MessageKind::Prepare), Some(0), "5 modulo 4");
        assert_eq!(find(&lies, 1, 1, MessageKind::Prepare), Some(1));
        assert!(!lies.told(0));
        assert!(lies.told(0));
        assert_eq!(find(&lies, 0, 1, MessageKind::Prepare), Some(0), "the other lie has moved up");
        lies.heal();
        assert_eq!(find(&lies, 0, 1, MessageKind::Prepare), None);
    }

    #[test]
    fn a_liar_remembers_its_last_messages_of_each_kind_and_the_positions_it_assigned() {
        let (mut lies, liar) = (lies(), ReplicaId(2));
        for number in 0..20 {
            lies.remember(liar, MessageKind::Prepare, number.into(), &number);
            lies.remember(liar, MessageKind::Prepare, number.into(), &(number + 100));
        }
        assert_eq!(lies.past(liar, MessageKind::Prepare, 0), Some(&19));
        assert_eq!(lies.past(liar, MessageKind::Prepare, 7), Some(&12));
        assert_eq!(lies.past(liar, MessageKind::Prepare, 8), Some(&19));
        assert_eq!(lies.past(liar, MessageKind::Commit, 8), None);
        for (replica, view, op) in [(2, 6, 9), (2, 6, 8), (2, 6, 10), (2, 5, 11), (1, 6, 12)] {
            let what = Observation::Appended { view, op, entry: 1, parent: 1 };
            lies.observe(&Seen { at: 0, event: 1, who: Who::Replica(ReplicaId(replica)), what });
        }
        let liar = lies.liar(liar).unwrap();
        assert_eq!(liar.assigned, [(6, 8, 10)]);
        assert!(liar.has_assigned(6, 9) && !liar.has_assigned(6, 11) && !liar.has_assigned(2, 9));
    }

    #[test]
    fn a_liar_agrees_with_the_last_false_message_of_another() {
        let (kind, mut lies) = (MessageKind::DoViewChange, Lies::default());
        lies.reset(&Keys::new(1), 4, ReplicaSet(0b0110), false);
        let [one, other] = [1, 2].map(ReplicaId);
        lies.claims(one, kind, &[(Field::Tail, How::Forge)], &50);
        lies.claims(one, kind, &[(Field::Op, How::Zero)], &60);
        lies.claims(one, kind, &[], &70);
        let said = lies.claim_of_others(other, kind).unwrap();
        assert_eq!((&said.lies[..], said.message), (&[(Field::Op, How::Zero)][..], 60));
        assert!(lies.claim_of_others(one, kind).is_none());
        assert!(lies.claim_of_others(other, MessageKind::Prepare).is_none());
    }
}
