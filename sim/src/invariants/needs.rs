//! The features of a system without which an invariant, or one rule of it, is not checked.

use crate::protocol::profile::Feature::{
    Acknowledgements, BoundedLog, Clocks, Commits, Deduplication, Elections, KeepsUp, LastNormalView, Liars, Log,
    Membership, PaxosRules, RaftRules, Repair, Scrubber, Sessions, Snapshots, StepsDown, Timeouts,
};
use crate::protocol::profile::{Feature, Features, Profile};

const NEEDS: &[(&str, &[Feature])] = &[
    ("log_consistency", &[Log]),
    ("hash_chain", &[Log]),
    ("corruption_detection", &[Log]),
    ("vsr_agreement", &[Commits]),
    ("applied_position_monotonic", &[Commits]),
    ("exactly_once", &[Commits]),
    ("tenant_isolation", &[Commits]),
    ("mvcc_visibility", &[Commits]),
    ("kernel_command_validation", &[Commits]),
    ("durability", &[Commits]),
    ("vsr_prefix_property", &[Log, Commits]),
    ("commit_quorum", &[Log, Commits, Acknowledgements]),
    ("vsr_recovery_safety", &[Log, Acknowledgements]),
    ("view_monotonic", &[Elections]),
    ("view_quorum", &[Log, Elections]),
    ("needless_view_change", &[Elections]),
    ("vsr_view_change_safety", &[Log, Commits, Elections]),
    ("keeping_up", &[Commits, KeepsUp]),
    ("message_deduplication", &[Commits, Deduplication]),
    ("resource_limits", &[BoundedLog]),
    ("availability", &[Commits, Elections]),
    ("primary_abdication", &[Elections]),
    ("state_transfer", &[Snapshots]),
    ("reconfiguration_safety", &[Membership]),
    ("session_eviction", &[Commits, Sessions]),
    ("repair_budget", &[Repair]),
    ("repair_efficiency", &[Repair]),
    ("commit_timestamp_order", &[Clocks]),
    ("clock_offset_detection", &[Clocks]),
    ("scrub_completeness", &[Scrubber]),
    ("scrub_rate", &[Scrubber]),
    ("scrub_repair", &[Scrubber]),
    ("message_authentication", &[Liars]),
    // Single rules.
    ("a committed entry is lost", &[Log]),
    ("a vote does not say what its sender holds", &[LastNormalView]),
    ("recovered without the view that it acknowledged in", &[LastNormalView]),
];

/// The order in which an adapter best adds features, with the observations that each takes.
const STEPS: &[(Feature, &str)] = &[
    (Log, "`Appended` and `Truncated`, and `Loading` and `Recovered` at a start"),
    (Commits, "`Committed` and `Executed`"),
    (Acknowledgements, "`Acknowledged`"),
    (Elections, "`ViewChangeStarted`, `Voted` and `ViewStarted`"),
    (Snapshots, "`Checkpointed`, `LogDropped` and `StateInstalled`"),
    (Membership, "`ConfigurationAppended` and `Reconfigured`"),
];

/// Whether a system that misses these features is exempt from an invariant or a rule.
pub(crate) fn exempts(missed: Features, name: &str) -> bool {
    let has_family = !missed.has(RaftRules) || !missed.has(PaxosRules);
    // Without timeouts of its own, a Raft or a Paxos is held to those that its elections need.
    let lacks_bounds = missed.has(Timeouts)
        && match name {
            "availability" => !has_family,
            "primary_abdication" => !has_family || missed.has(StepsDown),
            _ => false,
        };
    // Signatures of BFT consensus are judged by `certificate`.
    let is_replaced = name == "message_authentication" && missed.has(Log) && !missed.has(Feature::Bft);
    lacks_bounds
        || is_replaced
        || NEEDS.iter().any(|(of, needs)| *of == name && needs.iter().any(|feature| missed.has(*feature)))
}

/// The feature that a system best adds next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextStep {
    /// The feature.
    pub feature: Feature,
    /// The observations that it takes, in words.
    pub observations: &'static str,
    /// The invariants that it switches on.
    pub invariants: Vec<&'static str>,
}

impl Profile {
    /// Whether an invariant is checked for a system with this profile.
    #[doc(hidden)]
    pub fn is_judged_by(&self, invariant: &str) -> bool {
        !exempts(self.missed(), invariant)
    }

    /// The next feature that switches more invariants on.
    #[doc(hidden)]
    pub fn next_step(&self) -> Option<NextStep> {
        if self.has(Feature::Bft) {
            return None;
        }
        let &(feature, observations) = STEPS.iter().find(|(feature, _)| self.misses(*feature))?;
        let then = self.with(&[feature]);
        let is_new = |name: &&str| then.is_judged_by(name) && !self.is_judged_by(name);
        let invariants = NEEDS.iter().map(|(name, _)| *name).filter(|name| !name.contains(' ')).filter(is_new);
        Some(NextStep { feature, observations, invariants: invariants.collect() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::NAMES;

    #[test]
    fn a_black_box_is_judged_by_what_clients_see_and_each_step_adds_invariants() {
        let mut profile = Profile::BLACK_BOX;
        let judged: Vec<_> = NAMES.iter().copied().filter(|name| profile.is_judged_by(name)).collect();
        assert_eq!(judged, ["linearizability", "livelock", "liveness", "no_panic", "property"]);
        while let Some(step) = profile.next_step() {
            assert!(!step.invariants.is_empty() && step.invariants.iter().all(|name| NAMES.contains(name)), "{step:?}");
            profile = profile.with(&[step.feature]);
        }
        assert!(NAMES.iter().all(|name| Profile::UNDECLARED.is_judged_by(name)));
    }
}
