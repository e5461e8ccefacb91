//! Finds the program `vopr`, and says how to get one that fits.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The first version that can run these tests. Later ones keep its commands.
const VERSION_MIN: (u32, u32) = (0, 9);

/// The value of a variable, unless it is empty.
pub(crate) fn variable(name: &str) -> Option<OsString> {
    env::var_os(name).filter(|value| !value.is_empty())
}

/// The path or the name of a vopr that fits.
pub(crate) fn find() -> Result<PathBuf, String> {
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Err("this test has not run: vopr simulates machines only on Linux for x86-64\n\
             hint: to have it reported as skipped elsewhere, write above it: \
             #[cfg_attr(not(all(target_os = \"linux\", target_arch = \"x86_64\")), ignore = \"vopr needs Linux on x86-64\")]"
            .into());
    }
    let program = PathBuf::from(variable("VOPR_PROGRAM").unwrap_or_else(|| "vopr".into()));
    let (name, (major, minor)) = (program.display(), VERSION_MIN);
    let why = match Command::new(&program).arg("--version").stdin(Stdio::null()).output() {
        Ok(output) => match String::from_utf8_lossy(&output.stdout).lines().next().unwrap_or_default() {
            stated if version(stated) >= Some(VERSION_MIN) => return Ok(program),
            stated => format!("`{name} --version` says {stated:?}"),
        },
        Err(error) => format!("`{name}` cannot be started: {error}"),
    };
    Err(format!(
        "this test has not run: it needs vopr {major}.{minor} or later, and {why}\n\
         hint: {}; if you have one that is not in PATH, name it in VOPR_PROGRAM",
        how_to_install()
    ))
}

fn version(stated: &str) -> Option<(u32, u32)> {
    let mut numbers = stated.strip_prefix("vopr ")?.split('.');
    Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
}

/// For a dependency on a path or on Git, the source of the program is beside that of this crate.
fn how_to_install() -> String {
    match Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("vopr") {
        source if source.join("Cargo.toml").is_file() => {
            format!("install it with `cargo install --locked --path {}`", source.display())
        }
        _ => "install it with `cargo install --locked vopr`".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_their_numbers() {
        let fits = ["vopr 0.8.0", "vopr 0.9.0-dev (0a1b)", "vopr 0.10.0", "vopr 1.0.0", "other 9.0.0", ""];
        assert_eq!(fits.map(|it| version(it) >= Some(VERSION_MIN)), [false, true, true, true, false, false]);
    }
}
