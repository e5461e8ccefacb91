//! Exact faults: each hits one call of a server, the next one that it fits. A full disk hits all that need room.

use std::ops::Range;

use rustix::io::Errno;
use sim::Time;
use sim::observers::sites::SiteKind;

use super::sites::{NodeStep, Object};
use crate::kernel::mem::mapping::WHOLE;
use crate::kernel::{Answer, Id, Machine, Stop, Wait};
use crate::model::files::{Inode, PAGE, Scope};

/// A fault that waits for its call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exact {
    NoSpace,
    IoError,
    ShortWrite,
    ReadError,
    OpenError,
    Reset,
    /// The thread is held for this long.
    Hold(Time),
}

impl Exact {
    fn fits(self, &NodeStep { site_kind, object, .. }: &NodeStep, is_at_site: bool) -> bool {
        match self {
            Exact::NoSpace => matches!(site_kind, SiteKind::Write | SiteKind::Create),
            Exact::IoError => {
                matches!(site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change)
            }
            Exact::ShortWrite => site_kind == SiteKind::Write,
            Exact::Reset => site_kind == SiteKind::Stream,
            Exact::ReadError => site_kind == SiteKind::Read,
            Exact::OpenError => matches!(object, Object::Opened { .. }),
            // Stored holds wait for the next site of another kind.
            Exact::Hold(_) => is_at_site || !matches!(site_kind, SiteKind::Read | SiteKind::Lookup),
        }
    }
}

/// What has failed when a fault has hit a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hit {
    /// Nothing that gives a server the right to exit.
    Harmless,
    Disk,
    Lookup,
}

#[derive(Clone, Default)]
pub(crate) struct ExactFaults {
    /// The commands whose processes do not run.
    pub suspended: Vec<Id>,
    pub waiting: Vec<Exact>,
    pub is_disk_full: bool,
    pub is_read_only: bool,
    pub fails_lookups: bool,
    /// The machines whose names have vanished.
    pub vanished: sim::ReplicaSet,
    /// A sentence for each call that was hit. The world takes them.
    pub hits: Vec<(String, Hit)>,
    /// The remark about an outcome that ext4 does not have. The world takes it, too.
    pub unlike_ext4: Option<&'static str>,
    held: Vec<Id>,
}

impl Machine {
    pub(crate) fn exact_faults(&mut self) -> &mut ExactFaults {
        &mut self.exact
    }

    pub(crate) fn end_exact_faults(&mut self) {
        // A read-only disk needs `remount`, and suspended servers may stay away for the failover phase.
        let suspended = std::mem::take(&mut self.exact.suspended);
        let left = ExactFaults { is_read_only: self.exact.is_read_only, suspended, ..ExactFaults::default() };
        for id in std::mem::replace(&mut self.exact, left).held {
            self.threads.entry(id).and_modify(|thread| thread.held_until = 0);
        }
    }

    /// Applies a waiting fault to the call of the current thread. An error takes the place of the call.
    pub(in crate::kernel) fn suffer(&mut self, is_at_site: bool) -> Answer<()> {
        if self.exact.waiting.is_empty() && !self.exact.is_disk_full && !self.exact.is_read_only {
            return Ok(());
        }
        let thread = self.thread();
        let begins = matches!(thread.wait, Wait::Turn) && thread.written == 0;
        let step = thread.step.clone().filter(|_| begins);
        let is_spared = step.as_ref().is_some_and(|step| self.needs_no_room_on_ext4(step));
        let fits = |fault: &Exact| match &step {
            Some(_) if is_spared && matches!(fault, Exact::NoSpace | Exact::ShortWrite) => false,
            Some(step) => fault.fits(step, is_at_site),
            None => is_at_site && matches!(fault, Exact::Hold(_)),
        };
        let fault = self.exact.waiting.iter().position(fits).map(|place| self.exact.waiting.remove(place));
        match (fault, step) {
            (Some(Exact::Hold(span)), step) => {
                let site = step.map(|step| format!("before {}", step.words)).or_else(|| self.words_of_entry());
                let before = site.map_or_default(|site| format!(" {site}"));
                self.exact.hits.push((format!("a thread is held{before}"), Hit::Harmless));
                self.exact.held.push(self.current);
                self.thread().held_until = self.clocks[0] + span;
                Err(Stop::Wait(self.thread().wait.clone()))
            }
            (Some(fault), Some(step)) => self.hit(fault, &step),
            (_, step) if begins && self.exact.is_read_only && self.is_server() => self.refuse_change(step),
            (_, Some(NodeStep { site_kind: SiteKind::Create, object: Object::Opened { .. } | Object::Other, .. })) => {
                self.need_room()
            }
            _ => Ok(()),
        }
    }

    fn hit(&mut self, fault: Exact, step: &NodeStep) -> Answer<()> {
        match (fault, step.object) {
            (Exact::Reset, Object::Connection(end)) => {
                self.exact.hits.push((format!("the connection is reset before {}", step.words), Hit::Harmless));
                self.network.with(end, |connection, _| connection.reset(Errno::CONNRESET));
                Ok(())
            }
            (Exact::ShortWrite, _) => {
                self.thread().is_cut_short = true;
                Ok(())
            }
            (Exact::NoSpace, _) => {
                if let Object::File(inode) = step.object
                    && let Some(range) = self.range_of_call(inode)
                {
                    self.note_lack_of_room(inode, &range);
                }
                self.fail(&step.words, Errno::NOSPC)
            }
            (Exact::OpenError, _) => self.fail(&step.words, Errno::MFILE),
            (_, Object::File(inode)) if step.site_kind == SiteKind::Sync => {
                self.take_stores(inode, WHOLE)?;
                let scope = if self.thread().call.number == libc::SYS_fdatasync { Scope::Data } else { Scope::All };
                self.files.end_sync(self.files.begin_sync(inode, scope), false);
                self.note_failed_sync();
                self.fail(&step.words, Errno::IO)
            }
            _ => self.fail(&step.words, Errno::IO),
        }
    }

    /// How many bytes a write of this range takes. A limit of the file's size can end a write at any byte behind the end of the
    /// file. Otherwise Linux stops only between two pages, and logs in allocated files rely on that.
    pub(in crate::kernel) fn bytes_taken(&mut self, inode: Inode, flags: i32, range: Range<usize>) -> usize {
        if !self.thread().is_cut_short {
            // Without any room, `need_room` fails the write.
            return Some(self.room_for(inode, &range)).filter(|room| *room > 0).unwrap_or(range.len());
        }
        let middle = range.start.midpoint(range.end);
        let anywhere = (middle >= self.files.content(inode).len() && flags & libc::O_DIRECT == 0).then_some(middle);
        let mut ends = anywhere.into_iter().chain([middle.next_multiple_of(PAGE), middle - middle % PAGE]);
        let Some(end) = ends.find(|end| range.start < *end && *end < range.end) else { return range.len() };
        self.note_lack_of_room(inode, &range);
        end - range.start
    }

    /// For how many bytes of a write the disk has room.
    pub(in crate::kernel) fn room_for(&mut self, inode: Inode, range: &Range<usize>) -> usize {
        // Stores to a mapped file may have filled its holes.
        let is_mapped = self.mirrors.contains_key(&inode) && range.end <= self.files.content(inode).len();
        let is_full = self.exact.is_disk_full && self.thread().step.is_some();
        if is_full && !is_mapped { self.files.taken_when_full(inode, range) } else { range.len() }
    }

    /// The write of the current thread has taken so many of its bytes.
    pub(in crate::kernel) fn note_taken(&mut self, taken: usize, all: usize) {
        if let Some(step) = self.thread().step.as_ref().filter(|_| taken < all) {
            let sentence = format!("{} takes only {taken} of {all} bytes", step.words);
            self.exact.hits.push((sentence, Hit::Disk));
            self.thread().is_cut_short = true;
        }
    }

    /// The call of the current thread needs a new block, or creates a file.
    pub(in crate::kernel) fn need_room(&mut self) -> Answer<()> {
        let step = self.exact.is_disk_full.then(|| self.thread().step.clone()).flatten();
        step.map_or(Ok(()), |step| self.fail(&step.words, Errno::NOSPC))
    }

    pub(super) fn fail(&mut self, words: &str, error: Errno) -> Answer<()> {
        let name = match error {
            Errno::NOSPC => "ENOSPC",
            Errno::ROFS => "EROFS",
            Errno::MFILE => "EMFILE",
            _ => "EIO",
        };
        self.exact.hits.push((format!("{words} fails with {name}"), Hit::Disk));
        Err(error.into())
    }
}
