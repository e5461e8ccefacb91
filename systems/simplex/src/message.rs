//! The messages. The library's own types lack serde, so these have the same content, and lies are derived from them.

use std::sync::Arc;

use bytes::Bytes;
use commonware_codec::{Decode, Encode};
use commonware_consensus::simplex::types::{self as library, Backfiller, Proposal, Voter};
use commonware_cryptography::sha256::Digest;
use commonware_utils::array::U64;
use serde::{Deserialize, Serialize};
use vopr::bft::{Stage, Vote};
use vopr::host::chain::{Block, Command, sign};
use vopr::{Liar, MessageKind, REPLICAS_MAX, ReplicaId, ReplicaSet};

use crate::keys::Key;

/// The library's two channels.
pub const VOTER: usize = 0;
pub const RESOLVER: usize = 1;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Notarize(Votes),
    /// A `Nullify` if it has no value.
    Finalize(Votes),
    Notarization(Votes),
    /// A `Nullification` if it has no value.
    Finalization(Votes),
    Request {
        id: u64,
        notarizations: Vec<u64>,
        nullifications: Vec<u64>,
    },
    Response {
        id: u64,
        notarizations: Vec<Votes>,
        nullifications: Vec<Votes>,
    },
    // The others are the application's.
    Block(Link),
    BlockRequest {
        id: u64,
    },
    Command(Command),
}

/// A block with its place in the tree.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Link {
    pub view: u64,
    pub parent: u64,
    pub block: Arc<Block>,
}

impl Link {
    pub fn id(&self) -> u64 {
        sign(&[0; 32], [self.view, self.parent, self.block.id()])
    }
}

/// A vote, or a certificate.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Votes {
    view: u64,
    value: Option<Value>,
    signatures: Vec<Signature>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Value {
    parent_view: u64,
    block: u64,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Signature {
    signer: u32,
    mac: u64,
}

pub fn digest(id: u64) -> Digest {
    std::array::from_fn(|place| id.to_le_bytes()[place % 8]).into()
}

pub fn id(digest: Digest) -> u64 {
    u64::from_le_bytes(*digest.first_chunk().expect("32 bytes"))
}

impl Votes {
    pub fn of(proposal: &Proposal<Digest>, signatures: &[library::Signature<U64>]) -> Self {
        let value = Some(Value { parent_view: proposal.parent, block: id(proposal.payload) });
        Votes { value, ..Votes::nil(proposal.view, signatures) }
    }

    pub fn nil(view: u64, signatures: &[library::Signature<U64>]) -> Self {
        let signatures = signatures.iter().map(|it| Signature { signer: it.public_key, mac: it.signature.to_u64() });
        Votes { view, value: None, signatures: signatures.collect() }
    }

    fn proposal(&self) -> Option<Proposal<Digest>> {
        self.value.map(|value| Proposal::new(self.view, value.parent_view, digest(value.block)))
    }

    fn all(&self) -> Vec<library::Signature<U64>> {
        self.signatures.iter().map(|it| library::Signature::new(it.signer, U64::new(it.mac))).collect()
    }

    fn notarization(&self) -> Option<library::Notarization<U64, Digest>> {
        Some(library::Notarization::new(self.proposal()?, self.all()))
    }

    fn nullification(&self) -> library::Nullification<U64> {
        library::Nullification::new(self.view, self.all())
    }

    fn mac(&self, stage: Stage, signer: u32) -> Option<u64> {
        let key = &mut Key(signer.into());
        let signed = match (stage, self.proposal()) {
            (Stage::Precommit, Some(proposal)) => library::Finalize::sign(&[], key, signer, proposal).signature,
            (Stage::Precommit, None) => library::Nullify::sign(&[], key, signer, self.view).signature,
            (_, proposal) => library::Notarize::sign(&[], key, signer, proposal?).signature,
        };
        Some(signed.signature.to_u64())
    }

    /// In vopr's vocabulary, with those whose signature is right.
    pub fn reported(&self, stage: Stage) -> (Vote, ReplicaSet) {
        let mut signers = ReplicaSet::default();
        for it in &self.signatures {
            if (it.signer as usize) < REPLICAS_MAX && self.mac(stage, it.signer) == Some(it.mac) {
                signers.insert(ReplicaId(it.signer as u8));
            }
        }
        let value = self.value.map(|value| sign(&[0; 32], [value.parent_view, value.block]));
        (Vote { height: self.view, round: 0, stage, value }, signers)
    }
}

impl Message {
    /// What the library sends on a channel.
    pub fn decode(channel: usize, bytes: Bytes) -> Self {
        if channel == VOTER {
            return match Voter::decode_cfg(bytes, &usize::MAX).expect("the library's own bytes") {
                Voter::Notarize(it) => Message::Notarize(Votes::of(&it.proposal, &[it.signature])),
                Voter::Finalize(it) => Message::Finalize(Votes::of(&it.proposal, &[it.signature])),
                Voter::Nullify(it) => Message::Finalize(Votes::nil(it.view, &[it.signature])),
                Voter::Notarization(it) => Message::Notarization(Votes::of(&it.proposal, &it.signatures)),
                Voter::Finalization(it) => Message::Finalization(Votes::of(&it.proposal, &it.signatures)),
                Voter::Nullification(it) => Message::Finalization(Votes::nil(it.view, &it.signatures)),
            };
        }
        match Backfiller::decode_cfg(bytes, &(usize::MAX, usize::MAX)).expect("the library's own bytes") {
            Backfiller::Request(library::Request { id, notarizations, nullifications }) => {
                Message::Request { id, notarizations, nullifications }
            }
            Backfiller::Response(all) => Message::Response {
                id: all.id,
                notarizations: all.notarizations.iter().map(|it| Votes::of(&it.proposal, &it.signatures)).collect(),
                nullifications: all.nullifications.iter().map(|it| Votes::nil(it.view, &it.signatures)).collect(),
            },
        }
    }

    /// The channel and the bytes for the library; `None` if it has no such message.
    pub fn encode(self) -> Option<(usize, Bytes)> {
        let resolver = |message: Backfiller<U64, Digest>| Some((RESOLVER, message.encode().freeze()));
        let message = match self {
            Message::Notarize(it) => Voter::Notarize(library::Notarize::new(it.proposal()?, it.all().pop()?)),
            Message::Finalize(it) => match it.proposal() {
                Some(proposal) => Voter::Finalize(library::Finalize::new(proposal, it.all().pop()?)),
                None => Voter::Nullify(library::Nullify::new(it.view, it.all().pop()?)),
            },
            Message::Notarization(it) => Voter::Notarization(it.notarization()?),
            Message::Finalization(it) => match it.proposal() {
                Some(proposal) => Voter::Finalization(library::Finalization::new(proposal, it.all())),
                None => Voter::Nullification(it.nullification()),
            },
            Message::Request { id, notarizations, nullifications } => {
                return resolver(Backfiller::Request(library::Request::new(id, notarizations, nullifications)));
            }
            Message::Response { id, notarizations, nullifications } => {
                let notarizations = notarizations.iter().filter_map(Votes::notarization).collect();
                let nullifications = nullifications.iter().map(Votes::nullification).collect();
                return resolver(Backfiller::Response(library::Response::new(id, notarizations, nullifications)));
            }
            Message::Block(_) | Message::BlockRequest { .. } | Message::Command(_) => return None,
        };
        Some((VOTER, message.encode().freeze()))
    }

    /// The votes in it, each with its stage.
    pub fn votes(&mut self) -> impl Iterator<Item = (Stage, &mut Votes)> {
        let (prevotes, precommits): (&mut [Votes], &mut [Votes]) = match self {
            Message::Notarize(it) | Message::Notarization(it) => (std::slice::from_mut(it), &mut []),
            Message::Finalize(it) | Message::Finalization(it) => (&mut [], std::slice::from_mut(it)),
            Message::Response { notarizations, nullifications, .. } => (notarizations, nullifications),
            _ => (&mut [], &mut []),
        };
        prevotes.iter_mut().map(|it| (Stage::Prevote, it)).chain(precommits.iter_mut().map(|it| (Stage::Precommit, it)))
    }

    /// Renews each signature of a liar in it.
    pub fn sign_as(&mut self, liar: &Liar) {
        let signer = liar.id.0.into();
        for (stage, votes) in self.votes() {
            let mac = votes.mac(stage, signer).unwrap_or_default();
            votes.signatures.iter_mut().filter(|it| it.signer == signer).for_each(|it| it.mac = mac);
        }
    }

    pub fn kind(&self) -> MessageKind {
        match self {
            Message::Block(_) => MessageKind::Prepare,
            Message::Notarize(_) => MessageKind::PrepareOk,
            Message::Finalize(_) => MessageKind::Commit,
            Message::Notarization(_) => MessageKind::DoViewChange,
            Message::Finalization(_) => MessageKind::StartViewChange,
            Message::Request { .. } | Message::BlockRequest { .. } => MessageKind::RequestRepair,
            Message::Response { .. } => MessageKind::Repair,
            Message::Command(_) => MessageKind::Request,
        }
    }
}
