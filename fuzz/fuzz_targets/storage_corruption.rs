//! The fuzz target `storage_corruption`. `vopr scenarios` describes it.
#![no_main]

engine::fuzz_target!("storage_corruption", vopr_fuzz::setup());
