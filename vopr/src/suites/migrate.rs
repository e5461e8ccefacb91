//! The suites of a checkout of Kimberlite whose `vopr.toml` is from a release without them.

use std::path::Path;

use engine::base::error::Error;
use engine::base::project::Project;
use engine::base::suite::Suite;

use super::kimberlite::{CLUSTER, SYSTEM, TABLES, THREE_NODES};

/// Earlier releases wrote the files of four suites, but no tables.
pub(super) fn of_earlier_checkout(project: &Project) -> Result<Vec<Suite>, Error> {
    if project.system.as_deref() != Some(SYSTEM) || !project.file.with_file_name(CLUSTER).is_file() {
        return Ok(Vec::new());
    }
    let mut all = Project::parse(TABLES, &project.file)?.suites;
    all.retain(|suite| !Path::new(&suite.system).ends_with(THREE_NODES));
    for lists in all.iter_mut().filter_map(|suite| suite.known.as_mut()) {
        lists.retain(|file| file.is_file());
    }
    // Their test of the server does not forge records.
    let silent = "corruption_silent_disk_failure";
    for Suite { name, scenarios, files, .. } in &mut all {
        files.remove(silent);
        if let Some(scenarios) = scenarios {
            scenarios.retain(|it| it != silent);
            scenarios.extend((name == "modules").then(|| silent.into()));
        }
    }
    Ok(all)
}
