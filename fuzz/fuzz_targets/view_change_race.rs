//! The fuzz target `view_change_race`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("view_change_race", vopr_fuzz::setup());
