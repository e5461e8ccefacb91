//! `openraft` on its own runtime, that of tokio: an example for libraries that need one. The crate then draws random numbers
//! from the operating system's, so each run is inside of `hermetic::run`.

extern crate api as vopr;

use scenarios::Scenario;
use sim::base::time::MILLISECOND;
use sim::plan::{Target, Trigger};
use sim::{Action, ActionKind, Mark, Outcome, RunOptions, System, Verdict, When, World};

/// The adapter, with another runtime.
#[path = "../src/content.rs"]
mod content;
#[path = "../src/members.rs"]
mod members;
#[path = "../src/network.rs"]
mod network;
#[path = "../src/node.rs"]
mod node;
#[path = "../src/storage.rs"]
mod storage;
#[path = "../src/store.rs"]
mod store;
#[path = "../src/types.rs"]
mod types;

mod runtime {
    use std::io::Cursor;

    pub const IS_TOKIO: bool = true;

    openraft::declare_raft_types!(
        pub Types:
            D = Vec<u8>,
            R = (),
            NodeId = u64,
            Node = (),
            AsyncRuntime = openraft::TokioRuntime,
    );
}

const NAME: &str = "openraft";

type OpenRaft = vopr::async_host::Host<node::Node>;

fn run(scenario: &str, seed: u64) -> Outcome {
    let scenario = Scenario::find(scenario).expect("it is built in").of_system::<OpenRaft>();
    let mut case = scenario.random_case(OpenRaft::NAME, &[], seed);
    // In one run of 25, no crash of the scenario hits an uncommitted entry. This one always does.
    if case.marks.contains(&Mark::CrashedWithUncommitted) {
        let when = When::After { watch: Trigger::Appended, replica: None, count: 20, delay: 0 };
        case.actions.push(Action { when, what: ActionKind::Crash { target: Target::Subject, down: MILLISECOND } });
    }
    hermetic::run(seed, || World::of::<OpenRaft>().run(&case, RunOptions::PLAIN))
}

#[test]
fn openraft_serves_its_clients_on_tokio() {
    for scenario in ["baseline", "crash_during_commit"] {
        for seed in 0..20 {
            let outcome = run(scenario, seed);
            assert!(matches!(outcome.verdict, Verdict::Passed), "{scenario}, {seed}: {:?}", outcome.verdict);
        }
    }
}

#[test]
fn the_same_case_gives_the_same_trace() {
    for seed in 0..20 {
        assert_eq!(run("baseline", seed).digest, run("baseline", seed).digest, "{seed}");
    }
}
