//! Converts between the library's types and the messages, as its user's codec would.

use super::context::{self, Address, Ctx, Number, number, option};
use super::library::{Input as CoreInput, LocallyProposedValue, PeerId, ProposedValue, SignedConsensusMsg};
use super::types::{
    self, CommitCertificate, CommitSignature, NilOrVal, PolkaCertificate, PolkaSignature, RoundCertificateType,
    RoundSignature, SignedMessage, SignedVote, Timeout, TimeoutKind, Validity, ValueOrigin, ValueResponse, VoteType,
};
use crate::consensus::{Input, Judged, Setup, Wait};
use crate::message::{Ballot, Certificate, Decision, Message, Proposal, RoundCertificate, RoundVote, Signature};

const WAITS: [(Wait, TimeoutKind); 4] = [
    (Wait::Propose, TimeoutKind::Propose),
    (Wait::Prevote, TimeoutKind::Prevote),
    (Wait::Precommit, TimeoutKind::Precommit),
    (Wait::Rebroadcast, TimeoutKind::Rebroadcast),
];

/// The core only passes a peer's id back.
pub fn any_peer() -> PeerId {
    PeerId::from_bytes(&[0, 1, 0]).expect("the identity hash of one byte")
}

/// An input for the core. Its versions differ in the origin of a block that has come with a decision, and in a `decision`.
pub fn input(
    input: Input,
    synced: ValueOrigin,
    decision: impl FnOnce(Vec<u8>, CommitCertificate<Ctx>) -> ValueResponse<Ctx>,
) -> CoreInput<Ctx> {
    let nil_or = |value: Option<u64>| value.map_or(NilOrVal::Nil, NilOrVal::Val);
    let vote = |kind, Ballot { height, round, value, signature }| {
        let (height, signer) = (Number(height), Number(signature.signer));
        let vote = context::Vote { kind, height, round: round.into(), value: nil_or(value), signer };
        CoreInput::Vote(SignedMessage::new(vote, signature.mac))
    };
    match input {
        Input::Timeout(wait, round) => CoreInput::TimeoutElapsed(Timeout::new(round.into(), WAITS[wait as usize].1)),
        Input::Built(height, round, block) => {
            CoreInput::Propose(LocallyProposedValue::new(Number(height), round.into(), block.into()))
        }
        Input::Judged(it) => {
            let value = ProposedValue {
                height: Number(it.height),
                round: it.round.into(),
                valid_round: it.valid_round.into(),
                proposer: Number(it.proposer),
                value: it.block.into(),
                validity: Validity::from_bool(it.is_valid),
            };
            CoreInput::ProposedValue(value, if it.is_synced { synced } else { ValueOrigin::Consensus })
        }
        Input::Message(Message::Prevote(it)) => vote(VoteType::Prevote, it),
        Input::Message(Message::Precommit(it)) => vote(VoteType::Precommit, it),
        Input::Message(Message::Proposal(it)) => {
            let (height, round, valid_round) = (Number(it.height), it.round.into(), it.valid_round.into());
            let (value, signer) = (it.block.into(), Number(it.signature.signer));
            CoreInput::Proposal(SignedMessage::new(
                context::Proposal { height, round, value, valid_round, signer },
                it.signature.mac,
            ))
        }
        Input::Message(Message::PrevoteCertificate(it)) => CoreInput::PolkaCertificate(PolkaCertificate {
            height: Number(it.height),
            round: it.round.into(),
            value_id: it.value,
            polka_signatures: it.signatures.iter().map(|it| PolkaSignature::new(Number(it.signer), it.mac)).collect(),
        }),
        Input::Message(Message::RoundCertificate(it)) => {
            let signature = |it: &RoundVote| {
                let kind = if it.is_precommit { VoteType::Precommit } else { VoteType::Prevote };
                RoundSignature::new(kind, nil_or(it.value), Number(it.signature.signer), it.signature.mac)
            };
            CoreInput::RoundCertificate(types::RoundCertificate {
                height: Number(it.height),
                round: it.round.into(),
                cert_type: if it.skips { RoundCertificateType::Skip } else { RoundCertificateType::Precommit },
                round_signatures: it.votes.iter().map(signature).collect(),
            })
        }
        Input::Message(Message::Decision(Decision { block, certificate: it })) => {
            let certificate = CommitCertificate {
                height: Number(it.height),
                round: it.round.into(),
                value_id: it.value,
                commit_signatures: it
                    .signatures
                    .iter()
                    .map(|it| CommitSignature::new(Number(it.signer), it.mac))
                    .collect(),
            };
            CoreInput::SyncValueResponse(decision(postcard::to_vec(&block).expect("it has a length"), certificate))
        }
        Input::Message(other) => unreachable!("{other:?} is for the application"),
    }
}

/// The application's verdict on the block of a decision.
pub fn synced(setup: &Setup, response: &ValueResponse<Ctx>, Number(proposer): Address) -> Judged {
    let (Number(height), round) = (response.certificate.height, number(response.certificate.round));
    let block = postcard::from_bytes(&response.value_bytes).expect("`input` has encoded it");
    let is_valid = setup.accepts(&block, height);
    Judged { height, round, valid_round: None, proposer, block: block.into(), is_valid, is_synced: true }
}

pub fn judged(it: ProposedValue<Ctx>) -> Input {
    Input::Judged(Judged {
        height: it.height.0,
        round: number(it.round),
        valid_round: it.valid_round.as_u32(),
        proposer: it.proposer.0,
        block: it.value.1,
        is_valid: it.validity.is_valid(),
        is_synced: false,
    })
}

pub fn wait(timeout: Timeout) -> Wait {
    WAITS.iter().find(|(_, kind)| *kind == timeout.kind).expect("heights have no target time").0
}

fn signature(Number(signer): Address, mac: u64) -> Signature {
    Signature { signer, mac }
}

pub fn vote(it: &SignedVote<Ctx>) -> Message {
    let signature = signature(it.signer, it.signature);
    let ballot = Ballot { height: it.height.0, round: number(it.round), value: option(it.value), signature };
    if it.kind == VoteType::Prevote { Message::Prevote(ballot) } else { Message::Precommit(ballot) }
}

pub fn message(message: &SignedConsensusMsg<Ctx>) -> Message {
    match message {
        SignedConsensusMsg::Vote(it) => vote(it),
        SignedConsensusMsg::Proposal(it) => Message::Proposal(Proposal {
            height: it.height.0,
            round: number(it.round),
            valid_round: it.valid_round.as_u32(),
            block: it.value.1.clone(),
            signature: signature(it.signer, it.signature),
        }),
    }
}

pub fn prevotes(it: &PolkaCertificate<Ctx>) -> Certificate {
    let signatures = it.polka_signatures.iter().map(|it| signature(it.address, it.signature)).collect();
    Certificate { height: it.height.0, round: number(it.round), value: it.value_id, signatures }
}

pub fn precommits(it: &CommitCertificate<Ctx>) -> Certificate {
    let signatures = it.commit_signatures.iter().map(|it| signature(it.address, it.signature)).collect();
    Certificate { height: it.height.0, round: number(it.round), value: it.value_id, signatures }
}

pub fn round(it: &types::RoundCertificate<Ctx>) -> Message {
    let vote = |it: &RoundSignature<Ctx>| RoundVote {
        is_precommit: it.vote_type == VoteType::Precommit,
        value: option(it.value_id),
        signature: signature(it.address, it.signature),
    };
    let (skips, votes) = (it.cert_type == RoundCertificateType::Skip, it.round_signatures.iter().map(vote).collect());
    Message::RoundCertificate(RoundCertificate { height: it.height.0, round: number(it.round), skips, votes })
}
