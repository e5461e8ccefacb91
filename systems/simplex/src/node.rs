//! The application around Simplex: it builds, checks, fetches and executes blocks, and reports what the library tells it.

use std::num::NonZeroU32;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use commonware_consensus::simplex::types::{Activity, Attributable, Context, Viewable};
use commonware_consensus::simplex::{Config, Engine};
use commonware_consensus::{Automaton, Relay, Reporter};
use commonware_cryptography::sha256::Digest;
use commonware_p2p::Recipients;
use commonware_runtime::Signaler;
use commonware_utils::array::U64;
use futures::channel::{mpsc, oneshot};
use vopr::async_host::{Library, Start, random, spawn, time};
use vopr::bft::Stage;
use vopr::host::chain::Chain;
use vopr::host::machine::Machine;
use vopr::{
    DerivedLies, Feature, MessageKind, Observation, Profile, REPLICAS_MAX, ReplicaId, ReplicaSet, Request, Terms,
};

use crate::keys::{Key, Validators};
use crate::message::{Link, Message, RESOLVER, VOTER, Votes, digest, id};
use crate::runtime::{Inbox, Outbox, Runtime};
use crate::storage::{Record, Store};

/// The id of the root of the tree.
const GENESIS: u64 = 0;

#[derive(Clone)]
pub struct Node {
    runtime: Runtime,
    /// How long it takes to build a block, and to ask for one again.
    pause: Duration,
    channels: [mpsc::UnboundedSender<(U64, Bytes)>; 2],
    state: Arc<Mutex<State>>,
}

struct State {
    chain: Chain,
    /// The view of the last executed block, and the view and the id of the last finalized one.
    executed: u64,
    finalized: (u64, u64),
    /// The proposal whose block is missing, and who waits for the verdict.
    verifying: Option<(Context<Digest>, u64, oneshot::Sender<bool>)>,
    /// The last view that a certificate has ended.
    ended: u64,
}

impl Node {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("a panic ends the run")
    }

    fn block(&self, id: u64) -> Option<Link> {
        self.runtime.store.stored().blocks.get(&id).cloned()
    }

    /// Judges the proposal that waits. Returns the id of its block if that is missing.
    fn judge(&self) -> Option<u64> {
        let mut state = self.state();
        let wanted = state.verifying.as_ref().filter(|it| !it.2.is_canceled())?.1;
        let Some(link) = self.block(wanted) else { return Some(wanted) };
        let (Context { view, parent }, _, verdict) = state.verifying.take()?;
        let _ = verdict.send((link.view, link.parent) == (view, id(parent.1)) && link.block.is_valid(view));
        None
    }

    /// Executes the finalized block after its ancestors. Returns the id of one that is missing.
    fn execute(&self) -> Option<u64> {
        let mut state = self.state();
        let (mut next, mut links) = (state.finalized.1, Vec::new());
        while next != GENESIS {
            let Some(link) = self.block(next) else { return Some(next) };
            if link.view <= state.executed {
                break;
            }
            next = link.parent;
            links.push(link);
        }
        for link in links.iter().rev() {
            state.chain.execute(&mut self.runtime.port.clone(), &link.block);
            state.executed = link.view;
        }
        None
    }

    fn fetch(&self) {
        for id in [self.judge(), self.execute()].into_iter().flatten() {
            self.runtime.send(Recipients::All, Message::BlockRequest { id });
        }
    }

    fn certified(&self, votes: &Votes, stage: Stage) {
        let ((vote, signers), port) = (votes.reported(stage), &self.runtime.port);
        port.observe(Observation::Certified { vote, signers });
        if vote.height > self.state().ended {
            self.state().ended = vote.height;
            let proposer = ReplicaId(((vote.height + 1) % u64::from(self.runtime.replicas)) as u8);
            port.observe(Observation::RoundStarted { height: vote.height + 1, round: 0, proposer });
        }
    }

    fn accused(&self, evidence: &(impl Attributable + Viewable)) {
        // The library reports a conflict where it drops the later vote, even if a certificate needs that vote.
        vopr::properties::suspect("a validator drops a vote that conflicts with an earlier one");
        let culprit = ReplicaId(evidence.signer() as u8);
        self.runtime.port.observe(Observation::Accused { culprit, height: evidence.view() });
    }
}

impl Automaton for Node {
    type Context = Context<Digest>;
    type Digest = Digest;

    async fn genesis(&mut self) -> Digest {
        digest(GENESIS)
    }

    async fn propose(&mut self, Context { view, parent }: Context<Digest>) -> oneshot::Receiver<Digest> {
        let ((built, receiver), node) = (oneshot::channel(), self.clone());
        spawn(async move {
            time::sleep(node.pause).await;
            let link = Link { view, parent: id(parent.1), block: Arc::new(node.state().chain.build(view, random())) };
            let _ = built.send(digest(link.id()));
            // The library's sync before its vote covers a block, too.
            drop(node.runtime.store.write(Record::Block(link)));
        });
        receiver
    }

    async fn verify(&mut self, context: Context<Digest>, block: Digest) -> oneshot::Receiver<bool> {
        let (verdict, receiver) = oneshot::channel();
        self.state().verifying = Some((context, id(block), verdict));
        self.judge();
        receiver
    }
}

impl Relay for Node {
    type Digest = Digest;

    async fn broadcast(&mut self, block: Digest) {
        self.runtime.send(Recipients::All, Message::Block(self.block(id(block)).expect("it was built here")));
    }
}

impl Reporter for Node {
    type Activity = Activity<U64, Digest>;

    async fn report(&mut self, activity: Self::Activity) {
        match activity {
            Activity::Notarize(_) | Activity::Nullify(_) | Activity::Finalize(_) => {}
            Activity::Notarization(it) => self.certified(&Votes::of(&it.proposal, &it.signatures), Stage::Prevote),
            Activity::Nullification(it) => self.certified(&Votes::nil(it.view, &it.signatures), Stage::Precommit),
            Activity::Finalization(it) => {
                let (votes, view, block) =
                    (Votes::of(&it.proposal, &it.signatures), it.view(), id(it.proposal.payload));
                self.certified(&votes, Stage::Precommit);
                let valid = self.block(block).is_none_or(|link| link.block.is_valid(view));
                self.runtime.port.observe(Observation::Decided { vote: votes.reported(Stage::Precommit).0, valid });
                let last = self.state().finalized.max((view, block));
                self.state().finalized = last;
                self.execute();
            }
            Activity::ConflictingNotarize(it) => self.accused(&it),
            Activity::ConflictingFinalize(it) => self.accused(&it),
            Activity::NullifyFinalize(it) => self.accused(&it),
        }
    }
}

impl Library for Node {
    type Message = Message;

    const NAME: &'static str = "simplex";
    const VERSION: &'static str = env!("CARGO_PKG_VERSION");
    // Hermetic, since the library iterates over hash maps.
    const PROFILE: Profile = Profile::BFT.with(&[Feature::Forwarding, Feature::Hermetic]).in_terms(
        Terms::BFT
            .message(MessageKind::Prepare, "Block")
            .message(MessageKind::PrepareOk, "Notarize")
            .message(MessageKind::Commit, "Finalize")
            .message(MessageKind::DoViewChange, "Notarization")
            .message(MessageKind::StartViewChange, "Finalization"),
    );
    const DERIVED_LIES: Option<DerivedLies<Message>> = Some(DerivedLies::new().signed(Message::sign_as));

    async fn start(Start { id, cluster, records, port, .. }: Start<Message>) -> Self {
        port.observe(Observation::Recovered { view: 0, last_normal: 0, op: 0 });
        let store = Store::load(port.clone(), &records);
        let runtime = Runtime { id, replicas: cluster.replicas, port, store, stop: Arc::new(Signaler::new()) };
        let [(to_voter, voter), (to_resolver, resolver)] = [mpsc::unbounded(), mpsc::unbounded()];
        let chain = Chain::new(id, Machine::new(cluster.sessions_max, None));
        let state = State { chain, executed: 0, finalized: (0, GENESIS), verifying: None, ended: 0 };
        let [pause, timeout] = [cluster.heartbeat, cluster.view_change_timeout].map(Duration::from_nanos);
        let node = Node { runtime, pause, channels: [to_voter, to_resolver], state: Arc::new(Mutex::new(state)) };
        let config = Config {
            crypto: Key(id.0.into()),
            automaton: node.clone(),
            relay: node.clone(),
            reporter: node.clone(),
            supervisor: Validators::new(cluster.replicas),
            partition: String::new(),
            compression: None,
            mailbox_size: 1024,
            namespace: Vec::new(),
            replay_concurrency: 1,
            replay_buffer: 1024,
            write_buffer: 1024,
            leader_timeout: timeout,
            notarization_timeout: timeout * 3 / 2,
            nullify_retry: timeout,
            activity_timeout: 10,
            max_participants: REPLICAS_MAX,
            skip_timeout: 5,
            fetch_timeout: timeout,
            max_fetch_count: 32,
            fetch_rate_per_peer: governor::Quota::per_second(NonZeroU32::new(100).expect("not 0")),
            fetch_concurrent: 2,
        };
        let ends = |channel, inbox| (Outbox(node.runtime.clone(), channel), Inbox(inbox));
        Engine::new(node.runtime.clone(), config).start(ends(VOTER, voter), ends(RESOLVER, resolver));
        let fetcher = node.clone();
        spawn(async move {
            loop {
                time::sleep(pause).await;
                fetcher.fetch();
            }
        });
        node
    }

    async fn serve(self, from: ReplicaId, message: Message) -> Option<Message> {
        let sender = U64::new(from.0.into());
        match message {
            Message::Command(command) => drop(self.state().chain.admit(command)),
            Message::BlockRequest { id } => {
                drop(self.runtime.send(Recipients::One(sender), Message::Block(self.block(id)?)))
            }
            Message::Block(link) if self.block(link.id()).is_none() => {
                drop(self.runtime.store.write(Record::Block(link)));
                self.fetch();
            }
            mut message => {
                for (vote, signers) in message.votes().map(|(stage, votes)| votes.reported(stage)) {
                    self.runtime.port.observe(Observation::Received { vote, signers });
                }
                let (channel, bytes) = message.encode()?;
                self.channels[channel].unbounded_send((sender, bytes)).expect("the library's actors never end");
            }
        }
        None
    }

    async fn request(mut self, request: Request) {
        let command = self.state.lock().expect("a panic ends the run").chain.request(&mut self.runtime.port, &request);
        if let Some(command) = command {
            self.runtime.send(Recipients::All, Message::Command(command));
        }
    }

    async fn reconfigure(self, _: ReplicaSet) {}

    fn kind(message: &Message) -> MessageKind {
        message.kind()
    }
}
