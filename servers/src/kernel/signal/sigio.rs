//! `O_ASYNC`: the owner of a pipe or a socket gets `SIGIO` when input arrives, or when there is room again.

use super::signals::Info;
use crate::kernel::operands::{Address, Fd};
use crate::kernel::{Answer, Machine};
use crate::model::ready::{ERROR, HUNG_UP, IN, OUT};

/// The kinds of owners in a `f_owner_ex`.
const PROCESS: u64 = 1;
const GROUP: u64 = 2;

#[derive(Clone, Copy)]
pub(in crate::kernel) struct Owner {
    /// A process, or a group if it is negative.
    id: i32,
    /// The conditions and the edges of the file at the last look.
    seen: (u32, u64),
}

impl Machine {
    pub(in crate::kernel) fn set_signal_owner(&mut self, fd: Fd, id: i32) -> Answer {
        let open = self.id_of(fd)?;
        self.family_of(id.max(0).unsigned_abs())?;
        self.signal_owners.insert(open, Owner { id, seen: self.ready(open) });
        Ok(0)
    }

    pub(in crate::kernel) fn signal_owner(&mut self, fd: Fd) -> Answer {
        self.id_of(fd).map(|open| self.signal_owners.get(&open).map_or(0, |owner| owner.id.into()))
    }

    pub(in crate::kernel) fn report_signal_owner(&mut self, fd: Fd, into: Address) -> Answer {
        let id = self.signal_owner(fd)?;
        self.report(into, &[id.unsigned_abs() << 32 | if id < 0 { GROUP } else { PROCESS }])
    }

    pub(in crate::kernel) fn signal_ready_files(&mut self) {
        if self.signal_owners.is_empty() {
            return;
        }
        for (open, Owner { id, seen: (old_bits, old_edges) }) in std::mem::take(&mut self.signal_owners) {
            let Some(flags) = self.opens.get(&open).map(|it| it.flags) else { continue };
            let seen @ (bits, edges) = self.ready(open);
            self.signal_owners.insert(open, Owner { id, seen });
            if flags & libc::O_ASYNC != 0 && edges != old_edges && bits & (IN | ERROR | HUNG_UP | OUT & !old_bits) != 0
            {
                let owners =
                    self.families().filter(|(it, family)| id.unsigned_abs() == if id < 0 { family.group } else { *it });
                for (process, _) in owners.collect::<Vec<_>>() {
                    self.send(process, None, Info::from_kernel(libc::SIGIO));
                }
            }
        }
    }
}
