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
fn every_scenario_is_in_the_section_of_its_phase() {
    let text = page("docs/reference/scenarios.md");
    for scenario in ScenarioType::ALL.iter().map(|kind| kind.create_scenario()).chain(scenarios::Scenario::attacks()) {
        let heading = format!("Phase {}:", scenario.phase);
        let section = text.split("\n## ").find(|section| section.starts_with(&heading)).expect("a section");
        assert!(section.contains(&format!("\n| `{}` |", scenario.name)), "{heading} has no {}", scenario.name);
    }
}

#[test]
fn every_invariant_has_a_line_on_its_page() {
    let text = page("docs/reference/invariants.md");
    for name in sim::invariants::NAMES.iter().copied().chain(sim::invariants::bft::SENTENCES.map(|(name, _)| name)) {
        assert!(text.contains(&format!("\n| `{name}` ")), "docs/reference/invariants.md has no line for {name}");
    }
}

#[test]
fn every_command_has_a_line_on_the_page_of_commands() {
    let here = directory();
    let help = stdout(&mut vopr(here.path(), "--help"), 0);
    let commands = help.split_once("Commands:").and_then(|(_, rest)| rest.split_once("\n\n")).expect("a list").0;
    let lines = page("docs/reference/commands.md");
    for name in commands.lines().filter_map(|line| line.split_whitespace().next()).filter(|name| *name != "help") {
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
fn the_search_in_the_readme_finds_what_is_printed_there() {
    let readme = page("README.md");
    let (_, session) = readme.split_once("\n$ vopr fuzz ").expect("a session");
    let (arguments, printed) = session.split_once('\n').expect("its output");
    let finding = printed.lines().find(|line| line.contains(" after ")).expect("a finding");
    let here = directory();
    let output = stdout(&mut vopr(here.path(), &format!("fuzz {arguments} --no-minimize")), 1);
    assert!(output.contains(finding), "{output}");
}

/// `UPDATE_EXPECT=1 cargo test picture_in_the_readme` draws it anew.
#[test]
fn the_picture_in_the_readme_is_what_timeline_draws() {
    let picture = "docs/images/crash-loop-wipes-disk.svg";
    assert!(page("README.md").contains(picture), "README.md does not show {picture}");
    let here = directory();
    let example = root().join("results/examples/crash-loop-wipes-disk.kmb");
    vopr(here.path(), "timeline --output drawn.svg").arg(example).assert().code(0);
    let drawn = fs::read_to_string(here.path().join("drawn.svg")).expect("a drawing");
    expect_test::expect_file![root().join(picture)].assert_eq(&drawn);
}
