//! Which runs of a scenario get the failover phase, and whether their stalls are confirmed.

use sim::__private::RunEnding;

use crate::{Draw, Scenario};

/// The percentage of runs with the failover phase, which makes a run longer.
const FAILOVERS: u64 = 25;

/// The ending of the run with this seed.
pub fn ending_of(scenario: &Scenario, seed: u64) -> RunEnding {
    let is_promised = scenario.roster.is_none_or(|roster| roster.has_failover);
    // A file that spells out its faults is run only a few times.
    let is_sampled = !scenario.own.rules.is_empty() || Draw::new(seed, "failover").chance(FAILOVERS);
    let is_strict = scenario.own.has_deadline && scenario.own.copy_of.is_none();
    RunEnding { tests_failover: is_promised && is_sampled, confirms_stall: !is_strict, waits_longer: false }
}
