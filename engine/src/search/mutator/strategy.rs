//! The strategies, each a named source of plans, and the list of them for each kind of system.

use scenarios::Draw;
use sim::plan::codec;

use super::frontier::Frontier;
use super::{Mutator, Request, bare_majority};
use crate::systems::Engine;

/// A source of plans. The method that [`Strategy::next`] calls describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Strategy {
    Fresh,
    Opening,
    Stall,
    Script,
    Continue,
    Change,
    Bytes,
    Pair,
    Classic,
    EarlyPair,
    Costly,
    Races,
    Random,
    BareMajority,
    Resume,
    Batch,
}
use Strategy::{
    BareMajority, Batch, Bytes, Change, Classic, Continue, Costly, Fresh, Opening, Pair, Random, Resume, Script, Stall,
};

/// Which strategy is asked for a plan.
pub(super) enum Turn {
    Only(Strategy),
    Weighted(&'static [(Strategy, u64)]),
    /// The weights follow how often fresh plans still lead to new states (`ways.rs`).
    Adaptive,
}
use Turn::{Adaptive, Only, Weighted};

/// The strategies of an adaptive turn.
pub(super) const WAYS: [Strategy; 5] = [Fresh, Continue, Bytes, Change, Script];

/// The search of one kind of system.
pub(super) struct Search {
    /// The first turn whose strategy has a plan makes the next input.
    pub turns: &'static [Turn],
    /// It always has a plan, and makes the input if no turn does, even if it is switched off.
    pub last_resort: Strategy,
    pub frontier: fn() -> Frontier,
    /// The most actions that one continuation adds to a plan.
    pub further_max: usize,
}

pub(super) const LIBRARIES: Search = Search {
    turns: &[Only(Opening), Only(Stall), Adaptive],
    last_resort: Change,
    frontier: Frontier::default,
    further_max: usize::MAX,
};

/// Each restart of a server costs as much as many requests, so continuations are short.
pub(super) const SERVERS: Search = Search {
    turns: &[
        Only(Classic),
        Only(Strategy::EarlyPair),
        Only(Strategy::Races),
        Only(Costly),
        Weighted(&[(Random, 1), (BareMajority, 1), (Resume, 1), (Pair, 2), (Batch, 5)]),
        Only(Batch),
        Only(Resume),
    ],
    last_resort: Random,
    frontier: Frontier::of_named_progress,
    further_max: 4,
};

impl Search {
    /// Each of its strategies, once.
    pub fn strategies(&self) -> Vec<Strategy> {
        let mut all = Vec::new();
        for turn in self.turns {
            match turn {
                Only(strategy) => all.extend(Some(strategy).filter(|it| !all.contains(*it))),
                Weighted(weights) => all.extend(weights.iter().map(|it| it.0)),
                Adaptive => all.extend(WAYS),
            }
        }
        all
    }
}

impl Strategy {
    /// Its name for `vopr bench --without`.
    pub fn name(self) -> &'static str {
        match self {
            Fresh | Opening | Random => "fresh",
            Stall => "stall",
            Continue | Resume => "continue",
            Script => "script",
            Change => "change",
            Bytes => "bytes",
            Pair | Strategy::EarlyPair => "pair",
            Classic => "classic",
            Costly => "costly",
            Strategy::Races => "races",
            BareMajority => "bare-majority",
            Batch => "batch",
        }
    }

    /// Writes the next input, and returns its length. `None` if the strategy has nothing to try.
    pub fn next(self, mutator: &mut Mutator, request: &mut Request<'_>, draw: &mut Draw) -> Option<usize> {
        let Request { size, max_size, actions_max, .. } = *request;
        let chosen = &request.data[..size];
        let mut plan = match self {
            Fresh => mutator.fresh(actions_max, draw),
            Opening => mutator.opening(draw)?,
            Stall => mutator.stalled.take()?,
            Script => mutator.scripted(actions_max, draw),
            Continue => match mutator.frontier.pick(|count| draw.below(count)) {
                Some(place) => mutator.continued(&place, actions_max, draw),
                None => mutator.changed(super::open_ended(chosen), actions_max, draw),
            },
            Change => mutator.changed(mutator.parent(chosen, draw), actions_max, draw),
            Bytes => return Some(request.bytes?(request.data, size, max_size)),
            Pair => mutator.pairs.as_mut()?.plan(&mutator.choice, draw)?,
            Classic => mutator.next_classic(request.seed)?,
            Strategy::EarlyPair => mutator.early_pair(draw)?,
            Costly => mutator.costly(draw)?,
            Strategy::Races => mutator.races.plan(&mutator.choice, draw)?,
            Random => mutator.random(draw),
            BareMajority => bare_majority::plan(&mutator.choice, draw)?,
            Resume => mutator.resumed(draw)?,
            Batch => mutator.batch(draw)?,
        };
        let scenario = mutator.choice.pick(plan.scenario);
        // Other options would lead away from the state that a plan goes on from.
        if matches!(self, Fresh | Script | Change) && plan.actions.len() < actions_max {
            super::fresh::tune(scenario, &mut plan.actions, draw);
        }
        Some(request.write(scenario, plan))
    }

    /// Takes in the engine's last run, whichever strategy has made its input. One that is switched off still learns,
    /// since others read its table. Those without an arm need only the states, which [`Mutator::saw`] takes in.
    pub fn learn(self, mutator: &mut Mutator, input: &[u8], engine: &Engine) {
        // A run that was cut off has not shown what its fault does, so it is no try.
        let outcomes = || if engine.cut_off().is_some() { &[] } else { engine.outcomes().actions() };
        match (self, &mut mutator.pairs) {
            (Costly, _) => mutator.traffic.saw(&codec::decode(input), engine.simulated(), engine.timing()),
            (Strategy::Races, _) => mutator.races.saw(&codec::decode(input), engine.simulated(), engine.tally()),
            (Stall, _) if engine.has_passed() => {
                let is_rare = |slot| super::stalls::RARE * mutator.frontier.visits(slot) <= mutator.runs;
                mutator.stalled = super::stalls::healed(input, engine.reached(), engine.moments(), is_rare);
            }
            (Pair, Some(pairs)) => {
                pairs.count_try(input, outcomes());
                if mutator.can_branch {
                    pairs.meet(&mutator.choice, input, (engine.visits(), engine.tally()), engine.has_passed());
                }
            }
            // A violation may have come before the other faults of a batch could show theirs.
            (Batch, Some(pairs)) => {
                pairs.count_batch(engine.tally(), if engine.has_passed() { outcomes() } else { &[] });
            }
            _ => {}
        }
    }
}
