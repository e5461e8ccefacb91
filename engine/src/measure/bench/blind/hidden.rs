//! The bugs of the blind benchmark: those that no script was written for.

use crate::measure::bench::trial::ANY_RULE;

/// A bug that the search is not told about.
#[derive(Clone, Copy, Debug)]
pub struct Hidden {
    /// The system that has it, or the file of its cluster of servers.
    pub system: &'static str,
    /// The planted bug, or a name for the finding.
    pub name: &'static str,
    /// For a finding in a published library: its rule and its step, as in a list of known bugs.
    pub cause: Option<(&'static str, Option<&'static str>)>,
    /// Whether it is held out: the search is not tuned on it.
    pub is_aside: bool,
}

impl Hidden {
    /// Whether the system is a cluster of servers.
    pub fn is_cluster(&self) -> bool {
        crate::base::system_file::is_one(self.system)
    }

    /// Whether this stands for a safe configuration, in which a search should find nothing.
    pub fn is_safe(&self) -> bool {
        self.cause.is_some_and(|(rule, _)| rule == ANY_RULE)
    }
}

const fn planted(system: &'static str, name: &'static str, is_aside: bool) -> Hidden {
    Hidden { system, name, cause: None, is_aside }
}

const fn finding(system: &'static str, name: &'static str, rule: &'static str, is_aside: bool) -> Hidden {
    Hidden { system, name, cause: Some((rule, None)), is_aside }
}

/// The needles of `textbook-raft`, the planted bugs of `vsr` without a scenario, and findings that take more than a hundred runs.
/// Every third is held out, except `crash-loop-wipes-disk`, on which the search was tuned.
pub const HIDDEN: &[Hidden] = &[
    planted("textbook-raft", "changes-before-commit", false),
    planted("textbook-raft", "commits-earlier-terms", false),
    planted("textbook-raft", "deposed-leader-truncates", true),
    planted("textbook-raft", "earlier-terms-unanswered", false),
    planted("textbook-raft", "late-acknowledgement-counts", false),
    planted("textbook-raft", "leaving-leader-forgets", true),
    planted("textbook-raft", "snapshot-keeps-later-members", false),
    planted("textbook-raft", "snapshot-of-uncommitted-members", false),
    planted("textbook-raft", "truncated-members-stay", true),
    planted("vsr", "checkpoint-falls-back", false),
    planted("vsr", "configuration-in-header-only", false),
    planted("vsr", "crash-loop-wipes-disk", false),
    planted("vsr", "deposed-primary-not-told", false),
    planted("vsr", "false-start-kept", false),
    planted("vsr", "left-behind-for-ever", true),
    planted("vsr", "missed-change-ignored", false),
    planted("vsr", "new-member-leads-twice", false),
    planted("vsr", "old-members-lead-on", true),
    planted("vsr", "older-checkpoint-covers-state", false),
    planted("vsr", "rest-of-lost-log-kept", false),
    planted("vsr", "skipped-request-keeps-marks", true),
    planted("vsr", "state-durable-before-view", false),
    finding("noraft", "noraft-6", "liveness: requests are not answered", false),
    finding("omnipaxos-strict", "omnipaxos-5", "liveness: replicas differ in their logs", true),
    finding("omnipaxos-strict", "omnipaxos-6", "liveness: replicas are in different views", false),
    finding(
        "openraft",
        "openraft-2",
        "no_panic: panicked at openraft/src/node.rs: openraft has stopped: when Read Snapshot(None): replication channel closed",
        false,
    ),
    finding("raft", "raft-10", "liveness: a replica is not normal", true),
    planted("vsr", "outsider-never-follows", false),
    planted("vsr", "commit-never-proven", false),
    planted("vsr", "unknown-session-ignored", true),
    planted("vsr", "own-checkpoint-awaited", false),
    planted("vsr", "leftover-comes-back", false),
    planted("vsr", "misled-log-cut-too-far", true),
    planted("vsr", "equivocation-never-compared", false),
    planted("vsr", "second-start-not-recorded", false),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::bench::needles;
    use crate::systems::default_system;

    #[test]
    fn all_bugs_without_a_script_are_listed_and_every_third_is_held_out() {
        let listed = |system| HIDDEN.iter().filter(move |bug| bug.system == system).map(|bug| bug.name);
        let without_script = default_system().bugs.iter().filter(|bug| bug.scenarios.is_empty());
        let mut names: Vec<_> = without_script.map(|bug| bug.name).collect();
        names.sort_unstable();
        let mut of_vsr: Vec<_> = listed("vsr").collect();
        of_vsr.sort_unstable();
        assert!(of_vsr == names && listed("textbook-raft").eq(needles::of_system("textbook-raft")));
        for (place, bug) in HIDDEN.iter().enumerate() {
            assert_eq!(bug.is_aside, place % 3 == 2 && bug.name != "crash-loop-wipes-disk", "{}", bug.name);
        }
    }
}
