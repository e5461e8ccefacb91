//! The failure pages: the list by cause, the list of all failures, and a page for each failure.

use std::path::Path;

use maud::{Html, html};
use scenarios::log_lines::error_in;

use crate::dashboard::parts::{frame, known, summary};
use crate::dashboard::sources::replay::{Explanation, Replay};
use engine::base::clock::Clock;
use engine::base::terminal::count;
use engine::base::{format, system_file};
use engine::campaigns::campaign_log::now;
use engine::campaigns::data_dir::{Directory, ListedFailure, OfCause};
use engine::cases::violation::Violation;
use engine::stored::description;
use engine::stored::description::actions_on;
use engine::stored::kmb::Failure;

/// The anchor of the failures of an invariant in the list.
pub fn anchor(invariant: &str) -> String {
    // The name of the invariant may come from a file, so it is reduced to a safe anchor.
    invariant.chars().filter(|symbol| symbol.is_ascii_alphanumeric() || *symbol == '_').take(64).collect()
}

pub fn list(data: &Directory, directory: &Path) -> Html {
    let causes = data.causes();
    html! {
        h1 { "Failures" }
        p.lead {
            (count(data.failures.len(), "failure", "failures")) " of " (count(causes.len(), "signature", "signatures"))
            ". A signature is a rule, and the event that broke it."
            @if data.more { " There are more files than are looked at." }
        }
        (summary::notes(data))
        (frame::filter("Filter"))
        @for cause in &causes { (of_cause(cause, data)) }
        @if data.failures.is_empty() { (no_failure(data)) }
        (known::section(data, directory))
        (unreadable(data))
    }
}

/// Why the directory has no failure.
fn no_failure(data: &Directory) -> Html {
    let rows = data.totals().rows;
    html! {
        p {
            @if rows.failed > 0 { (count(rows.failed as usize, "run", "runs")) " failed, but the files are not here." }
            @else if rows.runs() == 0 { "No run is recorded here." }
            @else if rows.known > 0 { "No new bug was found." }
            @else { "No bug was found." }
        }
    }
}

fn of_cause(cause: &OfCause, data: &Directory) -> Html {
    let mut failures: Vec<_> = cause.failures.iter().map(|number| &data.failures[*number]).collect();
    failures.sort_by_key(|failure| failure.smallest().case.actions.len());
    html! {
        section data-filtered data-key=(cause.identity.as_ref().map_or_default(engine::cases::cause::Cause::id)) {
            h2 id=(anchor(&cause.invariant)) { span.name { (format::printable(&data.worded(cause).0)) } }
            p.muted { (frame::sentence(&data.worded(cause).1)) "; " (shape(cause, data)) }
            (table(&failures))
        }
    }
}

/// The faults that it needs. A plan that is not minimized has many others.
fn shape(cause: &OfCause, data: &Directory) -> String {
    let failures = cause.failures.iter().map(|number| &data.failures[*number]);
    let smallest = failures.min_by_key(|failure| failure.smallest().case.actions.len());
    match cause.identity.as_ref().and_then(engine::cases::cause::Cause::needed_faults) {
        Some(needs) => format!("needs {needs}"),
        None if smallest.is_some_and(|it| it.smallest_file().ends_with(".min.kmb")) => {
            format!("minimized to {}", cause.shape)
        }
        None => "not minimized".into(),
    }
}

/// A table of failures with one row each.
pub fn table(failures: &[&ListedFailure]) -> Html {
    let rows = html! { @for failure in failures { (row(failure)) } };
    frame::table("Failures", &["failure", "what broke", "scenario", "planted bugs", "#actions", "file"], &rows)
}

fn row(failure: &ListedFailure) -> Html {
    let kmb = &failure.kmb;
    html! {
        tr {
            th scope="row" { (link(failure)) }
            td.text { (frame::sentence(&rule(kmb))) }
            td { (frame::scenario(&kmb.case.scenario)) }
            td { @if kmb.case.bugs.is_empty() { span.muted { "none" } } @else { (frame::names(kmb.case.bugs.iter().map(String::as_str))) } }
            td.number { (actions(failure)) }
            td.file { (format::printable(&failure.file)) }
        }
    }
}

/// The violation of a file, in the words of its system.
fn violation(kmb: &Failure) -> Option<Violation> {
    kmb.expected.as_ref().map(|expected| engine::systems::wording(&kmb.case.system).violation(expected))
}

fn rule(kmb: &Failure) -> String {
    violation(kmb).map_or("the process died in this run, or the file is an exported input".to_string(), |violation| {
        violation.rule
    })
}

fn link(failure: &ListedFailure) -> Html {
    let name = failure.kmb.name();
    html! { a.name href={ "/failures/" (name) } { (name) } }
}

/// The number of actions after and before minimization.
fn actions(failure: &ListedFailure) -> Html {
    let (before, after) = (failure.kmb.case.actions.len(), failure.smallest().case.actions.len());
    html! { (after) @if before != after { span.muted { " of " (before) } } }
}

fn unreadable(data: &Directory) -> Html {
    if data.unreadable.is_empty() {
        return html! {};
    }
    let rows = html! {
        @for (file, why) in &data.unreadable {
            tr { th.file scope="row" { (format::printable(file)) } td.text { (format::printable(why)) } }
        }
    };
    html! {
        h2 #unreadable { "Files that cannot be read" }
        (frame::table("Unreadable files", &["file", "why"], &rows))
    }
}

/// The number of causes on the first page, where the campaigns follow.
const CAUSES_SHOWN: usize = 10;

/// One row for each cause with its smallest failure. Causes with the most failures come first.
pub fn causes(data: &Directory) -> Html {
    let causes = data.causes();
    let rows = html! {
        @for cause in causes.iter().take(CAUSES_SHOWN) {
            @let smallest = cause.failures.iter().map(|number| &data.failures[*number]);
            @if let Some(smallest) = smallest.min_by_key(|failure| failure.smallest().case.actions.len()) {
                tr {
                    th scope="row" { span.name.bad { (format::printable(&data.worded(cause).0)) } }
                    td.text { (frame::sentence(&data.worded(cause).1)) }
                    td.text { (shape(cause, data)) }
                    td.number { (cause.failures.len()) }
                    td.number { (actions(smallest)) }
                    td { (link(smallest)) }
                }
            }
        }
    };
    let headers = ["invariant", "what broke", "how", "#files", "#actions", "the smallest"];
    html! {
        @if data.failures.is_empty() { (no_failure(data)) }
        @else { (frame::table("Signatures", &headers, &rows)) }
        @if let Some(more @ 1..) = causes.len().checked_sub(CAUSES_SHOWN) {
            p { a href="/failures" { "All failures" } ", with " (count(more, "more signature", "more signatures")) "." }
        }
        @if !data.unreadable.is_empty() {
            p { a href="/failures#unreadable" { (count(data.unreadable.len(), "file", "files")) } " cannot be read." }
        }
    }
}

/// The page of a failure.
pub fn page(data: &Directory, number: usize, directory: &Path, replay: &Result<Replay, String>) -> Html {
    let failure = &data.failures[number];
    let kmb = failure.smallest();
    let wording = engine::systems::wording(&kmb.case.system);
    let stored = |_| failure.smallest().clock();
    let clock = replay.as_ref().map_or_else(stored, |replay| replay.clock);
    let is_explained = replay.as_ref().is_ok_and(|replay| replay.explanation.is_some());
    html! {
        p.crumbs { a href="/failures" { "Failures" } " / " (format::printable(&failure.file)) }
        @match &violation(kmb) {
            Some(expected) => {
                h1 { "A violation of " span.name.bad { (format::printable(&expected.invariant)) } }
                // A rule has `#` for each number, and what was seen has the numbers.
                @if !expected.rule.contains('#') { p.lead { (frame::sentence(&expected.rule)) } }
                dl.facts {
                    dt { "Promised" } dd { (frame::sentence(&expected.expected)) }
                    dt { "Seen" } dd { strong { (frame::sentence(&expected.seen)) } }
                    dt { "When" } dd { (clock.moment(expected.at)) " of simulated time, event " (expected.event) ", " (wording.named(&format::replicas(expected.replicas))) }
                }
            }
            None => {
                h1 { "The process died" }
                p.lead { "The file holds the input at which the system under test, or vopr, died or did not end; no invariant is known to break." }
            }
        }
        (replayed(replay, kmb.case.system == system_file::SYSTEM))
        details.part open[!is_explained] { summary { h2 { "The fault schedule" } } (plan(failure, clock, replay)) }
        h2 { "To replay it" }
        (commands(failure, directory))
        h2 { "The test case" }
        (case(failure, clock))
        (others(data, number))
    }
}

/// The page that stands for that of a failure during a long replay. `percent` of its simulated time have passed.
pub fn waiting(failure: &ListedFailure, percent: Option<u64>) -> Html {
    html! {
        p.crumbs { a href="/failures" { "Failures" } " / " (format::printable(&failure.file)) }
        h1 { "Replaying" }
        p.lead { (frame::sentence(&rule(failure.smallest()))) }
        p { progress max="100" value=[percent] aria-label="Replay" {} }
        p role="status" {
            @match percent {
                None => "The servers are starting.",
                Some(100..) => "The run is being explained. If it has not failed, similar runs are tried first.",
                Some(percent) => { (percent) " % of the run's simulated time have passed." }
            }
            " This page updates itself."
        }
    }
}

/// The lines of all machines, in the order of time.
fn logs(replay: &Replay) -> Html {
    let rows = html! {
        @for line in &replay.logs {
            tr {
                td.number { (replay.clock.moment(line.at)) " " } td { (line.machine) " " }
                td.log.bad[error_in(&line.text).is_some()] { (line.text) }
            }
        }
    };
    html! {
        h2 #logs { "Logs" }
        @if replay.logs_left_out > 0 {
            p.muted { "The first " (replay.logs_left_out) " lines are left out; " code { "repro --verbose" } " prints all." }
        }
        (frame::filter("Search"))
        section.logs data-filtered { (frame::table("Logs", &["#time", "machine", "line"], &rows)) }
    }
}

fn replayed(replay: &Result<Replay, String>, has_servers: bool) -> Html {
    let replay = match replay {
        Ok(replay) => replay,
        Err(why) => return html! { p.note.doubtful { "It could not be run again here: " (format::printable(why)) } },
    };
    html! {
        p.note.doubtful[!replay.same] {
            "Run again here " (frame::ago(replay.at, now())) ": " (replay.result) ". "
            (replay.events) " events, " (replay.time) " of simulated time."
        }
        @if let Some(explanation) = &replay.explanation { (explained(explanation, replay.clock)) }
        // The pictures of servers repeat the explanation.
        details.part open[!has_servers || replay.explanation.is_none()] {
            summary { h2 { "Timeline" } }
            // The replay process, which is vopr itself, has drawn this and escaped the text from the file.
            div.card.drawn { (Html::from_already_escaped(replay.timeline.clone())) }
        }
        @if !replay.logs.is_empty() { (logs(replay)) }
        @if !replay.around.is_empty() {
            details {
                summary { "The last " (count(replay.around.len(), "notable observation", "notable observations")) " up to it" }
                div.scroll tabindex="0" role="region" aria-label="Observations" { pre { (replay.around.join("\n")) } }
            }
        }
    }
}

fn explained(explanation: &Explanation, clock: Clock) -> Html {
    html! {
        h2 { "What happened" }
        ol.plan.steps {
            @for step in &explanation.steps {
                @if step.gap > 0 { li.gap.muted { "\u{2026} " (step.gap) " left out" } }
                li { span.at { (clock.moment(step.at)) } " " (frame::sentence(&step.text)) }
            }
        }
        @if explanation.left_out > 0 {
            p.muted { (count(explanation.left_out, "less relevant line is", "less relevant lines are")) " left out." }
        }
    }
}

fn plan(failure: &ListedFailure, clock: Clock, replay: &Result<Replay, String>) -> Html {
    let list = |actions: &[String]| html! { ol.plan { @for action in actions { li { (frame::sentence(action)) } } } };
    let smallest = match replay {
        Ok(replay) => replay.plan.clone(),
        Err(_) => actions_on(clock, &failure.smallest().case, None),
    };
    let original = &failure.kmb.case;
    html! {
        @if smallest.is_empty() { p { "No action: the scenario's ordinary course is enough." } } @else { (list(&smallest)) }
        @if failure.minimized.is_some() {
            details {
                summary { "As it was found: " (count(original.actions.len(), "action", "actions")) }
                (list(&actions_on(clock, original, None)))
            }
        }
    }
}

fn commands(failure: &ListedFailure, directory: &Path) -> Html {
    let path = |file: &str| format::path_argument(&directory.join(file));
    let smallest = path(failure.smallest_file());
    html! {
        (frame::command(&["repro", &smallest, "--verbose"]))
        @if failure.smallest().expected.is_some() {
            (frame::command(&["show", &smallest, "--events"]))
            (frame::command(&["explain", &smallest]))
            (frame::command(&["timeline", &smallest, "--output", "timeline.html"]))
            (frame::command(&["bisect", &smallest]))
            @if failure.minimized.is_none() { (frame::command(&["minimize", &smallest])) }
        } @else {
            // All other commands run the case, and would not end either.
            (frame::command(&["show", &smallest]))
        }
        @if failure.minimized.is_some() { (frame::command(&["repro", &path(&failure.file)])) }
    }
}

fn case(failure: &ListedFailure, clock: Clock) -> Html {
    let kmb = failure.smallest();
    let case = &kmb.case;
    let cluster = &case.config.cluster;
    let workload = &case.config.workload;
    let settings = html! {
        @for setting in case.config.settings() {
            tr { th scope="row" { span.name { (setting.name) } } td.number { (clock.setting(&setting)) } }
        }
    };
    html! {
        dl.facts {
            dt { "Name" } dd { span.name { (failure.kmb.name()) } @if failure.minimized.is_some() { ", minimized " span.name { (kmb.name()) } } }
            @if kmb.expected.is_some() { dt { "Rule" } dd { (frame::sentence(&rule(kmb))) } }
            dt { "Scenario" } dd { (frame::scenario(&case.scenario)) }
            dt { "System" } dd { (engine::systems::names::system_title(&case.system, &kmb.system_version)) }
            @if !case.bugs.is_empty() { dt { "Planted bugs" } dd { (frame::names(case.bugs.iter().map(String::as_str))) } }
            dt { "Cluster" } dd {
                (engine::systems::wording(&case.system).cluster(cluster.replicas)) (engine::systems::wording(&case.system).text(&description::quorums(case)))
                @if !case.liars.is_empty() { ", Byzantine: " (format::replicas(case.liars)) }
            }
            @if case.system != system_file::SYSTEM { dt { "Workload" } dd { (format::workload(workload)) } }
            dt { "Origin" } dd { (failure.origin) }
            dt { "Written by" } dd { "vopr " (kmb.vopr_version) }
            @if let Some(digest) = kmb.digest { dt { "Digest" } dd { span.name { (format!("{digest:016x}")) } } }
        }
        details {
            summary { "The whole configuration" }
            (frame::table("Configuration", &["setting", "#value"], &settings))
        }
    }
}

fn others(data: &Directory, number: usize) -> Html {
    let causes = data.causes();
    let Some(cause) = causes.iter().find(|cause| cause.failures.contains(&number)) else { return html! {} };
    let others: Vec<_> =
        cause.failures.iter().filter(|other| **other != number).map(|other| &data.failures[*other]).collect();
    html! {
        @if !others.is_empty() {
            h2 { "Others with the same signature" }
            (table(&others))
        }
    }
}
