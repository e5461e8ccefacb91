//! Protocol-state coverage: the abstract states, transitions, message outcomes and fault effects that a run reached.
//!
//! Only abstract states count, never raw numbers. Tuples of view, op and commit numbers would grow without limit and
//! only reward long runs. The ids of replicas do not count either: the state of a cluster is the multiset of its
//! replicas' states. Each class has its own region of the map:
//!
//! 1. states of the cluster: which groups have a replica (see `groups`), and whether several replicas are down;
//! 2. transitions of single replicas between coarse words × the phase of the cluster;
//! 3. states of single replicas: their fine words (see `fine`), and in rounds the pairs of their facts (see
//!    `observers/facts.rs`);
//! 4. kinds of messages × the receiver's status and role × the outcome, with each reason of a rejection separately;
//! 5. faults × the phase of the protocol × the role of the replica that they hit; and the reasons of skipped faults;
//! 6. lies × whether a view change was in progress;
//! 7. happens-before pairs: one of the last few faults and lies, and a notable observation after it; and the field of a derived lie × its
//!    way × what the receiver did;
//! 8. waypoints: how far the run went in views, crashes, repairs and so on, each value up to 15 separately, then in steps;
//! 9. properties that the system states in its source: each that was reached, and each step of a number; and the kinds of
//!    its custom observations;
//! 10. how the replicas' logs are related to each other (see `logs.rs`);
//! 11. messages that arrive late: after a newer one, or although the sender or the receiver has changed its view since;
//! 12. steps: what a replica did within one event, and which writes were unsynced then or in a crash (see `steps.rs`);
//! 13. edges of the system's code, in a build that asks for them (see `edges.rs`).
//!
//! The cost of an observation is constant: a few nanoseconds for a message, about twenty for a change of a replica. All
//! replicas' words are recomputed only when the committed log or the highest view grows.

use educe::Educe;

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::observers::facts::{FACTS_MAX, Facts, each_fact};
use crate::protocol::derived_lie::Told;
use crate::protocol::digest::{lie_word, property_word, text_word};
use crate::protocol::kinds;
use crate::protocol::observation::{DropReason, MessageKind, Observation, RejectReason, Seen, Status};
use crate::protocol::property::{progress, step};

use regions::{CLUSTERS, EFFECTS, FAULTS, LATE, LIES, LOGS, OUTCOMES, PROPERTIES, REPLICAS, TRANSITIONS};
use steps::CoveredStep;
use words::{DOWN, GROUPS, acting, coarse, fine, groups, phase};

pub(crate) use goal::GoalProgress;
pub use goal::{Goal, MET};
pub use regions::EDGES;
pub use regions::{GOAL, MAP_SIZE, REGIONS, Region, STEPS, WAYPOINT_SLOTS, WAYPOINTS_MAX, slot_of_waypoint, waypoint};
pub use waypoints::{WAYPOINTS, Waypoint};

pub(crate) mod calls;
#[cfg(vopr_edges)]
pub mod edges;
mod goal;
mod logs;
pub mod regions;
mod steps;
mod waypoints;
mod words;

/// The kinds of observations that count only as a part of a step.
const IGNORED: u128 = kinds::SENT
    | kinds::SKIPPED
    | kinds::INVOKED
    | kinds::ANSWERED
    | kinds::ACKNOWLEDGED
    | kinds::EXECUTED
    | kinds::VOTED
    | kinds::VOTED_FOR
    | kinds::RECEIVED
    | kinds::CLIENT_CRASHED
    | kinds::HOLDING
    | kinds::CLOCK_SET
    | kinds::CLOCK_SYNCHRONIZED
    | kinds::TIMESTAMP_ASSIGNED
    | kinds::TIMESTAMPED
    | kinds::LOADED
    | kinds::SCRUB_TOUR_STARTED
    | kinds::SCRUB_TOUR_COVERS
    | kinds::SCRUB_READ
    | kinds::SCRUB_READ_DONE
    | kinds::CONDITIONS
    | kinds::REPAIR_ENDED
    | kinds::RECONFIGURATION_ASKED;

/// The number of recent faults and lies that count as causes of the next observations.
const CAUSES: usize = 4;
/// Marks a replica's word that is not computed yet.
const NO_WORD: u32 = u32::MAX;
/// The code of rejections among the effects; the other effects use the kinds of observations. Later kinds are no effects,
/// since another code would lead seeded searches elsewhere.
const EFFECT_REJECTED: u32 = kinds::VOTED_FOR.trailing_zeros();
/// The number of different roles, see [`role`].
const ROLES: u32 = 8;
/// The outcomes of a message: delivered, dropped for a reason, rejected for a reason.
const OUTCOME_DROPPED: u32 = 1;
const OUTCOME_REJECTED: u32 = 7;
const OUTCOME_COUNT: u32 = OUTCOME_REJECTED + RejectReason::ReconfigurationUnderWay as u32 + 1;

/// A fault or a lie, and the notable observations that followed it, one bit each.
#[derive(Clone, Copy, Debug, Default)]
struct Cause {
    code: u32,
    followed: u128,
}

/// What a word of a deployment stands for. Each kind is counted in another region, so a search learns which of them lead on.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Signal {
    /// A place in the code of a process.
    Code,
    /// A line of a log.
    LogLine,
    /// A change of the leader.
    Election,
    /// A sync or a rename of a kind of file.
    File,
}

/// When and where a run reached a slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Moment {
    /// The time of the run.
    pub at: Time,
    /// The replica that the observation was about, if any.
    pub replica: Option<ReplicaId>,
    /// The faults that were injected until then. Damage to a disk counts ten times, since it uses up the damage budget.
    /// In the heal phase, where no fault can follow, this is the largest number.
    pub faults: u16,
}

/// The slots of the map that one run reached.
#[derive(Debug, Educe)]
#[educe(Clone)]
pub struct Coverage {
    /// Whether observations are counted, which takes 6 % of the time of a run.
    pub(crate) counted: bool,
    /// What the search tries to reach.
    pub(crate) goal: Option<Box<GoalProgress>>,
    calls: calls::Calls,
    reached: Vec<u32>,
    /// When and where each of them was reached.
    moments: Vec<Moment>,
    now: Moment,
    step: CoveredStep,
    bits: Box<[u64; MAP_SIZE / 64]>,
    /// For each fact, those up to it that have held together with it.
    pairs: Box<[Facts; FACTS_MAX]>,
    liars: ReplicaSet,
    /// Whether the replicas' words are computed.
    started: bool,
    /// The replicas' fine words.
    words: [u32; REPLICAS_MAX],
    /// The number of replicas in each group, and the cluster's state that follows from it: a bit for each group, and
    /// whether none, one or several are down.
    members: [u8; GROUPS],
    cluster: u32,
    /// How the logs are related.
    logs: u64,
    /// How many messages were sent.
    pub(crate) sent: u32,
    /// That number when each replica last changed its status or view.
    moved: [u32; REPLICAS_MAX],
    /// The newest message that each replica received from each other one.
    newest: [[u32; REPLICAS_MAX]; REPLICAS_MAX],
    /// The lowest op at which a replica's log differs from the committed one; `u64::MAX` if there is none.
    diverged: [u64; REPLICAS_MAX],
    /// The highest view when all words were last computed.
    view_max: u64,
    committed: usize,
    /// The highest view when the last op was committed.
    committed_in: u64,
    causes: [Cause; CAUSES],
    cause_next: usize,
    furthest: [u64; WAYPOINTS.len()],
    /// How many times each replica has crashed since it was last normal.
    crashes_in_a_row: [u64; REPLICAS_MAX],
    /// The derived lies, by the numbers of their messages; and the last event that delivered a liar's message, with its number.
    derived: Vec<(u32, u64)>,
    lied_to: (u64, u32),
    /// When a replica was last called, and which.
    #[cfg(vopr_edges)]
    last_call: (crate::base::time::Time, crate::base::ids::ReplicaId),
}

impl Default for Coverage {
    #[cfg_attr(vopr_edges, allow(clippy::large_stack_arrays))]
    fn default() -> Self {
        Coverage {
            counted: true,
            goal: None,
            calls: calls::Calls::default(),
            reached: Vec::new(),
            moments: Vec::new(),
            now: Moment::default(),
            step: CoveredStep::default(),
            bits: Box::new([0; MAP_SIZE / 64]),
            pairs: Box::new([0; FACTS_MAX]),
            liars: ReplicaSet::default(),
            started: false,
            words: [NO_WORD; REPLICAS_MAX],
            members: [0; GROUPS],
            cluster: 0,
            logs: 0,
            sent: 0,
            moved: [0; REPLICAS_MAX],
            newest: [[0; REPLICAS_MAX]; REPLICAS_MAX],
            diverged: [u64::MAX; REPLICAS_MAX],
            view_max: 0,
            committed: 0,
            committed_in: 0,
            causes: [Cause::default(); CAUSES],
            cause_next: 0,
            furthest: [0; WAYPOINTS.len()],
            crashes_in_a_row: [0; REPLICAS_MAX],
            derived: Vec::new(),
            lied_to: (0, 0),
            #[cfg(vopr_edges)]
            last_call: Default::default(),
        }
    }
}

impl Coverage {
    /// Resets everything for a new run.
    pub fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        debug_assert!(usize::from(config.cluster.replicas) <= REPLICAS_MAX);
        for slot in self.reached.drain(..) {
            self.bits[slot as usize / 64] = 0;
        }
        self.moments.clear();
        self.pairs.fill(0);
        self.calls = calls::Calls::default();
        (self.now, self.step) = Default::default();
        self.liars = liars;
        self.started = false;
        self.words = [NO_WORD; REPLICAS_MAX];
        self.members = [0; GROUPS];
        self.cluster = 0;
        (self.logs, self.sent) = (0, 0);
        self.moved = [0; REPLICAS_MAX];
        self.newest = [[0; REPLICAS_MAX]; REPLICAS_MAX];
        self.diverged = [u64::MAX; REPLICAS_MAX];
        self.view_max = 0;
        self.committed = 0;
        self.committed_in = 0;
        self.causes = [Cause::default(); CAUSES];
        self.cause_next = 0;
        self.furthest = [0; WAYPOINTS.len()];
        self.crashes_in_a_row = [0; REPLICAS_MAX];
        self.derived.clear();
        self.lied_to = (0, 0);
        self.goal.iter_mut().for_each(|goal| goal.reset());
    }

    /// Counts one observation toward the goal, if there is one. `cluster_view` has not applied it yet.
    #[inline]
    pub(crate) fn observe_for_goal(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        if let Some(goal) = &mut self.goal {
            goal.observe(seen, cluster_view);
            (self.now.at, self.now.replica) = (seen.at, seen.who.replica());
            self.mark_goal();
        }
    }

    fn mark_goal(&mut self) {
        if let Some(goal) = &self.goal {
            self.mark(slot_of_waypoint(GOAL, goal.share(&self.furthest)));
        }
    }

    /// Counts one observation. `cluster_view` has applied it already.
    #[inline]
    pub fn observe(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        if self.counted {
            self.step.observe(seen);
            if !seen.what.is_one_of(IGNORED) {
                self.take_in(seen, cluster_view);
            }
        }
    }

    /// A replica has handled this event, or crashes in it. `unsynced` returns a bit for each zone of its disk with unsynced writes.
    #[inline]
    pub(crate) fn step_ends(&mut self, id: ReplicaId, at: Time, event: u64, unsynced: impl FnOnce() -> u8) {
        if let Some(step) = self.step.word(event, unsynced) {
            (self.now.at, self.now.replica) = (at, Some(id));
            self.hashed(STEPS, step ^ u64::from(acting(self.words[id.index()])));
            if self.lied_to.0 == event {
                self.lies_handled(self.lied_to.1);
            }
        }
    }

    /// These facts hold after a step of this replica. A fact alone counts as a pair with itself.
    pub(crate) fn pairs_hold(&mut self, facts: Facts, (at, id): (Time, ReplicaId)) {
        const { assert!(FACTS_MAX * (FACTS_MAX + 1) / 2 <= REPLICAS.size as usize) };
        (self.now.at, self.now.replica) = (at, Some(id));
        let mut up_to_it = 0;
        for fact in each_fact(facts) {
            up_to_it |= 1 << fact;
            let new = up_to_it & !self.pairs[fact];
            self.pairs[fact] |= new;
            for other in each_fact(new) {
                // The map has a fixed size, so the pairs share a region with the hashed words.
                self.mark(REPLICAS.start + (fact * (fact + 1) / 2 + other) as u32);
            }
        }
    }

    /// The message with this number leaves with these derived lies.
    pub(crate) fn lies_sent(&mut self, number: u32, lies: &[Told]) {
        self.derived.extend(lies.iter().map(|told| (number, lie_word(*told))));
    }

    /// A correct replica gets the message of a liar in this event.
    pub(crate) fn lies_delivered(&mut self, number: u32, event: u64) {
        self.lied_to = (event, number);
    }

    fn lies_handled(&mut self, number: u32) {
        for place in
            self.derived.partition_point(|lie| lie.0 < number)..self.derived.partition_point(|lie| lie.0 <= number)
        {
            self.hashed(EFFECTS, self.derived[place].1 << 3 | self.step.outcome());
        }
    }

    fn take_in(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        use Observation as O;
        (self.now.at, self.now.replica) = (seen.at, seen.who.replica());
        match seen.what {
            O::Delivered { kind, .. } => {
                if let Some(id) = seen.who.replica() {
                    self.outcome(kind, id, 0, cluster_view);
                }
            }
            O::Dropped { to, kind, why } => {
                if why != DropReason::Silenced {
                    self.outcome(kind, to, OUTCOME_DROPPED + why as u32, cluster_view);
                }
            }
            O::Rejected { kind, why } => {
                if let Some(id) = seen.who.replica() {
                    self.outcome(kind, id, OUTCOME_REJECTED + why as u32, cluster_view);
                    if cluster_view.correct(id) {
                        self.effect(EFFECT_REJECTED + why as u32);
                        self.further(Waypoint::Rejections);
                    }
                }
            }
            O::Injected { fault } => {
                self.now.faults = self.now.faults.saturating_add(if fault.damages() { 10 } else { 1 });
                let role = self.fault(fault as u32, seen, cluster_view);
                self.cause((1 + fault as u32) << 4 | role);
                self.update(seen, cluster_view);
            }
            O::Lied { kind, field, how, class } => {
                let lie = (class as u32) << 24 | (kind as u32) << 16 | (field as u32) << 8 | how as u32;
                let during = cluster_view.replicas.iter().any(|replica| replica.status == Status::ViewChange);
                self.hashed(LIES, u64::from(lie) << 1 | u64::from(during));
                // With the field and the way of each lie, the map would fill with pairs that differ in nothing else.
                self.cause(1 << 31 | lie >> 16);
                self.further(Waypoint::Lies);
            }
            O::Falsified { told, .. } => self.hashed(LIES, 1 << 32 | (told.kind as u64) << 8 | told.way as u64),
            O::RoundStarted { .. } => self.update(seen, cluster_view),
            // The invariants of BFT consensus make a word of each.
            O::Signed { .. } | O::Certified { .. } | O::Decided { .. } => {}
            O::Healed => self.now.faults = u16::MAX,
            O::Retried { .. } => {
                self.further(Waypoint::Retries);
                self.effect(seen.what.kind() as u32);
            }
            O::Appended { op, .. } => {
                if let Some(id) = seen.who.replica() {
                    self.appended(id, op, cluster_view);
                    self.update(seen, cluster_view);
                    // A log that is being loaded counts when it is complete.
                    if !cluster_view.replicas[id.index()].loading {
                        self.relate_logs(cluster_view);
                    }
                }
            }
            O::Committed { op, .. } => {
                self.update(seen, cluster_view);
                // The first replica that commits it.
                if op == cluster_view.committed.len() as u64 {
                    self.relate_logs(cluster_view);
                }
            }
            O::PropertyReached { property } | O::PropertyBroken { property } => {
                self.hashed(PROPERTIES, property_word(property) ^ u64::from(seen.what.kind() as u8));
            }
            O::Custom { what } => self.hashed(PROPERTIES, text_word(&[what.name])),
            O::PropertyImproved { property, value } => {
                self.hashed(PROPERTIES, property_word(property) ^ progress(property, value) as u64);
            }
            _ => self.notable(seen, cluster_view),
        }
    }

    /// Counts a word of a system that reports no log, in the slots that it leaves unused.
    pub(crate) fn own_word(&mut self, word: u64) {
        if self.counted {
            self.hashed(LOGS, word);
        }
    }

    /// Counts a word that a replica of a deployment has reported at this time.
    pub(crate) fn signal(&mut self, (at, id): (Time, ReplicaId), signal: Signal, word: u64) {
        if self.counted {
            (self.now.at, self.now.replica) = (at, Some(id));
            let region = match signal {
                Signal::Code => LOGS,
                Signal::LogLine => REPLICAS,
                Signal::Election => TRANSITIONS,
                Signal::File => STEPS,
            };
            self.hashed(region, word);
        }
    }

    /// A replica receives the message with this number.
    #[inline]
    pub(crate) fn arrives(&mut self, from: ReplicaId, to: ReplicaId, number: u32, kind: MessageKind, by: &ClusterView) {
        let newest = &mut self.newest[to.index()][from.index()];
        let late = u32::from(number < *newest)
            | u32::from(number < self.moved[from.index()]) << 1
            | u32::from(number < self.moved[to.index()]) << 2;
        *newest = number.max(*newest);
        if late > 0 && self.counted {
            let role = role(&by.replicas[to.index()]);
            self.mark(LATE.start + ((late - 1) * ROLES + role) * MessageKind::ALL.len() as u32 + kind as u32);
        }
    }

    /// The slots that the run reached, each once, in the order of discovery.
    pub fn reached(&self) -> &[u32] {
        &self.reached
    }

    /// When and where the run reached each of these slots.
    pub fn moments(&self) -> &[Moment] {
        &self.moments
    }

    /// Counts a rare observation: it changes the replica's state, and is an effect of recent faults and lies.
    fn notable(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        use Observation as O;
        let waypoint = match seen.what {
            O::ViewChangeStarted { .. } => Some(Waypoint::ViewChanges),
            O::Crashed => Some(Waypoint::Crashes),
            O::Recovered { .. } => Some(Waypoint::Recoveries),
            O::Truncated { .. } => Some(Waypoint::Truncations),
            O::Repaired { .. } => Some(Waypoint::Repairs),
            O::Damaged { .. } => Some(Waypoint::Damaged),
            O::Checkpointed { .. } => Some(Waypoint::Checkpoints),
            O::StateInstalled { .. } => Some(Waypoint::Transfers),
            O::Reconfigured { .. } => Some(Waypoint::Reconfigurations),
            O::SessionEvicted { .. } => Some(Waypoint::Evictions),
            O::RepairRequested { from, to, .. } => {
                self.reach(Waypoint::RepairRange, to.saturating_sub(from).saturating_add(1));
                None
            }
            _ => None,
        };
        if let Some(waypoint) = waypoint {
            self.further(waypoint);
        }
        if let Some(id) = seen.who.replica() {
            match seen.what {
                O::Truncated { op } => {
                    if self.diverged[id.index()] > op {
                        self.diverged[id.index()] = u64::MAX;
                    }
                    self.reach(Waypoint::Truncated, (cluster_view.committed.len() as u64).saturating_sub(op));
                    self.count_copies(cluster_view);
                }
                O::Loading => self.diverged[id.index()] = u64::MAX,
                O::Crashed => {
                    self.crashes_in_a_row[id.index()] += 1;
                    self.reach(Waypoint::CrashesInARow, self.crashes_in_a_row[id.index()]);
                }
                O::StatusChanged { status: Status::Normal, .. } => self.crashes_in_a_row[id.index()] = 0,
                _ => {}
            }
            let moves = matches!(
                seen.what,
                O::StatusChanged { .. } | O::ViewStarted { .. } | O::ViewChangeStarted { .. } | O::Crashed
            );
            if moves {
                self.moved[id.index()] = self.sent;
            }
            self.update(seen, cluster_view);
            if moves || matches!(seen.what, O::Truncated { .. } | O::StateInstalled { .. } | O::Recovered { .. }) {
                self.relate_logs(cluster_view);
            }
            // The cluster's state already contains the start of a view and other changes of status.
            if cluster_view.correct(id) && !matches!(seen.what, O::StatusChanged { .. } | O::Repaired { .. }) {
                self.effect(seen.what.kind() as u32);
            }
        }
    }

    fn appended(&mut self, id: ReplicaId, op: u64, cluster_view: &ClusterView) {
        self.reach(Waypoint::Log, op);
        let replica = &cluster_view.replicas[id.index()];
        if let (Some(own), Some(committed)) = (replica.entry(op), cluster_view.committed_at(op))
            && own.entry != committed.entry
        {
            let diverged = &mut self.diverged[id.index()];
            *diverged = (*diverged).min(op);
        }
    }

    /// Updates one replica's word after an observation that may have changed its state.
    fn update(&mut self, seen: &Seen, cluster_view: &ClusterView) {
        let before = self.cluster;
        if !self.started || cluster_view.view_max != self.view_max || cluster_view.committed.len() != self.committed {
            self.update_all(cluster_view);
        } else if let Some(id) = seen.who.replica() {
            self.make_words(id, cluster_view);
        }
        if self.cluster != before {
            self.mark(CLUSTERS.start + self.cluster);
        }
    }

    /// Recomputes all replicas' words, after the committed log or the highest view has grown.
    fn update_all(&mut self, cluster_view: &ClusterView) {
        for (index, replica) in cluster_view.replicas.iter().enumerate() {
            for op in self.committed as u64 + 1..=cluster_view.committed.len() as u64 {
                if let (Some(own), Some(committed)) = (replica.entry(op), cluster_view.committed_at(op))
                    && own.entry != committed.entry
                {
                    self.diverged[index] = self.diverged[index].min(op);
                }
            }
        }
        self.started = true;
        if cluster_view.committed.len() > self.committed {
            (self.committed, self.committed_in) = (cluster_view.committed.len(), cluster_view.view_max);
        }
        self.view_max = cluster_view.view_max;
        self.reach(Waypoint::ViewsWithoutCommit, self.view_max - self.committed_in);
        self.reach(Waypoint::Views, cluster_view.view_max);
        self.reach(Waypoint::Committed, cluster_view.committed.len() as u64);
        for index in 0..cluster_view.replicas.len() {
            self.make_words(ReplicaId(index as u8), cluster_view);
        }
    }

    fn relate_logs(&mut self, cluster_view: &ClusterView) {
        let logs = logs::relation(cluster_view);
        if logs != std::mem::replace(&mut self.logs, logs) {
            self.hashed(LOGS, logs);
        }
    }

    /// After a replica has lost entries: how many replicas lack the last committed one.
    fn count_copies(&mut self, cluster_view: &ClusterView) {
        let op = cluster_view.committed.len() as u64;
        if let Some(committed) = cluster_view.committed_at(op) {
            let has = |replica: &&ReplicaView| replica.entry(op).is_some_and(|own| own.entry == committed.entry);
            let copies = cluster_view.replicas.iter().filter(has).count();
            self.reach(Waypoint::MissingCopies, (cluster_view.replicas.len() - copies) as u64);
        }
    }

    fn make_words(&mut self, id: ReplicaId, cluster_view: &ClusterView) {
        let replica = &cluster_view.replicas[id.index()];
        let diverged = self.diverged[id.index()] != u64::MAX;
        let lag = (cluster_view.committed.len() as u64).saturating_sub(replica.commit);
        let fine = fine(id, cluster_view, diverged, lag, self.liars.has(id));
        let old_fine = std::mem::replace(&mut self.words[id.index()], fine);
        if old_fine != fine {
            self.hashed(REPLICAS, u64::from(fine));
        }
        if replica.up && !replica.loading {
            self.reach(Waypoint::Lag, lag);
        }
        if old_fine == fine {
            return;
        }
        let (mut left, mut joined) = (0, groups(fine));
        if old_fine != NO_WORD {
            let (old, new) = (coarse(old_fine), coarse(fine));
            if old != new {
                self.hashed(TRANSITIONS, u64::from(old) << 32 | u64::from(new) << 8 | u64::from(phase(cluster_view)));
            }
            left = groups(old_fine);
        }
        (left, joined) = (left & !joined, joined & !left);
        if left | joined != 0 {
            for (group, members) in self.members.iter_mut().enumerate() {
                *members = *members + (joined >> group & 1) as u8 - (left >> group & 1) as u8;
            }
            let there = (0..)
                .zip(&self.members[DOWN + 1..])
                .fold(0, |key, (group, members)| key | u32::from(*members > 0) << group);
            self.cluster = 3 * there + u32::from(self.members[DOWN].min(2));
        }
    }

    fn outcome(&mut self, kind: MessageKind, receiver: ReplicaId, outcome: u32, cluster_view: &ClusterView) {
        let Some(replica) = cluster_view.replicas.get(receiver.index()) else { return };
        self.mark(
            OUTCOMES.start + (role(replica) * OUTCOME_COUNT + outcome) * MessageKind::ALL.len() as u32 + kind as u32,
        );
    }

    /// Counts a fault, with the state of the replica that it hit.
    fn fault(&mut self, fault: u32, seen: &Seen, cluster_view: &ClusterView) -> u32 {
        let phase = phase(cluster_view);
        let hit = seen.who.replica().and_then(|id| cluster_view.replicas.get(id.index()));
        let role = match hit {
            None => 0,
            Some(replica) if !replica.up => 1,
            Some(replica) if replica.primary => 2,
            Some(replica) => 3 + replica.status as u32,
        };
        self.hashed(FAULTS, u64::from(fault << 16 | role << 8 | phase));
        role
    }

    fn cause(&mut self, code: u32) {
        // A repeated lie takes up one cause, not all of them.
        if self.causes.iter().all(|cause| cause.code != code) {
            self.causes[self.cause_next] = Cause { code, followed: 0 };
            self.cause_next = (self.cause_next + 1) % CAUSES;
        }
    }

    fn effect(&mut self, effect: u32) {
        for index in 0..CAUSES {
            let Cause { code, followed } = self.causes[index];
            if code != 0 && followed >> effect & 1 == 0 {
                self.causes[index].followed |= 1 << effect;
                self.hashed(EFFECTS, u64::from(code) << 8 | u64::from(effect));
            }
        }
    }

    /// The run came so near to a violation.
    #[cold]
    pub(crate) fn near(&mut self, (invariant, share): (Waypoint, u64)) {
        if self.counted {
            self.reach(invariant, share);
        }
    }

    /// The run got one further.
    fn further(&mut self, waypoint: Waypoint) {
        self.reach(waypoint, self.furthest[waypoint as usize] + 1);
    }

    /// The run got as far as `value`.
    fn reach(&mut self, waypoint: Waypoint, value: u64) {
        if value > self.furthest[waypoint as usize] {
            self.furthest[waypoint as usize] = value;
            self.mark(slot_of_waypoint(waypoint as usize, step(value)));
            self.mark_goal();
        }
    }

    fn hashed(&mut self, region: Region, key: u64) {
        self.mark(region.start + (((mix(key) >> 32) * u64::from(region.size)) >> 32) as u32);
    }

    #[inline]
    fn mark(&mut self, slot: u32) {
        let (word, bit) = (slot as usize / 64, 1 << (slot % 64));
        if self.bits[word] & bit == 0 {
            self.bits[word] |= bit;
            self.reached.push(slot);
            self.moments.push(self.now);
        }
    }
}

/// The status of a replica, and whether it is the primary: a number below [`ROLES`].
fn role(replica: &ReplicaView) -> u32 {
    let status = if replica.up { replica.status as u32 } else { 3 };
    status << 1 | u32::from(replica.primary)
}

/// A bijection in which every input bit reaches every output bit.
fn mix(mut word: u64) -> u64 {
    word = word.wrapping_add(0x9E37_79B9_7F4A_7C15);
    word = (word ^ word >> 30).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ word >> 27).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ word >> 31
}

#[cfg(test)]
mod tests;
