//! The failover phase of a cluster without a workload: its own checks have to hold again while nodes stay away.

use sim::__private::end_failover;
use sim::Time;
use sim::invariants::liveness;

use super::proof::NEEDS_RESTART;
use super::replica::{Servers, World};
use super::window::TestState;

impl Servers {
    /// Ends the phase once it has a verdict. The checks then have to hold once more, with all nodes.
    pub(super) fn prove_failover(&mut self, env: &mut World<'_>, waited: Time) {
        let mut run = self.site.run();
        // A reply that was on its way says nothing about the core.
        if !run.proof.has_asked_core {
            run.proof.has_asked_core = waited > 2 * run.delay_max * run.speed;
            run.proof.begin_again();
            run.proof.restarts += 1;
            return;
        }
        drop(run);
        let verdict = if self.site.cluster.keys.is_test {
            let is_running = self.prove_test(env);
            let proof = &mut self.site.run().proof;
            proof.has_tested_core |= is_running;
            (!is_running).then_some(Ok(proof.has_tested_core))
        } else {
            let checked = self.judge_checks(env, waited);
            // The core has served a new driver, so the failure is that of the old one.
            if let Some(Err((NEEDS_RESTART, seen))) = checked {
                let expected = "a driver that recovers while nodes stay away".into();
                return env.violate((liveness::NAME, NEEDS_RESTART), expected, seen);
            }
            let has_held = self.site.run().proof.machines.iter().any(|checks| checks.has_held_again);
            checked.map(|checked| checked.map(|()| has_held).map_err(|(_, seen)| seen))
        };
        if let Some(verdict) = verdict {
            if verdict.is_err() {
                self.site.run().has_early_waits = true;
                self.note_waits();
            }
            end_failover(env, verdict);
            self.since[0] = Some(self.now(env));
            let mut run = self.site.run();
            run.healed_at = env.monotonic();
            // If the core has served no new driver either, the old one was not to blame.
            run.proof.helped_driver_after = None;
            // The return of a node can break a cluster as its restart can.
            let repeats = run.proof.has_tested_core && self.site.cluster.keys.expected_errors.is_some();
            if let Some(test) = run.test.as_mut().filter(|test| repeats && test.has_passed) {
                (test.state, test.repeated_since) = (TestState::Excused, None);
            }
            run.proof.begin_again();
        }
    }
}
