//! What the server has to refuse: requests without a token, for another tenant, or beyond a role.

use kimberlite_types::{DataClass, Offset, StreamId};

use crate::session::{Caller, Session};
use crate::verdict::{Checked, accepted, refused};

const TOKENS: &str = "a request needs a token of its tenant";
const ROLES: &str = "a role that only reads cannot write";
const FOREIGN: &str = "a tenant cannot use the stream of another";

pub fn check_tokens(session: &mut Session, tenant: u64, stream: StreamId, end: Offset) -> Checked {
    let mut length = |token| session.read(Caller { token, tenant }, |client| client.stream_length(stream));
    accepted(TOKENS, "a user of the tenant", length(Some((tenant, "User")))?)?;
    refused(TOKENS, "a user of another tenant", &length(Some((tenant + 1, "User")))?)?;
    refused(TOKENS, "no token", &length(None)?)?;

    let reader = Caller { token: Some((tenant, if fastrand::bool() { "Analyst" } else { "Auditor" })), tenant };
    refused(ROLES, "an append", &session.insist(reader, |client| client.append(stream, vec![vec![0]], end))?.0)?;
    refused(
        ROLES,
        "a new stream",
        &session.insist(reader, |client| client.create_stream("new", DataClass::Public))?.0,
    )?;
    let create = "CREATE TABLE new (id BIGINT NOT NULL, PRIMARY KEY (id))";
    refused(ROLES, create, &session.insist(reader, |client| client.execute(create, &[]))?.0)
}

/// The caller names its own tenant, and the id of the owner's stream.
pub fn check_foreign_stream(session: &mut Session, owner: u64, stream: StreamId, end: Offset) -> Checked {
    let other = Caller { token: Some((owner + 1, "User")), tenant: owner + 1 };
    match fastrand::u8(..3) {
        0 => refused(FOREIGN, "a read", &session.read(other, |client| client.read_events(stream, Offset::ZERO, 1))?),
        1 => refused(FOREIGN, "its length", &session.read(other, |client| client.stream_length(stream))?),
        _ => {
            refused(FOREIGN, "an append", &session.insist(other, |client| client.append(stream, vec![vec![0]], end))?.0)
        }
    }
}
