//! The fuzz target `gray_network`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("gray_network", vopr_fuzz::setup());
