//! Probes that interrupt a rare operation, such as an upgrade or the installation of a snapshot, between two changes of
//! its files.
//!
//! The node restarts at once and repeats the operation, and what a crash has broken usually stays broken. So one run
//! tries several sites in a row, and pays only once for the rest of its procedure.

use std::collections::BTreeMap;

use scenarios::{Draw, Scenario};
use sim::observers::sites::{SiteKind, SiteVisit, Situation};
use sim::plan::at_site::AtSite;
use sim::{Action, ActionKind};

use super::super::by_weight;
use super::menu::short;
use super::{Pairs, Tries};

/// The probes of a trunk, and the most crashes of one.
const PROBES: usize = 3;
const CRASHES: usize = 5;

/// A site that only procedures reach weighs this much more than one of any restart or election.
const OWN_SITE: u64 = 64;

/// How often a fault is tried at a site. After a write, a power failure mostly leaves what the last sync has left.
fn weight(column: &str, site_kind: SiteKind) -> u64 {
    match (column, site_kind) {
        ("power failure", SiteKind::Sync | SiteKind::Change) => 6,
        ("power failure", SiteKind::Create | SiteKind::Write) | ("kill", SiteKind::Sync | SiteKind::Change) => 1,
        ("kill", SiteKind::Create | SiteKind::Write) => 2,
        _ => 0,
    }
}

impl Pairs {
    /// What each probe of a trunk with these visits tries, in the order of time. The sites with the fewest crashes
    /// come first.
    pub(super) fn interruptions(&self, visits: &[SiteVisit], scenario: &Scenario, draw: &mut Draw) -> Vec<Tries> {
        let mut rows = BTreeMap::<Situation, SiteVisit>::new();
        for visit in visits.iter().filter(|it| self.is_rare(&it.situation)) {
            rows.entry(visit.situation).or_insert(*visit);
        }
        let mut open = Vec::new();
        for (row, visit) in rows {
            let weight = |column: usize| weight(&self.columns[column].name, row.site.site_kind);
            let columns: Vec<_> = self.tries_of(&row).into_iter().filter(|it| weight(it.0) > 0).collect();
            let round = columns.iter().fold(0, |sum: u32, (_, tries)| sum.saturating_add(*tries));
            let elsewhere = self.frequencies.runs_outside(scenario.name, &row.site);
            let of_row = self.weight_of(&row) * OWN_SITE.div_ceil((1 + elsewhere).pow(2));
            open.extend(columns.iter().map(|(it, _)| (round, weight(*it) * of_row, visit, *it)));
        }
        let mut chosen = Vec::new();
        while chosen.len() < PROBES * CRASHES
            && let Some(round) = open.iter().map(|it| it.0).min()
            && let Some(index) = by_weight(open.iter().map(|it| it.1 * u64::from(it.0 == round)).enumerate(), draw)
        {
            let (.., visit, column) = open[index];
            open.retain(|it| it.2.situation != visit.situation);
            chosen.push((visit, column));
        }
        chosen.sort_by_key(|(visit, _)| visit.since);
        // Neighbours go to different probes, since a crash at one may lead the node around the next.
        let of_probe = |first| chosen.iter().copied().skip(first).step_by(PROBES).collect();
        (0..PROBES.min(chosen.len())).map(of_probe).collect()
    }

    /// A further crash of a probe. After an earlier one, the visits no longer count as in the trunk.
    pub(super) fn further_crash(
        &self,
        (visit, column): (SiteVisit, usize),
        scenario: &Scenario,
        draw: &mut Draw,
    ) -> Vec<Action> {
        let site = visit.situation.site;
        let first = AtSite { name: site.name_with_line.unwrap_or(site.name), count: 1, ..visit.at_site };
        self.columns[column].actions(&site, first, scenario, draw)
    }
}

/// A long outage would leave no time for the other crashes.
pub(super) fn shorten(actions: &mut [Action], draw: &mut Draw) {
    for action in actions {
        if let ActionKind::Crash { down, .. } = &mut action.what {
            *down = short(draw);
        }
    }
}
