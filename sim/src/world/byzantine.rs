//! Derived lies on their way, the weights of validators, and what the liars leave owed.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::invariants::guarantees::{self, Guarantees};
use crate::plan::ActionKind;
use crate::protocol::bft::Weights;
use crate::protocol::derived_lie::{DerivedLie, Told, Way};
use crate::protocol::lie::LieClass;
use crate::protocol::observation::{MessageKind, Observation, SkipReason, Who};
use crate::protocol::profile::Feature;
use crate::world::core::Core;
use crate::world::message::Message;

/// What derived lies have done to a message.
#[derive(Default)]
pub(super) struct Falsified {
    pub told: Vec<Told>,
    pub is_withheld: bool,
    pub late: Time,
}

impl Core {
    /// Carries out `Lie`, `Falsify` or `Amnesia`, as far as it needs no replica.
    pub(super) fn instruct_liars(&mut self, what: ActionKind) -> Result<(), (Who, SkipReason)> {
        let all = ReplicaSet::first(self.replicas());
        let liars =
            Some(self.liars.and(all)).filter(|liars| !liars.is_empty()).ok_or((Who::World, SkipReason::NoLiar))?;
        for liar in liars.iter() {
            self.observe(Who::Replica(liar), Observation::Injected { fault: what.fault() });
        }
        match what {
            ActionKind::Lie(lie) => self.lies.arm(lie),
            ActionKind::Falsify(lie) => self.falsifier.arm(liars, DerivedLie { to: lie.to.and(all), ..lie }),
            _ => liars.iter().for_each(|liar| self.lied(liar, LieClass::Equivocation)),
        }
        Ok(())
    }

    /// Changes a liar's message by the derived lies that apply to it.
    pub(super) fn falsify(
        &mut self,
        from: ReplicaId,
        to: ReplicaId,
        kind: MessageKind,
        message: &mut Message,
    ) -> Falsified {
        let mut falsified = Falsified::default();
        let (Some(how), Some(liar)) = (&self.system.derived_lies, self.lies.liar(from)) else { return falsified };
        for (told, amount) in self.falsifier.falsify(how, (liar, to, kind), message) {
            match told.way {
                Way::Withhold => falsified.is_withheld = true,
                Way::Delay => falsified.late = self.config.cluster.view_change_timeout / 8 * Time::from(amount),
                _ => self.lied(from, LieClass::FalseClaim),
            }
            self.observe(Who::Replica(from), Observation::Falsified { to, told });
            falsified.told.push(told);
        }
        falsified
    }

    /// Lets a liar keep a message that it sends or receives, if a lie of this run may need it.
    pub(super) fn liar_knows(&mut self, liar: ReplicaId, sent: Option<MessageKind>, message: &Message) {
        if self.system.derived_lies.is_some() && self.lies.remembers() {
            self.falsifier.remember(liar, sent.map(|kind| (self.event, kind)), message);
        }
    }

    /// The weights at a height. No later change concerns it.
    pub(crate) fn weights(&mut self, height: u64) -> Weights {
        self.weighed = self.weighed.max(height);
        self.checkers.bft.as_ref().expect("only a system with `Profile::BFT` has validators").validators.at(height)
    }

    /// Changes the weights, from the first height on that no replica has asked about.
    pub(super) fn weigh(&mut self, weights: Weights) {
        let (height, weights) = (self.weighed.saturating_add(1), weights.within(self.replicas()));
        self.observe(Who::World, Observation::Weighed { height, weights });
        self.update_guarantees();
    }

    /// Whether the liars weigh less than a third in a system that promises to bear that.
    pub(super) fn bears(&self, liars: ReplicaSet) -> bool {
        self.checkers.bft.as_ref().is_some_and(|bft| bft.validators.bear(liars))
    }

    /// A liar has told a lie, which may reduce the guarantees. Damage to disks does not, since the damage budget limits it.
    pub(crate) fn lied(&mut self, liar: ReplicaId, class: LieClass) {
        if class != LieClass::Contradiction {
            self.deceivers.insert(liar);
            self.equivocated |= class == LieClass::Equivocation;
            self.update_guarantees();
        }
    }

    /// Computes the guarantees that the lies so far leave.
    pub(super) fn update_guarantees(&mut self) {
        self.guaranteed = if self.system.profile.has(Feature::Bft) {
            Guarantees::all_if(self.bears(self.deceivers))
        } else if self.system.profile.misses(Feature::Liars) && !self.liars.is_empty() {
            Guarantees::all_if(false)
        } else {
            guarantees::guaranteed(&self.config.cluster, self.deceivers.len(), self.equivocated, false)
        };
    }

    /// Whether the system has been told lies under which it promises nothing, not even to go on running.
    pub(super) fn tests_hardening(&self) -> bool {
        (self.system.profile.has(Feature::Bft) || self.system.profile.misses(Feature::Liars))
            && !self.guaranteed.safety
            && !self.deceivers.is_empty()
    }
}
