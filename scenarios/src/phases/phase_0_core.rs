//! Phase 0: the core. Operation without faults, each family of common faults by itself, and all faults together.

use sim::config::spec::{Clock, Cluster, Workload};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Config, Mark, ReplicaId, ReplicaSet};

use crate::entry::{Entry, available_config, byzantine_config, crash_config, queued_disk, with_checkpoints};
use crate::lies::EVERY_LIE;
use crate::palette::Palette;
use crate::phases::phase_1_byzantine::{ALL_LIES, CHECKPOINT_LIES};
use crate::phases::phase_2_corruption::first_damage;
use crate::script::{Setup, at, ms};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "baseline",
        description: "The cluster serves its clients without faults. The other scenarios are compared with this one.",
        faults: "none; at most a burst of requests from a client",
        invariants: &[
            "vsr_agreement",
            "vsr_prefix_property",
            "log_consistency",
            "hash_chain",
            "exactly_once",
            "linearizability",
            "needless_view_change",
            "liveness",
        ],
        config: crash_config,
        palette: Palette::faults(&[Fault::Burst, Fault::DuplicateRequest]),
        baseline: |_| Vec::new(),
        marks: &[Mark::Committed(40)],
    },
    Entry {
        name: "swizzle_clogging",
        description: "Links hold their messages one after the other, and release them in a different order, so that many old messages arrive late.",
        faults: "clogged, congested and cut links, delays, loss, reordering",
        invariants: &[
            "availability",
            "vsr_agreement",
            "vsr_prefix_property",
            "log_consistency",
            "view_monotonic",
            "liveness",
        ],
        config: available_config,
        palette: Palette::faults(&[
            Fault::Clog,
            Fault::Throttling,
            Fault::Cut,
            Fault::Delay,
            Fault::Loss,
            Fault::Duplication,
            Fault::Reordering,
            Fault::Burst,
            Fault::DuplicateRequest,
        ]),
        baseline: swizzle,
        marks: &[
            Mark::Committed(80),
            Mark::Injected(Fault::Clog, 3),
            Mark::Injected(Fault::Throttling, 1),
            Mark::CommittedInTrouble(40),
        ],
    },
    Entry {
        name: "gray_failures",
        description: "Replicas are partly faulty: they are slow or paused for short times, and their disks sometimes fail or are full.",
        faults: "pauses, slow links, disks that are slow, full or fail",
        invariants: &["availability", "vsr_agreement", "vsr_recovery_safety", "durability", "liveness"],
        config: available_config,
        palette: Palette::faults(&[
            Fault::Pause,
            Fault::Delay,
            Fault::Cut,
            Fault::DiskError,
            Fault::DiskSlow,
            Fault::DiskFull,
            Fault::ClockFreeze,
            Fault::Burst,
            Fault::DuplicateRequest,
        ]),
        baseline: gray,
        marks: &[
            Mark::Committed(80),
            Mark::Injected(Fault::DiskSlow, 1),
            Mark::Injected(Fault::Pause, 1),
            Mark::CommittedInTrouble(40),
        ],
    },
    Entry {
        name: "multi_tenant_isolation",
        description: "Many tenants share the cluster while network, disks and replicas fail. No tenant may receive another's data, an older version than requested, or a decreasing position.",
        faults: "partitions, loss, crashes, damaged records",
        invariants: &[
            "tenant_isolation",
            "mvcc_visibility",
            "applied_position_monotonic",
            "linearizability",
            "availability",
        ],
        config: tenants_config,
        palette: Palette::faults(&[
            Fault::Partition,
            Fault::Loss,
            Fault::Delay,
            Fault::Duplication,
            Fault::Crash,
            Fault::PowerLoss,
            Fault::BitFlip,
            Fault::LostWrite,
            Fault::MisdirectedWrite,
            Fault::DiskError,
            Fault::Burst,
            Fault::ClientCrash,
            Fault::DuplicateRequest,
        ]),
        baseline: tenants,
        marks: &[
            Mark::Committed(100),
            Mark::Tenants(8),
            Mark::Injected(Fault::Crash, 1),
            Mark::DiskFailed,
            Mark::CommittedInTrouble(30),
        ],
    },
    Entry {
        name: "time_compression",
        description: "The clocks of all replicas run ten times as fast as the network and the clients, so that timeouts, sessions, scrubber tours and clock samples age ten times as fast.",
        faults: "accelerated clocks that also jump and freeze, a few crashes and pauses",
        invariants: &["session_eviction", "scrub_completeness", "clock_offset_detection", "view_monotonic", "liveness"],
        config: long_config,
        palette: Palette::faults(&[
            Fault::ClockDrift,
            Fault::ClockStep,
            Fault::ClockFreeze,
            Fault::Pause,
            Fault::Crash,
            Fault::Partition,
            Fault::Burst,
            Fault::ClientCrash,
        ]),
        baseline: long,
        marks: &[
            Mark::Committed(40),
            Mark::Injected(Fault::ClockDrift, 3),
            Mark::ScrubTours(2),
            Mark::EvictedCameBack(1),
        ],
    },
    Entry {
        name: "combined",
        description: "Every family of faults at once, and a Byzantine replica among five replicas, or checkpoints, or a change of the membership.",
        faults: "all: network, disks, crashes, clocks, clients, Byzantine mutations",
        invariants: &[
            "vsr_agreement",
            "vsr_prefix_property",
            "vsr_view_change_safety",
            "vsr_recovery_safety",
            "durability",
            "exactly_once",
            "linearizability",
            "liveness",
        ],
        config: combined_config,
        palette: Palette::with_lies(ALL_FAULTS, EVERY_LIE),
        baseline: combined,
        marks: &[Mark::Committed(35), Mark::ViewsStarted(1), Mark::Overlapping(5)],
    },
];

/// All faults except reconfiguration.
pub(crate) const ALL_FAULTS: &[Fault] = &[
    Fault::Partition,
    Fault::Cut,
    Fault::Clog,
    Fault::Loss,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Crash,
    Fault::PowerLoss,
    Fault::Pause,
    Fault::BitFlip,
    Fault::LostWrite,
    Fault::MisdirectedWrite,
    Fault::DiskError,
    Fault::DiskSlow,
    Fault::DiskFull,
    Fault::ClockStep,
    Fault::ClockDrift,
    Fault::ClockFreeze,
    Fault::Burst,
    Fault::ClientCrash,
    Fault::DuplicateRequest,
    Fault::Lie,
    Fault::NoNtp,
    Fault::WrongNtp,
    Fault::FlippedBits,
    Fault::TruncatedRecord,
    Fault::ShiftedRecord,
    Fault::StaleRead,
    Fault::Garbling,
    Fault::CrashMidway,
    Fault::Throttling,
];

/// Links are clogged one after the other in one order, and unclogged in another. Meanwhile those of the primary are
/// congested. Then the links of one replica are clogged for so long that the others have to serve the clients without
/// it.
fn swizzle(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let (target, outgoing, duration) = (setup.anyone(), setup.draw.chance(50), setup.very_long());
    actions.push(at(setup.span(1_600, 1_900), ActionKind::Clog { target, outgoing, duration }));
    let mut begin = setup.span(40, 150);
    for _ in 0..2 {
        let count = setup.draw.between(2, u64::from(setup.replicas())) as usize;
        let (clog_order, unclog_order) = (setup.everyone(), setup.everyone());
        let step = setup.span(5, 60);
        for (place, replica) in clog_order.into_iter().take(count).enumerate() {
            let start = begin + place as u64 * step;
            let last = begin + count as u64 * step;
            let turn = unclog_order.iter().position(|other| *other == replica).unwrap_or(0) as u64;
            let duration = last - start + turn * step + setup.span(1, 30);
            let outgoing = setup.draw.chance(50);
            actions.push(at(start, ActionKind::Clog { target: Target::Replica(replica), outgoing, duration }));
        }
        begin += setup.span(600, 800);
    }
    let (bandwidth, duration) = (setup.draw.between(10_000, 30_000), setup.span(600, 1_000));
    actions.push(at(setup.span(100, 900), ActionKind::Throttle { target: Target::Primary, bandwidth, duration }));
    actions
}

/// Lets the long clog of [`swizzle`] hold back what the replica sends. A deaf leader that does not step down keeps the others
/// from serving without it.
pub(crate) fn silence_for_long(actions: &mut [Action]) {
    if let Some(Action { what: ActionKind::Clog { outgoing, .. }, .. }) = actions.first_mut() {
        *outgoing = true;
    }
}

/// One replica after the other is slow or absent; the last one for so long that the others have to serve the clients
/// without it.
fn gray(setup: &mut Setup<'_>) -> Vec<Action> {
    let (slow, paused) = (setup.anyone(), setup.anyone());
    let mut actions = Vec::new();
    let duration = setup.span(300, 900);
    let extra = setup.span(20, 250);
    actions.push(at(setup.span(30, 300), ActionKind::DiskSlow { target: slow, extra, duration }));
    for _ in 0..setup.draw.between(1, 3) {
        let duration = setup.span(30, 350);
        actions.push(at(setup.span(50, 1100), ActionKind::Pause { target: paused, duration }));
    }
    let duration = setup.very_long();
    let per_mille = setup.draw.between(50, 400) as u16;
    let (begin, target) = (setup.span(1_400, 1_700), setup.anyone());
    actions.push(match setup.draw.below(3) {
        0 => at(begin, ActionKind::DiskError { target, per_mille, duration }),
        1 => at(begin, ActionKind::DiskFull { target, duration }),
        _ => at(begin, ActionKind::Delay { target, extra: ms(u64::from(per_mille) / 2), duration }),
    });
    actions
}

fn tenants_config() -> Config {
    let config = available_config();
    Config {
        workload: Workload {
            clients: 16,
            requests: 160,
            tenants: 8,
            reads: 500_000,
            think_max: ms(500),
            ..config.workload
        },
        ..config
    }
}

fn tenants(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(1);
    let target = setup.anyone();
    // One disk loses old and new entries before its replica crashes, so that the replica finds the damage.
    actions.extend(first_damage(setup, target, 0));
    for crash in [setup.span(400, 900), setup.span(1_200, 1_400)] {
        for record in 0..4 {
            let bit = setup.draw.below(1 << 12) as u16;
            actions.push(at(crash, ActionKind::BitFlip { target, zone: 0, record, bit }));
        }
        let down = setup.span(30, 250);
        actions.push(at(crash, ActionKind::Crash { target, down }));
    }
    let (failing, per_mille, duration) = (setup.anyone(), setup.draw.between(300, 900) as u16, setup.span(300, 600));
    actions.push(at(setup.span(300, 900), ActionKind::DiskError { target: failing, per_mille, duration }));
    let duration = setup.very_long();
    actions.push(at(setup.span(1_700, 2_000), ActionKind::Isolate { target, duration }));
    if setup.draw.chance(50) {
        let (per_mille, duration) = (setup.draw.between(20, 200) as u16, setup.span(200, 800));
        actions.push(at(setup.span(50, 800), ActionKind::Loss { per_mille, duration }));
    }
    actions
}

/// How much faster than true time the clocks run, in parts per million: ten times as fast.
const TEN_TIMES: i32 = 9_000_000;

/// Timeouts and intervals in the time of the replicas, of which ten times as much passes as of true time. There is no
/// time service, which would set the clocks back.
fn long_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster {
            heartbeat: ms(250),
            view_change_timeout: ms(1_200),
            clock_ping: ms(500),
            clock_epoch: ms(2_200),
            clock_tolerance: ms(150),
            sessions_max: 2,
            scrub_iops: 10,
            scrub_tour_max: ms(20_000),
            repair_expiry: ms(300),
            sync_timeout: ms(1_500),
            abdicate_timeout: ms(1_500),
            commit_stall_timeout: ms(2_000),
            ..config.cluster
        },
        workload: Workload { requests: 66, think_min: ms(10), think_max: ms(250), ..config.workload },
        heal_at: ms(4_000),
        // Once healed, the clocks run as slowly as true time, and so do the timeouts.
        heal_max: ms(40_000),
        ..config
    }
}

/// The clocks of all replicas run ten times as fast, with small differences. Meanwhile replicas crash, pause and lose
/// their time.
fn long(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    for replica in (0..setup.replicas()).map(ReplicaId) {
        let ppm = TEN_TIMES - setup.draw.below(20_000) as i32;
        actions.push(at(0, ActionKind::ClockDrift { target: Target::Replica(replica), ppm, duration: ms(4_000) }));
    }
    for _ in 0..setup.draw.between(1, 4) {
        let (begin, target) = (setup.span(300, 3_400), setup.anyone());
        let duration = setup.span(50, 400);
        actions.push(match setup.draw.below(4) {
            0 => {
                at(begin, ActionKind::ClockStep { target, micros: setup.draw.between(0, 4_000_000) as i32 - 2_000_000 })
            }
            1 => at(begin, ActionKind::ClockFreeze { target, duration }),
            2 => at(begin, ActionKind::Crash { target, down: duration }),
            _ => at(begin, ActionKind::Pause { target, duration }),
        });
    }
    actions
}

/// One liar among five replicas, clocks that are compared, room for two sessions of three clients, scrubbers, and disks
/// with a queue.
fn combined_config() -> Config {
    let config = byzantine_config();
    Config {
        cluster: Cluster {
            clock_ping: ms(60),
            clock_epoch: ms(240),
            clock_tolerance: ms(15),
            sessions_max: 2,
            scrub_iops: 20,
            scrub_tour_max: ms(10_000),
            abdicate_timeout: ms(180),
            commit_stall_timeout: ms(240),
            ..config.cluster
        },
        disk: queued_disk(),
        clock: Clock { ntp_interval: ms(300), ..config.clock },
        ..config
    }
}

/// Another configuration that `combined` has for this seed instead of the usual one. In a quarter of its runs, it has checkpoints beside the liar. In half of them it has no liar, but
/// checkpoints, members that change, or (in half of these) both: members cannot change where replicas lie.
pub(crate) fn other_config(usual: &Config, seed: u64) -> Option<Config> {
    if seed.is_multiple_of(2) {
        return seed.is_multiple_of(4).then(|| with_checkpoints(usual.clone(), 8));
    }
    let honest = Cluster { byzantine: 0, replication_quorum: 3, view_change_quorum: 3, ..usual.cluster.clone() };
    let (checkpoints, members) = (seed % 8 != 3, seed % 8 != 1);
    let cluster =
        if members { Cluster { members: 3, replication_quorum: 2, view_change_quorum: 2, ..honest } } else { honest };
    let config = Config { cluster, ..usual.clone() };
    Some(if checkpoints { with_checkpoints(config, 8) } else { config })
}

/// Faults of every family within half a second, while the liar lies and the primary changes; then random ones.
fn combined(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(2);
    if setup.liar.is_some() {
        actions.push(setup.lie(ALL_LIES));
        if setup.config.cluster.checkpoint_interval > 0 {
            // The others drop what they send it, so that it needs a state, perhaps that of the liar.
            let correct = setup.everyone().into_iter().find(|id| Some(*id) != setup.liar);
            let (target, duration) = (correct.map_or(Target::Primary, Target::Replica), setup.span(900, 1_300));
            actions.push(at(setup.span(60, 200), ActionKind::Isolate { target, duration }));
            actions.push(setup.lie(CHECKPOINT_LIES));
        }
    }
    if setup.config.cluster.members > 0 {
        let members = ReplicaSet(setup.draw.between(1, 31) as u8);
        actions.push(at(setup.span(100, 900), ActionKind::Reconfigure { members }));
    }
    let begin = setup.span(300, 900);
    let palette = Palette::with_lies(ALL_FAULTS, EVERY_LIE);
    // A process may be down already.
    for family in [NETWORK, PROCESS, PROCESS, STORAGE, CLOCK, CLIENT] {
        let fault = setup.draw.pick(family);
        let time = begin + setup.span(0, 300);
        actions.push(at(time, palette.random(fault, &mut setup.draw, setup.config)));
    }
    for _ in 0..setup.draw.between(1, 4) {
        actions.extend(palette.random_action(&mut setup.draw, setup.config));
    }
    actions
}

/// Faults of each family that can occur at any time.
const NETWORK: &[Fault] =
    &[Fault::Clog, Fault::Loss, Fault::Delay, Fault::Duplication, Fault::Reordering, Fault::Garbling];
const PROCESS: &[Fault] = &[Fault::Crash, Fault::CrashMidway, Fault::Pause];
const STORAGE: &[Fault] = &[Fault::DiskError, Fault::DiskSlow, Fault::DiskFull];
const CLOCK: &[Fault] = &[Fault::ClockStep, Fault::ClockDrift, Fault::ClockFreeze, Fault::WrongNtp];
const CLIENT: &[Fault] = &[Fault::Burst, Fault::ClientCrash];
