//! Processes: `fork` and `clone`, their end, waiting for children, and process groups.
//!
//! Left out: namespaces, terminals, processes that share their descriptors, and descriptors for processes.

use std::collections::BTreeMap;

use libc::{CLD_CONTINUED, CLD_EXITED, CLD_KILLED, CLD_STOPPED, SIGCHLD};
use libc::{
    CLONE_CHILD_CLEARTID, CLONE_CHILD_SETTID, CLONE_PARENT_SETTID, CLONE_SETTLS, CLONE_THREAD, CLONE_VFORK, CLONE_VM,
};
use libc::{WCONTINUED, WEXITED, WNOHANG, WNOWAIT, WSTOPPED};
use rustix::io::Errno;

use crate::kernel::operands::{Address, Flags};
use crate::kernel::signal::signals::{Info, Signal, ThreadSignals};
use crate::kernel::{Answer, Ending, Id, Image, Machine, Stop, Task, Thread, Wait, refused};
use crate::process::register;

/// The most processes of a machine at one time.
const PROCESSES_MAX: usize = 256;
/// The parent of commands and of orphans. It reaps them at once.
pub(in crate::kernel) const INIT: Id = 1;
/// What a thread shares with its creator, besides memory.
const THREAD_SHARES: i32 = libc::CLONE_FS | libc::CLONE_FILES | libc::CLONE_SIGHAND | CLONE_THREAD;
/// The flags of `clone` that threads and processes can have. The last five change nothing in the model.
const CLONE_OPTIONS: i32 = CLONE_VM
    | CLONE_SETTLS
    | CLONE_PARENT_SETTID
    | CLONE_CHILD_SETTID
    | CLONE_CHILD_CLEARTID
    | libc::CLONE_SYSVSEM
    | libc::CLONE_UNTRACED
    | libc::CLONE_PTRACE
    | libc::CLONE_IO
    | 0x0040_0000;
const NAMESPACES: i32 = libc::CLONE_NEWNS | 0x7E00_0000;
/// These choose among kinds of children that the model does not tell apart.
const WAIT_KINDS: i32 = libc::__WALL | libc::__WCLONE | libc::__WNOTHREAD;

/// The place of a process among the others.
#[derive(Clone, Copy, Default)]
pub(in crate::kernel) struct Family {
    pub parent: Id,
    pub group: Id,
    pub session: Id,
    /// The signal that its parent gets at its end.
    exit_signal: i32,
    /// The signal that it gets at the end of its parent.
    pub orphan_signal: i32,
    /// Whether it adopts the orphans among its descendants.
    pub is_subreaper: bool,
}

/// A change of a child that its parent has not waited for.
#[derive(Clone, Copy)]
pub(in crate::kernel) struct Change {
    pub process: Id,
    user: u32,
    family: Family,
    /// One of the `CLD_` codes.
    code: i32,
    /// The exit code or the signal.
    status: i32,
}

impl Change {
    /// The option of `wait` that asks for it.
    fn kind(&self) -> i32 {
        match self.code {
            CLD_STOPPED => WSTOPPED,
            CLD_CONTINUED => WCONTINUED,
            _ => WEXITED,
        }
    }

    fn info(&self, signal: i32) -> Info {
        Info { value: self.status as u64, ..Info::from_process(signal, self.code, (self.process, self.user)) }
    }
}

/// The processes that a call addresses.
#[derive(Clone, Copy)]
enum Selection {
    All,
    Process(Id),
    Group(Id),
}

impl Selection {
    fn has(self, process: Id, family: &Family) -> bool {
        match self {
            Selection::All => true,
            Selection::Process(id) => id == process,
            Selection::Group(id) => id == family.group,
        }
    }
}

impl Task {
    /// The first process of a new session.
    pub(crate) fn leader(id: Id) -> Task {
        Task { family: Family { parent: INIT, group: id, session: id, ..Family::default() }, ..Task::default() }
    }
}

impl Machine {
    pub(in crate::kernel) fn new_id(&mut self) -> Id {
        self.last_id += 1;
        self.last_id
    }

    pub(in crate::kernel) fn fork(&mut self, flags: i32) -> Answer {
        self.clone_task(flags | SIGCHLD, 0, 0, 0, 0)
    }

    pub(in crate::kernel) fn clone_task(
        &mut self,
        flags: i32,
        stack: Address,
        parent_word: Address,
        child_word: Address,
        tls: u64,
    ) -> Answer {
        let has = |flag: i32| flags & flag != 0;
        let is_thread = match flags & !(CLONE_OPTIONS | libc::CSIGNAL | libc::CLONE_PARENT) {
            0 | CLONE_VFORK => false,
            THREAD_SHARES if has(CLONE_VM) => true,
            _ if has(NAMESPACES) => return Err(Errno::PERM.into()),
            _ if has(libc::CLONE_PIDFD) => return Err(Errno::INVAL.into()),
            _ if has(CLONE_THREAD) && !has(libc::CLONE_SIGHAND) || has(libc::CLONE_SIGHAND) && !has(CLONE_VM) => {
                return Err(Errno::INVAL.into());
            }
            _ if has(libc::CLONE_UNTRACED) => {
                return refused(" to trace itself (for the leak sanitizer, set LSAN_OPTIONS=detect_leaks=0)");
            }
            _ => return refused(format!(" with the flags {flags:#x}")),
        };
        let (creator, slot) = (self.current, self.thread().slot);
        let mut context = self.memory().context(slot)?;
        context.registers[register::RAX] = 0;
        if stack != 0 {
            context.registers[register::RSP] = stack;
        }
        if has(CLONE_SETTLS) {
            context.registers[register::FS] = tls;
        }
        let id = self.new_id();
        let process = if is_thread { self.thread().process } else { self.copy_process(id, flags)? };
        let signals = ThreadSignals::inherit(&self.thread().signals, is_thread);
        let clear = if has(CLONE_CHILD_CLEARTID) { child_word } else { 0 };
        let Thread { name, wishes, .. } = *self.thread();
        let thread = Thread { clear, name, wishes, signals, ..Thread::new(process) };
        // Linux ignores a bad address in both cases.
        if has(CLONE_PARENT_SETTID) {
            let _ = self.memory().write(parent_word, &id.to_le_bytes());
        }
        self.threads.insert(id, thread);
        self.current = id;
        let placed = self.place_thread(&context);
        if has(CLONE_CHILD_SETTID) {
            let _ = self.memory().write(child_word, &id.to_le_bytes());
        }
        self.current = creator;
        placed?;
        if has(CLONE_VFORK) { Err(Stop::Wait(Wait::Vfork(id))) } else { Ok(id.into()) }
    }

    /// Makes a child of the current process, which has no thread yet.
    fn copy_process(&mut self, id: Id, flags: i32) -> Answer<Id> {
        if self.tasks.len() >= PROCESSES_MAX {
            return refused(format!(" for more than {PROCESSES_MAX} processes"));
        }
        let mut image = self.task().image;
        if flags & CLONE_VM == 0 {
            let space = self.image().space.fork().or_else(|why| refused(format!(" ({why})")))?;
            let breakpoints = self.image().breakpoints.clone();
            let (points, tracing) = (self.image().points.clone(), self.image().tracing.clone());
            image = self.add_image(Image { breakpoints, points, tracing, ..Image::new(space) });
        }
        for fd in self.task().descriptors.keys().copied().collect::<Vec<_>>() {
            self.share(fd)?;
        }
        let (parent, task) = (self.thread().process, self.task().clone());
        let mut family = Family { orphan_signal: 0, is_subreaper: false, ..task.family };
        if flags & libc::CLONE_PARENT == 0 {
            (family.parent, family.exit_signal) = (parent, flags & libc::CSIGNAL);
        }
        self.tasks.insert(id, Task { image, family, timers: BTreeMap::new(), random: 0, calls: 0, ..task });
        Ok(id)
    }

    pub(in crate::kernel) fn add_image(&mut self, image: Image) -> u64 {
        self.last_object += 1;
        self.images.insert(self.last_object, image);
        self.last_object
    }

    /// Lets go of what a process leaves behind when it ends or runs another program: its memory, and a parent in `vfork`.
    pub(in crate::kernel) fn leave_image(&mut self, process: Id, image: u64) {
        if self.tasks.values().all(|task| task.image != image) {
            self.images.remove(&image);
        }
        for thread in self.threads.values_mut().filter(|it| matches!(it.wait, Wait::Vfork(child) if child == process)) {
            thread.wait = Wait::Return(process.into());
        }
    }

    pub(in crate::kernel) fn exit_group(&mut self, code: i32) -> Answer {
        let process = self.thread().process;
        self.end_process(process, Ending::Exited(code as u8));
        Err(Stop::Gone)
    }

    pub(in crate::kernel) fn end_process(&mut self, process: Id, ending: Ending) {
        let (family, user) = (self.tasks[&process].family, self.tasks[&process].credentials.user.real);
        self.note_step_of_script(process, ending);
        self.note_crash(process, ending);
        self.remove_process(process);
        self.report_ending(process, ending);
        let (code, status) = match ending {
            Ending::Exited(code) => (CLD_EXITED, code.into()),
            Ending::Signaled(signal) => (CLD_KILLED, signal),
        };
        self.tell_parent(Change { process, user, family, code, status });
    }

    /// Ends a process without telling its parent or the world.
    pub(in crate::kernel) fn remove_process(&mut self, process: Id) {
        for thread in self.threads_of(process) {
            self.remove_thread(thread);
        }
        let Some(task) = self.tasks.remove(&process) else { return };
        task.descriptors.values().for_each(|(open, _)| self.release(*open));
        self.leave_image(process, task.image);
        self.pending.retain(|signal| signal.process != process);
        let parent = self.reaper_from(task.family.parent);
        for change in self.changes.extract_if(.., |change| change.family.parent == process).collect::<Vec<_>>() {
            self.tell_parent(Change { family: Family { parent, exit_signal: SIGCHLD, ..change.family }, ..change });
        }
        let mut orphans = Vec::new();
        for (id, child) in self.tasks.iter_mut().filter(|(_, child)| child.family.parent == process) {
            (child.family.parent, child.family.exit_signal) = (parent, SIGCHLD);
            orphans.push((*id, child.family.orphan_signal));
        }
        for (orphan, signal) in orphans.into_iter().filter(|(_, signal)| *signal != 0) {
            self.send(orphan, None, Info::from_process(signal, libc::SI_USER, (process, task.credentials.user.real)));
        }
    }

    /// The nearest subreaper among a process and its ancestors.
    fn reaper_from(&self, process: Id) -> Id {
        match self.tasks.get(&process) {
            Some(task) if task.family.is_subreaper => process,
            Some(task) => self.reaper_from(task.family.parent),
            None => INIT,
        }
    }

    /// Stops or continues a process because of a signal.
    pub(in crate::kernel) fn set_stopped(&mut self, process: Id, signal: i32) {
        let stops = signal != libc::SIGCONT;
        let Some(task) = self.tasks.get_mut(&process).filter(|task| task.is_stopped != stops) else { return };
        task.is_stopped = stops;
        let (family, code) = (task.family, if stops { CLD_STOPPED } else { CLD_CONTINUED });
        let user = task.credentials.user.real;
        self.tell_parent(Change { process, user, family, code, status: signal });
        if !stops {
            self.interrupt_after_stop(&[process]);
        }
    }

    fn tell_parent(&mut self, change: Change) {
        self.changes.retain(|earlier| earlier.process != change.process);
        let parent = change.family.parent;
        let Some(action) = self.tasks.get(&parent).map(|task| task.actions.of(SIGCHLD)) else { return };
        let has_ended = change.kind() == WEXITED;
        if !(has_ended && (action.is_ignore() || action.has(libc::SA_NOCLDWAIT))) {
            self.changes.push(change);
        }
        let signal = if has_ended { change.family.exit_signal } else { SIGCHLD };
        if (1..=64).contains(&signal) && (has_ended || !action.has(libc::SA_NOCLDSTOP)) {
            self.send(parent, None, change.info(signal));
        }
        for thread in self.threads.values_mut().filter(|it| it.process == parent && matches!(it.wait, Wait::Child)) {
            thread.wait = Wait::Turn;
        }
    }

    /// The meaning of a process id in `kill` and `wait4`.
    fn selection(&mut self, id: i32) -> Selection {
        match id {
            -1 => Selection::All,
            0 => Selection::Group(self.task().family.group),
            1.. => Selection::Process(id.unsigned_abs()),
            _ => Selection::Group(id.unsigned_abs()),
        }
    }

    /// The processes that exist, including those that have ended and were not waited for.
    pub(in crate::kernel) fn families(&self) -> impl Iterator<Item = (Id, Family)> {
        let zombies = self.changes.iter().filter(|it| it.kind() == WEXITED).map(|it| (it.process, it.family));
        self.tasks.iter().map(|(id, task)| (*id, task.family)).chain(zombies)
    }

    pub(in crate::kernel) fn kill_call(&mut self, id: i32, Signal(signal): Signal) -> Answer {
        let sender = self.thread().process;
        let (selection, spared) = match self.selection(id) {
            Selection::Process(INIT) => return Err(Errno::PERM.into()),
            Selection::Process(id) => (Selection::Process(self.family_of(id)?.0), None),
            Selection::All => (Selection::All, Some(sender)),
            group @ Selection::Group(_) => (group, None),
        };
        let targets: Vec<_> =
            self.families().filter(|(id, family)| selection.has(*id, family) && Some(*id) != spared).collect();
        let info = Info::from_process(signal, libc::SI_USER, self.sender());
        // One signal that was sent makes the call succeed.
        let answers = targets.iter().map(|(target, _)| self.send_from_caller(*target, None, info));
        answers.reduce(Result::or).unwrap_or(Err(Errno::SRCH.into()))
    }

    fn await_child(&mut self, selection: Selection, options: i32) -> Answer<Option<Change>> {
        let parent = self.thread().process;
        let fits = |process: Id, family: &Family| family.parent == parent && selection.has(process, family);
        match self.changes.iter().position(|it| fits(it.process, &it.family) && it.kind() & options != 0) {
            Some(place) if options & WNOWAIT != 0 => Ok(Some(self.changes[place])),
            Some(place) => Ok(Some(self.changes.remove(place))),
            None if !self.families().any(|(process, family)| fits(process, &family)) => Err(Errno::CHILD.into()),
            None => self.wait(Wait::Child, (options & WNOHANG != 0).then_some(0)).map(|()| None),
        }
    }

    pub(in crate::kernel) fn wait4(
        &mut self,
        id: i32,
        status: Address,
        options: Flags<{ WNOHANG | WSTOPPED | WCONTINUED | WAIT_KINDS }>,
        usage: Address,
    ) -> Answer {
        let selection = self.selection(id);
        let Some(change) = self.await_child(selection, options.0 | WEXITED)? else { return Ok(0) };
        let word = match change.code {
            CLD_EXITED => change.status << 8,
            CLD_STOPPED => change.status << 8 | 0x7F,
            CLD_CONTINUED => 0xFFFF,
            _ => change.status,
        };
        if status != 0 {
            self.memory().write(status, &word.to_le_bytes())?;
        }
        self.report(usage, &[0; 18]).map(|_| change.process.into())
    }

    pub(in crate::kernel) fn waitid(
        &mut self,
        kind: u32,
        id: u32,
        info: Address,
        options: Flags<{ WNOHANG | WEXITED | WSTOPPED | WCONTINUED | WNOWAIT | WAIT_KINDS }>,
        usage: Address,
    ) -> Answer {
        let selection = match kind {
            _ if !options.has(WEXITED | WSTOPPED | WCONTINUED) => return Err(Errno::INVAL.into()),
            libc::P_ALL => Selection::All,
            libc::P_PID => Selection::Process(id),
            libc::P_PGID => Selection::Group(if id == 0 { self.task().family.group } else { id }),
            _ => return Err(Errno::INVAL.into()),
        };
        let change = self.await_child(selection, options.0)?;
        self.report(info, &change.map_or([0; 16], |change| change.info(SIGCHLD).words()))?;
        self.report(usage, &[0; 18])
    }

    /// The process with this id, where zero stands for the current one.
    pub(in crate::kernel) fn family_of(&mut self, id: Id) -> Answer<(Id, Family)> {
        let id =
            if id == 0 { self.thread().process } else { self.threads.get(&id).map_or(id, |thread| thread.process) };
        Ok(self.families().find(|(process, _)| *process == id).ok_or(Errno::SRCH)?)
    }

    pub(in crate::kernel) fn getpgid(&mut self, id: Id) -> Answer {
        Ok(self.family_of(id)?.1.group.into())
    }

    pub(in crate::kernel) fn getsid(&mut self, id: Id) -> Answer {
        Ok(self.family_of(id)?.1.session.into())
    }

    pub(in crate::kernel) fn setpgid(&mut self, id: Id, group: i32) -> Answer {
        let ((caller, own), (process, family)) = (self.family_of(0)?, self.family_of(id)?);
        let group = if group == 0 { process } else { Id::try_from(group).map_err(|_| Errno::INVAL)? };
        let exists = self.families().any(|(_, other)| other.group == group && other.session == own.session);
        if process != caller && family.parent != caller {
            return Err(Errno::SRCH.into());
        } else if family.session != own.session || family.session == process || !exists && group != process {
            return Err(Errno::PERM.into());
        }
        self.tasks.entry(process).and_modify(|task| task.family.group = group);
        Ok(0)
    }

    pub(in crate::kernel) fn setsid(&mut self) -> Answer {
        let process = self.thread().process;
        if self.families().any(|(_, family)| family.group == process) {
            return Err(Errno::PERM.into());
        }
        let family = &mut self.task().family;
        (family.group, family.session) = (process, process);
        Ok(process.into())
    }
}
