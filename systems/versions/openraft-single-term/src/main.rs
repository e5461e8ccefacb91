//! `vopr` with `openraft` and its feature `single-term-leader` in addition to its other systems.

use openraft_system::OpenRaft;
use vopr::SystemEntry;

static SYSTEMS: [SystemEntry; 1] = [SystemEntry::of::<OpenRaft>()];

fn main() -> std::process::ExitCode {
    vopr::add_systems(&SYSTEMS);
    vopr::main()
}

#[cfg(test)]
mod tests {
    use sim::RunOptions;
    use std::collections::BTreeSet;

    use scenarios::Scenario;
    use sim::{System, Verdict, World};

    use super::OpenRaft;

    /// Finding 11 of results/findings/openraft.md. `systems/tests` has the same runs without the feature, which pass.
    #[test]
    fn two_candidates_split_the_vote_for_good() {
        let scenario = Scenario::from_toml(include_str!("../../../tests/libraries/leader-gone.toml"));
        let (scenario, mut world) = (scenario.expect("a scenario").of_system::<OpenRaft>(), World::of::<OpenRaft>());
        let rule = |seed| match world.run(&scenario.random_case(OpenRaft::NAME, &[], seed), RunOptions::PLAIN).verdict {
            Verdict::Violated(violation) => Some(violation.rule),
            _ => None,
        };
        let rules: BTreeSet<_> = (1..=20).map(rule).collect();
        assert_eq!(rules, BTreeSet::from([None, Some("a quorum that could serve does not")]));
    }
}
