//! Reading and writing, for every kind of file.

use std::os::unix::fs::FileExt;

use libc::{
    MSG_DONTWAIT, MSG_ERRQUEUE, MSG_OOB, MSG_PEEK, MSG_TRUNC, MSG_WAITALL, O_ACCMODE, O_NONBLOCK, O_RDONLY, O_WRONLY,
};
use rustix::io::Errno;
use sim::base::random::prf;

use super::socket_data::{Envelope, MessageFlags, Received};
use crate::kernel::operands::{Buffer, Fd, Offset, Operands, field};
use crate::kernel::{Answer, Effect, Kind, Machine, Stop, Wait, refused};
use crate::model::files::Scope;
use crate::model::ready::{ERROR, HUNG_UP, IN, OUT, PEER_DONE};

/// The most bytes that one attempt of a call moves.
pub(in crate::kernel) const TRANSFER_MAX: usize = 16 << 20;
/// The longest line that a process may print.
const LINE_MAX: usize = 1 << 20;

/// The arguments of a read or a write.
#[derive(Default)]
pub(in crate::kernel) struct Transfer {
    pub parts: Vec<Buffer>,
    pub offset: Option<usize>,
    pub flags: MessageFlags,
    /// Flags of `open` that hold for this transfer only.
    pub open_flags: i32,
    pub envelope: Envelope,
}

impl Transfer {
    pub(crate) fn of(buffer: Buffer) -> Self {
        Transfer { parts: vec![buffer], ..Transfer::default() }
    }

    pub(crate) fn at(self, Offset(offset): Offset) -> Self {
        Transfer { offset: Some(offset), ..self }
    }

    /// With the last arguments of `preadv2` and `pwritev2`.
    pub(crate) fn extended(self, operands: &mut Operands) -> Answer<Self> {
        let (offset, _high_half, flags) = (operands.get::<i64>()?, operands.get::<u64>()?, operands.get()?);
        let offset = (offset != -1).then(|| usize::try_from(offset)).transpose().map_err(|_| Errno::INVAL)?;
        Transfer { offset, ..self }.with_rw_flags(flags)
    }

    /// `RWF_HIPRI` changes only the speed. The cache has every page, so `RWF_NOWAIT` matters only for pipes and sockets.
    pub(crate) fn with_rw_flags(self, flags: i32) -> Answer<Self> {
        let meanings = [
            (libc::RWF_HIPRI, 0),
            (libc::RWF_DSYNC, libc::O_DSYNC),
            (libc::RWF_SYNC, libc::O_SYNC),
            (libc::RWF_NOWAIT, O_NONBLOCK),
            (libc::RWF_APPEND, libc::O_APPEND),
        ];
        if meanings.iter().fold(flags, |unknown, (flag, _)| unknown & !flag) != 0 {
            return Err(Errno::OPNOTSUPP.into());
        }
        let open_flags = meanings.iter().filter(|(flag, _)| flags & flag != 0).fold(0, |all, (_, it)| all | it);
        Ok(Transfer { open_flags, ..self })
    }

    pub(crate) fn length(&self) -> usize {
        self.parts.iter().fold(0, |sum: usize, part| sum.saturating_add(part.length))
    }

    pub(crate) fn must_not_wait(&self) -> bool {
        self.flags.has(MSG_DONTWAIT) || self.open_flags & O_NONBLOCK != 0
    }

    /// The buffers without their first bytes, and with at most `most` bytes in all.
    pub(crate) fn window(&self, mut skipped: usize, mut most: usize) -> impl Iterator<Item = Buffer> {
        self.parts.iter().map(move |part| {
            let start = skipped.min(part.length);
            let length = (part.length - start).min(most);
            (skipped, most) = (skipped - start, most - length);
            Buffer { address: part.address.wrapping_add(start as u64), length }
        })
    }
}

impl Machine {
    /// The buffers of an array of `iovec`.
    pub(in crate::kernel) fn vector(&self, array: Buffer) -> Answer<Transfer> {
        if array.length > libc::UIO_MAXIOV as usize {
            return Err(Errno::INVAL.into());
        }
        let part = |it: &[u8; 16]| Buffer {
            address: u64::from_le_bytes(field(it, 0)),
            length: usize::from_le_bytes(field(it, 8)),
        };
        let parts = self.memory().read(array.address, 16 * array.length)?.as_chunks().0.iter().map(part).collect();
        Ok(Transfer { parts, ..Transfer::default() })
    }

    /// Makes a call wait until its file is ready, unless it must not or has timed out: then it fails with `EAGAIN`.
    pub(in crate::kernel) fn block<T>(&mut self, fd: Fd, bits: u32, must_not: bool) -> Answer<T> {
        let id = self.id_of(fd)?;
        if !must_not && self.opens[&id].flags & O_NONBLOCK == 0 {
            let span =
                self.options_of(fd).ok().and_then(|it| if bits == IN { it.receive_timeout } else { it.send_timeout });
            self.wait(Wait::Ready(vec![(id, bits | ERROR | HUNG_UP)]), span)?;
        }
        Err(Errno::AGAIN.into())
    }

    pub(in crate::kernel) fn read(&mut self, fd: Fd, transfer: &Transfer) -> Answer {
        // Only `recv` waits for bytes when it has no room for any.
        if transfer.length() == 0 && transfer.offset.is_none() && self.options_of(fd).is_ok() {
            return Ok(0);
        }
        let (count, received) = self.receive_into(fd, transfer)?;
        received.rights.into_iter().for_each(|open| self.release(open));
        Ok(count)
    }

    /// Fills the buffers. Returns the result of the call, and the last thing that was received.
    pub(in crate::kernel) fn receive_into(&mut self, fd: Fd, transfer: &Transfer) -> Answer<(i64, Received)> {
        let (flags, is_stream) = (transfer.flags, transfer.flags.0 != 0 && self.is_stream(fd));
        let is_inet = flags.0 != 0 && matches!(self.open_of(fd)?.kind, Kind::Socket(_));
        let wants_error = is_inet && flags.has(MSG_ERRQUEUE);
        if flags.has(MSG_OOB) && !wants_error && (is_stream || !is_inet) {
            // No urgent data ever arrives.
            return Err(if is_stream { Errno::INVAL } else { Errno::OPNOTSUPP }.into());
        } else if is_stream && is_inet && !wants_error && flags.has(MSG_WAITALL) && flags.has(MSG_PEEK) {
            self.await_unread(fd, transfer)?;
        }
        loop {
            let before = self.thread().written;
            let received = match self.take(fd, transfer, (transfer.length() - before).min(TRANSFER_MAX), before > 0) {
                Err(Stop::Error(Errno::AGAIN)) if !wants_error => self.block(fd, IN, transfer.must_not_wait()),
                other => other,
            };
            let received = match received {
                Err(Stop::Error(_)) if before > 0 => return Ok((before as i64, Received::default())),
                other => other?,
            };
            let discards = flags.has(MSG_TRUNC) && is_stream && is_inet;
            let mut rest = &received.bytes[..];
            for part in transfer.window(before, if discards { 0 } else { rest.len() }) {
                self.memory().write(part.address, rest.split_off(..part.length).unwrap_or_default())?;
            }
            let count = before + received.bytes.len();
            self.thread().end_polling();
            let wants_more = is_stream && flags.has(MSG_WAITALL) && !flags.has(MSG_PEEK) && count < transfer.length();
            if !wants_more || received.bytes.is_empty() || !received.rights.is_empty() {
                let excess = if flags.has(MSG_TRUNC) { received.excess } else { 0 };
                return Ok(((count + excess) as i64, received));
            }
            self.thread().written = count;
        }
    }

    /// Waits until a connection has enough bytes to fill the buffers, or will get no more.
    fn await_unread(&mut self, fd: Fd, transfer: &Transfer) -> Answer<()> {
        let id = self.id_of(fd)?;
        let (bits, edges) = self.ready(id);
        let waits = !transfer.must_not_wait() && self.opens[&id].flags & O_NONBLOCK == 0;
        if waits && bits & (PEER_DONE | ERROR | HUNG_UP) == 0 && self.unread(id).is_ok_and(|it| it < transfer.length())
        {
            let span = self.options_of(fd)?.receive_timeout;
            self.wait(Wait::Edge(id, edges), span)?;
        }
        Ok(())
    }

    /// A read that does not wait. `has_bytes`: the call has some already, so an error of TCP is left for the next call.
    pub(in crate::kernel) fn take(
        &mut self,
        fd: Fd,
        transfer: &Transfer,
        most: usize,
        has_bytes: bool,
    ) -> Answer<Received> {
        let (id, peeks) = (self.usable(fd)?, transfer.flags.has(MSG_PEEK));
        if has_bytes
            && matches!(self.opens[&id].kind, Kind::Socket(_))
            && self.ready(id).0 & ERROR != 0
            && self.unread(id)? == 0
        {
            return Ok(Received::default());
        }
        let open = self.opens.get_mut(&id).expect("a descriptor names an open file");
        let (flags, start) = (open.flags, transfer.offset.unwrap_or(open.position as usize));
        let bytes = match &mut open.kind {
            kind if transfer.offset.is_some() && !kind.has_positions() => return Err(Errno::SPIPE.into()),
            _ if flags & O_ACCMODE == O_WRONLY => return Err(Errno::BADF.into()),
            &mut Kind::File(inode) => self.read_file(inode, flags, start, most, transfer)?,
            Kind::Notes { is_shared } => {
                self.steps.notes[usize::from(*is_shared)].iter().skip(start).take(most).copied().collect()
            }
            Kind::Text(text) => text.iter().skip(start).take(most).copied().collect(),
            Kind::ThreadName(id) => {
                let name = self.threads.get(id).ok_or(Errno::SRCH)?.name();
                name.bytes().chain(*b"\n").skip(start).take(most).collect()
            }
            Kind::Host(file) => {
                let mut bytes = vec![0; most];
                let count = file.file.read_at(&mut bytes, start as u64).map_err(|_| Errno::IO)?;
                bytes.truncate(count);
                bytes
            }
            Kind::Null => Vec::new(),
            Kind::Zero { .. } => vec![0; most],
            Kind::Random => self.random(most),
            Kind::Directory { .. } => return Err(Errno::ISDIR.into()),
            Kind::Counter { .. } | Kind::Timer(_) if most < 8 => return Err(Errno::INVAL.into()),
            Kind::Timer(timer) => timer.take(self.clocks[0]).ok_or(Errno::AGAIN)?.to_le_bytes().into(),
            Kind::Signals => self.take_signals(id, most)?,
            Kind::Counter { value: 0, .. } => return Err(Errno::AGAIN.into()),
            Kind::Counter { value, is_semaphore, .. } => {
                let taken = if *is_semaphore { 1 } else { *value };
                *value -= taken;
                taken.to_le_bytes().into()
            }
            &mut Kind::Pipe { reads: Some(pipe), .. } => self.pipe_of(pipe).read(most, peeks)?,
            Kind::Socket(_) if transfer.flags.has(MSG_ERRQUEUE) => return self.receive_error(fd, most),
            Kind::Socket(_) => return self.receive_inet(fd, most, peeks),
            Kind::Local(_) => return self.receive_local(id, most, peeks),
            Kind::Netlink(netlink) => return Ok(netlink.receive(most, peeks)?),
            _ => return Err(Errno::INVAL.into()),
        };
        if transfer.offset.is_none() && !peeks {
            self.open_of(fd)?.position += bytes.len() as u64;
        }
        Ok(bytes.into())
    }

    /// A write that may wait returns only when all of it is written.
    pub(in crate::kernel) fn write(&mut self, fd: Fd, transfer: &Transfer) -> Answer {
        let written = self.write_all(fd, transfer)?;
        self.finish_write(fd, transfer, written)
    }

    /// Returns the result of a write, after the sync that its flags ask for.
    pub(in crate::kernel) fn finish_write(&mut self, fd: Fd, transfer: &Transfer, written: usize) -> Answer {
        let open = self.open_of(fd)?;
        match open.kind {
            Kind::File(inode) if let Some(scope) = Scope::of_writes(open.flags | transfer.open_flags) => {
                self.sync_inode(inode, scope, written as i64)
            }
            _ => Ok(written as i64),
        }
    }

    pub(in crate::kernel) fn write_all(&mut self, fd: Fd, transfer: &Transfer) -> Answer<usize> {
        loop {
            let (before, id) = (self.thread().written, self.usable(fd)?);
            // The error is left for the next call.
            if before > 0 && self.ready(id).0 & ERROR != 0 {
                return Ok(before);
            }
            let mut bytes = Vec::new();
            for part in transfer.window(before, TRANSFER_MAX) {
                let start = bytes.len();
                bytes.resize(start + part.length, 0);
                self.memory().read_into(part.address, &mut bytes[start..])?;
            }
            let count = match self.put(fd, transfer, &bytes) {
                Err(Stop::Error(Errno::AGAIN)) => self.block(fd, OUT, transfer.must_not_wait()),
                other => other,
            };
            let written = match count {
                Err(Stop::Error(_)) if before > 0 => return Ok(before),
                other => before + other?,
            };
            self.thread().written = written;
            let is_over = written == transfer.length() || self.thread().is_cut_short;
            if is_over || matches!(self.opens[&id].kind, Kind::Counter { .. }) {
                return Ok(written);
            }
        }
    }

    /// A write that does not wait. Returns how many bytes it took.
    pub(in crate::kernel) fn put(&mut self, fd: Fd, transfer: &Transfer, bytes: &[u8]) -> Answer<usize> {
        let (id, written) = (self.usable(fd)?, self.thread().written);
        if transfer.flags.has(MSG_OOB) && !(self.is_stream(fd) && matches!(self.opens[&id].kind, Kind::Socket(_))) {
            return Err(Errno::OPNOTSUPP.into());
        }
        let open = self.open_of(fd)?;
        let (flags, position) = (open.flags | transfer.open_flags, open.position as usize);
        let count = match open.kind {
            ref kind if transfer.offset.is_some() && !kind.has_positions() => return Err(Errno::SPIPE.into()),
            _ if flags & O_ACCMODE == O_RDONLY => return Err(Errno::BADF.into()),
            Kind::File(_) if bytes.is_empty() => 0,
            Kind::File(inode) => {
                let start = transfer.offset.map_or(position, |offset| offset + written);
                let start = if flags & libc::O_APPEND == 0 { start } else { self.files.content(inode).len() };
                let taken = self.bytes_taken(inode, flags, start..start + bytes.len());
                self.write_file(inode, flags, start, &bytes[..taken], transfer)?;
                self.note_taken(taken, bytes.len());
                if transfer.offset.is_none() {
                    self.open_of(fd)?.position = (start + taken) as u64;
                }
                taken
            }
            Kind::ThreadName(id) => {
                self.threads.get_mut(&id).ok_or(Errno::SRCH)?.set_name(bytes);
                bytes.len()
            }
            Kind::Zero { is_full: true } => return Err(Errno::NOSPC.into()),
            Kind::Null | Kind::Zero { .. } | Kind::Random => bytes.len(),
            Kind::Notes { is_shared } => {
                self.open_of(fd)?.position = self.add_notes(bytes, is_shared)? as u64;
                bytes.len()
            }
            Kind::Output(stream) => self.print(stream, bytes).map(|()| bytes.len())?,
            Kind::Counter { ref mut value, ref mut edges, .. } => {
                let added = bytes.first_chunk().map(|it| u64::from_le_bytes(*it)).filter(|it| *it < u64::MAX);
                let sum = value.checked_add(added.ok_or(Errno::INVAL)?).filter(|it| *it < u64::MAX);
                if sum.is_none() && flags & O_NONBLOCK == 0 {
                    return refused(" to wait for room in an eventfd");
                }
                (*value, *edges) = (sum.ok_or(Errno::AGAIN)?, *edges + 1);
                8
            }
            Kind::Pipe { writes: Some(pipe), .. } => self.pipe_of(pipe).write(bytes)?,
            Kind::Socket(_) => self.send_inet(fd, transfer, bytes)?,
            Kind::Local(_) => self.send_local(id, &transfer.envelope, bytes)?,
            Kind::Netlink(_) => self.send_netlink(fd, bytes)?,
            _ => return Err(Errno::INVAL.into()),
        };
        let (words, rest) = bytes[..count].as_chunks();
        let last = (!rest.is_empty()).then(|| rest.iter().fold(0, |all, byte| all << 8 | u64::from(*byte)));
        let words = words.iter().map(|word| u64::from_be_bytes(*word)).chain(last);
        self.digest = words.fold(self.digest, |digest, word| prf(digest, self.current.into(), word, 0));
        self.thread().end_polling();
        Ok(count)
    }

    fn print(&mut self, stream: u8, bytes: &[u8]) -> Answer<()> {
        let process = self.thread().process;
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = &mut self.command().lines[usize::from(stream - 1)];
            line.extend(part);
            // The standard output may carry messages, which must stay whole. A long line of a log is broken.
            if line.len() > LINE_MAX && stream == 1 {
                return refused(" to print a line of more than 1 MiB");
            } else if line.pop_if(|last| *last == b'\n').is_some() || line.len() > LINE_MAX {
                let bytes = std::mem::take(line);
                let line = self.text(&bytes);
                if stream == 1 && line.as_bytes() != bytes {
                    self.effects.push(Effect::Unmasked(String::from_utf8_lossy(&bytes).into()));
                }
                self.visit_line(stream, &line);
                self.stop_after_setup(&line);
                self.effects.push(Effect::Line(process, stream, line));
            }
        }
        Ok(())
    }
}
