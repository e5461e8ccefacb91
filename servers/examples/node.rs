//! Runs one command as a node, without a cluster or faults: `node [--calls] /PATH/OF/PROGRAM [ARGUMENT]...`.
//!
//! `scripts/suites` runs the test suites of other projects with it. `--calls` also prints each system call. The command gets
//! the environment of this process.

use std::process::ExitCode;

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn run() -> Result<ExitCode, String> {
    use servers::{Effect, Ending, Launch, Machine, Program, prepare};

    /// The wall clock begins in 2027.
    const EPOCH: u64 = 1_800_000_000_000_000_000;

    let mut words = std::env::args().skip(1).peekable();
    let prints_calls = words.next_if_eq("--calls").is_some();
    let environment: Vec<_> = std::env::vars().collect();
    let program = Program::check(words.next().ok_or("name a program")?.as_ref(), &environment)?;
    let (mut machine, mut now) = (Machine::new(0, 1, prepare(&[]), 1), 1_000_000_000);
    let command = machine.start(&Launch { program, arguments: words.collect(), environment })?;
    machine.close_input(command);
    loop {
        machine.set_clocks(now, EPOCH + now);
        let effects = machine.run_to_change()?;
        let can_go_on = machine.is_midway() || effects.iter().any(|effect| matches!(effect, Effect::Sync(_)));
        for effect in effects {
            match effect {
                Effect::Sync(sync) => machine.synced(sync, true),
                Effect::Line(_, 1, line) => println!("{line}"),
                Effect::Line(_, _, line) => eprintln!("{line}"),
                Effect::Returned(call) if prints_calls => eprintln!("{now} {call}"),
                _ => {}
            }
        }
        match machine.ending(command) {
            Some(Ending::Exited(code)) => return Ok(code.into()),
            Some(ending) => return Err(format!("the command has ended with {ending}")),
            None if can_go_on => {}
            None => now = now.max(machine.deadline().ok_or("all threads wait for ever")?),
        }
    }
}

#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
fn run() -> Result<ExitCode, String> {
    Err("nodes need Linux on x86-64".into())
}

fn main() -> ExitCode {
    run().unwrap_or_else(|why| {
        eprintln!("node: {why}");
        ExitCode::from(125)
    })
}
