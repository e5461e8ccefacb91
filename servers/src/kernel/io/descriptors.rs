//! Calls about descriptors themselves, and those that make pipes and eventfds.

use libc::{EFD_SEMAPHORE, O_CLOEXEC, O_DIRECT, O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY};
use rustix::io::Errno;

use crate::kernel::operands::{Address, Fd, Flags};
use crate::kernel::{Answer, Kind, Machine, refused};

const RANGE_CLOEXEC: i32 = libc::CLOSE_RANGE_CLOEXEC as i32;

impl Machine {
    pub(in crate::kernel) fn close(&mut self, fd: i32) -> Answer {
        let (open, _) = self.task().descriptors.remove(&fd).ok_or(Errno::BADF)?;
        self.drop_record_locks(open);
        self.release(open);
        Ok(0)
    }

    pub(in crate::kernel) fn close_range(&mut self, first: u32, last: u32, flags: Flags<RANGE_CLOEXEC>) -> Answer {
        if first > last {
            return Err(Errno::INVAL.into());
        }
        let open = self.task().descriptors.keys().copied();
        for fd in open.filter(|fd| (first..=last).contains(&fd.unsigned_abs())).collect::<Vec<_>>() {
            if flags.has(RANGE_CLOEXEC) { self.fcntl(fd, libc::F_SETFD, 1) } else { self.close(fd) }?;
        }
        Ok(0)
    }

    pub(in crate::kernel) fn duplicate(&mut self, fd: i32, lowest: i32, closes: bool) -> Answer {
        let open = self.share(fd)?;
        self.name(open, lowest, closes)
    }

    pub(in crate::kernel) fn dup2(&mut self, fd: Fd, target: Fd) -> Answer {
        if fd == target { self.id_of(fd).map(|_| fd.into()) } else { self.dup3(fd, target, Flags(0)) }
    }

    pub(in crate::kernel) fn dup3(&mut self, fd: Fd, target: Fd, flags: Flags<O_CLOEXEC>) -> Answer {
        if fd == target {
            return Err(Errno::INVAL.into());
        } else if !(0..self.task().descriptor_limit()).contains(&target) {
            return Err(Errno::BADF.into());
        }
        let (open, closes) = (self.share(fd)?, flags.has(O_CLOEXEC));
        if let Some((replaced, _)) = self.task().descriptors.insert(target, (open, closes)) {
            self.drop_record_locks(replaced);
            self.release(replaced);
        }
        Ok(target.into())
    }

    pub(in crate::kernel) fn fcntl(&mut self, fd: i32, command: i32, argument: u64) -> Answer {
        let id = self.id_of(fd)?;
        match command {
            libc::F_DUPFD | libc::F_DUPFD_CLOEXEC => {
                if !(0..self.task().descriptor_limit()).contains(&(argument as i32)) {
                    return Err(Errno::INVAL.into());
                }
                return self.duplicate(fd, argument as i32, command != libc::F_DUPFD);
            }
            libc::F_GETFD => return Ok(self.task().descriptors[&fd].1.into()),
            libc::F_SETFD => drop(self.task().descriptors.insert(fd, (id, argument & 1 == 1))),
            _ => return self.file_fcntl(fd, command, argument),
        }
        Ok(0)
    }

    pub(in crate::kernel) fn ioctl(&mut self, fd: i32, request: u64, argument: u64) -> Answer {
        let flags = self.usable(fd).map(|id| self.opens[&id].flags)?;
        match request as libc::Ioctl {
            libc::FIONBIO | libc::FIOASYNC => {
                let flag = if request as libc::Ioctl == libc::FIONBIO { O_NONBLOCK } else { libc::O_ASYNC };
                let bit = if self.memory().integer(argument)? == 0 { 0 } else { flag };
                self.fcntl(fd, libc::F_SETFL, (flags & !flag | bit) as u64)
            }
            libc::FIOCLEX => self.fcntl(fd, libc::F_SETFD, 1),
            libc::FIONCLEX => self.fcntl(fd, libc::F_SETFD, 0),
            request => self.file_ioctl(fd, request, argument),
        }
    }

    pub(in crate::kernel) fn pipe(
        &mut self,
        into: Address,
        flags: Flags<{ O_NONBLOCK | O_CLOEXEC | O_DIRECT }>,
    ) -> Answer {
        if flags.has(O_DIRECT) {
            return refused(" with O_DIRECT");
        }
        let pipe = Some(self.new_pipe());
        let first = self.install(Kind::Pipe { reads: pipe, writes: None }, flags.0 | O_RDONLY)?;
        let second = self.install(Kind::Pipe { reads: None, writes: pipe }, flags.0 | O_WRONLY);
        let second = second.or_else(|error| self.close(first as Fd).and(Err(error)))?;
        Ok(self.memory().write_words(into, &[(first | second << 32) as u64]).map(|()| 0)?)
    }

    pub(in crate::kernel) fn eventfd(
        &mut self,
        value: u32,
        flags: Flags<{ O_NONBLOCK | O_CLOEXEC | EFD_SEMAPHORE }>,
    ) -> Answer {
        let counter = Kind::Counter { value: value.into(), is_semaphore: flags.has(EFD_SEMAPHORE), edges: 0 };
        self.install(counter, flags.0 & !EFD_SEMAPHORE | O_RDWR)
    }
}
