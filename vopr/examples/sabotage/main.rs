//! Plainly broken systems of one node, for the tests that none of them passes. `--system` chooses the way in which the
//! node is attached. With the argument `vopr::check`, the program calls that function, as a user's test does.

mod replica;
mod scripts;

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use vopr::async_host::{self, Port};
use vopr::history::{Clients, End};
use vopr::host::{self, Act};
use vopr::{MessageKind, Profile, ReplicaId, ReplicaSet, Request, SystemEntry};

use replica::{IDLE, Replica, Store, clients, sabotage};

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
        let mut store = Store::default();
        store.has_restarted = !start.records.is_empty();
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
    scripts::add();
    if std::env::args().nth(1).as_deref() == Some("vopr::check") {
        vopr::check::<Replica>();
        return std::process::ExitCode::SUCCESS;
    }
    vopr::add_systems(SYSTEMS);
    vopr::main()
}
