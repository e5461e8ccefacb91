//! What the processes of a machine wait for, in brief, for the report of a hang.

use std::collections::BTreeSet;
use std::net::SocketAddrV4;

use crate::kernel::{Id, Kind, Machine, Wait, name_of};
use crate::model::calls::News;
use crate::model::tcp::Phase;

/// A process that waits.
#[derive(Clone, Debug)]
pub(crate) struct Waiting {
    pub program: String,
    /// The calls of its threads; empty if all of them compute.
    pub calls: BTreeSet<String>,
    /// Whether a thread has given up its turn in a loop.
    pub spins: bool,
    /// Whether a thread waits for a descriptor to be ready.
    pub awaits_descriptor: bool,
    /// Its open TCP connections.
    pub connections: Vec<Link>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Link {
    pub local: SocketAddrV4,
    pub peer: SocketAddrV4,
    /// Whether this end has connected, and not accepted.
    pub is_outgoing: bool,
}

impl Machine {
    /// Whether a process waits for TCP connections.
    pub(crate) fn is_listening(&self) -> bool {
        self.network.is_listening()
    }

    /// On how many ports processes wait for connections or datagrams.
    pub(crate) fn listening_ports(&self) -> u8 {
        self.network.listening_ports().try_into().unwrap_or(u8::MAX)
    }

    /// What has happened to its calls since it was asked last, each with the server's machine.
    pub(crate) fn take_calls(&mut self) -> Vec<(u8, News)> {
        std::mem::take(&mut self.network.calls)
    }

    /// Where a process last tried to connect.
    pub(crate) fn last_target(&self) -> Option<SocketAddrV4> {
        self.network.last_target
    }

    /// The processes of these commands.
    pub(crate) fn waiting(&self, commands: &[Id]) -> Vec<Waiting> {
        let link = |kind: &Kind| {
            let Kind::Socket(socket) = kind else { return None };
            let end = socket.end?;
            let it = self.network.connection(end);
            (it.phase == Phase::Open).then_some(Link { local: it.local, peer: it.peer, is_outgoing: end.1 })
        };
        let waiting = |process: Id| {
            let task = &self.tasks[&process];
            let threads = self.threads.values().filter(|it| it.process == process);
            let in_calls = threads.clone().filter(|it| !matches!(it.wait, Wait::Yielded | Wait::Resume));
            Waiting {
                program: task.started_as(),
                spins: threads.clone().any(|it| matches!(it.wait, Wait::Yielded)),
                awaits_descriptor: in_calls.clone().any(|it| {
                    matches!(&it.wait, Wait::Ready(wanted) if !wanted.is_empty()) || matches!(it.wait, Wait::Edge(..))
                }),
                calls: in_calls.map(|it| format!("`{}`", name_of(it.call.number))).collect(),
                connections: task.descriptors.values().filter_map(|(open, _)| link(&self.opens[open].kind)).collect(),
            }
        };
        self.processes_of(commands).into_iter().map(waiting).collect()
    }
}
