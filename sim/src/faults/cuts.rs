//! The links that an action cuts.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::plan::{ActionKind, Target};

/// Per sender, a set of receivers.
type Links = [ReplicaSet; REPLICAS_MAX];

/// Adds the links that the action cuts. Returns whether it is one that cuts links.
pub(super) fn add(links: &mut Links, what: &ActionKind, target: ReplicaId, replicas: u8) -> bool {
    let (all, one) = (ReplicaSet::first(replicas), ReplicaSet(1 << target.0));
    let others = all.without(one);
    let mut apart = |side: ReplicaSet, other: ReplicaSet| {
        cut(links, side, other);
        cut(links, other, side);
    };
    match *what {
        ActionKind::Partition { side, .. } => apart(side.and(all), all.without(side)),
        ActionKind::Isolate { .. } => apart(one, others),
        ActionKind::Bridge { side, .. } => apart(side.and(others), others.without(side)),
        ActionKind::Star { .. } => apart(others, others),
        ActionKind::Chain { .. } => {
            let at = |place: u8| ReplicaSet(1 << ((target.0 + place) % replicas));
            (0..replicas).for_each(|first| (first + 2..replicas).for_each(|second| apart(at(first), at(second))));
        }
        ActionKind::Cut { outgoing: true, .. } => cut(links, one, others),
        ActionKind::Cut { outgoing: false, .. } => cut(links, others, one),
        ActionKind::Link { to: Target::Replica(to), .. } => cut(links, one, ReplicaSet(1 << (to.0 % replicas))),
        ActionKind::Strand { hears, reaches, .. } => {
            cut(links, others.without(hears), one);
            cut(links, one, others.without(reaches));
        }
        _ => return false,
    }
    true
}

/// Adds the links from each of `sources` to each other replica of `targets`.
pub(super) fn cut(links: &mut Links, sources: ReplicaSet, targets: ReplicaSet) {
    for source in sources.iter() {
        links[source.index()].0 |= targets.0 & !(1 << source.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The receivers that each of four replicas still reaches, if the target is replica 1.
    fn left(what: ActionKind) -> Vec<Vec<u8>> {
        let mut links = Links::default();
        assert!(add(&mut links, &what, ReplicaId(1), 4));
        (0..4)
            .map(|from| (0..4).filter(|to| *to != from && !links[usize::from(from)].has(ReplicaId(*to))).collect())
            .collect()
    }

    #[test]
    fn each_shape_leaves_its_links() {
        let (target, duration) = (Target::Primary, 1);
        assert_eq!(left(ActionKind::Star { target, duration }), [&[1][..], &[0, 2, 3], &[1], &[1]]);
        assert_eq!(left(ActionKind::Chain { target, duration }), [&[3][..], &[2], &[1, 3], &[0, 2]]);
        let bridge = ActionKind::Bridge { target, side: ReplicaSet(0b11), duration };
        assert_eq!(left(bridge), [&[1][..], &[0, 2, 3], &[1, 3], &[1, 2]]);
        let link = ActionKind::Link { from: target, to: Target::Replica(ReplicaId(3)), duration };
        assert_eq!(left(link), [&[1, 2, 3][..], &[0, 2], &[0, 1, 3], &[0, 1, 2]]);
        let strand = ActionKind::Strand { target, hears: ReplicaSet(0b1), reaches: ReplicaSet(0b100) };
        assert_eq!(left(strand), [&[1, 2, 3][..], &[2], &[0, 3], &[0, 2]]);
    }
}
