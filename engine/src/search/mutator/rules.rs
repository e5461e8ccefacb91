//! Draws repeating faults, such as "at about every third start of a view, crash that replica for 5 ms".
//!
//! A plan has few of them: where everything fails at once, the cluster does no work. `scenarios/src/repeating.rs` expands them.

use scenarios::{Draw, Scenario};
use sim::base::time::MILLISECOND;
use sim::plan::Detail;
use sim::plan::every::Every;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, MessageKind, ReplicaId, Target, Trigger};

use super::stage::Stage;

/// The percentage of rules that count observations instead of time.
const TRIGGERED: u64 = 65;

/// One rule that keeps the leaders changing, one for each purpose of the cluster, and a few others.
pub(super) fn plan(stage: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let unseats = draw.pick(&[Fault::Crash, Fault::Partition, Fault::Partition, Fault::Cut, Fault::Clog]);
    let lying = if stage.config.cluster.byzantine > 0 { 70 } else { 0 };
    let changing = if stage.config.cluster.reconfigures() { 100 } else { 0 };
    let mut actions = Vec::new();
    for (fault, percent, triggered) in [
        (unseats, 100, 0),
        (Fault::Reconfiguration, changing, 0),
        (Fault::Twins, 100, 50),
        (Fault::Lie, lying, 0),
        (Fault::Falsification, lying, 0),
    ] {
        if let Some(what) = stage.fault(fault, draw).filter(|_| draw.chance(percent)) {
            actions.extend(of(what, triggered, stage, draw));
        }
    }
    for _ in 0..draw.between(1, 5) {
        actions.extend(any(stage, draw));
    }
    actions
}

/// A rule with any fault, and those that fire with it.
pub(super) fn any(stage: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    stage.what(draw).map_or_default(|what| of(what, TRIGGERED, stage, draw))
}

fn of(mut what: ActionKind, triggered: u64, stage: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let (Scenario { palette, config, .. }, fault) = (&**stage, what.fault());
    if fault == Fault::Tuning {
        // As a rule, it would stand for settings.
        return Vec::new();
    }
    let watch = draw.chance(triggered).then(|| {
        loop {
            let watch = stage.trigger(draw);
            if stage.can_show(watch) && (!is_frequent(watch) || draw.chance(40)) {
                break watch;
            }
        }
    });
    let one = Target::Replica(ReplicaId(draw.below(config.cluster.replicas.into()) as u8));
    let is_aimed = watch.is_some() && draw.chance(75);
    let target = if is_aimed { Target::Subject } else { draw.pick(&[Target::Primary, one]) };
    let every = Every {
        watch,
        gap: draw.magnitude(if watch.is_none_or(is_frequent) { 4 } else { 1 }, 3) as u8,
        times: 24,
        lag: draw.pick(&[0, 0, 0, 0, 0, 1, 2, 3]),
        draws: draw.below(8) as u8,
        roams: !is_aimed && draw.chance(50),
        varies: what.target().is_none() && (!matches!(fault, Fault::Lie | Fault::Falsification) || draw.chance(50)),
    };
    // After a short crash, a replica is back before the others notice.
    let is_crash = matches!(fault, Fault::Crash | Fault::CrashMidway | Fault::PowerLoss);
    let is_short = triggered == TRIGGERED && draw.chance(if is_crash { 50 } else { 10 });
    let duration = if is_short {
        draw.magnitude(MILLISECOND, 5)
    } else {
        draw.magnitude(config.cluster.view_change_timeout / 2, 3)
    };
    what.details(|detail| match detail {
        Detail::Target(it) => *it = target,
        Detail::Duration(it) => *it = duration,
        Detail::Extra(it) if fault == Fault::Delay => *it = draw.magnitude(50 * MILLISECOND, 5),
        _ => {}
    });
    let second = match fault {
        // Only then do single messages arrive long after later ones.
        Fault::Delay => Some(ActionKind::Reorder { per_mille: 1_000, duration }),
        // A replica reads most of its disk only when it starts.
        _ if fault.damages() && draw.chance(60) => {
            Some(ActionKind::Crash { target, down: draw.magnitude(MILLISECOND, 8) })
        }
        _ if draw.chance(10) => {
            stage.fault(draw.pick(&[Fault::Crash, Fault::Partition, Fault::DiskSlow, Fault::Clog]), draw)
        }
        _ => None,
    };
    let both = [what].into_iter().chain(second.filter(|it| palette.allows(it)));
    both.map(|what| Action { when: every.into(), what }).collect()
}

fn is_frequent(watch: Trigger) -> bool {
    use MessageKind::{Commit, Prepare, PrepareOk, Request, StartViewChange};
    match watch {
        Trigger::Sent(kind) | Trigger::Delivered(kind) => {
            matches!(kind, Prepare | PrepareOk | Commit | Request | StartViewChange)
        }
        _ => matches!(watch, Trigger::Appended | Trigger::Acknowledged | Trigger::Committed | Trigger::Executed),
    }
}
