//! A runtime of tokio inside of a replica, for a library that calls `tokio::spawn` or `tokio::time` itself.
//!
//! It has one thread, the simulation's, and a clock that stands still until it is set to the replica's. The runtime does not say
//! when its next timer ends, so it is asked every few milliseconds.
//!
//! Left out: an order of its tasks that is drawn, starved tasks, its network and files. Without `--cfg tokio_unstable`,
//! `tokio::select!` cannot be seeded, and draws from numbers that depend on earlier runs of the process.

use std::time::Duration;

use sim::Time;
use tokio::runtime::{Builder, EnterGuard, Runtime};

/// Timers end late by up to this time, in nanoseconds.
pub(crate) const TICK: Time = 5_000_000;

/// The runtime, and the time on its clock.
pub(crate) struct Tokio {
    runtime: Runtime,
    now: Time,
}

impl Tokio {
    /// A runtime without tasks.
    #[cfg_attr(not(tokio_unstable), allow(unused_variables))]
    pub fn new(seed: u64) -> Self {
        let mut builder = Builder::new_current_thread();
        #[cfg(tokio_unstable)]
        builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_le_bytes()));
        // It looks for timers and messages between so many tasks. So one turn of its loop runs all tasks that can continue.
        let runtime = builder.enable_time().start_paused(true).event_interval(u32::MAX).build();
        Tokio { runtime: runtime.expect("a runtime without a network"), now: 0 }
    }

    /// Where the guard lives, tokio's functions without a receiver mean this runtime.
    pub fn enter(&self) -> EnterGuard<'_> {
        self.runtime.enter()
    }

    /// Runs its tasks until each of them waits. A panic of one is the replica's, even if nobody joins the task.
    pub fn run(&mut self, now: Time) {
        let passed = Duration::from_nanos(now.saturating_sub(self.now));
        self.now = now;
        let turn = async {
            if !passed.is_zero() {
                tokio::time::advance(passed).await;
            }
            tokio::task::yield_now().await;
        };
        sim::base::panics::rethrowing(|| self.runtime.block_on(turn));
    }
}
