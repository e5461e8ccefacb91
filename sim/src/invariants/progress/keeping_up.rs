//! Keeping up: a replica without faults follows a primary without faults, also while others have some.
//!
//! Both are correct, up, unpaused, sound and linked with each other. Then, within the bound, the replica is normal in the view of the
//! primary, and has committed what the primary had committed when both became so. The bound is the time for a heartbeat, and
//! for a few attempts to get what is missing; where there are checkpoints, also the time after which a replica asks for a
//! whole state, and for that state. A replica that lacks more entries than it may ask for at a time has `repair_expiry` more
//! for each further round of requests. For each entry that it holds and the primary does not, it has a round trip more: Raft looks
//! for the last common entry one by one (Ongaro's thesis, section 3.5).
//!
//! This is what `liveness` requires of all replicas after the faults. Source: "Viewstamped Replication Revisited", sections 4.1
//! and 5.2: a replica that learns of a later view, or that lacks entries, gets them from the others. Owed if the
//! members are fixed, and the network loses and duplicates nothing of itself. Checked at each commit of the
//! primary of the newest view. Not checked: a replica whose disk was damaged.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::observers::cluster_view::ReplicaView;
use crate::observers::coverage::Waypoint;
use crate::protocol::observation::{Observation, Status};

/// The invariant's name.
pub const NAME: &str = "keeping_up";
const INTERESTS: u128 = kinds::COMMITTED | kinds::CONDITIONS | kinds::CRASHED | kinds::PAUSED | kinds::LOADING;

/// What a replica has to reach.
#[derive(Clone, Copy, Debug)]
struct Goal {
    since: Time,
    view: u64,
    commit: u64,
    within: Time,
    /// The replica's last op at that time.
    held: u64,
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct KeepingUp {
    bound: Time,
    /// The most entries that the requests of one round ask for, and how long these may take.
    round: (u64, Time),
    round_trip: Time,
    /// The primary that the goals are about.
    primary: Option<ReplicaId>,
    /// The goal of each replica; `None` if it, or the primary, had a fault since the last commit.
    goals: [Option<Goal>; REPLICAS_MAX],
    /// When the last delayed message of each replica will have arrived.
    late_until: [Time; REPLICAS_MAX],
}

impl Invariant for KeepingUp {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Keeping up: a replica without faults follows a primary without faults, also while others have some.";
    const INTERESTS: u128 = INTERESTS;
    const ABSENCE: bool = true;

    fn promised(config: &Config, _: ReplicaSet) -> bool {
        let network = &config.network;
        let reliable = network.loss == 0 && network.duplication == 0 && network.reordering == 0;
        reliable && !config.cluster.reconfigures()
    }

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        let cluster = &config.cluster;
        let state = if cluster.checkpoint_interval > 0 { 4 * cluster.sync_timeout } else { 0 };
        let bound = cluster.heartbeat + 2 * cluster.view_change_timeout + state;
        let entries = u64::from(cluster.repair_credits) * u64::from(cluster.repair_entries);
        let (round, round_trip) = ((entries.max(1), cluster.repair_expiry), 2 * config.network.delay_max);
        *self = KeepingUp { bound, round, round_trip, ..KeepingUp::default() };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { seen, id, me, cluster_view, .. } = *context;
        let Observation::Committed { op, .. } = seen.what else {
            if me.delay > 0 {
                let late = &mut self.late_until[id.index()];
                *late = (*late).max(seen.at + me.delay);
            }
            self.goals[id.index()] = None;
            // Another may lead just now, and this one again before that commits.
            if self.primary == Some(id) || cluster_view.primary == Some(id) {
                self.goals = Default::default();
            }
            return None;
        };
        if cluster_view.primary != Some(id)
            || !me.primary
            || me.view < cluster_view.view_max
            || !self.well(id, me, seen.at)
        {
            return None;
        }
        if self.primary != Some(id) {
            (self.primary, self.goals) = (Some(id), Default::default());
        }
        let now = seen.at;
        for (other, state) in (0..).map(ReplicaId).zip(&cluster_view.replicas) {
            if other == id || cluster_view.liars.has(other) {
                continue;
            }
            let differs = |op: &u64| state.entry(*op).map(|it| it.entry) != me.entry(*op).map(|it| it.entry);
            let stray = (state.commit + 1..=state.op()).rev().take_while(differs).count() as u64;
            let within =
                self.bound + op.saturating_sub(state.commit) / self.round.0 * self.round.1 + stray * self.round_trip;
            let next = Goal { since: now, view: me.view, commit: op, within, held: state.op() };
            let Some(Goal { since, view, commit, within, held }) = self.goals[other.index()] else {
                let able = self.well(other, state, now) && cluster_view.linked(id, other);
                self.goals[other.index()] = able.then_some(next);
                continue;
            };
            if state.view > view || state.view == view && state.status == Status::Normal && state.commit >= commit {
                self.goals[other.index()] = Some(next);
            } else if context.nearness.exceeds(Waypoint::KeepingUp, now - since, within) {
                // A follower of Raft counts as normal only once it has the log with which its leader began.
                if state.view == view && state.status != Status::Normal && state.op() > held && stray == 0 {
                    self.goals[other.index()] = Some(next);
                    continue;
                }
                return context.violation_with(
                    other,
                    NAME,
                    "a replica without faults does not follow",
                    format!("{other} is normal in view {view} and commits op {commit} within {}", time(within)),
                    format!(
                        "{} later it is {:?} in view {}, at commit number {}",
                        time(now - since),
                        state.status,
                        state.view,
                        state.commit
                    ),
                );
            }
        }
        None
    }
}

impl KeepingUp {
    fn well(&self, id: ReplicaId, state: &ReplicaView, now: Time) -> bool {
        let runs = state.up && !state.paused && !state.loading;
        runs && state.sound && !state.damaged && now >= self.late_until[id.index()]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::spec::Cluster;
    use crate::invariants::harness::Script;
    use Observation as O;

    /// Replica 0 leads, replica 1 follows it, and replica 2 stays where it is.
    fn behind() -> Script {
        let mut script = Script::with_config(&Config::default());
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        (0..2).for_each(|id| script.append(id, 1..=4));
        script.commit(0, 1..=1);
        script
    }

    fn bound() -> Time {
        let mut keeping_up = KeepingUp::default();
        keeping_up.reset(&Config::default(), ReplicaSet::default());
        keeping_up.bound
    }

    #[test]
    fn who_does_not_follow_is_caught() {
        let mut script = behind();
        script.wait(bound() - 100_000);
        script.commit(1, 1..=1);
        script.commit(0, 2..=2);
        script.wait(100_000);
        let rule = "a replica without faults does not follow";
        script.caught(0, O::Committed { op: 3, entry: crate::invariants::harness::entry(3) }, NAME, rule);
    }

    #[test]
    fn who_lacks_many_entries_has_more_time() {
        let config = Config::default();
        let cluster = Cluster { repair_credits: 1, repair_entries: 1, ..config.cluster };
        let expiry = cluster.repair_expiry;
        let mut script = Script::with_config(&Config { cluster, ..config });
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        script.append(0, 1..=6);
        script.commit(0, 1..=1);
        script.wait(bound() + expiry / 2);
        script.commit(0, 2..=2);
        script.wait(expiry);
        script.caught(
            0,
            O::Committed { op: 3, entry: crate::invariants::harness::entry(3) },
            NAME,
            "a replica without faults does not follow",
        );
    }

    #[test]
    fn who_holds_many_other_entries_has_more_time() {
        let (mut script, round_trip) =
            (Script::with_config(&Config::default()), 2 * Config::default().network.delay_max);
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 1, primary: id == 0 }));
        for op in 1..=3 {
            script.ok(0, Script::appended(op, 1));
            script.ok(1, Script::appended(op, 1));
        }
        for op in 1..=10 {
            script.ok(
                2,
                O::Appended {
                    op,
                    view: 0,
                    entry: (1_000 + op).into(),
                    parent: if op > 1 { (999 + op).into() } else { crate::invariants::harness::entry(0) },
                },
            );
        }
        script.commit(0, 1..=1);
        script.commit(1, 1..=1);
        script.wait(bound() + 5 * round_trip);
        script.commit(0, 2..=2);
        script.wait(6 * round_trip);
        let rule = "a replica without faults does not follow";
        script.caught(0, O::Committed { op: 3, entry: crate::invariants::harness::entry(3) }, NAME, rule);
    }

    #[test]
    fn a_link_that_breaks_between_two_views_of_one_primary_counts() {
        let mut script = behind();
        let enter = |script: &mut Script, view, primary| {
            for id in 0..3 {
                script.ok(id, O::StatusChanged { status: Status::Normal, view, primary: id == primary });
            }
        };
        enter(&mut script, 1, 1);
        script.ok(0, O::Conditions { hears: ReplicaSet(0b011), sound: true, delay: 0 });
        enter(&mut script, 3, 0);
        script.commit(0, 2..=2);
        script.commit(1, 1..=2);
        script.wait(2 * bound());
        script.commit(0, 3..=3);
    }

    #[test]
    fn who_has_a_fault_need_not_follow() {
        let mut script = behind();
        script.wait(bound() / 2);
        script.ok(2, O::Conditions { hears: ReplicaSet(0b111), sound: false, delay: 0 });
        script.wait(bound());
        script.commit(1, 1..=1);
        script.commit(0, 2..=2);
        script.ok(2, O::Conditions { hears: ReplicaSet(0b111), sound: true, delay: 0 });
        script.wait(bound());
        script.commit(1, 2..=2);
        script.commit(0, 3..=3);
        script.ok(0, O::Conditions { hears: ReplicaSet(0b111), sound: true, delay: 0 });
        script.wait(bound());
        script.commit(0, 4..=4);
    }
}
