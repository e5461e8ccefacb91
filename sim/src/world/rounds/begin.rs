//! The beginning of a round: which replicas its groups stand for, and which of the held events go on.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::random::{Domain, prf};
use crate::config::membership::quorum;
use crate::plan::round::{Blocked, Group, Held, Round};
use crate::protocol::observation::{DropReason, Observation, Who};
use crate::world::core::Core;
use crate::world::event::Event;
use crate::world::round_state::{Current, Stops};

/// An election waits for so many timeouts.
const ELECTION_TIMEOUTS: u64 = 3;

impl Core {
    /// Begins the round of this action.
    pub(in crate::world) fn begin_round(&mut self, action: u16, mut round: Round) {
        debug_assert!(self.rounds.are_running && self.rounds.current.is_none());
        let awaits_leader = round.elects && self.leaders().next().is_none();
        if awaits_leader {
            round = Round {
                side: Group::Electors(self.rounds.subject.0),
                stopped_timers: Group::Outside,
                wait: ELECTION_TIMEOUTS * self.config.cluster.view_change_timeout,
                until: round.until,
                count: round.count,
                ..Round::PLAIN
            };
        }
        self.rounds.stops = self.stops_of(&round);
        self.checkers.held_up(self.rounds.stops.stalled_disks.or(self.rounds.stops.stopped_timers));
        let asked = self.members_of(round.asked, ReplicaSet::default(), self.rounds.stops.side).iter().next();
        let asked = asked.unwrap_or_else(|| self.newest_leader());
        let Round { requests, until, count, wait, .. } = round;
        let deadline = self.now + wait;
        self.rounds.current = Some(Current {
            action: Some(action),
            requests,
            asked,
            deadline,
            awaits_leader,
            until,
            count,
            ..Current::START
        });
        if self.trace.is_recorded() {
            let played = self.as_played(round, asked);
            self.outcomes.played(action, played);
        }
        // From the first round on, no replica is sound.
        if self.conditions[..self.nodes.len()].iter().any(|(_, is_sound, _)| *is_sound) {
            self.observe_conditions();
        }
        self.release(round.held);
    }

    fn stops_of(&self, round: &Round) -> Stops {
        let before = &self.rounds.stops;
        let side = self.members_of(round.side, before.side, before.side);
        let resolve = |group, before| self.members_of(group, before, side);
        Stops {
            side,
            mute: resolve(round.mute, before.mute),
            deaf: resolve(round.deaf, before.deaf),
            blocked: match round.blocked {
                Blocked::Nothing => None,
                Blocked::Same => before.blocked,
                Blocked::JustSent => self.rounds.subject_sent,
                Blocked::Kind(kind) => Some(kind),
            },
            blocked_to: resolve(round.blocked_to, before.blocked_to),
            stalled_disks: resolve(round.stalled_disks, before.stalled_disks),
            stopped_timers: resolve(round.stopped_timers, before.stopped_timers),
            holds: round.holds,
            copies: round.copies,
            retries: round.retries,
        }
    }

    /// The round that has just begun, with ids in the place of roles.
    fn as_played(&self, round: Round, asked: ReplicaId) -> Round {
        let stops = &self.rounds.stops;
        let blocked = stops.blocked.filter(|_| !stops.blocked_to.is_empty());
        let other_side = ReplicaSet::first(self.replicas()).without(stops.side);
        let smaller_side = if other_side.len() < stops.side.len() { other_side } else { stops.side };
        Round {
            side: Group::of(smaller_side),
            mute: Group::of(stops.mute),
            deaf: Group::of(stops.deaf),
            blocked: blocked.map_or(Blocked::Nothing, Blocked::Kind),
            blocked_to: if blocked.is_some() { Group::of(stops.blocked_to) } else { Group::Nobody },
            stalled_disks: Group::of(stops.stalled_disks),
            stopped_timers: Group::of(stops.stopped_timers),
            asked: if round.requests > 0 { Group::of(only(asked)) } else { Group::Nobody },
            held: if self.rounds.held_messages > 0 { round.held } else { Held::Stay },
            elects: false,
            ..round
        }
    }

    /// The replicas of a group. `before` are those that its field had in the last round.
    fn members_of(&self, group: Group, before: ReplicaSet, side: ReplicaSet) -> ReplicaSet {
        let all = ReplicaSet::first(self.replicas());
        let leaders = || self.leaders().fold(ReplicaSet::default(), |set, id| set.or(only(id)));
        let outside = if side.is_empty() { side } else { all.without(side) };
        let subject = self.rounds.subject;
        match group {
            Group::Nobody => ReplicaSet::default(),
            Group::Replicas(set) => set.and(all),
            Group::PrimaryQuorum(pick) => self.bare_quorum(self.newest_leader(), ReplicaSet::default(), pick),
            Group::SubjectElectors(pick) if !leaders().has(subject) => self.bare_quorum(subject, leaders(), pick),
            Group::Electors(pick) | Group::SubjectElectors(pick) => {
                let first = preferred(all, leaders(), pick).unwrap_or(subject);
                self.bare_quorum(first, leaders(), pick)
            }
            Group::All => all,
            Group::Same => before,
            Group::Subject => only(subject),
            Group::Primary => only(self.newest_leader()),
            Group::OldPrimary => {
                let oldest = self.leaders().min_by_key(|id| self.cluster_view.replicas[id.index()].view);
                only(oldest.unwrap_or(subject))
            }
            Group::Outside => outside,
            Group::OutsideAndPrimaries => outside.or(leaders()),
        }
    }

    fn leaders(&self) -> impl Iterator<Item = ReplicaId> {
        (0..self.replicas()).map(ReplicaId).filter(|id| self.cluster_view.replicas[id.index()].leads())
    }

    fn newest_leader(&self) -> ReplicaId {
        let newest = self.leaders().max_by_key(|id| self.cluster_view.replicas[id.index()].view);
        newest.unwrap_or_else(|| self.believed_primary())
    }

    /// The fewest replicas with which `first` can change the view, by the members in its own log.
    fn bare_quorum(&self, first: ReplicaId, avoided: ReplicaSet, pick: u8) -> ReplicaSet {
        let cluster = &self.config.cluster;
        let mut side = only(first);
        for members in self.cluster_view.configuration(&self.cluster_view.replicas[first.index()]).parts() {
            while side.and(members).len() < quorum(cluster, members, cluster.view_change_quorum)
                && let Some(next) = preferred(members.without(side), avoided, pick)
            {
                side.insert(next);
            }
        }
        side
    }

    /// Puts the held events back into the queue that the new round lets pass.
    fn release(&mut self, fate: Held) {
        let mut held = std::mem::take(&mut self.rounds.held);
        for (at, event) in held.extract_if(.., |(_, event)| !self.stays_held(event, fate)).collect::<Vec<_>>() {
            self.rounds.held_messages -= usize::from(matches!(event, Event::Deliver { .. }));
            match event {
                Event::Deliver { from, to, number, message } if fate == Held::Lose => {
                    let (kind, why) = (message.kind(), DropReason::Lost);
                    self.observe(Who::Replica(from), Observation::Dropped { to, kind, why });
                    self.outcomes.ends(number, self.trace.recorded().len());
                }
                event => self.queue.push(at.max(self.now), event),
            }
        }
        self.rounds.held = held;
    }

    fn stays_held(&self, event: &Event, fate: Held) -> bool {
        let Event::Deliver { from, to, number, message } = event else { return self.is_held(event) };
        let is_stopped = self.rounds.stops.stop(*from, *to, message.kind());
        let is_left = || self.keys.draw(Domain::Reordering, self.now, 0, (*number).into()).is_multiple_of(2);
        match fate {
            Held::Stay => true,
            Held::Deliver => is_stopped,
            Held::DeliverSome => is_stopped || is_left(),
            Held::Lose => false,
        }
    }
}

fn only(id: ReplicaId) -> ReplicaSet {
    ReplicaSet(1 << id.0)
}

/// The first candidate in the order that `pick` stands for. Those to avoid come last.
fn preferred(candidates: ReplicaSet, avoided: ReplicaSet, pick: u8) -> Option<ReplicaId> {
    candidates.iter().min_by_key(|id| (avoided.has(*id), prf(0, pick.into(), id.0.into(), 0)))
}
