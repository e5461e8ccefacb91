//! The commands of the guides work as they are printed, one after the other.

use std::fs;
use std::path::Path;

use crate::repository::tidy::root;
use crate::support::{command, directory, example, kmb_files, stdout, vopr};

/// The commands between two headings of a page, without their comments.
fn commands(page: &str, from: &str, to: &str) -> Vec<String> {
    let text = fs::read_to_string(root().join(page)).expect("a page");
    let (_, text) = text.split_once(from).expect("the first heading");
    let (text, _) = text.split_once(to).expect("the last heading");
    let blocks = text.split("```console\n").skip(1).filter_map(|block| block.split("```").next());
    // A block with prompts also has output.
    let lines = blocks.flat_map(|block| {
        let prompt = if block.starts_with("$ ") { "$ " } else { "" };
        block.lines().filter_map(move |line| line.strip_prefix(prompt))
    });
    lines.filter_map(|line| Some(line.split(" #").next()?.trim().into())).collect()
}

/// The name of the minimized failure that was written last in this folder.
fn minimized(here: &Path) -> String {
    let files = kmb_files(&here.join("failures")).into_iter().map(|file| file.with_extension("min.kmb"));
    let last = files.max_by_key(|file| file.metadata().and_then(|it| it.modified()).ok());
    last.expect("a failure").file_name().expect("a name").to_string_lossy().into()
}

/// Runs the commands in a folder. Each has to exit with its code, and to print its words.
fn walk(start: &Path, commands: &[String], expected: &[(i32, &str)]) {
    let (mut here, mut expected) = (start.to_path_buf(), expected.iter());
    for line in commands {
        if let Some(folder) = line.strip_prefix("cd ") {
            here.push(folder);
            continue;
        }
        let line = match ["NAME.min.kmb", "FILE.min.kmb"].into_iter().find(|name| line.contains(name)) {
            Some(placeholder) => line.replace(placeholder, &minimized(&here)),
            None => line.clone(),
        };
        let mut command = match line.strip_prefix("cargo run --example no_log -- ") {
            Some(arguments) => command(&example("no_log"), &here, arguments),
            None => vopr(&here, line.strip_prefix("vopr ").expect("a command of vopr")),
        };
        let (code, words) = expected.next().unwrap_or_else(|| panic!("nothing is expected of `{line}`"));
        let printed = stdout(command.env("VOPR_SEED", "1"), *code);
        assert!(printed.contains(words), "`{line}` printed:\n{printed}");
    }
    assert_eq!(expected.next(), None);
}

#[test]
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
fn a_server_is_tested_from_nothing_to_the_picture_of_a_failure() {
    let commands = commands("docs/guides/servers.md", "## From nothing to a failure", "## Your own server");
    // The picture marks the wrong answer. Which operation that is depends on how far ten seconds of minimizing get.
    let expected =
        [(0, ""), (0, "passed"), (1, "linearizability"), (0, "power failure"), (1, "the same digest"), (0, " !!")];
    walk(directory().path(), &commands, &expected);
}

#[test]
fn a_system_without_a_log_is_tested_up_to_a_real_bug() {
    let commands = commands("docs/guides/libraries.md", "## A system without a log", "\n## ");
    let (planted, real) = ("an update does not reach every node", "the same updates give different members");
    walk(directory().path(), &commands, &[(0, "passed"), (1, planted), (1, real), (0, real), (0, "")]);
}

#[test]
fn a_list_of_known_causes_turns_a_campaign_green() {
    let commands = commands("docs/guides/known-bugs.md", "# CI and known bugs", "\n## ");
    walk(directory().path(), &commands, &[(1, "violation"), (0, "known.toml"), (0, "no new bug")]);
}

/// These walks build for minutes, so scripts of `.ci/long` run them.
#[test]
fn the_long_checks_run_the_commands_of_their_guides() {
    for (page, from, to, script) in [
        ("docs/guides/libraries.md", "## Start with a black box", "\n## ", "scripts/installs"),
        ("docs/reference/kimberlite.md", "## Your checkout", "\n## ", "scripts/checkout"),
    ] {
        let text = fs::read_to_string(root().join(script)).expect("a script").replace("\"$vopr\"", "vopr");
        let commands = commands(page, from, to);
        assert!(!commands.is_empty(), "{page}");
        for command in commands.iter().flat_map(|line| line.split(" && ")).filter(|it| !it.starts_with("cd ~")) {
            // A script may make fewer runs.
            assert!(text.contains(command.trim_end_matches('0')), "{script} does not run `{command}` of {page}");
        }
    }
}
