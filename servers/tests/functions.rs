//! The breakpoints at the functions of a server change nothing in a run.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::mpsc::channel;

use scenarios::Scenario;
use scenarios::described::{Description, Inspection};
use servers::Servers;
use sim::base::time::MILLISECOND;
use sim::observers::outcomes::ActionOutcome;
use sim::observers::sites::{SiteKind, SiteVisit};
use sim::plan::at_site::AtSite;
use sim::plan::label::Label;
use sim::{Action, ActionKind, Case, Plan, RunOptions, System, Target, When};

/// Two nodes of `store.c`, which a shell starts.
fn cluster() -> (tempfile::TempDir, &'static dyn Description) {
    let (here, source) = (tempfile::tempdir().unwrap(), concat!(env!("CARGO_MANIFEST_DIR"), "/tests/store.c"));
    let mut compiler = Command::new("cc");
    assert!(compiler.args(["-w", "-pthread", source, "-o", "store"]).current_dir(&here).status().unwrap().success());
    let text = "nodes = 2\nmaelstrom = true\ncrashes = true\nworkload = 'set'\ncalm = '50ms'
        node = \"sh -c 'mkdir -p folder; exec {here}/store nosy'\"";
    let cluster = Box::leak(servers::describe(text, &here.path().join("cluster.toml")).unwrap());
    (here, cluster)
}

fn at(milliseconds: u64, what: ActionKind) -> Action {
    Action { when: When::At(milliseconds * MILLISECOND), what }
}

fn case(cluster: &'static dyn Description, actions: Vec<Action>) -> Case {
    let scenario = Scenario::find("mixed").unwrap().of_system::<Servers>().in_layout(cluster.layout());
    let mut case = scenario.planned_case(Servers::NAME, &[], &Plan { bare: true, ..Plan::default() });
    case.actions = actions;
    case
}

/// It has a restart, a branch, and in some runs an action that waits for a function.
fn eventful(cluster: &'static dyn Description, number: u16) -> Case {
    let mut actions = vec![
        at(40, ActionKind::Crash { target: Target::Primary, down: 10 * MILLISECOND }),
        at(80, ActionKind::Branch { draws: number }),
        at(400, ActionKind::Heal),
    ];
    let (name, count) = (Label::of("before the function `field`"), 1 + number as u8 / 2);
    let site = AtSite { name, replica: None, count, delay: u64::from(number % 2) * MILLISECOND };
    let what = ActionKind::HoldThread { target: Target::Subject, duration: MILLISECOND };
    actions.extend(number.is_multiple_of(3).then_some(Action { when: site.into(), what }));
    case(cluster, actions)
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_runs_of_a_search_equal_those_without_breakpoints() {
    let ((_here, cluster), (news, entered)) = (cluster(), channel());
    let (mut searching, mut plain) = (cluster.world_of_search(news), cluster.world(Inspection::default()));
    searching.keep_snapshots(2, usize::MAX);
    let entries =
        |visits: &[SiteVisit]| visits.iter().filter(|it| it.situation.site.site_kind == SiteKind::Enter).count();
    let mut counts = Vec::new();
    for number in 1..=64 {
        let case = eventful(cluster, number);
        let outcome = searching.run(&case, RunOptions::PLAIN);
        assert_eq!(outcome, plain.run(&case, RunOptions::PLAIN), "run {number}");
        assert_eq!(searching.reached(), plain.reached(), "run {number}");
        assert!(searching.cut_off().is_none() && (searching.resumed() > 0) == (number > 1), "run {number}");
        assert!(searching.outcomes().actions().iter().all(|it| matches!(it, ActionOutcome::Done { .. })));
        assert_eq!(entries(SiteVisit::of(plain.trace())) > 0, number % 3 == 0, "run {number}");
        counts.push(entries(SiteVisit::of(searching.trace())));
    }
    assert!(
        counts[0] > 5 && counts[61] < counts[0] / 2 && counts[63] > 5,
        "most runs skip known functions: {counts:?}"
    );

    let entered: Vec<_> = entered.try_iter().collect();
    assert!(entered.iter().all(|it| it.functions.program.ends_with("/store")), "the shell and `mkdir` are left out");
    let names: BTreeSet<_> = entered.iter().filter_map(|it| Some(&*it.functions.names[it.function?].1)).collect();
    assert!(
        ["main", "applier", "on_signal", "in_child", "after_exec"].iter().all(|it| names.contains(it)),
        "{names:?}"
    );
    assert!(!names.contains("never_called"));
}

#[test]
fn an_action_that_waits_in_vain_changes_nothing_and_a_visit_leads_back_to_its_function() {
    let (_here, cluster) = cluster();
    let (mut searching, mut plain) = (cluster.world_of_search(channel().0), cluster.world(Inspection::default()));
    let hold = ActionKind::HoldThread { target: Target::Subject, duration: MILLISECOND };
    let [stepped, without] = ["add", "no_such_function"].map(|name| {
        let name = Label::of(&format!("before the function `{name}`"));
        let when = AtSite { name, replica: None, count: u8::MAX, delay: 0 }.into();
        plain.run(&case(cluster, vec![Action { when, what: hold }, at(200, ActionKind::Heal)]), RunOptions::PLAIN)
    });
    assert_eq!(stepped, without);

    searching.run(&case(cluster, vec![at(400, ActionKind::Heal)]), RunOptions::PLAIN);
    let visits = SiteVisit::of(searching.trace()).iter().filter(|it| it.situation.site.site_kind == SiteKind::Enter);
    assert!(visits.clone().count() > 5);
    for visit in visits {
        let branch = Action { when: When::At(visit.since), what: ActionKind::Branch { draws: 0 } };
        let actions = vec![branch, Action { when: visit.at_site.into(), what: hold }, at(400, ActionKind::Heal)];
        plain.run(&case(cluster, actions), RunOptions::PLAIN);
        let outcome = plain.outcomes().actions()[1];
        assert!(
            matches!(outcome, ActionOutcome::Done { at, .. } if at <= visit.since + MILLISECOND),
            "{visit:?}: {outcome:?}"
        );
    }
}
