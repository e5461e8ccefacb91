//! d-engine as a program, with its storage in files: `d-engine-node node CONFIG`, or `d-engine-node client ID URL`, which reads
//! one operation a line, and carries it out while that node is the leader.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use d_engine_client::{Client, ClientApi};
use d_engine_server::{FileStateMachine, FileStorageEngine, StandaloneEngine};
use serde_json::{Value, json};

async fn node(config: &str) -> Result<(), Box<dyn Error>> {
    tracing_subscriber::fmt().with_ansi(false).without_time().init();
    let storage = Arc::new(FileStorageEngine::new("storage".into())?);
    let machine = Arc::new(FileStateMachine::new("machine".into()).await?);
    let (_running, stop) = tokio::sync::watch::channel(());
    Ok(StandaloneEngine::run_custom(storage, machine, stop, Some(config)).await?)
}

async fn execute(client: &Client, request: &Value) -> Result<Value, Box<dyn Error>> {
    let key = request["key"].to_string();
    if request["type"] == "write" {
        client.put(key, request["value"].to_string()).await?;
        return Ok(json!({"type": "write_ok"}));
    }
    let value = ClientApi::get_linearizable(&**client, key).await?.map(|found| serde_json::from_slice::<u64>(&found));
    Ok(json!({"type": "read_ok", "value": value.transpose()?}))
}

/// A connection to a node, if it is the leader. The library would go on to any other.
async fn connect(id: u32, url: &str) -> Option<Client> {
    let patience = Duration::from_millis(100);
    let builder = Client::builder(vec![url.into()]).connect_timeout(patience).cluster_ready_timeout(patience);
    let client = builder.build().await.inspect_err(|error| eprintln!("{error}")).ok()?;
    (client.get_leader_id().await.ok()? == Some(id)).then_some(client)
}

async fn client(id: u32, url: &str) -> Result<(), Box<dyn Error>> {
    let mut connected = None;
    for line in std::io::stdin().lines() {
        if connected.is_none() {
            connected = connect(id, url).await;
        }
        let Some(client) = &connected else {
            println!("{}", json!({"type": "error", "code": 11}));
            continue;
        };
        let reply = execute(client, &serde_json::from_str(&line?)?).await.unwrap_or_else(|error| {
            let text = error.to_string();
            connected.take_if(|_| text.to_lowercase().contains("leader"));
            json!({"type": "error", "code": 13, "text": text})
        });
        println!("{reply}");
    }
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    match &std::env::args().skip(1).collect::<Vec<_>>()[..] {
        [role, config] if role == "node" => node(config).await,
        [role, id, url] if role == "client" => client(id.parse()?, url).await,
        _ => Err("usage: d-engine-node node CONFIG | d-engine-node client ID URL".into()),
    }
}
