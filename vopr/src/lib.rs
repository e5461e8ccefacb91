//! vopr: a coverage-guided fuzzer for consensus protocols. This library is the command line; [`engine`](::engine) is what is behind it.
//!
//! `vopr new` begins a crate that tests a system of one's own: its program calls [`main_with`], its tests [`check`]. With several
//! systems, a program hands them to [`systems::add`] and then calls [`main`].

mod arguments;
mod cli;
mod commands;
#[cfg(feature = "dashboard")]
mod dashboard;
mod defaults;
mod libfuzzer;
mod reports;
mod spellings;
#[cfg(feature = "tui")]
mod tui;

pub use ::engine::entry::check::{check, check_bugs, check_ignoring, check_known};
pub use ::engine::systems;
pub use cli::{main, main_of_project, main_with};
/// The built-in scenarios, and what a program needs to [add](scenarios::add) its own.
pub use scenarios;

mod released;
#[doc(hidden)]
pub use released::*;
