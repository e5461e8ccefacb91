//! The objects of a store that cannot be used. Each is named once.

use std::collections::BTreeSet;

use crate::base::terminal::{DOUBTFUL, count, styled};
use crate::base::text;

/// A warning names at most this many objects, and counts the others.
const NAMED_MAX: usize = 10;
/// After this many, the earlier ones are forgotten.
const REMEMBERED_MAX: usize = 100_000;
/// The letters of a key or a reason that are shown.
const LETTERS_MAX: usize = 200;

/// The objects that were skipped.
#[derive(Default)]
pub(super) struct Skipped {
    keys: BTreeSet<String>,
    untold: Vec<String>,
}

impl Skipped {
    /// Notes that an object of a folder is skipped, and why.
    pub(super) fn add(&mut self, folder: &str, name: &str, why: &str) {
        if self.keys.len() >= REMEMBERED_MAX {
            self.keys.clear();
        }
        let shown = |text: &str| text::printable(&text.chars().take(LETTERS_MAX).collect::<String>());
        let key = shown(&format!("{folder}/{name}"));
        if self.keys.insert(key.clone()) {
            self.untold.push(format!("{key} ({})", shown(why)));
        }
    }

    /// Notes an object whose name is not of the layout.
    pub(super) fn add_foreign(&mut self, folder: &str, name: &str) {
        self.add(folder, name, "no name that vopr gives");
    }

    /// One warning about those that were skipped since the last call.
    pub(super) fn warning(&mut self, url: &str) -> Option<String> {
        let untold = Some(std::mem::take(&mut self.untold)).filter(|untold| !untold.is_empty())?;
        let (named, others) = untold.split_at(untold.len().min(NAMED_MAX));
        let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
        let objects = count(untold.len(), "object", "objects");
        Some(format!("{} skipped {objects} of {url}: {}{more}", styled(DOUBTFUL, "warning:"), named.join(", ")))
    }
}
