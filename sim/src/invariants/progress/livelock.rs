//! Livelock: replicas do not answer each other on and on while nothing changes.
//!
//! A message is an answer if it is sent while another one is handled. A chain of answers is broken if one of its messages is the
//! same as several before it, and no replica on the way has reported anything besides messages: no entry, no vote, no view.
//! Then nothing can end the chain except a lost message, and where the network duplicates messages, there are more of them
//! each time.
//!
//! Owed where liveness is. Source: this protocol itself, in which a long search found two replicas that answered each
//! other's votes (the planted bug `votes-answered-for-ever`).
//! Not checked: chains with a liar, a timer or a disk on the way; messages that differ each time, as from a leader that goes
//! back through the log of another replica; systems whose messages are not encoded (`System::encode`).

use educe::Educe;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::support::{Invariant, Violation, kinds, set};
use crate::protocol::observation::MessageKind;

/// The invariant's name.
pub const NAME: &str = "livelock";
/// Each message that a correct replica receives counts as a check.
const INTERESTS: u128 = kinds::DELIVERED;
/// Observations that only say that messages are sent, arrive or wait. All others break a chain.
pub(in crate::invariants) const TALK: u128 = kinds::SENT
    | kinds::DELIVERED
    | kinds::DROPPED
    | kinds::GARBLED
    | kinds::LIED
    | kinds::FALSIFIED
    | kinds::RECEIVED
    | kinds::REJECTED
    | kinds::HOLDING;

/// From this length on, the messages of a chain are compared. Nearly all chains are shorter.
const LONG: u8 = 16;
/// So often may a long chain come back to the same message.
const RETURNS_MAX: u8 = 5;

/// A chain of answers, up to one of its messages.
#[derive(Clone, Copy, Debug, Default)]
struct Chain {
    length: u8,
    /// The message with which later ones are compared. Another one takes its place whenever the length has doubled, so that
    /// a cycle is found although the chain did not begin with it (Brent's algorithm).
    compared: u32,
    /// How many messages were the same as that one.
    returns: u8,
}

/// The chains of a run.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct Livelock {
    /// For each message, by its number, the chain that ends with it.
    chains: Vec<Chain>,
    /// The chain that the message of this event continues.
    current: Chain,
    event: u64,
}

impl Invariant for Livelock {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Livelock: replicas do not answer each other on and on while nothing changes.";
    const INTERESTS: u128 = INTERESTS;
    const MESSAGES: &'static [MessageKind] = &[];

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.chains.clear();
        self.event = 0;
    }
}

impl Livelock {
    /// In this event, a replica handles the message with this number.
    #[inline]
    pub(crate) fn delivered(&mut self, number: u32, event: u64) {
        self.current = self.chains.get(number as usize).copied().unwrap_or_default();
        self.event = event;
    }

    /// A correct replica has reported something other than messages.
    #[inline]
    pub(crate) fn changed(&mut self) {
        self.event = 0;
    }

    /// A replica sends the next message in this event. Returns whether [`Livelock::returns`] needs its content.
    #[inline]
    pub(crate) fn sent(&mut self, event: u64, by_liar: bool) -> bool {
        let is_answer = event == self.event && !by_liar;
        let length = if is_answer { self.current.length.saturating_add(1) } else { 0 };
        self.chains.push(Chain { length, ..self.current });
        length >= LONG
    }

    /// Checks the last message, whose content has this hash.
    #[cold]
    pub(crate) fn returns(
        &mut self,
        content: u32,
        (from, to, kind): (ReplicaId, ReplicaId, MessageKind),
        at: Time,
    ) -> Option<Box<Violation>> {
        let chain = self.chains.last_mut()?;
        if chain.length.is_power_of_two() {
            (chain.compared, chain.returns) = (content, 0);
        } else if chain.compared == content {
            chain.returns += 1;
        }
        if chain.returns <= RETURNS_MAX {
            return None;
        }
        Some(Box::new(Violation {
            invariant: NAME,
            rule: "messages are answered without end",
            at,
            event: self.event,
            replicas: set([from, to]),
            expected: format!("{from} and {to} do not answer each other for ever"),
            seen: format!("after {} answers in a row, {from} sends {to} the same {kind:?} once more", chain.length),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The violation in a chain of so many answers with these contents, of which some events change something.
    fn chain(content: impl Fn(u64) -> u32, changes: impl Fn(u64) -> bool, liar: Option<u64>) -> Option<u8> {
        let mut livelock = Livelock::default();
        livelock.sent(1, false);
        for event in 2..400 {
            livelock.delivered(event as u32 - 2, event);
            if changes(event) {
                livelock.changed();
            }
            let by_liar = liar.is_some_and(|liar| event % 3 == liar);
            if livelock.sent(event, by_liar) {
                let link = (ReplicaId(0), ReplicaId(1), MessageKind::StartViewChange);
                if livelock.returns(content(event), link, event).is_some() {
                    return livelock.chains.last().map(|chain| chain.length);
                }
            }
        }
        None
    }

    #[test]
    fn two_replicas_that_answer_each_other_for_ever_are_caught() {
        assert_eq!(chain(|event| event as u32 % 2, |_| false, None), Some(28));
        assert!(chain(|event| event as u32 % 9, |_| false, None).is_some(), "a longer cycle");
        assert!(chain(|event| event as u32, |_| false, None).is_none(), "a message that differs each time");
    }

    #[test]
    fn a_chain_ends_where_something_changes_or_a_liar_has_a_part_in_it() {
        assert_eq!(chain(|_| 1, |event| event % 20 == 0, None), None);
        assert_eq!(chain(|_| 1, |_| false, Some(1)), None);
    }

    #[test]
    fn what_is_sent_in_other_events_is_no_answer() {
        let mut livelock = Livelock::default();
        livelock.sent(1, false);
        for event in 1..100 {
            livelock.delivered(event - 1, 2 * u64::from(event));
            assert!(!livelock.sent(2 * u64::from(event) + 1, false), "sent by a timer");
        }
    }
}
