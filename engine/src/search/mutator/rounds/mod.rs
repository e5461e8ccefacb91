//! The search by [rounds](sim::__private::Round): it goes on from the steps after which rare facts held together.
//!
//! A continuation is an earlier input up to such a step, a branch, and a few new rounds. Several in a row go on from one
//! step, so that they share a snapshot.
//!
//! Sources: Drăgoi et al., "Testing consensus implementations using communication closure", 2020; Ecoffet et al., "First
//! return, then explore", 2021.

mod archive;
mod generator;

use std::rc::Rc;

use scenarios::__private::{drawn_settings, in_rounds, takes_rounds};
use scenarios::{Draw, Scenario};
use sim::__private::{FactsAt, IN_ORDER, Round};
use sim::plan::codec;
use sim::{Action, ActionKind, Plan};

use super::focus::Focus;
use super::library::LibraryStrategy;
use super::{Mutator, Request, any_seed, fresh};
use archive::{Archive, Start};
use generator::Generator;

pub(crate) fn knob(name: &'static str, default: u64) -> u64 {
    thread_local!(static ALL: std::cell::RefCell<Vec<(&'static str, u64)>> = const { std::cell::RefCell::new(Vec::new()) });
    ALL.with_borrow_mut(|all| {
        if let Some(it) = all.iter().find(|it| it.0.as_ptr() == name.as_ptr()) {
            return it.1;
        }
        let value = std::env::var(name).map_or(default, |it| it.parse().unwrap());
        all.push((name, value));
        value
    })
}

/// A step is a place to go on from only if so many actions still fit behind it.
const ROOM: usize = 8;

/// The step from which the next plans go on.
struct Stay {
    /// The plan up to the step.
    plan: Plan,
    scenario: Scenario,
    is_rare: bool,
    /// The number of plans that are left.
    left: u64,
}

#[derive(Default)]
pub(super) struct Rounds {
    archive: Archive,
    stay: Option<Stay>,
    /// The most actions of an input, once one has been asked for.
    actions_max: Option<usize>,
    /// Whether the plan that runs next is a fresh one. `None` if it is not of this strategy.
    is_fresh: Option<bool>,
    /// The events of all of its plans, and those of the fresh ones.
    events: u64,
    fresh_events: u64,
    pub focus: Focus,
}

impl LibraryStrategy for Rounds {
    fn name(&self) -> &'static str {
        "rounds"
    }

    fn share(&self, mutator: &Mutator, _: u64) -> u64 {
        // Who names one scenario or a goal wants runs of that.
        let is_open = mutator.choice.scenarios().len() > 1 && !mutator.frontier.has_goal();
        if is_open { knob("SHARE", 50) } else { 0 }
    }

    fn next(&mut self, mutator: &mut Mutator, request: &mut Request<'_>, draw: &mut Draw) -> Option<usize> {
        self.actions_max = Some(request.actions_max);
        if self.stay.as_ref().is_none_or(|stay| stay.left == 0) {
            let goes_on = mutator.is_on(Rounds::FEEDBACK) && 100 * self.fresh_events > knob("FRESH", 25) * self.events;
            self.stay = if goes_on { self.begin_stay(mutator, draw) } else { None };
        }
        let plan = match &mut self.stay {
            Some(stay) => {
                stay.left -= 1;
                continued(stay.plan.clone(), &stay.scenario, stay.is_rare, draw)
            }
            None => fresh_plan(mutator, draw)?,
        };
        self.is_fresh = Some(self.stay.is_none());
        Some(request.write(mutator.choice.pick(plan.scenario), plan))
    }
}

impl Rounds {
    /// The name by which only the feedback is switched off.
    pub const FEEDBACK: &'static str = "rare-facts";

    fn begin_stay(&mut self, mutator: &Mutator, draw: &mut Draw) -> Option<Stay> {
        let Start { input, step, .. } = self.archive.pick(&self.focus, draw)?;
        let plan = up_to(codec::decode(&input), &step)?;
        let scenario = in_rounds(mutator.choice.pick(plan.scenario), &plan);
        Some(Stay { plan, scenario, is_rare: step.is_rare, left: knob("STAY", 8) })
    }

    /// Takes in a run of any input. `has_failed` also holds if it has met a known bug.
    pub fn saw(&mut self, input: &Rc<[u8]>, steps: &[FactsAt], events: u64, has_failed: bool) {
        let is_fresh = self.is_fresh.take();
        if let Some(is_fresh) = is_fresh {
            self.events += events;
            // Each run costs something, or runs without events would never end the fresh plans.
            self.fresh_events += if is_fresh { events + 100 } else { 0 };
        }
        let is_continuation = is_fresh == Some(false);
        if is_continuation && has_failed {
            // Other continuations from there would mostly fail alike.
            self.stay = None;
        }
        let last = self.actions_max.map_or(usize::MAX, |most| most.saturating_sub(ROOM));
        let with_room = &steps[..steps.partition_point(|step| usize::from(step.action) < last)];
        let is_same_stay = is_continuation && self.stay.as_ref().is_some_and(|it| it.left + 1 < knob("STAY", 8));
        if knob("STATS", 0) > 0 && self.events % 997 == 0 {
            eprintln!("{:?} {events} steps {} actions {}", is_fresh, steps.len(), input.len() / 16);
        }
        self.archive.add(input, with_room, is_same_stay, has_failed);
    }
}

/// The plan without what follows a step, and with a last round that ends there.
fn up_to(mut plan: Plan, step: &FactsAt) -> Option<Plan> {
    // The case has no action for a record that draws settings, and has several for a standing rule.
    let place = plan.actions.iter().position(|it| it.when == IN_ORDER)?;
    let place = place + usize::from(step.action).checked_sub(timed_actions(&plan.actions[..place]))?;
    plan.actions.truncate(place + 1);
    let last = &mut plan.actions.get_mut(place)?.what;
    *last = Round { until: step.until, count: step.count, ..Round::of(last)? }.into();
    Some(plan)
}

fn timed_actions(actions: &[Action]) -> usize {
    actions.iter().filter(|action| sim::__private::Every::of(&action.when).is_none()).count()
}

/// The plan with a branch and a few more rounds.
fn continued(mut plan: Plan, scenario: &Scenario, is_rare: bool, draw: &mut Draw) -> Plan {
    let draws = draw.between(1, u16::MAX.into()) as u16;
    let mut generator = Generator::behind(&plan, scenario, is_rare, draw);
    plan.actions.push(Action { when: IN_ORDER, what: ActionKind::Branch { draws } });
    generator.go_on(&mut plan.actions, draw);
    plan
}

/// `None` if the scenario that was drawn takes no rounds.
fn fresh_plan(mutator: &Mutator, draw: &mut Draw) -> Option<Plan> {
    let byte = mutator.swarm.unwrap_or_else(|| mutator.any_scenario(draw));
    let own = mutator.choice.pick(byte);
    if !takes_rounds(own) {
        return None;
    }
    // The first replicas lead first, and a liar that leads has most to say.
    let liar = draw.pick(&[0, 0, 1, 1, 1, 2, 3]);
    let mut plan = Plan { scenario: byte, bare: true, liar, ..Plan::default() };
    plan.actions.extend(own.is_swarm().then(|| drawn_settings(draw)));
    fresh::tune(own, &mut plan.actions, draw);
    // Seven replicas cost much, and reach no other corners than five or six.
    let scenario = (0..4).map(|_| {
        plan.seed = any_seed(draw);
        in_rounds(own, &plan)
    });
    let scenario = scenario.enumerate().find(|(tries, it)| it.config.cluster.replicas < 7 || *tries == 3)?.1;
    Generator::behind(&plan, &scenario, false, draw).begin(&mut plan.actions, draw);
    Some(plan)
}

impl Mutator {
    /// A plan of rounds with other ones from some round on, mostly a late one.
    pub(super) fn with_other_rounds(&self, mut plan: Plan, draw: &mut Draw) -> Plan {
        let scenario = in_rounds(self.choice.pick(plan.scenario), &plan);
        let is_round = |place: &usize| Round::of(&plan.actions[*place].what).is_some();
        let rounds: Vec<usize> = (0..plan.actions.len()).filter(is_round).collect();
        let dropped = draw.magnitude(1, 4) as usize - 1;
        if let Some(last) = rounds.get(rounds.len().saturating_sub(1 + dropped)) {
            plan.actions.truncate(last + 1);
        }
        continued(plan, &scenario, false, draw)
    }
}
