//! `vopr regress`: compares this build with the one before a change.

mod inputs;
mod report;

use std::path::PathBuf;

use clap::Args;
use scenarios::swarm;

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, OutputDirectory, Printed, ScenarioArguments, SystemArguments};
use crate::commands::named_files::{kmb_files, read_kmb};
use engine::base::error::Error;
use engine::base::format;
use engine::base::terminal::Progress;
use engine::base::verdict::{Asker, Check, Doubt};
use engine::cases::seeds;
use engine::search::fuzzing::seed_corpus;
use engine::search::regress::Regress;
use engine::search::regress::outcome::Compared;
use engine::search::targets::Target;
use engine::stored::kmb::Failure;
use engine::systems::SystemEntry;
use report::{Report, Saved, Verdict};

/// The arguments of `vopr regress`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr regress --before ./vopr-of-main
  vopr regress --before ./vopr-of-main --iterations 100 --runs 10000    a longer look
  vopr regress --before ./vopr-of-main --failures failures              did a change cause these failures?
  vopr regress --before old.toml --system new.toml                      two versions of a server")]
pub(crate) struct Arguments {
    /// This program as it was built before the change; for servers, a cluster file that starts their earlier version
    #[arg(long, value_name = "PROGRAM")]
    before: PathBuf,
    /// Switch on a planted bug in the earlier build; --bug applies to this build (repeatable)
    #[arg(long, value_name = "NAME")]
    before_bug: Vec<String>,
    /// Compare the builds only on this .kmb file, or on those in this folder (repeatable)
    #[arg(long, value_name = "PATH", conflicts_with_all = ["corpus", "inputs", "target", "runs"])]
    failures: Vec<PathBuf>,
    #[command(flatten)]
    scenarios: ScenarioArguments,
    /// The number of runs of each scenario
    #[arg(long, env = "VOPR_ITERATIONS", value_name = "N", default_value_t = 20)]
    iterations: u64,
    /// The folder with a corpus for each target [default: <output-dir>/corpus]
    #[arg(long, value_name = "DIR")]
    corpus: Option<PathBuf>,
    /// The maximum number of corpus inputs to run, the best first [default: 1000 if a campaign has ranked them, else 300]
    #[arg(long, value_name = "N")]
    inputs: Option<usize>,
    /// The fuzz target of the random fault schedules, which the search uses while no run differs
    #[arg(long, value_name = "NAME", default_value = swarm::NAME)]
    target: String,
    /// The number of runs of the search; a difference that breaks nothing in them gets up to ten times as many more
    #[arg(long, value_name = "N", default_value_t = 400)]
    runs: u64,
    /// The seed from which all other seeds are derived; random if not given
    #[arg(long, env = "VOPR_SEED", value_name = "S")]
    seed: Option<u64>,
    #[command(flatten)]
    output_directory: OutputDirectory,
    #[command(flatten)]
    known: KnownArguments,
    #[command(flatten)]
    limits: LimitArguments,
    #[command(flatten)]
    system: SystemArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let (system, bugs) = arguments.system.resolve()?;
    // The seeds are those of the reference protocol. Real processes would take minutes to run them.
    if system.is_described() {
        seed_corpus::leave_out_built_in();
    }
    let mut scenarios = arguments.scenarios.resolve(system)?;
    scenarios.retain(|scenario| system.not_applicable(scenario).is_none());
    let failures = failures(system, &arguments.failures)?;
    let regress = Regress {
        system,
        before: &arguments.before,
        bugs: [system.normalized_bugs(&arguments.before_bug)?, bugs],
        known: arguments.known.resolve(system)?,
        scenarios,
        iterations: arguments.iterations,
        corpora: if failures.is_empty() { inputs::chosen(system, arguments)? } else { Vec::new() },
        target: Target::find(system, &arguments.target, None)?,
        runs: arguments.runs,
        seed: arguments.seed.unwrap_or_else(seeds::fresh),
        limits: arguments.limits.of_a_run(),
    };
    arguments.output_directory.prepare()?;
    let folder = arguments.output_directory.path.join("regress");
    let (mut progress, mut differences) = (Progress::new(0), Vec::new());
    let mut found = |difference, basis| {
        differences.push(Saved::new(difference, basis, &folder)?);
        Ok(())
    };
    let compared = if failures.is_empty() {
        Compared::of(&regress, &mut |doing| progress.set(0, || format::printable(doing)), &mut found)?
    } else {
        engine::search::regress::failures::compare_failures(&regress, &failures, &mut found)?
    };
    drop(progress);
    if compared.counts.cases == 0 {
        return Err(Error::usage("there is no test case to compare; allow some with --iterations or --runs"));
    }
    if !failures.is_empty() && differences.is_empty() {
        return Err(Error::usage(
            "--failures: no file fails in this build with an unlisted signature, so there is nothing to compare",
        ));
    }
    differences.sort_by_key(|saved| saved.verdict);
    let report = Report { regress: &regress, compared, differences };
    let violated = (report.of(Verdict::Regression) > 0).then_some(Check::Violated);
    let undecided = (report.of(Verdict::Undecided) > 0).then_some(Check::Undecided(Doubt::GaveUp));
    let check = Check::all([report.compared.check()].into_iter().chain(violated).chain(undecided));
    check.conclude(Asker::Analysis, [report.print(common.format)])
}

/// The files that `--failures` names.
fn failures(system: &SystemEntry, paths: &[PathBuf]) -> Result<Vec<Failure>, Error> {
    let read = |path: &PathBuf| {
        let file = read_kmb(path)?;
        if file.case.system != system.name {
            let other = format::printable(&file.case.system);
            return Err(Error::usage(format!(
                "{} is a failure of {other}; name that with --system",
                format::path(path)
            )));
        }
        Ok(file)
    };
    kmb_files(paths)?.iter().map(read).collect()
}
