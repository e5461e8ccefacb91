//! The connection of a replica's tasks with the simulated world: calls to other replicas, records on the disk, replies to
//! clients, and observations.

use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use host::Disks;
use host::chain::Outlet;
use host::machine::{Asked, Said};
use serde::Serialize;
use serde_json::to_value;
use sim::history::{End, Value};
use sim::{MessageKind, Observation, Options, ReplicaId, Request, Time};

use crate::exchange::{Effect, Exchange, Record};

/// A call or an answer as bytes, which each version of a library reads.
#[derive(Clone, Debug)]
pub struct Encoded {
    pub(crate) kind: MessageKind,
    pub(crate) size: u64,
    pub(crate) bytes: Vec<u8>,
}

/// A replica's access to network, disk, clients and observations. Clones share their state.
pub struct Port<M>(Route<M>);

enum Route<M> {
    Direct(Exchange<M>),
    /// In a cluster of two versions.
    Encoded(Exchange<Encoded>, fn(&M) -> Encoded, fn(&Encoded) -> M),
}

/// Evaluates an expression that does not depend on the type of the messages.
macro_rules! with {
    ($port:expr, $exchange:ident => $body:expr) => {
        match &$port.0 {
            Route::Direct($exchange) => $body,
            Route::Encoded($exchange, ..) => $body,
        }
    };
}

impl<M> Clone for Port<M> {
    fn clone(&self) -> Self {
        Port(match &self.0 {
            Route::Direct(exchange) => Route::Direct(exchange.clone()),
            Route::Encoded(exchange, encode, decode) => Route::Encoded(exchange.clone(), *encode, *decode),
        })
    }
}

impl Port<Encoded> {
    /// The same connection, for the messages of one version.
    pub(crate) fn of_version<M>(self, encode: fn(&M) -> Encoded, decode: fn(&Encoded) -> M) -> Port<M> {
        Port(Route::Encoded(with!(self, exchange => exchange.clone()), encode, decode))
    }
}

impl<M> Port<M> {
    pub(crate) fn new(exchange: Exchange<M>) -> Self {
        Port(Route::Direct(exchange))
    }

    /// Reports an observation.
    pub fn observe(&self, what: Observation) {
        with!(self, exchange => exchange.push(Effect::Observe(what)));
    }

    /// Replies to a client, which sends its next request to replica `view % replicas`.
    pub fn tell(&self, view: u64, asked: Asked, said: Said) {
        with!(self, exchange => exchange.push(Effect::Tell(view, asked, said)));
    }

    /// Tells the client of a workload that its operation has taken effect, with this output.
    pub fn ok(&self, request: &Request, output: &impl Serialize) {
        self.end(asked(request), End::Ok(to_value(output).expect("an output can be written as JSON")));
    }

    /// Tells it that its operation has had no effect and never will, as [`Env::fail`](sim::Env::fail) does.
    pub fn fail(&self, request: &Request) {
        self.end(asked(request), End::Fail);
    }

    /// Tells it that its operation may or may not take effect.
    pub fn unknown(&self, request: &Request) {
        self.end(asked(request), End::Unknown);
    }

    /// The same three, for a node that has kept only the client, the session and the number of the request.
    pub fn end(&self, asked: Asked, end: End<Value>) {
        with!(self, exchange => exchange.push(Effect::End(asked, end)));
    }

    /// How often the disk of each replica was replaced by an empty one, as the administrator says. The replica is another
    /// [node](host::node) then.
    pub fn disks(&self) -> Disks {
        with!(self, exchange => exchange.state().disks)
    }

    /// The options with which the replica has started, for a library with [`Feature::Options`](sim::Feature::Options).
    pub fn options(&self) -> Options {
        with!(self, exchange => exchange.state().options)
    }

    /// Calls another [node](host::node). If the call or its answer is lost, the future never ends: the caller has to limit the
    /// time.
    pub fn call(&self, to: u64, call: M) -> Call<M> {
        let number = match &self.0 {
            Route::Direct(exchange) => exchange.call(to, call),
            Route::Encoded(exchange, encode, _) => exchange.call(to, encode(&call)),
        };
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
        let number = with!(self, exchange => {
            let mut state = exchange.state();
            state.effects.push(Effect::Write(record));
            state.written += 1;
            state.written
        });
        Written { port: self.clone(), number }
    }

    /// Ends the process, as after an error that it cannot handle. It is started again after `down`.
    pub fn exit(&self, down: Time) {
        with!(self, exchange => exchange.push(Effect::Exit(down)));
    }
}

fn asked(request: &Request) -> Asked {
    (request.client, request.session, request.number)
}

impl<M> Outlet for Port<M> {
    fn observe(&mut self, what: Observation) {
        Port::observe(self, what);
    }

    fn tell(&mut self, next: ReplicaId, asked: Asked, said: Said) {
        Port::tell(self, next.0.into(), asked, said);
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
        let answer = match &self.port.0 {
            Route::Direct(exchange) => exchange.answer_to(self.number, context.waker()),
            Route::Encoded(exchange, _, decode) => {
                exchange.answer_to(self.number, context.waker()).as_ref().map(decode)
            }
        };
        answer.map_or(Poll::Pending, Poll::Ready)
    }
}

impl<M> Drop for Call<M> {
    fn drop(&mut self) {
        with!(self.port, exchange => {
            let _call = exchange.state().calls.remove(&self.number);
        });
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
            with!(self.port, exchange => {
                let mut state = exchange.state();
                if state.failed >= self.number {
                    return Poll::Ready(Err(io::Error::other("the sync has failed")));
                }
                state.watching.push(context.waker().clone());
            });
            Poll::Pending
        })
        .await
    }
}

impl<M> Future for Written<M> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        with!(self.port, exchange => {
            let mut state = exchange.state();
            if state.hasty || state.durable >= self.number {
                return Poll::Ready(());
            }
            state.awaited = state.awaited.max(self.number);
            state.waiting.push(context.waker().clone());
        });
        Poll::Pending
    }
}
