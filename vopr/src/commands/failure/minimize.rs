//! `vopr minimize`: finds the smallest case that still breaks the same invariant.

use std::fmt::Write;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};

use crate::arguments::limits::LimitArguments;
use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Printed, write_output};
use crate::commands::failure::guard;
use crate::commands::search::run::{jobs_default, parse_jobs};
use engine::analysis::minimize::{Minimized, Minimizer, Strategy};
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::terminal::{DOUBTFUL, GOOD, Progress, grouped, styled};
use engine::base::{exit, format};
use engine::stored::kmb::KmbFile;
use engine::systems::{Engine, SystemEntry};

/// The arguments of `vopr minimize`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// The order in which the removal of actions is tried
    #[arg(long, value_enum, default_value_t = Strategy::Delta)]
    strategy: Strategy,
    /// Write the minimized case to this file [default: FILE with the extension .min.kmb]
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// The time limit: 90, 60s, 5m, 8h [default: none]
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
    let Arguments { file, limits, jobs, output, .. } = arguments;
    let output = match output {
        Some(output) => output.clone(),
        None if file.starts_with("/dev") => {
            let file = format::path(file);
            return Err(Error::usage(format!(
                "{file} is no file that another can lie beside; say with --output where the smaller case goes"
            )));
        }
        None => file.with_extension("min.kmb"),
    };
    guard::run_many(common, limits, file, *jobs, |kmb, stop| run_here(common, arguments, output, kmb, stop))
}

fn run_here(
    common: &Common,
    arguments: &Arguments,
    path: PathBuf,
    kmb: &KmbFile,
    stop: &AtomicBool,
) -> Result<u8, Error> {
    let started = Instant::now();
    let total = kmb.case.actions.len();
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
        minimizer.minimize(&kmb.case)?
    };
    let Some(minimized) = minimized else {
        let path = format::path(&arguments.file);
        return Err(Error::usage(format!("{path}: no invariant breaks, so there is nothing to minimize")));
    };
    let system = SystemEntry::find(&kmb.case.system)?;
    let outcome = Engine::without_coverage(system).run_with_step(&minimized.case, false);
    let small = KmbFile::new(minimized.case.clone(), system.version, kmb.origin.clone(), Some(&outcome));
    let bytes = small.encode().map_err(|error| Error::Internal(error.to_string()))?;
    write_output(&path, &bytes)?;
    let report = Report { before: kmb, after: &small, minimized: &minimized, path, elapsed: started.elapsed() };
    report.print(common.format)?;
    Ok(exit::CLEAN)
}

struct Report<'a> {
    before: &'a KmbFile,
    after: &'a KmbFile,
    minimized: &'a Minimized,
    path: PathBuf,
    elapsed: Duration,
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let [before, after] = [self.before, self.after].map(|kmb| &kmb.case);
        let mut text = String::new();
        let mut line = |name: &str, before: u64, after: u64| {
            let _ = writeln!(text, "{name:10} {before} before, {after} now");
        };
        line("actions", before.actions.len() as u64, after.actions.len() as u64);
        line("requests", before.config.workload.requests.into(), after.config.workload.requests.into());
        line("clients", before.config.workload.clients.into(), after.config.workload.clients.into());
        line("replicas", before.config.cluster.replicas.into(), after.config.cluster.replicas.into());
        let wording = engine::systems::wording(&after.system);
        for (number, action) in (1..).zip(&after.actions) {
            let _ = writeln!(text, "    {number:3}. {}", wording.action(action));
        }
        if let Some(cause) = self.after.cause() {
            let _ = writeln!(text, "{}", wording.cause(&cause));
        }
        let verdict = if self.minimized.minimal {
            styled(GOOD, "no action can be left out")
        } else {
            styled(DOUBTFUL, "interrupted: the smallest so far")
        };
        let runs = grouped(self.minimized.runs);
        let _ = writeln!(text, "{verdict}; {runs} runs in {:.1} s", self.elapsed.as_secs_f64());
        let _ = writeln!(text, "    {}", format::replay(&self.path));
        text
    }

    fn json(&self) -> Value {
        let size = |kmb: &KmbFile| {
            let config = &kmb.case.config;
            json!({
                "name": kmb.name(), "actions": kmb.case.actions.len(), "requests": config.workload.requests,
                "clients": config.workload.clients, "replicas": config.cluster.replicas,
            })
        };
        json!({
            "version": terminal::JSON_VERSION, "command": "minimize", "before": size(self.before),
            "after": size(self.after), "minimal": self.minimized.minimal, "runs": self.minimized.runs,
            "seconds": self.elapsed.as_secs_f64(), "file": self.path.to_string_lossy(), "violation": self.after.expected,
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
