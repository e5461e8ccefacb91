//! Each checker in whole runs: systems that keep its promise pass, and those that break it are caught under its name.

mod calm_period;
mod central;
mod final_reads;
mod membership;

use central::{Central, Mode, TRIAL};
use membership::Member;
use scenarios::Scenario;
use sim::workloads::named;
use sim::{Case, RunOptions, System, Verdict, World};

const RUNS: usize = 1000;

/// Random runs of all scenarios that apply, in turns.
fn runs<S: System>(bugs: &[&str]) -> impl Iterator<Item = (Case, Verdict)> {
    let bugs: Vec<String> = bugs.iter().map(ToString::to_string).collect();
    let all = Scenario::all().map(Scenario::of_system::<S>);
    let scenarios: Vec<_> = all.filter(|scenario| scenario.not_applicable::<S>().is_none()).collect();
    assert!(scenarios.len() >= 15, "only {} scenarios apply", scenarios.len());
    let mut world = World::of::<S>();
    world.leave_out_coverage();
    (0..RUNS).map(move |run| {
        let case = scenarios[run % scenarios.len()].random_case(S::NAME, &bugs, run as u64);
        let verdict = world.run(&case, RunOptions::PLAIN).verdict;
        (case, verdict)
    })
}

fn assert_passes(runs: impl Iterator<Item = (Case, Verdict)>, what: &str) {
    let mut vacuous = Vec::new();
    for (case, verdict) in runs {
        match verdict {
            Verdict::Violated(violation) => panic!("{what}, {} with seed {}: {violation:?}", case.scenario, case.seed),
            Verdict::Vacuous(marks) => vacuous.push((case.scenario, marks)),
            Verdict::Passed => {}
        }
    }
    assert!(vacuous.len() <= RUNS / 20, "{what}: {} runs show nothing: {vacuous:?}", vacuous.len());
}

fn first_broken(mut runs: impl Iterator<Item = (Case, Verdict)>) -> Option<(&'static str, &'static str)> {
    runs.find_map(|run| if let Verdict::Violated(it) = run.1 { Some((it.invariant, it.rule)) } else { None })
}

/// `trial` is the name of a workload, and after a space its consistency level.
fn choose(trial: &str, mode: Mode) {
    let (name, level) = trial.split_once(' ').map_or((trial, None), |(name, level)| (name, Some(level)));
    TRIAL.set(Some((named(name, level).unwrap(), mode)));
}

fn passes(trial: &str, mode: Mode) {
    choose(trial, mode);
    assert_passes(runs::<Central>(&[]), &format!("{trial}, {mode:?}"));
}

fn catches(trial: &str, invariant: &str, modes: &[Mode]) {
    for mode in modes {
        choose(trial, *mode);
        let broken = first_broken(runs::<Central>(&[]));
        println!("{trial}, {mode:?}: {broken:?}");
        assert_eq!(broken.map(|broken| broken.0), Some(invariant), "{trial}, {mode:?}: {broken:?}");
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn registers() {
    passes("register", Mode::Exact);
    catches("register", "linearizability", &[Mode::StaleReads, Mode::Forgets, Mode::Twice, Mode::Denies]);
    passes("register sequential", Mode::StaleReads);
    catches("register sequential", "sequential_consistency", &[Mode::Alone, Mode::Forgets, Mode::Denies]);
}

#[test]
fn sets() {
    passes("set strong", Mode::Exact);
    catches("set strong", "set", &[Mode::StaleReads]);
    passes("set eventual", Mode::StaleReads);
    catches("set eventual", "set", &[Mode::Alone, Mode::Forgets, Mode::Denies]);
}

#[test]
fn counters() {
    passes("counter strong", Mode::Exact);
    catches("counter strong", "counter", &[Mode::StaleReads, Mode::Twice]);
    passes("pn-counter eventual", Mode::StaleReads);
    catches("pn-counter eventual", "counter", &[Mode::Alone, Mode::Forgets, Mode::Twice, Mode::Denies]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn logs() {
    passes("log", Mode::StaleReads);
    catches("log", "log", &[Mode::Alone, Mode::Forgets, Mode::Twice, Mode::Denies]);
    passes("kafka", Mode::Exact);
    catches("kafka", "log", &[Mode::Alone, Mode::Forgets]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn transactions_on_lists() {
    passes("list-append strict-serializable", Mode::Exact);
    catches("list-append strict-serializable", "isolation", &[Mode::StaleReads]);
    passes("list-append serializable", Mode::StaleReads);
    catches("list-append serializable", "isolation", &[Mode::Snapshots]);
    passes("list-append snapshot-isolation", Mode::Snapshots);
    catches("list-append snapshot-isolation", "isolation", &[Mode::LastWriteWins]);
    passes("list-append read-committed", Mode::Snapshots);
    catches("list-append read-committed", "isolation", &[Mode::Denies, Mode::Twice, Mode::Alone]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn transactions_on_registers() {
    passes("rw-register strict-serializable", Mode::Exact);
    catches("rw-register strict-serializable", "isolation", &[Mode::StaleReads, Mode::Forgets]);
    passes("rw-register snapshot-isolation", Mode::Snapshots);
    catches("rw-register serializable", "isolation", &[Mode::Snapshots]);
    catches("rw-register snapshot-isolation", "isolation", &[Mode::LastWriteWins]);
    passes("rw-register read-committed", Mode::LastWriteWins);
    catches("rw-register read-committed", "isolation", &[Mode::Denies]);
}

#[test]
fn ids_and_echoes() {
    passes("ids", Mode::Twice);
    catches("ids", "unique_ids", &[Mode::Alone, Mode::Forgets]);
    passes("echo", Mode::Alone);
    catches("echo", "echo", &[Mode::Lags]);
}

#[test]
fn watches() {
    passes("watch", Mode::StaleReads);
    catches("watch", "watch", &[Mode::Alone, Mode::Forgets, Mode::Twice, Mode::Denies]);
}

#[test]
fn banks() {
    passes("bank", Mode::StaleReads);
    catches("bank", "bank", &[Mode::Alone, Mode::Forgets, Mode::Twice, Mode::Denies]);
}

#[test]
fn locks() {
    passes("lock fencing", Mode::StaleReads);
    catches("lock fencing", "lock", &[Mode::Unfenced, Mode::Alone, Mode::Forgets, Mode::Denies]);
    passes("lock mutex", Mode::Exact);
    catches("lock mutex", "lock", &[Mode::Alone, Mode::Forgets]);
}

#[test]
fn queues() {
    passes("queue fifo", Mode::Exact);
    catches("queue exactly-once", "queue", &[Mode::Forgets, Mode::Twice, Mode::Denies]);
    catches("queue at-least-once", "queue", &[Mode::Forgets]);
    catches("queue fifo", "queue", &[Mode::Alone]);
}

#[test]
fn an_own_invariant_checks_the_end_of_a_run_without_clients() {
    assert_passes(runs::<Member>(&[]), "membership");
    assert_eq!(first_broken(runs::<Member>(&["never-updates"])), Some(("same_members", "the nodes stay split")));
}

#[test]
fn a_run_whose_check_saw_nothing_is_no_pass() {
    assert!(runs::<Member>(&["reports-nothing"]).take(50).all(|run| matches!(run.1, Verdict::Vacuous(_))));
}

#[test]
fn a_run_with_a_workload_repeats() {
    choose("list-append", Mode::Exact);
    let (mut one, mut other) = (World::of::<Central>(), World::of::<Central>());
    for (case, _) in runs::<Central>(&[]).take(40) {
        assert_eq!(
            one.run(&case, RunOptions::PLAIN).digest,
            other.run(&case, RunOptions::RECORDED).digest,
            "{}",
            case.scenario
        );
    }
}
