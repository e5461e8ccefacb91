//! The one account of a search of servers. The strategy that would be furthest below its share runs next.
//!
//! A turn is charged in advance, by an estimate, so a costly strategy has to save up for it.

use std::collections::BTreeMap;

use super::strategy::Strategy;

/// The work of a plain run, until one was seen.
const GUESS: u64 = 1_000;

#[derive(Clone, Copy, Default)]
struct Account {
    spent: u64,
    /// The work of its last turn.
    last: Option<u64>,
}

/// What a strategy asks of the budget.
#[derive(Clone, Copy)]
pub(super) struct Claim {
    pub strategy: Strategy,
    /// Its weight among the others.
    pub share: u64,
    /// How many plain runs its first turn is expected to cost, and by how much its next turn will exceed its last one.
    pub first: u64,
    pub growth: u64,
}

#[derive(Default)]
pub(super) struct Budget {
    accounts: BTreeMap<Strategy, Account>,
    /// The work of the first run.
    plain: Option<u64>,
    /// Whose turn it is, and its advance until a run of that turn is charged.
    turn: Option<(Strategy, Option<u64>)>,
}

impl Budget {
    pub(super) fn plain(&self) -> u64 {
        self.plain.unwrap_or(GUESS)
    }

    fn account(&self, claim: &Claim) -> Account {
        self.accounts.get(&claim.strategy).copied().unwrap_or_default()
    }

    fn estimate(&self, claim: &Claim) -> u64 {
        self.account(claim).last.map_or(claim.first * self.plain(), |last| last * claim.growth)
    }

    /// Sorts the claims into the order in which their strategies are asked for a plan.
    pub(super) fn order(&self, claims: &mut [Claim]) {
        claims.sort_by_key(|claim| (self.account(claim).spent + self.estimate(claim)) / claim.share);
    }

    /// Begins the turn of a strategy. Those that were asked in vain save nothing up, or they would later take all turns.
    pub(super) fn begin(&mut self, claim: &Claim, idle: &[Claim]) {
        let (level, advance) = (self.account(claim).spent / claim.share, self.estimate(claim).max(GUESS));
        for other in idle {
            let least = (level * other.share).saturating_sub(self.estimate(other));
            let spent = &mut self.accounts.entry(other.strategy).or_default().spent;
            *spent = least.max(*spent);
        }
        self.accounts.entry(claim.strategy).or_default().spent += advance;
        self.turn = Some((claim.strategy, Some(advance)));
    }

    /// Whose turn it is.
    pub(super) fn turn(&self) -> Option<Strategy> {
        self.turn.map(|(strategy, _)| strategy)
    }

    /// Charges a run of the present turn.
    pub(super) fn charge(&mut self, work: u64) {
        self.plain.get_or_insert(work);
        let Some((strategy, advance)) = &mut self.turn else { return };
        let account = self.accounts.entry(*strategy).or_default();
        if let Some(advance) = advance.take() {
            *account = Account { spent: account.spent - advance, last: None };
        }
        *account = Account { spent: account.spent + work, last: Some(account.last.unwrap_or(0) + work) };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The turns of a load that costs ten batches, and has a plan only from this turn on.
    fn turns_of_loads(from: usize) -> Vec<usize> {
        let mut budget = Budget::default();
        let is_load =
            |turn: &usize| {
                let mut claims = [(Strategy::Batch, 4, 1), (Strategy::Load, 1, 10)]
                    .map(|(strategy, share, first)| Claim { strategy, share, first, growth: 1 });
                budget.order(&mut claims);
                let place = usize::from(claims[0].strategy == Strategy::Load && *turn < from);
                budget.begin(&claims[place], &claims[..place]);
                budget.charge(4_000 * claims[place].first);
                claims[place].strategy == Strategy::Load
            };
        (0..from + 100).filter(is_load).collect()
    }

    #[test]
    fn a_costly_strategy_saves_up_for_each_turn_but_not_while_it_has_no_plan() {
        assert_eq!(turns_of_loads(0), [40, 81]);
        assert_eq!(turns_of_loads(1_000).len(), 3);
    }
}
