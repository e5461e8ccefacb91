//! Goals: conditions on waypoints, triggers and marks that a search tries to meet in one run.

use std::fmt::{Display, Formatter};

use crate::observers::cluster_view::ClusterView;
use crate::observers::mark::Mark;
use crate::observers::marks::Marks;
use crate::plan::Trigger;
use crate::protocol::observation::Seen;

/// The conditions that one run is to meet, in any order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Goal {
    /// How the user wrote it.
    pub text: String,
    /// Places in [`WAYPOINTS`](super::WAYPOINTS), and the lowest values that meet the condition.
    pub waypoints: Vec<(usize, u64)>,
    /// Triggers, and the fewest observations at all replicas together that meet the condition.
    pub triggers: Vec<(Trigger, u64)>,
    /// Marks that the run has to show.
    pub marks: Vec<Mark>,
}

/// The progress of a run that meets all conditions.
pub const MET: u32 = 60;

/// A goal, and what a run has shown of its triggers and marks.
#[derive(Clone, Debug)]
pub(crate) struct GoalProgress {
    goal: Goal,
    /// The observations of each trigger.
    counts: Vec<u64>,
    /// They are apart from the marks of the case, so that a goal changes no verdict.
    pub(crate) marks: Marks,
}

impl GoalProgress {
    pub(crate) fn new(goal: Goal) -> Self {
        GoalProgress { counts: vec![0; goal.triggers.len()], goal, marks: Marks::default() }
    }

    /// Resets everything for a new run.
    pub(super) fn reset(&mut self) {
        self.counts.fill(0);
        self.marks.reset(self.goal.marks.iter().copied());
    }

    /// Applies one observation. `cluster_view` has not applied it yet.
    pub(super) fn observe(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        self.marks.observe(seen, cluster_view);
        for ((trigger, _), count) in self.goal.triggers.iter().zip(&mut self.counts) {
            *count += u64::from(trigger.counts(seen));
        }
    }

    /// How close the run has come, up to [`MET`], if it has reached these values of the waypoints.
    pub(super) fn share(&self, furthest: &[u64]) -> u32 {
        let Goal { waypoints, triggers, marks, .. } = &self.goal;
        let values = waypoints.iter().map(|(place, least)| (furthest[*place], *least));
        let counts = triggers.iter().zip(&self.counts).map(|((_, least), count)| (*count, *least));
        let share = |(value, least): (u64, u64)| {
            if value < least { value.saturating_mul(MET.into()) / least } else { MET.into() }
        };
        let sum: u64 = values.chain(counts).chain(self.marks.progress()).map(share).sum();
        sum.checked_div((waypoints.len() + triggers.len() + marks.len()) as u64).map_or(MET, |mean| mean as u32)
    }
}

impl Display for Goal {
    fn fmt(&self, to: &mut Formatter<'_>) -> std::fmt::Result {
        to.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::{ReplicaId, ReplicaSet};
    use crate::config::spec::Config;
    use crate::protocol::observation::{Fault, MessageKind, Observation, Who};

    fn begin(goal: Goal) -> GoalProgress {
        let mut progress = GoalProgress::new(goal);
        progress.reset();
        progress
    }

    #[test]
    fn a_goal_is_met_once_every_condition_is() {
        let goal = begin(Goal { waypoints: vec![(0, 4), (2, 1)], ..Goal::default() });
        let progress = |first, third| goal.share(&[first, 7, third]);
        assert_eq!([progress(0, 0), progress(2, 0), progress(9, 0), progress(9, 1)], [0, 15, 30, MET]);
        assert!(progress(3, 100) < MET);
    }

    #[test]
    fn each_observation_of_a_trigger_or_a_mark_is_progress() {
        let triggers = vec![(Trigger::Sent(MessageKind::DoViewChange), 3)];
        let mut goal = begin(Goal { triggers, marks: vec![Mark::Injected(Fault::Crash, 2)], ..Goal::default() });
        let mut cluster_view = ClusterView::default();
        cluster_view.reset(&Config::default(), ReplicaSet::default());
        let sent = |kind| Observation::Sent { to: ReplicaId(1), kind };
        let (vote, other) = (sent(MessageKind::DoViewChange), sent(MessageKind::Prepare));
        let [crash, pause] = [Fault::Crash, Fault::Pause].map(|fault| Observation::Injected { fault });
        let shares = [other, vote, pause, crash, vote, vote, vote, crash].map(|what| {
            goal.observe(&Seen { at: 0, event: 1, who: Who::Replica(ReplicaId(0)), what }, &cluster_view);
            goal.share(&[])
        });
        assert_eq!(shares, [0, 10, 10, 25, 35, 45, 45, MET]);
        goal.reset();
        assert_eq!(goal.share(&[]), 0);
    }
}
