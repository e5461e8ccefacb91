//! The runtime that `openraft` asks for: tasks, time and randomness of the host.
//!
//! The crate reads no other clock and draws no other random numbers where it matters: `tokio::select!` draws which branch it
//! polls first, but the crate leaves that to chance only while it backs off from an unreachable node, or waits for metrics.
//! The network reports no node as unreachable, and nobody waits for metrics.

use std::convert::Infallible;
use std::io::Cursor;
use std::time::Duration;

use openraft::async_runtime::TokioOneShotSender;
use openraft::{AsyncRuntime, OptionalSend};
use rand::RngCore;
use vopr::async_host::time::{Elapsed, Sleep, Timeout, now, sleep, sleep_until, timeout};
use vopr::async_host::{JoinHandle, random, spawn};

use crate::moment::Moment;

openraft::declare_raft_types!(
    /// The types of a cluster whose log carries commands as bytes.
    pub Types:
        D = Vec<u8>,
        R = (),
        NodeId = u64,
        Node = (),
        AsyncRuntime = Runtime,
);

/// Whether that runtime is tokio's, `openraft::TokioRuntime`, which needs nothing of what follows.
pub const IS_TOKIO: bool = false;

/// The host as the runtime of `openraft`.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Runtime;

impl AsyncRuntime for Runtime {
    type JoinError = Infallible;
    type JoinHandle<T: OptionalSend + 'static> = JoinHandle<T>;
    type Sleep = Sleep;
    type Instant = Moment;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = Timeout<T>;
    type ThreadLocalRng = Random;
    type OneshotSender<T: OptionalSend> = TokioOneShotSender<T>;
    type OneshotReceiver<T: OptionalSend> = tokio::sync::oneshot::Receiver<T>;
    type OneshotReceiverError = tokio::sync::oneshot::error::RecvError;

    fn spawn<T>(future: T) -> JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        spawn(future)
    }

    fn sleep(duration: Duration) -> Sleep {
        sleep(duration)
    }

    fn sleep_until(deadline: Moment) -> Sleep {
        sleep_until(deadline.0)
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(duration: Duration, future: F) -> Timeout<F> {
        timeout(sleep(duration), future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(deadline: Moment, future: F) -> Timeout<F> {
        timeout(sleep_until(deadline.0), future)
    }

    fn is_panic(error: &Infallible) -> bool {
        match *error {}
    }

    fn thread_rng() -> Random {
        Random
    }

    fn oneshot<T: OptionalSend>() -> (TokioOneShotSender<T>, tokio::sync::oneshot::Receiver<T>) {
        let (sender, receiver) = tokio::sync::oneshot::channel();
        (TokioOneShotSender(sender), receiver)
    }
}

impl openraft::Instant for Moment {
    fn now() -> Self {
        Moment(now())
    }
}

/// The random numbers of the replica whose tasks are running.
#[derive(Clone, Copy, Debug)]
pub struct Random;

impl RngCore for Random {
    fn next_u32(&mut self) -> u32 {
        random() as u32
    }

    fn next_u64(&mut self) -> u64 {
        random()
    }

    fn fill_bytes(&mut self, bytes: &mut [u8]) {
        for part in bytes.chunks_mut(8) {
            part.copy_from_slice(&random().to_le_bytes()[..part.len()]);
        }
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), rand::Error> {
        self.fill_bytes(bytes);
        Ok(())
    }
}
