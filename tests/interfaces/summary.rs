//! The dashboard reports what the terminal has reported, and only about the runs of its directory.

use std::fs;
use std::path::Path;

use super::dashboard::{Dashboard, data_directory};
use crate::support::{directory, fix_runs, json, stdout, vopr};

const RUN: &str = "run --scenario byzantine_inflated_commit --bug dvc-inflated-commit --seed 1 --jobs 1";

#[track_caller]
fn has(text: &str, all: &[&str]) {
    for words in all {
        assert!(text.contains(words), "`{words}` is missing in\n{text}");
    }
}

/// A campaign in which most runs end at a known bug. Returns why the terminal says that little was tested.
fn known_campaign(here: &Path, options: &str) -> String {
    stdout(&mut vopr(here, &format!("{RUN} -n 10 --output-dir first")), 1);
    stdout(&mut vopr(here, "known add first --reason <b>issue-7 --expires 9999-01-01"), 0);
    fix_runs(here, "byzantine_inflated_commit", 20);
    let fuzz = "fuzz byzantine_inflated_commit --bug dvc-inflated-commit --runs 20 --seed 1 --known known.toml";
    let said = stdout(&mut vopr(here, &format!("{fuzz} --corpus corpus/byzantine_inflated_commit {options}")), 0);
    said.lines().find_map(|line| line.strip_prefix("little was tested: ")).expect(&said).to_string()
}

#[test]
fn known_bugs_are_shown_and_so_is_that_little_was_tested() {
    let here = directory();
    let gap = known_campaign(here.path(), "");
    let dashboard = Dashboard::of(&here.path().join("failures"));
    for path in ["/", "/failures", "/coverage"] {
        has(&dashboard.text(path), &["The latest vopr fuzz : passed", &format!("Little was tested: {gap}")]);
    }
    has(&dashboard.text("/"), &["ended at a known bug", "No new bug was found"]);
    let failures = dashboard.text("/failures");
    has(&failures, &["&lt;b&gt;issue-7 vsr_prefix_property: a view started", "vopr explain ", "failures/known/"]);
    has(&stdout(&mut vopr(here.path(), "stats"), 0), &[&format!("little was tested: {gap}")]);
}

#[test]
fn a_shared_store_has_the_same_summary() {
    let here = directory();
    let gap = known_campaign(here.path(), "--share store");
    let store = format!("--share={}", here.path().join("store").display());
    let dashboard = Dashboard::with(Path::new(env!("CARGO_BIN_EXE_vopr")), &here.path().join("copy"), &[&store]);
    has(&dashboard.text("/"), &["The latest vopr fuzz : passed", &gap]);
    has(&dashboard.text("/failures"), &["issue-7"]);
    assert!(!dashboard.page("/").contains("<form"), "no campaign may run in a copy");
}

#[test]
fn each_scenario_has_the_counts_of_this_directory() {
    let here = directory();
    fix_runs(here.path(), "byzantine_dvc", 30);
    let fuzz = "fuzz byzantine_dvc --bug dvc-inflated-commit --runs 30 --seed 1 --no-minimize --json";
    let said = json(&mut vopr(here.path(), &format!("{fuzz} --corpus corpus/byzantine_dvc")), 1);
    let dashboard = Dashboard::of(&here.path().join("failures"));
    let page = dashboard.page("/scenarios");
    let mut sums = [0; 5];
    let counted: Vec<_> = page.split("<tr>").filter(|row| row.contains("<td class=\"number\">")).collect();
    for row in &counted {
        let cells = row.split("<td class=\"number\">").skip(1).filter_map(|cell| cell.split_once('<'));
        sums.iter_mut().zip(cells).for_each(|(sum, (runs, _))| *sum += runs.parse::<u64>().expect("a count"));
    }
    let row = |name: &str| said["rows"][name].as_u64().expect("a count");
    let inconclusive = row("vacuous") + row("cut_off");
    assert_eq!(sums, [said["runs"].as_u64().expect("a count"), row("passed"), row("failed"), 0, inconclusive]);
    assert!(counted.len() > 1, "{page}");
    let baseline = dashboard.text("/scenarios/baseline");
    assert!(baseline.contains("never ran here") && !baseline.contains("no violation"), "{baseline}");
}

#[test]
fn the_log_of_an_earlier_release_claims_no_pass_and_no_scenario() {
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    has(&dashboard.text("/"), &["1,233 passed or inconclusive", "1 failure saved"]);
    let scenarios = dashboard.text("/scenarios");
    assert!(scenarios.contains("the scenario of 1,234 runs") && !scenarios.contains("never ran"), "{scenarios}");
}

#[test]
fn the_runs_of_vopr_run_are_counted() {
    let here = directory();
    let said = json(&mut vopr(here.path(), &format!("{RUN} -n 12 --json")), 1);
    let dashboard = Dashboard::of(&here.path().join("failures"));
    let failed = format!("{} failed", said["rows"]["failed"]);
    has(&dashboard.text("/"), &["The latest vopr run : violated", "12 runs", &failed]);
    has(&dashboard.text("/scenarios/byzantine_inflated_commit"), &["12 runs", &failed]);
    assert_eq!(json(&mut vopr(here.path(), "stats --json"), 0)["runs"], 12);
}

#[test]
fn a_damaged_log_is_named_and_the_rest_of_it_is_used() {
    let here = directory();
    stdout(&mut vopr(here.path(), "fuzz baseline --runs 7 --seed 1"), 0);
    let path = here.path().join("failures/campaign.jsonl");
    let mut log = fs::read(&path).expect("a log");
    log[1..3].fill(0xff);
    // This line is still being written.
    log.extend(b"{\"at\":");
    fs::write(&path, log).expect("written");
    let damage = "1 line is damaged, beginning with line 1";
    has(&Dashboard::of(&here.path().join("failures")).text("/"), &["campaign.jsonl", damage, "7 runs", "7 passed"]);
    has(&stdout(&mut vopr(here.path(), "stats"), 0), &["campaign.jsonl", damage, "7 runs"]);
}

#[test]
fn a_system_that_this_program_lacks_gets_no_campaign_of_another() {
    let here = directory();
    let log = fs::read_to_string(data_directory().path().join("campaign.jsonl")).expect("a log");
    fs::write(here.path().join("campaign.jsonl"), log.replace("\"vsr\"", "\"<i>other\"")).expect("written");
    let dashboard = Dashboard::of(here.path());
    for path in ["/", "/scenarios", "/scenarios/baseline", "/coverage", "/invariants"] {
        let page = dashboard.page(path);
        assert!(!page.contains("<i>") && !page.contains("/campaigns/start") && !page.contains("vsr_"), "{page}");
    }
    assert!(dashboard.submit("/campaigns/start", "target=baseline&minutes=1").starts_with("HTTP/1.1 503 "));
}

#[cfg(feature = "kimberlite")]
#[test]
fn start_tests_the_system_of_the_directory_and_systems_are_not_added_up() {
    use crate::support::wait_until;

    let here = directory();
    stdout(&mut vopr(here.path(), "fuzz baseline --system kimberlite --known built-in --runs 3 --seed 1"), 0);
    stdout(&mut vopr(here.path(), "fuzz baseline --system vsr --runs 10 --seed 1"), 0);
    let dashboard = Dashboard::of(&here.path().join("failures"));
    has(&dashboard.text("/"), &[" 3 runs", "are not counted: vsr"]);
    // The log counts no checks of a system's own invariants.
    has(&dashboard.text("/"), &["view_log watched in 3 runs"]);
    has(&dashboard.text("/scenarios/baseline"), &["--time 60s --system kimberlite --known built-in"]);
    assert!(dashboard.submit("/campaigns/start", "target=baseline&minutes=1").starts_with("HTTP/1.1 303 "));
    let log = || fs::read_to_string(here.path().join("failures/campaign.jsonl")).expect("a log");
    wait_until(|| log().matches("\"started\"").count() == 3);
    dashboard.submit("/campaigns/stop", "");
    wait_until(|| log().matches("\"ended\"").count() == 3);
    has(log().lines().rfind(|line| line.contains("\"started\"")).expect("a line"), &["\"kimberlite\"", "known_bugs"]);
}

#[cfg(feature = "kimberlite")]
#[test]
fn no_file_is_promised_for_a_known_bug_that_has_none() {
    let here = directory();
    let run = "run --scenario combined --system kimberlite --known built-in -n 12 --seed 1 --jobs 1";
    has(&stdout(&mut vopr(here.path(), run), 0), &["has a file to replay for each"]);
    let files = crate::support::kmb_files(&here.path().join("failures/known"));
    fs::remove_file(&files[0]).expect("removed");
    has(&Dashboard::of(&here.path().join("failures")).text("/failures"), &["no file"]);
    fs::create_dir(&files[0]).expect("made");
    has(&stdout(&mut vopr(here.path(), run), 3), &[&format!("a file to replay for {} of them", files.len() - 1)]);
}
