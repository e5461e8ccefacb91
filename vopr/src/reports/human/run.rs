//! The human format of `vopr run`: a table of the scenarios, the failures, and the verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use sim::Time;
use sim::base::time::MILLISECOND;

use crate::reports::finding::{self, labelled};
use crate::reports::results::{Found, Results};
use crate::reports::scenario::{self, ScenarioReport, ScenarioVerdict};
use crate::reports::{known, notes};
use crate::suites::share;
use crate::width;
use engine::base::table::Table;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, grouped, shown_rate, styled};
use engine::cases::cause::Cause;
use engine::execute::tally::Tally;
use engine::systems::{SystemEntry, Wording, wording};

/// All but the verdict.
pub(super) fn details(
    results: &Results,
    verdict: ScenarioVerdict,
    scenarios: &[ScenarioReport],
    entries: &[String],
    verbose: bool,
) -> String {
    let total = scenario::total(scenarios);
    let mut text = format!("system {}, base seed {}", results.system.0, results.seed);
    if !results.bugs.is_empty() {
        let _ = write!(text, ", planted bugs: {}", results.bugs.join(", "));
    }
    let table = table(scenarios, &total, wording(results.system.0), verbose);
    let is_suite = share::own().is_some();
    let _ = if is_suite { writeln!(text, "\n{table:0$}", width::of_table()) } else { writeln!(text, "\n{table}") };
    text.push_str(&lacks(scenarios));
    text.push_str(&known::text(&results.known, wording(results.system.0), verbose));
    text.push_str(&mostly_untested(scenarios));
    text.push_str(&untested(scenarios));
    found(results, &mut text);
    let mut reasons: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (part, scenario) in results.parts.iter().zip(scenarios) {
        match scenario.reason {
            Some(reason) => reasons.entry(reason).or_default().push(scenario.name),
            None => text.push_str(&part.remarks),
        }
    }
    for (reason, names) in reasons {
        let _ = writeln!(text, "not applicable to {}, since {reason}: {}", results.system.0, names.join(", "));
    }
    let rules: Vec<_> = results.parts.iter().flat_map(|part| &part.findings).map(|it| it.violation.broken()).collect();
    text.push_str(&notes::ignored(&total.ignored, rules.iter(), wording(results.system.0)));
    text.push_str(&notes::properties_briefly(&total.properties, !results.known.is_empty(), verbose));
    if results.interrupted {
        let _ = writeln!(text, "interrupted: the table holds the runs that were done");
    }
    let only = entries.iter().filter_map(|entry| entry.strip_prefix(sim::invariants::check_filter::ONLY));
    let only: Vec<_> = only.map(|entry| known::in_terms(entry, wording(results.system.0))).collect();
    if only.is_empty() {
        let system = SystemEntry::find(results.system.0);
        text.extend(system.map(|system| notes::judged(system, &results.unchecked.without_data, verbose)));
    } else {
        let _ = writeln!(text, "checked only (--only): {}", only.join("; "));
    }
    text.push_str(&results.unchecked_text());
    text.push_str(&results.evidence_text());
    if verdict == ScenarioVerdict::NotRun {
        text.push_str("no scenario was run, so nothing is proved\n");
    }
    text
}

/// The first line.
pub(super) fn verdict(results: &Results, verdict: ScenarioVerdict, scenarios: &[ScenarioReport]) -> String {
    let mut text = String::new();
    let style = match verdict {
        ScenarioVerdict::Passed | ScenarioVerdict::Known => GOOD,
        ScenarioVerdict::Inconclusive
        | ScenarioVerdict::NotRun
        | ScenarioVerdict::NotApplicable
        | ScenarioVerdict::Interrupted => DOUBTFUL,
        ScenarioVerdict::Violated
        | ScenarioVerdict::Died
        | ScenarioVerdict::Unstable
        | ScenarioVerdict::Vacuous
        | ScenarioVerdict::CutOff => BAD,
    };
    let word = styled(style, &results.verdict);
    let _ = if results.known.iter().any(|cause| cause.runs > 0) {
        let reached = grouped(scenarios.iter().map(|it| it.tally.reached_situation).sum());
        write!(text, "{word}{}, and {reached} reached the situation that their scenario tests", results.known_share())
    } else {
        write!(text, "{word}")
    };
    let untested = scenarios.iter().filter(|it| it.untested.is_some()).count();
    if untested > 0 {
        let _ = write!(text, "; {} not tested", count(untested, "scenario", "scenarios"));
    }
    let _ = writeln!(text, "{}", results.cut_off_share());
    text
}

/// The footnotes of the table.
fn lacks(scenarios: &[ScenarioReport]) -> String {
    let mut text = String::new();
    for words in scenarios.iter().flat_map(|it| &it.lacks).collect::<BTreeSet<_>>() {
        let names: Vec<_> = scenarios.iter().filter(|it| it.lacks.contains(words)).map(|it| it.name).collect();
        let _ = writeln!(text, "* {}: {}", engine::base::text::printable(words), names.join(", "));
    }
    text
}

/// A line for each reason why scenarios have not tested their subject.
fn untested(scenarios: &[ScenarioReport]) -> String {
    let mut text = String::new();
    for reason in scenarios.iter().filter_map(|it| it.untested).collect::<BTreeSet<_>>() {
        let names: Vec<_> = scenarios.iter().filter(|it| it.untested == Some(reason)).map(|it| it.name).collect();
        let _ = writeln!(text, "{} {}: {reason}", styled(DOUBTFUL, "not tested:"), names.join(", "));
    }
    text
}

/// A line with the scenarios in which known bugs keep most runs from the situation that the scenario tests.
fn mostly_untested(scenarios: &[ScenarioReport]) -> String {
    let names: Vec<_> = scenarios.iter().filter(|it| it.is_hardly_tested()).map(|scenario| scenario.name).collect();
    if names.is_empty() {
        return String::new();
    }
    let label = styled(DOUBTFUL, "hardly tested:");
    format!("{label} known bugs keep most runs of {} from the situation that they test\n", names.join(", "))
}

/// The violations, one paragraph for each cause: the first of them in full, the others by their scenarios.
fn found(results: &Results, text: &mut String) {
    let mut causes: Vec<(&Cause, Vec<&Found>)> = Vec::new();
    for found in results.parts.iter().flat_map(|part| &part.findings) {
        match causes.iter_mut().find(|(cause, _)| **cause == found.cause) {
            Some((_, all)) => all.push(found),
            None => causes.push((&found.cause, vec![found])),
        }
    }
    for (_, all) in &causes {
        // One that was minimized says more than the others.
        let best = all.iter().find(|found| found.actions_before.is_some()).unwrap_or(&all[0]);
        text.push_str(&finding::text(&best.cause, Some(&best.violation), best.wording, &best.place()));
        text.push_str(&labelled("replay", best.replay_and_size()));
        let others: BTreeSet<_> =
            all.iter().map(|found| &*found.scenario).filter(|name| *name != best.scenario).collect();
        if !others.is_empty() {
            text.push_str(&labelled("also", format!("in {}", others.into_iter().collect::<Vec<_>>().join(", "))));
        }
    }
}

/// A table of the scenarios that are applicable to the system.
fn table(scenarios: &[ScenarioReport], total: &Tally, wording: Wording, verbose: bool) -> Table {
    let coverage = scenarios.iter().any(|scenario| scenario.states.is_some());
    let known = !total.known.is_empty();
    let mut headers = vec!["scenario", "runs", "inconclusive", "violations", "outside model"];
    headers.extend(["known", "reached"].into_iter().filter(|_| known));
    // vopr does not see the requests of a test or a driver.
    let has_requests = verbose && total.service.latencies.percentile(99) > 0;
    headers.extend(["requests/s", "p50", "p99", "outage"].into_iter().filter(|_| has_requests));
    headers.extend(verbose.then_some("runs/s"));
    headers.extend(coverage.then_some("states"));
    headers.extend(share::own().map(|_| "ran on"));
    headers.push("verdict");
    let mut table =
        Table::new(headers).spare(&["runs/s", "outage", "p50", "p99", "requests/s", "outside model", "states"]);
    let shown = || scenarios.iter().filter(|scenario| scenario.verdict != ScenarioVerdict::NotApplicable);
    let counts = |name: String, tally: &Tally, [violations, beyond]: [String; 2]| {
        let mut row = vec![name, grouped(tally.runs), share(tally.vacuous, tally.runs), violations, beyond];
        row.extend([tally.known.values().sum(), tally.reached_situation].map(grouped).into_iter().filter(|_| known));
        row
    };
    for report @ ScenarioReport { name, tally, elapsed, states, .. } in shown() {
        let broken = [&tally.violations, &tally.beyond].map(|runs| wording.text(&scenario::counts(runs)));
        let mut row = counts(name.to_string(), tally, broken);
        let service = [
            grouped(tally.service.rate()),
            milliseconds(tally.service.latencies.percentile(50)),
            milliseconds(tally.service.latencies.percentile(99)),
            milliseconds(tally.service.outages.percentile(50)),
        ];
        row.extend(service.into_iter().filter(|_| has_requests));
        row.extend(verbose.then(|| shown_rate(tally.runs, *elapsed)));
        row.extend(coverage.then(|| grouped(states.unwrap_or(0) as u64)));
        row.extend(report.suite.map(|name| if report.lacks.is_empty() { name.into() } else { format!("{name}*") }));
        row.push(report.word().to_string());
        table.add_row(row);
    }
    if shown().nth(1).is_some() {
        let broken = [total.violated, total.beyond.values().sum()].map(grouped);
        table.add_row(counts(format!("all {}", shown().count()), total, broken));
    }
    table
}

/// A simulated time in milliseconds, with a digit after the point where that says something.
fn milliseconds(time: Time) -> String {
    let milliseconds = time as f64 / MILLISECOND as f64;
    if milliseconds < 10.0 { format!("{milliseconds:.1} ms") } else { format!("{milliseconds:.0} ms") }
}

/// A count with its share of the whole.
fn share(count: u64, whole: u64) -> String {
    if count == 0 {
        "0".to_string()
    } else {
        format!("{} ({:.1} %)", grouped(count), count as f64 * 100.0 / whole.max(1) as f64)
    }
}
