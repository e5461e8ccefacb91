//! Aimed faults: they hit the replica at which something has just happened, at once, and sometimes several together.
//!
//! Minimized failures mostly consist of such faults: "when the new primary has sent its first Prepare, isolate it". Actions that
//! are drawn independently hardly ever meet at one replica within a millisecond. Delays and durations are drawn by their order of
//! magnitude, since a window may be as short as a sync or as long as several timeouts.

use scenarios::{Draw, Scenario};
use sim::base::time::MILLISECOND;
use sim::config::spec::Cluster;
use sim::plan::{Detail, Target};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, MessageKind, ReplicaId, ReplicaSet, Time, Trigger, When};

use super::stage::Stage;

/// Faults at 1 to 15 moments from the time `begin` on, mostly at few. Many hit `subject`, and the first ones often at once.
pub fn from(begin: Time, subject: Option<ReplicaId>, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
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

/// Each replica is hit when it has just begun to lead, so that the entries of several leaders are left uncommitted in different
/// logs. Figure 8 of the Raft paper is such a history.
pub fn chase(scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    const STEPS: [Trigger; 2] = [Trigger::Sent(MessageKind::Prepare), Trigger::Delivered(MessageKind::PrepareOk)];
    let Cluster { replicas, view_change_timeout: timeout, .. } = scenario.config.cluster;
    let target = Target::Subject;
    let mut actions = Vec::new();
    for replica in (0..replicas).map(ReplicaId) {
        for _ in 0..draw.pick(&[0, 1, 1, 1, 2]) {
            let (watch, count) = (draw.pick(&STEPS), draw.magnitude(1, 4) as u8);
            let when = When::After { watch, replica: Some(replica), count, delay: 0 };
            if draw.chance(50) {
                actions.extend(together(when, target, scenario, draw));
            }
            actions.push(Action { when, what: cut_off(target, draw.magnitude(timeout, 2), draw) });
        }
    }
    actions.extend((0..draw.below(4)).filter_map(|_| scenario.action(draw)));
    actions
}

/// The messages of one replica are held while the others go through several leaders, so they arrive at a leader for whose earlier
/// term they were meant. At first, the replica is in a minority, which may have entries that the others replace.
pub fn echo(scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let (Cluster { replicas, view_change_timeout: timeout, .. }, end) =
        (&scenario.config.cluster, scenario.config.heal_at);
    let (held, mut side) = (ReplicaId(draw.below((*replicas).into()) as u8), ReplicaSet::default());
    side.insert(held);
    while side.len() < u32::from(*replicas) / 2 {
        side.insert(ReplicaId(draw.below((*replicas).into()) as u8));
    }
    let mut at = draw.between(*timeout, 2 * timeout + end / 8);
    let clog = ActionKind::Clog {
        target: Target::Replica(held),
        outgoing: draw.chance(75),
        duration: draw.between(4 * timeout, 4 * timeout + end),
    };
    let duration = draw.between(timeout * 3 / 2, 3 * timeout);
    let mut actions =
        [clog, ActionKind::Partition { side, duration }].map(|what| Action { when: When::At(at), what }).to_vec();
    at += duration;
    for _ in 0..draw.between(1, 4) {
        at += draw.between(timeout / 4, *timeout);
        let (target, duration) = (Target::Primary, draw.between(*timeout, 2 * timeout));
        let what = draw.pick(&[ActionKind::Crash { target, down: duration }, ActionKind::Isolate { target, duration }]);
        actions.extend((at < end).then_some(Action { when: When::At(at), what }));
        at += duration;
    }
    actions
}

/// An election or a change of the members is begun, and a replica is cut off at one of its first steps. It comes back with what
/// the others never heard of, and may then have to lead.
pub fn interruption(scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let Scenario { palette, config, .. } = &**scenario;
    let (timeout, end) = (config.cluster.view_change_timeout, config.heal_at);
    let mut at = draw.between(timeout, 2 * timeout + end / 8);
    let (begins, watch, lasts) = if config.cluster.reconfigures() && draw.chance(75) {
        let change = palette.random(Fault::Reconfiguration, draw, config);
        (change, Trigger::ConfigurationAppended, draw.between(timeout, timeout + end / 2))
    } else {
        let away = ActionKind::Isolate { target: Target::Primary, duration: draw.between(timeout, 2 * timeout) };
        (away, Trigger::ViewChangeStarted, draw.between(timeout / 4, 3 * timeout))
    };
    let step = When::After { watch, replica: None, count: draw.pick(&[1, 1, 1, 2, 3, 4]), delay: 0 };
    // Behind the branch, the steps of the first election do not count.
    let mut actions = vec![
        Action { when: When::At(at), what: ActionKind::Branch { draws: 1 } },
        Action { when: When::At(at), what: begins },
        Action { when: step, what: cut_off(Target::Subject, lasts, draw) },
    ];
    at += lasts;
    for _ in 0..draw.below(3) {
        at += draw.between(timeout / 4, 2 * timeout);
        let what = cut_off(Target::Primary, draw.between(timeout, 2 * timeout), draw);
        actions.extend((at < end).then_some(Action { when: When::At(at), what }));
    }
    actions
}

/// One of the faults that keep a replica from taking part.
fn cut_off(target: Target, duration: Time, draw: &mut Draw) -> ActionKind {
    match draw.below(4) {
        0 => ActionKind::Crash { target, down: duration },
        1 => ActionKind::Cut { target, outgoing: draw.chance(50), duration },
        _ => ActionKind::Isolate { target, duration },
    }
}

/// Faults that wait for one of the next observations of some kind, often for one of `subject`.
pub fn reaction(subject: Option<ReplicaId>, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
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
pub fn shaped(mut faults: Vec<ActionKind>, target: Target, scenario: &Scenario, draw: &mut Draw) -> Vec<ActionKind> {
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
    fn an_echo_often_reaches_a_replica_that_leads_again() {
        let swarm = Scenario::swarm();
        let mut world = sim::World::<vsr::Vsr>::new();
        let leads_again = |number: &u32| {
            let (seed, mut draw) = (scenarios::swarm::resized(number << 16, 3), Draw::new((*number).into(), "echo"));
            let actions = echo(&Stage::fresh(&swarm, seed, &mut draw), &mut draw);
            let When::At(begin) = actions[0].when else { panic!("{actions:?}") };
            let held = begin..begin + actions[0].what.duration().expect("messages are held for a time");
            world.run(&swarm.planned_case("vsr", &[], &sim::Plan { seed, actions, ..Default::default() }), true);
            let leads = |seen: &&sim::Seen| matches!(seen.what, sim::Observation::ViewStarted { primary: true, .. });
            let leaders = || world.trace().recorded().iter().filter(leads);
            let first = sim::Who::Replica(ReplicaId(0));
            leaders().any(|seen| held.contains(&seen.at) && seen.who != first)
                && leaders().any(|seen| held.contains(&seen.at) && seen.who == first)
        };
        let count = (0..100).filter(leads_again).count();
        assert!(count >= 3, "{count} of 100");
    }

    #[test]
    fn only_faults_of_the_palette_are_aimed() {
        assert!(plans(&[Fault::BitFlip]).concat().iter().all(|action| action.what.fault() == Fault::BitFlip));
        assert_eq!(plans(&[]).concat(), []);
    }
}
