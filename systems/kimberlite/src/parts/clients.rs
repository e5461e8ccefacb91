//! The crate's client sessions, as their documentation wants them used: a request is recorded when it enters the log, and
//! committed when it is executed; a view change discards what is only recorded.
//!
//! The module has the last word on whether a request was executed before. This host adds what the module leaves to it: the
//! answers, the registrations, and which requests are in the log.

use std::collections::{BTreeMap, BTreeSet};

use kimberlite_types::Timestamp;
use kimberlite_vsr::{ClientSessions, ClientSessionsConfig, OpNumber};
use sim::{Answer, ClientId, Request};
use vsr::bugs::Bugs;
use vsr::log::entry::Reader;
use vsr::parts::{ClientTable, SessionStatus, Turn};

use crate::command::session;

/// The crate's client sessions in one replica.
#[derive(Clone, Debug)]
pub struct Clients {
    max: u16,
    sessions: ClientSessions,
    /// The newest executed request of each session, in the order of execution.
    executed: Vec<(Request, u64, Answer)>,
    /// The newest registration of each client, and the session that it got.
    registered: BTreeMap<ClientId, (u32, u32)>,
    /// The requests in the log that are not executed yet. Those of a client's earlier sessions may be among them.
    logged: BTreeSet<(ClientId, u32, u32)>,
    /// The last executed request of each session that the module has evicted. It serves only a diagnosis, so no checkpoint has it.
    evicted: BTreeMap<(ClientId, u32), u32>,
    /// The executed requests that the module has refused to record. They too serve only a diagnosis.
    unrecorded: BTreeSet<(ClientId, u32, u32)>,
}

fn name(request: &Request) -> (ClientId, u32, u32) {
    (request.client, request.session, request.number)
}

impl Clients {
    /// Whether the module takes the request for one that was executed before. It says so when a request is recorded.
    fn is_old(&self, request: &Request) -> bool {
        let next = OpNumber::new(u64::MAX);
        self.sessions.clone().record_uncommitted(session(request), request.number.into(), next).is_err()
    }

    /// Whether the module has refused the last executed request of a session. The state of another replica may have it.
    fn lacks_a_request(&self) -> bool {
        self.unrecorded.iter().any(|&(client, session, number)| {
            let is_later = |it: &Request| (it.client, it.session) == (client, session) && it.number >= number;
            !self.executed.iter().any(|(it, ..)| is_later(it))
                && self.evicted.get(&(client, session)).is_none_or(|last| *last < number)
        })
    }
}

impl ClientTable for Clients {
    fn new(max: u16, _: Bugs) -> Self {
        let max_sessions = if max == 0 { ClientSessionsConfig::default().max_sessions } else { max.into() };
        Clients {
            max,
            sessions: ClientSessions::new(ClientSessionsConfig { max_sessions }),
            executed: Vec::new(),
            registered: BTreeMap::new(),
            logged: BTreeSet::new(),
            evicted: BTreeMap::new(),
            unrecorded: BTreeSet::new(),
        }
    }

    fn encode(&self, into: &mut Vec<u8>, _: bool) {
        if self.lacks_a_request() {
            // Finding 10.
            properties::suspect("a checkpoint lacks an executed request that its session has not recorded");
        }
        into.extend((self.executed.len() as u32).to_le_bytes());
        for (request, op, answer) in &self.executed {
            for word in [request.client.0.into(), request.session, request.number] {
                into.extend(word.to_le_bytes());
            }
            for word in [*op, answer.position, answer.version, answer.value] {
                into.extend(word.to_le_bytes());
            }
        }
        into.extend((self.registered.len() as u32).to_le_bytes());
        for (client, (number, session)) in &self.registered {
            for word in [client.0.into(), *number, *session] {
                into.extend(word.to_le_bytes());
            }
        }
    }

    fn decode(&self, from: &mut Reader<'_>) -> Option<Self> {
        let mut clients = Clients::new(self.max, Bugs::default());
        for _ in 0..from.try_u32()? {
            let client = ClientId(u16::try_from(from.try_u32()?).ok()?);
            let request = Request { client, session: from.try_u32()?, number: from.try_u32()?, payload: [].into() };
            let (op, position) = (from.try_u64()?, from.try_u64()?);
            let answer = Answer { position, version: from.try_u64()?, value: from.try_u64()? };
            clients.execute(&request, answer, op);
        }
        for _ in 0..from.try_u32()? {
            let client = ClientId(u16::try_from(from.try_u32()?).ok()?);
            clients.registered.insert(client, (from.try_u32()?, from.try_u32()?));
        }
        Some(clients)
    }

    fn is_registration(&self, request: &Request) -> bool {
        self.max > 0 && request.session == 0
    }

    fn session_status(&self, request: &Request, _: u64) -> SessionStatus {
        let is_logged = self.logged.contains(&name(request));
        if self.is_registration(request) {
            return match self.registered.get(&request.client) {
                Some((number, session)) if *number == request.number => {
                    SessionStatus::Executed(Answer { position: (*session).into(), ..Answer::default() })
                }
                Some((number, _)) if *number > request.number => SessionStatus::Stale,
                _ if is_logged => SessionStatus::Logged,
                _ => SessionStatus::New,
            };
        }
        if let Some(known) = self.sessions.check_duplicate(session(request), request.number.into()) {
            let executed = self.executed.iter().find(|(_, op, _)| *op == known.committed_op.as_u64());
            return SessionStatus::Executed(executed.map_or(Answer::default(), |(.., answer)| *answer));
        }
        if is_logged {
            SessionStatus::Logged
        } else if self.is_old(request) {
            SessionStatus::Stale
        } else {
            if self.evicted.get(&(request.client, request.session)).is_some_and(|last| *last >= request.number) {
                // Finding 26 in results/findings/kimberlite-vsr-0.9.1.md.
                properties::suspect("an executed request of an evicted session counts as new");
            } else if self.unrecorded.contains(&name(request)) {
                // Finding 10.
                properties::suspect("an executed request that its session has not recorded counts as new");
            }
            SessionStatus::New
        }
    }

    fn log(&mut self, request: &Request, op: u64) {
        self.logged.insert(name(request));
        if !self.is_registration(request) {
            let _ = self.sessions.record_uncommitted(session(request), request.number.into(), OpNumber::new(op));
        }
    }

    fn forget_logged(&mut self) {
        self.logged.clear();
        self.sessions.discard_uncommitted();
    }

    fn turn(&self, request: &Request) -> Turn {
        if self.is_registration(request) {
            let known = self.registered.get(&request.client);
            return if known.is_some_and(|(number, _)| *number >= request.number) {
                Turn::Repeated
            } else {
                Turn::Register
            };
        }
        if self.is_old(request) { Turn::Repeated } else { Turn::Execute }
    }

    fn execute(&mut self, request: &Request, answer: Answer, op: u64) {
        let id = session(request);
        let (at, number) = (OpNumber::new(op), u64::from(request.number));
        if self.sessions.commit_request(id, number, at, at, Vec::new(), Timestamp::from_nanos(op)).is_err() {
            self.unrecorded.insert(name(request));
        }
        self.executed.push((request.clone(), op, answer));
        let sessions = &self.sessions;
        let is_forgotten = |known: &Request| sessions.check_duplicate(session(known), known.number.into()).is_none();
        for (known, ..) in self.executed.extract_if(.., |(known, ..)| is_forgotten(known)) {
            // The same session has only replaced its last request.
            if session(&known) != id {
                self.evicted.insert((known.client, known.session), known.number);
            }
        }
        self.logged.remove(&name(request));
    }

    fn register(&mut self, request: &Request, op: u64) -> Option<(ClientId, u32)> {
        self.registered.insert(request.client, (request.number, u32::try_from(op).unwrap_or(u32::MAX)));
        self.logged.remove(&name(request));
        None
    }
}
