//! `vopr bugs`: lists the planted bugs.

use std::fmt::Write;

use clap::Args;

use crate::arguments::{Common, Format};
use engine::base::error::Error;
use engine::base::table::Table;
use engine::base::terminal;
use engine::base::text::program;
use engine::systems::{SystemEntry, default_system, system_option};

/// The arguments of `vopr bugs`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The system whose planted bugs are listed
    #[arg(long, value_name = "NAME", default_value = default_system().name)]
    system: String,
    /// Print the origin of each bug and how to find it
    #[arg(long)]
    describe: bool,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let system = SystemEntry::find(&arguments.system)?;
    match common.format {
        Format::Json => {
            let bugs: Vec<_> = system
                .bugs
                .iter()
                .map(|bug| {
                    serde_json::json!({
                        "name": bug.name, "breaks": bug.breaks, "caught_by": bug.caught_by,
                        "origin": bug.origin, "target": bug.target, "scenarios": bug.scenarios,
                    })
                })
                .collect();
            terminal::print_json(&serde_json::json!({
                "version": terminal::JSON_VERSION, "command": "bugs", "system": system.name, "bugs": bugs,
            }))?;
        }
        Format::Compact => {
            let lines =
                system.bugs.iter().map(|bug| format!("{} {} {}\n", bug.name, bug.target, bug.caught_by.join(",")));
            terminal::print(&lines.collect::<String>())?;
        }
        Format::Human if arguments.describe => {
            let mut text = String::new();
            let option = system_option(system.name);
            for bug in system.bugs {
                let _ = writeln!(text, "{}\n    breaks: {}", bug.name, bug.breaks);
                let _ = writeln!(text, "    origin: {}", bug.origin);
                let _ = writeln!(text, "    caught by: {}", system.wording().text(&bug.caught_by.join(", ")));
                if !bug.scenarios.is_empty() {
                    let _ = writeln!(text, "    scenarios that must catch it: {}", bug.scenarios.join(", "));
                }
                let _ =
                    writeln!(text, "    {} fuzz {} --bug {}{option} --stop-on-first", program(), bug.target, bug.name);
            }
            terminal::print(&text)?;
        }
        Format::Human => {
            let mut table =
                Table::new(["bug", "breaks", "caught by", "fuzz target"]).spare(&["fuzz target", "caught by"]);
            for bug in system.bugs {
                let caught_by = system.wording().name(bug.caught_by.first().unwrap_or(&"-"));
                table.add_row([bug.name, bug.breaks, &caught_by, bug.target]);
            }
            terminal::print(&format!("{table}\n"))?;
        }
    }
    Ok(engine::base::exit::CLEAN)
}
