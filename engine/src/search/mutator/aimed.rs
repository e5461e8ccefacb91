//! Aimed faults: they hit the replica at which something has just happened, at once, and sometimes several together.
//!
//! Minimized failures mostly consist of such faults: "when the new primary has sent its first Prepare, isolate it". Actions that
//! are drawn independently hardly ever meet at one replica within a millisecond. Delays and durations are drawn by their order of
//! magnitude, since a window may be as short as a sync or as long as several timeouts.

use scenarios::{Draw, Scenario};
use sim::base::time::MILLISECOND;
use sim::plan::{Detail, Target};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ReplicaId, Time, When};

use super::stage::Stage;

/// Faults at 1 to 15 moments from the time `begin` on, mostly at few. Many hit `subject`, and the first ones often at once.
pub(super) fn from(begin: Time, subject: Option<ReplicaId>, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let mut actions = Vec::new();
    for moment in 0..draw.magnitude(1, 4) {
        if draw.chance(if moment == 0 { 25 } else { 70 }) {
            actions.extend(reaction(subject, scenario, draw));
            continue;
        }
        let delay = if moment == 0 && draw.chance(50) { 0 } else { draw.magnitude(MILLISECOND / 2, 11) };
        let target = match subject {
            Some(subject) if draw.chance(50) => Target::Replica(subject),
            _ if draw.chance(50) => Target::Primary,
            _ => Target::Replica(ReplicaId(draw.below(scenario.config.cluster.replicas.into()) as u8)),
        };
        actions.extend(together(When::At(begin + delay), target, scenario, draw));
    }
    actions
}

/// Faults that wait for one of the next observations of some kind, often for one of `subject`.
pub(super) fn reaction(subject: Option<ReplicaId>, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let when = When::After {
        watch: scenario.trigger(draw),
        replica: subject.filter(|_| draw.chance(40)),
        count: draw.pick(&[1, 1, 1, 1, 2, 2, 3, 4]),
        delay: if draw.chance(60) { 0 } else { draw.magnitude(MILLISECOND / 8, 7) },
    };
    let target = if draw.chance(75) { Target::Subject } else { Target::Primary };
    together(when, target, scenario, draw)
}

/// One to three faults of the scenario's palette, at one moment and one target.
fn together(when: When, target: Target, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let faults = (0..draw.pick(&[1, 1, 2])).filter_map(|_| scenario.what(draw)).collect();
    shaped(faults, target, scenario, draw).into_iter().map(|what| Action { when, what }).collect()
}

/// Random faults at this target, with the details that matter at one moment.
fn shaped(mut faults: Vec<ActionKind>, target: Target, scenario: &Scenario, draw: &mut Draw) -> Vec<ActionKind> {
    let Scenario { palette, config, .. } = scenario;
    // A replica reads most of its disk only when it restarts. Until then, the damage may be overwritten or repaired.
    if faults.iter().any(|what| what.fault().damages()) && palette.faults.contains(&Fault::Crash) && draw.chance(75) {
        faults.push(palette.random(Fault::Crash, draw, config));
    }
    for what in &mut faults {
        let crash = what.fault() == Fault::Crash;
        what.details(|detail| match detail {
            Detail::Target(place) => *place = target,
            // It is back before the others notice.
            Detail::Duration(down) if crash && draw.chance(30) => *down = draw.magnitude(MILLISECOND, 4),
            // It outlasts one or more view changes.
            Detail::Duration(duration) if draw.chance(50) => *duration = draw.magnitude(128 * MILLISECOND, 4),
            // The record that was written last.
            Detail::Record(record) if draw.chance(50) => *record = 0,
            _ => {}
        });
    }
    faults
}

#[cfg(test)]
mod tests {
    use scenarios::ScenarioType;

    use super::*;

    /// The actions of 1,000 plans that aim at replica 4 from time 7 on.
    fn plans(faults: &[Fault]) -> Vec<Vec<Action>> {
        let scenario = ScenarioType::CrashDuringViewChange.create_scenario().with_only(faults.to_vec());
        (0..1_000)
            .map(|seed| from(7, Some(ReplicaId(4)), &Stage::whole(&scenario), &mut Draw::new(seed, "aimed")))
            .collect()
    }

    #[test]
    fn the_subject_is_often_damaged_and_restarted_at_once() {
        let at_once = |action: &Action, fault| {
            let subject = Some(Target::Replica(ReplicaId(4)));
            (action.when, action.what.target(), action.what.fault()) == (When::At(7), subject, fault)
        };
        let both = |pair: &[Action]| at_once(&pair[0], Fault::BitFlip) && at_once(&pair[1], Fault::Crash);
        let count = plans(&[Fault::BitFlip, Fault::Crash]).iter().filter(|plan| plan.windows(2).any(both)).count();
        assert!(count > 60, "{count} of 1,000");
    }

    #[test]
    fn only_faults_of_the_palette_are_aimed() {
        assert!(plans(&[Fault::BitFlip]).concat().iter().all(|action| action.what.fault() == Fault::BitFlip));
        assert_eq!(plans(&[]).concat(), []);
    }
}
