//! Answers the effects of the core that all of its versions have, with a sync wherever its engine has one.

use vopr::bft::{Stage, Vote};
use vopr::{Observation, ReplicaSet};

use super::context::{Ctx, number};
use super::convert;
use super::library::{ConsensusMsg, Effect, LivenessMsg, Resume, State, ThresholdParams, ValuePayload};
use super::types::{CertificateError, RoundCertificate, SignedMessage, ThresholdParam};
use crate::bugs::Planted;
use crate::consensus::{Input, Output, Outputs, Setup};
use crate::message::{Certificate, Decision, Message};

/// The quorums, and how blocks travel.
pub fn settings(setup: &Setup) -> (ThresholdParams, ValuePayload) {
    let mut thresholds = ThresholdParams::default();
    if Planted::QuorumOfHalf.is_in(setup.bugs) {
        thresholds.quorum = ThresholdParam::new(1, 2);
    }
    if Planted::SkipsOnAnyVote.is_in(setup.bugs) {
        thresholds.honest = ThresholdParam::new(0, 1);
    }
    (thresholds, if setup.has_parts { ValuePayload::ProposalAndParts } else { ValuePayload::ProposalOnly })
}

/// The effects of one input.
pub struct Effects<'a> {
    pub setup: &'a Setup,
    pub outputs: &'a mut Outputs,
    /// Whether the log is being replayed, and so not written.
    is_replay: bool,
    /// The decisions, each with its place among the outputs.
    decided: Vec<(usize, Certificate)>,
}

impl<'a> Effects<'a> {
    pub fn new(setup: &'a Setup, outputs: &'a mut Outputs, is_replay: bool) -> Self {
        Effects { setup, outputs, is_replay, decided: Vec::new() }
    }

    pub fn ask(&mut self, outputs: impl IntoIterator<Item = Output>) -> Resume<Ctx> {
        self.outputs.extend(outputs);
        Resume::Continue
    }

    pub fn log(&mut self, input: Input) -> Resume<Ctx> {
        self.ask((!self.is_replay).then_some(Output::Log(input)))
    }

    fn certified(&mut self, it: &Certificate, stage: Stage) {
        let vote = Vote { height: it.height, round: it.round, stage, value: Some(it.value) };
        let signers = it.signatures.iter().fold(0, |all, it| all | 1_u8.checked_shl(it.signer.into()).unwrap_or(0));
        self.outputs.push_back(Output::Observe(Observation::Certified { vote, signers: ReplicaSet(signers) }));
    }

    /// Reports a certificate if the library's own check accepts it.
    pub fn checked(
        &mut self,
        it: &Certificate,
        stage: Stage,
        verdict: Result<(), CertificateError<Ctx>>,
    ) -> Resume<Ctx> {
        let verdict = if Planted::CertificatesUnchecked.is_in(self.setup.bugs) { Ok(()) } else { verdict };
        if verdict.is_ok() {
            self.certified(it, stage);
        }
        Resume::CertificateValidity(verdict)
    }

    /// The core counts each vote of a round certificate that it accepts.
    pub fn counted(&mut self, it: &RoundCertificate<Ctx>, verdict: Result<(), CertificateError<Ctx>>) -> Resume<Ctx> {
        convert::round(it).each_vote(|statement, signature| {
            if verdict.is_ok() && !statement.is_signed(&self.setup.keys, *signature) {
                let signers = ReplicaSet(1 << signature.signer);
                self.outputs.push_back(Output::Observe(Observation::Received { vote: statement.0, signers }));
            }
        });
        Resume::CertificateValidity(verdict)
    }

    pub fn common(&mut self, effect: Effect<Ctx>) -> Resume<Ctx> {
        let key = &self.setup.keys[self.setup.id.index()];
        match effect {
            Effect::CancelAllTimeouts(_) => self.ask([Output::Cancel(None)]),
            Effect::CancelTimeout(it, _) => {
                self.ask(it.round.as_u32().map(|round| Output::Cancel(Some((convert::wait(it), round)))))
            }
            Effect::ScheduleTimeout(it, _) => self.ask([Output::Schedule(convert::wait(it), number(it.round))]),
            Effect::StartRound(_, round, ..) => self.ask([Output::Flush, Output::Round(number(round))]),
            Effect::PublishConsensusMsg(it, _) => self.ask([Output::Flush, Output::Publish(convert::message(&it))]),
            Effect::RepublishVote(it, _) | Effect::PublishLivenessMsg(LivenessMsg::Vote(it), _) => {
                self.ask([Output::Publish(convert::vote(&it))])
            }
            Effect::RepublishRoundCertificate(it, _)
            | Effect::PublishLivenessMsg(LivenessMsg::SkipRoundCertificate(it), _) => {
                self.ask([Output::Publish(convert::round(&it))])
            }
            Effect::PublishLivenessMsg(LivenessMsg::PolkaCertificate(it), _) => {
                self.certified(&convert::prevotes(&it), Stage::Prevote);
                self.ask([Output::Publish(Message::PrevoteCertificate(convert::prevotes(&it)))])
            }
            Effect::GetValue(_, round, ..) => self.ask([Output::Build(number(round))]),
            Effect::RestreamProposal(_, round, valid_round, proposer, id, _) => {
                self.ask([Output::Restream(number(round), valid_round.as_u32(), proposer.0, id)])
            }
            Effect::Decide(it, ..) => {
                let certificate = convert::precommits(&it);
                self.certified(&certificate, Stage::Precommit);
                self.decided.push((self.outputs.len() + 1, certificate));
                self.ask([Output::Flush])
            }
            Effect::SignVote(it, _) => Resume::SignedVote(SignedMessage { signature: it.mac(key), message: it }),
            Effect::SignProposal(it, _) => {
                Resume::SignedProposal(SignedMessage { signature: it.mac(key), message: it })
            }
            Effect::VerifySignature(it, key, _) => Resume::SignatureValidity(match &it.message {
                ConsensusMsg::Vote(vote) => vote.mac(&key) == it.signature,
                ConsensusMsg::Proposal(proposal) => proposal.mac(&key) == it.signature,
            }),
            Effect::ExtendVote(..) => Resume::VoteExtension(None),
            other => unreachable!("no vote has an extension: {other:?}"),
        }
    }

    /// Adds the decisions with their block, which the core shows only after the input. Returns whether there are any.
    pub fn finish(self, state: &State<Ctx>) -> bool {
        let has_decided = !self.decided.is_empty();
        for (place, certificate) in self.decided.into_iter().rev() {
            let (_, value) = state.decided_value().expect("the core has the value that it has decided");
            self.outputs.insert(place, Output::Decide(Decision { block: value.1, certificate }));
        }
        has_decided
    }
}
