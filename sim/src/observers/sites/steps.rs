//! The sites of a library: its protocol steps. A step is named by what the replica has handled and by what it has done, such as
//! "after Prepare while normal (appends, sends `PrepareOk`)".
//!
//! A run makes a million steps in a second, so it only keeps their bits. They get their names when somebody asks.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::{Deed, Site, SiteVisit, Situation, VISITS_MAX, time_before};
use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::observers::coverage::Standing;
use crate::observers::triggers::{bit, bit_of};
use crate::plan::Trigger;
use crate::plan::at_site::AtSite;
use crate::plan::label::Label;
use crate::protocol::observation::{MessageKind, Observation};
use crate::protocol::step::{Handling, Step};

/// What a name says of a step besides its messages. Stored plans have the hashes of names, so these words never change.
const DEEDS: [(Trigger, &str); 15] = [
    (Trigger::Rejected, "rejects"),
    (Trigger::Truncated, "truncates"),
    (Trigger::Appended, "appends"),
    (Trigger::ConfigurationAppended, "appends members"),
    (Trigger::Acknowledged, "acknowledges"),
    (Trigger::Committed, "commits"),
    (Trigger::ViewChangeStarted, "leaves its view"),
    (Trigger::ViewStarted, "starts a view"),
    (Trigger::Recovered, "recovers"),
    (Trigger::RepairRequested, "asks for a repair"),
    (Trigger::Checkpointed, "checkpoints"),
    (Trigger::StateTransferStarted, "asks for a state"),
    (Trigger::StateInstalled, "installs a state"),
    (Trigger::ReconfigurationStarted, "proposes members"),
    (Trigger::Reconfigured, "adopts members"),
];

/// The number of counters for the visits of a run. Two situations may share one, and then some visits are not noted.
const COUNTERS: usize = 1_024;

/// A step, as far as its name goes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Taken {
    step: Step,
    /// The bits of the triggers that its observations satisfy.
    did: u128,
}

impl Taken {
    fn does(self, watch: Trigger) -> bool {
        self.did & bit(watch) != 0
    }

    fn key(self) -> (u128, u8) {
        let handling = match self.step.handling {
            Handling::Message(kind) => 5 + kind as u8,
            Handling::Request => 0,
            Handling::Timer => 1,
            Handling::Disk => 2,
            Handling::Start => 3,
            Handling::Command | Handling::End(_) => 4,
        };
        (self.did, handling << 2 | self.step.status as u8)
    }

    /// Its site.
    pub fn site(self) -> Site {
        static SITES: Mutex<BTreeMap<(u128, u8), Site>> = Mutex::new(BTreeMap::new());
        *SITES.lock().unwrap_or_else(PoisonError::into_inner).entry(self.key()).or_insert_with(|| self.named())
    }

    fn named(self) -> Site {
        let sent = || MessageKind::ALL.into_iter().filter(|kind| self.does(Trigger::Sent(*kind)));
        let deeds = DEEDS.into_iter().filter(|(watch, _)| self.does(*watch)).map(|(_, words)| words.to_string());
        let deeds: Vec<_> = deeds.chain(sent().map(|kind| format!("sends {kind:?}"))).collect();
        let deeds = if deeds.is_empty() { String::new() } else { format!(" ({})", deeds.join(", ")) };
        let deed = Deed::Step { sends: sent().map(|kind| 1 << kind as u32).sum() };
        Site::new(Label::of(&format!("after {}{deeds}", self.step)), deed, false)
    }
}

/// A visit without its names.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StepVisit {
    pub taken: Taken,
    pub standing: Standing,
    pub at: Time,
    pub id: ReplicaId,
    pub faults: u16,
}

impl StepVisit {
    /// `None` at time 0, since no branch comes before that.
    pub fn named(&self) -> Option<SiteVisit> {
        let (site, since) = (self.taken.site(), time_before(self.at)?);
        // A replica seldom takes the same step twice within the unit of an input's times.
        let at_site = AtSite { name: site.name, replica: Some(self.id), count: 1, delay: 0 };
        let situation = Situation { site, role: self.standing.label() };
        Some(SiteVisit { situation, since, at_site, faults: self.faults })
    }
}

/// The steps of a run.
#[derive(Clone, Debug)]
pub(crate) struct Steps {
    did: u128,
    /// How often each situation was met since the last branch or fault.
    counts: [u8; COUNTERS],
    /// The 1st, 4th, 16th and 64th of these visits, since the last branch.
    pub visits: Vec<StepVisit>,
}

impl Default for Steps {
    fn default() -> Self {
        Steps { did: 0, counts: [0; COUNTERS], visits: Vec::new() }
    }
}

impl Steps {
    /// A replica begins a step.
    #[inline]
    pub fn begin(&mut self) {
        self.did = 0;
    }

    #[inline]
    pub fn observe(&mut self, what: &Observation) {
        self.did |= bit_of(what);
    }

    /// The step that has ended. A timer or a disk operation without any effect is none.
    #[inline]
    pub fn taken(&self, step: Step) -> Option<Taken> {
        let did = self.did & const { named_bits() };
        (did != 0 || !matches!(step.handling, Handling::Timer | Handling::Disk)).then_some(Taken { step, did })
    }

    /// Notes a visit for the search.
    #[inline]
    pub fn note(&mut self, visit: StepVisit) {
        let (did, step) = visit.taken.key();
        let spread = |word: u64| word.wrapping_mul(0x9E37_79B9_7F4A_7C15).rotate_left(32);
        let key = spread(spread(did as u64) ^ (did >> 64) as u64) ^ u64::from(step) << 32 ^ visit.standing.bits();
        let seen = &mut self.counts[spread(key) as u32 as usize / (u32::MAX as usize / COUNTERS + 1)];
        *seen = seen.saturating_add(1);
        if matches!(*seen, 1 | 4 | 16 | 64) && self.visits.len() < VISITS_MAX {
            self.visits.push(visit);
        }
    }

    /// The next visit of each situation is a first one again.
    pub fn count_anew(&mut self) {
        self.counts.fill(0);
    }
}

/// The bits of all that a name mentions.
const fn named_bits() -> u128 {
    let (mut bits, mut place) = (0, 0);
    while place < DEEDS.len() + MessageKind::ALL.len() {
        bits |= bit(match place.checked_sub(DEEDS.len()) {
            None => DEEDS[place].0,
            Some(kind) => Trigger::Sent(MessageKind::ALL[kind]),
        });
        place += 1;
    }
    bits
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::observation::Status;

    #[test]
    fn a_step_is_named_by_what_it_handles_and_does() {
        let name = |handling, seen: &[Observation]| {
            let mut steps = Steps::default();
            for what in seen {
                steps.observe(what);
            }
            Some(steps.taken(Step { handling, status: Status::Normal })?.site().name.to_string())
        };
        let (prepare, seen) = (Handling::Message(MessageKind::Prepare), [Observation::Truncated { op: 1 }]);
        assert_eq!(name(prepare, &seen).unwrap(), "after Prepare while normal (truncates)");
        assert_eq!(name(prepare, &[Observation::Healed]).unwrap(), "after Prepare while normal");
        assert_eq!(name(Handling::Timer, &[Observation::Healed]), None);
    }
}
