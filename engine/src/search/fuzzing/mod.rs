//! Coverage-guided fuzzing: a campaign in the parent process, and libFuzzer in worker processes.
//!
//! The campaign survives the death of a worker (out of memory, a hang, a bug of vopr itself): it saves the input, counts
//! the deaths of the same kind, and starts another worker. Only the parent handles Ctrl-C. A worker sends JSON lines to the
//! parent on its standard output. It exits when its standard input closes, so no worker survives the parent.

use std::ffi::OsString;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::base::text;
use crate::campaigns::counts::Counts;
use crate::campaigns::finding::Finding;
use crate::campaigns::unchecked::Unchecked;
use crate::cases::violation::BrokenRule;
use crate::search::idle::Fates;
use crate::search::mutator::MutateBytes;
use crate::search::sharing::inbox::News;

pub mod campaign;
mod deaths;
pub mod last_input;
pub mod opening;
mod process;
mod schedule;
pub mod seed_corpus;
pub mod turn;
pub mod worker;

/// What libFuzzer does after an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Continue.
    Continue,
    /// End the process with this exit code.
    Leave(i32),
}

/// The callbacks of libFuzzer.
pub trait Harness {
    /// Runs an input.
    fn test(&mut self, input: &[u8]) -> Next;

    /// The slots of the coverage map that the last input reached.
    fn reached(&self) -> &[u32];
    /// Mutates the first `size` bytes of `data` to at most `max_size` bytes, and returns the new length. `bytes` runs
    /// libFuzzer's own mutations, if libFuzzer is running.
    fn mutate(&mut self, data: &mut [u8], size: usize, max: usize, seed: u32, bytes: Option<MutateBytes>) -> usize;
}

/// Runs libFuzzer. Takes its command-line arguments and its callbacks, and returns an exit code unless libFuzzer ends
/// the process.
pub type Driver = fn(&[OsString], Box<dyn Harness>) -> i32;

/// A message from a worker to its parent.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Message {
    /// The progress of the worker.
    Status {
        /// The number of inputs run.
        runs: u64,
        /// How many of them broke an invariant.
        violated: u64,
        /// The coverage slots reached since the last status. A slot is reported only by the first few runs that reach
        /// it, see [`HITS_MAX`](crate::campaigns::reached::HITS_MAX).
        slots: Vec<u32>,
        /// The slots reached by inputs that were in the corpus before. An earlier campaign has already counted their
        /// runs.
        slots_of_corpus: Vec<u32>,
        /// How often each invariant was checked since the last status, in the order of `sim::invariants::NAMES`: both are
        /// processes of the same binary.
        checks: Vec<u64>,
        /// How many runs since the last status saw each known violation that they ignore.
        ignored: Counts,
        /// How many runs reached each property of the system since the last status.
        properties: Counts,
    },
    /// A violation that is saved on the disk.
    Found(Finding),
    /// A cause that was found before. It is sent the first time that this worker finds it.
    Again(BrokenRule),
    /// A violation that could not be saved.
    NotSaved {
        /// The error, in one line.
        error: String,
    },
    /// A run that met the goal of the search, saved in `goals` below the output directory. It is sent once.
    Met {
        /// The name of the file.
        file: PathBuf,
        /// How many runs the worker had done.
        runs: u64,
    },
    /// The worker is done. No message follows.
    Done,
}

/// A line from a worker to its parent: a message, and what it says about causes.
#[derive(Serialize, Deserialize)]
struct Said {
    #[serde(flatten)]
    message: Message,
    /// With a status: how many runs since the last one ended at each known cause.
    known: Counts,
    /// And in how many linearizability was not decided.
    undecided: u64,
    /// And which were cut off.
    unchecked: Unchecked,
    /// And what became of the actions of a scenario file.
    fates: Fates,
    /// With a finding, old or new: the step that broke its rule.
    step: Option<String>,
    /// With a finding that was made before: the name of a file that still shows it.
    earlier: Option<PathBuf>,
    /// With a status of a campaign that shares a store: which inputs reached which states.
    news: Option<News>,
}

impl From<Message> for Said {
    fn from(message: Message) -> Self {
        Said {
            message,
            known: Counts::new(),
            undecided: 0,
            unchecked: Unchecked::default(),
            fates: Fates::default(),
            step: None,
            earlier: None,
            news: None,
        }
    }
}

/// The size of a header and 127 actions. Plans that find a violation have a handful of actions.
pub(crate) const INPUT_BYTES_MAX: usize = 2048;

/// The number of violations saved for one cause, each of another scenario, because two bugs may share a cause.
pub const SAVED_OF_A_RULE: usize = 3;

/// A kind of death of workers: those with the same status in the same scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Death {
    /// The fuzz target.
    pub target: String,
    /// The exit status.
    pub status: String,
    /// The scenario of the input; empty if the worker died without one.
    pub scenario: String,
    /// How many workers died so.
    pub count: u64,
    /// The input at which the first of them died.
    #[serde(serialize_with = "text::lossy_option")]
    pub input: Option<PathBuf>,
    /// The same input as a `.kmb` file.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
}

impl Death {
    /// How the workers died, in words that follow "a worker died".
    pub fn how(&self) -> String {
        match self.count {
            1 => self.status.clone(),
            count => format!("{}, {count} times", self.status),
        }
    }
}
