//! `--system cluster.toml`, for every command: it stands for the system `servers` with this file.

use std::ffi::{OsStr, OsString};
use std::path::Path;

use engine::base::{project, text};

/// Records the file that the option or `VOPR_SYSTEM` names, if it names one. Returns the command line without that option.
pub(crate) fn take_file(mut line: Vec<OsString>) -> Vec<OsString> {
    let is_file = |name: &OsStr| Path::new(name).extension().is_some_and(|extension| extension == "toml");
    let named = (1..line.len()).take_while(|place| line[*place] != "--").find_map(|place| {
        match line[place].to_str()?.strip_prefix("--system")? {
            "" => Some((place..place + 2, line.get(place + 1)?.clone())),
            value => Some((place..place + 1, value.strip_prefix('=')?.into())),
        }
    });
    let (words, name) = named.unwrap_or_else(|| (0..0, project::system_variable().unwrap_or_default().into()));
    if is_file(&name) {
        text::name_servers_file(name.into());
        line.drain(words);
    }
    line
}
