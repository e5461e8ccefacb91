//! Availability: while a quorum of replicas is able to serve the clients, it does so, whatever faults the others have.
//!
//! Such a quorum has as many replicas as the larger of the two quorums. All of them are correct, up, unpaused, sound and
//! linked with each other, and they stay the same replicas. A replica whose messages were delayed is sound after the last
//! of them has arrived, since a link keeps its order. Where clocks are compared, all of them are synchronized, since a
//! primary without the time cannot serve; `clock_offset_detection` says when a replica may lose it.
//!
//! If clients wait, the quorum commits or answers something within the bound. The bound is the time for the clients to ask
//! all replicas, for the replicas to detect the fault, for one view change for each replica outside the quorum, which may
//! become primary first, and for one more view change.
//!
//! This is what `liveness` requires after the faults, but during them. Source: "Viewstamped Replication Revisited",
//! section 4: f failed replicas out of 2f + 1 do not stop the service. Here, a failed replica may still be able to send
//! messages. Owed if `abdicate_timeout` or `commit_stall_timeout` is set, the configured network loses and duplicates
//! nothing, and the log has room. With liars it has to be `commit_stall_timeout`: a liar that leads may commit nothing.
//! A replica whose disk was damaged does not count as sound. Not checked: clients that wait but never repeat their request.
//!
//! A Raft or a Paxos owes it without those timeouts, until a disk is replaced. Its elections are random, so the bound has
//! [`ELECTIONS`] of them. The other replicas have to be down or cut off, unless it promises more (`Feature::PartialPartitions`).
//! If one replica founds the cluster, a quorum with empty logs needs that replica.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Nearness, Violation, kinds};
use crate::observers::cluster_view::ClusterView;
use crate::observers::coverage::Waypoint;
use crate::protocol::observation::{Observation, Seen};
use crate::protocol::profile::Profile;

/// The invariant's name.
pub const NAME: &str = "availability";
pub(in crate::invariants) const RULE: &str = "a quorum that could serve does not";
const INTERESTS: u128 = kinds::COMMITTED
    | kinds::CONDITIONS
    | kinds::CRASHED
    | kinds::PAUSED
    | kinds::LOADING
    | kinds::RESTARTED
    | kinds::RESUMED
    | kinds::DISK_REPLACED
    | kinds::CLOCK_LOST;

/// The election timeouts in which a library elects a primary. A failed election takes at most two, and fails again with a
/// probability far below a half.
pub const ELECTIONS: Time = 24;

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct Availability {
    promised: bool,
    /// For a library: whether the replicas outside of the quorum may have some links to it.
    library: Option<bool>,
    /// Whether only the first replica can found the cluster.
    pub is_founded: bool,
    quorum: u32,
    /// The time for everything except view changes.
    notice: Time,
    /// The time for one view change.
    view_change: Time,
    /// The number of committed entries up to which the log has room.
    room: usize,
    /// The replicas that are able to serve, and since when; empty while unknown.
    group: ReplicaSet,
    since: Time,
    /// When the last delayed message of each replica will have arrived.
    late_until: [Time; REPLICAS_MAX],
    /// Since when clients have repeated requests without any progress.
    waiting: Option<Time>,
}

impl Invariant for Availability {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Availability: while a quorum of replicas is able to serve the clients, it does so, whatever faults the others have.";
    const INTERESTS: u128 = INTERESTS;
    const ABSENCE: bool = true;

    /// Whether the configuration guarantees availability.
    fn promised(config: &Config, liars: ReplicaSet) -> bool {
        let (cluster, network) = (&config.cluster, &config.network);
        let reliable = network.loss == 0 && network.duplication == 0 && network.reordering == 0;
        let abdicates = liars.is_empty() && cluster.abdicate_timeout > 0;
        reliable && !cluster.reconfigures() && (abdicates || cluster.commit_stall_timeout > 0)
    }

    fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        let cluster = &config.cluster;
        let patience = cluster.abdicate_timeout + cluster.commit_stall_timeout + 4 * cluster.heartbeat;
        *self = Availability {
            promised: Self::promised(config, liars),
            quorum: cluster.replication_quorum.max(cluster.view_change_quorum).into(),
            notice: 2 * config.workload.timeout + patience,
            view_change: 4 * cluster.view_change_timeout,
            room: (cluster.log_slots as usize).saturating_sub(cluster.pipeline_max.into()),
            ..Availability::default()
        };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let is_for_libraries = matches!(context.seen.what, Observation::DiskReplaced | Observation::Resumed);
        if is_for_libraries && self.library.is_none() {
            return None;
        }
        if me.delay > 0 {
            // On a link that keeps its order, a message cannot overtake an earlier one with a longer delay.
            let late = &mut self.late_until[id.index()];
            *late = (*late).max(context.seen.at + me.delay);
        }
        match context.seen.what {
            // A replica that catches up is progress, too: the quorum may need it.
            Observation::Committed { .. } if self.library.is_some() && self.group.has(id) => self.waiting = None,
            Observation::DiskReplaced => self.promised = false,
            Observation::Committed { op, .. } if op == cluster_view.committed.len() as u64 + 1 => self.waiting = None,
            Observation::Committed { .. } => {}
            _ if self.library.is_some() => self.group = ReplicaSet::default(),
            Observation::Conditions { hears, sound, .. } if sound && hears.0 & self.group.0 == self.group.0 => {}
            _ if self.group.has(id) => self.group = ReplicaSet::default(),
            _ => {}
        }
        None
    }
}

impl Availability {
    /// Sets the bounds of a Raft or a Paxos. Returns whether it owes availability.
    pub(crate) fn of_library(&mut self, config: &Config, liars: ReplicaSet, profile: &Profile) -> bool {
        let (cluster, network) = (&config.cluster, &config.network);
        let reliable = network.loss == 0 && network.duplication == 0 && network.reordering == 0;
        let round = cluster.heartbeat + 2 * (config.message_max() + config.sync_max());
        self.promised =
            reliable && liars.is_empty() && !cluster.reconfigures() && 2 * round <= cluster.view_change_timeout;
        self.library = Some(profile.survives_partial_partitions(cluster));
        self.notice = 2 * config.workload.timeout + ELECTIONS * cluster.view_change_timeout;
        (self.view_change, self.room) = (0, usize::MAX);
        self.promised
    }

    /// A client received a reply, or forgot its request.
    pub(crate) fn answered(&mut self) {
        self.waiting = None;
    }

    /// A client repeats its request.
    pub(crate) fn retried(
        &mut self,
        seen: &Seen,
        cluster_view: &ClusterView,
        nearness: &Nearness,
    ) -> Option<Box<Violation>> {
        if !self.promised {
            return None;
        }
        let now = seen.at;
        if self.group.is_empty() {
            self.group = self.able(now, cluster_view);
            self.since = now;
        }
        let waiting = (*self.waiting.get_or_insert(now)).max(self.since);
        let outside = Time::from(cluster_view.replicas.len() as u32 - self.group.len());
        let bound = self.notice + (outside + 1) * self.view_change;
        let full = cluster_view.committed.len() >= self.room;
        if self.group.is_empty()
            || cluster_view.healed
            || full
            || self.lacks_founder(cluster_view)
            || !nearness.exceeds(Waypoint::Availability, now - waiting, bound)
        {
            return None;
        }
        let Seen { at, event, .. } = *seen;
        Some(Box::new(Violation {
            invariant: NAME,
            rule: RULE,
            at,
            event,
            replicas: self.group,
            expected: format!(
                "these replicas have no faults and are linked, so they commit or answer something within {}",
                time(bound)
            ),
            seen: format!("clients have repeated their requests for {} without a reply", time(now - waiting)),
        }))
    }

    fn lacks_founder(&self, cluster_view: &ClusterView) -> bool {
        let is_unaware = |id: ReplicaId| id != ReplicaId(0) && cluster_view.replicas[id.index()].op() == 0;
        self.library.is_some() && self.is_founded && self.group.iter().all(is_unaware)
    }

    /// A largest set of replicas that are able to serve the clients; empty if there is no such quorum.
    fn able(&self, now: Time, cluster_view: &ClusterView) -> ReplicaSet {
        let well = |id: ReplicaId| {
            let state = &cluster_view.replicas[id.index()];
            !cluster_view.liars.has(id)
                && state.unsynchronized.is_none()
                && state.up
                && !state.paused
                && !state.loading
                && state.sound
                && !state.damaged
                && now >= self.late_until[id.index()]
        };
        let count = cluster_view.replicas.len() as u8;
        let mut best = ReplicaSet::default();
        for members in 1..1_u16 << count {
            let members = ReplicaSet(members as u8);
            if members.len() < self.quorum || members.len() <= best.len() {
                continue;
            }
            let linked = |id: ReplicaId| members.iter().all(|other| other == id || cluster_view.linked(id, other));
            let others = ReplicaSet::first(count).without(members);
            let is_harmless =
                |id| self.library.is_none_or(|partial| cluster_view.is_apart(id, members) || partial && well(id));
            if members.iter().all(|id| well(id) && linked(id)) && others.iter().all(is_harmless) {
                best = members;
            }
        }
        best
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ClientId;
    use crate::invariants::harness::{Script, entry};
    use crate::protocol::observation::{Status, Who};
    use Observation as O;

    fn retry(script: &mut Script) -> Option<Box<Violation>> {
        script.see(Who::Client(ClientId(0)), O::Retried { client: ClientId(0), number: 1 })
    }

    fn hears(members: u8) -> O {
        O::Conditions { hears: ReplicaSet(members), sound: true, delay: 0 }
    }

    /// A client waits in a cluster of three, in which replica 0 receives no messages from the others.
    fn deaf_primary() -> Script {
        let mut script = Script::new();
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        script.ok(0, hears(0b001));
        assert_eq!(retry(&mut script), None);
        script
    }

    fn bound() -> Time {
        let mut availability = Availability::default();
        availability.reset(&Script::config(), ReplicaSet::default());
        availability.notice + 2 * availability.view_change
    }

    #[test]
    fn a_quorum_that_does_nothing_is_caught() {
        let mut script = deaf_primary();
        script.wait(bound() - 2000);
        assert_eq!(retry(&mut script), None);
        assert_eq!(script.checkers.nearness.take(), Some((Waypoint::Availability, 15)));
        script.wait(2000);
        let violation = retry(&mut script).expect("the rule is broken");
        assert_eq!((violation.invariant, violation.replicas), (NAME, ReplicaSet(0b110)));
    }

    #[test]
    fn messages_that_were_delayed_may_still_be_on_their_way() {
        let mut script = deaf_primary();
        script.ok(1, O::Conditions { hears: ReplicaSet(0b111), sound: false, delay: 3 * bound() });
        script.ok(1, O::Conditions { hears: ReplicaSet(0b111), sound: false, delay: 1 });
        script.ok(1, hears(0b111));
        script.wait(2 * bound());
        assert_eq!(retry(&mut script), None);
        script.wait(2 * bound());
        assert_eq!(retry(&mut script), None, "from now on it could serve");
        script.wait(2 * bound());
        assert_eq!(retry(&mut script).expect("the rule is broken").invariant, NAME);
    }

    #[test]
    fn a_commit_is_enough_and_so_is_another_fault() {
        let mut script = deaf_primary();
        script.wait(bound() / 2);
        script.append(1, 1..=1);
        script.ok(1, O::Committed { op: 1, entry: entry(1) });
        assert_eq!(retry(&mut script), None);
        script.wait(bound() / 2);
        assert_eq!(retry(&mut script), None);
        script.ok(2, O::Paused);
        script.wait(2 * bound());
        assert_eq!(retry(&mut script), None, "one replica is no quorum");
        script.wait(2 * bound());
        assert_eq!(retry(&mut script), None);
    }
}
