//! The pages name every command, option, scenario and invariant that the code has.

use std::fs;

use scenarios::ScenarioType;

use crate::repository::tidy::root;
use crate::support::{directory, stdout, vopr};

fn page(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

#[test]
fn the_numbers_of_scenarios_and_invariants_are_right() {
    let (scenarios, invariants) = (ScenarioType::ALL.len(), sim::invariants::NAMES.len());
    for (path, text) in [
        ("README.md", format!("{invariants} invariants in {scenarios} scenarios")),
        ("docs/reference/scenarios.md", format!("**{scenarios} scenarios**")),
        ("ARCHITECTURE.md", format!("| {invariants} invariants,")),
        ("ARCHITECTURE.md", format!("the {scenarios} baselines")),
    ] {
        assert!(page(path).contains(&text), "{path} has no \"{text}\"");
    }
}

#[test]
fn every_scenario_is_in_the_section_of_its_group() {
    let text = page("docs/reference/scenarios.md");
    for scenario in ScenarioType::ALL.iter().map(|kind| kind.create_scenario()).chain(scenarios::Scenario::attacks()) {
        let heading = format!("Group {}:", scenario.phase);
        let section = text.split("\n## ").find(|section| section.starts_with(&heading)).expect("a section");
        assert!(section.contains(&format!("\n| `{}` |", scenario.name)), "{heading} has no {}", scenario.name);
    }
}

#[test]
fn every_invariant_has_a_line_on_its_page() {
    let text = page("docs/reference/workloads.md");
    for name in sim::invariants::NAMES.iter().copied().chain(sim::invariants::bft::SENTENCES.map(|(name, _)| name)) {
        assert!(text.contains(&format!("\n| `{name}` ")), "docs/reference/workloads.md has no line for {name}");
    }
}

#[test]
fn every_command_has_a_line_on_the_page_of_commands() {
    let here = directory();
    let help = stdout(&mut vopr(here.path(), "--help"), 0);
    let commands = help.split_once("Usage:").and_then(|(_, rest)| rest.split_once("\nOptions:")).expect("a list").0;
    let names: Vec<_> =
        commands.lines().filter_map(|line| line.strip_prefix("  ")?.split_whitespace().next()).collect();
    assert_eq!(
        names.len(),
        18 + usize::from(cfg!(feature = "dashboard")) + usize::from(cfg!(feature = "tui")),
        "{help}"
    );
    let lines = page("docs/reference/commands.md");
    for name in names.into_iter().chain(["bench", "bugs", "export", "hunt", "man", "matrix"]) {
        assert!(
            lines.contains(&format!("\n| `vopr {name}")),
            "docs/reference/commands.md has no line for `vopr {name}`"
        );
    }
}

#[test]
fn every_report_is_on_its_page() {
    let here = directory();
    let help = stdout(&mut vopr(here.path(), "run --help"), 0);
    let reports = page("docs/reference/commands.md");
    let options: Vec<_> =
        help.split_whitespace().filter(|it| it.starts_with("--") && it.ends_with("-output")).collect();
    assert!(options.len() >= 3, "{options:?}");
    for option in options {
        assert!(
            reports.contains(&format!("| `{option} FILE` |")),
            "docs/reference/commands.md has no line for {option}"
        );
    }
}

/// A seed finds the same failure everywhere. A change of the search or of the protocol makes it find another one.
#[test]
fn the_search_in_the_guide_finds_what_is_printed_there() {
    let guide = page("docs/guides/campaigns.md");
    let (_, session) = guide.split_once("\n$ vopr fuzz ").expect("a session");
    let (arguments, printed) = session.split_once('\n').expect("its output");
    let finding = printed.split("...\n").nth(1).filter(|it| it.contains("signature: ")).expect("a finding");
    let here = directory();
    let output = stdout(&mut vopr(here.path(), &format!("fuzz {arguments}")), 1);
    assert!(output.contains(finding), "{output}");
}

#[test]
#[cfg(all(feature = "kimberlite", target_os = "linux"))]
fn the_first_command_of_the_readme_prints_what_is_shown_there() {
    let (readme, here) = (page("README.md"), directory());
    let arguments = readme.lines().find_map(|line| line.strip_prefix("cargo run --release -p vopr -- "));
    let shown = readme.split("```text\n").nth(1).and_then(|rest| rest.split("```").next()).expect("its output");
    let printed = stdout(vopr(here.path(), arguments.expect("a command")).env_remove("VOPR_NO_SEEDS"), 1);
    // The program's path, the file's name and the time for minimizing differ between machines.
    for start in shown.lines().filter(|line| *line != "...").filter_map(|line| line.split("vopr ").next()) {
        assert!(printed.contains(start), "no `{start}` in:\n{printed}");
    }
}

/// The failure that the guide on reading failures shows.
#[cfg(all(feature = "kimberlite", target_os = "linux"))]
const SHOWN: &str = "results/findings/kimberlite-vsr-0.9.1/view-without-committed-entry.kmb";

/// `UPDATE_EXPECT=1 cargo test of_the_real_bug` updates the transcript and the picture.
#[test]
#[cfg(all(feature = "kimberlite", target_os = "linux"))]
fn the_transcript_of_the_real_bug_is_what_explain_prints() {
    let (guide, prompt) = (page("docs/guides/read-a-failure.md"), format!("\n$ vopr explain {SHOWN}\n"));
    let (before, rest) = guide.split_once(&prompt).expect("a transcript");
    let (_, after) = rest.split_once("```").expect("its end");
    let printed = stdout(&mut vopr(&root(), &format!("explain {SHOWN}")), 0);
    expect_test::expect_file![root().join("docs/guides/read-a-failure.md")]
        .assert_eq(&format!("{before}{prompt}{printed}```{after}"));
}

#[test]
#[cfg(all(feature = "kimberlite", target_os = "linux"))]
fn the_picture_of_the_real_bug_is_what_timeline_draws() {
    let picture = "docs/images/lost-commit.svg";
    assert!(
        page("docs/guides/read-a-failure.md").contains(&picture.replace("docs", "..")),
        "the guide does not show {picture}"
    );
    let here = directory();
    vopr(here.path(), "timeline --nodes 0,3 --output drawn.svg").arg(root().join(SHOWN)).assert().code(0);
    let drawn = fs::read_to_string(here.path().join("drawn.svg")).expect("a drawing");
    expect_test::expect_file![root().join(picture)].assert_eq(&drawn);
}
