//! The fields of a message that is taken apart, and their paths.

use std::cell::Cell;
use std::fmt::Write;

use serde_content::Data;

use crate::base::random::prf;
use crate::protocol::derived_lie::{DerivedLie, Path};

pub(super) type Value = serde_content::Value<'static>;

/// The path of the whole message.
pub(super) const ROOT: &str = "message";
/// Fields below a path of this length are left out, since a type that contains itself has paths without end.
const PATH_BYTES_MAX: usize = 120;

/// A field of a message.
pub(super) struct Field {
    /// Its number in the order of [`visit`].
    pub place: usize,
    pub path: String,
    pub value: Value,
}

/// Calls `each` with every field and its path, each before its own fields. Options and newtypes add nothing to a path.
fn visit(value: &mut Value, path: &mut String, each: &mut dyn FnMut(&str, &mut Value)) {
    each(if path.is_empty() { ROOT } else { path }, value);
    let start = path.len();
    if start > PATH_BYTES_MAX {
        return;
    }
    match value {
        Value::Option(Some(inner)) => visit(inner, path, each),
        Value::Seq(items) | Value::Tuple(items) => {
            path.push_str("[]");
            for item in items {
                visit(item, path, each);
            }
        }
        Value::Map(pairs) => {
            path.push_str("[]");
            for (key, item) in pairs {
                visit_below("key", key, path, each);
                visit(item, path, each);
            }
        }
        Value::Struct(inner) => visit_data(&mut inner.data, path, each),
        Value::Enum(inner) => {
            descend(path, &inner.variant);
            visit_data(&mut inner.data, path, each);
        }
        _ => {}
    }
    path.truncate(start);
}

fn visit_data(data: &mut Data<'static>, path: &mut String, each: &mut dyn FnMut(&str, &mut Value)) {
    match data {
        Data::Unit => {}
        Data::NewType { value } => visit(value, path, each),
        Data::Tuple { values } => (0..).zip(values).for_each(|(number, value)| visit_below(number, value, path, each)),
        Data::Struct { fields } => fields.iter_mut().for_each(|(name, value)| visit_below(name, value, path, each)),
    }
}

fn visit_below(
    name: impl std::fmt::Display,
    value: &mut Value,
    path: &mut String,
    each: &mut dyn FnMut(&str, &mut Value),
) {
    let start = path.len();
    descend(path, name);
    visit(value, path, each);
    path.truncate(start);
}

fn descend(path: &mut String, name: impl std::fmt::Display) {
    let dot = if path.is_empty() { "" } else { "." };
    let _ = write!(path, "{dot}{name}");
}

/// Calls `each` with the number of each field, too. Returns how many there are.
fn numbered(whole: &mut Value, mut each: impl FnMut(usize, &str, &mut Value)) -> usize {
    let mut next = 0;
    visit(whole, &mut String::new(), &mut |path, value| {
        each(next, path, value);
        next += 1;
    });
    next
}

/// What a path has before these names, if it ends with them.
fn before<'a>(path: &'a str, end: &str) -> Option<&'a str> {
    path.strip_suffix(end).filter(|before| before.is_empty() || before.ends_with('.'))
}

/// How well a path matches, the least being the best; `None` if not at all. A new field changes no other's rank.
fn rank(wanted: Path, path: &str) -> Option<(bool, u64)> {
    let hash = Path::hash_of(path);
    let matches = match wanted {
        Path::Named(name) => return Some((false, before(path, name.as_str())?.len() as u64)),
        Path::Like(words) => match words.as_str().split('|').position(|word| path.contains(word)) {
            Some(word) => return Some((false, (word << 16 | path.len()) as u64)),
            None => false,
        },
        Path::Hashed(wanted) => wanted == hash,
    };
    Some((!matches, prf(0, wanted.hash().into(), hash.into(), 0)))
}

/// The field that a lie means, among those that fit its way. Adds the number of all fields to `work`.
pub(super) fn choose(
    whole: &mut Value,
    lie: &DerivedLie,
    work: &Cell<usize>,
    fits: impl Fn(&Value) -> bool,
) -> Option<Field> {
    let (mut ranked, mut last) = (Vec::new(), (String::new(), None));
    let fields = numbered(whole, |place, path, value| {
        if fits(value) {
            // Most fields are the bytes of one list.
            if last.0 != path {
                path.clone_into(&mut last.0);
                last.1 = rank(lie.field, path);
            }
            ranked.extend(last.1.map(|rank| (rank, place)));
        }
    });
    work.update(|work| work + fields);
    let best = ranked.iter().min()?.0;
    ranked.retain(|(rank, _)| *rank == best);
    let (meant, mut field) = (ranked[ranked.len() - 1 - usize::from(lie.item) % ranked.len()].1, None);
    numbered(whole, |place, path, value| {
        if place == meant {
            field = Some(Field { place, path: path.to_string(), value: value.clone() });
        }
    });
    field
}

/// A message with another value in one place.
pub(super) fn replaced(whole: &Value, meant: usize, with: &Value, work: &Cell<usize>) -> Value {
    let mut whole = whole.clone();
    let fields = numbered(&mut whole, |place, _, value| {
        if place == meant {
            value.clone_from(with);
        }
    });
    work.update(|work| work + fields);
    whole
}

/// The fields of a message whose paths end with the same name as this one.
pub(super) fn namesakes(mut whole: Value, of: &str, work: &Cell<usize>) -> Vec<Value> {
    let (mut found, name) = (Vec::new(), of.rsplit('.').next().unwrap_or(of));
    let fields = numbered(&mut whole, |_, path, value| {
        found.extend(before(path, name).map(|_| value.clone()));
    });
    work.update(|work| work + fields);
    found
}

/// The number of fields in a value, with itself.
pub(super) fn size(value: &Value) -> usize {
    numbered(&mut value.clone(), |_, _, _| {})
}
