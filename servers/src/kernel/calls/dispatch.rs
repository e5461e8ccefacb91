//! Hands a system call to its handler in `table.rs`, and answers for what the model lacks.

use rustix::io::Errno;
use syscalls::Sysno as S;

use super::table;
use crate::kernel::operands::Operands;
use crate::kernel::{Answer, Effect, Machine, Stop};
use crate::process::Call;

/// The most facilities whose absence a machine remarks on.
const REMARKS_MAX: usize = 100;

impl Machine {
    pub(in crate::kernel) fn dispatch(&mut self, call: &Call) -> Answer {
        let operands = &mut Operands::new(call.arguments);
        match call.number {
            crate::kernel::faults::edges::ANNOUNCEMENT => return operands.pass(self, Self::announce_edges),
            crate::kernel::steps::SDK_RANDOM => return operands.pass(self, Self::sdk_random),
            crate::kernel::steps::SDK_EVENT => return operands.pass(self, Self::sdk_event),
            _ => {}
        }
        let Some(name) = S::new(call.number as usize) else { return self.missing(&format!("number {}", call.number)) };
        let answer = table::carry_out(self, name, operands);
        self.raise_broken_pipe(name, call, &answer);
        answer
    }

    fn raise_broken_pipe(&mut self, name: S, call: &Call, answer: &Answer) {
        let flags = match name {
            S::sendto | S::sendmmsg => call.arguments[3],
            S::sendmsg => call.arguments[2],
            _ => 0,
        };
        if matches!(answer, Err(Stop::Error(Errno::PIPE))) && flags as i32 & libc::MSG_NOSIGNAL == 0 {
            self.raise(libc::SIGPIPE);
        }
    }

    /// Answers a call as a Linux without the facility would, and says so once.
    pub(in crate::kernel) fn missing<T>(&mut self, call: &str) -> Answer<T> {
        self.lacks(call, Errno::NOSYS, "ENOSYS")
    }

    /// The same for a facility whose absence Linux reports with another error.
    pub(in crate::kernel) fn lacks<T>(&mut self, call: &str, error: Errno, name: &str) -> Answer<T> {
        if self.missing.len() < REMARKS_MAX && self.missing.insert(call.into()) {
            let remark = format!("vopr: the system call {call} is not simulated, and fails with {name}");
            let process = self.thread().process;
            self.effects.push(Effect::Line(process, 0, remark));
        }
        Err(error.into())
    }
}
