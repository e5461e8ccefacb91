//! Looks up scenarios, phases and fuzz targets by the names used on the command line.

use std::path::Path;

use scenarios::{
    Choice, FileError, FuzzTarget, PHASE_MAX, Release, Scenario, ScenarioFile, ScenarioType, TARGETS, swarm,
};
use sim::invariants::check_filter::CheckFilter;
use sim::observers::coverage::{Goal, WAYPOINTS};
use sim::plan::codec::steps::{join_input, split_input};
use sim::{Case, Plan, plan::codec};

use crate::base::error::{Error, suggestion};
use crate::base::{files, format, system_file};
use crate::cases::limits;
use crate::execute::executor::Job;
use crate::search::formats;
use crate::stored::kmb::Origin;
use crate::systems::{REFERENCE, SystemEntry, described};

/// The scenario with this name.
pub fn scenario(name: &str) -> Result<Scenario, Error> {
    Scenario::find(name).ok_or_else(|| {
        if let Some(target) = TARGETS.iter().find(|target| target.name == name) {
            let names: Vec<_> = target.scenarios.iter().map(|kind| kind.name()).collect();
            return Error::usage(format!("{name} is a fuzz target; its scenarios are {}", names.join(", ")));
        }
        let next = suggestion(name, names(), &format!("{} lists them", format::command("scenarios")));
        Error::usage(format!("unknown scenario `{}`; {next}", name.escape_debug()))
    })
}

/// The names of all scenarios.
fn names() -> impl Iterator<Item = &'static str> {
    Scenario::all().chain(Scenario::attacks()).chain(Scenario::neutral()).map(|scenario| scenario.name)
}

/// The number of seeds whose cases are validated before a scenario from a file is run.
const SEEDS_TRIED: u64 = 20;

/// Reads a scenario from a file.
pub fn scenario_file(path: &Path) -> Result<Scenario, Error> {
    scenario_of(&files::read_toml(path, "a scenario file")?, path)
}

/// The scenario that this text of a file describes.
pub fn scenario_of(text: &str, path: &Path) -> Result<Scenario, Error> {
    let servers = system_file::named().and_then(|_| SystemEntry::find(system_file::SYSTEM).ok()?.description());
    let read = servers.map_or_else(|| Scenario::from_toml(text), |it| Scenario::from_toml_for(text, it.layout()));
    let mut scenario = read.map_err(|FileError { line, message }| {
        Error::usage(format!("{}:{line}: {}", path.display(), with_nearest(&message)))
    })?;
    scenario.file = Some(ScenarioFile { path: path.to_path_buf(), text: text.to_string() });
    for seed in 0..SEEDS_TRIED {
        let case = scenario.random_case(REFERENCE.name, &[], seed);
        limits::check_stored(&case).map_err(|message| Error::usage(format!("{}: {message}", path.display())))?;
    }
    Ok(scenario)
}

/// An error of a scenario file. If it is about an unknown name, it ends with the nearest known one, not with all of them.
pub fn with_nearest(message: &str) -> String {
    let otherwise = "see docs/reference/scenarios.md";
    let next = if let Some(name) = message.strip_prefix("there is no setting ") {
        let settings = sim::Config::default().settings();
        suggestion(name, settings.iter().map(|setting| setting.name), otherwise)
    } else if let Some(name) = message.strip_prefix("there is no invariant ") {
        suggestion(name, sim::invariants::NAMES.iter().copied(), otherwise)
    } else if let Some(name) = message.strip_prefix("there is no scenario ") {
        suggestion(name, names(), otherwise)
    } else if let Some(name) = message.strip_prefix("there is no waypoint ") {
        suggestion(name, WAYPOINTS.iter().map(|(name, _)| *name), otherwise)
    } else if let Some((unknown, known)) = message.split_once(", expected one of ") {
        let name = unknown.split('`').nth(1).unwrap_or_default();
        return format!("{unknown}; {}", suggestion(name, known.split('`').skip(1).step_by(2), otherwise));
    } else {
        return message.to_string();
    };
    format!("{message}; {next}")
}

/// The scenarios with these names (`all` selects all of them) or of this phase.
pub fn scenarios(names: &[String], phase: Option<u8>) -> Result<Vec<Scenario>, Error> {
    scenarios_of(&REFERENCE, names, phase)
}

/// The same for a system. Phase 11 is among `all` for BFT consensus only. For a system that a file describes, `all` is `baseline` and the neutral
/// scenarios; other systems run a neutral scenario only if it is named.
pub fn scenarios_of(system: &SystemEntry, names: &[String], phase: Option<u8>) -> Result<Vec<Scenario>, Error> {
    if let Some(phase) = phase.filter(|phase| *phase > PHASE_MAX) {
        return Err(Error::usage(format!("there is no group {phase}; groups go from 0 to {PHASE_MAX}")));
    }
    let every = names.iter().any(|name| name == "all");
    for name in names.iter().filter(|name| *name != "all") {
        scenario(name)?;
    }
    let all = if system.is_described() { 1 } else { Scenario::all().count() + system.attacks().count() };
    let is_listed = |scenario: &Scenario| names.iter().any(|name| name == scenario.name);
    let meant = |(place, scenario): (usize, Scenario)| {
        let is_named = phase == Some(scenario.phase) || is_listed(&scenario);
        if is_named { Some(scenario.named()) } else { (every && place < all).then_some(scenario) }
    };
    let mut selection: Vec<_> = Scenario::all().chain(Scenario::attacks()).enumerate().filter_map(meant).collect();
    // A scenario that the program has added may have the name of a neutral one.
    let is_free = |neutral: &Scenario| Scenario::all().all(|other| other.name != neutral.name);
    selection.extend(Scenario::neutral().filter(|it| (every && system.is_described() || is_listed(it)) && is_free(it)));
    Ok(selection)
}

fn is_about_lies(target: &FuzzTarget) -> bool {
    target.name.starts_with("byzantine_")
}

/// What a fuzzer's input is decoded for: a fuzz target, or a scenario used as a target.
pub struct Target {
    /// Its name.
    pub name: String,
    /// The system under test.
    pub system: &'static SystemEntry,
    /// Its scenarios that are applicable to the system. The input selects one.
    pub choice: Choice,
    /// The known violations that its runs ignore.
    pub ignored: Vec<String>,
    /// What a search tries to reach.
    pub toward: Option<Goal>,
}

impl Target {
    /// Finds the target with this name for this system, restricted to one scenario if `only` is given.
    pub fn find(system: &'static SystemEntry, name: &str, only: Option<&str>) -> Result<Target, Error> {
        // `swarm` has the scenarios of `combined`, and one more.
        let listed = if name == swarm::NAME { ScenarioType::Combined.name() } else { name };
        let Some(target) = TARGETS.iter().find(|target| target.name == listed) else {
            let scenario = Scenario::find(name).ok_or_else(|| unknown_target(name))?;
            if let Some(only) = only.filter(|only| *only != name) {
                return Err(Error::usage(format!("`{name}` is a scenario itself; leave out --scenario {only}")));
            }
            return Target::of_scenario(system, scenario);
        };
        match only {
            // `swarm` is the default, so the user has not chosen a group, and may name any scenario.
            Some(only) if name == swarm::NAME => return Target::of_scenario(system, scenario(only)?),
            Some(only) => return Target::restricted(system, target, only),
            None => {}
        }
        let applicable = |scenario: Scenario| {
            // In another target, the inputs of a system that trusts its peers keep their meaning.
            let scenario = system.scenario(if is_about_lies(target) { scenario.named() } else { scenario });
            system.not_applicable(&scenario).is_none().then_some(scenario)
        };
        if name == swarm::NAME && system.is_described() {
            let choice = Choice::of_neutral(applicable).expect("`mixed` applies to every cluster");
            return Ok(Target { name: name.to_string(), system, choice, ignored: Vec::new(), toward: None });
        }
        let has_all = target.name == ScenarioType::Combined.name();
        let mut more: Vec<_> = system.attacks().filter(|_| has_all).map(applicable).collect();
        if name == swarm::NAME {
            more.push(applicable(ScenarioType::Combined.create_scenario()).map(|_| system.scenario(Scenario::swarm())));
        }
        let choice = Choice::of_target_and(target, |kind| applicable(kind.create_scenario()), more);
        let choice = choice
            .ok_or_else(|| Error::usage(format!("no scenario of target {name} is applicable to {}", system.name)))?;
        Ok(Target { name: name.to_string(), system, choice, ignored: Vec::new(), toward: None })
    }

    /// Finds the targets with these names, without duplicates. `all` selects all that are applicable to the system.
    pub fn several(system: &'static SystemEntry, names: &[String]) -> Result<Vec<Target>, Error> {
        let mut targets: Vec<Target> = Vec::new();
        for name in names {
            let found = match name.as_str() {
                "all" => TARGETS
                    .iter()
                    .filter(|target| !is_about_lies(target) || !system.profile.misses(sim::Feature::Liars))
                    .filter_map(|target| Target::find(system, target.name, None).ok())
                    .collect(),
                name => vec![Target::find(system, name, None)?],
            };
            for target in found {
                if targets.iter().all(|known| known.name != target.name) {
                    targets.push(target);
                }
            }
        }
        if targets.is_empty() {
            return Err(Error::usage(format!("no target is applicable to {}; name a scenario", system.name)));
        }
        Ok(targets)
    }

    /// The scenario in a file, used as a target.
    pub fn of_file(system: &'static SystemEntry, path: &Path) -> Result<Target, Error> {
        let scenario = scenario_file(path)?;
        described::check_first_leader(system, &scenario)?;
        Target::of_scenario(system, scenario)
    }

    fn restricted(system: &'static SystemEntry, target: &FuzzTarget, only: &str) -> Result<Target, Error> {
        let scenario = scenario(only)?;
        if !scenario.kind.is_some_and(|kind| target.scenarios.contains(&kind)) {
            let names: Vec<_> = target.scenarios.iter().map(|kind| kind.name()).collect();
            let name = target.name;
            let names = names.join(", ");
            return Err(Error::usage(format!("scenario {only} is not in target {name}; it has {names}")));
        }
        Target::of_scenario(system, scenario)
    }

    /// The target is named after the scenario. An input decodes to the same case whether the scenario was named
    /// directly or selected from a target.
    pub fn of_scenario(system: &'static SystemEntry, scenario: Scenario) -> Result<Target, Error> {
        let scenario = scenario.named();
        if let Some(reason) = system.not_applicable(&scenario) {
            let message = format!("scenario {} is not applicable to {}, since {reason}", scenario.name, system.name);
            return Err(Error::usage(message));
        }
        let (name, toward) = (scenario.name.to_string(), scenario.toward.clone());
        Ok(Target { name, system, choice: Choice::only(system.scenario(scenario)), ignored: Vec::new(), toward })
    }

    /// Decodes an input to a case.
    pub fn case(&self, bugs: &[String], input: &[u8]) -> Case {
        self.decoded(bugs, input).case
    }

    /// The same as the executor takes it, with its origin.
    pub(crate) fn decoded(&self, bugs: &[String], input: &[u8]) -> Job {
        let plan = codec::decode(input);
        let scenario = self.choice.pick(plan.scenario);
        let case = scenario.planned_case(self.system.name, bugs, &plan);
        let case = Case { steps: split_input(input).1, checks: CheckFilter::of(&self.ignored), ..case };
        Job::drawn(scenario, case, Origin::Fuzz { target: self.name.clone(), input: input.to_vec() })
    }

    /// Its only scenario, if that was read from a file.
    pub(crate) fn scenario_of_file(&self) -> Option<&Scenario> {
        if let [scenario @ Scenario { file: Some(_), .. }] = self.choice.scenarios() { Some(scenario) } else { None }
    }

    /// Decodes an input as an earlier release did.
    ///
    /// # Errors
    /// If it is not known what the release made of inputs for this system or scenario.
    pub fn case_of(&self, release: Release, bugs: &[String], input: &[u8]) -> Result<Case, Error> {
        let (name, system) = (release.name(), self.system.name);
        if release == Release::First && system != REFERENCE.name {
            return Err(Error::usage(format!(
                "inputs of {name} are known for vsr only; for {system}, write failure files with `corpus export` of that release"
            )));
        }
        let plan = release.plan(input);
        let today = self.choice.pick(plan.scenario);
        let scenario = release.scenario(today);
        let scenario = scenario.ok_or_else(|| Error::usage(format!("{name} had no scenario {}", today.name)))?;
        Ok(Case { checks: CheckFilter::of(&self.ignored), ..scenario.planned_case(system, bugs, &plan) })
    }

    /// An input that has the actions that this one had in an earlier release, with their times in the units of an input. Also
    /// returns how many of them today's scenario does not allow, and so replaces or moves.
    ///
    /// # Errors
    /// As [`Target::case_of`].
    pub fn migrated(&self, release: Release, input: &[u8]) -> Result<(Vec<u8>, usize), Error> {
        let Case { actions, .. } = self.case_of(release, &[], input)?;
        if self.case(&[], input).actions == actions {
            return Ok((input.to_vec(), 0));
        }
        let migrated = codec::encode(&Plan { bare: true, actions, ..release.plan(input) });
        let (meant, got) = (codec::decode(&migrated).actions, self.case(&[], &migrated).actions);
        Ok((migrated, meant.iter().zip(&got).filter(|(meant, got)| meant != got).count()))
    }

    /// The canonical form of an input. It decodes to the same case, each choice in it is an index, and unused bytes are
    /// 0.
    pub fn canonical(&self, input: &[u8]) -> Vec<u8> {
        let mut plan = codec::decode(input);
        plan.scenario = self.choice.number(plan.scenario);
        join_input(codec::encode(&plan), split_input(input).1.as_deref())
    }
}

fn unknown_target(name: &str) -> Error {
    if formats::is_format(name) {
        return Error::usage(format!(
            "`{name}` reads bytes and runs no cluster, so there are no states to guide by; `cargo fuzz run {name}`"
        ));
    }
    let targets: Vec<_> = TARGETS.iter().map(|target| target.name).chain([swarm::NAME]).collect();
    let names = targets.iter().copied().chain(names());
    let otherwise = format!("the targets are {}, and every scenario is one", targets.join(", "));
    let next = suggestion(name, names, &otherwise);
    Error::usage(format!("unknown fuzz target `{}`; {next}", name.escape_debug()))
}
