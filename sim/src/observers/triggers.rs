//! Triggers: actions that wait for the n-th observation of a kind.
//!
//! Each observation tests one bit of a mask, for whether an action waits for its kind. Only then are the waiting
//! actions searched.

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::plan::Trigger;
use crate::protocol::bft::Stage;
use crate::protocol::kinds;
use crate::protocol::observation::{MessageKind, OBSERVATION_KINDS, Observation, Seen};

/// Behind the bits of the kinds of observations, each kind of message has one for being sent and one for being delivered.
/// Otherwise, an action that waits for a rare message would be looked at for every message.
const SENT: usize = OBSERVATION_KINDS;
const DELIVERED: usize = SENT + MessageKind::ALL.len();
const _: () = assert!(DELIVERED + MessageKind::ALL.len() <= u128::BITS as usize);

/// A waiting action.
#[derive(Clone, Copy, Debug)]
struct Armed {
    /// What it waits for, as [`bit`] gives it.
    watch: u128,
    replica: Option<ReplicaId>,
    /// The number of observations that are still missing.
    left: u8,
    delay: Time,
    action: u16,
}

/// The actions that wait for an observation.
#[derive(Clone, Debug, Default)]
pub struct Triggers {
    armed: Vec<Armed>,
    /// The bits of all of them.
    mask: u128,
}

/// An action whose trigger has fired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fired {
    /// The index of the action in the plan.
    pub action: u16,
    /// The time from the observation to the action.
    pub delay: Time,
    /// The replica that the observation is about.
    pub subject: ReplicaId,
}

impl Triggers {
    /// Removes all waiting actions.
    pub fn clear(&mut self) {
        self.armed.clear();
        self.mask = 0;
    }

    /// Lets an action wait for the `count`-th observation, from 1; 0 counts as 1.
    pub fn arm(&mut self, action: u16, watch: Trigger, replica: Option<ReplicaId>, count: u8, delay: Time) {
        self.armed.push(Armed { watch: bit(watch), replica, left: count.max(1), delay, action });
        self.mask |= bit(watch);
    }

    /// Whether an action may wait for an observation of this kind.
    #[inline]
    pub fn care(&self, what: &Observation) -> bool {
        self.mask != 0 && self.mask & bit_of(what) != 0
    }

    /// Applies one observation. `fire` receives each action whose trigger fires, in the order of the plan.
    pub fn observe(&mut self, seen: &Seen, mut fire: impl FnMut(Fired)) {
        let Some(subject) = seen.who.replica() else { return };
        let (mut fired, bit) = (false, bit_of(&seen.what));
        for armed in &mut self.armed {
            if armed.watch == bit && armed.replica.is_none_or(|replica| replica == subject) {
                armed.left -= 1;
                if armed.left == 0 {
                    fire(Fired { action: armed.action, delay: armed.delay, subject });
                    fired = true;
                }
            }
        }
        if fired {
            self.armed.retain(|armed| armed.left > 0);
            self.mask = self.armed.iter().fold(0, |mask, armed| mask | armed.watch);
        }
    }
}

impl Trigger {
    /// Whether it counts this observation, if it waits for any replica.
    pub(super) fn counts(self, seen: &Seen) -> bool {
        bit(self) == bit_of(&seen.what) && seen.who.replica().is_some()
    }

    /// The trigger for observations like this one; `None` if there is none.
    pub fn of(what: &Observation) -> Option<Trigger> {
        Trigger::ALL.into_iter().chain(Trigger::OF_FILES.map(|pair| pair.1)).find(|watch| bit(*watch) == bit_of(what))
    }
}

/// The bit of the trigger that an observation satisfies.
#[inline]
pub(super) fn bit_of(what: &Observation) -> u128 {
    1 << match *what {
        Observation::Sent { kind, .. } => SENT + kind as usize,
        Observation::Delivered { kind, .. } => DELIVERED + kind as usize,
        // BFT consensus has these in the place of views and a log.
        Observation::RoundStarted { round: 0, .. } => return kinds::VIEW_STARTED,
        Observation::RoundStarted { .. } => return kinds::VIEW_CHANGE_STARTED,
        Observation::Signed { vote } if vote.stage == Stage::Precommit => return kinds::ACKNOWLEDGED,
        Observation::Signed { .. } => return kinds::APPENDED,
        _ => what.kind(),
    }
}

/// The kind of observation that `watch` waits for, as a bit.
pub(super) const fn bit(watch: Trigger) -> u128 {
    match watch {
        Trigger::Sent(kind) => 1 << (SENT + kind as usize),
        Trigger::Delivered(kind) => 1 << (DELIVERED + kind as usize),
        Trigger::Appended => kinds::APPENDED,
        Trigger::Acknowledged => kinds::ACKNOWLEDGED,
        Trigger::Committed => kinds::COMMITTED,
        Trigger::Executed => kinds::EXECUTED,
        Trigger::ViewChangeStarted => kinds::VIEW_CHANGE_STARTED,
        Trigger::ViewStarted => kinds::VIEW_STARTED,
        Trigger::Crashed => kinds::CRASHED,
        Trigger::Recovered => kinds::RECOVERED,
        Trigger::Rejected => kinds::REJECTED,
        Trigger::RepairRequested => kinds::REPAIR_REQUESTED,
        Trigger::Truncated => kinds::TRUNCATED,
        Trigger::ReconfigurationStarted => kinds::RECONFIGURATION_STARTED,
        Trigger::ConfigurationAppended => kinds::CONFIGURATION_APPENDED,
        Trigger::Reconfigured => kinds::RECONFIGURED,
        Trigger::Checkpointed => kinds::CHECKPOINTED,
        Trigger::StateTransferStarted => kinds::STATE_TRANSFER_STARTED,
        Trigger::StateInstalled => kinds::STATE_INSTALLED,
        Trigger::Wrote => kinds::WROTE,
        Trigger::Synced => kinds::SYNCED,
        Trigger::Renamed => kinds::RENAMED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::observation::Who;

    fn seen(replica: u8, what: Observation) -> Seen {
        Seen { at: 0, event: 1, who: Who::Replica(ReplicaId(replica)), what }
    }

    fn fired(triggers: &mut Triggers, seen: &Seen) -> Vec<u16> {
        let mut actions = Vec::new();
        if triggers.care(&seen.what) {
            triggers.observe(seen, |fired| actions.push(fired.action));
        }
        actions
    }

    #[test]
    fn an_action_fires_at_the_nth_observation_of_its_replica_and_only_once() {
        let mut triggers = Triggers::default();
        triggers.arm(0, Trigger::Truncated, Some(ReplicaId(2)), 2, 0);
        triggers.arm(1, Trigger::Truncated, None, 2, 0);
        triggers.arm(2, Trigger::Truncated, None, 0, 0);
        let (here, there) = (seen(2, Observation::Truncated { op: 1 }), seen(1, Observation::Truncated { op: 1 }));
        assert_eq!(fired(&mut triggers, &there), [2]);
        assert_eq!(fired(&mut triggers, &here), [1]);
        assert_eq!(fired(&mut triggers, &there), [0_u16; 0]);
        assert_eq!(fired(&mut triggers, &here), [0]);
        assert!(!triggers.care(&here.what), "nobody waits any more");
    }

    #[test]
    fn message_kinds_are_told_apart() {
        let mut triggers = Triggers::default();
        triggers.arm(0, Trigger::Sent(MessageKind::Prepare), None, 1, 0);
        let sent = |kind| seen(0, Observation::Sent { to: ReplicaId(1), kind });
        let delivered = seen(0, Observation::Delivered { from: ReplicaId(1), kind: MessageKind::Prepare });
        assert!(!triggers.care(&sent(MessageKind::Commit).what));
        assert_eq!(fired(&mut triggers, &delivered), [0_u16; 0]);
        assert_eq!(fired(&mut triggers, &sent(MessageKind::Prepare)), [0]);
    }
}
