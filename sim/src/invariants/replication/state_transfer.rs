//! State transfer: a state that replaces a part of the log is that of the committed log, and no acknowledged entry is
//! lost.
//!
//! 1. All checkpoints and installed states of an op have the same hash. The op is committed, with the entry that the
//!    replica reports.
//! 2. A replica drops only the part of its log that its durable checkpoint covers.
//! 3. A replica that receives a state loses no entry that it acknowledged, neither before the transfer nor when it
//!    installs the state: entries that follow from the state's op stay. A normal replica may still cut its log in a view
//!    that a liar leads, since that view may start twice.
//! 4. A replica with an undamaged disk restarts with its newest checkpoint or a later one.
//! 5. A durable checkpoint or an installed state is never replaced by an older one.
//! 6. A member whose log ends before all others' logs begin, when the faults end, receives a state within [`bound`] of
//!    that, and of the end of the last read or sync that a slow disk holds up. That may be another replica's disk: the others
//!    may need its vote to elect a primary. No state is owed if a message from before has the missing entries. Whether that state is recent enough is checked by `liveness`.
//! 7. A replica asks for a state only if it needs one: another's log begins after what this one has executed, or no longer fits
//!    into its own, or its log has not grown for `sync_timeout`. Owed if the replica is
//!    sound, and says that it asks by this rule. Not owed after twins, since nobody observes the log of the second one.
//!
//! Source: "Viewstamped Replication Revisited", sections 5.1 and 5.2, and its known defect: a replica that truncates
//! its log to its commit number before it asks for a state, and votes in a view change before it has the state, loses
//! what it acknowledged (Michael et al., "Recovering Shared Objects Without Stable Storage", 2017, found such a loss in
//! VRR's recovery). Not checked: that the state's content matches its hash; later executions show that (see
//! `linearizability`).

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::{SECOND, Time};
use crate::base::words::time;
use crate::config::spec::Config;
use crate::devices::client::primary_of;
use crate::invariants::support::{Context, Invariant, Violation, kinds, set, short};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{EntryHash, Observation, Status};

/// The invariant's name.
pub const NAME: &str = "state_transfer";
const INTERESTS: u128 = kinds::CHECKPOINTED
    | kinds::LOG_DROPPED
    | kinds::CONDITIONS
    | kinds::STATE_TRANSFER_STARTED
    | kinds::STATE_INSTALLED
    | kinds::TRUNCATED
    | kinds::APPENDED
    | kinds::RESTARTED
    | kinds::RECOVERED
    | kinds::VIEW_STARTED;

const TOO_LATE: &str = "a replica that fell behind got no state in time";

/// How long after the end of the faults a replica that needs a state may be without it, in nanoseconds. A sync that was
/// slow when the faults ended takes up to 7 seconds more (`plan/codec.rs`); the rest consists of timeouts.
pub fn bound(config: &Config) -> Time {
    8 * SECOND + 8 * config.cluster.view_change_timeout + 4 * config.cluster.sync_timeout
}

/// The state of one replica.
#[derive(Clone, Copy, Debug, Default)]
struct Known {
    /// The op of its newest durable checkpoint, including those from before a crash.
    checkpoint: u64,
    /// Whether it has asked for a state and has not received it yet.
    asking: bool,
    /// Where the others' logs began when the faults ended, if its own ended before; 0 once it has received a state or reached
    /// that op.
    needs: u64,
    /// When its log last grew, or it started.
    grew: Time,
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct StateTransfer {
    /// (op, state) of all states so far, sorted by op.
    states: Vec<(u64, EntryHash)>,
    replicas: [Known; REPLICAS_MAX],
    /// The latest beginning and end that any log has had. A message about that log may arrive after it was lost.
    dropped_max: u64,
    op_max: u64,
    /// Whether a liar has run twice.
    pub has_twins: bool,
    sync_timeout: Time,
    log_slots: u64,
    bound: Time,
    healed: Option<Time>,
    /// When the conditions of a replica last became sound.
    sound: Time,
}

impl Invariant for StateTransfer {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "State transfer: a state that replaces a part of the log is that of the committed log, and no acknowledged entry is lost.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.states.clear();
        self.replicas = [Known::default(); REPLICAS_MAX];
        self.dropped_max = 0;
        self.op_max = 0;
        self.has_twins = false;
        self.bound = bound(config);
        self.sync_timeout = config.cluster.sync_timeout;
        self.log_slots = config.cluster.log_slots.into();
        (self.healed, self.sound) = (None, 0);
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let (id, me) = (context.id, context.me);
        match context.seen.what {
            Observation::Checkpointed { op, state } => {
                let before = std::mem::replace(&mut self.replicas[id.index()].checkpoint, op);
                if op < before {
                    return context.violation(
                        NAME,
                        "a checkpoint was replaced by an older one",
                        format!("the disk of {id} names the checkpoint at op {before} or a later one"),
                        format!("it names that at op {op}"),
                    );
                }
                let wrong = self.compare(context, op, state);
                if wrong.is_none() && op > me.executed {
                    return context.violation(
                        NAME,
                        "a checkpoint of what was not executed",
                        format!("{id} checkpoints at most op {}, the last that it executed", me.executed),
                        format!("it checkpointed op {op}"),
                    );
                }
                wrong
            }
            Observation::LogDropped { op } if op > me.checkpoint => context.violation(
                NAME,
                "the log was dropped before the checkpoint was durable",
                format!("{id} drops its log at most up to op {}, its durable checkpoint", me.checkpoint),
                format!("it dropped it up to op {op}"),
            ),
            Observation::LogDropped { op } => {
                self.dropped_max = self.dropped_max.max(op);
                None
            }
            Observation::Conditions { sound, .. } => {
                if sound {
                    self.sound = context.seen.at;
                }
                None
            }
            Observation::StateTransferStarted { at_least } => {
                self.replicas[id.index()].asking = true;
                if at_least > 0 { self.needless(context) } else { None }
            }
            Observation::Appended { op, .. } => {
                self.op_max = self.op_max.max(op);
                let known = &mut self.replicas[id.index()];
                known.grew = context.seen.at;
                // A message from before may contain the entries that the others have dropped.
                if op >= known.needs {
                    known.needs = 0;
                }
                None
            }
            Observation::Restarted => {
                self.replicas[id.index()].grew = context.seen.at;
                None
            }
            Observation::ViewStarted { .. } => {
                self.replicas[id.index()].asking = false;
                None
            }
            Observation::Truncated { op } if self.replicas[id.index()].asking => truncated(context, op),
            Observation::StateInstalled { op, entry, state, last } => self.installed(context, op, entry, state, last),
            Observation::Recovered { .. } => {
                let known = &mut self.replicas[id.index()];
                known.asking = false;
                let before = std::mem::replace(&mut known.checkpoint, me.checkpoint);
                if me.checkpoint >= before || me.damaged {
                    return None;
                }
                context.violation(
                    NAME,
                    "a durable checkpoint was lost",
                    format!("{id} comes back with the checkpoint at op {before} or a later one"),
                    format!("it came back with that at op {}", me.checkpoint),
                )
            }
            _ => None,
        }
    }
}

impl StateTransfer {
    /// Records which replicas need a state when the faults end.
    pub(crate) fn healed(&mut self, at: Time, cluster_view: &ClusterView) {
        self.healed = Some(at);
        for (id, state) in cluster_view.correct_replicas() {
            let others = cluster_view.correct_replicas().filter(|(other, _)| *other != id);
            let begin = others.map(|(_, other)| other.dropped).min().unwrap_or(0);
            let needs = state.op() < begin && cluster_view.is_member(id) && !cluster_view.has_stranded();
            self.replicas[id.index()].needs = if needs { begin } else { 0 };
        }
    }

    /// Rule 7. The clock may run up to 1 % too fast.
    fn needless(&self, context: &Context<'_>) -> Option<Box<Violation>> {
        let (me, lagging) = (context.me, context.seen.at - self.replicas[context.id.index()].grew);
        let is_beyond = |dropped, op| dropped > me.executed || op > me.checkpoint + self.log_slots;
        // The observations of a liar do not come here.
        let mut liars =
            context.cluster_view.liars.iter().filter_map(|id| context.cluster_view.replicas.get(id.index()));
        let is_behind =
            is_beyond(self.dropped_max, self.op_max) || liars.any(|liar| is_beyond(liar.dropped, liar.op()));
        let needed = lagging + lagging / 50 >= self.sync_timeout || is_behind;
        if needed || !me.sound || self.has_twins {
            return None;
        }
        context.violation(
            NAME,
            "a state is asked for without need",
            format!(
                "{} asks for single entries for {} first, since the others have them",
                context.id,
                time(self.sync_timeout)
            ),
            format!("it asked for a state {} after its log last grew", time(lagging)),
        )
    }

    fn installed(
        &mut self,
        context: &Context<'_>,
        op: u64,
        entry: EntryHash,
        state: EntryHash,
        last: u64,
    ) -> Option<Box<Violation>> {
        let (id, me) = (context.id, context.me);
        self.dropped_max = self.dropped_max.max(op);
        let known = &mut self.replicas[id.index()];
        if !me.loading {
            known.asking = false;
            known.checkpoint = op;
        }
        let needed = !me.loading && std::mem::take(&mut known.needs) > 0;
        let late = needed && self.is_late(context.seen.at, context.cluster_view);
        let wrong = self.compare(context, op, state);
        if wrong.is_some() {
            return wrong;
        }
        let committed = context.cluster_view.committed_at(op);
        if committed.is_none_or(|committed| committed.entry != entry) {
            return context.violation(
                NAME,
                "a state of what is not committed",
                match committed {
                    Some(committed) => format!("the state at op {op} is the one after {}", short(committed.entry)),
                    None => format!(
                        "{id} installs a state of at most op {}, the last committed op",
                        context.cluster_view.committed.len()
                    ),
                },
                format!("{id} installed the state at op {op} after {}", short(entry)),
            );
        }
        let follows = me.entry(op).is_some_and(|held| held.entry == entry);
        let was_lost_before = me.lost && me.op() <= last;
        if let Some((_, acknowledged, _)) = me.acknowledged
            && !me.loading
            && !was_lost_before
            && follows
            && acknowledged > last.max(op)
        {
            return lost(context, acknowledged, last);
        }
        late.then(|| Box::new(self.too_late(context.seen.at, context.seen.event, id)))
    }

    /// Rule 1: equal ops have equal states.
    fn compare(&mut self, context: &Context<'_>, op: u64, state: EntryHash) -> Option<Box<Violation>> {
        match self.states.binary_search_by_key(&op, |known| known.0) {
            Ok(place) if self.states[place].1 != state => context.violation(
                NAME,
                "two states at one op",
                format!("the state at op {op} has the hash {}", short(self.states[place].1)),
                format!("the state of {} has {}", context.id, short(state)),
            ),
            Ok(_) => None,
            Err(place) => {
                self.states.insert(place, (op, state));
                None
            }
        }
    }

    /// Checks rule 6 at the end of the run. Without a primary nobody gets a state, and a replica that has left needs none.
    pub(crate) fn finish(&self, at: Time, event: u64, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        if !cluster_view.is_led() || !self.is_late(at, cluster_view) {
            return None;
        }
        let mut needy = (0..).map(ReplicaId).zip(&self.replicas).filter(|(_, known)| known.needs > 0);
        let id = needy.find(|(id, _)| cluster_view.is_member(*id))?.0;
        Some(Box::new(self.too_late(at, event, id)))
    }

    /// Whether a replica that needs a state should have received it. Never while a slow disk holds up a read or sync.
    fn is_late(&self, now: Time, cluster_view: &ClusterView) -> bool {
        let sound = cluster_view.replicas.iter().all(|state| state.sound);
        sound && self.healed.is_some_and(|healed| now > healed.max(self.sound) + self.bound)
    }

    #[cold]
    fn too_late(&self, at: Time, event: u64, id: ReplicaId) -> Violation {
        Violation {
            invariant: NAME,
            rule: TOO_LATE,
            at,
            event,
            replicas: set([id]),
            expected: format!("{id} installs a state within {} ms after the faults ended", self.bound / 1_000_000),
            seen: "it received none, and the others' logs begin after its own".to_owned(),
        }
    }
}

/// Rule 3: only the start of a view may truncate the log, and it is reported before.
fn truncated(context: &Context<'_>, op: u64) -> Option<Box<Violation>> {
    let me = context.me;
    let (view, acknowledged, _) = me.acknowledged?;
    let starts = me.status == Status::Normal && me.view > view;
    // A liar may start its view twice, and the log of the start that no quorum has followed has to go.
    let primary = primary_of(me.view, context.cluster_view.replicas.len() as u8);
    let may_start_again = me.status == Status::Normal && context.cluster_view.liars.has(primary);
    if starts || may_start_again || me.loading || acknowledged <= op { None } else { lost(context, acknowledged, op) }
}

#[cold]
fn lost(context: &Context<'_>, acknowledged: u64, last: u64) -> Option<Box<Violation>> {
    context.violation(
        NAME,
        "an acknowledged entry was dropped for a state",
        format!("{} keeps its log up to op {acknowledged}, which it acknowledged", context.id),
        format!("its log ends at op {last}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::membership::Configuration;
    use crate::invariants::harness::{Script, entry, found, put};
    use crate::protocol::observation::{Fault, Who};
    use Observation as O;

    /// Replica 0 has executed four ops; replica 1 has all of them in its log, replica 2 only the first.
    fn script() -> Script {
        let mut script = Script::new();
        script.committed(&[0], 1..=4);
        script.append(1, 1..=4);
        script.append(2, 1..=1);
        for number in 1..=4 {
            let op = u64::from(number);
            script.invoke(number, put(number));
            script.ok(0, Script::executed(op, number, put(number), found(op, op, number)));
        }
        script
    }

    fn installed(op: u64, state: EntryHash, last: u64) -> Observation {
        O::StateInstalled { op, entry: entry(op), state, last }
    }

    #[test]
    fn a_checkpoint_and_a_transfer_pass() {
        let mut script = script();
        script.ok(0, O::Checkpointed { op: 4, state: 9 });
        script.ok(0, O::LogDropped { op: 3 });
        script.ok(1, O::Acknowledged { view: 0, op: 4, entry: entry(4) });
        script.wait(Script::config().cluster.sync_timeout);
        script.ok(2, O::StateTransferStarted { at_least: 2 });
        script.ok(2, installed(4, 9, 4));
        script.ok(1, installed(4, 9, 4));
        script.ok(2, Script::appended(5, 0));
        script.ok(0, O::Crashed);
        script.ok(0, O::Restarted);
        script.ok(0, O::Loading);
        script.ok(0, installed(4, 9, 4));
        script.ok(0, O::Recovered { view: 0, last_normal: 0, op: 4 });
    }

    #[test]
    fn twins_excuse_a_needless_state_and_a_liar_does_not() {
        use crate::protocol::observation::{Fault, Who};
        let mut script = Script::with_liar(0);
        let asks = O::StateTransferStarted { at_least: 2 };
        script.caught(2, asks, NAME, "a state is asked for without need");
        script.see(Who::World, O::Injected { fault: Fault::Twins });
        script.ok(2, asks);
    }

    #[test]
    fn a_state_that_is_not_needed_is_caught() {
        let mut script = script();
        let asks = O::StateTransferStarted { at_least: 2 };
        script.caught(2, asks, NAME, "a state is asked for without need");
        script.wait(Script::config().cluster.sync_timeout);
        script.ok(2, asks);
        script.ok(2, Script::appended(2, 0));
        script.ok(0, O::Checkpointed { op: 4, state: 9 });
        script.ok(0, O::LogDropped { op: 3 });
        script.ok(2, asks);
        for lost in [O::Crashed, O::Restarted, O::Loading] {
            script.ok(0, lost);
        }
        script.ok(2, asks);
    }

    #[test]
    fn a_replica_needs_a_state_for_a_dropped_entry_that_it_has_committed_and_not_executed() {
        let mut script = script();
        let asks = O::StateTransferStarted { at_least: 3 };
        script.commit(1, 1..=4);
        script.ok(0, O::Checkpointed { op: 4, state: 9 });
        script.ok(0, O::LogDropped { op: 3 });
        script.ok(1, asks);
        script.caught(0, asks, NAME, "a state is asked for without need");
    }

    #[test]
    fn a_wrong_state_is_caught() {
        let mut script = script();
        script.ok(0, O::Checkpointed { op: 4, state: 9 });
        script.caught(1, installed(4, 8, 4), NAME, "two states at one op");
        script.caught(0, O::Checkpointed { op: 9, state: 1 }, NAME, "a checkpoint of what was not executed");
        let rule = "a state of what is not committed";
        script.caught(2, installed(5, 7, 5), NAME, rule);
        script.caught(2, O::StateInstalled { op: 3, entry: 1, state: 6, last: 3 }, NAME, rule);
    }

    #[test]
    fn an_older_checkpoint_is_caught() {
        let mut script = script();
        script.ok(1, installed(4, 9, 4));
        let rule = "a checkpoint was replaced by an older one";
        script.caught(1, O::Checkpointed { op: 2, state: 8 }, NAME, rule);
    }

    #[test]
    fn a_log_dropped_too_early_is_caught() {
        let mut script = script();
        script.ok(0, O::Checkpointed { op: 2, state: 9 });
        let rule = "the log was dropped before the checkpoint was durable";
        script.caught(0, O::LogDropped { op: 3 }, NAME, rule);
    }

    #[test]
    fn an_acknowledged_entry_that_is_dropped_is_caught() {
        let rule = "an acknowledged entry was dropped for a state";
        let mut script = script();
        script.ok(0, O::Checkpointed { op: 2, state: 9 });
        script.ok(1, O::Acknowledged { view: 0, op: 4, entry: entry(4) });
        script.caught(1, installed(2, 9, 2), NAME, rule);

        let mut script = self::script();
        script.ok(1, O::Acknowledged { view: 0, op: 4, entry: entry(4) });
        script.ok(1, O::ViewChangeStarted { view: 1 });
        script.wait(Script::config().cluster.sync_timeout);
        script.ok(1, O::StateTransferStarted { at_least: 5 });
        script.caught(1, O::Truncated { op: 1 }, NAME, rule);
        // The start of a view may truncate the log.
        let mut script = self::script();
        script.ok(1, O::Acknowledged { view: 0, op: 4, entry: entry(4) });
        script.wait(Script::config().cluster.sync_timeout);
        script.ok(1, O::StateTransferStarted { at_least: 5 });
        script.ok(1, O::StatusChanged { status: Status::Normal, view: 1, primary: false });
        script.ok(1, O::Truncated { op: 1 });
    }

    #[test]
    fn only_a_view_that_a_liar_leads_may_lose_an_acknowledged_entry() {
        for (liar, is_caught) in [(0, false), (2, true)] {
            let mut script = Script::with_liar(liar);
            script.ok(1, O::StatusChanged { status: Status::Normal, view: 0, primary: false });
            script.append(0, 1..=4);
            script.append(1, 1..=4);
            script.ok(1, O::Acknowledged { view: 0, op: 4, entry: entry(4) });
            script.wait(Script::config().cluster.sync_timeout);
            script.ok(1, O::StateTransferStarted { at_least: 5 });
            let found = script.say(1, O::Truncated { op: 1 });
            assert_eq!(found.map(|it| it.invariant), is_caught.then_some(NAME), "liar {liar}");
        }
    }

    #[test]
    fn a_lost_checkpoint_is_caught_on_an_undamaged_disk() {
        for damaged in [false, true] {
            let mut script = script();
            script.ok(0, O::Checkpointed { op: 4, state: 9 });
            if damaged {
                script.ok(0, O::Injected { fault: Fault::BitFlip });
            }
            script.ok(0, O::Loading);
            let recovered = O::Recovered { view: 0, last_normal: 0, op: 0 };
            if damaged {
                script.ok(0, recovered);
            } else {
                script.caught(0, recovered, NAME, "a durable checkpoint was lost");
            }
        }
    }

    #[test]
    fn a_replica_that_is_left_behind_is_caught() {
        let mut script = script();
        for replica in [0, 1] {
            script.ok(replica, installed(4, 9, 4));
        }
        script.see(Who::World, O::Healed);
        let is_late = |script: &mut Script| {
            let violation = script.checkers.finish(60 * SECOND, 1, &script.cluster_view);
            violation.is_some_and(|violation| violation.rule == TOO_LATE)
        };
        assert!(!is_late(&mut script), "nobody leads, so nobody sends it");
        script.ok(0, O::StatusChanged { status: Status::Normal, view: 0, primary: true });
        assert!(is_late(&mut script));
        let (all, two) = (script.cluster_view.decided, ReplicaSet::first(2));
        script.cluster_view.decided = Configuration { old: two, new: two, ..all };
        assert!(!is_late(&mut script), "replica 2 has left");
        script.cluster_view.decided = all;
        let sound = |sound| O::Conditions { hears: ReplicaSet(0b111), sound, delay: 0 };
        for slow in [1, 2] {
            script.ok(slow, sound(false));
            assert!(!is_late(&mut script), "a slow disk still holds something up");
            script.ok(slow, sound(true));
            assert!(is_late(&mut script));
        }
        script.append(2, 2..=3);
        assert!(is_late(&mut script));
        script.append(2, 4..=4);
        assert!(!is_late(&mut script), "a message from before contained what the others have dropped");
    }

    #[test]
    fn a_state_ends_the_need_for_one() {
        let mut script = script();
        for replica in [0, 1] {
            script.ok(replica, installed(4, 9, 4));
        }
        script.see(Who::World, O::Healed);
        script.ok(0, O::StatusChanged { status: Status::Normal, view: 0, primary: true });
        let rule = |script: &mut Script| script.checkers.finish(60 * SECOND, 1, &script.cluster_view).map(|it| it.rule);
        assert_eq!(rule(&mut script), Some(TOO_LATE));
        script.ok(2, installed(4, 9, 4));
        assert_ne!(rule(&mut script), Some(TOO_LATE));
    }
}
