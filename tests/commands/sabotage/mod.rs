//! The table of broken systems and of set-ups that prove nothing. None of them gets a clean result.
//!
//! `entry_points.rs` takes each row through each entry point. `workloads.rs` and `servers.rs` take the rows that any
//! system can have through each workload and each way to attach a system.

#[cfg(target_os = "linux")]
mod artifacts;
mod entry_points;
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod servers;
mod workloads;

/// What the runs of a row show.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Truth {
    Passes,
    /// Each run ends at a cause that the row lists.
    Known,
    /// Runs break this invariant.
    Violates(&'static str),
    /// The system kills its process.
    Crashes,
    Vacuous,
    /// Each run is cut off, for a reason that a search tolerates in a few runs.
    GivesUp,
    /// Each run is cut off, for a reason that fails a search at once.
    NotSimulated,
    NothingRuns,
}

#[derive(Clone, Copy)]
struct Row {
    /// The variables of `vopr/examples/sabotage`.
    sabotage: &'static str,
    workload: &'static str,
    scenario: &'static str,
    /// The marks or actions of a scenario file, which takes the place of the scenario.
    file: Option<&'static str>,
    known: &'static str,
    /// Whether the libraries and the servers have this sabotage, too.
    is_in_every_system: bool,
    truth: Truth,
}

const CORRECT: Row = Row {
    sabotage: "",
    workload: "set",
    scenario: "one-restart",
    file: None,
    known: "",
    is_in_every_system: false,
    truth: Truth::Passes,
};

const fn in_every_system(sabotage: &'static str, invariant: &'static str) -> Row {
    Row { sabotage, is_in_every_system: true, truth: Truth::Violates(invariant), ..CORRECT }
}

const TABLE: &[Row] = &[
    CORRECT,
    Row { file: Some(RESTART), ..CORRECT },
    Row { sabotage: "overflows", known: OVERFLOW, truth: Truth::Known, ..CORRECT },
    // Broken systems.
    in_every_system("stops-after-ten", "liveness"),
    in_every_system("only-errors", "liveness"),
    in_every_system("never-recovers", "liveness"),
    in_every_system("stores-nothing", "set"),
    in_every_system("loses-first-write", "set"),
    in_every_system("loses-last-write", "set"),
    Row { sabotage: "panics", truth: Truth::Violates("no_panic"), ..CORRECT },
    Row { sabotage: "aborts", truth: Truth::Crashes, ..CORRECT },
    Row { sabotage: "never-recovers", known: UNRELATED, truth: Truth::Violates("liveness"), ..CORRECT },
    Row { sabotage: "overflows-then-panics", known: OVERFLOW, truth: Truth::Violates("no_panic"), ..CORRECT },
    Row { sabotage: "stores-nothing", scenario: "unreachable-mark", truth: Truth::Violates("set"), ..CORRECT },
    // Runs that prove nothing.
    Row { scenario: "unreachable-mark", truth: Truth::Vacuous, ..CORRECT },
    Row { scenario: "unreachable-mark-in-one-of-two", truth: Truth::Vacuous, ..CORRECT },
    Row { file: Some("marks = [{ Committed = 100000 }]"), truth: Truth::Vacuous, ..CORRECT },
    Row { file: Some(NEVER_DUE), truth: Truth::Vacuous, ..CORRECT },
    Row { workload: "undecided-checker", truth: Truth::GivesUp, ..CORRECT },
    Row { sabotage: "leaves-the-simulation", truth: Truth::NotSimulated, ..CORRECT },
    Row { scenario: "three-nodes", truth: Truth::NothingRuns, ..CORRECT },
];

const RESTART: &str = "actions = [{ when = { At = '100ms' }, what = { PowerLoss = { down = '50ms' } } }]";
const NEVER_DUE: &str = "[[actions]]
when = { After = { watch = 'StateInstalled', count = 200, delay = '0ms' } }
what = { PowerLoss = { down = '50ms' } }";

const OVERFLOW: &str = "[[known]]\nrule = 'set: an element is lost'\nreason = 'the first bug'";
const UNRELATED: &str = "
[[known]]
rule = 'diagnosis: a vote is counted twice'
reason = 'another bug, which stalls the cluster'
[[known]]
rule = 'liveness'
reason = 'the same bug, by its symptom'
[[known]]
rule = 'no_panic'
reason = 'another bug'";

/// The sabotages that every system has.
fn sabotages() -> impl Iterator<Item = &'static str> {
    TABLE.iter().filter(|row| row.is_in_every_system).map(|row| row.sabotage)
}
