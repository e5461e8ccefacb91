//! The file to which servers' system calls are written.

use std::path::PathBuf;
use std::sync::OnceLock;

/// Names the file for the child processes of vopr.
pub const VARIABLE: &str = "VOPR_INTERNAL_CALL_TRACE";
/// The file that the command line of this process names.
pub static OF_COMMAND_LINE: OnceLock<PathBuf> = OnceLock::new();

/// The file, if calls are traced.
pub fn file() -> Option<PathBuf> {
    OF_COMMAND_LINE.get().cloned().or_else(|| std::env::var_os(VARIABLE).map(PathBuf::from))
}
