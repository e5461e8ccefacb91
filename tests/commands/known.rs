//! `--known` and `vopr known add`: a gate that is green for known bugs and red for any other.

use std::fs;
use std::path::Path;

use predicates::prelude::*;

use crate::support::{directory, fix_runs, json, json_either_way, kmb_files, stdout, vopr};

const OLD: &str = "--bug dvc-inflated-commit";
const CAUSE: &str =
    "vsr_prefix_property: a view started with a commit number past the log, on DoViewChange while changing views";
const RUN: &str = "run --scenario byzantine_inflated_commit --iterations 30 --seed 1 --no-minimize --save-failures";

/// Finds the old bug, and writes known.toml for it.
fn know(here: &Path) {
    stdout(&mut vopr(here, &format!("{RUN} {OLD} --output-dir first")), 1);
    let done = vopr(here, "known add first --reason issue-7 --expires 9999-01-01").assert().code(0);
    let done = done.stderr(predicates::str::contains("has the planted bug dvc-inflated-commit"));
    let added = String::from_utf8_lossy(&done.get_output().stdout);
    assert!(added.starts_with(&format!("added {CAUSE}\n1 signature added to known.toml")), "{added}");
}

#[test]
fn runs_end_at_a_known_cause_and_fail_at_a_new_one() {
    let here = directory();
    know(here.path());
    let value = json(&mut vopr(here.path(), &format!("{RUN} {OLD} --known known.toml --format json")), 0);
    let scenario = &value["scenarios"][0];
    let known = scenario["known"][CAUSE].as_u64().expect("a count");
    assert!(known > 20 && scenario["violated"] == 0 && value["known"][0]["runs"] == known, "{value}");
    assert_eq!(known + scenario["passed"].as_u64().unwrap() + scenario["vacuous"].as_u64().unwrap(), 30);
    assert!(kmb_files(&here.path().join("failures")).is_empty(), "a known bug is no failure");

    let repro = format!("repro {}", value["known"][0]["file"].as_str().expect("a file"));
    assert!(stdout(&mut vopr(here.path(), &repro), 1).contains(CAUSE));
    let text = stdout(vopr(here.path(), &repro).env("VOPR_KNOWN", "known.toml"), 0);
    assert!(text.contains("a known bug, so no failure: issue-7"), "{text}");

    let new = json(
        &mut vopr(here.path(), &format!("{RUN} {OLD} --bug commit-quorum-minus-one --known known.toml --format json")),
        1,
    );
    assert!(new["scenarios"][0]["violations"]["commit_quorum"].as_u64() > Some(0), "{new}");
    let brief = stdout(&mut vopr(here.path(), &format!("{RUN} --known known.toml")), 0);
    assert!(brief.contains("0 of 1 known bug met") && !brief.contains(CAUSE), "{brief}");
    let fixed = stdout(&mut vopr(here.path(), &format!("{RUN} --known known.toml --verbose")), 0);
    assert!(fixed.contains(&format!("known, but not met: {CAUSE}")), "{fixed}");
}

#[test]
fn a_campaign_lists_known_causes_and_keeps_their_states() {
    let here = directory();
    know(here.path());
    // A search would find further causes of this bug.
    fix_runs(here.path(), "byzantine_dvc", 20);
    let fuzz = format!("fuzz byzantine_dvc {OLD} --runs 20 --seed 2 --known known.toml");
    let value = json(&mut vopr(here.path(), &format!("{fuzz} --format json")), 0);
    assert!(value["violated"] == 0 && value["known"][0]["runs"].as_u64() > Some(0), "{value}");
    let file = value["known"][0]["file"].as_str().expect("a file");
    assert_eq!(
        json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1)["result"],
        "same_violation_same_digest"
    );
    let stats = stdout(&mut vopr(here.path(), "stats"), 0);
    assert!(stats.contains(" ended at a known bug\n") && stats.starts_with("0 failures"), "{stats}");
    // A campaign keeps only the inputs that it has made. Most runs of this scenario have the known bug.
    let kept = format!("byzantine_inflated_commit {OLD} --known known.toml --format json");
    json_either_way(&mut vopr(here.path(), &format!("fuzz {kept} --runs 50 --seed 1 --no-minimize")));
    let corpus = json(&mut vopr(here.path(), &format!("corpus stats {kept}")), 0);
    assert!(corpus["known"].as_u64() > Some(0), "{corpus}");
}

#[test]
fn adding_keeps_the_file_and_refuses_what_shows_no_cause() {
    let here = directory();
    let (path, comment) = (here.path().join("known.toml"), "\u{feff}# ours\r\n");
    fs::write(&path, comment).unwrap();
    know(here.path());
    let written = fs::read_to_string(&path).unwrap();
    assert!(written.starts_with(comment) && written.ends_with("expires = 9999-01-01\r\n"), "{written:?}");
    assert!(stdout(&mut vopr(here.path(), "known add first --reason again"), 0).starts_with("0 signatures added"));
    fs::write(here.path().join("input"), []).unwrap();
    stdout(&mut vopr(here.path(), "corpus export baseline input --output-dir passing"), 0);
    vopr(here.path(), "known add passing --reason x")
        .assert()
        .code(2)
        .stderr(predicate::str::contains("breaks no invariant"));
    vopr(here.path(), "known add first --known new.toml --reason x --expires 2001-01-01")
        .assert()
        .code(2)
        .stderr(predicate::str::contains("expired"));
    assert!(fs::read_to_string(&path).unwrap() == written && !here.path().join("new.toml").exists());
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_same_rule_at_another_step_is_another_violation_everywhere() {
    let here = directory();
    let run = "run --scenario swizzle_clogging --scenario crash_during_commit --bug view-change-stale-log --iterations 30 --seed 1 \
               --save-failures --sarif-output sarif";
    stdout(&mut vopr(here.path(), run), 1);
    let stats = json(&mut vopr(here.path(), "stats --format json"), 0);
    let all = stats["causes"].as_array().expect("a list");
    let causes: Vec<_> = all.iter().filter(|cause| cause["rule"] == "a primary dropped a committed entry").collect();
    assert!(causes.len() > 1, "{stats}");
    let sarif = fs::read_to_string(here.path().join("sarif")).unwrap();
    for cause in &causes {
        assert!(sarif.contains(&format!("\"cause/v2\": {}", cause["id"])), "{cause}");
        let files = cause["files"].as_array().expect("a list").iter();
        let small = files
            .map(|name| Path::new("failures").join(name.as_str().expect("a name")).with_extension("min.kmb"))
            .find(|file| here.path().join(file).exists())
            .expect("one of its files is minimized");
        let small = json(&mut vopr(here.path(), &format!("repro {} --format json", small.display())), 1);
        assert_eq!(small["cause"], cause["id"], "the minimizer keeps the cause");
    }
    let file = here.path().join("failures").join(causes[0]["files"][0].as_str().expect("a name"));
    let mut kmb = engine::stored::kmb::Failure::read(&file).unwrap();
    kmb.step = causes[1]["step"].as_str().map(str::to_string);
    fs::write(&file, kmb.encode().unwrap()).unwrap();
    assert_eq!(
        json(&mut vopr(here.path(), &format!("repro {} --format json", file.display())), 1)["result"],
        "other_violation"
    );
}

#[test]
fn the_list_of_a_published_library_is_built_in() {
    let here = directory();
    let run = "run --system kimberlite --scenario swizzle_clogging --iterations 2 --seed 1";
    vopr(here.path(), run).assert().code(1);
    assert!(stdout(&mut vopr(here.path(), &format!("{run} --known built-in")), 0).contains("known: finding"));
    fs::create_dir(here.path().join("sub")).unwrap();
    fs::write(here.path().join("vopr.toml"), "system = 'kimberlite'\nknown = 'built-in'").unwrap();
    assert!(stdout(&mut vopr(&here.path().join("sub"), run), 0).contains("known: finding"));
    let without_findings = format!("{RUN} {OLD} --system vsr --known built-in --format json");
    assert_eq!(json(&mut vopr(here.path(), &without_findings), 1).get("known"), None);
}

#[test]
fn a_cause_matches_as_a_campaign_prints_it() {
    let here = directory();
    fix_runs(here.path(), "byzantine_inflated_commit", 5);
    let fuzz = format!("fuzz byzantine_inflated_commit {OLD} --seed 1 --no-minimize");
    let text = stdout(&mut vopr(here.path(), &format!("{fuzz} --runs 1000 --stop-on-first")), 1);
    let line = text.lines().find(|line| line.contains(CAUSE)).expect("it is found");
    fs::write(here.path().join("known.toml"), format!("[[known]]\nrule = '{line}'\nreason = 'pasted'")).unwrap();
    assert!(stdout(&mut vopr(here.path(), &format!("{RUN} {OLD} --known known.toml")), 0).contains("known: pasted"));
    let ignoring = vopr(here.path(), &format!("{RUN} {OLD}")).args(["--ignore", line]).output().unwrap();
    assert!(String::from_utf8_lossy(&ignoring.stdout).contains("ignored: vsr_prefix_property: a view"), "{ignoring:?}");
    let stopped = json(vopr(here.path(), &format!("{fuzz} --runs 5000 --format json")).args(["--stop-on", line]), 1);
    assert!(stopped["runs"].as_u64() < Some(5000), "{stopped}");
}

#[test]
fn an_entry_that_does_not_match_is_pointed_out() {
    let here = directory();
    let entries = [CAUSE.replace("number", "numbers"), CAUSE.replace("while", "when")];
    let list = entries.map(|rule| format!("[[known]]\nrule = '{rule}'\nreason = 'x'\n")).concat();
    fs::write(here.path().join("known.toml"), list).unwrap();
    let told = vopr(here.path(), &format!("{RUN} {OLD} --known known.toml")).assert().code(1);
    let told = String::from_utf8_lossy(&told.get_output().stderr);
    let has = |words: [&str; 2]| told.lines().any(|line| words.iter().all(|part| line.contains(part)));
    assert!(has(["known.toml: line 4: ", "can never match: there is no event"]), "{told}");
    assert!(has(["commit numbers", "is it misspelt"]), "{told}");
}

#[cfg(unix)]
#[test]
fn adding_waits_for_another_writer_and_keeps_its_entry() {
    let here = directory();
    stdout(&mut vopr(here.path(), &format!("{RUN} {OLD} --output-dir first")), 1);
    let (link, list) = (here.path().join("known.toml"), here.path().join("list.toml"));
    fs::write(&list, "").unwrap();
    std::os::unix::fs::symlink(&list, &link).unwrap();
    let lock = engine::base::files::lock_folder_of(&list).unwrap();
    std::thread::scope(|scope| {
        let adding = scope.spawn(|| stdout(&mut vopr(here.path(), "known add first --reason second"), 0));
        // Without the lock, the command would have ended by now, and its entry would be overwritten.
        std::thread::sleep(std::time::Duration::from_secs(1));
        fs::write(&list, "[[known]]\nrule = 'liveness'\nreason = 'first'\n").unwrap();
        drop(lock);
        adding.join().unwrap();
    });
    let written = fs::read_to_string(&list).unwrap();
    assert!(written.contains("'first'") && written.contains("\"second\"") && link.is_symlink(), "{written}");
}

#[test]
fn an_invariant_can_be_named_by_its_neutral_name() {
    let run = "run --scenario byzantine_inflated_commit --bug dvc-inflated-commit --iterations 5 --seed 1";
    let output = vopr(directory().path(), &format!("{run} --ignore committed_prefix")).output().expect("it runs");
    assert!(String::from_utf8_lossy(&output.stdout).contains("ignored: vsr_prefix_property, in "), "{output:?}");
}

#[test]
fn no_entry_excuses_a_stall_without_a_diagnosis() {
    let here = directory();
    let run = "run --scenario client_session_crash --bug vrr-client-crash --iterations 1 --seed 1";
    stdout(&mut vopr(here.path(), &format!("{run} --save-failures --no-minimize")), 1);
    let file = kmb_files(&here.path().join("failures")).remove(0);
    let stall = json(vopr(here.path(), "repro --format json").arg(&file), 1);
    let advice = || predicate::str::contains("a liveness failure counts as known only if it has a diagnosis");
    let rule = format!("liveness: {}", stall["violation"]["rule"].as_str().unwrap());
    for rule in ["liveness", &rule, stall["cause"].as_str().unwrap()] {
        fs::write(here.path().join("known.toml"), format!("[[known]]\nrule = '{rule}'\nreason = 'other'")).unwrap();
        vopr(here.path(), &format!("{run} --known known.toml")).assert().code(1).stderr(advice());
        vopr(here.path(), "repro --known known.toml").arg(&file).assert().code(1);
    }
    vopr(here.path(), "known add failures --reason x").assert().code(2).stderr(advice());
}

#[test]
fn a_failure_that_persists_with_the_remedy_of_its_entry_is_new() {
    let here = directory();
    let run = |remedy: &str, code| {
        fs::write(
            here.path().join("known.toml"),
            format!("[[known]]\nrule = '{CAUSE}'\nreason = 'issue 7: x'\n{remedy}"),
        )
        .unwrap();
        let output =
            vopr(here.path(), &format!("{RUN} {OLD} --known known.toml")).assert().code(code).get_output().clone();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let repro = |code| _ = vopr(here.path(), "repro failures --known known.toml").assert().code(code);
    assert!(run("", 0).contains("by symptom only, so they may hide other bugs: issue 7\n"));
    for useless in ["remedy.without_bug = 'skipped-fsync'", "remedy.cluster = { repair_entries = 3, pre_vote = false }"]
    {
        assert!(run(useless, 1).contains("persists with its workaround"));
        repro(1);
    }
    assert!(!run("remedy.without_bug = 'dvc-inflated-commit'", 0).contains("by symptom"));
    repro(0);
    for (wrong, words) in [
        ("remedy = {}", "is empty"),
        ("remedy.cluster.x = 1", "no setting cluster.x"),
        ("remedy.without_bug = 'x'", "`x`"),
    ] {
        assert!(run(wrong, 2).contains(words), "{wrong}");
    }
}
