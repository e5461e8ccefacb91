//! The operations that clients ask for on a small multi-tenant store, their encoding, and the answers.
//!
//! A system under test executes these operations in the order of its log, at positions 1, 2, 3, ... (the op number).
//! Every answer is compared with the model in `config/model.rs`; the system has an implementation of its own.

use std::rc::Rc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::base::ids::ClientId;
use crate::base::random::hash;

/// The length of an encoded operation in bytes. A payload may be longer; the rest is filler, which hashes include.
pub const OPERATION_BYTES: usize = 24;

/// An operation on the store. It belongs to one tenant and sees only that tenant's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The tenant.
    pub tenant: u16,
    /// What the operation does.
    pub kind: OperationKind,
}

/// The operations of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperationKind {
    /// Writes a new version of `key`; the version is the position at which it is executed.
    Put {
        /// The key.
        key: u16,
        /// The value; unique in a run. It contains its tenant (see `value`).
        value: u64,
    },
    /// Reads the newest version of `key`.
    Get {
        /// The key.
        key: u16,
    },
    /// Reads the newest version of `key` that is not newer than `position`.
    GetAsOf {
        /// The key.
        key: u16,
        /// The position in the log as of which to read.
        position: u64,
    },
    /// Appends to `stream`; the version in the answer is the index of the new element, counted from 1.
    Append {
        /// The stream.
        stream: u16,
        /// The value; unique in a run.
        value: u64,
    },
    /// Reads element `index` (from 1) of `stream`.
    Read {
        /// The stream.
        stream: u16,
        /// The index of the element, counted from 1.
        index: u64,
    },
    /// An operation on a state machine of the user's own ([`Workload`](crate::Workload)), which gives it its meaning.
    Own {
        /// What to do.
        code: Code,
        /// What to do it with.
        key: u16,
        /// Anything else.
        value: u64,
    },
}

/// What an own operation does, in four letters.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Code(pub [u8; 4]);

impl std::fmt::Display for Code {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.0.escape_ascii())
    }
}

impl std::fmt::Debug for Code {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Display::fmt(self, f)
    }
}

/// The answer of the store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The position (op number) at which the operation was executed.
    pub position: u64,
    /// The version written or found: a position for keys, an index for streams; 0 when nothing was found.
    pub version: u64,
    /// The value written or found; 0 when nothing was found.
    pub value: u64,
}

/// A value that no other request writes. It contains its tenant, so a leak between tenants shows in the value itself.
pub fn value(tenant: u16, client: ClientId, number: u32) -> u64 {
    u64::from(tenant) << 48 | u64::from(client.0 + 1) << 32 | u64::from(number)
}

/// The tenant that a value was written for.
pub fn tenant_of(value: u64) -> u16 {
    (value >> 48) as u16
}

/// A client's request as a replica receives it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The client that sent it.
    pub client: ClientId,
    /// The session. Without `Cluster::sessions_max`, the client chooses it, and increases it after each of its crashes.
    /// With it, 0 asks for a session, and other requests have the session that the cluster assigned.
    pub session: u32,
    /// The client's request number within the session, from 1; in a registration, the number of times that the client
    /// has started.
    pub number: u32,
    /// The encoded operation, padded to the configured size; empty in a registration.
    pub payload: Rc<[u8]>,
}

impl Request {
    /// The operation of a system that names a workload in [`System::clients`](crate::System::clients). `T` is the workload's
    /// type of operations, or any other type that its JSON fits.
    ///
    /// # Panics
    ///
    /// If the request is not of that type. For a request that a liar may have changed, call [`Request::try_operation`].
    #[track_caller]
    pub fn operation<T: DeserializeOwned>(&self) -> T {
        match serde_json::from_slice(self.json()) {
            Ok(operation) => operation,
            Err(error) => {
                let (json, name) = (String::from_utf8_lossy(self.json()), std::any::type_name::<T>());
                // Only the first line names the cause, so all damaged requests share one.
                panic!(
                    "a request does not fit its type; after a Byzantine mutation, use `try_operation`\n`{json}` is no {name}: {error}"
                )
            }
        }
    }

    /// Like [`Request::operation`], but returns `None` if the request is not of that type.
    pub fn try_operation<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_slice(self.json()).ok()
    }

    /// The same operation as JSON text.
    pub fn json(&self) -> &[u8] {
        self.payload.get(OPERATION_BYTES..).unwrap_or_default()
    }

    /// The payload of a call of a workload. It begins with an operation of the store's kind, so that logs can report it.
    pub(crate) fn payload_of_call(call: usize, request: &serde_json::Value) -> Rc<[u8]> {
        let mut payload = vec![0; OPERATION_BYTES];
        payload.extend(request.to_string().bytes());
        let key = hash(&payload[OPERATION_BYTES..]) as u16;
        Operation { tenant: 0, kind: OperationKind::Own { code: CALL, key, value: call as u64 } }.encode(&mut payload);
        payload.into()
    }
}

/// The code of the operations that stand for the calls of a workload. Their value is the index of the call in the history.
pub const CALL: Code = Code(*b"call");

/// A replica's reply to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reply {
    /// The client that it is for.
    pub client: ClientId,
    /// The session of the request.
    pub session: u32,
    /// The number of the request.
    pub number: u32,
    /// The view of the replica; the client derives the primary from it.
    pub view: u64,
    /// The result of the operation. For a registration, the position is the session: later sessions have higher
    /// numbers.
    pub answer: Answer,
}

const PUT: u8 = 1;
const GET: u8 = 2;
const GET_AS_OF: u8 = 3;
const APPEND: u8 = 4;
const READ: u8 = 5;
const OWN: u8 = 6;

impl Operation {
    /// Whether the operation changes the store.
    pub fn writes(&self) -> bool {
        matches!(self.kind, OperationKind::Put { .. } | OperationKind::Append { .. })
    }

    /// Encodes the operation into the first `OPERATION_BYTES` of `payload`, little endian: tag, 3 zero bytes, tenant,
    /// key or stream, value or position or index, the code of an own operation, zeros.
    pub fn encode(&self, payload: &mut [u8]) {
        let (tag, place, number) = match self.kind {
            OperationKind::Put { key, value } => (PUT, key, value),
            OperationKind::Get { key } => (GET, key, 0),
            OperationKind::GetAsOf { key, position } => (GET_AS_OF, key, position),
            OperationKind::Append { stream, value } => (APPEND, stream, value),
            OperationKind::Read { stream, index } => (READ, stream, index),
            OperationKind::Own { key, value, .. } => (OWN, key, value),
        };
        payload[..OPERATION_BYTES].fill(0);
        if let OperationKind::Own { code, .. } = self.kind {
            payload[16..20].copy_from_slice(&code.0);
        }
        payload[0] = tag;
        payload[4..6].copy_from_slice(&self.tenant.to_le_bytes());
        payload[6..8].copy_from_slice(&place.to_le_bytes());
        payload[8..16].copy_from_slice(&number.to_le_bytes());
    }

    /// Decodes the operation in `payload`. Returns `None` if it is malformed: too short, an unknown tag, a reserved
    /// byte that is not 0, a number in an unused field, or an operation that is not valid.
    pub fn decode(payload: &[u8]) -> Option<Operation> {
        Operation::decode_any(payload).filter(Operation::is_valid)
    }

    /// Whether a store may execute the operation: no read at index 0, and no write of a value that names another tenant.
    pub fn is_valid(&self) -> bool {
        match self.kind {
            OperationKind::Put { value, .. } | OperationKind::Append { value, .. } => tenant_of(value) == self.tenant,
            OperationKind::Read { index, .. } => index > 0,
            OperationKind::Get { .. } | OperationKind::GetAsOf { .. } | OperationKind::Own { .. } => true,
        }
    }

    /// Decodes an operation that need not be valid.
    pub fn decode_any(payload: &[u8]) -> Option<Operation> {
        let head = payload.get(..OPERATION_BYTES)?;
        let code = Code([head[16], head[17], head[18], head[19]]);
        if head[1..4] != [0; 3] || head[20..] != [0; 4] || code.0 != [0; 4] && head[0] != OWN {
            return None;
        }
        let tenant = u16::from_le_bytes([head[4], head[5]]);
        let place = u16::from_le_bytes([head[6], head[7]]);
        let number = u64::from_le_bytes(head[8..16].try_into().ok()?);
        let kind = match head[0] {
            PUT => OperationKind::Put { key: place, value: number },
            GET if number == 0 => OperationKind::Get { key: place },
            GET_AS_OF => OperationKind::GetAsOf { key: place, position: number },
            APPEND => OperationKind::Append { stream: place, value: number },
            READ => OperationKind::Read { stream: place, index: number },
            OWN => OperationKind::Own { code, key: place, value: number },
            _ => return None,
        };
        Some(Operation { tenant, kind })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_request_has_no_operation_and_all_such_panics_have_one_cause() {
        let request = |json: serde_json::Value| Request {
            client: ClientId(0),
            session: 1,
            number: 1,
            payload: Request::payload_of_call(0, &json),
        };
        assert_eq!(request(7.into()).try_operation::<u64>(), Some(7));
        assert_eq!(request("seven".into()).try_operation::<u64>(), None);
        let cause = |text: &'static str| {
            let panic = std::panic::catch_unwind(|| request(text.into()).operation::<u64>()).unwrap_err();
            crate::invariants::no_panic::message(panic.downcast_ref::<String>().unwrap())
        };
        assert_eq!(cause("seven"), cause("eight"));
    }

    #[test]
    fn operations_survive_their_encoding_and_malformed_ones_are_refused() {
        let v = value(7, ClientId(2), 9);
        for kind in [
            OperationKind::Put { key: 3, value: v },
            OperationKind::Get { key: 3 },
            OperationKind::GetAsOf { key: 3, position: 11 },
            OperationKind::Append { stream: 4, value: v },
            OperationKind::Read { stream: 4, index: 1 },
            OperationKind::Own { code: Code(*b"swap"), key: 4, value: u64::MAX },
        ] {
            let operation = Operation { tenant: 7, kind };
            let mut payload = [0xAA; 64];
            operation.encode(&mut payload);
            assert_eq!(Operation::decode(&payload), Some(operation));
            payload[2] = 1;
            assert_eq!(Operation::decode(&payload), None, "a reserved byte is set");
        }
        let foreign = Operation { tenant: 6, kind: OperationKind::Put { key: 3, value: v } };
        let mut payload = [0; OPERATION_BYTES];
        foreign.encode(&mut payload);
        assert_eq!(Operation::decode(&payload), None, "the value belongs to tenant 7");
        assert_eq!(Operation::decode(&payload[1..]), None, "too short");
    }
}
