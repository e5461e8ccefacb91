//! Phase 1: Byzantine attacks. One of five replicas lies, and the quorums are large enough for it (r = v = 4).
//!
//! Each script arms its lies at the start of the run, and then makes sure that the liar sends the messages: for lies in
//! DoViewChanges it causes view changes, and for lies in a primary's messages it deposes the other primaries until the
//! liar leads.

use sim::config::spec::Cluster;
use sim::plan::Target;
use sim::protocol::lie::LieRule;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, ClientId, Config, Field, How, Lie, Mark, MessageKind, RejectReason, ReplicaId, Trigger, When,
};

use crate::entry::{Entry, byzantine_config, collusion_config, equivocation_config};
use crate::palette::Palette;
use crate::script::{Setup, at, ms};

use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, Repair, RequestRepair, StartView, StartViewChange};
use RejectReason::{BadCommand, BadLength, BadMetadata, BadRange, CommitPastLog, Oversized, WrongSender};

/// The scenarios of this phase.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "byzantine_view_change_merge",
        description: "After entries are committed, the Byzantine replica takes part in a view change and puts other entries into the log from which the new view starts.",
        faults: "forged and shortened logs in StartView and DoViewChange; deposed primaries",
        invariants: &["vsr_agreement", "durability"],
        config: byzantine_config,
        palette: palette(MERGE),
        baseline: merge,
        marks: &[Mark::Committed(40), delivered(MERGE, 0)],
    },
    Entry {
        name: "byzantine_commit_desync",
        description: "The Byzantine replica starts a view with a commit number past the end of the log that it sends.",
        faults: "StartView whose commit number and log disagree; deposed primaries",
        invariants: &["vsr_prefix_property"],
        config: byzantine_config,
        palette: palette(DESYNC),
        baseline: |setup| lie_as_primary(setup, DESYNC, true),
        marks: &[Mark::Committed(40), refused(DESYNC, CommitPastLog)],
    },
    Entry {
        name: "byzantine_inflated_commit",
        description: "The Byzantine replica votes for a new view with a commit number that is too high.",
        faults: "DoViewChange with too high a commit number; deposed primaries",
        invariants: &["vsr_prefix_property"],
        config: byzantine_config,
        palette: palette(INFLATED),
        baseline: |setup| lie_in_do_view_changes(setup, INFLATED),
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), refused(INFLATED, CommitPastLog)],
    },
    Entry {
        name: "byzantine_invalid_metadata",
        description: "The Byzantine replica is the primary and sends entries with an impossible view, op or commit number.",
        faults: "Prepare with false numbers; deposed primaries",
        invariants: &["log_consistency", "hash_chain"],
        config: byzantine_config,
        palette: palette(METADATA),
        baseline: |setup| lie_as_primary(setup, METADATA, false),
        marks: &[Mark::Committed(40), refused(METADATA, BadMetadata)],
    },
    Entry {
        name: "byzantine_malicious_view_change",
        description: "Two Byzantine replicas among seven replicas vote with the same false log, which they declare to be the newest one, so that the new view loses entries.",
        faults: "DoViewChanges that agree on a false log and too high a last normal view; deposed primaries",
        invariants: &["vsr_view_change_safety", "durability"],
        config: collusion_config,
        palette: palette(MALICIOUS),
        baseline: malicious,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), delivered(MALICIOUS, 0), AGREED],
    },
    Entry {
        name: "byzantine_leader_race",
        description: "The Byzantine replica starts views that it does not lead, or no longer leads, and as the primary it sends different entries to different replicas.",
        faults: "StartView and StartViewChange replayed, with foreign senders, wrong signatures and other views; two entries for one position; \
                 messages that come twice; deposed primaries",
        invariants: &["vsr_agreement", "view_monotonic"],
        config: equivocation_config,
        palette: Palette::with_lies(FAULTS, RACE),
        baseline: leader_race,
        marks: &[Mark::Committed(40), Mark::TwoPrimaries, refused(RACE, WrongSender), delivered(RACE, 1)],
    },
    Entry {
        name: "byzantine_dvc_tail_length_mismatch",
        description: "The Byzantine replica votes with a log whose length differs from the length stated in the same message.",
        faults: "DoViewChange whose stated length does not fit; deposed primaries",
        invariants: &["log_consistency"],
        config: byzantine_config,
        palette: palette(TAIL_LENGTH),
        baseline: |setup| lie_in_do_view_changes(setup, TAIL_LENGTH),
        marks: &[Mark::Committed(40), refused(TAIL_LENGTH, BadLength)],
    },
    Entry {
        name: "byzantine_dvc_identical_claims",
        description: "The Byzantine replica votes with the same numbers as a correct replica, but with a different log.",
        faults: "DoViewChange with a forged log; deposed primaries",
        invariants: &["vsr_view_change_safety", "vsr_agreement"],
        config: byzantine_config,
        palette: palette(IDENTICAL),
        baseline: identical,
        marks: &[Mark::Committed(40), Mark::ViewsStarted(1), delivered(IDENTICAL, 2)],
    },
    Entry {
        name: "byzantine_oversized_start_view",
        description: "The Byzantine replica sends oversized view change messages, to exhaust the memory of the other replicas.",
        faults: "StartView and DoViewChange with huge logs or lengths; deposed primaries",
        invariants: &["resource_limits", "no_panic"],
        config: byzantine_config,
        palette: palette(OVERSIZED),
        baseline: oversized,
        marks: &[Mark::Committed(40), refused(OVERSIZED, Oversized), delivered(OVERSIZED, 1)],
    },
    Entry {
        name: "byzantine_invalid_repair_range",
        description: "The Byzantine replica asks for missing entries with ranges that are empty, unlimited or reversed.",
        faults: "RequestRepair with invalid ranges, false Repairs; loss, and a Byzantine replica that repeatedly falls behind",
        invariants: &["no_panic", "resource_limits"],
        config: repair_config,
        palette: palette(REPAIR),
        baseline: behind,
        marks: &[Mark::Committed(40), refused(REPAIR, BadRange)],
    },
    Entry {
        name: "byzantine_invalid_kernel_command",
        description: "The Byzantine replica is the primary and sends malformed or invalid commands.",
        faults: "Prepare with damaged commands; deposed primaries",
        invariants: &["kernel_command_validation", "log_consistency", "no_panic"],
        config: byzantine_config,
        palette: palette(COMMAND),
        baseline: |setup| lie_as_primary(setup, COMMAND, false),
        marks: &[Mark::Committed(40), refused(COMMAND, BadCommand)],
    },
];

/// A correct replica refuses the first lie of the list for this reason.
const fn refused(lies: &[LieRule], why: RejectReason) -> Mark {
    let (kind, field, how) = lies[0];
    Mark::LieRefused(kind, field, how, why)
}

/// A correct replica gets a false log from a liar who says the same as the other.
const AGREED: Mark = Mark::LieDeliveredIn(DoViewChange, Field::Tail, How::Agree);

/// A correct replica gets the lie with this index.
const fn delivered(lies: &[LieRule], index: usize) -> Mark {
    let (kind, field, how) = lies[index];
    Mark::LieDeliveredIn(kind, field, how)
}

/// The faults that may be added to an attack. Twins are the first, since only larger quorums survive a
/// liar that equivocates, and the rarest, since they leave little of the scenario's own attack.
const FAULTS: &[Fault] = &[
    Fault::Twins,
    Fault::Lie,
    Fault::Lie,
    Fault::Partition,
    Fault::Partition,
    Fault::Cut,
    Fault::Cut,
    Fault::Clog,
    Fault::Clog,
    Fault::Loss,
    Fault::Loss,
    Fault::Delay,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Crash,
    Fault::Crash,
    Fault::Pause,
    Fault::Pause,
    Fault::Burst,
];

/// All of them except twins, and these lies.
const fn palette(lies: &'static [LieRule]) -> Palette {
    Palette::with_lies(FAULTS.split_at(1).1, lies)
}

const MERGE: &[LieRule] = &[
    (StartView, Field::EntryHash, How::Forge),
    (StartView, Field::Tail, How::Forge),
    (StartView, Field::Tail, How::Truncate),
    (StartView, Field::Reasons, How::Truncate),
    (StartView, Field::Reasons, How::Zero),
    (DoViewChange, Field::Tail, How::Forge),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::LastNormalView, How::Increase),
    (StartView, Field::Reasons, How::Forge),
    (StartView, Field::Reasons, How::Extend),
    (StartView, Field::Reasons, How::Corrupt),
    (StartView, Field::RangeEnd, How::Decrease),
    (StartView, Field::Command, How::Forge),
];

const DESYNC: &[LieRule] = &[
    (StartView, Field::Commit, How::Huge),
    (StartView, Field::Commit, How::Increase),
    (StartView, Field::Tail, How::Truncate),
    (StartView, Field::Tail, How::Zero),
    (StartView, Field::Op, How::Increase),
    (StartView, Field::Op, How::Decrease),
    (StartView, Field::Commit, How::Forge),
    (StartView, Field::Commit, How::Truncate),
];

const INFLATED: &[LieRule] = &[
    (DoViewChange, Field::Commit, How::Huge),
    (DoViewChange, Field::Commit, How::Increase),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::Op, How::Decrease),
    (Commit, Field::Commit, How::Increase),
    (Commit, Field::Commit, How::Huge),
    (Prepare, Field::Commit, How::Forge),
    (Prepare, Field::Commit, How::Truncate),
];

const METADATA: &[LieRule] = &[
    (Prepare, Field::EntryView, How::Increase),
    (Prepare, Field::View, How::Increase),
    (Prepare, Field::View, How::Decrease),
    (Prepare, Field::EntryView, How::Decrease),
    (Prepare, Field::EntryView, How::Huge),
    (Prepare, Field::Op, How::Increase),
    (Prepare, Field::Op, How::Decrease),
    (Prepare, Field::Commit, How::Increase),
    (Prepare, Field::Commit, How::Huge),
    (Prepare, Field::EntryHash, How::Corrupt),
    (Prepare, Field::EntryHash, How::Forge),
    (Prepare, Field::Clock, How::Increase),
];

const MALICIOUS: &[LieRule] = &[
    (DoViewChange, Field::Tail, How::Forge),
    (DoViewChange, Field::LastNormalView, How::Forge),
    (DoViewChange, Field::Message, How::Agree),
    (DoViewChange, Field::Tail, How::Truncate),
    (DoViewChange, Field::LastNormalView, How::Increase),
    (DoViewChange, Field::LastNormalView, How::Huge),
    (DoViewChange, Field::Tail, How::Zero),
    (DoViewChange, Field::Op, How::Decrease),
    (DoViewChange, Field::Commit, How::Decrease),
    (DoViewChange, Field::Commit, How::Zero),
];

const RACE: &[LieRule] = &[
    (StartView, Field::View, How::Increase),
    (Prepare, Field::Clock, How::Increase),
    (DoViewChange, Field::Clock, How::Increase),
    (StartView, Field::Message, How::Replay),
    (StartView, Field::Sender, How::Forge),
    (StartView, Field::View, How::Decrease),
    (StartViewChange, Field::View, How::Increase),
    (StartViewChange, Field::Message, How::Replay),
    (StartViewChange, Field::Message, How::Flood),
    (Commit, Field::View, How::Increase),
    (Commit, Field::Sender, How::Forge),
    (DoViewChange, Field::Message, How::Replay),
    (StartViewChange, Field::Reasons, How::Forge),
    (StartViewChange, Field::Reasons, How::Extend),
    (StartViewChange, Field::Reasons, How::Truncate),
    (StartView, Field::Signature, How::Corrupt),
    (Commit, Field::Signature, How::Corrupt),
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
    (StartView, Field::Tail, How::Increase),
    (StartView, Field::Tail, How::Decrease),
    (StartView, Field::Tail, How::Huge),
    (StartView, Field::TailLength, How::Huge),
    (StartView, Field::Op, How::Huge),
    (DoViewChange, Field::Tail, How::Extend),
    (DoViewChange, Field::TailLength, How::Huge),
];

const REPAIR: &[LieRule] = &[
    (RequestRepair, Field::RangeStart, How::Huge),
    (RequestRepair, Field::RangeStart, How::Increase),
    (RequestRepair, Field::RangeStart, How::Zero),
    (RequestRepair, Field::RangeEnd, How::Decrease),
    (RequestRepair, Field::RangeEnd, How::Huge),
    (RequestRepair, Field::RangeEnd, How::Zero),
    (RequestRepair, Field::Message, How::Flood),
    (Repair, Field::Tail, How::Forge),
    (Repair, Field::Tail, How::Truncate),
    (Repair, Field::Tail, How::Zero),
    (Repair, Field::EntryHash, How::Corrupt),
    (Repair, Field::Command, How::Forge),
    (Repair, Field::EntryView, How::Decrease),
    (Repair, Field::Nonce, How::Increase),
];

const COMMAND: &[LieRule] = &[
    (Prepare, Field::Command, How::Corrupt),
    (Prepare, Field::Command, How::Zero),
    (Prepare, Field::Command, How::Forge),
    (Prepare, Field::Command, How::Huge),
    (Prepare, Field::Command, How::Truncate),
];

/// One of each attack, and silence, for the scenario that combines everything.
pub(crate) const ALL_LIES: &[LieRule] = &[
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

/// Lies about checkpoints: a state that no other replica has, and a log that begins after an entry that is not
/// committed.
pub(crate) const CHECKPOINT_LIES: &[LieRule] = &[
    (MessageKind::State, Field::Tail, How::Forge),
    (MessageKind::State, Field::Tail, How::Corrupt),
    (DoViewChange, Field::Reasons, How::Forge),
    (DoViewChange, Field::Reasons, How::Truncate),
];

/// The lie that the scenario is named for, whenever the liar can tell it; often another one as well, once the liar has
/// sent the first to everybody.
fn named_and_other_lies(setup: &mut Setup<'_>, lies: &[LieRule]) -> Vec<Action> {
    let mut actions = vec![at(0, lasting(lies[0], setup.amount()))];
    if let Some(liar) = setup.liar.filter(|_| setup.draw.chance(40)) {
        let (kind, ..) = lies[0];
        let count = if kind == DoViewChange { 2 } else { setup.replicas() };
        let when = When::After { watch: Trigger::Sent(kind), replica: Some(liar), count, delay: 0 };
        actions.push(Action { when, ..setup.lie(lies) });
    }
    actions
}

/// Makes the liar lie in its DoViewChanges: several primaries are deposed one after the other.
fn lie_in_do_view_changes(setup: &mut Setup<'_>, lies: &[LieRule]) -> Vec<Action> {
    let mut actions = named_and_other_lies(setup, lies);
    actions.extend(setup.depose_primaries(4));
    actions
}

/// Makes the liar lie as the primary: all others are deposed until it leads.
fn lie_as_primary(setup: &mut Setup<'_>, lies: &[LieRule], again: bool) -> Vec<Action> {
    let mut actions = named_and_other_lies(setup, lies);
    actions.extend(setup.until_the_liar_leads(again));
    actions
}

/// Each of the other replicas gets a StartView of another size: one byte more than is allowed, exactly as many as are
/// allowed, one byte less, and far too many.
fn oversized(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut others = setup.everyone();
    others.retain(|replica| Some(*replica) != setup.liar);
    let sizes = [(How::Increase, 1), (How::Decrease, 1), (How::Decrease, 2), (How::Huge, 1)];
    let lie = |(to, (how, amount)): (ReplicaId, (How, u8))| {
        at(0, ActionKind::Lie(Lie { kind: StartView, field: Field::Tail, how, amount, to: Some(to), count: 255 }))
    };
    let mut actions: Vec<Action> = others.into_iter().zip(sizes).map(lie).collect();
    actions.extend(setup.until_the_liar_leads(true));
    actions
}

/// A StartView whose log does not follow from its DoViewChanges. The log is forged if there is a view for which the
/// liar can forge entries. For that, a view that it would have led must have been skipped once. A replica that was
/// absent in between also needs the StartView.
fn merge(setup: &mut Setup<'_>) -> Vec<Action> {
    let Some(liar) = setup.liar else { return Vec::new() };
    // The first view that it starts has other entries. Later it lies about the log in other ways.
    let (kind, field, how) = MERGE[0];
    let others = setup.replicas() - 1;
    let mut actions = vec![at(0, ActionKind::Lie(Lie { kind, field, how, amount: 1, to: None, count: others }))];
    let when = When::After { watch: Trigger::Sent(kind), replica: Some(liar), count: others, delay: 0 };
    if setup.draw.chance(40) {
        actions.push(Action { when, what: lasting(MERGE[1], setup.amount()) });
    }
    actions.push(Action { when, what: lasting(setup.draw.pick(&MERGE[1..5]), 1) });
    if setup.draw.chance(40) {
        actions.push(Action { when, ..setup.lie(&MERGE[5..]) });
    }
    actions.extend(setup.until_the_liar_leads(true));
    actions
}

/// A lie that the liar tells whenever it is possible.
fn lasting((kind, field, how): LieRule, amount: u8) -> ActionKind {
    ActionKind::Lie(Lie { kind, field, how, amount, to: None, count: 255 })
}

/// A forged log with a last normal view that is too high, from both liars. They can forge entries for a view that one
/// of them has led, at positions before its own.
fn malicious(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions: Vec<Action> = MALICIOUS[..3].iter().map(|rule| at(0, lasting(*rule, setup.amount()))).collect();
    actions.push(at(setup.span(60, 100), setup.brief_absence(ReplicaId(0))));
    actions.extend(setup.depose_in_turn(None));
    actions.extend(setup.depose_again(&[45, 53, 61, 69, 77, 85, 93]));
    actions
}

/// A forged log, for which the liar needs a view that it could have led and did not; or simpler lies about a log.
fn identical(setup: &mut Setup<'_>) -> Vec<Action> {
    // Replica 0 leads the first view, so its next turn, which can be skipped, comes only after a whole round.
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
    // Where no view was skipped, another log under the same numbers is one with another hash.
    actions.push(at(setup.config.heal_at * 4 / 10, lasting(IDENTICAL[2], 1)));
    actions.extend(setup.skip_the_liars_turn());
    actions
}

/// Several lies about which replica is the primary, during several view changes.
fn leader_race(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = named_and_other_lies(setup, RACE);
    // The next view is led by another replica; a later one may be the liar's own.
    actions[0] = at(0, lasting(RACE[0], 1));
    // One or two of the others get other entries than the rest. If there are two, nothing is committed.
    // The primary before it is often still absent.
    let (liar, n) = (setup.liar.map_or(0, |liar| liar.0), setup.replicas());
    let others = setup.everyone().into_iter().filter(|other| ![liar, (liar + n - 1) % n].contains(&other.0));
    for receiver in others.take(setup.draw.between(1, 2) as usize) {
        let (kind, field, how) = RACE[1];
        // Once it sends them the same entries as the others, they notice.
        let count = setup.draw.between(2, 12) as u8;
        actions.push(at(0, ActionKind::Lie(Lie { kind, field, how, amount: 1, to: Some(receiver), count })));
    }
    // It votes with the log that only these have.
    actions.push(at(0, lasting(RACE[2], 1)));
    let leads_on = setup.draw.chance(12);
    actions.extend(if leads_on { setup.once_until_the_liar_leads(true) } else { setup.until_the_liar_leads(true) });
    // Messages about the primary arrive again after they are outdated, because of the liar and of the network.
    for begin in [setup.span(150, 400), setup.span(900, 1_300)] {
        let (per_mille, duration) = (setup.draw.between(400, 1_000) as u16, setup.span(200, 400));
        actions.push(at(begin, ActionKind::Duplicate { per_mille, duration }));
    }
    actions
}

/// Entries are requested from all replicas in turn, including the liar, however badly they answer.
fn repair_config() -> Config {
    let config = byzantine_config();
    let cluster = Cluster { repair_credits: 1, repair_explore: 1, repair_expiry: ms(15), ..config.cluster };
    Config { cluster, ..config }
}

/// The liar loses messages repeatedly, so that it has to request entries.
fn behind(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = named_and_other_lies(setup, REPAIR);
    let Some(liar) = setup.liar else { return actions };
    let target = Target::Replica(liar);
    let mut time = setup.span(40, 120);
    if liar.0 == 0 {
        // A primary does not request entries.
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
    // The other replicas also miss entries, in no particular order, and request them from the liar. In half of the runs,
    // the last entry of each of its answers is damaged.
    if setup.draw.chance(50) {
        actions.push(at(0, lasting((Repair, Field::EntryHash, How::Corrupt), 1)));
    }
    let (per_mille, duration) = (setup.draw.between(50, 250) as u16, setup.span(300, 900));
    let begin = setup.span(50, 600);
    actions.push(at(begin, ActionKind::Loss { per_mille, duration }));
    actions.push(at(begin, ActionKind::Reorder { per_mille: 800, duration }));
    actions.extend((0..3).map(|client| at(begin, ActionKind::Burst { client: ClientId(client), requests: 8 })));
    actions
}
