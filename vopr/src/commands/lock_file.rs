//! The lock files of what `vopr new` and `vopr init` write. Each begins as vopr's own, so that a project gets the versions that vopr
//! was tested with, and Cargo then trims it to what the project needs.

use std::path::Path;
use std::process::{Command, Stdio};

const NAME: &str = "Cargo.lock";
const PACKAGE: &str = "[[package]]";

/// vopr's own lock file. Kimberlite is left out: Cargo would prefer the locked version to that of a checkout.
pub(crate) fn of_vopr() -> String {
    without_kimberlite(include_str!("../../templates/workspace.lock"))
}

/// A lock file without the published crates of Kimberlite.
fn without_kimberlite(lock: &str) -> String {
    let packages = lock.split(PACKAGE);
    packages.filter(|package| !name_of(package).starts_with("kimberlite")).collect::<Vec<_>>().join(PACKAGE)
}

fn name_of(package: &str) -> &str {
    package.split('"').nth(1).unwrap_or_default()
}

/// Lets Cargo complete the lock files among the files that were written. Returns a note for each that it could not.
pub(crate) fn complete(root: &Path, written: &[String]) -> Vec<String> {
    let update = |folder: &str, options: &[&str]| {
        let mut cargo = Command::new("cargo");
        // Without the variable, rustup takes the toolchain that the folder names.
        cargo
            .args(["update", "--workspace"])
            .args(options)
            .current_dir(root.join(folder))
            .env_remove("RUSTUP_TOOLCHAIN");
        let output = cargo.env("CARGO_NET_RETRY", "0").stdin(Stdio::null()).output();
        let output = output.map_err(|error| format!("cannot start cargo: {error}"))?;
        let errors = String::from_utf8_lossy(&output.stderr);
        let why = errors.lines().find_map(|line| line.strip_prefix("error: ")).unwrap_or("cargo failed");
        if output.status.success() { Ok(()) } else { Err(engine::base::text::printable(why)) }
    };
    let incomplete = |folder: &str| {
        let why = update(folder, &["--offline"]).or_else(|_| update(folder, &["--color=never"])).err()?;
        let place = if folder.is_empty() { "the project's folder" } else { folder };
        Some(format!("{folder}{NAME} is not complete ({why}); before you commit it, run `cargo fetch` in {place}"))
    };
    written.iter().filter_map(|file| file.strip_suffix(NAME)).filter_map(incomplete).collect()
}

/// A workspace's lock file with one more member, which has no dependencies, at the place where Cargo would put it. All other bytes
/// stay. `None` if the member is there.
pub(crate) fn with_member(lock: &str, name: &str) -> Option<String> {
    let newline = if lock.contains("\r\n") { "\r\n" } else { "\n" };
    let entry = format!("{PACKAGE}{newline}name = \"{name}\"{newline}version = \"0.0.0\"{newline}");
    match lock.match_indices(PACKAGE).map(|(place, _)| place).find(|place| name_of(&lock[*place..]) >= name) {
        Some(place) if name_of(&lock[place..]) == name => None,
        Some(place) => Some(format!("{}{entry}{newline}{}", &lock[..place], &lock[place..])),
        None => Some(format!("{lock}{newline}{entry}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_is_added_once_and_in_order() {
        let lock = |names: &[&str]| {
            let entries = names.iter().map(|name| format!("\n[[package]]\nname = \"{name}\"\nversion = \"0.0.0\"\n"));
            entries.fold("version = 4\n".to_string(), |lock, entry| lock + &entry)
        };
        assert_eq!(with_member(&lock(&["a", "c"]), "b"), Some(lock(&["a", "b", "c"])));
        assert_eq!(with_member(&lock(&["a"]), "b"), Some(lock(&["a", "b"])));
        assert_eq!(with_member(&lock(&["a", "b"]), "b"), None);
    }
}
