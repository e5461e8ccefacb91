//! Repair efficiency: a replica that lacks entries asks mostly fast peers, and still asks every peer from time to time.
//!
//! 1. At most half of the requests that a replica makes while it knows fast and slow peers go to a slow one, checked
//!    from the 24th request on.
//! 2. A peer that could answer is asked at least once in `repair_explore` × (replicas − 1) requests.
//!
//! The first rule is owed while the latencies differ clearly and for long enough. A peer is known to be fast if its
//! last eight answers all arrived within eight times the network's longest delay. It is known to be slow if each of the
//! last three requests to it took twice as long as that, or expired. At least one fast peer has to be able to answer:
//! up, linked, normal in the replica's view, with no request of the replica in progress, and with the requested
//! entries. The count restarts when the faults of any replica change.
//! The second rule counts requests while the peer is up, linked, and normal in the replica's view.
//!
//! Source: this project's design. Not checked: which of several fast peers is asked.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::protocol::observation::{Observation, Status};

/// The invariant's name.
pub const NAME: &str = "repair_efficiency";
const INTERESTS: u128 =
    kinds::REPAIR_REQUESTED | kinds::REPAIR_ENDED | kinds::CONDITIONS | kinds::CRASHED | kinds::RESTARTED;

/// After this many fast answers in a row, a peer is known to be fast.
const FAST_IN_A_ROW: u8 = 8;
/// After this many slow answers in a row, a peer is known to be slow.
const SLOW_IN_A_ROW: u8 = 3;
/// The number of requests from which on rule 1 is checked.
const ENOUGH: u32 = 24;

/// The history of a replica's requests to one peer.
#[derive(Clone, Copy, Debug, Default)]
struct Peer {
    asked_at: Option<Time>,
    fast: u8,
    slow: u8,
    /// The number of requests to others while this peer could have answered and had none in progress.
    passed_over: u32,
}

/// The requests of one replica that count for the first rule, and how many of them went to slow peers.
#[derive(Clone, Copy, Debug, Default)]
struct Asking {
    peers: [Peer; REPLICAS_MAX],
    counted: u32,
    to_slow: u32,
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct RepairEfficiency {
    /// An answer within this time is fast; one that takes at least twice as long is slow.
    fast: Time,
    passed_over_max: u32,
    /// Whether the rules are owed. They are not if the membership can change, since the peers change with it.
    guaranteed: bool,
    asking: [Asking; REPLICAS_MAX],
}

impl Invariant for RepairEfficiency {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Repair efficiency: a replica that lacks entries asks mostly fast peers, and still asks every peer from time to time.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        let others = u32::from(config.cluster.replicas) - 1;
        *self = RepairEfficiency {
            fast: 8 * config.message_max(),
            passed_over_max: u32::from(config.cluster.repair_explore) * others,
            guaranteed: !config.cluster.reconfigures(),
            asking: Default::default(),
        };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let now = context.seen.at;
        match context.seen.what {
            _ if !self.guaranteed => return None,
            Observation::RepairRequested { peer, to, .. } => return self.requested(context, peer, to),
            Observation::RepairEnded { peer, answered } => {
                let peer = &mut self.asking[context.id.index()].peers[peer.index() % REPLICAS_MAX];
                let took = now - peer.asked_at.take().unwrap_or(now);
                if answered && took <= self.fast {
                    (peer.fast, peer.slow) = (peer.fast.saturating_add(1), 0);
                } else if took >= 2 * self.fast {
                    (peer.fast, peer.slow) = (0, peer.slow.saturating_add(1));
                } else {
                    (peer.fast, peer.slow) = (0, 0);
                }
            }
            Observation::Crashed => self.asking[context.id.index()] = Asking::default(),
            _ => {}
        }
        if !matches!(context.seen.what, Observation::RepairEnded { .. }) {
            self.asking.iter_mut().for_each(|asking| (asking.counted, asking.to_slow) = (0, 0));
        }
        None
    }
}

impl RepairEfficiency {
    fn requested(&mut self, context: &Context<'_>, peer: ReplicaId, to: u64) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let could_answer = |other: ReplicaId| {
            let state = &cluster_view.replicas[other.index()];
            let there = state.up && !state.paused && cluster_view.linked(id, other);
            other != id && there && state.status == Status::Normal && state.view == me.view
        };
        let asking = &mut self.asking[id.index()];
        let all = || (0..cluster_view.replicas.len() as u8).map(ReplicaId);
        let fast = |other: ReplicaId, asking: &Asking| {
            let known = &asking.peers[other.index()];
            let ready = known.fast >= FAST_IN_A_ROW && known.asked_at.is_none();
            ready && could_answer(other) && cluster_view.replicas[other.index()].op() >= to
        };
        let slow = |other: ReplicaId, asking: &Asking| asking.peers[other.index()].slow >= SLOW_IN_A_ROW;
        if all().any(|other| fast(other, asking)) && all().any(|other| slow(other, asking)) {
            asking.counted += 1;
            asking.to_slow += u32::from(slow(peer, asking));
        }
        let mut forgotten = None;
        for other in all() {
            let known = &mut asking.peers[other.index()];
            let passed_over = other != peer && known.asked_at.is_none() && could_answer(other);
            known.passed_over = if passed_over { known.passed_over + 1 } else { 0 };
            if known.passed_over > self.passed_over_max {
                known.passed_over = 0;
                forgotten = Some(other);
            }
        }
        asking.peers[peer.index() % REPLICAS_MAX].asked_at = Some(context.seen.at);
        if let Some(other) = forgotten {
            return context.violation_with(
                other,
                NAME,
                "a peer is never asked again",
                format!("{id} asks {other} at least once in {} repair requests", self.passed_over_max),
                format!("it asked others {} times in a row", self.passed_over_max + 1),
            );
        }
        if asking.counted >= ENOUGH && asking.to_slow * 2 > asking.counted {
            return context.violation_with(
                peer,
                NAME,
                "slow peers are preferred",
                format!("at most half of the repair requests of {id} go to slow peers while a fast one is available"),
                format!("{} of {} did", asking.to_slow, asking.counted),
            );
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::MILLISECOND;
    use crate::invariants::harness::Script;
    use Observation as O;

    /// Replica 2 asks `peer`, which answers after `took` milliseconds.
    fn ask(script: &mut Script, peer: u8, took: u64) -> Option<Box<Violation>> {
        let violation = script.say(2, O::RepairRequested { peer: ReplicaId(peer), from: 1, to: 1 });
        script.wait(took * MILLISECOND);
        script.ok(2, O::RepairEnded { peer: ReplicaId(peer), answered: true });
        violation
    }

    /// A script in which replica 0 is known to be fast and replica 1 to be slow.
    fn known() -> Script {
        let mut script = Script::new();
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        script.append(0, 1..=1);
        (0..3).for_each(|_| assert_eq!(ask(&mut script, 1, 50), None));
        (0..8).for_each(|_| assert_eq!(ask(&mut script, 0, 3), None));
        script
    }

    #[test]
    fn asking_the_fast_one_mostly_passes_and_the_slow_one_mostly_is_caught() {
        let mut script = known();
        for _ in 0..40 {
            assert_eq!(ask(&mut script, 0, 3), None);
            assert_eq!(ask(&mut script, 1, 50), None, "half is just in order");
        }
        let mut script = known();
        let caught = (0..24).find_map(|_| ask(&mut script, 1, 50)).expect("the rule is broken");
        assert_eq!((caught.invariant, caught.rule), (NAME, "slow peers are preferred"));
    }

    #[test]
    fn nothing_is_guaranteed_while_no_fast_peer_can_answer() {
        let mut script = known();
        script.ok(0, O::Crashed);
        (0..40).for_each(|_| assert_eq!(ask(&mut script, 1, 50), None));
    }

    #[test]
    fn a_peer_that_is_given_up_is_caught() {
        let mut script = known();
        let most = u32::from(Config::default().cluster.repair_explore) * 2;
        (8..most).for_each(|_| assert_eq!(ask(&mut script, 0, 3), None));
        let caught = ask(&mut script, 0, 3).expect("the rule is broken");
        assert_eq!((caught.invariant, caught.rule), (NAME, "a peer is never asked again"));
    }
}
