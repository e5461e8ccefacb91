//! The test's connections. Tells an answer from the effect of a fault, and waits for the node to come back.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::net::{IpAddr, TcpStream};
use std::thread::sleep;
use std::time::Duration;

use kimberlite_wire::{PROTOCOL_VERSION, RequestPayload};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::access::{self, Caller};
use crate::hazards::Hazards;
use crate::node::{self, Moment, SideRequest};
use crate::step::announce;
use crate::verdict::{ANSWERS, Answer, Checked, Stop, Troubles, accepted, check, fits, refused_with};
use crate::wire::{self, Connection, Reply};

/// The pauses after so many failures in a row add up to more than a minute.
const FAILURES_MAX: u32 = 32;
/// So many timeouts in a row, without a restart, outlast all faults.
const TIMEOUTS_MAX: u32 = 3;
/// `EINTR`, `EIO`, `ENOMEM`, `ENFILE`, `EMFILE`, `ENOSPC`, `EROFS` and `EDQUOT`. No fault causes another error of a file.
const FAULTS: [u8; 8] = [4, 5, 12, 23, 24, 28, 30, 122];
const FRAMES: &str = "the server sends valid frames, and answers in order";

fn is_of_a_fault(error: &str) -> bool {
    FAULTS.iter().any(|number| error.contains(&format!("(os error {number})")))
}

pub struct Session {
    pub host: IpAddr,
    /// Who sends the requests of this step.
    pub caller: Caller,
    pub intruder: Option<Caller>,
    pub hazards: Hazards,
    pub troubles: Troubles,
    /// When the node was last asked for its position and its time.
    pub moment: Moment,
    pub has_clock_jumped: bool,
    /// How many names the run has made up.
    pub names: u64,
    connections: BTreeMap<Caller, Connection>,
    side: Option<BufReader<TcpStream>>,
    pub incarnation: Option<u64>,
    has_lost_write: bool,
    failures: u32,
    timeouts: u32,
}

impl Session {
    pub fn new(host: IpAddr, hazards: Hazards) -> Session {
        Session {
            host,
            caller: Caller::new(1, "Admin"),
            intruder: None,
            hazards,
            troubles: Troubles::default(),
            moment: Moment::default(),
            has_clock_jumped: false,
            names: 0,
            connections: BTreeMap::new(),
            side: None,
            incarnation: None,
            has_lost_write: false,
            failures: 0,
            timeouts: 0,
        }
    }

    pub fn begin_step(&mut self, tenant: u64, connection: usize) -> Checked {
        self.caller = Caller { connection, ..Caller::new(tenant, "Admin") };
        self.hazards.taken = None;
        self.now().map(drop)
    }

    pub fn announce(&self, words: impl Display) {
        announce(format!("tenant {}: {words}", self.caller.tenant));
    }

    pub fn now(&mut self) -> Checked<Moment> {
        let now: Moment =
            accepted(ANSWERS, "the request for the position is refused", self.read_aside(&SideRequest::Now)?)?;
        self.has_clock_jumped |= self.moment.start != 0 && now.start.abs_diff(self.moment.start) > 100_000;
        self.moment = now;
        Ok(now)
    }

    /// Tries something once. `None` if a fault leaves its outcome unknown.
    pub fn attempt<T>(
        &mut self,
        callers: &[Caller],
        is_write: bool,
        action: impl FnOnce(&mut Session) -> io::Result<Answer<T>>,
    ) -> Checked<Option<Answer<T>>> {
        while self.side.is_none() || callers.iter().any(|caller| !self.connections.contains_key(caller)) {
            if let Err(error) = self.connect(callers) {
                self.disconnect();
                self.back_off("a new connection gets no answer", error.to_string())?;
            }
        }
        let (what, error) = match action(self) {
            Ok(Err(error)) if is_of_a_fault(&error) => {
                self.troubles.failed_write |= is_write;
                ("a request still fails after the faults".into(), error)
            }
            Ok(answer) => {
                (self.failures, self.timeouts) = (0, 0);
                return Ok(Some(answer));
            }
            Err(error) => {
                check(FRAMES, error.kind() != ErrorKind::InvalidData, || error.to_string())?;
                self.timeouts += u32::from(error.kind() == ErrorKind::WouldBlock);
                self.has_lost_write |= is_write;
                let kind = self.connections.values().find_map(Connection::unanswered);
                let request =
                    kind.map_or("a subscription or the side port".into(), |kind| format!("the request {kind}"));
                self.disconnect();
                (format!("{request} gets no answer"), error.to_string())
            }
        };
        self.back_off(&what, error).map(|()| None)
    }

    /// Repeats an attempt until it is answered. Also returns whether it was repeated.
    pub fn repeat<T>(&mut self, mut attempt: impl FnMut(&mut Session) -> Checked<Option<T>>) -> Checked<(T, bool)> {
        let mut is_repeated = false;
        loop {
            match attempt(self)? {
                Some(answer) => return Ok((answer, is_repeated)),
                None => is_repeated = true,
            }
        }
    }

    /// Sends all requests before it reads a response. Each connection pauses after `cut` bytes, unless that is 0.
    pub fn exchange(
        &mut self,
        requests: &[(Caller, RequestPayload)],
        is_write: bool,
        cut: usize,
    ) -> Checked<Option<Vec<Reply>>> {
        let callers: Vec<_> = requests.iter().map(|(caller, _)| *caller).collect();
        let answer = self.attempt(&callers, is_write, |session| {
            let mut unsent = BTreeMap::<_, Vec<u8>>::new();
            for (caller, request) in requests {
                let mut bytes = session.connection(*caller).encode(caller.tenant, &caller.actor(), request);
                unsent.entry(*caller).or_default().append(&mut bytes);
            }
            for (caller, bytes) in unsent.iter().filter(|_| cut > 0) {
                session.connection(*caller).stream.write_all(&bytes[..cut % bytes.len()])?;
                sleep(Duration::from_millis(5));
            }
            for (caller, bytes) in unsent {
                session.connection(caller).stream.write_all(&bytes[cut % bytes.len()..])?;
            }
            let replies: Vec<_> = callers.iter().map(|it| session.connection(*it).reply()).collect::<Result<_, _>>()?;
            let fault = replies.iter().find_map(|reply| reply.as_ref().err().filter(|it| is_of_a_fault(it)).cloned());
            Ok(fault.map_or(Ok(replies), Err))
        })?;
        Ok(answer.and_then(Result::ok))
    }

    fn send(&mut self, caller: Caller, request: &RequestPayload, is_write: bool) -> Checked<Option<Reply>> {
        Ok(self.exchange(&[(caller, request.clone())], is_write, 0)?.and_then(|mut replies| replies.pop()))
    }

    pub fn intrude(&mut self, request: &RequestPayload, is_write: bool) -> Checked {
        let Some(intruder) = self.intruder else { return Ok(()) };
        let Some(rule) = access::ban(intruder, request, is_write, &mut self.hazards) else { return Ok(()) };
        let words = format!("{} with the token {:?}", wire::kind(request), intruder.token);
        self.announce(&words);
        refused_with(rule, &words, &self.read_as(intruder, request)?, "AuthenticationFailed")
    }

    /// Repeats a write until it is answered. Also returns whether it was repeated.
    pub fn insist(&mut self, request: &RequestPayload) -> Checked<(Reply, bool)> {
        self.intrude(request, true)?;
        self.repeat(|session| session.send(session.caller, request, true))
    }

    pub fn read(&mut self, request: &RequestPayload) -> Checked<Reply> {
        self.intrude(request, false)?;
        self.read_as(self.caller, request)
    }

    pub fn read_as(&mut self, caller: Caller, request: &RequestPayload) -> Checked<Reply> {
        Ok(self.repeat(|session| session.send(caller, request, false))?.0)
    }

    /// The fields of the response to a read, which has to succeed.
    pub fn look_up(&mut self, rule: &'static str, kind: &str, fields: &Value) -> Checked<Value> {
        self.announce(format!("{kind} {fields}"));
        Ok(wire::fields(&accepted(rule, kind, self.read(&wire::request(kind, fields))?)?))
    }

    /// Sends a request about what the server has only in memory, once. Expects these fields, or this code of an error.
    pub fn expect(
        &mut self,
        rule: &'static str,
        kind: &str,
        fields: &Value,
        expected: Result<Value, &str>,
    ) -> Checked<Value> {
        let (words, request) = (format!("{kind} {fields}"), wire::request(kind, fields));
        self.announce(&words);
        self.intrude(&request, false)?;
        let reply = self.send(self.caller, &request, false)?.ok_or(Stop::Interrupted)?;
        self.needs_memory()?;
        match expected {
            Ok(pattern) => {
                let seen = wire::fields(&accepted(rule, &words, reply)?);
                fits(rule, &words, &seen, &pattern).map(|()| seen)
            }
            Err(code) => refused_with(rule, &words, &reply, code).map(|()| Value::Null),
        }
    }

    /// Ends the step if the server has restarted.
    pub fn needs_memory(&self) -> Checked {
        if self.troubles.restart { Err(Stop::Interrupted) } else { Ok(()) }
    }

    /// Sends a write to the side port once. `None` if a fault leaves its outcome unknown.
    pub fn write_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> Checked<Option<Answer<T>>> {
        self.attempt(&[], true, |session| session.ask_aside(request))
    }

    pub fn read_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> Checked<Answer<T>> {
        Ok(self.repeat(|session| session.attempt(&[], false, |session| session.ask_aside(request)))?.0)
    }

    pub fn connection(&mut self, caller: Caller) -> &mut Connection {
        self.connections.get_mut(&caller).expect("an attempt connects its callers")
    }

    pub fn is_connected(&self, caller: Caller) -> bool {
        self.connections.contains_key(&caller)
    }

    pub fn hang_up(&mut self, caller: Caller) {
        self.connections.remove(&caller);
    }

    fn disconnect(&mut self) {
        self.connections.clear();
        self.side = None;
    }

    fn ask_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> io::Result<Answer<T>> {
        let (side, mut line) = (self.side.as_mut().ok_or(ErrorKind::NotConnected)?, String::new());
        side.get_mut().write_all((serde_json::to_string(request)? + "\n").as_bytes())?;
        side.read_line(&mut line).map_err(io::Error::other)?;
        serde_json::from_str(&line).map_err(io::Error::other)
    }

    fn back_off(&mut self, what: &str, error: String) -> Checked {
        self.failures += 1;
        if self.failures > FAILURES_MAX || self.timeouts >= TIMEOUTS_MAX {
            return accepted(ANSWERS, what, Err(error));
        }
        println!("trying again after: {error}");
        sleep(Duration::from_millis(10) * self.failures.pow(2));
        Ok(())
    }

    /// Asks for the incarnation last, so that no connection is to a later one.
    fn connect(&mut self, callers: &[Caller]) -> Result<(), Box<dyn std::error::Error>> {
        for caller in callers {
            if !self.connections.contains_key(caller) {
                let token = caller.token.map(|(tenant, role)| node::token(tenant, role));
                let fields = json!({"client_version": PROTOCOL_VERSION, "auth_token": token});
                let mut connection = Connection::open(self.host)?;
                connection.ask(caller.tenant, &wire::request("Handshake", &fields))??;
                self.connections.insert(*caller, connection);
            }
        }
        if self.side.is_none() {
            self.side = Some(BufReader::new(wire::connect(self.host, node::SIDE_PORT)?));
        }
        let incarnation = self.ask_aside(&SideRequest::Incarnation)??;
        let has_restarted = self.incarnation.replace(incarnation).is_some_and(|last| last != incarnation);
        if has_restarted {
            (self.troubles.restart, self.timeouts) = (true, 0);
        }
        self.troubles.failed_write |= std::mem::take(&mut self.has_lost_write) && !has_restarted;
        Ok(())
    }
}
