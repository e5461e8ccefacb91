//! The steps of streams: tenants with the same names, repeated and racing appends, paged reads and subscriptions.

use std::io;

use kimberlite_client::{Client, ClientConfig, ClientError};
use kimberlite_types::{Offset, StreamId, TenantId};
use kimberlite_wire::{AppendEventsRequest, PushPayload, RequestPayload, ResponsePayload};
use serde_json::json;

use crate::access::Caller;
use crate::node;
use crate::session::Session;
use crate::step::Step;
use crate::verdict::{Answer, Checked, DURABLE, Stop, TORN, accepted, check, equal, equal_lists, fits, refused};
use crate::wire::{self, Connection, request};

const NAMES: &str = "each name of each tenant is one stream";
const APPENDS: &str = "an append at the end of a stream is accepted";
const ONCE: &str = "an append at another offset, such as a repeated one, is refused";
const READS: &str = "a read returns the events from its offset, and the next offset";
const LENGTH: &str = "the length of a stream is the number of its events";
const PUSHES: &str = "a subscription delivers the events in order, within its credits";
const FOREIGN: &str = "a tenant cannot use the stream of another";
const LARGE: &str = "an event may be larger than a page";
const RANGES: &str = "a request with an empty or excessive field is answered";

/// Events that begin with their offsets, and can be compressed.
pub fn batch(step: &mut Step, first: usize, padding: usize) -> Vec<String> {
    let (count, tag) = (1 + step.below(4), step.below(256));
    (first..first + count).map(|offset| format!("{offset}/{tag}{}", ".".repeat(padding >> (offset % 2)))).collect()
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

fn create(session: &mut Session, name: &str) -> Checked<Answer<StreamId>> {
    session.announce(format!("CreateStream {name}"));
    let fields =
        json!({"name": name, "data_class": if name == "hot" { "Public" } else { "PHI" }, "placement": "Global"});
    let reply = session.insist(&request("CreateStream", &fields))?.0;
    Ok(reply.map(|response| StreamId::new(wire::fields(&response)["stream_id"].as_u64().unwrap_or_default())))
}

#[derive(Default)]
pub struct Streams(Vec<Stream>);

impl Streams {
    pub fn step(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let (tenant, name) = (session.caller.tenant, step.pick(&["hot", "hot", "hot", "cold"]));
        let place = self.0.iter().position(|it| (it.tenant, it.name) == (tenant, name)).unwrap_or(self.0.len());
        if place == self.0.len() {
            let id = accepted(NAMES, name, create(session, name)?)?;
            check(NAMES, self.0.iter().all(|it| it.id != id), || format!("tenant {tenant} got the used id {id}"))?;
            self.0.push(Stream { tenant, name, id, events: Vec::new(), may_be_torn: false });
        }
        let stream = &mut self.0[place];
        if step.one_in(8) {
            session.caller = Caller::new(tenant, "User");
        }
        match step.below(24) {
            0..8 => stream.append(session, step),
            8..10 => stream.append_together(session, step),
            10 | 11 => stream.append_elsewhere(session, step),
            12 => equal(NAMES, name, &accepted(NAMES, name, create(session, name)?)?, &stream.id),
            13 | 14 => {
                session.announce(format!("StreamInfo {name}"));
                stream.check_length(session)
            }
            15..18 => stream.subscribe(session, step),
            18 => stream.read_with_the_client(session),
            19 if session.hazards.take(FOREIGN) => stream.trespass(session, step),
            _ => stream.check_page(session, step),
        }
    }

    pub fn check_contents(&self, session: &mut Session) -> Checked {
        self.0
            .iter()
            .try_for_each(|stream| stream.check_durability(session).and_then(|()| stream.check_length(session)))
    }

    pub fn check_recovery(&self, session: &mut Session) -> Checked {
        self.0.iter().try_for_each(|stream| stream.check_last_events(session))?;
        for may_be_torn in [false, true] {
            self.0.iter().filter(|it| it.may_be_torn == may_be_torn).try_for_each(|it| it.check_durability(session))?;
        }
        self.0.iter().find(|it| it.name == "hot" && !it.may_be_torn).map_or(Ok(()), |it| it.go_on(session))
    }
}

struct Stream {
    tenant: u64,
    name: &'static str,
    id: StreamId,
    /// The acknowledged events.
    events: Vec<String>,
    /// A fault has interrupted an append.
    may_be_torn: bool,
}

impl Stream {
    fn appending(&self, session: &Session, events: &[String], at: usize) -> RequestPayload {
        let bytes: usize = events.iter().map(String::len).sum();
        session.announce(format!("append {} events of {bytes} bytes to {} at {at}", events.len(), self.name));
        let events = events.iter().cloned().map(Into::into).collect();
        RequestPayload::AppendEvents(AppendEventsRequest { stream_id: self.id, events, expected_offset: offset(at) })
    }

    fn reading(&self, from: usize, bytes_max: u64) -> RequestPayload {
        request("ReadEvents", &json!({"stream_id": self.id, "from_offset": from, "max_bytes": bytes_max}))
    }

    /// The expected offset makes an append idempotent, so it is repeated after any fault.
    fn append(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let end = self.events.len();
        let events = match step.below(32) {
            31 if session.hazards.take(LARGE) => batch(step, end, 10_000),
            30 if session.hazards.take(RANGES) => return session.insist(&self.appending(session, &[], end)).map(drop),
            29 if end < 100 => (end..end + 70).map(|offset| offset.to_string()).collect(),
            24..29 if end < 100 => (0..3).flat_map(|_| batch(step, end, 700)).collect(),
            size => batch(step, end, size * 4),
        };
        let (request, words) = (self.appending(session, &events, end), format!("an append to {} at {end}", self.id));
        let (reply, is_repeated) = session.insist(&request)?;
        self.may_be_torn |= is_repeated;
        if is_repeated && reply.as_ref().is_err_and(|error| error.contains("offset mismatch")) {
            equal_lists(APPENDS, &words, &accepted(APPENDS, &words, self.read(session, end, u64::MAX)?)?.0, &events)?;
        } else {
            let expected = json!({"first_offset": end, "count": events.len()});
            fits(APPENDS, &words, &wire::fields(&accepted(APPENDS, &words, reply)?), &expected)?;
        }
        self.events.extend(events);
        if step.one_in(8) { refused(ONCE, &words, &session.insist(&request)?.0) } else { Ok(()) }
    }

    /// Of the appends at one offset on several connections, one wins. On one connection, consecutive ones all do.
    fn append_together(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let (end, is_race) = (self.events.len(), step.one_in(2));
        let events: Vec<_> = (0..2 + step.below(2)).map(|number| format!("{end}+{number}")).collect();
        let append = |number: usize| {
            let (connection, at) = if is_race { (number, end) } else { (0, end + number) };
            (Caller { connection, ..session.caller }, self.appending(session, &events[number..=number], at))
        };
        let requests: Vec<_> = (0..events.len()).map(append).collect();
        let cut = step.below(64);
        let (replies, is_repeated) = session.repeat(|session| session.exchange(&requests, true, cut))?;
        self.may_be_torn |= is_repeated;
        let (added, _) = accepted(APPENDS, "the new events", self.read(session, end, u64::MAX)?)?;
        let won =
            events.iter().zip(&replies).filter(|(event, reply)| reply.is_ok() || is_repeated && added.contains(event));
        equal_lists(ONCE, "appends in flight", &added, &won.map(|it| it.0.clone()).collect::<Vec<_>>())?;
        if added.is_empty() {
            replies.into_iter().try_for_each(|reply| accepted(APPENDS, "appends in flight", reply).map(drop))?;
        }
        equal(ONCE, "the number of accepted appends", &added.len(), &if is_race { 1 } else { events.len() })?;
        self.events.extend(added);
        Ok(())
    }

    fn append_elsewhere(&self, session: &mut Session, step: &mut Step) -> Checked {
        let end = self.events.len();
        let at = step.pick(&[end + 1, end.wrapping_sub(1), usize::from(end == 0), usize::MAX]);
        let (reply, _) = session.insist(&self.appending(session, &batch(step, 0, 0), at))?;
        refused(ONCE, &format!("an append at {at} of {end}"), &reply)
    }

    /// The caller names its own tenant, and the id of the owner's stream.
    fn trespass(&self, session: &mut Session, step: &mut Step) -> Checked {
        let request = match step.below(3) {
            0 => self.reading(0, 1),
            1 => request("StreamInfo", &json!({"stream_id": self.id})),
            _ => self.appending(session, &batch(step, 0, 0), self.events.len()),
        };
        session.announce(format!("another tenant sends {request:?}"));
        refused(FOREIGN, &wire::kind(&request), &session.read_as(Caller::new(self.tenant + 1, "User"), &request)?)
    }

    fn check_length(&self, session: &mut Session) -> Checked {
        let reply = session.read(&request("StreamInfo", &json!({"stream_id": self.id})))?;
        let seen = wire::fields(&accepted(LENGTH, self.name, reply)?);
        fits(LENGTH, self.name, &seen, &json!({"length": self.events.len()}))?;
        let missing = request("StreamInfo", &json!({"stream_id": u64::from(self.id) + (1 << 30)}));
        refused(LENGTH, "a missing stream", &session.read(&missing)?)
    }

    fn read(
        &self,
        session: &mut Session,
        from: usize,
        bytes_max: u64,
    ) -> Checked<Answer<(Vec<String>, Option<Offset>)>> {
        if session.caller.tenant != self.tenant {
            session.caller = Caller::new(self.tenant, "Admin");
        }
        Ok(session.read(&self.reading(from, bytes_max))?.and_then(|response| match response {
            ResponsePayload::ReadEvents(page) => Ok((texts(&page.events), page.next_offset)),
            other => Err(format!("{other:?} is no page")),
        }))
    }

    fn check_page(&self, session: &mut Session, step: &mut Step) -> Checked {
        let from = step.place(self.events.len() + 2);
        let exact = self.events.get(from).map_or(0, String::len) as u64;
        let bytes_max = step.pick(&[u64::MAX, 1, exact, exact + 1, 100, 1000, 0]);
        let words = format!("read {bytes_max} bytes of {} from {from}", self.name);
        session.announce(&words);
        let (seen, next) = accepted(READS, &words, self.read(session, from, bytes_max)?)?;
        equal_lists(READS, &words, &seen, &page(self.events.iter().skip(from).cloned(), bytes_max, String::len))?;
        equal(READS, &words, &next, &(!seen.is_empty()).then_some(offset(from + seen.len())))
    }

    fn read_with_the_client(&self, session: &mut Session) -> Checked {
        session.announce(format!("read {} with the client library", self.name));
        let read = |session: &mut Session| {
            let (auth_token, read_timeout) = (Some(node::token(self.tenant, "User")), Some(wire::TIMEOUT));
            let config = ClientConfig { auth_token, read_timeout, auto_reconnect: false, ..ClientConfig::default() };
            let client = Client::connect((session.host, node::PORT), TenantId::new(self.tenant), config);
            match client.and_then(|mut client| client.read_events(self.id, Offset::ZERO, 1 << 14)) {
                Err(error @ (ClientError::Connection(_) | ClientError::Timeout | ClientError::NotConnected)) => {
                    Err(io::Error::other(error))
                }
                answer => Ok(answer.map_err(|error| error.to_string())),
            }
        };
        let (answer, _) = session.repeat(|session| session.attempt(&[], false, read))?;
        // A new connection does not show that the node has restarted.
        session.now()?;
        let expected = page(self.events.iter().cloned(), 1 << 14, String::len);
        equal_lists(READS, self.name, &texts(&accepted(READS, self.name, answer)?.events), &expected)
    }

    /// An interrupted append may have left more than the acknowledged events.
    fn check_durability(&self, session: &mut Session) -> Checked {
        let (words, answer) = (format!("a read of {}", self.id), self.read(session, 0, u64::MAX)?);
        let is_of_a_record = answer.as_ref().is_err_and(|error| error.starts_with("StorageError"));
        let (mut seen, _) = accepted(if self.may_be_torn && is_of_a_record { TORN } else { DURABLE }, &words, answer)?;
        if session.troubles.restart {
            seen.truncate(self.events.len());
        }
        equal_lists(DURABLE, &words, &seen, &self.events)
    }

    /// Damage may fail a read of the whole stream. Whatever a shorter read returns still has to be right.
    fn check_last_events(&self, session: &mut Session) -> Checked {
        for from in (0..self.events.len()).rev().take(6) {
            if let Ok((seen, _)) = self.read(session, from, 1)? {
                equal_lists(DURABLE, &format!("event {from} of {}", self.id), &seen, &self.events[from..=from])?;
            }
        }
        Ok(())
    }

    /// Appends where the restarted server says that the stream ends. Wherever that is, it must not cost any event.
    fn go_on(&self, session: &mut Session) -> Checked {
        session.caller = Caller::new(self.tenant, "Admin");
        if create(session, self.name)? != Ok(self.id) {
            return Ok(());
        }
        let info = session.read(&request("StreamInfo", &json!({"stream_id": self.id})))?.ok();
        let end = info.and_then(|it| serde_json::from_value(wire::fields(&it)["length"].take()).ok()).unwrap_or(0);
        if let (Ok(_), false) = session.insist(&self.appending(session, &["again".into()], end))? {
            self.check_durability(session)?;
        }
        Ok(())
    }

    /// Subscribes, and then appends or grants credits a few times. Starts over after a fault.
    fn subscribe(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let (caller, from) = (Caller { connection: 9, ..session.caller }, step.place(self.events.len() + 1));
        let credits = step.pick(&[1, 0, 2, 5, 100]);
        let turns: Vec<_> = (0..step.below(4)).map(|_| (step.below(3), step.stretch(8))).collect();
        let fields = json!({"stream_id": self.id, "from_offset": from, "initial_credits": credits});
        session.announce(format!("Subscribe {fields}"));
        session.intrude(&request("Subscribe", &fields), false)?;
        for _ in 0..3 {
            let mut subscription = Subscription { caller, id: 0, next: from, end: from + credits };
            let result = subscription.follow(session, self, &request("Subscribe", &fields), &turns);
            session.hang_up(caller);
            if !matches!(result, Err(Stop::Interrupted)) {
                return result;
            }
            // Outlasts any fault.
            std::thread::sleep(wire::TIMEOUT);
        }
        accepted(PUSHES, "a subscription", Err("it ends or stalls each time".into()))
    }
}

struct Subscription {
    caller: Caller,
    id: u64,
    next: usize,
    /// The offset at which its credits end.
    end: usize,
}

impl Subscription {
    fn follow(
        &mut self,
        session: &mut Session,
        stream: &mut Stream,
        start: &RequestPayload,
        turns: &[(usize, Vec<u8>)],
    ) -> Checked {
        let (caller, tenant) = (self.caller, stream.tenant);
        let reply = session.attempt(&[caller], false, |session| session.connection(caller).ask(tenant, start))?;
        let opened = wire::fields(&accepted(PUSHES, "Subscribe", reply.ok_or(Stop::Interrupted)?)?);
        fits(PUSHES, "Subscribe", &opened, &json!({"start_offset": self.next, "credits": self.end - self.next}))?;
        self.id = opened["subscription_id"].as_u64().unwrap_or_default();
        self.receive(session, stream)?;
        for (credits, bytes) in turns {
            if *credits == 0 {
                stream.append(session, &mut Step::new(bytes))?;
            } else {
                self.end += credits;
                let seen = accepted(PUSHES, "a grant", self.ask(session, "SubscribeCredit", *credits)?)?;
                fits(PUSHES, "a grant", &wire::fields(&seen), &json!({"credits_remaining": self.end - self.next}))?;
            }
            self.receive(session, stream)?;
        }
        accepted(PUSHES, "Unsubscribe", self.ask(session, "Unsubscribe", 0)?)?;
        refused(PUSHES, "a grant after the end", &self.ask(session, "SubscribeCredit", 1)?)?;
        let expected = json!([{"SubscriptionClosed": {"subscription_id": self.id, "reason": "ClientCancelled"}}]);
        fits(PUSHES, "the last pushes", &json!(session.connection(caller).pushes), &expected)
    }

    /// The subscription ends with its connection, and if the server fails to read the stream.
    fn on_connection<T>(
        &self,
        session: &mut Session,
        action: impl FnOnce(&mut Connection) -> io::Result<Answer<T>>,
    ) -> Checked<Answer<T>> {
        if !session.is_connected(self.caller) {
            return Err(Stop::Interrupted);
        }
        let answer =
            session.attempt(&[], false, |session| action(session.connection(self.caller)))?.ok_or(Stop::Interrupted)?;
        let has_failed = |push: &PushPayload| matches!(push, PushPayload::SubscriptionClosed { reason, .. } if wire::kind(reason) == "StreamDeleted");
        if session.connection(self.caller).pushes.iter().any(has_failed) { Err(Stop::Interrupted) } else { Ok(answer) }
    }

    fn ask(&self, session: &mut Session, kind: &str, credits: usize) -> Checked<wire::Reply> {
        let request = request(kind, &json!({"subscription_id": self.id, "additional_credits": credits}));
        session.announce(format!("{request:?}"));
        self.on_connection(session, |connection| connection.ask(self.caller.tenant, &request))
    }

    /// Waits for all events that are due.
    fn receive(&mut self, session: &mut Session, stream: &Stream) -> Checked {
        let due = &stream.events[..self.end.min(stream.events.len())];
        while self.next < due.len() {
            let wait =
                |it: &mut Connection| if it.pushes.is_empty() { it.receive().map(|_| Ok(())) } else { Ok(Ok(())) };
            accepted(PUSHES, "a push", self.on_connection(session, wait)?)?;
            let push = session.connection(self.caller).pushes.pop_front();
            let Some(PushPayload::SubscriptionEvents { subscription_id, start_offset, events, credits_remaining }) =
                push
            else {
                return check(PUSHES, false, || format!("expected events, got {push:?}"));
            };
            let expected: Vec<_> = due[self.next..].iter().take(events.len().max(1)).cloned().collect();
            equal_lists(PUSHES, "a push", &texts(&events), &expected)?;
            let head = (self.id, offset(self.next), self.end - self.next - events.len());
            equal(PUSHES, "a push", &(subscription_id, start_offset, credits_remaining as usize), &head)?;
            self.next += events.len();
        }
        Ok(())
    }
}
