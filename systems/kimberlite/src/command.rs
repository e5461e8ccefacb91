//! Conversion of requests of the simulated workload to kernel commands, and back.
//!
//! A request creates a stream whose name is the encoded request in hexadecimal digits. This is the one command of the
//! kernel that never fails, and its effect contains the whole request.

use kimberlite_kernel::{Command, Effect};
use kimberlite_vsr::{ClientId as SessionId, LogEntry};
use sim::{ClientId, Request};

/// The crate logs a change of the members as an append to this stream.
pub const MEMBERS_STREAM: u64 = 0;

/// The kernel command of a request.
pub fn command(request: &Request) -> Command {
    let digit = |half: u8| char::from_digit(half.into(), 16).expect("half of a byte");
    let mut name = format!("{:04x}{:08x}{:08x}", request.client.0, request.session, request.number);
    name.extend(request.payload.iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]));
    crate::shapes::create_stream(name)
}

/// The crate's identifier of a client's session. `ReplicaState` offers no registration, so the host makes the
/// identifier.
pub fn session(request: &Request) -> SessionId {
    SessionId::new(u64::from(request.client.0) << 32 | u64::from(request.session))
}

/// The name of the stream that an entry creates.
pub fn name(entry: &LogEntry) -> Option<&str> {
    let Command::CreateStreamWithAutoId { stream_name, .. } = &entry.command else { return None };
    Some(stream_name.as_str())
}

/// The request that an entry has, if a client made its command.
pub fn of_entry(entry: &LogEntry) -> Option<Request> {
    request(name(entry)?)
}

/// Whether the entry stands for a change of the members.
pub fn is_change_of_members(entry: &LogEntry) -> bool {
    matches!(entry.command, Command::AppendBatch { stream_id, .. } if stream_id == MEMBERS_STREAM.into())
}

pub fn creates_stream(command: &Command) -> bool {
    matches!(
        command,
        Command::CreateStreamWithAutoId { .. } | Command::CreateStream { .. } | Command::CreateTable { .. }
    )
}

/// The name of the stream that the kernel has created for a request, if this effect shows one.
pub fn created(effect: &Effect) -> Option<&str> {
    let Effect::StreamMetadataWrite(stream) = effect else { return None };
    // The streams of tables and tenants have such names.
    Some(stream.stream_name.as_str()).filter(|name| !name.starts_with("__"))
}

fn request(name: &str) -> Option<Request> {
    let number = |from: usize, to: usize| u32::from_str_radix(name.get(from..to)?, 16).ok();
    let digit = |digit: u8| char::from(digit).to_digit(16);
    let byte = |digits: &[u8]| Some((digit(digits[0])? << 4 | digit(*digits.get(1)?)?) as u8);
    let payload = name.as_bytes().get(20..)?.chunks(2).map(byte);
    Some(Request {
        client: ClientId(number(0, 4)? as u16),
        session: number(4, 12)?,
        number: number(12, 20)?,
        payload: payload.collect::<Option<Vec<u8>>>()?.into(),
    })
}

#[cfg(test)]
mod tests {
    use kimberlite_kernel::{State, apply_committed};

    use super::*;

    #[test]
    fn requests_are_decoded_from_the_kernels_effects() {
        let request = Request { client: ClientId(7), session: 3, number: 0x1_0000, payload: vec![0, 255, 16].into() };
        let (_, effects) = apply_committed(State::new(), command(&request)).unwrap();
        assert_eq!(effects.iter().filter_map(created).filter_map(super::request).collect::<Vec<_>>(), [request]);
    }
}
