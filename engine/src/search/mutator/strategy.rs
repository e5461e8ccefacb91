//! The strategies, each a named source of plans, and the list of them for each kind of system.

use scenarios::Draw;

use super::frontier::Frontier;
use super::pairs::risks;
use super::traffic::Costly;
use super::{Mutator, Request, bare_majority, subject};

/// A source of plans. The method that [`Strategy::next`] calls describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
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
    Risks,
    Linger,
    Preempt,
    Load,
    Recovery,
    Races,
    Random,
    BareMajority,
    Resume,
    Batch,
}
use Strategy::{
    BareMajority, Batch, Bytes, Change, Classic, Continue, Fresh, Linger, Load, Opening, Pair, Preempt, Races, Random,
    Recovery, Resume, Risks, Script, Stall,
};

/// Which strategy is asked for a plan.
pub(super) enum Turn {
    Only(Strategy),
    /// The one that is furthest below its share (`budget.rs`).
    Budgeted(&'static [Strategy]),
    /// A random one, by fixed shares of the events (`ways.rs`).
    Shared,
}
use Turn::{Budgeted, Only, Shared};

/// The strategies of a shared turn.
pub(super) const WAYS: [Strategy; 4] = [Fresh, Continue, Bytes, Script];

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
    turns: &[Only(Opening), Only(Stall), Shared],
    last_resort: Change,
    frontier: Frontier::default,
    further_max: usize::MAX,
};

/// Each restart of a server costs as much as many requests, so continuations are short.
pub(super) const SERVERS: Search = Search {
    turns: &[Budgeted(&[
        Classic,
        Risks,
        Pair,
        Batch,
        Races,
        BareMajority,
        Random,
        Resume,
        Linger,
        Load,
        Preempt,
        Recovery,
    ])],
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
                Only(strategy) => all.push(*strategy),
                Budgeted(strategies) => all.extend(*strategies),
                Shared => all.extend(WAYS),
            }
        }
        if !all.contains(&self.last_resort) {
            all.push(self.last_resort);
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
            Pair => "pair",
            Risks => "probe",
            Classic => "classic",
            Linger | Preempt | Load | Recovery => "costly",
            Races => "races",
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
            Change => mutator.changed(super::open_ended(chosen), actions_max, draw),
            Bytes => return Some(request.bytes?(request.data, size, max_size)),
            Pair => mutator.pair(draw)?,
            Classic => mutator.next_classic(request.seed)?,
            Risks => risks::trunk(&mutator.choice, draw)?,
            Linger => mutator.servers.traffic.costly(Costly::Linger, &mutator.choice, draw)?,
            Preempt => mutator.servers.traffic.costly(Costly::Preempt, &mutator.choice, draw)?,
            Load => mutator.servers.traffic.costly(Costly::Load, &mutator.choice, draw)?,
            Recovery => mutator.servers.traffic.recovery(&mutator.choice, draw)?,
            Races => mutator.servers.races.plan(&mutator.choice, mutator.servers.budget.plain(), draw)?,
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
        if matches!(self, Fresh | Continue | Change) && mutator.keeps_subject() {
            subject::keep(scenario, &mut plan, draw);
        }
        Some(request.write(scenario, plan))
    }
}
