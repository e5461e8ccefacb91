//! A case as its run has played it.

use sim::__private::Round;
use sim::Case;
use sim::observers::outcomes::Outcomes;

/// The case with the ids of replicas in the place of the roles that its rounds name. The run has to be a recorded one.
pub(crate) fn as_played(case: &Case, outcomes: &Outcomes) -> Case {
    let mut played = case.clone();
    for &(action, round) in Round::played(outcomes) {
        played.actions[usize::from(action)].what = round.into();
    }
    played
}
