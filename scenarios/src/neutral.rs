//! The neutral scenarios. They have the plain names of their faults, and assume nothing about the protocol.
//!
//! Their times suit a cluster that replaces its leader within [`FAILOVER`]. The clocks of a slower cluster of servers run faster.

use sim::config::servers::ServerSettings;
use sim::config::spec::Workload;
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ClientId, Config, Mark, MessageKind, ReplicaId, ReplicaSet, Time, Trigger};

use crate::script::{after, at, ms};
use crate::{Draw, Entry, Palette, Scenario, Setup};

/// The time in which a cluster has to replace its leader, so that the faults of these scenarios outlast an election.
pub const FAILOVER: Time = ms(400);

pub(crate) const KILL: &str = "kill";
pub(crate) const POWER_LOSS: &str = "power_loss";
pub(crate) const MIXED: &str = "mixed";
pub(crate) const ADMINISTRATION: &str = "administration";
pub(crate) const IDLE: &str = "idle";
const PARTITION: &str = "partition";
pub(crate) const PAUSE: &str = "pause";
const SLOW_DISK: &str = "slow_disk";
const DISK_DAMAGE: &str = "disk_damage";

/// Each script has at most this many variants. The first draw of a seed selects one.
const VARIANTS: u64 = 60;
const CLIENTS: u16 = 4;
/// About how often some client sends a request.
pub(crate) const REQUEST_EVERY: Time = ms(40);
const SERVED: Mark = Mark::Committed(5);

/// The scenarios and variants with which a campaign begins. Most published failures of real servers need only one of them.
const CLASSICS: [(&str, u64); 16] = [
    (POWER_LOSS, 0),
    (POWER_LOSS, 1),
    (POWER_LOSS, 2),
    (PARTITION, 1),
    (PARTITION, 0),
    (PAUSE, 0),
    (SLOW_DISK, 0),
    (DISK_DAMAGE, 0),
    (KILL, 0),
    (KILL, 1),
    (PARTITION, 2),
    (SLOW_DISK, 1),
    ("clock_skew", 0),
    (ADMINISTRATION, 0),
    (MIXED, 0),
    (IDLE, 0),
];

/// Inputs of a campaign select a scenario by its position, so a new one goes to the end.
const SCENARIOS: &[Entry] = &[
    Entry {
        name: POWER_LOSS,
        description: "Machines lose power, and with it the writes that were not synced.",
        faults: "power failures of all nodes, of a majority, or of the leader",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::Crash, Fault::PowerLoss, Fault::DiskSlow, Fault::Burst]),
        baseline: power_loss,
        marks: &[SERVED],
    },
    Entry {
        name: PARTITION,
        description: "The network separates nodes for long enough to elect another leader.",
        faults: "an isolated leader, a deaf node, a split, a mute leader, or a bridge",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::Partition, Fault::Cut, Fault::Link, Fault::Loss, Fault::Delay, Fault::Burst]),
        baseline: partition,
        marks: &[SERVED],
    },
    Entry {
        name: PAUSE,
        description: "A node stops, as in a long garbage collection, and then goes on as if no time had passed.",
        faults: "pauses of the leader or of any node",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::Pause, Fault::Delay, Fault::Burst]),
        baseline: pause,
        marks: &[SERVED, Mark::Injected(Fault::Pause, 1)],
    },
    Entry {
        name: SLOW_DISK,
        description: "The syncs of one node take long, so it lags behind the others.",
        faults: "a slow disk at the leader or at any node",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::DiskSlow, Fault::Delay, Fault::Burst]),
        baseline: slow_disk,
        marks: &[SERVED, Mark::Injected(Fault::DiskSlow, 1)],
    },
    Entry {
        name: DISK_DAMAGE,
        description: "A file of one node is damaged, the node restarts, and then the leader is cut off.",
        faults: "a flipped bit, a truncated write or a lost write",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::BitFlip, Fault::TruncatedRecord, Fault::Crash, Fault::Partition]),
        baseline: disk_damage,
        marks: &[SERVED, Mark::FoundDamage],
    },
    Entry {
        name: KILL,
        description: "Processes are killed and restarted. Their machines keep running, so no write is lost.",
        faults: "kills of all nodes, of the leader, or of a node that handles a request",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::Crash, Fault::Delay, Fault::Burst]),
        baseline: kill,
        marks: &[SERVED],
    },
    Entry {
        name: "clock_skew",
        description: "Wall clocks jump by seconds and clocks drift, and then the leader is cut off.",
        faults: "steps and drift of clocks",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::ClockStep, Fault::ClockDrift, Fault::Burst]),
        baseline: clock_skew,
        marks: &[SERVED, Mark::Injected(Fault::ClockStep, 1)],
    },
    Entry {
        name: ADMINISTRATION,
        description: "The administrative operations of a cluster of servers run amid other faults.",
        faults: "the operations of the cluster file, partitions and crashes",
        invariants: &[],
        config,
        palette: Palette::faults(&[Fault::Partition, Fault::Cut, Fault::Crash, Fault::Pause, Fault::Burst]),
        // The layout of the cluster adds the operations.
        baseline: |_| Vec::new(),
        marks: &[SERVED],
    },
    Entry {
        name: MIXED,
        description: "Faults of all kinds overlap.",
        faults: "network, process, disk and clock faults",
        invariants: &[],
        config,
        palette: Palette::faults(MIXED_FAULTS),
        baseline: mixed,
        marks: &[SERVED],
    },
    Entry {
        name: IDLE,
        description: "Faults hit while the clients are silent, so no new write repairs what a fault has left behind.",
        faults: "crashes, power failures and an isolated leader, in a cluster of servers also during its administrative operations",
        invariants: &[],
        config: idle_config,
        palette: Palette::faults(&[Fault::Crash, Fault::Crash, Fault::PowerLoss, Fault::Partition, Fault::Pause]),
        baseline: |setup| idle(setup, |_| None),
        marks: &[SERVED],
    },
];

/// A fault that is listed twice is drawn twice as often.
const MIXED_FAULTS: &[Fault] = &[
    Fault::Partition,
    Fault::Partition,
    Fault::Cut,
    Fault::Link,
    Fault::Clog,
    Fault::Loss,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Crash,
    Fault::Crash,
    Fault::CrashMidway,
    Fault::PowerLoss,
    Fault::Pause,
    Fault::Pause,
    Fault::BitFlip,
    Fault::TruncatedRecord,
    Fault::DiskError,
    Fault::DiskSlow,
    Fault::DiskFull,
    Fault::ClockStep,
    Fault::ClockDrift,
    Fault::Burst,
    Fault::ClientCrash,
];

impl Scenario {
    /// The neutral scenarios: `partition`, `kill`, `power_loss` and the others.
    pub fn neutral() -> impl Iterator<Item = Scenario> {
        SCENARIOS.iter().map(|entry| Scenario::of_entry(entry, 0, None))
    }

    /// Whether this is the name of a neutral scenario.
    pub fn is_neutral(name: &str) -> bool {
        SCENARIOS.iter().any(|entry| entry.name == name)
    }

    /// The first runs of a campaign: the name of a neutral scenario, and a seed that selects a classic variant of its script.
    pub fn classics(draw: &mut Draw) -> Vec<(&'static str, u32)> {
        let seeded = |(name, variant): (&'static str, u64)| loop {
            let seed = draw.below(1 << 32) as u32;
            if Draw::new(seed.into(), name).below(VARIANTS) == variant {
                return (name, seed);
            }
        };
        CLASSICS.map(seeded).into()
    }
}

/// The settings of servers in a scenario that states none.
pub fn usual_settings(scenario: &str) -> ServerSettings {
    if Scenario::is_neutral(scenario) { ServerSettings::neutral() } else { ServerSettings::default() }
}

/// The clients are busy until the faults end.
fn config() -> Config {
    let mut config = Config::default();
    (config.network.delay_min, config.network.delay_max) = (ms(1) / 10, ms(1) / 2);
    config.workload = Workload { clients: CLIENTS, requests: 130, think_max: ms(190), ..config.workload };
    config
}

/// After a burst, the clients are silent for longer than a fault lasts.
fn idle_config() -> Config {
    let mut config = config();
    config.workload = Workload { requests: 20, think_min: ms(1_400), think_max: ms(1_600), ..config.workload };
    config
}

/// Selects one of `count` variants, which has to divide [`VARIANTS`], and makes its faults twice with a pause between them.
fn twice(setup: &mut Setup<'_>, count: u64, faults: fn(&mut Setup<'_>, u64, Time) -> Vec<Action>) -> Vec<Action> {
    let variant = setup.draw.below(VARIANTS) % count;
    let begins = [setup.span(250, 550), setup.span(1_700, 2_000)];
    let mut actions: Vec<_> = begins.into_iter().flat_map(|begin| faults(setup, variant, begin)).collect();
    actions.extend(begins.into_iter().flat_map(|begin| burst(begin - setup.span(0, 4), 3)));
    actions
}

/// All clients ask at once. So their requests race, and a fault that follows meets some of them under way.
fn burst(begin: Time, requests: u8) -> impl Iterator<Item = Action> {
    (0..CLIENTS).map(move |client| at(begin, ActionKind::Burst { client: ClientId(client), requests }))
}

/// A time that is longer than a failover.
fn long(setup: &mut Setup<'_>) -> Time {
    setup.draw.between(FAILOVER * 3 / 2, FAILOVER * 5 / 2)
}

/// The time for which a node is down: either it is back before the others notice, or they replace it.
fn downtime(setup: &mut Setup<'_>) -> Time {
    if setup.draw.chance(50) { setup.span(10, 60) } else { long(setup) }
}

fn crashes(setup: &mut Setup<'_>, count: u8, begin: Time) -> Vec<Action> {
    let victims = setup.everyone().into_iter().take(count.into());
    victims.map(|id| at(begin, ActionKind::Crash { target: Target::Replica(id), down: downtime(setup) })).collect()
}

fn power_loss(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 3, |setup, variant, begin| match variant {
        0 => vec![at(begin, ActionKind::PowerLoss { down: setup.span(10, 60) })],
        1 => crashes(setup, setup.replicas() / 2 + 1, begin),
        _ => vec![at(begin, ActionKind::Crash { target: Target::Primary, down: downtime(setup) })],
    })
}

fn kill(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 3, |setup, variant, begin| match variant {
        0 => crashes(setup, setup.replicas(), begin),
        1 => vec![at(begin, ActionKind::Crash { target: Target::Primary, down: downtime(setup) })],
        _ => {
            let crash = ActionKind::Crash { target: Target::Subject, down: downtime(setup) };
            vec![after(Trigger::Delivered(MessageKind::Request), begin / REQUEST_EVERY, setup.span(0, 2), crash)]
        }
    })
}

fn partition(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 5, |setup, variant, begin| {
        let (duration, everyone) = (long(setup), setup.everyone());
        let side = |count: u8| ReplicaSet(everyone.iter().take(count.into()).map(|ReplicaId(id)| 1 << id).sum());
        let what = match variant {
            0 => ActionKind::Isolate { target: Target::Primary, duration },
            1 => ActionKind::Cut { target: setup.anyone(), outgoing: false, duration },
            3 => ActionKind::Cut { target: Target::Primary, outgoing: true, duration },
            4 if let [_, _, .., bridge] = everyone[..] => {
                ActionKind::Bridge { target: Target::Replica(bridge), side: side(setup.replicas() / 2), duration }
            }
            _ => ActionKind::Partition { side: side(setup.replicas() / 2), duration },
        };
        vec![at(begin, what)]
    })
}

fn leader_or_anyone(setup: &mut Setup<'_>, variant: u64) -> Target {
    if variant == 0 { Target::Primary } else { setup.anyone() }
}

fn pause(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 2, |setup, variant, begin| {
        vec![at(begin, ActionKind::Pause { target: leader_or_anyone(setup, variant), duration: long(setup) })]
    })
}

fn slow_disk(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 2, |setup, variant, begin| {
        let (target, extra) = (leader_or_anyone(setup, variant), setup.draw.magnitude(ms(30), 5));
        vec![at(begin, ActionKind::DiskSlow { target, extra, duration: long(setup) })]
    })
}

fn disk_damage(setup: &mut Setup<'_>) -> Vec<Action> {
    let variant = setup.draw.below(VARIANTS) % 3;
    let (target, begin) = (setup.anyone(), setup.span(700, 1_200));
    let (zone, record, offset) = (0, setup.draw.below(16) as u16, setup.draw.below(1 << 12) as u16);
    let damage = match variant {
        0 => ActionKind::BitFlip { target, zone, record, bit: offset },
        1 => ActionKind::TruncatedRecord { target, zone, record, keep: offset },
        _ => ActionKind::LostWrite { target, zone, record },
    };
    vec![
        at(begin, damage),
        at(begin + ms(1), ActionKind::Crash { target, down: setup.span(10, 60) }),
        // The damaged node gets a chance to lead.
        at(begin + setup.span(60, 600), ActionKind::Isolate { target: Target::Primary, duration: long(setup) }),
    ]
}

fn clock_skew(setup: &mut Setup<'_>) -> Vec<Action> {
    twice(setup, 2, |setup, variant, begin| {
        let (target, sign) = (leader_or_anyone(setup, variant), setup.draw.pick(&[-1, 1]));
        let micros = sign * setup.draw.magnitude(250_000, 7) as i32;
        vec![
            at(begin, ActionKind::ClockStep { target, micros }),
            at(begin, ActionKind::ClockDrift { target: setup.anyone(), ppm: sign * 50_000, duration: long(setup) }),
            at(begin + setup.span(0, 200), ActionKind::Isolate { target: Target::Primary, duration: long(setup) }),
        ]
    })
}

/// Twice: a burst, silence, the administrative operation that `operation` draws, and a fault that may interrupt it.
pub(crate) fn idle(setup: &mut Setup<'_>, operation: impl Fn(&mut Setup<'_>) -> Option<ActionKind>) -> Vec<Action> {
    let mut actions = Vec::new();
    for (begin, requests) in [(ms(20), 2), (ms(1_400), 1)] {
        actions.extend(burst(begin, requests));
        let silent = begin + setup.span(100, 200);
        actions.extend(operation(setup).map(|what| at(silent, what)));
        let fault = match setup.draw.below(4) {
            0 => ActionKind::PowerLoss { down: setup.span(10, 60) },
            1 => ActionKind::Crash { target: setup.anyone(), down: downtime(setup) },
            2 => ActionKind::Crash { target: Target::Primary, down: downtime(setup) },
            _ => ActionKind::Isolate { target: Target::Primary, duration: long(setup) },
        };
        actions.push(at(silent + setup.draw.magnitude(ms(1), 8), fault));
    }
    // Further silence would only make the run longer.
    actions.extend(burst(ms(2_900), 8));
    actions
}

fn mixed(setup: &mut Setup<'_>) -> Vec<Action> {
    // Links cannot be drawn for a single node.
    let mut config = setup.config.clone();
    config.cluster.replicas = config.cluster.replicas.max(2);
    let fault = |_| {
        let what = Palette::faults(MIXED_FAULTS).random_what(&mut setup.draw, &config)?;
        Some(at(setup.span(200, 2_400), what))
    };
    (0..8).filter_map(fault).collect()
}
