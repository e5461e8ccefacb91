//! A replica: the core's log and its replay as in malachite's engine, and an application that stores blocks and decisions.
//!
//! It handles one input at a time, and everything waits while the log is synced. The application proposes the same block again after a
//! restart, and passes on the stored blocks of a round when that begins, as the engine's documentation demands.

mod catch_up;
mod duties;
mod timers;

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use vopr::bft::{Stage, Vote};
use vopr::host::chain::{Block, Chain};
use vopr::host::disk::{Disk, Progress};
use vopr::host::machine::Machine;
use vopr::properties::{always_or_unreachable, suspect};
use vopr::{
    Bug, Cluster, ClusterSpec, DerivedLies, Env, Feature, IoId, IoResult, MessageKind, Observation, Profile, ReplicaId,
    ReplicaSet, Request, System, TimerId,
};

use crate::bugs::{BUGS, Planted};
use crate::consensus::{Consensus, Input, Judged, Output, Outputs, QUEUED_MAX, Setup, Wait, proposer};
use crate::message::{Decision, Message, Proposal, Signature, Statement};
use catch_up::CatchUp;
use duties::Duties;
use timers::{Timer, Timers};

/// A record on the disk.
#[derive(Serialize, Deserialize)]
enum Record {
    /// An entry of the core's log, with its height.
    Log(u64, Input),
    Block(Proposal),
    Decision(Decision),
    /// A liar has forgotten its log.
    Forgotten,
}

/// What waits until the core is free.
enum Event {
    Message(ReplicaId, Message),
    Input(Input),
    /// The next height begins.
    Start,
}

/// A replica with this consensus core.
pub struct Replica<C> {
    setup: Setup,
    cluster: Cluster,
    disk: Disk,
    /// Whether a record is not synced.
    is_dirty: bool,
    /// `None` while the disk is read.
    core: Option<C>,
    duties: Duties,
    height: u64,
    inbox: VecDeque<Event>,
    outputs: Outputs,
    timers: Timers,
    catch_up: CatchUp,
    chain: Chain,
    /// The blocks of this height and the next.
    blocks: Vec<Proposal>,
    /// The decision of each height, and how many of them are executed.
    decisions: Vec<Decision>,
    executed: usize,
}

impl<C: Consensus> Replica<C> {
    fn load(&mut self, env: &mut Env<'_, Self>, records: &[Vec<u8>]) {
        let mut log = Vec::new();
        for record in records {
            match postcard::from_bytes(record).expect("a record of this program") {
                Record::Log(height, input) => log.push((height, input)),
                Record::Forgotten => log.clear(),
                Record::Block(block) => self.blocks.push(block),
                Record::Decision(decision) => self.decisions.push(decision),
            }
        }
        env.observe(Observation::Recovered { view: 0, last_normal: 0, op: 0 });
        self.execute(env);
        let next = self.executed as u64 + 1;
        self.start(env, log.into_iter().filter(|(height, _)| *height == next).map(|(_, input)| input).collect());
        self.timers.start(Timer::Status, env.monotonic(), &self.cluster);
    }

    fn execute(&mut self, env: &mut Env<'_, Self>) {
        for decision in &self.decisions[self.executed..] {
            self.chain.execute(env, &decision.block);
        }
        self.executed = self.decisions.len();
    }

    fn start(&mut self, env: &mut Env<'_, Self>, log: Vec<Input>) {
        let height = self.executed as u64 + 1;
        self.height = height;
        self.blocks.retain(|block| block.height >= height);
        let weights = [height, height + 1].map(|height| env.weights(height));
        let core = self.core.get_or_insert_with(|| C::new(self.setup.clone(), height, weights[0]));
        self.duties.start(height, self.setup.told(weights[0]));
        for input in &log {
            self.duties.gets(input);
        }
        core.start(height, weights, log, &mut self.outputs);
        self.duties.judge(self.outputs.iter());
        self.ask(env);
    }

    fn ask(&mut self, env: &mut Env<'_, Self>) {
        for (peer, height) in self.catch_up.ask(self.height, self.setup.parallel_requests, env.random()) {
            env.send(peer, Message::DecisionRequest { height });
        }
    }

    fn write(&mut self, env: &mut Env<'_, Self>, record: &Record) {
        self.disk.append(env, &postcard::to_vec(record).expect("a record has a length"));
        self.is_dirty = true;
    }

    /// Goes on until there is nothing to do, or the disk is busy.
    fn run(&mut self, env: &mut Env<'_, Self>) {
        while !self.disk.is_busy() {
            if let Some(output) = self.outputs.pop_front() {
                self.carry_out(env, output);
            } else if let Some(event) = self.inbox.pop_front() {
                match event {
                    Event::Message(from, message) => self.receive(env, from, message),
                    Event::Input(input) => self.feed(input),
                    Event::Start if self.height == self.executed as u64 => self.start(env, Vec::new()),
                    Event::Start => {}
                }
            } else if let Some(timer) = self.timers.take_due(env.monotonic()) {
                self.expired(env, timer);
            } else {
                let deadline = self.timers.deadline().expect("the timer for the status always runs");
                return env.set_timer(TimerId(0), deadline - env.monotonic());
            }
        }
    }

    /// No output waits, so all that wait afterwards are those of this input.
    fn feed(&mut self, input: Input) {
        let core = self.core.as_mut().expect("the disk is read");
        let flooded = self.duties.flooded(&input);
        self.duties.gets(&input);
        match input {
            Input::Judged(it) if !it.is_valid && Planted::RejectionWithheld.is_in(self.setup.bugs) => {}
            input => core.handle(input, &mut self.outputs),
        }
        self.duties.judge(self.outputs.iter());
        if let Some(height) = flooded {
            let kept = core.queued(height);
            always_or_unreachable!(kept <= QUEUED_MAX, "a flood of votes for a later height is dropped", height, kept);
        }
    }

    fn receive(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Message) {
        match message {
            Message::Command(command) => drop(self.chain.admit(command)),
            Message::Status { .. } if Planted::NoCatchingUp.is_in(self.setup.bugs) => {}
            Message::Status { height } => self.catch_up.told(from, height),
            Message::DecisionRequest { height } => {
                if let Some(decision) = self.decisions[..self.executed].get((height as usize).wrapping_sub(1)) {
                    let message = self.released(env, Message::Decision(decision.clone()));
                    env.send(from, message);
                }
            }
            Message::Block(block) => self.receive_block(env, block),
            Message::Decision(it) if !self.catch_up.is_answer(from, it.certificate.height) => {}
            Message::Proposal(it) if !self.setup.has_parts && !self.setup.accepts(&it.block, it.height) => {}
            mut message => {
                message.each_vote(|statement, signature| {
                    if statement.is_signed(&self.setup.keys, *signature) {
                        env.observe(Observation::Received {
                            vote: statement.0,
                            signers: ReplicaSet(1 << signature.signer),
                        });
                    }
                });
                self.feed(Input::Message(message));
            }
        }
    }

    fn receive_block(&mut self, env: &mut Env<'_, Self>, block: Proposal) {
        let is_authentic = self.setup.has_parts
            && (self.height..=self.height + 1).contains(&block.height)
            && proposer(env.weights(block.height), block.height, block.round).0 == block.signature.signer
            && block.of_block().is_signed(&self.setup.keys, block.signature);
        if is_authentic {
            if block.height == self.height {
                self.inbox.push_back(Event::Input(judged(&self.setup, &block)));
            }
            self.keep(env, block);
        }
    }

    fn keep(&mut self, env: &mut Env<'_, Self>, block: Proposal) {
        if !self.blocks.contains(&block) {
            self.write(env, &Record::Block(block.clone()));
            self.blocks.push(block);
        }
    }

    /// Stores a block as the replica's own for a round, and sends it.
    fn stream(&mut self, env: &mut Env<'_, Self>, round: u32, valid_round: Option<u32>, block: Arc<Block>) {
        let signature = Signature { signer: self.setup.id.0, mac: 0 };
        let mut own = Proposal { height: self.height, round, valid_round, block, signature };
        own.signature.mac = own.of_block().mac(&self.setup.keys[self.setup.id.index()]);
        self.keep(env, own.clone());
        if self.setup.has_parts {
            self.outputs.extend([Output::Flush, Output::Publish(Message::Block(own))]);
        }
    }

    fn expired(&mut self, env: &mut Env<'_, Self>, timer: Timer) {
        match timer {
            Timer::Core(wait, round) => self.feed(Input::Timeout(wait, round)),
            Timer::Built(height, round) if height == self.height => {
                let stored = self.blocks.iter().find(|it| (it.height, it.round) == (height, round));
                let block =
                    stored.map_or_else(|| Arc::new(self.chain.build(height, env.random())), |it| it.block.clone());
                self.feed(Input::Built(height, round, block.clone()));
                self.stream(env, round, None, block);
            }
            Timer::Built(..) => {}
            Timer::Status => {
                self.timers.start(timer, env.monotonic(), &self.cluster);
                env.broadcast(&Message::Status { height: self.executed as u64 });
                self.ask(env);
            }
        }
    }

    /// Reports the replica's own signatures in a message that leaves it.
    fn released(&self, env: &mut Env<'_, Self>, mut message: Message) -> Message {
        message.each_vote(|statement, signature| {
            if signature.signer == self.setup.id.0 && statement.is_signed(&self.setup.keys, *signature) {
                env.observe(Observation::Signed { vote: statement.0 });
            }
        });
        message
    }

    /// Whether the message is a certificate with a prevote of this replica that still waits for its sync.
    fn overtakes_own_prevote(&self, message: &Message) -> bool {
        let Message::PrevoteCertificate(certificate) = message else { return false };
        let is_in_certificate = |output: &Output| matches!(output, Output::Publish(Message::Prevote(own)) if certificate.signatures.contains(&own.signature));
        self.is_dirty && self.outputs.iter().any(is_in_certificate)
    }

    /// For a planted bug: a prevote for the block of its round, whatever the core has said.
    fn ignore_lock(&self, message: &mut Message) {
        if let Message::Prevote(vote) = message
            && vote.round > 0
            && let Some(it) = self.blocks.iter().find(|it| (it.height, it.round) == (vote.height, vote.round))
        {
            vote.value = Some(it.block.id());
            let statement = Statement::vote(vote.height, vote.round, Stage::Prevote, vote.value);
            vote.signature.mac = statement.mac(&self.setup.keys[self.setup.id.index()]);
        }
    }

    fn carry_out(&mut self, env: &mut Env<'_, Self>, output: Output) {
        let (height, bugs) = (self.height, self.setup.bugs);
        match output {
            Output::Log(input) => self.write(env, &Record::Log(height, input)),
            Output::Flush => {
                if std::mem::take(&mut self.is_dirty) && !Planted::LogNotSynced.is_in(bugs) {
                    self.disk.sync(env);
                }
            }
            Output::Publish(mut message) => {
                if Planted::LockIgnored.is_in(bugs) {
                    self.ignore_lock(&mut message);
                }
                if self.overtakes_own_prevote(&message) {
                    // Finding 15 in results/findings/malachite.md.
                    suspect("a certificate leaves before the validator's own prevote in it is synced");
                }
                let message = self.released(env, message);
                env.broadcast(&message);
            }
            Output::Observe(Observation::Accused { .. }) if Planted::ProposerAccused.is_in(bugs) => {
                let culprit = proposer(env.weights(height), height, 0);
                env.observe(Observation::Accused { culprit, height });
            }
            Output::Observe(what) => env.observe(what),
            Output::Schedule(Wait::Propose, _) if Planted::ProposerAwaited.is_in(bugs) => {}
            Output::Schedule(wait, round) => {
                self.timers.start(Timer::Core(wait, round), env.monotonic(), &self.cluster);
            }
            Output::Cancel(only) => self.timers.cancel(only),
            Output::Round(round) => {
                let proposer = proposer(env.weights(height), height, round);
                env.observe(Observation::RoundStarted { height, round, proposer });
                let blocks = self.blocks.iter().filter(|it| (it.height, it.round) == (height, round));
                self.inbox.extend(blocks.map(|block| Event::Input(judged(&self.setup, block))));
            }
            Output::Build(round) => self.timers.start(Timer::Built(height, round), env.monotonic(), &self.cluster),
            Output::Restream(round, valid_round, proposer, id) if self.setup.has_parts => {
                let mut stored = self.blocks.iter().filter(|it| it.block.id() == id).cloned();
                if proposer != self.setup.id.0 {
                    self.outputs.extend(stored.map(|block| Output::Publish(Message::Block(block))));
                } else if let Some(stored) = stored.next() {
                    self.stream(env, round, valid_round, stored.block);
                }
            }
            Output::Restream(..) => {}
            Output::Feed(input) => self.inbox.push_back(Event::Input(input)),
            Output::Decide(decision) => self.decide(env, decision),
            Output::Next => {
                self.execute(env);
                self.inbox.push_back(Event::Start);
            }
        }
    }

    fn decide(&mut self, env: &mut Env<'_, Self>, decision: Decision) {
        let Decision { block, certificate } = &decision;
        let vote =
            Vote { height: self.height, round: certificate.round, stage: Stage::Precommit, value: Some(block.id()) };
        env.observe(Observation::Decided { vote, valid: block.is_valid(self.height) });
        if self.height > self.decisions.len() as u64 {
            self.write(env, &Record::Decision(decision.clone()));
            self.decisions.push(decision);
            self.outputs.push_front(Output::Flush);
        }
    }
}

fn judged(setup: &Setup, block: &Proposal) -> Input {
    let Proposal { height, round, valid_round, block, signature } = block.clone();
    let is_valid = setup.accepts(&block, height);
    Input::Judged(Judged { height, round, valid_round, proposer: signature.signer, block, is_valid, is_synced: false })
}

impl<C: Consensus> System for Replica<C> {
    type Message = Message;
    type Durable = ();

    const NAME: &'static str = C::NAME;
    const VERSION: &'static str = C::VERSION;
    const PROFILE: Profile = Profile::BFT.with(&[Feature::TendermintRules, Feature::Weights]).with(&[
        Feature::Disk,
        Feature::Sessions,
        Feature::Forwarding,
    ]);
    const BUGS: &'static [Bug] = BUGS;
    const DERIVED_LIES: Option<DerivedLies<Message>> = Some(DerivedLies::new().signed(Message::sign_as));

    fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, (): ()) -> Self {
        // All replicas need the same mode, and the keys are drawn for each run.
        let [.., requests, mode] = spec.keys[0];
        let (has_parts, parallel_requests) = (!mode.is_multiple_of(4), if requests.is_multiple_of(2) { 5 } else { 1 });
        let setup = Setup { id, keys: spec.keys, has_parts, parallel_requests, bugs: spec.bugs };
        Replica {
            duties: Duties::new(setup.clone()),
            setup,
            cluster: spec.cluster.clone(),
            disk: Disk::open(env, false),
            is_dirty: false,
            core: None,
            height: 0,
            inbox: VecDeque::new(),
            outputs: Outputs::new(),
            timers: Timers::default(),
            catch_up: CatchUp::default(),
            chain: Chain::new(id, Machine::new(spec.cluster.sessions_max, None)),
            blocks: Vec::new(),
            decisions: Vec::new(),
            executed: 0,
        }
    }

    fn crash(self) {
        if self.duties.has_passed_a_decision() {
            // Finding 14 in results/findings/malachite.md.
            suspect("a crash loses the certificate of a peer's decision that has ended a round");
        }
    }

    fn deliver(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, message: Message) {
        self.inbox.push_back(Event::Message(from, message));
        self.run(env);
    }

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        if self.core.is_some()
            && let Some(command) = self.chain.request(env, &request)
        {
            env.broadcast(&Message::Command(command));
        }
    }

    fn timer(&mut self, env: &mut Env<'_, Self>, _: TimerId) {
        self.run(env);
    }

    fn disk_done(&mut self, env: &mut Env<'_, Self>, io: IoId, result: IoResult<'_>) {
        if let Some(Progress::Loaded(records)) = self.disk.done(env, io, &result) {
            self.load(env, &records);
        }
        self.run(env);
    }

    fn forget(&mut self, env: &mut Env<'_, Self>) {
        if self.core.take().is_some() {
            self.write(env, &Record::Forgotten);
            self.duties = Duties::new(self.setup.clone());
            self.outputs.clear();
            self.blocks.clear();
            self.execute(env);
            self.start(env, Vec::new());
            self.run(env);
        }
    }

    fn describe_message(message: &Message) -> Option<String> {
        Some(format!("{message:?}"))
    }

    fn kind(message: &Message) -> MessageKind {
        message.kind()
    }

    fn size(message: &Message) -> u64 {
        message.size()
    }
}
