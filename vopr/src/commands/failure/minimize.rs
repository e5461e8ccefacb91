//! `vopr minimize`: finds the smallest case that still breaks the same invariant.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};

use crate::arguments::limits::LimitArguments;
use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Printed};
use crate::commands::failure::guard;
use crate::commands::search::run::{jobs_default, parse_jobs};
use engine::analysis::minimize::reductions::sends_requests;
use engine::analysis::minimize::{Minimizer, Shrunk, Strategy};
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::files::{self, Existing};
use engine::base::terminal;
use engine::base::terminal::{DOUBTFUL, GOOD, Progress, grouped, styled};
use engine::base::{exit, format};
use engine::cases::crash;
use engine::process::needed::{minimized_file, without_needless_faults};
use engine::process::replay_worker::Ended;
use engine::stored::kmb::Failure;
use engine::systems::SystemEntry;

/// The arguments of `vopr minimize`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// The order in which the removal of actions is tried
    #[arg(long, value_enum, default_value_t = Strategy::Delta)]
    strategy: Strategy,
    /// Write the minimized test case to this file [default: FILE with the extension .min.kmb]
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Stop after this time, such as 60s or 5m [default: no limit]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    time: Option<Duration>,
    /// The number of threads; the result does not depend on it
    #[arg(long, value_name = "N", default_value_t = jobs_default(), value_parser = parse_jobs)]
    jobs: usize,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let Arguments { file, limits, output, .. } = arguments;
    let output = match output {
        Some(output) => output.clone(),
        None if file.starts_with("/dev") => {
            let file = format::path(file);
            return Err(Error::usage(format!(
                "{file} is no file that another can lie beside; say with --output where the smaller test case goes"
            )));
        }
        None => file.with_extension("min.kmb"),
    };
    guard::run_many(common, limits, file, |kmb, stop| run_here(common, arguments, output, kmb, stop))
}

fn cannot_write(path: &Path, error: &std::io::Error) -> Error {
    Error::io("write", path, error, "choose another with --output")
}

/// What may become of the file at this path. Only an earlier result for the same failure is replaced without being named.
fn check_output(path: &Path, is_named: bool, kmb: &Failure) -> Result<Existing, Error> {
    if path.is_file() && Failure::read(path).is_ok_and(|there| kmb.has_failure_of(&there)) {
        Ok(Existing::Edit)
    } else if is_named {
        files::check_output(path).map(|()| Existing::Output).map_err(|error| cannot_write(path, &error))
    } else if path.exists() {
        Err(cannot_write(path, &std::io::Error::other("it has something else than this failure, which would be lost")))
    } else {
        Ok(Existing::Keep)
    }
}

fn run_here(
    common: &Common,
    arguments: &Arguments,
    path: PathBuf,
    kmb: &Failure,
    stop: &AtomicBool,
) -> Result<u8, Error> {
    let started = Instant::now();
    let existing = check_output(&path, arguments.output.is_some(), kmb)?;
    let (total, limits) = (kmb.case.actions.len(), arguments.limits.of_a_run());
    let minimized = {
        let mut progress = Progress::new(0);
        let mut minimizer = Minimizer {
            strategy: arguments.strategy,
            jobs: arguments.jobs,
            deadline: arguments.time.map(|time| started + time),
            stop,
            progress: &mut |actions, runs| {
                progress.set(runs, || format!("{actions} of {total} actions left, {} runs", grouped(runs)));
            },
        };
        minimizer.minimize_under(&without_needless_faults(kmb, limits)?, limits)?
    };
    let minimized = minimized.map_err(|ended| match ended {
        Ended::Died(how) => guard::did_not_end(&arguments.file, &how, limits),
        _ => Error::usage(format!(
            "{}: no invariant breaks, so there is nothing to minimize",
            format::path(&arguments.file)
        )),
    })?;
    let system = SystemEntry::find(&kmb.case.system)?;
    let mut small = minimized.judged.kmb(minimized.case.clone(), system.version, kmb.origin.clone());
    let bytes = minimized_file(&mut small, kmb, minimized.minimal, limits)?;
    files::write(&path, existing, &bytes).map_err(|error| cannot_write(&path, &error))?;
    let elapsed = started.elapsed();
    let is_out_of_time = arguments.time.is_some_and(|time| elapsed >= time);
    let report = Report { before: kmb, after: &small, minimized: &minimized, path, elapsed, is_out_of_time };
    report.print(common.format)?;
    Ok(exit::CLEAN)
}

struct Report<'a> {
    before: &'a Failure,
    after: &'a Failure,
    minimized: &'a Shrunk,
    path: PathBuf,
    elapsed: Duration,
    is_out_of_time: bool,
}

impl Report<'_> {
    /// The number of steps before and after, if the system takes any.
    fn steps(&self) -> [Option<u64>; 2] {
        let takes_steps = self.after.case.steps.is_some();
        [self.before, self.after].map(|kmb| takes_steps.then(|| kmb.case.given_steps().len() as u64))
    }

    /// How the process dies, if the case is that of a crash.
    fn died(&self) -> Option<&str> {
        if let Ended::Died(how) = &self.minimized.judged.ended { Some(how) } else { None }
    }
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let [before, after] = [self.before, self.after].map(|kmb| &kmb.case);
        let mut text = String::new();
        let mut line = |name: &str, before: u64, after: u64| {
            let _ = writeln!(text, "{name:10} {before} before, {after} now");
        };
        line("actions", before.actions.len() as u64, after.actions.len() as u64);
        if let [Some(before), Some(after)] = self.steps() {
            line("operations", before, after);
        }
        if sends_requests(after) {
            line("requests", before.config.workload.requests.into(), after.config.workload.requests.into());
            line("clients", before.config.workload.clients.into(), after.config.workload.clients.into());
        }
        let clock = if self.died().is_some() { Clock::default() } else { Clock::of_case(after) };
        let wording = clock.wording(&after.system);
        line(&wording.named("replicas"), before.config.cluster.replicas.into(), after.config.cluster.replicas.into());
        for (number, action) in (1..).zip(&after.actions) {
            let _ = writeln!(text, "    {number:3}. {}", wording.action(action));
        }
        if let Some(cause) = self.after.cause().or_else(|| crash::cause_in(self.died()?)) {
            let _ = writeln!(text, "{}", wording.cause(&cause));
        }
        let verdict = if self.minimized.minimal {
            styled(GOOD, "no action can be left out")
        } else if self.is_out_of_time {
            styled(DOUBTFUL, "--time ran out: the smallest so far")
        } else {
            styled(DOUBTFUL, "interrupted: the smallest so far")
        };
        let runs = grouped(self.minimized.runs);
        let _ = writeln!(text, "{verdict}; {runs} runs in {:.1} s", self.elapsed.as_secs_f64());
        let _ = writeln!(text, "    {}", format::replay(&self.path));
        text
    }

    fn json(&self) -> Value {
        let size = |kmb: &Failure, side: usize| {
            let config = &kmb.case.config;
            json!({
                "name": kmb.name(), "actions": kmb.case.actions.len(), "requests": config.workload.requests,
                "clients": config.workload.clients, "replicas": config.cluster.replicas, "steps": self.steps()[side],
            })
        };
        json!({
            "version": terminal::JSON_VERSION, "command": "minimize", "before": size(self.before, 0),
            "after": size(self.after, 1), "minimal": self.minimized.minimal, "runs": self.minimized.runs,
            "seconds": self.elapsed.as_secs_f64(), "file": self.path.to_string_lossy(), "violation": self.after.expected,
            "died": self.died(),
        })
    }

    fn compact(&self) -> String {
        let [before, after] = [self.before, self.after].map(|kmb| kmb.case.actions.len());
        format!(
            "{} {before} {after} {:.2}s {}\n",
            self.after.name(),
            self.elapsed.as_secs_f64(),
            format::path(&self.path)
        )
    }
}
