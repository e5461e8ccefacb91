//! `--break-at` for a system of real processes: the run waits while the user attaches debuggers to the nodes.

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::PathBuf;

use engine::base::{format, terminal};
use scenarios::described::NodeProcess;

/// Prints the command that attaches gdb to a process.
pub(super) fn offer(process: &NodeProcess) {
    let NodeProcess { machine, name, id, is_late, .. } = process;
    let command = match write_script(process) {
        Ok(script) => format!("gdb -q -x {}", format::path_argument(&script)),
        Err(error) => format!("no script for gdb can be written: {error}"),
    };
    let start = if *is_late { " starts only now" } else { "" };
    terminal::tell(&format!(
        "{}{start}, {}, process {id}: {command}",
        format::printable(machine),
        format::printable(name)
    ));
    if *is_late {
        wait();
    }
}

/// vopr maps the program itself, so gdb has to be told where the symbols are. Signals carry each system call to vopr.
fn write_script(NodeProcess { id, objects, .. }: &NodeProcess) -> io::Result<PathBuf> {
    let mut script = format!("set confirm off\nattach {id}\n");
    for signal in ["SIGSYS", "SIGSEGV", "SIGPROF"] {
        let _ = writeln!(script, "handle {signal} nostop noprint pass");
    }
    for (file, shift) in objects.iter().filter(|(file, _)| !file.contains(['"', '\\', '\n'])) {
        let _ = writeln!(script, "add-symbol-file \"{file}\" -o {shift:#x}");
    }
    let mut file = tempfile::Builder::new().prefix("vopr-").suffix(".gdb").tempfile()?;
    file.write_all(script.as_bytes())?;
    Ok(file.keep()?.1)
}

/// Waits until the user is ready.
pub(super) fn wait() {
    terminal::tell(
        "the run has paused; attach in another terminal, set breakpoints, type `continue`, and press Enter here",
    );
    let _ = io::stdin().read_line(&mut String::new());
}
