//! `vopr` with `openraft` 0.9.24 in addition to its other systems: the adapter of `../../src`, built with this version.
//!
//! The known bugs of this version, all fixed in 0.9.25 (results/findings/openraft.md): a leader may commit what no quorum has,
//! and may never send a snapshot to a replica that needs one. A replica may go by members that nobody agreed on, and
//! panics when entries that it still sends were replaced.

#[cfg(test)]
#[path = "../../kept.rs"]
mod kept;

use openraft_system::OpenRaft;
use vopr::SystemEntry;

static SYSTEMS: [SystemEntry; 1] = {
    let mut entry = SystemEntry::of::<OpenRaft>();
    // The adapter has the name of the newest version.
    entry.name = "openraft-0.9.24";
    entry.version = env!("CARGO_PKG_VERSION");
    [entry]
};

fn main() -> std::process::ExitCode {
    vopr::add_systems(&SYSTEMS);
    vopr::main()
}

#[cfg(test)]
mod tests {
    use openraft_system::OpenRaft;
    use scenarios::Scenario;
    use sim::RunOptions;
    use sim::{Verdict, World};

    /// Whether one of the first 20 random runs breaks this rule. `systems/tests` has the same runs of 0.9.25, which pass.
    fn finds(scenario: &str, rule: &str) -> bool {
        let scenario = Scenario::from_toml(scenario).expect("a scenario").of_system::<OpenRaft>();
        let mut world = World::of::<OpenRaft>();
        (1..=20).any(|seed| {
            let verdict = world.run(&scenario.random_case("openraft-0.9.24", &[], seed), RunOptions::PLAIN).verdict;
            matches!(verdict, Verdict::Violated(violation) if violation.rule == rule)
        })
    }

    #[test]
    fn a_commit_without_a_quorum_is_found() {
        let scenario = include_str!("../../../../results/findings/openraft-0.9.24/seven-replicas.toml");
        assert!(finds(scenario, "committed without a quorum"));
    }

    #[test]
    fn a_snapshot_that_is_never_sent_is_found() {
        let scenario = include_str!("../../../../results/findings/openraft-0.9.24/restart-without-log.toml");
        assert!(finds(scenario, "a replica that fell behind got no state in time"));
    }

    #[test]
    fn the_runs_of_the_findings_show_them() {
        crate::kept::replay::<OpenRaft>("openraft-0.9.24", 5);
    }
}
