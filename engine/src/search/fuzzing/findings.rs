//! Saves what a worker finds: a few failures of each new cause, and one run of each known bug.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;

use sim::{RunOptions, Time};

use crate::base::files::{self, Existing, unless_full};
use crate::campaigns::finding::Finding;
use crate::cases::cause::Cause;
use crate::cases::violation::BrokenRule;
use crate::execute::executor::Run;
use crate::execute::result::RunResult;
use crate::search::fuzzing::{Report, SAVED_OF_A_RULE};
use crate::search::mutator::drop_waiting;
use crate::search::sharing::inbox::Inbox;
use crate::stored::kmb::Failure;
use crate::systems::Engine;

#[derive(Default)]
pub(super) struct Findings {
    pub directory: PathBuf,
    pub target: String,
    /// The files of earlier findings, whose causes are not saved again.
    pub earlier: Vec<PathBuf>,
    /// Rules whose violations are not saved, at whichever step.
    pub not_saved: Vec<BrokenRule>,
    /// The causes that this worker has found, with their scenarios.
    pub seen: BTreeMap<Cause, Vec<String>>,
    /// The known bugs that it has met.
    pub met: BTreeSet<String>,
    /// The file of the present run, if that has stalled.
    pub stall: Option<PathBuf>,
}

impl Findings {
    /// Saves a new stall of servers before it is examined, which can take minutes. Returns the news for the parent.
    pub(super) fn save_stall(&mut self, run: &Run<'_>) -> Option<Report> {
        let cause = run.result.cause().filter(|_| run.is_stall_of_servers() && !run.resembles_known())?;
        let is_like = |file: &PathBuf| Failure::read_stored(file).is_ok_and(|kmb| kmb.is_reproduced_by(&run.outcome));
        if self.seen.keys().any(|seen| seen.without_needs() == *cause) || self.earlier.iter().any(is_like) {
            return None;
        }
        // `keep` reports a folder that cannot be written.
        let file = self.stall.insert(run.kmb().write_new(&self.directory).ok()?);
        Some(Report::Stalled(file.file_name()?.into()))
    }

    /// Saves the worker's run with this number, unless there are enough files like it. Returns the news for the parent.
    pub(super) fn keep(&mut self, run: &Run<'_>, number: u64, inbox: Option<&Inbox>) -> io::Result<Option<Report>> {
        let report = self.keep_if_new(run, number, inbox)?;
        // Another file has the same bug.
        self.stall.take().map_or(Ok(()), std::fs::remove_file)?;
        Ok(report)
    }

    fn keep_if_new(&mut self, run: &Run<'_>, number: u64, inbox: Option<&Inbox>) -> io::Result<Option<Report>> {
        if run.is_presumed || run.is_stopped {
            return Ok(None);
        }
        if let RunResult::Known(_, entry) = &run.result
            && self.met.insert(entry.to_string())
        {
            unless_full(entry.save(&run.kmb(), &self.directory))?;
        }
        let (RunResult::Violated(cause), Some(violation)) = (&run.result, run.violation()) else { return Ok(None) };
        let rule = BrokenRule::from(violation);
        if !self.seen.contains_key(cause) {
            let earlier = self.found_before(cause, run, inbox);
            if earlier.is_some() || self.not_saved.contains(&rule) {
                self.seen.insert(cause.clone(), vec![String::new(); SAVED_OF_A_RULE]);
                return Ok(earlier.map(|file| Report::Again(cause.clone(), file)));
            }
        }
        let scenarios = self.seen.entry(cause.clone()).or_default();
        if scenarios.len() >= SAVED_OF_A_RULE || scenarios.contains(&run.case.scenario) {
            return Ok(None);
        }
        scenarios.push(run.case.scenario.clone());
        Ok(Some(Report::Found(cause.clone(), self.save(run, rule, number)?)))
    }

    /// The name of an earlier finding's file that shows this signature. It is replayed, since the system may have changed.
    fn found_before(&self, cause: &Cause, run: &Run<'_>, inbox: Option<&Inbox>) -> Option<PathBuf> {
        let shows = |kmb: Failure| {
            kmb.is_reproduced_by(&run.outcome)
                && kmb.needs().is_none_or(|needs| Some(needs) == cause.needs())
                && Engine::for_case(&kmb.case).is_ok_and(|mut engine| {
                    Cause::of(&engine.run(&kmb.case, RunOptions::PLAIN)) == Some(cause.without_needs())
                })
        };
        let received = inbox.map(|inbox| self.directory.join(inbox.finding(&cause.id())));
        let file = self.earlier.iter().chain(&received).find(|file| Failure::read_stored(file).is_ok_and(shows))?;
        file.file_name().map(PathBuf::from)
    }

    /// Writes a violation to the disk, and tests whether it is reproducible.
    fn save(&mut self, run: &Run<'_>, rule: BrokenRule, number: u64) -> io::Result<Finding> {
        let (system, whole) = (run.engine.system(), run.kmb());
        // Uses a new engine, so that state which the worker's engine keeps between runs has no effect.
        let is_same = |case| {
            let again = Engine::new(system).run(case, RunOptions::PLAIN);
            again.digest == run.outcome.digest && again.verdict == run.plain_outcome().verdict
        };
        // Most faults of a batch never become due, and would only bury the others.
        let mut short = whole.clone();
        // A second try would be costly for a stall.
        if system.is_described() && self.stall.is_none() {
            drop_waiting(&mut short.case.actions, &run.engine.tally().hits, Time::MAX);
        }
        let is_shortened = short.case != whole.case && is_same(&short.case);
        let kmb = if is_shortened { &short } else { &whole };
        let file = match self.stall.take() {
            Some(file) => {
                files::write(&file, Existing::Own, &kmb.encode().map_err(|it| io::Error::other(it.to_string()))?)?;
                file
            }
            None => kmb.write_new(&self.directory)?,
        };
        Ok(Finding {
            file,
            name: kmb.name(),
            target: self.target.clone(),
            scenario: run.case.scenario.clone(),
            rule,
            reproduced: is_shortened || is_same(&whole.case),
            runs: number,
            minimized: None,
            shape: None,
        })
    }
}
