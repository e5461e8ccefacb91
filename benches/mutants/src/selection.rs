//! Selects the mutants that random runs miss. The search has no part in that.

use engine::search::targets::Target;
use engine::systems::Engine;

use crate::switches::{SYSTEM, acting, fails};
use crate::vsr::MUTANTS;

const RUNS: u64 = 1_000;
/// A mutant that acts in more of them is left out: it is either shallow or harmless, and would be tried in most runs.
const ACTING_MAX: usize = 40;

pub fn survivors(target: &Target) -> Vec<usize> {
    let engine = &mut Engine::without_coverage(&SYSTEM);
    let scenarios = (0..RUNS).zip(target.choice.scenarios().iter().cycle());
    let cases: Vec<_> = scenarios.map(|(seed, scenario)| scenario.random_case(SYSTEM.name, &[], seed)).collect();
    let mut acts_in = vec![Vec::new(); MUTANTS.len()];
    for case in &cases {
        let mutants = acting(engine, case)
            .unwrap_or_else(|| panic!("seed {} of {} fails without a mutant", case.seed, case.scenario));
        mutants.into_iter().for_each(|mutant| acts_in[mutant].push(case));
    }
    let rare = (0..MUTANTS.len()).filter(|mutant| acts_in[*mutant].len() <= ACTING_MAX);
    rare.filter(|mutant| !acts_in[*mutant].iter().any(|case| fails(engine, case, Some(*mutant)))).collect()
}
