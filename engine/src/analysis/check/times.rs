//! Refuses a file whose order of entries contradicts their times, such as the joined logs of several clients.
//!
//! Jepsen's own times are slightly out of order, because a thread reads the clock before it appends its entry. That
//! can never reverse two whole operations, so only such a reversal is refused.

use std::collections::BTreeMap;

use sim::history::import::Kind;

/// The time and the line of an invocation.
type Begin = (f64, u64);

#[derive(Default)]
pub(super) struct Times {
    /// The latest beginning among the operations that have ended.
    latest: Option<Begin>,
    /// For each process that waits, its beginning and what `latest` was then.
    open: BTreeMap<u32, (Begin, Option<Begin>)>,
}

impl Times {
    pub(super) fn add(&mut self, kind: Kind, process: u32, time: Option<f64>, line: u64) -> Result<(), String> {
        if kind == Kind::Invoke {
            self.open.extend(time.map(|time| (process, ((time, line), self.latest))));
            return Ok(());
        }
        let Some(((begin, earlier), time)) = self.open.remove(&process).zip(time) else { return Ok(()) };
        if let Some((_, other)) = earlier.filter(|(began, _)| time < *began) {
            return Err(format!(
                "by its time, this operation ended before the one of line {other} began; sort the entries by their times"
            ));
        }
        self.latest = self.latest.filter(|latest| latest.0 > begin.0).or(Some(begin));
        Ok(())
    }
}
