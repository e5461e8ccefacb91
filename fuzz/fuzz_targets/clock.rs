//! The fuzz target `clock`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("clock", vopr_fuzz::setup());
