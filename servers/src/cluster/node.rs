//! A machine with the processes that the cluster file gives it: servers, clients and commands. It turns what they print into
//! [`Event`]s. The set-up and the world drive it in the same way.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde_json::Value;
use sim::base::steps::STEP_LINE;
use sim::{ReplicaId, ReplicaSet, Time};

use super::assertion::Assertions;
use super::calls::LastCalls;
use super::client::{Client, Said};
use super::ending::{Printed, Report};
use super::exchange::Exchange;
use super::failures;
use super::file::{ANTITHESIS_VARIABLE, Cluster, Command, Place, PowerLoss, Work};
use super::maelstrom::{Endpoint, Routed};
use super::script::Orders;
use super::shared::Shared;
use super::signals::{self, SHARED_OUTPUT, Signal};
use super::statements::Statement;
use super::work::{SKIPPED, skipped_in};
use crate::kernel::{Effect, Ending, Halt, Id, Machine, TEMPORARY, Waiting, prepare};
use crate::model::calls::{CallNews, News};
use crate::model::files::{Content, Files};
use crate::model::network::Packet;
use crate::root::names_of;

/// How far the clocks of a machine are ahead of those of the machine before it. Servers seed their random timeouts with the
/// nanoseconds or microseconds of a clock, so equal clocks would split every vote. No message is fast enough to show the difference.
const LEAD: Time = 1_001;
/// The errors of further threads of a process are dropped, unless no call has failed before them.
const THREAD_ERRORS_MAX: usize = 64;

/// A process says by such a line that it is set up wrongly, which is no bug of the system.
const MISTAKE: &str = "vopr mistake ";

/// A message between machines.
#[derive(Clone)]
pub enum Message {
    Packet(Packet),
    /// A line of Maelstrom's protocol, with a number that no other line of its sender has.
    Line(u64, String),
}

/// Which command of its role a node runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Version {
    #[default]
    First,
    Joined,
    Upgraded,
    RolledBack,
    /// None: it was removed from the cluster.
    Removed,
    /// None, until the operator starts it on the disk that it has.
    Halted,
}

impl Version {
    pub(super) fn is_out(self) -> bool {
        matches!(self, Version::Removed | Version::Halted)
    }
}

/// What a machine keeps through a crash.
#[derive(Clone)]
pub struct Disk {
    files: Files,
    version: Version,
    /// Whether the commands of `prepare` have ended.
    is_prepared: bool,
    /// What no fault touches: the notes of its processes, and the random numbers that an SDK has drawn.
    memory: (Vec<u8>, BTreeSet<u64>),
}

/// Why a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// It is the command of `prepare` at this position.
    Prepare(usize),
    Setup,
    Leader,
    Admin,
    /// It is a command of `[admin]` that runs beside that of the operator.
    Beside,
    Stop,
    /// It says whether the node is healthy. One that begins after the deadline is the last.
    Healthy {
        is_last: bool,
    },
    Driver,
    Test,
    /// It is the command at this position of the templates.
    Template(usize),
    Final,
}

#[derive(Clone)]
enum Job {
    /// The node's own process is the first one, and its sidecars follow.
    Server(usize),
    Client(Client),
    Command(Purpose),
}

#[derive(Clone)]
struct Process {
    job: Job,
    command: &'static Command,
    printed: Printed,
    failures: Assertions,
    /// The file of its Antithesis assertions.
    assertions: String,
    steps: StepsSeen,
    /// Whether a call had just failed when it printed its last error, and its last line.
    error_follows_failed_call: bool,
    line_follows_failed_call: bool,
    /// The errors that have ended its threads, each with the same.
    errors_of_threads: Vec<(String, bool)>,
}

/// What a process, or one of its descendants, has read from the file of steps.
#[derive(Clone, Copy, Default)]
pub(super) struct StepsSeen {
    pub has_seen_step: bool,
    pub has_seen_end: bool,
}

/// How a process has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exit {
    Own(Ending),
    /// Its time was over, so vopr has killed it.
    Stopped,
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Exit::Own(ending) => ending.fmt(f),
            Exit::Stopped => f.write_str("a timeout"),
        }
    }
}

/// A process that has ended.
#[derive(Clone)]
pub(super) struct Ended {
    pub command: &'static Command,
    pub how: Exit,
    pub assertions: Box<Assertions>,
    pub printed: Printed,
    pub steps: StepsSeen,
    /// Whether it had just seen a call to a server fail or time out, when it printed its error or else when it ended.
    pub follows_failed_call: bool,
    /// Whether any call has failed since the last driver or test began.
    pub has_failed_call: bool,
    /// The errors that have ended its threads, each with whether it followed a failed call.
    pub errors_of_threads: Vec<(String, bool)>,
}

impl Ended {
    pub(super) fn has_succeeded(&self) -> bool {
        self.how == Exit::Own(Ending::Exited(0))
    }
}

/// What a machine has done.
#[derive(Clone)]
pub(super) enum Event {
    Send(u8, Message),
    /// An effect on the disk, or a system call.
    Kernel(Effect),
    /// A server has printed a line.
    Log(String),
    /// Another process has printed a line, or vopr has a remark. The line begins with its source.
    Remark(String),
    Stated(Statement),
    Signal(Signal),
    /// Something has happened to a call to this machine.
    Call(u8, CallNews),
    /// A request to that machine, which has another role, is over.
    Exchange(u8, Exchange),
    /// The reply to the request with this ticket.
    Reply(u64, Value),
    /// A node of Maelstrom's protocol has printed this line, which is no message.
    Invalid(String),
    /// The server at this position has ended.
    ServerEnded(usize, Ended),
    /// A client has ended, with the ticket of the request whose reply it owed.
    ClientEnded(Option<u64>, Ended),
    CommandEnded(Purpose, Ended),
}

pub(super) struct Node {
    pub cluster: &'static Cluster,
    shared: Shared,
    pub place: Place,
    machines: u8,
    pub machine: Machine,
    pub version: Version,
    is_prepared: bool,
    processes: BTreeMap<Id, Process>,
    /// How many bytes of each file of assertions were read.
    offsets: BTreeMap<String, usize>,
    endpoint: Option<Endpoint>,
    /// The monotonic clock.
    now: Time,
    /// Numbers its processes and its lines.
    counter: u64,
    /// How many packets its programs have sent to other machines, and have got from them.
    pub sent: u64,
    pub received: u64,
    has_phases: bool,
    /// The servers of which one process was killed. Others may outlive their first one.
    bereaved: Vec<Id>,
    /// The last attempt of the test.
    test: Option<Id>,
    /// What the machine has done since it last started the driver or the test, and when that was.
    work: Work,
    calls: LastCalls,
    /// The nodes whose answers may be errors, since they are down or have just seen a call fail.
    pub troubled: ReplicaSet,
    /// The orders of the test that it has last followed, and the messages that wait by them, each with its source.
    followed: Orders,
    held: Vec<(u8, Message)>,
}

impl Disk {
    /// A disk with the files that the cluster file lists.
    pub(super) fn new(cluster: &Cluster, place: Place, version: Version) -> Disk {
        let mut files = prepare(&cluster.files(place).expect("the files were checked"));
        files.set_file_system(cluster.keys.file_system);
        Disk { files, version, is_prepared: false, memory: Default::default() }
    }

    pub(super) fn is_prepared(&self) -> bool {
        self.is_prepared
    }

    pub(super) fn files(&mut self) -> &mut Files {
        &mut self.files
    }
}

impl Node {
    /// One of `machines` machines, without a process.
    pub(super) fn new(
        shared: &Shared,
        (place, machines): (Place, u8),
        Disk { mut files, version, is_prepared, memory }: Disk,
        seed: u64,
    ) -> Node {
        let (cluster, shared) = (shared.cluster, shared.clone());
        let has_phases = shared.setup_end.get().is_some();
        let mut offsets = BTreeMap::new();
        if has_phases {
            signals::add_files(cluster, place, &mut files);
            offsets.insert(SHARED_OUTPUT.into(), content_of(&files, SHARED_OUTPUT).map_or(0, Content::len));
        }
        let endpoint =
            cluster.keys.maelstrom.then(|| Endpoint::new(place, cluster.has_topology(), shared.services.clone()));
        let mut machine = Machine::new(place.id, machines, files, seed)
            .with(cluster.root(place).clone(), cluster.host_names(place.nodes))
            .configured(cluster.settings(place));
        machine.races().rules.is_of_test = place.id == place.nodes;
        machine.function_entries().survey.clone_from(&shared.survey);
        let port = machine.step_port();
        (port.is_open, (port.notes[0], port.sdk.drawn)) = (has_phases, memory);
        let followed = shared.services.borrow().script.of(place.id);
        // Numbers from before a crash are not used again.
        let counter = seed >> 40 << 24;
        let processes = BTreeMap::new();
        Node {
            cluster,
            shared,
            place,
            machines,
            machine,
            version,
            is_prepared,
            processes,
            offsets,
            endpoint,
            now: 0,
            counter,
            sent: 0,
            received: 0,
            has_phases,
            bereaved: Vec::new(),
            test: None,
            work: Work::default(),
            calls: LastCalls::default(),
            troubled: ReplicaSet::default(),
            followed,
            held: Vec::new(),
        }
    }

    /// Copies the machine with its processes, for another run.
    pub(super) fn copy(&self) -> Result<Node, String> {
        let (machine, processes, offsets) = (self.machine.snapshot()?, self.processes.clone(), self.offsets.clone());
        let (shared, endpoint, bereaved) = (self.shared.clone(), self.endpoint.clone(), self.bereaved.clone());
        Ok(Node { shared, machine, processes, offsets, endpoint, bereaved, held: self.held.clone(), ..*self })
    }

    /// The machine stops, with a power failure or with a kill of all its processes.
    pub(super) fn crash(mut self, loses_power: bool) -> Disk {
        if !self.is_prepared {
            return Disk::new(self.cluster, self.place, self.version);
        }
        let port = self.machine.step_port();
        let memory = (std::mem::take(&mut port.notes[0]), std::mem::take(&mut port.sdk.drawn));
        let files = if loses_power { self.machine.crash() } else { self.machine.kill_all() };
        Disk { files, version: self.version, is_prepared: true, memory }
    }

    fn orders(&self) -> Orders {
        self.shared.services.borrow().script.of(self.place.id)
    }

    /// If the test has crashed this machine: its disk, from which another node has to take the place of this one.
    pub(super) fn take_scripted_crash(&mut self) -> Option<Disk> {
        (self.orders().crashes != self.followed.crashes).then(|| {
            let blank = Disk::new(self.cluster, self.place, Version::Halted);
            let blank = Node::new(&self.shared, (self.place, self.machines), blank, 0);
            std::mem::replace(self, blank).crash(self.cluster.keys.power_loss != PowerLoss::None)
        })
    }

    /// Receives the messages that the test has released. Returns whether the test has restarted this machine.
    pub(super) fn follow_script(&mut self) -> bool {
        let orders = self.orders();
        let before = std::mem::replace(&mut self.followed, orders);
        if before != orders {
            for (source, message) in std::mem::take(&mut self.held) {
                self.receive(source, message);
            }
        }
        before.is_down && !orders.is_down
    }

    pub(super) fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        self.now = monotonic;
        self.machine.set_clocks(monotonic + self.lead(), wall + self.lead());
    }

    fn lead(&self) -> Time {
        Time::from(self.place.id) * LEAD
    }

    /// Starts the servers that are not running. On a new disk, the commands of `prepare` come first.
    pub(super) fn start_servers(&mut self) -> Result<(), String> {
        let Place { id, nodes, .. } = self.place;
        if id >= nodes || self.version == Version::Removed {
            self.is_prepared = id >= nodes;
            return Ok(());
        } else if self.version == Version::Halted || self.orders().is_down {
            return Ok(());
        }
        if !self.is_prepared {
            let is_preparing = self.find(|job| matches!(job, Job::Command(Purpose::Prepare(_)))).is_some();
            return if is_preparing { Ok(()) } else { self.prepare(0) };
        }
        let role = self.cluster.role(id, nodes);
        let own = match self.version {
            Version::Joined => role.join.as_ref(),
            Version::Upgraded => role.upgrade.as_ref(),
            _ => None,
        };
        for (position, command) in own.or(role.node.as_ref()).into_iter().chain(&role.sidecars.0).enumerate() {
            if self.server(position).is_none() {
                let process = self.start(command, self.place, Job::Server(position))?;
                self.machine.function_entries().commands.push(process);
                if let Some(endpoint) = self.endpoint.as_mut().filter(|_| position == 0) {
                    self.machine.feed(process, &endpoint.greet());
                }
            }
        }
        Ok(())
    }

    fn prepare(&mut self, position: usize) -> Result<(), String> {
        if let Some(command) = self.cluster.role(self.place.id, self.place.nodes).prepare.0.get(position) {
            return self.start_command(command, None, Purpose::Prepare(position));
        }
        self.machine.files().settle();
        self.is_prepared = true;
        self.start_servers()
    }

    /// A command has made the files on which the node starts next. They are durable, as those of `prepare` are.
    pub(super) fn keep_files(&mut self) {
        self.machine.files().settle();
        (self.is_prepared, self.version) = (true, Version::Halted);
    }

    pub(super) fn is_prepared(&self) -> bool {
        self.is_prepared
    }

    pub(super) fn start_command(
        &mut self,
        command: &'static Command,
        target: Option<u8>,
        purpose: Purpose,
    ) -> Result<(), String> {
        self.start(command, Place { target, ..self.place }, Job::Command(purpose)).map(drop)
    }

    /// Counts its [work](Node::work) from now on.
    pub(super) fn begin_work(&mut self) {
        (self.work, self.calls) = Default::default();
    }

    /// Starts the driver or the test.
    pub(super) fn start_driver(&mut self) -> Result<(), String> {
        let keys = &self.cluster.keys;
        let purpose = if keys.is_test { Purpose::Test } else { Purpose::Driver };
        let Some(command) = &keys.driver else { return Ok(()) };
        // A test that runs again must not meet the background processes of its last attempt.
        if let Some(last) = self.test {
            self.machine.kill(last);
        }
        self.begin_work();
        self.shared.services.borrow_mut().script.end();
        let started = self.start(command, self.place, Job::Command(purpose))?;
        self.test = keys.is_test.then_some(started);
        Ok(())
    }

    pub(super) fn work(&self) -> Work {
        self.work
    }

    fn start(&mut self, command: &'static Command, place: Place, job: Job) -> Result<Id, String> {
        let (cluster, has_phases) = (self.cluster, self.has_phases);
        let launch = |file: &str| {
            let mut launch = cluster.launch(command, place)?;
            launch.environment.push((ANTITHESIS_VARIABLE.into(), file.into()));
            if has_phases {
                signals::add_variables(cluster, place, &mut launch.environment);
            }
            Ok::<_, String>(launch)
        };
        self.counter += 1;
        // The copies of a spare client have one environment, so they append their assertions to one file.
        let mut file = format!("{TEMPORARY}/antithesis-clients.jsonl");
        let copy = matches!(job, Job::Client(_))
            .then(|| self.shared.copy_client(&mut self.machine, (place, self.machines), || launch(&file).ok()));
        let id = copy.flatten().unwrap_or_else(|| {
            file = format!("{TEMPORARY}/antithesis-{:016x}.jsonl", self.counter);
            self.machine.start(&launch(&file)?)
        })?;
        // What the file has from before a crash was read then.
        self.offsets.entry(file.clone()).or_insert(content_of(self.machine.files(), &file).map_or(0, Content::len));
        // These are killed at any moment, and may have stated a failed check on their standard output.
        let speaks_protocol = matches!(job, Job::Server(0)) && self.endpoint.is_some();
        if matches!(job, Job::Server(_) | Job::Command(Purpose::Driver | Purpose::Template(_))) && !speaks_protocol {
            self.machine.buffer_lines(id);
        }
        let (printed, failures, steps, errors_of_threads) = Default::default();
        let process = Process {
            job,
            command,
            printed,
            failures,
            assertions: file,
            steps,
            error_follows_failed_call: false,
            line_follows_failed_call: false,
            errors_of_threads,
        };
        self.processes.insert(id, process);
        Ok(id)
    }

    fn find(&self, is_wanted: impl Fn(&Job) -> bool) -> Option<Id> {
        self.processes.iter().find(|(_, process)| is_wanted(&process.job)).map(|(id, _)| *id)
    }

    pub(super) fn server(&self, position: usize) -> Option<Id> {
        self.find(|job| matches!(job, Job::Server(own) if *own == position))
    }

    /// Whether the node's own process and all its sidecars run.
    pub(super) fn runs(&self) -> bool {
        (0..=self.cluster.role(self.place.id, self.place.nodes).sidecars.0.len()).all(|it| self.server(it).is_some())
    }

    /// The node's own process and its sidecars.
    pub(super) fn servers(&self) -> Vec<Id> {
        self.processes.iter().filter(|(_, it)| matches!(it.job, Job::Server(_))).map(|(id, _)| *id).collect()
    }

    /// All commands that run, such as the test.
    pub(super) fn commands(&self) -> Vec<Id> {
        self.processes.keys().copied().collect()
    }

    fn kill(&mut self, is_wanted: impl Fn(&Job) -> bool) {
        for (id, _) in self.processes.extract_if(.., |_, process| is_wanted(&process.job)) {
            self.machine.kill(id);
        }
    }

    pub(super) fn kill_servers(&mut self) {
        self.kill(|job| matches!(job, Job::Server(_)));
        self.kill_orphans();
    }

    /// Kills this process of a server, and no other.
    pub(super) fn kill_process(&mut self, process: Id) {
        self.bereaved.extend(self.servers());
        self.machine.signal(process, libc::SIGKILL);
    }

    /// Kills the processes that have outlived a killed server.
    pub(super) fn kill_orphans(&mut self) {
        for server in self.bereaved.extract_if(.., |it| !self.processes.contains_key(it)) {
            self.machine.kill(server);
        }
    }

    pub(super) fn runs_command(&self, purpose: Purpose) -> bool {
        self.find(|job| matches!(job, Job::Command(own) if *own == purpose)).is_some()
    }

    /// Kills these commands, and what is left of their descendants.
    pub(super) fn kill_commands(&mut self, commands: &[Id]) {
        for id in commands {
            self.processes.remove(id);
            self.machine.kill(*id);
        }
    }

    /// Kills the command that runs for this purpose, if there is one, and returns it as a failure.
    pub(super) fn abort(&mut self, purpose: Purpose) -> Option<Ended> {
        let id = self.find(|job| matches!(job, Job::Command(own) if *own == purpose))?;
        self.machine.kill(id);
        // The ends of its connections say nothing about the servers.
        self.machine.take_calls();
        let process = self.processes.remove(&id)?;
        Some(self.ending_of(process, Exit::Stopped).1)
    }

    fn ending_of(&self, process: Process, how: Exit) -> (Job, Ended) {
        let Process { job, command, printed, failures, steps, errors_of_threads, .. } = process;
        let follows_failed_call = match printed.error(self.now) {
            Some(_) => process.error_follows_failed_call,
            None => {
                process.line_follows_failed_call && printed.last_words(self.now).is_some() || self.has_call_failed()
            }
        };
        let (assertions, has_failed_call) = (failures.into(), self.work.failed != 0);
        (
            job,
            Ended { command, how, assertions, printed, steps, follows_failed_call, has_failed_call, errors_of_threads },
        )
    }

    /// Whether its last call has failed, has timed out, or has got the answer of a node in trouble.
    fn has_call_failed(&self) -> bool {
        self.calls.have_failed(self.now) || self.calls.server.is_some_and(|id| self.troubled.has(ReplicaId(id)))
    }

    /// A workload knows by itself what became of its calls, so then only those between roles are of interest.
    fn take_calls(&mut self, events: &mut Vec<Event>) {
        let role = |id| self.cluster.role_of_machine(id, self.place.nodes);
        for (server, news) in self.machine.take_calls() {
            let is_of_other_role = role(server) != role(self.place.id);
            match news {
                _ if !is_of_other_role && self.cluster.keys.has_clients() => {}
                News::Call(news) => {
                    if is_of_other_role {
                        self.calls.note(server, news, self.now);
                    }
                    self.work.note_call(server, news);
                    events.push(Event::Call(server, news));
                }
                News::Exchange { request, reply } if is_of_other_role => {
                    let exchange = Exchange::of(&self.machine.text(&request), reply.map(|it| self.machine.text(&it)));
                    self.work.note_exchange(&exchange);
                    events.push(Event::Exchange(server, exchange));
                }
                News::Exchange { .. } => {}
            }
        }
    }

    pub(super) fn name(&self) -> String {
        self.cluster.host_name(self.place.id)
    }

    /// Its processes, but for clients that have no request.
    pub(super) fn waiting(&self) -> Vec<Waiting> {
        let busy = self.processes.iter().filter(|(_, it)| !matches!(&it.job, Job::Client(it) if it.owed.is_none()));
        self.machine.waiting(&busy.map(|(id, _)| *id).collect::<Vec<_>>())
    }

    /// The last lines of each process, and what its threads wait for. Each line begins with a newline.
    pub(super) fn diagnosis(&self) -> String {
        let mut text = String::new();
        for (id, Process { command, printed, .. }) in &self.processes {
            let words = self.machine.text(command.words.join(" ").as_bytes());
            let words = words.split_whitespace().collect::<Vec<_>>().join(" ");
            text.extend([format!("\n{} runs `{words:.100}`:", self.name()), printed.excerpt()]);
            text.extend(self.machine.waits_of(*id).iter().flat_map(|line| ["\n    ", line]));
        }
        text
    }

    /// The request of Maelstrom's greeting that the node has not answered.
    pub(super) fn ungreeted(&self) -> Option<&str> {
        self.endpoint.as_ref()?.unanswered()
    }

    /// Whether this client of the world has a process here.
    pub(super) fn has_session(&self, client: u16) -> bool {
        self.find(|job| matches!(job, Job::Client(it) if it.owner == Some(client))).is_some()
    }

    /// Passes a request on. Each client of the world has a process of its own, which is replaced if it still owes a reply.
    /// The set-up asks without a client, and the first client takes that process over.
    pub(super) fn ask(&mut self, client: Option<u16>, ticket: u64, request: Value) -> Result<(), String> {
        if let Some(endpoint) = &self.endpoint {
            self.tell(&endpoint.request(client.unwrap_or(0), ticket, request));
            return Ok(());
        }
        let is_usable = |it: &Client| it.owner == client || it.owner.is_none();
        self.kill(|job| matches!(job, Job::Client(it) if is_usable(it) && it.owed.is_some()));
        let own = self.find(|job| matches!(job, Job::Client(it) if it.owner == client));
        let id = if let Some(id) = own.or_else(|| self.find(|job| matches!(job, Job::Client(it) if is_usable(it)))) {
            id
        } else {
            let command = self.cluster.role(self.place.id, self.place.nodes).client.as_ref();
            self.start(command.ok_or("the node has no client")?, self.place, Job::Client(Client::default()))?
        };
        self.machine.feed(id, &request.to_string());
        if let Some(Process { job: Job::Client(process), .. }) = self.processes.get_mut(&id) {
            (process.owner, process.owed) = (client, Some((ticket, request)));
        }
        Ok(())
    }

    /// Gives a step to the command that waits for one. No bytes stand for the end of the steps.
    pub(super) fn give_step(&mut self, command: Id, bytes: &[u8]) {
        self.machine.give_step(command, bytes);
        if let Some(Process { steps, .. }) = self.processes.get_mut(&command) {
            *if bytes.is_empty() { &mut steps.has_seen_end } else { &mut steps.has_seen_step } = true;
        }
    }

    /// Gives the node's own process a line.
    fn tell(&mut self, line: &str) {
        if let Some(node) = self.server(0) {
            self.machine.feed(node, line);
        }
    }

    pub(super) fn receive(&mut self, source: u8, message: Message) {
        let orders = self.orders();
        match message {
            _ if orders.loses(source) => {}
            // A released message must not be overtaken.
            _ if orders.holds(source) || self.followed.holds(source) => self.held.push((source, message)),
            Message::Packet(packet) => {
                self.received += u64::from(packet.is_traffic() && packet.source.ip() != packet.target.ip());
                self.work.receive(source, &packet);
                self.machine.receive(packet);
            }
            Message::Line(_, line) => self.tell(&line),
        }
    }

    /// When the machine has to run again. A timer of a process may be late by the `slack` of the cluster.
    pub(super) fn deadline(&self) -> Option<Time> {
        let soonest = self.now + self.cluster.slack();
        let timers = self.machine.deadline().map(|deadline| deadline.saturating_sub(self.lead()).max(soonest));
        timers.into_iter().chain(self.endpoint.as_ref().and_then(Endpoint::deadline)).min()
    }

    /// Runs the processes until they wait, or until one has changed a file. Returns whether they have more to do now.
    ///
    /// # Errors
    /// Why the run cannot go on: something is not simulated, or a client breaks the protocol.
    pub(super) fn run(&mut self, events: &mut Vec<Event>) -> Result<bool, Halt> {
        for line in self.endpoint.as_mut().map_or_default(|endpoint| endpoint.arrivals(self.now)) {
            self.tell(&line);
        }
        let earlier = events.len();
        self.swap_shared_notes();
        let effects = self.machine.run_threads_to_change();
        self.swap_shared_notes();
        let effects = effects?;
        let mut has_more = self.machine.is_midway();
        self.take_calls(events);
        if effects.iter().any(|effect| matches!(effect, Effect::Wrote)) {
            self.read_assertions(events)?;
        }
        for line in std::mem::take(&mut self.machine.step_port().sdk.events) {
            events.extend(event_of_sdk(&self.machine.text(&line), self.has_phases)?);
        }
        let mut unmasked = None;
        for effect in effects {
            match effect {
                Effect::Send(target, packet) => {
                    self.sent += u64::from(packet.is_traffic() && target != self.place.id);
                    self.work.send(target, &packet, self.now);
                    events.push(Event::Send(target, Message::Packet(packet)));
                }
                Effect::Unmasked(line) => unmasked = Some(line),
                Effect::Line(id, stream, line) => {
                    has_more |= self.printed(id, stream, line, unmasked.take(), events)?;
                }
                Effect::Ended(id, _) => has_more |= self.ended(id, events)?,
                other => events.push(Event::Kernel(other)),
            }
        }
        for event in &events[earlier..] {
            if let Event::Stated(statement) = event {
                self.work.checks += u64::from(statement.always().is_some());
                self.work.has_broken_check |= statement.is_broken();
            }
        }
        Ok(has_more)
    }

    /// Only one machine runs at a time, and it borrows the notes of all.
    fn swap_shared_notes(&mut self) {
        std::mem::swap(&mut self.machine.step_port().notes[1], &mut self.shared.services.borrow_mut().notes);
    }

    /// Takes in a line by which a process records its history, orders a fault or names a mistake. Returns whether it is one.
    fn is_request(&self, id: Id, line: &str, events: &mut Vec<Event>) -> Result<bool, String> {
        let services = &mut *self.shared.services.borrow_mut();
        if let Some(mistake) = line.strip_prefix(MISTAKE) {
            return Err(mistake.replace("; hint: ", "\nhint: "));
        } else if let Some(words) = services.script.read(line, self.cluster, self.place.nodes) {
            events.extend([Event::Remark(format!("vopr: {}", words?)), Event::Signal(Signal::Scripted)]);
        } else if let Some(words) = services.recorded.read(id, line) {
            self.cluster.keys.history.as_ref().ok_or("a process records a history, but the file has no `history`")?;
            events.push(Event::Remark(format!("test: {}", words?)));
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Returns whether a process has got new input.
    fn printed(
        &mut self,
        id: Id,
        stream: u8,
        line: String,
        unmasked: Option<String>,
        events: &mut Vec<Event>,
    ) -> Result<bool, String> {
        if line.starts_with("vopr ") && self.is_request(id, &line, events)? {
            return Ok(false);
        }
        let follows_failed_call = self.has_call_failed();
        // A process that was killed may leave a part of a line.
        let Some(process) = self.processes.get_mut(&id) else { return Ok(false) };
        if let Some(statement) = Statement::in_line(&line) {
            events.push(Event::Stated(statement?));
            return Ok(false);
        }
        if self.has_phases && Signal::in_line(&line) == Some(Signal::Cue) {
            events.push(Event::Signal(Signal::Cue));
            return Ok(false);
        } else if self.has_phases && line.starts_with(STEP_LINE) {
            events.push(Event::Remark(line));
            return Ok(false);
        } else if self.has_phases {
            events.extend(Signal::in_line(&line).map(Event::Signal));
        }
        events.extend(Statement::in_log_line(&line).transpose()?.map(Event::Stated));
        let source = match (&mut process.job, &mut self.endpoint) {
            (Job::Server(0), Some(endpoint)) if stream == 1 => {
                // Other nodes and the services get the true message.
                let message = unmasked.unwrap_or(line);
                let routed = endpoint.route(&message, self.now);
                return Ok(self.deliver(routed, message, events));
            }
            (Job::Client(client), _) => match if stream == 1 { client.read(&line) } else { Said::Log } {
                Said::Mistake(why) => return Err(why),
                Said::Reply(ticket, reply) => {
                    events.push(Event::Reply(ticket, reply));
                    return Ok(false);
                }
                Said::Log => "client",
            },
            (Job::Server(_), _) => "",
            (Job::Command(Purpose::Prepare(_)), _) => "prepare",
            (Job::Command(Purpose::Setup), _) => "setup",
            (Job::Command(Purpose::Leader), _) => "leader",
            (Job::Command(Purpose::Admin | Purpose::Beside), _) => "admin",
            (Job::Command(Purpose::Stop), _) => "stop",
            (Job::Command(Purpose::Healthy { .. }), _) => "healthy",
            (Job::Command(Purpose::Driver), _) => "driver",
            (Job::Command(Purpose::Test), _) => "test",
            (Job::Command(Purpose::Template(place)), _) => &self.cluster.templates.0[*place].name,
            (Job::Command(Purpose::Final), _) => "final",
        };
        if matches!(process.job, Job::Command(Purpose::Driver | Purpose::Test | Purpose::Template(_))) {
            process.failures.read(&line, follows_failed_call);
            self.work.skipped = self.work.skipped.saturating_add(skipped_in(&line));
            if line.starts_with(failures::STATED) || line == SKIPPED {
                return Ok(false);
            }
        }
        process.line_follows_failed_call = follows_failed_call;
        if let Some(report) = process.printed.add(&line, self.now) {
            process.error_follows_failed_call = follows_failed_call;
            let has_room = process.errors_of_threads.len() < THREAD_ERRORS_MAX << u8::from(!follows_failed_call);
            if report == Report::ErrorOfThread && has_room {
                process
                    .errors_of_threads
                    .extend(process.printed.error(self.now).map(|it| (it.into(), follows_failed_call)));
            }
        }
        events.push(if source.is_empty() { Event::Log(line) } else { Event::Remark(format!("{source}: {line}")) });
        Ok(false)
    }

    /// Returns whether the node has got new input.
    fn deliver(&mut self, routed: Routed, line: String, events: &mut Vec<Event>) -> bool {
        self.counter += 1;
        let shown = || self.machine.text(line.as_bytes());
        events.push(match routed {
            Routed::Handled => return false,
            Routed::Answer(answer) => {
                self.tell(&answer);
                return true;
            }
            Routed::ToNode(target) => Event::Send(target, Message::Line(self.counter, line)),
            Routed::Reply(ticket, mut body) => {
                self.mask_strings(&mut body);
                Event::Reply(ticket, body)
            }
            Routed::Dropped => Event::Remark(format!("vopr: no client waits for {:.300}", shown())),
            Routed::Invalid => Event::Invalid(shown()),
        });
        false
    }

    fn mask_strings(&self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.machine.text(text.as_bytes()),
            Value::Array(items) => items.iter_mut().for_each(|item| self.mask_strings(item)),
            Value::Object(fields) => fields.values_mut().for_each(|field| self.mask_strings(field)),
            _ => {}
        }
    }

    /// Returns whether another process has started.
    fn ended(&mut self, id: Id, events: &mut Vec<Event>) -> Result<bool, String> {
        let Some(process) = self.processes.remove(&id) else { return Ok(false) };
        let how = Exit::Own(self.machine.ending(id).expect("the machine has reported the end"));
        let (job, mut ended) = self.ending_of(process, how);
        let is_check = self.has_phases && matches!(job, Job::Command(Purpose::Driver | Purpose::Test | Purpose::Final));
        if let Some(step) = self.machine.failed_step(id).filter(|_| is_check && ended.has_succeeded())
            && ended.command.hides_failures()
        {
            ended.how = Exit::Own(step);
            // A script may go on after a request that a fault has hit.
            let is_hit = |it: &failures::Failure| it.may_be_of_fault(ended.follows_failed_call);
            if self.cluster.keys.expected_errors.is_none() && ended.failures(self.now).iter().all(is_hit) {
                ended.how = how;
            }
        }
        if is_check && self.shared.services.borrow_mut().script.end() {
            events.push(Event::Signal(Signal::Scripted));
        }
        events.push(match job {
            Job::Command(Purpose::Prepare(position)) if ended.has_succeeded() => {
                return self.prepare(position + 1).map(|()| true);
            }
            Job::Command(purpose) => Event::CommandEnded(purpose, ended),
            Job::Server(position) => Event::ServerEnded(position, ended),
            Job::Client(client) => Event::ClientEnded(client.owed.map(|(ticket, _)| ticket), ended),
        });
        Ok(false)
    }

    /// Reads the whole lines that processes have added to their files of Antithesis assertions.
    fn read_assertions(&mut self, events: &mut Vec<Event>) -> Result<(), String> {
        for path in self.processes.values().map(|process| &*process.assertions).chain([SHARED_OUTPUT]) {
            let content = content_of(self.machine.files(), path);
            let Some((content, offset)) = content.zip(self.offsets.get_mut(path)) else { continue };
            // A child process has truncated the file.
            if content.len() < *offset {
                *offset = 0;
            }
            let bytes = content.read(*offset, content.len() - *offset);
            for line in bytes.split_inclusive(|byte| *byte == b'\n').filter(|line| line.ends_with(b"\n")) {
                *offset += line.len();
                events.extend(event_of_sdk(&self.machine.text(line), self.has_phases)?);
            }
        }
        Ok(())
    }
}

fn event_of_sdk(line: &str, has_phases: bool) -> Result<Option<Event>, String> {
    let line = line.as_bytes();
    let signal = || Signal::of_antithesis(line).filter(|_| has_phases).map(Event::Signal);
    Ok(Statement::of_antithesis(line).transpose()?.map(Event::Stated).or_else(signal))
}

/// The content of the file at a path of the disk.
fn content_of<'a>(files: &'a Files, path: &str) -> Option<&'a Content> {
    files.find(&names_of(path.as_bytes())).ok().map(|inode| files.content(inode))
}
