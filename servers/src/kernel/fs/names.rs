//! The calls that create, remove and rename the names of the disk.

use libc::{
    AT_EMPTY_PATH, AT_REMOVEDIR, AT_SYMLINK_FOLLOW, AT_SYMLINK_NOFOLLOW, S_IFDIR, S_IFIFO, S_IFLNK, S_IFMT, S_IFREG,
    S_IFSOCK, S_IWUSR,
};
use rustix::io::Errno;

use super::paths::Place;
use crate::kernel::operands::{Address, Flags, PathAt};
use crate::kernel::{Answer, Effect, Machine};
use crate::model::files::{Inode, Name};

const NO_REPLACE: i32 = libc::RENAME_NOREPLACE as i32;
const EXCHANGE: i32 = libc::RENAME_EXCHANGE as i32;

/// The last name of a path on the disk, which need not exist.
pub(in crate::kernel) struct Entry {
    pub name: Name,
    /// Its absolute path without symbolic links.
    path: Vec<u8>,
    /// Whether the path ends in a slash, so that it has to be a directory.
    has_slash: bool,
}

/// The path without the slashes at its end.
pub(in crate::kernel) fn trimmed(path: &[u8]) -> &[u8] {
    &path[..path.iter().rposition(|byte| *byte != b'/').map_or(1, |last| last + 1)]
}

fn is_below(path: &[u8], directory: &[u8]) -> bool {
    path.strip_prefix(directory).is_some_and(|rest| rest.starts_with(b"/"))
}

impl Machine {
    /// `of_dots`: the error for a path that ends in `.`, and for one that ends in `..`.
    fn entry(&mut self, path: &[u8], of_dots: [Errno; 2]) -> Answer<Entry> {
        let (has_slash, path) = (path.ends_with(b"/"), trimmed(path));
        let place = self.locate(path, false).and_then(|place| self.copy_up(place))?;
        match (&place, place.path()) {
            _ if path.ends_with(b"/.") => Err(of_dots[0].into()),
            _ if path.ends_with(b"/..") => Err(of_dots[1].into()),
            (_, Some(path)) if path == b"/dev/shm" => Err(Errno::BUSY.into()),
            (Place::Disk(names), Some(path)) if !names.is_empty() => {
                Ok(Entry { name: self.files.name(names)?, path, has_slash })
            }
            _ => self.read_only(path),
        }
    }

    fn entry_at(&mut self, at: PathAt, of_dots: [Errno; 2]) -> Answer<Entry> {
        let path = self.absolute(at.directory, at.address)?;
        self.entry(&path, of_dots)
    }

    fn share_a_mount(&self, one: Inode, other: Inode) -> bool {
        self.files.attributes(one).is_in_memory == self.files.attributes(other).is_in_memory
    }

    /// The name for a new file.
    pub(in crate::kernel) fn new_name(&mut self, path: &[u8], is_directory: bool) -> Answer<Name> {
        if self.status_of_path(trimmed(path), false).is_ok() {
            return Err(Errno::EXIST.into());
        }
        let entry = self.entry(path, [Errno::EXIST; 2])?;
        if entry.has_slash && !is_directory { Err(Errno::NOENT.into()) } else { Ok(entry.name) }
    }

    fn new_name_at(&mut self, at: PathAt, is_directory: bool) -> Answer<Name> {
        let path = self.absolute(at.directory, at.address)?;
        self.new_name(&path, is_directory)
    }

    pub(in crate::kernel) fn make_directory(&mut self, at: PathAt, mode: u32) -> Answer {
        let (name, mode) = (self.new_name_at(at, true)?, mode & 0o1777 & !self.task().umask);
        self.create(name, S_IFDIR | mode).map(|_| 0)
    }

    pub(in crate::kernel) fn make_node(&mut self, at: PathAt, mode: u32) -> Answer {
        let kind = match mode & S_IFMT {
            0 => S_IFREG,
            kind @ (S_IFREG | S_IFIFO | S_IFSOCK) => kind,
            libc::S_IFCHR | libc::S_IFBLK | S_IFDIR => return Err(Errno::PERM.into()),
            _ => return Err(Errno::INVAL.into()),
        };
        let (name, mode) = (self.new_name_at(at, false)?, mode & 0o7777 & !self.task().umask);
        self.create(name, kind | mode).map(|_| 0)
    }

    pub(in crate::kernel) fn symbolic_link(&mut self, target: Address, at: PathAt) -> Answer {
        let target = Some(self.memory().text(target)?).filter(|target| !target.is_empty()).ok_or(Errno::NOENT)?;
        let name = self.new_name_at(at, false)?;
        let inode = self.create(name, S_IFLNK | 0o777)?;
        self.files.touch(inode).target = target;
        Ok(0)
    }

    pub(in crate::kernel) fn link(
        &mut self,
        source: PathAt,
        at: PathAt,
        flags: Flags<{ AT_SYMLINK_FOLLOW | AT_EMPTY_PATH }>,
    ) -> Answer {
        let lookup = flags.0 & AT_EMPTY_PATH | if flags.has(AT_SYMLINK_FOLLOW) { 0 } else { AT_SYMLINK_NOFOLLOW };
        let source = self.status_for_change(source, Flags(lookup))?;
        let name = self.new_name_at(at, false)?;
        let inode = source.on_disk().filter(|inode| self.share_a_mount(*inode, name.0)).ok_or(Errno::XDEV)?;
        self.permit(name.0, S_IWUSR)?;
        if self.files.is_directory(inode) {
            return Err(Errno::PERM.into());
        }
        self.before_change()?;
        self.files.link(name, inode)?;
        self.after_change(Effect::Wrote);
        Ok(0)
    }

    pub(in crate::kernel) fn remove(&mut self, at: PathAt, flags: Flags<AT_REMOVEDIR>) -> Answer {
        let is_directory = flags.has(AT_REMOVEDIR);
        let entry =
            self.entry_at(at, if is_directory { [Errno::INVAL, Errno::NOTEMPTY] } else { [Errno::ISDIR; 2] })?;
        let inode = self.files.get(&entry.name)?;
        if entry.has_slash && !is_directory {
            return Err(if self.files.is_directory(inode) { Errno::ISDIR } else { Errno::NOTDIR }.into());
        }
        self.permit_renaming(entry.name.0, Some(inode))?;
        if is_directory && !self.names_in_root(inode).is_empty() {
            return Err(Errno::NOTEMPTY.into());
        }
        self.before_change()?;
        self.files.remove(entry.name, is_directory)?;
        self.after_change(Effect::Wrote);
        Ok(0)
    }

    pub(in crate::kernel) fn rename(
        &mut self,
        source: PathAt,
        target: PathAt,
        flags: Flags<{ NO_REPLACE | EXCHANGE }>,
    ) -> Answer {
        let (keeps, exchanges) = (flags.has(NO_REPLACE), flags.has(EXCHANGE));
        let (source, target) = (self.entry_at(source, [Errno::BUSY; 2])?, self.entry_at(target, [Errno::BUSY; 2])?);
        let (inode, replaced) = (self.files.get(&source.name)?, self.files.get(&target.name).ok());
        let is_directory = self.files.is_directory(inode);
        let errors = [
            (keeps && exchanges, Errno::INVAL),
            (!self.share_a_mount(source.name.0, target.name.0), Errno::XDEV),
            (keeps && replaced.is_some(), Errno::EXIST),
            (exchanges && replaced.is_none(), Errno::NOENT),
            (exchanges && target.has_slash && replaced.is_some_and(|it| !self.files.is_directory(it)), Errno::NOTDIR),
            (!is_directory && (source.has_slash || target.has_slash && !exchanges), Errno::NOTDIR),
            (is_below(&target.path, &source.path), Errno::INVAL),
            (is_below(&source.path, &target.path), if exchanges { Errno::INVAL } else { Errno::NOTEMPTY }),
            (
                is_directory
                    && !exchanges
                    && replaced.is_some_and(|it| it != inode && !self.names_in_root(it).is_empty()),
                Errno::NOTEMPTY,
            ),
        ];
        if let Some((_, error)) = errors.into_iter().find(|(holds, _)| *holds) {
            return Err(error.into());
        } else if replaced == Some(inode) {
            return Ok(0);
        }
        self.permit_renaming(source.name.0, Some(inode)).and(self.permit_renaming(target.name.0, replaced))?;
        // The `..` of a directory that moves is changed, too.
        let is_possible = exchanges || replaced.is_none_or(|it| self.files.is_directory(it) == is_directory);
        for moved in [Some(inode), replaced.filter(|_| exchanges)].into_iter().flatten() {
            if is_possible && source.name.0 != target.name.0 && self.files.is_directory(moved) {
                self.permit(moved, S_IWUSR)?;
            }
        }
        self.before_change()?;
        if exchanges {
            self.files.exchange(source.name, target.name)
        } else {
            self.files.rename(source.name, target.name)
        }?;
        self.after_change(Effect::Renamed);
        self.note_file_step(1, &target.path);
        // A working directory moves with its name.
        let moves = [(&source.path, &target.path), (&target.path, &source.path)];
        for directory in self.tasks.values_mut().map(|task| &mut task.directory) {
            let mut moves = moves.iter().take(1 + usize::from(exchanges));
            if let Some((old, new)) = moves.find(|(old, _)| *old == directory || is_below(directory, old)) {
                directory.splice(..old.len(), new.iter().copied());
            }
        }
        Ok(0)
    }
}
