//! Carries out vopr's steps on fjall and on a model. After a restart, the store has to be in a state that was written,
//! and no older than the last sync.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::{self, File};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::io::Write;
use std::sync::Arc;

use arbitrary::{Arbitrary, Unstructured};
use fjall::compaction::Leveled;
use fjall::{CompressionType, Database, Keyspace, KeyspaceCreateOptions, KvSeparationOptions, PersistMode};
use fjall::{Readable, Snapshot};

const KEYS: u8 = 32;

type Model = BTreeMap<(Space, u8), Vec<u8>>;
type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

#[derive(Arbitrary, Debug)]
enum Step {
    Write(Space, Change),
    Batch { sync: bool, first: (Space, Change), more: Vec<(Space, Change)> },
    Sync { only_data: bool },
    Compare,
    Snapshot,
    Bulk(Space, Bulk),
    Reopen,
}

#[derive(Arbitrary, Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Space {
    Plain,
    Blobs,
}

#[derive(Arbitrary, Debug)]
enum Change {
    Put { key: u8, seed: u8, length: u16 },
    Remove { key: u8 },
}

#[derive(Arbitrary, Debug)]
enum Bulk {
    Clear,
    Ingest(Change, Vec<Change>),
    Delete,
}

fn main() -> Result {
    if has_flag("--full-journal") && !fs::exists("store")? {
        fill_journal()?;
    }
    open_and_take_steps()
}

fn open_and_take_steps() -> Result {
    // With more workers, the first one spins while a compaction waits, which vopr takes minutes to simulate.
    let store = Database::builder("store").worker_threads(1).open()?;
    let mut model = contents(&store, &store.snapshot())?;
    let noted = format!("durable {}\n", name(&Model::new())) + &fs::read_to_string(std::env::var("VOPR_NOTES")?)?;
    let allowed = noted.rsplit("durable").next().unwrap_or_default();
    always(allowed.contains(&name(&model)), "a restart keeps each durable write, and no part of a batch");

    let mut held = None;
    loop {
        let bytes = fs::read(std::env::var("VOPR_STEP")?)?;
        let step = if bytes.is_empty() { Step::Compare } else { Unstructured::new(&bytes).arbitrary()? };
        println!("vopr step {step:?}");
        match step {
            Step::Write(space, change) => {
                let (key, value) = apply(space, &change, &mut model);
                note("begun", &model)?;
                match value {
                    Some(value) => keyspace(&store, space)?.insert(key, value)?,
                    None => keyspace(&store, space)?.remove(key)?,
                }
            }
            Step::Batch { sync, first, more } => {
                let mode = if sync { PersistMode::SyncAll } else { PersistMode::Buffer };
                let mut batch = store.batch().durability(Some(mode));
                for (space, change) in [first].into_iter().chain(more) {
                    match apply(space, &change, &mut model) {
                        (key, Some(value)) => batch.insert(&keyspace(&store, space)?, key, value),
                        (key, None) => batch.remove(&keyspace(&store, space)?, key),
                    }
                }
                note("begun", &model)?;
                batch.commit()?;
                if sync {
                    note("durable", &model)?;
                }
            }
            Step::Sync { only_data } => {
                store.persist(if only_data { PersistMode::SyncData } else { PersistMode::SyncAll })?;
                note("durable", &model)?;
            }
            Step::Compare => {
                always(contents(&store, &store.snapshot())? == model, "a scan finds what the model has");
                always(look_up(&store)? == model, "a read finds what the model has");
                if let Some((snapshot, then)) = held.take() {
                    always(contents(&store, &snapshot)? == then, "a snapshot does not change");
                }
            }
            Step::Snapshot => held = Some((store.snapshot(), model.clone())),
            // Their bugs would end most runs (results/findings/fjall.md).
            Step::Bulk(..) if !has_flag("--bulk") => {}
            Step::Bulk(space, bulk) => {
                held = None;
                change_in_bulk(&store, space, bulk, &mut model)?;
            }
            Step::Reopen => {
                // Closing reports no error, so it promises no more than a crash does.
                drop((held, store));
                return open_and_take_steps();
            }
        }
        if has_flag("--careless") {
            note("durable", &model)?;
        }
        if bytes.is_empty() {
            return Ok(());
        }
    }
}

fn change_in_bulk(store: &Database, space: Space, bulk: Bulk, model: &mut Model) -> Result {
    // These calls change the tables at once. fjall does not promise that earlier writes reach the disk before them.
    store.persist(PersistMode::SyncAll)?;
    note("durable", model)?;
    let keyspace = keyspace(store, space)?;
    if let Bulk::Ingest(first, more) = bulk {
        let sorted: BTreeMap<_, _> = [first].iter().chain(&more).map(|change| apply(space, change, model)).collect();
        note("begun", model)?;
        let mut ingestion = keyspace.start_ingestion()?;
        for (key, value) in sorted {
            match value {
                Some(value) => ingestion.write(key, value)?,
                None => ingestion.write_tombstone(key)?,
            }
        }
        return Ok(ingestion.finish()?);
    }
    model.retain(|key, _| key.0 != space);
    note("begun", model)?;
    Ok(if matches!(bulk, Bulk::Clear) { keyspace.clear() } else { store.delete_keyspace(keyspace) }?)
}

/// Changes the model, and returns the key with its new value.
fn apply(space: Space, change: &Change, model: &mut Model) -> ([u8; 1], Option<Vec<u8>>) {
    let (Change::Put { key, .. } | Change::Remove { key }) = *change;
    let key = key % KEYS;
    match *change {
        Change::Put { seed, length, .. } => model.insert((space, key), value(seed, length % 9_000)),
        Change::Remove { .. } => model.remove(&(space, key)),
    };
    ([key], model.get(&(space, key)).cloned())
}

/// Compression would shrink a repeated byte to almost nothing, and no record would cover a page.
fn value(seed: u8, length: u16) -> Vec<u8> {
    let word = |place| BuildHasherDefault::<DefaultHasher>::new().hash_one((seed, place)).to_le_bytes();
    (0..length).flat_map(word).take(length.into()).collect()
}

/// With these sizes, a few writes lead to a flush, and two flushes to a compaction.
fn keyspace(store: &Database, space: Space) -> fjall::Result<Keyspace> {
    store.keyspace(&format!("{space:?}"), || {
        KeyspaceCreateOptions::default()
            .max_memtable_size(16_000)
            .compaction_strategy(Arc::new(Leveled::default().with_l0_threshold(2).with_table_target_size(8_000)))
            .with_kv_separation((space == Space::Blobs).then(KvSeparationOptions::default))
    })
}

/// fjall begins a new journal after 64 MB, which no option changes. This leaves room for a few writes.
fn fill_journal() -> Result {
    let store = Database::builder("store").journal_compression(CompressionType::None).open()?;
    let filler = store.keyspace("filler", KeyspaceCreateOptions::default)?;
    for _ in 0..64 {
        filler.insert("key", vec![0; 999_900])?;
    }
    Ok(store.delete_keyspace(filler)?)
}

fn contents(store: &Database, snapshot: &Snapshot) -> Result<Model> {
    let mut found = Model::new();
    for space in [Space::Plain, Space::Blobs] {
        for entry in snapshot.iter(&keyspace(store, space)?) {
            let (key, value) = entry.into_inner()?;
            found.insert((space, key[0]), value.to_vec());
        }
    }
    Ok(found)
}

fn look_up(store: &Database) -> Result<Model> {
    let mut found = Model::new();
    for space in [Space::Plain, Space::Blobs] {
        let keyspace = keyspace(store, space)?;
        for key in 0..KEYS {
            found.extend(keyspace.get([key])?.map(|value| ((space, key), value.to_vec())));
        }
    }
    Ok(found)
}

/// One write for each note, so that a crash cannot come in the middle of it.
fn note(word: &str, model: &Model) -> Result {
    let mut notes = File::options().append(true).open(std::env::var("VOPR_NOTES")?)?;
    Ok(notes.write_all(format!("{word} {}\n", name(model)).as_bytes())?)
}

/// A name of a state that is the same in every process.
fn name(model: &Model) -> String {
    format!("{:016x}", BuildHasherDefault::<DefaultHasher>::new().hash_one(model))
}

fn has_flag(flag: &str) -> bool {
    std::env::args().any(|argument| argument == flag)
}

fn always(holds: bool, message: &str) {
    println!("vopr always {} {message}", u8::from(holds));
}
