//! The protocol of one replica, without disk and network.
//!
//! Its user calls [`Raft::tick`], [`Raft::step`] and the requests of clients and administrator, writes what has changed
//! ([`Raft::unsaved`]), and calls [`Raft::saved`] once that is durable. Only then are the messages sent. Times are in ticks.

use std::rc::Rc;

use sim::base::ids::REPLICAS_MAX;
use sim::{Observation, ReplicaId, ReplicaSet, Status};

use crate::bugs::{Histories, History};
use crate::log::{Content, Entry, Log, Snapshot};
use crate::message::{Body, Message};

mod membership;

/// What a replica is in its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It follows a leader, or waits for one.
    Follower,
    /// It asks whether it would be elected.
    PreCandidate,
    /// It asks for votes.
    Candidate,
    /// It leads.
    Leader,
}

/// What a leader knows of another replica.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// The next entry to send.
    next: u64,
    /// Its log is that of the leader up to here.
    matched: u64,
    /// The newest round of heartbeats that it answered.
    round: u64,
}

/// A read that waits until a majority has confirmed that the leader still leads.
#[derive(Clone, Debug)]
struct Read {
    /// The commit index when it began.
    index: u64,
    round: u64,
    command: Vec<u8>,
}

/// What has to be written before anything is sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unsaved {
    /// The term or the vote has changed.
    pub vote: bool,
    /// The entries from this index on have changed.
    pub entries: Option<u64>,
    /// The log begins with another snapshot.
    pub snapshot: bool,
}

/// How a replica is set up.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// The least time without a leader after which a replica wants to lead. The most is twice that.
    pub election: u32,
    /// The time between two messages of a leader.
    pub heartbeat: u32,
    /// Whether it asks for pre-votes first.
    pub pre_vote: bool,
    /// The most entries of a message.
    pub entries_max: usize,
    /// The planted bugs that are switched on.
    pub bugs: Histories,
}

/// One replica.
#[derive(Clone, Debug)]
pub struct Raft {
    /// Its id.
    pub id: ReplicaId,
    /// The term.
    pub term: u64,
    /// Its vote in the term.
    pub vote: Option<ReplicaId>,
    /// The log.
    pub log: Log,
    /// The last entry that it knows to be committed.
    pub commit: u64,
    /// Its role.
    pub role: Role,
    /// The leader of the term, if it is known.
    pub leader: Option<ReplicaId>,
    /// What has changed since [`Raft::saved`].
    pub unsaved: Unsaved,
    /// The messages to send once that is durable.
    pub outbox: Vec<(ReplicaId, Message)>,
    /// What happened.
    pub seen: Vec<Observation>,
    /// The reads that can be answered, each from the state after an index or a later one.
    pub confirmed: Vec<(u64, Vec<u8>)>,
    /// The time without a leader after which it wants to lead; 0: to be drawn anew.
    pub timeout: u32,
    /// How it is set up.
    pub settings: Settings,
    elapsed: u32,
    /// The term of the last leader that it heard.
    followed: u64,
    votes: ReplicaSet,
    progress: [Progress; REPLICAS_MAX],
    /// Leader: the replicas that it has heard since it last counted them.
    heard: ReplicaSet,
    /// The last entry that is durable here.
    durable: u64,
    round: u64,
    reads: Vec<Read>,
    /// Leader: the members that the administrator wants.
    pub wanted: Option<ReplicaSet>,
    /// Members that the log no longer or not yet names, for [`History::TruncatedMembersStay`],
    /// [`History::RestartForgetsChanges`] and [`History::SnapshotKeepsLaterMembers`].
    stayed: Option<ReplicaSet>,
}

impl Raft {
    /// A replica that starts with what it had on its disk.
    pub fn new(id: ReplicaId, settings: Settings, term: u64, vote: Option<ReplicaId>, log: Log) -> Self {
        Raft {
            id,
            term,
            vote,
            commit: log.snapshot.index,
            role: Role::Follower,
            leader: None,
            unsaved: Unsaved::default(),
            outbox: Vec::new(),
            seen: Vec::new(),
            confirmed: Vec::new(),
            timeout: 0,
            settings,
            elapsed: 0,
            followed: log.last_term(),
            votes: ReplicaSet::default(),
            progress: [Progress::default(); REPLICAS_MAX],
            heard: ReplicaSet::default(),
            durable: log.last(),
            round: 0,
            reads: Vec::new(),
            wanted: None,
            stayed: settings.bugs.on(History::RestartForgetsChanges).then_some(log.snapshot.members),
            log,
        }
    }

    /// The members in force: the last ones in the log, committed or not.
    pub fn members(&self) -> ReplicaSet {
        self.stayed.unwrap_or_else(|| self.log.members_at(self.log.last()).0)
    }

    fn voters(&self) -> ReplicaSet {
        if self.settings.bugs.on(History::MembersWhenCommitted) {
            return self.log.members_at(self.commit).0;
        }
        self.members()
    }

    /// Whether it may ask for votes. Until its removal is committed, the others may need it, since its log is longer than theirs
    /// (thesis, section 4.2.2). After a restart, its commit index may be before the change that made it a member.
    fn may_lead(&self) -> bool {
        let bugs = self.settings.bugs;
        let (_, since, _) = self.log.members_at(self.log.last());
        let before = if bugs.on(History::LeavingLeaderForgets) { self.commit } else { since.saturating_sub(1) };
        let leaves = since > self.commit && self.log.members_at(before).0.has(self.id);
        self.voters().has(self.id) || leaves && !bugs.on(History::RetiresBeforeCommit)
    }

    fn is_majority(&self, replicas: ReplicaSet) -> bool {
        let voters = self.voters();
        replicas.and(voters).len() > voters.len() / 2
    }

    /// The highest value that a majority of the members has reached.
    fn by_majority(&self, value: impl Fn(&Progress) -> u64, own: u64) -> u64 {
        let mut members = self.members();
        if self.settings.bugs.on(History::RemovedLeaderCountsItself) {
            members.insert(self.id);
        }
        let reached = |id: ReplicaId| if id == self.id { own } else { value(&self.progress[id.index()]) };
        let mut values: Vec<u64> = members.iter().map(reached).collect();
        values.sort_unstable_by(|a, b| b.cmp(a));
        values.get(members.len() as usize / 2).copied().unwrap_or(0)
    }

    fn send(&mut self, to: ReplicaId, body: Body) {
        self.send_in(self.term, to, body);
    }

    fn send_in(&mut self, term: u64, to: ReplicaId, body: Body) {
        self.outbox.push((to, Message { from: self.id, term, body }));
    }

    /// A tick has passed.
    pub fn tick(&mut self) {
        self.elapsed += 1;
        if self.role != Role::Leader {
            if self.timeout > 0 && self.elapsed >= self.timeout && self.may_lead() {
                // One that is to be removed must not disturb a leader that does without it.
                self.ask(self.settings.pre_vote || !self.voters().has(self.id));
            }
            return;
        }
        if self.elapsed >= self.settings.election {
            self.elapsed = 0;
            self.heard.insert(self.id);
            let heard = std::mem::take(&mut self.heard);
            if !self.is_majority(heard) {
                return self.follow(self.term, None);
            }
        }
        self.advance_membership();
        if self.elapsed.is_multiple_of(self.settings.heartbeat) {
            self.broadcast();
        }
    }

    /// A message arrived.
    pub fn step(&mut self, message: &Message) {
        let Message { from, term, ref body } = *message;
        if let Body::RequestVote { pre: true, last } = *body {
            return self.answer_pre_vote(from, term, last);
        }
        let granted_pre_vote = matches!(body, Body::Vote { pre: true, granted: true });
        if term > self.term && !granted_pre_vote {
            self.follow(term, None);
        }
        let counts_late = match body {
            Body::Vote { pre: false, .. } => self.settings.bugs.on(History::LateVoteCounts),
            Body::Appended { rejected: false, .. } => self.settings.bugs.on(History::LateAcknowledgementCounts),
            _ => false,
        };
        if term < self.term && !counts_late {
            // An earlier leader learns of the term from the answer.
            let silent = self.settings.pre_vote && self.settings.bugs.on(History::EarlierTermsUnanswered);
            if matches!(body, Body::Append { .. } | Body::Install(_)) && !silent {
                self.send(from, Body::Appended { index: 0, rejected: true, round: 0 });
            }
            return;
        }
        match body {
            Body::RequestVote { last, .. } => {
                let granted = self.vote.is_none_or(|vote| vote == from) && self.is_up_to_date(*last);
                if granted {
                    self.elapsed = 0;
                    self.unsaved.vote |= self.vote.is_none();
                    self.vote = Some(from);
                }
                self.send(from, Body::Vote { pre: false, granted });
            }
            Body::Vote { pre, granted } => {
                let role = if *pre { Role::PreCandidate } else { Role::Candidate };
                let in_term = self.term + u64::from(*pre && !self.settings.bugs.on(History::PreVoteInOwnTerm));
                if *granted && self.role == role && (term == in_term || counts_late) {
                    self.votes.insert(from);
                    self.count_votes();
                }
            }
            Body::Append { previous, entries, commit, round } => {
                self.follow(term, Some(from));
                self.append(from, *previous, entries, *commit, *round);
            }
            Body::Install(snapshot) => {
                self.follow(term, Some(from));
                self.install(snapshot);
                let index = snapshot.index.min(self.log.last());
                self.send(from, Body::Appended { index, rejected: false, round: 0 });
            }
            Body::Propose(command) => self.propose(Content::Command(command.clone())),
            Body::Appended { index, rejected, round } => {
                if self.role == Role::Leader {
                    self.appended(from, *index, *rejected, *round);
                }
            }
        }
    }

    /// Becomes a follower in a term, of this leader if it is known.
    fn follow(&mut self, term: u64, leader: Option<ReplicaId>) {
        if self.role == Role::Leader && self.settings.bugs.on(History::DeposedLeaderTruncates) {
            self.truncate(self.commit);
        }
        if term > self.term {
            self.term = term;
            if !self.settings.bugs.on(History::VoteOutlivesTerm) {
                self.vote = None;
            }
            self.unsaved.vote = true;
            self.seen.push(Observation::ViewChangeStarted { view: term });
        } else if self.role == Role::Leader {
            self.seen.push(Observation::Abdicated { view: term });
            self.seen.push(Observation::StatusChanged { status: Status::ViewChange, view: term, primary: false });
        }
        self.role = Role::Follower;
        self.leader = leader;
        if leader.is_some() {
            (self.elapsed, self.followed) = (0, term);
        }
        (self.wanted, self.timeout) = (None, 0);
        self.reads.clear();
    }

    // Elections: thesis, sections 3.4, 4.2.3 and 9.6.

    /// Asks all members for their votes, or whether they would vote for it.
    fn ask(&mut self, pre: bool) {
        (self.elapsed, self.timeout, self.leader) = (0, 0, None);
        self.votes = ReplicaSet::default();
        self.votes.insert(self.id);
        if pre {
            self.role = Role::PreCandidate;
        } else {
            (self.role, self.term, self.vote) = (Role::Candidate, self.term + 1, Some(self.id));
            self.unsaved.vote = true;
            self.seen.push(Observation::ViewChangeStarted { view: self.term });
        }
        let dated = if self.settings.bugs.on(History::LogDatedByLeader) { self.followed } else { self.last_term() };
        let (term, last) = (self.term + u64::from(pre), (self.log.last(), dated));
        let me = self.id;
        for other in self.voters().iter().filter(|other| *other != me) {
            self.send_in(term, other, Body::RequestVote { pre, last });
        }
        if pre {
            self.count_votes();
        }
    }

    /// Whether a log that ends like this lacks nothing that was committed.
    fn is_up_to_date(&self, (index, term): (u64, u64)) -> bool {
        if self.settings.bugs.on(History::LongestLogWins) {
            return (index, term) >= (self.log.last(), self.last_term());
        }
        (term, index) >= (self.last_term(), self.log.last())
    }

    /// The term of the last entry, which may be in the snapshot.
    fn last_term(&self) -> u64 {
        let forgets = self.settings.bugs.on(History::SnapshotWithoutTerm);
        if forgets && self.log.last() == self.log.snapshot.index { 0 } else { self.log.last_term() }
    }

    fn answer_pre_vote(&mut self, from: ReplicaId, term: u64, last: (u64, u64)) {
        let has_leader = self.leader.is_some() && self.elapsed < self.settings.election;
        let granted = !has_leader && term > self.term && self.is_up_to_date(last);
        if self.settings.bugs.on(History::PreVoteInOwnTerm) {
            if term >= self.term {
                self.send(from, Body::Vote { pre: true, granted });
            }
            return;
        }
        // A refusal carries the own term, which may be what the other one lacks.
        let term = if granted || self.settings.bugs.on(History::RefusalWithoutTerm) { term } else { self.term };
        self.send_in(term, from, Body::Vote { pre: true, granted });
    }

    fn count_votes(&mut self) {
        if !self.is_majority(self.votes) {
            return;
        }
        match self.role {
            Role::PreCandidate => self.ask(false),
            // Its own vote has to be durable.
            Role::Candidate if !self.unsaved.vote => self.lead(),
            _ => {}
        }
    }

    fn lead(&mut self) {
        (self.role, self.leader, self.elapsed) = (Role::Leader, Some(self.id), 0);
        (self.heard, self.round, self.followed) = (ReplicaSet::first(REPLICAS_MAX as u8), 0, self.term);
        self.progress = [Progress { next: self.log.last() + 1, ..Progress::default() }; REPLICAS_MAX];
        let (view, op, commit) = (self.term, self.log.last(), self.commit);
        self.seen.push(Observation::ViewStarted { view, op, commit, primary: true });
        self.propose(Content::Nothing);
    }

    // The log: thesis, sections 3.5, 3.6 and 5.3.

    /// Leader: appends an entry, and sends it.
    pub fn propose(&mut self, content: Content) {
        if self.role == Role::Leader {
            self.push(Entry { term: self.term, content });
            self.broadcast();
        }
    }

    /// Follower: sends a client's command to the leader.
    pub fn forward(&mut self, leader: ReplicaId, command: Rc<[u8]>) {
        if !self.settings.bugs.on(History::FollowerKeepsRequests) {
            self.send(leader, Body::Propose(command));
        }
    }

    fn push(&mut self, entry: Entry) {
        let (parent, view, op) = (self.log.hash(self.log.last()), entry.term, self.log.last() + 1);
        let members = if let Content::Members(members) = entry.content { Some(members) } else { None };
        let entry = self.log.push(entry);
        self.unsaved.entries = Some(self.unsaved.entries.unwrap_or(op).min(op));
        self.seen.push(Observation::Appended { op, view, entry, parent });
        if let Some(new) = members {
            self.stayed = None;
            self.seen.push(Observation::ConfigurationAppended { op, old: new, new });
        }
    }

    fn truncate(&mut self, op: u64) {
        if op < self.log.last() {
            if self.settings.bugs.on(History::TruncatedMembersStay) {
                self.stayed = Some(self.members());
            }
            self.log.truncate(op);
            self.unsaved.entries = Some(self.unsaved.entries.unwrap_or(op + 1).min(op + 1));
            self.durable = self.durable.min(op);
            self.seen.push(Observation::Truncated { op });
        }
    }

    fn broadcast(&mut self) {
        let learner = self.next_member();
        for other in (0..REPLICAS_MAX as u8).map(ReplicaId) {
            if other != self.id && (self.members().has(other) || learner == Some(other)) {
                self.send_entries(other);
            }
        }
    }

    /// Sends a follower what it lacks, or a heartbeat.
    fn send_entries(&mut self, to: ReplicaId) {
        let next = self.progress[to.index()].next;
        let Some(previous_term) = self.log.term(next - 1) else {
            if self.log.last() == self.log.snapshot.index && self.settings.bugs.on(History::NoSnapshotWithoutEntries) {
                return;
            }
            self.progress[to.index()].next = self.log.snapshot.index + 1;
            return self.send(to, Body::Install(self.log.snapshot.clone()));
        };
        let entries = self.log.from(next, self.settings.entries_max);
        self.progress[to.index()].next += entries.len() as u64;
        let (previous, commit, round) = ((next - 1, previous_term), self.commit, self.round);
        self.send(to, Body::Append { previous, entries, commit, round });
    }

    fn append(&mut self, from: ReplicaId, (before, term): (u64, u64), entries: &[Entry], commit: u64, round: u64) {
        if self.settings.bugs.on(History::CommitPastChecked) {
            self.commit = self.commit.max(commit.min(self.log.last()));
        }
        let known = self.log.snapshot.index;
        if before > self.log.last() || before >= known && self.log.term(before) != Some(term) {
            if entries.is_empty() && before <= self.log.last() && self.settings.bugs.on(History::HeartbeatVouchesForLog)
            {
                return self.send(from, Body::Appended { index: self.log.last(), rejected: false, round });
            }
            // The leader goes on from the last entry that both may have.
            let index = self.log.last().min(before - 1);
            return self.send(from, Body::Appended { index, rejected: true, round });
        }
        let mut index = before;
        for entry in entries {
            index += 1;
            if index <= known || self.log.term(index) == Some(entry.term) {
                continue;
            }
            self.truncate(index - 1);
            self.push(entry.clone());
        }
        if self.settings.bugs.on(History::OldAppendTruncates) {
            self.truncate(index.max(self.commit));
        }
        self.commit = self.commit.max(commit.min(index));
        self.send(from, Body::Appended { index, rejected: false, round });
    }

    fn install(&mut self, snapshot: &Snapshot) {
        if snapshot.index <= self.commit && !self.settings.bugs.on(History::OldSnapshotInstalled) {
            return;
        }
        let mut snapshot = snapshot.clone();
        if self.settings.bugs.on(History::SnapshotWithoutMembers) {
            snapshot.members = self.members();
        }
        self.commit = snapshot.index;
        self.unsaved = Unsaved { snapshot: true, ..self.unsaved };
        let fits = self.log.hash(snapshot.index) == snapshot.hash;
        if fits && snapshot.index > self.log.snapshot.index && snapshot.index <= self.log.last() {
            self.log.compact(snapshot);
        } else {
            let (members, _, epoch) = self.log.members_at(self.log.last());
            if epoch > snapshot.epoch && self.settings.bugs.on(History::SnapshotKeepsLaterMembers) {
                self.stayed = Some(members);
            }
            self.log = Log::new(snapshot);
        }
    }

    /// Leader: a follower has answered.
    fn appended(&mut self, from: ReplicaId, index: u64, rejected: bool, round: u64) {
        self.heard.insert(from);
        let progress = &mut self.progress[from.index()];
        progress.round = progress.round.max(round);
        if !rejected || self.settings.bugs.on(History::RejectionCounts) {
            progress.matched = progress.matched.max(index.min(self.log.last()));
        }
        if rejected {
            let next = (index + 1).max(progress.matched + 1);
            // Otherwise, an old answer arrives late, or nothing would come of it.
            if next < progress.next {
                progress.next = next;
                self.send_entries(from);
            }
        } else {
            progress.next = progress.next.max(progress.matched + 1);
            if progress.next <= self.log.last() {
                self.send_entries(from);
            }
        }
        self.advance_commit();
        self.confirm_reads();
    }

    /// Leader: commits what a majority holds.
    fn advance_commit(&mut self) {
        let own = if self.settings.bugs.on(History::LeaderCountsUnsaved) { self.log.last() } else { self.durable };
        let held = self.by_majority(|progress| progress.matched, own);
        let of_term = self.log.term(held) == Some(self.term) || self.settings.bugs.on(History::CommitsEarlierTerms);
        if self.role != Role::Leader || held <= self.commit || !of_term {
            return;
        }
        self.commit = held;
        let (members, since, _) = self.log.members_at(self.log.last());
        if !members.has(self.id) && since <= self.commit {
            // The others learn now that it is committed.
            self.broadcast();
            self.follow(self.term, None);
        }
    }

    /// What has changed is durable.
    pub fn saved(&mut self) {
        self.unsaved = Unsaved::default();
        self.durable = self.log.last();
        if self.role == Role::Candidate {
            self.count_votes();
        }
        self.advance_commit();
    }

    // Reads past the log: thesis, section 6.4.

    /// Leader: a command that only reads. It is dropped if nothing of the term is committed, and the client asks again.
    pub fn read(&mut self, command: Vec<u8>) {
        let has_committed = self.log.term(self.commit) == Some(self.term);
        if self.role == Role::Leader && (has_committed || self.settings.bugs.on(History::ReadsBeforeCommit)) {
            self.round += 1;
            self.reads.push(Read { index: self.commit, round: self.round, command });
            self.broadcast();
            self.confirm_reads();
        }
    }

    fn confirm_reads(&mut self) {
        let round = self.by_majority(|progress| progress.round, self.round);
        let round = if self.settings.bugs.on(History::AnyRoundCounts) && round > 0 { u64::MAX } else { round };
        let confirmed = self.reads.extract_if(.., |read| read.round <= round);
        self.confirmed.extend(confirmed.map(|read| (read.index, read.command)));
    }
}
