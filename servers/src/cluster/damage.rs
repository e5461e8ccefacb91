//! Whose data is lost in a run, through damaged files or an empty disk. That is a minority of the nodes, or one of at most two,
//! which then owe no service.

use sim::protocol::observation::SkipReason;
use sim::{ActionKind, ReplicaId, ReplicaSet};

use super::file::PowerLoss;
use crate::model::files::Files;

#[derive(Clone, Debug, Default)]
pub(super) struct Damage {
    /// The nodes that have lost data, and those of them whose files are damaged.
    pub hit: ReplicaSet,
    pub damaged: ReplicaSet,
    /// The nodes that have lost power.
    unpowered: ReplicaSet,
    /// The damaged nodes that have ended.
    pub stopped: ReplicaSet,
    /// The damage that the machines still have to do to their files.
    due: Vec<(ReplicaId, ActionKind)>,
}

impl Damage {
    /// Whether a node of a cluster with this many nodes may lose data.
    pub(super) fn may_hit(&self, node: ReplicaId, nodes: u8) -> Result<(), SkipReason> {
        let may = self.hit.has(node) || self.hit.len() < minority(nodes).max(1);
        may.then_some(()).ok_or(SkipReason::TooMuchDamage)
    }

    pub(super) fn order(&mut self, node: ReplicaId, what: ActionKind, nodes: u8) -> Result<(), SkipReason> {
        self.may_hit(node, nodes)?;
        self.hit.insert(node);
        self.damaged.insert(node);
        self.due.push((node, what));
        Ok(())
    }

    /// Whether a crash of this node is a power failure, and not only a kill.
    pub(super) fn cuts_power(&mut self, node: ReplicaId, nodes: u8, of: PowerLoss) -> bool {
        if of == PowerLoss::All || of == PowerLoss::Minority && self.unpowered.len() < minority(nodes) {
            self.unpowered.insert(node);
        }
        self.unpowered.has(node)
    }

    pub(super) fn wiped(&mut self, node: ReplicaId) {
        self.hit.insert(node);
    }

    /// Does the damage that is due to the files of a node. Returns a remark about each.
    pub(super) fn carry_out(&mut self, node: ReplicaId, files: &mut Files, nodes: u8) -> Vec<String> {
        let damage = |(_, what)| match files.damage(what, minority(nodes) == 0) {
            Some(bytes) => format!("the damage has changed {bytes} on the disk"),
            None => format!("no durable write is there to {what}"),
        };
        self.due.extract_if(.., |(target, _)| *target == node).map(damage).collect()
    }

    pub(super) fn is_damaged(&self, node: ReplicaId) -> bool {
        self.damaged.has(node)
    }

    pub(super) fn leaves_a_majority(&self, nodes: u8) -> bool {
        self.hit.len() <= minority(nodes)
    }
}

fn minority(nodes: u8) -> u32 {
    u32::from(nodes.saturating_sub(1) / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_minority_loses_power_throughout_a_run() {
        let cuts = |of| {
            let mut damage = Damage::default();
            [1, 0, 2, 1].map(|node| damage.cuts_power(ReplicaId(node), 3, of))
        };
        assert_eq!(cuts(PowerLoss::Minority), [true, false, false, true]);
        assert_eq!((cuts(PowerLoss::All), cuts(PowerLoss::None)), ([true; 4], [false; 4]));
    }

    #[test]
    fn a_minority_is_damaged_or_a_single_node() {
        let lost = ActionKind::LostWrite { target: sim::Target::Primary, zone: 0, record: 0 };
        let damaged = |nodes| {
            let mut damage = Damage::default();
            let count = (0..nodes).filter(|node| damage.order(ReplicaId(*node), lost, nodes).is_ok()).count();
            (count, damage.leaves_a_majority(nodes))
        };
        assert_eq!([1, 3, 5].map(damaged), [(1, false), (1, true), (2, true)]);
    }
}
