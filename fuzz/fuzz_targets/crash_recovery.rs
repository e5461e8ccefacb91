//! The fuzz target `crash_recovery`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("crash_recovery", vopr_fuzz::setup());
