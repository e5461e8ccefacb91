//! What a sync makes durable.
//!
//! On ext4, changes of names and lengths go through one journal, in order. The sync of a file or a directory commits the journal
//! up to the last change of that inode, and `fdatasync` only up to the last change of its length or its blocks. A file that
//! replaces another by a rename has its length when the rename is committed (the mount option `auto_da_alloc`). Its content
//! may still be missing (`dioread_nolock`). Both options are defaults.
//!
//! POSIX promises less: the sync of a file covers its content, and only the sync of a directory covers the names in it.
//!
//! A sync that fails drops the writes that it covers. The cache goes on showing them, as in Linux. The length
//! that they have given the file can still become durable, and they then read as zeros.

use std::collections::BTreeSet;

use serde::Deserialize;
use sim::Time;
use sim::base::time::SECOND;

use super::{Change, Files, Inode, Name, Names, Node, PAGE};

/// Linux writes a page back when it has been dirty for 30 s. It looks every 5 s, and ext4 commits its journal as often.
pub(crate) const WRITEBACK: Time = 40 * SECOND;
/// The timer of ext4 may have committed a change of this age. It could do so at once, but hardly ever between a write and its sync.
const COMMIT_MIN: Time = SECOND;

/// What the sync of a file covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// As `fdatasync`.
    Data,
    /// As `fsync`.
    All,
}

impl Scope {
    /// The sync that follows each write to a file with these flags.
    pub(crate) fn of_writes(flags: i32) -> Option<Scope> {
        (flags & libc::O_DSYNC != 0).then_some(if flags & libc::O_SYNC == libc::O_SYNC {
            Scope::All
        } else {
            Scope::Data
        })
    }
}

/// What a power failure may do to files that were not synced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum FileSystem {
    /// What ext4 does with its default mount options.
    #[default]
    Ext4,
    /// All that POSIX allows, except that a rename is atomic and that no file shows bytes which were never written to it.
    Posix,
}

/// A sync in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sync {
    /// `None` stands for all files.
    pub(super) inode: Option<Inode>,
    /// It covers the changes up to this number.
    last: u64,
    /// It commits the journal at least up to this number. `None` if it leaves the journal alone.
    commits: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct JournalEntry {
    pub number: u64,
    pub operation: Operation,
}

#[derive(Clone, Debug)]
pub(super) enum Operation {
    Link(Name, Inode),
    Remove(Name),
    Rename {
        source: Name,
        target: Name,
        inode: Inode,
        replaces: bool,
    },
    Exchange([(Name, Inode); 2]),
    /// The new length is among the pending changes of the file, under the number of this entry.
    Resize(Inode),
}

impl Operation {
    /// The names that change at once, each with what it stands for afterwards.
    pub(super) fn edits(&self) -> Vec<(&Name, Option<Inode>)> {
        match self {
            Operation::Link(name, inode) => vec![(name, Some(*inode))],
            Operation::Remove(name) => vec![(name, None)],
            Operation::Rename { source, target, inode, .. } => vec![(source, None), (target, Some(*inode))],
            Operation::Exchange(both) => both.iter().map(|(name, inode)| (name, Some(*inode))).collect(),
            Operation::Resize(_) => Vec::new(),
        }
    }

    pub(super) fn apply(&self, names: &mut Names) {
        for (name, inode) in self.edits() {
            match inode {
                Some(inode) => names.insert(name.clone(), inode),
                None => names.remove(name),
            };
        }
    }
}

impl Node {
    /// Whether the changes up to this number have left a page to write.
    fn has_dirty_page(&self, last: u64) -> bool {
        let (mut first_dirty, mut length) = (usize::MAX, self.durable.len());
        for (_, change) in self.pending.iter().take_while(|(number, _)| *number <= last) {
            match change {
                Change::Write(start, bytes) => {
                    (first_dirty, length) = (first_dirty.min(start / PAGE * PAGE), length.max(start + bytes.len()));
                }
                Change::Resize(new) => {
                    // ext4 clears the page behind the shorter end.
                    let end = length.min(*new);
                    if !end.is_multiple_of(PAGE) && self.durable.has_page_at(end) {
                        first_dirty = first_dirty.min(end / PAGE * PAGE);
                    }
                    (first_dirty, length) = (if first_dirty < *new { first_dirty } else { usize::MAX }, *new);
                }
            }
        }
        first_dirty < length
    }
}

impl Files {
    pub(crate) fn file_system(&self) -> FileSystem {
        self.file_system
    }

    /// Chooses what syncs guarantee from now on.
    pub fn set_file_system(&mut self, file_system: FileSystem) {
        self.file_system = file_system;
    }

    pub(crate) fn begin_sync(&self, inode: Inode, scope: Scope) -> Sync {
        let node = &self.nodes[&inode];
        let commits = if scope == Scope::All || self.is_directory(inode) {
            Some(node.last_change)
        } else {
            Some(node.last_allocation).filter(|number| *number > self.committed_by_ext4)
        };
        Sync { inode: Some(inode), last: self.count, commits }
    }

    pub(crate) fn begin_sync_of_all(&self) -> Sync {
        Sync { inode: None, last: self.count, commits: Some(self.count) }
    }

    pub(crate) fn end_sync(&mut self, Sync { inode, last, commits }: Sync, succeeds: bool) {
        if !succeeds && commits > Some(self.committed_by_ext4) {
            self.has_failed_commit |= inode.is_some_and(|inode| !self.nodes[&inode].has_dirty_page(last));
        }
        for file in inode.map_or_else(|| self.nodes.keys().copied().collect(), |inode| vec![inode]) {
            if succeeds { self.write_back(file, last) } else { self.drop_writes(file, last) }
        }
        if let Some(commits) = commits.filter(|_| succeeds) {
            self.committed_by_ext4 = self.committed_by_ext4.max(commits);
            self.last_commit = self.last_commit.max(last);
            let directory = inode.filter(|_| self.file_system == FileSystem::Posix);
            let is_inside =
                |entry: &JournalEntry, directory| entry.operation.edits().iter().any(|(it, _)| it.0 == directory);
            self.commit(|entry| entry.number <= commits && directory.is_none_or(|it| is_inside(entry, it)));
        }
    }

    /// The monotonic clock goes from `before` to `now`. Makes the changes durable that Linux has written back by then.
    pub(crate) fn age(&mut self, before: Time, now: Time) {
        let second = before.next_multiple_of(SECOND);
        match self.ages.back_mut() {
            Some((time, last)) if *time >= second || *last == self.count => *last = self.count,
            _ => self.ages.push_back((second, self.count)),
        }
        if let Some((_, last)) = self.ages.iter().rfind(|(time, _)| *time + COMMIT_MIN <= now) {
            self.last_commit = self.last_commit.max(*last);
        }
        while let Some((_, last)) = self.ages.pop_front_if(|(time, _)| *time + WRITEBACK <= now) {
            self.end_sync(Sync { inode: None, last, commits: Some(last) }, true);
        }
    }

    /// The disk is mounted again, and has lost nothing but what failed syncs have dropped.
    pub(crate) fn remount(&mut self) {
        self.settle();
        self.has_failed_commit = false;
    }

    /// Makes everything durable.
    pub(crate) fn settle(&mut self) {
        self.end_sync(self.begin_sync_of_all(), true);
    }

    /// Makes the changes of a file up to this number durable.
    fn write_back(&mut self, inode: Inode, last: u64) {
        let Some(node) = self.nodes.get_mut(&inode) else { return };
        for (_, change) in node.pending.drain(..node.pending.partition_point(|(number, _)| *number <= last)) {
            if let Change::Write(start, bytes) = &change {
                self.records.add(inode, last, *start..start + bytes.len(), &node.durable);
            }
            change.apply(&mut node.durable);
        }
    }

    fn drop_writes(&mut self, inode: Inode, last: u64) {
        let node = self.node(inode);
        let mut length = node.durable.len();
        node.pending.retain_mut(|(number, change)| match change {
            Change::Write(start, bytes) if *number <= last => {
                let end = *start + bytes.len();
                node.dropped.push(*start..end);
                let is_append = end > length && !bytes.is_empty();
                if is_append {
                    // This leaves only the new length.
                    node.bare_lengths.insert(*number);
                    let first = length.max(*start);
                    (length, *change) = (end, Change::Write(first, vec![0; end - first]));
                }
                is_append
            }
            Change::Write(..) => true,
            Change::Resize(new) => {
                length = *new;
                true
            }
        });
    }

    /// Makes these entries durable, and the earlier changes of the same names.
    pub(super) fn commit(&mut self, is_chosen: impl Fn(&JournalEntry) -> bool) {
        let (mut names, mut numbers) = (BTreeSet::new(), BTreeSet::new());
        for entry in self.journal.iter().rev() {
            let edits = entry.operation.edits();
            if is_chosen(entry) || edits.iter().any(|(name, _)| names.contains(name)) {
                names.extend(edits.iter().map(|(name, _)| *name));
                numbers.insert(entry.number);
            }
        }
        let committed: Vec<_> = self.journal.extract_if(.., |entry| numbers.contains(&entry.number)).collect();
        for JournalEntry { number, operation } in committed {
            operation.apply(&mut self.durable_names);
            match (operation, self.file_system) {
                (Operation::Rename { inode, replaces: true, .. }, FileSystem::Ext4) => {
                    self.commit_appends(inode, number);
                }
                (Operation::Rename { inode, replaces: true, .. }, _) => self.node(inode).flushed_by_ext4 = number,
                (Operation::Resize(inode), FileSystem::Ext4) => self.commit_length(inode, number),
                _ => {}
            }
        }
    }

    /// Makes the length durable that the writes up to this number have given a file. The writes stay pending.
    fn commit_appends(&mut self, inode: Inode, last: u64) {
        let node = self.node(inode);
        for (_, change) in node.pending.iter().take_while(|(number, _)| *number <= last) {
            if let Change::Write(start, bytes) = change
                && !bytes.is_empty()
            {
                node.durable.resize(node.durable.len().max(start + bytes.len()));
            }
        }
    }

    /// Makes a new length durable. The earlier writes within it stay pending.
    fn commit_length(&mut self, inode: Inode, number: u64) {
        let node = self.node(inode);
        let Ok(place) = node.pending.binary_search_by_key(&number, |(number, _)| *number) else { return };
        node.pending.remove(place).1.apply(&mut node.durable);
        for (_, change) in &mut node.pending[..place] {
            if let Change::Write(start, bytes) = change {
                bytes.truncate(node.durable.len().saturating_sub(*start));
            }
        }
    }
}
