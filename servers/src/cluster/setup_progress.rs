//! Tells the user what a long set-up waits for. No run depends on it.
//!
//! A thread prints that, since processes can compute for minutes within one moment of simulated time.

use std::io::{IsTerminal, Write, stderr};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use scenarios::described::SETUP_AWAITS;
use sim::Time;
use sim::base::words::time;

use crate::process::untrapped;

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
    pub(super) fn start() -> Self {
        SetupProgress::telling(Duration::from_secs(if stderr().is_terminal() { 3 } else { 10 }), tell)
    }

    fn telling(interval: Duration, tell: impl Fn(&str) + Send + 'static) -> Self {
        let awaited = "the commands of `prepare` and the start of the nodes";
        let (shown, (running, end)) = (Arc::new(Mutex::new((0, awaited))), channel());
        let state = shown.clone();
        let watch = move || {
            while end.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                let (now, awaited) = *state.lock().unwrap_or_else(PoisonError::into_inner);
                tell(&format!("at {} of simulated time, waiting for {awaited}", time(now)));
            }
        };
        // Without the thread, the set-up is only silent.
        let _ = untrapped(|| std::thread::Builder::new().spawn(watch));
        publish(Some(awaited));
        SetupProgress { awaited, shown, _running: running }
    }

    pub(super) fn update(&self, now: Time) {
        *self.shown.lock().unwrap_or_else(PoisonError::into_inner) = (now, self.awaited);
        publish(Some(self.awaited));
    }
}

impl Drop for SetupProgress {
    fn drop(&mut self) {
        publish(None);
    }
}

/// A campaign shows this in its line of progress, since the standard error of its workers is a file.
fn publish(awaited: Option<&'static str>) {
    *SETUP_AWAITS.lock().unwrap_or_else(PoisonError::into_inner) = awaited;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_set_up_keeps_saying_what_it_waits_for_until_it_ends() {
        let (sender, lines) = channel();
        let mut progress = SetupProgress::telling(Duration::from_millis(1), move |it| _ = sender.send(it.to_string()));
        assert!(lines.recv().unwrap().ends_with("waiting for the commands of `prepare` and the start of the nodes"));
        progress.awaited = "an answer";
        progress.update(2 * sim::base::time::SECOND);
        let later = lines.iter().take(100_000).find(|line| line.ends_with("an answer"));
        assert_eq!(later.unwrap(), "at 2 s of simulated time, waiting for an answer");
        drop(progress);
        assert!(lines.iter().take(100_000).count() < 100_000, "the thread ends");
    }
}
