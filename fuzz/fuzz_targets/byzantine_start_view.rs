//! The fuzz target `byzantine_start_view`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("byzantine_start_view", vopr_fuzz::setup());
