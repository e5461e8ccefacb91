//! The options of `raft` and of its user that no setting of the cluster names.

use sim::{CustomKind, Observation, Options};

/// From this tick of a process on, applying does not lag. Otherwise, clients would evict each other for ever.
pub const LAG_ENDS: u64 = 150;

/// How a node is tuned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tuning {
    /// The crate's option of this name.
    pub skip_bcast_commit: bool,
    /// The same, in bytes; 0 for no limit.
    pub max_uncommitted_size: u64,
    /// The same.
    pub max_committed_size_per_ready: u64,
    /// For how many ticks the user leaves a committed entry unapplied.
    pub apply_lag: u64,
}

impl Tuning {
    /// The values that these options stand for.
    pub fn of(options: Options) -> Self {
        Tuning {
            skip_bcast_commit: options.pick("skip_bcast_commit", &[false, true]),
            max_uncommitted_size: options.pick("max_uncommitted_size", &[0, 200, 2000]),
            max_committed_size_per_ready: options.pick("max_committed_size_per_ready", &[0, 1, 200]),
            // The last one is longer than an election.
            apply_lag: options.pick("apply_lag", &[0, 0, 1, 3, 15]),
        }
    }

    /// Whether entries are committed some time before they are applied.
    pub fn lags(self) -> bool {
        self.apply_lag > 0 || self.max_committed_size_per_ready > 0
    }

    /// The report of the values.
    pub fn report(self) -> Observation {
        static TUNED: CustomKind<4> = CustomKind::new(
            "options",
            ["skip_bcast_commit", "max_uncommitted_size", "max_committed_size_per_ready", "apply_lag"],
        );
        let Tuning { skip_bcast_commit, max_uncommitted_size, max_committed_size_per_ready, apply_lag } = self;
        let what =
            TUNED.with([skip_bcast_commit.into(), max_uncommitted_size, max_committed_size_per_ready, apply_lag]);
        Observation::Custom { what }
    }
}
