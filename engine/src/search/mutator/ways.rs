//! The adaptive weights of strategies. Each is used in proportion to how often it led to new states lately, for the
//! events that its runs took.
//!
//! No fixed shares suit a whole search: fresh plans lead to most new states at first and to hardly any after a million runs,
//! when changes of known inputs still do. Events count rather than plans, since a run that continues from a snapshot takes a
//! fraction of the time of others.
//!
//! Source: Lyu et al., "MOPT: Optimized Mutation Scheduling for Fuzzers", 2019.

use scenarios::Draw;

use super::strategy::{Strategy, WAYS};

/// A way begins as if it had made so many plans of average length, of which one led to a new state.
const PLANS_BEFORE: u64 = 200;
/// After so many plans of a way, older ones count half.
const PLANS_MAX: u64 = 10_000;
/// No way has a share of less than one in so many.
const SHARE_MIN: u64 = 50;

/// What each way led to.
#[derive(Debug, Default)]
pub struct Ways {
    /// The way of the plan that runs next.
    last: Option<Strategy>,
    is_swarm: bool,
    /// The events of the whole search, and of its scripts.
    all: u64,
    scripted: u64,
    plans: [u64; WAYS.len()],
    /// The events that the runs of these plans took.
    events: [u64; WAYS.len()],
    successes: [u64; WAYS.len()],
}

impl Strategy {
    /// What a new state counts if this way led to it. Long plans reach most states, but many bugs show only beside few faults, as
    /// fresh plans have them, or take many tries at one rare state.
    fn worth(self) -> u64 {
        match self {
            Strategy::Fresh => 3,
            Strategy::Continue => 2,
            Strategy::Bytes | Strategy::Change => 1,
            _ => 0,
        }
    }

    /// The same in the target `swarm`. Fresh rules come first, until they lead to few new states.
    fn worth_in_swarm(self) -> u64 {
        match self {
            Strategy::Fresh => 16,
            Strategy::Continue | Strategy::Change => 4,
            _ => 0,
        }
    }

    fn index(self) -> usize {
        WAYS.iter().position(|way| *way == self).unwrap_or(0)
    }
}

impl Ways {
    /// For a target that is `swarm` or not.
    pub fn new(is_swarm: bool) -> Self {
        Ways { is_swarm, ..Ways::default() }
    }

    /// The way to make the next plan, one of the possible ones.
    pub fn pick(&mut self, is_possible: impl Fn(Strategy) -> bool, draw: &mut Draw) -> Strategy {
        if self.is_swarm && self.scripted < scripts_due(self.all) && is_possible(Strategy::Script) {
            return *self.last.insert(Strategy::Script);
        }
        let events_of_plan = self.events.iter().sum::<u64>() / self.plans.iter().sum::<u64>().max(1) + 1;
        let worth = if self.is_swarm { Strategy::worth_in_swarm } else { Strategy::worth };
        let weight = |way: Strategy| {
            let events = self.events[way.index()] + PLANS_BEFORE * events_of_plan;
            let rate = 1_000_000_000_000 * (self.successes[way.index()] + 1) / events;
            if is_possible(way) { worth(way) * rate } else { 0 }
        };
        let weights = WAYS.map(weight);
        let least = weights.iter().sum::<u64>() / SHARE_MIN;
        let weights = weights.map(|weight| if weight == 0 { 0 } else { weight.max(least) });
        let way = super::by_weight(WAYS.into_iter().zip(weights), draw).unwrap_or(Strategy::Change);
        self.last = Some(way);
        way
    }

    /// Records whether the plan that was made last led to a new state, and how many events were simulated for it.
    pub fn led(&mut self, to_a_new_state: bool, simulated: u64) {
        let Some(way) = self.last.take() else { return };
        self.all += simulated;
        self.scripted += if way == Strategy::Script { simulated } else { 0 };
        let way = way.index();
        let (plans, events, successes) = (&mut self.plans[way], &mut self.events[way], &mut self.successes[way]);
        *plans += 1;
        *events += simulated;
        *successes += u64::from(to_a_new_state);
        if *plans >= PLANS_MAX {
            (*plans, *events, *successes) = (*plans / 2, *events / 2, *successes / 2);
        }
    }
}

/// The events that the scripts get out of so many, whatever they lead to, so that a search finds what `vopr run` finds: half of
/// the first few seconds, and an eighth later.
fn scripts_due(events: u64) -> u64 {
    (events / 2).min(1_000_000 + events / 8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scripts_keep_their_share_although_they_bring_nothing() {
        let (mut ways, mut draw) = (Ways::new(true), Draw::new(4, "ways"));
        let [_, later] = [(); 2].map(|()| count(&mut ways, &mut draw, |way| (way != Strategy::Script, 1_000)));
        assert!(later[Strategy::Script.index()] >= 50_000 / 8 - 1, "{later:?}");
    }

    /// How often each way was picked in so many plans, if `led` says what each leads to.
    fn count(ways: &mut Ways, draw: &mut Draw, led: impl Fn(Strategy) -> (bool, u64)) -> [u32; WAYS.len()] {
        let mut counts = [0; WAYS.len()];
        for _ in 0..50_000 {
            let way = ways.pick(|way| way != Strategy::Bytes, draw);
            let (to_a_new_state, simulated) = led(way);
            ways.led(to_a_new_state, simulated);
            counts[way.index()] += 1;
        }
        counts
    }

    #[test]
    fn what_takes_half_the_events_is_done_twice_as_often() {
        let (mut ways, mut draw) = (Ways::default(), Draw::new(2, "ways"));
        let led = |way| (true, if way == Strategy::Fresh { 1_000 } else { 2_000 });
        let [_, counts] = [(); 2].map(|()| count(&mut ways, &mut draw, led));
        let (short, long) =
            (counts[Strategy::Fresh.index()] / Strategy::Fresh.worth() as u32, counts[Strategy::Change.index()]);
        assert!((19..22).contains(&(10 * short / long)), "{counts:?}");
    }

    #[test]
    fn with_equal_success_a_way_is_used_by_its_worth() {
        let (mut ways, mut draw) = (Ways::default(), Draw::new(3, "ways"));
        // At first, a way that was tried less counts as less successful.
        let [_, counts] = [(); 2].map(|()| count(&mut ways, &mut draw, |_| (true, 1_000)));
        assert!(
            (27..34).contains(&(10 * counts[Strategy::Fresh.index()] / counts[Strategy::Change.index()])),
            "{counts:?}"
        );
    }

    #[test]
    fn what_leads_to_new_states_is_done_more_often_and_nothing_is_given_up() {
        let (mut ways, mut draw) = (Ways::default(), Draw::new(1, "ways"));
        let mut counts = |fruitful: Strategy| count(&mut ways, &mut draw, |way| (way == fruitful, 1_000));
        for fruitful in [Strategy::Continue, Strategy::Change] {
            let counts = counts(fruitful);
            assert!(counts[fruitful.index()] > 30_000, "{counts:?}");
            assert_eq!(counts[Strategy::Bytes.index()], 0, "it is not possible");
            assert!(
                WAYS.iter().all(|way| *way == Strategy::Bytes || way.worth() == 0 || counts[way.index()] > 500),
                "{counts:?}"
            );
        }
    }
}
