//! Runs the crate inside of `hermetic::run`.

use std::borrow::Cow;
use std::marker::PhantomData;

use educe::Educe;
use sim::observers::coverage::{Goal, Moment};
use sim::observers::outcomes::Outcomes;
use sim::observers::trace::Trace;
use sim::protocol::property::Met;
use sim::{Branch, Case, Outcome, Runner, System, World};
use vsr::Vsr;

use crate::{Kimberlite, KimberliteParts, applicable};

/// What runs the crate, which reads clocks and draws random numbers by itself: each run is inside of `hermetic::run`, on a
/// thread of its own, in a world of its own.
#[derive(Educe)]
#[educe(Default(bound(false)))]
struct Hermetic<S> {
    system: PhantomData<S>,
    /// Changes a case to what is run in its place.
    adapt: Option<fn(&mut Case)>,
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

impl<S: System> Runner for Hermetic<S> {
    fn search_toward(&mut self, goal: Goal) {
        self.goal = Some(goal);
    }
    fn pause_before(&mut self, event: u64, pause: fn()) {
        self.pause = Some((event, pause));
    }
    fn record_output(&mut self, printed: fn() -> String) {
        self.printed = Some(printed);
    }
    fn run(&mut self, case: &Case, branch: Option<Branch>, record: bool) -> Outcome {
        let outcome;
        let mut case = Cow::Borrowed(case);
        if let Some(adapt) = self.adapt {
            adapt(case.to_mut());
        }
        let case = &*case;
        let (goal, pause, printed) = (self.goal.clone(), self.pause, self.printed);
        (outcome, (self.reached, self.moments), self.trace, self.outcomes, self.checks, self.properties) =
            hermetic::run(case.seed, || {
                let mut world = World::<S>::new();
                if let Some(goal) = goal {
                    world.search_toward(goal);
                }
                if let Some((event, pause)) = pause {
                    world.pause_before(event, pause);
                }
                if let Some(printed) = printed {
                    world.record_output(printed);
                }
                let outcome = world.run_branch(case, branch, record);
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

/// A world of [`Kimberlite`].
pub fn world() -> Box<dyn Runner> {
    Box::new(Hermetic::<Kimberlite> { adapt: Some(applicable::adapt), ..Hermetic::default() })
}

/// A world of the reference protocol with [`KimberliteParts`].
pub fn parts_world() -> Box<dyn Runner> {
    Box::<Hermetic<Vsr<KimberliteParts>>>::default()
}
