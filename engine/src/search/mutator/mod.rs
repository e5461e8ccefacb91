//! The mutator: generates fresh plans, and changes plans action by action.
//!
//! libFuzzer's own mutations operate on bytes. They can set a field to any value, but hardly ever add a valid action,
//! remove one without shifting all that follow, or move one by a small amount. This mutator decodes the input, changes
//! the plan, and encodes it again. It uses the scenario that the input selects. Actions that it adds are aimed (`aimed.rs`)
//! or drawn as in its random runs. An action that the scenario replaces by another one (see `Palette::allow`) is
//! replaced before it is changed, so that a small step remains small.
//!
//! Mutations search close to known inputs. Most bugs are far from those, but common: a fresh plan of random actions (`fresh.rs`)
//! finds them sooner. Others take many steps: plans of rounds go on from rare facts (`rounds`). `library.rs` has the strategies
//! for libraries, and their shares. Small changes of a whole plan (`changed.rs`) serve `regress`.
//! In the target `swarm`, fresh plans have a cluster and settings of their own, and consist of repeating faults (`rules.rs`).
//! Plans for servers come from a table of sites and faults (`pairs`), and `strategy.rs` lists their strategies.
//! `vopr bench --without` measures what a part gains.
//!
//! The output is a pure function of the bytes, libFuzzer's seed, the focus (`focus.rs`), and the earlier inputs and mutations.

use std::rc::Rc;

use scenarios::roster::last_heal;
use scenarios::rounds::has_rounds;
use scenarios::settings::drawn_settings;
use scenarios::{Choice, Draw, Scenario, swarm};
use serde::{Deserialize, Serialize};
use sim::observers::coverage::Moment;
use sim::plan::codec::steps::{STEPS_BYTES_MAX, split_input};
use sim::plan::{RECORD_BYTES, codec};
use sim::{Action, ActionKind, Plan, Time, When};

use crate::campaigns::pairs::Ledger;
use crate::systems::Engine;

pub(crate) use directed::Difference;
use focus::Focus;
use frontier::Frontier;
use library::Library;
use pairs::Pairs;
pub(crate) use pairs::drop_waiting;
use rounds::Rounds;
use stage::Stage;
use strategy::Strategy;

mod aimed;
mod bare_majority;
mod budget;
mod changed;
mod commands;
mod deployment;
mod directed;
pub(crate) mod focus;
mod fresh;
mod frontier;
mod library;
mod library_strategy;
mod long_faults;
mod lying;
mod pairs;
mod procedures;
mod races;
mod resumed;
mod rounds;
mod rules;
mod stage;
mod steps;
mod strategy;
mod subject;
mod traffic;
mod variants;

/// libFuzzer's own mutation. Takes a buffer, the number of bytes in use and the maximum length, and returns the new
/// length.
pub type MutateBytes = fn(&mut [u8], usize, usize) -> usize;

macro_rules! changes {
    ($($(#[$attribute:meta])* $change:ident = $name:literal,)*) => {
        /// A part of the mutator, so that each can be measured.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
        #[serde(rename_all = "kebab-case")]
        pub enum Change { $($(#[$attribute])* $change,)* }

        impl Change {
            /// All of them.
            pub const ALL: [Change; 16] = [$(Change::$change),*];

            /// Its name on the command line.
            pub fn name(self) -> &'static str {
                match self { $(Change::$change => $name,)* }
            }
        }
    };
}

changes! {
    /// Generate a new plan, independent of the input.
    Fresh = "fresh",
    /// Resume from a property or a step toward the goal, and continue differently.
    Continue = "continue",
    /// Add faults that hit the replica at which something has just happened.
    Aim = "aim",
    /// End all faults soon after the rare state from which a plan resumes.
    Heal = "heal",
    /// libFuzzer's own mutations of bytes.
    Bytes = "bytes",
    /// Change the seed together with another mutation.
    Reseed = "reseed",
    /// Add an action.
    Add = "add",
    /// Remove an action.
    Drop = "drop",
    /// Duplicate an action.
    Duplicate = "duplicate",
    /// Move an action to an earlier or later time.
    Move = "move",
    /// Aim an action at another replica.
    Retarget = "retarget",
    /// Change one field of an action by a small step.
    Tweak = "tweak",
    /// Replace an action by another action at the same time.
    Replace = "replace",
    /// Change only the seed.
    Seed = "seed",
    /// Switch to another scenario of the target.
    Scenario = "scenario",
    /// Change the liar, or switch the scenario's own faults on or off.
    Header = "header",
}

/// The percentage of fresh plans whose faults are aimed.
const AIMED_FRESH: u64 = 50;
/// The most actions of a plan that resumes a run of servers. Otherwise, plans would grow until the
/// cluster does no work.
const BRANCHED_MAX: usize = 16;
/// The strategies that need to know what runs have reached.
pub(crate) const WITH_FEEDBACK: [&str; 3] = ["continue", "change", Rounds::FEEDBACK];
/// The parts that all systems have, and that can be switched off like a strategy.
const PARTS: [&str; 3] = [steps::NAME, steps::VARIANTS, subject::NAME];
/// Each restart of a server costs as much as many requests, so a plan that resumes adds at most so many actions.
const FURTHER_OF_SERVERS: usize = 4;
/// The room that steps leave to a plan.
const PLAN_BYTES_MIN: usize = 1024;

/// Mutates inputs of one fuzz target.
pub struct Mutator {
    choice: Choice,
    /// The byte that selects `swarm`, if the target has it.
    swarm: Option<u8>,
    /// `None` for servers, and while one of its strategies makes an input.
    library: Option<Box<Library>>,
    /// The names of the strategies and changes that are switched off.
    without: Vec<&'static str>,
    frontier: Frontier,
    /// The table of sites and faults, if the system has sites.
    pairs: Option<Pairs>,
    was_new: bool,
    /// Whether a run has come to a property of the system.
    has_properties: bool,
    runs: u64,
    /// How many of them have met a known bug.
    known_runs: u64,
    steps: steps::Steps,
    servers: deployment::Servers,
}

impl Mutator {
    /// Creates a mutator for the target with these scenarios.
    pub fn new(choice: &Choice) -> Self {
        let swarm = choice.scenarios().iter().position(Scenario::is_swarm).map(|index| choice.byte(index));
        let is_library = !choice.scenarios().iter().all(Scenario::has_layout);
        Mutator {
            choice: choice.clone(),
            swarm,
            library: is_library.then(Box::default),
            without: Vec::new(),
            frontier: Frontier::default(),
            pairs: Pairs::new(choice),
            was_new: false,
            has_properties: false,
            runs: 0,
            known_runs: 0,
            steps: steps::Steps::default(),
            servers: deployment::Servers::default(),
        }
    }

    /// One that makes only random fault schedules.
    pub(crate) fn without_feedback(choice: &Choice) -> Self {
        Mutator { without: WITH_FEEDBACK.into(), ..Mutator::new(choice) }
    }

    /// Switches some changes off.
    #[must_use]
    pub fn without(self, without: &[Change]) -> Self {
        Mutator { without: without.iter().map(|change| change.name()).collect(), ..self }
    }

    /// Switches off a strategy that [`Change`] has no variant for. Returns whether this search has it.
    pub(crate) fn switch_off(&mut self, name: &str) -> bool {
        let own = if self.library.is_some() { Library::names() } else { Strategy::ALL.map(Strategy::name).into() };
        let known = own.into_iter().chain(PARTS).find(|known| *known == name);
        self.without.extend(known);
        known.is_some()
    }

    /// The names of the strategies of all systems.
    pub(crate) fn strategy_names() -> impl Iterator<Item = &'static str> {
        Library::names().into_iter().chain(Strategy::ALL.map(Strategy::name)).chain(PARTS)
    }

    /// Leaves the facts and sites outside of this focus to other campaigns.
    pub(crate) fn focus_on(&mut self, focus: Focus) {
        self.pairs.iter_mut().for_each(|pairs| pairs.focus = focus.clone());
        if let Some(library) = &mut self.library {
            library.rounds.focus = focus;
        }
    }

    /// Counts the tries of sites and faults in this ledger, together with other workers.
    pub(crate) fn with_ledger(mut self, ledger: Ledger) -> Self {
        if let Some(pairs) = &mut self.pairs {
            pairs.ledger = ledger;
        }
        self
    }

    /// Records the engine's last run, which was that of this input and may have ended at a known bug.
    pub(crate) fn saw_run(&mut self, input: &[u8], engine: &Engine, is_known: bool) {
        let (input, steps) = split_input(input);
        // The variants of a vacuous run would mostly be vacuous, too.
        let is_barren = is_known || self.keeps_subject() && !engine.reached_its_situation();
        let shared = Rc::from(input);
        // A timed plan cannot go on from a moment in a round.
        let moments = if has_rounds(&codec::decode(input)) { &[] } else { engine.moments() };
        self.was_new = self.frontier.saw(&shared, engine.reached(), moments, is_barren);
        self.charge(engine.simulated());
        self.has_properties |= !engine.properties().is_empty();
        let can_branch = self.steps.learn((input, steps.is_some()), engine, self.was_new);
        (self.runs, self.known_runs) = (self.runs + 1, self.known_runs + u64::from(is_known));
        if engine.system().is_described() {
            self.learn_of_servers(input, engine, can_branch);
        } else if let Some(library) = &mut self.library {
            library.rounds.saw(&self.choice, &shared, engine, is_known || !engine.has_passed());
        }
    }

    /// Whether the target is a library's named one, whose runs should reach the marks of their scenarios.
    fn keeps_subject(&self) -> bool {
        let first = &self.choice.scenarios()[0];
        let is_named = self.swarm.is_none() && first.file.is_none() && !first.has_layout();
        // If the scripts lead most runs into known bugs, other plans find more.
        is_named
            && 2 * self.known_runs <= self.runs
            && !self.frontier.has_goal()
            && !self.without.contains(&subject::NAME)
    }

    /// Records that an input was run and reached these slots of the coverage map at these moments. `events` were simulated.
    pub fn saw(&mut self, input: &[u8], reached: &[u32], moments: &[Moment], events: u64) {
        self.was_new = self.frontier.saw(&Rc::from(input), reached, moments, false);
        self.charge(events);
    }

    /// The same for a run that ended at a known bug. The search goes on from the states that it reached, but spends its time on
    /// inputs that get past known bugs: most changes of this one would end where it did.
    pub fn saw_known(&mut self, input: &[u8], reached: &[u32], moments: &[Moment], events: u64) {
        self.was_new = self.frontier.saw(&Rc::from(input), reached, moments, true);
        self.charge(events);
    }

    fn charge(&mut self, events: u64) {
        self.library.iter_mut().for_each(|library| library.charge(events));
    }

    /// Whether the system has asked for steps.
    pub(crate) fn has_steps(&self) -> bool {
        self.steps.are_used()
    }

    /// The number of edges that servers have reached; `None` if they take no steps.
    pub(crate) fn edges(&self) -> Option<usize> {
        self.has_steps().then(|| self.steps.edges())
    }

    /// Records only that a run has taken so many events, for a search without feedback.
    pub(crate) fn saw_length(&mut self, events: u64) {
        self.runs += 1;
        self.charge(events);
    }

    /// Whether the last input was the first to reach some slot. libFuzzer need not read the counters of any other.
    pub(crate) fn was_new(&self) -> bool {
        self.was_new
    }

    /// Implements libFuzzer's `LLVMFuzzerCustomMutator`: writes another input of at most `max_size` bytes to `data`, and returns
    /// its length. `data[..size]` is the input that libFuzzer chose. Only its own mutations, which `bytes` runs, change that one,
    /// and vopr's if no other strategy has a plan.
    pub fn mutate(
        &mut self,
        data: &mut [u8],
        size: usize,
        max_size: usize,
        seed: u32,
        bytes: Option<MutateBytes>,
    ) -> usize {
        // What an input may have beyond a whole plan is for its steps.
        let of_plan = max_size.checked_sub(STEPS_BYTES_MAX).filter(|rest| *rest >= PLAN_BYTES_MIN).unwrap_or(max_size);
        if !self.steps.are_used() {
            return self.mutate_plan(data, size.min(of_plan), of_plan, seed, bytes);
        }
        let (draw, is_on) = (&mut Draw::new(seed.into(), steps::NAME), !self.without.contains(&steps::NAME));
        let own = self
            .steps
            .plan(self.has_test(), draw)
            .map(|plan| codec::encode(&plan))
            .filter(|plan| is_on && plan.len() <= of_plan);
        let varies = own.is_some() || is_on && draw.chance(50);
        let plan = own.unwrap_or_else(|| {
            let size = split_input(&data[..size]).0.len().min(of_plan);
            let size = self.mutate_plan(data, size, of_plan, seed, bytes);
            data[..size].to_vec()
        });
        let has_variants = !self.without.contains(&steps::VARIANTS);
        let input = self.steps.input(&plan, (&self.choice, max_size), (varies, has_variants), draw);
        data[..input.len()].copy_from_slice(&input);
        input.len()
    }

    fn mutate_plan(
        &mut self,
        data: &mut [u8],
        size: usize,
        max_size: usize,
        seed: u32,
        bytes: Option<MutateBytes>,
    ) -> usize {
        let mut draw = Draw::new(seed.into(), "mutate");
        let Some(actions_max) = (max_size / RECORD_BYTES).checked_sub(1) else {
            return bytes.map_or(size, |bytes| bytes(data, size, max_size));
        };
        let request = &mut Request { data, size, max_size, actions_max, seed, bytes };
        let Some(mut library) = self.library.take() else {
            let made = self.by_budget(request, &mut draw);
            // Random plans make the input if no other strategy does, even if they are switched off.
            return made.or_else(|| Strategy::Random.next(self, request, &mut draw)).unwrap_or(size);
        };
        let size = library.next(self, request, &mut draw);
        self.library = Some(library);
        size
    }

    fn is_on(&self, name: &str) -> bool {
        !self.without.contains(&name)
    }

    fn makes(&self, change: Change) -> bool {
        self.is_on(change.name())
    }

    /// A plan that is independent of all others.
    fn fresh(&self, actions_max: usize, draw: &mut Draw) -> Plan {
        if let Some(scenario) = self.swarm {
            return self.swarmed(scenario, actions_max, draw);
        }
        let scenario = self.any_scenario(draw);
        let is_aimed = self.makes(Change::Aim) && draw.chance(AIMED_FRESH);
        let seed = any_seed(draw);
        let stage = Stage::whole(self.choice.pick(scenario));
        Plan { scenario, seed, ..fresh::plan(&stage, is_aimed, actions_max, draw) }
    }

    /// Without a corpus, a named target soon runs each of its scripts, so that a few runs find what it was written for.
    fn opening(&self, draw: &mut Draw) -> Option<Plan> {
        let index = (self.runs as usize).checked_sub(1).filter(|index| *index < self.choice.scenarios().len())?;
        let scenario = self.choice.byte(index);
        self.swarm.is_none().then(|| Plan {
            scenario,
            seed: any_seed(draw),
            liar: draw.below(256) as u8,
            ..Plan::default()
        })
    }

    /// A case of `vopr run`.
    fn scripted(&self, actions_max: usize, draw: &mut Draw) -> Plan {
        // `swarm` is the last scenario, and has no script.
        let scenario = self.choice.byte(draw.below(self.choice.scenarios().len() as u64 - 1) as usize);
        let stage = Stage::whole(self.choice.pick(scenario));
        Plan { scenario, seed: any_seed(draw), ..fresh::scripted(&stage, actions_max, draw) }
    }

    /// A fresh plan of `swarm`, mostly in the cheaper of two clusters.
    fn swarmed(&self, scenario: u8, actions_max: usize, draw: &mut Draw) -> Plan {
        let cost = |seed: &u32| {
            let it = &self.choice.pick(scenario).drawn(*seed).config.cluster;
            it.size() + 2 * it.byzantine + 4 * u8::from(it.clock_ping > 0) + u8::from(it.scrub_iops > 0)
        };
        let seed = (0..draw.pick(&[1, 2, 2])).map(|_| any_seed(draw)).min_by_key(cost).unwrap_or_default();
        let head = Plan { scenario, seed, actions: vec![drawn_settings(draw)], ..Plan::default() };
        let stage = Stage::of(self.choice.pick(scenario), &head);
        let plan = fresh::plan(&stage, false, actions_max, draw);
        let quiet = fresh::quiet_clients(&stage, draw);
        Plan { scenario, seed, actions: [head.actions, quiet, plan.actions].concat(), ..plan }
    }

    /// Another seed for a plan. In `swarm`, it chooses the same cluster.
    fn reseeded(&self, plan: &Plan, draw: &mut Draw) -> u32 {
        let kept = if self.choice.pick(plan.scenario).is_swarm() { !swarm::RUN_BITS } else { 0 };
        plan.seed & kept | any_seed(draw) & !kept
    }

    /// The byte that selects a random scenario of the target.
    fn any_scenario(&self, draw: &mut Draw) -> u8 {
        self.choice.byte(draw.below(self.choice.scenarios().len() as u64) as usize)
    }
}

fn at(time: Time, what: impl Into<ActionKind>) -> Action {
    Action { when: When::At(time), what: what.into() }
}

fn is_branch(action: &Action) -> bool {
    matches!(action.what, ActionKind::Branch { .. })
}

/// The plan of an input, without an early heal phase: what is added behind it would not happen.
fn open_ended(input: &[u8]) -> Plan {
    let mut plan = codec::decode(input);
    plan.actions.retain(|action| action.what != ActionKind::Heal);
    plan
}

/// One of the items, each with a chance in proportion to its weight. `None` if no weight is above 0.
fn by_weight<T>(mut items: impl Iterator<Item = (T, u64)> + Clone, draw: &mut Draw) -> Option<T> {
    let mut left = draw.below(items.clone().map(|(_, weight)| weight).sum::<u64>().max(1));
    items.find(|(_, weight)| left.checked_sub(*weight).inspect(|less| left = *less).is_none()).map(|(item, _)| item)
}

/// The arguments of [`Mutator::mutate`].
struct Request<'a> {
    data: &'a mut [u8],
    size: usize,
    max_size: usize,
    actions_max: usize,
    seed: u32,
    bytes: Option<MutateBytes>,
}

impl Request<'_> {
    /// Writes as many actions of a plan as fit, and returns the length. One that waits for a site takes two records.
    fn write(&mut self, scenario: &Scenario, mut plan: Plan) -> usize {
        if plan.actions.iter().all(|action| action.what != ActionKind::Heal) {
            plan.actions.extend(last_heal(scenario));
        }
        let mut bytes = codec::encode(&plan);
        while bytes.len() > self.max_size && plan.actions.pop().is_some() {
            bytes = codec::encode(&plan);
        }
        self.data[..bytes.len()].copy_from_slice(&bytes);
        bytes.len()
    }
}

fn any_seed(draw: &mut Draw) -> u32 {
    draw.below(1 << 32) as u32
}

#[cfg(test)]
mod tests;
