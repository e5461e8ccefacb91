//! Tidies what processes have printed: a test runner's own lines go, and the lines of a Rust panic become one.

use super::{Kind, StoryEntry};

pub(crate) const PANIC: &str = "panicked at ";
/// The most lines of a panic's message that are joined.
const PANIC_LINES_MAX: usize = 4;
/// How the runners of Rust, Go, pytest and unittest begin the lines that say nothing about the system.
const OF_RUNNERS: [&str; 12] = [
    "note: run with `RUST_BACKTRACE=",
    "test result: ",
    "=== RUN ",
    "--- PASS: ",
    "platform linux -- ",
    "rootdir: ",
    "configfile: ",
    "cachedir: ",
    "plugins: ",
    "collecting ... ",
    "test session starts",
    "short test summary info",
];

pub(super) fn tidy(entries: Vec<StoryEntry>) -> Vec<StoryEntry> {
    let (mut kept, mut joined) = (Vec::<StoryEntry>::new(), None);
    for mut entry in entries {
        let is_line = matches!(entry.kind, Kind::Line | Kind::Error);
        let text = entry.text.strip_prefix("final: ").unwrap_or(&entry.text);
        if is_line && is_of_runner(text) {
            continue;
        }
        let last = kept.last_mut().filter(|last| is_line && (last.machine, last.event) == (entry.machine, entry.event));
        // The message has one line, and the operands of a comparison are indented.
        let lines = joined.take().filter(|lines| *lines == 0 || *lines < PANIC_LINES_MAX && text.starts_with(' '));
        if let Some((panic, lines)) = last.zip(lines) {
            panic.text.extend([if lines == 0 { " " } else { "; " }, text.trim()]);
            joined = Some(lines + 1);
            continue;
        }
        let place = text.strip_prefix("thread '").and_then(|it| it.split_once(&format!(" {PANIC}")));
        if let Some((_, place)) = place.filter(|_| is_line) {
            (entry.text, entry.kind, joined) = (format!("{PANIC}{place}"), Kind::Error, Some(0));
        }
        kept.push(entry);
    }
    kept
}

fn is_of_runner(line: &str) -> bool {
    let text = line.trim_start_matches("= ").trim_start_matches('=').trim();
    let counts = |verb: &str, noun: &str| {
        let rest = text.strip_prefix(verb).and_then(|rest| rest.split_once(' '));
        rest.is_some_and(|(count, rest)| count.parse::<u32>().is_ok() && rest.starts_with(noun))
    };
    !line.contains(char::is_alphanumeric)
        || OF_RUNNERS.iter().any(|start| line.starts_with(start) || text.starts_with(start))
        || counts("running ", "test")
        || counts("Ran ", "test")
        || counts("collected ", "item")
        || line.starts_with("test ") && (line.ends_with(" ... ok") || line.ends_with(" ... "))
}

#[cfg(test)]
mod tests {
    use sim::ReplicaId;
    use sim::observers::trace::Note;

    use super::*;

    #[test]
    fn a_runner_is_left_out_and_a_panic_is_one_line() {
        let printed = "\nrunning 1 test\nrunning 2 compactions\n=== test session starts ===\ncollected 3 items\n----\n\
            === RUN   A\n\nthread 'a' (7) panicked at a.rs:1:2:\nlost\n  left: 1\n right: 2\n\
            note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\nbye";
        let note = Note { place: 0, at: 0, event: 0, replica: ReplicaId(0), line: String::new() };
        let entries = tidy(printed.lines().map(|line| StoryEntry::new(&note, Kind::Line, line)).collect());
        let texts: Vec<_> = entries.iter().map(|entry| &entry.text).collect();
        assert_eq!(texts, ["running 2 compactions", "panicked at a.rs:1:2: lost; left: 1; right: 2", "bye"]);
    }
}
