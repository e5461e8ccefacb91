//! A system for any built-in workload: node 0 executes the operations, and the other nodes forward them to it.

use std::cell::Cell;
use std::collections::BTreeMap;

use sim::base::time::MILLISECOND;
use sim::history::{Clients, StateMachine, Value};
use sim::workloads::Named;
use sim::{ClientId, ClusterSpec, Env, Profile, ReplicaId, Request, System, TimerId};

/// How the nodes work. Whether that is a bug depends on the promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Node 0 executes each operation once.
    Exact,
    /// Node 0 loses its data in a crash.
    Forgets,
    /// Node 0 executes a message that the network repeats twice.
    Twice,
    /// Each node has data of its own.
    Alone,
    /// The other nodes answer reads from their copies of the data.
    StaleReads,
    /// Transactions read a node's copy, and node 0 aborts those whose keys were written since.
    Snapshots,
    /// The same without the aborts.
    LastWriteWins,
    /// Node 0 says that every third operation has failed, although it has executed it.
    Denies,
    /// Node 0 answers with its previous output.
    Lags,
    /// Node 0 accepts a guarded write with any token.
    Unfenced,
}

thread_local! {
    pub static TRIAL: Cell<Option<(Named, Mode)>> = const { Cell::new(None) };
}

#[derive(Clone, Default)]
pub struct Data {
    machine: Option<StateMachine>,
    version: u64,
}

#[derive(Clone)]
pub enum Message {
    /// With the version of the copy that a transaction has read, and what it found there.
    Forward(Request, u64, Option<Value>),
    Done(Request, Option<Value>, Data),
    Copy(Data),
}

#[derive(Default)]
pub struct Disk {
    data: Data,
    outputs: BTreeMap<(ClientId, u32, u32), Option<Value>>,
    /// The version that last wrote each key.
    written: BTreeMap<u64, u64>,
    previous: Option<Value>,
}

pub struct Central {
    id: ReplicaId,
    mode: Mode,
    disk: Disk,
}

impl Data {
    fn execute(&mut self, request: &Request) -> Value {
        self.version += 1;
        let echo = || request.operation::<Value>()["echo"].clone();
        let mut operation: Value = request.operation();
        if let Some(token) = operation.get_mut("token").filter(|_| TRIAL.get().unwrap().1 == Mode::Unfenced) {
            *token = 0.into();
        }
        self.machine.as_mut().map_or_else(echo, |machine| machine.execute(operation.to_string().as_bytes()).unwrap())
    }
}

fn written_keys(request: &Request) -> Vec<u64> {
    let operation: Value = request.operation();
    let steps = operation["txn"].as_array().into_iter().flatten();
    steps.filter(|step| step[0] != "r").map(|step| step[1].as_u64().unwrap()).collect()
}

fn only_reads(request: &Request) -> bool {
    let kind = request.operation::<Value>()["type"].clone();
    kind == "read" || kind == "poll" || kind == "watch" || kind == "txn" && written_keys(request).is_empty()
}

fn end(env: &mut Env<'_, Central>, request: &Request, output: Option<Value>) {
    match output {
        Some(output) => env.ok(request, &output),
        None => env.fail(request),
    }
}

impl Central {
    fn commit(&mut self, request: &Request, snapshot: u64, found: Option<Value>) -> Option<Value> {
        let (disk, call) = (&mut self.disk, (request.client, request.session, request.number));
        if let Some(output) = disk.outputs.get(&call).filter(|_| self.mode != Mode::Twice) {
            return output.clone();
        }
        let keys = written_keys(request);
        let aborts = self.mode == Mode::Snapshots && keys.iter().any(|key| disk.written.get(key) > Some(&snapshot));
        let mut output = (!aborts).then(|| disk.data.execute(request)).map(|own| found.unwrap_or(own));
        disk.written.extend(keys.into_iter().filter(|_| !aborts).map(|key| (key, disk.data.version)));
        match self.mode {
            Mode::Denies if disk.data.version % 3 == 0 => output = None,
            Mode::Lags => output = std::mem::replace(&mut disk.previous, output),
            _ => {}
        }
        disk.outputs.insert(call, output.clone());
        output
    }

    fn adopt(&mut self, data: Data) {
        if data.version > self.disk.data.version {
            self.disk.data = data;
        }
    }
}

impl System for Central {
    type Message = Message;
    type Durable = Disk;

    const NAME: &'static str = "central";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX;

    fn clients() -> Option<Clients> {
        Some(TRIAL.get().unwrap().0.clients())
    }

    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, _: &ClusterSpec, mut disk: Disk) -> Self {
        let (workload, mode) = TRIAL.get().unwrap();
        disk.data.machine = disk.data.machine.or_else(|| workload.clients().state_machine());
        if id.0 == 0 && mode != Mode::Alone {
            env.set_timer(TimerId(0), 0);
        }
        Central { id, mode, disk }
    }

    fn crash(self) -> Disk {
        if self.mode == Mode::Forgets { Disk::default() } else { self.disk }
    }

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        let version = self.disk.data.version;
        if self.id.0 == 0 || self.mode == Mode::Alone {
            let output = self.commit(&request, version, None);
            end(env, &request, output);
        } else if self.mode == Mode::StaleReads && only_reads(&request) {
            env.ok(&request, &self.disk.data.clone().execute(&request));
        } else {
            let has_snapshots = matches!(self.mode, Mode::Snapshots | Mode::LastWriteWins);
            let found = has_snapshots.then(|| self.disk.data.clone().execute(&request));
            env.send(ReplicaId(0), Message::Forward(request, version, found));
        }
    }

    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Message) {
        match message {
            Message::Forward(request, snapshot, found) => {
                let output = self.commit(&request, snapshot, found);
                env.send(from, Message::Done(request, output, self.disk.data.clone()));
            }
            Message::Done(request, output, data) => {
                self.adopt(data);
                end(env, &request, output);
            }
            Message::Copy(data) => self.adopt(data),
        }
    }

    fn timer(&mut self, env: &mut Env<'_, Self>, timer: TimerId) {
        env.set_timer(timer, 200 * MILLISECOND);
        env.broadcast(&Message::Copy(self.disk.data.clone()));
    }
}
