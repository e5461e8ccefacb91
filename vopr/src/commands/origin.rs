//! Where a project that `vopr new` or `vopr init` writes gets the crate `vopr`: from the options, or from where this program came.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use clap::Args;

use crate::commands::scaffold::string;
use engine::base::error::Error;
use engine::base::text;

/// The options that name the source of the crate.
#[derive(Args)]
#[allow(clippy::struct_field_names, reason = "they are the options' names")]
pub(crate) struct OriginArguments {
    /// Depend on vopr in this Git repository [default: where this program came from]
    #[arg(long, value_name = "URL")]
    vopr_git: Option<String>,
    /// The commit of that repository [default: that of this program]
    #[arg(long, value_name = "COMMIT", requires = "vopr_git")]
    vopr_rev: Option<String>,
    /// Depend on vopr in this local checkout; the project then builds only on this machine
    #[arg(long, value_name = "FOLDER", conflicts_with = "vopr_git")]
    vopr_path: Option<PathBuf>,
}

/// A source of the crate.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    Git { url: String, revision: String },
    Checkout(PathBuf),
    Registry,
}

impl OriginArguments {
    /// The source that the options name, or else that of this program.
    pub fn resolve(&self) -> Result<Origin, Error> {
        if let Some(folder) = &self.vopr_path {
            let root = folder.canonicalize().ok().filter(|root| is_checkout(root));
            let wrong = || Error::usage(format!("--vopr-path: {} is not a checkout of vopr", text::path(folder)));
            return root.map(Origin::Checkout).ok_or_else(wrong);
        }
        let Some(url) = &self.vopr_git else { return Ok(Origin::of_this_program()) };
        let own = || if let Origin::Git { revision, .. } = Origin::of_this_program() { Some(revision) } else { None };
        // A program from an archive or a wheel has neither a checkout nor a record of Cargo.
        let built =
            || option_env!("VOPR_COMMIT").filter(|_| Origin::of_this_program() == Origin::Registry).map(String::from);
        let unknown = || Error::usage("the commit of this program is not known; name one with --vopr-rev");
        let revision = self.vopr_rev.clone().or_else(own).or_else(built).ok_or_else(unknown)?;
        Ok(Origin::Git { url: for_cargo(url, Path::new(".")), revision })
    }
}

impl Origin {
    fn of_this_program() -> Origin {
        // A checkout in Cargo's cache may be removed at any time.
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
        match root.filter(|root| is_checkout(root) && !root.join(".cargo-ok").exists()) {
            Some(root) => Origin::of_checkout(root),
            None => installed().and_then(|record| in_git(&record)).unwrap_or(Origin::Registry),
        }
    }

    /// The commit of a checkout, in a remote that has it or else in the checkout's own repository. Only the folder itself has
    /// changes that are not committed.
    fn of_checkout(root: &Path) -> Origin {
        let is_clean = root.join(".git").exists()
            && git(root, &["status", "--porcelain", "--untracked-files=no"]).is_some_and(|changes| changes.is_empty());
        let Some(revision) = git(root, &["rev-parse", "HEAD"]).filter(|_| is_clean) else {
            return Origin::Checkout(root.to_path_buf());
        };
        let has_it = |remote: &&str| {
            let branches = git(root, &["for-each-ref", "--contains", &revision, &format!("refs/remotes/{remote}")]);
            branches.is_some_and(|branches| !branches.is_empty())
        };
        let remotes = git(root, &["remote"]).unwrap_or_default();
        let remote = remotes.lines().filter(has_it).min_by_key(|remote| *remote != "origin");
        let url = remote.and_then(|remote| git(root, &["remote", "get-url", remote]));
        Origin::Git { url: for_cargo(url.as_deref().unwrap_or("."), root), revision }
    }

    /// The keys of a dependency on the package in this folder of vopr's repository.
    pub fn keys(&self, folder: &str) -> String {
        match self {
            Origin::Git { url, revision } => format!("git = {}, rev = {}", string(url), string(revision)),
            Origin::Checkout(root) => format!("path = {}", string(&root.join(folder).to_string_lossy())),
            Origin::Registry => format!("version = \"{}\"", env!("CARGO_PKG_VERSION")),
        }
    }

    /// The line of a manifest that depends on `vopr`, with these features and no others.
    pub fn dependency(&self, features: &[&str]) -> String {
        format!("vopr = {{ {}, default-features = false, features = {features:?} }}\n", self.keys("vopr"))
    }

    /// Why a CI machine could not get the crate from here.
    pub fn warning(&self) -> Option<String> {
        let (place, why) = match self {
            Origin::Checkout(root) => (text::path(root), "other machines do not have"),
            Origin::Git { url, .. } if url.starts_with("file:") => (text::printable(url), "other machines do not have"),
            Origin::Git { url, .. } if url.starts_with("ssh:") => (text::printable(url), "needs an SSH key"),
            Origin::Git { .. } | Origin::Registry => return None,
        };
        Some(format!(
            "the manifests take vopr from {place}, which {why}; for CI, write a public URL and a commit into them, \
             as --vopr-git URL does for new files"
        ))
    }
}

fn is_checkout(root: &Path) -> bool {
    root.join("sim/Cargo.toml").is_file()
}

/// What Git prints, if it is installed and succeeds.
fn git(root: &Path, arguments: &[&str]) -> Option<String> {
    let mut git = Command::new("git");
    // In a hook, these name the user's repository.
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    let output = git.args(arguments).current_dir(root).stdin(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
}

/// An address of Git as a URL, which Cargo demands. A password or token is left out, since the manifest will be committed.
fn for_cargo(address: &str, folder: &Path) -> String {
    match (address.split_once("://"), address.split_once(':')) {
        (Some((scheme @ ("http" | "https"), rest)), _) => {
            let authority = rest.split('/').next().unwrap_or_default();
            format!("{scheme}://{}", &rest[authority.rfind('@').map_or(0, |at| at + 1)..])
        }
        (Some(_), _) => address.to_string(),
        (None, Some((host, path))) if host.len() > 1 && !host.contains('/') => {
            format!("ssh://{host}/{}", path.trim_start_matches('/'))
        }
        _ => {
            let path = folder.join(address);
            format!("file://{}", path.canonicalize().unwrap_or(path).display())
        }
    }
}

/// What `cargo install` has recorded beside the folder of this program.
fn installed() -> Option<String> {
    let program = std::env::current_exe().ok()?;
    std::fs::read_to_string(program.parent()?.parent()?.join(".crates.toml")).ok()
}

/// The repository and the commit, if that record says that vopr is from Git.
fn in_git(installed: &str) -> Option<Origin> {
    let installed: toml::Table = installed.parse().ok()?;
    let package = format!("vopr {} (git+", env!("CARGO_PKG_VERSION"));
    let source = installed.get("v1")?.as_table()?.keys().find_map(|key| key.strip_prefix(&package))?;
    let (address, revision) = source.strip_suffix(')')?.rsplit_once('#')?;
    let address = address.split_once('?').map_or(address, |(address, _)| address);
    Some(Origin::Git { url: for_cargo(address, Path::new(".")), revision: revision.to_string() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_from_git_names_its_repository_and_revision() {
        let record = |source: &str| format!("[v1]\n\"vopr {} ({source})\" = [\"vopr\"]", env!("CARGO_PKG_VERSION"));
        assert_eq!(
            in_git(&record("git+https://example.com/vopr?branch=main#0a1b")).unwrap().keys("vopr"),
            "git = \"https://example.com/vopr\", rev = \"0a1b\""
        );
        assert_eq!(in_git(&record("registry+https://example.com/index")), None);
    }

    #[test]
    fn an_address_becomes_a_url_without_secrets() {
        for (address, url) in [
            ("https://me:token@example.com/a@b/vopr", "https://example.com/a@b/vopr"),
            ("git@example.com:us/vopr.git", "ssh://git@example.com/us/vopr.git"),
            ("ssh://git@example.com/vopr", "ssh://git@example.com/vopr"),
            ("/no/such:folder", "file:///no/such:folder"),
        ] {
            assert_eq!(for_cargo(address, Path::new(".")), url);
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_checkout_names_a_repository_that_has_its_code() {
        let folder = tempfile::tempdir().unwrap();
        let root = &folder.path().canonicalize().unwrap();
        let run = |line: &str| git(root, &line.split(' ').collect::<Vec<_>>()).expect(line);
        std::fs::write(root.join("code"), "1").unwrap();
        assert_eq!(Origin::of_checkout(root), Origin::Checkout(root.clone()));
        run("init");
        run("add code");
        run("-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -m first");
        run("remote add origin https://example.com/vopr");
        let at = |url: String| Origin::Git { url, revision: run("rev-parse HEAD") };
        assert_eq!(Origin::of_checkout(root), at(format!("file://{}", root.display())), "it was not pushed");
        run("update-ref refs/remotes/origin/main HEAD");
        assert_eq!(Origin::of_checkout(root), at("https://example.com/vopr".into()));
        assert_eq!(Origin::of_checkout(root).warning(), None);
        std::fs::write(root.join("code"), "2").unwrap();
        assert!(Origin::of_checkout(root).warning().unwrap().contains("other machines do not have"));
    }
}
