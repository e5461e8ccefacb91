//! What the dashboard and the terminal interface offer to search in a cluster of servers.

use engine::search::targets;
use engine::systems::SystemEntry;
use scenarios::Scenario;

/// The scenarios that `vopr run` has for this cluster, and that apply to it.
pub(crate) fn scenarios_of_servers(system: &SystemEntry) -> Vec<Scenario> {
    let mut all = targets::scenarios_of(system, &["all".into()], None).unwrap_or_default();
    all.retain(|scenario| system.not_applicable(scenario).is_none());
    all
}
