//! The last phase of a run with a workload: [the proof](crate::history::proof) that the system works again.
//!
//! It begins only after all other checks have found nothing, so it changes no run that fails without it.

use crate::devices::callers::{Phase, Proving, Unproven};
use crate::history::Verdict;
use crate::invariants::{guarantees, liveness};
use crate::world::core::Core;
use crate::world::event::Event;
use crate::world::system::System;

impl<S: System> Core<S> {
    /// The proof, once it has begun.
    pub(super) fn proof(&self) -> Option<&Proving> {
        self.callers.as_ref()?.proof.as_ref()
    }

    /// Begins the proof, if the system owes one. Returns whether the run goes on.
    pub(super) fn begin_proof(&mut self) -> bool {
        let is_owed = self.violation.is_none() && guarantees::enforced(liveness::NAME, self.owed);
        let is_due = self.callers.as_ref().is_some_and(|callers| callers.phase == Phase::FinalReads);
        if !(is_owed && is_due && self.clients_finished()) {
            return false;
        }
        let (lasting, time_to_serve) = (self.lasting_faults(), self.time_to_serve());
        self.callers.iter_mut().for_each(|callers| callers.begin_proof(time_to_serve, lasting));
        self.prove()
    }

    /// Queues the next call of the proof, or the end of the run. Returns whether there is such a call.
    pub(super) fn prove(&mut self) -> bool {
        let Some(before) = self.proof().map(|proof| proof.deadline) else { return false };
        let next = self.callers.as_mut().and_then(|callers| callers.prove(self.now));
        if let Some(deadline) = self.proof().map(|proof| proof.deadline).filter(|deadline| *deadline != before) {
            self.queue.push(deadline, Event::End);
        }
        next.inspect(|(at, client)| self.queue.push(*at, Event::Ask(*client))).is_some()
    }

    /// Reports what the proof has not shown.
    pub(super) fn judge_proof(&mut self) {
        match self.callers.as_ref().and_then(|callers| callers.unproven()) {
            None => {}
            Some(Unproven::GaveUp(why)) => self.judged(liveness::NAME, Verdict::Undecided(why)),
            Some(Unproven::NoEffect(witness)) => self.judged(liveness::NAME, witness.into()),
            Some(Unproven::NoAnswer(seen)) => {
                self.step = self.stall();
                self.broken(liveness::unserved(seen, false, (self.now, self.event), &self.cluster_view));
            }
        }
    }
}
