//! A core of a library has to serve before the other replicas are healed.

use std::cell::Cell;

use engine::execute::executor::patient_verdict;
use engine::measure::bench::control::Control;
use engine::search::explore::Exploration;
use engine::search::targets::Target;
use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use engine::systems::{Engine, SystemEntry};
use host::{Act, Host, Library, Start};
use scenarios::Scenario;
use sim::base::time::SECOND;
use sim::{Case, MessageKind, Observation, Profile, ReplicaId, ReplicaSet, RunOptions, Verdict};
use textbook_raft::library::Replica;
use textbook_raft::message::Message;

thread_local! {
    static BUG: Cell<&'static str> = const { Cell::new("") };
}
static FRAIL: SystemEntry = SystemEntry::of::<Host<Frail>>();
const NO_FAILOVER: &str = "a quorum does not serve without the others";

type Acts = Vec<Act<Message>>;

/// The textbook's Raft with the bug that [`BUG`] names.
#[derive(Clone)]
struct Frail {
    inner: Replica,
    id: ReplicaId,
    members: ReplicaSet,
    has_changed: bool,
    is_fresh: bool,
    has_seen_return: bool,
    ticks: u64,
    patience: u64,
    heard: [u64; 8],
}

impl Frail {
    fn watch(&mut self, acts: &Acts) {
        for act in acts {
            if let Act::Observe(Observation::Reconfigured { members, .. }) = act {
                (self.members, self.has_changed) = (*members, true);
            } else if let Act::Install(..) = act {
                self.members = ReplicaSet::default();
            }
        }
    }
    /// The leader serves nobody while one member is silent, or after it has returned.
    fn refuses(&self) -> bool {
        if BUG.get() == "sulks" && self.has_seen_return {
            return true;
        }
        let is_on = BUG.get() == "needs-all-after-a-change" && self.has_changed
            || BUG.get() == "mourns" && self.has_changed && self.ticks < 100 * self.patience;
        let is_silent = |it: ReplicaId| it != self.id && self.ticks > self.heard[it.index()] + self.patience;
        is_on && self.leads().is_some() && self.members.iter().any(is_silent)
    }
}

impl Library for Frail {
    type Message = Message;
    const NAME: &'static str = "frail";
    const VERSION: &'static str = "0.1.0";
    const PROFILE: Profile = Replica::PROFILE;
    fn open(start: &Start<'_>, records: &[Vec<u8>], acts: &mut Acts) -> Self {
        let (inner, patience) = (Replica::open(start, records, acts), start.cluster.view_change_timeout / start.tick);
        Frail {
            inner,
            id: start.id,
            members: start.cluster.initial(),
            has_changed: false,
            is_fresh: records.is_empty(),
            has_seen_return: false,
            ticks: 0,
            patience,
            heard: [0; 8],
        }
    }
    fn tick(&mut self) {
        self.ticks += 1;
        // The election timer starts only with the first message.
        if !(BUG.get() == "waits-for-zero" && self.is_fresh && self.id.0 != 0) {
            self.inner.tick();
        }
    }
    fn receive(&mut self, message: Message) {
        let heard = self.heard[message.from.index()];
        self.has_seen_return |= self.leads().is_some() && heard > 0 && self.ticks > heard + self.patience;
        (self.heard[message.from.index()], self.is_fresh) = (self.ticks, false);
        if Self::kind(&message) != MessageKind::Request || !self.refuses() {
            self.inner.receive(message);
        }
    }
    fn propose(&mut self, command: Vec<u8>) {
        if !self.refuses() {
            self.inner.propose(command);
        }
    }
    fn read(&mut self, command: Vec<u8>) {
        if !self.refuses() {
            self.inner.read(command);
        }
    }
    fn work(&mut self, acts: &mut Acts, random: &mut dyn FnMut() -> u64) -> Option<bool> {
        self.inner.work(acts, random)
    }
    fn durable(&mut self, acts: &mut Acts) {
        self.inner.durable(acts);
        self.watch(acts);
    }
    fn snapshot(&mut self, op: u64, state: &[u8], acts: &mut Acts) {
        self.inner.snapshot(op, state, acts);
    }
    fn reconfigure(&mut self, members: ReplicaSet, acts: &mut Acts) {
        self.inner.reconfigure(members, acts);
    }
    fn copy(&self) -> Option<Self> {
        Some(self.clone())
    }
    fn leads(&self) -> Option<u64> {
        self.inner.leads()
    }
    fn size(message: &Message) -> u64 {
        Replica::size(message)
    }
    fn kind(message: &Message) -> MessageKind {
        Replica::kind(message)
    }
}

fn case(file: &str) -> Case {
    let text = std::fs::read_to_string(format!("{}/libraries/{file}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap();
    Exploration::new(&FRAIL, 1).case(&FRAIL.scenario(Scenario::from_toml(&text).unwrap()), 1)
}

fn rule(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Violated(violation) => sim::invariants::diagnosis::split(violation.rule).0,
        Verdict::Passed => "passed",
        Verdict::Vacuous(_) => "vacuous",
    }
}

fn result(bug: &'static str, case: &Case) -> &'static str {
    BUG.set(bug);
    rule(Engine::new(&FRAIL).run(case, RunOptions::PLAIN).verdict)
}

#[test]
fn a_cluster_survives_a_failure_after_its_members_have_changed() {
    for case in ["long-outage", "after-change"].map(case) {
        assert_eq!(result("", &case), "passed");
        assert_eq!(result("needs-all-after-a-change", &case), NO_FAILOVER);
        assert_eq!(
            result("needs-all-after-a-change", &Case { tests_failover: false, ..case.clone() }),
            "passed",
            "as a stored case"
        );
    }
}

#[test]
fn the_random_plans_of_a_search_find_a_failover_that_a_change_of_members_has_broken() {
    let target = Target::find(&FRAIL, "swarm", None).unwrap();
    let mut control = Control::new(&target.choice, 1);
    let mut cases = (0..600).map(|_| target.case(&[], &control.next(1_000)));
    let found = cases.find(|case| result("needs-all-after-a-change", case) == NO_FAILOVER).expect("a failure");
    assert_eq!(result("", &found), "passed");
}

#[test]
fn the_cluster_gets_new_requests_after_a_replica_has_returned() {
    let case = case("late-return");
    assert_eq!(result("", &case), "passed");
    assert_eq!(result("sulks", &case), "requests are not answered");
}

#[test]
fn bft_consensus_goes_on_without_a_validator() {
    let system = const { &SystemEntry::of::<malachite_system::Malachite>() };
    let scenario = Scenario::from_toml(include_str!("libraries/validator-gone.toml")).unwrap();
    let mut case = Exploration::new(system, 1).case(&system.scenario(scenario), 1);
    let result = |case: &Case| rule(Engine::new(system).run(case, RunOptions::PLAIN).verdict);
    assert_eq!(result(&case), "passed");
    case.bugs.push("proposer-awaited".into());
    assert_eq!([result(&case), result(&Case { tests_failover: false, ..case.clone() })], [NO_FAILOVER, "passed"]);
    // Now the chain stays stopped when the validator is back, so the simpler cause is reported.
    case.bugs.push("no-catching-up".into());
    assert_eq!(result(&case), "a height is never decided");
}

#[test]
fn only_a_library_with_a_founder_may_wait_for_the_first_replica() {
    assert_eq!(result("", &case("no-zero")), "passed");
    assert_eq!(result("waits-for-zero", &case("no-zero")), "a quorum that could serve does not");
}

#[test]
fn a_longer_wait_tells_a_slow_core_from_a_stalled_one() {
    let mut case = case("long-outage");
    case.config.heal_at = 3 * SECOND;
    for (bug, later) in [("mourns", "passed"), ("needs-all-after-a-change", NO_FAILOVER)] {
        assert_eq!(result(bug, &case), NO_FAILOVER);
        let longer = RunOptions { waits_longer: true, ..RunOptions::PLAIN };
        assert_eq!(rule(sim::runner::<Host<Frail>>().run(&case, longer).verdict), later);
    }
}

#[test]
fn a_primary_that_has_missed_a_view_helps_the_others_to_leave_it() {
    let case = Failure::decode(include_bytes!("libraries/vsr-stale-primary.kmb")).unwrap().case;
    assert_eq!(rule(vsr::world().run(&case, RunOptions::PLAIN).verdict), "passed");
    let planted = Case { bugs: vec!["left-behind-for-ever".into()], ..case };
    assert_eq!(rule(vsr::world().run(&planted, RunOptions::PLAIN).verdict), NO_FAILOVER);
}

#[test]
fn waiting_clears_a_row_of_split_votes_but_not_an_outage_that_ends_only_with_its_fault() {
    const OUTAGE: &str = "a quorum that could serve does not";
    const FINDING: &str = "left a primary that it hears";
    let mut unlucky = Failure::decode(include_bytes!("libraries/raftbare-split-votes.kmb")).unwrap().case;
    let engine = || Engine::new(const { &SystemEntry::of::<raftbare_system::Raftbare>() });
    assert_eq!(rule(engine().run(&unlucky, RunOptions::PLAIN).verdict), OUTAGE);
    // After the core has served, the returning replica meets finding 7.
    let known = Known::parse(engine().system(), include_str!("../raftbare/known.toml"), "known.toml").unwrap();
    assert_eq!(rule(patient_verdict(engine(), known, &unlucky)), FINDING);
    unlucky.checks.ignore([format!("needless_view_change: {FINDING}")]);
    assert_eq!(rule(patient_verdict(engine(), Known::default(), &unlucky)), "passed");
    BUG.set("waits-for-zero");
    assert_eq!(rule(patient_verdict(Engine::new(&FRAIL), Known::default(), &case("no-zero"))), OUTAGE);
}

#[test]
fn a_core_owes_nothing_once_a_refused_change_of_the_members_takes_its_quorum() {
    let files: [&[u8]; 2] =
        [include_bytes!("libraries/raft-refused-change.kmb"), include_bytes!("libraries/raft-inherited-change.kmb")];
    for case in files.map(|file| Failure::decode(file).unwrap().case) {
        let mut engine = Engine::new(const { &SystemEntry::of::<raft_system::Raft>() });
        assert_eq!(rule(engine.run(&case, RunOptions::PLAIN).verdict), "passed");
    }
}
