//! Builds the server of a checkout before a command runs it.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::subject::Checkout;
use engine::base::error::Error;
use engine::base::{terminal, text};

/// Builds the server, and prints the path of its cluster file.
pub(super) const COMMAND: &str = "worker-server";

pub(super) fn build(checkout: &Checkout) -> Result<(), Error> {
    if cfg!(not(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))) {
        return Err(Error::usage(
            "the server was not tested: that takes Linux on x86-64, and the feature `servers` in vopr/Cargo.toml",
        ));
    }
    let folder = checkout.cluster().with_file_name("");
    if !folder.join("target/release/kimberlite-gate").exists() {
        terminal::tell("building the server of this checkout; the first build takes some minutes");
    }
    let mut cargo = Command::new("cargo");
    // The cluster file names this folder. Rustup has set the toolchain of the product, and `vopr/` names its own.
    cargo.args(["build", "--release", "--target-dir", "target"]).env_remove("RUSTUP_TOOLCHAIN");
    let status = cargo.current_dir(&folder).stdin(Stdio::null()).status();
    if status.map_err(|error| Error::io("start", Path::new("cargo"), &error, "install it"))?.success() {
        return Ok(());
    }
    Err(Error::usage(format!("the server in {} cannot be built; see the errors above", text::path(&folder))))
}

pub(super) fn build_and_name(checkout: &Checkout) -> Result<(), Error> {
    build(checkout)?;
    let cluster = checkout.cluster();
    let whole = cluster.canonicalize().map_err(|error| Error::io("read", &cluster, &error, "check the path"))?;
    terminal::print(&whole.to_string_lossy())
}

/// Has the earlier program of `regress` build its server. That program gets the same path of the cluster file, so it
/// compares the server with itself unless it starts in a checkout of its own.
pub(super) fn build_earlier(checkout: &Checkout, program: &Path, named: &Path) -> Result<(), Error> {
    let output = Command::new(program).arg(COMMAND).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| Error::io("start", program, &error, "check the path"))?;
    let cluster = String::from_utf8_lossy(&output.stdout);
    if output.status.success() && !checkout.is_its_cluster(Path::new(&*cluster)) && named.starts_with("vopr") {
        return Ok(());
    }
    Err(Error::usage(format!(
        "{} has no server of its own to compare with; in the root of this checkout, name a script that starts vopr in the \
         root of the earlier checkout, or compare only the replica with --system kimberlite",
        text::path(program)
    )))
}
