//! The fuzz target `combined`. `vopr scenarios` describes it.
#![no_main]

engine::fuzz_target!("combined", vopr_fuzz::setup());
