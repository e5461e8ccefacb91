//! The state of a run that all machines of a world share, and the answers that the world needs about the cluster.

use std::any::Any;
use std::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeMap;
use std::rc::Rc;

use scenarios::described::Inspection;
use sim::base::ids::REPLICAS_MAX;
use sim::base::random::prf;
use sim::base::time::MILLISECOND;
use sim::config::symptoms::Symptoms;
use sim::history::Clients;
use sim::history::keys::KeyUse;
use sim::invariants::check_filter::CheckFilter;
use sim::protocol::observation::{Fault, SkipReason};
use sim::recovery::phase::RunPhase;
use sim::recovery::service::Service;
use sim::world::deployment::Deployment;

use sim::{ActionKind, Case, Config, Property, ReplicaId, ReplicaSet, Request, Target, Time, World};

use super::backups::Backups;
use super::composer::Composer;
use super::damage::Damage;
use super::decoder::Decoder;
use super::file::{Cluster, Date, DryRun, PowerLoss};
use super::last_words::LastWords;
use super::leader::Leader;
use super::node::{Event, Node};
use super::operator::{Operator, OperatorStep};
use super::ready::{Machines, Originals, Ready};
use super::recovery::state::{Recovery, Shape};
use super::services::Services;
use super::setup::Setup;
use super::shared::Shared;
use super::window::{self, TestTimes, Traffic, Window};
use super::{dry_run, pace};
use crate::kernel::{Returned, Waiting};
use crate::model::files::FileSystem;

/// Outside of the neutral scenarios, which have kills of their own, one in this many crashes of a node is a kill.
const KILLS: u64 = 4;
/// The shortest timeout of a client in the world's time. Its messages to a machine take some milliseconds.
const TIMEOUT_MIN: Time = 20 * MILLISECOND;

/// A cluster in a world.
pub(super) struct Site {
    pub cluster: &'static Cluster,
    /// Whether this is the trial run, in which every command has to succeed.
    pub is_trial: bool,
    /// In the dry run of a command, the steps that have to succeed after the faults.
    pub trial_steps: Vec<OperatorStep>,
    /// Whether the run is recorded for people.
    pub is_recorded: Cell<bool>,
    /// All system calls, each with its machine and its time, if somebody asks for them.
    pub calls: Option<RefCell<Vec<(ReplicaId, Time, Returned)>>>,
    pub inspection: Inspection,
    pub shared: Shared,
    pub decoder: RefCell<Decoder>,
    originals: RefCell<Originals>,
    /// The machines that the set-up has left, until the world starts them, or why it has failed; `None` before the set-up.
    ready: RefCell<Option<Result<Machines, String>>>,
    run: RefCell<Run>,
    /// `None` before the first run.
    recovery: RefCell<Option<Recovery>>,
}

#[derive(Clone, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a run")]
pub(super) struct Run {
    pub seed: u64,
    pub machines: u8,
    /// How many machines have a node.
    pub nodes: u8,
    /// How many times as fast as the world's time the machines' clocks run.
    pub speed: Time,
    /// Whether some crashes only kill the processes.
    has_kills: bool,
    /// Whether all do.
    pub only_kills: bool,
    pub symptoms: Symptoms,
    /// The longest way of a request on a sound network, in the world's time.
    pub delay_max: Time,
    /// Whether any fault was injected.
    pub has_faults: bool,

    /// How long the set-up took.
    pub origin: Time,
    /// The replies that the set-up has got, until the workload takes them.
    pub replies_of_setup: Vec<serde_json::Value>,
    /// The nodes that did not answer Maelstrom's greeting in the set-up. They get requests all the same.
    pub ungreeted: ReplicaSet,

    pub leader: Leader,
    /// How often a node has announced that it leads.
    pub elections: u64,
    pub operator: Operator,
    pub backups: Backups,
    pub damage: Damage,
    /// The actions that machines still have to carry out.
    pub orders: Vec<(ReplicaId, ActionKind)>,
    pub lasting: super::lasting::Lasting,
    /// For each machine, how often it has crashed, and whether its next crash leaves the page cache.
    pub crashes: [(u64, bool); REPLICAS_MAX],
    /// For each machine, the world's time at which it last served a client, or stated a check.
    pub served_at: [Time; REPLICAS_MAX],
    /// For each machine, how often its servers were killed while it kept running.
    pub kills: [u64; REPLICAS_MAX],
    /// Whether a power failure has dropped something that ext4 would have kept.
    pub needs_posix: bool,
    /// The nodes that were killed for their upgrade, and whether one of them has then ended by itself.
    pub killed_for_upgrade: ReplicaSet,
    pub has_upgrade_failed: bool,
    /// Whether the test has ordered a fault.
    pub has_script: bool,
    /// Whether the run has paused for a debugger before the start of the test or the driver.
    pub has_paused_early: bool,
    /// Whether the steps have made an SDK repeat a random choice.
    pub has_repeated_draws: bool,
    /// What a sanitizer has just reported on each machine.
    pub sanitizer_reports: BTreeMap<ReplicaId, String>,

    /// The requests that wait for a reply, by their tickets. Any node of Maelstrom's protocol may answer one.
    pub pending: BTreeMap<u64, Request>,
    pub tickets: u64,
    /// The size to which clients are asked to pad values; 0 for none.
    pub value_bytes: u32,
    /// The node that each client asked last.
    pub asked: BTreeMap<u16, ReplicaId>,
    /// The last trouble of a client, for the report of the trial run.
    pub client_trouble: String,
    /// The last error of a client after the faults, for the report of a stall.
    pub late_error: Option<String>,
    /// Whether the trial has printed the crash of a client.
    pub has_warned: bool,
    pub last_words: LastWords,
    /// The violations that the case ignores, or checks alone.
    pub filter: CheckFilter,

    /// How many assertions and final commands have passed.
    pub checks: u64,
    pub test: Option<TestTimes>,
    pub composer: Composer,
    /// Whether the phases follow the test, the driver or the program, and have no fixed times.
    pub has_phases: bool,
    /// When the plan begins, while it waits.
    pub window: Option<Window>,
    pub traffic: Traffic,
    /// What the processes waited for at the end of the run.
    pub waits: Vec<(u8, Waiting)>,
    /// Whether the waits of one machine are from an earlier moment than those of the others.
    pub has_early_waits: bool,
    /// The properties that the run lists without an observation, each with whether it counts as reached.
    pub listed: Vec<(&'static Property, bool)>,
    /// How many bytes were printed, and how often a machine has spun.
    pub printed: usize,
    pub spins: u32,
}

impl Run {
    pub(super) fn note_error(&mut self, reply: &serde_json::Value, have_faults_ended: bool) {
        self.client_trouble = format!("the last error was `{:.300}`", reply.to_string());
        self.late_error = have_faults_ended.then(|| self.client_trouble.clone());
    }

    pub(super) fn list(&mut self, property: &'static Property, is_reached: bool) {
        match self.listed.iter_mut().find(|(known, _)| std::ptr::eq(*known, property)) {
            Some((_, was_reached)) => *was_reached |= is_reached,
            None => self.listed.push((property, is_reached)),
        }
    }
}

impl Site {
    pub(super) fn new(cluster: &'static Cluster) -> Site {
        let (shared, (calls, inspection, originals, ready, run, recovery)) = (Shared::new(cluster), Default::default());
        Site {
            cluster,
            is_trial: false,
            trial_steps: Vec::new(),
            is_recorded: Cell::new(false),
            calls,
            inspection,
            shared,
            decoder: RefCell::default(),
            originals,
            ready,
            run,
            recovery,
        }
    }

    pub(super) fn world<S: sim::System>(self: &Rc<Self>) -> World {
        World::of_deployment::<S>(self.clone())
    }

    pub(super) fn recovery(&self) -> RefMut<'_, Recovery> {
        RefMut::map(self.recovery.borrow_mut(), |it| it.as_mut().expect("a run has begun"))
    }

    pub(super) fn run(&self) -> RefMut<'_, Run> {
        self.run.borrow_mut()
    }

    /// The machine as the set-up has left it, with its events so far; `None` if the world has started it before.
    pub(super) fn take_ready(&self, id: ReplicaId) -> Result<Option<(Node, Vec<Event>)>, String> {
        match self.ready.borrow_mut().get_or_insert_with(|| self.set_up(&mut self.run())) {
            Ok(ready) => Ok(ready.remove(&id.0)),
            Err(why) => Err(why.clone()),
        }
    }

    fn set_up(&self, run: &mut Run) -> Result<Machines, String> {
        let Ready { machines: ready, mut services, origin, leader, tickets, replies } =
            self.originals.borrow_mut().next(&self.shared, (run.nodes, run.machines), self.calls.is_some())?;
        services.seed = run.seed;
        self.shared.services.replace(services);
        (run.origin, run.leader, run.tickets, run.replies_of_setup) = (origin, leader, tickets, replies);
        run.ungreeted =
            ReplicaSet(ready.iter().map(|(id, (node, _))| u8::from(node.ungreeted().is_some()) << id).sum());
        Ok(ready)
    }

    pub(super) fn speed_of(&self, case: &Case) -> u8 {
        pace::speed_of(self.cluster, case, &|size| self.set_up_for_timing(size))
    }

    /// A cluster for the timing of a failover. The runs begin from a copy of it, so they need no set-up of their own.
    pub(super) fn set_up_for_timing(&self, size: (u8, u8)) -> Result<Setup, String> {
        self.shared.setup_end.set(None);
        self.shared.setup_seed.set(0);
        let mut setup = self.originals.borrow_mut().set_up(&self.shared, size, self.calls.is_some())?;
        // No run could return to a function that only the timing has entered.
        setup.stage.nodes.iter_mut().for_each(|node| node.machine.function_entries().survey = None);
        Ok(setup)
    }

    /// The dry run of a cluster whose phases follow its own checks.
    fn dry_run(&self, run: &Run) -> Option<&'static DryRun> {
        run.has_phases.then(|| dry_run::of(self.cluster, true).ok()).flatten()
    }

    fn plan_phases(&self, case: &Case, run: &mut Run) -> Result<(), String> {
        let cluster = self.cluster;
        run.has_phases = case.servers.has_phases && !cluster.keys.has_clients() || cluster.keys.templates.is_some();
        self.shared.setup_end.set(None);
        if run.has_phases || cluster.keys.is_test {
            let dry_run = dry_run::of(cluster, run.has_phases)?;
            self.shared.setup_end.set(run.has_phases.then_some(dry_run.setup_end));
            (run.test, run.window) = window::plan(cluster, case, dry_run, (run.speed, run.has_phases));
        }
        if cluster.keys.templates.is_some() {
            run.composer = Composer::new(cluster, case.seed, run.speed);
            // The composer knows when the drivers start.
            let at = window::lead_in(case, run.composer.traffic_length());
            run.window = Some(Window { requests: u64::MAX, deadline: 0, at });
        }
        Ok(())
    }

    #[allow(clippy::unnested_or_patterns, reason = "the macro is a list of patterns")]
    fn act_by_name(
        &self,
        run: &mut Run,
        named: ActionKind,
        (id, is_up): (ReplicaId, bool),
    ) -> Result<Option<Fault>, SkipReason> {
        match named {
            ActionKind::HoldThreads { .. }
            | ActionKind::DropMessage { .. }
            | ActionKind::DelayMessage { .. }
            | ActionKind::Clients { .. }
            | ActionKind::Load { .. }
            | ActionKind::StallDisk { .. }
            | ActionKind::Linger { .. } => return Ok(None),
            // The world directs the clients, and the machine lets their requests pile up.
            ActionKind::Rush { .. } => {
                run.orders.extend(is_up.then_some((id, named)));
                return Ok(None);
            }
            ActionKind::RollingUpgrade { .. }
            | ActionKind::RollBack {}
            | ActionKind::RollingRestart {}
            | ActionKind::Restore { .. }
            | ActionKind::LoseQuorum { .. } => {
                let is_whole = run.damage.hit.is_empty() && !run.lasting.has_stranded;
                run.operator.plan_procedure((self.cluster, run.nodes), (named, id.0), is_whole)?;
                // The survivor of a lost quorum is no minority.
                run.only_kills |= run.operator.is_rebuilt && self.cluster.keys.power_loss == PowerLoss::Minority;
            }
            ActionKind::Readmit { .. } if run.operator.outside.is_some() => return Err(SkipReason::NotAllowed),
            ActionKind::Readmit { .. } => {
                let (all, leader) = (ReplicaSet::first(run.nodes), run.leader.node());
                for members in [all.without(ReplicaSet(1 << id.0)), all] {
                    run.operator.plan(
                        (self.cluster, run.nodes),
                        ActionKind::Reconfigure { members },
                        (id.0, leader),
                    )?;
                }
            }
            ActionKind::Play { .. } | ActionKind::PauseClients { .. } | ActionKind::CutClients { .. } => {
                return Err(SkipReason::NotAllowed);
            }
            ActionKind::LargeValues { .. } if self.cluster.keys.maelstrom => return Err(SkipReason::NotAllowed),
            ActionKind::HoldIn { .. } | ActionKind::WatchThreads {} => run.order_holds(named),
            ActionKind::LargeValues { bytes } => run.value_bytes = bytes,
            ActionKind::Admin { target, .. } | ActionKind::Upgrade { target } => {
                // The world does not know the node of a `Tune`.
                let node = if let Target::Replica(own) = target { own.0 % run.nodes } else { id.0 };
                if run.operator.plans_beside(self.cluster, named, node) {
                    run.orders.push((ReplicaId(node), named));
                } else {
                    run.operator.plan((self.cluster, run.nodes), named, (node, None))?;
                }
            }
            ActionKind::Suspend { .. } if is_up => return Ok(None),
            ActionKind::NewAddress { .. } if !self.cluster.keys.new_addresses || run.lasting.moved.has(id) => {
                return Err(SkipReason::NotAllowed);
            }
            ActionKind::ResetConnection { .. } | ActionKind::SilenceConnection { .. }
                if !self.cluster.roster.has_connections =>
            {
                return Err(SkipReason::NotAllowed);
            }
            ActionKind::FillDisk { .. } | ActionKind::FailLookups { .. } => run.orders.push((id, named)),
            _ if !is_up => return Err(SkipReason::NoTarget),
            // `orders.rs` carries these out.
            ActionKind::Restart { .. }
            | ActionKind::KillOne { .. }
            | ActionKind::Terminate { .. }
            | ActionKind::NewAddress { .. }
            | ActionKind::SilenceConnection { .. }
            | ActionKind::ResetConnection { .. }
            | ActionKind::ReadOnlyDisk { .. }
            | ActionKind::Preempt { .. }
            | ActionKind::NoSpace { .. }
            | ActionKind::IoError { .. }
            | ActionKind::ReadError { .. }
            | ActionKind::OpenError { .. }
            | ActionKind::ShortWrite { .. }
            | ActionKind::HoldThread { .. } => run.orders.push((id, named)),
            ActionKind::Suspend { .. } | sim::unnamed_action!() => unreachable!("the world carries out {named:?}"),
        }
        Ok(Some(named.fault()))
    }
}

impl Deployment for Site {
    fn begin(&self, case: &Case, config: &mut Config) -> Clients {
        let (cluster, machines) = (self.cluster, config.cluster.replicas);
        let nodes = cluster.nodes_among(machines);
        let (has_kills, only_kills) = (case.servers.kills, case.servers.only_kills);
        let has_own_date = self.is_trial || matches!(cluster.keys.date, Some(Date::Fixed(_)));
        self.shared.date.set(if has_own_date { cluster.roster.date } else { case.servers.date.into() });
        let speed = Time::from(self.speed_of(case));
        let mut run = Run { seed: case.seed, machines, speed, has_kills, only_kills, ..Run::default() };
        run.nodes = nodes.clone().unwrap_or(1);
        self.shared.setup_seed.set(case.servers.setup_seed);
        self.ready.replace(nodes.and(self.plan_phases(case, &mut run)).err().map(Err));
        let (nodes, test) = (run.nodes, run.test);
        (run.operator.insists, run.delay_max) = (self.is_trial, config.network.delay_max);
        run.operator.may_overlap = case.servers.overlaps;
        run.operator.repetitions.clone_from(&self.trial_steps);
        run.order_first_holds(case, &self.shared);
        run.filter.clone_from(&case.checks);
        run.symptoms = case.servers.symptoms;
        let (dry_run, delay_max, heal_max) = (self.dry_run(&run), run.delay_max, config.heal_max);
        // A test whose dry run has failed never starts.
        let test_duration_max = cluster.keys.is_test.then(|| test.map_or(0, |test| test.duration_max));
        let shape = Shape { nodes, machines, speed, delay_max, heal_max, dry_run, test_duration_max };
        let long_dry_run = Box::new(move |until| dry_run::habits(cluster, until));
        self.recovery.replace(Some(Recovery::new(cluster, shape, long_dry_run)));
        *self.run() = run;

        config.workload.timeout = (cluster.reply_timeout() / speed).max(TIMEOUT_MIN);
        // The limit on the events of a run follows from this.
        config.heal_max = heal_max.max(self.recovery().setting.recovery) + test_duration_max.unwrap_or(0);
        if !cluster.duplicates() {
            config.network.duplication = 0;
        }
        let serving = ReplicaSet(cluster.serving(nodes).map(|id| 1 << id).sum());
        let key_use = match case.servers.new_keys && cluster.roster.has_new_keys {
            false => KeyUse::First,
            true if self.is_trial => KeyUse::Last,
            true => KeyUse::Moving,
        };
        cluster.clients().at(serving).calm(cluster.calm() / speed).using(key_use)
    }

    fn delays_plan(&self) -> bool {
        self.run().window.is_some()
    }

    fn act(&self, what: ActionKind, target: Option<(ReplicaId, bool)>) -> Result<Option<Fault>, SkipReason> {
        let (run, fault) = (&mut *self.run(), what.fault());
        let (id, is_up) = target.unwrap_or_default();
        let is_exempt = target.is_some() && fault != Fault::Tuning && self.cluster.roster.exempt.has(id);
        let is_unwanted = run.composer.is_calm() && !matches!(fault, Fault::Branch | Fault::Heal);
        if is_exempt || is_unwanted || self.cluster.layout().lacks(fault).is_some() {
            return Err(SkipReason::NotAllowed);
        }
        if id.0 >= run.nodes {
            return Err(SkipReason::NoTarget);
        }
        // The rest of the cluster is all that the file promises to need.
        let has_no_spare = run.lasting.has_stranded || run.operator.is_rebuilt;
        if has_no_spare && (fault.damages() || matches!(fault, Fault::Wipe | Fault::Reconfiguration)) {
            return Err(SkipReason::TooMuchDamage);
        }
        run.lasting.has_stranded |= matches!(what, ActionKind::Strand { .. }) && self.cluster.roster.has_failover;
        run.has_faults = true;
        let leader = run.leader.node();
        match what {
            _ if let Some(named) = self.cluster.roster.named(&what, run.nodes) => {
                return self.act_by_name(run, named, (id, is_up));
            }
            ActionKind::Crash { .. } | ActionKind::CrashMidway { .. } => {
                // The n-th crash of each machine is of the same kind, so that a crash of all machines is one fault.
                let (count, is_kill) = &mut run.crashes[id.index()];
                *is_kill = run.has_kills && prf(run.seed, *count, 0, 0).is_multiple_of(KILLS);
                return Ok(None);
            }
            ActionKind::Wipe { .. } => {
                run.damage.may_hit(id, run.nodes)?;
                run.operator.plan((self.cluster, run.nodes), what, (id.0, leader))?;
                run.damage.wiped(id);
            }
            ActionKind::Transfer { .. } | ActionKind::Reconfigure { .. } => {
                run.operator.plan((self.cluster, run.nodes), what, (id.0, leader))?;
            }
            _ if fault.damages() => run.damage.order(id, what, run.nodes)?,
            _ => return Ok(None),
        }
        Ok(Some(fault))
    }

    fn enter(&self, phase: RunPhase) {
        let run = &mut *self.run();
        // A client that fails at the field `size` must not keep the cluster from serving again.
        run.value_bytes = 0;
        if phase.is_recovery() {
            run.lasting.silencing = ReplicaSet::default();
            run.operator.heal((self.cluster, run.nodes), run.leader.node());
        }
    }

    fn time_to_recover(&self) -> (Time, bool) {
        (self.recovery().setting.recovery, self.cluster.keys.recovery.is_some())
    }

    fn damaged(&self) -> ReplicaSet {
        self.run().damage.damaged
    }

    fn each_service(&self, visit: &mut dyn FnMut(&mut dyn Service)) {
        self.visit_services(visit);
    }

    fn is_busy(&self) -> bool {
        !self.cluster.keys.has_clients() || self.run().operator.step().is_some()
    }

    fn leader(&self) -> Option<ReplicaId> {
        self.run().leader.node().map(ReplicaId)
    }

    fn spares(&self, replica: ReplicaId) -> bool {
        replica.0 >= self.run().nodes || self.cluster.roster.exempt.has(replica)
    }

    fn stopped(&self) -> ReplicaSet {
        self.run().damage.stopped
    }

    fn guarantees_service(&self) -> bool {
        let run = self.run();
        run.damage.leaves_a_majority(run.nodes)
    }

    fn may_lose(&self, away: ReplicaSet) -> bool {
        let run = self.run();
        // A test with faults of its own may take another node away at any time.
        let has_script = self.dry_run(&run).is_some_and(|it| it.has_script);
        let can_judge = !has_script && (run.has_phases || self.cluster.keys.has_clients());
        // A new member may listen long before it votes.
        let has_voters = !run.operator.is_rebuilt || self.cluster.roster.has_health_check;
        let is_whole = has_voters && run.operator.is_idle() && run.damage.hit.without(away).is_empty();
        can_judge && is_whole && run.damage.leaves_a_majority(run.nodes) && self.cluster.survives(away, run.nodes)
    }

    fn circumstances(&self) -> &'static str {
        if let Some(remark) = self.run().lasting.unlike_ext4 {
            return remark;
        }
        let run = self.run();
        match (self.cluster.keys.file_system, run.needs_posix) {
            _ if run.has_upgrade_failed => {
                " (the node was killed before its upgrade; if it has to stop in order, set `upgrade_needs_clean_stop = true`)"
            }
            (FileSystem::Ext4, _) | (_, false) if run.has_repeated_draws => {
                " (vopr repeated some random choices of the SDK; make ids that must be unique from a whole `get_random`)"
            }
            (FileSystem::Ext4, _) => "",
            (_, true) => " (after a power failure that POSIX allows, and that cannot happen on ext4)",
            (_, false) => " (all that happened to the files can also happen on ext4)",
        }
    }

    fn checks(&self) -> u64 {
        if self.cluster.keys.has_clients() { 0 } else { self.run().checks }
    }

    fn has_common_beginnings(&self) -> bool {
        // The start of a test depends on later faults.
        !self.cluster.keys.has_test()
    }

    fn save(&self) -> Option<Box<dyn Any>> {
        let have_all_started = matches!(&*self.ready.borrow(), Some(Ok(machines)) if machines.is_empty());
        let state = || (self.run().clone(), self.recovery().clone(), self.shared.services.borrow().clone());
        have_all_started.then(|| Box::new(state()) as Box<dyn Any>)
    }

    fn restore(&self, saved: &dyn Any) {
        let (run, recovery, services): &(Run, Recovery, Services) = saved.downcast_ref().expect("`save` has made it");
        self.run().clone_from(run);
        self.recovery.replace(Some(recovery.clone()));
        self.shared.setup_end.set(self.dry_run(run).map(|it| it.setup_end));
        self.shared.services.replace(services.clone());
        self.ready.replace(Some(Ok(Machines::new())));
    }
}
