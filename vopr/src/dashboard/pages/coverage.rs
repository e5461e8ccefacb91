//! The coverage page: whether more time is worth it, what was not tested, and what was.

use std::path::Path;

use maud::{Html, html};
use sim::observers::coverage::REGIONS;

use crate::dashboard::parts::{charts, frame, pairs, summary, verdicts};
use engine::base::terminal::{count, grouped};
use engine::base::{format, system_file};
use engine::campaigns::campaign_log::Progress;
use engine::campaigns::compared;
use engine::campaigns::data_dir::{Data, Directory, Past, date};
use engine::campaigns::pairs::Ledger;

/// The number of campaigns drawn.
const CAMPAIGNS_SHOWN: usize = 6;

/// Before this time a campaign runs its corpus, and nearly every state is new to it.
const WARM_UP_MILLISECONDS: u64 = 10_000;

/// The number of untried faults that are named above their table.
const FAULTS_NAMED: usize = 15;

/// The page; `query` may choose two campaigns to compare, by their places in the log.
pub fn page(data: &Directory, directory: &Path, query: &str) -> Html {
    let campaigns = data.campaigns.iter().rev().filter(|past| !past.progress.is_empty());
    let ledgers = Ledger::all(directory, data);
    html! {
        h1 { "Coverage" }
        (summary::notes(data))
        @if let Some(latest) = campaigns.clone().next() {
            h2 { "Is more time worth it?" }
            @for (target, series) in &latest.progress {
                @let extent = ledgers.iter().find(|(of, _)| of == target).map(|(_, ledger)| ledger.extent());
                @let untried = extent.map(|extent| extent.all - extent.tried);
                @let has_servers = latest.started.system == system_file::SYSTEM;
                p.note { span.name { (format::printable(target)) } ": " (advice(series, untried, has_servers)) }
            }
            h2 { "What was not tested" }
            (untested(data, &ledgers))
            h2 { "What was tested" }
        } @else {
            p { "No campaign has reported its progress yet." }
        }
        @for (index, past) in campaigns.take(CAMPAIGNS_SHOWN).enumerate() {
            details.campaign data-key={ (past.called()) " " (past.at) } open[index == 0] {
                summary { h2 {
                    (format::printable(&past.started.system)) ", " (date(past.at)) " UTC"
                    @if past.name.is_some() { ", campaign " (past.called()) }
                    @if !past.started.bugs.is_empty() { ", with " (frame::names(past.started.bugs.iter().map(String::as_str))) }
                } }
                (campaign(past))
            }
        }
        @for (target, ledger) in &ledgers { (pairs::tables(target, ledger)) }
        (comparison(data, query))
    }
}

/// Whether a search still gains. That of servers goes by its untried pairs, and any other by its states.
fn advice(series: &[(u64, Progress)], untried: Option<usize>, has_servers: bool) -> String {
    const INSTEAD: &str = "Another workload, scenario or kind of fault may gain more.";
    match untried.filter(|_| has_servers) {
        Some(0) => {
            return format!("Less than before: each fault was tried at each injection point seen so far. {INSTEAD}");
        }
        Some(untried) => {
            return format!(
                "Yes. {} untried.",
                count(untried, "fault at an injection point is", "faults at injection points are")
            );
        }
        None => {}
    }
    let last = series.last().map(|(_, last)| last);
    let is_early = |early: &&Progress| last.is_some_and(|last| early.milliseconds <= last.milliseconds / 2);
    let half = series.iter().map(|(_, it)| it).rfind(is_early);
    let Some((half, last)) = half.filter(|half| half.milliseconds >= WARM_UP_MILLISECONDS && half.runs > 0).zip(last)
    else {
        return "Too early to say.".into();
    };
    let new = last.reached.states.saturating_sub(half.reached.states);
    let seconds = grouped((last.milliseconds - half.milliseconds) / 1_000);
    let gain = format!(
        "The last {seconds} s added {} of {} states.",
        grouped(new as u64),
        grouped(last.reached.states as u64)
    );
    if new > last.reached.states / 100 { format!("Yes. {gain}") } else { format!("Probably not. {gain} {INSTEAD}") }
}

fn untested(data: &Directory, ledgers: &[(String, Ledger)]) -> Html {
    let mut gaps = Vec::new();
    for (target, ledger) in ledgers {
        let faults = pairs::by_fault(ledger).into_iter().filter(|(_, extent)| extent.tried == 0);
        let mut faults: Vec<_> = faults.map(|(fault, _)| fault.to_string()).collect();
        if faults.len() > FAULTS_NAMED {
            let more = faults.split_off(FAULTS_NAMED).len();
            faults.push(format!("and {more} more"));
        }
        if !faults.is_empty() {
            gaps.push(format!(
                "Faults that `{target}` has aimed at no injection point, though they may have come at random: {}.",
                faults.join(", ")
            ));
        }
    }
    let checks = verdicts::untested(data);
    if !checks.is_empty() {
        gaps.push(format!("Checks that no run reached: {}.", checks.join(", ")));
    }
    let totals = data.totals();
    let inconclusive = totals.scenarios.iter().filter(|(_, rows)| rows.inconclusive() > rows.runs() / 2);
    gaps.extend(inconclusive.map(|(name, rows)| {
        let runs = count(rows.runs() as usize, "run", "runs");
        format!("`{name}`: inconclusive in {} of {runs}.", grouped(rows.inconclusive()))
    }));
    if totals.rows.known > 0 {
        gaps.push(format!(
            "{} met a known bug, which may hide others.",
            count(totals.rows.known as usize, "run", "runs")
        ));
    }
    gaps.extend(data.cut_off().map(|(target, runs)| format!("`{target}`: {}", runs.words())));
    html! {
        ul { @for gap in &gaps { li { (frame::sentence(gap)) } } }
        p { a href="/scenarios" { "Scenarios" } " has the runs of each scenario, and those that never ran." }
        p.muted { "vopr cannot list what the workload never asks for, or the faults that the system rules out." }
    }
}

/// A form that chooses two campaigns, and what they did with the same number of runs.
fn comparison(data: &Data, query: &str) -> Html {
    let all: Vec<_> = data.campaigns.iter().enumerate().filter(|(_, past)| !past.progress.is_empty()).collect();
    let [.., last_but_one, last] = &all[..] else { return html! {} };
    let chosen = |name: &str| {
        let value = query.split('&').find_map(|part| part.strip_prefix(name)?.strip_prefix('='));
        value.and_then(|place| data.campaigns.get(place.parse::<usize>().ok()?).map(|_| place.parse().unwrap_or(0)))
    };
    let places =
        [("first", last_but_one.0), ("second", last.0)].map(|(name, usual)| (name, chosen(name).unwrap_or(usual)));
    let compared = compared::compare(&data.campaigns[places[0].1], &data.campaigns[places[1].1]);
    let rows = html! {
        @for one in &compared {
            @for (side, place) in one.campaigns.iter().zip(["the first", "the second"]) {
                tr {
                    th scope="row" { (format::printable(&one.target)) }
                    td { (place) @if side.name != "-" { ", " (side.name) } }
                    td.number { (grouped(side.runs)) }
                    td.number { (grouped(side.runs_per_second)) }
                    td.number { (grouped(side.states)) }
                    td.number { (grouped(side.states_after_equal_runs)) }
                }
            }
        }
    };
    html! {
        h2 #compared { "Two campaigns compared" }
        form.campaign action="/coverage#compared" {
            @for (name, place) in places {
                select name=(name) aria-label={ "The " (name) " campaign" } {
                    @for (index, past) in all.iter().rev() {
                        option value=(index) selected[*index == place] { (date(past.at)) " " (past.called()) }
                    }
                }
            }
            button { "Compare" }
        }
        @if compared.is_empty() {
            p { "They have no target in common." }
        } @else {
            (frame::table("Comparison", &["target", "campaign", "#runs", "#runs/s", "#states", "#after equal runs"], &rows))
            @for one in &compared {
                p {
                    (format::printable(&one.target)) ": after " (grouped(one.runs)) " runs, the second had reached "
                    (format!("{:+.1} %", one.change())) " states."
                }
            }
        }
    }
}

fn campaign(past: &Past) -> Html {
    let mut targets: Vec<_> = past.progress.values().filter(|series| !series.is_empty()).collect();
    targets.sort_by_key(|series| std::cmp::Reverse(series.last().map(|(_, latest)| latest.reached.states)));
    html! { div.charts { @for series in targets { (target(series)) } } }
}

fn target(series: &[(u64, Progress)]) -> Html {
    let Some((_, latest)) = series.last() else { return html! {} };
    let reached = &latest.reached;
    let estimate = reached.estimated();
    let points: Vec<_> = series.iter().map(|(_, it)| (it.milliseconds, it.reached.states)).collect();
    let states = grouped(reached.states as u64);
    let name = format::printable(&latest.target);
    html! {
        section.card {
            h3.name { (name) }
            (charts::curve(&format!("States of {name} over time: {states} at last"), &points, estimate))
            p {
                strong { (states) } " states in " (count(latest.runs as usize, "run", "runs")) ". A state is a kind of "
                "situation, such as a crash during an election. The dashed line is a rough estimate of how many there are."
            }
            details {
                summary { "States by kind" }
                @let rows = html! {
                    @for region in REGIONS.iter().filter(|region| reached.of_region(region) > 0) {
                        tr { th scope="row" { (region.name) } (frame::number(reached.of_region(region))) }
                    }
                };
                (frame::table("States by kind", &["kind", "#states"], &rows))
            }
        }
    }
}
