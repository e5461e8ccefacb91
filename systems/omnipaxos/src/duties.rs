//! What messages and ticks demand of a server, by their content. An adapter works without this: it only names a fault sooner.
//!
//! The simulator's rules read no content, and the crate promises nothing about a single server, so they see few neglected duties.
//! Source: figures 3 and 4 of "Omni-Paxos" (2023), and the documentation of `ServerConfig`.

use std::collections::{BTreeMap, BTreeSet};

use omnipaxos::OmniPaxosConfig;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::{Compaction, PaxosMessage, PaxosMsg};
use vopr::properties::{always_or_unreachable, suspect};

use crate::storage::Command;
use crate::version::Library;

/// Tells whether a message is of some kind.
type Kind = fn(&PaxosMsg<Command>) -> bool;
const PREPARE: Kind = |it| matches!(it, PaxosMsg::Prepare(_));
const PREPARE_REQUEST: Kind = |it| matches!(it, PaxosMsg::PrepareReq(_));

/// What has to hold after an event.
enum Guaranteed {
    Sends(u64, Kind),
    Decides(usize),
    Compacts(usize),
}

/// After so many ticks in which a leader decides nothing of what a quorum has accepted, it is stuck.
const STUCK_AFTER: u64 = 50;

/// The duties of one server.
#[derive(Default)]
pub struct Duties {
    peers: Vec<u64>,
    quorum: usize,
    resends_after: u64,
    ticks: u64,
    guaranteed: Vec<(Guaranteed, &'static str)>,
    /// The last ballot that this process has prepared, who has not answered that, who has promised it, and what those have accepted in it.
    led: Option<Ballot>,
    silent: BTreeSet<u64>,
    following: BTreeSet<u64>,
    accepted: BTreeMap<u64, usize>,
    /// The decided index, and for how many ticks a quorum has been beyond it.
    stuck: (usize, u64),
}

impl Duties {
    pub fn new(config: &OmniPaxosConfig) -> Self {
        let OmniPaxosConfig { cluster_config: cluster, server_config: server } = config;
        Duties {
            peers: cluster.nodes.iter().copied().filter(|pid| *pid != server.pid).collect(),
            quorum: cluster.flexible_quorum.map_or(cluster.nodes.len() / 2 + 1, |sizes| sizes.write_quorum_size),
            resends_after: server.resend_message_tick_timeout,
            ..Duties::default()
        }
    }

    /// The server is told of a new connection.
    pub fn reconnects(&mut self, to: u64) {
        self.guaranteed
            .push((Guaranteed::Sends(to, PREPARE_REQUEST), "a server asks for a Prepare on a new connection"));
    }

    /// The server is about to handle a message.
    pub fn receives(&mut self, server: &Library, message: &Message<Command>) {
        let Message::SequencePaxos(PaxosMessage { from, msg, .. }) = message else { return };
        let (promise, accepts) = (server.get_promise(), accepts(server));
        let leads = self.led == Some(promise);
        let answers = |kind: Kind, duty| Some((Guaranteed::Sends(*from, kind), duty));
        let follows = |ballot: Ballot, decided| match ballot.cmp(&promise) {
            std::cmp::Ordering::Less => {
                answers(|it| matches!(it, PaxosMsg::NotAccepted(_)), "an old leader is told so")
            }
            std::cmp::Ordering::Equal => {
                Some((Guaranteed::Decides(decided), "a follower decides what its leader says"))
            }
            std::cmp::Ordering::Greater => answers(PREPARE_REQUEST, "a server asks an unknown leader for a Prepare"),
        };
        let guaranteed = match msg {
            PaxosMsg::Prepare(it) if it.n > promise => {
                answers(|it| matches!(it, PaxosMsg::Promise(_)), "a higher ballot gets a promise")
            }
            PaxosMsg::AcceptDecide(it) => follows(it.n, it.decided_idx),
            PaxosMsg::Decide(it) => follows(it.n, it.decided_idx),
            PaxosMsg::PrepareReq(it) if leads && it.n <= promise => {
                self.silent.insert(*from);
                self.following.remove(from);
                answers(PREPARE, "a leader prepares a server that asks for it")
            }
            PaxosMsg::Promise(it) if leads && it.n == promise => {
                self.silent.remove(from);
                self.following.insert(*from);
                answers(|it| matches!(it, PaxosMsg::AcceptSync(_)), "a late promise gets the log").filter(|_| accepts)
            }
            PaxosMsg::NotAccepted(it) if it.n > promise => {
                self.silent.remove(from);
                self.following.remove(from);
                None
            }
            PaxosMsg::Accepted(it) if leads && it.n == promise => {
                self.accepted.insert(*from, it.accepted_idx);
                let guaranteed =
                    (Guaranteed::Decides(it.accepted_idx), "a leader decides an index that a quorum has accepted");
                let is_chosen = self.is_chosen(it.accepted_idx);
                self.guaranteed.extend(is_chosen.then_some(guaranteed));
                let is_news = is_chosen && it.accepted_idx > server.get_decided_idx() && self.following.contains(from);
                let tells: Kind = |it| matches!(it, PaxosMsg::Decide(_) | PaxosMsg::AcceptDecide(_));
                answers(tells, "a leader tells what it decides").filter(|_| is_news && accepts)
            }
            PaxosMsg::Compaction(Compaction::Trim(index) | Compaction::Snapshot(Some(index))) => (*index
                <= server.get_decided_idx())
            .then_some((Guaranteed::Compacts(*index), "a server compacts when told")),
            _ => None,
        };
        self.guaranteed.extend(guaranteed);
    }

    /// Marks the known step by which a single server stays behind. The server is about to handle the message.
    pub fn mark_known_bug(server: &Library, message: &Message<Command>) {
        if let Message::SequencePaxos(PaxosMessage { msg: PaxosMsg::AcceptSync(sync), .. }) = message
            && sync.n == server.get_promise()
            && accepts(server)
        {
            suspect("a follower ignores a second AcceptSync");
        }
    }

    fn is_chosen(&self, index: usize) -> bool {
        1 + self.accepted.values().filter(|accepted| **accepted >= index).count() >= self.quorum
    }

    /// The server has handled a tick.
    pub fn ticked(&mut self, server: &Library) {
        self.ticks += 1;
        let (promise, decided) = (server.get_promise(), server.get_decided_idx());
        let leads = self.led == Some(promise);
        let is_stuck = leads && self.stuck.0 == decided && self.is_chosen(decided.saturating_add(1));
        self.stuck = (decided, if is_stuck { self.stuck.1 + 1 } else { 0 });
        always_or_unreachable!(self.stuck.1 < STUCK_AFTER, "a leader decides in time what a quorum has accepted");
        if !self.ticks.is_multiple_of(self.resends_after) {
            return;
        }
        if leads {
            self.guaranteed
                .extend(self.silent.iter().map(|to| (Guaranteed::Sends(*to, PREPARE), "a leader repeats its Prepare")));
        } else if !accepts(server) && self.peers.contains(&promise.pid) {
            let asks: Kind = |it| matches!(it, PaxosMsg::Promise(_) | PaxosMsg::PrepareReq(_));
            self.guaranteed.push((Guaranteed::Sends(promise.pid, asks), "a follower asks for the log until it has it"));
        }
    }

    /// The first duty of the last event that the server has neglected, if it sends these messages.
    pub fn neglected(&mut self, server: &Library, sent: &[Message<Command>]) -> Option<&'static str> {
        let sent = || sent.iter().filter_map(|it| if let Message::SequencePaxos(it) = it { Some(it) } else { None });
        if self.led != Some(server.get_promise()) && sent().any(|it| PREPARE(&it.msg)) {
            (self.led, self.silent) = (Some(server.get_promise()), self.peers.iter().copied().collect());
            self.following.clear();
            self.accepted.clear();
        }
        let is_done = |guaranteed: &Guaranteed| match *guaranteed {
            Guaranteed::Sends(to, kind) => sent().any(|it| it.to == to && kind(&it.msg)),
            // A follower that has missed a message waits for the log.
            Guaranteed::Decides(index) => server.get_decided_idx() >= index || !accepts(server),
            Guaranteed::Compacts(index) => server.get_compacted_idx() >= index,
        };
        self.guaranteed.drain(..).find(|(guaranteed, _)| !is_done(guaranteed)).map(|(_, duty)| duty)
    }
}

fn accepts(server: &Library) -> bool {
    server.get_current_leader().is_some_and(|(_, accepts)| accepts)
}

#[cfg(test)]
mod tests {
    use omnipaxos::{ClusterConfig, ServerConfig};

    use super::*;
    use crate::storage::Shared;
    use crate::version::outgoing;

    #[test]
    fn the_crate_does_its_duties_and_a_server_that_does_nothing_is_named() {
        let mut servers = [1, 2, 3].map(|pid| {
            let cluster_config = ClusterConfig { configuration_id: 1, nodes: vec![1, 2, 3], flexible_quorum: None };
            let config = OmniPaxosConfig { cluster_config, server_config: ServerConfig { pid, ..Default::default() } };
            (Duties::new(&config), config.build(Shared::default()).unwrap())
        });
        let (duties, leader) = &mut servers[0];
        leader.try_become_leader();
        leader.append(Command { proposal: 1, bytes: [].into() }).unwrap();
        let (mut messages, mut named) = (outgoing(leader), BTreeSet::new());
        assert_eq!(duties.neglected(leader, &messages), None);
        while !messages.is_empty() {
            let message = messages.remove(0);
            let (duties, server) = &mut servers[message.get_receiver() as usize - 1];
            duties.receives(server, &message);
            named.extend(duties.neglected(server, &[]));
            duties.receives(server, &message);
            server.handle_incoming(message);
            let sent = outgoing(server);
            assert_eq!(duties.neglected(server, &sent), None);
            messages.extend(sent);
        }
        let expected = [
            "a follower decides what its leader says",
            "a higher ballot gets a promise",
            "a late promise gets the log",
            "a leader decides an index that a quorum has accepted",
        ];
        assert_eq!(named, expected.into());
    }
}
