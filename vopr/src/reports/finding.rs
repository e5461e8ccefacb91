//! A finding for people: what happened, and below it a label for each further fact.

use std::fmt::{Display, Write};

use engine::base::clock::Clock;
use engine::base::format::{clipped, printable, replicas};
use engine::base::terminal::{BAD, styled};
use engine::cases::cause::Cause;
use engine::cases::headline::{deadline, headline, title};
use engine::cases::violation::Violation;
use engine::systems::Wording;

/// A line below the first one.
pub(crate) fn labelled(label: &str, value: impl Display) -> String {
    format!("    {:<11}{value}\n", format!("{label}:"))
}

/// The lines up to the signature, which is what lists of known bugs and `--ignore` take. `found` says where it was
/// found. The violation is missing if its file can no longer be read.
pub(crate) fn text(cause: &Cause, violation: Option<&Violation>, wording: Wording, found: &str) -> String {
    let (shown, violation) = (wording.cause(cause), violation.map(|it| wording.violation(it)));
    let mut text = String::new();
    let _ = writeln!(text, "{}", styled(BAD, violation.as_ref().map_or_else(|| printable(&shown.rule), headline)));
    let expected = violation.as_ref().map(|it| clipped(&it.expected)).filter(|it| !it.is_empty());
    // A process that fails has said itself what it expected.
    let expected = expected.filter(|_| !["no_panic", "test", "driver"].contains(&&*cause.invariant));
    for (label, value) in [
        ("expected", expected),
        ("deadline", violation.as_ref().and_then(deadline)),
        ("needs", cause.needed_faults()),
        ("found", Some(found.into())),
        ("signature", Some(printable(&shown.to_string()))),
    ] {
        text.extend(value.map(|value| labelled(label, value)));
    }
    text
}

/// The violation of one run, and the step at which it came. The signature has a line of its own if the first line is
/// not it.
pub(crate) fn of_run(violation: &Violation, step: Option<&str>, wording: Wording, clock: Clock) -> String {
    let violation = wording.violation(violation);
    let step = step.map_or(String::new(), |step| wording.text(&format!(", on {step}")));
    let (name, rule, title) = (printable(&violation.invariant), printable(&violation.rule), title(&violation));
    let (ending, signature) =
        if title == rule { (step, String::new()) } else { (String::new(), format!("{name}: {rule}{step}")) };
    let mut text = format!(
        "{}: {title}{ending}\n    at {}, event {}, {}\n    expected: {}\n    seen:     {}\n",
        styled(BAD, &name),
        clock.moment(violation.at),
        violation.event,
        wording.named(&replicas(violation.replicas)),
        printable(&violation.expected),
        printable(&violation.seen)
    );
    if !signature.is_empty() {
        text.push_str(&labelled("signature", signature));
    }
    text
}
