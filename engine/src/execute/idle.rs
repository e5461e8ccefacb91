//! The parts of a scenario file that do nothing: actions that never take place, and settings that the system ignores. Its runs
//! would pass without testing what the file says.

use std::collections::BTreeMap;

use scenarios::Scenario;
use serde::{Deserialize, Serialize};
use sim::observers::outcomes::ActionOutcome;
use sim::{ActionKind, Case, Mark, RunOptions, When};

use crate::base::format;
use crate::cases::limits;
use crate::systems::Engine;

/// What became of an action. Of several runs, the last variant counts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Fate {
    NotDrawn,
    NotDue,
    /// No packet, call or thread met it.
    Idle,
    Skipped(String),
    /// The liar was to falsify a field, and sent no message in which it could.
    Untold,
    Done,
}

impl Fate {
    /// What became of each action of a case in the engine's last run.
    pub(crate) fn of_actions(case: &Case, engine: &Engine) -> Vec<Fate> {
        // A `Lie` that the system has no code for becomes a `Falsify` of any field, without this mark.
        let is_untold = |field| case.marks.contains(&Mark::Falsified) && !engine.exercised().falsified.contains(field);
        let lacks_function = |what: &ActionKind| matches!(*what, ActionKind::HoldIn { name, .. } if !engine.exercised().functions.contains(&name));
        // The first of these actions is due at once in a system that plays rounds.
        let mut in_order =
            case.actions.iter().zip(engine.outcomes().actions()).filter(|(it, _)| it.when == When::InOrder);
        let plays_no_rounds = in_order.next().is_some_and(|(_, outcome)| *outcome == ActionOutcome::NotDue);
        let fates =
            case.actions.iter().zip(engine.outcomes().actions()).enumerate().map(|(place, (action, outcome))| {
                match (outcome, &action.what) {
                    (ActionOutcome::NotDue, _) if plays_no_rounds && action.when == When::InOrder => {
                        Fate::Skipped("`InOrder` is only for a library without a workload of its own".into())
                    }
                    (ActionOutcome::NotDue, _) => Fate::NotDue,
                    (ActionOutcome::Skipped { why, .. }, _) => Fate::Skipped(format::skipped(*why).to_string()),
                    (ActionOutcome::Done { .. }, ActionKind::Falsify(lie)) if is_untold(&lie.field) => Fate::Untold,
                    (ActionOutcome::Done { .. }, what) if lacks_function(what) => {
                        Fate::Skipped("no process with several threads has a function of that name".into())
                    }
                    (ActionOutcome::Done { .. }, what) if engine.exercised().is_idle(place, what) => Fate::Idle,
                    (ActionOutcome::Done { .. }, _) => Fate::Done,
                }
            });
        fates.collect()
    }
}

/// The actions of a file by their lines, and how far each of them came in any run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Fates(BTreeMap<usize, Fate>);

impl Fates {
    /// Adds the last run of an engine.
    pub fn add(&mut self, scenario: &Scenario, case: &Case, engine: &Engine) {
        self.add_fates(scenario, case, &Fate::of_actions(case, engine));
    }

    /// Adds a run in which the actions of the case had these fates.
    pub(crate) fn add_fates(&mut self, scenario: &Scenario, case: &Case, fates: &[Fate]) {
        for (line, index) in scenario.actions_of_file(case) {
            self.note(line, index.and_then(|index| fates.get(index)).cloned().unwrap_or(Fate::NotDrawn));
        }
    }

    /// Adds other runs.
    pub fn merge(&mut self, other: Fates) {
        other.0.into_iter().for_each(|(line, fate)| self.note(line, fate));
    }

    fn note(&mut self, line: usize, fate: Fate) {
        if self.0.get(&line).is_none_or(|known| *known < fate) {
            self.0.insert(line, fate);
        }
    }

    /// Whether the runs did not test the file: an action failed whenever it was due, or no action ever had an effect. A single action
    /// that is never due may wait for a step that only a broken system takes.
    pub(crate) fn leave_the_file_untested(&self) -> bool {
        self.0.values().any(|fate| matches!(fate, Fate::Skipped(_) | Fate::Untold))
            || matches!(self.0.values().max(), Some(Fate::NotDue | Fate::Idle))
    }

    /// The line of each action that took place in no run, and why.
    pub fn never(&self) -> BTreeMap<usize, String> {
        let why = |fate: &Fate| match fate {
            Fate::NotDrawn => Some("no case had it".to_string()),
            Fate::NotDue => Some("it was never due".to_string()),
            Fate::Idle => Some("no packet, call or thread met it".to_string()),
            Fate::Skipped(why) => Some(format!("it was skipped, since {why}")),
            Fate::Untold => {
                Some("the Byzantine replica sent no message with that field; is its name misspelt?".to_string())
            }
            Fate::Done => None,
        };
        self.0.iter().filter_map(|(line, fate)| Some((*line, why(fate)?))).collect()
    }
}

/// The settings of a scenario that change none of these runs: with the value that the scenario's script has, or else with the
/// default, every trace is the same. No system has to declare what it reads.
pub fn ignored_settings(scenario: &Scenario, cases: &[Case], engine: &mut Engine) -> Vec<String> {
    let given = scenario.config.settings().into_iter().zip(scenario.base_config().settings());
    // The heal phase belongs to the simulator, and most runs end before its limits.
    let mut open: Vec<_> =
        given.filter(|(own, base)| own != base && own.name.contains('.')).map(|(_, base)| base).collect();
    // For servers, these follow from the cluster file.
    open.retain(|setting| !(engine.system().is_described() && setting.name.starts_with("cluster.")));
    // Each setting would take another such run.
    if cases.iter().flat_map(|case| &case.actions).any(|action| action.what.is_lengthy()) {
        return Vec::new();
    }
    for case in cases {
        if open.is_empty() {
            break;
        }
        let digest = engine.run(case, RunOptions::PLAIN).digest;
        open.retain(|setting| {
            let mut config = case.config.clone();
            let is_set = config.set(setting.name, setting.value).is_ok();
            let other = Case { config, ..case.clone() };
            is_set && limits::check(&other).is_ok() && engine.run(&other, RunOptions::PLAIN).digest == digest
        });
    }
    open.iter().map(|setting| setting.name.to_string()).collect()
}
