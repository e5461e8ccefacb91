//! Drives a log of records on the simulated disk: reads it at a start, syncs it, and writes again what a failed sync
//! may have lost.

use sim::{Env, IoId, IoResult, Observation, System};

use crate::journal::{End, Journal, Reading};

/// A replica's log of records, with its one pending read or sync.
#[derive(Clone, Debug)]
pub struct Disk {
    journal: Journal,
    pending: Option<IoId>,
    /// The end of what the pending sync covers; `None` until the log is read.
    covers: Option<End>,
}

/// What the end of a read or a sync has led to.
#[derive(Debug, PartialEq, Eq)]
pub enum Progress {
    /// Another one is pending. If it is a sync, it covers all records so far.
    Pending,
    /// The log is read. These are its records, oldest first.
    Loaded(Vec<Vec<u8>>),
    /// The records from before the sync are durable.
    Synced,
}

impl Disk {
    /// Reports `Loading`, and begins to read the log. `replaced`: [`Disk::replace`] is used.
    pub fn open<S: System>(env: &mut Env<'_, S>, replaced: bool) -> Self {
        env.observe(Observation::Loading);
        let journal = Journal::new(replaced);
        Disk { pending: Some(journal.read(env)), journal, covers: None }
    }

    /// Whether a read or a sync is pending.
    pub fn is_busy(&self) -> bool {
        self.pending.is_some()
    }

    /// Appends a record.
    pub fn append<S: System>(&mut self, env: &mut Env<'_, S>, record: &[u8]) {
        self.journal.append(env, record);
    }

    /// Begins a new log with this record. It replaces the old one once it is durable.
    pub fn replace<S: System>(&mut self, env: &mut Env<'_, S>, record: &[u8]) {
        self.journal.replace(env, record);
    }

    /// For a planted bug: makes the log invalid before another one replaces it.
    pub(crate) fn invalidate<S: System>(&self, env: &mut Env<'_, S>) {
        self.journal.drop(env);
    }

    /// Syncs all records so far. The disk must not be busy.
    pub fn sync<S: System>(&mut self, env: &mut Env<'_, S>) {
        (self.pending, self.covers) = (Some(env.sync()), Some(self.journal.end()));
    }

    /// Handles the end of a read or a sync; `None` if it is not the pending one.
    pub fn done<S: System>(&mut self, env: &mut Env<'_, S>, io: IoId, result: &IoResult<'_>) -> Option<Progress> {
        self.pending.take_if(|pending| *pending == io)?;
        Some(match self.covers {
            None => match self.journal.found(env, result) {
                Reading::Waits(io) => {
                    self.pending = Some(io);
                    Progress::Pending
                }
                Reading::Done(records) => {
                    self.covers = Some(self.journal.end());
                    Progress::Loaded(records)
                }
            },
            Some(_) if *result == IoResult::Failed => {
                self.journal.write_again(env);
                self.sync(env);
                Progress::Pending
            }
            Some(end) => {
                self.journal.synced_to(end);
                Progress::Synced
            }
        })
    }
}
