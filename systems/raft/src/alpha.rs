//! `raft` 0.6.0-alpha. In this version, everything in a `Ready` may be done only after it is durable, if `must_sync`
//! requires that.
//!
//! The bug of this version: `must_sync` is false if there are entries but no new term or vote. A user that relies on it
//! acknowledges entries that a crash may lose (fixed in 0.6.0).

use raft_alpha::RawNode;
use raft_alpha::eraftpb::{ConfState, Message};
use raft_alpha::storage::MemStorage;
// Unused: it prevents Cargo from choosing a later version that is incompatible with this version of `raft`.
use raft_proto_alpha as _;

use sim::ReplicaId;

use crate::node::{Entry, HardState, Node, Ready, Settings, Snapshot, forward, translate};

translate!(raft_alpha, EntryConfChange);

/// A node of this version. With `SYNCS`, its user avoids the bug by syncing all entries.
pub struct Alpha<const SYNCS: bool = false> {
    node: RawNode<MemStorage>,
    /// The `Ready` to advance.
    ready: Option<raft_alpha::Ready>,
}

impl<const SYNCS: bool> Node for Alpha<SYNCS> {
    type Message = Message;
    const NAME: &'static str = "raft-0.6.0-alpha";
    const VERSION: &'static str = "0.6.0-alpha";

    fn open(settings: &Settings, _: &Snapshot, entries: &[Entry], hard_state: HardState) -> Self {
        let nodes = (0..settings.nodes as u8).map(|replica| host::node(ReplicaId(replica), 0)).collect();
        let members = ConfState { nodes, ..ConfState::default() };
        // `new_with_conf_state` would begin the log at index 2, and later versions begin it at 1.
        let storage = MemStorage::new();
        let (entries, hard_state) = stored(entries, hard_state);
        {
            let mut storage = storage.wl();
            storage.set_conf_state(members, None);
            storage.append(&entries).expect("entries without a gap");
            storage.set_hardstate(hard_state);
        }
        let logger = crate::logger();
        let node = RawNode::new(&configuration(settings), storage).expect("a valid configuration").with_logger(&logger);
        Alpha { node, ready: None }
    }

    fn tick(&mut self) {
        self.node.tick();
    }

    fn propose(&mut self, data: Vec<u8>) {
        // It is rejected without a leader. The client sends it again.
        let _ = self.node.propose(Vec::new(), data);
    }

    fn transfer(&mut self, to: u64) {
        self.node.transfer_leader(to);
    }

    forward!(raft_alpha);

    fn step(&mut self, message: Message) {
        // The protocol rejects messages that are late or from unknown nodes.
        let _ = self.node.step(message);
    }

    fn ready(&mut self) -> Option<Ready<Message>> {
        if !self.node.has_ready() {
            return None;
        }
        let mut ready = self.node.ready();
        {
            let mut storage = self.node.mut_store().wl();
            storage.append(ready.entries()).expect("entries without a gap");
            if let Some(state) = ready.hs() {
                storage.set_hardstate(state.clone());
            }
        }
        let wanted = Ready {
            entries: entries_of(ready.entries()),
            hard_state: ready.hs().map(hard_state_of),
            must_sync: ready.must_sync() || SYNCS && !ready.entries().is_empty(),
            persisted_messages: outgoing(std::mem::take(&mut ready.messages)),
            persisted_committed: entries_of(&ready.committed_entries.take().unwrap_or_default()),
            ..Ready::default()
        };
        self.ready = Some(ready);
        Some(wanted)
    }

    fn advance(&mut self) -> Ready<Message> {
        if let Some(ready) = self.ready.take() {
            self.node.advance(ready);
        }
        Ready::default()
    }
}
