//! The calls that describe files: their status, and the entries of directories.

use libc::{AT_EMPTY_PATH, AT_SYMLINK_NOFOLLOW, DT_DIR, DT_UNKNOWN, S_IFCHR, S_IFDIR, S_IFIFO, S_IFREG, S_IFSOCK};
use rustix::io::Errno;
use sim::base::random::prf;

use super::paths::Place;
use super::procfs::Entry;
use crate::kernel::open::OpenId;
use crate::kernel::operands::{Address, Fd, LookupFlags, PathAt, Value};
use crate::kernel::{Answer, Kind, Machine};
use crate::model::files::{Inode, PAGE, ROOT, SECTOR};
use crate::root::{Metadata, Owner, join};

pub(in crate::kernel) const NANOSECONDS: i128 = 1_000_000_000;
/// The device numbers of the disk, of `/dev/shm`, of the files that the model makes up, and of pipes and sockets.
pub(in crate::kernel) const DISK: u64 = libc::makedev(254, 0);
const MEMORY: u64 = libc::makedev(0, 3);
const MADE_UP: u64 = libc::makedev(0, 2);
const NO_DISK: u64 = libc::makedev(0, 4);

#[derive(Default)]
pub(in crate::kernel) struct Status {
    pub device: u64,
    pub inode: u64,
    file: Option<Inode>,
    /// The device that it is, if it is one.
    special: u64,
    links: u64,
    pub mode: u32,
    pub owner: Option<Owner>,
    pub size: u64,
    /// Of the last access, the last write and the last change, in nanoseconds.
    times: [i128; 3],
}

impl Status {
    pub(crate) fn on_disk(&self) -> Option<Inode> {
        self.file
    }

    /// What `/proc/PID/fd` shows for a file without a path.
    pub(crate) fn link_target(&self) -> Vec<u8> {
        let kind = match self.mode & libc::S_IFMT {
            S_IFIFO => "pipe",
            S_IFSOCK => "socket",
            _ => "anon_inode",
        };
        format!("{kind}:[{}]", self.inode).into()
    }

    pub(crate) fn is_made_up(&self) -> bool {
        self.device == MADE_UP
    }

    /// Its times, as seconds and nanoseconds.
    fn split_times(&self) -> [[u64; 2]; 3] {
        self.times.map(|time| [time.div_euclid(NANOSECONDS) as u64, time.rem_euclid(NANOSECONDS) as u64])
    }
}

/// An entry of a directory.
#[derive(Clone)]
pub(in crate::kernel) struct Listed {
    pub name: Vec<u8>,
    pub inode: u64,
    /// One of the `DT_` constants.
    pub kind: u8,
}

/// The number of a file of the root. It is the same on every host, and no file that a machine creates has it.
fn number_of(origin: &[u8]) -> u64 {
    origin.iter().fold(0, |hash, byte| prf(hash, (*byte).into(), 0, 0)) >> 12 | 1 << 52
}

fn of_root(origin: &[u8], it: &Metadata) -> Status {
    let times = [i128::from(it.modified) * NANOSECONDS; 3];
    Status {
        device: DISK,
        inode: number_of(origin),
        links: 1,
        mode: it.mode,
        owner: it.owner,
        size: it.size,
        times,
        ..Status::default()
    }
}

impl Machine {
    fn status_of_inode(&self, inode: Inode) -> Status {
        let it = self.files.attributes(inode);
        let size =
            if self.files.is_directory(inode) { PAGE } else { self.files.content(inode).len() + it.target.len() };
        Status {
            device: if it.is_in_memory { MEMORY } else { DISK },
            inode: self.shown_number(inode),
            file: Some(inode),
            special: 0,
            // One link says that the directories in it are not counted.
            links: if it.origin.is_some() && self.files.is_directory(inode) {
                1
            } else {
                self.files.links(inode) as u64
            },
            mode: it.mode,
            owner: it.owner,
            size: size as u64,
            times: [it.accessed, it.modified, it.changed],
        }
    }

    /// A file of the root keeps its number when it is copied to the disk.
    fn shown_number(&self, inode: Inode) -> u64 {
        self.files.attributes(inode).origin.as_deref().map_or(inode, number_of)
    }

    /// `id` tells the file apart from others that have no inode.
    fn status_of_kind(&self, kind: &Kind, id: OpenId) -> Answer<Status> {
        let (mode, size, inode) = match *kind {
            Kind::File(inode) | Kind::Directory { inode: Some(inode), .. } => return Ok(self.status_of_inode(inode)),
            Kind::Host(ref file) => return Ok(of_root(&file.path, &file.metadata)),
            Kind::Directory { ref path, .. } if let Ok(Place::Host { origin, .. }) = self.place(path) => {
                return Ok(of_root(&origin, &self.root.metadata(&origin)?));
            }
            Kind::Directory { .. } => (S_IFDIR | 0o555, 0, id),
            Kind::Text(ref text) => (S_IFREG | 0o444, text.len() as u64, id),
            Kind::ThreadName(_) => (S_IFREG | 0o644, 0, id),
            Kind::Null | Kind::Notes { .. } => (S_IFCHR | 0o666, 0, 0),
            Kind::Zero { .. } | Kind::Random => (S_IFCHR | 0o666, 0, id),
            Kind::Socket(_) | Kind::Local(_) | Kind::Netlink(_) => (S_IFSOCK | 0o777, 0, id),
            Kind::Pipe { reads: Some(pipe), .. } | Kind::Pipe { writes: Some(pipe), .. } => {
                match self.pipes[&pipe].inode {
                    Some(inode) => return Ok(self.status_of_inode(inode)),
                    None => (S_IFIFO | 0o600, 0, pipe),
                }
            }
            Kind::Output(_) if self.is_line_buffered(kind) => (S_IFCHR | 0o600, 0, id),
            Kind::Output(_) => (S_IFIFO | 0o600, 0, id),
            _ => (0o600, 0, id),
        };
        let device = if matches!(mode & libc::S_IFMT, S_IFREG | S_IFDIR) { MADE_UP } else { NO_DISK };
        let special = match *kind {
            Kind::Null => libc::makedev(1, 3),
            Kind::Zero { is_full } => libc::makedev(1, if is_full { 7 } else { 5 }),
            Kind::Random => libc::makedev(1, 9),
            Kind::Output(_) if self.is_line_buffered(kind) => libc::makedev(136, 0),
            _ => 0,
        };
        Ok(Status {
            device,
            inode,
            file: None,
            special,
            links: 1,
            mode,
            owner: None,
            size,
            times: [self.files.now(); 3],
        })
    }

    pub(in crate::kernel) fn status_of(&mut self, fd: Fd) -> Answer<Status> {
        let id = self.id_of(fd)?;
        self.status_of_open(id)
    }

    pub(in crate::kernel) fn status_of_open(&self, id: OpenId) -> Answer<Status> {
        self.status_of_kind(&self.opens[&id].kind, id)
    }

    pub(in crate::kernel) fn status_of_path(&self, path: &[u8], follows: bool) -> Answer<Status> {
        match self.locate(path, follows)? {
            Place::Disk(names) => Ok(self.status_of_inode(self.files.find(&names)?)),
            Place::Host { origin, .. } => Ok(of_root(&origin, &self.root.metadata(&origin)?)),
            Place::Special(kind) => self.status_of_kind(&kind, u64::MAX),
            Place::Link(_) => {
                Ok(Status { device: NO_DISK, links: 1, mode: libc::S_IFLNK | 0o777, ..Status::default() })
            }
            Place::Descriptor(fd) => {
                self.status_of_open(self.tasks[&self.threads[&self.current].process].descriptors[&fd].0)
            }
        }
    }

    pub(in crate::kernel) fn status(&mut self, at: PathAt, flags: LookupFlags) -> Answer<Status> {
        let is_empty = flags.has(AT_EMPTY_PATH) && (at.address == 0 || self.memory().read(at.address, 1)? == [0]);
        let path = match at.directory {
            libc::AT_FDCWD if is_empty => self.task().directory.clone(),
            fd if is_empty => return self.status_of(fd),
            _ => self.absolute(at.directory, at.address)?,
        };
        self.status_of_path(&path, !flags.has(AT_SYMLINK_NOFOLLOW))
    }

    /// The same for a file that is about to change, and therefore has to be on the disk.
    pub(in crate::kernel) fn status_for_change(&mut self, at: PathAt, flags: LookupFlags) -> Answer<Status> {
        let status = self.status(at, flags)?;
        if status.device != DISK || status.file.is_some() {
            return Ok(status);
        }
        let (path, follows) = match (self.absolute(at.directory, at.address), at.directory) {
            (Ok(path), _) => (path, !flags.has(AT_SYMLINK_NOFOLLOW)),
            (_, libc::AT_FDCWD) => (self.task().directory.clone(), true),
            (_, fd) => (format!("/proc/self/fd/{fd}").into(), true),
        };
        self.locate(&path, follows).and_then(|place| self.copy_up(place))?;
        self.status(at, flags)
    }

    pub(in crate::kernel) fn stat(&mut self, at: PathAt, into: Address, flags: LookupFlags) -> Answer {
        let status @ Status { device, inode, links, mode, size, .. } = self.status(at, flags)?;
        let [user, group] = self.owner(status.owner).map(u64::from);
        let blocks = size.next_multiple_of(PAGE as u64) / SECTOR as u64;
        let head =
            [device, inode, links, u64::from(mode) | user << 32, group, status.special, size, PAGE as u64, blocks];
        self.memory().write_words(into, &[&head[..], status.split_times().as_flattened(), &[0; 3]].concat())?;
        Ok(0)
    }

    /// Gives the fields of `stat`, whichever are asked for.
    pub(in crate::kernel) fn statx(&mut self, at: PathAt, flags: LookupFlags, _wanted: u32, into: Address) -> Answer {
        let status @ Status { device, inode, links, mode, size, .. } = self.status(at, flags)?;
        let [user, group] = self.owner(status.owner).map(u64::from);
        let blocks = size.next_multiple_of(PAGE as u64) / SECTOR as u64;
        let pair = |low: u64, high: u64| low | high << 32;
        let mask = pair(libc::STATX_BASIC_STATS.into(), PAGE as u64);
        let [accessed, modified, changed] = status.split_times();
        let mut words = vec![mask, 0, pair(links, user), pair(group, mode.into()), inode, size, blocks, 0];
        words.extend([accessed, [0; 2], changed, modified].as_flattened());
        words.extend([status.special, device].map(|it| pair(libc::major(it).into(), libc::minor(it).into())));
        words.resize(32, 0);
        self.memory().write_words(into, &words)?;
        Ok(0)
    }

    /// The disk is an ext4 of 64 GiB that is half full, unless a fault has filled it.
    pub(in crate::kernel) fn file_system(&mut self, at: PathAt, into: Address, flags: LookupFlags) -> Answer {
        const PIPEFS_MAGIC: i64 = 0x5049_5045;
        const SOCKFS_MAGIC: i64 = 0x534F_434B;
        // ST_VALID and ST_RELATIME.
        const FLAGS: u64 = 0x1020;
        let Status { device, mode, .. } = self.status(at, flags)?;
        let (kind, blocks) = match (device, mode & libc::S_IFMT) {
            (DISK, _) => (libc::EXT4_SUPER_MAGIC, 1 << 24),
            (MEMORY, _) | (_, S_IFCHR) => (libc::TMPFS_MAGIC, 1 << 20),
            (_, S_IFIFO) => (PIPEFS_MAGIC, 0),
            (_, S_IFSOCK) => (SOCKFS_MAGIC, 0),
            _ => (libc::PROC_SUPER_MAGIC, 0),
        };
        let free = if device == DISK && self.exact.is_disk_full { 0 } else { blocks / 2 };
        self.report(
            into,
            &[kind as u64, 4096, blocks, free, free, blocks / 16, blocks / 32, device, 255, 4096, FLAGS, 0, 0, 0, 0],
        )
    }

    fn entries(&self, path: &[u8], inode: Option<Inode>) -> Answer<Vec<Listed>> {
        let dots = |inodes: [u64; 2]| {
            [".", ".."].into_iter().zip(inodes).map(|(name, inode)| Listed { name: name.into(), inode, kind: DT_DIR })
        };
        let in_root =
            |origin: &[u8], name: Vec<u8>| Listed { inode: number_of(&join(origin, &name)), name, kind: DT_UNKNOWN };
        let Some(inode) = inode else {
            let mut entries: Vec<_> = dots([ROOT; 2]).collect();
            if let Place::Host { origin, .. } = self.place(path)? {
                entries.extend(self.root.list(&origin).into_iter().map(|name| in_root(&origin, name)));
            } else if let Some(Entry::Directory(names)) =
                self.made_up(&path.split(|byte| *byte == b'/').skip(1).collect::<Vec<_>>())
            {
                entries.extend(names.into_iter().map(|name| Listed {
                    name: name.into(),
                    inode: ROOT,
                    kind: DT_UNKNOWN,
                }));
            }
            return Ok(entries);
        };
        let above = [&self.files.path_of(inode).ok_or(Errno::NOENT)?[..], b"/.."].concat();
        let mut entries: Vec<_> =
            dots([self.shown_number(inode), self.status_of_path(&above, true).map_or(ROOT, |it| it.inode)]).collect();
        let kind = |inode| (self.files.type_of(inode) >> 12) as u8;
        entries.extend(self.files.list(inode).map(|(name, inode)| Listed {
            name: name.into(),
            inode: self.shown_number(inode),
            kind: kind(inode),
        }));
        let origin = self.files.attributes(inode).origin.as_deref().unwrap_or_default();
        entries.extend(self.names_in_root(inode).into_iter().map(|name| in_root(origin, name)));
        // ext4 lists names by a hash that differs from disk to disk.
        let salt = self.files.salt.unwrap_or(0);
        entries.sort_by_cached_key(|it| it.name.iter().fold(salt, |hash, byte| prf(hash, (*byte).into(), 0, 0)));
        Ok(entries)
    }

    /// `is_old`: the type of a file is the last byte of its entry, as `getdents` has it.
    pub(in crate::kernel) fn list(&mut self, fd: Fd, into: Value, is_old: bool) -> Answer {
        let id = self.usable(fd)?;
        let (Kind::Directory { path, inode, entries }, position) = (&self.opens[&id].kind, self.opens[&id].position)
        else {
            return Err(Errno::NOTDIR.into());
        };
        let fresh = if position == 0 || entries.is_empty() { Some(self.entries(path, *inode)?) } else { None };
        let (open, mut bytes) = (self.open_of(fd)?, Vec::new());
        if let Kind::Directory { entries, .. } = &mut open.kind {
            *entries = fresh.unwrap_or(std::mem::take(entries));
            for Listed { name, inode, kind } in entries.iter().skip(position as usize) {
                let length = (20 + name.len()).next_multiple_of(8);
                let end = bytes.len() + length;
                match (end > into.length, bytes.is_empty()) {
                    (true, true) => return Err(Errno::INVAL.into()),
                    (true, false) => break,
                    _ => open.position += 1,
                }
                let (inode, next) = (inode.to_le_bytes(), open.position.to_le_bytes());
                bytes.extend([&inode[..], &next, &(length as u16).to_le_bytes(), &[*kind], name].concat());
                bytes.resize(end, 0);
                if is_old {
                    bytes[end - length + 18..].rotate_left(1);
                }
            }
        }
        Ok(self.memory().write(into.address, &bytes).map(|()| bytes.len() as i64)?)
    }
}
