//! The list of the planted bugs. It states for each bug: its name, what it breaks, the invariants that must catch it, its origin,
//! the fuzz target to search for it with, and the scenarios each of which must catch it by random runs.

use sim::Bug;

macro_rules! bugs {
    ($($variant:ident $name:literal: $breaks:literal, caught by $caught_by:tt, from $origin:literal, in $target:literal $scenarios:tt;)*) => {
        /// The bugs of [`BUGS`], in its order.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[repr(usize)]
        pub enum PlantedBug {
            $(#[doc = $breaks] $variant,)*
        }

        /// For each bug: what it breaks, the invariants that must catch it, its origin, and where to search for it.
        pub const BUGS: &[Bug] = &[$(Bug {
            name: $name,
            breaks: $breaks,
            caught_by: &$caught_by,
            origin: $origin,
            target: $target,
            scenarios: &$scenarios,
        },)*];

        #[cfg(test)]
        pub const VARIANTS: &[&str] = &[$(stringify!($variant)),*];
    };
}

bugs! {
    ViewChangeOverwritesCommitted "view-change-overwrites-committed":
        "a backup installs a StartView without checking its proof, and overwrites its own committed entries",
        caught by ["vsr_agreement"], from "Kimberlite Bug #1",
        in "byzantine_start_view" ["byzantine_view_change_merge"];
    StartViewCommitPastLog "start-view-commit-past-log":
        "a backup accepts the commit number of a StartView even past the end of the log",
        caught by ["vsr_prefix_property"], from "Kimberlite Bug #2",
        in "byzantine_start_view" ["byzantine_commit_desync"];
    DvcInflatedCommit "dvc-inflated-commit":
        "a new primary takes the highest commit number that any DoViewChange claims, even past the log",
        caught by ["vsr_prefix_property"], from "Kimberlite Bug #3",
        in "byzantine_dvc" ["combined", "byzantine_inflated_commit"];
    ViewChangeStaleLog "view-change-stale-log":
        "a new primary starts its view from the log of the replica that has been out of normal status longest",
        caught by ["vsr_view_change_safety"], from "Kimberlite Bug #5",
        in "view_change_race" ["swizzle_clogging", "byzantine_malicious_view_change"];
    StartViewRace "start-view-race":
        "a replica that is normal in a view installs a late StartView of the same view again",
        caught by ["vsr_agreement"], from "Kimberlite Bug #6",
        in "view_change_race" ["byzantine_leader_race", "swizzle_clogging", "race_concurrent_view_changes", "race_commit_during_dvc"];
    DvcTailLengthMismatch "dvc-tail-length-mismatch":
        "a new primary believes the length that a DoViewChange states, not the log that it carries",
        caught by ["log_consistency"], from "Kimberlite Bug 3.1",
        in "byzantine_dvc" ["byzantine_dvc_tail_length_mismatch"];
    DvcIdenticalClaims "dvc-identical-claims":
        "a new primary takes the log of any of several DoViewChanges with equal numbers, without comparing the logs",
        caught by ["vsr_view_change_safety"], from "Kimberlite Bug 3.3",
        in "byzantine_dvc" ["byzantine_dvc_identical_claims"];
    CommitQuorumMinusOne "commit-quorum-minus-one":
        "a primary commits with one acknowledgement too few",
        caught by ["commit_quorum"], from "classic",
        in "crash_recovery" ["gray_failures", "crash_during_commit", "race_commit_during_dvc"];
    SkippedFsync "skipped-fsync":
        "the log is written and never synced",
        caught by ["vsr_recovery_safety"], from "classic",
        in "crash_recovery" ["combined", "crash_during_commit", "gray_failure_slow_disk"];
    PrepareOkBeforeDurable "prepare-ok-before-durable":
        "a backup sends PrepareOk as soon as it has an entry in memory",
        caught by ["vsr_recovery_safety"], from "classic",
        in "crash_recovery" ["crash_during_commit"];
    ViewLedTwice "view-led-twice":
        "a primary that crashed while its view was starting starts it again, from other DoViewChanges",
        caught by ["vsr_agreement", "vsr_view_change_safety"], from "found here by crash_during_view_change; TigerBeetle pull request 2253",
        in "crash_recovery" ["crash_during_view_change"];
    HeaderBeforeEntry "header-before-entry":
        "headers are written together with their entries, so that a torn entry looks like a damaged one",
        caught by ["corruption_detection"], from "found here by combined",
        in "storage_corruption" ["crash_during_commit", "crash_during_view_change"];
    RepairGivesUp "repair-gives-up":
        "a bad entry in a repair prevents the good ones before it from being written",
        caught by ["keeping_up", "liveness"], from "found here by byzantine_invalid_repair_range",
        in "byzantine_repair" ["byzantine_invalid_repair_range"];
    MarzulloEndedIntervalsCount "marzullo-ended-intervals-count":
        "the sweep over the clocks' intervals also counts intervals that have ended",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_offset_exceeded", "clock_ntp_failure"];
    ClockQuorumMinusOne "clock-quorum-minus-one":
        "the quorum of clocks is one too small, so that a replica that is cut off agrees with itself",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_backward_jump"];
    ClockToleranceIgnored "clock-tolerance-ignored":
        "a replica counts as synchronized even if its own clock is far from the time that the others agree on",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_offset_exceeded", "clock_ntp_failure"];
    TimestampFromRawClock "timestamp-from-raw-clock":
        "a primary assigns the time of its wall clock even if that is earlier than the previous entry's timestamp",
        caught by ["commit_timestamp_order"], from "classic",
        in "clock" ["time_compression", "clock_ntp_failure", "clock_backward_jump"];
    StaleSamplesKept "stale-samples-kept":
        "clock samples of earlier epochs are never dropped, so that drift is not detected",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_offset_exceeded"];
    TimestampReassignedByNewPrimary "timestamp-reassigned-by-new-primary":
        "a new primary gives the uncommitted entries that it takes over new timestamps",
        caught by ["commit_timestamp_order"], from "classic",
        in "clock" ["clock_drift"];
    UnsynchronizedPrimaryServes "unsynchronized-primary-serves":
        "a primary assigns timestamps from its wall clock even if it is not synchronized",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_offset_exceeded", "clock_ntp_failure"];
    UnsynchronizedPrimaryStays "unsynchronized-primary-stays":
        "a primary without a synchronized clock sends its heartbeat for ever, although it can assign no timestamps",
        caught by ["primary_abdication"], from "classic",
        in "clock" ["clock_offset_exceeded", "clock_ntp_failure"];
    SamplesOutlivePause "samples-outlive-pause":
        "a replica that was paused compares its clock with answers from before the pause",
        caught by ["clock_offset_detection"], from "found here by clock_offset_exceeded",
        in "clock" ["clock_offset_exceeded"];
    ClientCrash "vrr-client-crash":
        "a client that registers again keeps the request number and the reply of its previous session",
        caught by ["liveness", "linearizability"], from "VRR client session bug #1",
        in "client_sessions" ["client_session_crash"];
    CachedReplyOfOldSession "cached-reply-of-old-session":
        "a client that registers again receives its previous session",
        caught by ["session_eviction"], from "VRR client session bug #1, its other half",
        in "client_sessions" ["client_session_crash"];
    ViewChangeLockout "vrr-view-change-lockout":
        "a replica still treats requests as logged after a view change has removed them from its log",
        caught by ["liveness"], from "VRR client session bug #2",
        in "client_sessions" ["client_session_view_change_lockout"];
    SessionTableRace "session-table-race":
        "a repeated request that is logged but not committed is already answered from the client table",
        caught by ["linearizability"], from "classic",
        in "client_sessions" ["client_session_crash"];
    EvictionMostRecent "eviction-most-recent":
        "a full session table evicts the session that was used last",
        caught by ["session_eviction"], from "classic",
        in "client_sessions" ["client_session_eviction"];
    EvictionAtArrival "eviction-at-arrival":
        "a session counts as used when its request is logged, so that replicas with longer logs evict others",
        caught by ["session_eviction"], from "classic",
        in "client_sessions" ["client_session_eviction"];
    SessionTableOverfull "session-table-overfull":
        "the session table takes one session more than it has room for",
        caught by ["session_eviction"], from "classic",
        in "client_sessions" ["client_session_eviction"];
    EvictedSessionServed "evicted-session-served":
        "a request is executed although its session was evicted before",
        caught by ["session_eviction"], from "classic",
        in "client_sessions" ["client_session_eviction"];
    SessionsNotRestored "sessions-not-restored":
        "after a restart, a replica does not know which requests in its log were executed",
        caught by ["exactly_once", "session_eviction"], from "classic",
        in "client_sessions" ["client_session_view_change_lockout"];
    DuplicateExecuted "duplicate-executed":
        "the client's last request is logged and executed again when it is repeated",
        caught by ["exactly_once"], from "classic",
        in "gray_network" ["gray_failure_intermittent_network"];
    DuplicateLogged "duplicate-logged":
        "a repeated request gets a second slot in the log while the first one is not executed",
        caught by ["message_deduplication"], from "classic",
        in "gray_network" ["gray_failure_intermittent_network"];
    RegistrationDropsMarks "registration-drops-marks":
        "when a registration is executed, the replica forgets which requests of the new session its log already contains",
        caught by ["message_deduplication"], from "found here by client_session_eviction",
        in "client_sessions" ["client_session_eviction"];
    KernelAcceptsInvalidCommand "kernel-accepts-invalid-command":
        "replicas accept malformed and invalid commands, and execute those that they can read",
        caught by ["kernel_command_validation"], from "Kimberlite Bug 3.2",
        in "byzantine_prepare" ["byzantine_invalid_kernel_command"];
    InvalidMetadata "invalid-metadata":
        "a backup accepts an entry whose view differs from that of its Prepare",
        caught by ["log_consistency"], from "Kimberlite Bug #4",
        in "byzantine_prepare" ["byzantine_invalid_metadata"];
    OversizedStartView "oversized-start-view":
        "a StartView of any size is accepted",
        caught by ["resource_limits"], from "Kimberlite Bug 3.4",
        in "byzantine_start_view" ["byzantine_oversized_start_view"];
    InvalidRepairRange "invalid-repair-range":
        "a requested range of entries is not checked",
        caught by ["no_panic"], from "Kimberlite Bug 3.5",
        in "byzantine_repair" ["byzantine_invalid_repair_range"];
    ChecksumNotChecked "checksum-not-checked":
        "a restarting replica accepts the entries on its disk without checking their checksums and hashes",
        caught by ["corruption_detection"], from "classic",
        in "storage_corruption" ["corruption_bit_flip", "corruption_checksum_validation"];
    HashChainNotChecked "hash-chain-not-checked":
        "a restarting replica accepts an intact entry of an earlier log, which does not follow from the previous one",
        caught by ["hash_chain", "log_consistency", "corruption_detection", "vsr_prefix_property"], from "TigerBeetle pull request 2711",
        in "storage_corruption" ["corruption_silent_disk_failure"];
    WrongHashAccepted "wrong-hash-accepted":
        "a backup takes entries of a repair into its log without comparing their hashes",
        caught by ["hash_chain", "log_consistency"], from "classic",
        in "byzantine_repair" ["byzantine_invalid_repair_range"];
    DamagedEntryTruncated "damaged-entry-truncated":
        "a restarting replica treats a damaged entry as the end of its log",
        caught by ["corruption_detection"], from "Alagappan et al. 2018, section 2",
        in "storage_corruption" ["corruption_bit_flip", "recovery_corrupt_log"];
    NackQuorumMinusOne "nack-quorum-minus-one":
        "a new primary drops an entry that it cannot read with one nack too few",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "classic",
        in "storage_corruption" ["corruption_bit_flip"];
    SuperblockSingleCopy "superblock-single-copy":
        "a superblock is written to one copy only",
        caught by ["corruption_detection"], from "classic",
        in "scrub" ["scrub_completes_tour"];
    ScrubberSkipsTail "scrubber-skips-tail":
        "the scrubber never reads the last entry",
        caught by ["scrub_completeness"], from "classic",
        in "scrub" ["time_compression", "scrub_completes_tour"];
    ScrubTourShort "scrub-tour-short":
        "the scrubber starts each tour at the same record and ends it after a few reads",
        caught by ["scrub_completeness"], from "classic",
        in "scrub" ["scrub_completes_tour"];
    ScrubOverBudget "scrub-over-budget":
        "the scrubber reads twice as often as its budget allows",
        caught by ["scrub_rate"], from "classic",
        in "scrub" ["scrub_rate_limited"];
    ScrubChecksumOnly "scrub-checksum-only":
        "the scrubber accepts every entry with a valid checksum, even a wrong one",
        caught by ["corruption_detection"], from "classic",
        in "scrub" ["scrub_detects_corruption"];
    ScrubFindingIgnored "scrub-finding-ignored":
        "the scrubber reports what it finds and repairs nothing",
        caught by ["scrub_repair"], from "classic",
        in "scrub" ["scrub_triggers_repair"];
    ScrubRepairFromSelf "scrub-repair-from-self":
        "a damaged record is repaired from the same disk",
        caught by ["scrub_repair"], from "classic",
        in "scrub" ["scrub_triggers_repair"];
    RepairWithoutBudget "repair-without-budget":
        "a replica asks for all missing entries at once, without a limit on its requests",
        caught by ["repair_budget"], from "classic",
        in "repair_budget" ["repair_budget_prevents_storm"];
    RepairCreditLeak "repair-credit-leak":
        "a repair request that was never answered keeps its credit for ever",
        caught by ["repair_budget"], from "classic",
        in "repair_budget" ["repair_budget_prevents_storm"];
    EwmaInverted "ewma-inverted":
        "the peer that answers repair requests most slowly is asked first",
        caught by ["repair_efficiency"], from "classic",
        in "repair_budget" ["repair_ewma_selection"];
    EwmaNeverExplores "ewma-never-explores":
        "a peer that was slow once is never asked again",
        caught by ["repair_efficiency"], from "classic",
        in "repair_budget" ["repair_ewma_selection"];
    NoAbdication "no-abdication":
        "a primary that is cut off from its quorum does not step down",
        caught by ["primary_abdication"], from "classic",
        in "gray_network" ["primary_abdicate_partition"];
    CommitStallIgnored "commit-stall-ignored":
        "the backups do not replace a primary that commits nothing",
        caught by ["availability"], from "openraft issue 2080",
        in "gray_network" ["commit_stall_detection"];
    StallTimerResetByHeartbeat "stall-timer-reset-by-heartbeat":
        "each heartbeat restarts the timeout for a commit",
        caught by ["availability"], from "classic",
        in "gray_network" ["commit_stall_detection"];
    StartViewChangeWindowEndless "start-view-change-window-endless":
        "a StartViewChange message never expires, even after its sender has returned to normal operation",
        caught by ["needless_view_change"], from "classic",
        in "gray_network" ["commit_stall_detection"];
    HeartbeatWithoutCommitNumber "heartbeat-without-commit-number":
        "heartbeats do not contain the commit number, so that a lost one is never sent again",
        caught by ["liveness"], from "classic",
        in "gray_network" ["baseline", "primary_abdicate_partition"];
    VrrStateTransfer "vrr-state-transfer":
        "a replica truncates its log to its commit number when it asks for a state, and votes before it has received the state",
        caught by ["state_transfer"], from "Viewstamped Replication Revisited, section 5.2",
        in "repair_budget" ["repair_sync_timeout"];
    CheckpointBeforeDurable "checkpoint-before-durable":
        "the log before a checkpoint is dropped as soon as the checkpoint is made, not when it is durable",
        caught by ["state_transfer"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    CheckpointNamedBeforeWritten "checkpoint-named-before-written":
        "the superblock names a checkpoint that is not synced yet",
        caught by ["corruption_detection", "vsr_recovery_safety", "state_transfer"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    CheckpointUnverified "checkpoint-unverified":
        "a restarting replica loads its checkpoint without checking the hash",
        caught by ["state_transfer"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    SyncTimeoutIgnored "sync-timeout-ignored":
        "a replica that lacks entries that the others have dropped asks for them for ever",
        caught by ["state_transfer", "liveness"], from "the situation of scenario repair_sync_timeout",
        in "repair_budget" ["repair_sync_timeout"];
    StateAskedAtOnce "state-asked-at-once":
        "a replica that lacks an entry asks for a whole state at once, although the others still have the entry",
        caught by ["state_transfer"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    LogWrapsOverUncheckpointed "log-wraps-over-uncheckpointed":
        "slots of the log are reused before a durable checkpoint covers their entries",
        caught by ["resource_limits", "vsr_recovery_safety"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    ClientTableNotInCheckpoint "client-table-not-in-checkpoint":
        "a checkpoint holds the store, but not the client table",
        caught by ["exactly_once", "message_deduplication"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    TransferForgetsCommit "transfer-forgets-commit":
        "a replica that installs a state keeps its old commit number",
        caught by ["vsr_prefix_property"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    StartViewFromAnyone "start-view-from-anyone":
        "a backup accepts a StartView from any sender, without checking its proof",
        caught by ["view_quorum", "vsr_agreement"], from "Kimberlite Bug #6, as a Byzantine replica uses it",
        in "byzantine_start_view" ["byzantine_leader_race"];
    TenantMixedUp "tenant-mixed-up":
        "a read that finds nothing in its own tenant's data looks into the first tenant's",
        caught by ["tenant_isolation"], from "Kimberlite shipped a fault of this kind",
        in "multi_tenant" ["multi_tenant_isolation"];
    ReadIgnoresPosition "read-ignores-position":
        "a read as of an earlier position returns the newest version",
        caught by ["mvcc_visibility", "linearizability"], from "classic",
        in "multi_tenant" ["multi_tenant_isolation"];
    PositionRegression "position-regression":
        "a new primary executes its last entry again",
        caught by ["applied_position_monotonic"], from "classic",
        in "multi_tenant" ["multi_tenant_isolation"];
    OldQuorumOnly "old-quorum-only":
        "while the members change, an entry commits once a quorum of the old members holds it",
        caught by ["commit_quorum"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_add_replicas"];
    NewQuorumOnly "new-quorum-only":
        "while the members change, an entry commits once a quorum of the new members holds it",
        caught by ["commit_quorum"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_remove_replicas"];
    ReconfigurationNotJoint "reconfiguration-not-joint":
        "the primary switches to the new members at once, without a joint configuration",
        caught by ["reconfiguration_safety"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_during_partition"];
    SecondReconfigurationAccepted "second-reconfiguration-accepted":
        "the primary starts a change of the members while another one is in progress",
        caught by ["reconfiguration_safety"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_during_partition"];
    RemovedReplicaVotes "removed-replica-votes":
        "in a view change, votes count whether or not their senders are members",
        caught by ["view_quorum", "vsr_view_change_safety"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_remove_replicas"];
    RemovedPrimaryLeadsOn "removed-primary-leads-on":
        "a primary that has committed its own removal leads its view on",
        caught by ["primary_abdication"], from "Ongaro and Ousterhout 2014, section 6",
        in "reconfiguration" ["reconfig_remove_replicas"];
    LearnerCountsEarly "learner-counts-early":
        "replicas become members before they have caught up",
        caught by ["reconfiguration_safety"], from "Ongaro's thesis, section 4.2.1",
        in "reconfiguration" ["reconfig_add_replicas"];
    ConfigurationNotDurable "configuration-not-durable":
        "a replica that restarts uses the initial members instead of the current ones",
        caught by ["reconfiguration_safety", "commit_quorum", "liveness"], from "classic",
        in "reconfiguration" ["reconfig_add_replicas"];
    OldStartViewAccepted "old-start-view-accepted":
        "a replica installs the StartView of a view that it has already left",
        caught by ["view_monotonic"], from "classic",
        in "view_change_race" ["race_concurrent_view_changes"];
    ReplyBeforeCommit "reply-before-commit":
        "a primary answers a request as soon as it has logged it",
        caught by ["durability"], from "classic",
        in "crash_recovery" ["crash_during_commit", "gray_failure_slow_disk"];
    CrashLoopWipesDisk "crash-loop-wipes-disk":
        "a replica that has crashed seven times since it was last normal is started with an empty disk",
        caught by ["vsr_recovery_safety"], from "operators' scripts against crash loops",
        in "crash_recovery" [];
    MessageChecksumUnchecked "message-checksum-unchecked":
        "a receiver does not check the checksum of a message, so that it handles damaged ones",
        caught by ["linearizability", "session_eviction", "liveness"], from "Amazon S3's outage of July 2008",
        in "client_sessions" ["client_session_crash"];
    CheckpointFallsBack "checkpoint-falls-back":
        "a checkpoint is compared only with the one that waits, so that the superblock can name an older one after it",
        caught by ["state_transfer"], from "found here by crash_during_commit",
        in "crash_recovery" [];
    OverwrittenUnwarned "overwritten-unwarned":
        "a new view's log is written over old entries without a warning, so that a crash leaves what looks damaged",
        caught by ["corruption_detection"], from "found here by commit_stall_detection",
        in "crash_recovery" ["crash_during_view_change"];
    CommitNeedsAll "commit-needs-all":
        "a primary commits an entry only when all replicas have acknowledged it",
        caught by ["availability"], from "classic",
        in "gray_network" ["swizzle_clogging", "gray_failures", "gray_failure_slow_disk"];
    AgreementExpiresEarly "agreement-expires-early":
        "an agreement of the clocks is valid for half an epoch, so that replicas lose the time before the next one",
        caught by ["clock_offset_detection"], from "classic",
        in "clock" ["clock_drift", "clock_ntp_failure"];
    OldAcknowledgementsCount "old-acknowledgements-count":
        "a primary that has led before still counts what was acknowledged in its earlier view",
        caught by ["commit_quorum"], from "NATS pull request 6512",
        in "view_change_race" ["commit_stall_detection"];
    RepeatedAcknowledgementsCount "repeated-acknowledgements-count":
        "an acknowledgement that is repeated counts as that of another replica, too",
        caught by ["commit_quorum"], from "classic",
        in "gray_network" ["primary_abdicate_partition"];
    ViewQuorumMinusOne "view-quorum-minus-one":
        "a new primary starts its view with one DoViewChange too few",
        caught by ["view_quorum"], from "classic",
        in "view_change_race" ["gray_failures", "race_concurrent_view_changes"];
    LeftOnTooFewVotes "left-on-too-few-votes":
        "a replica leaves its view when one replica too few has voted for the next",
        caught by ["view_quorum"], from "classic",
        in "view_change_race" ["race_concurrent_view_changes"];
    VoteBeforeDurable "vote-before-durable":
        "a replica sends its DoViewChange before its disk knows of the view",
        caught by ["vsr_recovery_safety"], from "classic",
        in "crash_recovery" ["crash_during_view_change"];
    VoteNotWithdrawn "vote-not-withdrawn":
        "a backup goes on voting for the next view when it hears its primary again",
        caught by ["needless_view_change"], from "classic",
        in "gray_network" ["primary_abdicate_partition"];
    RegistrationLoggedTwice "registration-logged-twice":
        "a repeated registration gets a second place in the log while the first is not executed",
        caught by ["message_deduplication"], from "classic",
        in "client_sessions" ["client_session_crash"];
    StartNotDurable "start-not-durable":
        "a replica acknowledges entries before its disk knows that it was normal in the view",
        caught by ["vsr_recovery_safety"], from "classic",
        in "crash_recovery" ["crash_during_view_change"];
    VoteOverstatesNormal "vote-overstates-normal":
        "a DoViewChange names the view before the next as the last normal one, whether or not that ever started",
        caught by ["view_quorum"], from "the single ballot number of EPaxos, Sutra 2020",
        in "view_change_race" ["race_concurrent_view_changes"];
    RepairAsksForHeld "repair-asks-for-held":
        "a request for missing entries begins with one that the replica has",
        caught by ["repair_budget"], from "classic",
        in "repair_budget" ["repair_budget_prevents_storm"];
    RepairAsksTwice "repair-asks-twice":
        "each peer is asked for the same missing entries",
        caught by ["repair_budget"], from "classic",
        in "repair_budget" ["repair_budget_prevents_storm"];
    ScrubTourStartsOver "scrub-tour-starts-over":
        "a new entry makes the scrubber begin its tour again, so that it completes none while clients are busy",
        caught by ["scrub_completeness"], from "classic",
        in "scrub" ["scrub_completes_tour", "time_compression"];
    SlowSyncTrusted "slow-sync-trusted":
        "a replica takes a sync for done that has not ended after 50 ms",
        caught by ["vsr_recovery_safety", "corruption_detection"], from "classic",
        in "gray_network" ["gray_failure_slow_disk"];
    LargestMessageRefused "largest-message-refused":
        "a message of exactly the largest size that is allowed is refused",
        caught by ["resource_limits"], from "classic",
        in "byzantine_start_view" ["byzantine_oversized_start_view"];
    WholeLogSent "whole-log-sent":
        "a primary sends its whole log to every backup with each heartbeat, whatever they have acknowledged",
        caught by ["resource_limits"], from "classic",
        in "repair_budget" ["repair_budget_prevents_storm"];
    ScrubReadsAtOnce "scrub-reads-at-once":
        "the scrubber reads all entries at once, so that it stays within its budget of reads and blocks the disk",
        caught by ["scrub_rate"], from "classic",
        in "scrub" ["scrub_completes_tour", "scrub_rate_limited"];
    CertificateUnchecked "certificate-unchecked":
        "a replica believes a commit number with any certificate, whoever signed it",
        caught by ["message_authentication", "commit_quorum"], from "classic",
        in "byzantine_dvc" ["byzantine_inflated_commit"];
    OneVoteCountsTwice "one-vote-counts-twice":
        "a replica leaves its view on a list of votes in which the same vote occurs several times",
        caught by ["view_quorum"], from "classic",
        in "byzantine_start_view" ["byzantine_leader_race"];
    OneLiarExpected "one-liar-expected":
        "a new primary takes an entry for certain if two replicas have it, although two may be Byzantine",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "Kimberlite Bug #5, as two Byzantine replicas use it",
        in "byzantine_dvc" ["byzantine_malicious_view_change"];
    EquivocationIgnored "equivocation-ignored":
        "a backup that has two entries for one position, both signed by its primary, goes on following it",
        caught by ["liveness"], from "classic",
        in "byzantine_start_view" ["byzantine_leader_race"];
    ForkByHash "fork-by-hash":
        "of two logs that the same primary has signed, a new view takes the one with the higher hash, not that of most replicas",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "classic",
        in "byzantine_start_view" ["byzantine_leader_race"];
    CheckpointNotScrubbed "checkpoint-not-scrubbed":
        "the scrubber reads the checkpoint, but does not compare it with what it should be",
        caught by ["corruption_detection"], from "classic",
        in "scrub" ["scrub_detects_corruption"];
    ConfigurationNotInCheckpoint "configuration-not-in-checkpoint":
        "checkpoints name the first members that are known instead of the current ones",
        caught by ["reconfiguration_safety", "commit_quorum", "view_quorum", "state_transfer"], from "classic",
        in "reconfiguration" ["reconfig_add_replicas"];
    SuperblockChecksumNotChecked "superblock-checksum-not-checked":
        "a restarting replica takes the newest copy of its superblock without checking its checksum",
        caught by ["corruption_detection"], from "classic",
        in "storage_corruption" ["corruption_checksum_validation"];
    StartViewNotRepeated "start-view-not-repeated":
        "a primary does not answer a replica that asks for the start of its view again",
        caught by ["keeping_up", "liveness"], from "classic",
        in "gray_network" ["primary_abdicate_partition", "clock_backward_jump"];
    MissedChangeIgnored "missed-change-ignored":
        "a replica that was down during a change of the membership ignores the votes of members that it does not know",
        caught by ["state_transfer", "liveness"], from "found here by combined",
        in "reconfiguration" [];
    StateOfOneBelieved "state-of-one-believed":
        "where replicas may be Byzantine, a replica that needs a state believes that of a single one",
        caught by ["state_transfer", "commit_quorum"], from "classic",
        in "combined" ["combined"];
    LogStartUnproven "log-start-unproven":
        "where replicas may be Byzantine, a log in a DoViewChange or StartView may begin after any entry",
        caught by ["commit_quorum"], from "classic",
        in "combined" ["combined"];
    LossRecordedForEver "loss-recorded-for-ever":
        "a replica that lost a part of its log takes its new log for incomplete too, at each later restart",
        caught by ["corruption_detection"], from "classic",
        in "repair_budget" ["repair_sync_timeout"];
    OldStartViewAfterLoss "old-start-view-after-loss":
        "a replica that lost a part of its log takes any StartView of its view, which may be older than what it lost",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "found here by reading",
        in "storage_corruption" ["recovery_corrupt_log"];
    SignatureNotChecked "signature-not-checked":
        "a replica does not check the signatures of messages",
        caught by ["message_authentication"], from "classic",
        in "byzantine_start_view" ["byzantine_leader_race"];
    PromiseOnOneCopy "promise-on-one-copy":
        "a replica takes part in its view while only one copy of its superblock names that view",
        caught by ["vsr_recovery_safety"], from "found here by corruption_checksum_validation",
        in "crash_recovery" ["crash_during_view_change"];
    ViewGivenNoTime "view-given-no-time":
        "a replica that has left for a view asks for the next one after an eighth of the timeout",
        caught by ["needless_view_change"], from "classic",
        in "view_change_race" ["swizzle_clogging"];
    NewDiskTrusted "new-disk-trusted":
        "a replica whose disk was replaced by an empty one takes part at once, as if it had never promised anything",
        caught by ["vsr_recovery_safety"], from "Viewstamped Replication Revisited, section 4.3",
        in "crash_recovery" ["crash_during_commit"];
    NewMemberLeadsTwice "new-member-leads-twice":
        "a primary that is no member by its own log may start its view again after a crash",
        caught by ["vsr_agreement", "vsr_view_change_safety"], from "found here by combined",
        in "reconfiguration" [];
    OldMembersLeadOn "old-members-lead-on":
        "a replica that has missed a change of the membership votes only for views that the earlier members lead",
        caught by ["liveness"], from "found here by combined",
        in "reconfiguration" [];
    RestOfLostLogKept "rest-of-lost-log-kept":
        "a replica that lost a part of its log keeps the rest of it when its view starts with it again",
        caught by ["vsr_prefix_property", "commit_quorum", "vsr_agreement"], from "found here by combined",
        in "storage_corruption" [];
    VotesAnsweredForEver "votes-answered-for-ever":
        "two replicas that second each other's votes answer each other without end",
        caught by ["livelock", "resource_limits"], from "found here by combined",
        in "reconfiguration" ["reconfig_during_partition"];
    FalseStartKept "false-start-kept":
        "a backup keeps the log with which a Byzantine replica has started the view for it alone",
        caught by ["liveness"], from "found here by combined",
        in "byzantine_start_view" [];
    StateOfLaterView "state-of-later-view":
        "a replica that installs the state of a later view stays in its own view",
        caught by ["log_consistency"], from "classic",
        in "reconfiguration" ["reconfig_during_partition", "reconfig_add_replicas"];
    OlderCheckpointCoversState "older-checkpoint-covers-state":
        "a replica forgets the view of the state that it is installing when an older checkpoint of its own is durable",
        caught by ["log_consistency"], from "found here by combined",
        in "reconfiguration" [];
    LeftBehindForEver "left-behind-for-ever":
        "a replica whose primary works does not help those that have left its view to leave the next one",
        caught by ["liveness"], from "found here by combined",
        in "byzantine_start_view" [];
    DeposedPrimaryNotTold "deposed-primary-not-told":
        "replicas that wait for a new primary do not tell an old one, which keeps a member that they need in its view",
        caught by ["liveness"], from "found here by combined",
        in "reconfiguration" [];
    StateDurableBeforeView "state-durable-before-view":
        "a replica makes the state of a later view durable before that view, and passes it on under its old view after a crash",
        caught by ["log_consistency"], from "found here by combined",
        in "combined" [];
    SkippedRequestKeepsMarks "skipped-request-keeps-marks":
        "a registration stays marked as logged if a request of the old session follows it, so it is refused for ever after an eviction",
        caught by ["liveness"], from "found here by combined",
        in "combined" [];
    LongestLogChosen "longest-log-chosen":
        "a new primary takes the longest log, whatever the view in which its sender was last normal",
        caught by ["vsr_view_change_safety", "vsr_agreement"], from "the counterexample of TLC to Kimberlite's specification",
        in "view_change_race" ["race_concurrent_view_changes"];
    JointNeverLeft "joint-never-left":
        "a new primary does not complete a change of the members that an earlier one began",
        caught by ["liveness"], from "etcd issue 12136",
        in "reconfiguration" ["reconfig_during_partition"];
    NewDiskWithoutView "new-disk-without-view":
        "a replica with a new disk asks the others for their views, and then begins in view 0",
        caught by ["vsr_recovery_safety", "view_monotonic", "vsr_agreement", "vsr_view_change_safety"], from "TigerBeetle pull request 2996",
        in "crash_recovery" ["crash_during_view_change"];
    ConfigurationInHeaderOnly "configuration-in-header-only":
        "a restart takes a damaged change of the members from its header, and never writes the entry again",
        caught by ["corruption_detection"], from "found here by combined",
        in "combined" [];
    OutsiderNeverFollows "outsider-never-follows":
        "a removed replica that has missed that it was added again rejects the votes of the members that need it",
        caught by ["liveness"], from "found here by repeating faults",
        in "reconfiguration" [];
    CommitNeverProven "commit-never-proven":
        "a new primary collects no certificate for a commit that only it knows of, so its backups never commit",
        caught by ["liveness"], from "found here by the benchmark of mutants",
        in "swarm" [];
    UnknownSessionIgnored "unknown-session-ignored":
        "a backup from which a Byzantine primary has hidden a session sees no stall when that session's request waits",
        caught by ["liveness"], from "found here by repeating faults",
        in "swarm" [];
    OwnCheckpointAwaited "own-checkpoint-awaited":
        "a replica without room for a view's log waits for a checkpoint of its own that is not due",
        caught by ["liveness"], from "found here by repeating faults",
        in "swarm" [];
    LeftoverComesBack "leftover-comes-back":
        "after a lost write, a restart believes the other entry that a Byzantine primary had sent for that op",
        caught by ["corruption_detection"], from "found here by repeating faults",
        in "swarm" [];
    MisledLogCutTooFar "misled-log-cut-too-far":
        "a backup that a Byzantine replica has misled cuts its log back to before the beginning of the log that replaces it",
        caught by ["vsr_prefix_property"], from "found here by repeating faults",
        in "swarm" [];
    EquivocationNeverCompared "equivocation-never-compared":
        "a backup that holds a Byzantine replica's other entry ignores the log of the view, which would expose it",
        caught by ["liveness"], from "found here by repeating faults",
        in "swarm" [];
    SecondStartNotRecorded "second-start-not-recorded":
        "a restarted backup takes a Byzantine replica's longer start of the same view, and its superblock keeps the first",
        caught by ["vsr_recovery_safety"], from "found here by repeating faults",
        in "swarm" [];
}
