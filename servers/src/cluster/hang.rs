//! Adds to the report of a hang in which call each process waits.

use sim::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use sim::invariants::liveness;
use sim::world::failover::is_of_failover;
use sim::{Invariant, Violation};

use super::file::Cluster;
use super::invariants::TestPasses;
use super::recovery::test::DOES_NOT_END;
use crate::kernel::{Link, Waiting};
use crate::model::network::address_of;

const PROCESSES_MAX: usize = 12;
const CONNECTIONS_MAX: usize = 3;

/// `all` has the processes, each with its machine. Only those of one moment show which connections are half open.
pub(super) fn explain(violation: &mut Violation, cluster: &Cluster, all: &[(u8, Waiting)], is_one_moment: bool) {
    let is_of_test = violation.invariant == TestPasses::NAME && violation.rule.ends_with(DOES_NOT_END);
    if !is_of_test && violation.invariant != liveness::NAME {
        return;
    }
    let connection = |link: &Link| {
        let machine = (0..REPLICAS_MAX as u8).find(|id| address_of(*id) == *link.peer.ip());
        let host = machine.map_or_else(|| link.peer.ip().to_string(), |id| cluster.host_name(id));
        let mut ends = all.iter().flat_map(|(_, process)| &process.connections);
        // A machine with a new address has two.
        let is_other_end = |other: &Link| (other.local.port(), other.peer) == (link.peer.port(), link.local);
        let is_held = !is_one_moment || ends.any(is_other_end);
        format!("{host}:{}{}", link.peer.port(), if is_held { "" } else { " (no process has the other end)" })
    };
    let line = |(id, Waiting { program, calls, spins, connections, .. }): &(u8, Waiting)| {
        let calls = calls.iter().cloned().collect::<Vec<_>>().join(", ");
        let state = match (calls.is_empty(), spins) {
            (true, _) => "computes".into(),
            (false, true) => format!("spins in one thread, and waits in {calls}"),
            (false, false) => format!("waits in {calls}"),
        };
        let peers = distinct(connections.iter().filter(|it| it.is_outgoing).map(connection), CONNECTIONS_MAX);
        let peers = if peers.is_empty() { String::new() } else { format!(", connected to {}", peers.join(", ")) };
        let machine = cluster.roster.name(*id);
        if is_built_by_cargo_test(program) {
            format!("{machine} {state}{peers}")
        } else {
            format!("on {machine}, {program} {state}{peers}")
        }
    };
    // A node that has to stay away explains nothing.
    let away = if is_of_failover(violation) { violation.replicas } else { ReplicaSet::default() };
    let mut told: Vec<_> = all.iter().filter(|(id, _)| !away.has(ReplicaId(*id))).collect();
    // Where the test waits is the first clue. Its machine is the last.
    let of_test = told.iter().map(|(id, _)| *id).max().filter(|_| is_of_test);
    told.sort_by_key(|(id, _)| Some(*id) != of_test);
    for line in distinct(told.into_iter().map(line), PROCESSES_MAX) {
        violation.seen.extend(["; ", &line]);
    }
}

/// Such a name ends in a hash, and is the same on all machines of a Rust test.
fn is_built_by_cargo_test(program: &str) -> bool {
    program.rsplit_once('-').is_some_and(|(_, hash)| hash.len() == 16 && hash.bytes().all(|it| it.is_ascii_hexdigit()))
}

/// The first so many different texts, and the number of the others.
fn distinct(texts: impl Iterator<Item = String>, most: usize) -> Vec<String> {
    let all: indexmap::IndexSet<String, rustc_hash::FxBuildHasher> = texts.collect();
    let rest = (all.len() > most).then(|| format!("and {} more", all.len() - most));
    all.into_iter().take(most).chain(rest).collect()
}
