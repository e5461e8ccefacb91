//! The options of `raft` and of its user that no setting of the cluster names.

use std::ops::Range;

use sim::{CustomKind, Observation, Options};

/// From this tick of a process on, neither applying nor reading lags. Otherwise, clients would evict each other for ever, or
/// repeat their requests faster than those are served.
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
    /// Whether `min_election_tick` and `max_election_tick` allow only the middle half of the usual timeouts.
    pub narrow_timeouts: bool,
    /// Whether the user often handles several events before it asks for a `Ready`, so that entries stay unstable for a while.
    pub gathers: bool,
    /// What else the user does with the crate.
    pub habit: Habit,
}

/// Calls that a user of the crate may make at any time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Habit {
    /// None.
    None,
    /// `ping` at each tick.
    Pings,
    /// `report_unreachable` now and then, as after an error of a connection.
    Reports,
    /// Now and then, entries for followers are read from the disk, which takes until the next tick (`on_entries_fetched`).
    Fetches,
    /// Group commit, with a group for each node.
    Groups,
    /// `adjust_max_inflight_msgs` and `maybe_free_inflight_buffers` now and then.
    Adjusts,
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
            narrow_timeouts: options.pick("narrow_timeouts", &[false, false, true]),
            gathers: options.pick("gathers", &[false, false, true]),
            habit: options.pick(
                "habit",
                &[Habit::None, Habit::Pings, Habit::Reports, Habit::Fetches, Habit::Groups, Habit::Adjusts],
            ),
        }
    }

    /// Whether entries are committed some time before they are applied.
    pub fn lags(self) -> bool {
        self.apply_lag > 0 || self.max_committed_size_per_ready > 0
    }

    /// The election timeouts in ticks, if the usual ones begin with `least`.
    pub fn timeouts(self, least: usize) -> Range<usize> {
        let margin = if self.narrow_timeouts { least / 4 } else { 0 };
        least + margin..2 * least - margin
    }

    /// The reports of the values.
    pub fn report(self) -> [Observation; 2] {
        static OF_THE_CRATE: CustomKind<4> = CustomKind::new(
            "options",
            ["skip_bcast_commit", "max_uncommitted_size", "max_committed_size_per_ready", "narrow_timeouts"],
        );
        static OF_THE_USER: CustomKind<3> = CustomKind::new("user", ["apply_lag", "gathers", "habit"]);
        let sizes = (self.max_uncommitted_size, self.max_committed_size_per_ready);
        [
            OF_THE_CRATE.with([self.skip_bcast_commit.into(), sizes.0, sizes.1, self.narrow_timeouts.into()]),
            OF_THE_USER.with([self.apply_lag, self.gathers.into(), self.habit as u64]),
        ]
        .map(|what| Observation::Custom { what })
    }
}
