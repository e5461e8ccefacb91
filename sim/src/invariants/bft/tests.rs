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

/// Four correct replicas of a system with these features, in round 0 of height 1.
fn in_first_round(features: &[Feature]) -> Script {
    let mut config = Config::default();
    config.cluster.replicas = 4;
    let mut script = Script::with_profile(&Profile::BFT.with(features), &config);
    for replica in 0..4 {
        script.ok(replica, round(0));
        script.sync(replica);
    }
    script
}

fn round(round: u32) -> O {
    O::RoundStarted { height: 1, round, proposer: ReplicaId(3) }
}

/// Replica 0 receives a vote of these liars.
fn hears(script: &mut Script, vote: Vote, liars: u8) {
    script.cluster_view.liars = script.cluster_view.liars.or(ReplicaSet(liars));
    script.ok(0, O::Received { vote, signers: ReplicaSet(liars) });
}

#[test]
fn tendermint_enters_a_round_on_a_quorums_precommits_or_a_thirds_votes() {
    let after = |vote, signers| {
        let mut script = in_first_round(&[Feature::TendermintRules]);
        hears(&mut script, vote, signers);
        script
    };
    let rule = "enters a round without the votes for that";
    after(vote(Precommit, 0, 7), 0b1100).ok(0, round(1));
    after(vote(Precommit, 0, 7), 0b1000).caught(0, round(1), CERTIFICATE, rule);
    after(vote(Prevote, 0, 7), 0b1110).caught(0, round(1), CERTIFICATE, rule);
    after(vote(Prevote, 5, 7), 0b1100).ok(0, round(5));
    after(vote(Prevote, 5, 7), 0b1000).caught(0, round(5), CERTIFICATE, rule);
    let mut weighted = after(vote(Prevote, 5, 7), 0b1100);
    weighted.see(Who::World, O::Weighed { height: 1, weights: Weights::new([3, 3, 1, 1]) });
    weighted.caught(0, round(5), CERTIFICATE, rule);
}

#[test]
fn tendermint_precommits_nil_on_a_quorums_prevotes() {
    let nil = O::Signed { vote: Vote { value: None, ..vote(Precommit, 0, 0) } };
    let mut script = in_first_round(&[Feature::TendermintRules]);
    hears(&mut script, vote(Prevote, 0, 7), 0b1000);
    script.caught(0, nil, CERTIFICATE, "precommits nil before a quorum has prevoted");
    hears(&mut script, vote(Prevote, 0, 8), 0b0100);
    script.ok(0, nil);
    in_first_round(&[]).ok(0, nil);
}

#[test]
fn any_consensus_skips_only_to_a_round_that_a_third_has_reached() {
    let reached_by = |others: &[u8]| {
        let mut script = in_first_round(&[]);
        for other in others {
            (1..=2).for_each(|next| script.ok(*other, round(next)));
        }
        script
    };
    reached_by(&[1, 2]).ok(0, round(3));
    reached_by(&[1]).caught(0, round(3), CERTIFICATE, "skips to a round that too few have reached");
}

#[test]
fn a_signature_leaves_after_a_sync_of_its_last_input() {
    for (input, signed) in [(Stage::Proposal, Prevote), (Prevote, Precommit)] {
        let received = || {
            let mut script = in_first_round(&[Feature::Disk]);
            hears(&mut script, vote(input, 0, 7), 0b1100);
            script
        };
        let signs = O::Signed { vote: vote(signed, 0, 7) };
        received().caught(0, signs, DOUBLE_SIGNING, "a signature leaves before it is durable");
        let mut script = received();
        script.sync(0);
        script.ok(0, signs);
    }
    let mut script = in_first_round(&[Feature::Disk]);
    script.ok(0, round(1));
    let nil = O::Signed { vote: Vote { value: None, ..vote(Prevote, 1, 0) } };
    script.caught(0, nil, DOUBLE_SIGNING, "a signature leaves before it is durable");
}
