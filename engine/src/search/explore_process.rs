//! Explores a scenario in worker processes. A death of the system under test ends the scenario, and not the command.

use std::ops::Range;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use scenarios::Scenario;
use scenarios::described::Description;

use crate::base::error::Error;
use crate::execute::executor::Job;
use crate::execute::tally::Tally;
use crate::search::batches::child::Settings;
use crate::search::batches::{Fatal, Source, Workers};
use crate::search::explore::{Exploration, Explored};
use crate::search::order::Order;
use crate::search::tolerance::Tolerance;
use crate::stored::kmb::Failure;

/// A setting of a scenario file is named if it changes none of so many runs.
const SETTINGS_RUNS: u64 = 10;

/// The death of the process that explored a scenario.
#[derive(Debug)]
pub struct Death {
    /// How it died, for instance `signal: 6 (SIGABRT)`.
    pub how: String,
    /// The case that is deadly; `None` if none of the runs that were under way died when it was repeated.
    pub kmb: Option<Box<Failure>>,
    /// How many runs had ended.
    pub runs: u64,
    /// For how long the process had run.
    pub elapsed: Duration,
}

impl Exploration {
    /// Runs the scenario until all runs are done or `stop` is set. Calls `progress` from time to time with the number of
    /// completed runs.
    ///
    /// # Errors
    /// If the process cannot be started, or if vopr fails in it.
    pub fn explore_under(
        &self,
        tolerance: &Tolerance,
        scenario: &Scenario,
        stop: &AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, Death>, Error> {
        explore_runs(self, 0..self.iterations, tolerance, scenario, stop, &mut |tally| progress(tally.runs))
    }
}

/// As [`Exploration::explore_under`], for only the runs with these numbers.
pub fn explore_runs(
    exploration: &Exploration,
    numbers: Range<u64>,
    tolerance: &Tolerance,
    scenario: &Scenario,
    stop: &AtomicBool,
    progress: &mut dyn FnMut(&Tally),
) -> Result<Result<Explored, Death>, Error> {
    let Exploration { system, bugs, ignored, seed, faults, check_determinism, coverage, .. } = exploration.clone();
    let order = Order {
        system: system.name.to_string(),
        bugs,
        ignored,
        known: tolerance.known.clone(),
        name: scenario.name.to_string(),
        text: scenario.file.as_ref().map(|file| file.text.clone()),
        measured: system.description().map(Description::measured),
    };
    let settings = Settings { seed, faults, check_determinism, coverage };
    let mut workers = Workers::new(order, settings, exploration.jobs, tolerance.limits)?;
    let started = Instant::now();
    let mut tally = Tally::default();
    let mut fatal = workers.run(Source::Seeds(numbers.start, numbers.end), stop, &mut |_, batch| {
        tally.merge(batch);
        progress(&tally);
    })?;
    let elapsed = started.elapsed();
    // After a failure nobody is misled by a pass.
    if fatal.is_none() && scenario.file.is_some() && tally.passed > 0 && tally.violated == 0 {
        let trial = Source::Settings((numbers.end - numbers.start).min(SETTINGS_RUNS));
        let died = workers.run(trial, stop, &mut |_, tried| tally.ignored_settings = tried.ignored_settings)?;
        fatal = died.map(|fatal| Fatal { number: None, ..fatal });
    }
    let Some(Fatal { number, how }) = fatal else { return Ok(Ok(Explored { tally, elapsed })) };
    let deadly = number.map(|number| exploration.numbered(scenario, number));
    let kmb = deadly.map(|Job { case, origin, .. }| Box::new(Failure::new(case, system.version, origin, None)));
    Ok(Err(Death { how, kmb, runs: number.map_or(tally.runs, |number| number - numbers.start), elapsed }))
}
