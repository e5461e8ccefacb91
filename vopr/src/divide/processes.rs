//! Starts the command line again for each share, and combines the exit codes and the JSON.

use std::io::{self, BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use serde_json::Value;

use super::overview;
use crate::arguments::signals::{stop_at_interrupt, unfinished};
use crate::line::Line;
use crate::suites::rows::{self, SuiteRow};
use crate::suites::share::{self, Share};
use crate::width;
use engine::base::error::Error;
use engine::base::suite::Suite;
use engine::base::{exit, terminal, text};
use engine::process::subprocess::this_program;

/// A share, after the line that announces it.
type Announced = (Option<String>, Share);

pub(super) fn run(line: &Line, suites: &[Suite], shares: &mut [Announced]) -> Result<u8, Error> {
    let cannot_start = |error| Error::Io(format!("cannot start a process: {error}; try again"));
    // In the place of this process, so that signals and debuggers reach it.
    #[cfg(unix)]
    if let [share] = shares {
        return Err(cannot_start(std::os::unix::process::CommandExt::exec(&mut command(share).map_err(cannot_start)?)));
    }
    let rows = line.is(&["run"]).then(tempfile::NamedTempFile::new).transpose().map_err(cannot_start)?;
    for (_, share) in &mut *shares {
        share.rows = rows.as_ref().map(|file| file.path().into());
    }
    let stop = &*stop_at_interrupt()?;
    let is_json = line.has("json") || line.values("format") == ["json"];
    // These campaigns end when one of them does, which may be never.
    let are_parallel = line.is(&["fuzz"]) && (!line.has("time") && !line.has("runs"));
    let carry_out = |share: &Announced| {
        if stop.load(Ordering::Relaxed) {
            terminal::tell(&format!("stopped before any test of the suite {}", share.1.name));
            return Ok((exit::VIOLATION, Vec::new()));
        }
        let result = wait_for(share, is_json, are_parallel, stop);
        if are_parallel || line.has("stop_on_first") && matches!(result, Ok((exit::VIOLATION, _))) {
            stop.store(true, Ordering::Relaxed);
        }
        result
    };
    let results: io::Result<Vec<_>> = if are_parallel {
        thread::scope(|scope| {
            let threads: Vec<_> = shares.iter().map(|share| scope.spawn(|| carry_out(share))).collect();
            threads.into_iter().map(|thread| thread.join().expect("waiting does not panic")).collect()
        })
    } else {
        shares.iter().map(carry_out).collect()
    };
    let mut results = results.map_err(cannot_start)?;
    let codes: Vec<_> = shares.iter().zip(&results).map(|((_, it), (code, _))| (&*it.name, *code)).collect();
    let rows = rows.map(|file| rows::read(file.path())).transpose()?.unwrap_or_default();
    let is_brief = shares.iter().all(|(_, share)| share.is_brief);
    if !is_brief {
        terminal::tell(&text::printable(&last_line(&codes, &rows)));
    }
    // The worst result comes first, so that a script which reads only the top of the document sees no false pass.
    // A job may forgive what a campaign finds, so a finding must not hide a suite that was not searched.
    let is_finding = |code| code == exit::VIOLATION && line.is(&["fuzz"]);
    results.sort_by_key(|(code, output)| (*code == exit::CLEAN, is_finding(*code), *code, output.is_empty()));
    let mut documents = results.iter().map(|(_, output)| serde_json::from_slice::<Value>(output).ok());
    if let Some(Some(Value::Object(mut first))) = documents.next() {
        first.insert("others".into(), documents.flatten().collect());
        terminal::print_json(&first)?;
    }
    let is_untested = rows.iter().all(|row| row.tested.is_empty()) && rows.iter().any(|row| !row.untested.is_empty());
    let code = match results[0].0 {
        exit::CLEAN if is_untested => exit::VIOLATION,
        code if are_parallel => code,
        code => unfinished(code),
    };
    if is_brief {
        terminal::print(&overview::text(suites, &codes, &rows, code))?;
    }
    Ok(code)
}

/// What follows the full reports of the suites.
fn last_line(codes: &[(&str, u8)], rows: &[SuiteRow]) -> String {
    let codes: Vec<_> = codes.iter().map(|(name, code)| format!("{name} {code}")).collect();
    let untested: usize = rows.iter().map(|row| row.untested.len()).sum();
    let all = untested + rows.iter().map(|row| row.tested.len()).sum::<usize>();
    let nowhere = terminal::count(rows::tested_nowhere(rows).len(), "scenario", "scenarios");
    let untested = (untested > 0).then(|| format!("; {untested} of {all} rows not tested, {nowhere} in no suite"));
    format!("exit codes: {}{}", codes.join(", "), untested.unwrap_or_default())
}

fn command((announcement, share): &Announced) -> io::Result<Command> {
    if let Some(text) = announcement {
        terminal::tell(&if share.is_missing { text.clone() } else { width::wrapped(text) });
    }
    let mut vopr = this_program()?;
    vopr.args(std::env::args_os().skip(1));
    vopr.env("VOPR_SYSTEM", &share.system).env(share::VARIABLE, serde_json::to_string(share)?);
    Ok(vopr)
}

/// The exit code of a share, and its output if that is JSON.
fn wait_for(announced: &Announced, is_json: bool, is_parallel: bool, stop: &AtomicBool) -> io::Result<(u8, Vec<u8>)> {
    let (_, share) = announced;
    let piped_if = |is_piped| if is_piped { Stdio::piped() } else { Stdio::inherit() };
    let mut vopr = command(announced)?;
    vopr.stdin(piped_if(share.command == "fuzz")).stdout(piped_if(is_json)).stderr(piped_if(is_parallel));
    let mut child = vopr.spawn()?;
    let mut input = child.stdin.take();
    let lines =
        child.stderr.take().into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n').map_while(Result::ok));
    let output = thread::scope(|scope| {
        scope.spawn(|| {
            lines.for_each(|it| terminal::tell(&format!("{}: {}", share.name, String::from_utf8_lossy(&it))));
        });
        let waiting = scope.spawn(|| child.wait_with_output());
        while !waiting.is_finished() {
            // A campaign stops at the end of its input.
            input.take_if(|_| stop.load(Ordering::Relaxed));
            thread::sleep(Duration::from_millis(20));
        }
        waiting.join().expect("waiting does not panic")
    })?;
    Ok((output.status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(exit::INTERNAL), output.stdout))
}
