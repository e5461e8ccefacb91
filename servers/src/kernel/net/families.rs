//! The addresses of a TCP or UDP socket in the form of its family. A socket of IPv6 also speaks IPv4, as in `ipv6(7)`.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddrV4};

use libc::{AF_INET, AF_INET6};
use rustix::io::Errno;

use super::sockets::Socket;
use crate::kernel::Answer;
use crate::kernel::io::socket_data::{OptionName, decode, encode, family_of};
use crate::kernel::operands::field;
use crate::model::addresses::{ANY_OF_BOTH, ANY_V6, from_ipv6, to_ipv6};
use crate::model::network::Protocol;

pub(super) const ONLY_IPV6: OptionName = (libc::IPPROTO_IPV6, libc::IPV6_V6ONLY);
/// A `sockaddr_in6` may lack its scope.
const BYTES_MIN: usize = 24;

impl Socket {
    pub(crate) fn family(&self) -> i32 {
        if self.is_ipv6 { AF_INET6 } else { AF_INET }
    }

    /// Its address while it is not bound.
    pub(crate) fn wildcard(&self) -> Ipv4Addr {
        match self.options.number(ONLY_IPV6) {
            _ if !self.is_ipv6 => Ipv4Addr::UNSPECIFIED,
            0 => ANY_OF_BOTH,
            _ => ANY_V6,
        }
    }

    /// Reads the `sockaddr` of a target. For datagrams, one of IPv4 will always do.
    pub(crate) fn decode_target(&self, address: &[u8]) -> Answer<SocketAddrV4> {
        if self.protocol != Protocol::Tcp && family_of(address)? == AF_INET {
            return decode(address);
        }
        self.decode(address, Errno::NETUNREACH)
    }

    /// `of_ipv4`: the error for an address of IPv4 on a socket with `IPV6_V6ONLY`.
    pub(crate) fn decode(&self, address: &[u8], of_ipv4: Errno) -> Answer<SocketAddrV4> {
        let ip = match family_of(address)? {
            _ if !self.is_ipv6 => return decode(address),
            _ if address.len() < BYTES_MIN => return Err(Errno::INVAL.into()),
            AF_INET6 => Ipv6Addr::from(field::<16>(address, 8)),
            _ => return Err(Errno::AFNOSUPPORT.into()),
        };
        if self.wildcard() == ANY_V6 && ip.to_ipv4_mapped().is_some() {
            return Err(of_ipv4.into());
        }
        Ok(SocketAddrV4::new(from_ipv6(ip, self.wildcard()), u16::from_be_bytes(field(address, 2))))
    }

    pub(crate) fn encode(&self, address: SocketAddrV4) -> Vec<u8> {
        if !self.is_ipv6 {
            return encode(address);
        }
        let ip = to_ipv6(*address.ip()).octets();
        [&[AF_INET6 as u8, 0], &address.port().to_be_bytes()[..], &[0; 4], &ip, &[0; 4]].concat()
    }

    /// As `/proc/net` writes an address.
    pub(crate) fn in_hex(&self, address: SocketAddrV4) -> String {
        let ip: &[u8] = if self.is_ipv6 { &to_ipv6(*address.ip()).octets() } else { &address.ip().octets() };
        let words: Vec<_> = ip.as_chunks().0.iter().map(|word| format!("{:08X}", u32::from_le_bytes(*word))).collect();
        format!("{}:{:04X}", words.concat(), address.port())
    }
}
