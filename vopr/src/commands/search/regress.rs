//! `vopr regress`: compares this build with the one before a change.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, OutputDirectory, Printed, ScenarioArguments, SystemArguments};
use engine::base::error::Error;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, Progress, count, grouped, styled, tell};
use engine::base::{files, format, terminal};
use engine::cases::seeds;
use engine::process::judge::Ended;
use engine::search::corpus;
use engine::search::fuzzing::seed_corpus;
use engine::search::regress::{Counts, Difference, Kind, Rates, Regress};
use engine::search::targets::Target;
use engine::systems::SystemEntry;

/// The arguments of `vopr regress`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr regress --before ./vopr-of-main
  vopr regress --before ./vopr-of-main --iterations 100 --runs 10000    a longer look")]
pub(crate) struct Arguments {
    /// This program as it was built before the change
    #[arg(long, value_name = "PROGRAM")]
    before: PathBuf,
    /// Switch a planted bug on in that program; --bug does so in this one (repeatable)
    #[arg(long, value_name = "NAME")]
    before_bug: Vec<String>,
    #[command(flatten)]
    scenarios: ScenarioArguments,
    /// How many runs of each scenario
    #[arg(long, env = "VOPR_ITERATIONS", value_name = "N", default_value_t = 20)]
    iterations: u64,
    /// The folder with a corpus for each target [default: <output-dir>/corpus]
    #[arg(long, value_name = "DIR")]
    corpus: Option<PathBuf>,
    /// At most so many of its inputs are run, the shortest of each target
    #[arg(long, value_name = "N", default_value_t = 300)]
    inputs: usize,
    /// The fuzz target of the search
    #[arg(long, value_name = "NAME", default_value = "combined")]
    target: String,
    /// How many runs the search makes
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
    let mut scenarios = arguments.scenarios.resolve(system)?;
    scenarios.retain(|scenario| system.not_applicable(scenario).is_none());
    let regress = Regress {
        system,
        before: &arguments.before,
        bugs: [system.normalized_bugs(&arguments.before_bug)?, bugs],
        known: arguments.known.resolve(system)?,
        scenarios,
        iterations: arguments.iterations,
        corpora: corpora(system, arguments)?,
        target: Target::find(system, &arguments.target, None)?,
        runs: arguments.runs,
        seed: arguments.seed.unwrap_or_else(seeds::fresh),
        limits: arguments.limits.of_a_run(),
    };
    arguments.output_directory.prepare()?;
    let folder = arguments.output_directory.path.join("regress");
    let (mut progress, mut differences) = (Progress::new(0), Vec::new());
    let counts = regress.run(&mut |doing| progress.set(0, || format::printable(doing)), &mut |difference| {
        differences.push((save(&difference, &folder)?, difference));
        Ok(())
    })?;
    drop(progress);
    if counts.cases == 0 {
        return Err(Error::usage("there is no case to compare; allow some with --iterations or --runs"));
    }
    differences.sort_by_key(|(_, difference)| difference.kind);
    let report = Report { regress: &regress, counts, differences };
    terminal::exit_code(report.of(Kind::Regression) > 0, [report.print(common.format)])
}

/// A target and its inputs.
type Corpus = (Target, Vec<Vec<u8>>);

/// The kept inputs of each target, and its seed corpus. The targets share the limit.
fn corpora(system: &'static SystemEntry, arguments: &Arguments) -> Result<Vec<Corpus>, Error> {
    if let Some(folder) = &arguments.corpus {
        folder.read_dir().map_err(|error| Error::io("read", folder, &error, "check the path"))?;
    }
    let folder = arguments.corpus.clone().unwrap_or_else(|| arguments.output_directory.path.join("corpus"));
    let mut corpora = Vec::new();
    for target in Target::several(system, &["all".to_string(), arguments.target.clone()])? {
        let mut paths = vec![folder.join(&target.name)];
        paths.retain(|path| path.exists());
        let found = corpus::read(&paths)?;
        for line in &found.skipped {
            tell(&format!("{} left out: {}", styled(DOUBTFUL, "warning:"), format::printable(line)));
        }
        let mut inputs: Vec<_> = found.inputs.into_iter().map(|input| input.bytes).collect();
        inputs.extend(seed_corpus::packed(&target.name)?.into_iter().flat_map(|seeds| seeds.inputs.into_values()));
        inputs.sort_by(|one, other| (one.len(), one).cmp(&(other.len(), other)));
        corpora.push((target, inputs));
    }
    // What a small corpus does not use of its share goes to the larger ones.
    corpora.sort_by_key(|(_, inputs)| inputs.len());
    let (all, mut left) = (corpora.iter().map(|(_, inputs)| inputs.len()).sum::<usize>(), arguments.inputs);
    for (others, (_, inputs)) in (1..=corpora.len()).rev().zip(&mut corpora) {
        inputs.truncate(left / others);
        left -= inputs.len();
    }
    if all > arguments.inputs {
        tell(&format!(
            "{} of {} kept inputs are run; --inputs allows more",
            grouped(arguments.inputs as u64),
            grouped(all as u64)
        ));
    }
    Ok(corpora)
}

/// Its name in files and in the compact format, and its words.
fn names(kind: Kind) -> (&'static str, String) {
    match kind {
        Kind::Regression => ("regression", styled(BAD, "regression:")),
        Kind::Fix => ("fix", styled(GOOD, "fix:")),
        Kind::NewlyVisible => ("newly_visible", styled(DOUBTFUL, "older bug, newly visible:")),
    }
}

fn save(difference: &Difference, folder: &Path) -> Result<PathBuf, Error> {
    let bytes = difference.kmb.encode().map_err(|error| Error::Internal(error.to_string()))?;
    files::write_new(folder, &format!("{}-{}", names(difference.kind).0, difference.kmb.name()), "kmb", &bytes)
        .map_err(|error| Error::io("write to", folder, &error, "make room or choose another --output-dir"))
}

struct Report<'a> {
    regress: &'a Regress<'a>,
    counts: Counts,
    differences: Vec<(PathBuf, Difference)>,
}

impl Report<'_> {
    fn of(&self, kind: Kind) -> usize {
        self.differences.iter().filter(|(_, difference)| difference.kind == kind).count()
    }
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let Counts { cases, changed, worse, better, deaths, .. } = self.counts;
        let [cases, changed, worse, better] = [cases, changed, worse, better].map(grouped);
        let mut text = format!(
            "system {}, seed {}: {cases} cases in both builds; {changed} take another course, {worse} fail only now, {better} only before\n",
            self.regress.system.name, self.regress.seed
        );
        if deaths > 0 {
            let _ = writeln!(
                text,
                "this build died at {}; after three deaths, no more cases are compared",
                count(deaths as usize, "case", "cases")
            );
        }
        for (file, Difference { kind, ended, cases, kmb, rates: Rates { seeds, before, now } }) in &self.differences {
            let (cases, actions) = (count(*cases, "case", "cases"), count(kmb.case.actions.len(), "action", "actions"));
            let _ = write!(
                text,
                "{} {}\n    {cases}; a plan of {actions}",
                names(*kind).1,
                format::printable(&ended.to_string())
            );
            if *seeds > 0 {
                let _ = write!(text, " fails under {before} of {seeds} fresh seeds before, under {now} now");
            }
            let _ = writeln!(text, "\n    {}", format::replay(file));
        }
        let regressions = match self.of(Kind::Regression) {
            0 => styled(GOOD, "no regression"),
            number => styled(BAD, count(number, "regression", "regressions")),
        };
        let (fixes, older) =
            (count(self.of(Kind::Fix), "fix", "fixes"), count(self.of(Kind::NewlyVisible), "older bug", "older bugs"));
        text + &format!("{regressions}, {fixes}, {older} newly visible\n")
    }

    fn json(&self) -> Value {
        let difference = |(file, difference): &(PathBuf, Difference)| {
            let (cause, died) = match &difference.ended {
                Ended::Died(how) => (None, Some(how)),
                _ => (difference.kmb.cause(), None),
            };
            json!({
                "kind": difference.kind, "id": cause.as_ref().map(engine::cases::cause::Cause::id), "cause": cause, "died": died,
                "cases": difference.cases, "actions": difference.kmb.case.actions.len(), "rates": difference.rates,
                "file": file.to_string_lossy(),
            })
        };
        json!({
            "version": terminal::JSON_VERSION, "command": "regress", "system": self.regress.system.name,
            "before": self.regress.before.to_string_lossy(), "seed": self.regress.seed.to_string(), "counts": self.counts,
            "differences": self.differences.iter().map(difference).collect::<Vec<_>>(),
        })
    }

    fn compact(&self) -> String {
        let line = |(file, Difference { kind, ended, .. }): &(PathBuf, Difference)| {
            format!("{} {} {}\n", names(*kind).0, format::path(file), format::printable(&ended.to_string()))
        };
        self.differences.iter().map(line).collect()
    }
}
