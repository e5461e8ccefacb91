//! The findings in raftbare 0.2.2, shown with the crate alone: results/findings/raftbare.md.

use raftbare::{
    Action, ClusterConfig, Log, LogEntries, LogEntry, LogIndex, LogPosition, Message, MessageHeader, MessageSeqNo,
    Node, NodeId, Term,
};

fn id(id: u64) -> NodeId {
    NodeId::new(id)
}

fn at(term: u64, index: u64) -> LogPosition {
    LogPosition { term: Term::new(term), index: LogIndex::new(index) }
}

fn header(from: u64, term: u64, number: u64) -> MessageHeader {
    MessageHeader { from: id(from), term: Term::new(term), seqno: MessageSeqNo::new(number) }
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

/// Node 1 leads term 2, with entries of the terms 1, 1 and 2.
fn leader() -> Node {
    let mut node = restarted(1, None, &[1, 2], &[], &[1, 1]);
    node.handle_election_timeout();
    node.handle_message(Message::RequestVoteReply { header: header(2, 2, 1), vote_granted: true });
    assert!(node.role().is_leader() && node.log().last_position() == at(2, 3));
    node
}

/// The messages that the node sends now to a single node.
fn sent(node: &mut Node) -> Vec<Message> {
    let messages = node.actions_mut().filter_map(|action| match action {
        Action::SendMessage(_, message) => Some(message),
        _ => None,
    });
    messages.collect()
}

#[test]
fn a_node_votes_for_a_longer_log_with_an_older_last_entry() {
    let mut node = restarted(1, None, &[1, 2, 3], &[], &[1, 2]);
    node.handle_message(Message::RequestVoteCall { header: header(2, 3, 1), last_position: at(1, 3) });
    assert!(matches!(sent(&mut node)[..], [Message::RequestVoteReply { vote_granted: true, .. }]));
}

#[test]
fn a_leader_that_becomes_the_only_voter_commits_nothing_more() {
    let mut node = leader();
    let reply =
        |number, index| Message::AppendEntriesReply { header: header(2, 2, number), last_position: at(2, index) };
    node.handle_message(reply(10, 3));
    node.propose_config(node.config().to_joint_consensus(&[], &[id(2)]));
    node.handle_message(reply(11, 4));
    assert_eq!((node.peers().count(), node.commit_index().get()), (0, 4), "there is nobody left to wait for");
    for _ in 0..10 {
        node.propose_command();
        node.handle_election_timeout();
    }
    assert_eq!((node.commit_index().get(), node.log().last_position().index.get()), (4, 15));
}

#[test]
fn an_answer_with_an_old_number_hides_newer_ones_from_a_restarted_leader() {
    let mut follower = restarted(2, None, &[1, 2], &[], &[1, 1]);
    follower.handle_message(Message::RequestVoteCall { header: header(1, 2, 1), last_position: at(1, 2) });
    sent(&mut follower);
    // It was on its way since before the restart.
    let entries = LogEntries::new(at(1, 2));
    follower.handle_message(Message::AppendEntriesCall {
        header: header(1, 1, 1000),
        commit_index: LogIndex::new(0),
        entries,
    });
    let answer = sent(&mut follower).remove(0);
    assert_eq!((answer.term().get(), answer.seqno().get()), (2, 1000));

    let mut node = leader();
    node.handle_message(answer);
    for number in 2..=1000 {
        node.handle_message(Message::AppendEntriesReply { header: header(2, 2, number), last_position: at(2, 3) });
        assert_eq!(node.commit_index().get(), 0);
    }
    node.handle_message(Message::AppendEntriesReply { header: header(2, 2, 1001), last_position: at(2, 3) });
    assert_eq!(node.commit_index().get(), 3);
}

#[test]
fn a_learner_never_votes_after_it_has_lost_its_leader() {
    let mut node = restarted(3, Some(1), &[1, 2], &[3], &[1, 1]);
    for term in 2..100 {
        node.handle_election_timeout();
        node.handle_message(Message::RequestVoteCall { header: header(2, term, term), last_position: at(1, 2) });
        assert!(sent(&mut node).is_empty() && node.current_term().get() == 1);
    }
}

#[test]
fn of_two_voters_that_vote_for_each_other_one_always_ignores_a_better_candidate() {
    let mut pair = [4, 5].map(|own| restarted(own, None, &[1, 2, 3, 4, 5], &[], &[1]));
    for _ in 0..100 {
        // The timer of the node that has voted expires first, and the other node votes for it.
        pair.swap(0, 1);
        let [candidate, voter] = &mut pair;
        candidate.handle_election_timeout();
        let (from, term) = (candidate.id().get(), candidate.current_term().get());
        voter.handle_message(Message::RequestVoteCall { header: header(from, term, 1), last_position: at(1, 1) });
        assert!(matches!(sent(voter)[..], [Message::RequestVoteReply { vote_granted: true, .. }]));

        voter.handle_message(Message::RequestVoteCall { header: header(1, term + 1, 1), last_position: at(1, 2) });
        assert!(sent(voter).is_empty() && voter.current_term().get() == term);
    }
}

#[test]
fn the_steps_for_consistent_reads_can_miss_what_is_committed() {
    // Both entries of term 1 were committed by an earlier leader.
    let mut node = leader();
    assert!(node.heartbeat());
    let heartbeat = node.actions_mut().find_map(|action| match action {
        Action::BroadcastMessage(message) => Some(message),
        _ => None,
    });
    let number = heartbeat.expect("a heartbeat").seqno().get();
    // The follower has not got the entry of term 2 yet.
    node.handle_message(Message::AppendEntriesReply { header: header(2, 2, number), last_position: at(1, 2) });
    assert_eq!(node.commit_index().get(), 0, "step 4 reads the state after op 0");
}

#[test]
fn a_follower_commits_its_own_entry_below_that_of_the_leader() {
    let mut node = restarted(2, None, &[1, 2, 3], &[], &[1, 2]);
    // The leader has a command of term 1 at index 2.
    let entries = LogEntries::from_iter(at(1, 1), [LogEntry::Command, LogEntry::Term(Term::new(3))]);
    node.handle_message(Message::AppendEntriesCall {
        header: header(1, 3, 1),
        commit_index: LogIndex::new(3),
        entries,
    });
    assert_eq!((node.commit_index().get(), node.log().last_position()), (3, at(3, 3)));
    assert!(node.log().entries().contains(at(2, 2)));
}
