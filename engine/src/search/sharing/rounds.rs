//! The thread that talks to the store, so that a slow store never holds up a campaign: when a round is due, and what is
//! said when one fails.

use std::io;
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use crate::base::terminal::{DOUBTFUL, count, grouped, styled};
use crate::base::text;
use crate::campaigns::campaign_log::{self, Counted, Record};
use crate::cases::seeds;
use crate::search::sharing::findings::Findings;
use crate::search::sharing::inbox::News;
use crate::search::sharing::inputs::{Exchange, Tally};
use crate::search::sharing::seats::Seats;
use crate::search::sharing::short_log::ShortLog;
use crate::search::sharing::skipped::Skipped;
use crate::search::sharing::store::Store;

/// The longest time until a new finding is noticed.
const TICK: Duration = Duration::from_millis(100);
/// The letters of a store's error that are shown.
const LETTERS_MAX: usize = 600;

/// What a campaign tells the thread. The thread drops a sender when it has done what was asked.
pub(super) enum Event {
    /// The turn of this target begins.
    Turn(usize, Sender<()>),
    /// A worker of this target has news.
    News(usize, News),
    /// The workers have ended.
    LastRound(Sender<()>),
    /// Findings may have been minimized, and the campaign ends.
    Leave(Sender<()>),
}

/// An error of a store in one line that is safe to print.
pub(super) fn words(error: &io::Error) -> String {
    let line = error.to_string().split_whitespace().collect::<Vec<_>>().join(" ");
    text::printable(&line.chars().take(LETTERS_MAX).collect::<String>())
}

/// The state of the thread.
pub(super) struct Rounds {
    pub store: Store,
    pub every: Duration,
    /// One for each target.
    pub exchanges: Vec<Exchange>,
    pub seats: Seats,
    pub findings: Findings,
    pub log: ShortLog,
    /// The lines that the campaign writes to its log.
    pub lines: Receiver<Vec<u8>>,
    /// Lines for the user.
    pub told: Sender<String>,
    pub skipped: Skipped,
    /// Whether the last round failed.
    pub is_away: bool,
    pub count: usize,
}

impl Rounds {
    /// Works until the campaign leaves. `directory` is its data directory.
    pub(super) fn run(mut self, directory: &Path, events: &Receiver<Event>) {
        for line in campaign_log::read(directory).into_iter().flatten() {
            if let Some(file) = file_of(&line.record) {
                self.findings.add(file, false);
            }
        }
        let (mut target, mut next) = (None, Instant::now());
        loop {
            let event = events.recv_timeout(TICK);
            let has_found = self.read_lines();
            match event {
                Ok(Event::Turn(index, _done)) => {
                    target = Some(index);
                    self.round(index);
                    next = Instant::now() + self.pause();
                }
                Ok(Event::News(index, news)) => {
                    if self.exchanges[index].hear(news) {
                        let result = self.go_on(index);
                        self.conclude(result, false);
                    }
                }
                Ok(Event::LastRound(_done)) => {
                    target = None;
                    self.last_round();
                }
                Ok(Event::Leave(_done)) => return self.leave(),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            if let Some(index) = target.filter(|_| Instant::now() >= next) {
                self.round(index);
                next = Instant::now() + self.pause();
            } else if has_found && !self.is_away {
                // The machine may be gone by the next round.
                let result = self.findings.exchange(&self.store, &mut self.skipped);
                self.conclude(result, false);
            }
        }
    }

    /// The time to the next round. It varies, so that campaigns that began together do not stay in step.
    fn pause(&self) -> Duration {
        self.every.mul_f64(0.5 + (seeds::fresh() % 1_000) as f64 / 1_000.0)
    }

    /// Takes in the new lines of the log. Returns whether one names a failure file.
    fn read_lines(&mut self) -> bool {
        let mut has_found = false;
        for written in self.lines.try_iter() {
            let Ok(line) = serde_json::from_slice::<Counted>(&written) else { continue };
            if let Some(file) = file_of(&line.line.record) {
                self.findings.add(file, true);
                has_found = true;
            }
            self.log.add(line, &written);
        }
        has_found
    }

    fn round(&mut self, index: usize) {
        self.exchanges[index].begin_round();
        self.exchange(|rounds| rounds.go_on(index).and(rounds.seats.round(index, &rounds.store, &mut rounds.skipped)));
    }

    fn last_round(&mut self) {
        self.exchange(|Rounds { exchanges, store, skipped, .. }| {
            exchanges.iter_mut().try_for_each(|exchange| exchange.last_round(store, skipped))
        });
        if !self.is_away {
            self.seats.leave(&self.store);
        }
    }

    /// A round, in the order of importance. A part that fails does not keep the others from being tried.
    fn exchange(&mut self, inputs: impl FnOnce(&mut Self) -> io::Result<()>) {
        self.count += 1;
        self.log.keep();
        let results =
            [self.findings.exchange(&self.store, &mut self.skipped), inputs(self), self.log.send(&self.store)];
        self.conclude(results.into_iter().collect(), true);
    }

    fn go_on(&mut self, index: usize) -> io::Result<()> {
        let Rounds { exchanges, store, skipped, findings, .. } = self;
        // An input may show a cause that was saved since the round began. The next round reports an error.
        exchanges[index].go_on(store, skipped, |skipped| drop(findings.exchange(store, skipped)))
    }

    /// Tells of skipped objects, and once that the store is away. Only a whole round shows that it is back.
    pub(super) fn conclude(&mut self, result: io::Result<()>, is_whole: bool) {
        let url = self.store.url();
        let change = match result {
            Err(error) if !self.is_away => Some(format!(
                "{} cannot share through {url}: {}; the search goes on, and what is not sent is sent later",
                styled(DOUBTFUL, "warning:"),
                words(&error)
            )),
            Ok(()) if self.is_away && is_whole => Some(format!("sharing through {url} works again")),
            _ => None,
        };
        self.is_away ^= change.is_some();
        self.skipped.warning(url).into_iter().chain(change).for_each(|line| drop(self.told.send(line)));
    }

    fn leave(&mut self) {
        if !self.is_away && self.findings.has_saved() {
            let result = self.findings.exchange(&self.store, &mut self.skipped);
            self.conclude(result, false);
        }
        let sum = |of: fn(&Tally) -> usize| self.exchanges.iter().map(|exchange| of(&exchange.tally)).sum::<usize>();
        let merging: Duration = self.exchanges.iter().map(|exchange| exchange.tally.merging).sum();
        let files = |inputs, findings| {
            format!("{} and {}", count(inputs, "input", "inputs"), count(findings, "finding", "findings"))
        };
        let [requests, sent, received] = self.store.traffic();
        let _ = self.told.send(format!(
            "shared through {}: {}, {}; sent {} ({} bytes); received {} ({} bytes), run in {:.1} s",
            self.store.url(),
            count(self.count, "round", "rounds"),
            count(requests as usize, "request", "requests"),
            files(sum(|tally| tally.sent), self.findings.tally.0),
            grouped(sent),
            files(sum(|tally| tally.received), self.findings.tally.1),
            grouped(received),
            merging.as_secs_f64()
        ));
        let unsent = (self.exchanges.iter_mut().map(Exchange::unsent).sum(), self.findings.unsent());
        if unsent != (0, 0) {
            let _ = self.told.send(format!(
                "{} up to {} are not in the store; the next campaign that shares from this data directory sends them",
                styled(DOUBTFUL, "warning:"),
                files(unsent.0, unsent.1)
            ));
        }
    }
}

/// The failure file that a record names.
fn file_of(record: &Record) -> Option<&Path> {
    match record {
        Record::Found { finding, .. } => Some(&finding.file),
        Record::Died { file, .. } => file.as_deref(),
        _ => None,
    }
}
