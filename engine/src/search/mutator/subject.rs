//! Keeps the plans of a named target on its subject. A run without the marks of its scenario counts as no test of it.

use scenarios::{Draw, Scenario};
use sim::{ActionKind, Mark, Plan, When};

use super::is_branch;

/// Its name for `vopr bench --without`.
pub(super) const NAME: &str = "subject";

/// Gives the plan the script of its scenario, and moves what would be in the way of that script to the second half of the
/// run. The part before a branch has to repeat another run, so it stays.
pub(super) fn keep(scenario: &Scenario, plan: &mut Plan, draw: &mut Draw) {
    // The clients would stop before the requests that the marks count.
    plan.actions.retain(|action| action.what != ActionKind::Heal);
    let (branch, half) = (plan.actions.iter().rposition(is_branch), scenario.config.heal_at / 2);
    plan.bare &= branch.is_some();
    let marks = || scenario.marks.iter();
    for action in &mut plan.actions[branch.unwrap_or(0)..] {
        let is_in_the_way = match action.what {
            ActionKind::Lie(lie)
                if marks().any(|it| matches!(it, Mark::LieDeliveredIn(kind, ..) if *kind == lie.kind)) =>
            {
                true
            }
            _ => scenario.hides_a_mark(action),
        };
        if is_in_the_way && !matches!(action.when, When::At(at) if at >= half) {
            action.when = When::At(draw.between(half + half / 8, half + half / 2));
        }
    }
}
