//! The addresses of a machine besides those of its interfaces: wildcards, broadcasts, and the few of IPv6.
//!
//! Machines talk IPv4 to each other. So the model stores only addresses of IPv4, and those of IPv6 have stand-ins in
//! 0.0.0.0/24, where no host is.

use std::net::{Ipv4Addr, Ipv6Addr};

/// `::1`.
pub(crate) const LOOPBACK_V6: Ipv4Addr = Ipv4Addr::new(0, 0, 0, 1);
/// `::`, with `IPV6_V6ONLY` and without it.
pub(crate) const ANY_V6: Ipv4Addr = Ipv4Addr::new(0, 0, 0, 2);
pub(crate) const ANY_OF_BOTH: Ipv4Addr = Ipv4Addr::new(0, 0, 0, 3);
/// Any address that no machine has.
const NOWHERE: Ipv4Addr = Ipv4Addr::new(0, 0, 0, 4);

pub(crate) fn is_ipv6(address: Ipv4Addr) -> bool {
    matches!(address, LOOPBACK_V6 | ANY_V6 | ANY_OF_BOTH)
}

pub(crate) fn is_wildcard(address: Ipv4Addr) -> bool {
    matches!(address, Ipv4Addr::UNSPECIFIED | ANY_V6 | ANY_OF_BOTH)
}

/// Whether it is the broadcast address of any network, or of that of the machines.
pub(crate) fn is_broadcast(address: Ipv4Addr) -> bool {
    address.is_broadcast() || address.octets() == [10, 0, 0, 255]
}

/// Whether a socket that is bound to one address gets the packets for another.
pub(crate) fn covers(bound: Ipv4Addr, other: Ipv4Addr) -> bool {
    bound == other || bound == ANY_OF_BOTH || is_wildcard(bound) && is_ipv6(bound) == is_ipv6(other)
}

/// What the model stores for an address that a program names.
pub(crate) fn from_ipv4(address: Ipv4Addr) -> Ipv4Addr {
    if is_ipv6(address) { NOWHERE } else { address }
}

/// The same for IPv6, where `::` means this wildcard.
pub(crate) fn from_ipv6(address: Ipv6Addr, wildcard: Ipv4Addr) -> Ipv4Addr {
    match address {
        Ipv6Addr::UNSPECIFIED => wildcard,
        Ipv6Addr::LOCALHOST => LOOPBACK_V6,
        _ => address.to_ipv4_mapped().map_or(NOWHERE, from_ipv4),
    }
}

pub(crate) fn to_ipv6(address: Ipv4Addr) -> Ipv6Addr {
    match address {
        LOOPBACK_V6 => Ipv6Addr::LOCALHOST,
        ANY_V6 | ANY_OF_BOTH => Ipv6Addr::UNSPECIFIED,
        _ => address.to_ipv6_mapped(),
    }
}
