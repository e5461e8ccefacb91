//! malachite 0.5.0 as a [`Consensus`], driven as its engine drives it. The engine logs an error of the core, and goes on.
#![allow(clippy::duplicate_mod, reason = "the same source, for the types of another version")]

mod context;
mod convert;
mod effects;

use library::{Effect, Error, Input as CoreInput, Params, Resume, State, WalEntry};
use types::{SignedMessage, SigningProvider, SigningProviderExt, ValueOrigin, ValueResponse};
use vopr::Observation;
use vopr::bft::{Stage, Weights};
use {earlier_consensus as library, earlier_types as types};

use crate::consensus::{Consensus, Input, Output, Outputs, Setup};
use context::{Ctx, Number, Proposal, Validators, Value, Vote, number};
use effects::Effects;

macro_rules! additions {
    ($of:ident) => {};
}
use additions;

/// For how many later heights inputs are kept.
const QUEUE: usize = 10;

/// The core.
pub struct Core {
    setup: Setup,
    state: State<Ctx>,
    /// The height, with its validators and those of the next one. The application expects no change after that.
    weights: (u64, [Weights; 2]),
}

impl Core {
    fn process(&mut self, input: CoreInput<Ctx>, outputs: &mut Outputs, is_replay: bool) {
        let (mut effects, weights) = (Effects::new(&self.setup, outputs, is_replay), self.weights);
        let _: Result<(), Error<Ctx>> = library::process!(
            input: input, state: &mut self.state, metrics: &(), with: effect => Ok::<_, ()>(answer(&mut effects, weights, effect))
        );
        if effects.finish(&self.state) {
            let (driver, (height, [weights, _])) = (&self.state.driver, weights);
            let is_named = |id| driver.evidence().get(&id).is_some() || driver.votes().evidence().get(&id).is_some();
            let culprits = weights.validators().filter(|id| is_named(Number(id.0)));
            outputs.extend(culprits.map(|culprit| Output::Observe(Observation::Accused { culprit, height })));
            outputs.push_back(Output::Next);
        }
    }

    fn converted(&self, input: Input) -> CoreInput<Ctx> {
        convert::input(input, ValueOrigin::Sync(convert::any_peer()), |block, it| {
            ValueResponse::new(convert::any_peer(), *self.state.get_proposer(it.height, it.round), block.into(), it)
        })
    }
}

fn answer(effects: &mut Effects<'_>, (first, weights): (u64, [Weights; 2]), effect: Effect<Ctx>) -> Resume<Ctx> {
    match effect {
        Effect::ResetTimeouts(_) => Resume::Continue,
        Effect::GetValidatorSet(Number(height), _) => {
            let weights = height.checked_sub(first).map(|ahead| weights[usize::from(ahead > 0)]);
            Resume::ValidatorSet(weights.map(|weights| Validators::new(effects.setup, weights)))
        }
        Effect::WalAppend(entry, _) => effects.log(match entry {
            WalEntry::ConsensusMsg(it) => Input::Message(convert::message(&it)),
            WalEntry::Timeout(it) => Input::Timeout(convert::wait(it), number(it.round)),
            WalEntry::ProposedValue(it) => convert::judged(it),
        }),
        Effect::VerifyCommitCertificate(it, validators, thresholds, _) => {
            let verdict = Ctx.verify_commit_certificate(&Ctx, &it, &validators, thresholds);
            effects.checked(&convert::precommits(&it), Stage::Precommit, verdict)
        }
        Effect::VerifyPolkaCertificate(it, validators, thresholds, _) => {
            let verdict = Ctx.verify_polka_certificate(&Ctx, &it, &validators, thresholds);
            effects.checked(&convert::prevotes(&it), Stage::Prevote, verdict)
        }
        Effect::VerifyRoundCertificate(it, validators, thresholds, _) => {
            effects.counted(&it, Ctx.verify_round_certificate(&Ctx, &it, &validators, thresholds))
        }
        // Also a block that is not the one of its certificate.
        Effect::SyncValue(it, _) => {
            effects.ask([Output::Feed(Input::Judged(convert::synced(effects.setup, &it, it.proposer)))])
        }
        effect => effects.common(effect),
    }
}

impl Consensus for Core {
    const NAME: &'static str = "malachite-0.5.0";
    const VERSION: &'static str = "0.5.0";

    fn new(setup: Setup, height: u64, weights: Weights) -> Self {
        let (threshold_params, value_payload) = effects::settings(&setup);
        let (initial_height, initial_validator_set) = (Number(height), Validators::new(&setup, weights));
        let params = Params {
            initial_height,
            initial_validator_set,
            address: Number(setup.id.0),
            threshold_params,
            value_payload,
        };
        Core { setup, state: State::new(Ctx, params, QUEUE), weights: (height, [weights; 2]) }
    }

    fn start(&mut self, height: u64, weights: [Weights; 2], log: Vec<Input>, outputs: &mut Outputs) {
        self.weights = (height, weights);
        self.process(
            CoreInput::StartHeight(Number(height), Validators::new(&self.setup, weights[0])),
            outputs,
            !log.is_empty(),
        );
        for input in log {
            self.process(self.converted(input), outputs, true);
        }
    }

    fn handle(&mut self, input: Input, outputs: &mut Outputs) {
        self.process(self.converted(input), outputs, false);
    }

    fn queued(&self, height: u64) -> usize {
        self.state.input_queue.clone().take(&Number(height)).count()
    }
}

/// The checks of certificates are part of a trait that signs, too. They need only its first method.
impl SigningProvider<Ctx> for Ctx {
    fn verify_signed_vote(&self, vote: &Vote, signature: &u64, key: &[u8; 32]) -> bool {
        vote.mac(key) == *signature
    }
    fn verify_signed_proposal(&self, _: &Proposal, _: &u64, _: &[u8; 32]) -> bool {
        unreachable!()
    }
    fn verify_signed_proposal_part(&self, _: &Value, _: &u64, _: &[u8; 32]) -> bool {
        unreachable!()
    }
    fn verify_signed_vote_extension(&self, (): &(), _: &u64, _: &[u8; 32]) -> bool {
        unreachable!()
    }
    fn sign_vote(&self, _: Vote) -> SignedMessage<Ctx, Vote> {
        unreachable!()
    }
    fn sign_proposal(&self, _: Proposal) -> SignedMessage<Ctx, Proposal> {
        unreachable!()
    }
    fn sign_proposal_part(&self, _: Value) -> SignedMessage<Ctx, Value> {
        unreachable!()
    }
    fn sign_vote_extension(&self, (): ()) -> SignedMessage<Ctx, ()> {
        unreachable!()
    }
}
