//! Judges a stall when it happens. Liveness is checked at the end of a run, and by then a later crash may have ended the stall.
//! So a run with an unusually long wait is made again, and healed during that wait.

use sim::observers::coverage::{Moment, Waypoint, waypoint};
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, When};

/// A wait is unusual if at most one run in so many has had it.
pub const RARE: u64 = 20;
/// These measure the waits that no fault explains.
const WAITS: [usize; 2] = [Waypoint::Availability as usize, Waypoint::KeepingUp as usize];

/// The plan of a run, healed at its last wait that few runs have had.
pub fn healed(input: &[u8], reached: &[u32], moments: &[Moment], is_rare: impl Fn(u32) -> bool) -> Option<Plan> {
    let is_stall = |slot| waypoint(slot).is_some_and(|(place, _)| WAITS.contains(&place)) && is_rare(slot);
    let (_, moment) = reached.iter().zip(moments).rfind(|(slot, _)| is_stall(**slot))?;
    let mut plan = sim::plan::codec::decode(input);
    let is_open = plan.actions.iter().all(|action| action.what != ActionKind::Heal);
    plan.actions.push(Action { when: When::At(moment.at - moment.at % TIME_UNIT), what: ActionKind::Heal });
    is_open.then_some(plan)
}
