//! A longer heal phase for a cluster that still works off a backlog.
//!
//! A system that appends each retry of a request can fall behind its clients on slow links. It catches up once they stop,
//! and liveness does not say how fast. Requested changes of the members pile up during faults too, and each may need an
//! election.

use crate::base::time::Time;
use crate::config::spec::Config;
use crate::observers::cluster_view::ClusterView;

/// The longest heal phase, in multiples of `heal_max`. A system that never answers also commits retries for ever.
const HEAL_PHASES_MAX: u64 = 4;

/// What is known of a cluster whose primary had more uncommitted entries than clients when these stopped, or
/// in which several changes of the members were waiting then.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Backlog {
    view: u64,
    /// The sum of the replicas' commit numbers, and the time at which it last grew.
    commits: u64,
    grown: Time,
    /// The number of waiting changes, and the time until which the cluster may settle after the last finished one.
    changes: usize,
    settled: Time,
    /// The time at which the heal phase ends in any case.
    deadline: Time,
    heal_max: Time,
}

fn commits(view: &ClusterView) -> u64 {
    view.correct_replicas().fold(0, |sum, (_, state)| sum.saturating_add(state.commit))
}

impl Backlog {
    /// The backlog at the time when the clients stop, which is the middle of the heal phase.
    pub(super) fn of(view: &ClusterView, config: &Config, now: Time) -> Option<Self> {
        let is_overloaded = view.correct_replicas().any(|(_, state)| {
            let waiting = state.op().saturating_sub(state.commit);
            state.primary && state.view == view.view_max && waiting > u64::from(config.workload.clients)
        });
        (is_overloaded || view.asked.len() > 1).then(|| Backlog {
            view: view.view_max,
            commits: commits(view),
            grown: now,
            changes: view.asked.len(),
            settled: now,
            deadline: now + HEAL_PHASES_MAX * config.heal_max - config.heal_max / 2,
            heal_max: config.heal_max,
        })
    }

    pub(super) fn watch(&mut self, view: &ClusterView, now: Time) {
        let commits = commits(view);
        if commits > self.commits {
            (self.commits, self.grown) = (commits, now);
        }
        if view.asked.len() < self.changes {
            (self.changes, self.settled) = (view.asked.len(), now + self.heal_max / 2);
        }
    }

    /// A later end of the run, if the same primary still makes progress, or a change has just been finished.
    pub(super) fn later_end(&self, view: &ClusterView, now: Time) -> Option<Time> {
        let of_commits = if self.view == view.view_max { self.grown + self.heal_max / 16 } else { 0 };
        let end = self.deadline.min(self.settled.max(of_commits));
        (now < end).then_some(end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::{ReplicaId, ReplicaSet};
    use crate::base::time::SECOND;
    use crate::protocol::observation::{Observation, Seen, Who};

    #[test]
    fn only_a_primary_that_works_off_a_backlog_gets_more_time_and_not_for_ever() {
        let (view, mut config) = (&mut ClusterView::default(), Config::default());
        (config.workload.clients, config.heal_max) = (0, 16 * SECOND);
        view.reset(&config, ReplicaSet::default());
        view.replicas[0].primary = true;
        assert!(Backlog::of(view, &config, 8 * SECOND).is_none());
        let what = Observation::Appended { op: 1, view: 0, entry: 1, parent: 0 };
        view.apply(&Seen { at: 0, event: 1, who: Who::Replica(ReplicaId(0)), what });
        let mut backlog = Backlog::of(view, &config, 8 * SECOND).expect("uncommitted entries");
        let mut end_after = |seconds: u64, commit: u64, views: u64| {
            view.replicas[0].commit = commit;
            view.view_max = backlog.view + views;
            backlog.watch(view, seconds * SECOND);
            backlog.later_end(view, seconds * SECOND)
        };
        assert_eq!(end_after(16, 1, 0), Some(17 * SECOND));
        assert_eq!(end_after(17, 1, 0), None, "no commit");
        assert_eq!(end_after(18, 2, 1), None, "another primary");
        assert_eq!(end_after(63, 3, 0), Some(64 * SECOND));
        assert_eq!(end_after(64, 4, 0), None, "four heal phases");
    }

    #[test]
    fn a_queue_of_changes_gets_more_time_while_it_shrinks() {
        let (view, config) = (&mut ClusterView::default(), Config { heal_max: 16 * SECOND, ..Config::default() });
        view.reset(&config, ReplicaSet::default());
        view.asked.push(ReplicaSet(1));
        assert!(Backlog::of(view, &config, 8 * SECOND).is_none());
        view.asked.push(ReplicaSet(2));
        let mut backlog = Backlog::of(view, &config, 8 * SECOND).expect("two changes");
        assert_eq!(backlog.later_end(view, 16 * SECOND), None);
        view.asked.pop();
        view.view_max += 1;
        backlog.watch(view, 15 * SECOND);
        assert_eq!([16, 23].map(|now| backlog.later_end(view, now * SECOND)), [Some(23 * SECOND), None]);
    }
}
