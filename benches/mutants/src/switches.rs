//! Which mutants would act in a run, and whether it fails with one of them. At most one is ever switched on: others would
//! shift the run, and get the credit for its failure.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize};

use engine::systems::{Engine, SystemEntry};
use sim::{Case, Verdict};

use crate::vsr::{MUTANTS, Vsr};

pub static SYSTEM: SystemEntry = SystemEntry::of::<Vsr>();
static ON: AtomicUsize = AtomicUsize::new(usize::MAX);
static WOULD_ACT: [AtomicBool; MUTANTS.len()] = [const { AtomicBool::new(false) }; _];
/// How often this run has passed the mutant that is switched on.
static ACTS: AtomicU32 = AtomicU32::new(0);
const ACTS_MAX: u32 = 1 << 23;

/// Whether the mutant acts here. In correct code, `differs` leads to no branch, whose edge would guide a search to it.
#[inline]
pub fn acts(mutant: usize, differs: bool) -> bool {
    WOULD_ACT[mutant].store(WOULD_ACT[mutant].load(Relaxed) | differs, Relaxed);
    ON.load(Relaxed) == mutant && {
        assert!(ACTS.fetch_add(1, Relaxed) < ACTS_MAX, "an endless loop");
        differs
    }
}

/// A condition, to which its mutant gives a fixed value.
#[inline]
pub fn fixed(mutant: usize, condition: bool, value: bool) -> bool {
    condition ^ acts(mutant, condition != value)
}

/// A failed allocation would end the campaign, and a panic ends only the run.
pub fn bounded(length: usize) -> usize {
    assert!(length < 1 << 20, "a huge allocation");
    length
}

/// Whether a case fails with this mutant alone, or without any. Some mutants make the simulator panic, as by reading past
/// the disk.
pub fn fails(engine: &mut Engine, case: &Case, mutant: Option<usize>) -> bool {
    ON.store(mutant.unwrap_or(usize::MAX), Relaxed);
    ACTS.store(0, Relaxed);
    let outcome = catch_unwind(AssertUnwindSafe(|| engine.run(case, false)));
    ON.store(usize::MAX, Relaxed);
    outcome.map_or(true, |outcome| matches!(outcome.verdict, Verdict::Violated(_)))
}

/// The mutants that would act in a case; `None` if it fails without any.
pub fn acting(engine: &mut Engine, case: &Case) -> Option<Vec<usize>> {
    WOULD_ACT.iter().for_each(|it| it.store(false, Relaxed));
    (!fails(engine, case, None)).then(|| (0..MUTANTS.len()).filter(|it| WOULD_ACT[*it].load(Relaxed)).collect())
}
