//! How a deployment moves [the clock of the plan](PlanClock) and the end of the faults.

use crate::base::time::Time;
use crate::plan::clock::PlanClock;
use crate::world::core::Core;
use crate::world::event::Event;
use crate::world::system::{Env, System};

/// Begins a plan that has waited, with its clock at this time. Its earlier actions are due at once.
pub fn begin_plan<S: System>(env: &mut Env<'_, S>, at: Time) {
    let core = &mut *env.core;
    if core.plan_clock.is_waiting {
        core.plan_clock = PlanClock { shift: core.now as i64 - at as i64, floor: at, is_waiting: false };
        core.config.heal_at = core.plan_clock.due(core.config.heal_at);
        core.arm_plan();
        core.queue_plan();
    }
}

/// Lets a plan that has begun stand still for so long.
pub fn pause_plan<S: System>(env: &mut Env<'_, S>, span: Time) {
    env.core.pause_plan(span);
}

/// Begins the heal phase after this event.
pub fn end_faults<S: System>(env: &mut Env<'_, S>) {
    env.core.queue.push(env.core.now, Event::Heal);
}

/// How many faults the run has had. Branches and changes of the traffic are none.
pub fn faults_so_far<S: System>(env: &Env<'_, S>) -> u16 {
    env.core.sites.faults
}

impl Core {
    /// Queues the first action and the end of the faults, unless the plan waits.
    pub(super) fn queue_plan(&mut self) {
        if !self.plan_clock.is_waiting {
            self.next_planned();
            self.queue.push(self.config.heal_at.max(self.now), Event::Heal);
        }
    }

    /// All that the plan has scheduled comes later by this span.
    pub(super) fn pause_plan(&mut self, span: Time) {
        let is_planned =
            |event: &Event| matches!(event, Event::Act { .. } | Event::ActEnd(_) | Event::Boot(_) | Event::Heal);
        self.queue.postpone(span, is_planned);
        self.planned.iter_mut().for_each(|(at, _)| *at += span);
        self.plan_clock.floor = self.plan_clock.at(self.now);
        self.plan_clock.shift += span as i64;
        self.config.heal_at += span;
    }
}
