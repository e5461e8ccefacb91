//! The parts that the crate offers as modules, each in the place of the reference protocol's own: its clock, its client
//! sessions, its repair budget and its log scrubber.
//!
//! `ReplicaState` uses them so that many of the scenarios cannot show what they do: its entries have no timestamps, it
//! registers no sessions, and it has no disk. Inside of the reference protocol, which is correct, they are judged by the
//! same scenarios and invariants as its own parts.

mod clients;
mod clock;
mod repair;
mod scrubber;

use sim::{Case, Mark};
use vsr::parts::Parts;

use crate::applicable::is_about_repairs;

/// The crate's modules as parts of the reference protocol.
#[derive(Clone, Copy, Debug)]
pub enum KimberliteParts {}

impl Parts for KimberliteParts {
    const NAME: &'static str = "kimberlite+parts";
    const VERSION: &'static str = crate::replica::VERSION;
    const EXEMPT: &'static [(&'static str, &'static str)] = &[
        ("session_eviction", "its sessions take a place with their first request, and end without a word"),
        ("repair_efficiency", "it asks slow peers again at random, not after a number of requests"),
    ];
    type Agreement = clock::Clock;
    type Clients = clients::Clients;
    type Peers = repair::Peers;
    type Order = scrubber::Scrubber;

    fn not_applicable(case: &Case) -> Option<&'static str> {
        let cluster = &case.config.cluster;
        let uses_one = cluster.clock_ping > 0 || cluster.sessions_max > 0 || cluster.scrub_iops > 0;
        let repairs = case.marks.iter().copied().any(is_about_repairs);
        (!uses_one && !repairs).then_some("it uses none of these parts; the system kimberlite has the whole protocol")
    }

    fn shows(mark: Mark) -> Option<Mark> {
        // Nothing tells a client that its session was evicted.
        (!matches!(mark, Mark::ClientsCameBack(_) | Mark::EvictedCameBack(_))).then_some(mark)
    }
}
