//! A file system with a page cache. This file has what programs see: inodes, their names and their content.
//!
//! `journal` says what a sync makes durable, `power` what a power failure leaves, and `damage` corrupts durable bytes.
//! `room` says what a full disk takes. `layer` lays all of it over the machine's root.
//!
//! Left out: extended attributes.

mod content;
mod damage;
#[cfg(test)]
mod ext4_tests;
mod journal;
mod layer;
mod power;
mod room;
mod tree;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;

use libc::{S_IFDIR, S_IFMT};
use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MILLISECOND, SECOND};

pub(crate) use content::Content;
use damage::Records;
pub use journal::{FileSystem, Sync};
use journal::{JournalEntry, Operation};
pub(crate) use journal::{Scope, WRITEBACK};
pub use power::Losses;
pub(crate) use tree::Tree;

use super::network::Network;
use crate::root::join;

/// The number of a file or a directory.
pub(crate) type Inode = u64;
pub(crate) const ROOT: Inode = 1;

pub(crate) const SECTOR: usize = 512;
pub(crate) const PAGE: usize = 4096;
/// The longest step of the clock from which Linux takes the times of files.
const JIFFY: Time = 10 * MILLISECOND;

/// A directory and a name in it.
pub(crate) type Name = (Inode, Vec<u8>);
type Names = BTreeMap<Name, Inode>;

#[derive(Clone, Debug)]
enum Change {
    Write(usize, Vec<u8>),
    Resize(usize),
}

impl Change {
    fn apply(&self, content: &mut Content) {
        match self {
            Change::Write(start, bytes) => content.write(*start, bytes),
            Change::Resize(length) => content.resize(*length),
        }
    }
}

/// What `stat` tells of a file, besides its size. A power failure does not take it back.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attributes {
    /// The type and the permissions.
    pub mode: u32,
    /// `None` stands for the user as whom the commands of the machine start.
    pub owner: Option<crate::root::Owner>,
    /// The times are nanoseconds since 1970, and may be negative.
    pub accessed: i128,
    pub modified: i128,
    pub changed: i128,
    /// Where a symbolic link leads.
    pub target: Vec<u8>,
    /// Whether it is on no disk, like the files in `/dev/shm`. A power failure empties such a directory.
    pub is_in_memory: bool,
    /// The path in the root of which it is a copy. A directory also shows the entries that it has there.
    pub origin: Option<Vec<u8>>,
}

#[derive(Clone, Debug, Default)]
struct Node {
    attributes: Attributes,
    cached: Content,
    durable: Content,
    /// The changes that are not durable, with their numbers.
    pending: Vec<(u64, Change)>,
    /// The bytes that failed syncs have dropped, and that the cache still shows.
    dropped: Vec<Range<usize>>,
    /// The numbers of the pending writes of zeros that stand for the lengths of dropped appends.
    bare_lengths: BTreeSet<u64>,
    /// The whole pages that have their blocks from `fallocate`. No two of these ranges touch.
    allocated: Vec<Range<usize>>,
    /// The number of the last change of its inode, which `fsync` commits.
    last_change: u64,
    /// The number of its creation or of the last change of its length or its blocks, which `fdatasync` commits.
    last_allocation: u64,
    /// Under POSIX: ext4 would have the length that it had at this number, since it has replaced another file.
    flushed_by_ext4: u64,
}

/// The files of a machine.
#[derive(Clone, Debug)]
pub struct Files {
    nodes: BTreeMap<Inode, Node>,
    names: Names,
    durable_names: Names,
    /// The changes of names and lengths that are not durable, oldest first.
    journal: Vec<JournalEntry>,
    records: Records,
    /// Numbers the changes. A node has the number of its creation.
    count: u64,
    /// The wall clock, for the times of files.
    now: Option<i128>,
    file_system: FileSystem,
    /// ext4 would have committed the journal up to this number.
    committed_by_ext4: u64,
    /// The number of the last change before a sync or a timer that may have committed the whole journal.
    last_commit: u64,
    /// Whether a sync has failed that had only the journal to write. ext4 would be read-only until it is mounted again.
    pub(crate) has_failed_commit: bool,
    /// Times of the monotonic clock, each with the number of the last change before it.
    ages: VecDeque<(Time, u64)>,
    /// The names that no longer show what the root has there.
    covered: BTreeSet<Name>,
    losses: Losses,
    /// Decides the order of the names in a directory.
    pub(crate) salt: Option<u64>,
    /// The kinds of its files that have had a random word in their names, each with the length of that word.
    pub(crate) random_names: std::collections::BTreeSet<(String, usize)>,
    /// If the processes were killed and the machine stayed up: their connections, which Linux goes on closing.
    pub(crate) survivor: Option<Network>,
}

impl Default for Files {
    fn default() -> Self {
        let attributes = Attributes { mode: S_IFDIR | 0o755, origin: Some("/".into()), ..Attributes::default() };
        Files {
            nodes: [(ROOT, Node { attributes, ..Node::default() })].into(),
            names: Names::new(),
            durable_names: Names::new(),
            journal: Vec::new(),
            records: Records::default(),
            count: ROOT,
            now: None,
            file_system: FileSystem::default(),
            committed_by_ext4: 0,
            last_commit: 0,
            has_failed_commit: false,
            ages: VecDeque::new(),
            covered: BTreeSet::new(),
            losses: Losses::default(),
            salt: None,
            random_names: [].into(),
            survivor: None,
        }
    }
}

impl Files {
    /// Sets the wall clock. The files that exist before the first call get its time.
    pub(crate) fn set_time(&mut self, now: Time) {
        let now = i128::from(now);
        if self.now.replace(now).is_none() {
            for Node { attributes, .. } in self.nodes.values_mut() {
                (attributes.accessed, attributes.modified, attributes.changed) = (now, now, now);
            }
        }
    }

    pub(crate) fn now(&self) -> i128 {
        self.now.unwrap_or(0)
    }

    fn node(&mut self, inode: Inode) -> &mut Node {
        self.nodes.get_mut(&inode).expect("an inode stays while anything refers to it")
    }

    pub(crate) fn get(&self, name: &Name) -> Result<Inode, Errno> {
        if self.is_directory(name.0) { self.names.get(name).copied().ok_or(Errno::NOENT) } else { Err(Errno::NOTDIR) }
    }

    /// The inode of a path from the root that has no symbolic links.
    pub(crate) fn find(&self, path: &[Vec<u8>]) -> Result<Inode, Errno> {
        path.iter().try_fold(ROOT, |directory, name| self.get(&(directory, name.clone())))
    }

    /// The last name of a path, which need not exist.
    pub(crate) fn name(&self, path: &[Vec<u8>]) -> Result<Name, Errno> {
        let (name, above) = path.split_last().ok_or(Errno::EXIST)?;
        let directory = self.find(above)?;
        if self.is_directory(directory) { Ok((directory, name.clone())) } else { Err(Errno::NOTDIR) }
    }

    /// An absolute path of an inode, unless it was removed.
    pub(crate) fn path_of(&self, inode: Inode) -> Option<Vec<u8>> {
        if inode == ROOT {
            return Some("/".into());
        }
        let ((directory, name), _) = self.names.iter().find(|(_, named)| **named == inode)?;
        Some(join(&self.path_of(*directory)?, name))
    }

    /// One of the `S_IF` constants.
    pub(crate) fn type_of(&self, inode: Inode) -> u32 {
        self.attributes(inode).mode & S_IFMT
    }

    pub(crate) fn is_directory(&self, inode: Inode) -> bool {
        self.type_of(inode) == S_IFDIR
    }

    pub(crate) fn attributes(&self, inode: Inode) -> &Attributes {
        &self.nodes[&inode].attributes
    }

    /// The attributes, for a change of them.
    pub(crate) fn touch(&mut self, inode: Inode) -> &mut Attributes {
        let (now, count) = (self.now(), self.count);
        let node = self.node(inode);
        (node.attributes.changed, node.last_change) = (now, count);
        &mut node.attributes
    }

    /// Notes a read, by the rule of the mount option `relatime`.
    pub(crate) fn note_access(&mut self, inode: Inode) {
        let now = self.now();
        let Attributes { accessed, modified, changed, .. } = &mut self.node(inode).attributes;
        if *accessed <= *modified.max(changed) || now - *accessed >= i128::from(24 * 3600 * SECOND) {
            *accessed = now;
        }
    }

    pub(crate) fn content(&self, inode: Inode) -> &Content {
        &self.nodes[&inode].cached
    }

    /// The number of hard links. A directory also has its `.`, and the `..` of each directory in it.
    pub(crate) fn links(&self, inode: Inode) -> usize {
        let names = self.names.values().filter(|named| **named == inode).count() + usize::from(inode == ROOT);
        if names > 0 && self.is_directory(inode) {
            2 + self.list(inode).filter(|(_, inner)| self.is_directory(*inner)).count()
        } else {
            names
        }
    }

    pub(crate) fn list(&self, directory: Inode) -> impl Iterator<Item = (&[u8], Inode)> {
        self.names.range((directory, Vec::new())..(directory + 1, Vec::new())).map(|(name, inode)| (&*name.1, *inode))
    }

    /// `mode` has the type and the permissions.
    pub(crate) fn create(&mut self, name: Name, mode: u32) -> Result<Inode, Errno> {
        if self.names.contains_key(&name) {
            return Err(Errno::EXIST);
        }
        let inode = self.create_unnamed(mode);
        self.node(inode).attributes.is_in_memory = self.attributes(name.0).is_in_memory;
        self.link(name, inode)?;
        self.node(inode).last_allocation = self.count;
        Ok(inode)
    }

    pub(crate) fn create_unnamed(&mut self, mode: u32) -> Inode {
        let now = self.now();
        let attributes = Attributes { mode, accessed: now, modified: now, changed: now, ..Attributes::default() };
        self.count += 1;
        self.nodes.insert(self.count, Node { attributes, ..Node::default() });
        self.count
    }

    pub(crate) fn link(&mut self, name: Name, inode: Inode) -> Result<(), Errno> {
        if self.names.contains_key(&name) {
            return Err(Errno::EXIST);
        }
        self.log(Operation::Link(name, inode));
        Ok(())
    }

    pub(crate) fn remove(&mut self, name: Name, is_directory: bool) -> Result<(), Errno> {
        self.may_go(self.get(&name)?, is_directory)?;
        self.log(Operation::Remove(name));
        Ok(())
    }

    /// The caller checks that a directory does not move into itself.
    pub(crate) fn rename(&mut self, source: Name, target: Name) -> Result<(), Errno> {
        let (inode, replaced) = (self.get(&source)?, self.get(&target).ok());
        match replaced {
            Some(replaced) if replaced == inode => return Ok(()),
            Some(replaced) => self.may_go(replaced, self.is_directory(inode))?,
            None => {}
        }
        self.log(Operation::Rename { source, target, inode, replaces: replaced.is_some() });
        Ok(())
    }

    /// Swaps what two names stand for.
    pub(crate) fn exchange(&mut self, one: Name, other: Name) -> Result<(), Errno> {
        let inodes = (self.get(&one)?, self.get(&other)?);
        self.log(Operation::Exchange([(one, inodes.1), (other, inodes.0)]));
        Ok(())
    }

    fn may_go(&self, inode: Inode, as_directory: bool) -> Result<(), Errno> {
        match (self.is_directory(inode), as_directory) {
            (true, false) => Err(Errno::ISDIR),
            (false, true) => Err(Errno::NOTDIR),
            _ if self.list(inode).next().is_some() => Err(Errno::NOTEMPTY),
            _ => Ok(()),
        }
    }

    fn log(&mut self, operation: Operation) {
        self.count += 1;
        for (name, inode) in operation.edits() {
            self.touch(name.0).modified = self.now();
            for concerned in inode.into_iter().chain(self.names.get(name).copied()) {
                self.touch(concerned);
            }
        }
        operation.apply(&mut self.names);
        if operation.edits().iter().any(|(name, _)| !self.attributes(name.0).is_in_memory) {
            self.journal.push(JournalEntry { number: self.count, operation });
        }
    }

    /// The caller bounds the size.
    pub(crate) fn write(&mut self, inode: Inode, start: usize, bytes: Vec<u8>) {
        let (node, end) = (self.node(inode), start + bytes.len());
        if bytes.is_empty() {
            return;
        } else if node.dropped.is_empty() {
            return self.change(inode, Change::Write(start, bytes));
        }
        // The whole page is dirty again, with the bytes that a failed sync has dropped.
        node.cached.write(start, &bytes);
        let pages = start / PAGE * PAGE..end.next_multiple_of(PAGE);
        node.dropped.retain(|range| range.start < pages.start || range.end > pages.end);
        let bytes = node.cached.read(pages.start, pages.len());
        self.change(inode, Change::Write(pages.start, bytes));
    }

    pub(crate) fn resize(&mut self, inode: Inode, length: usize) {
        if length < self.content(inode).len() {
            self.free_behind(inode, length);
        }
        let is_new = length != self.content(inode).len();
        if is_new {
            self.change(inode, Change::Resize(length));
            if !self.attributes(inode).is_in_memory {
                self.journal.push(JournalEntry { number: self.count, operation: Operation::Resize(inode) });
            }
        } else {
            self.touch(inode).modified = self.now();
        }
    }

    fn change(&mut self, inode: Inode, change: Change) {
        self.count += 1;
        let number = self.count;
        let now = self.now();
        let node = self.node(inode);
        if !matches!(&change, Change::Write(start, bytes) if node.cached.is_written(&(*start..start + bytes.len()))) {
            node.last_allocation = number;
        }
        // An overwrite changes the inode only if that gets another time.
        if node.last_allocation == number || now.abs_diff(node.attributes.modified) >= JIFFY.into() {
            node.last_change = number;
        }
        node.attributes.modified = now;
        node.attributes.changed = now;
        change.apply(&mut node.cached);
        if !node.attributes.is_in_memory {
            node.pending.push((number, change));
        }
    }

    /// Checks the model itself. A mistake in it would otherwise look like a bug of the server.
    fn assert_invariants(&self) {
        assert!(self.journal.is_sorted_by(|one, next| one.number < next.number), "the journal is in order");
        let mut names = self.durable_names.clone();
        self.journal.iter().for_each(|entry| entry.operation.apply(&mut names));
        let on_disk = |((directory, _), _): &(&Name, &Inode)| !self.attributes(*directory).is_in_memory;
        assert!(
            self.names.iter().filter(on_disk).eq(&names),
            "the journal leads from the durable names to the present ones"
        );
        for ((directory, _), inode) in &self.names {
            assert!(
                self.is_directory(*directory) && self.nodes.contains_key(inode),
                "a name is in a directory, and has a file"
            );
        }
        for node in self.nodes.values() {
            assert!(node.pending.is_sorted_by(|one, next| one.0 < next.0), "the changes of a file are in order");
        }
    }

    /// Reads a file from the disk again, so that the bytes which a failed sync has dropped no longer show.
    pub(crate) fn drop_cache(&mut self, inode: Inode) {
        let node = self.node(inode);
        if !std::mem::take(&mut node.dropped).is_empty() {
            let length = node.cached.len();
            node.cached.clone_from(&node.durable);
            node.pending.iter().for_each(|(_, change)| change.apply(&mut node.cached));
            node.cached.resize(length);
        }
    }

    /// Forgets the content of the files that have no name, cannot get one back in a power failure, and are not in use.
    /// Returns how many bytes the others take.
    pub(crate) fn collect(&mut self, mut in_use: BTreeSet<Inode>) -> usize {
        in_use.extend(self.names.values().chain(self.durable_names.values()));
        in_use.extend(self.journal.iter().flat_map(|entry| entry.operation.edits()).filter_map(|(_, inode)| inode));
        let mut bytes = 0;
        for (inode, node) in &mut self.nodes {
            if !in_use.contains(inode) {
                (node.cached, node.durable, node.pending) = Default::default();
            }
            let pending = node.pending.iter().map(|(_, it)| if let Change::Write(_, it) = it { it.len() } else { 0 });
            bytes += node.cached.bytes_in_memory().max(node.durable.bytes_in_memory()).max(pending.sum());
        }
        bytes
    }
}
