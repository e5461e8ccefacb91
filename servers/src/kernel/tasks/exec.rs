//! `execve`: a process gets a new real process, into which its program is loaded.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use rustix::io::Errno;
use sim::base::random::prf;

use crate::functions::Executable;
use crate::kernel::faults::breakpoints::Breakpoints;
use crate::kernel::fs::paths::{PYTHON, Place, join};
use crate::kernel::mem::mapping::WHOLE;
use crate::kernel::operands::Address;
use crate::kernel::races::native::{Placement, Points};
use crate::kernel::signal::signals::ThreadSignals;
use crate::kernel::{Answer, Image, Machine, Stop, Thread, refused};
use crate::process::{Elf, Format, Invocation, PAGE, Sanitizer, Space, file_in_memory};
use crate::root::{host_error, names_of};

/// The most bytes of one argument or variable, and of all together with their pointers.
const WORD_MAX: usize = 128 << 10;
const WORDS_MAX: usize = 2 << 20;

pub(in crate::kernel) struct Execution {
    pub path: Vec<u8>,
    pub arguments: Vec<Vec<u8>>,
    pub environment: Vec<Vec<u8>>,
}

/// A test that sets its own `PYTHONPATH` must not lose vopr's plugin for pytest.
fn keep_plugin(inherited: &[u8], environment: &mut [Vec<u8>]) {
    let has_it = |text: &[u8]| memchr::memmem::find(text, PYTHON.as_bytes()).is_some();
    let own = environment.iter_mut().find(|variable| variable.starts_with(b"PYTHONPATH="));
    if let Some(own) = own.filter(|own| has_it(inherited) && !has_it(own)) {
        own.extend(b":".iter().chain(PYTHON.as_bytes()));
    }
}

impl Machine {
    pub(in crate::kernel) fn execve(&mut self, path: Address, arguments: Address, environment: Address) -> Answer {
        let mut room = WORDS_MAX;
        let (mut arguments, mut environment) = (self.texts(arguments, &mut room)?, self.texts(environment, &mut room)?);
        if arguments.is_empty() {
            arguments.push(Vec::new());
        }
        keep_plugin(&self.task().environment, &mut environment);
        self.execute(Execution { path: self.memory().text(path)?, arguments, environment })?;
        Err(Stop::Resume)
    }

    /// Reads an array of strings that ends with a null pointer.
    fn texts(&self, array: Address, room: &mut usize) -> Answer<Vec<Vec<u8>>> {
        let mut texts = Vec::new();
        while array != 0
            && let [address @ (1..)] = self.memory().words(array.wrapping_add(8 * texts.len() as u64))?
        {
            let text = self.memory().text_within(address, WORD_MAX)?.ok_or(Errno::TOOBIG)?;
            *room = room.checked_sub(text.len() + 9).ok_or(Errno::TOOBIG)?;
            texts.push(text);
        }
        Ok(texts)
    }

    /// Opens an executable file. Returns it with its path without links.
    fn executable(&mut self, path: &[u8]) -> Answer<(Format, Vec<u8>)> {
        let path = self.below(libc::AT_FDCWD, path.into())?;
        let (file, path) = match self.place(&path)? {
            Place::Host { names, origin } => {
                let it = self.root.metadata(&origin)?;
                if !self.allows(it.mode, it.owner, libc::S_IXUSR) {
                    return Err(Errno::ACCESS.into());
                }
                (self.open_in_root(&origin)?.file.try_clone(), join(&names))
            }
            Place::Disk(names) => {
                let inode = self.files.find(&names)?;
                if self.files.type_of(inode) != libc::S_IFREG || self.permit(inode, libc::S_IXUSR).is_err() {
                    return Err(Errno::ACCESS.into());
                }
                self.take_stores(inode, WHOLE)?;
                (file_in_memory("vopr-program", &self.files.content(inode).read(0, usize::MAX)), path)
            }
            _ => return Err(Errno::ACCESS.into()),
        };
        Ok((Format::of(file.map_err(|error| host_error(&error))?).map_err(|_| Errno::NOEXEC)?, path))
    }

    /// Follows the first lines of scripts to a program, and puts their words before the arguments.
    fn program_for(&mut self, mut path: Vec<u8>, arguments: &mut Vec<Vec<u8>>) -> Answer<(Elf, Vec<u8>)> {
        for _ in 0..=Format::SCRIPTS_MAX {
            match self.executable(&path)? {
                (Format::Elf(elf), path) => return Ok((elf, path)),
                (Format::Script(interpreter, argument), _) => {
                    let script = std::mem::replace(&mut path, interpreter.clone());
                    arguments.splice(..1, [interpreter].into_iter().chain(argument).chain([script]));
                }
            }
        }
        Err(Errno::LOOP.into())
    }

    /// Replaces the program of the current process. After an error the process is unchanged.
    pub(in crate::kernel) fn execute(
        &mut self,
        Execution { path, mut arguments, mut environment }: Execution,
    ) -> Answer<()> {
        let (elf, program) = self.program_for(path.clone(), &mut arguments)?;
        let linker = match elf.interpreter.as_ref().map(|path| self.executable(path)).transpose()? {
            Some((Format::Script(..), _)) => return Err(Errno::LIBBAD.into()),
            Some((Format::Elf(linker), _)) => Some(linker),
            None => None,
        };
        let process = self.thread().process;
        let sanitizer = Sanitizer::of(elf.file());
        if let Some(sanitizer) = sanitizer {
            sanitizer.configure(&mut environment);
        }
        let (user, group) = (self.credentials().user, self.credentials().group);
        let invocation = Invocation {
            path: &path,
            arguments: &arguments,
            environment: &environment,
            random: [0, 1].map(|word| prf(!self.seed, process.into(), word, 1 + self.task().executions)),
            ids: [user.real, user.effective, group.real, group.effective],
            stack_bytes: self.task().limit(libc::RLIMIT_STACK)[0].clamp(8 << 20, 512 << 20).next_multiple_of(PAGE),
        };
        let mut space = Space::new().or_else(|why| refused(format!(" ({why})")))?;
        space.stack_end = sanitizer.and_then(Sanitizer::stack_end).unwrap_or(space.stack_end);
        let (context, shift) = elf.load(linker.as_ref(), &mut space, &invocation)?;
        let in_root = self.files.in_root(&names_of(&program)).is_some();
        let executable = in_root.then(|| Executable::of(Path::new(OsStr::from_bytes(&program)), elf.file()));
        let breakpoints = executable.flatten().map(|it| Breakpoints::new(it, shift));
        let mut points = Points::default();
        let file = || elf.file().try_clone().ok().filter(|_| in_root).map(Into::into);
        points.add(Executable::with_points(&program, file), Placement::Shifted(shift));

        // The calling thread becomes the only one, and takes the id of the process.
        let signals = ThreadSignals::inherit(&self.thread().signals, true);
        let Thread { call, wishes, .. } = *self.thread();
        for signal in self.pending.iter_mut().filter(|signal| signal.thread == Some(self.current)) {
            signal.thread = None;
        }
        self.threads_of(process).into_iter().for_each(|thread| self.remove_thread(thread));
        self.threads.insert(process, Thread { call, wishes, signals, ..Thread::new(process) });
        self.current = process;
        self.thread().set_name(path.rsplit(|byte| *byte == b'/').next().unwrap_or_default());

        let image = self.add_image(Image { breakpoints, points, ..Image::new(space) });
        let task = self.task();
        let old_image = std::mem::replace(&mut task.image, image);
        (task.program, task.arguments) = (program, arguments);
        task.environment = environment.into_iter().flat_map(|variable| variable.into_iter().chain([0])).collect();
        task.credentials.execute();
        task.settings.remove(&libc::PR_SET_KEEPCAPS);
        task.executions += 1;
        task.counting_loops.clear();
        task.actions.reset_handlers();
        task.timers.retain(|id, _| id.survives_exec());
        let closed: Vec<i32> = task.descriptors.iter().filter(|(_, (_, closes))| *closes).map(|(fd, _)| *fd).collect();
        self.leave_image(process, old_image);
        closed.into_iter().try_for_each(|fd| self.close(fd).map(drop))?;
        self.place_thread(&context)
    }
}
