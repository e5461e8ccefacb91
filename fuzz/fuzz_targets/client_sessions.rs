//! The fuzz target `client_sessions`. `vopr scenarios` describes it.
#![no_main]

engine::fuzz_target!("client_sessions", vopr_fuzz::setup());
