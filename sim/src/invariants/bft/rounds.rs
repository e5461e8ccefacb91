//! The reasons for which a replica enters a round or precommits nil (`certificate`).
//!
//! 1. A replica skips to a round only when a third of the weight has reached the round before it. In any BFT consensus, liars alone
//!    cannot take a correct replica further.
//! 2. With `Feature::TendermintRules`, it enters a round only on a quorum's precommits in the round before it, or on the votes of a
//!    third of the weight in that round.
//! 3. With `Feature::TendermintRules`, it precommits nil only on a quorum's prevotes, whatever their values.
//!
//! Source: lines 34, 44, 47 and 55 of algorithm 1 in Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus", 2018.

use crate::base::ids::{REPLICAS_MAX, ReplicaSet};
use crate::invariants::support::{Context, set};
use crate::protocol::bft::{Stage, Vote, Weights};

use super::ledger::Ledger;
use super::{CERTIFICATE, Found, weighed};

#[derive(Clone, Debug, Default)]
pub(super) struct Rounds {
    pub is_tendermint: bool,
    /// The highest height and round that each replica has entered. A restart does not lower it.
    reached: [(u64, u32); REPLICAS_MAX],
}

impl Rounds {
    pub(super) fn new(is_tendermint: bool) -> Self {
        Rounds { is_tendermint, ..Rounds::default() }
    }

    pub(super) fn enters(
        &mut self,
        context: &Context<'_>,
        ledger: &Ledger,
        weights: Weights,
        next: (u64, u32),
    ) -> Found {
        let (id, (height, round)) = (context.id, next);
        let before = self.reached[id.index()];
        self.reached[id.index()] = next.max(before);
        let previous = round.checked_sub(1).filter(|_| next > before)?;
        if self.is_tendermint {
            // Its own precommit may leave it later.
            let ended = ledger.known(id, |it| (it.round, it.stage) == (previous, Stage::Precommit)).or(set([id]));
            let ahead = ledger.known(id, |it| it.round == round);
            if weights.is_quorum(ended) || !weights.bears(ahead) {
                return None;
            }
            return context.violation(
                CERTIFICATE,
                "enters a round without the votes for that",
                format!(
                    "{id} enters round {round} of height {height} once more than two thirds have precommitted in round \
                     {previous}, or a third has voted in round {round}"
                ),
                format!(
                    "it knows at most the precommits of {}, and votes of {}",
                    weighed(ended, weights),
                    weighed(ahead, weights)
                ),
            );
        }
        let mut ahead: ReplicaSet = context.cluster_view.liars;
        for other in
            weights.validators().filter(|other| *other != id && self.reached[other.index()] >= (height, previous))
        {
            ahead.insert(other);
        }
        if before.0 != height || before.1 == previous || !weights.bears(ahead) {
            return None;
        }
        context.violation(
            CERTIFICATE,
            "skips to a round that too few have reached",
            format!("{id} skips to round {round} of height {height} once a third has reached round {previous}"),
            format!("that is true at most of {}", weighed(ahead, weights)),
        )
    }

    pub(super) fn signs(&self, context: &Context<'_>, ledger: &Ledger, weights: Weights, vote: Vote) -> Found {
        if !self.is_tendermint || (vote.stage, vote.value) != (Stage::Precommit, None) {
            return None;
        }
        let id = context.id;
        let prevoters = ledger.known(id, |it| (it.round, it.stage) == (vote.round, Stage::Prevote)).or(set([id]));
        if weights.is_quorum(prevoters) {
            return None;
        }
        context.violation(
            CERTIFICATE,
            "precommits nil before a quorum has prevoted",
            format!("{id} signs a {vote} once more than two thirds have prevoted in that round"),
            format!("it knows that of {}", weighed(prevoters, weights)),
        )
    }
}
