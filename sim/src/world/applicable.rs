//! What a [`Profile`] means for the scenarios: which of them apply, which marks their runs need, and what their faults wait for.

use crate::config::part::Part;
use crate::history::Clients;
use crate::observers::mark::{Mark, Phase};
use crate::plan::{Trigger, When};
use crate::protocol::observation::{Fault, MessageKind, RejectReason};
use crate::protocol::profile::{Feature, Profile};
use crate::world::case::Case;

#[doc(hidden)]
impl Profile {
    /// Why the system lacks a part of a cluster; `None` if it has it.
    pub fn lacks(&self, part: Part) -> Option<&'static str> {
        let (feature, why) = match part {
            Part::Liars => {
                (Feature::Liars, "one of its replicas is Byzantine, and the system trusts what its peers say")
            }
            Part::Clocks => (Feature::Clocks, "it compares the replicas' clocks, and the system has no timestamps"),
            Part::Sessions => (Feature::Sessions, "it registers and evicts sessions, and the system keeps none"),
            Part::Scrubber => (Feature::Scrubber, "it is about a scrubber, and the system has none"),
            Part::Membership => (Feature::Membership, "it changes the membership, and the system's is fixed"),
            Part::Quorums => {
                (Feature::FlexibleQuorums, "it needs flexible quorums, and the system has only majorities")
            }
        };
        self.misses(feature).then_some(why)
    }

    /// Why a case is about something that the system does not do; `None` if it applies.
    pub fn not_applicable(&self, case: &Case) -> Option<&'static str> {
        let mut subjects = case.marks.iter().filter_map(|mark| subject(*mark));
        subjects.find_map(|(feature, why)| self.misses(feature).then_some(why))
    }

    /// The mark that a run needs in the place of this one; `None` if it needs none.
    pub fn shows(&self, mark: Mark) -> Option<Mark> {
        match mark {
            _ if !self.is_declared() => Some(mark),
            Mark::ViewsStarted(_) if self.has(Feature::Bft) => Some(Mark::ViewsStarted(1)),
            // Without a timeout of the followers, the leader itself steps down when it hears from no quorum.
            Mark::CommitStalled if self.misses(Feature::Timeouts) => Some(Mark::Abdicated),
            // A leader need not tell a replica that it has removed.
            Mark::Retired(_) => None,
            // What was done to the clocks has to leave the cluster as it is.
            Mark::ClockDriftedAway if self.misses(Feature::Clocks) => Some(Mark::Injected(Fault::NoNtp, 1)),
            Mark::ClockSetWrong if self.misses(Feature::Clocks) => Some(Mark::Injected(Fault::WrongNtp, 1)),
            Mark::SetBackWhileCut if self.misses(Feature::Clocks) => Some(Mark::Injected(Fault::ClockStep, 1)),
            _ => self.offers(shown_by(mark)).then_some(mark),
        }
    }

    /// The faults that only some systems know.
    pub const fn faults(&self) -> &'static [Fault] {
        match (self.has(Feature::Transfer), self.has(Feature::NewDisks)) {
            (false, false) => &[],
            (true, false) => &[Fault::Transfer],
            (false, true) => &[Fault::Wipe],
            (true, true) => &[Fault::Transfer, Fault::Wipe],
        }
    }

    /// When a scenario's own fault happens. One that waits for something that the system never reports waits for a request
    /// instead, and so still hits a replica that is at work.
    pub fn when(&self, when: When) -> When {
        match when {
            When::After { watch, replica, count, delay } if self.has(Feature::Bft) => {
                When::After { watch: in_rounds(watch), replica, count, delay }
            }
            When::After { watch, count, delay, .. } if !self.offers(reported_by(watch)) => {
                // A request causes several messages and reports.
                let (watch, count) = (Trigger::Delivered(MessageKind::Request), count.div_ceil(3));
                When::After { watch, replica: None, count, delay }
            }
            when => when,
        }
    }

    /// When the fault of a plan happens: a system with files has those in the place of a log.
    pub fn when_planned(&self, mut when: When) -> When {
        if let When::After { watch, .. } = &mut when
            && self.has(Feature::Files)
            && let Some((_, of_files)) = Trigger::OF_FILES.into_iter().find(|pair| pair.0 == *watch)
        {
            *watch = of_files;
        }
        when
    }

    fn offers(&self, features: &[Feature]) -> bool {
        !features.iter().any(|feature| self.misses(*feature))
    }
}

/// Whether the clients of a workload do what a mark asks for.
pub(super) fn can_show(clients: &Clients, mark: Mark) -> bool {
    match mark {
        Mark::Tenants(_) | Mark::EvictedCameBack(_) | Mark::ClientsCameBack(_) => false,
        // Clients that give up repeat no request, and seldom leave one at a leader that is being deposed.
        Mark::LedAfterTruncation
        | Mark::Retried
        | Mark::AnsweredInLaterView(_)
        | Mark::Injected(Fault::DuplicateRequest, _) => !clients.give_up(),
        Mark::Committed(_) | Mark::ClientsCrashedWaiting(_) => clients.invariant().is_some(),
        _ => true,
    }
}

/// What a script waits for in BFT consensus, whose rounds mostly change without messages of their own.
fn in_rounds(watch: Trigger) -> Trigger {
    use MessageKind::{DoViewChange, RequestStartView, StartViewChange};
    match watch {
        Trigger::Sent(StartViewChange | DoViewChange | RequestStartView)
        | Trigger::Delivered(StartViewChange | DoViewChange | RequestStartView)
        | Trigger::Truncated => Trigger::ViewChangeStarted,
        watch => watch,
    }
}

/// The feature that a scenario with this mark is about, and why it does not apply without it.
fn subject(mark: Mark) -> Option<(Feature, &'static str)> {
    let damage = (Feature::DamagedDisks, "it damages disks, and the system does not look for damage");
    Some(match mark {
        Mark::FoundDamage | Mark::Misread | Mark::HoleFilled | Mark::RejectedBecause(RejectReason::BadHash) => damage,
        Mark::Injected(fault, _) if fault.damages() && fault != Fault::Wipe => damage,
        Mark::StateTransferStarted | Mark::StateInstalled | Mark::CommittedAfterTransfer | Mark::Checkpointed(_) => {
            (Feature::Snapshots, "it transfers states, and the system takes no snapshots")
        }
        Mark::RepairRequested
        | Mark::RepairsRequested(_)
        | Mark::ConcurrentRepairs(_)
        | Mark::RepairsAmongSlowPeers(_) => {
            (Feature::Repair, "replicas ask for missing entries one by one, and those of the system do not")
        }
        Mark::Abdicated | Mark::CommitStalled | Mark::MovedOn(_) => {
            (Feature::StepsDown, "a leader has to step down by itself, and that of the system does not")
        }
        Mark::Rejected(_) | Mark::RejectedBecause(_) | Mark::LieRefused(..) => {
            (Feature::Rejections, "a replica has to report what it refuses, and the system drops it silently")
        }
        _ => return None,
    })
}

/// The features without which no run shows this mark.
fn shown_by(mark: Mark) -> &'static [Feature] {
    match mark {
        Mark::ViewsStarted(_)
        | Mark::CrashedWhile(_)
        | Mark::ConcurrentViewChanges
        | Mark::AnsweredInLaterView(_)
        | Mark::TwoPrimaries => &[Feature::Elections],
        // A fixed leader may be the one in trouble.
        Mark::CommittedInTrouble(_) | Mark::CommittedDuringViewChange | Mark::MovedOn(_) => {
            &[Feature::Elections, Feature::Commits]
        }
        Mark::LedAfterTruncation => &[Feature::Elections, Feature::Log],
        Mark::CrashedWithUncommitted => &[Feature::Log, Feature::Commits],
        Mark::RecoveredWith(_) => &[Feature::Log],
        Mark::Tenants(_) => &[Feature::Commits],
        Mark::NewMemberAcknowledged => &[Feature::Acknowledgements],
        Mark::Forwarded => &[Feature::Forwarding, Feature::MessageKinds],
        Mark::CommittedIn(Phase::Joint) | Mark::CutWhileJoint => &[Feature::JointConsensus],
        Mark::EvictedCameBack(_) | Mark::ClientsCameBack(_) => &[Feature::Sessions],
        // It may send none.
        Mark::Dropped(_) => &[Feature::MessageKinds],
        Mark::DiskFailed => &[Feature::Disk],
        Mark::ScrubTours(_) => &[Feature::Scrubber],
        Mark::TimestampedAfterSetBack => &[Feature::Clocks],
        _ => &[],
    }
}

/// The features without which a trigger never fires.
fn reported_by(trigger: Trigger) -> &'static [Feature] {
    use MessageKind::{DoViewChange, Request, RequestStartView, StartView, StartViewChange};
    match trigger {
        Trigger::Delivered(Request) => &[],
        Trigger::Sent(kind) | Trigger::Delivered(kind) => match kind {
            StartViewChange | DoViewChange | StartView | RequestStartView => {
                &[Feature::MessageKinds, Feature::Elections]
            }
            _ => &[Feature::MessageKinds],
        },
        Trigger::Appended | Trigger::Recovered => &[Feature::Log],
        Trigger::Acknowledged => &[Feature::Acknowledgements],
        Trigger::Committed | Trigger::Executed => &[Feature::Commits],
        Trigger::ViewChangeStarted | Trigger::ViewStarted => &[Feature::Elections],
        Trigger::Truncated => &[Feature::Log, Feature::Elections],
        _ => &[],
    }
}
