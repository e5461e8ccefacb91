//! A sample of each stored format in `tests/stored/6a66c5b8/`. That release wrote or accepted them, so never edit them.

use std::fs;
use std::path::Path;

use engine::search::targets::Target;
use engine::stored::packed::Packed;
use engine::systems::REFERENCE;
use predicates::str::contains;
use serde_json::{Value, json};
use sim::plan::codec;
use sim::{Action, ActionKind};

use super::released_files::{name, stored};
use crate::support::{directory, json, vopr};

const FUZZ: &str = "fuzz byzantine_dvc --bug dvc-inflated-commit --runs 30 --seed 1 --no-minimize --format json";

pub(super) fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in from.read_dir().expect("a folder").map(|entry| entry.expect("an entry")) {
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        if from.is_dir() {
            copy(&from, &to);
        } else {
            fs::copy(from, to).expect("a copy");
        }
    }
}

/// A copy of all samples, in which commands may write.
fn samples() -> tempfile::TempDir {
    let here = directory();
    copy(&stored("6a66c5b8"), here.path());
    here
}

/// The value of a key in each object of a list.
pub(super) fn each(list: &Value, key: &str) -> Value {
    list.as_array().expect("a list").iter().map(|item| item[key].clone()).collect()
}

/// Version 6 of `.kmb` encodes steps in another way, so these cases have other names. 0.8.0 gives them the same digests.
const WITH_STEPS: [(&str, &str); 4] = [
    ("197483f22a0e", "eb2b5709f147"),
    ("587c9dcaf48e", "b760da28e636"),
    ("c25cec93797c", "1a52539c5e01"),
    ("d3c39e0ecafd", "61ae7da303e7"),
];

/// An input is named `SYSTEM.TARGET.CASE`, after the case that the release made of it. `systems/tests/released.rs` has
/// the same test for other systems.
#[test]
fn inputs_of_each_target_mean_what_they_meant() {
    let inputs = Packed::read(&stored("6a66c5b8/inputs.corpus")).unwrap().inputs;
    assert_eq!(inputs.len(), 116);
    for (wanted, input) in &inputs {
        let target = wanted.split('.').nth(1).expect("a target");
        let case = Target::find(&REFERENCE, target, None).unwrap().case(&[], input);
        let renamed = WITH_STEPS.iter().find(|(before, _)| wanted.ends_with(before));
        assert_eq!(case.steps.is_some(), renamed.is_some(), "{wanted}");
        let wanted = renamed.map_or(wanted.clone(), |(before, now)| wanted.replace(before, now));
        assert_eq!(format!("vsr.{target}.{}", name(case)), wanted);
    }
    let of_swarm = inputs.iter().filter(|(name, _)| name.contains(".swarm."));
    let actions: Vec<Action> = of_swarm.flat_map(|(_, input)| codec::decode(input).actions).collect();
    assert!(actions.iter().any(|action| action.when.every().is_some()), "repeating faults");
    assert!(actions.iter().any(|action| matches!(action.what, ActionKind::Branch { .. })), "branches");
    assert!(actions.iter().any(|action| matches!(action.what, ActionKind::Tune { .. })), "drawn settings");
}

/// `cases.txt` has each file with the name of the case that the empty input makes of it.
#[test]
fn scenario_files_mean_what_they_meant() {
    let folder = stored("6a66c5b8/project");
    let cases = ["export.toml", "own.toml", "of-servers.toml"].map(|file| {
        let target = Target::of_file(&REFERENCE, &folder.join(file)).unwrap();
        format!("{file} {}\n", name(target.case(&[], &[])))
    });
    assert_eq!(cases.concat(), fs::read_to_string(folder.join("cases.txt")).unwrap());
}

#[test]
fn lists_of_known_causes_are_read_whole_and_still_match() {
    let here = samples();
    let run =
        "run --scenario byzantine_inflated_commit --bug dvc-inflated-commit --iterations 3 --seed 1 --format json";
    let known = &json(&mut vopr(&here.path().join("project"), run), 0)["known"];
    assert_eq!(each(known, "has_remedy"), json!([false, true, false, false]));
    assert_eq!(known[1]["untested"], "view changes");
    assert!(known[0]["runs"].as_u64() > Some(0), "{known}");
}

#[test]
fn a_campaign_goes_on_in_the_data_directory() {
    let here = samples();
    assert_eq!(Packed::read(&here.path().join("data/heads/byzantine_dvc.corpus")).unwrap().inputs.len(), 6);
    let corpus = json(&mut vopr(here.path(), "corpus stats byzantine_dvc --output-dir data --format json"), 0);
    assert_eq!(corpus["inputs"], 8);
    let campaign = json(&mut vopr(here.path(), &format!("{FUZZ} --output-dir data")), 1);
    assert_eq!(campaign["corpus_directory"], "data/corpus/byzantine_dvc");
    assert_eq!(each(&campaign["again"], "invariant"), json!(["vsr_prefix_property"]));
}

#[test]
fn a_shared_store_gives_its_log_its_finding_and_its_inputs() {
    let here = samples();
    let stats = json(&mut vopr(here.path(), "stats --share store --data-dir seen --format json"), 0);
    assert_eq!((each(&stats["campaigns"], "name"), &stats["runs"]), (json!(["released"]), &json!(8)));
    assert_eq!(each(&stats["causes"], "id"), json!(["c62eb2bc52b8"]));
    let mut fuzz = vopr(here.path(), &format!("{FUZZ} --share store"));
    fuzz.assert().code(1).stderr(contains("received 8 inputs and 1 finding"));
}

/// `checkout/` has a few of the files that `vopr init` wrote into a checkout of Kimberlite.
#[cfg(all(feature = "kimberlite", target_os = "linux"))]
#[test]
fn generated_files_are_read_and_an_update_knows_them_as_unedited() {
    use engine::stored::known::Known;
    use engine::systems::SystemEntry;

    let root = super::checkouts::checkout("0.9.1");
    let here = root.path();
    copy(&stored("6a66c5b8/checkout"), here);
    // Under its own name, Cargo would take it for a package of this repository.
    let manifest = here.join("vopr/Cargo.toml");
    fs::rename(here.join("vopr/Cargo.toml.txt"), &manifest).unwrap();
    vopr::for_macros::register_systems();
    let known = Known::read(SystemEntry::find("kimberlite").unwrap(), &here.join("vopr/known.toml")).unwrap();
    assert_eq!(known.entries().len(), 28);
    vopr(here, "run --iterations 1").assert().code(2).stderr(contains("`cargo run --bin vopr --`"));

    vopr(here, "init --update --vopr-git file:///none --vopr-rev aaaa").assert().code(0);
    assert!(fs::read_to_string(manifest).unwrap().contains("rev = \"aaaa\""));
    for file in ["vopr.toml", "vopr/Cargo.toml", "vopr/known.toml"] {
        assert!(["new", "old"].iter().all(|end| !here.join(format!("{file}.{end}")).exists()), "{file}");
    }
}

#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod servers {
    use std::fs;

    use serde_json::json;

    use super::{each, samples};
    use crate::support::{json, stdout, vopr};

    /// The sample has only the parts of the report that vopr reads. `servers/store.c` is the source of its program.
    #[test]
    fn a_packed_report_replays_with_its_steps() {
        let here = samples();
        let report = here.path().join("servers/report");
        assert_eq!(fs::read(report.join("failure.kmb")).unwrap()[8], 5, "the version of the format");
        let run = |command: &str, code| {
            let mut command = vopr(&report, &format!("{command} failure.kmb --system packed/cluster.toml"));
            stdout(command.env("PATH", ""), code)
        };
        assert!(run("repro", 1).contains("reproduced: the same violation"));
        let story = run("explain", 0);
        let steps: Vec<_> = story.lines().filter_map(|line| Some(line.split_once("takes an operation: ")?.1)).collect();
        assert_eq!(steps, ["close", "write"]);
    }

    #[test]
    fn the_tables_of_pairs_and_functions_are_read_whole() {
        let here = samples();
        let stats = json(&mut vopr(here.path(), "stats --data-dir servers/data --functions --format json"), 0);
        let (pairs, functions) = (&stats["pairs"][0], &stats["functions"][0]);
        assert_eq!(json!([stats["runs"], pairs["tried"], pairs["all"]]), json!([10, 9, 41]));
        assert_eq!(json!([functions["program"], functions["reached"], functions["all"]]), json!(["./store", 2, 2]));
    }

    /// `bugs` reads a cluster file, and starts nothing.
    #[test]
    fn each_key_of_a_cluster_file_is_accepted() {
        let here = samples();
        for file in ["workload", "roles", "test", "templates"] {
            stdout(&mut vopr(here.path(), &format!("bugs --system clusters/{file}.toml")), 0);
        }
    }

    #[test]
    fn a_generated_project_runs() {
        let here = samples();
        let run = "run --scenario baseline --iterations 1 --seed 1 --format json";
        assert_eq!(json(&mut vopr(&here.path().join("new-server"), run), 0)["system"], "servers");
    }

    #[test]
    fn the_suites_of_a_project_get_their_scenarios() {
        let here = samples();
        let project = here.path().join("project");
        let run = "run --scenario byzantine_inflated_commit --scenario kill --iterations 2 --seed 1 --format json";
        let first = json(&mut vopr(&project, run), 0);
        let second = &first["others"][0];
        assert_eq!([&first, second].map(|it| each(&it["scenarios"], "suite")), [json!(["first"]), json!(["second"])]);
        assert_eq!(json!([first["iterations"], second["iterations"]]), json!([2, 1]));
        assert!(first["scenarios"][0]["lacks"].to_string().contains("a liar") && project.join("built").exists());
    }
}
