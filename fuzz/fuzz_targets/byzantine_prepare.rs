//! The fuzz target `byzantine_prepare`. `vopr scenarios` describes it.
#![no_main]

engine::fuzz_target!("byzantine_prepare", vopr_fuzz::setup());
