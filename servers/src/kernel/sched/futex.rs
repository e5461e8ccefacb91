//! Futexes. The loader answers the plain forms of private ones by itself, and reports what it has done.
//!
//! Left out: futexes with priorities, which answer `ENOSYS`.

use libc::{
    FUTEX_CMP_REQUEUE, FUTEX_REQUEUE, FUTEX_WAIT, FUTEX_WAIT_BITSET, FUTEX_WAKE, FUTEX_WAKE_BITSET, FUTEX_WAKE_OP,
};
use rustix::io::Errno;

use crate::kernel::operands::Address;
use crate::kernel::{Answer, Machine, Wait};
use crate::process::{Call, Object, Source};

const ALL_BITS: u32 = u32::MAX;
/// The bits of a robust mutex above the id of its owner.
const HAS_WAITERS: u32 = 1 << 31;
const OWNER_DIED: u32 = 1 << 30;
/// Linux follows no longer list of robust mutexes.
const ROBUST_MAX: usize = 2048;

/// What a futex is known by. As in Linux, a call with `FUTEX_PRIVATE_FLAG` never meets one without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::kernel) enum Key {
    Private { image: u64, address: Address },
    Unshared { image: u64, address: Address },
    File { inode: u64, offset: u64 },
    Memory { number: u64, offset: u64 },
}

impl Machine {
    fn key(&mut self, address: Address, operation: i32) -> Key {
        let image = self.task().image;
        if operation & libc::FUTEX_PRIVATE_FLAG != 0 {
            return Key::Private { image, address };
        }
        match self.image().space.source_at(address).filter(|source| source.is_shared) {
            Some(Source { object: Object::File(inode), offset, .. }) => Key::File { inode, offset },
            Some(Source { object: Object::Memory(number, _), offset, .. }) => Key::Memory { number, offset },
            None => Key::Unshared { image, address },
        }
    }

    /// What a thread waits for that the loader has parked in this call.
    pub(in crate::kernel) fn parked_in(&mut self, call: &Call) -> Wait {
        let [address, operation, _, _, _, bits] = call.arguments;
        if call.number != libc::SYS_futex {
            return Wait::Deadline;
        }
        let has_bits = operation as i32 & libc::FUTEX_CMD_MASK == FUTEX_WAIT_BITSET;
        Wait::Futex { key: self.key(address, operation as i32), bits: if has_bits { bits as u32 } else { ALL_BITS } }
    }

    /// `extra` is the address of a time, or a second count.
    pub(in crate::kernel) fn futex(
        &mut self,
        word: Address,
        operation: i32,
        value: u32,
        extra: u64,
        other: Address,
        third: u32,
    ) -> Answer {
        // It has waited already, and its deadline or a signal has come.
        if let Wait::Futex { key, bits } = self.thread().wait {
            self.wait(Wait::Futex { key, bits }, None)?;
            return Err(Errno::TIMEDOUT.into());
        }
        let (command, key) = (operation & libc::FUTEX_CMD_MASK, self.key(word, operation));
        let has_bits = matches!(command, FUTEX_WAIT_BITSET | FUTEX_WAKE_BITSET);
        let bits = if has_bits { third } else { ALL_BITS };
        match command {
            _ if !word.is_multiple_of(4) || bits == 0 => Err(Errno::INVAL.into()),
            FUTEX_WAIT | FUTEX_WAIT_BITSET => {
                let is_wall = operation & libc::FUTEX_CLOCK_REALTIME != 0;
                let since = if has_bits { self.clocks[usize::from(is_wall)] } else { 0 };
                let span = self.span(extra, 1)?.map(|time| time.saturating_sub(since));
                if self.memory().integer(word)? != value {
                    return Err(Errno::AGAIN.into());
                }
                self.wait(Wait::Futex { key, bits }, span)?;
                Err(Errno::TIMEDOUT.into())
            }
            FUTEX_WAKE | FUTEX_WAKE_BITSET => Ok(self.wake(key, bits, (value as i32).max(1) as usize)),
            FUTEX_CMP_REQUEUE if self.memory().integer(word)? != third => Err(Errno::AGAIN.into()),
            // Threads are woken instead of being moved. Any wait for a futex may end early, so they wait again by themselves.
            FUTEX_REQUEUE | FUTEX_CMP_REQUEUE => Ok(self.wake(key, ALL_BITS, value as usize + extra as u32 as usize)),
            FUTEX_WAKE_OP => {
                let (holds, other) = (self.change_futex(other, third)?, self.key(other, operation));
                let second = if holds { extra as u32 as usize } else { 0 };
                Ok(self.wake(key, ALL_BITS, value as usize) + self.wake(other, ALL_BITS, second))
            }
            _ => self.missing(&format!("`futex` with operation {command}")),
        }
    }

    /// Carries out the encoded operation of `FUTEX_WAKE_OP`. Returns whether its condition holds for the old value.
    fn change_futex(&mut self, word: Address, encoded: u32) -> Answer<bool> {
        let (operand, compared) = ((encoded as i32) << 8 >> 20, (encoded as i32) << 20 >> 20);
        let operand = if encoded >> 31 == 0 { operand } else { 1 << (operand & 31) };
        let old = self.memory().integer(word)? as i32;
        let results = [operand, old.wrapping_add(operand), old | operand, old & !operand, old ^ operand];
        let conditions =
            [old == compared, old != compared, old < compared, old <= compared, old > compared, old >= compared];
        self.memory().write(word, &results.get(encoded as usize >> 28 & 7).ok_or(Errno::NOSYS)?.to_le_bytes())?;
        Ok(*conditions.get(encoded as usize >> 24 & 15).ok_or(Errno::NOSYS)?)
    }

    /// Linux promises no order, so a draw says where to begin.
    fn wake(&mut self, woken: Key, wanted: u32, most: usize) -> i64 {
        let draw = self.draw(2, 1 << 32) as usize;
        let fits = |wait: &Wait| matches!(*wait, Wait::Futex { key, bits } if key == woken && bits & wanted != 0);
        let mut waiting: Vec<_> = self.threads.values_mut().filter(|thread| fits(&thread.wait)).collect();
        let first = draw % waiting.len().max(1);
        waiting.rotate_left(first);
        waiting.truncate(most);
        for thread in &mut waiting {
            thread.wait = Wait::Return(0);
            if let Key::Private { image, .. } = woken {
                self.images[&image].space.process.unpark(thread.slot);
            }
        }
        waiting.len() as i64
    }

    fn store_and_wake(&mut self, word: Address, value: u32) {
        if self.memory().write(word, &value.to_le_bytes()).is_ok() {
            let key = self.key(word, 0);
            self.wake(key, ALL_BITS, 1);
        }
    }

    /// The current thread ends: marks the robust mutexes that it holds, and clears the word that others join it by.
    pub(in crate::kernel) fn release_futexes(&mut self) {
        let (head, clear) = (self.thread().robust_list, self.thread().clear);
        let [first, offset, pending] = self.memory().words(head).unwrap_or_default();
        let next = |entry: &u64| self.memory().words(entry & !1).ok().map(|[next]| next);
        let mutexes = std::iter::successors(Some(first), next).take_while(|entry| *entry != head).take(ROBUST_MAX);
        for entry in mutexes.chain([pending]).filter(|entry| *entry != 0).collect::<Vec<_>>() {
            let word = (entry & !1).wrapping_add(offset);
            if let Some(value) = self.memory().integer(word).ok().filter(|value| value % OWNER_DIED == self.current) {
                self.store_and_wake(word, value & HAS_WAITERS | OWNER_DIED);
            }
        }
        if clear != 0 {
            self.store_and_wake(clear, 0);
        }
    }
}
