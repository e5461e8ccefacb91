//! Joins a verdict with what its checker examined. Runs and files get their verdicts only through this file.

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
    pub fn of(verdict: Verdict, (count, noun): (u64, &'static str)) -> Self {
        match (verdict, NonZeroU64::new(count)) {
            (Verdict::Invalid(witness), _) => Conclusion::Violated(witness),
            (Verdict::Undecided(why), _) => Conclusion::Undecided(why),
            (Verdict::Valid, None) => Conclusion::Undecided(format!("there are no {noun} to check")),
            (Verdict::Valid, Some(count)) => Conclusion::Held(count, noun),
        }
    }

    pub fn examined(&self) -> Option<(u64, &'static str)> {
        if let Conclusion::Held(count, noun) = self { Some((count.get(), noun)) } else { None }
    }

    pub fn verdict(self) -> Verdict {
        match self {
            Conclusion::Violated(witness) => Verdict::Invalid(witness),
            Conclusion::Held(..) => Verdict::Valid,
            Conclusion::Undecided(why) => Verdict::Undecided(why),
        }
    }
}

/// What the checker of a store has examined. `found` says for each successful read whether it found any data. Empty
/// reads show nothing about a store that has accepted none of its writes.
pub(crate) fn reads<Operation, Output>(
    calls: &[Call<Operation, Output>],
    is_write: impl Fn(&Operation) -> bool,
    found: impl Iterator<Item = bool>,
) -> (u64, &'static str) {
    let (count, has_data) = found.fold((0, false), |(count, any), has_data| (count + 1, any || has_data));
    let mut writes = calls.iter().filter(|call| is_write(&call.operation)).peekable();
    if count == 0 {
        (0, "successful reads")
    } else if !has_data && writes.peek().is_some() && writes.all(|call| call.output().is_none()) {
        (0, "successful writes")
    } else {
        (count, "reads")
    }
}
