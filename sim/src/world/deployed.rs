//! What a world does for its [deployment](Deployment), and what the replicas of a deployment can ask of the world.

use std::any::Any;
use std::rc::Rc;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::config::workload::{Answer, Reply, Request};
use crate::invariants::Violation;
use crate::observers::coverage::Signal;
use crate::observers::cut_off::{CutOff, CutOffKind};
use crate::plan::ActionKind;
use crate::protocol::observation::{Observation, SkipReason, Who};
use crate::world::World;
use crate::world::core::Core;
use crate::world::deployment::{Deployment, Visit, WAKE};
use crate::world::event::Said;
use crate::world::inject::Effect;
use crate::world::system::{Env, System};

impl Core {
    #[inline]
    pub(crate) fn deployment(&self) -> Option<&dyn Deployment> {
        self.deployment.as_deref()
    }

    /// Offers an action to the deployment. Returns `None` if the world is to carry the action out.
    pub(super) fn delegate(
        &mut self,
        what: ActionKind,
        target: Option<ReplicaId>,
    ) -> Option<Result<Effect, (Who, SkipReason)>> {
        let who = target.map_or(Who::World, Who::Replica);
        let taken = self.deployment()?.act(what, target.map(|id| (id, self.nodes[id.index()].up))).transpose()?;
        Some(taken.map_err(|why| (who, why)).map(|fault| {
            self.observe(who, Observation::Injected { fault });
            self.wake_all();
            Effect::Done
        }))
    }

    /// The faults have ended, or the final reads begin.
    pub(super) fn tell_deployment(&mut self) {
        if let Some(deployment) = self.deployment() {
            deployment.enter(self.phase());
            self.wake_all();
        }
    }

    /// After the faults, the services of servers say what is missing.
    pub(super) fn is_deployment_busy(&self) -> bool {
        !self.have_faults_ended() && self.deployment().is_some_and(Deployment::is_busy)
    }

    pub(super) fn wake_deployment(&mut self) {
        if self.deployment().is_some() {
            self.wake_all();
        }
    }

    fn wake_all(&mut self) {
        for id in ReplicaSet::first(self.replicas()).iter() {
            if self.nodes[id.index()].up {
                self.set_timer(id, WAKE, 0);
            }
        }
    }

    /// A request has arrived at a machine that is down. Its client learns that at once, as from a refused connection.
    pub(super) fn refuse(&mut self, machine: ReplicaId, Request { client, session, number, .. }: &Request) {
        if self.deployment().is_some() {
            let reply =
                Reply { client: *client, session: *session, number: *number, view: 0, answer: Answer::default() };
            self.respond(machine, reply, Said::Fail);
        }
    }

    /// Whether a replica has cut the run off.
    #[inline]
    pub(super) fn is_cut_off(&self) -> bool {
        self.deployment().is_some() && self.trace.cut_off.is_some()
    }
}

impl World {
    /// Lets the replicas of a deployment show themselves.
    #[cold]
    pub(super) fn visit(&mut self, visit: Visit) {
        if self.core.deployment().is_some() {
            self.replicas.iter_mut().flatten().for_each(|replica| replica.visit(visit));
        }
    }
}

#[doc(hidden)]
impl<S: System> Env<'_, S> {
    /// The deployment of the world, if it has one of this type.
    pub fn deployment<D: Deployment>(&self) -> Option<Rc<D>> {
        let deployment: Rc<dyn Any> = self.core.deployment.clone()?;
        deployment.downcast().ok()
    }

    /// Lets the timer [`WAKE`] of all replicas expire now.
    pub fn wake_all(&mut self) {
        self.core.wake_all();
    }

    /// Counts a word as coverage of this replica and this moment. It is no observation, and not part of the digest.
    pub fn signal(&mut self, signal: Signal, word: u64) {
        self.core.coverage.signal((self.core.now, self.id), signal, word);
    }

    /// Adds a word to the digest of the run, so that two runs differ if it does.
    pub fn digest(&mut self, word: u64) {
        self.core.trace.mix_in(word);
    }

    /// Reports that this replica has broken a rule of an invariant.
    pub fn violate(&mut self, (invariant, rule): (&'static str, &'static str), expected: String, seen: String) {
        let (at, event, replicas) = (self.core.now, self.core.event, ReplicaSet(1 << self.id.0));
        self.core.step = None;
        self.core.broken(Violation { invariant, rule, at, event, replicas, expected, seen });
    }

    /// Ends the run after this event, since it cannot go on and nobody knows whose fault that is.
    pub fn cut_off(&mut self, why: String) {
        self.core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::NotSimulated, why));
    }

    /// Ends the run after this event, since its history proves nothing. Other runs may do better.
    pub fn leave_unchecked(&mut self, why: String) {
        self.core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Unchecked, why));
    }

    /// Ends the run after this event, since a process never waits. That was reported as a violation, which may be ignored.
    pub fn run_away(&mut self) {
        self.core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::IgnoredRunaway, ""));
    }

    /// Reports a write to a file. If the disk is full, the next sync fails.
    pub fn wrote(&mut self) {
        if !self.core.has_crashed() {
            let is_full = self.core.faults.effects().disk_full.has(self.id);
            self.core.nodes[self.id.index()].device.wrote(is_full);
        }
        self.observe(Observation::Wrote);
    }
}
