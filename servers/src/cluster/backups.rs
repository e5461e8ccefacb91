//! The backups of a run. They are kept away from the machines, where no fault hits them.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim::Time;

use crate::kernel::DATA;
use crate::model::files::{Files, Name, Tree};
use crate::root::names_of;

/// The file or the folder that the command `backup` leaves in the data folder, and that `restore` finds there.
pub(super) const BACKUP: &str = "backup";

#[derive(Clone, Default)]
pub(super) struct Backups {
    /// By the nodes that have taken them. `None` if the command has left nothing.
    taken: BTreeMap<u8, Option<Rc<Tree>>>,
    /// The world's times of the start of the first one, and of the end of the last one.
    span: Option<[Time; 2]>,
}

fn name_in(files: &Files) -> Option<Name> {
    Some((files.find(&names_of(DATA.as_bytes())).ok()?, BACKUP.into()))
}

/// Removes what an earlier command has left.
pub(super) fn clear(files: &mut Files) {
    if let Some(name) = name_in(files) {
        files.remove_tree(name);
    }
}

impl Backups {
    /// A command has succeeded, which ran between these times. Returns whether it has left a backup.
    pub(super) fn take(&mut self, node: u8, files: &Files, [began, ended]: [Time; 2]) -> bool {
        let inode = name_in(files).and_then(|name| files.get(&name).ok());
        self.taken.insert(node, inode.map(|inode| Rc::new(files.tree(inode))));
        self.span = Some([self.span.map_or(began, |[first, _]| first), ended]);
        inode.is_some()
    }

    pub(super) fn span(&self) -> Option<[Time; 2]> {
        self.span
    }

    /// Puts a node's own backup onto its empty disk, or else the only one.
    pub(super) fn put(&self, node: u8, files: &mut Files) {
        let tree = self.taken.get(&node).or(self.taken.values().next()).and_then(Option::as_ref);
        clear(files);
        if let Some((name, tree)) = name_in(files).zip(tree) {
            files.plant(name, tree);
            files.settle();
        }
    }
}
