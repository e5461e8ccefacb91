//! Promises and the syncs behind them.

use super::*;

const SAFETY: &str = "vsr_recovery_safety";

fn with_disk() -> Script {
    script(&Profile::RAFT.with(&[Feature::Disk, Feature::Snapshots]))
}

fn voted(view: u64) -> O {
    O::Voted { view, last_normal: 0, op: 0, commit: 0 }
}

#[test]
fn a_view_is_durable_before_a_vote_or_an_acknowledgement_in_it() {
    let entered = || {
        let mut script = with_disk();
        append(&mut script, 1, 1, 0);
        script.sync(1);
        script.ok(1, O::ViewChangeStarted { view: 1 });
        script
    };
    let votes = O::Voted { view: 1, last_normal: 0, op: 1, commit: 0 };
    entered().caught(1, votes, SAFETY, "voted before the vote was durable");
    entered().caught(1, acknowledged(1, 1), SAFETY, "acknowledged in a view before that view was durable");
    for promise in [votes, acknowledged(1, 1)] {
        let mut script = entered();
        script.sync(1);
        script.ok(1, promise);
    }
}

#[test]
fn a_vote_in_a_durable_view_needs_a_sync_of_its_own() {
    // Replica 2 enters view 1 on a message of replica 1, and then replica 0 asks for its vote.
    let asked = |is_rival: bool| {
        let mut script = with_disk();
        for replica in [0, 1] {
            script.ok(replica, O::ViewChangeStarted { view: 1 });
            script.sync(replica);
        }
        if is_rival {
            script.ok(1, voted_for(1, 1));
        }
        script.message(1, 2, MessageKind::Other);
        script.ok(2, O::ViewChangeStarted { view: 1 });
        script.sync(2);
        script.message(0, 2, MessageKind::StartViewChange);
        script.ok(2, voted(1));
        script
    };
    asked(true).caught(2, voted_for(1, 0), SAFETY, "voted before the vote was durable");
    asked(false).ok(2, voted_for(1, 0));
    let mut script = asked(true);
    script.sync(2);
    script.ok(2, voted_for(1, 0));
}

#[test]
fn a_sync_covers_only_the_entries_before_it_and_only_if_it_succeeds() {
    let synced = |has_succeeded| {
        let mut script = with_disk();
        append(&mut script, 1, 1, 0);
        let io = script.sync_begins(1);
        append(&mut script, 1, 2, 0);
        script.sync_ends(1, io, has_succeeded);
        script
    };
    let rule = "acknowledged an entry before it was durable";
    synced(true).ok(1, acknowledged(0, 1));
    synced(true).caught(1, acknowledged(0, 2), SAFETY, rule);
    synced(false).caught(1, acknowledged(0, 1), SAFETY, rule);
}

#[test]
fn an_entry_may_be_reported_when_it_is_durable_or_be_kept_without_a_disk() {
    let mut late = with_disk();
    late.sync(1);
    assert_eq!(late.same_event(1, O::Appended { op: 1, view: 0, entry: entry(1), parent: 0 }), None);
    late.ok(1, acknowledged(0, 1));
    let mut diskless = script(&Profile::RAFT);
    append(&mut diskless, 1, 1, 0);
    diskless.ok(1, acknowledged(0, 1));
}

#[test]
fn a_snapshot_is_durable_before_a_replica_relies_on_it() {
    let installed = O::StateInstalled { op: 1, entry: entry(1), state: 7, last: 1 };
    for (replica, relies) in [(0, O::Checkpointed { op: 1, state: 7 }), (1, installed)] {
        let written = || {
            let mut script = with_disk();
            append(&mut script, 0, 1, 0);
            script.ok(0, committed(1));
            let (client, answer) = (ClientId(0), Answer::default());
            script.ok(0, O::Executed { op: 1, client, session: 0, number: 0, operation: None, answer });
            script.ok(1, O::StateTransferStarted { at_least: 0 });
            script
        };
        written().caught(replica, relies, "state_transfer", "relied on a state before it was durable");
        let mut script = written();
        script.sync(replica);
        script.ok(replica, relies);
    }
}
