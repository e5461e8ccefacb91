//! Gives the options of a command their defaults from `VOPR_SYSTEM` and from `vopr.toml`. Options are found by their ids, so
//! every command that has one is reached.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::parser::ValueSource;
use clap::{Arg, Command};

use crate::subject::{Checkout, shares_list};
use engine::base::error::Error;
use engine::base::project::{self, Project};
use engine::base::terminal::{DOUBTFUL, styled};
use engine::base::{system_file, terminal, text};
use engine::process::subprocess::Limits;
use engine::systems::{SystemEntry, default_system};

/// Commands that have to work beside a `vopr.toml` with a mistake. Workers are told everything by their parents.
const WITHOUT: [&str; 5] = ["new", "init", "completions", "man", "worker-"];

static NAMED: AtomicBool = AtomicBool::new(false);

/// Whether an option, the variable, `vopr.toml` or the program itself has named the system.
pub(crate) fn is_system_named() -> bool {
    NAMED.load(Ordering::Relaxed)
}

/// The command with the defaults for this command line. `is_own`: this program contains the code of a project.
pub(crate) fn apply(command: Command, line: &[OsString], is_own: bool) -> Result<Command, Error> {
    // Mistakes in the line are reported when it is read again.
    let Ok(all) = command.clone().ignore_errors(true).try_get_matches_from(line) else { return Ok(command) };
    let (mut matches, mut chosen) = (&all, &command);
    while let Some((name, inner)) = matches.subcommand() {
        let Some(subcommand) = chosen.find_subcommand(name) else { return Ok(command) };
        (matches, chosen) = (inner, subcommand);
    }
    if all.subcommand_name().is_none_or(|name| WITHOUT.iter().any(|without| name.starts_with(without))) {
        return Ok(command);
    }
    let has = |id: &str| chosen.get_arguments().any(|argument| argument.get_id() == id);
    let (has_system, has_file) = (has("system"), has("file") && chosen.get_name() != "hunt");
    let option = (has_system && matches.value_source("system") == Some(ValueSource::CommandLine))
        .then(|| matches.get_one::<String>("system").cloned())
        .flatten();
    let (project, variable) = (Project::find()?.unwrap_or_default(), project::system_variable());

    if is_own && (has_system || has_file) {
        engine::__private::check_one_copy_of_properties()?;
    }

    // Another vopr would test its own copy of a library, and pass whatever the project's code does.
    if let Some(own) = command_here(&project).filter(|_| !is_own && (has_system || has_file)) {
        let (file, own) = (text::path(&project.file), text::printable(&own));
        let lacks = format!("this program does not contain the code of the project; {file} says that `{own}` does");
        if has_system && option.is_none() && variable.is_none() {
            return Err(Error::usage(format!(
                "{lacks}; run that command instead, or choose a built-in system with --system"
            )));
        }
        if !all.contains_id("here") {
            terminal::tell(&format!("{} {lacks}", styled(DOUBTFUL, "warning:")));
        }
    }

    // A command that is not Cargo's may work only in the project's own folder.
    let works_here = |own: &String| own.starts_with("cargo ") || project.file == Path::new(project::FILE);
    if let Some(own) = command_here(&project).filter(|own| is_own && works_here(own)) {
        text::name_command(&own);
    }

    let default = variable.as_ref().or(project.system.as_ref());
    if let Some(name) = default {
        project::name_system(name);
        if has_system && option.is_none() {
            let in_file = format!("{}: line {}", text::path(&project.file), project.system_line);
            let source = if variable.is_some() { "VOPR_SYSTEM" } else { &in_file };
            // An error about a cluster names its file.
            let located =
                |error| if system_file::named().is_some() { error } else { Error::usage(format!("{source}: {error}")) };
            SystemEntry::find(name).map_err(located)?;
        }
    }
    let named = option.as_deref().or(default.map(String::as_str));
    NAMED.store(is_own || named.is_some(), Ordering::Relaxed);
    // The known causes of one system would hide the bugs of another.
    let built_in = default_system().name;
    let is_its_system = shares_list(project.system.as_deref().unwrap_or(built_in), named.unwrap_or(built_in));
    let of_checkout = Checkout::of(&project).zip(named).and_then(|(checkout, system)| checkout.known(system));
    let leaked = |path: &Path| -> &'static OsStr { path.as_os_str().to_os_string().leak() };
    let (limits, are_own) = (Limits::usual(), Limits::usual() != Limits::OF_A_RUN);
    Ok(each_argument(command, &|argument| match (argument.get_id().as_str(), &project.data_dir) {
        ("system", _) if let Some(name) = project::named_system() => argument.default_value(name),
        ("time_limit", _) => argument.default_value(&*format!("{}s", limits.time_of_a_run().as_secs()).leak()),
        ("memory_limit", _) if are_own => argument.default_value(&*limits.megabytes.to_string().leak()),
        ("known", _) if is_its_system => argument.default_values(project.known.iter().map(|file| leaked(file))),
        ("known", _) if let Some(file) = &of_checkout => argument.default_value(leaked(file)),
        (_, Some(folder)) if argument.get_env() == Some("VOPR_DATA_DIR".as_ref()) => {
            argument.default_value(leaked(folder))
        }
        _ => argument,
    }))
}

/// The project's command, as it has to be typed in the current directory. A folder below the project may be another workspace
/// of Cargo, as that of the fuzz targets is.
pub(crate) fn command_here(project: &Project) -> Option<String> {
    const MANIFEST: &str = " --manifest-path ";
    let command = project.command.as_ref()?;
    let root = "../".repeat(project.file.components().count().saturating_sub(1));
    if root.is_empty() || !command.starts_with("cargo ") {
        return Some(command.clone());
    }
    Some(match command.replacen(" --manifest-path=", MANIFEST, 1).split_once(MANIFEST) {
        Some((_, path)) if Path::new(path).is_absolute() => command.clone(),
        Some((before, path)) => format!("{before}{MANIFEST}{root}{path}"),
        None => command.replacen(" run ", &format!(" run{MANIFEST}{root}Cargo.toml "), 1),
    })
}

fn each_argument(command: Command, change: &dyn Fn(Arg) -> Arg) -> Command {
    command.mut_args(change).mut_subcommands(|subcommand| each_argument(subcommand, change))
}
