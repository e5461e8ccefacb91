//! Tells the user what a long set-up waits for. No run depends on it.

use std::io::{IsTerminal, Write, stderr};
use std::time::{Duration, Instant};

use sim::Time;
use sim::base::words::time;

#[derive(Clone, Copy)]
pub(super) struct SetupProgress {
    /// Follows the words "waiting for".
    pub awaited: &'static str,
    told: Instant,
    interval: Duration,
}

impl Default for SetupProgress {
    fn default() -> Self {
        let interval = Duration::from_secs(if stderr().is_terminal() { 3 } else { 10 });
        SetupProgress {
            awaited: "the commands of `prepare` and the start of the nodes",
            told: Instant::now(),
            interval,
        }
    }
}

impl SetupProgress {
    pub fn tell(&mut self, now: Time) {
        if self.told.elapsed() >= self.interval {
            self.told = Instant::now();
            let _ = writeln!(stderr(), "set-up: at {} of simulated time, waiting for {}", time(now), self.awaited);
        }
    }
}
