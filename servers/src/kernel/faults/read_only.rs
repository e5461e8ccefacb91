//! A fault: the disk is read-only for the servers, as ext4 is after it has failed to write its journal.

use rustix::io::Errno;
use sim::observers::sites::SiteKind;
use syscalls::Sysno as S;

use super::sites::{NodeStep, Object};
use crate::kernel::operands::{Address, Operands, PathAt};
use crate::kernel::{Answer, Machine};
use crate::model::files::Inode;

impl Machine {
    pub(crate) fn remount(&mut self) {
        self.exact.is_read_only = false;
        self.files.remount();
    }

    /// Fails the call of the current thread if that would change the disk.
    pub(super) fn refuse_change(&mut self, step: Option<NodeStep>) -> Answer<()> {
        let changes = |step: &NodeStep| {
            matches!(step.site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change)
                || matches!(step.object, Object::Opened { writes: true })
        };
        let words = step.filter(changes).map(|step| step.words).or_else(|| self.change_without_site());
        words.map_or(Ok(()), |words| self.fail(&words, Errno::ROFS))
    }

    /// The same for the writes and syncs that are no sites, such as `copy_file_range` and `msync`.
    pub(in crate::kernel) fn need_writable(&mut self, inode: Inode) -> Answer<()> {
        let file = (self.exact.is_read_only && self.is_server()).then(|| self.kind_of_inode(inode)).flatten();
        file.map_or(Ok(()), |file| self.fail(&format!("the change of {file}"), Errno::ROFS))
    }

    fn change_without_site(&mut self) -> Option<String> {
        let call = self.thread().call;
        let it = &mut Operands::new(call.arguments);
        let (at, must_exist) = match S::new(call.number as usize)? {
            S::fchmod => return Some(self.on_open_file(it.get().ok()?, SiteKind::Change, "the change of")?.words),
            S::truncate | S::chmod => (it.path(), true),
            S::fchmodat | S::utimensat => (it.get(), true),
            S::mknod => (it.path(), false),
            S::mknodat => (it.get(), false),
            S::link | S::symlink => (it.get::<Address>().and_then(|_| it.path()), false),
            S::symlinkat => (it.get::<Address>().and_then(|_| it.get()), false),
            S::linkat => (it.get::<PathAt>().and_then(|_| it.get()), false),
            _ => return None,
        };
        let (file, exists) = self.file_at(at.ok()?, true)?;
        (exists == must_exist).then(|| format!("the {} of {file}", if exists { "change" } else { "creation" }))
    }
}
