//! What a message, a tick or a proposal demands of a node of `raft` 0.7, by its content.
//!
//! The simulator's rules read no content, and retries hide most neglected duties from them. Each check notes the node's state before the
//! call, and names the first duty that is not done after it. Sources: figure 3.1 and sections 3.10 and 9.6 of Ongaro's thesis, and the
//! documentation of `raft::Config`.

use std::collections::BTreeSet;

use raft::eraftpb::{Entry, Message, MessageType as Type};
use raft::{ProgressState, StateRole};

use crate::store::Store;

type Raft = raft::Raft<Store>;
/// A neglected duty is the error.
pub type Done = Result<(), &'static str>;

fn demand(holds: bool, duty: &'static str) -> Done {
    if holds { Ok(()) } else { Err(duty) }
}

/// What no ignored message changes.
#[derive(Clone, Copy, PartialEq, Eq)]
struct State {
    term: u64,
    vote: u64,
    role: StateRole,
    leader: u64,
    commit: u64,
    /// The term and the index of the last entry.
    last: (u64, u64),
    elapsed: usize,
}

impl State {
    fn of(raft: &Raft) -> Self {
        let log = &raft.raft_log;
        State {
            term: raft.term,
            vote: raft.vote,
            role: raft.state,
            leader: raft.leader_id,
            commit: log.committed,
            last: (log.last_term(), log.last_index()),
            elapsed: raft.election_elapsed,
        }
    }
}

/// A message as it arrives.
pub struct Arrival {
    /// The message without its entries and its snapshot.
    head: Message,
    entries: u64,
    before: State,
    /// The number of messages that the node had to send.
    sent: usize,
    holds_previous: bool,
    /// What a leader knew of the sender.
    progress: Option<(u64, ProgressState)>,
}

impl Arrival {
    pub fn of(raft: &Raft, message: &Message) -> Self {
        let Message { msg_type, from, term, index, log_term, commit, commit_term, reject, priority, .. } = *message;
        let head = Message { msg_type, from, term, index, log_term, commit, commit_term, reject, ..Message::default() };
        Arrival {
            head: Message { priority, context: message.context.clone(), ..head },
            entries: message.entries.len() as u64,
            before: State::of(raft),
            sent: raft.msgs.len(),
            holds_previous: msg_type == Type::MsgAppend && raft.raft_log.term(index) == Ok(log_term),
            progress: raft.prs().get(from).map(|progress| (progress.matched, progress.state)),
        }
    }

    /// Checks the node after it has accepted the message for handling.
    pub fn handled(&self, raft: &Raft) -> Done {
        let Arrival { head, before, .. } = self;
        let leads = before.role == StateRole::Leader && head.term == before.term;
        match head.msg_type {
            _ if head.term == 0 => Ok(()),
            _ if head.term < before.term => self.is_outdated(raft),
            Type::MsgRequestVote | Type::MsgRequestPreVote => self.votes(raft),
            Type::MsgRequestPreVoteResponse if !head.reject => Ok(()),
            _ if raft.term < head.term => Err("a node enters the higher term of a message"),
            Type::MsgAppend | Type::MsgHeartbeat | Type::MsgSnapshot if !leads => self.follows(raft),
            Type::MsgAppendResponse if leads => self.counts(raft),
            _ => Ok(()),
        }
    }

    fn answer<'a>(&self, raft: &'a Raft, kind: Type) -> Option<&'a Message> {
        raft.msgs[self.sent..].iter().find(|sent| (sent.to, sent.msg_type) == (self.head.from, kind))
    }

    fn is_outdated(&self, raft: &Raft) -> Done {
        demand(State::of(raft) == self.before, "a message of an earlier term changes nothing")?;
        let kind = match self.head.msg_type {
            Type::MsgAppend | Type::MsgHeartbeat if raft.check_quorum || raft.pre_vote => Type::MsgAppendResponse,
            Type::MsgRequestPreVote => Type::MsgRequestPreVoteResponse,
            _ => return Ok(()),
        };
        demand(self.answer(raft, kind).is_some_and(|it| it.term == raft.term), "a node in an earlier term is told so")
    }

    fn votes(&self, raft: &Raft) -> Done {
        let Arrival { head, before, .. } = self;
        let (is_later, is_trial) = (head.term > before.term, head.msg_type == Type::MsgRequestPreVote);
        let has_lease = raft.check_quorum && before.leader != 0 && before.elapsed < raft.election_timeout();
        if is_later && has_lease && head.context != raft::CAMPAIGN_TRANSFER {
            return demand(State::of(raft) == *before && raft.msgs.len() == self.sent, "a lease keeps candidates out");
        }
        let kind = if is_trial { Type::MsgRequestPreVoteResponse } else { Type::MsgRequestVoteResponse };
        let answer = self.answer(raft, kind).ok_or("a candidate gets an answer")?;
        let is_free = is_later || before.vote == head.from || (before.vote, before.leader) == (0, 0);
        let is_preferred = head.index > before.last.1 || head.priority >= raft.priority;
        if is_free && !is_preferred && head.log_term > before.last.0 {
            // Finding 9 in results/findings/raft.md.
            properties::suspect("a node with a priority refuses a candidate whose log ends in a later term");
        }
        let grants = is_free && is_preferred && (head.log_term, head.index) >= before.last;
        demand(answer.reject != grants, "a free vote goes to a candidate with a log as new, and to no other")?;
        if is_trial {
            demand((raft.term, raft.vote) == (before.term, before.vote), "a pre-vote changes no term and no vote")?;
        }
        let log = &raft.raft_log;
        let learns = !grants && raft.state != StateRole::Leader && log.term(head.commit) == Ok(head.commit_term);
        demand(!learns || log.committed >= head.commit, "a node that refuses its vote learns what is committed")
    }

    fn follows(&self, raft: &Raft) -> Done {
        let (Arrival { head, before, .. }, log) = (self, &raft.raft_log);
        let follows = (raft.state, raft.leader_id, raft.election_elapsed) == (StateRole::Follower, head.from, 0);
        demand(follows, "a node follows the leader that it hears")?;
        if head.msg_type == Type::MsgHeartbeat {
            demand(log.committed == before.commit.max(head.commit), "a follower commits what a heartbeat says")?;
            return demand(self.answer(raft, Type::MsgHeartbeatResponse).is_some(), "a heartbeat gets an answer");
        }
        let answer = self.answer(raft, Type::MsgAppendResponse).ok_or("entries and snapshots get an answer")?;
        if head.msg_type == Type::MsgSnapshot || head.index < before.commit {
            return demand(
                !answer.reject && answer.index >= log.committed,
                "a follower acknowledges what is committed",
            );
        }
        demand(answer.reject != self.holds_previous, "a follower takes entries if it has the one before them")?;
        if answer.reject {
            let mut skipped = answer.reject_hint + 1..=head.index.min(before.last.1);
            let is_close = skipped.all(|index| log.term(index).is_ok_and(|term| term > head.log_term));
            return demand(
                is_close && answer.log_term <= head.log_term,
                "a refusal names the last entry that may match",
            );
        }
        let end = head.index + self.entries;
        demand(answer.index == end, "a follower acknowledges the entries of a message")?;
        demand(log.committed == before.commit.max(head.commit.min(end)), "a follower commits what its leader says")
    }

    fn counts(&self, raft: &Raft) -> Done {
        let (head, log) = (&self.head, &raft.raft_log);
        let (Some((matched, state)), Some(now)) = (self.progress, raft.prs().get(head.from)) else { return Ok(()) };
        demand(now.recent_active, "a leader notes who answers")?;
        if head.reject {
            let goes_back = now.state != ProgressState::Replicate;
            let is_heeded = state != ProgressState::Replicate || goes_back == (head.index > matched);
            return demand(is_heeded && now.matched == matched, "a leader probes after a refusal, unless it is stale");
        }
        demand(now.matched == matched.max(head.index), "a leader notes an acknowledgement")?;
        if head.index <= matched {
            return Ok(());
        }
        demand(state != ProgressState::Probe || now.state != state, "a probe ends at a match")?;
        let is_due = raft.lead_transferee == Some(head.from) && head.index == log.last_index();
        let is_told = self.answer(raft, Type::MsgTimeoutNow).is_some();
        demand(is_told == is_due, "a successor is told to stand once it has the whole log")?;
        if log.committed >= head.index || raft.group_commit() || log.term(head.index) != Ok(raft.term) {
            return Ok(());
        }
        let holds = |id| raft.prs().get(id).is_some_and(|progress| progress.matched >= head.index);
        demand(!is_quorum(raft, holds), "a leader commits what a quorum holds")
    }
}

/// Whether something holds for most voters, and for most of the outgoing voters of a joint membership.
fn is_quorum(raft: &Raft, holds: impl Fn(u64) -> bool) -> bool {
    let members = raft.prs().conf().to_conf_state();
    let is_most =
        |voters: &[u64]| voters.is_empty() || 2 * voters.iter().filter(|id| holds(**id)).count() > voters.len();
    is_most(&members.voters) && is_most(&members.voters_outgoing)
}

/// The pre-votes that a node has been granted: the term, and the voter.
#[derive(Default)]
pub struct PreVotes(BTreeSet<(u64, u64)>);

impl PreVotes {
    /// Checks the node after it has handled a message.
    pub fn handled(&mut self, Arrival { head, before, .. }: &Arrival, raft: &Raft) -> Done {
        if head.msg_type != Type::MsgRequestPreVoteResponse || head.reject {
            return Ok(());
        }
        self.0.retain(|(term, _)| *term >= before.term);
        self.0.insert((head.term, head.from));
        // The crate counts a late pre-vote for the present term, too.
        let has_granted = |id| id == raft.id || self.0.iter().any(|(_, voter)| *voter == id);
        demand(raft.term == before.term || is_quorum(raft, has_granted), "a node stands only with a quorum's pre-votes")
    }
}

/// A tick as it comes.
pub struct Tick {
    before: State,
    sent: usize,
    timeout: usize,
    beats: bool,
}

impl Tick {
    pub fn of(raft: &Raft) -> Self {
        let beats = raft.heartbeat_elapsed() + 1 >= raft.heartbeat_timeout();
        Tick { before: State::of(raft), sent: raft.msgs.len(), timeout: raft.randomized_election_timeout(), beats }
    }

    pub fn handled(&self, raft: &Raft) -> Done {
        let (sent, elapsed, log) = (&raft.msgs[self.sent..], self.before.elapsed + 1, &raft.raft_log);
        if self.before.role == StateRole::Leader {
            let is_over = elapsed >= raft.election_timeout();
            demand(raft.election_elapsed == if is_over { 0 } else { elapsed }, "a leader counts its ticks")?;
            demand(!is_over || raft.lead_transferee.is_none(), "a transfer ends after an election timeout")?;
            let mut others = raft.prs().iter().filter(|(id, _)| **id != raft.id);
            let beats = others.all(|(id, _)| sent.iter().any(|message| message.to == *id) == self.beats);
            return demand(beats || raft.state != StateRole::Leader, "a leader sends heartbeats at their interval");
        }
        if elapsed < self.timeout || !raft.prs().conf().voters().contains(raft.id) {
            return demand(State::of(raft) == State { elapsed, ..self.before }, "only a voter stands, at its timeout");
        }
        demand(raft.state != StateRole::Follower || log.applied < log.committed, "a voter stands at its timeout")?;
        let mut asked = sent.iter().filter(|it| matches!(it.msg_type, Type::MsgRequestVote | Type::MsgRequestPreVote));
        let tells = |it: &Message| {
            ((it.log_term, it.index), it.commit) == (self.before.last, log.committed)
                && log.term(it.commit) == Ok(it.commit_term)
        };
        demand(asked.all(tells), "a candidate tells the end of its log and what is committed")
    }
}

/// Checks how a leader has treated a proposal of so many bytes, when its log ended at `last`.
pub fn keeps_quota(raft: &Raft, (bytes, last): (usize, u64), quota: usize) -> Done {
    let log = &raft.raft_log;
    if raft.state != StateRole::Leader || raft.lead_transferee.is_some() || raft.prs().get(raft.id).is_none() {
        return demand(log.last_index() == last, "only a leader that stays appends a proposal");
    }
    // An entry stops counting between its commit and its application.
    let fits_behind = |index: u64| {
        let entries = log.slice(index + 1, last + 1, None, raft::GetEntriesContext::empty(false)).unwrap_or_default();
        let open: usize = entries.iter().filter(|entry| entry.term == raft.term).map(|entry| entry.data.len()).sum();
        open == 0 || open + bytes <= quota
    };
    if log.last_index() == last {
        demand(!fits_behind(log.applied), "a leader takes a proposal within max_uncommitted_size")
    } else {
        demand(quota == usize::MAX || fits_behind(log.committed), "a leader keeps to max_uncommitted_size")
    }
}

/// Checks a node that was asked to hand its leadership over.
pub fn hands_over(raft: &Raft, to: u64) -> Done {
    let is_due = raft.state == StateRole::Leader && to != raft.id && raft.prs().conf().voters().contains(to);
    demand(!is_due || raft.lead_transferee == Some(to), "a leader begins a transfer to another voter")
}

/// Checks a `MsgAppend` that waits to be sent.
pub fn sends_its_log(raft: &Raft, message: &Message) -> Done {
    let log = &raft.raft_log;
    let is_held =
        |entry: &Entry| entry.term > 0 && (entry.index < log.first_index() || log.term(entry.index) == Ok(entry.term));
    demand(message.term < raft.term || message.entries.iter().all(is_held), "a leader sends the entries of its log")
}

/// What the crate's documentation states about its log, at any time.
pub fn keeps_order(raft: &Raft) -> Done {
    let log = &raft.raft_log;
    demand(log.persisted < log.unstable.offset, "no entry counts as durable before it is written")?;
    demand(log.applied <= log.committed && log.committed <= log.last_index(), "a node commits only what it holds")
}

#[cfg(test)]
mod tests {
    use raft::eraftpb::Snapshot;

    use super::*;

    const QUOTA: usize = 10;

    fn node(id: u64) -> Raft {
        let mut first = Snapshot::default();
        first.mut_metadata().mut_conf_state().voters = vec![1, 2, 3];
        let config = raft::Config { id, max_uncommitted_size: QUOTA as u64, ..raft::Config::default() };
        Raft::new(&config, Store::new(first), &crate::logger()).unwrap()
    }

    /// Passes a message on. Returns the duty that a receiver neglects which only enters its term.
    fn pass(from: &mut Raft, to: &mut Raft) -> Done {
        let message = std::mem::take(&mut from.msgs).into_iter().find(|message| message.to == to.id).unwrap();
        if to.term < message.term {
            to.become_follower(message.term, 0);
        }
        let arrival = Arrival::of(to, &message);
        let neglected = arrival.handled(to);
        to.step(message).unwrap();
        assert_eq!((arrival.handled(to), keeps_order(to)), (Ok(()), Ok(())));
        neglected
    }

    #[test]
    fn the_crate_does_its_duties_and_a_node_that_does_nothing_is_named() {
        let [mut one, mut two] = [1, 2].map(node);
        while one.msgs.is_empty() {
            let tick = Tick::of(&one);
            assert!(tick.handled(&one).is_err());
            one.tick();
            assert_eq!(tick.handled(&one), Ok(()));
        }
        assert_eq!(pass(&mut one, &mut two), Err("a candidate gets an answer"));
        assert_eq!(pass(&mut two, &mut one), Ok(()));
        assert_eq!(pass(&mut one, &mut two), Err("a node follows the leader that it hears"));
        assert_eq!(pass(&mut two, &mut one), Err("a leader notes who answers"));
        assert_eq!(keeps_quota(&one, (6, 1), QUOTA), Err("a leader takes a proposal within max_uncommitted_size"));
        let entry = Entry { data: vec![0; 5].into(), ..Default::default() };
        assert!(one.append_entry(&mut [entry.clone(), entry]));
        assert_eq!(keeps_quota(&one, (5, 2), QUOTA), Ok(()));
        assert_eq!(keeps_quota(&one, (5, 2), QUOTA - 1), Err("a leader keeps to max_uncommitted_size"));
        let mut append = Message { term: 1, entries: one.raft_log.all_entries().into(), ..Message::default() };
        assert_eq!(sends_its_log(&one, &append), Ok(()));
        append.entries[1].term = 2;
        assert_eq!(sends_its_log(&one, &append), Err("a leader sends the entries of its log"));
        assert_eq!(hands_over(&one, 2), Err("a leader begins a transfer to another voter"));
        one.step(Message { msg_type: Type::MsgTransferLeader, from: 2, ..Message::default() }).unwrap();
        assert_eq!(hands_over(&one, 2), Ok(()));
        two.raft_log.persisted = 1;
        assert_eq!(keeps_order(&two), Err("no entry counts as durable before it is written"));
    }
}
