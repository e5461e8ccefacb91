//! The files of a data directory. Early logs have their counts as lists without names, and early tables a shorter digest.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};

type Counts = BTreeMap<String, u64>;

/// Whether an earlier release has stored this for the same cluster. It knew only the first part of the digest.
pub(crate) fn is_former_digest(stored: Option<&str>, digest: &str) -> bool {
    stored == digest.split('-').next()
}

/// The invariants in the order of the lists that 0.1 wrote. This list never changes, since old files
/// depend on it.
const NAMES_OF_0_1: [&str; 32] = [
    "resource_limits",
    "view_monotonic",
    "vsr_agreement",
    "vsr_prefix_property",
    "vsr_view_change_safety",
    "vsr_recovery_safety",
    "hash_chain",
    "log_consistency",
    "applied_position_monotonic",
    "tenant_isolation",
    "mvcc_visibility",
    "kernel_command_validation",
    "session_eviction",
    "exactly_once",
    "message_deduplication",
    "durability",
    "linearizability",
    "commit_timestamp_order",
    "clock_offset_detection",
    "scrub_completeness",
    "scrub_rate",
    "scrub_repair",
    "corruption_detection",
    "repair_budget",
    "repair_efficiency",
    "needless_view_change",
    "primary_abdication",
    "availability",
    "state_transfer",
    "reconfiguration_safety",
    "liveness",
    "no_panic",
];

/// The regions of the coverage map in the order of the lists that 0.1 wrote. This list never changes either.
const REGIONS_OF_0_1: [&str; 8] = [
    "cluster states",
    "replica transitions",
    "replica states",
    "message outcomes",
    "faults by phase",
    "lies told",
    "cause and effect",
    "how far",
];

/// Counts in a line of a log.
#[derive(Deserialize)]
#[serde(untagged)]
enum Written {
    ByName(Counts),
    ByPosition(Vec<u64>),
}

impl Written {
    /// The counts by name. A list of another length was written when 0.1 had other names. They are unknown, so the list is
    /// dropped.
    fn named(self, names: &[&str]) -> Counts {
        match self {
            Written::ByName(counts) => counts,
            Written::ByPosition(counts) if counts.len() == names.len() => {
                names.iter().map(ToString::to_string).zip(counts).collect()
            }
            Written::ByPosition(_) => Counts::new(),
        }
    }
}

/// Reads the checks of invariants.
pub(crate) fn of_invariants<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Counts, D::Error> {
    Written::deserialize(deserializer).map(|counts| counts.named(&NAMES_OF_0_1))
}

/// Reads the slots of regions.
pub(crate) fn of_regions<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Counts, D::Error> {
    Written::deserialize(deserializer).map(|counts| counts.named(&REGIONS_OF_0_1))
}
