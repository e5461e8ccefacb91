//! Names that are made at run time, for actions and observations, which are `Copy`.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};

/// Files add no name once there are so many.
const NAMES_MAX: usize = 1 << 16;

static NAMES: Mutex<BTreeSet<&'static String>> = Mutex::new(BTreeSet::new());

/// A text that the process keeps once, to its end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Name(&'static String);

impl Name {
    /// A name from the program's code, which has only so many.
    pub fn new(text: &str) -> Name {
        Name::among(text, usize::MAX).expect("there is no limit")
    }

    /// A name from a file; `None` if there are too many.
    pub(crate) fn untrusted(text: &str) -> Option<Name> {
        Name::among(text, NAMES_MAX)
    }

    fn among(text: &str, most: usize) -> Option<Name> {
        let (mut names, text) = (NAMES.lock().unwrap_or_else(PoisonError::into_inner), text.to_string());
        let name = names.get(&text).copied().or_else(|| (names.len() < most).then(|| &*Box::leak(Box::new(text))))?;
        names.insert(name);
        Some(Name(name))
    }

    /// The text.
    pub fn as_str(self) -> &'static str {
        self.0
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{self}`")
    }
}
