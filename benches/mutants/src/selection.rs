//! Selects the mutants that random runs miss. The search has no part in that.

use engine::search::targets::Target;
use engine::systems::Engine;

use crate::switches::{SYSTEM, run, take_needed};
use crate::vsr::MUTANTS;

const RUNS: u64 = 1_000;
/// A mutant that changes so many of the first runs is left out, since it would hide others.
const CHANGED_MAX: u32 = 4;
const FIRST_RUNS: u64 = 50;

pub fn survivors(target: &Target) -> Vec<usize> {
    let engine = &mut Engine::without_coverage(&SYSTEM);
    let (mut left, mut changed) = (Vec::from_iter(0..MUTANTS.len()), vec![0; MUTANTS.len()]);
    for (seed, scenario) in (0..RUNS).zip(target.choice.scenarios().iter().cycle()) {
        let case = &scenario.random_case(SYSTEM.name, &[], seed);
        let correct = run(engine, case, &[]);
        assert!(correct.is_some(), "seed {seed} of {} fails without a mutant", scenario.name);
        let mut unchanged = left.clone();
        while seed < FIRST_RUNS
            && let Some(mutant) = take_needed(&mut unchanged, |them| run(engine, case, them) != correct)
        {
            changed[mutant] += if run(engine, case, &[mutant]).is_none() { CHANGED_MAX } else { 1 };
        }
        left.retain(|mutant| changed[*mutant] < CHANGED_MAX);
        while take_needed(&mut left, |them| run(engine, case, them).is_none()).is_some() {}
    }
    left
}
