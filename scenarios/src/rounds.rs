//! The case of a plan of [rounds](sim::plan::round::Round). It has the cluster and the palette of its scenario, but neither its
//! script nor its marks, which need times.
//!
//! Inputs are kept for years, so neither the tables nor the order of the draws may change.

use std::borrow::Cow;

use sim::base::time::{MICROSECOND, MILLISECOND, SECOND};
use sim::config::spec::Cluster;
use sim::plan::round::{Group, Round};
use sim::protocol::observation::Fault;
use sim::{Config, Feature, Plan, Time, When};

use crate::{Draw, Own, Scenario, settings};

/// Rounds end before this time, unless nearly all of them wait long.
const HEAL_AT: Time = 50 * SECOND;
/// The most requests that rounds can send.
const REQUESTS: u32 = 60;
/// The percentage of clusters that are made as small as their features allow. Few steps then reach a corner.
const SMALL: u64 = 75;
/// The replicas and the first members of small clusters whose members change.
const SMALL_GROUPS: [(u8, u8); 6] = [(3, 1), (3, 2), (3, 3), (3, 3), (4, 2), (4, 3)];

/// Whether a plan is one of rounds.
pub fn has_rounds(plan: &Plan) -> bool {
    plan.actions.iter().any(|action| action.when == When::InOrder)
}

/// Whether plans of rounds apply to a scenario. They need reports of views and logs, vopr's own clients, and partitions.
pub fn takes_rounds(scenario: &Scenario) -> bool {
    let reports = [Feature::Log, Feature::Commits, Feature::Elections].iter().all(|it| !scenario.profile.misses(*it));
    let is_built_in = scenario.file.is_none() && scenario.layout.is_none();
    reports && is_built_in && !scenario.has_workload && scenario.palette.faults.contains(&Fault::Partition)
}

/// The scenario in which a plan of rounds is played.
pub fn in_rounds(scenario: &Scenario, plan: &Plan) -> Scenario {
    let drawn = match settings::scenario_of(scenario, plan) {
        Cow::Owned(drawn) => drawn,
        Cow::Borrowed(own) => own.variant(plan.seed.into()).unwrap_or_else(|| own.clone()),
    };
    let mut draw = Draw::new(plan.seed.into(), "rounds");
    let quick = quick(drawn.config.clone(), &mut draw);
    let roomy = roomy(quick.clone());
    let small = small(roomy.clone(), &mut draw);
    let is_possible = |config: &Config| config.check().is_ok() && drawn.is_possible(config);
    let config = [small, roomy, quick].into_iter().find(is_possible).unwrap_or_else(|| drawn.config.clone());
    let own = Own { script: None, bare: true, has_rounds: true, ..drawn.own };
    Scenario { config, own, marks: Vec::new(), ..drawn }
}

/// Only rounds lose or delay anything, and all that is in flight arrives within a millisecond.
fn quick(mut config: Config, draw: &mut Draw) -> Config {
    let Config { network, disk, workload, .. } = &mut config;
    network.delay_min = 100 * MICROSECOND;
    network.delay_max = 500 * MICROSECOND;
    (network.loss, network.duplication, network.reordering) = (0, 0, 0);
    disk.latency_min = 20 * MICROSECOND;
    disk.latency_max = draw.pick(&[100, 400, 900]) * MICROSECOND;
    workload.think_min = workload.think_min.min(5 * MILLISECOND);
    workload.think_max = 60 * MILLISECOND;
    config.heal_at = HEAL_AT;
    config
}

/// With more requests, and fewer heartbeats in each wait.
fn roomy(mut config: Config) -> Config {
    config.workload.requests = REQUESTS;
    let cluster = &mut config.cluster;
    cluster.heartbeat = cluster.heartbeat.max(cluster.view_change_timeout * 2 / 5);
    if cluster.checkpoint_interval == 0 {
        cluster.log_slots = cluster.log_slots.max(1024);
    }
    config
}

fn small(mut config: Config, draw: &mut Draw) -> Config {
    let cluster = &mut config.cluster;
    if cluster.reconfigures() && draw.chance(SMALL) {
        let (replicas, members) = draw.pick(&SMALL_GROUPS);
        let majority = members / 2 + 1;
        *cluster = Cluster {
            replicas,
            members,
            replication_quorum: majority,
            view_change_quorum: majority,
            ..cluster.clone()
        };
    }
    if cluster.checkpoint_interval > 0 && draw.chance(SMALL) {
        cluster.checkpoint_interval = 2;
        cluster.pipeline_max = draw.pick(&[2, 4]);
        cluster.log_slots = 8;
    }
    config
}

impl Scenario {
    /// The round without what the palette has no fault for.
    pub(crate) fn allow_round(&self, mut round: Round) -> Round {
        let has = |fault| self.palette.faults.contains(&fault);
        round.holds &= has(Fault::Clog) && has(Fault::Reordering);
        round.copies &= has(Fault::Duplication);
        if !has(Fault::DiskSlow) {
            round.stalled_disks = Group::Nobody;
        }
        if !has(Fault::Pause) && !has(Fault::ClockFreeze) {
            round.stopped_timers = Group::Nobody;
        }
        round
    }
}
