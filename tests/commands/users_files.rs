//! No command loses a file of the user, and looking at a file runs nothing that it does not need.

use std::fs;
use std::path::Path;

use predicates::prelude::*;
use predicates::str::contains;

use crate::support::{directory, kmb_files, stdout, vopr};

/// Saves two failures of different causes, as `a/failure.kmb` and `b/failure.kmb`.
fn two_failures() -> tempfile::TempDir {
    let here = directory();
    for (folder, search) in
        [("a", "byzantine_inflated_commit --bug dvc-inflated-commit"), ("b", "crash_during_commit --bug skipped-fsync")]
    {
        let run =
            format!("run --scenario {search} -n 300 --seed 1 --save-failures --no-minimize --output-dir {folder}");
        vopr(here.path(), &run).assert().code(1);
        let mut files = kmb_files(&here.path().join(folder)).into_iter();
        fs::rename(files.next().expect("a failure"), here.path().join(folder).join("failure.kmb")).expect("a name");
        files.for_each(|file| fs::remove_file(file).expect("it goes"));
    }
    here
}

fn names(folder: &Path) -> Vec<String> {
    let name = |entry: std::io::Result<fs::DirEntry>| entry.expect("an entry").file_name().display().to_string();
    let mut names: Vec<_> = folder.read_dir().expect("a folder").map(name).collect();
    names.sort();
    names
}

#[test]
fn no_output_takes_the_place_of_another_failure() {
    let folder = two_failures();
    let here = folder.path();
    fs::copy(here.join("b/failure.kmb"), here.join("a/failure.min.kmb")).unwrap();
    let contents =
        || ["a/failure.kmb", "a/failure.min.kmb", "b/failure.kmb"].map(|it| fs::read(here.join(it)).unwrap());
    let before = contents();
    for command in [
        "export a/failure.kmb --to elle --output a/failure.kmb",
        "explain a/failure.kmb --output b/failure.kmb",
        "minimize a/failure.kmb",
        "minimize a/failure.kmb --output b/failure.kmb",
        "run --scenario baseline -n 1 --junit-output a/failure.kmb",
    ] {
        vopr(here, command).assert().code(3).stderr(contains("would be lost"));
        assert!(contents() == before, "{command}");
    }
    // The result for the same failure is replaced, and so is any other output.
    for _ in 0..2 {
        vopr(here, "minimize b/failure.kmb").assert().code(0);
        vopr(here, "export b/failure.kmb --to elle --output history.edn").assert().code(0);
    }
}

#[test]
fn a_manual_page_is_not_written_through_a_link() {
    let here = directory();
    fs::write(here.path().join("notes"), "mine").unwrap();
    std::os::unix::fs::symlink("notes", here.path().join("vopr.1")).unwrap();
    vopr(here.path(), "man .").assert().success();
    assert_eq!(fs::read_to_string(here.path().join("notes")).unwrap(), "mine");
    assert!(fs::read_to_string(here.path().join("vopr.1")).unwrap().contains(".TH vopr"));
}

#[test]
fn inputs_of_one_name_are_all_imported_once() {
    let here = directory();
    for (folder, input) in [("a", [1; 32]), ("b", [2; 32])] {
        fs::write(here.path().join("failure"), input).unwrap();
        vopr(here.path(), &format!("corpus export combined failure --output-dir {folder}")).assert().code(0);
    }
    for added in ["2 inputs added", "0 inputs added"] {
        vopr(here.path(), "corpus import combined a b --corpus all").assert().code(0).stdout(contains(added));
        assert_eq!(names(&here.path().join("all")), ["failure", "failure-2"]);
    }
}

#[test]
fn a_corpus_is_minimized_in_place_only_for_its_own_system() {
    let here = directory();
    let corpus = here.path().join("theirs");
    fs::create_dir(&corpus).unwrap();
    for name in ["a", "b"] {
        fs::write(corpus.join(name.repeat(40)), [0; 16]).unwrap();
    }
    vopr(here.path(), "corpus minimize clock --corpus theirs").assert().code(2).stderr(contains("--system"));
    assert_eq!(names(&corpus).len(), 2);
    vopr(here.path(), "corpus minimize clock --corpus theirs --system vsr").assert().code(0);
    assert_eq!(names(&corpus).len(), 1);
}

#[test]
fn a_build_is_printed_and_runs_only_if_it_is_needed() {
    let folder = two_failures();
    let here = folder.path();
    fs::write(here.join("vopr.toml"), "[[suite]]\nname = 'a'\nsystem = 'vsr'\nbuild = 'touch marker'").unwrap();
    for command in ["show", "show --events", "explain", "timeline", "export --to elle"] {
        stdout(&mut vopr(&here.join("a"), &format!("{command} failure.kmb")), 0);
        assert!(!here.join("marker").exists(), "{command}");
    }
    vopr(&here.join("a"), "repro failure.kmb").assert().code(1).stderr(contains("vopr.toml: running `touch marker`"));
    assert!(here.join("marker").exists());
}

/// Only root can give a file away. Anybody else shows the other half: that a file of their own is used.
#[cfg(unix)]
#[test]
fn the_project_of_another_user_is_refused() {
    let here = directory();
    let file = here.path().join("vopr.toml");
    fs::write(&file, "[[suite]]\nname = 'a'\nsystem = 'vsr'\nbuild = 'touch marker'").unwrap();
    let run = || {
        let mut command = vopr(here.path(), "run --scenario baseline -n 1");
        command.env_remove("SUDO_UID");
        command
    };
    if std::os::unix::fs::chown(&file, Some(54_321), None).is_ok() {
        run().assert().code(2).stderr(contains("belongs to the user 54321").and(contains("VOPR_TRUSTED_DIR")));
        assert!(!here.path().join("marker").exists());
        run().env("VOPR_TRUSTED_DIR", here.path()).assert().code(0);
        run().env("SUDO_UID", "54321").assert().code(0);
    } else {
        run().assert().code(0);
    }
    assert!(here.path().join("marker").exists());
}
