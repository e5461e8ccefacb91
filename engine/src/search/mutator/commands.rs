//! A few fixed plans for each command of `[admin]`. Most published bugs of such commands need something after the command, and
//! random fault schedules seldom have that. Each plan ends with a restart of all nodes, since a server reads what a command has
//! written only when it starts.

use std::collections::{BTreeSet, VecDeque};

use scenarios::roster::{admits, nodes_of, roster_of};
use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::base::time::MILLISECOND;
use sim::observers::sites::{SiteKind, SiteVisit};
use sim::plan::label::Label;
use sim::{Action, ActionKind, Plan, ReplicaId, Target, Time};

use super::pairs::menu::short;
use super::procedures::scenario_of;
use super::{any_seed, at};
use crate::campaigns::pairs::Ledger;

/// When the first command begins, and by when it has usually ended.
const BEGIN: Time = FAILOVER;
const END: Time = 3 * FAILOVER;
/// The times after a node's return at which it gets the command. Nobody knows when it begins to catch up.
const AFTER_RETURN: [Time; 3] = [2 * MILLISECOND, 15 * MILLISECOND, 100 * MILLISECOND];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// On one node, and then on another. Its run shows the sites for interruptions.
    Plain,
    /// While a node catches up.
    CatchUp,
    /// At the same time as the next command, or as itself on another node.
    Beside,
}

const KINDS: [Kind; 3] = [Kind::Plain, Kind::CatchUp, Kind::Beside];

#[derive(Default)]
pub(super) struct Commands {
    /// How many plans of these kinds were made, or left to other workers.
    made: usize,
    is_last_plain: bool,
    interruptions: VecDeque<Plan>,
}

fn names(choice: &Choice) -> &'static [Label] {
    roster_of(&choice.scenarios()[0]).map_or(&[], |roster| &roster.commands)
}

impl Commands {
    /// The weight of these plans. After the first round, they only get other nodes and seeds.
    pub(super) fn share(&self, choice: &Choice) -> u64 {
        let first_round = KINDS.len() * names(choice).len();
        if self.made < first_round || self.made == first_round && !self.interruptions.is_empty() { 200 } else { 15 }
    }

    /// `None` if the cluster has no commands. The first round is made once for the same programs.
    pub(super) fn plan(&mut self, choice: &Choice, ledger: &mut Ledger, draw: &mut Draw) -> Option<Plan> {
        let ((index, scenario), names) = (scenario_of(choice)?, names(choice));
        names.first()?;
        self.is_last_plain = false;
        // Each command runs once before any is interrupted.
        if self.made >= names.len()
            && let Some(plan) = self.interruptions.pop_front()
        {
            return Some(plan);
        }
        while self.made < KINDS.len() * names.len() && !ledger.claim(format!("command {}", self.made)) {
            self.made += 1;
        }
        let (kind, place) = (KINDS[self.made / names.len() % KINDS.len()], self.made % names.len());
        (self.made, self.is_last_plain) = (self.made + 1, kind == Kind::Plain);
        let nodes = nodes_of(scenario);
        let first = draw.below(nodes.into()) as u8;
        let [one, other] = [first, (first + 1) % nodes].map(|id| Target::Replica(ReplicaId(id)));
        let run = |time, target| at(time, ActionKind::Admin { name: names[place], target });
        let actions = match kind {
            Kind::Plain => vec![run(BEGIN, one), run(END, other)],
            Kind::CatchUp => {
                let away = [
                    at(END - 2 * FAILOVER, ActionKind::Crash { target: one, down: 2 * FAILOVER }),
                    at(END - FAILOVER, ActionKind::Rush { target: other, count: 8 }),
                ];
                let away = away.into_iter().filter(|it| scenario.palette.allows(&it.what));
                let own = AFTER_RETURN.map(|delay| run(END + delay, one));
                away.chain(own).chain([run(END + AFTER_RETURN[1], other)]).collect()
            }
            Kind::Beside => {
                let name = names[(place + 1) % names.len()];
                let target = if names.len() > 1 { one } else { other };
                vec![run(BEGIN, one), at(BEGIN, ActionKind::Admin { name, target })]
            }
        };
        let plan = Plan { scenario: choice.byte(index), seed: any_seed(draw), bare: true, actions, ..Plan::default() };
        Some(with_ending(plan, scenario))
    }

    /// Takes in the run of the last plan, which has passed. A plain one gets two plans in which the node dies amid the
    /// command, and the command is repeated.
    pub(super) fn saw(&mut self, choice: &Choice, plan: &Plan, visits: &[SiteVisit], draw: &mut Draw) {
        let scenario = choice.pick(plan.scenario);
        let crash = ActionKind::Crash { target: Target::Subject, down: short(draw) };
        if !self.is_last_plain || !scenario.palette.allows(&crash) {
            return;
        }
        let usual: BTreeSet<_> = visits.iter().filter(|it| it.since < BEGIN).map(|it| it.situation.site.name).collect();
        let is_own = |visit: &&SiteVisit| {
            let site = visit.situation.site;
            let is_change =
                matches!(site.site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change);
            is_change && (BEGIN..END).contains(&visit.since) && !usual.contains(&site.name)
        };
        let own: Vec<_> = visits.iter().filter(is_own).collect();
        // Most commands build a file, and rename it when it is complete.
        let renames =
            |visit: &&&SiteVisit| visit.situation.site.site_kind == SiteKind::Change && visit.situation.site.is_before;
        let Some(late) = own.iter().rfind(renames).or(own.last()) else { return };
        let kill = Some(ActionKind::Restart { target: Target::Subject }).filter(|it| admits(scenario, it));
        for (visit, what) in [(*late, kill.unwrap_or(crash)), (draw.pick(&own), crash)] {
            let command = plan.actions[0];
            let actions = vec![
                command,
                at(visit.since, ActionKind::Branch { draws: 0 }),
                Action { when: visit.at_site.into(), what },
                // A killed node may stay away for two and a half failovers.
                at(visit.since.min(END - FAILOVER) + 3 * FAILOVER, command.what),
            ];
            self.interruptions.push_back(with_ending(Plan { actions, ..plan.clone() }, scenario));
        }
    }
}

/// The operator restarts the nodes once the commands have ended.
fn with_ending(mut plan: Plan, scenario: &Scenario) -> Plan {
    let last = plan.actions.iter().map(|action| action.when.delay()).max().unwrap_or_default();
    let restart = ActionKind::RollingRestart {};
    plan.actions.extend(admits(scenario, &restart).then(|| at(last + MILLISECOND, restart)));
    plan.actions.push(at(last + 2 * FAILOVER, ActionKind::Heal));
    plan
}
