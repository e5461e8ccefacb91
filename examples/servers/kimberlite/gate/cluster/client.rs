//! Kimberlite's client of one node, in a thread, so that the driver goes on while a request waits.

use std::net::IpAddr;
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

use kimberlite_client::{ClientConfig, ClientError};
use kimberlite_types::{Offset, StreamId, TenantId};

use super::history::{Events, Write};
use crate::node::PORT;

#[derive(Clone, Copy)]
pub enum Request {
    Append(Write),
    /// `known` is the length that the acknowledged writes had given the stream before the read began.
    Read {
        stream: u64,
        from: u64,
        known: u64,
    },
}

pub type Reply = Result<Events, ClientError>;

pub struct Client {
    pub waits_for: Option<Request>,
    requests: Sender<Request>,
    replies: Receiver<Reply>,
}

pub fn connect(host: IpAddr, read_timeout: Option<Duration>) -> Result<kimberlite_client::Client, ClientError> {
    let config = ClientConfig { auto_reconnect: false, buffer_size: 1 << 20, read_timeout, ..ClientConfig::default() };
    kimberlite_client::Client::connect((host, PORT), TenantId::new(1), config)
}

fn execute(client: &mut kimberlite_client::Client, request: Request) -> Reply {
    match request {
        Request::Append(it) => {
            client.append(StreamId::new(it.stream), it.events(), Offset::new(it.offset)).map(|_| Vec::new())
        }
        Request::Read { stream, from, .. } => {
            Ok(client.read_events(StreamId::new(stream), Offset::new(from), 1 << 22)?.events)
        }
    }
}

impl Client {
    pub fn new(host: IpAddr) -> Client {
        let ((requests, inbox), (outbox, replies)) = (mpsc::channel(), mpsc::channel());
        thread::spawn(move || {
            let mut connected = None;
            for request in inbox {
                let client = connected.take().map_or_else(|| connect(host, None), Ok);
                let reply = client.and_then(|client| execute(connected.insert(client), request));
                connected.take_if(|_| reply.as_ref().is_err_and(|error| error.code().is_none()));
                let _ = outbox.send(reply);
            }
        });
        Client { waits_for: None, requests, replies }
    }

    pub fn send(&mut self, request: Request) {
        self.waits_for = Some(request);
        self.requests.send(request).expect("the thread lives as long as its client");
    }

    pub fn receive(&mut self) -> Option<(Request, Reply)> {
        let reply = self.replies.try_recv().ok()?;
        Some((self.waits_for.take()?, reply))
    }

    pub fn is_writing(&self) -> bool {
        matches!(self.waits_for, Some(Request::Append(_)))
    }
}
