//! The named actions that a machine carries out itself: kills, stops by `SIGTERM`, held threads, and the exact faults of calls.

use sim::__private::{Named, time_to_recover};
use sim::base::random::below;
use sim::base::time::{MILLISECOND, SECOND};
use sim::world::deployment::Period;
use sim::{Observation, ReplicaSet, Time};

use super::inspection;
use super::lasting::Lasting;
use super::replica::{Chore, Servers, World};
use crate::kernel::{Exact, Hit};

/// Servers that have not ended this long after `SIGTERM` are killed, as in Kubernetes. It is on the machine's clock.
const GRACE: Time = 30 * SECOND;
/// The least that they get, in the world's time.
const GRACE_MIN: Time = 500 * MILLISECOND;

impl Servers {
    pub(super) fn obey(&mut self, env: &mut World<'_>, order: Named) {
        let speed = self.site.run().speed;
        let exact = match order {
            Named::Restart { .. } => return self.kill(env),
            Named::Terminate { .. } => return self.terminate(env),
            Named::NewAddress { .. } => return self.change_address(env),
            Named::SilenceConnection { .. } => return self.site.run().lasting.silencing.insert(self.id),
            Named::FillDisk { duration, .. } | Named::FailLookups { duration, .. } => {
                let until = self.now(env) + duration * speed;
                let Lasting { full_until, nameless_until, .. } = &mut self.site.run().lasting;
                let ends = if matches!(order, Named::FillDisk { .. }) { full_until } else { nameless_until };
                ends[self.id.index()] = until.max(ends[self.id.index()]);
                return;
            }
            Named::ReadOnlyDisk { duration, .. } => {
                let until = self.now(env) + duration * speed;
                self.agenda.entry(Chore::Remount).and_modify(|due| *due = until.max(*due)).or_insert(until);
                self.node.machine.exact_faults().is_read_only = true;
                return self.print(env, "vopr: the disk turns read-only");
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
            Named::ReadError { .. } => Exact::ReadError,
            Named::OpenError { .. } => Exact::OpenError,
            Named::ShortWrite { .. } => Exact::ShortWrite,
            Named::ResetConnection { .. } => Exact::Reset,
            Named::HoldThread { duration, .. } => Exact::Hold(duration * speed),
            _ => unreachable!("the operator or the world carries out {order:?}"),
        };
        self.node.machine.exact_faults().waiting.push(exact);
    }

    /// Tells the machine which faults still last.
    pub(super) fn apply_lasting_faults(&mut self, env: &mut World<'_>) {
        let (now, run) = (self.now(env), self.site.run());
        let (faults, is_healed) = (self.node.machine.exact_faults(), run.period != Period::Faults);
        faults.is_disk_full = !is_healed && now < run.lasting.full_until[self.id.index()];
        faults.fails_lookups = !is_healed && now < run.lasting.nameless_until[self.id.index()];
        drop(run);
        if faults.is_read_only && (is_healed || !self.agenda.contains_key(&Chore::Remount)) {
            self.remount(env);
        }
    }

    /// ext4 is writable again only after a new mount, so no server has to notice that by itself.
    fn remount(&mut self, env: &mut World<'_>) {
        self.agenda.remove(&Chore::Remount);
        self.print(env, "vopr: the disk is mounted again, and is writable");
        if self.site.cluster.crashes() && !self.node.servers().is_empty() {
            self.remark("vopr restarted servers after their disk was read-only");
            self.node.kill_servers();
            self.report_down(env, true);
            self.schedule(env, Chore::Restart, 0);
        }
        self.node.machine.remount();
    }

    /// Reports the calls that exact faults have hit.
    pub(super) fn report_hits(&mut self, env: &mut World<'_>) {
        for (sentence, hit) in std::mem::take(&mut self.node.machine.exact_faults().hits) {
            self.print(env, &format!("vopr: {sentence}"));
            if hit != Hit::Harmless {
                self.has_failed_call = true;
            }
            if hit == Hit::Disk {
                env.observe(Observation::DiskFailed);
            }
        }
        if let Some(remark) = self.node.machine.exact_faults().unlike_ext4.take() {
            self.site.run().lasting.unlike_ext4.get_or_insert(remark);
        }
    }

    pub(super) fn kill(&mut self, env: &mut World<'_>) {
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
        // A machine that was paused gets the order when the time to recover is already running.
        let is_late = self.site.run().period != Period::Faults;
        self.schedule(env, Chore::EndGrace, if is_late { GRACE_MIN } else { self.grace() });
        self.note_grace(env);
    }

    /// The grace period in the world's time. The commands of an operator and a test wait only for about `recovery`.
    fn grace(&self) -> Time {
        (GRACE.min(self.site.cluster.recovery() / 2) / self.site.run().speed.max(1)).max(GRACE_MIN)
    }

    /// If the faults end within a grace period, the cluster has that much longer to recover.
    fn note_grace(&self, env: &mut World<'_>) {
        let grace = self.grace();
        let all = &mut self.site.run().lasting.terminating;
        *time_to_recover(env) -= if all.is_empty() { 0 } else { grace };
        *all = all.without(ReplicaSet(1 << self.id.0));
        if !self.terminating.is_empty() {
            all.insert(self.id);
        }
        *time_to_recover(env) += if all.is_empty() { 0 } else { grace };
    }

    /// Plans the restart if all processes that got `SIGTERM` have ended.
    pub(super) fn watch_termination(&mut self, env: &mut World<'_>) {
        if !self.terminating.is_empty() && self.node.machine.processes_of(&self.terminating).is_empty() {
            self.end_grace(env);
        }
        self.note_grace(env);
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
            self.remark("vopr killed servers that had not ended after SIGTERM");
        }
        self.node.kill_commands(&commands);
        self.restart_later(env);
        if self.since[0].is_some() {
            self.schedule(env, Chore::Restart, 0);
        }
    }
}
