//! Replays a failure in a separate process. The case is untrusted, and the system under test may hang or die on it.
//! A result is kept only while a new replay would give the same.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::SystemTime;

use serde::{Deserialize, Serialize};
use sim::Verdict;
use tokio::sync::{Semaphore, watch};

use super::progress;
use engine::analysis::explain::explain_run;
use engine::analysis::timeline;
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::{format, printed, system_file};
use engine::campaigns::campaign_log::now;
use engine::campaigns::data_dir::ListedFailure;
use engine::execute::replay::recheck::Recheck;
use engine::execute::replay::{OTHER_SEEDS, Replayed, Replayer};
use engine::process::report::report_on;
use engine::process::subprocess::Limits;
use engine::stored::comparison::Comparison;
use engine::stored::description;
use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use engine::systems::Engine;

/// The maximum number of concurrent replays.
const AT_ONCE: usize = 2;
/// The maximum number of cached results.
const KEPT: usize = 64;
/// The systems whose code is not part of this program, and may change at any time.
const LOADED: [&str; 2] = [system_file::SYSTEM, "c-library"];
/// The seconds for which the result of such a system waits for the page that has asked for it.
const WAITS: u64 = 5;
/// The number of observations shown up to the violation.
const AROUND: usize = 40;
/// The number of log lines that a page has.
const LINES_MAX: usize = 10_000;

/// The result of a replay.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Replay {
    /// When it ended, in seconds since 1970.
    pub at: u64,
    /// Whether the result is the expected one, as text.
    pub result: String,
    /// Whether the result is the expected one.
    pub same: bool,
    /// The number of events.
    pub events: u64,
    /// The duration in simulated time.
    pub time: String,
    /// The actions as text, with the outcome of those that were not carried out.
    pub plan: Vec<String>,
    /// The timeline as a drawing.
    pub timeline: String,
    /// The last notable observations up to the violation, one line each.
    pub around: Vec<String>,
    /// What `vopr explain` says, if there is a violation.
    pub explanation: Option<Explanation>,
    /// The last lines that the machines printed, and the number of earlier ones.
    pub logs: Vec<LogLine>,
    pub logs_left_out: usize,
    pub clock: Clock,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct LogLine {
    pub at: u64,
    pub machine: String,
    pub text: String,
}

/// An explanation.
#[derive(Debug, Serialize, Deserialize)]
pub struct Explanation {
    /// The sentences, in order.
    pub steps: Vec<ReplayStep>,
    /// The number of facts that were left out.
    pub left_out: usize,
}

/// A sentence of an explanation.
#[derive(Debug, Serialize, Deserialize)]
pub struct ReplayStep {
    /// The simulated time.
    pub at: u64,
    /// The sentence.
    pub text: String,
    /// The number of messages and log lines that are left out just before it.
    pub gap: usize,
}

impl Replay {
    /// Runs the case in this process. Called in the replay process.
    pub fn of(kmb: &Failure) -> Result<Replay, Error> {
        let mut engine = Engine::for_case(&kmb.case)?;
        progress::report(engine.system(), kmb);
        let known = Known::default();
        let replayer =
            Replayer::new(kmb, &known).recording().with_other_seeds(OTHER_SEEDS, Limits::usual().time_of_a_run());
        let Recheck { replay, .. } = printed::recorded(|| Recheck::of(&replayer, &mut engine))??;
        let (outcome, result) = (&replay.outcome, replay.words(kmb));
        let similar = (replay.case.seed != kmb.case.seed)
            .then(|| Failure::new(replay.case.clone(), &kmb.system_version, kmb.origin.clone(), Some(outcome)));
        let kmb = similar.as_ref().unwrap_or(kmb);
        let end = kmb.expected.as_ref().map_or(u64::MAX, |expected| expected.event);
        let notable = engine.recorded().iter().filter(|seen| seen.event <= end && format::notable(&seen.what));
        let narrator = engine.narrator();
        let lines: Vec<String> = notable.map(|seen| narrator.line(seen)).collect();
        let around = lines[lines.len().saturating_sub(AROUND)..].to_vec();
        let mut drawings = timeline::Drawings::of(kmb, &engine, outcome);
        drawings.timeline.thin(timeline::downsample::TOLD_APART);
        let explanation = if let Verdict::Violated(violation) = &outcome.verdict {
            let (told, gaps) = explain_run(&replay.case, &engine, violation);
            let steps = told
                .steps
                .into_iter()
                .zip(gaps)
                .map(|(step, gap)| ReplayStep { at: step.at, text: step.text, gap })
                .collect();
            Some(Explanation { steps, left_out: told.left_out })
        } else {
            None
        };
        let (wording, logs_left_out) = (engine.system().wording(), engine.notes().len().saturating_sub(LINES_MAX));
        let logs = engine.notes()[logs_left_out..].iter().map(|note| LogLine {
            at: note.at,
            machine: wording.machine(note.replica.0),
            text: format::printable(&note.line),
        });
        Ok(Replay {
            at: now(),
            result: result.to_string(),
            same: replay.verdict == Replayed::Compared(Comparison::Same),
            events: outcome.events,
            time: Clock::of_run(&engine).time(outcome.time),
            plan: description::actions(&kmb.case, Some(&engine)),
            timeline: drawings.figures("timeline").into_string(),
            around,
            explanation,
            logs: logs.collect(),
            logs_left_out,
            clock: Clock::of_run(&engine),
        })
    }
}

/// A replay result, or one line with the reason why there is none.
type Shown = Arc<Result<Replay, String>>;

/// A replay that is under way or done.
#[derive(Clone)]
pub struct Job {
    result: watch::Receiver<Option<Shown>>,
    progress: PathBuf,
    /// When it ended, in seconds since 1970.
    ended: Arc<OnceLock<u64>>,
}

impl Job {
    pub async fn result(&self) -> Shown {
        let done = self.result.clone().wait_for(Option::is_some).await.ok().and_then(|shown| shown.clone());
        done.unwrap_or_else(|| Arc::new(Err("the replay was given up".to_string())))
    }

    fn is_stale(&self) -> bool {
        self.ended.get().is_some_and(|ended| now() > ended + WAITS)
    }

    /// How much of the run has passed; `None` before its start.
    pub fn percent(&self) -> Option<u64> {
        progress::read(&self.progress)
    }
}

/// The file, the name and the digest of its case, and when the cluster file was written.
type Key = (String, String, Option<u64>, Option<SystemTime>);

fn key(failure: &ListedFailure) -> Key {
    let cluster = system_file::named().and_then(|file| file.metadata().ok()?.modified().ok());
    (failure.smallest_file().to_string(), failure.smallest().name(), failure.smallest().digest, cluster)
}

fn is_loaded(failure: &ListedFailure) -> bool {
    LOADED.contains(&failure.kmb.case.system.as_str())
}

/// The cached replays.
pub struct Replays {
    directory: PathBuf,
    kept: Mutex<BTreeMap<Key, Job>>,
    turns: Arc<Semaphore>,
}

impl Replays {
    pub fn new(directory: PathBuf) -> Self {
        Replays { directory, kept: Mutex::new(BTreeMap::new()), turns: Arc::new(Semaphore::new(AT_ONCE)) }
    }

    /// The replay of the smallest case of a failure. The first request starts it, and it outlives that request.
    pub fn of(&self, failure: &ListedFailure) -> Job {
        let key = key(failure);
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if kept.len() >= KEPT && !kept.contains_key(&key) {
            kept.retain(|_, job| job.result.borrow().is_none());
        }
        if is_loaded(failure) && kept.get(&key).is_some_and(Job::is_stale) {
            kept.remove(&key);
        }
        kept.entry(key).or_insert_with_key(|(file, ..)| self.start(self.directory.join(file))).clone()
    }

    /// A page has shown the result. If the code of the system may change, the next page gets a new replay.
    pub fn shown(&self, failure: &ListedFailure) {
        if is_loaded(failure) {
            self.kept.lock().unwrap_or_else(PoisonError::into_inner).remove(&key(failure));
        }
    }

    fn start(&self, path: PathBuf) -> Job {
        let ((done, result), turns) = (watch::channel(None), self.turns.clone());
        let file = tempfile::NamedTempFile::new().ok().map(tempfile::NamedTempFile::into_temp_path);
        let progress = file.as_deref().map_or_default(Path::to_path_buf);
        let job = Job { result, progress, ended: Arc::default() };
        let ended = job.ended.clone();
        tokio::spawn(async move {
            let _turn = turns.acquire().await;
            let shown = tokio::task::spawn_blocking(move || in_another_process(&path, file.as_deref())).await;
            ended.get_or_init(now);
            done.send_replace(shown.ok().map(Arc::new));
        });
        job
    }
}

fn in_another_process(path: &Path, progress: Option<&Path>) -> Result<Replay, String> {
    let variable = progress.map(|file| (progress::VARIABLE, file));
    report_on(path, |command| command.arg("worker-dashboard").envs(variable), &AtomicBool::new(false))
}
