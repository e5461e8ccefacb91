//! Searches for an order of events that respects some edges, and in which certain spans of events do not overlap.
//!
//! The problem is NP-complete, but the order of real time is nearly right. So the search begins with that order, and
//! guesses which of two spans comes first only where they overlap. A cycle takes back the latest guess that it rests
//! on, and leaves unrelated guesses alone (dynamic backtracking).

use std::collections::BTreeSet;

use super::budget::{Budget, GaveUp};
use super::topological::{Link, Topological};

/// The label of an edge that no choice has added.
const GIVEN: u32 = u32::MAX;
/// A proof keeps at most this many of its events.
const EVENTS_MAX: usize = 48;
/// The bytes that all choices may take, with more for each event.
const BYTES_MAX: u64 = 128 << 20;
const BYTES_PER_EVENT: u64 = 512;

/// A span precedes another if each of its two ends precedes the corresponding beginning of the other.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Span {
    pub begins: [u32; 2],
    pub ends: [u32; 2],
}

#[derive(Default)]
pub(crate) struct Polygraph {
    /// When each event probably happened.
    times: Vec<u64>,
    edges: Vec<(u32, u32)>,
    groups: Vec<Vec<Span>>,
}

pub(crate) enum Solution {
    Order,
    /// With the events of the contradiction; of a long one, only the first few by number.
    Refuted(Vec<u32>),
}

/// What a choice or a contradiction follows from. Both lists are sorted.
#[derive(Clone, Default)]
struct Proof {
    guesses: Vec<u32>,
    events: Vec<u32>,
}

/// The first span precedes the second.
struct Choice {
    spans: [Span; 2],
    /// `None` once the choice is taken back.
    proof: Option<Proof>,
    /// The choices that rest on this guess, including itself.
    dependents: Vec<u32>,
}

struct Search<'a> {
    order: Topological,
    choices: Vec<Choice>,
    budget: &'a mut Budget,
    memory: Budget,
}

impl Polygraph {
    /// Adds an event. Events are numbered from 0.
    pub(crate) fn event(&mut self, time: u64) -> u32 {
        self.times.push(time);
        self.times.len() as u32 - 1
    }

    /// Adds an event that follows all of these.
    pub(crate) fn after(&mut self, events: &[u32]) -> u32 {
        let next = self.event(events.iter().map(|event| self.times[*event as usize]).max().unwrap_or(0));
        self.edges.extend(events.iter().map(|event| (*event, next)));
        next
    }

    pub(crate) fn link(&mut self, from: u32, to: u32) {
        if from != to {
            self.edges.push((from, to));
        }
    }

    /// No two of these spans may overlap.
    pub(crate) fn keep_apart(&mut self, spans: Vec<Span>) {
        self.groups.push(spans);
    }

    pub(crate) fn solve(mut self, budget: &mut Budget) -> Result<Solution, GaveUp> {
        let memory = Budget::of(BYTES_MAX + BYTES_PER_EVENT * self.times.len() as u64);
        let mut search = Search { order: Topological::new(&self.times), choices: Vec::new(), budget, memory };
        // The edges that move nothing come first.
        self.edges.sort_by_key(|(from, to)| search.order.is_before(*to, *from));
        for (from, to) in self.edges {
            if let Some(cycle) = search.order.insert(Link { from, to, label: GIVEN, weight: 0 }, search.budget)? {
                return Ok(Solution::Refuted(search.proof_of(&cycle)?.events));
            }
        }
        let time = |span: &Span| self.times[span.begins[0] as usize];
        for spans in &mut self.groups {
            spans.sort_by_key(time);
        }
        loop {
            let choices = search.choices.len();
            for spans in &mut self.groups {
                if let Some(proof) = search.sort(spans, time)? {
                    return Ok(Solution::Refuted(proof.events));
                }
            }
            if search.choices.len() == choices {
                return Ok(Solution::Order);
            }
        }
    }
}

impl Search<'_> {
    fn precedes(&self, one: Span, other: Span) -> bool {
        self.order.is_before(one.ends[0], other.begins[0]) && self.order.is_before(one.ends[1], other.begins[1])
    }

    /// Sorts spans by insertion, and separates neighbours that overlap. Returns a contradiction without guesses.
    fn sort(&mut self, spans: &mut [Span], time: impl Fn(&Span) -> u64) -> Result<Option<Proof>, GaveUp> {
        let mut place = 0;
        while let Some(&[one, other]) = spans.get(place..place + 2) {
            self.budget.spend(1)?;
            if self.precedes(one, other) {
                place += 1;
            } else if self.precedes(other, one) {
                spans.swap(place, place + 1);
                place = place.saturating_sub(1);
            } else if let Some(proof) =
                self.guess(if time(&one) <= time(&other) { [one, other] } else { [other, one] })?
            {
                return Ok(Some(proof));
            }
        }
        Ok(None)
    }

    /// Guesses this order, and reverses guesses until no cycle is left. Returns a contradiction without guesses.
    fn guess(&mut self, spans: [Span; 2]) -> Result<Option<Proof>, GaveUp> {
        let mut pending = vec![(spans, Proof { guesses: vec![self.choices.len() as u32], events: Vec::new() })];
        while let Some((spans, proof)) = pending.pop() {
            let Some(mut contradiction) = self.choose(spans, &proof)? else { continue };
            let Some(wrong) = contradiction.guesses.pop() else { return Ok(Some(contradiction)) };
            for dependent in std::mem::take(&mut self.choices[wrong as usize].dependents) {
                self.take_back(dependent);
            }
            pending.push((spans, proof));
            self.budget.spend(pending.len())?;
            pending.retain(|(_, proof)| proof.guesses.binary_search(&wrong).is_err());
            let [first, second] = self.choices[wrong as usize].spans;
            pending.push(([second, first], contradiction));
        }
        Ok(None)
    }

    /// Adds the edges of a choice, or returns why they close a cycle.
    fn choose(&mut self, spans: [Span; 2], proof: &Proof) -> Result<Option<Proof>, GaveUp> {
        self.memory.spend(2 * size_of::<Choice>() + 8 * proof.guesses.len() + 4 * proof.events.len())?;
        let label = self.choices.len() as u32;
        self.choices.push(Choice { spans, proof: Some(proof.clone()), dependents: Vec::new() });
        for guess in &proof.guesses {
            self.choices[*guess as usize].dependents.push(label);
        }
        let weight = proof.guesses.last().map_or(0, |latest| latest + 1);
        for (from, to) in spans[0].ends.into_iter().zip(spans[1].begins) {
            if let Some(cycle) = self.order.insert(Link { from, to, label, weight }, self.budget)? {
                let contradiction = self.proof_of(&cycle)?;
                self.take_back(label);
                return Ok(Some(contradiction));
            }
        }
        Ok(None)
    }

    fn take_back(&mut self, label: u32) {
        let choice = &mut self.choices[label as usize];
        if choice.proof.take().is_some() {
            for begin in choice.spans[1].begins {
                self.order.remove(begin, label);
            }
        }
    }

    fn proof_of(&mut self, cycle: &[Link]) -> Result<Proof, GaveUp> {
        let mut guesses = BTreeSet::new();
        let mut events: BTreeSet<u32> = cycle.iter().map(|link| link.from).collect();
        for proof in cycle.iter().filter_map(|link| self.choices.get(link.label as usize)?.proof.as_ref()) {
            self.budget.spend(proof.guesses.len() + proof.events.len())?;
            guesses.extend(&proof.guesses);
            events.extend(&proof.events);
        }
        Ok(Proof { guesses: guesses.into_iter().collect(), events: events.into_iter().take(EVENTS_MAX).collect() })
    }
}
