//! `vopr check`: checks a history that Jepsen or another tool recorded.

use std::path::PathBuf;

use clap::Args;
use engine::analysis::check::{self, Checked, Counts};
use engine::analysis::picture::{Heading, svg, text};
use engine::analysis::timeline::page;
use engine::base::error::Error;
use engine::base::format;
use engine::base::terminal::{self, count};
use engine::base::verdict::{Asker, Check, Doubt};
use serde_json::{Value, json};
use sim::history::Verdict;
use sim::workloads::{self, Named};

use crate::arguments::picture::{Medium, PictureArguments};
use crate::arguments::{Common, Printed, write_output};

/// The arguments of `vopr check`.
#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct Arguments {
    /// The history: Jepsen's history.edn, history.txt or jepsen.log, or the same entries in JSON
    #[arg(value_name = "FILE")]
    history: PathBuf,
    #[arg(long, value_name = "NAME", help = workload_help())]
    workload: String,
    /// What the system promises, such as sequential or snapshot-isolation [default: depends on the workload]
    #[arg(long, value_name = "LEVEL")]
    consistency: Option<String>,
    /// The value of each register or counter before its first write, such as 0, or the total of a bank [default: no value, or 0 for a counter]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    initial_value: Option<String>,
    #[command(flatten)]
    picture: PictureArguments,
}

const AFTER_HELP: &str = "\
Exit codes: 0 valid, 1 invalid, 2 a malformed file, 3 I/O, 6 undecided.

Examples:
  vopr check history.edn --workload register
  vopr check history.edn --workload txn-list-append --consistency serializable --output cycle.svg";

fn workload_help() -> String {
    format!("What the clients did: {}", workloads::names().collect::<Vec<_>>().join(", "))
}

/// JSON, `nil`, or a name with or without the colon of a keyword.
fn value_of(text: &str) -> Value {
    text.parse().unwrap_or_else(|_| if text == "nil" { Value::Null } else { text.trim_start_matches(':').into() })
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let file = arguments.picture.file()?;
    let workload = workloads::named(&arguments.workload, arguments.consistency.as_deref());
    let workload = workload.map_err(|error| Error::usage(format::printable(&error)))?;
    let mut import = workload.import();
    if let Some(text) = &arguments.initial_value {
        import.begin_with(&value_of(text)).map_err(|why| Error::usage(format!("--initial-value: {why}")))?;
    }
    let checked = check::file(&arguments.history, import)?;
    let mut report = Report { arguments, workload, checked };
    report.checked.picture.heading = report.heading();
    let picture = &report.checked.picture;
    let written = file.map_or(Ok(()), |(path, medium)| {
        let drawn = match medium {
            Medium::Text => arguments.picture.plain(|width| report.drawn(width)),
            Medium::Svg => svg::file(picture),
            Medium::Page => page::of_history(picture),
        };
        write_output(path, drawn.as_bytes())
    });
    let check = match (&report.checked.verdict, report.checked.examined) {
        (Verdict::Invalid(_), _) => Check::Violated,
        (Verdict::Valid, Some((examined, _))) => Check::held(examined),
        _ => Check::Undecided(Doubt::GaveUp),
    };
    check.conclude(Asker::Analysis, [written, report.print(common.format)])
}

struct Report<'a> {
    arguments: &'a Arguments,
    workload: Named,
    checked: Checked,
}

impl Report<'_> {
    fn verdict(&self) -> &'static str {
        match self.checked.verdict {
            Verdict::Valid => "valid",
            Verdict::Invalid(_) => "invalid",
            _ => "undecided",
        }
    }

    /// The reason for an undecided verdict.
    fn reason(&self) -> Option<&str> {
        if let Verdict::Undecided(reason) = &self.checked.verdict { Some(reason) } else { None }
    }

    fn heading(&self) -> Heading {
        let Arguments { history, workload, .. } = self.arguments;
        let Counts { operations, ok, fail, unknown, other_lines, .. } = self.checked.counts;
        let [ok, fail, unknown] = [ok, fail, unknown].map(terminal::grouped);
        let level = self.workload.level().map_or_else(String::new, |level| format!(", {level}"));
        let skipped = match other_lines {
            0 => String::new(),
            lines => format!("; skipped {}", count(lines as usize, "other line of the log", "other lines of the log")),
        };
        let operations = count(operations as usize, "operation", "operations");
        let about = format!(
            "{}, checked as {workload}{level}: {operations} ({ok} ok, {fail} failed, {unknown} unknown){skipped}",
            format::path(history)
        );
        let (title, facts) = match &self.checked.verdict {
            Verdict::Valid => {
                let examined = self
                    .checked
                    .examined
                    .map(|(count, noun)| format!(" ({noun} checked: {})", terminal::grouped(count)));
                (
                    format!("valid: no violation of {}{}", self.workload.invariant(), examined.unwrap_or_default()),
                    Vec::new(),
                )
            }
            Verdict::Invalid(witness) => (
                format!("invalid: {}: {}", self.workload.invariant(), witness.rule),
                vec![("expected", witness.expected.clone()), ("seen", witness.seen.clone())],
            ),
            _ => (format!("undecided: {}", self.reason().unwrap_or_default()), Vec::new()),
        };
        Heading { title, is_violation: self.verdict() == "invalid", facts, about }
    }

    fn drawn(&self, width: usize) -> String {
        format!("{}\n{}", text::heading(&self.checked.picture), text::render(&self.checked.picture, width))
    }
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        match self.checked.verdict {
            Verdict::Invalid(_) => self.drawn(self.arguments.picture.columns()),
            _ => text::heading(&self.checked.picture),
        }
    }

    fn json(&self) -> Value {
        let Arguments { history, picture, .. } = self.arguments;
        json!({
            "version": terminal::JSON_VERSION, "command": "check", "input": history.to_string_lossy(),
            "workload": self.workload.name(), "consistency": self.workload.level(), "invariant": self.workload.invariant(),
            "verdict": self.verdict(), "reason": self.reason(), "counts": self.checked.counts,
            "examined": self.checked.examined.map(|(count, what)| json!({ "count": count, "what": what })),
            "file": picture.output.as_ref().map(|file| file.to_string_lossy()), "history": self.checked.picture,
        })
    }

    fn compact(&self) -> String {
        let rule = self.checked.picture.witness.as_ref().map(|witness| witness.rule).or(self.reason()).unwrap_or("-");
        let (file, operations) = (format::path(&self.arguments.history), self.checked.counts.operations);
        format!("{file} {} {operations} {} {}\n", self.verdict(), self.workload.invariant(), format::printable(rule))
    }
}
