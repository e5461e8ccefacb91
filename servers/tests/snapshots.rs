//! A run of a cluster that continues from a snapshot of another run has the outcome of the whole run.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::path::Path;
use std::process::Command;

use scenarios::described::{Description, Inspection};
use scenarios::{Draw, Scenario};
use servers::Servers;
use sim::base::time::MILLISECOND;
use sim::{Action, ActionKind, Branch, Case, Onward, Plan, RunOptions, Runner, System, Target, When};

/// Two nodes of the example for Maelstrom's workload `lin-kv`.
fn cluster() -> &'static dyn Description {
    let python = Command::new("python3").args(["-ISc", "import sys; print(sys.executable)"]).output().unwrap();
    let python = String::from_utf8(python.stdout).unwrap();
    let text = format!(
        "nodes = 2\nmaelstrom = true\ncrashes = true\nworkload = 'lin-kv'\nnode = '{} -S {{here}}/workloads.py lin-kv'",
        python.trim()
    );
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/servers/maelstrom/cluster.toml");
    Box::leak(servers::describe(&text, &file).unwrap())
}

/// A case in which one node is down at the branch.
fn case(cluster: &'static dyn Description, end: u16) -> Case {
    let scenario = Scenario::find("mixed").unwrap().of_system::<Servers>().in_layout(cluster.layout());
    let at = |milliseconds, what| Action { when: When::At(milliseconds * MILLISECOND), what };
    let mut actions = vec![
        at(300, ActionKind::Crash { target: Target::Primary, down: 200 * MILLISECOND }),
        at(400, ActionKind::Branch { draws: end }),
        at(900, ActionKind::Heal),
    ];
    let mut draw = Draw::new(end.into(), "end");
    actions.extend(scenario.palette.random_what(&mut draw, &scenario.config).map(|what| at(600, what)));
    scenario.planned_case(Servers::NAME, &[], &Plan { bare: true, actions, ..Plan::default() })
}

fn worlds(cluster: &'static dyn Description) -> [Box<dyn Runner>; 2] {
    let mut worlds = [(); 2].map(|()| cluster.world(Inspection::default()));
    worlds[0].keep_snapshots(2, usize::MAX);
    worlds
}

#[test]
fn a_branch_of_a_plan_and_one_of_a_bisection_continue_from_a_snapshot() {
    let cluster = cluster();
    let [mut resuming, mut whole] = worlds(cluster);
    let mut digests = Vec::new();
    let bisected = |sample| (case(cluster, 1), Some(Branch { after: 200, onward: Onward::Reseeded(sample) }));
    for (number, (case, branch)) in
        (1..=3).map(|end| (case(cluster, end), None)).chain((1..=3).map(bisected)).enumerate()
    {
        let outcome = resuming.run(&case, RunOptions { branch, ..RunOptions::PLAIN });
        assert_eq!(outcome, whole.run(&case, RunOptions { branch, ..RunOptions::PLAIN }));
        assert_eq!(resuming.reached(), whole.reached());
        assert_eq!(resuming.resumed() > 0, number % 3 > 0, "run {number}");
        assert!(outcome.committed > 0 && !digests.contains(&outcome.digest), "{outcome:?}");
        digests.push(outcome.digest);
    }
}

#[test]
fn the_memory_of_the_processes_counts_against_the_limit_of_the_snapshots() {
    let cluster = cluster();
    let mut world = cluster.world(Inspection::default());
    world.keep_snapshots(2, 1 << 20);
    for end in 1..=2 {
        world.run(&case(cluster, end), RunOptions::PLAIN);
    }
    assert_eq!(world.resumed(), 0);
}
