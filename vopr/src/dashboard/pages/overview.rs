//! The first page: the verdict on each property, the findings, and the progress of the campaigns.

use std::path::Path;
use std::time::Duration;

use maud::{Html, html};
use scenarios::{TARGETS, swarm};

use crate::dashboard::pages::failure;
use crate::dashboard::parts::charts::{curve, sparkline};
use crate::dashboard::parts::{frame, known, summary, verdicts};
use crate::dashboard::sources::campaign::{Campaigns, MINUTES_MAX};
use crate::dashboard::sources::subject;
use crate::offered::scenarios_of_servers;
use engine::base::format;
use engine::base::terminal::{count, grouped, rate, shown_rate, span};
use engine::campaigns::campaign_log::{Progress, now};
use engine::campaigns::data_dir::{Directory, Past, Sums, date};

/// The number of campaigns shown. `vopr stats --detailed` lists all.
const CAMPAIGNS_SHOWN: usize = 12;

/// The page. `campaigns`: what starts campaigns from here, if anything does.
pub fn page(data: &Directory, directory: &Path, campaigns: Option<&Campaigns>) -> Html {
    html! {
        h1 { "Overview" }
        p.lead {
            "What is in " code { (format::printable(&directory.to_string_lossy())) }
            @if let Some(system) = &data.system { " about " span.name { (format::printable(system)) } }
            ". This page updates itself."
        }
        @match (campaigns.map(Campaigns::running), subject::system(data)) {
            (None, _) => {}
            (Some(None), None) => p.muted {
                "To replay and to search from here, name the system or its cluster file with " code { "--system" } "."
            }
            (Some(Some(target)), _) => form #stop.campaign method="post" action="/campaigns/stop" {
                "A campaign of " strong { (target) } " was started here. " button { "Stop" }
            }
            (Some(None), Some(system)) => form #start.campaign method="post" action="/campaigns/start" {
                label { "Search " select name="target" {
                    @if system.is_described() {
                        option selected { (swarm::NAME) }
                        @for scenario in scenarios_of_servers(system) { option { (scenario.name) } }
                    } @else {
                        @for target in TARGETS { option selected[target.name == "combined"] { (target.name) } }
                    }
                } }
                " " label { "for " input name="minutes" type="number" min="1" max=(MINUTES_MAX) value="10" required; } " minutes "
                button { "Start" }
            }
        }
        (results(data, now()))
    }
}

fn results(data: &Directory, now: u64) -> Html {
    let Sums { runs, elapsed, .. } = Sums::of(data.latest());
    let checks = data.checks().values().fold(0_u64, |sum, checks| sum.saturating_add(*checks));
    let signatures = format!("of {}", count(data.causes().len(), "signature", "signatures"));
    let died = data.campaigns.iter().map(Past::deaths).sum::<u64>();
    let most = data.campaigns.iter().flat_map(Past::latest).max_by_key(|progress| progress.reached.states);
    let active = data.active(now);
    // Those that run come first: in a fleet, the newest may have come and gone.
    let mut shown: Vec<_> = data.campaigns.iter().rev().collect();
    shown.sort_by_key(|past| !data.is_running(past, now));
    html! {
        (summary::notes(data))
        div.tiles {
            @if active.campaigns > 1 {
                (frame::tile(&grouped(active.campaigns as u64), "campaigns running", &format!("{} workers, {} runs/s", grouped(active.jobs as u64), grouped(active.runs_per_second))))
            }
            (frame::counted(runs, ["run", "runs"], &format!("{}/s in {}", shown_rate(runs, elapsed), span(elapsed))))
            (summary::tiles(data.totals().rows))
            (frame::counted(data.failures.len() as u64, ["failure saved", "failures saved"], &signatures))
            @if let Some(most) = most {
                (frame::tile(&grouped(most.reached.states as u64), "states", &format!("in {}, the most of a target", format::printable(&most.target))))
            }
            (frame::tile(&short(checks), "invariant checks", ""))
            @if died > 0 { (frame::counted(died, ["worker died", "workers died"], "")) }
        }
        (verdicts::section(data))
        h2 { "Findings" }
        (failure::causes(data))
        (known::sentence(data))
        h2 { "Campaigns" }
        @if data.campaigns.is_empty() {
            p { "None has been here yet. This begins one:" }
            (frame::command_with(&["fuzz", "--time", "60s"], &subject::options(data)))
        }
        @for past in shown.iter().take(CAMPAIGNS_SHOWN) { (campaign(data, past, now)) }
        @if data.campaigns.len() > CAMPAIGNS_SHOWN {
            p.muted { "Older ones are left out; " code { (format::program()) " stats --detailed" } " lists all " (data.campaigns.len()) "." }
        }
    }
}

/// The state of a campaign: a word, its style, and the time.
fn state(data: &Directory, past: &Past, now: u64) -> (&'static str, &'static str, String) {
    match (past.ended, data.is_running(past, now)) {
        (true, _) => ("ended", "muted", frame::ago(past.last, now)),
        (false, true) => ("running", "good", format!("heard of {}", frame::ago(past.last, now))),
        (false, false) => {
            ("silent", "doubtful", format!("ended without a last report, last heard of {}", frame::ago(past.last, now)))
        }
    }
}

fn campaign(data: &Directory, past: &Past, now: u64) -> Html {
    let (state, class, when) = state(data, past, now);
    let started = &past.started;
    let mut targets: Vec<_> = past.progress.values().filter(|series| !series.is_empty()).collect();
    targets.sort_by_key(|series| std::cmp::Reverse(series.last().map(|(_, latest)| latest.reached.states)));
    let most = targets.first().filter(|series| series.len() > 1).map(|series| growth(series));
    let rows = html! { @for series in targets { (target(series)) } };
    html! {
        section.card data-key={ (past.called()) " " (past.at) } {
            h3 {
                span.badge.(class) { (state) }
                " " (format::printable(&engine::systems::names::system_title(&started.system, &started.system_version)))
                @if !started.bugs.is_empty() { " with " (frame::names(started.bugs.iter().map(String::as_str))) }
                " " (summary::verdict(past))
            }
            p.muted {
                @if past.name.is_some() { "Campaign " strong { (past.called()) } " · began " } @else { "Began " }
                (date(past.at)) " UTC · " (when)
                // A damaged log may lack these.
                @if started.jobs > 0 {
                    " · " (count(started.jobs, "worker", "workers")) " · seed " (format::printable(&started.seed))
                }
                " · " (count(past.found, "new finding", "new findings"))
                @if past.deaths() > 0 { " · " (count(past.deaths() as usize, "worker", "workers")) " died" }
            }
            @if past.progress.is_empty() { p.muted { "It has not reported its progress yet." } }
            @else {
                (frame::table("Targets", &["target", "#time", "#runs", "#runs/s", "#states", "over time", "#inputs", "#violated"], &rows))
                @if let Some(most) = most { (most) }
            }
        }
    }
}

/// The states of a target over time, as a chart with axes.
fn growth(series: &[(u64, Progress)]) -> Html {
    let points: Vec<_> = series.iter().map(|(_, it)| (it.milliseconds, it.reached.states)).collect();
    let target = series.last().map_or("", |(_, latest)| &latest.target);
    html! {
        figure.growth {
            figcaption { "States of " (format::printable(target)) " over time" }
            (curve("The number of states over time", &points, 0))
        }
    }
}

fn target(series: &[(u64, Progress)]) -> Html {
    let Some((_, latest)) = series.last() else { return html! {} };
    let time = Duration::from_millis(latest.milliseconds);
    let points: Vec<_> = series.iter().map(|(_, it)| (it.milliseconds, it.reached.states)).collect();
    html! {
        tr {
            td.name { (format::printable(&latest.target)) }
            td.number { (span(time)) }
            (frame::number(latest.runs))
            (frame::number(rate(latest.runs, time)))
            (frame::number(latest.reached.states as u64))
            td { (sparkline(&points)) }
            (frame::number(latest.corpus as u64))
            @if latest.violated > 0 { td.number.bad { (grouped(latest.violated)) } } @else { td.number { "0" } }
        }
    }
}

/// A large number in a short notation.
fn short(number: u64) -> String {
    match number {
        0..100_000 => grouped(number),
        number @ 100_000..100_000_000 => format!("{:.1} million", number as f64 / 1e6),
        number => format!("{:.2} billion", number as f64 / 1e9),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use engine::campaigns::campaign_log::Started;

    #[test]
    fn a_campaign_without_recent_records_is_not_shown_as_running() {
        let data = Directory::default();
        let started = Started { jobs: 1, ..Started::default() };
        let mut past = Past { started, at: 100, last: 1_000, ..Past::default() };
        assert_eq!(state(&data, &past, 1_010).0, "running");
        assert_eq!(state(&data, &past, 2_000).0, "silent");
        past.ended = true;
        assert_eq!(state(&data, &past, 1_010).0, "ended");
        assert!(campaign(&data, &past, 1_010).into_string().contains("It has not reported its progress"));
        // The name of the campaign, if the log has it.
        assert!(!campaign(&data, &past, 1_010).into_string().contains("Campaign"));
        past.name = Some("<b>nightly\u{1b}".to_string());
        let named = campaign(&data, &past, 1_010).into_string();
        assert!(named.contains("Campaign <strong>&lt;b&gt;nightly\u{FFFD}</strong>"), "{named}");
    }
}
