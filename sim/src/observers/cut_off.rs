//! Why a run without a violation was not checked to its end. Such a run is no pass, whatever marks it has shown.

use std::fmt;

/// The ways in which a run is cut off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CutOffKind {
    /// The system did something that cannot be simulated, such as a system call or spinning. A bug may be behind it.
    NotSimulated,
    /// A replica that lies panicked. That is outside the fault model, and the call cannot be resumed.
    LiarPanicked,
    /// A lie named a node outside the cluster, to which no host can send anything.
    ImpossibleLie,
    /// A correct replica panicked, and the run ignores that violation.
    IgnoredPanic,
    /// The run had too many events, and ignores that violation.
    IgnoredRunaway,
    /// The search for an order of the operations gave up.
    Undecided,
    /// A check at the end of the run had no data, or gave up.
    Unchecked,
    /// A campaign ended while the run was still going on.
    Unfinished,
    /// A fault delayed a sync or a message for so long that neither liveness nor final reads could be checked.
    Delayed,
    /// A campaign ended while a longer run had to tell a stall from a slow recovery.
    Unconfirmed,
    /// Something is wrong after the faults, and nobody can tell whether the system is to blame.
    Unclear,
}

impl CutOffKind {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        self.names().0
    }

    /// The same as a sentence.
    pub fn words(self) -> &'static str {
        self.names().1
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            CutOffKind::NotSimulated => ("not_simulated", "the system did something that is not simulated"),
            CutOffKind::LiarPanicked => ("liar_panicked", "a Byzantine replica panicked"),
            CutOffKind::ImpossibleLie => ("impossible_lie", "a Byzantine message named a node outside the cluster"),
            CutOffKind::IgnoredPanic => ("ignored_panic", "a replica panicked, and that violation is ignored"),
            CutOffKind::IgnoredRunaway => {
                ("ignored_runaway", "there were too many events, and that violation is ignored")
            }
            CutOffKind::Undecided => {
                ("undecided", "linearizability is undecided, since too many operations were open at once")
            }
            CutOffKind::Unchecked => ("unchecked", "a check at the end of the run decided nothing"),
            CutOffKind::Unfinished => ("unfinished", "the run had not ended when the campaign did"),
            CutOffKind::Delayed => ("delayed", "a delay outlasted `heal_max`; shorten the delay, or raise `heal_max`"),
            CutOffKind::Unclear => ("unclear", "it is unclear whether the system has recovered"),
            CutOffKind::Unconfirmed => (
                "unconfirmed",
                "the system stopped making progress, and the campaign ended before a longer run could confirm that",
            ),
        }
    }

    /// Whether a single such run fails a search. The other kinds are limits of the method, or the user has accepted them.
    pub fn fails(self) -> bool {
        matches!(self, CutOffKind::NotSimulated | CutOffKind::Unconfirmed | CutOffKind::Unclear)
    }
}

/// Why a run was cut off.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CutOff {
    /// In which way.
    pub kind: CutOffKind,
    /// What exactly happened, such as the message of a panic; may be empty.
    pub details: String,
}

impl CutOff {
    /// A reason of this kind.
    pub fn new(kind: CutOffKind, details: impl Into<String>) -> Self {
        CutOff { kind, details: details.into() }
    }
}

impl fmt::Display for CutOff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.kind, self.details.as_str()) {
            (kind, "") => f.write_str(kind.words()),
            (CutOffKind::NotSimulated, details) => f.write_str(details),
            (kind, details) => write!(f, "{}: {details}", kind.words()),
        }
    }
}
