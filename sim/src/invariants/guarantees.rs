//! The guarantees of a run: which invariants are enforced, and which violations are outside the fault model.
//!
//! With n members, replication quorum r and view-change quorum v (if the membership changes, there are no liars, and
//! the majorities of the later memberships overlap):
//!
//! - always: no panic in a correct replica, and bounded resources;
//! - safety: while the disks keep enough intact copies, and r + v - n > 2b for the b replicas
//!   that made false claims. Then every view-change quorum shares at least b + 1 correct replicas with every
//!   replication quorum. Crashes, partitions, clock faults and lies that contradict themselves do not affect safety;
//! - liveness: if safety is owed, and the replicas that made no false claims are enough for both quorums.
//!
//! If a primary equivocated (two entries for one view and op), safety also needs 2 (r - n) + v > 2b. Then more members of each
//! view-change quorum have a committed entry than can have another one for its position. If r = v = n - b, that is
//! n > 5b, the bound of "Fast Byzantine Consensus" (Martin and Alvisi 2006).
//!
//! BFT consensus owes everything while the replicas that made false claims weigh less than a third, and the steps of its correct replicas
//! always. A system that promises nothing under lies owes nothing beside a liar. In both, a panic or a hang beyond that is [`HARDENING`].

use crate::config::spec::Cluster;
use crate::invariants::{bft, livelock, liveness, no_panic, resource_limits};

/// The guarantees of a run beyond those that always hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Guarantees {
    /// Whether all safety invariants are owed.
    pub safety: bool,
    /// Whether the cluster has to converge after the start of the heal phase.
    pub liveness: bool,
}

impl Guarantees {
    /// All of them, or none.
    pub(crate) fn all_if(condition: bool) -> Self {
        Guarantees { safety: condition, liveness: condition }
    }
}

/// The name of violations that break no promise, but let a liar take a correct replica down.
pub const HARDENING: &str = "hardening";

/// The name of a violation of this invariant after lies that the system does not promise to survive.
pub(crate) fn as_hardening(name: &'static str) -> &'static str {
    if [no_panic::NAME, resource_limits::NAME, livelock::NAME].contains(&name) { HARDENING } else { name }
}

/// The guarantees of a run of this cluster. `liars` is the number of replicas that made well-formed false claims; lies
/// that only contradict themselves do not count. `equivocated` says whether a primary equivocated, and `damaged_beyond`
/// whether the disks were damaged beyond the damage budget.
pub fn guaranteed(cluster: &Cluster, liars: u32, equivocated: bool, damaged_beyond: bool) -> Guarantees {
    let [members, replication, view_change] =
        [cluster.size(), cluster.replication_quorum, cluster.view_change_quorum].map(u32::from);
    let outvoted = 2 * replication + view_change > 2 * (members + liars);
    let safety = !damaged_beyond && replication + view_change > members + 2 * liars && (outvoted || !equivocated);
    let honest = members.saturating_sub(liars);
    Guarantees { safety, liveness: safety && honest >= replication.max(view_change) }
}

/// Whether a violation of the invariant with this name is a failure of the run. Otherwise it is outside the fault model.
pub fn enforced(name: &str, guaranteed: Guarantees) -> bool {
    match name {
        no_panic::NAME
        | resource_limits::NAME
        | HARDENING
        | bft::DOUBLE_SIGNING
        | bft::LOCKING
        | bft::CERTIFICATE
        | bft::ACCOUNTABILITY => true,
        liveness::NAME | livelock::NAME => guaranteed.liveness,
        _ => guaranteed.safety,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::spec::Config;
    use crate::invariants::NAMES;

    const ALL: Guarantees = Guarantees { safety: true, liveness: true };
    const NONE: Guarantees = Guarantees { safety: false, liveness: false };

    fn cluster(replicas: u8, replication_quorum: u8, view_change_quorum: u8) -> Cluster {
        Cluster { replicas, replication_quorum, view_change_quorum, ..Config::default().cluster }
    }

    #[test]
    fn crashes_alone_leave_everything_guaranteed() {
        for (n, r, v) in [(1, 1, 1), (3, 2, 2), (5, 3, 3), (5, 2, 4), (8, 5, 5)] {
            assert_eq!(guaranteed(&cluster(n, r, v), 0, false, false), ALL, "{n} {r} {v}");
        }
        assert_eq!(guaranteed(&cluster(4, 2, 2), 0, false, false), NONE, "quorums that do not meet promise nothing");
    }

    #[test]
    fn one_liar_needs_larger_quorums() {
        assert_eq!(guaranteed(&cluster(3, 2, 2), 1, false, false), NONE);
        assert_eq!(guaranteed(&cluster(5, 3, 3), 1, false, false), NONE);
        assert_eq!(guaranteed(&cluster(5, 4, 4), 1, false, false), ALL);
        assert_eq!(guaranteed(&cluster(5, 4, 4), 2, false, false), NONE);
        assert_eq!(guaranteed(&cluster(5, 5, 4), 1, false, false), Guarantees { safety: true, liveness: false });
    }

    #[test]
    fn equivocation_and_too_much_damage_leave_only_what_is_always_guaranteed() {
        for guaranteed in [guaranteed(&cluster(5, 4, 4), 1, true, false), guaranteed(&cluster(3, 2, 2), 0, false, true)]
        {
            assert_eq!(guaranteed, NONE);
            let enforced: Vec<_> = NAMES.iter().filter(|name| enforced(name, guaranteed)).collect();
            assert_eq!(enforced, [&resource_limits::NAME, &no_panic::NAME]);
        }
    }

    #[test]
    fn larger_quorums_survive_equivocation() {
        for (n, r, v) in [(6, 5, 5), (7, 6, 6), (7, 6, 5)] {
            assert_eq!(guaranteed(&cluster(n, r, v), 1, true, false), ALL, "{n} {r} {v}");
        }
        assert_eq!(guaranteed(&cluster(7, 5, 5), 1, true, false), NONE);
        assert_eq!(guaranteed(&cluster(7, 6, 6), 2, true, false), NONE);
    }

    #[test]
    fn every_invariant_is_enforced_where_all_is_guaranteed() {
        assert!(NAMES.iter().all(|name| enforced(name, ALL)));
        assert!(!enforced("liveness", Guarantees { safety: true, liveness: false }));
        assert!(enforced("vsr_agreement", Guarantees { safety: true, liveness: false }));
    }
}
