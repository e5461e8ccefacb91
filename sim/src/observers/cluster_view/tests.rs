//! The view of the cluster after single observations.

use super::*;
use crate::protocol::observation::Fault;
use Observation as O;

fn cluster_view(liars: ReplicaSet) -> ClusterView {
    let mut cluster_view = ClusterView::default();
    cluster_view.reset(&Config::default(), liars);
    cluster_view
}

fn see(cluster_view: &mut ClusterView, replica: u8, what: Observation) {
    cluster_view.apply(&Seen { at: 0, event: 0, who: Who::Replica(ReplicaId(replica)), what });
}

fn fill(cluster_view: &mut ClusterView, replica: u8, entries: std::ops::RangeInclusive<u64>) {
    for op in entries {
        let entry = EntryHash::from(op);
        see(cluster_view, replica, O::Appended { op, view: 0, entry, parent: entry - 1 });
    }
}

#[test]
fn a_truncation_takes_a_promise_back_but_a_restart_does_not() {
    let mut s = cluster_view(ReplicaSet::default());
    fill(&mut s, 1, 1..=5);
    see(&mut s, 1, O::Acknowledged { view: 2, op: 5, entry: 5 });
    see(&mut s, 1, O::Acknowledged { view: 2, op: 3, entry: 3 });
    assert_eq!(s.replicas[1].acknowledged, Some((2, 5, 5)), "a repeated, lower promise changes nothing");
    see(&mut s, 1, O::Truncated { op: 4 });
    assert_eq!(s.replicas[1].acknowledged, Some((2, 4, 4)));

    see(&mut s, 1, O::Crashed);
    assert!(!s.replicas[1].up);
    see(&mut s, 1, O::Restarted);
    see(&mut s, 1, O::Loading);
    fill(&mut s, 1, 1..=2);
    see(&mut s, 1, O::Truncated { op: 1 });
    see(&mut s, 1, O::Recovered { view: 3, last_normal: 2, op: 1 });
    let replica = &s.replicas[1];
    assert_eq!((replica.acknowledged, replica.op(), replica.view), (Some((2, 4, 4)), 1, 3));
    assert!(replica.up && !replica.loading);

    see(&mut s, 1, O::Truncated { op: 0 });
    assert_eq!(s.replicas[1].acknowledged, None);
}

#[test]
fn an_installed_state_stands_for_the_committed_log_and_keeps_what_follows_from_it() {
    let mut s = cluster_view(ReplicaSet::default());
    fill(&mut s, 0, 1..=6);
    (1..=5).for_each(|op| see(&mut s, 0, O::Committed { op, entry: op.into() }));
    // Replica 1 is behind and has an entry that was never committed; replica 2 has more entries than the state
    // covers.
    fill(&mut s, 1, 1..=2);
    see(&mut s, 1, O::Appended { op: 3, view: 0, entry: 9, parent: 2 });
    see(&mut s, 1, O::Acknowledged { view: 0, op: 3, entry: 9 });
    fill(&mut s, 2, 1..=6);
    see(&mut s, 2, O::Acknowledged { view: 0, op: 6, entry: 6 });
    for (replica, last) in [(1, 5), (2, 6)] {
        see(&mut s, replica, O::StateInstalled { op: 5, entry: 5, state: 7, last });
        let state = &s.replicas[usize::from(replica)];
        assert_eq!((state.op(), state.commit, state.executed, state.checkpoint), (last, 5, 5, 5));
        assert_eq!(state.entry(3).map(|held| held.entry), Some(3));
        assert_eq!(state.acknowledged, Some((0, last, last.into())));
    }
}

#[test]
fn a_state_that_became_durable_just_before_a_crash_covers_earlier_promises_and_makes_none() {
    for (state, entry) in [(3, 4), (4, 4), (5, 4), (5, 9)] {
        let mut s = cluster_view(ReplicaSet::default());
        fill(&mut s, 0, 1..=6);
        (1..=5).for_each(|op| see(&mut s, 0, O::Committed { op, entry: op.into() }));
        fill(&mut s, 1, 1..=4);
        see(&mut s, 1, O::Acknowledged { view: 0, op: 4, entry });
        see(&mut s, 1, O::Crashed);
        see(&mut s, 1, O::Loading);
        see(&mut s, 1, O::StateInstalled { op: state, entry: state.into(), state: 7, last: state });
        assert_eq!((s.replicas[1].acknowledged, s.replicas[1].op()), (Some((0, 4, 4)), state));
    }
}

#[test]
fn only_correct_replicas_make_the_committed_log_and_only_in_order() {
    let mut liars = ReplicaSet::default();
    liars.insert(ReplicaId(2));
    let mut s = cluster_view(liars);
    see(&mut s, 2, O::Committed { op: 1, entry: 9 });
    see(&mut s, 0, O::Committed { op: 2, entry: 2 });
    assert!(s.committed.is_empty());
    see(&mut s, 0, O::Committed { op: 1, entry: 1 });
    see(&mut s, 1, O::Committed { op: 1, entry: 7 });
    assert_eq!(s.committed, [CommittedEntry { entry: 1, by: ReplicaId(0), view: 0, prepared: 0 }]);
    assert_eq!((s.replicas[2].commit, s.replicas[1].commit), (1, 1));
}

#[test]
fn the_primary_is_that_of_the_highest_view_that_has_started() {
    let mut s = cluster_view(ReplicaSet::default());
    see(&mut s, 0, O::StatusChanged { status: Status::Normal, view: 0, primary: true });
    assert_eq!(s.primary, Some(ReplicaId(0)));
    see(&mut s, 2, O::ViewChangeStarted { view: 2 });
    assert_eq!((s.view_max, s.replicas[2].status), (0, Status::ViewChange));
    see(&mut s, 2, O::ViewStarted { view: 2, op: 0, commit: 0, primary: true });
    see(&mut s, 1, O::ViewStarted { view: 1, op: 0, commit: 0, primary: true });
    assert_eq!((s.view_max, s.primary, s.primary_view), (2, Some(ReplicaId(2)), 2));
}

#[test]
fn configurations_come_and_go_with_the_log() {
    let mut s = cluster_view(ReplicaSet::default());
    let (three, two) = (ReplicaSet(0b111), ReplicaSet(0b011));
    s.apply(&Seen { at: 0, event: 0, who: Who::World, what: O::ReconfigurationAsked { members: two } });
    assert_eq!(s.asked, [two]);
    fill(&mut s, 0, 1..=2);
    see(&mut s, 0, O::ConfigurationAppended { op: 2, old: three, new: two });
    assert!(s.configuration(&s.replicas[0]).is_joint() && !s.decided.is_joint());
    see(&mut s, 0, O::Truncated { op: 1 });
    assert_eq!(s.configuration(&s.replicas[0]), s.initial);
    fill(&mut s, 0, 2..=3);
    see(&mut s, 0, O::ConfigurationAppended { op: 2, old: three, new: two });
    see(&mut s, 0, O::ConfigurationAppended { op: 3, old: two, new: two });
    (1..=2).for_each(|op| see(&mut s, 0, O::Committed { op, entry: op.into() }));
    assert!(s.decided.is_joint() && s.is_member(ReplicaId(2)));
    see(&mut s, 0, O::Committed { op: 3, entry: 3 });
    see(&mut s, 0, O::Reconfigured { epoch: 1, members: two });
    assert!(s.asked.is_empty() && !s.is_member(ReplicaId(2)));
    s.apply(&Seen { at: 0, event: 0, who: Who::World, what: O::ReconfigurationAsked { members: two } });
    assert!(s.asked.is_empty(), "in force already");
}

#[test]
fn a_configuration_may_be_in_force_only_once_it_is_applied() {
    let mut s = cluster_view(ReplicaSet::default());
    fill(&mut s, 0, 1..=2);
    (1..=2).for_each(|op| see(&mut s, 0, O::Committed { op, entry: op.into() }));
    assert!(!s.decided.is_joint());
    see(&mut s, 0, O::ConfigurationAppended { op: 1, old: ReplicaSet(0b111), new: ReplicaSet(0b011) });
    assert!(s.when_applied && s.decided.is_joint());
}

#[test]
fn damage_is_remembered_and_a_reset_forgets_everything() {
    let mut s = cluster_view(ReplicaSet::default());
    fill(&mut s, 0, 1..=3);
    see(&mut s, 0, O::Injected { fault: Fault::Pause });
    assert!(!s.replicas[0].damaged);
    see(&mut s, 0, O::Injected { fault: Fault::BitFlip });
    assert!(s.replicas[0].damaged);
    s.apply(&Seen { at: 0, event: 0, who: Who::World, what: O::Healed });
    assert!(s.healed);
    let capacity = s.replicas[0].log.capacity();
    s.reset(&Config::default(), ReplicaSet::default());
    assert!(!s.healed && !s.replicas[0].damaged && s.replicas[0].log.is_empty() && s.replicas[0].up);
    assert_eq!(s.replicas[0].log.capacity(), capacity);
}
