//! Says in the terms of a test what vopr says in those of a cluster file.

use crate::reports::USED;

/// vopr's words, and those for a test.
const WORDS: [(&str, &str); 10] = [
    ("write `survives = 1` beside `nodes`", "call `survives(1)`"),
    ("`restarts = true`", "`restarts(true)`"),
    ("add a `final`", "add a check with `finally`"),
    ("the command `final`", "the check of `finally`"),
    ("the last attempt of `final`", "the last attempt of `finally`"),
    ("needs `warm_up`", "needs `set(\"warm_up\", time)`"),
    ("raise `startup`", "call `set(\"startup\", time)` with a longer time"),
    ("a command that never ends is a `driver`", "the client has to end within ten simulated minutes"),
    ("the file has no `history`", "the cluster has no call of `history`"),
    (
        "a server has to stay in the foreground",
        "a host has to serve until it is killed. Or has the test returned before `run`? Its function runs again on \
         each machine, which inherits no variable; `env` sets one",
    ),
];

pub(crate) fn reworded(text: &str) -> String {
    WORDS.iter().fold(text.into(), |text, (of_file, of_test)| text.replace(of_file, of_test))
}

/// What is wrong if a summary has a type that was reported but never read, or the other way round.
pub(crate) fn unused_reports(summary: &str) -> Option<String> {
    let unmet = summary.lines().filter(|line| line.trim_start().starts_with("never"));
    let kinds: Vec<_> = unmet.filter_map(|line| Some(line.split_once(USED)?.1.trim_end_matches('"'))).collect();
    (!kinds.is_empty()).then(|| {
        format!(
            "the test has not passed: no run has both made and read a report of the type `{}`\n\
             hint: a rule sees only the reports of exactly its type",
            kinds.join("`, or of `")
        )
    })
}
