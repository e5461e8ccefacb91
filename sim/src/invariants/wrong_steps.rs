//! The wrong steps of known bugs that have an effect at this point of a run, and the violations that they explain.

use properties::wrong_step::{WrongStep, take_marks};

use crate::base::ids::ReplicaId;
use crate::invariants::support::Violation;
use crate::observers::cluster_view::ClusterView;

/// Each step with the replica that took it, the latest last.
#[derive(Clone, Debug, Default)]
pub(super) struct WrongSteps(Vec<(&'static WrongStep, ReplicaId)>);

impl WrongSteps {
    /// Begins a new run. A panic may have left marks of the last run behind.
    pub(super) fn reset(&mut self) {
        take_marks();
        self.0.clear();
    }

    /// Takes in what replicas have marked since the last call.
    pub(super) fn update(&mut self) {
        for (step, replica, has_effect) in take_marks() {
            self.0.retain(|(other, id)| !std::ptr::eq(*other, step) || id.0 != replica);
            self.0.extend(has_effect.then_some((step, ReplicaId(replica))));
        }
    }

    /// The diagnosis of the latest step that explains the violation.
    pub(super) fn diagnose(&self, violation: &Violation, cluster_view: &ClusterView) -> Option<&'static str> {
        let name = format!("{}: {}", violation.invariant, violation.rule);
        let found = self.0.iter().rev().find(|(step, id)| {
            let reaches = step.spreads || violation.replicas.is_empty() || violation.replicas.has(*id);
            let counts = !step.of_liars || !cluster_view.correct(*id);
            reaches && counts && step.symptoms.iter().any(|symptom| name.contains(symptom))
        });
        found.map(|(step, _)| step.diagnosis)
    }
}
