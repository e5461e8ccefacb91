//! The lies of a Byzantine replica: one field of a message is changed, and the message is signed again with the liar's
//! own key.
//!
//! Each field lies in every way that makes sense for its sort; a test lists the fields and the ways, and the reasons
//! where there is no lie. Numbers are replaced by other numbers, hashes and signatures lose a bit. `entries.rs` has the
//! lies about log entries, `proofs.rs` those about the signatures that a claim follows from.

mod entries;
mod proofs;
#[cfg(test)]
mod tests;

pub use proofs::SPOILED_PROOFS;

use std::rc::Rc;

use sim::{EntryHash, Field, How, Liar, Lie, LieClass, ReplicaId};

use crate::log::Base;
use crate::log::signature::sign;
use crate::messages::message::{Body, DoViewChange, MESSAGE_BYTES_MAX, Message, StartView, StateChunk};

/// The changed message and the class of the lie; `None` if the lie does not apply to the message.
pub fn tamper(message: &Message, lie: Lie, liar: &mut Liar) -> Option<(Message, LieClass)> {
    match (lie.field, lie.how) {
        (Field::Sender, How::Forge) => {
            // The id of a neighbour, but the liar's signature.
            let from = ReplicaId(liar.id.0 ^ 1);
            return Some((Message { from, ..message.clone() }, LieClass::Contradiction));
        }
        (Field::Signature, _) => {
            let mut lied = message.clone();
            change_hash(&mut lied.signature, lie)?;
            return Some((lied, LieClass::Contradiction));
        }
        _ => {}
    }
    let mut body = message.body.clone();
    let class = change(&mut body, lie, liar)?;
    let signature = if message.signature == 0 { 0 } else { sign(&liar.key, &body.statement(message.from)) };
    Some((Message { from: message.from, body, signature }, class))
}

/// Derived lies. The liar signs a changed message, and no entry in it.
pub const DERIVED_LIES: sim::DerivedLies<Message> = sim::DerivedLies::new()
    .signed(|message: &mut Message, liar| message.signature = sign(&liar.key, &message.body.statement(message.from)));

/// What another liar `said`, signed by this liar, if it is about the same view as its own message.
pub fn agree(own: &Message, said: &Message, liar: &Liar) -> Option<Message> {
    let signature = sign(&liar.key, &said.body.statement(liar.id));
    (own.body.view() == said.body.view()).then(|| Message { from: liar.id, body: said.body.clone(), signature })
}

/// Changes the content of a message. Returns the class of the lie, or `None` if it does not apply.
fn change(body: &mut Body, lie: Lie, liar: &mut Liar) -> Option<LieClass> {
    match body {
        Body::Prepare { view, commit, entry } => match lie.field {
            Field::View => change_number(view, lie).map(|()| LieClass::Contradiction),
            Field::Commit => proofs::change_commit(commit, Some(entry.as_ref().into()), lie, liar),
            Field::Clock => {
                *entry = Rc::new(entries::equivocate(entry, lie, liar)?);
                Some(LieClass::Equivocation)
            }
            _ => {
                *entry = Rc::new(entries::change_prepared(entry, lie, liar)?);
                Some(LieClass::Contradiction)
            }
        },
        Body::PrepareOk { view, op, hash } => {
            match lie.field {
                Field::View => change_number(view, lie)?,
                Field::Op => change_number(op, lie)?,
                Field::EntryHash => change_hash(hash, lie)?,
                _ => return None,
            }
            Some(LieClass::FalseClaim)
        }
        Body::Commit { view, commit, op } => match lie.field {
            Field::View => change_number(view, lie).map(|()| LieClass::FalseClaim),
            Field::Op => change_number(op, lie).map(|()| LieClass::FalseClaim),
            Field::Commit => proofs::change_commit(commit, None, lie, liar),
            _ => None,
        },
        Body::StartViewChange { view, entered, votes, configuration } => {
            match lie.field {
                Field::View => change_number(view, lie)?,
                Field::Members => change_number(configuration, lie)?,
                Field::Reasons => proofs::change_votes(*view, entered, votes, lie, liar)?,
                _ => return None,
            }
            Some(LieClass::FalseClaim)
        }
        Body::DoViewChange(body) => do_view_change(Rc::make_mut(body), lie, liar),
        Body::StartView(body) => start_view(Rc::make_mut(body), lie, liar),
        Body::RequestStartView { view, number } => match lie.field {
            Field::View => change_number(view, lie).map(|()| LieClass::FalseClaim),
            Field::Nonce => change_number(number, lie).map(|()| LieClass::FalseClaim),
            _ => None,
        },
        Body::RequestRepair { view, from, to, number } => {
            let changed = match lie.field {
                Field::View => view,
                Field::RangeStart => from,
                Field::RangeEnd => to,
                Field::Nonce => number,
                _ => return None,
            };
            change_number(changed, lie).map(|()| LieClass::Contradiction)
        }
        // Entries that do not follow from the receiver's log have the effect of a lost message.
        Body::Repair { view, number, entries } => {
            match lie.field {
                Field::View => change_number(view, lie)?,
                Field::Nonce => change_number(number, lie)?,
                _ => *entries = entries::change_list(entries, lie, liar, *view)?.0.into(),
            }
            Some(LieClass::Contradiction)
        }
        Body::Content { entry } | Body::Accusation { other: entry, .. } => {
            *entry = Rc::new(entries::damage(entry, lie)?);
            Some(LieClass::Contradiction)
        }
        Body::RequestContent { op, hash } | Body::Nack { op, hash } => {
            match lie.field {
                Field::RangeStart => change_number(op, lie)?,
                Field::EntryHash => change_hash(hash, lie)?,
                _ => return None,
            }
            Some(LieClass::FalseClaim)
        }
        Body::Ping { asked } if lie.field == Field::Clock => {
            change_number(asked, lie).map(|()| LieClass::Contradiction)
        }
        Body::Pong { asked, wall } => match lie.field {
            Field::Nonce => change_number(asked, lie).map(|()| LieClass::FalseClaim),
            Field::Clock => change_number(wall, lie).map(|()| LieClass::FalseClaim),
            _ => None,
        },
        Body::Forward { view, .. } if lie.field == Field::View => {
            change_number(view, lie).map(|()| LieClass::Contradiction)
        }
        Body::RequestState { view, at_least, state, offset } => {
            match lie.field {
                Field::View => change_number(view, lie)?,
                Field::Op => change_number(at_least, lie)?,
                Field::State => change_hash(state, lie)?,
                Field::RangeStart => change_number(offset, lie)?,
                _ => return None,
            }
            Some(LieClass::Contradiction)
        }
        Body::State(chunk) => state(Rc::make_mut(chunk), lie, liar).map(|()| LieClass::FalseClaim),
        Body::Executed { view, last, state, .. } => executed(view, last, state, lie).map(|()| LieClass::FalseClaim),
        // No disk is replaced in a cluster with liars, so nobody recovers.
        Body::Ping { .. } | Body::Forward { .. } | Body::Recovery { .. } | Body::RecoveryResponse { .. } => None,
    }
}

fn change_number(value: &mut u64, lie: Lie) -> Option<()> {
    *value = lie.number(*value)?;
    Some(())
}

/// Changes a hash or a signature.
fn change_hash(value: &mut u128, lie: Lie) -> Option<()> {
    let before = *value;
    match lie.how {
        How::Corrupt => *value ^= 1 << (lie.amount % 128),
        How::Zero => *value = 0,
        _ => return None,
    }
    (*value != before).then_some(())
}

/// Changes a list in one of the ways that do not depend on what it contains. Repeated elements take the place of
/// others, so that the list stays as long as it has to be.
fn change_length<T: Clone>(items: &mut Vec<T>, lie: Lie) -> Option<()> {
    let (length, amount) = (items.len(), usize::from(lie.amount.max(1)));
    match lie.how {
        How::Truncate => items.truncate(length.saturating_sub(amount)),
        How::Zero => items.clear(),
        How::Extend => {
            let one = items.last()?.clone();
            items[..amount.min(length - 1)].fill(one);
            return (length > 1).then_some(());
        }
        _ => return None,
    }
    (length > 0).then_some(())
}

fn do_view_change(body: &mut DoViewChange, lie: Lie, liar: &mut Liar) -> Option<LieClass> {
    if lie.field == Field::Clock && lie.how == How::Increase {
        let log = entries::other_log(&body.log, lie, liar)?;
        body.op = body.base.op + log.len() as u64;
        body.commit = body.commit.min(body.op);
        body.log = log.into();
        return Some(LieClass::Equivocation);
    }
    match lie.field {
        Field::View => change_number(&mut body.view, lie)?,
        Field::Commit => {
            change_number(&mut body.commit, lie)?;
            return Some(if body.commit > body.op { LieClass::Contradiction } else { LieClass::FalseClaim });
        }
        Field::LastNormalView if lie.how == How::Forge => {
            // The highest that does not contradict the message.
            let highest = body.view.saturating_sub(1);
            (body.last_normal < highest).then(|| body.last_normal = highest)?;
        }
        Field::LastNormalView => {
            change_number(&mut body.last_normal, lie)?;
            return Some(if body.last_normal >= body.view { LieClass::Contradiction } else { LieClass::FalseClaim });
        }
        Field::Op | Field::TailLength => {
            return change_number(&mut body.op, lie).map(|()| LieClass::Contradiction);
        }
        Field::RangeStart => change_number(&mut body.base.op, lie)?,
        Field::State => change_number(&mut body.checkpoint, lie)?,
        Field::Reasons => proofs::change_start(body, lie, liar)?,
        _ => {
            // If no entry can be forged for the sender's last normal view or an earlier one, the sender claims a later
            // last normal view.
            let (log, class) = match entries::change_list(&body.log, lie, liar, body.last_normal) {
                Some(lied) => lied,
                None => entries::change_list(&body.log, lie, liar, body.view.saturating_sub(1))?,
            };
            body.op = body.base.op + log.len() as u64;
            body.last_normal = body.last_normal.max(log.last().map_or(0, |entry| entry.view));
            body.commit = body.commit.min(body.op);
            body.log = log.into();
            return Some(class);
        }
    }
    Some(LieClass::FalseClaim)
}

fn start_view(body: &mut StartView, lie: Lie, liar: &mut Liar) -> Option<LieClass> {
    match lie.field {
        Field::View => change_number(&mut body.view, lie)?,
        Field::Commit => {
            let last = body.log.last().map(|entry| entry.as_ref().into());
            proofs::change_commit(&mut body.commit, last, lie, liar)?;
        }
        Field::Op | Field::TailLength => change_number(&mut body.op, lie)?,
        Field::RangeStart => change_number(&mut body.base.op, lie)?,
        Field::RangeEnd => change_number(&mut body.start_op, lie)?,
        Field::Nonce => change_number(&mut body.number, lie)?,
        Field::Reasons => return proofs::change_reasons(body, lie, liar),
        _ if lie.is_about_size() => pad(body, lie),
        _ => {
            let (log, _) = entries::change_list(&body.log, lie, liar, body.view.saturating_sub(1))?;
            body.op = body.base.op + log.len() as u64;
            body.commit.op = body.commit.op.min(body.op);
            body.start_op = body.start_op.min(body.op);
            body.log = log.into();
            // A receiver rejects what does not follow from the reasons. What does follow is a true but older state of
            // the view.
            return Some(LieClass::FalseClaim);
        }
    }
    Some(LieClass::Contradiction)
}

/// Adds useless bytes, which are declared and not allocated: far too many, just too many, or as many as are allowed. An
/// increase counts from the largest size that is allowed, a decrease from the smallest that is not.
fn pad(body: &mut StartView, lie: Lie) {
    body.padding = 0;
    let plain = Body::StartView(Rc::new(body.clone())).size();
    let amount = u64::from(lie.amount.max(1));
    body.padding = match lie.how {
        How::Increase => (MESSAGE_BYTES_MAX + amount).saturating_sub(plain),
        How::Decrease => (MESSAGE_BYTES_MAX + 1 - amount).saturating_sub(plain),
        _ => 10 << 30,
    };
}

fn executed(view: &mut u64, last: &mut Base, state: &mut EntryHash, lie: Lie) -> Option<()> {
    match lie.field {
        Field::View => change_number(view, lie),
        Field::Op => change_number(&mut last.op, lie),
        Field::EntryHash => change_hash(&mut last.hash, lie),
        Field::Clock => change_number(&mut last.timestamp, lie),
        Field::State => change_hash(state, lie),
        _ => None,
    }
}

fn state(chunk: &mut StateChunk, lie: Lie, liar: &Liar) -> Option<()> {
    match lie.field {
        Field::View => change_number(&mut chunk.view, lie),
        Field::Op => change_number(&mut chunk.last.op, lie),
        Field::EntryHash => change_hash(&mut chunk.last.hash, lie),
        Field::Clock => change_number(&mut chunk.last.timestamp, lie),
        Field::State => change_hash(&mut chunk.state, lie),
        Field::TailLength => change_number(&mut chunk.length, lie),
        Field::RangeStart => change_number(&mut chunk.offset, lie),
        Field::Tail => {
            let mut bytes = chunk.bytes.to_vec();
            match lie.how {
                How::Corrupt => *bytes.last_mut()? ^= 1 << (lie.amount % 8),
                How::Forge => proofs::forge_state(chunk, &mut bytes, liar)?,
                _ => change_length(&mut bytes, lie)?,
            }
            chunk.bytes = bytes.into();
            Some(())
        }
        _ => None,
    }
}
