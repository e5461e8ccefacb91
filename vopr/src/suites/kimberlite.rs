//! The suites of Kimberlite where no `vopr.toml` has them.

use std::path::Path;

use super::supplied;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::suite::Suite;
use engine::base::{files, system_file};

pub(crate) const SYSTEM: &str = "kimberlite";
/// It runs behind the replica, and so meets the same known bugs.
pub(super) const KERNEL: &str = "kimberlite+kernel";
pub(crate) const CLUSTER: &str = "vopr/server/gate.toml";
pub(super) const THREE_NODES: &str = "vopr/server/cluster.toml";
/// The tables that `vopr init` writes, with the paths of a checkout that has the server's test itself.
pub(crate) const TABLES: &str = include_str!("../../templates/kimberlite/suites.toml");
pub(crate) const WITHOUT_SERVER: &str =
    "run this in the root of a clone of vopr, which builds it, or in a checkout of Kimberlite after `vopr init`";

/// The versions with which the test of the server was tried. Cargo adds the crates of the checkout.
fn server_lock() -> String {
    let packages = include_str!("../../templates/kimberlite/server.lock").split_inclusive("\n\n");
    packages.filter(|package| !package.contains("name = \"kimberlite")).collect()
}

fn is_of_checkout(cluster: &Path) -> bool {
    cluster.ends_with(CLUSTER) || cluster.ends_with(THREE_NODES)
}

/// Writes what a checkout does not commit, before the build of a suite: the server's test, unless an earlier release has
/// written it into the checkout, and its lock file.
pub(super) fn prepare_server(suite: &Suite, root: &Path) -> Result<(), Error> {
    let Some(cluster) = Path::new(&suite.system).canonicalize().ok().filter(|file| is_of_checkout(file)) else {
        return Ok(());
    };
    let lock = if suite.build.as_ref().is_some_and(|build| build.contains(supplied::FOLDER)) {
        supplied::write(root)?;
        root.join(supplied::FOLDER).join("Cargo.lock")
    } else {
        cluster.with_file_name("Cargo.lock")
    };
    if lock.exists() {
        return Ok(());
    }
    let written = files::is_new(files::write(&lock, Existing::Keep, server_lock().as_bytes()));
    written.map(drop).map_err(|error| Error::io("write", &lock, &error, "make room for it"))
}

/// Whether this process tests the server of a checkout, or the published one.
pub(crate) fn is_server_named() -> bool {
    let file = system_file::named().and_then(|file| file.canonicalize().ok());
    file.is_some_and(|file| is_of_checkout(&file) || file.ends_with("kimberlite/gate.toml"))
}
