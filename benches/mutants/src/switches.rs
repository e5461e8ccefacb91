//! Which mutants are switched on, and which of them a run needs to fail.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU32};

use engine::systems::{Engine, SystemEntry};
use sim::{Case, Verdict};

use crate::vsr::{MUTANTS, Vsr};

pub static SYSTEM: SystemEntry = SystemEntry::of::<Vsr>();
static ON: [AtomicBool; MUTANTS.len()] = [const { AtomicBool::new(false) }; _];
/// How often this run has passed a mutant that is switched on.
static PASSES: AtomicU32 = AtomicU32::new(0);
const PASSES_MAX: u32 = 1 << 23;

#[inline]
pub fn is_on(mutant: usize) -> bool {
    ON[mutant].load(Relaxed) && {
        // It wraps around, since the search also calls the protocol between runs.
        PASSES.store((PASSES.load(Relaxed) + 1) % PASSES_MAX, Relaxed);
        assert!(PASSES.load(Relaxed) > 0, "an endless loop");
        true
    }
}

/// A failed allocation would end the campaign, and a panic ends only the run.
pub fn bounded(length: usize) -> usize {
    assert!(length < 1 << 20, "a huge allocation");
    length
}

pub fn set(mutants: &[usize]) {
    ON.iter().for_each(|it| it.store(false, Relaxed));
    mutants.iter().for_each(|it| ON[*it].store(true, Relaxed));
}

pub fn run_begins() {
    PASSES.store(0, Relaxed);
}

/// The digest of a run; `None` if it fails. Some mutants make the simulator panic, as by reading past the disk.
pub fn digest(engine: &mut Engine, case: &Case) -> Option<u64> {
    let outcome = catch_unwind(AssertUnwindSafe(|| engine.run(case, false))).ok()?;
    (!matches!(outcome.verdict, Verdict::Violated(_))).then_some(outcome.digest)
}

/// The same with just these mutants.
pub fn run(engine: &mut Engine, case: &Case, mutants: &[usize]) -> Option<u64> {
    set(mutants);
    run_begins();
    digest(engine, case)
}

/// If `shows` holds for these mutants, removes one that it needs. It must not hold without any.
pub fn take_needed(mutants: &mut Vec<usize>, mut shows: impl FnMut(&[usize]) -> bool) -> Option<usize> {
    shows(mutants).then(|| {
        let place = Vec::from_iter(1..mutants.len()).partition_point(|count| !shows(&mutants[..*count]));
        mutants.remove(place)
    })
}
