//! Plans that make a liar speak. Most lies are about messages that only a primary sends, or only a replica that is behind, so a lie
//! at a random time is rarely told. And most are refused unless a second lie in the same message makes them fit.

use scenarios::{Draw, Scenario};
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Lie, ReplicaId, When};

/// The percentage of lies that get another one about the same message.
const COMBINED: u64 = 40;
/// How many lies are drawn at most. Only the first about each kind of messages is kept.
const DRAWN_MAX: u64 = 12;

/// Lies about several kinds of messages, which wait from the beginning. Each replica is cut off in turn, so that the liar votes,
/// leads, falls behind, and is asked for what others have missed.
pub(super) fn actions(scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
    let Scenario { palette, config, .. } = scenario;
    let mut lies: Vec<Lie> = Vec::new();
    for _ in 0..draw.between(1, DRAWN_MAX) {
        let ActionKind::Lie(lie) = palette.random(Fault::Lie, draw, config) else { break };
        if lies.iter().any(|other| other.kind == lie.kind) {
            continue;
        }
        let lie = Lie { count: draw.pick(&[5, 20, u8::MAX]), ..lie };
        lies.push(lie);
        if draw.chance(COMBINED) {
            let same: Vec<_> = palette.lies.iter().filter(|rule| rule.0 == lie.kind && rule.1 != lie.field).collect();
            let second = (!same.is_empty()).then(|| *draw.pick(&same));
            lies.extend(second.map(|(_, field, how)| Lie { field, how, ..lie }));
        }
    }
    let mut actions: Vec<_> =
        lies.into_iter().map(|lie| Action { when: When::At(0), what: ActionKind::Lie(lie) }).collect();
    let (replicas, timeout) = (config.cluster.replicas, config.cluster.view_change_timeout);
    let mut at = draw.between(timeout / 4, timeout);
    for _ in 0..replicas {
        let anyone = Target::Replica(ReplicaId(draw.below(replicas.into()) as u8));
        let target = if draw.chance(75) { Target::Primary } else { anyone };
        let duration = draw.between(3 * timeout / 2, 2 * timeout);
        if at < config.heal_at {
            actions.push(Action { when: When::At(at), what: ActionKind::Isolate { target, duration } });
        }
        at += duration + draw.between(0, timeout / 2);
    }
    actions
}

#[cfg(test)]
mod tests {
    use sim::RunOptions;
    use std::collections::BTreeSet;

    use scenarios::ScenarioType;
    use sim::{MessageKind, Observation, Plan, Verdict, World};
    use vsr::Vsr;

    use super::*;

    #[test]
    fn the_liar_lies_as_a_primary_as_a_voter_and_as_one_that_is_behind() {
        let (scenario, mut world) = (ScenarioType::Combined.create_scenario(), World::of::<Vsr>());
        let mut kinds = BTreeSet::new();
        for seed in 0..100 {
            let actions = actions(&scenario, &mut Draw::new(seed.into(), "lying"));
            // With an even seed, the cluster has a liar.
            let plan = Plan { bare: true, seed: 2 * seed, liar: seed as u8, actions, ..Plan::default() };
            let verdict = world.run(&scenario.planned_case("vsr", &[], &plan), RunOptions::RECORDED).verdict;
            assert!(!matches!(verdict, Verdict::Violated(_)), "{seed}: {verdict:?}");
            kinds.extend(world.trace().recorded().iter().filter_map(|seen| match seen.what {
                Observation::Lied { kind, .. } => Some(kind),
                _ => None,
            }));
        }
        for kind in
            [MessageKind::StartView, MessageKind::DoViewChange, MessageKind::RequestStartView, MessageKind::State]
        {
            assert!(kinds.contains(&kind), "{kind:?} is not among {kinds:?}");
        }
    }
}
