//! The invariants that the crate does not promise, and the scenarios that do not apply to it.

use sim::observers::mark::Phase;
use sim::protocol::observation::{DropReason, Fault};
use sim::{ActionKind, Case, Field, How, Mark, MessageKind, Part};

use crate::new_messages;

const NO_DISK: &str = "what a replica keeps is in its memory: a crash leaves the committed log, no disk";

const FROM_OTHERS: &str = "a crashed replica gets what it had not committed from the others, not from its disk";

const NO_TIMESTAMPS: &str = "its log entries carry no timestamps";

const NO_REGISTRATION: &str = "sessions are registered by a call that ReplicaState does not offer";

const OWN_BUDGET: &str = "its repairs have a budget of their own, which a rule of `steps` checks";

const STEPS_DOWN: &str = "it has no time for that; a rule of `steps` checks that it steps down at all";

/// The invariants, and single rules of them, that the crate does not promise.
pub const EXEMPT: &[(&str, &str)] = &[
    ("recovered without an acknowledged entry", FROM_OTHERS),
    ("recovered with another entry than it acknowledged", FROM_OTHERS),
    ("corruption_detection", NO_DISK),
    ("scrub_completeness", NO_DISK),
    ("scrub_rate", NO_DISK),
    ("scrub_repair", NO_DISK),
    ("commit_timestamp_order", NO_TIMESTAMPS),
    ("clock_offset_detection", NO_TIMESTAMPS),
    ("session_eviction", NO_REGISTRATION),
    ("the log is longer than its slots", "its log has no bound"),
    ("too many requests are under way", OWN_BUDGET),
    ("a request is too large", OWN_BUDGET),
    ("a request asks for what is not missing", OWN_BUDGET),
    ("a request never ends", OWN_BUDGET),
    ("repair_efficiency", "it asks slow peers again at random, not after a number of requests"),
    ("state_transfer", "a state is the log itself; there are no durable checkpoints"),
    (
        "a configuration does not follow from the one before",
        "a change is one entry, for which a rule of `steps` demands majorities of the old and the new members",
    ),
    ("leads on without a quorum", STEPS_DOWN),
    ("availability", "how soon half dead leaders are replaced is not promised"),
    ("keeping_up", "how soon a replica catches up is not promised"),
];

/// Why the crate lacks a part of a cluster.
pub fn lacks(part: Part) -> Option<&'static str> {
    match part {
        Part::Clocks => Some(NO_TIMESTAMPS),
        Part::Sessions => Some(NO_REGISTRATION),
        Part::Scrubber => Some("its scrubber looks at the log in memory"),
        Part::Liars | Part::Membership | Part::Quorums => None,
    }
}

/// What a run of the crate can show instead of a mark.
#[allow(clippy::match_same_arms, reason = "each arm has its own reason")]
pub fn shows(mark: Mark) -> Option<Mark> {
    match mark {
        // It does not report what it refuses, and its liars do not conspire.
        Mark::LieRefused(kind, field, how, _) => Some(Mark::LieDeliveredIn(kind, field, how)),
        Mark::LieDeliveredIn(_, _, How::Agree) => None,
        // A vote has entries to forge only if some are uncommitted, and the crate does not promise to survive that lie.
        Mark::LieDeliveredIn(MessageKind::DoViewChange, Field::Tail, How::Forge) => None,
        // Its entries have no timestamps by which a primary could make two of one.
        Mark::LieDeliveredIn(MessageKind::Prepare, Field::Clock, _) => None,
        // No backup watches whether its leader commits. The leader itself steps down.
        Mark::CommitStalled => Some(Mark::Abdicated),
        // A replica that was absent may get all that it lacks with the next view. A run has to show that it lacked much.
        Mark::ConcurrentRepairs(_) | Mark::RepairsRequested(_) => Some(Mark::CommittedInTrouble(20)),
        Mark::RepairsAmongSlowPeers(_) => Some(Mark::Injected(Fault::Delay, 2)),
        // Nobody compares the clocks. What was done to them has to leave the cluster as it is.
        Mark::ClockDriftedAway => Some(Mark::Injected(Fault::NoNtp, 1)),
        Mark::ClockSetWrong => Some(Mark::Injected(Fault::WrongNtp, 1)),
        Mark::SetBackWhileCut => Some(Mark::Injected(Fault::ClockStep, 1)),
        // One wish for a view moves all replicas, so a commit hardly ever falls between them.
        Mark::CommittedDuringViewChange => None,
        // The members are visible once their change is committed.
        Mark::CutWhileJoint => Some(Mark::Dropped(DropReason::Cut)),
        // It has no disk, checkpoints, timestamps or registered sessions, forwards no requests, and does not retire.
        Mark::DiskFailed
        | Mark::ScrubTours(_)
        | Mark::StateTransferStarted
        | Mark::StateInstalled
        | Mark::CommittedAfterTransfer
        | Mark::TimestampedAfterSetBack
        | Mark::EvictedCameBack(_)
        | Mark::Forwarded
        | Mark::CommittedIn(Phase::Joint)
        | Mark::Retired(_) => None,
        mark => Some(mark),
    }
}

/// Changes what a case asks for the sake of the reference protocol, which survives false claims by larger quorums. The crate is
/// judged by its majorities. A false claim may stop it; without one, liveness demands that all requests are answered.
pub fn adapt(case: &mut Case) {
    Part::Quorums.remove_from(&mut case.config.cluster);
    if !case.liars.is_empty() {
        case.marks.retain(|mark| !matches!(mark, Mark::Committed(_)));
    }
    // Only a minority may be down, and crashes beyond that are skipped. This scenario's follow each other closely.
    if case.scenario == "crash_during_commit" {
        let cluster = &mut case.config.cluster;
        (cluster.replicas, cluster.replication_quorum, cluster.view_change_quorum) = (5, 3, 3);
        for action in &mut case.actions {
            if let ActionKind::Crash { down, .. } | ActionKind::CrashMidway { down, .. } = &mut action.what {
                *down /= 5;
            }
        }
    }
    // A message with 10,000 entries takes as long as a whole run, and a few of them show all there is to see.
    for action in &mut case.actions {
        if let ActionKind::Lie(lie) = &mut action.what
            && lie.is_about_size()
        {
            lie.count = lie.count.min(if lie.how == How::Increase { 4 } else { 2 });
        }
    }
    new_messages::add_lies(case);
}

/// Whether a run has to show how a replica requests missing entries.
pub fn is_about_repairs(mark: Mark) -> bool {
    matches!(
        mark,
        Mark::RepairRequested | Mark::RepairsRequested(_) | Mark::ConcurrentRepairs(_) | Mark::RepairsAmongSlowPeers(_)
    )
}

/// Why a scenario does not apply to the crate, for another reason than a part that it lacks.
pub fn not_applicable(case: &Case) -> Option<&'static str> {
    let cluster = &case.config.cluster;
    if cluster.replicas.is_multiple_of(2) || cluster.size().is_multiple_of(2) {
        return Some("its clusters have an odd number of replicas");
    }
    let derives = |action: &sim::Action| matches!(action.what, ActionKind::Falsify(_));
    if case.actions.iter().any(derives) && !new_messages::exist() {
        return Some("its Byzantine mutations are derived only for messages that a checkout has added");
    }
    if cluster.reconfigures() && case.scenario == "combined" {
        return Some("it asks for any members, and those of the crate are an odd number");
    }
    // These scenarios have larger quorums for the sake of the reference protocol, and are not about them.
    let by_the_way = cluster.byzantine > 0 || case.scenario == "reconfig_remove_replicas";
    if Part::Quorums.is_in(cluster) && !by_the_way {
        return Some("its quorums are majorities");
    }
    let disk = |fault: Fault| {
        fault.damages() || matches!(fault, Fault::DiskError | Fault::DiskSlow | Fault::DiskFull | Fault::PowerLoss)
    };
    // A scenario that pauses replicas, too, is not about disks alone.
    let pauses = case.marks.iter().any(|mark| matches!(mark, Mark::Injected(Fault::Pause, _)));
    case.marks.iter().find_map(|mark| match mark {
        Mark::Injected(fault, _) if disk(*fault) && !pauses => Some(NO_DISK),
        Mark::FoundDamage | Mark::Misread | Mark::HoleFilled => Some(NO_DISK),
        Mark::Rejected(kind) if !matches!(kind, MessageKind::Prepare | MessageKind::StartView) => {
            Some("it does not say what it refuses")
        }
        Mark::RejectedBecause(_) => Some("it does not say what it refuses"),
        Mark::Checkpointed(_) => Some("its replicas drop no log for a checkpoint"),
        _ => None,
    })
}
