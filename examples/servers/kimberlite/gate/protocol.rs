//! Steps about the protocol itself: handshakes, damaged frames and syncs.

use std::io::{ErrorKind, Write};

use jsonwebtoken::{EncodingKey, Header};
use kimberlite_wire::{FRAME_HEADER_SIZE, PROTOCOL_VERSION};
use serde_json::{Value, json};

use crate::node;
use crate::session::Session;
use crate::step::Step;
use crate::verdict::{Checked, accepted, equal, fits, refused};
use crate::wire::{self, Connection, request};

const HANDSHAKES: &str = "only a valid handshake gives access";
const FRAMES: &str = "the server does not obey a damaged frame";
const SYNCS: &str = "a sync succeeds";
pub const LATE_SYNCS: &str = "a sync succeeds after the cache has evicted pages";

/// What a new connection may do after this handshake: read the data of the caller's tenant, and manage tenants.
pub fn rights(session: &mut Session, version: u16, token: &Value) -> Checked<[bool; 2]> {
    let ask = |session: &mut Session| {
        let (mut connection, tenant) = (Connection::open(session.host)?, session.caller.tenant);
        let mut is_allowed = |kind, fields| {
            let reply = connection.ask(tenant, &request(kind, &fields));
            reply.map(|reply| !reply.is_err_and(|error| error.starts_with("AuthenticationFailed")))
        };
        is_allowed("Handshake", json!({"client_version": version, "auth_token": token}))?;
        Ok(Ok([is_allowed("StreamInfo", json!({"stream_id": tenant << 32}))?, is_allowed("TenantList", json!({}))?]))
    };
    accepted(HANDSHAKES, "a handshake", session.repeat(|session| session.attempt(&[], false, ask))?.0)
}

pub fn shake_hands(session: &mut Session, step: &mut Step) -> Checked {
    let roles = step.pick(&[&["Admin"][..], &["User"], &["Auditor"], &["User", "admin"], &["Administrator"]]);
    let mut claims = json!({
        "sub": "test", "tenant_id": session.caller.tenant, "roles": roles, "iat": 0, "exp": 1_u64 << 40,
        "iss": "kimberlite", "aud": ["kimberlite"],
    });
    let (mut version, mut secret, flaw) = (PROTOCOL_VERSION, node::SECRET, step.below(10));
    match flaw {
        0 | 1 => {}
        2 => claims["exp"] = json!(1),
        3 => claims["iss"] = json!("other"),
        4 => claims["aud"] = json!(["other"]),
        5 => claims["sub"] = json!(""),
        6 => claims["roles"] = json!([]),
        7 => secret = "another secret",
        8 => version -= 1,
        _ => version += 1,
    }
    let words = format!("a handshake of version {version} with {claims}, signed with {secret}");
    session.announce(&words);
    let token = jsonwebtoken::encode(&Header::default(), &claims, &EncodingKey::from_secret(secret.as_bytes()));
    let seen = rights(session, version, &json!(token.expect("any claims can be signed")))?;
    let is_admin = roles.iter().any(|role| role.eq_ignore_ascii_case("admin"));
    equal(HANDSHAKES, &words, &seen, &[flaw < 2, flaw < 2 && is_admin])
}

pub fn send_damaged_frame(session: &mut Session, step: &mut Step) -> Checked {
    // The server rightly waits for the rest of a frame whose length is a little too large.
    let places: Vec<_> = (0..FRAME_HEADER_SIZE + 8).filter(|place| !(7..10).contains(place)).collect();
    let (place, bit) = (step.pick(&places), step.below(8));
    let words = format!("a frame with bit {bit} of byte {place} flipped");
    session.announce(&words);
    let ask = |session: &mut Session| {
        let mut connection = Connection::open(session.host)?;
        let mut bytes = connection.encode(1, "test", &request("GetServerInfo", &json!({})));
        bytes[place] ^= 1 << bit;
        connection.stream.write_all(&bytes)?;
        match connection.reply() {
            Err(error) if [ErrorKind::UnexpectedEof, ErrorKind::ConnectionReset].contains(&error.kind()) => {
                Ok(Err("closed".into()))
            }
            reply => reply,
        }
    };
    refused(FRAMES, &words, &session.repeat(|session| session.attempt(&[], false, ask))?.0)
}

pub fn sync(session: &mut Session) -> Checked {
    session.announce("Sync");
    match session.insist(&request("Sync", &json!({})))?.0 {
        Err(error) if error.contains("magic") && !session.hazards.take(LATE_SYNCS) => Ok(()),
        reply => fits(SYNCS, "a sync", &wire::fields(&accepted(SYNCS, "a sync", reply)?), &json!({"success": true})),
    }
}
