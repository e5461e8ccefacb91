//! The runs in results/findings of the bugs in raft, raftbare, noraft, openraft and omnipaxos: each still breaks its rule, and a
//! version without the bug passes the same plan. (Versions that need a workspace of their own are tested there. `.ci/run` replays the runs
//! of kimberlite.)
//!
//! `histories/` has a run for each planted bug of textbook-raft that has no scenario and is no needle. `passes/` has runs that
//! showed a mistake of an adapter. `symptoms/` has rare symptoms of known bugs.

use std::path::Path;

use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use malachite_system::{EarlierMalachite, Malachite};
use noraft_system::Noraft;
use omnipaxos_system::{OmniPaxos, OmniPaxosStrict};
use openraft_system::OpenRaft;
use raft_system::{Raft, RaftAlpha, RaftOptions};
use raftbare_system::Raftbare;
use scenarios::Scenario;
use sim::invariants::check_filter::CheckFilter;
use sim::{Case, RunOptions, System, Verdict, World};
use textbook_raft::TextbookRaft;

/// The failure files in a folder of results/findings.
fn files(folder: &str) -> Vec<(String, Failure)> {
    files_in(&Path::new("../../results/findings").join(folder))
}

fn files_in(folder: &Path) -> Vec<(String, Failure)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let mut files: Vec<_> = folder.read_dir().expect("a folder").map(|entry| entry.expect("an entry").path()).collect();
    files.sort();
    files.retain(|file| file.extension().is_some_and(|ending| ending == "kmb"));
    assert!(!files.is_empty(), "{} has some", folder.display());
    files.into_iter().map(|file| (file.display().to_string(), Failure::read(&file).expect("a failure file"))).collect()
}

/// Runs the case with this system.
fn run<S: System>(kmb: &Failure) -> Verdict {
    let case = Case { system: S::NAME.to_string(), ..kmb.case.clone() };
    World::of::<S>().run(&case, RunOptions::PLAIN).verdict
}

/// Runs the case as far as its own violation: past the rules that name its bug sooner than they did when the file was written.
fn run_to_the_harm<S: System>(kmb: &Failure) -> Verdict {
    const SOONER: [&str; 2] = [
        "vsr_recovery_safety: acknowledged an entry before it was durable",
        "reconfiguration_safety: a replica that is no member stands for election",
    ];
    let mut case = kmb.case.clone();
    case.checks.ignore(SOONER.map(String::from));
    World::of::<S>().run(&case, RunOptions::PLAIN).verdict
}

/// Asserts that each run in the folder breaks its rule in `Found`, and none in `Fixed`.
fn show<Found: System, Fixed: System>(folder: &str) {
    show_files::<Found, Fixed>(files(folder));
}

fn show_files<Found: System, Fixed: System>(files: Vec<(String, Failure)>) {
    for (name, kmb) in files {
        assert_eq!(kmb.case.system, Found::NAME, "{name}");
        let expected = kmb.expected.as_ref().expect("a violation");
        match run_to_the_harm::<Found>(&kmb) {
            Verdict::Violated(violation) => assert!(expected.matches(&violation), "{name}: {violation:?}"),
            verdict => panic!("{name}: {verdict:?}"),
        }
        let verdict = run::<Fixed>(&kmb);
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}, {}: {verdict:?}", Fixed::NAME);
    }
}

#[test]
fn the_run_of_raft_shows_its_bug_and_the_fixed_version_passes() {
    show::<RaftAlpha, Raft>("raft-0.6.0-alpha");
}

#[test]
fn the_runs_of_malachite_show_its_bugs_and_the_fixed_version_passes() {
    show::<EarlierMalachite, Malachite>("malachite-0.5.0");
}

#[test]
fn the_runs_of_raft_0_7_0_show_its_bugs_and_pass_where_the_user_avoids_them() {
    for (name, kmb) in files("raft-0.7.0") {
        let expected = kmb.expected.as_ref().expect("a violation");
        let verdict = if kmb.case.system == RaftOptions::NAME { run::<RaftOptions>(&kmb) } else { run::<Raft>(&kmb) };
        match verdict {
            Verdict::Violated(violation) => assert!(expected.matches(&violation), "{name}: {violation:?}"),
            verdict => panic!("{name}: {verdict:?}"),
        }
        let mut careful = Case { bugs: Vec::new(), ..kmb.case.clone() };
        (careful.config.cluster.preferred_leader, careful.config.cluster.pre_vote) = (0, 0);
        (careful.config.cluster.check_quorum, careful.config.cluster.batching) = (1, 0);
        careful.config.cluster.reads_past_log = careful.config.cluster.reads_past_log.min(1);
        let verdict = World::of::<Raft>().run(&careful, RunOptions::PLAIN).verdict;
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
}

/// Asserts that each run in the folder breaks its rule, and none without the mistakes of the user that are switched on.
/// `others` are the rules of further findings, which those runs meet.
fn show_unless_avoided<S: System>(folder: &str, others: &[&str]) {
    for (name, kmb) in files(folder) {
        let expected = kmb.expected.as_ref().expect("a violation");
        match run::<S>(&kmb) {
            Verdict::Violated(violation) => assert!(expected.matches(&violation), "{name}: {violation:?}"),
            verdict => panic!("{name}: {verdict:?}"),
        }
        if kmb.case.bugs.is_empty() {
            continue; // nothing a user does avoids it
        }
        let careful = Case { bugs: Vec::new(), checks: CheckFilter::of(others), ..kmb.case.clone() };
        let verdict = World::of::<S>().run(&careful, RunOptions::PLAIN).verdict;
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
}

#[test]
fn the_runs_of_openraft_show_its_bugs_and_pass_where_the_user_avoids_them() {
    show_unless_avoided::<OpenRaft>("openraft-0.9.25", &[]);
}

#[test]
fn the_runs_of_raftbare_show_its_bugs_and_pass_where_the_user_avoids_them() {
    show_unless_avoided::<Raftbare>("raftbare-0.2.2", &["needless_view_change: left a primary that it hears"]);
}

#[test]
fn the_runs_of_noraft_show_its_bugs_and_pass_where_the_user_avoids_them() {
    show_unless_avoided::<Noraft>("noraft-0.7.1", &[]);
}

#[test]
fn the_runs_of_raftbare_pass_in_its_successor() {
    for (name, kmb) in files("raftbare-0.2.2") {
        let case = Case { system: Noraft::NAME.to_string(), bugs: Vec::new(), ..kmb.case };
        let verdict = World::of::<Noraft>().run(&case, RunOptions::PLAIN).verdict;
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
}

#[test]
fn a_leader_of_openraft_that_restarts_reads_nothing_from_the_past() {
    let text = include_str!("openraft-power-losses.toml");
    let scenario = Scenario::from_toml(text).expect("a scenario").of_system::<OpenRaft>();
    let mut world = World::of::<OpenRaft>();
    for seed in 1..=40 {
        assert_eq!(
            world.run(&scenario.random_case(OpenRaft::NAME, &[], seed), RunOptions::PLAIN).verdict,
            Verdict::Passed,
            "{seed}"
        );
    }
}

#[test]
fn the_runs_of_omnipaxos_leave_a_replica_behind_and_clients_served() {
    let (strict, others): (Vec<_>, Vec<_>) =
        files("omnipaxos-0.2.4").into_iter().partition(|(_, kmb)| kmb.case.system == OmniPaxosStrict::NAME);
    assert_eq!((strict.len(), others.len()), (2, 3));
    show_files::<OmniPaxosStrict, OmniPaxos>(strict);
}

#[test]
fn omnipaxos_fails_its_clients_only_with_snapshots_or_batches() {
    for (name, mut kmb) in files("omnipaxos-0.2.4").into_iter().filter(|(_, kmb)| kmb.case.system == OmniPaxos::NAME) {
        let expected = kmb.expected.as_ref().expect("a violation");
        assert!(
            matches!(run::<OmniPaxos>(&kmb), Verdict::Violated(violation) if expected.matches(&violation)),
            "{name}"
        );
        kmb.case.actions.retain(|action| !matches!(action.what, sim::ActionKind::Tune { .. }));
        assert!(!matches!(run::<OmniPaxos>(&kmb), Verdict::Violated(_)), "{name}");
    }
}

#[test]
fn the_runs_of_earlier_versions_of_omnipaxos_pass() {
    for folder in ["omnipaxos-0.2.0", "omnipaxos-0.2.2"] {
        for (name, kmb) in files(folder) {
            assert_eq!(kmb.case.system, folder, "{name}");
            let verdict = run::<OmniPaxos>(&kmb);
            assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
        }
    }
}

/// The runs of 0.9.24, and the first random runs of its scenario files, of which some break a rule there.
#[test]
fn the_runs_of_an_earlier_version_of_openraft_pass() {
    for (name, kmb) in files("openraft-0.9.24") {
        assert_eq!(kmb.case.system, "openraft-0.9.24", "{name}");
        let verdict = run::<OpenRaft>(&kmb);
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
    let seven = include_str!("../../results/findings/openraft-0.9.24/seven-replicas.toml");
    let restart = include_str!("../../results/findings/openraft-0.9.24/restart-without-log.toml");
    for text in [seven, restart] {
        let scenario = Scenario::from_toml(text).expect("a scenario").of_system::<OpenRaft>();
        for seed in 1..=20 {
            let verdict = World::of::<OpenRaft>()
                .run(&scenario.random_case(OpenRaft::NAME, &[], seed), RunOptions::PLAIN)
                .verdict;
            assert_eq!(verdict, Verdict::Passed, "{} {seed}", scenario.name);
        }
    }
}

/// A planted bug that no run shows may do no harm at all. Those with a scenario are caught in the tests of their crate.
#[test]
fn bugs_of_the_textbook_without_a_scenario_are_shown_by_runs_that_pass_without_them() {
    let mut runs = files_in(Path::new("../../corpus/needles"));
    runs.retain(|(_, kmb)| kmb.case.system == TextbookRaft::NAME);
    runs.extend(files_in(Path::new("histories")));
    for bug in TextbookRaft::BUGS.iter().filter(|bug| bug.scenarios.is_empty()) {
        let shows = |kmb: &Failure| {
            let expected = kmb.expected.as_ref().expect("a violation");
            kmb.case.bugs == [bug.name] && bug.caught_by.iter().any(|name| *name == expected.invariant)
        };
        assert!(runs.iter().any(|(_, kmb)| shows(kmb)), "{} has neither a scenario nor a run", bug.name);
    }
    for (name, kmb) in runs {
        let expected = kmb.expected.as_ref().expect("a violation");
        let mut world = World::of::<TextbookRaft>();
        let shown = run_to_the_harm::<TextbookRaft>(&kmb);
        assert!(matches!(&shown, Verdict::Violated(violation) if expected.matches(violation)), "{name}: {shown:?}");
        let verdict = world.run(&Case { bugs: Vec::new(), ..kmb.case.clone() }, RunOptions::PLAIN).verdict;
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
}

#[test]
fn rare_symptoms_have_the_diagnosis_of_their_known_bug() {
    for (name, kmb) in files_in(Path::new("symptoms")) {
        let (verdict, known) = match kmb.case.system.as_str() {
            "raft" => (run::<Raft>(&kmb), include_str!("../raft/known.toml")),
            "noraft" => (run::<Noraft>(&kmb), include_str!("../noraft/known.toml")),
            "omnipaxos-strict" => (run::<OmniPaxosStrict>(&kmb), include_str!("../omnipaxos/known.toml")),
            "openraft" => (run::<OpenRaft>(&kmb), include_str!("../openraft/known.toml")),
            "malachite" => (run::<Malachite>(&kmb), include_str!("../malachite/known.toml")),
            "raftbare" => (run::<Raftbare>(&kmb), include_str!("../raftbare/known.toml")),
            "kimberlite" => (
                kimberlite::world().run(&kmb.case, RunOptions::PLAIN).verdict,
                include_str!("../kimberlite/known.toml"),
            ),
            "kimberlite+parts" => (
                kimberlite::parts_world().run(&kmb.case, RunOptions::PLAIN).verdict,
                include_str!("../kimberlite/known-parts.toml"),
            ),
            other => panic!("{name}: {other}"),
        };
        let Verdict::Violated(violation) = verdict else { panic!("{name}: {verdict:?}") };
        let (_, diagnosis) = violation.rule.split_once("; ").expect(&name);
        let whole = format!("{}: {}", violation.invariant, violation.rule);
        assert!(
            [diagnosis, &whole].iter().any(|rule| known.contains(&format!("rule = \"{rule}\""))),
            "{name}: {whole}"
        );
    }
}

/// What a search found in an adapter, and not in the library.
#[test]
fn mistakes_of_adapters_stay_corrected() {
    for (name, kmb) in files_in(Path::new("passes")) {
        let verdict = match kmb.case.system.as_str() {
            "noraft" => run::<Noraft>(&kmb),
            "omnipaxos" => run::<OmniPaxos>(&kmb),
            "openraft" => run::<OpenRaft>(&kmb),
            "raft" => run::<Raft>(&kmb),
            "raftbare" => run::<Raftbare>(&kmb),
            "textbook-raft" => run::<TextbookRaft>(&kmb),
            other => panic!("{name}: {other}"),
        };
        assert!(!matches!(verdict, Verdict::Violated(_)), "{name}: {verdict:?}");
    }
}

#[test]
fn a_failure_of_a_raft_is_explained_and_drawn_in_its_own_words() {
    use engine::analysis::{explain, timeline};
    use engine::systems::{self, Engine, SystemEntry};

    systems::add(const { &[SystemEntry::of::<Raftbare>()] });
    let kmb = Failure::read(Path::new("../../results/findings/raftbare-0.2.2/vote-ignores-term.kmb")).unwrap();
    vopr::for_macros::register_systems();
    let mut engine = Engine::for_case(&kmb.case).unwrap();
    let outcome = engine.run(&kmb.case, RunOptions::RECORDED);
    let Verdict::Violated(violation) = &outcome.verdict else { panic!("{outcome:?}") };
    let steps = explain::explain(&kmb.case, engine.recorded(), &engine.outcomes().begun(), violation).steps;
    let show = timeline::text::Show { messages: true };
    let drawn = timeline::text::render(&timeline::build::timeline(&kmb, &engine, &outcome), 120, show);
    let text = steps.into_iter().fold(drawn, |text, step| text + " " + &step.text);
    let words: Vec<&str> = text.split(|symbol: char| !symbol.is_alphanumeric() && symbol != '_').collect();
    for own in ["term", "leader", "index", "AppendEntries", "leader_completeness"] {
        assert!(words.contains(&own), "{own}: {text}");
    }
    for vsr in ["view", "primary", "backup", "op", "ops", "normal", "Prepare", "PrepareOk", "DoViewChange"] {
        assert!(!words.contains(&vsr), "{vsr}: {text}");
    }
}

/// docs/findings labels these as slow.
#[test]
fn only_these_stalls_end_by_themselves() {
    vopr::for_macros::register_systems();
    let mut slow = Vec::new();
    for folder in [
        "raft-0.7.0",
        "raftbare-0.2.2",
        "noraft-0.7.1",
        "omnipaxos-0.2.4",
        "openraft-0.9.25",
        "c-raft-0.15.0",
        "kimberlite-vsr-0.9.1",
    ] {
        for (name, kmb) in files(folder) {
            let is_stall = kmb.expected.is_some_and(|it| sim::invariants::is_absence(&it.invariant));
            let verdict = || {
                engine::execute::executor::patient_verdict(
                    engine::systems::Engine::for_case(&kmb.case).unwrap(),
                    Known::default(),
                    &kmb.case,
                )
            };
            if is_stall && !matches!(verdict(), Verdict::Violated(_)) {
                slow.push(name.rsplit('/').next().unwrap().to_string());
            }
        }
    }
    slow.sort();
    assert_eq!(slow, ["old-number-blocks-commits.kmb", "voters-ignore-each-other.kmb"]);
}
