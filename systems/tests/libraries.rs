//! What libraries owe while faults last, and what their hosts must not hide: single links, faults for good, sizes and options.

use std::collections::BTreeSet;

use noraft_system::Noraft;
use omnipaxos_system::OmniPaxos;
use openraft_system::OpenRaft;
use raft_system::adapter::Adapter;
use raft_system::alpha::Alpha;
use raft_system::current::Current;
use raft_system::{Raft, RaftUpgrade};
use raftbare_system::Raftbare;
use scenarios::{Scenario, ScenarioType};
use sim::base::time::MILLISECOND;
use sim::invariants::diagnosis;
use sim::plan::Target;
use sim::{
    Action, ActionKind, Case, Observation, Outcome, Plan, ReplicaId, ReplicaSet, RunOptions, System, Verdict, When,
    Who, World,
};
use textbook_raft::TextbookRaft;

fn outcomes<S: System>(file: &str, runs: u64) -> Vec<Outcome> {
    let text = std::fs::read_to_string(format!("{}/libraries/{file}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let (scenario, mut world) = (Scenario::from_toml(&text).unwrap().of_system::<S>(), World::of::<S>());
    (1..=runs).map(|seed| world.run(&scenario.random_case(S::NAME, &[], seed), RunOptions::PLAIN)).collect()
}

/// The broken rule without its diagnosis, or `passed` or `vacuous`.
fn result(outcome: &Outcome) -> &'static str {
    match &outcome.verdict {
        Verdict::Passed => "passed",
        Verdict::Vacuous(_) => "vacuous",
        Verdict::Violated(violation) => diagnosis::split(violation.rule).0,
    }
}

fn results<S: System>(file: &str, runs: u64) -> Vec<&'static str> {
    outcomes::<S>(file, runs).iter().map(result).collect::<BTreeSet<_>>().into_iter().collect()
}

/// The baseline with these actions, each at its millisecond.
fn baseline<S: System>(seed: u32, actions: &[(u64, ActionKind)]) -> Case {
    let scenario = ScenarioType::Baseline.create_scenario().of_system::<S>();
    let mut case = scenario.planned_case(S::NAME, &[], &Plan { seed, ..Plan::default() });
    case.actions = actions.iter().map(|(at, what)| Action { when: When::At(at * MILLISECOND), what: *what }).collect();
    case
}

#[test]
fn a_quorum_serves_while_its_leader_is_deaf() {
    assert_eq!(results::<OpenRaft>("leader-deaf", 3), ["a quorum that could serve does not"]);
    assert_eq!(results::<Raft>("leader-deaf", 3), ["passed"]);
    assert_eq!(results::<OmniPaxos>("leader-deaf", 3), ["passed"]);
}

#[test]
fn the_stall_beside_a_deaf_leader_has_a_diagnosis() {
    for outcome in outcomes::<OpenRaft>("leader-deaf", 3) {
        let Verdict::Violated(violation) = outcome.verdict else { panic!("{outcome:?}") };
        let deaf = "a leader without a quorum keeps its followers from electing another";
        assert_eq!(diagnosis::split(violation.rule).1, Some(deaf));
    }
}

/// The baseline has no crash, so only the rule of the step can notice these bugs.
#[test]
fn a_promise_before_its_sync_is_named_without_a_crash() {
    fn with<S: System>(bug: &str) -> &'static str {
        let mut case = baseline::<S>(1, &[]);
        assert_eq!(result(&World::of::<S>().run(&case, RunOptions::PLAIN)), "passed");
        case.bugs.push(bug.to_string());
        result(&World::of::<S>().run(&case, RunOptions::PLAIN))
    }
    let (vote, entry) = ("voted before the vote was durable", "acknowledged an entry before it was durable");
    assert_eq!(with::<TextbookRaft>("vote-sent-early"), vote);
    assert_eq!(with::<TextbookRaft>("append-acknowledged-early"), entry);
    assert_eq!(with::<Raft>("vote-not-synced"), vote);
    assert_eq!(with::<OmniPaxos>("sync-left-out"), vote);
    assert_eq!(with::<OpenRaft>("answered-before-durable"), vote);
}

#[test]
fn openraft_replaces_a_leader_that_is_gone() {
    assert_eq!(results::<OpenRaft>("leader-gone", 20), ["passed"]);
}

#[test]
fn a_quorum_serves_whatever_fault_the_leader_has_for_good() {
    fn with<S: System>(what: ActionKind) -> (&'static str, u32) {
        let outcome = World::of::<S>().run(&baseline::<S>(1, &[(450, what)]), RunOptions::PLAIN);
        (result(&outcome), outcome.actions_done)
    }
    let (target, none, all) = (Target::Primary, ReplicaSet(0), ReplicaSet(0b111));
    for what in [ActionKind::Kill { target }, ActionKind::Strand { target, hears: none, reaches: none }] {
        let all = [with::<Raft>, with::<OpenRaft>, with::<OmniPaxos>, with::<Noraft>, with::<TextbookRaft>];
        assert_eq!(all.map(|with| with(what)), [("passed", 1); 5], "{what}");
    }
    let deaf = ActionKind::Strand { target, hears: none, reaches: all };
    assert_eq!([with::<Raft>(deaf), with::<OmniPaxos>(deaf)], [("passed", 1); 2]);
    assert_eq!(with::<OpenRaft>(deaf), ("a quorum does not serve beside a replica with some links", 1));
    assert_eq!(with::<Noraft>(deaf), ("passed", 0), "it does not promise that");
}

#[test]
fn a_killed_replica_stays_down_and_a_quorum_is_left() {
    let kill = |id| ActionKind::Kill { target: Target::Replica(ReplicaId(id)) };
    let mut world = World::of::<Raft>();
    let outcome = world.run(&baseline::<Raft>(1, &[(450, kill(0)), (500, kill(1))]), RunOptions::RECORDED);
    assert_eq!((result(&outcome), outcome.actions_done, outcome.actions_skipped), ("passed", 1, 1));
    assert!(world.trace().recorded().iter().all(|seen| seen.what != Observation::Restarted));
}

#[test]
fn a_rival_follows_the_winner() {
    assert_eq!(results::<Raftbare>("rivals", 60), ["left a primary that it hears", "passed"]);
    assert_eq!(results::<Noraft>("rivals", 60), ["passed"]);
}

#[test]
fn omnipaxos_serves_without_one_link() {
    assert!(
        outcomes::<OmniPaxos>("one-link", 5)
            .iter()
            .all(|outcome| (result(outcome), outcome.actions_done) == ("passed", 2))
    );
}

#[test]
fn openraft_commits_nothing_if_answers_are_slower_than_its_heartbeats() {
    assert_eq!(results::<OpenRaft>("slow-answers", 1), ["requests are not answered"]);
}

#[test]
fn entries_take_their_time_on_a_narrow_link() {
    fn is_slow<S: System>() -> bool {
        outcomes::<S>("narrow-links", 2)
            .iter()
            .all(|outcome| outcome.service.latencies.percentile(50) >= 20 * MILLISECOND)
    }
    let all = [is_slow::<Raft>, is_slow::<OpenRaft>, is_slow::<OmniPaxos>, is_slow::<Noraft>, is_slow::<TextbookRaft>];
    assert_eq!(all.map(|is_slow| is_slow()), [true; 5]);
}

/// The cases of the baseline whose plans begin with other options.
fn tuned<S: System>() -> impl Iterator<Item = Case> {
    let scenario = ScenarioType::Baseline.create_scenario().of_system::<S>();
    (1..=40).map(move |draws| {
        let actions = vec![Action { when: When::At(0), what: ActionKind::Tune { draws } }];
        scenario.planned_case(S::NAME, &[], &Plan { seed: draws.into(), actions, ..Plan::default() })
    })
}

#[test]
fn options_reach_the_library_and_are_reported() {
    fn reported<S: System>() -> usize {
        let (mut world, mut options) = (World::of::<S>(), BTreeSet::new());
        for mut case in tuned::<S>() {
            // raft's finding 3.
            case.config.cluster.preferred_leader = 0;
            assert_eq!(result(&world.run(&case, RunOptions::RECORDED)), "passed", "{} {:?}", S::NAME, case.actions);
            let custom = |seen: &sim::Seen| {
                if let Observation::Custom { what } = seen.what { Some(what.to_string()) } else { None }
            };
            options.extend(world.trace().recorded().iter().find_map(custom));
        }
        options.len()
    }
    assert!(reported::<Raft>() > 20 && reported::<OpenRaft>() > 20);
    assert_eq!(reported::<OmniPaxos>(), 11);
    let untuned = baseline::<Raft>(1, &[]).config.cluster;
    assert_eq!((untuned.inflight_max, untuned.preferred_leader), (256, 0), "a stored input keeps its meaning");
    let reads: BTreeSet<_> = tuned::<Raft>().map(|case| case.config.cluster.reads_past_log).collect();
    assert_eq!(reads, BTreeSet::from([0, 1, 2, 3]));
}

#[test]
fn some_options_make_a_cluster_of_four() {
    let quorums = |case: Case| (case.config.cluster.replicas, case.config.cluster.replication_quorum);
    assert_eq!(tuned::<OpenRaft>().map(quorums).collect::<BTreeSet<_>>(), BTreeSet::from([(3, 2), (4, 3)]));
}

#[test]
fn followers_of_raft_answer_reads() {
    let mut case = baseline::<Raft>(1, &[]);
    (case.config.cluster.reads_past_log, case.config.workload.reads) = (3, 1_000_000);
    case.config.workload.clients = 1;
    case.marks.clear();
    let mut world = World::of::<Raft>();
    assert_eq!(result(&world.run(&case, RunOptions::RECORDED)), "passed");
    let (mut asked, mut served) = (BTreeSet::new(), false);
    for seen in world.trace().recorded() {
        match (seen.who, seen.what) {
            (_, Observation::Answered { .. }) => served = true,
            (_, Observation::Retried { .. }) => assert!(!served, "each replica answers"),
            (Who::Replica(id), Observation::Delivered { from, .. }) if id == from && served => drop(asked.insert(id)),
            (_, Observation::Executed { operation: Some(operation), .. }) => {
                assert!(!matches!(operation.kind, sim::OperationKind::Get { .. }), "no such read is in the log");
            }
            _ => {}
        }
    }
    assert_eq!(asked.len(), 3);
}

/// Each is a needle or needs a search if only its consequence counts.
#[test]
fn wrong_steps_of_the_textbook_are_named_within_a_few_runs() {
    let mut world = World::of::<TextbookRaft>();
    for (bug, scenario, rule) in [
        ("any-round-counts", ScenarioType::Baseline, "a read was answered before a quorum had confirmed the primary"),
        (
            "deposed-leader-truncates",
            ScenarioType::PrimaryAbdicatePartition,
            "dropped an entry that it had acknowledged in this view",
        ),
        ("follower-keeps-requests", ScenarioType::ClientSessionViewChangeLockout, "a backup forwards no request"),
        ("longest-log-wins", ScenarioType::ClientSessionViewChangeLockout, "voted for a candidate with an older log"),
    ] {
        let scenario = scenario.create_scenario().of_system::<TextbookRaft>();
        let mut run = |bugs: &[String], seed| {
            result(&world.run(&scenario.random_case(TextbookRaft::NAME, bugs, seed), RunOptions::PLAIN))
        };
        let seed = (0..50).find(|seed| run(&[bug.to_string()], *seed) == rule).expect(bug);
        assert!(["passed", "vacuous"].contains(&run(&[], seed)), "{bug}");
    }
}

/// The administrator has to ask just after an election.
#[test]
fn a_change_of_the_members_before_a_commit_is_named() {
    let scenario = ScenarioType::ReconfigDuringPartition.create_scenario().of_system::<TextbookRaft>();
    let mut world = World::of::<TextbookRaft>();
    let mut run = |bugs: &[String], seed| {
        result(&world.run(&scenario.random_case(TextbookRaft::NAME, bugs, seed), RunOptions::PLAIN))
    };
    let (bugs, rule) =
        (["changes-before-commit".to_string()], "changed the members before it had committed in its view");
    let seed = (0..500).find(|seed| run(&bugs, *seed) == rule).expect("about one run in forty shows it");
    assert!(["passed", "vacuous"].contains(&run(&[], seed)));
}

#[test]
fn two_versions_of_raft_serve_during_a_rolling_upgrade() {
    assert_eq!(results::<RaftUpgrade>("rolling-upgrade", 20), ["passed"]);
}

#[test]
fn an_upgrade_has_the_bug_of_its_old_version() {
    struct Unsynced;
    impl host::Versions for Unsynced {
        const NAME: &'static str = "unsynced";
        type Old = Adapter<Alpha>;
        type New = Adapter<Current>;
    }
    let results = results::<host::Host<host::Upgrade<Unsynced>>>("rolling-upgrade", 20);
    assert!(results.contains(&"acknowledged an entry before it was durable"), "{results:?}");
}

#[test]
fn openraft_stops_at_a_failed_write_and_is_restarted() {
    let fail = ActionKind::DiskError { target: Target::Primary, per_mille: 1000, duration: 100 * MILLISECOND };
    let mut world = World::of::<OpenRaft>();
    assert_eq!(result(&world.run(&baseline::<OpenRaft>(1, &[(450, fail)]), RunOptions::RECORDED)), "passed");
    assert!(world.trace().recorded().iter().any(|seen| seen.what == Observation::Crashed));
}
