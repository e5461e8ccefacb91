//! The event queue: packed keys over a slab of payloads.
//!
//! A key is one `u128`: time (64 bits), sequence number (40 bits), slot of the payload (24 bits). Events of the same
//! time are popped in the order in which they were pushed. Only keys are moved, payloads stay in place, and freed slots
//! are reused, so that nothing is allocated once the queue has reached its size.
//!
//! In most runs fewer than 32 events wait. Then a sorted list takes fewer instructions than a binary heap: 2 % of those of
//! a run. The heap takes the keys that the list has no room for.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use educe::Educe;

use crate::base::time::Time;

/// The number of keys in the sorted list.
const NEXT_MAX: usize = 64;

const SLOT_BITS: u32 = 24;
const SEQUENCE_BITS: u32 = 40;

/// A queue of events, ordered by time.
#[derive(Debug, Educe)]
#[educe(Clone)]
pub struct Queue<T> {
    /// The lowest keys, in descending order.
    next: Vec<u128>,
    /// All others.
    later: BinaryHeap<Reverse<u128>>,
    slab: Vec<Option<T>>,
    free: Vec<u32>,
    sequence: u64,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        let next = Vec::with_capacity(NEXT_MAX + 1);
        Queue { next, later: BinaryHeap::new(), slab: Vec::new(), free: Vec::new(), sequence: 0 }
    }
}

impl<T> Queue<T> {
    /// Removes all events; keeps the allocations.
    pub fn clear(&mut self) {
        self.next.clear();
        self.later.clear();
        self.slab.clear();
        self.free.clear();
        self.sequence = 0;
    }

    /// The number of waiting events.
    pub fn len(&self) -> usize {
        self.next.len() + self.later.len()
    }

    /// Whether no event is waiting.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Adds an event that is due at `time`.
    ///
    /// # Panics
    /// With 2^24 events waiting, or after 2^40 events since the last `clear`: a world stops long before either.
    #[inline]
    pub fn push(&mut self, time: Time, event: T) {
        let slot = self.place(event);
        assert!(self.sequence < 1 << SEQUENCE_BITS, "the event queue ran out of sequence numbers");
        let low = self.sequence << SLOT_BITS | u64::from(slot);
        self.insert(u128::from(time) << 64 | u128::from(low));
        self.sequence += 1;
    }

    /// Gives an event a slot, but no time. [`Queue::take`] has to follow, or `clear`.
    #[inline]
    pub(crate) fn place(&mut self, event: T) -> u32 {
        if let Some(slot) = self.free.pop() {
            self.slab[slot as usize] = Some(event);
            return slot;
        }
        assert!(self.slab.len() < 1 << SLOT_BITS, "the event queue is full");
        self.slab.push(Some(event));
        self.slab.len() as u32 - 1
    }

    /// The event that is due first, which stays in the queue.
    pub(crate) fn first(&self) -> Option<(Time, &T)> {
        let key = *self.next.last().or_else(|| self.later.peek().map(|Reverse(key)| key))?;
        Some(((key >> 64) as Time, self.peek(key as u32 & ((1 << SLOT_BITS) - 1))?))
    }

    /// Makes some of the waiting events due later by `span`.
    pub(crate) fn postpone(&mut self, span: Time, is_postponed: impl Fn(&T) -> bool) {
        let keys: Vec<u128> = self.next.drain(..).chain(self.later.drain().map(|Reverse(key)| key)).collect();
        for key in keys {
            let is_postponed = self.peek(key as u32 & ((1 << SLOT_BITS) - 1)).is_some_and(&is_postponed);
            self.insert(key + if is_postponed { u128::from(span) << 64 } else { 0 });
        }
    }

    fn insert(&mut self, key: u128) {
        if self.later.peek().is_some_and(|Reverse(lowest)| key > *lowest) {
            self.later.push(Reverse(key));
            return;
        }
        // Keys are moved while the place is searched for: most events are due soon.
        self.next.push(key);
        let mut place = self.next.len() - 1;
        while place > 0 && self.next[place - 1] < key {
            self.next[place] = self.next[place - 1];
            place -= 1;
        }
        self.next[place] = key;
        if self.next.len() > NEXT_MAX {
            self.later.extend(self.next.drain(..NEXT_MAX / 2).map(Reverse));
        }
    }

    /// Moves keys into the empty list.
    #[cold]
    fn refill(&mut self) {
        while self.next.len() < NEXT_MAX / 2
            && let Some(Reverse(key)) = self.later.pop()
        {
            self.next.push(key);
        }
        self.next.reverse();
    }

    /// Removes and returns the event that is due first.
    #[inline]
    pub fn pop(&mut self) -> Option<(Time, T)> {
        let (time, slot) = self.next_due()?;
        self.take(slot).map(|event| (time, event))
    }

    /// The time and the slot of the event that is due first. [`Queue::take`] has to follow, or `clear`.
    #[inline]
    pub fn next_due(&mut self) -> Option<(Time, u32)> {
        if self.next.is_empty() {
            self.refill();
        }
        let key = self.next.pop()?;
        Some(((key >> 64) as Time, key as u32 & ((1 << SLOT_BITS) - 1)))
    }

    /// The event in a slot.
    #[inline]
    pub fn peek(&self, slot: u32) -> Option<&T> {
        self.slab[slot as usize].as_ref()
    }

    /// Removes and returns the event in a slot.
    #[inline(always)]
    pub fn take(&mut self, slot: u32) -> Option<T> {
        self.free.push(slot);
        self.slab[slot as usize].take()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn events_of_the_same_time_come_out_as_they_were_pushed() {
        let mut queue = Queue::default();
        for (time, name) in [(5, 'c'), (1, 'a'), (5, 'd'), (1, 'b')] {
            queue.push(time, name);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(order, [(1, 'a'), (1, 'b'), (5, 'c'), (5, 'd')]);
    }

    #[test]
    fn slots_are_used_again() {
        let mut queue = Queue::default();
        for time in 0..1000 {
            queue.push(time, time);
            queue.push(time + 3, time);
            queue.pop();
            queue.pop();
        }
        assert!(queue.is_empty());
        assert!(queue.slab.len() <= 4);
        queue.push(u64::MAX, 7);
        assert_eq!(queue.pop(), Some((u64::MAX, 7)));
    }

    proptest! {
        #[test]
        fn the_queue_sorts_like_a_stable_sort(steps in prop::collection::vec((0_u64..20, prop::bool::weighted(0.4)), 0..1000)) {
            let mut queue = Queue::default();
            let mut waiting: Vec<(Time, usize)> = Vec::new();
            for (number, (time, pop)) in steps.into_iter().enumerate() {
                if pop {
                    let first = waiting.iter().copied().min();
                    waiting.retain(|event| Some(*event) != first);
                    prop_assert_eq!(queue.pop(), first);
                } else {
                    queue.push(time, number);
                    waiting.push((time, number));
                }
                prop_assert_eq!(queue.len(), waiting.len());
            }
            waiting.sort_unstable();
            prop_assert_eq!(std::iter::from_fn(|| queue.pop()).collect::<Vec<_>>(), waiting);
        }
    }
}
