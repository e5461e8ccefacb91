//! The engine: runs a case of any system. Every command goes through it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, channel};

use scenarios::described::Inspection;
use scenarios::functions::Entered;
use sim::observers::coverage::{Goal, Moment};
use sim::observers::cut_off::CutOff;
use sim::observers::exercised::Exercised;
use sim::observers::facts::FactsAt;
use sim::observers::notes::SentPacket;
use sim::observers::outcomes::{ActionOutcome, Outcomes, Passage};
use sim::observers::sites::{SiteTally, SiteVisit};
use sim::observers::timing::Timing;
use sim::observers::trace::Note;
use sim::protocol::fault::Fault;
use sim::protocol::property::Met;
use sim::runner::GoOn;
use sim::{Action, ActionKind, Case, Observation, Outcome, RunOptions, Runner, Seen, Verdict};

#[cfg(vopr_edges)]
use super::edges;
use super::lines::{RunLine, run_lines};
use super::{Narrator, SystemEntry};
use crate::base::error::Error;
use crate::base::{checking, printed};
use crate::cases::limits;
use crate::migrate::revision;

/// How many runs of this process have ended.
static ENDED: AtomicU64 = AtomicU64::new(0);

/// How many runs of this process have ended, on all threads. The number stands still while a run hangs.
pub fn runs_ended() -> u64 {
    ENDED.load(Ordering::Relaxed)
}

/// How many states of earlier runs a search keeps. Its mutator stays with one of them for a while.
const SNAPSHOTS: usize = 16;
/// The memory for all of them: an eighth of what a worker may take before that counts as a failure of the system.
const SNAPSHOT_BYTES: usize = 256 << 20;
/// The same two limits if the replicas are real processes.
const SNAPSHOTS_OF_PROCESSES: (usize, usize) = (4, 1 << 30);

/// Runs cases of one system, one after another.
pub struct Engine {
    pub(super) system: &'static SystemEntry,
    pub(super) runner: Box<dyn Runner>,
    /// How many events the last run simulated.
    simulated: u64,
    /// How many faults it injected. Branches and the end of the faults are actions, but no faults.
    faults: u64,
    idle_faults: u64,
    has_passed: bool,
    /// What the runs of a search report about the functions of servers.
    entered: Option<Receiver<Entered>>,
    /// Held while the fields before it are dropped.
    #[cfg(vopr_edges)]
    pub(super) last_turn: Option<edges::Turn>,
}

impl Engine {
    /// An engine for this system.
    pub fn new(system: &'static SystemEntry) -> Self {
        Engine::inspected(system, Inspection::default())
    }

    /// The same; if a file describes the system, its nodes show their files or processes.
    pub fn inspected(system: &'static SystemEntry, inspection: Inspection) -> Self {
        Engine::of(system, || system.description().map_or_else(system.create, |it| it.world(inspection)))
    }

    fn of(system: &'static SystemEntry, runner: impl FnOnce() -> Box<dyn Runner>) -> Self {
        // Here, since everything that could install a hook of its own (libFuzzer does) has done so by now.
        sim::base::panics::silence();
        sim::base::checking::listen_to_checks(checking::mark);
        Engine {
            system,
            runner: runner(),
            simulated: 0,
            faults: 0,
            idle_faults: 0,
            has_passed: false,
            entered: None,
            #[cfg(vopr_edges)]
            last_turn: None,
        }
    }

    /// An engine whose runs are faster, because nobody will ask for their coverage.
    pub fn without_coverage(system: &'static SystemEntry) -> Self {
        let mut engine = Engine::new(system);
        engine.runner.leave_out_coverage();
        engine
    }

    /// An engine for the system that `case` is about, if the case can be run: everything in it is known and in bounds.
    pub fn for_case(case: &Case) -> Result<Self, Error> {
        let system = SystemEntry::find(&case.system)?;
        for bug in case.bugs.iter().filter(|bug| revision::withdrawn(system.name, bug).is_none()) {
            system.find_bug(bug)?;
        }
        limits::check_stored(case).map_err(Error::Usage)?;
        Ok(Engine::new(system))
    }

    /// An engine for a search: if the system can be copied, a run continues from the state of an earlier one that is the same up
    /// to a branch of its plan.
    pub fn for_search(system: &'static SystemEntry) -> Self {
        let (news, entered) = channel();
        let mut engine =
            Engine::of(system, || system.description().map_or_else(system.create, |it| it.world_of_search(news)));
        engine.entered = Some(entered);
        engine.with_snapshots()
    }

    /// An engine for many variants of one case, as `minimize` runs them, or for its branches, as `bisect` does.
    pub(crate) fn for_variants(system: &'static SystemEntry, are_branches: bool) -> Self {
        let engine = Engine::without_coverage(system);
        // A mistake in a user's `System::copy` must not change a minimized file.
        if are_branches || system.is_described() { engine.with_snapshots() } else { engine }
    }

    fn with_snapshots(mut self) -> Self {
        let (most, bytes) =
            if self.system.is_described() { SNAPSHOTS_OF_PROCESSES } else { (SNAPSHOTS, SNAPSHOT_BYTES) };
        self.runner.keep_snapshots(most, bytes);
        self
    }

    /// The next runs count how close they come to this goal, as a slot of the coverage map for each step.
    pub fn search_toward(&mut self, goal: Goal) {
        self.runner.search_toward(goal);
    }

    /// The next runs call this function before the event with this number.
    pub fn pause_before(&mut self, event: u64, pause: fn()) {
        self.runner.pause_before(event, pause);
    }

    /// The system.
    pub fn system(&self) -> &'static SystemEntry {
        self.system
    }

    /// Runs a case.
    pub fn run(&mut self, case: &Case, options: RunOptions) -> Outcome {
        debug_assert_eq!(case.system, self.system.name, "an engine runs the cases of its own system");
        if options.record && printed::is_recorded() {
            self.runner.record_output(printed::take);
        }
        #[cfg(vopr_edges)]
        let _turn = edges::turn();
        // The time limit is for an ordinary run, and must not blame the system for the length that a plan has asked for.
        let is_lengthy = options.waits_longer || case.actions.iter().any(|action| action.what.is_lengthy());
        if is_lengthy {
            checking::mark(true);
        }
        let outcome = revision::run_with_old_names(case, |case| self.runner.run(case, options));
        if is_lengthy {
            checking::mark(false);
        }
        self.simulated = outcome.events.saturating_sub(self.runner.resumed());
        let done = case.actions.iter().zip(self.runner.outcomes().actions());
        let is_fault = |action: &Action| {
            !matches!(action.what, ActionKind::Branch { .. } | ActionKind::Heal)
                && !matches!(action.what.fault(), Fault::Burst | Fault::DuplicateRequest)
        };
        let done =
            done.enumerate().filter(|(_, (it, fate))| is_fault(it) && matches!(fate, ActionOutcome::Done { .. }));
        let (mut faults, mut idle_faults) = (0, 0);
        for (place, (action, _)) in done {
            *if self.exercised().is_idle(place, &action.what) { &mut idle_faults } else { &mut faults } += 1;
        }
        (self.faults, self.idle_faults) = (faults, idle_faults);
        self.has_passed = !matches!(outcome.verdict, Verdict::Violated(_)) && self.cut_off().is_none();
        ENDED.fetch_add(1, Ordering::Relaxed);
        outcome
    }

    /// If the last run was one of servers whose time has run out: what lets it go on with more.
    pub(crate) fn take_stalled(&mut self) -> Option<GoOn> {
        self.runner.take_stalled()
    }

    /// Whether the last run reached the situation that its scenario tests.
    pub fn reached_its_situation(&self) -> bool {
        self.runner.trace().reached_its_situation()
    }

    /// Why the last run was not checked to its end, if it has no violation and was not. Such a run is no pass, even if its
    /// verdict is `Passed`.
    pub fn cut_off(&self) -> Option<&CutOff> {
        self.runner.cut_off()
    }

    /// What the last run examined.
    pub(crate) fn exercised(&self) -> &Exercised {
        Exercised::of(self.runner.trace())
    }

    /// The coverage slots that the last run reached, each once.
    pub fn reached(&self) -> &[u32] {
        self.runner.reached()
    }

    /// When and where the last run reached each of these slots.
    pub fn moments(&self) -> &[Moment] {
        self.runner.moments()
    }

    /// Where the last run came to sites.
    pub(crate) fn visits(&self) -> impl Iterator<Item = SiteVisit> {
        SiteVisit::of(self.runner.trace()).iter().copied()
    }

    /// The steps in the last run's rounds, with their facts.
    pub(crate) fn facts(&self) -> &[FactsAt] {
        FactsAt::of(self.runner.trace())
    }

    /// How often the servers came to each site in the last run, and where actions became due.
    pub(crate) fn tally(&self) -> &SiteTally {
        SiteTally::of(self.runner.trace())
    }

    /// What the nodes did in the last run, if it was recorded.
    pub fn journal(&self) -> &[sim::observers::journal::JournalEntry] {
        sim::observers::journal::NodeStep::of(self.runner.trace())
    }

    /// The clocks and the timers of the servers in the last run.
    pub(crate) fn timing(&self) -> &Timing {
        Timing::of(self.runner.trace())
    }

    /// The steps of the last run, and what they reached.
    pub(crate) fn step_feed(&self) -> &sim::base::steps::StepFeed {
        sim::base::steps::StepFeed::of(self.runner.trace())
    }

    /// The programs and the functions that runs have come to for the first time, since the last call.
    pub(crate) fn take_entered(&self) -> Vec<Entered> {
        self.entered.iter().flat_map(Receiver::try_iter).collect()
    }

    /// Whether the last run came to its end without a violation.
    pub(crate) fn has_passed(&self) -> bool {
        self.has_passed
    }

    /// How many faults of the last run had an effect, and how many had none.
    pub(crate) fn faults(&self) -> (u64, u64) {
        (self.faults, self.idle_faults)
    }

    /// How many events the last run simulated: all but those before the snapshot that it continued from.
    pub fn simulated(&self) -> u64 {
        self.simulated
    }

    /// What the last run of servers has cost, in turns of threads. Unlike its time, that is the same on all machines.
    pub(crate) fn work(&self) -> u64 {
        /// Copying the cluster costs about as much as so many turns.
        const OF_RUN: u64 = 200;
        let seen = &self.tally().concurrency;
        let turns = seen.turns * self.simulated / (self.simulated + self.runner.resumed()).max(1);
        OF_RUN + self.simulated / 4 + turns + 2 * seen.functions.values().map(|it| it.visits).sum::<u64>()
    }

    /// The observations of the last run, if it was recorded.
    pub fn recorded(&self) -> &[Seen] {
        self.runner.trace().recorded()
    }

    /// The history of the last run in words, if it was recorded and the system has a workload of its own.
    pub fn transcript(&self) -> Option<&sim::history::Transcript> {
        self.runner.trace().transcript()
    }

    /// The witness of the last run's violation, in the words of its workload.
    pub fn witness(&self) -> Option<&sim::history::Witness> {
        self.transcript()?.witness.as_ref()
    }

    /// The transcript, unless it has only a witness.
    pub(crate) fn calls(&self) -> Option<&sim::history::Transcript> {
        self.transcript().filter(|transcript| !transcript.calls.is_empty())
    }

    /// What the replicas printed in the last run, if it was recorded inside of [`printed::recorded`].
    pub fn notes(&self) -> &[Note] {
        self.runner.trace().notes()
    }

    /// From now on, the notes of recorded runs have the lines of servers.
    pub(crate) fn keep_lines(&mut self) {
        self.runner.record_output(String::new);
    }

    /// The packets that servers sent, and what became of each.
    pub(crate) fn packets(&self) -> impl Iterator<Item = (&SentPacket, &Passage)> {
        let passages = self.outcomes().passages();
        SentPacket::of(self.runner.trace()).iter().filter_map(move |packet @ SentPacket { note, .. }| {
            // A machine that has crashed in the middle of an event sends nothing more.
            self.recorded().get(note.place).filter(|sent| sent.event == note.event)?;
            Some((packet, &passages[passages.binary_search_by_key(&note.place, |passage| passage.sent).ok()?]))
        })
    }

    /// The words for the observations of the last run.
    pub fn narrator(&self) -> Narrator<'_> {
        Narrator::new(self.wording(), self.recorded(), self.transcript())
    }

    /// The observations and the notes of the last run as lines; only observations that are `wanted`.
    pub fn story(&self, wanted: fn(&Observation) -> bool) -> Vec<String> {
        let line = |line: RunLine<'_>| self.wording().columns(line.at, line.event, line.who) + &line.text;
        run_lines(self, wanted).into_iter().map(line).collect()
    }

    /// What became of the last run's actions and, if it was recorded, of its messages.
    pub fn outcomes(&self) -> &Outcomes {
        self.runner.outcomes()
    }

    /// How often each invariant was checked in the last run, in the order of `sim::invariants::NAMES`.
    pub fn checks(&self) -> Vec<u64> {
        self.runner.checks()
    }

    /// The assertions of the system that the last run came to.
    pub fn properties(&self) -> &[Met] {
        self.runner.properties()
    }
}

#[cfg(test)]
mod tests {
    use sim::{Branch, Onward};

    use super::*;
    use crate::systems::REFERENCE;

    #[test]
    fn the_samples_of_a_bisection_share_their_beginning() {
        let case = scenarios::Scenario::find("baseline").unwrap().random_case("vsr", &[], 1);
        let (mut sampler, mut plain) = (Engine::for_variants(&REFERENCE, true), Engine::without_coverage(&REFERENCE));
        let after = plain.run(&case, RunOptions::PLAIN).events / 2;
        let options = RunOptions { branch: Some(Branch { after, onward: Onward::Planless }), ..RunOptions::PLAIN };
        sampler.run(&case, options);
        let sample = sampler.run(&case, options);
        assert_eq!(sample.digest, plain.run(&case, options).digest);
        assert!(sampler.simulated() < sample.events * 2 / 3, "{} of {}", sampler.simulated(), sample.events);
    }
}
