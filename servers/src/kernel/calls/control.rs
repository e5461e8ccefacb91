//! The commands of `fcntl` and `ioctl` that are about the file, and not about its descriptor.

use libc::{
    F_GETLK, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW, F_SETLK, F_SETLKW, O_APPEND, O_DIRECT, O_NOATIME, O_NONBLOCK,
};
use rustix::io::Errno;

use crate::kernel::net::sockets::Socket;
use crate::kernel::open::OpenId;
use crate::kernel::operands::{Address, Fd};
use crate::kernel::{Answer, Kind, Machine, refused};
use crate::model::files::PAGE;

/// Tells the disk how long the data of a file will live, which changes only the speed.
const F_SET_RW_HINT: i32 = 1036;
const F_GETOWN_EX: i32 = 16;
/// The default of `pipe-max-size`.
const PIPE_BYTES_MAX: usize = 1 << 20;

impl Machine {
    pub(in crate::kernel) fn file_fcntl(&mut self, fd: Fd, command: i32, argument: u64) -> Answer {
        let open = self.open_of(fd)?;
        match (command, &open.kind) {
            (libc::F_GETFL, _) => Ok(open.flags.into()),
            (libc::F_SETOWN, _) => self.set_signal_owner(fd, argument as i32),
            (libc::F_GETOWN, _) => self.signal_owner(fd),
            (F_GETOWN_EX, _) => self.report_signal_owner(fd, argument),
            (libc::F_SETFL, Kind::Pipe { .. }) if argument as i32 & O_DIRECT != 0 => {
                refused(" with O_DIRECT for a pipe")
            }
            (libc::F_SETFL, _) => {
                let changes = O_NONBLOCK | O_APPEND | O_DIRECT | O_NOATIME | libc::O_ASYNC;
                open.flags = open.flags & !changes | argument as i32 & changes;
                Ok(0)
            }
            (F_GETLK | F_SETLK | F_SETLKW | F_OFD_GETLK | F_OFD_SETLK | F_OFD_SETLKW, _) => {
                self.record_lock(fd, command, argument)
            }
            (F_SET_RW_HINT, _) => Ok(0),
            (libc::F_GETPIPE_SZ | libc::F_SETPIPE_SZ, &Kind::Pipe { reads, writes }) => {
                let pipe = self.pipe_of(reads.or(writes).ok_or(Errno::BADF)?);
                match (argument as u32 as usize).max(PAGE).next_power_of_two() {
                    _ if command == libc::F_GETPIPE_SZ => {}
                    bytes if bytes > PIPE_BYTES_MAX => return Err(Errno::PERM.into()),
                    bytes if bytes < pipe.bytes.len() => return Err(Errno::BUSY.into()),
                    bytes => pipe.capacity = bytes,
                }
                Ok(pipe.capacity as i64)
            }
            (libc::F_GETPIPE_SZ | libc::F_SETPIPE_SZ, kind) if !matches!(kind, Kind::Output(_)) => {
                Err(Errno::BADF.into())
            }
            // As on a Linux without leases, notices about directories, and files that can be sealed.
            (libc::F_SETLEASE, _) => self.lacks("`fcntl` with F_SETLEASE", Errno::INVAL, "EINVAL"),
            (libc::F_NOTIFY, _) => self.lacks("`fcntl` with F_NOTIFY", Errno::INVAL, "EINVAL"),
            (libc::F_ADD_SEALS | libc::F_GET_SEALS, _) => self.lacks("`fcntl` with seals", Errno::INVAL, "EINVAL"),
            _ => self.lacks(&format!("`fcntl` with command {command}"), Errno::INVAL, "EINVAL"),
        }
    }

    /// How many bytes a read would get.
    pub(in crate::kernel) fn unread(&self, id: OpenId) -> Answer<usize> {
        let open = &self.opens[&id];
        Ok(match &open.kind {
            Kind::Pipe { reads, writes } => reads.or(*writes).map_or(0, |pipe| self.pipes[&pipe].bytes.len()),
            Kind::Output(_) => 0,
            Kind::Socket(Socket { end: Some(end), .. }) => self.network.connection(*end).statistics().unread,
            Kind::Socket(Socket { port, .. }) => match port.map(|port| self.network.port(port)) {
                Some(port) if port.backlog.is_some() => return Err(Errno::INVAL.into()),
                port => port.and_then(|port| port.datagrams.front()).map_or(0, |datagram| datagram.bytes.len()),
            },
            Kind::Local(local) => local.unread()?,
            Kind::File(_) | Kind::Host(_) | Kind::Text(_) => {
                self.status_of_open(id)?.size.wrapping_sub(open.position) as usize
            }
            _ => return Err(Errno::NOTTY.into()),
        })
    }

    pub(in crate::kernel) fn file_ioctl(&mut self, fd: Fd, request: libc::Ioctl, argument: Address) -> Answer {
        let id = self.usable(fd)?;
        let number = match (request, &self.opens[&id].kind) {
            (libc::FIONREAD, _) => self.unread(id)?,
            (libc::TIOCOUTQ | libc::SIOCOUTQNSD, Kind::Socket(Socket { end, .. })) => {
                let statistics = end.map(|end| self.network.connection(end).statistics());
                statistics.map_or(0, |it| if request == libc::TIOCOUTQ { it.unacknowledged } else { it.unsent })
            }
            (libc::SIOCGIFNAME..=libc::SIOCGIFMAP, Kind::Socket(_) | Kind::Local(_) | Kind::Netlink(_)) => {
                return self.interface_ioctl(request, argument);
            }
            (libc::TCGETS | libc::TCGETS2, kind) if self.is_terminal(kind) => {
                // The sizes of the kernel's `struct termios` and `struct termios2`.
                let size = if request == libc::TCGETS { 36 } else { 44 };
                return Ok(self.memory().write(argument, &[0; 44][..size]).map(|()| 0)?);
            }
            // musl asks this to learn whether it has to write line by line. The rows and the columns are wide enough
            // for a logger not to wrap a stated check.
            (libc::TIOCGWINSZ, kind) if self.is_line_buffered(kind) => {
                let size = [24_u16, 250, 0, 0].map(u16::to_le_bytes);
                return Ok(self.memory().write(argument, size.as_flattened()).map(|()| 0)?);
            }
            // No other file is a terminal, and the file system has neither flags nor shared blocks.
            (
                libc::TCGETS..=libc::TIOCSWINSZ | libc::TCGETS2 | libc::FS_IOC_GETVERSION | libc::FS_IOC_GETFLAGS,
                kind,
            ) if request != libc::TIOCOUTQ || !matches!(kind, Kind::Local(_)) => {
                return Err(Errno::NOTTY.into());
            }
            (libc::FICLONE | libc::FICLONERANGE, _) => return Err(Errno::OPNOTSUPP.into()),
            _ => return self.lacks(&format!("`ioctl` with request {request:#x}"), Errno::NOTTY, "ENOTTY"),
        };
        Ok(self.memory().write(argument, &(number as u32).to_le_bytes()).map(|()| 0)?)
    }
}
