//! The search for races: runs with many clients, in which threads and processes are held in many functions at once.
//!
//! A few of these runs watch which functions the threads run. Each of the others has a rule for a sample of them, so the
//! minimizer can remove all functions that a failure does not need.

use std::collections::BTreeMap;

use scenarios::roster::{admits, nodes_of, roster_of};
use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::base::time::MILLISECOND;
use sim::observers::sites::SiteTally;
use sim::observers::sites::concurrency::Sighting;
use sim::plan::detail::TIME_UNIT;
use sim::plan::label::Label;
use sim::{Action, ActionKind, Plan, ReplicaId, Target};

use super::{any_seed, at, by_weight};

/// So many other runs come first.
const FIRST_RUNS: u64 = 6;
/// With the traffic, these fill an input.
const HOLDS_MAX: u64 = 100;
const FUNCTIONS_MAX: usize = 10_000;
/// After the first few, one in so many plans watches the threads. Holds lead to functions that no other run enters.
const PLANS_PER_WATCH: u64 = 24;

pub(super) fn is_of_races(action: &Action) -> bool {
    matches!(action.what, ActionKind::HoldIn { .. } | ActionKind::WatchThreads {})
}

struct Known {
    sighting: Sighting,
    /// The visits that a rule for it will cost.
    cost: u64,
    tries: u64,
}

impl Known {
    /// Its tries grow with the root of these factors. `crowd` is the number of functions in its package.
    fn weight(&self, crowd: u64) -> u64 {
        let Sighting { has_lock, is_shared, overlaps, is_standard, .. } = self.sighting;
        let factors = [(has_lock, 16), (is_shared, 4), (overlaps, 4), (!is_standard, 16)];
        let weight: u64 = factors.iter().filter(|it| it.0).map(|it| it.1).product();
        (weight << 24).div_ceil(crowd.isqrt() * (1 + self.tries))
    }
}

#[derive(Default)]
pub(super) struct Races {
    known: BTreeMap<Label, Known>,
    has_company: bool,
    has_sites: bool,
    runs: u64,
    made: u64,
}

impl Races {
    pub(super) fn saw(&mut self, plan: &Plan, tally: &SiteTally) {
        let seen = &tally.concurrency;
        self.has_sites |= !tally.visits.is_empty();
        self.has_company |= seen.has_company;
        self.runs += 1;
        for (name, &sighting) in &seen.functions {
            if self.known.len() < FUNCTIONS_MAX || self.known.contains_key(name) {
                let new = Known { sighting, cost: 4 * sighting.visits.min(5).pow(2), tries: 0 };
                self.known.entry(*name).or_insert(new).sighting.add(sighting);
            }
        }
        for action in &plan.actions {
            if let ActionKind::HoldIn { name, .. } = action.what
                && let Some(known) = self.known.get_mut(&name)
            {
                (known.tries, known.cost) = (known.tries + 1, seen.functions.get(&name).map_or(0, |it| it.visits));
            }
        }
    }

    /// The share of these plans, where the others have about a hundred.
    pub(super) fn share(&self, has_clients: bool, has_test: bool) -> u64 {
        match (has_clients, self.has_sites) {
            // One thread does all the work.
            (true, _) if !self.known.values().any(|it| it.sighting.is_shared || it.sighting.overlaps) => 10,
            (true, _) => 25,
            // The runs of a test are slow, so its pairs need the time.
            (false, true) if has_test => 25,
            (false, true) => 60,
            // The nodes neither write nor send, so other faults have nothing to hit.
            (false, false) => 400,
        }
    }

    /// `None` if no threads can race. `plain` is the work of a plain run.
    pub(super) fn plan(&mut self, choice: &Choice, plain: u64, draw: &mut Draw) -> Option<Plan> {
        // While the threads show nothing, each look comes twice as late as the one before.
        let earliest = if self.known.is_empty() { FIRST_RUNS << self.made.min(32) } else { 0 };
        if !self.has_company || self.runs < earliest {
            return None;
        }
        let fits = |it: &Scenario| it.file.is_none() && admits(it, &ActionKind::WatchThreads {});
        let fitting = choice.scenarios().iter().enumerate().filter(|(_, scenario)| fits(scenario));
        let (index, scenario) = fitting.max_by_key(|(_, scenario)| scenario.palette.faults.len())?;
        let has_clients = admits(scenario, &ActionKind::Clients { count: 1 });
        self.made += 1;
        let watches = self.known.is_empty() || [2, 8].contains(&self.made) || self.made.is_multiple_of(PLANS_PER_WATCH);
        let mut actions = self.holds(plain, draw);
        actions.extend(watches.then(|| at(0, ActionKind::WatchThreads {})));
        let last = scenario.config.heal_at - TIME_UNIT;
        let end = if has_clients { draw.magnitude(FAILOVER, 2).min(last) } else { last };
        let (roster, nodes) = (roster_of(scenario)?, nodes_of(scenario));
        let any_node = |draw: &mut Draw| Target::Replica(ReplicaId(draw.below(nodes.into()) as u8));
        let target = if draw.chance(50) { Target::Primary } else { any_node(draw) };
        actions.push(at(0, ActionKind::Clients { count: draw.pick(&[4, 8, 8, 16]) }));
        for _ in 0..draw.between(2, 5) {
            let begin = draw.below(end * 3 / 4);
            actions.push(at(begin, ActionKind::Rush { target, count: draw.magnitude(2, 3) as u32 }));
            if !roster.commands.is_empty() && (watches || draw.chance(50)) {
                actions.push(at(begin, ActionKind::Admin { name: draw.pick(&roster.commands), target }));
            }
        }
        // A program that checks itself may have done all its work during the set-up.
        if !has_clients && !roster.names.contains_key(&nodes) && self.made % 3 == 2 {
            actions.push(at(0, ActionKind::Restart { target }));
        }
        actions.retain(|action| admits(scenario, &action.what));
        actions.push(at(end, ActionKind::Heal));
        Some(Plan { scenario: choice.byte(index), seed: any_seed(draw), bare: true, actions, ..Plan::default() })
    }

    /// Rules for many functions that seldom run, or for a few that often do.
    fn holds(&self, plain: u64, draw: &mut Draw) -> Vec<Action> {
        let mut crowds = BTreeMap::<Label, u64>::new();
        for known in self.known.values() {
            *crowds.entry(known.sighting.package).or_default() += 1;
        }
        let mut left: Vec<_> =
            self.known.iter().map(|(name, it)| (*name, it.cost, it.weight(crowds[&it.sighting.package]))).collect();
        let most = (left.len() as u64 >> draw.below(4)).clamp(2, HOLDS_MAX);
        let (mut budget, mut holds) = (draw.magnitude(500, 3).max(plain / 2), Vec::new());
        while (holds.len() as u64) < most
            && let Some(index) = by_weight(left.iter().map(|it| it.2).enumerate(), draw)
        {
            let (name, cost, _) = left.swap_remove(index);
            // Long holds in a busy function would leave no time for the work.
            let least = (64 * MILLISECOND / (1 + cost / 8)).max(MILLISECOND / 2);
            holds.push(at(0, ActionKind::HoldIn { name, duration: draw.magnitude(least, 4).min(FAILOVER / 2) }));
            budget = budget.saturating_sub(cost);
            left.retain(|it| it.1 <= budget.max(16));
        }
        holds
    }
}
