//! The servers' table of sites and faults. The search takes a pair that it has tried least, returns to a run that came
//! to the site, and injects that one fault there. The sites behind the fault join the table, and get their turn since
//! they are untried.
//! A run can also try many pairs (`batch.rs`).

mod batch;
mod frequencies;
pub(super) mod menu;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::__private::{ActionView, AtSite, Deed, Named, Site, SiteHit, SiteTally, SiteVisit, Situation, View};
use sim::base::time::MILLISECOND;
use sim::observers::outcomes::ActionOutcome;
use sim::plan::codec;
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, Time, When};

use super::focus::Focus;
use super::{BRANCHED_MAX, by_weight, is_branch, open_ended};
use crate::campaigns::pairs::{Ledger, Row};
use frequencies::Frequencies;
use menu::Column;

/// A server may put anything into its log lines and file names, so the table is bounded. Functions get as many rows again.
const ROWS_MAX: usize = 4_000;
/// A branch, two actions of a fault and the heal phase.
const ADDED_MAX: usize = 4;
/// So many faults in a row are tried at one visit, since they continue from one snapshot.
const STAY: u32 = 4;
/// The same for a visit in a load or after it, where the snapshot has cost much more.
const STAY_IN_LOAD: u32 = 24;
/// The heal phase begins between one and four times this long after the fault has ended.
const AFTERMATH: Time = 100 * MILLISECOND;
/// A run that has not passed counts as so many faults more, since most of its continuations would end as it did.
const DOOMED: u16 = 100;
/// The sample of a row's visits counts as at most so many, so that later runs still get into it.
const MEMORY: u64 = 8;

/// When a plan begins to wait for a slow recovery. An input can express this time.
pub const RECOVERY_AT: Time = (2 * FAILOVER / TIME_UNIT + 32) * TIME_UNIT;
/// A row's weight is divided by the number of sites that a node passes at the same moment, up to this number.
const CROWD_MAX: u64 = 256;

/// A visit in the run of an input.
#[derive(Clone)]
struct Place {
    input: Rc<[u8]>,
    visit: SiteVisit,
    /// Where the actions of that run became due.
    hits: Rc<[SiteHit]>,
    /// Whether a load or the wait for a slow recovery has begun before the visit.
    is_in_load: bool,
}

impl Place {
    /// A plan that leads to the visit.
    fn plan(&self) -> Plan {
        let mut plan = open_ended(&self.input);
        drop_waiting(&mut plan.actions, &self.hits, self.visit.since + TIME_UNIT);
        plan
    }

    /// An early visit after few faults is preferred: its run is short, and a failure there is easy to read.
    fn weight(&self) -> u64 {
        let cost = (self.visit.since + FAILOVER * (1 + Time::from(self.visit.faults))) / MILLISECOND;
        if self.is_in_load { 1 } else { 1 + (1 << 40) / cost / cost }
    }
}

/// What is known of a row.
struct Known {
    /// A random one of its visits, and the sum of their weights.
    place: Place,
    weights: u64,
    /// The sum and the count for a mean: how many sites a node passes at the same moment as this one.
    crowds: (u64, u64),
    /// The columns that fit, each with the tries that the ledger does not have.
    columns: BTreeMap<usize, u32>,
    /// All its tries, when the ledger was last asked.
    tries: u64,
}

impl Known {
    /// How often each of its faults was tried.
    fn round(&self) -> u64 {
        self.tries / self.columns.len() as u64
    }

    /// The tries that are left of this round.
    fn left(&self) -> u64 {
        self.columns.len() as u64 - self.tries % self.columns.len() as u64
    }
}

/// The plan that was made last.
struct Attempt {
    input: Vec<u8>,
    place: Place,
    column: usize,
    /// The number of actions behind the first one of the fault.
    behind: usize,
    /// How many faults in a row were tried at its place, and the round of its row then.
    stay: u32,
    round: u64,
}

/// The table of one fuzz target.
pub(super) struct Pairs {
    columns: Vec<Column>,
    known: BTreeMap<Situation, Known>,
    /// The number of rows of other sites, and of functions.
    rows: [usize; 2],
    pub ledger: Ledger,
    pub focus: Focus,
    last: Option<Attempt>,
    /// The triggers of the batch that was made last, each with its column.
    last_batch: Vec<(When, usize)>,
    frequencies: Frequencies,
}

impl Pairs {
    /// `None` if no fault can be aimed at a site in these scenarios.
    pub fn new(choice: &Choice) -> Option<Pairs> {
        let columns = menu::columns(choice.scenarios());
        let (known, ledger, focus, last, last_batch, frequencies) = Default::default();
        (!columns.is_empty()).then_some(Pairs {
            columns,
            known,
            rows: [0; 2],
            ledger,
            focus,
            last,
            last_batch,
            frequencies,
        })
    }

    /// Takes in the visits of a run.
    pub fn meet(
        &mut self,
        choice: &Choice,
        input: &[u8],
        (visits, tally): (impl Iterator<Item = SiteVisit>, &SiteTally),
        has_passed: bool,
    ) {
        let plan = open_ended(input);
        let (hits, scenario) = (Rc::<[_]>::from(&tally.hits[..]), choice.pick(plan.scenario));
        // These would make each later try costly. The steps of a slow recovery cannot be reached for less.
        let awaits_recovery = awaits_recovery(&plan.actions);
        let is_costly = |it: &Action| {
            !awaits_recovery && matches!(it.what.view(), ActionView::Linger { .. } | ActionView::Preempt { .. })
                || super::races::is_of_races(it)
        };
        // Runs with a branch share their first parts, and are shorter.
        let is_whole = !plan.actions.iter().any(|it| is_branch(it) || Named::is_lengthy(&it.what) || is_costly(it));
        if is_whole {
            self.frequencies.add(scenario.name, tally);
        }
        // A further branch would wait for one whose time is not known.
        let is_triggered = |action: &Action| is_branch(action) && !matches!(action.when, When::At(_));

        if !is_whole && plan.actions.len() + ADDED_MAX > BRANCHED_MAX
            || plan.actions.iter().any(|it| is_triggered(it) || is_costly(it))
        {
            return;
        }
        let loads = plan.actions.iter().filter(|action| Named::is_lengthy(&action.what));
        let load_at = loads.map(|load| if let When::At(at) = load.when { at } else { 0 }).min();
        let mut draw = Draw::new(crc32fast::hash(input).into(), "places");
        let input = Rc::<[u8]>::from(input);
        let visits: Vec<_> = visits.filter(|visit| visit.since + AFTERMATH < scenario.config.heal_at).collect();
        // These kinds come in crowds of their own, which take no turns from the other sites.
        let apart = |deed| matches!(deed, Deed::Enter | Deed::Read | Deed::Lookup).then_some(deed);
        let moment = |it: &SiteVisit| (it.since, it.at_site.replica, apart(it.situation.site.deed));
        let mut crowds = BTreeMap::new();
        for visit in &visits {
            *crowds.entry(moment(visit)).or_default() += 1;
        }
        for visit in visits {
            let crowd = crowds[&moment(&visit)];
            let visit = SiteVisit { faults: visit.faults.saturating_add(if has_passed { 0 } else { DOOMED }), ..visit };
            let place = Place {
                input: input.clone(),
                visit,
                hits: hits.clone(),
                is_in_load: load_at.is_some_and(|at| at <= visit.since + TIME_UNIT * Time::from(awaits_recovery)),
            };
            if let Some(known) = self.known.get_mut(&visit.situation) {
                known.crowds = (known.crowds.0 + crowd, known.crowds.1 + 1);
                known.weights = known.weights.min(MEMORY * known.place.weight()) + place.weight();
                if draw.below(known.weights) < place.weight() {
                    known.place = place;
                }
            } else if self.rows[usize::from(visit.situation.site.deed == Deed::Enter)] < ROWS_MAX {
                self.add_row(place, crowd);
            }
        }
    }

    fn add_row(&mut self, place: Place, crowd: u64) {
        let situation = place.visit.situation;
        let role = situation.role.to_string();
        let fitting = || self.columns.iter().enumerate().filter(|(_, column)| column.fits(&situation.site, &role));
        let columns: BTreeMap<_, _> = fitting().map(|(number, _)| (number, 0)).collect();
        if !columns.is_empty() {
            self.ledger.meet(Row::from(&situation), fitting().map(|(_, column)| column.name.clone()).collect());
            self.known
                .insert(situation, Known { weights: place.weight(), place, crowds: (crowd, 1), columns, tries: 0 });
            self.rows[usize::from(situation.site.deed == Deed::Enter)] += 1;
            self.tries_at(&situation);
        }
    }

    /// Takes in what became of the actions of a run. The ledger has a pair only if its fault took place. One that did not also waits
    /// for the next round.
    pub fn count_try(&mut self, input: &[u8], outcomes: &[ActionOutcome]) {
        let Some(last) = self.last.as_ref().filter(|last| last.input == input) else { return };
        self.count(last.place.visit.situation, last.column, outcomes.iter().nth_back(last.behind));
    }

    fn count(&mut self, situation: Situation, column: usize, outcome: Option<&ActionOutcome>) {
        let has_hit = matches!(outcome, Some(ActionOutcome::Done { .. }));
        if !(has_hit && self.ledger.add_try(Row::from(&situation), &self.columns[column].name))
            && let Some(known) = self.known.get_mut(&situation)
        {
            known.columns.entry(column).and_modify(|tries| *tries += 1);
        }
        self.tries_at(&situation);
    }

    /// The tries of each column of a row, with those of other workers.
    fn tries_of(&self, situation: &Situation) -> Vec<(usize, u32)> {
        let Some(known) = self.known.get(situation) else { return Vec::new() };
        let counted = self.ledger.rows().get(&Row::from(situation));
        let all = |(column, own): (&usize, &u32)| {
            let counted = counted.and_then(|tries| tries.get(&self.columns[*column].name));
            (*column, own.saturating_add(*counted.unwrap_or(&0)))
        };
        known.columns.iter().map(all).collect()
    }

    /// The same, and the row remembers their sum.
    fn tries_at(&mut self, situation: &Situation) -> Vec<(usize, u32)> {
        let tries = self.tries_of(situation);
        self.known.entry(*situation).and_modify(|known| known.tries = tries.iter().map(|it| u64::from(it.1)).sum());
        tries
    }

    /// The plan for a pair that was tried least; `None` if no site is known.
    pub fn plan(&mut self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        self.plan_among(false, choice, draw)
    }

    /// The same among the rows that only runs with a load have come to.
    pub fn plan_in_load(&mut self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        self.plan_among(true, choice, draw)
    }

    /// Whether further faults are to be tried from the snapshot of a load.
    pub fn stays_in_load(&self) -> bool {
        self.last.as_ref().is_some_and(|last| last.place.is_in_load && last.stay < STAY_IN_LOAD)
    }

    fn plan_among(&mut self, in_load: bool, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        self.ledger.refresh();
        let stay = if in_load { STAY_IN_LOAD } else { STAY };
        let last = self.last.take_if(|last| last.place.is_in_load == in_load).filter(|last| last.stay < stay);
        let mut last = last.map(|last| (last.place, last.stay, last.round));
        loop {
            let (place, stay, round) = match last.take() {
                Some(last) => last,
                None => self.next_row(in_load, draw).map(|known| (known.place.clone(), 0, known.round()))?,
            };
            let tries = self.tries_at(&place.visit.situation);
            // The round is over at this row, maybe by the tries of another worker.
            if self.known[&place.visit.situation].round() > round {
                // Another row would need another snapshot.
                if in_load && stay > 0 {
                    return None;
                }
                continue;
            }
            let mut plan = place.plan();
            let (scenario, fewest) = (choice.pick(plan.scenario), tries.iter().map(|(_, tries)| *tries).min());
            let due = tries.iter().filter(|(_, tries)| Some(*tries) == fewest);
            let column = by_weight(due.map(|(column, _)| (*column, self.columns[*column].weight)), draw)?;
            let behind = add_fault(&mut plan, scenario, &place, &self.columns[column], draw);
            self.last = Some(Attempt { input: codec::encode(&plan), place, column, behind, stay: stay + 1, round });
            return Some(plan);
        }
    }

    /// One of the rows with the fewest tries. Each kind of site gets as many turns, since a server has hundreds of log lines and
    /// functions for each rename.
    fn next_row(&self, in_load: bool, draw: &mut Draw) -> Option<&Known> {
        let all = || self.known.iter().filter(|(_, known)| known.place.is_in_load == in_load);
        let round = all().map(|(_, known)| known.round()).min()?;
        let open = || all().filter(|(_, known)| known.round() == round);
        let kinds: BTreeSet<_> = open().map(|(situation, _)| kind_of(&situation.site)).collect();
        let kind = *kinds.iter().nth(draw.below(kinds.len() as u64) as usize)?;
        let rows = open().filter(|(situation, _)| kind_of(&situation.site) == kind);
        by_weight(rows.map(|(_, known)| (known, known.left() * self.weight_of(known))), draw)
    }

    /// The sites of one moment share their turns. A server that starts passes dozens at once, and a fault does much the same at each.
    fn weight_of(&self, Known { place, crowds, .. }: &Known) -> u64 {
        CROWD_MAX / (crowds.0 / crowds.1).clamp(4, CROWD_MAX)
            * self.focus.weight_of_site(place.visit.situation.site.name)
    }
}

/// Removes the actions that still wait at their sites at this time of a run of servers. The run stays the same until then.
pub fn drop_waiting(actions: &mut Vec<Action>, hits: &[SiteHit], time: Time) {
    let was_due = |when| hits.iter().any(|hit| hit.when == when && hit.at <= time);
    actions.retain(|action| AtSite::of(&action.when).is_none() || was_due(action.when));
}

/// Whether these actions restart the servers and then wait for their slow recovery.
pub fn awaits_recovery(actions: &[Action]) -> bool {
    let is_over = |it: &Action| it.what.duration().is_none_or(|span| span < FAILOVER);
    let wait = actions
        .iter()
        .position(|it| matches!(it.what.view(), ActionView::Linger { .. }) && it.when == When::At(RECOVERY_AT));
    wait.is_some_and(|wait| wait > 0 && actions[..wait].iter().all(is_over))
}

fn duration_of(fault: &[Action]) -> Time {
    fault.iter().filter_map(|action| action.what.duration()).max().unwrap_or(FAILOVER)
}

fn kind_of(site: &Site) -> (Deed, bool) {
    (site.deed, site.is_before)
}

/// Adds this fault at a visit of the plan's run. Returns the number of actions behind the fault's first one.
fn add_fault(plan: &mut Plan, scenario: &Scenario, place: &Place, column: &Column, draw: &mut Draw) -> usize {
    let visit = &place.visit;
    // The run has not come to these branches.
    let is_later = |action: &Action| is_branch(action) && matches!(action.when, When::At(at) if at > visit.since);
    plan.actions.truncate(plan.actions.iter().position(is_later).unwrap_or(usize::MAX));
    plan.actions.push(Action { when: When::At(visit.since), what: ActionKind::Branch { draws: 0 } });
    let (first, fault) = (plan.actions.len(), column.actions(&visit.situation.site, visit.at_site, scenario, draw));
    plan.actions.extend(&fault);
    // What is left of the load would cost as much as the way to the site.
    let no_load = Action { when: visit.at_site.into(), what: Named::Load { count: 0 }.into() };
    plan.actions.extend(place.is_in_load.then_some(no_load));
    let heal = visit.since + duration_of(&fault) + draw.magnitude(AFTERMATH, 2);
    let is_early = heal < scenario.config.heal_at;
    plan.actions.extend(is_early.then_some(Action { when: When::At(heal), what: ActionKind::Heal }));
    plan.actions.len().saturating_sub(first + 1)
}

#[cfg(test)]
mod tests;
