//! For adapters of earlier releases, which have no profile: what `openraft` does not promise.

/// The invariants that `openraft` does not promise.
pub const EXEMPT: &[(&str, &str)] = &[
    (
        "message_deduplication",
        "the crate puts into its log what is proposed, as often as it is; that a request takes effect once is up to the state \
         machine",
    ),
    ("resource_limits", "the log grows until its user compacts it, which only some cases ask for"),
    (
        "recovered without the view that it acknowledged in",
        "a replica's last normal view is that of its last entry, and entries of earlier views are acknowledged, too",
    ),
    (
        "a vote does not say what its sender holds",
        "a vote names the last entry, which decides elections, and not the last view with a leader",
    ),
    ("availability", "the bound counts timeouts of the reference protocol; openraft promises no time"),
    (
        "a replica became a member before it had caught up",
        "a learner may become a member when it lacks what was committed in the last moment",
    ),
    ("primary_abdication", "a leader without a quorum stays in office until it hears of a higher vote"),
];
