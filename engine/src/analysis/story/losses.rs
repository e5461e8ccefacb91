//! Tells the losses of a power failure that may matter from the harmless ones. Most servers lose a pid file or the end of a log
//! in each power failure.

use sim::{Action, ActionKind, Case, ReplicaSet, Target, Verdict, Violation};

use super::relevance::{AT_FAULT, NAMED};
use super::{Entry, Kind};
use crate::systems::Engine;

pub(super) fn weigh(entries: &mut [Entry], case: &Case, engine: &Engine, violation: &Violation) {
    // Different bugs break one rule of a workload, so another run with that rule would prove nothing.
    if entries.iter().all(|entry| entry.kind != Kind::Loss)
        || engine.witness().is_none() && fails_without_losses(case, engine, violation)
    {
        return;
    }
    let errors = entries.iter().filter(|entry| entry.kind == Kind::Error).map(|entry| &*entry.text);
    let complaints = errors.chain([&*violation.seen]).collect::<Vec<_>>().join(" ");
    let is_named = |path: &str| {
        let mut words = complaints.split(|symbol: char| !symbol.is_alphanumeric() && !"._-".contains(symbol));
        words.any(|word| Some(word) == path.rsplit('/').next())
    };
    for entry in entries.iter_mut().filter(|entry| entry.kind == Kind::Loss) {
        let paths: Vec<_> = entry.text.split([' ', ',']).filter(|word| word.contains('/')).collect();
        if paths.iter().any(|path| is_named(path)) {
            entry.weight = NAMED;
        } else if paths.is_empty() || !paths.iter().all(|path| is_scratch(path)) {
            entry.weight = AT_FAULT;
        }
    }
}

fn is_scratch(path: &str) -> bool {
    path.contains("/antithesis-") || matches!(path.rsplit('.').next(), Some("pid" | "sock" | "pyc"))
}

/// Whether the same is seen if each power failure only kills the processes.
fn fails_without_losses(case: &Case, engine: &Engine, violation: &Violation) -> bool {
    let all = ReplicaSet::first(case.config.cluster.replicas);
    let gentler = |action: &Action| {
        let kill = |target| Action { what: ActionKind::Kill { target }, ..*action };
        match action.what {
            ActionKind::Crash { target, .. } | ActionKind::CrashMidway { target, .. } => vec![kill(target)],
            ActionKind::PowerLoss { .. } => all.iter().map(Target::Replica).map(kill).collect(),
            _ => vec![*action],
        }
    };
    let case = Case { actions: case.actions.iter().flat_map(gentler).collect(), ..case.clone() };
    let is_same = |other: &Violation| (other.rule, &other.seen) == (violation.rule, &violation.seen);
    case.check().is_ok()
        && matches!(Engine::without_coverage(engine.system()).run(&case, false).verdict, Verdict::Violated(it) if is_same(&it))
}
