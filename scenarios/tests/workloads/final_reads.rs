//! The final reads show a key that has diverged on one node, although no node has to answer them.

use std::cell::{Cell, RefCell};

use scenarios::Scenario;
use sim::base::time::SECOND;
use sim::history::{Clients, StateMachine, Value};
use sim::workloads::named;
use sim::{ClusterSpec, Env, Profile, ReplicaId, Request, RunOptions, System, Time, Verdict, World};

/// The calm period is so long that every request after this time is a final read.
const CALM: Time = 10 * SECOND;

/// What a node does with the final reads.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Defect {
    /// It returns a wrong value for this key.
    Diverges(u64),
    Refuses,
    IsSilent,
}

thread_local! {
    /// All nodes share one copy of the registers.
    static REGISTERS: RefCell<Option<StateMachine>> = const { RefCell::new(None) };
    static DEFECT: Cell<Option<(ReplicaId, Defect)>> = const { Cell::new(None) };
}

/// A node whose first final read fails, as it does on a connection that has been idle for too long.
struct Node {
    id: ReplicaId,
    is_connected: bool,
}

fn clients() -> Clients {
    named("register", None).unwrap().clients().calm(CALM)
}

impl System for Node {
    type Message = ();
    type Durable = ();

    const NAME: &'static str = "diverging";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = Profile::BLACK_BOX;

    fn clients() -> Option<Clients> {
        Some(clients())
    }

    fn boot(_: &mut Env<'_, Self>, id: ReplicaId, _: &ClusterSpec, (): ()) -> Self {
        Node { id, is_connected: false }
    }

    fn crash(self) {}

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        let mut output = REGISTERS.with_borrow_mut(|it| it.as_mut().unwrap().execute(request.json()).unwrap());
        if env.monotonic() >= CALM {
            let defect = DEFECT.get().filter(|(node, _)| *node == self.id).map(|(_, defect)| defect);
            if defect == Some(Defect::IsSilent) {
                return;
            }
            if !std::mem::replace(&mut self.is_connected, true) || defect == Some(Defect::Refuses) {
                return env.fail(&request);
            }
            if defect == request.operation::<Value>()["key"].as_u64().map(Defect::Diverges) {
                output["value"] = 1_000_000.into();
            }
        }
        env.ok(&request, &output);
    }

    fn deliver(&mut self, _: &mut Env<'_, Self>, _: ReplicaId, (): ()) {}
}

fn broken(defect: Option<(ReplicaId, Defect)>) -> Option<&'static str> {
    DEFECT.set(defect);
    REGISTERS.set(clients().state_machine());
    let baseline = Scenario::all().find(|scenario| scenario.name == "baseline").unwrap();
    let mut case = baseline.of_system::<Node>().random_case(Node::NAME, &[], 1);
    (case.config.network.loss, case.config.heal_at, case.actions) = (0, SECOND, Vec::new());
    match World::of::<Node>().run(&case, RunOptions::PLAIN).verdict {
        Verdict::Violated(violation) => Some(violation.invariant),
        Verdict::Vacuous(marks) => panic!("the run shows nothing: {marks:?}"),
        Verdict::Passed => None,
    }
}

#[test]
fn each_key_is_read_at_each_node() {
    assert_eq!(broken(None), None);
    for (node, key) in (0..3).flat_map(|node| (0..3).map(move |key| (ReplicaId(node), key))) {
        assert_eq!(broken(Some((node, Defect::Diverges(key)))), Some("linearizability"), "{node}, key {key}");
    }
}

#[test]
fn a_node_may_refuse_the_final_reads_or_ignore_them() {
    for node in (0..3).map(ReplicaId) {
        assert_eq!(broken(Some((node, Defect::Refuses))), None, "{node}");
        assert_eq!(broken(Some((node, Defect::IsSilent))), None, "{node}");
    }
}
