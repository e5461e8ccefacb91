//! The server, and a side port for what its protocol lacks: its position and time, its library, and a small log.

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime};
use std::{panic, process, thread};

use kimberlite::{Kimberlite, KimberliteConfig};
use kimberlite_kernel::Command;
use kimberlite_server::{ApiKeyConfig, AuthMode, JwtConfig, ReplicationMode, Server, ServerConfig};
use kimberlite_types::TenantId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::library::Call;
use crate::log_host::{LogHost, LogRequest};

pub const PORT: u16 = 5432;
pub const SIDE_PORT: u16 = 5431;
pub const SECRET: &str = "the secret of a simulated server, and of no other";
/// So few that a run evicts pages, and reads them back.
const CACHED_PAGES: usize = 32;

/// A line for the side port. The reply is a `Result` in JSON.
#[derive(Serialize, Deserialize)]
pub enum SideRequest {
    /// A number that differs after each restart.
    Incarnation,
    Now,
    Sql(Call),
    Submit(Command),
    Log(LogRequest),
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Moment {
    pub position: u64,
    /// Nanoseconds since 1970.
    pub time: u64,
    /// When the node has started, by its present clock. This moves if the clock jumps.
    pub start: u64,
}

/// It outlasts every jump of a clock.
pub fn token(tenant: u64, role: &str) -> String {
    let config = JwtConfig::new(SECRET).with_expiration(Duration::from_secs(1 << 32));
    config.create_token("test", TenantId::new(tenant), vec![role.into()]).expect("any claims can be signed")
}

struct Side {
    incarnation: u64,
    start: Instant,
    database: Kimberlite,
    log: Mutex<LogHost>,
}

impl Side {
    fn answer(&self, request: SideRequest) -> Result<Value, Box<dyn Error + '_>> {
        Ok(match request {
            SideRequest::Incarnation => json!(self.incarnation),
            SideRequest::Now => {
                let position = self.database.projection_position()?.as_u64();
                let time = SystemTime::UNIX_EPOCH.elapsed()?;
                let start = time.saturating_sub(self.start.elapsed());
                json!(Moment { position, time: time.as_nanos().try_into()?, start: start.as_nanos().try_into()? })
            }
            SideRequest::Sql(call) => json!(call.run(&self.database)?),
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

/// Makes a panic of any thread end the node, as one of the server's main thread does.
pub fn exit_at_panic() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        print(panic);
        process::exit(101);
    }));
}

pub fn run(host: IpAddr) -> Result<(), Box<dyn Error>> {
    exit_at_panic();
    let database = Kimberlite::open_with_config(KimberliteConfig::new("data").with_cache_capacity(CACHED_PAGES))?;
    let mut config = ServerConfig::new(SocketAddr::new(host, PORT), "data")
        .with_replication(ReplicationMode::single_node())
        .with_auth(AuthMode::Both { jwt: JwtConfig::new(SECRET), api_key: ApiKeyConfig::new() });
    config.metrics_bind_addr = None;
    let mut server = Server::new(config, database.clone())?;
    let listener = TcpListener::bind((host, SIDE_PORT))?;
    let side = Arc::new(Side {
        incarnation: RandomState::new().hash_one(0),
        start: Instant::now(),
        database,
        log: Mutex::default(),
    });
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let side = side.clone();
            thread::spawn(move || side.serve(&stream));
        }
    });
    Ok(server.run()?)
}
