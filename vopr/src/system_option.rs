//! `--system`, for every command. A cluster file stands for the system that it describes.

use std::ffi::OsStr;
use std::path::Path;

use clap::builder::OsStringValueParser;
use clap::{Arg, Command};

use engine::base::error::Error;
use engine::base::files::{self, Existing};
use engine::base::system_file;
use scenarios::call_trace;

/// Gives the option to the commands that do not declare it.
pub(crate) fn add(command: Command) -> Command {
    command.mut_subcommands(|command| {
        if command.get_arguments().any(|it| it.get_id() == "system") {
            return command;
        }
        let option = Arg::new("system").long("system").value_name("FILE").global(true);
        let option = match command.get_name() {
            "stats" | "dashboard" => {
                option.value_name("NAME").help("Show only this system: its name, or its cluster file")
            }
            "new" | "init" | "completions" | "man" | "check" | "bench" => option.hide(true),
            _ => option.help("For servers: their cluster file. VOPR_SYSTEM and vopr.toml set the default"),
        };
        command.arg(option)
    })
}

/// Lets the option take any path.
pub(crate) fn unparsed(option: Arg) -> Arg {
    if option.get_id() == "system" { option.value_parser(OsStringValueParser::new()) } else { option }
}

/// The name of the system that a value stands for. A file becomes the cluster of this process.
pub(crate) fn take(value: impl AsRef<OsStr>) -> String {
    if !system_file::is_one(&value) {
        return value.as_ref().to_string_lossy().into();
    }
    system_file::name(value.as_ref().into());
    system_file::SYSTEM.into()
}

/// Creates the file of `--trace-calls`, unless a parent process has.
pub(crate) fn trace_calls(file: &Path) -> Result<(), Error> {
    if system_file::named().is_none() {
        return Err(Error::usage("--trace-calls is for servers; name their cluster file with --system"));
    } else if call_trace::file().is_none() {
        let created = files::write(file, Existing::Output, b"").and_then(|()| std::path::absolute(file));
        let path = created.map_err(|error| Error::io("write", file, &error, "choose another file"))?;
        call_trace::OF_COMMAND_LINE.get_or_init(|| path);
    }
    Ok(())
}
