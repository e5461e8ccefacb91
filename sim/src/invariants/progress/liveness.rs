//! Liveness: after all faults have ended, the cluster answers every request and converges in the time for recovery.
//!
//! The cluster has converged if every request of a live client session is answered, every client that registered has a
//! session, and every requested change of the membership is in force or refused. In addition, every correct member of
//! the last configuration is up and normal in one view, whose primary is a member. Each of them has committed and
//! executed the whole committed log, and has no further entries. Other replicas need not converge.
//!
//! A system is held only to what it reports. Without `Feature::SettledLogs`, a member just has to hold the committed log: a Raft
//! whose new leader appends nothing commits nothing more until the next request.
//!
//! If a replica has a fault for good, only the answers are owed: the others are a quorum, but which of them serve is not fixed.
//!
//! Source: "Viewstamped Replication Revisited", section 4 (with at most f failed replicas and messages delivered in
//! time, requests are executed). Owed only if enough replicas are intact (`invariants/guarantees.rs`).
//! Not checked: how fast; the time during the faults; the state of liars, except for the primary, which may be a liar; the
//! logs and recoveries, if such a primary cannot tell others of the last committed entry
//! (`ClusterView::can_tell_of_last_commit`). If such a primary has run twice, a member just has to hold the committed log.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::membership::Configuration;
use crate::invariants::support::history::History;
use crate::invariants::support::{Invariant, Violation, set};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::Status;
use crate::protocol::profile::{Feature, Features};

/// The invariant's name.
pub const NAME: &str = "liveness";
pub(crate) const NO_FAILOVER: &str = "a quorum does not serve without the others";

/// The invariant; it has no state.
#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct Liveness;

impl Invariant for Liveness {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Liveness: after all faults have ended, the cluster answers every request and converges in the time for recovery.";
    const INTERESTS: u128 = 0;
    const ABSENCE: bool = true;
}

/// A condition of convergence that does not hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::invariants) enum Missing {
    /// There are requests without a reply.
    Answers,
    /// Clients have registered and received no session.
    Sessions,
    /// A replica is down or paused.
    Down(ReplicaId),
    /// A replica is not normal.
    Status(ReplicaId),
    /// A replica is in a lower view than another.
    View(ReplicaId, u64),
    /// A replica has not committed and executed the whole committed log, or holds more than that.
    Behind(ReplicaId),
    /// The view has no normal primary.
    Primary(u64),
    /// A change of the membership is neither in force nor refused.
    Asked(ReplicaSet),
    /// A change of the membership is in progress.
    Joint(Configuration),
}

/// The first condition of convergence that does not hold; `None` if the cluster has converged.
pub(in crate::invariants) fn missing(
    history: &History,
    cluster_view: &ClusterView,
    missed: Features,
    excuses_twins: bool,
) -> Option<Missing> {
    if history.outstanding > 0 {
        return Some(Missing::Answers);
    }
    if cluster_view.has_stranded() {
        return None;
    }
    if let Some(asked) = cluster_view.asked.first() {
        return Some(Missing::Asked(*asked));
    }
    if cluster_view.decided.is_joint() {
        return Some(Missing::Joint(cluster_view.decided));
    }
    if history.sessions.registering > 0 {
        return Some(Missing::Sessions);
    }
    let committed = cluster_view.committed.len() as u64;
    let members = || cluster_view.correct_replicas().filter(|(id, _)| cluster_view.is_member(*id));
    let (view, primary) = cluster_view.latest_view()?;
    let by_a_liar = cluster_view.liars.has(primary);
    let can_tell = cluster_view.can_tell_of_last_commit(primary);
    let [elects, logs, commits, settles] =
        [Feature::Elections, Feature::Log, Feature::Commits, Feature::SettledLogs].map(|feature| !missed.has(feature));
    let last_committed = cluster_view.committed_at(committed).map(|last| last.entry);
    for (id, state) in members() {
        if !state.up || state.paused {
            return Some(Missing::Down(id));
        }
        // It has to refuse a log without the last committed entry after a restart, and one without its own commits.
        let has_more = || cluster_view.replicas[primary.index()].entry(state.commit) != state.entry(state.commit);
        let refuses = !can_tell && (state.status == Status::Recovering || has_more());
        if elects && settles && state.status != Status::Normal && !refuses {
            return Some(Missing::Status(id));
        }
        if elects && state.view != view {
            return Some(Missing::View(id, view));
        }
        // Only the next request would make up for what the primary's second instance has prepared, or has not committed.
        let is_excused = excuses_twins && by_a_liar && cluster_view.replicas[primary.index()].op() == committed;
        let is_behind = if settles && !is_excused {
            logs && state.op() != committed || [state.commit, state.executed] != [committed; 2]
        } else {
            logs && state.entry(committed).map(|held| held.entry) != last_committed
        };
        if can_tell && commits && is_behind {
            return Some(Missing::Behind(id));
        }
    }
    let led = (0..)
        .map(ReplicaId)
        .zip(&cluster_view.replicas)
        .any(|(id, state)| cluster_view.is_member(id) && state.up && state.primary && state.view == view);
    if led || by_a_liar || !elects { None } else { Some(Missing::Primary(view)) }
}

/// The rule that requests without a reply break.
fn unanswered(cluster_view: &ClusterView) -> &'static str {
    let all = ReplicaSet::first(cluster_view.replicas.len() as u8);
    let mut stranded = all.iter().filter(|id| cluster_view.replicas[id.index()].stranded);
    if !cluster_view.has_stranded() {
        "requests are not answered"
    } else if stranded.all(|id| cluster_view.is_apart(id, all.without(set([id])))) {
        NO_FAILOVER
    } else {
        "a quorum does not serve beside a replica with some links"
    }
}

/// The violation by which the clients of a workload still wait at the end of a run. `seen` says for what.
pub(crate) fn unserved(
    seen: String,
    is_final: bool,
    (at, event): (Time, u64),
    cluster_view: &ClusterView,
) -> Violation {
    let (rule, expected) = if is_final {
        ("a final read is not answered", "the final reads succeed after quiescence")
    } else {
        (unanswered(cluster_view), "operations succeed once the faults have ended")
    };
    Violation { invariant: NAME, rule, at, event, replicas: ReplicaSet::default(), expected: expected.into(), seen }
}

#[cold]
pub(in crate::invariants) fn violation(
    missing: &Missing,
    at: Time,
    event: u64,
    history: &History,
    cluster_view: &ClusterView,
) -> Violation {
    let (rule, replica, expected, seen) = match *missing {
        Missing::Answers => {
            let first = history.asked.iter().find(|asked| asked.live && !asked.answered);
            let first = first.map_or_else(String::new, |asked| {
                let (client, session, number) = (asked.client.0, asked.session, asked.number);
                format!(", the first of them request {number} of client {client} in session {session}")
            });
            let seen = format!("{} have no reply{first}", history.outstanding);
            (unanswered(cluster_view), None, "all requests of live sessions are answered".to_owned(), seen)
        }
        Missing::Sessions => {
            let seen = format!("{} clients have none", history.sessions.registering);
            ("clients get no session", None, "every client that registered has a session".to_owned(), seen)
        }
        Missing::Down(id) => {
            ("a replica is down", Some(id), format!("{id} is running again"), "it is down or paused".to_owned())
        }
        Missing::Status(id) => {
            let state = &cluster_view.replicas[id.index()];
            let seen = format!("its status is {:?}, its view {}", state.status, state.view);
            ("a replica is not normal", Some(id), format!("{id} is normal"), seen)
        }
        Missing::View(id, view) => {
            let seen = format!("it is in view {}", cluster_view.replicas[id.index()].view);
            ("replicas are in different views", Some(id), format!("{id} is in view {view}, like the others"), seen)
        }
        Missing::Behind(id) => {
            let state = &cluster_view.replicas[id.index()];
            let committed = cluster_view.committed.len();
            let (op, commit, executed) = (state.op(), state.commit, state.executed);
            let seen = format!("its log ends at op {op}; it has committed {commit} ops and executed {executed}");
            (
                "replicas differ in their logs",
                Some(id),
                format!("{id} has committed and executed all {committed} ops"),
                seen,
            )
        }
        Missing::Asked(members) => (
            "a change of the membership is not done",
            None,
            format!("the requested members {members} are in force or refused"),
            "they are neither".to_owned(),
        ),
        Missing::Joint(configuration) => (
            "a change of the membership is not done",
            None,
            format!("the committed change, {configuration}, is completed"),
            "it is not".to_owned(),
        ),
        Missing::Primary(view) => {
            ("a view has no primary", None, format!("view {view} has a primary"), "no replica leads it".to_owned())
        }
    };
    let replicas = replica.map_or(ReplicaSet::default(), |id| set([id]));
    Violation { invariant: NAME, rule, at, event, replicas, expected, seen }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, entry, found, put};
    use crate::protocol::observation::Observation as O;
    use crate::protocol::profile::Profile;

    fn stuck(script: &mut Script, rule: &str) {
        assert!(!script.checkers.converged(&script.cluster_view));
        let violation = script.finish().expect("the cluster has not converged");
        assert_eq!((violation.invariant, violation.rule), (NAME, rule), "{violation:?}");
        assert!(!violation.expected.is_empty() && !violation.seen.is_empty());
    }

    #[test]
    fn a_converged_cluster_passes() {
        let mut script = Script::clean_run();
        assert!(script.checkers.converged(&script.cluster_view));
        assert_eq!(script.finish(), None);
    }

    #[test]
    fn an_unanswered_request_is_caught_and_a_crashed_client_is_not_waited_for() {
        let mut script = Script::clean_run();
        script.invoke(4, put(4));
        stuck(&mut script, "requests are not answered");
        let client = crate::base::ids::ClientId(0);
        let crash = O::ClientCrashed { client };
        assert_eq!(script.see(crate::protocol::observation::Who::Client(client), crash), None);
        assert_eq!(script.finish(), None);
    }

    #[test]
    fn a_client_without_a_session_is_caught() {
        let mut script = Script::clean_run();
        let client = crate::base::ids::ClientId(0);
        let see = |script: &mut Script, what| {
            assert_eq!(script.see(crate::protocol::observation::Who::Client(client), what), None);
        };
        see(&mut script, O::Registering { client, number: 2 });
        stuck(&mut script, "clients get no session");
        see(&mut script, O::SessionRegistered { client, session: 4 });
        assert_eq!(script.finish(), None);
    }

    #[test]
    fn a_replica_that_does_not_come_back_is_caught() {
        let mut script = Script::clean_run();
        script.ok(2, O::Crashed);
        stuck(&mut script, "a replica is down");
        script.ok(2, O::Restarted);
        stuck(&mut script, "a replica is not normal");
        (1..3).for_each(|id| script.ok(id, O::Voted { view: 2, last_normal: 1, op: 3, commit: 3 }));
        script.ok(2, O::ViewStarted { view: 2, op: 3, commit: 3, primary: true });
        stuck(&mut script, "replicas are in different views");
    }

    #[test]
    fn a_replica_that_is_behind_is_caught() {
        let mut script = Script::clean_run();
        script.invoke(4, put(4));
        for replica in [1, 2] {
            script.ok(replica, Script::appended(4, 1));
            script.ok(replica, O::Acknowledged { view: 1, op: 4, entry: entry(4) });
        }
        for replica in [1, 2] {
            script.ok(replica, O::Committed { op: 4, entry: entry(4) });
            script.ok(replica, Script::executed(4, 4, put(4), found(4, 4, 4)));
        }
        assert_eq!(script.answer(4, found(4, 4, 4)), None);
        stuck(&mut script, "replicas differ in their logs");
    }

    #[test]
    fn a_raft_without_empty_entries_need_not_commit_or_follow_before_the_next_request() {
        let mut script = Script::clean_run();
        script.ok(1, Script::appended(4, 1));
        script.ok(2, O::StatusChanged { status: Status::ViewChange, view: 1, primary: false });
        let missing = |script: &Script, profile: Profile| {
            missing(&script.checkers.history, &script.cluster_view, profile.missed(), false)
        };
        assert_eq!(missing(&script, Profile::RAFT), None);
        assert_eq!(missing(&script, Profile::RAFT.with(&[Feature::SettledLogs])), Some(Missing::Behind(ReplicaId(1))));
        script.cluster_view.replicas[0].log.pop();
        assert_eq!(missing(&script, Profile::RAFT), Some(Missing::Behind(ReplicaId(0))), "it lacks a committed entry");
        assert_eq!(missing(&script, Profile::BLACK_BOX), None);
    }

    #[test]
    fn a_commit_of_which_a_lying_primary_knows_nothing_need_not_reach_all() {
        let mut script = Script::with_liar(1);
        script.replay_clean_run();
        script.invoke(4, put(4));
        for replica in [0, 2] {
            script.ok(replica, Script::appended(4, 1));
            script.ok(replica, O::Acknowledged { view: 1, op: 4, entry: entry(4) });
        }
        script.ok(2, O::Committed { op: 4, entry: entry(4) });
        script.ok(2, Script::executed(4, 4, put(4), found(4, 4, 4)));
        assert_eq!(script.answer(4, found(4, 4, 4)), None);
        assert_eq!(script.finish(), None);
        let status = |status| O::StatusChanged { status, view: 1, primary: false };
        script.ok(0, status(Status::Recovering));
        assert_eq!(script.finish(), None);
        script.ok(1, Script::appended(4, 1));
        stuck(&mut script, "a replica is not normal");
        script.ok(0, status(Status::Normal));
        stuck(&mut script, "replicas differ in their logs");
    }

    #[test]
    fn only_a_replica_that_has_committed_more_may_refuse_the_view_of_such_a_primary() {
        let mut script = Script::with_liar(1);
        script.replay_clean_run();
        for replica in [0, 2] {
            script.ok(replica, Script::appended(4, 1));
            script.ok(replica, O::Acknowledged { view: 1, op: 4, entry: entry(4) });
        }
        script.ok(2, O::Committed { op: 4, entry: entry(4) });
        script.cluster_view.replicas[2].status = Status::ViewChange;
        assert_eq!(script.finish(), None);
        script.cluster_view.replicas[0].status = Status::ViewChange;
        stuck(&mut script, "a replica is not normal");
    }

    #[test]
    fn a_change_of_the_membership_that_does_not_end_is_caught() {
        let rule = "a change of the membership is not done";
        let (members, world) = (ReplicaSet(0b11), crate::protocol::observation::Who::World);
        let mut script = Script::clean_run();
        assert_eq!(script.see(world, O::ReconfigurationAsked { members }), None);
        stuck(&mut script, rule);
        let why = crate::protocol::observation::RejectReason::ReconfigurationUnderWay;
        script.ok(1, O::ReconfigurationRefused { members, why });
        assert_eq!(script.finish(), None, "refused");
        script.ok(1, Script::appended(4, 1));
        script.ok(1, O::ConfigurationAppended { op: 4, old: ReplicaSet(0b111), new: members });
        script.ok(0, Script::appended(4, 1));
        for replica in [1, 0] {
            script.ok(replica, O::Acknowledged { view: 1, op: 4, entry: entry(4) });
        }
        script.ok(1, O::Committed { op: 4, entry: entry(4) });
        stuck(&mut script, rule);
    }

    #[test]
    fn who_is_no_member_need_not_converge() {
        let mut config = Script::config();
        (config.cluster.replicas, config.cluster.members) = (4, 3);
        let mut script = Script::with_config(&config);
        script.replay_clean_run();
        assert_eq!(script.finish(), None);
        script.ok(2, O::Crashed);
        stuck(&mut script, "a replica is down");
    }

    #[test]
    fn a_view_without_a_primary_is_caught_unless_a_liar_leads_it() {
        let normal = |view| O::StatusChanged { status: Status::Normal, view, primary: false };
        let mut script = Script::new();
        (0..3).for_each(|replica| script.ok(replica, normal(0)));
        stuck(&mut script, "a view has no primary");
        let mut script = Script::with_liar(0);
        (1..3).for_each(|replica| script.ok(replica, normal(0)));
        assert_eq!(script.finish(), None);
    }
}
