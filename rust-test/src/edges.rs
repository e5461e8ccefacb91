//! Builds the test program again for a campaign, with a flag for each edge of the workspace's crates.

use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::{env, fs, io};

use crate::test_program::TestProgram;

/// Cargo calls this in the place of the compiler for the members of the workspace, and keeps what it builds apart.
const WRAPPER: &str = r#"#!/bin/sh
case " $* " in *" --crate-name build_script_"* | *" --crate-type proc-macro "* | *" --print="*) exec "$@" ;; esac
exec "$@" -Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-level=3 \
    -Cllvm-args=-sanitizer-coverage-inline-bool-flag -Clink-arg=-Wl,--unresolved-symbols=ignore-all
"#;

/// Returns the new program, which starts only under vopr. `folder` is that of all tests.
pub(crate) fn build(program: &TestProgram, folder: &Path) -> Result<PathBuf, String> {
    let wrapper = folder.join("edges.sh");
    write_wrapper(&wrapper, &program.test).map_err(|error| format!("cannot write {}: {error}", wrapper.display()))?;
    let output = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
        .args(["test", "--no-run", "--message-format=json-render-diagnostics"])
        .args(program.cargo_options())
        .current_dir(&program.package)
        .env("RUSTC_WORKSPACE_WRAPPER", wrapper)
        // The dependencies are not built again, and the user's own programs are not replaced.
        .env("CARGO_BUILD_BUILD_DIR", program.build_folder())
        .env("CARGO_TARGET_DIR", folder.join("edges"))
        .stdin(Stdio::null())
        .output()
        .map_err(|error| format!("cannot start cargo: {error}"))?;
    let (messages, start) = (String::from_utf8_lossy(&output.stdout), format!("{}-", program.name));
    let mut programs = messages.split("\"executable\":\"").skip(1).filter_map(|rest| rest.split('"').next());
    let own = programs.find(|path| path.rsplit_once('/').is_some_and(|(_, file)| file.starts_with(&start)));
    own.filter(|_| output.status.success())
        .map(PathBuf::from)
        .ok_or_else(|| format!("cargo has not built it:\n{}", String::from_utf8_lossy(&output.stderr).trim_end()))
}

/// Other tests may be running the script.
fn write_wrapper(path: &Path, test: &str) -> io::Result<()> {
    if fs::read_to_string(path).is_ok_and(|text| text == WRAPPER) {
        return Ok(());
    }
    let new = path.with_extension(format!("{}-{test}", process::id()));
    fs::write(&new, WRAPPER)?;
    #[cfg(unix)]
    fs::set_permissions(&new, std::os::unix::fs::PermissionsExt::from_mode(0o755))?;
    fs::rename(new, path)
}
