//! Builds the test program again for a campaign, with a flag for each edge of the workspace's crates.

use std::path::{Path, PathBuf};
use std::{fs, io, process};

use serde_json::Value;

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
    let output = program
        .cargo
        .command(&program.package)
        .args(["test", "--no-run", "--message-format=json-render-diagnostics"])
        .args(program.cargo_options())
        .env("RUSTC_WORKSPACE_WRAPPER", wrapper)
        // The dependencies are not built again, and the user's own programs are not replaced.
        .env("CARGO_BUILD_BUILD_DIR", &program.build_folder)
        .env("CARGO_TARGET_DIR", folder.join("edges"))
        .output()
        .map_err(|error| format!("cannot start cargo: {error}"))?;
    let mut messages = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>().map_while(Result::ok);
    let own = messages.find_map(|built| {
        let is_of_package = Path::new(built["manifest_path"].as_str()?).parent() == Some(&program.package);
        let is_own = built["target"]["name"].as_str()?.replace('-', "_") == program.name;
        built["executable"]
            .as_str()
            .filter(|_| is_of_package && is_own && built["profile"]["test"] == true)
            .map(PathBuf::from)
    });
    own.filter(|_| output.status.success())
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
