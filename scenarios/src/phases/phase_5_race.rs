//! Phase 5: races between view changes, and between a view change and a commit.

use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Mark, MessageKind, ReplicaId, ReplicaSet, Trigger};

use crate::entry::{Entry, crash_config, five_config, with_checkpoints};
use crate::palette::Palette;
use crate::script::{Setup, after, at, ms};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "race_concurrent_view_changes",
        description: "Partitions change during a view change, so that parts of the cluster try to start different views at the same time. One view has to win.",
        faults: "shifting partitions, one-way cuts",
        invariants: &["vsr_view_change_safety", "vsr_agreement", "view_monotonic"],
        config: || with_checkpoints(five_config(), 8),
        palette: Palette::faults(&[
            Fault::Partition,
            Fault::Cut,
            Fault::Clog,
            Fault::Delay,
            Fault::Loss,
            Fault::Reordering,
            Fault::Duplication,
            Fault::Crash,
            Fault::Pause,
            Fault::Burst,
            Fault::Garbling,
        ]),
        baseline: concurrent,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::ConcurrentViewChanges],
    },
    Entry {
        name: "race_commit_during_dvc",
        description: "The old primary receives the acknowledgements that it needs to commit while the others are already changing the view.",
        faults: "a primary that pauses, and whose messages are lost or held, until a view change is in progress; slow disks",
        invariants: &["vsr_view_change_safety", "vsr_agreement", "durability"],
        config: || with_checkpoints(crash_config(), 8),
        palette: Palette::faults(&[
            Fault::Clog,
            Fault::Cut,
            Fault::Partition,
            Fault::Delay,
            Fault::Loss,
            Fault::Reordering,
            Fault::Duplication,
            Fault::Pause,
            Fault::Crash,
            Fault::Burst,
            Fault::Garbling,
        ]),
        baseline: commit_late,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::CommittedDuringViewChange],
    },
];

/// A set of `count` random replicas.
fn some(setup: &mut Setup<'_>, count: usize) -> ReplicaSet {
    let mut side = ReplicaSet::default();
    for replica in setup.everyone().into_iter().take(count) {
        side.insert(replica);
    }
    side
}

/// The script begins as follows; then partitions change at random.
///
/// 1. The primary is deposed, and the others enter view 1.
/// 2. The primary of view 1 is cut off when it receives the first DoViewChange, which is one too few.
/// 3. The others time out again and enter view 2.
fn concurrent(setup: &mut Setup<'_>) -> Vec<Action> {
    let begin = setup.span(60, 200);
    let (long, longer) = (setup.long_absence(), setup.long_absence() + setup.long_absence());
    let mut actions = vec![at(begin, setup.depose(Target::Primary))];
    let cut_off = ActionKind::Isolate { target: Target::Subject, duration: longer };
    actions.push(after(Trigger::Delivered(MessageKind::DoViewChange), 1, 0, cut_off));
    let mut time = begin + long + setup.span(300, 500);
    for _ in 0..setup.draw.between(1, 3) {
        let count = setup.draw.between(2, 3) as usize;
        let side = some(setup, count);
        let duration = setup.span(220, 420);
        actions.push(at(time, ActionKind::Partition { side, duration }));
        if setup.draw.chance(50) {
            // The primary is cut off from its own side as well, so that neither side has a working primary.
            let duration = duration + setup.span(0, 100);
            actions.push(at(time + setup.span(0, 30), ActionKind::Isolate { target: Target::Primary, duration }));
        }
        time += duration + setup.span(0, 120);
    }
    if setup.draw.chance(50) {
        let (count, delay) = (setup.draw.between(1, 4), setup.draw.between(0, ms(2)));
        let duration = setup.span(100, 350);
        let cut = ActionKind::Cut { target: Target::Subject, outgoing: true, duration };
        actions.push(after(Trigger::Sent(MessageKind::StartView), count, delay, cut));
    }
    actions
}

/// Twice the following:
///
/// 1. The acknowledgements for the primary are held back.
/// 2. The primary's messages are lost, and soon it pauses.
/// 3. The others start a view change. It takes long, because their disks are slow.
/// 4. The primary resumes, receives the acknowledgements, and commits.
fn commit_late(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let target = Target::Subject;
    let timeout = setup.config.cluster.view_change_timeout;
    // A primary is known by its Prepares: not every system has one from the start.
    for count in [setup.draw.between(2, 12), setup.draw.between(50, 80)] {
        let quiet = setup.span(60, 110);
        let late = quiet + 2 * timeout + setup.span(0, 80);
        let asleep = quiet + setup.span(20, 60);
        let mut then = |delay, what| actions.push(after(Trigger::Sent(MessageKind::Prepare), count, delay, what));
        then(0, ActionKind::Clog { target, outgoing: false, duration: late });
        then(quiet, ActionKind::Cut { target, outgoing: true, duration: late - quiet });
        then(asleep, ActionKind::Pause { target, duration: late - asleep });
        for target in (0..setup.config.cluster.replicas).map(|replica| Target::Replica(ReplicaId(replica))) {
            then(asleep, ActionKind::DiskSlow { target, extra: 4 * timeout, duration: late - asleep });
        }
    }
    actions
}
