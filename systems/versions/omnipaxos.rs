//! `vopr` with an earlier version of `omnipaxos` in addition to its other systems: what the workspaces of those versions
//! share. Each builds these files with its own version of the crate.

#[path = "../omnipaxos/src/adapter.rs"]
pub mod adapter;
#[cfg(test)]
#[path = "../omnipaxos/tests/cluster/mod.rs"]
pub mod cluster;
#[cfg(test)]
#[path = "kept.rs"]
mod kept;
#[path = "../omnipaxos/src/links.rs"]
pub mod links;
#[path = "../omnipaxos/src/storage.rs"]
pub mod storage;
#[path = "../omnipaxos/src/before_0_2_3.rs"]
pub mod version;

/// These versions do not show their phase, so no duties are checked.
pub mod duties {
    pub struct Duties;

    impl Duties {
        pub fn new<C>(_: &C) -> Self {
            Duties
        }
        pub fn reconnects(&mut self, _: u64) {}
        pub fn receives<S, M>(&mut self, _: &S, _: &M) {}
        pub fn mark_known_bug<S, M>(_: &S, _: &M) {}
        pub fn ticked<S>(&mut self, _: &S) {}
        pub fn neglected<S, M>(&mut self, _: &S, _: &[M]) -> Option<&'static str> {
            None
        }
    }
}

use std::process::ExitCode;

use vopr::SystemEntry;

/// The crate's version; the package has the same.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The system's name.
pub const NAME: &str = concat!("omnipaxos-", env!("CARGO_PKG_VERSION"));

type OmniPaxos = vopr::host::Host<adapter::Adapter>;

/// The command line with this system.
pub fn main() -> ExitCode {
    static SYSTEMS: [SystemEntry; 1] = [SystemEntry::of::<OmniPaxos>()];
    vopr::add_systems(&SYSTEMS);
    vopr::main()
}

/// Whether one of `runs` random runs of the scenario breaks this rule.
#[cfg(test)]
pub fn finds(scenario: &str, runs: u64, rule: &str) -> bool {
    let scenario = scenarios::ScenarioType::from_name(scenario).expect("it exists").create_scenario();
    let mut world = sim::World::of::<OmniPaxos>();
    (1..=runs).any(|seed| {
        let outcome = world.run(&scenario.random_case(NAME, &[], seed), sim::RunOptions::PLAIN);
        matches!(outcome.verdict, sim::Verdict::Violated(violation) if violation.rule == rule)
    })
}

#[test]
fn the_runs_of_the_findings_show_them() {
    kept::replay::<OmniPaxos>(NAME, 2);
}
