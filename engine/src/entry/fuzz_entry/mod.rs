//! The entry point of the targets in `fuzz/`, for cargo-fuzz, AFL++ and other external fuzzers.
//!
//! A violation is saved as a `.kmb` file in `$VOPR_DATA_DIR` (or `./failures/`). Then the target panics, so that the
//! fuzzer saves its own artifact as well. A run that ends at a known bug is neither. `VOPR_BUGS=name,name` switches planted
//! bugs on; `VOPR_SYSTEM=name` and `VOPR_KNOWN=file` take the place of what a [`Setup`] has compiled in.
//!
//! If the system kills the process or hangs, the fuzzer keeps the input, and `artifacts.rs` makes a `.kmb` file of it.

mod artifacts;
pub mod hooks;
mod opening;
mod pace;
mod setup;
mod shrinking;
mod verdict;

use std::cell::{Cell, RefCell};
use std::fmt::{self, Write};
use std::path::{Path, PathBuf};

use sim::invariants::process::no_panic;
use sim::{ActionKind, Case};

use crate::base::error::Error;
use crate::base::{format, terminal};
use crate::cases::cause::Cause;
use crate::execute::executor::{Executor, Run};
use crate::execute::past_known;
use crate::execute::result::RunResult;
use crate::search::corpus::lasting_slots;
use crate::search::fuzzing::SAVED_OF_A_RULE;
use crate::search::mutator::{MutateBytes, Mutator};
use crate::search::targets::Target;
use crate::search::{counters, formats};
use crate::stored::description;
use crate::stored::kmb::{Failure, Origin, read_bounded};
use crate::systems::{Engine, SystemEntry};
use artifacts::End;
use opening::Opening;
use setup::Settings;
pub use setup::Setup;

/// The functions that libFuzzer calls, for a target and its [`Setup`].
#[macro_export]
macro_rules! libfuzzer_hooks {
    ($target:literal, $setup:expr) => {
        const _: () = {
            use ::std::ffi::{c_char, c_int};

            #[unsafe(no_mangle)]
            unsafe extern "C" fn LLVMFuzzerInitialize(count: *mut c_int, arguments: *mut *mut *const c_char) -> c_int {
                let setup = $setup;
                // SAFETY: libFuzzer passes the arguments of `main`, to be changed.
                unsafe { $crate::entry::fuzz_entry::hooks::initialize($target, setup, count, arguments) };
                0
            }

            /// libfuzzer-sys calls this for each input.
            #[unsafe(no_mangle)]
            #[allow(improper_ctypes_definitions)]
            extern "C" fn rust_fuzzer_test_input(input: &[u8]) -> i32 {
                $crate::entry::fuzz_entry::hooks::test_input($target, input)
            }
        };

        ::libfuzzer_sys::fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
            $crate::entry::fuzz_entry::mutate($target, data, size, max_size, seed, ::libfuzzer_sys::fuzzer_mutate)
        });
    };
}

/// One oversized message can take longer to make than a whole run, and libFuzzer's `-timeout` counts that time. With
/// many more lies about size in a case, it would report vopr's own work as a hang.
const LIES_ABOUT_SIZE_MAX: usize = 12;

struct RunningTarget {
    executor: Executor,
    target: Target,
    settings: Settings,
    mutator: Mutator,
    opening: Opening,
    /// The input that libFuzzer minimizes, and how it ends. No other cause is a crash then.
    minimized: Option<(Vec<u8>, End)>,
    /// Whether libFuzzer has asked for a mutation. Until then it replays inputs, and each of them gets all checks.
    is_searching: bool,
    /// Whether libFuzzer starts a new process after each crash.
    is_restarted: bool,
}

thread_local! {
    static SETUP: Cell<Setup> = Cell::default();
    static ENTRY: RefCell<Option<RunningTarget>> = const { RefCell::new(None) };
}

/// Runs one input of a target, and reports to libFuzzer which states it reached. Returns whether it was run.
///
/// # Panics
/// If the input breaks an invariant that is owed, or if the target or an environment variable has an unknown name.
fn run(target: &str, input: &[u8]) -> bool {
    with_entry(target, |entry| entry.run(input, counters::publish)).unwrap_or_else(|error| panic!("{error}"))
}

/// Runs one input of a target or of a format, and passes the reached slots of the coverage map to `publish`. For
/// fuzzers that do not read libFuzzer's counters. The edges of the code that an input reaches do not depend on earlier inputs.
///
/// # Panics
/// If the input breaks an invariant or a format, or if the target or an environment variable has an unknown name.
pub fn test(target: &str, input: &[u8], publish: fn(&[u32])) {
    match formats::reader(target) {
        Some(read) => read(input),
        None => with_entry(target, |entry| entry.run_alone(input, publish)).unwrap_or_else(|error| panic!("{error}")),
    }
}

/// Runs one input of libFuzzer's merge.
fn merge(target: &str, input: &[u8]) {
    let run = |entry: &mut RunningTarget| {
        entry.run_alone(input, |reached| counters::publish(&lasting_slots(entry.settings.system, reached)));
    };
    with_entry(target, run).unwrap_or_else(|error| panic!("{error}"));
}

/// Looks up the target, the system and the bugs before the first input, so that an unknown name is not mistaken for a
/// crash.
///
/// # Errors
/// One line that says which name is unknown.
pub fn prepare(target: &str) -> Result<(), Error> {
    if formats::is_format(target) { Ok(()) } else { with_entry(target, |_| ()) }
}

/// [Prepares](prepare) a target with what is compiled in. At an error, it prints that and ends the process.
pub fn start(target: &str, setup: Setup) {
    SETUP.set(setup);
    if let Some(note) = crate::base::platform::lacks_in_a_target(std::env::consts::OS) {
        terminal::tell(&note);
    }
    if let Err(error) = prepare(target) {
        terminal::tell_error(&error);
        std::process::exit(error.exit_code().into());
    }
}

fn with_entry<T>(target: &str, body: impl FnOnce(&mut RunningTarget) -> T) -> Result<T, Error> {
    ENTRY.with_borrow_mut(|entry| {
        if entry.is_none() {
            crate::base::lock_file::check_one_copy_of_properties()?;
            let mut new = RunningTarget::new(target, SETUP.get().settings()?)?;
            terminal::tell(&new.subject());
            terminal::tell(&format!("vopr: to replay an input: {}", new.settings.replay_of_input(target)));
            if let Some(file) = shrinking::file(&std::env::args_os().skip(1).collect::<Vec<_>>()) {
                let minimized = read_bounded(&file).and_then(|input| Ok((input, artifacts::end_at(&file)?)));
                new.minimized = Some(minimized.map_err(|error| Error::io("run", &file, &error, "check the path"))?);
            }
            *entry = Some(new);
        }
        Ok(body(entry.as_mut().expect("it was just made")))
    })
}

/// Gives the next seed, or mutates an input of a target, for `fuzz_mutator!`. Some of the calls use `bytes`, libFuzzer's own mutations.
///
/// # Panics
/// If the target or an environment variable has an unknown name.
pub fn mutate(target: &str, data: &mut [u8], size: usize, max_size: usize, seed: u32, bytes: MutateBytes) -> usize {
    let mutated = with_entry(target, |entry| {
        if let Some((input, _)) = &entry.minimized {
            return shrinking::shorter(input, data, max_size, seed);
        }
        if !entry.is_searching
            && let Some(head) = pace::end()
        {
            // The corpus has grown from the seeds, and there is time only for the best old inputs.
            entry.opening.replace_seeds(head);
        }
        entry.is_searching = true;
        let max_size = if entry.mutator.has_steps() { max_size } else { entry.opening.limit(max_size) };
        let next = entry.opening.next(&mut data[..max_size], seed);
        next.unwrap_or_else(|| entry.mutator.mutate(data, size.min(max_size), max_size, seed, Some(bytes)))
    });
    mutated.unwrap_or_else(|error| panic!("{error}"))
}

/// Writes the plan of an input in words, without running it.
pub fn describe(target: &str, input: &[u8], to: &mut fmt::Formatter<'_>) -> fmt::Result {
    to.write_str(&with_entry(target, |entry| entry.plan(input)).unwrap_or_else(|error| error.to_string()))
}

/// The sentence that says on which system a raw input is replayed, since the input does not.
///
/// # Errors
/// If nobody has named the system, and a file in the data directory shows that the input was found on another one.
pub fn replayed_on(system: &SystemEntry, input: &[u8], directory: &Path, is_named: bool) -> Result<String, Error> {
    let other = saved(directory).find(|(_, kmb)| is_of_input(kmb, input) && kmb.case.system != system.name);
    let (name, version) = (system.name, system.version);
    let Some((file, kmb)) = other else {
        let next = if is_named { "" } else { "; if it was found on another system, name that with --system" };
        return Ok(format!("the input is run on {name} {version}{next}"));
    };
    let (other, file) = (format::printable(&kmb.case.system), format::path(&file));
    if is_named {
        return Ok(format!("the input is run on {name} {version}, though it was found on {other} ({file})"));
    }
    Err(Error::usage(format!("the input was found on {other} ({file}); add --system {other}, or --system {name}")))
}

fn lies_about_size(case: &Case) -> usize {
    case.actions.iter().filter(|action| matches!(action.what, ActionKind::Lie(lie) if lie.is_about_size())).count()
}

fn is_of_input(kmb: &Failure, input: &[u8]) -> bool {
    matches!(&kmb.origin, Origin::Fuzz { input: found, .. } if found == input)
}

/// The failure files of a directory that can be read.
fn saved(directory: &Path) -> impl Iterator<Item = (PathBuf, Failure)> {
    let paths = directory.read_dir().into_iter().flatten().filter_map(|entry| Some(entry.ok()?.path()));
    let paths = paths.filter(|path| path.extension().is_some_and(|extension| extension == "kmb"));
    paths.filter_map(|path| Failure::read(&path).ok().map(|kmb| (path, kmb)))
}

/// The lines by which tools tell two causes apart. They come last, since the last match of a parser counts.
///
/// libFuzzer stops minimizing when the `DEDUP_TOKEN` changes. ClusterFuzz takes what follows `panic: ` as the first line of the
/// crash state, and compares states that contain `FuzzerHash=` exactly, not by likeness. It replaces digits at the end of a
/// word, hence the `h`; and after a colon it would look for the words of an assertion.
fn group(cause: &Cause) -> String {
    let (id, words) = (cause.id(), format::printable(&cause.to_string()).replace(':', ""));
    format!("{}{id}\npanic: FuzzerHash={id}h {words}", artifacts::TOKEN)
}

impl RunningTarget {
    fn new(target: &str, settings: Settings) -> Result<Self, Error> {
        let target = Target::find(settings.system, target, None)?;
        Ok(RunningTarget {
            executor: Executor::new(Engine::for_search(settings.system), settings.known.clone()),
            mutator: Mutator::new(&target.choice),
            target,
            settings,
            opening: Opening::default(),
            minimized: None,
            is_searching: false,
            is_restarted: std::env::args_os().any(|argument| argument == "-ignore_crashes=1"),
        })
    }

    /// What is tested, in a sentence.
    fn subject(&self) -> String {
        let Settings { system, is_named, known, .. } = &self.settings;
        if !is_named && system.name == <vsr::Vsr as sim::System>::NAME {
            return "vopr: no system is named, so this tests vopr's reference protocol and not your code; \
                    docs/guides/campaigns.md says how to name one"
                .to_string();
        }
        let known = terminal::count(known.entries().len(), "known bug", "known bugs");
        format!("vopr: this tests {} {}, with {known}", system.name, system.version)
    }

    fn plan(&self, input: &[u8]) -> String {
        let case = self.target.case(&self.settings.bugs, input);
        let Case { system, scenario, seed, .. } = &case;
        let mut text = format!("scenario {scenario} on {system}, seed {seed}{}", format::bug_options(&case.bugs));
        for (number, action) in (1..).zip(description::actions(&case, None)) {
            let _ = write!(text, "\n{number:>3}. {action}");
        }
        text
    }

    /// Makes sure that an input which ends so has a failure file, and says how to replay that.
    fn save(&mut self, input: &[u8], end: &End) -> String {
        let directory = &self.settings.directory;
        let is_same = |kmb: &Failure| kmb.case.system == self.settings.system.name && is_of_input(kmb, input);
        if let Some((file, _)) = saved(directory).find(|(_, kmb)| is_same(kmb)) {
            return self.settings.replay_of_file(&file);
        }
        let job = self.target.decoded(&self.settings.bugs, input);
        let kmb = match end {
            End::Violates(_) => self.executor.run(job).kmb(),
            _ => Failure::new(job.case, self.settings.system.version, job.origin, None),
        };
        let file = kmb.write_new(directory);
        file.map_or_else(|error| format!("not saved: {error}"), |file| self.settings.replay_of_file(&file))
    }

    /// Runs an input of libFuzzer, unless it is a mutation with too many oversized messages. Returns whether it ran.
    fn run(&mut self, input: &[u8], publish: fn(&[u32])) -> bool {
        let case = self.target.decoded(&self.settings.bugs, input);
        if self.is_searching && lies_about_size(&case.case) > LIES_ABOUT_SIZE_MAX {
            return false;
        }
        let mut run = if self.is_searching { self.executor.search(case) } else { self.executor.run_once(case) };
        run.confirm(u64::MAX);
        self.opening.ran(input);
        self.mutator.saw_run(input, run.engine, run.has_met_known());
        // It takes libFuzzer time to read counters. A merge needs those of every input.
        if !self.is_searching || self.mutator.was_new() {
            publish(&lasting_slots(self.settings.system, run.engine.reached()));
        }
        let goes_past = !self.is_searching || past_known::is_worth_it(input, self.mutator.was_new());
        let run = if goes_past { run.past_known() } else { run };
        // Each process begins with the empty input, so it would never get to a mutation if that crashed again.
        let is_saved = |cause| self.settings.equivalent(&run.case, cause).is_some();
        if self.is_restarted && !self.is_searching && run.result.cause().is_some_and(is_saved) {
            return true;
        }
        match &self.minimized {
            Some((_, wanted)) if run.result.cause().is_some_and(|it| *wanted != End::Violates(it.id())) => {}
            Some(_) => self.settings.crash_if_failed(&self.target.name, &run),
            None => self.settings.count(&self.target.name, &run),
        }
        true
    }

    /// Runs an input in a new engine. A used engine skips the events before a snapshot, has grown its buffers already, and drops
    /// the replicas of its last run, all of which shows in the edges.
    fn run_alone(&self, input: &[u8], publish: impl Fn(&[u32])) {
        let mut executor = Executor::new(Engine::new(self.settings.system), self.settings.known.clone());
        let run = executor.run(self.target.decoded(&self.settings.bugs, input));
        publish(run.engine.reached());
        self.settings.count(&self.target.name, &run);
    }
}

impl Settings {
    /// Adds a run to the verdict, and saves and announces the first one that is cut off for each reason.
    fn count(&self, target: &str, run: &Run<'_>) {
        if let Some(reason) = verdict::add(run) {
            let file = reason.save(&run.kmb(), &self.directory);
            let file = file.map_or_else(|error| format!("not saved: {error}"), |file| format::path(&file));
            terminal::tell(&format!("vopr: {} ({file})", reason.words()));
        }
        self.crash_if_failed(target, run);
    }

    fn crash_if_failed(&self, target: &str, run: &Run<'_>) {
        if let RunResult::Violated(cause) = &run.result {
            panic!("{}", self.report(target, run, cause));
        } else if let Some(cut_off) = run.result.failing_cut_off() {
            panic!("the run was not checked to its end: {}", format::clipped(&cut_off.to_string()));
        }
    }

    /// Saves a violation, unless it is saved already, and says how to replay it.
    fn report(&self, target: &str, run: &Run<'_>, broken: &Cause) -> String {
        let earlier = self.equivalent(&run.case, broken);
        let before = if earlier.is_some() { ", as in " } else { ": " };
        let saved = earlier.map_or_else(|| run.kmb().write_new(&self.directory), Ok);
        let file = saved.as_ref().map_or_else(|error| format!("not saved: {error}"), |file| format::path(file));
        let mut replay = format!("to replay the input: {}", self.replay_of_input(target));
        if let Ok(file) = saved {
            let _ = write!(replay, "\n{}", self.replay_of_file(&file));
        }
        if cfg!(debug_assertions) && broken.invariant == no_panic::NAME {
            replay.push_str("\nthis build has debug assertions, and a release build may not panic there");
        }
        format!(
            "{} ({}) broken{before}{file}\n{replay}\n{}",
            broken.invariant,
            format::printable(&broken.words()),
            group(broken)
        )
    }

    /// The saved file of an equivalent violation, if there is one. As in `vopr fuzz`, a few files are saved for each
    /// cause, each of another scenario. AFL++ runs a crashing input many times, each time in another process.
    fn equivalent(&self, case: &Case, broken: &Cause) -> Option<PathBuf> {
        let is_same = |kmb: &Failure| {
            (&kmb.case.system, &kmb.case.bugs) == (&case.system, &case.bugs)
                && kmb.system_version == self.system.version
                && kmb.cause().as_ref() == Some(broken)
        };
        let same = saved(&self.directory).filter(|(_, kmb)| is_same(kmb));
        let mut same: Vec<_> = same.map(|(path, kmb)| (kmb.case.scenario != case.scenario, path)).collect();
        // A file of the same scenario is sorted first.
        same.sort();
        let enough = same.len() >= SAVED_OF_A_RULE;
        same.into_iter().next().filter(|(other, _)| enough || !other).map(|(_, path)| path)
    }
}

#[cfg(test)]
mod tests {
    use std::panic::{AssertUnwindSafe, catch_unwind};

    use sim::plan::codec;
    use sim::plan::every::Every;
    use sim::{Action, Field, How, Lie, MessageKind, Plan};

    use super::*;
    use crate::base::project::Project;
    use crate::stored::known::{self, Known};
    use crate::systems::REFERENCE;

    /// The empty input breaks an invariant in it.
    fn entry(directory: &Path) -> RunningTarget {
        let (bugs, directory) = (vec!["dvc-inflated-commit".to_string()], directory.to_path_buf());
        let settings = Settings {
            system: &REFERENCE,
            is_named: false,
            bugs,
            known: Known::default(),
            directory,
            project: Project::default(),
        };
        RunningTarget::new("byzantine_dvc", settings).unwrap()
    }

    fn crash_of(entry: &mut RunningTarget) -> Option<String> {
        let ended = catch_unwind(AssertUnwindSafe(|| entry.run(&[], |slots| assert!(!slots.is_empty()))));
        ended.err().map(|words| *words.downcast::<String>().expect("words"))
    }

    /// AFL++ runs a crashing input repeatedly.
    #[test]
    fn a_violation_is_saved_once_for_a_scenario() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = entry(directory.path());
        let first = crash_of(&mut entry).expect("it breaks");
        assert!(first.contains("broken: ") && saved(directory.path()).count() == 1, "{first}");
        let second = crash_of(&mut entry).expect("it breaks");
        assert!(second.contains("broken, as in ") && saved(directory.path()).count() == 1, "{second}");
        assert!(second.contains("--target byzantine_dvc --system vsr --bug dvc-inflated-commit\n"), "{second}");
        let cause = saved(directory.path()).find_map(|(_, kmb)| kmb.cause()).unwrap();
        assert!(second.lines().last().unwrap().starts_with(&format!("panic: FuzzerHash={}h ", cause.id())), "{second}");
    }

    #[test]
    fn a_restarted_process_gets_past_a_saved_crash_of_its_first_inputs() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = RunningTarget { is_restarted: true, ..entry(directory.path()) };
        assert!(crash_of(&mut entry).is_some() && crash_of(&mut entry).is_none());
        entry.is_searching = true;
        assert!(crash_of(&mut entry).is_some());
    }

    #[test]
    fn a_search_leaves_out_an_input_with_many_oversized_messages_and_a_replay_runs_it() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = entry(directory.path());
        entry.settings.bugs.clear();
        entry.target = Target::find(&REFERENCE, "byzantine_oversized_start_view", None).unwrap();
        let [few, many] = [2, 24].map(|times| {
            let (kind, field, how) = (MessageKind::StartView, Field::Tail, How::Huge);
            let what = ActionKind::Lie(Lie { kind, field, how, amount: 1, to: None, count: 1 });
            let rule = Action { when: Every { gap: 1, times, ..Every::default() }.into(), what };
            codec::encode(&Plan { actions: vec![rule], ..Plan::default() })
        });
        assert!(entry.run(&many, |_| ()));
        entry.is_searching = true;
        assert!(entry.run(&few, |_| ()));
        assert!(!entry.run(&many, |_| panic!("it has run")));
    }

    #[test]
    fn a_project_is_told_its_own_command_and_a_path_from_its_folder() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = entry(&directory.path().join("failures"));
        entry.settings.project = Project::parse("command = 'vopr/ours'", &directory.path().join("vopr.toml")).unwrap();
        let words = crash_of(&mut entry).expect("it breaks");
        assert!(words.contains("in the project's folder: vopr/ours repro failures/failure-"), "{words}");
        assert!(
            words.contains("the input: vopr/ours repro INPUT --target") && !words.contains(" vopr repro"),
            "{words}"
        );
    }

    #[test]
    fn a_known_cause_is_no_crash_and_neither_is_another_one_while_minimizing() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = entry(directory.path());
        crash_of(&mut entry).expect("it breaks");
        let cause = saved(directory.path()).find_map(|(_, kmb)| kmb.cause()).unwrap();
        for (end, crashes) in
            [(End::Violates(cause.id()), true), (End::Violates("other".into()), false), (End::Dies, false)]
        {
            entry.minimized = Some((Vec::new(), end));
            assert_eq!(crash_of(&mut entry).is_some(), crashes);
        }
        entry.minimized = None;
        entry.executor.known.add(known::KnownBug::of(&cause, "planted"));
        assert_eq!(crash_of(&mut entry), None);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_replay_always_goes_past_a_known_cause_and_a_search_only_for_some_inputs() {
        const KIMBERLITE: &[SystemEntry] = &[SystemEntry::built_in::<kimberlite::Kimberlite>(kimberlite::world)];
        crate::systems::set_built_in(KIMBERLITE);
        let system = &KIMBERLITE[0];
        let known = Known::parse(system, include_str!("../../../known/kimberlite.toml"), "known.toml").unwrap();
        let settings = Settings {
            system,
            is_named: true,
            bugs: Vec::new(),
            known,
            directory: PathBuf::new(),
            project: Project::default(),
        };
        let mut entry = RunningTarget::new("byzantine_dvc", settings).unwrap();
        assert!(!past_known::is_worth_it(&[], false));
        let [new, old, replayed] = [true, true, false].map(|is_searching| {
            entry.is_searching = is_searching;
            entry.executor.engine_past_known = None;
            entry.run(&[], |_| ());
            entry.executor.engine_past_known.is_some()
        });
        assert!(new && !old && replayed, "{new} {old} {replayed}");
    }

    #[test]
    fn the_system_is_always_named() {
        let directory = tempfile::tempdir().unwrap();
        let mut entry = entry(directory.path());
        assert!(entry.subject().contains("reference protocol and not your code"));
        assert!(entry.plan(&[]).contains(" on vsr, seed "), "{}", entry.plan(&[]));
        crash_of(&mut entry).expect("it breaks");
        let replayed = |input: &[u8], is_named| replayed_on(&REFERENCE, input, directory.path(), is_named);
        assert!(replayed(&[], false).unwrap().starts_with("the input is run on vsr "));

        let (_, mut kmb) = saved(directory.path()).next().unwrap();
        kmb.case.system = "other".to_string();
        kmb.write_new(directory.path()).unwrap();
        assert!(replayed(&[], false).unwrap_err().to_string().contains("add --system other"));
        assert!(replayed(&[], true).unwrap().contains("though it was found on other"));
        assert!(replayed(&[1], false).is_ok());
    }
}
