//! What is particular to `raftbare`. Its successor `noraft` has a module with the same items, and shares all others.

use properties::wrong_step::WrongStep;
use raftbare::{LogEntries, LogEntry, LogPosition, Message, Node, Term};
use sim::Bug;

pub use raftbare as library;

pub const NAME: &str = "raftbare";
pub const VERSION: &str = "0.2.2";

/// The planted bugs that follow those of the host.
pub const BUGS: &[Bug] = &[crate::bugs::READS_AS_DOCUMENTED];

/// A voter that ignores so many candidates, and hears no leader meanwhile, blocks the elections.
const IGNORED: u32 = 10;

/// Finding 1 in results/findings/raftbare.md.
static VOTES_AGAIN: WrongStep = WrongStep {
    diagnosis: "a node votes for a candidate in a term of which it has entries",
    symptoms: &["voted for two candidates in one view", "two primaries in one view"],
    spreads: false,
    of_liars: false,
};

/// Finding 9 there. With debug assertions, the library panics within the step.
static SKIPS_ENTRIES: WrongStep = WrongStep {
    diagnosis: "a follower skips entries that it does not have",
    symptoms: &["log_consistency: ", "no_panic: "],
    spreads: false,
    of_liars: false,
};

/// Whether the first entry that a log lacks is a command or a configuration behind which another term begins, and the
/// log has diverged.
fn differs_within_a_term(log: &LogEntries, sent: &LogEntries) -> bool {
    let mut lacking = sent.iter_with_positions().filter(|(position, _)| !log.contains(*position));
    log.contains(sent.prev_position())
        && !sent.contains(log.last_position())
        && lacking.position(|(_, entry)| matches!(entry, LogEntry::Term(_))) > Some(0)
}

/// Passes a message to the library.
pub fn handle(node: &mut Node, numbers: &mut Numbers, message: Message) {
    let has_voted_for_another = node.voted_for().is_some_and(|vote| vote != message.from());
    let is_call = matches!(message, Message::AppendEntriesCall { .. }) && message.term() == node.current_term();
    let is_learner = !node.config().voters.contains(&node.id()) && !node.config().new_voters.contains(&node.id());
    if is_call && has_voted_for_another && is_learner {
        // Finding 7 in results/findings/raftbare.md. A voter would end this with an election.
        properties::suspect("a learner that has voted for the loser ignores the winner");
    }
    match &message {
        Message::RequestVoteCall { header, last_position } if !is_learner => {
            let is_ignored = header.term > node.current_term() && node.role().is_follower() && has_voted_for_another;
            // Nodes with equal logs can all win, so their stall has another cause.
            if is_ignored && *last_position != node.log().last_position() {
                numbers.ignored += 1;
                if numbers.ignored >= IGNORED {
                    // Finding 4 in results/findings/raftbare.md.
                    properties::suspect(
                        "a voter without a leader keeps ignoring candidates whose log differs from its own",
                    );
                }
            }
        }
        Message::AppendEntriesCall { .. } | Message::AppendEntriesReply { .. } => numbers.ignored = 0,
        _ => {}
    }
    handle_and_mark(node, message);
}

fn handle_and_mark(node: &mut Node, message: Message) {
    let (replica, last, vote) = (host::replica(node.id().get()).0.0, node.log().last_position(), node.voted_for());
    let is_rival = matches!(message, Message::RequestVoteCall { .. }) && message.term() == last.term;
    let skips = matches!(&message, Message::AppendEntriesCall { entries, .. }
        if differs_within_a_term(node.log().entries(), entries));
    if skips {
        SKIPS_ENTRIES.mark(replica, true);
    }
    node.handle_message(message);
    if skips && node.log().last_position() == last {
        SKIPS_ENTRIES.mark(replica, false);
    }
    if is_rival && node.voted_for() != vote {
        VOTES_AGAIN.mark(replica, true);
    }
}

/// Whether the user may drop this request for a vote. Never: the library does that itself.
pub fn disrupts(_: &Node, _: &Message) -> bool {
    false
}

/// The end of a follower's log, if the message reports it.
pub fn reported_end(message: &Message) -> Option<LogPosition> {
    if let Message::AppendEntriesReply { last_position, .. } = message { Some(*last_position) } else { None }
}

/// The numbers by which a leader knows which call was answered. The library has them in its messages.
#[derive(Clone, Default)]
pub struct Numbers {
    /// The term and the number of the newest call that this process has sent as a leader.
    called: Option<(Term, u64)>,
    /// How many requests for a vote from candidates with another log the node has ignored since there was a leader.
    ignored: u32,
}

impl Numbers {
    /// The number of a message that leaves.
    pub fn of(&mut self, message: &Message) -> u64 {
        let number = message.seqno().get();
        if let Message::AppendEntriesCall { .. } = message {
            self.called = self.called.max(Some((message.term(), number)));
        }
        number
    }

    /// A message with this number has arrived.
    pub fn received(&mut self, message: &Message, number: u64) {
        let is_unused = self.called.is_some_and(|(term, newest)| term == message.term() && number > newest);
        if is_unused && matches!(message, Message::AppendEntriesReply { .. }) {
            // Finding 3 in results/findings/raftbare.md.
            properties::suspect("a leader gets an answer with a number from before its restart");
        }
    }
}
