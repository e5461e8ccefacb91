//! A worker process of a campaign: runs libFuzzer with an engine, and sends its results to the parent.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use sim::observers::coverage::{GOAL, Goal, MET, slot_of_waypoint};
use sim::{Case, Time, Verdict};

use crate::base::error::Error;
use crate::base::terminal;
use crate::campaigns::counts::{self, Counts};
use crate::campaigns::finding::Finding;
use crate::campaigns::functions::Recorder;
use crate::campaigns::pairs::Ledger;
use crate::campaigns::reached::States;
use crate::campaigns::unchecked::{Example, Unchecked};
use crate::cases::cause::{Cause, Stepped};
use crate::cases::violation::BrokenRule;
use crate::process::subprocess;
use crate::search::counters;
use crate::search::fuzzing::campaign::files_in;
use crate::search::fuzzing::last_input::{Hashes, LastInput, hash, read_hashes, second_try};
use crate::search::fuzzing::opening;
use crate::search::fuzzing::{Driver, Harness, INPUT_BYTES_MAX, Message, Next, SAVED_OF_A_RULE, Said};
use crate::search::idle::Fates;
use crate::search::mutator::{MutateBytes, Mutator, drop_waiting};
use crate::search::past_known;
use crate::search::sharing::inbox::Inbox;
use crate::search::targets::Target;
use crate::stored::kmb::{KmbFile, Origin};
use crate::stored::known::{Entry, Known};
use crate::systems::{Engine, SystemEntry, runs_ended};

/// The interval at which the worker reports its progress to the parent.
pub(super) const STATUS_EVERY: Duration = Duration::from_millis(500);
/// The default memory limit of a worker. An engine takes about ten megabytes, and so does libFuzzer with its corpus.
pub const MEMORY_MEGABYTES_MAX: u64 = 2048;

/// The parameters of a worker, set by the campaign.
#[derive(Clone)]
pub struct Options {
    /// The fuzz target.
    pub target: String,
    /// The scenario file from which the target is read, if there is one.
    pub scenario_file: Option<PathBuf>,
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The known violations that the runs ignore.
    pub ignored: Vec<String>,
    /// What the search tries to reach.
    pub toward: Option<Goal>,
    /// The directory of the findings.
    pub output_dir: PathBuf,
    /// The corpus that all workers share.
    pub corpus: PathBuf,
    /// Further directories of inputs to start with.
    pub seeds: Vec<PathBuf>,
    /// The file in which the worker notes the input that it runs.
    pub last_input: PathBuf,
    /// The file with the hashes of inputs at which earlier workers died.
    pub shut_out: PathBuf,
    /// The seed of libFuzzer's random decisions.
    pub seed: u32,
    /// The number of inputs after which the worker ends.
    pub runs: Option<u64>,
    /// The number of milliseconds after which the worker ends.
    pub milliseconds: Option<u64>,
    /// Whether other workers add to the corpus at the same time.
    pub shared: bool,
    /// Rules whose violations are not saved, at whichever step.
    pub known: Vec<BrokenRule>,
}

/// What a worker is told about failures.
#[derive(Clone)]
pub struct Judging {
    /// The files of earlier findings, whose causes are not saved again.
    pub found: Vec<PathBuf>,
    /// The causes at which a run ends without being a finding.
    pub known: Known,
    /// The memory limit.
    pub megabytes: u64,
}

// Paths of earlier releases.
#[doc(hidden)]
pub use crate::released::run;

struct Worker {
    engine: Engine,
    /// Runs cases past known causes. The states of a broken cluster do not steer the search.
    engine_past_known: Engine,
    target: Target,
    mutator: Mutator,
    functions: Recorder,
    bugs: Vec<String>,
    output_directory: PathBuf,
    last_input: LastInput,
    shut_out: Hashes,
    runs_max: u64,
    deadline: Option<Instant>,
    stop: Arc<AtomicBool>,
    stop_on_first: bool,
    runs: u64,
    violated: u64,
    /// The number of inputs in the corpus, which libFuzzer runs before it generates any.
    seeds: u64,
    states: States,
    slots_new: Vec<u32>,
    slots_of_corpus: Vec<u32>,
    checks: Vec<u64>,
    ignored: Counts,
    properties: Counts,
    undecided: u64,
    unchecked: Unchecked,
    fates: Fates,
    /// Whether the search tries to reach a goal that no run of this worker has met.
    goal_open: bool,
    /// The files of earlier findings.
    found: Vec<PathBuf>,
    not_saved: Vec<BrokenRule>,
    /// The causes that this worker found, with their scenarios.
    seen: BTreeMap<Cause, Vec<String>>,
    known: Known,
    /// The known causes that it has met, and how many runs ended at each since the last status.
    met: Counts,
    told: Instant,
    /// Its part in sharing, if the campaign shares a store.
    inbox: Option<Inbox>,
}

/// Runs a worker.
pub fn work(options: &Options, judging: Judging, driver: Driver) -> Result<u8, Error> {
    work_sharing(options, judging, None, driver)
}

/// Runs a worker of a campaign that may share a store.
pub fn work_sharing(options: &Options, judging: Judging, inbox: Option<Inbox>, driver: Driver) -> Result<u8, Error> {
    work_until(options, judging, inbox, false, driver)
}

/// The same. With `stop_on_first`, the worker ends at its first violation. If it waited to be told, the results would depend on
/// how fast its parent is.
pub(crate) fn work_until(
    options: &Options,
    judging: Judging,
    inbox: Option<Inbox>,
    stop_on_first: bool,
    driver: Driver,
) -> Result<u8, Error> {
    crate::process::crash::leave_no_core_file();
    // Ctrl-C reaches every process of the terminal, and `timeout` signals all of them. Only the parent handles it.
    ctrlc::set_handler(|| ()).map_err(|error| Error::Internal(format!("no handler for Ctrl-C: {error}")))?;
    let (system, bugs) = (options.system, options.bugs.clone());
    let stop = Arc::new(AtomicBool::new(false));
    subprocess::stop_with_parent(stop.clone());
    let mut target = match &options.scenario_file {
        Some(path) => Target::of_file(system, path)?,
        None => Target::find(system, &options.target, None)?,
    };
    target.ignored.clone_from(&options.ignored);
    let last_input = LastInput::create(&options.last_input)
        .map_err(|error| Error::io("write", &options.last_input, &error, "make room for temporary files"))?;
    let seeds = corpora(options).map(|corpus| files_in(corpus) as u64).sum();
    let mut engine = Engine::for_search(system);
    options.toward.iter().for_each(|goal| engine.search_toward(goal.clone()));
    let mut worker = Worker {
        engine,
        engine_past_known: Engine::without_coverage(system),
        mutator: Mutator::new(&target.choice).with_ledger(Ledger::open(&options.output_dir, &target.name)),
        functions: Recorder::new(&options.output_dir),
        target,
        bugs,
        output_directory: options.output_dir.clone(),
        last_input,
        shut_out: read_hashes(&options.shut_out),
        runs_max: options.runs.unwrap_or(u64::MAX),
        deadline: options.milliseconds.map(|span| Instant::now() + Duration::from_millis(span)),
        stop,
        stop_on_first,
        runs: 0,
        violated: 0,
        seeds,
        states: States::default(),
        slots_new: Vec::new(),
        slots_of_corpus: Vec::new(),
        checks: vec![0; sim::invariants::NAMES.len()],
        ignored: options.ignored.iter().map(|entry| (entry.clone(), 0)).collect(),
        properties: counts::of_properties(system.properties()),
        undecided: 0,
        unchecked: Unchecked::default(),
        fates: Fates::default(),
        goal_open: options.toward.is_some(),
        found: judging.found,
        not_saved: options.known.clone(),
        known: judging.known,
        met: Counts::new(),
        seen: BTreeMap::new(),
        told: Instant::now(),
        inbox,
    };
    worker.refocus();
    std::thread::spawn(send_heartbeats);
    let again = second_try(&options.last_input);
    if let Ok(input) = std::fs::read(&again) {
        let _ = std::fs::remove_file(again);
        worker.seeds += 1;
        if let Next::Leave(code) = worker.test(&input) {
            return Ok(code as u8);
        }
    }
    let (arguments, harness) = (libfuzzer_arguments(options, judging.megabytes), Box::new(worker));
    let code = match seeds {
        0 => opening::search(&arguments, driver, harness, options.seed, &options.corpus),
        _ => driver(&arguments, harness),
    };
    Ok(code as u8)
}

fn libfuzzer_arguments(options: &Options, megabytes: u64) -> Vec<OsString> {
    let mut flags = libfuzzer_flags(options.seed);
    // Of two flags, the later one counts.
    flags.push(format!("-rss_limit_mb={}", megabytes.min(i32::MAX as u64)).into());
    // The parent saves the inputs at which workers die, and libFuzzer's own file for them goes nowhere.
    flags.extend(["-exact_artifact_path=/dev/null".into(), format!("-reload={}", u8::from(options.shared)).into()]);
    // Absolute paths cannot be mistaken for one of libFuzzer's flags.
    let absolute = |path: &PathBuf| std::path::absolute(path).unwrap_or_else(|_| path.clone()).into_os_string();
    flags.extend(corpora(options).map(absolute));
    flags
}

/// The program name and the libFuzzer flags that every search uses.
pub(crate) fn libfuzzer_flags(seed: u32) -> Vec<OsString> {
    let flags = [
        "vopr".to_string(),
        format!("-seed={seed}"),
        format!("-max_len={INPUT_BYTES_MAX}"),
        // Inputs consist of whole actions of 16 bytes, so growing them byte by byte would waste time.
        "-len_control=0".to_string(),
        // The mutator chooses the inputs to change. So libFuzzer need not count how rare their states are.
        "-entropic=0".to_string(),
        // Otherwise, libFuzzer writes memory that the program compared into inputs. What is compared by a call of `memcmp` depends
        // on the compiler, so another build would make another search of the same seed.
        "-use_cmp=0".to_string(),
        format!("-rss_limit_mb={MEMORY_MEGABYTES_MAX}"),
        // A process that dies by a signal says more than libFuzzer's exit code. The parent ends a run that hangs.
        "-handle_abrt=0".to_string(),
        "-handle_bus=0".to_string(),
        "-handle_fpe=0".to_string(),
        "-handle_ill=0".to_string(),
        "-handle_segv=0".to_string(),
        "-timeout=0".to_string(),
        // The parent decides when the campaign ends.
        "-handle_int=0".to_string(),
        "-handle_term=0".to_string(),
        // If a file exceeds the size limit, the write returns an error, as on a full disk.
        "-handle_xfsz=0".to_string(),
        "-detect_leaks=0".to_string(),
        "-use_value_profile=0".to_string(),
        "-print_final_stats=1".to_string(),
    ];
    flags.map(OsString::from).to_vec()
}

/// The directories from which inputs are read. libFuzzer writes to the first.
fn corpora(options: &Options) -> impl Iterator<Item = &PathBuf> {
    std::iter::once(&options.corpus).chain(&options.seeds)
}

impl Harness for Worker {
    fn reached(&self) -> &[u32] {
        self.engine.reached()
    }

    fn mutate(&mut self, data: &mut [u8], size: usize, max: usize, seed: u32, bytes: Option<MutateBytes>) -> usize {
        let arrived = self.inbox.as_mut().and_then(|inbox| inbox.next(&mut data[..max]));
        arrived.unwrap_or_else(|| self.mutator.mutate(data, size, max, seed, bytes))
    }

    fn test(&mut self, input: &[u8]) -> Next {
        if !self.shut_out.is_empty() && self.shut_out.contains(&hash(input)) {
            return Next::Continue;
        }
        self.runs += 1;
        // libFuzzer runs an empty input before the corpus. The next worker would run an input that arrived again, too.
        let is_repeated = self.runs <= self.seeds + 1 || self.inbox.as_ref().is_some_and(|it| it.has_handed(input));
        self.last_input.begin(self.runs, self.violated, is_repeated, input);
        let case = self.target.case(&self.bugs, input);
        let outcome = self.engine.run_with_step(&case, false);
        self.inbox.iter_mut().for_each(|inbox| inbox.saw(input, self.engine.reached()));
        self.mutator.saw_run(input, &self.engine, self.known.is_met_by(&outcome));
        if self.mutator.was_new() {
            counters::publish(self.engine.reached());
        }
        for slot in self.engine.reached() {
            if self.runs > self.seeds {
                if self.states.hit(*slot) {
                    self.slots_new.push(*slot);
                }
            } else if !self.states.has(*slot) {
                self.states.hit(*slot);
                self.slots_of_corpus.push(*slot);
            }
        }
        self.count(&case, &outcome);
        if self.goal_open && self.engine.reached().contains(&slot_of_waypoint(GOAL, MET)) {
            self.goal_open = false;
            self.save_goal(&case, input, &outcome);
        }
        let goes_past = past_known::is_worth_it(input, self.mutator.was_new());
        let engine = &mut self.engine_past_known;
        let behind = goes_past.then(|| past_known::violation_behind(engine, &case, &outcome, &self.known));
        let (case, outcome) = behind.flatten().unwrap_or((case, outcome));
        let saved = match self.known.ends(&outcome).cloned() {
            Some(entry) => self.ended_at_known(&entry, &case, input, &outcome),
            None => self.judge(&case, input, &outcome),
        };
        let cut_off = self.unchecked.add(&self.engine, Example::default());
        let saved = saved.and_then(|()| {
            cut_off
                .iter()
                .try_for_each(|runs| runs.save(&self.kmb(&case, input, &outcome), &self.output_directory).map(drop))
        });
        if let Err(error) = saved.and_then(|()| self.functions.record(&self.engine.take_entered())) {
            let directory = self.output_directory.display();
            send(Message::NotSaved { error: format!("cannot write to {directory}: {error}") });
            return Next::Leave(i32::from(crate::base::exit::IO));
        }
        let over = self.runs >= self.runs_max
            || self.stop_on_first && self.violated > 0
            || self.stop.load(Ordering::Relaxed)
            || self.deadline.is_some_and(|deadline| Instant::now() >= deadline);
        let is_urgent = cut_off.is_some() || self.inbox.as_ref().is_some_and(Inbox::is_urgent);
        // A worker that crashes within its first second has still told of half of its runs.
        let is_due = self.told.elapsed() >= STATUS_EVERY || self.runs.is_power_of_two();
        if over || is_urgent || is_due {
            self.told = Instant::now();
            let slots = std::mem::take(&mut self.slots_new);
            let slots_of_corpus = std::mem::take(&mut self.slots_of_corpus);
            let checks = std::mem::replace(&mut self.checks, vec![0; sim::invariants::NAMES.len()]);
            let (ignored, properties) = (std::mem::take(&mut self.ignored), std::mem::take(&mut self.properties));
            let (runs, violated) = (self.runs, self.violated);
            let known = self.met.iter_mut().map(|(name, runs)| (name.clone(), std::mem::take(runs))).collect();
            let status = Message::Status { runs, violated, slots, slots_of_corpus, checks, ignored, properties };
            let (undecided, unchecked) = (std::mem::take(&mut self.undecided), self.unchecked.take());
            send(Said {
                known,
                undecided,
                unchecked,
                fates: std::mem::take(&mut self.fates),
                news: self.inbox.as_mut().map(Inbox::take_news),
                ..status.into()
            });
            self.refocus();
        }
        if over {
            send(Message::Done);
            return Next::Leave(0);
        }
        Next::Continue
    }
}

impl Worker {
    /// Takes the campaign's part of the search, which changes as other campaigns come and go.
    fn refocus(&mut self) {
        self.inbox.iter().for_each(|inbox| self.mutator.focus_on(inbox.focus()));
    }

    /// Adds the last run to the totals of the next status.
    fn count(&mut self, case: &Case, outcome: &Stepped) {
        for (sum, checks) in self.checks.iter_mut().zip(self.engine.checks()) {
            *sum += checks;
        }
        counts::add_one_each(&mut self.ignored, &outcome.ignored);
        self.undecided += u64::from(
            matches!(&outcome.verdict, Verdict::Vacuous(missed) if missed.contains(&sim::Mark::OrderDecided)),
        );
        if matches!(outcome.verdict, Verdict::Vacuous(_)) {
            self.unchecked.add_vacuous();
        }
        counts::add_properties(&mut self.properties, self.engine.properties());
        self.unchecked.evidence.add(&self.engine, outcome);
        if let [scenario] = self.target.choice.scenarios()
            && scenario.file.is_some()
        {
            self.fates.add(scenario, case, &self.engine);
        }
    }

    fn kmb(&self, case: &Case, input: &[u8], outcome: &Stepped) -> KmbFile {
        let origin = Origin::Fuzz { target: self.target.name.clone(), input: input.to_vec() };
        KmbFile::new(case.clone(), self.engine.system().version, origin, Some(outcome))
    }

    /// Saves a run that meets the goal. If that fails, the search still goes on.
    fn save_goal(&self, case: &Case, input: &[u8], outcome: &Stepped) {
        if let Ok(file) = self.kmb(case, input, outcome).write_goal(&self.output_directory) {
            send(Message::Met { file: file.file_name().unwrap_or_default().into(), runs: self.runs });
        }
    }

    /// Counts a run that ended at a known cause, and saves the first of each.
    fn ended_at_known(&mut self, entry: &Entry, case: &Case, input: &[u8], outcome: &Stepped) -> std::io::Result<()> {
        let name = entry.to_string();
        if !self.met.contains_key(&name) {
            entry.save(&self.kmb(case, input, outcome), &self.output_directory)?;
        }
        *self.met.entry(name).or_default() += 1;
        Ok(())
    }

    /// Counts a violation, and saves and reports it unless there are enough files of its cause.
    fn judge(&mut self, case: &Case, input: &[u8], outcome: &Stepped) -> std::io::Result<()> {
        let (Verdict::Violated(violation), Some(broken)) = (&outcome.verdict, Cause::of(outcome)) else {
            return Ok(());
        };
        self.violated += 1;
        let (rule, step) = (BrokenRule::from(violation), broken.step.clone());
        if !self.seen.contains_key(&broken) {
            let earlier = self.found_before(&broken, outcome);
            if earlier.is_some() || self.not_saved.contains(&rule) {
                self.seen.insert(broken, vec![String::new(); SAVED_OF_A_RULE]);
                send(Said { step, earlier, ..Message::Again(rule).into() });
                return Ok(());
            }
        }
        let seen = self.seen.entry(broken).or_default();
        if seen.len() < SAVED_OF_A_RULE && !seen.contains(&case.scenario) {
            seen.push(case.scenario.clone());
            let case = self.without_waiting_faults(case, outcome);
            send(Said { step, ..Message::Found(self.save(&case, input, rule, outcome)?).into() });
        }
        Ok(())
    }

    /// Most faults of a batch never become due, and would only bury the others.
    fn without_waiting_faults(&mut self, case: &Case, outcome: &Stepped) -> Case {
        let mut short = case.clone();
        if self.engine.system().is_described() {
            drop_waiting(&mut short.actions, &self.engine.tally().hits, Time::MAX);
        }
        let is_same = short == *case || self.engine_past_known.run(&short, false).digest == outcome.digest;
        if is_same { short } else { case.clone() }
    }

    /// The name of an earlier finding's file that shows this cause. It is replayed, since the system may have changed.
    fn found_before(&self, cause: &Cause, outcome: &Stepped) -> Option<PathBuf> {
        let shows = |kmb: KmbFile| {
            kmb.is_reproduced_by(outcome)
                && Engine::for_case(&kmb.case)
                    .is_ok_and(|mut engine| Cause::of(&engine.run_with_step(&kmb.case, false)).as_ref() == Some(cause))
        };
        let received = self.inbox.as_ref().map(|inbox| self.output_directory.join(inbox.finding(&cause.id())));
        self.found
            .iter()
            .chain(&received)
            .find(|file| KmbFile::read_stored(file).is_ok_and(shows))?
            .file_name()
            .map(PathBuf::from)
    }

    /// Writes a violation to the disk before it tests whether the violation is reproducible.
    fn save(&self, case: &Case, input: &[u8], rule: BrokenRule, outcome: &Stepped) -> std::io::Result<Finding> {
        let (system, kmb) = (self.engine.system(), self.kmb(case, input, outcome));
        let file = kmb.write_new(&self.output_directory)?;
        // Uses a new engine, so that state which this engine keeps between runs has no effect.
        let again = Engine::new(system).run(case, false);
        Ok(Finding {
            file,
            name: kmb.name(),
            target: self.target.name.clone(),
            scenario: case.scenario.clone(),
            rule,
            reproduced: again.digest == outcome.digest && again.verdict == outcome.verdict,
            runs: self.runs,
            minimized: None,
            shape: None,
        })
    }
}

/// Sends an empty line when runs have ended. An input that fails is run several times, and each run has its own time limit.
fn send_heartbeats() {
    let mut before = 0;
    loop {
        std::thread::sleep(STATUS_EVERY);
        let ended = runs_ended();
        if ended != before {
            send_line(String::new());
        }
        before = ended;
    }
}

/// Sends a message to the parent. If the parent is gone, the end of the standard input tells the worker.
fn send(message: impl Into<Said>) {
    if let Ok(line) = serde_json::to_string(&message.into()) {
        send_line(line);
    }
}

fn send_line(mut line: String) {
    // A pipe takes a long line in pieces, and no heartbeat may come between them.
    static WRITING: Mutex<()> = Mutex::new(());
    let _writing = WRITING.lock();
    line.push('\n');
    let _ = terminal::write(line.as_bytes());
}
