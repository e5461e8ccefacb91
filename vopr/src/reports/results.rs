//! The results of `vopr run` or `vopr fuzz`, in the form from which every format is made.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use sim::Case;
use sim::recovery::deadline::DEADLINE_WAS;

use crate::reports::known::{self, KnownReport};
use crate::reports::scenario::{self, ScenarioReport, ScenarioVerdict};
use crate::reports::unchecked::UncheckedReport;
use engine::base::clock::Clock;
use engine::base::format;
use engine::base::terminal::{BAD, count, grouped, styled};
use engine::base::verdict::Check;
use engine::campaigns::causes::shape;
use engine::campaigns::finding::Smaller;
use engine::cases::cause::Cause;
use engine::cases::violation::Violation;
use engine::execute::tally::Tally;
use engine::search::fuzzing::campaign::{Campaign, Summary};
use engine::stored::kmb::Failure;
use engine::systems::REFERENCE;
use engine::systems::Wording;

/// The outcome of a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    /// Nothing is wrong.
    Passed,
    /// It was not run, so there is no verdict.
    Skipped,
    /// An invariant was broken, or the runs prove nothing.
    Failed,
    /// A worker died, or runs were cut off for a reason that fails a search.
    Died,
}

/// The results of a command.
pub(crate) struct Results<'a> {
    /// The command: `run` or `fuzz`.
    pub command: &'static str,
    /// The system under test and its version.
    pub system: (&'static str, &'static str),
    /// The planted bugs that were switched on.
    pub bugs: Vec<String>,
    /// The seed, as text.
    pub seed: String,
    /// The verdict in one or two words.
    pub verdict: String,
    /// The result of all checks together.
    pub check: Check,
    /// Whether Ctrl-C ended it early.
    pub interrupted: bool,
    /// Its scenarios or targets.
    pub parts: Vec<Part>,
    /// What only this command counts.
    pub own: Own<'a>,
    /// The known bugs.
    pub known: Vec<KnownReport>,
    /// More keys of the JSON format, for Kimberlite's scripts.
    pub kimberlite: Option<super::kimberlite::Keys>,
    /// The runs that were cut off, and the invariants that saw no data.
    pub unchecked: UncheckedReport,
}

impl Results<'_> {
    /// The totals of all runs.
    pub fn tally(&self) -> Tally {
        match self.own {
            Own::Run { scenarios, .. } => scenario::total(scenarios),
            Own::Fuzz { summary, .. } => summary.tally(),
        }
    }

    /// The part of the summary line that says how many runs met a known bug.
    pub fn known_share(&self) -> String {
        known::share(&self.known, self.parts.iter().map(|part| part.runs).sum())
    }

    /// The lines about what was left unchecked. After a violation, or if all runs end at known ones, it is no news that
    /// some invariants saw no data.
    pub fn unchecked_text(&self) -> String {
        let are_all_known = self.check.is_green() && self.unchecked.checked.is_empty();
        if !are_all_known && self.parts.iter().all(|part| part.findings.is_empty()) {
            self.unchecked.text(self.system.0)
        } else {
            self.unchecked.cut_off_text()
        }
    }

    /// For a green result, lines that say what was checked; otherwise those on keys that were not tested.
    pub fn evidence_text(&self) -> String {
        let checked = &self.unchecked.checked;
        if self.check.is_green() {
            let recoveries = checked.recoveries(self.system.0);
            // The driver of Kimberlite's cluster judges failover itself.
            let applies =
                |line: &&str| !(line.starts_with("failover") && engine::systems::described::is_kimberlite_cluster());
            recoveries.split_inclusive('\n').filter(applies).collect::<String>() + &checked.words() + "\n"
        } else if self.check == Check::Violated {
            String::new()
        } else {
            checked.untested_keys().into_iter().map(|line| line + "\n").collect()
        }
    }

    /// The part of the summary line that says how many runs were cut off; empty if none was.
    pub fn cut_off_share(&self) -> String {
        let all = count(self.parts.iter().map(|part| part.runs).sum::<u64>() as usize, "run", "runs");
        match self.unchecked.runs() {
            0 => String::new(),
            runs => format!("; {} of {all} not checked to the end", grouped(runs)),
        }
    }

    /// A line that says so if the runs did not test the user's code; otherwise empty.
    pub fn whose_code(&self) -> &'static str {
        if self.system.0 == REFERENCE.name {
            "This tested vopr's reference protocol, not your code: --system or a vopr.toml names another system.\n"
        } else {
            ""
        }
    }
}

/// What only one of the two commands counts. The human and the JSON format contain it.
pub(crate) enum Own<'a> {
    /// Random exploration.
    Run {
        /// The requested number of runs of each scenario.
        iterations: u64,
        /// The verdict on all scenarios together.
        verdict: ScenarioVerdict,
        /// The scenarios, in the order of the parts.
        scenarios: &'a [ScenarioReport],
        /// The entries of `--ignore` and `--only`.
        ignored: &'a [String],
    },
    /// A campaign.
    Fuzz {
        /// The campaign's settings.
        campaign: &'a Campaign,
        /// Its results. The shares are in the order of the parts.
        summary: &'a Summary,
    },
}

/// The results of a scenario or of a fuzz target.
pub(crate) struct Part {
    /// Its name.
    pub name: String,
    /// The name of its class in `JUnit`.
    pub class: String,
    /// How many runs there were.
    pub runs: u64,
    /// How long they took.
    pub elapsed: Duration,
    /// The outcome.
    pub ending: Ending,
    /// The outcome in one or two words.
    pub verdict: String,
    /// Why there is no verdict, if there is none. Reports for CI print this instead of the verdict.
    pub no_verdict: Option<&'static str>,
    /// The reasons for the outcome, one per line, with the terminal's colours.
    pub why: String,
    /// Those of them that are no findings.
    pub remarks: String,
    /// The violations found.
    pub findings: Vec<Found>,
    /// How each dead worker died, and the command that replays it if there is one.
    pub deaths: Vec<(String, Option<String>)>,
}

impl Part {
    /// The verdict, or why there is none.
    pub fn outcome(&self) -> &str {
        self.no_verdict.unwrap_or(&self.verdict)
    }
}

/// A violation, and how to replay it.
pub(crate) struct Found {
    /// The violation.
    pub violation: Violation,
    /// Its cause.
    pub cause: Cause,
    /// The words of its system.
    pub wording: Wording,
    clock: Clock,
    /// The scenario.
    pub scenario: String,
    /// The kinds of actions in the plan.
    pub shape: String,
    /// The smallest known plan, each action in words.
    pub plan: Vec<String>,
    /// How many actions the plan had before it was minimized.
    pub actions_before: Option<usize>,
    /// The file with that plan.
    pub file: Option<PathBuf>,
    /// The file of the plan before it was minimized, if it was.
    pub original: Option<PathBuf>,
    /// The command that replays it.
    pub replay: String,
}

/// The violation in one line, and the command that replays it in another.
impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}: {} ({})", self.scenario, styled(BAD, self.name()), self.words())?;
        writeln!(f, "    {}", self.how())
    }
}

impl Found {
    /// The rule and the step. A panic keeps its line.
    pub fn words(&self) -> String {
        self.wording.cause(&Cause { rule: self.violation.rule.clone(), ..self.cause.clone() }).words()
    }

    /// The name of its invariant, for people.
    pub fn name(&self) -> String {
        self.wording.name(&self.cause.invariant)
    }

    /// When and where it happened, and what was expected. Further lines have the deadline of a stall, and the command
    /// that replays it.
    pub fn how(&self) -> String {
        let Violation { at, replicas, expected, seen, .. } = &self.wording.violation(&self.violation);
        let (deadlines, seen): (Vec<&str>, Vec<&str>) = seen.split("; ").partition(|it| it.starts_with(DEADLINE_WAS));
        let deadline = deadlines.first().map_or_default(|it| format!("\n    {}", format::printable(it)));
        format!(
            "at {}, {}: expected {}; saw {}{deadline}\n    {}",
            self.clock.moment(*at),
            self.wording.named(&format::replicas(*replicas)),
            format::clipped(expected),
            format::clipped(&seen.join("; ")),
            self.replay_and_size()
        )
    }

    /// Its scenario, its time and its replicas.
    pub fn place(&self) -> String {
        let replicas = self.wording.named(&format::replicas(self.violation.replicas));
        format!("in scenario `{}`, at {}, {replicas}", self.scenario, self.clock.moment(self.violation.at))
    }

    /// The command that replays it, and how far its plan was minimized.
    pub fn replay_and_size(&self) -> String {
        let size =
            self.actions_before.map(|before| format!(" (minimized from {before} actions to {})", self.plan.len()));
        self.replay.clone() + &size.unwrap_or_default()
    }

    /// A violation in a case that was not saved.
    pub fn new(case: &Case, clock: Clock, violation: Violation, step: Option<String>, replay: String) -> Self {
        let wording = clock.wording(&case.system);
        Found {
            wording,
            clock,
            cause: Cause::new(&violation.invariant, &violation.rule, step),
            violation,
            scenario: case.scenario.clone(),
            shape: shape(&case.actions),
            plan: case.actions.iter().map(|action| wording.action(action)).collect(),
            actions_before: None,
            file: None,
            original: None,
            replay,
        }
    }

    /// A violation in a file, and in the smaller one beside it if there is one. `None` if the file can
    /// no longer be read.
    pub fn saved(file: &Path, minimized: Option<&Smaller>) -> Option<Self> {
        let smallest = minimized.map_or(file, |smaller| &smaller.file);
        let failure = Failure::read(smallest).ok()?;
        let (clock, Failure { case, expected, step, .. }) = (failure.clock(), failure);
        let replay = format::replay(smallest);
        Some(Found {
            actions_before: minimized.map(|smaller| smaller.actions_before),
            file: Some(smallest.to_path_buf()),
            original: minimized.map(|_| file.to_path_buf()),
            ..Found::new(&case, clock, expected?, step, replay)
        })
    }
}
