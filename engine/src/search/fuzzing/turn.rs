//! One turn of a target in a campaign: starts the workers, adds up their results, and ends the turn.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use crate::base::error::Error;
use crate::base::files::try_to_write;
use crate::base::terminal::{BAD, DOUBTFUL, GOOD, Progress, grouped, shown_rate, styled};
use crate::base::text;
use crate::campaigns::finding::Finding;
use crate::campaigns::unchecked::Unchecked;
use crate::cases::cause::Cause;
use crate::cases::crash;
use crate::cases::headline::headline;
use crate::cases::violation::BrokenRule;
use crate::execute::tally::Tally;
use crate::search::corpus::hash_name;
use crate::search::fuzzing::campaign::{Campaign, Known, Running, files_in};
use crate::search::fuzzing::process::{Event, PATIENCE, Process, Start};
use crate::search::fuzzing::worker::Search;
use crate::search::fuzzing::{Death, Report, Status, head};
use crate::search::order::{self, Order};
use crate::search::ranking::head_file;
use crate::search::sharing::Sharing;
use crate::search::targets::Target;
use crate::stored::by_system::system_folder;
use crate::stored::kmb::Failure;
use crate::systems::Wording;

/// After so long without a result, the progress line says that the campaign is still at work.
const LONG_RUN_SECONDS: u64 = 30;
/// The number of workers in a row that may die before they run an input.
const FRUITLESS_MAX: u32 = 10;
/// How long a turn waits at most for its last runs.
const GRACE_MAX: Duration = Duration::from_mins(1);
/// The interval at which the files of the corpus are counted.
const COUNT_EVERY: Duration = Duration::from_secs(2);
/// The interval at which progress is written to the log.
const NOTE_EVERY: Duration = Duration::from_secs(10);

/// The parameters of a turn.
#[derive(Clone, Copy)]
pub struct Turn {
    /// The index of the turn in the campaign.
    pub number: usize,
    /// The index of the target.
    pub index: usize,
    /// The time limit.
    pub time: Option<Duration>,
    /// The number of inputs for all workers together.
    pub runs: Option<u64>,
}

#[derive(Default)]
struct Slot {
    process: Option<Process>,
    /// The runs of the earlier processes of this slot.
    runs_before: u64,
    /// The runs that are added to its share, since they repeat the corpus after a known crash.
    repeated: u64,
    /// What its present process has reported.
    runs: u64,
    violated: u64,
    done: bool,
    /// The input that took too long, while a new process tries it again.
    second_try: Option<Vec<u8>>,
    /// What its set-up of servers waits for, while one goes on.
    awaited: Option<String>,
}

struct Workers<'r, 'c> {
    turn: Turn,
    running: &'r mut Running<'c>,
    target: &'c Target,
    corpus: PathBuf,
    started: Instant,
    /// The time of the target's earlier turns.
    before: Duration,
    slots: Vec<Slot>,
    events: Sender<(usize, Event)>,
    last_new: Instant,
    last_run: Instant,
    counted: Option<Instant>,
    /// When the corpus was last tested for being writable.
    corpus_checked: Option<Instant>,
    /// Whether the corpus is no longer writable. The warning is printed once.
    corpus_unwritable: bool,
    noted: Option<Instant>,
    leaving: Option<Instant>,
    /// How many workers in a row died before they ran an input.
    fruitless: u32,
}

impl Turn {
    /// Runs the turn until its time is over, its inputs are used up, or `stop` is set.
    pub fn run(self, running: &mut Running<'_>, stop: &AtomicBool) -> Result<(), Error> {
        let campaign = running.campaign;
        let target = &campaign.targets[self.index];
        let (events, received) = channel();
        let started = Instant::now();
        let before = running.summary.shares[self.index].elapsed;
        let mut workers = Workers {
            turn: self,
            running,
            target,
            corpus: campaign.corpus(target),
            started,
            before,
            slots: Vec::new(),
            events,
            last_new: started,
            last_run: started,
            counted: None,
            corpus_checked: None,
            corpus_unwritable: false,
            noted: None,
            leaving: None,
            fruitless: 0,
        };
        for number in 0..campaign.jobs.max(1) {
            workers.slots.push(Slot::default());
            workers.start(number)?;
        }
        workers.follow(&received, stop)
    }

    /// The number of inputs for worker `number`. The shares of all workers add up to the total.
    fn share(&self, campaign: &Campaign, number: usize) -> Option<u64> {
        let jobs = campaign.jobs.max(1) as u64;
        self.runs.map(|runs| runs / jobs + u64::from((number as u64) < runs % jobs))
    }
}

impl Workers<'_, '_> {
    /// Starts a worker, or restarts it after its process died.
    fn start(&mut self, number: usize) -> Result<(), Error> {
        let campaign = self.running.campaign;
        let Slot { runs_before, repeated, .. } = self.slots[number];
        let left =
            self.turn.share(campaign, number).map(|runs| runs.saturating_add(repeated).saturating_sub(runs_before));
        let time_left = self.turn.time.map(|time| time.saturating_sub(self.started.elapsed()));
        if self.slots[number].second_try.is_none() && (left == Some(0) || time_left == Some(Duration::ZERO)) {
            self.slots[number].done = true;
            return Ok(());
        }
        let process = (self.turn.number as u64 * 1_000 + self.running.deaths()) * 1_000 + number as u64;
        let seed = crate::cases::seeds::mix(campaign.seed, &self.target.name, process) as u32;
        let Running { scratch, seeds, summary, known, tolerance, sharing, shut_out, .. } = &*self.running;
        let last_input = scratch.path().join(format!("last-{number}"));
        let found = summary.findings.iter().map(|finding| &finding.file).chain(known.iter().map(|known| &known.file));
        let mut corpora = vec![OsString::from(&self.corpus)];
        corpora.extend(seeds[self.turn.index].folders().iter().map(OsString::from));
        let search = Search {
            toward: self.target.toward.as_ref().map(ToString::to_string),
            output_dir: campaign.output_directory.clone().into(),
            corpora,
            shared: campaign.jobs > 1,
            last_input: last_input.clone().into(),
            best: (!self.target.system.is_described()).then(|| self.head_part(number).into()),
            head: (number == 0).then(|| self.head().into()),
            shut_out: shut_out.clone(),
            second_try: self.slots[number].second_try.clone(),
            // libFuzzer chooses a seed itself if the seed is 0.
            seed: seed.max(1),
            runs: left,
            time: time_left,
            megabytes: tolerance.limits.megabytes,
            stop_on_first: campaign.stop_on_first,
            found: found.map(OsString::from).collect(),
            not_saved: Vec::new(),
            group: sharing.map_or_default(Sharing::group),
            focus: sharing.map(|sharing| sharing.focus().into()),
            // One worker runs what arrives, and the others get what it keeps in the corpus.
            inbox: sharing.filter(|_| number == 0).map(|sharing| sharing.inbox(self.turn.index).into()),
        };
        let order = order::encode(&(Order::of_target(self.target, &campaign.bugs, &tolerance.known), search))?;
        let log = campaign.worker_log(self.target, number);
        let start = Start { order, log: &log, last_input };
        self.slots[number].process = Some(Process::start(start, number, self.events.clone())?);
        Ok(())
    }

    fn follow(&mut self, received: &Receiver<(usize, Event)>, stop: &AtomicBool) -> Result<(), Error> {
        let mut progress = Progress::new(0);
        while self.slots.iter().any(|worker| worker.process.is_some()) {
            if let Ok((number, event)) = received.recv_timeout(Duration::from_millis(100)) {
                match event {
                    Event::Said(message) => {
                        // A set-up is part of a run, whose time goes on.
                        if !matches!(*message, Report::SetUp(_)) {
                            self.slots[number].process.iter_mut().for_each(Process::hear);
                        }
                        self.handle_message(number, *message, &progress);
                    }
                    Event::Heartbeat => self.slots[number].process.iter_mut().for_each(Process::hear),
                    Event::Ended => self.handle_end(number, &progress)?,
                }
            }
            for process in self.slots.iter_mut().filter_map(|worker| worker.process.as_mut()) {
                process.enforce_limits(self.running.tolerance.limits);
            }
            if stop.load(Ordering::Relaxed) && self.leaving.is_none() {
                self.running.summary.interrupted = true;
                self.ask_to_leave();
            }
            if let Some(error) = self.running.sharing.and_then(|sharing| sharing.overdue(Instant::now())) {
                self.running.summary.failed.get_or_insert(error);
                self.ask_to_leave();
            }
            // A worker knows how much time it has, but sees it between two runs only. A run that hangs has to reach its own
            // limit, which counts processor time, or the campaign would end without that finding.
            let grace = self.running.tolerance.limits.time_of_a_run().saturating_mul(3).min(GRACE_MAX);
            if self.turn.time.is_some_and(|time| self.started.elapsed() > time.saturating_add(grace))
                && self.slots.iter().all(|worker| worker.second_try.is_none())
            {
                self.ask_to_leave();
            }
            if self.leaving.is_some_and(|asked| asked.elapsed() > PATIENCE) {
                self.slots.iter_mut().filter_map(|worker| worker.process.as_mut()).for_each(Process::kill);
            }
            self.running.sharing.iter().flat_map(|sharing| sharing.take_lines()).for_each(|line| progress.tell(&line));
            self.add_up(COUNT_EVERY);
            self.check_corpus_is_writable(&progress);
            if self.noted.is_none_or(|noted| noted.elapsed() >= NOTE_EVERY) {
                self.note();
            }
            progress.set(0, || self.line());
        }
        self.remove_unwritten_inputs();
        let renewed = head::renew(&self.head(), (0..self.slots.len()).map(|number| self.head_part(number)));
        if let Some(error) = renewed.err().filter(|_| !self.corpus_unwritable) {
            progress.tell(&format!("{} {error}", styled(DOUBTFUL, "warning:")));
        }
        self.add_up(Duration::ZERO);
        self.note();
        Ok(())
    }

    fn head(&self) -> PathBuf {
        head_file(&system_folder(&self.running.campaign.output_directory), &self.target.name)
    }

    fn head_part(&self, number: usize) -> PathBuf {
        self.running.scratch.path().join(format!("head-{number}"))
    }

    fn add_status(&mut self, number: usize, status: Status, progress: &Progress) {
        let Status { tally, slots, slots_of_corpus, news } = status;
        if let Some((sharing, news)) = self.running.sharing.zip(news) {
            sharing.hear(self.turn.index, news);
        }
        self.announce_cut_off(&tally.unchecked, progress);
        let worker = &mut self.slots[number];
        worker.runs += tally.runs;
        worker.violated += tally.violated;
        worker.second_try = None;
        let share = &mut self.running.summary.shares[self.turn.index];
        let before = share.states.count();
        for slot in slots_of_corpus {
            if !share.states.has(slot) {
                share.states.hit(slot);
            }
        }
        for slot in slots {
            share.states.hit(slot);
        }
        if share.states.count() > before {
            self.last_new = Instant::now();
        }
        if tally.runs > 0 {
            self.last_run = Instant::now();
        }
        share.add(tally);
    }

    fn handle_message(&mut self, number: usize, report: Report, progress: &Progress) {
        let worker = &mut self.slots[number];
        match report {
            Report::Status(status) => self.add_status(number, *status, progress),
            Report::Met(file, runs) => {
                let file =
                    self.running.campaign.output_directory.join("goals").join(file.file_name().unwrap_or_default());
                let met = &mut self.running.summary.shares[self.turn.index].met;
                if met.is_none() {
                    progress.tell(&format!("{} after {} runs", styled(GOOD, "the goal is met"), grouped(runs)));
                    *met = Some(file);
                }
            }
            Report::Stalled(file) => {
                let file = self.running.campaign.output_directory.join(file.file_name().unwrap_or_default());
                let words = "the servers have a liveness failure; vopr now finds out what that needs";
                progress.tell(&format!("{}: {}", styled(BAD, words), text::replay(&file)));
            }
            Report::Found(cause, mut finding) => {
                // A message is text, and a path need not be.
                finding.file =
                    self.running.campaign.output_directory.join(finding.file.file_name().unwrap_or_default());
                let wanted = self.running.campaign.stops_on(&cause);
                let line = announcement(&finding, &cause, self.target.system.wording());
                self.note_step(&finding.file, cause.step);
                if self.running.found(finding) {
                    progress.tell(&line);
                }
                if self.running.campaign.stop_on_first || wanted {
                    self.ask_to_leave();
                } else if self.running.summary.findings.len() == 1 {
                    progress.tell("the search goes on; --stop-on-first would end it here");
                }
            }
            Report::Again(cause, earlier) => {
                let wanted = self.running.campaign.stops_on(&cause);
                let told =
                    self.running.summary.again.iter().any(|known| self.running.summary.cause_again(known) == cause);
                let file = self.running.campaign.output_directory.join(earlier);
                // A finding of this campaign is not news.
                let is_received = self.running.sharing.is_some_and(|sharing| sharing.has_received(&file));
                if !told && (is_received || self.running.known.iter().any(|known| known.file == file)) {
                    let shown = self.target.system.wording().cause(&cause);
                    progress.tell(&format!("{} {shown}: {}", styled(BAD, "again"), text::path(&file)));
                    self.note_step(&file, cause.step);
                    let rule = BrokenRule { invariant: cause.invariant, rule: cause.rule };
                    self.running.summary.again.push(Known { target: self.target.name.clone(), rule, file });
                    if self.running.campaign.stop_on_first || wanted {
                        self.ask_to_leave();
                    }
                }
            }
            Report::NotSaved(error) => {
                worker.done = true;
                self.running.summary.shares[self.turn.index].lacks_a_file = true;
                let error = Error::Io(format!("{error}; make room or choose another --output-dir"));
                self.running.summary.failed.get_or_insert(error);
                self.ask_to_leave();
            }
            Report::SetUp(awaited) => worker.awaited = awaited,
            Report::Done => worker.done = true,
        }
    }

    /// A new reason for cut-off runs is announced like a finding, if it fails the campaign.
    fn announce_cut_off(&mut self, unchecked: &Unchecked, progress: &Progress) {
        let (campaign, sums) = (self.running.campaign, &self.running.summary.shares[self.turn.index].unchecked);
        for (runs, _) in unchecked.cut_off().filter(|(runs, _)| runs.fails) {
            if !sums.cut_off().any(|(other, _)| other.is_like(runs)) {
                let replay = text::replay(&runs.file(&campaign.output_directory));
                progress.tell(&format!("{}: {replay}", styled(BAD, runs.words())));
            }
        }
        if campaign.stop_on_first && unchecked.fails() {
            self.ask_to_leave();
        }
    }

    /// Handles the end of a worker's output. If the worker was not done, it died: this saves its input and starts another
    /// process.
    fn handle_end(&mut self, number: usize, progress: &Progress) -> Result<(), Error> {
        let worker = &mut self.slots[number];
        let Some(mut process) = worker.process.take() else { return Ok(()) };
        process.wait();
        worker.awaited = None;
        let left = process.left();
        if worker.done {
            return Ok(());
        }
        let status = process.death();
        // A stalled host looks like a hang. Once a hang is confirmed, trying again would only cost time.
        let is_confirmed = worker.second_try.take().is_some()
            || self.running.summary.deaths.iter().any(|death| death.status == status);
        let is_doubtful = process.has_timed_out() && !is_confirmed;
        let is_unfinished = self.leaving.is_some_and(|asked| is_doubtful || asked.elapsed() > PATIENCE);
        // The runs since the last status are known from what the worker left. One that is tried again counts then.
        let begun = left.runs.saturating_sub((is_doubtful && !is_unfinished).into());
        let mut untold = Tally::default();
        untold.runs = begun.saturating_sub(worker.runs);
        untold.violated = left.violated.saturating_sub(std::mem::take(&mut worker.violated));
        worker.runs_before += std::mem::take(&mut worker.runs) + untold.runs;
        self.running.summary.shares[self.turn.index].add(untold);
        if is_unfinished {
            self.running.unfinished(self.turn.index, &left, process.has_stalled());
            return Ok(());
        }
        if is_doubtful {
            progress.tell("a run exceeded the time limit; a new process tries it again");
            worker.second_try = Some(left.input.unwrap_or_default());
            return self.start(number);
        }
        self.fruitless = if left.input.is_some() { 0 } else { self.fruitless + 1 };
        if let Some(repeated) = self.running.crashed_at_known(self.turn.index, &status, &left) {
            self.slots[number].repeated += repeated;
            return if self.leaving.is_none() { self.start(number) } else { Ok(()) };
        }
        let is_wanted = crash::cause_in(&status).is_some_and(|cause| self.running.campaign.stops_on(&cause));
        if let Some(Death { status, input, .. }) = self.running.died(self.target, status, &left) {
            let input = input.as_ref().map_or("no input was left".to_string(), |input| text::path(input));
            let log = text::path(&self.running.campaign.worker_log(self.target, number));
            progress.tell(&format!("{} a worker died {status}: {input} (see {log})", styled(DOUBTFUL, "warning:")));
        }
        if self.running.campaign.stop_on_first || is_wanted {
            self.ask_to_leave();
        }
        if self.fruitless >= FRUITLESS_MAX {
            let log = text::path(&self.running.campaign.worker_log(self.target, number));
            return Err(Error::Internal(format!("workers die before they run an input, see {log}")));
        }
        if self.leaving.is_none() { self.start(number) } else { Ok(()) }
    }

    fn ask_to_leave(&mut self) {
        self.leaving.get_or_insert_with(Instant::now);
        self.slots.iter_mut().filter_map(|worker| worker.process.as_mut()).for_each(Process::ask_to_leave);
    }

    /// Updates the time of the target, and counts the files of its corpus if `count_every` has passed.
    fn add_up(&mut self, count_every: Duration) {
        let share = &mut self.running.summary.shares[self.turn.index];
        share.elapsed = self.before + self.started.elapsed();
        if self.counted.is_none_or(|counted| counted.elapsed() >= count_every) {
            share.corpus = files_in(&self.corpus);
            self.counted = Some(Instant::now());
        }
    }

    /// Tests whether the corpus is writable. libFuzzer does not report when it cannot write an input, and leaves an
    /// empty file on a full disk.
    fn check_corpus_is_writable(&mut self, progress: &Progress) {
        if self.corpus_unwritable
            || self.corpus_checked.is_some_and(|corpus_checked| corpus_checked.elapsed() < COUNT_EVERY)
        {
            return;
        }
        self.corpus_checked = Some(Instant::now());
        if let Err(error) = try_to_write(&self.corpus) {
            let corpus = text::path(&self.corpus);
            progress.tell(&format!(
                "{} no more inputs are kept in {corpus}: {error}; the search continues, but the next one starts without them",
                styled(DOUBTFUL, "warning:")
            ));
            self.corpus_unwritable = true;
        }
    }

    /// Removes the empty files that a full disk has left in the corpus. The name of each is the hash of its intended content.
    fn remove_unwritten_inputs(&self) {
        if !self.corpus_unwritable && try_to_write(&self.corpus).is_ok() {
            return;
        }
        let empty = hash_name(&[]);
        let is_hash =
            |name: &str| name != empty && name.len() == empty.len() && name.bytes().all(|it| it.is_ascii_hexdigit());
        for entry in self.corpus.read_dir().into_iter().flatten().map_while(Result::ok) {
            if entry.file_name().to_str().is_some_and(is_hash) && entry.metadata().is_ok_and(|it| it.len() == 0) {
                let _ = std::fs::remove_file(entry.path());
            }
        }
    }

    fn note(&mut self) {
        self.noted = Some(Instant::now());
        let progress = self.running.progress(self.turn.index);
        let summary = &self.running.summary;
        let verdict = summary.tally().unchecked.evidence.with_keys(summary.into());
        let share = &summary.shares[self.turn.index];
        let (totals, unchecked) = ((&share.tally).into(), share.unchecked.clone());
        self.running.write(|log| log.write_progress(progress, totals, verdict, &unchecked, self.target.system));
    }

    fn note_step(&mut self, file: &Path, step: Option<String>) {
        self.running.summary.shares[self.turn.index].steps.extend(step.map(|step| (file.to_path_buf(), step)));
    }

    fn line(&self) -> String {
        let share = &self.running.summary.shares[self.turn.index];
        let summary = &self.running.summary;
        let findings = match summary.findings.len() + summary.again.len() {
            0 if share.known.values().any(|runs| *runs > 0) => "only known bugs".to_string(),
            0 => "no finding".to_string(),
            1 => styled(BAD, "1 finding"),
            count => styled(BAD, format_args!("{count} findings")),
        };
        let of = self.turn.time.map_or(String::new(), |time| format!(" of {:.0}", (self.before + time).as_secs_f32()));
        let awaited = self.slots.iter().find_map(|worker| worker.awaited.as_deref());
        if share.runs == 0 && summary.findings.is_empty() && summary.again.is_empty() {
            let doing = awaited.map_or("the first run goes on".into(), |it| format!("the set-up waits for {it}"));
            return format!("{}  {}{of} s: {doing}", self.target.name, share.elapsed.as_secs());
        }
        let long = match (self.last_run.elapsed().as_secs(), awaited) {
            (LONG_RUN_SECONDS.., Some(awaited)) => format!("; a set-up waits for {awaited}"),
            (seconds @ LONG_RUN_SECONDS.., None) => {
                format!("; no run has ended for {seconds} s, as when a liveness failure is confirmed")
            }
            _ => String::new(),
        };
        format!(
            "{}  {}{of} s: {}, {}/s, {} states (the last new one {} s ago), corpus {}, {findings}{long}",
            self.target.name,
            share.elapsed.as_secs(),
            crate::base::terminal::count(share.runs as usize, "run", "runs"),
            shown_rate(share.runs, share.elapsed),
            grouped(share.states.count() as u64),
            self.last_new.elapsed().as_secs(),
            grouped(share.corpus as u64)
        )
    }
}

fn announcement(finding: &Finding, cause: &Cause, wording: Wording) -> String {
    let again = if finding.reproduced { "" } else { " (NOT the same when run again)" };
    let violation = Failure::read(&finding.file).ok().and_then(|kmb| kmb.expected);
    let what = violation.map_or_else(|| wording.cause(cause).words(), |it| headline(&wording.violation(&it)));
    format!("{} {what}{again}: {}", styled(BAD, "found a failure:"), text::replay(&finding.file))
}
