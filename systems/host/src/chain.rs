//! The application of BFT consensus: a pool of commands, blocks of them, the state machine, and what stands in for signatures.

use serde::{Deserialize, Serialize};
use sim::base::random::prf;
use sim::{Env, Observation, ReplicaId, Request, System};

use crate::machine::{self, Asked, Machine, Said};

/// The most commands in a valid block.
const COMMANDS_MAX: usize = 64;

/// A keyed hash in the place of a signature. That suffices, since a liar gets no key but its own, and does no cryptanalysis.
pub fn sign(key: &[u8; 32], words: impl IntoIterator<Item = u64>) -> u64 {
    let key = u64::from_le_bytes(*key.first_chunk().expect("32 bytes"));
    words.into_iter().fold(0, |hash, word| prf(key, hash, word, 0))
}

/// The hash of some bytes.
pub fn hash(bytes: &[u8]) -> u64 {
    let word = |chunk: &[u8]| chunk.iter().fold(1, |word, byte| word << 8 | u64::from(*byte));
    sign(&[0; 32], bytes.chunks(7).map(word))
}

/// The request of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Command {
    bytes: Vec<u8>,
    /// It stands for the client's signature: no liar renews it.
    seal: u64,
}

impl Command {
    fn is_authentic(&self) -> bool {
        !self.bytes.is_empty() && hash(&self.bytes) == self.seal
    }
}

/// The value of a height.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Block {
    height: u64,
    /// Tells apart blocks with the same commands, as a timestamp would.
    nonce: u32,
    commands: Vec<Command>,
}

impl Block {
    /// Its hash.
    pub fn id(&self) -> u64 {
        let commands = self.commands.iter().flat_map(|command| [hash(&command.bytes), command.seal]);
        sign(&[0; 32], [self.height, self.nonce.into()].into_iter().chain(commands))
    }

    /// Whether it may be decided at this height.
    pub fn is_valid(&self, height: u64) -> bool {
        self.height == height && self.commands.len() <= COMMANDS_MAX && self.commands.iter().all(Command::is_authentic)
    }

    /// Its approximate size in bytes.
    pub fn size(&self) -> u64 {
        12 + self.commands.iter().map(|command| 8 + command.bytes.len() as u64).sum::<u64>()
    }
}

/// Where a [`Chain`] reports and replies: an `Env`, or the `Port` of an async library.
pub trait Outlet {
    /// Reports an observation.
    fn observe(&mut self, what: Observation);
    /// Replies to a client, which sends its next request to this replica.
    fn tell(&mut self, next: ReplicaId, asked: Asked, said: Said);
}

impl<S: System> Outlet for Env<'_, S> {
    fn observe(&mut self, what: Observation) {
        Env::observe(self, what);
    }

    fn tell(&mut self, next: ReplicaId, asked: Asked, said: Said) {
        machine::tell(self, next.0.into(), asked, said);
    }
}

/// The application of one replica.
#[derive(Clone, Debug)]
pub struct Chain {
    id: ReplicaId,
    machine: Machine,
    /// The commands that wait for a block, oldest first.
    pool: Vec<Command>,
    /// The requests that clients have sent to this replica.
    waiting: Vec<Asked>,
    /// The hash of all executed blocks.
    tip: u64,
}

impl Chain {
    /// An application without any block.
    pub fn new(id: ReplicaId, machine: Machine) -> Self {
        Chain { id, machine, pool: Vec::new(), waiting: Vec::new(), tip: 0 }
    }

    /// Answers a request, or else returns it for the other replicas if it is new here.
    pub fn request(&mut self, env: &mut impl Outlet, request: &Request) -> Option<Command> {
        let (asked, bytes) = ((request.client, request.session, request.number), machine::command(request));
        if let Some(said) = self.machine.answer(asked) {
            env.tell(self.id, asked, said);
            return None;
        }
        if !self.waiting.contains(&asked) {
            self.waiting.push(asked);
        }
        let command = Command { seal: hash(&bytes), bytes };
        self.admit(command.clone()).then_some(command)
    }

    /// Puts a command into the pool. Returns whether it is authentic and new.
    pub fn admit(&mut self, command: Command) -> bool {
        let is_open = self.machine.answer(machine::asked(&command.bytes)).is_none();
        let is_new = is_open && command.is_authentic() && !self.pool.contains(&command);
        self.pool.extend(is_new.then_some(command));
        is_new
    }

    /// A new block. `random` is any number.
    pub fn build(&self, height: u64, random: u64) -> Block {
        Block { height, nonce: random as u32 / 2, commands: self.pool.iter().take(COMMANDS_MAX).cloned().collect() }
    }

    /// Executes the next block, reports each command as `Committed` and `Executed`, and answers the clients.
    pub fn execute(&mut self, env: &mut impl Outlet, block: &Block) {
        self.tip = sign(&[0; 32], [self.tip, block.id()]);
        for command in block.commands.iter().filter(|command| command.is_authentic()) {
            let (op, asked) = (self.machine.executed() + 1, machine::asked(&command.bytes));
            env.observe(Observation::Committed { op, entry: u128::from(self.tip) << 64 | u128::from(command.seal) });
            self.machine.execute(op, &command.bytes).for_each(|report| env.observe(report));
            self.pool.retain(|other| other.seal != command.seal);
            if let Some((place, said)) = self.waiting.iter().position(|it| *it == asked).zip(self.machine.answer(asked))
            {
                self.waiting.remove(place);
                env.tell(self.id, asked, said);
            }
        }
    }
}
