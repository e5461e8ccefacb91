//! `--share` with a folder. scripts/sharing does the same with an S3 server.

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use predicates::str::contains;
use serde_json::Value;

#[cfg(feature = "dashboard")]
use crate::interfaces::dashboard::Dashboard;
use crate::runs::deaths::{dying, write_deadly};
use crate::support::{Failing, directory, failing, fix_runs, json, kmb_files, stdout, vopr};

fn files(folder: &Path) -> Vec<PathBuf> {
    folder.read_dir().expect("a folder").map(|entry| entry.expect("an entry").path()).collect()
}

/// The folder of the only target of a store.
fn inputs(store: &Path) -> PathBuf {
    files(&files(&store.join("vopr-1/inputs"))[0]).remove(0)
}

#[test]
fn inputs_reach_the_campaigns_of_the_same_system_bugs_and_target() {
    let here = directory();
    let fuzz = |arguments: &str| vopr(here.path(), &format!("fuzz {arguments} --share store --no-minimize"));
    fuzz("combined --runs 40 --seed 1 --output-dir a").assert().code(0);
    fuzz("combined --runs 100 --seed 2 --output-dir b").assert().code(0);
    let count = "corpus stats combined --corpus b/corpus/combined --format json";
    let states = || json(&mut vopr(here.path(), count), 0)["states"].as_u64().expect("a number");
    let before = states();
    vopr(here.path(), "corpus import combined a/corpus/combined --corpus b/corpus/combined").assert().code(0);
    assert_eq!(states(), before, "the second has every state of the first");
    // A search might find the bug.
    fix_runs(here.path(), "combined", 30);
    for other in ["clock", "combined --bug crash-loop-wipes-disk"] {
        fuzz(&format!("{other} --runs 30 --seed 1 --output-dir c"))
            .assert()
            .code(0)
            .stderr(contains("received 0 inputs"));
    }
}

#[test]
fn a_campaign_searches_elsewhere_only_while_another_has_a_seat() {
    let here = directory();
    let corpus = |name: &str, more: &str| {
        vopr(here.path(), &format!("fuzz --no-seeds --runs 200 --seed 1 --output-dir {name}{more}")).assert().code(0);
        let inputs = files(&here.path().join(name).join("corpus/swarm"));
        inputs.iter().map(|path| fs::read(path).expect("a file")).collect::<BTreeSet<_>>()
    };
    let alone = corpus("a", "");
    assert_eq!(corpus("b", " --share store"), alone);
    let seats = files(&files(&here.path().join("store/vopr-1/seats"))[0]).remove(0);
    assert!(files(&seats).is_empty(), "it gives up its seat at the end");
    fs::remove_dir_all(here.path().join("store/vopr-1/inputs")).expect("removed");
    fs::write(seats.join("ffffffffffffffff-3-600"), "").expect("written");
    assert_ne!(corpus("c", " --share store"), alone);
}

#[test]
fn a_running_campaign_outlasts_the_store_and_then_gets_what_is_new_there() {
    let here = directory();
    let mut command = Command::new(env!("CARGO_BIN_EXE_vopr"));
    // The time only ends a test that has failed.
    let arguments = "fuzz baseline --no-seeds --share store --share-every 1s --output-dir b --stop-at-eof --time 2m";
    command.current_dir(&here).args(arguments.split(' ')).stdin(Stdio::piped()).stdout(Stdio::null());
    let mut running = command.stderr(Stdio::piped()).spawn().expect("it starts");
    let mut told = BufReader::new(running.stderr.take().expect("a pipe"));
    let mut wait_for = |text| assert!(told.by_ref().lines().any(|line| line.expect("text").contains(text)), "{text}");
    let (store, aside) = (here.path().join("store"), here.path().join("aside"));
    let mut wait_for_file = |path: &Path| {
        while !path.exists() {
            assert!(running.try_wait().expect("a status").is_none(), "there is no {}", path.display());
            std::thread::sleep(std::time::Duration::from_millis(10));
        }
    };
    wait_for_file(&store.join("vopr-1/logs"));
    fs::rename(&store, &aside).expect("renamed");
    wait_for("warning: cannot share through store");
    vopr(here.path(), "fuzz baseline --runs 30 --share other --output-dir a").assert().code(0);
    let other = here.path().join("other");
    let folder = inputs(&other).strip_prefix(&other).expect("a part").to_path_buf();
    fs::create_dir_all(aside.join(&folder)).expect("a folder");
    fs::copy(inputs(&other).join("0000000001.corpus"), aside.join(&folder).join("0000000064.corpus")).expect("a copy");
    fs::rename(&aside, &store).expect("renamed");
    wait_for("works again");
    // A campaign writes the base when its worker has run the 64th pack.
    wait_for_file(&store.join(folder).join("0000000064.base.corpus"));
    drop(running.stdin.take());
    let mut rest = String::new();
    told.read_to_string(&mut rest).expect("text");
    assert_eq!(running.wait().expect("it ends").code(), Some(0));
    assert!(rest.contains("shared through") && !rest.contains("received 0 inputs"), "{rest}");
}

#[test]
fn a_cause_is_saved_once_and_a_machine_that_does_not_fuzz_sees_it() {
    let here = failing().directory();
    let Failing { bug, scenario, .. } = failing();
    let fuzz = |more: &str| {
        let fuzz = format!("fuzz {scenario} --bug {bug} --runs 400 --stop-on-first --no-minimize --format json {more}");
        json(&mut vopr(here.path(), &fuzz), 1)
    };
    let count = |value: &Value, key: &str| value[key].as_array().expect("a list").len();
    assert_eq!(count(&fuzz("--seed 3 --output-dir a"), "findings"), 1);
    // A later campaign sends what the data directory has.
    assert_eq!(count(&fuzz("--seed 3 --output-dir a --share store --campaign first"), "again"), 1);
    let second = fuzz("--seed 3 --output-dir b --share store --campaign second");
    assert_eq!((count(&second, "findings"), count(&second, "again")), (0, 1), "{second}");
    assert_eq!(kmb_files(&here.path().join("store/vopr-1/findings")).len(), 1);

    let url = format!("file://{}", here.path().join("store").display());
    let stats = json(&mut vopr(here.path(), &format!("stats --share {url} --data-dir c --format json")), 0);
    assert_eq!((count(&stats, "campaigns"), count(&stats, "causes")), (2, 1));
    assert_eq!(stats["fleet"]["running"]["campaigns"], 0);
    let (copy, file) = (stats["fleet"]["directory"].as_str(), stats["causes"][0]["files"][0].as_str());
    let repro = format!("repro {}/{}", copy.expect("a path"), file.expect("a name"));
    assert!(stdout(&mut vopr(here.path(), &repro), 1).contains("the same violation"));
    #[cfg(feature = "dashboard")]
    {
        let page = Dashboard::with(Path::new(env!("CARGO_BIN_EXE_vopr")), &here.path().join("d"), &["--share", &url])
            .page("/");
        assert!(page.contains("<strong>first</strong>") && page.contains("<strong>second</strong>"), "{page}");
        assert!(page.contains("of 1 signature") && !page.contains("<form"), "{page}");
    }
}

#[test]
fn a_deadly_input_of_the_store_is_saved_and_the_search_goes_on() {
    let here = directory();
    let fuzz = "fuzz baseline --system dying --bug exit --share store --format json";
    write_deadly(&here.path().join("a/corpus/baseline/deadly"));
    let first = json(&mut dying(here.path(), &format!("{fuzz} --seed 1 --runs 400 --stop-on-first --output-dir a")), 1);
    assert_eq!(files(&here.path().join("store/vopr-1/findings")).len(), 1, "a death is a finding");
    let deadly = first["deaths"][0]["input"].as_str().expect("a path");
    dying(here.path(), &format!("corpus pack {deadly} --output deadly.corpus")).assert().code(0);
    // The names as docs/internals/formats.md has them.
    let name = |name: &str, more: &str| {
        format!("{name}-{}", &blake3::hash(format!("{name}\n{more}").as_bytes()).to_hex()[..12])
    };
    let folder = here.path().join("store/vopr-1/inputs").join(name("dying", "exit")).join(name("baseline", ""));
    fs::create_dir_all(&folder).expect("a folder");
    fs::rename(here.path().join("deadly.corpus"), folder.join("0000000001.corpus")).expect("renamed");
    let second = json(&mut dying(here.path(), &format!("{fuzz} --seed 2 --runs 20 --output-dir b")), 1);
    // Some of its own inputs are deadly, too. But if each new worker ran that one again, no run would end.
    assert!(second["runs"] == 20 && second["states"].as_u64() > Some(0), "{second}");
    let read = |value: &Value| fs::read(here.path().join(value["deaths"][0]["input"].as_str().expect("a path")));
    assert_eq!(read(&second).expect("a file"), read(&first).expect("a file"));
}

#[test]
fn a_wrong_store_is_an_error_before_the_first_run() {
    let here = directory();
    fs::write(here.path().join("file"), "").expect("written");
    let mut cases = vec![
        ("fuzz clock --runs 1 --share ftp://a", 2, "ftp:// is no store"),
        ("fuzz clock --runs 1 --share file://a", 2, "a whole path follows file://"),
        ("fuzz clock --runs 1 --share file/a", 3, "cannot share through file/a"),
        ("fuzz clock --runs 1 --share-every 5", 2, "--share"),
        ("stats --share nowhere", 3, "cannot read nowhere"),
    ];
    // With the feature, this would go to the network.
    if !cfg!(feature = "cloud") {
        cases.push(("fuzz clock --runs 1 --share s3://bucket", 2, "needs vopr's feature `cloud`"));
    }
    for (arguments, code, words) in cases {
        vopr(here.path(), arguments).assert().code(code).stderr(contains(words));
    }
    assert!(!here.path().join("failures/campaign.jsonl").exists() && !here.path().join("nowhere").exists());
}

/// The link keeps each request from the folder, as a wrong region does from a bucket.
#[cfg(unix)]
#[test]
fn a_store_that_never_answers_is_an_error() {
    let here = directory();
    fs::create_dir(here.path().join("store")).expect("a folder");
    std::os::unix::fs::symlink(here.path(), here.path().join("store/vopr-1")).expect("a link");
    let output = vopr(here.path(), "fuzz baseline --runs 20 --share store").assert().code(3).get_output().clone();
    let told = String::from_utf8(output.stderr).expect("text");
    assert!(told.contains("error: cannot share through store: it has never answered"), "{told}");
    assert!(String::from_utf8_lossy(&output.stdout).contains("20 runs"), "the results are still printed");
}
