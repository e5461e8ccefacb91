//! What a system reports, does and promises. The invariants that judge it, the scenarios that apply to it and the marks that its
//! runs need all follow from this one value.

use crate::config::spec::Cluster;
use crate::protocol::terms::Terms;

/// Something that a system reports, does or promises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Feature {
    /// It reports its log: `Appended` and `Truncated`, and at each start `Loading`, its entries and `Recovered`.
    Log,
    /// It reports `Committed` and `Executed`, and each reply has the log position of its request.
    Commits,
    /// It reports `Acknowledged` when it promises that entries are durable.
    Acknowledgements,
    /// Its leader can change, and it reports `ViewChangeStarted`, `Voted` and `ViewStarted`.
    Elections,
    /// It implements `kind`, so that faults can aim at its messages.
    MessageKinds,
    /// It reports `Rejected` for each message that it refuses.
    Rejections,

    /// It keeps its data on the simulated disk.
    Disk,
    /// It detects damage to the `zones` of its disk, and survives it.
    DamagedDisks,
    /// It replaces the start of its log by a snapshot, and sends snapshots to replicas that lag.
    Snapshots,
    /// It changes its members.
    Membership,
    /// It does so by way of a joint configuration of old and new members.
    JointConsensus,
    /// A leader answers reads without an entry in the log.
    Reads,
    /// A leader hands over to another replica on command.
    Transfer,
    /// A replica can come back with an empty disk.
    NewDisks,
    /// A leader that hears from no quorum steps down, and reports `Abdicated`.
    StepsDown,
    /// A follower forwards requests to the leader.
    Forwarding,
    /// A follower asks for missing entries, and reports `RepairRequested`.
    Repair,
    /// Its quorums need not be majorities.
    FlexibleQuorums,
    /// The cluster registers and evicts the sessions of its clients.
    Sessions,
    /// Replicas compare their clocks, and entries have timestamps.
    Clocks,
    /// A scrubber checks the disk in the background.
    Scrubber,
    /// It survives replicas that lie.
    Liars,
    /// One replica founds the cluster, and no other could.
    Founder,
    /// A hosted library goes on while its writes are synced.
    AsyncWrites,
    /// Its code reads clocks or draws random numbers by itself, as the keys of a `HashMap` do. Runs take both over.
    Hermetic,

    /// Once the faults end, all logs become equal and fully committed without a further request. A Raft does that if each new
    /// leader appends an empty entry.
    SettledLogs,
    /// A follower without faults commits within a few heartbeats of the leader.
    KeepsUp,
    /// A request that is sent twice is in the log once.
    Deduplication,
    /// Its log and its queues stay within the limits of the cluster's configuration.
    BoundedLog,
    /// It steps down and recovers from an outage within the timeouts of the cluster's configuration.
    Timeouts,
    /// Its votes rank logs by the last view with a leader, as in VSR and Paxos. Raft ranks them by their last entries.
    LastNormalView,

    /// It votes, commits and reads by the rules of Raft, so each such step is checked for its reason.
    RaftRules,
    /// The same for Multi-Paxos.
    PaxosRules,
    /// A connected quorum serves although other replicas have lost only some of their links, as long as `pre_vote` and
    /// `check_quorum` are on. Without this, the others have to be down or cut off.
    PartialPartitions,
    /// It takes the options in the cluster's configuration, and draws others from [`Options`](crate::Options). Campaigns vary both.
    Options,
    /// A follower answers reads without an entry in the log, too.
    FollowerReads,
    /// A leader can rely on a lease for such reads.
    Leases,
    /// It can prefer one replica as the leader.
    Priorities,
    /// In a cluster without faults, a transfer to a follower that has the whole log begins an election.
    SureTransfers,
    /// A follower that hears its leader votes for nobody else, whatever the settings.
    LoyalVoters,
    /// It has files instead of the simulated disk, and reports `Wrote`, `Synced` and `Renamed`.
    #[doc(hidden)]
    Files,
    /// It decides heights by signed votes, survives liars that weigh less than a third, and reports `RoundStarted`, `Signed`, `Received`,
    /// `Certified`, `Decided` and `Accused`.
    Bft,
    /// Its validators have the weights of [`Env::weights`](crate::Env::weights). Without this, they are all replicas, of equal weight.
    Weights,
    /// Its BFT consensus enters a round and precommits nil only on the votes that Tendermint needs for that, never on a timeout alone.
    TendermintRules,
}

/// The protocols whose safety arguments the invariants know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Family {
    Raft,
    Paxos,
}

/// A set of features.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Features(u64);

impl Features {
    const fn of(features: &[Feature]) -> Self {
        let (mut bits, mut next) = (0, 0);
        while next < features.len() {
            bits |= 1 << features[next] as u32;
            next += 1;
        }
        Features(bits)
    }

    pub(crate) const fn has(self, feature: Feature) -> bool {
        self.0 >> feature as u32 & 1 == 1
    }
}

/// The features of a system and its words. Begin with [`Profile::BLACK_BOX`], and add a feature with the observations that it names.
///
/// ```
/// use sim::{Feature, Profile};
///
/// const PROFILE: Profile = Profile::RAFT.with(&[Feature::Snapshots, Feature::SettledLogs]);
/// assert!(PROFILE.has(Feature::Elections) && PROFILE.misses(Feature::Membership));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Profile {
    features: Features,
    is_declared: bool,
    terms: Terms,
}

impl Profile {
    /// A system that reports nothing. It is judged by what its clients see, and needs a `WORKLOAD` for that.
    pub const BLACK_BOX: Profile = Profile { features: Features(0), is_declared: true, terms: Terms::VSR };

    /// A Raft that reports its log, commits, acknowledgements and elections.
    pub const RAFT: Profile = Profile::BLACK_BOX
        .with(&[Feature::Log, Feature::Commits, Feature::Acknowledgements, Feature::Elections, Feature::MessageKinds])
        .with(&[Feature::RaftRules])
        .in_terms(Terms::RAFT);

    /// A Multi-Paxos that reports the same.
    pub const PAXOS: Profile = Profile::RAFT
        .without(&[Feature::RaftRules])
        .with(&[Feature::PaxosRules, Feature::LastNormalView])
        .in_terms(Terms::PAXOS);

    /// BFT consensus. Its quorums go by weight, whatever those of the configuration are.
    pub const BFT: Profile = Profile::BLACK_BOX
        .with(&[Feature::Bft, Feature::Liars, Feature::Commits, Feature::MessageKinds, Feature::FlexibleQuorums])
        .in_terms(Terms::BFT);

    /// A system that declares nothing: every invariant and every scenario applies, unless it names an exception.
    pub const UNDECLARED: Profile = Profile { is_declared: false, ..Profile::BLACK_BOX };

    /// Adds features.
    #[must_use]
    pub const fn with(mut self, features: &[Feature]) -> Self {
        self.features.0 |= Features::of(features).0;
        self
    }

    /// Adds features if a condition holds.
    #[must_use]
    pub const fn with_if(self, condition: bool, features: &[Feature]) -> Self {
        if condition { self.with(features) } else { self }
    }

    /// Removes features.
    #[must_use]
    pub const fn without(mut self, features: &[Feature]) -> Self {
        self.features.0 &= !Features::of(features).0;
        self
    }

    /// Sets the words in which its runs are described.
    #[must_use]
    pub const fn in_terms(mut self, terms: Terms) -> Self {
        self.terms = terms;
        self
    }

    /// Whether the system declares this feature.
    pub const fn has(&self, feature: Feature) -> bool {
        self.features.has(feature)
    }

    /// Whether the system declares its features, and this is not among them.
    pub const fn misses(&self, feature: Feature) -> bool {
        self.missed().has(feature)
    }

    /// Whether it is not [`Profile::UNDECLARED`].
    pub const fn is_declared(&self) -> bool {
        self.is_declared
    }

    /// Its words.
    pub const fn terms(&self) -> &Terms {
        &self.terms
    }

    /// Whether a connected quorum of this cluster serves, whichever links the others have.
    pub(crate) const fn survives_partial_partitions(&self, cluster: &Cluster) -> bool {
        self.has(Feature::PartialPartitions) && cluster.pre_vote == 1 && cluster.check_quorum == 1
    }

    pub(crate) const fn family(&self) -> Option<Family> {
        match (self.has(Feature::RaftRules), self.has(Feature::PaxosRules)) {
            (true, _) => Some(Family::Raft),
            (_, true) => Some(Family::Paxos),
            _ => None,
        }
    }

    pub(crate) const fn missed(&self) -> Features {
        Features(if self.is_declared { !self.features.0 } else { 0 })
    }
}
