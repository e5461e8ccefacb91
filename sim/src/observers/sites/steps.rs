//! The sites of a library: its protocol steps. A step is named by what the replica has handled and by what it has done, such as
//! "after Prepare while normal (appends, sends `PrepareOk`)".
//!
//! A run makes a million steps in a second, so it only keeps their bits. They get their names when somebody asks.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::{Site, SiteKind};
use crate::observers::triggers::{bit, bit_of};
use crate::plan::Trigger;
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
    pub(crate) fn site(self) -> Site {
        static SITES: Mutex<BTreeMap<(u128, u8), Site>> = Mutex::new(BTreeMap::new());
        *SITES.lock().unwrap_or_else(PoisonError::into_inner).entry(self.key()).or_insert_with(|| self.named())
    }

    fn named(self) -> Site {
        let sent = MessageKind::ALL.into_iter().filter(|kind| self.does(Trigger::Sent(*kind)));
        let site_kinds = DEEDS.into_iter().filter(|(watch, _)| self.does(*watch)).map(|(_, words)| words.to_string());
        let site_kinds: Vec<_> = site_kinds.chain(sent.map(|kind| format!("sends {kind:?}"))).collect();
        let site_kinds = if site_kinds.is_empty() { String::new() } else { format!(" ({})", site_kinds.join(", ")) };
        Site::new(Label::of(&format!("after {}{site_kinds}", self.step)), SiteKind::Step, false)
    }
}

/// What the current step has done.
#[derive(Clone, Debug, Default)]
pub(crate) struct Steps {
    did: u128,
}

impl Steps {
    /// A replica begins a step.
    #[inline]
    pub(crate) fn begin(&mut self) {
        self.did = 0;
    }

    #[inline]
    pub(crate) fn observe(&mut self, what: &Observation) {
        self.did |= bit_of(what);
    }

    /// The step that has ended. A timer or a disk operation without any effect is none.
    #[inline]
    pub(crate) fn taken(&self, step: Step) -> Option<Taken> {
        let did = self.did & const { named_bits() };
        (did != 0 || !matches!(step.handling, Handling::Timer | Handling::Disk)).then_some(Taken { step, did })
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
