//! The calls of the failover phase: each kind of operation that has worked so far has to work again, at the core.

use super::{Callers, Phase};
use crate::base::ids::{ClientId, ReplicaSet};
use crate::history::proof::after;

impl Callers {
    /// From now on, the clients ask only the core. Returns those that have to give up a call at another node.
    pub fn ask_core(&mut self, away: ReplicaSet) -> Vec<ClientId> {
        self.ask_all_nodes();
        self.heal();
        self.owed.clone_from(&self.worked);
        self.avoided = Some(self.settings.nodes.and(away)).filter(|away| *away != self.settings.nodes);
        self.settings.nodes = self.settings.nodes.without(self.avoided.unwrap_or_default());
        let mut stranded = Vec::new();
        for id in (0..self.count()).map(ClientId) {
            let client = &self.all[id.index()];
            match (away.has(client.node), &client.waiting) {
                (true, Some(_)) => stranded.push(id),
                (true, None) => self.move_to(id, after(self.settings.nodes, client.node)),
                (false, _) => {}
            }
        }
        stranded
    }

    /// Whether the calls are those that a core owes, which take no pause and are no part of a client's share.
    pub(super) fn is_probing(&self) -> bool {
        self.avoided.is_some() && !self.owed.is_empty()
    }

    pub fn is_served_by_core(&self) -> bool {
        self.owed.is_empty() && !self.served.is_empty()
    }

    /// The other nodes return. What the core has served says nothing about the cluster with them.
    pub fn ask_all_nodes(&mut self) {
        self.settings.nodes = self.settings.nodes.or(self.avoided.take().unwrap_or_default());
        (self.served, self.owed, self.serving, self.last_served) = Default::default();
        self.all.iter_mut().filter_map(|client| client.waiting.as_mut()).for_each(|it| it.phase = Phase::Faults);
    }
}
