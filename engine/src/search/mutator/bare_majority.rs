//! Plans in which a cluster has to rely on a node that has lost data.
//!
//! Redundancy hides what one node loses, so no single fault at a site shows it. Here, a minority of the nodes falls behind. Then one
//! of the others loses power or has a file damaged, and the rest are cut off. The two sides that remain are a majority.

use scenarios::roster::admits;
use scenarios::{Choice, Draw, FAILOVER};
use sim::{Action, ActionKind, Plan, ReplicaId, ReplicaSet, Target, When};

use super::pairs::menu::{damage, long, short};

/// `None` if the cluster has fewer than three nodes, or if no scenario of the target admits these faults.
pub(super) fn plan(choice: &Choice, draw: &mut Draw) -> Option<Plan> {
    let nodes = choice.scenarios()[0].config.cluster.replicas;
    let mut ids: Vec<_> = (0..nodes).collect();
    draw.shuffle(&mut ids);
    let (behind, others) = ids.split_at(usize::from((nodes - 1) / 2));
    let (victim, rest) = others.split_first().filter(|_| !behind.is_empty())?;
    let (target, side) =
        (Target::Replica(ReplicaId(*victim)), |ids: &[u8]| ReplicaSet(ids.iter().map(|id| 1 << id).sum()));
    let (begin, lag, away) =
        (draw.between(FAILOVER / 8, FAILOVER), draw.between(FAILOVER / 2, 2 * FAILOVER), long(draw));
    let at = |time, what| Action { when: When::At(time), what };
    let mut actions = vec![at(begin, ActionKind::Partition { side: side(behind), duration: lag })];
    // Damage to one write is mostly harmless, so several are damaged.
    actions.extend((0..draw.magnitude(2, 2)).map(|_| at(begin + lag, damage(target, draw.magnitude(4, 4) - 4, draw))));
    actions.push(at(begin + lag, ActionKind::Crash { target, down: short(draw) }));
    actions.push(at(begin + lag, ActionKind::Partition { side: side(rest), duration: away }));
    let admitting = |actions: &[Action]| {
        choice.scenarios().iter().position(|it| it.file.is_none() && actions.iter().all(|at| admits(it, &at.what)))
    };
    let damages = draw.chance(75);
    actions.retain(|action| !action.what.fault().damages() || damages && admitting(&[*action]).is_some());
    let scenario = choice.byte(admitting(&actions)?);
    actions.push(at(begin + lag + away, ActionKind::Heal));
    Some(Plan { scenario, seed: super::any_seed(draw), bare: true, actions, ..Plan::default() })
}

#[cfg(test)]
mod tests {
    use scenarios::Layout;
    use scenarios::roster::{Roster, with_roster};

    use super::*;

    fn plan_of(nodes: u8, seed: u64) -> Option<Plan> {
        let layout = &*Box::leak(Box::new(Layout { nodes: Some(nodes), ..Layout::default() }));
        let roster = &*Box::leak(Box::new(Roster::default()));
        let choice = Choice::of_neutral(|it| Some(with_roster(it.in_layout(layout), Some(roster)))).unwrap();
        plan(&choice, &mut Draw::new(seed, ""))
    }

    #[test]
    fn the_victim_is_the_only_node_of_both_majorities() {
        for (nodes, seed) in [3, 5].into_iter().flat_map(|nodes| (0..20).map(move |seed| (nodes, seed))) {
            let whats: Vec<_> = plan_of(nodes, seed).unwrap().actions.iter().map(|action| action.what).collect();
            let side =
                |what: &ActionKind| if let ActionKind::Partition { side, .. } = what { Some(*side) } else { None };
            let [behind, away] = whats.iter().filter_map(side).collect::<Vec<_>>()[..] else { panic!("{whats:?}") };
            let both: Vec<_> = ReplicaSet::first(nodes).without(behind.or(away)).iter().map(Target::Replica).collect();
            assert_eq!((behind.len(), away.len(), both.len()), (u32::from(nodes / 2), u32::from(nodes / 2), 1));
            assert!(whats.iter().filter_map(ActionKind::target).all(|target| target == both[0]), "{whats:?}");
        }
        assert_eq!(plan_of(2, 0), None);
    }
}
