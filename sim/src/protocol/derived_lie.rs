//! Lies that are derived from the structure of a message, as plans and observations name them. `faults/derived` tells them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::ReplicaSet;
use crate::base::name::Name;
use crate::base::words::replicas;
use crate::protocol::message::MessageKind;

/// The longest path in a file.
const PATH_BYTES_MAX: usize = 200;

/// The way in which a derived lie changes a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Way {
    /// A number is larger by the amount.
    Increase,
    /// A number is smaller by the amount.
    Decrease,
    /// A number is 0, or a list empty.
    Zero,
    /// A number is very large, and for an even amount the largest; or a list is very long.
    Huge,
    /// The field is that of an earlier message of the liar.
    Earlier,
    /// The field is one of the same name in a message that the liar has received.
    Borrowed,
    /// A list is shorter by the amount.
    Truncate,
    /// A list gets as many items as the amount, of those that it had in another message.
    Extend,
    /// A list is rotated by the amount.
    Reorder,
    /// The last items of a list are copies of its first one.
    Duplicate,
    /// Another variant of an enum, an option or a truth value.
    Variant,
    /// The message is not sent.
    Withhold,
    /// The message is late, by an eighth of `view_change_timeout` times the amount.
    Delay,
}

impl Way {
    /// All ways, in the order of their numbers in an encoded plan.
    pub const ALL: [Way; 13] = [
        Way::Increase,
        Way::Decrease,
        Way::Zero,
        Way::Huge,
        Way::Earlier,
        Way::Borrowed,
        Way::Truncate,
        Way::Extend,
        Way::Reorder,
        Way::Duplicate,
        Way::Variant,
        Way::Withhold,
        Way::Delay,
    ];

    /// Whether it changes what a message says.
    pub fn changes(self) -> bool {
        !matches!(self, Way::Withhold | Way::Delay)
    }
}

/// Which field of a message lies. Its path has the names of variants and fields: `Append.entries[].term`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum Path {
    /// The field with this path, or with one that ends so.
    Named(Name),
    /// `~commit|decided`: a field with one of these words in its path, or else any.
    Like(Name),
    /// `#1234`: the field whose path has this hash, or else the one that the number draws. A fuzzer's bytes hold no more.
    Hashed(u16),
}

impl Path {
    /// [`Path::Like`] these words.
    pub fn like(words: &str) -> Path {
        Path::Like(Name::new(words))
    }

    /// The hash of a path.
    pub(crate) fn hash_of(path: &str) -> u16 {
        let hash = path.bytes().fold(0x811C_9DC5, |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
        (hash >> 16 ^ hash) as u16
    }

    pub(crate) fn hash(self) -> u16 {
        match self {
            Path::Named(name) | Path::Like(name) => Path::hash_of(name.as_str()),
            Path::Hashed(hash) => hash,
        }
    }
}

impl Default for Path {
    fn default() -> Self {
        Path::Hashed(0)
    }
}

impl From<Path> for String {
    fn from(path: Path) -> String {
        match path {
            Path::Named(name) => name.to_string(),
            Path::Like(words) => format!("~{words}"),
            Path::Hashed(hash) => format!("#{hash}"),
        }
    }
}

impl TryFrom<String> for Path {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Path, Self::Error> {
        let name = |text: &str| {
            let is_plain = text.chars().all(|symbol| symbol.is_alphanumeric() || "_-.[]|".contains(symbol));
            if !is_plain || !(1..=PATH_BYTES_MAX).contains(&text.len()) {
                return Err("a field is named by a path such as Append.entries[].term, of at most 200 bytes");
            }
            Name::untrusted(text).ok_or("the files name too many different fields")
        };
        match text.split_at_checked(1) {
            Some(("#", hash)) => hash.parse().map(Path::Hashed).map_err(|_| "the hash of a field is 0 to 65535"),
            Some(("~", words)) => name(words).map(Path::Like),
            _ => name(&text).map(Path::Named),
        }
    }
}

/// A derived lie that each liar is to tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DerivedLie {
    /// The kind of messages that it changes; any if `None`.
    #[serde(default)]
    pub kind: Option<MessageKind>,
    /// The field.
    #[serde(default)]
    pub field: Path,
    /// The way.
    pub way: Way,
    /// The amount; for ways that take a value from elsewhere, which of the values, from 1.
    #[serde(default = "one")]
    pub amount: u8,
    /// Which of several fields with that path, counted back from the last one.
    #[serde(default)]
    pub item: u8,
    /// The receivers; all if it is empty.
    #[serde(default)]
    pub to: ReplicaSet,
    /// The number of messages that it changes; all if it is 0.
    #[serde(default)]
    pub count: u8,
}

fn one() -> u8 {
    1
}

impl DerivedLie {
    /// A lie by the smallest amount, in all such messages.
    pub fn new(kind: Option<MessageKind>, field: Path, way: Way) -> Self {
        DerivedLie { kind, field, way, amount: 1, item: 0, to: ReplicaSet::default(), count: 0 }
    }
}

impl fmt::Display for DerivedLie {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = if self.count == 0 { "all".to_string() } else { self.count.to_string() };
        let kind = self.kind.map_or(String::new(), |kind| format!(" {kind:?}"));
        let to = if self.to.is_empty() { String::new() } else { format!(" to {}", replicas(self.to)) };
        let (messages, way) = (format!("{count}{kind} message(s){to}"), format!("{:?}", self.way).to_lowercase());
        match self.way {
            Way::Withhold => write!(f, "withhold {messages}"),
            Way::Delay => write!(f, "send {messages} {}/8 of a timeout late", self.amount),
            _ => write!(f, "mutate {messages}: {way} ({}) `{}`", self.amount, String::from(self.field)),
        }
    }
}

/// The value of a field, as far as it is short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// A number.
    Number(u64),
    /// A number below 0.
    Negative(i64),
    /// A list of this length.
    Items(u32),
    /// A variant or a truth value.
    Variant(Name),
    /// Anything else.
    Other,
}

impl fmt::Display for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Shown::Number(number) => number.fmt(f),
            Shown::Negative(number) => number.fmt(f),
            Shown::Items(1) => f.write_str("1 item"),
            Shown::Items(count) => write!(f, "{count} items"),
            Shown::Variant(name) => write!(f, "`{name}`"),
            Shown::Other => f.write_str("a value"),
        }
    }
}

/// A derived lie as it was told.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Told {
    /// The kind that the message had.
    pub kind: MessageKind,
    /// The path of the field.
    pub path: Name,
    /// The way.
    pub way: Way,
    /// What the liar sent.
    pub sent: Shown,
    /// What it should have sent.
    pub truth: Shown,
}

/// The object of "sends".
impl fmt::Display for Told {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Told { kind, path, way, sent, truth } = *self;
        match way {
            Way::Withhold => write!(f, "no {kind:?}"),
            Way::Delay => write!(f, "its {kind:?} late"),
            _ if sent != truth => write!(f, "`{path}` = {sent} instead of {truth}"),
            Way::Earlier => write!(f, "`{path}` from an earlier message"),
            Way::Borrowed => write!(f, "`{path}` from another's message"),
            Way::Reorder => write!(f, "`{path}` in another order"),
            Way::Duplicate => write!(f, "`{path}` with an item twice"),
            _ => write!(f, "another `{path}`"),
        }
    }
}

impl fmt::Debug for Told {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
