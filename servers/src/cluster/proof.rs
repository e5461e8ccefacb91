//! The recovery and the proof of a cluster without a workload. After the faults, the run goes on until its checks have
//! held again. What held before a fault says nothing about the state after it.

use sim::__private::{absent, extend_heal_phase, faults_so_far, timing};
use sim::base::time::{MILLISECOND, SECOND};
use sim::base::words::time;
use sim::invariants::liveness;
use sim::world::deployment::{Deployment, Period};
use sim::{ReplicaId, Time};

use super::checks::{Checks, Steps};
use super::deployment::Site;
use super::invariants::rule_of;
use super::node::Ended;
use super::replica::{Chore, Servers, World};
use super::statements::Statement;
use super::{pace, rehearsal};

/// The shortest pause between two looks at the proof, in the world's time.
const POLL: Time = 20 * MILLISECOND;
/// After so long without a check, a rehearsal decides whether the program has run out of work.
const PATIENCE: Time = 5 * SECOND;
/// The longest timer of a server that adds to the time for its recovery, in seconds.
const TIMER_MAX: u32 = 600;
/// A recovery that takes this much of the world's time is mostly over only after the faults.
const SLOW: Time = 2 * SECOND;

pub(super) const NEEDS_RESTART: &str = "the driver works again only after a restart";

/// What a run still has to show.
enum Debt {
    Steps(u8),
    FirstCheck,
    CheckAfterRestart(u8),
    CheckAfterFaults(u8),
    WorkingDriver(String),
}

impl Servers {
    pub(super) fn count_check(&self, env: &mut World<'_>, statement: &Statement) {
        let mut run = self.site.run();
        let is_after_faults = run.period != Period::Faults;
        run.checks += 1;
        if !run.has_phases {
            return;
        }
        if statement.always().is_some() {
            run.composer.credit_check(Some(self.id.0).filter(|_| !self.is_of_driver()));
        }
        let checks = &mut run.proof.machines[self.id.index()];
        checks.is_silent = false;
        checks.has_held_again |= is_after_faults;
        if let Some(name) = statement.always() {
            checks.is_unprompted.get_or_insert(self.node.received == 0);
            if *checks.held.entry(name).or_insert(env.monotonic()) + POLL < env.monotonic() {
                checks.recurring.insert(name);
            }
            checks.has_recurred |= is_after_faults && checks.recurring.contains(&name);
        }
        drop(run);
        self.works(env);
    }

    /// The cluster has served a request, or passed a check. The search learns how long a slow recovery has taken.
    pub(super) fn works(&self, env: &mut World<'_>) {
        let mut run = self.site.run();
        let span = run.proof.restarted_at.take().map_or(0, |at| env.monotonic().saturating_sub(at));
        if span > SLOW && run.period != Period::Faults && env.monotonic() > run.healed_at + SLOW / 2 {
            timing(env).slow_recovery = Some((span * run.speed).div_ceil(SECOND) as u32);
        }
    }

    /// Ends the proof, or schedules the next look at it. The last machine does that for all.
    pub(super) fn prove(&mut self, env: &mut World<'_>) {
        let waited = self.now(env) - self.since[0].expect("the faults have ended");
        let keys = &self.site.cluster.keys;
        let is_stopping = !self.site.run().lasting.terminating.is_empty();
        let is_open = match () {
            () if is_stopping => {
                // A server in its grace period has its restart still ahead.
                self.site.run().proof.begin_again();
                true
            }
            () if absent(env).1 => {
                self.prove_failover(env, waited);
                true
            }
            () if keys.is_test => self.prove_test(env),
            () if keys.templates.is_some() => !self.site.run().composer.is_done(),
            () => self.prove_checks(env, waited),
        };
        if is_open {
            let pause = POLL.max(waited / 8 / self.site.run().speed);
            extend_heal_phase(env, pause);
            self.schedule(env, Chore::Prove, pause);
        } else {
            self.stop_driver(env);
            self.site.run().proof.is_open = false;
        }
    }

    /// What the servers' timers add to the default `recovery`. A test's own timeouts count, too.
    pub(super) fn longest_timer(&self, env: &mut World<'_>) -> Time {
        let keys = &self.site.cluster.keys;
        if keys.recovery.is_some() || !self.site.run().has_phases {
            return 0;
        }
        let of_servers = timing(env).timers.range(..=TIMER_MAX).next_back().map_or(0, |it| Time::from(*it) * SECOND);
        of_servers.max(if keys.is_test { self.node.machine.last_timeout(Time::from(TIMER_MAX) * SECOND) } else { 0 })
    }

    /// Returns whether the run has to go on.
    fn prove_checks(&mut self, env: &mut World<'_>, waited: Time) -> bool {
        let Some(verdict) = self.judge_checks(env, waited) else { return true };
        if let Err((rule, seen)) = verdict {
            self.note_waits();
            env.violate((liveness::NAME, rule), "checks that hold again within the time `recovery`".into(), seen);
        }
        false
    }

    /// Whether the checks have held again, or else the broken rule and what was seen. `None` while there is time.
    pub(super) fn judge_checks(
        &mut self,
        env: &mut World<'_>,
        waited: Time,
    ) -> Option<Result<(), (&'static str, String)>> {
        let cluster = self.site.cluster;
        let Some(debt) = self.debt(env, waited).filter(|_| self.site.owes_service()) else {
            let helped = self.site.run().proof.helped_driver_after.take();
            return Some(helped.filter(|_| self.site.owes_service()).map_or(Ok(()), |after| {
                let after = time(after);
                Err((NEEDS_RESTART, format!("the driver stated no check for {after}, and then a new one did")))
            }));
        };
        let patience = if cluster.keys.recovery.is_some() { 1 } else { self.site.run().ending.patience() };
        let limit = (cluster.recovery() + self.longest_timer(env)) * patience;
        // The limit is for one step.
        let since_step = env.monotonic().saturating_sub(self.site.run().proof.steps.last_step);
        let waited = waited.min(since_step * self.site.run().speed);
        if waited < limit {
            self.replace_stuck_driver(env, waited, limit);
            return None;
        }
        let (name, waited) = (|id| cluster.roster.name(id), time(waited));
        let (rule, seen) = match debt {
            Debt::Steps(id) if self.site.run().proof.steps.last_end[usize::from(id)] > 0 => {
                ("a process does not exit after its last step", format!("{} had not exited with 0", name(id)))
            }
            Debt::Steps(id) => {
                ("a process stops before its last step", format!("{} had not asked for the next step", name(id)))
            }
            // Without a fault, the run is only vacuous.
            Debt::FirstCheck if faults_so_far(env) == 0 => return Some(Ok(())),
            Debt::FirstCheck => ("no check held after the faults", "no process had stated a check".into()),
            Debt::CheckAfterRestart(id) => {
                ("no check held after the last restart", format!("{} had stated no check since its restart", name(id)))
            }
            Debt::CheckAfterFaults(id) => {
                ("no check held after the faults", format!("{} had not resumed the checks that it repeats", name(id)))
            }
            Debt::WorkingDriver(error) => (
                rule_of(&format!("the driver still fails after the faults: {error}")),
                "the driver still failed".into(),
            ),
        };
        let ending = self.site.run().last_ending.clone().map(|it| format!("; {it}")).unwrap_or_default();
        Some(Err((rule, format!("{waited} after the faults, {seen}{ending}"))))
    }

    fn debt(&self, env: &World<'_>, waited: Time) -> Option<Debt> {
        let (cluster, now) = (self.site.cluster, self.now(env));
        let (absent, _) = absent(env);
        let (run, keys) = (self.site.run(), &cluster.keys);
        let owes = |id: ReplicaId| !run.damage.is_damaged(id) && !absent.has(id);
        let machine = |id: u8| &run.proof.machines[usize::from(id)];
        // Only a machine that would still be checking without any fault owes further checks.
        let is_endless = |id: u8| {
            let set_up = |size| Site::new(cluster).set_up_for_timing(size);
            let span = || 20 * SECOND + 6 * SECOND * Time::from(pace::speed(cluster, true, &set_up));
            let until = || rehearsal::checks_until(cluster, span())[usize::from(id)];
            waited < PATIENCE.min(cluster.recovery()) || until() > run.healed_at * run.speed
        };
        let must_work = !keys.driver_may_fail && (keys.expected_errors.is_some() || keys.final_check.is_none());
        if let Some(error) = run.proof.lasting_error(now).filter(|_| must_work) {
            return Some(Debt::WorkingDriver(error));
        }
        let Steps { unfinished, is_done, lacks_last_checks, .. } = run.proof.steps;
        if lacks_last_checks && !is_done && !machine(run.nodes).has_held_again {
            return Some(Debt::CheckAfterFaults(run.nodes));
        } else if is_done || !unfinished.is_empty() {
            return unfinished.iter().find(|id| owes(*id)).map(|id| Debt::Steps(id.0));
        }
        if keys.driver.is_some() && machine(run.nodes).is_unprompted.is_some() {
            let Checks { recurring, has_held_again, has_recurred, .. } = machine(run.nodes);
            let has_paid = *if recurring.is_empty() { has_held_again } else { has_recurred };
            return (!has_paid && is_endless(run.nodes)).then_some(Debt::CheckAfterFaults(run.nodes));
        }
        if run.checks == 0 && keys.final_check.is_none() && rehearsal::of(cluster, true).ok()?.first_check.is_some() {
            return Some(Debt::FirstCheck);
        }
        let is_driven = run.traffic.messages > 0;
        if is_driven && keys.final_check.is_some() {
            return None;
        }
        (0..run.nodes).filter(|id| owes(ReplicaId(*id))).find_map(|id| {
            let checks = machine(id);
            if checks.is_unprompted? && checks.is_silent && !is_driven {
                return Some(Debt::CheckAfterRestart(id));
            }
            let is_idle = if checks.recurring.is_empty() { checks.is_silent } else { !checks.has_recurred };
            // If only some nodes of a role check, such as the leader, another one may have taken over.
            let peers =
                || (0..run.nodes).filter(|it| cluster.role(*it, run.nodes).name == cluster.role(id, run.nodes).name);
            let is_replaced = || peers().any(|it| machine(it).has_held_again) && !peers().all(is_endless);
            (is_idle && is_endless(id) && !is_replaced()).then_some(Debt::CheckAfterFaults(id))
        })
    }

    /// Records the end of a server after the faults, which explains a missing check.
    pub(super) fn note_ending(&self, env: &World<'_>, ended: &Ended) {
        let error = ended.printed.error(self.now(env)).map(|it| format!(": {it}")).unwrap_or_default();
        let name = self.site.cluster.roster.name(self.id.0);
        self.site.run().last_ending = self.since[0].map(|_| format!("{name} last ended with {}{error}", ended.how));
    }

    /// Records what the processes of this machine wait for, unless it has done so.
    pub(super) fn note_waits(&self) {
        let waits = &mut self.site.run().waits;
        if waits.iter().all(|(id, _)| *id != self.id.0) {
            waits.extend(self.node.waiting().into_iter().map(|it| (self.id.0, it)));
        }
    }
}
