//! The crate's log scrubber, which decides in which order the entries are read. The protocol reads and checks them.
//!
//! The module knows nothing but entries. The rest of the disk follows them in each tour, in the protocol's own order.
//! The module's own budget and its check of an entry are tried on copies of it.

use kimberlite_vsr::log_scrubber::{LogScrubber, ScrubResult};
use kimberlite_vsr::{OpNumber, ViewNumber};
use properties::{Kind, Property};
use sim::ReplicaId;
use vsr::bugs::Bugs;
use vsr::parts::{Durable, Own, Parts, Piece, ScrubOrder};
use vsr::storage::layout::Record;

use crate::shapes;

const PLACE: (&str, &str, u32) = (module_path!(), "kimberlite-vsr/src/log_scrubber.rs", 0);
static PACES: Property = Property::new(Kind::Always, "the scrubber reads its budget in each tick", "paces", PLACE);
static DETECTS: Property =
    Property::new(Kind::Always, "the scrubber tells damaged entries from sound ones", "detects", PLACE);
static NAMES: Property = Property::new(Kind::Always, "the scrubber names the entry to repair", "names", PLACE);

/// A larger budget for a tick counts as none. The crate's is 10.
const BUDGET_MAX: usize = 10_000;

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

/// Lets the module read its next entry.
fn read(scrubber: &mut LogScrubber, is_damaged: bool) -> ScrubResult {
    let log = scrubber.next_op_to_scrub().map(|op| {
        let mut entry = shapes::entry(op, ViewNumber::ZERO, shapes::create_stream("scrubbed".into()), None);
        entry.checksum ^= u32::from(is_damaged);
        entry
    });
    scrubber.scrub_next(log.as_slice())
}

/// The property that this copy breaks in two ticks of sound entries, and then at a damaged one.
fn broken_by(mut copy: LogScrubber) -> Option<&'static Property> {
    let budget = copy.budget().max_reads_per_tick().clamp(1, BUDGET_MAX);
    // The log grows, so that the tour does not end meanwhile. No log has op 0.
    copy.update_log_head(OpNumber::new(u32::MAX.into()));
    skip_one(&mut copy);
    for _ in 0..2 {
        for done in 0..=budget {
            match read(&mut copy, false) {
                ScrubResult::Corruption => return Some(&DETECTS),
                result if (result == ScrubResult::BudgetExhausted) != (done == budget) => return Some(&PACES),
                _ => {}
            }
        }
        copy.budget_mut().reset_tick();
    }
    let damaged = copy.next_op_to_scrub();
    if read(&mut copy, true) != ScrubResult::Corruption {
        return Some(&DETECTS);
    }
    // The replica asks its peers for the last op of this list.
    (copy.corruptions().last().map(|found| found.0) != damaged).then_some(&NAMES)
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
        // The copy logs and marks in a run of its own. Only a failure is reported, so that other runs keep their traces.
        if self.entries.tour_count() == 1
            && let Some(property) = hermetic::run(0, || broken_by(self.entries.clone()))
        {
            properties::simulation::report(property, false, &[("budget", self.entries.budget())]);
        }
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
