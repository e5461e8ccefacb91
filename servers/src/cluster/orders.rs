//! The named actions that a machine carries out itself: kills, stops by `SIGTERM`, held threads, and the exact faults of calls.

use sim::__private::Named;
use sim::base::random::below;
use sim::base::time::MILLISECOND;
use sim::world::deployment::Period;
use sim::{Observation, Time};

use super::inspection;
use super::replica::{Chore, Servers, World};
use crate::kernel::Exact;

/// Servers that have not ended this long after `SIGTERM` are killed. It is in the world's time.
const GRACE: Time = 500 * MILLISECOND;

impl Servers {
    pub(super) fn obey(&mut self, env: &mut World<'_>, order: Named) {
        let speed = self.site.run().speed;
        let exact = match order {
            Named::Restart { .. } => return self.kill(env),
            Named::Terminate { .. } => return self.terminate(env),
            Named::FillDisk { duration, .. } => {
                let until = self.now(env) + duration * speed;
                let full_until = &mut self.site.run().full_until[self.id.index()];
                *full_until = until.max(*full_until);
                return;
            }
            Named::Preempt { duration, .. } => {
                let until = self.now(env) + duration * speed;
                return self.node.machine.preempt_threads(until);
            }
            Named::Rush { .. } => {
                let (servers, until) = (self.node.servers(), self.now(env) + self.site.run().delay_max * speed + 1);
                return self.node.machine.hold_all_threads(&servers, until);
            }
            Named::NoSpace { .. } => Exact::NoSpace,
            Named::IoError { .. } => Exact::IoError,
            Named::ShortWrite { .. } => Exact::ShortWrite,
            Named::ResetConnection { .. } => Exact::Reset,
            Named::HoldThread { duration, .. } => Exact::Hold(duration * speed),
            _ => unreachable!("the operator or the world carries out {order:?}"),
        };
        self.node.machine.exact_faults().waiting.push(exact);
    }

    /// Tells the machine whether its disk is full.
    pub(super) fn fill_disk(&mut self, env: &World<'_>) {
        let (now, run) = (self.now(env), self.site.run());
        self.node.machine.exact_faults().is_disk_full =
            run.period == Period::Faults && now < run.full_until[self.id.index()];
    }

    /// Reports the calls that exact faults have hit.
    pub(super) fn report_hits(&mut self, env: &mut World<'_>) {
        for (sentence, has_disk_failed) in std::mem::take(&mut self.node.machine.exact_faults().hits) {
            self.print(env, &format!("vopr: {sentence}"));
            if has_disk_failed {
                self.has_failed_call = true;
                env.observe(Observation::DiskFailed);
            }
        }
    }

    fn kill(&mut self, env: &mut World<'_>) {
        if self.node.server(0).is_none() {
            return;
        }
        self.print(env, "vopr: the servers are killed; the machine keeps running, so no write is lost");
        self.node.kill_servers();
        self.site.run().kills[self.id.index()] += 1;
        let moment = format!("kill-{}", self.site.run().kills[self.id.index()]);
        inspection::copy_machine(&self.site.inspection, &mut self.node.machine, self.id, &moment);
        self.restart_later(env);
    }

    /// The servers are back either before the others notice, or after an election.
    fn restart_later(&mut self, env: &mut World<'_>) {
        self.report_down(env, true);
        let (least, spread) = if below(env.random(), 2) == 0 { (10, 50) } else { (600, 400) };
        let down = (least + below(env.random(), spread)) * MILLISECOND;
        self.schedule(env, Chore::Restart, down);
    }

    /// As systemd does by default, this signals every process, so a shell around a server need not pass the signal on.
    fn terminate(&mut self, env: &mut World<'_>) {
        if self.node.server(0).is_none() || !self.terminating.is_empty() {
            return;
        }
        self.print(env, "vopr: the servers get SIGTERM");
        self.terminating = self.node.servers();
        for process in self.node.machine.processes_of(&self.terminating) {
            self.node.machine.signal(process, libc::SIGTERM);
        }
        self.schedule(env, Chore::EndGrace, GRACE);
    }

    /// Plans the restart if all processes that got `SIGTERM` have ended.
    pub(super) fn watch_termination(&mut self, env: &mut World<'_>) {
        if !self.terminating.is_empty() && self.node.machine.processes_of(&self.terminating).is_empty() {
            self.end_grace(env);
        }
    }

    /// Kills what is left of the processes that got `SIGTERM`.
    pub(super) fn end_grace(&mut self, env: &mut World<'_>) {
        self.agenda.remove(&Chore::EndGrace);
        let commands = std::mem::take(&mut self.terminating);
        if commands.is_empty() {
            return;
        }
        if !self.node.machine.processes_of(&commands).is_empty() {
            self.print(env, "vopr: the servers have not ended in time, and are killed");
        }
        self.node.kill_commands(&commands);
        self.restart_later(env);
        if self.since[0].is_some() {
            self.schedule(env, Chore::Restart, 0);
        }
    }
}
