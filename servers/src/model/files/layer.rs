//! The files of a machine as a layer over its root. A file of the root is copied into the layer before its first change.

use super::{Attributes, Files, Inode, Name, ROOT};
use crate::root::join;

impl Files {
    /// The path in the root that shows at these names. `None` if the layer decides what is there.
    pub(crate) fn in_root(&self, names: &[Vec<u8>]) -> Option<Vec<u8>> {
        let mut directory = ROOT;
        for (depth, name) in names.iter().enumerate() {
            let name = (directory, name.clone());
            let Some(inode) = self.names.get(&name) else {
                let origin = self.attributes(directory).origin.clone().filter(|_| !self.covers(&name))?;
                return Some(names[depth..].iter().fold(origin, |path, name| join(&path, name)));
            };
            directory = *inode;
        }
        None
    }

    /// Whether the layer has a name, or has removed it.
    pub(crate) fn covers(&self, name: &Name) -> bool {
        self.names.contains_key(name) || self.covered.contains(name)
    }

    /// Adds a file that has always been there, so that no power failure takes it away.
    pub(crate) fn adopt(&mut self, name: Name, attributes: Attributes, bytes: &[u8]) -> Inode {
        let inode = self.create_unnamed(attributes.mode);
        let node = self.node(inode);
        node.attributes = attributes;
        node.cached.write(0, bytes);
        node.durable.clone_from(&node.cached);
        // The host may have got a file of this name since the machine made and removed its own.
        self.commit(|entry| entry.operation.edits().iter().any(|(edited, _)| **edited == name));
        self.names.insert(name.clone(), inode);
        self.durable_names.insert(name.clone(), inode);
        self.covered.insert(name);
        inode
    }
}
