//! The findings of results/findings/raftbare.md in noraft 0.7.1, shown with the crate alone: those that are fixed, and those that are not.

use noraft::{ClusterConfig, Log, LogEntries, LogEntry, LogIndex, LogPosition, Message, Node, NodeId, Term};

fn id(id: u64) -> NodeId {
    NodeId::new(id)
}

fn at(term: u64, index: u64) -> LogPosition {
    LogPosition::new(Term::new(term), LogIndex::new(index))
}

/// A node that restarts with a log of one entry for each of these terms.
fn restarted(own: u64, vote: Option<u64>, voters: &[u64], learners: &[u64], terms: &[u64]) -> Node {
    let mut config = ClusterConfig::new();
    config.voters.extend(voters.iter().copied().map(id));
    config.non_voters.extend(learners.iter().copied().map(id));
    let entries = terms.iter().map(|term| LogEntry::Term(Term::new(*term)));
    let log = Log::new(config, LogEntries::from_iter(LogPosition::ZERO, entries));
    Node::restart(id(own), Term::new(*terms.last().expect("an entry")), vote.map(id), log)
}

/// Delivers all that `from` has to send to its only peer.
fn deliver(from: &mut Node, to: &mut Node) {
    let actions = std::mem::take(from.actions_mut());
    for message in actions.broadcast_message.iter().chain(actions.send_messages.values()) {
        to.handle_message(message).expect("a sound message");
    }
}

/// A call, and its answer.
fn exchange(one: &mut Node, other: &mut Node) {
    deliver(one, other);
    deliver(other, one);
}

/// Node 1 has just been elected in term 2, and its follower. Both have two entries of term 1.
fn pair() -> (Node, Node) {
    let [mut leader, mut follower] = [1, 2].map(|own| restarted(own, None, &[1, 2], &[], &[1, 1]));
    leader.handle_election_timeout();
    exchange(&mut leader, &mut follower);
    assert!(leader.role().is_leader() && leader.log().last_position() == at(2, 3));
    (leader, follower)
}

fn vote_request(term: u64, last_position: LogPosition) -> Message {
    Message::RequestVoteCall { from: id(2), term: Term::new(term), last_position }
}

#[test]
fn a_node_votes_by_the_term_of_the_last_entry() {
    for (last, vote) in [(at(1, 3), None), (at(2, 2), Some(id(2)))] {
        let mut node = restarted(1, None, &[1, 2, 3], &[], &[1, 2]);
        node.handle_message(&vote_request(3, last)).expect("a sound message");
        assert_eq!(node.voted_for(), vote);
    }
}

#[test]
fn a_leader_that_becomes_the_only_voter_goes_on_to_commit() {
    let (mut leader, mut follower) = pair();
    leader.propose_config(leader.config().to_joint_consensus(&[], &[id(2)]));
    exchange(&mut leader, &mut follower);
    assert_eq!(leader.peers().count(), 0);
    let position = leader.propose_command();
    assert_eq!(leader.commit_index(), position.index);
}

#[test]
fn the_filter_keeps_a_learner_from_voting_after_it_has_lost_its_leader() {
    let mut node = restarted(3, Some(1), &[1, 2], &[3], &[1, 1]);
    for term in 2..100 {
        node.handle_election_timeout();
        assert!(node.could_be_disruptive_request_vote(&vote_request(term, at(1, 3))));
    }
    node.handle_message(&vote_request(100, at(1, 3))).expect("a sound message");
    assert_eq!(node.voted_for(), Some(id(2)), "without the filter it votes");
}

#[test]
fn the_steps_for_consistent_reads_can_miss_what_is_committed() {
    // Both entries of term 1 were committed by an earlier leader. The entry of term 2 is lost on its way.
    let (mut leader, mut follower) = pair();
    leader.actions_mut().broadcast_message = None;
    assert!(leader.heartbeat());
    deliver(&mut leader, &mut follower);
    assert!(matches!(follower.actions().send_messages[&id(1)], Message::AppendEntriesReply { .. }));
    deliver(&mut follower, &mut leader);
    assert_eq!(leader.commit_index().get(), 0, "step 4 reads the state before the first entry");
    exchange(&mut leader, &mut follower);
    assert_eq!(leader.commit_index().get(), 3, "once it has committed an entry of its own term");
}

/// The leader of two removes itself, and restarts. Whether there is a leader again. `sent`: the last entry reached the follower.
fn elects_another(sent: bool) -> bool {
    let (mut old, mut other) = pair();
    old.propose_config(old.config().to_joint_consensus(&[], &[id(1)]));
    exchange(&mut old, &mut other);
    assert!(!old.config().is_joint_consensus() && other.config().is_joint_consensus());
    if sent {
        deliver(&mut old, &mut other);
    }
    let mut old = Node::restart(old.id(), old.current_term(), old.voted_for(), old.log().clone());
    (0..100).any(|_| {
        other.handle_election_timeout();
        exchange(&mut other, &mut old);
        old.handle_election_timeout();
        exchange(&mut old, &mut other);
        old.role().is_leader() || other.role().is_leader()
    })
}

#[test]
fn a_leader_that_removes_itself_may_be_needed_and_is_no_candidate() {
    assert!(elects_another(true));
    assert!(!elects_another(false));
}

/// How many calls a new leader sends to repair a follower with ten wrong entries, if each call arrives `copies` times.
fn calls_to_repair(copies: usize) -> usize {
    let mut leader = restarted(1, None, &[1, 2], &[], &[1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3]);
    let mut follower = restarted(2, None, &[1, 2], &[], &[1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2]);
    leader.handle_election_timeout();
    exchange(&mut leader, &mut follower);
    let answer = |node: &mut Node, message: &Message| {
        node.handle_message(message).expect("a sound message");
        std::mem::take(node.actions_mut()).send_messages.into_values()
    };
    let (mut calls, mut sent) = (Vec::from_iter(leader.actions_mut().broadcast_message.take()), 0);
    while !calls.is_empty() {
        sent += calls.len();
        let arrived = calls.iter().flat_map(|call| std::iter::repeat_n(call, copies));
        let replies: Vec<_> = arrived.flat_map(|call| answer(&mut follower, call)).collect();
        calls = replies.iter().flat_map(|reply| answer(&mut leader, reply)).collect();
    }
    assert_eq!(follower.log().last_position(), leader.log().last_position());
    sent
}

#[test]
fn duplicated_calls_multiply_while_a_leader_repairs_a_log() {
    assert_eq!(calls_to_repair(1), 11);
    assert_eq!(calls_to_repair(2), (1 << 11) - 1);
}
