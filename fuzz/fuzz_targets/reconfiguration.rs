//! The fuzz target `reconfiguration`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("reconfiguration", vopr_fuzz::setup());
