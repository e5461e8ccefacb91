//! The values of Kimberlite's types that the adapter builds, and the role of each message.
//!
//! A new field or argument is a compile error here or in `kernel/commands.rs`. A checkout has its own copy of both in
//! `vopr/adapter`. The rest of the adapter accepts new fields and variants as it is.

use kimberlite_kernel::Command;
use kimberlite_types::{DataClass, Hash, Placement, StreamName};
use kimberlite_vsr::message::Hello;
use kimberlite_vsr::{
    ClientId, ClusterConfig, CommitNumber, LogEntry, MessagePayload, OpNumber, ReconfigCommand, ReplicaEvent,
    ReplicaId, ReplicaState, StartView, TimeoutKind, ViewNumber,
};
use sim::MessageKind;

/// The timeouts that the host fires at regular times, whatever the replica is doing.
pub const PERIODIC: &[TimeoutKind] = &[
    TimeoutKind::Ping,
    TimeoutKind::ClockSync,
    TimeoutKind::RepairSync,
    TimeoutKind::CommitStall,
    TimeoutKind::CommitMessage,
    TimeoutKind::StartViewChangeWindow,
    TimeoutKind::Scrub,
];

pub fn config(members: Vec<ReplicaId>) -> ClusterConfig {
    ClusterConfig::new(members)
}

pub fn replica(id: ReplicaId, config: ClusterConfig) -> ReplicaState {
    ReplicaState::new(id, config)
}

/// A command that the kernel never refuses.
pub fn create_stream(name: String) -> Command {
    Command::CreateStreamWithAutoId {
        stream_name: StreamName::new(name),
        data_class: DataClass::Public,
        placement: Placement::Global,
    }
}

pub fn request(command: Command, client_id: Option<ClientId>, request_number: Option<u64>) -> ReplicaEvent {
    ReplicaEvent::ClientRequest { command, idempotency_id: None, client_id, request_number }
}

/// An entry with a valid checksum, for the same request as `like`.
pub fn entry(op: OpNumber, view: ViewNumber, command: Command, like: Option<&LogEntry>) -> LogEntry {
    let (key, client, number) = like.map_or_default(|it| (it.idempotency_id, it.client_id, it.request_number));
    LogEntry::new(op, view, command, key, client, number)
}

/// The hash of a tail, as the crate computes it for a message.
pub fn hash_of(entries: &[LogEntry]) -> Hash {
    let op = OpNumber::new(entries.len() as u64);
    StartView::new(ViewNumber::ZERO, op, CommitNumber::ZERO, entries.to_vec()).log_tail_hash
}

pub fn replace_members(add: Vec<ReplicaId>, remove: Vec<ReplicaId>) -> ReconfigCommand {
    ReconfigCommand::Replace { add, remove }
}

/// The greeting with which a host tells a spare the members. No replica gets it.
pub fn hello(sender_id: ReplicaId, members: u8) -> MessagePayload {
    MessagePayload::Hello(Hello { sender_id, cluster_hash: members.into() })
}

/// The role of a message. A new message needs no line: those without one get derived lies.
#[allow(clippy::match_wildcard_for_single_variants)]
pub fn kind(payload: &MessagePayload) -> MessageKind {
    match payload {
        MessagePayload::Prepare(_) => MessageKind::Prepare,
        MessagePayload::PrepareOk(_) => MessageKind::PrepareOk,
        MessagePayload::Commit(_) | MessagePayload::Heartbeat(_) => MessageKind::Commit,
        MessagePayload::StartViewChange(_) => MessageKind::StartViewChange,
        MessagePayload::DoViewChange(_) => MessageKind::DoViewChange,
        MessagePayload::StartView(_) => MessageKind::StartView,
        MessagePayload::RecoveryRequest(_) => MessageKind::RequestStartView,
        MessagePayload::RepairRequest(_) | MessagePayload::WriteReorderGapRequest(_) => MessageKind::RequestRepair,
        MessagePayload::RepairResponse(_) | MessagePayload::WriteReorderGapResponse(_) => MessageKind::Repair,
        MessagePayload::Nack(_) => MessageKind::Nack,
        MessagePayload::StateTransferRequest(_) => MessageKind::RequestState,
        MessagePayload::RecoveryResponse(_) | MessagePayload::StateTransferResponse(_) => MessageKind::State,
        _ => MessageKind::Other,
    }
}
