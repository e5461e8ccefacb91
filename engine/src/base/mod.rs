//! Errors, exit codes, the debugger, files, a stopwatch, terminal output, what a system prints, and the text form of values.

pub(crate) mod binary;
pub(crate) mod checking;
pub mod clock;
pub mod debugger;
pub(crate) mod descendants;
pub mod error;
pub mod exit;
pub mod files;
pub mod format;
pub mod lock_file;
pub mod platform;
pub mod printed;
pub mod project;
pub(crate) mod row;
pub mod run_time;
pub mod stopwatch;
pub mod suite;
pub mod system_file;
pub mod table;
pub mod terminal;
pub mod text;
pub mod verdict;
pub mod version;
