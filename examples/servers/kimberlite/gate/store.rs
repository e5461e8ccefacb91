//! A B-tree of `kimberlite-store` on the test's own disk. The server never reads back what it has stored in one before
//! a restart, so this reopens it.

use std::collections::BTreeMap;

use bytes::Bytes;
use kimberlite::{BTreeStore, Key, Offset, ProjectionStore, StoreError, TableId, WriteBatch};

use crate::hazards::Hazards;
use crate::protocol::LATE_SYNCS;
use crate::step::{Step, announce};
use crate::verdict::{Checked, accepted, equal, equal_lists};

const FILE: &str = "tree";
const RULE: &str = "a B-tree returns each version of its keys, also after it is reopened";
/// The versions of five keys have to fit into a page.
const KEY_BYTES_MAX: usize = 750;

/// The positions at which a key was written or deleted.
type Versions = BTreeMap<u64, Option<Bytes>>;

#[derive(Default)]
pub struct Store {
    tree: Option<BTreeStore>,
    tables: [BTreeMap<Key, Versions>; 2],
    position: u64,
    is_reopened: bool,
}

fn done<T>(result: Result<T, StoreError>) -> Checked<T> {
    accepted(RULE, "the tree", result.map_err(|error| error.to_string()))
}

fn key(number: usize) -> Key {
    Key::from((number % 256).to_string())
}

impl Store {
    pub fn step(&mut self, step: &mut Step, hazards: &mut Hazards) -> Checked {
        let mut tree = self.tree.take().map_or_else(|| done(BTreeStore::open(FILE)), Ok)?;
        let (place, first) = (usize::from(step.one_in(4)), step.below(256));
        let (table, model) = (TableId::new(place as u64), &mut self.tables[place]);
        for _ in 0..=step.below(3) {
            let (count, stride, size) = (
                1 + step.below(24),
                step.pick(&[1, 1, 7, 255]),
                step.pick(&[Some(1), None, Some(0), Some(90), Some(600)]),
            );
            announce(format!("tree {place}: {count} keys from {first} in strides of {stride} get {size:?} bytes"));
            self.position += 1;
            let value = size.map(|size| Bytes::from(vec![self.position.to_le_bytes()[0]; size]));
            let mut batch = WriteBatch::new(Offset::new(self.position));
            for key in (0..count).map(|number| key(first + number * stride)) {
                let versions = model.entry(key.clone()).or_default();
                batch = match &value {
                    None => batch.delete(table, key),
                    Some(new)
                        if versions.values().flatten().chain([new]).map(|it| it.len() + 24).sum::<usize>()
                            > KEY_BYTES_MAX =>
                    {
                        continue;
                    }
                    Some(new) => batch.put(table, key, new.clone()),
                };
                versions.insert(self.position, value.clone());
            }
            done(tree.apply(batch))?;
        }
        // A reopened tree lacks its superblock in the cache, as after an eviction.
        if step.one_in(3) && (!self.is_reopened || hazards.take(LATE_SYNCS)) {
            self.is_reopened = true;
            announce("the tree is synced and reopened");
            done(tree.sync())?;
            drop(tree);
            tree = done(BTreeStore::open(FILE))?;
        }
        equal(RULE, "the position", &tree.applied_position().as_u64(), &self.position)?;
        let range = if step.one_in(2) { key(step.below(256))..key(step.below(256)) } else { Key::min()..Key::max() };
        let (limit, then) = (step.pick(&[1000, 1, 10]), self.position.saturating_sub(step.below(4) as u64));
        let value = |key: &Key, position| model.get(key)?.range(..=position).next_back()?.1.clone();
        let scan = |position| {
            let keys = model.keys().filter(|key| range.contains(key));
            keys.filter_map(|key| Some((key.clone(), value(key, position)?))).take(limit).collect::<Vec<_>>()
        };
        equal_lists(RULE, "a scan", &done(tree.scan(table, range.clone(), limit))?, &scan(self.position))?;
        equal_lists(
            RULE,
            "a scan of the past",
            &done(tree.scan_at(table, range.clone(), limit, Offset::new(then)))?,
            &scan(then),
        )?;
        for key in (first..first + 8).map(key) {
            equal(RULE, "a lookup", &done(tree.get(table, &key))?, &value(&key, self.position))?;
            equal(
                RULE,
                "a lookup in the past",
                &done(tree.get_at(table, &key, Offset::new(then)))?,
                &value(&key, then),
            )?;
        }
        self.tree = Some(tree);
        Ok(())
    }
}
