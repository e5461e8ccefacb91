//! What the code of a replica asks for and reports while one of its functions is called.
//!
//! Reports are checked and completed here: the log's entries get their hashes, and committed commands are executed at once. All
//! else is a list of acts, which [`crate::Replica`] carries out after the call, in order. So a replica can wait for its disk in
//! the middle of a call.

use std::collections::VecDeque;
use std::ffi::c_void;
use std::rc::Rc;

use host::machine::{Asked, Machine, Said, asked};
use host::{entry_hash, state_hash};
use sim::config::spec::Cluster;
use sim::{EntryHash, MessageKind, Observation, RejectReason, ReplicaId, ReplicaSet, Time, TimerId};

/// The code's function for a failed sync. Its second argument is the table of `vopr.h`.
#[derive(Clone, Copy, Debug)]
#[repr(transparent)]
pub struct Failed(pub(crate) unsafe extern "C" fn(*mut c_void, *mut c_void, u64));

/// A message between replicas.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its kind.
    pub kind: MessageKind,
    /// Its content.
    pub bytes: Rc<[u8]>,
}

/// Something that a replica does.
#[derive(Debug)]
pub enum Act {
    Observe(Observation),
    Send(ReplicaId, Message),
    /// Tell a client what has become of its request, in this view.
    Tell(u64, Asked, Said),
    SetTimer(TimerId, Time),
    /// Append a record to the log on the disk.
    Write(Record),
    /// Do nothing else until all records are durable.
    Sync,
}

/// A record for the log on the disk.
#[derive(Debug)]
pub struct Record {
    pub bytes: Vec<u8>,
    /// Whether it begins a new log.
    pub replaces: bool,
    /// The number with which the code hears that it is durable, unless it is 0.
    pub token: u64,
}

/// What is known of a replica from its reports, and the acts that are to be carried out.
#[derive(Debug, Default)]
pub struct Effects {
    id: u64,
    replicas: u64,
    /// The last dropped op, and the view and the identity of its entry.
    dropped: (u64, u64, EntryHash),
    /// The view and the identity of each entry after that.
    log: Vec<(u64, EntryHash)>,
    committed: u64,
    /// The members before the first change that is not committed, and how many times they have been changed.
    members: ReplicaSet,
    epoch: u64,
    /// The changes after that: op and members.
    changes: VecDeque<(u64, ReplicaSet)>,
    /// The view that the replica leads, as a client counts it.
    leads: Option<u64>,
    pub machine: Machine,
    /// The bytes of the last snapshot that was asked for.
    snapshot: Vec<u8>,
    pub acts: VecDeque<Act>,
    /// Why the replica cannot go on.
    pub panic: Option<String>,
    pub on_failure: Option<Failed>,
}

impl Effects {
    pub fn new(id: ReplicaId, cluster: &Cluster) -> Self {
        let (id, replicas) = (id.0.into(), cluster.replicas.into());
        let machine = Machine::new(cluster.sessions_max, None);
        Effects { id, replicas, members: cluster.initial(), machine, ..Effects::default() }
    }

    /// The view for a client, if this replica leads. Clients expect the primary of view v at replica v modulo n.
    pub fn leads(&self) -> Option<u64> {
        self.leads
    }

    fn observe(&mut self, what: Observation) {
        self.acts.push_back(Act::Observe(what));
    }

    fn last(&self) -> u64 {
        self.dropped.0 + self.log.len() as u64
    }

    fn last_view(&self) -> u64 {
        self.log.last().map_or(self.dropped.1, |last| last.0)
    }

    /// The view and the identity of an entry; zeros if it is not in the log.
    fn entry(&self, op: u64) -> (u64, EntryHash) {
        match op.checked_sub(self.dropped.0) {
            Some(0) => (self.dropped.1, self.dropped.2),
            Some(place) => self.log.get(place as usize - 1).copied().unwrap_or_default(),
            None => (0, 0),
        }
    }

    /// The code broke a rule of `vopr.h`, or cannot go on. Only the first reason counts.
    pub fn panic(&mut self, why: impl Into<String>) {
        self.panic.get_or_insert_with(|| why.into());
    }

    pub fn send(&mut self, to: u32, kind: u32, bytes: &[u8]) {
        match MessageKind::ALL.get(kind as usize) {
            Some(kind) if u64::from(to) < self.replicas && u64::from(to) != self.id => {
                self.acts.push_back(Act::Send(ReplicaId(to as u8), Message { kind: *kind, bytes: bytes.into() }));
            }
            _ => self.panic(format!("vopr.h: a message of kind {kind} to replica {to}")),
        }
    }

    pub fn set_timer(&mut self, timer: u32, span: Time) {
        if timer as usize >= sim::base::ids::TIMERS_MAX {
            return self.panic(format!("vopr.h: there is no timer {timer}"));
        }
        self.acts.push_back(Act::SetTimer(TimerId(timer as u8), span));
    }

    pub fn write(&mut self, record: &[u8], replaces: bool, token: u64) {
        if record.is_empty() {
            return self.panic("vopr.h: a record is empty");
        }
        self.acts.push_back(Act::Write(Record { bytes: record.to_vec(), replaces, token }));
    }

    pub fn sync(&mut self) {
        self.acts.push_back(Act::Sync);
    }

    pub fn appended(&mut self, op: u64, view: u64, entry: &[u8]) {
        if op != self.last() + 1 {
            return self.panic(format!("vopr.h: op {op} was appended to a log that ends at op {}", self.last()));
        }
        let parent = self.entry(op - 1).1;
        let hash = entry_hash(parent, view, entry);
        self.log.push((view, hash));
        self.observe(Observation::Appended { op, view, entry: hash, parent });
    }

    pub fn truncated(&mut self, op: u64) {
        if op < self.dropped.0 {
            return self.panic(format!("vopr.h: op {op} is not in the log any more"));
        }
        if op < self.last() {
            self.log.truncate((op - self.dropped.0) as usize);
            self.changes.retain(|change| change.0 <= op);
            self.observe(Observation::Truncated { op });
        }
    }

    pub fn recovered(&mut self, view: u64) {
        self.observe(Observation::Recovered { view, last_normal: self.last_view(), op: self.last() });
    }

    pub fn acknowledged(&mut self, view: u64, op: u64) {
        // A snapshot covers the rest.
        if op > 0 && op >= self.dropped.0 {
            self.observe(Observation::Acknowledged { view, op, entry: self.entry(op).1 });
        }
    }

    pub fn committed(&mut self, op: u64, command: &[u8]) {
        self.committed = op;
        self.observe(Observation::Committed { op, entry: self.entry(op).1 });
        self.machine.execute(op, command).for_each(|report| self.observe(report));
        let asked = asked(command);
        if let Some(said) = self.machine.answer(asked)
            && let Some(view) = self.leads
        {
            self.acts.push_back(Act::Tell(view, asked, said));
        }
        if let Some((changed, members)) = self.changes.front().copied()
            && changed == op
        {
            self.changes.pop_front();
            self.end_change(members);
        }
    }

    fn end_change(&mut self, members: ReplicaSet) {
        self.epoch += 1;
        let (epoch, before) = (self.epoch, std::mem::replace(&mut self.members, members));
        self.observe(Observation::Reconfigured { epoch, members });
        let me = ReplicaId(self.id as u8);
        if before.has(me) && !members.has(me) {
            self.observe(Observation::Retired { epoch });
        }
    }

    pub fn reconfigured(&mut self, op: u64, old: u32, members: u32) {
        if op > self.committed {
            return self.panic(format!("vopr.h: the change at op {op} was applied before it was committed"));
        }
        let (old, new) = (ReplicaSet(old as u8), ReplicaSet(members as u8));
        self.observe(Observation::ConfigurationAppended { op, old, new });
        if old == new {
            self.end_change(new);
        }
    }

    pub fn configured(&mut self, op: u64, members: u32) {
        let members = ReplicaSet(members as u8);
        if members != self.changes.back().map_or(self.members, |change| change.1) {
            self.changes.push_back((op, members));
            self.observe(Observation::ConfigurationAppended { op, old: members, new: members });
        }
    }

    pub fn change_started(&mut self, members: u32) {
        self.observe(Observation::ReconfigurationStarted { members: ReplicaSet(members as u8) });
    }

    pub fn change_refused(&mut self, members: u32) {
        let why = RejectReason::ReconfigurationUnderWay;
        self.observe(Observation::ReconfigurationRefused { members: ReplicaSet(members as u8), why });
    }

    /// The store after the last committed op: the identity of the entry there, its view, and the state.
    pub fn state(&mut self) -> &[u8] {
        let (view, entry) = self.entry(self.committed);
        let head = [view.to_le_bytes(), self.epoch.to_le_bytes(), u64::from(self.members.0).to_le_bytes()];
        self.snapshot = [&entry.to_le_bytes(), head.as_flattened(), self.machine.state()].concat();
        &self.snapshot
    }

    pub fn checkpointed(&mut self, op: u64, state: &[u8], dropped: u64) {
        let Some((.., state)) = parts(state) else { return self.panic("vopr.h: a state is not one that vopr gave") };
        self.observe(Observation::Checkpointed { op, state: state_hash(state) });
        if dropped > self.dropped.0 && dropped <= self.last() {
            let (view, entry) = self.entry(dropped);
            self.log.drain(..(dropped - self.dropped.0) as usize);
            self.dropped = (dropped, view, entry);
            self.observe(Observation::LogDropped { op: dropped });
        }
    }

    pub fn transfer_started(&mut self) {
        self.observe(Observation::StateTransferStarted { at_least: 0 });
    }

    pub fn installed(&mut self, op: u64, state: &[u8]) {
        let Some((entry, [view, epoch, members], state)) = parts(state) else {
            return self.panic("vopr.h: a state is not one that vopr gave");
        };
        self.machine = self.machine.restored(op, state);
        self.log.clear();
        self.changes.clear();
        (self.epoch, self.members) = (epoch, ReplicaSet(members as u8));
        (self.dropped, self.committed) = ((op, view, entry), op);
        self.observe(Observation::StateInstalled { op, entry, state: state_hash(state), last: op });
    }

    pub fn view_change(&mut self, view: u64) {
        self.leads = None;
        self.observe(Observation::ViewChangeStarted { view });
    }

    pub fn voted(&mut self, view: u64) {
        let (last_normal, op, commit) = (self.last_view(), self.last(), self.committed);
        self.observe(Observation::Voted { view, last_normal, op, commit });
    }

    pub fn voted_for(&mut self, view: u64, candidate: u32) {
        if u64::from(candidate) >= self.replicas {
            return self.panic(format!("vopr.h: a vote for replica {candidate}"));
        }
        self.observe(Observation::VotedFor { view, candidate: ReplicaId(candidate as u8) });
    }

    pub fn view_started(&mut self, view: u64, primary: bool) {
        self.leads = primary.then(|| view * self.replicas + self.id);
        self.observe(Observation::ViewStarted { view, op: self.last(), commit: self.committed, primary });
    }

    pub fn abdicated(&mut self, view: u64) {
        self.leads = None;
        self.observe(Observation::Abdicated { view });
        self.observe(Observation::StatusChanged { status: sim::Status::ViewChange, view, primary: false });
    }
}

/// The parts of what [`Effects::state`] returned.
fn parts(state: &[u8]) -> Option<(EntryHash, [u64; 3], &[u8])> {
    let (entry, rest) = state.split_first_chunk()?;
    let (head, state) = rest.split_at_checked(24)?;
    let word = |place: usize| u64::from_le_bytes(head[8 * place..8 * place + 8].try_into().expect("8 bytes"));
    Some((EntryHash::from_le_bytes(*entry), [0, 1, 2].map(word), state))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn effects(id: u8) -> Effects {
        Effects::new(ReplicaId(id), &sim::Config::default().cluster)
    }

    #[test]
    fn a_report_that_cannot_be_true_is_the_replicas_panic() {
        let broken = |act: fn(&mut Effects)| {
            let mut effects = effects(1);
            effects.appended(1, 1, b"entry");
            act(&mut effects);
            effects.panic.is_some()
        };
        assert!(!broken(|effects| effects.appended(2, 1, b"")));
        assert!(broken(|effects| effects.appended(3, 1, b"")));
        assert!(broken(|effects| effects.send(1, 0, b"to itself")));
        assert!(broken(|effects| effects.send(3, 0, b"to nobody")));
        assert!(broken(|effects| effects.send(0, 20, b"of an unknown kind")));
        assert!(broken(|effects| effects.set_timer(16, 1)));
        assert!(broken(|effects| effects.write(b"", false, 1)));
        assert!(broken(|effects| effects.reconfigured(1, 0b11, 0b11)));
    }

    #[test]
    fn a_change_that_is_applied_ends_when_it_is_not_joint_any_more() {
        let mut effects = effects(0);
        for op in 1..=2 {
            effects.appended(op, 1, &[op as u8]);
            effects.committed(op, b"");
        }
        effects.acts.clear();
        effects.reconfigured(1, 0b111, 0b110);
        effects.reconfigured(2, 0b110, 0b110);
        let seen = effects.acts.iter().map(|act| if let Act::Observe(what) = act { Some(what) } else { None });
        let (old, new) = (ReplicaSet(0b111), ReplicaSet(0b110));
        let expected = [
            Observation::ConfigurationAppended { op: 1, old, new },
            Observation::ConfigurationAppended { op: 2, old: new, new },
            Observation::Reconfigured { epoch: 1, members: new },
            Observation::Retired { epoch: 1 },
        ];
        assert!(seen.eq(expected.iter().map(Some)), "{:?}", effects.acts);
    }

    #[test]
    fn a_snapshot_stands_for_the_log_before_it() {
        let mut effects = effects(0);
        (1..=5).for_each(|op| effects.appended(op, 1, &[op as u8]));
        (1..=4).for_each(|op| effects.committed(op, b""));
        let (state, last) = (effects.state().to_vec(), effects.entry(5));
        effects.checkpointed(4, &state, 2);
        assert_eq!((effects.dropped.0, effects.last(), effects.entry(5)), (2, 5, last));

        let mut other = self::effects(1);
        other.installed(4, &state);
        other.appended(5, 1, &[5]);
        assert_eq!((other.entry(5), other.committed, other.panic.is_some()), (last, 4, false));
        other.truncated(3);
        assert!(other.panic.is_some(), "it holds only the state");
    }

    #[test]
    fn the_same_entry_has_the_same_identity_only_in_the_same_place() {
        let log = |entries: &[(u64, &[u8])]| {
            let mut effects = effects(0);
            (1..).zip(entries).for_each(|(op, (view, entry))| effects.appended(op, *view, entry));
            effects.entry(entries.len() as u64)
        };
        assert_eq!(log(&[(1, b"a"), (2, b"b")]), log(&[(1, b"a"), (2, b"b")]));
        assert_ne!(log(&[(1, b"a"), (2, b"b")]), log(&[(1, b"c"), (2, b"b")]));
        assert_ne!(log(&[(1, b"a"), (2, b"b")]), log(&[(1, b"a"), (1, b"b")]));
    }
}
