//! What the rehearsals of a cluster have shown.

use std::sync::OnceLock;

use sim::Time;
use sim::base::ids::REPLICAS_MAX;

/// Whose `setup_complete` the set-up waits for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct SetupEnd {
    pub of_server: bool,
    /// That of the driver or the test, which then starts in the set-up.
    pub of_driver: bool,
    /// Whether the test stops right there. Otherwise it goes on until it first waits, which may be at its end.
    pub is_exact: bool,
}

/// Those that a process has made.
#[derive(Debug, Default)]
pub(crate) struct Rehearsals {
    /// Without and with phases.
    pub first: [OnceLock<Result<Rehearsal, String>>; 2],
    pub is_repeatable: OnceLock<bool>,
    pub last_checks: OnceLock<[Time; REPLICAS_MAX]>,
}

/// Its times count from the end of the set-up.
#[derive(Debug, Default)]
pub(crate) struct Rehearsal {
    pub setup_end: SetupEnd,
    /// How long the servers took to start.
    pub startup: Time,
    /// How long the test took.
    pub duration: Time,
    /// When the driver's machine sent requests and got their replies, each with the number of the request.
    pub traffic: Vec<(Time, u64)>,
    pub first_check: Option<Time>,
}
