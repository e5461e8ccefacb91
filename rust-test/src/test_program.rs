//! The running test: its name, its program, and how Cargo has built that.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, thread};

use crate::cargo::Cargo;

pub(crate) struct TestProgram {
    /// The name of the test, with its modules.
    pub test: String,
    pub path: PathBuf,
    /// The name of its crate.
    pub name: String,
    pub cargo: Cargo,
    /// The folder of Cargo's intermediate files, such as `target`.
    pub build_folder: PathBuf,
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
        let package = env::var_os("CARGO_MANIFEST_DIR").map_or_else(env::current_dir, |folder| Ok(folder.into()));
        let package = package.map_err(|error| format!("the package's folder cannot be found: {error}"))?;
        let cargo = Cargo::parent();
        // A program that was copied elsewhere keeps its data beside it.
        let build_folder = cargo.build_folder(&package).filter(|folder| path.starts_with(folder));
        let build_folder = build_folder.unwrap_or_else(|| path.parent().unwrap_or(&path).into());
        let profile = profile_of(&path, &build_folder);
        Ok(TestProgram { test, path, name, cargo, build_folder, profile, package })
    }

    /// The arguments with which the program runs this test alone, and prints little else.
    pub fn arguments(&self) -> [String; 6] {
        ["--exact", &self.test, "--include-ignored", "--nocapture", "--quiet", "--test-threads=1"].map(String::from)
    }

    /// The options of `cargo test` that build this program, in the folder in which Cargo was started.
    pub fn cargo_options(&self) -> Vec<String> {
        let mut options = self.cargo.selection();
        // The compiler lists the sources of a program beside it.
        options.extend(target(&fs::read_to_string(self.path.with_extension("d")).unwrap_or_default(), &self.name));
        let folders = self.profile.strip_prefix(&self.build_folder).into_iter().flat_map(|it| it.iter().rev());
        let named = ["--profile", "--target"].into_iter().zip(folders).filter(|(_, name)| *name != "debug");
        options.extend(named.flat_map(|(option, name)| [option.into(), name.to_string_lossy().into()]));
        options
    }

    /// A saved failure as the user would type it, if vopr can find and build this test by that path alone.
    pub fn short_path<'a>(&self, saved: &'a Path) -> Option<&'a Path> {
        let folder = self.cargo.folder_if_plain().filter(|_| self.profile == self.build_folder.join("debug"))?;
        Some(saved.strip_prefix(folder).unwrap_or(saved))
    }

    /// The command that runs this test again.
    pub fn command(&self) -> String {
        let is_ignored = env::args_os().any(|it| it == "--ignored" || it == "--include-ignored");
        let package = env::var("CARGO_PKG_NAME").ok().filter(|_| self.cargo.selection().is_empty());
        let options = package.into_iter().flat_map(|name| ["-p".into(), name]).chain(self.cargo_options());
        let more = if is_ignored { " --include-ignored" } else { "" };
        format!("cargo test {} -- --exact {}{more}", options.map(quoted).collect::<Vec<_>>().join(" "), self.test)
    }
}

/// The first folder below that of the build, or below that of a target's triple there.
fn profile_of(program: &Path, build_folder: &Path) -> PathBuf {
    let mut below = program.parent().and_then(|it| it.strip_prefix(build_folder).ok()).into_iter().flatten().peekable();
    let triple = below.next_if(|name| name.to_string_lossy().starts_with("x86_64-"));
    build_folder.iter().chain(triple).chain(below.next()).collect()
}

/// The folders of `LD_LIBRARY_PATH` from which this process has libraries, such as those that build scripts have made.
pub(crate) fn library_path() -> Option<String> {
    let (maps, folders) = (fs::read_to_string("/proc/self/maps").ok()?, env::var_os("LD_LIBRARY_PATH")?);
    let files = maps.lines().filter_map(|line| Some(Path::new(&line[line.find('/')?..])));
    let libraries: Vec<_> = files.filter(|file| env::current_exe().is_ok_and(|own| own != *file)).collect();
    let folders = env::split_paths(&folders).filter_map(|folder| folder.canonicalize().ok());
    let used = folders.filter(|folder| libraries.iter().any(|file| file.parent() == Some(folder)));
    env::join_paths(used).ok()?.into_string().ok().filter(|path| !path.is_empty())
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
    fn the_profile_is_found_in_any_layout_of_cargo() {
        for (program, profile) in [
            ("/t/debug/build/store/1f/out/store-1f", "/t/debug"),
            ("/t/debug/deps/store-1f", "/t/debug"),
            ("/t/x86_64-unknown-linux-gnu/release/deps/store-1f", "/t/x86_64-unknown-linux-gnu/release"),
            ("/t/store-1f", "/t"),
        ] {
            assert_eq!(profile_of(Path::new(program), Path::new("/t")), Path::new(profile));
        }
    }

    #[test]
    fn only_the_thread_of_a_test_names_one() {
        let test = TestProgram::running().unwrap().test;
        assert_eq!(test, "test_program::tests::only_the_thread_of_a_test_names_one");
        let worker = thread::Builder::new().name("worker".into()).spawn(TestProgram::running).unwrap();
        assert!(worker.join().unwrap().is_err());
    }
}
