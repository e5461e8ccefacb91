//! Waiting for several files: epoll, `poll` and `select`.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use rustix::io::Errno;
use sim::Time;
use sim::base::time::MICROSECOND;

use crate::kernel::clocks::time_words;
use crate::kernel::open::{DESCRIPTORS_MAX, Interest, OpenId};
use crate::kernel::operands::{Address, Fd, Flags};
use crate::kernel::{Answer, Kind, Machine, Wait};
use crate::model::ready::{ERROR, HUNG_UP, IN, OUT};

/// The most epolls in a chain in which each watches the next.
const NESTED_MAX: usize = 5;

impl Machine {
    /// Whether one epoll may watch another: that must close no circle, and make no chain too long.
    fn may_nest(&self, outer: OpenId, inner: OpenId) -> bool {
        let mut links = vec![(outer, inner)];
        for (id, open) in &self.opens {
            if let Kind::Epoll(interests) = &open.kind {
                let epolls = interests.keys().filter(|(_, it)| matches!(self.opens[it].kind, Kind::Epoll(_)));
                links.extend(epolls.map(|(_, watched)| (*id, *watched)));
            }
        }
        // Each round takes the first link off every chain.
        for _ in 1..NESTED_MAX {
            let watched: BTreeSet<_> = links.iter().map(|(_, watched)| *watched).collect();
            links.retain(|(watcher, _)| watched.contains(watcher));
        }
        links.is_empty()
    }

    pub(in crate::kernel) fn epoll_create(&mut self, flags: Flags<{ libc::O_CLOEXEC }>) -> Answer {
        self.install(Kind::Epoll(BTreeMap::new()), flags.0 | libc::O_RDWR)
    }

    fn interests(&mut self, fd: i32) -> Answer<&mut BTreeMap<(i32, OpenId), Interest>> {
        if let Kind::Epoll(interests) = &mut self.open_of(fd)?.kind { Ok(interests) } else { Err(Errno::INVAL.into()) }
    }

    pub(in crate::kernel) fn epoll_control(&mut self, epoll: i32, operation: i32, fd: i32, event: u64) -> Answer {
        let (own, watched) = (self.id_of(epoll)?, self.id_of(fd)?);
        match &self.opens[&watched].kind {
            Kind::File(_) | Kind::Host(_) | Kind::Text(_) | Kind::Directory { .. } | Kind::Null => {
                return Err(Errno::PERM.into());
            }
            _ if own == watched => return Err(Errno::INVAL.into()),
            Kind::Epoll(_) if operation == libc::EPOLL_CTL_ADD && !self.may_nest(own, watched) => {
                return Err(Errno::LOOP.into());
            }
            _ => {}
        }
        if operation == libc::EPOLL_CTL_DEL {
            return Ok(self.interests(epoll)?.remove(&(fd, watched)).map(|_| 0).ok_or(Errno::NOENT)?);
        }
        let (bits, [data]) = (self.memory().integer(event)?, self.memory().words(event + 4)?);
        let interest = Interest { bits, data, reported: None, is_spent: false };
        match (operation, self.interests(epoll)?.entry((fd, watched))) {
            (libc::EPOLL_CTL_ADD, Entry::Vacant(entry)) => drop(entry.insert(interest)),
            (libc::EPOLL_CTL_MOD, Entry::Occupied(mut entry)) => drop(entry.insert(interest)),
            (libc::EPOLL_CTL_ADD, _) => return Err(Errno::EXIST.into()),
            (libc::EPOLL_CTL_MOD, _) => return Err(Errno::NOENT.into()),
            _ => return Err(Errno::INVAL.into()),
        }
        Ok(0)
    }

    /// The epoll that the current process polls, if it has no events. The loader then answers such polls by itself.
    pub(in crate::kernel) fn quiet_epoll(&mut self) -> Option<u32> {
        let fd = self.task().polled?;
        let id = self.id_of(fd).ok()?;
        (matches!(self.opens[&id].kind, Kind::Epoll(_)) && self.ready(id).0 == 0).then_some(fd.unsigned_abs())
    }

    pub(in crate::kernel) fn epoll_wait(&mut self, epoll: Fd, into: Address, most: i32, milliseconds: i32) -> Answer {
        self.epoll_pwait(epoll, into, most, milliseconds, 0)
    }

    pub(in crate::kernel) fn epoll_pwait(
        &mut self,
        epoll: Fd,
        into: Address,
        most: i32,
        milliseconds: i32,
        mask: Address,
    ) -> Answer {
        self.mask_during_call(mask)?;
        self.await_events(epoll, into, most, Self::milliseconds(milliseconds))
    }

    pub(in crate::kernel) fn epoll_pwait2(
        &mut self,
        epoll: Fd,
        into: Address,
        most: i32,
        time: Address,
        mask: Address,
    ) -> Answer {
        self.mask_during_call(mask)?;
        self.await_events(epoll, into, most, self.span(time, 1)?)
    }

    fn await_events(&mut self, epoll: Fd, into: Address, most: i32, span: Option<Time>) -> Answer {
        if span == Some(0) {
            self.task().polled = Some(epoll);
        }
        let id = self.id_of(epoll)?;
        let (Kind::Epoll(interests), 1..) = (&self.opens[&id].kind, most) else { return Err(Errno::INVAL.into()) };
        let all = interests.iter().map(|(key, interest)| (*key, self.due(key.1, interest)));
        let mut due: Vec<_> = all.filter(|(_, (bits, _))| *bits != 0).collect();
        if due.is_empty() {
            return self.wait(Wait::Ready(vec![(id, IN)]), span).map(|()| 0);
        }
        // No file starves if more are ready than are asked for.
        let first = self.draw(3, due.len() as u64) as usize;
        due.rotate_left(first);
        due.truncate(most as usize);
        let mut events = Vec::with_capacity(12 * due.len());
        for (key, (bits, edges)) in &due {
            self.interests(epoll)?.entry(*key).and_modify(|interest| {
                (interest.reported, interest.is_spent) = (Some(*edges), interest.bits & libc::EPOLLONESHOT as u32 != 0);
                events.extend(bits.to_le_bytes().into_iter().chain(interest.data.to_le_bytes()));
            });
        }
        self.memory().write(into, &events)?;
        Ok(due.len() as i64)
    }

    pub(in crate::kernel) fn poll(&mut self, address: Address, count: u64, milliseconds: i32) -> Answer {
        self.await_array(address, count, Self::milliseconds(milliseconds))
    }

    pub(in crate::kernel) fn ppoll(&mut self, address: Address, count: u64, time: Address, mask: Address) -> Answer {
        self.mask_during_call(mask)?;
        self.counting_down(time, 1, |machine, span| machine.await_array(address, count, span))
    }

    pub(in crate::kernel) fn select(
        &mut self,
        count: i32,
        read: Address,
        write: Address,
        urgent: Address,
        time: Address,
    ) -> Answer {
        self.counting_down(time, MICROSECOND, |machine, span| machine.await_sets(count, [read, write, urgent], span))
    }

    /// The last argument points to the address of a mask.
    pub(in crate::kernel) fn pselect(
        &mut self,
        count: i32,
        read: Address,
        write: Address,
        urgent: Address,
        time: Address,
        mask: Address,
    ) -> Answer {
        let [mask] = if mask == 0 { [0] } else { self.memory().words(mask)? };
        self.mask_during_call(mask)?;
        self.counting_down(time, 1, |machine, span| machine.await_sets(count, [read, write, urgent], span))
    }

    /// Waits for the time at an address, and leaves there what remains of it.
    fn counting_down(
        &mut self,
        time: Address,
        unit: Time,
        wait: impl FnOnce(&mut Self, Option<Time>) -> Answer,
    ) -> Answer {
        let span = self.span(time, unit)?;
        let answer = wait(self, span);
        if let Some(left) = self.remaining().filter(|_| span > Some(0) && (answer.is_ok() || self.is_interrupted())) {
            // Linux, too, ignores a time that cannot be written.
            let _ = self.report(time, &time_words(left, unit));
        }
        answer
    }

    fn await_array(&mut self, address: Address, count: u64, span: Option<Time>) -> Answer {
        if count > DESCRIPTORS_MAX as u64 {
            return Err(Errno::INVAL.into());
        }
        let mut bytes = self.memory().read(address, 8 * count as usize)?;
        let (mut wanted, mut found) = (Vec::new(), 0);
        for entry in bytes.as_chunks_mut::<8>().0 {
            let word = u64::from_le_bytes(*entry);
            let (fd, bits) = (word as i32, u32::from((word >> 32) as u16) | ERROR | HUNG_UP);
            let holds = match self.id_of(fd) {
                Ok(open) => {
                    wanted.push((open, bits));
                    self.ready(open).0 & bits
                }
                Err(_) if fd < 0 => 0,
                Err(_) => libc::POLLNVAL as u32,
            };
            entry[6..].copy_from_slice(&(holds as u16).to_le_bytes());
            found += i64::from(holds != 0);
        }
        if found == 0 {
            self.wait(Wait::Ready(wanted), span)?;
        }
        Ok(self.memory().write(address, &bytes).map(|()| found)?)
    }

    fn await_sets(&mut self, count: i32, sets: [Address; 3], span: Option<Time>) -> Answer {
        let count = usize::try_from(count.min(DESCRIPTORS_MAX)).map_err(|_| Errno::INVAL)?;
        let (mut wanted, mut found, mut results) = (Vec::new(), 0, Vec::new());
        for (address, bits) in sets.into_iter().zip([IN | ERROR | HUNG_UP, OUT | ERROR, 0]).filter(|(set, _)| *set != 0)
        {
            let mut set = self.memory().read(address, count.div_ceil(8))?;
            for fd in 0..count {
                if set[fd / 8] >> (fd % 8) & 1 == 1 {
                    let open = self.id_of(fd as i32)?;
                    wanted.push((open, bits));
                    if self.ready(open).0 & bits == 0 { set[fd / 8] ^= 1 << (fd % 8) } else { found += 1 }
                }
            }
            results.push((address, set));
        }
        if found == 0 {
            self.wait(Wait::Ready(wanted), span)?;
        }
        results.iter().try_for_each(|(address, set)| self.memory().write(*address, set))?;
        Ok(found)
    }
}
