//! malachite 0.8.2 as a [`Consensus`], driven as its engine drives it. The engine stops at any error of the core, which is a panic here.

mod context;
mod convert;
mod effects;

use std::task::{Context, Poll, Waker};

use library::{Effect, Error, Input as CoreInput, Params, Resume, SignedConsensusMsg, State};
use malachite_signing::{VerificationResult, Verifier, VerifierExt};
use types::{
    ExtendedCommitCertificate, ValidatorProof, ValueOrigin, ValueResponse, VoteExtensionPolicy, VoteExtensionScope,
    VoteExtensions,
};
use vopr::bft::{Stage, Weights};
use vopr::{Observation, ReplicaId};
use {malachite_consensus as library, malachite_types as types};

use crate::bugs::Planted;
use crate::consensus::{Consensus, Input, Output, Outputs, QUEUED_MAX, Setup};
use crate::message::{Decision, Message};
use context::{Ctx, Number, Validators, number};
use effects::Effects;

/// The items of traits that earlier versions lack.
macro_rules! additions {
    (Context) => {
        type Timeouts = types::LinearTimeouts;
    };
    (SigningScheme) => {
        fn decode_public_key(bytes: &[u8]) -> Result<[u8; 32], Self::DecodingError> {
            bytes.try_into()
        }
        fn encode_public_key(key: &[u8; 32]) -> Vec<u8> {
            key.to_vec()
        }
    };
}
use additions;

/// For how many later heights inputs are kept.
const QUEUE: usize = 10;

/// The core.
pub struct Core {
    setup: Setup,
    state: State<Ctx>,
    /// Decisions of later heights, which the engine keeps from this core.
    early: Vec<Decision>,
}

impl Core {
    fn process(&mut self, input: CoreInput<Ctx>, outputs: &mut Outputs) {
        // One that is no validator keeps no log.
        let is_replay = self.state.is_replaying_wal()
            || !matches!(input, CoreInput::StartHeight(..)) && !self.state.is_active_validator();
        let mut effects = Effects::new(&self.setup, outputs, is_replay);
        let result: Result<(), Error<Ctx>> = library::process!(
            input: input, state: &mut self.state, metrics: &(), with: effect => Ok::<_, ()>(answer(&mut effects, effect))
        );
        if let Err(error) = result {
            panic!("malachite has stopped: {error}");
        }
        effects.finish(&self.state);
    }
}

fn answer(effects: &mut Effects<'_>, effect: Effect<Ctx>) -> Resume<Ctx> {
    match effect {
        Effect::WalAppend(_, input, _) => effects.log(match input {
            CoreInput::Vote(it) => Input::Message(convert::vote(&it)),
            CoreInput::Proposal(it) => Input::Message(convert::message(&SignedConsensusMsg::Proposal(it))),
            CoreInput::PolkaCertificate(it) => Input::Message(Message::PrevoteCertificate(convert::prevotes(&it))),
            CoreInput::ProposedValue(it, _) => convert::judged(it),
            CoreInput::TimeoutElapsed(it) => Input::Timeout(convert::wait(it), number(it.round)),
            // The engine's log has no format for the others.
            _ => return Resume::Continue,
        }),
        Effect::VerifyCommitCertificate(it, validators, thresholds, _) => {
            let verdict = at_once(Ctx.verify_commit_certificate(&Ctx, &it, &validators, thresholds));
            effects.checked(&convert::precommits(&it), Stage::Precommit, verdict)
        }
        Effect::VerifyExtendedCommitCertificate(it, validators, thresholds, policy, _) => {
            let verdict = at_once(Ctx.verify_extended_commit_certificate(&Ctx, &it, &validators, thresholds, policy));
            effects.checked(&convert::precommits(&it.trim_vote_extensions()), Stage::Precommit, verdict)
        }
        Effect::VerifyPolkaCertificate(it, validators, thresholds, _) => {
            let verdict = at_once(Ctx.verify_polka_certificate(&Ctx, &it, &validators, thresholds));
            effects.checked(&convert::prevotes(&it), Stage::Prevote, verdict)
        }
        Effect::VerifyRoundCertificate(it, validators, thresholds, _) => {
            effects.counted(&it, at_once(Ctx.verify_round_certificate(&Ctx, &it, &validators, thresholds)))
        }
        Effect::CertVerifiedSyncValue(it, proposer, _) => {
            let judged = convert::synced(effects.setup, &it, proposer);
            effects.ask((judged.block.id() == it.certificate.value_id).then_some(Output::Feed(Input::Judged(judged))))
        }
        Effect::CertRejectedSyncValue(..) => Resume::Continue,
        Effect::Finalize(it, _, evidence, _) => {
            let culprits = evidence.votes.iter().map(|it| it.0).chain(evidence.proposals.iter().map(|it| it.0));
            let accused =
                culprits.map(|culprit| Observation::Accused { culprit: ReplicaId(culprit.0), height: it.height.0 });
            effects.ask(accused.map(Output::Observe).chain([Output::Next]))
        }
        effect => effects.common(effect),
    }
}

fn converted(input: Input) -> CoreInput<Ctx> {
    convert::input(input, ValueOrigin::Sync, |block, certificate| {
        let certificate =
            ExtendedCommitCertificate::from_commit_certificate_and_extensions(certificate, VoteExtensions::default());
        ValueResponse { peer: convert::any_peer(), value_bytes: block.into(), certificate }
    })
}

impl Consensus for Core {
    const NAME: &'static str = crate::NAME;
    const VERSION: &'static str = "0.8.2";

    fn new(setup: Setup, height: u64, weights: Weights) -> Self {
        let (threshold_params, value_payload) = effects::settings(&setup);
        let params = Params { address: Number(setup.id.0), threshold_params, value_payload, enabled: true };
        let most = if Planted::QueueUnbounded.is_in(setup.bugs) { usize::MAX } else { QUEUED_MAX };
        Core {
            state: State::new(Ctx, Number(height), Validators::new(&setup, weights), params, QUEUE, most),
            early: Vec::new(),
            setup,
        }
    }

    fn start(&mut self, height: u64, [weights, _]: [Weights; 2], log: Vec<Input>, outputs: &mut Outputs) {
        let validators = Validators::new(&self.setup, weights);
        self.process(
            CoreInput::StartHeight(Number(height), validators, false, None, VoteExtensionPolicy::Disabled),
            outputs,
        );
        if !log.is_empty() && self.state.is_active_validator() {
            let log: Vec<_> = log.into_iter().map(converted).collect();
            self.state.index_wal_entries(&log);
            for input in log {
                self.process(input, outputs);
            }
            self.state.reset_entries_index();
        }
        let due = self.early.extract_if(.., |it| it.certificate.height <= height);
        outputs.extend(due.map(|it| Output::Feed(Input::Message(Message::Decision(it)))));
    }

    fn handle(&mut self, input: Input, outputs: &mut Outputs) {
        match input {
            Input::Message(Message::Decision(it)) if it.certificate.height > self.state.height().0 => {
                self.early.push(it);
            }
            input => self.process(converted(input), outputs),
        }
    }

    fn queued(&self, height: u64) -> usize {
        self.state.input_queue.clone().take(&Number(height)).count()
    }
}

/// The result of a future that never waits.
fn at_once<T>(future: impl Future<Output = T>) -> T {
    match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result,
        Poll::Pending => unreachable!("checking a signature waits for nothing"),
    }
}

type Verified = Result<VerificationResult, malachite_signing::Error>;

#[async_trait::async_trait]
impl Verifier<Ctx> for Ctx {
    async fn verify_signed_vote(&self, vote: &context::Vote, signature: &u64, key: &[u8; 32]) -> Verified {
        Ok(VerificationResult::from_bool(vote.mac(key) == *signature))
    }
    async fn verify_signed_proposal(&self, proposal: &context::Proposal, signature: &u64, key: &[u8; 32]) -> Verified {
        Ok(VerificationResult::from_bool(proposal.mac(key) == *signature))
    }
    async fn verify_signed_vote_extension(
        &self,
        _: &VoteExtensionScope<Ctx>,
        (): &(),
        _: &u64,
        _: &[u8; 32],
    ) -> Verified {
        Ok(VerificationResult::Invalid)
    }
    async fn verify_validator_proof(&self, _: &ValidatorProof<Ctx>) -> Verified {
        Ok(VerificationResult::Invalid)
    }
}
