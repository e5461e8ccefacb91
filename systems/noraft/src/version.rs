//! What is particular to `noraft`: it leaves the numbers of messages, and the defence against removed nodes, to its user.

use noraft::{LogPosition, Message, Node, Term};
use sim::Bug;

pub use noraft as library;

pub const NAME: &str = "noraft";
pub const VERSION: &str = "0.7.1";

/// The planted bugs that follow those of the host.
pub const BUGS: &[Bug] = &[
    crate::bugs::READS_AS_DOCUMENTED,
    Bug {
        name: "filters-as-documented",
        breaks: "requests for votes that could disrupt a leader are dropped, however long that leader has been silent",
        caught_by: &["liveness"],
        origin: "docs/findings/raftbare.md",
        target: "combined",
        scenarios: &[],
    },
];

/// Passes a message to the library.
#[allow(clippy::needless_pass_by_value, reason = "raftbare takes the message")]
pub fn handle(node: &mut Node, message: Message) {
    node.handle_message(&message).expect("noraft has stopped");
}

/// Whether the user may drop this request for a vote.
pub fn disrupts(node: &Node, message: &Message) -> bool {
    node.could_be_disruptive_request_vote(message)
}

/// The end of a follower's log, if the message reports it.
pub fn reported_end(message: &Message) -> Option<LogPosition> {
    if let Message::AppendEntriesReply { last_position, .. } = message { Some(*last_position) } else { None }
}

/// The numbers by which a leader knows which call was answered.
#[derive(Clone, Default)]
pub struct Numbers {
    sent: u64,
    /// The newest call of a leader. Numbers begin again after a restart, so they count within a term only.
    heard: Option<(Term, u64)>,
}

impl Numbers {
    /// The number of a message that leaves: an answer has that of its call.
    pub fn of(&mut self, message: &Message) -> u64 {
        if let Message::AppendEntriesReply { term, .. } = message {
            return self.heard.filter(|(of, _)| of == term).map_or(0, |(_, number)| number);
        }
        self.sent += 1;
        self.sent
    }

    /// A message with this number has arrived.
    pub fn received(&mut self, message: &Message, number: u64) {
        if let Message::AppendEntriesCall { term, .. } = message {
            self.heard = self.heard.max(Some((*term, number)));
        }
    }
}
