//! What is stored and sent beside what the library itself knows: it leaves the content of commands to its user.

use std::rc::Rc;

use serde::{Deserialize, Serialize};
use sim::EntryHash;

use crate::version::library::{ClusterConfig, LogEntry, LogIndex, LogPosition, NodeId, Term};

/// An entry of the log, with its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Item {
    Term(u64),
    Config(Members),
    Command(Rc<[u8]>),
}

/// A `ClusterConfig`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    pub voters: Vec<u64>,
    pub new_voters: Vec<u64>,
    pub non_voters: Vec<u64>,
}

/// A state of the machine, which replaces the log up to its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    pub term: u64,
    pub index: u64,
    pub entry: EntryHash,
    pub config: Members,
    /// How often the membership had been changed.
    pub epoch: u64,
    pub state: Rc<[u8]>,
}

/// A record on the disk. A later one replaces what earlier ones say.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    pub term: u64,
    pub voted_for: Option<u64>,
    /// If it begins a new log.
    pub snapshot: Option<Snapshot>,
    /// Entries, and the index of the entry before them. What the log had after that is gone.
    pub entries: Option<(u64, Vec<Item>)>,
}

impl Record {
    pub fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("memory")
    }

    pub fn decode(bytes: &[u8]) -> Self {
        postcard::from_bytes(bytes).expect("a record that was written")
    }
}

impl Snapshot {
    pub fn position(&self) -> LogPosition {
        LogPosition { term: Term::new(self.term), index: LogIndex::new(self.index) }
    }
}

impl Item {
    /// What the library knows of it.
    pub fn entry(&self) -> LogEntry {
        match self {
            Item::Term(term) => LogEntry::Term(Term::new(*term)),
            Item::Config(members) => LogEntry::ClusterConfig(members.config()),
            Item::Command(_) => LogEntry::Command,
        }
    }

    /// The command for the state machine; empty if it is none.
    pub fn command(&self) -> Vec<u8> {
        if let Item::Command(command) = self { command.to_vec() } else { Vec::new() }
    }
}

impl Members {
    pub fn of(config: &ClusterConfig) -> Self {
        let ids = |nodes: &std::collections::BTreeSet<NodeId>| nodes.iter().map(|id| id.get()).collect();
        Members {
            voters: ids(&config.voters),
            new_voters: ids(&config.new_voters),
            non_voters: ids(&config.non_voters),
        }
    }

    pub fn config(&self) -> ClusterConfig {
        let nodes = |ids: &[u64]| ids.iter().map(|id| NodeId::new(*id)).collect();
        let mut config = ClusterConfig::new();
        config.voters = nodes(&self.voters);
        config.new_voters = nodes(&self.new_voters);
        config.non_voters = nodes(&self.non_voters);
        config
    }
}
