//! Lies about the signatures that a claim follows from: a certificate, the votes for a view, the DoViewChanges that a
//! view started from, the proof of a checkpoint. The liar leaves some out, sends one of them twice, damages one, or
//! signs all of them itself. Each lie is one that a receiver believes if it omits one check.

use std::rc::Rc;

use sim::protocol::lie::LieRule;
use sim::{Field, How, Liar, Lie, LieClass, MessageKind, ReplicaId};

use crate::log::Base;
use crate::log::signature::{Signature, hash, sign};
use crate::messages::byzantine::{change_hash, change_length, change_number};
use crate::messages::message::{
    Body, Certificate, CommitClaim, DoViewChange, Message, StartView, StateChunk, StateProof, Vote,
};

/// The lies that leave a proof with too few valid signatures. Not among them: fewer reasons of a StartView, which may have more than
/// it needs, and the votes in a StartViewChange, which is a vote itself.
pub const SPOILED_PROOFS: &[LieRule] = {
    use {Field as F, How as H, MessageKind as K};
    &[
        (K::Prepare, F::Commit, H::Truncate),
        (K::Prepare, F::Commit, H::Extend),
        (K::Prepare, F::Commit, H::Corrupt),
        (K::Prepare, F::Commit, H::Forge),
        (K::Commit, F::Commit, H::Truncate),
        (K::Commit, F::Commit, H::Extend),
        (K::Commit, F::Commit, H::Corrupt),
        (K::Commit, F::Commit, H::Forge),
        (K::StartView, F::Commit, H::Truncate),
        (K::StartView, F::Commit, H::Extend),
        (K::StartView, F::Commit, H::Corrupt),
        (K::StartView, F::Commit, H::Forge),
        (K::StartView, F::Reasons, H::Zero),
        (K::StartView, F::Reasons, H::Extend),
        (K::StartView, F::Reasons, H::Corrupt),
        (K::StartView, F::Reasons, H::Forge),
        (K::DoViewChange, F::Reasons, H::Truncate),
        (K::DoViewChange, F::Reasons, H::Zero),
        (K::DoViewChange, F::Reasons, H::Extend),
        (K::DoViewChange, F::Reasons, H::Corrupt),
        (K::DoViewChange, F::Reasons, H::Forge),
    ]
};

/// Changes the commit number or its certificate. A forged certificate says that the `last` entry of the message is
/// committed, if there is one.
pub fn change_commit(claim: &mut CommitClaim, last: Option<Base>, lie: Lie, liar: &Liar) -> Option<LieClass> {
    if change_number(&mut claim.op, lie).is_some() {
        return Some(LieClass::FalseClaim);
    }
    let mut certificate = Certificate { checked: false.into(), ..claim.certificate.as_deref()?.clone() };
    let acknowledgements = &mut certificate.acknowledgements;
    match lie.how {
        How::Forge => {
            if let Some(Base { op, hash, .. }) = last {
                (claim.op, certificate.op, certificate.hash) = (op, op, hash);
            }
            let ok = Body::PrepareOk { view: certificate.view, op: certificate.op, hash: certificate.hash };
            *acknowledgements = in_the_name_of_all(&ok, liar).collect();
        }
        How::Corrupt => change_hash(&mut acknowledgements.last_mut()?.1, lie)?,
        // A number is zero; a proof without signatures is one that is truncated.
        How::Zero => return None,
        _ => change_length(acknowledgements, lie)?,
    }
    claim.certificate = Some(Rc::new(certificate));
    Some(LieClass::FalseClaim)
}

/// Changes the votes because of which the liar has left for `view`. With forged votes, it says that it has left in any
/// case.
pub fn change_votes(view: u64, entered: &mut bool, votes: &mut Rc<[Vote]>, lie: Lie, liar: &Liar) -> Option<()> {
    let mut list = votes.to_vec();
    match lie.how {
        How::Forge => {
            *entered = true;
            let vote = Body::StartViewChange { view, entered: false, votes: Rc::from([]), configuration: 0 };
            list = in_the_name_of_all(&vote, liar).map(|(from, signature)| Vote { from, view, signature }).collect();
        }
        How::Corrupt => change_hash(&mut list.last_mut()?.signature, lie)?,
        _ => change_length(&mut list, lie)?,
    }
    *votes = list.into();
    Some(())
}

/// The signatures of all replicas under a statement, all made with the liar's key.
fn in_the_name_of_all<'a>(body: &'a Body, liar: &'a Liar) -> impl Iterator<Item = (ReplicaId, Signature)> + 'a {
    (0..liar.replicas).map(ReplicaId).map(|from| (from, sign(&liar.key, &body.statement(from))))
}

/// Changes the DoViewChanges that a view started from. If they are forged, their logs are shorter, and the view starts
/// without the last entries.
pub fn change_reasons(body: &mut StartView, lie: Lie, liar: &Liar) -> Option<LieClass> {
    let mut reasons = body.reasons.to_vec();
    match lie.how {
        How::Forge => {
            let kept = body.start_op.checked_sub(lie.amount.max(1).into()).filter(|_| !reasons.is_empty())?;
            let entries = usize::try_from(kept.checked_sub(body.base.op)?).ok()?;
            for reason in &mut reasons {
                *reason = with_log_up_to(kept, reason, liar)?;
            }
            body.log = body.log.get(..entries)?.into();
            (body.op, body.start_op) = (kept, kept);
            if body.commit.op > kept {
                body.commit = CommitClaim::default();
            }
        }
        How::Corrupt => change_hash(&mut reasons.last_mut()?.signature, lie)?,
        _ => change_length(&mut reasons, lie)?,
    }
    body.reasons = reasons.into();
    Some(LieClass::Contradiction)
}

/// A DoViewChange in the name of its sender, but with a log that ends at `op`, and signed by the liar.
fn with_log_up_to(op: u64, reason: &Message, liar: &Liar) -> Option<Message> {
    let Body::DoViewChange(said) = &reason.body else { return None };
    let mut said = said.as_ref().clone();
    said.log = said.log.iter().take_while(|entry| entry.op <= op).cloned().collect();
    said.op = said.tail().last_op();
    said.commit = said.commit.min(said.op);
    let body = Body::DoViewChange(Rc::new(said));
    let signature = sign(&liar.key, &body.statement(reason.from));
    Some(Message { from: reason.from, body, signature })
}

/// Changes the proof that the liar's log begins after a committed entry. If it is forged, the log begins after the
/// liar's last entry, whether that is committed or not.
pub fn change_start(body: &mut DoViewChange, lie: Lie, liar: &Liar) -> Option<()> {
    let known = body.proof.as_ref()?;
    let mut proof = StateProof { checked: false.into(), ..known.as_ref().clone() };
    match lie.how {
        How::Forge => {
            let last = Base::from(body.log.last()?.as_ref());
            proof.view = body.log.last()?.view;
            (body.base, body.checkpoint, body.log) = (last, last.op, Rc::from([]));
            proof.last = last;
            proof.signatures = signatures_of_all(&proof, liar);
        }
        How::Corrupt => change_hash(&mut proof.signatures.last_mut()?.1, lie)?,
        _ => change_length(&mut proof.signatures, lie)?,
    }
    body.proof = Some(Rc::new(proof));
    Some(())
}

/// Changes the last byte of a state that is sent as a whole, and signs it in the name of all replicas.
pub fn forge_state(chunk: &mut StateChunk, bytes: &mut Vec<u8>, liar: &Liar) -> Option<()> {
    if chunk.offset != 0 || chunk.length != bytes.len() as u64 {
        return None;
    }
    let (state, mut proof) = StateProof::split(chunk.last, bytes)?;
    let mut state = state.to_vec();
    *state.last_mut()? ^= 1;
    proof.state = hash(&state);
    chunk.state = proof.state;
    proof.signatures = signatures_of_all(&proof, liar);
    proof.append(&mut state);
    (chunk.length, *bytes) = (state.len() as u64, state);
    Some(())
}

fn signatures_of_all(proof: &StateProof, liar: &Liar) -> Vec<(ReplicaId, Signature)> {
    let statement = Body::Executed { view: proof.view, last: proof.last, state: proof.state, asks: false };
    in_the_name_of_all(&statement, liar).collect()
}
