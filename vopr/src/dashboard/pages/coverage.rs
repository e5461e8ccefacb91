//! The coverage page: the number of protocol states that each target reached over time, and an estimate of those that
//! are left.

use std::path::Path;

use maud::{Markup, html};
use sim::observers::coverage::{MAP_SIZE, REGIONS};

use crate::dashboard::parts::{charts, frame, pairs};
use engine::__private::Ledger;
use engine::base::format;
use engine::base::terminal::grouped;
use engine::campaigns::campaign_log::Progress;
use engine::campaigns::compared;
use engine::campaigns::data_dir::{Data, Past, date};

/// The number of campaigns drawn.
const CAMPAIGNS_SHOWN: usize = 6;

/// The page; `query` may choose two campaigns to compare, by their places in the log.
pub fn page(data: &Data, directory: &Path, query: &str) -> Markup {
    let campaigns = data.campaigns.iter().rev().filter(|past| !past.progress.is_empty());
    html! {
        h1 { "Coverage" }
        p.lead {
            "A state is a slot of the coverage map (" (grouped(MAP_SIZE as u64)) " of them): an abstract state of the cluster, a "
            "transition, a fault in some phase, a lie, a pair of cause and effect. What lies ahead is estimated from the states "
            "that one run alone reached and those that two did (Chao1; Good and Turing). Guided runs are no independent samples, so "
            "take it as a hint."
        }
        @if data.campaigns.iter().all(|past| past.progress.is_empty()) {
            p { "No campaign has reported its progress yet." }
        }
        @for (index, past) in campaigns.take(CAMPAIGNS_SHOWN).enumerate() {
            details.campaign open[index == 0] {
                summary { h2 {
                    (format::printable(&past.started.system)) ", " (date(past.at)) " UTC"
                    @if past.name.is_some() { ", campaign " (past.called()) }
                    @if !past.started.bugs.is_empty() { ", with " (frame::names(past.started.bugs.iter().map(String::as_str))) }
                } }
                (campaign(past))
            }
        }
        (comparison(data, query))
        @for (target, ledger) in Ledger::all(directory, data) { (pairs::table(&target, &ledger)) }
    }
}

/// A form that chooses two campaigns, and what they did with the same number of runs.
fn comparison(data: &Data, query: &str) -> Markup {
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

fn campaign(past: &Past) -> Markup {
    let mut targets: Vec<_> = past.progress.values().filter(|series| !series.is_empty()).collect();
    targets.sort_by_key(|series| std::cmp::Reverse(series.last().map(|(_, latest)| latest.reached.states)));
    html! { div.charts { @for series in targets { (target(series)) } } }
}

fn target(series: &[(u64, Progress)]) -> Markup {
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
                strong { (states) } " states in " (grouped(latest.runs)) " runs. At least " (grouped(estimate as u64))
                " may be there"
                @if let Some(runs) = reached.runs_to_a_new_one(latest.runs) {
                    ", and a new one is to be expected every " (grouped(runs)) " runs"
                }
                " (estimates). Some " (grouped(reached.collisions())) " states share a slot with another."
            }
            details {
                summary { "Regions of the map" }
                @let rows = html! {
                    @for region in &REGIONS {
                        @let (reached, size) = (reached.of_region(region) as usize, region.size as usize);
                        tr {
                            th scope="row" { (region.name) }
                            td { (charts::bar(reached, size)) }
                            td.number { (grouped(reached as u64)) " of " (grouped(size as u64)) }
                            td.number { (format!("{:.1} %", 100.0 * reached as f64 / size as f64)) }
                        }
                    }
                };
                (frame::table("Regions", &["region", "", "#slots", "#full"], &rows))
            }
        }
    }
}
