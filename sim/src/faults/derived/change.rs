//! The false values that each way makes of a field.

use std::mem::discriminant;

use serde_content::{Data, Enum, Number};

use super::tree::{self, Value};
use crate::base::name::Name;
use crate::protocol::derived_lie::{DerivedLie, Shown, Way};

/// What a huge number gains, unless its type is too small.
const HUGE: u64 = 1 << 40;
/// How many fields a huge list gains, times the amount.
const HUGE_FIELDS: usize = 1024;
/// The amount counts up to this where it multiplies.
const AMOUNT_MAX: usize = 16;

/// Whether a way can change a field.
pub(super) fn fits(way: Way, value: &Value) -> bool {
    match (way, value) {
        (Way::Variant, _) => matches!(value, Value::Bool(_) | Value::Option(_) | Value::Enum(_)),
        (Way::Earlier | Way::Borrowed, _)
        | (Way::Increase | Way::Decrease | Way::Zero | Way::Huge, Value::Number(_))
        | (Way::Increase | Way::Decrease, Value::Bytes(_)) => true,
        (Way::Increase | Way::Decrease, _) => false,
        _ => length(value).is_some(),
    }
}

fn length(value: &Value) -> Option<usize> {
    match value {
        Value::Seq(items) => Some(items.len()),
        Value::Map(pairs) => Some(pairs.len()),
        Value::Bytes(bytes) => Some(bytes.len()),
        Value::String(text) => Some(text.chars().count()),
        _ => None,
    }
}

/// The values to try in the place of `truth`, the best first. `others` are its namesakes in other messages, and `refusal` says why
/// the message's type has no room for a value.
pub(super) fn values<'a>(
    lie: &DerivedLie,
    truth: &'a Value,
    others: impl Iterator<Item = Value> + 'a,
    refusal: &dyn Fn(&Value) -> Option<String>,
) -> Box<dyn Iterator<Item = Value> + 'a> {
    let (way, amount) = (lie.way, usize::from(lie.amount.max(1)));
    let others = others.filter(move |other| discriminant(other) == discriminant(truth) && other != truth);
    let made = match (way, truth) {
        (Way::Earlier | Way::Borrowed, _) => {
            return Box::new(others.take(amount).collect::<Vec<_>>().into_iter().rev());
        }
        (Way::Variant, Value::Option(None)) => return Box::new(others),
        (Way::Variant, Value::Enum(own)) => {
            let others = others.filter(|other| matches!(other, Value::Enum(other) if other.variant != own.variant));
            return Box::new(renamed(own, amount, refusal).into_iter().chain(others));
        }
        (Way::Extend, _) => {
            return Box::new(others.chain([truth.clone()]).filter_map(move |more| extended(truth, more, amount)));
        }
        (_, Value::Option(_)) => Value::Option(None),
        (_, Value::Bool(truth)) => Value::Bool(!truth),
        (_, Value::Number(truth)) => Value::Number(number(*truth, way, lie.amount.max(1))),
        (Way::Increase | Way::Decrease, Value::Bytes(bytes)) => {
            let (mut bytes, step) = (bytes.to_vec(), if way == Way::Increase { 1 } else { u8::MAX });
            let place = (amount - 1) % bytes.len().max(1);
            bytes.get_mut(place).into_iter().for_each(|byte| *byte = byte.wrapping_add(step));
            bytes.into()
        }
        (_, Value::Seq(items)) => Value::Seq(list(items.clone(), way, amount, items.last().map_or(1, tree::size))),
        (_, Value::Map(pairs)) => Value::Map(list(pairs.clone(), way, amount, tree::size(truth))),
        (_, Value::Bytes(bytes)) => list(bytes.to_vec(), way, amount, 1).into(),
        (_, Value::String(text)) => String::from_iter(list(text.chars().collect(), way, amount, 1)).into(),
        _ => truth.clone(),
    };
    Box::new((made != *truth).then_some(made).into_iter())
}

/// Calls a macro with the variants of all whole numbers, and their types.
macro_rules! integers {
    ($with:ident) => {
        $with!(I8 i8, U8 u8, I16 i16, U16 u16, I32 i32, U32 u32, I64 i64, U64 u64, I128 i128, U128 u128)
    };
}

#[allow(clippy::useless_conversion, clippy::unnecessary_fallible_conversions, reason = "the same code for all types")]
fn number(truth: Number, way: Way, amount: u8) -> Number {
    macro_rules! changed {
        ($($name:ident $type:ty),*) => {
            match truth {
                $(Number::$name(truth) => Number::$name(match way {
                    Way::Increase => truth.saturating_add(amount.try_into().unwrap_or(<$type>::MAX)),
                    Way::Decrease => truth.saturating_sub(amount.try_into().unwrap_or(<$type>::MAX)),
                    Way::Huge if amount.is_multiple_of(2) => <$type>::MAX,
                    Way::Huge => truth.saturating_add(HUGE.try_into().unwrap_or(<$type>::MAX / 2)),
                    _ => 0,
                }),)*
                other => other,
            }
        };
    }
    integers!(changed)
}

/// A changed list, whose items have about so many fields.
fn list<T: Clone>(mut items: Vec<T>, way: Way, amount: usize, fields: usize) -> Vec<T> {
    let (Some(first), Some(last)) = (items.first().cloned(), items.last().cloned()) else { return items };
    let length = items.len();
    match way {
        Way::Huge => items.resize(length + amount.min(AMOUNT_MAX) * HUGE_FIELDS / fields, last),
        Way::Truncate => items.truncate(length.saturating_sub(amount)),
        Way::Reorder => items.rotate_left(1 + (amount - 1) % (length - 1).max(1)),
        Way::Duplicate if length == 1 => items.push(first),
        Way::Duplicate => items[length.saturating_sub(amount)..].fill(first),
        _ => items.clear(),
    }
    items
}

fn extended(truth: &Value, more: Value, amount: usize) -> Option<Value> {
    // Otherwise, each of several lies would double it.
    length(&more).filter(|length| (1..=HUGE_FIELDS).contains(length) && tree::size(&more) <= 4 * HUGE_FIELDS)?;
    Some(match (truth, more) {
        (Value::Seq(items), Value::Seq(more)) => Value::Seq([items, &more[..amount.min(more.len())]].concat()),
        (Value::Map(pairs), Value::Map(more)) => Value::Map([pairs.clone(), more].concat()),
        (Value::Bytes(bytes), Value::Bytes(more)) => [&**bytes, &more].concat().into(),
        (Value::String(text), Value::String(more)) => format!("{text}{more}").into(),
        _ => return None,
    })
}

/// The other variants of an enum, with the same content or with none.
fn renamed(own: &Enum<'static>, amount: usize, refusal: &dyn Fn(&Value) -> Option<String>) -> Vec<Value> {
    let variant =
        |name: &str, data| Value::Enum(Box::new(Enum { variant: name.to_string().into(), data, ..own.clone() }));
    // serde tells the names only in its error about an unknown one.
    let refusal = refusal(&variant("?", Data::Unit)).unwrap_or_default();
    let mut names: Vec<&str> = refusal.split('`').skip(3).step_by(2).collect();
    let Some(place) = names.iter().position(|name| *name == own.variant) else { return Vec::new() };
    names.remove(place);
    let first = (place + amount - 1) % names.len().max(1);
    names.rotate_left(first);
    names.into_iter().flat_map(|name| [variant(name, own.data.clone()), variant(name, Data::Unit)]).collect()
}

/// A field in a few words.
#[allow(clippy::useless_conversion, clippy::unnecessary_fallible_conversions, reason = "the same code for all types")]
pub(super) fn shown(value: &Value) -> Shown {
    macro_rules! shown {
        ($($name:ident $type:ty),*) => {
            match value {
                $(Value::Number(Number::$name(number)) => {
                    let negative = || (*number).try_into().map_or(Shown::Other, Shown::Negative);
                    (*number).try_into().map_or_else(|_| negative(), Shown::Number)
                })*
                Value::Option(Some(inner)) => shown(inner),
                Value::Option(None) => Shown::Variant(Name::new("None")),
                Value::Bool(truth) => Shown::Variant(Name::new(&truth.to_string())),
                Value::Enum(inner) => Shown::Variant(Name::new(&inner.variant)),
                _ => length(value).map_or(Shown::Other, |length| Shown::Items(length as u32)),
            }
        };
    }
    integers!(shown)
}
