//! The plans for servers. Their runs take a thousand times as long as those of a library, so each has to try
//! something new. The strategies share [one budget](super::budget).

use std::collections::BTreeMap;

use scenarios::roster::{admits, roster_of};
use scenarios::{Choice, Draw, Scenario};
use sim::{ActionKind, Plan};

use super::budget::{Budget, Claim};
use super::commands::Commands;
use super::pairs::Pairs;
use super::pairs::probes::{Probe, Scope, Trunk};
use super::procedures::Procedures;
use super::stage::Stage;
use super::strategy::Strategy;
use super::{Mutator, Request, any_seed, fresh, long_faults, open_ended, races, traffic};
use crate::search::corpus::hash_name;
use crate::systems::Engine;

/// The probes with one fault of a short trunk, of a scenario's run, of a procedure, and of a load or a slow recovery.
const OF_SHORT: usize = 8;
const OF_SCRIPT: usize = 4;
const OF_PROCEDURE: usize = 2;
const OF_LENGTHY: usize = 12;
/// The single steps of a `Preempt` are about so much work.
const PREEMPTING: u64 = 4_000;
/// The percentage of batches in the scenario `idle`, besides its equal share, if the cluster has administrative commands.
/// A later write hides much of what an interrupted command has lost.
const IDLE: u64 = 20;

/// The state of the strategies for servers.
#[derive(Default)]
pub(super) struct Servers {
    pub budget: Budget,
    pub traffic: traffic::Traffic,
    pub races: races::Races,
    pub procedures: Procedures,
    pub commands: Commands,
    /// The classics that are left, the first one last; `None` until they are drawn.
    classics: Option<Vec<Plan>>,
    /// The last run of each scenario's script that has passed.
    trunks: BTreeMap<u8, Trunk>,
    /// The probes that are left of this turn, the first one last, and the one that runs.
    probes: Vec<Probe>,
    probe: Option<Probe>,
    /// The input that was made last. Others, such as those of a corpus, belong to no turn.
    made: Option<Vec<u8>>,
}

impl Mutator {
    pub(super) fn has_test(&self) -> bool {
        roster_of(&self.choice.scenarios()[0]).is_some_and(|it| it.has_test)
    }

    fn claims(&self) -> Vec<Claim> {
        let has_clients = self.choice.scenarios().iter().any(|it| admits(it, &ActionKind::Clients { count: 1 }));
        let claim = |&strategy: &Strategy| {
            let (share, first) = match strategy {
                Strategy::Classic => (25, 0),
                Strategy::Commands => (self.servers.commands.share(&self.choice), 0),
                // A serving node has few sites, so most of what these find comes early.
                Strategy::Risks => (70 - (self.runs / 4).min(35), 0),
                Strategy::Pair => (if has_clients { 8 } else { 20 }, u64::from(has_clients)),
                Strategy::Batch => (25, 2),
                Strategy::Races => (self.servers.races.share(has_clients, self.has_test()), 3),
                Strategy::BareMajority => (10, 1),
                // A driver or a test has timeouts and leases of its own.
                Strategy::Linger => (if has_clients { 8 } else { 25 }, 2),
                Strategy::Procedure => (self.servers.procedures.share(&self.choice), 1),
                Strategy::Load => (12, 8),
                Strategy::Preempt => (3, 1),
                Strategy::Recovery => (if has_clients { 15 } else { 80 }, 2),
                // Without sites, only the properties can guide the search.
                Strategy::Resume if !self.pairs.as_ref().is_some_and(Pairs::has_sites) => (70, 1),
                _ => (6, 1),
            };
            let growth = if strategy == Strategy::Load { self.servers.traffic.growth() } else { 1 };
            Claim { strategy, share, first, growth }
        };
        Strategy::ALL.iter().filter(|it| !self.without.contains(&it.name())).map(claim).collect()
    }

    /// Writes the next input of the present turn, or begins another turn.
    pub(super) fn by_budget(&mut self, request: &mut Request<'_>, draw: &mut Draw) -> Option<usize> {
        let size = if let Some(plan) = self.next_probe() {
            request.write(self.choice.pick(plan.scenario), plan)
        } else {
            let mut claims = self.claims();
            self.servers.budget.order(&mut claims);
            let mut asked = claims.iter().enumerate();
            let (place, size) = asked.find_map(|(place, it)| Some((place, it.strategy.next(self, request, draw)?)))?;
            self.servers.budget.begin(&claims[place], &claims[..place]);
            size
        };
        self.servers.made = Some(request.data[..size].to_vec());
        Some(size)
    }

    fn next_probe(&mut self) -> Option<Plan> {
        self.servers.probe = self.servers.probes.pop();
        self.servers.probe.as_ref().map(|probe| probe.plan.clone())
    }

    /// Takes in the engine's last run. `can_branch` says whether a branch of its plan would get the same steps.
    pub(super) fn learn_of_servers(&mut self, input: &[u8], engine: &Engine, can_branch: bool) {
        let has_test = self.has_test();
        let (servers, plan) = (&mut self.servers, open_ended(input));
        let turn = servers.made.take_if(|made| made == input).and(servers.budget.turn());
        if let Some(turn) = turn {
            servers.budget.charge(engine.work() + if turn == Strategy::Preempt { PREEMPTING } else { 0 });
        }
        servers.traffic.saw(&plan, engine.simulated(), engine.timing());
        servers.races.saw(&plan, engine.tally());
        let Some(pairs) = &mut self.pairs else { return };
        // A run that was cut off has not shown what its fault does, so it is no try.
        let outcomes = if engine.cut_off().is_some() { &[] } else { engine.outcomes().actions() };
        let visits = pairs.meet(&self.choice, &plan, (engine.visits(), engine.tally()));
        if let Some(probe) = turn.and_then(|_| servers.probe.take()) {
            return pairs.count_probe(&probe, outcomes, engine.has_passed());
        }
        // A violation may have come before the other faults of a batch could show theirs.
        pairs.count_batch(engine.tally(), if engine.has_passed() { outcomes } else { &[] });
        let draw = &mut Draw::new(plan.seed.into(), "probes");
        let trunk = Trunk { plan, visits, speed: engine.timing().speed };
        let wanted = match turn.filter(|_| can_branch && engine.has_passed()) {
            Some(Strategy::Risks) => (Scope::Risks, OF_SHORT),
            Some(Strategy::Load | Strategy::Recovery) => (Scope::Lengthy, OF_LENGTHY),
            Some(Strategy::Procedure) if servers.procedures.is_probed(&self.choice) => {
                (Scope::Rare, if has_test { 1 } else { OF_PROCEDURE })
            }
            Some(Strategy::Commands) => return servers.commands.saw(&self.choice, &trunk.plan, &trunk.visits, draw),
            Some(Strategy::Classic | Strategy::Random) => {
                return drop(servers.trunks.insert(trunk.plan.scenario, trunk));
            }
            _ => return,
        };
        servers.probes = pairs.probes(&self.choice, &trunk, wanted, draw);
    }

    /// The first probe of a scenario's run. A test cannot continue from a snapshot, so it gets no more in a row.
    pub(super) fn pair(&mut self, draw: &mut Draw) -> Option<Plan> {
        let (count, trunks) = (if self.has_test() { 1 } else { OF_SCRIPT }, &self.servers.trunks);
        let trunk = trunks.values().nth(draw.below(trunks.len().max(1) as u64) as usize)?;
        self.servers.probes = self.pairs.as_mut()?.probes(&self.choice, trunk, (Scope::All, count), draw);
        self.next_probe()
    }

    /// Notes that an input has passed, so that no worker runs it again on the same programs. Steps are learned only by
    /// running them.
    pub(crate) fn settle(&mut self, input: &[u8]) {
        if let Some(pairs) = self.pairs.as_mut().filter(|_| !self.steps.are_used()) {
            pairs.ledger.claim(hash_name(input));
        }
    }

    pub(crate) fn is_settled(&mut self, input: &[u8]) -> bool {
        self.pairs.as_mut().is_some_and(|pairs| pairs.ledger.is_done(&hash_name(input)))
    }

    /// Many pairs, on top of the script of a scenario.
    pub(super) fn batch(&mut self, draw: &mut Draw) -> Option<Plan> {
        let has_commands = roster_of(&self.choice.scenarios()[0]).is_some_and(|it| !it.commands.is_empty());
        let idle = byte_of(&self.choice, "idle").filter(|_| has_commands && draw.chance(IDLE));
        let scenario = idle.unwrap_or_else(|| self.any_scenario(draw));
        let mut actions = self.pairs.as_mut()?.batch(self.choice.pick(scenario), draw);
        actions.first()?;
        actions.extend(traffic::varied(self.choice.pick(scenario), draw));
        Some(Plan { scenario, seed: any_seed(draw), actions, ..Plan::default() })
    }

    pub(super) fn random(&self, draw: &mut Draw) -> Plan {
        let scenario = self.any_scenario(draw);
        let mut plan = fresh::scripted(&Stage::whole(self.choice.pick(scenario)), usize::MAX, draw);
        plan.actions.extend(traffic::varied(self.choice.pick(scenario), draw));
        Plan { scenario, seed: any_seed(draw), ..plan }
    }

    /// A plan that resumes from progress that the user has named: a property of the servers, or a step toward the goal.
    pub(super) fn resumed(&mut self, draw: &mut Draw) -> Option<Plan> {
        let place = self.frontier.pick(|count| draw.below(count))?;
        // A branch, the new faults and an early heal phase have to fit behind the place.
        let actions = open_ended(&place.input).actions;
        let of_batch = actions.iter().take_while(|action| action.when.site().is_some()).count();
        let most = super::BRANCHED_MAX + of_batch;
        let has_room = actions.len() + super::FURTHER_OF_SERVERS + 2 <= most;
        (has_room && !actions.iter().any(traffic::is_costly)).then(|| self.continued(&place, most, draw))
    }

    /// The next of the [classic](Scenario::classics) plans, if the target has their scenarios. The faults that most often find
    /// something come first. Each runs once on the same programs.
    pub(super) fn next_classic(&mut self, seed: u32) -> Option<Plan> {
        let choice = &self.choice;
        let plan = |(name, seed): (&str, u32)| Some(Plan { scenario: byte_of(choice, name)?, seed, ..Plan::default() });
        let all = || {
            let mut draw = Draw::new(seed.into(), "classics");
            let mut plans: Vec<_> = Scenario::classics(&mut draw).into_iter().filter_map(plan).collect();
            let early = plans.len().min(2);
            let lasting = [long_faults::endless(choice, &mut draw), long_faults::losses(choice, &mut draw)];
            plans.splice(early..early, lasting.concat());
            plans.into_iter().rev().collect()
        };
        let left = self.servers.classics.get_or_insert_with(all);
        loop {
            let plan = left.pop()?;
            if self.pairs.as_mut().is_none_or(|pairs| pairs.ledger.claim(format!("classic {}", left.len()))) {
                return Some(plan);
            }
        }
    }
}

/// The byte that selects a neutral scenario, if the target has it.
fn byte_of(choice: &Choice, name: &str) -> Option<u8> {
    choice.scenarios().iter().position(|it| it.file.is_none() && it.name == name).map(|index| choice.byte(index))
}
