//! The command lines of Kimberlite's justfile and CI: options without a command, short options, and other names of scenarios.

use std::ffi::OsString;

use clap::{Arg, ArgAction, ArgMatches, Command};
use scenarios::Scenario;

/// Short names of scenarios. Besides, `-` may stand for `_` in any name.
const SCENARIOS: [(&str, &str); 27] = [
    ("swizzle", "swizzle_clogging"),
    ("gray", "gray_failures"),
    ("multi-tenant", "multi_tenant_isolation"),
    ("view-change-merge", "byzantine_view_change_merge"),
    ("commit-desync", "byzantine_commit_desync"),
    ("inflated-commit", "byzantine_inflated_commit"),
    ("invalid-metadata", "byzantine_invalid_metadata"),
    ("malicious-view-change", "byzantine_malicious_view_change"),
    ("leader-race", "byzantine_leader_race"),
    ("dvc-tail-mismatch", "byzantine_dvc_tail_length_mismatch"),
    ("dvc-identical-claims", "byzantine_dvc_identical_claims"),
    ("oversized-start-view", "byzantine_oversized_start_view"),
    ("invalid-repair-range", "byzantine_invalid_repair_range"),
    ("invalid-kernel-command", "byzantine_invalid_kernel_command"),
    ("bit-flip", "corruption_bit_flip"),
    ("checksum-validation", "corruption_checksum_validation"),
    ("silent-disk-failure", "corruption_silent_disk_failure"),
    ("crash-commit", "crash_during_commit"),
    ("crash-view-change", "crash_during_view_change"),
    ("recovery-corrupt", "recovery_corrupt_log"),
    ("slow-disk", "gray_failure_slow_disk"),
    ("intermittent-network", "gray_failure_intermittent_network"),
    ("race-view-changes", "race_concurrent_view_changes"),
    ("race-commit-dvc", "race_commit_during_dvc"),
    ("session-crash", "client_session_crash"),
    ("session-lockout", "client_session_view_change_lockout"),
    ("session-eviction", "client_session_eviction"),
];

const ALL_CHECKED: &str = "every invariant is always checked";
const MARKS: &str = "a scenario fails by itself if its runs do not show what it is for";

/// Options that are accepted and change nothing: the command, the option, whether it has a value, and why.
const IDLE: [(&str, &str, bool, &str); 10] = [
    ("timeline", "show-faults", false, "faults are always shown"),
    ("run", "save-failures", false, "failures are always saved"),
    ("run", "enable-invariant", true, ALL_CHECKED),
    ("run", "core-invariants-only", false, ALL_CHECKED),
    ("run", "require-all-invariants", false, ALL_CHECKED),
    ("run", "min-invariant-coverage", true, ALL_CHECKED),
    ("run", "min-fault-coverage", true, MARKS),
    ("run", "max-events", true, "a run is as long as its scenario"),
    ("run", "checkpoint-file", true, "`fuzz` is the command that continues from an earlier campaign"),
    ("tui", "iterations", true, "a campaign runs until it is stopped"),
];

/// The name of the scenario that this one stands for. An unknown name stays as it is, for the error.
pub(crate) fn scenario(name: &str) -> String {
    let short = SCENARIOS.iter().find(|(short, _)| *short == name).map(|(_, long)| *long);
    short.or_else(|| Some(Scenario::find(&name.replace('-', "_"))?.name)).unwrap_or(name).to_string()
}

/// Adds the other spellings to the commands, and the missing command to the command line.
pub(crate) fn accept(mut command: Command, mut line: Vec<OsString>) -> (Command, Vec<OsString>) {
    if let Some(place) = first_of_a_command(&command, &line) {
        if line[place] == "--list-scenarios" {
            line[place] = "scenarios".into();
        } else if line[place].as_encoded_bytes().starts_with(b"-") {
            line.insert(place, "run".into());
        }
    }
    let no_faults = line.iter().any(|word| word == "--no-faults");
    command = command.mut_subcommands(|subcommand| {
        let idle = IDLE.iter().filter(|(name, ..)| *name == subcommand.get_name());
        let idle: Vec<_> = idle
            .map(|(_, option, has_value, _)| {
                let action = if *has_value { ArgAction::Append } else { ArgAction::SetTrue };
                Arg::new(option).long(option).action(action).hide(true)
            })
            .collect();
        let is_run = subcommand.get_name() == "run";
        subcommand.args(idle).mut_args(|argument| match argument.get_id().as_str() {
            "iterations" if is_run => argument.short('n'),
            "seed" if is_run => argument.short('s'),
            "ignore" if is_run => argument.alias("disable-invariant"),
            // An empty list of classes. Most scenarios prove nothing without their faults.
            "faults" if is_run && no_faults => argument.alias("no-faults").num_args(0..=1),
            "faults" if is_run => argument.short('f'),
            _ => argument,
        })
    });
    let selects = |word: &OsString| ["--scenario", "--phase"].iter().any(|it| word.to_string_lossy().starts_with(it));
    if no_faults && !line.iter().any(selects) {
        line.push("--scenario=baseline".into());
    }
    (command, line)
}

/// The place of the first word that is no option of every command, and no value of one.
fn first_of_a_command(command: &Command, line: &[OsString]) -> Option<usize> {
    let mut place = 1;
    loop {
        let word = line.get(place)?.to_string_lossy();
        if ["-h", "--help", "-V", "--version", "--"].contains(&&*word) {
            return None;
        }
        let name = word.split('=').next().unwrap_or_default();
        let is_named = |option: &&Arg| {
            option.get_long().is_some_and(|long| name == format!("--{long}"))
                || option.get_short().is_some_and(|short| name == format!("-{short}"))
        };
        let Some(option) = command.get_arguments().find(is_named) else { return Some(place) };
        let value_follows = option.get_action().takes_values() && !option.is_require_equals_set() && name == word;
        place += 1 + usize::from(value_follows);
    }
}

/// A sentence about each option of a command line that changes nothing.
pub(crate) fn idle(matches: &ArgMatches) -> Vec<String> {
    let Some((command, matches)) = matches.subcommand() else { return Vec::new() };
    let is_given = |option| matches.value_source(option) == Some(clap::parser::ValueSource::CommandLine);
    let given = IDLE.iter().filter(|(name, option, ..)| *name == command && is_given(*option));
    given.map(|(_, option, _, why)| format!("--{option} has no effect: {why}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_name_is_that_of_a_scenario() {
        for (short, _) in SCENARIOS {
            assert!(Scenario::find(&scenario(short)).is_some(), "{short}");
        }
        assert_eq!(scenario("clock-drift"), "clock_drift");
        assert_eq!(scenario("no-such"), "no-such");
    }
}
