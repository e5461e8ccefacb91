//! The last phase of a run with a workload: [the proof](crate::history::proof) that the system works again.
//!
//! It begins only after all other checks have found nothing, so it changes no run that fails without it.

use crate::devices::workload_clients::{ProofStep, Proving, Unproven};
use crate::history::Verdict;
use crate::invariants::{guarantees, liveness};
use crate::recovery::phase::RunPhase;
use crate::world::core::Core;
use crate::world::event::Event;

impl Core {
    /// The proof, once it has begun.
    pub(super) fn proof(&self) -> Option<&Proving> {
        self.workload_clients.as_ref()?.proof.as_ref()
    }

    /// Begins the proof, if the system owes one. Returns whether the run goes on.
    pub(super) fn begin_proof(&mut self) -> bool {
        let is_guaranteed = self.violation.is_none() && guarantees::enforced(liveness::NAME, self.guaranteed);
        if !(is_guaranteed && self.phase() == RunPhase::FinalReads && self.open_at(&self.moment()).is_empty()) {
            return false;
        }
        self.recovery.phases.enter(RunPhase::ServiceCheck, self.now);
        self.begin_services();
        let (lasting, time_of_step) = (self.lasting_faults(), self.deadline_of_phase().end() - self.now);
        self.workload_clients
            .iter_mut()
            .for_each(|workload_clients| workload_clients.begin_proof(time_of_step, lasting));
        self.prove()
    }

    /// Queues the next call of the proof, or the end of the run. Returns whether there is such a call.
    pub(super) fn prove(&mut self) -> bool {
        if self.proof().is_none() {
            return false;
        }
        let next = self.workload_clients.as_mut().and_then(|workload_clients| workload_clients.prove(self.now));
        let end = self.recovery.phases.end();
        let Some(ProofStep { at, client, is_new }) = next else {
            if end != Some(self.now) {
                self.close_run();
            }
            return false;
        };
        if is_new {
            self.start_deadline();
        }
        self.queue.push(at, Event::Ask(client));
        true
    }

    /// Reports what the proof has not shown.
    pub(super) fn judge_proof(&mut self) {
        match self.workload_clients.as_ref().and_then(|workload_clients| workload_clients.unproven()) {
            None => {}
            Some(Unproven::GaveUp(why)) => self.judged(liveness::NAME, Verdict::Undecided(why)),
            Some(Unproven::NoEffect(witness)) => self.judged(liveness::NAME, witness.into()),
            Some(Unproven::NoAnswer(seen)) => {
                self.step = self.stall();
                let violation = liveness::unserved(seen, false, (self.now, self.event), &self.cluster_view);
                let violation = self.with_deadline(violation);
                self.broken(violation);
            }
        }
    }
}
