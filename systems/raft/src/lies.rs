//! The messages of `raft` 0.7 for serde, which its protobuf types do not implement, so that lies can be derived from them.
//!
//! Left out is what its user reads and would have to check: the receiver, snapshots, and whether an entry changes the members.

use raft::eraftpb::{self, MessageType};
use serde::{Deserialize, Serialize};
use sim::{DerivedLies, Shape};

#[derive(Serialize, Deserialize)]
struct Entry {
    term: u64,
    index: u64,
    data: Vec<u8>,
}

macro_rules! mirror {
    ($($kind:ident)*; $($field:ident: $type:ty,)*) => {
        #[derive(Serialize, Deserialize)]
        struct Fields {
            $($field: $type,)*
            entries: Vec<Entry>,
            context: Vec<u8>,
        }

        #[derive(Serialize, Deserialize)]
        #[allow(clippy::enum_variant_names, reason = "the crate's names")]
        enum Message {
            $($kind(Fields),)*
        }

        fn shape(message: &eraftpb::Message) -> Shape {
            let entry = |it: &eraftpb::Entry| Entry { term: it.term, index: it.index, data: it.data.to_vec() };
            let (entries, context) = (message.entries.iter().map(entry).collect(), message.context.to_vec());
            let fields = Fields { $($field: message.$field,)* entries, context };
            Shape::of(&match message.msg_type {
                $(MessageType::$kind => Message::$kind(fields),)*
            })
        }

        fn build(message: &eraftpb::Message, shape: Shape) -> Result<eraftpb::Message, String> {
            let (msg_type, Fields { $($field,)* entries, context }) = match shape.build()? {
                $(Message::$kind(fields) => (MessageType::$kind, fields),)*
            };
            let entry = |Entry { term, index, data }| eraftpb::Entry { term, index, data: data.into(), ..Default::default() };
            let (entries, context) = (entries.into_iter().map(entry).collect(), context.into());
            Ok(eraftpb::Message { msg_type, $($field,)* entries, context, ..message.clone() })
        }
    };
}

mirror! {
    MsgHup MsgBeat MsgPropose MsgAppend MsgAppendResponse MsgRequestVote MsgRequestVoteResponse MsgSnapshot MsgHeartbeat
    MsgHeartbeatResponse MsgUnreachable MsgSnapStatus MsgCheckQuorum MsgTransferLeader MsgTimeoutNow MsgReadIndex MsgReadIndexResp
    MsgRequestPreVote MsgRequestPreVoteResponse;
    term: u64, log_term: u64, index: u64, commit: u64, commit_term: u64, reject: bool, reject_hint: u64, priority: i64,
}

/// The lies. A connection tells who is at its other end, so none is about the sender.
pub const DERIVED_LIES: DerivedLies<eraftpb::Message> = DerivedLies::through(shape, build);
