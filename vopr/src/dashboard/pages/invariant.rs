//! The invariants page: how often each invariant was checked and broken, and which planted bug proves it in
//! which scenario.

use std::collections::BTreeMap;
use std::fmt::Write;

use maud::{Html, html};
use scenarios::Scenario;
use sim::Bug;
use sim::invariants::NAMES;
use sim::protocol::terms::stored_name;

use crate::dashboard::pages::failure;
use crate::dashboard::parts::{frame, verdicts};
use crate::dashboard::sources::subject;
use engine::base::terminal::grouped;
use engine::campaigns::data_dir::{Data, Directory};
use engine::systems::SystemEntry;

pub fn page(data: &Directory) -> Html {
    // The tables of planted bugs would be empty.
    let Some(system) = subject::system(data).filter(|system| !system.is_described()) else {
        return html! { h1 { "Invariants" } p.lead { "What has to hold in every run." } (verdicts::section(data)) };
    };
    let all: Vec<Scenario> = Scenario::all().collect();
    let checks = data.checks();
    let rows = html! { @for name in NAMES { (row(system, name, checks.get(*name).copied().unwrap_or(0), data)) } };
    html! {
        h1 { "Invariants" }
        p.lead {
            "What has to hold in every run. A planted bug of " (system.name) " proves an invariant: with the bug, it has to break."
        }
        (frame::table("Invariants", &["invariant", "#checks", "#failures here", "planted bugs that prove it"], &rows))
        h2 { "Invariants and scenarios" }
        p.legend {
            span.key.there {} " the scenario is there for this invariant"
            span.key.kills { "2" } " the number of planted bugs that it is meant to catch there"
            span.key.failed { "3" } " the number of failures here that broke it there"
        }
        (matrix(system, &all, data))
    }
}

fn row(system: &SystemEntry, name: &str, checks: u64, data: &Data) -> Html {
    let failures: Vec<_> = data.failures_of(name).collect();
    let proves = |bug: &&Bug| bug.caught_by.iter().any(|by| stored_name(by) == name);
    html! {
        tr id=(name) {
            th scope="row" { span.name { (system.wording().text(name)) } }
            @if checks > 0 { (frame::number(checks)) } @else { td.number.muted { "0" } }
            @if failures.is_empty() { td.number.muted { "0" } }
            @else { td.number.bad { a href={ "/failures#" (failure::anchor(name)) } { (grouped(failures.len() as u64)) } } }
            td.text { @for (index, bug) in system.bugs.iter().filter(proves).enumerate() {
                @if index > 0 { ", " } span.name title=(bug.breaks) { (bug.name) }
            } }
        }
    }
}

/// The number of failures by invariant and scenario.
type Broken<'a> = BTreeMap<(&'a str, &'a str), u64>;

fn matrix(system: &'static SystemEntry, all: &[Scenario], data: &Data) -> Html {
    let mut broken = Broken::new();
    for kmb in data.own_failures().map(|failure| &failure.kmb) {
        let invariant = kmb.expected.iter().map(|expected| expected.invariant.as_str());
        invariant.for_each(|invariant| *broken.entry((invariant, &kmb.case.scenario)).or_default() += 1);
    }
    html! {
        div.scroll.grid tabindex="0" role="region" aria-label="Invariants and scenarios" {
            table {
                thead { tr {
                    td {}
                    @for scenario in all {
                        th.upright scope="col" { a href={ "/scenarios/" (scenario.name) } { (scenario.name) } }
                    }
                } }
                tbody { @for name in NAMES { tr {
                    th scope="row" { span.name { (system.wording().text(name)) } }
                    @for scenario in all { (cell(system, name, scenario, &broken)) }
                } } }
            }
        }
    }
}

fn cell(system: &'static SystemEntry, invariant: &str, scenario: &Scenario, broken: &Broken) -> Html {
    let there = scenario.invariants.contains(&invariant);
    let caught = |bug: &&Bug| bug.caught_by.iter().any(|by| stored_name(by) == invariant);
    let bugs: Vec<_> =
        subject::planted_in(system, scenario.name).into_iter().filter(caught).map(|bug| bug.name).collect();
    let failures = broken.get(&(invariant, scenario.name)).copied().unwrap_or_default();
    if !there && bugs.is_empty() && failures == 0 {
        return html! { td {} };
    }
    let mut title = format!("{invariant} in {}", scenario.name);
    if !bugs.is_empty() {
        let _ = write!(title, "; planted bugs: {}", bugs.join(", "));
    }
    if failures > 0 {
        let _ = write!(title, "; failures here: {failures}");
    }
    html! {
        td.there[there] title=(title) {
            @if !bugs.is_empty() { span.kills { (bugs.len()) } }
            @if failures > 0 { span.failed { (grouped(failures)) } }
        }
    }
}
