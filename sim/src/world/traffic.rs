//! The named actions that change the traffic of a deployment, or let much time pass.

use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::observers::cut_off::{CutOff, CutOffKind};
use crate::observers::exercised::Exercised;
use crate::observers::notes::PacketLabel;
use crate::observers::timing::Timing;
use crate::plan::{Action, ActionKind};
use crate::protocol::observation::{Observation, SkipReason, Who};
use crate::recovery::deadline::Reason;
use crate::world::core::Core;
use crate::world::inject::Effect;
use crate::world::system::{Env, System};

/// The events that a correct cluster may need for one request, and for one second of its clocks.
const EVENTS_PER_REQUEST: u64 = 1_000;
const EVENTS_PER_SECOND: u64 = 50_000;
/// A load adds this to the time for recovery: a node may have to catch up, and final reads may return one element each.
const TIME_PER_REQUEST: Time = 10 * MILLISECOND;

/// Where a machine tells the speed of its clocks, and its timers.
pub fn timing<'a, S: System>(env: &'a mut Env<'_, S>) -> &'a mut Timing {
    &mut env.core.trace.timing
}

/// Tells the workload the replies that the set-up has got to its first final read.
pub fn answered_in_setup<S: System>(env: &mut Env<'_, S>, replies: &[serde_json::Value]) {
    if let Some(recorder) =
        env.core.workload_clients.as_mut().and_then(|workload_clients| workload_clients.settings.recorder.as_mut())
    {
        recorder.add_setup(replies);
    }
}

/// Where a machine tells what the run has exercised.
pub fn exercised<'a, S: System>(env: &'a mut Env<'_, S>) -> &'a mut Exercised {
    &mut env.core.trace.exercised
}

/// Whether the servers of the machine are suspended, and whether its disk stalls.
pub fn stalls<S: System>(env: &Env<'_, S>) -> (bool, bool) {
    let faults = &env.core.faults;
    (faults.suspends(env.id), faults.named(env.id).any(|it| matches!(it, ActionKind::StallDisk { .. })))
}

/// The machines that are down, and those that are cut off from this one in either direction.
pub fn out_of_reach<S: System>(env: &Env<'_, S>) -> (ReplicaSet, ReplicaSet) {
    let (all, cut) = (ReplicaSet::first(env.core.replicas()), &env.core.faults.effects().cut);
    let those =
        |is_it: &dyn Fn(ReplicaId) -> bool| ReplicaSet(all.iter().filter(|id| is_it(*id)).map(|id| 1 << id.0).sum());
    let is_down = |id: ReplicaId| !env.core.nodes[id.index()].up && env.core.nodes[id.index()].incarnation > 0;
    (those(&is_down), those(&|id| id != env.id && (cut[id.index()].has(env.id) || cut[env.id.index()].has(id))))
}

/// Says what the machine's next message carries.
pub fn label_packet<S: System>(env: &mut Env<'_, S>, label: PacketLabel) {
    if env.core.printed.is_some() {
        env.core.trace.label_packet((env.core.now, env.core.event), env.id, label);
    }
}

/// Ends the run after this event, since a thread spins for one that was preempted. That is a limit of the method.
pub fn give_up_preempted<S: System>(env: &mut Env<'_, S>, details: &str) {
    let why = format!("{details}, while another thread is preempted");
    env.core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Unchecked, why));
}

/// How many events these actions may add to a run.
pub(super) fn events_of(actions: &[Action]) -> u64 {
    let events = |action: &Action| match action.what {
        ActionKind::Load { count } | ActionKind::Rush { count, .. } => u64::from(count) * EVENTS_PER_REQUEST,
        ActionKind::Linger { seconds } => u64::from(seconds) * EVENTS_PER_SECOND,
        ActionKind::HoldIn { .. } => EVENTS_PER_SECOND,
        // The run may wait for the whole grace period.
        ActionKind::Terminate { .. } => 30 * EVENTS_PER_SECOND,
        // Each of its steps has the time of a phase.
        named if named.is_procedure() => 120 * EVENTS_PER_SECOND,
        _ => 0,
    };
    actions.iter().map(events).sum()
}

impl Core {
    pub(super) fn change_traffic(&mut self, named: ActionKind, target: ReplicaId) -> Result<Effect, (Who, SkipReason)> {
        let Some(workload_clients) = &mut self.workload_clients else {
            return Err((Who::World, SkipReason::NotAllowed));
        };
        match named {
            ActionKind::Linger { seconds } => self.linger(Time::from(seconds) * SECOND / self.trace.timing.speed),
            ActionKind::Load { count } => {
                workload_clients.load(count);
                self.recovery.phases.allow(Reason::Load, Time::from(count) * TIME_PER_REQUEST);
            }
            ActionKind::Rush { count, .. } if workload_clients.settings.nodes.has(target) => {
                workload_clients.rush(target, count);
            }
            ActionKind::Clients { count } => {
                workload_clients.grow(count as u16);
                let count = workload_clients.count();
                self.nodes.iter_mut().for_each(|node| node.replies.resize(count.into(), 0));
                self.service.grow(count);
            }
            _ => return Err((Who::Replica(target), SkipReason::NoTarget)),
        }
        self.observe(Who::World, Observation::Injected { fault: named.fault() });
        (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
        Ok(Effect::Done)
    }

    /// The plan and the clients stand still for this span.
    fn linger(&mut self, span: Time) {
        self.pause_plan(span);
        self.recovery.phases.allow(Reason::LongFault, span);
        self.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.silent_until = self.now + span);
    }
}
