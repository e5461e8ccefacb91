//! One node of Kimberlite, and the test that vopr runs against it under faults. `gate.toml` has the commands.
//!
//! vopr chooses the steps of the test, and `run.rs` lists their kinds. The test leaves out TLS, HTTP and rate limits.
//! `cluster` has the same for three nodes.

mod access;
mod accounts;
mod catalog;
mod cluster;
mod compliance;
mod damage;
mod edges;
mod grammar;
mod hazards;
mod kernel;
mod library;
mod log_host;
mod node;
mod oracle;
mod protocol;
mod run;
mod secrets;
mod segments;
mod session;
mod step;
mod store;
mod streams;
mod tables;
mod verdict;
mod wire;

use std::error::Error;
use std::fs;

use hazards::Hazards;

const USAGE: &str = "usage: kimberlite-gate node ADDRESS | test ADDRESS [KNOWN.toml] | member ID ADDRESSES | \
                     driver ADDRESSES KNOWN.toml | rot EXTENSION | final";

fn hazards(known: &str) -> Result<Hazards, String> {
    let list = fs::read_to_string(known).map_err(|error| format!("{known}: {error}"))?;
    Hazards::new(&list).map_err(|error| format!("{known}: {error}"))
}

fn main() -> Result<(), Box<dyn Error>> {
    match &std::env::args().skip(1).collect::<Vec<_>>()[..] {
        [role, host] if role == "node" => node::run(host.parse()?)?,
        [role, host] if role == "test" => run::test(host.parse()?, Hazards::default()),
        [role, host, known] if role == "test" => run::test(host.parse()?, hazards(known)?),
        [role, id, hosts] if role == "member" => cluster::node::run(id.parse()?, cluster::hosts(hosts)?)?,
        [role, hosts, known] if role == "driver" => cluster::driver::run(cluster::hosts(hosts)?, &hazards(known)?)?,
        [role, extension] if role == "rot" => cluster::rot::run(extension)?,
        [role] if role == "final" => verdict::report_at_end(),
        _ => return Err(USAGE.into()),
    }
    Ok(())
}
