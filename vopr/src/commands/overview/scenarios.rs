//! `vopr scenarios`: lists the scenarios.

use std::fmt::Write;

use clap::Args;
use scenarios::{Scenario, TARGETS};
use serde::Serialize;

use crate::arguments::{Common, Format};
use crate::suites::{Suites, own_scenarios};
use engine::base::error::Error;
use engine::base::table::Table;
use engine::base::{files, format, system_file, terminal};
use engine::search::targets;

/// The arguments of `vopr scenarios`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// Describe only this scenario
    name: Option<String>,
    /// List only scenarios whose name or description contains this text
    #[arg(long, value_name = "TEXT")]
    filter: Option<String>,
    /// List only the scenarios of this group; group 11 has further attacks, mostly on BFT consensus
    #[arg(long, value_name = "N")]
    phase: Option<u8>,
    /// Describe each scenario
    #[arg(long)]
    describe: bool,
    /// Write this scenario as a file, for `--scenario-file`
    #[arg(long, value_name = "NAME")]
    export: Option<String>,
}

#[derive(Serialize)]
struct ScenarioRow {
    name: &'static str,
    title: String,
    phase: u8,
    description: &'static str,
    faults: &'static str,
    invariants: Vec<&'static str>,
    marks: Vec<String>,
    targets: Vec<&'static str>,
}

impl ScenarioRow {
    fn of(scenario: &Scenario) -> Self {
        let has = |target: &&scenarios::FuzzTarget| scenario.kind.is_some_and(|kind| target.scenarios.contains(&kind));
        ScenarioRow {
            name: scenario.name,
            title: scenario.title(),
            phase: scenario.phase,
            description: scenario.description,
            faults: scenario.faults,
            invariants: scenario.invariants.to_vec(),
            marks: scenario.marks.iter().map(|mark| format!("{mark:?}")).collect(),
            targets: TARGETS.iter().filter(has).map(|target| target.name).collect(),
        }
    }
}

/// A scenario that the project adds to a suite.
#[derive(Serialize)]
struct OwnRow {
    name: String,
    suite: String,
    description: String,
}

fn own_rows() -> Result<Vec<OwnRow>, Error> {
    let mut rows = Vec::new();
    for suite in Suites::here()?.all {
        for name in own_scenarios(&suite) {
            // The file may be one that a build supplies, and only its suite can judge it.
            let keys = files::read_toml(&suite.files[name], "a scenario file").ok();
            let keys = keys.and_then(|text| text.parse::<toml::Table>().ok()).unwrap_or_default();
            let description = keys.get("description").and_then(|it| it.as_str()).unwrap_or_default().into();
            rows.push(OwnRow { name: name.clone(), suite: suite.name.clone(), description });
        }
    }
    Ok(rows)
}

fn own_table(rows: &[OwnRow]) -> String {
    let mut table = Table::new(["scenario of the project", "suite", "description"]);
    for row in rows {
        table.add_row([&row.name, &row.suite, &row.description].map(|cell| format::printable(cell)));
    }
    if rows.is_empty() { String::new() } else { format!("{table}\n") }
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    if let Some(name) = &arguments.export {
        terminal::print(&targets::scenario(name)?.to_toml())?;
        return Ok(engine::base::exit::CLEAN);
    }
    let filter = arguments.filter.as_ref().map(|filter| filter.to_lowercase());
    let is_wanted = |name: &str, phase: Option<u8>, description: &str| {
        arguments.name.as_ref().is_none_or(|wanted| wanted == name)
            && (arguments.phase.is_none() || arguments.phase == phase)
            && filter.as_ref().is_none_or(|filter| name.contains(filter) || description.to_lowercase().contains(filter))
    };
    let wanted = |scenario: &Scenario| is_wanted(scenario.name, Some(scenario.phase), scenario.description);
    let mut own = own_rows()?;
    own.retain(|row| is_wanted(&row.name, None, &row.description));
    if let Some(name) = arguments.name.as_ref().filter(|_| own.is_empty()) {
        targets::scenario(name)?;
    }
    // Programs count on the plain list.
    let attacks = Scenario::attacks().filter(|_| arguments.name.is_some() || arguments.phase.is_some());
    let neutral = Scenario::neutral().filter(|_| arguments.name.is_some());
    let entries: Vec<ScenarioRow> = Scenario::all()
        .chain(attacks)
        .chain(neutral)
        .filter(wanted)
        .map(|scenario| ScenarioRow::of(&scenario))
        .collect();
    match common.format {
        Format::Json => terminal::print_json(&serde_json::json!({
            "version": terminal::JSON_VERSION, "command": "scenarios", "scenarios": entries, "own": own,
        }))?,
        Format::Compact => {
            let lines = entries.iter().map(|entry| format!("{} {}\n", entry.name, entry.phase));
            terminal::print(&lines.collect::<String>())?;
        }
        Format::Human if arguments.describe || arguments.name.is_some() => terminal::print(&described(&entries))?,
        Format::Human if system_file::named().is_some() && filter.is_none() && arguments.phase.is_none() => {
            let others = format::command("scenarios --describe");
            terminal::print(&format!("{}{others} lists the scenarios for replicated logs.\n", neutral_table()))?;
        }
        Format::Human => {
            let mut table = Table::new(["scenario", "group", "faults"]);
            for entry in &entries {
                table.add_row([entry.name, &entry.phase.to_string(), entry.faults]);
            }
            terminal::print(&format!("{table}\n{}", targets()))?;
        }
    }
    if common.format == Format::Human {
        terminal::print(&own_table(&own))?;
    }
    if entries.is_empty() && own.is_empty() {
        return Err(Error::usage("no scenario matches; leave out --filter and --phase to see all"));
    }
    Ok(engine::base::exit::CLEAN)
}

fn described(entries: &[ScenarioRow]) -> String {
    let mut text = String::new();
    for entry in entries {
        let _ = writeln!(text, "{}: {} (group {})", entry.name, entry.title, entry.phase);
        let _ = writeln!(text, "    {}", entry.description);
        let _ = writeln!(text, "    faults: {}", entry.faults);
        if !entry.invariants.is_empty() {
            let _ = writeln!(text, "    invariants: {}", entry.invariants.join(", "));
        }
        if !entry.marks.is_empty() {
            let _ = writeln!(text, "    inconclusive without: {}", entry.marks.join(", "));
        }
        if !entry.targets.is_empty() {
            let _ = writeln!(text, "    fuzz targets: {}", entry.targets.join(", "));
        }
    }
    text
}

fn targets() -> String {
    let mut table = Table::new(["fuzz target", "looks for", "scenarios"]);
    for target in TARGETS {
        table.add_row([target.name, target.description, &target.scenarios.len().to_string()]);
    }
    format!("{table}\n{}", neutral_table())
}

fn neutral_table() -> String {
    let mut table = Table::new(["generic scenario", "faults"]);
    for scenario in Scenario::neutral() {
        table.add_row([scenario.name, scenario.faults]);
    }
    format!(
        "{table}\nThe generic scenarios are the default for servers. For another system, name one with --scenario.\n"
    )
}
