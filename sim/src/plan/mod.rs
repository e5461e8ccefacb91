//! The fault schedule, which a fuzzer writes: a list of actions. An action is *when* and *what*.
//!
//! `plan/codec.rs` converts bytes to plans and back; a scenario adds a plan to its own faults.

pub mod action_kind;
pub mod at_site;
pub(crate) mod clock;
pub mod codec;
pub mod detail;
pub mod every;
pub mod label;
pub mod named;
pub mod round;
pub mod slots;

pub use action_kind::ActionKind;
pub use detail::Detail;

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::plan::at_site::AtSite;
use crate::plan::every::Every;
use crate::protocol::lie::Lie;
use crate::protocol::observation::MessageKind;

/// The length of the header and of each action's record, in bytes.
pub const RECORD_BYTES: usize = 16;
/// The most actions of a plan. Decoding ignores further ones; a `.kmb` file with more is refused.
pub const ACTIONS_MAX: usize = 256;

/// A decoded input: the scenario, the seed, and the actions that are added to the scenario's own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// The index of the scenario among those of the fuzz target (modulo their number).
    pub scenario: u8,
    /// Whether the scenario's own faults are left out, so that only these actions are carried out.
    pub bare: bool,
    /// The seed of all random decisions of the run.
    pub seed: u32,
    /// The replica that lies (modulo the number of replicas), if the scenario has a liar.
    pub liar: u8,
    /// The actions.
    pub actions: Vec<Action>,
}

/// An action and its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Action {
    /// When it is carried out.
    pub when: When,
    /// What it does.
    pub what: ActionKind,
}

impl Action {
    /// The same action for a run with this configuration: ids of replicas and clients that do not exist are replaced by
    /// those that they stand for.
    #[must_use]
    pub fn resolved(mut self, config: &Config) -> Action {
        let replicas = config.cluster.replicas.max(1);
        let wrap = |id: &mut ReplicaId| id.0 %= replicas;
        if let Some(Some(replica)) = self.when.replica_mut() {
            wrap(replica);
        }
        self.what.details(|detail| match detail {
            Detail::Target(Target::Replica(target)) | Detail::Peer(Target::Replica(target)) => wrap(target),
            Detail::Lie(Lie { to: Some(to), .. }) => wrap(to),
            Detail::Replicas(set) | Detail::Receivers(set) => *set = set.and(ReplicaSet::first(replicas)),
            Detail::Derived(lie) => lie.to = lie.to.and(ReplicaSet::first(replicas)),
            Detail::Weights(weights) => *weights = weights.within(replicas),
            Detail::Client(client) => client.0 %= config.workload.clients.max(1),
            Detail::Target(_)
            | Detail::Peer(_)
            | Detail::Lie(_)
            | Detail::Duration(_)
            | Detail::PerMille(_)
            | Detail::Extra(_)
            | Detail::Bandwidth(_)
            | Detail::Outgoing(_)
            | Detail::Zone(_)
            | Detail::Record(_)
            | Detail::Offset(_)
            | Detail::Draws(_)
            | Detail::Bits(_)
            | Detail::Bytes(_)
            | Detail::Requests(_)
            | Detail::Effects(_)
            | Detail::Away(_)
            | Detail::Step(_)
            | Detail::Drift(_) => {}
        });
        self
    }
}

/// When an action is carried out.
///
/// Releases add variants, so end a `match` with a `_` arm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum When {
    /// At this simulated time.
    At(Time),
    /// After the n-th observation that satisfies a trigger.
    After {
        /// The trigger.
        watch: Trigger,
        /// The replica that the observation is about; any replica if `None`.
        replica: Option<ReplicaId>,
        /// n, from 1.
        count: u8,
        /// The time from the observation to the action.
        #[serde(default)]
        delay: Time,
    },
    /// At a site of a server.
    Site(AtSite),
    /// As soon as the action before it in a plan of rounds is over.
    InOrder,
    /// Repeatedly. Only a plan has this, and no case.
    #[serde(skip)]
    Every(Every),
}

#[doc(hidden)]
impl When {
    /// The site that it waits for, if any.
    #[inline]
    pub fn site(self) -> Option<AtSite> {
        if let When::Site(site) = self { Some(site) } else { None }
    }

    /// How it repeats, if it does.
    pub fn every(self) -> Option<Every> {
        if let When::Every(every) = self { Some(every) } else { None }
    }

    /// The fixed time, or the time from the trigger to the action. One that repeats has no such time, and is never due.
    pub fn delay(self) -> Time {
        match self {
            When::At(delay) | When::After { delay, .. } | When::Site(AtSite { delay, .. }) => delay,
            When::Every(_) => Time::MAX,
            When::InOrder => 0,
        }
    }

    /// The one replica that its trigger watches, if any.
    pub fn replica(mut self) -> Option<ReplicaId> {
        *self.replica_mut()?
    }

    /// Which replicas its trigger watches, if it has one.
    pub fn replica_mut(&mut self) -> Option<&mut Option<ReplicaId>> {
        match self {
            When::After { replica, .. } | When::Site(AtSite { replica, .. }) => Some(replica),
            When::At(_) | When::InOrder | When::Every(_) => None,
        }
    }

    /// How many observations or visits its trigger waits for, if it has one.
    pub fn count_mut(&mut self) -> Option<&mut u8> {
        match self {
            When::After { count, .. } | When::Site(AtSite { count, .. }) => Some(count),
            When::At(_) | When::InOrder | When::Every(_) => None,
        }
    }
}

/// The observation that a trigger waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Trigger {
    /// The replica sent a message of this kind.
    Sent(MessageKind),
    /// The replica received a message of this kind.
    Delivered(MessageKind),
    /// The replica appended an entry to its log.
    Appended,
    /// The replica acknowledged that an entry is durable.
    Acknowledged,
    /// The replica committed an entry.
    Committed,
    /// The replica executed an entry.
    Executed,
    /// The replica left its view for a higher one.
    ViewChangeStarted,
    /// The replica is normal in a new view.
    ViewStarted,
    /// The replica crashed.
    Crashed,
    /// The replica has read its disk after a restart.
    Recovered,
    /// The replica refused a message.
    Rejected,
    /// The replica asked for missing entries.
    RepairRequested,
    /// The replica discarded the end of its log.
    Truncated,
    /// The replica has made a checkpoint durable.
    Checkpointed,
    /// The replica asked for a whole state.
    StateTransferStarted,
    /// The replica installed a state.
    StateInstalled,
    /// The replica, a primary, began to change the membership.
    ReconfigurationStarted,
    /// The replica appended a configuration to its log.
    ConfigurationAppended,
    /// The replica learned that a new configuration is committed.
    Reconfigured,
    /// A server changed a file.
    Wrote,
    /// Its sync of a file or a directory succeeded.
    Synced,
    /// It renamed a file.
    Renamed,
}

impl Trigger {
    /// In the plans for a server, the first of each pair stands for the second.
    pub(crate) const OF_FILES: [(Trigger, Trigger); 6] = [
        (Trigger::Appended, Trigger::Wrote),
        (Trigger::Executed, Trigger::Wrote),
        (Trigger::Acknowledged, Trigger::Synced),
        (Trigger::Committed, Trigger::Synced),
        (Trigger::Checkpointed, Trigger::Renamed),
        (Trigger::StateInstalled, Trigger::Renamed),
    ];

    /// The triggers that have a number in an encoded plan, in its order.
    pub const ALL: [Trigger; 36] = [
        Trigger::Sent(MessageKind::Prepare),
        Trigger::Sent(MessageKind::PrepareOk),
        Trigger::Sent(MessageKind::Commit),
        Trigger::Sent(MessageKind::StartViewChange),
        Trigger::Sent(MessageKind::DoViewChange),
        Trigger::Sent(MessageKind::StartView),
        Trigger::Sent(MessageKind::RequestStartView),
        Trigger::Sent(MessageKind::RequestRepair),
        Trigger::Sent(MessageKind::Repair),
        Trigger::Delivered(MessageKind::Prepare),
        Trigger::Delivered(MessageKind::PrepareOk),
        Trigger::Delivered(MessageKind::Commit),
        Trigger::Delivered(MessageKind::StartViewChange),
        Trigger::Delivered(MessageKind::DoViewChange),
        Trigger::Delivered(MessageKind::StartView),
        Trigger::Delivered(MessageKind::RequestStartView),
        Trigger::Delivered(MessageKind::RequestRepair),
        Trigger::Delivered(MessageKind::Repair),
        Trigger::Appended,
        Trigger::Acknowledged,
        Trigger::Committed,
        Trigger::Executed,
        Trigger::ViewChangeStarted,
        Trigger::ViewStarted,
        Trigger::Crashed,
        Trigger::Recovered,
        Trigger::Rejected,
        Trigger::RepairRequested,
        Trigger::Truncated,
        Trigger::Delivered(MessageKind::Request),
        Trigger::Checkpointed,
        Trigger::StateTransferStarted,
        Trigger::StateInstalled,
        Trigger::ReconfigurationStarted,
        Trigger::ConfigurationAppended,
        Trigger::Reconfigured,
    ];
}

/// The replica that an action targets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// The replica with this id (modulo the number of replicas).
    Replica(ReplicaId),
    /// The primary of the highest view that has started.
    Primary,
    /// The replica that the trigger's observation is about; without such a trigger, the primary.
    Subject,
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Replica(replica) => replica.fmt(f),
            Target::Primary => f.write_str("the primary"),
            Target::Subject => f.write_str("that replica"),
        }
    }
}
