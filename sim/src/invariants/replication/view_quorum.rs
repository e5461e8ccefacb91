//! View quorum: a view is left only when a quorum wants the next one, and that starts only when a quorum has voted for it.
//!
//! 1. The first correct replica that leaves its view for another one does so after a view-change quorum has asked for that view
//!    or a higher one. Other replicas may follow it. Not owed if the system does not report such requests, or if the
//!    membership can change.
//! 2. A correct replica starts a view after a view-change quorum has voted for exactly this view. While the membership changes,
//!    this is a quorum of the old members and one of the new members, and only the primary is checked: a backup may know a
//!    later configuration than the one that the view started with.
//! 3. A vote states the end of its sender's log and its last normal view correctly. The log of the new view is selected by
//!    them.
//!
//! Liars count as if they had asked and voted for everything. Source: "Viewstamped Replication Revisited", section 4.2: a
//! replica waits for f StartViewChange messages, and a new primary for f + 1 DoViewChange messages.
//!
//! Not checked: the age of the requests (see `needless_view_change`); whether the votes have reached the replica; rule 2 for
//! systems that report no votes.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::config::membership::lacking;
use crate::config::spec::{Cluster, Config};
use crate::invariants::support::{ByView, Context, Invariant, Violation, kinds};
use crate::protocol::observation::{Observation, Status};

/// The invariant's name.
pub const NAME: &str = "view_quorum";
const INTERESTS: u128 = kinds::VIEW_CHANGE_WANTED
    | kinds::VIEW_CHANGE_STARTED
    | kinds::STATUS_CHANGED
    | kinds::VOTED
    | kinds::VIEW_STARTED
    | kinds::RECOVERED;

#[derive(Clone, Debug)]
pub(in crate::invariants) struct ViewQuorum {
    cluster: Cluster,
    liars: ReplicaSet,
    /// The highest view that each replica has wanted.
    wanted: [u64; REPLICAS_MAX],
    /// The highest view that a correct replica has left for.
    left: u64,
    /// Who has voted for each view.
    votes: ByView<ReplicaSet>,
    /// The last view in which each replica was normal.
    normal: [u64; REPLICAS_MAX],
}

impl Default for ViewQuorum {
    fn default() -> Self {
        let (cluster, liars, votes) = (Config::default().cluster, ReplicaSet::default(), ByView::default());
        ViewQuorum { cluster, liars, wanted: [0; REPLICAS_MAX], left: 0, votes, normal: [0; REPLICAS_MAX] }
    }
}

impl Invariant for ViewQuorum {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "View quorum: a view is left only when a quorum wants the next one, and that starts only when a quorum has voted for it.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        self.cluster.clone_from(&config.cluster);
        (self.liars, self.wanted, self.left) = (liars, [0; REPLICAS_MAX], 0);
        self.normal = [0; REPLICAS_MAX];
        self.votes.clear();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        match context.seen.what {
            Observation::ViewChangeWanted { view } => {
                let highest = &mut self.wanted[context.id.index()];
                *highest = view.max(*highest);
                None
            }
            Observation::ViewChangeStarted { view }
            | Observation::StatusChanged { status: Status::ViewChange, view, .. }
                if view > self.left =>
            {
                self.left = view;
                self.left_for(context, view)
            }
            Observation::Voted { view, last_normal, op, .. } => {
                self.votes.at(view).insert(context.id);
                self.voted(context, last_normal, op)
            }
            Observation::StatusChanged { status: Status::Normal, view: last_normal, .. }
            | Observation::Recovered { last_normal, .. } => {
                self.normal[context.id.index()] = last_normal;
                None
            }
            Observation::ViewStarted { view, primary, .. } => {
                self.normal[context.id.index()] = view;
                let judged = view > 0 && (primary || !self.cluster.reconfigures()) && !self.votes.is_empty();
                if judged { self.started(context, view) } else { None }
            }
            _ => None,
        }
    }
}

impl ViewQuorum {
    fn left_for(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let mut wanting = self.liars;
        for (id, _) in (0..).map(ReplicaId).zip(self.wanted).filter(|(_, wanted)| *wanted >= view) {
            wanting.insert(id);
        }
        let quorum = u32::from(self.cluster.view_change_quorum);
        let silent = self.wanted == [0; REPLICAS_MAX];
        if wanting.len() >= quorum || silent || self.cluster.reconfigures() || context.me.loading {
            return None;
        }
        context.violation(
            NAME,
            "a view was left without a quorum",
            format!("{quorum} replicas want view {view} before the first leaves for it"),
            format!("{} left for it when {wanting} had wanted it or are Byzantine", context.id),
        )
    }

    fn voted(&self, context: &Context<'_>, last_normal: u64, op: u64) -> Option<Box<Violation>> {
        let held = (self.normal[context.id.index()], context.me.op());
        if held == (last_normal, op) {
            return None;
        }
        context.violation(
            NAME,
            "a vote does not say what its sender holds",
            format!("{} votes with a log up to op {}, last normal in view {}", context.id, held.1, held.0),
            format!("it says op {op}, and view {last_normal}"),
        )
    }

    fn started(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let configuration = context.cluster_view.configuration(context.me);
        let votes = self.votes.get(view).copied().unwrap_or_default().or(self.liars);
        let part = lacking(&self.cluster, &configuration, votes, self.cluster.view_change_quorum)?;
        context.violation(
            NAME,
            "a view started without a quorum",
            format!("a quorum of the members {part} votes for view {view} before it starts"),
            format!("{} started it when {votes} had voted for it or are Byzantine", context.id),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::Script;
    use Observation as O;

    fn voted(view: u64) -> O {
        O::Voted { view, last_normal: 0, op: 0, commit: 0 }
    }

    fn started(view: u64) -> O {
        O::ViewStarted { view, op: 0, commit: 0, primary: true }
    }

    fn four() -> Config {
        let mut config = Script::config();
        (config.cluster.replicas, config.cluster.replication_quorum, config.cluster.view_change_quorum) = (4, 2, 3);
        config
    }

    #[test]
    fn a_view_that_enough_replicas_want_and_vote_for_passes() {
        let mut script = Script::with_config(&four());
        (1..4).for_each(|id| script.ok(id, O::ViewChangeWanted { view: 1 + u64::from(id == 3) }));
        (1..4).for_each(|id| script.ok(id, O::ViewChangeStarted { view: 1 }));
        (1..4).for_each(|id| script.ok(id, voted(1)));
        script.ok(1, started(1));
    }

    #[test]
    fn a_cluster_of_four_is_not_led_by_two_votes() {
        let mut script = Script::with_config(&four());
        (1..4).for_each(|id| script.ok(id, voted(1)));
        (1..3).for_each(|id| script.ok(id, voted(2)));
        script.caught(2, started(2), NAME, "a view started without a quorum");
    }

    #[test]
    fn a_backup_follows_no_primary_without_votes() {
        let mut script = Script::with_liar(2);
        script.ok(1, voted(2));
        let backup = |view| O::ViewStarted { view, op: 0, commit: 0, primary: false };
        script.ok(0, backup(0));
        script.ok(1, backup(2));
        script.caught(1, backup(5), NAME, "a view started without a quorum");
    }

    #[test]
    fn a_vote_that_says_too_much_is_caught() {
        let rule = "a vote does not say what its sender holds";
        let vote = |last_normal, op| O::Voted { view: 4, last_normal, op, commit: 0 };
        let mut script = Script::new();
        script.append(1, 1..=2);
        script.ok(1, O::StatusChanged { status: Status::Normal, view: 1, primary: true });
        script.ok(1, vote(1, 2));
        script.caught(1, vote(3, 2), NAME, rule);
        script.caught(1, vote(1, 3), NAME, rule);
        script.ok(1, O::Loading);
        script.ok(1, O::Recovered { view: 4, last_normal: 0, op: 0 });
        script.ok(1, vote(0, 0));
    }

    #[test]
    fn a_view_that_too_few_have_wanted_is_not_left() {
        let rule = "a view was left without a quorum";
        let mut script = Script::with_config(&four());
        (1..3).for_each(|id| script.ok(id, O::ViewChangeWanted { view: 1 }));
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.caught(1, O::ViewChangeStarted { view: 1 }, NAME, rule);
        script.ok(2, O::ViewChangeStarted { view: 1 });
    }

    #[test]
    fn a_liar_may_have_said_anything() {
        let mut script = Script::with_liar(2);
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.ok(1, O::ViewChangeStarted { view: 1 });
        script.ok(1, voted(1));
        script.ok(1, started(1));
        script.caught(1, started(4), NAME, "a view started without a quorum");
    }
}
