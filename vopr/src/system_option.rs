//! `--system cluster.toml`, for every command: it stands for the system that this file describes.

use std::ffi::OsString;

use engine::base::{project, system_file};

/// Records the file that the option or `VOPR_SYSTEM` names, if it names one. Returns the command line without that option.
pub(crate) fn take_file(mut line: Vec<OsString>) -> Vec<OsString> {
    let named = (1..line.len()).take_while(|place| line[*place] != "--").find_map(|place| {
        match line[place].to_str()?.strip_prefix("--system")? {
            "" => Some((place..place + 2, line.get(place + 1)?.clone())),
            value => Some((place..place + 1, value.strip_prefix('=')?.into())),
        }
    });
    let (words, name) = named.unwrap_or_else(|| (0..0, project::system_variable().unwrap_or_default().into()));
    if system_file::is_one(&name) {
        system_file::name(name.into());
        line.drain(words);
    }
    line
}
