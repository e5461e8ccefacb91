//! Refuses state that closures seem to share. Each process has its own copy, so a check of it would pass in vain.
//!
//! Types cannot tell a captured `Mutex` from a captured `String`. So this looks at the addresses that closures have
//! captured, and watches the memory that several machines point to: variables of the test, the contents of an `Arc` or an
//! `Rc`, and the elements of a `Vec` there. It sees no `static`, and nothing behind further pointers.

use std::collections::BTreeMap;
use std::ffi::{c_int, c_void};
use std::io::{self, PipeReader, PipeWriter, Read};
use std::os::fd::AsRawFd;
use std::thread;
use std::time::Duration;

use crate::job::mistake;

const WORD: usize = size_of::<usize>();
/// The variables of the test are at most so far up the stack.
const STACK_MAX: usize = 1 << 20;
/// So many bytes are watched of a variable, whose size is unknown, and of a block of the heap.
const VARIABLE_MAX: usize = 256;
const BLOCK_MAX: usize = 4_096;

/// The bytes of a closure, and on how many machines it runs.
pub(crate) struct Captures {
    pub address: usize,
    pub size: usize,
    pub machines: usize,
}

/// Memory with the content that it had at the start.
pub(crate) struct Watch {
    memory: Memory,
    parts: Vec<(usize, Vec<u8>)>,
}

impl Watch {
    /// `None` if the closures have nothing in common. `bottom` is an address on the stack below the test's variables.
    pub fn of(closures: &[Captures], bottom: usize) -> Option<Watch> {
        closures.iter().any(|it| it.size >= WORD).then_some(())?;
        let memory = Memory::new()?;
        let is_variable = |address: usize| (bottom..bottom + STACK_MAX).contains(&address);
        let mut users = BTreeMap::<usize, usize>::new();
        for closure in closures {
            let mut found = memory.words(closure.address, closure.size / WORD);
            // A variable may be a reference or an `Arc` itself. Only its first word is certain to be a part of it.
            for _ in 0..3 {
                let variables = found.iter().filter(|it| is_variable(**it) && **it % WORD == 0);
                found.extend(variables.flat_map(|it| memory.words(*it, 1)).collect::<Vec<_>>());
            }
            found.sort_unstable();
            found.dedup();
            for address in found {
                *users.entry(address).or_default() += closure.machines;
            }
        }
        let mut parts = Vec::new();
        for (&address, &machines) in &users {
            let part = if is_variable(address) {
                let next = users.range(address + 1..).next().map_or(usize::MAX, |(next, _)| *next);
                (machines > 1).then(|| (address, VARIABLE_MAX.min(next - address)))
            } else {
                // The test may have kept a clone, to look at it after `run`.
                memory.counted(address).filter(|(owners, _)| machines > 1 || *owners > 1).map(|(_, part)| part)
            };
            parts.extend(part.into_iter().flat_map(|part| [Some(part), memory.elements(part)]).flatten());
        }
        let parts: Vec<_> = parts.into_iter().map(|(address, size)| (address, memory.bytes(address, size))).collect();
        (!parts.is_empty()).then_some(Watch { memory, parts })
    }

    /// Looks less and less often, since a host never ends.
    pub fn keep(&self) {
        for milliseconds in (0..10).map(|round| 1 << round).chain(std::iter::repeat(1_000)) {
            thread::sleep(Duration::from_millis(milliseconds));
            self.check();
        }
    }

    pub fn check(&self) {
        if self.parts.iter().any(|(address, start)| self.memory.bytes(*address, start.len()) != *start) {
            mistake(
                "a closure has changed state that the test shares between machines, such as an `Arc<Mutex<_>>`. Each \
                 machine is a process with its own copy, so no other would see that change; hint: check across hosts \
                 with `Host::report` and `Cluster::rule`, and create the state of one host inside of its closure",
            );
        }
    }
}

/// Reads any address through a pipe, for which the kernel checks it.
struct Memory(std::sync::Mutex<(PipeReader, PipeWriter)>);

#[allow(unsafe_code)]
unsafe extern "C" {
    fn write(descriptor: c_int, address: *const c_void, size: usize) -> isize;
}

impl Memory {
    fn new() -> Option<Memory> {
        io::pipe().ok().map(|ends| Memory(ends.into()))
    }

    /// Nothing if there is no such memory.
    fn bytes(&self, address: usize, size: usize) -> Vec<u8> {
        let Ok(mut ends) = self.0.lock() else { return Vec::new() };
        // SAFETY: the kernel only reads at the address, and fails if it cannot.
        #[allow(unsafe_code)]
        let copied =
            unsafe { write(ends.1.as_raw_fd(), std::ptr::with_exposed_provenance(address), size.min(BLOCK_MAX)) };
        let mut bytes = vec![0; copied.max(0) as usize];
        ends.0.read_exact(&mut bytes).map(|()| bytes).unwrap_or_default()
    }

    fn words(&self, address: usize, count: usize) -> Vec<usize> {
        self.bytes(address, count * WORD).as_chunks().0.iter().map(|word| usize::from_ne_bytes(*word)).collect()
    }

    /// The size of the block that glibc's `malloc` has returned at this address, from its header.
    fn block(&self, address: usize) -> Option<usize> {
        let size = self.words(address.checked_sub(WORD).filter(|_| address.is_multiple_of(16))?, 1).pop()? & !7;
        (size % 16 == 0 && (32..1 << 20).contains(&size)).then(|| size - WORD)
    }

    /// If an `Arc` or an `Rc` points here: how many do, and where their value is. It follows the two counts.
    fn counted(&self, address: usize) -> Option<(usize, (usize, usize))> {
        let size = self.block(address)?;
        let [owners @ 1..1_000, 1..1_000] = self.words(address, 2)[..] else { return None };
        Some((owners, (address + 2 * WORD, size - 2 * WORD)))
    }

    /// The elements, if this value is a `Vec`, perhaps behind the words of an open lock.
    fn elements(&self, (address, size): (usize, usize)) -> Option<(usize, usize)> {
        let words = self.words(address, (size / WORD).min(5));
        let lock = words
            .iter()
            .enumerate()
            .take_while(|(place, word)| if *place == 0 { **word as u32 == 0 } else { **word as u8 == 0 });
        (0..=lock.count().min(2)).find_map(|skipped| {
            let [capacity, start, length] = *words.get(skipped..)?.first_chunk()?;
            let size = self.block(start).filter(|size| 0 < length && length <= capacity && capacity <= *size)?;
            Some((start, size))
        })
    }
}
