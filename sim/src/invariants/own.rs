//! Invariants that a system brings with it (`System::INVARIANTS`), beside those of this folder. They implement the same trait.

use std::fmt::Debug;

use crate::base::ids::ReplicaSet;
use crate::config::spec::Config;
use crate::history::{Verdict, Witness};
use crate::invariants::support::{Context, Finish, Invariant, Violation};
use crate::protocol::observation::Observation;

/// An invariant of a system, as an entry of its list.
pub struct OwnInvariant {
    /// Its name.
    pub name: &'static str,
    /// What it checks, in one sentence.
    pub sentence: &'static str,
    /// Its [rules](Invariant::RULES), if it lists them.
    pub rules: &'static [&'static str],
    interests: u128,
    of_liars: bool,
    create: fn() -> Box<dyn Judge>,
}

impl OwnInvariant {
    /// The entry of this invariant.
    pub const fn of<I: Invariant + 'static>() -> Self {
        OwnInvariant {
            name: I::NAME,
            sentence: I::SENTENCE,
            rules: I::RULES,
            interests: I::INTERESTS,
            of_liars: I::OF_LIARS,
            create: || Box::new(I::default()),
        }
    }
}

/// An invariant, its type forgotten.
trait Judge: Debug {
    fn begin(&mut self, config: &Config, liars: ReplicaSet) -> bool;
    fn judge(&mut self, context: &Context<'_>) -> Option<Box<Violation>>;
    fn copy(&self) -> Box<dyn Judge>;
    fn saw_data(&self) -> bool;
    fn judge_end(&mut self, end: &Finish<'_>) -> Verdict;
    fn facts(&self) -> Option<Witness>;
}

impl Clone for Box<dyn Judge> {
    fn clone(&self) -> Self {
        (**self).copy()
    }
}

impl<I: Invariant + 'static> Judge for I {
    fn copy(&self) -> Box<dyn Judge> {
        Box::new(self.clone())
    }

    fn begin(&mut self, config: &Config, liars: ReplicaSet) -> bool {
        // `reset` is optional, and state from an earlier run would give false violations.
        *self = I::default();
        self.reset(config, liars);
        I::promised(config, liars)
    }

    fn judge(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.observe(context)
    }

    fn saw_data(&self) -> bool {
        self.has_data()
    }

    fn judge_end(&mut self, end: &Finish<'_>) -> Verdict {
        self.finish(end)
    }

    fn facts(&self) -> Option<Witness> {
        self.witness()
    }
}

/// An own invariant in use.
#[derive(Clone, Debug)]
struct Own {
    name: &'static str,
    is_promised: bool,
    /// The kinds of observations that interest it, as bits; 0 if it is not promised in this run.
    interested: u128,
    interests: u128,
    of_liars: bool,
    /// Whether it has got an observation in this run.
    was_called: bool,
    judge: Box<dyn Judge>,
}

impl Own {
    fn check(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.was_called = true;
        self.judge.judge(context)
    }
}

/// The own invariants of the system under test.
#[derive(Clone, Debug, Default)]
pub(super) struct OwnInvariants {
    all: Vec<Own>,
    /// The kinds of observations that interest any of them.
    interested: u128,
}

impl OwnInvariants {
    pub(super) fn new(list: &[OwnInvariant]) -> Self {
        let own = |own: &OwnInvariant| Own {
            name: own.name,
            is_promised: false,
            interested: 0,
            interests: own.interests,
            of_liars: own.of_liars,
            was_called: false,
            judge: (own.create)(),
        };
        OwnInvariants { all: list.iter().map(own).collect(), interested: 0 }
    }

    /// Begins a new run.
    pub(super) fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        for own in &mut self.all {
            own.is_promised = own.judge.begin(config, liars);
            own.interested = if own.is_promised { own.interests } else { 0 };
            own.was_called = false;
        }
        self.interested = self.all.iter().fold(0, |all, own| all | own.interested);
    }

    /// Checks the end of the run.
    pub(super) fn finish(&mut self, end: &Finish<'_>) -> Vec<(&'static str, Verdict)> {
        let finish = |own: &mut Own| {
            // The end is all that an invariant without interests ever sees.
            own.was_called |= own.interests == 0;
            (own.name, own.judge.judge_end(end))
        };
        self.all.iter_mut().filter(|own| own.is_promised).map(finish).collect()
    }

    pub(super) fn witness(&self, invariant: &str) -> Option<Witness> {
        self.all.iter().find(|own| own.name == invariant)?.judge.facts()
    }

    /// Those of the first 64 that have seen data in this run, as bits.
    pub(super) fn with_data(&self) -> u64 {
        (0..64).zip(&self.all).map(|(place, own)| u64::from(own.was_called && own.judge.saw_data()) << place).sum()
    }

    /// Whether one of them checks observations of this kind.
    #[inline]
    pub(super) fn care(&self, what: &Observation) -> bool {
        what.is_one_of(self.interested)
    }

    /// Checks an observation of a liar, by those that judge liars.
    pub(super) fn judge_liar(&mut self, context: &Context<'_>) -> impl Iterator<Item = Box<Violation>> {
        let interested = self.all.iter_mut().filter(|own| own.of_liars && context.seen.what.is_one_of(own.interested));
        interested.filter_map(|own| own.check(context))
    }

    /// Checks an observation. Returns the violations in the order of the list.
    pub(super) fn judge(&mut self, context: &Context<'_>) -> impl Iterator<Item = Box<Violation>> {
        let interested = self.all.iter_mut().filter(|own| context.seen.what.is_one_of(own.interested));
        interested.filter_map(|own| own.check(context))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::Checkers;
    use crate::invariants::harness::Script;
    use crate::protocol::custom::CustomKind;
    use crate::protocol::kinds;
    use crate::protocol::observation::Observation;

    static LEASE: CustomKind<1> = CustomKind::new("lease taken", ["epoch"]);

    /// Each epoch has one lease.
    #[derive(Clone, Debug, Default)]
    struct OneLease {
        newest: u64,
    }

    impl Invariant for OneLease {
        const NAME: &'static str = "one_lease";
        const SENTENCE: &'static str = "Each epoch has one lease.";
        const INTERESTS: u128 = kinds::CUSTOM;

        fn reset(&mut self, _: &Config, _: ReplicaSet) {
            self.newest = 0;
        }

        fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
            let Observation::Custom { what } = context.seen.what else { return None };
            let [epoch] = LEASE.numbers(&what)?;
            if std::mem::replace(&mut self.newest, epoch) < epoch {
                return None;
            }
            context.violation(Self::NAME, "two leases", format!("an epoch after {epoch}"), format!("epoch {epoch}"))
        }
    }

    #[test]
    fn a_system_judges_its_own_observations() {
        let mut script = Script::new();
        script.checkers = Checkers::new(&[OwnInvariant::of::<OneLease>()], None);
        for _ in 0..2 {
            script.reset();
            let taken = |epoch| Observation::Custom { what: LEASE.with([epoch]) };
            assert_eq!(script.checkers.own_with_data(), 0);
            script.ok(0, taken(1));
            assert_eq!(script.checkers.own_with_data(), 1);
            script.ok(1, taken(2));
            script.caught(2, taken(2), "one_lease", "two leases");
        }
    }
}
