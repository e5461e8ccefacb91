//! `raft` 0.7. In this version, a `Ready` has messages that may be sent at once and messages that wait until it is
//! durable.

use std::collections::VecDeque;

use properties::always_or_unreachable;
use protobuf::Message as _;
use raft::RawNode;
use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState, Message};
use raft::{ReadOnlyOption, SnapshotStatus, StateRole, eraftpb};
use sim::{DerivedLies, Options};

use crate::duties::{self, Arrival, Done, PreVotes, Tick};
use crate::node::{Change, Entry, HardState, Members, Node, Ready, Settings, Snapshot, Storing, forward, translate};
use crate::store::Store;
use crate::tuning::{Habit, LAG_ENDS, Tuning};

translate!(raft, EntryConfChangeV2);

/// The names of the systems with this version, and how each stores what the crate requests. For the name that ends in
/// `+options`, other options are drawn in each case.
const VARIANTS: [(&str, Storing); 4] = [
    ("raft", Storing::InOneWrite),
    ("raft+options", Storing::InOneWrite),
    ("raft+two-writes", Storing::InTwoWrites),
    ("raft+async-writes", Storing::Meanwhile),
];

/// The place of the variant for which other options are drawn.
const OPTIONS: usize = 1;

/// A leader with so many uncommitted entries drops the retries of their requests. Each follower forwards each retry,
/// which is more than small limits on messages let a leader replicate.
const BACKLOG: u64 = 64;

/// A node of this version. `VARIANT`: the place in [`VARIANTS`].
pub struct Current<const VARIANT: usize = 0> {
    node: RawNode<Store>,
    /// The `Ready` to advance.
    ready: Option<raft::Ready>,
    /// The numbers of those that were advanced before they are durable.
    unstored: VecDeque<u64>,
    /// Whether the entries of a `Ready` are applied after it is advanced.
    lags: bool,
    /// The leader and the role that the last `Ready` with a soft state has named.
    shown: (u64, StateRole),
    /// How many reads have arrived.
    reads: u32,
    /// `max_uncommitted_size`.
    quota: usize,
    pre_votes: PreVotes,
}

fn check(done: Done) {
    let duty = done.err().unwrap_or_default();
    always_or_unreachable!(done.is_ok(), "a node does what an event demands", duty);
}

impl<const VARIANT: usize> Current<VARIANT> {
    /// The context of a read, with a number that no other one has here (results/findings/raft.md, finding 11).
    fn numbered(&mut self, context: &[u8]) -> Vec<u8> {
        self.reads += 1;
        [context, &self.reads.to_le_bytes()].concat()
    }

    /// Whether the node leads, and this command waits in its [`BACKLOG`].
    fn is_in_backlog(&self, command: &[u8]) -> bool {
        let log = &self.node.raft.raft_log;
        self.node.raft.state == StateRole::Leader
            && log.last_index().saturating_sub(log.committed) >= BACKLOG
            && log.store.after(log.committed).any(|entry| entry.data == command)
    }
}

/// The command in the context of a read, which has its length before it and numbers behind it.
fn command_of(context: &[u8]) -> Vec<u8> {
    let command =
        |(length, rest): (&[u8; 4], &[u8])| rest.get(..u32::from_le_bytes(*length) as usize).map(<[u8]>::to_vec);
    context.split_first_chunk().and_then(command).unwrap_or_default()
}

impl<const VARIANT: usize> Node for Current<VARIANT> {
    type Message = Message;
    const NAME: &'static str = VARIANTS[VARIANT].0;
    const VERSION: &'static str = "0.7.0";

    const COMPLETE: bool = true;
    const STORING: Storing = VARIANTS[VARIANT].1;
    const DERIVED_LIES: Option<DerivedLies<Message>> = Some(crate::lies::DERIVED_LIES);

    fn open(settings: &Settings, snapshot: &Snapshot, entries: &[Entry], hard_state: HardState) -> Self {
        Self::open_with(settings, Tuning::of(Options::DEFAULT), snapshot, entries, hard_state)
    }

    fn open_with(
        settings: &Settings,
        tuning: Tuning,
        snapshot: &Snapshot,
        entries: &[Entry],
        hard_state: HardState,
    ) -> Self {
        let limit = |bytes: u64| if bytes == 0 { raft::NO_LIMIT } else { bytes };
        let (entries, hard_state) = stored(entries, hard_state);
        let mut store = Store::new(to_crate(snapshot));
        store.append(&entries);
        (store.hard_state, store.sends_outdated) = (hard_state, settings.sends_outdated);
        let (logger, timeouts) = (crate::logger(), tuning.timeouts(settings.election_tick));
        let configuration = raft::Config {
            applied: snapshot.index,
            priority: settings.preferred.into(),
            read_only_option: if settings.lease_reads { ReadOnlyOption::LeaseBased } else { ReadOnlyOption::Safe },
            min_election_tick: timeouts.start,
            max_election_tick: timeouts.end,
            skip_bcast_commit: tuning.skip_bcast_commit,
            max_uncommitted_size: limit(tuning.max_uncommitted_size).max(settings.message_bytes_max),
            max_committed_size_per_ready: limit(tuning.max_committed_size_per_ready),
            ..configuration(settings)
        };
        let node = RawNode::new(&configuration, store, &logger).expect("a valid configuration");
        let shown = (node.raft.leader_id, node.raft.state);
        let is_drawn = timeouts.contains(&node.raft.randomized_election_timeout());
        check(if is_drawn { Ok(()) } else { Err("a node draws its election timeout within the limits") });
        let quota = configuration.max_uncommitted_size as usize;
        let (unstored, pre_votes) = Default::default();
        Current { node, ready: None, unstored, lags: tuning.lags(), shown, reads: 0, quota, pre_votes }
    }

    fn hard_state(&self) -> Option<HardState> {
        Some(hard_state_of(&self.node.raft.hard_state()))
    }

    fn compact(&mut self, index: u64, data: Vec<u8>, drop: u64) -> (Snapshot, Vec<Entry>) {
        let (snapshot, entries) = self.node.mut_store().compact(index, data, drop);
        (from_crate(snapshot), entries_of(entries))
    }

    fn wants_snapshot(&mut self) -> bool {
        self.node.store().takes_outdated()
    }

    fn snapshot_lost(&mut self, to: u64) {
        self.node.report_snapshot(to, SnapshotStatus::Failure);
    }

    fn change(&mut self, changes: &[(Change, u64)]) {
        let single = |(change, node): &(Change, u64)| {
            let mut single = ConfChangeSingle { node_id: *node, ..ConfChangeSingle::default() };
            single.set_change_type(match change {
                Change::Learner => ConfChangeType::AddLearnerNode,
                Change::Voter => ConfChangeType::AddNode,
                Change::Removed => ConfChangeType::RemoveNode,
            });
            single
        };
        let mut change = ConfChangeV2::default();
        change.set_changes(changes.iter().map(single).collect::<Vec<_>>().into());
        // It is dropped if a change is in progress. The administrator asks again.
        let _ = self.node.propose_conf_change(Vec::new(), change);
    }

    fn apply(&mut self, index: u64, data: &[u8]) -> Members {
        let change = ConfChangeV2::parse_from_bytes(data).expect("a change that a leader proposed");
        let members = self.node.apply_conf_change(&change).expect("a change that fits the membership");
        let applied = members_of(&members);
        self.node.mut_store().changed(index, members);
        applied
    }

    fn changing(&self) -> bool {
        // The crate allows a false positive. After a change that `max_uncommitted_size` has dropped, it lasts until the next entry.
        let log = &self.node.raft.raft_log;
        self.node.raft.has_pending_conf() && log.applied < log.last_index()
    }

    fn caught_up(&self, node: u64) -> bool {
        let committed = self.node.raft.raft_log.committed;
        self.node.raft.prs().get(node).is_some_and(|progress| progress.matched >= committed)
    }

    fn step_down(&mut self) {
        let term = self.node.raft.term;
        self.node.raft.become_follower(term, raft::INVALID_ID);
    }

    fn read(&mut self, context: Vec<u8>) {
        let context = self.numbered(&[&(context.len() as u32).to_le_bytes(), &context[..]].concat());
        self.node.read_index(context);
    }

    fn practice(&mut self, habit: Habit, tick: u64) {
        let nodes = |node: &RawNode<Store>| {
            let mut nodes: Vec<u64> = node.raft.prs().iter().map(|(id, _)| *id).collect();
            nodes.sort_unstable();
            nodes
        };
        // One node after the other, at every fifth tick.
        let turn = |node: &RawNode<Store>| {
            let nodes = tick.is_multiple_of(5).then(|| nodes(node))?;
            nodes.get((tick / 5) as usize % nodes.len().max(1)).copied().filter(|id| *id != node.raft.id)
        };
        match habit {
            Habit::None => {}
            Habit::Pings => self.node.ping(),
            Habit::Reports => turn(&self.node).into_iter().for_each(|id| self.node.report_unreachable(id)),
            Habit::Fetches => {
                self.node.mut_store().is_slow = false;
                self.node.store().fetched().into_iter().for_each(|context| self.node.on_entries_fetched(context));
                self.node.mut_store().is_slow = tick < LAG_ENDS && tick.is_multiple_of(4);
            }
            Habit::Groups => {
                let groups: Vec<(u64, u64)> = nodes(&self.node).into_iter().map(|id| (id, id)).collect();
                self.node.raft.enable_group_commit(true);
                self.node.raft.assign_commit_groups(&groups);
            }
            Habit::Adjusts => {
                if let Some(id) = turn(&self.node) {
                    self.node.raft.adjust_max_inflight_msgs(id, [1, 16, 2, 5, 3, 64, 4][(tick / 5 % 7) as usize]);
                    self.node.raft.maybe_free_inflight_buffers();
                }
            }
        }
    }

    fn step(&mut self, mut message: Message) {
        if message.get_msg_type() == eraftpb::MessageType::MsgReadIndex
            && let Some(entry) = message.mut_entries().first_mut()
        {
            entry.data = self.numbered(&entry.data).into();
        }
        if message.get_msg_type() == eraftpb::MessageType::MsgPropose
            && matches!(message.entries.as_slice(), [entry] if self.is_in_backlog(&entry.data))
        {
            return;
        }
        let arrival = Arrival::of(&self.node.raft, &message);
        // The protocol rejects messages that are late or from unknown nodes.
        if self.node.step(message).is_ok() {
            check(arrival.handled(&self.node.raft).and(self.pre_votes.handled(&arrival, &self.node.raft)));
        }
    }

    fn tick(&mut self) {
        let tick = Tick::of(&self.node.raft);
        self.node.tick();
        check(tick.handled(&self.node.raft));
    }

    fn propose(&mut self, data: Vec<u8>) {
        if self.is_in_backlog(&data) {
            return;
        }
        let proposal = (data.len(), self.node.raft.raft_log.last_index());
        // It is rejected without a leader. The client sends it again.
        let _ = self.node.propose(Vec::new(), data);
        check(duties::keeps_quota(&self.node.raft, proposal, self.quota));
    }

    fn transfer(&mut self, to: u64) {
        self.node.transfer_leader(to);
        check(duties::hands_over(&self.node.raft, to));
    }

    forward!(raft);

    fn ready(&mut self) -> Option<Ready<Message>> {
        if !self.node.has_ready() {
            return None;
        }
        if VARIANT == OPTIONS {
            self.check_progress();
        }
        self.check_appends();
        check(duties::keeps_order(&self.node.raft));
        let mut ready = self.node.ready();
        self.shown = ready.ss().map_or(self.shown, |state| (state.leader_id, state.raft_state));
        let is_shown = self.shown == (self.node.raft.leader_id, self.node.raft.state);
        always_or_unreachable!(is_shown, "a Ready names each new role and leader");
        let store = self.node.mut_store();
        let snapshot = (!ready.snapshot().is_empty()).then(|| ready.snapshot().clone());
        if let Some(snapshot) = &snapshot {
            store.install(snapshot.clone());
        }
        store.append(ready.entries());
        if let Some(state) = ready.hs() {
            store.hard_state = state.clone();
        }
        let wanted = Ready {
            snapshot: snapshot.as_ref().map(from_crate),
            messages: outgoing(ready.take_messages()),
            entries: entries_of(ready.entries()),
            hard_state: ready.hs().map(hard_state_of),
            must_sync: ready.must_sync(),
            committed: entries_of(&ready.take_committed_entries()),
            reads: ready
                .take_read_states()
                .into_iter()
                .map(|read| (read.index, command_of(&read.request_ctx)))
                .collect(),
            persisted_messages: outgoing(ready.take_persisted_messages()),
            persisted_committed: Vec::new(),
        };
        if Self::STORING == Storing::Meanwhile {
            self.unstored.push_back(ready.number());
            self.node.advance_append_async(ready);
        } else {
            self.ready = Some(ready);
        }
        Some(wanted)
    }

    fn advance(&mut self) -> Ready<Message> {
        if let Some(number) = self.unstored.pop_front() {
            self.node.on_persist_ready(number);
        }
        let Some(ready) = self.ready.take() else { return Ready::default() };
        let mut light = if self.lags { self.node.advance_append(ready) } else { self.node.advance(ready) };
        if let Some(commit) = light.commit_index() {
            self.node.mut_store().hard_state.commit = commit;
        }
        Ready {
            messages: outgoing(light.take_messages()),
            committed: entries_of(&light.take_committed_entries()),
            ..Ready::default()
        }
    }

    fn applied(&mut self, index: u64) {
        // Without an index, a snapshot that is not stored yet would count.
        self.node.advance_apply_to(index);
    }
}

impl<const VARIANT: usize> Current<VARIANT> {
    /// A follower takes the entries to follow the index of their message: results/findings/raft.md, number 12.
    fn check_appends(&self) {
        for message in self.node.raft.msgs.iter().filter(|it| it.get_msg_type() == eraftpb::MessageType::MsgAppend) {
            check(duties::sends_its_log(&self.node.raft, message));
            let (index, first) = (message.index, message.entries.first().map(|entry| entry.index));
            let follows = first.is_none_or(|first| first == index + 1);
            always_or_unreachable!(follows, "the entries of a MsgAppend follow its index", index, first);
        }
    }

    /// A rule of the library about itself, which 0.7.0 breaks without harm to others: results/findings/raft.md, number 8.
    fn check_progress(&self) {
        for (node, progress) in self.node.raft.prs().iter().filter(|_| self.node.raft.state == StateRole::Leader) {
            let (next, matched) = (progress.next_idx, progress.matched);
            always_or_unreachable!(next > matched, "a leader sends only what the follower lacks", node, next, matched);
        }
    }
}

fn members_of(state: &ConfState) -> Members {
    Members {
        voters: state.voters.iter().copied().collect(),
        learners: state.learners.iter().copied().collect(),
        outgoing: state.voters_outgoing.iter().copied().collect(),
        learners_next: state.learners_next.iter().copied().collect(),
        auto_leave: state.auto_leave,
    }
}

fn from_crate(snapshot: &eraftpb::Snapshot) -> Snapshot {
    let metadata = snapshot.get_metadata();
    let members = members_of(metadata.get_conf_state());
    Snapshot { index: metadata.index, term: metadata.term, members, data: snapshot.data.to_vec() }
}

fn to_crate(snapshot: &Snapshot) -> eraftpb::Snapshot {
    let Members { voters, learners, outgoing, learners_next, auto_leave } = snapshot.members;
    let members = ConfState {
        voters: voters.iter().collect(),
        learners: learners.iter().collect(),
        voters_outgoing: outgoing.iter().collect(),
        learners_next: learners_next.iter().collect(),
        auto_leave,
        ..ConfState::default()
    };
    let mut translated = eraftpb::Snapshot { data: snapshot.data.clone().into(), ..eraftpb::Snapshot::default() };
    let metadata = translated.mut_metadata();
    (metadata.index, metadata.term) = (snapshot.index, snapshot.term);
    metadata.set_conf_state(members);
    translated
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_reads_have_different_contexts_and_their_own_command() {
        let settings = Settings {
            id: host::node(sim::ReplicaId(0), 0),
            nodes: 1,
            election_tick: 3,
            heartbeat_tick: 1,
            preferred: false,
            pre_vote: false,
            check_quorum: false,
            inflight_max: 1,
            message_bytes_max: 0,
            batching: false,
            lease_reads: false,
            sends_outdated: false,
        };
        let members = Members { voters: [settings.id].into_iter().collect(), ..Members::default() };
        let snapshot = Snapshot { members, ..Snapshot::default() };
        let mut node = Current::<0>::open(&settings, &snapshot, &[], HardState::default());
        for _ in 0..10 {
            node.tick();
            while node.ready().is_some() {
                node.advance();
            }
        }
        node.read(b"get".to_vec());
        node.read(b"get".to_vec());
        let states = &node.node.raft.read_states;
        assert_ne!(states[0].request_ctx, states[1].request_ctx);
        assert_eq!(node.ready().expect("two reads").reads, [(1, b"get".to_vec()), (1, b"get".to_vec())]);
    }
}
