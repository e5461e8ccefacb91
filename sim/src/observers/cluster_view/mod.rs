//! Cluster state reconstructed from observations: per replica its status, view, log and commit number, and the
//! committed log. Invariants, coverage, marks and targets read it; only `ClusterView::apply` writes it.
//!
//! It accepts all reports of replicas as true, including those of liars, since a liar runs the ordinary code and only
//! its messages are changed. Only correct replicas extend the committed log. It reports no violations: contradictory
//! observations are applied as far as possible, since the run continues after a violation outside the fault model.

use educe::Educe;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::membership::Configuration;
use crate::config::spec::Config;
use crate::protocol::kinds;
use crate::protocol::observation::{EntryHash, Fault, Observation, Seen, Status, Who};

/// The kinds of observations that change nothing here; messages are frequent.
const IGNORED: u128 = kinds::SENT
    | kinds::DELIVERED
    | kinds::DROPPED
    | kinds::INVOKED
    | kinds::ANSWERED
    | kinds::REJECTED
    | kinds::REGISTERING
    | kinds::SESSION_REGISTERED
    | kinds::SESSION_EVICTED
    | kinds::SCRUB_READ
    | kinds::SCRUB_READ_DONE
    | kinds::CONTENT_REQUESTED
    | kinds::SIGNED
    | kinds::RECEIVED;

/// An entry of a replica's log, as the replica reported it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogEntry {
    /// The entry.
    pub entry: EntryHash,
    /// The view in which it was first prepared.
    pub view: u64,
}

/// The state of one replica.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts, each of them a question that a checker asks")]
pub struct ReplicaView {
    /// Whether the replica is running. Only a crash stops it.
    pub up: bool,
    /// Whether it is paused.
    pub paused: bool,
    /// Whether it is reading its disk after a restart (`Loading` without `Recovered` yet).
    pub loading: bool,
    /// Its status.
    pub status: Status,
    /// Its view.
    pub view: u64,
    /// Whether it is the primary of that view.
    pub primary: bool,
    /// The log; op 1 is at index 0. Entries that the replica dropped after a checkpoint stay here. If it installed a
    /// state instead of entries, these are taken from the committed log.
    pub log: Vec<LogEntry>,
    /// The op of its newest durable checkpoint.
    pub checkpoint: u64,
    /// The op after which its own log begins; the entries up to it are dropped.
    pub dropped: u64,
    /// The log at the time of its crash, while it reads its disk.
    before: Vec<LogEntry>,
    /// Its commit number.
    pub commit: u64,
    /// The last op that it executed.
    pub executed: u64,
    /// Its highest acknowledgement that still holds: the view, the op up to which its log is durable, and the entry at
    /// that op. A truncation lowers it to the end of the log.
    pub acknowledged: Option<(u64, u64, EntryHash)>,
    /// The highest view that it voted for.
    pub voted: u64,
    /// Whether its disk may lack something that it had synced: from the damage until a restart finds each record as it
    /// was written, and the replica has made up for what it reported as lost.
    pub damaged: bool,
    /// Whether its disk was replaced by an empty one, and it has neither voted nor acknowledged anything since.
    pub replaced: bool,
    /// Whether it has a fault that lasts for good.
    pub stranded: bool,
    /// Whether it has reported a loss and acknowledged nothing since.
    pub lost: bool,
    /// The configurations in its log, in order.
    pub configurations: Vec<Configuration>,
    /// The replicas whose messages reach it.
    pub hears: ReplicaSet,
    /// Whether its links are free of loss, delay and clogs, and its disk and clocks free of faults and their
    /// after-effects.
    pub sound: bool,
    /// The longest additional delay of its messages, in nanoseconds.
    pub delay: Time,
    /// Since when it has not been synchronized, if clocks are compared.
    pub unsynchronized: Option<Time>,
}

/// An entry of the committed log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommittedEntry {
    /// The entry.
    pub entry: EntryHash,
    /// The correct replica that committed it first.
    pub by: ReplicaId,
    /// The view of that replica at the time; the entry reached its quorum in this view or in an earlier one.
    pub view: u64,
    /// The view in which the entry was first prepared.
    pub prepared: u64,
}

/// The state of the cluster.
#[derive(Debug, Educe)]
#[educe(Clone)]
pub struct ClusterView {
    /// The replicas.
    pub replicas: Vec<ReplicaView>,
    /// The liars; invariants check only the other replicas.
    pub liars: ReplicaSet,
    /// The entries that correct replicas committed, where the first one to commit an op decides; op 1 is at index 0.
    pub committed: Vec<CommittedEntry>,
    /// The highest view in which some replica was normal, and its primary if it has started.
    pub view_max: u64,
    /// The primary of the highest view that has started.
    pub primary: Option<ReplicaId>,
    /// The view that `primary` started.
    pub primary_view: u64,
    /// Whether the heal phase has begun.
    pub healed: bool,
    /// The initial configuration.
    pub initial: Configuration,
    /// The last configuration of the committed log.
    pub decided: Configuration,
    /// Whether clocks are compared.
    pub compares_clocks: bool,
    /// Whether configurations are in force when they are applied, and not when they are logged.
    pub when_applied: bool,
    /// All configurations of the committed log but the initial one, in order.
    pub configurations: Vec<Configuration>,
    /// The members that the administrator has asked for, until they are in force or refused.
    pub asked: Vec<ReplicaSet>,
}

impl Default for ClusterView {
    fn default() -> Self {
        let initial = Configuration::initial(&Config::default().cluster);
        ClusterView {
            replicas: Vec::new(),
            liars: ReplicaSet::default(),
            committed: Vec::new(),
            view_max: 0,
            primary: None,
            primary_view: 0,
            healed: false,
            initial,
            decided: initial,
            compares_clocks: false,
            when_applied: false,
            configurations: Vec::new(),
            asked: Vec::new(),
        }
    }
}

impl ReplicaView {
    /// Resets the state to that of a running replica with an empty log; keeps the allocations.
    fn reset(&mut self) {
        let mut log = std::mem::take(&mut self.log);
        let mut before = std::mem::take(&mut self.before);
        log.clear();
        before.clear();
        let mut configurations = std::mem::take(&mut self.configurations);
        configurations.clear();
        *self = ReplicaView {
            up: true,
            log,
            before,
            configurations,
            hears: ReplicaSet(u8::MAX),
            sound: true,
            ..ReplicaView::default()
        };
    }

    /// The entry at `op`, if the log reaches it.
    pub fn entry(&self, op: u64) -> Option<LogEntry> {
        let index = usize::try_from(op.checked_sub(1)?).ok()?;
        self.log.get(index).copied()
    }

    /// The log, or the one that it had at its crash while it reads that from its disk.
    pub fn held(&self) -> &[LogEntry] {
        if self.loading && !self.before.is_empty() { &self.before } else { &self.log }
    }

    /// The last op of the log.
    pub fn op(&self) -> u64 {
        self.log.len() as u64
    }

    fn truncate(&mut self, op: u64) {
        self.log.truncate(usize::try_from(op).unwrap_or(usize::MAX));
        while self.configurations.pop_if(|configuration| configuration.op > op).is_some() {}
        // A replica that reads its disk may lack entries that it acknowledged. The acknowledgement still holds, and the
        // recovery is checked against it.
        if self.loading {
            return;
        }
        if let Some((view, acknowledged, _)) = self.acknowledged
            && acknowledged > op
        {
            self.acknowledged = self.log.last().map(|last| (view, self.log.len() as u64, last.entry));
        }
    }

    /// Replaces the replica's state by the one after `op`. Of its own log, only the entries from there to `last` stay,
    /// if they follow from `entry`.
    fn install(
        &mut self,
        op: u64,
        entry: EntryHash,
        last: u64,
        committed: &[CommittedEntry],
        configurations: &[Configuration],
    ) {
        let index = |op: u64| usize::try_from(op).unwrap_or(usize::MAX);
        // A state may become durable just before a crash. The restart then shows that it has replaced the log from
        // before.
        let own = if self.loading { &self.before } else { &self.log };
        let follows = op > 0 && own.get(index(op - 1)).is_some_and(|held| held.entry == entry);
        let covered = index(op).min(committed.len());
        let kept = if follows && !self.loading { self.log.split_off(index(op)) } else { Vec::new() };
        self.log.clear();
        self.log.extend(committed[..covered].iter().map(|c| LogEntry { entry: c.entry, view: c.prepared }));
        self.log.extend(kept);
        self.log.truncate(index(last));
        let kept = configurations.partition_point(|configuration| configuration.op <= op);
        self.configurations.retain(|configuration| follows && (op + 1..=last).contains(&configuration.op));
        self.configurations.splice(..0, configurations[..kept].iter().copied());
        (self.commit, self.executed, self.checkpoint, self.dropped) = (op, op, op, op);
        // The state covers all acknowledgements up to `op`; entries that conflict with it were never committed.
        if let Some((view, acknowledged, _)) = self.acknowledged
            && (acknowledged <= op || !follows)
        {
            // A state that only a start has found is no new promise: the crash may have cut off its further copies. The
            // next start may then find the old log, so only what both have in common is owed.
            let parting = || self.before.iter().zip(&self.log).position(|(old, new)| old.entry != new.entry);
            let guaranteed = if self.loading { parting().map_or(op, |same| same as u64).min(acknowledged) } else { op };
            let held = if guaranteed == op { Some(entry) } else { self.entry(guaranteed).map(|held| held.entry) };
            self.acknowledged = held.map(|held| (view, guaranteed, held));
        }
    }

    /// Nothing that it promised with its old disk counts any longer.
    fn lose_disk(&mut self) {
        self.log.clear();
        self.before.clear();
        (self.voted, self.acknowledged) = (0, None);
        (self.lost, self.replaced, self.loading) = (true, true, true);
    }

    fn suffer(&mut self, fault: Fault) {
        self.damaged |= fault.damages();
        self.stranded |= fault == Fault::Stranding;
    }

    fn vote(&mut self, view: u64) {
        self.voted = self.voted.max(view);
        self.replaced = false;
    }

    fn acknowledge(&mut self, view: u64, op: u64, entry: EntryHash) {
        self.replaced = false;
        // What it had acknowledged before a loss is gone. A new view has given it a log since.
        let lost = std::mem::take(&mut self.lost);
        self.acknowledged = match self.acknowledged {
            Some((before, ..)) if lost => Some((before.max(view), op, entry)),
            Some((before, higher, kept)) if higher > op => Some((before.max(view), higher, kept)),
            Some((before, ..)) => Some((before.max(view), op, entry)),
            None => Some((view, op, entry)),
        };
    }
}

impl ClusterView {
    /// Resets everything for a run with this configuration.
    pub fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        self.replicas.resize_with(usize::from(config.cluster.replicas), ReplicaView::default);
        self.compares_clocks = config.cluster.clock_ping > 0;
        for replica in &mut self.replicas {
            replica.reset();
            replica.unsynchronized = self.compares_clocks.then_some(0);
        }
        self.liars = liars;
        self.committed.clear();
        self.view_max = 0;
        self.primary = None;
        self.primary_view = 0;
        self.healed = false;
        self.initial = Configuration::initial(&config.cluster);
        self.decided = self.initial;
        self.when_applied = false;
        self.configurations.clear();
        self.asked.clear();
    }

    /// Whether a replica is not synchronized although clocks are compared.
    pub fn lacks_time(&self) -> bool {
        self.replicas.iter().any(|state| state.unsynchronized.is_some())
    }

    /// Applies one observation. Called after the invariants have checked it.
    #[inline]
    pub fn apply(&mut self, seen: &Seen) {
        if !seen.what.is_one_of(IGNORED) {
            self.take_in(seen);
        }
    }

    fn take_in(&mut self, seen: &Seen) {
        let id = match seen.who {
            Who::Replica(id) => id,
            Who::World | Who::Client(_) => {
                match seen.what {
                    Observation::Healed => self.healed = true,
                    Observation::ReconfigurationAsked { members } => self.ask(members),
                    _ => {}
                }
                return;
            }
        };
        let correct = self.correct(id);
        let Some(replica) = self.replicas.get_mut(id.index()) else { return };
        match seen.what {
            Observation::Crashed => {
                replica.up = false;
                replica.paused = false;
                replica.loading = false;
                replica.status = Status::Recovering;
                replica.primary = false;
            }
            Observation::Restarted => {
                replica.up = true;
                replica.unsynchronized = self.compares_clocks.then_some(seen.at);
            }
            Observation::ClockSynchronized { .. } => replica.unsynchronized = None,
            Observation::ClockLost => {
                replica.unsynchronized.get_or_insert(seen.at);
            }
            Observation::Paused => replica.paused = true,
            Observation::Resumed => replica.paused = false,
            Observation::Injected { fault } => replica.suffer(fault),
            Observation::Healed => self.healed = true,
            Observation::Loading => {
                if replica.before.is_empty() {
                    std::mem::swap(&mut replica.log, &mut replica.before);
                }
                replica.log.clear();
                replica.configurations.clear();
                replica.commit = 0;
                replica.executed = 0;
                (replica.checkpoint, replica.dropped) = (0, 0);
                replica.loading = true;
            }
            Observation::Damaged { .. } => replica.lost = true,
            Observation::DiskReplaced => replica.lose_disk(),
            Observation::DiskIntact => replica.damaged = replica.lost,
            Observation::Recovered { view, .. } => {
                replica.loading = false;
                replica.before.clear();
                replica.view = view;
            }
            Observation::StatusChanged { status, view, primary } => self.enter(id, status, view, primary),
            Observation::ViewStarted { view, primary, .. } => self.enter(id, Status::Normal, view, primary),
            Observation::ViewChangeStarted { view } => self.enter(id, Status::ViewChange, view, false),
            Observation::RoundStarted { round, proposer, .. } => self.enter_round(id, round, proposer),
            Observation::Voted { view, .. } => replica.vote(view),
            Observation::Appended { view, entry, .. } => replica.log.push(LogEntry { entry, view }),
            Observation::Truncated { op } => replica.truncate(op),
            Observation::Acknowledged { view, op, entry } => replica.acknowledge(view, op, entry),
            Observation::Committed { op, entry } => {
                replica.commit = op;
                let (view, held) = (replica.view, replica.entry(op));
                if correct && entry != 0 && op == self.committed.len() as u64 + 1 {
                    if let Some(decided) = replica.configurations.iter().rfind(|configuration| configuration.op == op) {
                        self.decided = *decided;
                        self.configurations.push(*decided);
                    }
                    let prepared = held.map_or(view, |held| held.view);
                    self.committed.push(CommittedEntry { entry, by: id, view, prepared });
                }
            }
            Observation::ConfigurationAppended { op, old, new } => {
                let next = Configuration { op, old, new };
                replica.configurations.push(next);
                if op <= replica.commit && !replica.loading {
                    self.when_applied = true;
                    if correct && op > self.decided.op {
                        self.decided = next;
                        self.configurations.push(next);
                    }
                }
            }
            // A replica that restarts commits earlier changes again, maybe to the same members: only the last one counts.
            Observation::Reconfigured { members, .. } if correct && self.decided.is_settled_on(members) => {
                self.asked.retain(|asked| *asked != members);
            }
            Observation::ReconfigurationRefused { members, .. } if correct => {
                self.asked.retain(|asked| *asked != members);
            }
            Observation::Executed { op, .. } => replica.executed = op,
            Observation::Conditions { hears, sound, delay } => {
                (replica.hears, replica.sound, replica.delay) = (hears, sound, delay);
            }
            Observation::Checkpointed { op, .. } => replica.checkpoint = op,
            Observation::LogDropped { op } => replica.dropped = op,
            Observation::StateInstalled { op, entry, last, .. } => {
                replica.install(op, entry, last, &self.committed, &self.configurations);
            }
            _ => {}
        }
    }

    /// The administrator asks for these members. If they are in force already, nothing is pending.
    fn ask(&mut self, members: ReplicaSet) {
        if !self.decided.is_settled_on(members) && !self.asked.contains(&members) {
            self.asked.push(members);
        }
    }

    fn enter(&mut self, id: ReplicaId, status: Status, view: u64, primary: bool) {
        let replica = &mut self.replicas[id.index()];
        replica.status = status;
        replica.view = view;
        replica.primary = primary;
        if status == Status::Normal {
            self.view_max = self.view_max.max(view);
            if primary && (self.primary.is_none() || view >= self.primary_view) {
                self.primary = Some(id);
                self.primary_view = view;
            }
        }
    }

    /// In BFT consensus, the primary is the last proposer that a replica has named which is not behind.
    fn enter_round(&mut self, id: ReplicaId, round: u32, proposer: ReplicaId) {
        let replica = &mut self.replicas[id.index()];
        (replica.status, replica.view, replica.primary) = (Status::Normal, round.into(), proposer == id);
        self.view_max = self.view_max.max(round.into());
        if replica.commit >= self.committed.len() as u64 && proposer.index() < self.replicas.len() {
            self.primary = Some(proposer);
        }
    }

    /// Whether a replica has a fault that lasts for good.
    pub fn has_stranded(&self) -> bool {
        self.replicas.iter().any(|replica| replica.stranded)
    }

    /// Whether a replica is down, or has no link with one of `others` in either direction.
    pub fn is_apart(&self, id: ReplicaId, others: ReplicaSet) -> bool {
        let state = &self.replicas[id.index()];
        !state.up || others.iter().all(|other| !state.hears.has(other) && !self.replicas[other.index()].hears.has(id))
    }

    /// Whether a log has a change of the members that is not committed.
    pub fn has_open_change(&self) -> bool {
        self.replicas.iter().any(|replica| self.configuration(replica).op > self.decided.op)
    }

    /// The configuration that is in force at `replica`: the last one in its log.
    pub fn configuration(&self, replica: &ReplicaView) -> Configuration {
        replica.configurations.last().copied().unwrap_or(self.initial)
    }

    /// Whether `replica` is a member by the last configuration of the committed log.
    pub fn is_member(&self, replica: ReplicaId) -> bool {
        self.decided.has(replica)
    }

    /// The latest view of a correct member, and its primary.
    pub fn latest_view(&self) -> Option<(u64, ReplicaId)> {
        let members = self.correct_replicas().filter(|(id, _)| self.is_member(*id));
        let view = members.map(|(_, state)| state.view).max()?;
        Some((view, ReplicaId((view % self.replicas.len() as u64) as u8)))
    }

    /// Whether this primary can tell the others of the last committed entry. A liar that ran twice knows nothing of what its
    /// second instance did. The next request would bring this to light, but at the end of a run there is none.
    pub fn can_tell_of_last_commit(&self, primary: ReplicaId) -> bool {
        if self.correct(primary) {
            return true;
        }
        let op = self.committed.len() as u64;
        let own = &self.replicas[primary.index()];
        let holds_it = own.entry(op).map(|held| held.entry) == self.committed_at(op).map(|last| last.entry);
        // The second instance may have committed an entry with a majority, and told only the client.
        let acknowledged = self.correct_replicas().filter_map(|(_, other)| other.acknowledged);
        let ahead = acknowledged.filter(|(view, op, _)| *view == own.view && *op > own.op()).count();
        holds_it && 2 * (ahead + self.liars.len() as usize) <= self.replicas.len()
    }

    /// Whether a correct replica is the primary of a view.
    pub fn is_led(&self) -> bool {
        self.correct_replicas().any(|(_, state)| state.primary && state.status == Status::Normal)
    }

    /// Whether `replica` is not a liar.
    pub fn correct(&self, replica: ReplicaId) -> bool {
        !self.liars.has(replica)
    }

    /// The correct replicas with their ids, lowest first.
    pub fn correct_replicas(&self) -> impl Iterator<Item = (ReplicaId, &ReplicaView)> {
        (0..).map(ReplicaId).zip(&self.replicas).filter(|(id, _)| self.correct(*id))
    }

    /// Whether messages get through between these replicas in both directions.
    pub fn linked(&self, one: ReplicaId, other: ReplicaId) -> bool {
        let hears = |id: ReplicaId, from| self.replicas.get(id.index()).is_some_and(|state| state.hears.has(from));
        hears(one, other) && hears(other, one)
    }

    /// The committed entry at `op`, if a correct replica has committed one.
    pub fn committed_at(&self, op: u64) -> Option<CommittedEntry> {
        let index = usize::try_from(op.checked_sub(1)?).ok()?;
        self.committed.get(index).copied()
    }
}

#[cfg(test)]
mod tests;
