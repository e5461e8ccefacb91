//! The running test: its name, its program, and how Cargo has built that.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, thread};

pub(crate) struct TestProgram {
    /// The name of the test, with its modules.
    pub test: String,
    pub path: PathBuf,
    /// The name of its crate.
    pub name: String,
    /// The folder of Cargo's profile, such as `target/debug`.
    pub profile: PathBuf,
    /// The folder of the package.
    pub package: PathBuf,
}

impl TestProgram {
    pub fn running() -> Result<TestProgram, String> {
        let path = env::current_exe().map_err(|error| format!("the test program cannot be found: {error}"))?;
        // The test runner names each thread after its test.
        let test = thread::current().name().unwrap_or_default().to_string();
        // A program without the runner would call this again, so it must not be asked.
        if ["", "main"].contains(&&*test) || !has_test(&path, &test) {
            return Err("`Cluster::run` has to be called on the thread of a `#[test]`".into());
        }
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let name = file.rsplit_once('-').map_or(&*file, |(name, _)| name).into();
        let profile = profile_of(&path).into();
        let package = env::var_os("CARGO_MANIFEST_DIR").map_or_else(env::current_dir, |folder| Ok(folder.into()));
        let package = package.map_err(|error| format!("the package's folder cannot be found: {error}"))?;
        Ok(TestProgram { test, path, name, profile, package })
    }

    /// The arguments with which the program runs this test alone, and prints little else.
    pub fn arguments(&self) -> [String; 6] {
        ["--exact", &self.test, "--include-ignored", "--nocapture", "--quiet", "--test-threads=1"].map(String::from)
    }

    /// The options of `cargo test` that build this program.
    pub fn cargo_options(&self) -> Vec<String> {
        let mut options: Vec<_> = env::var("CARGO_PKG_NAME").into_iter().flat_map(|it| ["-p".into(), it]).collect();
        // The compiler lists the sources of a program beside it.
        options.extend(target(&fs::read_to_string(self.path.with_extension("d")).unwrap_or_default(), &self.name));
        match &*self.profile.file_name().unwrap_or_default().to_string_lossy() {
            "debug" => {}
            profile => options.extend(["--profile".into(), profile.into()]),
        }
        options.extend(self.triple().into_iter().flat_map(|triple| ["--target".into(), triple.into()]));
        options.extend(features(&parent_command()));
        options
    }

    fn triple(&self) -> Option<&str> {
        self.profile.parent()?.file_name()?.to_str().filter(|name| name.starts_with("x86_64-unknown-linux-"))
    }

    /// The folder of Cargo's intermediate files, such as `target`.
    pub fn build_folder(&self) -> &Path {
        self.profile.ancestors().nth(1 + usize::from(self.triple().is_some())).unwrap_or(&self.profile)
    }

    /// The command that runs this test again.
    pub fn command(&self) -> String {
        let is_ignored = env::args_os().any(|it| it == "--ignored" || it == "--include-ignored");
        let options: Vec<_> = self.cargo_options().iter().map(quoted).collect();
        let more = if is_ignored { " --include-ignored" } else { "" };
        format!("cargo test {} -- --exact {}{more}", options.join(" "), self.test)
    }
}

/// Cargo puts a test program into `PROFILE/build/PACKAGE/HASH/out`. Before Rust 1.100, which a product may pin, it put
/// it into `PROFILE/deps`.
fn profile_of(program: &Path) -> &Path {
    let folder = program.parent().unwrap_or(program);
    let below = if folder.ends_with("out") { 4 } else { usize::from(folder.ends_with("deps")) };
    folder.ancestors().nth(below).unwrap_or(folder)
}

/// A word as a shell needs it.
pub(crate) fn quoted(word: impl AsRef<OsStr>) -> String {
    match word.as_ref().to_string_lossy() {
        word if word.chars().all(|it| it.is_alphanumeric() || "-_./,=:+".contains(it)) => word.into(),
        word => format!("'{}'", word.replace('\'', r"'\''")),
    }
}

fn has_test(program: &Path, test: &str) -> bool {
    let list = Command::new(program).args(["--list", "--exact", test]).stdin(Stdio::null()).output();
    list.is_ok_and(|list| String::from_utf8_lossy(&list.stdout).lines().any(|line| line == format!("{test}: test")))
}

/// The option that selects a target, from the list of its sources. The first of them is the root of its crate.
fn target(sources: &str, name: &str) -> Vec<String> {
    let Some(root) = sources.split_once(": ").and_then(|(_, all)| all.split_whitespace().next()) else {
        return Vec::new();
    };
    let parts: Vec<_> = root.trim_end_matches(".rs").rsplit('/').collect();
    let package = env::var("CARGO_PKG_NAME").unwrap_or_default();
    // The name of a target may have hyphens, which that of its crate has lost.
    let name = parts.iter().copied().chain([&*package]).find(|it| it.replace('-', "_") == name).unwrap_or(name);
    let kind = parts.iter().skip(1).find_map(|folder| match *folder {
        "src" => Some("--bin"),
        "examples" => Some("--example"),
        "benches" => Some("--bench"),
        "tests" => Some("--test"),
        _ => None,
    });
    if parts[0] == "lib" { vec!["--lib".into()] } else { vec![kind.unwrap_or("--test").into(), name.into()] }
}

/// The words with which Cargo or nextest was started. Nothing else tells a test the features of its package.
fn parent_command() -> Vec<String> {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let parent = status.lines().find_map(|line| line.strip_prefix("PPid:")).unwrap_or_default().trim();
    let command = fs::read_to_string(format!("/proc/{parent}/cmdline")).unwrap_or_default();
    let words: Vec<String> = command.split('\0').map(String::from).collect();
    if words[0].rsplit('/').next().is_some_and(|name| name.starts_with("cargo")) { words } else { Vec::new() }
}

fn features(command: &[String]) -> Vec<String> {
    let (mut words, mut kept) = (command.iter().take_while(|word| *word != "--"), Vec::new());
    while let Some(word) = words.next() {
        if ["--features", "-F"].contains(&&**word) {
            kept.extend([word].into_iter().chain(words.next()).cloned());
        } else if ["--features=", "-F", "--all-features", "--no-default-features"].iter().any(|it| word.starts_with(it))
        {
            kept.push(word.clone());
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_target_follows_from_the_root_of_the_crate() {
        for (root, name, options) in [
            ("store/src/lib.rs", "store", "--lib"),
            ("tests/two-nodes.rs", "two_nodes", "--test two-nodes"),
            ("src/store/tests/all/main.rs", "all", "--test all"),
            ("tests/main.rs", "end_to_end", "--test end_to_end"),
            ("src/bin/server.rs", "server", "--bin server"),
        ] {
            assert_eq!(target(&format!("/t/a.d: {root} other.rs\n"), name).join(" "), options);
        }
    }

    #[test]
    fn the_profile_is_found_in_both_layouts_of_cargo() {
        for program in ["/t/debug/build/store/1f/out/store-1f", "/t/debug/deps/store-1f", "/t/debug/store-1f"] {
            assert_eq!(profile_of(Path::new(program)), Path::new("/t/debug"));
        }
    }

    #[test]
    fn only_the_features_of_a_command_are_kept() {
        let command = "cargo test -F a --lib --features=b --no-default-features name -- --all-features";
        let kept = features(&command.split(' ').map(String::from).collect::<Vec<_>>());
        assert_eq!(kept.join(" "), "-F a --features=b --no-default-features");
    }

    #[test]
    fn only_the_thread_of_a_test_names_one() {
        let test = TestProgram::running().unwrap().test;
        assert_eq!(test, "test_program::tests::only_the_thread_of_a_test_names_one");
        let worker = thread::Builder::new().name("worker".into()).spawn(TestProgram::running).unwrap();
        assert!(worker.join().unwrap().is_err());
    }
}
