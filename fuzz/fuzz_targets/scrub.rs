//! The fuzz target `scrub`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("scrub", vopr_fuzz::setup());
