//! Faults that last, and their combined effects.
//!
//! The list of active faults is the only state; whenever it changes, the effects are recomputed. So faults overlap
//! without counters: two partitions cut what either of them cuts, of two loss rates the higher one applies, drifts are
//! added, and when a fault ends, exactly its own effect ends.
//!
//! `world/inject.rs` carries actions out, and adds those that last to this list.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::random::MILLION;
use crate::base::time::Time;
use crate::faults::cuts::{self, cut};
use crate::plan::ActionKind;
use crate::protocol::observation::Fault;

/// The combined effects of all active faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// Messages lost, per million.
    pub loss: u32,
    /// Messages delivered twice, per million.
    pub duplication: u32,
    /// Messages that may overtake others, per million.
    pub reordering: u32,
    /// Per replica, the longest additional delay of its messages.
    pub delay: [Time; REPLICAS_MAX],
    /// Per replica, how many bytes per second each of its links carries; 0: no limit.
    pub bandwidth: [u64; REPLICAS_MAX],
    /// Whether there is such a limit.
    pub throttled: bool,
    /// Per replica, how many of its messages are damaged on the way, per million.
    pub garbling: [u32; REPLICAS_MAX],
    /// Per sender, the receivers that it is cut off from.
    pub cut: [ReplicaSet; REPLICAS_MAX],
    /// Per sender, the receivers for which its messages are held.
    pub clogged: [ReplicaSet; REPLICAS_MAX],
    /// Per replica, the share of syncs and reads that fail, per million.
    pub disk_error: [u32; REPLICAS_MAX],
    /// Per replica, the longest additional time of syncs and reads.
    pub disk_slow: [Time; REPLICAS_MAX],
    /// The replicas whose disks are full.
    pub disk_full: ReplicaSet,
    /// Per replica, the additional drift of its clocks, in parts per million.
    pub drift: [i64; REPLICAS_MAX],
    /// The replicas whose clocks stand still.
    pub frozen: ReplicaSet,
    /// The replicas that are paused.
    pub paused: ReplicaSet,
    /// The replicas that cannot reach the time service.
    pub no_ntp: ReplicaSet,
    /// Per replica, the error of the time that the time service sends it, in nanoseconds.
    pub wrong_ntp: [i64; REPLICAS_MAX],
    /// Per replica, how its disk returns wrong content.
    pub misread: [Option<Misread>; REPLICAS_MAX],
    /// The replicas that exchange messages with the second instance of a liar, if it runs twice.
    pub twins: Option<ReplicaSet>,
    /// The replicas whose links lose, damage, delay or hold messages, or whose disks are faulty.
    pub impaired: ReplicaSet,
}

/// A fault of a disk that returns wrong content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Misread {
    /// The zone concerned.
    pub zone: usize,
    /// The content that is returned instead: see [`ActionKind::StaleRead`].
    pub away: u8,
    /// The share of records concerned, per million.
    pub share: u32,
}

/// An active fault.
#[derive(Clone, Copy, Debug)]
struct Active {
    action: u16,
    what: ActionKind,
    target: ReplicaId,
}

/// The active faults.
#[derive(Clone, Debug, Default)]
pub struct Faults {
    active: Vec<Active>,
    effects: Effects,
    replicas: u8,
}

impl Faults {
    /// Removes all faults, for a run with this many replicas.
    pub fn reset(&mut self, replicas: u8) {
        self.replicas = replicas;
        self.active.clear();
        self.effects = Effects::default();
    }

    /// The combined effects of all active faults.
    #[inline]
    pub fn effects(&self) -> &Effects {
        &self.effects
    }

    /// Whether a task of some replica gets no processor time.
    pub fn starves(&self) -> bool {
        self.active.iter().any(|active| matches!(active.what, ActionKind::Starve { .. }))
    }

    /// The named faults of a machine, which carries them out itself.
    pub(crate) fn named(&self, id: ReplicaId) -> impl Iterator<Item = ActionKind> {
        self.active
            .iter()
            .filter(move |active| active.target == id)
            .map(|active| active.what)
            .filter(ActionKind::is_named)
    }

    /// The named faults of all replicas.
    pub(crate) fn all_named(&self) -> impl Iterator<Item = ActionKind> {
        self.active.iter().map(|active| active.what).filter(ActionKind::is_named)
    }

    pub(crate) fn suspends(&self, id: ReplicaId) -> bool {
        self.named(id).any(|named| matches!(named, ActionKind::Suspend { .. }))
    }

    /// Whether the fault of an action is active, and concerns the link between these replicas, or the disk of one.
    pub(crate) fn affects(&self, action: u16, from: ReplicaId, to: ReplicaId) -> bool {
        self.active.iter().filter(|active| active.action == action).any(|Active { what, target, .. }| {
            let mut links = [ReplicaSet::default(); REPLICAS_MAX];
            if cuts::add(&mut links, what, *target, self.replicas) {
                return links[from.index()].has(to);
            }
            what.target().is_none() || [from, to].contains(target)
        })
    }

    /// Whether the fault of an action is active, and cuts links.
    pub(crate) fn is_cut(&self, action: u16) -> bool {
        let links = &mut [ReplicaSet::default(); REPLICAS_MAX];
        self.active.iter().any(|it| it.action == action && cuts::add(links, &it.what, it.target, self.replicas))
    }

    /// Whether no fault is active.
    pub fn is_empty(&self) -> bool {
        self.active.is_empty()
    }

    /// Adds the fault of `action`; `target` is the replica concerned, if there is one.
    pub fn begin(&mut self, action: u16, what: ActionKind, target: ReplicaId) {
        self.active.push(Active { action, what, target });
        self.add_up();
    }

    /// Ends the fault of `action`. Returns the fault and its replica, or `None` if it had ended before.
    pub fn end(&mut self, action: u16) -> Option<(ActionKind, ReplicaId)> {
        let index = self.active.iter().position(|active| active.action == action)?;
        let Active { what, target, .. } = self.active.remove(index);
        self.add_up();
        Some((what, target))
    }

    /// Ends all faults but those that last for good.
    pub fn end_all(&mut self) {
        self.active.retain(|active| matches!(active.what, ActionKind::Strand { .. }));
        self.add_up();
    }

    /// Ends all pauses of `replica`.
    pub fn end_pauses(&mut self, replica: ReplicaId) {
        self.active.retain(|active| active.target != replica || active.what.fault() != Fault::Pause);
        self.add_up();
    }

    fn add_up(&mut self) {
        let mut effects = Effects::default();
        let all = ReplicaSet::first(self.replicas);
        let per_million = |per_mille: u16| (u32::from(per_mille) * 1000).min(MILLION);
        for Active { what, target, .. } in self.active.iter().filter(|active| !active.what.is_named()) {
            let at = target.index();
            let others = ReplicaSet(all.0 & !(1 << at));
            effects.impaired.0 |= match what {
                ActionKind::Loss { .. } | ActionKind::Duplicate { .. } | ActionKind::Reorder { .. } => all.0,
                ActionKind::Partition { .. }
                | ActionKind::Isolate { .. }
                | ActionKind::Cut { .. }
                | ActionKind::Link { .. }
                | ActionKind::Star { .. }
                | ActionKind::Bridge { .. }
                | ActionKind::Chain { .. }
                | ActionKind::Strand { .. }
                | ActionKind::Pause { .. }
                | ActionKind::ClockDrift { .. }
                | ActionKind::ClockFreeze { .. }
                | ActionKind::NoNtp { .. }
                | ActionKind::WrongNtp { .. }
                | ActionKind::Twins { .. } => 0,
                _ => 1 << at,
            };
            match *what {
                ActionKind::Clog { outgoing: true, .. } => cut(&mut effects.clogged, ReplicaSet(1 << at), others),
                ActionKind::Clog { outgoing: false, .. } => cut(&mut effects.clogged, others, ReplicaSet(1 << at)),
                ActionKind::Loss { per_mille, .. } => effects.loss = effects.loss.max(per_million(per_mille)),
                ActionKind::Delay { extra, .. } => effects.delay[at] = effects.delay[at].max(extra),
                ActionKind::Throttle { bandwidth, .. } => {
                    let limit = &mut effects.bandwidth[at];
                    *limit = if *limit == 0 { bandwidth } else { bandwidth.min(*limit) };
                    effects.throttled = true;
                }
                ActionKind::Garble { per_mille, .. } => {
                    effects.garbling[at] = effects.garbling[at].max(per_million(per_mille));
                }
                ActionKind::Duplicate { per_mille, .. } => {
                    effects.duplication = effects.duplication.max(per_million(per_mille));
                }
                ActionKind::Reorder { per_mille, .. } => {
                    effects.reordering = effects.reordering.max(per_million(per_mille));
                }
                ActionKind::DiskError { per_mille, .. } => {
                    effects.disk_error[at] = effects.disk_error[at].max(per_million(per_mille));
                }
                ActionKind::DiskSlow { extra, .. } => effects.disk_slow[at] = effects.disk_slow[at].max(extra),
                ActionKind::DiskFull { .. } => effects.disk_full.insert(*target),
                ActionKind::ClockDrift { ppm, .. } => effects.drift[at] += i64::from(ppm),
                ActionKind::ClockFreeze { .. } => effects.frozen.insert(*target),
                ActionKind::Pause { .. } => effects.paused.insert(*target),
                ActionKind::NoNtp { side, .. } => {
                    effects.no_ntp.0 |= if side.0 & all.0 == 0 { all.0 } else { side.0 & all.0 };
                }
                ActionKind::WrongNtp { micros, .. } => effects.wrong_ntp[at] += i64::from(micros) * 1000,
                ActionKind::StaleRead { zone, away, per_mille, .. } => {
                    let share = per_million(per_mille);
                    if effects.misread[at].is_none_or(|other| other.share < share) {
                        effects.misread[at] = Some(Misread { zone: zone.into(), away, share });
                    }
                }
                ActionKind::Twins { side, .. } => effects.twins = Some(ReplicaSet(side.0 & all.0)),
                // The replica knows.
                ActionKind::Starve { .. } => {}
                _ if cuts::add(&mut effects.cut, what, *target, self.replicas) => {}
                _ => unreachable!("{what:?} lasts and has no effect"),
            }
        }
        self.effects = effects;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::Target;
    use crate::plan::codec::each_kind;

    const ANY: Target = Target::Primary;

    #[test]
    fn overlapping_cuts_nest() {
        let mut faults = Faults::default();
        faults.reset(3);
        faults.begin(0, ActionKind::Partition { side: ReplicaSet(0b1111_0001), duration: 1 }, ReplicaId(0));
        assert_eq!(faults.effects().cut[..3], [ReplicaSet(0b110), ReplicaSet(0b001), ReplicaSet(0b001)]);
        faults.begin(1, ActionKind::Isolate { target: ANY, duration: 1 }, ReplicaId(1));
        faults.end(0);
        assert_eq!(faults.effects().cut[..3], [ReplicaSet(0b010), ReplicaSet(0b101), ReplicaSet(0b010)]);
        faults.begin(2, ActionKind::Cut { target: ANY, outgoing: true, duration: 1 }, ReplicaId(1));
        faults.end(1);
        assert_eq!(faults.effects().cut[..3], [ReplicaSet(0), ReplicaSet(0b101), ReplicaSet(0)]);
        faults.end(2);
        assert_eq!(*faults.effects(), Effects::default());
    }

    /// All faults with detail 3: each lasting one has an effect, and no other one is in the list.
    #[test]
    fn every_fault_that_lasts_has_an_effect() {
        for what in each_kind(3) {
            if what.lasts() {
                let mut faults = Faults::default();
                faults.reset(5);
                faults.begin(0, what, ReplicaId(0));
                assert_ne!(*faults.effects(), Effects::default(), "{what:?}");
            }
        }
    }

    #[test]
    fn the_stronger_of_two_faults_holds_until_it_ends() {
        let mut faults = Faults::default();
        faults.reset(3);
        faults.begin(0, ActionKind::Loss { per_mille: 2000, duration: 1 }, ReplicaId(0));
        faults.begin(1, ActionKind::Loss { per_mille: 3, duration: 1 }, ReplicaId(0));
        assert_eq!(faults.effects().loss, MILLION);
        faults.end(0);
        assert_eq!(faults.effects().loss, 3000);
        faults.begin(2, ActionKind::Pause { target: ANY, duration: 1 }, ReplicaId(2));
        faults.end_pauses(ReplicaId(1));
        assert!(faults.effects().paused.has(ReplicaId(2)));
        faults.end_pauses(ReplicaId(2));
        assert!(faults.effects().paused.is_empty());
        faults.end_all();
        assert!(faults.is_empty());
        faults.begin(3, ActionKind::NoNtp { side: ReplicaSet(0b1000), duration: 1 }, ReplicaId(0));
        assert_eq!(faults.effects().no_ntp, ReplicaSet(0b111), "a side of nobody means everybody");
        faults.begin(4, ActionKind::WrongNtp { target: ANY, micros: -2, duration: 1 }, ReplicaId(1));
        faults.end(3);
        assert_eq!((faults.effects().no_ntp, faults.effects().wrong_ntp[1]), (ReplicaSet(0), -2000));
    }
}
