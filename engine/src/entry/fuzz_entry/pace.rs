//! Bounds the time in which libFuzzer replays a corpus, before a search or in a merge. libFuzzer has no such limit, so
//! a job of ClusterFuzzLite would spend all its time on a large corpus, and end without one mutation.
//!
//! libFuzzer replays the shortest inputs first. To sample all lengths, each input adds an equal share to the time that
//! may have been spent, and is skipped if the replay is behind. No input of the [head](crate::search::ranking) is skipped.

use std::ffi::OsString;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::base::error::Error;
use crate::base::terminal;
use crate::search::ranking::read_head;

const VARIABLE: &str = "VOPR_REPLAY_SECONDS";

/// Starts the clock, and returns whether this process has a limit and a corpus.
pub(super) fn begin(head: &Path) -> Result<bool, Error> {
    let mut pace = current();
    *pace = Pace::of(std::env::var_os(VARIABLE), std::env::args_os().skip(1))?;
    if let Some(pace) = &mut *pace {
        pace.head = read_head(head)?;
    }
    Ok(pace.is_some())
}

/// Whether there is time for this input.
pub(super) fn admits(input: &[u8]) -> bool {
    current().as_mut().is_none_or(|pace| pace.admits_after(pace.start.elapsed(), input))
}

/// Lifts the limit. If inputs were skipped, it says so, and returns the inputs of the head that the corpus lacks.
pub(super) fn end() -> Option<Vec<Vec<u8>>> {
    let pace = current().take()?;
    terminal::tell(&pace.omission()?);
    Some(pace.head)
}

fn current() -> MutexGuard<'static, Option<Pace>> {
    // A merge ends in a handler of `exit`, when the thread's variables are gone.
    static PACE: Mutex<Option<Pace>> = Mutex::new(None);
    PACE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The progress of a replay with a limit.
struct Pace {
    start: Instant,
    share: Duration,
    offered: u32,
    skipped: u32,
    /// libFuzzer repeats an input to look for a leak.
    last_run: Vec<u8>,
    /// The inputs of the head that have not run yet, the best first.
    head: Vec<Vec<u8>>,
}

impl Pace {
    fn of(seconds: Option<OsString>, arguments: impl Iterator<Item = OsString>) -> Result<Option<Self>, Error> {
        let Some(seconds) = seconds.filter(|seconds| !seconds.is_empty()) else { return Ok(None) };
        let seconds = seconds.to_str().and_then(|seconds| seconds.parse().ok()).filter(|seconds| *seconds > 0);
        let seconds = seconds.ok_or_else(|| Error::usage(format!("{VARIABLE} must be a whole number above 0")))?;
        let share = Duration::from_secs(seconds).checked_div(arguments.map(|path| files_in(path.as_ref())).sum());
        let (offered, skipped, last_run, head) = Default::default();
        Ok(share.map(|share| Pace { start: Instant::now(), share, offered, skipped, last_run, head }))
    }

    fn admits_after(&mut self, spent: Duration, input: &[u8]) -> bool {
        if input == self.last_run {
            return true;
        }
        self.offered += 1;
        let is_of_head = self.head.extract_if(.., |best| best == input).count() > 0;
        if !is_of_head && spent > self.share.saturating_mul(self.offered) {
            self.skipped += 1;
            return false;
        }
        input.clone_into(&mut self.last_run);
        true
    }

    /// A sentence on the inputs that were skipped, if there are any.
    fn omission(&self) -> Option<String> {
        let (Pace { offered, skipped, .. }, seconds) = (self, self.start.elapsed().as_secs());
        (*skipped > 0).then(|| {
            format!("vopr: the replay took {seconds} s, and skipped {skipped} of {offered} inputs to meet {VARIABLE}")
        })
    }
}

/// The number of files below a folder; 0 for a flag or a file.
fn files_in(path: &Path) -> u32 {
    let entries = path.read_dir().into_iter().flatten().flatten();
    entries.map(|entry| if entry.file_type().is_ok_and(|it| it.is_dir()) { files_in(&entry.path()) } else { 1 }).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pace(seconds: &str, path: &Path) -> Result<Option<Pace>, Error> {
        Pace::of(Some(seconds.into()), ["-merge=1".into(), path.into()].into_iter())
    }

    /// Those of 20 inputs that run if each takes a second, and the sentence on the others.
    fn replay(seconds: &str, head: &[u8]) -> (Vec<u8>, Option<String>) {
        let corpus = tempfile::tempdir().unwrap();
        std::fs::create_dir(corpus.path().join("below")).unwrap();
        (0..20).for_each(|input| std::fs::write(corpus.path().join(format!("below/{input}")), [input]).unwrap());
        let (mut pace, mut ran) = (pace(seconds, corpus.path()).unwrap().unwrap(), Vec::new());
        pace.head = head.iter().map(|input| vec![*input]).collect();
        for input in 1..=20 {
            if pace.admits_after(Duration::from_secs(ran.len() as u64), &[input]) {
                assert!(pace.admits_after(Duration::MAX, &[input]), "a repetition runs");
                ran.push(input);
            }
        }
        (ran, pace.omission())
    }

    #[test]
    fn only_a_corpus_that_is_too_large_is_sampled_and_evenly() {
        let (ran, omission) = replay("4", &[]);
        assert_eq!(ran, [1, 5, 10, 15, 20]);
        assert!(omission.unwrap().contains("skipped 15 of 20 inputs"));
        assert_eq!(replay("20", &[]), ((1..=20).collect(), None));
    }

    #[test]
    fn the_head_takes_the_place_of_the_sample() {
        assert_eq!(replay("4", &[7, 2, 3, 99]).0, [1, 2, 3, 7, 20]);
    }

    #[test]
    fn a_testcase_is_never_skipped_and_a_wrong_limit_is_refused() {
        let testcase = tempfile::NamedTempFile::new().unwrap();
        assert!(pace("1", testcase.path()).unwrap().is_none());
        for wrong in ["0", "-1", "5m"] {
            assert!(pace(wrong, testcase.path()).is_err(), "{wrong}");
        }
    }
}
