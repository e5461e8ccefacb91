//! Probes: runs that branch off a *trunk* at one site, and have a fault there.
//!
//! The probes of a trunk run in the order of time. Each has the branches of those before it, so it continues from their
//! snapshot, and the trunk is repeated only once.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::{Choice, Draw, FAILOVER};
use sim::base::time::MILLISECOND;
use sim::observers::outcomes::ActionOutcome;
use sim::observers::sites::{SiteKind, SiteVisit, Situation};
use sim::{Action, ActionKind, Plan, Time};

use super::super::at;
use super::super::by_weight;
use super::{Pairs, Tries, duration_of, interruptions, kind_of, risks};

/// The heal phase begins between one and four times this long after a fault has ended.
pub(super) const AFTERMATH: Time = 100 * MILLISECOND;

/// Which pairs of a trunk are tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// Those that put acknowledged data [at risk](risks). They are few, and are tried again at other visits.
    Risks,
    /// The least tried ones.
    All,
    /// The least tried ones that only loads or slow recoveries come to.
    Lengthy,
    /// The least tried ones that few runs come to, such as those of an upgrade or of a snapshot's installation.
    /// Further probes are [interruptions].
    Rare,
}

/// A run that has passed.
#[derive(Clone)]
pub(crate) struct Trunk {
    /// Without its early heal phase.
    pub plan: Plan,
    pub visits: Vec<SiteVisit>,
    /// How many times as fast as the plan the machines' clocks run.
    pub speed: Time,
}

pub(crate) struct Probe {
    pub plan: Plan,
    /// The pair of each fault, with the number of actions behind its first one.
    pub(super) pairs: Vec<(Situation, usize, usize)>,
}

impl Pairs {
    /// Up to so many probes of a trunk, the first one last.
    pub(crate) fn probes(
        &mut self,
        choice: &Choice,
        trunk: &Trunk,
        (scope, count): (Scope, usize),
        draw: &mut Draw,
    ) -> Vec<Probe> {
        self.ledger.refresh();
        let (mut stem, scenario) = (trunk.plan.clone(), choice.pick(trunk.plan.scenario));
        let (mut probes, mut survived) = (Vec::new(), BTreeSet::new());
        let mut all: Vec<Tries> = self.choose(trunk, scope, count, draw).into_iter().map(|it| vec![it]).collect();
        if scope == Scope::Rare {
            all.extend(self.interruptions(&trunk.visits, scenario, draw));
            all.sort_by_key(|tries| tries[0].0.since);
        }
        for tries in all {
            let (visit, column) = tries[0];
            let branch = at(visit.since, ActionKind::Branch { draws: 0 });
            if stem.actions.last() != Some(&branch) {
                stem.actions.push(branch);
            }
            let mut fault = self.columns[column].actions(&visit.situation.site, visit.at_site, scenario, draw);
            let mut heal = visit.since + duration_of(&fault) + draw.magnitude(AFTERMATH, 2);
            match scope {
                Scope::Risks => {
                    let is_new = self.tries_of(&visit.situation).contains(&(column, 0));
                    fault = if is_new && risks::fails_call(&fault[0]) && survived.insert(visit.situation.site.name) {
                        risks::survived(fault[0])
                    } else {
                        risks::checked_at_once(fault[0], choice, trunk.speed, draw)
                    };
                    // This heal phase is for a site that does not come.
                    let end = fault.last().and_then(|last| last.when.site()).map_or(0, |site| site.delay);
                    heal = visit.since + FAILOVER.max(end + FAILOVER / 2);
                }
                // What is left of the load would cost as much as the way to the site.
                Scope::Lengthy => {
                    fault.push(Action { when: visit.at_site.into(), what: ActionKind::Load { count: 0 } });
                }
                Scope::All | Scope::Rare => {}
            }
            let mut pairs = vec![(visit.situation, column, 0)];
            for (earlier, &(visit, column)) in (1..).zip(&tries[1..]) {
                pairs.push((visit.situation, column, fault.len()));
                fault.extend(self.further_crash((visit, column), scenario, draw));
                heal = visit.since + earlier * FAILOVER / 2 + AFTERMATH;
            }
            if tries.len() > 1 {
                interruptions::shorten(&mut fault, draw);
            }
            fault.push(at(heal.min(scenario.config.heal_at - MILLISECOND), ActionKind::Heal));
            for (.., place) in &mut pairs {
                *place = fault.len() - 1 - *place;
            }
            probes.push(Probe { plan: Plan { actions: [stem.actions.clone(), fault].concat(), ..stem }, pairs });
        }
        probes.reverse();
        probes
    }

    /// Visits and columns, in the order of time.
    fn choose(&self, trunk: &Trunk, scope: Scope, count: usize, draw: &mut Draw) -> Tries {
        let mut rows = BTreeMap::<Situation, Vec<SiteVisit>>::new();
        let last_part = trunk.visits.last().map_or(0, |visit| visit.faults);
        let is_in_scope = |visit: &&SiteVisit| match scope {
            // Other trunks have what comes before a new leader or a command.
            Scope::Risks => visit.faults == last_part,
            Scope::All => true,
            // Any long run enters some new functions.
            Scope::Lengthy | Scope::Rare => visit.situation.site.site_kind != SiteKind::Enter,
        };
        trunk.visits.iter().filter(is_in_scope).for_each(|visit| rows.entry(visit.situation).or_default().push(*visit));
        rows.retain(|row, _| self.known.get(row).is_some_and(|known| scope != Scope::Lengthy || known.is_lengthy));
        if scope == Scope::Rare && rows.keys().any(|row| self.is_rare(row)) {
            rows.retain(|row, _| self.is_rare(row));
        }
        // Each kind of site gets as many turns, since a server has hundreds of log lines and functions for each rename.
        let mut kinds = BTreeMap::<_, u64>::new();
        for row in rows.keys() {
            *kinds.entry(kind_of(&row.site)).or_default() += self.weight_of(row);
        }
        let mut open = Vec::new();
        for row in rows.keys() {
            let (of_row, columns) =
                ((self.weight_of(row) << 32) / kinds[&kind_of(&row.site)].max(1), self.tries_of(row));
            let of_columns: u64 = columns.iter().map(|(column, _)| self.columns[*column].weight).sum();
            for (column, tries) in columns {
                let (round, weight) = match scope {
                    Scope::Risks => (
                        0,
                        of_row * risks::weight(&self.columns[column], &row.site)
                            / (u64::from(tries.min(8)) + 1).isqrt(),
                    ),
                    _ => (tries, of_row * self.columns[column].weight / of_columns),
                };
                open.extend((weight > 0).then_some((round, weight, row, column)));
            }
        }
        let mut chosen = Vec::new();
        while chosen.len() < count
            && let Some(round) = open.iter().map(|it| it.0).min()
            && let Some(index) = by_weight(open.iter().map(|it| it.1 * u64::from(it.0 == round)).enumerate(), draw)
        {
            let (round, weight, row, column) = open.swap_remove(index);
            // By a later visit, more is acknowledged.
            let [one, other] = [(); 2].map(|()| draw.pick(&rows[row]));
            let probe = (if scope == Scope::Risks && other.since > one.since { other } else { one }, column);
            chosen.extend(Some(probe).filter(|it| !chosen.contains(it)));
            open.extend((scope == Scope::Risks).then_some((round, weight / 2, row, column)));
        }
        chosen.sort_by_key(|(visit, _)| visit.since);
        chosen
    }

    /// Takes in what became of the actions of a probe. If one of several faults causes a violation, that hides what the
    /// others do.
    pub(crate) fn count_probe(&mut self, probe: &Probe, outcomes: &[ActionOutcome], has_passed: bool) {
        let outcomes = if has_passed || probe.pairs.len() == 1 { outcomes } else { &[] };
        for &(situation, column, behind) in &probe.pairs {
            self.count(situation, column, outcomes.iter().nth_back(behind));
        }
    }
}
