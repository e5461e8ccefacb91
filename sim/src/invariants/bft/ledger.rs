//! The votes of one height: what correct replicas have signed, and which signatures have reached each of them.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::protocol::bft::{Stage, Vote, Weights};

/// The signers of one vote.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tally {
    pub vote: Vote,
    /// Those that any correct replica knows.
    pub signers: ReplicaSet,
    /// Those that each one knows.
    known: [ReplicaSet; REPLICAS_MAX],
}

#[derive(Clone, Debug, Default)]
pub(super) struct Ledger {
    pub tallies: Vec<Tally>,
    /// The first decision, and whose it was.
    pub decision: Option<(Vote, ReplicaId)>,
}

impl Ledger {
    pub(super) fn add(&mut self, vote: Vote, signers: ReplicaSet, at: ReplicaId) {
        let place = self.tallies.iter().rposition(|tally| tally.vote == vote).unwrap_or_else(|| {
            self.tallies.push(Tally { vote, signers, known: [ReplicaSet::default(); REPLICAS_MAX] });
            self.tallies.len() - 1
        });
        let tally = &mut self.tallies[place];
        (tally.signers, tally.known[at.index()]) = (tally.signers.or(signers), tally.known[at.index()].or(signers));
    }

    /// The signers of a vote that this replica knows, or that any does.
    pub(super) fn signers(&self, vote: Vote, at: Option<ReplicaId>) -> ReplicaSet {
        let tally = self.tallies.iter().rfind(|tally| tally.vote == vote);
        tally.map_or_default(|tally| at.map_or(tally.signers, |id| tally.known[id.index()]))
    }

    /// The validators of which this replica knows any such vote.
    pub(super) fn known(&self, at: ReplicaId, is_wanted: impl Fn(Vote) -> bool) -> ReplicaSet {
        let tallies = self.tallies.iter().filter(|tally| is_wanted(tally.vote));
        tallies.map(|tally| tally.known[at.index()]).fold(ReplicaSet::default(), ReplicaSet::or)
    }

    /// The signers of a vote for a replica that may count a vote of its own which has not left it yet.
    pub(super) fn counted(&self, vote: Vote, id: ReplicaId) -> ReplicaSet {
        let own = ReplicaSet(u8::from(self.conflict(id, vote).is_none()) << id.0);
        self.signers(vote, Some(id)).or(own)
    }

    pub(super) fn votes_of(&self, id: ReplicaId) -> impl Iterator<Item = Vote> {
        self.tallies.iter().filter(move |tally| tally.signers.has(id)).map(|tally| tally.vote)
    }

    /// What else a validator has signed in the same stage of a round.
    pub(super) fn conflict(&self, id: ReplicaId, vote: Vote) -> Option<Vote> {
        self.votes_of(id).find(|other| (other.round, other.stage) == (vote.round, vote.stage) && *other != vote)
    }

    /// A validator's last precommit for a value before a round.
    pub(super) fn lock(&self, id: ReplicaId, before: u32) -> Option<Vote> {
        self.votes_of(id).filter(|it| it.stage == Stage::Precommit && it.value.is_some() && it.round < before).max()
    }

    /// A lock of a validator and its prevote for another value, from round `first` on, without a quorum's prevotes for that value
    /// between them.
    pub(super) fn broken_lock(
        &self,
        id: ReplicaId,
        first: u32,
        is_quorum: impl Fn(Vote) -> bool,
    ) -> Option<(Vote, Vote)> {
        let mut prevotes =
            self.votes_of(id).filter(|it| it.stage == Stage::Prevote && it.value.is_some() && it.round >= first);
        prevotes.find_map(|prevote| {
            let lock = self.lock(id, prevote.round).filter(|lock| lock.value != prevote.value)?;
            let frees = |Tally { vote, .. }: &Tally| {
                let is_between = (lock.round..prevote.round).contains(&vote.round);
                is_between && (vote.stage, vote.value) == (prevote.stage, prevote.value) && is_quorum(*vote)
            };
            (!self.tallies.iter().any(frees)).then_some((lock, prevote))
        })
    }

    /// The validators that the votes at correct replicas convict.
    pub(super) fn culprits(&self, weights: Weights) -> ReplicaSet {
        let is_quorum = |vote| weights.is_quorum(self.signers(vote, None));
        let mut culprits = ReplicaSet::default();
        for id in weights.validators() {
            let is_unfounded = |vote: Vote| {
                vote.stage == Stage::Precommit
                    && vote.value.is_some()
                    && !is_quorum(Vote { stage: Stage::Prevote, ..vote })
            };
            if self.votes_of(id).any(|vote| self.conflict(id, vote).is_some() || is_unfounded(vote))
                || self.broken_lock(id, 0, is_quorum).is_some()
            {
                culprits.insert(id);
            }
        }
        culprits
    }
}
