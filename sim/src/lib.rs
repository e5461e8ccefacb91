//! The simulator: a whole replicated cluster (replicas, network, disks, clocks, clients) in one process on simulated time.
//! It is internal; depend on the crate `vopr`.
//!
//! It knows no protocol. A system under test implements [`System`]; a [`Case`] says everything that a run depends on, and
//! [`World::run`] turns it into an [`Outcome`]. The same case always gives the same outcome, digest included.
//!
//! Data flows one way: the world turns events into calls of the system, the system answers with effects through [`Env`],
//! and both report [`Observation`]s to one stream, which invariants, coverage, triggers, marks and the trace read.
#![warn(unreachable_pub)]
#![forbid(unsafe_code)]

pub mod base;
pub mod config;
pub mod devices;
pub mod faults;
pub mod history;
pub mod invariants;
pub mod observers;
pub mod plan;
pub mod protocol;
pub mod recovery;
pub mod runner;
pub mod workloads;
pub mod world;

pub use base::ids::{ClientId, ReplicaId, ReplicaSet, TimerId};
pub use base::storage::{IoId, IoResult, Zone};
pub use base::time::Time;
pub use config::own_workload::{OwnWorkload, Workload};
pub use config::part::Part;
pub use config::spec::Config;
pub use config::workload::{Answer, Code, Operation, OperationKind, Reply, Request};
pub use faults::derived::{DerivedLies, Shape};
pub use invariants::{Context, Finish, Invariant, OwnInvariant, Violation};
pub use observers::mark::Mark;
pub use observers::outcomes::Begun;
pub use plan::{Action, ActionKind, Plan, Target, Trigger, When};
pub use properties::{Kind as PropertyKind, Property};
pub use protocol::bft::{Stage, Vote, Weights};
pub use protocol::custom::{Custom, CustomKind};
pub use protocol::derived_lie::{DerivedLie, Path, Way};
pub use protocol::kinds;
pub use protocol::lie::{Field, How, Liar, Lie, LieClass};
pub use protocol::observation::{EntryHash, MessageKind, Observation, RejectReason, Seen, Status, Who};
pub use protocol::options::Options;
pub use protocol::profile::{Feature, Profile};
pub use protocol::step::{Handling, Step};
pub use protocol::terms::Terms;
pub use runner::{Runner, runner};
pub use world::World;
pub use world::case::{Branch, Onward};
pub use world::case::{Case, Outcome, RunOptions, Verdict};
pub use world::system::{AdminCommand, Bug, BugSet, ClusterSpec, Env, System};
