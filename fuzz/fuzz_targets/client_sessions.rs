//! The fuzz target `client_sessions`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("client_sessions", vopr_fuzz::setup());
