//! The kinds of faults that a failure of servers needs. A server reports no steps, so these take the place of the step in its
//! [cause](super::cause::Cause): `set: an element is lost, on a power failure`.
//!
//! The kinds are few, since one bug would otherwise have a cause for each way to provoke it.

use std::fmt;

use sim::ActionKind;
use sim::protocol::fault::{Fault, FaultFamily};

/// A set of kinds of faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Needs(u16);

/// Lists of known bugs and failure files have these words.
const WITHOUT_FAULTS: &str = "a run without faults";
const AND: &str = " and ";

impl Needs {
    pub(crate) const NONE: Needs = Needs(0);
    pub(crate) const POWER: Needs = Needs(1);
    pub(crate) const DAMAGE: Needs = Needs(1 << 1);
    pub(crate) const FAILED_CALL: Needs = Needs(1 << 2);
    pub(crate) const SHUTDOWN: Needs = Needs(1 << 3);
    pub(crate) const OPERATION: Needs = Needs(1 << 4);
    pub(crate) const CLOCK: Needs = Needs(1 << 5);
    pub(crate) const RESTART: Needs = Needs(1 << 6);
    pub(crate) const PAUSE: Needs = Needs(1 << 7);
    pub(crate) const NETWORK: Needs = Needs(1 << 8);

    /// The harshest kind comes first.
    pub(crate) const KINDS: [(Needs, &str); 9] = [
        (Needs::POWER, "a power failure"),
        (Needs::DAMAGE, "damaged files"),
        (Needs::FAILED_CALL, "a failed disk call"),
        (Needs::SHUTDOWN, "a shutdown"),
        (Needs::OPERATION, "an admin command"),
        (Needs::CLOCK, "a clock fault"),
        (Needs::RESTART, "a restart"),
        (Needs::PAUSE, "a pause"),
        (Needs::NETWORK, "a network fault"),
    ];
    /// A server starts again after these, or may, so each of them includes a restart.
    const RESTARTING: Needs = Needs::POWER.with(Needs::DAMAGE).with(Needs::FAILED_CALL).with(Needs::SHUTDOWN);
    /// A run often needs these only because it would take another course without them.
    const TIMING: Needs = Needs::RESTART.with(Needs::PAUSE).with(Needs::NETWORK);

    /// Every set.
    pub(crate) fn all() -> impl Iterator<Item = Needs> {
        (0..1 << Needs::KINDS.len()).map(Needs).filter(|needs| needs.completed() == *needs)
    }

    /// The kind of an action; none if it is no fault.
    pub(crate) fn of(what: &ActionKind) -> Needs {
        match (*what, what.fault()) {
            (ActionKind::Terminate { .. }, _) => Needs::SHUTDOWN,
            (ActionKind::Restart { .. } | ActionKind::NewAddress { .. } | ActionKind::RollingRestart {}, _) => {
                Needs::RESTART
            }
            _ if matches!(what, ActionKind::Kill { .. } | ActionKind::KillOne { .. }) => Needs::RESTART,
            (_, Fault::Crash | Fault::CrashMidway | Fault::PowerLoss) => Needs::POWER,
            (_, Fault::Stranding) => Needs::NETWORK,
            (_, Fault::DiskSlow) => Needs::PAUSE,
            (_, fault) => match fault.family() {
                FaultFamily::Storage if fault.damages() => Needs::DAMAGE,
                FaultFamily::Storage => Needs::FAILED_CALL,
                FaultFamily::Network | FaultFamily::Byzantine => Needs::NETWORK,
                FaultFamily::Crash => Needs::PAUSE,
                FaultFamily::Clock => Needs::CLOCK,
                FaultFamily::Administration => Needs::OPERATION,
                FaultFamily::Client | FaultFamily::Plan => Needs::NONE,
            },
        }
    }

    /// The kinds that the step of a cause names, in any order.
    pub(crate) fn in_step(step: Option<&str>) -> Option<Needs> {
        let add = |all: Needs, words| Some(all.with(Needs::KINDS.iter().find(|kind| kind.1 == words)?.0));
        match step? {
            WITHOUT_FAULTS => Some(Needs::NONE),
            step => step.split(AND).try_fold(Needs::NONE, add).map(Needs::completed),
        }
    }

    pub(crate) const fn with(self, other: Needs) -> Needs {
        Needs(self.0 | other.0)
    }

    pub(crate) fn without(self, other: Needs) -> Needs {
        Needs(self.0 & !other.0).completed()
    }

    /// With the restart that some kinds include.
    pub(crate) fn completed(self) -> Needs {
        if self.0 & Needs::RESTARTING.0 == 0 { self } else { self.with(Needs::RESTART) }
    }

    /// Without the kinds that set this bug apart from a mere matter of timing.
    pub(crate) fn avoiding(self, bug: Needs) -> Needs {
        self.without(Needs(bug.0 & !Needs::TIMING.0))
    }

    pub(crate) fn has(self, other: Needs) -> bool {
        self.with(other) == self
    }

    /// Whether an action stays in a plan that has only these kinds. A power failure stays as a kill.
    pub(crate) fn keeps(self, what: &ActionKind) -> bool {
        self.has(Needs::of(what)) || Needs::of(what) == Needs::POWER && self.has(Needs::RESTART)
    }

    /// Whether a bug that needs these kinds accounts for a failure that needs those.
    pub(crate) fn explains(self, failure: Needs) -> bool {
        failure.has(self) && self.with(Needs::TIMING).has(failure)
    }
}

impl fmt::Display for Needs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let own = Needs::KINDS.iter().filter(|(kind, _)| self.without(*kind) != self.completed());
        let words: Vec<_> = own.map(|(_, words)| *words).collect();
        if words.is_empty() { f.write_str(WITHOUT_FAULTS) } else { f.write_str(&words.join(AND)) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_set_comes_back_from_its_words() {
        for needs in Needs::all() {
            assert_eq!(Needs::in_step(Some(&needs.to_string())), Some(needs));
        }
        assert!(sim::Step::all().all(|step| Needs::in_step(Some(&step.to_string())).is_none()));
    }

    #[test]
    fn a_bug_explains_no_failure_that_needs_less_or_other_faults() {
        let explains = |step| Needs::POWER.completed().explains(Needs::in_step(Some(step)).unwrap());
        assert!(explains("a power failure") && explains("a pause and a power failure"));
        for other in [WITHOUT_FAULTS, "a restart", "a failed disk call", "a power failure and a failed disk call"] {
            assert!(!explains(other), "{other}");
        }
    }
}
