//! `--system cluster.toml`, for every command: it stands for the system `servers` with this file.
//!
//! The processes that a command starts have to know the file, too. Setting a variable in a running program is unsafe, so the
//! program replaces itself by one that has it.

use std::ffi::{OsStr, OsString};
use std::path::Path;

use engine::base::error::Error;
use engine::base::project;

/// Returns only if the option and `VOPR_SYSTEM` name no such file, or with an error.
pub(crate) fn take_file(line: &[OsString]) -> Result<(), Error> {
    let is_file = |name: &OsStr| Path::new(name).extension().is_some_and(|extension| extension == "toml");
    let mut rest = line.to_vec();
    let named = (1..line.len()).take_while(|place| line[*place] != "--").find_map(|place| {
        match line[place].to_str()?.strip_prefix("--system")? {
            "" => Some((place..place + 2, line.get(place + 1)?.clone())),
            value => Some((place..place + 1, value.strip_prefix('=')?.into())),
        }
    });
    let (words, name) = named.unwrap_or_else(|| (0..0, project::system_variable().unwrap_or_default().into()));
    if !is_file(&name) {
        return Ok(());
    }
    rest.drain(words);
    Err(replace(&rest, &name))
}

#[cfg(unix)]
fn replace(line: &[OsString], file: &OsStr) -> Error {
    use std::os::unix::process::CommandExt;

    use engine::base::text::SERVERS_VARIABLE;
    use engine::systems::servers::NAME;

    let error = std::env::current_exe().map(|program| {
        let mut command = std::process::Command::new(program);
        command.arg0(&line[0]).args(&line[1..]).env("VOPR_SYSTEM", NAME).env(SERVERS_VARIABLE, file).exec()
    });
    Error::Io(format!("cannot start this program again: {}; try again", error.unwrap_or_else(|error| error)))
}

#[cfg(not(unix))]
fn replace(_: &[OsString], _: &OsStr) -> Error {
    Error::usage("servers can be run only on Linux for x86-64")
}
