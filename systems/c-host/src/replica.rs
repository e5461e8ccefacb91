//! A replica whose code is behind `vopr.h`: starts it from the disk, calls it for one event after the other, and carries out what
//! it asks for.
//!
//! Records are written in groups: those that the code writes during a sync wait for the next one.

use std::collections::VecDeque;
use std::marker::PhantomData;

use host::Offers;
use host::disk::{Disk, Progress};
use host::machine::{command, tell};
use sim::config::spec::Cluster;
use sim::observers::mark::Phase;
use sim::protocol::observation::Fault;
use sim::{
    AdminCommand, Bug, BugSet, Case, ClusterSpec, Env, IoId, IoResult, Mark, MessageKind, Observation, Part, Profile,
    RejectReason, ReplicaId, ReplicaSet, Request, System, TimerId,
};

use crate::Code;
use crate::abi::{Clock, Functions, Instance, Start};
use crate::effects::{Act, Effects, Message, Record};

/// Code as a system under test.
pub struct Replica<C: Code> {
    code: PhantomData<C>,
    cluster: Cluster,
    id: ReplicaId,
    bugs: BugSet,
    disk: Disk,
    /// `None` while the log is read from the disk.
    instance: Option<Instance>,
    effects: Effects,
    /// The code waits until all records are durable.
    waits: bool,
    /// The numbers of the records that the pending sync makes durable.
    writing: Vec<u64>,
    /// The records for the next sync.
    written: Vec<Record>,
    inbox: VecDeque<Input>,
}

/// An event that waits until the code can be called.
enum Input {
    Message(ReplicaId, Message),
    Request(Request),
    Timer(TimerId),
    Written(u64),
    Failed(u64),
    Reconfigure(ReplicaSet),
    Transfer(ReplicaId),
}

impl<C: Code> Replica<C> {
    /// What the code does beside replicating a log.
    fn offers() -> Offers {
        C::functions().map_or_default(Functions::offers)
    }

    fn enqueue(&mut self, env: &mut Env<'_, Self>, input: Input) {
        if self.instance.is_some() {
            self.inbox.push_back(input);
            self.run_until_blocked(env);
        }
    }

    fn run_until_blocked(&mut self, env: &mut Env<'_, Self>) {
        loop {
            self.carry_out(env);
            if self.waits {
                return;
            }
            let Some(input) = self.inbox.pop_front() else { return };
            self.call(env, input);
        }
    }

    fn call(&mut self, env: &mut Env<'_, Self>, input: Input) {
        let Some(instance) = &self.instance else { return };
        let effects = &mut self.effects;
        if let Input::Request(Request { client, session, number, .. }) = input
            && let asked = (client, session, number)
            && let Some(said) = effects.machine.answer(asked)
        {
            if let Some(view) = effects.leads() {
                tell(env, view, asked, said);
            }
            return;
        }
        let mut clock = Clock { now: env.monotonic(), random: &mut || env.random() };
        match input {
            Input::Message(from, message) => instance.message(effects, &mut clock, from, &message.bytes),
            Input::Request(request) => instance.request(effects, &mut clock, &command(&request)),
            Input::Timer(timer) => instance.timer(effects, &mut clock, timer),
            Input::Written(token) => instance.written(effects, &mut clock, token),
            Input::Failed(token) => instance.failed(effects, &mut clock, token),
            Input::Reconfigure(members) => instance.reconfigure(effects, &mut clock, members),
            Input::Transfer(to) => instance.transfer(effects, &mut clock, to),
        }
    }

    fn carry_out(&mut self, env: &mut Env<'_, Self>) {
        while !self.waits
            && let Some(act) = self.effects.acts.pop_front()
        {
            match act {
                Act::Observe(what) => env.observe(what),
                Act::Send(to, message) => env.send(to, message),
                Act::Tell(view, asked, said) => tell(env, view, asked, said),
                Act::SetTimer(timer, span) => env.set_timer(timer, span),
                Act::Write(record) => self.written.push(record),
                Act::Sync => self.waits = self.disk.is_busy() || !self.written.is_empty(),
            }
        }
        self.write(env);
        if !self.waits
            && let Some(why) = self.effects.panic.take()
        {
            panic!("{why}");
        }
    }

    /// Writes what waits for it, unless a sync is pending.
    fn write(&mut self, env: &mut Env<'_, Self>) {
        if self.disk.is_busy() || self.written.is_empty() {
            return;
        }
        for Record { bytes, replaces, token } in self.written.drain(..) {
            if replaces {
                self.disk.replace(env, &bytes);
            } else {
                self.disk.append(env, &bytes);
            }
            self.writing.push(token);
        }
        self.disk.sync(env);
    }

    fn start(&mut self, env: &mut Env<'_, Self>, records: &[Vec<u8>]) {
        let functions = C::functions().expect("code to run");
        let start = Start { id: self.id, cluster: &self.cluster, bugs: self.bugs, records };
        let mut clock = Clock { now: env.monotonic(), random: &mut || env.random() };
        self.instance = Some(Instance::boot(functions, &mut self.effects, &mut clock, &start));
        self.run_until_blocked(env);
    }
}

impl<C: Code> System for Replica<C> {
    type Message = Message;
    type Durable = ();

    const NAME: &'static str = C::NAME;
    const VERSION: &'static str = C::VERSION;
    /// Its features are known only when the code is loaded.
    const PROFILE: Profile = Profile::UNDECLARED.with(C::FEATURES).in_terms(C::TERMS);
    const BUGS: &'static [Bug] = C::BUGS;
    const EXEMPT: &'static [(&'static str, &'static str)] = C::EXEMPT;
    /// Code without the function for it ignores that.
    const FAULTS: &'static [Fault] = &[Fault::Transfer];

    fn lacks(part: Part) -> Option<&'static str> {
        Self::offers().lacks(part)
    }

    fn not_applicable(case: &Case) -> Option<&'static str> {
        host::not_applicable(Self::offers(), case)
    }

    fn shows(mark: Mark) -> Option<Mark> {
        // A change need not have a joint phase, and is committed too soon for a message to be lost meanwhile.
        // Code in C need not forward requests, since clients find the leader by themselves.
        let not_guaranteed = [Mark::CommittedIn(Phase::Joint), Mark::CutWhileJoint, Mark::Forwarded];
        host::shows(mark).filter(|mark| !not_guaranteed.contains(mark))
    }

    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, (): ()) -> Self {
        Replica {
            code: PhantomData,
            cluster: spec.cluster.clone(),
            id,
            bugs: spec.bugs,
            disk: Disk::open(env, spec.cluster.checkpoint_interval > 0),
            instance: None,
            effects: Effects::new(id, &spec.cluster),
            waits: false,
            writing: Vec::new(),
            written: Vec::new(),
            inbox: VecDeque::new(),
        }
    }

    fn crash(self) {}

    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Message) {
        self.enqueue(env, Input::Message(from, message));
    }

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        self.enqueue(env, Input::Request(request));
    }

    fn admin(&mut self, env: &mut Env<'_, Self>, command: AdminCommand) {
        let members = match command {
            AdminCommand::Reconfigure { members } => members,
            AdminCommand::Transfer { to } => return self.enqueue(env, Input::Transfer(to)),
        };
        let known = members.without(ReplicaSet::first(self.cluster.replicas)).is_empty();
        if Self::offers().membership && known && !members.is_empty() {
            self.enqueue(env, Input::Reconfigure(members));
        } else {
            env.observe(Observation::ReconfigurationRefused { members, why: RejectReason::BadCommand });
        }
    }

    fn timer(&mut self, env: &mut Env<'_, Self>, timer: TimerId) {
        self.enqueue(env, Input::Timer(timer));
    }

    fn disk_done(&mut self, env: &mut Env<'_, Self>, io: IoId, result: IoResult<'_>) {
        match self.disk.done(env, io, &result) {
            Some(Progress::Pending) if result == IoResult::Failed && self.instance.is_some() => {
                self.inbox.extend(self.writing.iter().copied().filter(|token| *token != 0).map(Input::Failed));
                self.run_until_blocked(env);
            }
            None | Some(Progress::Pending) => {}
            Some(Progress::Loaded(records)) => self.start(env, &records),
            Some(Progress::Synced) => {
                self.inbox.extend(self.writing.drain(..).filter(|token| *token != 0).map(Input::Written));
                self.write(env);
                self.waits &= self.disk.is_busy();
                self.run_until_blocked(env);
            }
        }
    }

    fn kind(message: &Message) -> MessageKind {
        message.kind
    }

    fn size(message: &Message) -> u64 {
        message.bytes.len() as u64
    }
}
