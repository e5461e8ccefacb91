//! A real process that runs the loader (`loader/`). It computes only between an order and its report, so whoever waits for each
//! report runs one thread at a time. It ends with its [`Process`], and with the thread that started it.

mod call_sites;
mod context;
mod elf;
mod maps;
mod pinning;
mod probe;
mod program;
#[allow(dead_code, reason = "some of it is for the loader")]
mod protocol;
mod raw;
mod same_traps;
mod sanitizer;
mod space;
mod traps;
mod turn;

use std::cell::{Cell, RefCell};
use std::fs::File;
use std::io::{self, BufReader, IoSlice, PipeReader, PipeWriter, Read, Write};
use std::mem::MaybeUninit;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use std::sync::{Arc, Once, OnceLock};

use rustix::fs::{MemfdFlags, memfd_create};
use rustix::io::{Errno, retry_on_intr};
use rustix::net::{SendAncillaryBuffer, SendAncillaryMessage, SendFlags, sendmsg};
use rustix::process::{Pid, Resource, Rlimit, Signal, WaitOptions, getrlimit, kill_process, setrlimit, waitpid};

pub(crate) use elf::{Elf, Format, Invocation};
pub(crate) use pinning::Pinned;
pub(crate) use probe::Probe;
pub use program::Program;
pub(crate) use protocol::{
    BUSY_MILLISECONDS, Context, EXTENDED_BYTES, LOADER, SLOTS, TURN_CALLS, Turn, keeps_turn, python, register,
};
use protocol::{Order, failure, order};
pub(crate) use same_traps::untrapped;
pub(crate) use sanitizer::{Sanitizer, sanitizer_report};
pub(crate) use space::{Object, PAGE, Request, STACK_END, Source, Space};
pub(crate) use traps::{BREAKPOINT, Patch};
pub(crate) use turn::{Call, Event, Report, Trap};

/// The most writable memory that a process can map, besides the shadow memory of a sanitizer.
const DATA_BYTES_MAX: u64 = 8 << 30;

/// What to start.
#[derive(Clone, Debug)]
pub struct Launch {
    /// The program.
    pub program: Program,
    /// The arguments after its name.
    pub arguments: Vec<String>,
    /// All of its environment.
    pub environment: Vec<(String, String)>,
}

pub(crate) struct Process {
    id: Pid,
    orders: PipeWriter,
    /// Keeps a write to a dead process from raising SIGPIPE in vopr.
    _orders_reader: PipeReader,
    reports: RefCell<BufReader<PipeReader>>,
    /// Carries descriptors to this process, and to its copies.
    socket: Arc<UnixStream>,
    is_reaped: Cell<bool>,
    core: Cell<Option<usize>>,
}

impl Drop for Process {
    fn drop(&mut self) {
        self.reap();
    }
}

impl Process {
    /// Starts a loader without a program.
    pub(crate) fn spawn() -> Result<Process, String> {
        let spawn = || -> io::Result<Process> {
            raise_descriptor_limit();
            let ((orders_reader, orders), (reports, reports_writer)) = (io::pipe()?, io::pipe()?);
            let (socket, their_socket) = UnixStream::pair()?;
            let mut command = Command::new(loader()?);
            command.stdin(orders_reader.try_clone()?).stdout(reports_writer).stderr(OwnedFd::from(their_socket));
            // A group of its own keeps the terminal's signals away.
            let child = untrapped(|| command.arg0("vopr-node").env_clear().process_group(0).spawn())?;
            let (id, reports, socket) = (Pid::from_child(&child), BufReader::new(reports).into(), Arc::new(socket));
            let (is_reaped, core) = Default::default();
            Ok(Process { id, orders, _orders_reader: orders_reader, reports, socket, is_reaped, core })
        };
        let process = spawn().map_err(|error| format!("vopr's loader does not start: {error}"))?;
        process.result()?;
        process
            .limit_data(|inherited| inherited.min(DATA_BYTES_MAX))
            .map_err(|error| format!("the memory of a node cannot be limited: {error}"))?;
        raw::read(process.id, protocol::LOADER.start, &mut [0]).map_err(|error| {
            format!(
                "vopr cannot read the memory of its child process ({error}); a container needs `--cap-add SYS_PTRACE`"
            )
        })?;
        Ok(process)
    }

    /// Its id on the host.
    pub(crate) fn id(&self) -> i32 {
        self.id.as_raw_pid()
    }

    /// Copies the process, with the registers of all its threads.
    pub(crate) fn fork(&self) -> Result<Process, String> {
        let cannot = |error: io::Error| format!("a process cannot be copied: {error}");
        let (orders_reader, orders) = io::pipe().map_err(cannot)?;
        let (reports, reports_writer) = io::pipe().map_err(cannot)?;
        self.pass(&[orders_reader.as_fd(), reports_writer.as_fd()]).map_err(cannot)?;
        drop(reports_writer);
        self.order(&[order::FORK]);
        let result = self.result()? as i32;
        let id = Pid::from_raw(result.max(0)).ok_or_else(|| cannot(io::Error::from_raw_os_error(-result)))?;
        let (reports, socket) = (BufReader::new(reports).into(), self.socket.clone());
        let (is_reaped, core) = (Cell::new(false), self.core.clone());
        let copy = Process { id, orders, _orders_reader: orders_reader, reports, socket, is_reaped, core };
        copy.result().map(|_| copy)
    }

    /// Makes a real system call about the process's memory. For `mmap`, `file` takes the place of the descriptor.
    fn execute(&mut self, number: i64, arguments: &[u64], file: Option<BorrowedFd<'_>>) -> Result<u64, Errno> {
        if let Some(file) = file {
            self.pass(&[file]).map_err(|_| Errno::NOMEM)?;
        }
        let kind = if file.is_some() { order::MAP_FILE } else { order::EXECUTE };
        self.order(&[&[kind, number as u64], arguments].concat());
        // If the process has died, its next turn says so.
        match self.result().map_err(|_| Errno::NOMEM)? as i64 {
            error @ -4095..0 => Err(Errno::from_raw_os_error(-error as i32)),
            result => Ok(result as u64),
        }
    }

    fn pass(&self, descriptors: &[BorrowedFd<'_>]) -> io::Result<()> {
        let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
        let mut rights = SendAncillaryBuffer::new(&mut space);
        rights.push(SendAncillaryMessage::ScmRights(descriptors));
        retry_on_intr(|| sendmsg(&*self.socket, &[IoSlice::new(&[0])], &mut rights, SendFlags::NOSIGNAL))?;
        Ok(())
    }

    fn order(&self, words: &[u64]) {
        pinning::follow(self.id, &self.core);
        let mut bytes = [[0; 8]; size_of::<Order>() / 8];
        bytes.iter_mut().zip(words).for_each(|(bytes, word)| *bytes = word.to_le_bytes());
        // The pipe has a reader and room. If the process has died, reading its report fails.
        let _ = (&self.orders).write_all(bytes.as_flattened());
    }

    fn receive<const N: usize>(&self) -> Result<[u64; N], String> {
        let mut bytes = [[0; 8]; N];
        self.reports.borrow_mut().read_exact(bytes.as_flattened_mut()).map_err(|_| self.cause_of_death())?;
        Ok(bytes.map(u64::from_le_bytes))
    }

    /// The result of an order that runs no thread.
    fn result(&self) -> Result<u64, String> {
        self.receive().map(|[_, value, _]: protocol::Header| value)
    }

    /// Returns the exit code, if it has ended by itself.
    fn reap(&self) -> Option<u64> {
        if self.is_reaped.replace(true) {
            return None;
        }
        let _ = kill_process(self.id, Signal::KILL);
        let (_, status) = retry_on_intr(|| waitpid(Some(self.id), WaitOptions::empty())).ok()??;
        status.exit_status().map(|code| code as u64)
    }

    /// The loader catches all faults of a program, so a process dies only of something outside of the run.
    fn cause_of_death(&self) -> String {
        match self.reap() {
            Some(failure::SECCOMP) => "Linux refuses the seccomp filter that confines a node",
            Some(failure::PROCESSOR) => "servers need Linux 5.9 or later, and a processor with FSGSBASE and XSAVE",
            Some(failure::TICKS) => "Linux refuses to trap the processor's clock (PR_SET_TSC)",
            Some(failure::SET_UP) => "a system call of vopr's loader has failed",
            _ => "a process was ended from outside of the run",
        }
        .into()
    }

    /// Changes how many writable bytes it can map. Linux also counts those that are never used.
    fn limit_data(&self, change: impl FnOnce(u64) -> u64) -> Result<(), Errno> {
        let maximum = getrlimit(Resource::Data).maximum;
        let set = |current| rustix::process::prlimit(Some(self.id), Resource::Data, Rlimit { current, maximum });
        // The call reports the old limit only when it sets one.
        let old = set(maximum)?.current.unwrap_or(u64::MAX);
        set(Some(change(old).min(maximum.unwrap_or(u64::MAX)))).map(drop)
    }

    /// Reads its memory. The caller bounds the length.
    pub(crate) fn read(&self, address: u64, length: usize) -> Result<Vec<u8>, Errno> {
        let mut bytes = vec![0; length];
        self.read_into(address, &mut bytes).map(|()| bytes)
    }

    pub(crate) fn read_into(&self, address: u64, bytes: &mut [u8]) -> Result<(), Errno> {
        let is_whole = bytes.is_empty() || raw::read(self.id, address, bytes).is_ok_and(|it| it == bytes.len());
        if is_whole { Ok(()) } else { Err(Errno::FAULT) }
    }

    pub(crate) fn words<const N: usize>(&self, address: u64) -> Result<[u64; N], Errno> {
        let mut bytes = [[0; 8]; N];
        self.read_into(address, bytes.as_flattened_mut()).map(|()| bytes.map(u64::from_le_bytes))
    }

    pub(crate) fn integer(&self, address: u64) -> Result<u32, Errno> {
        let mut bytes = [0; 4];
        self.read_into(address, &mut bytes).map(|()| u32::from_le_bytes(bytes))
    }

    /// Reads a path, which ends at a zero.
    pub(crate) fn text(&self, address: u64) -> Result<Vec<u8>, Errno> {
        self.text_within(address, libc::PATH_MAX as usize)?.ok_or(Errno::NAMETOOLONG)
    }

    /// Reads the bytes before a zero. Returns `None` if there are `most` or more.
    pub(crate) fn text_within(&self, address: u64, most: usize) -> Result<Option<Vec<u8>>, Errno> {
        let mut text = Vec::new();
        while text.len() < most {
            let next = address.wrapping_add(text.len() as u64);
            let part = self.read(next, ((PAGE - next % PAGE) as usize).min(most - text.len()))?;
            if let Some(end) = part.iter().position(|byte| *byte == 0) {
                text.extend(&part[..end]);
                return Ok(Some(text));
            }
            text.extend(part);
        }
        Ok(None)
    }

    pub(crate) fn write(&self, address: u64, bytes: &[u8]) -> Result<(), Errno> {
        let is_whole = bytes.is_empty() || raw::write(self.id, address, bytes).is_ok_and(|it| it == bytes.len());
        if is_whole { Ok(()) } else { Err(Errno::FAULT) }
    }

    pub(crate) fn write_words(&self, address: u64, words: &[u64]) -> Result<(), Errno> {
        self.write(address, &words.iter().flat_map(|word| word.to_le_bytes()).collect::<Vec<_>>())
    }
}

/// Each process takes three or four of vopr's descriptors, and the usual soft limit is 1,024.
fn raise_descriptor_limit() {
    static RAISED: Once = Once::new();
    RAISED.call_once(|| {
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let wanted = current.map(|current| current.max(maximum.unwrap_or(u64::MAX).min(1 << 16)));
        let _ = setrlimit(Resource::Nofile, Rlimit { current: wanted, maximum });
    });
}

/// A file in memory with this content.
pub(crate) fn file_in_memory(name: &str, content: &[u8]) -> io::Result<File> {
    let mut file = File::from(memfd_create(name, MemfdFlags::CLOEXEC)?);
    file.write_all(content).map(|()| file)
}

/// The path of a file that the crate carries, which is put into memory once.
fn carried(cell: &OnceLock<File>, name: &str, content: &[u8]) -> io::Result<PathBuf> {
    let file = match cell.get() {
        Some(file) => file,
        None => file_in_memory(name, content).map(|file| cell.get_or_init(|| file))?,
    };
    Ok(format!("/proc/self/fd/{}", file.as_raw_fd()).into())
}

fn loader() -> io::Result<PathBuf> {
    static FILE: OnceLock<File> = OnceLock::new();
    carried(&FILE, "vopr-loader", include_bytes!(concat!(env!("OUT_DIR"), "/loader")))
}

/// The path under which vopr can open the library of `preload/`.
pub(crate) fn preloaded_library() -> io::Result<PathBuf> {
    static FILE: OnceLock<File> = OnceLock::new();
    carried(&FILE, "vopr-preload", include_bytes!(concat!(env!("OUT_DIR"), "/preload.so")))
}
