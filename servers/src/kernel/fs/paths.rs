//! What a path stands for, after its symbolic links are followed.
//!
//! The simulated disk lies over the files of the machine's root. `/proc`, `/sys` and `/dev` would tell runs apart, so
//! `procfs.rs` makes those up.

use std::collections::VecDeque;

use libc::{S_IFDIR, S_IFLNK, S_IFREG, S_IXUSR};
use rustix::io::Errno;

use super::procfs::Entry;
use crate::kernel::operands::{Address, Buffer, Fd, Flags, LookupFlags, PathAt, Value};
use crate::kernel::{Answer, Effect, Kind, Machine};
use crate::model::files::{Attributes, Files, ROOT};
use crate::root::LINKS_MAX;

/// The working directory of a new process, and its directory for temporary files.
pub(crate) const DATA: &str = "/vopr/data";
pub(crate) const TEMPORARY: &str = "/vopr/tmp";
/// The folder of the plugin for pytest.
pub(crate) const PYTHON: &str = "/vopr/python";
/// The most bytes of a name.
const NAME_MAX: usize = 255;

#[allow(clippy::large_enum_variant, reason = "it lives only during one call")]
pub(in crate::kernel) enum Place {
    /// A file of the disk, or a name that is free.
    Disk(Vec<Vec<u8>>),
    /// An unchanged file of the root, or a free name beside such files. `origin` differs from the names after a rename.
    Host { names: Vec<Vec<u8>>, origin: Vec<u8> },
    /// A device, or a file that the model makes up.
    Special(Kind),
    /// A symbolic link that the model makes up, with its target.
    Link(Vec<u8>),
    /// The link in `/proc/self/fd` to an open file that has no path, such as a pipe.
    Descriptor(Fd),
}

/// What a step along a path finds.
enum PathStep {
    Directory { is_searchable: bool },
    Link(Vec<u8>),
    File,
    Nothing,
}

/// A new disk, with these files in its data directory.
pub fn prepare(contents: &[(String, String)]) -> Files {
    let mut files = Files::default();
    let mut directory = |above, name: &str, mode| {
        let attributes = Attributes { mode: S_IFDIR | mode, is_in_memory: name == "shm", ..Attributes::default() };
        files.adopt((above, name.into()), attributes, &[])
    };
    let [own, devices] = ["vopr", "dev"].map(|name| directory(ROOT, name, 0o755));
    let data = directory(own, "data", 0o700);
    directory(own, "tmp", 0o1777);
    directory(devices, "shm", 0o1777);
    for (name, content) in contents {
        let inode = files.create((data, name.clone().into()), S_IFREG | 0o644).expect("the keys of a table differ");
        files.write(inode, 0, content.clone().into());
    }
    files.settle();
    files
}

pub(in crate::kernel) fn join(names: &[Vec<u8>]) -> Vec<u8> {
    [b"/", &*names.join(&b'/')].concat()
}

fn slices(names: &[Vec<u8>]) -> Vec<&[u8]> {
    names.iter().map(Vec::as_slice).collect()
}

impl Place {
    /// The absolute path of a place on the disk or on the host.
    pub(crate) fn path(&self) -> Option<Vec<u8>> {
        match self {
            Place::Disk(names) | Place::Host { names, .. } => Some(join(names)),
            _ => None,
        }
    }
}

impl Machine {
    /// The absolute form of the path at an address.
    pub(in crate::kernel) fn absolute(&mut self, directory: Fd, address: Address) -> Answer<Vec<u8>> {
        self.below(directory, self.memory().text(address)?)
    }

    pub(in crate::kernel) fn below(&mut self, directory: Fd, path: Vec<u8>) -> Answer<Vec<u8>> {
        match path.first() {
            None => Err(Errno::NOENT.into()),
            Some(b'/') => Ok(path),
            _ => Ok([&self.directory_of(directory)?[..], b"/", &path].concat()),
        }
    }

    /// The present path of an open directory, which may have been renamed.
    pub(super) fn directory_of(&mut self, directory: Fd) -> Answer<Vec<u8>> {
        if directory == libc::AT_FDCWD {
            return Ok(self.task().directory.clone());
        }
        match self.open_of(directory)?.kind {
            Kind::Directory { inode: Some(inode), .. } => Ok(self.files.path_of(inode).ok_or(Errno::NOENT)?),
            Kind::Directory { ref path, .. } => Ok(path.clone()),
            _ => Err(Errno::NOTDIR.into()),
        }
    }

    /// What an absolute path leads to. Its last name need not exist.
    pub(in crate::kernel) fn place(&self, path: &[u8]) -> Answer<Place> {
        self.locate(path, true)
    }

    /// The same, with the choice whether to follow a symbolic link at the end.
    pub(in crate::kernel) fn locate(&self, path: &[u8], follows: bool) -> Answer<Place> {
        let (names, _) = self.resolve(path, follows)?;
        Ok(match self.special(&slices(&names))? {
            Some(place) => place,
            None if let Some(origin) = self.files.in_root(&names) => Place::Host { names, origin },
            None => {
                self.has_seen_disk.set(self.has_seen_disk.get() || !names.is_empty());
                Place::Disk(names)
            }
        })
    }

    /// The file that the model makes up for a path, if it hides that of the host.
    fn special(&self, names: &[&[u8]]) -> Answer<Option<Place>> {
        Ok(Some(match self.made_up(names) {
            Some(Entry::File(kind)) => Place::Special(kind),
            Some(Entry::Directory(_)) => {
                let path = [b"/", &*names.join(&b'/')].concat();
                Place::Special(Kind::Directory { path, inode: None, entries: Vec::new() })
            }
            Some(Entry::Link(target)) => Place::Link(target),
            Some(Entry::Descriptor(fd)) => Place::Descriptor(fd),
            None => match names[..] {
                [b"dev", b"shm", ..] => return Ok(None),
                [b"proc" | b"sys" | b"dev", ..]
                | [b"etc", b"resolv.conf" | b"host.conf" | b"gai.conf" | b"localtime"] => {
                    return Err(Errno::NOENT.into());
                }
                _ => return Ok(None),
            },
        }))
    }

    /// The names of a path without `.`, `..` and symbolic links, and whether a slash follows the last one. The links of the host
    /// are followed here, too, since they may lead to its `/proc` or to `/vopr`.
    pub(in crate::kernel) fn resolve(&self, path: &[u8], follows: bool) -> Answer<(Vec<Vec<u8>>, bool)> {
        self.resolve_within(Vec::new(), path, follows, 0)
    }

    /// The same from a directory on, under the `RESOLVE_` rules of `openat2`.
    pub(super) fn resolve_within(
        &self,
        mut names: Vec<Vec<u8>>,
        path: &[u8],
        follows: bool,
        rules: u64,
    ) -> Answer<(Vec<Vec<u8>>, bool)> {
        let floor = (rules & libc::RESOLVE_BENEATH != 0).then_some(names.len());
        let mut has_slash = false;
        let split = |path: &[u8]| path.split(|byte| *byte == b'/').map(<[u8]>::to_vec).collect::<VecDeque<_>>();
        let (mut rest, mut links) = (split(path), 0);
        while let Some(name) = rest.pop_front() {
            has_slash = name.is_empty();
            match &name[..] {
                b"" | b"." => continue,
                b".." if floor == Some(names.len()) => return Err(Errno::XDEV.into()),
                b".." => {
                    names.pop();
                    continue;
                }
                _ if name.len() > NAME_MAX => return Err(Errno::NAMETOOLONG.into()),

                _ => names.push(name),
            }
            if rest.is_empty() && !follows {
                break;
            }
            let has_more = rest.iter().any(|name| !name.is_empty());
            match self.step_to(&names) {
                PathStep::Link(_) if links == LINKS_MAX || rules & libc::RESOLVE_NO_SYMLINKS != 0 => {
                    return Err(Errno::LOOP.into());
                }
                PathStep::Link(target) if floor.is_some() && target.starts_with(b"/") => return Err(Errno::XDEV.into()),
                PathStep::Link(target) => {
                    names.truncate(if target.starts_with(b"/") { 0 } else { names.len() - 1 });
                    (rest, links) = (split(&target).into_iter().chain(rest).collect(), links + 1);
                }
                PathStep::Directory { is_searchable: false } if has_more => return Err(Errno::ACCESS.into()),
                PathStep::Nothing if has_more => return Err(Errno::NOENT.into()),
                PathStep::File if !rest.is_empty() => return Err(Errno::NOTDIR.into()),
                _ => {}
            }
        }
        Ok((names, has_slash))
    }

    fn step_to(&self, names: &[Vec<u8>]) -> PathStep {
        let step = |mode: u32, owner, target: &[u8]| match mode & libc::S_IFMT {
            S_IFLNK => PathStep::Link(target.into()),
            S_IFDIR => PathStep::Directory { is_searchable: self.allows(mode, owner, S_IXUSR) },
            _ => PathStep::File,
        };
        match &names[0][..] {
            b"proc" | b"sys" | b"dev" if !matches!(slices(names)[..], [b"dev", b"shm", ..]) => {
                match self.made_up(&slices(names)) {
                    Some(Entry::Directory(_)) => PathStep::Directory { is_searchable: true },
                    Some(Entry::Link(target)) => PathStep::Link(target),
                    Some(_) => PathStep::File,
                    None => PathStep::Nothing,
                }
            }
            b"usr" if names.len() == 3 && self.file_of_steps(&slices(names)).is_some() => PathStep::File,
            b"etc" if !matches!(self.special(&slices(names)), Ok(None)) => PathStep::File,
            _ => match self.files.in_root(names) {
                Some(origin) => self.root.metadata(&origin).map(|it| step(it.mode, it.owner, &it.target)),
                None => self
                    .files
                    .find(names)
                    .map(|it| self.files.attributes(it))
                    .map(|it| step(it.mode, it.owner, &it.target)),
            }
            .unwrap_or(PathStep::Nothing),
        }
    }

    /// The error for a change of a file that the model makes up. Programs seldom say which path it was.
    pub(in crate::kernel) fn read_only<T>(&mut self, path: &[u8]) -> Answer<T> {
        let (process, path) = (self.thread().process, self.masked(path).escape_ascii().to_string());
        self.effects.push(Effect::Line(process, 0, format!("vopr: {path} cannot be changed")));
        Err(Errno::ROFS.into())
    }

    pub(in crate::kernel) fn working_directory(&mut self, into: Buffer) -> Answer {
        let mut path = self.task().directory.clone();
        if let Ok(Place::Disk(names)) = self.place(&path) {
            self.files.find(&names)?;
        }
        path.push(0);
        if path.len() > libc::PATH_MAX as usize {
            return Err(Errno::NAMETOOLONG.into());
        } else if path.len() > into.length {
            return Err(Errno::RANGE.into());
        }
        Ok(self.memory().write(into.address, &path).map(|()| path.len() as i64)?)
    }

    pub(in crate::kernel) fn change_directory(&mut self, at: PathAt, flags: LookupFlags) -> Answer {
        let status = self.status(at, flags)?;
        match status.mode {
            mode if mode & libc::S_IFMT != S_IFDIR => return Err(Errno::NOTDIR.into()),
            mode if !self.allows(mode, status.owner, S_IXUSR) => return Err(Errno::ACCESS.into()),
            _ => {}
        }
        let path =
            if at.address == 0 { self.directory_of(at.directory) } else { self.absolute(at.directory, at.address) };
        self.task().directory = join(&self.resolve(&path?, true)?.0);
        Ok(0)
    }

    /// Scripts run `chroot --userspec=USER /` only to change their user.
    pub(in crate::kernel) fn change_root(&mut self, path: Address) -> Answer {
        let path = self.absolute(libc::AT_FDCWD, path)?;
        if self.credentials().user.effective != 0 {
            return Err(Errno::PERM.into());
        }
        if self.resolve(&path, true)?.0.is_empty() { Ok(0) } else { self.lacks("`chroot`", Errno::PERM, "EPERM") }
    }

    pub(in crate::kernel) fn read_link(&mut self, at: PathAt, into: Value) -> Answer {
        let path = self.absolute(at.directory, at.address)?;
        let mut target = match self.locate(&path, false) {
            _ if into.length == 0 => return Err(Errno::INVAL.into()),
            Ok(Place::Link(target)) => target,
            Ok(Place::Descriptor(fd)) => self.status_of(fd)?.link_target(),
            Ok(Place::Host { origin, .. }) => self.root.metadata(&origin)?.target,
            Ok(Place::Disk(names)) => self.files.attributes(self.files.find(&names)?).target.clone(),
            _ => return self.status(at, Flags(0)).and(Err(Errno::INVAL.into())),
        };
        if target.is_empty() {
            return Err(Errno::INVAL.into());
        }
        target.truncate(into.length);
        Ok(self.memory().write(into.address, &target).map(|()| target.len() as i64)?)
    }
}
