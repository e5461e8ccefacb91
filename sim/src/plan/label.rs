//! Labels: names that fit into an action, such as that of a site or of an administrative command.
//!
//! An action is a small `Copy` value, and a record of an input has 16 bytes. So a label is a hash of its text, and the process
//! remembers the texts that it has seen. Only the hash affects a run.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A longer text is cut off.
const TEXT_MAX: usize = 160;
/// Texts come from servers and from files, so their number is bounded. A further label is shown as its hash.
const TEXTS_MAX: usize = 20_000;

/// A name as a number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Label(pub u32);

fn texts() -> MutexGuard<'static, BTreeMap<Label, String>> {
    static TEXTS: Mutex<BTreeMap<Label, String>> = Mutex::new(BTreeMap::new());
    TEXTS.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Label {
    /// The label of a text.
    pub fn of(text: &str) -> Label {
        let (label, mut texts) = (Label::without_text(text), texts());
        if texts.len() < TEXTS_MAX {
            texts.entry(label).or_insert_with(|| text.chars().take(TEXT_MAX).collect());
        }
        label
    }

    /// The same label, but the process does not remember the text.
    pub fn without_text(text: &str) -> Label {
        // FNV-1a.
        let symbols = text.chars().take(TEXT_MAX);
        Label(symbols.fold(0x811C_9DC5, |hash: u32, it| (hash ^ u32::from(it)).wrapping_mul(0x0100_0193)))
    }

    /// Its text, if this process has seen it. It may have any characters.
    pub fn text(self) -> Option<String> {
        texts().get(&self).cloned()
    }

    fn stored(self) -> String {
        self.text().unwrap_or_else(|| format!("#{:08x}", self.0))
    }
}

/// In printable ASCII.
impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.stored().replace(|symbol| !matches!(symbol, ' '..='~'), "?"))
    }
}

/// The bytes of a case must not depend on what a process has seen, so a binary format gets the hash.
impl Serialize for Label {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if to.is_human_readable() { to.serialize_str(&self.stored()) } else { to.serialize_u32(self.0) }
    }
}

impl<'de> Deserialize<'de> for Label {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        if !from.is_human_readable() {
            return u32::deserialize(from).map(Label);
        }
        let text = String::deserialize(from)?;
        let digits = text.strip_prefix('#').filter(|digits| digits.len() == 8);
        Ok(digits.and_then(|digits| u32::from_str_radix(digits, 16).ok()).map_or_else(|| Label::of(&text), Label))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_comes_back_from_json_with_or_without_its_text() {
        let both = [Label::of("compact\n"), Label(7)];
        let json = serde_json::to_string(&both).unwrap();
        assert_eq!(json, r##"["compact\n","#00000007"]"##);
        assert_eq!(serde_json::from_str::<[Label; 2]>(&json).unwrap(), both);
        assert_eq!(both[0].to_string(), "compact?");
    }

    /// Stored inputs and failure files have these numbers.
    #[test]
    fn the_hash_is_fixed() {
        assert_eq!(Label::of("foobar"), Label(0xBF9C_F968));
    }
}
