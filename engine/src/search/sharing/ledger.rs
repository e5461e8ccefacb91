//! Which states the inputs in the store reach, and which of a campaign's own inputs would add to them.
//!
//! The states are those that this campaign's workers saw when they ran the inputs, so nobody else's claim counts. Each
//! input here is the first to reach some slot, so the size of the coverage map bounds their number.

use std::collections::BTreeMap;

use crate::execute::tally::Slots;
use crate::search::corpus::hash_name;
use crate::search::sharing::inbox::Reach;
use crate::stored::packed::Packed;

/// The ledger of one target.
#[derive(Default)]
pub(super) struct Ledger {
    /// The slots that the store's inputs reach, and inputs that reach them all, by their hashes.
    stored: Slots,
    kept: BTreeMap<String, Reach>,
    /// The slots that own inputs reach, and those of these inputs that may be missing from the store.
    offered: Slots,
    own: Vec<Reach>,
}

/// Adds the slots of an input. Returns whether one is new.
fn adds(slots: &mut Slots, reach: &Reach) -> bool {
    reach.slots.iter().fold(false, |new, slot| slots.insert(*slot) | new)
}

impl Ledger {
    /// Notes an input of this campaign.
    pub(super) fn offer(&mut self, reach: Reach) {
        if adds(&mut self.offered, &reach) {
            self.own.push(reach);
        }
    }

    /// Notes an input that is in the store.
    pub(super) fn store(&mut self, reach: Reach) {
        if adds(&mut self.stored, &reach) {
            let empty = Reach { input: reach.input, slots: Vec::new() };
            self.kept.entry(hash_name(&empty.input)).or_insert(empty).slots.extend(reach.slots);
        }
    }

    /// Whether the input of this hash is known to be in the store.
    pub(super) fn has(&self, hash: &str) -> bool {
        self.kept.contains_key(hash)
    }

    /// The own inputs that reach a state which the store lacks, those with most such states first.
    pub(super) fn due(&mut self) -> &[Reach] {
        let missing = |reach: &Reach| reach.slots.iter().filter(|slot| !self.stored.has(**slot)).count();
        self.own.retain(|reach| missing(reach) > 0);
        self.own.sort_by_cached_key(|reach| std::cmp::Reverse(missing(reach)));
        &self.own
    }

    /// Notes that the first `count` of those that are due were sent.
    pub(super) fn sent(&mut self, count: usize) {
        let rest = self.own.split_off(count);
        for reach in std::mem::replace(&mut self.own, rest) {
            self.store(reach);
        }
    }

    /// Inputs that reach all states of the store.
    pub(super) fn base(&self) -> Packed {
        Packed { inputs: self.kept.iter().map(|(hash, reach)| (hash.clone(), reach.input.clone())).collect() }
    }

    /// The store has lost its inputs, so all are due again.
    pub(super) fn forget_store(&mut self) {
        self.stored = Slots::default();
        self.own.extend(std::mem::take(&mut self.kept).into_values());
    }
}
