//! One node of Kimberlite, and the test that vopr runs against it under faults. `gate.toml` has the commands.
//!
//! Each run picks one workload: SQL tables, streams, or the segments of a log. The test has one request under way at a
//! time, so it knows the right answer to each. It leaves out TLS, HTTP, consent, erasure and exports.

mod access;
mod catalog;
mod damage;
mod grammar;
mod kernel;
mod log_host;
mod node;
mod segments;
mod session;
mod streams;
mod tables;
mod verdict;

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::net::IpAddr;

use session::Session;

fn test(host: IpAddr) {
    // vopr derives the random bytes of a process from the seed of the run.
    fastrand::seed(RandomState::new().hash_one(0));
    let mut session = Session::new(host);
    let (subject, result) = match fastrand::u8(..5) {
        0 | 1 => ("tables", tables::run(&mut session)),
        2 | 3 => ("streams", streams::run(&mut session)),
        _ => ("segments", damage::run().and_then(|()| segments::run(&mut session))),
    };
    verdict::conclude(subject, session.troubles, result);
}

fn main() -> Result<(), Box<dyn Error>> {
    match &std::env::args().skip(1).collect::<Vec<_>>()[..] {
        [role, host] if role == "node" => node::run(host.parse()?)?,
        [role, host] if role == "test" => test(host.parse()?),
        [role] if role == "final" => verdict::report_refusal(),
        _ => return Err("usage: kimberlite-gate node ADDRESS | test ADDRESS | final".into()),
    }
    Ok(())
}
