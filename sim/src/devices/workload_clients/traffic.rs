//! Traffic beyond the clients' shares: more clients, a rush at one node, and a load of many writes.

use super::{Client, WorkloadClients, nth};
use crate::base::ids::{CLIENTS_MAX, ClientId, ReplicaId};
use crate::base::random::{Domain, Keys, below};

/// A load ends when its replies have so many bytes. Transactions that read whole lists would take quadratic time.
const REPLY_BYTES_MAX: usize = 16 << 20;

#[derive(Clone, Debug, Default)]
pub(super) struct Load {
    /// The kinds of operations that only read.
    reads: Vec<u64>,
    calls: u64,
    reply_bytes: usize,
}

impl Load {
    /// The kinds that the next call of the load should not have. A read may return all that was written, so reads get ever rarer.
    pub(super) fn avoided(&mut self, keys: &Keys) -> &[u64] {
        self.calls += 1;
        let draw = keys.draw(Domain::Operation, u64::MAX, self.calls, 1);
        if below(draw, 4 + self.calls / 64) == 0 { &[] } else { &self.reads }
    }
}

impl WorkloadClients {
    pub(crate) fn count(&self) -> u16 {
        self.timing.clients
    }

    /// Adds clients until there are so many. Together they ask as often as the earlier ones did.
    pub(crate) fn grow(&mut self, count: u16) {
        let (before, after) = (self.count(), count.clamp(self.count(), CLIENTS_MAX as u16));
        // A unique value is computed from the number of clients, so all go on above the highest one so far.
        let highest = self.all.iter().map(|client| client.values).max().unwrap_or(0) * u64::from(before);
        let left: u32 = self.all.iter().map(|client| client.unasked).sum();
        for process in (self.processes..).take((after - before).into()) {
            let node = nth(self.settings.nodes, process.into());
            self.all.push(Client { session: 1, process, node, ..Client::default() });
        }
        for client in &mut self.all {
            (client.values, client.unasked) = (highest.div_ceil(after.into()), left.div_ceil(after.into()));
        }
        self.processes += u32::from(after - before);
        self.timing.clients = after;
        self.timing.think_max = self.timing.think_max * u64::from(after) / u64::from(before);
    }

    /// Each client makes so many more calls without a pause. Those that are idle make them at this node.
    pub(crate) fn rush(&mut self, node: ReplicaId, calls: u32) {
        for id in (0..self.count()).map(ClientId) {
            let client = &mut self.all[id.index()];
            (client.burst, client.unasked, client.failures) = (client.burst + calls, client.unasked + calls, 0);
            if client.waiting.is_none() {
                self.move_to(id, node);
            }
        }
    }

    /// The clients together make so many calls without a pause, in the place of what is left of an earlier load.
    pub(crate) fn load(&mut self, calls: u32) {
        let count = u32::from(self.count());
        (0..).zip(&mut self.all).for_each(|(id, client)| client.load = calls / count + u32::from(id < calls % count));
        if let Some(recorder) = self.recorder().filter(|_| calls > 0) {
            self.load = Load { reads: recorder.kinds_of_reads(), ..Load::default() };
        }
    }

    /// A reply of this size has arrived.
    pub(crate) fn count_reply(&mut self, bytes: usize) {
        self.load.reply_bytes += bytes;
        if self.load.reply_bytes > REPLY_BYTES_MAX {
            self.load(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::Value;

    use super::*;
    use crate::config::spec::Config;
    use crate::history::{Clients, End};
    use crate::workloads::Set;

    /// Lets the clients ask until they have finished. Returns their requests.
    fn requests(workload_clients: &mut WorkloadClients, keys: &Keys) -> Vec<Value> {
        let mut all = Vec::new();
        while !workload_clients.finished() {
            for id in (0..workload_clients.count()).map(ClientId) {
                let Some(at) = workload_clients.think(keys, 0, id) else { continue };
                let request: Value = workload_clients
                    .ask(keys, (at, 0), id, &mut crate::base::steps::StepFeed::default())
                    .unwrap()
                    .2
                    .operation();
                let reply =
                    serde_json::json!({ "type": format!("{}_ok", request["type"].as_str().unwrap()), "value": [] });
                workload_clients.end(keys, (at, 0), (id, None), End::Ok(&reply));
                all.push(request);
            }
        }
        all
    }

    #[test]
    fn a_load_has_few_reads_and_added_clients_repeat_no_value() {
        let keys = Keys::new(1);
        let mut workload_clients = WorkloadClients::new(Clients::of(Set::strong()), &Config::default(), &keys);
        let mut all = requests(&mut workload_clients, &keys);
        workload_clients.grow(16);
        workload_clients.load(5_000);
        all.extend(requests(&mut workload_clients, &keys));
        let elements: Vec<_> = all.iter().filter_map(|request| request["element"].as_u64()).collect();
        assert_eq!(all.len(), 5_040);
        assert!((4_800..5_000).contains(&elements.len()), "{}", elements.len());
        assert_eq!(BTreeSet::from_iter(&elements).len(), elements.len());
    }

    #[test]
    fn large_replies_end_a_load() {
        let keys = Keys::new(1);
        let mut workload_clients = WorkloadClients::new(Clients::of(Set::strong()), &Config::default(), &keys);
        workload_clients.load(5_000);
        workload_clients.count_reply(REPLY_BYTES_MAX + 1);
        assert_eq!(requests(&mut workload_clients, &keys).len(), 40);
    }
}
