//! Replays a failure file, and decides whether its bug is still there.
//!
//! A single run of the stored case can hide the bug in two ways. It can end early at another violation: at a rule that is newer
//! than the file, or at a known bug. And it can take another course, if the simulator has changed. So the replay goes on past
//! those violations, tries the adapter's former behaviour, and tries other seeds. The stored rule is never ignored.
//!
//! "Fixed" needs a run that has put the bug to the test. For servers, whose runs change with every byte of their programs, it
//! also needs similar runs. An older revision only calls for more such runs, and decides nothing itself.

mod fix_evidence;
mod other_sites;
pub mod recheck;
mod similar;

use std::time::Duration;

use sim::invariants::ignored::covers;
use sim::invariants::process::property;
use sim::invariants::{diagnosis, has_panics};
use sim::plan::label::Label;
use sim::{Case, RunOptions, Verdict};

use crate::base::verdict::{Asker, Check, Doubt};
use crate::base::{exit, format};
use crate::cases::cause::Cause;
use crate::cases::limits::IGNORED_MAX;
use crate::cases::seeds;
use crate::cases::violation::{BrokenRule, Violation};
use crate::execute::result::RunResult;
use crate::execute::{needed, remedied};
use crate::migrate::revision::{self, REVISION};
use crate::stored::comparison::Comparison;
use crate::stored::description;
use crate::stored::kmb::Failure;
use crate::stored::known::{Known, KnownBug};
use crate::systems::{Engine, SystemEntry, wording};
pub(crate) use fix_evidence::is_fault;
use fix_evidence::{Demands, Evidence};
use other_sites::OtherSites;
use sim::Outcome;

/// A replay goes on past at most so many other rules. Each takes another run.
const PASSED_MAX: usize = 32;
/// The default for the number of similar runs.
pub const OTHER_SEEDS: u64 = 200;

/// The verdict on a failure file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Replayed {
    /// The run can be compared with the file.
    Compared(Comparison),
    /// The file's failure does not show, but the simulator has changed, so the plan may miss a bug that is still there.
    Changed,
    /// The run was cut off, so it does not show whether the bug is there.
    CutOff,
    /// There is no violation, but no run has put the bug to the test.
    Undecided,
}

impl Replayed {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Replayed::Compared(comparison) => comparison.name(),
            Replayed::Changed => "simulator_changed",
            Replayed::CutOff => "cut_off",
            Replayed::Undecided => "undecided",
        }
    }

    /// The same for people.
    pub fn words(self) -> &'static str {
        match self {
            Replayed::Compared(comparison) => comparison.words(),
            Replayed::Changed => "the simulator has changed: this test case may miss a bug that is still there",
            Replayed::CutOff => "inconclusive: this run does not show whether a bug is there",
            Replayed::Undecided => "undecided: this replay does not show whether the bug is there",
        }
    }
}

/// The result of a replay.
#[non_exhaustive]
pub struct Replay {
    /// The verdict.
    pub verdict: Replayed,
    /// The stored case, with the changes that it took to show the stored violation.
    pub case: Case,
    /// The outcome of that case. It is also the engine's last run.
    pub outcome: Outcome,
    /// The other violations that the run went on past, in their order.
    pub passed: Vec<Cause>,
    /// The planted bugs that were switched on, since the adapter had them when the file was written.
    pub former_bugs: Vec<&'static str>,
    /// How many other seeds were tried.
    pub other_seeds: u64,
    /// Why the run was not checked to its end or is undecided, if that is the verdict.
    pub cut_off: Option<String>,
    /// Whether the run is the one that an earlier revision stored. What it passed was then part of the failure from the start.
    is_earlier_step: bool,
    /// The actions that were moved from a site that is gone, each with that site.
    moved: Vec<(usize, Label)>,
    persists_with_remedy: bool,
    /// What the run has shown.
    pub result: RunResult,
}

impl Replay {
    /// The exit code: whether the replay shows a violation that is not known, or fails to show that there is none.
    pub fn exit_code(&self, known: &Known) -> u8 {
        let check = match (self.verdict, &self.outcome.verdict) {
            (Replayed::Changed, _) => Check::Undecided(Doubt::Changed),
            (Replayed::CutOff, _) => Check::Undecided(Doubt::CutOff),
            (Replayed::Undecided, _) => Check::Undecided(Doubt::Vacuous),
            (Replayed::Compared(_), Verdict::Violated(_)) => {
                self.known(known).map_or(Check::Violated, |_| Check::Excused)
            }
            (Replayed::Compared(_), _) => Check::held(self.outcome.observations),
        };
        check.exit_code(Asker::Replay)
    }

    /// The known bug that explains the violation, if there is one.
    pub fn known<'a>(&self, known: &'a Known) -> Option<&'a KnownBug> {
        let last = known.ends(&self.outcome).or_else(|| known.find(self.result.cause()?));
        let last = last.filter(|_| !self.persists_with_remedy);
        let Some(first) = self.passed.first() else { return last };
        // A search would end at the first violation, so that has to be known in any case.
        let first = known.find(first)?;
        last.or(self.is_earlier_step.then_some(first))
    }

    /// The verdict for people.
    pub fn words(&self, kmb: &Failure) -> &'static str {
        match self.verdict {
            _ if self.case.seed != kmb.case.seed && kmb.is_reproduced_by(&self.outcome) => {
                "reproduced: the same violation under another seed"
            }
            Replayed::Compared(Comparison::NoViolation) if !description::withdrawn(&kmb.case).is_empty() => {
                "not reproduced: no violation without that bug"
            }
            verdict => verdict.words(),
        }
    }

    /// A line for each way in which the run differs from a plain run of the stored case.
    pub fn adjustments(&self) -> Vec<String> {
        let bugs = self.former_bugs.iter().map(|bug| {
            format!("the adapter runs as it did when the file was written: with what is now the planted bug {bug}")
        });
        let passed = self.passed.iter().map(|cause| {
            let cause = format::printable(&wording(&self.case.system).cause(cause).to_string());
            format!("the run goes on past an earlier violation: {cause}")
        });
        let moved = self.moved.iter().map(|(place, site)| {
            let action = wording(&self.case.system).action(&self.case.actions[*place]);
            format::printable(&format!("the fault at \"{site}\" no longer comes, and has become \"{action}\""))
        });
        bugs.chain(passed).chain(moved).collect()
    }
}

/// The settings of a replay.
pub struct Replayer<'a> {
    kmb: &'a Failure,
    is_plain_input: bool,
    known: &'a Known,
    record: bool,
    seeds_max: u64,
    seeds_until: Duration,
}

impl<'a> Replayer<'a> {
    /// A replay that tries no other seed.
    pub fn new(kmb: &'a Failure, known: &'a Known) -> Self {
        Replayer { kmb, is_plain_input: false, known, record: false, seeds_max: 0, seeds_until: Duration::ZERO }
    }

    /// The engine keeps every observation.
    #[must_use]
    pub fn recording(self) -> Self {
        Replayer { record: true, ..self }
    }

    /// Says whether the case is just what a fuzzer's input means.
    #[must_use]
    pub fn of_plain_input(self, is_plain_input: bool) -> Self {
        Replayer { is_plain_input, ..self }
    }

    /// If one run cannot show a fix, so many other seeds are tried, within a quarter of this process's time limit.
    #[must_use]
    pub fn with_other_seeds(self, seeds_max: u64, time_limit: Duration) -> Self {
        Replayer { seeds_max, seeds_until: time_limit / 4, ..self }
    }

    /// Replays the file on an engine of its system.
    pub fn replay(&self, engine: &mut Engine) -> Replay {
        let plain = self.plain(engine);
        self.conclude(engine, plain)
    }

    /// Runs the stored case once.
    fn plain(&self, engine: &mut Engine) -> Replay {
        if !self.operations().is_empty() {
            engine.keep_lines();
        }
        let mut case = self.kmb.case.clone();
        if let Some(Violation { invariant, rule, .. }) = &self.kmb.expected {
            case.checks.entries.retain(|entry| entry.is_only || !revision::covers(&entry.name, invariant, rule));
        }
        self.run(engine, case)
    }

    /// Decides from the plain run, which is the engine's last, and from as many further runs as that takes.
    fn conclude(&self, engine: &mut Engine, plain: Replay) -> Replay {
        let replay = self.look_further(engine, plain);
        let seems_fixed = replay.exit_code(self.known) == exit::CLEAN && !self.is_found(&replay);
        match &self.kmb.expected {
            Some(expected) if seems_fixed && description::withdrawn(&replay.case).is_empty() => {
                self.confirm(engine, replay, expected)
            }
            None if seems_fixed => match self.why_no_pass(&replay) {
                Some(why) => Replay { verdict: Replayed::Undecided, cut_off: Some(why), ..replay },
                None => replay,
            },
            _ => replay,
        }
    }

    /// Why the run of a file without a violation proves nothing, if it does not.
    fn why_no_pass(&self, replay: &Replay) -> Option<String> {
        let RunResult::Undecided { missing, .. } = &replay.result else { return None };
        if self.kmb.is_marked_fixed {
            return None;
        }
        // Any other file is that of a crash, and may have been minimized until it is too short for its marks.
        let needs_marks = self.kmb.digest.is_some() || self.is_plain_input;
        let vacuous = needs_marks.then(|| format!("it did not show {missing:?}"));
        fix_evidence::shows_nothing(replay).map(String::from).or(vacuous)
    }

    /// Looks for evidence that the stored violation is gone.
    fn confirm(&self, engine: &mut Engine, mut plain: Replay, expected: &Violation) -> Replay {
        let is_described = engine.system().is_described();
        let provenance = self.kmb.cluster.as_ref();
        let demands = Demands {
            expected,
            ruled_out: provenance.iter().flat_map(|it| &it.ruled_out).copied().collect(),
            needs_assertion: is_described
                && expected.invariant == property::NAME
                && provenance.is_none_or(|it| it.has_held),
            needs: self.kmb.needs(),
            needs_failed_call: fix_evidence::needs_failed_call(self.kmb),
            is_minimized: self.kmb.is_minimized,
            operations: self.operations(),
        };
        let own = demands.evidence(engine, &plain);
        // Without the stored operations, a changed generator may have made others of the same steps.
        let redraws_steps = plain.case.steps.is_some() && (demands.operations.is_empty() || own != Evidence::Full);
        if own == Evidence::Full && !is_described && !redraws_steps {
            return plain;
        }
        let mut other_seeds = 0;
        let mut has_evidence = !matches!(own, Evidence::None(_)) && !is_described;
        let missed = demands.missed_sites(engine, &plain.case.actions);
        let (other_sites, mut never_come) = (OtherSites::of(engine, &plain.case, &missed), missed.clone());
        while self.has_room(other_seeds) {
            let mut case = similar::case(&plain.case, other_seeds);
            if other_seeds.is_multiple_of(2) {
                case = other_sites.moved(case, &missed, other_seeds / 2);
            }
            let has_other_steps = redraws_steps && other_seeds % 4 == 3;
            if has_other_steps {
                case.steps = None;
            }
            let moved = other_sites::renamed(&plain.case, &case);
            let similar = self.run(engine, case);
            other_seeds += 1;
            // One bug often breaks several rules of its invariant.
            let is_akin =
                matches!(&similar.outcome.verdict, Verdict::Violated(it) if it.invariant == expected.invariant);
            if is_described && is_akin && !has_other_steps && similar.known(self.known).is_none() {
                return Replay { other_seeds, moved, ..similar };
            }
            let similar = self.past_others(engine, similar, Some(expected));
            if self.shows_bug(engine, &similar, expected) {
                return Replay { other_seeds, moved, ..similar };
            }
            // Other steps, or a fault at another site, can show the bug, but not its absence.
            let has_ended =
                moved.is_empty() && !has_other_steps && !matches!(similar.outcome.verdict, Verdict::Violated(_));
            if has_ended && !matches!(demands.evidence(engine, &similar), Evidence::None(_)) {
                has_evidence = true;
                let missed = demands.missed_sites(engine, &similar.case.actions);
                never_come.retain(|place| missed.contains(place));
            }
        }
        has_evidence &= never_come.is_empty();
        if other_seeds > 0 {
            plain = Replay { other_seeds, ..self.run(engine, plain.case) };
        }
        if !has_evidence && !self.kmb.is_marked_fixed {
            plain.verdict = Replayed::Undecided;
            plain.cut_off = Some(match own {
                Evidence::None(why) => why,
                _ if let Some(place) = never_come.first() => {
                    format!("the fault \"{}\" never became due", engine.wording().action(&plain.case.actions[*place]))
                }
                _ => "no similar run was checked to its end; --other-seeds and --time-limit allow more".into(),
            });
        }
        plain
    }

    fn operations(&self) -> &[String] {
        self.kmb.cluster.as_ref().map_or(&[], |it| &it.operations)
    }

    /// Whether runs on another course can show a fix. That takes other seeds, and a planted bug is never fixed.
    fn can_show_fix(&self, has_other_seeds: bool) -> bool {
        has_other_seeds && self.kmb.case.bugs.is_empty()
    }

    fn has_room(&self, other_seeds: u64) -> bool {
        other_seeds < self.seeds_max && similar::time_used() < self.seeds_until
    }

    /// Goes on past what may hide the stored failure in the plain run.
    fn look_further(&self, engine: &mut Engine, mut plain: Replay) -> Replay {
        let is_known = matches!(plain.result, RunResult::Known(..));
        let is_old = self.kmb.revision != Some(REVISION);
        // Without its planted bug, the case has no bug to miss.
        let has_changed = has_changed(self.kmb, engine.system()) && description::withdrawn(&plain.case).is_empty();
        match &self.kmb.expected {
            Some(expected) if (is_old || is_known || has_changed) && !self.is_found(&plain) => {
                self.search(engine, plain, expected, has_changed)
            }
            // The file of a run that killed its process has no digest.
            None if has_changed && self.kmb.digest.is_none() && plain.result == RunResult::Held => {
                // If the crash is still there, one of these runs ends this process.
                while self.has_room(plain.other_seeds) {
                    self.run(engine, similar::case(&plain.case, plain.other_seeds));
                    plain.other_seeds += 1;
                }
                let verdict = if self.can_show_fix(plain.other_seeds > 0) { plain.verdict } else { Replayed::Changed };
                Replay { verdict, other_seeds: plain.other_seeds, ..self.run(engine, plain.case) }
            }
            // A newer rule may end such a run before its crash. If the crash is still there, this process dies.
            None if is_old && self.kmb.digest.is_none() && matches!(plain.outcome.verdict, Verdict::Violated(_)) => {
                let own = plain.case.clone();
                self.past_others(engine, plain, None);
                self.run(engine, own)
            }
            _ => plain,
        }
    }

    /// Looks for the stored violation, which the plain run of the case does not show.
    fn search(&self, engine: &mut Engine, plain: Replay, expected: &Violation, has_changed: bool) -> Replay {
        let own = plain.case.clone();
        let [is_clean, fails] = [exit::CLEAN, exit::VIOLATION].map(|code| plain.exit_code(self.known) == code);
        let furthest = self.past_others(engine, plain, Some(expected));
        if self.shows_bug(engine, &furthest, expected) {
            return furthest;
        }
        let mut other_seeds = 0;
        // Servers that pass get their similar runs in `confirm`. Each run of a process that spins takes seconds.
        let is_needless = engine.system().is_described() && (is_clean || fails && furthest.cut_off.is_some());
        if has_changed && !is_needless {
            if let Some(former) = self.as_formerly(engine, &own, expected) {
                return former;
            }
            while self.has_room(other_seeds) {
                let reseeded =
                    self.run(engine, Case { seed: seeds::mix(own.seed, "again", other_seeds), ..own.clone() });
                let reseeded = self.past_others(engine, reseeded, Some(expected));
                other_seeds += 1;
                if self.shows_bug(engine, &reseeded, expected) {
                    return Replay { other_seeds, ..reseeded };
                }
            }
        }
        let mut plain = Replay { other_seeds, ..self.run(engine, own) };
        if plain.exit_code(self.known) == exit::CLEAN {
            let ends_early = furthest.cut_off.is_some() || matches!(furthest.outcome.verdict, Verdict::Violated(_));
            if has_changed && !self.can_show_fix(other_seeds > 0 || is_needless && self.has_room(0)) {
                plain.verdict = Replayed::Changed;
            } else if ends_early && furthest.outcome.time < expected.at {
                let why = "it cannot go on past a known bug, which comes before the violation in the file";
                (plain.verdict, plain.cut_off) = (Replayed::CutOff, Some(why.to_string()));
            }
        }
        plain
    }

    /// The replay with the former mistakes of the adapter, if that shows the stored violation.
    fn as_formerly(&self, engine: &mut Engine, own: &Case, expected: &Violation) -> Option<Replay> {
        // A violation that such a mistake can cause itself would be no evidence of a bug in the system.
        let is_harmless = |name: &&str| {
            engine.system().find_bug(name).is_ok_and(|bug| !bug.caught_by.contains(&expected.invariant.as_str()))
        };
        let former_bugs: Vec<_> = revision::former_bugs(&own.system, self.kmb.revision).filter(is_harmless).collect();
        if former_bugs.is_empty() {
            return None;
        }
        let mut case = own.clone();
        case.bugs.extend(former_bugs.iter().map(ToString::to_string));
        let first = Replay { former_bugs, ..self.run(engine, case) };
        Some(self.past_others(engine, first, Some(expected))).filter(|replay| self.is_found(replay))
    }

    /// Runs the case again and again, each time past one more rule, until the run ends at the stored rule or at no rule.
    fn past_others(&self, engine: &mut Engine, mut replay: Replay, expected: Option<&Violation>) -> Replay {
        while let Verdict::Violated(violation) = &replay.outcome.verdict {
            let is_full = replay.passed.len() == PASSED_MAX || replay.case.checks.entries.len() >= IGNORED_MAX;
            let mut rule = BrokenRule::from(violation);
            // Ignored by its diagnosis, a violation would still hide another one that the same observation shows.
            let symptom = diagnosis::split(violation.rule).0;
            if expected.is_none_or(|it| diagnosis::split(&it.rule).0 != symptom) {
                rule.rule = symptom.to_string();
            }
            let rule = rule.to_string();
            let is_final = has_panics(violation.invariant) || replay.case.checks.ignored().any(|it| *it == rule);
            if is_full || is_final || expected.is_some_and(|it| it.matches(violation)) {
                break;
            }
            replay.case.checks.ignore([rule]);
            replay.passed.extend(replay.result.cause().cloned());
            replay = Replay { passed: replay.passed, former_bugs: replay.former_bugs, ..self.run(engine, replay.case) };
        }
        let is_same_run = matches!(&replay.outcome.verdict, Verdict::Violated(violation) if expected.is_some_and(|it| it.at == violation.at));
        replay.is_earlier_step = is_same_run && self.kmb.revision != Some(REVISION);
        replay
    }

    fn run(&self, engine: &mut Engine, case: Case) -> Replay {
        let needs_record = fix_evidence::needs_failed_call(self.kmb) || !self.operations().is_empty();
        let outcome = engine.run(&case, RunOptions { record: self.record || needs_record, ..RunOptions::PLAIN });
        // A known bug may stop a liar after the run has passed the moment of the stored violation.
        let is_past = self.kmb.expected.as_ref().is_some_and(|it| outcome.time > it.at);
        let is_excused = is_past && self.known.beyond_the_promise(&outcome).is_some();
        let cut_off = engine.cut_off().filter(|it| it.kind.fails() || !is_excused).map(ToString::to_string);
        let verdict = if cut_off.is_some() {
            Replayed::CutOff
        } else {
            Replayed::Compared(Comparison::of_file(self.kmb, &outcome))
        };
        let repeat = |mended: &_| Engine::without_coverage(engine.system()).run(mended, RunOptions::PLAIN);
        Replay {
            persists_with_remedy: remedied::persists(self.known, &case, &outcome, repeat),
            result: self.result_of(engine, &case, &outcome),
            moved: Vec::new(),
            verdict,
            case,
            outcome,
            passed: Vec::new(),
            former_bugs: Vec::new(),
            other_seeds: 0,
            cut_off,
            is_earlier_step: false,
        }
    }

    /// The result of the engine's last run. It takes further runs only if a known bug depends on the faults that it needs.
    fn result_of(&self, engine: &Engine, case: &Case, outcome: &Outcome) -> RunResult {
        let system = engine.system();
        let broken = match RunResult::of(outcome, engine.cut_off(), self.known) {
            RunResult::Violated(broken) if needed::applies(system, &broken) => broken,
            result => return result,
        };
        let listed: Vec<_> = self.known.needs_of(&broken).collect();
        let mut needs = self.kmb.needs().filter(|_| self.kmb.is_reproduced_by(outcome));
        if !listed.is_empty() && (needs.is_none() || self.kmb.digest != Some(outcome.digest)) {
            let mut other = Engine::without_coverage(system);
            let fails = |case: &Case| Cause::of(&other.run(case, RunOptions::PLAIN)).as_ref() == Some(&broken);
            needs = Some(needed::find(system, case, &listed, fails));
        }
        RunResult::of_cause(needs.map(|needs| broken.needing(needs)).unwrap_or(broken), self.known)
    }

    /// Whether a run has the stored violation, and not merely as the consequence of a known bug that came first. Such a bug
    /// can break any rule but a local one. A system that names no local rules gives no way to tell.
    fn shows_bug(&self, engine: &Engine, replay: &Replay, expected: &Violation) -> bool {
        let is_as_stored = matches!(&replay.outcome.verdict, Verdict::Violated(it) if it.at == expected.at);
        let is_behind_known = replay.passed.iter().any(|cause| self.known.covers(cause));
        let local = engine.system().local_rules();
        let is_local = local.is_empty() || local.iter().any(|it| covers(it, &expected.invariant, &expected.rule));
        self.is_found(replay) && (is_as_stored || !is_behind_known || is_local)
    }

    fn is_found(&self, replay: &Replay) -> bool {
        self.kmb.is_reproduced_by(&replay.outcome)
    }
}

/// Whether the file's case may run differently on this system than when the file was written.
pub fn has_changed(kmb: &Failure, system: &SystemEntry) -> bool {
    // The version of this system is that of the model of Linux.
    let is_other_model = system.is_described() && kmb.system_version != system.version;
    revision::has_changed(system.name, kmb.revision) || is_other_model
}
