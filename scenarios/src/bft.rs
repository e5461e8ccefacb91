//! What the scenarios are for BFT consensus: clusters of four to seven, with equal or unequal weights, and the attacks of phase 11.

use sim::{Action, ActionKind, Config, Feature, ReplicaSet, Weights};

use crate::phases::phase_11_attacks::{FORK, PHASE, SCENARIOS, sized};
use crate::script::{Setup, at};
use crate::{Draw, Scenario};

/// The sizes of clusters. Five and six are not 3f + 1, and show faults in quorums.
pub(crate) const SIZES: [u8; 8] = [4, 4, 4, 4, 5, 5, 6, 7];

impl Scenario {
    /// The scenarios of phase 11, which [`Scenario::all`] leaves out.
    pub fn attacks() -> impl Iterator<Item = Scenario> {
        SCENARIOS.iter().map(|entry| Scenario::of_entry(entry, PHASE, None))
    }

    /// Whether its system is BFT consensus.
    pub fn is_bft(&self) -> bool {
        self.profile.has(Feature::Bft)
    }

    /// The script of some attack, for this cluster and the liars that `pick` selects.
    pub fn any_attack(&self, pick: u8, draw: &mut Draw) -> Vec<Action> {
        // The last two have no liar, or too many.
        let script = SCENARIOS[draw.below(SCENARIOS.len() as u64 - 2) as usize].baseline;
        let setup =
            &mut Setup { config: &self.config, liar: self.liar(pick), draw: Draw::new(draw.below(u64::MAX), "") };
        script(setup).into_iter().filter(|action| self.is_before_healing(action)).collect()
    }

    /// Gives a built-in scenario the number of validators that a seed draws, and no fewer than it has.
    pub(crate) fn draw_validators(&self, seed: u64, config: &mut Config) {
        if self.is_bft() && !config.cluster.reconfigures() {
            let replicas = Draw::new(seed, "validators").pick(&SIZES).max(config.cluster.replicas);
            config.cluster = sized(&config.cluster, replicas);
        }
    }

    /// For half of the seeds, unequal weights of which these liars have less than a third.
    pub(crate) fn draw_weights(&self, seed: u64, liars: ReplicaSet) -> Option<Action> {
        let mut draw = Draw::new(seed, "weights");
        if !self.profile.has(Feature::Weights) || self.file.is_some() || self.name == FORK || draw.chance(50) {
            return None;
        }
        let mut drawn =
            (0..8).map(|_| Weights::new((0..self.config.cluster.replicas).map(|_| draw.between(1, 4) as u8)));
        drawn.find(|weights| weights.bears(liars)).map(|weights| at(0, ActionKind::Weigh { weights }))
    }
}
