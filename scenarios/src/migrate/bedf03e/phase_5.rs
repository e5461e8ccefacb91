//! Phase 5 as the release bedf03e had it.

use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Mark, MessageKind, ReplicaId, ReplicaSet, Trigger};

use super::{Row, crash_config, five_config, with_checkpoints};
use crate::palette::Palette;
use crate::script::{Setup, after, after_first_at, at, ms};

pub(super) const SCENARIOS: &[Row] = &[
    Row {
        name: "race_concurrent_view_changes",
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
    Row {
        name: "race_commit_during_dvc",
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

fn some(setup: &mut Setup<'_>, count: usize) -> ReplicaSet {
    let mut side = ReplicaSet::default();
    for replica in setup.everyone().into_iter().take(count) {
        side.insert(replica);
    }
    side
}

fn concurrent(setup: &mut Setup<'_>) -> Vec<Action> {
    let begin = setup.span(60, 200);
    let (long, longer) = (setup.long_absence(), setup.long_absence() + setup.long_absence());
    let mut actions = vec![at(begin, setup.depose(Target::Primary))];
    let delay = setup.draw.between(0, ms(1));
    let next = ReplicaId(1);
    let cut_off = ActionKind::Isolate { target: Target::Subject, duration: longer };
    actions.push(after_first_at(next, Trigger::ViewChangeStarted, delay, cut_off));
    let mut time = begin + long + setup.span(300, 500);
    for _ in 0..setup.draw.between(1, 3) {
        let count = setup.draw.between(2, 3) as usize;
        let side = some(setup, count);
        let duration = setup.span(220, 420);
        actions.push(at(time, ActionKind::Partition { side, duration }));
        if setup.draw.chance(50) {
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

fn commit_late(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let target = Target::Primary;
    let timeout = setup.config.cluster.view_change_timeout;
    let mut time = setup.span(60, 200);
    for first in [1, 4] {
        let quiet = setup.span(60, 110);
        let late = quiet + timeout * 3 / 2 + setup.span(30, 120);
        actions.push(at(time, ActionKind::Clog { target, outgoing: false, duration: late }));
        actions.push(at(time + quiet, ActionKind::Cut { target, outgoing: true, duration: late }));
        for count in [first, first + 1] {
            if count == first || setup.draw.chance(50) {
                let asleep = ActionKind::Pause { target: Target::Subject, duration: setup.span(180, 300) };
                let delay = setup.draw.between(0, ms(1) / 2);
                actions.push(after(Trigger::ViewChangeStarted, count, delay, asleep));
            }
        }
        time += quiet + late + setup.span(200, 400);
    }
    actions
}
