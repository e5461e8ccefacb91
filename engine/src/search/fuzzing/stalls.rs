//! The share of a campaign that goes into stalls of servers. One of them can cost as much as a hundred runs: it is confirmed by a
//! much longer wait, and repeated without each kind of its faults.

/// A stall may always have the events of a few CPU seconds.
const EVENTS_MIN: u64 = 100_000;
/// Stalls get one event for so many of the search, which makes a quarter of all.
const SHARE: u64 = 3;
/// A campaign without a limit is taken to have made this part of its runs.
const PROGRESS_WITHOUT_LIMIT: f64 = 0.05;

#[derive(Default)]
pub(super) struct StallBudget {
    /// The events of the search, and those of stalls.
    pub searched: u64,
    pub spent: u64,
}

impl StallBudget {
    /// What is left, when the campaign has used up this part of its runs or of its time.
    pub(super) fn left(&self, progress: Option<f64>) -> u64 {
        let expected = self.searched as f64 / progress.unwrap_or(PROGRESS_WITHOUT_LIMIT).clamp(1e-6, 1.0);
        (expected as u64 / SHARE).max(EVENTS_MIN).saturating_sub(self.spent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stalls_get_a_quarter_of_a_campaign() {
        let left = |spent, progress| StallBudget { searched: 3_000_000, spent }.left(Some(progress));
        assert_eq!(
            [left(0, 1.0), left(0, 0.5), left(900_000, 1.0), left(2_000_000, 1.0)],
            [1_000_000, 2_000_000, 100_000, 0]
        );
    }
}
