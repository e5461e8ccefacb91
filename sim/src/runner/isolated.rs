//! Runs a system whose code reads clocks and draws random numbers by itself. Each run has a thread and a world of its own.

use std::borrow::Cow;
use std::marker::PhantomData;

use educe::Educe;

use crate::observers::coverage::{Goal, Moment};
use crate::observers::outcomes::Outcomes;
use crate::observers::trace::Trace;
use crate::protocol::property::Met;
use crate::runner::Runner;
use crate::{Case, Outcome, RunOptions, System, Time, World};

/// What takes over the clocks and the random numbers of a run; the crate `hermetic` does.
pub trait Isolation: 'static {
    /// Gets a replica's monotonic clock and wall clock before its code runs; `None` if the system sets them itself.
    const SET_CLOCKS: Option<fn(Time, Time)>;

    /// Runs `body` with random numbers that follow from the seed.
    fn run<T: Send>(seed: u64, body: impl FnOnce() -> T + Send) -> T;

    /// The case that is run in the place of this one.
    fn adapt(case: &Case) -> Cow<'_, Case> {
        Cow::Borrowed(case)
    }
}

/// A world of this system whose runs are isolated.
pub fn isolated<S: System, I: Isolation>() -> Box<dyn Runner> {
    Box::<Isolated<S, I>>::default()
}

#[derive(Educe)]
#[educe(Default(bound(false)))]
struct Isolated<S, I> {
    types: PhantomData<(S, I)>,
    goal: Option<Goal>,
    pause: Option<(u64, fn())>,
    reached: Vec<u32>,
    moments: Vec<Moment>,
    printed: Option<fn() -> String>,
    trace: Trace,
    outcomes: Outcomes,
    checks: Vec<u64>,
    properties: Vec<Met>,
}

impl<S: System, I: Isolation> Runner for Isolated<S, I> {
    fn search_toward(&mut self, goal: Goal) {
        self.goal = Some(goal);
    }
    fn pause_before(&mut self, event: u64, pause: fn()) {
        self.pause = Some((event, pause));
    }
    fn record_output(&mut self, printed: fn() -> String) {
        self.printed = Some(printed);
    }
    fn run(&mut self, case: &Case, options: RunOptions) -> Outcome {
        let outcome;
        let case = &*I::adapt(case);
        let (goal, pause, printed) = (self.goal.clone(), self.pause, self.printed);
        (outcome, (self.reached, self.moments), self.trace, self.outcomes, self.checks, self.properties) =
            I::run(case.seed, || {
                let mut world = World::of::<S>();
                if let Some(set_clocks) = I::SET_CLOCKS {
                    world.share_clocks(set_clocks);
                }
                if let Some(goal) = goal {
                    world.search_toward(goal);
                }
                if let Some((event, pause)) = pause {
                    world.pause_before(event, pause);
                }
                if let Some(printed) = printed {
                    world.record_output(printed);
                }
                let outcome = world.run(case, options);
                let reached = (world.coverage().reached().to_vec(), world.coverage().moments().to_vec());
                let trace = world.trace().clone();
                let (checks, properties) = (world.checkers().checks(), world.properties().to_vec());
                (outcome, reached, trace, world.outcomes().clone(), checks, properties)
            });
        outcome
    }
    fn reached(&self) -> &[u32] {
        &self.reached
    }
    fn moments(&self) -> &[Moment] {
        &self.moments
    }
    fn trace(&self) -> &Trace {
        &self.trace
    }
    fn outcomes(&self) -> &Outcomes {
        &self.outcomes
    }
    fn checks(&self) -> Vec<u64> {
        self.checks.clone()
    }
    fn properties(&self) -> &[Met] {
        &self.properties
    }
}
