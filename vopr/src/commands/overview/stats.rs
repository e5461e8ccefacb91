//! `vopr stats`: reports what the campaigns of a data directory have reached and found.

use std::fmt::Write;
use std::path::Path;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use sim::invariants::NAMES;
use sim::observers::coverage::{EDGES, REGIONS, WAYPOINTS};

use crate::arguments::{Common, Format};
use crate::commands::overview::compare;
use crate::commands::overview::source::Source;
use crate::reports::finding::{self, labelled};
use crate::reports::unchecked::UncheckedReport;
use crate::reports::{functions, gaps, notes, pairs};
use engine::base::error::Error;
use engine::base::table::Table;
use engine::base::terminal;
use engine::base::terminal::{BAD, DOUBTFUL, count, grouped, rate, shown_rate, span, styled};
use engine::campaigns::campaign_log::{self, Progress, now};
use engine::campaigns::data_dir::{Active, Directory, Past, Sums, date};
use engine::campaigns::functions::ProgramReach;
use engine::campaigns::pairs::Ledger;
use engine::cases::cause::Cause;
use engine::stored::kmb::Failure;
use engine::systems::wording;

/// Without `--detailed`, so many causes and lines about properties are shown, which fits a screen.
const CAUSES_MAX: usize = 4;
const PROPERTY_LINES_MAX: usize = 10;

/// The arguments of `vopr stats`.
#[derive(Args)]
#[allow(clippy::struct_excessive_bools, reason = "the flags of a command")]
pub(crate) struct Arguments {
    #[command(flatten)]
    source: Source,
    /// List every signature, every assertion, and every campaign with its targets
    #[arg(long)]
    detailed: bool,
    /// Print how full the coverage map is, how it grew, and an estimate of what is missing
    #[arg(long)]
    coverage: bool,
    /// Print how often each invariant was checked, and how often it was broken
    #[arg(long)]
    invariants: bool,
    /// List the injection points of campaigns, and how many faults were tried at each
    #[arg(long)]
    sites: bool,
    /// List the packages of servers, and the functions that no run has reached
    #[arg(long)]
    functions: bool,
    /// Compare the two campaigns with these names: their speed, and their states after the same number of runs
    #[arg(long, num_args = 2, value_names = ["CAMPAIGN", "OTHER"])]
    compare: Vec<String>,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let (directory, fleet) = arguments.source.open()?;
    let (data, copy) = (Directory::read(&directory)?, fleet.map(|_| directory.as_path()));
    if !arguments.compare.is_empty() {
        let compared = compare::compare(&data, &arguments.compare)?;
        match common.format {
            Format::Json => terminal::print_json(
                &json!({ "version": terminal::JSON_VERSION, "command": "stats", "compared": compared }),
            )?,
            Format::Human | Format::Compact => terminal::print(&compare::text(&data, &compared))?,
        }
        return Ok(engine::base::exit::CLEAN);
    }
    let mut unchecked = UncheckedReport { without_data: data.without_data().to_vec(), ..UncheckedReport::default() };
    data.cut_off().for_each(|(target, runs)| unchecked.add(target, runs, Some(&directory), None));
    if (arguments.sites || arguments.functions) && directory.join("systems").is_dir() {
        terminal::tell(
            "note: injection points and functions are shown for one system of this directory; --system chooses it",
        );
    }
    let (ledgers, programs) = (Ledger::all(&directory, &data), ProgramReach::read(&directory));
    match common.format {
        Format::Human => terminal::print(&human(arguments, &data, (&unchecked, &ledgers, &programs), copy))?,
        Format::Json => {
            let mut value = unchecked.added_to(as_json(&data, &ledgers, copy));
            if !programs.is_empty() {
                value["functions"] = programs.iter().map(|it| functions::json(it, arguments.functions)).collect();
            }
            terminal::print_json(&value)?;
        }
        Format::Compact => terminal::print(&compact(&data))?,
    }
    Ok(engine::base::exit::CLEAN)
}

/// `copy` is the directory, if it is the copy of a store.
fn human(
    arguments: &Arguments,
    data: &Directory,
    (unchecked, ledgers, programs): (&UncheckedReport, &[(String, Ledger)], &[ProgramReach]),
    copy: Option<&Path>,
) -> String {
    let mut text = findings(data, arguments.detailed);
    let Sums { runs, violated, elapsed } = Sums::of(data.latest());
    let explorations = match data.explorations.len() {
        0 => String::new(),
        all => format!(" and {} of `run`", count(all, "call", "calls")),
    };
    let _ = writeln!(
        text,
        "{}{explorations}: {} {} in {}, {}/s, {} of them with a violation",
        count(data.campaigns.len(), "campaign", "campaigns"),
        grouped(runs),
        if runs == 1 { "run" } else { "runs" },
        span(elapsed),
        shown_rate(runs, elapsed),
        grouped(violated)
    );
    if let Some(copy) = copy {
        let Active { campaigns, jobs, runs_per_second } = data.active(now());
        let (jobs, speed) = (count(jobs, "worker", "workers"), grouped(runs_per_second));
        let _ = writeln!(text, "{campaigns} running, with {jobs} and {speed} runs/s together");
        let _ = writeln!(text, "their files are copied to {}", engine::base::text::path(copy));
    }
    let known = data.totals().rows.known;
    if known > 0 {
        let _ = writeln!(text, "{} ended at a known bug", count(known as usize, "run", "runs"));
    }
    text += &gaps::text(&gaps::of_directory(data));
    let died: u64 = data.campaigns.iter().map(Past::deaths).sum();
    if died > 0 {
        let _ = writeln!(text, "{}", styled(DOUBTFUL, count(died as usize, "worker died", "workers died")));
    }
    text.push_str(&unchecked.text(data.searches().last().map_or("", |past| &past.started.system)));
    for (target, ledger) in ledgers {
        text.push_str(&pairs::line(target, ledger));
        text.extend(arguments.sites.then(|| pairs::table(ledger)));
    }
    if arguments.sites && ledgers.is_empty() {
        text.push_str(
            "there are no injection points: only a campaign on servers finds them, and a shared store does not have them\n",
        );
    }
    for program in programs {
        text.push_str(&functions::line(program));
        text.extend(arguments.functions.then(|| functions::table(program) + &functions::unreached(program)));
    }
    if arguments.functions && programs.is_empty() {
        text.push_str("there are no functions: only a campaign on compiled servers lists them, and a shared store does not have them\n");
    }
    if arguments.detailed {
        campaigns(data, &mut text);
    }
    if arguments.coverage {
        coverage(data, &mut text);
    }
    if arguments.invariants {
        invariants(data, &mut text);
    }
    let properties = notes::properties(&data.properties());
    let shown = if arguments.detailed { usize::MAX } else { PROPERTY_LINES_MAX };
    text.extend(properties.split_inclusive('\n').take(shown));
    if let Some(more @ 1..) = properties.lines().count().checked_sub(shown) {
        let _ = writeln!(text, "and {more} more; --detailed lists them");
    }
    text
}

fn campaigns(data: &Directory, text: &mut String) {
    let headers = ["campaign", "began (UTC)", "system", "bugs", "target", "time", "runs", "runs/s", "states", "corpus"];
    let mut table = Table::new(headers).spare(&["corpus", "runs/s", "system", "bugs", "began (UTC)", "time"]);
    for past in &data.campaigns {
        for progress in past.latest() {
            let time = Duration::from_millis(progress.milliseconds);
            table.add_row(vec![
                past.called(),
                date(past.at),
                printable(&past.started.system),
                if past.started.bugs.is_empty() { "-".to_string() } else { printable(&past.started.bugs.join(", ")) },
                printable(&progress.target),
                span(time),
                grouped(progress.runs),
                shown_rate(progress.runs, time),
                grouped(progress.reached.states as u64),
                grouped(progress.corpus as u64),
            ]);
        }
    }
    let _ = writeln!(text, "{table}");
}

/// Escapes text from a file for a terminal.
fn printable(text: &str) -> String {
    text.escape_debug().to_string()
}

fn coverage(data: &Directory, text: &mut String) {
    for past in &data.campaigns {
        for (target, series) in &past.progress {
            let Some((_, Progress { reached, runs, .. })) = series.last() else { continue };
            let states: Vec<usize> = series.iter().map(|(_, progress)| progress.reached.states).collect();
            let _ = writeln!(
                text,
                "{} of campaign {}, {}: {}",
                printable(target),
                past.called(),
                date(past.at),
                curve(&states)
            );
            let _ = writeln!(
                text,
                "    {} states in {} runs; at least {} states can be reached (Chao1 estimate); about {} were counted as another state",
                grouped(reached.states as u64),
                grouped(*runs),
                grouped(reached.estimated() as u64),
                grouped(reached.collisions())
            );
            if let Some(runs) = reached.runs_to_a_new_one(*runs) {
                let _ =
                    writeln!(text, "    runs until the next new state: about {} (Good-Turing estimate)", grouped(runs));
            }
            // Servers cannot report most kinds of states.
            let has_servers = past.started.system == engine::base::system_file::SYSTEM;
            // The campaign may be that of a build with edges.
            let has_edges = !REGIONS.contains(&EDGES) && reached.of_region(&EDGES) > 0;
            for region in REGIONS.iter().chain(has_edges.then_some(&EDGES)) {
                let reached = reached.of_region(region);
                if reached == 0 && has_servers {
                    continue;
                }
                let percent = reached as f64 * 100.0 / f64::from(region.size);
                let _ = writeln!(text, "    {:<20} {reached:>6} of {:>6} {percent:>5.1} %", region.name, region.size);
            }
            waypoints(series, has_servers, text);
        }
    }
}

/// How far the runs went by each waypoint, and since when none went further.
fn waypoints(series: &[(u64, Progress)], has_servers: bool, text: &mut String) {
    let Some((_, last)) = series.last() else { return };
    if !last.reached.waypoints.is_empty() {
        text.push_str("    the highest value of each waypoint:\n");
    }
    for (name, meaning) in WAYPOINTS.iter().filter(|(name, _)| last.reached.waypoints.contains_key(*name)) {
        let value = |progress: &Progress| progress.reached.waypoints.get(*name).copied().unwrap_or(0);
        if value(last) == 0 && has_servers {
            continue;
        }
        let first = series.iter().find(|(_, progress)| value(progress) == value(last));
        let since = first.map_or(0, |(_, progress)| progress.runs);
        let stuck = if since * 2 < last.runs {
            format!("; no higher value in the last {} runs", grouped(last.runs - since))
        } else {
            String::new()
        };
        let _ = writeln!(text, "    {name:<20} {:>6}  {meaning}{stuck}", grouped(value(last)));
    }
}

/// Draws the growth of a number in one line.
fn curve(values: &[usize]) -> String {
    const STEPS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
    const WIDTH: usize = 40;
    let highest = values.iter().copied().max().unwrap_or(0).max(1);
    let width = values.len().min(WIDTH);
    (1..=width)
        .map(|column| {
            let value = values[column * values.len() / width - 1];
            STEPS[(value * (STEPS.len() - 1)).div_ceil(highest).min(STEPS.len() - 1)]
        })
        .collect()
}

fn invariants(data: &Directory, text: &mut String) {
    let mut table = Table::new(["invariant", "checked", "failures"]);
    let checks = data.checks();
    for name in NAMES {
        let (checked, failures) = (checks.get(*name).copied().unwrap_or(0), data.failures_of(name).count() as u64);
        table.add_row(vec![(*name).to_string(), grouped(checked), grouped(failures)]);
    }
    let _ = writeln!(text, "{table}");
}

fn findings(data: &Directory, has_all: bool) -> String {
    let (causes, shown) = (data.causes(), if has_all { usize::MAX } else { CAUSES_MAX });
    let more = if data.more { " (and more files that were not looked at)" } else { "" };
    let failures = count(data.failures.len(), "failure", "failures");
    let mut text = format!("{failures} of {}{more}\n", count(causes.len(), "signature", "signatures"));
    for cause in causes.iter().take(shown) {
        let failures = cause.failures.iter().map(|number| &data.failures[*number]);
        let Some(smallest) = failures.min_by_key(|failure| failure.smallest().case.actions.len()) else { continue };
        let (Failure { case, expected, .. }, files) =
            (smallest.smallest(), count(cause.failures.len(), "file", "files"));
        let found = format!("in {files}; the smallest has {}", count(case.actions.len(), "action", "actions"));
        let paragraph = match &cause.identity {
            Some(cause) => finding::text(cause, expected.as_ref(), wording(&case.system), &found),
            None => format!("{}\n{}", styled(BAD, cause.words()), labelled("found", found)),
        };
        text.extend([paragraph, labelled("file", printable(smallest.smallest_file()))]);
    }
    if let Some(more @ 1..) = causes.len().checked_sub(shown) {
        let _ = writeln!(text, "and {}; --detailed lists them", count(more, "more signature", "more signatures"));
    }
    for (file, why) in unreadable(data) {
        let _ = writeln!(text, "{} {}: {}", styled(DOUBTFUL, "unreadable"), printable(file), printable(why));
    }
    text + "\n"
}

/// The files that cannot be read, or only in part, and why.
fn unreadable(data: &Directory) -> impl Iterator<Item = (&str, &str)> {
    let log = data.damage.as_deref().map(|why| (campaign_log::NAME, why));
    data.unreadable.iter().map(|(file, why)| (file.as_str(), why.as_str())).chain(log)
}

fn compact(data: &Directory) -> String {
    let line = |progress: &Progress| {
        let time = Duration::from_millis(progress.milliseconds);
        let (target, Progress { runs, violated, .. }) = (printable(&progress.target), progress);
        let (seconds, rate, states) = (time.as_secs_f64(), rate(*runs, time), progress.reached.states);
        format!("{target} {runs} {seconds:.2}s {rate}/s {states} states {violated} violated\n")
    };
    data.latest().map(line).collect()
}

fn as_json(data: &Directory, ledgers: &[(String, Ledger)], copy: Option<&Path>) -> serde_json::Value {
    let campaigns = data.campaigns.iter().map(|past| {
        let targets = past.progress.values().filter_map(|series| {
            let (_, latest) = series.last()?;
            let over_time: Vec<_> = series.iter().map(|(at, it)| json!([at, it.runs, it.reached.states])).collect();
            let (estimated, collisions) = (latest.reached.estimated(), latest.reached.collisions());
            let next = latest.reached.runs_to_a_new_one(latest.runs);
            Some(json!({
                "latest": latest, "states_estimated": estimated, "collisions_estimated": collisions,
                "runs_to_a_new_state_estimated": next, "over_time": over_time,
            }))
        });
        json!({
            "name": past.name, "at": past.at, "last": past.last, "ended": past.ended, "started": past.started,
            "targets": targets.collect::<Vec<_>>(), "found": past.found, "died": past.deaths(),
        })
    });
    let causes = data.causes().into_iter().map(|cause| {
        let files: Vec<_> = cause.failures.iter().map(|number| &data.failures[*number].file).collect();
        let identity = cause.identity.as_ref();
        json!({
            "id": identity.map(Cause::id), "invariant": cause.invariant, "rule": identity.map(|cause| &cause.rule),
            "step": identity.map(|cause| &cause.step), "shape": cause.shape, "files": files,
        })
    });
    let checks = data.checks();
    let invariants = NAMES.iter().map(|name| {
        let checked = checks.get(*name).copied().unwrap_or(0);
        json!({ "name": name, "checks": checked, "failures": data.failures_of(name).count() })
    });
    let Sums { runs, violated, elapsed } = Sums::of(data.latest());
    let mut value = json!({
        "version": terminal::JSON_VERSION, "command": "stats", "runs": runs, "violated": violated,
        "seconds": elapsed.as_secs_f64(), "campaigns": campaigns.collect::<Vec<_>>(),
        "causes": causes.collect::<Vec<_>>(), "invariants": invariants.collect::<Vec<_>>(),
        "properties": data.properties(),
        "unreadable": unreadable(data).map(|(file, why)| json!({ "file": file, "why": why })).collect::<Vec<_>>(),
    });
    value["pairs"] = ledgers.iter().map(|(target, ledger)| pairs::json(target, ledger)).collect();
    if let Some(copy) = copy {
        value["fleet"] = json!({ "directory": copy.to_string_lossy(), "running": data.active(now()) });
    }
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_curve_rises_to_the_top() {
        assert_eq!(curve(&[0, 1, 4, 8]), "▁▂▅█");
        assert_eq!(curve(&[]), "");
        assert_eq!(curve(&[0, 0]), "▁▁");
        assert_eq!(curve(&vec![7; 1_000]).chars().count(), 40);
    }
}
