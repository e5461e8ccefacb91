//! Mistakes of the library's user that can be planted, at least one for each invariant.

use vopr::{Bug, BugSet};

macro_rules! planted {
    ($($variant:ident $name:literal: $breaks:literal, caught by $invariants:tt in $scenario:literal $(and $more:literal)*;)*) => {
        #[derive(Clone, Copy)]
        pub enum Planted {
            $($variant,)*
        }

        pub const BUGS: &[Bug] = &[$(Bug {
            name: $name,
            breaks: $breaks,
            caught_by: &$invariants,
            origin: "a mistake of a user",
            target: $scenario,
            scenarios: &[$scenario $(, $more)*],
        },)*];
    };
}

planted! {
    LogNotSynced "log-not-synced": "votes leave before the log is durable", caught by ["double_signing"] in "bft_torn_log";
    LockIgnored "lock-ignored": "a validator prevotes each valid proposal", caught by ["locking"] in "bft_amnesia";
    QuorumOfHalf "quorum-of-half": "more than half of the weight is a quorum",
        caught by ["locking", "certificate"] in "bft_twins" and "bft_collusion" and "bft_fork";
    WeightsIgnored "weights-ignored": "each validator has one vote",
        caught by ["locking", "certificate"] in "bft_validator_changes";
    CertificatesUnchecked "certificates-unchecked": "each certificate counts as valid",
        caught by ["certificate"] in "bft_false_certificates";
    BlocksUnchecked "blocks-unchecked": "each block counts as valid", caught by ["decision"] in "bft_equivocation";
    ProposerAccused "proposer-accused": "evidence is held against the first proposer of its height",
        caught by ["accountability"] in "bft_twins";
    NoCatchingUp "no-catching-up": "nobody asks for missed decisions", caught by ["progress"] in "bft_withheld_proposals";
    RejectionWithheld "rejection-withheld": "the core is not told that a block is invalid",
        caught by ["property"] in "bft_equivocation";
    QueueUnbounded "queue-unbounded": "all votes for a later height are kept", caught by ["property"] in "bft_flood";
    SkipsOnAnyVote "skips-on-any-vote": "one vote takes a validator into a later round", caught by ["certificate"] in "bft_twins";
    ProposerAwaited "proposer-awaited": "a validator waits for a proposal without a timeout",
        caught by ["progress", "liveness"] in "bft_withheld_proposals";
}

impl Planted {
    pub fn is_in(self, bugs: BugSet) -> bool {
        bugs.has(self as usize)
    }
}
