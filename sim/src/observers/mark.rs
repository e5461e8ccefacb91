//! Marks: observations without which a run did not exercise what its scenario is for. A run that misses one is
//! vacuous. `marks.rs` tracks them.

use serde::{Deserialize, Serialize};

use crate::protocol::kinds;
use crate::protocol::lie::{Field, How};
use crate::protocol::observation::{DropReason, Fault, MessageKind, RejectReason, Status};

/// An observation, or a number of them, that a run has to contain. Failure files have the places of the marks in this list, so a
/// new one goes to the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mark {
    /// Correct replicas committed at least this many ops.
    Committed(u32),
    /// At least this many views after view 0 were started by a correct primary.
    ViewsStarted(u32),
    /// At least this many faults of the kind were injected.
    Injected(Fault, u32),
    /// A liar changed a message of this kind, and a message of this kind from it was delivered afterwards.
    LieDelivered(MessageKind),
    /// A correct replica refused a message of this kind.
    Rejected(MessageKind),
    /// A correct replica refused something for this reason.
    RejectedBecause(RejectReason),
    /// A replica crashed while it had this status.
    CrashedWhile(Status),
    /// A replica crashed while its log had uncommitted entries.
    CrashedWithUncommitted,
    /// A replica finished its recovery after a crash, with at least this many entries in its log.
    RecoveredWith(u32),
    /// A replica reported an entry that it could not read.
    FoundDamage,
    /// A replica committed while at least one other correct replica was changing the view.
    CommittedDuringViewChange,
    /// At least two correct replicas were changing to different views at the same time.
    ConcurrentViewChanges,
    /// A message was lost for this reason.
    Dropped(DropReason),
    /// A client had to send a request again.
    Retried,
    /// Requests of at least this many tenants were executed.
    Tenants(u32),
    /// At least this much simulated time passed, in seconds.
    VirtualSeconds(u32),
    /// A correct replica asked for missing entries.
    RepairRequested,
    /// The clock of a correct replica was synchronized, and later no longer counted as synchronized.
    ClockLost,
    /// A wall clock was set back by more than 50 ms while the network had cut its replica off.
    SetBackWhileCut,
    /// A replica whose clock was set back in this way later gave an entry its timestamp.
    TimestampedAfterSetBack,
    /// At least this many clients crashed while they waited for a reply.
    ClientsCrashedWaiting(u32),
    /// At least this many requests were answered in a later view than the one in which they were first sent.
    AnsweredInLaterView(u32),
    /// A correct replica that had discarded the end of its log started a later view as its primary.
    LedAfterTruncation,
    /// A replica received a request through another replica.
    Forwarded,
    /// At least this many times, a client learned that its session was evicted, registered again, and was answered.
    EvictedCameBack(u32),
    /// Each correct replica's scrubber completed at least this many tours.
    ScrubTours(u32),
    /// A correct replica's scrubber found at least this many damaged records.
    ScrubFound(u32),
    /// At least this many records that were found damaged were written anew.
    ScrubRepaired(u32),
    /// A read of a correct replica returned other content than was written.
    Misread,
    /// A correct replica that was not in normal status received an entry that it could not read from its disk.
    HoleFilled,
    /// At least this many correct replicas had requests for missing entries in progress at the same time.
    ConcurrentRepairs(u32),
    /// Correct replicas made at least this many requests for missing entries.
    RepairsRequested(u32),
    /// A correct replica with fast links sent at least this many requests for missing entries while another replica's
    /// messages had an additional delay of up to 50 ms or more.
    RepairsAmongSlowPeers(u32),
    /// A primary stepped down.
    Abdicated,
    /// A replica found that its primary commits nothing.
    CommitStalled,
    /// While links were cut or a replica was impaired without interruption, a view started and at least this many ops
    /// were committed in it.
    MovedOn(u32),
    /// A correct replica asked for a whole state.
    StateTransferStarted,
    /// A correct replica installed a state that it got from another one.
    StateInstalled,
    /// A replica that had installed a state from another one later committed an op.
    CommittedAfterTransfer,
    /// At least this many checkpoints were made durable.
    Checkpointed(u32),
    /// The membership was changed at least this many times; a change counts when a correct replica commits its last
    /// step.
    Reconfigured(u32),
    /// A replica that was not an initial member acknowledged an entry as a member.
    NewMemberAcknowledged,
    /// At least this many replicas learned that they are no longer members, and stopped.
    Retired(u32),
    /// A request was committed in this phase of a change of the membership.
    CommittedIn(Phase),
    /// A partition dropped a message whose sender had a change of the membership in its log that was not committed.
    CutWhileJoint,
    /// A message of this kind in which the liar had changed this field in this way was delivered to a correct replica.
    LieDeliveredIn(MessageKind, Field, How),
    /// A correct replica refused a message of this kind for this reason, and the liar had changed this field in this way.
    LieRefused(MessageKind, Field, How, RejectReason),
    /// At least this many ops were committed while links were cut or a replica was impaired.
    CommittedInTrouble(u32),
    /// Faults of at least this many families were injected, or lies sent, within half a second.
    Overlapping(u32),
    /// A read or a sync of a correct replica failed.
    DiskFailed,
    /// A replica started a view while the primary of an earlier view was still leading that.
    TwoPrimaries,
    /// A read of a correct replica returned a wrong record from another zone than the log. These records are in no hash
    /// chain.
    MisreadBesideLog,
    /// The clock of a correct replica no longer counted as synchronized, although it was last set to within 50 ms of the true
    /// time.
    ClockDriftedAway,
    /// The clock of a correct replica no longer counted as synchronized, after it was set further off than that.
    ClockSetWrong,
    /// At least this many different clients learned that their session was evicted, registered again, and were answered.
    ClientsCameBack(u32),
    /// It was decided whether some order of the operations explains the answers, where these have no position in a log. Every run
    /// needs it.
    OrderDecided,
    /// A liar told a correct replica a derived lie.
    Falsified,
    /// Correct replicas of a BFT system decided two values at one height.
    Forked,
    /// A correct replica of a BFT system got two votes of a liar that exclude each other, or two replicas got one each.
    Equivocated,
}

/// A phase of a change of the membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// The initial membership is in force.
    Old,
    /// The change is in progress: old and new members decide together.
    Joint,
    /// A new membership is in force.
    New,
}

impl Mark {
    /// The kinds of observations that can count for the mark.
    pub(super) fn interests(self) -> u128 {
        match self {
            Mark::Committed(_) | Mark::CommittedDuringViewChange | Mark::CommittedIn(_) => kinds::COMMITTED,
            Mark::CommittedInTrouble(_) => kinds::COMMITTED | kinds::CONDITIONS,
            Mark::MovedOn(_) => kinds::COMMITTED | kinds::VIEW_STARTED | kinds::CONDITIONS,
            Mark::ConcurrentRepairs(_) => kinds::REPAIR_REQUESTED | kinds::REPAIR_ENDED | kinds::CRASHED,
            Mark::Abdicated => kinds::ABDICATED,
            Mark::CommitStalled => kinds::COMMIT_STALLED,
            Mark::ViewsStarted(_) | Mark::TwoPrimaries => kinds::VIEW_STARTED | kinds::ROUND_STARTED | kinds::CERTIFIED,
            Mark::Falsified => kinds::FALSIFIED,
            Mark::Injected(..) => kinds::INJECTED,
            Mark::Overlapping(_) => kinds::INJECTED | kinds::LIED | kinds::FALSIFIED,
            // The world reports lies that arrive, and the rest is checked at the end of the run.
            Mark::LieDelivered(_)
            | Mark::LieDeliveredIn(..)
            | Mark::VirtualSeconds(_)
            | Mark::OrderDecided
            | Mark::Forked
            | Mark::Equivocated => 0,
            Mark::Rejected(_) | Mark::RejectedBecause(_) | Mark::LieRefused(..) => kinds::REJECTED,
            Mark::CrashedWhile(_) | Mark::CrashedWithUncommitted => kinds::CRASHED,
            Mark::RecoveredWith(_) => kinds::CRASHED | kinds::RECOVERED,
            Mark::FoundDamage => kinds::DAMAGED,
            Mark::ConcurrentViewChanges => kinds::STATUS_CHANGED | kinds::VIEW_CHANGE_STARTED,
            Mark::Dropped(_) | Mark::CutWhileJoint => kinds::DROPPED,
            Mark::Reconfigured(_) => kinds::RECONFIGURED,
            Mark::Retired(_) => kinds::RETIRED,
            Mark::NewMemberAcknowledged => kinds::ACKNOWLEDGED,
            Mark::Retried => kinds::RETRIED,
            Mark::Tenants(_) => kinds::EXECUTED,
            Mark::ClockLost => kinds::CLOCK_LOST,
            Mark::ClockDriftedAway | Mark::ClockSetWrong => kinds::CLOCK_SET | kinds::CLOCK_LOST,
            Mark::SetBackWhileCut => kinds::DROPPED | kinds::CLOCK_SET,
            Mark::TimestampedAfterSetBack => kinds::DROPPED | kinds::CLOCK_SET | kinds::TIMESTAMP_ASSIGNED,
            Mark::ClientsCrashedWaiting(_) => kinds::INVOKED | kinds::ANSWERED | kinds::CLIENT_CRASHED,
            Mark::AnsweredInLaterView(_) => {
                kinds::INVOKED | kinds::ANSWERED | kinds::CLIENT_CRASHED | kinds::VIEW_STARTED
            }
            Mark::LedAfterTruncation => kinds::TRUNCATED | kinds::CRASHED | kinds::VIEW_STARTED,
            Mark::Forwarded => kinds::DELIVERED,
            Mark::EvictedCameBack(_) | Mark::ClientsCameBack(_) => kinds::SESSION_EVICTED | kinds::ANSWERED,
            Mark::ScrubTours(_) => kinds::SCRUB_TOUR_COMPLETED,
            Mark::ScrubFound(_) => kinds::SCRUB_FOUND,
            Mark::ScrubRepaired(_) => kinds::SCRUB_REPAIRED,
            Mark::Misread | Mark::MisreadBesideLog => kinds::MISREAD,
            Mark::DiskFailed => kinds::DISK_FAILED,
            Mark::HoleFilled => kinds::REPAIRED,
            Mark::RepairRequested | Mark::RepairsRequested(_) | Mark::RepairsAmongSlowPeers(_) => {
                kinds::REPAIR_REQUESTED
            }
            Mark::StateTransferStarted => kinds::STATE_TRANSFER_STARTED,
            Mark::StateInstalled => kinds::STATE_INSTALLED,
            Mark::CommittedAfterTransfer => kinds::STATE_INSTALLED | kinds::COMMITTED,
            Mark::Checkpointed(_) => kinds::CHECKPOINTED,
        }
    }

    /// How many observations the mark needs.
    pub(super) fn count(self) -> u32 {
        match self {
            Mark::Committed(count)
            | Mark::ViewsStarted(count)
            | Mark::Injected(_, count)
            | Mark::Tenants(count)
            | Mark::Reconfigured(count)
            | Mark::Retired(count)
            | Mark::ClientsCrashedWaiting(count)
            | Mark::AnsweredInLaterView(count)
            | Mark::EvictedCameBack(count)
            | Mark::ClientsCameBack(count)
            | Mark::ScrubFound(count)
            | Mark::ScrubRepaired(count)
            | Mark::RepairsRequested(count)
            | Mark::RepairsAmongSlowPeers(count)
            | Mark::MovedOn(count)
            | Mark::CommittedInTrouble(count)
            | Mark::Checkpointed(count) => count,
            _ => 1,
        }
    }
}
