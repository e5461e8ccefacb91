//! The traits of commonware's runtime and network, on vopr's host for async libraries.

use std::convert::Infallible;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use commonware_p2p::{Receiver, Recipients, Sender};
use commonware_runtime::{Clock, Error, Handle, Metrics, Runner, Signal, Signaler, Spawner, Storage, deterministic};
use commonware_utils::array::U64;
use futures::StreamExt;
use futures::channel::mpsc::UnboundedReceiver;
use prometheus_client::registry::Metric;
use vopr::async_host::{Port, random, spawn, time};
use vopr::{Observation, ReplicaId};

use crate::message::Message;
use crate::storage::{File, Record, Store};

/// The runtime of a replica.
#[derive(Clone)]
pub struct Runtime {
    pub id: ReplicaId,
    pub replicas: u8,
    pub port: Port<Message>,
    pub store: Store,
    /// Nobody gives this signal.
    pub stop: Arc<(Signaler, Signal)>,
}

impl Runtime {
    /// Sends a message, and reports the replica's own signatures in it. Returns the receivers.
    pub fn send(&self, to: Recipients<U64>, mut message: Message) -> Vec<U64> {
        for (vote, signers) in message.votes().map(|(stage, votes)| votes.reported(stage)) {
            if signers.has(self.id) {
                self.port.observe(Observation::Signed { vote });
            }
        }
        let to = match to {
            Recipients::All => (0..self.replicas).filter(|id| *id != self.id.0).map(|id| U64::new(id.into())).collect(),
            Recipients::Some(those) => those,
            Recipients::One(that) => vec![that],
        };
        for key in &to {
            drop(self.port.call(vopr::host::node(ReplicaId(key.to_u64() as u8), 0), message.clone()));
        }
        to
    }
}

/// Starts a task. Only commonware's own runtimes can make a handle, so the result is that of another task, which has ended.
/// The engine uses handles only to end one actor after the other.
fn start<T: Send>(task: impl Future<Output = T> + 'static) -> Handle<T> {
    drop(spawn(task));
    let [handle] = deterministic::Runner::default().start(|context| async move {
        let handle = context.clone().spawn(|_| std::future::pending());
        handle.abort();
        context.sleep(Duration::from_millis(1)).await;
        [handle]
    });
    handle
}

impl Spawner for Runtime {
    fn spawn<F: FnOnce(Self) -> W, W: Future<Output = T> + 'static, T: Send + 'static>(self, task: F) -> Handle<T> {
        start(task(self))
    }
    fn spawn_ref<F: Future<Output = T> + 'static, T: Send + 'static>(
        &mut self,
    ) -> impl FnOnce(F) -> Handle<T> + 'static {
        start
    }
    fn spawn_blocking<F: FnOnce(Self) -> T + 'static, T: Send + 'static>(self, _: bool, task: F) -> Handle<T> {
        start(async { task(self) })
    }
    fn spawn_blocking_ref<F: FnOnce() -> T + 'static, T: Send + 'static>(
        &mut self,
        _: bool,
    ) -> impl FnOnce(F) -> Handle<T> + 'static {
        |task: F| start(async { task() })
    }
    fn stop(&self, _: i32) {
        self.port.exit(0);
    }
    fn stopped(&self) -> Signal {
        self.stop.1.clone()
    }
}

impl Metrics for Runtime {
    fn label(&self) -> String {
        String::new()
    }
    fn with_label(&self, _: &str) -> Self {
        self.clone()
    }
    fn register<N, H>(&self, _: N, _: H, _: impl Metric) {}
    fn encode(&self) -> String {
        String::new()
    }
}

impl Clock for Runtime {
    fn current(&self) -> SystemTime {
        UNIX_EPOCH + Duration::from_nanos(time::now())
    }
    fn sleep(&self, span: Duration) -> impl Future<Output = ()> + Send + 'static {
        time::sleep(span)
    }
    fn sleep_until(&self, deadline: SystemTime) -> impl Future<Output = ()> + Send + 'static {
        time::sleep(deadline.duration_since(self.current()).unwrap_or_default())
    }
}

impl governor::clock::Clock for Runtime {
    type Instant = SystemTime;

    fn now(&self) -> SystemTime {
        self.current()
    }
}

impl rand::CryptoRng for Runtime {}

impl rand::RngCore for Runtime {
    fn next_u32(&mut self) -> u32 {
        random() as u32
    }
    fn next_u64(&mut self) -> u64 {
        random()
    }
    fn fill_bytes(&mut self, bytes: &mut [u8]) {
        bytes.fill_with(|| random() as u8);
    }
    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), rand::Error> {
        self.fill_bytes(bytes);
        Ok(())
    }
}

/// Simplex has one partition.
impl Storage for Runtime {
    type Blob = File;

    async fn open(&self, _: &str, name: &[u8]) -> Result<(File, u64), Error> {
        let file = File(self.store.clone(), name.to_vec());
        let length = file.with(|content| content.len() as u64);
        Ok((file, length))
    }
    async fn remove(&self, _: &str, name: Option<&[u8]>) -> Result<(), Error> {
        drop(self.store.write(Record::File(name.expect("the partition stays").to_vec(), None)));
        Ok(())
    }
    async fn scan(&self, _: &str) -> Result<Vec<Vec<u8>>, Error> {
        Ok(self.store.stored().files.keys().cloned().collect())
    }
}

/// The sending end of a channel.
#[derive(Clone)]
pub struct Outbox(pub Runtime, pub usize);

impl fmt::Debug for Outbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "channel {}", self.1)
    }
}

impl Sender for Outbox {
    type Error = Infallible;
    type PublicKey = U64;

    async fn send(&mut self, to: Recipients<U64>, bytes: Bytes, _: bool) -> Result<Vec<U64>, Infallible> {
        Ok(self.0.send(to, Message::decode(self.1, bytes)))
    }
}

/// The receiving end of a channel.
#[derive(Debug)]
pub struct Inbox(pub UnboundedReceiver<(U64, Bytes)>);

impl Receiver for Inbox {
    type Error = Error;
    type PublicKey = U64;

    async fn recv(&mut self) -> Result<(U64, Bytes), Error> {
        self.0.next().await.ok_or(Error::Closed)
    }
}
