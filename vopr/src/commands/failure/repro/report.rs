//! What `vopr repro` prints about one file.

use std::fmt::Write;
use std::path::Path;

use serde_json::{Value, json};
use sim::{Outcome, Verdict, Violation};

use crate::arguments::{Common, Format, Printed};
use crate::reports::finding;
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::format;
use engine::base::terminal::{self, BAD, DOUBTFUL, GOOD, count, styled};
use engine::cases::cause::Cause;
use engine::cases::crash;
use engine::execute::replay::{Replay, Replayed, has_changed};
use engine::stored::comparison::Comparison;
use engine::stored::description;
use engine::stored::kmb::Failure;
use engine::stored::known::KnownBug;
use engine::systems::Engine;

/// Without `--verbose`, so many differences are listed. A new runtime changes hundreds of files.
const DIFFERENCES_MAX: usize = 12;

/// The result of a replay.
pub(super) struct Report<'a> {
    pub kmb: &'a Failure,
    pub engine: &'a Engine,
    pub replay: &'a Replay,
    /// How today's cluster differs from the one that the file records.
    pub differences: Option<&'a [String]>,
    /// The known bug at which the run ended.
    pub known: Option<&'a KnownBug>,
    /// The file that was written.
    pub file: Option<&'a Path>,
    /// Whether violations count, and not only the trace.
    pub is_checked: bool,
    /// Whether the user has marked the file's bug as fixed.
    pub is_marked: bool,
    pub verbose: bool,
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let Report { kmb, engine, replay, .. } = *self;
        let mut text = String::new();
        if self.verbose {
            text.extend(engine.story(format::notable).into_iter().map(|line| line + "\n"));
        }
        versions(kmb, engine, &mut text);
        text.push_str(&description::withdrawn(&kmb.case));
        self.list_differences(&mut text);
        if replay.other_seeds > 0 && !has_changed(kmb, engine.system()) {
            let runs = count(replay.other_seeds as usize, "similar run was", "similar runs were");
            let _ = writeln!(text, "the file's own run does not show its violation; {runs} tried");
        } else if replay.other_seeds > 0 {
            let _ = writeln!(
                text,
                "another revision of the simulator wrote the file, and its own seed does not show its violation; {} tried",
                count(replay.other_seeds as usize, "other seed was", "other seeds were")
            );
        }
        text.extend(replay.adjustments().into_iter().map(|line| line + "\n"));
        describe(kmb, &replay.outcome, Clock::of_run(engine), &mut text);
        if self.is_checked {
            self.conclude(&mut text);
        } else {
            text.push_str(traces(kmb, &replay.outcome));
        }
        if let Some(file) = self.file {
            let _ = writeln!(text, "    {}", format::replay(file));
        }
        text
    }

    fn json(&self) -> Value {
        let Report { kmb, replay, .. } = *self;
        let outcome = &replay.outcome;
        let cause = self.violation().and(replay.result.cause());
        json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": self.result(),
            "file": self.file.map(Path::to_string_lossy), "digest": format!("{:016x}", outcome.digest),
            "same_digest": kmb.digest == Some(outcome.digest),
            "violation": self.violation().map(engine::cases::violation::Violation::from), "events": outcome.events,
            "cause": cause.map(Cause::id), "step": cause.map(|cause| &cause.step), "known": self.known,
            "other_seeds": replay.other_seeds, "other_seed": self.other_seed().map(|seed| seed.to_string()),
            "ignored": outcome.ignored, "committed": outcome.committed, "virtual_nanoseconds": outcome.time,
            "expected": kmb.expected, "went_past": replay.passed, "former_bugs": replay.former_bugs,
            "simulator_changed": has_changed(kmb, self.engine.system()), "differences": self.differences,
            "cut_off": replay.cut_off.as_ref().filter(|_| replay.verdict != Replayed::Undecided),
            "undecided": replay.cut_off.as_ref().filter(|_| replay.verdict == Replayed::Undecided),
        })
    }

    fn compact(&self) -> String {
        format!("{} {}{}\n", self.kmb.name(), self.result(), if self.known.is_some() { " known" } else { "" })
    }
}

impl Report<'_> {
    fn list_differences(&self, text: &mut String) {
        let is_same_run = self.kmb.digest.is_none_or(|digest| digest == self.replay.outcome.digest);
        match self.differences {
            // They have had no effect.
            _ if self.kmb.digest == Some(self.replay.outcome.digest) && !self.verbose => {}
            None | Some([]) if is_same_run || !self.engine.system().is_described() => {}
            None => text.push_str("the file does not record its cluster, so vopr cannot name what differs\n"),
            Some([]) => text.push_str("the run differs, although nothing that the file records does\n"),
            Some(lines) => {
                let most = if self.verbose { lines.len() } else { DIFFERENCES_MAX };
                text.extend(
                    lines.iter().take(most).flat_map(|line| ["differs: ".into(), format::printable(line), "\n".into()]),
                );
                if lines.len() > most {
                    let _ = writeln!(text, "and {} more; --verbose lists them", lines.len() - most);
                }
            }
        }
    }

    fn result(&self) -> &'static str {
        if self.is_marked { "marked_fixed" } else { self.replay.verdict.name() }
    }

    fn violation(&self) -> Option<&Violation> {
        match &self.replay.outcome.verdict {
            Verdict::Violated(violation) if self.is_checked => Some(violation),
            _ => None,
        }
    }

    /// The seed that shows the violation, if that is not the file's own.
    fn other_seed(&self) -> Option<u64> {
        Some(self.replay.case.seed).filter(|seed| *seed != self.kmb.case.seed)
    }

    /// The violation, and the verdict in the last line.
    fn conclude(&self, text: &mut String) {
        let Report { kmb, replay, .. } = *self;
        let wording = self.engine.system().wording();
        if let Some(violation) = self.violation() {
            explain(violation, replay.result.cause().and_then(|cause| cause.step.as_deref()), self.engine, text);
            if let Some(entry) = self.known {
                let _ = writeln!(text, "a known bug, so no failure: {}", format::printable(&entry.reason));
            }
        }
        let is_absent = !kmb.is_reproduced_by(&replay.outcome);
        if let Some(cause) =
            kmb.cause().filter(|_| is_absent && replay.verdict != Replayed::Compared(Comparison::NoViolation))
        {
            let _ = writeln!(text, "the file has {}", format::printable(&wording.cause(&cause).to_string()));
        }
        if let Some(why) = &replay.cut_off {
            let lines: Vec<_> = why.lines().map(format::printable).collect();
            let what = match replay.verdict {
                Replayed::Undecided if kmb.expected.is_none() => "is inconclusive",
                Replayed::Undecided => "has not tested the bug",
                _ => "was not checked to its end",
            };
            let _ = writeln!(text, "the run {what}: {}", lines.join("\n    "));
        }
        // The file of a crash has no digest.
        let had_a_bug = kmb.expected.is_some() || kmb.digest.is_none();
        if matches!(replay.verdict, Replayed::Changed | Replayed::Undecided) && had_a_bug && !self.is_marked {
            text.push_str("search for the bug again; if you know that it is gone, --mark-fixed says so in the file\n");
        }
        let words = replay.words(kmb);
        let (style, words) = match replay.verdict {
            _ if self.is_marked => (GOOD, "marked as fixed: the file has today's revision now"),
            _ if self.other_seed().is_some() && !is_absent => (DOUBTFUL, words),
            Replayed::Compared(Comparison::Same | Comparison::New) => (BAD, words),
            Replayed::Compared(Comparison::NoViolation | Comparison::StillNone) => (GOOD, words),
            _ => (DOUBTFUL, words),
        };
        let _ = writeln!(text, "{}", styled(style, words));
    }
}

/// The report that the process that ran the case has died.
pub(super) fn died(
    common: &Common,
    kmb: &Failure,
    file: Option<&Path>,
    how: &str,
    known: Option<&KnownBug>,
) -> Result<String, Error> {
    match common.format {
        Format::Json => terminal::json_line(&json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": "died",
            "how": how, "file": file.map(Path::to_string_lossy), "cause": crash::cause_in(how).map(|it| it.id()),
            "known": known,
        })),
        Format::Compact => Ok(format!("{} died{}\n", kmb.name(), if known.is_some() { " known" } else { "" })),
        Format::Human => {
            let mut text = format!("{}: {how}\n", styled(BAD, "the system, or vopr, died at it"));
            if let Some(entry) = known {
                let _ = writeln!(text, "a known bug, so no failure: {}", format::printable(&entry.reason));
            }
            if let Some(file) = file {
                let _ = writeln!(text, "    {}", format::replay(file));
            }
            Ok(text)
        }
    }
}

/// How the traces compare, in a line.
fn traces(kmb: &Failure, outcome: &Outcome) -> &'static str {
    match kmb.digest {
        None => "the file has no digest to compare with; invariants were not checked\n",
        Some(digest) if digest == outcome.digest => "the same digest; invariants were not checked\n",
        Some(_) => "another trace than the one in the file; invariants were not checked\n",
    }
}

/// Reports whether the file is from another version, because the result may differ then.
fn versions(kmb: &Failure, engine: &Engine, text: &mut String) {
    let system = engine.system();
    if kmb.system_version != system.version {
        let name = system.name;
        let _ = writeln!(text, "the file is about {name} {}; this is {name} {}", kmb.system_version, system.version);
    }
    if kmb.vopr_version != engine::base::version::VERSION {
        let _ =
            writeln!(text, "the file is from vopr {}; this is {}", kmb.vopr_version, engine::base::version::VERSION);
    }
}

fn describe(kmb: &Failure, outcome: &Outcome, clock: Clock, text: &mut String) {
    let committed = if kmb.case.system == engine::base::system_file::SYSTEM {
        String::new()
    } else {
        format!("{} committed, ", count(outcome.committed as usize, "request", "requests"))
    };
    let _ = writeln!(
        text,
        "{} events, {} of simulated time, {committed}{} done, {} skipped, digest {:016x}",
        outcome.events,
        clock.time(outcome.time),
        count(outcome.actions_done as usize, "action", "actions"),
        outcome.actions_skipped,
        outcome.digest
    );
    for entry in outcome.ignored.iter().filter(|entry| kmb.case.checks.ignored().any(|it| it == *entry)) {
        let _ = writeln!(text, "ignored, as when it was found: {}", format::printable(entry));
    }
    if let Some(violation) = &outcome.beyond_the_promise {
        let _ = writeln!(text, "outside the fault model, so no failure: {} ({})", violation.invariant, violation.rule);
    }
}

fn explain(violation: &Violation, step: Option<&str>, engine: &Engine, text: &mut String) {
    text.push_str(&finding::of_run(&violation.into(), step, engine.system().wording(), Clock::of_run(engine)));
}
