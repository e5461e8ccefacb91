//! Messages that contradict themselves. A receiver can tell without knowing more, and has to treat them as lost.

use kimberlite_types::Hash;
use kimberlite_vsr::{ClusterConfig, CommitNumber, LogEntry, Message, MessagePayload as Payload, OpNumber};

use super::rules::{self, Rule};
use crate::command;
use crate::shapes::hash_of;

/// The most entries that the crate accepts in a vote or at the start of a view.
pub const ENTRIES_MAX: usize = 10_000;

/// Whether it is a message that only the leader of its view sends.
pub fn is_leaders(payload: &Payload) -> bool {
    matches!(payload, Payload::Prepare(_) | Payload::Commit(_) | Payload::Heartbeat(_) | Payload::StartView(_))
}

/// The rule that a replica with these members would break by taking the message in. The signature is not checked.
pub fn contradiction(message: &Message, members: &ClusterConfig) -> Option<&'static Rule> {
    let leader = message.payload.view().map(|view| members.leader_for_view(view));
    if is_leaders(&message.payload) && leader != Some(message.from) {
        return Some(&rules::NOT_LEADER);
    }
    match &message.payload {
        Payload::Prepare(prepare) if !prepare.entry.verify_checksum() => {
            Some(if command::of_entry(&prepare.entry).is_some() { &rules::CHECKSUM } else { &rules::COMMAND })
        }
        Payload::Prepare(prepare) if prepare.entry.op_number != prepare.op_number => Some(&rules::ENTRY_OP),
        Payload::Prepare(prepare) if prepare.entry.view > prepare.view => Some(&rules::ENTRY_VIEW),
        Payload::Prepare(prepare) if prepare.commit_number.as_op_number() > prepare.op_number => {
            Some(&rules::COMMIT_PAST_OP)
        }
        Payload::DoViewChange(vote) => {
            let flaw = log(vote.op_number, vote.commit_number, &vote.log_tail, vote.log_tail_hash)?;
            // The crate has one check for the length of a vote, and so one cause.
            Some(if flaw.is(&rules::COMMITTED_OPS) { &rules::TAIL_LENGTH } else { flaw })
        }
        Payload::StartView(start) => log(start.op_number, start.commit_number, &start.log_tail, start.log_tail_hash),
        Payload::RecoveryResponse(answer) if answer.commit_number.as_op_number() > answer.op_number => {
            Some(&rules::COMMIT_PAST_OP)
        }
        Payload::RepairRequest(asked) if asked.op_range_start >= asked.op_range_end => Some(&rules::EMPTY_RANGE),
        _ => None,
    }
}

/// A tail has the entries after the commit number, up to the op number.
fn log(op: OpNumber, commit: CommitNumber, tail: &[LogEntry], hash: Hash) -> Option<&'static Rule> {
    let (op, commit) = (op.as_u64(), commit.as_u64());
    let follows = |pair: &[LogEntry]| pair[0].op_number.as_u64().checked_add(1) == Some(pair[1].op_number.as_u64());
    if tail.len() > ENTRIES_MAX {
        Some(&rules::OVERSIZED)
    } else if hash != hash_of(tail) {
        Some(&rules::TAIL_HASH)
    } else if commit > op {
        Some(&rules::COMMIT_PAST_OP)
    } else if !tail.windows(2).all(follows) {
        Some(&rules::TAIL_ORDER)
    } else if (tail.len() as u64) < op - commit || tail.last().is_some_and(|last| last.op_number.as_u64() != op) {
        Some(&rules::TAIL_LENGTH)
    } else {
        (tail.len() as u64 > op - commit).then_some(&rules::COMMITTED_OPS)
    }
}
