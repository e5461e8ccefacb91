//! A spare client: a process that has started and waits for its first line. Copying it is much faster than starting a program.
//!
//! All copies have the same memory. So a program has a spare only if its start has seen nothing that could differ between two
//! starts, and of which it could make an identifier: random bytes, its process id, the wall clock, the disk or the network.

use sim::Time;
use syscalls::Sysno as S;

use crate::kernel::{Effect, Id, Kind, Machine, Task, Thread, Wait, prepare};
use crate::process::{LOADER, Launch};
use crate::root::names_of;

/// The calls that a program may make before it is copied.
#[rustfmt::skip]
const HARMLESS: &[S] = &[
    S::brk, S::mmap, S::munmap, S::mremap, S::madvise, S::open, S::openat, S::close, S::read, S::pread64, S::lseek, S::access,
    S::stat, S::lstat, S::fstat, S::newfstatat, S::statx, S::readlink, S::getdents64, S::getcwd, S::ioctl, S::fcntl, S::poll,
    S::arch_prctl, S::set_tid_address, S::set_robust_list, S::rseq, S::prlimit64, S::getrandom, S::futex, S::gettid,
    S::rt_sigaction, S::rt_sigprocmask, S::sigaltstack, S::getuid, S::geteuid, S::getgid, S::getegid, S::uname, S::sysinfo,
    S::sched_getaffinity, S::epoll_create1,
];
/// Without these, each start of Python draws a seed for its hashes and looks for packages on the disk.
const VARIABLES: [(&str, &str); 2] = [("PYTHONHASHSEED", "0"), ("PYTHONNOUSERSITE", "1")];

pub(crate) struct Spare {
    /// Has no other process.
    machine: Machine,
    id: Id,
    /// The paths of the root that its start has looked up.
    paths: Vec<Vec<u8>>,
}

impl Spare {
    /// Starts the program on a new machine that is like this one. Returns `None` if the program must not be copied.
    pub(crate) fn start(like: &Machine, clocks: [Time; 2], mut launch: Launch) -> Option<Spare> {
        for (name, value) in VARIABLES {
            if launch.environment.iter().all(|(own, _)| own != name) {
                launch.environment.push((name.into(), value.into()));
            }
        }
        let (started, paths) = like.root.watch(|root| {
            let machine = Machine::new(like.number, like.machines, prepare(&[]), 0).with(root, like.host_names.clone());
            Spare::run_to_input(machine.configured(like.settings.clone()), clocks, &launch)
        });
        started.map(|(machine, id)| Spare { machine, id, paths })
    }

    fn run_to_input(mut machine: Machine, clocks: [Time; 2], launch: &Launch) -> Option<(Machine, Id)> {
        machine.set_clocks(clocks[0], clocks[1]);
        let id = machine.start(launch).ok()?;
        let is_harmless = |effect: &Effect| match effect {
            Effect::Returned(call) => HARMLESS.iter().any(|name| *name as i64 == call.numbers[1]),
            // A missing call is remarked on once, but a printed line would be missing from the copies.
            Effect::Line(_, stream, _) => *stream == 0,
            _ => false,
        };
        let has_only_started = machine.run().ok()?.iter().all(is_harmless) && machine.has_only_started(id);
        has_only_started.then_some((machine, id))
    }

    /// Whether a start on this machine would find the same files.
    pub(crate) fn fits(&self, Machine { files, .. }: &Machine) -> bool {
        self.paths.iter().all(|path| {
            let names = names_of(path);
            let directory = || files.find(&names).ok().filter(|it| files.is_directory(*it));
            files.in_root(&names).or_else(|| files.attributes(directory()?).origin.clone()).as_ref() == Some(path)
        })
    }

    pub(crate) fn is_dead(&self) -> bool {
        self.machine.images.values().any(|image| image.space.process.integer(LOADER.start).is_err())
    }
}

impl Machine {
    /// Whether the only thread waits for its standard input, and has seen nothing that differs between two starts.
    fn has_only_started(&mut self, id: Id) -> bool {
        let (Some(task), Some(thread)) = (self.tasks.get(&id), self.threads.get(&id)) else { return false };
        let is_standard = |fd: &i32| match self.opens[&task.descriptors[fd].0].kind {
            Kind::Pipe { .. } => *fd == 0,
            Kind::Output(stream) => *fd == i32::from(stream),
            _ => false,
        };
        let reads_input = thread.call.number == S::read as i64 && thread.call.arguments[0] == 0;
        let space = &self.images[&task.image].space;
        reads_input
            && matches!(thread.wait, Wait::Ready(_))
            && task.descriptors.len() == 3
            && task.descriptors.keys().all(is_standard)
            && self.commands[&id].lines.iter().all(Vec::is_empty)
            && space.regions().all(|(_, source)| source.is_none())
            && !(task.has_random_data || self.has_seen_disk.get() || space.process.has_read_wall_clock())
    }

    /// Starts a command that is a copy of the spare.
    pub(crate) fn start_copy(&mut self, Spare { machine, id: original, .. }: &Spare) -> Result<Id, String> {
        let (task, thread) = (machine.tasks[original].clone(), machine.threads[original].clone());
        let mut image = machine.images[&task.image].fork()?;
        self.host_files.extend(machine.host_files.clone());
        let id = self.new_command();
        image.threads[thread.slot] = Some(id);
        let (image, Task { family, descriptors, .. }) = (self.add_image(image), self.task().clone());
        *self.task() = Task { image, command: id, family, descriptors, ..task };
        // It carries out its `read` again.
        *self.thread() = Thread { process: id, wait: Wait::Turn, ..thread };
        Ok(id)
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;
    use crate::process::Program;

    fn spare(start: &str) -> Option<Spare> {
        let python = Command::new("python3").args(["-c", "import sys; print(sys.executable)"]).output().unwrap();
        let program = Program::check(String::from_utf8(python.stdout).unwrap().trim().as_ref(), &[]).unwrap();
        let script = format!(
            "import sys; del sys.path[0]; import os, time\n{start}\nprint(input(), os.getpid(), os.urandom(8).hex())"
        );
        let arguments = ["-S", "-c", &script].map(String::from).into();
        Spare::start(
            &Machine::new(0, 1, prepare(&[]), 0),
            [1, 1],
            Launch { program, arguments, environment: Vec::new() },
        )
    }

    #[test]
    fn each_copy_has_its_own_input_id_and_random_bytes() {
        let (spare, mut machine) = (spare("").unwrap(), Machine::new(0, 1, prepare(&[]), 7));
        let [one, other] = ["one", "other"].map(|word| {
            let id = machine.start_copy(&spare).unwrap();
            machine.feed(id, word);
            let printed = |effect| if let Effect::Line(_, 1, line) = effect { Some(line) } else { None };
            let line = machine.run().unwrap().into_iter().find_map(printed).unwrap();
            line.strip_prefix(&format!("{word} {id} ")).unwrap().to_string()
        });
        assert_ne!(one, other);
    }

    #[test]
    fn a_program_whose_start_may_differ_has_no_spare() {
        for start in [
            "os.urandom(8)",
            "open('/dev/urandom', 'rb', 0).read(8)",
            "os.getpid()",
            "time.time()",
            "os.path.exists('settings')",
            "import _socket; _socket.socket().close()",
            "print('ready', flush=True)",
            "kept = open(sys.executable)",
            "time.sleep(1)",
        ] {
            assert!(spare(start).is_none(), "{start}");
        }
    }
}
