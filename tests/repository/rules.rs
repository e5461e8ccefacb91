//! The list of rules, by which vopr recognizes a misspelt rule, agrees with the source of the invariants.

use std::fs;

use super::tidy::{root, rust_files};

/// Rules that unit tests make up for a system.
const OF_TESTS: [&str; 2] = ["logs are short", "two leases"];

#[test]
fn the_list_of_rules_agrees_with_the_source() {
    let list = fs::read_to_string(root().join("engine/src/systems/rules.txt")).unwrap();
    let listed: Vec<_> = list.lines().map(|line| line.split_once(": ").expect("invariant: rule").1).collect();
    let source = |folder| rust_files(folder).iter().map(|file| fs::read_to_string(file).unwrap()).collect::<String>();
    let all = source("sim/src");
    for rule in &listed {
        assert!(all.contains(&format!("\"{rule}\"")), "no invariant has the rule `{rule}`");
    }
    // A rule follows the name of its invariant where it is reported, and in the test that breaks it.
    for after in source("sim/src/invariants").split("NAME,").skip(1) {
        if let Some((rule, _)) = after.trim_start().strip_prefix('"').and_then(|rest| rest.split_once('"')) {
            assert!(
                listed.contains(&rule) || OF_TESTS.contains(&rule) || rule.contains('{'),
                "rules.txt lacks `{rule}`"
            );
        }
    }
}
