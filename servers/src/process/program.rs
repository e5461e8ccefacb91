//! The check that a program can start, so that a mistake in the set-up does not look like a crash of the server.

use std::ffi::OsStr;
use std::fs::File;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::Format;

/// The dynamic linkers that can list the libraries of a program without running it.
const LINKERS: [&str; 2] = ["ld-linux-x86-64.so.2", "ld-musl-x86_64.so.1"];

/// A program that was checked.
#[derive(Clone, Debug)]
pub struct Program {
    pub(crate) path: PathBuf,
}

impl Program {
    /// Checks the program or script at this absolute path, without running it.
    ///
    /// # Errors
    /// One line that says why it cannot be run.
    pub fn check(path: &Path, environment: &[(String, String)]) -> Result<Program, String> {
        check(path, environment, Format::SCRIPTS_MAX).map(|()| Program { path: path.into() })
    }
}

fn check(path: &Path, environment: &[(String, String)], scripts_left: u32) -> Result<(), String> {
    let wrong = |why: &str| format!("{} {why}", path.display());
    let metadata = path.metadata().ok().filter(std::fs::Metadata::is_file).ok_or_else(|| wrong("is no file"))?;
    let unreadable = |error| wrong(&format!("cannot be read: {error}"));
    let linker = match Format::of(File::open(path).map_err(unreadable)?).map_err(wrong)? {
        _ if metadata.mode() & 0o111 == 0 => return Err(wrong("is not executable; use `chmod +x`")),
        Format::Script(..) if scripts_left == 0 => return Err(wrong("is the last of too many nested scripts")),
        Format::Script(interpreter, _) => {
            let checked = check(Path::new(OsStr::from_bytes(&interpreter)), environment, scripts_left - 1);
            return checked.map_err(|why| wrong(&format!("is a script, and its interpreter {why}")));
        }
        Format::Elf(elf) => elf.interpreter,
    };
    let Some(linker) = linker.as_deref().map(OsStr::from_bytes).map(Path::new) else { return Ok(()) };
    if !linker.is_file() {
        return Err(wrong(&format!("needs the dynamic linker {}, which is not installed", linker.display())));
    } else if !LINKERS.iter().any(|name| linker.ends_with(name)) {
        return Ok(());
    }
    // Libraries may be named relative to the file that a link points to.
    let mut list = Command::new(linker);
    list.arg("--list").arg(path.canonicalize().map_err(unreadable)?).env_clear();
    // The linker runs outside of the simulation, where `LD_DEBUG_OUTPUT` would write real files and `LD_AUDIT` run code.
    list.envs(environment.iter().filter(|(name, _)| name == "LD_LIBRARY_PATH").cloned());
    let output = super::untrapped(|| list.output());
    let output = output.map_err(|error| wrong(&format!("has a dynamic linker that does not start: {error}")))?;
    let said = String::from_utf8_lossy(&output.stderr);
    let why = said.lines().next().unwrap_or("its dynamic linker fails");
    if output.status.success() { Ok(()) } else { Err(wrong(&format!("cannot be loaded: {why}"))) }
}
