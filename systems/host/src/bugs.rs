//! Mistakes that users of consensus libraries have made, as planted bugs of the host.

use sim::Bug;

/// A planted bug. Its number is its place in [`BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Planted {
    /// Writes count as durable without a sync.
    SyncLeftOut,
    /// An answer that is given again counts as a use of the session, on this replica only.
    RepeatCountsAsUse,
    /// The old log is dropped before the state that replaces it is durable.
    OldLogDroppedEarly,
    /// The state of the machine lacks the client table.
    ClientTableNotInState,
    /// A leader answers reads without asking the library whether it still leads.
    ReadWithoutAsking,
    /// A new leader answers reads before it has executed anything that was committed while it leads.
    ReadBeforeCaughtUp,
    /// The time between two ticks is measured by the wall clock, and is taken to be positive.
    TicksByWallClock,
    /// A replica keeps its id when it gets an empty disk.
    NewDiskSameNode,
    // The rest is up to the library.
    /// A snapshot is stored without the hard state.
    SnapshotWithoutHardState,
    /// A leader that has removed itself does not step down.
    LeaderStaysAfterRemoval,
    /// Term, vote and commit index are written before the entries, in a write of their own.
    HardStateFirst,
    /// A write of only term and vote is not synced.
    VoteNotSynced,
    /// A new member gets a snapshot from before it was one.
    SnapshotOlderThanMember,
    /// Messages have no checksum.
    MessagesUnchecked,
    // Planted by the host again, for a library that goes on while the disk writes.
    /// The end of a sync confirms what was written after the sync began, too.
    LaterWritesConfirmed,
}

/// The planted bugs that fit every library. They need no code in the adapter.
pub const BUGS_OF_A_LOG: &[Bug] = BUGS.split_at(2).0;

/// The planted bugs that need no code in the adapter. Some show only with snapshots, reads or new disks.
pub const BUGS_OF_THE_HOST: &[Bug] = BUGS.split_at(8).0;

/// [`BUGS_OF_THE_HOST`], and six that the adapter has to implement by checking [`Start::bugs`](crate::Start::bugs), as
/// `systems/raft` does.
pub const BUGS: &[Bug] = BUGS_WHILE_WRITING.split_at(14).0;

/// [`BUGS`], and one for a library with [`Feature::AsyncWrites`](sim::Feature::AsyncWrites).
pub const BUGS_WHILE_WRITING: &[Bug] = &[
    Bug {
        name: "sync-left-out",
        breaks: "what the library stores is taken for durable before the disk has synced it",
        caught_by: &["vsr_recovery_safety", "vsr_agreement", "durability", "no_panic", "view_monotonic"],
        origin: "a classic mistake",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "repeat-counts-as-use",
        breaks: "an answer that is given again counts as a use of the session, on the replica that gives it only",
        caught_by: &["session_eviction"],
        origin: "a classic mistake: client tables that depend on more than the log",
        target: "client_sessions",
        scenarios: &["client_session_eviction"],
    },
    Bug {
        name: "old-log-dropped-early",
        breaks: "the log is dropped before the state that replaces it is durable",
        caught_by: &["vsr_recovery_safety", "state_transfer", "vsr_agreement"],
        origin: "a classic mistake of compaction",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "client-table-not-in-state",
        breaks: "the state that replaces the log lacks the client table, and repeated requests take effect again",
        caught_by: &["exactly_once", "linearizability", "state_transfer"],
        origin: "a classic mistake of compaction",
        target: "combined",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "read-without-asking",
        breaks: "a leader answers reads from its state without asking the library whether it still leads",
        caught_by: &["linearizability"],
        origin: "a classic mistake: stale reads",
        target: "gray_network",
        scenarios: &["multi_tenant_isolation"],
    },
    Bug {
        name: "read-before-caught-up",
        breaks: "a new leader answers reads before it knows, from the first entry of its own, what was committed before it led",
        caught_by: &["linearizability"],
        origin: "tikv issues 9208 and 9351",
        target: "gray_network",
        scenarios: &["multi_tenant_isolation"],
    },
    Bug {
        name: "ticks-by-wall-clock",
        breaks: "the time since the last tick is taken from the wall clock, and is negative when that was set back",
        caught_by: &["no_panic"],
        origin: "a classic mistake: the time since an earlier event is taken for positive",
        target: "clock",
        scenarios: &["clock_backward_jump"],
    },
    Bug {
        name: "new-disk-same-node",
        breaks: "a replica keeps its id when its disk is replaced by an empty one, and takes part as if it had promised nothing",
        caught_by: &["no_panic", "vsr_view_change_safety"],
        origin: "curvine issue 1715",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "snapshot-without-hard-state",
        breaks: "the log that begins with a state lacks term and vote, and a restart forgets them",
        caught_by: &["vsr_recovery_safety", "view_monotonic", "no_panic"],
        origin: "curvine issue 1551",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "leader-stays-after-removal",
        breaks: "a leader that has removed itself from the cluster does not step down",
        caught_by: &["no_panic", "liveness"],
        origin: "results/findings/raft.md",
        target: "combined",
        scenarios: &["reconfig_during_partition"],
    },
    Bug {
        name: "hard-state-first",
        breaks: "term, vote and commit index are written before the entries, in a write of their own",
        caught_by: &["no_panic"],
        origin: "curvine issue 1368",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "vote-not-synced",
        breaks: "only entries are synced; term and vote are taken for durable at once",
        caught_by: &["vsr_recovery_safety", "view_monotonic", "vsr_view_change_safety"],
        origin: "a classic mistake",
        target: "crash_recovery",
        scenarios: &["crash_during_view_change"],
    },
    Bug {
        name: "snapshot-older-than-member",
        breaks: "a new member is sent a snapshot from before it was one, and rejects it",
        caught_by: &["liveness"],
        origin: "systems/raft/README.md",
        target: "combined",
        scenarios: &["reconfig_during_partition"],
    },
    Bug {
        name: "messages-unchecked",
        breaks: "messages have no checksum, and a damaged one is taken for another",
        caught_by: &[
            "log_consistency",
            "no_panic",
            "linearizability",
            "commit_quorum",
            "kernel_command_validation",
            "exactly_once",
        ],
        origin: "a classic mistake: the checksum of the transport is trusted to see every damage",
        target: "gray_network",
        scenarios: &["gray_failure_intermittent_network"],
    },
    Bug {
        name: "later-writes-confirmed",
        breaks: "writes are confirmed out of order: the end of a sync confirms what was written after it began, too",
        caught_by: &["vsr_recovery_safety", "vsr_agreement", "durability", "no_panic", "view_monotonic"],
        origin: "a classic mistake of asynchronous storage",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
];

/// Concatenates one of the host's lists and an adapter's own bugs. The host's keep their indexes; `N` is the total.
pub const fn joined<const N: usize>(host: &[Bug], own: &[Bug]) -> [Bug; N] {
    assert!(host.len() + own.len() == N, "the number of all bugs");
    let mut all = [BUGS[0]; N];
    let mut at = 0;
    while at < N {
        all[at] = if at < host.len() { host[at] } else { own[at - host.len()] };
        at += 1;
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bug_has_the_place_of_its_number() {
        let place = |name: &str| BUGS.iter().position(|bug| bug.name == name);
        assert_eq!(place("repeat-counts-as-use"), Some(Planted::RepeatCountsAsUse as usize));
        assert_eq!(place("new-disk-same-node"), Some(Planted::NewDiskSameNode as usize));
        assert_eq!(place("snapshot-older-than-member"), Some(Planted::SnapshotOlderThanMember as usize));
        assert_eq!(BUGS_WHILE_WRITING[Planted::LaterWritesConfirmed as usize].name, "later-writes-confirmed");
        assert_eq!(BUGS.last().map(|bug| bug.name), Some("messages-unchecked"));
        assert_eq!(BUGS_OF_THE_HOST.last().map(|bug| bug.name), Some("new-disk-same-node"));
    }
}
