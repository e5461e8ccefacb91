//! Batches: runs of servers that try many pairs each.
//!
//! Most of a run's cost is the way to a site, the recovery and the final reads, and a batch pays that once. Its faults wait at
//! their sites, and one whose site is not reached costs nothing. So a batch also has faults ready at sites that only its other
//! faults lead to, such as those of a recovery.

use std::collections::BTreeSet;

use scenarios::roster::nodes_of;
use scenarios::{Draw, FAILOVER, Scenario};
use sim::observers::outcomes::ActionOutcome;
use sim::observers::sites::{Site, SiteKind, SiteTally};
use sim::plan::at_site::AtSite;
use sim::plan::label::Label;
use sim::{Action, ReplicaId};

use super::super::by_weight;
use super::Pairs;
use super::frequencies::{CERTAIN, Expected};

/// With two records for each, these fill three quarters of an input.
const ACTIONS_MAX: usize = 48;

/// A row that a batch may take.
struct Candidate {
    site: Site,
    expected: Expected,
    weight: u64,
    /// Each with its weight.
    columns: Vec<(usize, u64)>,
}

impl Pairs {
    /// The actions of a batch in this scenario. Pairs with few tries are preferred.
    pub(crate) fn batch(&mut self, scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
        self.ledger.refresh();
        self.last_batch.clear();
        // A crash undoes what gentler faults have built up, so half of the batches leave most kinds of faults out.
        let percent = draw.pick(&[40, 100]);
        let kinds: Vec<bool> = self.columns.iter().map(|_| draw.chance(percent)).collect();
        let mut candidates = self.candidates(scenario, &kinds);
        // A budget for the expected sum of the faults' durations: 0.5 to 4 times the length of the run.
        let mut time_left = CERTAIN * draw.magnitude(scenario.config.heal_at / 2, 3);
        let (mut actions, mut taken) = (Vec::new(), BTreeSet::new());
        while actions.len() < ACTIONS_MAX
            && let Some(index) = by_weight(candidates.iter().map(|it| it.weight).enumerate(), draw)
        {
            let Candidate { site, expected, columns, .. } = candidates.swap_remove(index);
            let name = site.name_with_line.unwrap_or(site.name);
            let Some(column) = by_weight(columns.into_iter(), draw).filter(|_| taken.insert(name)) else { continue };
            let mut visit = any_visit(name, expected.visits, scenario, draw);
            if self.columns[column].needs_data() && draw.chance(75) {
                visit.count = visit.count.saturating_add(nodes_of(scenario) + draw.below(2) as u8);
            }
            let fault = self.columns[column].actions(&site, visit, scenario, draw);
            self.last_batch.extend(fault.last().map(|action| (action.when, column)));
            time_left = time_left.saturating_sub(expected.chance * (super::duration_of(&fault) + FAILOVER / 4));
            actions.extend(fault);
            // With the budget used up, only rarely reached sites still get a fault.
            if time_left == 0 {
                candidates.retain(|it| it.expected.usual_chance < CERTAIN / 3);
            }
        }
        actions
    }

    fn candidates(&self, scenario: &Scenario, kinds: &[bool]) -> Vec<Candidate> {
        let weighted = |(column, tries): (usize, u32)| {
            (column, (self.columns[column].weight << 8).div_ceil(u64::from(tries) + 1).pow(2))
        };
        let mut all = Vec::new();
        for (row, _) in self.known.iter().filter(|(_, known)| !known.is_lengthy) {
            let columns: Vec<_> = self.tries_of(row).into_iter().filter(|it| kinds[it.0]).map(weighted).collect();
            let (site, expected) = (row.site, self.frequencies.expected(scenario.name, &row.site));
            let mut weight = columns.iter().map(|(_, weight)| weight).sum::<u64>() * self.weight_of(row);
            // The server is in another state at each visit.
            weight *= expected.visits.min(u8::MAX.into()).isqrt();
            // What is special to this scenario cannot be tried in the others.
            weight = weight / expected.usual_chance * expected.chance;
            // A fault at the entry of a function mostly has the same effect as at the next system call.
            weight /= if site.site_kind == SiteKind::Enter { 4 } else { 1 };
            all.push(Candidate { site, expected, weight, columns });
        }
        all
    }

    /// Counts the tries of the last batch, at the rows at which its faults have come.
    pub(crate) fn count_batch(&mut self, tally: &SiteTally, outcomes: &[ActionOutcome]) {
        for (when, column) in std::mem::take(&mut self.last_batch) {
            if let Some(hit) = tally.hits.iter().find(|hit| hit.when == when) {
                self.count(hit.situation, column, outcomes.get(usize::from(hit.action)));
            }
        }
    }
}

/// A trigger for one of so many visits. A trigger counts to 255, so it gets further if it counts those of one node.
fn any_visit(name: Label, visits: u64, scenario: &Scenario, draw: &mut Draw) -> AtSite {
    let (nodes, most) = (u64::from(nodes_of(scenario)), u64::from(u8::MAX));
    let replica = (visits > most * nodes).then(|| ReplicaId(draw.below(nodes) as u8));
    AtSite { name, replica, count: draw.between(1, visits.min(most)) as u8, delay: 0 }
}
