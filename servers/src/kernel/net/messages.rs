//! `sendto`, `recvfrom`, `sendmsg`, `recvmsg` and the forms for several messages, with their flags and control messages.

use std::net::Ipv4Addr;

use libc::{IPPROTO_IP, MSG_CMSG_CLOEXEC, MSG_CTRUNC, MSG_DONTWAIT, MSG_TRUNC, MSG_WAITFORONE, SCM_RIGHTS, SOL_SOCKET};
use rustix::io::Errno;

use crate::kernel::io::socket_data::{Control, Envelope, MessageFlags, Received, credentials};
use crate::kernel::io::transfer::Transfer;
use crate::kernel::operands::{Address, Buffer, Fd, Value, ValueOut, field};
use crate::kernel::{Answer, Kind, Machine, Stop};
use crate::model::addresses::{from_ipv4, from_ipv6};

/// The size of a `msghdr`. In an `mmsghdr`, the number of bytes follows.
const HEADER: u64 = 56;
/// The size of a `cmsghdr`.
const CONTROL_HEADER: usize = 16;
const CONTROL_BYTES_MAX: usize = 128 << 10;
const RIGHTS_MAX: usize = 253;

/// A `msghdr`.
struct Header {
    name: Value,
    parts: Buffer,
    control: Buffer,
}

impl Machine {
    fn header(&mut self, fd: Fd, address: Address) -> Answer<Header> {
        self.options_of(fd)?;
        let [name, name_length, parts, count, control, control_length] = self.memory().words(address)?;
        if count > libc::UIO_MAXIOV as u64 {
            return Err(Errno::MSGSIZE.into());
        }
        Ok(Header {
            name: Value {
                address: name,
                length: (name_length as u32 as usize).min(size_of::<libc::sockaddr_storage>()),
            },
            parts: Buffer { address: parts, length: count as usize },
            control: Buffer { address: control, length: control_length as usize },
        })
    }

    fn envelope_to(&self, target: Value) -> Answer<Envelope> {
        let target = (target.address != 0 && target.length > 0).then(|| self.socket_address(target)).transpose()?;
        Ok(Envelope { target, ..Envelope::default() })
    }

    pub(in crate::kernel) fn send_to(&mut self, fd: Fd, bytes: Buffer, flags: MessageFlags, target: Value) -> Answer {
        self.options_of(fd)?;
        self.write(fd, &Transfer { flags, envelope: self.envelope_to(target)?, ..Transfer::of(bytes) })
    }

    pub(in crate::kernel) fn receive_from(
        &mut self,
        fd: Fd,
        into: Buffer,
        flags: MessageFlags,
        source: ValueOut,
    ) -> Answer {
        self.options_of(fd)?;
        let (count, received) = self.receive_into(fd, &Transfer { flags, ..Transfer::of(into) })?;
        received.rights.into_iter().for_each(|open| self.release(open));
        self.report_address(source, &received.source).map(|_| count)
    }

    pub(in crate::kernel) fn send_message(&mut self, fd: Fd, header: Address, flags: MessageFlags) -> Answer {
        let Header { name, parts, control } = self.header(fd, header)?;
        if control.length > CONTROL_BYTES_MAX {
            return Err(Errno::NOBUFS.into());
        }
        let (mut envelope, control) = (self.envelope_to(name)?, self.memory().read(control.address, control.length)?);
        let mut rest = &control[..];
        while rest.len() >= CONTROL_HEADER {
            let length = usize::from_le_bytes(field(rest, 0));
            let data = rest.get(CONTROL_HEADER..length).ok_or(Errno::INVAL)?.into();
            let [level, kind] = [8, 12].map(|at| i32::from_le_bytes(field(rest, at)));
            self.add_control(fd, &mut envelope, &Control { level, kind, data })?;
            rest = rest.get(length.next_multiple_of(8)..).unwrap_or_default();
        }
        self.write(fd, &Transfer { flags, envelope, ..self.vector(parts)? })
    }

    /// As in Linux, a socket ignores the control messages of other protocols.
    fn add_control(&mut self, fd: Fd, envelope: &mut Envelope, Control { level, kind, data }: &Control) -> Answer<()> {
        let is_local = matches!(self.open_of(fd)?.kind, Kind::Local(_));
        match (is_local, *level, *kind, &data[..]) {
            (true, SOL_SOCKET, SCM_RIGHTS, _) => {
                envelope.rights.extend(data.as_chunks().0.iter().map(|fd| Fd::from_le_bytes(*fd)));
                if envelope.rights.len() > RIGHTS_MAX {
                    return Err(Errno::INVAL.into());
                }
                envelope.rights.iter().try_for_each(|fd| self.id_of(*fd).map(drop))?;
            }
            (true, SOL_SOCKET, libc::SCM_CREDENTIALS, _) if data.len() == size_of::<libc::ucred>() => {
                let is_own = *data == credentials(Some(self.identity()));
                return if is_own { Ok(()) } else { Err(Errno::PERM.into()) };
            }
            (true, SOL_SOCKET, ..) => return Err(Errno::INVAL.into()),
            (false, IPPROTO_IP, libc::IP_TOS, [value] | [value, 0, 0, 0]) => envelope.type_of_service = Some(*value),
            (false, IPPROTO_IP, libc::IP_TTL, [value @ 1..=255, 0, 0, 0]) => envelope.time_to_live = Some(*value),
            (false, IPPROTO_IP, libc::IP_PKTINFO, _) if data.len() == size_of::<libc::in_pktinfo>() => {
                envelope.source = Some(from_ipv4(field::<4>(data, 4).into())).filter(|source| !source.is_unspecified());
            }
            (false, libc::IPPROTO_IPV6, libc::IPV6_PKTINFO, _) if data.len() == size_of::<libc::in6_pktinfo>() => {
                let source = from_ipv6(field::<16>(data, 0).into(), Ipv4Addr::UNSPECIFIED);
                envelope.source = Some(source).filter(|source| !source.is_unspecified());
            }
            (false, SOL_SOCKET, SCM_RIGHTS | libc::SCM_CREDENTIALS, _) => {}
            (false, SOL_SOCKET | IPPROTO_IP | libc::SOL_UDP, ..) => {
                return self.lacks(
                    &format!("`sendmsg` with control message {kind} of level {level}"),
                    Errno::INVAL,
                    "EINVAL",
                );
            }
            _ => {}
        }
        Ok(())
    }

    pub(in crate::kernel) fn receive_message(&mut self, fd: Fd, header: Address, flags: MessageFlags) -> Answer {
        let Header { name, parts, control } = self.header(fd, header)?;
        let (count, received) = self.receive_into(fd, &Transfer { flags, ..self.vector(parts)? })?;
        self.report_address(ValueOut { address: name.address, length_at: header + 8 }, &received.source)?;
        let mut results = received.flags | flags.0 & MSG_CMSG_CLOEXEC | if received.excess > 0 { MSG_TRUNC } else { 0 };
        let (bytes, is_whole) =
            self.control_bytes(received, if control.address == 0 { 0 } else { control.length }, flags)?;
        results |= if is_whole { 0 } else { MSG_CTRUNC };
        self.memory().write(control.address, &bytes)?;
        self.memory().write(header + 40, &[&bytes.len().to_le_bytes()[..], &results.to_le_bytes()].concat())?;
        Ok(count)
    }

    /// The control messages that fit into so many bytes, and whether those are all. Passed files get descriptors, or are closed.
    fn control_bytes(&mut self, received: Received, room: usize, flags: MessageFlags) -> Answer<(Vec<u8>, bool)> {
        let (mut bytes, mut is_whole) = (Vec::new(), true);
        let add = |bytes: &mut Vec<u8>, Control { level, kind, data }| {
            let length = (CONTROL_HEADER + Vec::len(&data)).min(room - bytes.len());
            if length >= CONTROL_HEADER {
                let kept = &data[..length - CONTROL_HEADER];
                bytes.extend([&length.to_le_bytes()[..], &level.to_le_bytes(), &kind.to_le_bytes(), kept].concat());
                bytes.resize(bytes.len().next_multiple_of(8).min(room), 0);
            }
            length == CONTROL_HEADER + data.len()
        };
        for control in received.control {
            is_whole &= add(&mut bytes, control);
        }
        let (fitting, mut data) = ((room - bytes.len()).saturating_sub(CONTROL_HEADER) / size_of::<Fd>(), Vec::new());
        for (place, open) in received.rights.into_iter().enumerate() {
            if place < fitting {
                data.extend((self.name(open, 0, flags.has(MSG_CMSG_CLOEXEC))? as Fd).to_le_bytes());
            } else {
                self.release(open);
                is_whole = false;
            }
        }
        if !data.is_empty() {
            add(&mut bytes, Control { level: SOL_SOCKET, kind: SCM_RIGHTS, data });
        }
        Ok((bytes, is_whole))
    }

    pub(in crate::kernel) fn send_messages(
        &mut self,
        fd: Fd,
        headers: Address,
        count: u32,
        flags: MessageFlags,
    ) -> Answer {
        self.each_message(Self::send_message, fd, (headers, count), flags, false)
    }

    pub(in crate::kernel) fn receive_messages(
        &mut self,
        fd: Fd,
        headers: Address,
        count: u32,
        flags: MessageFlags,
        timeout: Address,
    ) -> Answer {
        // Linux looks at the timeout only after a message. Here it has always passed by then.
        let waits_for_all = !flags.has(MSG_WAITFORONE) && timeout == 0 && count > 1 && !self.is_stream(fd);
        self.each_message(Self::receive_message, fd, (headers, count), flags, waits_for_all)
    }

    /// Only the first message may fail. While a call waits for all datagrams, `written` counts those that it has.
    fn each_message(
        &mut self,
        transfer: fn(&mut Self, Fd, Address, MessageFlags) -> Answer,
        fd: Fd,
        (headers, count): (Address, u32),
        mut flags: MessageFlags,
        waits_for_all: bool,
    ) -> Answer {
        let count = count.min(libc::UIO_MAXIOV as u32);
        let first = if waits_for_all { std::mem::take(&mut self.thread().written) as u32 } else { 0 };
        for done in first..count {
            let header = headers.wrapping_add((HEADER + 8) * u64::from(done));
            let bytes = match transfer(self, fd, header, flags) {
                Err(Stop::Error(_)) if done > 0 => return Ok(done.into()),
                Err(stop @ Stop::Wait(_)) if waits_for_all => {
                    self.thread().written = done as usize;
                    return Err(stop);
                }
                result => result? as u32,
            };
            self.memory().write(header + HEADER, &bytes.to_le_bytes())?;
            self.thread().written = 0;
            flags.0 |= if waits_for_all { 0 } else { MSG_DONTWAIT };
        }
        Ok(count.into())
    }
}
