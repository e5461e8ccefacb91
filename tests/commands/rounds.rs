//! Plans of rounds, and quiet clients: what the world makes of them, and how their failures are stored, shrunk and told.

use engine::systems::{Engine, REFERENCE};
use scenarios::{Draw, Scenario};
use sim::base::time::{MILLISECOND, SECOND};
use sim::plan::round::{Blocked, Group, Held, Round, RoundStep};
use sim::plan::{RECORD_BYTES, codec};
use sim::{
    Action, ActionKind, Case, Config, MessageKind, Observation, Plan, ReplicaId, ReplicaSet, RunOptions, Seen, Target,
    Verdict, When, Who,
};

use crate::support::{directory, json, kmb_files, stdout, vopr};

const ONE_REQUEST: Round = Round { requests: 1, ..Round::PLAIN };

fn next(what: impl Into<ActionKind>) -> Action {
    Action { when: When::InOrder, what: what.into() }
}

fn replica(id: u8) -> Group {
    Group::Replicas(ReplicaSet(1 << id))
}

fn case(actions: &[Action]) -> Case {
    Case {
        system: "vsr".into(),
        scenario: "rounds".into(),
        config: Config::default(),
        seed: 1,
        liars: ReplicaSet::default(),
        actions: actions.into(),
        bugs: Vec::new(),
        marks: Vec::new(),
        ..Case::default()
    }
}

/// The observations of three replicas before the heal phase, and all of them. The run has to pass.
fn run(actions: &[Action]) -> (Vec<Seen>, Vec<Seen>) {
    let mut engine = Engine::new(&REFERENCE);
    assert_eq!(engine.run(&case(actions), RunOptions::RECORDED).verdict, Verdict::Passed);
    let all = engine.recorded();
    (all.iter().take_while(|seen| seen.what != Observation::Healed).copied().collect(), all.to_vec())
}

fn play(rounds: &[Round]) -> Vec<Seen> {
    run(&rounds.iter().copied().map(next).collect::<Vec<_>>()).0
}

/// The replicas at which something was observed, in order.
fn who(seen: &[Seen], is_it: fn(&Observation) -> bool) -> Vec<u8> {
    seen.iter().filter(|seen| is_it(&seen.what)).filter_map(|seen| Some(seen.who.replica()?.0)).collect()
}

fn sorted(mut ids: Vec<u8>) -> Vec<u8> {
    ids.sort_unstable();
    ids
}

fn appenders(seen: &[Seen]) -> Vec<u8> {
    sorted(who(seen, |what| matches!(what, Observation::Appended { .. })))
}

fn requests(seen: &[Seen]) -> Vec<sim::Time> {
    seen.iter().filter(|seen| matches!(seen.what, Observation::Invoked { .. })).map(|seen| seen.at).collect()
}

#[test]
fn clients_ask_and_time_passes_only_where_a_round_says_so() {
    let seen = play(&[Round { requests: 2, ..Round::PLAIN }]);
    assert_eq!((requests(&seen).len(), appenders(&seen)), (2, vec![0, 0, 1, 1, 2, 2]));
    assert!(seen.last().unwrap().at < 30 * MILLISECOND);
    let seen = play(&[Round { wait: 100 * MILLISECOND, ..Round::PLAIN }]);
    assert!(requests(&seen).is_empty() && (60..=110).contains(&(seen.last().unwrap().at / MILLISECOND)));
}

#[test]
fn a_round_stops_the_messages_that_it_names() {
    assert_eq!(appenders(&play(&[Round { side: replica(1), ..ONE_REQUEST }])), [0, 2]);
    assert_eq!(appenders(&play(&[Round { deaf: replica(2), ..ONE_REQUEST }])), [0, 1]);
    assert_eq!(appenders(&play(&[Round { mute: Group::Primary, ..ONE_REQUEST }])), [0]);
    let blocking = |kind| Round { blocked: Blocked::Kind(kind), blocked_to: replica(1), ..ONE_REQUEST };
    assert_eq!(appenders(&play(&[blocking(MessageKind::Prepare)])), [0, 2]);
    assert_eq!(appenders(&play(&[blocking(MessageKind::Repair)])), [0, 1, 2]);
    let cut = Round { side: replica(1), ..Round::PLAIN };
    assert_eq!(appenders(&play(&[cut, Round { side: Group::Same, ..ONE_REQUEST }])), [0, 2]);
    assert_eq!(appenders(&play(&[cut, ONE_REQUEST])), [0, 1, 2]);
}

#[test]
fn held_messages_arrive_when_a_round_says_so_or_in_the_heal_phase() {
    let holding = Round { mute: Group::Primary, holds: true, ..ONE_REQUEST };
    let then = |held| appenders(&play(&[holding, Round { held, ..Round::PLAIN }]));
    assert_eq!([Held::Stay, Held::Deliver, Held::Lose].map(then), [vec![0], vec![0, 1, 2], vec![0]]);
    let (before, all) = run(&[next(holding), next(ActionKind::Heal)]);
    let healed = all[before.len()].at;
    let at_once: Vec<_> = all.iter().filter(|seen| seen.at <= healed + 2 * MILLISECOND).copied().collect();
    assert!(appenders(&at_once).ends_with(&[1, 2]));
}

#[test]
fn a_stalled_disk_acknowledges_nothing_and_stopped_timers_start_no_view_change() {
    let acknowledges = |what: &Observation| matches!(what, Observation::Acknowledged { op: 1, .. });
    assert_eq!(sorted(who(&play(&[Round { stalled_disks: replica(2), ..ONE_REQUEST }]), acknowledges)), [0, 1]);
    let silence = Round { mute: Group::Primary, wait: 600 * MILLISECOND, ..Round::PLAIN };
    let changes = |round| who(&play(&[round]), |what| matches!(what, Observation::ViewChangeStarted { .. })).len();
    assert!(changes(silence) > 0);
    assert_eq!(changes(Round { stopped_timers: Group::All, ..silence }), 0);
}

#[test]
fn a_round_ends_at_its_step_and_the_next_fault_hits_the_replica_that_took_it() {
    let crash = next(ActionKind::Crash { target: Target::Subject, down: MILLISECOND });
    let (seen, _) = run(&[next(Round { until: RoundStep::Appended, count: 2, ..ONE_REQUEST }), crash]);
    let appenders = who(&seen, |what| matches!(what, Observation::Appended { .. }));
    assert_eq!((appenders.len(), who(&seen, |what| *what == Observation::Crashed)), (2, vec![appenders[1]]));
}

#[test]
fn a_bare_quorum_elects_a_primary_also_if_a_round_only_finds_none() {
    let leads = |what: &Observation| matches!(what, Observation::ViewStarted { view: 1, primary: true, .. });
    let election = Round { side: Group::Electors(0), stopped_timers: Group::Outside, wait: SECOND, ..Round::PLAIN };
    assert_eq!(who(&play(&[election]), leads), [1]);
    let crash = next(ActionKind::Crash { target: Target::Primary, down: MILLISECOND });
    let has_started = |what: &Observation| matches!(what, Observation::ViewStarted { view: 1.., primary: true, .. });
    let leaders = |elects| who(&run(&[crash, next(Round { elects, ..Round::PLAIN })]).0, has_started).len();
    assert_eq!([true, false].map(leaders), [1, 0]);
}

#[test]
fn after_the_rounds_new_requests_are_served_unless_the_plan_heals_a_cluster_that_has_served() {
    let later = |actions: &[Action]| {
        let (before, all) = run(actions);
        requests(&all[before.len()..]).len()
    };
    let heal = next(ActionKind::Heal);
    assert_eq!([later(&[next(ONE_REQUEST)]), later(&[next(ONE_REQUEST), heal]), later(&[heal])], [4, 0, 4]);
}

#[test]
fn clients_come_late_or_miss_a_replica() {
    let at_start = |what: ActionKind| Action { when: When::At(0), what };
    let (seen, _) = run(&[at_start(ActionKind::PauseClients { duration: SECOND })]);
    assert!((SECOND..2 * SECOND).contains(&requests(&seen)[0]));
    let (before, all) = run(&[at_start(ActionKind::PauseClients { duration: 100 * SECOND })]);
    assert_eq!((requests(&before).len(), requests(&all).len()), (0, 40));

    // Nobody can serve them, and that is no outage.
    let (seen, _) = run(&[at_start(ActionKind::CutClients { target: Target::Primary, duration: 2 * SECOND })]);
    let is_request = |seen: &&Seen| matches!(seen.what, Observation::Delivered { kind: MessageKind::Request, .. });
    let first = |id| seen.iter().filter(is_request).find(|seen| seen.who == Who::Replica(ReplicaId(id))).unwrap().at;
    assert!(first(0) >= 2 * SECOND && first(1) < SECOND);
}

/// Stored inputs rely on it.
#[test]
fn any_bytes_of_a_round_make_a_valid_case_that_never_changes() {
    let (mut draw, mut hash) = (Draw::new(1, "rounds"), crc32fast::Hasher::new());
    for seed in 0..300_u32 {
        let mut record = [(); RECORD_BYTES].map(|()| draw.below(256) as u8);
        (record[0], record[3], record[6]) = (0xA9, 0x1D, draw.pick(&[0x52, 0x52, 0xE4]));
        let action = codec::decode_action(&record);
        assert_eq!((action.when, codec::decode_action(&codec::encode_action(&action))), (When::InOrder, action));
        let plan = Plan { seed: seed.wrapping_mul(0x9E37_79B9), actions: vec![action], ..Plan::default() };
        let case = REFERENCE.scenario(Scenario::swarm()).planned_case("vsr", &[], &plan);
        assert_eq!(engine::cases::limits::check(&case), Ok(()));
        let json = serde_json::to_string(&case).unwrap();
        assert_eq!(serde_json::from_str::<Case>(&json).unwrap(), case);
        // Settings of servers, which are off for a library.
        hash.update(json.replace(",\"new_keys\":false,\"overlaps\":false,\"date\":0", "").as_bytes());
    }
    expect_test::expect!["b3827e26"].assert_eq(&format!("{:08x}", hash.finalize()));
}

#[test]
fn a_failure_in_rounds_is_saved_shrunk_and_told_with_the_ids_of_its_replicas() {
    let here = directory();
    let noise = Round { copies: true, retries: true, ..ONE_REQUEST };
    let alone = Round { mute: Group::Primary, stopped_timers: Group::All, ..noise };
    let plan = Plan { actions: [noise, Round::PLAIN, alone].map(next).into(), ..Plan::default() };
    std::fs::write(here.path().join("input"), codec::encode(&plan)).unwrap();
    let repro = "repro input --target crash_during_view_change";
    vopr(here.path(), repro).assert().code(0);
    vopr(here.path(), &format!("{repro} --bug commit-quorum-minus-one")).assert().code(1);
    std::fs::rename(&kmb_files(&here.path().join("failures"))[0], here.path().join("found.kmb")).unwrap();
    let again = json(&mut vopr(here.path(), "repro found.kmb --format json"), 1);
    assert_eq!(again["result"], "same_violation_same_digest");
    let told = stdout(&mut vopr(here.path(), "explain found.kmb"), 0);
    assert!(told.contains("Round, action 1 of 3: ") && told.contains("send a request to replica 0"), "{told}");
    let drawn = json(&mut vopr(here.path(), "timeline found.kmb --format json"), 0);
    let faults = &drawn["timeline"]["faults"];
    assert!(faults[0]["words"].as_str().is_some_and(|it| it.contains("to replica 0")), "{drawn}");
    assert!(faults[0]["until"].is_u64());
    let smaller = json(&mut vopr(here.path(), "minimize found.kmb --jobs 1 --format json"), 0);
    assert!(smaller["after"]["actions"].as_u64() <= Some(1), "{smaller}");
}

#[test]
fn a_scenario_file_can_have_rounds_and_names_the_limits_of_one() {
    let here = directory();
    let run = |round: &str| {
        let file = format!(
            "name = 'mine'\ndescription = ''\n[[actions]]\nwhen = 'InOrder'\nwhat = {{ Play = {{ round = {{ {round} }} }} }}\n"
        );
        std::fs::write(here.path().join("mine.toml"), file).unwrap();
        vopr(here.path(), "run --scenario-file mine.toml --iterations 2 --seed 1").assert()
    };
    run("side = 'Primary', requests = 2, wait = '400ms', until = 'ViewStarted'").code(0);
    run("requests = 16").code(2).stderr(predicates::str::contains("at most 15 requests"));
}
