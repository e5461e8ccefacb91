//! The named actions that a machine carries out itself: kills, stops by `SIGTERM`, held threads, and the exact faults of calls.

use sim::base::random::below;
use sim::base::time::MILLISECOND;
use sim::observers::exercised::Awaited;
use sim::recovery::phase::RunPhase;
use sim::world::idle_faults::hit_call;
use sim::world::recovery::moment;
use sim::world::traffic::exercised;
use sim::{ActionKind, Observation, Time};

use super::file::GRACE_MIN;
use super::inspection;
use super::lasting::Lasting;
use super::replica::{Chore, Servers, World};
use crate::kernel::{Exact, Hit};

/// How long a disk stays read-only after a failed commit, in the world's time.
const UNTIL_REMOUNT: Time = 500 * MILLISECOND;

impl Servers {
    #[allow(clippy::unnested_or_patterns, reason = "the macro is a list of patterns")]
    pub(super) fn obey(&mut self, env: &mut World<'_>, order: ActionKind) {
        let speed = self.site.run().speed;
        let exact = match order {
            ActionKind::Restart { .. } => return self.kill(env),
            ActionKind::Terminate { .. } => return self.terminate(env),
            ActionKind::NewAddress { .. } => return self.change_address(env),
            ActionKind::SilenceConnection { .. } => return self.site.run().lasting.silencing.insert(self.id),
            ActionKind::FillDisk { duration, .. } | ActionKind::FailLookups { duration, .. } => {
                let until = self.now(env) + duration * speed;
                let Lasting { full_until, nameless_until, .. } = &mut self.site.run().lasting;
                let ends = if matches!(order, ActionKind::FillDisk { .. }) { full_until } else { nameless_until };
                ends[self.id.index()] = until.max(ends[self.id.index()]);
                return;
            }
            ActionKind::ReadOnlyDisk { duration, .. } => {
                let until = self.now(env) + duration * speed;
                self.agenda.entry(Chore::Remount).and_modify(|due| *due = until.max(*due)).or_insert(until);
                self.node.machine.exact_faults().is_read_only = true;
                return self.print(env, "vopr: the disk turns read-only");
            }
            ActionKind::Preempt { duration, .. } => {
                let until = self.now(env) + duration * speed;
                return self.node.machine.preempt_threads(until);
            }
            ActionKind::Rush { .. } => {
                let (servers, until) = (self.node.servers(), self.now(env) + self.site.run().delay_max * speed + 1);
                return self.node.machine.hold_all_threads(&servers, until);
            }
            ActionKind::NoSpace { .. } => Exact::NoSpace,
            ActionKind::IoError { .. } => Exact::IoError,
            ActionKind::ReadError { .. } => Exact::ReadError,
            ActionKind::OpenError { .. } => Exact::OpenError,
            ActionKind::ShortWrite { .. } => Exact::ShortWrite,
            ActionKind::ResetConnection { .. } => Exact::Reset,
            ActionKind::HoldThread { duration, .. } => Exact::Hold(duration * speed),
            ActionKind::HoldThreads { .. }
            | ActionKind::Admin { .. }
            | ActionKind::Upgrade { .. }
            | ActionKind::DropMessage { .. }
            | ActionKind::DelayMessage { .. }
            | ActionKind::Clients { .. }
            | ActionKind::Load { .. }
            | ActionKind::LargeValues { .. }
            | ActionKind::Linger { .. }
            | ActionKind::HoldIn { .. }
            | ActionKind::WatchThreads {}
            | ActionKind::Suspend { .. }
            | ActionKind::StallDisk { .. }
            | ActionKind::Play { .. }
            | ActionKind::PauseClients { .. }
            | ActionKind::CutClients { .. }
            | ActionKind::RollingUpgrade { .. }
            | ActionKind::RollBack {}
            | ActionKind::RollingRestart {}
            | ActionKind::Restore { .. }
            | ActionKind::LoseQuorum { .. }
            | ActionKind::Readmit { .. }
            | sim::unnamed_action!() => {
                unreachable!("`Site::act_by_name` leaves {order:?} to the operator or the world")
            }
        };
        self.node.machine.exact_faults().waiting.push(exact);
    }

    /// Tells the machine which faults still last.
    pub(super) fn apply_lasting_faults(&mut self, env: &mut World<'_>) {
        let (now, is_healed) = (self.now(env), moment(env).phase != RunPhase::Faults);
        let (faults, run) = (self.node.machine.exact_faults(), self.site.run());
        faults.is_disk_full = !is_healed && now < run.lasting.full_until[self.id.index()];
        faults.fails_lookups = !is_healed && now < run.lasting.nameless_until[self.id.index()];
        drop(run);
        if faults.is_read_only && is_healed {
            self.remount(env);
        } else if faults.is_read_only && !self.agenda.contains_key(&Chore::Remount) {
            self.print(env, "vopr: the disk turns read-only, as ext4 does after a failed commit");
            self.schedule(env, Chore::Remount, UNTIL_REMOUNT);
        }
    }

    /// ext4 is writable again only after a new mount, so no server has to notice that by itself.
    pub(super) fn remount(&mut self, env: &mut World<'_>) {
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
            hit_call(env, if hit == Hit::Harmless { Awaited::OtherCall } else { Awaited::FailedCall });
            if hit != Hit::Harmless {
                self.failed_call_at = Some(moment(env).now);
            }
            if hit == Hit::Disk {
                env.observe(Observation::DiskFailed);
            }
        }
        exercised(env).held.extend(self.node.machine.races().held_functions());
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
    pub(super) fn terminate(&mut self, env: &mut World<'_>) {
        if self.node.server(0).is_none() || !self.terminating.is_empty() {
            return;
        }
        self.print(env, "vopr: the servers get SIGTERM");
        self.terminating = self.node.servers();
        for process in self.node.machine.processes_of(&self.terminating) {
            self.node.machine.signal(process, libc::SIGTERM);
        }
        // A machine that was paused gets the order when the time to recover is already running.
        let grace = self.site.cluster.grace(self.site.run().speed);
        self.schedule(env, Chore::EndGrace, if moment(env).phase == RunPhase::Faults { grace } else { GRACE_MIN });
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
        let (is_of_operator, commands) = (self.awaits_stop(), std::mem::take(&mut self.terminating));
        if commands.is_empty() {
            return;
        }
        if !self.node.machine.processes_of(&commands).is_empty() {
            self.print(env, "vopr: the servers have not ended in time, and are killed");
            self.remark("vopr killed servers that had not ended after SIGTERM");
        }
        self.node.kill_commands(&commands);
        if is_of_operator {
            return self.schedule(env, Chore::Operate, 0);
        }
        self.restart_later(env);
        if moment(env).phase != RunPhase::Faults {
            // What has held so far says nothing about the restart.
            self.site.recovery().checks.forget();
            self.schedule(env, Chore::Restart, 0);
        }
    }
}
