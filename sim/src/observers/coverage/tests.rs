//! Tests of the coverage map.

use super::regions::HOW_FAR;
use super::*;
use crate::config::spec::Cluster;
use crate::protocol::lie::{Field, How, LieClass};
use crate::protocol::observation::{Fault, RejectReason, Who};
use Observation as O;

/// The slots that a stream of observations reaches. If `liar` is set, replica 2 is a liar.
fn reached(liar: bool, stream: &[(u8, Observation)]) -> Vec<u32> {
    let mut coverage = Coverage::default();
    let mut cluster_view = ClusterView::default();
    run(&mut coverage, &mut cluster_view, liar, stream);
    let mut reached = coverage.reached().to_vec();
    reached.sort_unstable();
    let count = reached.len();
    reached.dedup();
    assert_eq!(reached.len(), count, "each slot once");
    reached
}

fn run(coverage: &mut Coverage, cluster_view: &mut ClusterView, liar: bool, stream: &[(u8, Observation)]) {
    let liars = ReplicaSet(u8::from(liar) << 2);
    coverage.reset(&Config::default(), liars);
    cluster_view.reset(&Config::default(), liars);
    for (replica, what) in stream {
        let seen = Seen { at: 0, event: 0, who: Who::Replica(ReplicaId(*replica)), what: *what };
        cluster_view.apply(&seen);
        coverage.observe(&seen, cluster_view);
    }
}

fn within(region: Region, slots: &[u32]) -> usize {
    slots.iter().filter(|slot| (region.start..region.start + region.size).contains(slot)).count()
}

fn appended(op: u64, entry: u128) -> Observation {
    O::Appended { op, view: 0, entry, parent: 0 }
}

#[test]
fn the_regions_fill_the_map_without_overlap() {
    let mut end = 0;
    for region in REGIONS {
        assert_eq!(region.start, end, "{}", region.name);
        end += region.size;
    }
    assert_eq!(end as usize, MAP_SIZE);
    const { assert!(3 << (GROUPS - 1) <= CLUSTERS.size, "none, one or several down, and a bit for each other group") };
    assert!(ROLES * OUTCOME_COUNT * MessageKind::ALL.len() as u32 <= OUTCOMES.size);
    assert!(7 * ROLES * MessageKind::ALL.len() as u32 <= LATE.size);
    assert!(WAYPOINTS.len() <= GOAL && MET < WAYPOINT_SLOTS);
    assert_eq!(OUTCOME_DROPPED + DropReason::Full as u32 + 1, OUTCOME_REJECTED);
    assert!(
        EFFECT_REJECTED + (RejectReason::ReconfigurationUnderWay as u32) < 128,
        "effects fit into the bits of a cause"
    );
}

#[test]
fn a_counter_grows_step_by_step_at_first_and_stays_within_its_slots() {
    assert!((0..=16).all(|value| step(value) == value as u32));
    assert!((0..10_000).all(|value| step(value) <= step(value + 1)));
    assert_eq!((step(23), step(24), step(31), step(32)), (16, 17, 17, 18));
    assert_eq!(waypoint(slot_of_waypoint(3, step(u64::MAX))), Some((3, WAYPOINT_SLOTS - 1)));
    assert_eq!(waypoint(HOW_FAR.start + Waypoint::Lag as u32 * WAYPOINT_SLOTS + 3), Some((Waypoint::Lag as usize, 3)));
    assert_eq!(waypoint(HOW_FAR.start - 1), None);
    assert_eq!(waypoint(MAP_SIZE as u32), None);
}

#[test]
fn crashes_count_in_a_row_until_the_replica_is_normal_again() {
    let normal = O::StatusChanged { status: Status::Normal, view: 0, primary: false };
    let far = |stream: &[(u8, Observation)]| {
        let counters = reached(false, stream).into_iter().filter_map(waypoint);
        counters.filter(|(counter, _)| *counter == Waypoint::CrashesInARow as usize).map(|(_, far)| far).max()
    };
    assert_eq!(far(&[(0, normal)]), None);
    assert_eq!(far(&[(0, normal), (0, O::Crashed), (0, O::Crashed), (0, O::Crashed)]), Some(3));
    assert_eq!(far(&[(0, O::Crashed), (0, normal), (0, O::Crashed)]), Some(1));
    assert_eq!(far(&[(0, O::Crashed), (1, O::Crashed), (0, O::Crashed), (1, normal)]), Some(2), "each by itself");
}

#[test]
fn who_is_who_does_not_count() {
    let stream = |a, b| {
        vec![
            (a, O::StatusChanged { status: Status::Normal, view: 0, primary: true }),
            (b, O::StatusChanged { status: Status::Normal, view: 0, primary: false }),
            (a, appended(1, 1)),
            (b, appended(1, 1)),
            (a, O::Committed { op: 1, entry: 1 }),
            (b, O::ViewChangeStarted { view: 1 }),
            (a, O::Injected { fault: Fault::Crash }),
            (a, O::Crashed),
            (b, O::Rejected { kind: MessageKind::Prepare, why: RejectReason::OldView }),
        ]
    };
    assert_eq!(reached(false, &stream(0, 1)), reached(false, &stream(2, 0)));
    assert_ne!(reached(false, &stream(0, 1)), reached(true, &stream(2, 0)), "but a liar does");
}

#[test]
fn who_is_down_is_just_that() {
    let normal = |id| (id, O::StatusChanged { status: Status::Normal, view: 0, primary: false });
    let crashed = |what: &[(u8, Observation)]| {
        let mut coverage = Coverage::default();
        run(
            &mut coverage,
            &mut ClusterView::default(),
            false,
            &[&[normal(0), normal(1)], what, &[(1, O::Crashed)]].concat(),
        );
        coverage.cluster
    };
    assert_eq!(crashed(&[]), crashed(&[(1, O::ViewChangeStarted { view: 0 })]), "what it did before is forgotten");
    assert_ne!(crashed(&[]), crashed(&[(0, O::ViewChangeStarted { view: 0 })]), "what the others do is not");
}

#[test]
fn a_cluster_is_what_there_is_and_several_that_are_down_are_alike() {
    let mut seen = std::collections::BTreeSet::new();
    for fine in (0..1 << 17).filter(|fine| fine >> 6 & 3 <= Status::Recovering as u32) {
        let groups = groups(fine);
        assert!(groups > 0 && groups >> GROUPS == 0, "{fine:b}");
        assert_eq!((groups & 0x7FF).count_ones(), 1, "one thing at a time: {fine:b}");
        seen.insert(groups);
    }
    assert_eq!(seen.len(), 3 + 8 * 4, "down, loading, no member, and each role, view, log and membership");
    let cluster = |down: &[u8]| {
        let mut coverage = Coverage::default();
        let config = Config { cluster: Cluster { replicas: 5, ..Config::default().cluster }, ..Config::default() };
        let mut cluster_view = ClusterView::default();
        coverage.reset(&config, ReplicaSet::default());
        cluster_view.reset(&config, ReplicaSet::default());
        for replica in down {
            let seen = Seen { at: 0, event: 0, who: Who::Replica(ReplicaId(*replica)), what: O::Crashed };
            cluster_view.apply(&seen);
            coverage.observe(&seen, &cluster_view);
        }
        (coverage.cluster, coverage.members[DOWN])
    };
    assert_eq!(cluster(&[1]), cluster(&[4]));
    assert_ne!(cluster(&[1]).0, cluster(&[1, 2]).0);
    assert_eq!((cluster(&[1, 2]).0, cluster(&[1, 2, 3]).1), (cluster(&[1, 2, 3]).0, 3));
}

#[test]
fn another_log_than_the_committed_one_is_noticed_both_ways_and_forgotten_when_cut_off() {
    let commit = (0, O::Committed { op: 1, entry: 1 });
    let mut coverage = Coverage::default();
    let mut cluster_view = ClusterView::default();
    for (stream, at) in [
        ([(0, appended(1, 1)), (1, appended(1, 7)), commit], 1),
        ([(0, appended(1, 1)), commit, (1, appended(1, 7))], 1),
        ([(0, appended(1, 1)), commit, (1, appended(1, 1))], u64::MAX),
    ] {
        run(&mut coverage, &mut cluster_view, false, &stream);
        assert_eq!(coverage.diverged[1], at);
    }
    let cut = [(1, appended(1, 7)), (0, appended(1, 1)), commit, (1, O::Truncated { op: 0 })];
    run(&mut coverage, &mut cluster_view, false, &cut);
    assert_eq!(coverage.diverged[1], u64::MAX);
}

#[test]
fn effects_follow_causes_once_each() {
    let lie = O::Lied {
        kind: MessageKind::DoViewChange,
        field: Field::Commit,
        how: How::Increase,
        class: LieClass::FalseClaim,
    };
    let rejected = O::Rejected { kind: MessageKind::DoViewChange, why: RejectReason::UnprovenCommit };
    let slots = reached(true, &[(0, rejected), (2, lie), (0, rejected), (1, rejected), (2, lie), (0, rejected)]);
    assert_eq!((within(LIES, &slots), within(EFFECTS, &slots)), (1, 1));
    let two = [(2, lie), (0, O::Injected { fault: Fault::Pause }), (1, O::Truncated { op: 0 })];
    assert_eq!(within(EFFECTS, &reached(true, &two)), 2);
}

#[test]
fn a_reset_forgets_everything() {
    let stream = [
        (0, appended(1, 1)),
        (1, appended(1, 2)),
        (0, O::Committed { op: 1, entry: 1 }),
        (1, O::Injected { fault: Fault::Crash }),
        (1, O::Crashed),
        (2, O::ViewChangeStarted { view: 9 }),
    ];
    let mut coverage = Coverage::default();
    let mut cluster_view = ClusterView::default();
    run(&mut coverage, &mut cluster_view, false, &stream);
    let first = coverage.reached().to_vec();
    run(&mut coverage, &mut cluster_view, true, &stream[..1]);
    run(&mut coverage, &mut cluster_view, false, &stream);
    assert_eq!(coverage.reached(), first);
    assert!(within(CLUSTERS, &first) >= 3 && within(TRANSITIONS, &first) >= 3);
}

#[test]
fn a_message_is_late_after_a_newer_one_or_a_change_of_view() {
    let late = |changes: Option<u8>, numbers: &[u32]| {
        let (mut coverage, mut cluster_view) = (Coverage::default(), ClusterView::default());
        run(&mut coverage, &mut cluster_view, false, &[]);
        coverage.sent = 2;
        if let Some(id) = changes {
            let what = O::ViewChangeStarted { view: 1 };
            let seen = Seen { at: 0, event: 0, who: Who::Replica(ReplicaId(id)), what };
            coverage.observe(&seen, &cluster_view);
        }
        for number in numbers {
            coverage.arrives(ReplicaId(0), ReplicaId(1), *number, MessageKind::Prepare, &cluster_view);
        }
        coverage.reached().iter().copied().filter(|slot| within(LATE, &[*slot]) == 1).collect::<Vec<_>>()
    };
    assert_eq!(late(None, &[0, 1, 1]), [0_u32; 0], "in order, and one twice");
    assert_eq!(late(Some(2), &[0, 1]), [0_u32; 0], "the change is that of another replica");
    assert_eq!(late(Some(0), &[2]), [0_u32; 0], "sent after the change");
    let kinds = [late(None, &[1, 0]), late(Some(0), &[0]), late(Some(1), &[0])];
    assert!(kinds.iter().all(|slots| slots.len() == 1), "{kinds:?}");
    assert!(kinds[0] != kinds[1] && kinds[1] != kinds[2] && kinds[2] != kinds[0], "{kinds:?}");
}

#[test]
fn a_step_is_what_a_replica_did_in_one_event_and_what_was_unsynced_when_it_promised() {
    let step = |event: u64, stream: &[(u8, Observation)], unsynced: u8| {
        let mut coverage = Coverage::default();
        run(&mut coverage, &mut ClusterView::default(), false, stream);
        coverage.step_ends(ReplicaId(1), 0, event, || unsynced);
        coverage.reached().iter().copied().find(|slot| *slot >= STEPS.start)
    };
    let sent = |to, kind| (1, O::Sent { to: ReplicaId(to), kind });
    let (commit, promise) = (sent(0, MessageKind::Commit), (1, O::Acknowledged { view: 0, op: 0, entry: 0 }));
    assert_eq!(step(0, &[commit], 0), step(0, &[commit, sent(2, MessageKind::Commit)], 1));
    assert_ne!(step(0, &[commit], 0), step(0, &[commit, sent(0, MessageKind::Prepare)], 0));
    assert_ne!(step(0, &[promise], 0), step(0, &[promise], 1));
    assert_eq!(step(1, &[commit], 0), None, "it was observed in another event");
}

#[test]
fn a_moment_names_the_replica_and_counts_the_faults_before_it() {
    let injected = |fault| (0, O::Injected { fault });
    let stream = [injected(Fault::Pause), injected(Fault::BitFlip), (2, O::Crashed)];
    let mut coverage = Coverage::default();
    for _ in 0..2 {
        run(&mut coverage, &mut ClusterView::default(), false, &stream);
        assert_eq!(coverage.moments().last(), Some(&Moment { at: 0, replica: Some(ReplicaId(2)), faults: 11 }));
    }
    run(&mut coverage, &mut ClusterView::default(), false, &[(0, O::Healed), (2, O::Crashed)]);
    assert_eq!(coverage.moments().last().map(|moment| moment.faults), Some(u16::MAX), "any other moment is better");
}
