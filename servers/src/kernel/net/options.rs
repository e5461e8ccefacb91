//! The options of sockets. Each one has its effect, is harmless for the reason given in [`rule`], or is refused.

use std::net::SocketAddrV4;

use libc::{IPPROTO_IP as IP, IPPROTO_IPV6 as IPV6, IPPROTO_TCP as TCP, SOL_SOCKET as SOCKET, SOL_UDP as UDP};
use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MICROSECOND, MILLISECOND, SECOND};

use super::families::ONLY_IPV6;
use super::sockets::Socket;
use crate::kernel::io::socket_data::{OptionName, Options, credentials};
use crate::kernel::operands::{Fd, Value, ValueOut, field};
use crate::kernel::{Answer, Kind, Machine, Stop, refused};
use crate::model::network::Protocol;
use crate::model::tcp::{BUFFER, Keepalive, RESEND_FIRST, Tuning};

/// The default of `wmem_max` and `rmem_max`, and the least sizes of the buffers for sending and for receiving.
const BUFFER_MAX: u32 = 212_992;
const BUFFER_MIN: [u32; 2] = [4608, 2304];
const SEGMENT_BYTES: i32 = 1448;
const LISTENING: u8 = 10;
const CLOSED: u8 = 7;
const UDP_HEADER_BYTES: u16 = 8;
const UDP_LITE: i32 = libc::IPPROTO_UDPLITE;
/// How many bytes of a datagram the checksum covers, and has to cover. Zero stands for all.
const UDPLITE_SEND_CSCOV: OptionName = (UDP_LITE, 10);
const UDPLITE_RECV_CSCOV: OptionName = (UDP_LITE, 11);

/// The values of an option that is an `int`, and its default.
enum Rule {
    Switch(bool),
    Number {
        least: i32,
        most: i32,
        default: i32,
    },
    /// Linux doubles the size, within bounds.
    Buffer {
        least: u32,
    },
    /// Zero, or a part of a datagram that includes its header.
    Coverage,
    /// Any other value is not simulated.
    Only(i32),
    /// As on a Linux that does not have it.
    Missing,
}

fn rule(name: OptionName) -> Option<Rule> {
    let number = |least, most, default| Rule::Number { least, most, default };
    #[allow(clippy::match_same_arms, reason = "the options are grouped by the reason")]
    Some(match name {
        // These have their effect.
        (SOCKET, libc::SO_REUSEADDR | libc::SO_REUSEPORT | libc::SO_KEEPALIVE | libc::SO_BROADCAST) => {
            Rule::Switch(false)
        }
        (SOCKET, libc::SO_TIMESTAMP | libc::SO_TIMESTAMPNS | libc::SO_PASSCRED)
        | (IP, libc::IP_PKTINFO | libc::IP_RECVTOS | libc::IP_RECVTTL | libc::IP_RECVERR) => Rule::Switch(false),
        (
            IPV6,
            libc::IPV6_V6ONLY
            | libc::IPV6_RECVERR
            | libc::IPV6_RECVPKTINFO
            | libc::IPV6_RECVTCLASS
            | libc::IPV6_RECVHOPLIMIT,
        ) => Rule::Switch(false),
        (SOCKET, libc::SO_SNDBUF) => Rule::Buffer { least: BUFFER_MIN[0] },
        (SOCKET, libc::SO_RCVBUF) => Rule::Buffer { least: BUFFER_MIN[1] },
        (TCP, libc::TCP_KEEPIDLE) => number(1, 32_767, 7200),
        (TCP, libc::TCP_KEEPINTVL) => number(1, 32_767, 75),
        (TCP, libc::TCP_KEEPCNT) => number(1, 127, 9),
        (TCP, libc::TCP_SYNCNT) => number(1, 127, 6),
        (TCP, libc::TCP_USER_TIMEOUT) => number(0, i32::MAX, 0),
        (IP, libc::IP_TOS) => number(i32::MIN, i32::MAX, 0),
        (IP, libc::IP_TTL) => number(1, 255, 64),
        UDPLITE_SEND_CSCOV | UDPLITE_RECV_CSCOV => Rule::Coverage,
        // These change only when bytes leave, in which pieces, or how fast. Here bytes leave at once, and links delay them anyway.
        (TCP, libc::TCP_NODELAY | libc::TCP_CORK | libc::TCP_FASTOPEN_CONNECT | libc::TCP_THIN_LINEAR_TIMEOUTS) => {
            Rule::Switch(false)
        }
        (TCP, libc::TCP_QUICKACK) => Rule::Switch(true),
        (TCP, libc::TCP_MAXSEG) => number(0, 32_767, SEGMENT_BYTES),
        (TCP, libc::TCP_FASTOPEN | libc::TCP_WINDOW_CLAMP) | (SOCKET, libc::SO_PRIORITY | libc::SO_BUSY_POLL) => {
            number(0, i32::MAX, 0)
        }
        (SOCKET, libc::SO_MAX_PACING_RATE | libc::SO_INCOMING_CPU) => number(i32::MIN, i32::MAX, -1),
        // These only put off a wake-up. A program has to cope with an early one, too.
        (TCP, libc::TCP_DEFER_ACCEPT | libc::TCP_NOTSENT_LOWAT) => number(i32::MIN, i32::MAX, 0),
        // All machines are on one link without a limit on the size of packets, and each connection gets a port of its own.
        (IP, libc::IP_MTU_DISCOVER) => number(0, 5, 1),
        (SOCKET, libc::SO_DONTROUTE) | (IP, libc::IP_BIND_ADDRESS_NO_PORT) => Rule::Switch(false),
        // No packet of IPv6 leaves its machine.
        (IPV6, libc::IPV6_TCLASS) => number(-1, 255, 0),
        (IPV6, libc::IPV6_UNICAST_HOPS) => number(-1, 255, 64),
        (IPV6, libc::IPV6_MULTICAST_HOPS) => number(-1, 255, 1),
        (IPV6, libc::IPV6_MTU_DISCOVER) => number(0, 5, 1),
        (IPV6, libc::IPV6_DONTFRAG | libc::IPV6_FREEBIND) => Rule::Switch(false),
        (IPV6, libc::IPV6_MULTICAST_LOOP | libc::IPV6_MULTICAST_ALL) => Rule::Switch(true),
        // A machine has all its addresses from its start.
        (IP, libc::IP_FREEBIND) => Rule::Switch(false),
        // These are about urgent data and multicast, which cannot be sent, and about debugging.
        (SOCKET, libc::SO_OOBINLINE | libc::SO_DEBUG) => Rule::Switch(false),
        (IP, libc::IP_MULTICAST_LOOP | libc::IP_MULTICAST_ALL) => Rule::Switch(true),
        (IP, libc::IP_MULTICAST_TTL) => number(0, 255, 1),
        (SOCKET, libc::SO_RCVLOWAT | libc::SO_SNDLOWAT) => Rule::Only(1),
        (IP, libc::IP_TRANSPARENT) | (UDP, libc::UDP_CORK) => Rule::Only(0),
        (SOCKET, libc::SO_ZEROCOPY | libc::SO_INCOMING_NAPI_ID | libc::SO_TIMESTAMPING | libc::SO_PEERSEC)
        | (TCP, libc::TCP_INQ | libc::TCP_ULP | libc::TCP_ZEROCOPY_RECEIVE)
        | (UDP, libc::UDP_SEGMENT | libc::UDP_GRO)
        | (libc::SOL_NETLINK, _) => Rule::Missing,
        _ => return None,
    })
}

macro_rules! named {
    ($($level:ident: $($name:ident)*;)*) => { &[$($((($level, libc::$name), stringify!($name))),*),*] };
}

/// The names of the usual options that are not simulated.
const UNSIMULATED: &[(OptionName, &str)] = named! {
    SOCKET: SO_RCVLOWAT SO_SNDLOWAT SO_BINDTODEVICE SO_NO_CHECK SO_ATTACH_FILTER SO_DETACH_FILTER SO_ATTACH_BPF
        SO_ATTACH_REUSEPORT_CBPF SO_ATTACH_REUSEPORT_EBPF SO_PASSSEC SO_RXQ_OVFL SO_PEEK_OFF SO_MEMINFO SO_COOKIE
        SO_PEERGROUPS SO_TXTIME;
    IP: IP_TRANSPARENT IP_HDRINCL IP_OPTIONS IP_RECVOPTS IP_MTU IP_MINTTL IP_RECVORIGDSTADDR IP_UNICAST_IF
        IP_MULTICAST_IF IP_ADD_MEMBERSHIP IP_DROP_MEMBERSHIP;
    TCP: TCP_LINGER2 TCP_MD5SIG TCP_THIN_DUPACK TCP_REPAIR TCP_TIMESTAMP TCP_CC_INFO TCP_SAVE_SYN TCP_SAVED_SYN;
    UDP: UDP_CORK UDP_ENCAP;
};

/// [`Machine::or_unknown`] makes an error of this.
fn refuse<T>((level, name): OptionName) -> Answer<T> {
    let levels = [
        (SOCKET, "SOL_SOCKET"),
        (IP, "IPPROTO_IP"),
        (IPV6, "IPPROTO_IPV6"),
        (TCP, "IPPROTO_TCP"),
        (UDP, "IPPROTO_UDP"),
    ];
    let level_name = levels.iter().find(|(known, _)| *known == level).map_or("another level", |(_, it)| it);
    let known = UNSIMULATED.iter().find(|(known, _)| *known == (level, name));
    refused(known.map_or_else(|| format!("option {name} of {level_name}"), |(_, words)| (*words).into()))
}

impl Options {
    pub(crate) fn number(&self, name: OptionName) -> i32 {
        self.numbers.get(&name).copied().unwrap_or_else(|| match rule(name) {
            Some(Rule::Switch(default)) => default.into(),
            Some(Rule::Number { default, .. } | Rule::Only(default)) => default,
            Some(Rule::Buffer { .. }) => BUFFER as i32,
            Some(Rule::Coverage | Rule::Missing) | None => 0,
        })
    }

    /// What an accepted Unix socket takes over from its listener.
    pub(crate) fn inherited_by_local(&self) -> Options {
        let name = (SOCKET, libc::SO_PASSCRED);
        Options { numbers: [(name, self.number(name))].into(), ..Options::default() }
    }

    /// For how long `close` waits.
    pub(crate) fn linger(&self) -> Option<Time> {
        let (is_on, seconds) = self.linger;
        is_on.then(|| Time::from(seconds.cast_unsigned()) * SECOND)
    }

    /// How many bytes the checksum covers of a datagram with so many bytes of data, if not all.
    pub(crate) fn coverage_of(&self, data: usize) -> Option<u16> {
        let whole = usize::from(UDP_HEADER_BYTES) + data;
        Some(self.number(UDPLITE_SEND_CSCOV) as u16).filter(|bytes| (1..whole).contains(&usize::from(*bytes)))
    }

    pub(crate) fn tuning(&self) -> Tuning {
        let get = |level, name| self.number((level, name)).cast_unsigned();
        let seconds = |name| Time::from(get(TCP, name)) * SECOND;
        let keepalive = Keepalive {
            idle: seconds(libc::TCP_KEEPIDLE),
            interval: seconds(libc::TCP_KEEPINTVL),
            probes: get(TCP, libc::TCP_KEEPCNT),
        };
        Tuning {
            reuses_address: get(SOCKET, libc::SO_REUSEADDR) != 0,
            reuses_port: get(SOCKET, libc::SO_REUSEPORT) != 0,
            hears_errors: get(IP, libc::IP_RECVERR) != 0 || get(IPV6, libc::IPV6_RECVERR) != 0,
            least_coverage: match self.numbers.get(&UDPLITE_RECV_CSCOV) {
                None => 0,
                Some(0) => u16::MAX,
                Some(bytes) => *bytes as u16,
            },
            send_buffer: get(SOCKET, libc::SO_SNDBUF) as usize,
            receive_buffer: get(SOCKET, libc::SO_RCVBUF) as usize,
            keepalive: (get(SOCKET, libc::SO_KEEPALIVE) != 0).then_some(keepalive),
            user_timeout: Some(Time::from(get(TCP, libc::TCP_USER_TIMEOUT)) * MILLISECOND).filter(|span| *span > 0),
            // Linux waits a second for the first answer, and twice as long each time, up to two minutes.
            connect_timeout: (0..=get(TCP, libc::TCP_SYNCNT)).map(|turn| (1 << turn.min(7)).min(120) * SECOND).sum(),
        }
    }

    fn set(&mut self, name: OptionName, value: &[u8]) -> Answer<()> {
        match (name, value.len()) {
            ((SOCKET, libc::SO_RCVTIMEO), _) => self.receive_timeout = timeout(value)?,
            ((SOCKET, libc::SO_SNDTIMEO), _) => self.send_timeout = timeout(value)?,
            ((SOCKET, libc::SO_LINGER), 8..) => {
                let [is_on, seconds] = [0, 4].map(|at| i32::from_le_bytes(field(value, at)));
                self.linger = if is_on == 0 { (false, self.linger.1) } else { (true, seconds) };
            }
            // There is no congestion.
            ((TCP, libc::TCP_CONGESTION), _) if value.starts_with(b"cubic") || value.starts_with(b"reno") => {}
            ((TCP, libc::TCP_CONGESTION), _) => return Err(Errno::NOENT.into()),
            ((SOCKET, libc::SO_SNDBUFFORCE | libc::SO_RCVBUFFORCE | libc::SO_MARK), _) => {
                return Err(Errno::PERM.into());
            }
            ((IP, _), 1..4) => self.set_number(name, value[0].into())?,
            ((SOCKET, libc::SO_LINGER), _) | (_, ..4) => return Err(Errno::INVAL.into()),
            _ => self.set_number(name, i32::from_le_bytes(field(value, 0)))?,
        }
        Ok(())
    }

    fn set_number(&mut self, name: OptionName, number: i32) -> Answer<()> {
        let number = match rule(name) {
            Some(Rule::Switch(_)) => (number != 0).into(),
            Some(Rule::Number { least, most, .. }) if (least..=most).contains(&number) => number,
            Some(Rule::Number { .. }) => return Err(Errno::INVAL.into()),
            Some(Rule::Buffer { least }) => (2 * number.cast_unsigned().min(BUFFER_MAX)).max(least).cast_signed(),
            Some(Rule::Coverage) if number == 0 => 0,
            Some(Rule::Coverage) => number.clamp(UDP_HEADER_BYTES.into(), u16::MAX.into()),
            Some(Rule::Only(only)) if number == only => number,
            Some(Rule::Missing) => return Err(Errno::NOPROTOOPT.into()),
            Some(Rule::Only(_)) | None => return refuse(name),
        };
        self.numbers.insert(name, number);
        Ok(())
    }

    fn get(&self, name: OptionName) -> Answer<Vec<u8>> {
        let timeval = |span: Time| [span / SECOND, span % SECOND / MICROSECOND].map(u64::to_le_bytes).concat();
        Ok(match (name, rule(name)) {
            ((SOCKET, libc::SO_RCVTIMEO), _) => timeval(self.receive_timeout.unwrap_or(0)),
            ((SOCKET, libc::SO_SNDTIMEO), _) => timeval(self.send_timeout.unwrap_or(0)),
            ((SOCKET, libc::SO_LINGER), _) => [self.linger.0.into(), self.linger.1].map(i32::to_le_bytes).concat(),
            ((TCP, libc::TCP_CONGESTION), _) => format!("{:\0<16}", "cubic").into(),
            ((IP, libc::IP_OPTIONS) | (SOCKET, libc::SO_BINDTODEVICE), _) => Vec::new(),
            (_, Some(Rule::Missing)) => return Err(Errno::NOPROTOOPT.into()),
            (_, Some(_)) => self.number(name).to_le_bytes().into(),
            (_, None) => return refuse(name),
        })
    }
}

/// The span of a `timeval`, in which zero stands for no limit.
fn timeout(value: &[u8]) -> Answer<Option<Time>> {
    let value: &[u8; 16] = value.first_chunk().ok_or(Errno::INVAL)?;
    match [0, 8].map(|at| i64::from_le_bytes(field(value, at))) {
        [0, 0] => Ok(None),
        [..0, 0..1_000_000] => Ok(Some(0)),
        [seconds, micros @ 0..1_000_000] => {
            Ok(Some((seconds as Time).saturating_mul(SECOND).saturating_add(micros as Time * MICROSECOND)))
        }
        _ => Err(Errno::DOM.into()),
    }
}

impl Machine {
    pub(in crate::kernel) fn options_of(&mut self, fd: Fd) -> Answer<&mut Options> {
        match &mut self.open_of(fd)?.kind {
            Kind::Socket(socket) => Ok(&mut socket.options),
            Kind::Local(local) => Ok(&mut local.options),
            Kind::Netlink(netlink) => Ok(&mut netlink.options),
            _ => Err(Errno::NOTSOCK.into()),
        }
    }

    /// Fails unless a socket has options of this level.
    fn check_level(&mut self, fd: Fd, level: i32, error: Errno) -> Answer<()> {
        self.options_of(fd)?;
        match (level, &self.open_of(fd)?.kind) {
            (SOCKET, _)
            | (IP, Kind::Socket(_))
            | (IPV6, Kind::Socket(Socket { is_ipv6: true, .. }))
            | (TCP, Kind::Socket(Socket { protocol: Protocol::Tcp, .. }))
            | (UDP, Kind::Socket(Socket { protocol: Protocol::Udp | Protocol::UdpLite, .. }))
            | (UDP_LITE, Kind::Socket(Socket { protocol: Protocol::UdpLite, .. })) => Ok(()),
            (_, Kind::Local(_)) => Err(Errno::OPNOTSUPP.into()),
            (_, Kind::Netlink(_)) => Err(Errno::NOPROTOOPT.into()),
            _ => Err(error.into()),
        }
    }

    /// An option that is not simulated fails as on a Linux that does not have it.
    fn or_unknown<T>(&mut self, call: &str, answer: Answer<T>) -> Answer<T> {
        let Err(Stop::Refused(option)) = answer else { return answer };
        self.lacks(&format!("`{call}` with {option}"), Errno::NOPROTOOPT, "ENOPROTOOPT")
    }

    pub(in crate::kernel) fn set_option(&mut self, fd: Fd, name: OptionName, value: Value) -> Answer {
        self.check_level(fd, name.0, Errno::NOPROTOOPT)?;
        let value = self.memory().read(value.address, value.length.min(256))?;
        if name == ONLY_IPV6 && !matches!(self.socket_of(fd)?, Socket { port: None, end: None, .. }) {
            return Err(Errno::INVAL.into());
        }
        let answer = self.options_of(fd)?.set(name, &value);
        self.or_unknown("setsockopt", answer)?;
        if let Kind::Socket(Socket { port, end, ref options, .. }) = self.open_of(fd)?.kind {
            let tuning = options.tuning();
            if let Some(port) = port {
                let port = self.network.port_mut(port);
                port.tuning = tuning;
                port.refused.retain(|_| tuning.hears_errors);
            }
            if let Some(end) = end {
                self.network.with(end, |connection, _| connection.tuning = tuning);
            }
        }
        Ok(0)
    }

    pub(in crate::kernel) fn get_option(&mut self, fd: Fd, name: OptionName, into: ValueOut) -> Answer {
        self.check_level(fd, name.0, Errno::OPNOTSUPP)?;
        let room = usize::try_from(self.memory().integer(into.length_at)? as i32).map_err(|_| Errno::INVAL)?;
        let answer = self.state_of(fd, name)?.map_or_else(|| self.options_of(fd)?.get(name), Ok);
        let mut value = self.or_unknown("getsockopt", answer)?;
        value.truncate(room);
        self.memory().write(into.address, &value)?;
        Ok(self.memory().write(into.length_at, &(value.len() as u32).to_le_bytes()).map(|()| 0)?)
    }

    /// The value of an option that can only be read.
    fn state_of(&mut self, fd: Fd, name: OptionName) -> Answer<Option<Vec<u8>>> {
        let id = self.id_of(fd)?;
        let ([family, kind, protocol], listens) = match &self.opens[&id].kind {
            Kind::Socket(it @ Socket { protocol: Protocol::Udp, .. }) => ([it.family(), libc::SOCK_DGRAM, UDP], false),
            Kind::Socket(it @ Socket { protocol: Protocol::UdpLite, .. }) => {
                ([it.family(), libc::SOCK_DGRAM, UDP_LITE], false)
            }
            Kind::Socket(socket @ Socket { port, .. }) => (
                [socket.family(), libc::SOCK_STREAM, TCP],
                port.is_some_and(|it| self.network.port(it).backlog.is_some()),
            ),
            Kind::Local(local) => ([libc::AF_UNIX, local.kind, 0], local.listens()),
            _ => ([libc::AF_NETLINK, libc::SOCK_RAW, libc::NETLINK_ROUTE], false),
        };
        let number = match (name, &mut self.open_of(fd)?.kind) {
            ((SOCKET, libc::SO_DOMAIN), _) => family,
            ((SOCKET, libc::SO_TYPE), _) => kind,
            ((SOCKET, libc::SO_PROTOCOL), _) => protocol,
            ((SOCKET, libc::SO_ACCEPTCONN), _) => listens.into(),
            ((SOCKET, libc::SO_ERROR), kind) => match *kind {
                Kind::Socket(Socket { end: Some(end), .. }) => self.network.with(end, |it, _| it.error.take()),
                Kind::Socket(Socket { port: Some(port), .. }) => self.network.port_mut(port).error.take(),
                Kind::Local(ref mut local) => local.error.take(),
                _ => None,
            }
            .map_or(0, Errno::raw_os_error),
            ((SOCKET, libc::SO_PEERCRED), kind) => {
                let process = if let Kind::Local(local) = kind { local.peer_process() } else { None };
                return Ok(Some(credentials(process)));
            }
            ((TCP, libc::TCP_INFO), &mut Kind::Socket(Socket { end, .. })) => {
                return Ok(Some(self.tcp_info(end, if listens { LISTENING } else { CLOSED })));
            }
            _ => return Ok(None),
        };
        Ok(Some(number.to_le_bytes().into()))
    }

    /// The text of `/proc/net/tcp` or `udp`, in which scripts look for a listener. It has the sockets that are open.
    pub(in crate::kernel) fn socket_table(&self, wanted: Protocol, of_ipv6: bool) -> String {
        let [user, _] = self.first_ids();
        let rows = self.opens.iter().filter_map(|(id, open)| {
            let Kind::Socket(ref socket @ Socket { protocol, is_ipv6, port, end, .. }) = open.kind else { return None };
            let port = port.map(|port| self.network.port(port));
            let connection = end.map(|end| self.network.connection(end));
            let local = socket.in_hex(connection.map(|it| it.local).or(port.map(|it| it.address))?);
            let peer = connection.map(|it| it.peer).or_else(|| port?.peer);
            let peer = socket.in_hex(peer.unwrap_or(SocketAddrV4::new(socket.wildcard(), 0)));
            let state =
                self.tcp_info(end, if port.is_some_and(|it| it.backlog.is_some()) { LISTENING } else { CLOSED })[0];
            let queues = "00000000:00000000 00:00000000 00000000";
            (protocol == wanted && is_ipv6 == of_ipv6)
                .then(|| format!("{id:4}: {local} {peer} {state:02X} {queues} {user:5} 0 {id} 1 0\n"))
        });
        let head = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
        [head.into()].into_iter().chain(rows).collect()
    }

    /// A `tcp_info`. The model has no congestion window and measures no round trips, so those fields are constant.
    fn tcp_info(&self, end: Option<crate::model::network::End>, state: u8) -> Vec<u8> {
        let mut info = vec![0; 232];
        let mut set = |at: usize, bytes: &[u8]| info[at..at + bytes.len()].copy_from_slice(bytes);
        let Some(it) = end.map(|end| self.network.connection(end).statistics()) else {
            set(0, &[state]);
            return info;
        };
        let (segment, silence) = (SEGMENT_BYTES as u64, (self.network.now - it.heard_at) / MILLISECOND);
        let in_flight = ((it.unacknowledged - it.unsent) as u64).div_ceil(segment);
        // tcpi_state, tcpi_ca_state, tcpi_retransmits and tcpi_probes.
        set(0, &[it.state, 0, 0, it.probes as u8]);
        for (at, number) in [
            (8, RESEND_FIRST / MICROSECOND), // tcpi_rto
            (16, segment),                   // tcpi_snd_mss
            (20, segment),                   // tcpi_rcv_mss
            (24, in_flight),                 // tcpi_unacked
            (56, silence),                   // tcpi_last_ack_recv
            (60, 1500),                      // tcpi_pmtu
            (68, 1000),                      // tcpi_rtt
            (80, 10),                        // tcpi_snd_cwnd
            (144, it.unsent as u64),         // tcpi_notsent_bytes
        ] {
            set(at, &(number as u32).to_le_bytes());
        }
        // tcpi_bytes_acked and tcpi_bytes_received.
        set(120, &[it.acknowledged, it.received].map(u64::to_le_bytes).concat());
        info
    }
}
