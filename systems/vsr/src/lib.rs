//! The reference protocol: a hardened implementation of Viewstamped Replication Revisited (Liskov & Cowling 2012).
//!
//! It adds to the paper:
//!
//! - recovery from the disk alone, instead of from the memory of other replicas (`storage::journal`,
//!   `replica::recovery`);
//! - recovery from the other replicas if the disk was replaced (`replica::recovery::new_disk`), as in the paper, but also safe
//!   where a message from before the loss arrives late (Michael et al. 2017);
//! - Protocol-Aware Recovery of damaged entries (Alagappan et al. 2018);
//! - a background scrubber (`replica::scrub`);
//! - membership changes by joint consensus (Ongaro and Ousterhout 2014; `state::membership`);
//! - where up to b replicas may lie, signed messages and claims that carry their reasons (`messages`). This is sound
//!   when r + v − n > 2b;
//! - where the clocks of the cluster are compared (`state::clock`), a timestamp for each entry, assigned by the
//!   primary;
//! - checkpoints that allow a replica to drop the log before them (`state::checkpoint`), and state transfer to a
//!   replica that misses what the others have dropped (`replica::state_transfer`).
//!
//! Not implemented: membership changes where replicas may lie. The protocol survives an equivocating primary (two
//! entries for one view and op) only with larger quorums (`replica::view_change`): Viewstamped Replication is not a
//! Byzantine protocol.
#![forbid(unsafe_code)]

pub mod bugs;
pub mod log;
pub mod messages;
pub mod parts;
mod replica;
pub mod state;
pub mod storage;

pub use replica::Vsr;

/// A world of [`Vsr`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn sim::Runner> {
    sim::runner::<Vsr>()
}
