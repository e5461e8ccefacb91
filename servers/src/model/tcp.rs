//! One end of a TCP connection, over a network that loses, repeats and reorders segments.
//!
//! Bytes arrive in order and once. A sender stays within the window that the receiver has announced. What is not acknowledged is
//! sent again after 200 ms, then at twice the interval up to a second, or up to two minutes if it backs off. An end
//! whose peer has lost power learns of it by the reset with which the restarted machine answers its next segment, by
//! keepalive, or by a timeout.
//!
//! Left out: congestion, delayed acknowledgements, Nagle's algorithm and urgent data.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddrV4;

use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MILLISECOND, SECOND};

use super::calls::{Calls, News};
use super::neighbours::RESOLUTION;
use super::ready;

/// The default size of the buffers for sending and for receiving.
pub(crate) const BUFFER: usize = 256 << 10;
pub(crate) const RESEND_FIRST: Time = 200 * MILLISECOND;
/// The longest pause of an end that backs off: `TCP_RTO_MAX`.
const BACK_OFF_MAX: Time = 120 * SECOND;
/// After so long without an answer Linux gives up, with the default of `tcp_retries2`.
const PATIENCE: Time = 925 * SECOND;
/// How long a connection keeps its port after it was closed: `TIME_WAIT`, and the default of `tcp_fin_timeout`.
const AFTERMATH: Time = 60 * SECOND;

/// What the options of a socket say about its port and its connection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tuning {
    pub reuses_address: bool,
    pub reuses_port: bool,
    /// Whether a socket for datagrams hears of closed ports although it is not connected.
    pub hears_errors: bool,
    /// UDP-Lite drops a datagram whose checksum covers only a part of it, and fewer bytes than this.
    pub least_coverage: u16,
    pub send_buffer: usize,
    pub receive_buffer: usize,
    pub keepalive: Option<Keepalive>,
    pub user_timeout: Option<Time>,
    pub connect_timeout: Time,
}

impl Default for Tuning {
    fn default() -> Self {
        Tuning {
            reuses_address: false,
            reuses_port: false,
            hears_errors: false,
            least_coverage: 0,
            send_buffer: BUFFER,
            receive_buffer: BUFFER,
            keepalive: None,
            user_timeout: None,
            connect_timeout: 127 * SECOND,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Keepalive {
    pub idle: Time,
    pub interval: Time,
    pub probes: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Segment {
    Open,
    Accept {
        window_end: u64,
    },
    Reset,
    /// Asks for an acknowledgement: of an idle peer, or of one whose window is closed.
    Probe,
    /// Bytes from a position of the stream, and whether it ends after them. The end counts as a byte.
    Data {
        start: u64,
        bytes: Vec<u8>,
        is_last: bool,
        /// How much has arrived of the opposite stream, and up to where there is room for it.
        received: u64,
        window_end: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    Opening,
    Accepting,
    Open,
    Dead,
}

/// How far the outgoing stream has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Flow {
    #[default]
    Flowing,
    /// Its end waits behind bytes that are not sent.
    Draining,
    /// Its end is sent, and not acknowledged.
    Ending,
    Ended,
}

#[derive(Clone, Debug, Default)]
struct Outgoing {
    /// The bytes that are not acknowledged. The first `sent` of them were sent.
    bytes: VecDeque<u8>,
    sent: usize,
    acknowledged: u64,
    window_end: u64,
    flow: Flow,
    /// Whether a writer has met a full buffer.
    was_full: bool,
    /// Whether it has ended before the incoming stream, which leads to `TIME_WAIT`.
    ended_first: bool,
}

#[derive(Clone, Debug, Default)]
struct Incoming {
    bytes: VecDeque<u8>,
    received: u64,
    /// The end of the window that was announced last.
    window_end: u64,
    /// Segments that have overtaken others, by their start.
    ahead: BTreeMap<u64, (Vec<u8>, bool)>,
    has_ended: bool,
    /// Whether the program has shut it down.
    is_shut: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Connection {
    pub local: SocketAddrV4,
    pub peer: SocketAddrV4,
    pub phase: Phase,
    pub tuning: Tuning,
    /// Reported once.
    pub error: Option<Errno>,
    /// Counts what would wake a thread, for edge-triggered waiting.
    pub edges: u64,
    /// The segments to send.
    pub out: Vec<Segment>,
    outgoing: Outgoing,
    incoming: Incoming,
    /// When to send again, and the interval before that.
    resend: Option<(Time, Time)>,
    /// When it last began to wait for an acknowledgement, or got one.
    progressed_at: Time,
    heard_at: Time,
    /// How many keepalive probes have had no answer, and when the last one was sent.
    probes: (u32, Time),
    is_closed: bool,
    /// Those of a client, until it closes its socket, and what was left of their news then.
    calls: Option<Calls>,
    last_news: Vec<News>,
}

/// What `TCP_INFO` and `ioctl` tell of a connection.
pub(crate) struct Statistics {
    /// One of the `TCP_ESTABLISHED` to `TCP_CLOSING` of Linux.
    pub state: u8,
    pub probes: u32,
    pub heard_at: Time,
    pub acknowledged: u64,
    pub received: u64,
    pub unacknowledged: usize,
    pub unsent: usize,
    pub unread: usize,
}

impl Connection {
    /// An end that is `Opening` or `Accepting`.
    pub(crate) fn new([local, peer]: [SocketAddrV4; 2], phase: Phase, tuning: Tuning, now: Time) -> Self {
        let mut connection = Connection {
            local,
            peer,
            phase,
            tuning,
            error: None,
            edges: 0,
            out: Vec::new(),
            outgoing: Outgoing::default(),
            incoming: Incoming::default(),
            resend: Some((now + RESEND_FIRST, RESEND_FIRST)),
            progressed_at: now,
            heard_at: now,
            probes: (0, now),
            is_closed: false,
            calls: (phase == Phase::Opening).then(|| Calls::connect(now)),
            last_news: Vec::new(),
        };
        connection.send_again();
        connection
    }

    /// What has happened to the calls of a client since it was asked last.
    pub(crate) fn take_news(&mut self) -> Vec<News> {
        std::mem::take(self.calls.as_mut().map_or(&mut self.last_news, |calls| &mut calls.news))
    }

    /// When [`Connection::expire`] has something to do.
    pub(crate) fn deadline(&self) -> Option<Time> {
        self.resend.map(|(at, _)| at.min(self.gives_up_at())).or_else(|| self.probes_at())
    }

    fn gives_up_at(&self) -> Time {
        let Tuning { user_timeout, connect_timeout, .. } = self.tuning;
        match user_timeout {
            _ if self.phase != Phase::Open => self.progressed_at + user_timeout.unwrap_or(connect_timeout),
            Some(timeout) => self.progressed_at + timeout,
            // A peer that answers may keep its window closed for ever.
            None => self.progressed_at.max(self.heard_at) + PATIENCE,
        }
    }

    fn probes_at(&self) -> Option<Time> {
        let keepalive = self.tuning.keepalive.filter(|_| self.is_connected() && !self.is_closed)?;
        Some(if let (1.., last) = self.probes { last + keepalive.interval } else { self.heard_at + keepalive.idle })
    }

    /// Does what is due at the deadline. An open connection outlives a peer that `is_lost`, and only names it when it
    /// gives up.
    pub(crate) fn expire(&mut self, now: Time, backs_off: bool, is_lost: bool) {
        let timeout = if is_lost { Errno::HOSTUNREACH } else { Errno::TIMEDOUT };
        if let Some((_, interval)) = self.resend {
            let has_no_route = is_lost && self.phase == Phase::Opening && now >= self.progressed_at + RESOLUTION;
            if now >= self.gives_up_at() || has_no_route {
                return self.die(timeout);
            }
            let interval = (2 * interval).min(if backs_off { BACK_OFF_MAX } else { SECOND });
            self.resend = Some((now + interval, interval));
            self.send_again();
        } else if let Some(keepalive) = self.tuning.keepalive {
            let (count, _) = self.probes;
            let is_over = |timeout| count > 0 && now >= self.heard_at + timeout;
            if self.tuning.user_timeout.map_or(count >= keepalive.probes, is_over) {
                self.reset(timeout);
            } else {
                self.probes = (count + 1, now);
                self.out.push(Segment::Probe);
            }
        }
    }

    fn send_again(&mut self) {
        let (sent, is_last) = (self.outgoing.sent, self.outgoing.flow == Flow::Ending);
        match self.phase {
            Phase::Opening => self.out.push(Segment::Open),
            Phase::Accepting => {
                let window_end = self.announce();
                self.out.push(Segment::Accept { window_end });
            }
            _ if sent == 0 && !is_last => self.out.push(Segment::Probe),
            _ => self.send(0..sent, is_last),
        }
    }

    /// Up to where the incoming stream has room.
    fn window_end(&self) -> u64 {
        let Incoming { bytes, received, window_end, .. } = &self.incoming;
        (*window_end).max(received + self.tuning.receive_buffer.saturating_sub(bytes.len()) as u64)
    }

    fn announce(&mut self) -> u64 {
        self.incoming.window_end = self.window_end();
        self.incoming.window_end
    }

    /// Sends a part of the bytes that are not acknowledged. An empty part is an acknowledgement.
    fn send(&mut self, part: std::ops::Range<usize>, is_last: bool) {
        let (start, window_end) = (self.outgoing.acknowledged + part.start as u64, self.announce());
        let bytes = self.outgoing.bytes.range(part).copied().collect();
        self.out.push(Segment::Data { start, bytes, is_last, received: self.incoming.received, window_end });
    }

    /// Sends what is new and fits into the peer's window.
    fn transmit(&mut self, now: Time) {
        let Outgoing { ref bytes, sent, acknowledged, window_end, flow, .. } = self.outgoing;
        let end = bytes.len().min(window_end.saturating_sub(acknowledged) as usize).max(sent);
        let is_last = flow == Flow::Draining && end == bytes.len();
        if end > sent || is_last {
            self.send(sent..end, is_last);
            self.outgoing.sent = end;
            self.outgoing.flow = if is_last { Flow::Ending } else { flow };
        }
        if self.resend.is_none() && self.has_unacknowledged() {
            (self.resend, self.progressed_at) = (Some((now + RESEND_FIRST, RESEND_FIRST)), now);
        }
    }

    /// Whether it waits for an acknowledgement of bytes or of their end.
    pub(crate) fn has_unacknowledged(&self) -> bool {
        self.phase == Phase::Open && (!self.outgoing.bytes.is_empty() || self.outgoing.flow == Flow::Ending)
    }

    pub(crate) fn receive(&mut self, segment: Segment, now: Time) {
        (self.heard_at, self.probes.0) = (now, 0);
        match (self.phase, segment) {
            (Phase::Dead, Segment::Reset) | (Phase::Opening, Segment::Data { .. } | Segment::Probe) => {}
            (Phase::Dead, _) => self.out.push(Segment::Reset),
            (Phase::Opening, Segment::Reset) => self.die(Errno::CONNREFUSED),
            (_, Segment::Reset) if self.is_finished() => {}
            (_, Segment::Reset) => {
                let is_half_closed = self.incoming.has_ended && self.outgoing.flow == Flow::Flowing;
                self.die(if is_half_closed { Errno::PIPE } else { Errno::CONNRESET });
            }
            (Phase::Accepting, Segment::Open | Segment::Probe) => self.send_again(),
            (_, Segment::Open) => {}
            (_, Segment::Probe) => self.send(0..0, false),
            (_, Segment::Accept { window_end }) => {
                self.acknowledge(0, window_end);
                self.send(0..0, false);
            }
            (_, Segment::Data { start, bytes, is_last, received, window_end }) => {
                self.acknowledge(received, window_end);
                let is_deaf = self.is_closed || self.incoming.is_shut && self.outgoing.flow != Flow::Flowing;
                if is_deaf && !bytes.is_empty() && start + bytes.len() as u64 > self.incoming.received {
                    return self.reset(Errno::CONNRESET);
                } else if is_last || !bytes.is_empty() {
                    self.take_in(start, bytes, is_last);
                    self.send(0..0, false);
                }
                self.transmit(now);
            }
        }
    }

    fn acknowledge(&mut self, received: u64, window_end: u64) {
        if self.phase != Phase::Open {
            (self.phase, self.resend) = (Phase::Open, None);
            self.calls.iter_mut().for_each(Calls::accepted);
            self.edges += 1;
        }
        let outgoing = &mut self.outgoing;
        outgoing.window_end = outgoing.window_end.max(window_end);
        let Some(count @ 1..) = received.checked_sub(outgoing.acknowledged) else { return };
        if count as usize > outgoing.sent {
            outgoing.flow = Flow::Ended;
        }
        let count = outgoing.sent.min(count as usize);
        outgoing.bytes.drain(..count);
        (outgoing.sent, outgoing.acknowledged, self.resend) = (outgoing.sent - count, received, None);
        self.edges += u64::from(std::mem::take(&mut outgoing.was_full));
    }

    fn take_in(&mut self, start: u64, bytes: Vec<u8>, is_last: bool) {
        let incoming = &mut self.incoming;
        incoming.ahead.insert(start, (bytes, is_last));
        while let Some(entry) = incoming.ahead.first_entry().filter(|entry| *entry.key() <= incoming.received) {
            let (start, (bytes, is_last)) = entry.remove_entry();
            let Some(new) = bytes.get((incoming.received - start) as usize..) else { continue };
            incoming.bytes.extend(new);
            self.calls.iter_mut().for_each(|calls| calls.receive(new, is_last, self.heard_at));
            incoming.received += new.len() as u64 + u64::from(is_last);
            incoming.has_ended |= is_last;
            self.edges += u64::from(is_last || !new.is_empty());
        }
    }

    fn die(&mut self, error: Errno) {
        (self.phase, self.error, self.resend) = (Phase::Dead, Some(error), None);
        (self.outgoing.bytes, self.outgoing.sent) = Default::default();
        self.calls.iter_mut().for_each(|calls| calls.broke(error));
        self.edges += 1;
    }

    /// Ends the connection at once, and tells the peer.
    pub(crate) fn reset(&mut self, error: Errno) {
        if self.phase != Phase::Dead && !self.is_finished() {
            self.out.push(Segment::Reset);
            self.die(error);
        }
    }

    /// Takes as many bytes as fit. They leave as two segments if `cut` is inside of them, so the peer may read them in parts.
    pub(crate) fn write(&mut self, bytes: &[u8], cut: usize, now: Time) -> Result<usize, Errno> {
        if let Some(calls) = self.calls.as_mut().filter(|_| !bytes.is_empty()) {
            calls.write(bytes, now, self.incoming.has_ended || self.phase == Phase::Dead);
        }
        if self.phase == Phase::Dead || self.outgoing.flow != Flow::Flowing {
            return Err(self.error.take().unwrap_or(Errno::PIPE));
        }
        let count = bytes.len().min(self.tuning.send_buffer.saturating_sub(self.outgoing.bytes.len()));
        self.outgoing.was_full |= count < bytes.len();
        if self.phase != Phase::Open || count == 0 && !bytes.is_empty() {
            return Err(Errno::AGAIN);
        }
        for part in <[_; 2]>::from(bytes[..count].split_at(cut.min(count))) {
            self.outgoing.bytes.extend(part);
            self.transmit(now);
        }
        Ok(count)
    }

    pub(crate) fn read(&mut self, most: usize, peeks: bool) -> Result<Vec<u8>, Errno> {
        let incoming = &mut self.incoming;
        if incoming.bytes.is_empty() && !incoming.has_ended {
            return match self.error.take() {
                Some(error) => Err(error),
                None if self.phase == Phase::Dead || incoming.is_shut => Ok(Vec::new()),
                None => Err(Errno::AGAIN),
            };
        }
        let bytes: Vec<u8> = incoming.bytes.iter().take(most).copied().collect();
        incoming.bytes.drain(..if peeks { 0 } else { bytes.len() });
        let gained = self.window_end() - self.incoming.window_end;
        if self.phase == Phase::Open && !self.incoming.has_ended && 2 * gained >= self.tuning.receive_buffer as u64 {
            self.send(0..0, false);
        }
        Ok(bytes)
    }

    /// Reads no longer wait.
    pub(crate) fn end_reading(&mut self) {
        self.incoming.is_shut = true;
        self.edges += 1;
    }

    pub(crate) fn end_writing(&mut self, now: Time) {
        if self.phase == Phase::Open && self.outgoing.flow == Flow::Flowing {
            (self.outgoing.flow, self.outgoing.ended_first) = (Flow::Draining, !self.incoming.has_ended);
            self.edges += 1;
            self.transmit(now);
        }
    }

    /// The program closes its socket. Unread bytes make that a reset.
    pub(crate) fn close(&mut self, now: Time) {
        self.is_closed = true;
        self.last_news.extend(self.calls.take().into_iter().flat_map(|calls| calls.close(now)));
        if std::mem::take(&mut self.incoming.bytes).is_empty() && self.phase == Phase::Open {
            self.end_writing(now);
        } else {
            self.reset(Errno::CONNABORTED);
        }
    }

    /// Whether both streams have ended in order.
    fn is_finished(&self) -> bool {
        self.incoming.has_ended && self.outgoing.flow == Flow::Ended
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.phase == Phase::Open && !self.is_finished()
    }

    /// Whether `bind` sees its port in use.
    pub(crate) fn holds_port(&self, now: Time) -> bool {
        let is_recent = now < self.heard_at + AFTERMATH;
        match self.phase {
            Phase::Dead => false,
            _ if self.is_finished() => self.outgoing.ended_first && is_recent,
            _ => !self.is_closed || is_recent,
        }
    }

    pub(crate) fn statistics(&self) -> Statistics {
        let Outgoing { ref bytes, sent, acknowledged, flow, ended_first, .. } = self.outgoing;
        let state = match (self.phase, flow, self.incoming.has_ended) {
            (Phase::Opening, ..) => 2,
            (Phase::Accepting, ..) => 3,
            (Phase::Dead, ..) | (_, Flow::Ended, true) => 7,
            (_, Flow::Flowing, false) => 1,
            (_, Flow::Flowing, true) => 8,
            (_, Flow::Ended, false) => 5,
            (_, _, false) => 4,
            _ if ended_first => 11,
            _ => 9,
        };
        Statistics {
            state,
            probes: self.probes.0,
            heard_at: self.heard_at,
            acknowledged,
            received: self.incoming.received,
            unacknowledged: bytes.len(),
            unsent: bytes.len() - sent,
            unread: self.incoming.bytes.len(),
        }
    }

    pub(crate) fn ready(&self) -> u32 {
        let is_dead = self.phase == Phase::Dead;
        let reads_ended = self.incoming.has_ended || self.incoming.is_shut;
        let writes_ended = self.outgoing.flow != Flow::Flowing;
        let has_room = self.phase == Phase::Open && self.outgoing.bytes.len() < self.tuning.send_buffer;
        ready::of([
            (!self.incoming.bytes.is_empty(), ready::IN),
            (is_dead || reads_ended, ready::IN | ready::PEER_DONE),
            (is_dead || writes_ended || has_room, ready::OUT),
            (is_dead || reads_ended && writes_ended, ready::HUNG_UP),
            (self.error.is_some(), ready::ERROR),
            (!self.has_unacknowledged(), ready::DRAINED),
        ])
    }
}
