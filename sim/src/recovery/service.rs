//! How each kind of client says what the system has not shown yet.

use super::deadline::Reason;
use super::phase::RunPhase;
use crate::base::ids::ReplicaSet;
use crate::base::time::Time;

/// Where a run stands. All times are the world's.
#[derive(Clone, Copy, Debug, Default)]
pub struct Moment {
    /// The present phase.
    pub phase: RunPhase,
    /// When the phase began.
    pub since: Time,
    /// When the faults ended, or the replicas returned that had stayed away.
    pub healed_at: Time,
    /// The present time.
    pub now: Time,
    /// When the system's own time ran out. What a client tries from then on has to succeed.
    pub overdue_since: Option<Time>,
    /// The replicas that stay away, for this phase or for good.
    pub absent: ReplicaSet,
    /// The nodes whose files are damaged.
    pub damaged: ReplicaSet,
    /// Whether the run has had a fault.
    pub has_faults: bool,
    /// Whether so much data is lost that the system need not serve.
    pub is_excused: bool,
}

/// What keeps a phase from ending. Of several, the last in this list counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Missing {
    /// A node has not come back. The other checks can go on without it.
    Member,
    /// A client has work left, and nothing shows that the system does not serve.
    Work,
    /// The system does not serve.
    Service,
    /// A client's last attempt has failed, so waiting cannot help.
    LastAttempt,
}

/// What is missing at the end of the time, in words.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Shortfall {
    /// Requests have no answer. The text says which.
    Unanswered(String),
    /// A rule is broken.
    Broken {
        /// The invariant and its rule.
        rule: (&'static str, &'static str),
        /// What the rule demands.
        expected: String,
        /// What happened instead.
        seen: String,
        /// Whether the client is to blame, even if nodes stay away.
        is_of_client: bool,
    },
    /// Nobody can tell whose fault it is, for this reason.
    Undecided(String),
    /// Nothing was owed.
    Harmless,
}

/// One kind of client, or the nodes of a cluster. It knows no deadline, and reports no violation.
pub trait Service {
    /// A phase begins, or begins anew. What the system has shown so far does not count for it.
    fn begin(&mut self, moment: &Moment);

    /// What the system has not shown in this phase.
    fn missing(&self, moment: &Moment) -> Option<Missing>;

    /// The same in words. It is asked only if something is missing.
    fn shortfall(&self, moment: &Moment) -> Shortfall;

    /// Whether it has put the system to the test in this phase. A test that cannot run twice may not have.
    fn has_asked(&self) -> bool {
        true
    }

    /// The reasons for which it needs more time, each with a span. The run grants each reason once.
    fn needs_time(&self, _moment: &Moment) -> Vec<(Reason, Time)> {
        Vec::new()
    }

    /// The run has granted more time for this reason.
    fn got_time(&mut self, _reason: Reason) {}
}
