//! A case in words: its actions, and the command that it came from.

use scenarios::Scenario;
use sim::config::servers::ServerSettings;
use sim::observers::outcomes::ActionOutcome;
use sim::{Case, Feature};

use crate::base::clock::Clock;
use crate::base::format;
use crate::migrate::revision;
use crate::stored::kmb::{Failure, Origin};
use crate::systems::{Engine, SystemEntry, system_option};

/// The actions as the run understands them; where it was run, with what became of those that were not carried out.
pub fn actions(case: &Case, engine: Option<&Engine>) -> Vec<String> {
    actions_on(engine.map_or_default(Clock::of_run), case, engine)
}

/// The same, with times on this clock.
pub fn actions_on(clock: Clock, case: &Case, engine: Option<&Engine>) -> Vec<String> {
    let outcomes = engine.map_or(&[][..], |engine| engine.outcomes().actions());
    let in_words = |(index, action): (usize, &sim::Action)| {
        let words = clock.wording(&case.system).action(&action.resolved(&case.config));
        match outcomes.get(index) {
            Some(ActionOutcome::NotDue) => format!("{words} [it did not come to it]"),
            Some(ActionOutcome::Skipped { why, .. }) => format!("{words} [skipped: {}]", format::skipped(*why)),
            Some(ActionOutcome::Done { .. }) | None => words,
        }
    };
    case.actions.iter().enumerate().map(in_words).collect()
}

/// A line for each planted bug of the case that the system no longer has.
pub fn withdrawn(case: &Case) -> String {
    let line = |bug: &String| {
        Some(format!("the planted bug {bug} was withdrawn: {}\n", revision::withdrawn(&case.system, bug)?))
    };
    case.bugs.iter().filter_map(line).collect()
}

/// Where the case came from: the command that runs it again, or the fuzz target.
pub fn origin(kmb: &Failure) -> String {
    match &kmb.origin {
        Origin::Run { seed, scenario } => {
            let Some(built_in) = Scenario::find(scenario) else {
                return format!("seed {seed} of the scenario file {scenario}");
            };
            // `--faults` and the minimizer leave actions out, and an earlier release may have drawn others.
            let drawn = SystemEntry::find(&kmb.case.system)
                .map(|system| system.scenario(built_in).random_case(system.name, &kmb.case.bugs, *seed));
            let is_drawn = |drawn: Case| {
                let Case { steps, checks, servers, .. } = kmb.case.without_draws();
                let has_its_steps = steps.as_ref().is_none_or(|steps| *steps == drawn.given_steps());
                let servers = ServerSettings { only_kills: servers.only_kills, ..drawn.servers };
                has_its_steps && Case { steps, checks, servers, ..drawn } == kmb.case.without_draws()
            };
            if !drawn.is_ok_and(is_drawn) {
                return format!("derived from seed {seed} of scenario {scenario}");
            }
            let (system, bugs) = (system_option(&kmb.case.system), format::bug_options(&kmb.case.bugs));
            let ignored = format::ignore_options(&kmb.case.checks);
            format!(
                "{} run --scenario {scenario} --seed {seed} --iterations 1{system}{bugs}{ignored}",
                format::program()
            )
        }
        Origin::Fuzz { target, input } => format!("fuzz target {target}, an input of {} bytes", input.len()),
    }
}

/// The quorums of a case, after a comma. It is empty for a system that reports no commits, whose quorums are not known.
pub fn quorums(case: &Case) -> String {
    let cluster = &case.config.cluster;
    match crate::systems::systems().find(|system| system.name == case.system) {
        Some(system) if system.profile.has(Feature::Bft) => ", a quorum weighs more than two thirds".to_string(),
        Some(system) if !system.always_reports_commits() => String::new(),
        // Kimberlite uses majorities, whatever a scenario has for the reference protocol.
        _ if case.system.starts_with("kimberlite")
            && [cluster.replication_quorum, cluster.view_change_quorum] != [cluster.replicas / 2 + 1; 2] =>
        {
            String::new()
        }
        _ => format!(
            ", replication quorum {}, view change quorum {}",
            cluster.replication_quorum, cluster.view_change_quorum
        ),
    }
}
