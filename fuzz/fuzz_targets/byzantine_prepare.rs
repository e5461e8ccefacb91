//! The fuzz target `byzantine_prepare`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("byzantine_prepare", vopr_fuzz::setup());
