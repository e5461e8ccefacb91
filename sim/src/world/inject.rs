//! Carries out the actions of a plan: finds the target, begins and ends faults, and reports what was done and what was
//! skipped.
//!
//! No action begins in the heal phase. This phase begins at `heal_at`, or earlier when nothing is left to wait for:
//! all requests are answered, all changes of the membership are done or refused, all actions with a fixed time (and
//! those whose trigger has fired) are carried out, and a short grace period has passed. Faults that are still active
//! then end early. The action `Heal` begins it at once.

use crate::base::ids::{DISKS_MAX, ReplicaId, ReplicaSet};
use crate::base::random::Domain;
use crate::base::time::{MILLISECOND, Time, transfer};
use crate::devices::client;
use crate::devices::disk::{Disk, NothingWritten};
use crate::observers::outcomes::ActionOutcome;
use crate::observers::sites::Sites;
use crate::plan::at_site::AtSite;
use crate::plan::clock::PlanClock;
use crate::plan::{ActionKind, Target, When};
use crate::protocol::lie::How;
use crate::protocol::observation::{Observation, SkipReason, Status, Who};
use crate::protocol::options::Options;
use crate::protocol::profile::Feature;
use crate::world::case::Case;
use crate::world::core::{ALL_EFFECTS, Core, Mishap};
use crate::world::deployment::Deployment;
use crate::world::event::{Event, Midway};
use crate::world::rounds::has_rounds;
use crate::world::system::AdminCommand;

/// The shortest time from the last reply or action to the heal phase.
const GRACE: Time = 100 * MILLISECOND;
/// The longest time between the first and the last restart after a power loss.
const POWER_LOSS_SPREAD: Time = 50 * MILLISECOND;

/// The part of an action that the world has to carry out, since it has the replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Nothing.
    Done,
    /// A replica crashes and restarts at time `back`.
    Crash { target: ReplicaId, back: Time },
    /// A replica stops, if it runs, and starts with an empty disk at time `back`.
    Wipe { target: ReplicaId, back: Time },
    /// All replicas crash, and restart after `down`, each with a small additional delay.
    PowerLoss { down: Time },
    /// The administrator sends a command.
    Command { to: ReplicaId, command: AdminCommand },
    /// A task of a replica gets no processor time.
    Starve { target: ReplicaId, span: Time },
    /// The next part of the plan begins, behind this action.
    Branch { action: u16 },
    /// The heal phase begins.
    Heal,
    /// A replica stops, if it runs, and never starts again.
    Kill { target: ReplicaId },
    /// The liars forget what they have signed.
    Forget,
}

impl Core {
    /// Prepares the plan of a run.
    pub(crate) fn plan(&mut self, case: &Case) {
        self.actions.clone_from(&case.actions);
        self.triggers.clear();
        self.sites = Sites::default();
        self.begun = 0;
        self.planned.clear();
        self.plan_clock = PlanClock::default();
        self.plan_clock.is_waiting = self.deployment().is_some_and(Deployment::delays_plan);
        if !self.plan_clock.is_waiting {
            self.arm_plan();
        }
        self.plan_rounds(case);
        self.lies.reset(&self.keys, self.config.cluster.replicas, case.liars, replays(case));
    }

    pub(super) fn arm_plan(&mut self) {
        self.planned = self.next_part();
        self.planned.sort_unstable_by_key(|planned| std::cmp::Reverse(*planned));
        self.first_part = self.begun;
    }

    /// Begins the next part of the plan, up to the next branch: arms the triggers, and returns the actions with a fixed time.
    pub(crate) fn next_part(&mut self) -> Vec<(Time, u16)> {
        let mut timed = Vec::new();
        for (index, action) in (0_u16..).zip(&self.actions).skip(self.begun) {
            let wrap = |id: ReplicaId| ReplicaId(id.0 % self.config.cluster.replicas);
            match action.when {
                When::At(at) if self.plan_clock.due(at) < self.config.heal_at => {
                    timed.push((self.plan_clock.due(at), index));
                }
                When::At(_) | When::Every(_) | When::InOrder => {}
                When::After { watch, replica, count, delay } => {
                    self.triggers.arm(index, watch, replica.map(wrap), count, delay);
                }
                When::Site(site) => self.sites.arm(index, AtSite { replica: site.replica.map(wrap), ..site }),
            }
            self.begun += 1;
            if matches!(action.what, ActionKind::Branch { .. }) {
                break;
            }
        }
        timed
    }

    /// Queues the next action with a fixed time.
    pub(crate) fn next_planned(&mut self) {
        if let Some((at, action)) = self.planned.last() {
            self.queue.push(self.now.max(*at), Event::Act { action: *action, subject: None });
        }
    }

    /// Carries out an action that is due now. `subject` is the replica that its trigger's observation was about.
    pub(crate) fn act(&mut self, action: u16, subject: Option<ReplicaId>) -> Effect {
        if self.have_faults_ended() {
            return Effect::Done;
        }
        if subject.is_some() || usize::from(action) >= self.first_part {
            self.triggered -= 1;
        } else {
            self.planned.pop();
            self.next_planned();
        }
        self.activity = self.now;
        self.sites.acts(action);
        if self.planless {
            self.heal_when_quiescent();
            return Effect::Done;
        }
        let what = self.actions[usize::from(action)].what;
        let (at, event, target) = (self.now, self.event, self.target(&what, subject));
        let effect = match self.delegate(what, target).unwrap_or_else(|| self.attempt(action, what, subject)) {
            Ok(effect) => {
                self.actions_done += 1;
                self.coverage.fault_hits(what.fault(), target);
                self.sites.hit(what.fault());
                self.await_effect(action, &what, target);
                self.outcomes.acted(action, ActionOutcome::Done { at, event, target });
                effect
            }
            Err((who, why)) => {
                self.actions_skipped += 1;
                self.outcomes.acted(action, ActionOutcome::Skipped { at, event, target, why });
                self.observe(who, Observation::Skipped { fault: what.fault(), why });
                Effect::Done
            }
        };
        self.heal_when_quiescent();
        effect
    }

    fn attempt(
        &mut self,
        action: u16,
        mut what: ActionKind,
        subject: Option<ReplicaId>,
    ) -> Result<Effect, (Who, SkipReason)> {
        let all = ReplicaSet::first(self.replicas());
        let injected = Observation::Injected { fault: what.fault() };
        let target = self.target(&what, subject);
        if let ActionKind::Link { to, .. } = &mut what {
            *to = Target::Replica(self.resolve(*to, subject));
        }
        let who = if let Some(target) = target { Who::Replica(target) } else { Who::World };
        self.may(&what, target).map_err(|why| (who, why))?;
        // Only actions that have a target use it.
        let target = target.unwrap_or(ReplicaId(0));
        match what {
            _ if what.is_named() => return self.attempt_named(action, what, target),
            ActionKind::Crash { down, .. } | ActionKind::Wipe { down, .. } => {
                self.observe(who, injected);
                let back = self.now.saturating_add(down.max(MILLISECOND));
                let wipes = matches!(what, ActionKind::Wipe { .. });
                return Ok(if wipes { Effect::Wipe { target, back } } else { Effect::Crash { target, back } });
            }
            ActionKind::CrashMidway { effects, down, .. } => {
                self.observe(who, injected);
                self.midway = Some(Midway { target, effects: effects.into(), down: down.max(MILLISECOND) });
                if self.running == Some(target) {
                    self.effects_left = effects.into();
                }
            }
            ActionKind::PowerLoss { down } => {
                self.observe(who, injected);
                return Ok(Effect::PowerLoss { down: down.max(MILLISECOND) });
            }
            ActionKind::ClockStep { micros, .. } => {
                self.observe(who, injected);
                self.clocks[target.index()].step(micros);
                self.clock_changed(target);
            }
            ActionKind::Burst { client, requests } => {
                let client = self.clients.wrap(client);
                self.observe(Who::Client(client), injected);
                self.clients.burst(client, requests);
                self.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.burst(client, requests));
                self.think(client);
            }
            ActionKind::ClientCrash { client } => {
                let client = self.clients.wrap(client);
                self.observe(Who::Client(client), injected);
                self.clients.crash(client);
                self.observe(Who::Client(client), Observation::ClientCrashed { client });
                self.give_up(client);
                self.think(client);
            }
            ActionKind::DuplicateRequest { client } => {
                let client = self.clients.wrap(client);
                if !self.request_all(client) {
                    return Err((Who::Client(client), SkipReason::NoTarget));
                }
                self.observe(Who::Client(client), injected);
            }
            ActionKind::Lie(_) | ActionKind::Falsify(_) => self.instruct_liars(what)?,
            ActionKind::Amnesia => return self.instruct_liars(what).map(|()| Effect::Forget),
            ActionKind::Weigh { weights } => {
                self.observe(who, injected);
                self.weigh(weights);
            }
            ActionKind::Reconfigure { members } => {
                let members = members.and(all);
                self.damage_budget.reconfigured(members);
                self.observe(who, injected);
                self.reconfigure(members);
            }
            ActionKind::Transfer { .. } => {
                self.observe(who, injected);
                let command = AdminCommand::Transfer { to: target };
                return Ok(Effect::Command { to: self.believed_primary(), command });
            }
            ActionKind::Branch { .. } => return Ok(Effect::Branch { action }),
            ActionKind::Heal => return Ok(Effect::Heal),
            ActionKind::Kill { .. } => {
                self.observe(who, injected);
                self.nodes[target.index()].killed = true;
                return Ok(Effect::Kill { target });
            }
            ActionKind::Tune { draws } => {
                self.observe(who, injected);
                self.options = Options(draws);
            }
            ActionKind::Starve { .. } => return Ok(self.starve(action, what, target)),
            _ if self.system.profile.has(Feature::Files) && what.fault().damages() => {
                self.damageable(target, 0).map_err(|why| (who, why))?;
                (self.system.damage_files)(target, what).then_some(()).ok_or((who, SkipReason::TooMuchDamage))?;
                self.damage_budget.damaged(target, 0);
                self.observe(who, injected);
            }
            ActionKind::StaleRead { zone, .. } => {
                let zone = self.damageable(target, zone).map_err(|why| (who, why))?;
                self.damage_budget.misreading(target, zone);
                self.begin(action, what, target, who);
            }
            _ if what.lasts() => self.begin(action, what, target, who),
            _ if what.fault().damages() => self.harm(what, target, injected)?,
            _ => unreachable!("{what:?} has no effect"),
        }
        Ok(Effect::Done)
    }

    /// Carries out a named action of a library, or one that the deployment has left to the world.
    fn attempt_named(&mut self, action: u16, named: ActionKind, id: ReplicaId) -> Result<Effect, (Who, SkipReason)> {
        let not_allowed = Err((Who::Replica(id), SkipReason::NotAllowed));
        self.nodes[id.index()].next_message = Some(match named {
            _ if named.is_for_libraries() => return self.attempt_on_library(action, named, id),
            _ if self.deployment().is_none() => return not_allowed,
            ActionKind::HoldThreads { target, duration } => {
                return Ok(self.starve(action, ActionKind::Starve { target, duration }, id));
            }
            ActionKind::Rush { .. }
            | ActionKind::Clients { .. }
            | ActionKind::Load { .. }
            | ActionKind::Linger { .. } => {
                return self.change_traffic(named, id);
            }
            // As active faults, these last longer if the plan lingers, and end with all others.
            ActionKind::Suspend { .. } | ActionKind::StallDisk { .. } => {
                self.begin(action, named, id, Who::Replica(id));
                self.wake_deployment();
                return Ok(Effect::Done);
            }
            ActionKind::DropMessage { .. } => Mishap::Lost,
            ActionKind::DelayMessage { duration, .. } => Mishap::Late(duration),
            _ => return not_allowed,
        });
        self.observe(Who::Replica(id), Observation::Injected { fault: named.fault() });
        Ok(Effect::Done)
    }

    fn attempt_on_library(
        &mut self,
        action: u16,
        named: ActionKind,
        id: ReplicaId,
    ) -> Result<Effect, (Who, SkipReason)> {
        let has_own_clients = self.workload_clients.is_some() || self.deployment().is_some();
        let is_between_rounds = self.rounds.are_running && self.rounds.current.is_none();
        match named {
            ActionKind::Play { round } if is_between_rounds => {
                self.observe(Who::World, Observation::Injected { fault: named.fault() });
                self.begin_round(action, round.into());
            }
            ActionKind::PauseClients { .. } if !has_own_clients => self.begin(action, named, id, Who::World),
            ActionKind::CutClients { .. } if !has_own_clients => self.begin(action, named, id, Who::Replica(id)),
            _ => return Err((Who::World, SkipReason::NotAllowed)),
        }
        Ok(Effect::Done)
    }

    /// Whether an action can be carried out now. Conditions that depend on a disk, a client or a liar are checked
    /// later.
    fn may(&self, what: &ActionKind, target: Option<ReplicaId>) -> Result<(), SkipReason> {
        let all = ReplicaSet::first(self.replicas());
        let is_down = || target.is_none_or(|id| !self.nodes[id.index()].up);
        match *what {
            ActionKind::Partition { side, .. } if side.and(all).is_empty() || side.and(all) == all => {
                Err(SkipReason::NoTarget)
            }
            ActionKind::Crash { .. } | ActionKind::CrashMidway { .. } | ActionKind::Pause { .. } if is_down() => {
                Err(SkipReason::NoTarget)
            }
            ActionKind::Crash { .. } | ActionKind::CrashMidway { .. } if !self.survives(1, target) => {
                Err(SkipReason::NotAllowed)
            }
            // While a replica crashes, its further effects are lost, also if it is to crash once more.
            ActionKind::CrashMidway { .. } if self.effects_left != ALL_EFFECTS => Err(SkipReason::NotAllowed),
            ActionKind::PowerLoss { .. } if !self.survives(self.replicas(), None) => Err(SkipReason::NotAllowed),
            ActionKind::PowerLoss { .. } if self.nodes.iter().all(|node| !node.up) => Err(SkipReason::NoTarget),
            // The replica was told for how long, so the world cannot end it sooner.
            ActionKind::Heal if self.faults.starves() => Err(SkipReason::NotAllowed),
            ActionKind::Twins { .. } => match self.lies.liars().next() {
                Some(liar) if self.nodes[liar.index()].up => Ok(()),
                Some(_) => Err(SkipReason::NoTarget),
                None => Err(SkipReason::NoLiar),
            },
            ActionKind::Transfer { .. } | ActionKind::Wipe { .. } | ActionKind::Starve { .. }
                if !self.system.faults.contains(&what.fault()) =>
            {
                Err(SkipReason::NotAllowed)
            }
            ActionKind::Link { to: Target::Replica(to), .. } if Some(to) == target => Err(SkipReason::NoTarget),
            ActionKind::Kill { .. } | ActionKind::Strand { .. }
                if !target.is_some_and(|id| self.may_strand(what, id)) =>
            {
                Err(SkipReason::NotAllowed)
            }
            // What only that node has acknowledged would be lost by right.
            ActionKind::Kill { .. } | ActionKind::Strand { .. }
                if self
                    .workload_clients
                    .as_ref()
                    .is_some_and(|workload_clients| workload_clients.settings.need_each_node()) =>
            {
                Err(SkipReason::NotAllowed)
            }
            ActionKind::Tune { .. } if !self.system.profile.has(Feature::Options) => Err(SkipReason::NotAllowed),
            ActionKind::Falsify(_) if self.system.derived_lies.is_none() => Err(SkipReason::NotAllowed),
            ActionKind::Amnesia if !self.system.profile.has(Feature::Bft) => Err(SkipReason::NotAllowed),
            ActionKind::Weigh { .. } if !self.system.profile.has(Feature::Weights) => Err(SkipReason::NotAllowed),
            ActionKind::Weigh { weights } if weights.sum(all) == 0 => Err(SkipReason::NoTarget),
            ActionKind::Wipe { .. } if self.cluster_view.has_stranded() => Err(SkipReason::TooMuchDamage),
            ActionKind::Wipe { .. }
                if !self.survives(1, target) || self.system.founded && self.cluster_view.committed.is_empty() =>
            {
                Err(SkipReason::NotAllowed)
            }
            ActionKind::Wipe { .. } => {
                let most = (self.system.wipes_max)(&self.config.cluster);
                let amid_change = self.cluster_view.has_open_change();
                let most = if amid_change { most.min(self.system.wipes_max_amid_change) } else { most };
                let may = target.is_some_and(|target| {
                    self.nodes[target.index()].disks_replaced + 1 < DISKS_MAX
                        && self.damage_budget.may_wipe(target, most)
                });
                if may { Ok(()) } else { Err(SkipReason::TooMuchDamage) }
            }
            ActionKind::Transfer { .. } => {
                let primary = self.believed_primary();
                let node = &self.nodes[primary.index()];
                if node.up && !node.paused && target != Some(primary) { Ok(()) } else { Err(SkipReason::NoTarget) }
            }
            ActionKind::Reconfigure { members } if members.and(all).is_empty() => Err(SkipReason::NoTarget),
            ActionKind::Reconfigure { .. }
                if self.config.cluster.byzantine > 0
                    || !self.config.cluster.reconfigures()
                    || self.cluster_view.has_stranded() =>
            {
                Err(SkipReason::NotAllowed)
            }
            ActionKind::Reconfigure { members } if !self.damage_budget.may_reconfigure(members.and(all)) => {
                Err(SkipReason::TooMuchDamage)
            }
            _ => Ok(()),
        }
    }

    /// Starts a fault that lasts.
    fn begin(&mut self, action: u16, what: ActionKind, target: ReplicaId, who: Who) {
        self.observe(who, Observation::Injected { fault: what.fault() });
        self.faults.begin(action, what, target);
        self.faults_changed();
        if let Some(duration) = what.duration() {
            self.queue.push(self.now.saturating_add(duration), Event::ActEnd(action));
        }
    }

    /// Whether the others still owe their service if the target has this fault for good.
    fn may_strand(&self, what: &ActionKind, target: ReplicaId) -> bool {
        let cluster = &self.config.cluster;
        let others = ReplicaSet::first(cluster.replicas).without(ReplicaSet(1 << target.0));
        let keeps_links =
            matches!(*what, ActionKind::Strand { hears, reaches, .. } if !hears.or(reaches).and(others).is_empty());
        let away = self.lasting_faults().or(ReplicaSet(1 << target.0));
        if self.deployment().is_some() {
            return !keeps_links && self.may_lose(away);
        }
        let left = others.iter().filter(|id| !self.cluster_view.replicas[id.index()].stranded).count();
        let is_whole = self.nodes.iter().all(|node| node.disks_replaced == 0)
            && self.cluster_view.replicas.iter().all(|replica| !replica.damaged);
        // Nobody else would found the cluster.
        let is_founded = !self.system.founded || !self.cluster_view.committed.is_empty();
        self.system.has_family
            && (!keeps_links || self.system.profile.survives_partial_partitions(cluster))
            && left >= cluster.replication_quorum.max(cluster.view_change_quorum).into()
            && (!cluster.reconfigures() || self.tests_failover && self.may_lose(away))
            && self.liars.is_empty()
            && is_whole
            && is_founded
    }

    /// A task of the target gets no processor time for so long, or until the faults end.
    fn starve(&mut self, action: u16, what: ActionKind, target: ReplicaId) -> Effect {
        self.begin(action, what, target, Who::Replica(target));
        let left = self.config.heal_at.saturating_sub(self.now);
        Effect::Starve { target, span: what.duration().unwrap_or(0).min(left) }
    }

    /// Whether the system guarantees to survive `more` further crashes now, including that of the target.
    pub(super) fn survives(&self, more: u8, target: Option<ReplicaId>) -> bool {
        let most = (self.system.crashes_max)(&self.config.cluster);
        let unwell = |id: &ReplicaId| {
            let replica = &self.cluster_view.replicas[id.index()];
            let is_doomed = self.midway.is_some_and(|midway| midway.target == *id);
            Some(*id) != target && (!replica.up || replica.status == Status::Recovering || is_doomed)
        };
        let down = (0..self.replicas()).map(ReplicaId).filter(unwell).count() as u8;
        down.saturating_add(more) <= most
    }

    /// Carries out an action that damages a record once.
    fn harm(&mut self, what: ActionKind, target: ReplicaId, injected: Observation) -> Result<(), (Who, SkipReason)> {
        match what {
            ActionKind::BitFlip { zone, record, bit, .. } => {
                self.damage(target, zone, |disk, zone| disk.flip_bits(zone, record, bit, 1), injected)
            }
            ActionKind::FlippedBits { zone, record, bit, count, .. } => {
                self.damage(target, zone, |disk, zone| disk.flip_bits(zone, record, bit, count), injected)
            }
            ActionKind::TruncatedRecord { zone, record, keep, .. } => {
                self.damage(target, zone, |disk, zone| disk.cut_off(zone, record, keep), injected)
            }
            ActionKind::ShiftedRecord { zone, record, from, by, .. } => {
                self.damage(target, zone, |disk, zone| disk.push_in(zone, record, from, by), injected)
            }
            ActionKind::LostWrite { zone, record, .. } => {
                self.damage(target, zone, |disk, zone| disk.lose_write(zone, record), injected)
            }
            ActionKind::MisdirectedWrite { zone, record, away, .. } => {
                self.damage(target, zone, |disk, zone| disk.misdirect(zone, record, away), injected)
            }
            _ => unreachable!("{what:?} has no effect"),
        }
    }

    /// Damages a disk, if the damage budget allows it.
    fn damage(
        &mut self,
        target: ReplicaId,
        zone: u8,
        harm: impl FnOnce(&mut Disk, usize) -> Result<(), NothingWritten>,
        injected: Observation,
    ) -> Result<(), (Who, SkipReason)> {
        let who = Who::Replica(target);
        let zone = self.damageable(target, zone).map_err(|why| (who, why))?;
        let disk = &mut self.nodes[target.index()].device.disk;
        harm(disk, zone).map_err(|_| (who, SkipReason::NothingWritten))?;
        self.damage_budget.damaged(target, zone);
        self.cluster_view.replicas[target.index()].damaged = true;
        self.observe(who, injected);
        Ok(())
    }

    /// The zone (modulo the number of zones), if the damage budget allows damage in it.
    fn damageable(&self, target: ReplicaId, zone: u8) -> Result<usize, SkipReason> {
        let zone = usize::from(zone).checked_rem(self.zones.len()).ok_or(SkipReason::NothingWritten)?;
        let may = self.damage_budget.may_damage(target, zone) && !self.cluster_view.has_stranded();
        if may { Ok(zone) } else { Err(SkipReason::TooMuchDamage) }
    }

    /// The replica that an action targets, if any.
    fn target(&self, what: &ActionKind, subject: Option<ReplicaId>) -> Option<ReplicaId> {
        Some(self.resolve(what.target()?, subject))
    }

    fn resolve(&self, target: Target, subject: Option<ReplicaId>) -> ReplicaId {
        match target {
            Target::Replica(id) => ReplicaId(id.0 % self.replicas()),
            Target::Primary => self.believed_primary(),
            Target::Subject => subject.unwrap_or_else(|| self.believed_primary()),
        }
    }

    /// The primary of the highest started view according to the cluster view. If it is unknown, the usual primary of
    /// the highest view.
    pub(crate) fn believed_primary(&self) -> ReplicaId {
        if self.system.profile.misses(Feature::Elections) && !self.system.profile.has(Feature::Bft) {
            return self.deployment().and_then(Deployment::leader).unwrap_or(self.replied);
        }
        self.cluster_view.primary.unwrap_or(client::primary_of(self.cluster_view.view_max, self.replicas()))
    }

    /// Ends the fault of an action.
    pub(crate) fn act_ends(&mut self, action: u16) {
        match self.faults.end(action) {
            Some((ActionKind::StaleRead { .. }, target)) => self.damage_budget.reads_right(target),
            Some((ActionKind::PauseClients { .. }, _)) => self.resume_clients(),
            Some((what, _)) if what.is_named() => self.wake_deployment(),
            _ => {}
        }
        self.faults_changed();
        if self.workload_clients.is_some() {
            self.activity = self.now;
            self.heal_when_quiescent();
        }
    }

    /// Applies a change of the active faults to clocks, clogged links and paused replicas. All other effects are looked
    /// up when they are needed.
    pub(crate) fn faults_changed(&mut self) {
        for id in (0..self.replicas()).map(ReplicaId) {
            let effects = self.faults.effects();
            let (drift, frozen) = (effects.drift[id.index()], effects.frozen.has(id));
            if self.clocks[id.index()].set_rate(self.now, drift, frozen) {
                self.queue_timers(id);
                self.clock_changed(id);
            }
            let (paused, node) = (self.faults.effects().paused.has(id), &mut self.nodes[id.index()]);
            if node.paused == paused {
                continue;
            }
            node.paused = paused;
            if paused {
                self.observe(Who::Replica(id), Observation::Paused);
            } else {
                for event in node.deferred.drain(..) {
                    self.queue.push(self.now, event);
                }
                self.observe(Who::Replica(id), Observation::Resumed);
            }
        }
        self.observe_conditions();
        // Messages that a clog has held arrive now, in order, before any later message.
        let Core { held, faults, queue, now, .. } = self;
        let free =
            |(from, to, ..): &mut (ReplicaId, ReplicaId, u32, _)| !faults.effects().clogged[from.index()].has(*to);
        for (from, to, number, message) in held.extract_if(.., free) {
            queue.push(*now, Event::Deliver { from, to, number, message });
        }
    }

    /// Reports the conditions of each replica whose links or devices have changed.
    pub(crate) fn observe_conditions(&mut self) {
        let are_all_impaired = self.rounds.are_running || self.are_clients_cut_off();
        for id in (0..self.replicas()).map(ReplicaId) {
            let effects = self.faults.effects();
            let mut hears = ReplicaSet::default();
            for other in (0..self.replicas()).map(ReplicaId).filter(|other| !effects.cut[other.index()].has(id)) {
                hears.insert(other);
            }
            let runs_well = self.clocks[id.index()].runs_well() && !self.nodes[id.index()].device.held_up(self.now);
            let sound = runs_well && !effects.impaired.has(id) && !are_all_impaired;
            // The last message may enter a queue that is just not full, and be as large as the queue.
            let queued = transfer(2 * self.config.network.queue_bytes, effects.bandwidth[id.index()]);
            let now = (hears, sound, effects.delay[id.index()].max(queued));
            if std::mem::replace(&mut self.conditions[id.index()], now) != now {
                let (hears, sound, delay) = now;
                self.observe(Who::Replica(id), Observation::Conditions { hears, sound, delay });
            }
        }
    }

    /// The additional delay of a replica's restart after a power loss.
    pub(crate) fn power_loss_spread(&self, id: ReplicaId) -> Time {
        self.keys.uniform(Domain::PowerLoss, (id.0.into(), self.now, 0), 0, POWER_LOSS_SPREAD)
    }

    /// Schedules the heal phase if there is nothing left to wait for.
    pub(crate) fn heal_when_quiescent(&mut self) {
        if self.is_quiescent() && !self.settling && !self.have_faults_ended() {
            self.settling = true;
            self.queue.push(self.activity + GRACE, Event::Settle);
        }
    }

    /// Whether the grace period has passed, so that the heal phase begins now.
    pub(crate) fn grace_has_passed(&mut self) -> bool {
        self.settling = false;
        let over = self.is_quiescent() && !self.have_faults_ended() && self.activity + GRACE <= self.now;
        if !over {
            self.heal_when_quiescent();
        }
        over
    }

    fn is_quiescent(&self) -> bool {
        // Nodes that gossip go on after the last request, so their faults take their whole time.
        self.clients_finished()
            && !self.rounds.are_running
            && self.cluster_view.asked.is_empty()
            && self.planned.is_empty()
            && self.triggered == 0
            && self
                .workload_clients
                .as_ref()
                .is_none_or(|workload_clients| self.faults.is_empty() && workload_clients.silent_until <= self.now)
    }
}

/// Whether a liar may use an old message, so that its messages have to be kept.
pub(crate) fn replays(case: &Case) -> bool {
    // Later rounds may add such a lie to a run that goes on from a snapshot.
    has_rounds(case)
        || case.actions.iter().any(|action| match action.what {
            ActionKind::Lie(lie) => lie.how == How::Replay,
            what => matches!(what, ActionKind::Falsify(_)),
        })
}
