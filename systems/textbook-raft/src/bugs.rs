//! Bugs that implementations of Raft have had. Each is one condition, `settings.bugs.on(History::...)`, at the one place that it
//! breaks. Those without a scenario need another cluster than the scenarios have, or several rare steps in a row.
//!
//! "CCF" stands for Howard et al., "Smart Casual Verification of the Confidential Consortium Framework", 2025, which lists six
//! bugs of that implementation; "thesis" for Ongaro's.

use sim::{Bug, BugSet};

macro_rules! histories {
    ($($variant:ident $name:literal: $breaks:literal, caught by $caught_by:tt, from $origin:literal in $scenarios:tt;)*) => {
        /// The bugs, in the order of [`BUGS`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[repr(usize)]
        pub enum History {
            $(#[doc = $breaks] $variant,)*
        }

        const HISTORIES: &[Bug] = &[$(Bug {
            name: $name,
            breaks: $breaks,
            caught_by: &$caught_by,
            origin: $origin,
            target: "combined",
            scenarios: &$scenarios,
        }),*];
    };
}

histories! {
    CommitsEarlierTerms "commits-earlier-terms":
        "a leader commits entries of earlier terms as soon as a majority holds them",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum"], from "thesis, figure 3.7; CCF; NATS pull request 7955" in [];
    RejectionCounts "rejection-counts":
        "a leader takes the index in a rejection for what the follower holds",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "liveness", "resource_limits", "keeping_up"], from "CCF" in ["crash_during_view_change"];
    OldAppendTruncates "old-append-truncates":
        "a follower drops what is behind the entries of a message, even if it differs in nothing",
        caught by ["vsr_agreement", "vsr_view_change_safety", "vsr_recovery_safety", "durability", "liveness", "resource_limits", "keeping_up"], from "CCF" in ["swizzle_clogging"];
    RetiresBeforeCommit "retires-before-commit":
        "a leader that removes itself steps down for good at once, and not when that is committed",
        caught by ["liveness", "availability"], from "CCF" in [];
    MembersWhenCommitted "members-when-committed":
        "a candidate goes by the last committed membership, and not by the last one in its log",
        caught by ["view_quorum", "vsr_agreement", "vsr_view_change_safety", "reconfiguration_safety"],
        from "etcd issue 7280" in ["reconfig_remove_replicas"];
    VoteOutlivesTerm "vote-outlives-term":
        "a replica that learns of a higher term keeps its vote of the earlier one",
        caught by ["liveness", "availability"], from "a classic mistake" in ["race_concurrent_view_changes"];
    SnapshotWithoutMembers "snapshot-without-members":
        "a follower that installs a snapshot keeps the members that it knew",
        caught by ["view_quorum", "vsr_agreement", "vsr_view_change_safety", "reconfiguration_safety", "commit_quorum", "liveness"],
        from "thesis, section 5.1" in [];
    LogDatedByLeader "log-dated-by-leader":
        "a candidate states the term of the last leader that it heard, and not that of its last entry",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "ZooKeeper issue 4643" in ["client_session_view_change_lockout"];
    OldSnapshotInstalled "old-snapshot-installed":
        "a follower installs a snapshot that is older than its log",
        caught by ["vsr_recovery_safety", "durability", "vsr_view_change_safety", "applied_position_monotonic", "vsr_agreement", "state_transfer"],
        from "a classic mistake; thesis, section 5.3" in ["reconfig_during_partition"];
    ReadsBeforeCommit "reads-before-commit":
        "a new leader answers reads before it has committed an entry of its own term",
        caught by ["linearizability"], from "thesis, section 6.4" in [];
    AnyRoundCounts "any-round-counts":
        "a leader takes every answer for one to the heartbeat that it sent for a read",
        caught by ["linearizability"], from "thesis, section 6.4" in [];
    LateVoteCounts "late-vote-counts":
        "a candidate counts votes of an earlier term",
        caught by ["view_quorum", "log_consistency", "vsr_agreement", "vsr_view_change_safety"], from "a classic mistake" in ["commit_stall_detection"];
    VoteSentEarly "vote-sent-early":
        "a vote is sent before it is durable",
        caught by ["vsr_recovery_safety", "view_quorum", "log_consistency", "vsr_agreement", "view_monotonic"],
        from "ZooKeeper issue 4646" in ["crash_during_view_change"];
    AppendAcknowledgedEarly "append-acknowledged-early":
        "a follower acknowledges entries before they are durable",
        caught by ["vsr_recovery_safety", "commit_quorum", "vsr_agreement", "durability", "vsr_view_change_safety", "log_consistency"],
        from "a classic mistake" in ["crash_during_commit"];
    ChangesBeforeCommit "changes-before-commit":
        "a new leader changes the members before it has committed an entry of its own term",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety"],
        from "Ongaro, \"bug in single-server membership changes\", raft-dev, 2015" in [];
    ChangesOverlap "changes-overlap":
        "a leader begins to change the members before the last change is committed",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety"],
        from "thesis, section 4.1" in ["reconfig_remove_replicas"];
    TruncatedMembersStay "truncated-members-stay":
        "a replica whose log loses a change of the members goes by it nevertheless",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety", "liveness"],
        from "thesis, section 4.1; NATS pull request 8332" in [];
    RemovedLeaderCountsItself "removed-leader-counts-itself":
        "a leader that removes itself still counts itself in the majority that commits",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum"], from "thesis, section 4.2.2" in ["reconfig_remove_replicas"];
    LeaderCountsUnsaved "leader-counts-unsaved":
        "a leader counts its own entries before they are durable",
        caught by ["vsr_recovery_safety", "commit_quorum", "vsr_agreement", "durability", "vsr_view_change_safety", "log_consistency"],
        from "thesis, section 10.2.1" in ["combined"];
    CommitPastChecked "commit-past-checked":
        "a follower commits what its leader has committed, also behind the entries that the leader has compared",
        caught by ["vsr_agreement", "vsr_prefix_property", "vsr_view_change_safety", "commit_quorum", "log_consistency"],
        from "thesis, figure 3.1; etcd-io/raft pull request 139" in ["crash_during_view_change"];
    HeartbeatVouchesForLog "heartbeat-vouches-for-log":
        "a follower whose log differs answers a heartbeat with the end of it, and the leader takes all for its own entries",
        caught by ["log_consistency", "vsr_agreement", "vsr_view_change_safety", "commit_quorum", "liveness", "keeping_up", "resource_limits"],
        from "Apache Ratis issue 2605" in ["client_session_view_change_lockout"];
    LateAcknowledgementCounts "late-acknowledgement-counts":
        "a leader counts what was acknowledged to it in an earlier term",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "liveness", "keeping_up", "resource_limits"],
        from "a classic mistake" in [];
    EarlierTermsUnanswered "earlier-terms-unanswered":
        "with pre-votes, a replica does not answer a leader of an earlier term, which then never learns of the later one",
        caught by ["liveness", "availability", "keeping_up"], from "etcd issue 8501" in [];
    RefusalWithoutTerm "refusal-without-term":
        "who refuses a pre-vote does not say its own, later term",
        caught by ["liveness", "availability", "keeping_up"], from "etcd issue 8501; openraft issue 1796" in ["reconfig_remove_replicas"];
    SnapshotWithoutTerm "snapshot-without-term":
        "the last entry has the term 0 if it is in the snapshot, both of a candidate and of a voter",
        caught by ["vsr_agreement", "vsr_view_change_safety", "vsr_recovery_safety", "commit_quorum", "durability", "liveness", "availability"],
        from "RedisLabs/raft pull request 2" in ["race_concurrent_view_changes"];
    DeposedLeaderTruncates "deposed-leader-truncates":
        "a leader that steps down drops what it has not committed, though an earlier leader may have",
        caught by ["vsr_agreement", "vsr_view_change_safety", "vsr_recovery_safety", "commit_quorum", "durability", "log_consistency"],
        from "CCF issue 5674" in [];
    RestartForgetsChanges "restart-forgets-changes":
        "a replica that restarts goes by the members in its snapshot until the next change",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety", "liveness"],
        from "thesis, section 4.1" in ["reconfig_remove_replicas"];
    LongestLogWins "longest-log-wins":
        "a voter compares the lengths of two logs before their terms",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "durability"],
        from "a classic mistake; thesis, section 3.6.1" in ["client_session_view_change_lockout"];
    PreVoteInOwnTerm "pre-vote-in-own-term":
        "pre-votes carry the term of who grants them, and requests of an earlier term are not answered",
        caught by ["liveness", "availability", "keeping_up"], from "etcd issue 8243" in [];
    SnapshotKeepsLaterMembers "snapshot-keeps-later-members":
        "a follower whose log is replaced by a snapshot keeps its members if it has logged more changes, committed or not",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety", "liveness"],
        from "openraft issue 1808" in [];
    NoSnapshotWithoutEntries "no-snapshot-without-entries":
        "a leader sends no snapshot while it has no entry behind it",
        caught by ["liveness", "keeping_up", "state_transfer"], from "openraft issue 1828" in [];
    SnapshotOfUncommittedMembers "snapshot-of-uncommitted-members":
        "a snapshot names the last members in the log, even if their entry is behind it",
        caught by ["vsr_agreement", "vsr_view_change_safety", "commit_quorum", "view_quorum", "reconfiguration_safety", "liveness"],
        from "NATS pull request 8332" in [];
    LeavingLeaderForgets "leaving-leader-forgets":
        "a leader that restarts while it removes itself asks for no votes if it was added after its snapshot",
        caught by ["liveness", "availability"], from "found here by compacting_members" in [];
    FollowerKeepsRequests "follower-keeps-requests":
        "a follower drops the requests of clients that it should forward",
        caught by ["liveness"], from "a mutant of omnipaxos" in ["client_session_view_change_lockout"];
}

/// The planted bugs: those that the host plants by itself, and the histories.
pub const BUGS: &[Bug] = &host::joined::<{ HOST.len() + HISTORIES.len() }>(HOST, HISTORIES);
/// All but the last one, which is about new disks.
const HOST: &[Bug] = host::BUGS_OF_THE_HOST.split_last().expect("there are some").1;

/// The bugs that are switched on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Histories(pub BugSet);

impl Histories {
    /// Whether this one is.
    pub fn on(self, history: History) -> bool {
        self.0.has(HOST.len() + history as usize)
    }
}
