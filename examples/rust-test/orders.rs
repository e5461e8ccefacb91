//! A store of orders, and a client that checks it. Both are ordinary tokio, with real sockets and files.

use std::io;
use std::time::Duration;

use tokio::fs::{self, File};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use vopr_test::{Cluster, Host};

const PATIENCE: Duration = Duration::from_secs(1);

#[test]
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), ignore = "vopr needs Linux on x86-64")]
fn no_order_is_lost() {
    Cluster::new().host("store", store).run(client);
}

/// Adds each order to a file, and replies with all orders.
#[tokio::main]
async fn store(_: Host) -> io::Result<()> {
    let mut file = File::options().create(true).append(true).open("orders").await?;
    File::open(".").await?.sync_all().await?;
    let listener = TcpListener::bind("0.0.0.0:7000").await?;
    loop {
        let (mut socket, _) = listener.accept().await?;
        let mut order = Vec::new();
        let Ok(Ok(_)) = timeout(PATIENCE, socket.read_to_end(&mut order)).await else { continue };
        file.write_all(&order).await?;
        file.flush().await?;
        // The planted bug: this line is missing.
        // file.sync_all().await?;
        let reply = [fs::read("orders").await?, b"end".into()].concat();
        let _ = socket.write_all(&reply).await;
    }
}

#[tokio::main]
async fn client(_: Host) {
    for number in 1..=5 {
        // Any request may meet a fault.
        let all = loop {
            match timeout(PATIENCE, place(number)).await {
                Ok(Ok(all)) if all.ends_with("end") => break all,
                _ => sleep(PATIENCE / 10).await,
            }
        };
        for earlier in 1..=number {
            assert!(all.contains(&format!("order-{earlier} ")), "order-{earlier} is lost");
        }
    }
}

async fn place(number: u32) -> io::Result<String> {
    let mut socket = TcpStream::connect("store:7000").await?;
    socket.write_all(format!("order-{number} ").as_bytes()).await?;
    socket.shutdown().await?;
    let mut all = String::new();
    socket.read_to_string(&mut all).await?;
    Ok(all)
}
