//! What the human formats say beside the findings: the known violations that were ignored, and the properties that the source
//! of the system states.

use std::collections::BTreeMap;
use std::fmt::Write;

use scenarios::remarks::{EXCUSED_BY, REMARK};
use sim::invariants::check_filter::ONLY;
use sim::invariants::needs::NextStep;

use super::known::in_terms;
use engine::base::error::suggestion;
use engine::base::terminal::{DOUBTFUL, count, grouped, styled};
use engine::base::{format, system_file};
use engine::campaigns::counts::Counts;
use engine::cases::violation::BrokenRule;
use engine::systems::{SystemEntry, Wording};

/// A line for each known violation with the number of runs that saw it. One that no run saw may be fixed, or misspelt: then a
/// rule that was found resembles it.
pub(crate) fn ignored<'a>(seen: &Counts, found: impl Iterator<Item = &'a BrokenRule>, wording: Wording) -> String {
    let found: Vec<String> = found.map(|rule| in_terms(&rule.to_string(), wording)).collect();
    let line = |(entry, runs): (&String, &u64)| {
        let entry = in_terms(entry, wording);
        if *runs > 0 {
            return format!("{} {entry}, in {}\n", styled(DOUBTFUL, "ignored:"), count(*runs as usize, "run", "runs"));
        }
        let next = suggestion(&entry, found.iter().map(String::as_str), "it may be fixed");
        format!("to be ignored, but not seen: {entry}; {next}\n")
    };
    // An entry of `--only` names what is checked, so its absence says nothing about a fix.
    seen.iter().filter(|(entry, runs)| **runs > 0 || !entry.starts_with(ONLY)).map(line).collect()
}

/// A line for each action of a scenario file that took place in no run, from its line number and the reason.
pub(super) fn idle_actions(file: &str, actions: &BTreeMap<usize, String>) -> String {
    let words = styled(DOUBTFUL, "this action took place in no run");
    let line = |(line, why)| format!("{file}:{line}: {words}: {why}\n");
    actions.iter().map(line).collect()
}

/// Without `--verbose`, the properties are listed only if they are at most so many.
const PROPERTIES_LISTED_MAX: usize = 8;

/// The list of [`properties`], unless it is long or stands beside known bugs. Then a line says if some were not reached.
pub(super) fn properties_briefly(reached: &Counts, has_known: bool, verbose: bool) -> String {
    let (stated, remarks) = without_remarks(reached);
    if verbose || stated.len() <= if has_known { 0 } else { PROPERTIES_LISTED_MAX } {
        return properties(reached);
    }
    let met = stated.values().filter(|runs| **runs > 0).count();
    if met == stated.len() {
        return remarks;
    }
    let mut text = format!("{met} of {} assertions of the system were reached; --verbose lists them\n", stated.len());
    // A server registers the assertions that its test is meant to reach.
    for (name, _) in stated.iter().filter(|(_, runs)| **runs == 0 && system_file::named().is_some()) {
        let _ = writeln!(text, "{}  {}", styled(DOUBTFUL, "    never"), format::printable(name));
    }
    text + &remarks
}

fn remark_in(property: &str) -> Option<&str> {
    property.strip_prefix("reachable \"")?.strip_prefix(REMARK)?.strip_suffix('"')
}

/// The number of runs with a remark that has one of these beginnings.
pub(super) fn runs_with_remark(reached: &Counts, beginnings: &[&str]) -> u64 {
    let fits = |name: &str| remark_in(name).is_some_and(|it| beginnings.iter().any(|start| it.starts_with(start)));
    reached.iter().filter(|(name, _)| fits(name)).fold(0, |sum, (_, runs)| sum.saturating_add(*runs))
}

/// For each way in which a server has ended without a violation: the ending, its excuse, and the number of runs.
pub(super) fn excused_exits(reached: &Counts) -> Vec<serde_json::Value> {
    let exit = |(name, runs): (&String, &u64)| {
        let (ending, excuse) = remark_in(name)?.split_once(EXCUSED_BY)?;
        Some(serde_json::json!({ "ending": ending, "excuse": excuse, "runs": runs }))
    };
    reached.iter().filter_map(exit).collect()
}

/// The system's own properties, and a line for each remark on a server, a driver or a test.
fn without_remarks(reached: &Counts) -> (Counts, String) {
    let mut stated = Counts::new();
    let mut lines = String::new();
    for (name, runs) in reached {
        match remark_in(name) {
            Some(remark) => {
                let runs = if *runs == 0 { styled(DOUBTFUL, "no run") } else { count(*runs as usize, "run", "runs") };
                _ = writeln!(lines, "in {runs}, {}", format::printable(remark));
            }
            None => _ = stated.insert(name.clone(), *runs),
        }
    }
    (stated, lines)
}

/// A line for each property with the number of runs that reached it; empty if there are none.
pub(crate) fn properties(reached: &Counts) -> String {
    let (reached, remarks) = without_remarks(reached);
    let line = |(name, runs): (&String, &u64)| {
        let runs = if *runs == 0 { styled(DOUBTFUL, "    never") } else { format!("{:>9}", grouped(*runs)) };
        format!("{runs}  {}\n", format::printable(name))
    };
    let lines: String = reached.iter().map(line).collect();
    if lines.is_empty() {
        remarks
    } else {
        format!("assertions of the system, and how many runs reached them:\n{lines}{remarks}")
    }
}

/// For a system with a profile: the feature that would enable more invariants, and with `verbose` those that were checked.
pub(super) fn judged(system: &SystemEntry, without_data: &[String], verbose: bool) -> String {
    if !system.profile.is_declared() {
        return String::new();
    }
    let list = |names: Vec<&str>| system.wording().text(&names.join(", "));
    let with_data = system.judged_by().filter(|name| !without_data.iter().any(|other| other == name));
    let mut text = if verbose { format!("invariants checked: {}\n", list(with_data.collect())) } else { String::new() };
    // Unmodified programs can report nothing.
    let next = system.certain_profile().next_step().filter(|_| !system.is_described());
    if let Some(NextStep { feature, observations, invariants }) = next {
        let more = list(invariants.into_iter().filter(|name| system.fits_its_clients(name)).collect());
        let _ = writeln!(text, "to also check {more}: report {observations}, and declare `Feature::{feature:?}`");
    }
    text
}
