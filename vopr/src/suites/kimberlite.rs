//! The suites of Kimberlite where no `vopr.toml` has them.

use engine::__private::{Suite, suites_of};
use engine::base::error::Error;
use engine::base::project::Project;
use engine::base::system_file;

pub(crate) const SYSTEM: &str = "kimberlite";
/// It runs behind the replica, and so meets the same known causes.
pub(super) const KERNEL: &str = "kimberlite+kernel";
pub(crate) const CLUSTER: &str = "vopr/server/gate.toml";
/// The tables that `vopr init` writes.
pub(crate) const TABLES: &str = include_str!("../../templates/kimberlite/suites.toml");
pub(crate) const WITHOUT_SERVER: &str =
    "run this in the root of a clone of vopr, which builds it, or in a checkout of Kimberlite after `vopr init`";

/// Earlier releases wrote the files of the suites, but no tables.
pub(super) fn of_earlier_checkout(project: &Project) -> Result<Vec<Suite>, Error> {
    if project.system.as_deref() != Some(SYSTEM) || !project.file.with_file_name(CLUSTER).is_file() {
        return Ok(Vec::new());
    }
    let mut all = suites_of(&Project::parse(TABLES, &project.file)?);
    for lists in all.iter_mut().filter_map(|suite| suite.known.as_mut()) {
        lists.retain(|file| file.is_file());
    }
    Ok(all)
}

/// Whether this process tests the server of a checkout, or the published one.
pub(crate) fn is_server_named() -> bool {
    let file = system_file::named().and_then(|file| file.canonicalize().ok());
    file.is_some_and(|file| file.ends_with(CLUSTER) || file.ends_with("kimberlite/gate.toml"))
}
