//! The tables in docs/reference/ and results/palettes.csv match the code. `VOPR_WRITE_DOCS=1 cargo test repository`
//! regenerates them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use scenarios::{Palette, TARGETS};
use sim::ActionKind;
use sim::plan::codec;

const BEGIN: &str = "<!-- tables: begin -->\n";
const END: &str = "<!-- tables: end -->\n";

fn palettes() -> Vec<Vec<Palette>> {
    let of_target = |target: &scenarios::FuzzTarget| {
        target.scenarios.iter().map(|kind| kind.create_scenario().palette).collect::<Vec<_>>()
    };
    TARGETS.iter().map(of_target).collect()
}

/// What each target may use: one row for each item, and one column for each target.
fn matrix(kind: &str, used: &[BTreeSet<String>], text: &mut String) {
    let rows: BTreeSet<&String> = used.iter().flatten().collect();
    for row in rows {
        let _ = write!(text, "{kind},\"{row}\"");
        for of_target in used {
            text.push_str(if of_target.contains(row) { ",x" } else { "," });
        }
        text.push('\n');
    }
}

/// The targets with their scenarios.
fn targets() -> String {
    let mut text = String::from("\n| target | scenarios |\n| --- | --- |\n");
    for target in TARGETS {
        let names: Vec<_> = target.scenarios.iter().map(|kind| kind.name()).collect();
        let names = if target.name == "combined" { format!("all {}", names.len()) } else { names.join(", ") };
        let _ = writeln!(text, "| `{}` | {names} |", target.name);
    }
    text + "| `swarm` | all of them, and random clusters with repeating faults |\n\n"
}

/// The faults and lies that may be laid over the scenarios of each target, as CSV.
fn faults_and_lies() -> String {
    let names: Vec<_> = TARGETS.iter().map(|target| target.name).collect();
    let mut text = format!("kind,name,{}\n", names.join(","));
    let palettes = palettes();
    let of_each = |names: &dyn Fn(&Palette) -> BTreeSet<String>| -> Vec<BTreeSet<String>> {
        palettes.iter().map(|palettes| palettes.iter().flat_map(names).collect()).collect()
    };
    let faults = |palette: &Palette| {
        let faults = palette.faults.iter().filter(|fault| **fault != sim::protocol::observation::Fault::Lie);
        faults.map(|fault| format!("{fault:?}")).collect()
    };
    matrix("fault", &of_each(&faults), &mut text);
    let mut hows: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (kind, field, how) in palettes.iter().flatten().flat_map(|palette| palette.lies) {
        hows.entry(format!("{kind:?}.{field:?}")).or_default().insert(format!("{how:?}"));
    }
    let lies = |palette: &Palette| {
        let names = palette.lies.iter().map(|(kind, field, _)| format!("{kind:?}.{field:?}"));
        let ways = |name: &String| hows[name].iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        names.map(|name| format!("{name}: {}", ways(&name))).collect()
    };
    matrix("lie", &of_each(&lies), &mut text);
    text
}

/// The comment of an action, without its pointers into the code.
fn meaning(action: &str) -> String {
    let source: Vec<_> = include_str!("../../sim/src/plan/action_kind/table.rs").lines().collect();
    let is_entry = |line: &&str| ["once", "lasts"].iter().any(|how| line.contains(&format!(" {how} {action} ")));
    let above = source[..source.iter().position(is_entry).expect("an entry")].iter().rev();
    let mut lines: Vec<_> =
        above.skip_while(|line| line.starts_with("    #[")).map_while(|line| line.strip_prefix("    /// ")).collect();
    lines.reverse();
    let mut text = lines.join(" ").replace(['[', ']'], "");
    for pointer in [" (`System::", " (`world/", "(crate::"] {
        if let Some((before, rest)) = text.split_once(pointer) {
            text = format!("{before}{}", rest.split_once(')').expect("its end").1);
        }
    }
    assert!(!text.is_empty(), "{action} has no comment");
    text
}

/// The actions of all systems with their fields, classes and meanings.
fn actions() -> String {
    let mut rows = BTreeMap::new();
    for what in codec::each_kind(0) {
        let value = serde_json::to_value(what).expect("an action");
        let name = value.as_str().or_else(|| value.as_object()?.keys().next().map(String::as_str)).expect("a name");
        let fields = value[name].as_object().into_iter().flatten().map(|(field, _)| format!("`{field}`"));
        let fields = fields.collect::<Vec<_>>().join(", ");
        rows.insert(name.to_string(), format!("| `{name}` | {fields} | `{:?}` | {} |\n", what.fault(), meaning(name)));
    }
    let rows: String = rows.into_values().collect();
    format!("\n| action | fields | class | meaning |\n| --- | --- | --- | --- |\n{rows}\n")
}

/// The named actions with their fields, classes and meanings.
fn named_actions(for_libraries: bool) -> String {
    let row = |(_, name, fields, meaning): &(usize, &str, &[&str], &str)| {
        let value = |field: &str| match field {
            "target" => serde_json::json!("Subject"),
            "name" => serde_json::json!("compact"),
            "round" => serde_json::json!({}),
            _ => serde_json::json!(1),
        };
        let values: BTreeMap<_, _> = fields.iter().map(|field| (*field, value(field))).collect();
        let what: sim::ActionKind = serde_json::from_value(serde_json::json!({ *name: values })).expect("an action");
        let fields: Vec<_> = fields.iter().map(|field| format!("`{field}`")).collect();
        let row = format!("| `{name}` | {} | `{:?}` |{meaning} |\n", fields.join(", "), what.fault());
        (what.is_for_libraries() == for_libraries).then_some(row)
    };
    let rows: String = ActionKind::TABLE.iter().skip_while(|row| row.1 != "Restart").filter_map(row).collect();
    format!("\n| action | fields | class | meaning |\n| --- | --- | --- | --- |\n{rows}\n")
}

/// Compares the tables of a page with those of the code, or writes them.
fn check(page: &str, tables: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference").join(page);
    let text = std::fs::read_to_string(&path).expect("the page");
    let (before, rest) = text.split_once(BEGIN).expect("the tables begin");
    let (there, after) = rest.split_once(END).expect("the tables end");
    if std::env::var_os("VOPR_WRITE_DOCS").is_some() {
        std::fs::write(&path, format!("{before}{BEGIN}{tables}{END}{after}")).expect("written");
    } else {
        assert_eq!(there, tables, "docs/reference/{page}; VOPR_WRITE_DOCS=1 cargo test repository writes it anew");
    }
}

#[test]
fn the_page_about_faults_has_the_actions_of_the_code() {
    check(
        "faults.md",
        &format!(
            "\n## All systems\n{}## Libraries only\n{}## Servers only\n{}",
            actions(),
            named_actions(true),
            named_actions(false)
        ),
    );
}

#[test]
fn the_table_of_palettes_is_that_of_the_code() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../results/palettes.csv");
    if std::env::var_os("VOPR_WRITE_DOCS").is_some() {
        std::fs::write(&path, faults_and_lies()).expect("written");
    }
    let there = std::fs::read_to_string(&path).expect("the table");
    assert_eq!(there, faults_and_lies(), "VOPR_WRITE_DOCS=1 cargo test repository writes it anew");
}

#[test]
fn the_page_about_scenarios_has_the_targets_of_the_code() {
    check("scenarios.md", &targets());
    for name in TARGETS.iter().map(|target| target.name).chain([scenarios::swarm::NAME]) {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../fuzz/fuzz_targets/{name}.rs"));
        assert!(source.exists(), "{name} has a file for cargo-fuzz");
    }
}

#[test]
fn clusterfuzzlite_reports_hangs_and_promises_no_alert() {
    let own = [".github/workflows/cflite_batch.yml", ".github/workflows/cflite_pr.yml"];
    for file in own.into_iter().chain(["vopr/templates/project/workflow.yml"]) {
        let text = std::fs::read_to_string(super::tidy::root().join(file)).expect("a workflow");
        assert!(text.contains("REPORT_TIMEOUTS: \"True\"") && !text.contains("output-sarif"), "{file}");
    }
}
