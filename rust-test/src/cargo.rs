//! The command of Cargo that runs this test, and what Cargo knows of the project.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

/// The options that decide how the dependencies are built. With others, Cargo would build them again.
const FLAGS: [&str; 4] = ["--workspace", "--all", "--all-features", "--no-default-features"];
const WITH_VALUES: [&str; 7] = ["--package", "-p", "--exclude", "--features", "-F", "--manifest-path", "--config"];

/// How Cargo or nextest was started. Nothing else tells a test the packages and the features of its build.
#[derive(Default)]
pub(crate) struct Cargo {
    words: Vec<String>,
    /// Its folder and its variables. Build scripts run again if they see those that Cargo has set for the test.
    process: Option<(PathBuf, Vec<(String, String)>)>,
}

impl Cargo {
    pub fn parent() -> Cargo {
        let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
        let parent = status.lines().find_map(|line| line.strip_prefix("PPid:")).unwrap_or_default().trim();
        let list = |name| -> Vec<String> {
            let bytes = fs::read(format!("/proc/{parent}/{name}")).unwrap_or_default();
            String::from_utf8_lossy(&bytes).split('\0').map(String::from).collect()
        };
        let words = list("cmdline");
        if !words[0].rsplit('/').next().is_some_and(|name| name.starts_with("cargo")) {
            return Cargo::default();
        }
        let variables = list("environ");
        let variables = variables.iter().filter_map(|it| it.split_once('=')).map(|(a, b)| (a.into(), b.into()));
        Cargo { words, process: fs::read_link(format!("/proc/{parent}/cwd")).ok().zip(Some(variables.collect())) }
    }

    /// Another command of the same Cargo. `package` is its folder if no Cargo has started the test.
    pub fn command(&self, package: &Path) -> Command {
        let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        match &self.process {
            Some((folder, variables)) => cargo.current_dir(folder).env_clear().envs(variables.iter().cloned()),
            None => cargo.current_dir(package),
        };
        cargo.envs(self.options(&["--target-dir"]).last().map(|it| ("CARGO_TARGET_DIR", value_of(it))));
        cargo.stdin(Stdio::null());
        cargo
    }

    /// The folder of Cargo's intermediate files, such as `target`.
    pub fn build_folder(&self, package: &Path) -> Option<PathBuf> {
        let mut cargo = self.command(package);
        cargo.args(["metadata", "--no-deps", "--format-version=1"]).args(self.options(&["--config"]));
        let manifest: OsString = package.join("Cargo.toml").into();
        let metadata: serde_json::Value =
            serde_json::from_slice(&cargo.arg("--manifest-path").arg(manifest).output().ok()?.stdout).ok()?;
        // Cargo has told the two apart since 1.91.
        fs::canonicalize(metadata["build_directory"].as_str().or(metadata["target_directory"].as_str())?).ok()
    }

    /// The options that select packages and features.
    pub fn selection(&self) -> Vec<String> {
        let flags = self.words.iter().take_while(|word| *word != "--").filter(|word| FLAGS.contains(&word.as_str()));
        flags.cloned().chain(self.options(&WITH_VALUES)).collect()
    }

    /// The folder in which it was typed, unless it has an option that `vopr repro` would not give to its own build.
    pub fn folder_if_plain(&self) -> Option<&Path> {
        let has_flag = self.words.iter().any(|word| word.ends_with("-features"));
        let is_plain =
            !has_flag && self.options(&["--features", "-F", "--manifest-path", "--config", "--target-dir"]).is_empty();
        self.process.as_ref().filter(|_| is_plain).map(|(folder, _)| folder.as_path())
    }

    /// Those of these options that it has, each with its value.
    fn options(&self, names: &[&str]) -> Vec<String> {
        let (mut words, mut kept) = (self.words.iter().take_while(|word| *word != "--"), Vec::new());
        while let Some(word) = words.next() {
            let has_value =
                |name: &&str| word.strip_prefix(name).is_some_and(|it| name.len() == 2 || it.starts_with('='));
            if names.contains(&word.as_str()) {
                kept.extend([word].into_iter().chain(words.next()).cloned());
            } else if names.iter().any(has_value) {
                kept.push(word.clone());
            }
        }
        kept
    }
}

fn value_of(word: &str) -> &str {
    word.strip_prefix("--target-dir=").unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_packages_and_the_features_of_a_command_are_kept() {
        let command = "cargo test -F a --lib --features=b --workspace --profile x -pone name -- --all-features";
        let cargo = Cargo { words: command.split(' ').map(String::from).collect(), process: None };
        assert_eq!(cargo.selection().join(" "), "--workspace -F a --features=b -pone");
    }
}
