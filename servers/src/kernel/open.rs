//! Open files of every kind, the descriptors that name them, and when they are ready.

use std::collections::{BTreeMap, VecDeque};

use indexmap::map::Entry;
use rustix::io::Errno;

use super::{Answer, Id, Kind, Machine, Wait};
use crate::model::files::Inode;
use crate::model::ready::{self, ERROR, HUNG_UP, IN, OUT, RETRY};

pub(super) const DESCRIPTORS_MAX: i32 = 16_384;
const PIPE_BYTES: usize = 64 << 10;

pub(super) type OpenId = u64;

#[derive(Clone)]
pub(super) struct Open {
    pub kind: Kind,
    /// Those of `open`.
    pub flags: i32,
    /// In a file, or in the entries of a directory.
    pub position: u64,
    pub references: u32,
}

impl Kind {
    /// Whether `pread` and `pwrite` work on it.
    pub(super) fn has_positions(&self) -> bool {
        use Kind::{Directory, File, Host, Notes, Null, Random, Text, Zero};
        matches!(self, File(_) | Host(_) | Text(_) | Directory { .. } | Null | Zero { .. } | Random | Notes { .. })
    }
}

#[derive(Clone, Default)]
pub(super) struct Pipe {
    pub capacity: usize,
    pub bytes: VecDeque<u8>,
    pub lacks_reader: bool,
    pub lacks_writer: bool,
    /// Count what would wake a reader, and a writer.
    pub edges: u64,
    pub room_edges: u64,
    /// The file of a named pipe.
    pub inode: Option<Inode>,
    /// Whether a reader has opened it, and no writer since. That is not a hang-up.
    pub expects_writer: bool,
    /// The threads that wait in `open`, each with its flags, and with its end once the other end has come.
    pub openers: BTreeMap<Id, (i32, Option<OpenId>)>,
}

impl Pipe {
    fn has_room(&self) -> bool {
        self.bytes.len() + libc::PIPE_BUF <= self.capacity
    }

    pub(super) fn read(&mut self, most: usize, peeks: bool) -> Result<Vec<u8>, Errno> {
        if self.bytes.is_empty() && !self.lacks_writer && most > 0 {
            return Err(Errno::AGAIN);
        }
        let bytes: Vec<u8> = self.bytes.iter().take(most).copied().collect();
        self.room_edges += u64::from(!self.has_room());
        self.bytes.drain(..if peeks { 0 } else { bytes.len() });
        Ok(bytes)
    }

    /// Takes as many bytes as fit. A small write is never split.
    pub(super) fn write(&mut self, bytes: &[u8]) -> Result<usize, Errno> {
        let room = self.capacity.saturating_sub(self.bytes.len());
        if bytes.is_empty() {
            return Ok(0);
        } else if self.lacks_reader {
            return Err(Errno::PIPE);
        } else if room < bytes.len().min(libc::PIPE_BUF) {
            return Err(Errno::AGAIN);
        }
        self.bytes.extend(bytes.iter().take(room));
        self.edges += 1;
        Ok(bytes.len().min(room))
    }
}

/// What an epoll watches of a file.
#[derive(Clone)]
pub(super) struct Interest {
    pub bits: u32,
    pub data: u64,
    /// The file's edges when it was last reported.
    pub reported: Option<u64>,
    /// Whether it was for one report, and has had it.
    pub is_spent: bool,
}

impl Machine {
    pub(super) fn new_pipe(&mut self) -> u64 {
        self.last_object += 1;
        self.pipes.insert(self.last_object, Pipe { capacity: PIPE_BYTES, ..Pipe::default() });
        self.last_object
    }

    pub(super) fn pipe_of(&mut self, pipe: u64) -> &mut Pipe {
        self.pipes.get_mut(&pipe).expect("pipes are never removed")
    }

    pub(super) fn new_open(&mut self, kind: Kind, flags: i32) -> OpenId {
        self.last_object += 1;
        let flags = flags & !(libc::O_CLOEXEC | libc::O_CREAT | libc::O_EXCL | libc::O_TRUNC);
        self.opens.insert(self.last_object, Open { kind, flags, position: 0, references: 1 });
        self.last_object
    }

    /// Opens something under the lowest free descriptor.
    pub(super) fn install(&mut self, kind: Kind, flags: i32) -> Answer {
        let open = self.new_open(kind, flags);
        self.name(open, 0, flags & libc::O_CLOEXEC != 0)
    }

    /// Passes a reference on to the first free descriptor from `lowest` on.
    pub(super) fn name(&mut self, open: OpenId, lowest: i32, closes: bool) -> Answer {
        let (limit, descriptors) = (self.task().descriptor_limit(), &mut self.task().descriptors);
        let taken = (lowest..).zip(descriptors.range(lowest..)).take_while(|(next, (fd, _))| next == *fd).count();
        let free = lowest + taken as i32;
        if free >= limit {
            self.release(open);
            return Err(Errno::MFILE.into());
        }
        descriptors.insert(free, (open, closes));
        Ok(free.into())
    }

    pub(super) fn id_of(&mut self, fd: i32) -> Answer<OpenId> {
        Ok(self.task().descriptors.get(&fd).ok_or(Errno::BADF)?.0)
    }

    /// The same, unless it was opened with `O_PATH`.
    pub(super) fn usable(&mut self, fd: i32) -> Answer<OpenId> {
        if self.open_of(fd)?.flags & libc::O_PATH == 0 { self.id_of(fd) } else { Err(Errno::BADF.into()) }
    }

    pub(super) fn open_of(&mut self, fd: i32) -> Answer<&mut Open> {
        let id = self.id_of(fd)?;
        Ok(self.opens.get_mut(&id).expect("a descriptor names an open file"))
    }

    /// One more reference to the file of a descriptor.
    pub(super) fn share(&mut self, fd: i32) -> Answer<OpenId> {
        self.open_of(fd)?.references += 1;
        self.id_of(fd)
    }

    /// Drops a reference, and closes the file with the last one.
    pub(super) fn release(&mut self, id: OpenId) {
        // Locks may end with it.
        self.retry_all();
        self.opens.entry(id).and_modify(|open| open.references -= 1);
        let open = match self.opens.entry(id) {
            Entry::Occupied(entry) if entry.get().references == 0 => entry.shift_remove(),
            _ => return,
        };
        for other in self.opens.values_mut() {
            if let Kind::Epoll(interests) = &mut other.kind {
                interests.retain(|(_, watched), _| *watched != id);
            }
        }
        match open.kind {
            Kind::Pipe { reads, writes } => self.end_pipes(reads, writes),
            Kind::Local(local) => self.close_local(local),
            Kind::Socket(socket) => self.close_socket(&socket),
            _ => {}
        }
    }

    /// Whether a pipe is open for reading, and for writing.
    pub(super) fn ends_of(&self, pipe: u64) -> (bool, bool) {
        self.opens.values().fold((false, false), |(has_reader, has_writer), open| match open.kind {
            Kind::Pipe { reads, writes } => (has_reader || reads == Some(pipe), has_writer || writes == Some(pipe)),
            _ => (has_reader, has_writer),
        })
    }

    /// These ends are closed. A named pipe may have more.
    pub(super) fn end_pipes(&mut self, reads: Option<u64>, writes: Option<u64>) {
        let Some(id) = reads.or(writes) else { return };
        let (has_reader, has_writer) = if self.pipes[&id].inode.is_some() { self.ends_of(id) } else { (false, false) };
        let pipe = self.pipe_of(id);
        if reads.is_some() && !has_reader {
            (pipe.lacks_reader, pipe.room_edges) = (true, pipe.room_edges + 1);
        }
        if writes.is_some() && !has_writer {
            (pipe.lacks_writer, pipe.edges) = (true, pipe.edges + 1);
        }
        if pipe.lacks_reader && pipe.lacks_writer {
            pipe.bytes = VecDeque::new();
        }
    }

    /// Whether a thread waits for [`RETRY`].
    pub(super) fn awaits_retry(&self, thread: Id) -> bool {
        self.threads.get(&thread).is_some_and(|thread| is_for_retry(&thread.wait))
    }

    /// Lets the threads that wait for [`RETRY`] carry their calls out again.
    pub(super) fn retry_all(&mut self) {
        for thread in self.threads.values_mut().filter(|thread| is_for_retry(&thread.wait)) {
            thread.wait = Wait::Turn;
        }
    }

    /// The conditions that hold for a file, and a number that grows whenever Linux would wake those who wait for it.
    pub(super) fn ready(&self, id: OpenId) -> (u32, u64) {
        let (bits, edges) = match self.opens.get(&id).map(|open| &open.kind) {
            None => (0, 0),
            Some(Kind::Signals) => self.signalfd_ready(id),
            Some(Kind::Timer(it)) => (ready::of([(it.has_expired(self.clocks[0]), IN)]), it.edges),
            Some(Kind::Local(local)) => self.local_ready(local),
            Some(Kind::Netlink(it)) => (ready::of([(!it.replies.is_empty(), IN), (true, OUT)]), it.edges),
            Some(Kind::Pipe { reads, writes }) => {
                let [reads, writes] = [reads, writes].map(|pipe| pipe.map(|pipe| &self.pipes[&pipe]));
                let bits = ready::of([
                    (reads.is_some_and(|pipe| !pipe.bytes.is_empty()), IN),
                    (reads.is_some_and(|pipe| pipe.lacks_writer && !pipe.expects_writer), HUNG_UP),
                    (writes.is_some_and(Pipe::has_room), OUT),
                    (writes.is_some_and(|pipe| pipe.lacks_reader), ERROR),
                ]);
                (bits, reads.map_or(0, |pipe| pipe.edges) + writes.map_or(0, |pipe| pipe.room_edges))
            }
            Some(Kind::Counter { value, edges, .. }) => {
                (ready::of([(*value > 0, IN), (*value < u64::MAX - 1, OUT)]), *edges)
            }
            Some(Kind::Epoll(interests)) => interests.iter().fold((0, 0), |(bits, edges), ((_, open), interest)| {
                let (due, more) = self.due(*open, interest);
                (if due == 0 { bits } else { IN }, edges + more)
            }),
            Some(Kind::Socket(socket)) => self.socket_ready(socket),
            Some(Kind::Output(_)) => (OUT, 0),
            Some(_) => (IN | OUT, 0),
        };
        (
            bits | ready::of([(bits & IN != 0, libc::EPOLLRDNORM as u32), (bits & OUT != 0, libc::EPOLLWRNORM as u32)]),
            edges,
        )
    }

    /// What an epoll would report of a file now, and the file's edges.
    pub(super) fn due(&self, open: OpenId, interest: &Interest) -> (u32, u64) {
        let (bits, edges) = self.ready(open);
        let is_old = interest.bits & libc::EPOLLET as u32 != 0 && interest.reported == Some(edges);
        (if is_old || interest.is_spent { 0 } else { bits & (interest.bits | ERROR | HUNG_UP) }, edges)
    }
}

fn is_for_retry(wait: &Wait) -> bool {
    matches!(wait, Wait::Ready(wanted) if matches!(wanted[..], [(_, RETRY)]))
}
