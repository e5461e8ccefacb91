//! The profile of a library that states its features one by one, as code in C and adapters of earlier releases do.

use sim::{Case, Feature, Mark, Part, Profile};

use crate::Library;

/// What a host adds to every library.
pub const OF_A_HOST: &[Feature] = &[Feature::Commits, Feature::Sessions, Feature::Disk];

/// What is assumed of a library that has no profile.
const ASSUMED: Profile = Profile::RAFT.with(OF_A_HOST).with(&[Feature::Forwarding, Feature::JointConsensus]);

/// What a library does, or lets its host do, beside replicating a log among fixed members.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a library")]
#[derive(Clone, Copy, Debug, Default)]
pub struct Offers {
    /// It takes snapshots.
    pub snapshots: bool,
    /// It changes its membership.
    pub membership: bool,
    /// A leader that hears from no quorum steps down, and reports that.
    pub steps_down: bool,
    /// Its quorums need not be majorities.
    pub quorums: bool,
    /// A leader can answer reads that have no entry in the log.
    pub reads: bool,
}

impl Offers {
    /// What a library says of itself.
    pub fn of<L: Library>() -> Self {
        Offers {
            snapshots: L::SNAPSHOTS,
            membership: L::MEMBERSHIP,
            steps_down: L::STEPS_DOWN,
            quorums: L::QUORUMS,
            reads: L::READS,
        }
    }

    /// What a profile says.
    pub const fn of_profile(profile: &Profile) -> Self {
        Offers {
            snapshots: profile.has(Feature::Snapshots),
            membership: profile.has(Feature::Membership),
            steps_down: profile.has(Feature::StepsDown),
            quorums: profile.has(Feature::FlexibleQuorums),
            reads: profile.has(Feature::Reads),
        }
    }

    /// Why the library lacks a part of a cluster; `None` if it has it.
    pub fn lacks(self, part: Part) -> Option<&'static str> {
        self.profile().lacks(part)
    }

    fn profile(self) -> Profile {
        ASSUMED
            .with_if(self.snapshots, &[Feature::Snapshots])
            .with_if(self.membership, &[Feature::Membership])
            .with_if(self.steps_down, &[Feature::StepsDown])
            .with_if(self.quorums, &[Feature::FlexibleQuorums])
    }
}

/// Why a case does not apply to a library for another reason than a part that it lacks.
pub fn not_applicable(offers: Offers, case: &Case) -> Option<&'static str> {
    offers.profile().not_applicable(case)
}

/// What a run shows instead of a mark that belongs to the reference protocol.
pub fn shows(mark: Mark) -> Option<Mark> {
    ASSUMED.shows(mark)
}
