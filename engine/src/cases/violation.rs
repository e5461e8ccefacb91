//! A broken invariant as it leaves a run: `.kmb` files store it, reports print it, findings contain the rule of it.
//!
//! [`sim::Violation`] is the same inside of a run, where names are not copied.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use sim::invariants::process::no_panic;
use sim::invariants::{diagnosis, number_classes};
use sim::{ReplicaSet, Time};

use crate::migrate::{causes, revision};

/// A broken invariant. The order of the fields is that of the `.kmb` file and of all JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The broken invariant's name.
    pub invariant: String,
    /// Which rule of it.
    pub rule: String,
    /// When, in simulated time.
    pub at: Time,
    /// During which event.
    pub event: u64,
    /// The replicas concerned.
    pub replicas: ReplicaSet,
    /// What should have been.
    pub expected: String,
    /// What was.
    pub seen: String,
}

/// What was broken, without the circumstances: violations of one rule are counted as one kind.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BrokenRule {
    /// The invariant.
    pub invariant: String,
    /// Which rule of it.
    pub rule: String,
}

impl Violation {
    /// The rule that was broken.
    pub fn broken(&self) -> BrokenRule {
        BrokenRule { invariant: self.invariant.clone(), rule: self.rule.clone() }
    }

    /// Whether `violation` breaks the same rule of the same invariant.
    pub fn matches(&self, violation: &sim::Violation) -> bool {
        let renamed = revision::successors(&self.broken().to_string());
        if renamed.iter().any(|name| revision::covers(name, violation.invariant, violation.rule)) {
            return true;
        }
        if revision::invariant_of(&self.invariant, &self.rule) != violation.invariant {
            return false;
        }
        if self.rule != no_panic::ANY && causes::covers(&self.broken().to_string(), violation.invariant, violation.rule)
        {
            return true;
        }
        let rule = &*number_classes::as_in(violation.rule, &self.rule);
        if !sim::invariants::has_panics(&self.invariant) {
            // Earlier releases stored no diagnosis.
            return [rule, diagnosis::split(rule).0].contains(&&*self.rule);
        }
        // Without a place, only the words tell one panic from another.
        if [&*self.rule, violation.rule].contains(&no_panic::ANY) {
            return no_panic::message(&self.seen) == no_panic::message(&violation.seen);
        }
        no_panic::is_same(&self.rule, rule)
    }
}

impl BrokenRule {
    /// The rule and the step, as they follow the name of the invariant. A panic keeps its line.
    pub fn words(&self, step: Option<&str>) -> String {
        step.map_or_else(|| self.rule.clone(), |step| format!("{}, on {step}", self.rule))
    }
}

impl From<&sim::Violation> for Violation {
    fn from(violation: &sim::Violation) -> Self {
        Violation {
            invariant: violation.invariant.to_string(),
            rule: violation.rule.to_string(),
            at: violation.at,
            event: violation.event,
            replicas: violation.replicas,
            expected: violation.expected.clone(),
            seen: violation.seen.clone(),
        }
    }
}

impl From<&sim::Violation> for BrokenRule {
    fn from(violation: &sim::Violation) -> Self {
        BrokenRule { invariant: violation.invariant.to_string(), rule: violation.rule.to_string() }
    }
}

impl fmt::Display for BrokenRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.invariant, self.rule)
    }
}

impl FromStr for BrokenRule {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (invariant, rule) = text.split_once(": ").ok_or("an invariant, a colon and a rule are needed")?;
        Ok(BrokenRule { invariant: invariant.to_string(), rule: rule.to_string() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violation() -> sim::Violation {
        sim::Violation {
            invariant: "vsr_agreement",
            rule: "two entries at one op: a and b",
            at: 12_345,
            event: 678,
            replicas: ReplicaSet(0b101),
            expected: "entry a".to_string(),
            seen: "entry b".to_string(),
        }
    }

    /// Other programs read these names, in the output of `run`, `repro`, `show` and `minimize`.
    #[test]
    fn its_json_is_pinned() {
        let text = serde_json::to_string(&Violation::from(&violation())).unwrap();
        let wanted = "{\"invariant\":\"vsr_agreement\",\"rule\":\"two entries at one op: a and b\",\"at\":12345,\
                      \"event\":678,\"replicas\":5,\"expected\":\"entry a\",\"seen\":\"entry b\"}";
        assert_eq!(text, wanted);
    }

    #[test]
    fn a_stored_panic_without_a_place_matches_only_its_own_words() {
        let panic = |words, place| no_panic::violation(0, 1, sim::ReplicaId(0), words, place);
        let stored = Violation::from(&panic("index 7 is out of range", ""));
        assert!(stored.matches(&panic("index 12 is out of range", "a/src/b.rs:3")));
        assert!(!stored.matches(&panic("a view decreased", "a/src/c.rs:3")));
    }

    #[test]
    fn the_rule_is_the_same_by_every_way() {
        let violation = violation();
        let rule = BrokenRule::from(&violation);
        assert_eq!(Violation::from(&violation).broken(), rule);
        assert!(Violation::from(&violation).matches(&violation));
        assert_eq!(rule.to_string().parse(), Ok(rule));
        assert!("no colon".parse::<BrokenRule>().is_err());
    }
}
