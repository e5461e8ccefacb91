//! `vopr` with `openraft` 0.10 in addition to its other systems.
//!
//! It has none of the faults that results/findings/openraft.md lists, and so no kept failure files.

use openraft_system::OpenRaft;
use vopr::SystemEntry;

static SYSTEMS: [SystemEntry; 1] = {
    let mut entry = SystemEntry::of::<OpenRaft>();
    // The adapter for 0.9 has the name without a version.
    entry.name = "openraft-0.10";
    entry.version = env!("CARGO_PKG_VERSION");
    [entry]
};

fn main() -> std::process::ExitCode {
    vopr::add_systems(&SYSTEMS);
    vopr::main()
}

#[cfg(test)]
mod tests {
    use sim::RunOptions;
    use std::path::Path;

    use engine::stored::kmb::Failure;
    use openraft_system::OpenRaft;
    use scenarios::{Scenario, ScenarioType};
    use sim::{Verdict, World};

    #[test]
    fn scenarios_break_nothing() {
        let mut world = World::of::<OpenRaft>();
        let (mut runs, mut passed) = (0, 0);
        for scenario in ScenarioType::ALL.iter().map(|kind| kind.create_scenario().of_system::<OpenRaft>()) {
            if scenario.not_applicable::<OpenRaft>().is_none() {
                for seed in 1..=2 {
                    let verdict =
                        world.run(&scenario.random_case("openraft-0.10", &[], seed), RunOptions::PLAIN).verdict;
                    assert!(!matches!(verdict, Verdict::Violated(_)), "{}, seed {seed}: {verdict:?}", scenario.title());
                    runs += 1;
                    passed += u32::from(verdict == Verdict::Passed);
                }
            }
        }
        // The others were vacuous.
        assert!(runs == 44 && passed >= 40, "{passed} of {runs} runs");
    }

    /// The file broke its rule while `save_committed` did not wait for the disk.
    #[test]
    fn a_leader_that_restarts_reads_nothing_from_the_past() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("restarted-leader-reads-the-past.kmb");
        let kmb = Failure::read(&file).expect("a failure file");
        let verdict = World::of::<OpenRaft>().run(&kmb.case, RunOptions::PLAIN).verdict;
        assert!(!matches!(verdict, Verdict::Violated(_)), "{verdict:?}");
        passes(include_str!("../../../tests/openraft-power-losses.toml"), 10);
    }

    #[test]
    fn a_leader_that_removes_itself_is_succeeded() {
        passes(include_str!("../../../../results/findings/openraft-0.9.25/leader-removes-itself.toml"), 15);
    }

    fn passes(scenario: &str, seeds: u64) {
        let scenario = Scenario::from_toml(scenario).expect("a scenario").of_system::<OpenRaft>();
        let mut world = World::of::<OpenRaft>();
        for seed in 1..=seeds {
            let verdict = world.run(&scenario.random_case("openraft-0.10", &[], seed), RunOptions::PLAIN).verdict;
            assert_eq!(verdict, Verdict::Passed, "{seed}");
        }
    }
}
