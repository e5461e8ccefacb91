//! Damages a small log or tree on the test's own disk. A run damages only a few of the node's records, and reads few of
//! them, so this tries many more places. It also forges records, whose checksums are valid.

use std::error::Error;
use std::fs;
use std::path::Path;

use bytes::Bytes;
use kimberlite::{BTreeStore, Key, ProjectionStore, TableId, WriteBatch};
use kimberlite_storage::{Record, Storage};
use kimberlite_types::{Offset, StreamId};

use crate::step::{Step, announce};
use crate::verdict::{Checked, accepted, check};

const FOLDER: &str = "damaged";
const SEGMENT: &str = "damaged/1/segment_000000.log";
const TREE: &str = "damaged/tree";
const RECORDS: usize = 4;

/// What was wrongly returned, if anything.
type Wrong = Result<Option<String>, Box<dyn Error>>;
type Trial = fn(&mut Step) -> Wrong;

const TRIALS: [(&str, Trial); 4] = [
    ("a log with a flipped bit returns no wrong record", flip),
    ("a log notices a wrong record with a valid checksum", forge),
    ("rebuilding an index cuts off a torn record, and no other", tear),
    ("a B-tree with a flipped bit returns no wrong value", flip_in_tree),
];

pub fn step(step: &mut Step) -> Checked {
    (0..2).try_for_each(|_| run_trial(step))
}

fn run_trial(step: &mut Step) -> Checked {
    let (rule, trial) = step.pick(&TRIALS);
    announce(format!("try whether {rule}"));
    if Path::new(FOLDER).exists() {
        fs::remove_dir_all(FOLDER).expect("the test's own disk has no faults");
    }
    let wrong = accepted(rule, "the files", trial(step).map_err(|error| error.to_string()))?;
    check(rule, wrong.is_none(), || wrong.unwrap_or_default())
}

fn write_log() -> Result<(StreamId, Vec<Record>), Box<dyn Error>> {
    let (stream, events) = (StreamId::new(1), (0..RECORDS).map(|number| format!("{number:40}").into()).collect());
    Storage::new(FOLDER).append_batch(stream, events, Offset::ZERO, None, false)?;
    Ok((stream, Storage::new(FOLDER).read_records_from_genesis(stream, Offset::ZERO, u64::MAX)?))
}

fn flip(step: &mut Step) -> Wrong {
    let (stream, records) = write_log()?;
    let mut intact = Vec::new();
    for entry in fs::read_dir(Path::new(SEGMENT).with_file_name(""))? {
        let path = entry?.path();
        intact.push((path.clone(), fs::read(path)?));
    }
    intact.sort();
    let places: Vec<_> = intact.iter().flat_map(|file| (0..file.1.len()).map(move |place| (file, place))).collect();
    for _ in 0..=step.below(16) {
        intact.iter().try_for_each(|(path, bytes)| fs::write(path, bytes))?;
        let ((path, bytes), place) = step.pick(&places);
        let mut damaged = bytes.clone();
        damaged[place] ^= 1 << step.below(8);
        fs::write(path, damaged)?;
        let mut storage = Storage::new(FOLDER);
        for record in &records {
            let read = storage.read_records_verified(stream, record.offset(), 1).unwrap_or_default();
            if let Some(seen) = read.first().filter(|seen| *seen != record) {
                return Ok(Some(format!("byte {place} of {}: expected {record:?}, got {seen:?}", path.display())));
            }
        }
    }
    Ok(None)
}

/// As after a stale, a lost or a misdirected write. Only a later record can show that, so the last one stays.
fn forge(step: &mut Step) -> Wrong {
    let ((stream, mut records), place) = (write_log()?, step.below(RECORDS - 1));
    match step.below(3) {
        0 => records[place] = Record::new(records[place].offset(), records[place].prev_hash(), vec![0; 40].into()),
        1 => drop(records.remove(place)),
        _ => records[place] = records[place + 1].clone(),
    }
    fs::write(SEGMENT, records.iter().flat_map(Record::to_bytes).collect::<Vec<_>>())?;
    let reads = [Storage::read_from, Storage::read_from_genesis];
    let seen = reads.iter().find_map(|read| read(&mut Storage::new(FOLDER), stream, Offset::ZERO, u64::MAX).ok());
    Ok(seen.map(|events| format!("record {place} is wrong, and a read returns {events:?}")))
}

fn tear(step: &mut Step) -> Wrong {
    let (stream, records) = write_log()?;
    let mut bytes = fs::read(SEGMENT)?;
    let length = bytes.len();
    // A crash leaves a short file, or zeros in the place of the last bytes.
    if step.one_in(3) {
        bytes[length - 1 - step.below(4)..].fill(0);
    } else {
        bytes.truncate(length - 1 - step.below(length / RECORDS));
    }
    fs::write(SEGMENT, bytes)?;
    Storage::new(FOLDER).rebuild_index(stream)?;
    let seen = Storage::new(FOLDER).read_records_verified(stream, Offset::ZERO, u64::MAX)?;
    Ok((seen != records[..RECORDS - 1]).then(|| format!("{} of {RECORDS} records are left", seen.len())))
}

fn flip_in_tree(step: &mut Step) -> Wrong {
    let (table, key, value, position) = (TableId::new(1), Key::from("key"), Bytes::from("value"), Offset::new(1));
    fs::create_dir(FOLDER)?;
    let mut tree = BTreeStore::open(TREE)?;
    tree.apply(WriteBatch::new(position).put(table, key.clone(), value.clone()))?;
    tree.sync()?;
    drop(tree);
    let intact = fs::read(TREE)?;
    let used: Vec<_> = (0..intact.len()).filter(|place| intact[*place] != 0).collect();
    for _ in 0..=step.below(16) {
        let (mut damaged, place) = (intact.clone(), step.pick(&used));
        damaged[place] ^= 1 << step.below(8);
        fs::write(TREE, damaged)?;
        let read = BTreeStore::open(TREE).and_then(|mut tree| Ok((tree.applied_position(), tree.get(table, &key)?)));
        if let Some(seen) = read.ok().filter(|seen| *seen != (position, Some(value.clone()))) {
            return Ok(Some(format!("byte {place}: got {seen:?}")));
        }
    }
    Ok(None)
}
