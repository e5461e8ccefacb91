//! The stalls that no list of known bugs can excuse.
//!
//! Almost any bug can stall a cluster, and the broken rule says only what the clients missed. So a stall counts as a known
//! bug only if the run has the wrong step of such a bug, which gives the stall its diagnosis.

use sim::invariants::{diagnosis, is_absence};

/// What to tell a user who has listed such a stall, or wants to.
pub const UNMARKED_STALL: &str = "a liveness failure counts as known only if it has a diagnosis; call `properties::suspect` at the \
                                  wrong step of its bug, or stop checking its rule with --ignore";

/// The rules of `liveness` and `availability` that name the step which a replica left out.
const NAME_THEIR_STEP: [&str; 6] = [
    "a backup forwards no request",
    "a backup takes entries and learns of no commit",
    "a member of a joint configuration does not stand for election",
    "a new primary waits for a request before it commits its log",
    "a primary does not end its joint configuration",
    "a transfer has no effect",
];

/// Whether a violation says that something failed to happen, and nothing about the reason.
pub fn is_unmarked_stall(invariant: &str, rule: &str) -> bool {
    is_absence(invariant) && diagnosis::split(rule).1.is_none() && !NAME_THEIR_STEP.contains(&rule)
}
