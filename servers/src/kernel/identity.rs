//! What a process can learn about itself and its machine by system calls: the same on every host.
//!
//! Limits other than those of descriptors and of a new program's stack are kept and reported, but not enforced.

use rustix::io::Errno;
use sim::base::random::prf;
use sim::base::time::SECOND;

use super::open::DESCRIPTORS_MAX;
use super::operands::{Address, Flags};
use super::{Answer, Id, Machine, Task};

/// The id of the default user, and of its group. It has no privileges.
pub(super) const USER: u32 = 1000;
pub(super) const PROCESSORS: u32 = 2;
pub(super) const MEMORY_BYTES: u64 = 8 << 30;
/// The memory that every process is said to use. The real number would differ from run to run.
pub(super) const RESIDENT_BYTES: u64 = 64 << 20;
const UNLIMITED: u64 = u64::MAX;

/// The options of `prctl` that set and get a number, with its default. Huge pages, late timers and core
/// dumps do not exist in the model, so only `PR_SET_KEEPCAPS` has an effect.
const SETTINGS: [(i32, i32, u64); 5] = [
    (libc::PR_SET_DUMPABLE, libc::PR_GET_DUMPABLE, 1),
    (libc::PR_SET_KEEPCAPS, libc::PR_GET_KEEPCAPS, 0),
    (libc::PR_SET_NO_NEW_PRIVS, libc::PR_GET_NO_NEW_PRIVS, 0),
    (libc::PR_SET_THP_DISABLE, libc::PR_GET_THP_DISABLE, 0),
    (libc::PR_SET_TIMERSLACK, libc::PR_GET_TIMERSLACK, 50_000),
];

impl Task {
    /// The soft and the hard limit.
    pub(super) fn limit(&self, resource: u32) -> [u64; 2] {
        self.limits.get(&resource).copied().unwrap_or(match resource {
            libc::RLIMIT_STACK => [8 << 20, UNLIMITED],
            libc::RLIMIT_NOFILE => [DESCRIPTORS_MAX as u64; 2],
            libc::RLIMIT_CORE => [0, UNLIMITED],
            _ => [UNLIMITED; 2],
        })
    }

    /// No new descriptor has this number or a higher one.
    pub(super) fn descriptor_limit(&self) -> i32 {
        self.limit(libc::RLIMIT_NOFILE)[0] as i32
    }
}

impl Machine {
    /// Fills in a structure, unless the caller wants none.
    pub(super) fn report(&self, address: Address, words: &[u64]) -> Answer {
        if address != 0 {
            self.memory().write_words(address, words)?;
        }
        Ok(0)
    }

    /// The same for integers of 32 bits, each at its own address.
    pub(super) fn report_each(&self, addresses: &[Address], value: u32) -> Answer {
        let mut wanted = addresses.iter().filter(|address| **address != 0);
        Ok(wanted.try_for_each(|address| self.memory().write(*address, &value.to_le_bytes())).map(|()| 0)?)
    }

    pub(super) fn random(&mut self, length: usize) -> Vec<u8> {
        let (seed, process, first) = (self.seed, self.thread().process.into(), self.task().random);
        self.task().random += length.div_ceil(8) as u64;
        self.task().has_random_data = true;
        (first..).flat_map(|word| prf(!seed, process, word, 0).to_le_bytes()).take(length).collect()
    }

    /// The flags choose among sources that are all the same here.
    pub(super) fn getrandom(&mut self, into: Address, length: usize, flags: Flags<7>) -> Answer {
        let is_malloc_key = self.task().random == 0 && length == 8 && flags.0 == libc::GRND_NONBLOCK as i32;
        let bytes = self.random(length.min(1 << 20));
        self.task().has_random_data = !is_malloc_key;
        Ok(self.memory().write(into, &bytes).map(|()| bytes.len() as i64)?)
    }

    pub(super) fn uname(&mut self, into: Address) -> Answer {
        let fields = ["Linux", &format!("n{}", self.number), "6.1.0", "vopr", "x86_64", "(none)"];
        let bytes = fields.map(|field| format!("{field:\0<65}")).concat();
        Ok(self.memory().write(into, bytes.as_bytes()).map(|()| 0)?)
    }

    pub(super) fn sysinfo(&mut self, into: Address) -> Answer {
        let (uptime, threads) = (self.clocks[0] / SECOND, self.threads.len() as u64);
        self.report(into, &[uptime, 0, 0, 0, MEMORY_BYTES, MEMORY_BYTES / 2, 0, 0, 0, 0, threads, 0, 0, 1])
    }

    pub(super) fn prlimit(&mut self, process: Id, resource: u32, new: Address, old: Address) -> Answer {
        if self.family_of(process)?.0 != self.thread().process {
            return Err(Errno::PERM.into());
        }
        let before =
            if resource <= libc::RLIMIT_RTTIME { self.task().limit(resource) } else { return Err(Errno::INVAL.into()) };
        if new != 0 {
            match self.memory().words(new)? {
                [soft, hard] if soft > hard => return Err(Errno::INVAL.into()),
                [_, hard] if hard > before[1] => return Err(Errno::PERM.into()),
                limit => self.task().limits.insert(resource, limit),
            };
        }
        self.report(old, &before)
    }

    pub(super) fn prctl(&mut self, option: i32, argument: u64, second: u64) -> Answer {
        match option {
            libc::PR_GET_NAME => {
                let name = self.thread().name;
                self.memory().write(argument, &name)?;
            }
            libc::PR_SET_NAME => {
                let name =
                    self.memory().text_within(argument, 16)?.map_or_else(|| self.memory().read(argument, 15), Ok)?;
                self.thread().set_name(&name);
            }
            libc::PR_SET_PDEATHSIG if argument <= 64 => self.task().family.orphan_signal = argument as i32,
            libc::PR_GET_PDEATHSIG => {
                let signal = self.task().family.orphan_signal;
                self.report_each(&[argument], signal as u32)?;
            }
            _ if SETTINGS.iter().any(|(set, ..)| *set == option) => drop(self.task().settings.insert(option, argument)),
            _ if let Some((set, _, default)) = SETTINGS.iter().find(|(_, get, _)| *get == option) => {
                return Ok(*self.task().settings.get(set).unwrap_or(default) as i64);
            }
            libc::PR_SET_CHILD_SUBREAPER => self.task().family.is_subreaper = argument != 0,
            libc::PR_GET_CHILD_SUBREAPER => {
                let is_subreaper = self.task().family.is_subreaper;
                self.report_each(&[argument], is_subreaper.into())?;
            }
            libc::PR_CAPBSET_READ | libc::PR_CAPBSET_DROP => return self.control_capability(option, 0, argument),
            libc::PR_CAP_AMBIENT => return self.control_capability(option, argument as i32, second),
            libc::PR_SET_PDEATHSIG => return Err(Errno::INVAL.into()),
            libc::PR_SET_SECUREBITS => return Err(Errno::PERM.into()),
            libc::PR_SET_VMA | libc::PR_SET_PTRACER | libc::PR_GET_SECCOMP | libc::PR_GET_SECUREBITS => {}
            _ => return self.lacks(&format!("`prctl` with option {option}"), Errno::INVAL, "EINVAL"),
        }
        Ok(0)
    }
}
