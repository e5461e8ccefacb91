//! Whom a node has to turn away: a peer that is not who it should be, and a client that writes to a backup.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::time::Duration;

use kimberlite_types::DataClass;
use kimberlite_vsr::message::Hello;
use kimberlite_vsr::{ClusterAddresses, FrameEncoder, Message, MessagePayload, ReplicaId, StartViewChange, ViewNumber};

use super::{Broken, Hosts, NODES, PEER_PORT, client};
use crate::node::PORT;

pub const HANGS_UP: &str = "a node hangs up on a peer that breaks the handshake";
pub const REDIRECTS: &str = "a backup refuses a write, and names the address of the leader";

const TIMEOUT: Duration = Duration::from_secs(1);

fn stays_open(host: IpAddr, bytes: &[u8]) -> io::Result<bool> {
    let mut stream = TcpStream::connect_timeout(&SocketAddr::new(host, PEER_PORT), TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.write_all(bytes)?;
    Ok(stream.read_to_end(&mut Vec::new()).is_err_and(|error| error.kind() == ErrorKind::WouldBlock))
}

/// The result counts only if no fault comes meanwhile.
pub fn try_all(hosts: Hosts, leader: usize) -> Option<Broken> {
    let backup = (leader + 1) % NODES;
    let id = |id: usize| ReplicaId::new((id % NODES) as u8);
    let (own, other) = (id(leader + 2), id(leader));
    let members = ClusterAddresses::from_pairs((0..NODES).map(|it| (id(it), SocketAddr::new(hosts[it], PEER_PORT))));
    let hash = members.membership_hash();
    let frame = |from, payload| FrameEncoder::new().encode(&Message::broadcast(from, payload)).expect("it is small");
    let hello = |sender_id, cluster_hash| frame(own, MessagePayload::Hello(Hello { sender_id, cluster_hash }));
    // It has no signature, so a replica that gets it stays as it is.
    let vote = |from| frame(from, MessagePayload::StartViewChange(StartViewChange::new(ViewNumber::ZERO, from)));
    let mut damaged = hello(own, hash);
    damaged[kimberlite_vsr::HEADER_SIZE - 1] ^= 1;
    let openings = [
        ("the Hello of another cluster", hello(own, !hash)),
        ("a Hello with two ids", hello(other, hash)),
        ("a message without a Hello", vote(own)),
        ("a second Hello", hello(own, hash).repeat(2)),
        ("a message under another id than the Hello", [hello(own, hash), vote(other)].concat()),
        ("a frame with a wrong checksum", damaged),
    ];
    let broken = |rule, details| Broken { rule, node: Some(backup), details };
    if let Some((what, _)) = openings.iter().find(|(_, bytes)| stays_open(hosts[backup], bytes).unwrap_or(true)) {
        return Some(broken(HANGS_UP, format!("n{backup} has not closed the connection after {what}")));
    }
    let reply =
        client::connect(hosts[backup], Some(TIMEOUT)).and_then(|mut it| it.create_stream("x", DataClass::Public));
    let reply = format!("n{backup} has answered {reply:?}");
    (!reply.contains(&SocketAddr::new(hosts[leader], PORT).to_string())).then(|| broken(REDIRECTS, reply))
}
