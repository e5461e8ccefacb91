//! Phase 11: attacks that have no scenario among the 46. The first is for any system with derived lies, the others for BFT consensus.
//!
//! Their scripts take sizes and times from the cluster, since `swarm` uses them for its own clusters.

use sim::config::spec::{Cluster, Workload};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, Config, DerivedLie, Field, How, Lie, Mark, MessageKind, Path, ReplicaId, ReplicaSet, Time,
    Trigger, Way, Weights,
};

use crate::entry::{Entry, byzantine_config};
use crate::palette::{Palette, random_derived_lie};
use crate::script::{Setup, after, at, ms};

use MessageKind::{Commit as Precommit, Prepare as Proposal, PrepareOk as Prevote, StartView as Block};

/// The number of this phase.
pub(crate) const PHASE: u8 = 11;

/// The scenarios of this phase. Inputs for a BFT system hold their places, and that of `swarm` behind them.
pub(crate) const SCENARIOS: &[Entry] = &[
    Entry {
        name: "derived_lies",
        description: "The Byzantine replica changes any field of any message, in the ways that its type allows.",
        faults: "derived mutations; a Byzantine replica that falls behind; deposed primaries",
        invariants: &["no_panic", "resource_limits"],
        config: byzantine_config,
        palette: Palette::faults(FAULTS.split_at(2).1),
        baseline: derived_lies,
        marks: &[Mark::Falsified],
    },
    Entry {
        name: "bft_equivocation",
        description: "The Byzantine replica signs other proposals and votes for some validators than for the rest.",
        faults: "two proposals or votes in one round",
        invariants: &["decision", "accountability"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: equivocation,
        marks: &[Mark::Committed(15), Mark::Equivocated],
    },
    Entry {
        name: "bft_twins",
        description: "The Byzantine replica runs twice, and the network is split anew round by round.",
        faults: "twins; partitions",
        invariants: &["decision", "locking", "certificate"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: twins,
        marks: &[Mark::Committed(15), Mark::Injected(Fault::Twins, 2)],
    },
    Entry {
        name: "bft_amnesia",
        description: "Some validators lock a value that is not decided, and the Byzantine replica forgets its own lock.",
        faults: "amnesia; votes that reach only some",
        invariants: &["locking", "decision", "progress"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: amnesia,
        marks: &[Mark::Committed(15), Mark::Injected(Fault::Amnesia, 1), Mark::ViewsStarted(1)],
    },
    Entry {
        name: "bft_withheld_proposals",
        description: "The Byzantine replica's proposals and votes reach some validators late, and others never.",
        faults: "withheld and late messages; a deposed proposer",
        invariants: &["progress", "locking"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: withheld,
        marks: &[Mark::Committed(15), Mark::Falsified],
    },
    Entry {
        name: "bft_collusion",
        description: "Two Byzantine replicas among seven validators agree on what they tell each side.",
        faults: "two pairs of twins, or the same mutations of both",
        invariants: &["decision", "certificate"],
        config: || config(7, 2),
        palette: Palette::faults(FAULTS),
        baseline: |setup| [equivocation(setup), twins(setup)].concat(),
        marks: &[Mark::Committed(15), Mark::Equivocated],
    },
    Entry {
        name: "bft_false_certificates",
        description: "Validators fall behind, and the Byzantine replica sends them certificates with too few or false votes.",
        faults: "derived mutations in certificates; isolated validators",
        invariants: &["certificate"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: false_certificates,
        marks: &[Mark::Committed(15), Mark::Injected(Fault::Partition, 2)],
    },
    Entry {
        name: "bft_torn_log",
        description: "Validators crash as they sign, while the Byzantine replica equivocates.",
        faults: "crashes with unsynced writes, also within an event",
        invariants: &["double_signing", "locking"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: torn_log,
        marks: &[Mark::Committed(15), Mark::Injected(Fault::Crash, 1)],
    },
    Entry {
        name: "bft_flood",
        description: "The Byzantine replica floods a validator with votes for a height or a round that is far ahead.",
        faults: "hundreds of copies of false votes",
        invariants: &["property", "progress"],
        config: || config(4, 1),
        palette: Palette::faults(FAULTS),
        baseline: flood,
        marks: &[Mark::Committed(15), Mark::Falsified],
    },
    Entry {
        name: "bft_validator_changes",
        description: "Validators join, leave and change their weights, while some are cut off.",
        faults: "changes of the weights; deposed proposers",
        invariants: &["certificate", "progress"],
        config: || config(5, 0),
        palette: Palette::faults(FAULTS.split_at(5).1),
        baseline: validator_changes,
        marks: &[Mark::Committed(15), Mark::Injected(Fault::Weighing, 3)],
    },
    Entry {
        name: FORK,
        description: "Three Byzantine replicas among seven validators fork the chain. That is outside the fault model, but has to convict them.",
        faults: "three pairs of twins; one partition",
        invariants: &["accountability"],
        config: || config(7, 3),
        palette: Palette::faults(&[Fault::Duplication, Fault::Reordering, Fault::Burst]),
        baseline: fork,
        marks: &[Mark::Forked],
    },
];

/// The scenario whose liars weigh too much.
pub(crate) const FORK: &str = "bft_fork";

/// The faults that may be added: two for BFT consensus alone, three more for liars, and the rest.
const FAULTS: &[Fault] = &[
    Fault::Twins,
    Fault::Amnesia,
    Fault::Falsification,
    Fault::Falsification,
    Fault::Falsification,
    Fault::Partition,
    Fault::Cut,
    Fault::Clog,
    Fault::Loss,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Crash,
    Fault::CrashMidway,
    Fault::Pause,
];

fn config(replicas: u8, byzantine: u8) -> Config {
    let config = byzantine_config();
    Config {
        cluster: Cluster { byzantine, ..sized(&config.cluster, replicas) },
        workload: Workload { requests: 20, timeout: ms(250), ..config.workload },
        heal_at: ms(1_500),
        ..config
    }
}

/// A cluster of BFT validators. They ignore the quorums, and `Config::check` allows the most liars with these.
pub(crate) fn sized(cluster: &Cluster, replicas: u8) -> Cluster {
    Cluster { replicas, replication_quorum: replicas, view_change_quorum: replicas, ..cluster.clone() }
}

fn timeout(setup: &Setup<'_>) -> Time {
    setup.config.cluster.view_change_timeout
}

/// Some of the replicas beside the first liar, but not all.
fn side(setup: &mut Setup<'_>) -> ReplicaSet {
    let mut others = setup.everyone();
    others.retain(|other| Some(*other) != setup.liar);
    let count = setup.draw.between(1, others.len().max(2) as u64 - 1);
    ReplicaSet(others.iter().take(count as usize).map(|other| 1 << other.0).sum())
}

fn falsify(kind: MessageKind, words: &str, way: Way, to: ReplicaSet, amount: u8) -> ActionKind {
    ActionKind::Falsify(DerivedLie { amount, to, ..DerivedLie::new(Some(kind), Path::like(words), way) })
}

fn derived_lies(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.until_the_liar_leads(true);
    for _ in 0..setup.draw.between(1, 5) {
        actions.push(at(0, ActionKind::Falsify(random_derived_lie(&mut setup.draw, setup.config))));
    }
    // Many lies make no sense for their messages.
    let any =
        DerivedLie { kind: None, way: Way::Increase, count: 5, ..random_derived_lie(&mut setup.draw, setup.config) };
    actions.push(at(setup.span(300, 900), ActionKind::Falsify(DerivedLie { to: ReplicaSet::default(), ..any })));
    for _ in 0..2 {
        let (target, duration) = (setup.liar.map_or(Target::Primary, Target::Replica), setup.span(40, 100));
        actions.push(at(setup.span(20, 1_200), ActionKind::Cut { target, outgoing: false, duration }));
    }
    actions
}

fn equivocation(setup: &mut Setup<'_>) -> Vec<Action> {
    let to = side(setup);
    // The other block is valid, or has a command that no client has sent.
    let (words, to) = if setup.draw.chance(80) { ("nonce", to) } else { ("bytes[]", ReplicaSet::default()) };
    let mut lies = [Proposal, Block].map(|kind| falsify(kind, words, Way::Increase, to, 1)).to_vec();
    for kind in [Prevote, Precommit] {
        let way = setup.draw.pick(&[Way::Variant, Way::Borrowed, Way::Increase]);
        lies.push(falsify(kind, "value", way, side(setup), 1));
    }
    lies.into_iter().map(|lie| at(0, lie)).collect()
}

/// The second instances for `side`, whose correct replicas have no link to the other correct ones.
fn split(setup: &Setup<'_>, side: ReplicaSet, duration: Time) -> [ActionKind; 2] {
    let target = setup.liar.map_or(Target::Primary, Target::Replica);
    [ActionKind::Twins { side, duration }, ActionKind::Bridge { target, side, duration }]
}

fn twins(setup: &mut Setup<'_>) -> Vec<Action> {
    let (mut actions, mut begin) = (Vec::new(), setup.draw.below(2 * timeout(setup)));
    let duration = setup.config.heal_at;
    actions.push(at(begin, ActionKind::Twins { side: side(setup), duration }));
    for _ in 0..setup.draw.between(2, 6) {
        let (side, round) = (side(setup), setup.draw.between(timeout(setup) / 4, 2 * timeout(setup)));
        let count = if setup.draw.chance(75) { 2 } else { 1 };
        actions.extend(split(setup, side, round).into_iter().take(count).map(|what| at(begin, what)));
        begin += round;
    }
    actions
}

fn amnesia(setup: &mut Setup<'_>) -> Vec<Action> {
    // With one validator deaf, the liar's prevote decides who locks, and nobody decides without its precommit.
    let mut actions = vec![
        at(0, falsify(Prevote, "value", Way::Variant, side(setup), 1)),
        at(0, falsify(Precommit, "value", Way::Variant, ReplicaSet::default(), 1)),
    ];
    for _ in 0..setup.draw.between(2, 4) {
        let (target, duration, begin) =
            (setup.anyone(), setup.long_absence(), setup.draw.below(setup.config.heal_at / 2));
        actions.push(at(begin, ActionKind::Cut { target, outgoing: false, duration }));
        actions.push(at(begin + setup.draw.below(duration), ActionKind::Amnesia));
    }
    actions.push(at(setup.span(20, 400), setup.depose(Target::Primary)));
    actions
}

fn withheld(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(1);
    if setup.draw.chance(30) {
        // Only those without the value get a quorum's precommits, so the liar decides alone.
        let (side, all) = (side(setup), ReplicaSet::first(setup.replicas()));
        let silences = [(Proposal, side), (Block, side), (Precommit, all.without(side)), (MessageKind::Repair, all)];
        actions.extend(silences.map(|(kind, to)| at(0, falsify(kind, "message", Way::Withhold, to, 1))));
        return actions;
    }
    for kind in [Proposal, Block, Prevote, Precommit] {
        if kind == Proposal || setup.draw.chance(60) {
            let (way, amount) = (setup.draw.pick(&[Way::Withhold, Way::Delay]), setup.draw.between(1, 12) as u8);
            actions.push(at(0, falsify(kind, "message", way, side(setup), amount)));
        }
    }
    actions
}

fn false_certificates(setup: &mut Setup<'_>) -> Vec<Action> {
    let lists = [Way::Truncate, Way::Duplicate, Way::Earlier].map(|way| ("signatures|votes", way));
    let numbers = ["round", "signer", "value", "nonce"].map(|word| (word, Way::Increase));
    let mut actions = Vec::new();
    for kind in [MessageKind::Repair, MessageKind::DoViewChange, MessageKind::StartViewChange] {
        let mut lie = if setup.draw.chance(60) { setup.draw.pick(&lists) } else { setup.draw.pick(&numbers) };
        if setup.draw.chance(35) {
            // A true certificate with one more vote, which is forged.
            actions.push(at(0, falsify(kind, "signatures|votes", Way::Extend, ReplicaSet::default(), 1)));
            lie = ("signer", setup.draw.pick(&[Way::Increase, Way::Decrease]));
        }
        let (words, way) = lie;
        actions.push(at(0, falsify(kind, words, way, ReplicaSet::default(), setup.draw.between(1, 2) as u8)));
    }
    for third in 0..3 {
        let (target, duration) = (setup.anyone(), setup.long_absence());
        actions
            .push(at(third * setup.config.heal_at / 4 + setup.span(0, 100), ActionKind::Isolate { target, duration }));
    }
    actions
}

fn torn_log(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = if setup.draw.chance(50) { equivocation(setup) } else { amnesia(setup) };
    for number in 0..setup.draw.between(2, 6) {
        let (target, down) = (Target::Subject, setup.draw.magnitude(ms(1), 7));
        let what = match setup.draw.below(4) {
            0 if number > 0 => ActionKind::PowerLoss { down },
            1 if number > 0 => ActionKind::CrashMidway { target, effects: setup.draw.below(4) as u8, down },
            _ => ActionKind::Crash { target, down },
        };
        let watch = setup.draw.pick(&[Trigger::Appended, Trigger::Acknowledged, Trigger::Delivered(Prevote)]);
        actions.push(after(watch, setup.draw.between(1, 30), 0, what));
    }
    actions
}

fn flood(setup: &mut Setup<'_>) -> Vec<Action> {
    let (victim, field) = (side(setup).iter().next(), setup.draw.pick(&["height|view", "height|view", "round|view"]));
    let lies = |kind| {
        let copies = Lie { kind, field: Field::Message, how: How::Flood, amount: u8::MAX, to: victim, count: 16 };
        // With an even amount, all have the same number.
        [ActionKind::Lie(copies), falsify(kind, field, Way::Huge, ReplicaSet::default(), 2)]
    };
    [Prevote, Precommit].into_iter().flat_map(lies).map(|lie| at(0, lie)).collect()
}

fn validator_changes(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = setup.depose_primaries(2);
    for _ in 0..setup.draw.between(3, 6) {
        let stays = setup.replica();
        let weight = |id| setup.draw.between(u64::from(ReplicaId(id) == stays), 4) as u8;
        let weights = Weights::new((0..setup.config.cluster.replicas).map(weight));
        actions.push(at(setup.draw.below(setup.config.heal_at * 2 / 3), ActionKind::Weigh { weights }));
    }
    actions
}

/// Its liars are neighbours. Each half of the others is a quorum with them.
fn fork(setup: &mut Setup<'_>) -> Vec<Action> {
    let (replicas, liars) = (setup.replicas(), setup.config.cluster.byzantine);
    let correct: Vec<_> =
        (liars..replicas).map(|behind| ReplicaId((setup.liar.map_or(0, |it| it.0) + behind) % replicas)).collect();
    let ((one, other), duration) = (correct.split_at(correct.len() / 2), setup.config.heal_at);
    let mut faults = vec![ActionKind::Twins { side: ReplicaSet(one.iter().map(|id| 1 << id.0).sum()), duration }];
    for (a, b) in one.iter().flat_map(|a| other.iter().map(|b| (Target::Replica(*a), Target::Replica(*b)))) {
        faults.extend([(a, b), (b, a)].map(|(from, to)| ActionKind::Link { from, to, duration }));
    }
    let begin = setup.span(200, 300);
    faults.into_iter().map(|what| at(begin, what)).collect()
}
