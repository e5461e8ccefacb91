//! Every lie of a built-in palette is one that a liar of the reference protocol tells in some run. A lie that `tamper` does not
//! know waits for a message that never comes.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::ScenarioType;
use sim::base::time::SECOND;
use sim::protocol::lie::LieRule;
use sim::{
    Action, ActionKind, Field, How, Lie, MessageKind, Observation, ReplicaSet, RunOptions, Verdict, When, World,
};
use vsr::Vsr;

/// So many runs of each scenario that allows a lie.
const SEEDS: u64 = 80;
/// No random run gets this far: the liar would have to send a log with entries of its own after the view in which it could
/// have signed them.
const NEVER_TOLD: [LieRule; 2] =
    [(MessageKind::StartView, Field::Tail, How::Forge), (MessageKind::Repair, Field::Tail, How::Forge)];

/// Whether a liar tells this lie in some run of these scenarios.
fn is_told((kind, field, how): LieRule, world: &mut World) -> bool {
    let lie = Lie { kind, field, how, amount: 1, to: None, count: u8::MAX };
    let all = ScenarioType::ALL.iter().map(|kind| kind.create_scenario());
    let allowed: Vec<_> = all.filter(|scenario| scenario.palette.lies.contains(&(kind, field, how))).collect();
    (0..SEEDS).any(|seed| {
        allowed.iter().any(|scenario| {
            let mut case = scenario.random_case("vsr", &[], seed);
            // Before the scenario's own lies, which may be needed for this one to make sense.
            case.actions.insert(0, Action { when: When::At(0), what: ActionKind::Lie(lie) });
            case.actions.truncate(sim::plan::ACTIONS_MAX);
            world.run(&case, RunOptions::RECORDED);
            let told = |what: Observation| {
                matches!(what, Observation::Lied { kind: k, field: f, how: h, .. } if (k, f, h) == (kind, field, how))
            };
            world.trace().recorded().iter().any(|seen| told(seen.what))
        })
    })
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn every_lie_of_a_palette_is_told() {
    let mut world = World::of::<Vsr>();
    let palettes = ScenarioType::ALL.iter().map(|kind| kind.create_scenario().palette);
    let rules: BTreeSet<LieRule> = palettes.flat_map(|palette| palette.lies.iter().copied()).collect();
    let rules = rules.into_iter().filter(|rule| !NEVER_TOLD.contains(rule));
    let untold: Vec<_> = rules.filter(|rule| !is_told(*rule, &mut world)).collect();
    assert!(untold.is_empty(), "systems/vsr/src/messages/byzantine.rs has none of {untold:?}");
}

/// The first primary sends its heartbeat, but no entry, not even when it is asked for one.
#[test]
fn a_liar_that_leads_in_silence_is_replaced() {
    // A silence ends after so many messages, which takes almost a second.
    let silence = |begin| {
        [MessageKind::Prepare, MessageKind::Repair].map(|kind| {
            let lie = Lie { kind, field: Field::Message, how: How::Silence, amount: 1, to: None, count: u8::MAX };
            Action { when: When::At(begin), what: ActionKind::Lie(lie) }
        })
    };
    let mut case = ScenarioType::ByzantineCommitDesync.create_scenario().random_case("vsr", &[], 0);
    (case.liars, case.marks) = (ReplicaSet(1), Vec::new());
    case.actions = (0..6).flat_map(|half| silence(half * SECOND / 2)).collect();
    let mut world = World::of::<Vsr>();
    assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
    case.bugs.push("commit-stall-ignored".to_owned());
    let verdict = world.run(&case, RunOptions::PLAIN).verdict;
    assert!(matches!(&verdict, Verdict::Violated(it) if it.invariant == "availability"), "{verdict:?}");
}

/// Replicas 1 to 3 exchange messages with the second instance of the first primary, and 4 and 5 with the first.
#[test]
fn a_primary_with_a_twin_gives_different_entries_to_different_replicas() {
    let mut case = ScenarioType::ByzantineLeaderRace.create_scenario().random_case("vsr", &[], 0);
    (case.liars, case.marks) = (ReplicaSet(1), Vec::new());
    let what = ActionKind::Twins { side: ReplicaSet(0b1110), duration: SECOND };
    case.actions = vec![Action { when: When::At(SECOND / 10), what }];
    let mut world = World::of::<Vsr>();
    assert_eq!(world.run(&case, RunOptions::RECORDED).verdict, Verdict::Passed);
    let mut first = BTreeMap::new();
    let appended = world.trace().recorded().iter().filter_map(|seen| match seen.what {
        Observation::Appended { op, view, entry, .. } => Some(((view, op), entry)),
        _ => None,
    });
    assert!(appended.into_iter().any(|(place, entry)| *first.entry(place).or_insert(entry) != entry));
}

/// The commit number is true, so no other rule objects to it.
#[test]
fn a_certificate_with_a_damaged_signature_proves_nothing() {
    let lie =
        Lie { kind: MessageKind::Prepare, field: Field::Commit, how: How::Corrupt, amount: 1, to: None, count: 50 };
    let mut case = ScenarioType::ByzantineCommitDesync.create_scenario().random_case("vsr", &[], 0);
    (case.liars, case.marks) = (ReplicaSet(1), Vec::new());
    case.actions = vec![Action { when: When::At(0), what: ActionKind::Lie(lie) }];
    let mut world = World::of::<Vsr>();
    assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
    case.bugs.push("certificate-unchecked".to_owned());
    let verdict = world.run(&case, RunOptions::PLAIN).verdict;
    assert!(matches!(&verdict, Verdict::Violated(it) if it.rule == "a spoiled proof is accepted"), "{verdict:?}");
}
