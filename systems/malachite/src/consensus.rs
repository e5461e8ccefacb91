//! What a replica needs of a consensus core without I/O. Implement [`Consensus`] to test another one.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use vopr::bft::Weights;
use vopr::host::chain::Block;
use vopr::{BugSet, Observation, ReplicaId};

use crate::bugs::Planted;
use crate::message::{Decision, Keys, Message};

/// The most inputs that a core may keep for one later height. Correct validators send two votes a round.
pub const QUEUED_MAX: usize = 500;

/// What does not change in a run.
#[derive(Clone)]
pub struct Setup {
    /// This replica.
    pub id: ReplicaId,
    /// The keys of all. It signs with its own.
    pub keys: Keys,
    /// Whether blocks travel in messages of their own (`ProposalAndParts`). If not, the core takes each proposal for valid.
    pub has_parts: bool,
    /// For how many heights a replica asks at once when it catches up.
    pub parallel_requests: u64,
    /// The planted bugs.
    pub bugs: BugSet,
}

impl Setup {
    /// The weights that the core is told.
    pub fn told(&self, weights: Weights) -> Weights {
        if Planted::WeightsIgnored.is_in(self.bugs) {
            return Weights::new(Vec::from(weights).into_iter().map(|weight| weight.min(1)));
        }
        weights
    }

    /// The application's verdict on a block.
    pub fn accepts(&self, block: &Block, height: u64) -> bool {
        block.is_valid(height) || Planted::BlocksUnchecked.is_in(self.bugs)
    }
}

/// The validators take turns.
pub fn proposer(weights: Weights, height: u64, round: u32) -> ReplicaId {
    let turn = height.wrapping_add(round.into()) % weights.validators().count() as u64;
    weights.validators().nth(turn as usize).expect("it is below their number")
}

/// What a timeout of a round waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wait {
    /// The proposal.
    Propose,
    /// The last prevotes.
    Prevote,
    /// The last precommits.
    Precommit,
    /// Any progress. Then the last votes are sent again.
    Rebroadcast,
}

/// A block with the application's verdict.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields are those of Tendermint")]
pub struct Judged {
    pub height: u64,
    pub round: u32,
    pub valid_round: Option<u32>,
    pub proposer: u8,
    pub block: Arc<Block>,
    pub is_valid: bool,
    /// Whether it has come with a decision. The log does not keep that.
    #[serde(skip)]
    pub is_synced: bool,
}

/// An input of the core, and an entry of its log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Input {
    /// A proposal, a vote, a certificate or a decision.
    Message(Message),
    /// A block that was proposed.
    Judged(Judged),
    /// The block that the core has asked for, with its height and round.
    Built(u64, u32, Arc<Block>),
    /// A timeout of a round has expired.
    Timeout(Wait, u32),
}

/// What the core asks for, in order.
#[derive(Debug)]
pub enum Output {
    /// Append this to the log of its height.
    Log(Input),
    /// Wait until the log is durable.
    Flush,
    /// Send this to all others.
    Publish(Message),
    /// Report this.
    Observe(Observation),
    /// Start a timeout of a round.
    Schedule(Wait, u32),
    /// Cancel one, or all.
    Cancel(Option<(Wait, u32)>),
    /// A round has begun: pass on its blocks.
    Round(u32),
    /// Build a block for this round.
    Build(u32),
    /// Send a block again: the round, the valid round, the proposer, and the block's id.
    Restream(u32, Option<u32>, u8, u64),
    /// Pass this on later.
    Feed(Input),
    /// Store a decision.
    Decide(Decision),
    /// Execute the stored decision, and begin the next height.
    Next,
}

/// The outputs that wait.
pub type Outputs = VecDeque<Output>;

/// A consensus core.
pub trait Consensus: Sized + 'static {
    /// Its name as a system.
    const NAME: &'static str;
    /// The version of the library.
    const VERSION: &'static str;

    /// A core that is going to start at this height.
    fn new(setup: Setup, height: u64, weights: Weights) -> Self;
    /// Starts a height, with its validators and those of the next one, and replays its log.
    fn start(&mut self, height: u64, weights: [Weights; 2], log: Vec<Input>, outputs: &mut Outputs);
    /// Handles an input.
    fn handle(&mut self, input: Input, outputs: &mut Outputs);
    /// How many inputs it keeps for a later height. This is rarely asked.
    fn queued(&self, height: u64) -> usize;
}
