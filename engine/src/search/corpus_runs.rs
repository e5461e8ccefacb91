//! Runs all inputs of a corpus, for their coverage and their verdicts.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use crate::base::error::Error;
use crate::base::format;
use crate::base::terminal::Progress;
use crate::cases::cause::Cause;
use crate::execute::executor::Job;
use crate::execute::tally::Tally;
use crate::process::subprocess::Limits;
use crate::search::batches::child::Settings;
use crate::search::batches::{Fatal, Source, Workers};
use crate::search::corpus::{Input, Weighed};
use crate::search::order::Order;
use crate::search::targets::Target;
use crate::stored::kmb::Failure;
use crate::stored::known::Known;

/// What the inputs of a corpus have shown.
pub struct CorpusRuns {
    /// The coverage of each input. Named inputs are kept, and those of `causes`.
    pub weighed: Vec<Weighed>,
    /// Whether each ended at a known bug.
    pub known: Vec<bool>,
    /// The index of the first input of each cause that is not known.
    pub causes: BTreeMap<Cause, usize>,
    /// The totals.
    pub tally: Tally,
}

impl CorpusRuns {
    /// Runs the inputs. Saves a run for each reason for which runs are cut off in the data directory.
    pub fn of(target: &Target, bugs: &[String], known: &Known, inputs: &[Input], data: &Path) -> Result<Self, Error> {
        let unmeasured = |it: &Input| Weighed { slots: Vec::new(), bytes: it.bytes.len(), kept: it.is_named() };
        let mut runs = CorpusRuns {
            weighed: inputs.iter().map(unmeasured).collect(),
            known: vec![false; inputs.len()],
            causes: BTreeMap::new(),
            tally: Tally::default(),
        };
        let jobs = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
        let settings = Settings { coverage: true, ..Settings::default() };
        let mut workers = Workers::new(Order::of_target(target, bugs, known), settings, jobs, Limits::usual())?;
        let bytes: Vec<_> = inputs.iter().map(|input| &input.bytes[..]).collect();
        let mut progress = Progress::new(inputs.len() as u64);
        let fatal = workers.run(Source::Inputs(&bytes), &AtomicBool::new(false), &mut |number, tally| {
            runs.weighed[number as usize].slots = tally.slots.iter().collect();
            runs.known[number as usize] = !tally.known.is_empty();
            runs.tally.merge(tally);
            progress.set(runs.tally.runs, || format!("{} of {} inputs", runs.tally.runs, inputs.len()));
        })?;
        if let Some(Fatal { number, how }) = fatal {
            let input = number.map_or("an input".to_string(), |number| format::path(&inputs[number as usize].path));
            return Err(Error::usage(format!("{input}: the system, or vopr, died at it ({how}); nothing was changed")));
        }
        for (cause, failure) in runs.tally.failures_with_causes() {
            let first = runs.causes.entry(cause.clone()).or_insert(failure.iteration as usize);
            runs.weighed[*first].kept = true;
        }
        for (reason, example) in runs.tally.unchecked.cut_off() {
            let Job { case, origin, .. } = target.decoded(bugs, bytes[example.seed as usize]);
            let mut file = Failure::new(case, target.system.version, origin, None);
            file.digest = Some(example.digest);
            // The report names the file only if it is there.
            let _ = reason.save(&file, data);
        }
        Ok(runs)
    }
}
