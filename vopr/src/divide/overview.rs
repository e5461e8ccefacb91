//! The report of a gate with several suites, on one screen: the verdict, a row for each suite, and what was not tested.

use std::fmt::Write;

use crate::suites::rows::{self, SuiteRow};
use crate::width;
use engine::base::suite::Suite;
use engine::base::table::Table;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, grouped, styled};
use engine::base::{exit, text};

/// A longer list of what was not tested is cut off.
const NAMES_MAX: usize = 10;

/// `codes` has the name and the exit code of each suite that has had a share. `code` is that of the command.
pub(super) fn text(suites: &[Suite], codes: &[(&str, u8)], rows: &[SuiteRow], code: u8) -> String {
    let sum = |of: fn(&SuiteRow) -> u64| rows.iter().map(of).sum::<u64>();
    let (runs, known) = (sum(|row| row.runs), sum(|row| row.known));
    let failed: Vec<_> = codes.iter().filter(|(_, code)| *code != exit::CLEAN).map(|(name, _)| *name).collect();
    let verdict = match &failed[..] {
        [] if code == exit::CLEAN => {
            format!("{}: no new bug in {}", styled(GOOD, "passed"), count(runs as usize, "run", "runs"))
        }
        [] => format!("{}: not all that was asked for was tested", styled(BAD, "FAILED")),
        names => format!("{}: {}; the reports are above", styled(BAD, "FAILED"), names.join(", ")),
    };
    let mut text = format!("{verdict}\n\n{}\n\n", table(codes, rows));
    if 2 * known > runs {
        let (label, known) = (styled(DOUBTFUL, "little was tested:"), grouped(known));
        let _ = writeln!(text, "{label} {known} runs ended at a known bug, so a new bug may hide in them");
    }
    let gaps = gaps(suites, rows);
    if !gaps.is_empty() {
        let _ = writeln!(text, "{}\n- {}", styled(DOUBTFUL, "not tested:"), gaps.join("\n- "));
    }
    width::wrapped(&text) + "--verbose shows the whole report of each suite\n"
}

fn table(codes: &[(&str, u8)], rows: &[SuiteRow]) -> Table {
    let headers = ["suite", "scenarios tested", "hardly tested", "runs", "passed", "known bug", "seed", "verdict"];
    let mut table = Table::new(headers).spare(&["seed"]);
    let none = SuiteRow::default();
    for &(name, code) in codes {
        let row = rows.iter().find(|row| row.suite == name).unwrap_or(&none);
        let verdict = match code {
            exit::CLEAN if row.tested.is_empty() => "not tested".into(),
            exit::CLEAN => "passed".into(),
            exit::VIOLATION => "FAILED".into(),
            code => format!("ERROR, exit code {code}"),
        };
        let scenarios = format!("{} of {}", row.tested.len(), row.tested.len() + row.untested.len());
        let counts = [row.hardly_tested as u64, row.runs, row.passed, row.known].map(grouped);
        table.add_row([name.into(), scenarios].into_iter().chain(counts).chain([row.seed.clone(), verdict]));
    }
    table
}

fn gaps(suites: &[Suite], rows: &[SuiteRow]) -> Vec<String> {
    let mut gaps = vec![("in any suite".to_string(), Vec::from_iter(rows::tested_nowhere(rows)))];
    // Suites may share a list of known bugs.
    for same in rows.chunk_by(|one, other| one.never_working == other.never_working) {
        let names: Vec<_> = same.iter().map(|row| &*row.suite).collect();
        let never_working = same[0].never_working.iter().map(String::as_str);
        gaps.push((format!("in {}, because of known bugs", names.join(" and ")), never_working.collect()));
    }
    for suite in suites {
        gaps.push((format!("in {}, which lacks them", suite.name), suite.lacks.keys().map(String::as_str).collect()));
    }
    let line = |(place, names): &(String, Vec<&str>)| {
        let (shown, others) = names.split_at(names.len().min(NAMES_MAX));
        let more = if others.is_empty() { String::new() } else { format!(", and {} more", others.len()) };
        text::printable(&format!("{place}: {}{more}", shown.join(", ")))
    };
    gaps.iter().filter(|(_, names)| !names.is_empty()).map(line).collect()
}
