//! The server, and a side port for what its protocol lacks: the applied position, kernel commands, and a small log.

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{panic, process, thread};

use kimberlite::{Kimberlite, KimberliteConfig};
use kimberlite_kernel::Command;
use kimberlite_server::{AuthMode, JwtConfig, ReplicationMode, Server, ServerConfig};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::log_host::{LogHost, LogRequest};

pub const PORT: u16 = 5432;
pub const SIDE_PORT: u16 = 5431;
/// So few that a run evicts pages, and reads them back.
const CACHED_PAGES: usize = 32;

/// A line for the side port. The reply is a `Result` in JSON.
#[derive(Serialize, Deserialize)]
pub enum SideRequest {
    /// A number that differs after each restart.
    Incarnation,
    Position,
    Submit(Command),
    Log(LogRequest),
}

/// The tokens outlast every jump of a clock.
pub fn tokens() -> JwtConfig {
    JwtConfig::new("the secret of a simulated server, and of no other").with_expiration(Duration::from_secs(1 << 32))
}

struct Side {
    incarnation: u64,
    database: Kimberlite,
    log: Mutex<LogHost>,
}

impl Side {
    fn answer(&self, request: SideRequest) -> Result<Value, Box<dyn Error + '_>> {
        Ok(match request {
            SideRequest::Incarnation => json!(self.incarnation),
            SideRequest::Position => json!(self.database.projection_position()?.as_u64()),
            SideRequest::Submit(command) => json!(self.database.submit(command)?),
            SideRequest::Log(request) => self.log.lock()?.answer(request)?,
        })
    }

    fn serve(&self, mut stream: &TcpStream) -> io::Result<()> {
        for line in BufReader::new(stream).lines() {
            let reply = self.answer(serde_json::from_str(&line?)?).map_err(|error| error.to_string());
            stream.write_all(format!("{}\n", json!(reply)).as_bytes())?;
        }
        Ok(())
    }
}

pub fn run(host: IpAddr) -> Result<(), Box<dyn Error>> {
    // A panic behind the side port ends the node, as one of the server does.
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        print(panic);
        process::exit(101);
    }));
    let database = Kimberlite::open_with_config(KimberliteConfig::new("data").with_cache_capacity(CACHED_PAGES))?;
    let config = ServerConfig::new(SocketAddr::new(host, PORT), "data")
        .with_replication(ReplicationMode::single_node())
        .with_auth(AuthMode::Jwt(tokens()));
    let mut server = Server::new(config, database.clone())?;
    let listener = TcpListener::bind((host, SIDE_PORT))?;
    let side = Arc::new(Side { incarnation: RandomState::new().hash_one(0), database, log: Mutex::default() });
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let side = side.clone();
            thread::spawn(move || side.serve(&stream));
        }
    });
    Ok(server.run()?)
}
