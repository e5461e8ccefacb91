//! The calls that set sockets up, and TCP and UDP sockets.

use std::net::SocketAddrV4;

use libc::{AF_INET, AF_INET6, AF_UNIX, O_CLOEXEC, O_NONBLOCK, O_RDWR, SOCK_DGRAM, SOCK_STREAM};
use rustix::io::Errno;

use super::interfaces::{Netlink, interface_of};
use crate::kernel::io::socket_data::{Control, Envelope, Options, Received, family_of};
use crate::kernel::io::transfer::Transfer;
use crate::kernel::operands::{Address, Fd, Flags, Value, ValueOut};
use crate::kernel::{Answer, Kind, Machine, Stop, Wait, refused};
use crate::model::addresses::{is_broadcast, is_ipv6, is_wildcard, to_ipv6};
use crate::model::network::{DATAGRAM_MAX, Datagram, End, Header, Port, PortId, Protocol};
use crate::model::ready::{self, DRAINED, ERROR, HUNG_UP, IN, OUT, PEER_DONE};
use crate::model::tcp::{Connection, Phase};

/// The default of `somaxconn`.
const BACKLOG_MAX: u32 = 4096;
const TYPE_BITS: i32 = 0xF;

/// The type of a socket, with flags for its descriptor.
pub(in crate::kernel) type TypeFlags = Flags<{ TYPE_BITS | O_NONBLOCK | O_CLOEXEC }>;

#[derive(Clone)]
pub(in crate::kernel) struct Socket {
    pub protocol: Protocol,
    pub is_ipv6: bool,
    /// Whether `bind` has named an address that is no wildcard.
    has_own_address: bool,
    /// The datagram that sends with `MSG_MORE` have begun.
    unfinished: Option<Box<(Envelope, Vec<u8>)>>,
    /// An accepted connection has no binding of its own.
    pub port: Option<PortId>,
    pub end: Option<End>,
    pub options: Options,
    /// Whether `connect` has begun, and has not reported its result.
    is_connecting: bool,
    /// Whether the program has shut down reading, and writing, of a socket without a connection.
    is_shut: [bool; 2],
}

impl Socket {
    fn new(protocol: Protocol, is_ipv6: bool) -> Self {
        Socket {
            protocol,
            is_ipv6,
            has_own_address: false,
            unfinished: None,
            port: None,
            end: None,
            options: Options::default(),
            is_connecting: false,
            is_shut: [false; 2],
        }
    }
}

impl Machine {
    pub(in crate::kernel) fn socket(&mut self, family: i32, kind: TypeFlags, protocol: i32) -> Answer {
        let is_ipv6 = family == AF_INET6 && !self.settings.lacks_ipv6;
        let socket = match (if is_ipv6 { AF_INET } else { family }, kind.0 & TYPE_BITS, protocol) {
            (AF_INET, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => Kind::Socket(Socket::new(Protocol::Tcp, is_ipv6)),
            (AF_INET, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => Kind::Socket(Socket::new(Protocol::Udp, is_ipv6)),
            (AF_INET, SOCK_DGRAM, libc::IPPROTO_UDPLITE) => Kind::Socket(Socket::new(Protocol::UdpLite, is_ipv6)),
            (AF_INET, libc::SOCK_RAW, 1..) | (libc::AF_PACKET, ..) => return Err(Errno::PERM.into()),
            (AF_UNIX, kind, _) => Kind::Local(self.new_local(kind, protocol)?),
            (libc::AF_NETLINK, libc::SOCK_RAW | SOCK_DGRAM, libc::NETLINK_ROUTE) => Kind::Netlink(Netlink::default()),
            (AF_INET, SOCK_STREAM, _) | (AF_INET | libc::AF_NETLINK, libc::SOCK_RAW | SOCK_DGRAM, _) => {
                return Err(Errno::PROTONOSUPPORT.into());
            }
            (AF_INET | libc::AF_NETLINK, ..) => return Err(Errno::SOCKTNOSUPPORT.into()),
            _ => return Err(Errno::AFNOSUPPORT.into()),
        };
        self.install(socket, kind.0 & !TYPE_BITS | O_RDWR)
    }

    pub(in crate::kernel) fn socket_pair(
        &mut self,
        family: i32,
        kind: TypeFlags,
        protocol: i32,
        into: Address,
    ) -> Answer {
        match family {
            AF_UNIX => self.local_pair(kind.0 & TYPE_BITS, protocol, kind.0 & !TYPE_BITS | O_RDWR, into),
            AF_INET | libc::AF_NETLINK => Err(Errno::OPNOTSUPP.into()),
            _ => Err(Errno::AFNOSUPPORT.into()),
        }
    }

    pub(super) fn socket_of(&mut self, fd: Fd) -> Answer<&mut Socket> {
        match &mut self.open_of(fd)?.kind {
            Kind::Socket(socket) => Ok(socket),
            Kind::Netlink(_) => Err(Errno::OPNOTSUPP.into()),
            _ => Err(Errno::NOTSOCK.into()),
        }
    }

    pub(in crate::kernel) fn is_stream(&mut self, fd: Fd) -> bool {
        self.open_of(fd).is_ok_and(|open| match &open.kind {
            Kind::Socket(socket) => socket.protocol == Protocol::Tcp,
            Kind::Local(local) => local.kind == SOCK_STREAM,
            _ => false,
        })
    }

    /// Reads a `sockaddr`.
    pub(in crate::kernel) fn socket_address(&self, address: Value) -> Answer<Vec<u8>> {
        if address.length > size_of::<libc::sockaddr_storage>() {
            return Err(Errno::INVAL.into());
        }
        Ok(self.memory().read(address.address, address.length)?)
    }

    /// Reports an address, unless the caller wants none. The length is that of the whole address, even if it does not fit.
    pub(in crate::kernel) fn report_address(&self, into: ValueOut, address: &[u8]) -> Answer {
        if into.address != 0 {
            let room = usize::try_from(self.memory().integer(into.length_at)? as i32).map_err(|_| Errno::INVAL)?;
            self.memory().write(into.address, &address[..room.min(address.len())])?;
            self.memory().write(into.length_at, &(address.len() as u32).to_le_bytes())?;
        }
        Ok(0)
    }

    pub(in crate::kernel) fn bind(&mut self, fd: Fd, address: Value) -> Answer {
        let (id, address) = (self.id_of(fd)?, self.socket_address(address)?);
        match self.opens[&id].kind {
            Kind::Local(_) => return self.bind_local(id, &address),
            // No interface ever changes, so the groups that it joins get no message.
            Kind::Netlink(_) => return Ok(0),
            _ => {}
        }
        let Socket { protocol, port, end, ref options, .. } = *self.socket_of(fd)?;
        let (tuning, address) = (options.tuning(), self.socket_of(fd)?.decode(&address, Errno::INVAL)?);
        if port.is_some() || end.is_some() {
            return Err(if self.network.is_own(*address.ip()) { Errno::INVAL } else { Errno::ADDRNOTAVAIL }.into());
        }
        self.socket_of(fd)?.port = Some(self.network.bind(protocol, address, tuning)?);
        self.socket_of(fd)?.has_own_address = !is_wildcard(*address.ip());
        Ok(0)
    }

    /// The binding of a socket, which gets a free port if it has none.
    fn port_of(&mut self, fd: Fd) -> Answer<PortId> {
        let Socket { protocol, port, ref options, .. } = *self.socket_of(fd)?;
        let tuning = options.tuning();
        let any = SocketAddrV4::new(self.socket_of(fd)?.wildcard(), 0);
        let port = port.map_or_else(|| self.network.bind(protocol, any, tuning), Ok)?;
        self.socket_of(fd)?.port = Some(port);
        Ok(port)
    }

    pub(in crate::kernel) fn listen(&mut self, fd: Fd, backlog: u32) -> Answer {
        let (id, backlog) = (self.id_of(fd)?, backlog.min(BACKLOG_MAX) as usize);
        if let Kind::Local(_) = self.opens[&id].kind {
            return self.listen_local(id, backlog);
        }
        match self.socket_of(fd)? {
            Socket { protocol: Protocol::Udp | Protocol::UdpLite, .. } => return Err(Errno::OPNOTSUPP.into()),
            Socket { end: Some(_), .. } => return Err(Errno::INVAL.into()),
            _ => {}
        }
        let port = self.port_of(fd)?;
        Ok(self.network.listen(port, backlog).map(|()| 0)?)
    }

    pub(in crate::kernel) fn accept(
        &mut self,
        fd: Fd,
        peer: ValueOut,
        flags: Flags<{ O_NONBLOCK | O_CLOEXEC }>,
    ) -> Answer {
        if let Kind::Local(_) = self.open_of(fd)?.kind {
            return self.accept_local(fd, peer, flags.0);
        }
        let Socket { protocol: Protocol::Tcp, is_ipv6, port, ref options, .. } = *self.socket_of(fd)? else {
            return Err(Errno::OPNOTSUPP.into());
        };
        let options = options.clone();
        let port = port.map(|port| self.network.port_mut(port)).filter(|port| port.backlog.is_some());
        let Some(end) = port.ok_or(Errno::INVAL)?.connections.pop_front() else { return self.block(fd, IN, false) };
        let socket = Socket { end: Some(end), options, ..Socket::new(Protocol::Tcp, is_ipv6) };
        let address = socket.encode(self.network.connection(end).peer);
        let accepted = self.install(Kind::Socket(socket), flags.0 | O_RDWR)?;
        self.report_address(peer, &address).map(|_| accepted)
    }

    pub(in crate::kernel) fn connect(&mut self, fd: Fd, address: Value) -> Answer {
        let address = self.socket_address(address)?;
        match self.open_of(fd)?.kind {
            Kind::Local(_) => return self.connect_local(fd, &address),
            Kind::Netlink(_) => return Ok(0),
            _ => {}
        }
        let Socket { protocol, port, end, is_connecting, .. } = *self.socket_of(fd)?;
        let end = match end {
            _ if family_of(&address)? == libc::AF_UNSPEC => return self.disconnect(fd),
            _ if protocol != Protocol::Tcp => {
                let target = self.socket_of(fd)?.decode_target(&address)?;
                let [source, target] = self.datagram_path(fd, target)?;
                let port = self.port_of(fd).map(|port| self.network.port_mut(port))?;
                (port.address, port.peer) = (source, Some(target));
                return Ok(0);
            }
            Some(end) if is_connecting => end,
            None if port.is_none_or(|port| self.network.port(port).backlog.is_none()) => {
                let (target, port) = (self.socket_of(fd)?.decode_target(&address)?, self.port_of(fd)?);
                let end = self.network.connect(port, target)?;
                let socket = self.socket_of(fd)?;
                (socket.end, socket.is_connecting) = (Some(end), true);
                if self.open_of(fd)?.flags & O_NONBLOCK != 0 {
                    return Err(Errno::INPROGRESS.into());
                }
                end
            }
            _ => return Err(Errno::ISCONN.into()),
        };
        let connection = self.network.connection(end);
        if connection.phase == Phase::Opening {
            let error = if self.open_of(fd)?.flags & O_NONBLOCK == 0 { Errno::INPROGRESS } else { Errno::ALREADY };
            return self
                .block(fd, OUT, false)
                .map_err(|stop| if let Stop::Error(_) = stop { error.into() } else { stop });
        }
        let is_connected = connection.is_connected();
        let socket = self.socket_of(fd)?;
        (socket.end, socket.is_connecting) = (is_connected.then_some(end), false);
        if is_connected {
            Ok(0)
        } else {
            Err(self.network.with(end, |it, _| it.error.take()).unwrap_or(Errno::CONNABORTED).into())
        }
    }

    /// `connect` with `AF_UNSPEC`. A socket keeps its port, and the address that it was bound to.
    fn disconnect(&mut self, fd: Fd) -> Answer {
        let socket = self.socket_of(fd)?;
        let (port, end) = (socket.port, socket.end.take());
        let wildcard = (!socket.has_own_address).then(|| socket.wildcard());
        if let Some(end) = end {
            self.network.with(end, |connection, _| connection.reset(Errno::CONNRESET));
        }
        if let Some(port) = port {
            self.network.stop_listening(port);
            let port = self.network.port_mut(port);
            port.peer = None;
            port.address.set_ip(wildcard.unwrap_or(*port.address.ip()));
        }
        Ok(0)
    }

    pub(in crate::kernel) fn shutdown(&mut self, fd: Fd, how: i32) -> Answer {
        let id = self.id_of(fd)?;
        self.options_of(fd)?;
        let [ends_reading, ends_writing] = match how {
            libc::SHUT_RD..=libc::SHUT_RDWR => [how != libc::SHUT_WR, how != libc::SHUT_RD],
            _ => return Err(Errno::INVAL.into()),
        };
        if let Kind::Local(_) = self.opens[&id].kind {
            self.shut_local(id, ends_reading, ends_writing);
            return Ok(0);
        }
        let socket = self.socket_of(fd)?;
        let is_connected = match (socket.protocol, socket.port, socket.end) {
            (_, _, Some(end)) => {
                socket.is_connecting = false;
                self.network.with(end, |connection, now| {
                    let was_alive = connection.is_connected() || connection.phase == Phase::Opening;
                    if connection.phase == Phase::Opening {
                        connection.reset(Errno::CONNRESET);
                    }
                    if ends_reading {
                        connection.end_reading();
                    }
                    if ends_writing {
                        connection.end_writing(now);
                    }
                    was_alive
                })
            }
            (_, Some(port), _) if self.network.port(port).backlog.is_some() => {
                if ends_reading {
                    self.network.stop_listening(port);
                }
                true
            }
            (_, port, _) => {
                let is_shut = &mut self.socket_of(fd)?.is_shut;
                *is_shut = [is_shut[0] || ends_reading, is_shut[1] || ends_writing];
                port.is_some_and(|port| self.network.port(port).peer.is_some())
            }
        };
        if is_connected { Ok(0) } else { Err(Errno::NOTCONN.into()) }
    }

    /// `close`. With `SO_LINGER`, it first waits until the peer has acknowledged all.
    pub(in crate::kernel) fn linger(&mut self, fd: Fd) -> Answer {
        let id = self.id_of(fd)?;
        if let Kind::Socket(Socket { end: Some(end), ref options, .. }) = self.opens[&id].kind
            && let Some(span @ 1..) = options.linger().filter(|_| self.opens[&id].references == 1)
        {
            self.network.with(end, Connection::close);
            if self.network.connection(end).has_unacknowledged() {
                self.wait(Wait::Ready(vec![(id, DRAINED)]), Some(span))?;
            }
        }
        self.close(fd)
    }

    /// The last descriptor of a socket is closed.
    pub(in crate::kernel) fn close_socket(&mut self, Socket { port, end, options, .. }: &Socket) {
        if let Some(end) = *end {
            if options.linger() == Some(0) {
                self.network.with(end, |connection, _| connection.reset(Errno::CONNABORTED));
            }
            self.network.with(end, Connection::close);
        }
        if let Some(port) = *port {
            self.network.unbind(port);
        }
    }

    pub(in crate::kernel) fn socket_name(&mut self, fd: Fd, into: ValueOut, of_peer: bool) -> Answer {
        let (id, process) = (self.id_of(fd)?, self.thread().process);
        let address = match &self.opens[&id].kind {
            Kind::Local(local) => local.address(of_peer),
            Kind::Netlink(_) => Some(Netlink::address(if of_peer { 0 } else { process })),
            Kind::Socket(socket @ Socket { port, end, .. }) => {
                let port = port.map(|port| self.network.port(port));
                match (end.map(|end| self.network.connection(end)), of_peer) {
                    (Some(connection), true) => connection.is_connected().then_some(connection.peer),
                    (Some(connection), false) => Some(connection.local),
                    (None, true) => port.and_then(|port| port.peer),
                    (None, false) => Some(port.map_or(SocketAddrV4::new(socket.wildcard(), 0), |port| port.address)),
                }
                .map(|address| socket.encode(address))
            }
            _ => return Err(Errno::NOTSOCK.into()),
        };
        self.report_address(into, &address.ok_or(Errno::NOTCONN)?)
    }

    fn datagram_path(&mut self, fd: Fd, target: SocketAddrV4) -> Answer<[SocketAddrV4; 2]> {
        let port = self.port_of(fd)?;
        if is_broadcast(*target.ip()) && self.options_of(fd)?.number((libc::SOL_SOCKET, libc::SO_BROADCAST)) == 0 {
            return Err(Errno::ACCESS.into());
        } else if is_broadcast(*target.ip()) {
            let own = SocketAddrV4::new(self.address(), 0);
            return Ok([self.network.path(self.network.port(port).address, own)?[0], target]);
        } else if target.ip().is_multicast() {
            // As on any machine without a default route.
            return self.lacks("`sendto` or `connect` for multicast", Errno::NETUNREACH, "ENETUNREACH");
        }
        Ok(self.network.path(self.network.port(port).address, target)?)
    }

    pub(in crate::kernel) fn send_inet(&mut self, fd: Fd, transfer: &Transfer, bytes: &[u8]) -> Answer<usize> {
        let cut = if self.draw(4, 8) == 0 { self.draw(5, bytes.len() as u64 + 1) as usize } else { 0 };
        let (socket, flags) = (self.socket_of(fd)?, transfer.flags);
        if socket.protocol == Protocol::Tcp {
            let end = match socket.end {
                // As with `tcp_fastopen = 0`. Programs then connect first.
                _ if flags.has(libc::MSG_FASTOPEN) => return Err(Errno::OPNOTSUPP.into()),
                Some(_) if flags.has(libc::MSG_OOB) => return refused(" with MSG_OOB"),
                end => end.ok_or(Errno::PIPE)?,
            };
            return Ok(self.network.with(end, |connection, now| connection.write(bytes, cut, now))?);
        }
        let (envelope, mut whole) =
            socket.unfinished.take().map_or_else(|| (transfer.envelope.clone(), Vec::new()), |it| *it);
        whole.extend(bytes);
        if flags.has(libc::MSG_MORE) && whole.len() <= DATAGRAM_MAX {
            socket.unfinished = Some((envelope, whole).into());
        } else {
            self.send_datagram(fd, &envelope, whole)?;
        }
        Ok(bytes.len())
    }

    fn send_datagram(&mut self, fd: Fd, envelope: &Envelope, bytes: Vec<u8>) -> Answer<()> {
        let Socket { protocol, is_shut: [_, is_shut], ref options, .. } = *self.socket_of(fd)?;
        let option = |name| options.number((libc::IPPROTO_IP, name)) as u8;
        let header = Header {
            protocol,
            coverage: options.coverage_of(bytes.len()),
            type_of_service: envelope.type_of_service.unwrap_or_else(|| option(libc::IP_TOS)),
            time_to_live: envelope.time_to_live.unwrap_or_else(|| option(libc::IP_TTL)),
        };
        let port = self.port_of(fd)?;
        let target = match envelope.target.as_deref().map(|it| self.socket_of(fd)?.decode_target(it)).transpose()? {
            Some(target) if target.port() == 0 => return Err(Errno::INVAL.into()),
            target => target.or(self.network.port(port).peer).ok_or(Errno::DESTADDRREQ)?,
        };
        let mut path = self.datagram_path(fd, target)?;
        match envelope.source {
            Some(source) if !self.network.is_own(source) => return Err(Errno::NETUNREACH.into()),
            Some(source) if is_broadcast(*target.ip()) => path[0].set_ip(source),
            Some(source) => path = self.network.path(SocketAddrV4::new(source, port.1), target)?,
            None => {}
        }
        if bytes.len() > DATAGRAM_MAX {
            return Err(Errno::MSGSIZE.into());
        } else if let Some(error) = self.network.port_mut(port).error.take().or(is_shut.then_some(Errno::PIPE)) {
            return Err(error.into());
        }
        self.network.send_datagram(path, bytes, header);
        Ok(())
    }

    pub(in crate::kernel) fn receive_inet(&mut self, fd: Fd, most: usize, peeks: bool) -> Answer<Received> {
        let waits = self.open_of(fd)?.flags & O_NONBLOCK == 0;
        let Socket { protocol, port, end, is_shut: [is_shut, _], .. } = *self.socket_of(fd)?;
        if protocol == Protocol::Tcp && is_shut && end.is_none() {
            return Ok(Received::default());
        } else if protocol == Protocol::Tcp {
            return Ok(self.network.with(end.ok_or(Errno::NOTCONN)?, |it, _| it.read(most, peeks))?.into());
        }
        let next = match port.map(|port| self.network.port_mut(port)) {
            Some(Port { error: pending @ Some(_), .. }) => return Err(pending.take().unwrap_or(Errno::IO).into()),
            Some(port) if peeks => port.datagrams.front().cloned(),
            port => port.and_then(|port| port.datagrams.pop_front()),
        };
        let Some(Datagram { source, target, header, bytes, arrived_at }) = next else {
            return if is_shut && waits { Ok(Received::default()) } else { Err(Errno::AGAIN.into()) };
        };
        let arrived_at = self.clocks[1].saturating_sub(self.network.now - arrived_at);
        let stamp =
            |unit| [arrived_at / 1_000_000_000, arrived_at % 1_000_000_000 / unit].map(u64::to_le_bytes).concat();
        let (ip, socket) = (libc::IPPROTO_IP, libc::SOL_SOCKET);
        let information = [interface_of(target).to_le_bytes(), target.octets(), target.octets()].concat();
        let (ipv6, place) = (libc::IPPROTO_IPV6, [&to_ipv6(target).octets()[..], &information[..4]].concat());
        let number = |byte: u8| u32::from(byte).to_le_bytes().to_vec();
        // Each with the option that asks for it.
        let all = [
            (socket, libc::SO_TIMESTAMP, libc::SCM_TIMESTAMP, stamp(1000)),
            (socket, libc::SO_TIMESTAMPNS, libc::SCM_TIMESTAMPNS, stamp(1)),
            (ipv6, libc::IPV6_RECVPKTINFO, libc::IPV6_PKTINFO, place),
        ];
        let of_version = if is_ipv6(target) {
            vec![
                (ipv6, libc::IPV6_RECVHOPLIMIT, libc::IPV6_HOPLIMIT, number(header.time_to_live)),
                (ipv6, libc::IPV6_RECVTCLASS, libc::IPV6_TCLASS, number(header.type_of_service)),
            ]
        } else {
            vec![
                (ip, libc::IP_PKTINFO, libc::IP_PKTINFO, information),
                (ip, libc::IP_RECVTTL, libc::IP_TTL, number(header.time_to_live)),
                (ip, libc::IP_RECVTOS, libc::IP_TOS, vec![header.type_of_service]),
            ]
        };
        let options = self.options_of(fd)?;
        let wanted =
            all.into_iter().chain(of_version).filter(|(level, option, ..)| options.number((*level, *option)) != 0);
        let control = wanted.map(|(level, _, kind, data)| Control { level, kind, data }).collect();
        Ok(Received { control, ..Received::datagram(&bytes, most, self.socket_of(fd)?.encode(source)) })
    }

    pub(in crate::kernel) fn socket_ready(&self, socket: &Socket) -> (u32, u64) {
        let port = socket.port.map(|port| self.network.port(port));
        match (socket.protocol, socket.end.map(|end| self.network.connection(end)), port) {
            (_, Some(connection), _) => (connection.ready(), connection.edges),
            (Protocol::Udp | Protocol::UdpLite, _, port) => {
                let bits = ready::of([
                    (true, OUT),
                    (port.is_some_and(|port| !port.datagrams.is_empty()), IN),
                    (port.is_some_and(|port| port.error.is_some() || !port.refused.is_empty()), ERROR),
                    (socket.is_shut[0], IN | PEER_DONE),
                    (socket.is_shut == [true; 2], HUNG_UP),
                ]);
                (bits, port.map_or(0, |port| port.edges) + u64::from(socket.is_shut[0]))
            }
            (_, _, Some(port)) if port.backlog.is_some() => {
                (ready::of([(!port.connections.is_empty(), IN)]), port.edges)
            }
            (_, _, port) => {
                (OUT | HUNG_UP | ready::of([(socket.is_shut[0], IN | PEER_DONE)]), port.map_or(0, |port| port.edges))
            }
        }
    }
}
