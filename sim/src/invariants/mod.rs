//! The invariants: one file each, incremental, checked at every observation. `Checkers` calls each invariant for the
//! kinds of observations in its `INTERESTS`.
//!
//! Only correct replicas and clients are checked, never the state of a liar. Checks continue after a violation, since
//! it may be outside the fault model in this run. If one observation breaks several invariants, the first in `invariants!`
//! is reported. So a more specific invariant precedes a more general one.

pub mod bft;
pub mod check_filter;
pub mod clients;
pub mod clocks;
pub mod diagnosis;
pub mod disks;
mod evidence;
pub mod guarantees;
#[cfg(test)]
mod harness;
pub mod ignored;
mod migrate;
pub mod needs;
pub mod number_classes;
pub mod own;
pub mod process;
pub mod progress;
pub mod replication;
mod support;
mod wrong_steps;

pub use own::OwnInvariant;
pub use support::witness::{RequestId, witness};
pub use support::{Context, Finish, Invariant, Violation};

use educe::Educe;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::own_workload::{Model, OwnWorkload};
use crate::config::spec::Config;
use crate::config::workload::{Answer, Reply, Request};
use crate::history::{Verdict, Witness};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, MessageKind, OBSERVATION_KINDS, Observation, Seen, Who};
use crate::protocol::profile::{Feature, Features, Profile};
use crate::protocol::terms::stored_name;
pub use clients::{
    applied_position_monotonic, durability, exactly_once, kernel_command_validation, linearizability,
    message_deduplication, mvcc_visibility, session_eviction, tenant_isolation,
};
pub use clocks::{clock_offset_detection, commit_timestamp_order};
pub use disks::{corruption_detection, scrub_completeness, scrub_rate, scrub_repair};
use evidence::Evidence;
use ignored::Ignored;
use own::OwnInvariants;
pub use process::{message_authentication, no_panic, property, resource_limits};
pub use progress::{
    availability, keeping_up, livelock, liveness, needless_view_change, primary_abdication, repair_budget,
    repair_efficiency,
};
pub use replication::{
    commit_quorum, hash_chain, log_consistency, reconfiguration_safety, state_transfer, view_monotonic, view_quorum,
    vsr_agreement, vsr_prefix_property, vsr_recovery_safety, vsr_view_change_safety,
};
use support::history::History;
use support::{Answered, Nearness, Syncs, kinds};

/// An entry of the table of invariants.
struct Judged {
    name: &'static str,
    sentence: &'static str,
    interests: u128,
    messages: &'static [MessageKind],
    absence: bool,
    promised: fn(&Config, ReplicaSet) -> bool,
}

impl Judged {
    const fn of<I: Invariant>() -> Self {
        Judged {
            name: I::NAME,
            sentence: I::SENTENCE,
            interests: I::INTERESTS,
            messages: I::MESSAGES,
            absence: I::ABSENCE,
            promised: I::promised,
        }
    }
}

/// Declares the invariants, each by its module and its type.
macro_rules! invariants {
    ($($module:ident: $type:ident,)*) => {
        /// The files of the invariants, without the extension.
        const MODULES: &[&str] = &[$(stringify!($module)),*];
        const COUNT: usize = MODULES.len();

        /// The invariants, in the order in which they are checked.
        const JUDGED: [Judged; COUNT] = [$(Judged::of::<$module::$type>()),*];

        /// The state of all invariants.
        #[derive(Debug, Default, Educe)]
        #[educe(Clone)]
        struct Each {
            $($module: $module::$type,)*
        }

        impl Each {
            fn reset(&mut self, config: &Config, liars: ReplicaSet) {
                $(self.$module.reset(config, liars);)*
            }
        }

        /// Calls one invariant: the i-th is that of `JUDGED[i]`.
        const OBSERVE: [fn(&mut Each, &Context<'_>) -> Option<Box<Violation>>; COUNT] =
            [$(|each, context| each.$module.observe(context)),*];
    };
}

invariants! {
    resource_limits: ResourceLimits,
    message_authentication: MessageAuthentication,
    view_monotonic: ViewMonotonic,
    view_quorum: ViewQuorum,
    commit_quorum: CommitQuorum,
    vsr_agreement: VsrAgreement,
    vsr_prefix_property: VsrPrefixProperty,
    vsr_view_change_safety: ViewChangeSafety,
    vsr_recovery_safety: VsrRecoverySafety,
    hash_chain: HashChain,
    log_consistency: LogConsistency,
    applied_position_monotonic: AppliedPositionMonotonic,
    tenant_isolation: TenantIsolation,
    mvcc_visibility: MvccVisibility,
    kernel_command_validation: KernelCommandValidation,
    session_eviction: SessionEviction,
    exactly_once: ExactlyOnce,
    message_deduplication: MessageDeduplication,
    durability: Durability,
    linearizability: Linearizability,
    commit_timestamp_order: CommitTimestampOrder,
    clock_offset_detection: ClockOffsetDetection,
    scrub_completeness: ScrubCompleteness,
    scrub_rate: ScrubRate,
    scrub_repair: ScrubRepair,
    corruption_detection: CorruptionDetection,
    repair_budget: RepairBudget,
    repair_efficiency: RepairEfficiency,
    needless_view_change: NeedlessViewChange,
    primary_abdication: PrimaryAbdication,
    availability: Availability,
    keeping_up: KeepingUp,
    livelock: Livelock,
    state_transfer: StateTransfer,
    reconfiguration_safety: ReconfigurationSafety,
    liveness: Liveness,
    no_panic: NoPanic,
    property: Properties,
}

/// The names of all invariants, in the order in which they are checked.
pub const NAMES: &[&str] = &{
    let mut names = [""; JUDGED.len()];
    let mut judged = 0;
    while judged < JUDGED.len() {
        names[judged] = JUDGED[judged].name;
        judged += 1;
    }
    names
};

/// The description of an invariant in one sentence.
pub fn sentence(invariant: &str) -> Option<&'static str> {
    let hardening =
        (guarantees::HARDENING, "Hardening: no Byzantine message makes a correct replica panic or go on without end.");
    let mut all = JUDGED
        .iter()
        .map(|judged| (judged.name, judged.sentence))
        .chain(bft::SENTENCES)
        .chain([hardening])
        .chain(crate::workloads::INVARIANTS);
    all.find(|(name, _)| *name == invariant).map(|(_, sentence)| sentence)
}

/// The names of the invariants that only some systems with liars have, beside [`NAMES`].
pub fn under_lies() -> impl Iterator<Item = &'static str> + Clone {
    bft::SENTENCES.into_iter().map(|(name, _)| name).chain([guarantees::HARDENING])
}

/// Whether the rules of this invariant may be the places and words of panics.
pub fn has_panics(invariant: &str) -> bool {
    [no_panic::NAME, guarantees::HARDENING].contains(&invariant)
}

/// The kinds of observations that an invariant checks, as bits: bit k is `Observation::kind` k.
pub fn interests(invariant: &str) -> u128 {
    JUDGED.iter().find(|judged| judged.name == invariant).map_or(0, |judged| judged.interests)
}

/// Whether a violation of the invariant means that something does not happen: a request is not answered, a replica does
/// not recover.
pub fn is_absence(invariant: &str) -> bool {
    invariant == bft::PROGRESS || JUDGED.iter().any(|judged| judged.name == invariant && judged.absence)
}

/// Whether the step in which the invariant is found broken says something about the cause. An absence is noticed at any step,
/// and an assertion has its place in the source.
pub(crate) fn is_broken_by_a_step(invariant: &str) -> bool {
    !is_absence(invariant) && !has_panics(invariant) && invariant != property::NAME
}

/// For each kind of observation, the invariants that check it: bit i is the i-th of `JUDGED`.
const INTERESTED: [u64; OBSERVATION_KINDS] = {
    let mut table = [0; OBSERVATION_KINDS];
    let mut kind = 0;
    while kind < OBSERVATION_KINDS {
        let mut judged = 0;
        while judged < JUDGED.len() {
            if JUDGED[judged].interests >> kind & 1 == 1 {
                table[kind] |= 1 << judged;
            }
            judged += 1;
        }
        kind += 1;
    }
    table
};

/// For each kind of message, the invariants that need to know that one was sent or delivered.
const OF_MESSAGE: [u64; MessageKind::ALL.len()] = {
    let mut table = [0; MessageKind::ALL.len()];
    let mut judged = 0;
    while judged < JUDGED.len() {
        let mut place = 0;
        while place < JUDGED[judged].messages.len() {
            table[JUDGED[judged].messages[place] as usize] |= 1 << judged;
            place += 1;
        }
        judged += 1;
    }
    table
};

/// Observations of events that happen to a replica. They are applied for liars too, since a liar's links are also those
/// of others.
const DONE_TO: u128 = kinds::CONDITIONS | kinds::CRASHED | kinds::RESTARTED | kinds::PAUSED | kinds::RESUMED;

/// The number of checked observations of each kind.
#[derive(Clone, Debug)]
struct Counts([u64; OBSERVATION_KINDS]);

impl Default for Counts {
    fn default() -> Self {
        Counts([0; OBSERVATION_KINDS])
    }
}

/// All invariants of a run.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub struct Checkers {
    history: History,
    kinds: Counts,
    /// The invariants that are off in this run: bit i is the i-th of `JUDGED`.
    idle: u64,
    /// The features that the system does not have.
    missed: Features,
    /// Its profile, if it is a Raft or a Paxos, and the rules of that family.
    library: Option<Profile>,
    evidence: Option<Box<Evidence>>,
    /// The invariants of BFT consensus, for such a system.
    pub(crate) bft: Option<Box<bft::Bft>>,
    /// The syncs of the replicas, for the rules of these two.
    pub(crate) syncs: Syncs,
    /// The first known bug that the system has suspected in this run.
    suspected: Option<&'static str>,
    wrong_steps: wrong_steps::WrongSteps,
    /// The rules from which it is exempt.
    waived: Vec<String>,
    /// How many times the end of the run was checked.
    ends: u64,
    each: Each,
    own: OwnInvariants,
    /// How near the run came to a violation.
    pub(crate) nearness: Nearness,
    /// The known violations. One that is ignored hides no other that the same observation shows.
    pub(crate) ignored: Ignored,
}

impl Checkers {
    /// The invariants of this folder, and those that a system brings with it, whose clients have this workload.
    pub fn new(own: &[OwnInvariant], workload: Option<OwnWorkload>) -> Self {
        let mut checkers = Checkers { own: OwnInvariants::new(own), ..Checkers::default() };
        checkers.each.linearizability.model = Model::new(workload);
        checkers
    }

    /// The same invariants for a system with this profile. With `has_other_storage`, state outside its disk survives a crash.
    pub(crate) fn of(self, profile: &Profile, has_other_storage: bool) -> Self {
        let bft = profile.has(Feature::Bft).then(|| Box::new(bft::Bft::of(profile)));
        let uses_disk = !profile.misses(Feature::Disk) && !profile.has(Feature::Files) && !has_other_storage;
        let syncs = Syncs::new(uses_disk && (bft.is_some() || profile.family().is_some()));
        Checkers { bft, syncs, missed: profile.missed(), library: profile.family().map(|_| *profile), ..self }
    }

    /// Resets everything for a run with this configuration. The system is `exempt` from some invariants.
    pub fn reset(&mut self, config: &Config, liars: ReplicaSet, exempt: &[(&str, &str)]) {
        self.history.reset(config.cluster.sessions_max);
        self.kinds = Counts::default();
        self.ends = 0;
        self.each.reset(config, liars);
        self.own.reset(config, liars);
        self.bft.iter_mut().for_each(|bft| bft.reset(config.cluster.replicas));
        self.syncs.reset();
        self.suspected = None;
        self.wrong_steps.reset();
        // Beside a liar, a system that trusts its peers owes nothing. Whether the lies split it is still worth knowing.
        let is_trusting = self.missed.has(Feature::Liars) && !liars.is_empty();
        self.evidence =
            self.library.filter(|_| !is_trusting).and_then(|profile| Evidence::new(&profile, config).map(Box::new));
        self.waived = self.library.iter().flat_map(|_| exempt).map(|(name, _)| (*name).to_string()).collect();
        // Bounds follow from the timeouts of a library, unless it promises those of the reference protocol.
        let library = self.library.filter(|profile| !profile.has(Feature::Timeouts));
        let available = library.map(|profile| self.each.availability.of_library(config, liars, &profile));
        let abdicates = library.map(|profile| self.each.primary_abdication.of_library(config, &profile));
        let idle = |(place, judged): (usize, &Judged)| {
            let promised = match judged.name {
                name if is_trusting => Some([vsr_agreement::NAME, resource_limits::NAME].contains(&name)),
                availability::NAME => available,
                primary_abdication::NAME => abdicates,
                _ => None,
            };
            let promised = promised.unwrap_or_else(|| (judged.promised)(config, liars));
            let exempt = exempt.iter().any(|(name, _)| stored_name(name) == judged.name)
                || self.missed != Features::default() && needs::exempts(self.missed, judged.name);
            u64::from(exempt || !promised) << place
        };
        self.idle = JUDGED.iter().enumerate().map(idle).sum();
    }

    /// Checks one observation against the state before it; `cluster_view` has not applied it yet.
    #[inline]
    pub fn observe(&mut self, seen: &Seen, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        let kind = seen.what.kind();
        match seen.who {
            Who::Replica(id) if cluster_view.liars.has(id) && !seen.what.is_one_of(DONE_TO) => {
                if self.own.care(&seen.what) { self.judge_liar(seen, id, cluster_view) } else { None }
            }
            Who::Replica(id) => {
                self.kinds.0[kind] += 1;
                if !seen.what.is_one_of(livelock::TALK) {
                    self.each.livelock.changed();
                }
                let mut interested = INTERESTED[kind] & !self.idle;
                if let Observation::Sent { kind, .. } | Observation::Delivered { kind, .. } = seen.what {
                    interested &= OF_MESSAGE[kind as usize];
                }
                let is_evidence = self.evidence.is_some() && seen.what.is_one_of(evidence::INTERESTS)
                    || seen.what.is_one_of(bft::INTERESTS);
                if interested == 0 && !self.own.care(&seen.what) && !is_evidence {
                    None
                } else {
                    self.judge_replica(interested, seen, id, cluster_view)
                }
            }
            Who::World | Who::Client(_) => {
                self.kinds.0[kind] += 1;
                self.judge_client(seen, cluster_view)
            }
        }
    }

    fn judge_liar(&mut self, seen: &Seen, id: ReplicaId, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        let me = cluster_view.replicas.get(id.index())?;
        let context = Context { seen, id, me, cluster_view, history: &self.history, nearness: &self.nearness };
        let mut first = None;
        for violation in self.own.judge_liar(&context) {
            first = first.or(self.ignored.unless_known(Some(violation)));
        }
        first
    }

    fn judge_replica(
        &mut self,
        interested: u64,
        seen: &Seen,
        id: ReplicaId,
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        let me = cluster_view.replicas.get(id.index())?;
        let context = Context { seen, id, me, cluster_view, history: &self.history, nearness: &self.nearness };
        let mut first = None;
        // A system's own invariants are more specific than those of all systems.
        if self.own.care(&seen.what) {
            for violation in self.own.judge(&context) {
                first = first.or(self.ignored.unless_known(Some(violation)));
            }
        }
        let mut left = interested;
        while left != 0 {
            let violation = OBSERVE[left.trailing_zeros() as usize](&mut self.each, &context);
            left &= left - 1;
            if violation.as_ref().is_some_and(|violation| !self.is_waived(violation.rule)) {
                first = first.or(self.ignored.unless_known(violation));
            }
        }
        if let Some(evidence) = self.evidence.as_mut().filter(|_| seen.what.is_one_of(evidence::INTERESTS)) {
            for violation in evidence.observe(&context, &self.syncs).into_iter().flatten() {
                first = first.or(self.ignored.unless_known(Some(violation)));
            }
        }
        if let Some(bft) = &mut self.bft {
            for violation in bft.observe(&context, &self.syncs) {
                first = first.or(self.ignored.unless_known(violation));
            }
        }
        if seen.what.is_one_of(session_eviction::INTERESTS) {
            self.history.executed(id, &seen.what);
        }
        first
    }

    /// Notes the known bug that the code of a replica has suspected since the last call, if any.
    pub(crate) fn note_suspicion(&mut self) {
        self.suspected = self.suspected.or(properties::simulation::take_suspicion());
        self.wrong_steps.update();
    }

    /// Adds the [diagnosis] to the rule of a violation, if there is one. `has_stalled`: the heal phase is over.
    #[cold]
    pub(crate) fn diagnose(&mut self, violation: &mut Violation, has_stalled: bool, cluster_view: &ClusterView) {
        self.note_suspicion();
        self.name_overload(violation, cluster_view);
        let evidence = self.evidence.as_ref().filter(|_| has_stalled || violation.rule == availability::RULE);
        // A panic names its place, and a known entry has to match it by that place.
        let suspected = self.suspected.filter(|_| !has_panics(violation.invariant));
        // This state explains the violation in full, while a suspicion may be about a step that did no harm.
        let explained = evidence.and_then(|evidence| evidence.diagnose_ballots(violation.rule, cluster_view));
        let marked = self.wrong_steps.diagnose(violation, cluster_view).or(explained).or(suspected);
        if let Some(found) = marked.or_else(|| evidence?.diagnose(cluster_view)) {
            violation.rule = diagnosis::add(violation.rule, found);
        }
    }

    /// Whether a Raft or a Paxos does not owe this rule. It must not hide the rules of the family, which are checked last.
    #[cold]
    fn is_waived(&self, rule: &str) -> bool {
        self.library.is_some() && (needs::exempts(self.missed, rule) || self.waived.iter().any(|waived| waived == rule))
    }

    fn judge_client(&mut self, seen: &Seen, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        match seen.what {
            Observation::Answered { client, session, number, answer } => {
                let asked = self.history.find(client, session, number);
                if answer.position == 0 && self.each.linearizability.leaves_outputs {
                    self.history.answered(asked, 0);
                    self.each.availability.answered();
                    return None;
                }
                let answered = Answered { seen, cluster_view, history: &self.history, asked, answer };
                let isolation = tenant_isolation::answered(&answered);
                let durability = self.each.durability.answered(&answered);
                let linearizability = self.each.linearizability.answered(&answered);
                self.history.answered(asked, answer.position);
                self.each.availability.answered();
                let mut unless_known = |violation| self.ignored.unless_known(violation);
                unless_known(isolation).or(unless_known(durability)).or(unless_known(linearizability))
            }
            Observation::Invoked { client, session, number, operation } => {
                self.history.invoked(client, session, number, operation);
                self.evidence.iter_mut().for_each(|evidence| evidence.observe_client(seen));
                None
            }
            // Small limits make a follower slower than the bound allows.
            Observation::Injected { fault: Fault::Tuning } => {
                self.idle |= NAMES.iter().position(|name| *name == keeping_up::NAME).map_or(0, |place| 1 << place);
                None
            }
            Observation::Injected { fault: Fault::Twins } => {
                self.each.state_transfer.has_twins = true;
                None
            }
            // A custom observation of a client ends a call that has not succeeded.
            Observation::ClientCrashed { .. } | Observation::Custom { .. } => {
                let Who::Client(client) = seen.who else { return None };
                self.history.client_gave_up(client);
                self.each.availability.answered();
                None
            }
            Observation::Registering { client, .. } => {
                self.history.sessions.asks(client);
                None
            }
            Observation::SessionRegistered { client, .. } | Observation::SessionEvicted { client, .. } => {
                let told =
                    Answered { seen, cluster_view, history: &self.history, asked: None, answer: Answer::default() };
                let violation = session_eviction::told(&told);
                match seen.what {
                    Observation::SessionEvicted { .. } => self.history.client_gave_up(client),
                    _ => self.history.sessions.asks_no_more(client),
                }
                self.each.availability.answered();
                violation
            }
            Observation::Weighed { height, weights } => {
                self.bft.as_mut()?.validators.change(height, weights);
                None
            }
            Observation::Healed => {
                self.bft.iter_mut().for_each(|bft| bft.healed());
                self.each.state_transfer.healed(seen.at, cluster_view);
                self.each.scrub_completeness.healed(seen.at);
                self.each.scrub_repair.healed(seen.at);
                None
            }
            Observation::Retried { .. } => self.each.availability.retried(seen, cluster_view, &self.nearness),
            _ => None,
        }
    }

    /// Checks a message of the first replica to the second that was lost because the queue of their link is full.
    pub fn link_full(
        &self,
        link: (ReplicaId, ReplicaId),
        at: Time,
        event: u64,
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        self.each.resource_limits.link_full(link, at, event, cluster_view)
    }

    /// Checks a message of this size that a replica has just handled. `bytes_max` is the limit of the system.
    pub fn handled(&self, id: ReplicaId, at: Time, event: u64, bytes: u64, bytes_max: u64) -> Option<Box<Violation>> {
        self.each.resource_limits.handled(id, at, event, bytes, bytes_max)
    }

    /// In this event, a replica handles the message with this number.
    pub fn delivered(&mut self, number: u32, event: u64) {
        self.each.livelock.delivered(number, event);
    }

    /// A replica sends the next message. Returns whether [`Checkers::answered_again`] needs its content.
    pub fn sent(&mut self, event: u64, by_liar: bool) -> bool {
        self.each.livelock.sent(event, by_liar)
    }

    /// A client's request reaches a replica of a Raft or a Paxos.
    pub(crate) fn asked(&mut self, id: ReplicaId, request: &Request, at: Time, cluster_view: &ClusterView) {
        if self.history.is_open(request.client, request.session, request.number) {
            self.evidence.iter_mut().for_each(|evidence| evidence.asked(id, at, cluster_view));
        }
    }

    /// A replica of a Raft or a Paxos sends the next message.
    pub(crate) fn departs(
        &mut self,
        message: (ReplicaId, ReplicaId, MessageKind),
        moment: (Time, u64),
        cluster_view: &ClusterView,
    ) {
        self.evidence.iter_mut().for_each(|evidence| evidence.sent(message, moment, cluster_view));
    }

    /// The message with this number reaches a replica of a Raft or a Paxos.
    pub(crate) fn arrives(
        &mut self,
        message: (ReplicaId, ReplicaId, MessageKind),
        number: u32,
        moment: (Time, u64),
        cluster_view: &ClusterView,
    ) {
        self.evidence.iter_mut().for_each(|evidence| evidence.delivered(message, number, moment, cluster_view));
    }

    /// Checks a reply of a Raft or a Paxos as it leaves.
    pub(crate) fn replied(
        &mut self,
        id: ReplicaId,
        reply: &Reply,
        moment: (Time, u64),
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        let is_past_log = self.history.placed_at(reply.client, reply.session, reply.number).is_none();
        self.evidence.as_mut().filter(|_| is_past_log)?.replied(id, reply, moment, cluster_view)
    }

    /// Checks the last message, which belongs to a long chain of answers, by the hash of its content.
    pub fn answered_again(
        &mut self,
        content: u32,
        message: (ReplicaId, ReplicaId, MessageKind),
        at: Time,
    ) -> Option<Box<Violation>> {
        self.each.livelock.returns(content, message, at)
    }

    /// Checks what a replica did with a message whose signature is wrong: the number of its observations in this event.
    pub fn with_wrong_signature(
        &self,
        id: ReplicaId,
        at: Time,
        event: u64,
        observations: u64,
    ) -> Option<Box<Violation>> {
        self.each.message_authentication.handled(id, at, event, observations)
    }

    /// A round holds the disks or the timers of these replicas, so their scrubbers cannot keep their deadlines.
    pub(crate) fn held_up(&mut self, replicas: ReplicaSet) {
        self.each.scrub_completeness.held_up(replicas);
        self.each.scrub_repair.held_up(replicas);
    }

    /// Whether a replica has read all damage to its disk, and has had time since `settled` to repair it.
    pub(crate) fn knows_its_disk(&self, id: ReplicaId, settled: Time) -> bool {
        self.each.corruption_detection.excuses.none(id, settled)
    }

    /// Whether the cluster has converged: every request of a live client session is answered, all replicas are up and
    /// normal in one view, and all have committed and executed the same whole log.
    ///
    /// Only correct replicas and the requests sent so far count. The world calls this after the clients have stopped
    /// sending new requests. The check is cheap.
    pub fn converged(&self, cluster_view: &ClusterView) -> bool {
        liveness::missing(&self.history, cluster_view, self.missed, false).is_none()
            // A liar may be the first to decide, and to reply.
            && self.bft.as_ref().is_none_or(|bft| bft.behind(cluster_view).is_none() && self.each.durability.is_backed(cluster_view))
    }

    /// How many answers without a position in a log were explained by an order of the operations, and whether there were too many
    /// orders to decide.
    pub fn explained(&self) -> (u64, bool) {
        let search = &self.each.linearizability.any_order;
        (search.explained, search.undecided)
    }

    /// Checks the end of the run. `converged` is false if the heal phase ran out of time. Liveness and the durability
    /// of acknowledged requests are checked here.
    pub fn finish(&mut self, at: Time, event: u64, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        self.ends += 1;
        if let Some(stalled) = self.bft.as_ref().and_then(|bft| bft.finish(at, event, cluster_view)) {
            return Some(stalled);
        }
        // Which of the replicas hold the log is then up to the library.
        if cluster_view.has_stranded() {
            let missing = liveness::missing(&self.history, cluster_view, self.missed, false)?;
            return Some(Box::new(liveness::violation(&missing, at, event, &self.history, cluster_view)));
        }
        let behind = self.ignored.unless_known(self.each.state_transfer.finish(at, event, cluster_view));
        if behind.is_some() {
            return behind;
        }
        // A replica that is still behind may lack entries, so durability is only checked after convergence.
        let has_twins = self.each.state_transfer.has_twins;
        if let Some(missing) = liveness::missing(&self.history, cluster_view, self.missed, has_twins) {
            return Some(Box::new(liveness::violation(&missing, at, event, &self.history, cluster_view)));
        }
        let durability = self.ignored.unless_known(self.each.durability.finish(at, event, cluster_view));
        durability.or_else(|| self.each.scrub_completeness.finish(at, event, cluster_view))
    }

    /// Says whether only the first replica can found the cluster.
    pub(crate) fn set_founded(&mut self, is_founded: bool) {
        self.each.availability.is_founded = is_founded;
    }

    /// Whether the checker of a workload judges what clients get, instead of the model of the store.
    pub(crate) fn leave_outputs_to_a_workload(&mut self, leaves: bool) {
        self.each.linearizability.leaves_outputs = leaves;
    }

    /// The verdicts of the system's own invariants on the end of the run.
    pub(crate) fn finish_own(&mut self, end: &Finish<'_>) -> Vec<(&'static str, Verdict)> {
        self.own.finish(end)
    }

    /// The witness that one of the system's own invariants has for its violation.
    pub(crate) fn own_witness(&self, invariant: &str) -> Option<Witness> {
        self.own.witness(invariant)
    }

    /// The system's own invariants that have seen data in this run, as bits.
    pub(crate) fn own_with_data(&self) -> u64 {
        self.own.with_data()
    }

    /// How many times each invariant was checked in this run, in the order of [`NAMES`].
    pub fn checks(&self) -> Vec<u64> {
        let count = |(place, judged): (usize, &Judged)| {
            if self.idle >> place & 1 == 1 {
                return 0;
            }
            let kinds = (0..OBSERVATION_KINDS).filter(|kind| judged.interests >> kind & 1 == 1);
            let at_the_end = [durability::NAME, scrub_completeness::NAME, liveness::NAME].contains(&judged.name);
            kinds.map(|kind| self.kinds.0[kind]).sum::<u64>() + if at_the_end { self.ends } else { 0 }
        };
        JUDGED.iter().enumerate().map(count).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invariant_has_the_name_of_its_file() {
        assert_eq!(NAMES, MODULES);
    }

    #[test]
    fn the_sentence_of_an_invariant_is_the_first_of_its_file() {
        for Judged { name, sentence, .. } in JUDGED {
            let folders = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src/invariants")).unwrap();
            let files = folders.map(|folder| folder.unwrap().path().join(name).with_extension("rs"));
            let text =
                files.into_iter().find_map(|file| std::fs::read_to_string(file).ok()).expect("a file of its name");
            let lines = text.lines().map_while(|line| line.strip_prefix("//! "));
            let first = lines.collect::<Vec<_>>().join(" ");
            assert!(first.starts_with(sentence), "{name}: {first}");
        }
    }

    #[test]
    fn a_clean_run_passes_every_invariant_and_each_has_checked_something() {
        let mut script = harness::Script::clean_run();
        assert!(script.checkers.converged(&script.cluster_view));
        assert_eq!(script.finish(), None);
        let unchecked: Vec<_> = NAMES.iter().zip(script.checkers.checks()).filter(|(_, checks)| *checks == 0).collect();
        assert!(unchecked.is_empty(), "{unchecked:?}");
    }

    #[test]
    fn a_reset_forgets_everything() {
        let mut script = harness::Script::clean_run();
        script.reset();
        assert!(script.checkers.checks().iter().all(|checks| *checks == 0));
        script.replay_clean_run();
        assert_eq!(script.finish(), None);
    }

    #[test]
    fn a_liar_is_not_judged() {
        let mut script = harness::Script::with_liar(2);
        script.ok(2, Observation::Committed { op: 7, entry: 0 });
        script.ok(2, Observation::Appended { op: 9, view: 9, entry: 0, parent: 0 });
    }
}
