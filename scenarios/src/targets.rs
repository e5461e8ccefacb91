//! The fuzz targets: groups of scenarios that search for the same kind of bug.

use crate::ScenarioType;
use crate::ScenarioType::{
    Baseline, ByzantineCommitDesync, ByzantineDvcIdenticalClaims, ByzantineDvcTailLengthMismatch,
    ByzantineInflatedCommit, ByzantineInvalidKernelCommand, ByzantineInvalidMetadata, ByzantineInvalidRepairRange,
    ByzantineLeaderRace, ByzantineMaliciousViewChange, ByzantineOversizedStartView, ByzantineViewChangeMerge,
    ClientSessionCrash, ClientSessionEviction, ClientSessionViewChangeLockout, ClockBackwardJump, ClockDrift,
    ClockNtpFailure, ClockOffsetExceeded, Combined, CommitStallDetection, CorruptionBitFlip,
    CorruptionChecksumValidation, CorruptionSilentDiskFailure, CrashDuringCommit, CrashDuringViewChange,
    GrayFailureIntermittentNetwork, GrayFailureSlowDisk, GrayFailures, MultiTenantIsolation, PrimaryAbdicatePartition,
    RaceCommitDuringDvc, RaceConcurrentViewChanges, ReconfigAddReplicas, ReconfigDuringPartition,
    ReconfigRemoveReplicas, RecoveryCorruptLog, RepairBudgetPreventsStorm, RepairEwmaSelection, RepairSyncTimeout,
    ScrubCompletesTour, ScrubDetectsCorruption, ScrubRateLimited, ScrubTriggersRepair, SwizzleClogging,
    TimeCompression,
};

/// A fuzz target: a group of scenarios, of which the input selects one.
#[derive(Clone, Copy, Debug)]
pub struct FuzzTarget {
    /// Its name, e.g. `byzantine_dvc`.
    pub name: &'static str,
    /// What it searches for, in one sentence.
    pub description: &'static str,
    /// Its scenarios. They are numbered by their positions, so a new one goes to the end.
    pub scenarios: &'static [ScenarioType],
    /// How many scenarios it had when the meaning of an input's first byte was fixed ([`sim::plan::slots::slot`]).
    pub frozen: usize,
}

/// The fuzz targets.
pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget {
        name: "byzantine_dvc",
        description: "A Byzantine replica's DoViewChange makes a new view lose, forge or skip entries.",
        scenarios: &[
            ByzantineInflatedCommit,
            ByzantineDvcTailLengthMismatch,
            ByzantineDvcIdenticalClaims,
            ByzantineMaliciousViewChange,
        ],
        frozen: 4,
    },
    FuzzTarget {
        name: "byzantine_start_view",
        description: "A Byzantine primary's StartView makes backups install a log that does not follow from the votes.",
        scenarios: &[ByzantineViewChangeMerge, ByzantineCommitDesync, ByzantineLeaderRace, ByzantineOversizedStartView],
        frozen: 4,
    },
    FuzzTarget {
        name: "byzantine_prepare",
        description: "A Byzantine primary's Prepare adds invalid entries or commands to the backups' logs.",
        scenarios: &[ByzantineInvalidMetadata, ByzantineInvalidKernelCommand],
        frozen: 2,
    },
    FuzzTarget {
        name: "byzantine_repair",
        description: "A Byzantine replica's repair requests and answers crash other replicas, overload them or corrupt their logs.",
        scenarios: &[ByzantineInvalidRepairRange],
        frozen: 1,
    },
    FuzzTarget {
        name: "view_change_race",
        description: "View changes that overlap with each other or with commits lose or reorder entries.",
        scenarios: &[RaceConcurrentViewChanges, RaceCommitDuringDvc],
        frozen: 2,
    },
    FuzzTarget {
        name: "crash_recovery",
        description: "A replica that crashes loses an entry or a vote that it had already acknowledged.",
        scenarios: &[CrashDuringCommit, CrashDuringViewChange, RecoveryCorruptLog],
        frozen: 3,
    },
    FuzzTarget {
        name: "storage_corruption",
        description: "A replica uses damaged data from its disk, or loses entries that other replicas could restore.",
        scenarios: &[CorruptionBitFlip, CorruptionChecksumValidation, CorruptionSilentDiskFailure, RecoveryCorruptLog],
        frozen: 4,
    },
    FuzzTarget {
        name: "scrub",
        description: "The scrubber overlooks damage, does not repair it, or reads more than its budget allows.",
        scenarios: &[ScrubDetectsCorruption, ScrubCompletesTour, ScrubRateLimited, ScrubTriggersRepair],
        frozen: 4,
    },
    FuzzTarget {
        name: "repair_budget",
        description: "A replica that lacks entries overloads its peers with requests, asks slow ones, or never catches up.",
        scenarios: &[RepairBudgetPreventsStorm, RepairEwmaSelection, RepairSyncTimeout],
        frozen: 3,
    },
    FuzzTarget {
        name: "gray_network",
        description: "Slow and unreliable replicas, disks and links stop the cluster or break its consistency.",
        scenarios: &[
            GrayFailures,
            GrayFailureSlowDisk,
            GrayFailureIntermittentNetwork,
            SwizzleClogging,
            PrimaryAbdicatePartition,
            CommitStallDetection,
        ],
        frozen: 6,
    },
    FuzzTarget {
        name: "multi_tenant",
        description: "A tenant receives another tenant's data, or wrong versions of its own, during network, disk and crash faults.",
        scenarios: &[MultiTenantIsolation],
        frozen: 1,
    },
    FuzzTarget {
        name: "clock",
        description: "Clocks that drift, jump or follow a wrong time service make a primary assign wrong timestamps.",
        scenarios: &[ClockDrift, ClockOffsetExceeded, ClockNtpFailure, ClockBackwardJump],
        frozen: 4,
    },
    FuzzTarget {
        name: "client_sessions",
        description: "A request is executed twice, answered wrongly or never answered after clients crash, retry or lose their sessions.",
        scenarios: &[ClientSessionCrash, ClientSessionViewChangeLockout, ClientSessionEviction],
        frozen: 3,
    },
    FuzzTarget {
        name: "combined",
        description: "All scenarios; the first one combines all kinds of faults.",
        scenarios: &[
            Combined,
            Baseline,
            SwizzleClogging,
            GrayFailures,
            MultiTenantIsolation,
            TimeCompression,
            ByzantineViewChangeMerge,
            ByzantineCommitDesync,
            ByzantineInflatedCommit,
            ByzantineInvalidMetadata,
            ByzantineMaliciousViewChange,
            ByzantineLeaderRace,
            ByzantineDvcTailLengthMismatch,
            ByzantineDvcIdenticalClaims,
            ByzantineOversizedStartView,
            ByzantineInvalidRepairRange,
            ByzantineInvalidKernelCommand,
            CrashDuringCommit,
            CrashDuringViewChange,
            RecoveryCorruptLog,
            GrayFailureSlowDisk,
            GrayFailureIntermittentNetwork,
            RaceConcurrentViewChanges,
            RaceCommitDuringDvc,
            ClockDrift,
            ClockOffsetExceeded,
            ClockNtpFailure,
            ClockBackwardJump,
            ClientSessionCrash,
            ClientSessionViewChangeLockout,
            ClientSessionEviction,
            CorruptionBitFlip,
            CorruptionChecksumValidation,
            CorruptionSilentDiskFailure,
            ScrubDetectsCorruption,
            ScrubCompletesTour,
            ScrubRateLimited,
            ScrubTriggersRepair,
            RepairBudgetPreventsStorm,
            RepairEwmaSelection,
            PrimaryAbdicatePartition,
            CommitStallDetection,
            RepairSyncTimeout,
            ReconfigAddReplicas,
            ReconfigRemoveReplicas,
            ReconfigDuringPartition,
        ],
        frozen: 46,
    },
    FuzzTarget {
        name: "reconfiguration",
        description: "During a change of the membership, two groups of replicas decide independently, or no group can decide.",
        scenarios: &[ReconfigAddReplicas, ReconfigRemoveReplicas, ReconfigDuringPartition],
        frozen: 3,
    },
];
