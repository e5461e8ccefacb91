//! Where this program came from, and so where a crate that it writes gets vopr.

use std::path::{Path, PathBuf};

use crate::commands::scaffold::string;

/// The checkout of vopr that this program was built from, if it is still there. One in Cargo's cache may be removed at any time.
pub(crate) fn checkout() -> Option<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent()?;
    (root.join("sim/Cargo.toml").is_file() && !root.join(".cargo-ok").exists()).then(|| root.to_path_buf())
}

/// The dependency on `vopr` with these features and no others: in its checkout, in its git repository, or in the registry.
pub(crate) fn dependency(features: &[&str]) -> String {
    let in_checkout = checkout().map(|root| format!("path = {}", string(&root.join("vopr").to_string_lossy())));
    let place = in_checkout.or_else(|| in_git(&installed()?));
    let place = place.unwrap_or_else(|| format!("version = \"{}\"", env!("CARGO_PKG_VERSION")));
    format!("vopr = {{ {place}, default-features = false, features = {features:?} }}\n")
}

/// What `cargo install` has recorded beside the folder of this program.
fn installed() -> Option<String> {
    let program = std::env::current_exe().ok()?;
    std::fs::read_to_string(program.parent()?.parent()?.join(".crates.toml")).ok()
}

/// The keys `git` and `rev`, if that record says that vopr is from a git repository.
fn in_git(installed: &str) -> Option<String> {
    let installed: toml::Table = installed.parse().ok()?;
    let package = format!("vopr {} (git+", env!("CARGO_PKG_VERSION"));
    let source = installed.get("v1")?.as_table()?.keys().find_map(|key| key.strip_prefix(&package))?;
    let (address, revision) = source.strip_suffix(')')?.rsplit_once('#')?;
    let address = address.split_once('?').map_or(address, |(address, _)| address);
    Some(format!("git = {}, rev = {}", string(address), string(revision)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_from_git_names_its_repository_and_revision() {
        let record = |source: &str| format!("[v1]\n\"vopr {} ({source})\" = [\"vopr\"]", env!("CARGO_PKG_VERSION"));
        assert_eq!(
            in_git(&record("git+https://example.com/vopr?branch=main#0a1b")).as_deref(),
            Some("git = \"https://example.com/vopr\", rev = \"0a1b\"")
        );
        assert_eq!(in_git(&record("registry+https://example.com/index")), None);
    }
}
