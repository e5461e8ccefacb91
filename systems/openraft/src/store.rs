//! The state of a replica outside of `openraft`: what it stores, its state machine, and what it has reported.
//!
//! The core of the crate carries out its decisions one after the other, and each that matters passes through its storage. So
//! the observations are made here, in that order, and not when answers are sent, which other tasks do later:
//!
//! - A `LeaderId` is a view: of the term, the leader's disk and the leader, since a term can have several leaders. The index i
//!   is op i + 1.
//! - A replica leaves its view when it saves a higher vote. It is normal once it has saved that it leads, or once it has
//!   saved that another one does and holds an entry of that view: then its log is a prefix of its leader's.
//! - It promises to hold its log when its entries are durable, which it then answers, or counts as the leader.
//! - It knows what is committed when it saves that.

use std::borrow::Cow;

use openraft::EntryPayload;
use vopr::async_host::{Port, Written};
use vopr::host::machine::{Asked, Machine, Said};
use vopr::host::{NodeSet, entry_hash, state_hash};
use vopr::{Answer, Cluster, DISKS_MAX, EntryHash, Observation, RejectReason, ReplicaId, ReplicaSet, Status};

use crate::content::{Content, Record, Taken};
use crate::members::Members;
use crate::network::Message;
use crate::types::{Entry, LogId, StoredMembership, Vote, candidate, meta, round_of_entry, round_of_vote};

/// The state of a replica.
pub(crate) struct State {
    pub port: Port<Message>,
    /// What the disk has once all records are written.
    pub content: Content,
    id: u64,
    replicas: u64,
    /// The identity of the last dropped entry, and those of the entries in the log.
    dropped: EntryHash,
    hashes: Vec<EntryHash>,
    machine: Machine,
    pub applied: Option<LogId>,
    pub membership: StoredMembership,
    members: Members,
    /// Leader: the members that the administrator wants, and the view in which it asked.
    wanted: Option<(u64, ReplicaSet)>,
    /// Leader: the looks in a row that found a committed joint membership, without a wish to end it.
    joint_looks: u32,
    /// The view that was last reported, whether the replica was normal in it, and whether it leads it.
    view: u64,
    normal: bool,
    leads: bool,
    /// The last op that was reported as committed.
    commit: u64,
    /// The last two snapshots that it has taken as a follower, by their indexes; 0 for none.
    snapshots: [u64; 2],
}

/// No settings here keep so many entries before a snapshot.
const KEPT_MAX: u64 = 32;

/// The op at an index.
fn op(index: u64) -> u64 {
    index.saturating_add(1)
}

impl State {
    /// The state that the disk has, with a report of it.
    pub fn open(port: Port<Message>, id: ReplicaId, cluster: &Cluster, records: &[Vec<u8>]) -> Self {
        let mut content = Content::default();
        for record in records {
            content.apply(Record::decode(record));
        }
        let snapshot = content.snapshot.clone();
        let entries = std::mem::take(&mut content.entries);
        let mut state = State {
            id: vopr::host::node(id, port.disks()[id.index()]),
            port,
            content,
            replicas: cluster.replicas.into(),
            dropped: 0,
            hashes: Vec::new(),
            machine: Machine::new(cluster.sessions_max, None),
            applied: None,
            membership: StoredMembership::default(),
            members: Members::new(id, cluster.initial()),
            wanted: None,
            joint_looks: 0,
            view: 0,
            normal: false,
            leads: false,
            commit: 0,
            snapshots: [0; 2],
        };
        if let Some(taken) = &snapshot {
            state.install(taken);
        }
        state.append(&entries);
        state.content.entries = entries;
        state.view = state.content.vote.map_or(0, |vote| state.view_of(&vote));
        if let Some(vote) = state.content.vote {
            state.voted_for(&vote);
        }
        let (last_normal, op) = state.end();
        state.port.observe(Observation::Recovered { view: state.view, last_normal, op });
        state.resume();
        state
    }

    fn view_of(&self, vote: &Vote) -> u64 {
        self.view_in(round_of_vote(vote))
    }

    fn view_in(&self, (term, leader): (u64, u64)) -> u64 {
        // The entry that founds the cluster has no leader.
        if term == 0 {
            return 0;
        }
        let (replica, disk) = vopr::host::replica(leader);
        // A liar may name any term.
        (term.min(1 << 48) * u64::from(DISKS_MAX) + u64::from(disk)) * self.replicas + u64::from(replica.0)
    }

    /// The view of the log's last entry, and its op.
    fn end(&self) -> (u64, u64) {
        self.content.last().map_or((0, 0), |last| (self.view_in(round_of_entry(last)), op(last.index)))
    }

    /// The identity of the entry at `index`.
    fn hash(&self, index: u64) -> EntryHash {
        match self.content.place(index) {
            Some(place) => self.hashes.get(place).copied().unwrap_or(0),
            None => self.dropped,
        }
    }

    /// Writes a record, which has effect at once.
    pub fn write(&mut self, record: Record<'_>) -> Written<Message> {
        let written = self.port.write(record.encode());
        self.content.apply(record);
        written
    }

    /// Reports entries at the end of the log.
    pub fn append(&mut self, entries: &[Entry]) {
        for entry in entries {
            let parent = self.hashes.last().copied().unwrap_or(self.dropped);
            let view = self.view_in(round_of_entry(entry.log_id));
            let hash = match &entry.payload {
                EntryPayload::Blank => entry_hash(parent, view, &[]),
                EntryPayload::Normal(command) => entry_hash(parent, view, command),
                EntryPayload::Membership(members) => entry_hash(parent, view, members.to_string().as_bytes()),
            };
            self.hashes.push(hash);
            let op = op(entry.log_id.index);
            self.port.observe(Observation::Appended { op, view, entry: hash, parent });
            if let EntryPayload::Membership(membership) = &entry.payload
                && let Some(report) = self.members.appended(op, membership)
            {
                self.port.observe(report);
            }
        }
    }

    /// The log, whose end is durable, is promised to the leader.
    pub fn acknowledge(&mut self) {
        self.report_normal();
        if let (Some(vote), Some(last)) = (self.content.vote, self.content.last())
            && vote.committed
        {
            let entry = self.hash(last.index);
            self.port.observe(Observation::Acknowledged { view: self.view_of(&vote), op: op(last.index), entry });
        }
    }

    /// The log ends before `index`.
    pub fn truncate(&mut self, index: u64) -> Written<Message> {
        self.hashes.truncate(self.content.place(index).unwrap_or(0));
        self.members.truncated(index);
        self.port.observe(Observation::Truncated { op: index });
        self.write(Record::Truncate(index))
    }

    /// The log begins after `upto`.
    pub fn purge(&mut self, upto: LogId) {
        self.drop_log(upto, true);
    }

    /// The same, with or without a report.
    pub fn drop_log(&mut self, upto: LogId, is_reported: bool) {
        if let Some(place) = self.content.place(upto.index) {
            self.dropped = self.hash(upto.index);
            self.hashes.drain(..self.hashes.len().min(place + 1));
            if is_reported {
                self.port.observe(Observation::LogDropped { op: op(upto.index) });
            }
            drop(self.write(Record::Purge(upto)));
        }
    }

    /// The replica will have this vote.
    pub fn save_vote(&mut self, vote: Vote) -> Written<Message> {
        let view = self.view_of(&vote);
        if view > self.view {
            (self.view, self.normal, self.leads) = (view, false, false);
            self.port.observe(Observation::ViewChangeStarted { view });
        }
        self.write(Record::Vote(vote))
    }

    /// The replica has this vote durably.
    pub fn saved_vote(&mut self, vote: Vote) {
        if !vote.committed && candidate(&vote) == self.id {
            self.voted(&vote);
        }
        self.report_normal();
    }

    /// The replica votes for a candidate.
    pub fn voted(&self, vote: &Vote) {
        let (last_normal, op) = self.end();
        self.port.observe(Observation::Voted { view: self.view_of(vote), last_normal, op, commit: self.commit });
        self.voted_for(vote);
    }

    fn voted_for(&self, vote: &Vote) {
        let (candidate, _) = vopr::host::replica(candidate(vote));
        self.port.observe(Observation::VotedFor { view: self.view_of(vote), candidate });
    }

    /// After a restart, a leader goes on to lead its view, and a follower to follow, unless they hear of a higher one.
    fn resume(&mut self) {
        self.enter();
        if self.normal {
            let (view, primary) = (self.view, self.leads);
            self.port.observe(Observation::StatusChanged { status: Status::Normal, view, primary });
            // The crash may have come between the sync and the answer.
            self.acknowledge();
        }
    }

    fn report_normal(&mut self) {
        let before = self.normal;
        self.enter();
        if self.normal && !before {
            let (view, commit, primary, op) = (self.view, self.commit, self.leads, self.end().1);
            self.port.observe(Observation::ViewStarted { view, op, commit, primary });
        }
    }

    /// The replica is normal from now on, if it leads or follows.
    fn enter(&mut self) {
        let Some(vote) = self.content.vote.filter(|vote| vote.committed && !self.normal) else { return };
        // A leader that was removed does not lead again after a restart.
        let primary = candidate(&vote) == self.id && self.members.has_me(u64::MAX);
        if primary || self.end().0 == self.view {
            (self.normal, self.leads) = (true, primary);
        }
    }

    /// Whether the replica leads its view. One that was removed does not lead any more.
    pub fn leads(&self) -> bool {
        self.leads
    }

    /// The leader's view for clients, who expect the leader of view v at replica v modulo n.
    pub fn view(&self) -> u64 {
        let (me, _) = vopr::host::replica(self.id);
        self.view - self.view % self.replicas + u64::from(me.0)
    }

    /// The log up to `last` is committed.
    pub fn commit(&mut self, last: LogId) {
        for op in self.commit + 1..=op(last.index) {
            self.commit = op;
            self.port.observe(Observation::Committed { op, entry: self.hash(op - 1) });
            for report in self.members.committed(op) {
                // After a restart this may be an old change, and it was a member again when it became the leader.
                self.leads &= !matches!(report, Observation::Retired { .. }) || self.members.has_me(u64::MAX);
                self.port.observe(report);
            }
            // A liar may name any index. Of the entries that the log lacks, only the first is reported.
            if self.hash(op - 1) == 0 {
                break;
            }
        }
    }

    /// Applies an entry to the state machine.
    pub fn apply(&mut self, entry: &Entry) {
        self.commit(entry.log_id);
        self.applied = Some(entry.log_id);
        let command = match &entry.payload {
            EntryPayload::Normal(command) => command.as_slice(),
            EntryPayload::Blank => &[],
            EntryPayload::Membership(members) => {
                self.membership = StoredMembership::new(self.applied, members.clone());
                &[]
            }
        };
        self.machine.execute(op(entry.log_id.index), command).for_each(|report| self.port.observe(report));
    }

    /// What to tell a client of its request now.
    pub fn answer(&self, asked: Asked) -> Option<Said> {
        self.machine.answer(asked)
    }

    /// The answer to a command that reads a key, from the present state.
    pub fn read(&self, command: &[u8]) -> Option<Answer> {
        self.machine.read(command)
    }

    /// A snapshot of the state machine.
    pub fn take(&self) -> Taken {
        let last = self.applied;
        let entry = last.map_or(0, |last| self.hash(last.index));
        let meta = meta(self.id, last, self.membership.clone());
        let epoch = self.members.epoch(last.map_or(0, |last| op(last.index)));
        Taken { meta, data: [&entry.to_le_bytes(), &epoch.to_le_bytes()[..], self.machine.state()].concat() }
    }

    /// Writes a snapshot, unless there is a newer one.
    pub fn write_snapshot(&mut self, taken: &Taken) -> Option<Written<Message>> {
        if self.content.snapshot.as_ref().is_some_and(|newest| newest.meta.last_log_id >= taken.meta.last_log_id) {
            return None;
        }
        self.content.snapshot = Some(taken.clone());
        Some(self.port.replace(Record::Snapshot(Cow::Borrowed(&self.content)).encode()))
    }

    /// Writes a snapshot that a leader has sent.
    pub fn receive(&mut self, taken: &Taken) -> Option<Written<Message>> {
        self.port.observe(Observation::StateTransferStarted { at_least: 0 });
        self.write_snapshot(taken)
    }

    /// The snapshot is durable, which the replica has taken itself. A leader's may have replaced it already.
    pub fn checkpointed(&mut self, taken: &Taken) {
        let newest = self.content.snapshot.as_ref().is_some_and(|newest| newest.meta == taken.meta);
        if let Some(last) = taken.meta.last_log_id.filter(|_| newest) {
            let state = state_hash(taken.data.get(24..).unwrap_or_default());
            self.port.observe(Observation::Checkpointed { op: op(last.index), state });
            // A leader keeps what it is still sending, and a follower drops entries only after this call.
            let [before, previous] = self.snapshots;
            self.snapshots = if self.leads { [0; 2] } else { [previous, last.index] };
            let is_dropped = before == 0 || previous <= self.content.first() + KEPT_MAX;
            assert!(self.leads || is_dropped, "openraft never drops its log");
        }
    }

    /// The snapshot of a leader is durable.
    pub fn installed(&mut self, taken: &Taken) {
        self.install(taken);
        self.report_normal();
    }

    /// Replaces the state machine, and the log up to there, by a snapshot that is durable.
    fn install(&mut self, taken: &Taken) {
        let Some(last) = taken.meta.last_log_id else { return };
        let (entry, state) = taken.data.split_at(16);
        let (epoch, state) = state.split_at(8);
        let entry = EntryHash::from_le_bytes(entry.try_into().expect("16 bytes"));
        let epoch = u64::from_le_bytes(epoch.try_into().expect("8 bytes"));
        self.machine = self.machine.restored(op(last.index), state);
        (self.applied, self.membership) = (Some(last), taken.meta.last_membership.clone());
        self.members.install(op(last.index), epoch, self.membership.membership());
        self.commit = op(last.index);
        if let Some(place) = self.content.place(last.index) {
            self.hashes.drain(..self.hashes.len().min(place + 1));
            drop(self.write(Record::Purge(last)));
        }
        if self.content.purged == Some(last) {
            self.dropped = entry;
        }
        let end = self.end().1.max(op(last.index));
        self.port.observe(Observation::StateInstalled {
            op: op(last.index),
            entry,
            state: state_hash(state),
            last: end,
        });
    }

    /// The voters, as far as the log was applied.
    pub fn voters(&self) -> NodeSet {
        self.membership.voter_ids().collect()
    }

    /// Leader: the members, if some of them have another disk than their nodes in the cluster had. `None` while the
    /// members are being changed.
    pub fn replaced(&self) -> Option<NodeSet> {
        let (members, voters) = (self.members.last(), self.voters());
        let changing = members.is_joint() || voters.replicas() != members.new || self.asked().is_some();
        let nodes = NodeSet::of(members.new, &self.port.disks());
        (self.leads() && !changing && nodes != voters).then_some(nodes)
    }

    /// Leader: the new members of a joint membership for which nobody asks any more. The crate ends one only on request, and
    /// a leader that lacked its entry may have refused the administrator.
    pub fn abandoned(&mut self) -> Option<ReplicaSet> {
        let members = self.members.last();
        let is_idle = self.leads() && members.is_joint() && members.op <= self.commit && self.asked().is_none();
        self.joint_looks = if is_idle { self.joint_looks + 1 } else { 0 };
        (self.joint_looks > 4).then_some(members.new)
    }

    /// The members that the administrator wants, as it told this leader.
    fn asked(&self) -> Option<ReplicaSet> {
        self.wanted.filter(|(view, _)| *view == self.view).map(|(_, members)| members)
    }

    /// The administrator wants these members. Returns whether the replica is to change them now.
    pub fn wish(&mut self, members: ReplicaSet) -> bool {
        let now = self.members.last();
        let asked = self.asked();
        if !self.leads() || asked == Some(members) {
            return false;
        }
        let known = members.without(ReplicaSet::first(self.replicas as u8)).is_empty();
        if members.is_empty() || !known {
            let why = RejectReason::BadCommand;
            self.port.observe(Observation::ReconfigurationRefused { members, why });
            return false;
        }
        if asked.is_some() || now.is_joint() && now.new != members {
            let why = RejectReason::ReconfigurationUnderWay;
            self.port.observe(Observation::ReconfigurationRefused { members, why });
            return false;
        }
        (self.wanted, self.joint_looks) = (Some((self.view, members)), 0);
        self.port.observe(Observation::ReconfigurationStarted { members });
        true
    }

    /// The change is complete, or has failed. The administrator asks again until it is complete.
    /// A change of an earlier view may end while that of this view is under way.
    pub fn wish_ended(&mut self, view: u64) {
        self.wanted.take_if(|(of, _)| *of == view);
    }
}
