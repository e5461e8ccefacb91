//! The files in which libFuzzer keeps the inputs that crash, hang or take too much memory.
//!
//! A target that dies can save nothing. But cargo-fuzz starts it once more to print each new artifact, also the result of
//! `tmin`, and that process writes the `.kmb` file.

use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};

/// Names the file into which `cargo fuzz` wants an input printed instead of run.
pub(super) const PRINT_VARIABLE: &str = "RUST_LIBFUZZER_DEBUG_PATH";
/// Precedes the id of a cause in the report of a crash.
pub(super) const TOKEN: &str = "DEDUP_TOKEN: ";

/// How a target ends at an input.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum End {
    Passes,
    /// At the cause with this id.
    Violates(String),
    Dies,
}

/// Runs the input in a file in another process of this target, under the limits of this one.
pub(super) fn end_at(file: &Path) -> std::io::Result<End> {
    let is_limit = |flag: &OsString| {
        ["-timeout=", "-rss_limit_mb=", "-malloc_limit_mb="].iter().any(|it| flag.to_string_lossy().starts_with(it))
    };
    let mut target = Command::new(std::env::current_exe()?);
    target.args(std::env::args_os().filter(is_limit)).arg(file).env_remove(PRINT_VARIABLE);
    let ended = target.stdout(Stdio::null()).output()?;
    Ok(match String::from_utf8_lossy(&ended.stderr).lines().rev().find_map(|line| line.strip_prefix(TOKEN)) {
        _ if ended.status.success() => End::Passes,
        Some(id) => End::Violates(id.into()),
        None => End::Dies,
    })
}

/// The same for the artifact that is to be printed. Any other input counts as a pass.
pub(super) fn end_at_printed() -> std::io::Result<End> {
    let file = std::env::args_os().next_back().unwrap_or_default();
    let name = Path::new(&file).file_name().unwrap_or_default().to_string_lossy();
    match name.split('-').next() {
        // This process is not told the limit that they have exceeded.
        Some("timeout" | "oom") => Ok(End::Dies),
        Some("crash" | "minimized") => end_at(file.as_ref()),
        _ => Ok(End::Passes),
    }
}
