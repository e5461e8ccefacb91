//! The adapter: translates what `omnipaxos` stores and sends into acts of its host and into observations.
//!
//! - All observations of a replica are derived from what it stores: the ballot that it promised is its view, and it is
//!   normal in that view once its log was accepted in it (again, after a restart).
//! - The crate stores one ballot for a whole log. The view of an entry is the ballot in which this replica accepted it
//!   first. That may be a later ballot than the one in which a leader first proposed it, never an earlier one.
//! - It promises to hold its log up to an index when it sends this to its leader, and, as the leader, when its own
//!   entries are written. It votes when it promises, also its own ballot.
//! - Elections depend only on the initial ballots and on the order of messages: the crate draws no random numbers.

use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::PaxosMsg;
use omnipaxos::util::{FlexibleQuorum, LogEntry};
use omnipaxos::{ClusterConfig, OmniPaxosConfig, ServerConfig};

use vopr::host::{Act, Start, entry_hash};
use vopr::properties::always_or_unreachable;
use vopr::{
    Bug, Case, CustomKind, DerivedLies, EntryHash, Feature, MessageKind, Observation, Options, Profile, ReplicaId,
    Terms,
};

use crate::duties::Duties;
use crate::links::{Arrival, FIRST, Links, Place};
use crate::storage::{Command, Op, Shared, decode, encode};
use crate::version::{self, Library, PIDS};

/// A message with its position on its link.
#[derive(Clone, Debug)]
pub struct Packet {
    pub(crate) place: Place,
    pub(crate) message: Message<Command>,
}

/// How the user of the crate keeps the log short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compaction {
    /// Not at all.
    Never,
    /// The leader tells all to drop what all have accepted.
    Trim,
    /// Each replica takes its own snapshots.
    Snapshot,
    /// Each replica tells the others to take one, too.
    SnapshotEverywhere,
}

/// The number of decided entries after which the log is compacted.
const COMPACTS_AFTER: u64 = 8;

/// `omnipaxos` as a [`vopr::host::Library`]. With `STRICT`, every single replica has to catch up as well.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a replica")]
pub struct Adapter<const STRICT: bool = false> {
    library: Library,
    duties: Duties,
    /// The number of the next command that this process proposes.
    proposal: u32,
    store: Shared,
    compaction: Compaction,
    links: Links,
    replicas: u64,
    /// How many different priorities there are.
    priorities: u64,
    pid: u64,
    /// The view and the hash of each entry of the log.
    log: Vec<(u64, EntryHash)>,
    promised: u64,
    accepted: u64,
    decided: u64,
    /// Whether it is normal in the view that it promised.
    normal: bool,
    /// Whether its log was just accepted in that view.
    starts: bool,
    /// The commit number that was last reported.
    commit: u64,
    /// The last op that was executed.
    executed: u64,
    /// Whether it has just promised its own ballot, which no message says.
    stands: bool,
    /// Whether the leader's own log has grown.
    grown: bool,
    /// What waits for a write to become durable.
    waits: Vec<Message<Command>>,
}

type Acts = Vec<Act<Packet>>;

/// The replica with this id, if there is one.
fn replica(pid: u64) -> Option<u64> {
    PIDS.iter().position(|known| *known == pid).map(|place| place as u64)
}

fn hash(parent: EntryHash, command: &Command) -> EntryHash {
    entry_hash(parent, command.proposal.into(), &command.bytes)
}

impl<const STRICT: bool> Adapter<STRICT> {
    /// A ballot as a view: the order is that of the ballots, and the leader is replica v modulo n.
    fn view(&self, ballot: Ballot) -> u64 {
        let round = (u64::from(ballot.n) + 1) * self.priorities + u64::from(ballot.priority);
        replica(ballot.pid).map_or(0, |leader| round * self.replicas + leader)
    }

    fn last(&self) -> u64 {
        self.log.len() as u64
    }

    fn entry(&self, op: u64) -> EntryHash {
        let place = usize::try_from(op).ok().and_then(|op| op.checked_sub(1));
        place.and_then(|place| self.log.get(place)).map_or(0, |entry| entry.1)
    }

    fn leads_now(&self) -> bool {
        self.normal && Some(self.promised % self.replicas) == replica(self.pid)
    }

    /// Reports what was stored.
    fn report(&mut self, op: &Op, acts: &mut Acts) {
        match op {
            Op::Promise(ballot) => {
                let view = self.view(*ballot);
                if view > self.promised {
                    (self.promised, self.normal, self.stands) = (view, false, ballot.pid == self.pid);
                    acts.push(Act::Observe(Observation::ViewChangeStarted { view }));
                }
            }
            Op::Accepted(ballot) => {
                self.accepted = self.view(*ballot);
                self.starts |= !self.normal && self.accepted == self.promised;
            }
            Op::Decided(index) => self.decided = *index,
            Op::Trim(_) | Op::Compacted(_) | Op::Snapshot => {}
            Op::Append(entries) => self.append(entries, acts),
            Op::Replace(from, entries) => {
                // Entries that are already there stay. The first that differs and everything after it is discarded.
                let mut kept = (*from).min(self.last());
                let mut rest = entries.as_slice();
                while let [command, behind @ ..] = rest
                    && let Some((_, held)) = self.log.get(kept as usize)
                    && *held == hash(self.entry(kept), command)
                {
                    (kept, rest) = (kept + 1, behind);
                }
                if kept < self.last() {
                    self.log.truncate(kept as usize);
                    acts.push(Act::Observe(Observation::Truncated { op: kept }));
                }
                self.append(rest, acts);
            }
        }
    }

    fn append(&mut self, entries: &[Command], acts: &mut Acts) {
        self.grown |= !entries.is_empty();
        for command in entries {
            let parent = self.entry(self.last());
            let entry = hash(parent, command);
            self.log.push((self.accepted, entry));
            let (op, view) = (self.last(), self.accepted);
            acts.push(Act::Observe(Observation::Appended { op, view, entry, parent }));
        }
    }

    /// Reports that the replica is normal in the view that it promised, once its log was accepted in that view. The log
    /// already contains the entries that a leader had waiting.
    fn report_started(&mut self, acts: &mut Acts) {
        if std::mem::take(&mut self.starts) {
            (self.normal, self.grown) = (true, self.last() > 0);
            let (view, op, commit, primary) = (self.promised, self.last(), self.commit, self.leads_now());
            acts.push(Act::Observe(Observation::ViewStarted { view, op, commit, primary }));
        }
    }

    /// Reports what a message promises.
    fn report_promise(&self, message: &Message<Command>, acts: &mut Acts) {
        let Message::SequencePaxos(paxos) = message else { return };
        match &paxos.msg {
            PaxosMsg::Accepted(accepted) if accepted.accepted_idx > 0 => {
                let (view, op) = (self.view(accepted.n), accepted.accepted_idx as u64);
                acts.push(Act::Observe(Observation::Acknowledged { view, op, entry: self.entry(op) }));
            }
            PaxosMsg::Promise(promise) => {
                let (view, last_normal) = (self.view(promise.n), self.view(promise.n_accepted));
                let (op, commit) = (promise.accepted_idx as u64, promise.decided_idx as u64);
                acts.push(Act::Observe(Observation::Voted { view, last_normal, op, commit }));
            }
            _ => {}
        }
    }
}

/// Why the liveness rules about single replicas are not checked. The rule that clients are answered is.
const BEHIND: &str = "a quorum serves, but a single replica may stay behind: an AcceptSync that follows another one is ignored, with \
                      the decision in it, until something else is proposed; and a replica that crashes when it has promised its \
                      own ballot, and nobody else has, waits until there is another leader";

/// The rules that are not checked, with reasons.
const EXEMPT: &[(&str, &str)] = &[
    ("replicas differ in their logs", BEHIND),
    ("replicas are in different views", BEHIND),
    ("a replica is not normal", BEHIND),
];

impl<const STRICT: bool> vopr::host::Library for Adapter<STRICT> {
    type Message = Packet;
    const NAME: &'static str = if STRICT { "omnipaxos-strict" } else { crate::NAME };
    const VERSION: &'static str = crate::VERSION;
    const BUGS: &'static [Bug] = vopr::host::BUGS_OF_A_LOG;
    const DERIVED_LIES: Option<DerivedLies<Packet>> = version::DERIVED_LIES;
    const PROFILE: Profile = Profile::PAXOS
        .with(&[Feature::FlexibleQuorums, Feature::Forwarding, Feature::SettledLogs])
        .with(&[Feature::Options, Feature::Priorities, Feature::PartialPartitions])
        .in_terms(Terms::PAXOS.roles("leader", "follower").op("index").message(MessageKind::Prepare, "AcceptDecide"));
    const EXEMPT: &'static [(&'static str, &'static str)] = if STRICT { &[] } else { EXEMPT };

    fn not_applicable(case: &Case) -> Option<&'static str> {
        let cluster = &case.config.cluster;
        let quorums = 2..=cluster.view_change_quorum;
        (!quorums.contains(&cluster.replication_quorum)).then_some(
            "the crate has quorums of at least two, and none for replication that is larger than that for elections",
        )
    }

    fn open(start: &Start<'_>, records: &[Vec<u8>], acts: &mut Acts) -> Self {
        Self::open_with(start, Options::DEFAULT, records, acts)
    }

    fn open_with(start: &Start<'_>, options: Options, records: &[Vec<u8>], acts: &mut Acts) -> Self {
        static TUNED: CustomKind<2> = CustomKind::new("options", ["batch_size", "compaction"]);
        let cluster = start.cluster;
        let (replicas, pid) = (u64::from(cluster.replicas), PIDS[start.id.index()]);
        let store = Shared::default();
        let mut found = Vec::new();
        for record in records {
            let ops = decode(record);
            for op in &ops {
                store.0.borrow_mut().apply(op);
            }
            found.extend(ops);
        }
        let quorum = FlexibleQuorum {
            read_quorum_size: cluster.view_change_quorum.into(),
            write_quorum_size: cluster.replication_quorum.into(),
        };
        // The crate computes majorities itself.
        let (sizes, majority) = ([cluster.view_change_quorum, cluster.replication_quorum], cluster.replicas / 2 + 1);
        let ticks = |time: u64| (time / start.tick).max(1);
        let config = OmniPaxosConfig {
            cluster_config: ClusterConfig {
                configuration_id: 1,
                nodes: PIDS[..replicas as usize].to_vec(),
                flexible_quorum: (sizes != [majority; 2]).then_some(quorum),
            },
            server_config: ServerConfig {
                pid,
                leader_priority: (start.id.0 + 1 == cluster.preferred_leader).into(),
                // A leader is suspected after one timeout, and replaced after another.
                election_tick_timeout: ticks(cluster.view_change_timeout / 2),
                resend_message_tick_timeout: ticks(2 * cluster.heartbeat),
                ..version::settings(options)
            },
        };
        let ways = [Compaction::Never, Compaction::Trim, Compaction::Snapshot, Compaction::SnapshotEverywhere];
        let compaction = options.pick("compaction", &ways);
        store.0.borrow_mut().snapshots |= matches!(compaction, Compaction::Snapshot | Compaction::SnapshotEverywhere);
        if options != Options::DEFAULT {
            let what = TUNED.with([config.server_config.batch_size as u64, compaction as u64]);
            acts.push(Act::Observe(Observation::Custom { what }));
        }
        let duties = Duties::new(&config);
        let library = config.build(store.clone()).expect("a valid configuration");
        // Each process writes at least one record, so a later one has a higher number.
        let process = FIRST + records.len() as u64;
        let links = Links::new(process);
        // Processes that propose more commands than fit between two numbers would have to repeat one at the same position.
        let proposal = ((u64::from(start.id.0) + 1) << 28 | process << 12) as u32;
        let mut adapter = Adapter {
            library,
            duties,
            proposal,
            store,
            compaction,
            links,
            replicas,
            priorities: if cluster.preferred_leader > 0 { 2 } else { 1 },
            pid,
            log: Vec::new(),
            promised: 0,
            accepted: 0,
            decided: 0,
            normal: false,
            starts: false,
            commit: 0,
            executed: 0,
            stands: false,
            grown: false,
            waits: Vec::new(),
        };
        // The observations of earlier runs of the replica are not reported again, except for the log that they resulted
        // in.
        for op in &found {
            adapter.report(op, &mut Vec::new());
            adapter.starts = false;
        }
        let mut parent = 0;
        for (op, (view, entry)) in (1..).zip(&adapter.log) {
            acts.push(Act::Observe(Observation::Appended { op, view: *view, entry: *entry, parent }));
            parent = *entry;
        }
        let (view, last_normal, op) = (adapter.promised, adapter.accepted, adapter.last());
        acts.push(Act::Observe(Observation::Recovered { view, last_normal, op }));
        (adapter.grown, adapter.stands) = (false, false);
        adapter
    }

    fn tick(&mut self) {
        version::use_snapshots(self.store.0.borrow().snapshots);
        self.library.tick();
        self.duties.ticked(&self.library);
        if self.executed >= self.store.0.borrow().compacted.saturating_add(COMPACTS_AFTER) {
            version::compact(&mut self.library, self.compaction);
        }
    }

    fn receive(&mut self, Packet { place, message }: Packet) {
        version::use_snapshots(self.store.0.borrow().snapshots);
        let from = message.get_sender();
        match self.links.arrive(replica(from).expect("a replica has sent it") as usize, place) {
            Arrival::Old => return,
            Arrival::Reconnected => {
                self.duties.reconnects(from);
                self.library.reconnected(from);
            }
            Arrival::Next => {}
        }
        if STRICT {
            Duties::mark_known_bug(&self.library, &message);
        }
        self.duties.receives(&self.library, &message);
        self.library.handle_incoming(message);
    }

    fn propose(&mut self, command: Vec<u8>) {
        // Only a configuration that has ended rejects it, and none ends here.
        let _ = self.library.append(Command { proposal: self.proposal, bytes: command.into() });
        self.proposal = self.proposal.wrapping_add(1);
    }

    fn work(&mut self, acts: &mut Acts, _: &mut dyn FnMut() -> u64) -> Option<bool> {
        // A property is reported only when the event ends, and is to come before its consequences.
        if self.store.0.borrow().has_objected {
            return None;
        }
        let written = std::mem::take(&mut self.store.0.borrow_mut().written);
        for op in written.iter().flatten() {
            self.report(op, acts);
        }
        self.report_started(acts);
        // Before the writes, so that no crash keeps a decision that was never reported. If the replica claims to have decided
        // more than it holds, only the first such op is reported.
        let decided = self.decided.min(self.last() + 1);
        acts.extend((self.commit + 1..=decided).map(|op| Act::Commit(op, self.entry(op))));
        self.commit = self.commit.max(decided);
        acts.extend(written.iter().map(|ops| Act::Write(encode(ops))));
        self.waits = version::outgoing(&mut self.library);
        let neglected = self.duties.neglected(&self.library, &self.waits);
        let duty = neglected.unwrap_or_default();
        always_or_unreachable!(neglected.is_none(), "a server does what an event demands", duty);
        (!written.is_empty() || !self.waits.is_empty() || self.executed < self.commit).then_some(!written.is_empty())
    }

    fn durable(&mut self, acts: &mut Acts) {
        if std::mem::take(&mut self.stands) {
            let (view, last_normal, op, commit) = (self.promised, self.accepted, self.last(), self.commit);
            acts.push(Act::Observe(Observation::Voted { view, last_normal, op, commit }));
        }
        if std::mem::take(&mut self.grown) && self.leads_now() {
            let (view, op) = (self.promised, self.last());
            acts.push(Act::Observe(Observation::Acknowledged { view, op, entry: self.entry(op) }));
        }
        for message in std::mem::take(&mut self.waits) {
            self.report_promise(&message, acts);
            // If they know no leader, earlier versions send to pid 0, which does not exist.
            let pid @ 1.. = message.get_receiver() else { continue };
            let to = replica(pid).unwrap_or_else(|| panic!("there is no node {pid}")) as usize;
            let place = self.links.send(to);
            acts.push(Act::Send(ReplicaId(to as u8), Packet { place, message }));
        }
        let store = self.store.0.borrow();
        if self.executed < self.commit && self.commit < self.last() {
            let is_open = !matches!(version::read(&self.library, self.commit), Some(LogEntry::Decided(_)));
            always_or_unreachable!(is_open, "the entry after the decided ones is not read as decided");
        }
        let first = self.executed.max(store.compacted);
        let mut decided = (first < self.commit).then(|| version::decided(&self.library, first)).into_iter().flatten();
        while self.executed < self.commit {
            let command = if self.executed < first {
                store.log.get(self.executed as usize).map_or_default(|command| command.bytes.to_vec())
            } else if let Some(LogEntry::Decided(command)) = decided.next() {
                command.bytes.to_vec()
            } else {
                Vec::new()
            };
            self.executed += 1;
            acts.push(Act::Execute { op: self.executed, entry: self.entry(self.executed), command });
        }
    }

    fn size(packet: &Packet) -> u64 {
        let Message::SequencePaxos(message) = &packet.message else { return 48 };
        let entries = match &message.msg {
            PaxosMsg::AcceptDecide(accept) => &accept.entries,
            PaxosMsg::ProposalForward(entries) => entries,
            other => version::suffix(other),
        };
        48 + entries.iter().map(|command| 4 + command.bytes.len() as u64).sum::<u64>()
    }

    fn leads(&self) -> Option<u64> {
        self.leads_now().then_some(self.promised)
    }

    fn describe_message(packet: &Packet) -> Option<String> {
        Some(format!("{:?}", packet.message))
    }

    fn kind(packet: &Packet) -> MessageKind {
        match &packet.message {
            Message::BLE(message) => match message.msg {
                omnipaxos::messages::ballot_leader_election::HeartbeatMsg::Request(_) => MessageKind::Ping,
                omnipaxos::messages::ballot_leader_election::HeartbeatMsg::Reply(_) => MessageKind::Pong,
            },
            Message::SequencePaxos(message) => match message.msg {
                PaxosMsg::Prepare(_) => MessageKind::StartViewChange,
                PaxosMsg::Promise(_) => MessageKind::DoViewChange,
                PaxosMsg::AcceptSync(_) => MessageKind::StartView,
                PaxosMsg::AcceptDecide(_) => MessageKind::Prepare,
                PaxosMsg::Accepted(_) => MessageKind::PrepareOk,
                PaxosMsg::Decide(_) => MessageKind::Commit,
                PaxosMsg::ProposalForward(_) => MessageKind::Request,
                PaxosMsg::PrepareReq { .. } => MessageKind::RequestStartView,
                _ => MessageKind::Other,
            },
        }
    }
}
