//! A delayed sync or message may outlast its fault. The calm period waits for it.

use scenarios::Scenario;
use sim::base::time::{MILLISECOND, SECOND};
use sim::history::{Clients, StateMachine, Value};
use sim::workloads::named;
use sim::{
    Action, ActionKind, ClusterSpec, Env, Feature, IoId, IoResult, Profile, ReplicaId, Request, RunOptions, System,
    Target, Verdict, When, World,
};

/// A node of an eventual set. It shows an element of another node only after a sync, or never if it is not correct.
struct Node<const IS_CORRECT: bool> {
    set: StateMachine,
    unsynced: Vec<(IoId, Request)>,
}

fn clients() -> Clients {
    named("set", Some("eventual")).unwrap().clients()
}

impl<const IS_CORRECT: bool> System for Node<IS_CORRECT> {
    type Message = Request;
    type Durable = ();

    const NAME: &'static str = "set-with-syncs";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX.with(&[Feature::Disk]);

    fn clients() -> Option<Clients> {
        Some(clients())
    }

    fn size(_: &Request) -> u64 {
        50
    }

    fn boot(_: &mut Env<'_, Self>, _: ReplicaId, _: &ClusterSpec, (): ()) -> Self {
        Node { set: clients().state_machine().unwrap(), unsynced: Vec::new() }
    }

    fn crash(self) {}

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        if request.operation::<Value>()["type"] == "add" {
            env.broadcast(&request);
        }
        env.ok(&request, &self.set.execute(request.json()).unwrap());
    }

    fn deliver(&mut self, env: &mut Env<'_, Self>, _: ReplicaId, add: Request) {
        self.unsynced.push((env.sync(), add));
    }

    fn disk_done(&mut self, _: &mut Env<'_, Self>, io: IoId, _: IoResult<'_>) {
        for (_, add) in self.unsynced.extract_if(.., |(own, _)| *own == io).filter(|_| IS_CORRECT) {
            self.set.execute(add.json()).unwrap();
        }
    }
}

/// The broken invariant, or why the run was not checked to its end.
fn broken<S: System>(what: ActionKind) -> Option<&'static str> {
    let baseline = Scenario::all().find(|scenario| scenario.name == "baseline").unwrap();
    let mut case = baseline.of_system::<S>().random_case(S::NAME, &[], 1);
    (case.config.network.loss, case.config.heal_at) = (0, SECOND);
    case.actions = vec![Action { when: When::At(MILLISECOND), what }];
    let mut world = World::of::<S>();
    match world.run(&case, RunOptions::PLAIN).verdict {
        Verdict::Violated(violation) => Some(violation.invariant),
        _ if let Some(cut_off) = world.trace().cut_off() => Some(cut_off.kind.name()),
        Verdict::Vacuous(marks) => panic!("the run shows nothing: {marks:?}"),
        Verdict::Passed => None,
    }
}

const TARGET: Target = Target::Replica(ReplicaId(2));

fn assert_waits_for(what: ActionKind) {
    assert_eq!(broken::<Node<true>>(what), None);
    assert_eq!(broken::<Node<false>>(what), Some("set"));
}

#[test]
fn the_final_reads_wait_for_a_slow_sync() {
    assert_waits_for(ActionKind::DiskSlow { target: TARGET, extra: 8 * SECOND, duration: SECOND });
}

#[test]
fn the_final_reads_wait_for_a_delayed_message() {
    assert_waits_for(ActionKind::Delay { target: TARGET, extra: 8 * SECOND, duration: SECOND });
}

#[test]
fn the_final_reads_wait_for_a_message_on_a_slow_link() {
    assert_waits_for(ActionKind::Throttle { target: TARGET, bandwidth: 200, duration: SECOND });
}

#[test]
fn a_delay_beyond_the_heal_phase_is_neither_a_violation_nor_a_pass() {
    let extra = 3 * sim::Config::default().heal_max;
    for what in [
        ActionKind::Delay { target: TARGET, extra, duration: SECOND },
        ActionKind::DiskSlow { target: TARGET, extra, duration: SECOND },
    ] {
        assert_eq!(broken::<Node<true>>(what), Some("delayed"));
    }
}
