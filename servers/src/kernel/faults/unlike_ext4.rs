//! The outcomes of faults that ext4 does not have. Only a disk under POSIX has them, and a violation then says so.

use std::ops::Range;

use sim::observers::sites::SiteKind;

use super::sites::{NodeStep, Object};
use crate::kernel::Machine;
use crate::model::files::{FileSystem, Inode};

/// These end the report of a violation.
const OVERWRITE: &str = " (in this run, the disk had no room for bytes that have their blocks; ext4 does not do this)";
const COMMIT: &str =
    " (in this run, the disk took changes after a failed commit; ext4 does not do this, but turns read-only)";

impl Machine {
    /// Whether the step is a write to bytes that have their blocks, on ext4.
    pub(super) fn needs_no_room_on_ext4(&mut self, step: &NodeStep) -> bool {
        let (FileSystem::Ext4, Object::File(inode)) = (self.files.file_system(), step.object) else { return false };
        self.range_of_call(inode).is_some_and(|range| self.files.taken_when_full(inode, &range) == range.len())
    }

    /// After a failed commit of its journal, ext4 turns read-only.
    pub(in crate::kernel) fn note_failed_sync(&mut self) {
        self.exact.is_read_only |= self.files.has_failed_commit && self.files.file_system() == FileSystem::Ext4;
    }

    /// A call on this range fails, or is cut short, for lack of room.
    pub(super) fn note_lack_of_room(&mut self, inode: Inode, range: &Range<usize>) {
        if self.files.taken_when_full(inode, range) == range.len() {
            self.exact.unlike_ext4 = Some(OVERWRITE);
        }
    }

    /// A call of a server has succeeded.
    pub(super) fn note_success(&mut self, site_kind: SiteKind) {
        if self.files.has_failed_commit
            && self.files.file_system() != FileSystem::Ext4
            && matches!(site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change)
        {
            self.exact.unlike_ext4 = Some(COMMIT);
        }
    }
}
