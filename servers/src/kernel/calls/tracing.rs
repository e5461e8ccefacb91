//! System calls in words: the trace of `--trace-calls`, and the calls in which threads wait. Neither changes a run.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::Write;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::sync::LazyLock;

use sim::base::time::{MICROSECOND, SECOND};
use sim::base::words::time;
use syscalls::Sysno as S;

use crate::kernel::{Answer, Id, Machine, Stop, Thread, Wait, name_of};

/// The most bytes that are shown of a buffer.
const SHOWN_MAX: usize = 60;
/// So many are read, since only a whole credential is recognized.
const READ_MAX: u64 = 4096;
/// The most lines about the threads of one command.
const LINES_MAX: usize = 40;

/// The command line has created the file, or has failed.
static TRACE: LazyLock<Option<File>> =
    LazyLock::new(|| File::options().append(true).open(scenarios::call_trace::file()?).ok());

/// A letter for each argument: decimal, hexadecimal, string, address of a socket, bytes, or room for output.
#[rustfmt::skip]
fn arguments_of(call: i64) -> &'static str {
    match S::new(call as usize) {
        Some(S::read) => "dod",
        Some(S::write) => "dbd",
        Some(S::pread64) => "dodd",
        Some(S::pwrite64) => "dbdd",
        Some(S::sendto) => "dbdxad",
        Some(S::recvfrom) => "dodx",
        Some(S::bind | S::connect) => "dad",
        Some(S::readv | S::writev | S::getdents64 | S::accept) => "dxd",
        Some(S::preadv | S::pwritev | S::preadv2 | S::pwritev2 | S::epoll_wait | S::epoll_pwait) => "dxdd",
        Some(S::close | S::fsync | S::fdatasync | S::syncfs | S::dup | S::fchdir | S::exit | S::exit_group
            | S::alarm | S::epoll_create | S::getpgid | S::getsid | S::setuid | S::setgid | S::eventfd
            | S::timer_delete) => "d",
        Some(S::ftruncate | S::flock | S::listen | S::shutdown | S::dup2 | S::kill | S::tkill | S::setpgid) =>
            "dd",
        Some(S::lseek | S::socket | S::dup3 | S::tgkill | S::close_range | S::fchown) => "ddd",
        Some(S::fallocate | S::fadvise64 | S::sync_file_range) => "dddd",
        Some(S::fcntl) => "ddx",
        Some(S::setsockopt) => "dddxd",
        Some(S::getsockopt | S::epoll_ctl | S::socketpair) => "dddx",
        Some(S::fstat | S::fstatfs | S::fchmod | S::clock_gettime | S::clock_getres | S::getrlimit | S::setrlimit
            | S::getrusage | S::eventfd2 | S::prctl) => "dx",
        Some(S::ioctl | S::sendmsg | S::recvmsg | S::getsockname | S::getpeername | S::wait4 | S::rt_sigaction
            | S::rt_sigprocmask) => "dxx",
        Some(S::accept4 | S::clock_nanosleep) => "dxxx",
        Some(S::unlink | S::rmdir | S::chdir) => "s",
        Some(S::creat | S::mkdir | S::mknod | S::stat | S::lstat | S::statfs | S::access | S::chmod | S::utime
            | S::utimes | S::memfd_create) => "sx",
        Some(S::open | S::execve) => "sxx",
        Some(S::truncate) => "sd",
        Some(S::chown | S::lchown) => "sdd",
        Some(S::readlink) => "sod",
        Some(S::rename | S::link | S::symlink | S::getxattr | S::lgetxattr) => "ss",
        Some(S::mkdirat | S::mknodat | S::unlinkat | S::faccessat | S::fchmodat | S::futimesat) => "dsx",
        Some(S::openat | S::openat2 | S::newfstatat | S::statx | S::faccessat2 | S::fchmodat2
            | S::utimensat) => "dsxx",
        Some(S::renameat | S::renameat2 | S::linkat) => "dsds",
        Some(S::symlinkat) => "sds",
        Some(S::readlinkat) => "dsod",
        Some(S::fchownat) => "dsddx",
        Some(S::sync | S::fork | S::vfork | S::getpid | S::gettid | S::getppid | S::getpgrp | S::setsid
            | S::sched_yield | S::pause | S::rt_sigreturn | S::getuid | S::geteuid | S::getgid | S::getegid) => "",
        Some(S::brk | S::pipe | S::uname | S::sysinfo | S::set_tid_address | S::umask | S::time | S::times
            | S::io_destroy | S::epoll_create1) => "x",
        Some(S::nanosleep | S::pipe2 | S::arch_prctl | S::sigaltstack | S::gettimeofday | S::clone
            | S::set_robust_list) => "xx",
        Some(S::munmap | S::getcwd) => "xd",
        Some(S::poll | S::madvise | S::msync | S::getrandom) => "xdd",
        Some(S::futex | S::mremap | S::io_getevents) => "xddx",
        Some(S::mmap) => "xdxxdd",

        _ => "xxxx",
    }
}

fn address_in_words(bytes: &[u8]) -> String {
    match *bytes {
        [2, 0, high, low, a, b, c, d, ..] => {
            format!("{}:{}", Ipv4Addr::new(a, b, c, d), u16::from_be_bytes([high, low]))
        }
        [10, 0, high, low, _, _, _, _, ref rest @ ..] if let Some(ip) = rest.first_chunk::<16>() => {
            format!("[{}]:{}", Ipv6Addr::from(*ip), u16::from_be_bytes([high, low]))
        }
        [1, 0, ref path @ ..] => format!("\"{}\"", path.escape_ascii()).replace("\\x00", ""),
        _ => "no address".into(),
    }
}

impl Machine {
    fn quoted(&self, buffer: &[u8]) -> String {
        let mut shown = self.masked_piece(buffer);
        shown.truncate(SHOWN_MAX);
        format!("\"{}\"", shown.escape_ascii())
    }

    fn call_in_words(&self, thread: &Thread) -> String {
        let memory = &self.images[&self.tasks[&thread.process].image].space.process;
        let values = thread.call.arguments;
        let argument = |(place, letter): (usize, char)| {
            let value = values[place];
            let words = match letter {
                'd' => Some(u32::try_from(value).map_or(value as i64, |it| (it as i32).into()).to_string()),
                's' => memory.text(value).ok().map(|path| format!("\"{}\"", self.masked(&path).escape_ascii())),
                'b' => memory.read(value, values[place + 1].min(READ_MAX) as usize).ok().map(|it| self.quoted(&it)),
                'a' => memory.read(value, usize::from(values[place + 1] as u8)).ok().map(|it| address_in_words(&it)),
                _ => None,
            };
            words.unwrap_or_else(|| format!("{value:#x}"))
        };
        let arguments: Vec<_> = arguments_of(thread.call.number).char_indices().map(argument).collect();
        format!("{}({})", name_of(thread.call.number), arguments.join(", "))
    }

    /// The first path among the arguments of the current call.
    pub(in crate::kernel) fn path_of_call(&self) -> Option<Vec<u8>> {
        let call = self.threads.get(&self.current)?.call;
        self.memory().text(call.arguments[arguments_of(call.number).find('s')?]).ok()
    }

    /// The start of the line for the current call, if calls are traced. The call may replace the memory that it names.
    pub(in crate::kernel) fn begin_trace(&self) -> Option<String> {
        TRACE.as_ref()?;
        let thread = self.threads.get(&self.current).filter(|it| !matches!(it.wait, Wait::Resume | Wait::Yielded))?;
        let clock = format!("{}.{:06}", self.clocks[0] / SECOND, self.clocks[0] % SECOND / MICROSECOND);
        Some(format!(
            "n{} {clock} {} {}: {}",
            self.number,
            self.current,
            thread.name().escape_debug(),
            self.call_in_words(thread)
        ))
    }

    pub(in crate::kernel) fn end_trace(&self, start: Option<String>, answer: &Answer) {
        let Some((mut line, mut file)) = start.zip(TRACE.as_ref()) else { return };
        let _ = match *answer {
            Ok(error @ -4095..0) => write!(line, " = -1 {}", std::io::Error::from_raw_os_error(-error as i32)),
            Ok(address @ 0x1000_0000..) => write!(line, " = {address:#x}"),
            Ok(result) => write!(line, " = {result}{}", self.output_in_words(result).unwrap_or_default()),
            Err(Stop::Error(error)) => write!(line, " = -1 {error}"),
            Err(Stop::Wait(_)) => write!(line, " waits"),
            Err(Stop::Refused(_)) => write!(line, " is refused"),
            Err(Stop::Gone | Stop::Resume) => Ok(()),
        };
        let _ = file.write_all((line + "\n").as_bytes());
    }

    fn output_in_words(&self, length: i64) -> Option<String> {
        let call = self.threads.get(&self.current)?.call;
        let address = call.arguments[arguments_of(call.number).find('o')?];
        let bytes = self.memory().read(address, READ_MAX.min(length as u64) as usize).ok()?;
        Some(format!(" {}", self.quoted(&bytes)))
    }

    /// What the threads of a command wait for. Those of one name that wait in one kind of call share a line.
    pub(crate) fn waits_of(&self, command: Id) -> Vec<String> {
        let mut alike = BTreeMap::<_, Vec<_>>::new();
        for (id, thread) in self.threads.iter().filter(|(_, it)| self.tasks[&it.process].command == command) {
            let name = thread.name().replace(|it: char| it.is_ascii_digit(), "");
            alike
                .entry((thread.process, *id != thread.process, name, thread.call.number))
                .or_default()
                .push((id, thread));
        }
        let line = |threads: &Vec<(&Id, &Thread)>| {
            let (id, thread) = threads[0];
            let state = match thread.wait {
                _ if self.is_stopped(thread) => "is stopped by a signal".into(),
                Wait::Yielded | Wait::Resume => "computes or spins".into(),
                _ => format!("waits in {}", self.call_in_words(thread)),
            };
            let mut line = format!("thread {id} ({}) {state}", thread.name().escape_debug());
            line.extend(thread.deadline.map(|due| format!(", for {} more", time(due.saturating_sub(self.clocks[0])))));
            line.extend((threads.len() > 1).then(|| format!("; so do {} more threads", threads.len() - 1)));
            line
        };
        let rest = alike.values().skip(LINES_MAX).flatten().count();
        alike.values().take(LINES_MAX).map(line).chain((rest > 0).then(|| format!("and {rest} more threads"))).collect()
    }
}
