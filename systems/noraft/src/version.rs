//! What is particular to `noraft`: it leaves the numbers of messages, and the defence against removed nodes, to its user.

use std::collections::BTreeMap;

use noraft::{LogIndex, LogPosition, Message, Node, NodeId, Term};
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
        origin: "results/findings/raftbare.md",
        target: "combined",
        scenarios: &[],
    },
];

/// Passes a message to the library.
#[allow(clippy::needless_pass_by_value, reason = "raftbare takes the message")]
pub fn handle(node: &mut Node, _: &mut Numbers, message: Message) {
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

/// So many round trips to remove one entry from a follower's log are a flood. One is enough.
const FLOOD: u32 = 1_000;

/// The numbers by which a leader knows which call was answered.
#[derive(Clone, Default)]
pub struct Numbers {
    sent: u64,
    /// The newest call of a leader. Numbers begin again after a restart, so they count within a term only.
    heard: Option<(Term, u64)>,
    /// For each term and follower: the shortest log that it has reported, and how many answers have come since.
    repairs: BTreeMap<(Term, NodeId), (LogIndex, u32)>,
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
        self.watch_repair(message);
    }

    /// Detects finding 8 of results/findings/raftbare.md. Only a repair that advances counts, so that the entry in known.toml hides no
    /// repair that is stuck.
    fn watch_repair(&mut self, message: &Message) {
        let Some(end) = reported_end(message).filter(|end| end.term < message.term()) else { return };
        let (shortest, answers) = self.repairs.entry((message.term(), message.from())).or_insert((end.index, 0));
        if end.index < *shortest {
            if *answers >= FLOOD {
                properties::unreachable!("a leader floods a follower while it removes one wrong entry", *answers);
            }
            (*shortest, *answers) = (end.index, 0);
        }
        *answers += 1;
    }
}
