//! The scenarios whose runs are green although they do not test their subject in Kimberlite's code.

use engine::base::verdict::Check;

const HIDDEN: &str = "known bugs are in the way; `vopr/corrected` in a checkout tests them";
const IN_MODULES: &str = "the replica's state does not show their subject; `--system kimberlite+parts` has it";
const NOT_THEIRS: &str = "vopr's reference protocol finds and repairs the damage, and not Kimberlite's code";

/// Why a scenario with this result has not tested its subject.
pub(super) fn why(system: &str, scenario: &str, check: Check) -> Option<&'static str> {
    let is_replica = match system {
        _ if !check.is_green() => return None,
        "kimberlite" | "kimberlite+kernel" => true,
        "kimberlite+parts" => false,
        _ => return None,
    };
    match scenario {
        "clock_drift" | "clock_ntp_failure" | "clock_backward_jump" | "repair_ewma_selection" if is_replica => {
            Some(IN_MODULES)
        }
        "corruption_silent_disk_failure" | "scrub_triggers_repair" => Some(NOT_THEIRS),
        // No rule that holds behind a known bug is about these. They count again once a run is checked to its end.
        "client_session_view_change_lockout"
        | "clock_backward_jump"
        | "clock_drift"
        | "clock_ntp_failure"
        | "clock_offset_exceeded"
        | "commit_stall_detection"
        | "primary_abdicate_partition"
        | "reconfig_add_replicas"
        | "reconfig_during_partition"
        | "reconfig_remove_replicas" => (check == Check::Excused).then_some(HIDDEN),
        _ => None,
    }
}
