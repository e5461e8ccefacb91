//! The scenario `own`, for the entry points that read no scenario file. The variable `SCENARIO` chooses its variant.

use api::{Action, ActionKind, Config, MILLISECOND, Mark, When};
use scenarios::{Entry, Palette};

const ONE_RESTART: Entry = Entry {
    name: "own",
    description: "The only node restarts once.",
    faults: "a power loss",
    invariants: &[],
    config: || {
        let mut config = Config::default();
        config.cluster.replicas = 1;
        config.cluster.replication_quorum = 1;
        config.cluster.view_change_quorum = 1;
        config.workload.requests = 12;
        config
    },
    palette: Palette::faults(&[]),
    baseline: |_| {
        vec![Action { when: When::At(100 * MILLISECOND), what: ActionKind::PowerLoss { down: 50 * MILLISECOND } }]
    },
    marks: &[],
};

const UNREACHABLE_MARK: Entry = Entry { marks: &[Mark::Committed(100_000)], ..ONE_RESTART };

/// Whether these scenarios take the place of the built-in ones.
pub fn are_chosen() -> bool {
    std::env::var_os("SCENARIO").is_some()
}

pub fn add() {
    let Ok(variant) = std::env::var("SCENARIO") else { return };
    scenarios::add(match variant.as_str() {
        "one-restart" => &[ONE_RESTART],
        "unreachable-mark" => &[UNREACHABLE_MARK],
        "unreachable-mark-in-one-of-two" => &[UNREACHABLE_MARK, Entry { name: "sound", ..ONE_RESTART }],
        "three-nodes" => &[Entry { config: Config::default, ..ONE_RESTART }],
        _ => panic!("there is no variant {variant}"),
    });
}
