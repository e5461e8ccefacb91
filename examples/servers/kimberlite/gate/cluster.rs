//! Three nodes of Kimberlite as it ships, and the driver that vopr runs against them. `cluster.toml` has the commands.
//!
//! A witness in each node reports its links and its replica. So the driver knows what the cluster guarantees while a fault
//! lasts, and can tell a known bug by its traces.

mod client;
pub mod driver;
mod duties;
mod excuses;
mod history;
pub mod node;
mod outsiders;
mod picture;
pub mod rot;
mod witness;

use std::net::IpAddr;

const NODES: usize = 3;
const PEER_PORT: u16 = 5433;

type Hosts = [IpAddr; NODES];

pub fn hosts(list: &str) -> Result<Hosts, Box<dyn std::error::Error>> {
    let hosts: Vec<_> = list.split(',').map(str::parse).collect::<Result<_, _>>()?;
    hosts.try_into().map_err(|_| "a cluster needs three addresses".into())
}

/// A rule, and how it was broken.
struct Broken {
    rule: &'static str,
    /// `None` if it is about the whole cluster.
    node: Option<usize>,
    details: String,
}
