//! The permissions, the owner and the times of files.

use libc::{AT_EACCESS, AT_EMPTY_PATH, AT_SYMLINK_NOFOLLOW, R_OK, S_IFLNK, S_IFMT, S_IFREG, W_OK, X_OK};
use rustix::io::Errno;

use super::metadata::NANOSECONDS;
use crate::kernel::credentials::{CHOWN, KEEP, or_kept};
use crate::kernel::operands::{Address, Flags, LookupFlags, PathAt};
use crate::kernel::{Answer, Machine};
use crate::model::files::Inode;

type AccessFlags = Flags<{ AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH }>;

/// The precision of the two times in a `utimbuf`, in two `timeval` and in two `timespec`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::kernel) enum TimeFormat {
    Seconds,
    Microseconds,
    Nanoseconds,
}

impl Machine {
    pub(in crate::kernel) fn access(
        &mut self,
        at: PathAt,
        wanted: Flags<{ R_OK | W_OK | X_OK }>,
        flags: AccessFlags,
    ) -> Answer {
        let status = self.status(at, Flags(flags.0 & !AT_EACCESS))?;
        let is_stored = matches!(status.mode & S_IFMT, S_IFREG | libc::S_IFDIR);
        if wanted.has(W_OK) && is_stored && status.is_made_up() {
            return Err(Errno::ROFS.into());
        }
        let who = if flags.has(AT_EACCESS) { self.credentials() } else { &self.credentials().of_real_user() };
        if who.allow(status.mode, self.owner(status.owner), (wanted.0 as u32) << 6) {
            Ok(0)
        } else {
            Err(Errno::ACCESS.into())
        }
    }

    /// The file whose attributes are to change. Nobody looks at those of pipes, sockets and devices, so they have none.
    fn changeable(&mut self, at: PathAt, flags: LookupFlags) -> Answer<Option<Inode>> {
        let status = self.status_for_change(at, flags)?;
        match status.on_disk() {
            None if matches!(status.mode & S_IFMT, S_IFREG | libc::S_IFDIR | S_IFLNK) => {
                self.read_only(&self.memory().text(at.address).unwrap_or_else(|_| "a file of the model".into()))
            }
            inode => Ok(inode),
        }
    }

    pub(in crate::kernel) fn change_mode(&mut self, at: PathAt, mode: u32, flags: LookupFlags) -> Answer {
        let Some(inode) = self.changeable(at, flags)? else { return Ok(0) };
        self.permit_owner(inode)?;
        match self.files.type_of(inode) {
            S_IFLNK => return Err(Errno::OPNOTSUPP.into()),
            kind => self.files.touch(inode).mode = kind | mode & 0o7777,
        }
        Ok(0)
    }

    pub(in crate::kernel) fn change_owner(&mut self, at: PathAt, user: u32, group: u32, flags: LookupFlags) -> Answer {
        let inode = self.changeable(at, flags)?;
        let own = self.credentials();
        let old = inode.map_or([own.user.files, own.group.files], |it| self.owner(self.files.attributes(it).owner));
        let new = [or_kept(user, old[0]), or_kept(group, old[1])];
        let stays_own = [old[0], new[0]] == [own.user.files; 2] && (new[1] == old[1] || own.is_in(new[1]));
        if !(stays_own || own.can(CHOWN) || [user, group] == [KEEP; 2]) {
            return Err(Errno::PERM.into());
        }
        if let Some(inode) = inode {
            self.files.touch(inode).owner = Some(new);
        }
        Ok(0)
    }

    pub(in crate::kernel) fn change_times(
        &mut self,
        at: PathAt,
        times: Address,
        flags: LookupFlags,
        format: TimeFormat,
    ) -> Answer {
        let now = self.files.now();
        let (words, unit) = match format {
            _ if times == 0 => ([0, libc::UTIME_NOW as u64, 0, libc::UTIME_NOW as u64], 1),
            TimeFormat::Seconds => {
                (self.memory().words(times).map(|[accessed, modified]| [accessed, 0, modified, 0])?, 1)
            }
            TimeFormat::Microseconds => (self.memory().words(times)?, 1000),
            TimeFormat::Nanoseconds => (self.memory().words(times)?, 1),
        };
        let time = |seconds: u64, parts: u64| match parts as i64 {
            libc::UTIME_NOW if unit == 1 => Ok(Some(now)),
            libc::UTIME_OMIT if unit == 1 => Ok(None),
            _ if i128::from(parts) * unit >= NANOSECONDS => Err(Errno::INVAL),
            _ => Ok(Some(i128::from(seconds as i64) * NANOSECONDS + i128::from(parts) * unit)),
        };
        let (accessed, modified) = (time(words[0], words[1])?, time(words[2], words[3])?);
        // Without a path, the call is about the descriptor.
        let flags = if at.address == 0 && at.directory >= 0 { Flags(AT_EMPTY_PATH) } else { flags };
        if let Some(inode) = self.changeable(at, flags)? {
            let is_touch = [words[1], words[3]] == [libc::UTIME_NOW as u64; 2];
            self.permit_owner(inode)
                .or_else(|error| if is_touch { self.permit(inode, libc::S_IWUSR) } else { Err(error) })?;
            let attributes = self.files.touch(inode);
            attributes.accessed = accessed.unwrap_or(attributes.accessed);
            attributes.modified = modified.unwrap_or(attributes.modified);
        }
        Ok(0)
    }

    /// As on a file system that has none.
    pub(in crate::kernel) fn extended_attribute(&mut self, at: PathAt, flags: LookupFlags) -> Answer {
        self.status(at, flags).and(Err(Errno::OPNOTSUPP.into()))
    }
}
