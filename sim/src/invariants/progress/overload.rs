//! Names an overload as the likely reason why a cluster is late.
//!
//! A system may log a request again at each retry. If clients retry faster than its disks write, the backlog grows without end.
//! No bound on the settings tells that in advance, since it depends on how many writes the system makes for an entry.

use std::fmt::Write;

use crate::invariants::{Checkers, Violation, is_absence};
use crate::observers::cluster_view::ClusterView;

/// Retries during faults explain up to so many entries for each request and each view.
const ENTRIES_EACH: usize = 10;

impl Checkers {
    /// Only the words change. The violation keeps its rule, since a bug can multiply entries as well.
    pub(in crate::invariants) fn name_overload(&self, violation: &mut Violation, cluster_view: &ClusterView) {
        let (requests, entries) = (self.history.asked.len(), cluster_view.committed.len());
        let explained = requests.saturating_add(cluster_view.view_max as usize).saturating_mul(ENTRIES_EACH);
        let is_late = is_absence(violation.invariant) || violation.invariant == super::needless_view_change::NAME;
        if is_late && requests > 0 && entries > explained {
            _ = write!(
                violation.seen,
                "; the cluster seems overloaded, since {requests} requests have become {entries} entries: \
                 try a longer `workload.timeout` or a faster disk"
            );
        }
    }
}
