//! The layout of `--help`: the commands, and the options of `run` and `fuzz`, under headings with the common ones first.

use std::fmt::Write;

use clap::{Arg, ArgAction, Command};

/// The headings of the commands. A command that is not listed here appears under [`OTHER_COMMANDS`].
const COMMANDS: &[(&str, &[&str])] = &[
    ("Find bugs", &["run", "fuzz", "regress", "check"]),
    ("Understand a failure", &["repro", "explain", "timeline", "minimize", "show", "bisect", "report"]),
    ("Test your own system", &["new", "init", "known", "scenarios"]),
    ("Follow campaigns", &["stats", "dashboard", "tui", "corpus"]),
];

/// Few users need these, so only the manual names them. They keep their own help, and their completions.
const UNLISTED: [&str; 6] = ["bench", "bugs", "export", "hunt", "man", "matrix"];

const OTHER_COMMANDS: &str = "Other commands";

/// The headings of the options of `run` and `fuzz`, which each have some of these options. The first group has no heading of
/// its own, and also gets the options that are not listed here.
const OPTIONS: &[(Option<&str>, &[&str])] = &[
    (None, &["system", "scenario", "time", "iterations", "runs", "seed", "jobs", "output-dir"]),
    (Some("What to test"), &["targets", "phase", "scenario-file", "faults", "bug", "check-determinism"]),
    (Some("Known bugs"), &["known", "ignore", "ignore-file", "only"]),
    (Some("The search"), &["stop-on-first", "stop-on", "toward", "corpus", "no-seeds"]),
    (Some("Results"), &["save-passed", "no-minimize", "coverage", "junit-output", "sarif-output", "summary-output"]),
    (Some("Many machines"), &["partition", "share"]),
    (Some("Limits"), &["time-limit", "memory-limit"]),
];

/// These come last in the help of any command.
const RARE_OPTIONS: [&str; 9] = [
    "strategy",
    "checkpoint-interval",
    "written-by",
    "no-check-invariants",
    "baselines",
    "nearest",
    "before-bug",
    "share-every",
    "campaign",
];

/// Adds the headings to the help of the program.
pub(crate) fn arrange(command: Command) -> Command {
    let template = template(&command);
    let is_search = |subcommand: &Command| ["run", "fuzz"].contains(&subcommand.get_name());
    let command = command.help_template(template).disable_help_flag(true);
    shorten(command.mut_subcommands(|it| if is_search(&it) { group_options(it) } else { it }))
}

/// Makes `--help` fit two screens. `help COMMAND` still explains each value, and so does the help of a project's kinds.
fn shorten(command: Command) -> Command {
    let action = if ["new", "init"].contains(&command.get_name()) { ArgAction::Help } else { ArgAction::HelpShort };
    let help = Arg::new("help").short('h').long("help").action(action).help("Print help; `help COMMAND` has more");
    let rare = command.get_arguments().filter(|it| it.get_long().is_some_and(|name| RARE_OPTIONS.contains(&name)));
    let rare: Vec<_> = rare.map(|it| it.get_id().clone()).collect();
    let command = command.arg(help.help_heading(None)).mut_subcommands(shorten);
    rare.into_iter().fold(command, |command, id| command.mut_arg(id, |option| option.help_heading("Rare options")))
}

/// clap has no headings for commands, so the template contains their finished list.
fn template(command: &Command) -> String {
    let (header, literal) = (command.get_styles().get_header(), command.get_styles().get_literal());
    let visible: Vec<_> = command.get_subcommands().filter(|it| !it.is_hide_set()).collect();
    let width = visible.iter().map(|it| it.get_name().len()).max().unwrap_or(0);
    let is_listed = |name: &&str| UNLISTED.contains(name) || COMMANDS.iter().any(|(_, names)| names.contains(name));
    let others: Vec<_> = visible.iter().map(|it| it.get_name()).filter(|name| !is_listed(name)).collect();
    let mut text = String::from("{about-with-newline}\n{usage-heading} {usage}\n");
    for (heading, names) in COMMANDS.iter().copied().chain([(OTHER_COMMANDS, &others[..])]) {
        let _ = writeln!(text, "\n{header}{heading}:{header:#}");
        // A build may lack a command that needs a Cargo feature.
        for subcommand in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let about = subcommand.get_about().map_or_default(ToString::to_string);
            let _ = writeln!(text, "  {literal}{:width$}{literal:#}  {about}", subcommand.get_name());
        }
    }
    let _ = write!(text, "\n{header}Options:{header:#}\n{{options}}{{after-help}}");
    text
}

fn group_options(mut command: Command) -> Command {
    let options = OPTIONS.iter().flat_map(|(heading, names)| names.iter().map(move |name| (*heading, *name)));
    for (place, (heading, name)) in options.enumerate() {
        let id = command.get_arguments().find(|it| it.get_long() == Some(name)).map(|it| it.get_id().clone());
        if let Some(id) = id {
            // `mut_arg` moves the option to the end, and clap orders the headings by their first options.
            command = command.mut_arg(id, |option| option.help_heading(heading).display_order(place));
        }
    }
    command
}
