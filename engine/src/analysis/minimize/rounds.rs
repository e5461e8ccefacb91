//! Reductions of a plan of rounds.

use sim::observers::outcomes::{ActionOutcome, Outcomes};
use sim::plan::round::{Blocked, Group, Held, Round, RoundStep};
use sim::{Case, Target};

use crate::cases::played::as_played;

pub(super) fn are_in(case: &Case) -> bool {
    case.actions.iter().any(|action| Round::of(&action.what).is_some())
}

/// Cases with ids in the place of roles: in all actions, or else only in the rounds that did not become elections.
pub(super) fn pinned(case: &Case, outcomes: &Outcomes) -> Vec<Case> {
    let mut all = as_played(case, outcomes);
    for (action, outcome) in all.actions.iter_mut().zip(outcomes.actions()) {
        if let (Some(target), ActionOutcome::Done { target: Some(id), .. }) = (action.what.target_mut(), outcome) {
            *target = Target::Replica(*id);
        }
    }
    let mut but_elections = all.clone();
    for (pinned, own) in but_elections.actions.iter_mut().zip(&case.actions) {
        let waits = [&*pinned, own].map(|action| Round::of(&action.what).map(|round| round.wait));
        if waits[0] != waits[1] {
            *pinned = *own;
        }
    }
    vec![all, but_elections]
}

/// Variants of a round with one thing less, or with all faults less.
pub(super) fn simpler(round: Round) -> Vec<Round> {
    let Round { requests, asked, wait, until, count, .. } = round;
    let half_wait = wait / Round::WAIT_UNIT / 2 * Round::WAIT_UNIT;
    let variants = [
        Round { requests, asked, wait, until, count, ..Round::PLAIN },
        Round { side: Group::Nobody, ..round },
        Round { mute: Group::Nobody, deaf: Group::Nobody, ..round },
        Round { mute: Group::Nobody, ..round },
        Round { deaf: Group::Nobody, ..round },
        Round { blocked: Blocked::Nothing, blocked_to: Group::Nobody, ..round },
        Round { holds: false, ..round },
        Round { copies: false, ..round },
        Round { held: Held::Stay, ..round },
        Round { stalled_disks: Group::Nobody, ..round },
        Round { stopped_timers: Group::Nobody, ..round },
        Round { retries: false, ..round },
        Round { elects: false, ..round },
        Round { requests: 0, asked: Group::Nobody, ..round },
        Round { requests: requests - u8::from(requests > 1), ..round },
        Round { wait: 0, ..round },
        Round { wait: half_wait, ..round },
        Round { until: RoundStep::None, count: 1, ..round },
        Round { count: 1, ..round },
    ];
    variants.into_iter().filter(|variant| *variant != round).collect()
}
