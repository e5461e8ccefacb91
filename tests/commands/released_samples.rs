//! What 0.8.0 wrote or accepted, in `tests/stored/1711c503/`. Never edit those files.

use std::fs;
use std::path::Path;

use engine::search::targets::Target;
use engine::stored::packed::Packed;
use engine::systems::REFERENCE;
use predicates::str::contains;
use serde_json::Value;

use super::released_files::{name, stored};
use super::released_formats::{copy, each};
use crate::support::{directory, json, kmb_files, stdout, vopr};

/// A copy of all samples, in which commands may write.
fn samples() -> tempfile::TempDir {
    let here = directory();
    copy(&stored("1711c503"), here.path());
    here
}

/// Beside each file is what the release showed of it.
#[test]
fn failure_files_show_what_they_showed() {
    let files = ["library", "servers", "password"].map(|folder| kmb_files(&stored("1711c503").join(folder))).concat();
    assert_eq!(files.len(), 7);
    for file in files {
        // `actions` has sentences for people, in today's terms.
        let then = fs::read_to_string(file.with_extension("json")).unwrap();
        let then: Value = serde_json::from_str(&then.replace("from the site", "past the injection point")).unwrap();
        let now = json(vopr(directory().path(), "show --format json").arg(&file), 0);
        for (key, value) in then.as_object().unwrap() {
            assert_eq!(&now[key], value, "`{key}` of {}", file.display());
        }
    }
}

#[test]
fn failures_of_a_library_replay_with_their_rounds_their_failover_and_their_filters() {
    let here = samples();
    let repro =
        |file: &str, code| json(&mut vopr(here.path(), &format!("repro library/{file}.kmb --format json")), code);
    for file in ["rounds", "failover", "only-minimized"] {
        let replay = repro(file, 1);
        assert!(replay["result"].as_str().unwrap().starts_with("same_violation"), "{file}: {replay}");
    }
    repro("ignored-passed", 0);
}

/// An input is named `SYSTEM.TARGET.CASE`, after the case that the release made of it. A third of them have rounds.
#[test]
fn inputs_mean_what_they_meant() {
    let inputs = Packed::read(&stored("1711c503/inputs.corpus")).unwrap().inputs;
    assert_eq!(inputs.len(), 68);
    let target = Target::find(&REFERENCE, "swarm", None).unwrap();
    for (wanted, input) in &inputs {
        assert_eq!(&format!("vsr.swarm.{}", name(target.case(&[], input))), wanted);
    }
}

fn campaigns_in(here: &Path, options: &str) -> Value {
    let stats = json(&mut vopr(here, &format!("stats --share store --data-dir seen --format json {options}")), 0);
    assert!(!each(&stats["causes"], "id").as_array().unwrap().is_empty(), "{stats}");
    each(&stats["campaigns"], "name")
}

#[test]
fn a_shared_store_gives_its_log_its_findings_and_its_inputs() {
    let here = samples();
    assert_eq!(campaigns_in(here.path(), "")[0], "released");
    let fuzz = "fuzz swarm --bug skipped-fsync --runs 40 --seed 1 --no-seeds --no-minimize --share store";
    vopr(here.path(), fuzz).assert().code(1).stderr(contains("received 12 inputs and 2 findings"));
}

#[test]
fn a_project_runs_its_own_scenario() {
    let printed = stdout(&mut vopr(&samples().path().join("project"), "run --scenario entry_of_one -n 1 --seed 1"), 0);
    assert!(printed.contains("1 run: 1 passed"), "{printed}");
}

#[cfg(feature = "kimberlite")]
#[test]
fn a_list_of_known_causes_extends_one_of_vopr() {
    let here = samples();
    let run = "run --system kimberlite --known project/known.toml --scenario baseline -n 1 --seed 1 --format json";
    let known = &crate::support::json_either_way(&mut vopr(here.path(), run))["known"];
    let remedies = each(known, "has_remedy");
    assert!(remedies.as_array().unwrap().len() > 20 && remedies.as_array().unwrap().contains(&true.into()), "{known}");
}

#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod servers {
    use std::fs;
    use std::process::Command;

    use predicates::str::contains;

    use super::{campaigns_in, samples, stored};
    use crate::commands::rust_tests::{cargo, says};
    use crate::repository::tidy::root;
    use crate::support::{directory, json, stdout, vopr};

    /// The samples, with the program of `servers/`.
    fn with_depot() -> tempfile::TempDir {
        let here = samples();
        let cc =
            Command::new("cc").args(["-w", "depot.c", "-o", "depot"]).current_dir(here.path().join("servers")).status();
        assert!(cc.expect("a C compiler").success());
        here
    }

    #[test]
    fn failures_replay_with_their_procedures_their_sites_and_their_symptoms() {
        let here = with_depot();
        let repro = |file, code| {
            stdout(&mut vopr(&here.path().join("servers"), &format!("repro {file}.kmb --system cluster.toml")), code)
        };
        assert!(repro("upgrade", 1).contains("reproduced: the same violation"));
        assert!(repro("long-faults-passed", 0).contains("5 actions done"));
    }

    #[test]
    fn a_campaign_goes_on_with_the_store_and_in_the_data_directory() {
        let here = with_depot();
        let here = here.path().join("servers");
        assert_eq!(campaigns_in(&here, "")[0], "released");
        let stats = json(&mut vopr(&here, "stats --system cluster.toml --data-dir data --format json"), 0);
        assert!(stats["runs"] == 30 && stats["pairs"][0]["all"].as_u64() > Some(0), "{stats}");
        let fuzz = "fuzz --system cluster.toml --runs 1 --seed 1 --no-minimize --share store --output-dir new";
        vopr(&here, fuzz).assert().stderr(contains("and 1 finding ("));
    }

    #[test]
    fn a_signature_with_a_password_still_names_its_bug() {
        let here = samples();
        let repro = |options, code| {
            let repro = format!("repro failure.kmb --system cluster.toml {options}");
            stdout(&mut vopr(&here.path().join("password"), &repro), code)
        };
        assert!(repro("", 1).contains("reproduced: the same violation"));
        repro("--known known.toml", 0);
    }

    /// `bugs` reads a cluster file, and starts nothing.
    #[test]
    fn each_new_key_of_a_cluster_file_is_accepted() {
        stdout(&mut vopr(samples().path(), "bugs --system project/keys.toml"), 0);
    }

    /// `projects.tar.xz` has a project of each kind. They take vopr from `/tmp/vopr`. `.ci/long released-projects`
    /// builds those that link it.
    #[test]
    fn generated_projects_run_and_a_saved_failure_of_a_rust_test_keeps_its_bug() {
        let here = directory();
        // With the old times of the files, Cargo would take the fixed program of the last run for their build.
        let tar = Command::new("tar").arg("-xmf").arg(stored("1711c503/projects.tar.xz")).current_dir(&here).status();
        assert!(tar.expect("tar").success());
        for project in ["my-server", "my-service"] {
            stdout(&mut vopr(&here.path().join(project), "run --scenario baseline -n 1 --seed 1"), 0);
        }
        let package = here.path().join("my-test");
        let edit = |file: &str, old: &str, new: &str| {
            let text = fs::read_to_string(package.join(file)).unwrap();
            fs::write(package.join(file), text.replace(old, new)).unwrap();
        };
        edit("Cargo.toml", "/tmp/vopr", root().to_str().unwrap());
        says(&mut cargo(&package, "test --test vopr"), false, &["the saved failure", "still fails", "is lost"]);
        edit("tests/vopr.rs", "// file.sync_all()", "file.sync_all()");
        let mut fixed = cargo(&package, "test --test vopr -- --show-output");
        says(fixed.env("VOPR_ITERATIONS", "5"), true, &["no longer fails"]);
    }
}
