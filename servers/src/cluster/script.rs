//! The faults that a test orders itself, by lines such as `vopr fault cut n0 n1`. They belong to the test and not to a plan:
//! they also happen in dry runs, and last until the test ends them, whatever phase the run is in.

use sim::base::ids::REPLICAS_MAX;
use sim::{ReplicaId, ReplicaSet};

use super::file::Cluster;

const PREFIX: &str = "vopr fault ";

/// What a test has ordered for one machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Orders {
    /// The machines whose messages to it are lost, and those whose messages wait.
    pub cut: ReplicaSet,
    pub held: ReplicaSet,
    pub is_down: bool,
    /// It may be restarted before it has noticed a crash.
    pub crashes: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Script([Orders; REPLICAS_MAX]);

impl Script {
    pub(super) fn of(&self, machine: u8) -> Orders {
        self.0[usize::from(machine)]
    }

    /// Takes in a printed line, and says what happens. `None` if the line is no order.
    pub(super) fn read(&mut self, line: &str, cluster: &Cluster, nodes: u8) -> Option<Result<String, String>> {
        let words: Vec<_> = line.strip_prefix(PREFIX)?.split_whitespace().collect();
        let said = self.obey(&words, |name| (0..=nodes).find(|id| cluster.host_name(*id) == name), nodes);
        Some(said.ok_or_else(|| {
            format!(
                "a process printed `{line:.200}`\nhint: `cut`, `hold` and `release` take the names of two machines, and \
                 `crash` and `restart` that of a node"
            )
        }))
    }

    fn obey(&mut self, words: &[&str], find: impl Fn(&str) -> Option<u8>, nodes: u8) -> Option<String> {
        let (verb, machine) = (*words.first()?, find(words.last()?)?);
        let orders = self.0.get_mut(usize::from(machine))?;
        if let [_, from, to] = words {
            let source = ReplicaSet(1 << find(from)?);
            let (cut, held) = (orders.cut.without(source), orders.held.without(source));
            (orders.cut, orders.held) = match verb {
                "cut" => (cut.or(source), held),
                "hold" => (cut, held.or(source)),
                "release" => (cut, held),
                _ => return None,
            };
            return Some(format!("the test {verb}s the messages from {from} to {to}"));
        }
        let [_, name] = words.get(..2).filter(|_| words.len() == 2 && machine < nodes)? else { return None };
        match verb {
            "crash" => (orders.is_down, orders.crashes) = (true, orders.crashes + 1),
            "restart" => (orders.is_down, orders.crashes) = (false, orders.crashes + u32::from(!orders.is_down)),
            _ => return None,
        }
        Some(format!("the test {} {name}", if orders.is_down { "crashes" } else { "restarts" }))
    }

    /// Ends all its faults. Returns whether there were any.
    pub(super) fn end(&mut self) -> bool {
        let before = self.0;
        self.0 = before.map(|Orders { crashes, .. }| Orders { crashes, ..Orders::default() });
        self.0 != before
    }
}

impl Orders {
    pub(super) fn loses(self, source: u8) -> bool {
        self.is_down || self.cut.has(ReplicaId(source))
    }

    pub(super) fn holds(self, source: u8) -> bool {
        self.held.has(ReplicaId(source))
    }
}
