//! Drawn settings: one record of an input draws the latencies, the limits and the length of a run of `swarm`.
//!
//! The record is a repeating fault whose action is `Tune`. Inputs without one keep the settings of their seed, and other scenarios
//! keep their own. Inputs are kept for years, so neither the tables nor the order of the draws may change.

use std::borrow::Cow;

use sim::base::time::MILLISECOND;
use sim::plan::every::Every;
use sim::{Action, ActionKind, Config, Plan, Time};

use crate::{Draw, Scenario};

/// A record with random settings.
pub fn drawn_settings(draw: &mut Draw) -> Action {
    Action { when: Every::default().into(), what: ActionKind::Tune { draws: draw.below(1 << 16) as u16 } }
}

/// The number that draws the settings, if the action is such a record.
pub(crate) fn draws_of(action: &Action) -> Option<u16> {
    let ActionKind::Tune { draws } = action.what else { return None };
    action.when.every().map(|_| draws)
}

/// For `swarm`, the scenario with the cluster and the settings of a plan, and for any other itself.
pub fn scenario_of<'a>(scenario: &'a Scenario, plan: &Plan) -> Cow<'a, Scenario> {
    let mut drawn = scenario.drawn(plan.seed);
    if let Some(draws) = plan.actions.iter().find_map(draws_of).filter(|_| scenario.is_swarm()) {
        let mut draw = Draw::new(draws.into(), "settings");
        let mut configs = (0..8).map(|_| varied(drawn.config.clone(), &mut draw));
        if let Some(config) = configs.find(|config| config.check().is_ok() && scenario.is_possible(config)) {
            drawn.to_mut().config = config;
        }
    }
    drawn
}

fn varied(mut config: Config, draw: &mut Draw) -> Config {
    let Config { cluster, network, disk, workload, heal_at, .. } = &mut config;
    *heal_at = draw.pick(&[1_500, 3_000, 3_000, 5_000]) * MILLISECOND;
    // Few requests leave the time of a run to its faults.
    workload.requests = draw.pick(if cluster.checkpoint_interval > 0 { &[6, 12, 24, 36] } else { &[3, 4, 8, 16] });
    workload.think_max = *heal_at * Time::from(workload.clients) / Time::from(workload.requests);
    network.delay_max = draw.pick(&[2, 2, 8, 20]) * MILLISECOND;
    // With slower disks, the retries of clients overload some correct systems.
    disk.latency_max = draw.pick(&[1, 1, 3, 5]) * MILLISECOND;
    network.loss = draw.pick(&[0, 0, 0, 50_000, 200_000]);
    network.duplication = draw.pick(&[0, 0, 0, 50_000, 300_000]);
    network.reordering = draw.pick(&[0, 0, 300_000]);
    cluster.repair_expiry = cluster.repair_expiry.max(2 * (network.delay_max + disk.latency_max));
    cluster.repair_entries = draw.pick(&[1, 2, 16]);
    cluster.pipeline_max = draw.pick(&[2, 4, 16]);
    if cluster.checkpoint_interval > 0 {
        cluster.checkpoint_interval = draw.pick(&[2, 2, 3, 4, 8]);
        cluster.log_slots = (draw.pick(&[2, 4]) * cluster.checkpoint_interval + u32::from(cluster.pipeline_max)).max(8);
    }
    config
}
