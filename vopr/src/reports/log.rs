//! Adds the results of `vopr run` to the log of its data directory. A campaign writes its own as it goes.

use std::io;
use std::path::Path;

use crate::reports::results::Results;
use crate::reports::scenario::ScenarioReport;
use engine::base::version::VERSION;
use engine::campaigns::campaign_log::{Log, Record, Started};
use engine::campaigns::totals::Totals;
use engine::search::explore::Exploration;
use engine::stored::known::Known;

/// What stands in the place of a fuzz target.
const TARGET: &str = "run";

pub(crate) fn add_run(
    directory: &Path,
    exploration: &Exploration,
    known: &Known,
    results: &Results,
    scenarios: &[ScenarioReport],
) -> io::Result<()> {
    let started = Started {
        version: VERSION.into(),
        system: results.system.0.into(),
        system_version: results.system.1.into(),
        bugs: results.bugs.clone(),
        targets: vec![TARGET.into()],
        jobs: exploration.jobs,
        seed: results.seed.clone(),
    };
    let tally = results.tally();
    let progress = tally.progress(TARGET, scenarios.iter().map(|it| it.elapsed).sum());
    // These also have the runs whose process died.
    let rows = scenarios.iter().filter(|it| it.tally.runs > 0).map(|it| (it.name.into(), (&it.tally).into()));
    let totals = Totals { scenarios: rows.collect(), ..Totals::from(&tally) };
    let mut log = Log::of_run(directory)?;
    log.write_started(started, known)?;
    log.write_progress(progress, totals, results.check, &tally.unchecked, exploration.system)?;
    log.write(Record::Ended { interrupted: results.interrupted })
}
