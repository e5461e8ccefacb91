//! Facts about the replica that has just taken a step: what it did, and how it compares with the others.
//!
//! The search goes on from the moments at which a rare pair or triple of facts holds. All facts of a moment together would
//! nearly always be new, and so would hide the one that is rare. No fact is there for a particular bug.

use std::cmp::Ordering;

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::config::membership::Configuration;
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::plan::round::RoundStep;
use crate::protocol::kinds;
use crate::protocol::observation::{MessageKind, Observation, Seen, Status};

/// The steps that a sound cluster seldom takes.
const RARE: [(RoundStep, u128); 10] = [
    (RoundStep::ViewStarted, kinds::VIEW_STARTED),
    (RoundStep::Recovered, kinds::RECOVERED),
    (RoundStep::Repaired, kinds::REPAIRED),
    (RoundStep::Checkpointed, kinds::CHECKPOINTED),
    (RoundStep::ConfigurationAppended, kinds::CONFIGURATION_APPENDED),
    (RoundStep::Reconfigured, kinds::RECONFIGURED),
    (RoundStep::Truncated, kinds::TRUNCATED),
    (RoundStep::StateTransferStarted, kinds::STATE_TRANSFER_STARTED),
    (RoundStep::StateInstalled, kinds::STATE_INSTALLED),
    (RoundStep::Damaged, kinds::DAMAGED),
];
/// The other notable steps.
const USUAL: [(RoundStep, u128); 7] = [
    (RoundStep::Appended, kinds::APPENDED),
    (RoundStep::Acknowledged, kinds::ACKNOWLEDGED),
    (RoundStep::Committed, kinds::COMMITTED),
    (RoundStep::ViewChangeStarted, kinds::VIEW_CHANGE_STARTED),
    (RoundStep::Voted, kinds::VOTED),
    (RoundStep::RepairRequested, kinds::REPAIR_REQUESTED),
    (RoundStep::LogDropped, kinds::LOG_DROPPED),
];
/// What else a replica may report in a step.
const OTHER_REPORTS: [u128; 8] = [
    kinds::REJECTED,
    kinds::MISREAD,
    kinds::ABDICATED | kinds::COMMIT_STALLED,
    kinds::VIEW_CHANGE_WANTED,
    kinds::SESSION_EVICTED,
    kinds::SCRUB_FOUND | kinds::SCRUB_REPAIRED,
    kinds::RECONFIGURATION_REFUSED,
    kinds::RETIRED,
];
/// The messages whose arrival and whose sending are facts.
const MESSAGES: [MessageKind; 11] = [
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Commit,
    MessageKind::StartViewChange,
    MessageKind::DoViewChange,
    MessageKind::StartView,
    MessageKind::RequestStartView,
    MessageKind::Repair,
    MessageKind::RequestState,
    MessageKind::State,
    MessageKind::RecoveryResponse,
];
/// Groups of the zones of a disk, as bits. Systems put their logs, superblocks and checkpoints at like places.
const ZONES: [u8; 4] = [0b1, 0b1110_0010, 0b1100, 0b1_0000];

/// A set of facts, one bit each.
pub type Facts = u128;
/// No more facts fit into a set, with room to shift it.
pub const FACTS_MAX: usize = 127;

/// The numbers of the facts in a set, from the lowest.
pub fn each_fact(mut facts: Facts) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (facts != 0).then(|| facts.trailing_zeros() as usize)?;
        facts &= facts - 1;
        Some(lowest)
    })
}

/// A step in a round, and the facts that held after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FactsAt {
    /// The facts.
    pub facts: Facts,
    /// The index of the round among the actions of the case.
    pub action: u16,
    /// With these in the place of its own, the round would end just after the step.
    pub until: RoundStep,
    /// See `until`.
    pub count: u8,
    /// Whether the step is a rare one.
    pub is_rare: bool,
}

/// A set of kinds of steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct RoundSteps(u32);

impl RoundSteps {
    pub(crate) fn has(self, step: RoundStep) -> bool {
        self.0 >> step as u32 & 1 == 1
    }

    fn add_if(&mut self, step: RoundStep, condition: bool) {
        self.0 |= u32::from(condition) << step as u32;
    }

    /// Its kinds, the rarest last.
    pub(crate) fn iter(self) -> impl Iterator<Item = RoundStep> {
        each_fact(self.0.into()).map(|place| RoundStep::ALL[place])
    }
}

/// What the replica did in one event.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SiteKinds {
    pub replica: Option<ReplicaId>,
    kinds: u128,
    /// The kinds of the messages that it sent, one bit each.
    sent: u32,
    /// The message that it received.
    received: Option<MessageKind>,
    sender: Option<ReplicaId>,
    /// Whether that message carried a lie, and whether a liar runs twice. No observation of the step says so.
    pub is_lied_to: bool,
    pub has_twins: bool,
}

impl SiteKinds {
    #[inline]
    pub(crate) fn observe(&mut self, seen: &Seen) {
        // The world reports these, and of any replica.
        if seen.what.is_one_of(kinds::DROPPED | kinds::CONDITIONS) {
            return;
        }
        self.replica = seen.who.replica().or(self.replica);
        self.kinds |= 1 << seen.what.kind();
        match seen.what {
            Observation::Sent { kind, .. } => self.sent |= 1 << kind as u32,
            Observation::Delivered { kind, from } => {
                self.received = Some(kind);
                self.sender = Some(from);
            }
            _ => {}
        }
    }

    /// The last of the kinds of messages that it sent.
    pub(crate) fn last_sent(&self) -> Option<MessageKind> {
        self.sent.checked_ilog2().map(|place| MessageKind::ALL[place as usize])
    }

    /// The kinds of steps that the event counts as.
    pub(crate) fn steps(&self) -> RoundSteps {
        let mut steps = RoundSteps::default();
        steps.add_if(RoundStep::StateArrived, self.received == Some(MessageKind::State));
        for (step, kinds) in RARE {
            steps.add_if(step, self.kinds & kinds != 0);
        }
        steps.add_if(RoundStep::Rare, steps.0 != 0);
        for (step, kinds) in USUAL {
            steps.add_if(step, self.kinds & kinds != 0);
        }
        steps.add_if(RoundStep::Notable, steps.0 != 0);
        steps.add_if(RoundStep::Sent, self.sent != 0);
        steps
    }
}

/// What a replica has been through since its disk was last up to date.
#[derive(Clone, Copy, Debug, Default)]
struct Recent {
    steps: RoundSteps,
    has_lost_writes: bool,
    has_taken_a_lie: bool,
}

/// Finds the facts of each step.
#[derive(Clone, Debug, Default)]
pub(crate) struct FactFinder {
    recent: [Recent; REPLICAS_MAX],
}

/// Numbers the facts in the order in which they are stated.
#[derive(Default)]
struct Stated {
    facts: Facts,
    count: usize,
}

impl Stated {
    #[inline]
    fn state<const N: usize>(&mut self, facts: [bool; N]) {
        let bits = (0..N).fold(0, |bits, place| bits | u32::from(facts[place]) << place);
        self.facts |= Facts::from(bits) << self.count;
        self.count += N;
    }
}

impl FactFinder {
    /// A replica crashes. `unsynced` has a bit for each zone of its disk with unsynced writes.
    pub(crate) fn crashes(&mut self, id: ReplicaId, unsynced: u8) {
        self.recent[id.index()].has_lost_writes |= unsynced != 0;
    }

    /// The facts after a step of this replica.
    pub(crate) fn after(
        &mut self,
        id: ReplicaId,
        (site_kinds, steps): (&SiteKinds, RoundSteps),
        unsynced: u8,
        cluster: &ClusterView,
    ) -> Facts {
        let recent = &mut self.recent[id.index()];
        let mut stated = Stated::default();
        stated.state(RARE.map(|(step, _)| steps.has(step)));
        stated.state(USUAL.map(|(step, _)| steps.has(step)));
        stated.state(OTHER_REPORTS.map(|kinds| site_kinds.kinds & kinds != 0));
        stated.state([
            site_kinds.sender.is_some_and(|sender| cluster.liars.has(sender)),
            site_kinds.is_lied_to,
            site_kinds.has_twins,
        ]);
        stated.state(MESSAGES.map(|kind| site_kinds.received == Some(kind)));
        stated.state(MESSAGES.map(|kind| site_kinds.sent >> kind as u32 & 1 == 1));
        stated.state(RARE.map(|(step, _)| recent.steps.has(step)));
        stated.state([recent.steps.has(RoundStep::StateArrived), recent.has_lost_writes, recent.has_taken_a_lie]);
        stated.state(ZONES.map(|zones| unsynced & zones != 0));

        let is_settled = steps.has(RoundStep::Acknowledged) && !steps.has(RoundStep::Rare) && unsynced == 0;
        if is_settled {
            *recent = Recent::default();
        } else {
            recent.steps.0 |= steps.0;
        }
        recent.has_taken_a_lie |= site_kinds.is_lied_to && site_kinds.kinds & kinds::REJECTED == 0;

        let replica = Member::of(id, cluster);
        stated.state(replica.role(cluster));
        stated.state(replica.log(cluster));
        stated.state(replica.membership(cluster));
        let mut of_any_other = [false; _];
        for other in (0..cluster.replicas.len() as u8).map(ReplicaId).filter(|other| *other != id) {
            let facts = replica.beside(&Member::of(other, cluster), cluster);
            of_any_other = std::array::from_fn(|place| of_any_other[place] | facts[place]);
        }
        stated.state::<BESIDE>(of_any_other);
        debug_assert!(stated.count <= FACTS_MAX);
        stated.facts
    }
}

/// The number of facts that compare a replica with another one.
const BESIDE: usize = 19;

/// A replica, with the configuration that its log has.
struct Member<'a> {
    id: ReplicaId,
    state: &'a ReplicaView,
    members: Configuration,
}

impl<'a> Member<'a> {
    fn of(id: ReplicaId, cluster: &'a ClusterView) -> Self {
        let state = &cluster.replicas[id.index()];
        Member { id, state, members: cluster.configuration(state) }
    }

    fn role(&self, cluster: &ClusterView) -> [bool; 9] {
        let state = self.state;
        [
            state.primary,
            state.status == Status::ViewChange,
            state.status == Status::Recovering,
            state.view < cluster.view_max,
            state.view > cluster.view_max.saturating_add(1),
            state.damaged,
            state.lost,
            state.replaced,
            !cluster.liars.is_empty(),
        ]
    }

    fn log(&self, cluster: &ClusterView) -> [bool; 8] {
        let (state, log, committed) = (self.state, self.state.held(), &cluster.committed);
        let last_view = log.last().map_or(0, |entry| entry.view);
        let last_shared = log.len().min(committed.len()).checked_sub(1);
        [
            last_view > state.view,
            last_view == state.view,
            log.len() < committed.len(),
            log.len() > committed.len(),
            last_shared.is_some_and(|place| log[place].entry != committed[place].entry),
            state.commit < committed.len() as u64,
            state.commit == 0,
            state.commit == state.op(),
        ]
    }

    fn membership(&self, cluster: &ClusterView) -> [bool; 8] {
        let members = &self.members;
        [
            members.op < cluster.decided.op,
            members.op > cluster.decided.op,
            members.op > self.state.commit,
            members.is_joint(),
            !members.has(self.id),
            !cluster.is_member(self.id),
            members.new.len() == 1,
            members.new.len() == 2,
        ]
    }

    fn beside(&self, other: &Member<'_>, cluster: &ClusterView) -> [bool; BESIDE] {
        let (own, their) = (self.state, other.state);
        let last_of_both = own.held().iter().zip(their.held()).next_back();
        let fork = last_of_both.filter(|(own, their)| own.entry != their.entry).map(|(a, b)| a.view.cmp(&b.view));
        let leads = their.leads();
        [
            fork == Some(Ordering::Less),
            fork == Some(Ordering::Equal),
            fork == Some(Ordering::Greater),
            leads && their.view < own.view,
            leads && their.view > own.view,
            leads && their.view == own.view && their.op() < own.op(),
            leads && cluster.liars.has(other.id),
            their.status == Status::Normal && their.view < own.view,
            their.held().last().is_some_and(|last| last.view > their.view),
            their.damaged || their.lost,
            own.op() < their.dropped,
            their.op() < own.dropped,
            other.members.op > self.members.op,
            other.members.op < self.members.op,
            other.members.op == self.members.op && other.members != self.members,
            other.members.has(self.id) && !self.members.has(self.id),
            self.members.has(other.id) && !other.members.has(other.id),
            self.members.has(other.id) && !other.members.has(self.id),
            self.members.members().and(other.members.members()).is_empty(),
        ]
    }
}

impl ReplicaView {
    /// Whether it runs as the primary of a view that has started.
    pub(crate) fn leads(&self) -> bool {
        self.up && self.primary && self.status == Status::Normal
    }
}
