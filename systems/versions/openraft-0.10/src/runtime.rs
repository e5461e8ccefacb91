//! The runtime that `openraft` 0.10 asks for: tasks, time and randomness of the host, and channels and locks of tokio, which
//! need no runtime.

use std::convert::Infallible;
use std::fmt;
use std::ops::Deref;
use std::time::Duration;

use vopr::async_host::time::{Elapsed, Sleep, Timeout, now, sleep, sleep_until, timeout};
use vopr::async_host::{JoinHandle, random, spawn};
use openraft::{AsyncRuntime, OptionalSend};
use openraft_rt_tokio::{TokioMpsc, TokioMutex, TokioOneshot, TokioWatch};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;

openraft::declare_raft_types!(
    /// The types of a cluster whose log carries commands as bytes.
    pub Types:
        D = Command,
        R = (),
        NodeId = u64,
        Node = (),
        AsyncRuntime = Runtime,
);

/// A command in the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Command(pub Vec<u8>);

impl Deref for Command {
    type Target = Vec<u8>;
    fn deref(&self) -> &Vec<u8> {
        &self.0
    }
}

/// The crate shows commands in its own log.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.len())
    }
}

/// The host as the runtime of `openraft`.
#[derive(Debug)]
pub struct Runtime;

impl AsyncRuntime for Runtime {
    type JoinError = Infallible;
    type JoinHandle<T: OptionalSend + 'static> = JoinHandle<T>;
    type Sleep = Sleep;
    type Instant = Moment;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = Timeout<T>;
    type ThreadLocalRng = Random;
    type Mpsc = TokioMpsc;
    type Watch = TokioWatch;
    type Oneshot = TokioOneshot;
    type Mutex<T: OptionalSend + 'static> = TokioMutex<T>;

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

    fn new(_: usize) -> Self {
        Runtime
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, _: F) -> T {
        unreachable!("the host polls all tasks")
    }
}

impl openraft::Instant for Moment {
    fn now() -> Self {
        Moment(now())
    }

    fn checked_add(&self, span: Duration) -> Option<Self> {
        self.0.checked_add(span.as_nanos().try_into().ok()?).map(Moment)
    }

    fn checked_sub(&self, span: Duration) -> Option<Self> {
        self.0.checked_sub(span.as_nanos().try_into().ok()?).map(Moment)
    }
}

/// The random numbers of the replica whose tasks are running.
#[derive(Clone, Copy, Debug)]
pub struct Random;

impl rand::TryRng for Random {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(random() as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(random())
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        for part in bytes.chunks_mut(8) {
            part.copy_from_slice(&random().to_le_bytes()[..part.len()]);
        }
        Ok(())
    }
}
