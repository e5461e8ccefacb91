//! Which symptoms of long faults a run of servers gets.

use sim::base::time::SECOND;
use sim::config::symptoms::{Symptom, Symptoms};
use sim::plan::named::Named;
use sim::protocol::fault::FaultFamily;
use sim::{Action, Case, Time};

use crate::{Draw, Scenario};

/// The percentage of the runs that get a symptom, among those that could show it. The others reach what it would hide.
const SHARE: u64 = 75;
/// No neighbour expires in a shorter outage, and a back-off after it is well within the usual deadline.
const LONG: Time = 30 * SECOND;

/// The symptoms of a case of this scenario.
pub fn symptoms_of(scenario: &Scenario, case: &Case) -> Symptoms {
    let has = |is_it: &dyn Fn(Named) -> bool| case.actions.iter().filter_map(|it| Named::of(&it.what)).any(is_it);
    // A plan's fault may outlast the end of the faults only on paper.
    let is_long = |it: &Action| {
        let is_outage = matches!(it.what.fault().family(), FaultFamily::Network | FaultFamily::Crash);
        let lasts = it.what.duration().is_some_and(|span| span.min(case.config.heal_at) >= LONG);
        lasts && is_outage && Named::of(&it.what).is_none()
    };
    let has_long_fault = has(&|it| matches!(it, Named::Linger { .. })) || case.actions.iter().any(is_long);
    let could_show = |symptom| match symptom {
        _ if !scenario.roster.is_some_and(|roster| roster.has_connections) => false,
        Symptom::Interruption => has(&|it| matches!(it, Named::Suspend { .. })),
        Symptom::NoRoute => has_long_fault || has(&|it| matches!(it, Named::NewAddress { .. })),
        _ => has_long_fault,
    };
    let is_drawn = |(symptom, name): &(Symptom, &str)| could_show(*symptom) && Draw::new(case.seed, name).chance(SHARE);
    Symptom::ALL.into_iter().filter(is_drawn).map(|(symptom, _)| symptom).collect()
}
