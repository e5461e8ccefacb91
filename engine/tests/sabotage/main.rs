//! Generated sabotage: each workload, with each defect in each of its operations, from each moment on.
//!
//! No variant passes, unless [`is_allowed`] says why. The export of each run gets the verdict of that run.

mod node;

use std::collections::BTreeSet;

use engine::analysis::check;
use engine::analysis::export::{Tool, export};
use engine::stored::kmb::{Failure, Origin};
use engine::systems::{self, SystemEntry};
use node::{ASKED, Defect, Node, Onset, VARIANT, Variant};
use scenarios::Scenario;
use sim::base::time::{MILLISECOND, SECOND};
use sim::history::{self, Clients, History, StateMachine, Turn, Witness, Workload};
use sim::workloads::{Named, Set, named, names, set};
use sim::{Action, ActionKind, Case, Config, RunOptions, System, Time, Verdict, When, World};

const DEFECTS: [Defect; 6] = [
    Defect::Refuses,
    Defect::AnswersEmpty,
    Defect::DoesNothing,
    Defect::RepeatsEffect,
    Defect::RepeatsAnswer,
    Defect::Hangs,
];
const ONSETS: [Onset; 3] = [Onset::Start, Onset::AfterTen, Onset::AfterRestart];
/// Besides each workload's default level, those that let most pass.
const LEVELS: [(&str, &str); 6] = [
    ("register", "sequential"),
    ("transactions", "read-uncommitted"),
    ("rw-register", "read-uncommitted"),
    ("bank", "overdraft"),
    ("lock", "mutex"),
    ("queue", "at-least-once"),
];
/// A restart among the requests, and one after the clients have sent their shares.
const EARLY: Time = 150 * MILLISECOND;
const LATE: Time = 2 * SECOND;

/// Whether the workload allows a defect.
#[allow(clippy::match_same_arms, reason = "each arm has its own reason")]
fn is_allowed(workload: &str, operation: &str, defect: Defect) -> bool {
    use Defect::{DoesNothing, Hangs, Refuses, RepeatsAnswer, RepeatsEffect};
    match (workload, operation, defect) {
        (.., Refuses | Hangs) => false,
        // A read has no effect to leave out or to repeat.
        (_, "read" | "get" | "getasof" | "poll" | "watch" | "list_committed_offsets", DoesNothing | RepeatsEffect) => {
            true
        }
        // Final watches all find the same data.
        ("watch", "catch-up", DoesNothing | RepeatsEffect | RepeatsAnswer) => true,
        // An echo has no data.
        ("echo", _, DoesNothing | RepeatsEffect | RepeatsAnswer) => true,
        // A second execution right after the first changes nothing.
        ("register" | "rw-register" | "set" | "broadcast", _, RepeatsEffect) => true,
        (_, "acquire" | "release" | "delete" | "commit_offsets", RepeatsEffect) | ("store", "put", RepeatsEffect) => {
            true
        }
        // Ids may have gaps, and this queue may deliver twice.
        ("ids", _, RepeatsEffect) | ("queue at-least-once", "enqueue", RepeatsEffect) => true,
        // A store may keep the events that it is allowed to discard.
        ("watch", "compact", _) => true,
        _ => workload.split_once(' ').is_some_and(|(name, _)| is_allowed(name, operation, defect)),
    }
}

fn case(seed: u64, restart: Time) -> Case {
    let baseline = Scenario::find("baseline").unwrap().of_system::<Node>().random_case(<Node>::NAME, &[], seed);
    let mut config = Config { heal_max: 3 * SECOND, ..Config::default() };
    (config.cluster.replicas, config.cluster.replication_quorum, config.cluster.view_change_quorum) = (1, 1, 1);
    let actions = vec![Action { when: When::At(restart), what: ActionKind::PowerLoss { down: MILLISECOND } }];
    Case { config, actions, marks: Vec::new(), ..baseline }
}

fn world<S: System>() -> World {
    let mut world = World::of::<S>();
    world.leave_out_coverage();
    world
}

/// Requires that the correct node passes, and returns its operations.
fn operations<S: System>(clients: Option<Clients>) -> BTreeSet<String> {
    VARIANT.set(Variant { clients, sabotage: None });
    ASKED.take();
    let mut world = world::<S>();
    for (seed, restart) in (0..10).flat_map(|seed| [(seed, EARLY), (seed, LATE)]) {
        assert_eq!(world.run(&case(seed, restart), RunOptions::PLAIN).verdict, Verdict::Passed, "seed {seed}");
    }
    ASKED.take().into_iter().collect()
}

fn sabotage(operation: &str, defect: Defect, onset: Onset) {
    VARIANT.with_borrow_mut(|variant| variant.sabotage = Some((operation.into(), defect, onset)));
}

fn workloads() -> impl Iterator<Item = Named> {
    let defaults = names().filter_map(|name| named(name, None).ok().filter(|named| named.name() == name));
    defaults.chain(LEVELS.map(|(name, level)| named(name, Some(level)).unwrap()))
}

fn title(workload: Named) -> String {
    format!("{} {}", workload.name(), workload.level().unwrap_or_default())
}

/// The variants of a workload that get a wrong verdict.
fn misjudged<S: System>(title: &str, clients: Option<Clients>) -> Vec<String> {
    let (has_proof, mut wrong, mut world) = (clients.is_some(), Vec::new(), world::<S>());
    for operation in operations::<S>(clients) {
        for (defect, onset) in DEFECTS.into_iter().flat_map(|defect| ONSETS.map(|onset| (defect, onset))) {
            sabotage(&operation, defect, onset);
            let mut run = |seed, restart| world.run(&case(seed, restart), RunOptions::PLAIN).verdict;
            let fails = |verdict| matches!(verdict, Verdict::Violated(_));
            let is_right = if is_allowed(title, &operation, defect) {
                run(1, EARLY) == Verdict::Passed
            } else if has_proof && defect != Defect::RepeatsEffect {
                // A dead operation fails every run, even if it dies after the traffic.
                fails(run(1, EARLY)) && fails(run(2, LATE))
            } else {
                (0..20).any(|seed| fails(run(seed, EARLY)))
            };
            if !is_right {
                wrong.push(format!("{title}: {operation} {defect:?} {onset:?}"));
            }
        }
    }
    wrong
}

#[test]
fn no_defect_of_an_operation_passes() {
    let wrong: Vec<_> = workloads().flat_map(|it| misjudged::<Node>(&title(it), Some(it.clients()))).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn no_defect_of_the_default_store_passes_twenty_runs() {
    let wrong = misjudged::<Node<true>>("store", None);
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_proof_names_the_operation() {
    for (workload, operation, defect, rule) in [
        ("bank", "transfer", Defect::AnswersEmpty, "a covered transfer is always refused"),
        ("mutex", "acquire", Defect::AnswersEmpty, "the lock is never granted again"),
        ("lock", "release", Defect::AnswersEmpty, "a release never frees the lock"),
        ("watch", "delete", Defect::AnswersEmpty, "a deletion never finds its key"),
        ("watch", "watch", Defect::RepeatsAnswer, "an open stream does not catch up"),
        ("watch", "compact", Defect::Hangs, "requests are not answered"),
    ] {
        VARIANT.set(Variant { clients: Some(named(workload, None).unwrap().clients()), sabotage: None });
        sabotage(operation, defect, Onset::AfterRestart);
        let Verdict::Violated(violation) = world::<Node>().run(&case(1, LATE), RunOptions::PLAIN).verdict else {
            panic!("{rule}")
        };
        assert_eq!((violation.invariant, violation.rule), ("liveness", rule));
        assert!(violation.seen.contains(operation), "{violation:?}");
    }
}

#[test]
fn a_correct_node_passes_with_one_request_or_with_errors_for_refusals() {
    let mut world = world::<Node>();
    for (workload, seed) in workloads().flat_map(|workload| (0..5).map(move |seed| (workload, seed))) {
        let sabotage = Some(("acquire".into(), Defect::FailsForRefusal, Onset::AfterRestart));
        VARIANT.set(Variant {
            clients: Some(workload.clients()),
            sabotage: sabotage.filter(|_| workload.level() == Some("fencing")),
        });
        let mut case = case(seed, LATE);
        (case.config.workload.clients, case.config.workload.requests) = (1, 1);
        assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed, "{}, seed {seed}", title(workload));
    }
}

#[test]
fn an_export_gets_the_verdict_of_its_run() {
    const SYSTEMS: &[SystemEntry] = &[SystemEntry::of::<Node>()];
    systems::add(SYSTEMS);
    let (file, mut world) = (tempfile::NamedTempFile::new().unwrap(), world::<Node>());
    for workload in workloads() {
        for operation in operations::<Node>(Some(workload.clients())) {
            for defect in [Defect::AnswersEmpty, Defect::DoesNothing, Defect::RepeatsEffect] {
                sabotage(&operation, defect, Onset::AfterTen);
                let outcome = world.run(&case(3, EARLY), RunOptions::PLAIN);
                let kmb = Failure::new(
                    case(3, EARLY),
                    "1",
                    Origin::Run { seed: 3, scenario: "baseline".into() },
                    Some(&outcome),
                );
                std::fs::write(&file, export(&kmb, Tool::Elle).unwrap()).unwrap();
                match (outcome.verdict, check::file(file.path(), workload.import()).unwrap().verdict) {
                    (Verdict::Passed, history::Verdict::Valid) => {}
                    (Verdict::Violated(run), history::Verdict::Invalid(file))
                        if run.rule == file.rule || file.seen.starts_with(run.rule) => {}
                    both => panic!("{}: {operation} {defect:?}: {both:?}", title(workload)),
                }
            }
        }
    }
}

/// A user's workload, whose checker relies on the final reads being last.
#[derive(Clone)]
struct Own(Set);

impl Workload for Own {
    type Operation = set::Operation;
    type Output = set::Output;

    fn invariant(&self) -> &'static str {
        "own"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> set::Operation {
        self.0.generate(turn)
    }

    fn final_reads(&self) -> Vec<set::Operation> {
        self.0.final_reads()
    }

    fn state_machine(&self) -> Option<StateMachine> {
        self.0.state_machine()
    }

    fn check(&self, history: &History<set::Operation, set::Output>) -> history::Verdict {
        if history.is_sorted_by_key(|call| call.is_final) {
            self.0.check(history)
        } else {
            Witness::new("a call follows the final reads", "none", "one").into()
        }
    }
}

#[test]
fn each_operation_of_an_own_workload_has_to_succeed_after_the_faults() {
    let mut world = world::<Node>();
    for seed in 0..20 {
        let mut case = case(seed, LATE);
        (case.config.workload.clients, case.config.workload.requests) = (1, 20);
        VARIANT.set(Variant { clients: Some(Clients::of(Own(Set::strong()))), sabotage: None });
        assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed, "seed {seed}");
        sabotage("add", Defect::Refuses, Onset::AfterRestart);
        let verdict = world.run(&case, RunOptions::PLAIN).verdict;
        assert!(matches!(&verdict, Verdict::Violated(it) if it.seen.contains("`Add")), "seed {seed}: {verdict:?}");
    }
}
