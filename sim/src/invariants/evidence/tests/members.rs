//! Changes of the members, and the diagnoses of stalls.

use super::*;
use crate::base::ids::ReplicaSet;
use crate::base::time::SECOND;
use crate::invariants::diagnosis;

fn configured(script: &mut Script, replica: u8, op: u64, old: u8, new: u8) {
    append(script, replica, op, 1);
    script.ok(replica, O::ConfigurationAppended { op, old: ReplicaSet(old), new: ReplicaSet(new) });
}

/// Replicas 0 and 1 acknowledge an op, and replica 0 commits it.
fn commit(script: &mut Script, op: u64) {
    for replica in [0, 1] {
        script.ok(replica, acknowledged(1, op));
    }
    script.message(1, 0, MessageKind::PrepareOk);
    script.ok(0, committed(op));
}

/// Replica 0 leads view 1, and all three replicas hold a joint configuration at op 1 that leads to these members.
fn joint(new: u8) -> Script {
    let mut script = script(&Profile::RAFT.with(&[Feature::Membership, Feature::JointConsensus]));
    elect(&mut script, 1);
    script.ok(2, O::ViewChangeStarted { view: 1 });
    (0..3).for_each(|replica| configured(&mut script, replica, 1, 0b111, new));
    script
}

fn appended(op: u64) -> O {
    O::Appended { op, view: 1, entry: entry(op), parent: entry(op - 1) }
}

#[test]
fn a_replica_stands_until_it_has_committed_its_removal() {
    let stands = |knows: bool| {
        let mut script = joint(0b011);
        commit(&mut script, 1);
        (0..3).for_each(|replica| configured(&mut script, replica, 2, 0b011, 0b011));
        commit(&mut script, 2);
        (1..=2).filter(|_| knows).for_each(|op| script.ok(2, committed(op)));
        vote(&mut script, 2, 2);
        script.say(2, voted_for(2, 2)).map(|violation| violation.rule)
    };
    assert_eq!([stands(false), stands(true)], [None, Some("a replica that is no member stands for election")]);
}

#[test]
fn a_voter_that_is_being_removed_stands_if_it_hears_nobody() {
    let after_silence = |asks: bool| {
        let mut script = joint(0b011);
        script.message(0, 2, MessageKind::Prepare);
        if asks {
            script.message(2, 0, MessageKind::StartViewChange);
        }
        script.wait(SECOND);
        script.say(0, appended(2)).map(|violation| violation.rule)
    };
    let rule = "a member of a joint configuration does not stand for election";
    assert_eq!([after_silence(true), after_silence(false)], [None, Some(rule)]);
}

#[test]
fn a_primary_ends_the_joint_configuration_that_it_has_begun() {
    let after = |span| {
        let mut script = joint(0b011);
        commit(&mut script, 1);
        script.ok(0, appended(2));
        script.wait(span);
        script.ok(0, appended(3));
        script.say(0, Script::executed(3, 1, get(), Answer::default()));
        script.say(0, appended(4)).map(|violation| violation.rule)
    };
    assert_eq!([after(MILLISECOND), after(SECOND)], [None, Some("a primary does not end its joint configuration")]);
}

#[test]
fn a_read_is_confirmed_by_the_present_members_and_not_by_earlier_ones() {
    let confirmed_by = |backups: &[u8]| {
        // The members shrink to the primary alone, and then replica 1 joins again.
        let mut script = joint(0b001);
        commit(&mut script, 1);
        configured(&mut script, 0, 2, 0b001, 0b001);
        script.ok(0, acknowledged(1, 2));
        script.ok(0, committed(2));
        script.say(0, appended(3));
        script.say(0, O::ConfigurationAppended { op: 3, old: ReplicaSet(0b001), new: ReplicaSet(0b011) });
        script.invoke(1, get());
        for backup in backups {
            script.message(0, *backup, MessageKind::Commit);
            script.message(*backup, 0, MessageKind::Pong);
        }
        let reply = Reply { client: ClientId(0), session: 1, number: 1, view: 0, answer: Answer::default() };
        script.reply(0, &reply).map(|violation| violation.rule)
    };
    let rule = "a read was answered before a quorum had confirmed the primary";
    assert_eq!([confirmed_by(&[1]), confirmed_by(&[2]), confirmed_by(&[])], [None, Some(rule), Some(rule)]);
}

fn diagnosis_of(script: &mut Script) -> Option<&'static str> {
    script.invoke(1, get());
    let mut stall = script.finish().expect("a request has no answer");
    script.checkers.diagnose(&mut stall, true, &script.cluster_view);
    diagnosis::split(stall.rule).1
}

#[test]
fn a_stall_is_diagnosed_by_the_logs_and_the_members() {
    assert_eq!(diagnosis_of(&mut replicated()), None);

    let mut script = joint(0b011);
    commit(&mut script, 1);
    assert_eq!(diagnosis_of(&mut script), Some("the leader does not end a committed joint configuration"));

    // The leader has removed itself, and is deposed before the others hear of that.
    let mut script = joint(0b010);
    commit(&mut script, 1);
    configured(&mut script, 0, 2, 0b010, 0b010);
    script.ok(0, O::ViewChangeStarted { view: 2 });
    script.ok(2, O::Crashed);
    assert_eq!(diagnosis_of(&mut script), Some("the members need the vote of a removed replica that has a newer log"));

    let mut script = replicated();
    script.ok(0, O::Conditions { hears: ReplicaSet(0b001), sound: true, delay: 0 });
    let deaf = "a leader without a quorum keeps its followers from electing another";
    assert_eq!(diagnosis_of(&mut script), Some(deaf));
}

#[test]
fn a_removed_leader_is_in_office_only_while_it_sends_heartbeats() {
    let diagnosis = |sends: bool| {
        let mut script = joint(0b010);
        commit(&mut script, 1);
        (0..2).for_each(|replica| configured(&mut script, replica, 2, 0b010, 0b010));
        commit(&mut script, 2);
        script.cluster_view.healed = true;
        if sends {
            script.message(0, 1, MessageKind::Commit);
        }
        diagnosis_of(&mut script)
    };
    assert_eq!(diagnosis(true), Some("a leader that has committed its removal stays in office"));
    assert_eq!(diagnosis(false), None);
}

#[test]
fn a_replica_with_a_new_disk_has_no_vote_among_the_old_members() {
    let diagnosis = |is_replaced: bool| {
        // The leader has removed itself, and is deposed before the others hear of that.
        let mut script = joint(0b010);
        commit(&mut script, 1);
        configured(&mut script, 0, 2, 0b010, 0b010);
        script.ok(0, O::ViewChangeStarted { view: 2 });
        if is_replaced {
            for what in [O::Crashed, O::DiskReplaced, O::Restarted, O::ViewChangeStarted { view: 1 }] {
                script.ok(2, what);
            }
            configured(&mut script, 2, 1, 0b111, 0b010);
        }
        diagnosis_of(&mut script)
    };
    let needs_removed = "the members need the vote of a removed replica that has a newer log";
    assert_eq!([diagnosis(false), diagnosis(true)], [None, Some(needs_removed)]);
}

#[test]
fn a_replica_in_a_later_term_explains_a_stall_only_if_it_is_asked_to_join() {
    let diagnosis = |members: u8| {
        let mut script = joint(0b011);
        commit(&mut script, 1);
        (0..3).for_each(|replica| configured(&mut script, replica, 2, 0b011, 0b011));
        commit(&mut script, 2);
        script.ok(2, O::ViewChangeStarted { view: 2 });
        let asked = O::ReconfigurationAsked { members: ReplicaSet(members) };
        assert_eq!(script.see(crate::protocol::observation::Who::World, asked), None);
        diagnosis_of(&mut script)
    };
    let estranged = "a member in a later term than the leader asks none of the present members for a vote";
    assert_eq!([diagnosis(0b001), diagnosis(0b111)], [None, Some(estranged)]);
}

#[test]
fn a_member_ahead_in_its_term_explains_a_stall_only_if_it_does_not_know_the_candidate() {
    let diagnosis = |knows: u8, view: u64| {
        let mut script = joint(0b011);
        append(&mut script, 0, 2, 1);
        script.ok(2, O::Crashed);
        for (replica, members, view) in [(0, 0b011, 3), (1, knows, view)] {
            script.ok(replica, O::ViewChangeStarted { view });
            let last = &mut script.cluster_view.replicas[usize::from(replica)].configurations[0];
            (last.old, last.new) = (ReplicaSet(members), ReplicaSet(members));
        }
        diagnosis_of(&mut script)
    };
    let outruns = "a member with an older log stays ahead of the terms of a candidate that it does not know";
    assert_eq!([diagnosis(0b110, 4), diagnosis(0b111, 4), diagnosis(0b110, 2)], [Some(outruns), None, None]);
}

#[test]
fn a_learner_explains_a_stall_between_two_terms_only_if_it_has_ignored_a_leader() {
    let diagnosis = |led: u8, view: u64| {
        let mut script = joint(0b011);
        commit(&mut script, 1);
        (0..3).for_each(|replica| configured(&mut script, replica, 2, 0b011, 0b011));
        commit(&mut script, 2);
        let asked = O::ReconfigurationAsked { members: ReplicaSet(0b111) };
        assert_eq!(script.see(crate::protocol::observation::Who::World, asked), None);
        script.cluster_view.healed = true;
        script.message(0, led, MessageKind::Commit);
        script.ok(0, O::ViewChangeStarted { view: 2 });
        script.ok(2, O::ViewChangeStarted { view });
        diagnosis_of(&mut script)
    };
    let estranged = "a member in a later term than the leader asks none of the present members for a vote";
    assert_eq!([diagnosis(2, 3), diagnosis(1, 3), diagnosis(2, 2)], [Some(estranged), None, None]);
}
