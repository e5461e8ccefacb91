//! The messages between machines. What TCP sends again is one message, which arrives with its first copy.

use std::collections::BTreeMap;
use std::ops::Range;

use sim::base::time::MILLISECOND;
use sim::observers::notes::SentPacket;
use sim::observers::trace::Note;
use sim::{Case, Observation, ReplicaId, Time};

use super::{Kind, StoryEntry};
use crate::base::clock::Clock;
use crate::systems::Engine;

/// No sound network of a scenario takes this long.
const LATE: Time = 50 * MILLISECOND;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Packet {
    pub to: ReplicaId,
    /// The port of the server, or the type of a message of Maelstrom. A library has only `message`.
    pub channel: String,
    /// How long it took, if it has arrived.
    pub took: Option<Time>,
    /// The events in which its copies have arrived.
    pub arrivals: Vec<u64>,
    /// Whether the network has dropped a copy.
    was_dropped: bool,
    clock: Clock,
}

impl Packet {
    pub(crate) fn is_lost(&self) -> bool {
        self.was_dropped && self.took.is_none()
    }

    /// That a connection opens and closes says nothing beside its data.
    fn is_routine(&self, words: &str) -> bool {
        words == "close" || words == "connect" && self.mishap().is_none()
    }

    /// What went wrong on its way.
    pub(crate) fn mishap(&self) -> Option<String> {
        let late =
            self.took.filter(|took| *took >= LATE).map(|took| format!("arrives after {}", self.clock.time(took)));
        late.or_else(|| self.is_lost().then(|| "never arrives".into()))
    }
}

/// One transmission.
struct Sent<'a> {
    note: &'a Note,
    /// Its stream, and its positions in that.
    part: Option<(&'a str, Range<u64>)>,
    connection: Option<u64>,
    packet: Packet,
    words: &'a str,
}

fn transmissions(engine: &Engine) -> impl Iterator<Item = Sent<'_>> {
    let recorded = engine.recorded();
    engine.packets().filter_map(move |(SentPacket { note, label }, passage)| {
        let Observation::Sent { to, .. } = recorded[passage.sent].what else { return None };
        let ends = || passage.ends.iter().filter_map(|end| recorded.get((*end)?));
        let delivered = || ends().filter(|end| matches!(end.what, Observation::Delivered { .. }));
        let took = delivered().map(|end| end.at - note.at).min();
        let arrivals = delivered().map(|end| end.event).collect();
        let part = label.part.as_ref().map(|(stream, range)| (stream.as_str(), range.clone()));
        let was_dropped = took.is_none() && ends().count() > 0;
        let (channel, clock) = (label.channel.clone(), Clock::of_run(engine));
        let packet = Packet { to, channel, took, arrivals, was_dropped, clock };
        Some(Sent { note, part, connection: label.connection, packet, words: &label.words })
    })
}

/// The first transmission of each piece, with the arrival of its earliest copy.
fn pieces(engine: &Engine) -> Vec<Sent<'_>> {
    let (mut pieces, mut starts, mut ends) = (Vec::<Sent<'_>>::new(), BTreeMap::<_, usize>::new(), BTreeMap::new());
    for sent in transmissions(engine) {
        if let Some((stream, range)) = sent.part.clone() {
            for (_, place) in starts.range((stream, range.start)..(stream, range.end)) {
                let Sent { note, packet, .. } = &mut pieces[*place];
                let took = sent.packet.took.map(|took| sent.note.at + took - note.at);
                packet.took = packet.took.into_iter().chain(took).min();
            }
            let end = ends.entry(stream).or_insert(0);
            if range.end <= *end {
                continue;
            }
            starts.insert((stream, range.start.max(*end)), pieces.len());
            *end = range.end;
        }
        pieces.push(sent);
    }
    pieces
}

/// Tells apart the connections between two machines to one port, unless each has only one request and its reply.
fn number_connections(pieces: &mut [Sent<'_>]) {
    let key = |sent: &Sent<'_>| {
        let (from, to) = (sent.note.replica, sent.packet.to);
        (from.min(to), from.max(to), sent.packet.channel.clone())
    };
    // For each pair and port: the number of each connection, and its messages.
    let mut all = BTreeMap::<_, BTreeMap<u64, (usize, usize)>>::new();
    for (sent, connection) in pieces.iter().filter_map(|sent| Some((sent, sent.connection?))) {
        let connections = all.entry(key(sent)).or_default();
        let number = connections.len() + 1;
        connections.entry(connection).or_insert((number, 0)).1 += usize::from(sent.words.starts_with(is_data));
    }
    all.retain(|_, connections| connections.len() > 1 && connections.values().any(|(_, messages)| *messages > 2));
    for sent in pieces {
        if let Some((number, _)) = all.get(&key(sent)).and_then(|it| it.get(&sent.connection?)) {
            sent.packet.channel = format!("{}, connection {number}", sent.packet.channel);
        }
    }
}

/// Whether the words of a message that begin so are its content, and not `connect` or `close`.
fn is_data(first: char) -> bool {
    !first.is_alphabetic()
}

pub(super) fn entries(engine: &Engine) -> Vec<StoryEntry> {
    let (mut entries, mut heads, mut pieces) = (Vec::<StoryEntry>::new(), BTreeMap::new(), pieces(engine));
    number_connections(&mut pieces);
    for Sent { note, part, packet, words, .. } in pieces {
        let key = (note.event, part.map(|(stream, _)| stream));
        // A piece without words continues the one before it, and the message has arrived once all its pieces have.
        if !words.is_empty() {
            heads.insert(key, entries.len());
            entries.push(StoryEntry::new(note, Kind::Packet(packet), words));
        } else if let Some(Kind::Packet(whole)) = heads.get(&key).map(|place| &mut entries[*place].kind) {
            whole.took = whole.took.zip(packet.took).map(|(one, other)| one.max(other));
            whole.was_dropped |= packet.was_dropped;
        }
    }
    entries.retain(|entry| !entry.packet().is_some_and(|packet| packet.is_routine(&entry.text)));
    entries
}

/// Points out the message that the faults have hit, if there is only one.
pub(super) fn emphasize(entries: &mut [StoryEntry], case: &Case) {
    // After a restart, the failure may as well depend on what the node has forgotten.
    if entries.iter().any(|entry| entry.kind == Kind::Return && entry.text.contains("starts again")) {
        return;
    }
    let mut hit = entries.iter_mut().filter(|entry| entry.packet().is_some_and(|packet| packet.mishap().is_some()));
    if let (Some(entry), None, false) = (hit.next(), hit.next(), case.actions.is_empty()) {
        entry.emphasis = Some("the only message that is lost or late");
    }
}

/// What a drawing says about a message.
#[derive(Clone, Debug)]
pub(crate) struct Label {
    /// It takes the place of the message's kind.
    pub channel: Option<String>,
    pub words: String,
    /// Whether it is part of a stream, whose receiver sees no copies.
    pub is_in_stream: bool,
    /// How long it took until any transmission arrived, on the clock of the machines.
    pub took: Option<Time>,
}

/// The labels of messages, by the places of the observations that send them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Labels(BTreeMap<usize, Label>);

impl Labels {
    /// Only the first packet of a message has one. Acknowledgements and repetitions would look like duplicates.
    pub(crate) fn of(engine: &Engine, has_channels: bool) -> Labels {
        let clock = engine.wording().clock;
        let said = pieces(engine).into_iter().filter(|it| !it.words.is_empty() && !it.packet.is_routine(it.words));
        let label = |Sent { note, part, packet, words, .. }: Sent<'_>| {
            let (channel, took) = (has_channels.then_some(packet.channel), packet.took.map(|took| clock.of(took)));
            (note.place, Label { channel, words: words.into(), is_in_stream: part.is_some(), took })
        };
        Labels(said.map(label).collect())
    }

    pub(crate) fn get(&self, place: usize) -> Option<&Label> {
        self.0.get(&place)
    }
}
