//! End-to-end tests: they run the binary as its users do. They are one test binary with one module for each topic.

mod commands;
mod interfaces;
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod pytest;
mod repository;
mod runs;
mod support;
