//! `MSG_ERRQUEUE`. The only errors that the model queues are the answers of closed ports to a socket with `IP_RECVERR`.

use std::net::SocketAddrV4;

use rustix::io::Errno;

use crate::kernel::io::socket_data::{Control, Received};
use crate::kernel::operands::Fd;
use crate::kernel::{Answer, Machine};
use crate::model::addresses::is_ipv6;

impl Machine {
    pub(in crate::kernel) fn receive_error(&mut self, fd: Fd, most: usize) -> Answer<Received> {
        let port = self.socket_of(fd)?.port.ok_or(Errno::AGAIN)?;
        let port = self.network.port_mut(port);
        let (target, bytes) = port.refused.pop_front().ok_or(Errno::AGAIN)?;
        port.error = (!port.refused.is_empty()).then_some(Errno::CONNREFUSED);
        let socket = self.socket_of(fd)?;
        // A `sock_extended_err` with the type and the code of "port unreachable", and then the sender of that answer.
        let origin = if is_ipv6(*target.ip()) {
            [libc::SO_EE_ORIGIN_ICMP6, 1, 4, 0]
        } else {
            [libc::SO_EE_ORIGIN_ICMP, 3, 3, 0]
        };
        let sender = socket.encode(SocketAddrV4::new(*target.ip(), 0));
        let data = [&libc::ECONNREFUSED.to_le_bytes()[..], &origin, &[0; 8], &sender].concat();
        let (level, kind) = if socket.is_ipv6 {
            (libc::IPPROTO_IPV6, libc::IPV6_RECVERR)
        } else {
            (libc::IPPROTO_IP, libc::IP_RECVERR)
        };
        let received = Received::datagram(&bytes, most, socket.encode(target));
        Ok(Received { control: vec![Control { level, kind, data }], flags: libc::MSG_ERRQUEUE, ..received })
    }
}
