//! Keeps the nodes of a graph in an order in which every edge points forward, while edges come and go.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::budget::{Budget, GaveUp};

/// Moving so many nodes by a few places counts as one step.
const MOVES_PER_STEP: usize = 8;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Link {
    pub from: u32,
    pub to: u32,
    /// The caller's name for the edge.
    pub label: u32,
    /// Of several cycles, the one whose heaviest edge is lightest is reported.
    pub weight: u32,
}

pub(super) struct Topological {
    nodes: Vec<u32>,
    places: Vec<u32>,
    incoming: Vec<Vec<Link>>,
    /// For each node, the last search that reached it, and by which of its outgoing edges.
    reached: Vec<(u64, Link)>,
    searches: u64,
}

impl Topological {
    /// A graph without edges, whose nodes begin in the order of these times.
    pub(super) fn new(times: &[u64]) -> Self {
        let mut nodes: Vec<u32> = (0..times.len() as u32).collect();
        nodes.sort_by_key(|node| times[*node as usize]);
        let mut places = vec![0; nodes.len()];
        for (place, node) in (0..).zip(&nodes) {
            places[*node as usize] = place;
        }
        let incoming = vec![Vec::new(); nodes.len()];
        let reached = vec![Default::default(); nodes.len()];
        Topological { nodes, places, incoming, reached, searches: 0 }
    }

    pub(super) fn is_before(&self, one: u32, other: u32) -> bool {
        self.places[one as usize] < self.places[other as usize]
    }

    /// Adds an edge, or returns the cycle that it would close.
    pub(super) fn insert(&mut self, link: Link, budget: &mut Budget) -> Result<Option<Vec<Link>>, GaveUp> {
        if !self.is_before(link.from, link.to) {
            if let Some(cycle) = self.cycle(link, budget)? {
                return Ok(Some(cycle));
            }
            // The source moves in front of the target, and takes along what has to precede it.
            let first = self.places[link.to as usize];
            let window = &mut self.nodes[first as usize..=self.places[link.from as usize] as usize];
            budget.spend(window.len() / MOVES_PER_STEP)?;
            let (moved, others): (Vec<u32>, Vec<u32>) =
                window.iter().partition(|node| self.reached[**node as usize].0 == self.searches);
            for (offset, node) in moved.into_iter().chain(others).enumerate() {
                window[offset] = node;
                self.places[node as usize] = first + offset as u32;
            }
        }
        self.incoming[link.to as usize].push(link);
        Ok(None)
    }

    pub(super) fn remove(&mut self, to: u32, label: u32) {
        self.incoming[to as usize].retain(|link| link.label != label);
    }

    /// The cycle that this edge would close. Marks the nodes between its ends that lead to its source.
    pub(super) fn cycle(&mut self, link: Link, budget: &mut Budget) -> Result<Option<Vec<Link>>, GaveUp> {
        self.searches += 1;
        let mut met = vec![link];
        let mut queue = BinaryHeap::from([Reverse((0, 0))]);
        while let Some(Reverse((weight, index))) = queue.pop() {
            let edge = met[index];
            let node = edge.from as usize;
            if self.reached[node].0 == self.searches {
                continue;
            }
            self.reached[node] = (self.searches, edge);
            if edge.from == link.to {
                let onward = |edge: &Link| (edge.to != link.to).then(|| self.reached[edge.to as usize].1);
                return Ok(Some(std::iter::successors(Some(edge), onward).collect()));
            }
            budget.spend(1 + self.incoming[node].len())?;
            for earlier in self.incoming[node].iter().filter(|earlier| !self.is_before(earlier.from, link.to)) {
                queue.push(Reverse((earlier.weight.max(weight), met.len())));
                met.push(*earlier);
            }
        }
        Ok(None)
    }
}
