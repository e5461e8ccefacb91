//! The findings in raft 0.6.0-alpha and 0.7.0, shown with the crate alone: results/findings/raft.md.

/// What the leader of a group of one requests for a proposed entry: the number of entries to write, and whether they
/// have to be durable before anything follows from them.
macro_rules! wants {
    ($library:ident, $node:ident) => {{
        $node.campaign().expect("it may lead");
        while $node.has_ready() {
            let ready = $node.ready();
            $node.mut_store().wl().append(ready.entries()).expect("entries without a gap");
            if let Some(state) = ready.hs() {
                $node.mut_store().wl().set_hardstate(state.clone());
            }
            let _ = $node.advance(ready);
        }
        assert_eq!($node.raft.state, $library::StateRole::Leader);
        $node.propose(Vec::new(), b"a".to_vec()).expect("it leads");
        let ready = $node.ready();
        (ready.entries().len(), ready.must_sync())
    }};
}

#[test]
fn the_alpha_does_not_ask_for_an_entry_to_be_made_durable() {
    use raft_alpha::eraftpb::ConfState;
    let members = ConfState { nodes: vec![1], ..ConfState::default() };
    let storage = raft_alpha::storage::MemStorage::new_with_conf_state(members);
    let config = raft_alpha::Config { id: 1, ..raft_alpha::Config::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let mut node = raft_alpha::RawNode::new(&config, storage).expect("a valid configuration").with_logger(&logger);
    assert_eq!(wants!(raft_alpha, node), (1, false));
}

#[test]
fn the_current_version_does() {
    use raft::eraftpb::ConfState;
    let members = ConfState { voters: vec![1], ..ConfState::default() };
    let storage = raft::storage::MemStorage::new_with_conf_state(members);
    let config = raft::Config { id: 1, ..raft::Config::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let mut node = raft::RawNode::new(&config, storage, &logger).expect("a valid configuration");
    assert_eq!(wants!(raft, node), (1, true));
}

/// The leader of nodes 1 and 2 removes itself, and node 2 then acknowledges one more entry.
#[test]
fn a_leader_that_has_removed_itself_stays_in_office_and_panics_at_the_next_answer() {
    use protobuf::Message as _;
    use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState, Message, MessageType};
    let members = ConfState { voters: vec![1, 2], ..ConfState::default() };
    let storage = raft::storage::MemStorage::new_with_conf_state(members);
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let config = raft::Config { id: 1, ..raft::Config::default() };
    let mut node = raft::RawNode::new(&config, storage, &logger).expect("a valid configuration");
    let answer = |kind, index| {
        let mut message = Message::default();
        (message.from, message.to, message.term, message.index) = (2, 1, 1, index);
        message.set_msg_type(kind);
        message
    };
    node.campaign().expect("it may lead");
    persist(&mut node);
    node.step(answer(MessageType::MsgRequestVoteResponse, 0)).expect("a vote");
    persist(&mut node);
    let mut remove = ConfChangeSingle { node_id: 1, ..ConfChangeSingle::default() };
    remove.set_change_type(ConfChangeType::RemoveNode);
    let mut change = ConfChangeV2::default();
    change.set_changes(vec![remove].into());
    node.propose_conf_change(Vec::new(), change.clone()).expect("it leads");
    node.propose(Vec::new(), b"a".to_vec()).expect("it leads");
    persist(&mut node);
    node.step(answer(MessageType::MsgAppendResponse, 2)).expect("an answer");
    let committed = persist(&mut node);
    let removal = committed.iter().find(|entry| entry.index == 2).expect("it is committed");
    assert_eq!(ConfChangeV2::parse_from_bytes(&removal.data).ok().as_ref(), Some(&change));
    node.apply_conf_change(&change).expect("it fits");
    assert_eq!(node.raft.state, raft::StateRole::Leader);
    assert!(node.propose(Vec::new(), b"b".to_vec()).is_err(), "and it accepts nothing");
    let next = std::panic::AssertUnwindSafe(|| node.step(answer(MessageType::MsgAppendResponse, 3)));
    assert!(std::panic::catch_unwind(next).is_err());
}

/// Finding 11. Node 2 answers one heartbeat, before the read "new" exists, and the network delivers that twice.
#[test]
fn an_old_answer_confirms_a_new_read_if_a_context_comes_again() {
    use raft::eraftpb::{ConfState, Message, MessageType};
    let members = ConfState { voters: vec![1, 2], ..ConfState::default() };
    let storage = raft::storage::MemStorage::new_with_conf_state(members);
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let config = raft::Config { id: 1, ..raft::Config::default() };
    let mut node = raft::RawNode::new(&config, storage, &logger).expect("a valid configuration");
    let answer = |kind| {
        let mut message = Message::default();
        (message.from, message.to, message.term, message.index) = (2, 1, 1, 1);
        message.context = b"old".to_vec().into();
        message.set_msg_type(kind);
        message
    };
    node.campaign().expect("it may lead");
    for kind in [MessageType::MsgRequestVoteResponse, MessageType::MsgAppendResponse] {
        persist(&mut node);
        node.step(answer(kind)).expect("an answer");
    }
    persist(&mut node);
    let mut confirmed_of = |contexts: &[&str]| {
        for context in contexts {
            node.read_index(context.as_bytes().to_vec());
        }
        node.step(answer(MessageType::MsgHeartbeatResponse)).expect("an answer");
        node.raft.read_states.drain(..).map(|read| String::from_utf8(read.request_ctx).unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(confirmed_of(&["old"]), ["old"]);
    assert!(confirmed_of(&["new"]).is_empty());
    assert_eq!(confirmed_of(&["old"]), ["new", "old"]);
}

/// Finding 12. Node 2 gets entry 2 late: after it has refused a message that follows that entry.
#[test]
fn a_batch_lets_a_follower_acknowledge_more_than_it_holds() {
    use raft::eraftpb::{ConfState, Message, MessageType};
    let acknowledged = |batch_append| {
        let [mut leader, mut follower] = [1, 2].map(|id| {
            let members = ConfState { voters: vec![1, 2, 3], ..ConfState::default() };
            let storage = raft::storage::MemStorage::new_with_conf_state(members);
            let config = raft::Config { id, batch_append, ..raft::Config::default() };
            raft::RawNode::new(&config, storage, &slog::Logger::root(slog::Discard, slog::o!())).expect("it is valid")
        });
        let answer = |kind, from, index| {
            let mut message = Message::default();
            (message.from, message.to, message.term, message.index) = (from, 1, 1, index);
            message.set_msg_type(kind);
            message
        };
        let mut deliver = |leader: &mut raft::RawNode<_>| {
            for message in leader.raft.msgs.iter().filter(|message| message.to == 2) {
                follower.step(message.clone()).expect("a message");
            }
            let most = follower.raft.msgs.iter().map(|answer| answer.index).max();
            persist(leader);
            persist(&mut follower);
            (most, follower.raft.raft_log.last_index())
        };
        leader.campaign().expect("it may lead");
        persist(&mut leader);
        leader.step(answer(MessageType::MsgRequestVoteResponse, 3, 0)).expect("a vote");
        deliver(&mut leader);
        for from in [2, 3] {
            leader.step(answer(MessageType::MsgAppendResponse, from, 1)).expect("an answer");
        }
        deliver(&mut leader);
        leader.propose(Vec::new(), b"a".to_vec()).expect("it leads");
        deliver(&mut leader);
        leader.step(answer(MessageType::MsgAppendResponse, 3, 2)).expect("an answer");
        let refusal = Message { reject: true, reject_hint: 1, ..answer(MessageType::MsgAppendResponse, 2, 2) };
        leader.step(refusal).expect("an answer");
        deliver(&mut leader)
    };
    assert_eq!([false, true].map(acknowledged), [(Some(2), 2), (Some(3), 2)]);
}

/// Does what the node asks for. Returns the committed entries.
fn persist(node: &mut raft::RawNode<raft::storage::MemStorage>) -> Vec<raft::eraftpb::Entry> {
    let mut committed = Vec::new();
    while node.has_ready() {
        let mut ready = node.ready();
        node.store().wl().append(ready.entries()).expect("entries without a gap");
        if let Some(state) = ready.hs() {
            node.store().wl().set_hardstate(state.clone());
        }
        committed.extend(ready.take_committed_entries());
        committed.extend(node.advance(ready).take_committed_entries());
        node.advance_apply();
    }
    committed
}

/// Nodes with the crate alone. Each does what its `Ready` asks for, and applies what is committed.
struct Group {
    nodes: Vec<raft::RawNode<raft::storage::MemStorage>>,
    /// Whether entries without data are skipped, as in the crate's documentation.
    skips_empty: bool,
}

impl Group {
    /// Nodes 1 to 5, of which the first three are the members.
    fn new(pre_vote: bool) -> Self {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = |id| {
            let members = raft::eraftpb::ConfState { voters: vec![1, 2, 3], ..Default::default() };
            let storage = raft::storage::MemStorage::new_with_conf_state(members);
            let config = raft::Config { id, pre_vote, ..raft::Config::default() };
            raft::RawNode::new(&config, storage, &logger).expect("a valid configuration")
        };
        Group { nodes: (1..=5).map(node).collect(), skips_empty: false }
    }

    fn node(&mut self, id: u64) -> &mut raft::RawNode<raft::storage::MemStorage> {
        &mut self.nodes[id as usize - 1]
    }

    /// Handles what a node asks for. Returns its messages.
    fn work(&mut self, id: u64) -> Vec<raft::eraftpb::Message> {
        use protobuf::Message as _;
        use raft::eraftpb::{ConfChangeV2, EntryType};
        let (skips_empty, node, mut messages) = (self.skips_empty, self.node(id), Vec::new());
        while node.has_ready() {
            let mut ready = node.ready();
            messages.extend(ready.take_messages());
            node.store().wl().append(ready.entries()).expect("entries without a gap");
            if let Some(state) = ready.hs() {
                node.store().wl().set_hardstate(state.clone());
            }
            messages.extend(ready.take_persisted_messages());
            let mut committed = ready.take_committed_entries();
            let mut rest = node.advance_append(ready);
            messages.extend(rest.take_messages());
            committed.extend(rest.take_committed_entries());
            committed.retain(|entry| !(skips_empty && entry.data.is_empty()));
            for entry in committed.iter().filter(|entry| entry.get_entry_type() == EntryType::EntryConfChangeV2) {
                let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change");
                let members = node.apply_conf_change(&change).expect("it fits");
                node.store().wl().set_conf_state(members);
            }
            node.advance_apply();
        }
        messages
    }

    /// Delivers all messages among these nodes, until there are none.
    fn settle(&mut self, connected: &[u64]) {
        loop {
            let messages: Vec<_> = connected.iter().flat_map(|id| self.work(*id)).collect();
            if messages.is_empty() {
                return;
            }
            self.deliver(messages, connected);
        }
    }

    fn deliver(&mut self, messages: Vec<raft::eraftpb::Message>, to: &[u64]) {
        for message in messages.into_iter().filter(|message| to.contains(&message.to)) {
            let _ = self.node(message.to).step(message);
        }
    }
}

/// Nodes 4 and 5 replace 2 and 3. The entry that ends the change is committed, but only node 3 learns that, after the others
/// have gone on to the next term. Then the leader stops for good. Whether the other four elect another one. `more`: node 3 has one
/// more entry than they.
fn elects_another(pre_vote: bool, more: bool) -> bool {
    use raft::eraftpb::{ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2};
    let mut group = Group::new(pre_vote);
    group.node(1).campaign().expect("it may lead");
    group.settle(&[1, 2, 3]);
    let single = |(id, kind)| {
        let mut single = ConfChangeSingle { node_id: id, ..ConfChangeSingle::default() };
        single.set_change_type(kind);
        single
    };
    let (add, remove) = (ConfChangeType::AddNode, ConfChangeType::RemoveNode);
    let mut change = ConfChangeV2::default();
    change.set_transition(ConfChangeTransition::Explicit);
    change.set_changes([(4, add), (5, add), (2, remove), (3, remove)].map(single).to_vec().into());
    group.node(1).propose_conf_change(Vec::new(), change).expect("it leads");
    group.settle(&[1, 2, 3, 4, 5]);
    group.node(1).propose_conf_change(Vec::new(), ConfChangeV2::default()).expect("it leads");
    let entry = group.work(1);
    group.deliver(entry, &[2, 3, 4, 5]);
    let answers = (2..=5).flat_map(|id| group.work(id)).collect();
    group.deliver(answers, &[1]);
    if more {
        group.node(1).propose(Vec::new(), b"more".to_vec()).expect("it leads");
    }
    let committed = group.work(1);
    // Node 4 does not hear the leader for a while. All others would vote for it, but its request for votes does not reach node 3.
    while group.node(4).raft.state != raft::StateRole::Candidate {
        group.node(4).tick();
        let messages = (2..=5).flat_map(|id| group.work(id)).collect();
        group.deliver(messages, &[2, 3, 4, 5]);
    }
    let requests = group.work(4);
    group.deliver(requests, &[2, 5]);
    group.deliver(committed, &[3]);
    for _ in 0..1_000 {
        group.settle(&[2, 3, 4, 5]);
        for id in 2..=5 {
            group.node(id).tick();
        }
    }
    assert_eq!(group.node(1).raft.prs().conf().to_conf_state().voters.len(), 3, "the change is complete");
    (2..=5).any(|id| group.node(id).raft.state == raft::StateRole::Leader)
}

#[test]
fn a_removed_node_with_one_more_entry_keeps_the_others_from_electing_a_leader() {
    assert!(elects_another(true, false));
    assert!(elects_another(false, true));
    assert!(!elects_another(true, true));
}

/// While node 3 is cut off and raises its term, nodes 4 and 5 replace 1 and 2. Whether node 3 then gets the log.
fn comes_back(pre_vote: bool, check_quorum: bool) -> bool {
    use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2};
    let mut group = Group::new(pre_vote);
    group.node(3).raft.check_quorum = check_quorum;
    group.node(1).campaign().expect("it may lead");
    group.settle(&[1, 2, 3]);
    let single = |(node_id, change_type)| ConfChangeSingle { change_type, node_id, ..ConfChangeSingle::default() };
    let (add, remove) = (ConfChangeType::AddNode, ConfChangeType::RemoveNode);
    let mut change = ConfChangeV2::default();
    change.set_changes([(4, add), (5, add), (1, remove), (2, remove)].map(single).to_vec().into());
    group.node(1).propose_conf_change(Vec::new(), change).expect("it leads");
    let mut run = |ticks, connected: &[u64], ticking: &[u64]| {
        for _ in 0..ticks {
            group.settle(connected);
            for id in ticking {
                group.node(*id).tick();
            }
        }
    };
    run(10, &[1, 2, 4, 5], &[1]);
    run(2_000, &[3], &[3]);
    run(200, &[4, 5], &[4, 5]);
    run(2_000, &[3, 4, 5], &[3, 4, 5]);
    assert!((3..=5).any(|id| group.node(id).raft.state == raft::StateRole::Leader));
    group.node(3).raft.raft_log.committed == group.node(4).raft.raft_log.committed
}

#[test]
fn a_member_with_a_higher_term_and_old_members_never_comes_back() {
    assert!(!comes_back(false, false));
    assert!(comes_back(true, false) && comes_back(false, true));
}

/// Nodes 4 and 5 are added in one change, which the crate ends by itself. Whether the leader leaves the joint membership.
fn leaves_the_joint_membership(skips_empty: bool) -> bool {
    use raft::eraftpb::{ConfChangeSingle, ConfChangeV2};
    let mut group = Group { skips_empty, ..Group::new(false) };
    group.node(1).campaign().expect("it may lead");
    group.settle(&[1, 2, 3]);
    let mut change = ConfChangeV2::default();
    change.set_changes([4, 5].map(|node_id| ConfChangeSingle { node_id, ..Default::default() }).to_vec().into());
    group.node(1).propose_conf_change(Vec::new(), change).expect("it leads");
    for _ in 0..100 {
        group.settle(&[1, 2, 3, 4, 5]);
        group.node(1).tick();
    }
    let leader = &group.node(1).raft;
    assert!(leader.raft_log.committed >= 3, "the first entry of the term, and both of the change");
    leader.prs().conf().to_conf_state().voters_outgoing.is_empty()
}

#[test]
fn the_example_in_the_documentation_never_leaves_a_joint_membership() {
    assert!(leaves_the_joint_membership(false));
    assert!(!leaves_the_joint_membership(true));
}

/// Node 1 has this priority, and entries of term 1 that nobody else received. Node 2 has a shorter log that ends in term 2, from
/// node 3, which is down. Whether the two elect a leader.
fn elects_despite(priority: i64) -> bool {
    use raft::eraftpb::{ConfState, Entry};
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let node = |id, priority, terms: &[u64]| {
        let members = ConfState { voters: vec![1, 2, 3], ..ConfState::default() };
        let storage = raft::storage::MemStorage::new_with_conf_state(members);
        let entries: Vec<_> =
            (1..).zip(terms).map(|(index, &term)| Entry { term, index, ..Entry::default() }).collect();
        storage.wl().append(&entries).expect("entries without a gap");
        storage.wl().mut_hard_state().term = 2;
        let config = raft::Config { id, priority, ..raft::Config::default() };
        raft::RawNode::new(&config, storage, &logger).expect("a valid configuration")
    };
    let mut group = Group { nodes: vec![node(1, priority, &[1, 1, 1]), node(2, 0, &[1, 2])], skips_empty: false };
    (0..1_000).any(|_| {
        group.node(1).tick();
        group.node(2).tick();
        group.settle(&[1, 2]);
        group.nodes.iter().any(|node| node.raft.state == raft::StateRole::Leader)
    })
}

#[test]
fn a_node_with_a_priority_and_an_outdated_log_keeps_a_majority_from_electing_a_leader() {
    assert!(elects_despite(0));
    assert!(!elects_despite(1));
}

/// A user who applies a change of the members again after a restart stops at this error: issue 314.
#[test]
fn the_alpha_refuses_a_member_that_it_has() {
    use raft_alpha::eraftpb::{ConfChange, ConfChangeType, ConfState};
    let members = ConfState { nodes: vec![1, 2], ..ConfState::default() };
    let storage = raft_alpha::storage::MemStorage::new_with_conf_state(members);
    let config = raft_alpha::Config { id: 1, ..raft_alpha::Config::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let mut node = raft_alpha::RawNode::new(&config, storage).expect("a valid configuration").with_logger(&logger);
    let mut add = ConfChange { node_id: 2, ..ConfChange::default() };
    add.set_change_type(ConfChangeType::AddNode);
    assert!(matches!(node.apply_conf_change(&add), Err(raft_alpha::Error::Exists(2, _))));
}

#[test]
fn the_current_version_accepts_it() {
    use raft::eraftpb::{ConfChange, ConfChangeType, ConfState};
    let members = ConfState { voters: vec![1, 2], ..ConfState::default() };
    let storage = raft::storage::MemStorage::new_with_conf_state(members.clone());
    let config = raft::Config { id: 1, ..raft::Config::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let mut node = raft::RawNode::new(&config, storage, &logger).expect("a valid configuration");
    let mut add = ConfChange { node_id: 2, ..ConfChange::default() };
    add.set_change_type(ConfChangeType::AddNode);
    assert_eq!(node.apply_conf_change(&add).ok(), Some(members));
}

/// Two `Ready`s are confirmed in the wrong order, as by a user with a task for each: the panic of issue 392.
#[test]
fn the_alpha_panics_if_a_ready_is_confirmed_after_a_later_one() {
    use raft_alpha::eraftpb::ConfState;
    let members = ConfState { nodes: vec![1], ..ConfState::default() };
    let storage = raft_alpha::storage::MemStorage::new_with_conf_state(members);
    let config = raft_alpha::Config { id: 1, ..raft_alpha::Config::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let mut node = raft_alpha::RawNode::new(&config, storage).expect("a valid configuration").with_logger(&logger);
    wants!(raft_alpha, node);
    let [first, second] = [b"b", b"c"].map(|entry| {
        node.propose(Vec::new(), entry.to_vec()).expect("it leads");
        let ready = node.ready();
        node.mut_store().wl().append(ready.entries()).expect("entries without a gap");
        ready
    });
    node.advance(second);
    let panic =
        std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| node.advance(first))).expect_err("it goes back");
    let message = panic.downcast_ref::<String>().expect("a message");
    assert!(message.contains("applied(") && message.contains("is out of range"), "{message}");
}

/// Node 2 is told that the other member has left, and becomes the leader before its disk has the last entry.
#[test]
fn a_last_member_panics_if_it_leads_before_its_log_is_durable() {
    use protobuf::Message as _;
    use raft::eraftpb::{
        ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState, Entry, EntryType, Message, MessageType,
    };
    let members = ConfState { voters: vec![1, 2], ..ConfState::default() };
    let storage = raft::storage::MemStorage::new_with_conf_state(members);
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let config = raft::Config { id: 2, ..raft::Config::default() };
    let mut node = raft::RawNode::new(&config, storage, &logger).expect("a valid configuration");
    let mut remove = ConfChangeSingle { node_id: 1, ..ConfChangeSingle::default() };
    remove.set_change_type(ConfChangeType::RemoveNode);
    let mut change = ConfChangeV2::default();
    change.set_changes(vec![remove].into());
    let append = |index, commit, data: Vec<u8>| {
        let mut entry = Entry { term: 1, index, data: data.into(), ..Entry::default() };
        entry.set_entry_type(if index == 1 { EntryType::EntryConfChangeV2 } else { EntryType::EntryNormal });
        let mut message = Message { from: 1, to: 2, term: 1, index: index - 1, commit, ..Message::default() };
        message.log_term = u64::from(index > 1);
        message.set_entries(vec![entry].into());
        message.set_msg_type(MessageType::MsgAppend);
        message
    };
    node.step(append(1, 0, change.write_to_bytes().expect("bytes"))).expect("an entry");
    persist(&mut node);
    node.step(append(2, 1, b"a".to_vec())).expect("an entry");
    let ready = node.ready();
    assert_eq!(ready.committed_entries().len(), 1, "the change is committed");
    assert_eq!(ready.entries().len(), 1, "the next entry is still to be written");
    node.store().wl().append(ready.entries()).expect("entries without a gap");
    // The disk has not confirmed the write yet.
    node.advance_append_async(ready);
    node.apply_conf_change(&change).expect("it fits");
    node.advance_apply_to(1);
    let lead = std::panic::AssertUnwindSafe(|| node.campaign());
    assert!(std::panic::catch_unwind(lead).is_err());
}
