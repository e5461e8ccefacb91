//! Names a failure after a bug of the published cluster, if the nodes show the traces of that bug and it can break this
//! rule. `known-cluster.toml` lists these names. Any other failure keeps the name of its rule.

use super::driver::Cluster;
use super::duties::{
    CATCHES_UP, COMMITS, ELECTS, FOLLOWS, HAS_LAST, KEEPS, KERNEL, LATEST, ONE_ORDER, RECORDS, RETURNS, RIGHT_EVENTS,
    SERVES, STABLE,
};
use super::picture::{Links, Node, Picture};
use super::{Broken, NODES};

const DATA_AFTER_RESTART: &str = "the streams of a node survive its restart";
const RESET: &str = "the event loop survives the reset of a connection";
const AMNESIA: &str = "a restarted node recovers before it leads or votes";
const DEPOSED: &str = "a deposed leader answers the write that it was waiting for";
const BATCH: &str = "a node stores all writes that it commits in one step";
const NEXT_VIEW: &str = "a view change that cannot end is followed by another";
const LOCAL_READ: &str = "a leader confirms its view before it answers a read";
const REPAIRS: &str = "a node repairs damaged files from its peers";
const BEHIND: &str = "a new leader that was behind fetches what it lacks";
const LAST_PREPARE: &str = "a backup that has missed writes also fetches the last one";

const PROGRESS: [&str; 8] = [ELECTS, COMMITS, SERVES, FOLLOWS, CATCHES_UP, HAS_LAST, KERNEL, RETURNS];

/// TCP loses no message, but a node ignores those of another view. Late votes can start views in quick succession.
fn may_have_missed(node: &Node) -> bool {
    node.has_restarted || node.replica.view > u64::from(!node.was_away)
}

/// The bug by which the leader or a majority lacks acknowledged writes. The logs may differ from then on.
pub fn lost_log(cluster: &Cluster) -> Option<&'static str> {
    let Cluster { picture, history, .. } = cluster;
    let has_forgotten = |it: &&Node| it.has_restarted && history.missing(&it.report.executed) > 0;
    if picture.nodes.iter().filter(has_forgotten).count() > NODES / 2 {
        return Some(AMNESIA);
    }
    let id = picture.leader()?;
    let (node, view) = (&picture.nodes[id], picture.fresh(id)?.view);
    let is_latest = picture.nodes.iter().all(|it| it.replica.view <= view);
    let has_lost = may_have_missed(node) && is_latest && history.missing(&node.report.executed) > 0;
    has_lost.then_some(if node.has_restarted && view == 0 { AMNESIA } else { BEHIND })
}

/// Whether a node may have missed a Prepare, and has acknowledged none since.
fn trails(picture: &Picture, id: usize) -> bool {
    let node = &picture.nodes[id];
    let is_behind = |leader: usize| node.replica.recorded < Some(picture.nodes[leader].replica.commit);
    node.is_new || may_have_missed(node) && picture.leader().is_some_and(is_behind)
}

/// A bug that keeps this node from taking part.
fn of_replica(cluster: &Cluster, id: usize) -> Option<&'static str> {
    let (picture, node) = (&cluster.picture, &cluster.picture.nodes[id]);
    let is_silent = picture.fresh(id).is_none_or(|it| it.lengths.is_none());
    let has_no_candidate = picture.links == Links::Without(node.replica.view as usize % NODES);
    let has_lost_peer = picture.links != Links::All || picture.nodes.iter().any(|it| it.has_restarted);
    let lacks_votes = picture.leader() == Some(id) && picture.core().all(|it| it == id || trails(picture, it));
    if is_silent && node.report.was_reset && has_lost_peer {
        Some(RESET)
    } else if is_silent && cluster.is_deposed(id) {
        Some(DEPOSED)
    } else if is_silent && lacks_votes {
        Some(LAST_PREPARE)
    } else {
        (!node.replica.is_normal && has_no_candidate).then_some(NEXT_VIEW)
    }
}

/// A bug that spoils the copy from which this node answers its clients.
fn of_copy(cluster: &Cluster, id: usize) -> Option<&'static str> {
    let node = &cluster.picture.nodes[id];
    let traces = [(node.has_restarted, DATA_AFTER_RESTART), (node.report.has_batched && node.replica.view > 0, BATCH)];
    traces.into_iter().find_map(|(is_there, name)| is_there.then_some(name))
}

pub fn name(cluster: &Cluster, &Broken { rule, node, .. }: &Broken) -> Option<&'static str> {
    let picture = &cluster.picture;
    let leader = picture.leader();
    let trails = |id| trails(picture, id);
    let of_any = || picture.core().find_map(|id| of_replica(cluster, id));
    let own = match (rule, node) {
        (RETURNS, Some(id)) if picture.nodes[id].report.is_damaged => Some(REPAIRS),
        (RETURNS | RIGHT_EVENTS, Some(id)) => of_copy(cluster, id),
        (LATEST, Some(id)) => of_copy(cluster, id).or((id != cluster.history.acknowledger).then_some(LOCAL_READ)),
        (HAS_LAST, Some(id)) => trails(id).then_some(LAST_PREPARE),
        (SERVES, _) => leader.and_then(|id| of_copy(cluster, id)),
        (ONE_ORDER, _) => (0..NODES).any(|id| cluster.is_deposed(id)).then_some(DEPOSED),
        (STABLE, _) => of_any().filter(|name| *name == RESET),
        _ => None,
    };
    let is_progress = PROGRESS.contains(&rule);
    // A stuck node hinders the others only if they depend on it.
    let is_led = picture.links == Links::All
        && leader.is_some_and(|id| of_replica(cluster, id).is_none())
        && picture.core().filter(|id| of_replica(cluster, *id).is_some() || trails(*id)).count() < 2;
    let stuck = if is_led { node.and_then(|id| of_replica(cluster, id)) } else { of_any() };
    let lost = cluster.lost_log.filter(|_| is_progress || [KEEPS, ONE_ORDER, LATEST, RECORDS].contains(&rule));
    stuck.filter(|_| is_progress).or(lost).or(own)
}
