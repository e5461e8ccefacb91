//! The fuzz target `byzantine_repair`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("byzantine_repair", vopr_fuzz::setup());
