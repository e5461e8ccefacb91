//! Runs that resemble a stored one. A changed program takes another course, so the stored faults may just miss its bug.

use std::time::Duration;

use sim::base::random::{below, prf};
use sim::base::time::MILLISECOND;
use sim::plan::at_site::AtSite;
use sim::{Case, Time, When};

use crate::base::{descendants, run_time};
use crate::cases::seeds;

/// The similar case with this number. Each has another seed, and in two of three the faults come earlier or later.
pub(super) fn case(own: &Case, number: u64) -> Case {
    let mut case = Case { seed: seeds::mix(own.seed, "again", number), ..own.clone() };
    if number.is_multiple_of(3) {
        return case;
    }
    let seed = case.seed;
    let moved = |value: u64, reach: u64, key: u64| {
        value.saturating_add(below(prf(seed, key, 0, 0), 2 * reach + 1)).saturating_sub(reach)
    };
    let reach: Time = MILLISECOND << (number % 8);
    let heal_at = case.config.heal_at;
    for (place, action) in (1..).zip(&mut case.actions).filter(|(_, action)| !scenarios::is_cued(action)) {
        match &mut action.when {
            // All times move together, so that the faults keep their order and their overlaps.
            When::At(at) if *at < heal_at => *at = moved(*at, reach, 0).min(heal_at - 1),
            When::At(_) | When::InOrder | When::Every(_) => {}
            When::After { count, .. } | When::Site(AtSite { count, .. }) => {
                *count = moved((*count).into(), 1 + number % 8, place).clamp(1, 255) as u8;
            }
        }
    }
    case
}

/// The processor time of this process and its nodes, which is what the limit of a replay counts.
pub(super) fn time_used() -> Duration {
    descendants::usage(std::process::id()).map_or_else(run_time::used, |usage| Duration::from_millis(usage.ticks * 10))
}
