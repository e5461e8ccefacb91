//! The fuzz target `crash_recovery`. `vopr scenarios` describes it.
#![no_main]

engine::fuzz_target!("crash_recovery", vopr_fuzz::setup());
