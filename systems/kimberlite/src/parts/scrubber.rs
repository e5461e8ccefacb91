//! The crate's log scrubber, which decides in which order the entries are read. The protocol reads and checks them.
//!
//! The module knows nothing but entries. The rest of the disk follows them in each tour, in the protocol's own order.

use kimberlite_vsr::OpNumber;
use kimberlite_vsr::log_scrubber::LogScrubber;
use sim::ReplicaId;
use vsr::bugs::Bugs;
use vsr::parts::{Durable, Own, Parts, Piece, ScrubOrder};
use vsr::storage::layout::Record;

/// Consecutive entries are read together, as many as the protocol's own scrubber does: the scenarios' time for a tour needs that.
const ENTRIES_PER_READ: u64 = 4;

/// The crate's log scrubber in one replica.
#[derive(Clone, Debug)]
pub struct Scrubber {
    entries: LogScrubber,
    rest: <Own as Parts>::Order,
    covers: Durable,
}

fn skip_one(scrubber: &mut LogScrubber) {
    scrubber.budget_mut().reset_tick();
    // The module goes on by itself from an entry that it does not find in the log.
    scrubber.scrub_next(&[]);
}

impl Scrubber {
    /// The first op and the number of entries of the next read. The module also visits the positions before the first entry of
    /// the log; there is nothing to read.
    fn next_entries(&self) -> Option<(u64, u64)> {
        let first = self.entries.next_op_to_scrub()?.as_u64();
        if first <= self.covers.checkpoint {
            return Some((first, 0));
        }
        let mut ahead = self.entries.clone();
        // A read stops at the end of the ring.
        let follows = |op: &u64| {
            skip_one(&mut ahead);
            ahead.next_op_to_scrub() == Some(OpNumber::new(*op)) && !(op - 1).is_multiple_of(self.covers.slots)
        };
        Some((first, 1 + (first + 1..first + ENTRIES_PER_READ).take_while(follows).count() as u64))
    }
}

impl ScrubOrder for Scrubber {
    fn new(id: ReplicaId, bugs: Bugs) -> Self {
        let entries = LogScrubber::new(kimberlite_vsr::ReplicaId::new(id.0), OpNumber::ZERO);
        Scrubber { entries, rest: ScrubOrder::new(id, bugs), covers: Durable::default() }
    }

    fn begin(&mut self, durable: Durable, random: impl FnOnce() -> u64) {
        self.covers = durable;
        self.entries.start_new_tour(OpNumber::new(durable.entries));
        self.rest.begin(Durable { entries: 0, ..durable }, random);
    }

    fn covers(&self) -> [u64; 4] {
        let mut covers = self.rest.covers();
        covers[0] = self.covers.entries.saturating_sub(self.covers.checkpoint);
        covers
    }

    fn next(&self) -> Option<Piece> {
        let entries = self.next_entries().map(|(op, records)| Piece { first: Record::Entry(op), records });
        entries.or_else(|| self.rest.next())
    }

    fn advance(&mut self) {
        match self.next_entries() {
            Some((_, records)) => (0..records.max(1)).for_each(|_| skip_one(&mut self.entries)),
            None => self.rest.advance(),
        }
    }
}
