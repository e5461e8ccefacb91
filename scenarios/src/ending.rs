//! Which runs of a scenario get the failover phase, and whether their stalls are confirmed.

use sim::protocol::fault::FaultFamily;
use sim::{Case, When};

use crate::{Draw, Scenario};

/// The percentage of runs with the failover phase, which makes a run longer.
const FAILOVERS: u64 = 25;
/// The same for servers, whose file has asked for it, and whose campaigns may have only a few runs.
const FAILOVERS_OF_SERVERS: u64 = 75;
/// The same for plans of rounds, whose runs are often shorter than that phase.
const FAILOVERS_AFTER_ROUNDS: u64 = 10;

/// Whether a case of this scenario gets the failover phase. A run without faults stays one.
pub fn tests_failover(scenario: &Scenario, case: &Case) -> bool {
    let is_promised = scenario.roster.is_none_or(|roster| roster.has_failover);
    let share = if scenario.roster.is_some() {
        FAILOVERS_OF_SERVERS
    } else if case.actions.iter().any(|action| action.when == When::InOrder) {
        FAILOVERS_AFTER_ROUNDS
    } else {
        FAILOVERS
    };
    // A file that spells out its faults is run only a few times.
    let is_sampled = !scenario.own.rules.is_empty() || Draw::new(case.seed, "failover").chance(share);
    let has_faults = case
        .actions
        .iter()
        .any(|action| !matches!(action.what.fault().family(), FaultFamily::Client | FaultFamily::Plan));
    is_promised && is_sampled && has_faults
}

/// Whether a longer run has to confirm a stall. It need not if the user has stated the deadline.
pub fn confirms_stalls(scenario: &Scenario) -> bool {
    !scenario.own.has_deadline || scenario.own.copy_of.is_some()
}
