//! The Rust code of the manual has to compile. Nothing runs it here.

#![cfg(test)]
#![allow(unused, clippy::all, reason = "excerpts")]

include!(concat!(env!("OUT_DIR"), "/src/bin/examples.rs"));
