//! What a checker says about a history.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::base::time::Time;

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// The history keeps the promise.
    Valid,
    /// The history breaks the promise.
    Invalid(Box<Witness>),
    /// Nothing was checked, or the check gave up, for this reason. The run is then not a pass.
    Undecided(String),
}

impl Verdict {
    /// The first invalid verdict; without one, the first undecided one.
    pub fn worst(verdicts: impl IntoIterator<Item = Verdict>) -> Verdict {
        let mut worst = Verdict::Valid;
        for verdict in verdicts {
            match verdict {
                Verdict::Invalid(_) => return verdict,
                Verdict::Undecided(_) if worst == Verdict::Valid => worst = verdict,
                _ => {}
            }
        }
        worst
    }
}

impl From<Witness> for Verdict {
    fn from(witness: Witness) -> Self {
        Verdict::Invalid(Box::new(witness))
    }
}

/// The few facts that show a violation. Explanations and pictures call the call with index 7 `#7`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Witness {
    /// The rule that is broken, as a short fixed phrase. Failures with the same rule have the same cause.
    pub rule: &'static str,
    /// What the rule requires here.
    pub expected: String,
    /// What happened instead.
    pub seen: String,
    /// The indices of the calls that contradict each other. The last one reveals the violation.
    pub calls: Vec<usize>,
    /// Sentences that say why the calls contradict each other.
    pub reasons: Vec<String>,
    /// The calls that have to take effect before others.
    pub arrows: Vec<Arrow>,
    /// Other things that happened, each with its time.
    pub notes: Vec<(Time, String)>,
}

/// One call has to take effect before another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Arrow {
    /// The index of the earlier call.
    pub from: usize,
    /// The index of the later call.
    pub to: usize,
    /// The kind of the dependency, in a word or two.
    pub label: String,
}

impl Witness {
    /// A violation of this rule.
    pub fn new(rule: &'static str, expected: impl Into<String>, seen: impl Into<String>) -> Self {
        let (calls, reasons, arrows, notes) = Default::default();
        Witness { rule, expected: expected.into(), seen: seen.into(), calls, reasons, arrows, notes }
    }

    /// Adds calls, by their indices. Name the call that reveals the violation last.
    #[must_use]
    pub fn calls(mut self, indices: impl IntoIterator<Item = usize>) -> Self {
        self.calls.extend(indices);
        // A call that is named twice keeps its last place.
        let mut named = BTreeSet::new();
        self.calls.reverse();
        self.calls.retain(|index| named.insert(*index));
        self.calls.reverse();
        self
    }

    /// Adds a sentence to the explanation.
    #[must_use]
    pub fn because(mut self, reason: impl Into<String>) -> Self {
        self.reasons.push(reason.into());
        self
    }

    /// Adds an arrow between two calls to the picture.
    #[must_use]
    pub fn arrow(mut self, from: usize, to: usize, label: impl Into<String>) -> Self {
        self.arrows.push(Arrow { from, to, label: label.into() });
        self
    }

    /// Adds a step to the explanation that is not a call, such as a change of a node's state.
    #[must_use]
    pub fn note(mut self, at: Time, words: impl Into<String>) -> Self {
        self.notes.push((at, words.into()));
        self
    }

    /// Whether the arrows form one cycle, as the dependencies of transactions do.
    pub fn is_cycle(&self) -> bool {
        let next = self.arrows.iter().cycle().skip(1);
        self.arrows.len() > 1 && self.arrows.iter().zip(next).all(|(arrow, next)| arrow.to == next.from)
    }
}
