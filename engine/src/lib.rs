//! What is behind the command line: it runs cases of any system, searches for failures, keeps them in files, and says what
//! led to them. It is internal; depend on the crate `vopr`.
//!
//! - [`base`]: errors, exit codes, reading and writing, the terminal, words for values.
//! - [`cases`]: seeds, limits, violations and their causes.
//! - [`systems`]: the systems under test behind one type.
//! - [`stored`]: `.kmb` files, packed corpora, known causes.
//! - [`campaigns`]: findings, the log of a campaign, data directories.
//! - `execute`: the one way from a case to its verdict.
//! - [`process`]: runs in a process that may die.
//! - [`analysis`]: minimizing, bisecting, explaining and drawing a failure.
//! - [`search`]: random and guided search.
//! - [`entry`]: the entry points for tests and other fuzzers.
//! - [`measure`]: measurements of vopr itself.
//!
//! Each imports only those before it.
#![deny(unsafe_code)]

pub mod analysis;
pub mod base;
pub mod campaigns;
pub mod cases;
pub mod entry;
mod execute;
pub mod measure;
pub mod process;
mod released;
pub mod search;
pub mod stored;
pub mod systems;

/// What the crate `vopr` needs from this one. It is no API, and may change in any release.
#[doc(hidden)]
pub mod __private {
    pub use crate::analysis::minimize::reductions::sends_requests;
    use crate::analysis::{bisect, explain};
    pub use crate::base::clock::Clock;
    pub use crate::base::lock_file::check_one_copy_of_properties;
    pub use crate::base::suite::Suite;
    pub use crate::base::verdict::{Asker, Check, Doubt};
    pub use crate::base::version::VERSION;
    pub use crate::campaigns::evidence::Evidence;
    pub use crate::campaigns::functions::{PackageReach, ProgramReach};
    pub use crate::campaigns::pairs::{Extent, Ledger, Row};
    use crate::cases::cause::Cause;
    pub use crate::cases::headline::{deadline, headline, title};
    use crate::cases::violation::Violation;
    pub use crate::execute::policy::Policy;
    pub use crate::execute::replay::recheck::{Recheck, Recorded};
    pub use crate::execute::rows::Rows;
    pub use crate::measure::bench::canaries::{Canaries, CanaryReport};
    pub use crate::measure::bench::control::Control;
    pub use crate::measure::bench::together::Together;
    pub use crate::measure::bench::without::Without;
    pub use crate::process::needed::{cause_of_file, minimized_file, without_needless_faults};
    pub use crate::process::report::report_on;
    pub use crate::search::batches::child::serve as serve_batches;
    pub use crate::search::corpus_runs::CorpusRuns;
    use crate::search::explore::{Exploration, Explored};
    use crate::search::fuzzing::campaign::{Share, Summary};
    pub use crate::search::ranking::{Ranking, head_file, read_head};
    pub use crate::search::regress::failures::compare_failures;
    pub use crate::search::regress::outcome::Compared;
    pub use crate::stored::built_in::{Inherited, inherited};
    pub use crate::stored::by_system::{Owner, create_system_folder, names_its_system, system_folder};
    pub use crate::stored::only::only_entry;
    pub use crate::stored::stalls::{UNMARKED_STALL, is_unmarked_stall};
    pub use crate::systems::described::{check_first_leader, is_kimberlite_cluster, misbehaviour};
    pub use crate::systems::lines::{RunLine, run_lines};
    pub use crate::systems::names::system_title;
    use crate::systems::{Engine, Wording};

    /// `Bisecter::bisect_under`, which also shows each early estimate of the curve.
    pub fn bisect_with_estimates(
        bisecter: &mut bisect::Bisecter<'_>,
        case: &sim::Case,
        limits: crate::process::subprocess::Limits,
        estimate: &mut dyn FnMut(&bisect::search::Curve),
    ) -> Result<Result<bisect::Bisected, crate::process::judge::Ended>, crate::base::error::Error> {
        bisecter.bisect_in(case, Some(limits), estimate)
    }

    /// The `[[suite]]` tables of a project.
    pub fn suites_of(project: &crate::base::project::Project) -> Vec<Suite> {
        project.suites.clone()
    }

    /// What the nodes did in the engine's last run, if it was recorded.
    pub fn journal(engine: &Engine) -> &[sim::__private::JournalEntry] {
        engine.journal()
    }

    /// Records the system that this process tests. With `hides_others`, a data directory shows only its results.
    pub fn name_tested(system: &str, hides_others: bool) {
        crate::base::system_file::TESTED.get_or_init(|| (system.into(), hides_others));
    }

    /// Offers the names of machines to the crate `vopr`, without making them part of the API of [`Wording`].
    #[allow(missing_docs, reason = "`Wording` describes them")]
    pub trait MachineNames {
        fn named(self, text: &str) -> String;
        fn machine(self, id: u8) -> String;
        fn node(self, id: u8) -> String;
        fn cluster(self, machines: u8) -> String;
    }

    impl MachineNames for Wording {
        fn named(self, text: &str) -> String {
            Wording::named(self, text)
        }
        fn machine(self, id: u8) -> String {
            Wording::machine(self, id)
        }
        fn node(self, id: u8) -> String {
            Wording::node(self, id)
        }
        fn cluster(self, machines: u8) -> String {
            Wording::cluster(self, machines)
        }
    }

    /// Runs a worker of a campaign, whose order arrives at the standard input.
    pub fn serve_search(driver: crate::search::fuzzing::Driver) -> Result<u8, crate::base::error::Error> {
        crate::search::fuzzing::worker::serve(driver)
    }

    /// A violation of each cause that the runs of a target have shown, and for which no file could be written.
    pub fn unsaved<'a>(summary: &Summary, share: &'a Share) -> Vec<(&'a Cause, &'a Violation)> {
        crate::search::fuzzing::campaign::unsaved(summary, share).into_iter().collect()
    }

    /// The faults that a failure of servers is known to need, in words.
    pub fn needs_of(cause: &Cause) -> Option<String> {
        use crate::cases::needs::Needs;
        cause.needs().map(|needs| if needs == Needs::NONE { "no fault".into() } else { needs.to_string() })
    }

    /// As [`Exploration::explore_under`], for only the runs with these numbers.
    pub fn explore_runs(
        exploration: &Exploration,
        numbers: std::ops::Range<u64>,
        tolerance: &crate::search::tolerance::Tolerance,
        scenario: &scenarios::Scenario,
        stop: &std::sync::atomic::AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, crate::search::explore_process::Death>, crate::base::error::Error> {
        crate::search::explore_process::explore_runs(exploration, numbers, tolerance, scenario, stop, progress)
    }

    /// Stores the steps of its seed in a case, if the runs of this tally have asked for steps.
    pub fn keep_steps(tally: &crate::execute::tally::Tally, case: &mut sim::Case) {
        let steps = tally.has_steps.then(|| sim::__private::steps_of(case));
        sim::__private::store_steps(case, steps.as_deref());
    }

    /// Whether the engine's last run, which had this outcome, has passed.
    pub fn has_held(outcome: &crate::cases::cause::Stepped, engine: &Engine) -> bool {
        use crate::execute::result::RunResult;
        RunResult::of(outcome, engine.cut_off(), &crate::stored::known::Known::default()) == RunResult::Held
    }

    /// The cause of a replay's violation.
    pub fn cause_of_replay(replay: &crate::execute::replay::Replay) -> Option<&Cause> {
        replay.result.cause()
    }

    /// Runs all cells of a matrix, and returns each with its tally.
    pub fn run_matrix(
        matrix: &crate::measure::matrix::Matrix,
        stop: &std::sync::atomic::AtomicBool,
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> Vec<(crate::measure::matrix::Cell, crate::execute::tally::Tally)> {
        matrix.run_cells(stop, progress)
    }

    /// The actions of a case in words, with times on this clock.
    pub fn actions_on(clock: Clock, case: &sim::Case, engine: Option<&Engine>) -> Vec<String> {
        crate::stored::description::actions_on(clock, case, engine)
    }

    /// Explains the engine's last run, which was recorded. The numbers are those of the omissions to mark before each step.
    pub fn explain_run(
        case: &sim::Case,
        engine: &Engine,
        violation: &sim::Violation,
    ) -> (explain::Explanation, Vec<usize>) {
        explain::explain_run(case, engine, violation)
    }

    /// The totals of all targets of a campaign.
    pub fn tally_of(summary: &Summary) -> crate::execute::tally::Tally {
        let mut all = crate::execute::tally::Tally::default();
        summary.shares.iter().for_each(|share| all.merge(share.tally.clone()));
        all
    }

    /// What became of the actions of a scenario file in a campaign.
    pub fn fates(share: &crate::search::fuzzing::campaign::Share) -> &crate::execute::idle::Fates {
        &share.tally.fates
    }

    /// The verdict on a case if its stall is confirmed by waiting, as in a search.
    pub fn patient_verdict(engine: Engine, case: &sim::Case) -> sim::Verdict {
        patient_verdict_among(crate::stored::known::Known::default(), engine, case)
    }

    /// The same with a list of known causes.
    pub fn patient_verdict_among(known: crate::stored::known::Known, engine: Engine, case: &sim::Case) -> sim::Verdict {
        let mut input = sim::__private::RunInput::from(case);
        input.ending.confirms_stall = true;
        let origin = crate::stored::kmb::Origin::Run { seed: case.seed, scenario: case.scenario.clone() };
        let mut executor = crate::execute::executor::Executor::new(engine, known);
        executor.run((input, origin)).outcome.outcome.verdict
    }

    /// Whether a list says what removes the bug of this entry.
    pub fn has_remedy(known: &crate::stored::known::Known, entry: &crate::stored::known::Entry) -> bool {
        known.remedy(entry).is_some()
    }

    /// What a list says that the bug of this entry keeps from ever working.
    pub fn untested<'a>(
        known: &'a crate::stored::known::Known,
        entry: &crate::stored::known::Entry,
    ) -> Option<&'a str> {
        known.untested.get(&entry.to_string()).map(String::as_str)
    }
}
