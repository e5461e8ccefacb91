//! The world: runs a case, event by event, from the start of the replicas to the end of the heal phase.
//!
//! 1. All replicas boot at time 0 and the clients start. Actions are carried out at their times or when their triggers
//!    fire, or between rounds (`world/rounds`).
//! 2. The heal phase begins at `heal_at`, or earlier when nothing is left to wait for (`world/inject.rs`) or an action
//!    says so. All faults end, including the configured loss of the network; crashed replicas restart; liars stop lying,
//!    unless the system is BFT and has to bear them;
//!    waiting clients send their requests again to all replicas. Wrong clocks stay wrong,
//!    unless too few are good (`world/ntp.rs`). `Kill` and `Strand` last, and the others have to serve without their targets.
//!    Some runs first heal only a core, which has to serve alone (`world/failover.rs`).
//! 3. In the second half of the heal phase clients send no new requests, so that every request has at least that long.
//! 4. The run ends when the cluster has converged, when an invariant that is owed is broken, or when the heal phase is
//!    over; only the last is a violation of liveness (`world/recovery.rs`).
//!
//! For a system that names a workload, a calm period and final reads follow step 4, and the history is checked (`world/calls.rs`).
//! If all checks hold, the run goes on with the proof (`world/proof.rs`).
//!
//! A panic of a correct replica is a violation. A panic of a liar also ends the run, since the call cannot be resumed.
//! It is reported as outside the fault model, and the verdict depends on the observations until then. The trace says that
//! such a run was [cut off](CutOff).

mod admin;
mod applicable;
pub mod at_sites;
mod audit;
mod backlog;
pub mod branch;
mod byzantine;
mod call;
pub mod calls;
pub mod case;
mod core;
mod deadlines;
mod deployed;
pub mod deployment;
mod event;
pub mod failover;
mod healing;
pub mod idle_faults;
mod inject;
mod message;
mod ntp;
pub mod plan_clock;
pub mod procedures;
mod proof;
mod quiet_clients;
pub mod recovery;
mod recovery_state;
mod requests;
mod round_state;
mod rounds;
pub mod stalled;
pub mod stepping;
mod survivors;
pub mod system;
pub mod traffic;
mod transcribe;
mod transport;
mod twins;

use std::rc::Rc;

use properties::simulation;

use crate::base::checking::checking;
use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::panics;
use crate::base::storage::IoResult;
use crate::base::time::{MILLISECOND, Time};
use crate::config::spec::Config;
use crate::invariants::process::{no_panic, resource_limits};
use crate::invariants::{Checkers, Finish, Violation, guarantees, liveness};
use crate::observers::coverage::{Coverage, Goal, GoalProgress};
use crate::observers::cut_off::{CutOff, CutOffKind};
use crate::observers::mark::Mark;
use crate::observers::outcomes::Outcomes;
use crate::observers::trace::Trace;
use crate::protocol::observation::{Observation, Who};
use crate::protocol::profile::Feature;
use crate::protocol::property::Met;
use crate::protocol::step::Handling;
use crate::recovery::phase::RunPhase;
use crate::world::backlog::Backlog;
use crate::world::branch::Snapshots;
use crate::world::case::{Branch, Case, Outcome, RunOptions, Verdict};
use crate::world::core::{ALL_EFFECTS, Core};
use crate::world::deployment::{Deployment, Visit};
use crate::world::event::Event;
use crate::world::inject::Effect;
use crate::world::stalled::Stalled;
use crate::world::system::erased::{Durable, Replica, SystemTable};
use crate::world::system::{Bug, ClusterSpec, System};
use crate::world::twins::Twin;

/// The interval of the checks for convergence in the heal phase.
const CHECK_INTERVAL: Time = 50 * MILLISECOND;
/// After so many events, a brief run checks again whether it can end.
const BRIEF_CHECK_EVENTS: u64 = 256;
/// With more waiting events than this, the run is stopped as a runaway.
const QUEUE_MAX: usize = 1 << 20;

/// Runs cases of one system, one after another; reuses its allocations.
pub struct World {
    core: Core,
    replicas: Vec<Option<Box<dyn Replica>>>,
    twins: Vec<Twin>,
    /// The state that crashed replicas keep outside the simulated disk.
    left: Vec<Option<Durable>>,
    spec: ClusterSpec,
    /// The content of the current read.
    buffer: Vec<u8>,
    snapshots: Snapshots,
    /// Called before the event with this number.
    pause: Option<(u64, fn())>,
    stalled: Option<Stalled>,
    /// A run that goes on behind this event is stopped as a runaway.
    last_event: u64,
}

/// The reason for which the event loop ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ending {
    /// The cluster converged, or the heal phase ended.
    Healed,
    /// An invariant that is owed was broken, the run had no end, or a brief run is over.
    Broken,
}

impl World {
    /// An empty world for a system.
    pub fn of<S: System>() -> Self {
        World::new(SystemTable::of::<S>())
    }

    pub(crate) fn new(system: &'static SystemTable) -> Self {
        let core = Core::new(system);
        let (spec, snapshots) = (core.spec(), Snapshots::none());
        World {
            core,
            replicas: Vec::new(),
            twins: Vec::new(),
            left: Vec::new(),
            spec,
            buffer: Vec::new(),
            snapshots,
            pause: None,
            stalled: None,
            last_event: u64::MAX,
        }
    }

    /// A world whose replicas belong to this deployment.
    pub fn of_deployment<S: System>(deployment: Rc<dyn Deployment>) -> Self {
        let mut world = World::of::<S>();
        world.core.deployment = Some(deployment);
        world
    }

    /// Runs a case, which must have passed [`Case::check`]. Planted bugs that the system does not know are ignored.
    pub fn run(&mut self, case: &Case, options: RunOptions) -> Outcome {
        self.stalled = None;
        if !self.resume(case, options) {
            self.reset(case, options);
            self.begin();
        }
        let outcome = self.play(options.branch);
        debug_assert!(
            self.is_whole(case, options, &outcome),
            "a copy of a replica goes on differently: see `System::copy`"
        );
        outcome
    }

    /// Takes the run that has begun to its end.
    fn play(&mut self, mut branch: Option<Branch>) -> Outcome {
        #[cfg(vopr_edges)]
        self.core.coverage.forget_edges();
        loop {
            match panics::caught(|| self.live(branch)) {
                Ok(Ending::Healed) => {
                    if self.finish() {
                        branch = branch.filter(|branch| branch.after > self.core.event);
                        continue;
                    }
                }
                Ok(Ending::Broken) if self.core.violation.is_none() => _ = self.core.check_history(),
                Ok(Ending::Broken) => {}
                Err(payload) => {
                    let heard = simulation::end();
                    // A panic of an observer or of the world itself is no violation.
                    let culprit = if self.core.observing { None } else { self.core.running };
                    let Some(culprit) = culprit else {
                        // The first panic was silenced, and resuming it would print nothing.
                        panic!("{} ({})", panics::words(&*payload), panics::last_place());
                    };
                    if heard {
                        self.core.judge_properties(culprit);
                    }
                    self.panicked(culprit, &panics::words(&*payload), &panics::last_place());
                    if self.goes_on_without(culprit) {
                        branch = branch.filter(|branch| branch.after >= self.core.event);
                        continue;
                    }
                }
            }
            break;
        }
        #[cfg(vopr_edges)]
        self.core.coverage.count_edges();
        self.core.report_held();
        self.visit(Visit::End);
        self.outcome()
    }

    /// The checks at the end of a run. A wrong answer says more than a missing one, so the history comes first.
    /// Returns whether the run goes on with the proof.
    fn finish(&mut self) -> bool {
        let core = &mut self.core;
        let is_clean = core.check_history();
        if core.deployment().is_some_and(|deployment| !deployment.guarantees_service()) {
            // This can only cut the run off.
            core.stall_of_clients();
            return false;
        }
        if core.proof().is_some() {
            if is_clean {
                core.judge_proof();
            }
            return false;
        }
        if core.is_still_delayed() {
            core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Delayed, ""));
            return false;
        }
        core.step = core.stall();
        let stall = core.stall_of_clients().or_else(|| {
            let violation = *core.checkers.finish(core.now, core.event, &core.cluster_view)?;
            Some(if violation.invariant == liveness::NAME { core.with_deadline(violation) } else { violation })
        });
        if let Some(violation) = stall {
            core.broken(violation);
            return false;
        }
        let of_history = core.undecided.take();
        let end = Finish { at: core.now, cluster_view: &core.cluster_view };
        for (invariant, verdict) in core.checkers.finish_own(&end) {
            core.judged(invariant, verdict);
        }
        self.audit_disks();
        let goes_on = is_clean && self.core.begin_proof();
        // A history that is checked again may have its evidence by then.
        if of_history.is_some() && !self.core.proof().is_some_and(|proof| proof.is_checked) {
            self.core.undecided = of_history;
        }
        goes_on
    }

    /// The next runs count no coverage, which makes them faster. Nothing else changes.
    pub fn leave_out_coverage(&mut self) {
        self.core.coverage.counted = false;
    }

    /// The next runs count how close they come to this goal. Nothing else changes.
    pub fn search_toward(&mut self, goal: Goal) {
        self.core.coverage.goal = Some(Box::new(GoalProgress::new(goal)));
    }

    /// The next runs call this function before the event with this number, from 1: it can stop the process in a debugger. Nothing
    /// else changes.
    pub fn pause_before(&mut self, event: u64, pause: fn()) {
        self.pause = Some((event, pause));
    }

    /// The traces of the next runs have what the code of the replicas prints. `printed` returns what was printed since it was
    /// called last. Nothing else changes.
    pub fn record_output(&mut self, printed: fn() -> String) {
        self.core.printed = Some(printed);
    }

    /// The next runs call this function with a replica's monotonic clock and wall clock before they call the replica.
    pub fn share_clocks(&mut self, set_clocks: fn(Time, Time)) {
        self.core.set_clocks = Some(set_clocks);
    }

    /// The coverage of the last run.
    pub fn coverage(&self) -> &Coverage {
        &self.core.coverage
    }

    /// The trace of the last run.
    pub fn trace(&self) -> &Trace {
        &self.core.trace
    }

    /// The outcomes of the last run's actions and, if it was recorded, of its messages.
    pub fn outcomes(&self) -> &Outcomes {
        &self.core.outcomes
    }

    /// The assertions of the system that the last run came to.
    pub fn properties(&self) -> &[Met] {
        self.core.properties.met()
    }

    /// The invariants of the last run.
    pub fn checkers(&self) -> &Checkers {
        &self.core.checkers
    }

    fn reset(&mut self, case: &Case, options: RunOptions) {
        self.core.reset(case, options);
        let replicas = usize::from(case.config.cluster.replicas);
        self.replicas.clear();
        self.replicas.resize_with(replicas, || None);
        self.twins.clear();
        self.left.clear();
        self.left.resize_with(replicas, || None);
        let on = |bug: &Bug| case.bugs.iter().any(|name| name == bug.name);
        self.core.bugs = (0..self.core.system.bugs.len()).filter(|index| on(&self.core.system.bugs[*index])).collect();
        self.spec = self.core.spec();
    }

    /// Queues the first events of a run.
    fn begin(&mut self) {
        for id in 0..self.core.replicas() {
            self.core.queue.push(0, Event::Boot(ReplicaId(id)));
        }
        self.core.clocks_begin();
        for client in 0..self.core.clients().0 {
            self.core.think(ClientId(client));
        }
        self.core.queue_plan();
    }

    fn live(&mut self, branch: Option<Branch>) -> Ending {
        let more = self.core.deployment().map_or(0, |_| traffic::events_of(&self.core.actions));
        let events_max = (events_max(&self.core.config) + more)
            * (self.core.run_options.patience() << u8::from(self.core.tests_failover));
        let events_max = events_max.min(self.last_event);
        // The next event at which something besides the event loop is due. One comparison per event covers all
        // reasons. A run has a branch or a pause, never both.
        let mut stop = events_max + 1;
        match branch {
            Some(Branch { after: 0, onward }) => self.core.branch(onward),
            Some(Branch { after, .. }) => stop = stop.min(self.next_stop_toward(after)),
            None => {}
        }
        if let Some((event, pause)) = self.pause.filter(|(event, _)| *event > self.core.event || self.core.event == 0) {
            match event.checked_sub(1) {
                Some(before @ 1..) => stop = stop.min(before),
                _ => self.pause(pause),
            }
        }
        let is_brief = self.core.checkers.ignored.is_brief() && branch.is_none() && self.pause.is_none();
        if is_brief {
            stop = self.core.event + BRIEF_CHECK_EVENTS;
        }
        while let Some((now, slot)) = self.core.next_event() {
            debug_assert!(self.core.now <= now, "time goes forward");
            self.core.now = now;
            self.core.event += 1;
            (self.core.running, self.core.step) = (None, None);
            let Some(event) = self.core.queue.peek(slot) else { break };
            let (check, concerns_twin) = (matches!(event, Event::Check), self.core.concerns_twin(event));
            let is_end = matches!(event, Event::End);
            if (check || is_end) && self.core.deployment.is_some() {
                self.keep_if_stalled(check);
            }
            if is_end && !self.core.passes_deadline() {
                break;
            }
            if concerns_twin {
                self.as_twin(|world| world.dispatch(slot));
            } else {
                self.dispatch(slot);
            }
            if self.core.event >= stop || self.core.queue.len() > QUEUE_MAX {
                if self.core.event > events_max || self.core.queue.len() > QUEUE_MAX {
                    self.runaway(events_max);
                    return Ending::Broken;
                }
                if let Some(Branch { after, .. }) = branch.filter(|branch| self.core.event < branch.after) {
                    // A run that goes on from the snapshot skips the checks below, so they must have nothing to do.
                    if !(check || self.core.progress || self.core.is_cut_off()) {
                        self.keep_before_branch();
                    }
                    stop = self.next_stop_toward(after).min(events_max + 1);
                } else {
                    if let Some(Branch { onward, .. }) = branch {
                        self.core.branch(onward);
                    }
                    if let Some((_, pause)) = self.pause {
                        self.pause(pause);
                    }
                    if is_brief && self.core.has_run_long_enough() {
                        return Ending::Broken;
                    }
                    stop = if is_brief { self.core.event + BRIEF_CHECK_EVENTS } else { events_max + 1 };
                }
            }
            if self.core.violation.is_some() || self.core.is_cut_off() {
                return Ending::Broken;
            }
            if !(check || std::mem::take(&mut self.core.progress)) {
                continue;
            }
            match self.core.phase() {
                RunPhase::AwaitQuorum if check => self.watch_for_quorum(),
                RunPhase::AwaitQuorum => continue,
                RunPhase::Failover { .. } => self.watch_failover(),
                _ if self.core.advance() => break,
                _ => continue,
            }
            if self.core.violation.is_some() || self.core.is_cut_off() {
                return Ending::Broken;
            }
        }
        Ending::Healed
    }

    fn pause(&mut self, pause: fn()) {
        self.visit(Visit::Pause);
        pause();
    }

    #[inline]
    fn dispatch(&mut self, slot: u32) {
        let Some(event) = self.core.queue.take(slot) else { return };
        match event {
            Event::Deliver { from, to, number, message } => {
                if let Some(message) = self.core.arrive(from, to, number, message) {
                    self.core.message_bytes = message.size();
                    let wrong_signature = self.core.marks.wrong_signature(self.core.event);
                    if self.core.message_bytes > self.core.system.message_bytes_max / 2 || wrong_signature {
                        self.deliver_unacceptable(from, to, message, wrong_signature);
                    } else if self
                        .core
                        .marks
                        .sole_lie(self.core.event)
                        .is_some_and(|lie| self.core.system.spoiled_proofs.contains(&lie))
                    {
                        self.deliver_unproven(from, to, message);
                    } else {
                        self.call(to, Handling::Message(message.kind()), |replica, core, id| {
                            replica.deliver(core, id, from, message);
                        });
                    }
                }
            }
            Event::Request { to, request } => {
                if let Some(request) = self.core.request_arrives(to, request) {
                    self.call(to, Handling::Request, |replica, core, id| replica.request(core, id, request));
                }
            }
            Event::Reply(reply) => self.core.reply_arrives(&reply),
            Event::Response(response) => self.core.response_arrives(&response),
            Event::SessionOver { client, session } => self.core.session_over_arrives(client, session),
            Event::Timer { id, timer, generation } => {
                if self.core.nodes[id.index()].paused {
                    self.core.nodes[id.index()].deferred.push(Event::Timer { id, timer, generation });
                } else if self.core.timer_ran_out(id, timer, generation) {
                    self.call(id, Handling::Timer, |replica, core, id| replica.timer(core, id, timer));
                }
            }
            Event::Sync { .. } | Event::Read { .. } => self.disk_done(event),
            Event::Ask(client) => self.core.ask(client),
            Event::Deadline(client) => self.core.deadline(client),
            Event::Act { action, subject } => {
                let effect = self.core.act(action, subject);
                self.carry_out(effect);
                self.twins_change();
            }
            Event::ActEnd(action) => {
                self.core.act_ends(action);
                self.twins_change();
            }
            Event::Admin(members) => {
                if let Some((primary, command)) = self.core.admin(members) {
                    self.call(primary, Handling::Command, |replica, core, id| replica.admin(core, id, command));
                }
            }
            Event::Boot(id) => self.boot(id),
            Event::Ntp(id) => self.core.ntp_sets(id),
            Event::Settle => {
                if self.core.grace_has_passed() {
                    self.heal();
                }
            }
            Event::Heal => self.heal(),
            Event::Stop => {
                self.core.recovery.backlog = Backlog::of(&self.core.cluster_view, &self.core.config, self.core.now);
                self.core.stop_clients();
            }
            Event::FinalReads => self.core.begin_final_reads(),
            Event::Check => {
                if let Some(backlog) = &mut self.core.recovery.backlog {
                    backlog.watch(&self.core.cluster_view, self.core.now);
                }
                self.core.queue.push(self.core.now + CHECK_INTERVAL, Event::Check);
            }
            Event::End => {}
        }
    }

    /// Calls a replica that is up.
    #[inline]
    fn call(&mut self, id: ReplicaId, handling: Handling, call: impl FnOnce(&mut dyn Replica, &mut Core, ReplicaId)) {
        if let Some(replica) = &mut self.replicas[id.index()] {
            if let Some(midway) = self.core.midway.filter(|midway| midway.target == id) {
                self.core.effects_left = midway.effects;
            }
            self.core.step_begins(id, handling);
            self.core.run_code(id, |core| call(&mut **replica, core, id));
            self.core.step_ends(id);
            self.core.visit_step(id);
            if self.core.midway.is_some() {
                self.crash_midway(id);
            }
            if let Some(down) = self.core.exit.take()
                && self.core.nodes[id.index()].up
            {
                self.crash(id, self.core.now.saturating_add(down.max(MILLISECOND)));
            }
        }
    }

    /// Crashes the replica that has handled its last event, as far as it got.
    #[cold]
    fn crash_midway(&mut self, id: ReplicaId) {
        self.core.effects_left = ALL_EFFECTS;
        if let Some(midway) = self.core.midway.take_if(|midway| midway.target == id) {
            self.crash(id, self.core.now.saturating_add(midway.down));
        }
    }

    fn disk_done(&mut self, event: Event) {
        let (Event::Sync { id, incarnation, .. } | Event::Read { id, incarnation, .. }) = event else { return };
        let node = &mut self.core.nodes[id.index()];
        if node.incarnation != incarnation {
            return;
        }
        if node.paused {
            node.deferred.push(event);
            return;
        }
        if let Some(event) = self.core.split.and_then(|split| split.shared(&event)) {
            self.core.queue.push(self.core.now, event);
        }
        self.core.io_ends(id);
        match event {
            Event::Sync { io, sync, .. } => {
                let done = self.core.sync_ends(id, io, sync);
                let result = if done { IoResult::Synced } else { IoResult::Failed };
                self.call(id, Handling::Disk, |replica, core, id| replica.disk_done(core, id, io, result));
            }
            Event::Read { io, offset, length, .. } => {
                let mut buffer = std::mem::take(&mut self.buffer);
                let range = offset..offset.saturating_add(length.into());
                let done = self.core.read_ends(id, io, range, &mut buffer);
                let result = if done { IoResult::Read(&buffer) } else { IoResult::Failed };
                self.call(id, Handling::Disk, |replica, core, id| replica.disk_done(core, id, io, result));
                self.buffer = buffer;
            }
            _ => {}
        }
    }

    fn boot(&mut self, id: ReplicaId) {
        let stays_away = self.core.phase().away().has(id);
        let node = &mut self.core.nodes[id.index()];
        if node.up || node.killed || stays_away {
            return;
        }
        node.up = true;
        if node.incarnation > 0 {
            self.core.observe(Who::Replica(id), Observation::Restarted);
            self.core.observe_disk(id);
        }
        let left = self.left[id.index()].take();
        self.core.step_begins(id, Handling::Start);
        let replica = self.core.run_code(id, |core| (core.system.boot)(core, id, &self.spec, left));
        self.replicas[id.index()] = Some(replica);
        self.core.visit_step(id);
        if self.core.midway.is_some() {
            self.crash_midway(id);
        }
    }

    fn carry_out(&mut self, effect: Effect) {
        match effect {
            Effect::Done => {}
            Effect::Crash { target, back } => self.crash(target, back),
            Effect::Kill { target } => {
                if self.core.nodes[target.index()].up {
                    self.crash(target, self.core.now);
                }
            }
            Effect::Wipe { target, back } => {
                if self.core.nodes[target.index()].up {
                    self.crash(target, back);
                }
                self.left[target.index()] = None;
                self.core.replace_disk(target);
            }
            Effect::Command { to, command } => {
                self.call(to, Handling::Command, |replica, core, id| replica.admin(core, id, command));
            }
            Effect::Forget => {
                for liar in self.core.liars.and(ReplicaSet::first(self.core.replicas())).iter() {
                    self.call(liar, Handling::Command, |replica, core, id| replica.forget(core, id));
                }
            }
            Effect::Branch { action } => self.branch_begins(action),
            Effect::Heal => {
                self.core.stop_clients();
                self.heal();
            }
            Effect::Starve { target, span } => {
                self.call(target, Handling::Command, |replica, core, id| replica.starve(core, id, span));
            }
            Effect::PowerLoss { down } => {
                for id in (0..self.core.replicas()).map(ReplicaId) {
                    if self.core.nodes[id.index()].up && !self.core.deployment().is_some_and(|it| it.spares(id)) {
                        let back = self.core.now.saturating_add(down).saturating_add(self.core.power_loss_spread(id));
                        self.crash(id, back);
                    }
                }
            }
        }
    }

    fn crash(&mut self, id: ReplicaId, back: Time) {
        if let Some(replica) = self.replicas[id.index()].take() {
            self.left[id.index()] = Some(self.core.run_code(id, |_| replica.crash()));
        }
        self.core.step_ends(id);
        self.core.fall(id);
        self.core.midway.take_if(|midway| midway.target == id);
        self.core.observe(Who::Replica(id), Observation::Crashed);
        self.core.observe_conditions();
        // Events that were deferred during a pause are lost in the crash.
        let Core { nodes, queue, now, .. } = &mut self.core;
        for event in nodes[id.index()].deferred.drain(..) {
            queue.push(*now, event);
        }
        queue.push(back, Event::Boot(id));
    }

    #[cold]
    fn runaway(&mut self, events_max: u64) {
        let (at, event, waiting) = (self.core.now, self.core.event, self.core.queue.len());
        // This violation is always owed, and ends the run even if it is ignored: the run could continue for ever.
        let violation = Violation {
            invariant: if self.core.tests_hardening() { guarantees::HARDENING } else { resource_limits::NAME },
            rule: "too many events",
            at,
            event,
            replicas: ReplicaSet::default(),
            expected: format!("at most {events_max} events, at most {QUEUE_MAX} of them waiting"),
            seen: format!("{event} events, {waiting} waiting"),
        };
        if !self.core.checkers.ignored.covers(&violation) {
            self.core.violation.get_or_insert(violation);
        }
        self.core.trace.cut_off = Some(CutOff::new(CutOffKind::IgnoredRunaway, ""));
    }

    #[cold]
    fn panicked(&mut self, id: ReplicaId, words: &str, place: &str) {
        let violation = no_panic::violation(self.core.now, self.core.event, id, words, place);
        let kind = match () {
            () if self.core.liars.has(id) => CutOffKind::LiarPanicked,
            // A host cannot follow a lie that names a node outside of the cluster. That is no fault of its library.
            () if self.core.tests_hardening() && words.starts_with("there is no node ") => CutOffKind::ImpossibleLie,
            () => CutOffKind::IgnoredPanic,
        };
        self.core.trace.cut_off = Some(CutOff::new(kind, words));
        if kind == CutOffKind::IgnoredPanic {
            self.core.broken(violation);
        } else {
            self.core.beyond.get_or_insert(violation);
        }
        self.core.observe(Who::Replica(id), Observation::Panicked);
    }

    /// In a run that checks only some rules, a replica that has panicked stays down. Returns whether the run goes on.
    #[cold]
    fn goes_on_without(&mut self, id: ReplicaId) -> bool {
        let core = &mut self.core;
        // The two instances of a liar may have swapped their places.
        if !core.checkers.ignored.is_selective() || core.violation.is_some() || core.split.is_some() {
            return false;
        }
        (core.running, core.exit, core.effects_left) = (None, None, ALL_EFFECTS);
        core.trace.cut_off = None;
        core.nodes[id.index()].killed = true;
        self.replicas[id.index()] = None;
        self.crash(id, self.core.now);
        true
    }

    fn outcome(&mut self) -> Outcome {
        let core = &mut self.core;
        let committed = core.cluster_view.committed.len() as u64;
        let (explained, undecided) = core.checkers.explained();
        core.trace.exercised.examined = core.examined();
        core.trace.exercised.falsified.clone_from(&core.falsifier.falsified);
        let explained =
            explained + core.workload_clients.as_ref().map_or(0, |workload_clients| workload_clients.succeeded);
        let explained = explained + core.deployment().map_or(0, Deployment::checks);
        let verdict = if let Some(mut violation) = core.violation.clone() {
            violation.seen += core.deployment().map_or("", Deployment::circumstances);
            core.trace.cut_off = None;
            Verdict::Violated(violation)
        } else if core.is_cut_off() {
            Verdict::Vacuous(vec![Mark::Committed(core.config.workload.requests)])
        } else {
            let mut missing = core.marks.missing();
            // An answer without a position in a log stands for a commit.
            missing.retain(|mark| !matches!(mark, Mark::Committed(count) if explained >= u64::from(*count)));
            if undecided {
                missing.push(Mark::OrderDecided);
                core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Undecided, ""));
            }
            if let Some(why) = core.undecided.take() {
                missing.push(Mark::OrderDecided);
                core.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Unchecked, why));
            }
            if core.trace.exercised.examined.is_empty() && !missing.contains(&Mark::Committed(1)) {
                missing.push(Mark::Committed(1));
            }
            if missing.is_empty() { Verdict::Passed } else { Verdict::Vacuous(missing) }
        };
        if core.trace.is_recorded() {
            core.trace.transcript = checking(|| core.transcript()).map(Box::new);
        }
        core.trace.tally = std::mem::take(&mut core.sites.tally);
        core.trace.facts = std::mem::take(&mut core.rounds.facts);
        core.trace.visits = std::mem::take(&mut core.sites.visits);
        core.trace.own_with_data = core.checkers.own_with_data();
        core.trace.reached_its_situation = core.has_reached_its_situation();
        let profile = if committed == 0 { (core.system.certain_profile)() } else { &core.system.profile };
        Outcome {
            verdict,
            digest: core.trace.digest(),
            events: core.event,
            observations: core.trace.len(),
            time: core.now,
            committed: if profile.misses(Feature::Commits) { explained } else { committed },
            service: core.service.service(),
            actions_done: core.actions_done,
            actions_skipped: core.actions_skipped,
            step: core.wrong_step,
            ignored: core.checkers.ignored.seen(),
            beyond_the_promise: core.beyond.clone(),
        }
    }
}

impl Core {
    fn has_reached_its_situation(&self) -> bool {
        self.marks.missing().iter().all(|mark| matches!(mark, Mark::Committed(_)))
    }

    /// Whether a brief run can end: soon after the faults, or after more events than a correct cluster needs for them. A run that
    /// has not reached the situation of its scenario gets three times as many events.
    #[cold]
    fn has_run_long_enough(&self) -> bool {
        let enough = self.config.events_expected() / 32;
        self.now > self.config.heal_at + self.config.heal_max / 16
            || self.event > 3 * enough
            || (self.have_faults_ended() || self.event > enough) && self.has_reached_its_situation()
    }

    /// What the replicas know of the cluster.
    fn spec(&self) -> ClusterSpec {
        ClusterSpec { cluster: self.config.cluster.clone(), keys: *self.keys.replicas(), bugs: self.bugs }
    }
}

/// With more events than this, the run is stopped as a runaway. The limit is far above what the run needs.
fn events_max(config: &Config) -> u64 {
    500_000 + config.events_expected()
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod passes;
