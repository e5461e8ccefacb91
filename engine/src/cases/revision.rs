//! What has changed since earlier releases wrote their files.

/// The revision of the behaviour of the simulator and its adapters. It grows whenever a case gets another trace; `just renew` then
/// brings the kept files up to date.
pub const REVISION: u32 = 3;

/// The planted bugs that a system once had, with the reason why they are gone.
const WITHDRAWN: &[(&str, &str, &str)] =
    &[("vsr", "outsider-seconds-anyone", "the protocol is correct without the check that it left out")];

/// The rules that have moved, with the invariant that had them and the one that has them now.
const MOVED: &[(&str, &str, &str)] = &[
    ("committed without a quorum", "reconfiguration_safety", "commit_quorum"),
    ("a view started without a quorum", "reconfiguration_safety", "view_quorum"),
];

/// The rules that came with revision 3.
const ADDED: &[&str] = &[
    "availability: a quorum that could serve does not",
    "commit_quorum: committed an entry of an earlier view by its copies alone",
    "commit_quorum: committed before the acknowledgements had arrived",
    "corruption_detection: a copy is missing",
    "corruption_detection: damage that a start has read is never repaired",
    "linearizability: a new primary answered a read before it had committed its log",
    "linearizability: a read was answered before a quorum had confirmed the primary",
    "liveness: a backup forwards no request",
    "liveness: a backup takes entries and learns of no commit",
    "liveness: a new primary waits for a request before it commits its log",
    "liveness: a transfer has no effect",
    "log_consistency: a primary removed entries of its own view",
    "log_consistency: acknowledges what its primary does not hold",
    "message_authentication: a spoiled proof is accepted",
    "needless_view_change: left a primary that it hears",
    "needless_view_change: stepped down although a quorum answers",
    "needless_view_change: voted against a primary that it hears",
    "primary_abdication: leads on without a quorum",
    "property: a leader decides in time what a quorum has accepted",
    "property: a node does what an event demands",
    "property: a server does what an event demands",
    "property: a snapshot replaces the decided entries",
    "reconfiguration_safety: changed the members before it had committed in its view",
    "state_transfer: takes no snapshot",
    "view_quorum: a candidate does not ask a member",
    "view_quorum: a view started on votes that its primary had not received",
    "view_quorum: voted for two candidates in one view",
    "vsr_recovery_safety: dropped an entry that it had acknowledged in this view",
    "vsr_recovery_safety: recovered without its vote",
    "vsr_view_change_safety: a view started without the newest log of its votes",
    "vsr_view_change_safety: voted for a candidate with an older log",
];

/// The rules that did not judge a system when a file of this revision was written. They may end its run before the
/// violation that it shows.
pub fn added_since(revision: Option<u32>) -> &'static [&'static str] {
    if revision < Some(3) { ADDED } else { &[] }
}

/// Why a planted bug that a stored case names is gone, if it is.
pub fn withdrawn(system: &str, bug: &str) -> Option<&'static str> {
    WITHDRAWN.iter().find(|(of, name, _)| (*of, *name) == (system, bug)).map(|(.., why)| *why)
}

/// The invariant that has a stored rule today.
pub fn invariant_of<'a>(invariant: &'a str, rule: &str) -> &'a str {
    MOVED.iter().find(|(moved, from, _)| (*moved, *from) == (rule, invariant)).map_or(invariant, |(.., to)| to)
}

#[cfg(test)]
mod tests {
    use scenarios::Scenario;

    use super::*;
    use crate::systems::{Engine, SYSTEMS};

    /// If this fails after a deliberate change: raise the revision, add its digest, and run `just renew`.
    #[test]
    fn the_revision_changes_with_the_traces() {
        const DIGESTS: [u64; REVISION as usize] = [0x95f1_1f84_2a2d_eabf; 3];
        let mut engine = Engine::without_coverage(&SYSTEMS[0]);
        let built_in = Scenario::all().filter(|scenario| scenario.kind.is_some());
        let digests = built_in.map(|scenario| engine.run(&scenario.random_case("vsr", &[], 1), false).digest);
        let digest = digests.fold(0, u64::wrapping_add);
        assert_eq!(Some(&digest), DIGESTS.last(), "{digest:#x}");
    }
}
