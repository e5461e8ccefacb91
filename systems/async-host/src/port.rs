//! The connection of a replica's tasks with the simulated world: calls to other replicas, records on the disk, replies to
//! clients, and observations.
//!
//! A replica reaches the world only while it handles an event. So what its tasks request is kept here, in order, and the
//! host carries it out when the tasks have come to rest.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::io;
use std::mem::take;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use host::Disks;
use host::machine::{Asked, Said};
use sim::{Observation, Options, ReplicaId, Time};

/// A message between replicas. The caller counts its calls, and an answer has the number of its call.
#[derive(Clone, Debug)]
pub enum Message<M> {
    /// A call: the receiver's node id, the call's number, and its content.
    Call(u64, u64, M),
    /// An answer: the call's number, and its content.
    Answer(u64, M),
}

/// What the tasks request.
#[derive(Debug)]
pub(crate) enum Effect<M> {
    Observe(Observation),
    Tell(u64, Asked, Said),
    Send(ReplicaId, Message<M>),
    Write(Record),
    Exit(Time),
}

/// A record for the log on the disk.
#[derive(Debug)]
pub(crate) enum Record {
    /// It is appended.
    Next(Vec<u8>),
    /// It begins a new log, which replaces the old one.
    First(Vec<u8>),
}

/// A replica's access to network, disk, clients and observations. Clones share their state.
pub struct Port<M>(Arc<Mutex<State<M>>>);

/// The state of the connection. Only one thread uses it; libraries require that their tasks could change threads.
struct State<M> {
    effects: Vec<Effect<M>>,
    /// The calls in progress: the answer, and the task that waits for it.
    calls: BTreeMap<u64, (Option<M>, Option<Waker>)>,
    /// The number of the last call.
    called: u64,
    /// How many records were written, how many of them are durable, and how many somebody waits for.
    written: u64,
    durable: u64,
    awaited: u64,
    /// The number of the last record that a failed sync has covered.
    failed: u64,
    /// The tasks that wait for records.
    waiting: Vec<Waker>,
    /// Those of them that want to hear of a failure.
    watching: Vec<Waker>,
    /// Whether a planted bug is on: nobody waits for records.
    hasty: bool,
    disks: Disks,
    options: Options,
}

impl<M> Clone for Port<M> {
    fn clone(&self) -> Self {
        Port(self.0.clone())
    }
}

impl<M> Port<M> {
    /// A connection whose calls have numbers above `called`.
    pub(crate) fn new(called: u64, hasty: bool, disks: Disks, options: Options) -> Self {
        Port(Arc::new(Mutex::new(State {
            effects: Vec::new(),
            calls: BTreeMap::new(),
            called,
            written: 0,
            durable: 0,
            awaited: 0,
            failed: 0,
            waiting: Vec::new(),
            watching: Vec::new(),
            hasty,
            disks,
            options,
        })))
    }

    fn state(&self) -> MutexGuard<'_, State<M>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn push(&self, effect: Effect<M>) {
        self.state().effects.push(effect);
    }

    /// Reports an observation.
    pub fn observe(&self, what: Observation) {
        self.push(Effect::Observe(what));
    }

    /// Replies to a client, which sends its next request to replica `view % replicas`.
    pub fn tell(&self, view: u64, asked: Asked, said: Said) {
        self.push(Effect::Tell(view, asked, said));
    }

    /// How often the disk of each replica was replaced by an empty one, as the administrator says. The replica is another
    /// [node](host::node) then.
    pub fn disks(&self) -> Disks {
        self.state().disks
    }

    /// The options with which the replica has started, for a library with [`Feature::Options`](sim::Feature::Options).
    pub fn options(&self) -> Options {
        self.state().options
    }

    /// The administrator has replaced disks.
    pub(crate) fn replaced(&self, disks: Disks) {
        self.state().disks = disks;
    }

    /// Calls another [node](host::node). If the call or its answer is lost, the future never ends: the caller has to limit the
    /// time.
    pub fn call(&self, to: u64, call: M) -> Call<M> {
        let mut state = self.state();
        state.called = state.called.wrapping_add(1);
        let number = state.called;
        state.calls.insert(number, (None, None));
        let (replica, disk) = host::replica(to);
        if disk == state.disks[replica.index()] {
            state.effects.push(Effect::Send(replica, Message::Call(to, number, call)));
        }
        Call { port: self.clone(), number }
    }

    /// Appends a record to the log on the disk. The future ends when the record is durable, and need not be awaited.
    pub fn write(&self, record: Vec<u8>) -> Written<M> {
        self.record(Record::Next(record))
    }

    /// Begins a new log on the disk with this record. It replaces the old log once it is durable.
    pub fn replace(&self, record: Vec<u8>) -> Written<M> {
        self.record(Record::First(record))
    }

    fn record(&self, record: Record) -> Written<M> {
        let mut state = self.state();
        state.effects.push(Effect::Write(record));
        state.written += 1;
        Written { port: self.clone(), number: state.written }
    }

    /// Ends the process, as after an error that it cannot handle. It is started again after `down`.
    pub fn exit(&self, down: Time) {
        self.push(Effect::Exit(down));
    }

    /// Answers another replica's call.
    pub(crate) fn answer(&self, to: ReplicaId, number: u64, answer: M) {
        self.push(Effect::Send(to, Message::Answer(number, answer)));
    }

    /// The answer to a call has arrived. Nobody may wait for it any more.
    pub(crate) fn answered(&self, number: u64, answer: M) {
        if let Some((place, waits)) = self.state().calls.get_mut(&number) {
            *place = Some(answer);
            if let Some(waker) = waits.take() {
                waker.wake();
            }
        }
    }

    /// What the tasks have requested since the last time.
    pub(crate) fn effects(&self) -> Vec<Effect<M>> {
        take(&mut self.state().effects)
    }

    /// Whether somebody waits for a record that is not durable.
    pub(crate) fn waits_for_disk(&self) -> bool {
        let state = self.state();
        state.awaited > state.durable
    }

    /// So many records are durable now.
    pub(crate) fn synced(&self, durable: u64) {
        let waiting = {
            let mut state = self.state();
            state.durable = durable;
            state.watching.clear();
            take(&mut state.waiting)
        };
        waiting.into_iter().for_each(Waker::wake);
    }

    /// A sync of the records up to this one has failed.
    pub(crate) fn failed(&self, written: u64) {
        let waiting = {
            let mut state = self.state();
            state.failed = written;
            take(&mut state.watching)
        };
        waiting.into_iter().for_each(Waker::wake);
    }
}

/// A call in progress.
pub struct Call<M> {
    port: Port<M>,
    number: u64,
}

impl<M> Future for Call<M> {
    type Output = M;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<M> {
        let mut state = self.port.state();
        let (answer, waits) = state.calls.get_mut(&self.number).expect("a call is known until it is dropped");
        if let Some(answer) = answer.take() {
            return Poll::Ready(answer);
        }
        *waits = Some(context.waker().clone());
        Poll::Pending
    }
}

impl<M> Drop for Call<M> {
    fn drop(&mut self) {
        let _call = self.port.state().calls.remove(&self.number);
    }
}

/// A write in progress. It completes when the record is durable: the host repeats a sync that fails.
pub struct Written<M> {
    port: Port<M>,
    number: u64,
}

impl<M> Written<M> {
    /// Ends at the first failure instead, for a library that is to hear of it. The record may become durable all the same.
    pub async fn or_failure(mut self) -> io::Result<()> {
        poll_fn(|context| {
            if Pin::new(&mut self).poll(context).is_ready() {
                return Poll::Ready(Ok(()));
            }
            let mut state = self.port.state();
            if state.failed >= self.number {
                return Poll::Ready(Err(io::Error::other("the sync has failed")));
            }
            state.watching.push(context.waker().clone());
            Poll::Pending
        })
        .await
    }
}

impl<M> Future for Written<M> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.port.state();
        if state.hasty || state.durable >= self.number {
            return Poll::Ready(());
        }
        state.awaited = state.awaited.max(self.number);
        state.waiting.push(context.waker().clone());
        Poll::Pending
    }
}
