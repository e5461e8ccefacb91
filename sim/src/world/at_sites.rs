//! The visits of [sites](crate::observers::sites). Servers report theirs, and the world itself sees the steps of a library.

use crate::base::ids::ReplicaId;
use crate::observers::journal::NodeStep;
use crate::observers::sites::concurrency::Concurrency;
use crate::observers::sites::{Site, SiteHit, Situation};
use crate::observers::triggers::Fired;
use crate::plan::ActionKind;
use crate::plan::label::Label;
use crate::world::core::Core;
use crate::world::event::Event;
use crate::world::system::{Env, System};

/// The sites at which this replica has to end its event, each with the number of the visit. `None` if it stands at one, and has
/// to wait for an action.
pub fn stops<S: System>(env: &Env<'_, S>) -> Option<Vec<(Label, u8)>> {
    (!env.core.sites.holds(env.id)).then(|| env.core.sites.stops_of(env.id))
}

/// The sites of which this replica has to report each visit, each with the number of visits that an action still waits for.
pub fn awaited<S: System>(env: &Env<'_, S>) -> Vec<(Label, u8)> {
    env.core.sites.awaited_of(env.id)
}

/// Whether the set-up and the last branch of the plan lie behind. A search learns of no visit before that.
pub fn is_in_last_part<S: System>(env: &Env<'_, S>) -> bool {
    let branches = env.core.actions.iter().filter(|action| matches!(action.what, ActionKind::Branch { .. }));
    env.core.now > 0 && !env.core.plan_clock.is_waiting && env.core.sites.branches >= branches.count()
}

/// Where a machine tells what its threads have run side by side.
pub fn concurrency<'a, S: System>(env: &'a mut Env<'_, S>) -> &'a mut Concurrency {
    &mut env.core.sites.tally.concurrency
}

/// This replica has come to a site, in this role.
pub fn visit<S: System>(env: &mut Env<'_, S>, site: Site, role: Label) {
    let core = &mut *env.core;
    if core.have_faults_ended() || core.plan_clock.is_waiting {
        return;
    }
    let at = core.plan_clock.at(core.now);
    NodeStep::Visited(site).note(&mut core.trace, (core.now, core.event), env.id);
    if core.coverage.counted {
        core.sites.note((at, env.id), site, role);
    }
    for Fired { action, .. } in core.fire_at_site(env.id, &site) {
        let when = core.actions[usize::from(action)].when;
        core.sites.tally.hits.push(SiteHit { action, when, at, situation: Situation { site, role } });
    }
}

impl Core {
    /// This replica has ended a step.
    #[inline]
    pub(super) fn visit_step(&mut self, id: ReplicaId) {
        if self.sites.is_armed()
            && !self.have_faults_ended()
            && self.deployment().is_none()
            && let Some(taken) = self.step.and_then(|step| self.sites.steps.taken(step))
        {
            self.fire_at_site(id, &taken.site());
        }
    }

    #[inline(never)]
    fn fire_at_site(&mut self, id: ReplicaId, site: &Site) -> Vec<Fired> {
        let fired = self.sites.fire(id, site);
        for &Fired { action, delay, subject } in &fired {
            if self.now + delay < self.config.heal_at {
                self.queue.push(self.now + delay, Event::Act { action, subject: Some(subject) });
                self.triggered += 1;
            }
        }
        fired
    }
}
