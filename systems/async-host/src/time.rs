//! Virtual time for tasks: the monotonic clock of their replica, which drifts and stops with the faults of the case.

use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use sim::Time;

use crate::executor::current;

/// The time on the clock of the replica whose tasks are running, in nanoseconds.
pub fn now() -> Time {
    current(|current| current.now)
}

/// A future that completes at a deadline.
#[derive(Debug)]
pub struct Sleep {
    deadline: Time,
    /// The number of its timer, if it has one.
    timer: Option<u64>,
}

/// Waits until `deadline`, which is a time as [`now`] returns it.
pub fn sleep_until(deadline: Time) -> Sleep {
    Sleep { deadline, timer: None }
}

/// Waits until `span` has passed.
pub fn sleep(span: Duration) -> Sleep {
    sleep_until(now().saturating_add(span.as_nanos().try_into().unwrap_or(Time::MAX)))
}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        current(|current| {
            if current.now >= self.deadline {
                return Poll::Ready(());
            }
            let timer = *self.timer.get_or_insert_with(|| {
                current.timers_set += 1;
                current.timers_set
            });
            current.timers.insert((self.deadline, timer), context.waker().clone());
            Poll::Pending
        })
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        if let Some(timer) = self.timer {
            // The waker is dropped here, and not while the timers are borrowed.
            let _waker = current(|current| current.timers.remove(&(self.deadline, timer)));
        }
    }
}

/// The error of a [`Timeout`] that expired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Elapsed;

impl std::fmt::Display for Elapsed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the time has passed")
    }
}

/// A future with a deadline, from [`timeout`].
pub struct Timeout<F> {
    future: Pin<Box<F>>,
    sleep: Sleep,
}

/// Drops `future` when `sleep` ends first.
pub fn timeout<F: Future>(sleep: Sleep, future: F) -> Timeout<F> {
    Timeout { future: Box::pin(future), sleep }
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, Elapsed>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        if let Poll::Ready(output) = self.future.as_mut().poll(context) {
            return Poll::Ready(Ok(output));
        }
        Pin::new(&mut self.sleep).poll(context).map(|()| Err(Elapsed))
    }
}
