//! Tracks the marks of a run (`mark.rs`).
//!
//! Each wanted mark is a small counter. A mark that has been seen costs nothing more, and observations of a kind that no open
//! mark needs are skipped at once.

use crate::base::ids::{ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::observers::lies_in_transit::{LieInTransit, LiesInTransit};
use crate::observers::mark::{Mark, Phase};
use crate::protocol::bft::Vote;
use crate::protocol::fault::FaultFamily;
use crate::protocol::lie::{Field, How};
use crate::protocol::observation::{DropReason, MessageKind, Observation, Seen, Status};

/// The state of a client.
#[derive(Clone, Copy, Debug, Default)]
struct ClientState {
    /// The view in which it sent its current request.
    waits_since: Option<u64>,
    /// Whether its session was evicted and it has had no reply since.
    evicted: bool,
    /// Whether it has ever had a reply after its session was evicted.
    came_back: bool,
}

/// Tenants are below this number (`Config::check`).
const TENANTS_MAX: usize = 1024;
/// From this additional delay on, a replica's links count as slow.
const SLOW: Time = 50 * MILLISECOND;
/// Faults within this time overlap.
const OVERLAP: Time = SECOND / 2;

/// A clock counts as set back, or set wrong, from this difference on, in nanoseconds.
const FAR_OFF: i64 = 50 * MILLISECOND as i64;
/// A replica counts as cut off for this long after it lost a message to a cut.
const STILL_CUT: Time = 100 * MILLISECOND;

/// A wanted mark and its progress.
#[derive(Clone, Copy, Debug)]
struct Wanted {
    mark: Mark,
    count: u32,
    seen: bool,
}

/// The marks of a run and their progress.
#[derive(Clone, Debug)]
pub struct Marks {
    wanted: Vec<Wanted>,
    /// The kinds of observations that the missing marks depend on, one bit each.
    interests: u128,
    /// The time of the last observation.
    at: Time,
    /// The highest view that a correct primary has started.
    view: u64,
    /// The replicas that have crashed.
    crashed: ReplicaSet,
    /// The replicas that have installed a state from another one.
    transferred: ReplicaSet,
    /// The lies in the messages of the liars.
    lies: LiesInTransit,
    /// The tenants whose requests were executed, one bit each.
    tenants: [u64; TENANTS_MAX / 64],
    /// How many times the membership has been changed.
    epoch: u64,
    /// The replicas that are no longer members.
    retired: ReplicaSet,
    /// Per replica, when it last lost a message to a cut.
    cut: [Option<Time>; REPLICAS_MAX],
    /// Per replica, the error of its wall clock when it was last set, in nanoseconds.
    clock_error: [i64; REPLICAS_MAX],
    /// The replicas whose clocks were set back while they were cut off.
    set_back: ReplicaSet,
    /// The replicas that have discarded the end of their logs.
    truncated: ReplicaSet,
    /// The state of each client, as far as marks need it.
    clients: Vec<ClientState>,
    /// How many tours each scrubber has completed.
    tours: [u32; REPLICAS_MAX],
    /// How many requests for missing entries each replica has in progress.
    repairing: [u32; REPLICAS_MAX],
    /// When each family of faults was last injected.
    families: [Option<Time>; FaultFamily::COUNT],
    /// The replicas that are not linked with all others, or impaired.
    troubled: ReplicaSet,
    /// The first view that started during the current trouble.
    troubled_view: Option<u64>,
}

impl Default for Marks {
    fn default() -> Self {
        Marks {
            wanted: Vec::new(),
            interests: 0,
            at: 0,
            view: 0,
            crashed: ReplicaSet::default(),
            transferred: ReplicaSet::default(),
            lies: LiesInTransit::default(),
            tenants: [0; TENANTS_MAX / 64],
            epoch: 0,
            retired: ReplicaSet::default(),
            cut: [None; REPLICAS_MAX],
            clock_error: [0; REPLICAS_MAX],
            set_back: ReplicaSet::default(),
            truncated: ReplicaSet::default(),
            clients: Vec::new(),
            tours: [0; REPLICAS_MAX],
            repairing: [0; REPLICAS_MAX],
            families: [None; FaultFamily::COUNT],
            troubled: ReplicaSet::default(),
            troubled_view: None,
        }
    }
}

impl Marks {
    /// Resets everything for a run with these marks.
    pub fn reset(&mut self, wanted: impl Iterator<Item = Mark>) {
        let mut list = std::mem::take(&mut self.wanted);
        list.clear();
        list.extend(wanted.map(|mark| Wanted { mark, count: 0, seen: false }));
        let mut clients = std::mem::take(&mut self.clients);
        clients.clear();
        let mut lies = std::mem::take(&mut self.lies);
        lies.reset();
        *self = Marks { wanted: list, clients, lies, ..Marks::default() };
        self.wait();
    }

    /// Applies one observation. `cluster_view` has not applied it yet.
    #[inline]
    pub fn observe(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        self.at = seen.at;
        if seen.what.is_one_of(self.interests) {
            self.take_in(seen, cluster_view);
        }
    }

    /// A liar sent a message with these lies in it.
    pub fn lie_sent(&mut self, number: u32, kind: MessageKind, lies: &[(Field, How)]) {
        self.lies.sent(number, kind, lies);
    }

    /// A message of a liar is delivered to a correct replica.
    pub fn lie_delivered(&mut self, number: u32, event: u64, kind: MessageKind) {
        if self.lies.deliver(number, event) {
            self.tick(Mark::LieDelivered(kind));
            for place in 0..self.lies.handled(event).len() {
                let LieInTransit { kind, field, how, .. } = self.lies.handled(event)[place];
                self.tick(Mark::LieDeliveredIn(kind, field, how));
            }
        }
    }

    /// Whether the message that is handled in this event has a wrong signature. A later lie would have signed it again.
    pub fn wrong_signature(&self, event: u64) -> bool {
        matches!(self.sole_lie(event), Some((_, Field::Signature, How::Corrupt | How::Zero)))
    }

    /// The lie in the message that is handled in this event, if it has exactly one.
    pub fn sole_lie(&self, event: u64) -> Option<(MessageKind, Field, How)> {
        let [lie] = self.lies.handled(event) else { return None };
        Some((lie.kind, lie.field, lie.how))
    }

    #[allow(clippy::too_many_lines)]
    fn take_in(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        let replica = seen.who.replica().filter(|id| id.index() < cluster_view.replicas.len());
        let (id, correct) = match replica {
            Some(id) => (id, cluster_view.correct(id)),
            None => (ReplicaId(0), false),
        };
        if let Observation::ViewStarted { view, primary: true, .. } = seen.what {
            let leads = |state: &ReplicaView| state.up && state.status == Status::Normal && state.primary;
            if cluster_view.replicas.iter().any(|other| leads(other) && other.view < view) {
                self.tick(Mark::TwoPrimaries);
            }
        }
        match seen.what {
            Observation::Delivered { from, kind: MessageKind::Request } if correct && from != id => {
                self.tick(Mark::Forwarded);
            }
            Observation::Committed { op, entry } if correct => self.committed(op, entry, id, cluster_view),
            Observation::ViewStarted { view, primary: true, .. } if correct && view > self.view => {
                self.view = view;
                if !self.troubled.is_empty() {
                    self.troubled_view.get_or_insert(view);
                }
                self.count(|mark| matches!(mark, Mark::ViewsStarted(_)));
                if self.truncated.has(id) {
                    self.tick(Mark::LedAfterTruncation);
                }
            }
            Observation::Injected { fault } => {
                self.count(|mark| matches!(mark, Mark::Injected(of, _) if of == fault));
                self.injected(fault.family(), seen.at);
            }
            Observation::Lied { .. } => self.injected(FaultFamily::Byzantine, seen.at),
            Observation::Falsified { to, .. } if cluster_view.correct(to) => {
                self.injected(FaultFamily::Byzantine, seen.at);
                self.tick(Mark::Falsified);
            }
            // In some protocols, a round that fails ends its height, and the first one always does.
            Observation::RoundStarted { round: 1.., .. }
            | Observation::Certified { vote: Vote { height: 2.., value: None, .. }, .. }
                if correct =>
            {
                self.count(|mark| matches!(mark, Mark::ViewsStarted(_)));
            }
            Observation::Rejected { kind, why } if correct => {
                self.tick(Mark::Rejected(kind));
                self.tick(Mark::RejectedBecause(why));
                for place in 0..self.lies.handled(seen.event).len() {
                    let LieInTransit { kind, field, how, .. } = self.lies.handled(seen.event)[place];
                    self.tick(Mark::LieRefused(kind, field, how, why));
                }
            }
            Observation::Crashed if replica.is_some() => {
                self.repairing[id.index()] = 0;
                self.crashed.insert(id);
                // After the crash it no longer knows what it truncated.
                self.truncated.0 &= !(1 << id.0);
                let before = &cluster_view.replicas[id.index()];
                self.tick(Mark::CrashedWhile(before.status));
                if before.op() > before.commit {
                    self.tick(Mark::CrashedWithUncommitted);
                }
            }
            Observation::Recovered { op, .. } if self.crashed.has(id) => {
                self.tick_if(|mark| matches!(mark, Mark::RecoveredWith(entries) if op >= u64::from(entries)));
            }
            Observation::Damaged { .. } => self.tick(Mark::FoundDamage),
            Observation::StatusChanged { status: Status::ViewChange, view, .. }
            | Observation::ViewChangeStarted { view }
                if correct =>
            {
                let elsewhere =
                    |other: &ReplicaView| other.up && other.status == Status::ViewChange && other.view != view;
                if cluster_view.correct_replicas().any(|(other, state)| other != id && elsewhere(state)) {
                    self.tick(Mark::ConcurrentViewChanges);
                }
            }
            Observation::Dropped { why, .. } => {
                if why == DropReason::Cut {
                    self.cut[id.index()] = Some(seen.at);
                }
                self.tick(Mark::Dropped(why));
                let sender = replica.map(|id| &cluster_view.replicas[id.index()]);
                let uncommitted = |sender: &ReplicaView| {
                    let configuration = cluster_view.configuration(sender);
                    configuration.is_joint() && (cluster_view.when_applied || configuration.op > sender.commit)
                };
                if why == DropReason::Cut && sender.is_some_and(uncommitted) {
                    self.tick(Mark::CutWhileJoint);
                }
            }
            Observation::Reconfigured { epoch, .. } if correct && epoch > self.epoch => {
                self.epoch = epoch;
                self.count(|mark| matches!(mark, Mark::Reconfigured(_)));
            }
            Observation::Retired { .. } if correct && !self.retired.has(id) => {
                self.retired.insert(id);
                self.count(|mark| matches!(mark, Mark::Retired(_)));
            }
            Observation::Acknowledged { .. }
                if correct
                    && !cluster_view.initial.has(id)
                    && cluster_view.configuration(&cluster_view.replicas[id.index()]).has(id) =>
            {
                self.tick(Mark::NewMemberAcknowledged);
            }
            Observation::ClockLost if correct => {
                self.tick(Mark::ClockLost);
                let far = self.clock_error[id.index()].abs() > FAR_OFF;
                self.tick(if far { Mark::ClockSetWrong } else { Mark::ClockDriftedAway });
            }
            Observation::ClockSet { error, .. } if correct => {
                let before = std::mem::replace(&mut self.clock_error[id.index()], error);
                if before - error > FAR_OFF && self.cut[id.index()].is_some_and(|at| at + STILL_CUT >= seen.at) {
                    self.set_back.insert(id);
                    self.tick(Mark::SetBackWhileCut);
                }
            }
            Observation::TimestampAssigned { .. } if self.set_back.has(id) => self.tick(Mark::TimestampedAfterSetBack),
            Observation::Retried { .. } => self.tick(Mark::Retried),
            Observation::Executed { operation: Some(operation), .. } if correct => self.served(operation.tenant),
            Observation::Truncated { .. } if correct => self.truncated.insert(id),
            Observation::Invoked { client, .. } => self.client(client).waits_since = Some(self.view),
            Observation::ClientCrashed { client } if self.client(client).waits_since.take().is_some() => {
                self.count(|mark| matches!(mark, Mark::ClientsCrashedWaiting(_)));
            }
            Observation::SessionEvicted { client, .. } if replica.is_none() => {
                let state = self.client(client);
                (state.waits_since, state.evicted) = (None, true);
            }
            Observation::Answered { client, .. } => {
                let state = self.client(client);
                let (waits_since, evicted) = (state.waits_since.take(), std::mem::take(&mut state.evicted));
                let first = evicted && !state.came_back;
                state.came_back |= evicted;
                if waits_since.is_some_and(|view| view < self.view) {
                    self.count(|mark| matches!(mark, Mark::AnsweredInLaterView(_)));
                }
                if evicted {
                    self.count(|mark| matches!(mark, Mark::EvictedCameBack(_)));
                }
                if first {
                    self.count(|mark| matches!(mark, Mark::ClientsCameBack(_)));
                }
            }
            Observation::ScrubTourCompleted { .. } => {
                self.tours[id.index()] += 1;
                let least = cluster_view.correct_replicas().map(|(id, _)| self.tours[id.index()]).min().unwrap_or(0);
                self.tick_if(|mark| matches!(mark, Mark::ScrubTours(tours) if least >= tours));
            }
            Observation::ScrubFound { .. } if correct => self.count(|mark| matches!(mark, Mark::ScrubFound(_))),
            Observation::ScrubRepaired { .. } if correct => self.count(|mark| matches!(mark, Mark::ScrubRepaired(_))),
            Observation::Misread { zone, .. } if correct => {
                self.tick_if(|mark| mark == Mark::Misread || mark == Mark::MisreadBesideLog && zone > 0);
            }
            Observation::DiskFailed if correct => self.tick(Mark::DiskFailed),
            Observation::Repaired { .. } if correct && cluster_view.replicas[id.index()].status != Status::Normal => {
                self.tick(Mark::HoleFilled);
            }
            Observation::RepairRequested { .. } if correct => self.repair_requested(id, cluster_view),
            Observation::RepairEnded { .. } => {
                self.repairing[id.index()] = self.repairing[id.index()].saturating_sub(1);
            }
            Observation::Conditions { hears, sound, .. } => {
                self.troubled.0 &= !(1 << id.0);
                if !sound || hears.len() < cluster_view.replicas.len() as u32 {
                    self.troubled.insert(id);
                }
                if self.troubled.is_empty() {
                    self.troubled_view = None;
                }
            }
            Observation::Abdicated { .. } if correct => self.tick(Mark::Abdicated),
            Observation::CommitStalled { .. } if correct => self.tick(Mark::CommitStalled),
            Observation::StateTransferStarted { .. } if correct => self.tick(Mark::StateTransferStarted),
            Observation::StateInstalled { .. } if correct && !cluster_view.replicas[id.index()].loading => {
                self.transferred.insert(id);
                self.tick(Mark::StateInstalled);
            }
            Observation::Checkpointed { .. } if correct => self.count(|mark| matches!(mark, Mark::Checkpointed(_))),
            _ => {}
        }
    }

    fn committed(&mut self, op: u64, entry: u128, id: ReplicaId, cluster_view: &ClusterView) {
        if entry != 0 && op == cluster_view.committed.len() as u64 + 1 {
            self.count(|mark| matches!(mark, Mark::Committed(_)));
            let me = &cluster_view.replicas[id.index()];
            let configuration = cluster_view.configuration(me);
            if me.configurations.iter().all(|configuration| configuration.op != op) {
                self.tick(Mark::CommittedIn(match configuration.is_joint() {
                    true => Phase::Joint,
                    false if configuration.op == 0 => Phase::Old,
                    false => Phase::New,
                }));
            }
            if !self.troubled.is_empty() {
                self.count(|mark| matches!(mark, Mark::CommittedInTrouble(_)));
            }
            if self.troubled_view.is_some_and(|view| cluster_view.replicas[id.index()].view >= view) {
                self.count(|mark| matches!(mark, Mark::MovedOn(_)));
            }
        }
        let changing =
            |(other, state): (ReplicaId, &ReplicaView)| other != id && state.up && state.status == Status::ViewChange;
        if cluster_view.correct_replicas().any(changing) {
            self.tick(Mark::CommittedDuringViewChange);
        }
        if self.transferred.has(id) {
            self.tick(Mark::CommittedAfterTransfer);
        }
    }

    fn injected(&mut self, family: FaultFamily, at: Time) {
        self.families[family as usize] = Some(at);
        let now = self.families.iter().flatten().filter(|before| *before + OVERLAP >= at).count() as u32;
        self.tick_if(|mark| matches!(mark, Mark::Overlapping(families) if now >= families));
    }

    fn client(&mut self, client: ClientId) -> &mut ClientState {
        if client.index() >= self.clients.len() {
            self.clients.resize(client.index() + 1, ClientState::default());
        }
        &mut self.clients[client.index()]
    }
    fn repair_requested(&mut self, id: ReplicaId, cluster_view: &ClusterView) {
        self.tick(Mark::RepairRequested);
        self.count(|mark| matches!(mark, Mark::RepairsRequested(_)));
        self.repairing[id.index()] += 1;
        let at_once = self.repairing.iter().filter(|requests| **requests > 0).count() as u32;
        self.tick_if(|mark| matches!(mark, Mark::ConcurrentRepairs(replicas) if at_once >= replicas));
        let fast = cluster_view.replicas[id.index()].delay == 0;
        if fast && cluster_view.replicas.iter().any(|state| state.delay >= SLOW) {
            self.count(|mark| matches!(mark, Mark::RepairsAmongSlowPeers(_)));
        }
    }

    fn served(&mut self, tenant: u16) {
        let (word, bit) = (usize::from(tenant) / 64 % self.tenants.len(), tenant % 64);
        if self.tenants[word] >> bit & 1 == 0 {
            self.tenants[word] |= 1 << bit;
            self.count(|mark| matches!(mark, Mark::Tenants(_)));
        }
    }

    /// Updates `interests` to the marks that are still missing.
    fn wait(&mut self) {
        let open = self.wanted.iter().filter(|wanted| !wanted.seen);
        self.interests = open.fold(0, |interests, wanted| interests | wanted.mark.interests());
    }

    /// Counts one observation for the mark.
    pub(crate) fn tick(&mut self, mark: Mark) {
        self.tick_if(|wanted| wanted == mark);
    }

    fn tick_if(&mut self, fits: impl Fn(Mark) -> bool) {
        let mut any = false;
        for wanted in &mut self.wanted {
            if !wanted.seen && fits(wanted.mark) {
                wanted.seen = true;
                any = true;
            }
        }
        if any {
            self.wait();
        }
    }

    /// Counts one observation for all marks that `fits` selects.
    fn count(&mut self, fits: impl Fn(Mark) -> bool) {
        let mut any = false;
        for wanted in &mut self.wanted {
            if !wanted.seen && fits(wanted.mark) {
                wanted.count += 1;
                if wanted.count >= wanted.mark.count() {
                    wanted.seen = true;
                    any = true;
                }
            }
        }
        if any {
            self.wait();
        }
    }

    /// The marks that the run has not shown.
    pub fn missing(&self) -> Vec<Mark> {
        self.wanted.iter().filter(|wanted| !self.is_shown(wanted)).map(|wanted| wanted.mark).collect()
    }

    /// For each mark, how many observations the run has shown, and how many are needed.
    pub(super) fn progress(&self) -> impl Iterator<Item = (u64, u64)> {
        let progress = |wanted: &Wanted| {
            if self.is_shown(wanted) { (1, 1) } else { (wanted.count.into(), wanted.mark.count().into()) }
        };
        self.wanted.iter().map(progress)
    }

    fn is_shown(&self, wanted: &Wanted) -> bool {
        match wanted.mark {
            // The world adds it at the end.
            Mark::OrderDecided => true,
            Mark::VirtualSeconds(seconds) => self.at >= u64::from(seconds) * SECOND,
            mark => wanted.seen || mark.count() == 0,
        }
    }
}

#[cfg(test)]
mod tests;
