//! Looks for new bugs behind a known one.
//!
//! A known bug leaves the cluster broken, so most of what the invariants report afterwards is only its consequence. The system's
//! [local rules](sim::System::LOCAL_RULES) are the exception. So a case that ends at a known bug is run a second time: that run
//! checks only the local rules that are not known, and goes on after every other violation.

use sim::invariants::ignored::covers;
use sim::invariants::{diagnosis, liveness};
use sim::{Case, RunOptions};

use crate::cases::cause::Cause;
use crate::stored::known::Known;
use crate::stored::named;
use crate::systems::{Engine, SystemEntry};
use sim::Outcome;

/// Whether a search runs this input past its known bug. Such a run takes several times as long, so of the inputs that reach
/// no new state, only one in eight gets it.
pub(crate) fn is_worth_it(input: &[u8], is_new: bool) -> bool {
    is_new || blake3::hash(input).as_bytes()[0].is_multiple_of(8)
}

/// If a run ended at a known bug, runs its case past that cause. Returns the violation of a local rule that follows, with a case
/// that shows this violation without the list of known bugs.
pub fn violation_behind(engine: &mut Engine, case: &Case, outcome: &Outcome, known: &Known) -> Option<(Case, Outcome)> {
    known.ends(outcome)?;
    let past = case_past(engine.system(), case, &Cause::of(outcome)?, known)?;
    violation_in(engine, (case, RunOptions::PLAIN), past, known)
}

/// The same with the [case that goes on](case_past).
pub(super) fn violation_in(
    engine: &mut Engine,
    (case, options): (&Case, RunOptions),
    mut past: Case,
    known: &Known,
) -> Option<(Case, Outcome)> {
    let behind = loop {
        let found = Cause::of(&engine.run(&past, options))?;
        // An entry that names a cause by its id is recognized only now.
        match found.to_string() {
            _ if !known.covers(&found) => break found,
            entry if past.checks.ignored().any(|name| *name == entry) => return None,
            entry => past.checks.ignore([entry]),
        }
    };
    let mut showing = case_showing(case.clone(), &behind, known);
    let outcome = engine.run(&showing, options);
    // Reports print the entries as options, so those without an effect are left out.
    showing
        .checks
        .entries
        .retain(|it| it.is_only || case.checks.entries.contains(it) || outcome.ignored.contains(&it.name));
    Some((showing, outcome))
}

/// The case that goes on after `ended_at` and checks the local rules that are not known. `None` if that would check nothing more.
pub(crate) fn case_past(system: &SystemEntry, case: &Case, ended_at: &Cause, known: &Known) -> Option<Case> {
    // Liveness is checked when the run is over.
    if ended_at.invariant == liveness::NAME || case.checks.is_selective() {
        return None;
    }
    let mut past = case.clone();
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

/// The case that ends at this cause, and not at a known bug that breaks the same rule earlier.
pub(crate) fn case_showing(case: Case, behind: &Cause, known: &Known) -> Case {
    let mut showing = with_only(case, behind.to_string());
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
    with_only(case.clone(), checked.to_string())
}

fn with_only(mut case: Case, checked: String) -> Case {
    case.checks.entries.retain(|entry| !entry.is_only);
    case.checks.is_brief = false;
    case.checks.select(checked);
    case
}

/// The same case, ended soon after its faults. Up to then, its run is the same.
pub(crate) fn brief(mut case: Case) -> Case {
    case.checks.is_brief = true;
    case
}
