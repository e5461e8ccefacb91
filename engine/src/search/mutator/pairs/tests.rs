//! Tests of the table, on visits that are made up.

use std::collections::BTreeSet;

use scenarios::roster::{Roster, with_roster};
use scenarios::{Draw, Layout, Scenario};
use sim::base::time::MILLISECOND;
use sim::plan::at_site::AtSite;
use sim::plan::label::Label;
use sim::protocol::observation::Fault;

use super::probes::{Probe, Scope, Trunk};
use super::*;

fn choice(lacks: &[Fault]) -> Choice {
    let lacks = lacks.iter().map(|fault| (*fault, "")).collect();
    let layout = &*Box::leak(Box::new(Layout { nodes: Some(3), lacks, ..Layout::default() }));
    let roster = &*Box::leak(Box::new(Roster::default()));
    Choice::of_neutral(|scenario| Some(with_roster(scenario.in_layout(layout), Some(roster)))).unwrap()
}

fn visit(name: u32, is_before: bool) -> SiteVisit {
    let site = Site::new(Label(name), SiteKind::Write, is_before);
    let at_site = AtSite { name: site.name, replica: None, count: 1, delay: 0 };
    SiteVisit { situation: Situation { site, role: Label(0) }, since: MILLISECOND, at_site, faults: 0 }
}

/// Makes probes of a run with these visits, and reports that their actions have ended so.
fn attempts(
    pairs: &mut Pairs,
    choice: &Choice,
    visits: &[SiteVisit],
    wanted: (Scope, usize),
    outcome: ActionOutcome,
) -> Vec<Probe> {
    let visits = pairs.meet(choice, &Plan::default(), (visits.iter().copied(), &SiteTally::default()));
    let probes =
        pairs.probes(choice, &Trunk { plan: Plan::default(), visits, speed: 1 }, wanted, &mut Draw::new(1, ""));
    for probe in &probes {
        pairs.count_probe(probe, &vec![outcome; probe.plan.actions.len()], true);
    }
    probes
}

const DONE: ActionOutcome = ActionOutcome::Done { at: 0, event: 0, target: None };

#[test]
fn no_pair_is_tried_twice_before_each_was_tried_and_new_sites_come_first() {
    let (choice, visits) = (choice(&[]), [visit(1, true), visit(2, false), visit(3, false)]);
    let mut pairs = table(&choice, &visits[..2]);
    for tried in 1..=pairs.ledger.extent().all {
        attempts(&mut pairs, &choice, &visits[..2], (Scope::All, 1), DONE);
        assert_eq!(pairs.ledger.extent().tried, tried);
    }
    let probes = attempts(&mut pairs, &choice, &visits, (Scope::All, 4), DONE);
    assert_eq!(probes.iter().map(|it| name_of(&it.plan.actions[1])).collect::<Vec<_>>(), [3; 4]);
}

#[test]
fn a_kind_of_site_with_few_rows_gets_as_many_turns_as_one_with_many() {
    let (choice, visits) = (choice(&[]), (0..=500).map(|name| visit(name, name == 0)).collect::<Vec<_>>());
    let (mut pairs, trunk) = (table(&choice, &visits), Trunk { plan: Plan::default(), visits, speed: 1 });
    let is_rare = |seed: &u64| {
        pairs.probes(&choice, &trunk, (Scope::All, 1), &mut Draw::new(*seed, ""))[0].pairs[0].0.site.is_before
    };
    assert!((30..70).contains(&(0..100).filter(is_rare).count()));
}

#[test]
fn a_fault_that_has_not_taken_place_is_not_counted_and_holds_up_no_other() {
    let (choice, visits) = (choice(&[]), [visit(1, true)]);
    let mut pairs = table(&choice, &visits);
    let all = pairs.ledger.extent().all;
    let column = |_| attempts(&mut pairs, &choice, &visits, (Scope::All, 1), ActionOutcome::NotDue)[0].pairs[0].1;
    assert_eq!((all, (0..all).map(column).collect::<BTreeSet<_>>().len()), (6, 6));
    assert_eq!(pairs.ledger.extent().tried, 0);
}

#[test]
fn each_probe_continues_from_the_branch_of_the_one_before() {
    let (choice, visits) = (choice(&[]), (1..50).map(at_own_moment).collect::<Vec<_>>());
    let probes = attempts(&mut table(&choice, &visits), &choice, &visits, (Scope::Risks, 8), DONE);
    let stems: Vec<Vec<_>> =
        probes.iter().map(|it| it.plan.actions.iter().copied().take_while(is_branch).collect()).collect();
    assert!(stems[0].len() > 4 && stems.windows(2).all(|pair| pair[0].starts_with(&pair[1])), "{stems:?}");
}

#[test]
fn a_few_probes_crash_a_node_at_each_rare_change_of_its_files() {
    let (choice, visits) = (choice(&[]), (1..=42).map(at_own_moment).collect::<Vec<_>>());
    let mut pairs = table(&choice, &visits);
    for _ in 0..9 {
        let common = visits[..12].iter().map(|it| (it.situation.site, 1)).collect();
        pairs.frequencies.add("kill", &SiteTally { visits: common, ..SiteTally::default() });
    }
    let probes = [(); 2].map(|()| attempts(&mut pairs, &choice, &visits, (Scope::Rare, 0), DONE));
    let actions = probes.iter().flatten().flat_map(|it| &it.plan.actions);
    let crashes: Vec<_> = actions.filter(|it| it.when.site().is_some()).collect();
    assert!(crashes.iter().all(|it| it.what.duration().is_none_or(|down| down < FAILOVER / 4)), "{crashes:?}");
    assert_eq!(crashes.iter().map(|it| name_of(it)).collect::<BTreeSet<_>>(), (13..=42).collect());
    assert_eq!((probes.iter().flatten().count(), pairs.ledger.extent().tried), (6, 30));
}

#[test]
fn the_sites_that_only_a_procedure_reaches_are_interrupted_first() {
    let (choice, visits) = (choice(&[]), (1..=100).map(at_own_moment).collect::<Vec<_>>());
    let mut pairs = table(&choice, &visits);
    for run in 0..40 {
        let met = visits[10..].iter().filter(|_| run < 7).map(|it| (it.situation.site, 1)).collect();
        pairs.frequencies.add("kill", &SiteTally { visits: met, ..SiteTally::default() });
    }
    let probes = attempts(&mut pairs, &choice, &visits, (Scope::Rare, 0), DONE);
    let own = probes.iter().flat_map(|it| &it.pairs).filter(|it| it.0.site.name.0 <= 10).count();
    assert!(own >= 7, "{own} of 10");
}

#[test]
fn a_probe_cuts_the_power_only_where_the_cluster_promises_to_survive_that() {
    let cuts_power = |lacks| {
        let (choice, visits) = (choice(lacks), (1..9).map(|name| visit(name, true)).collect::<Vec<_>>());
        let probes = attempts(&mut table(&choice, &visits), &choice, &visits, (Scope::Risks, 16), DONE);
        probes.iter().flat_map(|it| &it.plan.actions).any(|it| it.what.fault() == Fault::PowerLoss)
    };
    assert!(cuts_power(&[]) && !cuts_power(&[Fault::PowerLoss]));
}

#[test]
fn only_faults_that_the_cluster_promises_and_the_target_has_are_columns() {
    let names = |choice: &Choice| menu::columns(choice.scenarios()).into_iter().map(|it| it.name).collect::<Vec<_>>();
    let (all, fewer) = (choice(&[]), names(&choice(&[Fault::DiskError, Fault::DiskFull])));
    let lost: Vec<_> = names(&all).into_iter().filter(|name| !fewer.contains(name)).collect();
    assert_eq!(lost, ["ENOSPC", "EIO", "short write", "failed read", "failed open", "read-only disk"]);
    let kill = all.scenarios().iter().find(|scenario: &&Scenario| scenario.name == "kill").unwrap();
    assert_eq!(names(&Choice::only(kill.clone())), ["late message", "kill", "SIGTERM"]);
}

/// A table after one run that has made these visits.
fn table(choice: &Choice, visits: &[SiteVisit]) -> Pairs {
    let mut pairs = Pairs::new(choice).unwrap();
    let tally = SiteTally { visits: visits.iter().map(|it| (it.situation.site, 1)).collect(), ..SiteTally::default() };
    pairs.meet(choice, &Plan::default(), (visits.iter().copied(), &tally));
    pairs
}

fn at_own_moment(name: u32) -> SiteVisit {
    SiteVisit { since: Time::from(1 + name) * MILLISECOND, ..visit(name, false) }
}

fn name_of(action: &Action) -> u32 {
    action.when.site().unwrap().name.0
}

#[test]
fn a_batch_counts_only_the_faults_that_have_taken_place() {
    let choice = choice(&[]);
    let mut pairs = table(&choice, &(1..50).map(at_own_moment).collect::<Vec<_>>());
    let mut batches = (0..).map(|seed| pairs.batch(&choice.scenarios()[0], &mut Draw::new(seed, "")));
    let mut actions = batches.find(|actions| actions.len() > 8).unwrap();
    actions.dedup_by_key(|action| action.when);
    let hit = |(action, it): (u16, &Action)| SiteHit {
        action,
        when: it.when,
        at: action.into(),
        situation: visit(name_of(it), false).situation,
    };
    let tally = SiteTally { hits: (0..3).zip(&actions).map(hit).collect(), ..SiteTally::default() };
    pairs.count_batch(&tally, &[DONE, ActionOutcome::NotDue, DONE, DONE]);
    assert_eq!(pairs.ledger.extent().tried, 2);
    let first = actions[..2].to_vec();
    drop_waiting(&mut actions, &tally.hits, 1);
    assert_eq!(actions, first);
}

#[test]
fn the_many_sites_of_one_moment_do_not_fill_the_batches() {
    let choice = choice(&[]);
    let visits: Vec<_> = (1..=4).map(at_own_moment).chain((5..200).map(|name| visit(name, false))).collect();
    let mut pairs = table(&choice, &visits);
    let batches = (0..100).map(|seed| pairs.batch(&choice.scenarios()[0], &mut Draw::new(seed, "")));
    let count = batches.filter(|actions| actions.first().is_some_and(|first| name_of(first) <= 4)).count();
    assert!((35..75).contains(&count), "{count} of 100");
}

#[test]
fn a_site_is_expected_in_the_scenarios_that_have_come_to_it() {
    let (mut frequencies, site) = (Frequencies::default(), visit(1, false).situation.site);
    for _ in 0..9 {
        frequencies.add("idle", &SiteTally { visits: [(site, 7)].into(), ..SiteTally::default() });
        frequencies.add("kill", &SiteTally::default());
    }
    let percent = |scenario| 100 * frequencies.expected(scenario, &site).chance / frequencies::CERTAIN;
    assert_eq!((["idle", "kill", "pause"].map(percent), frequencies.expected("kill", &site).visits), ([95, 5, 52], 7));
}
