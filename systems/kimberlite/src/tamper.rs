//! The lies: a message of the crate with one field changed, signed again with the liar's own key, or wrongly.
//!
//! Some lies can be detected: a wrong signature, checksum or hash; numbers that contradict each other; a sender that does not
//! lead the view (`steps/contradiction.rs`). For a careful receiver these have the effect of a lost message.
//! All other false claims are beyond the crate's promise: its quorums are majorities, and the intersection of two of
//! them may be the liar alone. So they get the class after which only "no panic" and bounded resources are owed.

use kimberlite_kernel::Command;
use kimberlite_types::Hash;
use kimberlite_vsr::{CommitNumber, LogEntry, Message, MessagePayload as Payload, OpNumber, ViewNumber};
use sim::base::checking::checking;
use sim::{Field, How, Liar, Lie, LieClass, ReplicaSet};

use crate::members::{self, key};
use crate::own_lies::{self, BEYOND};
use crate::shapes::{self, hash_of};
use crate::steps::contradiction::{ENTRIES_MAX, contradiction};

/// A number that is larger than any in a run, and small enough to count up to.
const LARGE: u64 = 1 << 14;

fn is_about_order(lie: Lie) -> bool {
    (lie.field, lie.how) == (Field::Tail, How::Corrupt)
}

/// The changed message and the class of the lie; `None` if the lie does not apply to the message.
pub fn tamper(message: &Message, lie: Lie, liar: &mut Liar) -> Option<(Message, LieClass)> {
    // Building so many entries takes longer than a whole run, and must not look like a hang of the crate.
    if lie.is_about_size() { checking(|| falsify(message, lie, liar)) } else { falsify(message, lie, liar) }
}

fn falsify(message: &Message, lie: Lie, liar: &mut Liar) -> Option<(Message, LieClass)> {
    let mut lied = message.clone();
    match lie.field {
        // A message that is meant for the liar itself.
        Field::Sender if lie.how == How::Corrupt => {
            lied.to = Some(lied.from);
            return Some((lied.sign(&key(liar.id.0)), LieClass::Contradiction));
        }
        Field::Sender => {
            // The id of a neighbour or of no member, but the liar's signature.
            let other = if lie.how == How::Huge { liar.replicas } else { liar.id.0 ^ 1 };
            lied.from = kimberlite_vsr::ReplicaId::new(other);
            return Some((lied, LieClass::Contradiction));
        }
        Field::Signature => {
            match (&mut lied.signature, lie.how) {
                (signature, How::Zero) => *signature = None,
                (Some(signature), _) => signature[usize::from(lie.amount) % 64] ^= 1,
                (None, _) => return None,
            }
            return Some((lied, LieClass::Contradiction));
        }
        _ => {}
    }
    let class = change(&mut lied.payload, lie, liar)?;
    let is_refused = || contradiction(&lied, &members::config(ReplicaSet::first(liar.replicas))).is_some();
    let class = if class == BEYOND && is_refused() { LieClass::Contradiction } else { class };
    Some((lied.sign(&key(liar.id.0)), class))
}

fn change(payload: &mut Payload, lie: Lie, liar: &Liar) -> Option<LieClass> {
    match (payload, lie.field) {
        (payload, Field::Identity) => own_lies::identity(payload, lie, liar),
        (payload, Field::Nonce) => own_lies::nonce(payload, lie),
        (payload, Field::Clock) => own_lies::clock(payload, lie),
        (payload, Field::Version) => own_lies::version(payload, lie),
        (payload, Field::Members) => own_lies::members(payload, lie, liar),
        (Payload::Prepare(prepare), Field::View) => view(&mut prepare.view, lie),
        (Payload::Prepare(prepare), Field::Op) => op(&mut prepare.op_number, lie),
        (Payload::Prepare(prepare), Field::Commit) => commit(&mut prepare.commit_number, lie),
        (Payload::Prepare(prepare), field) => entry(&mut prepare.entry, field, lie),
        (Payload::PrepareOk(ok), Field::View) => view(&mut ok.view, lie),
        (Payload::PrepareOk(ok), Field::Op) => op(&mut ok.op_number, lie),
        (Payload::Commit(told), Field::View) => view(&mut told.view, lie),
        (Payload::Commit(told), Field::Commit) => commit(&mut told.commit_number, lie),
        (Payload::Heartbeat(told), Field::View) => view(&mut told.view, lie),
        (Payload::Heartbeat(told), Field::Commit) => commit(&mut told.commit_number, lie),
        (Payload::StartViewChange(vote), Field::View) => view(&mut vote.view, lie),
        (Payload::DoViewChange(vote), Field::View) => view(&mut vote.view, lie),
        // A second vote that differs from the true one. It contradicts itself, so all rules stay in force.
        (Payload::DoViewChange(vote), Field::Op) if lie.how == How::Flood => {
            op(&mut vote.op_number, Lie { how: How::Decrease, ..lie })
        }
        (Payload::DoViewChange(vote), Field::LastNormalView) => view(&mut vote.last_normal_view, lie),
        (Payload::DoViewChange(vote), field) => {
            let numbers = (vote.last_normal_view, &mut vote.op_number, &mut vote.commit_number);
            log(numbers, &mut vote.log_tail, &mut vote.log_tail_hash, field, lie)
        }
        (Payload::StartView(start), Field::View) => view(&mut start.view, lie),
        // Another entry for the last committed op. With an odd commit number, the lie is about the hash instead.
        (Payload::StartView(start), Field::EntryHash)
            if lie.how == How::Forge && start.commit_number.as_u64() % 2 == 0 && start.commit_number.as_u64() > 0 =>
        {
            let op = start.commit_number.as_op_number();
            start.log_tail.insert(0, shapes::entry(op, ViewNumber::ZERO, forged_command(), None));
            start.log_tail_hash = hash_of(&start.log_tail);
            Some(BEYOND)
        }
        (Payload::StartView(start), field) => {
            let numbers = (start.view, &mut start.op_number, &mut start.commit_number);
            log(numbers, &mut start.log_tail, &mut start.log_tail_hash, field, lie)
        }
        (Payload::RepairRequest(asked), field @ (Field::RangeStart | Field::RangeEnd)) => {
            let bound = if field == Field::RangeStart { &mut asked.op_range_start } else { &mut asked.op_range_end };
            false_request(op(bound, lie))
        }
        // The crate checks each entry of a repair.
        (Payload::RepairResponse(answer), field @ Field::EntryHash) => {
            tail(&mut answer.entries, field, lie).map(|_| LieClass::Contradiction)
        }
        (Payload::RepairResponse(answer), field) => tail(&mut answer.entries, field, lie),
        (Payload::WriteReorderGapRequest(asked), field @ (Field::RangeStart | Field::RangeEnd)) => {
            let asked = &mut asked.missing_ops;
            false_request(op(if field == Field::RangeStart { asked.first_mut() } else { asked.last_mut() }?, lie))
        }
        (Payload::WriteReorderGapResponse(answer), field) => tail(&mut answer.entries, field, lie),
        (Payload::RecoveryRequest(asked), Field::Op) => false_request(op(&mut asked.known_op_number, lie)),
        (Payload::StateTransferRequest(asked), Field::Op) => false_request(op(&mut asked.known_checkpoint, lie)),
        (Payload::RecoveryResponse(answer), Field::View) => view(&mut answer.view, lie),
        (Payload::RecoveryResponse(answer), Field::Op) => adopted_op(&mut answer.op_number, lie),
        (Payload::RecoveryResponse(answer), Field::Commit) => commit(&mut answer.commit_number, lie),
        (Payload::RecoveryResponse(answer), field) => tail(&mut answer.log_suffix, field, lie),
        (Payload::StateTransferResponse(answer), Field::View) => view(&mut answer.checkpoint_view, lie),
        (Payload::StateTransferResponse(answer), Field::Op) => adopted_op(&mut answer.checkpoint_op, lie),
        (Payload::StateTransferResponse(answer), Field::RangeStart) => op(&mut answer.tail_base_op, lie),
        (Payload::StateTransferResponse(answer), Field::State) => own_lies::state(answer, lie),
        (Payload::StateTransferResponse(answer), field) => tail(&mut answer.log_tail, field, lie),
        (Payload::Nack(answer), Field::Op) => op(&mut answer.highest_seen, lie),
        (Payload::Nack(answer), Field::Refusal) => own_lies::refusal(&mut answer.reason, lie),
        _ => None,
    }
}

/// An op number that the receiver adopts. A much larger one keeps the receiver's scrubber busy for ever
/// (docs/findings), and with it the run.
fn adopted_op(number: &mut OpNumber, lie: Lie) -> Option<LieClass> {
    let class = op(number, lie)?;
    *number = OpNumber::new(number.as_u64().min(LARGE));
    Some(class)
}

/// The class of a false request: only the liar itself gets a wrong answer.
fn false_request(class: Option<LieClass>) -> Option<LieClass> {
    class.map(|_| LieClass::Contradiction)
}

fn view(view: &mut ViewNumber, lie: Lie) -> Option<LieClass> {
    *view = ViewNumber::new(lie.number(view.as_u64())?);
    Some(BEYOND)
}

fn op(op: &mut OpNumber, lie: Lie) -> Option<LieClass> {
    *op = OpNumber::new(lie.number(op.as_u64())?);
    Some(BEYOND)
}

fn commit(commit: &mut CommitNumber, lie: Lie) -> Option<LieClass> {
    *commit = CommitNumber::new(OpNumber::new(lie.number(commit.as_u64())?));
    Some(BEYOND)
}

/// The log in a vote or at the start of a view. Its hash is computed anew, unless the lie is about the hash.
fn log(
    (view, op_number, commit_number): (ViewNumber, &mut OpNumber, &mut CommitNumber),
    entries: &mut Vec<LogEntry>,
    hash: &mut Hash,
    field: Field,
    lie: Lie,
) -> Option<LieClass> {
    match field {
        Field::Op | Field::TailLength => op(op_number, lie),
        Field::Commit => commit(commit_number, lie),
        Field::EntryHash => {
            *hash = Hash::from_bytes([lie.amount; 32]);
            Some(LieClass::Contradiction)
        }
        // A second lie could cut an oversized log to a well-formed one, which contradicts nothing and takes minutes to execute.
        _ if entries.len() > ENTRIES_MAX / 2 => None,
        _ => {
            let before = op_number.as_u64().saturating_sub(entries.len() as u64);
            if lie.is_about_size() || is_about_order(lie) {
                // A log with one entry too many, or with two in the wrong order, has no other flaw.
                let length = match lie.how {
                    How::Increase => ENTRIES_MAX + 1,
                    How::Corrupt => 3,
                    _ => 1,
                };
                let ops = (entries.len()..length).map(|index| OpNumber::new(before.saturating_add(index as u64 + 1)));
                entries.extend(ops.map(|op| filler(op, view)));
            }
            let class = tail(entries, field, lie)?;
            if lie.how != How::Huge {
                *op_number = OpNumber::new(before.saturating_add(entries.len() as u64));
            }
            *hash = hash_of(entries);
            Some(class)
        }
    }
}

/// A list of entries changed by the lie: shorter, longer, out of order, with another end or a wrong checksum.
fn tail(entries: &mut Vec<LogEntry>, field: Field, lie: Lie) -> Option<LieClass> {
    let amount = usize::from(lie.amount.max(1));
    match (field, lie.how) {
        (Field::Tail, How::Truncate) if !entries.is_empty() => entries.truncate(entries.len().saturating_sub(amount)),
        (Field::Tail, How::Zero) if !entries.is_empty() => entries.clear(),
        (Field::Tail, How::Corrupt) if entries.len() > 1 => entries.swap(0, 1),
        (Field::Tail, How::Forge) => {
            let kept = entries.len().checked_sub(amount)?;
            for entry in &mut entries[kept..] {
                *entry = forged(entry, entry.op_number, entry.view);
            }
        }
        (Field::Tail, How::Extend) => {
            let last = entries.last()?.clone();
            for more in 1..=amount.min(8) as u64 {
                entries.push(forged(&last, OpNumber::new(last.op_number.as_u64() + more), last.view));
            }
        }
        (Field::Tail, How::Huge | How::Increase | How::Decrease) => {
            let last = entries.last()?;
            let less = if lie.how == How::Decrease { amount } else { 0 };
            entries.resize(ENTRIES_MAX + 1 - less, filler(last.op_number, last.view));
            return Some(LieClass::Contradiction);
        }
        (Field::EntryHash, _) => {
            let index = entries.len().checked_sub(amount)?;
            entries[index].checksum ^= 1;
            // The crate checks the hash of the tail. It checks checksums of entries only where they arrive one by one.
            return Some(BEYOND);
        }
        _ => return None,
    }
    Some(BEYOND)
}

fn entry(entry: &mut LogEntry, field: Field, lie: Lie) -> Option<LieClass> {
    match field {
        Field::EntryHash => {
            entry.checksum ^= 1 << (lie.amount % 32);
            return Some(LieClass::Contradiction);
        }
        Field::EntryView => *entry = same(entry, entry.op_number, ViewNumber::new(lie.number(entry.view.as_u64())?)),
        // Under the checksum of the true command.
        Field::Command if lie.how == How::Corrupt => entry.command = forged_command(),
        Field::Command => *entry = forged(entry, entry.op_number, entry.view),
        _ => return None,
    }
    Some(BEYOND)
}

fn same(entry: &LogEntry, op: OpNumber, view: ViewNumber) -> LogEntry {
    shapes::entry(op, view, entry.command.clone(), Some(entry))
}

/// A command that no client requested. It must be one that the kernel accepts: a rejected command keeps a leader in an endless
/// loop (docs/findings), and with it the run.
fn forged_command() -> Command {
    shapes::create_stream("a lie".into())
}

/// An entry that takes no allocation to copy. A log of ten thousand is copied and hashed many times.
fn filler(op: OpNumber, view: ViewNumber) -> LogEntry {
    shapes::entry(op, view, shapes::create_stream(String::new()), None)
}

fn forged(entry: &LogEntry, op: OpNumber, view: ViewNumber) -> LogEntry {
    shapes::entry(op, view, forged_command(), Some(entry))
}

#[cfg(test)]
mod tests {
    use kimberlite_vsr::{Commit, ReplicaId};
    use sim::MessageKind;

    use super::*;

    #[test]
    fn a_lie_is_signed_with_the_liars_own_key_and_no_other() {
        let told = Commit::new(ViewNumber::new(2), CommitNumber::new(OpNumber::new(5)));
        let message = Message::broadcast(ReplicaId::new(2), Payload::Commit(told)).sign(&key(2));
        let liar = &mut Liar::new(sim::ReplicaId(2), 5, [0; 32]);
        let lie = |field, how| Lie { kind: MessageKind::Commit, field, how, amount: 1, to: None, count: 1 };
        let (lied, class) = tamper(&message, lie(Field::Commit, How::Increase), liar).unwrap();
        assert_eq!(class, BEYOND);
        assert!(lied.verify(&key(2).verifying_key()).is_ok());
        assert!(matches!(&lied.payload, Payload::Commit(told) if told.commit_number.as_u64() == 6));
        for (field, how) in
            [(Field::Sender, How::Forge), (Field::Signature, How::Corrupt), (Field::Signature, How::Zero)]
        {
            let (lied, class) = tamper(&message, lie(field, how), liar).unwrap();
            assert_eq!(class, LieClass::Contradiction);
            assert!(lied.verify(&key(lied.from.as_u8()).verifying_key()).is_err(), "{field:?} {how:?}");
        }
        assert!(tamper(&message, lie(Field::Tail, How::Truncate), liar).is_none(), "a Commit has no tail");
    }

    #[test]
    fn the_time_for_an_oversized_log_is_not_that_of_the_crate() {
        thread_local!(static MARKS: std::cell::RefCell<Vec<bool>> = const { std::cell::RefCell::new(Vec::new()) });
        sim::base::checking::listen_to_checks(|mark| MARKS.with_borrow_mut(|marks| marks.push(mark)));
        let start =
            kimberlite_vsr::StartView::new(ViewNumber::new(2), OpNumber::new(0), CommitNumber::ZERO, Vec::new());
        let message = Message::broadcast(ReplicaId::new(2), Payload::StartView(start));
        let liar = &mut Liar::new(sim::ReplicaId(2), 5, [0; 32]);
        for (how, marks) in [(How::Increase, &[true, false][..]), (How::Corrupt, &[])] {
            let lie = Lie { kind: MessageKind::StartView, field: Field::Tail, how, amount: 1, to: None, count: 1 };
            assert!(tamper(&message, lie, liar).is_some());
            assert_eq!(MARKS.take(), marks);
        }
    }
}
