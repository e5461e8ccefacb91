//! What a failure depends on besides its case: the files that the cluster uses, and the keys that decide what a run checks.

use std::collections::BTreeSet;

use scenarios::described::Facts;
use sim::invariants::process::no_panic;
use sim::protocol::observation::Fault;
use sim::{ActionKind, Case};

use super::deployment::Site;
use super::file::{Cluster, PowerLoss};
use super::trial;

/// The facts for a case, whose run has `broken` this invariant and rule. Both are empty if it has broken none.
pub(super) fn of(cluster: &'static Cluster, case: &Case, broken: Option<(&str, &str)>) -> Facts {
    // Only a run shows which modules and libraries the programs load. A case whose run has not ended may hang.
    if broken.is_some() && cluster.used().files.is_empty() {
        let _ = trial::try_out(cluster);
    }
    let (invariant, rule) = broken.unwrap_or_default();
    let (named, speed) = (cluster.named_files(), broken.map_or(0, |_| Site::new(cluster).speed_of(case)));
    let used = cluster.used();
    let mut facts =
        Facts { named, read: used.files.clone(), has_held: used.assertions.contains(rule), speed, ..Facts::default() };
    let mut require = |name: &str, value: String| facts.conditions.insert(name.into(), value);
    require("the workload", cluster.workload_in_words());
    let machines = case.config.cluster.replicas;
    let nodes = cluster.layout().nodes.or(cluster.nodes_among(machines).ok());
    require("the number of nodes", nodes.unwrap_or(0).to_string());
    let actions = || case.actions.iter().map(|action| &action.what);
    if actions().any(|it| {
        matches!(it, ActionKind::Crash { .. } | ActionKind::CrashMidway { .. } | ActionKind::PowerLoss { .. })
    }) {
        let power_loss = match cluster.keys.power_loss {
            PowerLoss::All => "true",
            PowerLoss::Minority => "minority",
            PowerLoss::None => "false",
        };
        require("`power_loss`", power_loss.into());
        require("`file_system`", format!("{:?}", cluster.keys.file_system).to_lowercase());
    }
    if invariant == no_panic::NAME {
        require("`restarts`", cluster.keys.restarts.to_string());
    }
    if case.config.network.duplication > 0 {
        require("`duplicates`", cluster.duplicates().to_string());
    }
    let words = |what: &ActionKind| match what {
        ActionKind::Admin { name, .. } if cluster.admin.command(*name).is_none() => Some(format!("no `{name}`")),
        _ => cluster.describe(what),
    };
    let operations: BTreeSet<_> = actions().filter(|what| what.fault() == Fault::Tuning).filter_map(words).collect();
    if !operations.is_empty() {
        require("the plan's use of `[admin]`", Vec::from_iter(operations).join(", "));
    }
    facts
}
