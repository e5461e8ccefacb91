//! Searches for an order of calls that respects real time and that a model allows.
//!
//! The search goes depth first through the ends of the calls, and lets a call take effect as late as possible (Lowe, "Testing
//! for Linearizability", 2017, section 4). Four things keep it small:
//!
//! - A read takes effect as soon as the state fits its output.
//! - A write that nobody has seen takes effect as soon as another write hides it, if the caller marks such writes.
//! - Calls with an unknown outcome stay open for ever. Equal ones are interchangeable, so only their number counts.
//! - A configuration is skipped if an otherwise equal one has used only some of the same unknown calls.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::budget::Budget;
use super::{Call, Model};

/// The most calls with a known end that may be open at once.
const OPEN_MAX: usize = u128::BITS as usize;
/// The most outputs that are kept to say what would have fitted.
const FITTING_MAX: usize = 4;
/// The steps that a search may take for each call, besides its patience.
pub(crate) const STEPS_PER_CALL: u64 = 256;
/// The bytes that a search may take, with more for each call. What a model keeps on the heap is not counted.
const BYTES_MAX: usize = 256 << 20;
const BYTES_PER_CALL: usize = 2048;

/// A call, as the search sees it.
pub(crate) struct Item<'a, M: Model> {
    /// Its index in the history.
    pub index: usize,
    pub operation: &'a M::Operation,
    /// Without an output, the call need not take effect at all.
    pub output: Option<&'a M::Output>,
    pub invoked: u64,
    /// Without an end, it may take effect at any later time.
    pub ended: Option<u64>,
    /// Whether a call without an end may take effect any number of times. That allows more orders, and spares the
    /// search from counting. So it can refute a history with many such calls, but never confirm one.
    pub repeats: bool,
    pub overwrite: Overwrite,
}

/// Whether a call replaces the whole state, whatever that was.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Overwrite {
    No,
    Yes,
    /// Yes, and no call depends on the state that it leaves. So it takes effect just before the next overwrite.
    Unseen,
}

#[allow(clippy::expl_impl_clone_on_copy, reason = "a derived one would need a model that is `Copy`")]
impl<M: Model> Clone for Item<'_, M> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<M: Model> Copy for Item<'_, M> {}

impl<'a, M: Model> Item<'a, M> {
    /// `None` for a call that has failed.
    pub(crate) fn of(index: usize, call: &'a Call<M::Operation, M::Output>) -> Option<Self> {
        let (operation, output, invoked) = (&call.operation, call.output(), call.invoked.order);
        (!call.has_failed()).then(|| Item {
            index,
            operation,
            output,
            invoked,
            ended: call.succeeded_at(),
            repeats: false,
            overwrite: Overwrite::No,
        })
    }
}

/// The result of a search.
pub(crate) enum Found<Output> {
    Order,
    /// No order gets past the end of the call with this index.
    Refuted {
        index: usize,
        /// Outputs with which the call would have fitted.
        fitting: Vec<Output>,
    },
    /// The search reached a limit before it got past the call with this index.
    GaveUp {
        index: usize,
    },
}

impl<Output> Found<Output> {
    pub(crate) fn refutes(&self, call: usize) -> bool {
        matches!(self, Found::Refuted { index, .. } if *index == call)
    }
}

#[derive(Clone, Copy)]
struct Event {
    order: u64,
    item: usize,
    slot: u8,
    is_end: bool,
}

/// How many unknown calls of each class have taken effect, sorted by class.
type Spent = Rc<[(usize, usize)]>;

#[derive(Clone)]
struct Configuration<M> {
    /// The next event.
    position: usize,
    /// The slots of the open calls that have taken effect.
    done: u128,
    state: M,
    spent: Spent,
}

enum Work<M> {
    /// Goes on to the next end of a call that has not taken effect, and lets that call take effect.
    Advance(Configuration<M>),
    /// Lets another open call take effect first.
    Others(Configuration<M>),
    /// Lets a call with an unknown outcome take effect first.
    Unknown(Configuration<M>),
}

struct Search<'a, M: Model> {
    items: &'a [Item<'a, M>],
    events: Vec<Event>,
    /// The unknown calls with equal operations, each class in the order of invocation.
    classes: Vec<Vec<usize>>,
    /// The calls that are open before the event `cursor`.
    slots: [usize; OPEN_MAX],
    open: u128,
    cursor: usize,
    seen: BTreeMap<(usize, u128, M), Vec<Spent>>,
    stack: Vec<Work<M>>,
    steps: u64,
    /// An estimate of the bytes in `seen`.
    bytes: usize,
}

/// Searches from each of these states, and gives up after `patience` steps without progress or at the end of the
/// budget. `items` are in the order of invocation.
pub(crate) fn search<M: Model>(
    items: &[Item<'_, M>],
    initial: &[M],
    patience: u64,
    budget: &mut Budget,
) -> Found<M::Output> {
    budget.charge(1 + items.len() as u64 / 4);
    let mut search = match Search::new(items) {
        Ok(search) => search,
        Err(index) => return Found::GaveUp { index },
    };
    let begin = |state: &M| Configuration { position: 0, done: 0, state: state.clone(), spent: Rc::from([]) };
    search.stack.extend(initial.iter().map(begin).map(Work::Advance));
    let (mut furthest, mut progress_at, mut fitting) = (0, 0, Vec::new());
    let steps_max = budget.left().min(patience + STEPS_PER_CALL * items.len() as u64);
    while search.steps < steps_max.min(progress_at + patience)
        && search.bytes + search.stack.len() * size_of::<Work<M>>() < BYTES_MAX + BYTES_PER_CALL * items.len()
        && let Some(work) = search.stack.pop()
    {
        search.steps += 1;
        match work {
            Work::Advance(mut configuration) => {
                let Some(Event { item, slot, .. }) = search.advance(&mut configuration) else {
                    budget.charge(search.steps);
                    return Found::Order;
                };
                if configuration.position > furthest {
                    (furthest, progress_at) = (configuration.position, search.steps);
                    fitting.clear();
                }
                let mut refused = |output| {
                    if configuration.position == furthest && fitting.len() < FITTING_MAX && !fitting.contains(&output) {
                        fitting.push(output);
                    }
                };
                if !search.is_covered(&configuration, false) {
                    search.stack.push(Work::Others(configuration.clone()));
                    search.take(&configuration, item, slot, &mut refused);
                }
            }
            Work::Others(configuration) => search.others(&configuration),
            Work::Unknown(configuration) => search.unknown(&configuration),
        }
    }
    budget.charge(search.steps);
    let Some(event) = search.events.get(furthest) else { return Found::Order };
    let index = items[event.item].index;
    if search.stack.is_empty() { Found::Refuted { index, fitting } } else { Found::GaveUp { index } }
}

fn slots_of(mut set: u128) -> impl Iterator<Item = u8> {
    std::iter::from_fn(move || {
        let slot = (set != 0).then(|| set.trailing_zeros() as u8)?;
        set &= set - 1;
        Some(slot)
    })
}

fn count(spent: &Spent, class: usize) -> usize {
    spent.binary_search_by_key(&class, |entry| entry.0).map_or(0, |place| spent[place].1)
}

impl<'a, M: Model> Search<'a, M> {
    /// The error is the index of a call that begins while too many are open.
    fn new(items: &'a [Item<'a, M>]) -> Result<Self, usize> {
        let (mut events, mut classes) = (Vec::with_capacity(2 * items.len()), BTreeMap::<_, Vec<_>>::new());
        for (place, item) in items.iter().enumerate() {
            let event = |order, is_end| Event { order, item: place, slot: 0, is_end };
            match item.ended {
                _ if item.output.is_none() && M::only_reads(item.operation, None) => {}
                Some(ended) => events.extend([event(item.invoked, false), event(ended, true)]),
                None => classes.entry(format!("{:?}", item.operation)).or_default().push(place),
            }
        }
        // A call that need not take effect ends last, so that it can explain a call that ends at the same moment.
        events.sort_by_key(|event| (event.order, items[event.item].output.is_none()));
        let (mut used, mut slot_of) = (0_u128, vec![0; items.len()]);
        for event in &mut events {
            if !event.is_end {
                if used == u128::MAX {
                    return Err(items[event.item].index);
                }
                slot_of[event.item] = used.trailing_ones() as u8;
            }
            event.slot = slot_of[event.item];
            used ^= 1 << event.slot;
        }
        let (classes, (seen, stack)) = (classes.into_values().collect(), Default::default());
        Ok(Search { items, events, classes, slots: [0; OPEN_MAX], open: 0, cursor: 0, seen, stack, steps: 0, bytes: 0 })
    }

    fn seek(&mut self, position: usize) {
        while self.cursor != position {
            let place = if self.cursor < position { self.cursor } else { self.cursor - 1 };
            self.cursor = if self.cursor < position { place + 1 } else { place };
            let Event { item, slot, .. } = self.events[place];
            self.slots[usize::from(slot)] = item;
            self.open ^= 1 << slot;
        }
    }

    /// Returns the next end of a call that has not taken effect; `None` at the end of the history.
    fn advance(&mut self, configuration: &mut Configuration<M>) -> Option<Event> {
        loop {
            let event = *self.events.get(configuration.position)?;
            if event.is_end && configuration.done >> event.slot & 1 == 0 {
                self.seek(configuration.position);
                for slot in slots_of(self.open & !configuration.done) {
                    let Item { operation, output, .. } = self.items[self.slots[usize::from(slot)]];
                    let fits = |(allowed, _): (M::Output, M)| Some(&allowed) == output;
                    if M::only_reads(operation, output) && configuration.state.step(operation).into_iter().any(fits) {
                        configuration.done |= 1 << slot;
                    }
                }
                if configuration.done >> event.slot & 1 == 0 {
                    return Some(event);
                }
            }
            configuration.done &= !(1 << event.slot);
            configuration.position += 1;
        }
    }

    /// Lets an open call take effect in each way that fits its output.
    fn take(&mut self, from: &Configuration<M>, item: usize, slot: u8, refused: &mut dyn FnMut(M::Output)) {
        let Item { operation, output, overwrite, .. } = self.items[item];
        let open = slots_of(if overwrite == Overwrite::No { 0 } else { self.open });
        let unseen = open.filter(|slot| self.items[self.slots[usize::from(*slot)]].overwrite == Overwrite::Unseen);
        let done = unseen.fold(from.done | 1 << slot, |done, slot| done | 1 << slot);
        let next = |state| {
            let (position, spent) = (from.position, from.spent.clone());
            Work::Advance(Configuration { position, done, state, spent })
        };
        for (allowed, state) in from.state.step(operation) {
            match output {
                Some(output) if *output != allowed => refused(allowed),
                None if state == from.state => {}
                _ => self.stack.push(next(state)),
            }
        }
        if output.is_none() && self.events[from.position].item == item {
            self.stack.push(next(from.state.clone()));
        }
    }

    fn others(&mut self, from: &Configuration<M>) {
        // A list of its own tells this entry from one that `unknown` has made for a configuration that is still to be tried.
        self.remember(&Configuration { spent: from.spent.iter().copied().collect(), ..from.clone() });
        if !self.classes.is_empty() {
            self.stack.push(Work::Unknown(from.clone()));
        }
        self.seek(from.position);
        for slot in slots_of(self.open & !from.done & !(1 << self.events[from.position].slot)) {
            let item = self.slots[usize::from(slot)];
            if !M::only_reads(self.items[item].operation, self.items[item].output) {
                self.take(from, item, slot, &mut drop);
            }
        }
    }

    fn unknown(&mut self, from: &Configuration<M>) {
        let now = self.events[from.position].order;
        self.steps += self.classes.len() as u64 / 8;
        for class in 0..self.classes.len() {
            let used = count(&from.spent, class);
            let next = self.classes[class].get(used).map(|item| self.items[*item]);
            let Some(item) = next.filter(|item| item.invoked < now) else { continue };
            for (_, state) in from.state.step(item.operation).into_iter().filter(|(_, state)| *state != from.state) {
                let mut spent: Vec<_> = from.spent.iter().copied().filter(|entry| entry.0 != class).collect();
                if !item.repeats {
                    spent.insert(spent.partition_point(|entry| entry.0 < class), (class, used + 1));
                }
                let next = Configuration { state, spent: spent.into(), ..*from };
                // All of these are remembered before any is tried. So none is reached again by way of another.
                if !self.is_covered(&next, true) {
                    self.remember(&next);
                    self.stack.push(Work::Advance(next));
                }
            }
        }
    }

    /// Whether an equal configuration is known that has spent no more. An entry for this very one counts only with `by_itself`.
    fn is_covered(&mut self, configuration: &Configuration<M>, by_itself: bool) -> bool {
        let Configuration { position, done, state, spent } = configuration;
        if self.seen.last_key_value().is_none_or(|(last, _)| last.0 < *position) {
            return false;
        }
        let Some(ways) = self.seen.get(&(*position, *done, state.clone())) else { return false };
        self.steps += ways.len() as u64 / 8;
        let covers = |way: &Spent| way.iter().all(|(class, used)| *used <= count(spent, *class));
        ways.iter().any(|way| (by_itself || !Rc::ptr_eq(way, spent)) && covers(way))
    }

    fn remember(&mut self, configuration: &Configuration<M>) {
        let Configuration { position, done, state, spent } = configuration;
        self.bytes += 2 * size_of::<Configuration<M>>() + size_of_val(&**spent);
        self.seen.entry((*position, *done, state.clone())).or_default().push(spent.clone());
    }
}
