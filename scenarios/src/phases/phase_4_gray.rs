//! Phase 4: gray failures, which are hard to distinguish from normal operation: a slow disk, an unreliable network.

use sim::protocol::observation::{DropReason, Fault};
use sim::{Action, ActionKind, Config, Mark};

use crate::entry::{Entry, available_config, crash_config, queued_disk};
use crate::palette::Palette;
use crate::script::{Setup, at};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "gray_failure_slow_disk",
        description: "Some disks take seconds instead of a millisecond, and the cluster continues without their replicas.",
        faults: "latency spikes of more than a second on one disk, smaller ones on others",
        invariants: &["availability", "liveness", "durability", "vsr_agreement"],
        config: slow_disk_config,
        palette: Palette::faults(&[
            Fault::DiskSlow,
            Fault::DiskError,
            Fault::DiskFull,
            Fault::Pause,
            Fault::Delay,
            Fault::Crash,
            Fault::Burst,
            Fault::DuplicateRequest,
        ]),
        baseline: slow_disk,
        marks: &[Mark::Committed(80), Mark::Injected(Fault::DiskSlow, 2), Mark::CommittedInTrouble(40)],
    },
    Entry {
        name: "gray_failure_intermittent_network",
        description: "For short times the network loses, duplicates, reorders and damages messages.",
        faults: "loss, duplication, reordering, delays, damaged messages",
        invariants: &["vsr_agreement", "message_deduplication", "exactly_once", "liveness"],
        config: crash_config,
        palette: Palette::faults(&[
            Fault::Loss,
            Fault::Duplication,
            Fault::Reordering,
            Fault::Delay,
            Fault::Cut,
            Fault::Clog,
            Fault::Burst,
            Fault::DuplicateRequest,
            Fault::Garbling,
        ]),
        baseline: flaky_network,
        marks: &[
            Mark::Committed(40),
            Mark::Dropped(DropReason::Lost),
            Mark::Injected(Fault::Duplication, 1),
            Mark::Injected(Fault::Reordering, 1),
            Mark::Dropped(DropReason::Garbled),
        ],
    },
];

/// What a slow disk has to do waits in its queue.
fn slow_disk_config() -> Config {
    Config { disk: queued_disk(), ..available_config() }
}

/// One disk takes a second and more for each operation, for so long that the others have to serve the clients without
/// it; in half of the runs its replica crashes meanwhile. Others are slow for short times.
fn slow_disk(setup: &mut Setup<'_>) -> Vec<Action> {
    let (slow, extra, duration) = (setup.anyone(), setup.span(1_000, 1_800), setup.very_long());
    let begin = setup.span(1_200, 1_700);
    let mut actions = vec![at(begin, ActionKind::DiskSlow { target: slow, extra, duration })];
    if setup.draw.chance(50) {
        let down = setup.span(50, 300);
        actions.push(at(begin + setup.span(200, 2_000), ActionKind::Crash { target: slow, down }));
    }
    for _ in 0..setup.draw.between(1, 3) {
        let (time, target) = (setup.span(50, 1_000), setup.anyone());
        let (extra, duration) = (setup.span(5, 1_200), setup.span(100, 600));
        actions.push(at(time, ActionKind::DiskSlow { target, extra, duration }));
    }
    actions
}

fn flaky_network(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut begin = setup.span(20, 100);
    for _ in 0..3 {
        let per_mille = setup.draw.between(50, 350) as u16;
        let duration = setup.span(100, 400);
        actions.push(at(begin, ActionKind::Loss { per_mille, duration }));
        let (per_mille, duration) = (setup.draw.between(50, 500) as u16, setup.span(100, 400));
        actions.push(at(begin + setup.span(0, 100), ActionKind::Duplicate { per_mille, duration }));
        let (per_mille, duration) = (setup.draw.between(100, 800) as u16, setup.span(100, 400));
        actions.push(at(begin + setup.span(0, 100), ActionKind::Reorder { per_mille, duration }));
        begin += setup.span(250, 500);
    }
    for begin in [setup.span(20, 300), setup.span(500, 900)] {
        let (target, per_mille, duration) = (setup.anyone(), setup.draw.between(50, 400) as u16, setup.span(200, 600));
        actions.push(at(begin, ActionKind::Garble { target, per_mille, duration }));
    }
    actions
}
