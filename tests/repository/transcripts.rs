//! A guide begins with commands and what they print. `UPDATE_EXPECT=1 cargo test transcripts` writes that output.

use std::fs;
use std::path::Path;

use crate::repository::tidy::root;
use crate::support::{command, directory, example, kmb_files, stdout, vopr};

/// Stands for the first failure file, whose name has the time.
const FAILURE: &str = "failures/NAME.kmb";

/// The lines that contain one of the patterns, with `...` for the others. The pattern `a|b` selects by `a`, and cuts the
/// line off at `b`, behind which it depends on the time or the machine.
fn excerpt(printed: &str, patterns: &[&str]) -> String {
    let patterns: Vec<_> = patterns.iter().map(|it| it.split_once('|').unwrap_or((it, "\n"))).collect();
    assert!(patterns.iter().all(|(wanted, _)| printed.contains(wanted)), "not all of {patterns:?} are in:\n{printed}");
    let shown = |line: &str| match patterns.iter().find(|(wanted, _)| line.contains(wanted)) {
        Some((_, end)) => line.split_once(end).map_or(format!("{line}\n"), |(start, _)| format!("{start} ...\n")),
        None if patterns.is_empty() => String::new(),
        None => "...\n".to_string(),
    };
    let mut lines: Vec<_> = printed.lines().map(shown).collect();
    lines.dedup();
    lines.concat()
}

/// Runs the first block of a guide, or of its section `GUIDE#HEADING`.
/// For each command but `cd`, `expected` has the exit code and the lines to show.
fn transcript(guide: &str, start: &Path, expected: &[(i32, &[&str])]) {
    let (guide, heading) = guide.split_once('#').unwrap_or((guide, ""));
    let page = root().join(format!("docs/guides/{guide}.md"));
    let text = fs::read_to_string(&page).expect("a page");
    let section = text.find(&format!("# {heading}")).expect("the heading");
    let (before, rest) = text.split_at(section + text[section..].find("```console\n").expect("a block"));
    let rest = &rest["```console\n".len()..];
    let (block, after) = rest.split_once("```").expect("its end");
    let (mut here, mut expected, mut written) = (start.to_path_buf(), expected.iter(), String::new());
    for line in block.lines().filter_map(|line| line.strip_prefix("$ ")) {
        written.extend(["$ ", line, "\n"]);
        if let Some(folder) = line.strip_prefix("cd ") {
            here.push(folder);
            continue;
        }
        let failure = kmb_files(&here.join("failures")).into_iter().next().unwrap_or_default();
        let line = line.replace(FAILURE, &failure.to_string_lossy());
        // A new crate takes minutes to build, so its template runs in its place.
        let mut command = match (line.split_once(" -- "), guide) {
            (Some((_, arguments)), "assertions") => vopr(start, &format!("{arguments} --system primary-backup")),
            (Some((_, arguments)), _) => command(&example("black_box_program"), start, arguments),
            (None, _) => vopr(&here, line.strip_prefix("vopr ").expect("a command of vopr")),
        };
        // No transcript shows the minimized file.
        command.args((line.contains(" fuzz ") && !line.contains("--no-minimize")).then_some("--no-minimize"));
        let (code, patterns) = expected.next().unwrap_or_else(|| panic!("nothing is expected of `{line}`"));
        let printed = stdout(command.env("VOPR_SEED", "1").env_remove("VOPR_NO_SEEDS"), *code);
        written += &excerpt(&printed, patterns);
    }
    assert_eq!(expected.next(), None);
    expect_test::expect_file![page].assert_eq(&format!("{before}```console\n{written}```{after}"));
}

#[test]
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
fn applications() {
    transcript(
        "applications",
        directory().path(),
        &[(0, &[]), (1, &["failed with|: pay-", "needs:", "signature:", "of violation"])],
    );
}

#[test]
fn check_a_history() {
    transcript("check-a-history", &root(), &[(1, &["invalid:", "expected:", "seen:", ", lines "])]);
}

#[test]
fn install() {
    transcript("install", directory().path(), &[(0, &["3 runs: ", "checked: ", "This tested"])]);
}

#[test]
fn known_bugs() {
    transcript("known-bugs", directory().path(), &[(1, &["of violation"]), (0, &[]), (0, &["no new bug"])]);
}

#[test]
fn byzantine_faults() {
    transcript("byzantine-faults", directory().path(), &[(1, &[]), (0, &[", Byzantine,", "'s Byzantine ", "seen:"])]);
}

#[test]
fn many_machines() {
    transcript(
        "campaigns#Many machines",
        directory().path(),
        &[(0, &[]), (0, &[]), (0, &["2 campaigns|:", "0 failures"])],
    );
}

#[test]
#[cfg(feature = "primary-backup")]
fn assertions() {
    transcript(
        "assertions",
        directory().path(),
        &[(0, &[]), (0, &["assertions of the system", " always ", " sometimes "])],
    );
}

#[test]
fn read_a_failure() {
    transcript("read-a-failure", &root(), &[(1, &["vsr_view_change_safety", "    ", "reproduced"])]);
}

#[test]
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
fn servers() {
    transcript(
        "servers",
        directory().path(),
        &[(0, &[]), (0, &[]), (1, &["no order explains the answers: | client ", "needs:", "of violation"])],
    );
}

#[test]
fn libraries() {
    transcript("libraries", directory().path(), &[(0, &[]), (1, &["no order explains the answers: ", "of violation"])]);
}
