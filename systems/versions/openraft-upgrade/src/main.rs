//! `vopr` with a rolling upgrade from `openraft` 0.9.24 to 0.9.25 in addition to its other systems.

use vopr::SystemEntry;
use vopr::async_host::{Host, Upgrade, Versions};

struct ToNewest;

impl Versions for ToNewest {
    const NAME: &'static str = "openraft+upgrade";
    type Old = old::node::Node;
    type New = new::node::Node;
}

type Upgraded = Host<Upgrade<ToNewest>>;

fn main() -> std::process::ExitCode {
    static SYSTEMS: [SystemEntry; 1] = [SystemEntry::of::<Upgraded>()];
    vopr::add_systems(&SYSTEMS);
    vopr::main()
}

#[cfg(test)]
mod tests {
    use scenarios::Scenario;
    use sim::RunOptions;
    use sim::{System, Verdict, World};

    use super::Upgraded;

    fn verdicts(scenario: &str) -> impl Iterator<Item = Verdict> {
        let scenario = Scenario::from_toml(scenario).expect("a scenario").of_system::<Upgraded>();
        let mut world = World::of::<Upgraded>();
        (1..=20).map(move |seed| world.run(&scenario.random_case(Upgraded::NAME, &[], seed), RunOptions::PLAIN).verdict)
    }

    #[test]
    fn both_versions_serve_during_the_upgrade() {
        for verdict in verdicts(include_str!("../../../tests/libraries/rolling-upgrade.toml")) {
            assert_eq!(verdict, Verdict::Passed);
        }
    }

    #[test]
    fn a_leader_of_the_old_version_has_its_bug() {
        let mut verdicts = verdicts(include_str!("../../../../results/findings/openraft-0.9.24/seven-replicas.toml"));
        assert!(
            verdicts
                .any(|it| matches!(it, Verdict::Violated(violation) if violation.rule == "committed without a quorum"))
        );
    }
}
