//! The exchange of one target's inputs: a numbered sequence of packs, to which any campaign appends.
//!
//! A campaign runs the packs that it has not read before it sends one, and sends only inputs that add a state. So the
//! sequence grows with the states of the target, and not with the number of campaigns or with time. Every
//! [`BASE_EVERY`] packs are folded into a base, and older objects are deleted, so a listing stays short.
//!
//! Every campaign runs every input of the store, and early in a search a quarter of all runs adds a state. So the sequence may
//! grow by one input in [`RUNS_OF_AN_INPUT`] runs of a worker, however many send. The best inputs go first, and the others wait.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use crate::base::files::{self, Existing};
use crate::cases::seeds;
use crate::search::corpus::hash_name;
use crate::search::sharing::inbox::News;
use crate::search::sharing::layout::Inputs;
use crate::search::sharing::ledger::Ledger;
use crate::search::sharing::skipped::Skipped;
use crate::search::sharing::store::{Got, Store};
use crate::stored::packed::Packed;

/// The number of packs from one base to the next.
pub(super) const BASE_EVERY: u64 = 64;
/// The runs of a worker for each input that is sent or received.
pub(super) const RUNS_OF_AN_INPUT: usize = 40;
/// While inputs have to wait, no smaller pack is sent: each costs every campaign a request.
const PACK_INPUTS_MIN: usize = 16;
/// A campaign may send while this many packs have come since it read. More would let the same states be sent more often.
const AHEAD_MAX: usize = 8;
/// The number of batches in a round. A campaign that is still behind after them sends in a later round.
const BATCHES_MAX: u32 = 4;
/// No more packs are added to a batch that has this many bytes, or inputs.
const BATCH_BYTES: usize = 8 << 20;
const BATCH_INPUTS: usize = 8_192;
/// The limits of objects.
const PACK_INPUTS_MAX: usize = 4_096;
const PACK_BYTES_MAX: u64 = 16 << 20;
const BASE_BYTES_MAX: u64 = 32 << 20;
/// The number of objects that are listed. A folder has a few hundred, unless nothing may be deleted.
const LISTED_MAX: usize = 100_000;
/// How often a campaign tries to take the next number, and the longest pause before it tries again.
const TRIES_MAX: u32 = 12;
const PAUSE_MILLISECONDS_MAX: u64 = 200;

/// The numbers of the objects in the store.
#[derive(Default)]
struct Listing {
    packs: BTreeSet<u64>,
    bases: BTreeSet<u64>,
}

impl Listing {
    fn last(&self) -> u64 {
        self.packs.last().max(self.bases.last()).copied().unwrap_or(0)
    }
}

/// How far inputs were read: up to this pack, which was the last one in the store or not.
#[derive(Clone, Copy, Default)]
struct Place {
    pack: u64,
    is_last: bool,
}

/// What a campaign has exchanged.
#[derive(Clone, Copy, Default)]
pub(super) struct Tally {
    /// The inputs that it sent.
    pub sent: usize,
    /// Those that it received.
    pub received: usize,
    /// The time in which a worker ran them.
    pub merging: Duration,
}

/// The exchange of one target.
pub(super) struct Exchange {
    /// Its folder in the store.
    folder: String,
    /// The folder in which the worker looks for batches.
    inbox: PathBuf,
    ledger: Ledger,
    /// How far the worker has run the store's inputs.
    read: Place,
    /// How far it will have with the batch in the inbox.
    pending: Option<Place>,
    /// The number of the last batch.
    batch: u64,
    batches_of_round: u32,
    /// Whether the worker has at some time run all that the store had.
    has_caught_up: bool,
    /// The runs that no input was sent or received for.
    credit: usize,
    bad_bases: BTreeSet<u64>,
    /// What was exchanged so far.
    pub tally: Tally,
}

impl Exchange {
    /// An exchange that has read nothing.
    pub(super) fn new(folder: String, inbox: PathBuf) -> Self {
        Exchange {
            folder,
            inbox,
            ledger: Ledger::default(),
            read: Place::default(),
            pending: None,
            batch: 0,
            batches_of_round: 0,
            has_caught_up: false,
            credit: 0,
            bad_bases: BTreeSet::new(),
            tally: Tally::default(),
        }
    }

    /// Takes in what a worker has learned. Returns true if it has run the batch, so that the round can go on.
    pub(super) fn hear(&mut self, news: News) -> bool {
        self.credit += news.runs;
        news.arrived.into_iter().for_each(|reach| self.ledger.store(reach));
        news.own.into_iter().for_each(|reach| self.ledger.offer(reach));
        let Some((_, time)) = news.merged.filter(|(batch, _)| *batch == self.batch) else { return false };
        let Some(place) = self.pending.take() else { return false };
        // If the file stays, the next worker runs it once more.
        let _ = std::fs::remove_file(self.inbox.join(self.batch.to_string()));
        self.tally.merging += time;
        self.advance(place);
        true
    }

    fn advance(&mut self, place: Place) {
        self.read = place;
        self.has_caught_up |= place.is_last;
    }

    /// Begins a round.
    pub(super) fn begin_round(&mut self) {
        self.batches_of_round = 0;
    }

    /// Goes on with the round: hands the worker what it has not run, or else sends. `before_batch` is called before the
    /// worker gets inputs.
    pub(super) fn go_on(
        &mut self,
        store: &Store,
        skipped: &mut Skipped,
        before_batch: impl FnOnce(&mut Skipped),
    ) -> io::Result<()> {
        while self.pending.is_none() {
            let listing = self.list(store, skipped)?;
            let unread = listing.packs.range(self.read.pack + 1..).count();
            let ahead_max = if self.batches_of_round > 0 && self.read.is_last { AHEAD_MAX } else { 0 };
            if unread <= ahead_max && self.base_to_read(&listing).is_none() {
                self.has_caught_up = true;
                let allowed = self.credit / RUNS_OF_AN_INPUT;
                if allowed >= self.unsent().min(PACK_INPUTS_MIN) {
                    self.send(store, skipped, listing.last(), allowed)?;
                }
                return self.fold(store, &listing);
            }
            if self.batches_of_round == BATCHES_MAX {
                return self.fold(store, &listing);
            }
            self.batches_of_round += 1;
            let (batch, place) = self.fetch(store, skipped, &listing)?;
            if !batch.inputs.is_empty() {
                before_batch(skipped);
                return self.hand_over(&batch, place);
            }
            self.advance(place);
        }
        Ok(())
    }

    /// Sends all that is due, without a worker. A campaign that is far behind keeps it, since the store probably has those states.
    pub(super) fn last_round(&mut self, store: &Store, skipped: &mut Skipped) -> io::Result<()> {
        if self.unsent() == 0 {
            return Ok(());
        }
        let last = self.list(store, skipped)?.last();
        let is_near = last - self.read.pack <= if self.has_caught_up { BASE_EVERY } else { 0 };
        if is_near { self.send(store, skipped, last, usize::MAX) } else { Ok(()) }
    }

    /// The number of inputs that are due.
    pub(super) fn unsent(&mut self) -> usize {
        self.ledger.due().len()
    }

    fn key(&self, object: Inputs) -> String {
        format!("{}/{}", self.folder, object.name())
    }

    fn list(&mut self, store: &Store, skipped: &mut Skipped) -> io::Result<Listing> {
        let mut listing = Listing::default();
        for object in store.list(&self.folder, LISTED_MAX)? {
            match Inputs::parse(&object.name) {
                Some(Inputs::Pack(number)) => drop(listing.packs.insert(number)),
                Some(Inputs::Base(number)) => drop(listing.bases.insert(number)),
                None => skipped.add_foreign(&self.folder, &object.name),
            }
        }
        // Somebody has emptied the store.
        if listing.last() < self.read.pack {
            self.ledger.forget_store();
            self.bad_bases.clear();
            self.read = Place::default();
        }
        Ok(listing)
    }

    /// The newest base, if packs that it stands for may have been deleted before they were read.
    fn base_to_read(&self, listing: &Listing) -> Option<u64> {
        listing.bases.range(self.read.pack + BASE_EVERY..).rfind(|base| !self.bad_bases.contains(base)).copied()
    }

    /// The next inputs that the worker has not run.
    fn fetch(&mut self, store: &Store, skipped: &mut Skipped, listing: &Listing) -> io::Result<(Packed, Place)> {
        let (mut batch, mut place) = (Packed::default(), Place { pack: self.read.pack, is_last: false });
        if let Some(base) = self.base_to_read(listing) {
            if self.add(store, skipped, Inputs::Base(base), &mut batch)? != Some(true) {
                self.bad_bases.insert(base);
                return Ok((batch, place));
            }
            place.pack = base;
        }
        for (count, pack) in (0..).zip(listing.packs.range(place.pack + 1..)) {
            let is_full =
                count == 2 * BASE_EVERY || batch.inputs.len() >= BATCH_INPUTS || batch.input_bytes() >= BATCH_BYTES;
            // A pack that is gone is in a new base, which the next listing has.
            if is_full || self.add(store, skipped, Inputs::Pack(*pack), &mut batch)?.is_none() {
                return Ok((batch, place));
            }
            place.pack = *pack;
        }
        Ok((batch, Place { is_last: true, ..place }))
    }

    /// Adds the unknown inputs of an object to a batch. Returns whether the object is sound, or `None` if it is gone.
    fn add(
        &self,
        store: &Store,
        skipped: &mut Skipped,
        object: Inputs,
        batch: &mut Packed,
    ) -> io::Result<Option<bool>> {
        let is_pack = matches!(object, Inputs::Pack(_));
        let packed = match store.get(&self.key(object), if is_pack { PACK_BYTES_MAX } else { BASE_BYTES_MAX })? {
            Got::Gone => return Ok(None),
            Got::Unreadable(why) => Err(why),
            Got::Bytes(bytes) => Packed::decode(&bytes).map_err(|error| error.to_string()),
        };
        match packed {
            Ok(packed) if is_pack && packed.inputs.len() > PACK_INPUTS_MAX => {
                skipped.add(&self.folder, &object.name(), &format!("more than {PACK_INPUTS_MAX} inputs"));
            }
            Ok(packed) => {
                let named = packed.inputs.into_values().map(|input| (hash_name(&input), input));
                batch.inputs.extend(named.filter(|(hash, _)| !self.ledger.has(hash)));
                return Ok(Some(true));
            }
            // The advice after the reason is for a file of the user's own.
            Err(why) => skipped.add(&self.folder, &object.name(), why.split(';').next().unwrap_or_default()),
        }
        Ok(Some(false))
    }

    fn hand_over(&mut self, batch: &Packed, place: Place) -> io::Result<()> {
        let file = self.inbox.join((self.batch + 1).to_string());
        files::write(&file, Existing::Own, &batch.encode().map_err(io::Error::other)?)
            .map_err(|error| io::Error::other(format!("cannot write {}: {error}", file.display())))?;
        (self.batch, self.pending) = (self.batch + 1, Some(place));
        self.tally.received += batch.inputs.len();
        self.credit = self.credit.saturating_sub(batch.inputs.len() * RUNS_OF_AN_INPUT);
        Ok(())
    }

    /// Appends up to `allowed` inputs that are due after the object `last`. If others keep taking the next number, they stay due.
    fn send(&mut self, store: &Store, skipped: &mut Skipped, mut last: u64, mut allowed: usize) -> io::Result<()> {
        let mut tries = 0;
        while self.unsent().min(allowed) > 0 && tries < TRIES_MAX {
            let due = self.ledger.due().iter().take(allowed.min(PACK_INPUTS_MAX));
            let count = due.len();
            let pack = Packed { inputs: due.map(|reach| (hash_name(&reach.input), reach.input.clone())).collect() };
            if store.create(&self.key(Inputs::Pack(last + 1)), &pack.encode().map_err(io::Error::other)?)? {
                self.ledger.sent(count);
                allowed -= count;
                self.credit = self.credit.saturating_sub(count * RUNS_OF_AN_INPUT);
                self.tally.sent += pack.inputs.len();
                self.read.pack += u64::from(self.read.pack == last);
                last += 1;
            } else {
                tries += 1;
                std::thread::sleep(Duration::from_millis(seeds::fresh() % PAUSE_MILLISECONDS_MAX));
                last = self.list(store, skipped)?.last();
            }
        }
        Ok(())
    }

    /// Writes a base if one is due. Whoever writes it deletes what the base before it stands for.
    fn fold(&self, store: &Store, listing: &Listing) -> io::Result<()> {
        let number = self.read.pack / BASE_EVERY * BASE_EVERY;
        if number <= listing.bases.last().copied().unwrap_or(0) {
            return Ok(());
        }
        let base = self.ledger.base().encode().ok().filter(|base| base.len() as u64 <= BASE_BYTES_MAX);
        let base = base.ok_or_else(|| io::Error::other(format!("{} has too many inputs for a base", self.folder)))?;
        if !store.create(&self.key(Inputs::Base(number)), &base)? {
            return Ok(());
        }
        let before = number - BASE_EVERY;
        let packs = listing.packs.range(..=before).copied().map(Inputs::Pack);
        let old = packs.chain(listing.bases.range(..before).copied().map(Inputs::Base));
        old.take(16 * BASE_EVERY as usize).try_for_each(|object| store.delete(&self.key(object)))
    }
}
