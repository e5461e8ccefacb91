//! Flips bits in a small log on the test's own disk. A run damages only a few of the node's records, and reads few of
//! them, so this tries many more places.

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

use kimberlite_storage::Storage;
use kimberlite_types::{Offset, StreamId};

use crate::verdict::{Checked, accepted, check};

const FOLDER: &str = "damaged";
const RECORDS: u64 = 4;
const FLIPS: usize = 24;
const RULE: &str = "a log with a flipped bit returns no wrong record";

pub fn run() -> Checked {
    let wrong = accepted(RULE, "writing a log", wrong_record().map_err(|error| error.to_string()))?;
    check(RULE, wrong.is_none(), || wrong.unwrap_or_default())
}

fn files(folder: &Path) -> std::io::Result<Vec<(PathBuf, Vec<u8>)>> {
    let mut all = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            all.extend(files(&path)?);
        } else {
            all.push((path.clone(), fs::read(path)?));
        }
    }
    Ok(all)
}

fn wrong_record() -> Result<Option<String>, Box<dyn Error>> {
    let stream = StreamId::new(1);
    let events = (0..RECORDS).map(|number| format!("{number:40}").into()).collect();
    Storage::new(FOLDER).append_batch(stream, events, Offset::ZERO, None, false)?;
    let records = Storage::new(FOLDER).read_records_from_genesis(stream, Offset::ZERO, u64::MAX)?;
    let intact = files(Path::new(FOLDER))?;
    let bits: Vec<_> = intact.iter().flat_map(|file| (0..8 * file.1.len()).map(move |bit| (file, bit))).collect();
    // A copy of the generator leaves the rest of the run as it is.
    let mut random = fastrand::Rng::with_seed(fastrand::get_seed());
    for _ in 0..FLIPS {
        intact.iter().try_for_each(|(path, bytes)| fs::write(path, bytes))?;
        let ((path, bytes), bit) = bits[random.usize(..bits.len())];
        let mut damaged = bytes.clone();
        damaged[bit / 8] ^= 1 << (bit % 8);
        fs::write(path, damaged)?;
        let mut storage = Storage::new(FOLDER);
        for record in &records {
            let read = storage.read_records_verified(stream, record.offset(), 1).unwrap_or_default();
            if let Some(seen) = read.first().filter(|seen| *seen != record) {
                return Ok(Some(format!("bit {bit} of {}: expected {record:?}, got {seen:?}", path.display())));
            }
        }
    }
    Ok(None)
}
