//! The messages between replicas: those of Viewstamped Replication Revisited (sections 4 and 5), and, where replicas
//! may lie, the reasons that a claim follows from.

use std::cell::Cell;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use sim::{Config, EntryHash, MessageKind, ReplicaId, Request, Time};

use crate::log::entry::Entry;
use crate::log::signature::{Signature, hash};
use crate::log::{Base, Tail};
use crate::messages::disks::Disks;

/// A replica rejects messages larger than this: 16 MiB.
pub const MESSAGE_BYTES_MAX: u64 = 16 << 20;
/// What an entry adds to a message besides its payload, at most. It leaves room for the other fields of a long message.
const ENTRY_BYTES_MAX: u64 = 256;

/// Why no view change might be possible with this configuration, if so. A DoViewChange and a StartView carry a whole log. Where
/// replicas may lie, a StartView also carries the DoViewChanges.
pub fn too_large(config: &Config) -> Option<&'static str> {
    let cluster = &config.cluster;
    let logs = 1 + if cluster.byzantine > 0 { u64::from(cluster.replicas) } else { 0 };
    let entries = logs * u64::from(config.entries_max().min(cluster.log_slots));
    (entries * (ENTRY_BYTES_MAX + u64::from(config.workload.request_bytes)) > MESSAGE_BYTES_MAX).then_some(
        "the logs in a message of a view change could exceed 16 MiB; choose fewer or smaller requests, or checkpoints and fewer log_slots",
    )
}

/// A message with its claimed sender and that sender's signature.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The claimed sender.
    pub from: ReplicaId,
    /// The content.
    pub body: Body,
    /// The sender's signature over the body.
    pub signature: Signature,
}

/// The content of a message.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Body {
    /// The primary of `view` asks the backups to log `entry`, and states its commit number.
    Prepare {
        /// The sender's view.
        view: u64,
        /// The sender's commit number.
        commit: CommitClaim,
        /// The entry.
        entry: Rc<Entry>,
    },
    /// The sender holds its log up to `op` durably.
    PrepareOk {
        /// The view in which it promises that.
        view: u64,
        /// The op.
        op: u64,
        /// The hash of the entry at `op`.
        hash: EntryHash,
    },
    /// The primary states its commit number and its last op. Also its heartbeat.
    Commit {
        /// The sender's view.
        view: u64,
        /// The sender's commit number.
        commit: CommitClaim,
        /// The last op of its log.
        op: u64,
    },
    /// The sender votes for `view`, or, if `entered`, has left all lower views for it.
    StartViewChange {
        /// The view.
        view: u64,
        /// Whether the sender has left the lower views.
        entered: bool,
        /// Where replicas may lie: the votes because of which the sender left.
        votes: Rc<[Vote]>,
        /// The op of the configuration in force in the sender's log. It is 0 where replicas may lie, and therefore not
        /// signed.
        configuration: u64,
    },
    /// The primary of a view has signed both entries for one position of it, so that the sender votes for the next
    /// view.
    Accusation {
        /// An entry.
        one: Rc<Entry>,
        /// Another entry for its position.
        other: Rc<Entry>,
    },
    /// The sender's log, for the primary of a new view.
    DoViewChange(Rc<DoViewChange>),
    /// The log of a view that has started.
    StartView(Rc<StartView>),
    /// The sender requests the StartView of `view` or of a later view.
    RequestStartView {
        /// The view.
        view: u64,
        /// Distinguishes this request from those before the sender's last restart.
        number: u64,
    },
    /// The sender's disk was replaced by an empty one. It requests the view of the receiver.
    Recovery {
        /// How often it was replaced.
        replaced: u8,
        /// Distinguishes this request from those before the sender's last restart.
        number: u64,
    },
    /// The answer to a Recovery.
    RecoveryResponse {
        /// The sender's view.
        view: u64,
        /// The number of the request that this answers.
        number: u64,
        /// How often each replica's disk was replaced, as far as the sender knows.
        disks: Disks,
    },
    /// The sender misses the entries `from..=to` of the view's log.
    RequestRepair {
        /// The sender's view.
        view: u64,
        /// The first missing op.
        from: u64,
        /// The last missing op.
        to: u64,
        /// Distinguishes this request from the sender's other requests.
        number: u64,
    },
    /// The requested entries.
    Repair {
        /// The sender's view.
        view: u64,
        /// The number of the request that this answers.
        number: u64,
        /// The entries, in order.
        entries: Rc<[Rc<Entry>]>,
    },
    /// The sender requests the receiver's time.
    Ping {
        /// When it was sent, by the sender's monotonic clock.
        asked: Time,
    },
    /// The sender's time.
    Pong {
        /// When the Ping was sent, by the monotonic clock of this message's receiver.
        asked: Time,
        /// The sender's wall clock.
        wall: Time,
    },
    /// A client's request that reached a backup.
    Forward {
        /// The sender's view.
        view: u64,
        /// The request.
        request: Request,
    },
    /// The sender can no longer read the content of this entry. The hash identifies the entry in any view.
    RequestContent {
        /// The op.
        op: u64,
        /// The hash of the entry.
        hash: EntryHash,
    },
    /// The content of a requested entry.
    Content {
        /// The entry.
        entry: Rc<Entry>,
    },
    /// The sender never held this entry. A replica that held it and can no longer read it sends nothing (Protocol-Aware
    /// Recovery, section 3.4).
    Nack {
        /// The op.
        op: u64,
        /// The hash of the entry.
        hash: EntryHash,
    },
    /// The sender requests the state of a checkpoint at op `at_least` or later.
    RequestState {
        /// The sender's view.
        view: u64,
        /// The lowest op that the sender can use.
        at_least: u64,
        /// The hash of the state that the sender has part of; 0 at first.
        state: EntryHash,
        /// The number of its bytes that the sender has.
        offset: u64,
    },
    /// Part of the state of a checkpoint.
    State(Rc<StateChunk>),
    /// Where replicas may lie: the sender has executed its log up to `last`, and then its state has the hash `state`.
    /// With `asks`, it still needs the same statement from others.
    Executed {
        /// The view of the last executed entry.
        view: u64,
        /// The last executed entry.
        last: Base,
        /// The hash of the state.
        state: EntryHash,
        /// Whether the receiver should answer with its own statement. Not signed.
        asks: bool,
    },
}

/// The statement that the sender has committed up to `op`, and, where replicas may lie, the proof of it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct CommitClaim {
    /// The op.
    pub op: u64,
    /// The PrepareOks that prove it; `None` where no replica lies, or for op 0.
    pub certificate: Option<Rc<Certificate>>,
}

/// The signed PrepareOks of a replication quorum for one entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Certificate {
    /// The view of the PrepareOks.
    pub view: u64,
    /// The op.
    pub op: u64,
    /// The hash of the entry.
    pub hash: EntryHash,
    /// The senders, with their signatures.
    pub acknowledgements: Vec<(ReplicaId, Signature)>,
    /// Whether the signatures were verified.
    #[serde(skip)]
    pub checked: Cell<bool>,
}

/// The proof that a checkpoint is one of the committed log: b + 1 replicas have signed an `Executed` about it, and at
/// least one of them is correct.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StateProof {
    /// The view of the last entry that the state includes. So this view or a later one has started.
    pub view: u64,
    /// That entry.
    pub last: Base,
    /// The hash of the state.
    pub state: EntryHash,
    /// The senders, with their signatures.
    pub signatures: Vec<(ReplicaId, Signature)>,
    /// Whether the signatures were verified.
    #[serde(skip)]
    pub checked: Cell<bool>,
}

/// The size of a signature with its sender, in bytes.
const SIGNATURE_BYTES: usize = 17;

impl StateProof {
    /// Appends the proof to the encoded state that it is about: signatures, view, number of signatures.
    pub fn append(&self, state: &mut Vec<u8>) {
        for (replica, signature) in &self.signatures {
            state.push(replica.0);
            state.extend_from_slice(&signature.to_le_bytes());
        }
        state.extend_from_slice(&self.view.to_le_bytes());
        state.push(self.signatures.len() as u8);
    }

    /// Divides such bytes into the encoded state and its proof.
    pub fn split(last: Base, bytes: &[u8]) -> Option<(&[u8], StateProof)> {
        let (count, rest) = bytes.split_last()?;
        let (rest, view) = rest.split_last_chunk()?;
        let (state, signatures) = rest.split_at(rest.len().checked_sub(usize::from(*count) * SIGNATURE_BYTES)?);
        let signature = |bytes: &[u8]| {
            let (replica, signature) = bytes.split_first()?;
            Some((ReplicaId(*replica), Signature::from_le_bytes(signature.try_into().ok()?)))
        };
        let signatures = signatures.chunks(SIGNATURE_BYTES).map(signature).collect::<Option<_>>()?;
        let (view, checked) = (u64::from_le_bytes(*view), Cell::new(false));
        Some((state, StateProof { view, last, state: hash(state), signatures, checked }))
    }
}

/// One replica's vote for a view, with the signature of its StartViewChange.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Vote {
    /// The voter.
    pub from: ReplicaId,
    /// The view.
    pub view: u64,
    /// The signature.
    pub signature: Signature,
}

/// The body of a DoViewChange.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DoViewChange {
    /// The view to start.
    pub view: u64,
    /// The last view in which the sender was normal.
    pub last_normal: u64,
    /// The last op of its log, as stated by the sender.
    pub op: u64,
    /// Its commit number.
    pub commit: u64,
    /// Its log after `base`. Entries that it cannot read are holes.
    pub log: Rc<[Rc<Entry>]>,
    /// The entry before the log; op 0 without checkpoints. Everything up to it is committed.
    pub base: Base,
    /// The op of its newest checkpoint.
    pub checkpoint: u64,
    /// Where replicas may lie: the proof of that checkpoint. It proves that the log begins after a committed entry.
    pub proof: Option<Rc<StateProof>>,
    /// How often each replica's disk was replaced, as far as the sender knows.
    pub disks: Disks,
}

/// The body of a StartView.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StartView {
    /// The view.
    pub view: u64,
    /// The last op of the sender's log, as stated by the sender.
    pub op: u64,
    /// The sender's commit number.
    pub commit: CommitClaim,
    /// The sender's log after `base`.
    pub log: Rc<[Rc<Entry>]>,
    /// How many entries the view started from.
    pub start_op: u64,
    /// The number of the request that this answers; 0 if it answers none.
    pub number: u64,
    /// Where replicas may lie: the DoViewChanges that the log follows from.
    pub reasons: Rc<[Message]>,
    /// Bytes that a liar adds.
    pub padding: u64,
    /// The entry before the log; op 0 without checkpoints.
    pub base: Base,
    /// Where replicas may lie: the proof of the sender's newest checkpoint.
    pub proof: Option<Rc<StateProof>>,
}

/// Part of the state of a checkpoint.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StateChunk {
    /// The sender's view.
    pub view: u64,
    /// The last entry that the state includes.
    pub last: Base,
    /// The hash of the whole state.
    pub state: EntryHash,
    /// The size of the whole state in bytes.
    pub length: u64,
    /// The offset of this part.
    pub offset: u64,
    /// The bytes of this part.
    pub bytes: Rc<[u8]>,
}

impl DoViewChange {
    /// The log.
    pub fn tail(&self) -> Tail<'_> {
        Tail { base: self.base, entries: &self.log }
    }
}

impl StartView {
    /// The log.
    pub fn tail(&self) -> Tail<'_> {
        Tail { base: self.base, entries: &self.log }
    }
}

impl Body {
    /// The kind of the message.
    pub fn kind(&self) -> MessageKind {
        match self {
            Body::Prepare { .. } => MessageKind::Prepare,
            Body::PrepareOk { .. } => MessageKind::PrepareOk,
            Body::Commit { .. } => MessageKind::Commit,
            Body::StartViewChange { .. } | Body::Accusation { .. } => MessageKind::StartViewChange,
            Body::DoViewChange(_) => MessageKind::DoViewChange,
            Body::StartView(_) => MessageKind::StartView,
            Body::RequestStartView { .. } => MessageKind::RequestStartView,
            Body::RequestRepair { .. } | Body::RequestContent { .. } => MessageKind::RequestRepair,
            Body::Repair { .. } | Body::Content { .. } => MessageKind::Repair,
            Body::Nack { .. } => MessageKind::Nack,
            Body::Ping { .. } => MessageKind::Ping,
            Body::Pong { .. } => MessageKind::Pong,
            Body::Forward { .. } => MessageKind::Request,
            Body::RequestState { .. } => MessageKind::RequestState,
            Body::State(_) | Body::Executed { .. } => MessageKind::State,
            Body::Recovery { .. } => MessageKind::Recovery,
            Body::RecoveryResponse { .. } => MessageKind::RecoveryResponse,
        }
    }

    /// The view of the message. For a message about one entry in any view, the view of that entry; 0 for a message
    /// without a view.
    pub fn view(&self) -> u64 {
        match self {
            Body::Prepare { view, .. }
            | Body::PrepareOk { view, .. }
            | Body::Commit { view, .. }
            | Body::StartViewChange { view, .. }
            | Body::RequestStartView { view, .. }
            | Body::RecoveryResponse { view, .. }
            | Body::RequestRepair { view, .. }
            | Body::Repair { view, .. }
            | Body::RequestState { view, .. }
            | Body::Executed { view, .. }
            | Body::Forward { view, .. } => *view,
            Body::State(chunk) => chunk.view,
            Body::DoViewChange(message) => message.view,
            Body::StartView(message) => message.view,
            Body::Content { entry } | Body::Accusation { one: entry, .. } => entry.view,
            Body::Ping { .. }
            | Body::Pong { .. }
            | Body::RequestContent { .. }
            | Body::Nack { .. }
            | Body::Recovery { .. } => 0,
        }
    }

    /// The approximate size on the wire in bytes.
    pub fn size(&self) -> u64 {
        let entries = |log: &[Rc<Entry>]| log.iter().map(|entry| entry.size()).sum::<u64>();
        let certificate =
            |claim: &CommitClaim| claim.certificate.as_ref().map_or(0, |c| 32 + 17 * c.acknowledgements.len() as u64);
        let proof = |proof: &Option<Rc<StateProof>>| proof.as_ref().map_or(0, |p| 48 + 17 * p.signatures.len() as u64);
        64 + match self {
            Body::Prepare { entry, commit, .. } => entry.size() + certificate(commit),
            Body::Content { entry } => entry.size(),
            Body::Accusation { one, other } => one.size() + other.size(),
            Body::Commit { commit, .. } => certificate(commit),
            Body::StartViewChange { votes, .. } => 25 * votes.len() as u64,
            Body::DoViewChange(message) => entries(&message.log) + proof(&message.proof),
            Body::StartView(message) => {
                let reasons = message.reasons.iter().map(|reason| reason.body.size()).sum::<u64>();
                let proofs = certificate(&message.commit) + proof(&message.proof);
                // A liar may state any padding, and sizes are added up.
                message.padding.min(1 << 48) + entries(&message.log) + proofs + reasons
            }
            Body::Repair { entries: repaired, .. } => entries(repaired),
            Body::State(chunk) => chunk.bytes.len() as u64,
            Body::PrepareOk { .. }
            | Body::RequestStartView { .. }
            | Body::Recovery { .. }
            | Body::RecoveryResponse { .. }
            | Body::RequestRepair { .. }
            | Body::RequestState { .. }
            | Body::Ping { .. }
            | Body::Pong { .. }
            | Body::RequestContent { .. }
            | Body::Nack { .. }
            | Body::Executed { .. } => 0,
            Body::Forward { request, .. } => request.payload.len() as u64,
        }
    }
}
