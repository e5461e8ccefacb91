//! The probes of a serving node: a call on a file is held or fails, the power fails, and the cluster is checked at once,
//! before further writes can hide a loss. After a send, the node just goes away.

use scenarios::roster::{admits, nodes_of, roster_of};
use scenarios::{Choice, Draw, FAILOVER};
use sim::base::time::MILLISECOND;
use sim::observers::sites::{Site, SiteKind};
use sim::plan::at_site::AtSite;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ClientId, Plan, Target, Time};

use super::super::any_seed;
use super::super::at;
use super::menu::{Column, any_node};

/// The time from the fault to the power failure, on the machine's clock.
const UNTIL_CRASH: Time = 50 * MILLISECOND;

/// A short run without crashes: a few bursts of requests, silence, and perhaps a new leader and an administrative
/// command. `None` if the cluster has no workload, or the target lacks the scenario `idle`.
pub(crate) fn trunk(choice: &Choice, draw: &mut Draw) -> Option<Plan> {
    let index = choice.scenarios().iter().position(|it| it.file.is_none() && it.name == "idle")?;
    let scenario = &choice.scenarios()[index];
    let roster = roster_of(scenario).filter(|_| is_admitted(choice, ActionKind::Clients { count: 1 }))?;
    let (mut now, mut actions) = (0, Vec::new());
    for round in 0..draw.between(2, 4) {
        let isolation = ActionKind::Isolate { target: Target::Primary, duration: 3 * FAILOVER / 2 };
        if round == 1 && nodes_of(scenario) > 2 && admits(scenario, &isolation) && draw.chance(40) {
            actions.push(at(now, isolation));
            now += 5 * FAILOVER / 4;
        }
        for client in (0..scenario.config.workload.clients).map(ClientId) {
            actions.push(at(now + draw.magnitude(MILLISECOND, 4), ActionKind::Burst { client, requests: 1 }));
        }
        now += FAILOVER / 10;
    }
    // Some servers rotate or compact a file only after dozens of writes.
    if draw.chance(50) {
        let count = draw.magnitude(2, 3);
        actions.push(at(now, ActionKind::Rush { target: any_node(scenario, draw), count: count as u32 }));
        now += count * FAILOVER / 40;
    }
    if !roster.commands.is_empty() && draw.chance(60) {
        now += FAILOVER / 2;
        actions
            .push(at(now, ActionKind::Admin { name: draw.pick(&roster.commands), target: any_node(scenario, draw) }));
        // A command commits its work at its end, so the trunk has to get there.
        now += 5 * FAILOVER / 2;
    }
    actions.push(at(now + FAILOVER / 2, ActionKind::Heal));
    Some(Plan { scenario: choice.byte(index), seed: any_seed(draw), bare: true, actions, ..Plan::default() })
}

fn is_admitted(choice: &Choice, what: ActionKind) -> bool {
    choice.scenarios().iter().any(|scenario| admits(scenario, &what))
}

/// How often a fault is probed at a site.
pub(super) fn weight(column: &Column, site: &Site) -> u64 {
    let is_of_file = matches!(site.site_kind, SiteKind::Write | SiteKind::Sync | SiteKind::Create | SiteKind::Change);
    let is_send = matches!(site.site_kind, SiteKind::Stream | SiteKind::Message | SiteKind::Local);
    match column.name.as_str() {
        "held until a power failure" => 32,
        // A cluster that survives no power failure lacks that column, and is killed instead.
        "held thread" if is_of_file => 4,
        "EIO" => 8,
        "ENOSPC" | "short write" => 4,
        "power failure" | "power failure of all" if is_of_file || is_send => 2,
        // A serving node logs what it has just finished, which may not be durable yet.
        "power failure" if site.site_kind == SiteKind::Line => 24,
        "kill" if is_of_file || is_send => 1,
        "isolation" | "pause" if is_send => 1,
        _ => 0,
    }
}

pub(super) fn fails_call(action: &Action) -> bool {
    matches!(action.what.fault(), Fault::DiskError | Fault::DiskFull)
}

/// A failed call after which the same process has to serve. A restart would hide a hang.
pub(super) fn survived(failure: Action) -> Vec<Action> {
    let site = failure.when.site().expect("a column waits at its site");
    vec![failure, Action { when: AtSite { delay: 2 * MILLISECOND, ..site }.into(), what: ActionKind::Heal }]
}

/// The first action of a fault, and what follows it in a probe.
pub(super) fn checked_at_once(mut first: Action, choice: &Choice, speed: Time, draw: &mut Draw) -> Vec<Action> {
    let site = first.when.site().expect("a column waits at its site");
    let after = |delay, what: ActionKind| Action { when: AtSite { delay, ..site }.into(), what };
    let (target, span) = (Target::Subject, (UNTIL_CRASH / speed.max(1)).max(8 * MILLISECOND));
    let (mut rest, rush) = (Vec::new(), after(MILLISECOND, ActionKind::Rush { target, count: 1 }));
    match first.what.fault() {
        Fault::Starvation => {
            first.what = ActionKind::HoldThread { target, duration: 2 * span };
            // The other threads need requests in order to promise something meanwhile.
            rest.extend(draw.chance(50).then_some(rush));
        }
        // A further write may build on the failed one, or hide its loss.
        Fault::DiskError | Fault::DiskFull => rest.extend(draw.chance(50).then_some(rush)),
        _ => return vec![first, after(2 * MILLISECOND, ActionKind::Heal)],
    }
    // A recovery that leaves a torn record in its log harms only the writes behind it, and only at the next start.
    let restart = ActionKind::Restart { target };
    let starts_twice = is_admitted(choice, restart) && draw.chance(25);
    // An input holds a delay of at most 655 ms, so the first outage has to be short.
    let (down, end) = if starts_twice { (FAILOVER / 10, 3 * FAILOVER / 2) } else { (FAILOVER, span) };
    let crashes = [ActionKind::PowerLoss { down }, ActionKind::Crash { target, down }, restart];
    let crash = crashes.into_iter().skip(draw.below(2) as usize).find(|it| is_admitted(choice, *it));
    rest.extend(crash.map(|crash| after(span, crash)));
    if starts_twice {
        rest.extend([after(FAILOVER, ActionKind::Rush { target, count: 2 }), after(end, restart)]);
    }
    [vec![first], rest, vec![after(end + 2 * MILLISECOND, ActionKind::Heal)]].concat()
}
