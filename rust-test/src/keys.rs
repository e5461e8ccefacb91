//! The keys of a cluster file and their values, as TOML.

use std::fmt::{self, Write};
use std::time::Duration;

/// The value of a key, for [`Cluster::set`](crate::Cluster::set): a `bool`, a number, a text, a `Duration`, or a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value(String);

/// As TOML.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

macro_rules! plain_values {
    ($($type:ty)*) => {$(
        impl From<$type> for Value {
            fn from(value: $type) -> Value {
                Value(value.to_string())
            }
        }
    )*};
}
plain_values!(bool u8 u16 u32 u64 usize i32 i64);

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        let mut quoted = String::from('"');
        for symbol in text.chars() {
            match symbol {
                '"' | '\\' => quoted.extend(['\\', symbol]),
                _ if symbol.is_control() => _ = write!(quoted, "\\u{:04X}", u32::from(symbol)),
                _ => quoted.push(symbol),
            }
        }
        Value(quoted + "\"")
    }
}

impl From<String> for Value {
    fn from(text: String) -> Value {
        text.as_str().into()
    }
}

impl From<Duration> for Value {
    fn from(time: Duration) -> Value {
        match time.as_nanos().div_ceil(1_000) {
            micros if micros % 1_000 == 0 => format!("{}ms", micros / 1_000).into(),
            micros => format!("{micros}us").into(),
        }
    }
}

impl<T: Into<Value>> From<Vec<T>> for Value {
    fn from(items: Vec<T>) -> Value {
        Value(format!("[{}]", items.into_iter().map(|item| item.into().0).collect::<Vec<_>>().join(", ")))
    }
}

impl<T: Into<Value>, const N: usize> From<[T; N]> for Value {
    fn from(items: [T; N]) -> Value {
        Vec::from(items).into()
    }
}

/// Dotted keys in the order in which they were first set, since that is the order of the roles.
#[derive(Clone, Debug, Default)]
pub(crate) struct Keys(Vec<(String, Value)>);

impl Keys {
    pub fn set(&mut self, key: &str, value: impl Into<Value>) {
        match self.0.iter_mut().find(|(known, _)| known == key) {
            Some((_, old)) => *old = value.into(),
            None => self.0.push((key.into(), value.into())),
        }
    }

    #[must_use]
    pub fn with(mut self, others: &Keys) -> Keys {
        others.0.iter().for_each(|(key, value)| self.set(key, value.clone()));
        self
    }

    pub fn is_on(&self, key: &str) -> bool {
        self.0.contains(&(key.into(), true.into()))
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|(key, _)| key.as_str())
    }
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|(key, value)| writeln!(f, "{key} = {value}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_written_as_toml_and_the_last_one_counts() {
        let mut keys = Keys::default();
        keys.set("calm", 7);
        keys.set("files.a", ["\"\\\n", "é"]);
        keys.set("slack", Duration::from_micros(1_500));
        keys.set("calm", Duration::from_secs(2));
        assert_eq!(keys.to_string(), "calm = \"2000ms\"\nfiles.a = [\"\\\"\\\\\\u000A\", \"é\"]\nslack = \"1500us\"\n");
    }
}
