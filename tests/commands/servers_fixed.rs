//! What it takes for `repro` to call a failure of servers fixed.

use std::fs;
use std::path::Path;

use engine::stored::kmb::Failure;
use predicates::str::contains;

use crate::support::{directory, json, kmb_files, stdout, vopr};

/// A node that changes two files one after the other. The cluster file does not name this script.
const BOOKS: &str = "[ -e debit -a ! -e credit ]; echo vopr always $? the books balance
sleep 0.1; mkdir debit; sleep 0.1; mkdir credit; exec sleep 9999";
const CLUSTER: &str =
    "nodes = 1\nnode = 'sh {here}/node.sh {here}'\ndriver = 'sleep 9999'\nenvironment.KEY = 'secret'\n";
const KILL: &str = "name = 'own'\ndescription = 'd'\n[[actions]]
when = { After = { watch = 'Wrote', count = 1, delay = '1ms' } }\nwhat = { Kill = { target = 'Subject' } }";
const RUN: &str = "run --scenario-file own.toml -n 1 --seed 1 --save-failures --no-minimize --system";

fn write(folder: &Path, books: &str, cluster: &str) {
    for (name, text) in
        [("node.sh", ". $1/books.sh"), ("books.sh", books), ("cluster.toml", cluster), ("own.toml", KILL)]
    {
        fs::write(folder.join(name), text).expect("a file");
    }
}

/// A folder with a failure as `new.kmb`, and as `old.kmb` without the record of its cluster.
fn found() -> tempfile::TempDir {
    let here = directory();
    write(here.path(), BOOKS, CLUSTER);
    stdout(&mut vopr(here.path(), &format!("{RUN} cluster.toml")), 1);
    let bytes = fs::read(&kmb_files(&here.path().join("failures"))[0]).expect("a file");
    for private in ["secret", "sleep 9999", here.path().to_str().expect("a path")] {
        assert!(!String::from_utf8_lossy(&bytes).contains(private), "the file has {private}");
    }
    let old = Failure { cluster: None, ..Failure::decode(&bytes).expect("a failure") };
    fs::write(here.path().join("old.kmb"), old.encode_as_it_is().expect("a failure")).expect("a file");
    fs::write(here.path().join("new.kmb"), bytes).expect("a file");
    here
}

fn repro(folder: &Path, arguments: &str) -> assert_cmd::Command {
    vopr(folder, &format!("repro --system cluster.toml {arguments}"))
}

#[test]
fn a_harmless_change_is_named_and_fixes_nothing() {
    let here = found();
    assert!(!stdout(&mut repro(here.path(), "new.kmb"), 1).contains("differs"));
    stdout(&mut vopr(here.path(), "minimize new.kmb --system cluster.toml --time 1s --output small.kmb"), 0);
    let moved = here.path().join("moved");
    fs::create_dir(&moved).expect("a folder");
    write(&moved, &BOOKS.replace("mkdir debit", "mkdir pid; sleep 0.1; mkdir debit"), &format!("{CLUSTER}calm = '2s'"));
    let text = stdout(&mut repro(&moved, "../new.kmb"), 1);
    for words in ["books.sh has changed", "`calm` was not set", "similar run", "reproduced: "] {
        assert!(text.contains(words) && !text.contains("node.sh"), "{words}: {text}");
    }
    repro(&moved, "../small.kmb --other-seeds 0").assert().stdout(contains("books.sh has changed"));
    assert!(stdout(&mut repro(&moved, "../old.kmb"), 1).contains("does not record its cluster"));
}

#[test]
fn a_fix_needs_similar_runs_that_reach_the_assertion() {
    let here = found();
    for file in ["new.kmb", "old.kmb"] {
        let with = |options: &str| repro(here.path(), &format!("{file} --other-seeds {options}"));
        write(here.path(), &BOOKS.replace("mkdir debit", "mkdir credit debit"), CLUSTER);
        assert!(stdout(&mut with("4"), 0).contains("fixed: "));
        assert_eq!(json(&mut with("0 --format json"), 6)["result"], "undecided");
        write(here.path(), &BOOKS.replace("the books balance", "all is well").replace("$?", "1"), CLUSTER);
        assert!(stdout(&mut with("2"), 6).contains("no process has reached the assertion"));
        write(here.path(), &BOOKS.replace("mkdir", "echo"), CLUSTER);
        assert!(stdout(&mut with("2"), 6).contains("never became due"));
        stdout(&mut with("0 --mark-fixed"), 0);
        stdout(&mut with("0"), 0);
        write(here.path(), BOOKS, CLUSTER);
        stdout(&mut with("0"), 1);
    }
}

#[test]
fn a_cluster_file_that_does_not_fit_is_an_error() {
    let here = found();
    for (file, cluster, words) in [
        ("new.kmb", format!("{CLUSTER}crashes = false"), "`crashes = false`"),
        ("old.kmb", format!("{CLUSTER}crashes = false"), "`crashes = false`"),
        ("new.kmb", CLUSTER.replace("driver = 'sleep 9999'", "test = 'true'"), "the workload was"),
        ("new.kmb", CLUSTER.replace("nodes = 1", "nodes = 2"), "the number of nodes was"),
    ] {
        write(here.path(), &BOOKS.replace("$?", "1"), &cluster);
        repro(here.path(), file).assert().code(2).stderr(contains("does not fit")).stderr(contains(words));
    }
}

#[test]
fn a_folder_keeps_the_failures_of_two_clusters_apart() {
    let here = found();
    let other = format!("{CLUSTER}calm = '2s'");
    fs::write(here.path().join("other.toml"), &other).expect("a file");
    stdout(&mut vopr(here.path(), &format!("{RUN} other.toml")), 1);
    write(here.path(), BOOKS, &other);
    stdout(&mut vopr(here.path(), &format!("{RUN} cluster.toml")), 1);
    for (option, files) in [("", 3), ("--system cluster.toml", 2), ("--system other.toml", 1)] {
        let stats = json(&mut vopr(here.path(), &format!("stats --json {option}")), 0);
        assert_eq!(stats["causes"][0]["files"].as_array().map(Vec::len), Some(files), "{stats}");
    }
}
