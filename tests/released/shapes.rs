//! Literals, patterns and calls as the releases had them. A new field or variant in one of these types would break such a program.

use engine::campaigns::campaign_log::{self, Log, Progress, Record};
use engine::campaigns::data_dir::{Cause, Data};
use engine::campaigns::finding::Finding;
use engine::cases::comparison::Comparison;
use engine::cases::kmb::{Kmb, Origin};
use engine::cases::systems::{Engine, SYSTEMS};
use engine::cases::violation::{BrokenRule, Violation};
use engine::search::explore::Exploration;
use engine::search::fuzzing::Message;
use engine::search::fuzzing::campaign::{Campaign, Known};
use engine::search::fuzzing::worker::Options;
use engine::search::summary::{Failure, Tally};
use engine::search::targets::Target;
use scenarios::ScenarioType;
use sim::{Outcome, Verdict};

use crate::support::directory;

fn rule() -> BrokenRule {
    BrokenRule { invariant: "liveness".into(), rule: "not answered".into() }
}

#[test]
fn a_failure_is_found_saved_and_compared() {
    let exploration = Exploration {
        system: &SYSTEMS[0],
        bugs: vec!["dvc-inflated-commit".into()],
        ignored: Vec::new(),
        seed: 1,
        iterations: 1,
        faults: None,
        check_determinism: false,
        coverage: false,
        jobs: 1,
    };
    let (scenario, mut engine) = (ScenarioType::ByzantineInflatedCommit.create_scenario(), Engine::new(&SYSTEMS[0]));
    let mut cases = (0..50).map(|seed| exploration.case(&scenario, seed));
    let case = cases.find(|case| matches!(engine.run(case, false).verdict, Verdict::Violated(_))).expect("the bug");
    let Outcome {
        verdict,
        digest,
        events,
        observations,
        time,
        committed,
        service,
        actions_done,
        actions_skipped,
        ignored,
        beyond_the_promise,
    } = engine.run(&case, false);
    let outcome = Outcome {
        verdict,
        digest,
        events,
        observations,
        time,
        committed,
        service,
        actions_done,
        actions_skipped,
        ignored,
        beyond_the_promise,
    };

    let mut tally = Tally::default();
    tally.add(0, case.seed, outcome.clone());
    let Failure { iteration, seed, violation, digest } = tally.failures()[0].clone();
    let Failure { violation, .. } = Failure { iteration, seed, violation, digest };
    let Violation { invariant: broken, .. } = violation.clone();
    let kmb = Kmb {
        vopr_version: "0.1.0".into(),
        system_version: "0.1.0".into(),
        case,
        origin: Origin::Run { seed, scenario: scenario.name.into() },
        expected: Some(violation),
        digest: Some(digest),
    };
    let here = directory();
    assert_eq!(Kmb::read(&kmb.write_new(here.path()).unwrap()).unwrap(), kmb);
    assert_eq!(Comparison::of(&kmb, &outcome), Comparison::Same);
    let Cause { invariant, shape, failures } = Data::read(here.path()).unwrap().causes().remove(0);
    let group = Cause { invariant, shape, failures };
    assert_eq!((group.invariant, group.failures), (broken, vec![0]));
}

#[test]
fn a_log_is_written_and_read() {
    let finding = Finding {
        file: "a.kmb".into(),
        name: "a".into(),
        target: "clock".into(),
        scenario: "clock_drift".into(),
        rule: rule(),
        reproduced: true,
        runs: 1,
        minimized: None,
        shape: None,
    };
    let progress = Progress {
        target: "clock".into(),
        milliseconds: 1,
        runs: 2,
        violated: 1,
        reached: Progress::default().reached,
        corpus: 3,
        deaths: 0,
        checks: [("liveness".to_string(), 2)].into(),
        properties: [].into(),
    };
    let here = directory();
    let mut log = Log::open(here.path(), "first").unwrap();
    let records =
        [Record::Progress(progress.clone()), Record::Found { target: "clock".into(), finding: finding.clone() }];
    for record in records.clone() {
        log.write(record).unwrap();
    }
    // What is written today is read as the same.
    log.write_progress(progress, 1).unwrap();
    log.write_found(&finding, Some("a start")).unwrap();
    let read: Vec<_> = campaign_log::read(here.path()).unwrap().map(|line| line.record).collect();
    assert_eq!(read, [records.clone(), records].concat());
    assert_eq!(engine::campaigns::causes::groups(&[finding.clone(), finding]), [[0, 1]]);
}

#[test]
fn a_campaign_and_its_worker_are_set_up() {
    let campaign = Campaign {
        name: "nightly".into(),
        system: &SYSTEMS[0],
        bugs: Vec::new(),
        targets: vec![Target::find(&SYSTEMS[0], "clock", None).unwrap()],
        scenario_file: None,
        time: None,
        runs: Some(1),
        jobs: 1,
        corpus: "corpus".into(),
        output_directory: "failures".into(),
        stop_on_first: false,
        stop_on: Vec::new(),
        seed: 1,
    };
    let known = Known { target: "clock".into(), rule: rule(), file: "a.kmb".into() };
    let mut options = Options {
        target: known.target,
        scenario_file: None,
        system: campaign.system,
        bugs: Vec::new(),
        ignored: Vec::new(),
        toward: None,
        output_dir: "failures".into(),
        corpus: campaign.corpus(&campaign.targets[0]),
        seeds: Vec::new(),
        last_input: "last".into(),
        shut_out: "shut-out".into(),
        seed: 1,
        runs: None,
        milliseconds: None,
        shared: false,
        known: vec![known.rule],
    };
    let status = Message::Status {
        runs: 1,
        violated: 0,
        slots: Vec::new(),
        slots_of_corpus: Vec::new(),
        checks: Vec::new(),
        ignored: [].into(),
        properties: [].into(),
    };
    let kind = |message: &Message| match message {
        Message::Status { .. } => "status",
        Message::Again(BrokenRule { .. }) => "again",
        Message::Found(_) | Message::NotSaved { .. } | Message::Met { .. } | Message::Done => "other",
    };
    for message in [status, Message::Again(options.known.remove(0))] {
        assert_eq!(serde_json::to_value(&message).unwrap()["kind"], kind(&message));
    }
}

#[test]
fn a_case_runs_under_the_names_of_the_first_release() {
    let mut what = sim::What::Isolate { target: sim::Target::Primary, duration: sim::time::MILLISECOND };
    *what.duration_mut().expect("it lasts") = sim::time::SECOND;
    assert_eq!(what.duration(), Some(sim::time::SECOND));
    let when = sim::When::After { watch: sim::Watch::Committed, replica: None, count: 1, delay: 0 };
    let mut case = ScenarioType::Baseline.create_scenario().random_case("vsr", &[], 1);
    case.actions = vec![sim::Action { when, what }];
    let mut engine = vopr::engine::Engine::for_case(&case).unwrap();
    engine.run(&case, true);
    assert!(matches!(engine.fates().actions(), [sim::fates::ActionFate::Done { .. }]));

    let mut out = [0; 40];
    assert_eq!(vopr::fuzz_entry::cross_over("clock", &[1; 32], &[2; 48], &mut out, 0), 40);
    assert_eq!((out[15], out[16]), (1, 2));
}
