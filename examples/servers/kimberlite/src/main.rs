//! `kimberlite-node node` starts the server, in the mode that its variables choose. `kimberlite-node client ADDRESS` reads one
//! operation a line. A key is a stream. It is a log of events, or a register whose value is the last event.
//! With `table` in the place of `client`, a key is a row of the table that `kimberlite-node create ADDRESS` creates.

#[path = "../gate/edges.rs"]
mod edges;
mod table;

use std::error::Error;
use std::net::SocketAddr;

use kimberlite::Kimberlite;
use kimberlite_client::{Client, ClientConfig, ClientError};
use kimberlite_server::{ReplicationMode, Server, ServerConfig};
use kimberlite_types::{DataClass, Offset, StreamId, TenantId};
use serde_json::{Value, json};

const PORT: u16 = 5432;

type Execute = fn(&mut Client, &Value) -> Result<Value, (u8, ClientError)>;

fn node() -> Result<(), Box<dyn Error>> {
    tracing_subscriber::fmt().without_time().init();
    let config = ServerConfig::new(SocketAddr::from(([0, 0, 0, 0], PORT)), "data");
    let config = config.with_replication(ReplicationMode::from_env()?);
    Ok(Server::new(config, Kimberlite::open("data")?)?.run()?)
}

/// The stream of a key, and its events. Streams get their ids in the order of their creation, so that is always the same.
fn events(client: &mut Client, key: u64) -> Result<(StreamId, Vec<Vec<u8>>), ClientError> {
    let streams = (0..=key).map(|key| client.create_stream(&format!("key{key}"), DataClass::Public));
    let stream = streams.collect::<Result<Vec<_>, _>>()?[key as usize];
    Ok((stream, client.read_events(stream, Offset::ZERO, 1 << 20)?.events))
}

/// A damaged event stands for a number that nobody has written.
fn decoded(event: &[u8]) -> Value {
    serde_json::from_slice(event).unwrap_or(u64::MAX.into())
}

fn poll(client: &mut Client, offsets: &Value) -> Result<Value, ClientError> {
    let mut messages = json!({});
    for (key, offset) in offsets.as_object().into_iter().flatten() {
        let (_, events) = events(client, key.parse().unwrap_or(0))?;
        let tail = events.iter().enumerate().skip(offset.as_u64().unwrap_or(0) as usize);
        messages[key] = tail.map(|(offset, event)| json!([offset, decoded(event)])).collect();
    }
    Ok(json!({"type": "poll_ok", "msgs": messages}))
}

/// An error comes with its code: 11 if nothing was written.
fn execute(client: &mut Client, request: &Value) -> Result<Value, (u8, ClientError)> {
    if request["type"] == "poll" {
        return poll(client, &request["offsets"]).map_err(|error| (11, error));
    }
    // The key of a log is a string.
    let key = request["key"].as_u64().or_else(|| request["key"].as_str()?.parse().ok());
    let (stream, events) = events(client, key.unwrap_or(0)).map_err(|error| (11, error))?;
    let held = events.last().map_or(Value::Null, |last| decoded(last));
    let (value, reply) = match request["type"].as_str() {
        Some("send") => (&request["msg"], json!({"type": "send_ok", "offset": events.len()})),
        Some("read") => (&held, json!({"type": "read_ok", "value": held})),
        _ => (&request["value"], json!({"type": "write_ok"})),
    };
    // A node of a cluster reads from its own copy, which may be old. Appending the value again shows that it was the last one.
    if request["type"] == "read" && std::env::var_os("KMB_CLUSTER_PEERS").is_none() {
        return Ok(reply);
    }
    match client.append(stream, vec![value.to_string().into()], Offset::new(events.len() as u64)) {
        Ok(_) => Ok(reply),
        // Both come as internal errors.
        Err(error) if ["offset mismatch", "not the leader"].iter().any(|it| error.to_string().contains(it)) => {
            Err((11, error))
        }
        Err(error) => Err((13, error)),
    }
}

fn connect(host: &str) -> Result<Client, ClientError> {
    let config = ClientConfig { auto_reconnect: false, buffer_size: 1 << 16, ..ClientConfig::default() };
    Client::connect((host, PORT), TenantId::new(1), config)
}

fn client(host: &str, execute: Execute) -> Result<(), Box<dyn Error>> {
    let mut connected = None;
    for line in std::io::stdin().lines() {
        let request = serde_json::from_str(&line?)?;
        let client = connected.take().map_or_else(|| connect(host), Ok);
        let reply = client.map_err(|error| (11, error)).and_then(|client| execute(connected.insert(client), &request));
        if reply.as_ref().is_err_and(|(_, error)| error.code().is_none()) {
            connected = None;
        }
        let error =
            |(code, error): (u8, ClientError)| json!({"type": "error", "code": code, "text": error.to_string()});
        println!("{}", reply.unwrap_or_else(error));
    }
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    match &std::env::args().skip(1).collect::<Vec<_>>()[..] {
        [role] if role == "node" => node(),
        [role, host] if role == "client" => client(host, execute),
        [role, host] if role == "table" => client(host, table::execute),
        [role, host] if role == "create" => Ok(table::create(&mut connect(host)?)?),
        _ => Err("usage: kimberlite-node node | kimberlite-node (client | table | create) ADDRESS".into()),
    }
}
