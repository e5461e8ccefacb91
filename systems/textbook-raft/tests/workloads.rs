//! A hosted library under the built-in workloads: the host replicates the workload's state machine.

use std::cell::Cell;

use host::{Act, Host, Library, Start};
use scenarios::Scenario;
use sim::history::{Clients, NoAnswer};
use sim::protocol::observation::kinds;
use sim::workloads::named;
use sim::{
    Bug, Context, Invariant, MessageKind, OwnInvariant, Profile, ReplicaId, ReplicaSet, RunOptions, System, Verdict,
    Violation, World,
};
use textbook_raft::library::Replica;

type Message = <Replica as Library>::Message;

thread_local! {
    static CLIENTS: Cell<(&'static str, NoAnswer)> = const { Cell::new(("register", NoAnswer::GiveUp)) };
    static COMMITS_MAX: Cell<u64> = const { Cell::new(u64::MAX) };
}

/// An invariant that a test can break, by lowering its limit.
#[derive(Clone, Debug, Default)]
struct FewCommits(u64);

impl Invariant for FewCommits {
    const NAME: &'static str = "few_commits";
    const SENTENCE: &'static str = "Few commits: the replicas commit no more than the test allows.";
    const INTERESTS: u128 = kinds::COMMITTED;

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.0 += 1;
        if self.0 <= COMMITS_MAX.get() {
            return None;
        }
        context.violation(Self::NAME, "too many commits", "fewer commits".to_string(), format!("{} commits", self.0))
    }
}

/// The textbook's Raft with the clients that the test has chosen.
struct Raft(Replica);

impl Library for Raft {
    type Message = Message;
    const NAME: &'static str = "raft-with-a-workload";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Replica::PROFILE;
    const BUGS: &'static [Bug] = Replica::BUGS;
    const INVARIANTS: &'static [OwnInvariant] = &[OwnInvariant::of::<FewCommits>()];

    fn clients() -> Option<Clients> {
        let (name, no_answer) = CLIENTS.get();
        Some(named(name, None).unwrap().clients().without_answer(no_answer))
    }
    fn open(start: &Start<'_>, records: &[Vec<u8>], acts: &mut Vec<Act<Message>>) -> Self {
        Raft(Replica::open(start, records, acts))
    }
    fn tick(&mut self) {
        self.0.tick();
    }
    fn receive(&mut self, message: Message) {
        Library::receive(&mut self.0, message);
    }
    fn propose(&mut self, command: Vec<u8>) {
        Library::propose(&mut self.0, command);
    }
    fn read(&mut self, command: Vec<u8>) {
        Library::read(&mut self.0, command);
    }
    fn transfer(&mut self, to: ReplicaId) {
        Library::transfer(&mut self.0, to);
    }
    fn work(&mut self, acts: &mut Vec<Act<Message>>, random: &mut dyn FnMut() -> u64) -> Option<bool> {
        self.0.work(acts, random)
    }
    fn durable(&mut self, acts: &mut Vec<Act<Message>>) {
        self.0.durable(acts);
    }
    fn snapshot(&mut self, op: u64, state: &[u8], acts: &mut Vec<Act<Message>>) {
        Library::snapshot(&mut self.0, op, state, acts);
    }
    fn reconfigure(&mut self, members: ReplicaSet, acts: &mut Vec<Act<Message>>) {
        Library::reconfigure(&mut self.0, members, acts);
    }
    fn leads(&self) -> Option<u64> {
        Library::leads(&self.0)
    }
    fn kind(message: &Message) -> MessageKind {
        Replica::kind(message)
    }
}

#[test]
fn a_correct_raft_passes_under_each_workload_and_each_kind_of_client() {
    type S = Host<Raft>;
    for name in ["register", "set", "counter", "log", "list-append", "ids"] {
        for no_answer in [NoAnswer::GiveUp, NoAnswer::RepeatToOne, NoAnswer::RepeatToAll] {
            CLIENTS.set((name, no_answer));
            let (mut world, mut counts) = (World::of::<S>(), [0, 0]);
            for scenario in Scenario::all().map(Scenario::of_system::<S>) {
                for seed in (0..4).filter(|_| scenario.not_applicable::<S>().is_none()) {
                    let verdict = world.run(&scenario.random_case(S::NAME, &[], seed), RunOptions::PLAIN).verdict;
                    let place = format!("{name}, {no_answer:?}, {} with seed {seed}", scenario.name);
                    assert!(!matches!(verdict, Verdict::Violated(_)), "{place}: {verdict:?}");
                    counts[usize::from(verdict == Verdict::Passed)] += 1;
                }
            }
            assert!(counts[1] > 20 * counts[0].max(3), "{name}, {no_answer:?}: vacuous and passed runs: {counts:?}");
        }
    }
}

#[test]
fn a_library_has_invariants_of_its_own() {
    type S = Host<Raft>;
    let case = Scenario::find("baseline").unwrap().of_system::<S>().random_case(S::NAME, &[], 1);
    // One run stays below this limit, and all runs together do not.
    COMMITS_MAX.set(2_000);
    let mut world = World::of::<S>();
    assert!(
        (0..30).all(|_| world.run(&case, RunOptions::PLAIN).verdict == Verdict::Passed),
        "each run has a fresh invariant"
    );
    COMMITS_MAX.set(3);
    let verdict = World::of::<S>().run(&case, RunOptions::PLAIN).verdict;
    assert!(matches!(&verdict, Verdict::Violated(it) if it.invariant == "few_commits"), "{verdict:?}");
}
