//! The worker process of `run` and `corpus`: runs each batch that it gets, and returns the tally.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

use scenarios::Scenario;
use serde::{Deserialize, Serialize};
use sim::{Case, RunOptions};

use crate::base::error::Error;
use crate::base::format;
use crate::cases::fault_classes::FaultClass;
use crate::execute::executor::{Executor, Job};
use crate::execute::idle;
use crate::execute::needed::{self, Examined};
use crate::execute::tally::Tally;
use crate::process::worker;
use crate::search::explore::Exploration;
use crate::search::order::{self, Order};
use crate::search::targets::Target;
use crate::systems::{Engine, SystemEntry};

/// A request to a worker.
#[derive(Serialize, Deserialize)]
pub(super) enum Batch {
    /// The random runs with these numbers.
    Seeds(Range<u64>),
    /// An input and its number.
    Input(u64, Vec<u8>),
    /// Which settings of the scenario file change none of so many runs?
    Settings(u64),
}

/// The fields of an [`Exploration`] that an order lacks.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Settings {
    pub seed: u64,
    pub faults: Option<Vec<FaultClass>>,
    pub check_determinism: bool,
    pub coverage: bool,
}

/// What a worker keeps from one batch to the next.
struct Child {
    order: Order,
    exploration: Exploration,
    executor: Executor,
    scenario: Option<Scenario>,
    target: Option<Target>,
}

/// Answers the batches that arrive at the standard input, until it ends.
pub fn serve() -> Result<u8, Error> {
    worker::send_heartbeats(worker::framed(&[]), worker::LOOK_EVERY);
    let mut child = None;
    let mut answer = |request: &[u8]| {
        let (batch, order) = order::decode(request)?;
        made_once(&mut child, || Child::new(order))?.run(batch)
    };
    let words = |error| if let Error::Internal(words) = error { words } else { error.to_string() };
    worker::serve(|request| order::encode(&answer(request).map_err(words)))
}

fn made_once<T>(kept: &mut Option<T>, make: impl FnOnce() -> Result<T, Error>) -> Result<&mut T, Error> {
    let value = kept.take().map_or_else(make, Ok)?;
    Ok(kept.insert(value))
}

impl Child {
    fn new(encoded: &[u8]) -> Result<Self, Error> {
        let (order, Settings { seed, faults, check_determinism, coverage }): (Order, _) = order::decode(encoded)?.0;
        let system = order.system()?;
        let exploration = Exploration {
            bugs: order.bugs.clone(),
            ignored: order.ignored.clone(),
            faults,
            check_determinism,
            coverage,
            ..Exploration::new(system, seed)
        };
        let engine = if coverage { Engine::new(system) } else { Engine::without_coverage(system) };
        let executor = Executor::new(engine, order.known.clone());
        Ok(Child { order, exploration, executor, scenario: None, target: None })
    }

    fn run(&mut self, batch: Batch) -> Result<Tally, Error> {
        let Child { order, exploration, executor, scenario, target } = self;
        let system = exploration.system;
        let fitted = || Ok(system.scenario(order.scenario()?));
        let mut tally = Tally::of(system);
        let mut add = |number, input: Job, scenario| {
            let seed = input.case.seed;
            // The simulator catches the panics of replicas. A panic that arrives here is a bug of vopr itself.
            let done = catch_unwind(AssertUnwindSafe(|| {
                let run = executor.run_once(input);
                // Uses another engine, so that state which leaks from one run into the next is detected as well.
                if exploration.check_determinism
                    && Engine::new(system).run(&run.case, run.options) != run.plain_outcome()
                {
                    tally.unstable.push((seed, difference(system, &run.case.clone())));
                }
                if exploration.coverage {
                    run.engine.reached().iter().for_each(|slot| _ = tally.slots.insert(*slot));
                }
                let run = run.with_needs(&mut Examined::default(), needed::is_sampled(number), || false);
                tally.add_run(number, &run.past_known(), scenario);
            }));
            done.map_err(|_| Error::Internal(format!("vopr panicked in {} with seed {seed}", order.name)))
        };
        match batch {
            Batch::Seeds(mut numbers) => {
                let scenario = &*made_once(scenario, fitted)?;
                numbers.try_for_each(|number| add(number, exploration.numbered(scenario, number), Some(scenario)))?;
            }
            Batch::Input(number, input) => {
                add(number, made_once(target, || order.target())?.decoded(&order.bugs, &input), None)?;
            }
            Batch::Settings(seeds) => {
                let scenario = made_once(scenario, fitted)?;
                let cases: Vec<_> = (0..seeds).map(|number| exploration.numbered(scenario, number).case).collect();
                tally.ignored_settings = idle::ignored_settings(scenario, &cases, &mut executor.engine);
            }
        }
        Ok(tally)
    }
}

/// Where two traces of the same case part, in one line.
fn difference(system: &'static SystemEntry, case: &Case) -> String {
    if let Some(call) = system.description().and_then(|it| it.difference(case)) {
        return call;
    }
    let record = || {
        let mut engine = Engine::new(system);
        engine.run(case, RunOptions::RECORDED);
        engine.recorded().iter().map(format::observation).collect::<Vec<_>>()
    };
    let (one, other) = (record(), record());
    let Some(at) = (0..one.len().max(other.len())).find(|at| one.get(*at) != other.get(*at)) else {
        return "two more runs gave the same trace".to_string();
    };
    let text =
        |trace: &[String], at: usize| trace.get(at).map_or("the end".to_string(), |line| line.trim().to_string());
    let before = at.checked_sub(1).map_or("the start".to_string(), |before| text(&one, before));
    format!("after \"{before}\" comes once \"{}\", once \"{}\"", text(&one, at), text(&other, at))
}
