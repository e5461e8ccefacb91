//! The network interfaces of a machine, `lo` and `eth0`, as netlink and `ioctl` describe them. They never change.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddrV4};

use libc::{AF_INET, IFF_BROADCAST, IFF_LOOPBACK, IFF_LOWER_UP, IFF_RUNNING, IFF_UP};
use rustix::io::Errno;

use crate::kernel::io::socket_data::{Options, Received, encode};
use crate::kernel::operands::{Address, Fd, field};
use crate::kernel::{Answer, Id, Kind, Machine, Stop};
use crate::model::addresses::is_ipv6;

/// The sizes of an `nlmsghdr`, of an `ifreq` and of the name in it.
const HEADER: usize = 16;
const REQUEST: usize = 40;
const NAME: usize = 16;

struct Interface {
    index: u32,
    name: &'static str,
    flags: i32,
    hardware_type: u16,
    hardware_address: [u8; 6],
    address: Ipv4Addr,
    prefix: u8,
    mtu: u32,
}

/// The index of the interface that has an address of the machine.
pub(in crate::kernel) fn interface_of(address: Ipv4Addr) -> u32 {
    if address.is_loopback() || is_ipv6(address) { 1 } else { 2 }
}

fn interfaces(address: Ipv4Addr) -> [Interface; 2] {
    let up = IFF_UP | IFF_RUNNING | IFF_LOWER_UP;
    let loopback = Interface {
        index: 1,
        name: "lo",
        flags: up | IFF_LOOPBACK,
        hardware_type: libc::ARPHRD_LOOPBACK,
        hardware_address: [0; 6],
        address: Ipv4Addr::LOCALHOST,
        prefix: 8,
        mtu: 65_536,
    };
    let ethernet = Interface {
        index: 2,
        name: "eth0",
        flags: up | IFF_BROADCAST,
        hardware_type: libc::ARPHRD_ETHER,
        hardware_address: [2, 0, 10, 0, 0, address.octets()[3]],
        address,
        prefix: 24,
        mtu: 1500,
    };
    [loopback, ethernet]
}

fn attribute(kind: u16, data: &[u8]) -> Vec<u8> {
    let mut bytes = [&(4 + data.len() as u16).to_le_bytes()[..], &kind.to_le_bytes(), data].concat();
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}

fn find_attribute(mut rest: &[u8], wanted: u16) -> Option<&[u8]> {
    while rest.len() >= 4 {
        let [length, kind] = [0, 2].map(|at| u16::from_le_bytes(field(rest, at)));
        let data = rest.get(4..length.into())?;
        if kind == wanted {
            return Some(data);
        }
        rest = rest.get(usize::from(length).next_multiple_of(4)..)?;
    }
    None
}

/// The types of requests come in fours: new, delete, get and set.
fn only_reads(kind: u16) -> bool {
    kind % 4 == 2
}

impl Interface {
    fn mask(&self) -> Ipv4Addr {
        Ipv4Addr::from_bits(u32::MAX << (32 - self.prefix))
    }

    fn broadcast(&self) -> Option<Ipv4Addr> {
        (self.flags & IFF_BROADCAST != 0).then(|| self.address | !self.mask())
    }

    fn c_name(&self) -> Vec<u8> {
        format!("{}\0", self.name).into()
    }

    /// An `ifinfomsg` with its attributes.
    fn link_message(&self) -> Vec<u8> {
        let head =
            [u32::from(self.hardware_type) << 16, self.index, self.flags as u32, 0].map(u32::to_le_bytes).concat();
        let (name, mtu) =
            (attribute(libc::IFLA_IFNAME, &self.c_name()), attribute(libc::IFLA_MTU, &self.mtu.to_le_bytes()));
        [head, name, mtu, attribute(libc::IFLA_ADDRESS, &self.hardware_address)].concat()
    }

    /// An `ifaddrmsg` with its attributes.
    fn address_message(&self) -> Vec<u8> {
        let scope = if self.address.is_loopback() { libc::RT_SCOPE_HOST } else { libc::RT_SCOPE_UNIVERSE };
        let head =
            [[AF_INET as u8, self.prefix, libc::IFA_F_PERMANENT as u8, scope], self.index.to_le_bytes()].concat();
        let [address, local] = [libc::IFA_ADDRESS, libc::IFA_LOCAL].map(|kind| attribute(kind, &self.address.octets()));
        let broadcast = self.broadcast().map_or_default(|it| attribute(libc::IFA_BROADCAST, &it.octets()));
        [head, address, local, broadcast, attribute(libc::IFA_LABEL, &self.c_name())].concat()
    }

    /// An `rtmsg` with its attributes, for a route through it.
    fn route_message(&self, target: Ipv4Addr, prefix: u8) -> Vec<u8> {
        let kind = [libc::RT_TABLE_MAIN, libc::RTPROT_KERNEL, libc::RT_SCOPE_LINK, libc::RTN_UNICAST];
        let head = [[AF_INET as u8, prefix, 0, 0], kind, [0; 4]].concat();
        let target = attribute(libc::RTA_DST, &target.octets());
        let source = attribute(libc::RTA_PREFSRC, &self.address.octets());
        [head, target, source, attribute(libc::RTA_OIF, &self.index.to_le_bytes())].concat()
    }
}

/// A socket of the protocol `NETLINK_ROUTE`.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Netlink {
    pub options: Options,
    pub replies: VecDeque<Vec<u8>>,
    pub edges: u64,
}

impl Netlink {
    /// The `sockaddr_nl` of a process. That of the kernel has the number 0.
    pub(crate) fn address(process: Id) -> Vec<u8> {
        [libc::AF_NETLINK as u32, process, 0].map(u32::to_le_bytes).concat()
    }

    pub(crate) fn receive(&mut self, most: usize, peeks: bool) -> Result<Received, Errno> {
        let reply = if peeks { self.replies.front().cloned() } else { self.replies.pop_front() };
        Ok(Received::datagram(&reply.ok_or(Errno::AGAIN)?, most, Netlink::address(0)))
    }
}

impl Machine {
    /// The type and the body of the reply to a request that asks for no list.
    fn single_reply(&mut self, kind: u16, body: &[u8]) -> Answer<(u16, Vec<u8>)> {
        let all = interfaces(self.address());
        match kind {
            libc::RTM_GETLINK if body.len() >= 16 => {
                let name = find_attribute(&body[16..], libc::IFLA_IFNAME).map(|it| it.strip_suffix(&[0]).unwrap_or(it));
                let is_asked =
                    |it: &&Interface| field(body, 4) == it.index.to_le_bytes() || name == Some(it.name.as_bytes());
                Ok((libc::RTM_NEWLINK, all.iter().find(is_asked).ok_or(Errno::NODEV)?.link_message()))
            }
            libc::RTM_GETROUTE if body.len() >= 12 => {
                let target = find_attribute(&body[12..], libc::RTA_DST).and_then(|it| <[u8; 4]>::try_from(it).ok());
                let target = Ipv4Addr::from(target.ok_or(Errno::NETUNREACH)?);
                let way =
                    all.iter().find(|it| target & it.mask() == it.address & it.mask()).ok_or(Errno::NETUNREACH)?;
                Ok((libc::RTM_NEWROUTE, way.route_message(target, 32)))
            }
            _ if only_reads(kind) => {
                self.lacks(&format!("`sendmsg` with the netlink request {kind}"), Errno::OPNOTSUPP, "EOPNOTSUPP")
            }
            _ => Err(Errno::PERM.into()),
        }
    }

    /// Answers a request about links, addresses or routes. All other lists are empty, and nothing can be changed.
    pub(in crate::kernel) fn send_netlink(&mut self, fd: Fd, request: &[u8]) -> Answer<usize> {
        if request.len() <= HEADER {
            return Err(Errno::INVAL.into());
        }
        let [kind, flags] = [4, 6].map(|at| u16::from_le_bytes(field(request, at)));
        let (all, wants_ipv4) = (interfaces(self.address()), [0, AF_INET].contains(&request[HEADER].into()));
        let is_list = i32::from(flags) & libc::NLM_F_DUMP != 0 && only_reads(kind);
        let status = |error: i32| (libc::NLMSG_ERROR as u16, [&(-error).to_le_bytes(), &request[..HEADER]].concat());
        let mut last = Some((libc::NLMSG_DONE as u16, vec![0; 4]));
        let (reply, bodies): (_, Vec<_>) = match kind {
            _ if !is_list => {
                let answer = self.single_reply(kind, &request[HEADER..]);
                last = (answer.is_ok() && i32::from(flags) & libc::NLM_F_ACK != 0).then(|| status(0));
                let (reply, body) =
                    if let Err(Stop::Error(error)) = answer { status(error.raw_os_error()) } else { answer? };
                (reply, vec![body])
            }
            libc::RTM_GETLINK => (libc::RTM_NEWLINK, all.iter().map(Interface::link_message).collect()),
            libc::RTM_GETADDR if wants_ipv4 => {
                (libc::RTM_NEWADDR, all.iter().map(Interface::address_message).collect())
            }
            libc::RTM_GETROUTE if wants_ipv4 => {
                (libc::RTM_NEWROUTE, vec![all[1].route_message(all[1].address & all[1].mask(), all[1].prefix)])
            }
            _ => (0, Vec::new()),
        };
        let (sequence, process) = (u32::from_le_bytes(field(request, 8)), self.thread().process);
        let flags = if is_list { libc::NLM_F_MULTI as u32 } else { 0 };
        let message = |kind: u16, body: &[u8]| {
            let head = [(HEADER + body.len()) as u32, u32::from(kind) | flags << 16, sequence, process];
            [head.map(u32::to_le_bytes).as_flattened(), body].concat()
        };
        let replies =
            bodies.iter().map(|body| message(reply, body)).chain(last.map(|(kind, body)| message(kind, &body)));
        if let Kind::Netlink(netlink) = &mut self.open_of(fd)?.kind {
            if netlink.replies.len() > 1000 {
                return Err(Errno::NOBUFS.into());
            }
            netlink.replies.extend(replies);
            netlink.edges += 1;
        }
        Ok(request.len())
    }

    pub(in crate::kernel) fn interface_ioctl(&mut self, request: libc::Ioctl, argument: Address) -> Answer {
        let (all, socket_address) = (interfaces(self.address()), |ip| encode(SocketAddrV4::new(ip, 0)));
        let padded = |mut bytes: Vec<u8>, length| {
            bytes.resize(length, 0);
            bytes
        };
        if request == libc::SIOCGIFCONF {
            let [room, into] = self.memory().words(argument)?;
            let fitting = all.iter().take(if into == 0 { all.len() } else { room as u32 as usize / REQUEST });
            let entry =
                |it: &Interface| padded([padded(it.c_name(), NAME), socket_address(it.address)].concat(), REQUEST);
            let bytes: Vec<u8> = fitting.flat_map(entry).collect();
            self.memory().write(into, if into == 0 { &[] } else { &bytes })?;
            return Ok(self.memory().write(argument, &(bytes.len() as u32).to_le_bytes()).map(|()| 0)?);
        }
        let asked = self.memory().read(argument, REQUEST)?;
        let is_asked = |it: &&Interface| match request {
            libc::SIOCGIFNAME => field(&asked, NAME) == it.index.to_le_bytes(),
            _ => asked.starts_with(&it.c_name()),
        };
        let it = all.iter().find(is_asked).ok_or(Errno::NODEV)?;
        let value = match request {
            libc::SIOCGIFNAME | libc::SIOCGIFINDEX => it.index.to_le_bytes().into(),
            libc::SIOCGIFFLAGS => (it.flags as u16).to_le_bytes().into(),
            libc::SIOCGIFMTU => it.mtu.to_le_bytes().into(),
            libc::SIOCGIFADDR | libc::SIOCGIFDSTADDR => socket_address(it.address),
            libc::SIOCGIFNETMASK => socket_address(it.mask()),
            libc::SIOCGIFBRDADDR => socket_address(it.broadcast().unwrap_or(Ipv4Addr::UNSPECIFIED)),
            libc::SIOCGIFHWADDR => [&it.hardware_type.to_le_bytes()[..], &it.hardware_address].concat(),
            // As for an interface whose driver does not support `ethtool`.
            libc::SIOCETHTOOL => return Err(Errno::OPNOTSUPP.into()),
            _ => return self.lacks(&format!("`ioctl` with request {request:#x}"), Errno::NOTTY, "ENOTTY"),
        };
        Ok(self.memory().write(argument, &[padded(it.c_name(), NAME), value].concat()).map(|()| 0)?)
    }
}
