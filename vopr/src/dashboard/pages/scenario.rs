//! The scenario pages: the list, and a page for each scenario.

use maud::{Html, html};
use scenarios::{FuzzTarget, Scenario, TARGETS};

use crate::dashboard::pages::failure;
use crate::dashboard::parts::{frame, summary};
use crate::dashboard::sources::subject;
use crate::offered::scenarios_of_servers;
use engine::base::format;
use engine::base::terminal::count;
use engine::campaigns::data_dir::{Data, ListedFailure};
use engine::campaigns::totals::Totals;
use engine::systems::{SystemEntry, wording};

/// The topics of the phases, in order.
const PHASES: [&str; 11] = [
    "Core",
    "Byzantine attacks",
    "Corruption",
    "Crashes",
    "Gray failures",
    "Races",
    "Clocks",
    "Client sessions",
    "Repair, timeouts and state transfer",
    "Scrubbing",
    "Reconfiguration",
];

const HEADERS: [&str; 8] =
    ["scenario", "what it is for", "#runs", "#passed", "#failed", "#known bug", "#inconclusive", "#failures saved"];

pub fn list(data: &Data) -> Html {
    let totals = data.totals();
    let mut groups: Vec<(&str, Vec<Scenario>)> = match subject::system(data) {
        Some(system) if system.is_described() => vec![("For this cluster", scenarios_of_servers(system))],
        Some(_) => {
            let group = |(phase, name)| (name, Scenario::all().filter(|it| it.phase == phase).collect());
            (0..).zip(PHASES).map(group).collect()
        }
        None => Vec::new(),
    };
    groups.retain(|(_, scenarios)| !scenarios.is_empty());
    let is_listed = |name: &str| groups.iter().flat_map(|(_, scenarios)| scenarios).any(|it| it.name == name);
    let others: Vec<_> = totals.scenarios.keys().filter(|name| !is_listed(name)).collect();
    let section = |name: &str, rows: Html| {
        html! { section data-filtered data-key=(name) { h2 { (name) } (frame::table(name, &HEADERS, &rows)) } }
    };
    html! {
        h1 { "Scenarios" }
        p.lead {
            "Each leads a cluster into one kind of trouble. The counts are those of this directory. A run is "
            "inconclusive if it did not reach what its scenario tests, or was not checked to its end."
        }
        @if let unnamed @ 1.. = without_scenario(&totals) {
            p.note { "The log does not have the scenario of " (count(unnamed as usize, "run", "runs")) "." }
        }
        (frame::filter("Filter"))
        @for (name, scenarios) in &groups {
            (section(name, html! { @for scenario in scenarios { (row(scenario.name, data, &totals)) } }))
        }
        @if !others.is_empty() {
            (section("Others that ran", html! { @for name in &others { (row(name, data, &totals)) } }))
        }
    }
}

/// The logs of earlier releases have no scenarios.
fn without_scenario(totals: &Totals) -> u64 {
    totals.scenarios.values().fold(totals.rows.runs(), |rest, rows| rest.saturating_sub(rows.runs()))
}

/// What is known of a scenario without counts.
fn no_runs(totals: &Totals, failures: usize) -> &'static str {
    if failures > 0 || without_scenario(totals) > 0 { "no run is recorded" } else { "never ran here" }
}

fn failures_in<'a>(data: &'a Data, scenario: &str) -> Vec<&'a ListedFailure> {
    data.own_failures().filter(|failure| failure.kmb.case.scenario == scenario).collect()
}

fn row(name: &str, data: &Data, totals: &Totals) -> Html {
    let failures = failures_in(data, name).len();
    let description = Scenario::find(name).map_or("", |scenario| scenario.description);
    html! {
        tr {
            th scope="row" { (frame::scenario(&format::printable(name))) }
            td.text { (wording(data.system.as_deref().unwrap_or_default()).text(description)) }
            @if let Some(rows) = totals.scenarios.get(name) {
                @for runs in [rows.runs(), rows.passed, rows.failed, rows.known, rows.inconclusive()] {
                    (frame::number(runs))
                }
            } @else {
                td.muted colspan="5" { (no_runs(totals, failures)) }
            }
            @if failures > 0 { td.number.bad { (failures) } } @else { td.number.muted { "0" } }
        }
    }
}

pub fn page(scenario: &Scenario, data: &Data) -> Html {
    let (name, system, totals) = (scenario.name, subject::system(data), data.totals());
    let (wording, options) = (wording(data.system.as_deref().unwrap_or_default()), subject::options(data));
    let library = system.filter(|system| !system.is_described());
    let has = |target: &&FuzzTarget| scenario.kind.is_some_and(|kind| target.scenarios.contains(&kind));
    let targets = TARGETS.iter().filter(has).map(|target| target.name);
    let failures = failures_in(data, name);
    let iterations = if library.is_some() { "1000" } else { "10" };
    let goals: Vec<_> = scenario.marks.iter().map(|mark| format!("{mark:?}")).collect();
    let settings = html! {
        @for setting in scenario.config.settings() {
            tr { th scope="row" { span.name { (setting.name) } } td.number { (format::setting(&setting)) } }
        }
    };
    html! {
        p.crumbs { a href="/scenarios" { "Scenarios" } " / " (name) }
        h1 { (scenario.title()) }
        p.lead { (wording.text(scenario.description)) }
        dl.facts {
            dt { "Faults" } dd { (wording.text(scenario.faults)) }
            @if let Some(system) = system { dt { "Invariants" } dd { (invariants(system, scenario)) } }
            @if library.is_some() {
                @if !goals.is_empty() {
                    dt { "Coverage goals" } dd { (frame::names(goals.iter().map(String::as_str))) }
                }
                @if scenario.kind.is_some() { dt { "Fuzz targets" } dd { (frame::names(targets)) } }
            }
        }
        h2 { "Its runs in this directory" }
        @if let Some(rows) = totals.scenarios.get(name) {
            div.tiles {
                (frame::counted(rows.runs(), ["run", "runs"], ""))
                (summary::tiles(*rows))
            }
        } @else {
            p.muted { span.name { (name) } ": " (no_runs(&totals, failures.len())) "." }
        }
        @if !failures.is_empty() { (failure::table(&failures)) }
        @if let Some(system) = library { (planted(system, name)) }
        h2 { "To run it" }
        (frame::command_with(&["run", "--scenario", name, "--iterations", iterations], &options))
        (frame::command_with(&["fuzz", name, "--time", "60s"], &options))
        @if library.is_some() {
            details {
                summary { "Its configuration" }
                (frame::table("Configuration", &["setting", "#value"], &settings))
            }
        }
    }
}

/// Those of the scenario's invariants that judge the system. Servers have the same ones in all scenarios.
fn invariants(system: &SystemEntry, scenario: &Scenario) -> Html {
    let own = system.judged_by().filter(|name| system.is_described() || scenario.invariants.contains(name));
    html! {
        @for (index, name) in own.enumerate() {
            @if index > 0 { ", " }
            @if system.is_described() { span.name { (system.wording().name(name)) } } @else { (frame::invariant(name)) }
        }
    }
}

fn planted(system: &'static SystemEntry, scenario: &str) -> Html {
    let bugs = subject::planted_in(system, scenario);
    let rows = html! {
        @for bug in &bugs {
            tr {
                th scope="row" { span.name { (bug.name) } }
                td.text { (bug.breaks) }
                td.text { (frame::names(bug.caught_by.iter().copied())) }
            }
        }
    };
    html! {
        @if !bugs.is_empty() {
            h2 { "Planted bugs that it is meant to catch" }
            (frame::table("Planted bugs", &["planted bug", "what it does", "caught by"], &rows))
        }
    }
}
