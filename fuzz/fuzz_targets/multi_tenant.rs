//! The fuzz target `multi_tenant`. `vopr scenarios` describes it.
#![no_main]

vopr::fuzz_target!("multi_tenant", vopr_fuzz::setup());
