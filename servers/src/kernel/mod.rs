//! A model of Linux for the processes of one machine. It answers their system calls, and runs one thread at a time.
//!
//! Time stands still while threads run. A thread runs until it waits, or until a draw ends its turn at a system call. A call that
//! has to wait is carried out anew once it can go on. A call that is not simulated is a refusal, and never a guess.
//!
//! Between two system calls, threads are switched only by a fault (`preemption.rs`, `entries.rs`, `races`), or if one spins
//! (`spinning.rs`).

mod calls;
mod clocks;
mod credentials;
mod faults;
mod fs;
mod halt;
mod identity;
mod io;
mod mem;
mod net;
mod open;
mod operands;
mod races;
mod sched;
mod signal;
mod steps;
mod tasks;

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use std::path::PathBuf;
use std::sync::Arc;

use rustix::io::Errno;

use sim::Time;
use sim::base::random::prf;
use syscalls::Sysno;

use crate::model::Table;
use crate::model::files::{Files, Inode, Sync};
use crate::model::network::{Network, Packet};
use crate::model::timer::Timer;
use crate::process::{Call, Process, Space};
use crate::root::{Account, Root, RootFile};
use crate::secrets::Secrets;
pub(crate) use calls::waits::{Link, Waiting};
pub(crate) use faults::exact::{Exact, Hit};
pub(crate) use faults::sites::cue_in;
use faults::{breakpoints, edges, entries, exact, holding, preemption, sites};
pub use fs::paths::prepare;
pub(crate) use fs::paths::{DATA, PYTHON, TEMPORARY};
use fs::{aio, locks, metadata};
pub(crate) use halt::Halt;
use mem::{mapping, segments};
use net::{interfaces, local, sockets};
use open::{Open, OpenId, Pipe};
pub(crate) use races::rules::Orders;
use sched::{choice, effort, futex, spinning};
pub(crate) use signal::fatal::Crash;
pub(crate) use signal::signals::signal_name;
use signal::{sigio, signals, timers};
pub(crate) use steps::{NOTES_FILE, SHARED_NOTES_FILE, STEP_FILE};
pub use tasks::commands::Ending;
pub(crate) use tasks::spare::Spare;
use tasks::{commands, crashes, priorities, processes};

/// The id of a process or of a thread, as programs see it.
pub(crate) type Id = u32;
const FIRST_ID: Id = 100;

/// What a machine has done that concerns the world.
#[derive(Clone, Debug)]
pub enum Effect {
    /// It sends a packet to another machine.
    Send(u8, Packet),
    /// It has changed a file.
    Wrote,
    /// It has renamed one.
    Renamed,
    /// It syncs or renames a file. The word is the same for all files of a kind.
    FileStep(u64),
    /// It waits for [`Machine::synced`].
    Sync(Sync),
    /// A process has printed a line on descriptor 1 or 2. Descriptor 0 stands for a remark of the model.
    Line(Id, u8, String),
    /// The next line, with the credentials that are masked there. It is only for passing a message to another process.
    Unmasked(String),
    /// A process has ended, in these words.
    Ended(Id, String),
    /// A call has returned.
    Returned(Returned),
}

/// A system call with its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Returned {
    thread: Id,
    /// The numbers of the thread's call before, and of this one.
    numbers: [i64; 2],
    result: i64,
    /// Of all that the machine's threads have written.
    digest: u64,
}

impl Returned {
    /// A word for the coverage map: two calls of a thread in a row, and how the second has ended.
    pub fn word(&self) -> u64 {
        prf(0, self.numbers[0] as u64, self.numbers[1] as u64, self.result.min(1) as u64)
    }
}

impl fmt::Display for Returned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Returned { thread, numbers: [_, number], result, digest } = *self;
        write!(f, "thread {thread}: `{}` = {result} (all written bytes: {:08x})", name_of(number), digest as u32)
    }
}

fn name_of(call: i64) -> String {
    Sysno::new(call as usize).map_or(call.to_string(), |name| name.to_string())
}

/// Why a call has no result yet.
enum Stop {
    Error(Errno),
    Wait(Wait),
    /// It has set the thread's registers itself, and has no result.
    Resume,
    /// The thread or the process has ended.
    Gone,
    /// It is not simulated, in this form.
    Refused(String),
}

impl From<Errno> for Stop {
    fn from(error: Errno) -> Self {
        Stop::Error(error)
    }
}

type Answer<T = i64> = Result<T, Stop>;

fn refused<T>(form: impl Into<String>) -> Answer<T> {
    Err(Stop::Refused(form.into()))
}

/// What a thread waits for, besides its deadline.
#[derive(Clone, Debug)]
enum Wait {
    /// Its turn, to carry out its call.
    Turn,
    /// Its turn, to return with this result.
    Return(i64),
    /// Its turn, to go on with its registers as they are.
    Resume,
    /// Its deadline, and then the same. It has read a clock very often, or has spun.
    Yielded,
    /// Its deadline or a signal.
    Deadline,
    /// Its deadline only. It polls, so time has to pass for it.
    Pause,
    Futex {
        key: futex::Key,
        bits: u32,
    },
    /// One of these signals.
    Signal(signals::Set),
    /// A change of a child process.
    Child,
    /// The `exec` or the end of the child that has borrowed its memory.
    Vfork(Id),
    /// Any of these conditions of open files.
    Ready(Vec<(OpenId, u32)>),
    /// More than so many edges of an open file.
    Edge(OpenId, u64),
    /// The end of a sync, to return with this result.
    Sync(Sync, i64),
}

impl Wait {
    /// Whether a signal with a handler ends it.
    fn is_interruptible(&self) -> bool {
        matches!(
            self,
            Wait::Deadline | Wait::Futex { .. } | Wait::Signal(_) | Wait::Child | Wait::Ready(_) | Wait::Edge(..)
        )
    }
}

#[derive(Clone)]
struct Thread {
    process: Id,
    /// Its index in the loader's tables.
    slot: usize,
    call: Call,
    wait: Wait,
    /// When its call times out.
    deadline: Option<Time>,
    /// It does not run before this time.
    held_until: Time,
    /// How many bytes its call has written so far.
    written: usize,
    /// The site that its call is, and whether a fault lets the call write only some of its bytes.
    step: Option<sites::NodeStep>,
    is_cut_short: bool,
    /// Whether it was decided if a rule holds it before its call.
    has_passed_point: bool,
    /// Its last log line, while its steps belong to that line.
    line: Option<sites::Line>,
    /// The entry of a function at which it has stopped, until it goes on from there.
    entry: Option<usize>,
    /// How often in a row it has asked not to wait, and found nothing to do.
    idle: u32,
    /// How often it has done so for milliseconds.
    spells: u32,
    /// How often in that time the loader has reported that it keeps reading a clock.
    clock_polls: u32,
    /// The word that is cleared and woken when it ends.
    clear: u64,
    /// The address of its list of robust mutexes.
    robust_list: u64,
    /// The number of its call before this one.
    previous: i64,
    /// How many calls it has made.
    calls: u64,
    position: choice::Position,
    spins: spinning::Spins,
    name: [u8; 16],
    wishes: priorities::Wishes,
    signals: signals::ThreadSignals,
}

/// A process, without its memory and its threads.
#[derive(Clone, Default)]
struct Task {
    /// The key of its memory in `Machine::images`.
    image: u64,
    /// The command that it is, or descends from.
    command: Id,
    family: processes::Family,
    credentials: credentials::Credentials,
    program: Vec<u8>,
    arguments: Vec<Vec<u8>>,
    /// The variables with which its program has started, each followed by a zero.
    environment: Vec<u8>,
    /// Each with whether it is closed by `exec`.
    descriptors: BTreeMap<i32, (OpenId, bool)>,
    /// The epoll that it has last polled without waiting.
    polled: Option<i32>,
    directory: Vec<u8>,
    /// The permissions that its new files do not get.
    umask: u32,
    /// The limits that it has changed.
    limits: BTreeMap<u32, [u64; 2]>,
    /// The numbers that it has set with `prctl`.
    settings: BTreeMap<i32, u64>,
    /// How many programs it and its ancestors have run.
    executions: u64,
    /// The loops in which its threads have spun with changing data, by their lowest addresses.
    counting_loops: BTreeSet<u64>,
    niceness: i32,
    actions: signals::Actions,
    timers: BTreeMap<timers::TimerId, timers::SignalTimer>,
    is_stopped: bool,
    /// How many random words it has got.
    random: u64,
    /// Whether it has got random bytes, besides the key with which the `malloc` of glibc detects a double `free`.
    has_random_data: bool,
    /// How many calls its threads have made.
    calls: u64,
}

impl Task {
    fn program_name(&self) -> String {
        self.program.rsplit(|byte| *byte == b'/').next().unwrap_or_default().escape_ascii().to_string()
    }

    /// The name by which its program was started. That of the file may be the target of a link.
    fn started_as(&self) -> String {
        let name = self.arguments.first().and_then(|first| first.rsplit(|byte| *byte == b'/').next());
        name.filter(|name| !name.is_empty()).map_or_else(|| self.program_name(), |it| it.escape_ascii().to_string())
    }
}

/// A real process with a program in its memory. After `vfork`, two processes share one.
struct Image {
    space: Space,
    /// The thread in each slot of the loader.
    threads: Vec<Option<Id>>,
    edges: Vec<edges::Flags>,
    /// `None` if the functions of its program are no sites.
    breakpoints: Option<breakpoints::Breakpoints>,
    points: races::native::Points,
    tracing: races::python::Tracing,
}

impl Image {
    fn new(space: Space) -> Image {
        let (points, tracing) = Default::default();
        Image { space, threads: Vec::new(), edges: Vec::new(), breakpoints: None, points, tracing }
    }
}

/// What an open file is.
#[derive(Clone)]
enum Kind {
    Null,
    /// `/dev/zero`, or `/dev/full`.
    Zero {
        is_full: bool,
    },
    Random,
    /// The notes of the machine, for appending and reading.
    Notes {
        is_shared: bool,
    },
    /// The standard output or the standard error.
    Output(u8),
    /// An end of a pipe. A named one can be open in both directions.
    Pipe {
        reads: Option<u64>,
        writes: Option<u64>,
    },
    /// An eventfd.
    Counter {
        value: u64,
        is_semaphore: bool,
        edges: u64,
    },
    Epoll(BTreeMap<(i32, OpenId), open::Interest>),
    Socket(sockets::Socket),
    File(Inode),
    /// A file of the root, for reading.
    Host(Arc<RootFile>),
    /// A file that the model makes up.
    Text(Vec<u8>),
    /// The file `comm` of a thread, in `/proc`.
    ThreadName(Id),
    /// With its entries as they were when reading began. One of the root has no inode.
    Directory {
        path: Vec<u8>,
        inode: Option<Inode>,
        entries: Vec<metadata::Listed>,
    },
    Local(local::Local),
    Netlink(interfaces::Netlink),
    Timer(Timer),
    /// A signalfd. `Machine::signal_readers` has its signals.
    Signals,
}

/// What a cluster file says about the Linux of a machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings {
    /// Without one, the machine has a single user, who owns all files and has no privileges.
    pub account: Option<Account>,
    pub lacks_ipv6: bool,
}

/// A machine between two losses of power.
pub struct Machine {
    number: u8,
    machines: u8,
    seed: u64,
    /// The monotonic clock and the wall clock.
    clocks: [Time; 2],
    /// How far the clocks that programs see are ahead. Each reading adds a nanosecond, and time that passes catches up.
    readings: u64,
    commands: BTreeMap<Id, commands::Command>,
    tasks: BTreeMap<Id, Task>,
    images: BTreeMap<u64, Image>,
    memory_limit: commands::MemoryLimit,
    segments: BTreeMap<i32, segments::Segment>,
    /// The changes of children that were not waited for.
    changes: Vec<processes::Change>,
    pending: Vec<signals::Pending>,
    signals_sent: u64,
    signal_readers: BTreeMap<OpenId, signals::Reader>,
    signal_owners: BTreeMap<OpenId, sigio::Owner>,
    /// The calls that have failed with `ENOSYS`, each of which is remarked on once.
    missing: BTreeSet<String>,
    threads: BTreeMap<Id, Thread>,
    /// The thread whose call is being carried out.
    current: Id,
    last_id: Id,
    opens: Table<OpenId, Open>,
    pipes: Table<u64, Pipe>,
    /// Numbers open files and pipes.
    last_object: u64,
    files: Files,
    /// Whether a process has looked up a path on the simulated disk.
    has_seen_disk: Cell<bool>,
    root: Arc<Root>,
    settings: Settings,
    /// The real files that a process has opened or executed, each with its path in the root.
    host_files: BTreeMap<PathBuf, Vec<u8>>,
    /// Further names of machines.
    host_names: Vec<(u8, String)>,
    mirrors: BTreeMap<Inode, mapping::Mirror>,
    /// How many bytes its files have taken.
    stored: usize,
    pace: crashes::Pace,
    effort: effort::Effort,
    output_max: Option<usize>,
    holding: holding::Holding,
    preemption: preemption::Preemption,
    races: races::watch::Races,
    /// The seconds of the long timers that servers have set, until the world takes them.
    long_timers: Vec<u32>,
    sites: sites::Sites,
    entries: entries::Entries,
    exact: exact::ExactFaults,
    locks: locks::LockTable,
    aio: aio::Contexts,
    network: Network,
    steps: steps::StepPort,
    effects: Vec<Effect>,
    /// The point at which a server's thread has last been.
    servers_point: u64,
    digest: u64,
}

impl Machine {
    /// Machine `number` of so many, without a process. Everything random follows from the seed.
    pub fn new(number: u8, machines: u8, mut files: Files, seed: u64) -> Self {
        files.salt.get_or_insert(seed);
        let network = files.survivor.take().unwrap_or_else(|| Network::new(number, machines, seed));
        Machine {
            number,
            machines,
            seed,
            clocks: [0; 2],
            readings: 0,
            commands: BTreeMap::new(),
            tasks: BTreeMap::new(),
            images: BTreeMap::new(),
            memory_limit: commands::MemoryLimit::default(),
            segments: BTreeMap::new(),
            changes: Vec::new(),
            pending: Vec::new(),
            signals_sent: 0,
            signal_readers: BTreeMap::new(),
            signal_owners: BTreeMap::new(),
            missing: BTreeSet::new(),
            threads: BTreeMap::new(),
            current: 0,
            last_id: FIRST_ID - 1,
            opens: Table::default(),
            pipes: Table::default(),
            last_object: 0,
            files,
            has_seen_disk: Cell::new(false),
            root: Root::of_host(None).into(),
            settings: Settings::default(),
            host_files: BTreeMap::new(),
            host_names: Vec::new(),
            mirrors: BTreeMap::new(),
            stored: 0,
            pace: crashes::Pace::default(),
            effort: effort::Effort::default(),
            output_max: None,
            holding: holding::Holding::default(),
            preemption: preemption::Preemption::default(),
            races: races::watch::Races::default(),
            long_timers: Vec::new(),
            sites: sites::Sites::default(),
            entries: entries::Entries::default(),
            exact: exact::ExactFaults::default(),
            locks: locks::LockTable::default(),
            aio: aio::Contexts::new(),
            network,
            steps: steps::StepPort::default(),
            effects: Vec::new(),
            servers_point: 0,
            digest: 0,
        }
    }

    /// Gives a new machine another root than the host's, and further names for the machines of its cluster.
    pub(crate) fn with(self, root: Arc<Root>, host_names: Vec<(u8, String)>) -> Self {
        Machine { root, host_names, ..self }
    }

    pub(crate) fn configured(self, settings: Settings) -> Self {
        let mut machine = Machine { settings, ..self };
        machine.share_data_folder();
        machine
    }

    /// Sets the clocks, in nanoseconds.
    pub fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        let before = if self.last_id == FIRST_ID - 1 { monotonic } else { self.clocks[0] };
        self.write_back(before, monotonic);
        // So one more reading changes no later time.
        self.readings = self.readings.saturating_sub(monotonic.saturating_sub(before));
        self.clocks = [monotonic, wall];
        self.files.set_time(wall);
        self.network.advance(monotonic);
    }

    /// A packet arrives.
    pub fn receive(&mut self, packet: Packet) {
        self.network.receive(packet);
    }

    /// A sync has ended.
    pub fn synced(&mut self, sync: Sync, succeeds: bool) {
        self.files.end_sync(sync, succeeds);
        self.note_failed_sync();
        self.aio_synced(sync, succeeds);
        let waits = |thread: &&mut Thread| matches!(thread.wait, Wait::Sync(own, _) if own == sync);
        for thread in self.threads.values_mut().filter(waits) {
            if let Wait::Sync(_, result) = thread.wait {
                thread.wait = Wait::Return(if succeeds { result } else { -i64::from(libc::EIO) });
            }
        }
    }

    /// Says which machines have their second address.
    pub(crate) fn set_moved(&mut self, moved: sim::ReplicaSet) {
        self.network.moved = moved;
    }

    /// Says which machines do not answer the requests for their addresses.
    pub(crate) fn set_silent(&mut self, silent: sim::ReplicaSet) {
        self.network.neighbours.note(silent, self.network.moved, self.network.now);
    }

    /// Lets TCP back off as far as it does on Linux.
    pub(crate) fn back_off(&mut self) {
        self.network.backs_off = true;
    }

    pub(crate) fn address(&self) -> std::net::Ipv4Addr {
        self.network.address(self.number)
    }

    /// The next time of the monotonic clock at which it has to be run.
    pub fn deadline(&self) -> Option<Time> {
        self.threads
            .values()
            .filter(|thread| !self.is_stopped(thread))
            .filter_map(|thread| if self.is_held(thread) { Some(thread.held_until) } else { thread.deadline })
            .chain(self.network.deadline())
            .chain(self.next_expiry())
            .min()
    }

    /// A hash of all that its threads have written, in order.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    /// Its files.
    pub(crate) fn files(&mut self) -> &mut Files {
        &mut self.files
    }

    pub(crate) fn host_files(&self) -> impl Iterator<Item = PathBuf> {
        self.host_files.keys().cloned()
    }

    /// Bytes of a process as text for vopr's results, with the cluster's credentials masked. Every such text is made
    /// here, before it is cut or reworded: lines, assertions, payloads, paths and traced calls.
    pub(crate) fn text(&self, bytes: &[u8]) -> String {
        self.root.secrets.text(bytes)
    }

    /// The same as bytes.
    pub(crate) fn masked(&self, bytes: &[u8]) -> Vec<u8> {
        self.root.secrets.mask(bytes).into_owned()
    }

    /// The same for one write or one packet, which may have a part of a credential.
    pub(crate) fn masked_piece(&self, bytes: &[u8]) -> Vec<u8> {
        self.root.secrets.mask_piece(bytes).into_owned()
    }

    pub(crate) fn secrets(&self) -> Arc<Secrets> {
        self.root.secrets.clone()
    }

    fn thread(&mut self) -> &mut Thread {
        self.threads.get_mut(&self.current).expect("a call has a thread")
    }

    fn task(&mut self) -> &mut Task {
        self.tasks.get_mut(&self.threads[&self.current].process).expect("a thread has a process")
    }

    fn image(&mut self) -> &mut Image {
        let image = self.task().image;
        self.images.get_mut(&image).expect("a process has memory")
    }

    /// The current process, for its memory.
    fn memory(&self) -> &Process {
        &self.images[&self.tasks[&self.threads[&self.current].process].image].space.process
    }
}
