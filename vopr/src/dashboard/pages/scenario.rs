//! The scenario pages: the list, and a page for each scenario.

use maud::{Markup, html};
use scenarios::{FuzzTarget, Scenario, TARGETS};

use crate::dashboard::pages::failure;
use crate::dashboard::parts::frame;
use crate::dashboard::sources::kills;
use engine::base::format;
use engine::base::terminal::grouped;
use engine::campaigns::data_dir::{Data, ListedFailure};
use engine::systems::SystemEntry;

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

pub fn list(data: &Data) -> Markup {
    if kills::system(data).is_described() {
        return of_servers(data);
    }
    let all: Vec<Scenario> = Scenario::all().collect();
    html! {
        h1 { "Scenarios" }
        p.lead {
            "Each leads a cluster into one kind of trouble. Its kills are the planted bugs that it catches, "
            (kills::source(kills::system(data))) "."
        }
        p.filter hidden { label { "Filter " input #filter type="search" autocomplete="off" spellcheck="false"; } }
        @for (phase, name) in (0..).zip(PHASES) {
            section data-filtered {
                h2 { "Phase " (phase) ": " (name) }
                @let rows = html! {
                    @for scenario in all.iter().filter(|scenario| scenario.phase == phase) { (row(scenario, data)) }
                };
                (frame::table(name, &["scenario", "what it is for", "#kills", "#failures here"], &rows))
            }
        }
    }
}

/// Servers have neither phases nor planted bugs.
fn of_servers(data: &Data) -> Markup {
    let rows = html! {
        @for scenario in crate::offered::scenarios_of_servers(kills::system(data)) {
            tr {
                th scope="row" { (frame::scenario(scenario.name)) }
                td.text { (scenario.description) }
                (frame::number(failures_in(data, scenario.name).len() as u64))
            }
        }
    };
    html! {
        h1 { "Scenarios" }
        p.lead { "Each leads this cluster into one kind of trouble." }
        (frame::table("Scenarios", &["scenario", "what it is for", "#failures here"], &rows))
    }
}

fn failures_in<'a>(data: &'a Data, scenario: &str) -> Vec<&'a ListedFailure> {
    data.failures.iter().filter(|failure| failure.kmb.case.scenario == scenario).collect()
}

fn row(scenario: &Scenario, data: &Data) -> Markup {
    let kills = kills::of(kills::system(data), scenario.name).len();
    let failures = failures_in(data, scenario.name).len();
    html! {
        tr {
            th scope="row" { (frame::scenario(scenario.name)) }
            td.text { (kills::system(data).wording().text(scenario.description)) }
            (frame::number(kills as u64))
            @if failures > 0 { td.number.bad { (failures) } } @else { td.number.muted { "0" } }
        }
    }
}

pub fn page(scenario: &Scenario, data: &Data) -> Markup {
    let (name, system) = (scenario.name, kills::system(data));
    let has = |target: &&FuzzTarget| scenario.kind.is_some_and(|kind| target.scenarios.contains(&kind));
    let targets = TARGETS.iter().filter(has).map(|target| target.name);
    let failures = failures_in(data, name);
    let settings = html! {
        @for setting in scenario.config.settings() {
            tr { th scope="row" { span.name { (setting.name) } } td.number { (format::setting(&setting)) } }
        }
    };
    html! {
        p.crumbs { a href="/scenarios" { "Scenarios" } " / phase " (scenario.phase) }
        h1 { (scenario.title()) }
        p { span.name { (name) } }
        p.lead { (system.wording().text(scenario.description)) }
        dl.facts {
            dt { "Faults" } dd { (system.wording().text(scenario.faults)) }
            dt { "Invariants" } dd { @for (index, name) in scenario.invariants.iter().enumerate() { @if index > 0 { ", " } (frame::invariant(name)) } }
            @if !scenario.marks.is_empty() {
                dt { "Proves nothing without" } dd { (frame::names(scenario.marks.iter().map(|mark| format!("{mark:?}")).collect::<Vec<_>>().iter().map(String::as_str))) }
            }
            @if scenario.kind.is_some() { dt { "Fuzz targets" } dd { (frame::names(targets)) } }
        }
        @if !system.is_described() { h2 { "What it kills" } (kill_row(system, name)) }
        h2 { "Failures in the data directory" }
        @if failures.is_empty() { p.muted { "None." } } @else { (failure::table(&failures)) }
        h2 { "To run it" }
        (frame::command(&["run", "--scenario", name, "--iterations", "1000"]))
        (frame::command(&["fuzz", name, "--time", "60s"]))
        details {
            summary { "Its configuration" }
            (frame::table("Configuration", &["setting", "#value"], &settings))
        }
    }
}

fn kill_row(system: &SystemEntry, scenario: &str) -> Markup {
    let kills = kills::of(system, scenario);
    let rows = html! {
        @for kill in &kills {
            tr {
                th scope="row" { span.name { (kill.bug) } }
                td.text { (system.find_bug(kill.bug).map_or("", |bug| bug.breaks)) }
                td { (frame::invariant(kill.invariant)) }
                td.number { @if let Some(run) = kill.run { (grouped(run)) } }
            }
        }
    };
    html! {
        @if kills.is_empty() { p { "No planted bug names it as its own." } }
        @else { (frame::table("Kills", &["planted bug", "what it does", "caught by", "#in run"], &rows)) }
        p.muted {
            "The kills are " (kills::source(system)) "."
            @if let Some(correct) = kills::correct(system, scenario) {
                " The correct protocol here: " (grouped(correct.runs)) " runs, no violation, " (grouped(correct.vacuous)) " vacuous."
            }
        }
    }
}
