//! Campaigns on many machines that share a store: a folder or a bucket. There is no coordinator, and no campaign waits for
//! another.
//!
//! In a round (`rounds.rs`), a campaign exchanges findings (`findings.rs`) and inputs (`inputs.rs`, `ledger.rs`), and replaces its
//! log (`short_log.rs`) and its seat (`seats.rs`). A worker runs what arrives (`inbox.rs`). `fleet.rs` copies findings and logs for
//! those who watch.
//!
//! The store is untrusted. Its inputs and cases run only in workers, under their limits.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::base::error::Error;
use crate::base::terminal::{DOUBTFUL, styled, tell};
use crate::base::{files, system_file};
use crate::search::targets::Target;
use crate::stored::kmb::cluster_id::ClusterId;
use findings::Findings;
use inbox::News;
use inputs::Exchange;
use rounds::{Event, Rounds};
use seats::Seats;
use short_log::ShortLog;
use skipped::Skipped;
use store::{Got, Store};

mod findings;
pub mod fleet;
pub mod inbox;
mod inputs;
mod layout;
mod ledger;
mod rounds;
mod seats;
mod short_log;
mod skipped;
mod store;

/// How long the first turn of a target waits for the store's inputs.
const FIRST_ROUND_MAX: Duration = Duration::from_secs(3);
/// How long a campaign waits for its last round. Kubernetes kills a pod 30 s after it has asked it to end.
const LAST_ROUND_MAX: Duration = Duration::from_secs(25);
/// A campaign ends if its store has answered no write within so many rounds,
const PATIENCE_ROUNDS: u32 = 5;
/// and within this time. That outlasts the restart of a store, and does not waste a night on a wrong region or missing keys.
const PATIENCE_MIN: Duration = Duration::from_mins(2);
/// The name of the file with the focus.
const FOCUS: &str = "focus";

/// A campaign, as far as sharing depends on it.
pub struct Member<'a> {
    /// Its name.
    pub name: &'a str,
    /// The name of the system under test.
    pub system: &'a str,
    /// The planted bugs that are switched on.
    pub bugs: &'a [String],
    /// The fuzz targets.
    pub targets: &'a [Target],
    /// The file from which the only target was read, if there is one.
    pub scenario_file: Option<&'a Path>,
    /// The data directory.
    pub directory: &'a Path,
    /// The number of workers.
    pub jobs: usize,
}

/// A campaign's connection to the others.
pub struct Sharing {
    url: String,
    group: String,
    events: Sender<Event>,
    lines: Sender<Vec<u8>>,
    told: std::sync::Mutex<Receiver<String>>,
    /// Has the inbox of each target, and the focus.
    scratch: TempDir,
    is_reached: Arc<AtomicBool>,
    /// Why the first request failed, if it did.
    first_error: String,
    /// The time by which the store has to be reached.
    deadline: Instant,
}

impl Sharing {
    /// Joins the campaigns that share the store at `url`, with a round `every` so often on average.
    ///
    /// # Errors
    /// If the URL is wrong, or the store refuses. One that cannot be reached is tried again in each round: see
    /// [`Sharing::never_reached`].
    pub fn join(url: &str, every: Duration, member: &Member<'_>) -> Result<Self, Error> {
        let store = Store::at(url)?;
        let url = store.url().to_string();
        let probed = match probe(&store) {
            Err(error) if matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::NotFound) => {
                return Err(cannot_share(&url, &rounds::words(&error)));
            }
            other => other,
        };
        let (is_reached, first_error) = (store.reached(), probed.as_ref().err().map_or_default(rounds::words));
        let deadline = Instant::now() + every.saturating_mul(PATIENCE_ROUNDS).max(PATIENCE_MIN);
        let temporary = std::env::temp_dir();
        let no_room = |error| Error::io("write to", &temporary, &error, "set TMPDIR to another folder");
        let scratch = files::temporary().tempdir_in(&temporary).map_err(no_room)?;
        let group =
            layout::group(member.system, member.bugs, further_cluster(&store, &probed, member.system).as_deref());
        let text = member.scenario_file.map(|file| files::read_toml(file, "a scenario file")).transpose()?;
        let (mut exchanges, mut folders) = (Vec::new(), Vec::new());
        for (index, target) in member.targets.iter().enumerate() {
            let inbox = scratch.path().join(index.to_string());
            std::fs::create_dir(&inbox).map_err(no_room)?;
            let [inputs, seats] = layout::folders(&group, target, text.as_deref().unwrap_or_default());
            exchanges.push(Exchange::new(inputs, inbox));
            folders.push(seats);
        }
        let ((events, heard), (lines, written), (teller, told)) = (channel(), channel(), channel());
        let directory = member.directory.to_path_buf();
        let mut rounds = Rounds {
            store,
            every,
            exchanges,
            seats: Seats::new(member.jobs, every, folders, scratch.path().join(FOCUS)),
            findings: Findings::new(directory.clone(), group.clone()),
            log: ShortLog::new(member.name, &directory, every),
            lines: written,
            told: teller,
            skipped: Skipped::default(),
            is_away: false,
            count: 0,
        };
        rounds.conclude(probed, false);
        std::thread::spawn(move || rounds.run(&directory, &heard));
        Ok(Sharing { url, group, events, lines, told: told.into(), scratch, is_reached, first_error, deadline })
    }

    /// An error if the store has not answered a single write. It is then no outage, but a wrong address, region or key.
    pub fn never_reached(&self) -> Option<Error> {
        let error = || cannot_share(&self.url, &format!("it has never answered ({})", self.first_error));
        (!self.is_reached.load(Ordering::Relaxed)).then(error)
    }

    /// The same error, once the campaign has waited long enough.
    pub(crate) fn overdue(&self, now: Instant) -> Option<Error> {
        self.never_reached().filter(|_| now > self.deadline)
    }

    /// Where the campaign's log sends its lines.
    pub(crate) fn lines(&self) -> Sender<Vec<u8>> {
        self.lines.clone()
    }

    /// The folder in which a worker finds the inputs that arrive for a target.
    pub(crate) fn inbox(&self, target: usize) -> PathBuf {
        self.scratch.path().join(target.to_string())
    }

    /// The name of all that is about its system in the store.
    pub(crate) fn group(&self) -> String {
        self.group.clone()
    }

    /// The file in which workers find the campaign's focus.
    pub(crate) fn focus(&self) -> PathBuf {
        self.scratch.path().join(FOCUS)
    }

    /// Whether a file of the data directory is a finding of another campaign.
    pub(crate) fn has_received(&self, file: &Path) -> bool {
        file.file_name().is_some_and(|name| name.to_string_lossy().starts_with(&layout::received(&self.group)))
    }

    /// Begins a round for the target whose turn begins. Before its first turn, this waits a moment for the round.
    pub(crate) fn begin_turn(&self, target: usize, is_first: bool) {
        self.ask(|done| Event::Turn(target, done), if is_first { FIRST_ROUND_MAX } else { Duration::ZERO });
    }

    /// Passes on what a worker of a target has learned.
    pub(crate) fn hear(&self, target: usize, news: News) {
        let _ = self.events.send(Event::News(target, news));
    }

    /// The lines for the user since the last call.
    pub(crate) fn take_lines(&self) -> Vec<String> {
        self.told.lock().map_or_default(|told| told.try_iter().collect())
    }

    /// Sends what the workers left. Returns false if the store does not answer in time.
    pub fn last_round(&self) -> bool {
        self.wait_for(Event::LastRound)
    }

    /// Sends minimized findings, and says what was exchanged.
    pub fn leave(self) {
        self.wait_for(Event::Leave);
    }

    fn wait_for(&self, event: fn(Sender<()>) -> Event) -> bool {
        let is_done = self.ask(event, LAST_ROUND_MAX);
        self.take_lines().iter().for_each(|line| tell(line));
        if !is_done {
            tell(&format!(
                "{} {} does not answer; the next campaign that shares from this data directory sends what it lacks",
                styled(DOUBTFUL, "warning:"),
                self.url
            ));
        }
        is_done
    }

    /// Returns whether the thread has handled the event in time.
    fn ask(&self, event: impl FnOnce(Sender<()>) -> Event, time: Duration) -> bool {
        let (done, waiting) = channel();
        self.events.send(event(done)).is_ok() && waiting.recv_timeout(time) != Err(RecvTimeoutError::Timeout)
    }
}

fn cannot_share(url: &str, why: &str) -> Error {
    Error::Io(format!("cannot share through {url}: {why}; check --share and the access to it"))
}

/// The path of the tested cluster, if the store has had another one first. A store that is away cannot say so.
fn further_cluster(store: &Store, probed: &io::Result<()>, system: &str) -> Option<String> {
    let own = ClusterId::named().filter(|_| probed.is_ok() && system == system_file::SYSTEM)?.file;
    store.create(layout::FIRST_CLUSTER, own.as_bytes()).ok()?;
    matches!(store.get(layout::FIRST_CLUSTER, 4096), Ok(Got::Bytes(first)) if first != own.as_bytes()).then_some(own)
}

/// Tests that the store can be written, and that it creates an object only once.
fn probe(store: &Store) -> io::Result<()> {
    store.prepare(layout::ROOT)?;
    if store.create(layout::PROBE, b"vopr\n")? && store.create(layout::PROBE, b"vopr\n")? {
        return Err(io::Error::new(ErrorKind::PermissionDenied, "it ignores conditional writes (If-None-Match)"));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
