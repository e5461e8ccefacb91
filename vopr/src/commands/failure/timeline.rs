//! `vopr timeline`: draws a failure in the terminal or into a file.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use sim::base::time::MILLISECOND;
use sim::{RunOptions, Time};

use crate::arguments::limits::LimitArguments;
use crate::arguments::picture::{Medium, PictureArguments};
use crate::arguments::{Common, Format, write_output};
use crate::commands::failure::guard;
use engine::analysis::timeline::downsample::TOLD_APART;
use engine::analysis::timeline::text::Show;
use engine::analysis::timeline::{Drawings, Timeline};
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::{exit, format, printed, terminal};
use engine::stored::kmb::Failure;
use engine::systems::Engine;

/// The arguments of `vopr timeline`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// Show single messages (with --verbose also heartbeats, probes, requests and replies); pictures always contain
    /// them
    #[arg(long)]
    show_messages: bool,
    /// Show all messages; by default, a kind with too many messages shows only those nearest to the violation
    #[arg(long)]
    all_messages: bool,
    /// Only what happened from A to B of simulated time: 350 (milliseconds), 375.058ms, 1.2s
    #[arg(long, num_args = 2, value_names = ["A", "B"], value_parser = parse_moment)]
    time_range: Option<Vec<Time>>,
    /// Only these replicas, separated by commas
    #[arg(long, value_name = "LIST", value_delimiter = ',')]
    nodes: Vec<u8>,
    #[command(flatten)]
    picture: PictureArguments,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    // Errors in the arguments are reported before anything is run.
    let file = arguments.picture.file()?;
    guard::run(common, &arguments.limits, &arguments.file, |kmb| run_here(common, arguments, file, kmb))
}

fn run_here(common: &Common, arguments: &Arguments, file: Option<(&Path, Medium)>, kmb: &Failure) -> Result<u8, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let outcome = printed::recorded(|| engine.run(&kmb.case, RunOptions::RECORDED))?;
    let mut drawings = Drawings::of(kmb, &engine, &outcome);
    if kmb.expected.is_some() && !drawings.timeline.finding.as_ref().is_some_and(|finding| finding.guaranteed) {
        terminal::tell("the run breaks nothing that is still guaranteed; this is its timeline all the same");
    }
    let clock = Clock::of_run(&engine);
    select(&mut drawings, clock, arguments)?;
    // Heartbeats and probes would obscure the relevant messages. On a page the reader can switch them on.
    if !common.verbose && !matches!(file, Some((_, Medium::Page))) {
        drawings.timeline.keep_relevant();
    }
    if !common.verbose && !arguments.all_messages {
        drawings.timeline.thin(TOLD_APART);
    }
    let show = Show { messages: arguments.show_messages };
    if let Some((path, medium)) = file {
        let text = match medium {
            Medium::Text => arguments.picture.plain(|width| drawings.text(width, show)),
            Medium::Svg => drawings.svg(),
            Medium::Page => drawings.page(),
        };
        write_output(path, text.as_bytes())?;
    }
    match (common.format, file) {
        (Format::Json, file) => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "timeline",
            "file": file.map(|(path, _)| path.to_string_lossy()), "timeline": drawings.timeline,
            "history": drawings.history,
        }))?,
        (Format::Compact, _) => terminal::print(&compact(&drawings.timeline, clock))?,
        (Format::Human, Some((path, _))) => terminal::print(&format!("{}\n", format::path(path)))?,
        (Format::Human, None) => terminal::print(&drawings.text(arguments.picture.columns(), show))?,
    }
    Ok(exit::CLEAN)
}

fn select(Drawings { timeline, history, .. }: &mut Drawings, clock: Clock, arguments: &Arguments) -> Result<(), Error> {
    if !arguments.nodes.is_empty() {
        let replicas = timeline.lanes.len();
        if let Some(unknown) = arguments.nodes.iter().find(|node| usize::from(**node) >= replicas) {
            return Err(Error::usage(format!("--nodes: there is no replica {unknown}; the cluster has {replicas}")));
        }
        timeline.keep_replicas(&arguments.nodes);
        history.nodes.retain(|node| arguments.nodes.contains(&node.node));
    }
    if let Some(&[from, to]) = arguments.time_range.as_deref() {
        let speed = clock.of(1);
        let (from, to, end) = (from / speed, to.div_ceil(speed), timeline.to);
        if from >= to || from >= end {
            let last = clock.of(end) as f64 / MILLISECOND as f64;
            return Err(Error::usage(format!(
                "--time-range: A has to be before B and before {last} ms, the run's end"
            )));
        }
        timeline.keep_range(from, to);
        history.keep_range(from, to);
    }
    Ok(())
}

fn compact(timeline: &Timeline, clock: Clock) -> String {
    let finding = timeline.finding.as_ref().map_or("-".to_string(), |it| it.invariant.clone());
    let Timeline { name, scenario, lanes, messages, to, .. } = timeline;
    format!(
        "{name} {scenario} {finding} {} replicas {} messages {} ms\n",
        lanes.len(),
        messages.len(),
        clock.of(*to) / MILLISECOND
    )
}

/// Parses a point in simulated time, with decimals down to the nanosecond. Without a unit it is in milliseconds.
fn parse_moment(text: &str) -> Result<Time, String> {
    let error = || "a simulated time such as 350 (milliseconds), 375.058ms or 1.2s is needed".to_string();
    let units = [("ns", 0), ("us", 3), ("ms", 6), ("s", 9)];
    let unit = units.iter().find_map(|(unit, digits)| Some((text.strip_suffix(unit)?, *digits)));
    let (number, digits) = unit.unwrap_or((text, 6));
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    if whole.is_empty()
        || decimals.len() > digits
        || !(whole.to_string() + decimals).bytes().all(|it| it.is_ascii_digit())
    {
        return Err(error());
    }
    format!("{whole}{decimals:0<digits$}").parse().map_err(|_| error())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_exact() {
        assert_eq!(parse_moment("350"), Ok(350 * MILLISECOND));
        assert_eq!(parse_moment("375.058"), Ok(375_058_000));
        assert_eq!((parse_moment("0.000001"), parse_moment("7ns")), (Ok(1), Ok(7)));
        assert_eq!((parse_moment("1.2s"), parse_moment("0.5us")), (Ok(1_200 * MILLISECOND), Ok(500)));
        for wrong in [
            "",
            "-1",
            "1.0000001",
            "1e3",
            "99999999999999999999",
            "18446744073709551615",
            "x",
            "1.x",
            "1.5ns",
            "s",
            ".5",
        ] {
            assert!(parse_moment(wrong).is_err(), "{wrong}");
        }
    }
}
