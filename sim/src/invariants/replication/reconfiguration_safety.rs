//! Reconfiguration safety: while the membership changes, no two groups of replicas decide independently.
//!
//! 1. An entry that is committed first is committed under the last committed configuration, or the next one.
//! 2. The primary that starts a view is a member, or will be none only once its own removal is committed: the others may need it,
//!    if nobody has a longer log (Ongaro's thesis, section 4.2.2).
//! 3. Two configurations in a row have a set of members in common, of which decisions need a quorum before and after. So a change
//!    starts from the current members, and ends with the members that it was started for, is taken back, or is followed by the
//!    next one. Each configuration is appended only after the previous one is committed.
//!    The members may also change at once if each quorum before has a replica in common with each one after. With
//!    majorities, that holds if a single member joins or leaves, or if one of an even number is replaced.
//! 4. The members that a change adds have the committed log of the primary that starts it. Not owed where a configuration
//!    is in force only once it is applied: the primary started the change earlier. Damage to their disks may have taken it since.
//! 5. A replica that reports the n-th change of the membership names the members that this change has led to.
//! 6. A replica that says it was removed has been a member, and is none under the last configuration that it has committed.
//!
//! `commit_quorum` and `view_quorum` check that a quorum of each configuration in force decides. Source: "In Search of an
//! Understandable Consensus Algorithm" (Ongaro and Ousterhout 2014), section 6; for 4, Ongaro's thesis, section 4.2.1. The
//! configuration in force at a replica is the last one in its log, committed or not; or, if the protocol reports
//! configurations when it applies them, the last one that it applied. Then a primary may also commit under the one before the
//! last committed one: it has not applied that yet, and each quorum of the one shares a replica with those of the other.
//! A backup may have applied even less, if a quorum of one of those two configurations holds the op.
//!
//! Checked if the membership can change: if some replicas are not initial members, and otherwise from the first
//! configuration in a log on. Not checked: whose messages made a replica decide; what it does not report.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::config::membership::{Configuration, quorum};
use crate::config::spec::{Cluster, Config};
use crate::invariants::replication::commit_quorum::is_deciders_quorum;
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Observation, Status};

/// The invariant's name.
pub const NAME: &str = "reconfiguration_safety";
const INTERESTS: u128 = kinds::DAMAGED
    | kinds::COMMITTED
    | kinds::VIEW_STARTED
    | kinds::CONFIGURATION_APPENDED
    | kinds::RECONFIGURED
    | kinds::RETIRED;

#[derive(Clone, Debug)]
pub(in crate::invariants) struct ReconfigurationSafety {
    /// Whether the membership can change in this run.
    active: bool,
    cluster: Cluster,
    /// The highest op that each replica had acknowledged when it found damage. A primary cannot know of that.
    before_damage: [u64; REPLICAS_MAX],
}

impl Default for ReconfigurationSafety {
    fn default() -> Self {
        ReconfigurationSafety { active: false, cluster: Config::default().cluster, before_damage: [0; REPLICAS_MAX] }
    }
}

impl Invariant for ReconfigurationSafety {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Reconfiguration safety: while the membership changes, no two groups of replicas decide independently.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.cluster.clone_from(&config.cluster);
        self.before_damage = [0; REPLICAS_MAX];
        self.active = config.cluster.size() < config.cluster.replicas;
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        match context.seen.what {
            Observation::ViewStarted { view, primary: true, .. } if self.active => started(context, view),
            Observation::Committed { op, .. }
                if self.active && op == context.cluster_view.committed.len() as u64 + 1 =>
            {
                committed(context, &self.cluster, op)
            }
            Observation::Reconfigured { epoch, members } => reported(context, epoch, members),
            Observation::ConfigurationAppended { op, old, new } => {
                self.active = true;
                appended(context, &self.cluster, &self.before_damage, &Configuration { op, old, new })
            }
            Observation::Damaged { .. } => {
                let highest = &mut self.before_damage[context.id.index()];
                *highest = context.me.acknowledged?.1.max(*highest);
                None
            }
            Observation::Retired { .. } => retired(context),
            _ => None,
        }
    }
}

/// Rule 5.
fn reported(context: &Context<'_>, epoch: u64, members: ReplicaSet) -> Option<Box<Violation>> {
    let mut changes = context.cluster_view.configurations.iter().filter(|change| !change.is_joint());
    let change = epoch.checked_sub(1).and_then(|before| changes.nth(before as usize));
    if change.is_some_and(|change| change.new == members) {
        return None;
    }
    context.violation(
        NAME,
        "a replica reports a change of the membership that did not happen",
        match change {
            Some(change) => format!("change {epoch} of the membership has led to {change}"),
            None => format!("the membership has not been changed {epoch} times"),
        },
        format!("{} reports change {epoch}, to the members {members}", context.id),
    )
}

/// Whether a replica is a member, or does not know yet that its removal is committed.
pub(in crate::invariants) fn may_lead(id: ReplicaId, cluster_view: &ClusterView) -> bool {
    let me = &cluster_view.replicas[id.index()];
    let (known, configuration) = (&me.configurations, cluster_view.configuration(me));
    let committed = known.iter().rfind(|known| known.op <= me.commit);
    // The one before the last is committed, too, even if a restart has set the commit number back.
    let leaves = configuration.op > me.commit && known.iter().nth_back(1).is_some_and(|before| before.has(id));
    let was_member = committed.map_or(cluster_view.initial.has(id), |committed| committed.has(id));
    configuration.has(id) || was_member || leaves
}

/// Rule 2.
fn started(context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
    let (id, configuration) = (context.id, context.cluster_view.configuration(context.me));
    if may_lead(id, context.cluster_view) {
        return None;
    }
    context.violation(
        NAME,
        "a replica that is no member leads",
        format!("view {view} is led by one of the members {}", configuration.members()),
        format!("{id} started it"),
    )
}

/// Rule 6.
fn retired(context: &Context<'_>) -> Option<Box<Violation>> {
    let (id, me) = (context.id, context.me);
    let last = me.configurations.iter().rfind(|configuration| configuration.op <= me.commit)?;
    // It may hear of several changes at once, and be removed by the first of them.
    let before = || me.configurations.iter().filter(|change| change.op < last.op);
    let was_member = || context.cluster_view.initial.has(id) || before().any(|change| change.has(id));
    if !last.has(id) && was_member() {
        return None;
    }
    context.violation(
        NAME,
        "a replica retires that was not removed",
        format!("{id} retires when it has committed a change that removes it"),
        format!("it has committed {last}"),
    )
}

/// Rule 1.
fn committed(context: &Context<'_>, cluster: &Cluster, op: u64) -> Option<Box<Violation>> {
    let (id, decided) = (context.id, context.cluster_view.decided);
    let configuration = context.cluster_view.configuration(context.me);
    let next = |one: &Configuration, other: &Configuration| one.follows(other) || at_once(cluster, one, other);
    let late = context.cluster_view.when_applied && next(&decided, &configuration);
    if configuration == decided || next(&configuration, &decided) || late {
        return None;
    }
    let mut holders = ReplicaSet::default();
    for (other, state) in context.cluster_view.correct_replicas() {
        if state.op() >= op || state.acknowledged.is_some_and(|acknowledged| acknowledged.1 >= op) {
            holders.insert(other);
        }
    }
    if is_deciders_quorum(context, cluster, holders) {
        return None;
    }
    context.violation(
        NAME,
        "committed under a configuration that is not next to the last committed one",
        format!("{id} commits op {op} under {decided} or what follows it"),
        format!("{configuration} is in force there"),
    )
}

/// Whether the members change at once, and each quorum before shares a replica with each one after.
fn at_once(cluster: &Cluster, next: &Configuration, before: &Configuration) -> bool {
    let (old, new) = (before.new, next.new);
    let quorums = |members: ReplicaSet| {
        [cluster.replication_quorum, cluster.view_change_quorum].map(|configured| quorum(cluster, members, configured))
    };
    let ([commit, view], [next_commit, next_view]) = (quorums(old), quorums(new));
    let all = old.or(new).len();
    !next.is_joint() && !before.is_joint() && old != new && commit + next_view > all && view + next_commit > all
}

/// Rules 3 and 4.
fn appended(
    context: &Context<'_>,
    cluster: &Cluster,
    before_damage: &[u64],
    next: &Configuration,
) -> Option<Box<Violation>> {
    let (id, me, cluster_view) = (context.id, context.me, context.cluster_view);
    let before = cluster_view.configuration(me);
    if !next.follows(&before) && !at_once(cluster, next, &before) {
        return context.violation(
            NAME,
            "a configuration does not follow from the one before",
            format!("{id} appends a configuration that is one step from {before}"),
            format!("it appended {next}"),
        );
    }
    let held = me.entry(before.op).map(|held| held.entry);
    if before.op > 0 && cluster_view.committed_at(before.op).map(|committed| committed.entry) != held {
        return context.violation(
            NAME,
            "a configuration was logged before the one before it was committed",
            format!("{id} appends no configuration after {before} until that one is committed"),
            format!("it appended {next}"),
        );
    }
    let begins = next.op > me.commit
        && me.primary
        && me.status == Status::Normal
        && !me.loading
        && me.entry(next.op).is_some_and(|entry| entry.view == me.view);
    if !begins {
        return None;
    }
    let caught_up = |added: ReplicaId| {
        let state = cluster_view.replicas.get(added.index());
        state.is_some_and(|state| {
            state.acknowledged.map_or(0, |acknowledged| acknowledged.1).max(before_damage[added.index()]) >= me.commit
        })
    };
    let late = next.new.without(next.old).iter().find(|added| !caught_up(*added))?;
    context.violation_with(
        late,
        NAME,
        "a replica became a member before it had caught up",
        format!("{late} has acknowledged op {}, the commit number of {id}, before it becomes a member", me.commit),
        format!(
            "it has acknowledged {:?}",
            cluster_view.replicas.get(late.index()).and_then(|state| state.acknowledged)
        ),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, entry};
    use crate::invariants::{commit_quorum, view_quorum};
    use crate::protocol::observation::Observation as O;

    const OLD: u8 = 0b00111;
    const NEW: u8 = 0b11111;

    fn configured(op: u64, old: u8, new: u8) -> O {
        O::ConfigurationAppended { op, old: ReplicaSet(old), new: ReplicaSet(new) }
    }

    fn started(view: u64, op: u64) -> O {
        O::ViewStarted { view, op, commit: 0, primary: true }
    }

    fn vote(script: &mut Script, replica: u8, view: u64) {
        let op = script.cluster_view.replicas[usize::from(replica)].op();
        script.ok(replica, O::Voted { view, last_normal: 0, op, commit: 0 });
    }

    fn acknowledged(op: u64) -> O {
        O::Acknowledged { view: 0, op, entry: entry(op) }
    }

    /// Five replicas, three of which are members. Replica 0 leads, and op 1 is committed.
    fn spares() -> Script {
        let mut config = Config::default();
        (config.cluster.replicas, config.cluster.members) = (5, 3);
        let mut script = Script::with_config(&config);
        script.ok(0, O::StatusChanged { status: Status::Normal, view: 0, primary: true });
        everybody_holds(&mut script, 1, &[0, 1]);
        script.commit(0, 1..=1);
        script
    }

    fn everybody_holds(script: &mut Script, op: u64, replicas: &[u8]) {
        for replica in replicas {
            script.ok(*replica, Script::appended(op, 0));
            script.ok(*replica, acknowledged(op));
        }
    }

    /// The primary has the change from three to five members in its log, at op 2.
    fn joint() -> Script {
        let mut script = spares();
        for spare in [3, 4] {
            everybody_holds(&mut script, 1, &[spare]);
        }
        script.ok(0, Script::appended(2, 0));
        script.ok(0, configured(2, OLD, NEW));
        script.ok(0, acknowledged(2));
        script
    }

    #[test]
    fn a_change_by_way_of_both_memberships_passes() {
        let mut script = joint();
        for replica in [1, 3] {
            everybody_holds(&mut script, 2, &[replica]);
            script.ok(replica, configured(2, OLD, NEW));
        }
        script.commit(0, 2..=2);
        assert!(script.cluster_view.decided.is_joint());
        script.ok(0, Script::appended(3, 0));
        script.ok(0, configured(3, NEW, NEW));
        script.ok(0, acknowledged(3));
        for replica in [1, 3] {
            everybody_holds(&mut script, 3, &[replica]);
            script.ok(replica, configured(3, NEW, NEW));
        }
        script.commit(0, 3..=3);
        assert_eq!(script.cluster_view.decided.new, ReplicaSet(NEW));
        for replica in [1, 2, 3] {
            vote(&mut script, replica, 1);
        }
        script.ok(1, started(1, 3));
    }

    /// The change to five members is committed, at op 3.
    fn changed() -> Script {
        let mut script = joint();
        for replica in [1, 3] {
            everybody_holds(&mut script, 2, &[replica]);
            script.ok(replica, configured(2, OLD, NEW));
        }
        script.commit(0, 2..=2);
        for replica in [0, 1, 3] {
            everybody_holds(&mut script, 3, &[replica]);
            script.ok(replica, configured(3, NEW, NEW));
        }
        script.commit(0, 3..=3);
        script
    }

    #[test]
    fn a_change_is_reported_as_it_happened() {
        let report = |epoch, members| O::Reconfigured { epoch, members: ReplicaSet(members) };
        let rule = "a replica reports a change of the membership that did not happen";
        changed().caught(0, report(1, OLD), NAME, rule);
        changed().caught(0, report(2, NEW), NAME, rule);
        let mut script = changed();
        script.ok(0, report(1, NEW));
    }

    #[test]
    fn what_spares_acknowledge_commits_nothing() {
        let mut script = spares();
        everybody_holds(&mut script, 1, &[3, 4]);
        everybody_holds(&mut script, 2, &[0, 3, 4]);
        script.caught(0, O::Committed { op: 2, entry: entry(2) }, commit_quorum::NAME, "committed without a quorum");
    }

    #[test]
    fn a_change_needs_both_quorums() {
        let mut script = joint();
        everybody_holds(&mut script, 2, &[1]);
        script.caught(0, O::Committed { op: 2, entry: entry(2) }, commit_quorum::NAME, "committed without a quorum");
        let mut script = joint();
        everybody_holds(&mut script, 2, &[3, 4]);
        script.caught(0, O::Committed { op: 2, entry: entry(2) }, commit_quorum::NAME, "committed without a quorum");
    }

    #[test]
    fn a_view_needs_the_votes_of_members_and_a_member_to_lead_it() {
        let mut script = spares();
        for replica in [1, 3, 4] {
            vote(&mut script, replica, 1);
        }
        script.caught(1, started(1, 1), view_quorum::NAME, "a view started without a quorum");
        for replica in [0, 2] {
            vote(&mut script, replica, 3);
        }
        script.ok(3, Script::appended(1, 0));
        script.caught(3, started(3, 1), NAME, "a replica that is no member leads");
    }

    #[test]
    fn who_is_being_removed_may_lead_until_that_is_committed() {
        for committed in [false, true] {
            let mut script = spares();
            everybody_holds(&mut script, 1, &[2]);
            for replica in [0, 1, 2] {
                everybody_holds(&mut script, 2, &[replica]);
                script.ok(replica, configured(2, 0b101, 0b101));
            }
            if committed {
                script.commit(0, 2..=2);
                script.commit(1, 1..=2);
            }
            for replica in [0, 2] {
                vote(&mut script, replica, 1);
            }
            if committed {
                script.caught(1, started(1, 2), NAME, "a replica that is no member leads");
            } else {
                script.ok(1, started(1, 2));
            }
        }
    }

    #[test]
    fn it_need_not_know_that_its_addition_was_committed() {
        let mut script = spares();
        everybody_holds(&mut script, 1, &[3]);
        for (op, members) in [(2, 0b1111), (3, OLD)] {
            for replica in [0, 1, 3] {
                everybody_holds(&mut script, op, &[replica]);
                script.ok(replica, configured(op, members, members));
            }
            if op == 2 {
                script.commit(0, 2..=2);
            }
        }
        for replica in [0, 1] {
            vote(&mut script, replica, 3);
        }
        script.ok(3, started(3, 3));
    }

    #[test]
    fn configurations_follow_one_another() {
        let rule = "a configuration does not follow from the one before";
        let mut script = spares();
        script.ok(0, Script::appended(2, 0));
        script.caught(0, configured(2, NEW, NEW), NAME, rule);
        let mut script = joint();
        script.ok(0, Script::appended(3, 0));
        script.caught(0, configured(3, 0b1111, 0b1111), NAME, rule);
        let mut script = joint();
        script.ok(0, Script::appended(3, 0));
        let early = "a configuration was logged before the one before it was committed";
        script.caught(0, configured(3, NEW, NEW), NAME, early);
    }

    #[test]
    fn only_who_was_removed_retires() {
        let mut script = joint();
        everybody_holds(&mut script, 2, &[1, 3]);
        script.commit(0, 2..=2);
        script.caught(0, O::Retired { epoch: 1 }, NAME, "a replica retires that was not removed");
    }

    #[test]
    fn one_member_may_join_at_once_and_two_may_not() {
        let rule = "a configuration does not follow from the one before";
        for (new, allowed) in [(0b1111, true), (0b0011, true), (0b1110, false), (NEW, false)] {
            let mut script = spares();
            everybody_holds(&mut script, 1, &[3]);
            script.ok(0, Script::appended(2, 0));
            if allowed {
                script.ok(0, configured(2, new, new));
            } else {
                script.caught(0, configured(2, new, new), NAME, rule);
            }
        }
    }

    #[test]
    fn several_members_may_change_at_once_only_if_all_quorums_overlap() {
        for (new, allowed) in [(0b10111, true), (0b00011, true), (0b11011, true), (0b11001, false), (0b00001, false)] {
            let mut config = Config::default();
            let cluster = &mut config.cluster;
            (cluster.replicas, cluster.members, cluster.replication_quorum, cluster.view_change_quorum) = (5, 4, 3, 3);
            let mut script = Script::with_config(&config);
            script.ok(0, O::StatusChanged { status: Status::Normal, view: 0, primary: true });
            everybody_holds(&mut script, 1, &[0, 1, 2, 4]);
            script.commit(0, 1..=1);
            script.ok(0, Script::appended(2, 0));
            if allowed {
                script.ok(0, configured(2, new, new));
            } else {
                script.caught(0, configured(2, new, new), NAME, "a configuration does not follow from the one before");
            }
        }
    }

    #[test]
    fn a_late_primary_may_commit_under_the_configuration_before_the_last_one() {
        let script = |steps: &[(u64, u8, u8)]| {
            let mut script = spares();
            everybody_holds(&mut script, 2, &[0, 1]);
            everybody_holds(&mut script, 3, &[0, 1]);
            everybody_holds(&mut script, 4, &[0, 1]);
            script.commit(0, 2..=3);
            for (op, old, new) in steps {
                script.ok(0, configured(*op, *old, *new));
            }
            script.commit(1, 1..=3);
            script
        };
        script(&[(2, OLD, NEW)]).ok(1, O::Committed { op: 4, entry: entry(4) });
        let rule = "committed under a configuration that is not next to the last committed one";
        let what = O::Committed { op: 4, entry: entry(4) };
        script(&[(2, OLD, NEW), (3, NEW, NEW)]).caught(1, what, NAME, rule);
    }

    #[test]
    fn who_joins_has_caught_up() {
        let mut script = spares();
        everybody_holds(&mut script, 1, &[3]);
        script.ok(0, Script::appended(2, 0));
        let rule = "a replica became a member before it had caught up";
        script.caught(0, configured(2, OLD, NEW), NAME, rule);
    }
}
