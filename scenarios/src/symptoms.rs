//! Which symptoms of long faults a run of servers gets.

use sim::base::time::SECOND;
use sim::config::symptoms::{Symptom, Symptoms};
use sim::protocol::fault::FaultFamily;
use sim::{Action, ActionKind, Case, Time};

use crate::{Draw, Scenario};

/// The percentage of the runs that get a symptom, among those that could show it. The others reach what it would hide.
const SHARE: u64 = 75;
/// No neighbour expires in a shorter outage, and a back-off after it is well within the usual deadline.
const LONG: Time = 30 * SECOND;

/// The symptoms of a case of this scenario.
pub fn symptoms_of(scenario: &Scenario, case: &Case) -> Symptoms {
    let has = |is_it: &dyn Fn(ActionKind) -> bool| case.actions.iter().any(|it| is_it(it.what));
    // A plan's fault may outlast the end of the faults only on paper.
    let is_long = |it: &Action| {
        let is_outage = matches!(it.what.fault().family(), FaultFamily::Network | FaultFamily::Crash);
        let lasts = it.what.duration().is_some_and(|span| span.min(case.config.heal_at) >= LONG);
        lasts && is_outage && !it.what.is_named()
    };
    let has_long_fault = has(&|it| matches!(it, ActionKind::Linger { .. })) || case.actions.iter().any(is_long);
    let could_show = |symptom| match symptom {
        _ if !scenario.roster.is_some_and(|roster| roster.has_connections) => false,
        Symptom::Interruption => has(&|it| matches!(it, ActionKind::Suspend { .. })),
        Symptom::NoRoute => has_long_fault || has(&|it| matches!(it, ActionKind::NewAddress { .. })),
        _ => has_long_fault,
    };
    let is_drawn = |(symptom, name): &(Symptom, &str)| could_show(*symptom) && Draw::new(case.seed, name).chance(SHARE);
    Symptom::ALL.into_iter().filter(is_drawn).map(|(symptom, _)| symptom).collect()
}
