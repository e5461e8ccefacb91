//! Answers vopr when it asks what a message means.

use std::io;

use crate::job::{self, tell};

/// What one machine has sent to another: a datagram, or the bytes that it has written to a connection at one moment.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Message {
    /// The port of the server.
    pub port: u16,
    /// Whether the server has sent it.
    pub is_reply: bool,
    /// At most its first 64 KiB.
    pub bytes: Vec<u8>,
}

/// A message for which `decode` has no words, or at which it panics, keeps its bytes.
pub(crate) fn serve(mut decode: impl FnMut(&Message) -> Option<String>) {
    for line in io::stdin().lines().map_while(Result::ok) {
        let words = message(&line).and_then(|message| job::caught(|| decode(&message)).ok()?);
        tell(&format!("decoded {}", words.unwrap_or_default()));
    }
}

/// Reads a line such as `reply 7000 68690a`.
fn message(line: &str) -> Option<Message> {
    let [direction, port, hex] = line.split(' ').collect::<Vec<_>>()[..] else { return None };
    let bytes = (0..hex.len()).step_by(2).map(|start| u8::from_str_radix(hex.get(start..start + 2)?, 16).ok());
    Some(Message { port: port.parse().ok()?, is_reply: direction == "reply", bytes: bytes.collect::<Option<_>>()? })
}
