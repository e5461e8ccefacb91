//! Outcomes: what became of each message and of each action, for tools that show a recorded run.
//!
//! The observations do not say which sending belongs to a delivery, or which action of the plan a fault comes from.
//! Nothing inside a run reads the outcomes, and they are not part of the digest.

use educe::Educe;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::plan::round::Round;
use crate::protocol::observation::SkipReason;

/// The path of a message between replicas, as indices into the recorded observations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passage {
    /// The index of `Sent`.
    pub sent: usize,
    /// The indices of `Delivered` or `Dropped` for the message and its second copy; `None` while it is in transit.
    pub ends: [Option<usize>; 2],
}

/// The outcome of an action.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ActionOutcome {
    /// The action never became due: its time was in the heal phase or after the end of the run, or its trigger did not
    /// fire.
    #[default]
    NotDue,
    /// The action was carried out.
    Done {
        /// The time.
        at: Time,
        /// The event of the run.
        event: u64,
        /// The replica that the action targeted, if any.
        target: Option<ReplicaId>,
    },
    /// The action was due, but the world skipped it.
    Skipped {
        /// The time.
        at: Time,
        /// The event of the run.
        event: u64,
        /// The replica that the action targeted, if any.
        target: Option<ReplicaId>,
        /// The reason.
        why: SkipReason,
    },
}

/// An action that was carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Begun {
    /// The event of the run that carried it out.
    pub event: u64,
    /// The index of the action in the case, from 0.
    pub action: u16,
}

/// The outcomes of all messages and actions of a run.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub struct Outcomes {
    record: bool,
    /// How many messages were sent.
    sent: u32,
    passages: Vec<Passage>,
    actions: Vec<ActionOutcome>,
    rounds: Vec<(u16, Round)>,
}

impl Round {
    /// The rounds that a recorded run has played, with ids in the place of roles, each after the index of its action.
    pub fn played(outcomes: &Outcomes) -> &[(u16, Round)] {
        &outcomes.rounds
    }
}

impl Outcomes {
    /// Resets everything for a new run. Messages are kept only if `record` is true.
    pub(crate) fn reset(&mut self, record: bool, actions: usize) {
        self.record = record;
        self.sent = 0;
        self.passages.clear();
        self.rounds.clear();
        self.actions.clear();
        self.actions.resize(actions, ActionOutcome::NotDue);
    }

    /// The plan has this many actions now.
    pub(crate) fn expect(&mut self, actions: usize) {
        self.actions.resize(actions, ActionOutcome::NotDue);
    }

    /// Records that a message was sent; `recorded` is the number of observations so far. Returns the message's number.
    #[inline]
    pub(crate) fn departs(&mut self, recorded: usize) -> u32 {
        if self.record {
            self.passages.push(Passage { sent: recorded - 1, ends: [None; 2] });
        }
        self.sent += 1;
        self.sent - 1
    }

    /// Records that the message with this number was delivered or dropped; `recorded` is the number of observations so
    /// far.
    #[inline]
    pub(crate) fn ends(&mut self, number: u32, recorded: usize) {
        if let Some(passage) = self.passages.get_mut(number as usize)
            && let Some(end) = passage.ends.iter_mut().find(|end| end.is_none())
        {
            *end = Some(recorded - 1);
        }
    }

    /// Records the outcome of an action.
    pub(crate) fn acted(&mut self, action: u16, fate: ActionOutcome) {
        self.actions[usize::from(action)] = fate;
    }

    pub(crate) fn played(&mut self, action: u16, round: Round) {
        self.rounds.push((action, round));
    }

    /// The messages between replicas in the order of sending; empty if the run was not recorded.
    pub fn passages(&self) -> &[Passage] {
        &self.passages
    }

    /// The outcomes of the actions, in the order of the plan.
    pub fn actions(&self) -> &[ActionOutcome] {
        &self.actions
    }

    /// The actions that were carried out, in order of time. An event carries out at most one.
    pub fn begun(&self) -> Vec<Begun> {
        let done = (0..).zip(&self.actions).filter_map(|(action, fate)| match fate {
            ActionOutcome::Done { event, .. } => Some(Begun { event: *event, action }),
            ActionOutcome::NotDue | ActionOutcome::Skipped { .. } => None,
        });
        let mut begun: Vec<_> = done.collect();
        begun.sort_unstable_by_key(|begun| begun.event);
        begun
    }
}
