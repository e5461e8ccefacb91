//! The verdict on all inputs that a fuzzer has run in this process. A fuzzer knows only of crashes, so without this it
//! would report success for runs that proved nothing.

use std::sync::{LazyLock, Mutex, PoisonError};

use crate::base::terminal;
use crate::campaigns::unchecked::CutOffRuns;
use crate::execute::executor::Run;
use crate::execute::policy::Policy;
use crate::execute::tally::Tally;
use crate::execute::vacuity;
use crate::stored::kmb::Origin;

/// A search may have no end, so it is also judged after so many runs.
const JUDGED_AFTER: u64 = 1_000;

#[derive(Default)]
struct Runs {
    tally: Tally,
    last: Option<Origin>,
}

/// This is no part of the thread's entry, which is dropped before the handlers of `exit` run.
static RUNS: LazyLock<Mutex<Runs>> = LazyLock::new(Mutex::default);

/// Counts a run as [`Tally::add_run`] does. Fuzzers repeat an input to reproduce it, and that counts once.
pub(super) fn add(run: &Run<'_>) -> Option<CutOffRuns> {
    let Runs { tally, last } = &mut *RUNS.lock().unwrap_or_else(PoisonError::into_inner);
    let is_repeated = last.replace(run.origin.clone()).is_some_and(|last| last == run.origin);
    if is_repeated { None } else { tally.add_run(tally.runs, run, None) }
}

/// Prints what the runs have shown, at their end and once before. Returns whether they prove nothing, and are too many
/// for that to be chance.
pub(super) fn conclude(is_end: bool) -> bool {
    let tally = &RUNS.lock().unwrap_or_else(PoisonError::into_inner).tally;
    if tally.runs == 0 || !is_end && tally.runs != JUDGED_AFTER {
        return false;
    }
    terminal::tell(&format!("vopr: {tally}\nvopr: {}", tally.unchecked.evidence.words()));
    let are_enough = vacuity::is_too_many(tally.runs, tally.runs);
    let fails = are_enough && tally.violated == 0 && !Policy::Search.check(tally).is_green();
    if fails {
        terminal::tell(
            "vopr: these runs are inconclusive, so this is no pass; `vopr run` shows what each scenario lacks",
        );
    }
    fails
}
