//! Looks for new bugs behind a known one.
//!
//! A known bug leaves the cluster broken, so most of what the invariants report afterwards is only its consequence. The system's
//! [local rules](sim::System::LOCAL_RULES) are the exception. So a case that ends at a known cause is run a second time: that run
//! checks only the local rules that are not known, and goes on after every other violation.

use sim::Case;
use sim::invariants::check_filter::CheckFilter;
use sim::invariants::ignored::covers;
use sim::invariants::{diagnosis, liveness};
use sim::world::input::RunInput;

use crate::cases::cause::{Cause, Stepped};
use crate::stored::known::Known;
use crate::stored::named;
use crate::systems::{Engine, SystemEntry};

/// Whether a search runs this input past its known cause. Such a run takes several times as long, so of the inputs that reach
/// no new state, only one in eight gets it.
pub(crate) fn is_worth_it(input: &[u8], is_new: bool) -> bool {
    is_new || blake3::hash(input).as_bytes()[0].is_multiple_of(8)
}

/// If a run ended at a known cause, runs its case past that cause. Returns the violation of a local rule that follows, with a case
/// that shows this violation without the list of known causes.
pub fn violation_behind(engine: &mut Engine, case: &Case, outcome: &Stepped, known: &Known) -> Option<(Case, Stepped)> {
    known.ends(outcome)?;
    let input = case.into();
    let past = input_past(engine.system(), &input, &Cause::of(outcome)?, known)?;
    violation_in(engine, &input, past, known).map(|(showing, outcome)| (showing.into(), outcome))
}

/// The same with the [input that goes on](input_past).
pub(super) fn violation_in(
    engine: &mut Engine,
    input: &RunInput,
    mut past: RunInput,
    known: &Known,
) -> Option<(RunInput, Stepped)> {
    let behind = loop {
        let found = Cause::of(&engine.run_input(&past, None, false))?;
        // An entry that names a cause by its id is recognized only now.
        match found.to_string() {
            _ if !known.covers(&found) => break found,
            entry if past.checks.ignored().any(|name| *name == entry) => return None,
            entry => past.checks.ignore([entry]),
        }
    };
    let mut showing = input_showing(input.clone(), &behind, known);
    let outcome = engine.run_input(&showing, None, false);
    // Reports print the entries as options, so those without an effect are left out.
    showing
        .checks
        .entries
        .retain(|it| it.is_only || input.checks.entries.contains(it) || outcome.ignored.contains(&it.name));
    Some((showing, outcome))
}

/// The input that goes on after `ended_at` and checks the local rules that are not known. `None` if that would check nothing more.
pub(crate) fn input_past(system: &SystemEntry, input: &RunInput, ended_at: &Cause, known: &Known) -> Option<RunInput> {
    // Liveness is checked when the run is over.
    if ended_at.invariant == liveness::NAME || input.checks.is_selective() {
        return None;
    }
    let mut past = input.clone();
    past.checks.is_brief = true;
    for local in system.local_rules() {
        let (invariant, rule) = local.split_once(": ").unwrap_or((&local, ""));
        let entries = known.entries().iter().filter(|entry| covers(&entry.rule, invariant, rule));
        // `None` if the rule is known at every step.
        let known_steps: Option<Vec<&String>> = entries.map(|entry| entry.step.as_ref()).collect();
        if let Some(steps) = known_steps {
            past.checks.ignore(steps.into_iter().map(|step| format!("{local}, on {step}")));
            past.checks.select(local);
        }
    }
    past.checks.ignore(diagnoses(known));
    past.checks.is_selective().then_some(past)
}

/// The input that ends at this cause, and not at a known bug that breaks the same rule earlier.
pub(crate) fn input_showing(input: RunInput, behind: &Cause, known: &Known) -> RunInput {
    let mut showing = with_only(input, behind.to_string());
    showing.checks.ignore(diagnoses(known).filter(|entry| !named::names(entry, behind)));
    showing
}

/// The entries that name a diagnosis under any rule and at any step.
fn diagnoses(known: &Known) -> impl Iterator<Item = String> {
    let entries = known.entries().iter().filter(|entry| entry.step.is_none());
    entries.filter(|entry| named::invariant(&entry.rule) == diagnosis::NAME).map(|entry| entry.rule.clone())
}

/// The case that checks only this rule or cause.
pub fn checking_only(case: &Case, checked: &str) -> Case {
    with_only(case.into(), checked.to_string()).into()
}

fn with_only(mut input: RunInput, checked: String) -> RunInput {
    input.checks.entries.retain(|entry| !entry.is_only);
    input.checks.is_brief = false;
    input.checks.select(checked);
    input
}

/// The same case, ended soon after its faults. Up to then, its run is the same.
pub(crate) fn brief(case: Case) -> Case {
    let mut input = RunInput::from(case);
    input.checks.is_brief = true;
    input.into()
}

/// Whether the case checks only some rules.
pub fn is_selective(case: &Case) -> bool {
    CheckFilter::decode(&case.ignored).is_selective()
}
