//! A graph of dependencies between transactions, and the search for a short cycle in it (Adya, "Weak Consistency", 1999).
//!
//! An edge from many transactions to many others goes by way of a hub, a node that is no transaction. So the order of real time
//! takes a number of edges that is linear in the number of transactions.

use std::collections::VecDeque;

use super::budget::{Budget, GaveUp};
use super::topological::{Link, Topological};

/// The number of nodes of a cycle from which a shorter cycle is looked for.
const STARTS_MAX: usize = 8;
const NONE: u32 = u32::MAX;

/// Why one transaction comes before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// The second overwrites the first.
    WriteWrite,
    /// The second reads what the first wrote.
    WriteRead,
    /// They are of the same session.
    Session,
    /// The first ended before the second began.
    RealTime,
    /// The first does not see what the second wrote.
    ReadWrite,
    /// This reader has seen the first, and reads from the second a key that both write. Every search follows it.
    SeenBy(u32),
    /// An edge that leaves a hub continues the edge that entered it.
    Onward,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Edge {
    pub from: u32,
    pub to: u32,
    pub kind: Kind,
    pub key: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Graph {
    nodes: u32,
    edges: Vec<Edge>,
    /// After `finish`, the edges are sorted by their sources, and those of a node begin here.
    starts: Vec<usize>,
}

/// The cycles to look for.
#[derive(Clone, Copy)]
pub(crate) struct Wanted<'a> {
    pub kinds: &'a [Kind],
    /// Whether two read-write edges may follow each other. Snapshot isolation allows exactly the cycles in which they do.
    pub adjacent: bool,
}

impl Graph {
    pub(crate) fn new(transactions: usize) -> Self {
        Graph { nodes: transactions as u32, ..Graph::default() }
    }

    pub(crate) fn hub(&mut self) -> usize {
        self.nodes += 1;
        self.nodes as usize - 1
    }

    pub(crate) fn link(&mut self, from: usize, to: usize, kind: Kind, key: u64) {
        if from != to {
            self.edges.push(Edge { from: from as u32, to: to as u32, kind, key });
        }
    }

    pub(crate) fn finish(&mut self) {
        self.edges.sort_by_key(|edge| (edge.from, edge.kind));
        self.starts = vec![0; self.nodes as usize + 1];
        self.edges.iter().for_each(|edge| self.starts[edge.from as usize + 1] += 1);
        (0..self.nodes as usize).for_each(|node| self.starts[node + 1] += self.starts[node]);
    }

    /// A state of the search is twice a node, plus 1 if the way to it ends with a read-write edge and that matters.
    fn follow(&self, state: u32, edge: usize, wanted: Wanted<'_>) -> Option<u32> {
        let Edge { to, kind, .. } = self.edges[edge];
        match kind {
            Kind::Onward => Some(2 * to + state % 2),
            Kind::SeenBy(_) => Some(2 * to),
            _ if !wanted.kinds.contains(&kind) => None,
            Kind::ReadWrite if !wanted.adjacent => state.is_multiple_of(2).then_some(2 * to + 1),
            _ => Some(2 * to),
        }
    }

    fn edges_of(&self, state: u32) -> std::ops::Range<usize> {
        self.starts[state as usize / 2]..self.starts[state as usize / 2 + 1]
    }

    /// A short cycle, as edges between transactions.
    pub(crate) fn cycle(&self, wanted: Wanted<'_>) -> Option<Vec<Edge>> {
        let states = self.any_cycle(wanted)?;
        let is_transaction = |state: &u32| self.edges_of(*state).all(|edge| self.edges[edge].kind != Kind::Onward);
        let starts = states.into_iter().filter(is_transaction).take(STARTS_MAX);
        starts.filter_map(|start| self.shortest(start, wanted)).min_by_key(Vec::len)
    }

    /// A cycle with exactly one read-write edge, in a graph that has no cycle without such an edge.
    pub(crate) fn single_read_write(
        &self,
        transactions: usize,
        budget: &mut Budget,
    ) -> Result<Option<Vec<Edge>>, GaveUp> {
        // Hubs begin just before the first transaction that they lead to.
        let mut times: Vec<u64> = (0..u64::from(self.nodes)).map(|node| 2 * node + 1).collect();
        for hub in (transactions..times.len()).rev() {
            let targets = self.edges_of(2 * hub as u32).map(|edge| times[self.edges[edge].to as usize] & !1);
            times[hub] = targets.min().unwrap_or(u64::MAX);
        }
        let mut order = Topological::new(&times);
        let is_read_write = |link: &Link| self.edges[link.label as usize].kind == Kind::ReadWrite;
        let link = |(label, edge): (u32, &Edge)| Link { from: edge.from, to: edge.to, label, weight: 0 };
        let mut links: Vec<Link> = (0..).zip(&self.edges).map(link).collect();
        links.sort_by_key(|link| (is_read_write(link), order.is_before(link.to, link.from)));
        for link in links {
            let cycle = if is_read_write(&link) { order.cycle(link, budget)? } else { order.insert(link, budget)? };
            if let Some(cycle) = cycle {
                let edges = cycle.iter().map(|link| self.edges[link.label as usize]);
                let direct = edges.filter(|edge| edge.kind != Kind::Onward);
                let next = direct.clone().cycle().skip(1);
                return Ok(Some(direct.zip(next).map(|(edge, next)| Edge { to: next.from, ..edge }).collect()));
            }
        }
        Ok(None)
    }

    /// The states of the first cycle that a depth-first search meets.
    fn any_cycle(&self, wanted: Wanted<'_>) -> Option<Vec<u32>> {
        let (mut is_seen, mut is_on_path) =
            (vec![false; 2 * self.nodes as usize], vec![false; 2 * self.nodes as usize]);
        let mut path: Vec<(u32, std::ops::Range<usize>)> = Vec::new();
        for root in 0..self.nodes {
            let mut entered = Some(2 * root);
            loop {
                match entered.take() {
                    Some(state) if is_on_path[state as usize] => {
                        return Some(path.iter().map(|step| step.0).skip_while(|other| *other != state).collect());
                    }
                    Some(state) if !is_seen[state as usize] => {
                        (is_seen[state as usize], is_on_path[state as usize]) = (true, true);
                        path.push((state, self.edges_of(state)));
                    }
                    _ => {}
                }
                let Some((state, edges)) = path.last_mut() else { break };
                if let Some(edge) = edges.next() {
                    entered = self.follow(*state, edge, wanted);
                } else {
                    is_on_path[*state as usize] = false;
                    path.pop();
                }
            }
        }
        None
    }

    /// The cycle through this state with the fewest transactions.
    fn shortest(&self, start: u32, wanted: Wanted<'_>) -> Option<Vec<Edge>> {
        // For each state that is reached, the state and the edge before it.
        let mut before = vec![(NONE, 0); 2 * self.nodes as usize];
        let mut queue = VecDeque::from([(start, NONE, 0)]);
        while before[start as usize].0 == NONE {
            let (state, from, by) = queue.pop_front()?;
            if before[state as usize].0 != NONE {
                continue;
            }
            before[state as usize] = (from, by);
            for edge in self.edges_of(state).rev() {
                match self.follow(state, edge, wanted) {
                    Some(next) if self.edges[edge].kind == Kind::Onward => queue.push_front((next, state, edge)),
                    _ => {}
                }
            }
            let direct = self.edges_of(state).filter(|edge| self.edges[*edge].kind != Kind::Onward);
            queue.extend(direct.filter_map(|edge| Some((self.follow(state, edge, wanted)?, state, edge))));
        }
        let (mut cycle, mut state, mut to) = (Vec::new(), start, start / 2);
        while cycle.is_empty() || state != start {
            let edge = self.edges[before[state as usize].1];
            state = before[state as usize].0;
            if edge.kind != Kind::Onward {
                cycle.push(Edge { to, ..edge });
                to = edge.from;
            }
        }
        cycle.reverse();
        Some(cycle)
    }
}
