//! Reduces calls that fit no order to the few that contradict each other, and says why they do.
//!
//! A call is left out by making it optional: it may take effect within its time or not at all, with any output. That only allows
//! more orders. So the calls that remain contradict each other whatever the others did.

use super::budget::Budget;
use super::linearizable::{Item, search};
use super::{Call, Model, Verdict, Witness};

/// The rule of linearizability. Lists of known bugs have these words.
pub(crate) const NO_ORDER: &str = "no order explains the answers";

/// Explaining a violation may take this fraction of a history's patience, and one search this fraction of what is left.
const FRACTION: u64 = 8;
/// A witness has at most this many calls besides the sources of their values.
pub(crate) const CALLS_MAX: usize = 8;

/// The budget for all the work on the witness of a history with this patience.
pub(crate) fn budget(patience: u64) -> Budget {
    Budget::of(patience / FRACTION)
}

/// The indices of the calls without which the call `culprit` would fit, in the order of invocation. If the budget ends,
/// some needless calls remain.
pub(crate) fn essential<M: Model>(
    items: &[Item<'_, M>],
    initial: &[M],
    culprit: usize,
    budget: &mut Budget,
) -> Vec<usize> {
    let end = items.iter().find(|item| item.index == culprit).and_then(|item| item.ended).unwrap_or(u64::MAX);
    let mut items: Vec<_> = items.iter().copied().filter(|item| item.invoked < end).collect();
    let needed = |items: &[Item<'_, M>]| -> Vec<usize> {
        (0..items.len()).filter(|place| items[*place].output.is_some() && items[*place].index != culprit).collect()
    };
    let mut size = items.len();
    while size > 1 {
        size = size.min(needed(&items).len()).div_ceil(2).max(1);
        for chunk in needed(&items).chunks(size) {
            if budget.left() == 0 {
                break;
            }
            let mut relaxed = items.clone();
            for place in chunk {
                relaxed[*place].output = None;
            }
            let most = budget.left() / FRACTION + 4 * items.len() as u64;
            if budget.share(most, |budget| search(&relaxed, initial, most, budget)).refutes(culprit) {
                items = relaxed;
            }
        }
    }
    needed(&items).into_iter().map(|place| items[place].index).collect()
}

/// The witness that the call `culprit` fits no order after the calls `essential`. `fitting` are its words with outputs that would fit.
pub(crate) fn witness<Operation, Output>(
    calls: &[Call<Operation, Output>],
    (essential, culprit): (&[usize], usize),
    sources: &[usize],
    fitting: &[String],
    words: impl Fn(usize) -> String,
) -> Witness {
    let left_out = essential.len().saturating_sub(CALLS_MAX);
    let mut shown: Vec<usize> = essential[left_out..].iter().chain(sources).copied().collect();
    shown.retain(|index| *index != culprit);
    shown.sort_unstable();
    shown.dedup();
    let fits = fitting.iter().map(|words| format!("`{words}`")).collect::<Vec<_>>().join(" or ");
    let expected = match fits.as_str() {
        "" => "the operations take effect one at a time, each between its request and its reply".to_string(),
        fits => format!("one order of the operations explains all outputs, for example with {fits}"),
    };
    let mut seen = format!("client {} got `{}`", calls[culprit].client, words(culprit));
    if let Some(last) = essential.iter().rfind(|index| calls[**index].precedes(&calls[culprit])) {
        seen = format!("{seen} after `{}` of client {} had ended", words(*last), calls[*last].client);
    }
    shown.push(culprit);
    let mut witness = Witness::new(NO_ORDER, expected, seen).calls(shown.iter().copied());
    let precedes = |from: usize, to: usize| calls[from].precedes(&calls[to]);
    for (from, to) in shown.iter().flat_map(|from| shown.iter().map(move |to| (*from, *to))) {
        if precedes(from, to) && !shown.iter().any(|between| precedes(from, *between) && precedes(*between, to)) {
            witness = witness.arrow(from, to, "ended before").because(format!("#{from} ended before #{to} began."));
        }
    }
    if left_out > 0 {
        witness =
            witness.because(format!("{left_out} earlier operations also determine the state, and are not listed."));
    }
    let instead = if fits.is_empty() { String::new() } else { format!(" In its place, {fits} would fit.") };
    witness.because(format!("No order that respects real time lets #{culprit} have its output.{instead}"))
}

/// The verdict if the search has given up at the call with this index and these words.
pub(crate) fn gave_up(index: usize, words: &str) -> Verdict {
    Verdict::Undecided(format!(
        "the search for an order gave up at #{index} `{words}`, since too many operations were open at once"
    ))
}
