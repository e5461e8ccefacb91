//! The search of servers. Their runs take a thousand times as long as those of a library, and nearly each reaches a new state, so
//! states are a poor guide. Most plans come from the table of sites and faults, and most others are random.

use scenarios::{Draw, Scenario};
use sim::Plan;

use super::stage::Stage;
use super::{Change, Mutator, any_seed, bare_majority, fresh, open_ended};

/// The most actions that one continuation adds to a plan. Each restart costs as much as many requests.
pub const FURTHER_MAX: usize = 4;
/// The percentage of plans that come from the table.
const AT_SITES: u64 = 75;

impl Mutator {
    /// The next plan for servers.
    pub(super) fn of_deployment(&mut self, seed: u32, draw: &mut Draw) -> Plan {
        if let Some(plan) = self.next_classic(seed).or_else(|| self.next_pair(AT_SITES, draw)) {
            return plan;
        }
        let special = match draw.below(3) {
            0 if self.makes(Change::Continue) => self.resumed(draw),
            1 if self.makes(Change::Fresh) => bare_majority::plan(&self.choice, draw),
            _ => None,
        };
        special.unwrap_or_else(|| {
            let scenario = self.any_scenario(draw);
            let plan = fresh::scripted(&Stage::whole(self.choice.pick(scenario)), usize::MAX, draw);
            Plan { scenario, seed: any_seed(draw), ..plan }
        })
    }

    /// A plan that resumes from progress that the user has named: a property of the servers, or a step toward the goal.
    fn resumed(&mut self, draw: &mut Draw) -> Option<Plan> {
        let place = self.frontier.pick(|count| draw.below(count))?;
        // A branch, the new faults and an early heal phase have to fit behind the place.
        let has_room = open_ended(&place.input).actions.len() + FURTHER_MAX + 2 <= super::BRANCHED_MAX;
        has_room.then(|| self.continued(&place, super::BRANCHED_MAX, draw))
    }

    /// The next of the [classic](Scenario::classics) plans, if the target has their scenarios. The faults that most often find
    /// something come first.
    fn next_classic(&mut self, seed: u32) -> Option<Plan> {
        let choice = &self.choice;
        let plan = |(name, seed): (&str, u32)| {
            let index = choice.scenarios().iter().position(|it| it.file.is_none() && it.name == name)?;
            Some(Plan { scenario: choice.byte(index), seed, ..Plan::default() })
        };
        let all = || {
            let mut draw = Draw::new(seed.into(), "classics");
            let mut plans: Vec<_> = Scenario::classics(&mut draw).into_iter().filter_map(plan).collect();
            plans.extend((0..2).filter_map(|_| bare_majority::plan(choice, &mut draw)));
            plans.into_iter().rev().collect()
        };
        self.classics.get_or_insert_with(all).pop().filter(|_| !self.without.contains(&Change::Fresh))
    }
}
