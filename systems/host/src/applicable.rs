//! The scenarios that do not apply to a hosted library, and why.

use sim::protocol::observation::{Fault, RejectReason};
use sim::{Case, Mark, Part};

use crate::Library;

/// What a library does, or lets its host do, beside replicating a log among fixed members.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a library")]
#[derive(Clone, Copy, Debug, Default)]
pub struct Offers {
    /// It takes snapshots.
    pub snapshots: bool,
    /// It changes its membership.
    pub membership: bool,
    /// A leader that hears from no quorum steps down, and reports that.
    pub steps_down: bool,
    /// Its quorums need not be majorities.
    pub quorums: bool,
    /// A leader can answer reads that have no entry in the log.
    pub reads: bool,
}

impl Offers {
    /// What a library says of itself.
    pub fn of<L: Library>() -> Self {
        Offers {
            snapshots: L::SNAPSHOTS,
            membership: L::MEMBERSHIP,
            steps_down: L::STEPS_DOWN,
            quorums: L::QUORUMS,
            reads: L::READS,
        }
    }

    /// Why the library lacks a part of a cluster; `None` if it has it.
    pub fn lacks(self, part: Part) -> Option<&'static str> {
        match part {
            Part::Liars => Some("one of its replicas lies, and the library trusts what its peers say"),
            Part::Clocks => Some("it compares the replicas' clocks, and the library has no timestamps"),
            Part::Scrubber => Some("it is about a scrubber, and the library has none"),
            Part::Membership if !self.membership => {
                Some("it changes the membership, which the adapter does not translate")
            }
            Part::Quorums if !self.quorums => Some("its quorums are not majorities, as those of the library are"),
            _ => None,
        }
    }
}

/// Why a case does not apply to a library for another reason than a part that it lacks.
pub fn not_applicable(offers: Offers, case: &Case) -> Option<&'static str> {
    case.marks.iter().find_map(|mark| match mark {
        Mark::FoundDamage | Mark::Misread | Mark::HoleFilled | Mark::RejectedBecause(RejectReason::BadHash) => {
            Some("it damages disks, and the library leaves finding that to its user")
        }
        Mark::Injected(fault, _) if fault.damages() && *fault != Fault::Wipe => {
            Some("it damages disks, and the library leaves finding that to its user")
        }
        Mark::StateTransferStarted | Mark::StateInstalled | Mark::CommittedAfterTransfer | Mark::Checkpointed(_)
            if !offers.snapshots =>
        {
            Some("it transfers states, and the adapter takes no snapshots")
        }
        Mark::RepairRequested
        | Mark::RepairsRequested(_)
        | Mark::ConcurrentRepairs(_)
        | Mark::RepairsAmongSlowPeers(_) => {
            Some("backups ask for missing entries one by one, and here the leader sends them")
        }
        Mark::Abdicated | Mark::CommitStalled | Mark::MovedOn(_) if !offers.steps_down => {
            Some("a primary has to step down within a time of its own, and the library has only its election timeout")
        }
        Mark::Rejected(_) | Mark::RejectedBecause(_) | Mark::LieRefused(..) => {
            Some("a replica has to say what it refuses, and the library drops it silently")
        }
        _ => None,
    })
}

/// What a run shows instead of a mark that belongs to the reference protocol.
pub fn shows(mark: Mark) -> Option<Mark> {
    match mark {
        // No follower watches whether its leader commits. The leader itself steps down when it hears from no quorum.
        Mark::CommitStalled => Some(Mark::Abdicated),
        // Where there is no scrubber, the scenario is run without one. A leader sends nothing to a replica that it has just
        // removed, which may never learn of it.
        // Nobody assigns timestamps.
        Mark::ScrubTours(_) | Mark::Retired(_) | Mark::TimestampedAfterSetBack => None,
        // Nobody compares the clocks. What was done to them has to leave the cluster as it is.
        Mark::ClockDriftedAway => Some(Mark::Injected(Fault::NoNtp, 1)),
        Mark::ClockSetWrong => Some(Mark::Injected(Fault::WrongNtp, 1)),
        Mark::SetBackWhileCut => Some(Mark::Injected(Fault::ClockStep, 1)),
        mark => Some(mark),
    }
}
