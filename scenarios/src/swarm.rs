//! The scenario `swarm`: it has no script and allows every fault, and the seed chooses its cluster and the size of its run.
//!
//! Of a plan's seed, the highest two bits are the size, and the next 14 draw the cluster. Inputs are kept for years, so neither
//! the tables nor the order of the draws may change. Source: Groce et al., "Swarm testing", 2012.

use std::borrow::Cow;

use sim::base::time::MILLISECOND;
use sim::config::spec::{Cluster, Workload};
use sim::protocol::observation::Fault;
use sim::{Case, Config, Feature, Part, Time};

use crate::entry::with_checkpoints;
use crate::phases::phase_0_core::ALL_FAULTS;
use crate::{Draw, Own, Palette, Scenario, ScenarioType};

/// The name of the scenario, and of the fuzz target that has it beside all others.
pub const NAME: &str = "swarm";
/// The number of sizes.
pub const SIZES: usize = 4;
/// The bits of a seed that choose neither the size nor the cluster.
pub const RUN_BITS: u32 = 0xFFFF;
const SIZE_SHIFT: u32 = 30;

/// For each size: the clients, their requests, and the milliseconds until the heal phase.
const RUNS: [(u16, u32, Time); SIZES] = [(2, 6, 1_000), (2, 12, 1_500), (3, 24, 2_200), (3, 48, 3_200)];

/// Replicas, members if those change, the size of both quorums, and liars. Small clusters are listed more often.
const GROUPS: [(u8, u8, u8, u8); 18] = [
    (3, 0, 2, 0),
    (3, 0, 2, 0),
    (3, 0, 2, 0),
    (3, 0, 2, 0),
    (4, 0, 3, 0),
    (5, 0, 3, 0),
    (5, 0, 3, 0),
    (4, 4, 3, 0),
    (4, 4, 3, 0),
    (4, 4, 3, 0),
    (4, 3, 2, 0),
    (5, 3, 2, 0),
    (5, 3, 2, 0),
    (7, 5, 3, 0),
    (5, 0, 4, 1),
    (5, 0, 4, 1),
    (6, 0, 5, 1),
    (7, 0, 6, 2),
];

/// The faults of a cluster whose members change, and of one whose quorums bear two primaries in a view.
const WITH_MEMBERS: [Fault; ALL_FAULTS.len() + 1] = all_faults_and(Fault::Reconfiguration);
const WITH_TWINS: [Fault; ALL_FAULTS.len() + 1] = all_faults_and(Fault::Twins);

const fn all_faults_and(last: Fault) -> [Fault; ALL_FAULTS.len() + 1] {
    let mut faults = [last; _];
    faults.split_at_mut(ALL_FAULTS.len()).0.copy_from_slice(ALL_FAULTS);
    faults
}

/// The size that a seed chooses, below [`SIZES`].
pub fn size(seed: u32) -> usize {
    (seed >> SIZE_SHIFT) as usize
}

/// The seed with another size.
pub fn resized(seed: u32, size: usize) -> u32 {
    seed & (u32::MAX >> (32 - SIZE_SHIFT)) | (size.min(SIZES - 1) as u32) << SIZE_SHIFT
}

impl Scenario {
    /// The scenario `swarm`. It applies to a system if `combined` does.
    pub fn swarm() -> Scenario {
        let combined = ScenarioType::Combined.create_scenario();
        Scenario {
            name: NAME,
            description: "A few kinds of faults in a cluster that is drawn, mostly a small one.",
            marks: Vec::new(),
            own: Own { bare: true, is_swarm: true, ..combined.own },
            ..combined
        }
    }

    /// Whether it is [`Scenario::swarm`].
    pub fn is_swarm(&self) -> bool {
        self.own.is_swarm
    }

    /// For [`Scenario::swarm`], the scenario with the cluster of this seed, and for any other itself.
    pub fn drawn(&self, seed: u32) -> Cow<'_, Scenario> {
        if self.is_swarm() { Cow::Owned(self.drawn_swarm(seed)) } else { Cow::Borrowed(self) }
    }

    pub(crate) fn drawn_swarm(&self, seed: u32) -> Scenario {
        let mut draw = Draw::new((resized(seed, 0) & !RUN_BITS).into(), "swarm");
        let mut drawn = (0..8).map(|_| self.draw_config(size(seed), &mut draw));
        let config = drawn.find(|config| self.is_possible(config)).unwrap_or_else(|| {
            let combined = Scenario { own: Own { is_swarm: false, ..self.own.clone() }, ..self.clone() };
            combined.variant(seed.into()).unwrap_or(combined).config
        });
        let mut palette = self.palette;
        if config.cluster.byzantine == 0 {
            palette = Palette { lies: &[], system_lies: &[], ..palette };
        }
        if config.cluster.reconfigures() {
            palette.faults = &WITH_MEMBERS;
        } else if config.cluster.byzantine == 1 && config.cluster.replicas == 6 {
            palette.faults = &WITH_TWINS;
        }
        let own = Own { script: None, is_swarm: false, ..self.own.clone() };
        Scenario { config, palette, own, ..self.clone() }
    }

    fn draw_config(&self, size: usize, draw: &mut Draw) -> Config {
        let ((clients, requests, milliseconds), mut config) = (RUNS[size], self.config.clone());
        let (replicas, members, quorum, byzantine) = draw.pick(&GROUPS);
        let (replication_quorum, view_change_quorum) = (quorum, quorum);
        config.cluster =
            Cluster { replicas, members, replication_quorum, view_change_quorum, byzantine, ..config.cluster };
        if self.is_bft() {
            let replicas = draw.pick(&crate::bft::SIZES);
            let byzantine = if draw.chance(80) { (replicas - 1) / 3 } else { 0 };
            config.cluster =
                Cluster { members: 0, byzantine, ..crate::phases::phase_11_attacks::sized(&config.cluster, replicas) };
        }
        config.heal_at = milliseconds * MILLISECOND;
        // The clients of a sound cluster are busy for two thirds of the time.
        let think_max = config.heal_at * 4 / 3 * Time::from(clients) / Time::from(requests);
        config.workload = Workload { clients, requests, think_max, ..config.workload };
        config.cluster.sessions_max = draw.pick(&[clients - 1, 8]);
        for (part, percent) in [(Part::Clocks, 8), (Part::Sessions, 15), (Part::Scrubber, 10)] {
            if !draw.chance(percent) || (self.lacks)(part).is_some() {
                part.remove_from(&mut config.cluster);
            }
        }
        if !Part::Scrubber.is_in(&config.cluster) {
            config.disk.bandwidth = 0;
        }
        if !Part::Clocks.is_in(&config.cluster) {
            config.clock.ntp_interval = 0;
        }
        if draw.chance(60) {
            config.cluster.abdicate_timeout = 0;
        }
        // Without it, a liar that leads and commits nothing would stay.
        if draw.chance(60) && byzantine == 0 {
            config.cluster.commit_stall_timeout = 0;
        }
        // A follower of a Raft or a Paxos then gets a log in parts.
        if draw.chance(40) && self.is_of_a_family() {
            config.cluster.message_bytes_max = 0;
        }
        // Until the heal phase, and in parts per million.
        if draw.chance(15) {
            (config.network.reordering, config.network.duplication) = (300_000, 50_000);
        }
        if draw.chance(10) {
            config.network.loss = 50_000;
        }
        let interval = draw.pick(&[0, 0, 4, 8]);
        if interval > 0 && !self.profile.misses(Feature::Snapshots) {
            config = with_checkpoints(config, interval);
        }
        config
    }

    /// Whether the system has all parts of the cluster, and would accept it for `combined`.
    pub(crate) fn is_possible(&self, config: &Config) -> bool {
        let case = Case {
            system: String::new(),
            scenario: ScenarioType::Combined.name().to_string(),
            config: config.clone(),
            seed: 0,
            liars: sim::ReplicaSet::default(),
            actions: Vec::new(),
            bugs: Vec::new(),
            marks: Vec::new(),
            ..Case::default()
        };
        // Larger quorums are there for the liars.
        let is_needed = |part: &Part| part.is_in(&config.cluster) && *part != Part::Quorums;
        Part::ALL.into_iter().filter(is_needed).find_map(self.lacks).or_else(|| (self.refuses)(&case)).is_none()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sim::Plan;

    use super::*;

    fn case(seed: u32) -> Case {
        Scenario::swarm().planned_case("vsr", &[], &Plan { seed, ..Plan::default() })
    }

    #[test]
    fn every_cluster_is_feasible_and_every_part_occurs() {
        let mut parts = BTreeSet::new();
        for high in (0..=u32::from(u16::MAX)).step_by(7) {
            let case = case(high << 16);
            assert_eq!(case.config.check(), Ok(()), "{high}");
            parts.extend((0..Part::ALL.len()).filter(|part| Part::ALL[*part].is_in(&case.config.cluster)));
        }
        assert_eq!(parts.len(), Part::ALL.len());
    }

    /// Stored inputs rely on it.
    #[test]
    fn the_cluster_of_a_seed_never_changes() {
        let word = |seed| {
            let Config { cluster: it, network, heal_at, .. } = case(seed).config;
            let counts = [it.replicas, it.members, it.byzantine].map(u64::from);
            let parts = [it.sessions_max.into(), it.scrub_iops.into(), it.checkpoint_interval.into(), it.clock_ping];
            let rest =
                [it.abdicate_timeout, it.commit_stall_timeout, network.loss.into(), network.reordering.into(), heal_at];
            counts
                .into_iter()
                .chain(parts)
                .chain(rest)
                .fold(0, |sum: u64, word| sum.wrapping_mul(31).wrapping_add(word))
        };
        assert_eq!(
            (0..500_u32).map(|number| word(number.wrapping_mul(0x9E37_79B9))).fold(0, u64::wrapping_add),
            2_272_368_125_140_460_475
        );
    }

    #[test]
    fn the_size_and_the_run_change_no_cluster() {
        let seed = 0x1234_5678;
        assert_eq!(case(seed).config, case(seed ^ RUN_BITS).config);
        let (small, large) = (case(resized(seed, 0)).config, case(resized(seed, 3)).config);
        assert_eq!((small.workload.requests, large.workload.requests), (6, 48));
        assert_eq!(small.cluster.replicas, large.cluster.replicas);
    }
}
