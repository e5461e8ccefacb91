//! What the dry runs of a cluster have shown.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use serde::{Deserialize, Serialize};
use sim::base::ids::REPLICAS_MAX;
use sim::{ReplicaSet, Time};

/// The number of long dry runs, each twice as long as the one before.
pub(crate) const DRY_RUNS: usize = 9;

/// Whose `setup_complete` the set-up waits for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SetupEnd {
    pub of_server: bool,
    /// That of the driver or the test, which then starts in the set-up.
    pub of_driver: bool,
    /// Whether the test stops right there. Otherwise it goes on until it first waits, which may be at its end.
    pub is_exact: bool,
    /// The nodes that have to listen before the test starts, as a set of bits.
    pub listening: u8,
}

/// Those that a process has made.
#[derive(Debug, Default)]
pub(crate) struct DryRuns {
    /// Without and with phases.
    pub first: [OnceLock<Result<DryRun, String>>; 2],
    /// The speed of a paced case, likewise.
    pub speeds: [OnceLock<u8>; 2],
    /// The work of a second attempt on the same cluster, if that passes.
    pub repetition: OnceLock<Result<Work, ()>>,
    /// Those of a short run, and of the long ones.
    pub first_habits: OnceLock<Habits>,
    pub habits: [OnceLock<Habits>; DRY_RUNS],
    /// For each node that takes steps, how it states its checks.
    pub stepping: [OnceLock<Option<Stepping>>; REPLICAS_MAX],
    /// How many turns of threads it has taken to set the nodes up.
    pub turns_of_setup: OnceLock<u64>,
    repeatable: Mutex<BTreeMap<&'static str, bool>>,
}

/// What a command passes on to its workers. A failed dry run ends the command.
type Passed = ([Option<DryRun>; 2], [Option<u8>; 2], Option<Result<Work, ()>>, Option<u64>);

impl DryRuns {
    /// For the commands of `[admin]` that have had their dry run, whether they succeed again and again on each node.
    pub(crate) fn repeatable(&self) -> MutexGuard<'_, BTreeMap<&'static str, bool>> {
        self.repeatable.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn encoded(&self) -> Vec<u8> {
        let first = self.first.each_ref().map(|it| it.get()?.clone().ok());
        let speeds = self.speeds.each_ref().map(|it| it.get().copied());
        let passed: Passed = (first, speeds, self.repetition.get().copied(), self.turns_of_setup.get().copied());
        serde_json::to_vec(&passed).unwrap_or_default()
    }

    /// What the bytes lack is rehearsed when a run needs it.
    pub(crate) fn adopt(&self, encoded: &[u8]) {
        fn fill<T>((own, value): (&OnceLock<T>, Option<T>)) {
            if let Some(value) = value {
                own.get_or_init(|| value);
            }
        }
        let (first, speeds, repetition, turns): Passed = serde_json::from_slice(encoded).unwrap_or_default();
        self.first.iter().zip(first.map(|it| it.map(Ok))).for_each(fill);
        self.speeds.iter().zip(speeds).for_each(fill);
        fill((&self.repetition, repetition));
        fill((&self.turns_of_setup, turns));
    }
}

/// Its times count from the end of the set-up.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct DryRun {
    pub setup_end: SetupEnd,
    /// How long the servers took to start.
    pub startup: Time,
    /// Whether a test has run to its end, and passed.
    pub has_passed: bool,
    /// Whether the test says itself when its faults come. They then end with the test.
    pub has_cues: bool,
    /// Whether the test orders faults itself.
    pub has_script: bool,
    /// How long the test took.
    pub duration: Time,
    /// When the driver's machine sent requests and got their replies, each with the number of the request.
    pub traffic: Vec<(Time, u64)>,
    pub first_check: Option<Time>,
    pub work: Work,
    /// For each machine, on how many ports it listened at the end, and the depth of its deepest answer.
    pub ports: [u8; REPLICAS_MAX],
    pub depths: [u8; REPLICAS_MAX],
}

/// What the machines still do at the end of a long run without faults.
#[derive(Clone, Debug, Default)]
pub(crate) struct Habits {
    /// How long the run was.
    pub duration: Time,
    /// Those that keep stating checks, and those of them that go on when their servers are gone.
    pub checking: ReplicaSet,
    pub checking_blindly: ReplicaSet,
    /// The nodes whose servers keep ending.
    pub exits: ReplicaSet,
    pub ports: [u8; REPLICAS_MAX],
    /// The depth that a good part of each machine's answers has.
    pub depths: [u8; REPLICAS_MAX],
    pub signs: BTreeMap<Sign, Usual>,
}

/// Something that a healthy cluster may do again and again. The numbers are those of two roles, the lower one first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Sign {
    /// One of them answers the other.
    Call([usize; 2]),
    /// It answers a request of this kind.
    Request([usize; 2], String),
    /// A process states this `always`.
    Check(String),
}

/// What a run without faults has shown of a sign.
#[derive(Clone, Debug, Default)]
pub(crate) struct Usual {
    pub recurs: bool,
    /// How the replies to a kind of request begin.
    pub replies: BTreeSet<String>,
}

/// How a node that takes steps states its checks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stepping {
    /// The most steps in a row without one.
    pub gap: u32,
    /// Whether it states one after a restart, if no step is left.
    pub checks_after_restart: bool,
}

/// What one attempt of a test or a driver has done.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Work {
    /// The times of its first and its last request.
    pub first: Time,
    pub last: Time,
    /// The machines to which it has sent requests, and those that have sent it data, as sets of bits.
    pub asked: u8,
    pub answered: u8,
    pub requests: u64,
    /// Those that have accepted a connection or answered, and those that have refused one before that.
    pub reached: u8,
    pub refused: u8,
    /// Those that have answered one of its calls, and those at which one has failed.
    pub served: u8,
    pub failed: u8,
    /// The kinds of requests that were served, and those whose last one was not, as sets of the bits of their hashes.
    pub served_kinds: u64,
    pub failed_kinds: u64,
    /// The depth of its deepest answer. Only a dry run knows that.
    pub depth: u8,
    /// How often it has stated an `always`, and whether any statement was broken.
    pub checks: u64,
    pub has_broken_check: bool,
    pub skipped: u64,
}
