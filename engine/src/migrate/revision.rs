//! What has changed since earlier releases wrote their files.
//!
//! | after this change | do this |
//! |---|---|
//! | a new rule or observation | raise [`REVISION`]. A replay of an older file goes on past other rules by itself |
//! | a rule gets another name, or is split | also add it to `RENAMED` |
//! | a system's runs take another course | also add it to `COURSE_CHANGED`, and the old behaviour to `FORMER_BUGS` if it was a mistake |
//!
//! Raise the revision once between two releases. `scripts/released-failures` checks these lists against the files of each release.

use sim::invariants::ignored;
use sim::{Case, Outcome};

/// The revision of the behaviour of the simulator and its adapters. It grows whenever a case gets another trace; `just renew` then
/// brings the kept files up to date.
pub const REVISION: u32 = 7;

/// The planted bugs that a system once had, with the reason why they are gone.
const WITHDRAWN: &[(&str, &str, &str)] =
    &[("vsr", "outsider-seconds-anyone", "the protocol is correct without the check that it left out")];

/// The rules that have moved, with the invariant that had them and the one that has them now.
const MOVED: &[(&str, &str, &str)] = &[
    ("committed without a quorum", "reconfiguration_safety", "commit_quorum"),
    ("a view started without a quorum", "reconfiguration_safety", "view_quorum"),
];

/// The rules that were renamed, or split into several: `("invariant: old rule", &["invariant: new rule", ...])`. A failure file,
/// a known cause or an ignored rule with the old name matches each of the new ones.
const RENAMED: Renamed = &[];
type Renamed = &'static [(&'static str, &'static [&'static str])];

/// The systems whose runs take another course since a revision: messages, timers or writes come at other times or in another
/// order. An older file may then miss a bug that is still there. A name also stands for its variants, such as `raft+options`.
const COURSE_CHANGED: &[(u32, &str)] =
    &[(3, EVERY_SYSTEM), (4, "openraft"), (5, "openraft"), (5, "raft"), (5, "servers"), (7, "servers"), (7, "vsr")];
const EVERY_SYSTEM: &str = "*";

/// The mistakes that an adapter made before a revision. Each is a planted bug now, so that older files can be replayed on the
/// course that they had.
const FORMER_BUGS: &[(u32, &str, &str)] = &[(2, "openraft", "commit-index-not-durable")];

/// Whether a case of this system may run differently today than in this revision. Files of early releases have no revision.
pub fn has_changed(system: &str, revision: Option<u32>) -> bool {
    let is_later = |(since, name): &(u32, &str)| revision < Some(*since) && is_system(name, system);
    revision > Some(REVISION) || COURSE_CHANGED.iter().any(is_later)
}

/// The planted bugs with which the adapter of this system behaves as it did in this revision.
pub fn former_bugs(system: &str, revision: Option<u32>) -> impl Iterator<Item = &'static str> {
    let were_there = move |(fixed, name, _): &&(u32, &str, &str)| revision < Some(*fixed) && is_system(name, system);
    FORMER_BUGS.iter().filter(were_there).map(|(.., bug)| *bug)
}

fn is_system(name: &str, system: &str) -> bool {
    name == EVERY_SYSTEM || name == system || system.split('+').next() == Some(name)
}

/// Today's names of a stored `invariant: rule`; none if it was not renamed.
pub fn successors(entry: &str) -> &'static [&'static str] {
    successors_in(RENAMED, entry)
}

fn successors_in(renamed: Renamed, entry: &str) -> &'static [&'static str] {
    renamed.iter().find(|(old, _)| *old == entry).map_or(&[], |(_, new)| new)
}

/// Whether a stored entry, which is an invariant or `invariant: rule`, is about this rule of today.
pub fn covers(entry: &str, invariant: &str, rule: &str) -> bool {
    covers_in(RENAMED, entry, invariant, rule) || super::causes::covers(entry, invariant, rule)
}

fn covers_in(renamed: Renamed, entry: &str, invariant: &str, rule: &str) -> bool {
    let mut names = std::iter::once(entry).chain(successors_in(renamed, entry).iter().copied());
    names.any(|name| ignored::covers(name, invariant, rule))
}

/// Runs a case so that a rule which it ignores under an old name is ignored, and reported, under that name still.
pub(crate) fn run_with_old_names(case: &Case, run: impl FnOnce(&Case) -> Outcome) -> Outcome {
    run_with(RENAMED, case, run)
}

fn run_with(renamed: Renamed, case: &Case, run: impl FnOnce(&Case) -> Outcome) -> Outcome {
    let names = |entry: &String| successors_in(renamed, entry).iter().map(ToString::to_string);
    let added: Vec<String> = case.checks.ignored().flat_map(names).collect();
    if added.is_empty() {
        return run(case);
    }
    let mut wider = case.clone();
    wider.checks.ignore(added);
    let outcome = run(&wider);
    let is_seen = |entry: &&String| names(entry).chain([(*entry).clone()]).any(|name| outcome.ignored.contains(&name));
    Outcome { ignored: case.checks.ignored().filter(is_seen).cloned().collect(), ..outcome }
}

/// Why a planted bug that a stored case names is gone, if it is.
pub fn withdrawn(system: &str, bug: &str) -> Option<&'static str> {
    WITHDRAWN.iter().find(|(of, name, _)| (*of, *name) == (system, bug)).map(|(.., why)| *why)
}

/// The invariant that has a stored rule today.
pub fn invariant_of<'a>(invariant: &'a str, rule: &str) -> &'a str {
    MOVED.iter().find(|(moved, from, _)| (*moved, *from) == (rule, invariant)).map_or(invariant, |(.., to)| to)
}

#[cfg(test)]
mod tests {
    use scenarios::Scenario;
    use sim::RunOptions;

    use super::*;
    use crate::systems::{Engine, REFERENCE};

    #[test]
    fn an_old_name_covers_itself_and_each_of_its_successors() {
        const SPLIT: Renamed = &[("property: duties", &["property: votes", "liveness: answers"])];
        let covers = |invariant, rule| covers_in(SPLIT, "property: duties", invariant, rule);
        assert!(covers("property", "duties") && covers("property", "votes") && covers("liveness", "answers"));
        assert!(!covers("property", "answers") && !covers_in(SPLIT, "property: votes", "property", "duties"));
    }

    #[test]
    fn a_rule_that_is_ignored_under_its_old_name_ends_no_run() {
        const TODAY: &str = "vsr_prefix_property: a view started with a commit number past the log";
        let scenario = Scenario::find("byzantine_inflated_commit").unwrap();
        let mut case = scenario.random_case("vsr", &["dvc-inflated-commit".to_string()], 1);
        case.checks.ignore(["liveness: old".to_string()]);
        let mut engine = Engine::without_coverage(&REFERENCE);
        let mut run = |renamed| run_with(renamed, &case, |case| engine.run(case, RunOptions::PLAIN));
        let (plain, renamed) = (run(&[]), run(&[("liveness: old", &[TODAY])]));
        assert!(plain.ignored.is_empty() && plain.verdict != renamed.verdict, "{plain:?}");
        assert_eq!(renamed.ignored, ["liveness: old"]);
    }

    #[test]
    fn only_a_known_revision_is_known_to_run_as_today() {
        assert!(!has_changed("vsr", Some(REVISION)) && has_changed("vsr", Some(6)) && !has_changed("noraft", Some(3)));
        assert!(has_changed("vsr", None) && has_changed("mine", Some(2)) && has_changed("vsr", Some(REVISION + 1)));
        assert!(is_system("raft", "raft+options") && !is_system("raft", "raftbare"));
    }

    /// If this fails after a deliberate change: raise the revision, add its digest, and run `just renew`.
    #[test]
    fn the_revision_changes_with_the_traces() {
        const DIGESTS: [u64; REVISION as usize] = [0x95f1_1f84_2a2d_eabf; 7];
        let mut engine = Engine::without_coverage(&REFERENCE);
        let built_in = Scenario::all().filter(|scenario| scenario.kind.is_some());
        let digests =
            built_in.map(|scenario| engine.run(&scenario.random_case("vsr", &[], 1), RunOptions::PLAIN).digest);
        let digest = digests.fold(0, u64::wrapping_add);
        assert_eq!(Some(&digest), DIGESTS.last(), "{digest:#x}");
    }
}
