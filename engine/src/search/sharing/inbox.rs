//! A worker's part in sharing: it runs the inputs that arrived, and tells the campaign which input reached which states.
//!
//! An input that arrived takes the place of a mutation. So the mutator sees it like any other, and libFuzzer writes it to the
//! corpus only if it reaches something new. The other workers of the campaign read it from there.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::execute::tally::Slots;
use crate::search::mutator::focus::Focus;
use crate::search::sharing::layout;
use crate::stored::packed::Packed;

/// The interval at which a worker looks for a batch.
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// An input, and the slots that it was the first to reach.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reach {
    /// The input.
    pub input: Vec<u8>,
    /// The slots of the coverage map.
    pub slots: Vec<u32>,
}

/// What a worker has learned since its last status.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct News {
    /// The number of its runs, if it is the worker that runs what arrives.
    pub runs: usize,
    /// Its own inputs that reached new states.
    pub own: Vec<Reach>,
    /// The inputs of the store that reached states which were new in their batch.
    pub arrived: Vec<Reach>,
    /// The number of a batch that was run to its end, and how long that took.
    pub merged: Option<(u64, Duration)>,
}

/// The inputs that are being run.
struct Batch {
    number: u64,
    inputs: Vec<Vec<u8>>,
    slots: Slots,
    begun: Instant,
}

/// The state of a worker that shares.
pub struct Inbox {
    group: String,
    /// Where the campaign puts one batch at a time, in a file that is named by its number. Only one worker has it.
    folder: Option<PathBuf>,
    /// The file with the campaign's focus.
    focus: Option<PathBuf>,
    looked: Option<Instant>,
    /// The number of the last batch that was taken.
    taken: u64,
    batch: Option<Batch>,
    /// The input of the batch that was handed out last.
    handed: Option<Vec<u8>>,
    slots: Slots,
    news: News,
}

impl Inbox {
    /// The state of a worker whose campaign has this group in the store.
    pub fn new(group: String, folder: Option<PathBuf>) -> Self {
        let (slots, news) = (Slots::default(), News::default());
        Inbox { group, folder, focus: None, looked: None, taken: 0, batch: None, handed: None, slots, news }
    }

    /// Takes the campaign's focus from this file.
    #[must_use]
    pub fn with_focus(self, file: PathBuf) -> Self {
        Inbox { focus: Some(file), ..self }
    }

    /// The campaign's focus now. There is no file as long as it has been alone.
    pub(crate) fn focus(&self) -> Focus {
        let read = |file| serde_json::from_slice(&std::fs::read(file).ok()?).ok();
        self.focus.as_ref().and_then(read).unwrap_or_default()
    }

    /// The name of the file in which a finding of this cause arrives in the data directory.
    pub fn finding(&self, cause_id: &str) -> String {
        layout::received(&layout::finding(&self.group, cause_id))
    }

    /// Writes the next input that arrived to `data`, and returns its length. A longer one is cut, as libFuzzer does with a corpus.
    pub fn next(&mut self, data: &mut [u8]) -> Option<usize> {
        self.handed = None;
        if self.batch.is_none() {
            self.batch = self.take_batch();
        }
        let Some(mut input) = self.batch.as_mut()?.inputs.pop() else {
            self.news.merged = self.batch.take().map(|batch| (batch.number, batch.begun.elapsed()));
            return None;
        };
        input.truncate(data.len());
        data[..input.len()].copy_from_slice(&input);
        Some(self.handed.insert(input).len())
    }

    fn take_batch(&mut self) -> Option<Batch> {
        let folder = self.folder.as_ref().filter(|_| self.looked.is_none_or(|at| at.elapsed() >= LOOK_EVERY))?;
        self.looked = Some(Instant::now());
        let numbers = folder.read_dir().ok()?.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
        let number: u64 = numbers.max().filter(|number| *number > self.taken)?;
        let packed = Packed::read(&folder.join(number.to_string())).ok()?;
        self.taken = number;
        // libFuzzer takes a length of 0 for a mutation that failed.
        let inputs = packed.inputs.into_values().filter(|input| !input.is_empty()).collect();
        Some(Batch { number, inputs, slots: Slots::default(), begun: Instant::now() })
    }

    /// Whether this input is the one that arrived last.
    pub fn has_handed(&self, input: &[u8]) -> bool {
        self.handed.as_deref() == Some(input)
    }

    /// Notes the slots that a run reached.
    pub fn saw(&mut self, input: &[u8], reached: &[u32]) {
        let added = |slots: &mut Slots| {
            let slots: Vec<u32> = reached.iter().copied().filter(|slot| slots.insert(*slot)).collect();
            (!slots.is_empty()).then(|| Reach { input: input.to_vec(), slots })
        };
        self.news.runs += usize::from(self.folder.is_some());
        let (own, has_arrived) = (added(&mut self.slots), self.has_handed(input));
        match &mut self.batch {
            Some(batch) if has_arrived => self.news.arrived.extend(added(&mut batch.slots)),
            _ => self.news.own.extend(own),
        }
    }

    /// Whether the campaign waits for the news.
    pub fn is_urgent(&self) -> bool {
        self.news.merged.is_some()
    }

    /// The news since the last call.
    pub fn take_news(&mut self) -> News {
        std::mem::take(&mut self.news)
    }
}
