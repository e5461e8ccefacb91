//! The observations: what happened in a run, in protocol terms.
//!
//! A system reports what it did, the world reports what it did to the system, and everything else (invariants,
//! coverage, triggers, marks, trace) reads only this stream. A new invariant needs no change in a protocol, and a new
//! protocol needs no change in an invariant.
//!
//! Each kind of observation is declared by its entry in `observations!`; the macro is in `declare.rs`.

use properties::Property;
use serde::{Deserialize, Serialize};

use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::workload::{Answer, Operation};
use crate::protocol::bft::{Vote, Weights};
use crate::protocol::custom::Custom;
use crate::protocol::derived_lie::Told;
use crate::protocol::digest::{Digested, Word, halves, operation_words, text_word, word};
use crate::protocol::lie::{Field, How, LieClass};

pub use crate::protocol::fault::Fault;
pub use crate::protocol::message::{EntryHash, MessageKind};
pub use crate::protocol::reason::{DropReason, RejectReason, SkipReason, Status};

observations! {
    // ---- reported by the world
    /// The replica sent a message.
    0 SENT Sent {
        /// The receiver.
        to: ReplicaId,
        /// The message's kind.
        kind: MessageKind,
    } digest (0, word(to) << 8 | word(kind));
    /// The replica received a message.
    1 DELIVERED Delivered {
        /// The sender.
        from: ReplicaId,
        /// The message's kind.
        kind: MessageKind,
    } digest (0, word(from) << 8 | word(kind));
    /// A message of the replica was lost.
    2 DROPPED Dropped {
        /// The receiver that it was meant for.
        to: ReplicaId,
        /// The message's kind.
        kind: MessageKind,
        /// Why.
        why: DropReason,
    } digest (0, word(why) << 16 | word(to) << 8 | word(kind));
    /// A message of the replica was damaged on the way, and the receiver cannot detect it.
    66 GARBLED Garbled {
        /// The receiver.
        to: ReplicaId,
        /// The kind that the receiver takes it for.
        kind: MessageKind,
    } digest (0, word(to) << 8 | word(kind));
    /// The replica crashed: writes that were not synced may be lost.
    3 CRASHED Crashed;
    /// The replica was started again; `System::boot` follows.
    4 RESTARTED Restarted;
    /// The replica was paused.
    5 PAUSED Paused;
    /// The replica continues after a pause.
    6 RESUMED Resumed;
    /// A sync or a read of the replica's disk failed.
    7 DISK_FAILED DiskFailed;
    /// A fault was injected.
    8 INJECTED Injected {
        /// The fault.
        fault: Fault,
    };
    /// An action of the plan was not carried out.
    9 SKIPPED Skipped {
        /// The fault.
        fault: Fault,
        /// The reason.
        why: SkipReason,
    } digest (0, word(why) << 8 | word(fault));
    /// The liar's message was changed before it left.
    10 LIED Lied {
        /// The message's kind.
        kind: MessageKind,
        /// The field that lies.
        field: Field,
        /// The way in which it lies.
        how: How,
        /// The class of the lie.
        class: LieClass,
    } digest (0, word(class) << 24 | word(how) << 16 | word(field) << 8 | word(kind));
    /// The heal phase began: all faults have ended.
    11 HEALED Healed;
    /// A client sent a request for the first time.
    12 INVOKED Invoked {
        /// The client.
        client: ClientId,
        /// Its session.
        session: u32,
        /// The request's number.
        number: u32,
        /// The operation.
        operation: Operation,
    } digest (word(client), word(session) << 32 | word(number)), operation_words(operation);
    /// A client accepted the first reply to its request.
    13 ANSWERED Answered {
        /// The client.
        client: ClientId,
        /// Its session.
        session: u32,
        /// The request's number.
        number: u32,
        /// The answer.
        answer: Answer,
    } digest (word(client), word(session) << 32 | word(number)), (answer.position, answer.version), (answer.value, 0);
    /// A client sends its request again after a timeout.
    14 RETRIED Retried {
        /// The client.
        client: ClientId,
        /// The request's number.
        number: u32,
    } digest (0, word(client) << 32 | word(number));
    /// A client crashed; its session is over.
    15 CLIENT_CRASHED ClientCrashed {
        /// The client.
        client: ClientId,
    };
    /// The replica panicked.
    16 PANICKED Panicked;

    // ---- reported by the system
    /// The replica starts from its disk. Its log as reported so far is void; `Appended` follows for each entry that it
    /// finds.
    17 LOADING Loading;
    /// The replica has read its disk completely.
    18 RECOVERED Recovered {
        /// Its view.
        view: u64,
        /// The last view in which it was normal.
        last_normal: u64,
        /// The last op of its log.
        op: u64,
    } digest (0, view), (last_normal, op);
    /// The replica's status, view or role changed.
    19 STATUS_CHANGED StatusChanged {
        /// The new status.
        status: Status,
        /// The new view.
        view: u64,
        /// Whether it is the primary of that view.
        primary: bool,
    } digest (word(primary) << 8 | word(status), view);
    /// The replica left its view for a higher one.
    20 VIEW_CHANGE_STARTED ViewChangeStarted {
        /// The new view.
        view: u64,
    };
    /// The replica sent its log to a new primary. It will never again acknowledge an entry in a lower view.
    21 VOTED Voted {
        /// The view that it votes for.
        view: u64,
        /// The last view in which it was normal.
        last_normal: u64,
        /// The last op of its log.
        op: u64,
        /// Its commit number.
        commit: u64,
    } digest (0, view), (last_normal, op), (commit, 0);
    /// The replica is normal in a new view, with the log from which the view starts (for a backup: its primary's log).
    22 VIEW_STARTED ViewStarted {
        /// The view.
        view: u64,
        /// The last op of that log, as the replica believes.
        op: u64,
        /// Its commit number.
        commit: u64,
        /// Whether it is the view's primary.
        primary: bool,
    } digest (word(primary), view), (op, commit);
    /// An entry was appended to the end of the replica's log.
    23 APPENDED Appended {
        /// The position in the log, as stated in the entry.
        op: u64,
        /// The view in which the entry was first prepared.
        view: u64,
        /// The entry.
        entry: EntryHash,
        /// The previous entry; 0 for the first.
        parent: EntryHash,
    };
    /// The replica's log now ends at `op`; later entries are discarded.
    24 TRUNCATED Truncated {
        /// The last op that is kept.
        op: u64,
    };
    /// The replica knows that it had an entry at `op`, but cannot read it.
    25 DAMAGED Damaged {
        /// The op.
        op: u64,
    };
    /// The replica acknowledged that its log is durable up to `op` (PrepareOk; a primary also acknowledges its own
    /// entries).
    26 ACKNOWLEDGED Acknowledged {
        /// The view in which it acknowledged.
        view: u64,
        /// The op.
        op: u64,
        /// The entry at that op.
        entry: EntryHash,
    };
    /// The replica's commit number advanced to `op`; each op is reported, in order.
    27 COMMITTED Committed {
        /// The op.
        op: u64,
        /// The entry that the replica has there; 0 if it has none.
        entry: EntryHash,
    };
    /// The replica executed the entry at `op`.
    28 EXECUTED Executed {
        /// The op.
        op: u64,
        /// The client that sent the request.
        client: ClientId,
        /// Its session.
        session: u32,
        /// Its request number.
        number: u32,
        /// The executed operation; `None` for a command that the store refused, for a repeated request, for a
        /// registration, and for a request whose session has ended.
        operation: Option<Operation>,
        /// The result.
        answer: Answer,
    } digest (word(client), op), (word(session), word(number)), operation_words(operation), (answer.position, answer.version), (answer.value, 0);
    /// The replica refused a message or a claim in it.
    29 REJECTED Rejected {
        /// The message's kind.
        kind: MessageKind,
        /// Why.
        why: RejectReason,
    } digest (0, word(why) << 8 | word(kind));
    /// The replica asked for missing entries. The request is in progress until `RepairEnded`, or until the replica
    /// crashes.
    30 REPAIR_REQUESTED RepairRequested {
        /// The replica that it asked.
        peer: ReplicaId,
        /// The first missing op.
        from: u64,
        /// The last missing op.
        to: u64,
    } digest (word(peer), from), (to, 0);
    /// The replica received a missing entry.
    31 REPAIRED Repaired {
        /// The op.
        op: u64,
    };
    /// What the replica holds outside its log: entries and messages that wait for something.
    32 HOLDING Holding {
        /// Their number.
        items: u32,
        /// Their size in bytes.
        bytes: u64,
    } digest (word(items), bytes);

    // ---- clocks, if the protocol compares them (`Cluster::clock_ping`)
    /// The rate or the offset of the replica's clocks changed. Reported by the world.
    33 CLOCK_SET ClockSet {
        /// The wall clock minus the true time, in nanoseconds.
        error: i64,
        /// The rate of both clocks from now on, in parts per million of true time.
        rate: u64,
    };
    /// Enough replicas agree on the time, and the replica's own clock is near it.
    34 CLOCK_SYNCHRONIZED ClockSynchronized {
        /// The agreed time minus the replica's wall clock, in nanoseconds.
        offset: i64,
        /// The largest error of `offset`, in nanoseconds.
        uncertainty: u64,
    };
    /// The replica's clock no longer counts as synchronized.
    35 CLOCK_LOST ClockLost;
    /// The replica, as the primary, created an entry with this timestamp.
    36 TIMESTAMP_ASSIGNED TimestampAssigned {
        /// The op.
        op: u64,
        /// The timestamp, in nanoseconds as wall clocks show them.
        timestamp: Time,
        /// The timestamp of the previous entry.
        previous: Time,
    } digest (0, op), (timestamp, previous);
    /// The replica executes an entry with this timestamp; `Executed` follows.
    37 TIMESTAMPED Timestamped {
        /// The op.
        op: u64,
        /// The timestamp.
        timestamp: Time,
    };

    // ---- client sessions, if the cluster keeps them
    /// A client asks for a session for the first time in its life. Reported by the world.
    38 REGISTERING Registering {
        /// The client.
        client: ClientId,
        /// The number of the client's life.
        number: u32,
    } digest (word(client), word(number));
    /// A replica registered a session while it executes the registration (before `Executed`); or a client learned its
    /// session.
    39 SESSION_REGISTERED SessionRegistered {
        /// The client.
        client: ClientId,
        /// The session.
        session: u32,
    } digest (word(client), word(session));
    /// A replica evicted a session to make room for another, while it executes the registration of that one (before
    /// `Executed`); or a client learned that its session has ended, and gave up its request.
    40 SESSION_EVICTED SessionEvicted {
        /// The client.
        client: ClientId,
        /// The session.
        session: u32,
    } digest (word(client), word(session));
    // ---- disks and scrubbing: the first two are reported by the world, the others by the system
    /// The replica restarts, and its disk, which was damaged before, holds in each record the last write again.
    72 DISK_INTACT DiskIntact;
    /// A read of the replica's disk that ends now returned a record whose content is not that of its last write.
    41 MISREAD Misread {
        /// The zone, as an index into `System::zones`.
        zone: u8,
        /// The record of the zone, from 0.
        record: u32,
    } digest (0, word(zone) << 32 | word(record));
    /// The replica read the content of an entry from its disk; follows `Appended` during a restart.
    42 LOADED Loaded {
        /// The op.
        op: u64,
        /// The hash of that content, computed from what the replica has in memory.
        content: EntryHash,
    };
    /// The scrubber starts a tour over all durable records.
    43 SCRUB_TOUR_STARTED ScrubTourStarted;
    /// The tour that has just started covers this many records of a zone. The first zone holds one entry in each
    /// record.
    44 SCRUB_TOUR_COVERS ScrubTourCovers {
        /// The zone.
        zone: u8,
        /// The number of records.
        records: u32,
    } digest (0, word(zone) << 32 | word(records));
    /// The scrubber starts a read.
    45 SCRUB_READ ScrubRead {
        /// The zone.
        zone: u8,
        /// The first record.
        record: u32,
        /// The number of records.
        records: u32,
        /// The time on the replica's own monotonic clock, on which its read budget is based.
        clock: Time,
    } digest (word(zone), word(record) << 32 | word(records)), (clock, 0);
    /// The scrubber's read ended. If `judged` is true, each damaged record in it was reported before.
    46 SCRUB_READ_DONE ScrubReadDone {
        /// Whether the scrubber could check the content: the read succeeded, and the records did not change their
        /// meaning in the meantime.
        judged: bool,
    };
    /// The scrubber found a damaged record.
    47 SCRUB_FOUND ScrubFound {
        /// The zone.
        zone: u8,
        /// The record.
        record: u32,
    } digest (0, word(zone) << 32 | word(record));
    /// A record that was found damaged is durably correct again.
    48 SCRUB_REPAIRED ScrubRepaired {
        /// The zone.
        zone: u8,
        /// The record.
        record: u32,
    } digest (0, word(zone) << 32 | word(record));
    /// The scrubber has read and checked every record of its tour.
    49 SCRUB_TOUR_COMPLETED ScrubTourCompleted {
        /// The duration of the tour on the replica's monotonic clock, in nanoseconds.
        duration: Time,
        /// The number of reads.
        reads: u32,
    } digest (word(reads), duration);
    /// A read or a sync that the replica has started ends this much later than without the reads of its scrubber, for
    /// which it has to wait. Reported by the world.
    71 HELD_UP_BY_SCRUBBER HeldUpByScrubber {
        /// The difference, in nanoseconds.
        by: Time,
    };
    /// The faults of the replica's links and devices changed. Reported by the world.
    50 CONDITIONS Conditions {
        /// The replicas whose messages reach it, since no cut separates them.
        hears: ReplicaSet,
        /// Whether it has no other fault: no loss, delay or clog on its links, no fault of its disk or clocks, and no
        /// sync or read in progress that a slow disk delays.
        sound: bool,
        /// The longest additional delay of its messages, in nanoseconds.
        delay: Time,
    } digest (word(sound) << 8 | word(hears), delay);
    /// The replica asked the others for a view change. It stays in its view until enough others ask for it too.
    51 VIEW_CHANGE_WANTED ViewChangeWanted {
        /// The view that it asks for.
        view: u64,
    };
    /// The primary stepped down: it no longer leads its view.
    52 ABDICATED Abdicated {
        /// The view that it led.
        view: u64,
    };
    /// The replica found that its view's primary commits nothing although entries are waiting.
    53 COMMIT_STALLED CommitStalled {
        /// Its view.
        view: u64,
    };
    /// A repair request is no longer in progress.
    54 REPAIR_ENDED RepairEnded {
        /// The replica that was asked.
        peer: ReplicaId,
        /// Whether it answered in time.
        answered: bool,
    } digest (0, word(answered) << 8 | word(peer));
    /// The replica asked for the content of an entry that it can no longer read.
    55 CONTENT_REQUESTED ContentRequested {
        /// The replica that it asked.
        peer: ReplicaId,
        /// The op.
        op: u64,
    } digest (word(peer), op);
    /// The replica holds the state after `op` durably, and will load it at a restart.
    56 CHECKPOINTED Checkpointed {
        /// The op.
        op: u64,
        /// The hash of the state: equal on all replicas that executed the same log up to `op`.
        state: EntryHash,
    };
    /// The replica's log now begins after `op`; its checkpoint replaces the earlier entries.
    57 LOG_DROPPED LogDropped {
        /// The op.
        op: u64,
    };
    /// The replica stops asking for its missing entries one by one, and asks for a whole state.
    58 STATE_TRANSFER_STARTED StateTransferStarted {
        /// The lowest op whose state is useful to it. 0 if it has not asked by the rules of [`Cluster::sync_timeout`], but
        /// by others, or not at all: a leader may send a state.
        ///
        /// [`Cluster::sync_timeout`]: crate::config::spec::Cluster::sync_timeout
        at_least: u64,
    };
    /// The replica's state is now the one after `op`, as if it had committed and executed all entries up to it; the
    /// state is durable. After `Loading`: the replica found this checkpoint on its disk.
    59 STATE_INSTALLED StateInstalled {
        /// The op.
        op: u64,
        /// The entry at that op.
        entry: EntryHash,
        /// The hash of the state.
        state: EntryHash,
        /// The last op of its log: entries after `op` stay only if they follow from it.
        last: u64,
    } digest (0, op), (last, 0), halves(entry), halves(state);

    // ---- the membership, if it can change
    /// The administrator asked for these members. Reported by the world.
    60 RECONFIGURATION_ASKED ReconfigurationAsked {
        /// The wanted members.
        members: ReplicaSet,
    };
    /// A primary refuses to change the membership, and the administrator should not ask again.
    61 RECONFIGURATION_REFUSED ReconfigurationRefused {
        /// The members that were asked for.
        members: ReplicaSet,
        /// The reason.
        why: RejectReason,
    } digest (0, word(why) << 8 | word(members));
    /// A primary started to change the membership: the new members receive the log first.
    62 RECONFIGURATION_STARTED ReconfigurationStarted {
        /// The wanted members.
        members: ReplicaSet,
    };
    /// The entry that was just appended is a configuration. It is in force at this replica as long as it is the last
    /// one in its log. Decisions need a quorum of `old` and one of `new`; if the two are equal, the change is complete.
    /// Where a configuration is in force only once it is applied, this is reported then: after `Committed` of its op, and
    /// of all ops that were committed with it.
    63 CONFIGURATION_APPENDED ConfigurationAppended {
        /// The op of the entry.
        op: u64,
        /// The current members.
        old: ReplicaSet,
        /// The wanted members.
        new: ReplicaSet,
    } digest (word(new) << 8 | word(old), op);
    /// The replica learned that the configuration with only these members is committed.
    64 RECONFIGURED Reconfigured {
        /// How many times the membership has been changed.
        epoch: u64,
        /// The members.
        members: ReplicaSet,
    } digest (word(members), epoch);
    /// The replica learned that it is no longer a member. It takes part in no further decision.
    65 RETIRED Retired {
        /// How many times the membership has been changed.
        epoch: u64,
    };

    // ---- properties that the system states in its source (crate `properties`). Reported by the world, after the call.
    /// A property was seen for the first time in this run: its condition held, or its place was reached.
    67 PROPERTY_REACHED PropertyReached {
        /// The property.
        property: &'static Property,
    };
    /// A property is broken: a condition that always holds did not, or a place was reached that never is.
    68 PROPERTY_BROKEN PropertyBroken {
        /// The property.
        property: &'static Property,
    };
    /// A number that the system wants to be large (or small) came a step further than before in this run.
    69 PROPERTY_IMPROVED PropertyImproved {
        /// The property.
        property: &'static Property,
        /// The number.
        value: i64,
    };

    // ---- reported by the world, too
    /// The replica's disk was replaced by an empty one. What it promised before is not owed any longer.
    73 DISK_REPLACED DiskReplaced;

    // ---- reported by a system in which any replica can be a candidate
    /// The replica grants its vote to this candidate, or to itself; after `Voted`, and each time that it says so. Before
    /// `Recovered`: it starts with this vote.
    74 VOTED_FOR VotedFor {
        /// The view.
        view: u64,
        /// The candidate.
        candidate: ReplicaId,
    } digest (word(candidate), view);

    // ---- reported by a system with files of its own
    /// The replica has changed the content of a file.
    75 WROTE Wrote;
    /// The sync of a file or a directory has succeeded.
    76 SYNCED Synced;
    /// The replica has renamed a file.
    77 RENAMED Renamed;

    // ---- reported by the world, too
    /// The liar's message was changed by a derived lie before it left.
    78 FALSIFIED Falsified {
        /// The receiver.
        to: ReplicaId,
        /// The lie.
        told: Told,
    };
    /// The validators have other weights.
    79 WEIGHED Weighed {
        /// The first height with them.
        height: u64,
        /// The weights.
        weights: Weights,
    };

    // ---- reported by a system with `Profile::BFT`
    /// The replica enters a round.
    80 ROUND_STARTED RoundStarted {
        /// The height.
        height: u64,
        /// The round.
        round: u32,
        /// Its proposer.
        proposer: ReplicaId,
    };
    /// A vote or a proposal with the replica's signature leaves it, alone or in a certificate.
    81 SIGNED Signed {
        /// The vote.
        vote: Vote,
    };
    /// Valid signatures have reached the replica, alone or in a certificate. It has not acted on them yet.
    82 RECEIVED Received {
        /// The vote.
        vote: Vote,
        /// Its signers.
        signers: ReplicaSet,
    };
    /// The replica makes or accepts a certificate that a quorum has signed a vote.
    83 CERTIFIED Certified {
        /// The vote.
        vote: Vote,
        /// The signers that the certificate names.
        signers: ReplicaSet,
    };
    /// The replica decides a height.
    84 DECIDED Decided {
        /// The precommit that a quorum has signed.
        vote: Vote,
        /// Whether the application accepts the value.
        valid: bool,
    };
    /// The replica has evidence that a validator has signed twice.
    85 ACCUSED Accused {
        /// The validator.
        culprit: ReplicaId,
        /// The height.
        height: u64,
    };

    // ---- what only one system reports
    /// Something that only this system does. Its own invariants judge it.
    70 CUSTOM Custom {
        /// What.
        what: Custom,
    } digest (0, text_word(&[what.name])), (what.numbers[0], what.numbers[1]), (what.numbers[2], what.numbers[3]);
}

// Lists of interests are bits of one `u128`.
const _: () = assert!(OBSERVATION_KINDS <= 128);

/// The subject of an observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Who {
    /// The world as a whole.
    World,
    /// A replica.
    Replica(ReplicaId),
    /// A client.
    Client(ClientId),
}

impl Who {
    /// The replica, if it is one.
    pub fn replica(self) -> Option<ReplicaId> {
        match self {
            Who::Replica(id) => Some(id),
            _ => None,
        }
    }
}

/// An observation with its time, event and subject.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seen {
    /// The simulated time.
    pub at: Time,
    /// The number of the event in the run, from 1.
    pub event: u64,
    /// The subject.
    pub who: Who,
    /// The observation.
    pub what: Observation,
}
