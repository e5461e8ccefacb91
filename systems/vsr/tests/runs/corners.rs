//! Situations that random runs hardly reach.

use scenarios::Scenario;
use sim::base::time::MILLISECOND;
use sim::config::spec::Cluster;
use sim::plan::round::{Group, Round};
use sim::plan::{Target, Trigger};
use sim::{RunOptions, When};

use sim::{
    Action, ActionKind, Case, Config, Field, How, Lie, MessageKind, Observation, ReplicaId, ReplicaSet, Verdict, World,
};
use vsr::Vsr;

const RUNS: u64 = 10;
const LOG: u8 = 0;
const CHECKPOINTS: u8 = 4;

fn at(ms: u64, what: ActionKind) -> Action {
    Action { when: When::At(ms * MILLISECOND), what }
}

fn replica(id: u8) -> Target {
    Target::Replica(ReplicaId(id))
}

fn twins(side: u8, ms: u64) -> ActionKind {
    ActionKind::Twins { side: ReplicaSet(side), duration: ms * MILLISECOND }
}

fn isolate(id: u8, ms: u64) -> ActionKind {
    ActionKind::Isolate { target: replica(id), duration: ms * MILLISECOND }
}

fn damage(id: u8, zone: u8) -> ActionKind {
    ActionKind::BitFlip { target: replica(id), zone, record: 0, bit: 20 }
}

fn restart(id: u8) -> ActionKind {
    ActionKind::Crash { target: replica(id), down: MILLISECOND }
}

/// Each client sends a request every `think` ms.
fn config(cluster: Cluster, clients: u16, requests: u32, think: u64) -> Config {
    let mut config = Config { cluster, ..Config::default() };
    (config.workload.clients, config.workload.requests) = (clients, requests);
    (config.workload.think_min, config.workload.think_max) = (think * MILLISECOND, think * MILLISECOND);
    config
}

fn plain() -> Cluster {
    Config::default().cluster
}

/// It survives a primary that runs twice. Replica 0 lies.
fn with_liar() -> Cluster {
    Cluster { replicas: 6, replication_quorum: 5, view_change_quorum: 5, byzantine: 1, ..plain() }
}

fn with_scrubber() -> Cluster {
    Cluster { scrub_iops: 100, scrub_tour_max: 600 * MILLISECOND, checkpoint_interval: 8, log_slots: 64, ..plain() }
}

/// Requires that each run passes, and that some have an observation that `is_reached` accepts.
#[track_caller]
fn passes(config: &Config, actions: &[Action], is_reached: impl Fn(Observation) -> bool) {
    let mut world = World::of::<Vsr>();
    let mut was_reached = false;
    for seed in 1..=RUNS {
        let case = Case {
            system: "vsr".into(),
            scenario: "corner".into(),
            config: config.clone(),
            seed,
            liars: ReplicaSet(config.cluster.byzantine),
            actions: actions.to_vec(),
            bugs: Vec::new(),
            marks: Vec::new(),
            ..Case::default()
        };
        assert_eq!(world.run(&case, RunOptions::RECORDED).verdict, Verdict::Passed, "seed {seed}");
        was_reached |= world.trace().recorded().iter().any(|seen| is_reached(seen.what));
    }
    assert!(was_reached, "no run reaches the situation");
}

fn is_damage(what: Observation) -> bool {
    matches!(what, Observation::Damaged { .. })
}

#[test]
fn a_primary_at_which_nothing_waits_follows_the_votes_for_a_later_view() {
    let (file, mut world) = (include_str!("left-behind-primary.toml"), World::of::<Vsr>());
    let without = |key: &str| file.replace(&format!("\n{key}"), "\n#");
    for text in [file.into(), without("sessions_max"), without("commit_stall_timeout")] {
        let scenario = Scenario::from_toml(&text).expect("a scenario");
        for seed in 1..=RUNS {
            let verdict = world.run(&scenario.random_case("vsr", &[], seed), RunOptions::PLAIN).verdict;
            assert_eq!(verdict, Verdict::Passed, "seed {seed}\n{text}");
        }
    }
}

/// Replicas 1, 2, 4 and 5 commit op 9 with the primary, whose twin gives replica 3 another entry. Replica 5 loses its
/// log, and meets the twin. With the twin's log, it would outvote replicas 1 and 2 in a view change without replica 4.
#[test]
fn a_replica_that_has_lost_its_log_does_not_take_another_from_the_same_primary() {
    let config = config(Cluster { checkpoint_interval: 8, log_slots: 64, ..with_liar() }, 2, 12, 100);
    let actions = [
        at(470, twins(0b00_1000, 2000)),
        at(700, twins(0b10_1000, 2000)),
        at(700, damage(5, CHECKPOINTS)),
        at(700, restart(5)),
        at(800, isolate(4, 1000)),
        at(800, twins(0b10_1110, 2000)),
        at(1900, isolate(4, 1)),
    ];
    passes(&config, &actions, is_damage);
}

/// The primary works, so only the replica itself can ask for the view that it needs.
#[test]
fn where_replicas_may_lie_a_lost_log_comes_back_with_the_next_view() {
    let config = config(Cluster { checkpoint_interval: 8, log_slots: 64, ..with_liar() }, 1, 12, 10);
    let actions = [at(400, damage(5, CHECKPOINTS)), at(400, restart(5))];
    passes(&config, &actions, |what| matches!(what, Observation::ViewStarted { view: 1, .. }));
}

/// Replica 3 restarts with a hole at an op that is not committed yet, and the primary sends a log without that op. No
/// scrubber asks for the entry. With checkpoints, the primary has dropped it when it hears from replica 3 again.
#[test]
fn a_hole_that_a_lying_primary_leaves_open_is_filled_later() {
    let lie =
        Lie { kind: MessageKind::StartView, field: Field::Tail, how: How::Truncate, amount: 1, to: None, count: 1 };
    let actions = [
        at(50, ActionKind::Partition { side: ReplicaSet(0b1_0100), duration: 60 * MILLISECOND }),
        at(100, ActionKind::Lie(lie)),
        at(100, damage(3, LOG)),
        at(100, restart(3)),
        at(110, ActionKind::Cut { target: replica(3), outgoing: true, duration: 500 * MILLISECOND }),
    ];
    passes(&config(with_liar(), 1, 18, 10), &actions, is_damage);
    let config = config(Cluster { checkpoint_interval: 8, log_slots: 64, ..with_liar() }, 1, 18, 10);
    passes(&config, &actions, |what| matches!(what, Observation::StateInstalled { op: 16, last: 18, .. }));
}

/// The second restart finds the loss on record, and a part of the log that the replica was given since.
#[test]
fn the_scrubber_completes_its_tours_while_the_log_is_not_trusted() {
    let after_start = |delay, what| {
        let when = When::After { watch: Trigger::ViewStarted, replica: Some(ReplicaId(2)), count: 1, delay };
        Action { when, what }
    };
    let mut config = config(with_scrubber(), 1, 12, 1);
    (config.disk.latency_min, config.disk.latency_max) = (MILLISECOND, MILLISECOND);
    let actions = [
        at(300, damage(2, CHECKPOINTS)),
        at(300, restart(2)),
        after_start(0, isolate(2, 2000)),
        after_start(3 * MILLISECOND / 2, restart(2)),
        at(1900, isolate(2, 1)),
    ];
    passes(&config, &actions, |what| matches!(what, Observation::Damaged { op: 13 }));
}

#[test]
fn a_scrubber_owes_no_tour_while_a_round_holds_its_disk_or_its_timers() {
    let waits = Round { wait: 300 * MILLISECOND, ..Round::PLAIN };
    let held = Group::Replicas(ReplicaSet(0b100));
    for round in [Round { stalled_disks: held, ..waits }, Round { stopped_timers: held, ..waits }] {
        let actions = [Action { when: When::InOrder, what: round.into() }; 8];
        passes(&config(with_scrubber(), 1, 12, 1), &actions, |what| matches!(what, Observation::ScrubTourStarted));
    }
}

/// Its log is full, since its disk writes no checkpoint. It keeps as many further entries as it may request.
#[test]
fn a_backup_may_hold_more_entries_than_its_log_has_slots() {
    let config = config(Cluster { pipeline_max: 1, checkpoint_interval: 2, log_slots: 8, ..plain() }, 1, 80, 1);
    let slow = ActionKind::DiskSlow { target: replica(2), extra: 2000 * MILLISECOND, duration: 2000 * MILLISECOND };
    passes(&config, &[at(20, slow)], |what| matches!(what, Observation::Holding { items: 29.., .. }));
}
