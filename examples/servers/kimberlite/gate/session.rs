//! The test's connections. Tells an answer from the effect of a fault, and waits for the node to come back.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{IpAddr, TcpStream};
use std::thread::sleep;
use std::time::Duration;

use kimberlite_client::{Client, ClientConfig, ClientError};
use kimberlite_types::TenantId;
use serde::de::DeserializeOwned;
use serde_json::json;

use crate::node::{self, SideRequest};
use crate::verdict::{ANSWERS, Answer, Checked, Troubles, accepted};

/// Longer than any fault, so that a request which has timed out cannot take effect later.
const TIMEOUT: Duration = Duration::from_mins(1);
/// The pauses after so many failures in a row add up to more than a minute.
const FAILURES_MAX: u32 = 32;
/// `EINTR`, `EIO`, `ENOMEM`, `ENFILE`, `EMFILE`, `ENOSPC`, `EROFS` and `EDQUOT`. No fault causes another error of a file.
const FAULTS: [u8; 8] = [4, 5, 12, 23, 24, 28, 30, 122];

/// Who asks: the tenant and the role in the token, and the tenant that the requests name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Caller {
    pub token: Option<(u64, &'static str)>,
    pub tenant: u64,
}

pub fn admin(tenant: u64) -> Caller {
    Caller { token: Some((tenant, "Admin")), tenant }
}

/// Spreads the requests of a run over its faults.
pub fn think() {
    sleep(Duration::from_millis(fastrand::u64(..40)));
}

pub struct Session {
    host: IpAddr,
    clients: BTreeMap<Caller, Client>,
    side: Option<BufReader<TcpStream>>,
    incarnation: Option<u64>,
    has_lost_write: bool,
    failures: u32,
    pub troubles: Troubles,
}

impl Session {
    pub fn new(host: IpAddr) -> Session {
        let (clients, troubles) = Default::default();
        Session { host, clients, side: None, incarnation: None, has_lost_write: false, failures: 0, troubles }
    }

    /// Sends a write once. `None` if a fault leaves its outcome unknown.
    pub fn write<T>(
        &mut self,
        caller: Caller,
        request: impl Fn(&mut Client) -> Result<T, ClientError>,
    ) -> Checked<Option<Answer<T>>> {
        self.connect(Some(caller))?;
        let reply = self.ask(caller, request);
        self.judge(reply, true)
    }

    /// Repeats a write until it is answered. Also returns whether it was repeated.
    pub fn insist<T>(
        &mut self,
        caller: Caller,
        request: impl Fn(&mut Client) -> Result<T, ClientError>,
    ) -> Checked<(Answer<T>, bool)> {
        let mut is_repeated = false;
        loop {
            match self.write(caller, &request)? {
                Some(answer) => return Ok((answer, is_repeated)),
                None => is_repeated = true,
            }
        }
    }

    /// Repeats a read until it is answered.
    pub fn read<T>(
        &mut self,
        caller: Caller,
        request: impl Fn(&mut Client) -> Result<T, ClientError>,
    ) -> Checked<Answer<T>> {
        loop {
            self.connect(Some(caller))?;
            let reply = self.ask(caller, &request);
            if let Some(answer) = self.judge(reply, false)? {
                return Ok(answer);
            }
        }
    }

    /// As [`Session::write`], on the side port.
    pub fn write_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> Checked<Option<Answer<T>>> {
        self.connect(None)?;
        let reply = self.ask_aside(request);
        self.judge(reply, true)
    }

    /// As [`Session::read`], on the side port.
    pub fn read_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> Checked<Answer<T>> {
        loop {
            self.connect(None)?;
            let reply = self.ask_aside(request);
            if let Some(answer) = self.judge(reply, false)? {
                return Ok(answer);
            }
        }
    }

    pub fn disconnect(&mut self) {
        self.clients.clear();
        self.side = None;
    }

    fn ask<T>(
        &mut self,
        caller: Caller,
        request: impl Fn(&mut Client) -> Result<T, ClientError>,
    ) -> io::Result<Answer<T>> {
        match request(self.clients.get_mut(&caller).ok_or(io::ErrorKind::NotConnected)?) {
            Err(error @ (ClientError::Connection(_) | ClientError::Timeout | ClientError::NotConnected)) => {
                Err(io::Error::other(error))
            }
            answer => Ok(answer.map_err(|error| error.to_string())),
        }
    }

    fn ask_aside<T: DeserializeOwned>(&mut self, request: &SideRequest) -> io::Result<Answer<T>> {
        let (side, mut line) = (self.side.as_mut().ok_or(io::ErrorKind::NotConnected)?, String::new());
        side.get_mut().write_all(format!("{}\n", json!(request)).as_bytes())?;
        side.read_line(&mut line)?;
        Ok(serde_json::from_str(&line)?)
    }

    fn judge<T>(&mut self, reply: io::Result<Answer<T>>, is_write: bool) -> Checked<Option<Answer<T>>> {
        let error = match reply {
            Ok(Err(error)) if FAULTS.iter().any(|number| error.contains(&format!("(os error {number})"))) => {
                self.troubles.failed_write |= is_write;
                error
            }
            Ok(answer) => {
                self.failures = 0;
                return Ok(Some(answer));
            }
            Err(error) => {
                self.has_lost_write |= is_write;
                self.disconnect();
                error.to_string()
            }
        };
        self.back_off(error).map(|()| None)
    }

    fn back_off(&mut self, error: String) -> Checked {
        self.failures += 1;
        if self.failures > FAILURES_MAX {
            return accepted(ANSWERS, "long after the faults", Err(error));
        }
        println!("trying again after: {error}");
        sleep(Duration::from_millis(10) * self.failures.pow(2));
        Ok(())
    }

    fn connect(&mut self, caller: Option<Caller>) -> Checked {
        while self.side.is_none() || caller.is_some_and(|caller| !self.clients.contains_key(&caller)) {
            if let Err(error) = self.try_to_connect(caller) {
                self.disconnect();
                self.back_off(error.to_string())?;
            }
        }
        Ok(())
    }

    /// Asks for the incarnation last, so that no connection is to a later one.
    fn try_to_connect(&mut self, caller: Option<Caller>) -> Result<(), Box<dyn std::error::Error>> {
        if let Some(caller) = caller {
            let sign = |(tenant, role): (_, &str)| {
                node::tokens().create_token("test", TenantId::new(tenant), vec![role.into()])
            };
            let config = ClientConfig {
                auth_token: caller.token.map(sign).transpose()?,
                auto_reconnect: false,
                buffer_size: 1 << 18,
                read_timeout: Some(TIMEOUT),
                ..ClientConfig::default()
            };
            self.clients
                .insert(caller, Client::connect((self.host, node::PORT), TenantId::new(caller.tenant), config)?);
        }
        if self.side.is_none() {
            let stream = TcpStream::connect((self.host, node::SIDE_PORT))?;
            stream.set_read_timeout(Some(TIMEOUT))?;
            self.side = Some(BufReader::new(stream));
        }
        let incarnation = self.ask_aside(&SideRequest::Incarnation)??;
        let has_restarted = self.incarnation.replace(incarnation).is_some_and(|last| last != incarnation);
        self.troubles.restart |= has_restarted;
        self.troubles.failed_write |= std::mem::take(&mut self.has_lost_write) && !has_restarted;
        Ok(())
    }
}
