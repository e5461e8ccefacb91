//! Gets a report on a failure file from another process, for the dashboard and the terminal interface.

use std::io;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::AtomicBool;

use serde::de::DeserializeOwned;

use super::subprocess::{self, Ending, Limits, Output, Supervised};
use crate::base::{exit, format};
use crate::stored::kmb::read_stored;

/// The most bytes that are read of the report, and of the errors.
const REPORT_BYTES_MAX: u64 = 256 << 20;
const ERROR_BYTES_MAX: u64 = 16 << 20;

/// Hands a failure file to the command that `name` chooses, and reads its JSON. The error is one line.
pub fn report_on<T: DeserializeOwned>(
    file: &Path,
    name: impl FnOnce(&mut Command) -> &mut Command,
    stop: &AtomicBool,
) -> Result<T, String> {
    let kmb = read_stored(file).map_err(|error| format!("{error}; the file may be gone"))?;
    let mut command = subprocess::command(None).map_err(|error| no_process(&error))?;
    json_output(name(&mut command).args(["--color", "never"]), &kmb, Limits::usual(), stop)
}

fn no_process(error: &io::Error) -> String {
    format!("no process to replay it in: {error}")
}

fn json_output<T: DeserializeOwned>(
    command: &mut Command,
    kmb: &[u8],
    limits: Limits,
    stop: &AtomicBool,
) -> Result<T, String> {
    let mut child = subprocess::start(command.stderr(Stdio::piped()), kmb).map_err(|error| no_process(&error))?;
    let errors = Output::read(child.stderr.take(), ERROR_BYTES_MAX);
    let status =
        match Supervised::new(child).finish(limits, REPORT_BYTES_MAX, stop).map_err(|error| no_process(&error))? {
            Ending::Exited(exit::CLEAN, output) => {
                return serde_json::from_slice(&output)
                    .map_err(|error| format!("the replay said nothing that is understood: {error}"));
            }
            Ending::Exceeded(excess) => return Err(format!("the replay was ended: {excess}")),
            Ending::Exited(code, _) => format!("exit code {code}"),
            Ending::Died(status) => status.to_string(),
        };
    let errors = errors.whole();
    let line = String::from_utf8_lossy(&errors)
        .lines()
        .rev()
        .find_map(|line| line.strip_prefix("error: ").map(format::printable));
    Err(line.unwrap_or_else(|| format!("the replay died ({status})")))
}

#[cfg(all(test, unix))]
mod tests {
    use std::time::Duration;

    use super::*;

    fn json_output_of_script(script: &str) -> Result<serde_json::Value, String> {
        let limits = Limits { time: Some(Duration::from_secs(1)), ..Limits::OF_A_RUN };
        json_output(Command::new("sh").args(["-c", script]), &[], limits, &AtomicBool::new(false))
    }

    #[test]
    fn every_process_gives_a_result_or_an_error() {
        assert_eq!(json_output_of_script("echo '{\"a\": 1}'; exit 200").unwrap()["a"], 1);
        assert!(json_output_of_script("exec sleep 60").unwrap_err().contains("no end after 1 s"));
        assert!(json_output_of_script("exec yes").is_err(), "what it says is bounded");
        assert!(json_output_of_script("kill -SEGV $$").unwrap_err().contains("died (signal: 11"));
        assert_eq!(
            json_output_of_script("echo note; echo 'error: unknown system' >&2; exit 2").unwrap_err(),
            "unknown system"
        );
        assert!(json_output_of_script("echo nonsense; exit 200").unwrap_err().contains("understood"));
    }
}
