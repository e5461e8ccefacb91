//! The vocabulary of BFT consensus: weighted validators sign votes in the rounds of a height, until they decide on a value.
//!
//! A certificate is a vote with its signers, a lock is a validator's last precommit for a value, and evidence is two votes of one signer.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};

/// The stages of a round. A correct validator signs at most one value in each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// The proposer names a value.
    Proposal,
    /// The first vote: to prepare, to notarize.
    Prevote,
    /// The second vote, for a value that a quorum has prevoted: to commit, to finalize.
    Precommit,
}

/// What a validator signs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Vote {
    /// The height, from 1.
    pub height: u64,
    /// The round, from 0.
    pub round: u32,
    /// The stage.
    pub stage: Stage,
    /// The hash of the value; `None` for a vote for nothing.
    pub value: Option<u64>,
}

impl fmt::Display for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let stage = ["proposal", "prevote", "precommit"][self.stage as usize];
        let value = self.value.map_or("nil".to_string(), |value| format!("{:06x}", value & 0xFF_FFFF));
        write!(f, "{stage} for {value} at height {}, round {}", self.height, self.round)
    }
}

impl fmt::Debug for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The weight of each replica, up to [`Weights::MAX`]. One without weight is no validator.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Vec<u8>", try_from = "Vec<u8>")]
pub struct Weights(pub(crate) u32);

impl Weights {
    /// The largest weight.
    pub const MAX: u8 = 15;

    /// The weights of the first replicas.
    pub fn new(weights: impl IntoIterator<Item = u8>) -> Self {
        Weights((0..REPLICAS_MAX).zip(weights).map(|(at, weight)| u32::from(weight.min(Self::MAX)) << (4 * at)).sum())
    }

    /// The weight of a replica.
    pub fn of(self, id: ReplicaId) -> u64 {
        self.0.checked_shr(4 * u32::from(id.0)).map_or(0, |rest| u64::from(rest & 15))
    }

    /// The weight of these replicas together.
    pub fn sum(self, those: ReplicaSet) -> u64 {
        those.iter().map(|id| self.of(id)).sum()
    }

    /// The weight of all.
    pub fn total(self) -> u64 {
        self.sum(ReplicaSet(u8::MAX))
    }

    /// The replicas with a weight.
    pub fn validators(self) -> impl Iterator<Item = ReplicaId> {
        ReplicaSet(u8::MAX).iter().filter(move |id| self.of(*id) > 0)
    }

    /// Whether these weigh more than two thirds.
    pub fn is_quorum(self, those: ReplicaSet) -> bool {
        3 * self.sum(those) > 2 * self.total()
    }

    /// Whether these weigh less than a third.
    pub fn bears(self, liars: ReplicaSet) -> bool {
        3 * self.sum(liars) < self.total()
    }

    /// Without the replicas that a cluster of this size lacks.
    pub(crate) fn within(self, replicas: u8) -> Self {
        Weights::new(Vec::from(self).into_iter().take(replicas.into()))
    }
}

impl From<Weights> for Vec<u8> {
    fn from(weights: Weights) -> Self {
        let count = weights.validators().last().map_or(0, |last| last.0 + 1);
        (0..count).map(|id| weights.of(ReplicaId(id)) as u8).collect()
    }
}

impl TryFrom<Vec<u8>> for Weights {
    type Error = &'static str;

    fn try_from(weights: Vec<u8>) -> Result<Self, Self::Error> {
        let fits = weights.len() <= REPLICAS_MAX && weights.iter().all(|weight| *weight <= Weights::MAX);
        if fits { Ok(Weights::new(weights)) } else { Err("there are at most 8 weights, each from 0 to 15") }
    }
}

impl fmt::Debug for Weights {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Vec::from(*self).fmt(f)
    }
}

/// The validators of each height.
#[derive(Clone, Debug, Default)]
pub(crate) struct Validators {
    /// The weights, each with its first height.
    changes: Vec<(u64, Weights)>,
}

impl Validators {
    /// So many of equal weight.
    pub(crate) fn equal(replicas: u8) -> Self {
        Validators { changes: vec![(0, Weights::new([1; REPLICAS_MAX]).within(replicas))] }
    }

    pub(crate) fn change(&mut self, height: u64, weights: Weights) {
        self.changes.retain(|(from, _)| (*from).max(1) < height);
        self.changes.push((height, weights));
    }

    pub(crate) fn at(&self, height: u64) -> Weights {
        self.changes.iter().rfind(|(from, _)| *from <= height).map_or(Weights(0), |(_, weights)| *weights)
    }

    /// Whether these weigh less than a third at each height.
    pub(crate) fn bear(&self, liars: ReplicaSet) -> bool {
        self.changes.iter().all(|(_, weights)| weights.bears(liars))
    }
}
