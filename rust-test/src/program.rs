//! Runs the commands of the program `vopr`.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use crate::hints;

pub(crate) const VIOLATION: i32 = 1;
/// A command that takes longer shows its progress.
const QUIET: Duration = Duration::from_secs(5);

/// How a command has ended.
pub(crate) struct Ended {
    pub code: Option<i32>,
    /// Its result and its errors.
    pub text: String,
}

/// Waits for a command, and passes the lines of its progress to `tell`.
pub(crate) fn finish(command: &mut Command, tell: impl Fn(&str) + Send) -> Result<Ended, String> {
    let program = command.get_program().to_owned();
    let failed = || cannot("run", Path::new(&program));
    let mut child =
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().map_err(failed())?;
    let (lines, start) = (child.stderr.take().map(BufReader::new), Instant::now());
    let (output, errors) = thread::scope(|scope| {
        let errors = scope.spawn(move || {
            let lines = lines.into_iter().flat_map(|it| it.split(b'\n')).map_while(Result::ok);
            let lines = lines.map(|line| String::from_utf8_lossy(&line).into_owned());
            lines.inspect(|line| _ = (start.elapsed() > QUIET).then(|| tell(line))).collect::<Vec<_>>().join("\n")
        });
        (child.wait_with_output(), errors.join().unwrap_or_default())
    });
    let output = output.map_err(failed())?;
    let result = String::from_utf8_lossy(&output.stdout);
    // Beside a result, the standard error has only the progress.
    let text = match output.status.code() {
        Some(0 | VIOLATION) if !result.is_empty() => result.into(),
        Some(_) => format!("{result}{errors}"),
        None => format!("{result}{errors}\nvopr has ended with {}", output.status),
    };
    Ok(Ended { code: output.status.code(), text: hints::reworded(text.trim_end()) })
}

pub(crate) fn cannot(verb: &str, path: &Path) -> impl FnOnce(io::Error) -> String {
    move |error| format!("cannot {verb} {}: {error}", path.display())
}
