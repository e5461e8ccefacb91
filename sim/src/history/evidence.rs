//! Joins a verdict with what its checker examined. Runs and files get their verdicts only through this file.

use std::collections::BTreeMap;
use std::num::NonZeroU64;

use super::{Call, Verdict, Witness};

/// How a check ends.
pub(super) enum Conclusion {
    Violated(Box<Witness>),
    /// With the number of examined facts, and their plural noun.
    Held(NonZeroU64, &'static str),
    Undecided(String),
}

impl Conclusion {
    pub(super) fn of(verdict: Verdict, (count, noun): (u64, &'static str)) -> Self {
        match (verdict, NonZeroU64::new(count)) {
            (Verdict::Invalid(witness), _) => Conclusion::Violated(witness),
            (Verdict::Undecided(why), _) => Conclusion::Undecided(why),
            (Verdict::Valid, None) => Conclusion::Undecided(format!("there are no {noun} to check")),
            (Verdict::Valid, Some(count)) => Conclusion::Held(count, noun),
        }
    }

    pub(super) fn examined(&self) -> Option<(u64, &'static str)> {
        if let Conclusion::Held(count, noun) = self { Some((count.get(), noun)) } else { None }
    }

    pub(super) fn verdict(self) -> Verdict {
        match self {
            Conclusion::Violated(witness) => Verdict::Invalid(witness),
            Conclusion::Held(..) => Verdict::Valid,
            Conclusion::Undecided(why) => Verdict::Undecided(why),
        }
    }
}

/// What the checker of a store has examined. `written` returns the keys that an operation writes. `found` has each
/// successful read: its call, its key, and whether it found any data. Empty reads show nothing about the writes, unless
/// one of them could have seen an acknowledged write.
pub(crate) fn reads<'a, Operation, Output, Key: Ord, Keys: IntoIterator<Item = Key>>(
    calls: &'a [Call<Operation, Output>],
    written: impl Fn(&'a Operation) -> Keys,
    found: impl Iterator<Item = (usize, Key, bool)>,
) -> (u64, &'static str) {
    let (mut count, mut has_data, mut last_ends) = (0, false, BTreeMap::new());
    for (index, key, is_data) in found {
        (count, has_data) = (count + 1, has_data || is_data);
        if !has_data {
            let end = last_ends.entry(key).or_default();
            *end = calls[index].succeeded_at().max(*end);
        }
    }
    let writes = || calls.iter().flat_map(|call| written(&call.operation).into_iter().map(move |key| (call, key)));
    let mut acknowledged = writes().filter(|(call, _)| call.output().is_some()).peekable();
    if count == 0 {
        (0, "successful reads")
    } else if has_data || writes().next().is_none() {
        (count, "reads")
    } else if acknowledged.peek().is_none() {
        (0, "successful writes")
    } else if acknowledged.any(|(call, key)| last_ends.get(&key) > Some(&Some(call.invoked.order))) {
        (count, "reads")
    } else {
        (0, "reads after a write")
    }
}
