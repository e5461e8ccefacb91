//! The command lines in the console blocks of the README and the guides work.

use std::fs;
use std::path::Path;

use crate::repository::tidy::root;
use crate::support::{command, directory, example};

/// A command with one of these words needs the reader's own files, or never ends. It is only parsed.
const NOT_RUN: [&str; 8] = ["dashboard", "hunt", "regress", "/shared/", "out/main/", "crash-4f2a", "other/", ".toml"];

/// A command with one of these texts finds a violation. All others exit with 0.
const FAILING: [&str; 6] = [
    "kimberlite --stop-on-first",
    "--bug ",
    "repro results/",
    "stale-read.edn",
    "--consistency serializable",
    "fuzz --system crdt-map",
];

/// The words of a line up to its comment, as a shell splits them.
fn words(line: &str) -> Vec<String> {
    let line = line.split(" #").next().unwrap_or_default();
    let mut words = Vec::new();
    for (place, part) in line.split(['\'', '"']).enumerate() {
        if place % 2 == 1 {
            words.push(part.to_string());
        } else {
            words.extend(part.split_whitespace().map(str::to_string));
        }
    }
    words
}

/// The same command with few runs, and with the repository's files by their full paths.
fn bounded(words: &[String]) -> Vec<String> {
    let bound = match words[0].as_str() {
        "fuzz" if words.iter().any(|word| word == "--stop-on-first") => vec!["--runs", "10000", "--no-minimize"],
        "fuzz" => vec!["--runs", "150", "--no-minimize"],
        "run" => vec!["--iterations", "1"],
        _ => Vec::new(),
    };
    let (mut kept, mut rest) = (Vec::new(), words.iter());
    while let Some(word) = rest.next() {
        if !bound.is_empty() && ["--time", "--runs", "--iterations"].contains(&word.as_str()) {
            rest.next();
        } else if word.starts_with("results/") || word.starts_with("examples/histories/") {
            kept.push(root().join(word).display().to_string());
        } else {
            kept.push(word.clone());
        }
    }
    kept.extend(bound.into_iter().map(str::to_string));
    kept
}

/// Tries the commands of a page in their order, in one folder. Returns how many it ran.
fn try_commands(page: &Path) -> usize {
    let (here, text) = (directory(), fs::read_to_string(page).expect("a page"));
    // Some examples are for a checkout.
    fs::create_dir(here.path().join("corpus")).expect("a folder");
    fs::copy(root().join("corpus/clock.corpus"), here.path().join("corpus/clock.corpus")).expect("a copy");
    let vopr = Path::new(env!("CARGO_BIN_EXE_vopr"));
    // The guide's own crate begins as the black box.
    let black_box = example("black_box_program");
    let no_log = example("no_log");
    let programs = [
        ("vopr ", vopr),
        ("cargo run --release -p vopr -- ", vopr),
        ("cargo run -- ", &*black_box),
        ("cargo run --example no_log -- ", &*no_log),
    ];
    let blocks = text.split("```console\n").skip(1).filter_map(|rest| rest.split("```").next());
    let mut ran = 0;
    // `transcripts.rs` and `pages.rs` run the blocks with prompts, and compare their output.
    for line in blocks.filter(|block| !block.starts_with("$ ")).flat_map(str::lines) {
        let called = programs.iter().find_map(|(start, program)| Some((*program, line.strip_prefix(*start)?)));
        let Some((program, arguments)) = called else { continue };
        let words = words(arguments);
        command(program, here.path(), "").args(&words).arg("--help").assert().code(0);
        let is_the_readers =
            |word: &String| word.starts_with("failures/") || NOT_RUN.iter().any(|it| word.contains(it));
        if !words.iter().any(is_the_readers) {
            let output = command(program, here.path(), &words[0])
                .env("VOPR_SEED", "1")
                .args(&bounded(&words)[1..])
                .output()
                .expect("it runs");
            let fails = FAILING.iter().any(|text| arguments.contains(text));
            assert_eq!(output.status.code(), Some(fails.into()), "{}: {line}: {output:?}", page.display());
            ran += 1;
        }
    }
    ran
}

#[test]
fn the_commands_of_the_readme_and_the_guides_work() {
    let guides = fs::read_dir(root().join("docs/guides")).expect("a folder").map(|file| file.expect("an entry").path());
    let ran: usize = guides.chain([root().join("README.md")]).map(|page| try_commands(&page)).sum();
    assert!(ran >= 20, "only {ran} commands were run");
}
