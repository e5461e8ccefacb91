//! Phase 3: crashes in the short intervals between acknowledgement, commit and view change, and restarts with a damaged
//! log.

use sim::plan::Target;
use sim::protocol::observation::{Fault, Status};
use sim::{Action, ActionKind, ClientId, Mark, MessageKind, ReplicaId, ReplicaSet, Trigger, When};

use crate::entry::{Entry, crash_config, five_config, with_checkpoints};
use crate::palette::Palette;
use crate::phases::phase_2_corruption::first_damage;
use crate::script::{Setup, after, after_first_at, at, ms};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "crash_during_commit",
        description: "Replicas crash right after they acknowledged, committed or executed an entry, and must restart with everything that they acknowledged.",
        faults: "crashes between and in the middle of the events that acknowledge, commit and execute; power loss",
        invariants: &["vsr_recovery_safety", "log_consistency", "durability"],
        config: || with_checkpoints(crash_config(), 8),
        palette: Palette::faults(&[
            Fault::Crash,
            Fault::CrashMidway,
            Fault::PowerLoss,
            Fault::Loss,
            Fault::Delay,
            Fault::Reordering,
            Fault::DiskSlow,
            Fault::DiskError,
            Fault::Pause,
            Fault::Burst,
            Fault::ClientCrash,
        ]),
        baseline: commit,
        marks: &[
            Mark::Committed(40),
            Mark::Injected(Fault::CrashMidway, 1),
            Mark::CrashedWithUncommitted,
            Mark::RecoveredWith(1),
        ],
    },
    Entry {
        name: "crash_during_view_change",
        description: "Replicas, including old and new primaries, crash between the messages of a view change.",
        faults: "crashes timed by ViewChangeStarted, DoViewChange and StartView; deposed primaries; a damaged superblock",
        invariants: &["vsr_view_change_safety", "vsr_recovery_safety", "view_monotonic"],
        config: five_config,
        palette: Palette::faults(&[
            Fault::Crash,
            Fault::CrashMidway,
            Fault::PowerLoss,
            Fault::Partition,
            Fault::Cut,
            Fault::Clog,
            Fault::Loss,
            Fault::Delay,
            Fault::Pause,
            Fault::DiskSlow,
            Fault::Burst,
        ]),
        baseline: view_change,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::CrashedWhile(Status::ViewChange)],
    },
    Entry {
        name: "recovery_corrupt_log",
        description: "A replica crashes with damaged records on its disk, detects them at the restart, and gets the entries from its peers.",
        faults: "flipped bits, lost and misdirected writes just before a crash",
        invariants: &["vsr_recovery_safety", "hash_chain", "durability"],
        config: || with_checkpoints(five_config(), 16),
        palette: Palette::faults(&[
            Fault::BitFlip,
            Fault::LostWrite,
            Fault::MisdirectedWrite,
            Fault::Crash,
            Fault::CrashMidway,
            Fault::PowerLoss,
            Fault::Partition,
            Fault::Loss,
            Fault::DiskError,
            Fault::Burst,
        ]),
        baseline: corrupt,
        marks: &[Mark::Committed(40), Mark::RecoveredWith(1), Mark::FoundDamage],
    },
];

fn commit(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut count = 0;
    for _ in 0..setup.draw.between(3, 5) {
        count += setup.draw.between(3, 20);
        let watch = setup.draw.pick(&[
            Trigger::Acknowledged,
            Trigger::Committed,
            Trigger::Executed,
            Trigger::Appended,
            Trigger::Delivered(MessageKind::PrepareOk),
            Trigger::Sent(MessageKind::PrepareOk),
        ]);
        let delay_max = setup.draw.pick(&[0, ms(1) / 5, ms(2)]);
        let delay = setup.draw.between(0, delay_max);
        let target = if setup.draw.chance(75) { Target::Subject } else { Target::Primary };
        let down = setup.span(20, 350);
        actions.push(after(watch, count, delay, ActionKind::Crash { target, down }));
    }
    // At least one crash is in the middle of an event: some of its messages and writes happen, the others do not.
    for _ in 0..setup.draw.between(1, 3) {
        count += setup.draw.between(2, 10);
        let watch = setup.draw.pick(&[Trigger::Appended, Trigger::Committed, Trigger::Executed, Trigger::Acknowledged]);
        let (effects, down) = (setup.draw.below(6) as u8, setup.span(20, 250));
        actions.push(after(watch, count, 0, ActionKind::CrashMidway { target: Target::Subject, effects, down }));
    }
    if setup.draw.chance(25) {
        let down = setup.span(20, 200);
        actions.push(after(Trigger::Committed, setup.draw.between(10, 90), 0, ActionKind::PowerLoss { down }));
    }
    actions
}

fn view_change(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(3);
    let moments = [
        Trigger::ViewChangeStarted,
        Trigger::Sent(MessageKind::DoViewChange),
        Trigger::Delivered(MessageKind::DoViewChange),
        Trigger::Sent(MessageKind::StartView),
        Trigger::Delivered(MessageKind::StartView),
        Trigger::ViewStarted,
    ];
    // The first two triggers precede the new view, the others follow it. One of the first two is always used.
    for (moments, crashes, count_max) in [(&moments[..2], 1, 3), (&moments[..], setup.draw.between(1, 3), 6)] {
        for _ in 0..crashes {
            let watch = setup.draw.pick(moments);
            let delay = if crashes == 1 || setup.draw.chance(60) { 0 } else { setup.draw.between(0, ms(1)) };
            let count = setup.draw.between(1, count_max);
            let down = setup.span(20, 300);
            actions.push(after(watch, count, delay, ActionKind::Crash { target: Target::Subject, down }));
        }
    }
    if setup.draw.chance(20) {
        actions.extend(two_halves_of_a_superblock(setup));
    }
    actions
}

/// A replica crashes while it writes the superblock of its new view, so that one copy may be old. It takes part in the view
/// again before its slow disk has repaired that copy. Then it loses the other one.
fn two_halves_of_a_superblock(setup: &mut Setup<'_>) -> Vec<Action> {
    let replica = ReplicaId(2 + setup.draw.below(3) as u8);
    let target = Target::Replica(replica);
    let (delay, down) = (setup.draw.between(0, ms(1) / 2), setup.span(10, 40));
    let (zone, bit) = (2 + setup.draw.below(2) as u8, setup.draw.below(1 << 8) as u16);
    let again = |delay, what| {
        let watch = Trigger::Delivered(MessageKind::StartView);
        Action { when: When::After { watch, replica: Some(replica), count: 2, delay }, what }
    };
    let later = setup.draw.between(0, ms(3));
    vec![
        after_first_at(replica, Trigger::ViewStarted, delay, ActionKind::Crash { target, down }),
        after_first_at(
            replica,
            Trigger::ViewStarted,
            down,
            ActionKind::DiskSlow { target, extra: ms(40), duration: ms(600) },
        ),
        again(later, ActionKind::BitFlip { target, zone, record: 0, bit }),
        again(later, ActionKind::Crash { target, down }),
    ]
}

fn corrupt(setup: &mut Setup<'_>) -> Vec<Action> {
    if setup.draw.chance(20) {
        return outdated_start(setup);
    }
    let mut actions = Vec::new();
    let target = setup.anyone();
    // The damage budget allows one zone per replica, and two of five replicas. By convention, the first zone is the
    // log.
    let zone = 0;
    let mut time = setup.span(150, 350);
    actions.extend(first_damage(setup, target, zone));
    for _ in 0..setup.draw.between(2, 3) {
        for _ in 0..setup.draw.between(2, 4) {
            let record = setup.draw.below(6) as u16;
            let bit = setup.draw.below(1 << 12) as u16;
            let what = match setup.draw.below(5) {
                0..3 => ActionKind::BitFlip { target, zone, record, bit },
                3 => ActionKind::LostWrite { target, zone, record },
                _ => ActionKind::MisdirectedWrite { target, zone, record, away: 1 + bit % 8 },
            };
            actions.push(at(time, what));
        }
        let down = setup.span(10, 250);
        actions.push(at(time + setup.draw.between(0, ms(3)), ActionKind::Crash { target, down }));
        time += down + setup.span(150, 400);
    }
    if setup.draw.chance(30) {
        actions.extend(setup.depose_primaries(1));
    }
    actions
}

/// A replica loses its checkpoint, and with it its log. Then the StartView of its view comes a second time, with the log as
/// it was when the view began. The others that hold what was committed since are down.
fn outdated_start(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut backups = [2, 3, 4].map(ReplicaId);
    setup.draw.shuffle(&mut backups);
    let [loser, holder, behind] = backups;
    let leave = setup.span(40, 100);
    let mut actions = vec![
        at(leave, ActionKind::Partition { side: ReplicaSet(1 | 1 << behind.0), duration: setup.span(600, 800) }),
        at(leave + ms(100), ActionKind::Duplicate { per_mille: 1000, duration: ms(300) }),
    ];
    for client in (0..setup.config.workload.clients).map(ClientId) {
        actions.push(at(leave + ms(200), ActionKind::Burst { client, requests: 9 }));
    }
    let (delay, down) = (setup.span(5, 100), setup.span(10, 70));
    let mut then = |what| actions.push(after_first_at(loser, Trigger::Checkpointed, delay, what));
    for record in 0..6 {
        let bit = setup.draw.below(1 << 9) as u16;
        then(ActionKind::BitFlip { target: Target::Replica(loser), zone: 4, record, bit });
    }
    for (replica, down) in [(loser, down), (holder, ms(1200)), (ReplicaId(1), ms(1200))] {
        then(ActionKind::Crash { target: Target::Replica(replica), down });
    }
    actions
}
