// The historic bugs of Kimberlite that `planted.edit` puts back into the corrected crate, in the order of its `Bug`. The adapter
// includes this file with its feature `planted`.

use sim::{Bug, BugSet};

macro_rules! bugs {
    ($($name:literal: $breaks:literal, caught by $caught_by:tt, from $origin:literal, in $target:literal $scenario:literal;)*) => {
        /// For each bug: what it breaks, the invariants that must catch it, its origin, and where to search for it.
        pub const BUGS: &[Bug] = &[$(Bug {
            name: $name,
            breaks: $breaks,
            caught_by: &$caught_by,
            origin: $origin,
            target: $target,
            scenarios: &[$scenario],
        }),*];
    };
}

bugs! {
    "view-change-overwrites-committed": "the entries of a StartView replace committed ones",
        caught by ["vsr_agreement"], from "Kimberlite Bug #1", in "byzantine_start_view" "byzantine_view_change_merge";
    "start-view-commit-past-log": "a backup accepts the commit number of a StartView even past the end of the log",
        caught by ["vsr_prefix_property"], from "Kimberlite Bug #2", in "byzantine_start_view" "byzantine_commit_desync";
    "dvc-inflated-commit": "a new leader believes a DoViewChange whose commit number is past its log",
        caught by ["vsr_prefix_property"], from "Kimberlite Bug #3", in "byzantine_dvc" "byzantine_inflated_commit";
    "invalid-metadata": "a backup accepts an entry whose view differs from that of its Prepare",
        caught by ["log_consistency"], from "Kimberlite Bug #4", in "byzantine_prepare" "byzantine_invalid_metadata";
    "view-change-stale-log": "a new leader prefers the log of the replica that has been out of normal status longest",
        caught by ["vsr_view_change_safety"], from "Kimberlite Bug #5", in "view_change_race" "byzantine_malicious_view_change";
    "start-view-race": "a backup installs a StartView of any replica, so that a view can have two leaders",
        caught by ["vsr_agreement"], from "Kimberlite Bug #6", in "byzantine_start_view" "byzantine_leader_race";
    "dvc-tail-length-mismatch": "a new leader counts a DoViewChange whose log has another length than it states",
        caught by ["log_consistency"], from "Kimberlite Bug 3.1", in "byzantine_dvc" "byzantine_dvc_tail_length_mismatch";
    "kernel-accepts-invalid-command": "a backup accepts an entry whose command is damaged",
        caught by ["kernel_command_validation"], from "Kimberlite Bug 3.2", in "byzantine_prepare" "byzantine_invalid_kernel_command";
    "dvc-identical-claims": "a new leader takes any of the DoViewChanges with one view and commit number, without comparing the logs",
        caught by ["vsr_view_change_safety"], from "Kimberlite Bug 3.3", in "byzantine_dvc" "byzantine_dvc_identical_claims";
    "oversized-start-view": "a StartView of any size is accepted",
        caught by ["resource_limits"], from "Kimberlite Bug 3.4", in "byzantine_start_view" "byzantine_oversized_start_view";
    "invalid-repair-range": "a requested range of entries is not checked",
        caught by ["resource_limits"], from "Kimberlite Bug 3.5", in "byzantine_repair" "byzantine_invalid_repair_range";
    "vrr-client-crash": "a client that restarts keeps the request number and the reply of its previous session",
        caught by ["liveness"], from "VRR client session bug #1", in "client_sessions" "client_session_crash";
    "vrr-view-change-lockout": "a replica still treats requests as pending after a view change has removed them from its log",
        caught by ["liveness"], from "VRR client session bug #2", in "client_sessions" "client_session_view_change_lockout";
}

/// Switches these bugs on for this thread, and all others off.
pub fn switch(bugs: BugSet) {
    kimberlite_vsr::planted::switch(bugs.first());
}
