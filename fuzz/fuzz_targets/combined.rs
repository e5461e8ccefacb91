//! The fuzz target `combined`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("combined", vopr_fuzz::setup());
