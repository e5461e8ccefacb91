//! Needless view changes: a cluster without faults stays in its view, and a single replica cannot end the view.
//!
//! Checked when the first replica leaves for a view:
//!
//! 1. There is no view change in a cluster without faults. That is, every replica is up, unpaused, sound, linked with
//!    all others and normal in one view. If clocks are compared, every replica is also synchronized, since a primary
//!    without the time steps down. This has to be true since the start of the run (the first synchronization may take half of
//!    the shortest timeout), or for four view change timeouts and one `start_view_change_window` after the last message has
//!    arrived that a fault may have delayed or duplicated.
//! 2. A view-change quorum has asked for that view or a higher one before. Such a request counts for
//!    `start_view_change_window` and an eighth more, because of clock drift. Not owed after a replica was paused or
//!    unsound, since its request may have been in transit for long. Not owed after a replica asked for a lower view
//!    than before, as after a crash, since others may remember the higher one. Not owed if no replica asked, since a
//!    system need not report such requests.
//!
//! Checked when a replica asks for a view:
//!
//! 3. A backup that receives its primary's messages does not ask for another view. It receives them if both replicas have been
//!    up, unpaused, sound, linked and normal in the same view for two view change timeouts. If clocks are compared, every
//!    replica has to be synchronized. Not owed after the primary has stepped down, or after one of the two has found that the
//!    primary commits nothing. Not owed while a replica is in a later view: it cannot return, so the others have to follow.
//! 4. A replica that has left for a view gives it `view_change_timeout` to start before it asks for the next one, unless
//!    another replica is there already or has asked for it. Not owed if its conditions have changed since it left.
//!
//! Source: "Viewstamped Replication Revisited", section 4.2 (a replica starts a view change when its timer expires, and
//! leaves its view together with enough others). Owed if there are no liars, the configured network loses and
//! duplicates nothing, and timeouts leave time for a late heartbeat and the next one. A liar can cause a view change by
//! claiming to be in a later view, as a replica does that has lost its reasons in a crash; `view_quorum` still holds.

use crate::base::ids::{REPLICAS_MAX, ReplicaSet};
use crate::base::time::{SECOND, Time};
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds, set};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::protocol::observation::{Fault, Observation, Status};

/// The invariant's name.
pub const NAME: &str = "needless_view_change";
const INTERESTS: u128 = kinds::VIEW_CHANGE_STARTED
    | kinds::VIEW_CHANGE_WANTED
    | kinds::VIEW_STARTED
    | kinds::STATUS_CHANGED
    | kinds::CONDITIONS
    | kinds::CLOCK_LOST
    | kinds::CLOCK_SYNCHRONIZED
    | kinds::ABDICATED
    | kinds::COMMIT_STALLED
    | kinds::INJECTED
    | kinds::CRASHED
    | kinds::RESTARTED
    | kinds::PAUSED
    | kinds::RESUMED;

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct NeedlessViewChange {
    guaranteed: bool,
    all: ReplicaSet,
    quorum: usize,
    /// How long a request for a view change counts.
    window: Time,
    /// How long the cluster has to be without faults after the last one.
    settling: Time,
    /// When conditions, running replicas or a status last changed.
    changed: Time,
    /// The same for each replica alone.
    changed_at: [Time; REPLICAS_MAX],
    /// How long a backup may need to hear from its primary after that.
    patience: Time,
    /// How long a replica gives a view to start.
    timeout: Time,
    /// When each replica left its last view for another one.
    left: [Option<Time>; REPLICAS_MAX],
    /// The replicas that have stepped down from their view, or have found that it commits nothing.
    discontent: ReplicaSet,
    /// When the last message will have arrived that was sent before conditions changed.
    late: Time,
    /// Whether a fault has affected a replica in this run.
    touched: bool,
    /// A replica without the time for longer than this may have made others impatient by then.
    brief: Time,
    /// Whether a replica was ever paused or unsound, or asked for a lower view than before. Then `wanted` may lack
    /// requests that others remember.
    murky: bool,
    /// When each replica last asked for a view change, and for which view.
    wanted: [Option<(Time, u64)>; REPLICAS_MAX],
}

impl Invariant for NeedlessViewChange {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Needless view changes: a cluster without faults stays in its view, and a single replica cannot end the view.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        let (cluster, network) = (&config.cluster, &config.network);
        let window = match cluster.start_view_change_window {
            0 => 2 * cluster.view_change_timeout,
            window => window,
        };
        let late = 2 * (cluster.heartbeat + 2 * config.message_max());
        let patient = |timeout: Time| timeout == 0 || timeout >= late + 2 * config.sync_max();
        let reliable = network.loss == 0 && network.duplication == 0 && network.reordering == 0;
        let timeouts = [cluster.view_change_timeout, cluster.abdicate_timeout, cluster.commit_stall_timeout];
        let guaranteed = liars.is_empty() && !cluster.reconfigures() && reliable && config.clock.drift_max <= 10_000;
        *self = NeedlessViewChange {
            guaranteed: guaranteed && timeouts.into_iter().all(patient),
            all: ReplicaSet::first(cluster.replicas),
            quorum: cluster.view_change_quorum.into(),
            window: window + window / 8 + 2 * config.message_max(),
            settling: 4 * cluster.view_change_timeout + window,
            patience: 2 * cluster.view_change_timeout,
            // Its clock may run 1 % too fast.
            timeout: cluster.view_change_timeout - cluster.view_change_timeout / 64,
            brief: timeouts.into_iter().filter(|timeout| *timeout > 0).min().unwrap_or_default() / 2,
            ..NeedlessViewChange::default()
        };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let now = context.seen.at;
        let mut violation = None;
        match context.seen.what {
            Observation::ViewChangeWanted { view } => {
                let hasty = self.hasty(context, view);
                let before = self.wanted[context.id.index()].replace((now, view));
                self.murky |= before.is_some_and(|(_, higher)| higher > view);
                // The view change had a reason without any fault: a replica was not synchronized.
                self.touched |= context.cluster_view.lacks_time();
                return hasty.or_else(|| self.wanted(context, view));
            }
            Observation::Abdicated { .. } | Observation::CommitStalled { .. } => {
                self.discontent.insert(context.id);
                return None;
            }
            // The system may report either of the two first.
            Observation::ViewChangeStarted { view }
            | Observation::StatusChanged { status: Status::ViewChange, view, .. } => {
                violation = self.started(context, view);
                // A primary that restarts may have led its view, and asks for the next one at once.
                self.left[context.id.index()] = (context.me.status != Status::Recovering).then_some(now);
            }
            Observation::Conditions { sound, .. } => {
                self.touched = true;
                self.murky |= !sound;
                // Delayed or duplicated messages may arrive until then.
                self.late = self.late.max(now + context.me.delay.max(SECOND));
            }
            Observation::Paused | Observation::Resumed => (self.touched, self.murky) = (true, true),
            Observation::Crashed => {
                self.touched = true;
                self.left[context.id.index()] = None;
            }
            Observation::Injected { fault } if fault != Fault::Transfer => return None,
            // After a transfer, the administrator wants another view.
            Observation::Injected { .. } | Observation::Restarted | Observation::ClockLost => self.touched = true,
            Observation::ClockSynchronized { .. } => {
                let since = context.me.unsynchronized?;
                self.touched |= now - since > self.brief;
            }
            Observation::ViewStarted { .. } | Observation::StatusChanged { .. } => {
                self.discontent = self.discontent.without(set([context.id]));
            }
            _ => {}
        }
        self.changed = now;
        self.changed_at[context.id.index()] = now;
        violation
    }
}

impl NeedlessViewChange {
    fn wanted(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let primary = cluster_view.primary.filter(|primary| cluster_view.primary_view == me.view && *primary != id)?;
        let led = &cluster_view.replicas[primary.index()];
        let well = |state: &ReplicaView| {
            let there = state.up && !state.paused && !state.loading && state.sound;
            there && state.status == Status::Normal && state.view == me.view
        };
        let changed = self.late.max(self.changed_at[id.index()]).max(self.changed_at[primary.index()]);
        let quiet = context.seen.at.saturating_sub(changed);
        let contented = self.discontent.and(set([id, primary])).is_empty() && !cluster_view.lacks_time();
        if !self.guaranteed || quiet <= self.patience || !contented || !well(me) || !well(led) {
            return None;
        }
        if !cluster_view.linked(id, primary)
            || cluster_view.replicas.iter().any(|state| state.up && state.view > me.view)
        {
            return None;
        }
        context.violation_with(
            primary,
            NAME,
            "a backup that hears its primary wants another",
            format!("{id} wants no view after {}: it hears {primary}, which leads it", me.view),
            format!("it wants view {view}, after {} in which nothing changed at either of the two", time(quiet)),
        )
    }

    /// Rule 4.
    fn hasty(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let left = self.left[id.index()].filter(|left| *left == self.changed_at[id.index()])?;
        let waited = context.seen.at - left;
        let ahead = self.wanted.iter().flatten().any(|(_, wanted)| *wanted > me.view)
            || cluster_view.replicas.iter().any(|state| state.view > me.view);
        if !self.guaranteed || !me.sound || me.status != Status::ViewChange || ahead || waited >= self.timeout {
            return None;
        }
        context.violation(
            NAME,
            "a view gets no time to start",
            format!("{id} waits {} for view {} before it asks for another", time(self.timeout), me.view),
            format!("it asked for view {view} after {}", time(waited)),
        )
    }

    fn started(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let Context { id, cluster_view, .. } = *context;
        let now = context.seen.at;
        if !self.guaranteed || cluster_view.replicas.iter().any(|state| state.view >= view) {
            return None;
        }
        let quiet = now.saturating_sub(self.changed.max(self.late));
        if !cluster_view.lacks_time() && self.all_is_well(cluster_view) && (!self.touched || quiet > self.settling) {
            return context.violation(
                NAME,
                "all was well",
                format!("no replica leaves view {} while the cluster has no faults", cluster_view.view_max),
                format!("{id} left for view {view} after {} without any fault", time(quiet)),
            );
        }
        let lately = |wanted: &&(Time, u64)| wanted.1 >= view && now <= wanted.0 + self.window;
        let wanting = self.wanted.iter().flatten().filter(lately).count();
        if !self.murky && (1..self.quorum).contains(&wanting) {
            return context.violation(
                NAME,
                "too few wanted it",
                format!("{} replicas ask for view {view} before the first one leaves for it", self.quorum),
                format!("{wanting} did, within {}", time(self.window)),
            );
        }
        None
    }

    fn all_is_well(&self, cluster_view: &ClusterView) -> bool {
        cluster_view.replicas.iter().all(|state| {
            let there = state.up && !state.paused && !state.loading && state.sound;
            let linked = state.hears.0 & self.all.0 == self.all.0;
            there && linked && state.status == Status::Normal && state.view == cluster_view.view_max
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::Script;
    use crate::invariants::view_quorum;
    use Observation as O;

    fn well() -> Script {
        let mut script = Script::new();
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        script
    }

    fn cut_off(hears: u8) -> O {
        O::Conditions { hears: ReplicaSet(hears), sound: true, delay: 0 }
    }

    #[test]
    fn a_view_gets_time_to_start() {
        let timeout = Script::config().cluster.view_change_timeout;
        for (waited, caught) in [(timeout / 2, true), (timeout, false)] {
            let mut script = well();
            script.ok(0, O::Crashed);
            (1..3).for_each(|id| script.ok(id, O::ViewChangeWanted { view: 1 }));
            script.ok(2, O::ViewChangeStarted { view: 1 });
            script.wait(waited);
            if caught {
                script.caught(2, O::ViewChangeWanted { view: 2 }, NAME, "a view gets no time to start");
            } else {
                script.ok(2, O::ViewChangeWanted { view: 2 });
            }
        }
    }

    #[test]
    fn a_primary_without_the_time_is_a_reason_to_leave() {
        let mut script = well();
        script.ok(0, O::ClockLost);
        script.ok(0, O::ViewChangeWanted { view: 1 });
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.ok(1, O::ViewChangeStarted { view: 1 });
        let mut script = well();
        script.ok(0, O::ClockLost);
        script.ok(0, O::ClockSynchronized { offset: 0, uncertainty: 0 });
        script.wait(10 * SECOND);
        script.caught(1, O::ViewChangeStarted { view: 1 }, NAME, "all was well");
    }

    /// The primary's clock is wrong from the start, so it asks for a view change. Then its clock is corrected. Then a
    /// backup that had not been synchronized in the meantime joins the request.
    #[test]
    fn a_wish_from_before_the_time_was_known_is_a_reason_to_leave() {
        let synchronized = O::ClockSynchronized { offset: 0, uncertainty: 0 };
        let start = || {
            let mut config = Script::config();
            config.cluster.clock_ping = config.cluster.heartbeat;
            let mut script = Script::with_config(&config);
            (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
            (1..3).for_each(|id| script.ok(id, synchronized));
            script
        };
        let mut script = start();
        script.ok(0, O::ViewChangeWanted { view: 1 });
        script.ok(0, synchronized);
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeStarted { view: 1 });
        // Or the backups only find after the correction that nothing was committed for long.
        let mut script = start();
        script.wait(SECOND);
        script.ok(0, synchronized);
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeStarted { view: 1 });
        // Without such a request, it is a violation.
        let mut script = start();
        script.ok(0, synchronized);
        script.ok(0, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.caught(2, O::ViewChangeStarted { view: 1 }, NAME, "all was well");
    }

    #[test]
    fn leaving_while_all_is_well_is_caught() {
        let mut script = well();
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.caught(1, O::ViewChangeStarted { view: 1 }, NAME, "all was well");
        let mut script = well();
        let left = O::StatusChanged { status: Status::ViewChange, view: 1, primary: false };
        script.caught(1, left, NAME, "all was well");
        script.ok(1, O::ViewChangeStarted { view: 1 });
        let mut script = well();
        script.ok(1, cut_off(0b010));
        script.ok(1, cut_off(0b111));
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.ok(1, O::ViewChangeStarted { view: 1 });
        let mut script = well();
        script.ok(1, cut_off(0b010));
        script.ok(1, cut_off(0b111));
        script.wait(20 * Config::default().cluster.view_change_timeout);
        script.caught(1, O::ViewChangeStarted { view: 1 }, NAME, "all was well");
    }

    #[test]
    fn a_quorum_has_to_want_it_and_lately() {
        let mut script = well();
        script.ok(0, cut_off(0b001));
        script.ok(1, O::ViewChangeWanted { view: 1 });
        // That a quorum has wanted it at all is judged before.
        script.caught(1, O::ViewChangeStarted { view: 1 }, view_quorum::NAME, "a view was left without a quorum");
        let mut script = well();
        script.ok(0, cut_off(0b001));
        script.ok(1, O::ViewChangeWanted { view: 1 });
        script.wait(3 * Config::default().cluster.view_change_timeout);
        script.ok(2, O::ViewChangeWanted { view: 1 });
        script.caught(2, O::ViewChangeStarted { view: 1 }, NAME, "too few wanted it");
        script.ok(1, O::ViewChangeStarted { view: 1 });
    }

    #[test]
    fn a_backup_that_hears_its_primary_is_content() {
        let patience = 3 * Config::default().cluster.view_change_timeout;
        let rule = "a backup that hears its primary wants another";
        let quiet = |what: Option<(u8, O)>| {
            let mut script = well();
            script.ok(2, O::Crashed);
            if let Some((id, what)) = what {
                script.ok(id, what);
            }
            script.wait(patience);
            script
        };
        quiet(None).caught(1, O::ViewChangeWanted { view: 1 }, NAME, rule);
        for (id, what) in [
            (1, cut_off(0b010)),
            (0, O::Paused),
            (0, O::Abdicated { view: 0 }),
            (1, O::CommitStalled { view: 0 }),
            (0, O::ViewChangeStarted { view: 1 }),
        ] {
            quiet(Some((id, what))).ok(1, O::ViewChangeWanted { view: 1 });
        }
        let mut script = quiet(Some((2, O::Restarted)));
        script.ok(2, O::ViewChangeStarted { view: 1 });
        script.ok(1, O::ViewChangeWanted { view: 1 });
        let mut script = quiet(None);
        script.ok(0, cut_off(0b111));
        script.ok(1, O::ViewChangeWanted { view: 1 });
    }

    #[test]
    fn others_may_remember_what_a_replica_wanted_before_a_crash() {
        let mut script = well();
        script.ok(0, O::ViewChangeWanted { view: 2 });
        script.ok(0, O::Crashed);
        script.ok(0, O::ViewChangeWanted { view: 1 });
        script.ok(1, O::ViewChangeWanted { view: 2 });
        script.ok(1, O::ViewChangeStarted { view: 2 });
    }

    #[test]
    fn a_wish_may_be_late_after_a_pause() {
        let mut script = well();
        script.ok(0, O::Paused);
        script.ok(1, O::ViewChangeStarted { view: 1 });
    }
}
