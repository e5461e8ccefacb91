//! Who leads, according to the pattern `leads` and the command `leader` of the cluster file. Faults aim at that node.

use super::ending::Printed;
use super::file::observations::Patterns;
use crate::model::network::address_of;

#[derive(Clone, Debug, Default)]
pub(super) struct Leader {
    node: Option<u8>,
    /// The highest term that a node has claimed.
    term: Option<u64>,
}

impl Leader {
    pub(super) fn node(&self) -> Option<u8> {
        self.node
    }

    /// Takes in a line that a node has printed. Returns whether the node has announced that it leads.
    pub(super) fn hear(&mut self, node: u8, line: &str, patterns: &Patterns) -> bool {
        let claim = patterns.claim(line).filter(|claim| claim.term >= self.term);
        claim.map(|claim| (self.node, self.term) = (Some(node), claim.term)).is_some()
    }

    /// Takes in the output of the command. Returns whether its last line has the address or the name of a node.
    pub(super) fn read(&mut self, printed: &Printed, nodes: u8) -> bool {
        let mut words =
            printed.last_line().unwrap_or_default().split(|it: char| !it.is_ascii_alphanumeric() && it != '.');
        let named = |word| (0..nodes).find(|id| word == format!("n{id}") || word == address_of(*id).to_string());
        let node = words.find_map(named);
        self.node = node.or(self.node);
        node.is_some()
    }
}
