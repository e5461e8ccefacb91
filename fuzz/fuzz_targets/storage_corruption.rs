//! The fuzz target `storage_corruption`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("storage_corruption", vopr_fuzz::setup());
