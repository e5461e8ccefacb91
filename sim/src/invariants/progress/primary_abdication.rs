//! Primary abdication: a primary without a quorum, without the time or without membership stops leading its view.
//!
//! A normal primary sends no Prepare, Commit (its heartbeat) or StartView, and appends no request,
//!
//! 1. if it had no links to a replication quorum (including itself) for `abdicate_timeout`, two heartbeats and a quarter more;
//! 2. if clocks are compared, and it has not been synchronized for two epochs, two heartbeats and a quarter more;
//! 3. after the moment in which it learned that it is no longer a member.
//!
//! For 2 and 3 only Prepare and Commit count. A replica that restarts still needs an answer with a StartView, and a primary
//! appends a new view's log before it knows the configurations in it.
//!
//! Source: this project's design. A primary whose messages reach no replica keeps its clients waiting. One whose
//! messages arrive, but which cannot commit, prevents its backups from electing another primary. Rule 1 is owed if
//! `abdicate_timeout` is set and the members are fixed. A link counts if both of its directions work. Any change of any
//! replica's conditions restarts the time, and so does an acknowledgement over a link that works in its direction only: a
//! backup with a bad disk answers late, and the primary cannot know that this was its last answer.
//! Not checked: a primary whose backups are down, or whose links only delay or lose messages.
//!
//! A Raft with `Feature::StepsDown` owes rule 1 alone, with `check_quorum`, after four election timeouts: it counts answers once in
//! each, a transfer begins the count anew, and the last answers may be from before.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::observers::coverage::Waypoint;
use crate::protocol::observation::{MessageKind, Observation, Status};
use crate::protocol::profile::{Feature, Profile};

/// The invariant's name.
pub const NAME: &str = "primary_abdication";
const INTERESTS: u128 = kinds::DELIVERED
    | kinds::SENT
    | kinds::APPENDED
    | kinds::CONDITIONS
    | kinds::STATUS_CHANGED
    | kinds::VIEW_STARTED
    | kinds::PAUSED
    | kinds::RESUMED
    | kinds::RESTARTED
    | kinds::RECONFIGURED;

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct PrimaryAbdication {
    quorum: usize,
    is_library: bool,
    /// How long a primary may lead without links; `None` if that is not limited.
    alone_max: Option<Time>,
    /// How long it may lead without the time.
    unsynchronized_max: Time,
    /// When each replica learned that it is no longer a member; `None` if it is one again.
    retired: [Option<Time>; REPLICAS_MAX],
    /// When the conditions of any replica last changed.
    links_changed: Time,
    /// When each replica's own state last changed.
    changed: [Time; REPLICAS_MAX],
}

impl Invariant for PrimaryAbdication {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Primary abdication: a primary without a quorum, without the time or without membership stops leading its view.";
    const INTERESTS: u128 = INTERESTS;
    const MESSAGES: &'static [MessageKind] = &[
        MessageKind::Prepare,
        MessageKind::PrepareOk,
        MessageKind::Commit,
        MessageKind::StartView,
        MessageKind::Pong,
        MessageKind::RequestRepair,
    ];

    /// Whether the configuration guarantees abdication.
    fn promised(config: &Config, _: ReplicaSet) -> bool {
        config.cluster.abdicate_timeout > 0 || config.cluster.clock_ping > 0 || config.cluster.reconfigures()
    }

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        let cluster = &config.cluster;
        let within = |timeout: Time| {
            let bound = timeout + 2 * cluster.heartbeat + 2 * config.message_max();
            bound + bound / 4
        };
        let limited = cluster.abdicate_timeout > 0 && !cluster.reconfigures();
        *self = PrimaryAbdication {
            quorum: cluster.replication_quorum.into(),
            alone_max: limited.then(|| within(cluster.abdicate_timeout)),
            unsynchronized_max: within(2 * cluster.clock_epoch),
            ..PrimaryAbdication::default()
        };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let now = context.seen.at;
        let what = context.seen.what;
        match what {
            Observation::Sent { kind: MessageKind::Prepare | MessageKind::Commit | MessageKind::StartView, .. }
            | Observation::Appended { .. } => {
                if !me.primary || me.status != Status::Normal || !me.sound || me.paused || me.loading {
                    return None;
                }
                let near = |time, max| context.nearness.exceeds(Waypoint::PrimaryAbdication, time, max);
                let changed = self.changed[id.index()];
                let alone_for = now.saturating_sub(self.links_changed.max(changed));
                if let Some(max) = self.alone_max.filter(|max| alone_for > *max / 16) {
                    let others = (0..cluster_view.replicas.len() as u8).map(ReplicaId).filter(|other| *other != id);
                    let linked = 1 + others.filter(|other| cluster_view.linked(id, *other)).count();
                    if linked < self.quorum && near(alone_for, max) {
                        let expected = format!("{id} steps down within {} without links to a quorum", time(max));
                        return leads_on(context, "leads on without a quorum", expected, alone_for);
                    }
                }
                if self.is_library
                    || !matches!(what, Observation::Sent { kind: MessageKind::Prepare | MessageKind::Commit, .. })
                {
                    return None;
                }
                let unsynchronized_for = me.unsynchronized.map_or(0, |since| now - since.max(changed));
                if near(unsynchronized_for, self.unsynchronized_max) {
                    let expected = format!("{id} steps down within {} without the time", time(self.unsynchronized_max));
                    return leads_on(context, "leads on without the time", expected, unsynchronized_for);
                }
                let retired_for = self.retired[id.index()].map_or(0, |since| now - since);
                // It may have been added again unobserved, and lead until its second removal is committed.
                let current = cluster_view.configuration(me);
                if retired_for > 0 && !current.has(id) && me.commit >= current.op {
                    let expected = format!("{id} steps down at once when it is no longer a member");
                    return leads_on(context, "leads on without membership", expected, retired_for);
                }
                None
            }
            Observation::Delivered { from, kind } if self.is_answer(kind) && !cluster_view.linked(id, from) => {
                self.links_changed = now;
                None
            }
            Observation::Delivered { .. } | Observation::Sent { .. } => None,
            Observation::Reconfigured { members, .. } => {
                // After a restart, a replica commits earlier changes again, all in one event.
                self.retired[id.index()] = (!members.has(id)).then_some(now);
                None
            }
            Observation::Conditions { .. } => {
                (self.links_changed, self.changed[id.index()]) = (now, now);
                None
            }
            _ => {
                self.changed[id.index()] = now;
                None
            }
        }
    }
}

impl PrimaryAbdication {
    /// Sets the bound of a Raft or a Paxos. Returns whether it owes an abdication.
    pub(crate) fn of_library(&mut self, config: &Config, profile: &Profile) -> bool {
        let cluster = &config.cluster;
        self.is_library = true;
        self.alone_max = Some(4 * cluster.view_change_timeout + 2 * (cluster.heartbeat + config.message_max()));
        // Ticks that come during a sync are not counted.
        let ticks = 2 * config.sync_max() <= cluster.heartbeat && 2 * cluster.heartbeat <= cluster.view_change_timeout;
        profile.has(Feature::StepsDown) && cluster.check_quorum == 1 && !cluster.reconfigures() && ticks
    }

    /// Whether a message of this kind shows a primary that its sender follows.
    fn is_answer(&self, kind: MessageKind) -> bool {
        kind == MessageKind::PrepareOk
            || self.is_library && matches!(kind, MessageKind::Pong | MessageKind::RequestRepair)
    }
}

#[cold]
fn leads_on(context: &Context<'_>, rule: &'static str, expected: String, after: Time) -> Option<Box<Violation>> {
    context.violation(NAME, rule, expected, format!("it still leads view {} after {}", context.me.view, time(after)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ReplicaSet;
    use crate::invariants::harness::Script;
    use Observation as O;

    const HEARTBEAT: O = O::Sent { to: ReplicaId(1), kind: MessageKind::Commit };

    /// Replica 0 leads and receives messages from `hears`.
    fn led(hears: u8) -> Script {
        led_in(Script::new(), hears)
    }

    fn led_in(mut script: Script, hears: u8) -> Script {
        (0..3).for_each(|id| script.ok(id, O::StatusChanged { status: Status::Normal, view: 0, primary: id == 0 }));
        script.ok(0, O::Conditions { hears: ReplicaSet(hears), sound: true, delay: 0 });
        script
    }

    #[test]
    fn a_primary_may_lead_alone_for_a_while_only() {
        let mut script = led(0b001);
        script.ok(0, HEARTBEAT);
        script.wait(Script::config().cluster.abdicate_timeout);
        script.ok(0, HEARTBEAT);
        script.wait(Script::config().cluster.abdicate_timeout);
        script.ok(0, O::Sent { to: ReplicaId(1), kind: MessageKind::StartViewChange });
        script.caught(0, HEARTBEAT, NAME, "leads on without a quorum");
        script.caught(0, Script::appended(1, 0), NAME, "leads on without a quorum");
    }

    #[test]
    fn a_late_acknowledgement_restarts_the_time() {
        let mut script = led(0b111);
        let deaf = O::Conditions { hears: ReplicaSet(0b010), sound: true, delay: 0 };
        (1..3).for_each(|id| script.ok(id, deaf));
        for _ in 0..10 {
            script.wait(Script::config().cluster.abdicate_timeout);
            script.ok(0, O::Delivered { from: ReplicaId(1), kind: MessageKind::PrepareOk });
            script.ok(0, HEARTBEAT);
        }
        script.wait(2 * Script::config().cluster.abdicate_timeout);
        script.ok(0, O::Delivered { from: ReplicaId(1), kind: MessageKind::StartViewChange });
        script.caught(0, HEARTBEAT, NAME, "leads on without a quorum");
    }

    #[test]
    fn a_primary_may_lead_without_the_time_for_a_while_only() {
        let mut config = Script::config();
        config.cluster.clock_ping = config.cluster.heartbeat;
        let mut script = led_in(Script::with_config(&config), 0b111);
        let synchronized = O::ClockSynchronized { offset: 0, uncertainty: 0 };
        script.ok(0, synchronized);
        script.wait(9 * config.cluster.clock_epoch);
        script.ok(0, HEARTBEAT);
        script.ok(0, O::ClockSet { error: 1 << 30, rate: 1_000_000 });
        script.ok(0, O::ClockLost);
        script.wait(2 * config.cluster.clock_epoch);
        script.ok(0, HEARTBEAT);
        script.wait(2 * config.cluster.clock_epoch);
        script.caught(0, HEARTBEAT, NAME, "leads on without the time");
        script.ok(0, O::ClockSet { error: 0, rate: 1_000_000 });
        script.ok(0, synchronized);
        script.ok(0, HEARTBEAT);
    }

    #[test]
    fn a_primary_that_is_removed_leads_until_then() {
        let mut config = Script::config();
        config.cluster.members = 2;
        let mut script = led_in(Script::with_config(&config), 0b111);
        let appended = |op, old, new| O::ConfigurationAppended { op, old: ReplicaSet(old), new: ReplicaSet(new) };
        script.ok(0, Script::appended(1, 0));
        script.ok(0, appended(1, 0b010, 0b010));
        script.ok(0, HEARTBEAT);
        script.commit(0, 1..=1);
        script.ok(0, O::Reconfigured { epoch: 1, members: ReplicaSet(0b010) });
        script.caught(0, HEARTBEAT, NAME, "leads on without membership");
    }

    #[test]
    fn the_links_of_a_liar_are_links_too() {
        let mut script = led_in(Script::with_liar(2), 0b001);
        script.wait(10 * Script::config().cluster.abdicate_timeout);
        script.ok(2, O::Conditions { hears: ReplicaSet(0b101), sound: true, delay: 0 });
        script.ok(0, HEARTBEAT);
        script.wait(10 * Script::config().cluster.abdicate_timeout);
        script.caught(0, HEARTBEAT, NAME, "leads on without a quorum");
    }

    #[test]
    fn a_quorum_is_enough_and_others_may_be_alone() {
        let mut script = led(0b011);
        script.wait(10 * Script::config().cluster.abdicate_timeout);
        script.ok(0, HEARTBEAT);
        let mut script = led(0b001);
        script.wait(10 * Script::config().cluster.abdicate_timeout);
        script.ok(1, Script::appended(1, 0));
        script.ok(0, O::StatusChanged { status: Status::ViewChange, view: 1, primary: false });
        script.ok(0, HEARTBEAT);
    }
}
