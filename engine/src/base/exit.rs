//! The exit codes. Scripts and CI depend on them, so they do not change.

/// Every run passed.
pub const CLEAN: u8 = 0;
/// A violation was found, or the runs were vacuous.
pub const VIOLATION: u8 = 1;
/// Wrong arguments, an unknown name, or an invalid file.
pub const USAGE: u8 = 2;
/// A file could not be read or written.
pub const IO: u8 = 3;
/// A failure file shows no violation, but the simulator has changed since it was written, so its bug may still be there.
pub const CHANGED: u8 = 4;
/// A replay was cut off, so it does not show whether a bug is there.
pub const CUT_OFF: u8 = 5;
/// A comparison of two builds met a failure that may be a regression as well as an older bug.
pub const UNDECIDED: u8 = 6;
/// A bug of vopr itself. This is the exit code of every Rust program that panics.
pub const INTERNAL: u8 = 101;
