//! Judges histories for Elle by the three dependencies that its model `rw-register` infers without any option: a write precedes
//! a read of its value, a read of `nil` precedes each write of that register, and a completion precedes a later invocation.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::ScenarioType;
use sim::{Answer, ClientId, Observation, Operation, OperationKind, RunOptions, Seen, Who};

use super::histories::elle;
use crate::systems::{Engine, REFERENCE};

/// A transaction that completed: its two lines, and its steps as `[r or w, register, value]`.
struct Done<'a> {
    invoked: usize,
    completed: usize,
    steps: Vec<Vec<&'a str>>,
}

impl Done<'_> {
    fn precedes(&self, other: &Done<'_>) -> bool {
        let depends = |one: &Vec<&str>, next: &Vec<&str>| match (one[0], next[0]) {
            ("w", "r") => one[1..] == next[1..],
            ("r", "w") => one[1] == next[1] && one[2] == "nil",
            _ => false,
        };
        self.completed < other.invoked || self.steps.iter().any(|one| other.steps.iter().any(|next| depends(one, next)))
    }
}

fn has_a_cycle(history: &str) -> bool {
    let (mut open, mut left, mut written) = (BTreeMap::new(), Vec::new(), BTreeSet::new());
    for (number, line) in history.lines().enumerate() {
        let fields: Vec<_> = line.split(", ").collect();
        if fields[1] == ":type :invoke" {
            assert!(open.insert(fields[2], number).is_none(), "a process has one request at a time: {line}");
            continue;
        }
        let steps =
            fields[5].split("[:").skip(1).map(|step| step.trim_end_matches([']', '}', ' ']).split(' ').collect());
        let done =
            Done { invoked: open.remove(fields[2]).expect("invoked"), completed: number, steps: steps.collect() };
        for step in done.steps.iter().filter(|step| step[0] == "w") {
            assert!(written.insert(step.clone()), "Elle gives up at a value that is written twice: {line}");
        }
        left.push(done);
    }
    while let Some(first) = left.iter().position(|one| left.iter().all(|other| !other.precedes(one))) {
        left.remove(first);
    }
    !left.is_empty()
}

#[test]
fn a_stale_read_is_a_cycle() {
    let value = |number| sim::config::workload::value(0, ClientId(0), number);
    let history = |read: u32| {
        let put = |number| (OperationKind::Put { key: 0, value: value(number) }, number);
        let requests = (1..).zip([put(1), put(2), (OperationKind::Get { key: 0 }, read)]);
        let observations = requests.flat_map(|(number, (kind, version))| {
            let (client, session) = (ClientId(0), 1);
            let answer = Answer { position: number.into(), version: version.into(), value: value(version) };
            [
                Observation::Invoked { client, session, number, operation: Operation { tenant: 0, kind } },
                Observation::Answered { client, session, number, answer },
            ]
        });
        elle(
            &(0..)
                .zip(observations)
                .map(|(at, what)| Seen { at, event: at, who: Who::World, what })
                .collect::<Vec<_>>(),
        )
    };
    assert_eq!([0, 1, 2].map(|read| has_a_cycle(&history(read))), [true, true, false]);
}

fn is_refused(engine: &mut Engine, kind: ScenarioType, bugs: &[String], seed: u64) -> bool {
    engine.run(&kind.create_scenario().random_case("vsr", bugs, seed), RunOptions::RECORDED);
    has_a_cycle(&elle(engine.recorded()))
}

#[test]
fn histories_of_the_correct_protocol_have_no_cycle() {
    let mut engine = Engine::without_coverage(&REFERENCE);
    for kind in [ScenarioType::Combined, ScenarioType::ClientSessionCrash, ScenarioType::ClientSessionEviction] {
        assert_eq!((0..8).find(|seed| is_refused(&mut engine, kind, &[], *seed)), None, "{kind:?}");
    }
}

#[test]
fn a_history_with_a_planted_bug_has_a_cycle() {
    let (mut engine, bugs) = (Engine::without_coverage(&REFERENCE), ["session-table-race".to_string()]);
    assert!((0..200).any(|seed| is_refused(&mut engine, ScenarioType::ClientSessionCrash, &bugs, seed)));
}
