//! Phase 6: clocks. They drift, jump and lose the time service. Commit timestamps never go backwards, and a replica
//! whose clock is wrong does not lead.

use sim::config::spec::{Clock, Cluster, Workload};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Config, Mark, ReplicaId, ReplicaSet};

use crate::entry::{Entry, crash_config};
use crate::palette::Palette;
use crate::script::{Setup, at, ms};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "clock_drift",
        description: "The clocks of the replicas drift apart, but slowly enough that the cluster always agrees on a time.",
        faults: "drift within the tolerance, and a change of the primary",
        invariants: &["commit_timestamp_order", "clock_offset_detection", "liveness"],
        config: disciplined_config,
        palette: Palette::faults(&[
            Fault::ClockDrift,
            Fault::Delay,
            Fault::Crash,
            Fault::Partition,
            Fault::Burst,
            Fault::DuplicateRequest,
        ]),
        baseline: drift,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::Injected(Fault::ClockDrift, 3)],
    },
    Entry {
        name: "clock_offset_exceeded",
        description: "One clock exceeds the tolerance; its replica detects that and assigns no more timestamps.",
        faults: "drift and steps beyond the tolerance",
        invariants: &["clock_offset_detection", "commit_timestamp_order", "liveness"],
        config: clock_config,
        palette: Palette::faults(&[
            Fault::ClockStep,
            Fault::ClockDrift,
            Fault::ClockFreeze,
            Fault::Crash,
            Fault::Pause,
            Fault::Burst,
        ]),
        baseline: exceed,
        marks: &[Mark::Committed(40), Mark::ClockLost, Mark::ViewsStarted(1)],
    },
    Entry {
        name: "clock_ntp_failure",
        description: "The time service is unreachable or wrong, and the replicas rely on each other's clocks.",
        faults: "a time service that is unreachable or wrong, with drift in the meantime",
        invariants: &["clock_offset_detection", "commit_timestamp_order", "liveness"],
        config: outage_config,
        palette: Palette::faults(&[
            Fault::NoNtp,
            Fault::WrongNtp,
            Fault::ClockDrift,
            Fault::Partition,
            Fault::Crash,
            Fault::Burst,
        ]),
        baseline: without_service,
        marks: &[Mark::Committed(40), Mark::ClockDriftedAway, Mark::ClockSetWrong],
    },
    Entry {
        name: "clock_backward_jump",
        description: "The clock of a replica is set back during a partition; afterwards the replica must not assign an earlier timestamp than before.",
        faults: "a backward step of a wall clock during a partition",
        invariants: &["commit_timestamp_order", "clock_offset_detection", "vsr_agreement", "liveness"],
        config: jump_config,
        palette: Palette::faults(&[Fault::ClockStep, Fault::Partition, Fault::Crash, Fault::Burst]),
        baseline: jump_back,
        marks: &[Mark::Committed(40), Mark::SetBackWhileCut, Mark::TimestampedAfterSetBack],
    },
];

/// Replicas that compare their clocks, without a time service. The clients are slow, because it takes a while to detect
/// a wrong clock and to replace the primary.
fn clock_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { clock_ping: ms(35), ..config.cluster },
        workload: Workload { requests: 48, think_max: ms(170), ..config.workload },
        heal_at: ms(2_200),
        ..config
    }
}

/// Replicas that compare their clocks, and a time service that sets them from time to time. They also replace a primary
/// without a quorum or without progress.
fn disciplined_config() -> Config {
    let config = clock_config();
    let (abdicate_timeout, commit_stall_timeout) = (ms(150), ms(200));
    let cluster = Cluster { abdicate_timeout, commit_stall_timeout, ..config.cluster };
    Config { cluster, clock: Clock { ntp_interval: ms(250), ..config.clock }, ..config }
}

/// Each clock drifts at its own rate, and primaries are deposed. The replicas allow for a drift of 1 %: in half of the runs all
/// clocks remain just below that, in the others they drift at up to 120 % of it. Between two corrections a clock gains or
/// loses at most 3 ms.
fn drift(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(2);
    let max = if setup.draw.chance(50) { 9_900 } else { 12_000 };
    for replica in (0..setup.replicas()).map(ReplicaId) {
        let ppm = setup.draw.between(8_000, max) as i32;
        let ppm = if setup.draw.chance(50) { -ppm } else { ppm };
        let (begin, duration) = (setup.span(0, 100), setup.span(1_000, 1_900));
        actions.push(at(begin, ActionKind::ClockDrift { target: Target::Replica(replica), ppm, duration }));
    }
    actions
}

/// A number of microseconds forward or back, far beyond the tolerance.
fn far(setup: &mut Setup<'_>) -> i32 {
    let micros = setup.draw.between(60, 2_000) as i32 * 1_000;
    if setup.draw.chance(50) { -micros } else { micros }
}

/// The clock of the first primary jumps, or drifts out of the tolerance. In some runs the clock of another replica is
/// set wrong after that.
fn exceed(setup: &mut Setup<'_>) -> Vec<Action> {
    let first = setup.span(50, 200);
    let drifts = setup.draw.chance(50);
    let what = if drifts {
        let ppm = setup.draw.between(100_000, 250_000) as i32;
        let ppm = if setup.draw.chance(70) { ppm } else { -ppm / 2 };
        ActionKind::ClockDrift { target: Target::Replica(ReplicaId(0)), ppm, duration: ms(2_000) }
    } else {
        ActionKind::ClockStep { target: Target::Replica(ReplicaId(0)), micros: far(setup) }
    };
    let mut actions = vec![at(first, what)];
    if drifts && setup.draw.chance(25) {
        // It pauses while its clock leaves the tolerance, and continues with outdated samples.
        let (time, duration) = (first + setup.span(30, 150), setup.span(700, 950));
        actions.push(at(time, ActionKind::Pause { target: Target::Replica(ReplicaId(0)), duration }));
    } else if setup.draw.chance(40) {
        // Its clock is corrected, and that of another replica is set wrong.
        let (time, micros) = (setup.span(900, 1_300), far(setup));
        if let ActionKind::ClockStep { target, micros: before } = what {
            actions.push(at(time - ms(100), ActionKind::ClockStep { target, micros: -before }));
            actions.push(at(time + ms(200), ActionKind::ClockStep { target: Target::Replica(ReplicaId(1)), micros }));
        }
    }
    actions
}

/// Time for an outage of the time service during which a clock leaves the tolerance.
fn outage_config() -> Config {
    let config = disciplined_config();
    Config { workload: Workload { requests: 96, ..config.workload }, heal_at: ms(4_200), ..config }
}

/// No replica reaches the time service, until the clock of the first primary has drifted away from those of the others,
/// although each drifts by less than 1 %. Then the service is reachable again and gives a primary a wrong time.
fn without_service(setup: &mut Setup<'_>) -> Vec<Action> {
    let (begin, duration) = (setup.span(10, 100), setup.span(1_800, 2_200));
    let mut actions = Vec::new();
    let fast = setup.draw.chance(50);
    for replica in (0..setup.replicas()).map(ReplicaId) {
        let ppm = setup.draw.between(8_500, 9_900) as i32;
        let ppm = if (replica == ReplicaId(0)) == fast { ppm } else { -ppm };
        let target = Target::Replica(replica);
        actions.push(at(begin, ActionKind::ClockDrift { target, ppm, duration }));
    }
    actions.push(at(begin + ms(1), ActionKind::NoNtp { side: ReplicaSet(0), duration }));
    let (time, micros) = (begin + duration + setup.span(150, 350), far(setup));
    let duration = setup.span(700, 1_100);
    actions.push(at(time, ActionKind::WrongNtp { target: Target::Primary, micros, duration }));
    actions
}

/// The clients are busy for longer, so that there are requests to order for the primary after the jump.
fn jump_config() -> Config {
    let config = disciplined_config();
    Config { workload: Workload { requests: 72, ..config.workload }, ..config }
}

/// A replica is cut off, and its clock is set back meanwhile: either the primary, which returns before the others time
/// out, or the primary of the next view.
fn jump_back(setup: &mut Setup<'_>) -> Vec<Action> {
    let leads = setup.draw.chance(85);
    // Replica 0 leads the first view.
    let target = Target::Replica(ReplicaId(u8::from(!leads)));
    let begin = setup.span(100, 250);
    let duration = if leads { setup.span(90, 190) } else { setup.long_absence() };
    let micros = -(setup.draw.between(60, 1_500) as i32) * 1_000;
    let step = begin + setup.draw.between(ms(40), duration * 3 / 4);
    let mut actions =
        vec![at(begin, ActionKind::Isolate { target, duration }), at(step, ActionKind::ClockStep { target, micros })];
    if !leads {
        let (time, what) = (begin + duration + setup.span(0, 150), setup.depose(Target::Replica(ReplicaId(0))));
        actions.push(at(time, what));
    }
    // The same happens to the primary of that time, for too short a time to be replaced.
    let again = setup.span(600, 700);
    actions.push(at(again, ActionKind::Isolate { target: Target::Primary, duration: ms(90) }));
    actions.push(at(again + ms(60), ActionKind::ClockStep { target: Target::Primary, micros: micros / 2 }));
    // If another replica leads since then, it is deposed as well.
    for time in [setup.span(850, 950), setup.span(1_200, 1_300), setup.span(1_550, 1_650)] {
        let what = setup.depose(Target::Primary);
        actions.push(at(time, what));
    }
    actions
}
