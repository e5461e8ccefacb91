//! `vopr new` and `vopr export`: what leaves vopr for other crates and tools. `scripts/packages` builds what `vopr new` writes.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::support::{directory, json, stdout, vopr};

#[test]
fn a_new_crate_has_the_name_of_its_folder_and_replaces_nothing() {
    let here = directory();
    for (name, kind, replica) in [
        ("a-box", "black-box", "Replica"),
        ("my-system", "state-machine", "PrimaryBackup"),
        ("other", "library", "OmniPaxos"),
        ("third", "async", "OpenRaft"),
        ("a-chain", "bft", "Validator"),
    ] {
        let next = stdout(&mut vopr(here.path(), &format!("new {name} --kind {kind}")), 0);
        assert!(next.contains(&format!("cd {name}")) && next.contains("cargo test"), "{next}");
        let read = |file: &str| fs::read_to_string(here.path().join(name).join(file)).expect("it is there");
        let has_entries = read("known.toml").contains("[[known]]");
        assert_eq!(next.contains("delete the entries of known.toml"), has_entries, "{next}");
        assert!(read("Cargo.toml").contains(&format!("name = \"{name}\"")));
        assert!(read("src/main.rs").contains(&format!("{}::{replica}", name.replace('-', "_"))));
        assert!(!read("src/lib.rs").contains("Runner"), "only its program runs cases");
        assert!(read("src/lib.rs").contains("CARGO_PKG_NAME"), "the system has the name, too");
        assert_eq!(read("Cargo.toml").matches("\nvopr = ").count(), 1, "it depends on one crate of vopr");
        assert!(read("Cargo.lock").contains("name = \"blake3\""));
        let manifest = read("Cargo.toml");
        let json = manifest.lines().find_map(|line| line.strip_prefix("serde_json = ")).expect("a version");
        assert!(read("Cargo.lock").contains(&format!("name = \"serde_json\"\nversion = {json}\n")), "{json}");
        assert_eq!(
            read("tests/scenarios.rs").contains("known.toml"),
            here.path().join(name).join("known.toml").exists()
        );
        vopr(here.path(), &format!("new {name}")).assert().code(3);
    }
    for wrong in ["My-System", "7up", "a/..", "-x", "x.y"] {
        vopr(here.path(), &format!("new -- {wrong}")).assert().code(2);
    }
    let value = json(&mut vopr(here.path(), "new nested/fourth --format json"), 0);
    assert_eq!(value["next"].as_array().map(Vec::len), Some(3));
}

#[test]
fn a_hunt_without_a_version_to_try_says_so_and_leaves_the_lock_file_alone() {
    let here = directory();
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../results/bisect/skipped-fsync.kmb");
    let hunt = format!("hunt {} 1.0.0 2.0.0 --package none", example.display());
    vopr(here.path(), &hunt).assert().code(2).stderr(predicates::str::contains("there is no Cargo.toml here"));
    fs::create_dir(here.path().join("src")).expect("a folder");
    fs::write(here.path().join("src/main.rs"), "fn main() {}").expect("written");
    fs::write(here.path().join("Cargo.toml"), "[package]\nname = \"mine\"\nedition = \"2024\"\n[workspace]")
        .expect("written");
    for lock in [None, Some("# mine\nversion = 4\n")] {
        let path = here.path().join("Cargo.lock");
        lock.map_or(Ok(()), |lock| fs::write(&path, lock)).expect("written");
        let tried = vopr(here.path(), &hunt).assert().code(2).stderr(predicates::str::contains("could be tried"));
        assert_eq!(String::from_utf8_lossy(&tried.get_output().stdout).matches("cannot build").count(), 2);
        assert_eq!(fs::read_to_string(&path).ok().as_deref(), lock);
    }
}

#[test]
fn a_run_is_exported_in_the_formats_of_other_tools() {
    let here = directory();
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../results/bisect/skipped-fsync.kmb");
    let export = |tool: &str| stdout(&mut vopr(here.path(), &format!("export {} --to {tool}", example.display())), 0);
    let parsed = |tool: &str| serde_json::from_str::<Value>(&export(tool)).expect("JSON");

    let events = parsed("perfetto")["traceEvents"].as_array().expect("a list").clone();
    let with = |phase: &str| events.iter().filter(|event| event["ph"] == phase).count();
    assert!(with("X") > 10 && with("s") > 10 && with("s") == with("f"), "states, and arrows with two ends");

    let trace = parsed("itf");
    let last = trace["states"].as_array().and_then(|states| states.last()).expect("states");
    for variable in trace["vars"].as_array().expect("a list") {
        let replicas = last[variable.as_str().expect("a name")]["#map"].as_array().map(Vec::len);
        assert_eq!(replicas, Some(3), "{variable}");
    }

    assert!(last["op"]["#map"][2][0]["#bigint"] == "2" && last["op"]["#map"][2][1]["#bigint"].is_string());

    let operations = parsed("porcupine").as_array().expect("a list").clone();
    assert!(operations.iter().all(|it| it["Call"].as_u64() < it["Return"].as_u64()));
    assert!(operations.iter().any(|it| !it["Output"].is_null()), "one request was answered");

    let history = export("elle");
    for (index, line) in history.lines().enumerate() {
        assert!(line.starts_with(&format!("{{:index {index}, :type :")) && line.ends_with("]]}"), "{line}");
    }

    let log = export("shiviz");
    let lines: Vec<&str> =
        log.strip_prefix("(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n").expect("a header").lines().collect();
    let mut own = [0; 3];
    for event in lines.chunks(2) {
        let (replica, clock) = event[1].split_once(' ').expect("a replica and its clock");
        let clock: Value = serde_json::from_str(clock).expect("JSON");
        let number: usize = replica.trim_start_matches("replica").parse().expect("a number");
        own[number] += 1;
        assert_eq!(clock[replica], own[number], "each event counts for its own replica");
    }

    let said =
        stdout(&mut vopr(here.path(), &format!("export {} --to itf --output run.itf.json", example.display())), 0);
    assert_eq!(said, "run.itf.json\n");
    assert_eq!(fs::read_to_string(here.path().join("run.itf.json")).expect("it is there"), export("itf"));
}

/// The file grows with the square of a run, so it must not be made in memory.
#[test]
fn states_are_written_piece_by_piece() {
    struct Pieces(Vec<usize>);
    impl std::io::Write for Pieces {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            self.0.push(bytes.len());
            Ok(bytes.len())
        }
        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored/bedf03e/rule-moved.kmb");
    let (kmb, mut pieces) = (engine::stored::kmb::Failure::read(&file).unwrap(), Pieces(Vec::new()));
    engine::analysis::export::exporter(&kmb, engine::analysis::export::Tool::Itf).unwrap()(&mut pieces).unwrap();
    let (largest, all) = (pieces.0.iter().max().unwrap(), pieces.0.iter().sum::<usize>());
    assert!(largest * 20 < all, "{largest} of {all} bytes at once");
}
