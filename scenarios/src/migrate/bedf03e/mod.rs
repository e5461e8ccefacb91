//! The scenarios as the release bedf03e had them. Its inputs and its exported scenarios refer to these scripts, palettes and
//! clusters, so nothing here ever changes. `phases/` says what each scenario is for.

use std::sync::LazyLock;

use sim::base::time::{MILLISECOND, SECOND};
use sim::config::spec::{Cluster, Workload};
use sim::{Action, Config, Mark};

use crate::entry::Entry;
use crate::palette::Palette;
use crate::script::Setup;

mod phase_0;
mod phase_1;
mod phase_10;
mod phase_2;
mod phase_3;
mod phase_4;
mod phase_5;
mod phase_6;
mod phase_7;
mod phase_8;
mod phase_9;

/// The parts of an [`Entry`] that a case is made from.
struct Row {
    name: &'static str,
    config: fn() -> Config,
    palette: Palette,
    baseline: fn(&mut Setup<'_>) -> Vec<Action>,
    marks: &'static [Mark],
}

/// The scenario with this name.
pub(crate) fn find(name: &str) -> Option<&'static Entry> {
    static ENTRIES: LazyLock<Vec<Entry>> = LazyLock::new(|| {
        let phases = [
            phase_0::SCENARIOS,
            phase_1::SCENARIOS,
            phase_2::SCENARIOS,
            phase_3::SCENARIOS,
            phase_4::SCENARIOS,
            phase_5::SCENARIOS,
            phase_6::SCENARIOS,
            phase_7::SCENARIOS,
            phase_8::SCENARIOS,
            phase_9::SCENARIOS,
            phase_10::SCENARIOS,
        ];
        let entry = |&Row { name, config, palette, baseline, marks }: &Row| Entry {
            name,
            description: "",
            faults: "",
            invariants: &[],
            config,
            palette,
            baseline,
            marks,
        };
        phases.into_iter().flatten().map(entry).collect()
    });
    ENTRIES.iter().find(|entry| entry.name == name)
}

fn default_config() -> Config {
    Config { heal_max: 20 * SECOND, ..Config::default() }
}

fn crash_config() -> Config {
    let config = default_config();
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

fn five_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { replicas: 5, replication_quorum: 3, view_change_quorum: 3, ..config.cluster },
        ..config
    }
}

fn with_checkpoints(config: Config, interval: u32) -> Config {
    let log_slots = 4 * interval + u32::from(config.cluster.pipeline_max);
    Config { cluster: Cluster { checkpoint_interval: interval, log_slots, ..config.cluster }, ..config }
}

fn scrub_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster { scrub_iops: 100, scrub_tour_max: 600 * MILLISECOND, ..config.cluster },
        workload: Workload { think_max: 220 * MILLISECOND, ..config.workload },
        heal_at: 3000 * MILLISECOND,
        ..config
    }
}

fn byzantine_config() -> Config {
    let config = crash_config();
    Config {
        cluster: Cluster {
            replicas: 5,
            replication_quorum: 4,
            view_change_quorum: 4,
            byzantine: 1,
            heartbeat: 30 * MILLISECOND,
            view_change_timeout: 120 * MILLISECOND,
            ..config.cluster
        },
        workload: Workload { requests: 50, think_max: 140 * MILLISECOND, timeout: 90 * MILLISECOND, ..config.workload },
        heal_at: 2600 * MILLISECOND,
        ..config
    }
}
