//! The network of one machine: its ports, its TCP connections and its datagrams. Machine `i` has the address 10.0.0.`i + 1`.
//! Packets to the machine itself arrive at once; the others are handed to the world, which has the delays and the faults.
//!
//! Left out: IPv6 between machines, multicast, and all of ICMP except the answer of a closed port.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::{Ipv4Addr, SocketAddrV4};

use rustix::io::Errno;
use sim::base::random::prf;
use sim::{ReplicaId, ReplicaSet, Time};

use super::Table;
use super::addresses::{ANY_OF_BOTH, LOOPBACK_V6, covers, is_broadcast, is_ipv6, is_wildcard};
use super::calls::{CallNews, News};
use super::neighbours::Neighbours;
use super::tcp::{Connection, Phase, Segment, Tuning};

/// The ports that the machine chooses from.
pub(crate) const EPHEMERAL: std::ops::Range<u16> = 32_768..61_000;
pub(crate) const DATAGRAM_MAX: usize = 65_507;
/// What a datagram takes of a buffer besides its bytes.
const DATAGRAM_OVERHEAD: usize = 256;
/// How many bytes of a datagram come back from a closed port.
const QUOTED_MAX: usize = 520;

/// A connection, and whether this is the end that opened it.
pub(crate) type End = (u64, bool);

/// What travels between machines.
#[derive(Clone, Debug)]
pub struct Packet {
    pub(crate) source: SocketAddrV4,
    pub(crate) target: SocketAddrV4,
    pub(crate) body: Body,
}

#[derive(Clone, Debug)]
pub(crate) enum Body {
    Datagram(Vec<u8>, Header),
    /// The source has no socket for a datagram of the target, which began with these bytes.
    Unreachable(Vec<u8>, Protocol),
    Segment(End, Segment),
}

/// The fields of a datagram's headers that programs set and read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Header {
    pub protocol: Protocol,
    /// How many bytes the checksum of UDP-Lite covers, if not all.
    pub coverage: Option<u16>,
    pub type_of_service: u8,
    pub time_to_live: u8,
}

#[derive(Clone, Debug)]
pub(crate) struct Datagram {
    pub source: SocketAddrV4,
    pub target: Ipv4Addr,
    pub header: Header,
    pub bytes: Vec<u8>,
    pub arrived_at: Time,
}

impl Packet {
    /// Whether a program has sent it, and not TCP by itself.
    pub(crate) fn is_traffic(&self) -> bool {
        match &self.body {
            Body::Segment(_, Segment::Data { bytes, .. }) => !bytes.is_empty(),
            body => matches!(body, Body::Datagram(..) | Body::Segment(_, Segment::Open)),
        }
    }

    /// Its size on a link, with headers.
    pub(crate) fn size(&self) -> u64 {
        match &self.body {
            Body::Datagram(bytes, _) | Body::Segment(_, Segment::Data { bytes, .. }) => 40 + bytes.len() as u64,
            Body::Segment(..) | Body::Unreachable(..) => 40,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Protocol {
    Tcp,
    Udp,
    UdpLite,
}

/// Several sockets can be bound to one port, so each binding also has a serial number.
pub(crate) type PortId = (Protocol, u16, u64);

/// The binding of a socket to a port.
#[derive(Clone, Debug)]
pub(crate) struct Port {
    pub address: SocketAddrV4,
    pub tuning: Tuning,
    /// If it listens: no more connections are taken while more than so many wait to be accepted.
    pub backlog: Option<usize>,
    pub connections: VecDeque<End>,
    pub datagrams: VecDeque<Datagram>,
    /// The only sender whose datagrams it takes.
    pub peer: Option<SocketAddrV4>,
    /// Reported once.
    pub error: Option<Errno>,
    /// The error queue: the target and the first bytes of each datagram that has met a closed port.
    pub refused: VecDeque<(SocketAddrV4, Vec<u8>)>,
    pub edges: u64,
}

impl Port {
    fn takes(&self, source: SocketAddrV4, target: SocketAddrV4) -> bool {
        overlap(self.address, target) && self.peer.is_none_or(|peer| peer == source)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Network {
    machine: u8,
    machines: u8,
    /// The machines that have their second address.
    pub moved: ReplicaSet,
    pub neighbours: Neighbours,
    /// Whether TCP backs off as far as it does on Linux.
    pub backs_off: bool,
    /// Differs with each start, so that no old segment is taken for one of a new connection.
    seed: u64,
    ports: BTreeMap<PortId, Port>,
    bindings: u64,
    /// An end stays after it is closed, and answers segments that come late.
    connections: Table<End, Connection>,
    /// The ends that have a deadline, by that deadline.
    timed: BTreeSet<(Time, End)>,
    last_port: u16,
    /// Where a process last tried to connect.
    pub last_target: Option<SocketAddrV4>,
    /// What has happened to the calls to other machines, each with that machine.
    pub calls: Vec<(u8, News)>,
    /// When a client last sent a datagram.
    asked_at: Time,
    /// The packets for other machines.
    pub out: Vec<(u8, Packet)>,
    /// Its own clock, and by how much that is ahead of the machine's, which begins anew when killed processes start again.
    pub now: Time,
    ahead: Time,
}

pub(crate) fn address_of(machine: u8) -> Ipv4Addr {
    Ipv4Addr::new(10, 0, 0, machine + 1)
}

/// Its text is longer than that of the first, so a resolver that compares the size of `/etc/hosts` sees the change.
fn second_address_of(machine: u8) -> Ipv4Addr {
    address_of(machine + 100)
}

fn overlap(one: SocketAddrV4, other: SocketAddrV4) -> bool {
    one.port() == other.port() && (covers(*one.ip(), *other.ip()) || covers(*other.ip(), *one.ip()))
}

impl Network {
    pub(crate) fn new(machine: u8, machines: u8, seed: u64) -> Self {
        let (ports, connections, timed, out, moved) = Default::default();
        Network {
            machine,
            machines,
            moved,
            neighbours: Neighbours::default(),
            backs_off: false,
            seed,
            ports,
            bindings: 0,
            connections,
            timed,
            last_port: 0,
            last_target: None,
            calls: Vec::new(),
            asked_at: 0,
            out,
            now: 0,
            ahead: 0,
        }
    }

    /// The present address of a machine.
    pub(crate) fn address(&self, machine: u8) -> Ipv4Addr {
        if self.moved.has(ReplicaId(machine)) { second_address_of(machine) } else { address_of(machine) }
    }

    /// Whether this machine has left the address. Packets for it get no answer.
    fn is_former(&self, address: Ipv4Addr) -> bool {
        self.moved.has(ReplicaId(self.machine)) && address == address_of(self.machine)
    }

    fn route(&self, address: Ipv4Addr) -> Result<u8, Errno> {
        let has_it = |machine: &u8| [address_of(*machine), self.address(*machine)].contains(&address);
        let other = || (0..self.machines).find(has_it).ok_or(Errno::NETUNREACH);
        if address.is_loopback() || address.is_unspecified() || is_ipv6(address) { Ok(self.machine) } else { other() }
    }

    pub(crate) fn is_own(&self, address: Ipv4Addr) -> bool {
        self.route(address) == Ok(self.machine) && !self.is_former(address)
    }

    pub(crate) fn is_listening(&self) -> bool {
        self.ports.values().any(|port| port.backlog.is_some())
    }

    /// On how many ports it takes connections or datagrams. Clients have ephemeral ports.
    pub(crate) fn listening_ports(&self) -> usize {
        let listens = |((protocol, number, _), port): &(&PortId, &Port)| {
            port.backlog.is_some() || *protocol != Protocol::Tcp && !EPHEMERAL.contains(number)
        };
        let mut last = None;
        self.ports.iter().filter(listens).filter(|(id, _)| last.replace((id.0, id.1)) != Some((id.0, id.1))).count()
    }

    fn note_call(&mut self, server: SocketAddrV4, news: News) {
        if let Some(machine) = self.route(*server.ip()).ok().filter(|machine| *machine != self.machine) {
            self.calls.push((machine, news));
        }
    }

    pub(crate) fn port(&self, id: PortId) -> &Port {
        &self.ports[&id]
    }

    pub(crate) fn port_mut(&mut self, id: PortId) -> &mut Port {
        self.ports.get_mut(&id).expect("a binding stays as long as its socket")
    }

    fn bound_to(&self, protocol: Protocol, port: u16) -> impl Iterator<Item = (&PortId, &Port)> {
        self.ports.range((protocol, port, 0)..=(protocol, port, u64::MAX))
    }

    /// Whether another socket keeps a socket with this tuning from the address.
    fn is_taken(&self, (protocol, _, serial): PortId, address: SocketAddrV4, tuning: Tuning) -> bool {
        let shares = |other: &Tuning, listens: bool| {
            tuning.reuses_port && other.reuses_port || tuning.reuses_address && other.reuses_address && !listens
        };
        let is_bound = self.bound_to(protocol, address.port()).any(|(id, port)| {
            id.2 != serial && overlap(port.address, address) && !shares(&port.tuning, port.backlog.is_some())
        });
        let holds =
            |it: &Connection| overlap(it.local, address) && it.holds_port(self.now) && !shares(&it.tuning, false);
        is_bound || protocol == Protocol::Tcp && self.connections.values().any(holds)
    }

    /// Port 0 stands for a free one.
    pub(crate) fn bind(
        &mut self,
        protocol: Protocol,
        mut address: SocketAddrV4,
        tuning: Tuning,
    ) -> Result<PortId, Errno> {
        if !(self.is_own(*address.ip()) || is_broadcast(*address.ip()) || address.ip().is_multicast()) {
            return Err(Errno::ADDRNOTAVAIL);
        }
        self.bindings += 1;
        if address.port() == 0 {
            let count = EPHEMERAL.len() as u16;
            let mut candidates = (1..=count).map(|step| EPHEMERAL.start + (self.last_port + step) % count);
            let is_free = |port: &u16| self.bound_to(protocol, *port).next().is_none();
            address.set_port(candidates.find(is_free).ok_or(Errno::ADDRINUSE)?);
            self.last_port = address.port() - EPHEMERAL.start;
        } else if self.is_taken((protocol, address.port(), self.bindings), address, tuning) {
            return Err(Errno::ADDRINUSE);
        }
        let (id, (connections, datagrams, refused)) = ((protocol, address.port(), self.bindings), Default::default());
        let port =
            Port { address, tuning, backlog: None, connections, datagrams, peer: None, error: None, refused, edges: 0 };
        self.ports.insert(id, port);
        Ok(id)
    }

    pub(crate) fn listen(&mut self, id: PortId, backlog: usize) -> Result<(), Errno> {
        let port = self.port(id);
        let is_rival = |(other_id, other): (&PortId, &Port)| {
            let shares = port.tuning.reuses_port && other.tuning.reuses_port;
            *other_id != id && other.backlog.is_some() && overlap(port.address, other.address) && !shares
        };
        if self.bound_to(id.0, id.1).any(is_rival) {
            return Err(Errno::ADDRINUSE);
        }
        self.port_mut(id).backlog = Some(backlog);
        Ok(())
    }

    /// Resets the connections that wait to be accepted.
    pub(crate) fn stop_listening(&mut self, id: PortId) {
        let port = self.port_mut(id);
        (port.backlog, port.edges) = (None, port.edges + 1);
        for end in std::mem::take(&mut port.connections) {
            self.with(end, |connection, _| connection.reset(Errno::CONNABORTED));
        }
    }

    pub(crate) fn unbind(&mut self, id: PortId) {
        self.stop_listening(id);
        self.ports.remove(&id);
    }

    /// The source and the target of packets from a bound address to this one.
    pub(crate) fn path(&self, mut source: SocketAddrV4, mut target: SocketAddrV4) -> Result<[SocketAddrV4; 2], Errno> {
        let machine = self.route(*target.ip())?;
        if is_broadcast(*source.ip()) || source.ip().is_multicast() {
            source.set_ip(Ipv4Addr::UNSPECIFIED);
        }
        if is_wildcard(*target.ip()) {
            let loopback = if is_ipv6(*target.ip()) { LOOPBACK_V6 } else { Ipv4Addr::LOCALHOST };
            target.set_ip(if is_wildcard(*source.ip()) { loopback } else { *source.ip() });
        }
        if *source.ip() != ANY_OF_BOTH && is_ipv6(*source.ip()) != is_ipv6(*target.ip()) {
            return Err(Errno::NETUNREACH);
        } else if is_ipv6(*target.ip()) {
            source.set_ip(LOOPBACK_V6);
        } else if is_wildcard(*source.ip()) {
            source.set_ip(if target.ip().is_loopback() { Ipv4Addr::LOCALHOST } else { self.address(self.machine) });
        }
        if source.ip().is_loopback() && machine != self.machine { Err(Errno::INVAL) } else { Ok([source, target]) }
    }

    pub(crate) fn connect(&mut self, from: PortId, target: SocketAddrV4) -> Result<End, Errno> {
        let Port { address, tuning, .. } = *self.port(from);
        let (path, end) = (self.path(address, target)?, (prf(self.seed, self.connections.len() as u64, 0, 0), true));
        self.last_target = Some(target);
        self.add(end, Connection::new(path, Phase::Opening, tuning, self.now));
        Ok(end)
    }

    fn add(&mut self, end: End, connection: Connection) {
        self.connections.insert(end, connection);
        self.with(end, |_, _| ());
    }

    pub(crate) fn connection(&self, end: End) -> &Connection {
        &self.connections[&end]
    }

    /// Does something to a connection, and sends what follows from it.
    pub(crate) fn with<T>(&mut self, end: End, change: impl FnOnce(&mut Connection, Time) -> T) -> T {
        let connection = self.connections.get_mut(&end).expect("ends are never removed");
        if let Some(deadline) = connection.deadline() {
            self.timed.remove(&(deadline, end));
        }
        let result = change(connection, self.now);
        self.timed.extend(connection.deadline().map(|deadline| (deadline, end)));
        let (source, target) = (connection.local, connection.peer);
        let (news, segments) = (connection.take_news(), std::mem::take(&mut connection.out));
        for news in news {
            self.note_call(target, news);
        }
        for segment in segments {
            self.send(Packet { source, target, body: Body::Segment((end.0, !end.1), segment) });
        }
        result
    }

    /// Sends a datagram along a [path](Network::path).
    pub(crate) fn send_datagram(&mut self, [source, target]: [SocketAddrV4; 2], bytes: Vec<u8>, header: Header) {
        if EPHEMERAL.contains(&source.port()) && !EPHEMERAL.contains(&target.port()) {
            self.asked_at = self.now;
            self.note_call(target, News::Call(CallNews::Asked));
        }
        self.send(Packet { source, target, body: Body::Datagram(bytes, header) });
    }

    fn send(&mut self, packet: Packet) {
        if is_broadcast(*packet.target.ip()) && !packet.source.ip().is_loopback() {
            let others = (0..self.machines).filter(|machine| *machine != self.machine);
            self.out.extend(others.map(|machine| (machine, packet.clone())));
        }
        match self.route(*packet.target.ip()) {
            Ok(machine) if machine != self.machine => self.out.push((machine, packet)),
            _ => self.receive(packet),
        }
    }

    /// The socket that gets a datagram or a new connection: a connected one first, then one that is bound to the very address.
    /// Among equals, `SO_REUSEPORT` chooses by a hash of the sender, and otherwise the newest wins.
    fn receiver(&self, protocol: Protocol, source: SocketAddrV4, target: SocketAddrV4) -> Option<PortId> {
        let takes = |(_, port): &(&PortId, &Port)| {
            let is_open = protocol != Protocol::Tcp || port.backlog.is_some();
            is_open && port.takes(source, target)
        };
        let rank = |(id, port): &(&PortId, &Port)| {
            let hash = || prf(self.seed, source.ip().to_bits().into(), source.port().into(), id.2);
            (port.peer.is_some(), port.address == target, if port.tuning.reuses_port { hash() } else { id.2 })
        };
        self.bound_to(protocol, target.port()).filter(takes).max_by_key(rank).map(|(id, _)| *id)
    }

    fn deliver(&mut self, id: PortId, datagram: Datagram) {
        let port = self.port_mut(id);
        let queued: usize = port.datagrams.iter().map(|it| DATAGRAM_OVERHEAD + it.bytes.len()).sum();
        let is_covered = datagram.header.coverage.is_none_or(|bytes| bytes >= port.tuning.least_coverage);
        if is_covered && queued < port.tuning.receive_buffer {
            port.datagrams.push_back(datagram);
            port.edges += 1;
        }
    }

    pub(crate) fn receive(&mut self, Packet { source, target, body }: Packet) {
        let answer = |body| Packet { source: target, target: source, body };
        match body {
            _ if self.is_former(*target.ip()) => {}
            Body::Datagram(bytes, header) => {
                let mut datagram = Datagram { source, target: *target.ip(), header, bytes, arrived_at: self.now };
                if is_broadcast(datagram.target) {
                    let all =
                        self.bound_to(header.protocol, target.port()).filter(|(_, port)| port.takes(source, target));
                    for id in all.map(|(id, _)| *id).collect::<Vec<_>>() {
                        self.deliver(id, datagram.clone());
                    }
                } else if let Some(id) = self.receiver(header.protocol, source, target) {
                    if EPHEMERAL.contains(&target.port()) && !EPHEMERAL.contains(&source.port()) {
                        self.note_call(source, News::Call(CallNews::Answered { waited: self.now - self.asked_at }));
                    }
                    self.deliver(id, datagram);
                } else {
                    datagram.bytes.truncate(QUOTED_MAX);
                    self.send(answer(Body::Unreachable(datagram.bytes, header.protocol)));
                }
            }
            Body::Unreachable(bytes, protocol) => {
                if EPHEMERAL.contains(&target.port()) {
                    self.note_call(source, News::Call(CallNews::Refused));
                }
                let port = self.receiver(protocol, source, target).map(|id| self.port_mut(id));
                if let Some(port) = port.filter(|port| port.peer.is_some() || port.tuning.hears_errors) {
                    (port.error, port.edges) = (Some(Errno::CONNREFUSED), port.edges + 1);
                    let queued = port.refused.len() * (DATAGRAM_OVERHEAD + QUOTED_MAX);
                    if port.tuning.hears_errors && queued < port.tuning.receive_buffer {
                        port.refused.push_back((source, bytes));
                    }
                }
            }
            Body::Segment(end, segment) if self.connections.contains_key(&end) => {
                let is_new = self.with(end, |connection, now| {
                    let before = connection.phase;
                    connection.receive(segment, now);
                    (before, connection.phase) == (Phase::Accepting, Phase::Open)
                });
                match is_new.then(|| self.receiver(Protocol::Tcp, source, target)) {
                    Some(Some(id)) => {
                        let port = self.port_mut(id);
                        port.connections.push_back(end);
                        port.edges += 1;
                    }
                    Some(None) => self.with(end, |connection, _| connection.reset(Errno::CONNABORTED)),
                    None => {}
                }
            }
            Body::Segment(end, Segment::Open) if let Some(id) = self.receiver(Protocol::Tcp, source, target) => {
                // With a full queue the segment is dropped, and the client tries again.
                let port = self.port(id);
                if port.backlog >= Some(port.connections.len()) {
                    self.add(end, Connection::new([target, source], Phase::Accepting, port.tuning, self.now));
                }
            }
            Body::Segment(_, Segment::Reset) => {}
            Body::Segment((id, opened), _) => self.send(answer(Body::Segment((id, !opened), Segment::Reset))),
        }
    }

    /// The next time of the machine's clock at which a connection has something to do.
    pub(crate) fn deadline(&self) -> Option<Time> {
        self.timed.first().map(|(deadline, _)| deadline.saturating_sub(self.ahead))
    }

    /// Sets the clock, and does what is due.
    pub(crate) fn advance(&mut self, now: Time) {
        self.ahead = self.ahead.max(self.now.saturating_sub(now));
        self.now = now + self.ahead;
        while let Some(&(_, end)) = self.timed.first().filter(|(deadline, _)| *deadline <= self.now) {
            let (peer, backs_off) = (*self.connection(end).peer.ip(), self.backs_off);
            let is_lost = |machine| {
                machine != self.machine && self.neighbours.is_lost(machine, peer != address_of(machine), self.now)
            };
            let is_lost = self.route(peer).is_ok_and(is_lost);
            self.with(end, |connection, now| connection.expire(now, backs_off, is_lost));
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::base::time::{MILLISECOND, SECOND};

    use super::*;
    use crate::model::tcp::Keepalive;

    const LISTENER: PortId = (Protocol::Tcp, 7, 1);

    /// A machine that connects to another one, which listens.
    fn pair() -> ([Network; 2], End) {
        let mut both = [0, 1].map(|machine| Network::new(machine, 2, machine.into()));
        both[1].bind(Protocol::Tcp, "0.0.0.0:7".parse().unwrap(), Tuning::default()).unwrap();
        both[1].listen(LISTENER, 1).unwrap();
        let port = both[0].bind(Protocol::Tcp, "0.0.0.0:9".parse().unwrap(), Tuning::default()).unwrap();
        let end = both[0].connect(port, "10.0.0.2:7".parse().unwrap()).unwrap();
        (both, end)
    }

    fn exchange(both: &mut [Network; 2]) {
        for source in [0, 1, 0, 1] {
            for (_, packet) in std::mem::take(&mut both[source].out) {
                both[1 - source].receive(packet);
            }
        }
    }

    #[test]
    fn bytes_arrive_once_and_in_order_although_packets_are_lost_repeated_and_reordered() {
        let all: Vec<u8> = (0..600_000_u32).map(|place| (place % 251) as u8).collect();
        for seed in 0..20 {
            let ((mut both, end), mut flying) = (pair(), Vec::new());
            let (mut written, mut read, mut has_ended) = (0, Vec::new(), false);
            for step in 0..20_000 {
                let draw = |what: u64, bound: usize| prf(seed, step, what, 0) as usize % bound;
                let part = &all[written..all.len().min(written + draw(0, 50_000))];
                written += both[0].with(end, |it, now| it.write(part, draw(1, 50_000), now)).unwrap_or(0);
                if written == all.len() {
                    both[0].with(end, Connection::end_writing);
                }
                for network in &mut both {
                    network.advance(step * 20 * MILLISECOND);
                    flying.append(&mut network.out);
                }
                for turn in 0..flying.len().min(3) as u64 {
                    let (machine, packet) = flying.swap_remove(draw(2 + turn, flying.len()));
                    (0..[0, 1, 1, 2][draw(5 + turn, 4)])
                        .for_each(|_| both[usize::from(machine)].receive(packet.clone()));
                }
                let accepted = both[1].port(LISTENER).connections.clone();
                assert!(accepted.len() <= 1);
                if let Some(Ok(bytes)) = accepted.front().map(|end| both[1].with(*end, |it, _| it.read(9_000, false))) {
                    has_ended = bytes.is_empty();
                    read.extend(bytes);
                }
            }
            assert!(has_ended && read == all, "seed {seed}: {} bytes", read.len());
            assert_eq!(both.map(|network| network.deadline()), [None, None]);
        }
    }

    #[test]
    fn a_connection_to_a_restarted_machine_looks_open_until_it_is_used() {
        let (mut both, end) = pair();
        exchange(&mut both);
        both[1] = Network::new(1, 2, 5);
        exchange(&mut both);
        assert_eq!(
            both[0].with(end, |it, now| (it.read(1, false), it.write(b"x", 0, now))),
            (Err(Errno::AGAIN), Ok(1))
        );
        exchange(&mut both);
        let after = both[0].with(end, |it, now| (it.read(1, false), it.write(b"x", 0, now)));
        assert_eq!(after, (Err(Errno::CONNRESET), Err(Errno::PIPE)));
    }

    /// The second at which a connection to a peer that has stopped answering fails, and its error.
    fn end_of(tuning: Tuning, bytes: &[u8], has_restarted: bool) -> Option<(Time, Errno)> {
        let (mut both, end) = pair();
        exchange(&mut both);
        both[1] = Network::new(1, 2, 5);
        both[0].with(end, |it, now| (it.tuning = tuning, it.write(bytes, 0, now).unwrap()));
        while both[0].connection(end).error.is_none() {
            both[0].advance(both[0].deadline()?);
            if has_restarted {
                exchange(&mut both);
            }
        }
        Some((both[0].now / SECOND, both[0].connection(end).error?))
    }

    #[test]
    fn keepalive_and_timeouts_end_a_connection_to_a_dead_peer() {
        let keepalive = Some(Keepalive { idle: 10 * SECOND, interval: 2 * SECOND, probes: 3 });
        let (plain, user_timeout) = (Tuning::default(), Some(13 * SECOND));
        assert_eq!(end_of(plain, b"", false), None);
        assert_eq!(end_of(plain, b"x", false), Some((925, Errno::TIMEDOUT)));
        assert_eq!(end_of(Tuning { user_timeout, ..plain }, b"x", false), Some((13, Errno::TIMEDOUT)));
        assert_eq!(end_of(Tuning { keepalive, ..plain }, b"", false), Some((16, Errno::TIMEDOUT)));
        assert_eq!(end_of(Tuning { keepalive, user_timeout, ..plain }, b"", false), Some((14, Errno::TIMEDOUT)));
        assert_eq!(end_of(Tuning { keepalive, ..plain }, b"", true), Some((10, Errno::CONNRESET)));
    }

    #[test]
    fn a_lost_neighbour_fails_a_new_connection_at_once_and_an_open_one_in_the_end() {
        let (mut both, open) = pair();
        exchange(&mut both);
        let network = &mut both[0];
        network.neighbours.note(ReplicaSet(2), ReplicaSet::default(), 0);
        network.with(open, |it, now| it.write(b"x", 0, now).unwrap());
        let mut end_of = |end: Option<End>| {
            let port = network.bind(Protocol::Tcp, "0.0.0.0:0".parse().unwrap(), Tuning::default()).unwrap();
            let end = end.unwrap_or_else(|| network.connect(port, "10.0.0.2:7".parse().unwrap()).unwrap());
            while network.connection(end).error.is_none() {
                network.advance(network.deadline().unwrap());
            }
            (network.now / SECOND, network.connection(end).error.unwrap())
        };
        assert_eq!([None, None, Some(open)].map(&mut end_of), [38, 41, 925].map(|it| (it, Errno::HOSTUNREACH)));
    }

    #[test]
    fn keepalive_leaves_a_connection_to_a_live_peer_open() {
        let (mut both, end) = pair();
        exchange(&mut both);
        both[0].with(end, |it, _| it.tuning.keepalive = Some(Keepalive { idle: SECOND, interval: SECOND, probes: 1 }));
        for _ in 0..9 {
            both[0].advance(both[0].deadline().unwrap());
            exchange(&mut both);
        }
        assert!(both[0].connection(end).is_connected() && both[0].now == 9 * SECOND);
    }
}
