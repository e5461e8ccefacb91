//! Needles: the planted bugs that benchmark the guided search against random inputs.
//!
//! Most need several rare steps, but random runs of a suitable scenario find some at once. `corpus/needles` has a failing run
//! for each, with a cluster and faults of its target.

use std::path::Path;

use sim::Bug;

use crate::base::error::Error;
use crate::search::targets::{Target, scenario, scenario_file, scenario_of, with_nearest};
use crate::systems::SystemEntry;

/// The needles: the system, the bug, and the target in which it is searched for.
const NEEDLES: &[(&str, &str, &str)] = &[
    ("textbook-raft", "changes-before-commit", "four_members"),
    ("textbook-raft", "commits-earlier-terms", "five_members"),
    ("textbook-raft", "deposed-leader-truncates", "four_members"),
    ("textbook-raft", "earlier-terms-unanswered", "four_members"),
    ("textbook-raft", "late-acknowledgement-counts", "late_messages"),
    ("textbook-raft", "leaving-leader-forgets", "compacting_members"),
    ("textbook-raft", "snapshot-keeps-later-members", "compacting_members"),
    ("textbook-raft", "snapshot-of-uncommitted-members", "compacting_members"),
    ("textbook-raft", "truncated-members-stay", "combined"),
    ("vsr", "checkpoint-falls-back", "crash_recovery"),
    ("vsr", "commit-stall-ignored", "commit_stall_detection:Crash"),
    ("vsr", "crash-loop-wipes-disk", "crash_recovery"),
    ("vsr", "fork-by-hash", "byzantine_leader_race:Crash,Lie,Partition"),
    ("vsr", "hash-chain-not-checked", "corruption_silent_disk_failure:Crash"),
    ("vsr", "new-member-leads-twice", "combined:Loss,PowerLoss,Reconfiguration"),
    ("vsr", "old-acknowledgements-count", "commit_stall_detection:Crash"),
    ("vsr", "old-members-lead-on", "combined:BitFlip,Crash,Reconfiguration"),
    ("vsr", "old-start-view-after-loss", "recovery_corrupt_log:BitFlip,Burst,Crash,Duplication,Partition,PowerLoss"),
    ("vsr", "one-liar-expected", "byzantine_malicious_view_change:Crash,Lie,Partition"),
    ("vsr", "overwritten-unwarned", "crash_during_view_change:Crash,Partition"),
    ("vsr", "promise-on-one-copy", "crash_during_view_change:BitFlip,Crash,DiskSlow,Partition"),
    ("vsr", "repair-gives-up", "byzantine_invalid_repair_range:Burst,Lie,Loss,Reordering"),
    ("vsr", "rest-of-lost-log-kept", "corruption_silent_disk_failure"),
    ("vsr", "view-led-twice", "crash_during_view_change:Crash,Partition"),
    ("vsr", "vote-not-withdrawn", "primary_abdicate_partition:Crash"),
    ("vsr", "vrr-view-change-lockout", "client_session_view_change_lockout:ClientCrash,Crash"),
];

/// Scenarios that only needles need: the name, and the text of the scenario file.
const SCENARIOS: &[(&str, &str)] = &[
    ("compacting_members", include_str!("compacting-members.toml")),
    ("five_members", include_str!("five-members.toml")),
    ("four_members", include_str!("four-members.toml")),
    ("late_messages", include_str!("late-messages.toml")),
];

/// The needles of a system.
pub fn of_system(system: &str) -> impl Iterator<Item = &'static str> {
    NEEDLES.iter().filter(move |(name, ..)| *name == system).map(|(_, bug, _)| *bug)
}

/// Where a bug is searched for, as a needle.
pub fn target_of(system: &str, bug: &Bug) -> &'static str {
    NEEDLES
        .iter()
        .find(|(name, needle, _)| *name == system && *needle == bug.name)
        .map_or(bug.target, |needle| needle.2)
}

/// The target with this name, which may also be a scenario of the needles, a scenario file, or a built-in scenario with few kinds
/// of faults: `crash_during_commit:Crash,Partition`. Where everything fails all the time, hardly any bug needs a search.
pub fn target(system: &'static SystemEntry, name: &str) -> Result<Target, Error> {
    if let Some((name, faults)) = name.split_once(':') {
        let fault = |name: &str| {
            serde_json::from_value(name.into()).map_err(|error| Error::usage(with_nearest(&error.to_string())))
        };
        let faults = faults.split(',').map(fault).collect::<Result<_, _>>()?;
        return Target::of_scenario(system, scenario(name)?.with_only(faults));
    }
    let path = Path::new(name);
    if path.extension().is_some_and(|extension| extension == "toml") {
        return Target::of_scenario(system, scenario_file(path)?);
    }
    match SCENARIOS.iter().find(|(scenario, _)| *scenario == name) {
        Some((_, text)) => Target::of_scenario(system, scenario_of(text, Path::new(name))?),
        None => Target::find(system, name, None),
    }
}

#[cfg(test)]
mod tests {
    use sim::RunOptions;
    use std::collections::BTreeSet;
    use std::path::Path;

    use sim::{ActionKind, Case, Part, Verdict};

    use super::*;
    use crate::stored::kmb::Failure;
    use crate::systems::{Engine, SystemEntry};

    /// What a case has and no case of the target can have: a cluster with its parts, or some kinds of faults.
    fn beyond(target: &Target, case: &Case) -> Option<String> {
        let kind = |case: &Case| (case.config.cluster.replicas, Part::ALL.map(|part| part.is_in(&case.config.cluster)));
        let mut missing = "its cluster".to_string();
        for scenario in target.choice.scenarios() {
            let drawn = (0..32).map(|seed| scenario.random_case(&case.system, &[], seed));
            for drawn in drawn.filter(|drawn| kind(drawn) == kind(case)) {
                let scripted = |what: &ActionKind| drawn.actions.iter().any(|own| own.what.fault() == what.fault());
                let kinds = case.actions.iter().map(|action| action.what);
                let others: Vec<_> = kinds
                    .filter(|what| !scenario.palette.allows(what) && !scripted(what))
                    .map(|what| what.fault())
                    .collect();
                if others.is_empty() {
                    return None;
                }
                missing = format!("{others:?}");
            }
        }
        Some(missing)
    }

    #[test]
    fn each_needle_has_a_run_that_shows_it_and_passes_without_it() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../corpus/needles");
        let mut shown = BTreeSet::new();
        for entry in folder.read_dir().expect("a folder") {
            let path = entry.expect("an entry").path();
            let kmb = Failure::read(&path).expect("a failure file");
            let name = path.file_stem().and_then(|name| name.to_str()).expect("a name").to_string();
            assert_eq!(kmb.case.bugs, [name.as_str()]);
            assert!(of_system(&kmb.case.system).any(|needle| needle == name), "{name} is a needle");
            if let Ok(system) = SystemEntry::find(&kmb.case.system) {
                let mut engine = Engine::new(system);
                let Verdict::Violated(violation) = engine.run(&kmb.case, RunOptions::PLAIN).verdict else {
                    panic!("{name} passes")
                };
                let bug = system.find_bug(&name).expect("a bug");
                assert!(bug.caught_by.contains(&violation.invariant), "{name}: {violation:?}");
                let target = target(system, target_of(system.name, bug)).expect("a target");
                assert_eq!(beyond(&target, &kmb.case), None, "{name} is searched for where its run cannot happen");
                let mut correct = kmb.case.clone();
                correct.bugs.clear();
                let verdict = engine.run(&correct, RunOptions::PLAIN).verdict;
                assert!(!matches!(verdict, Verdict::Violated(_)), "{name}, without the bug: {verdict:?}");
            }
            shown.insert(name);
        }
        assert_eq!(shown, NEEDLES.iter().map(|(_, bug, _)| (*bug).to_string()).collect());
    }
}
