//! The words that each field of an observation adds to a trace's digest.

#[cfg(test)]
use properties::Kind;
use properties::Property;

use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::random::prf;
use crate::config::workload::{Answer, Operation, OperationKind};
use crate::protocol::bft::{Vote, Weights};
use crate::protocol::custom::Custom;
#[cfg(test)]
use crate::protocol::custom::CustomKind;
use crate::protocol::derived_lie::{Shown, Told};
use crate::protocol::fault::Fault;
use crate::protocol::lie::{Field, How, LieClass};
use crate::protocol::message::{EntryHash, MessageKind};
use crate::protocol::reason::{DropReason, RejectReason, SkipReason, Status};

/// A field that fits into one word.
pub(crate) trait Word: Copy {
    /// The field as a word.
    fn word(self) -> u64;
}

/// A type of fields of observations.
pub(crate) trait Digested: Copy {
    /// Passes the words of the field to `pair`.
    fn pairs(self, pair: &mut impl FnMut(u64, u64));

    /// Sample values, each with a different digest.
    #[cfg(test)]
    fn samples() -> Vec<Self>;
}

/// The field as one word.
#[inline]
pub(crate) fn word(field: impl Word) -> u64 {
    field.word()
}

/// The lower and the upper half of the hash.
#[inline]
pub(crate) fn halves(hash: EntryHash) -> (u64, u64) {
    (hash as u64, (hash >> 64) as u64)
}

/// The encoded operation; zeros for `None`.
#[inline]
pub(crate) fn operation_words(operation: impl Into<Option<Operation>>) -> (u64, u64) {
    let Some(Operation { tenant, kind }) = operation.into() else { return (0, 0) };
    let (tag, place, number) = match kind {
        OperationKind::Put { key, value } => (1, key, value),
        OperationKind::Get { key } => (2, key, 0),
        OperationKind::GetAsOf { key, position } => (3, key, position),
        OperationKind::Append { stream, value } => (4, stream, value),
        OperationKind::Read { stream, index } => (5, stream, index),
        OperationKind::Own { code, key, value } => (6 ^ u64::from(u32::from_le_bytes(code.0)) << 32, key, value),
    };
    (tag | u64::from(tenant) << 8 | u64::from(place) << 24, number)
}

/// A property as a word. Its place in the source does not count, since lines move.
pub(crate) fn property_word(property: &Property) -> u64 {
    text_word(&[property.kind.name(), property.message])
}

/// A text as a word: FNV-1a of its parts.
pub(crate) fn text_word(parts: &[&str]) -> u64 {
    let bytes = parts.iter().flat_map(|part| part.bytes());
    bytes.fold(0xCBF2_9CE4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01B3))
}

/// Two properties with different words.
#[cfg(test)]
pub(crate) fn two_properties() -> [&'static Property; 2] {
    static ONE: Property = Property::new(Kind::Always, "one", "true", ("log", "a.rs", 1));
    static OTHER: Property = Property::new(Kind::Sometimes, "other", "true", ("log", "a.rs", 2));
    [&ONE, &OTHER]
}

macro_rules! words {
    ($($type:ty: |$value:ident| $word:expr, $samples:expr;)*) => {
        $(
            impl Word for $type {
                #[inline]
                fn word(self) -> u64 {
                    let $value = self;
                    $word
                }
            }

            impl Digested for $type {
                #[inline]
                fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
                    pair(self.word(), 0);
                }

                #[cfg(test)]
                fn samples() -> Vec<Self> {
                    $samples.to_vec()
                }
            }
        )*
    };
}

words! {
    bool: |value| u64::from(value), [false, true];
    u8: |value| u64::from(value), [0, 1, 255];
    u32: |value| u64::from(value), [0, 1, u32::MAX];
    u64: |value| value, [0, 1, u64::MAX];
    i64: |value| value as u64, [0, 1, -1];
    ReplicaId: |value| u64::from(value.0), [ReplicaId(0), ReplicaId(1)];
    ClientId: |value| u64::from(value.0), [ClientId(0), ClientId(1)];
    ReplicaSet: |value| u64::from(value.0), [ReplicaSet(0), ReplicaSet(1), ReplicaSet(255)];
    MessageKind: |value| value as u64, [MessageKind::Prepare, MessageKind::Commit];
    Status: |value| value as u64, [Status::Normal, Status::ViewChange];
    DropReason: |value| value as u64, [DropReason::Lost, DropReason::Cut];
    RejectReason: |value| value as u64, [RejectReason::OldView, RejectReason::Busy];
    SkipReason: |value| value as u64, [SkipReason::TooMuchDamage, SkipReason::NoLiar];
    Fault: |value| value as u64, [Fault::Partition, Fault::Cut];
    Field: |value| value as u64, [Field::Op, Field::View];
    How: |value| value as u64, [How::Huge, How::Zero];
    LieClass: |value| value as u64, [LieClass::FalseClaim, LieClass::Equivocation];
    &'static Property: |value| property_word(value), two_properties();
    Weights: |value| u64::from(value.0), [Weights(0), Weights(1)];
    Vote: |it| prf(0, it.height, u64::from(it.round) << 3 | (it.stage as u64) << 1 | word(it.value.is_some()), it.value.unwrap_or(0)), votes();
    Told: |it| prf(0, lie_word(it), shown_word(it.sent), shown_word(it.truth)), lies();
}

/// The message, the field and the way of a derived lie.
pub(crate) fn lie_word(told: Told) -> u64 {
    text_word(&[told.path.as_str()]) ^ word(told.kind) << 8 ^ told.way as u64
}

fn shown_word(shown: Shown) -> u64 {
    match shown {
        Shown::Number(number) => number,
        Shown::Negative(number) => number as u64,
        Shown::Items(count) => count.into(),
        Shown::Variant(name) => text_word(&[name.as_str()]),
        Shown::Other => 0,
    }
}

#[cfg(test)]
fn votes() -> [Vote; 6] {
    use crate::protocol::bft::Stage;
    let vote = Vote { height: 0, round: 0, stage: Stage::Prevote, value: None };
    let [zero, one] = [0, 1].map(|value| Vote { value: Some(value), ..vote });
    [vote, zero, one, Vote { height: 1, ..vote }, Vote { round: 1, ..vote }, Vote { stage: Stage::Precommit, ..vote }]
}

#[cfg(test)]
fn lies() -> [Told; 4] {
    let (name, way, one) = (crate::base::name::Name::new, crate::protocol::derived_lie::Way::Zero, Shown::Number(1));
    let told = Told { kind: MessageKind::Other, path: name("a"), way, sent: Shown::Other, truth: Shown::Other };
    [told, Told { path: name("b"), ..told }, Told { sent: one, ..told }, Told { truth: one, ..told }]
}

impl Digested for EntryHash {
    #[inline]
    fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
        let (lower, upper) = halves(self);
        pair(lower, upper);
    }

    #[cfg(test)]
    fn samples() -> Vec<Self> {
        vec![0, 1, 1 << 64]
    }
}

impl Digested for Custom {
    #[inline]
    fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
        let [a, b, c, d] = self.numbers;
        pair(text_word(&[self.name]), a);
        pair(b, c);
        pair(d, 0);
    }

    #[cfg(test)]
    fn samples() -> Vec<Self> {
        static ONE: CustomKind<4> = CustomKind::new("one", ["a", "b", "c", "d"]);
        static OTHER: CustomKind<0> = CustomKind::new("other", []);
        let ones = (0..4).map(|place| ONE.with(std::array::from_fn(|at| u64::from(at == place))));
        ones.chain([ONE.with([0; 4]), OTHER.with([])]).collect()
    }
}

impl Digested for Answer {
    #[inline]
    fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
        pair(self.position, self.version);
        pair(self.value, 0);
    }

    #[cfg(test)]
    fn samples() -> Vec<Self> {
        let answer = |position, version, value| Answer { position, version, value };
        vec![answer(0, 0, 0), answer(1, 0, 0), answer(0, 1, 0), answer(0, 0, 1)]
    }
}

impl Digested for Operation {
    #[inline]
    fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
        let (x, y) = operation_words(self);
        pair(x, y);
    }

    #[cfg(test)]
    fn samples() -> Vec<Self> {
        let kinds = [
            OperationKind::Put { key: 0, value: 0 },
            OperationKind::Put { key: 1, value: 0 },
            OperationKind::Put { key: 0, value: 1 },
            OperationKind::Get { key: 0 },
            OperationKind::GetAsOf { key: 0, position: 0 },
            OperationKind::GetAsOf { key: 0, position: 1 },
            OperationKind::Append { stream: 0, value: 0 },
            OperationKind::Append { stream: 1, value: 0 },
            OperationKind::Read { stream: 0, index: 0 },
            OperationKind::Read { stream: 0, index: 1 },
        ];
        let other = Operation { tenant: 1, kind: kinds[0] };
        kinds.map(|kind| Operation { tenant: 0, kind }).into_iter().chain([other]).collect()
    }
}

impl Digested for Option<Operation> {
    #[inline]
    fn pairs(self, pair: &mut impl FnMut(u64, u64)) {
        let (x, y) = operation_words(self);
        pair(x, y);
    }

    #[cfg(test)]
    fn samples() -> Vec<Self> {
        let some = Operation::samples().into_iter().map(Some);
        [None].into_iter().chain(some).collect()
    }
}
