//! The membership in the log, and the reports about it. A configuration is in force as soon as it is in the log.

use std::collections::BTreeSet;

use openraft::Membership;
use vopr::host::NodeSet;
use vopr::{Configuration, Observation, ReplicaId, ReplicaSet};

/// The configurations in a replica's log.
#[derive(Clone, Debug)]
pub(crate) struct Members {
    me: ReplicaId,
    /// How many times the members had been changed when the log began.
    epoch: u64,
    /// The configuration with which the log begins, and those that changed it, in order.
    log: Vec<Configuration>,
}

/// The old and the new voters. Learners are no members here.
fn configuration(op: u64, membership: &Membership<u64, ()>) -> Option<Configuration> {
    let voters = |ids: &BTreeSet<u64>| ids.iter().copied().collect::<NodeSet>().replicas();
    let parts = membership.get_joint_config();
    Some(Configuration { op, old: voters(parts.first()?), new: voters(parts.last()?) })
}

impl Members {
    /// The members of a new cluster.
    pub fn new(me: ReplicaId, initial: ReplicaSet) -> Self {
        Members { me, epoch: 0, log: vec![Configuration { op: 0, old: initial, new: initial }] }
    }

    /// The configuration that is in force.
    pub fn last(&self) -> Configuration {
        *self.log.last().expect("the log begins with one")
    }

    /// The configuration after `op`.
    fn at(&self, op: u64) -> Configuration {
        *self.log.iter().rfind(|configuration| configuration.op <= op).unwrap_or(&self.log[0])
    }

    /// Whether the replica is a member after `op`.
    pub fn has_me(&self, op: u64) -> bool {
        self.at(op).has(self.me)
    }

    /// How many times the members have been changed up to `op`.
    pub fn epoch(&self, op: u64) -> u64 {
        let changes = self.log[1..].iter().filter(|change| change.op <= op && !change.is_joint());
        self.epoch + changes.count() as u64
    }

    /// The log begins with this membership, of `op`.
    pub fn install(&mut self, op: u64, epoch: u64, membership: &Membership<u64, ()>) {
        if let Some(first) = configuration(op, membership) {
            self.epoch = epoch;
            self.log.retain(|configuration| configuration.op > op);
            self.log.insert(0, first);
        }
    }

    /// A membership was appended to the log. Returns the report, if the voters have changed.
    pub fn appended(&mut self, op: u64, membership: &Membership<u64, ()>) -> Option<Observation> {
        let next = configuration(op, membership)?;
        let Configuration { old, new, .. } = next;
        if (old, new) == (self.last().old, self.last().new) {
            return None;
        }
        self.log.push(next);
        Some(Observation::ConfigurationAppended { op, old, new })
    }

    /// The log now ends at `op`.
    pub fn truncated(&mut self, op: u64) {
        while self.log.len() > 1 && self.last().op > op {
            self.log.pop();
        }
    }

    /// The entry at `op` is committed. Returns the reports of a change that is complete now.
    pub fn committed(&self, op: u64) -> impl Iterator<Item = Observation> + use<> {
        let place = self.log[1..].iter().position(|change| change.op == op && !change.is_joint());
        let epoch = self.epoch(op);
        let reports = place.map(|place| {
            let (before, after) = (self.log[place], self.log[place + 1]);
            let retired = before.has(self.me) && !after.has(self.me);
            let members = after.new;
            [Some(Observation::Reconfigured { epoch, members }), retired.then_some(Observation::Retired { epoch })]
        });
        reports.into_iter().flatten().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The bits of each part are its members.
    fn membership(parts: &[u8]) -> Membership<u64, ()> {
        let parts: Vec<BTreeSet<u64>> = parts.iter().map(|part| NodeSet((*part).into()).iter().collect()).collect();
        let nodes: BTreeSet<u64> = parts.iter().flatten().copied().collect();
        Membership::new(parts, nodes)
    }

    #[test]
    fn a_change_is_reported_once_it_is_complete() {
        let mut members = Members::new(ReplicaId(0), ReplicaSet(7));
        assert_eq!(members.appended(1, &membership(&[0b111])), None, "the first entry names the initial members");
        assert!(members.appended(5, &membership(&[0b111, 0b110])).is_some());
        assert_eq!(members.committed(5).count(), 0);
        assert!(members.appended(7, &membership(&[0b110])).is_some());
        let reports: Vec<_> = members.committed(7).collect();
        let changed = Observation::Reconfigured { epoch: 1, members: ReplicaSet(6) };
        assert_eq!(reports, [changed, Observation::Retired { epoch: 1 }]);
        assert!(members.has_me(6) && !members.has_me(7));
        members.truncated(6);
        assert_eq!((members.last().op, members.epoch(9)), (5, 0));
        members.install(9, 4, &membership(&[0b101]));
        assert_eq!((members.last().new, members.epoch(9)), (ReplicaSet(5), 4));
    }
}
