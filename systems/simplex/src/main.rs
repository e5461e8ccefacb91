//! `vopr` with commonware's Simplex, unmodified: BFT consensus that is async, has no locks, and decides a chain of blocks at once.
//!
//! A view is a height with one round. `Notarize` is the prevote, `Finalize` the precommit, and `Nullify` the precommit for nothing.
//! [`node`] is the application, [`runtime`] and [`storage`] are what the library asks for, and [`message`] is what liars change.
#![forbid(unsafe_code)]

mod keys;
mod message;
mod node;
mod runtime;
mod storage;

type Simplex = vopr::async_host::Host<node::Node>;

fn main() -> std::process::ExitCode {
    vopr::main_with::<Simplex>()
}

#[test]
fn every_scenario_passes_or_shows_a_finding() {
    vopr::check_known::<Simplex>("known.toml");
}
