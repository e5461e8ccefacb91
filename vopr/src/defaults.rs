//! Gives the options of a command their defaults from `VOPR_SYSTEM` and from `vopr.toml`. Options are found by their ids, so
//! every command that has one is reached.

use std::ffi::OsStr;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::{Arg, Command};

use crate::line::Line;
use crate::suites::{Suites, build, share};
use crate::system_option;
use engine::base::error::Error;
use engine::base::project::{self, Project};
use engine::base::terminal::{DOUBTFUL, styled};
use engine::base::{system_file, terminal, text};
use engine::process::subprocess::Limits;
use engine::stored::kmb::Failure;
use engine::systems::{SystemEntry, default_system};

static NAMED: AtomicBool = AtomicBool::new(false);
/// The words for it, if another program has the code of the project.
static LACKS_CODE: OnceLock<String> = OnceLock::new();

/// Whether an option, the variable, `vopr.toml` or the program itself has named the system.
pub(crate) fn is_system_named() -> bool {
    NAMED.load(Ordering::Relaxed)
}

/// Fails if another program has the project's code for this system, or for its default one. A replay would pass whatever
/// that code does.
pub(crate) fn check_has_code_of(system: Option<&str>) -> Result<(), Error> {
    let Some(lacks) = LACKS_CODE.get() else { return Ok(()) };
    let suites = Suites::here()?;
    let names_systems = suites.has_tables || suites.project.system.is_some();
    if system.is_none_or(|system| names_systems && suites.of_system(system).is_some()) {
        return Err(Error::usage(format!("{lacks}; run that command instead")));
    }
    Ok(())
}

/// The command with the defaults for this command line. `chosen` is the system of the option or the variable. `is_own`:
/// this program contains the code of a project.
pub(crate) fn apply(
    command: Command,
    line: &Line,
    suites: &Suites,
    chosen: Option<&str>,
    is_own: bool,
) -> Result<Command, Error> {
    let project = &suites.project;
    let (has_system, has_file) = (line.needs_system, line.has("file") && !line.is(&["hunt"]));
    if is_own && (has_system || has_file) {
        engine::base::lock_file::check_one_copy_of_properties()?;
    }

    // Another vopr would test its own copy of a library, and pass whatever the project's code does.
    if let Some(own) = command_here(project).filter(|_| !is_own && (has_system || has_file)) {
        let (file, own) = (text::path(&project.file), text::printable(&own));
        let lacks = format!("this program does not contain the code of the project; {file} says that `{own}` does");
        if has_system && chosen.is_none() {
            return Err(Error::usage(format!(
                "{lacks}; run that command instead, or choose a built-in system with --system"
            )));
        }
        if line.is(&["repro"]) {
            LACKS_CODE.get_or_init(|| lacks);
        } else if !line.has("here") {
            terminal::tell(&format!("{} {lacks}", styled(DOUBTFUL, "warning:")));
        }
    }

    // A command that is not Cargo's may work only in the project's own folder.
    let works_here = |own: &String| own.starts_with("cargo ") || project.file == Path::new(project::FILE);
    if let Some(own) = command_here(project).filter(|own| is_own && works_here(own)) {
        text::name_command(&own);
    }

    let system = choose_system(line, suites, chosen, is_own)?;
    let leaked = |path: &Path| -> &'static OsStr { path.as_os_str().to_os_string().leak() };
    let (limits, are_own) = (Limits::usual(), Limits::usual() != Limits::OF_A_RUN);
    Ok(each_argument(command, &|argument| match (argument.get_id().as_str(), &project.data_dir) {
        ("system", _) => share::fixed(argument, system.clone()),
        ("time_limit", _) => argument.default_value(&*format!("{}s", limits.time_of_a_run().as_secs()).leak()),
        ("memory_limit", _) if are_own => argument.default_value(&*limits.megabytes.to_string().leak()),
        // The runs of a library would take hours there.
        ("iterations", _) if system == system_file::SYSTEM && line.is(&["run"]) && share::own().is_none() => {
            argument.default_value("10")
        }
        ("known", _) => argument.default_values(suites.known(&system).iter().map(|file| leaked(file))),
        (_, Some(folder)) if argument.get_env() == Some("VOPR_DATA_DIR".as_ref()) => {
            argument.default_value(leaked(folder))
        }
        _ if let Some(share) = share::own() => share.adjust(argument),
        _ => argument,
    }))
}

/// Decides which system this process is about, and builds it.
fn choose_system(line: &Line, suites: &Suites, chosen: Option<&str>, is_own: bool) -> Result<String, Error> {
    let project = &suites.project;
    let is_outranked = |system: &str| system_file::is_one(system) && system_file::named().is_some();
    let of_project = project.system.as_deref().map(|it| if is_outranked(it) { system_file::SYSTEM } else { it });
    let named = chosen.or(of_project).map(system_option::take);
    // What a command without the option would test. The dashboard starts campaigns on its own system.
    let default = project::system_variable().or(project.system.clone()).filter(|_| line.needs_system);
    if let Some(name) = default.or(named.clone().filter(|_| !line.needs_system)) {
        project::name_system(&name);
    }
    NAMED.store(is_own || named.is_some(), Ordering::Relaxed);
    if !is_system_named() && line.is(&["run", "fuzz", "regress", "tui"]) {
        refuse_beside_cluster()?;
    }
    let system = named.unwrap_or_else(|| default_system().name.into());
    if line.needs_system || is_system_named() {
        engine::base::system_file::name_tested(&system, chosen.is_some());
    }
    let has_code = is_own || project.command.is_none();
    if let Some(suite) = suites.of_system(&system).filter(|_| has_code && needs_build(line, &system)) {
        build::run(suite, &project.file)?;
        if let (true, [before], Some(cluster)) = (suites.has_tables, &line.values("before")[..], system_file::named()) {
            build::earlier(before.as_ref(), &cluster)?;
        }
    }
    // An error about a cluster names its file.
    if system != system_file::SYSTEM && (line.needs_system || line.has("system")) {
        let source = match chosen {
            _ if line.has("system") => String::new(),
            Some(_) => "VOPR_SYSTEM: ".into(),
            None if project.system.is_none() => String::new(),
            None if project.system_line == 0 => format!("{}: ", suites.all[0].place),
            None => format!("{}: line {}: ", text::path(&project.file), project.system_line),
        };
        if !(line.needs_system && source.is_empty()) {
            SystemEntry::find(&system).map_err(|error| Error::usage(format!("{source}{error}")))?;
        }
    }
    Ok(system)
}

/// Whether the command runs anything that the `build` of this system's suite may make.
fn needs_build(line: &Line, system: &str) -> bool {
    if line.has("here") || line.is(&["stats", "scenarios", "bugs", "check", "new", "init", "completions", "man"]) {
        return false;
    } else if !line.is(&["show", "explain", "timeline", "export", "report"]) {
        return true;
    }
    let replays = !line.is(&["show"]) || ["events", "coverage", "invariants", "detailed"].iter().any(|id| line.has(id));
    // Any other system is a part of this program. A pipe can be read only once, so it may have any system.
    let is_loaded = [system_file::SYSTEM, "c-library"].contains(&system);
    let file = line.values("file").first().and_then(|file| Path::new(file).canonicalize().ok());
    replays
        && is_loaded
        && file.and_then(|file| Failure::read_stored(&file).ok()).is_none_or(|it| it.case.system == system)
}

/// Earlier releases wrote no `vopr.toml` for a cluster. There, a pass of the reference protocol would deceive.
fn refuse_beside_cluster() -> Result<(), Error> {
    let here = std::env::current_dir().unwrap_or_default();
    let roots =
        here.ancestors().filter(|folder| *folder == here || folder.join(".github/workflows/vopr.yml").is_file());
    let mut files = roots.flat_map(|root| ["cluster.toml", "vopr/cluster.toml"].map(|file| root.join(file)));
    let Some(file) = files.find(|file| file.is_file()) else { return Ok(()) };
    Err(Error::usage(format!(
        "no system is named; name {} with --system or as `system` in vopr.toml, or the reference protocol with --system vsr",
        text::path(file.strip_prefix(&here).unwrap_or(&file))
    )))
}

/// The project's command, as it has to be typed in the current directory. A folder below the project may be another workspace
/// of Cargo, as that of the fuzz targets is.
fn command_here(project: &Project) -> Option<String> {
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

pub(crate) fn each_argument(command: Command, change: &dyn Fn(Arg) -> Arg) -> Command {
    command.mut_args(change).mut_subcommands(|subcommand| each_argument(subcommand, change))
}
