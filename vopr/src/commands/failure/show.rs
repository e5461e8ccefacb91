//! `vopr show`: prints the content of a failure file. The case is run only if the requested output needs it.

use std::fmt::Write;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

use clap::Args;
use serde_json::json;
use sim::{Action, ActionKind, RunOptions};

use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, Format};
use crate::commands::failure::{guard, read_kmb};
use crate::reports::finding;
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::{exit, format, printed, system_file};
use engine::execute::result::RunResult;
use engine::stored::description;
use engine::stored::description::actions_on;
use engine::stored::kmb::cluster_id::RustTest;
use engine::stored::kmb::{Failure, Origin};
use engine::systems::{Engine, SystemEntry};

/// The arguments of `vopr show`.
#[derive(Args)]
#[allow(clippy::struct_excessive_bools)] // Flags are what a command line has.
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// Replay the test case, and print every observation
    #[arg(long)]
    events: bool,
    /// Replay the test case, and count the protocol states that it reaches, by region of the coverage map
    #[arg(long)]
    coverage: bool,
    /// Replay the test case, and count how often each invariant is checked
    #[arg(long)]
    invariants: bool,
    /// Print the whole configuration, the coverage goals and the raw input. Replay the test case, and print the outcome of each action
    #[arg(long)]
    detailed: bool,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let needed = arguments.events || arguments.coverage || arguments.invariants;
    if common.here.is_none() && !needed && !arguments.detailed {
        let kmb = read_kmb(&arguments.file)?;
        if matches!(common.format, Format::Human)
            && lacks_its_verdict(&kmb)
            && let guard::Ending::Exited(code, output) =
                guard::start(&kmb, guard::Handed::default(), arguments.limits.of_a_run(), &AtomicBool::new(false))?
        {
            return guard::print_output(code, &output);
        }
        return run_here(common, arguments, &kmb, kmb.clock(), false);
    }
    let runs = |kmb: &Failure| needed || arguments.detailed && Engine::for_case(&kmb.case).is_ok();
    guard::run_if(common, &arguments.limits, &arguments.file, runs, |kmb, clock| {
        run_here(common, arguments, kmb, clock, needed)
    })
}

/// A file records no verdict but a violation, so only a run tells the others apart. Earlier releases even wrote the same
/// file for a vacuous run as for one that never ended.
fn lacks_its_verdict(kmb: &Failure) -> bool {
    let is_old = matches!((&kmb.origin, kmb.digest, kmb.revision), (Origin::Run { .. }, None, None));
    (is_old || kmb.expected.is_none() && kmb.digest.is_some()) && Engine::for_case(&kmb.case).is_ok()
}

fn run_here(common: &Common, arguments: &Arguments, kmb: &Failure, stored: Clock, needed: bool) -> Result<u8, Error> {
    let (mut is_vacuous, mut has_held) = (false, false);
    let engine = match Engine::for_case(&kmb.case) {
        Ok(mut engine) if needed || arguments.detailed || common.here.is_some() => {
            let case = guard::restored(kmb)?.case;
            let outcome = if arguments.events {
                printed::recorded(|| engine.run(&case, RunOptions::RECORDED))?
            } else {
                engine.run(&case, RunOptions::PLAIN)
            };
            is_vacuous = matches!(outcome.verdict, sim::Verdict::Vacuous(_));
            has_held = RunResult::of_last_run(&engine, &outcome) == RunResult::Held;
            Some(engine)
        }
        // A file about a system that is not built in can be shown nevertheless.
        Err(error) if needed => return Err(error),
        _ => None,
    };
    let engine = engine.as_ref();
    let clock = engine.map_or(stored, Clock::of_run);
    match common.format {
        Format::Json => terminal::print_json(&as_json(arguments, kmb, clock, engine))?,
        Format::Compact => {
            let (invariant, rule) = kmb.expected.as_ref().map_or(("-", "-"), |it| (&it.invariant, &it.rule));
            let (invariant, rule) = (format::printable(invariant), format::printable(rule));
            terminal::print(&format!("{} {} {invariant} {rule}\n", kmb.name(), kmb.case.scenario))?;
        }
        Format::Human => {
            let mut text = human(kmb, clock, engine, (is_vacuous, has_held));
            if arguments.detailed {
                details(kmb, clock, &mut text);
            }
            if let Some(engine) = engine {
                observed(arguments, engine, &mut text);
            }
            terminal::print(&text)?;
        }
    }
    Ok(exit::CLEAN)
}

fn human(kmb: &Failure, clock: Clock, engine: Option<&Engine>, (is_vacuous, has_held): (bool, bool)) -> String {
    let case = &kmb.case;
    let cluster = &case.config.cluster;
    let mut text = String::new();
    let mut line = |name: &str, value: String| {
        let _ = writeln!(text, "{name:<10} {value}");
    };
    line("name", kmb.name());
    let rust_test = kmb.cluster.as_ref().and_then(|it| it.id.test.as_ref());
    if let Some(RustTest { program, name, hosts, .. }) = rust_test {
        let host = |(name, count): (&String, &u8)| if *count == 1 { name.clone() } else { format!("{name} ({count})") };
        line("test", format::printable(&format!("{name} in {program}")));
        line("hosts", format::printable(&hosts.iter().map(host).collect::<Vec<_>>().join(", ")));
    }
    line("scenario", case.scenario.clone());
    line("system", engine::systems::names::system_title(&case.system, &kmb.system_version));
    if !case.bugs.is_empty() {
        line("bugs", case.bugs.join(", "));
    }
    let ignored: Vec<String> = case.checks.entries.iter().map(ToString::to_string).collect();
    if !ignored.is_empty() {
        line("ignores", format::printable(&ignored.join(", ")));
    }
    let symptoms: Vec<_> = case.servers.symptoms.iter().map(|it| it.1).collect();
    if !symptoms.is_empty() {
        line("symptoms", symptoms.join(", "));
    }
    if let Some(steps) = case.steps.as_ref() {
        line("operations", steps.len().to_string());
    }
    let liars = if case.liars.is_empty() { "none".to_string() } else { format::replicas(case.liars) };
    let members = match cluster.size() {
        size if size == cluster.replicas => String::new(),
        size => format!(" ({size} of them members at first)"),
    };
    let wording = engine::systems::wording(&case.system);
    let replicas = wording.cluster(cluster.replicas);
    let liars = if case.system == system_file::SYSTEM { String::new() } else { format!(", Byzantine: {liars}") };
    let cluster = format!("{replicas}{members}{}{liars}", description::quorums(case));
    line("cluster", wording.text(&cluster));
    if rust_test.is_none() {
        line("workload", format::workload(&case.config.workload));
    }
    line("seed", case.seed.to_string());
    line("origin", description::origin(kmb));
    line("written by", format!("vopr {}", kmb.vopr_version));
    if let Some(digest) = kmb.digest {
        line("digest", format!("{digest:016x}"));
    }
    line("actions", case.actions.len().to_string());
    for (number, action) in (1..).zip(actions_on(clock, case, engine)) {
        let _ = writeln!(text, "    {number:>3}. {action}");
    }
    // Files of earlier releases have these in the place of named actions.
    let is_old = |action: &Action| {
        matches!(action.what, ActionKind::Kill { .. } | ActionKind::Starve { .. } | ActionKind::Tune { .. })
    };
    if case.system == system_file::SYSTEM && case.actions.iter().any(is_old) && SystemEntry::find(&case.system).is_err()
    {
        text.push_str("    Some actions mean something else for servers. To see their meaning, name the cluster file with --system.\n");
    }
    text.push_str(&description::withdrawn(case));
    match &kmb.expected {
        None if let Some(cut_off) = engine.and_then(Engine::cut_off) => {
            let _ = writeln!(
                text,
                "violation  none: the run is not checked to its end: {}",
                format::printable(&cut_off.to_string())
            );
        }
        None if is_vacuous => text.push_str("violation  none: the run missed a coverage goal\n"),
        None if kmb.digest.is_some() && has_held => {
            text.push_str("violation  none: the run passes\n");
        }
        None if kmb.digest.is_some() => text.push_str("violation  none was recorded; `vopr repro` gives the verdict\n"),
        None => text.push_str(
            "violation  none: the test case was saved without a run, or the system under test or vopr died at it\n",
        ),
        Some(violation) => {
            let _ = write!(text, "violation  {}", finding::of_run(violation, kmb.step.as_deref(), wording, clock));
        }
    }
    text
}

/// The number of states reached in each region of the map.
fn regions(engine: &Engine) -> impl Iterator<Item = (&'static str, usize, u32)> {
    sim::observers::coverage::REGIONS.iter().map(|region| {
        let slots = region.start..region.start + region.size;
        let reached = engine.reached().iter().filter(|slot| slots.contains(slot)).count();
        (region.name, reached, region.size)
    })
}

fn details(kmb: &Failure, clock: Clock, text: &mut String) {
    let _ = writeln!(text, "goals      {:?}", kmb.case.marks);
    text.push_str("settings\n");
    for setting in kmb.case.config.settings() {
        let _ = writeln!(text, "    {:<28} {}", setting.name, clock.setting(&setting));
    }
    if let Origin::Fuzz { input, .. } = &kmb.origin {
        text.push_str("input\n");
        for record in input.chunks(sim::plan::RECORD_BYTES) {
            let bytes: Vec<_> = record.iter().map(|byte| format!("{byte:02x}")).collect();
            let _ = writeln!(text, "    {}", bytes.join(" "));
        }
    }
}

fn observed(arguments: &Arguments, engine: &Engine, text: &mut String) {
    if arguments.coverage {
        let _ = writeln!(text, "states     {} of {}", engine.reached().len(), sim::observers::coverage::MAP_SIZE);
        for (name, reached, size) in regions(engine) {
            let _ = writeln!(text, "    {reached:>6} of {size:>6}  {name}");
        }
    }
    if arguments.invariants {
        text.push_str("checks\n");
        for (name, count) in sim::invariants::NAMES.iter().zip(engine.checks()) {
            let _ = writeln!(text, "    {count:>10}  {name}");
        }
    }
    if arguments.events {
        text.push_str("events\n");
        text.extend(engine.story(|_| true).into_iter().map(|line| line + "\n"));
    }
}

/// The settings of the cluster by name.
fn cluster(case: &sim::Case) -> serde_json::Value {
    let settings = case.config.settings().into_iter();
    let cluster =
        settings.filter_map(|setting| Some((setting.name.strip_prefix("cluster.")?.to_string(), setting.value.into())));
    serde_json::Value::Object(cluster.collect())
}

fn as_json(arguments: &Arguments, kmb: &Failure, clock: Clock, engine: Option<&Engine>) -> serde_json::Value {
    let case = &kmb.case;
    let mut value = json!({
        "version": terminal::JSON_VERSION, "command": "show", "name": kmb.name(), "scenario": case.scenario,
        "system": case.system, "system_version": kmb.system_version, "vopr_version": kmb.vopr_version,
        "bugs": case.bugs, "seed": case.seed.to_string(), "liars": case.liars.iter().collect::<Vec<_>>(),
        "cluster": cluster(case), "origin": description::origin(kmb), "violation": kmb.expected,
        "cause": kmb.cause().map(|cause| cause.id()), "step": kmb.step,
        "actions": actions_on(clock, case, engine),
        "case": case,
    "digest": kmb.digest.map(|digest| format!("{digest:016x}")),
    });
    if arguments.detailed {
        value["config"] = json!(case.config);
        value["marks"] = json!(case.marks);
    }
    if let Some(engine) = engine {
        if arguments.coverage {
            value["states"] = json!(engine.reached().len());
            let regions = regions(engine).map(|(name, reached, _)| (name.to_string(), reached.into()));
            value["coverage"] = serde_json::Value::Object(regions.collect());
        }
        if arguments.invariants {
            let checks =
                sim::invariants::NAMES.iter().map(ToString::to_string).zip(engine.checks().into_iter().map(Into::into));
            value["checks"] = serde_json::Value::Object(checks.collect());
        }
        if arguments.events {
            value["events"] = json!(engine.story(|_| true));
        }
    }
    value
}
