//! For each rule, a script that keeps it, and the same with the one step that breaks it.

use super::*;
use crate::config::spec::Config;
use crate::invariants::harness::Script;
use crate::protocol::observation::{Observation as O, Who};
use crate::protocol::profile::Profile;

use Stage::{Precommit, Prevote};

/// Replicas 0 and 1 are correct, and each is a quorum with the liars 2 and 3.
const LIARS: ReplicaSet = ReplicaSet(0b1100);

fn script() -> Script {
    let mut config = Config::default();
    config.cluster.replicas = 4;
    let mut script = Script::with_profile(&Profile::BFT, &config);
    script.cluster_view.liars = LIARS;
    script
}

fn vote(stage: Stage, round: u32, value: u64) -> Vote {
    Vote { height: 1, round, stage, value: Some(value) }
}

/// The replica and the liars sign a vote.
fn agree(script: &mut Script, replica: u8, vote: Vote) {
    script.ok(replica, O::Signed { vote });
    script.ok(replica, O::Received { vote, signers: LIARS });
}

fn locked() -> Script {
    let mut script = script();
    agree(&mut script, 0, vote(Prevote, 0, 7));
    agree(&mut script, 0, vote(Precommit, 0, 7));
    script
}

#[test]
fn a_restart_allows_the_same_vote_and_no_other() {
    let mut script = locked();
    for what in [O::Crashed, O::Restarted, O::Signed { vote: vote(Prevote, 0, 7) }] {
        script.ok(0, what);
    }
    script.caught(
        0,
        O::Signed { vote: Vote { value: None, ..vote(Prevote, 0, 7) } },
        DOUBLE_SIGNING,
        "signs two prevotes",
    );
}

#[test]
fn a_precommit_needs_prevotes_that_have_reached_the_replica() {
    locked().caught(1, O::Signed { vote: vote(Precommit, 0, 7) }, LOCKING, "precommits without a quorum's prevotes");
}

#[test]
fn a_lock_is_left_only_for_a_later_quorum() {
    let leaves = O::Signed { vote: vote(Prevote, 2, 8) };
    locked().caught(0, leaves, LOCKING, "prevotes against its lock");
    let mut script = locked();
    agree(&mut script, 1, vote(Prevote, 1, 8));
    script.ok(0, O::Received { vote: vote(Prevote, 1, 8), signers: ReplicaSet(0b1110) });
    script.ok(0, leaves);
}

#[test]
fn a_certificate_has_the_weight_of_votes_that_were_cast() {
    let vote = vote(Precommit, 0, 7);
    let certified = |signers| O::Certified { vote, signers: ReplicaSet(signers) };
    let mut script = locked();
    script.ok(0, certified(0b1101));
    script.caught(0, certified(0b1110), CERTIFICATE, "a certificate has votes that were never cast");
    script.caught(0, O::Received { vote, signers: ReplicaSet(0b10) }, CERTIFICATE, "takes a vote that was never cast");
    script.caught(1, O::Decided { vote, valid: true }, CERTIFICATE, "decides without a quorum");
    script.see(Who::World, O::Weighed { height: 1, weights: Weights::new([2, 2, 1, 1]) });
    script.caught(0, certified(0b1101), CERTIFICATE, "a certificate lacks the weight");
}

#[test]
fn a_fork_convicts_liars_that_sign_twice_or_forget_their_locks() {
    for round in [0, 1] {
        let mut script = locked();
        script.ok(0, O::Decided { vote: vote(Precommit, 0, 7), valid: true });
        agree(&mut script, 1, vote(Prevote, round, 8));
        agree(&mut script, 1, vote(Precommit, round, 8));
        let fork = O::Decided { vote: vote(Precommit, round, 8), valid: true };
        script.caught(1, fork, DECISION, FORK);
        script.cluster_view.liars = ReplicaSet(0b1000);
        script.caught(1, fork, ACCOUNTABILITY, "a fork leaves too little evidence");
    }
}

#[test]
fn a_decided_value_is_valid_and_evidence_names_a_liar() {
    let mut script = locked();
    script.caught(0, O::Decided { vote: vote(Precommit, 0, 7), valid: false }, DECISION, "an invalid value is decided");
    script.ok(0, O::Accused { culprit: ReplicaId(2), height: 1 });
    script.caught(
        0,
        O::Accused { culprit: ReplicaId(1), height: 1 },
        ACCOUNTABILITY,
        "evidence names a correct replica",
    );
}

#[test]
fn each_correct_replica_decides_in_the_heal_phase() {
    let (mut script, vote) = (locked(), vote(Precommit, 0, 7));
    script.see(Who::World, O::Healed);
    for (replica, rule) in [(0, "a height is never decided"), (1, "a replica does not catch up")] {
        script.ok(replica, O::RoundStarted { height: 1, round: 0, proposer: ReplicaId(0) });
        assert_eq!(script.finish().map(|violation| violation.rule), Some(rule));
        script.ok(replica, O::Received { vote, signers: ReplicaSet(0b1101) });
        script.ok(replica, O::Decided { vote, valid: true });
    }
    assert_eq!(script.finish(), None);
}
