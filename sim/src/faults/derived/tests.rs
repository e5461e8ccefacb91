//! Each way, on the messages of a small protocol.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::*;
use crate::protocol::derived_lie::Path;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Message {
    Append { commit: u64, entries: Vec<i8>, hint: Option<u8> },
    Ack(u64, u64),
    Nack(u64, u64),
}

const LIAR: ReplicaId = ReplicaId(2);
const KIND: MessageKind = MessageKind::Prepare;
const SIGNED: DerivedLies<Message> = DerivedLies::new().signed(|message, liar| {
    if let Message::Ack(op, signature) = message {
        *signature = *op + u64::from(liar.key[0]);
    }
});

fn append(commit: u64, entries: &[i8], hint: Option<u8>) -> Message {
    Message::Append { commit, entries: entries.to_vec(), hint }
}

fn lie(field: &str, way: Way) -> DerivedLie {
    DerivedLie::new(None, Path::try_from(field.to_string()).unwrap(), way)
}

fn sends(falsifier: &mut Falsifier<Message>, to: u8, mut message: Message) -> (Message, String) {
    let told = falsifier.falsify(&SIGNED, (&Liar::new(LIAR, 3, [100; 32]), ReplicaId(to), KIND), &mut message);
    (message, told.iter().map(|(told, _)| told.to_string()).collect())
}

fn told(lie: DerivedLie, message: Message) -> (Message, String) {
    let mut falsifier = Falsifier::new();
    falsifier.remember(LIAR, Some((1, KIND)), &append(5, &[], None));
    falsifier.remember(LIAR, None, &append(3, &[9], Some(4)));
    falsifier.remember(ReplicaId(0), None, &append(1, &[1], Some(1)));
    falsifier.arm(ReplicaSet(1 << LIAR.0), lie);
    sends(&mut falsifier, 0, message)
}

#[test]
fn each_way_changes_its_field_and_says_so() {
    let true_entries = [1, 2, 0];
    for (field, way, expected, words) in [
        ("Append.commit", Way::Increase, append(8, &true_entries, None), "`Append.commit` = 8 instead of 7"),
        ("entries[]", Way::Decrease, append(7, &[1, 2, -1], None), "`Append.entries[]` = -1 instead of 0"),
        ("~decided|com", Way::Zero, append(0, &true_entries, None), "`Append.commit` = 0 instead of 7"),
        ("entries[]", Way::Huge, append(7, &[1, 2, 63], None), "`Append.entries[]` = 63 instead of 0"),
        ("commit", Way::Earlier, append(5, &true_entries, None), "`Append.commit` = 5 instead of 7"),
        ("commit", Way::Borrowed, append(3, &true_entries, None), "`Append.commit` = 3 instead of 7"),
        ("message", Way::Earlier, append(5, &[], None), "`message` from an earlier message"),
        ("#1", Way::Truncate, append(7, &[1, 2], None), "`Append.entries` = 2 items instead of 3 items"),
        ("entries", Way::Extend, append(7, &[1, 2, 0, 9], None), "`Append.entries` = 4 items instead of 3 items"),
        ("entries", Way::Reorder, append(7, &[2, 0, 1], None), "`Append.entries` in another order"),
        ("entries", Way::Duplicate, append(7, &[1, 2, 1], None), "`Append.entries` with an item twice"),
        ("hint", Way::Variant, append(7, &true_entries, Some(4)), "`Append.hint` = 4 instead of `None`"),
        ("mit", Way::Zero, append(7, &true_entries, None), ""),
        ("commit", Way::Truncate, append(7, &true_entries, None), ""),
    ] {
        assert_eq!(told(lie(field, way), append(7, &true_entries, None)), (expected, words.to_string()));
    }
    assert_eq!(told(lie("entries", Way::Huge), append(7, &[1], None)).0, append(7, &[1; 1025], None));
}

#[test]
fn a_variant_that_was_never_sent_gets_the_same_content() {
    assert_eq!(told(lie("message", Way::Variant), Message::Ack(1, 101)).0, Message::Nack(1, 101));
}

#[test]
fn a_lie_is_signed_unless_it_is_about_the_signature() {
    assert_eq!(told(lie("Ack.0", Way::Increase), Message::Ack(1, 101)).0, Message::Ack(2, 102));
    assert_eq!(told(lie("Ack.1", Way::Increase), Message::Ack(1, 101)).0, Message::Ack(1, 102));
}

#[test]
fn a_hash_means_its_path_and_the_others_reach_each_field() {
    let with = |hash| told(DerivedLie::new(None, Path::Hashed(hash), Way::Increase), append(7, &[1], Some(2))).1;
    assert_eq!((0..20).map(with).collect::<BTreeSet<_>>().len(), 3);
    for path in ["Append.commit", "Append.entries[]", "Append.hint"] {
        assert!(with(Path::hash_of(path)).contains(path));
    }
}

#[test]
fn a_lie_goes_to_its_receivers_as_often_as_it_says() {
    let mut falsifier = Falsifier::new();
    falsifier.arm(ReplicaSet(1 << LIAR.0), DerivedLie { to: ReplicaSet(0b10), count: 2, ..lie("Ack.0", Way::Zero) });
    let lied = [0, 1, 1, 1].map(|to| !sends(&mut falsifier, to, Message::Ack(1, 101)).1.is_empty());
    assert_eq!(lied, [false, true, true, false]);
}

#[test]
fn a_path_in_a_file_is_short_and_plain() {
    for wrong in ["", "~", "#65536", "a\u{1b}[2J", "a b", &"a".repeat(201)] {
        assert!(Path::try_from(wrong.to_string()).is_err(), "{wrong}");
    }
}

#[test]
fn liars_that_have_done_their_work_change_no_more_fields() {
    let mut falsifier = Falsifier::new();
    falsifier.arm(ReplicaSet(1 << LIAR.0), lie("Ack.0", Way::Zero));
    falsifier.work.set(WORK_MAX);
    let lied = [(); 2].map(|()| !sends(&mut falsifier, 0, Message::Ack(1, 101)).1.is_empty());
    assert_eq!(lied, [true, false]);
}

#[test]
fn a_lie_gives_up_on_values_that_the_type_refuses_and_counts_them_as_work() {
    let refusing = DerivedLies::<Vec<Vec<u16>>>::through(Shape::of, |_, _| Err("no such value".into()));
    let mut message: Vec<_> = (0..1_000).map(|number| vec![number]).collect();
    let mut falsifier = Falsifier::new();
    falsifier.remember(LIAR, None, &message);
    falsifier.arm(ReplicaSet(1 << LIAR.0), lie("[]", Way::Extend));
    assert!(falsifier.falsify(&refusing, (&Liar::new(LIAR, 3, [0; 32]), ReplicaId(0), KIND), &mut message).is_empty());
    assert_eq!(falsifier.work.get() / 2_000, TRIES_MAX + 2, "passes over the message");
}
