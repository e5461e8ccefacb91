//! Facts about derived lies, and about the rounds of BFT consensus at the height of the violation.

use sim::{Observation, ReplicaId, Seen};

use super::{Facts, Merge};
use crate::analysis::explain::phrase;

impl Facts<'_> {
    /// Of the lies in one field and way, the last one is told, since it is the nearest to the harm.
    pub(super) fn derived_lies(&mut self, seen: &Seen, id: ReplicaId) {
        let Observation::Falsified { to, told } = seen.what else { return };
        if told.way.changes() && !self.cone.has(seen.event, id) {
            return;
        }
        self.describe_initial_state(seen);
        let (key, verb) =
            (format!("{id} {:?} {} {:?}", told.kind, told.path, told.way), format!("send[s] {to} {told}"));
        let place = *self.habits.entry(key).or_insert(self.told.len());
        self.add(seen, 100, [id.0].into(), String::new(), verb);
        if place + 1 < self.told.len() {
            let (before, last) = (self.told.swap_remove(place), &mut self.told[place]);
            // Of a broadcast, the copy for the replica in question.
            if before.event == seen.event && !self.focus.names(to) {
                last.verb = before.verb;
            }
            last.times += before.times;
        }
        self.told[place].lying = true;
    }

    pub(super) fn rounds(&mut self, seen: &Seen) {
        let (height, weight, verb) = match seen.what {
            Observation::RoundStarted { height, round, proposer } => {
                self.places.extend(seen.who.replica().map(|id| (id.0, (height, round))));
                (height, 60, format!("enter[s] round {round} of height {height}, in which {proposer} proposes"))
            }
            Observation::Signed { vote } => {
                (vote.height, if vote.value.is_some() { 74 } else { 62 }, format!("sign[s] a {vote}"))
            }
            Observation::Certified { vote, signers } => {
                (vote.height, 58, format!("hold[s] a certificate of {} for a {vote}", phrase::replicas(signers.iter())))
            }
            Observation::Decided { vote, .. } => (vote.height, 78, format!("decide[s] by a {vote}")),
            Observation::Accused { culprit, height } => (height, 70, format!("hold[s] evidence against {culprit}")),
            _ => return,
        };
        if self.focus.height == Some(height) {
            // A replica that decides much later has another story.
            let is_late = |place: &usize| seen.at - self.told[*place].at > self.case.config.cluster.view_change_timeout;
            if !matches!(seen.what, Observation::Signed { .. }) && self.habits.get(&verb).is_some_and(is_late) {
                self.habits.remove(&verb);
            }
            let is_named = seen.who.replica().is_some_and(|id| self.focus.names(id));
            self.record(seen, if is_named { weight } else { weight - 10 }, Merge::Run, verb);
        }
    }
}
