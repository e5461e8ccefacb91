//! `open`, for the files of the disk, of the host and of the model.
//!
//! As in Linux, unknown flags are ignored. `O_NOCTTY` and `O_LARGEFILE` have no effect, since there are no terminals and all
//! offsets have 64 bits.

use libc::{
    O_ACCMODE, O_CLOEXEC, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_PATH, O_RDONLY, O_TMPFILE, O_TRUNC,
    O_WRONLY, S_IFDIR, S_IFIFO, S_IFLNK, S_IFREG, S_IFSOCK, S_IRUSR, S_IWUSR, S_IXUSR,
};
use rustix::io::Errno;

use super::names::trimmed;
use super::paths::Place;
use crate::kernel::operands::{Buffer, PathAt};
use crate::kernel::{Answer, Effect, Kind, Machine, STEP_FILE, Stop, Wait};
use crate::model::files::{Inode, Name};
use crate::model::ready::RETRY;
use crate::root::names_of;

/// The C library defines it as 0, and Linux sets it for every file that has a path.
const O_LARGEFILE: i32 = 0o100_000;

#[derive(Clone, Copy)]
struct OpenFlags(i32);

impl OpenFlags {
    fn has(self, flags: i32) -> bool {
        self.0 & flags == flags
    }

    fn reads(self) -> bool {
        self.0 & O_ACCMODE != O_WRONLY
    }

    fn writes(self) -> bool {
        self.0 & O_ACCMODE != O_RDONLY
    }

    fn follows(self) -> bool {
        !self.has(O_NOFOLLOW) && !self.has(O_CREAT | O_EXCL)
    }

    fn changes(self) -> bool {
        self.writes() || self.has(O_TRUNC)
    }
}

impl Machine {
    pub(in crate::kernel) fn open(&mut self, at: PathAt, flags: i32, mode: u32) -> Answer {
        let of_path = O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
        let flags =
            OpenFlags(if flags & O_PATH == 0 { flags & !libc::O_NOCTTY | O_LARGEFILE } else { flags & of_path });
        if flags.has(O_CREAT | O_DIRECTORY) || flags.has(O_TMPFILE) && !flags.writes() {
            return Err(Errno::INVAL.into());
        }
        let path = self.absolute(at.directory, at.address)?;
        if path == b"/dev/ptmx" {
            return self.lacks("`open` for a terminal", Errno::NOENT, "ENOENT");
        }
        let follows = flags.follows();
        if flags.has(O_CREAT) {
            self.check_no_slash(&path, follows)?;
        }
        let mut place = self.locate(&path, follows)?;
        if flags.changes() || flags.has(O_CREAT) {
            place = self.copy_up(place)?;
        }
        let (path, mode) = (place.path().unwrap_or(path), S_IFREG | mode & 0o7777 & !self.task().umask);
        let kind = match place {
            Place::Disk(names) => match self.files.find(&names) {
                Ok(_) if flags.has(O_CREAT | O_EXCL) => return Err(Errno::EXIST.into()),
                Ok(inode) if flags.has(O_DIRECTORY) && !self.files.is_directory(inode) => {
                    return Err(Errno::NOTDIR.into());
                }
                Ok(directory) if flags.has(O_TMPFILE) => {
                    self.permit(directory, S_IWUSR | S_IXUSR)?;
                    let inode = self.files.create_unnamed(mode);
                    self.claim(inode, directory);
                    self.files.touch(inode).is_in_memory = self.files.attributes(directory).is_in_memory;
                    Kind::File(inode)
                }
                Ok(inode) if self.files.type_of(inode) == S_IFIFO && !flags.has(O_PATH) => {
                    return self.open_fifo(inode, flags);
                }
                Ok(inode) => self.open_inode(inode, path, flags)?,
                Err(Errno::NOENT) if flags.has(O_CREAT) => Kind::File(self.create(self.files.name(&names)?, mode)?),
                Err(error) => return Err(error.into()),
            },
            Place::Special(Kind::Text(_)) if flags.changes() => return self.read_only(&path),
            Place::Special(kind) if flags.has(O_DIRECTORY) && !matches!(kind, Kind::Directory { .. }) => {
                return Err(Errno::NOTDIR.into());
            }
            Place::Special(Kind::Null) if path == STEP_FILE.as_bytes() && !flags.has(O_PATH) => self.open_step()?,
            Place::Special(Kind::Notes { is_shared }) => self.open_notes(flags.0, is_shared)?,
            Place::Special(kind) => self.as_resolved(&path, flags.0, kind),
            Place::Link(_) => return Err(Errno::LOOP.into()),
            Place::Descriptor(fd) => match self.open_of(fd)?.kind {
                Kind::File(inode) => self.open_inode(inode, path, flags)?,
                Kind::Output(stream) => Kind::Output(stream),
                Kind::Pipe { .. } => return self.duplicate(fd, 0, flags.has(O_CLOEXEC)),
                _ => return Err(Errno::NXIO.into()),
            },
            Place::Host { ref origin, .. } if !flags.has(O_PATH) && self.is_unreadable(origin) => {
                return Err(Errno::ACCESS.into());
            }
            Place::Host { ref origin, .. } => match self.root.metadata(origin)?.kind() {
                S_IFDIR => Kind::Directory { path, inode: None, entries: Vec::new() },
                _ if flags.has(O_DIRECTORY) => return Err(Errno::NOTDIR.into()),
                S_IFLNK if flags.has(O_PATH) => return self.copy_up(place).and_then(|_| self.open(at, flags.0, mode)),
                S_IFLNK => return Err(Errno::LOOP.into()),
                _ => Kind::Host(self.open_in_root(origin)?.into()),
            },
        };
        self.install(kind, flags.0)
    }

    fn is_unreadable(&self, origin: &[u8]) -> bool {
        self.settings.account.is_some()
            && self.root.metadata(origin).is_ok_and(|it| !self.allows(it.mode, it.owner, S_IRUSR))
    }

    /// `openat2`, whose `open_how` also has rules for the lookup.
    pub(in crate::kernel) fn open_confined(&mut self, at: PathAt, how: Buffer) -> Answer {
        const KNOWN_RULES: u64 = 0x3F;
        let [flags, mode, rules] = self.memory().words(how.address)?;
        let path = self.memory().text(at.address)?;
        let start = match path.first() {
            _ if how.length < size_of::<libc::open_how>() || rules & !KNOWN_RULES != 0 => {
                return Err(Errno::INVAL.into());
            }
            _ if rules & (libc::RESOLVE_IN_ROOT | libc::RESOLVE_NO_XDEV) != 0 => {
                return self.missing("`openat2` with RESOLVE_IN_ROOT or RESOLVE_NO_XDEV");
            }
            Some(b'/') if rules & libc::RESOLVE_BENEATH != 0 => return Err(Errno::XDEV.into()),
            Some(b'/') => Vec::new(),
            _ => names_of(&self.directory_of(at.directory)?),
        };
        self.resolve_within(start, &path, OpenFlags(flags as i32).follows(), rules)?;
        self.open(at, flags as i32, mode as u32)
    }

    /// A slash at the end of a path, or of the link that it ends in, asks for a directory, which `open` cannot create.
    fn check_no_slash(&self, path: &[u8], follows: bool) -> Answer<()> {
        let (_, has_slash) = self.resolve(trimmed(path), follows && !path.ends_with(b"/"))?;
        if has_slash || path.ends_with(b"/") { Err(Errno::ISDIR.into()) } else { Ok(()) }
    }

    fn permit_open(&self, inode: Inode, flags: OpenFlags) -> Answer<()> {
        self.permit(inode, if flags.reads() { S_IRUSR } else { 0 } | if flags.changes() { S_IWUSR } else { 0 })
    }

    fn open_inode(&mut self, inode: Inode, path: Vec<u8>, flags: OpenFlags) -> Answer<Kind> {
        let kind = self.files.type_of(inode);
        match kind {
            _ if flags.has(O_PATH) => {}
            S_IFDIR if flags.changes() || flags.has(O_CREAT) => return Err(Errno::ISDIR.into()),
            S_IFLNK => return Err(Errno::LOOP.into()),
            S_IFSOCK => return Err(Errno::NXIO.into()),
            _ => self.permit_open(inode, flags)?,
        }
        if flags.has(O_TRUNC) {
            self.resize(inode, 0)?;
        }
        let directory = Kind::Directory { path, inode: Some(inode), entries: Vec::new() };
        Ok(if kind == S_IFDIR { directory } else { Kind::File(inode) })
    }

    /// Creates a file of any type.
    pub(in crate::kernel) fn create(&mut self, name: Name, mode: u32) -> Answer<Inode> {
        if self.files.get(&name).is_ok() {
            return Err(Errno::EXIST.into());
        }
        self.permit(name.0, S_IWUSR)?;
        self.before_change()?;
        let directory = name.0;
        let inode = self.files.create(name, mode)?;
        self.claim(inode, directory);
        self.after_change(Effect::Wrote);
        Ok(inode)
    }

    /// An end of a named pipe waits for the other end. The call that comes second opens both, and the first finds its end when it
    /// is carried out again.
    fn open_fifo(&mut self, inode: Inode, flags: OpenFlags) -> Answer {
        self.permit_open(inode, flags)?;
        let known = self.pipes.iter().find(|(_, pipe)| pipe.inode == Some(inode)).map(|(id, _)| *id);
        let (pipe, thread) = (known.unwrap_or_else(|| self.new_pipe()), self.current);
        self.pipe_of(pipe).inode = Some(inode);
        if let Some((_, Some(open))) = self.pipe_of(pipe).openers.remove(&thread) {
            return self.name(open, 0, flags.has(O_CLOEXEC));
        }
        let end = |flags: OpenFlags| Kind::Pipe {
            reads: flags.reads().then_some(pipe),
            writes: flags.writes().then_some(pipe),
        };
        for (other, (other_flags, mut open)) in std::mem::take(&mut self.pipe_of(pipe).openers) {
            let matches = if OpenFlags(other_flags).writes() { flags.reads() } else { flags.writes() };
            if open.is_none() && matches && self.awaits_retry(other) {
                open = Some(self.new_open(end(OpenFlags(other_flags)), other_flags));
            }
            self.pipe_of(pipe).openers.insert(other, (other_flags, open));
        }
        let (has_reader, has_writer) = self.ends_of(pipe);
        let (has_reader, has_writer) = (has_reader || flags.reads(), has_writer || flags.writes());
        if !(has_reader && has_writer || flags.has(O_NONBLOCK)) {
            self.pipe_of(pipe).openers.insert(thread, (flags.0, None));
            return Err(Stop::Wait(Wait::Ready(vec![(0, RETRY)])));
        } else if !has_reader {
            return Err(Errno::NXIO.into());
        }
        self.retry_all();
        let state = self.pipe_of(pipe);
        (state.lacks_reader, state.lacks_writer, state.expects_writer) = (false, !has_writer, !has_writer);
        self.install(end(flags), flags.0)
    }
}
