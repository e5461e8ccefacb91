//! The plain data that the calls on sockets pass around: addresses, flags, control messages and options.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};

use libc::AF_INET;
use rustix::io::Errno;
use sim::Time;

use crate::kernel::Answer;
use crate::kernel::open::OpenId;
use crate::kernel::operands::{Fd, Operand, Operands, field};
use crate::model::addresses::from_ipv4;

/// The family of a `sockaddr`.
pub(in crate::kernel) fn family_of(address: &[u8]) -> Answer<i32> {
    Ok(u16::from_le_bytes(*address.first_chunk().ok_or(Errno::INVAL)?).into())
}

pub(in crate::kernel) fn decode(address: &[u8]) -> Answer<SocketAddrV4> {
    match family_of(address)? {
        _ if address.len() < size_of::<libc::sockaddr_in>() => Err(Errno::INVAL.into()),
        AF_INET => {
            Ok(SocketAddrV4::new(from_ipv4(field::<4>(address, 4).into()), u16::from_be_bytes(field(address, 2))))
        }
        _ => Err(Errno::AFNOSUPPORT.into()),
    }
}

pub(in crate::kernel) fn encode(address: SocketAddrV4) -> Vec<u8> {
    [&[AF_INET as u8, 0], &address.port().to_be_bytes()[..], &address.ip().octets(), &[0; 8]].concat()
}

/// The ids of a process, of its user and of its group.
pub(in crate::kernel) type Identity = [u32; 3];

/// A `ucred`.
pub(in crate::kernel) fn credentials(process: Option<Identity>) -> Vec<u8> {
    process.unwrap_or([0, u32::MAX, u32::MAX]).map(u32::to_le_bytes).concat()
}

/// The flags of a send or a receive. As in Linux, a socket ignores those that mean nothing to it.
#[derive(Clone, Copy, Default)]
pub(in crate::kernel) struct MessageFlags(pub i32);

impl MessageFlags {
    pub(crate) fn has(self, flag: i32) -> bool {
        self.0 & flag != 0
    }
}

impl Operand for MessageFlags {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        operands.get().map(MessageFlags)
    }
}

/// A control message.
#[derive(Clone)]
pub(in crate::kernel) struct Control {
    pub level: i32,
    pub kind: i32,
    pub data: Vec<u8>,
}

/// What a send says besides its bytes.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Envelope {
    /// A `sockaddr`.
    pub target: Option<Vec<u8>>,
    pub rights: Vec<Fd>,
    pub source: Option<Ipv4Addr>,
    pub type_of_service: Option<u8>,
    pub time_to_live: Option<u8>,
}

/// What a read has got.
#[derive(Default)]
pub(in crate::kernel) struct Received {
    pub bytes: Vec<u8>,
    /// How many bytes of a datagram did not fit.
    pub excess: usize,
    /// The address of the sender.
    pub source: Vec<u8>,
    pub control: Vec<Control>,
    /// The files that were passed. The reader owns a reference to each.
    pub rights: Vec<OpenId>,
    /// For `msg_flags`.
    pub flags: i32,
}

impl From<Vec<u8>> for Received {
    fn from(bytes: Vec<u8>) -> Self {
        Received { bytes, ..Received::default() }
    }
}

impl Received {
    /// The first `most` bytes of a datagram.
    pub(crate) fn datagram(bytes: &[u8], most: usize, source: Vec<u8>) -> Self {
        let (kept, excess) = bytes.split_at(most.min(bytes.len()));
        Received { bytes: kept.into(), excess: excess.len(), source, ..Received::default() }
    }
}

/// A level and a name.
pub(in crate::kernel) type OptionName = (i32, i32);

/// The options that a program has set.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Options {
    pub numbers: BTreeMap<OptionName, i32>,
    pub receive_timeout: Option<Time>,
    pub send_timeout: Option<Time>,
    /// Whether `SO_LINGER` is on, and its seconds.
    pub linger: (bool, i32),
}
