//! The background scrubber: reads the whole disk again and again, and checks whether it still holds what it should. So
//! damage is found while other replicas can still help, and not only at the next restart.
//!
//! A tour reads everything that is durable when it begins, a few records per read (`storage/scrub_tour.rs`). One read is
//! pending at a time, and between two reads there is at least a fixed interval, so that the budget of reads holds in any
//! second, across restarts as well.
//!
//! Where memory holds the record, the scrubber compares it byte by byte, and rewrites it with the journal's next sync
//! if it differs. Where memory has a hole (an entry that was damaged before the last restart), the content comes from
//! the disk, if a read of it succeeds now, or from the other replicas. They are asked by the entry's hash, which
//! identifies it in any view and status. A replica that never held the entry answers with a `Nack`. A replica that held
//! it and can no longer read it does not answer, since that proves nothing (Protocol-Aware Recovery, Alagappan et al.
//! 2018, section 3.4).
//!
//! A tour starts anew when a view change replaces a part of the log that it covers. Left out: fewer reads while clients
//! are busy; the budget is small enough.

use std::rc::Rc;

use sim::base::time::SECOND;
use sim::config::spec::Cluster;
use sim::{
    EntryHash, Env, IoId, IoResult, Observation, RejectReason, ReplicaId, ReplicaSet, Status, System, Time, TimerId,
};

use crate::Vsr;
use crate::bugs::{Bugs, PlantedBug};
use crate::log::Base;
use crate::log::entry::Entry;
use crate::parts::{Durable, Parts, Piece, ScrubOrder};
use crate::replica::Handled;
use crate::state::checkpoint::Name;
use crate::storage::layout::{CHECKPOINT_RECORD, Record, SUPERBLOCK_BYTES};

/// Timer: the next read.
pub(crate) const SCRUB_TIMER: TimerId = TimerId(8);

/// The scrubber of a replica.
#[derive(Clone, Debug)]
pub(crate) struct Scrubber<O> {
    /// The time between two reads; 0 if there is no scrubbing.
    interval: Time,
    bugs: Bugs,
    order: O,
    tour: Option<Tour>,
    reading: Option<(IoId, Piece)>,
    /// When the content of a hole was last requested, and how many times in a row.
    asked: Time,
    asked_times: u64,
    buffer: Vec<u8>,
}

/// The progress of a tour.
#[derive(Clone, Copy, Debug)]
struct Tour {
    began: Time,
    covers: Durable,
    reads: u32,
}

impl<O: ScrubOrder> Scrubber<O> {
    /// The scrubber of a replica that starts.
    pub fn begin<S: System>(env: &mut Env<'_, S>, id: ReplicaId, cluster: &Cluster, bugs: Bugs) -> Self {
        let interval = if cluster.scrub_iops == 0 { 0 } else { SECOND.div_ceil(cluster.scrub_iops.into()) };
        if interval > 0 {
            env.set_timer(SCRUB_TIMER, interval);
        }
        let order = O::new(id, bugs);
        Scrubber { interval, bugs, order, tour: None, reading: None, asked: 0, asked_times: 0, buffer: Vec::new() }
    }

    /// Whether `io` is the scrubber's read.
    pub fn is_reading(&self, io: IoId) -> bool {
        self.reading.is_some_and(|(reading, _)| reading == io)
    }
}

impl<P: Parts> Vsr<P> {
    /// Starts the next read.
    pub(crate) fn on_scrub_timer(&mut self, env: &mut Env<'_, Self>) {
        let over_budget = Time::from(self.bugs.on(PlantedBug::ScrubOverBudget));
        env.set_timer(SCRUB_TIMER, self.scrubber.interval / (1 + over_budget));
        if self.loader.is_some() || self.fresh || self.scrubber.reading.is_some() {
            return;
        }
        self.ask_for_content(env);
        if !self.scrubber.tour.is_some_and(|tour| self.still_stands(&tour)) {
            self.begin_tour(env);
        }
        let piece = loop {
            let Some(piece) = self.scrubber.order.next() else { return self.end_tour(env) };
            let needed = self.still_needed(piece);
            if needed.records > 0 {
                break needed;
            }
            self.scrubber.order.advance();
        };
        let layout = self.journal.layout();
        let (zone, record) = layout.place(piece.first);
        let (offset, bytes) = match piece.first {
            Record::Entry(op) => layout.entry(op),
            Record::Header(op) => layout.header(op),
            Record::Superblock(copy) => (copy * SUPERBLOCK_BYTES, SUPERBLOCK_BYTES),
            Record::Checkpoint { place, part } => {
                (layout.checkpoint(place) + part * CHECKPOINT_RECORD, CHECKPOINT_RECORD)
            }
        };
        env.observe(Observation::ScrubRead { zone, record, records: piece.records as u32, clock: env.monotonic() });
        let io = env.scrub(offset, (bytes * piece.records) as usize);
        if let Some(tour) = &mut self.scrubber.tour {
            tour.reads += 1;
        }
        self.scrubber.reading = Some((io, piece));
    }

    /// Whether everything that the tour covers is still durable.
    fn still_stands(&self, tour: &Tour) -> bool {
        let (entries, headers) = self.journal.zones_durable();
        if self.bugs.on(PlantedBug::ScrubTourStartsOver) && entries > tour.covers.entries {
            return false;
        }
        tour.covers.entries <= entries && tour.covers.headers <= headers
    }

    fn begin_tour(&mut self, env: &mut Env<'_, Self>) {
        let Name { last: Base { op: checkpoint, .. }, length, place, .. } = self.journal.superblock().checkpoint;
        let (mut entries, mut headers) = self.journal.zones_durable();
        if self.amnesia {
            // It may have taken the rest of its log from a disk that returned older entries, so it cannot judge that.
            (entries, headers) = (entries.min(checkpoint), headers.min(checkpoint));
        }
        let entries = entries.saturating_sub(u64::from(self.bugs.on(PlantedBug::ScrubberSkipsTail)));
        let (parts, slots) = (length.div_ceil(CHECKPOINT_RECORD), self.journal.layout().slots);
        let covers = Durable { entries, headers, checkpoint, place, parts, slots };
        self.scrubber.tour = Some(Tour { began: env.monotonic(), covers, reads: 0 });
        self.scrubber.order.begin(covers, || env.random());
        env.observe(Observation::ScrubTourStarted);
        for (zone, records) in (0..).zip(self.scrubber.order.covers()) {
            env.observe(Observation::ScrubTourCovers { zone, records: records as u32 });
        }
    }

    /// Handles the end of a read.
    pub(crate) fn on_scrubbed(&mut self, env: &mut Env<'_, Self>, result: &IoResult<'_>) {
        let (Some((_, piece)), Some(tour)) = (self.scrubber.reading.take(), self.scrubber.tour) else { return };
        let judged = match result {
            IoResult::Read(bytes) if self.still_stands(&tour) => self.check_piece(env, piece, bytes),
            _ => false,
        };
        env.observe(Observation::ScrubReadDone { judged });
        if judged || self.still_needed(piece).records == 0 {
            self.scrubber.order.advance();
            if self.scrubber.order.next().is_none() {
                self.end_tour(env);
            }
        }
        self.write_disk(env);
    }

    fn end_tour(&mut self, env: &mut Env<'_, Self>) {
        if let Some(Tour { began, reads, .. }) = self.scrubber.tour.take() {
            env.observe(Observation::ScrubTourCompleted { duration: env.monotonic() - began, reads });
        }
    }

    /// The part of the piece that no newer checkpoint has taken the place of.
    fn still_needed(&self, piece: Piece) -> Piece {
        let newest = self.journal.superblock().checkpoint;
        let Piece { first, records } = piece;
        match first {
            Record::Entry(op) | Record::Header(op) => {
                let covered = (newest.last.op + 1).saturating_sub(op).min(records);
                let next = op + covered;
                let first = if matches!(first, Record::Entry(_)) { Record::Entry(next) } else { Record::Header(next) };
                Piece { first, records: records - covered }
            }
            // After a restart that found it damaged, nobody knows its content.
            Record::Checkpoint { place, .. }
                if place != newest.place || self.journal.checkpoints.newest().is_none() =>
            {
                Piece { first, records: 0 }
            }
            Record::Superblock(_) | Record::Checkpoint { .. } => piece,
        }
    }

    /// Compares the bytes read with the expected ones. Returns false if those are not known at present.
    fn check_piece(&mut self, env: &mut Env<'_, Self>, piece: Piece, bytes: &[u8]) -> bool {
        if self.still_needed(piece).records < piece.records {
            return false;
        }
        let place = bytes.len() / piece.records as usize;
        for (number, found) in (0..).zip(bytes.chunks_exact(place)) {
            let (record, sound) = match piece.first {
                Record::Entry(op) => (Record::Entry(op + number), self.entry_is_sound(env, op + number, found)),
                Record::Header(op) => (Record::Header(op + number), self.header_is_sound(op + number, found)),
                Record::Superblock(copy) => match self.journal.superblock_is_sound(copy + number, found) {
                    Some(sound) => (Record::Superblock(copy + number), sound),
                    None => return false,
                },
                Record::Checkpoint { place, part } => {
                    let part = part + number;
                    let sound = self.bugs.on(PlantedBug::CheckpointNotScrubbed)
                        || self.journal.checkpoint_part(part).is_none_or(|expected| expected == found);
                    (Record::Checkpoint { place, part }, sound)
                }
            };
            if !sound {
                let (zone, place) = self.journal.layout().place(record);
                env.observe(Observation::ScrubFound { zone, record: place });
                if !self.scrubber.bugs.on(PlantedBug::ScrubFindingIgnored) {
                    self.journal.repair(record);
                }
            }
        }
        true
    }

    fn entry_is_sound(&mut self, env: &mut Env<'_, Self>, op: u64, found: &[u8]) -> bool {
        if self.bugs.on(PlantedBug::ScrubChecksumOnly) {
            return Entry::decode(found).is_some();
        }
        let Some(entry) = self.log.get(op).cloned() else { return true };
        if entry.is_hole() {
            // The read at the start of the replica was wrong, or the damage was overwritten since.
            let read = Entry::decode(found).filter(|read| read.hash == entry.hash).map(Rc::new);
            if read.is_none_or(|read| self.fill_hole(env, read).is_err()) {
                return false;
            }
        }
        let Some(entry) = self.log.get(op) else { return true };
        self.journal.layout().encode_entry(entry, &mut self.scrubber.buffer);
        found == self.scrubber.buffer
    }

    fn header_is_sound(&mut self, op: u64, found: &[u8]) -> bool {
        let Some(entry) = self.log.get(op) else { return true };
        entry.encode_header(&mut self.scrubber.buffer);
        found.starts_with(&self.scrubber.buffer)
    }

    /// Fills a hole with its content.
    fn fill_hole(&mut self, env: &mut Env<'_, Self>, entry: Rc<Entry>) -> Handled {
        let hole = self.log.get(entry.op).filter(|hole| hole.is_hole()).ok_or(RejectReason::Duplicate)?;
        if hole.hash != entry.hash || entry.is_hole() || !entry.verify(self.cluster.replicas, &self.keys) {
            return Err(RejectReason::BadHash);
        }
        let op = entry.op;
        self.log.fill(entry);
        self.scrubber.asked_times = 0;
        env.observe(Observation::Repaired { op });
        if self.status == Status::ViewChange {
            // The new primary has to learn that this replica can now read the entry.
            self.own_do_view_change = None;
            self.send_do_view_change(env);
        }
        Ok(())
    }

    /// Requests the content of the first hole from the other members in turn.
    fn ask_for_content(&mut self, env: &mut Env<'_, Self>) {
        let now = env.monotonic();
        if self.amnesia || now < self.scrubber.asked + self.cluster.heartbeat / 4 {
            return;
        }
        let Some(op) = self.log.first_hole() else { return };
        let turn = self.scrubber.asked_times % self.other_members().max(1);
        let (n, members) = (self.cluster.replicas, self.configuration().members());
        let mut peers = (1..n).map(|step| ReplicaId((self.id.0 + step) % n)).filter(|peer| members.has(*peer));
        let Some(peer) = peers.nth(turn as usize) else { return };
        self.scrubber.asked = now;
        self.scrubber.asked_times += 1;
        env.observe(Observation::ContentRequested { peer, op });
        self.send(env, peer, crate::messages::message::Body::RequestContent { op, hash: self.log.hash_at(op) });
    }

    /// The number of other members.
    fn other_members(&self) -> u64 {
        self.configuration().members().without(ReplicaSet(1 << self.id.0)).len().into()
    }

    /// Handles a request for the content of an entry.
    pub(crate) fn on_request_content(
        &mut self,
        env: &mut Env<'_, Self>,
        from: ReplicaId,
        op: u64,
        hash: EntryHash,
    ) -> Handled {
        if op == 0 || self.cluster.checkpoint_interval == 0 && op > self.journal.layout().slots {
            return Err(RejectReason::BadRange);
        }
        match self.log.get(op) {
            Some(entry) if entry.hash == hash && entry.is_hole() => {}
            Some(entry) if entry.hash == hash => {
                let entry = entry.clone();
                self.send(env, from, crate::messages::message::Body::Content { entry });
            }
            // This replica may have held what its disk has lost, and has held what a checkpoint covers.
            _ if self.amnesia || op <= self.log.base() => {}
            _ => self.send(env, from, crate::messages::message::Body::Nack { op, hash }),
        }
        Ok(())
    }

    /// Handles the content of an entry.
    pub(crate) fn on_content(&mut self, env: &mut Env<'_, Self>, entry: &Rc<Entry>) -> Handled {
        let op = entry.op;
        self.fill_hole(env, entry.clone())?;
        self.journal.repair(Record::Entry(op));
        self.write_disk(env);
        Ok(())
    }

    /// Handles the answer of a replica that never held an entry: requests it from the next one at once.
    pub(crate) fn on_nack(&mut self, env: &mut Env<'_, Self>, op: u64, hash: EntryHash) -> Handled {
        if self.log.first_hole() != Some(op) || self.log.hash_at(op) != hash {
            return Err(RejectReason::Duplicate);
        }
        // After one round over all members, the next request waits for the timer.
        if self.scrubber.interval > 0 && !self.scrubber.asked_times.is_multiple_of(self.other_members()) {
            self.scrubber.asked = 0;
            self.ask_for_content(env);
        }
        Ok(())
    }
}
