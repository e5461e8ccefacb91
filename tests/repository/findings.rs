//! The index says of each finding how it was found, and the README counts what the index lists.

use std::collections::BTreeMap;
use std::fs;

use crate::repository::tidy::root;

fn page(name: &str) -> String {
    fs::read_to_string(root().join("results/findings").join(name)).expect("a page")
}

/// The findings of a page by their numbers, each in one line.
fn findings(page: &str) -> BTreeMap<u32, String> {
    let joined = page.replace("\n ", " ");
    let finding = |line: &str| {
        let (number, text) = line.split_once(". **")?;
        Some((number.parse().ok()?, text.split_whitespace().collect::<Vec<_>>().join(" ")))
    };
    joined.lines().filter_map(finding).collect()
}

/// The numbers of a cell such as `1, 3 to 5`.
fn numbers(cell: &str) -> Vec<u32> {
    let number = |text: &str| text.parse::<u32>().expect("a number");
    let parts = cell.trim().split_terminator(", ").map(|part| part.split_once(" to ").unwrap_or((part, part)));
    parts.flat_map(|(first, last)| number(first)..=number(last)).collect()
}

#[test]
fn each_finding_has_one_origin_and_the_totals_are_right() {
    let index = page("README.md");
    let table = index.split("\n## ").find(|section| section.starts_with("How they were found")).expect("a section");
    let mut all = [0; 4];
    let mut unreported = [0; 4];
    for file in fs::read_dir(root().join("results/findings")).expect("a folder") {
        let name = file.expect("an entry").file_name().into_string().expect("a name");
        if name.strip_suffix(".md").is_none() {
            continue;
        }
        let mut left = findings(&page(&name));
        let row = table.lines().find_map(|line| line.split_once(&format!("]({name}) |"))).unwrap_or_default().1;
        for (column, cell) in row.split_terminator('|').enumerate() {
            for number in numbers(cell) {
                let text = left.remove(&number).unwrap_or_else(|| panic!("{name}: {number} is unknown or repeated"));
                all[column] += 1;
                unreported[column] += usize::from(text.contains("; no report found"));
            }
        }
        assert!(left.is_empty(), "{name}: the index does not say how {:?} were found", left.keys());
    }
    for counts in [all, unreported] {
        let row = format!("| {} |", counts.map(|count| count.to_string()).join(" | "));
        assert!(table.contains(&row), "the index lacks the totals {row}");
    }
    let blind = unreported[0];
    assert!(
        page("../../docs/findings/README.md").contains(&format!("found {blind} for which")),
        "the index should count {blind}"
    );
    assert!(page("../../README.md").contains(&format!("[{blind} bugs for which")), "the README should count {blind}");
}
