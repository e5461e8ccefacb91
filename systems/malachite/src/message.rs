//! The messages between replicas, and their signatures. The library leaves both to its user. Lies are derived from these types.
#![allow(missing_docs, reason = "the fields are those of Tendermint")]

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use vopr::bft::{Stage, Vote};
use vopr::host::chain::{Block, Command, sign};
use vopr::{Liar, MessageKind, REPLICAS_MAX};

/// The keys of all replicas.
pub type Keys = [[u8; 32]; REPLICAS_MAX];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// For the core.
    Proposal(Proposal),
    /// For the application, which says whether the block is valid: malachite's proposal parts.
    Block(Proposal),
    Prevote(Ballot),
    Precommit(Ballot),
    PrevoteCertificate(Certificate),
    RoundCertificate(RoundCertificate),
    /// The last height that the sender has decided.
    Status {
        height: u64,
    },
    DecisionRequest {
        height: u64,
    },
    Decision(Decision),
    Command(Command),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Signature {
    pub signer: u8,
    pub mac: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    pub height: u64,
    pub round: u32,
    pub valid_round: Option<u32>,
    pub block: Arc<Block>,
    pub signature: Signature,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ballot {
    pub height: u64,
    pub round: u32,
    pub value: Option<u64>,
    pub signature: Signature,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    pub height: u64,
    pub round: u32,
    pub value: u64,
    pub signatures: Vec<Signature>,
}

/// The reason to enter a round: a quorum's precommits in the one before it, or a third's votes in it (`skips`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundCertificate {
    pub height: u64,
    pub round: u32,
    pub skips: bool,
    pub votes: Vec<RoundVote>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundVote {
    pub is_precommit: bool,
    pub value: Option<u64>,
    pub signature: Signature,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    pub block: Arc<Block>,
    pub certificate: Certificate,
}

/// What a signature is for: a vote, and what else its message says.
#[derive(Clone, Copy)]
pub struct Statement(pub Vote, u64);

impl Statement {
    pub fn vote(height: u64, round: u32, stage: Stage, value: Option<u64>) -> Self {
        Statement(Vote { height, round, stage, value }, 0)
    }

    pub fn proposal(height: u64, round: u32, valid_round: Option<u32>, value: u64) -> Self {
        let vote = Vote { height, round, stage: Stage::Proposal, value: Some(value) };
        Statement(vote, valid_round.map_or(0, |round| u64::from(round) + 1))
    }

    pub fn mac(self, key: &[u8; 32]) -> u64 {
        let Statement(Vote { height, round, stage, value }, rest) = self;
        sign(key, [height, u64::from(round) << 2 | stage as u64, rest].into_iter().chain(value))
    }

    pub fn is_signed(self, keys: &Keys, signature: Signature) -> bool {
        keys.get(usize::from(signature.signer)).is_some_and(|key| self.mac(key) == signature.mac)
    }
}

impl Proposal {
    fn statement(&self) -> Statement {
        Statement::proposal(self.height, self.round, self.valid_round, self.block.id())
    }

    /// What the proposer signs of a [`Message::Block`]. That signature is good for no proposal.
    pub fn of_block(&self) -> Statement {
        let Statement(vote, rest) = self.statement();
        Statement(vote, !rest)
    }
}

impl Certificate {
    fn each_vote(&mut self, stage: Stage, mut each: impl FnMut(Statement, &mut Signature)) {
        let statement = Statement::vote(self.height, self.round, stage, Some(self.value));
        self.signatures.iter_mut().for_each(|signature| each(statement, signature));
    }
}

impl Message {
    /// Calls `each` with every vote and proposal in it.
    pub fn each_vote(&mut self, mut each: impl FnMut(Statement, &mut Signature)) {
        let mut ballot =
            |it: &mut Ballot, stage| each(Statement::vote(it.height, it.round, stage, it.value), &mut it.signature);
        match self {
            Message::Prevote(it) => ballot(it, Stage::Prevote),
            Message::Precommit(it) => ballot(it, Stage::Precommit),
            Message::Proposal(it) => each(it.statement(), &mut it.signature),
            Message::PrevoteCertificate(it) => it.each_vote(Stage::Prevote, each),
            Message::Decision(it) => it.certificate.each_vote(Stage::Precommit, each),
            Message::RoundCertificate(it) => {
                for vote in &mut it.votes {
                    let stage = if vote.is_precommit { Stage::Precommit } else { Stage::Prevote };
                    each(Statement::vote(it.height, it.round, stage, vote.value), &mut vote.signature);
                }
            }
            Message::Block(_) | Message::Status { .. } | Message::DecisionRequest { .. } | Message::Command(_) => {}
        }
    }

    /// Renews each signature of a liar in it. This is all the code that lies need.
    pub fn sign_as(&mut self, liar: &Liar) {
        let renew = |statement: Statement, signature: &mut Signature| {
            if signature.signer == liar.id.0 {
                signature.mac = statement.mac(&liar.key);
            }
        };
        match self {
            Message::Block(it) => renew(it.of_block(), &mut it.signature),
            _ => self.each_vote(renew),
        }
    }

    /// Its kind, as `Terms::BFT` names them.
    pub fn kind(&self) -> MessageKind {
        match self {
            Message::Proposal(_) => MessageKind::Prepare,
            Message::Block(_) => MessageKind::StartView,
            Message::Prevote(_) => MessageKind::PrepareOk,
            Message::Precommit(_) => MessageKind::Commit,
            Message::PrevoteCertificate(_) => MessageKind::DoViewChange,
            Message::RoundCertificate(_) => MessageKind::StartViewChange,
            Message::Status { .. } => MessageKind::Ping,
            Message::DecisionRequest { .. } => MessageKind::RequestRepair,
            Message::Decision(_) => MessageKind::Repair,
            Message::Command(_) => MessageKind::Request,
        }
    }

    /// Its approximate size in bytes.
    pub fn size(&self) -> u64 {
        100 + match self {
            Message::Proposal(it) | Message::Block(it) => it.block.size(),
            Message::Decision(it) => it.block.size() + 80 * it.certificate.signatures.len() as u64,
            Message::PrevoteCertificate(it) => 80 * it.signatures.len() as u64,
            Message::RoundCertificate(it) => 100 * it.votes.len() as u64,
            _ => 0,
        }
    }
}
