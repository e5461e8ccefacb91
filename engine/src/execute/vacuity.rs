//! When a scenario has too many vacuous runs. One run in 20 may be vacuous; the runs of a command are only a sample, so
//! they have to rule that share out.

use statrs::distribution::{Binomial, DiscreteCDF};

/// The share of a scenario's runs that may be vacuous.
const SHARE_MAX: f64 = 0.05;
/// The chance that a scenario with that share fails. A command with 100 scenarios fails by chance less than once in 1,000.
const CHANCE_MAX: f64 = 1e-5;

/// Whether so many vacuous runs show that more than one in 20 is inconclusive: a one-sided binomial test.
pub fn is_too_many(vacuous: u64, runs: u64) -> bool {
    vacuous > runs / 20 && exceeds(SHARE_MAX, vacuous, runs)
}

/// The same for the undecided runs of a campaign. A guided search seeks out runs in which the cluster does little, so three in
/// four may be undecided.
pub(crate) fn are_too_many_undecided(undecided: u64, runs: u64) -> bool {
    undecided > 0 && exceeds(0.75, undecided, runs)
}

fn exceeds(share: f64, count: u64, runs: u64) -> bool {
    Binomial::new(share, runs).is_ok_and(|runs| runs.sf(count - 1) < CHANCE_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The chance of failing if each run is vacuous with this probability.
    fn fails(share: f64, runs: u64) -> f64 {
        let least = (1..=runs).find(|vacuous| is_too_many(*vacuous, runs));
        least.map_or(0.0, |least| Binomial::new(share, runs).unwrap().sf(least - 1))
    }

    #[test]
    fn all_scenarios_together_fail_by_chance_less_than_once_in_a_thousand() {
        for runs in (1..=200).chain([1_000, 10_000, 100_000]) {
            assert!(46.0 * fails(SHARE_MAX, runs) < 0.001, "{runs} runs");
        }
    }

    #[test]
    fn a_scenario_that_is_often_vacuous_fails() {
        assert!(fails(0.5, 100) > 0.999_999 && fails(0.1, 1_000) > 0.95);
        assert!(is_too_many(4, 4) && is_too_many(17, 100) && !is_too_many(16, 100));
    }
}
