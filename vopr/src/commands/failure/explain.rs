//! `vopr explain`: explains a failure in a few sentences.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};
use sim::history::Witness;
use sim::{Feature, Outcome, RunOptions, Verdict, Violation};

use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, Printed, write_output};
use crate::commands::failure::guard;
use engine::analysis::explain::{Explanation, explain_run};
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::terminal::{BAD, styled};
use engine::base::text::markdown;
use engine::base::{exit, format};
use engine::cases::headline::title;
use engine::cases::observed::with_all_replicas;
use engine::cases::violation::Violation as Worded;
use engine::stored::kmb::Failure;
use engine::systems::{Engine, SystemEntry};

/// The arguments of `vopr explain`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file; the explanation is clearest for one that `vopr minimize` wrote
    file: PathBuf,
    /// Write the text to this file as Markdown, for a bug report
    #[arg(long, value_name = "FILE.md")]
    output: Option<PathBuf>,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    guard::run(common, &arguments.limits, &arguments.file, |kmb| run_here(common, arguments, kmb))
}

fn run_here(common: &Common, arguments: &Arguments, kmb: &Failure) -> Result<u8, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let outcome = engine::base::printed::recorded(|| engine.run(&kmb.case, RunOptions::RECORDED))?;
    let report = Report::of(kmb, &engine, &outcome, &arguments.file)?;
    if let Some(path) = &arguments.output {
        write_output(path, report.markdown().as_bytes())?;
    }
    report.print(common.format)?;
    Ok(exit::CLEAN)
}

pub(super) struct Report<'a> {
    kmb: &'a Failure,
    system: &'static SystemEntry,
    clock: Clock,
    file: &'a Path,
    violation: &'a Violation,
    /// The number of replicas in the run. The adapter of a system may run more than the file names.
    replicas: u8,
    explanation: Explanation,
    /// For each step, the number of messages and log lines that are left out just before it.
    gaps: Vec<usize>,
    witness: Option<&'a Witness>,
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let mut text = format!("{}\n\n", self.about());
        for (number, step) in (1..).zip(&self.explanation.steps) {
            if let Some(gap) = self.gap_before(number) {
                let _ = writeln!(text, "                   {gap}");
            }
            let _ = writeln!(text, "{number:>3}. {:>12}  {}", self.clock.moment(step.at), step.text);
        }
        if let Some(left_out) = self.left_out() {
            let _ = writeln!(text, "                   ({left_out})");
        }
        let violation = self.worded();
        let (title, seen) = (title(&violation), format::printable(&violation.seen));
        let _ = writeln!(text, "\n{}: {title}", styled(BAD, &violation.invariant));
        let _ = writeln!(text, "    expected: {}", format::printable(&violation.expected));
        if title != seen {
            let _ = writeln!(text, "    seen:     {seen}");
        }
        for (number, reason) in self.reasons().enumerate() {
            let _ = writeln!(text, "    {:<9} {reason}", if number == 0 { "why:" } else { "" });
        }
        for (name, breaks) in self.bugs() {
            let _ = writeln!(text, "    planted:  {name}, with which {breaks}");
        }
        let _ = writeln!(text, "    {}", format::replay(self.file));
        text
    }

    fn json(&self) -> Value {
        let violation = self.violation;
        let bugs = self.bugs().map(|(name, breaks)| json!({ "name": name, "breaks": breaks }));
        json!({
            "version": terminal::JSON_VERSION, "command": "explain", "name": self.kmb.name(),
            "system": self.kmb.case.system, "scenario": self.kmb.case.scenario,
            "steps": self.explanation.steps, "left_out": self.explanation.left_out,
            "violation": {
                "invariant": violation.invariant, "rule": violation.rule, "at": violation.at,
                "event": violation.event, "expected": violation.expected, "seen": violation.seen,
            },
            "witness": self.witness, "bugs": bugs.collect::<Vec<_>>(), "replay": format::replay(self.file),
        })
    }

    fn compact(&self) -> String {
        self.explanation.steps.iter().fold(String::new(), |mut text, step| {
            let _ = writeln!(text, "{} {} {}", self.kmb.name(), step.event, step.text);
            text
        })
    }
}

impl<'a> Report<'a> {
    /// Explains the engine's last run, which was recorded.
    pub fn of(kmb: &'a Failure, engine: &'a Engine, outcome: &'a Outcome, file: &'a Path) -> Result<Self, Error> {
        let Verdict::Violated(violation) = &outcome.verdict else {
            let path = format::path(file);
            let why = "no invariant breaks, so there is nothing to explain; `timeline` draws a run that passes";
            return Err(Error::usage(format!("{path}: {why}")));
        };
        let (explanation, gaps) = explain_run(&kmb.case, engine, violation);
        let replicas = with_all_replicas(&kmb.case, engine.recorded()).config.cluster.replicas;
        Ok(Report {
            kmb,
            system: engine.system(),
            clock: Clock::of_run(engine),
            file,
            violation,
            replicas,
            explanation,
            gaps,
            witness: engine.witness(),
        })
    }

    /// The violation in the words of its system.
    fn worded(&self) -> Worded {
        let mut worded = self.system.wording().violation(&self.violation.into());
        if let Some(witness) = self.witness {
            (worded.expected, worded.seen) = (witness.expected.clone(), witness.seen.clone());
        }
        worded
    }

    fn about(&self) -> String {
        let case = &self.kmb.case;
        let cluster = &case.config.cluster;
        let liars = if case.liars.is_empty() {
            String::new()
        } else {
            format!(", of which {} may be Byzantine", format::replicas(case.liars))
        };
        let quorums = format!(
            "; {} make a replication quorum, {} a view change quorum",
            cluster.replication_quorum, cluster.view_change_quorum
        );
        let is_unknown = engine::stored::description::quorums(case).is_empty()
            || self.system.profile.has(Feature::Bft)
            || self.replicas != cluster.replicas;
        let quorums = if is_unknown { String::new() } else { self.system.wording().text(&quorums) };
        // For servers, a built-in scenario only names faults, which the fuzzer and the minimizer may have replaced.
        let is_misleading = self.system.is_described() && scenarios::Scenario::find(&case.scenario).is_some();
        let scenario =
            if is_misleading { String::new() } else { format!(", scenario {}", format::printable(&case.scenario)) };
        let test = self.kmb.cluster.as_ref().and_then(|it| it.id.test.as_ref());
        let system = test.map_or_else(|| self.system.title(), |it| format::printable(&format!("the test {}", it.name)));
        let replicas = self.system.wording().cluster(self.replicas);
        format!("{system}{scenario}: {replicas}{liars}{quorums}")
    }

    /// The sentences that say why the calls of the witness contradict each other.
    fn reasons(&self) -> impl Iterator<Item = String> {
        self.witness.into_iter().flat_map(|witness| &witness.reasons).map(|reason| format::printable(reason))
    }

    /// The planted bugs: the name of each, and what it breaks.
    fn bugs(&self) -> impl Iterator<Item = (&'static str, &'static str)> + '_ {
        let bugs = self.kmb.case.bugs.iter().filter_map(|name| self.system.find_bug(name).ok());
        bugs.map(|bug| (bug.name, bug.breaks))
    }

    fn gap_before(&self, number: usize) -> Option<String> {
        self.gaps.get(number - 1).filter(|gap| **gap > 0).map(|gap| format!("\u{2026} {gap} left out"))
    }

    fn left_out(&self) -> Option<String> {
        match self.explanation.left_out {
            0 => None,
            1 => Some(format!(
                "One less relevant line is left out; {} prints every event.",
                format::command("show --events")
            )),
            count => Some(format!(
                "{count} less relevant lines are left out; {} prints every event.",
                format::command("show --events")
            )),
        }
    }

    fn markdown(&self) -> String {
        // An indented block of code ends at no character of the name.
        let name = Path::new(self.file.file_name().unwrap_or_default());
        format!("{}\nTo replay it:\n\n    {}\n", self.steps_in_markdown(), format::replay(name))
    }

    pub fn steps_in_markdown(&self) -> String {
        let violation = self.worded();
        let mut text =
            format!("# `{}`: {}\n\n{}\n\n", violation.invariant, markdown(&title(&violation)), markdown(&self.about()));
        for (number, step) in (1..).zip(&self.explanation.steps) {
            if let Some(gap) = self.gap_before(number).filter(|_| number > 1) {
                let _ = writeln!(text, "    *{gap}*");
            }
            let _ = writeln!(text, "{number}. ({}) {}", self.clock.moment(step.at), markdown(&step.text));
        }
        if let Some(left_out) = self.left_out() {
            let _ = writeln!(text, "\n{left_out}");
        }
        let _ = writeln!(text, "\n- Promised: {}", markdown(&format::printable(&violation.expected)));
        let _ = writeln!(text, "- Seen: {}", markdown(&format::printable(&violation.seen)));
        for reason in self.reasons() {
            let _ = writeln!(text, "- Why: {}", markdown(&reason));
        }
        for (name, breaks) in self.bugs() {
            let _ = writeln!(text, "- Planted bug: `{name}`, with which {breaks}");
        }
        text
    }
}
