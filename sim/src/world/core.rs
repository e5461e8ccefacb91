//! The core: every part of a run except the replicas. Replicas reach it through `Env`, and it has the one stream of
//! observations.
//!
//! It is separate from the replicas so that a replica can be called while it has access to everything else. Everything
//! that happens is an event in one queue; `world/mod.rs` takes events out and calls the replicas.
//!
//! Timers are armed lazily: a timer has one deadline and at most one queued event, and an event that is earlier than
//! the deadline goes back into the queue. Most timers are postponed repeatedly and never run out; postponing costs
//! nothing.
//!
//! Left out: processing time (a replica handles an event in no time).

use std::ops::Range;
use std::rc::Rc;

use educe::Educe;

use crate::base::ids::{ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet, TIMERS_MAX, TimerId};
use crate::base::queue::Queue;
use crate::base::random::{Domain, Keys};
use crate::base::storage::{IoId, Zone};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::devices::client::Clients;
use crate::devices::clock::Clock;
use crate::devices::device::{Device, Started, Sync, Work};
use crate::devices::network::Network;
use crate::devices::workload_clients::WorkloadClients;
use crate::faults::active::Faults;
use crate::faults::damage_budget::DamageBudget;
use crate::faults::derived::Falsifier;
use crate::faults::liars::Lies;
use crate::history::Witness;
use crate::invariants::guarantees::{self, Guarantees};
use crate::invariants::{self, Checkers, Violation, diagnosis, needs};
use crate::observers::cluster_view::ClusterView;
use crate::observers::coverage::Coverage;
use crate::observers::exercised::Awaited;
use crate::observers::exercised::Exercised;
use crate::observers::mark::Mark;
use crate::observers::marks::Marks;
use crate::observers::outcomes::Outcomes;
use crate::observers::service::ServiceMeter;
use crate::observers::sites::Sites;
use crate::observers::trace::Trace;
use crate::observers::triggers::{Fired, Triggers};
use crate::plan::clock::PlanClock;
use crate::plan::{Action, ActionKind};
use crate::protocol::lie::{Field, How};
use crate::protocol::observation::{Observation, Seen, Status, Who};
use crate::protocol::options::Options;
use crate::protocol::profile::Feature;
use crate::protocol::property::Properties;
use crate::protocol::step::{Handling, Stall, Step};
use crate::protocol::terms::stored_name;
use crate::recovery::phase::RunPhase;
use crate::world::applicable;
use crate::world::case::{Case, RunOptions};
use crate::world::deployment::Deployment;
use crate::world::event::{Event, Midway, Split, TWIN};
use crate::world::message::Message;
use crate::world::recovery_state::Recovery;
use crate::world::round_state::Rounds;
use crate::world::system::BugSet;
use crate::world::system::erased::SystemTable;

/// A time after the end of every run.
const NEVER: Time = Time::MAX;

/// A timer of a replica.
#[derive(Clone, Copy, Debug)]
struct Timer {
    /// The deadline, on the replica's monotonic clock.
    deadline: Time,
    /// The deadline for which an event is queued.
    queued: Time,
    /// Distinguishes that event from outdated ones.
    generation: u32,
}

/// The state that the world keeps for one replica.
#[derive(Debug, Educe)]
#[educe(Clone)]
pub(crate) struct Node {
    pub(crate) up: bool,
    pub(crate) paused: bool,
    /// Whether it never starts again.
    pub(crate) killed: bool,
    /// The number of its crashes.
    pub(crate) incarnation: u32,
    /// How often its disk was replaced by an empty one.
    pub(crate) disks_replaced: u8,
    timers: [Timer; TIMERS_MAX],
    /// How many random numbers it has drawn since it started.
    draws: u64,
    /// Events for the replica that arrived while it was paused.
    pub(crate) deferred: Vec<Event>,
    pub(crate) device: Device,
    /// The number of messages that it has sent to each client.
    pub(crate) replies: Vec<u64>,
    /// What happens to its next message, if it is a server.
    pub(crate) next_message: Option<Mishap>,
}

/// A fault of a single message.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Mishap {
    Lost,
    Late(Time),
}

/// `Core::effects_left` of an event without a crash.
pub(crate) const ALL_EFFECTS: u32 = u32::MAX;

/// The world without the replicas, which access it through `Env`.
#[derive(Educe)]
#[educe(Clone)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a run")]
pub(crate) struct Core {
    pub(crate) system: &'static SystemTable,
    pub(crate) now: Time,
    pub(crate) event: u64,
    pub(crate) config: Config,
    pub(crate) keys: Keys,
    pub(crate) queue: Queue<Event>,
    pub(crate) nodes: Vec<Node>,
    pub(crate) clocks: [Clock; REPLICAS_MAX],
    pub(crate) network: Network,
    /// The planted bugs, which the decoder of messages needs.
    pub(crate) bugs: BugSet,
    /// The size of the message that is being delivered.
    pub(crate) message_bytes: u64,
    /// A buffer for an encoded message.
    pub(crate) bytes: Vec<u8>,
    /// Messages that are held by a clog.
    pub(crate) held: Vec<(ReplicaId, ReplicaId, u32, Message)>,
    pub(crate) clients: Clients,
    /// The clients of a system that names a workload. They take the place of `clients`.
    pub(crate) workload_clients: Option<Box<WorkloadClients>>,
    pub(super) deployment: Option<Rc<dyn Deployment>>,
    /// The witness of `violation`, and why a check at the end of the run has decided nothing.
    pub(crate) witness: Option<Box<Witness>>,
    pub(crate) undecided: Option<String>,
    pub(crate) zones: Vec<Zone>,
    pub(crate) damage_budget: DamageBudget,
    pub(crate) actions: Vec<Action>,
    /// The remaining actions with a fixed time, in reverse order.
    pub(crate) planned: Vec<(Time, u16)>,
    /// The number of actions in the queue that a trigger or a branch of the plan has put there.
    pub(crate) triggered: u32,
    /// The number of actions whose turn in the plan has come: all up to the first branch that has not begun.
    pub(crate) begun: usize,
    /// The number of actions up to the first branch. Those with a fixed time are in `planned`, later ones in the queue.
    pub(crate) first_part: usize,
    pub(crate) plan_clock: PlanClock,
    pub(crate) faults: Faults,
    /// Per replica, the last reported conditions: the replicas whose messages reach it, whether it is sound, and the
    /// additional delay of its links.
    pub(crate) conditions: [(ReplicaSet, bool, Time); REPLICAS_MAX],
    pub(crate) triggers: Triggers,
    pub(crate) sites: Sites,
    pub(crate) liars: ReplicaSet,
    pub(crate) lies: Lies<Message>,
    pub(crate) falsifier: Falsifier<Message>,
    /// The highest height whose validators a replica has asked for.
    pub(crate) weighed: u64,
    pub(crate) split: Option<Split>,
    /// The numbers of the messages between the second instances of liars, in order.
    pub(crate) between_twins: Vec<u32>,
    pub(crate) cluster_view: ClusterView,
    pub(crate) checkers: Checkers,
    pub(crate) midway: Option<Midway>,
    /// How many effects of the replica that is running still happen before it crashes.
    pub(crate) effects_left: u32,
    /// For how long the replica that is running will be down, if it ends its process.
    pub(crate) exit: Option<Time>,
    pub(crate) marks: Marks,
    pub(crate) service: ServiceMeter,
    pub(crate) properties: Properties,
    /// The lies in the message that a liar is sending.
    pub(crate) told: Vec<(Field, How)>,
    pub(crate) coverage: Coverage,
    pub(crate) trace: Trace,
    pub(crate) outcomes: Outcomes,
    pub(crate) actions_done: u32,
    pub(crate) actions_skipped: u32,
    /// The liars that made a well-formed false claim, and whether one of them equivocated.
    pub(crate) deceivers: ReplicaSet,
    pub(crate) equivocated: bool,
    /// The guarantees that remain after the lies so far.
    pub(crate) guaranteed: Guarantees,
    pub(crate) violation: Option<Violation>,
    /// The step of a replica in this event, and the one that caused `violation`.
    pub(crate) step: Option<Step>,
    pub(crate) wrong_step: Option<Step>,
    pub(crate) beyond: Option<Violation>,
    pub(crate) run_options: RunOptions,
    pub(crate) tests_failover: bool,
    pub(crate) recovery: Recovery,
    pub(crate) rounds: Rounds,
    /// Whether the rest of the plan is left out (`world/branch.rs`).
    pub(crate) planless: bool,
    /// Whether the cluster may have converged since the last check.
    pub(crate) progress: bool,
    /// When the last reply arrived or the last action was carried out.
    pub(crate) activity: Time,
    pub(crate) settling: bool,
    /// The records that the current read returned with other content than was written.
    wrong: Vec<(usize, u32)>,
    /// The replica whose code is running, and whether an observer is running: determines whose panic it is.
    pub(crate) running: Option<ReplicaId>,
    pub(crate) observing: bool,
    /// Returns what was printed since it was called last.
    pub(crate) printed: Option<fn() -> String>,
    /// Gets the monotonic clock and the wall clock of a replica before its code runs.
    pub(crate) set_clocks: Option<fn(Time, Time)>,
    /// The replica that replied last. It stands for the leader of a system that reports none.
    pub(crate) replied: ReplicaId,
    /// The options of the replicas that start now.
    pub(crate) options: Options,
}

impl Node {
    fn new() -> Self {
        Node {
            up: false,
            paused: false,
            killed: false,
            incarnation: 0,
            disks_replaced: 0,
            timers: [Timer { deadline: NEVER, queued: NEVER, generation: 0 }; TIMERS_MAX],
            draws: 0,
            deferred: Vec::new(),
            device: Device::default(),
            replies: Vec::new(),
            next_message: None,
        }
    }

    /// The node of a second instance, with the same disk and timers.
    pub(crate) fn twin(&self) -> Self {
        let timers = self.timers.map(|timer| Timer { queued: NEVER, generation: TWIN, ..timer });
        let (device, replies, disks_replaced) = (self.device.clone(), self.replies.clone(), self.disks_replaced);
        Node { up: true, incarnation: TWIN, timers, device, replies, disks_replaced, ..Node::new() }
    }

    fn reset(&mut self, zones: &[Zone], clients: u16) {
        let mut fresh = Node::new();
        std::mem::swap(&mut fresh.deferred, &mut self.deferred);
        std::mem::swap(&mut fresh.device, &mut self.device);
        std::mem::swap(&mut fresh.replies, &mut self.replies);
        *self = fresh;
        self.deferred.clear();
        self.device.reset(zones);
        self.replies.clear();
        self.replies.resize(clients.into(), 0);
    }
}

impl Core {
    pub(crate) fn new(system: &'static SystemTable) -> Self {
        Core {
            system,
            now: 0,
            event: 0,
            config: Config::default(),
            keys: Keys::new(0),
            queue: Queue::default(),
            nodes: Vec::new(),
            clocks: [Clock::default(); REPLICAS_MAX],
            network: Network::default(),
            bugs: BugSet::default(),
            message_bytes: 0,
            bytes: Vec::new(),
            held: Vec::new(),
            clients: Clients::new(system.workload),
            workload_clients: None,
            deployment: None,
            witness: None,
            undecided: None,
            zones: Vec::new(),
            damage_budget: DamageBudget::default(),
            actions: Vec::new(),
            planned: Vec::new(),
            triggered: 0,
            begun: 0,
            first_part: 0,
            plan_clock: PlanClock::default(),
            faults: Faults::default(),
            conditions: [(ReplicaSet::default(), true, 0); REPLICAS_MAX],
            triggers: Triggers::default(),
            sites: Sites::default(),
            liars: ReplicaSet::default(),
            lies: Lies::default(),
            falsifier: Falsifier::new(),
            weighed: 0,
            split: None,
            between_twins: Vec::new(),
            cluster_view: ClusterView::default(),
            checkers: Checkers::new(system.invariants, system.workload).of(&system.profile, system.has_durable),
            midway: None,
            exit: None,
            effects_left: ALL_EFFECTS,
            marks: Marks::default(),
            service: ServiceMeter::default(),
            properties: Properties::default(),
            told: Vec::new(),
            coverage: Coverage::default(),
            trace: Trace::default(),
            outcomes: Outcomes::default(),
            actions_done: 0,
            actions_skipped: 0,
            deceivers: ReplicaSet::default(),
            equivocated: false,
            guaranteed: Guarantees { safety: true, liveness: true },
            violation: None,
            step: None,
            wrong_step: None,
            beyond: None,
            run_options: RunOptions::PLAIN,
            tests_failover: false,
            recovery: Recovery::default(),
            rounds: Rounds::default(),
            planless: false,
            progress: false,
            activity: 0,
            settling: false,
            wrong: Vec::new(),
            running: None,
            observing: false,
            printed: None,
            set_clocks: None,
            replied: ReplicaId(0),
            options: Options::DEFAULT,
        }
    }

    /// Resets everything for a run of this case; keeps the allocations.
    pub(crate) fn reset(&mut self, case: &Case, options: RunOptions) {
        let replicas = case.config.cluster.replicas;
        (self.now, self.event, self.activity) = (0, 0, 0);
        self.config.clone_from(&case.config);
        let clients = self.deployment.as_ref().map(|it| it.begin(case, &mut self.config)).or_else(self.system.clients);
        self.keys = Keys::new(case.seed);
        self.queue.clear();
        self.zones = (self.system.zones)(&self.config.cluster);
        self.nodes.resize_with(replicas.into(), Node::new);
        for node in &mut self.nodes {
            node.reset(&self.zones, self.config.workload.clients);
        }
        let (offset_max, drift_max) = (self.config.clock.offset_max, u64::from(self.config.clock.drift_max));
        for (id, clock) in self.clocks.iter_mut().enumerate() {
            let draw = |domain, max: u64| self.keys.uniform(domain, (id as u64, 0, 0), 0, 2 * max) as i64 - max as i64;
            *clock = Clock::new(draw(Domain::ClockOffset, offset_max), draw(Domain::ClockDrift, drift_max));
        }
        self.network = Network::new(&self.config.network);
        self.held.clear();
        self.clients.reset(&self.config);
        self.workload_clients =
            clients.map(|clients| Box::new(WorkloadClients::new(clients, &self.config, &self.keys)));
        self.workload_clients
            .iter_mut()
            .for_each(|workload_clients| workload_clients.tells_keys_apart = self.deployment.is_some());
        (self.witness, self.undecided) = (None, None);
        self.damage_budget.reset(&self.config);
        self.faults.reset(replicas);
        self.conditions = [(ReplicaSet::first(replicas), true, 0); REPLICAS_MAX];
        self.liars = case.liars;
        self.cluster_view.reset(&self.config, case.liars);
        self.checkers.reset(&self.config, case.liars, self.system.exempt);
        self.checkers.set_founded(self.system.founded);
        self.checkers.ignored.reset(&case.checks);
        self.checkers.leave_outputs_to_a_workload(self.workload_clients.is_some());
        let settings = self.workload_clients.as_ref().map(|workload_clients| &workload_clients.settings);
        let marks =
            case.marks.iter().filter(|mark| settings.is_none_or(|clients| applicable::can_show(clients, **mark)));
        self.marks.reset(marks.filter_map(|mark| self.system.profile.shows((self.system.shows)(*mark)?)));
        self.service.reset(self.config.workload.clients);
        self.properties.reset();
        self.coverage.reset(&self.config, case.liars);
        self.trace.reset(options.record);
        self.trace.feed = case.feed();
        (self.run_options, self.tests_failover) = (options, case.tests_failover);
        (self.recovery, self.trace.exercised) = (Recovery::default(), Exercised::default());
        self.outcomes.reset(options.record, case.actions.len());
        (self.actions_done, self.actions_skipped, self.triggered) = (0, 0, 0);
        (self.deceivers, self.equivocated) = (ReplicaSet::default(), false);
        (self.falsifier, self.weighed, self.between_twins) = (Falsifier::new(), 0, Vec::new());
        self.update_guarantees();
        (self.violation, self.step, self.wrong_step, self.beyond) = (None, None, None, None);
        (self.planless, self.progress, self.settling) = (false, false, false);
        (self.running, self.observing, self.replied) = (None, false, ReplicaId(0));
        (self.midway, self.effects_left, self.exit, self.split) = (None, ALL_EFFECTS, None, None);
        self.options = Options::DEFAULT;
        self.plan(case);
    }

    /// What tells one stall of a Raft or Paxos from another, at the end of a run. Known ones mostly need one of these
    /// circumstances, so they hide no other.
    pub(crate) fn stall(&self) -> Option<Step> {
        let (view, is_replaced) = (&self.cluster_view, self.nodes.iter().any(|node| node.disks_replaced > 0));
        let is_changed = view.configurations.iter().any(|configuration| !configuration.is_settled_on(view.initial.new));
        let stall = if is_replaced || is_changed || view.has_open_change() || !view.asked.is_empty() {
            Stall::MembersChanged
        } else if self.config.cluster.preferred_leader > 0 {
            Stall::PrimaryPreferred
        } else {
            Stall::Plain
        };
        self.system.profile.family().map(|_| Step { handling: Handling::End(stall), status: Status::Normal })
    }

    /// Notes what a replica is about to handle.
    #[inline]
    pub(crate) fn step_begins(&mut self, id: ReplicaId, handling: Handling) {
        self.sites.steps.begin();
        // What a replica reported before its crash says nothing about its start.
        let before = self.cluster_view.replicas[id.index()].status;
        self.step =
            Some(Step { handling, status: if handling == Handling::Start { Status::Recovering } else { before } });
    }

    /// Records what the replica whose code is running has printed, if it is wanted.
    #[inline]
    pub(crate) fn take_output(&mut self) {
        if let (Some(printed), Some(id)) = (self.printed, self.running) {
            self.trace.note((self.now, self.event), id, &printed());
        }
    }

    /// Passes an observation to all observers.
    // The caller writes the fields where the observers read them. A copy would wait until they are written: 3 % of a run.
    #[inline(always)]
    pub(crate) fn observe(&mut self, who: Who, what: Observation) {
        let seen = Seen { at: self.now, event: self.event, who, what };
        if self.split.is_none_or(|split| !split.hides(&what)) {
            self.take_output();
            self.trace.observe(&seen);
            self.show(&seen);
        } else {
            // Otherwise, a lie could replace an entry of the second instance by a request that no client has made.
            self.lies.observe(&seen);
        }
    }

    fn show(&mut self, seen: &Seen) {
        let what = &seen.what;
        self.observing = true;
        if self.violation.is_none()
            && let Some(violation) = self.checkers.observe(seen, &self.cluster_view)
        {
            self.broken(*violation);
        }
        self.marks.observe(seen, &self.cluster_view);
        self.coverage.observe_for_goal(seen, &self.cluster_view);
        self.cluster_view.apply(seen);
        self.coverage.observe(seen, &self.cluster_view);
        self.sites.steps.observe(what);
        if let Some(nearness) = self.checkers.nearness.take() {
            self.coverage.near(nearness);
        }
        if self.system.profile.has(Feature::Bft)
            && let Some(bft) = &mut self.checkers.bft
        {
            bft.word.take().into_iter().for_each(|word| self.coverage.own_word(word));
            if std::mem::take(&mut bft.equivocated) {
                self.all_marks().for_each(|marks| marks.tick(Mark::Equivocated));
            }
        }
        self.observing = false;
        if !self.liars.is_empty() {
            self.lies.observe(seen);
        }
        if self.recovery.phases.phase() != RunPhase::Faults {
            self.progress |= matches!(
                what,
                Observation::Answered { .. }
                    | Observation::Committed { .. }
                    | Observation::Executed { .. }
                    | Observation::StatusChanged { .. }
                    | Observation::Recovered { .. }
                    | Observation::Reconfigured { .. }
            );
            return;
        }
        if self.rounds.are_running {
            self.rounds.site_kinds.observe(seen);
        }
        if self.triggers.care(what) {
            self.trigger(seen);
        }
    }

    #[cold]
    fn trigger(&mut self, seen: &Seen) {
        let Core { triggers, queue, now, config, triggered, actions, running, .. } = self;
        let mut at_once = None;
        triggers.observe(seen, |Fired { action, delay, subject }| {
            let at = now.saturating_add(delay);
            let what = &actions[usize::from(action)].what;
            if delay == 0 && *running == Some(subject) && matches!(what, ActionKind::CrashMidway { .. }) {
                at_once = Some((action, subject));
                *triggered += 1;
            } else if at < config.heal_at {
                queue.push(at, Event::Act { action, subject: Some(subject) });
                *triggered += 1;
            }
        });
        if let Some((action, subject)) = at_once {
            self.act(action, Some(subject));
        }
    }

    /// Whether the running replica has crashed before its next effect.
    #[inline]
    pub(crate) fn has_crashed(&mut self) -> bool {
        if self.effects_left == ALL_EFFECTS {
            return false;
        }
        let crashed = self.effects_left == 0;
        self.effects_left = self.effects_left.saturating_sub(1);
        crashed
    }

    /// Records a violation: as a failure if the invariant is owed, otherwise as outside the fault model. Only the first of
    /// each is kept.
    #[cold]
    pub(crate) fn broken(&mut self, mut violation: Violation) {
        if self.tests_hardening() {
            violation.invariant = guarantees::as_hardening(violation.invariant);
        }
        if violation.rule == invariants::bft::FORK {
            self.all_marks().for_each(|marks| marks.tick(Mark::Forked));
            // The rest of the run has nothing more to show.
            self.close_run();
        }
        let is_exempt = |name: &str| {
            self.system.exempt.iter().any(|(exempt, _)| stored_name(exempt) == name)
                || needs::exempts(self.system.profile.missed(), name)
        };
        let is_stall = violation.invariant == invariants::liveness::NAME;
        let step = self.step.filter(|_| is_stall || invariants::is_broken_by_a_step(violation.invariant));
        let is_exempt = is_exempt(violation.invariant) || is_exempt(diagnosis::split(violation.rule).0);
        if is_exempt || self.checkers.ignored.covers_at(&violation, step) {
            return;
        }
        let has_stalled = matches!(self.step, Some(Step { handling: Handling::End(_), .. }));
        self.checkers.diagnose(&mut violation, has_stalled, &self.cluster_view);
        if self.checkers.ignored.covers_diagnosis(&violation, step) {
            return;
        }
        let enforced = guarantees::enforced(violation.invariant, self.guaranteed);
        if enforced && self.violation.is_none() {
            self.wrong_step = step;
        }
        let is_first_beyond = !enforced && self.beyond.is_none();
        if is_first_beyond && self.run_options.stops_at_diagnosis && diagnosis::split(violation.rule).1.is_some() {
            self.violation.get_or_insert_with(|| violation.clone());
        }
        let place = if enforced { &mut self.violation } else { &mut self.beyond };
        place.get_or_insert(violation);
    }

    pub(crate) fn wall_clock(&self, id: ReplicaId) -> Time {
        self.clocks[id.index()].wall(self.now)
    }

    pub(crate) fn monotonic(&self, id: ReplicaId) -> Time {
        self.clocks[id.index()].monotonic(self.now)
    }

    pub(crate) fn replicas(&self) -> u8 {
        self.config.cluster.replicas
    }

    pub(crate) fn clients(&self) -> ClientId {
        ClientId(self.workload_clients.as_ref().map_or(self.clients.len(), |workload_clients| workload_clients.count()))
    }

    pub(crate) fn random(&mut self, id: ReplicaId) -> u64 {
        let node = &mut self.nodes[id.index()];
        node.draws += 1;
        self.keys.draw(Domain::Replica, id.0.into(), node.incarnation.into(), node.draws)
    }

    /// Clears the state that the world keeps for a replica when it crashes, except for its disk.
    pub(crate) fn fall(&mut self, id: ReplicaId) {
        let node = &mut self.nodes[id.index()];
        node.up = false;
        node.paused = false;
        node.incarnation += 1;
        node.draws = 0;
        for timer in &mut node.timers {
            *timer = Timer { deadline: NEVER, queued: NEVER, generation: timer.generation + 1 };
        }
        if self.rounds.are_running {
            self.rounds.crashes(id, node.device.disk.pending_zones());
        }
        node.device.crash(&self.keys, id);
        self.checkers.syncs.crashed(id, self.event);
        self.faults.end_pauses(id);
    }

    /// Replaces the disk of a replica that is down by an empty one.
    pub(crate) fn replace_disk(&mut self, id: ReplicaId) {
        let node = &mut self.nodes[id.index()];
        node.disks_replaced += 1;
        node.device.disk.reset(&self.zones);
        self.damage_budget.wiped(id);
        self.observe(Who::Replica(id), Observation::DiskReplaced);
    }

    pub(crate) fn set_timer(&mut self, id: ReplicaId, timer: TimerId, span: Time) {
        let clock = &self.clocks[id.index()];
        let slot = &mut self.nodes[id.index()].timers[usize::from(timer.0)];
        slot.deadline = clock.monotonic(self.now).saturating_add(span).min(NEVER - 1);
        if slot.queued > slot.deadline {
            self.queue_timer(id, timer);
        }
    }

    pub(crate) fn cancel_timer(&mut self, id: ReplicaId, timer: TimerId) {
        self.nodes[id.index()].timers[usize::from(timer.0)].deadline = NEVER;
    }

    pub(crate) fn write(&mut self, id: ReplicaId, offset: u64, bytes: &[u8]) {
        if self.has_crashed() {
            return;
        }
        let full = self.faults.effects().disk_full.has(id);
        self.nodes[id.index()].device.write(full, offset, bytes);
    }

    pub(crate) fn sync(&mut self, id: ReplicaId) -> IoId {
        let Started { io, end, .. } = self.start_io(id, Work::Sync);
        self.meet_faults(Awaited::Sync, id, id);
        let node = &mut self.nodes[id.index()];
        let (incarnation, sync) = (node.incarnation, node.device.sync());
        self.queue.push(end, Event::Sync { id, io, incarnation, sync });
        self.checkers.syncs.sync_begins(id, io, self.event);
        io
    }

    pub(crate) fn read(&mut self, id: ReplicaId, offset: u64, length: usize, background: bool) -> IoId {
        let work = if background { Work::BackgroundRead(length as u64) } else { Work::Read(length as u64) };
        let Started { io, end, .. } = self.start_io(id, work);
        let (incarnation, length) = (self.nodes[id.index()].incarnation, length as u32);
        self.queue.push(end, Event::Read { id, io, incarnation, offset, length });
        io
    }

    fn start_io(&mut self, id: ReplicaId, work: Work) -> Started {
        let world = (&self.keys, self.faults.effects());
        let started = self.nodes[id.index()].device.begin(world, &self.config.disk, id, self.now, work);
        if started.held_up > 0 {
            self.held_up(id, started.held_up);
        }
        started
    }

    #[cold]
    fn held_up(&mut self, id: ReplicaId, by: Time) {
        if self.effects_left > 0 {
            self.observe(Who::Replica(id), Observation::HeldUpByScrubber { by });
        }
    }

    /// A sync or read of a replica ends. If a slow disk had delayed it, the replica may be sound now.
    pub(crate) fn io_ends(&mut self, id: ReplicaId) {
        if !self.conditions[id.index()].1 && !self.faults.effects().impaired.has(id) {
            self.observe_conditions();
        }
    }

    /// A sync ends. Returns whether the writes that it covers are durable now.
    pub(crate) fn sync_ends(&mut self, id: ReplicaId, io: IoId, sync: Sync) -> bool {
        let fails = Device::fails(&self.keys, self.faults.effects(), id, io);
        let done = self.nodes[id.index()].device.synced(sync, fails);
        self.checkers.syncs.io_ends(id, io, done, self.event);
        if !done {
            self.observe(Who::Replica(id), Observation::DiskFailed);
        }
        done
    }

    /// Reports at a restart that earlier damage to the replica's disk is gone.
    pub(crate) fn observe_disk(&mut self, id: ReplicaId) {
        let reads_right = self.faults.effects().misread[id.index()].is_none();
        if self.cluster_view.replicas[id.index()].damaged
            && reads_right
            && self.nodes[id.index()].device.disk.is_intact()
        {
            self.observe(Who::Replica(id), Observation::DiskIntact);
        }
    }

    /// A read ends. Returns whether it succeeded; `into` then holds the content.
    pub(crate) fn read_ends(&mut self, id: ReplicaId, io: IoId, range: Range<u64>, into: &mut Vec<u8>) -> bool {
        let done = !Device::fails(&self.keys, self.faults.effects(), id, io);
        self.checkers.syncs.io_ends(id, io, done, self.event);
        if done {
            self.nodes[id.index()].device.read(range.clone(), into);
            let mut wrong = std::mem::take(&mut self.wrong);
            let how = (&self.keys, self.faults.effects().misread[id.index()]);
            self.nodes[id.index()].device.corrupt(how, (id, io), &range, into, &mut wrong);
            if !wrong.is_empty() {
                self.damage_budget.misread(id);
            }
            for (zone, record) in wrong.drain(..) {
                self.observe(Who::Replica(id), Observation::Misread { zone: zone as u8, record });
            }
            self.wrong = wrong;
        } else {
            self.observe(Who::Replica(id), Observation::DiskFailed);
        }
        done
    }

    /// Queues an event for a timer's deadline and invalidates the previous one. Queues none while the clock is frozen.
    fn queue_timer(&mut self, id: ReplicaId, timer: TimerId) {
        let slot = &mut self.nodes[id.index()].timers[usize::from(timer.0)];
        slot.generation = slot.generation.wrapping_add(1);
        slot.queued = NEVER;
        if let Some(due) = self.clocks[id.index()].due(self.now, slot.deadline) {
            slot.queued = slot.deadline;
            self.queue.push(due, Event::Timer { id, timer, generation: slot.generation });
        }
    }

    /// The rate of a replica's clock has changed: queues its timers for their new true times.
    pub(crate) fn queue_timers(&mut self, id: ReplicaId) {
        for timer in 0..TIMERS_MAX {
            if self.nodes[id.index()].timers[timer].deadline != NEVER {
                self.queue_timer(id, TimerId(timer as u8));
            }
        }
    }

    /// Whether the timer has expired. If it was only postponed, its event goes back into the queue.
    pub(crate) fn timer_ran_out(&mut self, id: ReplicaId, timer: TimerId, generation: u32) -> bool {
        let now = self.clocks[id.index()].monotonic(self.now);
        let slot = &mut self.nodes[id.index()].timers[usize::from(timer.0)];
        if slot.generation != generation {
            return false;
        }
        slot.queued = NEVER;
        if slot.deadline > now {
            if slot.deadline != NEVER {
                self.queue_timer(id, timer);
            }
            return false;
        }
        slot.deadline = NEVER;
        true
    }
}
