//! The highest number that a history has shown before each of its moments, such as a token or a revision.

/// The moments at which the highest number rose, each with that number and the call that showed it.
pub(super) struct Peaks(Vec<(u64, u64, usize)>);

impl Peaks {
    /// Takes moments with their numbers and calls, in any order.
    pub(super) fn of(shown: impl IntoIterator<Item = (u64, u64, usize)>) -> Self {
        let mut all: Vec<_> = shown.into_iter().collect();
        all.sort_unstable();
        all.dedup_by(|later, peak| later.1 <= peak.1);
        Peaks(all)
    }

    /// The highest number before this moment, with the first call that showed it.
    pub(super) fn before(&self, moment: u64) -> Option<(u64, usize)> {
        self.0[..self.0.partition_point(|peak| peak.0 < moment)].last().map(|peak| (peak.1, peak.2))
    }
}
