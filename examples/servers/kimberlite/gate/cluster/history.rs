//! The writes of the driver, and what they imply for each stream.
//!
//! A stream has one append at a time, at a stated offset. So its only linearization is the order of those offsets.

use std::collections::BTreeMap;

pub type Events = Vec<Vec<u8>>;

/// All have one size, since the split of a page with small and large events can fail (finding 8).
const EVENT_BYTES: usize = 1200;

#[derive(Clone, Copy)]
pub struct Write {
    pub number: u32,
    pub stream: u64,
    pub offset: u64,
    pub count: u64,
}

impl Write {
    fn event(self, offset: u64) -> Vec<u8> {
        let start = [self.number.to_le_bytes(), (offset as u32).to_le_bytes()].concat();
        start.repeat(EVENT_BYTES / start.len())
    }

    pub fn events(self) -> Events {
        (self.offset..self.end()).map(|offset| self.event(offset)).collect()
    }

    fn end(self) -> u64 {
        self.offset + self.count
    }
}

pub fn number_of(event: &[u8]) -> Option<u32> {
    event.first_chunk().copied().map(u32::from_le_bytes)
}

#[derive(Default)]
pub struct History {
    pub streams: Vec<u64>,
    pub writes: Vec<Write>,
    pub acknowledged: Vec<u32>,
    /// The node that has acknowledged the last of them.
    pub acknowledger: usize,
}

impl History {
    /// An append that no kernel can refuse, since that would hang the leader (finding 14 of the replica). So a stream
    /// rests while the outcome of an append to it is unknown.
    pub fn next(&mut self, count: u64, executed: &[u32], lengths: &BTreeMap<u64, u64>) -> Option<Write> {
        let mut streams = self.streams.iter().map(|stream| (*stream, self.length(*stream, executed)));
        let (stream, offset) = streams.find(|(stream, length)| {
            let last = self.writes.iter().rfind(|it| it.stream == *stream);
            last.map_or(0, |it| it.end()) == *length && lengths.get(stream) == Some(length)
        })?;
        self.writes.push(Write { number: self.writes.len() as u32, stream, offset, count });
        self.writes.last().copied()
    }

    /// The length of a stream after these writes.
    pub fn length(&self, stream: u64, numbers: &[u32]) -> u64 {
        let writes = numbers.iter().filter_map(|number| self.writes.get(*number as usize));
        writes.filter(|it| it.stream == stream).map(|it| it.count).sum()
    }

    /// The least op number that the last acknowledged write can have.
    pub fn acknowledged_ops(&self) -> u64 {
        (self.streams.len() + self.acknowledged.len()) as u64
    }

    /// How many acknowledged writes are not among these.
    pub fn missing(&self, executed: &[u32]) -> usize {
        self.acknowledged.iter().filter(|number| !executed.contains(number)).count()
    }

    /// The first offset at which a read has another event than was written there.
    pub fn first_wrong(&self, stream: u64, from: u64, events: &Events) -> Option<u64> {
        let written = |offset| self.writes.iter().find(|it| it.stream == stream && offset < it.end());
        let is_wrong =
            |(offset, event): &(u64, &Vec<u8>)| written(*offset).is_none_or(|it| it.event(*offset) != **event);
        (from..).zip(events).find(is_wrong).map(|(offset, _)| offset)
    }
}
