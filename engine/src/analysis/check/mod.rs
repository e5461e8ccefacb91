//! Checks a history that another tool recorded, for `vopr check`.
//!
//! `source.rs` reads the bytes, `entries.rs` splits them into entries with the help of `edn.rs`, and this file passes the entries
//! of clients to the workload. `nemesis.rs` collects the other entries for the picture.

mod edn;
mod entries;
mod nemesis;
mod source;
#[cfg(test)]
mod tests;
mod times;
#[cfg(test)]
mod verdict_tests;

use std::fs::File;
use std::io::Read;
use std::path::Path;

use serde::Serialize;
use serde_json::{Map, Value};
use sim::history::Verdict;
use sim::history::import::{Entry, Import, Kind};

use crate::analysis::picture::{Axis, Picture, Point};
use crate::base::error::Error;
use crate::base::format;
use nemesis::Nemesis;
use source::{FILE_BYTES_MAX, Parsed, Problem, Source};
use times::Times;

/// The maximum number of entries in a file.
const ENTRIES_MAX: u64 = 10_000_000;

/// What a file contains.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Counts {
    /// The operations that clients began.
    pub operations: u64,
    /// The operations that succeeded.
    pub ok: u64,
    /// The operations that failed.
    pub fail: u64,
    /// The operations with an unknown outcome, or without an end.
    pub unknown: u64,
    /// The entries of the nemesis.
    pub nemesis: u64,
    /// The lines of a log that are not entries.
    pub other_lines: u64,
}

/// The result of a check.
#[derive(Debug)]
#[non_exhaustive]
pub struct Checked {
    /// The verdict.
    pub verdict: Verdict,
    /// What the checker has examined, as a count and a plural noun. Only a valid history has it.
    pub examined: Option<(u64, &'static str)>,
    /// What the file contains.
    pub counts: Counts,
    /// The picture of the history, without a heading.
    pub picture: Picture,
}

/// Reads the history in a file, and checks it.
pub fn file(path: &Path, workload: Box<dyn Import>) -> Result<Checked, Error> {
    let unreadable = |error| Error::io("read", path, &error, "check the path");
    let file = File::open(path).map_err(unreadable)?;
    if file.metadata().map_err(unreadable)?.len() > FILE_BYTES_MAX {
        return Err(Error::usage(format!("{}: {}", format::path(path), source::file_is_too_large())));
    }
    check(file, workload).map_err(|problem| match problem {
        Problem::Io(error) => unreadable(error),
        Problem::Line(line, what) => {
            Error::usage(format!("{}: line {line}: {}", format::path(path), format::printable(&what)))
        }
    })
}

fn check(bytes: impl Read, workload: Box<dyn Import>) -> Parsed<Checked> {
    let mut source = Source::new(bytes)?;
    let mut reader = Reader {
        workload,
        nemesis: Nemesis::default(),
        counts: Counts::default(),
        entries: 0,
        has_times: true,
        times: Times::default(),
    };
    let other_lines = entries::read(&mut source, &mut |fields, line| reader.add(fields, line))?;
    let Reader { workload, nemesis, counts, entries, has_times, .. } = reader;
    if entries + counts.nemesis == 0 {
        return Err(Problem::Line(1, "the file has no entry of a history".into()));
    }
    let counts = Counts { unknown: counts.operations - counts.ok - counts.fail, other_lines, ..counts };
    let (verdict, transcript, examined) = workload.conclude();
    let mut picture = Picture::new(transcript, if has_times { Axis::Seconds } else { Axis::Lines });
    picture.faults = nemesis.faults();
    Ok(Checked { verdict, examined, counts, picture })
}

struct Reader {
    workload: Box<dyn Import>,
    nemesis: Nemesis,
    counts: Counts,
    /// The number of entries of clients so far.
    entries: u64,
    /// Whether each of them had a time.
    has_times: bool,
    times: Times,
}

impl Reader {
    fn add(&mut self, mut fields: Map<String, Value>, line: u64) -> Result<(), String> {
        if self.entries + self.counts.nemesis == ENTRIES_MAX {
            return Err(format!("the file has more than the limit of {ENTRIES_MAX} entries"));
        }
        fields.values_mut().for_each(make_whole);
        let lacks_value = !fields.contains_key("value");
        let mut field = |name: &str| fields.remove(name).unwrap_or_default();
        let kind = kind(&field("type"))?;
        let function = match field("f") {
            Value::Null => String::new(),
            Value::String(name) if name.starts_with(':') => name[1..].to_string(),
            Value::String(name) => name,
            other => other.to_string(),
        };
        let time = field("time");
        let exact_time = time.as_f64();
        let time = time.as_u64().or_else(|| time.as_f64().map(|time| time.max(0.0) as u64));
        let process = match field("process") {
            // Some of Elle's examples have one client, and leave it out.
            Value::Null => 0,
            Value::String(name) if name.trim_start_matches(':') == "nemesis" => {
                self.counts.nemesis += 1;
                let point = Point::between_entries(time.unwrap_or_default(), line, (self.entries, self.counts.nemesis));
                self.nemesis.add(function, &field("value"), point);
                return Ok(());
            }
            other => process(&other)?,
        };
        let mut entry = Entry::new(kind, process, function, field("value"));
        entry.key = Some(field("key")).filter(|key| !key.is_null());
        entry.notes = field("vopr");
        entry.lacks_value = lacks_value;
        let mut flag = |name: &str| match field(name) {
            Value::Null => Ok(false),
            other => other.as_bool().ok_or_else(|| format!("`{name}` has to be true or false")),
        };
        entry.is_final = flag("final?")? || flag("final")?;
        entry.moves_reader = flag("seek-to-beginning?")? || field("rebalance-log").get(0).is_some();
        entry.place = (time.unwrap_or_default(), line);
        self.workload.add(entry).map_err(|mistake| format::clipped(&mistake))?;
        self.times.add(kind, process, exact_time, line)?;
        self.entries += 1;
        self.has_times &= time.is_some();
        self.counts.operations += u64::from(kind == Kind::Invoke);
        self.counts.ok += u64::from(kind == Kind::Ok);
        self.counts.fail += u64::from(kind == Kind::Fail);
        Ok(())
    }
}

/// Turns `1.0` into `1`, since some JSON libraries write whole numbers with a point.
fn make_whole(value: &mut Value) {
    /// Above this, a float no longer stands for one whole number.
    const EXACT_MAX: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
    match value {
        Value::Array(all) => all.iter_mut().for_each(make_whole),
        Value::Object(all) => all.values_mut().for_each(make_whole),
        Value::Number(number) if number.is_f64() => {
            if let Some(whole) = number.as_f64().filter(|float| float.fract() == 0.0 && float.abs() <= EXACT_MAX) {
                *value = (whole as i64).into();
            }
        }
        _ => {}
    }
}

fn kind(value: &Value) -> Result<Kind, String> {
    match value.as_str().map(|name| name.trim_start_matches(':')) {
        Some("invoke") => Ok(Kind::Invoke),
        Some("ok") => Ok(Kind::Ok),
        Some("fail") => Ok(Kind::Fail),
        Some("info") => Ok(Kind::Info),
        _ if value.is_null() => Err("the entry has no `type`, which is invoke, ok, fail or info".into()),
        _ => Err(format!("the type has to be invoke, ok, fail or info, and is {}", quoted(&value.to_string()))),
    }
}

fn process(value: &Value) -> Result<u32, String> {
    let number = value.as_u64().or_else(|| value.as_str()?.parse().ok());
    number.and_then(|number| number.try_into().ok()).ok_or_else(|| {
        format!("the process has to be a number below 2^32 or `nemesis`, and is {}", quoted(&value.to_string()))
    })
}

/// A piece of the file, short enough for a message.
fn quoted(text: &str) -> String {
    crate::analysis::picture::shortened(text, 100)
}
