//! A black box whose operations are numbers, by the trait `vopr::Workload`.
//!
//! Replica 0 leads. It appends each request to its log, copies the log to the followers, and executes what a majority holds.

use std::collections::BTreeMap;

use vopr::{
    Bug, ClientId, ClusterSpec, Code, Env, MILLISECOND, Operation, OperationKind, OwnWorkload, Profile, ReplicaId,
    Request, System, TimerId, Workload,
};

const READ: Code = Code(*b"read");
const WRITE: Code = Code(*b"save");

/// What clients ask for, and the simplest code that gives the right answers.
#[derive(Clone, Debug, Default)]
pub struct Model(BTreeMap<u16, u64>);

impl Workload for Model {
    const INDEPENDENT_KEYS: bool = true;

    fn operation(_: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind {
        let (code, value) = if below(2) == 0 { (READ, 0) } else { (WRITE, 1 + below(999)) };
        OperationKind::Own { code, key: below(3) as u16, value }
    }

    fn execute(&mut self, operation: &OperationKind) -> u64 {
        let OperationKind::Own { code, key, value } = *operation else { return 0 };
        if code == WRITE {
            self.0.insert(key, value);
        }
        self.0.get(&key).copied().unwrap_or(0)
    }
}

/// A message between replicas.
#[derive(Clone)]
pub enum Message {
    /// Where the entries start in the leader's log, the entries, and how much of the log is committed.
    Append(usize, Vec<Request>, usize),
    /// The length of a follower's log.
    Holds(usize),
}

/// A replica.
#[derive(Default)]
pub struct Replica {
    leads: bool,
    log: Vec<Request>,
    /// The length of each replica's log, as far as the leader knows.
    held: Vec<usize>,
    store: Model,
    /// The answer to each executed entry.
    answers: Vec<u64>,
    stale_reads: bool,
}

impl Replica {
    fn replicate(&mut self, env: &mut Env<'_, Self>) {
        for (to, &start) in (0..).zip(&self.held).skip(1) {
            env.send(ReplicaId(to), Message::Append(start, self.log[start..].to_vec(), self.answers.len()));
        }
        self.commit(env);
    }

    fn commit(&mut self, env: &mut Env<'_, Self>) {
        self.held[0] = self.log.len();
        let mut held = self.held.clone();
        held.sort_unstable();
        self.execute(env, held[(held.len() - 1) / 2]);
    }

    fn execute(&mut self, env: &mut Env<'_, Self>, commit: usize) {
        for request in self.log.iter().take(commit).skip(self.answers.len()) {
            let answer = Operation::decode(&request.payload).map_or(0, |operation| self.store.execute(&operation.kind));
            self.answers.push(answer);
            if self.leads {
                env.answer(request, answer);
            }
        }
    }
}

impl System for Replica {
    type Message = Message;
    /// What survives a crash: the log.
    type Durable = Vec<Request>;

    const NAME: &'static str = env!("CARGO_PKG_NAME");
    const VERSION: &'static str = env!("CARGO_PKG_VERSION");
    const PROFILE: Profile = Profile::BLACK_BOX;
    const WORKLOAD: Option<OwnWorkload> = Some(OwnWorkload::of::<Model>());
    const BUGS: &'static [Bug] = &[Bug {
        name: "stale-reads",
        breaks: "a follower answers reads from its own store",
        caught_by: &["linearizability"],
        origin: "a classic mistake",
        target: "gray_network",
        scenarios: &["swizzle_clogging"],
    }];

    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, log: Vec<Request>) -> Self {
        env.set_timer(TimerId(0), 0);
        let held = vec![0; spec.cluster.replicas.into()];
        Replica { leads: id.0 == 0, log, held, stale_reads: spec.bugs.has(0), ..Replica::default() }
    }

    fn crash(self) -> Vec<Request> {
        self.log
    }

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        if !self.leads {
            let operation = Operation::decode(&request.payload).filter(|_| self.stale_reads);
            if let Some(read @ OperationKind::Own { code: READ, .. }) = operation.map(|operation| operation.kind) {
                env.answer(&request, self.store.execute(&read));
            }
            return;
        }
        // Clients repeat a request until it is answered, and it must take effect once.
        let Some(place) = self.log.iter().rposition(|logged| *logged == request) else {
            self.log.push(request);
            return self.replicate(env);
        };
        if let Some(answer) = self.answers.get(place) {
            env.answer(&request, *answer);
        }
    }

    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Message) {
        match message {
            Message::Append(start, entries, commit) => {
                self.log.extend(entries.into_iter().skip(self.log.len() - start));
                env.send(from, Message::Holds(self.log.len()));
                self.execute(env, commit);
            }
            Message::Holds(length) => {
                self.held[from.index()] = self.held[from.index()].max(length);
                self.commit(env);
            }
        }
    }

    fn timer(&mut self, env: &mut Env<'_, Self>, timer: TimerId) {
        if self.leads {
            env.set_timer(timer, 50 * MILLISECOND);
            self.replicate(env);
        }
    }
}

fn main() -> std::process::ExitCode {
    vopr::main_with::<Replica>()
}
