//! canonical's raft in C, as Debian's package `libraft-dev` has it, unmodified. `raft/adapter.c` is its user.

use std::sync::OnceLock;

use sim::{Bug, Feature, Terms};

use crate::abi::{Functions, raft};
use crate::{Code, EXEMPT};

/// canonical's raft.
pub struct Raft;

impl Code for Raft {
    const NAME: &'static str = "c-raft";
    const VERSION: &'static str = "0.15.0";
    const TERMS: Terms = Terms::RAFT;
    const BUGS: &'static [Bug] = &[Bug {
        name: "vote-not-durable",
        breaks: "the library goes on before its term and its vote are durable",
        caught_by: &["vsr_recovery_safety"],
        origin: "a classic mistake of the user of a consensus library",
        target: "crash_recovery",
        scenarios: &["crash_during_view_change"],
    }];
    const FEATURES: &'static [Feature] = &[Feature::RaftRules, Feature::StepsDown, Feature::Options];
    /// Without the last two exemptions of other C code, since the bounds of a Raft apply.
    const EXEMPT: &'static [(&'static str, &'static str)] = &[
        EXEMPT[0],
        EXEMPT[1],
        EXEMPT[2],
        EXEMPT[3],
        ("keeping_up", "a leader goes back through a follower's diverging entries by one entry for each heartbeat"),
    ];

    fn functions() -> Result<&'static Functions, &'static str> {
        static FUNCTIONS: OnceLock<Functions> = OnceLock::new();
        Ok(FUNCTIONS.get_or_init(raft))
    }
}
