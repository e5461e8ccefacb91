//! Notes when a fault has an outcome that ext4 does not have. Other file systems may have it, so the run goes on, and a
//! violation says what has happened.

use std::ops::Range;

use sim::observers::sites::SiteKind;

use crate::kernel::Machine;
use crate::model::files::Inode;

/// These end the report of a violation.
const OVERWRITE: &str = " (in this run, the disk had no room for bytes that have their blocks; ext4 does not do this)";
const COMMIT: &str =
    " (in this run, the disk took changes after a failed commit; ext4 does not do this, but turns read-only)";

impl Machine {
    /// A call on this range fails, or is cut short, for lack of room.
    pub(super) fn note_lack_of_room(&mut self, inode: Inode, range: &Range<usize>) {
        if self.files.taken_when_full(inode, range) == range.len() {
            self.exact.unlike_ext4 = Some(OVERWRITE);
        }
    }

    /// A call of a server has succeeded.
    pub(super) fn note_success(&mut self, site_kind: SiteKind) {
        if self.files.has_failed_commit
            && matches!(site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change)
        {
            self.exact.unlike_ext4 = Some(COMMIT);
        }
    }
}
