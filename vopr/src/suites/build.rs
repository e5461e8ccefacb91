//! Builds the programs of a suite before a command runs them.

use std::path::Path;
use std::process::{Command, Stdio};

use super::{Suites, is_same_file, kimberlite, share};
use engine::base::error::Error;
use engine::base::suite::Suite;
use engine::base::{exit, system_file, terminal, text};

/// Runs the suite's `build` in the folder of this `vopr.toml`.
pub(crate) fn run(suite: &Suite, project: &Path) -> Result<(), Error> {
    let Some(build) = &suite.build else { return Ok(()) };
    kimberlite::prepare_server(suite, &project.with_file_name("."))?;
    terminal::tell(&format!("{}: running `{}`", text::path(project), text::printable(build)));
    let mut shell = Command::new("sh");
    shell.args(["-c", build]).current_dir(project.with_file_name(".")).env_remove(share::VARIABLE);
    let status = shell.stdin(Stdio::null()).stdout(std::io::stderr()).status();
    if status.map_err(|error| Error::io("start", Path::new("sh"), &error, "install it"))?.success() {
        return Ok(());
    }
    Err(Error::usage(format!("the suite {} cannot be built: `{build}` failed; see the errors above", suite.name)))
}

/// `worker-server`: builds a cluster, and prints the path of its file. Earlier releases do not say which one.
pub(crate) fn for_later_program() -> Result<u8, Error> {
    let suites = Suites::here()?;
    let any = suites.all.iter().find(|suite| system_file::named().is_none() && system_file::is_one(&suite.system));
    let suite = any.or(suites.of_system(system_file::SYSTEM));
    let suite = suite.ok_or_else(|| Error::usage("the earlier project has no suite with this cluster file"))?;
    run(suite, &suites.project.file)?;
    let cluster = Path::new(&suite.system);
    let whole = cluster.canonicalize().map_err(|error| Error::io("read", cluster, &error, "check the path"))?;
    terminal::print(&whole.to_string_lossy()).map(|()| exit::CLEAN)
}

/// Has the earlier program of `regress` build its cluster. That program gets the same path of the cluster file, so it
/// compares the cluster with itself unless it starts in a checkout of its own.
pub(crate) fn earlier(program: &Path, cluster: &Path) -> Result<(), Error> {
    if engine::base::system_file::is_one(program) {
        return Ok(());
    }
    let output =
        Command::new(program).arg("worker-server").env("VOPR_SYSTEM", cluster).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| Error::io("start", program, &error, "check the path"))?;
    let theirs = String::from_utf8_lossy(&output.stdout);
    if output.status.success()
        && cluster.is_relative()
        && !cluster.starts_with("..")
        && !is_same_file(cluster, Path::new(&*theirs))
    {
        return Ok(());
    }
    Err(Error::usage(format!(
        "{} has no server of its own to compare with; in the root of this checkout, name a script that starts vopr in the \
         root of the earlier checkout, or compare only a library with --system",
        text::path(program)
    )))
}
