//! The steps that Tendermint owes as soon as their reason is there. A timeout or catching up mostly makes up for one that is left out,
//! so `progress` hardly sees it. Source: algorithm 1 of Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus", 2018.
//!
//! What a core may drop is no reason: inputs for later heights or far rounds, a liar's second vote or third value, and the votes
//! of rounds before its lock.

use std::collections::BTreeMap;

use vopr::bft::{Stage, Vote, Weights};
use vopr::properties::unreachable as neglected;
use vopr::{Observation, ReplicaId, ReplicaSet};

use crate::consensus::{Input, Output, QUEUED_MAX, Setup, Wait, proposer};
use crate::message::{Ballot, Message, Proposal, Statement};

/// A core keeps the inputs of so many later rounds, and so many values for each.
const ROUNDS_AHEAD: u32 = 10;
const VALUES: usize = 2;

/// The signers of one vote.
struct Tally {
    stage: Stage,
    value: Option<u64>,
    /// Those that the core may count, and those that it has to.
    seen: ReplicaSet,
    counted: ReplicaSet,
    is_certified: bool,
}

struct Proposed {
    value: u64,
    valid_round: Option<u32>,
    counts: bool,
}

/// What the core has got and done in a round.
#[derive(Default)]
struct Round {
    tallies: Vec<Tally>,
    values: Vec<u64>,
    proposals: Vec<Proposed>,
    /// The value of a peer's decision. Its certificate is a reason once the block that came with it has a verdict.
    synced: Option<u64>,
    /// Whether the core has accepted the certificate of a decision in this round.
    has_decision: bool,
    /// The stages in which the core has voted, the timeouts that it has started, and whether it has sent the round's certificate.
    signed: Vec<Stage>,
    timeouts: Vec<Wait>,
    is_justified: bool,
}

impl Round {
    fn tally(&mut self, stage: Stage, value: Option<u64>) -> &mut Tally {
        let place = self.tallies.iter().position(|it| (it.stage, it.value) == (stage, value)).unwrap_or_else(|| {
            let (seen, counted) = Default::default();
            self.tallies.push(Tally { stage, value, seen, counted, is_certified: false });
            self.tallies.len() - 1
        });
        &mut self.tallies[place]
    }

    /// Whether the core has room for this value.
    fn admits(&mut self, value: u64) -> bool {
        if self.values.len() <= VALUES && !self.values.contains(&value) {
            self.values.push(value);
        }
        self.values.len() <= VALUES
    }

    /// The signers of these votes. A certificate stands for all validators.
    fn signers(&self, wanted: impl Fn(&Tally) -> bool) -> ReplicaSet {
        let signers = |it: &Tally| if it.is_certified { ReplicaSet(u8::MAX) } else { it.counted };
        self.tallies.iter().filter(|it| wanted(it)).map(signers).fold(ReplicaSet(0), ReplicaSet::or)
    }
}

/// Watches the inputs and outputs of one core.
pub struct Duties {
    setup: Setup,
    height: u64,
    weights: Weights,
    round: u32,
    is_decided: bool,
    rounds: BTreeMap<(u64, u32), Round>,
    /// Whether each value of this height is valid.
    verdicts: BTreeMap<u64, bool>,
    /// How many votes have come for each later height.
    early: BTreeMap<u64, usize>,
}

impl Duties {
    pub fn new(setup: Setup) -> Self {
        let (rounds, verdicts, early) = Default::default();
        Duties { setup, height: 0, weights: Weights::new([]), round: 0, is_decided: false, rounds, verdicts, early }
    }

    pub fn start(&mut self, height: u64, weights: Weights) {
        (self.height, self.weights, self.round, self.is_decided) = (height, weights, 0, false);
        self.rounds.retain(|(other, _), _| *other >= height);
        self.verdicts.clear();
        self.early.retain(|other, _| *other > height);
    }

    fn at(&mut self, height: u64, round: u32) -> &mut Round {
        self.rounds.entry((height, round)).or_default()
    }

    fn is_near(&self, height: u64, round: u32) -> bool {
        height == self.height && round.saturating_sub(self.round) <= ROUNDS_AHEAD
    }

    /// The later height for which this is one vote more than a core may keep.
    pub fn flooded(&mut self, input: &Input) -> Option<u64> {
        let Input::Message(Message::Prevote(vote) | Message::Precommit(vote)) = input else { return None };
        let count = (vote.height > self.height).then(|| self.early.entry(vote.height).or_default())?;
        *count += 1;
        (*count == QUEUED_MAX + 1).then_some(vote.height)
    }

    /// Whether the core has left a round of this height without deciding, although it has the certificate of a peer's decision there.
    /// A decision in a later round changes nothing, since a crash may lose it.
    pub fn has_passed_a_decision(&self) -> bool {
        let mut left = self.rounds.range((self.height, 0)..(self.height, self.round));
        left.any(|(_, round)| round.has_decision)
    }

    /// The core gets an input.
    pub fn gets(&mut self, input: &Input) {
        match input {
            Input::Message(message) => self.message(message),
            Input::Judged(it) => {
                self.verdict(it.height, it.round, it.block.id(), it.is_valid);
                let round = self.at(it.height, it.round);
                if let Some(value) = round.synced.take_if(|_| it.is_synced) {
                    round.tally(Stage::Precommit, Some(value)).is_certified = true;
                }
            }
            Input::Built(height, round, block) if *round == self.round => {
                self.verdict(*height, *round, block.id(), true);
            }
            Input::Built(..) | Input::Timeout(..) => {}
        }
    }

    fn message(&mut self, message: &Message) {
        match message {
            Message::Proposal(it) => self.proposal(it),
            Message::Prevote(it) => self.ballot(it, Stage::Prevote),
            Message::Precommit(it) => self.ballot(it, Stage::Precommit),
            // A core may pass over a certificate. If it does not, it says so.
            _ => message.clone().each_vote(|statement, signature| {
                let Vote { height, round, stage, value } = statement.0;
                if statement.is_signed(&self.setup.keys, *signature) {
                    self.at(height, round).tally(stage, value).seen.insert(ReplicaId(signature.signer));
                }
            }),
        }
    }

    fn ballot(&mut self, &Ballot { height, round, value, signature }: &Ballot, stage: Stage) {
        if height < self.height || !Statement::vote(height, round, stage, value).is_signed(&self.setup.keys, signature)
        {
            return;
        }
        let (signer, is_near, round) =
            (ReplicaId(signature.signer), self.is_near(height, round), self.at(height, round));
        let is_second = round.tallies.iter().any(|it| it.stage == stage && it.value != value && it.seen.has(signer));
        let tally = round.tally(stage, value);
        tally.seen.insert(signer);
        if is_near && !is_second {
            tally.counted.insert(signer);
        }
    }

    fn proposal(&mut self, &Proposal { height, round, valid_round, ref block, signature }: &Proposal) {
        let value = block.id();
        if !Statement::proposal(height, round, valid_round, value).is_signed(&self.setup.keys, signature) {
            return;
        }
        let is_due = self.is_near(height, round)
            && valid_round < Some(round)
            && proposer(self.weights, height, round).0 == signature.signer;
        let known = self.at(height, round);
        if known.admits(value) && known.proposals.iter().all(|it| it.value != value) {
            known.proposals.push(Proposed { value, valid_round, counts: is_due });
            if is_due && !self.setup.has_parts {
                self.verdict(height, round, value, true);
            }
        }
    }

    fn verdict(&mut self, height: u64, round: u32, value: u64, is_valid: bool) {
        if self.at(height, round).admits(value) && self.is_near(height, round) {
            self.verdicts.insert(value, is_valid);
        }
    }

    /// The core has handled its inputs, with these outputs. Reports the steps that it still owes.
    pub fn judge<'a>(&mut self, outputs: impl Iterator<Item = &'a Output>) {
        let height = self.height;
        // A vote leaves after all that follows from it, so the lock comes last.
        let mut lock = 0;
        for output in outputs {
            match output {
                Output::Round(round) => self.round = *round,
                Output::Decide(_) => self.is_decided = true,
                Output::Schedule(wait, round) if *wait != Wait::Rebroadcast => {
                    self.at(height, *round).timeouts.push(*wait);
                }
                Output::Observe(Observation::Certified { vote, .. }) if vote.height == height => {
                    let round = self.at(height, vote.round);
                    if vote.stage == Stage::Precommit {
                        (round.synced, round.has_decision) = (vote.value, true);
                    } else {
                        round.tally(vote.stage, vote.value).is_certified = true;
                    }
                }
                Output::Publish(message) => lock = lock.max(self.publishes(message)),
                _ => {}
            }
        }
        for tally in self.rounds.range_mut((height, 0)..(height, lock)).flat_map(|(_, round)| &mut round.tallies) {
            (tally.counted, tally.is_certified) = Default::default();
        }
        if !self.is_decided && self.weights.of(self.setup.id) > 0 {
            self.at(height, self.round);
            self.check_height();
            self.check_round();
        }
    }

    /// Returns the round in which the message locks a value, or 0.
    fn publishes(&mut self, message: &Message) -> u32 {
        self.message(message);
        match message {
            Message::Prevote(it) => self.at(it.height, it.round).signed.push(Stage::Prevote),
            Message::Precommit(it) => {
                self.at(it.height, it.round).signed.push(Stage::Precommit);
                return it.value.map_or(0, |_| it.round);
            }
            Message::RoundCertificate(it) if it.height < self.height => {
                neglected!("sends the certificate of an earlier height for its round", it.height, self.height);
            }
            Message::RoundCertificate(it) => {
                self.at(it.height, it.round.saturating_add((!it.skips).into())).is_justified = true;
            }
            _ => {}
        }
        0
    }

    fn has_quorum(&self, round: u32, wanted: impl Fn(&Tally) -> bool) -> bool {
        self.rounds.get(&(self.height, round)).is_some_and(|it| self.weights.is_quorum(it.signers(wanted)))
    }

    fn has_quorum_for(&self, round: u32, stage: Stage, value: Option<u64>) -> bool {
        self.has_quorum(round, |it| (it.stage, it.value) == (stage, value))
    }

    /// The proposals of a round whose values have a verdict, with that.
    fn judged<'a>(&'a self, round: &'a Round) -> impl Iterator<Item = (&'a Proposed, bool)> {
        round.proposals.iter().filter(|it| it.counts).filter_map(|it| Some((it, *self.verdicts.get(&it.value)?)))
    }

    /// Lines 49 and 55.
    fn check_height(&self) {
        for (&(height, round), known) in self.rounds.range((self.height, 0)..=(self.height, u32::MAX)) {
            if self
                .judged(known)
                .any(|(it, is_valid)| is_valid && self.has_quorum_for(round, Stage::Precommit, Some(it.value)))
            {
                neglected!("does not decide a proposal with a quorum's precommits", height, round);
            } else if round > self.round && 3 * self.weights.sum(known.signers(|_| true)) > self.weights.total() {
                neglected!("does not follow a third of the weight into a later round", height, round);
            }
        }
    }

    /// Lines 22 to 47. The certificate of a round is malachite's substitute for the paper's gossip.
    fn check_round(&self) {
        let (height, round, known) = (self.height, self.round, &self.rounds[&(self.height, self.round)]);
        let is_prevoted = |round, it: &Proposed| self.has_quorum_for(round, Stage::Prevote, Some(it.value));
        let lacks = |wait, stage| !known.timeouts.contains(&wait) && self.has_quorum(round, |it| it.stage == stage);
        if !known.signed.contains(&Stage::Prevote) {
            match self.judged(known).find(|(it, _)| it.valid_round.is_none_or(|earlier| is_prevoted(earlier, it))) {
                Some((_, true)) => neglected!("does not prevote on a valid proposal", height, round),
                Some((_, false)) => neglected!("does not prevote on an invalid proposal", height, round),
                None => {}
            }
        } else if !known.signed.contains(&Stage::Precommit) {
            if self.judged(known).any(|(it, is_valid)| is_valid && is_prevoted(round, it)) {
                neglected!("does not precommit a proposal with a quorum's prevotes", height, round);
            } else if self.has_quorum_for(round, Stage::Prevote, None) {
                neglected!("does not precommit on a quorum's prevotes for nil", height, round);
            } else if lacks(Wait::Prevote, Stage::Prevote) {
                neglected!("starts no timeout on a quorum's prevotes", height, round);
            }
        }
        if lacks(Wait::Precommit, Stage::Precommit) {
            neglected!("starts no timeout on a quorum's precommits", height, round);
        } else if round > 0 && !known.is_justified {
            neglected!("enters a round without sending its certificate", height, round);
        }
    }
}
