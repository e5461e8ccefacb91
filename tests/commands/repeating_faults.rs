//! Repeating faults and drawn settings in the inputs of a fuzzer.

use scenarios::{Scenario, ScenarioType};
use sim::base::time::{MILLISECOND, SECOND};
use sim::plan::every::Every;
use sim::plan::{RECORD_BYTES, codec};
use sim::{Action, ActionKind, Case, Plan, Target, Trigger, When};

use crate::support::{directory, vopr};

const CRASH: ActionKind = ActionKind::Crash { target: Target::Subject, down: 5 * MILLISECOND };

fn rule(watch: Option<Trigger>, what: ActionKind) -> Action {
    Action { when: Every { watch, gap: 1, times: 20, ..Every::default() }.into(), what }
}

fn case(scenario: &Scenario, actions: &[Action]) -> Case {
    let input = codec::encode(&Plan { bare: true, actions: actions.into(), ..Plan::default() });
    assert_eq!(input.len(), (1 + actions.len()) * RECORD_BYTES);
    scenario.planned_case("vsr", &[], &codec::decode(&input))
}

#[test]
fn two_records_make_a_crash_loop() {
    let here = directory();
    let first = ActionKind::CrashMidway { target: Target::Primary, effects: 1, down: 5 * MILLISECOND };
    let actions = vec![Action { when: When::At(SECOND / 2), what: first }, rule(Some(Trigger::Recovered), CRASH)];
    std::fs::write(here.path().join("input"), codec::encode(&Plan { bare: true, actions, ..Plan::default() })).unwrap();
    let repro = "repro input --target crash_during_commit";
    vopr(here.path(), repro).assert().code(0);
    vopr(here.path(), &format!("{repro} --bug crash-loop-wipes-disk")).assert().code(1);
}

#[test]
fn a_rule_begins_at_its_branch_and_leaves_room_for_single_actions() {
    let scenario = ScenarioType::Combined.create_scenario();
    let (branch, often) = (Action { when: When::At(SECOND), what: ActionKind::Branch { draws: 1 } }, rule(None, CRASH));
    let both = case(&scenario, &[often, branch, often]).actions;
    assert_eq!((both.len(), &both[..20]), (41, &case(&scenario, &[often]).actions[..]));
    assert!(both[21..].iter().all(|action| matches!(action.when, When::At(at) if at > SECOND)));
    assert_eq!(case(&scenario, &[&[often; 50][..], &[branch]].concat()).actions.last(), Some(&branch));
}

#[test]
fn equal_rules_flip_no_bit_twice() {
    let flip = rule(None, ActionKind::BitFlip { target: Target::Primary, zone: 0, record: 0, bit: 7 });
    let all = case(&ScenarioType::Combined.create_scenario(), &[flip, flip]).actions;
    assert!((0..40).all(|at| all[..at].iter().all(|earlier| earlier.what != all[at].what)));
}

#[test]
fn only_swarm_draws_its_settings() {
    let settings = [rule(None, ActionKind::Tune { draws: 1 })];
    let (swarm, combined) = (Scenario::swarm(), ScenarioType::Combined.create_scenario());
    assert_ne!(case(&swarm, &settings).config, case(&swarm, &[]).config);
    assert_eq!(case(&combined, &settings), case(&combined, &[]));
}

/// Stored inputs rely on it.
#[test]
fn any_bytes_of_a_rule_make_a_valid_case_that_never_changes() {
    let (mut draw, mut sum) = (scenarios::Draw::new(1, "rules"), 0_u64);
    for draws in 0..1_000 {
        let mut record = [(); RECORD_BYTES].map(|()| draw.below(256) as u8);
        (record[0], record[3], record[6]) = (0xC5, 0x72, 0x9B);
        let action = codec::decode_action(&record);
        assert_eq!(codec::decode_action(&codec::encode_action(&action)), action);
        let case = case(&Scenario::swarm(), &[rule(None, ActionKind::Tune { draws }), action]);
        assert_eq!(engine::cases::limits::check_stored(&case), Ok(()));
        let sim::Config { cluster, network, disk, heal_at, .. } = case.config;
        let settings = [cluster.pipeline_max.into(), network.delay_max, network.loss.into(), disk.latency_max, heal_at];
        let words = case.actions.iter().flat_map(codec::encode_action).map(u64::from).chain(settings);
        sum = words.fold(sum, |sum, word| sum.wrapping_mul(31).wrapping_add(word));
    }
    assert_eq!(sum, 17_445_973_013_147_161_898);
}
