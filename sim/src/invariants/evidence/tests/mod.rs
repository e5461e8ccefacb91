//! For each rule, a script that keeps it, and the same with the one step that breaks it.

mod members;
mod promises;

use crate::base::ids::{ClientId, ReplicaId};
use crate::base::time::MILLISECOND;
use crate::config::spec::Config;
use crate::config::workload::{Answer, Reply};
use crate::invariants::harness::{Script, entry, get};
use crate::protocol::observation::{Fault, MessageKind, Observation as O, Status};
use crate::protocol::profile::{Feature, Profile};

fn script(profile: &Profile) -> Script {
    let mut config = Config::default();
    config.cluster.reads_past_log = 1;
    Script::with_profile(profile, &config)
}

fn append(script: &mut Script, replica: u8, op: u64, view: u64) {
    let parent = if op > 1 { entry(op - 1) } else { 0 };
    script.ok(replica, O::Appended { op, view, entry: entry(op), parent });
}

fn acknowledged(view: u64, op: u64) -> O {
    O::Acknowledged { view, op, entry: entry(op) }
}

fn committed(op: u64) -> O {
    O::Committed { op, entry: entry(op) }
}

fn voted_for(view: u64, candidate: u8) -> O {
    O::VotedFor { view, candidate: ReplicaId(candidate) }
}

/// The replica leaves for the view, and reports a vote with the log that it holds.
fn vote(script: &mut Script, replica: u8, view: u64) {
    let me = &script.cluster_view.replicas[usize::from(replica)];
    let (last_normal, op) = (me.log.last().map_or(0, |last| last.view), me.op());
    script.ok(replica, O::ViewChangeStarted { view });
    script.ok(replica, O::Voted { view, last_normal, op, commit: 0 });
}

fn started(script: &Script, replica: u8, view: u64) -> O {
    O::ViewStarted { view, op: script.cluster_view.replicas[usize::from(replica)].op(), commit: 0, primary: true }
}

/// Replica 0 leads the view on its own vote and that of replica 1.
fn elect(script: &mut Script, view: u64) {
    for replica in [0, 1] {
        vote(script, replica, view);
        script.ok(replica, voted_for(view, 0));
    }
    script.message(1, 0, MessageKind::DoViewChange);
    script.ok(0, started(script, 0, view));
}

/// Replica 0 leads view 1, and has op 1 with replica 1. Nothing is committed.
fn replicated() -> Script {
    let mut script = script(&Profile::RAFT);
    elect(&mut script, 1);
    for replica in [0, 1] {
        append(&mut script, replica, 1, 1);
        script.ok(replica, acknowledged(1, 1));
    }
    script
}

#[test]
fn a_commit_waits_for_the_acknowledgements_to_arrive() {
    replicated().caught(0, committed(1), "commit_quorum", "committed before the acknowledgements had arrived");
    let mut script = replicated();
    script.message(1, 0, MessageKind::PrepareOk);
    script.ok(0, committed(1));
}

#[test]
fn an_entry_of_an_earlier_view_is_committed_with_one_of_this_view() {
    let acknowledged_up_to = |op| {
        let mut script = replicated();
        elect(&mut script, 2);
        for replica in [0, 1] {
            append(&mut script, replica, 2, 2);
            script.ok(replica, acknowledged(2, op));
        }
        script.message(1, 0, MessageKind::PrepareOk);
        script
    };
    let rule = "committed an entry of an earlier view by its copies alone";
    acknowledged_up_to(1).caught(0, committed(1), "commit_quorum", rule);
    acknowledged_up_to(2).ok(0, committed(1));
}

#[test]
fn an_acknowledgement_is_of_the_log_of_the_primary_and_is_kept() {
    let mut script = replicated();
    append(&mut script, 1, 2, 1);
    script.ok(1, O::Truncated { op: 1 });
    append(&mut script, 1, 2, 1);
    script.caught(1, acknowledged(1, 2), "log_consistency", "acknowledges what its primary does not hold");

    let rule = "dropped an entry that it had acknowledged in this view";
    replicated().caught(1, O::Truncated { op: 0 }, "vsr_recovery_safety", rule);
    let mut script = replicated();
    script.ok(1, O::ViewChangeStarted { view: 2 });
    script.ok(1, O::Truncated { op: 0 });
}

#[test]
fn a_primary_only_appends() {
    let appended = || {
        let mut script = replicated();
        append(&mut script, 0, 2, 1);
        script
    };
    appended().caught(0, O::Truncated { op: 1 }, "log_consistency", "a primary removed entries of its own view");
    let mut script = appended();
    script.ok(0, O::Abdicated { view: 1 });
    script.ok(0, O::StatusChanged { status: Status::ViewChange, view: 1, primary: false });
    script.ok(0, O::Truncated { op: 1 });
}

#[test]
fn a_replica_has_one_vote_and_a_restart_knows_it() {
    let voted = || {
        let mut script = script(&Profile::RAFT);
        (0..3).for_each(|replica| vote(&mut script, replica, 1));
        script.ok(1, voted_for(1, 0));
        script.ok(1, voted_for(1, 0));
        script
    };
    voted().caught(1, voted_for(1, 2), "view_quorum", "voted for two candidates in one view");
    let (mut script, recovered) = (voted(), O::Recovered { view: 1, last_normal: 0, op: 0 });
    for what in [O::Loading, voted_for(1, 0), recovered, O::Loading] {
        script.ok(1, what);
    }
    script.caught(1, recovered, "vsr_recovery_safety", "recovered without its vote");
}

#[test]
fn a_vote_is_for_a_log_that_is_as_new() {
    let mut script = replicated();
    (1..3).for_each(|replica| vote(&mut script, replica, 2));
    script.ok(2, voted_for(2, 1));
    script.caught(1, voted_for(2, 2), "vsr_view_change_safety", "voted for a candidate with an older log");
}

#[test]
fn a_view_starts_on_votes_for_its_primary_that_have_arrived() {
    for (candidate, arrives) in [(0, false), (2, true)] {
        let mut script = script(&Profile::RAFT);
        (0..2).for_each(|replica| vote(&mut script, replica, 1));
        script.ok(1, voted_for(1, candidate));
        if arrives {
            script.message(1, 0, MessageKind::DoViewChange);
        }
        let rule = "a view started on votes that its primary had not received";
        script.caught(0, started(&script, 0, 1), "view_quorum", rule);
    }
}

#[test]
fn a_view_of_paxos_starts_with_the_newest_log_of_its_votes() {
    let promised = || {
        let mut script = script(&Profile::PAXOS);
        append(&mut script, 1, 1, 0);
        (0..2).for_each(|replica| vote(&mut script, replica, 1));
        script.message(1, 0, MessageKind::DoViewChange);
        script
    };
    let mut script = promised();
    let rule = "a view started without the newest log of its votes";
    script.caught(0, started(&script, 0, 1), "vsr_view_change_safety", rule);
    let mut script = promised();
    append(&mut script, 0, 1, 0);
    script.ok(0, started(&script, 0, 1));
}

/// The rule that an answer to the client's first request breaks.
fn answer(script: &mut Script, replica: u8, position: u64) -> Option<&'static str> {
    let answer = Answer { position, ..Answer::default() };
    let reply = Reply { client: ClientId(0), session: 1, number: 1, view: 0, answer };
    script.reply(replica, &reply).map(|violation| violation.rule)
}

#[test]
fn a_read_waits_for_answers_to_what_was_sent_after_it() {
    let unconfirmed = Some("a read was answered before a quorum had confirmed the primary");
    let mut script = replicated();
    script.message(0, 1, MessageKind::Commit);
    script.invoke(1, get());
    script.message(1, 0, MessageKind::Pong);
    assert_eq!(answer(&mut script, 0, 0), unconfirmed, "the heartbeat is older than the read");

    script.ok(2, O::ViewChangeStarted { view: 2 });
    script.message(0, 2, MessageKind::Commit);
    script.message(2, 0, MessageKind::Pong);
    assert_eq!(answer(&mut script, 0, 0), unconfirmed, "the answer is from a later view");

    script.message(0, 1, MessageKind::Commit);
    script.message(1, 0, MessageKind::Pong);
    assert_eq!((answer(&mut script, 0, 0), answer(&mut script, 2, 0)), (None, unconfirmed));
    script.message(0, 2, MessageKind::Other);
    assert_eq!(answer(&mut script, 2, 0), None, "the primary has told it");
}

#[test]
fn a_new_primary_reads_from_its_whole_log() {
    let mut script = replicated();
    elect(&mut script, 2);
    script.invoke(1, get());
    script.message(0, 1, MessageKind::Commit);
    script.message(1, 0, MessageKind::Pong);
    assert_eq!(answer(&mut script, 0, 0), Some("a new primary answered a read before it had committed its log"));
    assert_eq!(answer(&mut script, 0, 1), None);
}

#[test]
fn a_replica_that_hears_its_primary_stays() {
    let heard_until_before = |silence| {
        let mut script = replicated();
        for _ in 0..5 {
            script.wait(40 * MILLISECOND);
            script.message(0, 1, MessageKind::Commit);
        }
        script.wait(silence * MILLISECOND);
        script
    };
    let leaves = O::ViewChangeStarted { view: 2 };
    heard_until_before(40).caught(1, leaves, "needless_view_change", "left a primary that it hears");
    heard_until_before(200).ok(1, leaves);
}

#[test]
fn a_lease_keeps_a_replica_from_voting() {
    let asked = |profile: Profile, silence| {
        let mut script = script(&profile);
        elect(&mut script, 1);
        vote(&mut script, 2, 2);
        for _ in 0..5 {
            script.wait(40 * MILLISECOND);
            script.message(0, 1, MessageKind::Commit);
        }
        script.wait(silence * MILLISECOND);
        script.message(2, 1, MessageKind::StartViewChange);
        vote(&mut script, 1, 2);
        script
    };
    let leases = Profile::RAFT.with(&[Feature::Leases]);
    asked(leases, 40).caught(1, voted_for(2, 2), "needless_view_change", "voted against a primary that it hears");
    asked(leases, 200).ok(1, voted_for(2, 2));
    asked(Profile::RAFT, 40).ok(1, voted_for(2, 2));
    let loyal = Profile::RAFT.with(&[Feature::LoyalVoters]);
    asked(loyal, 40).caught(1, voted_for(2, 2), "needless_view_change", "voted against a primary that it hears");
}

#[test]
fn a_replica_with_a_new_disk_may_stand_for_a_view_again() {
    let mut script = replicated();
    vote(&mut script, 2, 2);
    replace_disk(&mut script, 2);
    append(&mut script, 2, 1, 1);
    script.ok(2, O::Voted { view: 2, last_normal: 1, op: 1, commit: 0 });
    script.ok(2, voted_for(2, 2));
}

fn replace_disk(script: &mut Script, replica: u8) {
    for step in [O::Crashed, O::DiskReplaced, O::Restarted, O::Loading, O::Recovered { view: 0, last_normal: 0, op: 0 }]
    {
        script.ok(replica, step);
    }
}

#[test]
fn a_primary_with_a_new_disk_is_judged_by_its_new_vote() {
    let elected = || {
        let mut script = script(&Profile::RAFT);
        vote(&mut script, 0, 3);
        replace_disk(&mut script, 0);
        append(&mut script, 0, 1, 0);
        (1..=2).for_each(|op| append(&mut script, 1, op, 0));
        script.ok(0, O::ViewChangeStarted { view: 3 });
        // The voter's last entry is of an older view, and the primary has another in its place.
        script.ok(0, O::Appended { op: 2, view: 1, entry: entry(9), parent: entry(1) });
        script.ok(0, O::Voted { view: 3, last_normal: 1, op: 2, commit: 0 });
        script
    };
    let mut script = elected();
    vote(&mut script, 1, 3);
    script.message(1, 0, MessageKind::DoViewChange);
    script.ok(0, started(&script, 0, 3));

    let mut script = elected();
    append(&mut script, 1, 3, 2);
    vote(&mut script, 1, 3);
    script.message(1, 0, MessageKind::DoViewChange);
    let rule = "a view started without the newest log of its votes";
    script.caught(0, started(&script, 0, 3), "vsr_view_change_safety", rule);
}

#[test]
fn a_voter_with_a_new_disk_counts_with_its_new_log_once_that_vote_has_arrived() {
    let voted_twice = || {
        let mut script = script(&Profile::PAXOS);
        append(&mut script, 1, 1, 0);
        (0..2).for_each(|replica| vote(&mut script, replica, 3));
        script.message(1, 0, MessageKind::DoViewChange);
        replace_disk(&mut script, 1);
        vote(&mut script, 1, 3);
        script
    };
    let (mut script, rule) = (voted_twice(), "a view started without the newest log of its votes");
    script.caught(0, started(&script, 0, 3), "vsr_view_change_safety", rule);
    let mut script = voted_twice();
    script.message(1, 0, MessageKind::DoViewChange);
    script.ok(0, started(&script, 0, 3));
}

#[test]
fn only_an_idle_higher_ballot_explains_a_replica_that_stays_out() {
    let diagnosis = |rule, ballot, restarts| {
        let mut script = script(&Profile::PAXOS);
        elect(&mut script, 3);
        script.ok(1, O::ViewStarted { view: 3, op: 0, commit: 0, primary: false });
        vote(&mut script, 2, ballot);
        if restarts {
            for step in [O::Crashed, O::Restarted, O::Loading, O::Recovered { view: ballot, last_normal: 0, op: 0 }] {
                script.ok(2, step);
            }
        }
        super::ballots::diagnose(rule, &Config::default().cluster, &script.cluster_view)
    };
    let rule = "a replica is not normal";
    assert!(diagnosis(rule, 5, true).is_some());
    assert_eq!(diagnosis("requests are not answered", 5, true), None);
    assert_eq!(diagnosis(rule, 5, false), None, "it has not restarted");
    assert_eq!(diagnosis(rule, 2, true), None, "its ballot is lower");
    assert_eq!(diagnosis(rule, 4, true), None, "the ballot is that of a follower");
}

#[test]
fn a_candidate_whose_vote_is_reported_late_counts_with_its_log() {
    let asked_by = |candidate: u8| {
        let mut script = replicated();
        let op = script.cluster_view.replicas[usize::from(candidate)].op();
        script.ok(candidate, O::ViewChangeStarted { view: 3 });
        script.ok(candidate, O::Voted { view: 2, last_normal: op, op, commit: 0 });
        vote(&mut script, 0, 2);
        script
    };
    asked_by(1).ok(0, voted_for(2, 1));
    asked_by(2).caught(0, voted_for(2, 2), "vsr_view_change_safety", "voted for a candidate with an older log");
}

#[test]
fn a_candidate_asks_every_member() {
    let asked = |members: &[u8]| {
        let (mut script, timeout) = (replicated(), Config::default().cluster.view_change_timeout);
        script.wait(timeout);
        for member in members {
            script.message(2, *member, MessageKind::StartViewChange);
        }
        script.wait(timeout);
        script
    };
    let again = O::ViewChangeStarted { view: 2 };
    asked(&[1]).caught(2, again, "view_quorum", "a candidate does not ask a member");
    asked(&[1, 0]).ok(2, again);
}

#[test]
fn a_transfer_in_a_calm_cluster_begins_an_election() {
    let later = |faults: &[Fault], stands: bool| {
        let mut script = script(&Profile::RAFT.with(&[Feature::SureTransfers]));
        elect(&mut script, 1);
        for replica in [0, 1] {
            append(&mut script, replica, 1, 1);
            script.ok(replica, acknowledged(1, 1));
        }
        script.message(1, 0, MessageKind::PrepareOk);
        for fault in faults {
            script.ok(1, O::Injected { fault: *fault });
        }
        if stands {
            script.ok(1, O::ViewChangeStarted { view: 2 });
        }
        script.wait(3 * Config::default().cluster.view_change_timeout);
        script
    };
    later(&[Fault::Transfer], false).caught(0, committed(1), "liveness", "a transfer has no effect");
    later(&[Fault::Transfer], true).ok(0, committed(1));
    later(&[Fault::Transfer, Fault::Partition], false).ok(0, committed(1));
}

#[test]
fn a_primary_that_is_answered_stays() {
    let answered_until_before = |silence| {
        let mut script = replicated();
        for _ in 0..5 {
            script.wait(40 * MILLISECOND);
            script.message(1, 0, MessageKind::Pong);
        }
        script.wait(silence * MILLISECOND);
        script
    };
    let abdicated = O::Abdicated { view: 1 };
    answered_until_before(40).caught(0, abdicated, "needless_view_change", "stepped down although a quorum answers");
    answered_until_before(200).ok(0, abdicated);
}

#[test]
fn a_backup_learns_of_commits_with_later_entries() {
    let later = |learns: bool| {
        let mut script = replicated();
        script.message(1, 0, MessageKind::PrepareOk);
        script.ok(0, committed(1));
        script.ok(1, acknowledged(1, 1));
        for replica in [0, 1] {
            append(&mut script, replica, 2, 1);
        }
        script.ok(1, acknowledged(1, 2));
        if learns {
            script.ok(1, committed(1));
        }
        script.wait(2 * Config::default().cluster.view_change_timeout);
        script
    };
    later(false).caught(1, acknowledged(1, 2), "liveness", "a backup takes entries and learns of no commit");
    later(true).ok(1, acknowledged(1, 2));
}

#[test]
fn a_replica_takes_its_snapshots() {
    let commit = |script: &mut Script, op| {
        for replica in [0, 1] {
            append(script, replica, op, 1);
            script.ok(replica, acknowledged(1, op));
        }
        script.message(1, 0, MessageKind::PrepareOk);
        script.ok(0, committed(op));
    };
    let later = |steps: &[O]| {
        let mut config = Config::default();
        config.cluster.checkpoint_interval = 1;
        let mut script = Script::with_profile(&Profile::RAFT.with(&[Feature::Snapshots]), &config);
        elect(&mut script, 1);
        for op in [1, 2] {
            commit(&mut script, op);
        }
        script.cluster_view.replicas[0].executed = 2;
        script.ok(0, acknowledged(1, 2));
        for step in steps {
            script.ok(0, *step);
        }
        script.wait(5 * config.cluster.view_change_timeout);
        script
    };
    later(&[]).caught(0, acknowledged(1, 2), "state_transfer", "takes no snapshot");
    later(&[O::Checkpointed { op: 2, state: 7 }]).ok(0, acknowledged(1, 2));
    let pause = O::Injected { fault: Fault::Pause };
    later(&[O::Paused, pause]).ok(0, pause);

    let mut script = later(&[O::Checkpointed { op: 2, state: 7 }]);
    for op in [3, 4] {
        commit(&mut script, op);
    }
    script.cluster_view.replicas[0].executed = 4;
    script.ok(0, acknowledged(1, 4));
    script.wait(5 * Config::default().cluster.view_change_timeout);
    script.caught(0, acknowledged(1, 4), "state_transfer", "takes no snapshot");
}

#[test]
fn a_new_primary_appends_an_entry_at_once() {
    let elected_before = |span| {
        let mut script = script(&Profile::RAFT.with(&[Feature::SettledLogs]));
        elect(&mut script, 1);
        append(&mut script, 0, 1, 1);
        elect(&mut script, 2);
        script.wait(span * MILLISECOND);
        script
    };
    let own = O::Appended { op: 2, view: 2, entry: entry(2), parent: entry(1) };
    elected_before(100).caught(0, own, "liveness", "a new primary waits for a request before it commits its log");
    elected_before(1).ok(0, own);
}
