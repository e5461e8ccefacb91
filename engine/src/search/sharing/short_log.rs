//! The log of a campaign as the store has it: one object of bounded size, which each round replaces.
//!
//! Until it is sent, it is in the folder `unsent` of the data directory, where a later campaign finds it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::base::files::{self, Existing};
use crate::campaigns::campaign_log::{Counted, Record};
use crate::search::sharing::layout::{self, LOGS};
use crate::search::sharing::store::Store;

/// No log in a store is larger.
pub(super) const BYTES_MAX: u64 = 4 << 20;
/// The number of earlier lines of progress that are kept for a target.
const POINTS_MAX: usize = 32;
/// The number of findings and deaths that are listed.
const EVENTS_MAX: usize = 1_000;

/// The progress of a target: evenly spaced earlier points, and the latest line.
#[derive(Default)]
struct Series {
    points: Vec<Counted>,
    latest: Option<Counted>,
    /// How many lines came before the latest, and how often the points were halved.
    count: u64,
    halved: u32,
}

impl Series {
    fn add(&mut self, line: Counted) {
        let Some(mut point) = self.latest.replace(line) else { return };
        if self.count.is_multiple_of(1 << self.halved) {
            // Only the sums of earlier lines are asked for.
            if let Record::Progress(it) = &mut point.line.record {
                (it.checks, it.properties, it.reached.regions, it.reached.waypoints) = Default::default();
            }
            (point.cut_off, point.without_data, point.totals, point.verdict) = Default::default();
            self.points.push(point);
        }
        self.count += 1;
        if self.points.len() > POINTS_MAX {
            self.points = std::mem::take(&mut self.points).into_iter().step_by(2).collect();
            self.halved += 1;
        }
    }
}

/// The log of this campaign.
pub(super) struct ShortLog {
    name: String,
    unsent: PathBuf,
    every: Duration,
    /// The lines that are no progress, as they were written.
    events: Vec<u8>,
    event_count: usize,
    progress: BTreeMap<String, Series>,
    is_sent: bool,
}

impl ShortLog {
    /// The empty log of a campaign that has a round `every` so often.
    pub(super) fn new(campaign: &str, directory: &Path, every: Duration) -> Self {
        let (name, unsent) = (layout::fresh_log(campaign), directory.join("unsent"));
        ShortLog { name, unsent, every, events: Vec::new(), event_count: 0, progress: BTreeMap::new(), is_sent: true }
    }

    /// Adds a line of the campaign's log. `written` is its text, which may have more fields.
    pub(super) fn add(&mut self, mut line: Counted, written: &[u8]) {
        self.is_sent = false;
        match &line.line.record {
            Record::Started(_) => {
                line.every = Some(self.every.as_secs());
                line.append_to(&mut self.events);
            }
            Record::Progress(progress) => self.progress.entry(progress.target.clone()).or_default().add(line),
            Record::Found { .. } | Record::Died { .. } if self.event_count == EVENTS_MAX => {}
            Record::Found { .. } | Record::Died { .. } | Record::Ended { .. } => {
                self.event_count += 1;
                self.events.extend_from_slice(written);
            }
        }
    }

    /// The content of the object.
    pub(super) fn bytes(&self) -> Vec<u8> {
        let mut bytes = self.events.clone();
        let lines = self.progress.values().flat_map(|series| series.points.iter().chain(&series.latest));
        lines.for_each(|line| line.append_to(&mut bytes));
        bytes
    }

    /// Keeps the log for a later campaign. If that fails, only the data directory's own log has it.
    pub(super) fn keep(&self) {
        if !self.is_sent {
            let _ = fs::create_dir_all(&self.unsent)
                .and_then(|()| files::write(&self.unsent.join(&self.name), Existing::Own, &self.bytes()));
        }
    }

    /// Sends the log if it has changed, and those that earlier campaigns kept.
    pub(super) fn send(&mut self, store: &Store) -> io::Result<()> {
        if !self.is_sent {
            store.put(&format!("{LOGS}/{}", self.name), &self.bytes())?;
            self.is_sent = true;
            let _ = fs::remove_file(self.unsent.join(&self.name));
        }
        let kept =
            self.unsent.read_dir().into_iter().flatten().filter_map(|it| it.ok()?.file_name().into_string().ok());
        for name in kept.filter(|name| *name != self.name && layout::campaign_of(name).is_some()) {
            let (path, mut bytes) = (self.unsent.join(&name), Vec::new());
            let file = files::open_regular(&path, File::options().read(true));
            if file.and_then(|file| file.take(BYTES_MAX).read_to_end(&mut bytes)).is_ok() {
                store.put(&format!("{LOGS}/{name}"), &bytes)?;
                let _ = fs::remove_file(path);
            }
        }
        Ok(())
    }
}
