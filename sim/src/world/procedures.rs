//! What the procedures of an operator need from the world.

use crate::base::ids::ClientId;
use crate::base::time::Time;
use crate::recovery::phase::RunPhase;
use crate::world::event::Event;
use crate::world::system::{Env, System};

/// The operator has finished a step after the faults. The phase has its whole time again, and what the cluster has
/// shown in the heal phase no longer counts.
pub fn begin_anew<S: System>(env: &mut Env<'_, S>) {
    let core = &mut *env.core;
    if core.phase() == RunPhase::Heal {
        core.begin_services();
        core.retry_now();
    }
    if matches!(core.phase(), RunPhase::Heal | RunPhase::FinalReads) {
        core.start_deadline();
    }
}

/// The plan and the clients stand still for this span, so that a slow step of the operator does not use up the time
/// for faults. Not while a fault lasts: the step may be waiting for its end.
pub fn hold_plan<S: System>(env: &mut Env<'_, S>, span: Time) {
    let core = &mut *env.core;
    if core.have_faults_ended() || core.plan_clock.is_waiting {
        return;
    }
    if core.faults.is_empty() && core.nodes.iter().all(|node| node.up) {
        core.pause_plan(span);
        core.queue.postpone(span, |event| matches!(event, Event::Ask(_)));
        core.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.postpone(span));
    }
}

/// Whether the clients of a workload have nothing left to do in this phase.
pub fn has_workload_finished<S: System>(env: &Env<'_, S>) -> bool {
    env.core.workload_clients.as_ref().is_none_or(|workload_clients| workload_clients.finished())
}

/// Whether the system has a workload, and none of its clients waits for a reply.
pub fn is_between_calls<S: System>(env: &Env<'_, S>) -> bool {
    let mut clients = (0..env.core.clients().0).map(ClientId);
    env.core
        .workload_clients
        .as_ref()
        .is_some_and(|workload_clients| clients.all(|id| workload_clients.request(id).is_none()))
}

/// The cluster goes back to a state that it had at some moment between these two times. The history is checked as it
/// is. From then on, it demands only the calls that had ended before the first time.
pub fn rewind_history<S: System>(env: &mut Env<'_, S>, between: [Time; 2]) {
    let core = &mut *env.core;
    (0..core.clients().0).for_each(|id| core.give_up(ClientId(id)));
    // The evidence may still come.
    let undecided = core.undecided.take();
    core.check_history();
    core.undecided = undecided;
    if core.violation.is_none() {
        core.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.rewind(between));
    }
}
