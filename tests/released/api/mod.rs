//! Uses every public item of a release as a program could. `scripts/released-api` writes a file for each release, which is compiled
//! and never run. If such a file stops compiling, restore the item: docs/reference/stability.md says what may change.
#![allow(dead_code, unused_imports, unused_must_use, clippy::all, clippy::pedantic)]

use std::fs;

use crate::repository::tidy::rust_files;

#[macro_use]
mod macros;

// Later releases cover all crates, so `systems/tests/released.rs` compiles their files.
#[path = "158eeb1b.rs"]
mod release_158eeb1b;

/// A `match` on an exhaustive enum breaks when the enum gets a variant, so only those that are released already may be exhaustive.
#[test]
fn a_new_public_enum_is_non_exhaustive() {
    let released: Vec<&str> = include_str!("158eeb1b.rs")
        .split("exhaustive!(")
        .skip(1)
        .filter_map(|rest| rest.split(' ').next()?.rsplit("::").next())
        .collect();
    let crates = ["properties", "sim", "scenarios", "engine", "api", "systems/host", "systems/async-host"];
    let mut exhaustive = Vec::new();
    for file in crates.iter().flat_map(|krate| rust_files(&format!("{krate}/src"))) {
        let text = fs::read_to_string(&file).expect("text");
        let names = exhaustive_enums(&text).filter(|name| !released.contains(name) && !OTHERS.contains(name));
        exhaustive.extend(names.map(|name| format!("{}: {name}", file.display())));
    }
    assert!(exhaustive.is_empty(), "these need #[non_exhaustive] or pub(crate):\n{}", exhaustive.join("\n"));
}

/// Enums of the release that are in private modules, or that the file has under another name or leaves out.
const OTHERS: [&str; 7] = ["ActionOutcome", "Event", "Got", "Inputs", "Upgrade", "Version", "Way"];

/// The names of the `pub enum`s in a source file that lack the attribute.
fn exhaustive_enums(text: &str) -> impl Iterator<Item = &str> {
    let mut is_open = false;
    text.lines().map(str::trim).filter_map(move |line| {
        if line.starts_with("#[") || line.starts_with("//") {
            is_open |= line == "#[non_exhaustive]";
            return None;
        }
        let was_open = std::mem::take(&mut is_open);
        line.strip_prefix("pub enum ").filter(|_| !was_open)?.split([' ', '<']).next()
    })
}

#[test]
fn the_attribute_counts_only_for_the_enum_that_it_stands_on() {
    let text = "#[non_exhaustive]\n#[derive(Clone)]\npub enum A {}\n\n/// B.\npub enum B<T> {}\npub(crate) enum C {}";
    assert_eq!(exhaustive_enums(text).collect::<Vec<_>>(), ["B"]);
}
