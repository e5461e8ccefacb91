//! One connection of Kimberlite's protocol. Unlike the client library, it can have many requests in flight.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io::{self, Read, Write};
use std::net::{IpAddr, TcpStream};
use std::time::Duration;

use bytes::BytesMut;
use kimberlite_types::TenantId;
use kimberlite_wire::{
    AuditMetadata, Frame, Message, PushPayload, Request, RequestId, RequestPayload, ResponsePayload,
};
use serde_json::{Value, json};

use crate::node;
use crate::verdict::{Answer, tell_once};

/// Longer than any fault, so that a request which has timed out cannot take effect later.
pub const TIMEOUT: Duration = Duration::from_mins(1);

pub type Reply = Answer<ResponsePayload>;

/// Unlike a literal of Rust, this still compiles when the request gets a new optional field.
pub fn request(kind: &str, fields: &Value) -> RequestPayload {
    serde_json::from_value(json!({ kind: fields })).expect("the protocol has this request")
}

pub fn fields(response: &ResponsePayload) -> Value {
    json!(response)[kind(response)].take()
}

/// The name of a variant.
pub fn kind(message: &impl Debug) -> String {
    let mut start = [0; 32];
    // This stops when the buffer is full.
    let _ = write!(&mut start[..], "{message:?}");
    start.into_iter().take_while(u8::is_ascii_alphabetic).map(char::from).collect()
}

/// Declares a property for each kind of request, also for one that the test lacks. serde's error has their names.
pub fn list_kinds() {
    let error = serde_json::from_str::<RequestPayload>("\"?\"").expect_err("no request has this name").to_string();
    error.split('`').skip(3).step_by(2).for_each(|kind| note_success(kind, false));
}

fn note_success(kind: &str, has_succeeded: bool) {
    tell_once(&format!("sometimes {} the request {kind} succeeds", u8::from(has_succeeded)));
}

pub fn connect(host: IpAddr, port: u16) -> io::Result<TcpStream> {
    let stream = TcpStream::connect((host, port))?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

pub struct Connection {
    pub stream: TcpStream,
    received: BytesMut,
    last_id: u64,
    /// The id and the kind of each request without a response.
    in_flight: VecDeque<(u64, String)>,
    pub pushes: VecDeque<PushPayload>,
}

impl Connection {
    pub fn open(host: IpAddr) -> io::Result<Connection> {
        let (received, in_flight, pushes) = Default::default();
        Ok(Connection { stream: connect(host, node::PORT)?, received, last_id: 0, in_flight, pushes })
    }

    /// The bytes of the next request. The audit log has to name its actor.
    pub fn encode(&mut self, tenant: u64, actor: &str, payload: &RequestPayload) -> Vec<u8> {
        self.last_id += 1;
        self.in_flight.push_back((self.last_id, kind(payload)));
        let audit = AuditMetadata { actor: Some(actor.into()), ..AuditMetadata::default() };
        let request = Request::with_audit(RequestId(self.last_id), TenantId::new(tenant), Some(audit), payload.clone());
        Message::Request(request).to_frame().expect("a request can be encoded").encode_to_bytes().into()
    }

    /// The kind of the oldest request without a response.
    pub fn unanswered(&self) -> Option<&str> {
        self.in_flight.front().map(|(_, kind)| kind.as_str())
    }

    pub fn ask(&mut self, tenant: u64, payload: &RequestPayload) -> io::Result<Reply> {
        let bytes = self.encode(tenant, "test", payload);
        self.stream.write_all(&bytes)?;
        self.reply()
    }

    pub fn reply(&mut self) -> io::Result<Reply> {
        loop {
            if let Some(reply) = self.receive()? {
                return Ok(reply);
            }
        }
    }

    /// Reads one message. No fault causes the error `InvalidData`.
    pub fn receive(&mut self) -> io::Result<Option<Reply>> {
        let invalid = |what: &dyn Debug| io::Error::new(io::ErrorKind::InvalidData, format!("{what:?}"));
        let mut buffer = [0; 1 << 14];
        let frame = loop {
            if let Some(frame) = Frame::decode(&mut self.received).map_err(|error| invalid(&error))? {
                break frame;
            }
            match self.stream.read(&mut buffer)? {
                0 => return Err(io::ErrorKind::UnexpectedEof.into()),
                length => self.received.extend_from_slice(&buffer[..length]),
            }
        };
        match Message::from_frame(&frame) {
            Ok(Message::Push(push)) => {
                self.pushes.push_back(push.payload);
                Ok(None)
            }
            Ok(Message::Response(response)) => {
                let asked = self.in_flight.pop_front().filter(|(id, _)| *id == response.request_id.0);
                let (_, kind) = asked.ok_or_else(|| invalid(&response))?;
                if let ResponsePayload::Error(error) = response.payload {
                    return Ok(Some(Err(format!("{:?}: {}", error.code, error.message))));
                }
                note_success(&kind, true);
                Ok(Some(Ok(response.payload)))
            }
            other => Err(invalid(&other)),
        }
    }
}
