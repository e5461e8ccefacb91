//! Decides whether some of a collection of positive numbers add up to a given sum.

use std::collections::{BTreeMap, BTreeSet};

use super::budget::{Budget, GaveUp};

/// How often each positive number occurs.
pub(crate) type Sizes = BTreeMap<u128, u128>;

/// A number with its count, and the sum and the greatest common divisor of all numbers up to it.
#[derive(Clone, Copy, Default)]
struct SumRow {
    size: u128,
    count: u128,
    total: u128,
    divisor: u128,
}

fn divisor(one: u128, other: u128) -> u128 {
    if other == 0 { one } else { divisor(other, one % other) }
}

/// The search is depth first, and takes as many of the largest numbers as fit.
pub(crate) fn has_sum(sizes: &Sizes, sum: u128, budget: &mut Budget) -> Result<bool, GaveUp> {
    let mut rows = Vec::with_capacity(sizes.len());
    let mut last = SumRow::default();
    for (&size, &count) in sizes {
        last = SumRow { size, count, total: last.total + size * count, divisor: divisor(size, last.divisor) };
        rows.push(last);
    }
    let Some(complement) = last.total.checked_sub(sum) else { return Ok(false) };
    let mut tried = BTreeSet::new();
    // Each entry has a row, what is left of the sum, and how many numbers of the row to take next.
    let mut stack = Vec::new();
    let mut usable = rows.len();
    let mut rest = sum.min(complement);
    while rest > 0 {
        budget.spend(1)?;
        if let Some(place) = rows[..usable].partition_point(|row| row.size <= rest).checked_sub(1) {
            let row = rows[place];
            if rest <= row.total && rest.is_multiple_of(row.divisor) && tried.insert((place, rest)) {
                stack.push((place, rest, row.count.min(rest / row.size)));
            }
        }
        let Some((place, before, taken)) = stack.pop() else { return Ok(false) };
        let row = rows[place];
        usable = place;
        rest = before - taken * row.size;
        if taken > 0 && rest + row.size <= row.total - row.size * row.count {
            stack.push((place, before, taken - 1));
        }
    }
    Ok(true)
}
