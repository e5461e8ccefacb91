//! Runs go on past known bugs. The published Kimberlite crate has bugs that most runs meet first, and others behind those.

use std::fs;

use predicates::prelude::*;
use predicates::str::contains;

use crate::repository::tidy::root;
use crate::support::{directory, fix_runs, json, kmb_files, stdout, vopr};

const RUN: &str = "run --system kimberlite --scenario byzantine_invalid_metadata --seed 1";

#[test]
fn the_summary_says_how_many_runs_met_a_known_bug_and_how_far_they_got() {
    let here = directory();
    let text = stdout(&mut vopr(here.path(), &format!("{RUN} --iterations 4 --known built-in")), 0);
    let summary = "; 4 of 4 runs (100 %) met a known bug, and 4 reached the situation that their scenario tests\n";
    let lines = text.lines().filter(|line| !line.contains("vopr repro ")).count();
    assert!(text.starts_with(&format!("known bugs{summary}")) && lines < 20 && !text.contains("not met"), "{text}");
    let without_list = json(&mut vopr(here.path(), &format!("{RUN} --iterations 4 --format json")), 1);
    assert!(without_list["scenarios"][0]["reached_situation"].as_u64() < Some(4), "{without_list}");
}

#[test]
fn a_scenario_that_known_bugs_keep_from_its_situation_is_named() {
    let run = "run --system kimberlite --scenario commit_stall_detection --iterations 2 --seed 1 --known built-in";
    let text = stdout(&mut vopr(directory().path(), run), 1);
    assert!(text.contains("not tested: commit_stall_detection: known bugs are in the way"), "{text}");
    assert!(text.lines().next().unwrap().ends_with("; 1 scenario not tested"), "{text}");
    assert!(text.lines().last().unwrap().starts_with("Next, to "), "{text}");
}

#[test]
fn a_bug_behind_a_known_one_fails_and_replays_without_the_list() {
    let here = directory();
    let list = fs::read_to_string(root().join("systems/kimberlite/known.toml")).unwrap();
    let others: Vec<_> = list.split("[[known]]").filter(|entry| !entry.contains("finding 10:")).collect();
    fs::write(here.path().join("known.toml"), others.join("[[known]]")).unwrap();
    let run = "run --system kimberlite --scenario client_session_view_change_lockout --iterations 8 --seed 1 --known known.toml";
    let value = json(&mut vopr(here.path(), &format!("{run} --save-failures --no-minimize --format json")), 1);
    let failures = value["scenarios"][0]["failures"].as_array().unwrap();
    let behind = failures.iter().find(|failure| failure["behind_known"] == true).expect("one behind a known bug");
    assert_eq!(behind["rule"], "prepares a committed request again");
    let again = json(&mut vopr(here.path(), &format!("repro {} --format json", behind["file"].as_str().unwrap())), 1);
    assert_eq!(again["result"], "same_violation_same_digest");

    let seed = behind["seed"].as_str().unwrap();
    let one =
        format!("run --system kimberlite --scenario client_session_view_change_lockout --iterations 1 --seed {seed}");
    let first = |only: &[&str]| {
        json(vopr(here.path(), &format!("{one} --format json")).args(only), 1)["scenarios"][0]["failures"][0].clone()
    };
    assert_ne!(first(&[])["rule"], behind["rule"]);
    assert_eq!(first(&["--only", "exactly_once: prepares a committed request again"])["digest"], behind["digest"]);
}

/// `vopr init` of that release copied this list into checkouts, when runs still ended at a known bug.
#[test]
fn the_list_of_an_earlier_release_keeps_the_gate_green() {
    let here = directory();
    let mut run = vopr(here.path(), &format!("{RUN} --scenario swizzle_clogging --iterations 5 --known"));
    let text = stdout(run.arg(root().join("tests/stored/158eeb1b/kimberlite-known.toml")), 0);
    assert!(text.contains("of 54 known bugs met"), "{text}");
}

#[test]
fn a_campaign_that_hits_only_known_bugs_ends_with_a_summary_and_a_command_that_explains_one() {
    let here = directory();
    fix_runs(here.path(), "swizzle_clogging", 20);
    let fuzz = "fuzz swizzle_clogging --system kimberlite --known built-in --runs 20 --seed 1";
    let text = stdout(&mut vopr(here.path(), fuzz), 0);
    assert!(
        text.starts_with("passed: found ") && text.contains("no new bug, in 20 runs of kimberlite 0.9.1\n    finding "),
        "{text}"
    );
    assert!(text.contains(" ended at a known bug") && text.contains("little was tested: "), "{text}");
    let (_, explain) = text.rsplit_once("step by step: vopr ").expect("a command");
    assert!(stdout(&mut vopr(here.path(), explain), 0).contains("expected: "));
}

#[test]
fn a_run_with_only_does_not_claim_the_other_invariants() {
    let run = "run --system kimberlite --scenario baseline --iterations 1 --seed 1 -v --only commit_quorum";
    let text = stdout(&mut vopr(directory().path(), run), 0);
    assert!(text.contains("checked only (--only): commit_quorum\n") && !text.contains("invariants checked"), "{text}");
}

#[test]
fn only_refuses_what_would_check_nothing() {
    let here = directory();
    let only = |rule| {
        vopr(here.path(), "run --system kimberlite --scenario baseline --iterations 1 --seed 1 --only")
            .arg(rule)
            .assert()
    };
    for right in ["commit_quorum", "commit_quorum: committed without a quorum", "steps: does not serve a repair"] {
        only(right).code(0).stderr(contains("--only").not());
    }
    for (wrong, error) in [
        ("commit_quorum: comitted without a quorum", "did you mean `committed without a quorum`?"),
        ("commit_quorum: a view decreased", "has no rule"),
        ("view_log: lacks entries", "has no rule"),
        ("commit_quorum: committed without a quorum, on Repair when normal", "there is no event"),
        ("scrub_rate", "is not checked for kimberlite"),
    ] {
        only(wrong).code(2).stderr(contains(error));
    }
    only("no_panic: panicked at a/src/b.rs: c").code(0).stderr(contains("cannot check the spelling"));
}

#[test]
fn each_stall_needs_the_entry_of_its_own_wrong_step() {
    let here = directory();
    let list = fs::read_to_string(root().join("systems/kimberlite/known.toml")).unwrap();
    for (name, finding) in [("requests-not-answered", 16), ("logs-differ", 17), ("views-differ", 21)] {
        let file = root().join(format!("results/findings/kimberlite-vsr-0.9.1/{name}.kmb"));
        let finding = format!("finding {finding}:");
        let others: Vec<_> = list.split("[[known]]").filter(|entry| !entry.contains(&finding)).collect();
        fs::write(here.path().join("known.toml"), others.join("[[known]]")).unwrap();
        vopr(here.path(), "repro --known built-in").arg(&file).assert().code(0).stdout(contains(finding));
        vopr(here.path(), "repro --known known.toml").arg(&file).assert().code(1).stdout(contains("; diagnosis: "));
    }
}

#[test]
fn an_early_vote_after_a_refused_start_view_is_a_known_bug() {
    let here = directory();
    let mut run = vopr(here.path(), "run --system kimberlite --known built-in --seed 1 --iterations 1 --scenario-file");
    let text = stdout(run.arg(root().join("systems/kimberlite/tests/refused-start-view.toml")), 0);
    assert!(text.contains("keep them from ever working: acknowledging a Prepare again; "), "{text}");
    let only = ["--only", "view_quorum: votes before a majority wants the view"];
    assert!(stdout(run.args(only), 0).contains("known: finding 29"));
}

/// No invariant checks the commits of a liar, so the wrong step shows only when a client gets its answer.
#[test]
fn what_follows_from_a_wrong_step_of_a_liar_is_a_known_bug() {
    let here = directory();
    let file = root().join("results/findings/kimberlite-vsr-0.9.1/a-liar-commits-its-own-entry.kmb");
    vopr(here.path(), "repro --known built-in").arg(file).assert().code(0).stdout(contains("finding 2:"));
}

#[test]
fn a_leader_that_commits_its_own_removal_is_judged_as_a_leader() {
    let here = directory();
    let file = root().join("systems/kimberlite/tests/leader-removes-itself.kmb");
    vopr(here.path(), "repro --known built-in").arg(file).assert().code(0).stdout(contains("finding 37:"));
}

#[test]
fn a_false_op_number_in_a_state_transfer_is_a_known_bug() {
    let here = directory();
    let file = root().join("results/findings/kimberlite-vsr-0.9.1/state-with-a-false-op-number.kmb");
    vopr(here.path(), "repro --known built-in").arg(file).assert().code(0).stdout(contains("finding 6:"));
}

#[test]
fn a_huge_commit_number_that_becomes_an_op_number_does_not_hang_the_gate() {
    let here = directory();
    fs::write(here.path().join("input"), include_bytes!("far_op.input")).unwrap();
    let repro = "repro input --target byzantine_dvc --system kimberlite --known built-in";
    let text = stdout(&mut vopr(here.path(), repro), 0);
    assert!(text.contains("events") && !text.contains("died"), "{text}");
}

/// With debug assertions, the crate panics before the adapter sees the result of the step.
#[test]
fn a_false_commit_number_in_a_recovery_is_a_known_bug_in_every_build() {
    let here = directory();
    let file = root().join("systems/kimberlite/tests/recovery-with-a-false-commit-number.kmb");
    vopr(here.path(), "repro --known built-in").arg(file).assert().code(0).stdout(contains("finding 22:"));
}

#[test]
fn runs_that_end_at_known_bugs_have_a_row_of_their_own() {
    let line = "fuzz gray_network --system kimberlite --known built-in --runs 20 --seed 1 --format json";
    let rows = json(&mut vopr(directory().path(), line), 0)["rows"].clone();
    let sum: u64 = rows.as_object().unwrap().values().map(|runs| runs.as_u64().unwrap()).sum();
    assert!(sum == 20 && rows["known"] != 0 && rows["unreported"] == 0, "{rows}");
}

#[test]
fn an_explanation_names_no_quorum_that_kimberlite_does_not_use() {
    for (system, names_quorums) in [("--system kimberlite", false), ("--bug start-view-commit-past-log", true)] {
        let (here, options) = (directory(), "--scenario byzantine_commit_desync -n 4 --seed 1 --save-failures");
        vopr(here.path(), &format!("run {system} {options} --no-minimize")).assert().code(1);
        let file = kmb_files(&here.path().join("failures")).remove(0);
        let text = stdout(vopr(here.path(), "explain").arg(file), 0);
        assert_eq!(text.contains("a view change quorum"), names_quorums, "{text}");
    }
}

#[test]
fn a_known_panic_stays_known_when_its_message_is_reworded() {
    const MESSAGE: &str = "VSR RecoveryPreservesCommits violated: best_response.commit=# < pre_recovery.commit=#";
    let here = directory();
    let repro = |message: &str| {
        let rule = format!("no_panic: panicked at kimberlite-vsr/src/replica/recovery.rs: {message}");
        fs::write(here.path().join("known.toml"), format!("[[known]]\nrule = '{rule}'\nreason = 'old'")).unwrap();
        let file = root().join("results/findings/kimberlite-vsr-0.9.1/recovery-panics.kmb");
        vopr(here.path(), "repro --known known.toml").arg(file).assert()
    };
    repro(&MESSAGE.replace("violated", "breached")).code(0).stderr(contains("; update its entry"));
    repro("index out of bounds").code(1);
}
