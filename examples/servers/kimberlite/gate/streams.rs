//! The workload for streams: several tenants with the same names, repeated appends, paged reads and subscriptions.

use kimberlite_client::{Client, ClientError, PushPayload};
use kimberlite_types::{DataClass, Offset, StreamId};

use crate::access;
use crate::session::{Session, admin, think};
use crate::verdict::{Checked, DURABLE, accepted, check, equal, equal_lists, refused};

const STEPS: usize = 120;
const NAMES: &str = "each name of each tenant is one stream";
const APPENDS: &str = "an append at the end of a stream is accepted";
const ONCE: &str = "an append at another offset, such as a repeated one, is refused";
const READS: &str = "a read returns the events from its offset, and the next offset";
const LENGTH: &str = "the length of a stream is the number of its events";
const PUSHES: &str = "a subscription delivers the events in order, within its credits";

/// A few events. Each is unique, and can be compressed.
pub fn batch(padding_max: usize) -> Vec<String> {
    let event = |_| format!("{:08x}{}", fastrand::u32(..), ".".repeat(fastrand::usize(..padding_max)));
    (0..fastrand::usize(1..=4)).map(event).collect()
}

/// A page ends with the event that reaches its size.
pub fn page<T>(events: impl Iterator<Item = T>, bytes_max: u64, size: fn(&T) -> usize) -> Vec<T> {
    let mut bytes = 0;
    let has_room = |event: &T| {
        let before = bytes;
        bytes += size(event) as u64;
        before < bytes_max
    };
    events.take_while(has_room).collect()
}

fn texts(events: &[Vec<u8>]) -> Vec<String> {
    events.iter().map(|event| String::from_utf8_lossy(event).into_owned()).collect()
}

fn offset(place: usize) -> Offset {
    Offset::new(place as u64)
}

struct Stream {
    tenant: u64,
    name: &'static str,
    id: StreamId,
    /// The acknowledged events.
    events: Vec<String>,
}

pub fn run(session: &mut Session) -> Checked {
    let mut streams = Vec::new();
    let result = work(session, &mut streams);
    // A server that does not go on after a restart may have lost events as well, which is worse.
    if session.troubles.restart {
        streams.iter().try_for_each(|stream| stream.check_last_events(session))?;
    }
    if result.is_ok() || session.troubles.restart {
        streams.iter().try_for_each(|stream| stream.check_durability(session))?;
    }
    result?;
    let Stream { tenant, id, events, .. } = &streams[0];
    access::check_tokens(session, *tenant, *id, offset(events.len()))?;
    // Last and seldom, since the published server fails it.
    if fastrand::u8(..8) == 0 {
        access::check_foreign_stream(session, *tenant, *id, offset(events.len()))?;
    }
    Ok(())
}

fn work(session: &mut Session, streams: &mut Vec<Stream>) -> Checked {
    let tenants = fastrand::u64(2..=3);
    for _ in 0..STEPS {
        think();
        let (tenant, name) = (fastrand::u64(1..=tenants), if fastrand::u8(..4) == 0 { "cold" } else { "hot" });
        let Some(stream) = streams.iter_mut().find(|it| (it.tenant, it.name) == (tenant, name)) else {
            let id = create(session, tenant, name)?;
            check(NAMES, streams.iter().all(|it| it.id != id), || format!("tenant {tenant} got the used id {id}"))?;
            streams.push(Stream { tenant, name, id, events: Vec::new() });
            continue;
        };
        match fastrand::u8(..20) {
            0..10 => stream.append(session)?,
            10 => stream.append_elsewhere(session)?,
            11 => equal(NAMES, name, &create(session, tenant, name)?, &stream.id)?,
            12 => {
                let length = session.read(admin(tenant), |client| client.stream_length(stream.id))?;
                equal(LENGTH, name, &accepted(LENGTH, name, length)?, &(stream.events.len() as u64))?;
            }
            13 if !stream.events.is_empty() => stream.subscribe(session)?,
            _ => stream.check_page(session, fastrand::usize(..=stream.events.len()), fastrand::u64(1..2000))?,
        }
    }
    Ok(())
}

fn create(session: &mut Session, tenant: u64, name: &str) -> Checked<StreamId> {
    accepted(NAMES, name, session.insist(admin(tenant), |client| client.create_stream(name, DataClass::Public))?.0)
}

impl Stream {
    fn appending(&self, events: &[String], at: usize) -> impl Fn(&mut Client) -> Result<Offset, ClientError> + use<> {
        let (id, events): (_, Vec<Vec<u8>>) = (self.id, events.iter().cloned().map(Into::into).collect());
        move |client| client.append(id, events.clone(), offset(at))
    }

    /// The expected offset makes an append idempotent, so it is repeated after any fault.
    fn append(&mut self, session: &mut Session) -> Checked {
        let (events, end) = (batch(200), self.events.len());
        let (request, words) = (self.appending(&events, end), format!("an append to {} at {end}", self.id));
        match session.insist(admin(self.tenant), &request)? {
            (Err(error), true) if error.contains("offset mismatch") => {
                equal_lists(APPENDS, &words, &self.read(session, APPENDS, end, u64::MAX)?.0, &events)?;
            }
            (answer, _) => equal(APPENDS, &words, &accepted(APPENDS, &words, answer)?, &offset(end))?,
        }
        self.events.extend(events);
        if fastrand::u8(..8) == 0 {
            refused(ONCE, &words, &session.insist(admin(self.tenant), request)?.0)?;
        }
        Ok(())
    }

    fn append_elsewhere(&self, session: &mut Session) -> Checked {
        let end = self.events.len();
        let at = if end > 0 && fastrand::bool() { fastrand::usize(..end) } else { end + 1 };
        let (answer, _) = session.insist(admin(self.tenant), self.appending(&batch(1), at))?;
        refused(ONCE, &format!("an append at {at} of {end}"), &answer)
    }

    fn read(
        &self,
        session: &mut Session,
        rule: &'static str,
        from: usize,
        bytes_max: u64,
    ) -> Checked<(Vec<String>, Option<Offset>)> {
        let answer = session.read(admin(self.tenant), |client| client.read_events(self.id, offset(from), bytes_max))?;
        accepted(rule, &format!("a read of {}", self.id), answer).map(|page| (texts(&page.events), page.next_offset))
    }

    fn check_page(&self, session: &mut Session, from: usize, bytes_max: u64) -> Checked {
        let (seen, next) = self.read(session, READS, from, bytes_max)?;
        let words = format!("{bytes_max} bytes of {} from {from}", self.id);
        equal_lists(READS, &words, &seen, &page(self.events[from..].iter().cloned(), bytes_max, String::len))?;
        equal(READS, &words, &next, &(!seen.is_empty()).then_some(offset(from + seen.len())))
    }

    /// Asks for exactly the acknowledged events, since an interrupted append may have left more.
    fn check_durability(&self, session: &mut Session) -> Checked {
        let (seen, _) = self.read(session, DURABLE, 0, self.events.iter().map(|event| event.len() as u64).sum())?;
        equal_lists(DURABLE, &format!("a read of {}", self.id), &seen, &self.events)
    }

    /// Damage may fail a read of the whole stream. Whatever a shorter read returns still has to be right.
    fn check_last_events(&self, session: &mut Session) -> Checked {
        for from in (0..self.events.len()).rev().take(12) {
            if let Ok(page) = session.read(admin(self.tenant), |client| client.read_events(self.id, offset(from), 1))? {
                let words = format!("event {from} of {}", self.id);
                equal_lists(DURABLE, &words, &texts(&page.events), &self.events[from..=from])?;
            }
        }
        Ok(())
    }

    fn subscribe(&self, session: &mut Session) -> Checked {
        let from = fastrand::usize(..self.events.len());
        let expected: Vec<_> = (from as u64..).zip(self.events[from..].iter().cloned()).take(6).collect();
        let answer = session.read(admin(self.tenant), |client| {
            let (id, mut seen) = (client.subscribe(self.id, offset(from), 2, None)?.subscription_id, Vec::new());
            while seen.len() < expected.len() {
                // The server closes a subscription if a read fails, and does not say why.
                let Some(PushPayload::SubscriptionEvents { start_offset, events, credits_remaining, .. }) =
                    client.next_push()?.map(|push| push.payload)
                else {
                    client.read_events(self.id, offset(from), u64::MAX)?;
                    return Err(ClientError::NotConnected);
                };
                seen.extend((start_offset.as_u64()..).zip(texts(&events)));
                if credits_remaining == 0 && seen.len() < expected.len() {
                    client.grant_credits(id, 2)?;
                }
            }
            Ok(seen)
        })?;
        session.disconnect();
        let words = format!("a subscription to {} from {from}", self.id);
        equal_lists(PUSHES, &words, &accepted(PUSHES, &words, answer)?, &expected)
    }
}
