//! A world of servers. It differs from any other in one thing: a run that meets something which is not simulated is vacuous.

use sim::observers::coverage::{Goal, Moment};
use sim::observers::outcomes::Outcomes;
use sim::observers::trace::Trace;
use sim::protocol::property::Met;
use sim::{Branch, Case, Mark, Outcome, Runner, Verdict, World};

use super::RUN;
use super::replica::Servers;

/// A world of the [chosen](super::choose) cluster. `refused` is told in one line why a run could not go on.
pub fn world(refused: fn(&str)) -> Box<dyn Runner> {
    Box::new(Door { world: World::new(), refused })
}

struct Door {
    world: World<Servers>,
    refused: fn(&str),
}

impl Runner for Door {
    fn run(&mut self, case: &Case, branch: Option<Branch>, record: bool) -> Outcome {
        RUN.take();
        let mut outcome = self.world.run_branch(case, branch, record);
        if let Some(why) = RUN.take().refusal {
            (self.refused)(&why);
            outcome.verdict = Verdict::Vacuous(vec![Mark::Committed(case.config.workload.requests)]);
        }
        outcome
    }
    fn leave_out_coverage(&mut self) {
        self.world.leave_out_coverage();
    }
    fn search_toward(&mut self, goal: Goal) {
        self.world.search_toward(goal);
    }
    fn pause_before(&mut self, event: u64, pause: fn()) {
        self.world.pause_before(event, pause);
    }
    fn record_output(&mut self, printed: fn() -> String) {
        self.world.record_output(printed);
    }
    fn reached(&self) -> &[u32] {
        self.world.coverage().reached()
    }
    fn moments(&self) -> &[Moment] {
        self.world.coverage().moments()
    }
    fn trace(&self) -> &Trace {
        self.world.trace()
    }
    fn outcomes(&self) -> &Outcomes {
        self.world.outcomes()
    }
    fn checks(&self) -> Vec<u64> {
        self.world.checkers().checks()
    }
    fn properties(&self) -> &[Met] {
        self.world.properties()
    }
}
