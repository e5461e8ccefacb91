//! The host of one replica: which events it passes to the crate, when, and how it handles the output.
//!
//! It follows the crate's own event loop: a leader's message of the current view resets the heartbeat timeout; a
//! message of the replica to itself is processed at once; a request is passed only to a replica that accepts requests.
//! The event loop arms two of the crate's timeouts. This host fires all of them.
//!
//! A spare takes no part until a change of the members adds it. The hosts that know of the change tell it the new members, as an
//! operator would, in the greeting of the crate's transport.

use std::collections::VecDeque;
use std::rc::Rc;

use kimberlite_crypto::verified::VerifiedVerifyingKey;
use kimberlite_types::{Generation, StreamId};
use kimberlite_vsr::{
    FrameDecoder, FrameEncoder, Message, MessagePayload, OpNumber, ReplicaEvent, ReplicaOutput, ReplicaState,
    ReplicaStatus, TimeoutKind,
};
use sim::base::time::SECOND;
use sim::config::model::Store;
use sim::config::spec::Cluster;
use sim::protocol::lie::LieRule;
use sim::{
    AdminCommand, Answer, BugSet, Case, ClientId, ClusterSpec, Env, IoId, IoResult, Liar, Lie, LieClass, Mark,
    MessageKind, Observation, Operation, OwnInvariant, Part, RejectReason, ReplicaId, ReplicaSet, Reply, Request,
    System, Time, TimerId, Zone,
};

use crate::kernel::{self, Kernel};
use crate::observe::Seen;
use crate::repairs::Repairs;
use crate::steps::contradiction::{contradiction, is_leaders};
use crate::steps::duties::Duties;
use crate::steps::evidence::{Evidence, Numbers, Received, Step};
use crate::steps::findings::{Facts, Marks};
use crate::steps::forgeries::Forgeries;
use crate::steps::rules::{self, Rule};
use crate::{applicable, command, marks, members, new_messages, own_lies, shapes, steps, tamper};

/// Timer: the leader's heartbeat.
const TICK: TimerId = TimerId(0);
/// Timer: the leader has been silent for too long.
const HEARTBEAT: TimerId = TimerId(1);
/// Timer: requests of the leader are not committed yet.
const PREPARE: TimerId = TimerId(2);
/// Timer: a view change takes too long.
const VIEW_CHANGE: TimerId = TimerId(3);
/// Timer: a recovery takes too long.
const RECOVERY: TimerId = TimerId(4);
/// Timer: all periodic work of the crate.
const HOUSEKEEPING: TimerId = TimerId(5);
/// Timer: the leader may have lost its quorum.
const ABDICATION: TimerId = TimerId(6);

/// A leader has to step down when it has heard no majority for so many periods of that timer.
const SILENT_PERIODS_MAX: u32 = 4;
/// An intact log is scrubbed once in so many periods of housekeeping. In each, that would take a fifth of a run's time.
const SCRUB_PERIODS: u32 = 8;

/// Wall clocks begin in the year 2023, since the crate has no times before 1970.
pub(crate) const EPOCH: u64 = 1_700_000_000 * SECOND;

/// The version of the crate.
pub(crate) const VERSION: &str = "0.9.1";

/// Starts the crate's monotonic clock, which counts from its first use in the process, at 0 in every process.
pub(crate) fn start_monotonic_clock() {
    hermetic::set_clocks(0, EPOCH);
    let _ = kimberlite_vsr::Clock::monotonic_nanos();
}

/// An applied op, with its request and the answer unless no client made its command.
type Applied = (u64, Option<(Request, Answer)>);

/// A replica of the crate, with the state of its host.
pub struct Kimberlite {
    id: ReplicaId,
    cluster: Cluster,
    /// `None` while the crate processes an event.
    state: Option<Box<ReplicaState>>,
    seen: Seen,
    evidence: Evidence,
    duties: Duties,
    wrong_steps: Marks,
    forgeries: Forgeries,
    repairs: Repairs,
    /// The rule that the replica broke in its last step.
    broken: Option<Observation>,
    /// The keys of all replicas, if one of them may lie.
    keys: Vec<VerifiedVerifyingKey>,
    /// The status and view for which the timers were last set.
    timers: Option<(ReplicaStatus, u64)>,
    stall: Stall,
    housekeepings: u32,
    /// Whether it is a spare that no change has added yet.
    waits: bool,
    /// The members that a spare was started with.
    made_with: ReplicaSet,
    /// The members of the last change that it knows of.
    wanted: ReplicaSet,
    /// The replicas that are known to run.
    started: ReplicaSet,
    /// The state machine, which executes what the kernel has applied.
    store: Store,
    applied: Vec<Applied>,
    /// Only in `kimberlite+kernel`.
    kernel: Option<Kernel>,
    /// The number of its crashes.
    crashes: u64,
}

/// What has happened to a leader since the timer of its abdication last expired.
#[derive(Default)]
struct Stall {
    /// Its view and commit number then, if ops were waiting.
    at: Option<(u64, u64)>,
    /// The senders of the messages since.
    heard: ReplicaSet,
    /// The periods in a row without a commit and without a message from a majority.
    silent: u32,
}

/// What survives a crash.
#[derive(Default)]
pub struct Left {
    /// `None` for a replica that has not run yet.
    state: Option<Box<ReplicaState>>,
    applied: Vec<Applied>,
    crashes: u64,
    kernel: Option<Kernel>,
    seen: Seen,
    duties: Duties,
    broken: Option<Observation>,
}

/// What a host sends when the crate has finished an event. A crash between two of these then hides no step from the invariants.
#[allow(clippy::large_enum_variant, reason = "nearly all are messages")]
enum Outgoing {
    Message(Message),
    Reply(Reply),
}

fn new_state(id: ReplicaId, members: ReplicaSet, cluster: &Cluster) -> Box<ReplicaState> {
    let mut config = members::config(members);
    config.max_pipeline_depth = cluster.pipeline_max.into();
    Box::new(shapes::replica(kimberlite_vsr::ReplicaId::new(id.0), config))
}

impl Kimberlite {
    fn state(&self) -> &ReplicaState {
        self.state.as_ref().expect("the crate is not at work")
    }

    fn set_clocks(env: &Env<'_, Self>) {
        hermetic::set_clocks(env.monotonic(), EPOCH.saturating_add(env.wall_clock()));
    }

    fn step(&mut self, env: &mut Env<'_, Self>, event: ReplicaEvent) {
        self.duties.before_event(self.state.as_ref().expect("the crate is not at work"), &event);
        self.work(env, None, |state| state.process(event));
    }

    /// Lets the crate process an event, and then its messages to itself. Returns whether the event had no effect.
    fn work(
        &mut self,
        env: &mut Env<'_, Self>,
        received: Option<Received<'_>>,
        work: impl FnOnce(ReplicaState) -> (ReplicaState, ReplicaOutput),
    ) -> bool {
        Self::set_clocks(env);
        self.broken = None;
        let mut outgoing = VecDeque::new();
        let before = Numbers::of(self.state());
        self.process(env, received, work, &mut outgoing);
        let ignored = outgoing.is_empty() && before == Numbers::of(self.state());
        let id = Some(self.state().replica_id());
        while let Some(own) = outgoing.iter().position(|next| matches!(next, Outgoing::Message(it) if it.to == id)) {
            if let Some(Outgoing::Message(message)) = outgoing.remove(own) {
                let (received, event) = (Received { message: &message, flaw: None }, event_of(&message));
                self.process(env, Some(received), |state| state.process(event), &mut outgoing);
            }
        }
        for next in outgoing {
            match next {
                Outgoing::Reply(reply) => env.reply(reply),
                Outgoing::Message(message) => match message.to {
                    None => env.broadcast(&Rc::new(message)),
                    Some(to) => env.send(ReplicaId(to.as_u8()), Rc::new(message)),
                },
            }
        }
        self.set_timers(env);
        ignored
    }

    /// Makes one step of the crate, judges and reports it, and executes what it applied.
    fn process(
        &mut self,
        env: &mut Env<'_, Self>,
        received: Option<Received<'_>>,
        work: impl FnOnce(ReplicaState) -> (ReplicaState, ReplicaOutput),
        outgoing: &mut VecDeque<Outgoing>,
    ) {
        let mut boxed = self.state.take().expect("the crate is not at work");
        let before = Numbers::of(&boxed);
        if let Some(received) = received {
            self.duties.before_message(&boxed, received.message);
            self.wrong_steps.before(self.id, before, received);
        }
        let output;
        (*boxed, output) = work(*boxed);
        let state = &*boxed;
        let (after, kept, last_normal) = (Numbers::of(state), self.seen.kept(state), self.seen.last_normal());
        let step = Step { received, before, after, last_normal, kept, state, output: &output };
        self.judge(env, &step);
        self.seen.step(env, state, kept);
        self.seen.commit_to(env, state);
        let kernel = self.kernel.as_ref().filter(|_| after.commit > before.commit);
        if let Some(hash) = kernel.and_then(|kernel| kernel.state_hash(state)) {
            env.observe(hash);
        }
        let view = state.is_acting_leader().then_some(after.view);
        let mut reply = |request: &Request, answer: Answer| {
            let Request { client, session, number, .. } = *request;
            outgoing.extend(view.map(|view| Outgoing::Reply(Reply { client, session, number, view, answer })));
        };
        let mut created = output.effects.iter().filter_map(command::created).peekable();
        for op in before.commit + 1..=after.commit.min(after.entries) {
            let entry = state.log_entry(OpNumber::new(op)).expect("it is within the log");
            if command::name(entry).is_none_or(|name| created.next_if_eq(&name).is_some()) {
                let request = command::of_entry(entry);
                let answer = Self::execute(&mut self.store, env, op, request.as_ref());
                if let Some(request) = &request {
                    reply(request, answer);
                }
                self.applied.push((op, request.map(|request| (request, answer))));
            }
        }
        // Nothing was committed: the crate recognizes the request, and returns the op at which it was committed.
        if let Some(op) = output.committed_op.filter(|_| after.commit == before.commit)
            && let Some((_, Some((request, answer)))) = self.applied.iter().find(|(at, _)| *at == op.as_u64())
        {
            reply(request, *answer);
        }
        for message in output.messages {
            self.seen.message(env, &message);
            if matches!(message.payload, MessagePayload::RepairRequest(_)) {
                self.repairs.expire(env.monotonic()).for_each(|ended| env.observe(ended));
                self.repairs.sent(&message, env.monotonic()).into_iter().for_each(|asked| env.observe(asked));
                if self.repairs.exceeds_budget() {
                    self.breaks(env, &rules::REPAIRS, state);
                }
            }
            outgoing.push_back(Outgoing::Message(message));
        }
        self.wrong_steps.end(self.id, before, after);
        self.state = Some(boxed);
    }

    fn judge(&mut self, env: &mut Env<'_, Self>, step: &Step<'_>) {
        let has_duties = self.cluster.byzantine == 0 && !self.cluster.reconfigures();
        let neglected = self.duties.neglected(step).filter(|_| has_duties);
        let of_kernel = self.kernel.as_mut().and_then(|kernel| kernel.judge(step));
        if of_kernel.is_some_and(|rule| !rule.is(&rules::NOT_EXECUTED)) {
            kernel::remarks(step).for_each(|remark| env.print(&remark));
        }
        let broken = self.evidence.judge(step).or_else(|| self.keeps_members(step)).or(of_kernel).or(neglected);
        self.wrong_steps.begin(&Facts { step, duties: &self.duties, told: self.evidence.told, broken });
        if let Some(rule) = broken {
            self.breaks(env, rule, step.state);
        }
    }

    fn breaks(&mut self, env: &mut Env<'_, Self>, rule: &'static Rule, state: &ReplicaState) {
        let broken = rule.broken(state);
        self.broken = Some(broken);
        env.observe(broken);
    }

    /// Whether an initial member has committed one change of the initial members without effect.
    fn keeps_members(&self, step: &Step<'_>) -> Option<&'static Rule> {
        let ops = step.before.commit + 1..=step.after.commit.min(step.after.entries);
        let entries = ops.filter_map(|op| step.state.log_entry(OpNumber::new(op)));
        let changes = entries.filter(|entry| command::is_change_of_members(entry)).count();
        let initial = self.cluster.initial();
        (changes == 1 && [step.before.members, step.after.members] == [initial; 2] && initial.has(self.id))
            .then_some(&rules::OLD_MEMBERS)
    }

    fn execute(store: &mut Store, env: &mut Env<'_, Self>, op: u64, request: Option<&Request>) -> Answer {
        let (client, session, number) = request.map_or((ClientId(0), 0, 0), |it| (it.client, it.session, it.number));
        let operation = request.and_then(|request| Operation::decode(&request.payload));
        let answer = match &operation {
            Some(operation) => store.execute(op, operation),
            None => Answer { position: op, ..Answer::default() },
        };
        env.observe(Observation::Executed { op, client, session, number, operation, answer });
        answer
    }

    /// The rule that the replica would break by taking the message in. Only a liar sends such messages.
    fn flaw(&self, message: &Message) -> Option<&'static Rule> {
        if self.keys.is_empty() {
            return None;
        }
        if self.keys.get(message.from.as_usize()).is_none_or(|key| message.verify(key).is_err()) {
            return Some(&rules::SIGNATURE);
        }
        contradiction(message, self.state().config())
    }

    fn try_forgeries(&mut self, env: &mut Env<'_, Self>, message: &Message) {
        let Some(state) = self.state.as_deref().filter(|_| self.cluster.byzantine > 0) else { return };
        let clocks = (env.monotonic(), EPOCH.saturating_add(env.wall_clock()));
        if let Some((forged, rule)) = self.forgeries.accepted(state, message, clocks) {
            env.print(&format!("vopr: a copy of the replica takes in {:?} from {}", forged.payload, forged.from));
            env.observe(rule.broken(state));
        }
    }

    /// Copies are slow, so one backup tries it, in the clusters that are set up for state transfers.
    fn try_stuck_repair(&self, env: &mut Env<'_, Self>) {
        if self.cluster.checkpoint_interval == 0 || self.id != ReplicaId(1) {
            return;
        }
        let clocks = (env.monotonic(), EPOCH.saturating_add(env.wall_clock()));
        if let Some(rule) = steps::stuck_repair::neglected(self.state(), clocks) {
            env.observe(rule.broken(self.state()));
        }
    }

    /// Whether the leader's log contains this request or a later one of its session. The crate requires that request
    /// numbers increase, and promises to recognize committed ones. Its host is responsible for the rest.
    fn is_under_way(&self, request: &Request) -> bool {
        let state = self.state();
        let session = command::session(request);
        (1..=state.log_len() as u64).filter_map(|op| state.log_entry(OpNumber::new(op))).any(|entry| {
            let uncommitted = entry.op_number > state.commit_number().as_op_number();
            let least = u64::from(request.number) + u64::from(!uncommitted);
            entry.client_id == Some(session) && entry.request_number >= Some(least)
        })
    }

    fn is_stuck(&self) -> bool {
        self.kernel.as_ref().is_some_and(|kernel| kernel.is_stuck)
    }

    /// Gives the leader a valid command of a tenant, and tries an invalid one on a copy of its kernel.
    fn command_kernel(&mut self, env: &mut Env<'_, Self>) {
        let state = self.state();
        let Some(kernel) = self.kernel.as_ref().filter(|_| state.can_accept_requests()) else { return };
        if let Some(command) = kernel.accepted_invalid(state.kernel_state(), state.log_len() as u64 + 1, env.random()) {
            env.print(&format!("vopr: a copy of the kernel accepts {command:?}"));
            env.observe(rules::ACCEPTS_INVALID.broken(state));
        }
        if let Some(command) = kernel.next_command(state, env.random()) {
            self.step(env, shapes::request(command, None, None));
        }
    }

    fn is_from_leader(&self, message: &Message) -> bool {
        let state = self.state();
        message.from == state.leader() && message.payload.view() == Some(state.view()) && is_leaders(&message.payload)
    }

    /// Sets the timers that depend on status and view, when these have changed.
    fn set_timers(&mut self, env: &mut Env<'_, Self>) {
        let (status, view) = (self.state().status(), self.state().view().as_u64());
        if self.timers == Some((status, view)) {
            return;
        }
        self.timers = Some((status, view));
        env.set_timer(HEARTBEAT, self.cluster.view_change_timeout);
        if status == ReplicaStatus::ViewChange {
            env.set_timer(VIEW_CHANGE, self.cluster.view_change_timeout);
        }
        if status == ReplicaStatus::Recovering {
            env.set_timer(RECOVERY, self.cluster.view_change_timeout / 2);
        }
    }

    /// Whether a loop over its ops, such as the scrubber's (finding 22), would hang. No list of known bugs can excuse a
    /// hang, and the rule `FAR_OP` reports this state.
    fn is_far_past_log(&self) -> bool {
        self.state().op_number().as_u64() > self.state().log_len() as u64 + (1 << 20)
    }

    fn housekeeping(&mut self, env: &mut Env<'_, Self>) {
        let is_due = self.seen.has_damage || self.housekeepings.is_multiple_of(SCRUB_PERIODS);
        let scrubs = is_due && !self.is_far_past_log();
        self.housekeepings += 1;
        for &kind in shapes::PERIODIC.iter().filter(|kind| scrubs || !matches!(kind, TimeoutKind::Scrub)) {
            self.step(env, ReplicaEvent::Timeout(kind));
        }
        self.work(env, None, ReplicaState::expire_stale_repairs);
        self.repairs.expire(env.monotonic()).for_each(|ended| env.observe(ended));
        self.start_spares(env);
        marks::report();
    }

    /// The period of the timeout after which a leader steps down; 0 if the cluster has none.
    fn abdication_period(&self) -> Time {
        if self.cluster.abdicate_timeout > 0 {
            self.cluster.abdicate_timeout
        } else {
            self.cluster.commit_stall_timeout
        }
    }

    /// Fires that timeout if ops have waited for a whole period. At other times it would end every quiet view (docs/findings, 18).
    fn abdication(&mut self, env: &mut Env<'_, Self>) {
        let now = Numbers::of(self.state());
        let at = (self.state().is_acting_leader() && now.op > now.commit).then_some((now.view, now.commit));
        let Stall { at: before, mut heard, silent } =
            std::mem::replace(&mut self.stall, Stall { at, ..Stall::default() });
        if at.is_none() || at != before {
            return;
        }
        self.step(env, ReplicaEvent::Timeout(TimeoutKind::PrimaryAbdicate));
        heard.insert(self.id);
        if !self.state().is_acting_leader() {
            env.observe(Observation::Abdicated { view: now.view });
        } else if heard.len() <= now.members.len() / 2 {
            self.stall.silent = silent + 1;
            if self.stall.silent == SILENT_PERIODS_MAX {
                env.observe(rules::NO_ABDICATION.broken(self.state()));
            }
        }
    }

    /// Tells the spares that a change adds of the new members, until they answer.
    fn start_spares(&self, env: &mut Env<'_, Self>) {
        for spare in self.wanted.without(self.started).iter() {
            self.greet(env, spare, self.wanted);
        }
    }

    fn greet(&self, env: &mut Env<'_, Self>, to: ReplicaId, members: ReplicaSet) {
        let sender_id = self.state().replica_id();
        let hello = shapes::hello(sender_id, members.0);
        env.send(to, Rc::new(Message::targeted(sender_id, kimberlite_vsr::ReplicaId::new(to.0), hello)));
    }

    /// The answer to a greeting names no members.
    fn greeted(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, members: ReplicaSet) {
        if !members.has(self.id) {
            return;
        }
        // A change may be lost with its leader, and another one add the same spare.
        let is_unused = !self.cluster.initial().has(self.id) && self.crashes == 0 && self.seen.is_blank();
        if std::mem::take(&mut self.waits) || is_unused && members != self.made_with {
            Self::set_clocks(env);
            let state = new_state(self.id, members, &self.cluster);
            (self.seen, self.evidence, self.repairs, self.timers) = Default::default();
            self.made_with = members;
            self.seen.boot(env, &state);
            self.state = Some(state);
            self.start_timers(env);
            self.set_timers(env);
        }
        self.greet(env, from, ReplicaSet::default());
    }

    fn start_timers(&self, env: &mut Env<'_, Self>) {
        env.set_timer(TICK, self.cluster.heartbeat);
        env.set_timer(HOUSEKEEPING, self.cluster.view_change_timeout / 2);
        env.set_timer(PREPARE, self.cluster.view_change_timeout / 4);
        if self.abdication_period() > 0 {
            env.set_timer(ABDICATION, self.abdication_period());
        }
    }
}

fn event_of(message: &Message) -> ReplicaEvent {
    ReplicaEvent::Message(Box::new(message.clone()))
}

/// The reason to refuse a message with this flaw.
fn reason(flaw: &Rule) -> RejectReason {
    let reasons = [
        (&rules::SIGNATURE, RejectReason::BadSignature),
        (&rules::NOT_LEADER, RejectReason::WrongSender),
        (&rules::CHECKSUM, RejectReason::BadHash),
        (&rules::TAIL_HASH, RejectReason::BadHash),
        (&rules::COMMAND, RejectReason::BadCommand),
        (&rules::COMMIT_PAST_OP, RejectReason::CommitPastLog),
        (&rules::OVERSIZED, RejectReason::Oversized),
        (&rules::TAIL_LENGTH, RejectReason::BadLength),
        (&rules::EMPTY_RANGE, RejectReason::BadRange),
    ];
    reasons.into_iter().find(|(rule, _)| rule.is(flaw)).map_or(RejectReason::BadMetadata, |(_, reason)| reason)
}

impl System for Kimberlite {
    type Message = Rc<Message>;
    type Durable = Left;
    const NAME: &'static str = "kimberlite";
    const VERSION: &'static str = VERSION;
    const LIES: &'static [LieRule] = own_lies::LIES;
    const DERIVED_LIES: Option<sim::DerivedLies<Rc<Message>>> = Some(new_messages::LIES);
    const EXEMPT: &'static [(&'static str, &'static str)] = applicable::EXEMPT;
    const INVARIANTS: &'static [OwnInvariant] = steps::INVARIANTS;
    const LOCAL_RULES: &'static [&'static str] = rules::LOCAL;
    #[cfg(feature = "planted")]
    const BUGS: &'static [sim::Bug] = crate::planted::BUGS;

    fn lacks(part: Part) -> Option<&'static str> {
        applicable::lacks(part)
    }

    fn not_applicable(case: &Case) -> Option<&'static str> {
        applicable::not_applicable(case)
    }

    fn shows(mark: Mark) -> Option<Mark> {
        applicable::shows(mark)
    }

    fn crashes_max(cluster: &Cluster) -> u8 {
        // A change may leave three members.
        if cluster.reconfigures() { 1 } else { (cluster.replicas - 1) / 2 }
    }

    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, left: Left) -> Self {
        assert!(hermetic::inside(), "the crate reads clocks: it can only be run inside of hermetic::run");
        start_monotonic_clock();
        Self::set_clocks(env);
        #[cfg(feature = "planted")]
        crate::planted::switch(spec.bugs);
        let cluster = spec.cluster.clone();
        let (restarted, all) = (left.state.is_some(), ReplicaSet::first(cluster.replicas));
        let waits = !restarted && !cluster.initial().has(id);
        let state = left.state.unwrap_or_else(|| new_state(id, if waits { all } else { cluster.initial() }, &cluster));
        left.broken.and_then(rules::before_crash).into_iter().for_each(|broken| env.observe(broken));
        let mut seen = left.seen;
        seen.boot(env, &state);
        let signers = if cluster.byzantine > 0 { cluster.replicas } else { 0 };
        let mut replica = Kimberlite {
            id,
            wanted: members::of(state.config()),
            started: cluster.initial().or(members::set([id].into_iter())),
            cluster,
            state: Some(state),
            seen,
            evidence: Evidence::default(),
            duties: left.duties,
            wrong_steps: Marks::default(),
            forgeries: Forgeries::default(),
            repairs: Repairs::default(),
            broken: None,
            keys: (0..signers).map(|id| members::key(id).verifying_key()).collect(),
            timers: None,
            stall: Stall::default(),
            housekeepings: 0,
            waits,
            made_with: ReplicaSet::default(),
            store: Store::default(),
            applied: left.applied,
            kernel: left.kernel.or_else(|| kernel::IS_TESTED.get().then(Kernel::default)),
            crashes: left.crashes,
        };
        if waits {
            replica.wanted = ReplicaSet::default();
            return replica;
        }
        replica.start_timers(env);
        for (op, executed) in &replica.applied {
            Self::execute(&mut replica.store, env, *op, executed.as_ref().map(|(request, _)| request));
        }
        if restarted {
            let generation = Generation::new(left.crashes);
            replica.work(env, None, |state| state.start_recovery(generation));
        } else {
            replica.set_timers(env);
            replica.try_stuck_repair(env);
        }
        replica
    }

    fn crash(self) -> Left {
        self.wrong_steps.crash(self.id);
        let Some(state) = self.state.filter(|_| !self.waits) else { return Left::default() };
        let (state, _) = state.process(ReplicaEvent::Crash);
        let Kimberlite { applied, crashes, broken, .. } = self;
        Left {
            state: Some(Box::new(state)),
            applied,
            crashes: crashes + 1,
            kernel: self.kernel,
            seen: self.seen.after_crash(),
            duties: self.duties.after_crash(),
            broken,
        }
    }

    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Rc<Message>) {
        self.started.insert(from);
        if let MessagePayload::Hello(hello) = &message.payload {
            return self.greeted(env, from, ReplicaSet(hello.cluster_hash as u8));
        }
        if self.waits || self.is_stuck() && matches!(message.payload, MessagePayload::PrepareOk(_)) {
            return;
        }
        // Before the message is processed, as in the crate's event loop.
        if self.is_from_leader(&message) {
            env.set_timer(HEARTBEAT, self.cluster.view_change_timeout);
        }
        self.stall.heard.insert(from);
        let flaw = self.flaw(&message);
        if flaw.is_none() {
            self.try_forgeries(env, &message);
            self.repairs.received(&message).into_iter().for_each(|ended| env.observe(ended));
        }
        if let MessagePayload::Prepare(prepare) = &message.payload
            && let Some(change) = prepare.reconfig.as_ref().filter(|_| self.cluster.reconfigures())
        {
            let wanted = members::after(members::of(self.state().config()), change);
            // A replica that lags behind has other members to change.
            self.wanted = if wanted.len() % 2 == 1 { wanted } else { self.wanted };
        }
        let received = Received { message: &message, flaw };
        let ignored = self.work(env, Some(received), |state| state.process(event_of(&message)));
        // The crate does not say what it refuses. Silence after a vote shows nothing: that may have been stored.
        if let Some(flaw) = flaw.filter(|_| ignored && !matches!(message.payload, MessagePayload::DoViewChange(_))) {
            env.observe(Observation::Rejected { kind: Self::kind(&message), why: reason(flaw) });
        }
    }

    fn admin(&mut self, env: &mut Env<'_, Self>, command: AdminCommand) {
        let AdminCommand::Reconfigure { members } = command else { return };
        let (state, before) = (self.state(), Numbers::of(self.state()));
        let added = members.without(before.members);
        // An added replica starts empty, like a founder. So it must be new, and such replicas must not be a majority.
        let returns = !added.and(self.cluster.initial().or(self.seen.members_ever())).is_empty();
        let is_possible = members.len() % 2 == 1 && !returns && added.len() <= members.len() / 2;
        // A single member would have nobody to recover from.
        if !self.cluster.reconfigures() || !is_possible || members.len() == 1 {
            return env.observe(Observation::ReconfigurationRefused { members, why: RejectReason::BadCommand });
        }
        let mut open = (before.commit + 1..=before.entries).filter_map(|op| state.log_entry(OpNumber::new(op)));
        // The crate logs a change as an append to stream 0, and hangs if there is none (docs/findings, 14). The first
        // request creates it.
        let is_ready =
            state.can_accept_requests() && state.kernel_state().stream_exists(&StreamId::new(command::MEMBERS_STREAM));
        if self.waits
            || self.is_stuck()
            || !is_ready
            || members == before.members
            || open.any(command::is_change_of_members)
        {
            return;
        }
        self.step(env, ReplicaEvent::ReconfigCommand(members::change(before.members, members)));
        if self.state().op_number().as_u64() > before.op {
            env.observe(Observation::ReconfigurationStarted { members });
            self.wanted = members;
            self.start_spares(env);
        }
    }

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        if self.waits || self.is_stuck() || !self.state().can_accept_requests() || self.is_under_way(&request) {
            return;
        }
        let event =
            shapes::request(command::command(&request), Some(command::session(&request)), Some(request.number.into()));
        self.step(env, event);
        self.command_kernel(env);
    }

    fn timer(&mut self, env: &mut Env<'_, Self>, timer: TimerId) {
        match timer {
            TICK => {
                env.set_timer(TICK, self.cluster.heartbeat);
                self.step(env, ReplicaEvent::Tick);
            }
            HEARTBEAT => {
                env.set_timer(HEARTBEAT, self.cluster.view_change_timeout);
                if !self.state().is_leader() {
                    self.step(env, ReplicaEvent::Timeout(TimeoutKind::Heartbeat));
                }
            }
            PREPARE => {
                env.set_timer(PREPARE, self.cluster.view_change_timeout / 4);
                if self.state().is_acting_leader() && !self.is_far_past_log() {
                    let first = self.state().commit_number().as_u64() + 1;
                    for op in first..=self.state().op_number().as_u64() {
                        self.step(env, ReplicaEvent::Timeout(TimeoutKind::Prepare(OpNumber::new(op))));
                    }
                }
            }
            VIEW_CHANGE => {
                self.step(env, ReplicaEvent::Timeout(TimeoutKind::ViewChange));
            }
            RECOVERY => {
                if self.state().is_recovering() {
                    env.set_timer(RECOVERY, self.cluster.view_change_timeout / 2);
                }
                self.step(env, ReplicaEvent::Timeout(TimeoutKind::Recovery));
            }
            ABDICATION => {
                env.set_timer(ABDICATION, self.abdication_period());
                self.abdication(env);
            }
            _ => {
                env.set_timer(HOUSEKEEPING, self.cluster.view_change_timeout / 2);
                self.housekeeping(env);
            }
        }
    }

    fn disk_done(&mut self, _: &mut Env<'_, Self>, _: IoId, _: IoResult<'_>) {}

    /// The crate's own frames. A message that is too large for a frame is lost.
    fn encode(message: &Rc<Message>, into: &mut Vec<u8>) {
        if let Ok(frame) = FrameEncoder::new().encode(message) {
            into.extend(frame);
        }
    }

    fn decode(bytes: &[u8], _: BugSet) -> Option<Rc<Message>> {
        let mut decoder = FrameDecoder::new();
        decoder.extend(bytes);
        decoder.decode().ok().flatten().map(Rc::new)
    }

    fn describe_message(message: &Rc<Message>) -> Option<String> {
        Some(format!("{:?}", message.payload))
    }

    fn kind(message: &Rc<Message>) -> MessageKind {
        shapes::kind(&message.payload)
    }

    fn zones(_: &Cluster) -> Vec<Zone> {
        Vec::new()
    }

    fn tamper(message: &Rc<Message>, lie: &Lie, liar: &mut Liar) -> Option<(Rc<Message>, LieClass)> {
        let (lied, class) = tamper::tamper(message, *lie, liar)?;
        Some((Rc::new(lied), class))
    }
}
