//! Says for people what a message between machines carries: its port, and the start of its payload.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use sim::observers::notes::PacketLabel;

use super::node::{Event, Message};
use crate::kernel::Machine;
use crate::model::network::{Body, EPHEMERAL, End, Packet};
use crate::model::tcp::Segment;

/// How many bytes of a payload are looked at, and how many characters are kept.
const BYTES_MAX: usize = 2_048;
const TEXT_MAX: usize = 200;
/// So many bytes of a payload that is no text are shown.
const DUMP_MAX: usize = 24;

/// The sending machine, and the user's words for the bytes to or from a port.
type Reader<'a, 'b> = (&'a Machine, &'b mut dyn FnMut((u16, bool), &[u8]) -> Option<String>);

/// The label for each of these events that sends something. TCP cuts what a process has written into pieces. The first piece gets
/// the words for all of them, and the others get none.
pub(super) fn labels((machine, decode): Reader<'_, '_>, events: &[Event]) -> BTreeMap<usize, PacketLabel> {
    let sends = events
        .iter()
        .enumerate()
        .filter_map(|it| if let (place, Event::Send(_, sent)) = it { Some((place, sent)) } else { None });
    let (places, messages): (Vec<_>, Vec<_>) = sends.unzip();
    let mut streams = BTreeSet::new();
    let labelled = |(number, place): (usize, usize)| {
        let is_sequel = piece(messages[number]).is_some_and(|(end, start, bytes)| {
            streams.insert((end, start + bytes.len() as u64));
            streams.contains(&(end, start))
        });
        Some((place, label((machine, decode), messages[number], is_sequel, &messages[number + 1..])?))
    };
    places.into_iter().enumerate().filter_map(labelled).collect()
}

/// The stream, the position and the bytes of a segment with data.
fn piece(message: &Message) -> Option<(End, u64, &[u8])> {
    let Message::Packet(Packet { body: Body::Segment(end, Segment::Data { start, bytes, .. }), .. }) = message else {
        return None;
    };
    (!bytes.is_empty()).then_some((*end, *start, bytes))
}

/// These bytes of a stream, and those of the pieces that follow them.
fn joined(end: End, start: u64, bytes: &[u8], later: &[&Message]) -> Vec<u8> {
    let mut all = bytes.to_vec();
    for (stream, position, more) in later.iter().copied().filter_map(piece) {
        if (stream, position) == (end, start + all.len() as u64) {
            all.extend(more);
        }
    }
    all
}

/// `None` for a mere acknowledgement.
fn label(
    (machine, decode): Reader<'_, '_>,
    message: &Message,
    is_sequel: bool,
    later: &[&Message],
) -> Option<PacketLabel> {
    match message {
        Message::Packet(packet) => of_packet((machine, decode), packet, is_sequel, later),
        Message::Line(_, line) => {
            let body = serde_json::from_str::<Value>(line).ok()?.get("body")?.clone();
            let kind = body["type"].as_str().unwrap_or("message").replace(char::is_control, " ");
            Some(PacketLabel {
                part: None,
                connection: None,
                channel: format!("{kind:.30}"),
                words: payload(&machine.masked(body.to_string().as_bytes())),
            })
        }
    }
}

fn of_packet(
    (machine, decode): Reader<'_, '_>,
    Packet { source, target, body }: &Packet,
    is_sequel: bool,
    later: &[&Message],
) -> Option<PacketLabel> {
    let is_reply = match body {
        Body::Segment((_, has_opened), _) => *has_opened,
        _ => EPHEMERAL.contains(&target.port()),
    };
    let port = if is_reply { source } else { target }.port();
    let mut payload = |bytes: &[u8]| decode((port, is_reply), bytes).map_or_else(|| payload(bytes), |it| quoted(&it));
    let (range, words) = match body {
        Body::Datagram(bytes, _) => (None, payload(&machine.masked(bytes))),
        Body::Unreachable(..) => (None, "port closed".into()),
        Body::Segment(end, Segment::Open) => (Some((format!("{end:?}open"), 0..1)), "connect".into()),
        Body::Segment(end, Segment::Reset) => (Some((format!("{end:?}reset"), 0..1)), "connection reset".into()),
        Body::Segment(end, Segment::Data { start, bytes, is_last, .. }) if !bytes.is_empty() || *is_last => {
            let range = *start..start + bytes.len() as u64 + u64::from(*is_last);
            let words = match bytes.len() {
                0 => "close".into(),
                _ if is_sequel => String::new(),
                _ => payload(&machine.masked_piece(&joined(*end, *start, bytes, later))),
            };
            (Some((format!("{end:?}"), range)), words)
        }
        Body::Segment(..) => return None,
    };
    let connection = if let Body::Segment((connection, _), _) = body { Some(*connection) } else { None };
    Some(PacketLabel { part: range, connection, channel: format!("port {port}"), words })
}

/// The text of a payload between backticks, with escapes for other bytes. If most are no text, its size and its first bytes.
fn payload(bytes: &[u8]) -> String {
    let start = &bytes[..bytes.len().min(BYTES_MAX)];
    let text = String::from_utf8_lossy(start);
    let is_binary = |it: &char| (it.is_control() || *it == char::REPLACEMENT_CHARACTER) && !"\t\r\n".contains(*it);
    // The cut may have split the last character.
    let whole = if start.len() < bytes.len() { text.trim_end_matches(char::REPLACEMENT_CHARACTER) } else { &text };
    let essence = without_framing(whole);
    let lines: Vec<_> = essence.split(['\t', '\r', '\n']).filter(|line| !line.is_empty()).collect();
    if !lines.is_empty() && !essence.chars().any(|it| is_binary(&it)) {
        return quoted(&lines.join(" "));
    }
    let has_word = text.split(|it: char| !it.is_ascii_graphic()).any(|word| word.len() > 3);
    // Protocols such as PostgreSQL's have lengths between their words, whose bytes are mostly zeros.
    let odd = text.chars().filter(|it| is_binary(it) && *it != '\0').count();
    if has_word && odd * 2 <= text.chars().count() {
        return format!("{} ({} bytes)", quoted(&escaped(start)), bytes.len());
    }
    let dump: Vec<_> = bytes.iter().take(DUMP_MAX).map(|byte| format!(" {byte:02x}")).collect();
    let rest = if bytes.len() > DUMP_MAX { " \u{2026}" } else { "" };
    let (plural, comma) = (if bytes.len() == 1 { "" } else { "s" }, if bytes.is_empty() { "" } else { "," });
    format!("{} byte{plural}{comma}{}{rest}", bytes.len(), dump.concat())
}

/// If a payload begins with one letter or digit before other bytes, that is the type of a frame. It must not join the text at the
/// end of the frame before it.
fn escaped(bytes: &[u8]) -> String {
    let begins_frame = |place: usize| {
        bytes[place] == bytes[0]
            && bytes[0].is_ascii_graphic()
            && [1, place + 1].iter().all(|next| bytes.get(*next).is_some_and(u8::is_ascii_control))
    };
    let shown = |(place, byte): (usize, &u8)| match byte {
        0 => r"\0".into(),
        _ if place > 0 && bytes[place - 1].is_ascii_graphic() && begins_frame(place) => format!("\\x{byte:02x}"),
        _ => byte.escape_ascii().to_string(),
    };
    bytes.iter().enumerate().map(shown).collect()
}

fn quoted(words: &str) -> String {
    format!("`{words:.TEXT_MAX$}{}`", if words.chars().count() > TEXT_MAX { "\u{2026}" } else { "" })
}

/// Leaves out the headers of HTTP and the lengths of Redis's protocol, which would fill the start of each message.
fn without_framing(text: &str) -> String {
    let Some((first, _)) = text.split_once("\r\n") else { return text.into() };
    if first.contains("HTTP/1.") {
        let body = text.split_once("\r\n\r\n").map_or("", |(_, body)| body);
        return format!("{}\n{body}", first.rsplit_once(" HTTP/1.").map_or(first, |(request, _)| request));
    }
    let is_length = |line: &str| line.strip_prefix(['*', '$']).is_some_and(|it| it.parse::<u32>().is_ok_and(|n| n > 0));
    let is_of_redis = first.starts_with(['*', '$', '+', '-', ':']);
    text.lines().filter(|line| !is_of_redis || !is_length(line)).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_shown_without_its_framing_and_other_bytes_are_dumped() {
        for (bytes, words) in [
            (&b"ok\n"[..], "`ok`"),
            (b"POST /pay HTTP/1.1\r\nHost: a\r\n\r\n{\"id\":7}", "`POST /pay {\"id\":7}`"),
            (b"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "`GET k`"),
            (b"+OK\r\n$1\r\nv\r\n", "`+OK v`"),
            (b"C\0\0\0\x0bCOMMIT\0Z\0\0\0\x05I", r"`C\0\0\0\x0bCOMMIT\0Z\0\0\0\x05I` (18 bytes)"),
            (b"\x09\0\x02order-4\x09\0\x01order-5", r"`\t\0\x02order-4\t\0\x01order-5` (20 bytes)"),
            (b"\x17\x03\x03\x9a\xffabc\x81", "9 bytes, 17 03 03 9a ff 61 62 63 81"),
            (&[1; 25], &format!("25 bytes,{} \u{2026}", " 01".repeat(24))),
        ] {
            assert_eq!(payload(bytes), words);
        }
    }
}
