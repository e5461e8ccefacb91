//! `--system cluster.toml`, for every command: it stands for the system that this file describes.

use std::ffi::OsString;
use std::path::Path;

use engine::base::error::Error;
use engine::base::{project, system_file};
use scenarios::__private::call_trace;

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

/// Creates the file of `--trace-calls`, unless a parent process has.
pub(crate) fn trace_calls(file: &Path) -> Result<(), Error> {
    if system_file::named().is_none() {
        return Err(Error::usage("--trace-calls is for servers; name their cluster file with --system"));
    } else if call_trace::file().is_none() {
        let created = std::fs::File::create(file).and_then(|_| std::path::absolute(file));
        let path = created.map_err(|error| Error::io("write", file, &error, "choose another file"))?;
        call_trace::OF_COMMAND_LINE.get_or_init(|| path);
    }
    Ok(())
}
