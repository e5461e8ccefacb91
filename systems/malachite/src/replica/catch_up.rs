//! Catching up, as malachite's sync actor does it: replicas tell their heights, and one that is behind asks one peer at a time.

use vopr::{REPLICAS_MAX, ReplicaId};

#[derive(Default)]
pub struct CatchUp {
    /// The last height that each peer claims to have decided.
    tips: [u64; REPLICAS_MAX],
    /// The open request.
    asked: Option<(ReplicaId, u64)>,
}

impl CatchUp {
    pub fn told(&mut self, peer: ReplicaId, height: u64) {
        self.tips[peer.index()] = height;
    }

    /// A peer that has decided this height. Any earlier request is given up.
    pub fn ask(&mut self, height: u64, random: u64) -> Option<ReplicaId> {
        let ahead = || (0..).map(ReplicaId).zip(self.tips).filter(|(_, tip)| *tip >= height);
        let place = random.checked_rem(ahead().count() as u64);
        self.asked = place.and_then(|place| ahead().nth(place as usize)).map(|(peer, _)| (peer, height));
        self.asked.map(|(peer, _)| peer)
    }

    /// Whether this answers the open request.
    pub fn is_answer(&mut self, peer: ReplicaId, height: u64) -> bool {
        self.asked.take_if(|asked| *asked == (peer, height)).is_some()
    }
}
