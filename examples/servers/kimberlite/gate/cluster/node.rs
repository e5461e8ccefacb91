//! The server as a member of a cluster, with its own event loop, transport and timeouts.

use std::error::Error;
use std::net::SocketAddr;

use kimberlite::Kimberlite;
use kimberlite_server::{ReplicationMode, Server, ServerConfig};

use super::{Hosts, rot, witness};
use crate::node::{PORT, exit_at_panic};

pub fn run(id: usize, hosts: Hosts) -> Result<(), Box<dyn Error>> {
    // A scenario holds the node at this line, to keep it down after a kill.
    println!("starting");
    exit_at_panic();
    tracing_subscriber::fmt().without_time().with_writer(|| witness::Log).init();
    let address = SocketAddr::new(*hosts.get(id).ok_or("no node has this id")?, PORT);
    let mut config = ServerConfig::new(address, "data").with_replication(ReplicationMode::from_env()?);
    config.metrics_bind_addr = None;
    let database = match Kimberlite::open("data") {
        Err(error) if rot::has_struck() => {
            println!("{error}");
            return Err("it cannot start with damaged streams".into());
        }
        opened => opened?,
    };
    let mut server = Server::new(config, database)?;
    witness::start(id, hosts, server.health_checker().submitter().ok_or("the server has no replica")?.clone())?;
    Ok(server.run()?)
}
