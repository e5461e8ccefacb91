//! Which campaigns work on a target now, so that each can take its part of the search (`mutator/focus.rs`).
//!
//! A campaign renews its seat in every round, and derives its focus from the seats that it sees. Campaigns need not agree: a wrong
//! view only makes some parts get more time than others.

use std::io;
use std::num::NonZeroU16;
use std::path::PathBuf;
use std::time::Duration;

use crate::base::files::{self, Existing};
use crate::cases::seeds;
use crate::search::mutator::focus::{Focus, PARTS};
use crate::search::sharing::layout::Seat;
use crate::search::sharing::skipped::Skipped;
use crate::search::sharing::store::Store;

/// Further campaigns take no seat and a random part, so a listing stays short in a fleet of any size.
pub(super) const SEATS_MAX: usize = 16;
/// The number of objects that are listed.
const LISTED_MAX: usize = 4 * SEATS_MAX;
/// A seat is given up if it was not renewed for so many rounds and seconds. The seconds are for slow stores and unequal clocks.
const ROUNDS_MAX: u64 = 2;
const SECONDS_MORE: u64 = 30;

/// A campaign's seat among the others.
pub(super) struct Seats {
    own: Seat,
    /// The folder of each target's seats.
    folders: Vec<String>,
    /// The target at which the store may have the seat.
    taken: Option<usize>,
    /// The file from which the workers read the focus, and what it says.
    file: PathBuf,
    focus: Focus,
}

impl Seats {
    /// For a campaign with so many workers and a round `every` so often.
    pub(super) fn new(jobs: usize, every: Duration, folders: Vec<String>, file: PathBuf) -> Self {
        let jobs = NonZeroU16::new(jobs.try_into().unwrap_or(u16::MAX)).unwrap_or(NonZeroU16::MIN);
        let own = Seat { random: seeds::fresh(), jobs, every: every.as_secs().try_into().unwrap_or(u16::MAX) };
        Seats { own, folders, taken: None, file, focus: Focus::default() }
    }

    /// Renews the seat at a target, and tells the workers their focus. Without the store, that is the whole search.
    pub(super) fn round(&mut self, target: usize, store: &Store, skipped: &mut Skipped) -> io::Result<()> {
        let renewed = self.renew(target, store, skipped);
        let focus = renewed.as_ref().cloned().unwrap_or_default();
        if focus != self.focus {
            files::write(&self.file, Existing::Own, &serde_json::to_vec(&focus)?)
                .map_err(|error| io::Error::other(format!("cannot write {}: {error}", self.file.display())))?;
            self.focus = focus;
        }
        renewed.map(drop)
    }

    /// Gives up the seat. If that fails, it expires.
    pub(super) fn leave(&mut self, store: &Store) {
        if let Some(target) = self.taken.take() {
            let _ = store.delete(&self.key(target, self.own));
        }
    }

    fn key(&self, target: usize, seat: Seat) -> String {
        format!("{}/{}", self.folders[target], seat.name())
    }

    fn renew(&mut self, target: usize, store: &Store, skipped: &mut Skipped) -> io::Result<Focus> {
        if self.taken != Some(target) {
            self.leave(store);
        }
        let others = self.others(target, store, skipped)?;
        let (before, after) = others.split_at(others.partition_point(|seat| *seat < self.own));
        if before.len() >= SEATS_MAX {
            self.leave(store);
            let part = self.own.random % PARTS;
            return Ok(Focus::of(part..part + 1, PARTS));
        }
        self.taken = Some(target);
        store.put(&self.key(target, self.own), b"")?;
        let jobs = |seats: &[Seat]| seats.iter().map(|seat| u64::from(seat.jobs.get())).sum::<u64>();
        let end = jobs(before) + jobs(&[self.own]);
        Ok(Focus::of(jobs(before)..end, end + jobs(after)))
    }

    /// The seats of the other campaigns, in order. Those that have expired are deleted.
    fn others(&self, target: usize, store: &Store, skipped: &mut Skipped) -> io::Result<Vec<Seat>> {
        let (folder, mut others, mut expired) = (&self.folders[target], Vec::new(), Vec::new());
        for object in store.list(folder, LISTED_MAX)? {
            let age = object.modified.elapsed().unwrap_or_else(|ahead| ahead.duration()).as_secs();
            match Seat::parse(&object.name) {
                None => skipped.add_foreign(folder, &object.name),
                Some(seat) if seat == self.own => {}
                Some(seat) if age <= ROUNDS_MAX * u64::from(seat.every) + SECONDS_MORE => others.push(seat),
                Some(seat) => expired.push(seat),
            }
        }
        let failed = expired.into_iter().find_map(|seat| Some((seat, store.delete(&self.key(target, seat)).err()?)));
        if let Some((seat, error)) = failed {
            skipped.add(folder, &seat.name(), &format!("expired, and cannot be deleted: {error}"));
        }
        others.sort();
        Ok(others)
    }
}
