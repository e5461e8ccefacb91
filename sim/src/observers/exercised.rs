//! What a run has exercised: the evidence behind its verdict.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::plan::ActionKind;
use crate::plan::label::Label;
use crate::protocol::derived_lie::Path;

/// What a run has exercised.
#[derive(Clone, Debug, Default)]
pub struct Exercised {
    /// What its checks examined: a number above zero and a plural noun, for each kind. A run passes only if there is one.
    pub examined: Vec<(u64, &'static str)>,
    /// The fields, as its actions name them, that a liar has falsified.
    pub falsified: Vec<Path>,
    /// How long a core took to serve without the other replicas, on their clocks.
    pub failover: Option<Time>,
    /// Whether the leader was one of those replicas; `None` if no leader was known.
    pub is_leader_away: Option<bool>,
    /// Whether replicas stayed away, and no client asked the others for anything.
    pub has_idle_failover: bool,
    /// The rule that the system has broken by running out of time. A longer wait might clear that violation.
    pub stalled_rule: Option<&'static str>,
    /// The keys of a cluster file that state a pattern, each with whether a line has matched it.
    pub patterns: BTreeMap<&'static str, bool>,
    /// Those functions that the plan holds threads in, and that a process has.
    pub functions: BTreeSet<Label>,
    /// Those in which a thread was held.
    pub held: BTreeSet<Label>,
    /// The faults of servers that have met nothing so far.
    pub idle: Vec<IdleFault>,
}

impl Exercised {
    /// Whether the action at this place of the case, which was carried out, has had no effect.
    pub fn is_idle(&self, place: usize, what: &ActionKind) -> bool {
        matches!(what, ActionKind::HoldIn { name, .. } if !self.held.contains(name))
            || self.idle.iter().any(|it| usize::from(it.action) == place)
    }
}

/// A fault that takes effect only if something meets it.
#[derive(Clone, Copy, Debug)]
pub struct IdleFault {
    /// The place of its action in the case.
    pub action: u16,
    /// What has to meet it.
    pub awaits: Awaited,
    /// Its machine, if it has one.
    pub target: Option<ReplicaId>,
    /// The machines that it has cut off, and that stay so in the failover phase.
    pub keeps_away: ReplicaSet,
}

/// What a fault may wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Awaited {
    /// A packet between two machines.
    Packet,
    /// A sync.
    Sync,
    /// A system call, which it fails.
    FailedCall,
    /// A system call, which it holds up or whose connection it resets.
    OtherCall,
}
