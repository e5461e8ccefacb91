//! Phase 7 as the release bedf03e had it.

use sim::config::spec::{Cluster, Workload};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ClientId, Config, Mark};

use super::{Row, crash_config};
use crate::palette::Palette;
use crate::script::{Setup, at, ms};

const PALETTE: Palette = Palette::faults(&[
    Fault::ClientCrash,
    Fault::DuplicateRequest,
    Fault::Burst,
    Fault::Partition,
    Fault::Cut,
    Fault::Loss,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Crash,
    Fault::Pause,
    Fault::DiskSlow,
    Fault::Garbling,
]);

pub(super) const SCENARIOS: &[Row] = &[
    Row {
        name: "client_session_crash",
        config: crash_sessions_config,
        palette: PALETTE,
        baseline: client_crashes,
        marks: &[Mark::Committed(40), Mark::Injected(Fault::ClientCrash, 6), Mark::ClientsCrashedWaiting(3)],
    },
    Row {
        name: "client_session_view_change_lockout",
        config: lockout_config,
        palette: PALETTE,
        baseline: lockout,
        marks: &[
            Mark::Committed(40),
            Mark::ViewsStarted(3),
            Mark::AnsweredInLaterView(2),
            Mark::LedAfterTruncation,
            Mark::Forwarded,
        ],
    },
    Row {
        name: "client_session_eviction",
        config: eviction_config,
        palette: PALETTE,
        baseline: eviction,
        marks: &[Mark::Committed(60), Mark::EvictedCameBack(5)],
    },
];

fn crash_sessions_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { sessions_max: 8, ..config.cluster },
        workload: Workload { clients: 4, requests: 80, think_max: ms(80), timeout: ms(150), ..config.workload },
        ..config
    }
}

fn lockout_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { sessions_max: 16, heartbeat: ms(15), view_change_timeout: ms(60), ..config.cluster },
        workload: Workload { clients: 8, requests: 80, think_max: ms(60), timeout: ms(450), ..config.workload },
        heal_at: ms(2_600),
        ..config
    }
}

fn eviction_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { sessions_max: 3, ..config.cluster },
        workload: Workload { clients: 8, requests: 56, think_max: ms(120), timeout: ms(100), ..config.workload },
        heal_at: ms(2_400),
        ..config
    }
}

fn client(setup: &mut Setup<'_>) -> ClientId {
    ClientId(setup.draw.below(setup.config.workload.clients.into()) as u16)
}

fn client_crashes(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = repetitions(setup);
    let mut time = setup.span(40, 120);
    for _ in 0..7 {
        let client = client(setup);
        let requests = setup.draw.between(2, 5) as u8;
        actions.push(at(time, ActionKind::Burst { client, requests }));
        let mut crash = time + setup.span(1, 12);
        if setup.draw.chance(60) {
            actions.push(at(crash - ms(1), ActionKind::DuplicateRequest { client }));
        }
        actions.push(at(crash, ActionKind::ClientCrash { client }));
        if setup.draw.chance(50) {
            crash += setup.span(1, 20);
            actions.push(at(crash, ActionKind::ClientCrash { client }));
        }
        time += setup.span(60, 200);
    }
    if setup.draw.chance(60) {
        let (begin, what) = (setup.span(200, 900), setup.depose(Target::Primary));
        actions.push(at(begin, what));
    }
    let (begin, per_mille, duration) = (setup.span(30, 600), setup.draw.between(50, 400) as u16, setup.span(300, 900));
    actions.push(at(begin, ActionKind::Garble { target: Target::Primary, per_mille, duration }));
    actions
}

fn repetitions(setup: &mut Setup<'_>) -> Vec<Action> {
    let (begin, duration) = (setup.span(30, 300), setup.span(300, 900));
    let per_mille = setup.draw.between(100, 500) as u16;
    let mut actions = vec![at(begin, ActionKind::Duplicate { per_mille, duration })];
    if setup.draw.chance(40) {
        let (begin, duration) = (setup.span(30, 900), setup.span(100, 300));
        actions.push(at(begin, ActionKind::Loss { per_mille: setup.draw.between(20, 200) as u16, duration }));
    }
    actions
}

fn lockout(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let timeout = setup.config.cluster.view_change_timeout;
    let mut time = setup.span(40, 150);
    for _ in 0..setup.draw.between(9, 13) {
        let client = client(setup);
        actions.push(at(time - ms(3), ActionKind::Burst { client, requests: 4 }));
        let duration = 2 * timeout + setup.span(20, 60);
        let target = Target::Primary;
        let what = if setup.draw.chance(85) {
            ActionKind::Isolate { target, duration }
        } else {
            ActionKind::Crash { target, down: duration }
        };
        actions.push(at(time, what));
        time += duration + setup.span(1, 40);
    }
    actions
}

fn eviction(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = repetitions(setup);
    for replica in setup.everyone().into_iter().take(2) {
        let (begin, extra, duration) = (setup.span(40, 400), setup.span(10, 40), setup.span(400, 900));
        actions.push(at(begin, ActionKind::DiskSlow { target: Target::Replica(replica), extra, duration }));
    }
    for _ in 0..4 {
        let (begin, client) = (setup.span(30, 1_200), client(setup));
        actions.push(at(begin, ActionKind::Burst { client, requests: setup.draw.between(2, 4) as u8 }));
    }
    if setup.draw.chance(60) {
        let (begin, what) = (setup.span(200, 900), setup.depose(Target::Primary));
        actions.push(at(begin, what));
    }
    actions
}
