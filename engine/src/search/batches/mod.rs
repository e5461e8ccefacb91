//! Runs numbered cases in worker processes, so that the system under test may abort, hang or take all memory.
//!
//! A worker gets a batch of cases and returns their tally. If it dies, a new process runs that batch one case at a time.
//! That finds the deadly case, or shows that only the host had stalled.

pub mod child;

use std::ops::Range;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, Sender};
use std::time::{Duration, Instant};

use crate::base::error::Error;
use crate::base::terminal;
use crate::cases::seeds;
use crate::execute::tally::Tally;
use crate::process::subprocess::Limits;
use crate::process::worker::{Died, Worker, own_program};
use crate::search::order::{self, Order};
use child::{Batch, Settings};

/// The hidden command of a worker.
pub const COMMAND: &str = "worker-explore";
/// Batches grow until one takes this long. An interrupt loses the batches that are under way.
const BATCH_TIME: Duration = Duration::from_millis(50);

/// Where the cases come from.
#[derive(Clone, Copy)]
pub(crate) enum Source<'a> {
    /// The seeds of the order's scenario from the first number up to the second.
    Seeds(u64, u64),
    /// Inputs of the order's target. Each is a batch of its own.
    Inputs(&'a [&'a [u8]]),
    /// One trial of the settings of a scenario file, with so many seeds.
    Settings(u64),
}

/// A death that is no known crash.
pub(crate) struct Fatal {
    /// The number of the deadly case; `None` if no case died when it was repeated.
    pub number: Option<u64>,
    pub how: String,
}

/// The processes for one order.
pub(crate) struct Workers {
    order: Order,
    settings: Settings,
    processes: Vec<Worker>,
}

/// What the threads share that each drive one process.
struct Queue<'a> {
    order: &'a Order,
    seed: u64,
    /// The order and the settings, which follow the batch in each request.
    encoded: Vec<u8>,
    source: Source<'a>,
    count: u64,
    next: AtomicU64,
    jobs: u64,
    stop: &'a AtomicBool,
}

impl Workers {
    pub(crate) fn new(order: Order, settings: Settings, jobs: usize, limits: Limits) -> Result<Self, Error> {
        let program = own_program()?;
        let limits = Limits { time: Some(limits.time_of_a_run()), ..limits };
        let processes = (0..jobs.max(1)).map(|_| Worker::new(&program, COMMAND, Stdio::inherit, limits)).collect();
        Ok(Workers { order, settings, processes })
    }

    /// Runs the cases until all are done, one is fatal, or `stop` is set. `add` gets the tally of each batch, with the
    /// number of its first case.
    pub(crate) fn run(
        &mut self,
        source: Source<'_>,
        stop: &AtomicBool,
        add: &mut dyn FnMut(u64, Tally),
    ) -> Result<Option<Fatal>, Error> {
        let queue = &Queue {
            order: &self.order,
            seed: self.settings.seed,
            encoded: order::encode(&(&self.order, &self.settings))?,
            source,
            count: match source {
                Source::Seeds(_, end) => end,
                Source::Inputs(inputs) => inputs.len() as u64,
                Source::Settings(_) => 1,
            },
            next: AtomicU64::new(if let Source::Seeds(first, _) = source { first } else { 0 }),
            jobs: self.processes.len() as u64,
            stop,
        };
        let ends: Result<Vec<_>, Error> = std::thread::scope(|scope| {
            let (sender, tallies) = mpsc::channel();
            let start = move |worker| {
                let sender = sender.clone();
                scope.spawn(move || {
                    let end = queue.drive(worker, &sender);
                    queue.next.store(queue.count, Ordering::Relaxed);
                    end
                })
            };
            let threads: Vec<_> = self.processes.iter_mut().take(queue.count as usize).map(start).collect();
            for (number, tally) in tallies {
                add(number, tally);
            }
            threads.into_iter().map(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
        });
        // All earlier cases have run, so the result does not depend on the number of jobs.
        Ok(ends?.into_iter().flatten().min_by_key(|fatal| fatal.number.unwrap_or(u64::MAX)))
    }
}

impl Queue<'_> {
    fn drive(&self, worker: &mut Worker, tallies: &Sender<(u64, Tally)>) -> Result<Option<Fatal>, Error> {
        let mut size = 1;
        while let Some(numbers) = self.take(size) {
            let started = Instant::now();
            match self.ask(worker, numbers.clone())? {
                Ok(tally) => _ = tallies.send((numbers.start, tally)),
                Err(died) => {
                    if let Some(fatal) = self.repeat(worker, numbers.clone(), &died, tallies)? {
                        return Ok(Some(fatal));
                    }
                }
            }
            if matches!(self.source, Source::Seeds(..)) && started.elapsed() < BATCH_TIME {
                size = 2 * (numbers.end - numbers.start);
            }
        }
        Ok(None)
    }

    /// The next cases. The last batches are small, so that all workers end together.
    fn take(&self, size: u64) -> Option<Range<u64>> {
        let end = |first: u64| first + size.min((self.count - first).div_ceil(2 * self.jobs - 1));
        let advance = |first| (first < self.count && !self.is_stopped()).then(|| end(first));
        self.next.try_update(Ordering::Relaxed, Ordering::Relaxed, advance).ok().map(|first| first..end(first))
    }

    /// Runs the cases of a batch that has died, one at a time.
    fn repeat(
        &self,
        worker: &mut Worker,
        numbers: Range<u64>,
        died: &Died,
        tallies: &Sender<(u64, Tally)>,
    ) -> Result<Option<Fatal>, Error> {
        let mut is_explained = false;
        for number in numbers.take_while(|_| !self.is_stopped()) {
            let tally = match self.ask(worker, number..number + 1)? {
                Ok(tally) => tally,
                Err(_) if self.is_stopped() => break,
                Err(again) => {
                    let how = again.words();
                    let seed = seeds::of_iteration(self.seed, &self.order.name, number);
                    let Some(tally) = Tally::of_known_crash(&self.order.known, &how, number, seed) else {
                        return Ok(Some(Fatal { number: Some(number), how }));
                    };
                    is_explained = true;
                    tally
                }
            };
            let _ = tallies.send((number, tally));
        }
        if is_explained || self.is_stopped() {
            Ok(None)
        } else if died.is_timeout() {
            terminal::tell("a run exceeded the time limit, but not when it was tried again alone");
            Ok(None)
        } else {
            Ok(Some(Fatal { number: None, how: died.words() }))
        }
    }

    fn ask(&self, worker: &mut Worker, numbers: Range<u64>) -> Result<Result<Tally, Died>, Error> {
        let batch = match self.source {
            Source::Seeds(..) => Batch::Seeds(numbers),
            Source::Inputs(inputs) => Batch::Input(numbers.start, inputs[numbers.start as usize].to_vec()),
            Source::Settings(seeds) => Batch::Settings(seeds),
        };
        worker.send(&[&order::encode(&batch)?[..], &self.encoded].concat())?;
        match worker.receive(self.stop) {
            Ok(answer) => order::decode::<Result<Tally, String>>(&answer)?.0.map(Ok).map_err(Error::Internal),
            Err(died) => Ok(Err(died)),
        }
    }

    fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}
