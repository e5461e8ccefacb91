//! Decides whether a server had the right to end.

use libc::{SIGABRT, SIGKILL};
use scenarios::remarks::{CRASH_IN, EXCUSED_BY};
use sim::Time;
use sim::base::name::Name;
use sim::base::time::MILLISECOND;
use sim::invariants::process::no_panic;
use sim::invariants::{diagnosis, ignored};
use sim::world::recovery::moment;

use super::chores::AWAY;
use super::ending::rule_of;
use super::invariants::words_of_exit;
use super::memory_reports::MemoryReport;
use super::node::{Ended, Exit};
use super::refusals::names_failed_call;
use super::replica::{Chore, Servers, World};
use super::{sanitizer_reports, statements};
use crate::kernel::{Crash, Ending};

/// A failure file has no room for a longer rule.
const RULE_BYTES_MAX: usize = 256;
/// The least time between two measurements of a node's memory, in the world's time.
const MEMORY_EVERY: Time = 50 * MILLISECOND;
/// Other threads may serve for so long while a server gives up, on its own clock.
const WINDING_DOWN: Time = 200 * MILLISECOND;
const RESTARTS: &str = "`restarts = true`";

/// What nothing excuses in the output of real processes: a sanitizer's report, or the memory fault of a server that has
/// ended with this status. That is an exit code or a negated signal.
pub(super) fn inexcusable(lines: &[String], status: Option<i32>) -> Option<String> {
    // A shell adds 128 to the signal of its child.
    let of_ending = status.and_then(|status| {
        let crash = Crash { signal: if status < 0 { status.saturating_neg() } else { status - 128 }, function: None };
        let mut reports = lines.iter().filter_map(|line| MemoryReport::begun_by(line, 0));
        (crash.is_fault() || reports.any(|report| report.counts(crash.signal == SIGABRT))).then_some("a memory fault")
    });
    lines.iter().find_map(|line| sanitizer_reports::report_in(line)).or(of_ending.map(Into::into))
}

impl Servers {
    /// A server that ends by itself is a finding, unless a failed call of the disk explains that, its files are damaged, it is
    /// being removed or stopped, or the file says `restarts = true`. None of that excuses a memory fault.
    pub(super) fn server_ended(&mut self, env: &mut World<'_>, position: usize, ended: &Ended) {
        let run = self.site.run();
        let (is_damaged, is_leaving) = (run.damage.is_damaged(self.id), run.operator.is_leaving(self.id.0));
        drop(run);
        let is_leaving = is_leaving || !self.terminating.is_empty();
        let is_bereaved = self.bereaved_at.is_some_and(|at| !self.has_served_since(at));
        let subject = if position == 0 { "node" } else { "sidecar" };
        let excuses = [
            (is_leaving, "the order to stop"),
            (self.follows_failed_call(env, ended), "a failed disk call"),
            (is_bereaved, "the kill of one of its processes"),
            (is_damaged, "damaged files"),
            (self.site.cluster.keys.restarts, RESTARTS),
        ];
        // A shell adds 128 to the signal of its child.
        let is_killed = matches!(ended.how, Exit::Own(Ending::Signaled(SIGKILL) | Ending::Exited(137)));
        let is_in_order = [Ending::Exited(0), Ending::Signaled(self.stop_signal())].map(Exit::Own).contains(&ended.how);
        let has_obeyed = is_leaving && is_in_order || is_bereaved && is_killed;
        let (is_memory_fault, function) = self.crash_behind(env, ended);
        match excuses.iter().find(|(applies, _)| *applies && !is_memory_fault) {
            Some(_) if has_obeyed => {}
            Some((_, excuse)) => {
                let remark = statements::remark(&format!("a {subject} ended with {}{EXCUSED_BY}{excuse}", ended.how));
                self.site.run().list(remark, true);
                if *excuse == RESTARTS {
                    let moment = moment(env);
                    self.site.recovery().members.ended_by_itself(self.id, &moment, ended.has_succeeded());
                }
                // No fault explains this exit, so it may be a bug that the key hides.
                if let Some(error) = ended.printed.error(self.now(env)).filter(|_| *excuse == RESTARTS) {
                    self.remark(&format!("{RESTARTS} let a {subject} restart after `{}`", rule_of(error).trim_end()));
                }
            }
            None => {
                let words = words_of_exit(env, no_panic::NAME, [&*format!("a {subject}"); 2], ended, self.now(env));
                self.report_ending(env, words, function);
            }
        }
        self.print(env, &format!("vopr: the {subject} ended with {}", ended.how));
        if is_bereaved && position == 0 && !is_leaving {
            self.report_down(env, true);
        }
        let was_killed = self.site.run().killed_for_upgrade.has(self.id);
        self.site.run().has_upgrade_failed |= was_killed && !is_leaving && !is_bereaved;
        if is_damaged && self.failed_call_at.is_none() {
            // It would find the same files again.
            self.site.run().damage.stopped.insert(self.id);
        } else if !is_leaving {
            self.schedule(env, Chore::Restart, AWAY);
        }
    }

    /// Whether the disk has failed a call, and the server has not got over that, or names such an error as it ends.
    fn follows_failed_call(&self, env: &World<'_>, ended: &Ended) -> bool {
        let is_recent = self.failed_call_at.map(|at| !self.has_served_since(at));
        is_recent.is_some_and(|is_recent| is_recent || ended.printed.last_sayings(self.now(env)).any(names_failed_call))
    }

    fn has_served_since(&self, trouble: Time) -> bool {
        let run = self.site.run();
        run.served_at[self.id.index()] > trouble + WINDING_DOWN / run.speed
    }

    /// Whether a memory fault has ended the server, and the function that has crashed.
    fn crash_behind(&mut self, env: &mut World<'_>, ended: &Ended) -> (bool, Option<String>) {
        let (now, crash) = (self.now(env), self.node.machine.take_crash(true));
        let has_aborted = crash.as_ref().is_some_and(|crash| crash.signal == SIGABRT);
        let report = ended.printed.memory_report(now).filter(|report| report.counts(has_aborted));
        let fault = crash.as_ref().filter(|crash| crash.is_fault()).map(|crash| Ending::Signaled(crash.signal));
        if let Some(signal) = fault.filter(|signal| ended.how != Exit::Own(*signal)) {
            self.print(env, &format!("vopr: a process has crashed with {signal}"));
        }
        let is_memory_fault = report.is_some() || fault.is_some();
        // An abort is better named by its message.
        let is_silent = ended.printed.error(now).or(ended.printed.logged_error(now)).is_none();
        let function = report.and_then(|report| report.function.clone()).or(crash.and_then(|crash| crash.function));
        (is_memory_fault, function.filter(|_| is_memory_fault || is_silent))
    }

    /// Reports the memory fault of a process whose parent goes on, such as a worker under its supervisor. Before any fault, that
    /// may be a child that probes the processor, or that tests a crash handler.
    pub(super) fn watch_children(&mut self, env: &mut World<'_>) {
        let crash = self.node.machine.take_crash(false).filter(|it| it.is_fault() && self.site.run().has_faults);
        if let Some(Crash { signal, function }) = crash.filter(|crash| crash.signal != libc::SIGILL) {
            let seen = format!("a child process ended with {}", Ending::Signaled(signal));
            self.print(env, &format!("vopr: {seen}"));
            self.report_ending(env, (rule_of(&seen), seen), function);
        }
    }

    /// Reports a process that a container would kill for its memory. Processes share pages, so their sum would be too
    /// high. The number differs a little between two runs of a case, so it never changes a run that goes on.
    pub(super) fn watch_memory(&mut self, env: &mut World<'_>) {
        let nodes = self.node.place.nodes;
        let limit = self.site.cluster.role(self.id.0, nodes).memory.filter(|_| self.id.0 < nodes);
        let Some(limit) = limit.filter(|_| env.monotonic() >= self.memory_due) else { return };
        self.memory_due = env.monotonic() + MEMORY_EVERY;
        let processes = self.node.machine.real_processes(&self.node.servers());
        if let Some((program, _)) = processes.iter().find(|(_, process)| process.resident_bytes() > limit.0) {
            let seen = format!("{program} used more than the {} MiB of `memory`", limit.0 >> 20);
            env.violate(
                (no_panic::NAME, "a node exceeds its memory limit"),
                "a server that keeps running".into(),
                seen,
            );
        }
    }

    /// As a diagnosis, the function leaves the rule as stored failures and lists of known bugs have it.
    fn report_ending(&self, env: &mut World<'_>, (mut rule, seen): (&'static str, String), function: Option<String>) {
        self.site.run().sanitizer_reports.remove(&self.id);
        let has_diagnosis = diagnosis::split(rule).1.is_some();
        let is_ignored = self.site.run().filter.ignored().any(|entry| ignored::covers(entry, no_panic::NAME, rule));
        if let Some(function) = function.filter(|_| !is_ignored) {
            let separator = if has_diagnosis { "; ".into() } else { format!("; {}: ", diagnosis::NAME) };
            let start = format!("{rule}{separator}{CRASH_IN}");
            if let Some(room) = RULE_BYTES_MAX.checked_sub(start.len() + 1) {
                rule = Name::new(&format!("{start}{:.room$}`", function.escape_default().to_string())).as_str();
            }
        }
        env.violate((no_panic::NAME, rule), "a server that keeps running".into(), seen);
    }
}
