//! Tells derived lies: takes a message apart by serde, changes one field, puts it together again, and signs it.
//!
//! A liar knows only what it has sent and received. Left out: lies that no value of the message's type can hold, and floating-point numbers.

mod change;
#[cfg(test)]
mod tests;
mod tree;

use std::cell::Cell;
use std::collections::VecDeque;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::name::Name;
use crate::protocol::derived_lie::{DerivedLie, Path, Shown, Told, Way};
use crate::protocol::lie::Liar;
use crate::protocol::message::MessageKind;

use tree::Value;

/// How many of the messages that liars have sent or received are kept.
const KNOWN_MAX: usize = 48;
/// Once the liars of a run have looked at so many fields, they change no more. Their own work must not look like a hang of the system.
const WORK_MAX: usize = 2_000_000;
/// How many values a lie tries. Each costs a copy of the message, and a field may have thousands of namesakes that its type refuses.
const TRIES_MAX: usize = 64;

/// The structure of a message.
#[derive(Clone, Debug, PartialEq)]
pub struct Shape(Value);

impl Shape {
    /// Takes a value apart. Panics if it cannot be serialized.
    pub fn of(value: &impl Serialize) -> Shape {
        Shape(serde_content::Serializer::new().serialize(value).expect("a message can be serialized"))
    }

    /// Puts a value together, or says why its type has no such value.
    pub fn build<T: DeserializeOwned>(self) -> Result<T, String> {
        serde_content::Deserializer::new(self.0).deserialize().map_err(|error| error.to_string())
    }
}

/// How lies are derived for the messages of a system.
///
/// ```
/// use sim::DerivedLies;
///
/// #[derive(serde::Serialize, serde::Deserialize)]
/// enum Message {
///     Append { term: u64, entries: Vec<String> },
///     Appended { term: u64, signature: u8 },
/// }
///
/// const LIES: DerivedLies<Message> = DerivedLies::new().signed(|message, liar| {
///     if let Message::Appended { term, signature } = message {
///         *signature = liar.key[0] ^ *term as u8;
///     }
/// });
/// ```
#[non_exhaustive]
pub struct DerivedLies<M> {
    /// Takes apart what may lie of a message.
    pub shape: fn(&M) -> Shape,
    /// The message with this in the place of that.
    pub build: fn(&M, Shape) -> Result<M, String>,
    /// Renews the signatures and checksums that the liar can make.
    pub sign: fn(&mut M, &Liar),
}

impl<M> DerivedLies<M> {
    /// Each field of a message may lie.
    #[allow(clippy::new_without_default, reason = "it is needed in constants")]
    pub const fn new() -> Self
    where
        M: Serialize + DeserializeOwned,
    {
        DerivedLies::through(|message| Shape::of(message), |_, shape| shape.build())
    }

    /// For a message of which only a part may lie, or which has to be converted for serde.
    pub const fn through(shape: fn(&M) -> Shape, build: fn(&M, Shape) -> Result<M, String>) -> Self {
        DerivedLies { shape, build, sign: |_, _| {} }
    }

    /// Says how a liar signs a changed message, with its own key only.
    #[must_use]
    pub const fn signed(self, sign: fn(&mut M, &Liar)) -> Self {
        DerivedLies { sign, ..self }
    }
}

/// A message that a liar has sent in an event, or else received.
#[derive(Clone, Debug)]
struct Known<M> {
    liar: ReplicaId,
    sent: Option<(u64, MessageKind)>,
    message: M,
}

/// The derived lies of a run that wait to be told, and what the liars know.
#[derive(Clone, Debug)]
pub(crate) struct Falsifier<M> {
    armed: Vec<(ReplicaId, DerivedLie)>,
    known: VecDeque<Known<M>>,
    work: Cell<usize>,
    /// The fields of the lies that were told.
    pub falsified: Vec<Path>,
}

impl<M: Clone> Falsifier<M> {
    pub(crate) fn new() -> Self {
        Falsifier { armed: Vec::new(), known: VecDeque::new(), work: Cell::new(0), falsified: Vec::new() }
    }

    pub(crate) fn arm(&mut self, liars: ReplicaSet, lie: DerivedLie) {
        self.armed.extend(liars.iter().map(|liar| (liar, lie)));
    }

    /// Removes the lies that were not told yet.
    pub(crate) fn heal(&mut self) {
        self.armed.clear();
    }

    /// Keeps a message. Of a broadcast, one copy is kept.
    pub(crate) fn remember(&mut self, liar: ReplicaId, sent: Option<(u64, MessageKind)>, message: &M) {
        if sent.is_none() || self.known.back().is_none_or(|last| last.sent != sent) {
            if self.known.len() == KNOWN_MAX {
                self.known.pop_front();
            }
            self.known.push_back(Known { liar, sent, message: message.clone() });
        }
    }

    /// Changes a message by all lies that apply to it. Returns them, each with its amount.
    pub(crate) fn falsify(
        &mut self,
        how: &DerivedLies<M>,
        (liar, to, kind): (&Liar, ReplicaId, MessageKind),
        message: &mut M,
    ) -> Vec<(Told, u8)> {
        let mut all = Vec::new();
        self.armed.retain_mut(|(by, lie)| {
            if *by != liar.id || lie.kind.is_some_and(|meant| meant != kind) || !lie.to.is_empty() && !lie.to.has(to) {
                return true;
            }
            let Some(told) = tell(how, lie, (liar, kind), &self.known, &self.work, message) else { return true };
            all.push((told, lie.amount));
            // Without a field that has one of its words, a lie takes any other.
            let is_meant = !lie.way.changes()
                || !matches!(lie.field, Path::Like(words) if !words.as_str().split('|').any(|it| told.path.as_str().contains(it)));
            if is_meant && !self.falsified.contains(&lie.field) {
                self.falsified.push(lie.field);
            }
            let left = lie.count.checked_sub(1);
            lie.count = left.unwrap_or(0);
            left != Some(0)
        });
        all
    }
}

/// Changes a message by one lie, if that makes sense for it.
fn tell<M: Clone>(
    how: &DerivedLies<M>,
    lie: &DerivedLie,
    (liar, kind): (&Liar, MessageKind),
    known: &VecDeque<Known<M>>,
    work: &Cell<usize>,
    message: &mut M,
) -> Option<Told> {
    let way = lie.way;
    if !way.changes() {
        return Some(Told { kind, path: Name::new(tree::ROOT), way, sent: Shown::Other, truth: Shown::Other });
    }
    if work.get() > WORK_MAX {
        return None;
    }
    let Shape(mut whole) = (how.shape)(message);
    let field = tree::choose(&mut whole, lie, work, |value| change::fits(way, value))?;
    let with = |value: &Value| (how.build)(message, Shape(tree::replaced(&whole, field.place, value, work)));
    let gives = |known: &&Known<M>| match way {
        _ if known.liar != liar.id => false,
        Way::Earlier => known.sent.is_some_and(|(_, sent)| sent == kind),
        Way::Borrowed => known.sent.is_none(),
        _ => true,
    };
    let others = known.iter().rev().filter(gives);
    let others = others.flat_map(|known| tree::namesakes((how.shape)(&known.message).0, &field.path, work));
    let values = change::values(lie, &field.value, others, &|value| with(value).err());
    let (value, unsigned) = values.take(TRIES_MAX).find_map(|value| with(&value).ok().map(|it| (value, it)))?;
    let mut signed = unsigned.clone();
    (how.sign)(&mut signed, liar);
    // A lie about the signature itself has to stay.
    *message = [signed, unsigned].into_iter().find(|message| (how.shape)(message).0 != whole)?;
    Some(Told {
        kind,
        path: Name::new(&field.path),
        way,
        sent: change::shown(&value),
        truth: change::shown(&field.value),
    })
}
