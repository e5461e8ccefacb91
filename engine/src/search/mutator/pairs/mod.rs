//! The servers' table of sites and faults. A probe tries one pair (`probes.rs`), and a batch many (`batch.rs`). The sites
//! behind a fault join the table, and get their turn since they are untried.

mod batch;
mod frequencies;
mod interruptions;
pub(super) mod menu;
pub(super) mod probes;
pub(super) mod risks;

use std::collections::BTreeMap;

use scenarios::{Choice, FAILOVER};
use sim::observers::outcomes::ActionOutcome;
use sim::observers::sites::{Site, SiteHit, SiteKind, SiteTally, SiteVisit, Situation};
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, Time, When};

use super::focus::Focus;
use super::is_branch;
use crate::campaigns::pairs::{Ledger, PairRow};
use frequencies::Frequencies;
use menu::Column;
use probes::AFTERMATH;

/// A server may put anything into its log lines and file names, so the table is bounded. Functions get as many rows again.
const ROWS_MAX: usize = 4_000;
/// When a plan begins to wait for a slow recovery. An input can express this time.
pub(super) const RECOVERY_AT: Time = (2 * FAILOVER / TIME_UNIT + 32) * TIME_UNIT;
/// A row's weight is divided by the number of sites that a node passes at the same moment, up to this number.
const CROWD_MAX: u64 = 256;

/// The visits at which a probe has its faults, each with its column, in the order of time.
type Tries = Vec<(SiteVisit, usize)>;

/// What is known of a row.
struct Known {
    /// Whether only loads or the waits for a slow recovery have come to it.
    is_lengthy: bool,
    /// The sum and the count for a mean: how many sites a node passes at the same moment as this one.
    crowds: (u64, u64),
    /// The columns that fit, each with the tries that the ledger does not have.
    columns: BTreeMap<usize, u32>,
}

/// The table of one fuzz target.
pub(super) struct Pairs {
    columns: Vec<Column>,
    known: BTreeMap<Situation, Known>,
    /// The number of rows of other sites, and of functions.
    rows: [usize; 2],
    pub ledger: Ledger,
    pub focus: Focus,
    /// The triggers of the batch that was made last, each with its column.
    last_batch: Vec<(When, usize)>,
    frequencies: Frequencies,
}

impl Pairs {
    /// `None` if no fault can be aimed at a site in these scenarios.
    pub(super) fn new(choice: &Choice) -> Option<Pairs> {
        let columns = menu::columns(choice.scenarios());
        let (known, ledger, focus, last_batch, frequencies) = Default::default();
        (!columns.is_empty()).then_some(Pairs { columns, known, rows: [0; 2], ledger, focus, last_batch, frequencies })
    }

    pub(super) fn has_sites(&self) -> bool {
        !self.known.is_empty()
    }

    /// Takes in the visits of a run, and returns those at which a fault can be tried.
    pub(super) fn meet(
        &mut self,
        choice: &Choice,
        plan: &Plan,
        (visits, tally): (impl Iterator<Item = SiteVisit>, &SiteTally),
    ) -> Vec<SiteVisit> {
        let scenario = choice.pick(plan.scenario);
        // These would make each later try costly. The steps of a slow recovery cannot be reached for less.
        let awaits_recovery = awaits_recovery(&plan.actions);
        let is_costly = |it: &Action| {
            !awaits_recovery && matches!(it.what, ActionKind::Linger { .. } | ActionKind::Preempt { .. })
                || super::races::is_of_races(it)
        };
        // Runs with a branch share their first parts, and are shorter.
        let is_whole = !plan.actions.iter().any(|it| is_branch(it) || it.what.is_lengthy() || is_costly(it));
        if is_whole {
            self.frequencies.add(scenario.name, tally);
        }
        if plan.actions.iter().any(is_costly) {
            return Vec::new();
        }
        let loads = plan.actions.iter().filter(|action| action.what.is_lengthy());
        let load_at = loads.map(|load| if let When::At(at) = load.when { at } else { 0 }).min();
        let visits: Vec<_> = visits.filter(|visit| visit.since + AFTERMATH < scenario.config.heal_at).collect();
        // These kinds come in crowds of their own, which take no turns from the other sites.
        let apart =
            |site_kind| matches!(site_kind, SiteKind::Enter | SiteKind::Read | SiteKind::Lookup).then_some(site_kind);
        let moment = |it: &SiteVisit| (it.since, it.at_site.replica, apart(it.situation.site.site_kind));
        let mut crowds = BTreeMap::new();
        for visit in &visits {
            *crowds.entry(moment(visit)).or_default() += 1;
        }
        for visit in &visits {
            let crowd = crowds[&moment(visit)];
            let is_lengthy = load_at.is_some_and(|at| at <= visit.since + TIME_UNIT * Time::from(awaits_recovery));
            if let Some(known) = self.known.get_mut(&visit.situation) {
                known.crowds = (known.crowds.0 + crowd, known.crowds.1 + 1);
                known.is_lengthy &= is_lengthy;
            } else if self.rows[usize::from(visit.situation.site.site_kind == SiteKind::Enter)] < ROWS_MAX {
                self.add_row(visit.situation, is_lengthy, crowd);
            }
        }
        visits
    }

    fn add_row(&mut self, situation: Situation, is_lengthy: bool, crowd: u64) {
        let role = situation.role.to_string();
        let fitting = || self.columns.iter().enumerate().filter(|(_, column)| column.fits(&situation.site, &role));
        let columns: BTreeMap<_, _> = fitting().map(|(number, _)| (number, 0)).collect();
        if !columns.is_empty() {
            self.ledger.meet(PairRow::from(&situation), fitting().map(|(_, column)| column.name.clone()).collect());
            self.known.insert(situation, Known { is_lengthy, crowds: (crowd, 1), columns });
            self.rows[usize::from(situation.site.site_kind == SiteKind::Enter)] += 1;
        }
    }

    /// The ledger has a pair only if its fault took place. One that did not also waits for the next round.
    fn count(&mut self, situation: Situation, column: usize, outcome: Option<&ActionOutcome>) {
        let has_hit = matches!(outcome, Some(ActionOutcome::Done { .. }));
        if !(has_hit && self.ledger.add_try(PairRow::from(&situation), &self.columns[column].name))
            && let Some(known) = self.known.get_mut(&situation)
        {
            known.columns.entry(column).and_modify(|tries| *tries += 1);
        }
    }

    /// The tries of each column of a row, with those of other workers.
    fn tries_of(&self, situation: &Situation) -> Vec<(usize, u32)> {
        let Some(known) = self.known.get(situation) else { return Vec::new() };
        let counted = self.ledger.rows().get(&PairRow::from(situation));
        let all = |(column, own): (&usize, &u32)| {
            let counted = counted.and_then(|tries| tries.get(&self.columns[*column].name));
            (*column, own.saturating_add(*counted.unwrap_or(&0)))
        };
        known.columns.iter().map(all).collect()
    }

    /// Whether few runs come to the row.
    fn is_rare(&self, row: &Situation) -> bool {
        self.known.get(row).is_some_and(|known| known.is_lengthy || self.frequencies.is_rare(&row.site))
    }

    /// The sites of one moment share their turns. A server that starts passes dozens at once, and a fault does much the same at each.
    fn weight_of(&self, row: &Situation) -> u64 {
        let crowds = self.known[row].crowds;
        CROWD_MAX / (crowds.0 / crowds.1).clamp(4, CROWD_MAX) * self.focus.weight_of_site(row.site.name)
    }
}

/// Removes the actions that still wait at their sites at this time of a run of servers. The run stays the same until then.
pub(crate) fn drop_waiting(actions: &mut Vec<Action>, hits: &[SiteHit], time: Time) {
    let was_due = |when| hits.iter().any(|hit| hit.when == when && hit.at <= time);
    actions.retain(|action| action.when.site().is_none() || was_due(action.when));
}

/// Whether these actions restart the servers and then wait for their slow recovery.
pub(super) fn awaits_recovery(actions: &[Action]) -> bool {
    let is_over = |it: &Action| it.what.duration().is_none_or(|span| span < FAILOVER);
    let wait =
        actions.iter().position(|it| matches!(it.what, ActionKind::Linger { .. }) && it.when == When::At(RECOVERY_AT));
    wait.is_some_and(|wait| wait > 0 && actions[..wait].iter().all(is_over))
}

fn duration_of(fault: &[Action]) -> Time {
    fault.iter().filter_map(|action| action.what.duration()).max().unwrap_or(FAILOVER)
}

fn kind_of(site: &Site) -> (SiteKind, bool) {
    (site.site_kind, site.is_before)
}

#[cfg(test)]
mod tests;
