//! Message authentication: a message with a wrong signature has no effect on a correct replica.
//!
//! 1. The replica refuses such a message or ignores it, and does nothing else in that event: it sends and reports nothing.
//! 2. On a message whose proof is spoiled ([`crate::System::SPOILED_PROOFS`]), it starts no view and commits nothing, even if the
//!    claim is true.
//!
//! The world knows which lie a message has, so neither depends on what the replica checks.
//!
//! Source: Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999), sections 3 and 4.4: a faulty replica cannot say anything
//! in the name of a correct one. Not checked: the signatures of votes (`view_quorum`) and entries (`kernel_command_validation`);
//! messages with several lies; systems whose messages have no signatures.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds, set};
use crate::observers::cluster_view::ReplicaView;
use crate::protocol::observation::Status;

/// The invariant's name.
pub const NAME: &str = "message_authentication";
const INTERESTS: u128 = kinds::REJECTED;

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct MessageAuthentication {
    /// The last event in which a replica refused a message.
    refused_in: u64,
}

impl Invariant for MessageAuthentication {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Message authentication: a message with a wrong signature has no effect on a correct replica.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.refused_in = 0;
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.refused_in = context.seen.event;
        None
    }
}

impl MessageAuthentication {
    /// Checks what `id` did in this event with a message whose signature is wrong: the number of its observations.
    pub(crate) fn handled(&self, id: ReplicaId, at: Time, event: u64, observations: u64) -> Option<Box<Violation>> {
        if observations == u64::from(self.refused_in == event) {
            return None;
        }
        Some(Box::new(Violation {
            invariant: NAME,
            rule: "a message with a wrong signature has an effect",
            at,
            event,
            replicas: set([id]),
            expected: format!("{id} refuses a message with a wrong signature, and does nothing else"),
            seen: "it acted on the message".to_owned(),
        }))
    }
}

/// What a replica takes for proven.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Proven {
    commit: u64,
    /// The view in which it is normal.
    started: Option<u64>,
}

impl Proven {
    pub(crate) fn by(replica: &ReplicaView) -> Self {
        Proven { commit: replica.commit, started: (replica.status == Status::Normal).then_some(replica.view) }
    }

    /// Rule 2. `self` is from before the message.
    pub(crate) fn after_spoiled_proof(
        self,
        id: ReplicaId,
        me: &ReplicaView,
        at: Time,
        event: u64,
    ) -> Option<Box<Violation>> {
        let after = Proven::by(me);
        let seen = match after.started {
            Some(view) if after.started != self.started => format!("it started view {view}"),
            _ if after.commit > self.commit => format!("it committed op {}", after.commit),
            _ => return None,
        };
        Some(Box::new(Violation {
            invariant: NAME,
            rule: "a spoiled proof is accepted",
            at,
            event,
            replicas: set([id]),
            expected: format!("{id} takes no step on a message whose proof lacks valid signatures"),
            seen,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::{MessageKind, Observation, RejectReason};

    #[test]
    fn a_message_with_a_wrong_signature_is_refused_or_ignored() {
        let mut script = Script::with_liar(2);
        let handled =
            |script: &Script, observations| script.checkers.with_wrong_signature(ReplicaId(0), 5, 5, observations);
        assert_eq!(handled(&script, 0), None);
        let violation = handled(&script, 1).expect("it acted on it");
        assert_eq!(violation.invariant, NAME);
        script.ok(0, Observation::Rejected { kind: MessageKind::Prepare, why: RejectReason::BadSignature });
        let then = |observations| script.checkers.with_wrong_signature(ReplicaId(0), 5, 1, observations);
        assert_eq!(then(1), None);
        assert!(then(2).is_some(), "it was refused and had an effect all the same");
    }
}
