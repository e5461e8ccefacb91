//! Assertions: what the source of the system says of itself holds (`always!`, `unreachable!`).
//!
//! Guaranteed as long as safety is. Source: the system itself, through the crate `properties`. The rule that is broken is the
//! message of the property. The world collects what the code of a replica reports, and constructs the violation;
//! `Checkers` only counts the checks.
//! A first detail named `duty` tells apart what one property checks: its text becomes the [diagnosis].
//! Not checked: the properties of a liar, and those that a replica comes to after it crashed in the middle of an event.

use properties::simulation::Report;

use crate::base::ids::ReplicaId;
use crate::base::panics::place;
use crate::base::time::Time;
use crate::invariants::diagnosis;
use crate::invariants::support::{Invariant, Violation, kinds, set};

/// The invariant's name.
pub const NAME: &str = "property";
/// Each property that is seen for the first time in a run, or broken, counts as a check.
const INTERESTS: u128 = kinds::PROPERTY_REACHED | kinds::PROPERTY_BROKEN;

/// The invariant; it has no state.
#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct Properties;

impl Invariant for Properties {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Assertions: what the source of the system says of itself holds (`always!`, `unreachable!`).";
    const INTERESTS: u128 = INTERESTS;
}

/// The violation of a property by this replica.
pub fn violation(at: Time, event: u64, replica: ReplicaId, report: &Report) -> Violation {
    let property = report.property;
    let details = if report.details.is_empty() { "it does not" } else { &report.details };
    let duty = details.strip_prefix("duty = \"").and_then(|rest| rest.split('"').next());
    Violation {
        invariant: NAME,
        rule: duty.map_or(property.message, |duty| diagnosis::add(property.message, &format!("unmet duty: {duty}"))),
        at,
        event,
        replicas: set([replica]),
        expected: match property.line {
            // A process has stated it, without its place in the source.
            0 => format!("the system's own `{}` assertion holds", property.kind.name()),
            line => format!("{} `{}` at {}", property.kind.name(), property.condition, place(property.file, line)),
        },
        seen: details.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use properties::{Kind, Property};

    use super::*;

    #[test]
    fn the_message_is_the_rule() {
        static PROPERTY: Property =
            Property::new(Kind::Always, "logs are short", "log < 5", ("log", "/a/b/src/log.rs", 7));
        let report = Report { property: &PROPERTY, value: 0, details: "log = 9".to_string() };
        let violation = violation(5, 3, ReplicaId(1), &report);
        assert_eq!((violation.invariant, violation.rule), (NAME, "logs are short"));
        assert_eq!(violation.expected, "always `log < 5` at b/src/log.rs:7");
        assert_eq!((&violation.seen[..], violation.replicas), ("log = 9", set([ReplicaId(1)])));
        let report = Report { details: "duty = \"a leader compacts\", log = 9".to_string(), ..report };
        let rule = super::violation(5, 3, ReplicaId(1), &report).rule;
        assert_eq!(rule, "logs are short; diagnosis: unmet duty: a leader compacts");
    }
}
