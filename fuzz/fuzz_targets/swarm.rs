//! The fuzz target `swarm`, which `vopr fuzz` has by default: all scenarios, and random clusters.
#![no_main]

vopr::fuzz_target!("swarm", vopr_fuzz::setup());
