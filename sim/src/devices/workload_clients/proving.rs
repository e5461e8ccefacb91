//! When the calls of [the proof](crate::history::proof) are made, and what is reported if it runs out of time.

use super::WorkloadClients;
use crate::base::ids::{ClientId, ReplicaSet};
use crate::base::time::Time;
use crate::history::Witness;
use crate::history::proof::{PROVEN, Progress, Setting};
use crate::history::recorder::Chosen;

/// A proof gives up after so many calls. Only a stream that delivers a long history in small parts needs them.
const CALLS_MAX: usize = 4096;
/// A witness has at most so many calls of the last attempt.
const SHOWN_MAX: usize = 4;

#[derive(Clone, Debug)]
pub(crate) struct Proving {
    setting: Setting,
    /// The time that each step has.
    bound: Time,
    /// The next or the present call; `None` once the proof is complete.
    pub(super) next: Option<(Chosen, Progress)>,
    pub is_checked: bool,
    /// The last call that has not succeeded in the present step.
    pub(super) failed: Option<usize>,
}

/// The next call of a proof.
pub(crate) struct ProofStep {
    pub at: Time,
    pub client: ClientId,
    /// Whether it is the first call of its step.
    pub is_new: bool,
}

/// Why a proof is not complete.
pub(crate) enum Unproven {
    /// With words for the call that does not succeed.
    NoAnswer(String),
    NoEffect(Witness),
    GaveUp(String),
}

impl WorkloadClients {
    /// The final reads have found nothing. The nodes `lasting` have a fault for good.
    pub(crate) fn begin_proof(&mut self, bound: Time, lasting: ReplicaSet) {
        let Some(recorder) = &mut self.settings.recorder else { return };
        recorder.freeze();
        let start = recorder.count();
        let kinds = (0..start).map(|call| recorder.footprint(call, false).kind);
        let setting = Setting {
            start,
            nodes: self.settings.nodes,
            serving: self.serving.and(self.settings.nodes).without(lasting),
            place: self.last_served.unwrap_or((ClientId(0), self.all[0].node)),
            clients: self.timing.clients,
            values: self.all.iter().map(|client| client.values).max().unwrap_or(0),
            run_key: self.run_key,
            unserved: kinds.filter(|kind| self.served.iter().all(|class| class.kind != *kind)).collect(),
        };
        self.proof = Some(Proving { setting, bound, next: None, is_checked: false, failed: None });
        self.all.iter_mut().for_each(|client| (client.wake_at, client.failures) = (None, 0));
    }

    /// Schedules the next call of the proof, unless that is over.
    pub(crate) fn prove(&mut self, now: Time) -> Option<ProofStep> {
        let (proof, recorder) = (self.proof.as_mut()?, self.settings.recorder.as_mut()?);
        let before = std::mem::replace(&mut proof.next, recorder.prove(&proof.setting));
        let (_, progress) = proof.next.filter(|_| recorder.count() < proof.setting.start + CALLS_MAX)?;
        proof.is_checked = progress.is_checked;
        let is_new = before.is_none_or(|(_, before)| before.steps < progress.steps);
        if is_new {
            proof.failed = None;
        }
        let ((id, node), unit) = (progress.place, self.timing.timeout.div_ceil(16));
        let longest = (proof.bound / 16).max(self.settings.calm);
        let pause = unit.saturating_mul((1 << progress.attempts.min(32)) / 2).min(longest);
        let at = now.saturating_add(pause + self.all[id.index()].failures.min(8) * unit);
        self.move_to(id, node);
        self.all[id.index()].wake_at = Some(at);
        Some(ProofStep { at, client: id, is_new })
    }

    /// What the proof lacks at its deadline.
    pub(crate) fn unproven(&self) -> Option<Unproven> {
        let (proof, recorder) = (self.proof.as_ref()?, self.recorder()?);
        let (_, progress) = proof.next?;
        if recorder.count() >= proof.setting.start + CALLS_MAX {
            return Some(Unproven::GaveUp(format!("the proof gave up after {CALLS_MAX} calls")));
        }
        let Some(lack) = progress.lack else {
            let words = recorder.describe(proof.failed.or(recorder.count().checked_sub(1))?);
            return Some(Unproven::NoAnswer(format!("no operation like `{words}` succeeds at the end of the run")));
        };
        let (first, last) = lack.calls;
        let calls = (first..last).take(SHOWN_MAX - 1).chain([last]);
        let words: Vec<_> = calls.clone().map(|call| format!("`{}`", recorder.describe(call))).collect();
        let seen = format!("it did not in the time for recovery; the last attempt was {}", words.join(", "));
        let witness = Witness::new(lack.rule, PROVEN, seen);
        let reason = format!("From #{} on, there is no fault, and only one call at a time.", proof.setting.start);
        Some(Unproven::NoEffect(witness.calls(calls).because(reason)))
    }
}
