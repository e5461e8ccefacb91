//! Runs variants of a case on several threads, as minimizing and bisecting do. With a [`ReplayWorker`] for each thread, a variant that
//! crashes or hangs the system under test costs one process and not the command.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use sim::{Branch, Case};

use crate::base::error::Error;
use crate::execute::executor::Executor;
use crate::process::replay_worker::{Judged, ReplayWorker};
use crate::process::subprocess::Limits;
use crate::stored::known::Known;
use crate::systems::{Engine, SystemEntry};

/// A variant is taken to hang when it has run so many times as long as the case itself,
const SLOWER_MAX: u32 = 50;
/// and at least this long.
const TIME_MIN: Duration = Duration::from_millis(500);

/// Runs a case, or a branch of it.
pub(crate) type Run<'a> = &'a mut dyn FnMut(&Case, Option<Branch>) -> Result<Judged, Error>;

/// The threads and processes for the variants of one case.
pub(crate) struct Pool {
    system: &'static SystemEntry,
    /// One for each thread. Without a judge, the thread runs the variants itself.
    judges: Vec<Option<ReplayWorker>>,
}

impl Pool {
    /// Runs the case, and returns its result with a pool of `jobs` threads. With `limits`, all runs are in other processes.
    pub(crate) fn start(case: &Case, jobs: usize, limits: Option<Limits>) -> Result<(Pool, Judged), Error> {
        let mut executor = Executor::new(Engine::for_case(case)?, Known::default());
        let (system, threads) = (executor.engine.system(), 0..jobs.max(1));
        let Some(limits) = limits else {
            let first = Judged::of(&mut executor, case, None);
            return Ok((Pool { system, judges: threads.map(|_| None).collect() }, first));
        };
        let mut judge = ReplayWorker::of_this_program(limits)?;
        let started = Instant::now();
        let first = judge.run(case)?;
        let time = (started.elapsed() * SLOWER_MAX).max(TIME_MIN).min(limits.time_of_a_run());
        let judges = threads.map(|_| Some(judge.another(Limits { time: Some(time), ..limits }))).collect();
        Ok((Pool { system, judges }, first))
    }

    /// Calls `task` with the numbers below `count`, which are begun in their order. A thread ends when its task returns `None`.
    /// Returns the results of the other tasks, in that order.
    pub(crate) fn map<T: Send>(
        &mut self,
        count: usize,
        task: impl Fn(usize, Run<'_>) -> Result<Option<T>, Error> + Sync,
    ) -> Result<Vec<(usize, T)>, Error> {
        let (next, system) = (AtomicUsize::new(0), self.system);
        let work = |judge: &mut Option<ReplayWorker>| {
            let (mut executor, mut results) = (None, Vec::new());
            let new = |are_branches| Executor::new(Engine::for_variants(system, are_branches), Known::default());
            let mut run = |case: &Case, branch: Option<Branch>| match judge {
                Some(judge) => judge.run_branch(case, branch),
                None => Ok(Judged::of(executor.get_or_insert_with(|| new(branch.is_some())), case, branch)),
            };
            while let number = next.fetch_add(1, Ordering::Relaxed)
                && number < count
                && let Some(result) = task(number, &mut run)?
            {
                results.push((number, result));
            }
            Ok(results)
        };
        let parts: Result<Vec<_>, Error> = std::thread::scope(|scope| {
            let threads: Vec<_> = self.judges.iter_mut().take(count).map(|judge| scope.spawn(|| work(judge))).collect();
            threads.into_iter().map(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
        });
        let mut results: Vec<_> = parts?.into_iter().flatten().collect();
        results.sort_by_key(|(number, _)| *number);
        Ok(results)
    }
}
