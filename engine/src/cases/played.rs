//! A case as its run has played it.

use sim::observers::outcomes::{ActionOutcome, Outcomes};
use sim::plan::round::Round;
use sim::{Case, Time};

/// The case with the ids of replicas in the place of the roles that its rounds name. The run has to be a recorded one.
pub(crate) fn as_played(case: &Case, outcomes: &Outcomes) -> Case {
    let mut played = case.clone();
    for &(action, round) in Round::played(outcomes) {
        // An action has no room for the id of an eighth replica, so such a round keeps its roles.
        if Round::of(&round.into()) == Some(round) {
            played.actions[usize::from(action)].what = round.into();
        }
    }
    played
}

/// The time at which each round of a recorded run began, and the index of its action.
pub(crate) fn starts_of_rounds(outcomes: &Outcomes) -> Vec<(Time, u16)> {
    let start = |&(action, _): &(u16, Round)| match outcomes.actions()[usize::from(action)] {
        ActionOutcome::Done { at, .. } => Some((at, action)),
        _ => None,
    };
    Round::played(outcomes).iter().filter_map(start).collect()
}
