//! What the actions of one plan are drawn from: its scenario, and in `swarm` only a few kinds of faults.
//!
//! Where everything fails at once, the cluster does no work, and no fault gets to repeat itself. Most bugs need two or three
//! kinds.

use std::borrow::Cow;
use std::ops::Deref;

use scenarios::__private::{exact_fault, roster_of};
use scenarios::{Draw, Scenario};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, MessageKind, Plan, Trigger, When};

/// Nearly every bug needs another leader, or a restart: the percentage of plans that have each of these kinds.
const COMMON: [(Fault, u64); 3] = [(Fault::Crash, 65), (Fault::Partition, 65), (Fault::Cut, 25)];
/// How many other kinds a fresh plan has.
const OTHERS: [u64; 8] = [0, 0, 0, 1, 1, 2, 3, 6];
/// The percentage of changed plans that may get one more kind.
const WIDENED: u64 = 20;
/// The percentage of a server's random actions that are exact faults.
const EXACT: u64 = 20;

/// What can be seen of unmodified programs. A trigger that is listed twice is drawn twice as often.
const OF_DEPLOYMENTS: [Trigger; 8] = [
    Trigger::Wrote,
    Trigger::Wrote,
    Trigger::Synced,
    Trigger::Synced,
    Trigger::Renamed,
    Trigger::Crashed,
    Trigger::Delivered(MessageKind::Request),
    Trigger::Delivered(MessageKind::Other),
];

/// A scenario in the cluster of a plan.
pub struct Stage<'a> {
    scenario: Cow<'a, Scenario>,
    /// The kinds of faults; none for all of the palette.
    kinds: Vec<Fault>,
}

impl Deref for Stage<'_> {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.scenario
    }
}

impl<'a> Stage<'a> {
    /// With the whole palette.
    pub fn whole(scenario: &'a Scenario) -> Self {
        Stage { scenario: Cow::Borrowed(scenario), kinds: Vec::new() }
    }

    /// For a fresh plan with this seed.
    pub fn fresh(scenario: &'a Scenario, seed: u32, draw: &mut Draw) -> Self {
        if !scenario.is_swarm() {
            return Stage::whole(scenario);
        }
        let mut stage = Stage { scenario: scenario.drawn(seed), kinds: Vec::new() };
        stage.kinds.extend(COMMON.into_iter().filter(|(_, percent)| draw.chance(*percent)).map(|(kind, _)| kind));
        stage.add(draw.pick(&OTHERS), draw);
        stage
    }

    /// For a change of this plan: mostly the kinds that it has.
    pub fn of(scenario: &'a Scenario, plan: &Plan, draw: &mut Draw) -> Self {
        if !scenario.is_swarm() {
            return Stage::whole(scenario);
        }
        let mut stage = Stage { scenario: scenario.drawn(plan.seed), kinds: Vec::new() };
        for what in plan.actions.iter().filter_map(|action| stage.scenario.allow(action)) {
            let kind = what.fault();
            if !matches!(kind, Fault::Branch | Fault::Heal | Fault::Tuning) && !stage.kinds.contains(&kind) {
                stage.kinds.push(kind);
            }
        }
        if draw.chance(WIDENED) {
            stage.kinds.push(draw.pick(&COMMON).0);
        }
        stage.add(draw.chance(WIDENED).into(), draw);
        stage
    }

    /// Adds random kinds, and those that the cluster is for.
    fn add(&mut self, count: u64, draw: &mut Draw) {
        let Scenario { palette, config, .. } = &*self.scenario;
        let count = count.max(self.kinds.is_empty().into());
        self.kinds.extend((0..count).filter_map(|_| palette.random_what(draw, config)).map(|what| what.fault()));
        let cluster = &config.cluster;
        let lie = if palette.system_faults.contains(&Fault::Falsification) { Fault::Falsification } else { Fault::Lie };
        for (kind, is_meant) in [(Fault::Reconfiguration, cluster.reconfigures()), (lie, cluster.byzantine > 0)] {
            if is_meant && !self.kinds.contains(&kind) {
                self.kinds.push(kind);
            }
        }
    }

    /// Whether it has only some kinds.
    pub fn is_narrow(&self) -> bool {
        !self.kinds.is_empty()
    }

    /// A random fault; `None` only if nothing is allowed.
    pub fn what(&self, draw: &mut Draw) -> Option<ActionKind> {
        if self.is_narrow() {
            return Some(self.palette.random(draw.pick(&self.kinds), draw, &self.config));
        }
        self.palette.random_what(draw, &self.config)
    }

    /// The same at a random moment.
    pub fn action(&self, draw: &mut Draw) -> Option<Action> {
        if roster_of(self).is_some()
            && draw.chance(EXACT)
            && let Some(action) = exact_fault(self, draw)
        {
            return Some(action);
        }
        let mut action = self.palette.random_action(draw, &self.config)?;
        if self.is_narrow() {
            action.what = self.what(draw)?;
            if let When::After { watch, .. } = &mut action.when {
                *watch = self.trigger(draw);
            }
        }
        Some(action)
    }

    /// A random observation to wait for.
    pub fn trigger(&self, draw: &mut Draw) -> Trigger {
        if self.has_layout() {
            return draw.pick(&OF_DEPLOYMENTS);
        }
        // Every system gets requests, so this ends.
        loop {
            let watch = draw.pick(&Trigger::ALL);
            if !self.is_narrow() || self.can_show(watch) {
                return watch;
            }
        }
    }
}
