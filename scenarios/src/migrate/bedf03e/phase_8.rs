//! Phase 8 as the release bedf03e had it.

use sim::base::time::Time;
use sim::config::spec::{Cluster, Workload};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Config, Mark, ReplicaId, ReplicaSet, Trigger};

use super::{Row, crash_config};
use crate::palette::Palette;
use crate::script::{Setup, after, after_first_at, at, ms};

pub(super) const SCENARIOS: &[Row] = &[
    Row {
        name: "repair_budget_prevents_storm",
        config: storm_config,
        palette: Palette::faults(&[
            Fault::Partition,
            Fault::Cut,
            Fault::Loss,
            Fault::Delay,
            Fault::Duplication,
            Fault::Reordering,
            Fault::Pause,
            Fault::Burst,
        ]),
        baseline: storm,
        marks: &[Mark::Committed(150), Mark::ConcurrentRepairs(2), Mark::RepairsRequested(20)],
    },
    Row {
        name: "repair_ewma_selection",
        config: slow_peers_config,
        palette: Palette::faults(&[Fault::Delay, Fault::Cut, Fault::Partition, Fault::Pause, Fault::Burst]),
        baseline: slow_peers,
        marks: &[Mark::Committed(200), Mark::RepairsRequested(80), Mark::RepairsAmongSlowPeers(30)],
    },
    Row {
        name: "repair_sync_timeout",
        config: sync_config,
        palette: Palette::faults(&[
            Fault::Partition,
            Fault::Cut,
            Fault::Crash,
            Fault::PowerLoss,
            Fault::Loss,
            Fault::Delay,
            Fault::Pause,
            Fault::DiskSlow,
            Fault::DiskError,
            Fault::BitFlip,
            Fault::LostWrite,
            Fault::Burst,
            Fault::DuplicateRequest,
        ]),
        baseline: left_behind,
        marks: &[Mark::Committed(40), Mark::StateTransferStarted, Mark::StateInstalled, Mark::CommittedAfterTransfer],
    },
    Row {
        name: "primary_abdicate_partition",
        config: abdication_config,
        palette: Palette::faults(&[
            Fault::Partition,
            Fault::Cut,
            Fault::Clog,
            Fault::Delay,
            Fault::Crash,
            Fault::Pause,
            Fault::DiskFull,
            Fault::Burst,
        ]),
        baseline: lose_the_quorum,
        marks: &[Mark::Committed(80), Mark::ViewsStarted(1), Mark::Abdicated, Mark::MovedOn(10)],
    },
    Row {
        name: "commit_stall_detection",
        config: stall_config,
        palette: Palette::faults(&[
            Fault::Cut,
            Fault::Clog,
            Fault::Partition,
            Fault::Crash,
            Fault::Pause,
            Fault::DiskSlow,
            Fault::DiskFull,
            Fault::Burst,
        ]),
        baseline: stall,
        marks: &[Mark::Committed(80), Mark::ViewsStarted(1), Mark::CommitStalled, Mark::MovedOn(10)],
    },
];

fn storm_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster {
            replicas: 5,
            replication_quorum: 3,
            view_change_quorum: 3,
            repair_entries: 4,
            view_change_timeout: ms(300),
            ..config.cluster
        },
        workload: Workload { clients: 8, requests: 240, think_min: ms(10), think_max: ms(60), ..config.workload },
        heal_at: ms(2_500),
        ..config
    }
}
fn sync_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { checkpoint_interval: 8, log_slots: 32, ..config.cluster },
        workload: Workload { requests: 90, ..config.workload },
        heal_at: 2400 * sim::base::time::MILLISECOND,
        ..config
    }
}

fn storm(setup: &mut Setup<'_>) -> Vec<Action> {
    let (begin, away) = (setup.span(60, 150), setup.span(450, 700));
    let side = backups(setup, 2);
    let (per_mille, duration) = (setup.draw.between(100, 300) as u16, setup.span(100, 250));
    vec![
        at(begin, ActionKind::Partition { side, duration: away }),
        at(begin + away, ActionKind::Loss { per_mille, duration }),
    ]
}

fn backups(setup: &mut Setup<'_>, count: usize) -> ReplicaSet {
    let mut side = ReplicaSet::default();
    for replica in setup.everyone().into_iter().filter(|replica| replica.0 != 0).take(count) {
        side.insert(replica);
    }
    side
}

fn slow_peers_config() -> Config {
    let config = storm_config();
    Config {
        cluster: Cluster {
            replicas: 6,
            replication_quorum: 3,
            view_change_quorum: 4,
            repair_entries: 1,
            repair_explore: 8,
            view_change_timeout: ms(500),
            ..config.cluster
        },
        workload: Workload { requests: 360, ..config.workload },
        ..config
    }
}

fn slow_peers(setup: &mut Setup<'_>) -> Vec<Action> {
    let order: Vec<ReplicaId> = setup.everyone().into_iter().filter(|replica| replica.0 != 0).collect();
    let target = Target::Replica(order[0]);
    let (begin, away) = (setup.span(60, 120), setup.span(400, 500));
    let mut actions = vec![at(begin, ActionKind::Isolate { target, duration: away })];
    let again = begin + away + setup.span(200, 250);
    for slow in &order[1..3] {
        let (extra, duration) = (setup.span(100, 200), setup.span(1_400, 1_800));
        actions.push(at(again, ActionKind::Delay { target: Target::Replica(*slow), extra, duration }));
    }
    actions.push(at(again + setup.span(0, 20), ActionKind::Isolate { target, duration: setup.span(450, 600) }));
    actions
}

fn impatient_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { heartbeat: ms(30), view_change_timeout: ms(120), ..config.cluster },
        workload: Workload {
            clients: 4,
            requests: 160,
            think_min: ms(20),
            think_max: ms(140),
            timeout: ms(90),
            ..config.workload
        },
        heal_at: ms(5_000),
        ..config
    }
}

fn abdication_config() -> Config {
    let config = impatient_config();
    Config {
        cluster: Cluster {
            replicas: 5,
            replication_quorum: 3,
            view_change_quorum: 3,
            abdicate_timeout: ms(150),
            ..config.cluster
        },
        ..config
    }
}

fn very_long(setup: &mut Setup<'_>) -> Time {
    setup.span(2_200, 2_700)
}

fn lose_the_quorum(setup: &mut Setup<'_>) -> Vec<Action> {
    let (begin, duration) = (setup.span(80, 400), very_long(setup));
    let what = match setup.draw.below(4) {
        0 | 1 => ActionKind::Isolate { target: Target::Primary, duration },
        2 => ActionKind::Cut { target: Target::Primary, outgoing: false, duration },
        _ => ActionKind::Partition { side: ReplicaSet(0b11), duration },
    };
    vec![at(begin, what)]
}

fn stall_config() -> Config {
    let config = impatient_config();
    Config { cluster: Cluster { commit_stall_timeout: ms(200), ..config.cluster }, ..config }
}

fn stall(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut begin = setup.span(60, 150);
    for backup in backups(setup, 2).iter() {
        let duration = setup.span(250, 350);
        actions.push(at(begin, ActionKind::Cut { target: Target::Replica(backup), outgoing: false, duration }));
        begin += duration + setup.span(500, 600);
    }
    let (target, duration) = (Target::Primary, very_long(setup));
    actions.push(if setup.draw.chance(60) {
        at(begin, ActionKind::Cut { target, outgoing: false, duration })
    } else {
        at(begin, ActionKind::Clog { target, outgoing: false, duration })
    });
    actions
}
fn left_behind(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let everyone = setup.everyone();
    let behind = everyone[0];
    let target = Target::Replica(behind);
    let leave = setup.span(60, 200);
    let away = setup.span(900, 1200);
    let duration = away;
    let absence = match setup.draw.below(8) {
        0..4 => ActionKind::Isolate { target, duration },
        4 | 5 if behind != ReplicaId(0) => ActionKind::Cut { target, outgoing: false, duration },
        _ => ActionKind::Crash { target, down: away },
    };
    actions.push(at(leave, absence));
    let back = leave + away;
    match setup.draw.below(8) {
        0 => actions.push(crash_over(setup, behind, Trigger::StateTransferStarted)),
        1 => actions.push(crash_over(setup, behind, Trigger::StateInstalled)),
        2 | 3 => {
            let down = setup.span(20, 150);
            let (count, delay) = (setup.draw.between(4, 14), setup.draw.between(0, ms(1)));
            actions.push(after(
                Trigger::Checkpointed,
                count,
                delay,
                ActionKind::Crash { target: Target::Subject, down },
            ));
        }
        4 => actions.push(at(back + setup.span(0, 200), setup.depose(Target::Primary))),
        5 => actions.extend(damage(setup, everyone[1], back)),
        6 => actions.extend(slow_disk(setup, everyone[2], back)),
        _ => {}
    }
    actions
}

fn crash_over(setup: &mut Setup<'_>, replica: ReplicaId, watch: Trigger) -> Action {
    let delay_max = setup.draw.pick(&[0, ms(1), ms(6)]);
    let delay = setup.draw.between(0, delay_max);
    let down = setup.span(20, 200);
    after_first_at(replica, watch, delay, ActionKind::Crash { target: Target::Replica(replica), down })
}

fn damage(setup: &mut Setup<'_>, replica: ReplicaId, time: u64) -> Vec<Action> {
    let target = Target::Replica(replica);
    let time = time + setup.span(150, 350);
    let mut actions = Vec::new();
    for record in 0..3 {
        let bit = setup.draw.below(1 << 10) as u16;
        actions.push(at(time, ActionKind::BitFlip { target, zone: 4, record, bit }));
    }
    let down = setup.span(20, 150);
    actions.push(at(time + setup.draw.between(0, ms(2)), ActionKind::Crash { target, down }));
    actions
}

fn slow_disk(setup: &mut Setup<'_>, replica: ReplicaId, time: u64) -> Vec<Action> {
    let target = Target::Replica(replica);
    let (extra, duration, down) = (setup.span(60, 200), setup.span(300, 500), setup.span(20, 150));
    let mut actions = vec![at(time + ms(50), ActionKind::DiskSlow { target, extra, duration })];
    for client in 0..setup.config.workload.clients {
        actions.push(at(time + ms(60), ActionKind::Burst { client: sim::ClientId(client), requests: 12 }));
    }
    actions.push(at(time + ms(50) + duration - setup.span(0, 200), ActionKind::Crash { target, down }));
    actions
}
