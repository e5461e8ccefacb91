//! Repeating faults: a record of an input that stands for one fault or lie many times.
//!
//! Many bugs need the same step three times in a row, which single random actions hardly ever do. A rule becomes single actions
//! when the case is built, so failure files and the minimizer know nothing of rules. Inputs are kept for years, so neither the
//! tables nor the order of the draws may change.

use sim::base::time::MILLISECOND;
use sim::plan::detail::TIME_UNIT;
use sim::plan::every::Every;
use sim::plan::{ACTIONS_MAX, Detail};
use sim::{Action, ActionKind, ReplicaId, Target, Time, When};

use crate::{Draw, Scenario};

/// Rules fill a case up to so many actions. The rest is for the single actions behind them.
const FILLED_MAX: usize = ACTIONS_MAX - 32;
/// The longest delay for each value of [`Every::lag`].
const LAGS: [Time; 4] = [0, MILLISECOND, 5 * MILLISECOND, 20 * MILLISECOND];

impl Scenario {
    /// Adds the firings of a rule to the actions before it. Its clock starts at the last branch, as its counts do.
    pub(crate) fn expand(&self, every: Every, what: ActionKind, seed: u64, actions: &mut Vec<Action>) {
        let branch = |action: &Action| match *action {
            Action { when: When::At(at), what: ActionKind::Branch { .. } } => Some(at),
            _ => None,
        };
        let begin = actions.iter().rev().find_map(branch).unwrap_or(0);
        // With fewer firings, the first ones stay as they are.
        let key = seed << 24 | Every { times: 1, varies: false, ..every }.bits();
        let (mut moments, mut details) = (Draw::new(key, "moments"), Draw::new(key, "details"));
        let unit =
            if every.watch.is_some() { 1 } else { (self.config.cluster.view_change_timeout / 4 / TIME_UNIT).max(1) };
        let mut place = 0;
        for _ in 0..usize::from(every.times).min(FILLED_MAX.saturating_sub(actions.len())) {
            place += moments.between(1, 2 * u64::from(every.gap) * unit - 1);
            let (at, delay) = (begin + place * TIME_UNIT, rounded(moments.between(0, LAGS[usize::from(every.lag)])));
            let when = match (every.watch, u8::try_from(place)) {
                (Some(watch), Ok(count)) => self.wrap(When::After { watch, replica: None, count, delay }),
                (None, _) if at < self.config.heal_at => When::At(at),
                _ => break,
            };
            let anyone = Target::Replica(ReplicaId(moments.below(self.config.cluster.replicas.into()) as u8));
            let target = if every.roams { anyone } else { what.target().unwrap_or(Target::Subject) };
            let mut fired = if every.varies {
                self.palette.split_later_lies().0.random(what.fault(), &mut details, &self.config)
            } else {
                what
            };
            fired.details(|detail| match detail {
                Detail::Target(it) => *it = target,
                Detail::Duration(it) => {
                    let usual = what.duration().unwrap_or(*it);
                    *it = rounded(details.between(usual / 2, 2 * usual)).max(TIME_UNIT);
                }
                Detail::Record(it) => *it = details.between(0, (*it).into()) as u16,
                Detail::Effects(it) => *it = details.below(6) as u8,
                _ => {}
            });
            // A second flip of a bit would undo the damage.
            if let ActionKind::BitFlip { bit, .. } | ActionKind::FlippedBits { bit, .. } = &mut fired {
                *bit = bit.wrapping_add(actions.len() as u16);
            }
            actions.extend(self.allow(&Action { when, what: fired }).map(|what| Action { when, what }));
        }
    }
}

/// A span that a single record can hold, so that a minimized case can become an input again.
fn rounded(span: Time) -> Time {
    span - span % TIME_UNIT
}
