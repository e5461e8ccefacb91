//! A scenario as code states it: a row of a phase's table, or one of a program of one's own. And the configurations that several
//! scenarios share.

use std::sync::OnceLock;

use sim::base::time::MILLISECOND;
use sim::config::spec::{Cluster, Disk, Workload};
use sim::{Action, Config, Mark};

use crate::palette::Palette;
use crate::script::Setup;
use crate::{Scenario, ScenarioType};

/// A scenario that is defined in Rust.
#[derive(Debug)]
pub struct Entry {
    /// Its name on the command line.
    pub name: &'static str,
    /// Its purpose, in one sentence.
    pub description: &'static str,
    /// Its faults, in words.
    pub faults: &'static str,
    /// The invariants that it targets.
    pub invariants: &'static [&'static str],
    /// The cluster, network, disks, clocks and workload.
    pub config: fn() -> Config,
    /// The faults and lies that may be added to its own.
    pub palette: Palette,
    /// Its script: draws the faults that it is about.
    pub baseline: fn(&mut Setup<'_>) -> Vec<Action>,
    /// What a run has to show; otherwise it is vacuous.
    pub marks: &'static [Mark],
}

/// The scenarios that the program has added.
static OWN: OnceLock<&'static [Entry]> = OnceLock::new();

/// Adds scenarios to the built-in ones. A program calls this once, before the command line.
///
/// # Panics
/// If a scenario has the name of another one or a configuration that asks for the impossible, or if scenarios were added before.
pub fn add(scenarios: &'static [Entry]) {
    for (place, entry) in scenarios.iter().enumerate() {
        let taken = ScenarioType::from_name(entry.name).is_some()
            || scenarios[..place].iter().any(|other| other.name == entry.name);
        assert!(!taken, "there are two scenarios with the name {}", entry.name);
        let checked = (entry.config)().check();
        assert!(checked.is_ok(), "{}: {}", entry.name, checked.unwrap_err());
    }
    assert!(OWN.set(scenarios).is_ok(), "scenarios are added once");
}

impl Scenario {
    /// All scenarios: the built-in ones in their order, then those that the program has [added](add).
    pub fn all() -> impl Iterator<Item = Scenario> {
        ScenarioType::ALL.iter().map(|kind| kind.create_scenario()).chain(Scenario::added())
    }

    fn added() -> impl Iterator<Item = Scenario> {
        let own = OWN.get().copied().unwrap_or_default();
        own.iter().map(|entry| Scenario::of_entry(entry, 0, None))
    }

    /// The scenario with this name.
    pub fn find(name: &str) -> Option<Scenario> {
        let built_in = ScenarioType::from_name(name).map(ScenarioType::create_scenario);
        let mut others = Scenario::added().chain(Scenario::attacks()).chain(Scenario::neutral());
        built_in.or_else(|| others.find(|scenario| scenario.name == name))
    }
}

/// Three replicas that may crash and do not lie. The clients are busy for at least the first second.
pub(crate) fn crash_config() -> Config {
    let config = Config::default();
    Config {
        workload: Workload {
            clients: 3,
            requests: 45,
            think_min: 5 * MILLISECOND,
            think_max: 110 * MILLISECOND,
            ..config.workload
        },
        heal_at: 2000 * MILLISECOND,
        ..config
    }
}

/// Short timeouts of replicas and clients, and requests for a long time.
pub(crate) fn short_timeouts_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { heartbeat: 30 * MILLISECOND, view_change_timeout: 120 * MILLISECOND, ..config.cluster },
        workload: Workload {
            clients: 4,
            requests: 120,
            think_min: 20 * MILLISECOND,
            think_max: 200 * MILLISECOND,
            timeout: 90 * MILLISECOND,
            ..config.workload
        },
        heal_at: 5000 * MILLISECOND,
        ..config
    }
}

/// The same, with replicas that replace a primary without a quorum or without progress. So the cluster guarantees to
/// serve its clients while a quorum is sound (`availability`).
pub(crate) fn available_config() -> Config {
    let config = short_timeouts_config();
    let (abdicate_timeout, commit_stall_timeout) = (150 * MILLISECOND, 200 * MILLISECOND);
    Config { cluster: Cluster { abdicate_timeout, commit_stall_timeout, ..config.cluster }, ..config }
}

/// Five replicas that may crash and do not lie. Two may be absent.
pub(crate) fn five_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { replicas: 5, replication_quorum: 3, view_change_quorum: 3, ..config.cluster },
        ..config
    }
}

/// The same, with a checkpoint every `interval` ops, and four times as many log slots plus the pipeline.
pub(crate) fn with_checkpoints(config: Config, interval: u32) -> Config {
    let log_slots = 4 * interval + u32::from(config.cluster.pipeline_max);
    Config { cluster: Cluster { checkpoint_interval: interval, log_slots, ..config.cluster }, ..config }
}

/// Disks that read and write 2 MB/s, one operation after the other: a few entries take as long as the disk needs to
/// begin. So a scrubber or a slow operation delays everything behind it.
pub(crate) fn queued_disk() -> Disk {
    Disk { bandwidth: 2_000_000, ..Config::default().disk }
}

/// Three replicas whose scrubbers read everything several times while the clients are busy.
pub(crate) fn scrub_config() -> Config {
    let config = crash_config();
    Config {
        disk: queued_disk(),
        cluster: Cluster { scrub_iops: 100, scrub_tour_max: 600 * MILLISECOND, ..config.cluster },
        workload: Workload { think_max: 220 * MILLISECOND, ..config.workload },
        heal_at: 3000 * MILLISECOND,
        ..config
    }
}

/// As `byzantine_config`, but larger and with timeouts that are so short that every replica leads once.
fn rotating_config(replicas: u8, quorum: u8, byzantine: u8) -> Config {
    let config = byzantine_config();
    Config {
        cluster: Cluster {
            replicas,
            replication_quorum: quorum,
            view_change_quorum: quorum,
            byzantine,
            heartbeat: 25 * MILLISECOND,
            view_change_timeout: 60 * MILLISECOND,
            ..config.cluster
        },
        workload: Workload { requests: 60, ..config.workload },
        heal_at: 3200 * MILLISECOND,
        ..config
    }
}

/// Six replicas of which one may lie, even as a primary that sends two entries for one position: 2 (r − n) + v > 2b.
pub(crate) fn equivocation_config() -> Config {
    rotating_config(6, 5, 1)
}

/// Seven replicas of which two may lie: r + v − n > 2b. With that many, the cluster stops while both are silent.
pub(crate) fn collusion_config() -> Config {
    rotating_config(7, 6, 2)
}

/// Five replicas of which one may lie, with the quorums that this needs. The timeouts of replicas and clients are
/// short, so that the liar soon becomes the primary, and each primary has requests to process. Replicas replace a primary
/// that commits nothing, so the cluster guarantees to serve its clients (`availability`).
pub(crate) fn byzantine_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster {
            replicas: 5,
            replication_quorum: 4,
            view_change_quorum: 4,
            byzantine: 1,
            heartbeat: 30 * MILLISECOND,
            view_change_timeout: 120 * MILLISECOND,
            commit_stall_timeout: 200 * MILLISECOND,
            ..config.cluster
        },
        workload: Workload { requests: 50, think_max: 140 * MILLISECOND, timeout: 90 * MILLISECOND, ..config.workload },
        heal_at: 3200 * MILLISECOND,
        ..config
    }
}

#[cfg(test)]
mod tests {
    use sim::base::time::MILLISECOND;
    use sim::plan::Target;
    use sim::protocol::observation::Fault;
    use sim::{ActionKind, Config, Mark};

    use super::*;
    use crate::Palette;
    use crate::script::at;

    const TWICE: Entry = Entry {
        name: "twice",
        description: "The primary crashes twice.",
        faults: "two crashes",
        invariants: &["durability"],
        config: Config::default,
        palette: Palette::faults(&[Fault::Loss]),
        baseline: |setup| {
            let crash = ActionKind::Crash { target: Target::Primary, down: 50 * MILLISECOND };
            vec![at(setup.span(100, 200), crash), at(setup.span(500, 600), crash)]
        },
        marks: &[Mark::Injected(Fault::Crash, 2)],
    };

    #[test]
    fn a_scenario_that_was_added_is_found_behind_the_built_in_ones() {
        assert!(Scenario::find("twice").is_none());
        add(&[TWICE]);
        let scenario = Scenario::find("twice").expect("it was added");
        let case = scenario.random_case("vsr", &[], 1);
        assert!(case.actions.len() >= 2 && case.marks == [Mark::Injected(Fault::Crash, 2)]);
        assert_ne!(case.actions[0], scenario.random_case("vsr", &[], 2).actions[0], "the time is drawn");
        assert_eq!(Scenario::all().last().map(|last| last.name), Some("twice"));
        let panics = |entries: &'static [Entry]| std::panic::catch_unwind(|| add(entries)).is_err();
        assert!(panics(&[TWICE]), "once");
        assert!(panics(&[Entry { name: "baseline", ..TWICE }]), "the name is taken");
    }
}
