//! The fuzz target `byzantine_dvc`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("byzantine_dvc", vopr_fuzz::setup());
