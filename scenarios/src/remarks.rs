//! Words by which the other crates recognize what a run of servers says about itself.

/// A `reachable` property whose message begins like this is a remark of vopr on a run, and no assertion of the system.
pub const REMARK: &str = "vopr: ";
/// In the remark on a server that had the right to end, the reason follows these words.
pub const EXCUSED_BY: &str = ", excused by ";

/// The remark on a run whose test had ended before the first fault.
pub const BEFORE_ANY_FAULT: &str = "the test passed before any fault";
/// The remark on a run whose test has passed a second time.
pub const RAN_AGAIN: &str = "the test ran again after the faults, and passed";
/// The rule that a node breaks if the command `healthy` does not succeed.
pub const UNHEALTHY: &str = "a node does not become healthy";

/// In the diagnosis of a server's ending, the name of a function follows these words.
pub const CRASH_IN: &str = "a crash in `";

/// A `reachable` property whose message begins like this says that a bug would have struck. No search is told of it.
pub const CANARY: &str = "canary ";
