//! The trait that a system under test implements, and `Env`, the replica's interface to everything else.

pub(crate) mod erased;

use std::marker::PhantomData;
use std::ops::Range;

use serde::Serialize;
use serde_json::Value;

use crate::base::ids::{ClientId, ReplicaId, ReplicaSet, TimerId};
use crate::base::storage::{IoId, IoResult, Zone};
use crate::base::time::Time;
use crate::config::own_workload::OwnWorkload;
use crate::config::part::Part;
use crate::config::spec::Cluster;
use crate::config::workload::{Answer, Reply, Request};
use crate::faults::derived::DerivedLies;
use crate::history::Clients;
use crate::invariants::OwnInvariant;
use crate::observers::mark::Mark;
use crate::protocol::bft::Weights;
use crate::protocol::lie::{Liar, Lie, LieClass, LieRule};
use crate::protocol::observation::{Fault, MessageKind, Observation, RejectReason, Who};
use crate::protocol::options::Options;
use crate::protocol::profile::{Feature, Profile};
use crate::world::case::Case;
use crate::world::core::Core;
use crate::world::event::Said;
use crate::world::message::Message;

/// A planted bug. It is a runtime switch, off by default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bug {
    /// Its name on the command line.
    pub name: &'static str,
    /// What it breaks, in one line.
    pub breaks: &'static str,
    /// The invariants that must catch it; the first is the one that usually does.
    pub caught_by: &'static [&'static str],
    /// Where the bug comes from, such as an issue of a real system.
    pub origin: &'static str,
    /// The fuzz target that is made to find it.
    pub target: &'static str,
    /// The scenarios that are made to find it: random runs of each have to catch it. None if it
    /// takes a search.
    pub scenarios: &'static [&'static str],
}

/// A set of planted bugs: bit i is the i-th of [`System::BUGS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BugSet([u64; BugSet::MAX / 64]);

impl BugSet {
    /// The maximum number of planted bugs of a system.
    pub const MAX: usize = 256;

    /// Whether the bug with this index is switched on.
    pub fn has(self, index: usize) -> bool {
        self.0[index / 64] >> (index % 64) & 1 == 1
    }

    /// The first 64 bugs as bits.
    pub fn first(self) -> u64 {
        self.0[0]
    }
}

impl FromIterator<usize> for BugSet {
    fn from_iter<I: IntoIterator<Item = usize>>(indices: I) -> Self {
        let mut set = BugSet::default();
        for index in indices {
            set.0[index / 64] |= 1 << (index % 64);
        }
        set
    }
}

/// The information about the cluster that a replica receives at its start.
#[derive(Clone, Debug)]
pub struct ClusterSpec {
    /// Sizes, quorums, timeouts.
    pub cluster: Cluster,
    /// The keys of all replicas. They replace key pairs: a replica signs with its own key and only verifies with the
    /// others. A liar receives only its own ([`Liar`]).
    pub keys: [[u8; 32]; crate::base::ids::REPLICAS_MAX],
    /// The planted bugs that are switched on.
    pub bugs: BugSet,
}

/// A command of the administrator to a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AdminCommand {
    /// Change the members of the cluster.
    Reconfigure {
        /// The wanted members.
        members: ReplicaSet,
    },
    /// Hand the leadership over. Only a system with [`Fault::Transfer`] among its [`System::FAULTS`] receives this.
    Transfer {
        /// The replica that is to lead.
        to: ReplicaId,
    },
}

/// A replicated system under test: the code of one replica, without any I/O of its own.
///
/// A first version needs the two types, `NAME`, `VERSION`, `PROFILE`, [`System::clients`], and the four methods without a default.
pub trait System: Sized + 'static {
    /// A message between replicas.
    type Message: Clone + 'static;
    /// The state that survives a crash outside the simulated disk; `()` for a system that keeps everything on the disk.
    type Durable: Default;

    /// The system's name on the command line and in `.kmb` files.
    const NAME: &'static str;
    /// The system's version.
    const VERSION: &'static str;
    /// What it reports, does and promises. Its invariants, scenarios and marks follow from that.
    const PROFILE: Profile = Profile::UNDECLARED;
    /// The planted bugs that can be switched on; at most [`BugSet::MAX`].
    const BUGS: &'static [Bug] = &[];
    /// What the system does not guarantee although its profile says so, each with the reason: invariants by name, or single rules of one
    /// ([`crate::Violation::rule`]). They are not checked.
    const EXEMPT: &'static [(&'static str, &'static str)] = &[];

    /// The rules, each as `invariant: rule`, that judge one step of a replica only by what that replica holds and has received.
    /// A known bug elsewhere in the cluster cannot break such a rule, so runs go on past known bugs and check these rules.
    /// An unknown invariant or rule is an error. List the rules of your own invariants in [`crate::Invariant::RULES`].
    const LOCAL_RULES: &'static [&'static str] = &[];

    /// Whether a leader can answer reads that have no entry in the log (`Cluster::reads_past_log`).
    #[doc(hidden)]
    const READS_PAST_LOG: bool = Self::PROFILE.has(Feature::Reads);

    /// The system's own invariants, in addition to those of all systems.
    const INVARIANTS: &'static [OwnInvariant] = &[];

    /// Operations that fit into numbers, with a model that has one result for each. [`System::clients`] is more general.
    const WORKLOAD: Option<OwnWorkload> = None;

    /// The clients, with their workload: what they ask for, and what the system promises them. A replica gets an operation
    /// from [`Request::operation`], and ends it with [`Env::ok`] or [`Env::fail`].
    ///
    /// Without this and without a `WORKLOAD`, clients use a small store ([`OperationKind`](crate::OperationKind)).
    fn clients() -> Option<Clients> {
        None
    }

    /// The largest message that a replica takes in, in bytes as [`System::size`] states them. It refuses larger ones, and
    /// reports that (`RejectReason::Oversized`). The world checks both.
    const MESSAGE_BYTES_MAX: u64 = u64::MAX;

    /// The lies that only this system has. They are allowed in every scenario with a liar, in addition to the
    /// scenario's own.
    const LIES: &'static [LieRule] = &[];

    /// How lies are derived from its messages: `Some(DerivedLies::new())` if those are `Serialize` and `Deserialize`.
    const DERIVED_LIES: Option<DerivedLies<Self::Message>> = None;

    /// The lies that spoil the proof in a message. On such a message, a correct replica starts no view and commits nothing.
    const SPOILED_PROOFS: &'static [LieRule] = &[];

    /// The faults that only some systems know. They are allowed in every scenario in which replicas crash, in addition to the
    /// scenario's own.
    #[doc(hidden)]
    const FAULTS: &'static [Fault] = Self::PROFILE.faults();

    /// The profile without the features that a host adds in case its library uses them. Their checks are on, but no
    /// scenario waits for them, and no report misses them.
    #[doc(hidden)]
    fn certain_profile() -> &'static Profile {
        const { &Self::PROFILE }
    }

    /// Why the system lacks a part of a cluster; `None` if it has it. A scenario that is about this part does not apply to
    /// the system. One that merely has it among others is run without it.
    #[doc(hidden)]
    fn lacks(part: Part) -> Option<&'static str> {
        Self::PROFILE.lacks(part)
    }

    /// Why the case does not apply to the system, which lacks something else that the configuration, the actions or the
    /// marks need. `None` if it applies. One case represents its whole scenario. The profile is asked as well.
    fn not_applicable(_case: &Case) -> Option<&'static str> {
        None
    }

    /// What a run of this system has to show instead of `mark`, if the system cannot show it; `None` if nothing takes its
    /// place. For example, a system that does not report what it refuses can only show that a lie is delivered.
    #[doc(hidden)]
    fn shows(mark: Mark) -> Option<Mark> {
        Some(mark)
    }

    /// The most replicas that may be down or starting at the same time; the world skips crashes beyond that. A system
    /// that recovers from the memory of other replicas guarantees nothing if too many of them crash at once.
    fn crashes_max(_cluster: &Cluster) -> u8 {
        u8::MAX
    }

    /// How many replicas may be given an empty disk in a run ([`Fault::Wipe`]), besides the limit on all damage to disks.
    #[doc(hidden)]
    fn wipes_max(_cluster: &Cluster) -> u8 {
        u8::MAX
    }

    /// The same while a log has a change of the members that is not committed. In Raft, two new disks can then stop a cluster for
    /// good: a leader that loses its disk leaves entries to those who are to join. They refuse their votes to all with an older
    /// log, and a candidate that knows of the change needs them.
    #[doc(hidden)]
    const WIPES_MAX_AMID_CHANGE: u8 = u8::MAX;

    /// Whether one replica founds the cluster. Nobody else would do that, so the world skips [`Fault::Wipe`] until something is
    /// committed.
    #[doc(hidden)]
    const FOUNDED: bool = Self::PROFILE.has(Feature::Founder);

    /// Starts a replica, for the first time or after a crash (then `left` is what `crash` returned).
    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, left: Self::Durable) -> Self;
    /// The replica crashes and loses its memory, except for what it returns.
    fn crash(self) -> Self::Durable;
    /// A copy of a running replica. A liar that runs twice (`ActionKind::Twins`) needs one; without it, its second instance
    /// starts from a copy of the disk, as after a crash. And a fuzzer needs one of every replica to go on from the middle of an
    /// earlier run.
    fn copy(&self) -> Option<Self> {
        None
    }
    /// A copy of the state that [`System::crash`] returned; needed together with [`System::copy`].
    fn copy_durable(_durable: &Self::Durable) -> Option<Self::Durable> {
        None
    }
    /// The memory that a [copy](System::copy) keeps in use outside of this process, in bytes.
    #[doc(hidden)]
    fn bytes_outside(&self) -> usize {
        0
    }
    /// A replica of a deployment may show its processes or its files now. The run must stay the same.
    #[doc(hidden)]
    fn visit(&mut self, _visit: crate::world::deployment::Visit) {}
    /// A message arrived.
    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Self::Message);
    /// A client's request arrived.
    fn request(&mut self, env: &mut Env<'_, Self>, request: Request);
    /// A timer expired.
    fn timer(&mut self, _env: &mut Env<'_, Self>, _timer: TimerId) {}
    /// A read or a sync ended.
    fn disk_done(&mut self, _env: &mut Env<'_, Self>, _io: IoId, _result: IoResult<'_>) {}

    /// The administrator sends a command. The system reports a refusal with an observation. If it reports nothing, for
    /// example because the replica is not the primary, the administrator repeats the command to the current primary.
    fn admin(&mut self, env: &mut Env<'_, Self>, command: AdminCommand) {
        if let AdminCommand::Reconfigure { members } = command {
            env.observe(Observation::ReconfigurationRefused { members, why: RejectReason::BadCommand });
        }
    }

    /// One of the replica's tasks gets no processor time for so long, whichever it is. Only a system with
    /// [`Fault::Starvation`] among its [`System::FAULTS`] is called.
    fn starve(&mut self, _env: &mut Env<'_, Self>, _span: Time) {}

    /// A liar in BFT consensus forgets what it has signed at its height, and so its lock.
    fn forget(&mut self, _env: &mut Env<'_, Self>) {}

    /// Encodes a message as it is sent over the network. Messages are passed as values; only one that is damaged in
    /// transit is encoded. A system that leaves `into` empty has no encoding: damaged messages then count as lost.
    /// Debug builds check that an intact message can be decoded, and encodes to the same bytes again.
    fn encode(_message: &Self::Message, _into: &mut Vec<u8>) {}
    /// Decodes a message in which some bits may have flipped; `None` if the receiver detects the damage. At most 32
    /// adjacent bits are damaged, which a CRC of 32 bits at the end always detects.
    fn decode(_bytes: &[u8], _bugs: BugSet) -> Option<Self::Message> {
        None
    }

    /// The kind of a message. Coverage, marks and lies distinguish messages by it.
    fn kind(_message: &Self::Message) -> MessageKind {
        MessageKind::Other
    }
    /// The content of a message for `explain` and `timeline`, such as `Some(format!("{message:?}"))`. A search does not
    /// call this.
    fn describe_message(_message: &Self::Message) -> Option<String> {
        None
    }
    /// The size of a message on the network in bytes, which may be approximate. A system that does not state it has
    /// messages that take no time on a link with a bandwidth, and are never too large.
    fn size(_message: &Self::Message) -> u64 {
        0
    }
    /// The zones of the disk in which damage is allowed, within the damage budget.
    fn zones(_cluster: &Cluster) -> Vec<Zone> {
        Vec::new()
    }
    /// Does this damage to the files of a replica, in a system with [`Feature::Files`]. Returns whether it may be done.
    #[doc(hidden)]
    fn damage_files(_replica: ReplicaId, _what: crate::plan::ActionKind) -> bool {
        false
    }
    /// Names each part of the [zones](System::zones) that a restart would need now, by the places of all its copies. The world
    /// checks that none of them stays damaged or differs from the others.
    fn needs_on_disk(&self, _need: &mut dyn FnMut(&[Range<u64>])) {}
    /// Changes a message according to a lie, and signs it with the liar's own key. Returns the new message and the
    /// class of the lie, or `None` if the lie does not apply to this message.
    fn tamper(_message: &Self::Message, _lie: &Lie, _liar: &mut Liar) -> Option<(Self::Message, LieClass)> {
        None
    }
    /// What another liar said, in the name of this liar and instead of its own message of the same kind. `None` if the
    /// two messages are about different things, such as different views.
    fn agree(_own: &Self::Message, _said: &Self::Message, _liar: &Liar) -> Option<Self::Message> {
        None
    }
}

/// The interface of a replica to the world.
pub struct Env<'a, S: System> {
    pub(crate) id: ReplicaId,
    pub(crate) core: &'a mut Core,
    system: PhantomData<fn(S)>,
}

impl<'a, S: System> Env<'a, S> {
    pub(super) fn new(id: ReplicaId, core: &'a mut Core) -> Self {
        Env { id, core, system: PhantomData }
    }

    /// The replica's wall clock, with its offset, drift and steps.
    pub fn wall_clock(&self) -> Time {
        self.core.wall_clock(self.id)
    }

    /// The replica's monotonic clock: it never jumps, but drifts, and stops while it is frozen.
    pub fn monotonic(&self) -> Time {
        self.core.monotonic(self.id)
    }

    /// How often the disk of this replica was replaced by an empty one, less than
    /// [`DISKS_MAX`](crate::base::ids::DISKS_MAX) times. Who replaces a disk starts the replica accordingly, and can tell the
    /// others.
    pub fn disks_replaced(&self, replica: ReplicaId) -> u8 {
        self.core.nodes.get(replica.index()).map_or(0, |node| node.disks_replaced)
    }

    /// The options with which a replica starts now, for a system with [`Feature::Options`].
    pub fn options(&self) -> Options {
        self.core.options
    }

    /// The validators of a height, for a system with [`Profile::BFT`]. A plan changes only those of later heights than any replica has
    /// asked about.
    pub fn weights(&mut self, height: u64) -> Weights {
        self.core.weights(height)
    }

    /// The size of the message that is being delivered ([`System::size`]). A receiver knows it before it reads the message.
    pub fn message_bytes(&self) -> u64 {
        self.core.message_bytes
    }

    /// Sends a message to another replica.
    pub fn send(&mut self, to: ReplicaId, message: S::Message) {
        self.core.send(self.id, to, Message::of::<S>(message));
    }

    /// Sends a message to all other replicas, lowest first.
    pub fn broadcast(&mut self, message: &S::Message) {
        let message = Message::of::<S>(message.clone());
        for to in 0..self.core.replicas() {
            if to != self.id.0 {
                self.core.send(self.id, ReplicaId(to), message.clone());
            }
        }
    }

    /// Tells the client that its operation has taken effect, with this output. It needs a workload in [`System::clients`].
    pub fn ok(&mut self, request: &Request, output: &impl Serialize) {
        let output = serde_json::to_value(output).expect("an output can be written as JSON");
        self.end(request, Said::Ok(output));
    }

    /// Tells the client that its operation has had no effect and never will, as after an abort. The client tries another
    /// operation at the next node. A refusal that depends on the data, such as "no such key", is an output for [`Env::ok`].
    pub fn fail(&mut self, request: &Request) {
        self.end(request, Said::Fail);
    }

    /// Tells the client that its operation may or may not take effect.
    pub fn unknown(&mut self, request: &Request) {
        self.end(request, Said::Unknown);
    }

    /// Ends a call with the body of a Maelstrom reply, which may be an error with a code.
    #[doc(hidden)]
    pub fn respond(&mut self, request: &Request, body: &Value) {
        let error = (body["type"] == "error").then(|| body["code"].as_u64().map_or(Said::Unknown, Said::Error));
        self.end(request, error.unwrap_or_else(|| Said::Ok(body.clone())));
    }

    fn end(&mut self, request: &Request, said: Said) {
        self.core.respond(self.id, self.reply_to(request, 0), said);
    }

    fn reply_to(&self, request: &Request, value: u64) -> Reply {
        let Request { client, session, number, .. } = *request;
        Reply { client, session, number, view: self.id.0.into(), answer: Answer { value, ..Answer::default() } }
    }

    /// Answers a request of a system that reports no commits. The client sends its next request to this replica.
    pub fn answer(&mut self, request: &Request, value: u64) {
        self.reply(self.reply_to(request, value));
    }

    /// Sends a reply with a position in the log, and with the output of a workload's operation.
    pub fn reply_with(&mut self, reply: Reply, output: Value) {
        self.core.reply(self.id, reply, Some(output));
    }

    /// Sends a reply to a client.
    pub fn reply(&mut self, reply: Reply) {
        self.core.reply(self.id, reply, None);
    }

    /// Tells a client that its session has ended because it was evicted, or replaced by a later one.
    pub fn session_over(&mut self, client: ClientId, session: u32) {
        self.core.session_over(self.id, client, session);
    }

    /// Tells a client that nobody will learn whether its request took effect. It stays open in the history, and the client sends
    /// the same operation as a new request. For a system that would execute a repeated request twice.
    #[doc(hidden)]
    pub fn outcome_unknown(&mut self, request: &Request) {
        self.core.ask_anew(self.id, request);
    }

    /// The client of a request that has failed here sends it to another replica, without waiting for its timeout.
    #[doc(hidden)]
    pub fn redirect(&mut self, request: Request, to: ReplicaId) {
        self.core.request(to, request);
    }

    /// Counts a word as coverage. It is no observation, and not part of the digest.
    #[doc(hidden)]
    pub fn cover(&mut self, word: u64) {
        self.core.coverage.own_word(word);
    }

    /// Adds lines to the record of the run, as if the replica had printed them.
    #[doc(hidden)]
    pub fn print(&mut self, text: &str) {
        if self.core.printed.is_some() {
            self.core.trace.note((self.core.now, self.core.event), self.id, text);
        }
    }

    /// Sets `timer` to expire after `span` of the replica's monotonic clock; replaces an earlier deadline.
    pub fn set_timer(&mut self, timer: TimerId, span: Time) {
        self.core.set_timer(self.id, timer, span);
    }

    /// Stops `timer`.
    pub fn cancel_timer(&mut self, timer: TimerId) {
        self.core.cancel_timer(self.id, timer);
    }

    /// Writes to the replica's disk. The write is durable after a later [`Env::sync`] has ended. Until then a crash may
    /// keep, lose or tear each write independently.
    pub fn write(&mut self, offset: u64, bytes: &[u8]) {
        self.core.write(self.id, offset, bytes);
    }

    /// Makes all writes so far durable. `disk_done` reports the end or a failure.
    pub fn sync(&mut self) -> IoId {
        self.core.sync(self.id)
    }

    /// Reads from the replica's disk. `disk_done` receives the bytes.
    pub fn read(&mut self, offset: u64, length: usize) -> IoId {
        self.core.read(self.id, offset, length, false)
    }

    /// Like [`Env::read`], for a background scrubber. On a disk with a queue, the world measures how much they
    /// delay the replica's other reads and its syncs.
    pub fn scrub(&mut self, offset: u64, length: usize) -> IoId {
        self.core.read(self.id, offset, length, true)
    }

    /// Ends the replica's process after this call, as after an error that it cannot handle. It is started again after `down`.
    pub fn exit(&mut self, down: Time) {
        self.core.exit = Some(down);
    }

    /// Draws a random number for the replica.
    pub fn random(&mut self) -> u64 {
        self.core.random(self.id)
    }

    /// Reports what the replica did.
    #[inline(always)]
    pub fn observe(&mut self, what: Observation) {
        // A crash in the middle of an event cannot take back what is in `Durable`, so the reports about that have to stand.
        if self.core.effects_left > 0 || const { S::PROFILE.misses(Feature::Disk) } {
            self.core.observe(Who::Replica(self.id), what);
        }
    }

    /// The client ids of this run are below this number.
    pub fn clients(&self) -> ClientId {
        self.core.clients()
    }
}
