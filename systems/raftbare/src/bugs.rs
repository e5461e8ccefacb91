//! The planted bug that all versions share.

use sim::Bug;

pub const READS_AS_DOCUMENTED: Bug = Bug {
    name: "reads-as-documented",
    breaks: "a new leader answers reads before it has committed an entry of its own term",
    caught_by: &["linearizability"],
    origin: "results/findings/raftbare.md",
    target: "combined",
    scenarios: &["reconfig_add_replicas"],
};
