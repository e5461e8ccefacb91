//! Catching up, as malachite's sync actor does it: replicas tell their heights, and one that is behind asks one peer for each height.

use std::collections::BTreeMap;

use vopr::{REPLICAS_MAX, ReplicaId};

#[derive(Default)]
pub struct CatchUp {
    /// The last height that each peer claims to have decided.
    tips: [u64; REPLICAS_MAX],
    /// The heights that were asked for, each with its peer until that answers.
    asked: BTreeMap<u64, Option<ReplicaId>>,
}

impl CatchUp {
    pub fn told(&mut self, peer: ReplicaId, height: u64) {
        self.tips[peer.index()] = height;
    }

    /// The requests for so many heights from this one on. An earlier request for the first is given up.
    pub fn ask(&mut self, first: u64, count: u64, random: u64) -> Vec<(ReplicaId, u64)> {
        self.asked.retain(|height, _| *height > first);
        let request = |height: u64| {
            let ahead = || (0..).map(ReplicaId).zip(self.tips).filter(|(_, tip)| *tip >= height);
            let place = random.wrapping_add(height - first).checked_rem(ahead().count() as u64)?;
            ahead().nth(place as usize).map(|(peer, _)| (peer, height))
        };
        let requests: Vec<_> =
            (first..first + count).filter(|it| !self.asked.contains_key(it)).filter_map(request).collect();
        self.asked.extend(requests.iter().map(|(peer, height)| (*height, Some(*peer))));
        requests
    }

    /// Whether this answers an open request.
    pub fn is_answer(&mut self, peer: ReplicaId, height: u64) -> bool {
        self.asked.get_mut(&height).is_some_and(|asked| asked.take_if(|asked| *asked == peer).is_some())
    }
}
