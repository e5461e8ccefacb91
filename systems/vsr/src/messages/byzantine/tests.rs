//! Every field of every message lies in every way that makes sense for its sort.

use std::cell::Cell;

use sim::plan::detail::{FIELDS, HOWS, LIE_KINDS};
use sim::{ClientId, Operation, OperationKind, Request};

use super::*;
use crate::log::Base;
use crate::log::entry::{Entry, Place};
use crate::messages::disks::Disks;
use crate::messages::message::{Certificate, CommitClaim, StateProof, Vote};
use crate::messages::wire;

/// What a field holds. It determines the ways in which the field can lie.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sort {
    Number,
    Hash,
    /// The hash of an entry, together with the signature under it.
    Signed,
    /// A commit number with its certificate.
    Proven,
    /// Signed messages.
    Proofs,
    Command,
    Log,
    Bytes,
}

/// The fields that a lie can change in this message. A new field of a message does not compile before it is here.
#[allow(clippy::unneeded_wildcard_pattern, reason = "the patterns name each field, so that a new name is noticed")]
fn fields(body: &Body) -> Vec<(Field, Sort)> {
    use Sort::{Bytes, Command, Hash, Log, Number, Proofs, Proven, Signed};
    let in_entry = |entry: &Entry| {
        // The parent's hash is checked together with the op.
        let Entry { view: _, op: _, parent: _, hash: _, signature: _, timestamp: _, request: _, checked: _ } = entry;
        [
            (Field::EntryView, Number),
            (Field::Op, Number),
            (Field::EntryHash, Signed),
            (Field::Clock, Number),
            (Field::Command, Command),
        ]
    };
    // In a message with a whole log, `Op` is the stated length of the log.
    let in_log = || {
        let all = in_entry(&sample_entry(1, 0, 0)).into_iter().filter(|(field, _)| *field != Field::Op);
        all.chain([(Field::Tail, Log)])
    };
    let CommitClaim { op: _, certificate: _ } = CommitClaim::default();
    let own: Vec<(Field, Sort)> = match body {
        Body::Prepare { view: _, commit: _, entry } => {
            in_entry(entry).into_iter().chain([(Field::View, Number), (Field::Commit, Proven)]).collect()
        }
        Body::PrepareOk { view: _, op: _, hash: _ } => {
            vec![(Field::View, Number), (Field::Op, Number), (Field::EntryHash, Hash)]
        }
        Body::Commit { view: _, commit: _, op: _ } => {
            vec![(Field::View, Number), (Field::Commit, Proven), (Field::Op, Number)]
        }
        Body::StartViewChange { view: _, entered: _, votes: _, configuration: _ } => {
            vec![(Field::View, Number), (Field::Reasons, Proofs), (Field::Members, Number)]
        }
        Body::DoViewChange(body) => {
            let DoViewChange {
                view: _,
                last_normal: _,
                op: _,
                commit: _,
                log: _,
                base: _,
                checkpoint: _,
                proof,
                disks: _,
            } = &**body;
            let StateProof { view: _, last: _, state: _, signatures: _, checked: _ } =
                &**proof.as_ref().expect("the sample has one");
            let numbers = [
                Field::View,
                Field::LastNormalView,
                Field::Op,
                Field::TailLength,
                Field::Commit,
                Field::RangeStart,
                Field::State,
            ];
            in_log().chain(numbers.map(|field| (field, Number))).chain([(Field::Reasons, Proofs)]).collect()
        }
        Body::StartView(body) => {
            // The proof is the same as in a DoViewChange.
            let StartView { view: _, op: _, commit: _, log: _, start_op: _, number: _, .. } = **body;
            let StartView { reasons: _, padding: _, base: _, proof: _, .. } = **body;
            let numbers = [Field::View, Field::Op, Field::TailLength, Field::RangeStart, Field::RangeEnd, Field::Nonce];
            let proofs = [(Field::Commit, Proven), (Field::Reasons, Proofs)];
            in_log().chain(numbers.map(|field| (field, Number))).chain(proofs).collect()
        }
        Body::RequestStartView { view: _, number: _ } => vec![(Field::View, Number), (Field::Nonce, Number)],
        // No disk is replaced in a cluster with liars.
        Body::Recovery { .. } | Body::RecoveryResponse { .. } => Vec::new(),
        Body::Forward { view: _, request: _ } => vec![(Field::View, Number)],
        Body::RequestRepair { view: _, from: _, to: _, number: _ } => {
            [Field::View, Field::RangeStart, Field::RangeEnd, Field::Nonce].map(|field| (field, Number)).to_vec()
        }
        Body::Repair { view: _, number: _, entries: _ } => {
            in_log().chain([(Field::View, Number), (Field::Nonce, Number), (Field::Op, Number)]).collect()
        }
        Body::Ping { asked: _ } => vec![(Field::Clock, Number)],
        Body::Pong { asked: _, wall: _ } => vec![(Field::Nonce, Number), (Field::Clock, Number)],
        Body::RequestContent { op: _, hash: _ } | Body::Nack { op: _, hash: _ } => {
            vec![(Field::RangeStart, Number), (Field::EntryHash, Hash)]
        }
        Body::Content { entry } | Body::Accusation { one: _, other: entry } => in_entry(entry).to_vec(),
        Body::RequestState { view: _, at_least: _, state: _, offset: _ } => {
            vec![(Field::View, Number), (Field::Op, Number), (Field::State, Hash), (Field::RangeStart, Number)]
        }
        Body::State(chunk) => {
            let StateChunk { view: _, last, state: _, length: _, offset: _, bytes: _ } = **chunk;
            let Base { op: _, hash: _, timestamp: _ } = last;
            let numbers = [Field::View, Field::Op, Field::Clock, Field::TailLength, Field::RangeStart];
            let others = [(Field::EntryHash, Hash), (Field::State, Hash), (Field::Tail, Bytes)];
            numbers.map(|field| (field, Number)).into_iter().chain(others).collect()
        }
        Body::Executed { view: _, last, state: _, asks: _ } => {
            let Base { op: _, hash: _, timestamp: _ } = last;
            let numbers = [Field::View, Field::Op, Field::Clock].map(|field| (field, Number));
            numbers.into_iter().chain([(Field::EntryHash, Hash), (Field::State, Hash)]).collect()
        }
    };
    own.into_iter().chain([(Field::Signature, Hash)]).collect()
}

/// Why a message does not lie in this way; `None` if it has to.
fn meaningless(body: &Body, field: Field, how: How) -> Option<&'static str> {
    use How::{Agree, Corrupt, Decrease, Extend, Flood, Forge, Huge, Increase, Replay, Silence, Truncate};
    if matches!(how, Silence | Replay | Flood | Agree) {
        return None; // The world tells these lies, whatever the message is.
    }
    if field == Field::Sender {
        return (how != Forge).then_some("there is one false sender");
    }
    let Some((_, sort)) = fields(body).into_iter().find(|(own, _)| *own == field) else {
        return Some("the message has no such field");
    };
    match (sort, how) {
        (Sort::Number, Increase) if field == Field::Clock && matches!(body, Body::DoViewChange(_)) => {
            Some("the log that the liar sent when it equivocated, which it did not do here")
        }
        // The highest view that is well formed.
        (Sort::Number, Forge) if field == Field::LastNormalView => None,
        (Sort::Number, Truncate | Extend | Forge) => Some("a number has no length and no signature"),
        (Sort::Number, Corrupt) => Some("a number with another bit is a larger or a smaller number"),
        (Sort::Hash | Sort::Signed, Increase | Decrease | Huge) => Some("hashes have no order"),
        (Sort::Hash | Sort::Signed, Truncate | Extend) => Some("hashes have one length"),
        (Sort::Hash, Forge) => Some("any other hash is as wrong as one with another bit"),
        // The size of a StartView is huge, or near the largest that is allowed.
        (Sort::Log, Huge | Increase | Decrease) if matches!(body, Body::StartView(_)) => None,
        (Sort::Proofs | Sort::Log | Sort::Bytes, Huge | Increase | Decrease) => {
            Some("a StartView stands for all messages that are too large")
        }
        (Sort::Log, Corrupt) => Some("a damaged entry is a lie about that entry"),
        (Sort::Bytes, Forge) => Some("only a state that is sent as a whole can be forged; it has a test of its own"),
        (Sort::Command, Increase | Decrease) => Some("a liar cannot make up a client's request"),
        (Sort::Command, Extend) => Some("what follows the operation is filler; Huge is too long"),
        _ => None,
    }
}

fn sample_entry(op: u64, view: u64, parent: u128) -> Entry {
    let operation = Operation { tenant: 3, kind: OperationKind::Put { key: 5, value: 3 << 48 | op } };
    let mut payload = [0; 40];
    operation.encode(&mut payload);
    let request = Request { client: ClientId(3), session: 7, number: 9, payload: payload.into() };
    Entry::forged(Place { view, op, parent }, 10 + op, request, &[9; 32])
}

/// A message with each body. Every field has a value that can lie in every way.
fn samples() -> Vec<Message> {
    let (view, op, number, hash) = (7, 3, 4, 1 << 77);
    let mut log: Vec<Rc<Entry>> = Vec::new();
    for op in 1..=3 {
        log.push(Rc::new(sample_entry(op, 1, log.last().map_or(0, |entry| entry.hash))));
    }
    let [first, .., entry] = &log[..] else { panic!("there are three") };
    let (from, base) = (ReplicaId(2), Base { op: 1, hash: first.hash, timestamp: 7 });
    let acknowledgements = vec![(ReplicaId(0), 5), (ReplicaId(1), 6)];
    let certificate = Certificate { view, op: 2, hash, acknowledgements, checked: Cell::new(true) };
    let commit = CommitClaim { op: 2, certificate: Some(Rc::new(certificate)) };
    let entries: Rc<[Rc<Entry>]> = log.clone().into();
    let signatures = vec![(ReplicaId(0), 5), (ReplicaId(1), 6)];
    let proof = Some(Rc::new(StateProof { view, last: base, state: hash, signatures, checked: Cell::new(true) }));
    let said = DoViewChange {
        view,
        last_normal: 3,
        op,
        commit: 2,
        log: entries.clone(),
        base,
        checkpoint: 8,
        proof: proof.clone(),
        disks: Disks::default(),
    };
    let reason =
        |from| Message { from: ReplicaId(from), body: Body::DoViewChange(Rc::new(said.clone())), signature: 9 };
    let reasons = Rc::from([reason(0), reason(3)]);
    let log = entries.clone();
    let start_view =
        StartView { view, op, commit: commit.clone(), log, start_op: 3, number, reasons, padding: 0, base, proof };
    let votes = Rc::from([0, 1].map(|from| Vote { from: ReplicaId(from), view, signature: from.into() }));
    let chunk = StateChunk { view, last: base, state: hash, length: 30, offset: 10, bytes: Rc::from(&[1, 2, 3][..]) };
    let request = entry.request.clone().expect("it is no hole");
    let bodies = [
        Body::DoViewChange(Rc::new(said.clone())),
        Body::StartView(Rc::new(start_view)),
        Body::State(Rc::new(chunk)),
        Body::Prepare { view, commit: commit.clone(), entry: entry.clone() },
        Body::PrepareOk { view, op, hash },
        Body::Commit { view, commit, op },
        Body::StartViewChange { view, entered: true, votes, configuration: 6 },
        Body::RequestStartView { view, number },
        Body::RequestRepair { view, from: 4, to: op, number },
        Body::Repair { view, number, entries },
        Body::Ping { asked: 70 },
        Body::Pong { asked: 70, wall: 71 },
        Body::Forward { view, request },
        Body::RequestContent { op, hash },
        Body::Content { entry: entry.clone() },
        Body::Nack { op, hash },
        Body::Accusation { one: first.clone(), other: entry.clone() },
        Body::RequestState { view, at_least: 8, state: hash, offset: 10 },
        Body::Executed { view, last: base, state: hash, asks: false },
    ];
    bodies.map(|body| Message { from, body, signature: 1 << 120 }).to_vec()
}

fn encoded(message: &Message) -> Vec<u8> {
    let mut bytes = Vec::new();
    wire::encode(message, &mut bytes);
    bytes
}

#[test]
fn every_field_of_every_message_lies_in_every_way_that_makes_sense() {
    let worldly = [How::Silence, How::Replay, How::Flood, How::Agree];
    let mut holes = Vec::new();
    for message in samples() {
        for (field, how) in FIELDS.iter().flat_map(|field| HOWS.map(|how| (*field, how))) {
            // The liar led none of the views of the samples, so it can forge entries.
            let mut liar = Liar::new(ReplicaId(2), 5, [2; 32]);
            let lie = Lie { kind: message.body.kind(), field, how, amount: 1, to: None, count: 1 };
            let lied = tamper(&message, lie, &mut liar);
            let told = worldly.contains(&how) || lied.is_some();
            if let Some((lied, _)) = lied {
                assert_ne!(encoded(&lied), encoded(&message), "{lie} changes nothing in {message:?}");
            }
            let reason = meaningless(&message.body, field, how);
            if told != reason.is_none() {
                holes.push(format!("{:?} {field:?} {how:?}: told {told}, {reason:?}", message.body.kind()));
            }
        }
    }
    assert!(holes.is_empty(), "lies without a reason, or with a wrong one:\n{}", holes.join("\n"));
    let kinds = samples().into_iter().map(|message| message.body.kind());
    let never: Vec<_> = kinds.filter(|kind| !LIE_KINDS.contains(kind)).collect();
    assert!(never.is_empty(), "no plan can contain a lie about {never:?}");
}

/// Why the signature of a message need not cover this number or hash; `None` if it has to.
fn signed_elsewhere(body: &Body, field: Field) -> Option<&'static str> {
    match (body, field) {
        (_, Field::Signature) => Some("it is the signature"),
        (Body::Ping { .. } | Body::Pong { .. }, _) => None,
        (Body::DoViewChange(_) | Body::StartView(_), Field::RangeStart) | (Body::State(_), Field::Clock) => {
            Some("it is in the proof of the checkpoint")
        }
        (Body::DoViewChange(_), Field::State) => Some("it only says whom to ask for a state"),
        (Body::StartViewChange { .. }, Field::Members) => Some("nor changes of the members"),
        (_, Field::EntryView | Field::Clock)
        | (Body::Repair { .. } | Body::Content { .. } | Body::Accusation { .. }, Field::Op) => {
            Some("an entry has a signature of its own")
        }
        _ => None,
    }
}

#[test]
fn a_signature_covers_what_a_message_says_and_who_says_it() {
    let signed = |body: &Body, from| sign(&[2; 32], &body.statement(from));
    let mut said = Vec::new();
    for message in samples() {
        let signature = signed(&message.body, message.from);
        assert_ne!(signature, signed(&message.body, ReplicaId(3)), "{message:?} could be anybody's");
        for (field, sort) in fields(&message.body) {
            if !matches!(sort, Sort::Number | Sort::Hash) || signed_elsewhere(&message.body, field).is_some() {
                continue;
            }
            let how = if sort == Sort::Number { How::Decrease } else { How::Corrupt };
            let lie = Lie { kind: message.body.kind(), field, how, amount: 1, to: None, count: 1 };
            let (lied, _) = tamper(&message, lie, &mut Liar::new(ReplicaId(2), 5, [2; 32])).expect("another test");
            assert_ne!(signed(&lied.body, message.from), signature, "{field:?} of {message:?}");
        }
        said.push(signature);
    }
    // The content of an entry may be lost, and which entries have lost theirs decides about the log of the next view.
    let Body::DoViewChange(whole) = &samples()[0].body else { panic!("it is the first") };
    for lost in 0..whole.log.len() {
        let mut log = whole.log.to_vec();
        log[lost] = Rc::new(Entry { request: None, ..log[lost].as_ref().clone() });
        let body = Body::DoViewChange(Rc::new(DoViewChange { log: log.into(), ..whole.as_ref().clone() }));
        said.push(signed(&body, ReplicaId(2)));
    }
    for (place, signature) in said.iter().enumerate() {
        assert!(!said[..place].contains(signature), "message {place} has the signature of another one");
    }
}

/// Links with a bandwidth, and limits on memory and messages, depend on the sizes that messages state.
#[test]
fn the_stated_size_of_a_message_is_near_that_of_its_encoding() {
    for message in samples() {
        let (stated, encoded) = (message.body.size(), encoded(&message).len() as u64);
        assert!(stated.abs_diff(encoded) <= 64 + encoded / 8, "{stated} and {encoded} bytes: {message:?}");
    }
}
