//! How often the runs of each scenario come to each site of the servers.

use std::collections::BTreeMap;

use sim::observers::sites::{Site, SiteKind, SiteTally};

/// A probability of one.
pub(super) const CERTAIN: u64 = 1 << 10;

/// What a run of a scenario will do at a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Expected {
    /// The probability that it comes there, and the same for a run of any scenario. Neither is 0.
    pub chance: u64,
    pub usual_chance: u64,
    /// The number of its visits, if it comes there.
    pub visits: u64,
}

/// The sums over some runs.
#[derive(Default)]
struct Sums {
    runs: u64,
    /// How many of the runs have come to each site, and the number of their visits.
    sites: BTreeMap<Site, (u64, u64)>,
}

#[derive(Default)]
pub(super) struct Frequencies {
    all: Sums,
    of_scenarios: BTreeMap<&'static str, Sums>,
}

impl Frequencies {
    pub(super) fn add(&mut self, scenario: &'static str, tally: &SiteTally) {
        for Sums { runs, sites } in [&mut self.all, self.of_scenarios.entry(scenario).or_default()] {
            *runs += 1;
            for (site, count) in &tally.visits {
                if sites.len() < super::ROWS_MAX || sites.contains_key(site) {
                    let (runs, visits) = sites.entry(*site).or_default();
                    (*runs, *visits) = (*runs + 1, *visits + u64::from(*count));
                }
            }
        }
    }

    /// Whether fewer than a quarter of the runs come to the site.
    pub(super) fn is_rare(&self, site: &Site) -> bool {
        4 * self.all.sites.get(site).map_or(0, |(runs, _)| *runs) < self.all.runs
    }

    /// How many runs of the other scenarios have come to the site.
    pub(super) fn runs_outside(&self, scenario: &str, site: &Site) -> u64 {
        let runs = |sums: &Sums| sums.sites.get(site).map_or(0, |(runs, _)| *runs);
        runs(&self.all) - self.of_scenarios.get(scenario).map_or(0, runs).min(runs(&self.all))
    }

    pub(super) fn expected(&self, scenario: &str, site: &Site) -> Expected {
        // Counting the entries of functions would cost a trap for each.
        if site.site_kind == SiteKind::Enter {
            return Expected { chance: CERTAIN / 2, usual_chance: CERTAIN / 2, visits: 3 };
        }
        let of = |sums: &Sums| (sums.runs, sums.sites.get(site).copied().unwrap_or_default());
        let ((all, anywhere), (runs, here)) = (of(&self.all), self.of_scenarios.get(scenario).map_or_default(of));
        let usual_chance = (CERTAIN * (anywhere.0 + 1)).div_ceil(all + 1);
        let visits = here.1.checked_div(here.0).or(anywhere.1.checked_div(anywhere.0)).unwrap_or(1);
        // The other scenarios count as one more run of this one.
        Expected { chance: (CERTAIN * here.0 + usual_chance).div_ceil(runs + 1), usual_chance, visits }
    }
}
