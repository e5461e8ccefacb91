//! Plainly broken systems of one node, for the tests that none of them passes. `--system` chooses the way in which the node is
//! attached, the variable `WORKLOAD` its workload, and `SABOTAGE` how it is broken. Without `SABOTAGE`, the node is correct.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::LazyLock;
use std::time::Duration;

use vopr::async_host::{self, Port};
use vopr::history::{Clients, End, History, StateMachine, Turn, Value, Verdict, Workload};
use vopr::host::{self, Act};
use vopr::workloads::{self, UniqueIds, ids};
use vopr::{
    ClusterSpec, Env, MILLISECOND, MessageKind, Profile, ReplicaId, ReplicaSet, Request, System, SystemEntry, Time,
    TimerId,
};

/// A node that has had no request for this time takes it for the calm period.
const IDLE: Time = 900 * MILLISECOND;

fn sabotage() -> &'static str {
    static SABOTAGE: LazyLock<String> = LazyLock::new(|| std::env::var("SABOTAGE").unwrap_or_default());
    &SABOTAGE
}

fn clients() -> Option<Clients> {
    match std::env::var("WORKLOAD").ok()?.as_str() {
        "store" => None,
        "slow-checker" => Some(Clients::of(SlowChecker)),
        name => Some(workloads::named(name, None).expect("a built-in workload").clients()),
    }
}

/// Unique ids, with a check that takes two seconds.
#[derive(Clone)]
struct SlowChecker;

impl Workload for SlowChecker {
    type Operation = ids::Operation;
    type Output = Value;

    fn invariant(&self) -> &'static str {
        UniqueIds.invariant()
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> ids::Operation {
        UniqueIds.generate(turn)
    }

    fn check(&self, history: &History<ids::Operation, Value>) -> Verdict {
        std::thread::sleep(Duration::from_secs(2));
        UniqueIds.check(history)
    }

    fn state_machine(&self) -> Option<StateMachine> {
        UniqueIds.state_machine()
    }
}

/// The data of a node that executes requests itself.
struct Store {
    /// `None` for `echo`.
    machine: Option<StateMachine>,
    before_last_write: Option<StateMachine>,
    requests: u64,
    has_restarted: bool,
}

impl Default for Store {
    fn default() -> Self {
        let machine = clients().and_then(|clients| clients.state_machine());
        Store { machine, before_last_write: None, requests: 0, has_restarted: false }
    }
}

impl Store {
    /// `End::Unknown` stands for no answer.
    fn execute(&mut self, request: &[u8]) -> End<Value> {
        self.requests += 1;
        match sabotage() {
            "stops-after-ten" if self.requests > 10 => return End::Unknown,
            "never-recovers" if self.has_restarted => return End::Unknown,
            "only-errors" => return End::Fail,
            _ => {}
        }
        let Some(machine) = &mut self.machine else {
            return End::Ok(serde_json::from_slice::<Value>(request).expect("JSON")["echo"].take());
        };
        let before = machine.clone();
        let output = machine.execute(request).expect("a request of the workload");
        if format!("{machine:?}") != format!("{before:?}") {
            if sabotage() == "stores-nothing" || sabotage() == "loses-first-write" && self.before_last_write.is_none() {
                machine.clone_from(&before);
            }
            self.before_last_write = Some(before);
        }
        End::Ok(output)
    }

    fn idle(&mut self) {
        if sabotage() == "loses-last-write" && self.before_last_write.is_some() {
            self.machine = self.before_last_write.take();
        }
    }
}

struct Replica(Store);

impl System for Replica {
    type Message = ();
    type Durable = Store;

    const NAME: &'static str = "replica";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX;

    fn clients() -> Option<Clients> {
        clients()
    }

    fn boot(_: &mut Env<'_, Self>, _: ReplicaId, _: &ClusterSpec, store: Store) -> Self {
        Replica(store)
    }

    fn crash(self) -> Store {
        Store { has_restarted: true, ..self.0 }
    }

    fn deliver(&mut self, _: &mut Env<'_, Self>, _: ReplicaId, (): ()) {}

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        env.set_timer(TimerId(0), IDLE);
        match self.0.execute(request.json()) {
            End::Ok(output) => env.ok(&request, &output),
            End::Fail => env.fail(&request),
            _ => {}
        }
    }

    fn timer(&mut self, _: &mut Env<'_, Self>, _: TimerId) {
        self.0.idle();
    }
}

#[derive(Clone)]
struct AsyncLibrary {
    store: Rc<RefCell<Store>>,
    port: Port<()>,
}

impl async_host::Library for AsyncLibrary {
    type Message = ();

    const NAME: &'static str = "async-library";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX;

    fn clients() -> Option<Clients> {
        clients()
    }

    async fn start(start: async_host::Start<()>) -> Self {
        let mut store = Store { has_restarted: !start.records.is_empty(), ..Store::default() };
        for record in &start.records {
            store.execute(record);
        }
        AsyncLibrary { store: Rc::new(store.into()), port: start.port }
    }

    async fn serve(self, _: ReplicaId, (): ()) -> Option<()> {
        None
    }

    async fn request(self, request: Request) {
        let end = self.store.borrow_mut().execute(request.json());
        let requests = self.store.borrow().requests;
        self.port.write(request.json().to_vec()).await;
        if !matches!(end, End::Unknown) {
            self.port.end((request.client, request.session, request.number), end);
        }
        async_host::time::sleep(Duration::from_nanos(IDLE)).await;
        if self.store.borrow().requests == requests {
            self.store.borrow_mut().idle();
        }
    }

    async fn reconfigure(self, _: ReplicaSet) {}

    fn kind((): &()) -> MessageKind {
        MessageKind::Other
    }
}

/// The host has the state machine, so this library can lose only what is in its log, at a restart.
#[derive(Default)]
struct Library {
    log: Vec<Vec<u8>>,
    written: usize,
    executed: usize,
    last_entry: vopr::EntryHash,
    has_restarted: bool,
}

impl host::Library for Library {
    type Message = ();

    const NAME: &'static str = "library";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX;

    fn clients() -> Option<Clients> {
        clients()
    }

    fn open(_: &host::Start<'_>, records: &[Vec<u8>], _: &mut Vec<Act<()>>) -> Self {
        let log = match (sabotage(), records) {
            ("stores-nothing", _) => &[],
            ("loses-first-write", [_, rest @ ..]) | ("loses-last-write", [rest @ .., _]) => rest,
            _ => records,
        };
        Library { log: log.to_vec(), written: log.len(), has_restarted: !records.is_empty(), ..Library::default() }
    }

    fn tick(&mut self) {}

    fn receive(&mut self, (): ()) {}

    fn propose(&mut self, command: Vec<u8>) {
        match sabotage() {
            "stops-after-ten" if self.log.len() >= 10 => {}
            "never-recovers" if self.has_restarted => {}
            // The host sends no errors. The nearest thing is a library that refuses each proposal.
            "only-errors" => {}
            _ => self.log.push(command),
        }
    }

    fn work(&mut self, acts: &mut Vec<Act<()>>, _: &mut dyn FnMut() -> u64) -> Option<bool> {
        acts.extend(self.log[self.written..].iter().cloned().map(Act::Write));
        self.written = self.log.len();
        (self.executed < self.written).then_some(true)
    }

    fn durable(&mut self, acts: &mut Vec<Act<()>>) {
        for command in &self.log[self.executed..self.written] {
            self.executed += 1;
            self.last_entry = host::entry_hash(self.last_entry, 0, command);
            acts.push(Act::Execute { op: self.executed as u64, entry: self.last_entry, command: command.clone() });
        }
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }
}

fn main() -> std::process::ExitCode {
    const SYSTEMS: &[SystemEntry] = &[
        SystemEntry::of::<Replica>(),
        SystemEntry::of::<host::Host<Library>>(),
        SystemEntry::of::<async_host::Host<AsyncLibrary>>(),
    ];
    vopr::add_systems(SYSTEMS);
    vopr::main()
}
