//! Ordinary Rust tests with the crate `vopr-test`, built and run by Cargo.

mod workspace;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use assert_cmd::Command;

use crate::repository::tidy::root;
use crate::support::{command, directory, kmb_files, stdout, vopr};

const FOLDER: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/rust-tests");

pub(super) fn cargo(package: &Path, arguments: &str) -> Command {
    let mut cargo = command(Path::new(env!("CARGO")), package, arguments);
    cargo.env("VOPR_PROGRAM", env!("CARGO_BIN_EXE_vopr")).env("CARGO_TARGET_DIR", format!("{FOLDER}/target"));
    cargo.env("RUST_BACKTRACE", "0").env("CARGO_PROFILE_DEV_DEBUG", "false").env_remove("VOPR_TIME");
    cargo
}

/// The package of `cases.rs`, without saved failures at first.
fn store() -> &'static Path {
    static STORE: OnceLock<PathBuf> = OnceLock::new();
    STORE.get_or_init(|| {
        let package = Path::new(FOLDER).join("store");
        let _ = fs::remove_dir_all(&package);
        let manifest = format!(
            "package = {{ name = 'store', edition = '2024' }}\nfeatures.campaign = []\n\
             dev-dependencies.vopr-test.path = '{}'\n[workspace]\n",
            root().join("rust-test").display()
        );
        let (library, cases) = (include_str!("store.rs"), include_str!("cases.rs"));
        let lock = include_str!("../../../Cargo.lock");
        for (name, text) in
            [("Cargo.toml", &*manifest), ("Cargo.lock", lock), ("src/lib.rs", library), ("tests/cases.rs", cases)]
        {
            fs::create_dir_all(package.join(name).parent().unwrap()).unwrap();
            fs::write(package.join(name), text).unwrap();
        }
        cargo(&package, "test --test cases --no-run").assert().success();
        package
    })
}

fn case(name: &str) -> Command {
    cargo(store(), &format!("test --test cases -- --show-output --exact {name}"))
}

/// Returns the output, which has to have these words.
#[track_caller]
pub(super) fn says(command: &mut Command, passes: bool, words: &[&str]) -> String {
    let printed = stdout(command, if passes { 0 } else { 101 });
    assert!(printed.contains(if passes { "ok. 1 passed" } else { "0 passed; 1 failed" }), "{printed}");
    assert!(words.iter().all(|it| printed.contains(it)), "not all of {words:?} are in:\n{printed}");
    printed
}

fn saved(test: &str) -> Vec<PathBuf> {
    kmb_files(&store().join("vopr-regressions/cases").join(test))
}

#[test]
fn the_failure_of_a_new_project_is_saved_survives_a_rebuild_and_passes_once_fixed() {
    let here = directory();
    vopr(here.path(), "new shop --kind test --vopr-path").arg(root()).assert().success();
    let (shop, guide) =
        (here.path().join("shop"), fs::read_to_string(root().join("docs/guides/rust-tests.md")).unwrap());
    let transcript = guide.split_once("$ cargo test\n").unwrap().1.split_once("```").unwrap().0;
    let shown: Vec<_> =
        transcript.lines().filter(|line| *line != "...").map(|line| line.trim_end_matches("...")).collect();
    let found = says(
        &mut cargo(&shop, "test"),
        false,
        &[&shown[..], &["the power failure dropped", "the only data that is lost", "the test no_order_is_lost: store"]]
            .concat(),
    );
    assert!(found.contains("Fault, action 1 of 1: crash store") && found.contains(" is lost`\n"), "{found}");
    assert_eq!(kmb_files(&shop.join("vopr-regressions/vopr/no_order_is_lost")).len(), 1);

    let log = found.lines().find_map(|line| line.strip_prefix("For the whole log: ")?.split_once(' ')).unwrap().1;
    assert!(
        log.starts_with("repro --verbose vopr-regressions/vopr/no_order_is_lost/") && !log.contains("--system"),
        "{log}"
    );
    let mut log = vopr(&shop, log);
    let log =
        stdout(log.env("CARGO_TARGET_DIR", format!("{FOLDER}/target")).env("CARGO_PROFILE_DEV_DEBUG", "false"), 1);
    assert!(log.contains("the same violation and the same digest"), "{log}");

    let replay = found.lines().find_map(|line| line.strip_prefix("To replay it: cargo ")).unwrap();
    let edit = |old: &str, new: &str| {
        let text = fs::read_to_string(shop.join("tests/vopr.rs")).unwrap();
        assert!(text.contains(old));
        fs::write(shop.join("tests/vopr.rs"), text.replace(old, new)).unwrap();
    };
    edit("    let listener =", "    println!(\"{:?}\", fs::metadata(\"orders\").await?.len());\n    let listener =");
    says(&mut cargo(&shop, replay), false, &["still fails", "the power failure dropped", "is lost"]);
    edit("// file.sync_all()", "file.sync_all()");
    let mut fixed = cargo(&shop, &format!("{replay} --show-output"));
    let green = says(fixed.env("VOPR_ITERATIONS", "20"), true, &["no longer fails\n", "20 runs: "]);
    assert!(!green.contains("own invariants") && !green.contains("property"), "{green}");
}

#[test]
fn init_adds_the_test_and_a_workflow_and_changes_nothing_else() {
    let here = directory();
    let init = || {
        let mut init = vopr(here.path(), "init --kind test --vopr-git https://example.com/vopr --vopr-rev 0a1b");
        init.assert()
    };
    fs::write(here.path().join("Cargo.toml"), "[workspace]").unwrap();
    init().code(2).stderr(predicates::str::contains("has no [package]"));
    fs::write(here.path().join("Cargo.toml"), "[package]").unwrap();
    let addition = "cargo add --dev vopr-test --git https://example.com/vopr --rev 0a1b\n";
    init().success().stdout(predicates::str::contains(addition));
    assert!(here.path().join("tests/vopr.rs").is_file() && here.path().read_dir().unwrap().count() == 3);

    fs::create_dir_all(here.path().join("top/.git")).unwrap();
    fs::create_dir_all(here.path().join("top/a b")).unwrap();
    fs::write(here.path().join("top/a b/Cargo.toml"), "[package]").unwrap();
    vopr(&here.path().join("top/a b"), "init --kind test").assert().success();
    let workflow = fs::read_to_string(here.path().join("top/.github/workflows/vopr.yml")).unwrap();
    assert!(workflow.contains("VOPR_JOBS=4 cargo test --manifest-path 'a b/Cargo.toml' --test vopr"), "{workflow}");
    assert_eq!(workflow.matches("path: \"**/debug/vopr-test/*/campaign\"").count(), 2, "restored and saved");
}

#[test]
fn without_a_vopr_that_fits_the_test_fails_and_says_how_to_get_one() {
    let install = format!("cargo install --locked --path {}", root().join("vopr").display());
    says(case("groups").env("VOPR_PROGRAM", "/no/vopr"), false, &["has not run", "cannot be started", &install]);
    says(case("groups").env("VOPR_PROGRAM", "true"), false, &["needs vopr 0.9 or later", &install]);
}

#[test]
fn hosts_know_their_places_and_get_their_variables() {
    says(&mut case("groups"), true, &["5 runs: ", "seed 1,"]);
    says(case("groups").env("VOPR_SEED", "7").env("VOPR_ITERATIONS", "4"), true, &["4 runs: ", "seed 7,"]);
}

#[test]
fn a_mistake_of_the_test_is_no_pass_and_no_finding() {
    says(&mut case("misspelled_key"), false, &["has not tested", "unknown field `crashs`"]);
    says(&mut case("no_request"), false, &["has not tested", "reached no server"]);
    says(case("groups").env("VOPR_SEED", "x"), false, &["VOPR_SEED is \"x\""]);
    assert!(saved("misspelled_key").is_empty() && saved("no_request").is_empty());
}

#[test]
fn the_panic_of_any_thread_fails_and_a_damaged_file_is_no_pass() {
    says(&mut case("panic_of_a_thread"), false, &["in a thread; left: 2; right: 3"]);
    fs::write(&saved("panic_of_a_thread")[0], "damaged").unwrap();
    says(&mut case("panic_of_a_thread"), false, &["has not shown that its bug is fixed", "delete the file"]);
}

#[test]
fn own_faults_come_when_the_client_injects_them() {
    assert!(
        !says(&mut case("own_faults"), true, &["3 runs: 3 passed", "the fault `cut` had no effect"]).contains("no run")
    );
    says(&mut case("never_injected"), false, &["has not passed", "no run has injected the fault `kill`"]);
}

#[test]
fn a_story_has_the_bytes_of_messages_and_no_line_of_the_runner() {
    let lost = "2 bytes, 01 03, which never arrives. \u{25C0} the only message";
    let story = says(&mut case("lost_datagram"), false, &["2 bytes, 01 02.", lost, "test panics at tests/cases.rs:"]);
    assert!(!story.contains(" logs `"), "{story}");
}

#[test]
fn each_cluster_of_a_test_runs_its_own_closures() {
    says(&mut case("two_clusters"), false, &["10 runs: 10 passed", "the cue `outage`", "the number is lost"]);
    assert_eq!([saved("two_clusters").len(), saved("two_clusters.2").len()], [0, 1]);
}

#[test]
fn a_known_bug_fails_only_as_a_regression() {
    fs::write(store().join("known.toml"), "").unwrap();
    says(&mut case("known_bug"), false, &["the number is lost"]);
    let cluster = format!("{FOLDER}/target/debug/vopr-test/store.cases.known_bug/cluster.toml");
    vopr(store(), "known add --reason planted --system").arg(cluster).arg(&saved("known_bug")[0]).assert().success();
    says(&mut case("known_bug"), false, &["still fails"]);
    for file in saved("known_bug") {
        fs::remove_file(file).unwrap();
    }
    says(&mut case("known_bug"), true, &[]);
}

#[test]
fn the_final_check_sees_what_the_last_fault_has_left() {
    says(&mut case("finally_with_syncs"), true, &[]);
    let mut with_feature = cargo(store(), "test --test cases --features campaign -- --exact finally_without_syncs");
    let words = ["final_check: ", "Fault of the test: crash store", ".min.kmb --system "];
    let told = says(&mut with_feature, false, &words);
    let last = told.lines().rfind(|line| line.contains(" ms  "));
    assert!(last.is_some_and(|it| it.contains("test panics at") && it.ends_with("the number is lost")), "{told}");
}

#[test]
fn steps_are_searched_and_minimized() {
    says(&mut case("sound_steps"), true, &["10 runs: 10 passed"]);
    let summary = says(case("sound_steps").env("VOPR_ITERATIONS", "60"), true, &[]);
    let untouched = summary.lines().find(|line| line.ends_with("before any fault")).unwrap_or("in 0 runs");
    assert!(untouched.split(' ').nth(1).unwrap().parse::<u32>().unwrap() <= 10, "{summary}");
    let story = says(&mut case("wrong_steps"), false, &["1 byte, 0f.", "a number is too large"]);
    assert_eq!(story.matches("takes an operation: (true, ").count(), 1, "{story}");
}

#[test]
fn a_campaign_has_the_edges_of_the_package_with_its_features() {
    let work = Path::new(FOLDER).join("target/debug/vopr-test/store.cases.campaign");
    let _ = fs::remove_dir_all(&work);
    let mut campaign = cargo(store(), "test --test cases --features campaign -- --exact campaign");
    let output = campaign.env("VOPR_TIME", "10m").env("VOPR_ITERATIONS", "10").assert().success().get_output().clone();
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(told.contains("10 runs: ") && !told.contains("without edges"), "{told}");
    let states = |file: &str| {
        let arguments = format!("fuzz --system {file}.toml --runs 3 --seed 1 --output-dir of-{file} --format json");
        crate::support::json(&mut vopr(&work, &arguments), 0)["states"].as_u64().unwrap()
    };
    assert!(states("edges") > states("cluster") + 10);
}

#[test]
fn a_hang_names_the_call_of_the_client_first_and_marks_no_loss() {
    let hang = says(&mut case("hang"), false, &["does not end", "; test waits in ", "`recvfrom`", "; store waits in "]);
    assert!(hang.find("; test waits") < hang.find("; store waits") && hang.contains("on idle, nap waits"), "{hang}");
    assert!(hang.contains("the power failure") && !hang.contains('\u{25C0}'), "{hang}");
}

#[test]
fn unfinished_code_is_not_offered_as_an_expected_error() {
    let failed = says(&mut case("unfinished"), false, &["not yet implemented"]);
    assert!(!failed.contains("expected_errors"), "{failed}");
}

#[test]
fn a_rule_sees_the_reports_of_all_hosts() {
    says(&mut case("rule_holds"), true, &["races were not tried", "call `survives(1)`"]);
    says(&mut case("rule_breaks"), false, &["one leader in a term", "reports `1`", "two nodes lead", "It is saved"]);
    says(&mut case("rule_of_another_type"), false, &["made and read a report of the type `u32`"]);
}

#[test]
fn state_that_machines_seem_to_share_is_refused() {
    for name in ["shared_by_reference", "shared_by_clone", "shared_atomic"] {
        says(&mut case(name), false, &["has not tested", "state that the test shares", "`Cluster::rule`"]);
    }
    says(&mut case("shared_settings"), true, &[]);
}

#[test]
fn a_recorded_history_is_checked() {
    says(&mut case("history_with_syncs"), true, &[]);
    says(
        &mut case("empty_history"),
        false,
        &["has not passed", "history decides nothing: the history has no operation"],
    );
    says(&mut case("history_without_syncs"), false, &["invokes `add ", "the test restarts store", "It is saved"]);
}

#[test]
fn scripted_faults_last_until_the_test_ends_them_and_get_others_on_top() {
    let summary = says(&mut case("scripted_faults"), true, &["injected faults"]);
    assert!(!summary.contains("with 0 injected"), "{summary}");
    says(&mut case("scripted_and_checked_finally"), false, &["the test restarts store", "It is saved"]);
    says(&mut case("scripted_at_no_host"), false, &["has not tested", "there is no host `stor`"]);
}

#[test]
fn a_test_can_have_only_its_own_faults_and_a_client_that_only_reads_reports() {
    let summary = says(&mut case("only_scripted"), true, &["in 5 runs, the test passed under faults"]);
    assert!(!summary.contains("little was tested"), "{summary}");
}

#[test]
fn minimizing_keeps_a_fault_that_the_test_counts_on() {
    says(&mut case("counts_on_its_fault"), false, &["the pause has no effect"]);
    fs::write(store().join("AIMED"), "").unwrap();
    says(case("counts_on_its_fault").env("VOPR_ITERATIONS", "3"), true, &["no longer fails"]);
    let mut campaign = case("counts_on_its_fault");
    says(campaign.env("VOPR_TIME", "10m").env("VOPR_ITERATIONS", "40").env("VOPR_SEED", "1"), true, &[]);
}

#[test]
fn a_story_names_connections_and_has_each_warning_and_the_line_that_repeats() {
    let lines = ["connection 1)", "connection 2)", "writer reconnects", "reader reconnects", "not asked for` ("];
    says(&mut case("warnings"), false, &lines);
}

#[test]
fn clocks_begin_after_now_or_at_the_date_of_the_test() {
    fs::write(store().join("made"), std::time::UNIX_EPOCH.elapsed().unwrap().as_secs().to_string()).unwrap();
    says(&mut case("dates"), true, &[]);
}

#[test]
fn a_binary_message_has_its_bytes_or_the_words_of_the_decoder() {
    says(&mut case("plain_frames"), false, &[r"`4\t\0\x02order-4\x34\t\0\x01order-5\xff` (23 bytes)"]);
    says(&mut case("decoded_frames"), false, &["(port 7000): `frames [2, 1]`"]);
}

#[test]
fn a_second_bug_is_told_and_saved_and_a_saved_file_needs_no_cluster_file() {
    says(&mut case("next_bug"), false, &["the first bug"]);
    fs::remove_dir_all(format!("{FOLDER}/target/debug/vopr-test/store.cases.next_bug")).unwrap();
    let with_file = |arguments: &str| {
        let mut vopr = vopr(store(), arguments);
        vopr.arg(&saved("next_bug")[0]).env("CARGO_TARGET_DIR", format!("{FOLDER}/target"));
        vopr.env("CARGO_PROFILE_DEV_DEBUG", "false").env("TMPDIR", FOLDER);
        vopr
    };
    let replayed = stdout(&mut with_file("repro"), 1);
    assert!(replayed.contains("the same violation and the same digest") && !replayed.contains("differs"), "{replayed}");
    assert!(replayed.contains(" 1 action done"), "{replayed}");
    let shown = stdout(&mut with_file("show"), 0);
    assert!(shown.contains("next_bug in cases\nhosts      store\n") && !shown.contains("workload"), "{shown}");
    let paused = with_file("repro --break-at 2").assert().code(1);
    let told = String::from_utf8_lossy(&paused.get_output().stderr);
    assert!(
        ["store", "test"].iter().all(|it| told.lines().any(|line| line.starts_with(it) && line.contains(": gdb ")))
    );

    fs::write(store().join("MENDED"), "").unwrap();
    says(&mut case("next_bug"), false, &["test panics at", "the second bug", "Fault, action 1 of 1", "It is saved"]);
    assert_eq!(saved("next_bug").len(), 2);
    says(&mut case("next_bug"), false, &["still fails", "the second bug"]);
}

#[test]
fn a_search_ends_at_its_time() {
    says(&mut case("short_of_time"), true, &["target swarm", "own_faults"]);
}

#[test]
fn a_test_that_returns_before_run_on_its_machines_is_told_why() {
    says(case("only_on_request").env("SLOW_TESTS", "1"), false, &["returned before `run`", "inherits no variable"]);
}
