//! The table of sites and faults. The search takes a pair that it has tried least, returns to a run that came to the site, and
//! injects that one fault there. The sites behind the fault join the table, and get their turn since they are untried.

mod menu;

use std::collections::BTreeMap;
use std::rc::Rc;

use scenarios::{Choice, Draw, FAILOVER};
use sim::__private::{SiteVisit, Situation};
use sim::base::time::MILLISECOND;
use sim::observers::outcomes::ActionOutcome;
use sim::plan::codec;
use sim::{Action, ActionKind, Plan, Time, When};

use super::focus::Focus;
use super::{ACTIONS_IN_LAYOUT, by_weight, is_branch, open_ended};
use crate::campaigns::pairs::{Ledger, Row};
use menu::Column;

/// A server may put anything into its log lines and file names, so the table is bounded.
const ROWS_MAX: usize = 4_000;
/// A branch, two actions of a fault and the heal phase.
const ADDED_MAX: usize = 4;
/// So many faults in a row are tried at one visit, since they continue from one snapshot.
const STAY: u32 = 4;
/// The heal phase begins between one and four times this long after the fault has ended.
const AFTERMATH: Time = 100 * MILLISECOND;
/// A run that has not passed counts as so many faults more, since most of its continuations would end as it did.
const DOOMED: u16 = 100;
/// The sample of a row's visits counts as at most so many, so that later runs still get into it.
const MEMORY: u64 = 8;

/// A visit in the run of an input.
#[derive(Clone)]
struct Place {
    input: Rc<[u8]>,
    visit: SiteVisit,
}

impl Place {
    /// An early visit after few faults is preferred: its run is short, and a failure there is easy to read.
    fn weight(&self) -> u64 {
        let cost = (self.visit.since + FAILOVER * (1 + Time::from(self.visit.faults))) / MILLISECOND;
        1 + (1 << 40) / cost / cost
    }
}

/// What is known of a row.
struct Known {
    /// A random one of its visits, and the sum of their weights.
    place: Place,
    weights: u64,
    /// The columns that fit, each with the tries that the ledger does not have.
    columns: BTreeMap<usize, u32>,
}

/// The plan that was made last.
struct Attempt {
    input: Vec<u8>,
    place: Place,
    column: usize,
    /// The number of actions behind the first one of the fault.
    behind: usize,
    /// How many faults in a row were tried at its place.
    stay: u32,
}

/// The table of one fuzz target.
pub(super) struct Pairs {
    columns: Vec<Column>,
    known: BTreeMap<Situation, Known>,
    pub ledger: Ledger,
    pub focus: Focus,
    last: Option<Attempt>,
}

impl Pairs {
    /// `None` if no fault can be aimed at a site in these scenarios.
    pub fn new(choice: &Choice) -> Option<Pairs> {
        let columns = menu::columns(choice.scenarios());
        let (known, ledger, focus) = Default::default();
        (!columns.is_empty()).then_some(Pairs { columns, known, ledger, focus, last: None })
    }

    /// Takes in the visits of a run, and what became of its actions.
    pub fn saw(&mut self, choice: &Choice, input: &[u8], run: (&[SiteVisit], &[ActionOutcome]), has_passed: bool) {
        self.count_try(input, run.1);
        let plan = open_ended(input);
        // A further branch would wait for one whose time is not known.
        let is_triggered = |action: &Action| is_branch(action) && !matches!(action.when, When::At(_));
        if plan.actions.len() + ADDED_MAX > ACTIONS_IN_LAYOUT || plan.actions.iter().any(is_triggered) {
            return;
        }
        let (heal_at, input) = (choice.pick(plan.scenario).config.heal_at, Rc::<[u8]>::from(input));
        let mut draw = Draw::new(u64::from(plan.seed) << 16 | run.0.len() as u64, "places");
        for visit in run.0.iter().filter(|visit| visit.since + AFTERMATH < heal_at) {
            let visit = SiteVisit { faults: visit.faults + if has_passed { 0 } else { DOOMED }, ..*visit };
            let place = Place { input: input.clone(), visit };
            if let Some(known) = self.known.get_mut(&visit.situation) {
                known.weights = known.weights.min(MEMORY * known.place.weight()) + place.weight();
                if draw.below(known.weights) < place.weight() {
                    known.place = place;
                }
            } else if self.known.len() < ROWS_MAX {
                self.add_row(place);
            }
        }
    }

    fn add_row(&mut self, place: Place) {
        let situation = place.visit.situation;
        let fitting = || self.columns.iter().enumerate().filter(|(_, column)| column.fits(&situation));
        self.ledger.meet(Row::from(&situation), fitting().map(|(_, column)| column.name.clone()).collect());
        let columns = fitting().map(|(number, _)| (number, 0)).collect();
        self.known.insert(situation, Known { weights: place.weight(), place, columns });
    }

    /// The ledger has a pair only if its fault took place. One that did not also waits for the next round.
    fn count_try(&mut self, input: &[u8], outcomes: &[ActionOutcome]) {
        let Some(last) = self.last.as_ref().filter(|last| last.input == input) else { return };
        let situation = &last.place.visit.situation;
        let has_hit = matches!(outcomes.iter().nth_back(last.behind), Some(ActionOutcome::Done { .. }));
        if !(has_hit && self.ledger.add_try(Row::from(situation), &self.columns[last.column].name))
            && let Some(known) = self.known.get_mut(situation)
        {
            known.columns.entry(last.column).and_modify(|tries| *tries += 1);
        }
    }

    /// The plan for a pair that was tried least; `None` if no site is known.
    pub fn plan(&mut self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        self.ledger.refresh();
        let mut candidates = self.least_tried();
        let has_more =
            |last: &Attempt| last.stay < STAY && candidates.iter().any(|pair| pair.0 == last.place.visit.situation);
        let last = self.last.take().filter(has_more);
        candidates.retain(|pair| last.as_ref().is_none_or(|last| pair.0 == last.place.visit.situation));
        let weight = |(situation, column): &(Situation, usize)| {
            self.columns[*column].weight * self.focus.weight_of_site(situation.site.name)
        };
        let (situation, column) = by_weight(candidates.iter().map(|pair| (*pair, weight(pair))), draw)?;
        let (place, stay) =
            last.map_or_else(|| (self.known[&situation].place.clone(), 1), |it| (it.place, it.stay + 1));
        let (plan, behind) = continued(choice, &place, &self.columns[column], draw);
        self.last = Some(Attempt { input: codec::encode(&plan), place, column, behind, stay });
        Some(plan)
    }

    /// The rows and columns of the pairs with the fewest tries.
    fn least_tried(&self) -> Vec<(Situation, usize)> {
        let mut all = Vec::new();
        for (situation, known) in &self.known {
            let counted = self.ledger.rows().get(&Row::from(situation));
            for (column, own) in &known.columns {
                let counted = counted.and_then(|tries| tries.get(&self.columns[*column].name));
                all.push((own.saturating_add(*counted.unwrap_or(&0)), *situation, *column));
            }
        }
        let fewest = all.iter().map(|pair| pair.0).min();
        all.into_iter()
            .filter(|pair| Some(pair.0) == fewest)
            .map(|(_, situation, column)| (situation, column))
            .collect()
    }
}

/// The plan of a place with this fault at its visit, and the number of actions behind the fault's first one.
fn continued(choice: &Choice, Place { input, visit }: &Place, column: &Column, draw: &mut Draw) -> (Plan, usize) {
    let mut plan = open_ended(input);
    let config = &choice.pick(plan.scenario).config;
    // The run has not come to these branches.
    let is_later = |action: &Action| is_branch(action) && matches!(action.when, When::At(at) if at > visit.since);
    plan.actions.truncate(plan.actions.iter().position(is_later).unwrap_or(usize::MAX));
    plan.actions.push(Action { when: When::At(visit.since), what: ActionKind::Branch { draws: 0 } });
    let (first, faults) = (plan.actions.len(), (column.make)(draw, config.cluster.replicas));
    plan.actions.extend(faults.iter().map(|what| Action { when: visit.at_site.into(), what: *what }));
    let lasts = faults.iter().filter_map(ActionKind::duration).max().unwrap_or(FAILOVER);
    let heal = visit.since + lasts + draw.magnitude(AFTERMATH, 2);
    plan.actions.extend((heal < config.heal_at).then_some(Action { when: When::At(heal), what: ActionKind::Heal }));
    let behind = plan.actions.len() - first - 1;
    (plan, behind)
}

#[cfg(test)]
mod tests {
    use scenarios::__private::{Roster, with_roster};
    use scenarios::{Layout, Scenario};
    use sim::__private::{AtSite, Deed, Label, Named, Site};
    use sim::protocol::observation::Fault;

    use super::*;

    fn choice(lacks: &[Fault]) -> Choice {
        let lacks = lacks.iter().map(|fault| (*fault, "")).collect();
        let layout = &*Box::leak(Box::new(Layout { nodes: Some(3), lacks, ..Layout::default() }));
        let roster = &*Box::leak(Box::new(Roster::default()));
        Choice::of_neutral(|scenario| Some(with_roster(scenario.in_layout(layout), Some(roster)))).unwrap()
    }

    fn visit(name: u32, is_before: bool) -> SiteVisit {
        let site = Site { name: Label(name), deed: Deed::Write, is_before, line: None };
        let at_site = AtSite { name: site.name, replica: None, count: 1, delay: 0 };
        SiteVisit { situation: Situation { site, role: Label(0) }, since: MILLISECOND, at_site, faults: 0 }
    }

    /// Makes a plan, and reports that its actions have ended so.
    fn attempt(pairs: &mut Pairs, choice: &Choice, seed: u64, outcome: ActionOutcome) -> Plan {
        let plan = pairs.plan(choice, &mut Draw::new(seed, "")).unwrap();
        pairs.saw(choice, &codec::encode(&plan), (&[], &vec![outcome; plan.actions.len()]), true);
        plan
    }

    const DONE: ActionOutcome = ActionOutcome::Done { at: 0, event: 0, target: None };

    #[test]
    fn no_pair_is_tried_twice_before_each_was_tried_and_new_sites_come_first() {
        let choice = choice(&[]);
        let mut pairs = Pairs::new(&choice).unwrap();
        pairs.saw(&choice, &[], (&[visit(1, true), visit(2, false)], &[]), true);
        let all = pairs.ledger.extent().all;
        for tried in 1..=all {
            attempt(&mut pairs, &choice, tried as u64, DONE);
            assert_eq!(pairs.ledger.extent().tried, tried);
        }
        pairs.saw(&choice, &[], (&[visit(3, false)], &[]), true);
        let plan = attempt(&mut pairs, &choice, 0, DONE);
        assert_eq!(AtSite::of(&plan.actions[1].when).map(|site| site.name), Some(Label(3)));
    }

    #[test]
    fn a_fault_that_has_not_taken_place_is_not_counted_and_holds_up_no_other() {
        let choice = choice(&[]);
        let mut pairs = Pairs::new(&choice).unwrap();
        pairs.saw(&choice, &[], (&[visit(1, true)], &[]), true);
        let all = pairs.ledger.extent().all;
        let faults =
            (0..all as u64).map(|seed| attempt(&mut pairs, &choice, seed, ActionOutcome::NotDue).actions[1].what);
        let kinds: Vec<_> = faults.map(|what| std::mem::discriminant(&Named::of(&what).unwrap())).collect();
        assert!(all == 4 && (1..all).all(|place| !kinds[..place].contains(&kinds[place])));
        assert_eq!(pairs.ledger.extent().tried, 0);
    }

    #[test]
    fn only_faults_that_the_cluster_promises_and_the_target_has_are_columns() {
        let names =
            |choice: &Choice| menu::columns(choice.scenarios()).into_iter().map(|it| it.name).collect::<Vec<_>>();
        let (all, fewer) = (choice(&[]), names(&choice(&[Fault::DiskError, Fault::DiskFull])));
        let lost: Vec<_> = names(&all).into_iter().filter(|name| !fewer.contains(name)).collect();
        assert_eq!(lost, ["ENOSPC", "EIO", "short write"]);
        let kill = all.scenarios().iter().find(|scenario: &&Scenario| scenario.name == "kill").unwrap();
        assert_eq!(names(&Choice::only(kill.clone())), ["late message", "kill", "SIGTERM"]);
    }
}
