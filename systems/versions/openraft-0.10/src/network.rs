//! The network that `openraft` 0.10 asks for: each of its requests is a call of the host.
//!
//! The crate leaves it to the network to end calls that are lost. Left out: the request before an election (`pre_vote`), which
//! the crate makes only if its user switches it on.

use std::sync::Arc;
use std::time::Duration;

use vopr::async_host::{Port, time};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse,
    VoteRequest, VoteResponse,
};
use openraft::type_config::alias::SnapshotOf;
use openraft::{AsyncRuntime, OptionalSend, RaftNetworkFactory, RaftNetworkV2};
use vopr::{MessageKind};

use crate::runtime::{Runtime, Types};
use crate::types::Vote;

/// A snapshot with its bytes.
pub(crate) type Snapshot = SnapshotOf<Types, Vec<u8>>;

/// A request of `openraft`, or the answer to one.
#[derive(Clone)]
pub enum Message {
    /// Entries of the log, or none.
    Append(Arc<AppendEntriesRequest<Types>>),
    /// The answer.
    Appended(AppendResult<Types>),
    /// A candidate asks for a vote.
    Vote(VoteRequest<Types>),
    /// The answer.
    Voted(VoteResponse<Types>),
    /// A snapshot, from the leader with this vote.
    Snapshot(Vote, Arc<Snapshot>),
    /// The answer.
    Received(SnapshotResponse<Types>),
    /// The leader wants another one to lead.
    Transfer(TransferLeaderRequest<Types>),
    /// The answer.
    Transferred(TransferLeaderResponse<Types>),
}

impl Message {
    /// Its kind in the simulator's terms.
    pub fn kind(&self) -> MessageKind {
        match self {
            Message::Append(request) if request.entries.is_empty() => MessageKind::Commit,
            Message::Append(_) => MessageKind::Prepare,
            Message::Appended(_) => MessageKind::PrepareOk,
            Message::Vote(_) => MessageKind::StartViewChange,
            Message::Voted(_) => MessageKind::DoViewChange,
            Message::Snapshot(..) => MessageKind::State,
            Message::Received(_) | Message::Transfer(_) | Message::Transferred(_) => MessageKind::Other,
        }
    }
}

/// The replica's way to the others.
#[derive(Clone)]
pub struct Network(pub Port<Message>);

/// The way to one of them.
pub struct Peer {
    port: Port<Message>,
    id: u64,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, (): &()) -> Peer {
        Peer { port: self.0.clone(), id: target }
    }
}

impl Peer {
    async fn call(&self, message: Message, limit: Duration) -> Result<Message, NetworkError<Types>> {
        let answer = time::timeout(time::sleep(limit), self.port.call(self.id, message)).await;
        answer.map_err(NetworkError::from_string)
    }
}

type Answer<T> = Result<T, RPCError<Types>>;

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = Vec<u8>;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Answer<AppendResult<Types>> {
        match self.call(Message::Append(Arc::new(request)), option.soft_ttl()).await? {
            Message::Appended(answer) => Ok(answer),
            _ => unreachable!("the answer to another request"),
        }
    }

    async fn vote(&mut self, request: VoteRequest<Types>, option: RPCOption) -> Answer<VoteResponse<Types>> {
        match self.call(Message::Vote(request), option.soft_ttl()).await? {
            Message::Voted(answer) => Ok(answer),
            _ => unreachable!("the answer to another request"),
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let call = self.call(Message::Snapshot(vote, Arc::new(snapshot)), option.soft_ttl());
        match Runtime::select2(cancel, call).await {
            openraft::rt::Select2::First(closed) => Err(closed.into()),
            openraft::rt::Select2::Second(answer) => match answer? {
                Message::Received(answer) => Ok(answer),
                _ => unreachable!("the answer to another request"),
            },
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Answer<TransferLeaderResponse<Types>> {
        match self.call(Message::Transfer(request), option.soft_ttl()).await? {
            Message::Transferred(answer) => Ok(answer),
            _ => unreachable!("the answer to another request"),
        }
    }
}
