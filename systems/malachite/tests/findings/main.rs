//! The findings in malachite 0.8.2, shown with the crate alone: results/findings/malachite.md.

mod context;

use malachite_consensus::{Effect, Error, Input, LivenessMsg, LocallyProposedValue, Params, Resume, State, process};
use malachite_types::NilOrVal::{Nil, Val};
use malachite_types::VoteType::{Precommit, Prevote};
use malachite_types::{
    Round, RoundCertificate, RoundCertificateType, RoundSignature, SignedMessage, ThresholdParams, Timeout,
    ValuePayload, VoteExtensionPolicy,
};

use context::{Ctx, N, Proposal, Vote};

/// Each signature below is its sender's own, and the liar alone has the weight for its certificate.
fn answer(effect: Effect<Ctx>, proposed: &mut Vec<(Round, N)>) -> Resume<Ctx> {
    match effect {
        Effect::SignProposal(it, _) => {
            proposed.push((it.0, it.1));
            Resume::SignedProposal(SignedMessage::new(it, ()))
        }
        Effect::SignVote(it, _) => Resume::SignedVote(SignedMessage::new(it, ())),
        Effect::VerifySignature(..) => Resume::SignatureValidity(true),
        Effect::VerifyRoundCertificate(..) => Resume::CertificateValidity(Ok(())),
        _ => Resume::Continue,
    }
}

/// The state of validator 0 before the first height.
fn new_state() -> State<Ctx> {
    let (threshold_params, value_payload) = (ThresholdParams::default(), ValuePayload::ProposalOnly);
    let params = Params { address: N(0), threshold_params, value_payload, enabled: true };
    State::new(Ctx, N(1), Ctx, params, 10, 500)
}

/// What validator 0 proposes if the liar leads it into one of its own rounds, has a value locked there, and lets the round fail.
fn proposals_after(round: u32) -> Vec<(Round, N)> {
    let (height, round, peer, liar, value) = (N(1), Round::new(round), N(1), N(3), N(20));
    let (mut state, mut proposed) = (new_state(), Vec::new());
    let vote = |kind, value, signer| Input::Vote(SignedMessage::new(Vote(kind, round, value, signer), ()));
    let round_signatures = vec![RoundSignature::new(Prevote, Val(value), liar, ())];
    for input in [
        Input::StartHeight(height, Ctx, false, None, VoteExtensionPolicy::Disabled),
        Input::Propose(LocallyProposedValue::new(height, Round::new(0), N(10))),
        Input::RoundCertificate(RoundCertificate {
            height,
            round,
            cert_type: RoundCertificateType::Skip,
            round_signatures,
        }),
        Input::Proposal(SignedMessage::new(Proposal(round, value, Round::Nil, liar), ())),
        vote(Prevote, Val(value), peer),
        vote(Precommit, Val(value), peer),
        vote(Precommit, Nil, liar),
        Input::TimeoutElapsed(Timeout::precommit(round)),
    ] {
        let result: Result<(), Error<Ctx>> = process!(input: input, state: &mut state, metrics: &(), with: effect => Ok::<_, ()>(answer(effect, &mut proposed)));
        result.unwrap();
    }
    proposed
}

#[test]
fn after_the_last_round_a_correct_validator_signs_a_second_proposal_for_the_first() {
    assert_eq!(proposals_after(99), [(Round::new(0), N(10)), (Round::new(100), N(20))]);
    assert_eq!(proposals_after(u32::MAX), [(Round::new(0), N(10)), (Round::new(0), N(20))]);
}

/// Whether the prevote of validator 0 leaves in a certificate before the engine has synced it, if that prevote completes the quorum.
fn publishes_unsynced_prevote(round: u32) -> bool {
    let (height, round, own, peer, proposer, value) = (N(1), Round::new(round), N(0), N(1), N(3), N(20));
    let prevote = |signer| Input::Vote(SignedMessage::new(Vote(Prevote, round, Val(value), signer), ()));
    let (mut state, mut is_unsynced, mut has_prevoted, mut has_left) = (new_state(), false, false, false);
    let round_signatures = vec![RoundSignature::new(Prevote, Val(value), proposer, ())];
    for input in [
        Input::StartHeight(height, Ctx, false, None, VoteExtensionPolicy::Disabled),
        Input::RoundCertificate(RoundCertificate {
            height,
            round,
            cert_type: RoundCertificateType::Skip,
            round_signatures,
        }),
        prevote(peer),
        Input::Proposal(SignedMessage::new(Proposal(round, value, Round::Nil, proposer), ())),
    ] {
        let mut watch = |effect: Effect<Ctx>| {
            match &effect {
                Effect::WalAppend(_, Input::Vote(vote), _) if vote.message.3 == own => {
                    (is_unsynced, has_prevoted) = (true, true);
                }
                // The engine syncs its write-ahead log at these effects, and at no other.
                Effect::StartRound(..) | Effect::PublishConsensusMsg(..) | Effect::Decide(..) => is_unsynced = false,
                Effect::PublishLivenessMsg(LivenessMsg::PolkaCertificate(certificate), _) => {
                    has_left |= is_unsynced && certificate.polka_signatures.iter().any(|it| it.address == own);
                }
                _ => {}
            }
            answer(effect, &mut Vec::new())
        };
        let result: Result<(), Error<Ctx>> =
            process!(input: input, state: &mut state, metrics: &(), with: effect => Ok::<_, ()>(watch(effect)));
        result.unwrap();
    }
    assert!(has_prevoted);
    has_left
}

#[test]
fn from_round_10_on_a_prevote_leaves_in_a_certificate_before_it_is_synced() {
    assert_eq!([publishes_unsynced_prevote(7), publishes_unsynced_prevote(11)], [false, true]);
}
