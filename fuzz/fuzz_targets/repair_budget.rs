//! The fuzz target `repair_budget`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("repair_budget", vopr_fuzz::setup());
