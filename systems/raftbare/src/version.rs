//! What is particular to `raftbare`. Its successor `noraft` has a module with the same items, and shares all others.

use raftbare::{LogPosition, Message, Node};
use sim::Bug;

pub use raftbare as library;

pub const NAME: &str = "raftbare";
pub const VERSION: &str = "0.2.2";

/// The planted bugs that follow those of the host.
pub const BUGS: &[Bug] = &[crate::bugs::READS_AS_DOCUMENTED];

/// Passes a message to the library.
pub fn handle(node: &mut Node, message: Message) {
    node.handle_message(message);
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
pub struct Numbers {}

#[allow(clippy::unused_self, reason = "those of noraft have a state")]
impl Numbers {
    /// The number of a message that leaves.
    pub fn of(&mut self, message: &Message) -> u64 {
        message.seqno().get()
    }

    /// A message with this number has arrived.
    pub fn received(&mut self, _: &Message, _: u64) {}
}
