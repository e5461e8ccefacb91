//! A host for consensus libraries: the parts that such a library leaves to its user.
//!
//! Many published libraries implement only consensus. Their user provides disk, network, clock and state machine; here
//! the simulator does. A library implements [`Library`], and [`Host`] makes a system under test of it. The host is the
//! simplest correct user: a log on the disk, and a store whose sessions make requests take effect once
//! ([`machine`]). It does one thing at a time: while a sync is pending, everything else waits. If the case has
//! checkpoints, it gives the library the state of the store after every `checkpoint_interval` ops, and the library
//! replaces its log by it. Some mistakes that users make can be switched on ([`Planted`]).
#![forbid(unsafe_code)]

mod applicable;
mod bugs;
#[doc(hidden)]
pub mod disk;
mod host;
#[doc(hidden)]
pub mod journal;
pub mod machine;
mod nodes;

#[doc(hidden)]
pub use applicable::{OF_A_HOST, Offers, not_applicable, shows};
pub use bugs::{BUGS, BUGS_OF_A_LOG, BUGS_OF_THE_HOST, BUGS_WHILE_WRITING, Planted, joined};
pub use host::Host;
pub use nodes::{Disks, NodeSet, node, replica};

use sim::config::spec::Cluster;
use sim::{
    Bug, BugSet, Case, EntryHash, Feature, Mark, MessageKind, Observation, OwnWorkload, Profile, ReplicaId, ReplicaSet,
};

/// A request of a library to its host. The host carries them out in order.
#[derive(Debug)]
pub enum Act<M> {
    /// Report an observation.
    Observe(Observation),
    /// Append a record to the log on the disk.
    Write(Vec<u8>),
    /// Replace the log on the disk by one that begins with this record, once the record is durable.
    Replace(Vec<u8>),
    /// Replace the state machine by the one that had this state after this op.
    Install(u64, Vec<u8>),
    /// Send a message.
    Send(ReplicaId, M),
    /// The state after this op, or after a later one, answers this command, which only reads.
    Read(u64, Vec<u8>),
    /// The entry at `op` is committed, and is executed later. [`Act::Execute`] reports the same, so this is only needed where
    /// something that follows from the commit comes first: a leader appends the second half of a change of the members, or
    /// the entry waits for the disk while the replica goes on to another term. Each op from the last executed one on, in order.
    Commit(u64, EntryHash),
    /// The entry at `op` is committed: report that, and execute its command. An empty command does nothing.
    Execute {
        /// The op.
        op: u64,
        /// The hash of the entry.
        entry: EntryHash,
        /// The proposed command.
        command: Vec<u8>,
    },
}

/// The input of a library that starts.
#[derive(Clone, Copy, Debug)]
pub struct Start<'a> {
    /// Its replica.
    pub id: ReplicaId,
    /// Sizes, quorums, timeouts.
    pub cluster: &'a Cluster,
    /// The mistakes of the host that are switched on.
    pub bugs: BugSet,
    /// The length of a tick in nanoseconds.
    pub tick: u64,
    /// How often each disk was replaced. A library that accepts [new disks](Feature::NewDisks) gives each replica the id
    /// of its [`node`].
    pub disks: Disks,
}

/// A consensus library that leaves disk, network, clock and state machine to its user.
///
/// The methods that return acts name them in the order in which the invariants expect them. A name without a type is an
/// [`Observation`] in [`Act::Observe`]; docs/guides/test-your-system.md says which event of a Raft is which observation.
pub trait Library: Sized + 'static {
    /// A message between replicas.
    type Message: Clone + 'static;

    /// Its name on the command line.
    const NAME: &'static str;
    /// The version of the published crate.
    const VERSION: &'static str;
    /// What it reports, does and promises, such as `Profile::RAFT.with(&[Feature::Snapshots])`. The host adds its disk, commits
    /// and sessions.
    const PROFILE: Profile = Profile::UNDECLARED;
    /// The invariants or rules that it does not promise although its profile says so, each with the reason.
    const EXEMPT: &'static [(&'static str, &'static str)] = &[];
    #[doc(hidden)]
    const SNAPSHOTS: bool = Self::PROFILE.has(Feature::Snapshots);
    #[doc(hidden)]
    const MEMBERSHIP: bool = Self::PROFILE.has(Feature::Membership);
    #[doc(hidden)]
    const STEPS_DOWN: bool = Self::PROFILE.has(Feature::StepsDown);
    #[doc(hidden)]
    const QUORUMS: bool = Self::PROFILE.has(Feature::FlexibleQuorums);
    #[doc(hidden)]
    const READS: bool = Self::PROFILE.has(Feature::Reads);
    #[doc(hidden)]
    const TRANSFER: bool = Self::PROFILE.has(Feature::Transfer);
    #[doc(hidden)]
    const NEW_DISKS: bool = Self::PROFILE.has(Feature::NewDisks);
    #[doc(hidden)]
    const FOUNDED: bool = Self::PROFILE.has(Feature::Founder);
    #[doc(hidden)]
    const GOES_ON: bool = Self::PROFILE.has(Feature::AsyncWrites);
    /// The state machine and the operations of its user, if they are not the simulator's store.
    const WORKLOAD: Option<OwnWorkload> = None;
    /// The mistakes of its user that can be switched on: [`BUGS_OF_THE_HOST`], which need no code in the library;
    /// [`BUGS_OF_A_LOG`], if it has no snapshots and no membership changes; [`BUGS`], if it has the code for the last six;
    /// [`BUGS_WHILE_WRITING`], if it [goes on](Feature::AsyncWrites), too; or none. [`joined`] adds its own.
    const BUGS: &'static [Bug] = &[];

    /// Why a case does not apply to it although its profile says so.
    fn not_applicable(case: &Case) -> Option<&'static str> {
        not_applicable(Offers::of::<Self>(), case)
    }

    /// What a run shows instead of a mark that it cannot show.
    #[doc(hidden)]
    fn shows(mark: Mark) -> Option<Mark> {
        shows(mark)
    }

    /// Starts from the records on the disk, oldest first. Acts:
    ///
    /// 1. if the log begins with a state, [`Act::Install`] and `StateInstalled`;
    /// 2. for each entry, `Appended`, and `ConfigurationAppended` if it changes the members;
    /// 3. `Recovered`.
    fn open(start: &Start<'_>, records: &[Vec<u8>], acts: &mut Vec<Act<Self::Message>>) -> Self;
    /// Appends the bytes of a message, as its user sends it; the host adds a checksum. Without this function and the next one, a
    /// message that is damaged in transit counts as lost.
    fn encode(_message: &Self::Message, _into: &mut Vec<u8>) {}
    /// The message with these bytes, if there is one.
    fn decode(_bytes: &[u8]) -> Option<Self::Message> {
        None
    }
    /// A copy of it, if it can be copied. Then a fuzzer can go on from the middle of an earlier run.
    fn copy(&self) -> Option<Self> {
        None
    }
    /// Handles a tick.
    fn tick(&mut self);
    /// Handles a message.
    fn receive(&mut self, message: Self::Message);
    /// Proposes a client's command.
    fn propose(&mut self, command: Vec<u8>);
    /// With [`Feature::Reads`], at the leader: a client's command, which only reads, needs no entry in the log. [`Act::Read`] with the commit index follows,
    /// from [`Library::work`] or [`Library::durable`], once a quorum has confirmed after this call that it still leads, and
    /// once it has committed an entry of its own term. If it leads no longer, nothing follows.
    fn read(&mut self, _command: Vec<u8>) {}

    /// With [`Feature::Transfer`], at the leader: the administrator wants this replica to lead instead.
    fn transfer(&mut self, _to: ReplicaId) {}

    /// With [`Feature::NewDisks`]: the administrator has replaced disks by empty ones, and says how often each was. Each replaced node has to leave the
    /// cluster, and the one with the new disk takes its place.
    fn disks(&mut self, _disks: &Disks) {}

    /// Collects what the last event requires. Returns `None` if that is nothing; otherwise whether all records written
    /// have to be durable before [`Library::durable`] is called. No other method is called in between, unless the library
    /// [goes on](Feature::AsyncWrites); then each call is still followed by one of `durable`, in order. Acts:
    ///
    /// 1. what has happened in memory: `ViewChangeStarted`, `Truncated`, `Appended`, `ConfigurationAppended`;
    /// 2. [`Act::Write`] with all that has to be durable; or, if it accepts the state of another replica,
    ///    `StateTransferStarted` and [`Act::Replace`];
    /// 3. [`Act::Send`] for messages that promise nothing.
    fn work(&mut self, acts: &mut Vec<Act<Self::Message>>, random: &mut dyn FnMut() -> u64) -> Option<bool>;
    /// What [`Library::work`] or [`Library::snapshot`] requested is done. Acts:
    ///
    /// 1. if that was the state of another replica, [`Act::Install`] and `StateInstalled`; if it was an own one, see
    ///    [`Library::snapshot`];
    /// 2. for each message that had to wait, what it promises (`Voted`, `Acknowledged`), and [`Act::Send`]. A leader promises
    ///    the same to itself, without a message;
    /// 3. [`Act::Execute`] for each committed entry, also those without a command.
    fn durable(&mut self, acts: &mut Vec<Act<Self::Message>>);

    /// With [`Feature::Snapshots`]: the state machine had `state` after `op`. Writes that, and drops the log before it. All that it writes becomes
    /// durable before [`Library::durable`] is called. No other method is called in between. Acts:
    ///
    /// 1. [`Act::Replace`] with one record that has all that a restart needs: the state, the members at `op`, term and vote, and
    ///    the entries after `op`;
    /// 2. once that is durable, from [`Library::durable`]: `Checkpointed`, then `LogDropped`.
    fn snapshot(&mut self, _op: u64, _state: &[u8], _acts: &mut Vec<Act<Self::Message>>) {}

    /// Whether it needs a snapshot before the next one is due. Returns true once for each need.
    fn wants_snapshot(&mut self) -> bool {
        false
    }

    /// With [`Feature::Membership`]: the administrator wants these members, and asks again until they are in force or refused. Acts, also later ones:
    ///
    /// 1. the leader: `ReconfigurationStarted`, or `ReconfigurationRefused`; another replica: nothing;
    /// 2. each replica: `ConfigurationAppended` when a configuration comes into force there, which is when its entry is
    ///    appended, or for some libraries when it is applied;
    /// 3. each replica: `Reconfigured` behind the [`Act::Execute`] of the entry that ends the change, and `Retired` if it was a
    ///    member before and is none now.
    ///
    /// `reconfiguration_safety` demands three things. New members have acknowledged what the leader has committed before
    /// they become members. A change begins when the entry of the one before is committed. It concerns one member, or goes by
    /// way of a joint configuration.
    fn reconfigure(&mut self, _members: ReplicaSet, _acts: &mut Vec<Act<Self::Message>>) {}

    /// The term or ballot that this replica leads, if it does.
    fn leads(&self) -> Option<u64>;
    /// With [`Feature::MessageKinds`]: the kind of a message.
    fn kind(_message: &Self::Message) -> MessageKind {
        MessageKind::Other
    }
}

/// The identity of an entry that follows `parent`, from its view and command.
pub fn entry_hash(parent: EntryHash, view: u64, command: &[u8]) -> EntryHash {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&parent.to_le_bytes()).update(&view.to_le_bytes()).update(command);
    u128::from_le_bytes(hasher.finalize().as_bytes()[..16].try_into().expect("16 bytes"))
}

/// The identity of a state.
pub fn state_hash(state: &[u8]) -> EntryHash {
    u128::from_le_bytes(blake3::hash(state).as_bytes()[..16].try_into().expect("16 bytes"))
}
