//! The identity of a violation: the rule, and the step that broke it. It is known when a run ends, and it is what every
//! command means by "the same bug".

use std::fmt;

use serde::{Deserialize, Serialize};
use sim::invariants::process::no_panic;
use sim::{Outcome, Verdict};

use crate::cases::needs::Needs;
use crate::migrate::revision;

/// The identity of a violation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cause {
    /// The invariant.
    pub invariant: String,
    /// Which rule of it. For a panic: its file and its words, without the line, which moves with every edit.
    pub rule: String,
    /// The [step](sim::Step) in words, if the violation [has one](Outcome::step). Files before version 4 have none.
    /// For servers: the kinds of faults that the failure needs.
    pub step: Option<String>,
}

impl Cause {
    /// The cause of a violation of this rule at this step.
    pub fn new(invariant: &str, rule: &str, step: Option<String>) -> Self {
        let rule = if sim::invariants::has_panics(invariant) { no_panic::stable(rule) } else { rule.to_string() };
        Cause { invariant: revision::invariant_of(invariant, &rule).to_string(), rule, step }
    }

    /// The cause of the violation at which a run ended, if it did.
    pub fn of(outcome: &Outcome) -> Option<Self> {
        let Verdict::Violated(violation) = &outcome.verdict else { return None };
        Some(Cause::new(violation.invariant, violation.rule, outcome.step.map(|step| step.to_string())))
    }

    /// The same cause without its diagnosis.
    pub(crate) fn symptom(&self) -> Cause {
        Cause { rule: sim::invariants::diagnosis::split(&self.rule).0.to_string(), ..self.clone() }
    }

    pub(crate) fn needs(&self) -> Option<Needs> {
        Needs::in_step(self.step.as_deref())
    }

    /// The faults that a failure of servers is known to need, in words.
    pub fn needed_faults(&self) -> Option<String> {
        self.needs().map(|needs| if needs == Needs::NONE { "no fault".into() } else { needs.to_string() })
    }

    pub(crate) fn needing(&self, needs: Needs) -> Cause {
        Cause { step: Some(needs.to_string()), ..self.clone() }
    }

    /// The cause as a single run shows it.
    pub(crate) fn without_needs(&self) -> Cause {
        Cause { step: self.step.clone().filter(|_| self.needs().is_none()), ..self.clone() }
    }

    /// Twelve hex digits that stand for it in names of files and in reports.
    pub fn id(&self) -> String {
        blake3::hash(self.to_string().as_bytes()).to_hex()[..12].to_string()
    }

    /// The rule and the step, as they follow the name of the invariant.
    pub fn words(&self) -> String {
        match &self.step {
            Some(step) => format!("{}, on {step}", self.rule),
            None => self.rule.clone(),
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.invariant, self.words())
    }
}

#[cfg(test)]
mod tests {
    use scenarios::ScenarioType;
    use sim::RunOptions;

    use super::*;
    use crate::systems::{Engine, REFERENCE};

    fn first_cause(kind: ScenarioType, bug: &str) -> Cause {
        let (scenario, mut engine) = (kind.create_scenario(), Engine::without_coverage(&REFERENCE));
        let run =
            |seed| Cause::of(&engine.run(&scenario.random_case("vsr", &[bug.to_string()], seed), RunOptions::PLAIN));
        (0..200).find_map(run).expect("the bug is found")
    }

    #[test]
    fn a_cause_names_the_step_that_was_wrong() {
        let cause = first_cause(ScenarioType::ByzantineInflatedCommit, "dvc-inflated-commit");
        assert_eq!(
            cause.to_string(),
            "vsr_prefix_property: a view started with a commit number past the log, on DoViewChange while changing views"
        );
    }

    /// Reports and the names of files contain it.
    #[test]
    fn the_id_depends_on_rule_and_step_but_not_on_the_line_of_a_panic() {
        let id = |invariant, rule, step: Option<&str>| Cause::new(invariant, rule, step.map(str::to_string)).id();
        assert_eq!(id("liveness", "a", None), blake3::hash(b"liveness: a").to_hex()[..12]);
        assert_ne!(id("durability", "a", Some("a start")), id("durability", "a", Some("a timer while normal")));
        let panic = |rule| id("no_panic", rule, None);
        assert_eq!(panic("panicked at a/src/b.rs:7: x"), panic("panicked at a/src/b.rs:9: x"));
        assert_ne!(panic("panicked at a/src/b.rs:7: x"), panic("panicked at a/src/c.rs:7: x"));
    }
}
