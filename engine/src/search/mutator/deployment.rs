//! The plans for servers. Their runs take a thousand times as long as those of a library, so each has to try
//! something new. Most plans come from the table of sites and faults, and most others are random.
//! A part of the time goes to costly plans (`traffic.rs`).

use scenarios::__private::roster_of;
use scenarios::{Choice, Draw, Scenario};
use sim::__private::AtSite;
use sim::Plan;

use super::pairs::Pairs;
use super::stage::Stage;
use super::{Mutator, any_seed, bare_majority, fresh, long_faults, open_ended, traffic};

/// The percentage of batches in the scenario `idle`, besides its equal share, if the cluster has administrative commands.
/// A later write hides much of what an interrupted command has lost.
const IDLE: u64 = 20;

impl Mutator {
    /// A plan that takes many times as long as the others, if such plans have had less than their share of the campaign.
    pub(super) fn costly(&mut self, draw: &mut Draw) -> Option<Plan> {
        if self.traffic.is_turn_of_recovery() && draw.chance(50) {
            let pairs = self.pairs.as_mut().filter(|_| draw.chance(85));
            let at_site = pairs.and_then(|pairs| pairs.plan_in_load(&self.choice, draw));
            return at_site.or_else(|| self.traffic.recovery(&self.choice, draw));
        }
        let in_load = self.pairs.as_ref().is_some_and(Pairs::stays_in_load) && !self.traffic.is_overdrawn();
        if !in_load && !self.traffic.is_due() {
            return None;
        }
        let pairs = self.pairs.as_mut().filter(|_| in_load || self.traffic.is_turn_of_sites());
        let at_site = pairs.and_then(|pairs| pairs.plan_in_load(&self.choice, draw));
        at_site.or_else(|| self.traffic.is_due().then(|| self.traffic.costly(&self.choice, draw))?)
    }

    /// Many pairs, on top of the script of a scenario.
    pub(super) fn batch(&mut self, draw: &mut Draw) -> Option<Plan> {
        let has_commands = roster_of(&self.choice.scenarios()[0]).is_some_and(|it| !it.commands.is_empty());
        let idle = byte_of(&self.choice, "idle").filter(|_| has_commands && draw.chance(IDLE));
        let scenario = idle.unwrap_or_else(|| self.any_scenario(draw));
        let mut actions = self.pairs.as_mut()?.batch(self.choice.pick(scenario), draw);
        actions.first()?;
        actions.extend(traffic::varied(self.choice.pick(scenario), draw));
        Some(Plan { scenario, seed: any_seed(draw), actions, ..Plan::default() })
    }

    pub(super) fn random(&self, draw: &mut Draw) -> Plan {
        let scenario = self.any_scenario(draw);
        let mut plan = fresh::scripted(&Stage::whole(self.choice.pick(scenario)), usize::MAX, draw);
        plan.actions.extend(traffic::varied(self.choice.pick(scenario), draw));
        Plan { scenario, seed: any_seed(draw), ..plan }
    }

    /// A plan that resumes from progress that the user has named: a property of the servers, or a step toward the goal.
    pub(super) fn resumed(&mut self, draw: &mut Draw) -> Option<Plan> {
        let place = self.frontier.pick(|count| draw.below(count))?;
        // A branch, the new faults and an early heal phase have to fit behind the place.
        let actions = open_ended(&place.input).actions;
        let of_batch = actions.iter().take_while(|action| AtSite::of(&action.when).is_some()).count();
        let most = super::BRANCHED_MAX + of_batch;
        let has_room = actions.len() + self.search.further_max + 2 <= most;
        (has_room && !actions.iter().any(traffic::is_costly)).then(|| self.continued(&place, most, draw))
    }

    /// The next of the [classic](Scenario::classics) plans, if the target has their scenarios. The faults that most often find
    /// something come first.
    pub(super) fn next_classic(&mut self, seed: u32) -> Option<Plan> {
        let choice = &self.choice;
        // All classics of a test would take minutes, so they take turns with a pair and with any other plan.
        let has_test = roster_of(&choice.scenarios()[0]).is_some_and(|it| it.has_test);
        if has_test && self.classics.as_ref().is_some_and(|left| !left.is_empty()) {
            self.early_plans += 1;
            if !self.early_plans.is_multiple_of(3) {
                return None;
            }
        }
        let plan = |(name, seed): (&str, u32)| Some(Plan { scenario: byte_of(choice, name)?, seed, ..Plan::default() });
        let all = || {
            let mut draw = Draw::new(seed.into(), "classics");
            let mut plans: Vec<_> = Scenario::classics(&mut draw).into_iter().filter_map(plan).collect();
            plans.extend((0..2).filter_map(|_| bare_majority::plan(choice, &mut draw)));
            plans.extend(long_faults::endless(choice, &mut draw));
            plans.into_iter().rev().collect()
        };
        self.classics.get_or_insert_with(all).pop()
    }

    /// The pair that follows each classic of a test.
    pub(super) fn early_pair(&mut self, draw: &mut Draw) -> Option<Plan> {
        self.pairs.as_mut().filter(|_| self.early_plans % 3 == 1)?.plan(&self.choice, draw)
    }
}

/// The byte that selects a neutral scenario, if the target has it.
fn byte_of(choice: &Choice, name: &str) -> Option<u8> {
    choice.scenarios().iter().position(|it| it.file.is_none() && it.name == name).map(|index| choice.byte(index))
}
