//! What the actions of one plan are drawn from: its scenario, in the cluster and with the settings of that plan.

use std::borrow::Cow;
use std::ops::Deref;

use scenarios::roster::{exact_fault, roster_of};
use scenarios::settings::scenario_of;
use scenarios::{Draw, Scenario};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, MessageKind, Plan, Trigger, When};

/// In `swarm`, a family is drawn first, so that the many rare kinds of faults do not crowd out crashes and cuts.
const FAMILIES: [&[Fault]; 8] = [
    &[Fault::Crash, Fault::Crash, Fault::Crash, Fault::CrashMidway, Fault::CrashMidway, Fault::PowerLoss],
    &[Fault::Crash, Fault::CrashMidway],
    &[Fault::Partition, Fault::Partition, Fault::Cut, Fault::Link],
    &[Fault::Partition, Fault::Cut],
    &[Fault::Clog, Fault::Clog, Fault::Pause, Fault::Delay, Fault::Delay],
    &[Fault::DiskSlow, Fault::DiskSlow, Fault::DiskError, Fault::DiskFull],
    &[Fault::BitFlip, Fault::LostWrite, Fault::MisdirectedWrite, Fault::StaleRead, Fault::Wipe],
    &[Fault::Loss, Fault::Duplication, Fault::Burst, Fault::ClientCrash, Fault::Transfer, Fault::Starvation],
];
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
pub(super) struct Stage<'a> {
    scenario: Cow<'a, Scenario>,
    pub is_swarm: bool,
}

impl Deref for Stage<'_> {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.scenario
    }
}

impl<'a> Stage<'a> {
    /// With the scenario's own cluster.
    pub(super) fn whole(scenario: &'a Scenario) -> Self {
        Stage { scenario: Cow::Borrowed(scenario), is_swarm: false }
    }

    /// With that of a plan.
    pub(super) fn of(scenario: &'a Scenario, plan: &Plan) -> Self {
        Stage { scenario: scenario_of(scenario, plan), is_swarm: scenario.is_swarm() }
    }

    /// This fault with random details, if it is allowed.
    pub(super) fn fault(&self, fault: Fault, draw: &mut Draw) -> Option<ActionKind> {
        let is_listed = self.palette.faults.contains(&fault) || self.palette.system_faults.contains(&fault);
        is_listed.then(|| self.palette.random(fault, draw, &self.config))
    }

    /// A random fault; `None` only if nothing is allowed.
    pub(super) fn what(&self, draw: &mut Draw) -> Option<ActionKind> {
        let family = (self.is_swarm && draw.chance(88)).then(|| draw.pick(&FAMILIES));
        family.and_then(|it| self.fault(draw.pick(it), draw)).or_else(|| self.palette.random_what(draw, &self.config))
    }

    /// The same at a random moment.
    pub(super) fn action(&self, draw: &mut Draw) -> Option<Action> {
        if roster_of(self).is_some()
            && draw.chance(EXACT)
            && let Some(action) = exact_fault(self, draw)
        {
            return Some(action);
        }
        let mut action = self.palette.random_action(draw, &self.config)?;
        if self.is_swarm {
            action.what = self.what(draw)?;
            if let When::After { watch, .. } = &mut action.when {
                *watch = self.trigger(draw);
            }
        }
        Some(action)
    }

    /// A random observation to wait for.
    pub(super) fn trigger(&self, draw: &mut Draw) -> Trigger {
        if self.has_layout() {
            return draw.pick(&OF_DEPLOYMENTS);
        }
        // Every system gets requests, so this ends.
        loop {
            let watch = draw.pick(&Trigger::ALL);
            if !self.is_swarm || self.can_show(watch) {
                return watch;
            }
        }
    }
}
