//! The invariants of BFT consensus, each at its step. They judge a system with [`Feature::Bft`](crate::Feature::Bft).
//!
//! A replica has to know the reason of a step: only signatures that have reached it count. Sources: Buchman, Kwon and Milosevic, "The latest
//! gossip on BFT consensus", 2018; for what a fork leaves, Sheng et al., "BFT Protocol Forensics", 2021.
//! Not checked: who may propose, and why a replica prevotes nil.

mod ledger;
mod records;
mod rounds;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::replicas;
use crate::invariants::support::{Context, Syncs, Violation, kinds, set};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::bft::{Stage, Validators, Vote, Weights};
use crate::protocol::observation::Observation;
use crate::protocol::profile::{Feature, Profile};

use ledger::Ledger;
use records::{Leads, Records};
use rounds::Rounds;

/// The name of an invariant.
pub const DECISION: &str = "decision";
/// The name of an invariant.
pub const DOUBLE_SIGNING: &str = "double_signing";
/// The name of an invariant.
pub const LOCKING: &str = "locking";
/// The name of an invariant.
pub const CERTIFICATE: &str = "certificate";
/// The name of an invariant.
pub const ACCOUNTABILITY: &str = "accountability";
/// The name of an invariant.
pub const PROGRESS: &str = "progress";

/// The invariants with their descriptions.
pub const SENTENCES: [(&str, &str); 6] = [
    (DECISION, "Decision: correct replicas decide on one valid value at each height."),
    (
        DOUBLE_SIGNING,
        "Double signing: no correct replica signs two values in a stage of a round, also across a restart.",
    ),
    (LOCKING, "Locking: a replica locks a value, and leaves its lock, only on a quorum's prevotes."),
    (CERTIFICATE, "Certificate: a certificate or a decision has the weight of a quorum, and its votes were cast."),
    (ACCOUNTABILITY, "Accountability: evidence names no correct replica, and a fork convicts a third of the weight."),
    (
        PROGRESS,
        "Progress: once the network is timely, each correct replica decides a new height, whatever Byzantine replicas send.",
    ),
];

/// The rule that a fork breaks.
pub const FORK: &str = "two values are decided at one height";

pub(in crate::invariants) const INTERESTS: u128 =
    kinds::ROUND_STARTED | kinds::SIGNED | kinds::RECEIVED | kinds::CERTIFIED | kinds::DECIDED | kinds::ACCUSED;

type Found = Option<Box<Violation>>;

/// The state of these invariants in a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Bft {
    pub validators: Validators,
    heights: BTreeMap<u64, Ledger>,
    /// The height and the round of each replica, and the highest height that it has decided.
    rounds: [(u64, u32); REPLICAS_MAX],
    decided: [u64; REPLICAS_MAX],
    entered: Rounds,
    records: Records,
    /// The height that all have to decide in the heal phase.
    goal: u64,
    /// The abstract state at the last step, for the coverage map.
    pub word: Option<u64>,
    /// Whether the last observation has shown that a liar signed twice.
    pub equivocated: bool,
}

impl Bft {
    pub(in crate::invariants) fn of(profile: &Profile) -> Self {
        Bft { entered: Rounds::new(profile.has(Feature::TendermintRules)), ..Bft::default() }
    }

    pub(in crate::invariants) fn reset(&mut self, replicas: u8) {
        let entered = Rounds::new(self.entered.is_tendermint);
        *self = Bft { validators: Validators::equal(replicas), entered, ..Bft::default() };
    }

    /// Checks an observation. The second violation is one that the first must not hide if the run ignores the first.
    pub(in crate::invariants) fn observe(&mut self, context: &Context<'_>, syncs: &Syncs) -> [Found; 2] {
        let early = self.durability(context, syncs);
        [self.reasons(context), early]
    }

    /// The rule of `records.rs`. It needs the ledger from before the observation.
    fn durability(&mut self, context: &Context<'_>, syncs: &Syncs) -> Found {
        let id = context.id;
        let leads = match context.seen.what {
            Observation::RoundStarted { height, round, .. } if (height, round) != self.rounds[id.index()] => {
                Leads::Round(height, round)
            }
            Observation::Received { vote, signers } if vote.value.is_some() => {
                let (weights, ledger) = (self.validators.at(vote.height), self.heights.entry(vote.height).or_default());
                let completes =
                    |before: ReplicaSet| !weights.is_quorum(before) && weights.is_quorum(before.or(signers));
                let stage = match vote.stage {
                    Stage::Proposal if ledger.signers(vote, Some(id)).is_empty() => Stage::Prevote,
                    Stage::Prevote if completes(ledger.counted(vote, id)) => Stage::Precommit,
                    _ => return None,
                };
                Leads::Vote(Vote { stage, ..vote })
            }
            Observation::Signed { vote } => {
                let is_new = self.heights.get(&vote.height).is_none_or(|ledger| !ledger.signers(vote, None).has(id));
                return if is_new { self.records.signs(context, syncs, vote) } else { None };
            }
            _ => return None,
        };
        self.records.input(context, syncs, leads);
        None
    }

    fn reasons(&mut self, context: &Context<'_>) -> Found {
        let id = context.id;
        let vote = match context.seen.what {
            Observation::RoundStarted { height, round, .. } => {
                self.rounds[id.index()] = (height, round);
                let ledger = self.heights.entry(height).or_default();
                return self.entered.enters(context, ledger, self.validators.at(height), (height, round));
            }
            Observation::Accused { culprit, height } if context.cluster_view.correct(culprit) => {
                let (expected, seen) =
                    ("evidence against liars alone", format!("{id} accuses {culprit} at height {height}"));
                return context.violation_with(
                    culprit,
                    ACCOUNTABILITY,
                    "evidence names a correct replica",
                    expected.into(),
                    seen,
                );
            }
            Observation::Signed { vote }
            | Observation::Received { vote, .. }
            | Observation::Certified { vote, .. }
            | Observation::Decided { vote, .. } => vote,
            _ => return None,
        };
        let (weights, ledger) = (self.validators.at(vote.height), self.heights.entry(vote.height).or_default());
        let found = match context.seen.what {
            Observation::Received { signers, .. } => {
                let mut liars = signers.and(context.cluster_view.liars).iter();
                self.equivocated = liars.any(|liar| ledger.conflict(liar, vote).is_some());
                return received(context, ledger, vote, signers);
            }
            Observation::Certified { signers, .. } => certified(context, ledger, weights, vote, signers),
            Observation::Decided { valid, .. } => {
                self.decided[id.index()] = vote.height.max(self.decided[id.index()]);
                decided(context, ledger, weights, vote, valid)
            }
            _ => signed(context, ledger, weights, vote).or_else(|| self.entered.signs(context, ledger, weights, vote)),
        };
        self.word = Some(self.abstracted(context, vote));
        found
    }

    /// A step without its numbers: what the replica does, and how that relates to its round, its lock and the others'.
    fn abstracted(&self, context: &Context<'_>, vote: Vote) -> u64 {
        let (ledger, (height, round)) = (&self.heights[&vote.height], self.rounds[context.id.index()]);
        let relation = |other: Option<Vote>| other.map_or(0, |other| 1 + u64::from(other.value == vote.value));
        let others = context.cluster_view.correct_replicas().filter(|(other, _)| *other != context.id);
        let locks = others.fold(0, |all, (other, _)| all | 1 << relation(ledger.lock(other, u32::MAX)));
        let rivals =
            |stage| ledger.tallies.iter().filter(|it| (it.vote.round, it.vote.stage) == (vote.round, stage)).count();
        let parts = [
            context.seen.what.kind() as u64,
            vote.stage as u64 * 2 + u64::from(vote.value.is_some()),
            u64::from(vote.round.bit_width()).min(4),
            ((vote.height, vote.round).cmp(&(height, round)) as i8 + 1) as u64,
            relation(ledger.lock(context.id, vote.round)),
            locks >> 1,
            relation(ledger.decision.filter(|(_, by)| *by != context.id).map(|(vote, _)| vote)),
            rivals(Stage::Proposal).min(2) as u64 * 4 + rivals(Stage::Prevote).min(3) as u64,
        ];
        parts.into_iter().fold(0, |word, part| word << 8 | part)
    }

    pub(in crate::invariants) fn healed(&mut self) {
        self.goal = self.decided.into_iter().max().unwrap_or(0) + 1;
    }

    /// A correct replica that has not decided what it has to in the heal phase.
    pub(in crate::invariants) fn behind(&self, cluster_view: &ClusterView) -> Option<ReplicaId> {
        cluster_view.correct_replicas().map(|(id, _)| id).find(|id| self.decided[id.index()] < self.goal)
    }

    pub(in crate::invariants) fn finish(&self, at: Time, event: u64, cluster_view: &ClusterView) -> Found {
        let id = self.behind(cluster_view)?;
        let (height, round) = self.rounds[id.index()];
        let is_decided = self.decided.iter().any(|decided| *decided >= height);
        Some(Box::new(Violation {
            invariant: PROGRESS,
            rule: if is_decided { "a replica does not catch up" } else { "a height is never decided" },
            at,
            event,
            replicas: set([id]),
            expected: format!("{id} has {} decisions by the end of recovery", self.goal),
            seen: format!("it is at height {height}, round {round}"),
        }))
    }
}

fn weighed(those: ReplicaSet, weights: Weights) -> String {
    let names = if those.is_empty() { "nobody".to_string() } else { replicas(those) };
    format!("{names}, with a weight of {} of {}", weights.sum(those), weights.total())
}

fn signed(context: &Context<'_>, ledger: &mut Ledger, weights: Weights, vote: Vote) -> Found {
    let id = context.id;
    if ledger.signers(vote, None).has(id) {
        return None;
    }
    ledger.add(vote, set([id]), id);
    if let Some(first) = ledger.conflict(id, vote) {
        let rule = ["signs two proposals", "signs two prevotes", "signs two precommits"][vote.stage as usize];
        return context.violation(
            DOUBLE_SIGNING,
            rule,
            format!("{id} keeps to its {first}"),
            format!("it signs a {vote}"),
        );
    }
    let prevoters = ledger.counted(Vote { stage: Stage::Prevote, ..vote }, id);
    if vote.stage == Stage::Precommit && vote.value.is_some() && !weights.is_quorum(prevoters) {
        return context.violation(
            LOCKING,
            "precommits without a quorum's prevotes",
            format!("{id} signs a {vote} once more than two thirds have prevoted that"),
            format!("it knows that of {}", weighed(prevoters, weights)),
        );
    }
    let (lock, prevote) = ledger.broken_lock(id, vote.round, |vote| weights.is_quorum(ledger.counted(vote, id)))?;
    context.violation(
        LOCKING,
        "prevotes against its lock",
        format!("after its {lock}, {id} prevotes another value only if a quorum has done so since"),
        format!("it signs a {prevote}"),
    )
}

fn received(context: &Context<'_>, ledger: &mut Ledger, vote: Vote, signers: ReplicaSet) -> Found {
    let forged = signers.without(context.cluster_view.liars).without(ledger.signers(vote, None));
    ledger.add(vote, signers.without(forged), context.id);
    let signer = forged.iter().next()?;
    let (expected, seen) =
        (format!("{signer} has signed a {vote}"), format!("it has not, and {} takes it for signed", context.id));
    context.violation_with(signer, CERTIFICATE, "takes a vote that was never cast", expected, seen)
}

fn certified(context: &Context<'_>, ledger: &Ledger, weights: Weights, vote: Vote, signers: ReplicaSet) -> Found {
    let cast = signers.and(ledger.counted(vote, context.id));
    // A library may pass over a wrong signature, as long as the others suffice.
    if weights.is_quorum(cast) {
        return None;
    }
    let lacks_weight = !weights.is_quorum(signers);
    context.violation(
        CERTIFICATE,
        if lacks_weight { "a certificate lacks the weight" } else { "a certificate has votes that were never cast" },
        format!("more than two thirds have signed the certificate of {} for a {vote}", context.id),
        format!("it has the signatures of {}", weighed(cast, weights)),
    )
}

fn decided(context: &Context<'_>, ledger: &mut Ledger, weights: Weights, vote: Vote, valid: bool) -> Found {
    let (id, signers) = (context.id, ledger.counted(vote, context.id));
    let (first, by) = *ledger.decision.get_or_insert((vote, id));
    let decides = || format!("{id} decides by a {vote}");
    if !weights.is_quorum(signers) {
        let (expected, seen) =
            (format!("{} once more than two thirds have signed that", decides()), weighed(signers, weights));
        return context.violation(
            CERTIFICATE,
            "decides without a quorum",
            expected,
            format!("it knows that of {seen}"),
        );
    }
    if first.value == vote.value {
        return if valid {
            None
        } else {
            context.violation(DECISION, "an invalid value is decided", "a valid value".into(), decides())
        };
    }
    let culprits = ledger.culprits(weights).and(context.cluster_view.liars);
    let seen = format!("{}. The votes convict {}", decides(), weighed(culprits, weights));
    if weights.bears(culprits) {
        let expected = "a fork convicts liars with a third of the weight".into();
        return context.violation_with(by, ACCOUNTABILITY, "a fork leaves too little evidence", expected, seen);
    }
    context.violation_with(by, DECISION, FORK, format!("the value of {by}, which has decided by a {first}"), seen)
}
