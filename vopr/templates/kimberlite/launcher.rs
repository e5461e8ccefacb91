//! `cargo run --bin vopr -- ARGUMENTS` builds the program in `vopr/` for release, and runs it.
//!
//! That program is a workspace of its own: its signatures are a keyed hash, which no build of this workspace may contain.

use std::env;
use std::ffi::OsString;
use std::path::{self, Path, PathBuf};
use std::process::{Command, ExitCode};

fn main() -> ExitCode {
    run().unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::from(2)
    })
}

fn run() -> Result<ExitCode, Box<dyn std::error::Error>> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../vopr");
    let target = env::var_os("CARGO_TARGET_DIR");
    let target = path::absolute(target.map_or(folder.join("target"), PathBuf::from))?;
    // The fuzz targets get the same versions, without a second lock file in the repository.
    let lock = folder.join("fuzz/Cargo.lock");
    if folder.join("fuzz").is_dir() && !lock.exists() {
        std::fs::copy(folder.join("Cargo.lock"), lock).ok();
    }
    let mut build = Command::new("cargo");
    build.args(["build", "--release"]);
    if cfg!(unix) {
        build.args(["--config", "build.rustc-wrapper='.cargo/incremental'"]);
    }
    // What only a few commands need is built when one of them asks for it.
    let arguments: Vec<_> = env::args_os().skip(1).collect();
    for command in ["dashboard", "tui"] {
        if arguments.iter().any(|argument| argument == command) {
            build.args(["--features", command]);
        }
    }
    let is_parts = |word: &OsString| word.to_string_lossy().ends_with("kimberlite+parts");
    let system = env::var_os("VOPR_SYSTEM");
    if arguments.iter().chain(&system).any(is_parts) {
        let optimized = "profile.release.package.vopr-vsr.opt-level=3";
        build.args(["--no-default-features", "--config", optimized]);
    }
    // Rustup has set the variable to the toolchain of this workspace; `vopr/` names its own.
    build.env_remove("RUSTUP_TOOLCHAIN");
    build.arg("--target-dir").arg(&target);
    if !build.current_dir(&folder).status()?.success() {
        let error = "the program in vopr/ cannot be built; if a type changed, mend vopr/adapter";
        return Err(error.into());
    }
    let mut program = Command::new(target.join("release/vopr-checkout"));
    program.args(arguments);
    // In the place of this process, so that signals reach it.
    #[cfg(unix)]
    {
        use std::os::unix::process::CommandExt;
        Err(program.arg0("vopr").exec().into())
    }
    #[cfg(not(unix))]
    {
        let code = program.status()?.code().ok_or("vopr was killed")?;
        Ok(u8::try_from(code)?.into())
    }
}
