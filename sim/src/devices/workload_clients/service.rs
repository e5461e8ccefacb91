//! What the clients of a workload demand in each phase. While replicas stay away, each operation that has worked so far
//! has to work again at the others.

use super::WorkloadClients;
use crate::base::ids::{ClientId, ReplicaSet};
use crate::history::proof::after;
use crate::recovery::phase::RunPhase;
use crate::recovery::service::{Missing, Moment, Service, Shortfall};

impl Service for WorkloadClients {
    fn begin(&mut self, moment: &Moment) {
        match moment.phase {
            RunPhase::Failover { away } => self.avoid(away),
            RunPhase::Heal => self.ask_all_nodes(),
            RunPhase::FinalReads => self.begin_final_reads(moment.absent),
            _ => {}
        }
        self.phase = moment.phase;
    }

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        self.recorder()?;
        let keeps_failing =
            !self.guaranteed.is_empty() && moment.overdue_since.is_some_and(|at| self.guaranteed_since <= at);
        match moment.phase {
            RunPhase::Failover { .. } => {
                (!self.guaranteed.is_empty() || self.served.is_empty()).then_some(Missing::Service)
            }
            RunPhase::ServiceCheck => self.proof.as_ref()?.next.map(|_| Missing::Work),
            _ if self.finished() => None,
            RunPhase::Heal if keeps_failing => Some(Missing::Service),
            _ => Some(Missing::Work),
        }
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        let Some(recorder) = self.recorder() else { return Shortfall::Harmless };
        let since = if moment.phase.is_failover() { "" } else { " since the faults ended" };
        let guaranteed = self
            .guaranteed
            .values()
            .map(|call| format!("no operation like `{}` has succeeded{since}", recorder.describe(*call)));
        let waiting = self.all.iter().filter_map(|client| Some((client.waiting.as_ref()?.call, client.node)));
        let waiting = waiting.map(|(call, node)| format!("`{}` at {node} has not succeeded", recorder.describe(call)));
        let queued = self.reads.iter().map(|read| format!("a final read at {} has not succeeded", read.node));
        let of_failover = moment.phase.is_failover().then(|| "new requests have no reply".into());
        guaranteed
            .chain(waiting)
            .chain(queued)
            .chain(of_failover)
            .next()
            .map_or(Shortfall::Harmless, Shortfall::Unanswered)
    }

    fn has_asked(&self) -> bool {
        self.recorder().is_some()
    }
}

impl WorkloadClients {
    /// From now on, the clients ask only the other nodes.
    fn avoid(&mut self, away: ReplicaSet) {
        self.ask_all_nodes();
        self.heal();
        self.guaranteed.clone_from(&self.worked);
        self.avoided = Some(self.settings.nodes.and(away)).filter(|away| *away != self.settings.nodes);
        self.settings.nodes = self.settings.nodes.without(self.avoided.unwrap_or_default());
        for id in (0..self.count()).map(ClientId) {
            let client = &self.all[id.index()];
            if away.has(client.node) && client.waiting.is_none() {
                self.move_to(id, after(self.settings.nodes, client.node));
            }
        }
    }

    /// The clients that wait for one of these nodes.
    pub(crate) fn waiting_at(&self, nodes: ReplicaSet) -> Vec<ClientId> {
        let waits = |id: &ClientId| self.all[id.index()].waiting.is_some() && nodes.has(self.all[id.index()].node);
        (0..self.count()).map(ClientId).filter(waits).collect()
    }

    /// Whether the calls are those of the failover phase, which take no pause and are no part of a client's share.
    pub(super) fn is_probing(&self) -> bool {
        self.avoided.is_some() && !self.guaranteed.is_empty()
    }

    /// The other nodes return. What was served without them says nothing about the cluster with them.
    fn ask_all_nodes(&mut self) {
        self.settings.nodes = self.settings.nodes.or(self.avoided.take().unwrap_or_default());
        (self.served, self.guaranteed, self.serving, self.last_served) = Default::default();
        self.all.iter_mut().filter_map(|client| client.waiting.as_mut()).for_each(|it| it.phase = RunPhase::Faults);
    }
}
