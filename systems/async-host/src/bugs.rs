//! Mistakes that users of async libraries have made, as planted bugs.

use sim::{Bug, Feature, Profile};

/// A planted bug. Its number is its place in [`BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Planted {
    /// A write completes before it is durable.
    AnsweredBeforeDurable,
    /// The log is dropped when the library says so, even if the snapshot that replaces it is still being installed.
    DroppedBeforeInstalled,
    /// A leader answers reads without asking the library whether it still leads.
    ReadWithoutAsking,
    /// The replica that founded the cluster founds another one when it has got an empty disk.
    FoundedAgain,
}

impl Planted {
    /// The number of the bug with which the storage does not wait until the commit index is durable.
    pub const COMMIT_INDEX_NOT_DURABLE: usize = 4;
}

/// The planted bugs of the host, and of the storage behind it.
pub const BUGS: &[Bug] = &[
    Bug {
        name: "answered-before-durable",
        breaks: "storage reports that a record is durable as soon as it is written",
        caught_by: &["vsr_recovery_safety"],
        origin: "a classic mistake: a write without a sync",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "dropped-before-installed",
        breaks: "the log is dropped while the snapshot that replaces it is still being installed",
        caught_by: &["no_panic", "log_consistency"],
        origin: "results/findings/openraft.md",
        target: "combined",
        scenarios: &["repair_sync_timeout"],
    },
    host::BUGS[host::Planted::ReadWithoutAsking as usize],
    Bug {
        name: "founded-again",
        breaks: "the replica that founded the cluster founds another one when its disk is replaced by an empty one",
        caught_by: &["log_consistency"],
        origin: "a classic mistake: a start that takes an empty disk for a new cluster",
        target: "crash_recovery",
        scenarios: &["crash_during_commit"],
    },
    Bug {
        name: "commit-index-not-durable",
        breaks: "clients are answered before the commit index is durable, so a leader that restarts serves stale reads",
        caught_by: &["linearizability"],
        origin: "the adapter of openraft in the release 15afc60e",
        target: "crash_recovery",
        scenarios: &[],
    },
];

/// The same list, in which a test looks only for those that a library with this profile can have.
pub(crate) const fn of_profile(profile: &Profile) -> [Bug; BUGS.len()] {
    let needs = [Feature::Acknowledgements, Feature::Snapshots, Feature::Reads, Feature::NewDisks];
    let (mut bugs, mut place) = ([BUGS[0]; BUGS.len()], 0);
    while place < BUGS.len() {
        bugs[place] = BUGS[place];
        if place < needs.len() && profile.misses(needs[place]) {
            bugs[place].scenarios = &[];
        }
        place += 1;
    }
    bugs
}
