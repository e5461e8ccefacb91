//! vopr finds bugs in replicated systems. It simulates a whole cluster deterministically, injects faults, checks invariants, and
//! turns a violation into a file that replays it.
//!
//! A complete test of a counter that one replica serves:
//!
//! ```
//! use vopr::history::{Clients, Model};
//! use vopr::workloads::counter::{Counter, State};
//! use vopr::{ClusterSpec, Env, Profile, ReplicaId, Request, System};
//!
//! struct Server(ReplicaId, State);
//!
//! impl System for Server {
//!     type Message = ();
//!     type Durable = State;
//!     const NAME: &'static str = "counter";
//!     const VERSION: &'static str = "1";
//!     const PROFILE: Profile = Profile::BLACK_BOX;
//!
//!     fn clients() -> Option<Clients> {
//!         Some(Clients::of(Counter::strong()))
//!     }
//!     fn boot(_: &mut Env<'_, Self>, id: ReplicaId, _: &ClusterSpec, state: State) -> Self {
//!         Server(id, state)
//!     }
//!     fn crash(self) -> State {
//!         self.1 // With `State::default()`, the test fails: `counter`.
//!     }
//!     fn deliver(&mut self, _: &mut Env<'_, Self>, _: ReplicaId, (): ()) {}
//!     fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
//!         if self.0 == ReplicaId(0) {
//!             env.ok(&request, &self.1.apply(&request.operation()));
//!         } else {
//!             env.fail(&request);
//!         }
//!     }
//! }
//!
//! vopr::check::<Server>();
//! ```
//!
//! | to test | implement | begin with |
//! |---|---|---|
//! | a service with its own runtime and sockets | a `#[test]`, with the crate `vopr-test` | `vopr new NAME --kind test` |
//! | a replica that does no I/O itself | [`System`] | `vopr new NAME --kind black-box` |
//! | a library that leaves disk, network and state machine to its user | [`host::Library`] | `--kind library` |
//! | an async library | `async_host::Library` | `--kind async` |
//! | an unmodified server, in any language | nothing | `vopr run --system cluster.toml` |
//!
//! [`check`] runs the scenarios in a test. [`main_with`] makes a program with all commands of vopr, and [`fuzz_target!`] a target
//! for cargo-fuzz. A [`Profile`] says what the system reports; each [`Observation`] that it adds switches more invariants on.
//!
//! What these pages do not show is internal.

#[cfg(not(fuzzing))]
mod arguments;
mod built_in;
#[cfg(all(not(fuzzing), any(feature = "dashboard", feature = "tui")))]
#[cfg_attr(not(feature = "tui"), allow(dead_code, reason = "the dashboard reads the log, not the output"))]
mod child_campaign;
#[cfg(not(fuzzing))]
mod cli;
#[cfg(not(fuzzing))]
mod commands;
#[cfg(all(feature = "dashboard", not(fuzzing)))]
mod dashboard;
#[cfg(not(fuzzing))]
mod defaults;
#[cfg(not(fuzzing))]
mod divide;
mod fuzz_target;
#[cfg(not(fuzzing))]
mod help;
#[cfg(not(fuzzing))]
mod libfuzzer;
#[cfg(not(fuzzing))]
mod line;
#[cfg(not(fuzzing))]
mod man_pages;
#[cfg(all(not(fuzzing), any(feature = "dashboard", feature = "tui")))]
mod offered;
#[cfg(not(fuzzing))]
mod reports;
#[cfg(not(fuzzing))]
mod rust_test;
#[cfg(not(fuzzing))]
mod spellings;
#[cfg(not(fuzzing))]
mod suites;
#[cfg(not(fuzzing))]
mod system_option;
#[cfg(all(feature = "tui", not(fuzzing)))]
mod tui;
#[cfg(not(fuzzing))]
mod width;

#[doc(inline)]
pub use ::engine::entry::check::{check, check_bugs, check_ignoring, check_known};
#[doc(inline)]
pub use ::engine::entry::fuzz_entry::Setup as FuzzSetup;
#[doc(inline)]
pub use ::engine::systems::{SystemEntry, add as add_systems};
#[doc(inline)]
pub use api::*;
#[cfg(not(fuzzing))]
#[doc(hidden)]
pub use cli::main_of_project;
#[cfg(not(fuzzing))]
pub use cli::{main, main_with};
/// The built-in scenarios, and what a program needs to [add](scenarios::add) its own.
pub mod scenarios {
    pub use ::scenarios::{Draw, Entry, Palette, Scenario, ScenarioType, Setup, add};
}

/// What [`fuzz_target!`] expands to.
#[doc(hidden)]
pub mod for_macros {
    pub use engine::libfuzzer_hooks;

    pub use crate::built_in::register as register_systems;
}
