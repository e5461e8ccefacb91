//! The protocol as a [`host::Library`]: its records on the disk, and what it reports.

use std::rc::Rc;

use host::{Act, Library, Start, state_hash};
use serde::{Deserialize, Serialize};
use sim::{Bug, EntryHash, Feature, MessageKind, Observation, Profile, RejectReason, ReplicaId, ReplicaSet};

use crate::bugs::{BUGS, Histories, History};
use crate::log::{Content, Entry, Log, Snapshot};
use crate::message::{Body, Message};
use crate::raft::{Raft, Role, Settings};

/// A record of the log on the disk. What belongs together is one record, so that a crash keeps all of it or nothing.
#[derive(Debug, Serialize, Deserialize)]
struct Record {
    term: u64,
    vote: Option<u8>,
    /// Replaces everything before.
    snapshot: Option<Snapshot>,
    /// Replace the entries from this index on.
    first: u64,
    entries: Rc<[Entry]>,
}

/// A replica.
#[derive(Clone)]
pub struct Replica {
    raft: Raft,
    replicas: u64,
    /// Whether it leads, or holds an entry of the leader that it follows.
    normal: bool,
    executed: u64,
    /// The messages that wait for the disk.
    waits: Vec<(ReplicaId, Message)>,
    /// The state that the disk is getting: another replica's, or the own one.
    saves: Option<Saves>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Saves {
    Installed,
    Checkpoint,
}

type Acts = Vec<Act<Message>>;

impl Replica {
    /// The record with everything from an entry on, behind the snapshot if there has to be one.
    fn record(&self, snapshot: bool, first: u64) -> Vec<u8> {
        let Raft { term, vote, log, .. } = &self.raft;
        let (snapshot, entries) = (snapshot.then(|| log.snapshot.clone()), log.from(first, usize::MAX));
        let record = Record { term: *term, vote: vote.map(|vote| vote.0), snapshot, first, entries };
        postcard::to_vec(&record).expect("a vector takes every record")
    }

    /// Reports that the replica is normal, if it holds an entry of the leader that it follows.
    fn report_followed(&mut self, acts: &mut Acts) {
        let Raft { role, leader, term, log, commit, .. } = &self.raft;
        if !self.normal && *role == Role::Follower && leader.is_some() && log.last_term() == *term {
            self.normal = true;
            let (view, op, commit) = (*term, log.last(), *commit);
            acts.push(Act::Observe(Observation::ViewStarted { view, op, commit, primary: false }));
        }
    }

    fn report_seen(&mut self, acts: &mut Acts) {
        for seen in self.raft.seen.drain(..) {
            match seen {
                Observation::ViewChangeStarted { .. } | Observation::Abdicated { .. } => self.normal = false,
                Observation::ViewStarted { .. } => self.normal = true,
                _ => {}
            }
            acts.push(Act::Observe(seen));
        }
    }

    /// Reports what a message promises, and sends it.
    fn send(&mut self, to: ReplicaId, message: Message, acts: &mut Acts) {
        let Raft { term, log, commit, .. } = &self.raft;
        let (view, last_normal, op, commit) = (*term, log.last_term(), log.last(), *commit);
        match message.body {
            Body::Vote { pre: false, granted: true } => {
                acts.push(Act::Observe(Observation::Voted { view, last_normal, op, commit }));
                acts.push(Act::Observe(Observation::VotedFor { view, candidate: to }));
            }
            Body::Appended { rejected: false, index: op @ 1.., .. } if op >= log.snapshot.index => {
                let entry = self.raft.log.hash(op);
                acts.push(Act::Observe(Observation::Acknowledged { view, op, entry }));
            }
            _ => {}
        }
        acts.push(Act::Send(to, message));
    }

    /// Whether a planted bug sends a message before what it promises is durable.
    fn is_early(&self, message: &Message) -> bool {
        match message.body {
            Body::Vote { .. } => self.raft.settings.bugs.on(History::VoteSentEarly),
            Body::Appended { .. } => self.raft.settings.bugs.on(History::AppendAcknowledgedEarly),
            _ => false,
        }
    }

    /// Executes what is committed.
    fn execute(&mut self, acts: &mut Acts) {
        while self.executed < self.raft.commit {
            self.executed += 1;
            let op = self.executed;
            let (entry, content) = (self.raft.log.hash(op), self.raft.log.entry(op).map(|entry| &entry.content));
            let command = if let Some(Content::Command(command)) = content { command.to_vec() } else { Vec::new() };
            let changed = matches!(content, Some(Content::Members(_)));
            acts.push(Act::Execute { op, entry, command });
            if changed {
                let ((before, ..), (members, _, epoch)) =
                    (self.raft.log.members_at(op - 1), self.raft.log.members_at(op));
                acts.push(Act::Observe(Observation::Reconfigured { epoch, members }));
                if before.has(self.raft.id) && !members.has(self.raft.id) {
                    acts.push(Act::Observe(Observation::Retired { epoch }));
                }
            }
        }
    }
}

impl Library for Replica {
    type Message = Message;
    const NAME: &'static str = "textbook-raft";
    const VERSION: &'static str = "0.1.0";
    const BUGS: &'static [Bug] = BUGS;
    const PROFILE: Profile = Profile::RAFT.with(&[
        Feature::Snapshots,
        Feature::Membership,
        Feature::StepsDown,
        Feature::Reads,
        Feature::Forwarding,
        Feature::SettledLogs,
        Feature::KeepsUp,
    ]);

    fn open(start: &Start<'_>, records: &[Vec<u8>], acts: &mut Acts) -> Self {
        let cluster = start.cluster;
        let (mut term, mut vote) = (0, None);
        let members = cluster.initial();
        let mut log = Log::new(Snapshot { index: 0, term: 0, hash: 0, members, epoch: 0, state: Rc::from([]) });
        for record in records {
            let record: Record = postcard::from_bytes(record).expect("the host returns whole records");
            (term, vote) = (record.term, record.vote.map(ReplicaId));
            log = record.snapshot.map_or(log, Log::new);
            log.truncate(record.first - 1);
            for entry in record.entries.iter() {
                log.push(entry.clone());
            }
        }
        let ticks = |time: u64| ((time / start.tick) as u32).max(1);
        let settings = Settings {
            election: ticks(cluster.view_change_timeout).max(3),
            heartbeat: ticks(cluster.heartbeat),
            // Without it, a replica that was removed and does not know it would disturb the others.
            pre_vote: cluster.reconfigures(),
            entries_max: (u64::from(cluster.message_bytes_max) / cluster.entry_bytes_max()).clamp(1, 64) as usize,
            bugs: Histories(start.bugs),
        };
        let Snapshot { index, hash: entry, ref state, .. } = log.snapshot;
        if index > 0 {
            acts.push(Act::Install(index, state.to_vec()));
            acts.push(Act::Observe(Observation::StateInstalled {
                op: index,
                entry,
                state: state_hash(state),
                last: index,
            }));
        }
        let mut parent = entry;
        for op in index + 1..=log.last() {
            let (view, entry) = (log.term(op).unwrap_or(0), log.hash(op));
            acts.push(Act::Observe(Observation::Appended { op, view, entry, parent }));
            if let Some(Entry { content: Content::Members(new), .. }) = log.entry(op) {
                acts.push(Act::Observe(Observation::ConfigurationAppended { op, old: *new, new: *new }));
            }
            parent = entry;
        }
        acts.extend(vote.map(|candidate| Act::Observe(Observation::VotedFor { view: term, candidate })));
        acts.push(Act::Observe(Observation::Recovered { view: term, last_normal: log.last_term(), op: log.last() }));
        Replica {
            raft: Raft::new(start.id, settings, term, vote, log),
            replicas: cluster.replicas.into(),
            normal: false,
            executed: index,
            waits: Vec::new(),
            saves: None,
        }
    }

    fn copy(&self) -> Option<Self> {
        Some(self.clone())
    }

    fn tick(&mut self) {
        self.raft.tick();
    }

    fn receive(&mut self, message: Message) {
        self.raft.step(&message);
    }

    fn propose(&mut self, command: Vec<u8>) {
        let command = command.into();
        match self.raft.leader {
            Some(leader) if self.raft.role == Role::Follower => self.raft.forward(leader, command),
            _ => self.raft.propose(Content::Command(command)),
        }
    }

    fn read(&mut self, command: Vec<u8>) {
        self.raft.read(command);
    }

    fn reconfigure(&mut self, members: ReplicaSet, acts: &mut Acts) {
        if self.raft.role != Role::Leader || self.raft.wanted == Some(members) {
            return;
        }
        let known = members.without(ReplicaSet::first(self.replicas as u8)).is_empty();
        let why = if members.is_empty() || !known {
            RejectReason::BadCommand
        } else if self.raft.wanted.is_some() {
            RejectReason::ReconfigurationUnderWay
        } else {
            self.raft.wanted = Some(members);
            return acts.push(Act::Observe(Observation::ReconfigurationStarted { members }));
        };
        acts.push(Act::Observe(Observation::ReconfigurationRefused { members, why }));
    }

    fn work(&mut self, acts: &mut Acts, random: &mut dyn FnMut() -> u64) -> Option<bool> {
        if self.raft.timeout == 0 {
            self.raft.timeout =
                self.raft.settings.election + (random() % u64::from(self.raft.settings.election)) as u32;
        }
        // A leader that steps down has nothing to store or send, and the host reports nothing without work.
        let abdicates = self.raft.seen.iter().any(|seen| matches!(seen, Observation::Abdicated { .. }));
        self.report_seen(acts);
        let unsaved = self.raft.unsaved;
        let writes = unsaved.vote || unsaved.snapshot || unsaved.entries.is_some();
        if unsaved.snapshot {
            acts.push(Act::Observe(Observation::StateTransferStarted { at_least: 0 }));
            acts.push(Act::Replace(self.record(true, self.raft.log.snapshot.index + 1)));
            self.saves = Some(Saves::Installed);
        } else if writes {
            acts.push(Act::Write(self.record(false, unsaved.entries.unwrap_or(self.raft.log.last() + 1))));
        }
        for (to, message) in std::mem::take(&mut self.raft.outbox) {
            if self.is_early(&message) {
                self.send(to, message, acts);
            } else {
                self.waits.push((to, message));
            }
        }
        let done =
            !writes && self.waits.is_empty() && self.executed >= self.raft.commit && self.raft.confirmed.is_empty();
        (!done || abdicates).then_some(writes)
    }

    fn durable(&mut self, acts: &mut Acts) {
        let Snapshot { index: op, hash: entry, ref state, .. } = self.raft.log.snapshot;
        match self.saves.take() {
            Some(Saves::Installed) => {
                acts.push(Act::Install(op, state.to_vec()));
                let last = self.raft.log.last();
                acts.push(Act::Observe(Observation::StateInstalled { op, entry, state: state_hash(state), last }));
                self.executed = op;
            }
            Some(Saves::Checkpoint) => {
                acts.push(Act::Observe(Observation::Checkpointed { op, state: state_hash(state) }));
                acts.push(Act::Observe(Observation::LogDropped { op }));
                return;
            }
            None => {}
        }
        if self.raft.role == Role::Leader && self.raft.unsaved.entries.is_some() {
            let (view, op) = (self.raft.term, self.raft.log.last());
            acts.push(Act::Observe(Observation::Acknowledged { view, op, entry: self.raft.log.hash(op) }));
        }
        if self.raft.role == Role::Candidate && self.raft.unsaved.vote {
            let Raft { term: view, log, commit, .. } = &self.raft;
            let (view, last_normal, op, commit) = (*view, log.last_term(), log.last(), *commit);
            acts.push(Act::Observe(Observation::Voted { view, last_normal, op, commit }));
            acts.push(Act::Observe(Observation::VotedFor { view, candidate: self.raft.id }));
        }
        self.report_followed(acts);
        for (to, message) in std::mem::take(&mut self.waits) {
            self.send(to, message, acts);
        }
        self.raft.saved();
        self.report_seen(acts);
        self.execute(acts);
        acts.extend(self.raft.confirmed.drain(..).map(|(op, command)| Act::Read(op, command)));
    }

    fn snapshot(&mut self, op: u64, state: &[u8], acts: &mut Acts) {
        let Some(term) = self.raft.log.term(op) else { return };
        let (mut members, _, epoch) = self.raft.log.members_at(op);
        if self.raft.settings.bugs.on(History::SnapshotOfUncommittedMembers) {
            members = self.raft.members();
        }
        let hash: EntryHash = self.raft.log.hash(op);
        self.raft.log.compact(Snapshot { index: op, term, hash, members, epoch, state: state.into() });
        acts.push(Act::Replace(self.record(true, op + 1)));
        self.saves = Some(Saves::Checkpoint);
    }

    fn leads(&self) -> Option<u64> {
        (self.raft.role == Role::Leader).then_some(self.raft.term)
    }

    fn size(message: &Message) -> u64 {
        let size = |entry: &Entry| if let Content::Command(command) = &entry.content { 8 + command.len() } else { 8 };
        let content = match &message.body {
            Body::Append { entries, .. } => entries.iter().map(size).sum(),
            Body::Propose(command) => command.len(),
            Body::Install(snapshot) => snapshot.state.len(),
            _ => 0,
        };
        32 + content as u64
    }

    fn describe_message(message: &Message) -> Option<String> {
        Some(format!("{message:?}"))
    }

    fn kind(message: &Message) -> MessageKind {
        match &message.body {
            Body::RequestVote { .. } => MessageKind::StartViewChange,
            Body::Vote { .. } => MessageKind::DoViewChange,
            Body::Append { entries, .. } if entries.is_empty() => MessageKind::Commit,
            Body::Append { .. } => MessageKind::Prepare,
            Body::Appended { .. } => MessageKind::PrepareOk,
            Body::Install(_) => MessageKind::State,
            Body::Propose(_) => MessageKind::Request,
        }
    }
}
