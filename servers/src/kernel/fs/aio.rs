//! Linux's asynchronous I/O: `io_setup`, `io_submit` and `io_getevents`.
//!
//! A read or a write is carried out when it is submitted, as Linux does for cached files. A sync completes when the world's disk
//! has done it. Completions are reported in a random order. Left out: polling requests.

use std::collections::BTreeMap;

use rustix::io::Errno;

use crate::kernel::io::transfer::Transfer;
use crate::kernel::open::OpenId;
use crate::kernel::operands::{Address, Buffer, Fd, Offset, field};
use crate::kernel::{Answer, Id, Kind, Machine, Stop, Wait, refused};
use crate::model::files::{PAGE, Scope, Sync};
use crate::model::ready::RETRY;

const REQUEST_BYTES: usize = 64;
/// The default of `aio-max-nr`.
const REQUESTS_MAX: u32 = 65_536;
const HAS_EVENTFD: u32 = 1;

/// The contexts, by process and id.
pub(in crate::kernel) type Contexts = BTreeMap<(Id, u64), Context>;

#[derive(Clone)]
pub(in crate::kernel) struct Context {
    capacity: usize,
    requests: Vec<Request>,
}

#[derive(Clone)]
struct Request {
    /// Its `io_event`: the program's data, the address of the request, and the result.
    event: [u64; 4],
    /// It is complete once this is `None`.
    sync: Option<Sync>,
    eventfd: Option<OpenId>,
}

impl Machine {
    fn context(&mut self, id: u64) -> Answer<&mut Context> {
        let process = self.thread().process;
        Ok(self.aio.get_mut(&(process, id)).ok_or(Errno::INVAL)?)
    }

    /// In Linux the id is the address of a ring of events, whose header libraries test before they make a call. So the id has to be
    /// readable. It lies in the page of the program's own variable, where no header is.
    pub(in crate::kernel) fn aio_setup(&mut self, capacity: u32, id_at: Address) -> Answer {
        if capacity == 0 || self.memory().words(id_at)? != [0] {
            return Err(Errno::INVAL.into());
        }
        let (process, page) = (self.thread().process, id_at / PAGE as u64 * PAGE as u64);
        let free = (page..page + PAGE as u64 - 32).step_by(8).find(|id| !self.aio.contains_key(&(process, *id)));
        let id = free.filter(|_| capacity <= REQUESTS_MAX).ok_or(Errno::AGAIN)?;
        self.memory().write_words(id_at, &[id])?;
        // Linux rounds up, too.
        self.aio.insert((process, id), Context { capacity: (2 * capacity as usize).max(128), requests: Vec::new() });
        Ok(0)
    }

    pub(in crate::kernel) fn aio_destroy(&mut self, id: u64) -> Answer {
        if self.context(id)?.requests.iter().any(|request| request.sync.is_some()) {
            return Err(Stop::Wait(Wait::Ready(vec![(0, RETRY)])));
        }
        let process = self.thread().process;
        self.aio.remove(&(process, id));
        // A thread that waits for its events gets EINVAL.
        self.retry_all();
        Ok(0)
    }

    pub(in crate::kernel) fn aio_submit(&mut self, id: u64, Offset(count): Offset, addresses: Address) -> Answer {
        self.context(id)?;
        // No request may make the call start again after others were carried out.
        self.before_change()?;
        for done in 0..count {
            let [address] = self.memory().words(addresses.wrapping_add(8 * done as u64))?;
            match self.submit(id, address) {
                Err(Stop::Error(_)) if done > 0 => return Ok(done as i64),
                result => result?,
            }
        }
        Ok(count as i64)
    }

    fn submit(&mut self, id: u64, address: Address) -> Answer<()> {
        let iocb = self.memory().read(address, REQUEST_BYTES)?;
        let (word, half) = (|at| u64::from_le_bytes(field(&iocb, at)), |at| u32::from_le_bytes(field(&iocb, at)));
        let (operation, fd) = (half(16) & 0xFFFF, half(20) as Fd);
        let (buffer, offset) = (Buffer { address: word(24), length: word(32) as usize }, word(40) as i64);
        let eventfd = (half(56) & HAS_EVENTFD != 0).then(|| self.id_of(half(60) as Fd)).transpose()?;
        let context = self.context(id)?;
        if context.requests.len() == context.capacity {
            return Err(Errno::AGAIN.into());
        }
        let open = self.open_of(fd)?;
        let flags = open.flags;
        let inode = match open.kind {
            _ if operation == 5 => return self.lacks("`io_submit` to poll", Errno::INVAL, "EINVAL"),
            Kind::File(inode) | Kind::Directory { inode: Some(inode), .. } => Some(inode),
            ref kind if kind.has_positions() => None,
            _ => return refused(" for a pipe or a socket"),
        };
        let (transfer, writes) = match operation {
            0 | 1 => (Some(Transfer::of(buffer)), operation == 1),
            2 | 3 => (None, false),
            7 | 8 => (Some(self.vector(buffer)?), operation == 8),
            _ => return Err(Errno::INVAL.into()),
        };
        let mut result = 0;
        let mut scope = Some(if operation == 2 { Scope::All } else { Scope::Data });
        if let Some(transfer) = transfer {
            let offset = Offset(usize::try_from(offset).map_err(|_| Errno::INVAL)?);
            let transfer = transfer.at(offset).with_rw_flags(half(12) as i32)?;
            let answer =
                if writes { self.write_all(fd, &transfer).map(|it| it as i64) } else { self.read(fd, &transfer) };
            self.thread().written = 0;
            result = match answer {
                Err(Stop::Error(error)) if error != Errno::BADF => -i64::from(error.raw_os_error()),
                other => other?,
            };
            scope = Scope::of_writes(flags | transfer.open_flags).filter(|_| writes && result > 0);
        }
        let sync = inode.zip(scope).map(|(inode, scope)| self.begin_sync(inode, scope)).transpose()?;
        self.context(id)?.requests.push(Request { event: [word(0), address, result as u64, 0], sync, eventfd });
        if sync.is_none() {
            self.announce(eventfd);
        }
        Ok(())
    }

    fn announce(&mut self, eventfd: Option<OpenId>) {
        if let Some(Kind::Counter { value, edges, .. }) =
            eventfd.and_then(|id| Some(&mut self.opens.get_mut(&id)?.kind))
        {
            (*value, *edges) = (value.saturating_add(1), *edges + 1);
        }
        self.retry_all();
    }

    /// Completes the requests that have waited for a sync.
    pub(in crate::kernel) fn aio_synced(&mut self, sync: Sync, succeeds: bool) {
        let mut eventfds = Vec::new();
        for request in self.aio.values_mut().flat_map(|it| &mut it.requests).filter(|it| it.sync == Some(sync)) {
            request.sync = None;
            request.event[2] = if succeeds { request.event[2] } else { -i64::from(libc::EIO) as u64 };
            eventfds.push(request.eventfd);
        }
        for eventfd in eventfds {
            self.announce(eventfd);
        }
    }

    pub(in crate::kernel) fn aio_events(
        &mut self,
        id: u64,
        Offset(least): Offset,
        Offset(most): Offset,
        into: Address,
        timeout: Address,
    ) -> Answer {
        let complete = self.context(id)?.requests.iter().filter(|request| request.sync.is_none()).count();
        if least > most {
            return Err(Errno::INVAL.into());
        } else if complete < least.max(1) {
            self.wait(Wait::Ready(vec![(0, RETRY)]), if least == 0 { Some(0) } else { self.span(timeout, 1)? })?;
        }
        let draw = self.draw(6, 1 << 32) as usize;
        let requests = &mut self.context(id)?.requests;
        let first = draw % requests.len().max(1);
        requests.rotate_left(first);
        let taken = requests.extract_if(.., |request| request.sync.is_none()).take(most);
        let events: Vec<_> = taken.map(|request| request.event).collect();
        self.memory().write_words(into, events.as_flattened())?;
        Ok(events.len() as i64)
    }
}
