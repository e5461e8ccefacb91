//! Tells the user what a long set-up waits for. No run depends on it.
//!
//! A thread prints that, since processes can compute for minutes within one moment of simulated time.

use std::io::{IsTerminal, Write, stderr};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use sim::Time;
use sim::base::words::time;

pub(super) fn tell(news: &str) {
    let _ = writeln!(stderr(), "set-up: {news}");
}

pub(super) struct SetupProgress {
    /// Follows the words "waiting for".
    pub awaited: &'static str,
    shown: Arc<Mutex<(Time, &'static str)>>,
    /// The thread ends when this is dropped.
    _running: Sender<()>,
}

impl SetupProgress {
    pub fn start() -> Self {
        let awaited = "the commands of `prepare` and the start of the nodes";
        let (shown, (running, end)) = (Arc::new(Mutex::new((0, awaited))), channel());
        let (state, interval) = (shown.clone(), Duration::from_secs(if stderr().is_terminal() { 3 } else { 10 }));
        // Without the thread, the set-up is only silent.
        let _ = std::thread::Builder::new().spawn(move || {
            while end.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                let (now, awaited) = *state.lock().unwrap_or_else(PoisonError::into_inner);
                tell(&format!("at {} of simulated time, waiting for {awaited}", time(now)));
            }
        });
        SetupProgress { awaited, shown, _running: running }
    }

    pub fn update(&self, now: Time) {
        *self.shown.lock().unwrap_or_else(PoisonError::into_inner) = (now, self.awaited);
    }
}
