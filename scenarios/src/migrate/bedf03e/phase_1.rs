//! Phase 1 as the release bedf03e had it.

use sim::config::spec::Cluster;
use sim::plan::Target;
use sim::protocol::lie::LieRule;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ClientId, Config, Field, How, Lie, Mark, MessageKind, ReplicaId, Trigger, When};

use super::{Row, byzantine_config};
use crate::palette::Palette;
use crate::script::{Setup, at, ms};

use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, Repair, RequestRepair, StartView, StartViewChange};

pub(super) const SCENARIOS: &[Row] = &[
    Row {
        name: "byzantine_view_change_merge",
        config: byzantine_config,
        palette: palette(MERGE),
        baseline: merge,
        marks: &[Mark::Committed(40), Mark::LieDelivered(StartView)],
    },
    Row {
        name: "byzantine_commit_desync",
        config: byzantine_config,
        palette: palette(DESYNC),
        baseline: |setup| led_by_the_liar(setup, DESYNC, true),
        marks: &[Mark::Committed(40), Mark::LieDelivered(StartView), Mark::Rejected(StartView)],
    },
    Row {
        name: "byzantine_inflated_commit",
        config: byzantine_config,
        palette: palette(INFLATED),
        baseline: |setup| voted_by_the_liar(setup, INFLATED),
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::LieDelivered(DoViewChange)],
    },
    Row {
        name: "byzantine_invalid_metadata",
        config: byzantine_config,
        palette: palette(METADATA),
        baseline: |setup| led_by_the_liar(setup, METADATA, false),
        marks: &[Mark::Committed(40), Mark::LieDelivered(Prepare), Mark::Rejected(Prepare)],
    },
    Row {
        name: "byzantine_malicious_view_change",
        config: byzantine_config,
        palette: palette(MALICIOUS),
        baseline: malicious,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::LieDelivered(DoViewChange)],
    },
    Row {
        name: "byzantine_leader_race",
        config: byzantine_config,
        palette: palette(RACE),
        baseline: leader_race,
        marks: &[Mark::Committed(40), Mark::LieDelivered(StartViewChange)],
    },
    Row {
        name: "byzantine_dvc_tail_length_mismatch",
        config: byzantine_config,
        palette: palette(TAIL_LENGTH),
        baseline: |setup| voted_by_the_liar(setup, TAIL_LENGTH),
        marks: &[Mark::Committed(40), Mark::LieDelivered(DoViewChange), Mark::Rejected(DoViewChange)],
    },
    Row {
        name: "byzantine_dvc_identical_claims",
        config: byzantine_config,
        palette: palette(IDENTICAL),
        baseline: identical,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), Mark::LieDelivered(DoViewChange)],
    },
    Row {
        name: "byzantine_oversized_start_view",
        config: byzantine_config,
        palette: palette(OVERSIZED),
        baseline: |setup| led_by_the_liar(setup, OVERSIZED, true),
        marks: &[Mark::Committed(40), Mark::LieDelivered(StartView), Mark::Rejected(StartView)],
    },
    Row {
        name: "byzantine_invalid_repair_range",
        config: repair_config,
        palette: palette(REPAIR),
        baseline: behind,
        marks: &[Mark::Committed(40), Mark::LieDelivered(RequestRepair)],
    },
    Row {
        name: "byzantine_invalid_kernel_command",
        config: byzantine_config,
        palette: palette(COMMAND),
        baseline: |setup| led_by_the_liar(setup, COMMAND, false),
        marks: &[Mark::Committed(40), Mark::LieDelivered(Prepare)],
    },
];

const fn palette(lies: &'static [LieRule]) -> Palette {
    let faults = &[
        Fault::Lie,
        Fault::Partition,
        Fault::Cut,
        Fault::Clog,
        Fault::Loss,
        Fault::Delay,
        Fault::Duplication,
        Fault::Reordering,
        Fault::Crash,
        Fault::Pause,
        Fault::Burst,
        Fault::Lie,
    ];
    Palette::with_lies(faults, lies)
}

const MERGE: &[LieRule] = &[
    (StartView, Field::Tail, How::Forge),
    (StartView, Field::Tail, How::Truncate),
    (StartView, Field::EntryHash, How::Forge),
    (StartView, Field::Reasons, How::Truncate),
    (StartView, Field::Reasons, How::Zero),
    (DoViewChange, Field::Tail, How::Forge),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::LastNormalView, How::Increase),
];

const DESYNC: &[LieRule] = &[
    (StartView, Field::Commit, How::Increase),
    (StartView, Field::Commit, How::Huge),
    (StartView, Field::Tail, How::Truncate),
    (StartView, Field::Tail, How::Zero),
    (StartView, Field::Op, How::Increase),
    (StartView, Field::Op, How::Decrease),
];

const INFLATED: &[LieRule] = &[
    (DoViewChange, Field::Commit, How::Increase),
    (DoViewChange, Field::Commit, How::Huge),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::Op, How::Decrease),
    (Commit, Field::Commit, How::Increase),
    (Commit, Field::Commit, How::Huge),
];

const METADATA: &[LieRule] = &[
    (Prepare, Field::View, How::Increase),
    (Prepare, Field::View, How::Decrease),
    (Prepare, Field::EntryView, How::Increase),
    (Prepare, Field::EntryView, How::Decrease),
    (Prepare, Field::EntryView, How::Huge),
    (Prepare, Field::Op, How::Increase),
    (Prepare, Field::Op, How::Decrease),
    (Prepare, Field::Commit, How::Increase),
    (Prepare, Field::Commit, How::Huge),
    (Prepare, Field::EntryHash, How::Corrupt),
];

const MALICIOUS: &[LieRule] = &[
    (DoViewChange, Field::LastNormalView, How::Increase),
    (DoViewChange, Field::LastNormalView, How::Huge),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::Tail, How::Zero),
    (DoViewChange, Field::Op, How::Decrease),
    (DoViewChange, Field::Commit, How::Decrease),
    (DoViewChange, Field::Commit, How::Zero),
];

const RACE: &[LieRule] = &[
    (StartView, Field::Message, How::Replay),
    (StartView, Field::Sender, How::Forge),
    (StartView, Field::View, How::Increase),
    (StartView, Field::View, How::Decrease),
    (StartViewChange, Field::View, How::Increase),
    (StartViewChange, Field::Message, How::Replay),
    (StartViewChange, Field::Message, How::Flood),
    (Commit, Field::View, How::Increase),
    (Commit, Field::Sender, How::Forge),
    (DoViewChange, Field::Message, How::Replay),
];

const TAIL_LENGTH: &[LieRule] = &[
    (DoViewChange, Field::TailLength, How::Increase),
    (DoViewChange, Field::TailLength, How::Decrease),
    (DoViewChange, Field::TailLength, How::Huge),
    (DoViewChange, Field::TailLength, How::Zero),
    (DoViewChange, Field::Op, How::Increase),
    (DoViewChange, Field::Op, How::Decrease),
];

const IDENTICAL: &[LieRule] = &[
    (DoViewChange, Field::Tail, How::Forge),
    (DoViewChange, Field::Tail, How::Extend),
    (DoViewChange, Field::EntryHash, How::Forge),
    (DoViewChange, Field::Message, How::Replay),
];

const OVERSIZED: &[LieRule] = &[
    (StartView, Field::Tail, How::Huge),
    (StartView, Field::TailLength, How::Huge),
    (StartView, Field::Op, How::Huge),
    (DoViewChange, Field::Tail, How::Extend),
    (DoViewChange, Field::TailLength, How::Huge),
];

const REPAIR: &[LieRule] = &[
    (RequestRepair, Field::RangeStart, How::Increase),
    (RequestRepair, Field::RangeStart, How::Huge),
    (RequestRepair, Field::RangeStart, How::Zero),
    (RequestRepair, Field::RangeEnd, How::Decrease),
    (RequestRepair, Field::RangeEnd, How::Huge),
    (RequestRepair, Field::RangeEnd, How::Zero),
    (RequestRepair, Field::Message, How::Flood),
    (Repair, Field::Tail, How::Forge),
    (Repair, Field::Tail, How::Truncate),
    (Repair, Field::Tail, How::Zero),
    (Repair, Field::EntryHash, How::Corrupt),
];

const COMMAND: &[LieRule] = &[
    (Prepare, Field::Command, How::Corrupt),
    (Prepare, Field::Command, How::Zero),
    (Prepare, Field::Command, How::Forge),
    (Prepare, Field::Command, How::Huge),
];

pub(super) const ALL_LIES: &[LieRule] = &[
    (StartView, Field::Tail, How::Forge),
    (StartView, Field::Tail, How::Truncate),
    (StartView, Field::Commit, How::Increase),
    (StartView, Field::Message, How::Replay),
    (StartView, Field::Sender, How::Forge),
    (StartView, Field::Tail, How::Huge),
    (DoViewChange, Field::Commit, How::Increase),
    (DoViewChange, Field::LastNormalView, How::Increase),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::Tail, How::Forge),
    (DoViewChange, Field::TailLength, How::Increase),
    (DoViewChange, Field::Message, How::Silence),
    (StartViewChange, Field::View, How::Increase),
    (StartViewChange, Field::Message, How::Silence),
    (Prepare, Field::View, How::Increase),
    (Prepare, Field::EntryView, How::Increase),
    (Prepare, Field::Command, How::Corrupt),
    (Prepare, Field::Message, How::Silence),
    (PrepareOk, Field::Op, How::Increase),
    (PrepareOk, Field::Message, How::Silence),
    (PrepareOk, Field::Message, How::Flood),
    (Commit, Field::Commit, How::Increase),
    (RequestRepair, Field::RangeEnd, How::Huge),
    (Repair, Field::Tail, How::Forge),
];

fn lies_about(setup: &mut Setup<'_>, kind: MessageKind, lies: &[LieRule]) -> Action {
    let fitting: Vec<LieRule> = lies.iter().copied().filter(|rule| rule.0 == kind).collect();
    setup.lie(&fitting)
}

fn voted_by_the_liar(setup: &mut Setup<'_>, lies: &[LieRule]) -> Vec<Action> {
    let mut actions = vec![lies_about(setup, DoViewChange, lies)];
    if setup.draw.chance(40) {
        actions.push(setup.lie(lies));
    }
    actions.extend(setup.depose_primaries(3));
    actions
}

fn led_by_the_liar(setup: &mut Setup<'_>, lies: &[LieRule], again: bool) -> Vec<Action> {
    let mut actions = vec![lies_about(setup, lies[0].0, lies)];
    if setup.draw.chance(40) {
        actions.push(setup.lie(lies));
    }
    actions.extend(until_the_liar_leads(setup, again));
    actions
}

fn merge(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    if setup.draw.chance(40) {
        actions.push(at(0, lasting(MERGE[0], setup.amount())));
    }
    actions.push(at(0, lasting(setup.draw.pick(&MERGE[1..5]), 1)));
    if setup.draw.chance(40) {
        actions.push(setup.lie(&MERGE[5..]));
    }
    actions.extend(until_the_liar_leads(setup, true));
    actions
}

fn lasting((kind, field, how): LieRule, amount: u8) -> ActionKind {
    ActionKind::Lie(Lie { kind, field, how, amount, to: None, count: 255 })
}

fn malicious(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let shorter = [(DoViewChange, Field::Tail, How::Truncate), (DoViewChange, Field::Tail, How::Zero)];
    let newer = [(DoViewChange, Field::LastNormalView, How::Increase)];
    if setup.draw.chance(70) {
        for lies in [&shorter[..], &newer[..]] {
            let rule = setup.draw.pick(lies);
            actions.push(at(0, lasting(rule, setup.amount())));
        }
    } else {
        actions.push(setup.lie(MALICIOUS));
    }
    actions.extend(setup.depose_primaries(3));
    actions
}

fn identical(setup: &mut Setup<'_>) -> Vec<Action> {
    if setup.liar == Some(ReplicaId(0)) || setup.draw.chance(20) {
        let mut actions = setup.depose_primaries(3);
        if setup.draw.chance(50) {
            actions.push(at(0, lasting(IDENTICAL[3], setup.amount())));
        }
        actions.push(at(0, lasting(IDENTICAL[2], 1)));
        return actions;
    }
    let rule = setup.draw.pick(&IDENTICAL[..2]);
    let amount = setup.draw.between(1, 2) as u8;
    let mut actions = vec![at(0, lasting(rule, amount))];
    actions.extend(skip_the_liars_turn(setup));
    actions
}

fn leader_race(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = vec![setup.lie(RACE), setup.lie(RACE)];
    actions.push(lies_about(setup, StartViewChange, RACE));
    if setup.draw.chance(50) {
        actions.extend(until_the_liar_leads(setup, true));
    } else {
        actions.extend(setup.depose_primaries(3));
    }
    for begin in [setup.span(150, 400), setup.span(900, 1_300)] {
        let (per_mille, duration) = (setup.draw.between(400, 1_000) as u16, setup.span(400, 700));
        actions.push(at(begin, ActionKind::Duplicate { per_mille, duration }));
    }
    actions
}

fn repair_config() -> Config {
    let config = byzantine_config();
    let cluster = Cluster { repair_credits: 1, repair_explore: 1, repair_expiry: ms(15), ..config.cluster };
    Config { cluster, ..config }
}

fn behind(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = vec![lies_about(setup, RequestRepair, REPAIR), setup.lie(REPAIR)];
    let Some(liar) = setup.liar else { return actions };
    let target = Target::Replica(liar);
    let mut time = setup.span(40, 120);
    if liar.0 == 0 {
        let duration = setup.long_absence();
        actions.push(at(time, ActionKind::Isolate { target, duration }));
        time += duration + setup.span(60, 120);
    }
    for _ in 0..4 {
        let duration = setup.span(40, 160);
        let what = match setup.draw.below(3) {
            0 => ActionKind::Cut { target, outgoing: false, duration },
            1 => ActionKind::Isolate { target, duration },
            _ => ActionKind::Crash { target, down: duration },
        };
        actions.push(at(time, what));
        time += duration + setup.span(60, 250);
    }
    let (per_mille, duration) = (setup.draw.between(50, 250) as u16, setup.span(300, 900));
    let begin = setup.span(50, 600);
    actions.push(at(begin, ActionKind::Loss { per_mille, duration }));
    actions.push(at(begin, ActionKind::Reorder { per_mille: 800, duration }));
    actions.extend((0..3).map(|client| at(begin, ActionKind::Burst { client: ClientId(client), requests: 8 })));
    actions
}

fn until_the_liar_leads(setup: &mut Setup<'_>, again: bool) -> Vec<Action> {
    let mut actions = setup.once_until_the_liar_leads(again);
    if setup.liar.is_some() {
        actions.extend(setup.depose_again(&[45, 65]));
    }
    actions
}

fn skip_the_liars_turn(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = until_the_liar_leads(setup, true);
    let Some(liar) = setup.liar else { return actions };
    let before = ReplicaId((liar.0 + setup.replicas() - 1) % setup.replicas());
    let away = 4 * setup.config.cluster.view_change_timeout + setup.span(20, 60);
    for action in &mut actions {
        if let ActionKind::Isolate { target: Target::Replica(replica), duration } = &mut action.what
            && *replica == before
        {
            *duration = away;
        }
    }
    let counts = if liar.0 == 0 { setup.replicas() - 1..=setup.replicas() } else { liar.0..=liar.0 };
    for count in counts {
        let duration = 2 * setup.config.cluster.view_change_timeout + setup.span(40, 80);
        actions.push(Action {
            when: When::After { watch: Trigger::ViewChangeStarted, replica: Some(liar), count, delay: 0 },
            what: ActionKind::Cut { target: Target::Replica(liar), outgoing: false, duration },
        });
    }
    actions
}
