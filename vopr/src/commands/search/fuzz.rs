//! `vopr fuzz`: coverage-guided exploration.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use clap::Args;

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::parse_duration;
use crate::arguments::signals::unfinished;
use crate::arguments::{Common, IgnoreArguments, OutputDirectory, SystemArguments, stop_at_interrupt};
use crate::commands::search::run::parse_jobs;
use crate::reports::ReportArguments;
use crate::reports::results::Results;
use crate::suites::share;
use engine::analysis::minimize;
use engine::base::error::Error;
use engine::campaigns::{campaign_log, causes};
use engine::cases::seeds;
use engine::process::subprocess::Limits;
use engine::search::fuzzing::campaign::{Campaign, create_corpora};
use engine::search::fuzzing::worker::MEMORY_MEGABYTES_MAX;
use engine::search::sharing::{Member, Sharing};
use engine::search::targets::{self, Target};
use engine::search::tolerance::Tolerance;
use engine::stored::named;
use sim::observers::coverage::Goal;

/// The arguments of `vopr fuzz`.
#[derive(Args)]
#[allow(clippy::struct_excessive_bools, reason = "the flags of a command")]
#[command(after_help = "\
Examples:
  vopr fuzz --time 10m                        search with random clusters and faults
  vopr fuzz crash_recovery --stop-on-first    search one group of scenarios until the first bug
  vopr fuzz combined --runs 5000 --seed 1     a repeatable search, for CI")]
pub(crate) struct Arguments {
    /// A group of scenarios, or a single scenario; `vopr scenarios` lists them [default: swarm, which has all scenarios and
    /// random clusters]
    target: Option<String>,
    /// Search several targets in turns, separated by commas; `all` selects every target that applies
    #[arg(long, value_name = "NAMES", value_delimiter = ',', conflicts_with_all = ["target", "scenario", "scenario_file"])]
    targets: Vec<String>,
    /// Search only this scenario of the target
    #[arg(long, value_name = "NAME")]
    scenario: Option<String>,
    /// Search a scenario from a TOML file; see docs/reference/scenarios.md
    #[arg(long, value_name = "FILE", conflicts_with_all = ["target", "scenario"])]
    scenario_file: Option<PathBuf>,
    /// Stop after this time, such as 60s, 5m or 8h [default: search until Ctrl-C]
    #[arg(long, value_parser = parse_duration, value_name = "TIME")]
    time: Option<Duration>,
    /// Stop after this number of runs, counted over all jobs
    #[arg(long, visible_alias = "iterations", value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    runs: Option<u64>,
    /// The number of worker processes
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_jobs)]
    jobs: usize,
    /// The folder that keeps inputs for later campaigns; with --targets, it has a subfolder for each target [default:
    /// <output-dir>/corpus/<target>]
    #[arg(long, value_name = "DIR")]
    corpus: Option<PathBuf>,
    /// Start without the built-in seed inputs
    #[arg(long, env = "VOPR_NO_SEEDS", value_parser = clap::builder::FalseyValueParser::new())]
    no_seeds: bool,
    /// Stop at the first failure or worker crash, instead of saving it and searching on
    #[arg(long)]
    stop_on_first: bool,
    /// Stop at the first failure that has this signature, or that breaks one of these invariants (separated by commas)
    #[arg(long, value_name = "SIGNATURE")]
    stop_on: Vec<String>,
    /// Steer the search toward a situation, such as `crashes >= 9 and CrashedWhile(ViewChange)`; see docs/guides/campaigns.md
    #[arg(long, value_name = "GOAL")]
    toward: Option<String>,
    /// Do not minimize the saved failures
    #[arg(long)]
    no_minimize: bool,
    /// The seed of the search [default: random]
    #[arg(long, env = "VOPR_SEED", value_name = "S")]
    seed: Option<u64>,
    /// The name of this campaign in the log and in `vopr stats` [default: a random name]
    #[arg(long, value_name = "NAME", value_parser = campaign_log::parse_name)]
    campaign: Option<String>,
    /// Share the search with other machines through this folder. A build with the feature `cloud` also accepts a bucket:
    /// `s3://BUCKET/PREFIX`, `gs://...` or `az://...`
    #[arg(long, value_name = "URL")]
    share: Option<String>,
    /// The average time between two exchanges with the other machines
    #[arg(long, value_name = "TIME", value_parser = parse_duration, default_value = "60s", requires = "share")]
    share_every: Duration,
    #[command(flatten)]
    reports: ReportArguments,
    /// End, as at Ctrl-C, when the standard input does: for a parent that may go away
    #[arg(long, hide = true)]
    stop_at_eof: bool,
    #[command(flatten)]
    output_directory: OutputDirectory,
    #[command(flatten)]
    known: KnownArguments,
    #[command(flatten)]
    ignore: IgnoreArguments,
    /// The CPU time that a single run may take, such as 60s or 5m; for servers, the default is 2m
    #[arg(long, value_name = "TIME", value_parser = parse_duration, default_value = "10s")]
    time_limit: Duration,
    /// The memory that a worker may use, in megabytes; for servers, the default is 8192
    #[arg(long, value_name = "MB", default_value_t = MEMORY_MEGABYTES_MAX, value_parser = clap::value_parser!(u64).range(1..))]
    memory_limit: u64,
    #[command(flatten)]
    system: SystemArguments,
}

/// At most this many findings of a campaign are minimized.
const MINIMIZED_MAX: usize = 10;

fn parse_goal(text: &str) -> Result<Goal, Error> {
    scenarios::read_goal(text).map_err(|message| Error::usage(format!("--toward: {}", targets::with_nearest(&message))))
}

fn member(campaign: &Campaign) -> Member<'_> {
    Member {
        name: &campaign.name,
        system: campaign.system.name,
        bugs: &campaign.bugs,
        targets: &campaign.targets,
        scenario_file: campaign.scenario_file.as_deref(),
        directory: &campaign.output_directory,
        jobs: campaign.jobs,
    }
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let limits = Limits { time: Some(arguments.time_limit), megabytes: arguments.memory_limit };
    let (system, bugs) = arguments.system.resolve_within(limits)?;
    // The seeds are those of the reference protocol. Real processes would take minutes to run them.
    if arguments.no_seeds || system.is_described() {
        engine::search::fuzzing::seed_corpus::leave_out_built_in();
    }
    let (known, ignored) = (arguments.known.resolve(system)?, arguments.ignore.resolve(system)?);
    let stop_on = arguments.stop_on.iter().map(|value| named::of_option(system, "--stop-on", value));
    let stop_on = stop_on.collect::<Result<Vec<_>, _>>()?;
    let mut targets = match (&arguments.scenario_file, arguments.targets.is_empty()) {
        (Some(path), _) => vec![Target::of_file(system, path)?],
        (None, false) => Target::several(system, &arguments.targets)?,
        (None, true) => {
            let name = arguments.target.unwrap_or_else(|| scenarios::swarm::NAME.to_string());
            vec![Target::find(system, &name, arguments.scenario.as_deref())?]
        }
    };
    // The project's own scenarios. Without a built-in target, the first has taken the place of `--scenario-file`.
    let own = share::own().map_or(&[][..], |share| &share.scenario_files);
    for file in own.iter().filter(|file| arguments.scenario_file.as_ref() != Some(file)) {
        targets.push(Target::of_file(system, file)?);
    }
    let toward = arguments.toward.as_deref().map(parse_goal).transpose()?;
    for target in &mut targets {
        target.ignored.clone_from(&ignored);
        target.toward = toward.clone().or(target.toward.take());
    }
    arguments.output_directory.prepare()?;
    arguments.reports.prepare()?;
    let output_directory = arguments.output_directory.path.clone();
    let corpus = arguments.corpus.unwrap_or_else(|| match &targets[..] {
        [target] => arguments.output_directory.corpora().join(&target.name),
        _ => arguments.output_directory.corpora(),
    });
    let campaign = Campaign {
        name: arguments.campaign.unwrap_or_else(campaign_log::fresh_name),
        system,
        bugs,
        targets,
        scenario_file: arguments.scenario_file,
        time: arguments.time,
        runs: arguments.runs,
        jobs: arguments.jobs,
        corpus,
        output_directory,
        stop_on_first: arguments.stop_on_first,
        stop_on: stop_on.concat(),
        seed: arguments.seed.unwrap_or_else(seeds::fresh),
    };
    let tolerance = Tolerance { known, limits };
    create_corpora(&campaign)?;
    let sharing =
        arguments.share.map(|url| Sharing::join(&url, arguments.share_every, &member(&campaign))).transpose()?;
    let stop = stop_at_interrupt()?;
    if arguments.stop_at_eof {
        let stop = stop.clone();
        std::thread::spawn(move || {
            let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
            stop.store(true, Ordering::Relaxed);
        });
    }
    let mut summary = campaign.run_sharing(&tolerance, sharing.as_ref(), &stop)?;
    // A campaign without a budget has no other end than a signal.
    let is_unfinished = stop.load(Ordering::Relaxed) && (campaign.time.is_some() || campaign.runs.is_some());
    // Before minimizing, which may take longer than the machine has.
    let is_answering = sharing.as_ref().is_some_and(Sharing::last_round);
    let unreached = sharing.as_ref().and_then(Sharing::never_reached);
    let sharing = sharing.filter(|_| is_answering);
    // After Ctrl-C, the user does not want to wait.
    if !arguments.no_minimize && !summary.interrupted && summary.failed.is_none() {
        // Each cause gets its turn before any gets a second one.
        let mut causes = BTreeSet::new();
        let reproduced = summary.findings.iter().enumerate().filter(|(_, finding)| finding.reproduced);
        let mut findings: Vec<_> =
            reproduced.map(|(number, finding)| (!causes.insert(summary.cause(finding)), number)).collect();
        findings.sort_unstable();
        findings.truncate(MINIMIZED_MAX);
        let started = Instant::now();
        for (done, &(_, number)) in findings.iter().enumerate() {
            let time =
                minimize::time_for_next((summary.elapsed, summary.runs()), started.elapsed(), findings.len() - done);
            let Some(time) = time.filter(|_| !stop.load(Ordering::Relaxed)) else { break };
            let finding = &mut summary.findings[number];
            finding.minimized = minimize::beside(&finding.file, campaign.jobs, time, &stop);
        }
        causes::add_shapes(&mut summary.findings);
    }
    sharing.into_iter().for_each(Sharing::leave);
    for group in summary.groups() {
        tolerance.known.note_misspelling(&summary.cause(&summary.findings[group[0]]));
    }
    let failed = summary.failed.take().or(unreached);
    let results = Results::of_campaign(&campaign, &tolerance.known, &summary);
    let code = arguments.reports.conclude(common, &results, failed)?;
    Ok(if is_unfinished { unfinished(code) } else { code })
}
