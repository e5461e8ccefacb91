//! A replica has lost the content of an entry. Then a StartView arrives a second time that is older than the entry.

use sim::base::time::MILLISECOND;
use sim::plan::Target;
use sim::{
    Action, ActionKind, Case, ClientId, Config, Observation, ReplicaId, ReplicaSet, RunOptions, Verdict, Violation,
    When, World,
};
use vsr::Vsr;

const RUNS: u64 = 40;

/// Replica 0 is down while replica 1 leads view 1, whose StartView comes twice. Meanwhile replica 2 restarts with a damaged
/// entry, and its requests are lost for a while. Returns the violations of all runs.
fn violations(bugs: &[&str]) -> Vec<Violation> {
    let at = |ms: u64, what| Action { when: When::At(ms * MILLISECOND), what };
    let replica = |id| Target::Replica(ReplicaId(id));
    let mut world = World::of::<Vsr>();
    let mut violations = Vec::new();
    for seed in 1..=RUNS {
        let mut config = Config::default();
        config.workload.requests = 60;
        let mut actions = vec![
            at(100, ActionKind::Crash { target: replica(0), down: 700 * MILLISECOND }),
            at(250, ActionKind::Duplicate { per_mille: 1000, duration: 250 * MILLISECOND }),
        ];
        actions.extend((0..3).map(|client| at(450, ActionKind::Burst { client: ClientId(client), requests: 10 })));
        let record = (seed % 4) as u16;
        actions.push(at(600, ActionKind::BitFlip { target: replica(2), zone: 0, record, bit: 900 }));
        actions.push(at(600, ActionKind::Crash { target: replica(2), down: 10 * MILLISECOND }));
        actions.push(at(600, ActionKind::Cut { target: replica(2), outgoing: true, duration: 900 * MILLISECOND }));
        let case = Case {
            system: "vsr".into(),
            scenario: "old_messages".into(),
            config,
            seed,
            liars: ReplicaSet::default(),
            actions,
            bugs: bugs.iter().map(ToString::to_string).collect(),
            marks: Vec::new(),
            ..Case::default()
        };
        let outcome = world.run(&case, RunOptions::RECORDED);
        let lost = world.trace().recorded().iter().any(|seen| matches!(seen.what, Observation::Damaged { .. }));
        assert!(lost, "seed {seed}: nothing was lost");
        if let Verdict::Violated(violation) = outcome.verdict {
            violations.push(violation);
        }
    }
    violations
}

#[test]
fn the_content_of_an_entry_is_asked_for_again() {
    assert_eq!(violations(&[]), []);
    let caught = violations(&["old-start-view-after-loss"]);
    assert!(caught.iter().any(|violation| violation.invariant == "liveness"), "{caught:?}");
}
