//! Palettes: the faults and lies that may be added to a scenario's own.

use sim::base::time::MILLISECOND;
use sim::plan::Target;
use sim::plan::codec::encode_action;
use sim::protocol::lie::LieRule;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, ClientId, Config, DerivedLie, Lie, MessageKind, Path, ReplicaId, ReplicaSet, Time, Trigger,
    Way, Weights, When,
};

use crate::draw::Draw;

/// The percentage of random lies that aim at a check of the scenario's own messages, if the system lists such lies. Among all
/// of its lies, each would be drawn too rarely.
const AIMED: u64 = 60;

/// The faults and lies that are allowed.
#[derive(Clone, Copy, Debug)]
pub struct Palette {
    /// The faults. They include `Fault::Lie` if there are lies.
    pub faults: &'static [Fault],
    /// The lies.
    pub lies: &'static [LieRule],
    /// The additional lies of the system under test, if there are lies at all.
    pub system_lies: &'static [LieRule],
    /// The additional faults of the system under test, if replicas crash at all.
    pub system_faults: &'static [Fault],
}

impl Palette {
    /// A palette of faults without lies.
    pub const fn faults(faults: &'static [Fault]) -> Palette {
        Palette::with_lies(faults, &[])
    }

    /// A palette of faults and lies.
    pub const fn with_lies(faults: &'static [Fault], lies: &'static [LieRule]) -> Palette {
        Palette { faults, lies, system_lies: &[], system_faults: &[] }
    }

    /// All lies.
    fn all_lies(&self) -> impl Iterator<Item = &'static LieRule> {
        self.lies.iter().chain(self.system_lies)
    }

    /// Whether `what` is allowed without a change.
    pub fn allows(&self, what: &ActionKind) -> bool {
        match what {
            ActionKind::Branch { .. } | ActionKind::Heal => true,
            ActionKind::Lie(lie) => self.all_lies().any(|rule| *rule == (lie.kind, lie.field, lie.how)),
            what => self.faults.contains(&what.fault()) || self.system_faults.contains(&what.fault()),
        }
    }

    /// The action's kind if it is allowed, and otherwise an allowed one, always the same. `None` only if nothing is
    /// allowed.
    pub fn allow(&self, action: &Action, config: &Config) -> Option<ActionKind> {
        if self.allows(&action.what) {
            return Some(action.what);
        }
        if let ActionKind::Lie(lie) = action.what
            && !self.lies.is_empty()
        {
            return Some(ActionKind::Lie(self.nearest_lie(lie)));
        }
        let mut draw = Draw::new(0, "replace");
        for half in encode_action(&Action { when: When::At(0), what: action.what }).as_chunks().0 {
            let half = u64::from_le_bytes(*half);
            draw = Draw::new(half ^ draw.below(u64::MAX), "");
        }
        self.random_what(&mut draw, config)
    }

    /// An allowed lie, preferably about the same kind of message or the same field.
    fn nearest_lie(&self, lie: Lie) -> Lie {
        let distance = |rule: &&LieRule| {
            4 * u8::from(rule.0 != lie.kind) + 2 * u8::from(rule.1 != lie.field) + u8::from(rule.2 != lie.how)
        };
        let least = self.all_lies().map(|rule| distance(&rule)).min().unwrap_or(0);
        let nearest = || self.all_lies().filter(|rule| distance(rule) == least);
        let index = (lie.field as usize * 11 + lie.how as usize) % nearest().count().max(1);
        match nearest().nth(index) {
            Some(&(kind, field, how)) => Lie { kind, field, how, ..lie },
            None => lie,
        }
    }

    /// A random action; `None` only if nothing is allowed.
    pub fn random_action(&self, draw: &mut Draw, config: &Config) -> Option<Action> {
        let what = self.random_what(draw, config)?;
        let when = if draw.chance(50) {
            When::At(draw.below(config.heal_at * 3 / 4 + 1))
        } else {
            let replica = draw.chance(25).then(|| ReplicaId(draw.below(config.cluster.replicas.into()) as u8));
            let delay_max = draw.pick(&[0, MILLISECOND, 5 * MILLISECOND, 50 * MILLISECOND]);
            When::After {
                watch: draw.pick(&Trigger::ALL),
                replica,
                count: draw.between(1, 6) as u8,
                delay: draw.between(0, delay_max),
            }
        };
        Some(Action { when, what })
    }

    /// This fault with random parameters, of any replica.
    pub fn random(&self, fault: Fault, draw: &mut Draw, config: &Config) -> ActionKind {
        random_what(fault, self, draw, config)
    }

    /// A random fault with random parameters; `None` only if nothing is allowed.
    pub fn random_what(&self, draw: &mut Draw, config: &Config) -> Option<ActionKind> {
        if self.faults.is_empty() {
            return None;
        }
        let index = draw.below((self.faults.len() + self.system_faults.len()) as u64) as usize;
        let fault = *self.faults.iter().chain(self.system_faults).nth(index).expect("the index is below their number");
        Some(random_what(fault, self, draw, config))
    }

    /// The same lie about another kind of messages, if one is allowed.
    pub fn same_lie_elsewhere(&self, lie: &Lie, draw: &mut Draw) -> Option<Lie> {
        let same = |rule: &&LieRule| rule.0 != lie.kind && (rule.1, rule.2) == (lie.field, lie.how);
        let count = self.all_lies().filter(same).count() as u64;
        let (kind, ..) = *self.all_lies().filter(same).nth(draw.below(count.max(1)) as usize)?;
        Some(Lie { kind, ..*lie })
    }

    fn random_lie(&self, draw: &mut Draw) -> LieRule {
        let (earlier, later) = self.split_later_lies();
        let is_subject = |rule: &&LieRule| self.lies.iter().any(|own| exchange(own.0) == exchange(rule.0));
        let aimed: Vec<_> = later.iter().filter(is_subject).collect();
        if !aimed.is_empty() && draw.chance(AIMED) {
            return *draw.pick(&aimed);
        }
        let index = draw.below((earlier.lies.len() + earlier.system_lies.len()) as u64) as usize;
        *earlier.all_lies().nth(index).expect("the index is below the number of lies")
    }
}

/// The first message of the exchange that has this one.
fn exchange(kind: MessageKind) -> MessageKind {
    use MessageKind as Kind;
    match kind {
        Kind::PrepareOk | Kind::Commit => Kind::Prepare,
        Kind::DoViewChange => Kind::StartViewChange,
        Kind::Repair | Kind::Nack | Kind::RequestState | Kind::State | Kind::RequestStartView => Kind::RequestRepair,
        kind => kind,
    }
}

fn random_what(fault: Fault, palette: &Palette, draw: &mut Draw, config: &Config) -> ActionKind {
    let replicas = u64::from(config.cluster.replicas);
    let target = match draw.below(4) {
        0 => Target::Primary,
        1 => Target::Subject,
        _ => Target::Replica(ReplicaId(draw.below(replicas) as u8)),
    };
    let duration: Time = draw.pick(&[20, 100, 300, 600]) * MILLISECOND * draw.between(50, 150) / 100;
    let per_mille = draw.pick(&[20, 100, 300]) as u16;
    let client = ClientId(draw.below(config.workload.clients.into()) as u16);
    let outgoing = draw.chance(50);
    let extra = draw.pick(&[5, 50, 400]) * MILLISECOND;
    // Checkpoints are the fifth zone.
    let zones = 4 + u64::from(config.cluster.checkpoint_interval > 0);
    let (zone, record) = (draw.below(zones) as u8, draw.below(6) as u16);
    match fault {
        Fault::Partition if draw.chance(50) => ActionKind::Isolate { target, duration },
        Fault::Partition => {
            ActionKind::Partition { side: ReplicaSet(draw.between(1, (1 << replicas) - 2) as u8), duration }
        }
        Fault::Cut => ActionKind::Cut { target, outgoing, duration },
        Fault::Clog => ActionKind::Clog { target, outgoing, duration },
        Fault::Loss => ActionKind::Loss { per_mille, duration },
        Fault::Delay => ActionKind::Delay { target, extra, duration },
        Fault::Duplication => ActionKind::Duplicate { per_mille, duration },
        Fault::Reordering => ActionKind::Reorder { per_mille, duration },
        Fault::Throttling => {
            ActionKind::Throttle { target, bandwidth: draw.pick(&[20_000, 100_000, 500_000]), duration }
        }
        Fault::Garbling => ActionKind::Garble { target, per_mille, duration },
        Fault::Crash => ActionKind::Crash { target, down: duration },
        Fault::Transfer => ActionKind::Transfer { target },
        Fault::Wipe => ActionKind::Wipe { target, down: duration },
        Fault::Starvation => ActionKind::Starve { target, duration },
        Fault::Branch => ActionKind::Branch { draws: draw.below(1 << 16) as u16 },
        Fault::Heal => ActionKind::Heal,
        Fault::Link => random_links(target, duration, replicas, draw),
        Fault::Stranding => random_stranding(target, replicas, draw),
        Fault::Tuning => ActionKind::Tune { draws: draw.between(1, u16::MAX.into()) as u16 },
        Fault::Falsification => ActionKind::Falsify(random_derived_lie(draw, config)),
        Fault::Amnesia => ActionKind::Amnesia,
        Fault::Weighing => {
            ActionKind::Weigh { weights: Weights::new((0..replicas).map(|_| draw.pick(&[0, 1, 1, 2, 3, 5]))) }
        }
        Fault::Twins => ActionKind::Twins { side: ReplicaSet(draw.below(1 << replicas) as u8), duration },
        Fault::CrashMidway => ActionKind::CrashMidway { target, effects: draw.below(6) as u8, down: duration },
        Fault::PowerLoss => ActionKind::PowerLoss { down: duration },
        Fault::Pause => ActionKind::Pause { target, duration },
        Fault::BitFlip => ActionKind::BitFlip { target, zone, record, bit: draw.below(1 << 12) as u16 },
        Fault::LostWrite => ActionKind::LostWrite { target, zone, record },
        Fault::MisdirectedWrite => {
            ActionKind::MisdirectedWrite { target, zone, record, away: draw.between(1, 8) as u16 }
        }
        Fault::DiskError => ActionKind::DiskError { target, per_mille, duration },
        Fault::DiskSlow => ActionKind::DiskSlow { target, extra, duration },
        Fault::DiskFull => ActionKind::DiskFull { target, duration },
        Fault::ClockStep => {
            ActionKind::ClockStep { target, micros: draw.pick(&[-2_000_000, -50_000, 50_000, 2_000_000]) }
        }
        Fault::ClockDrift => ActionKind::ClockDrift { target, ppm: draw.pick(&[-50_000, -500, 500, 50_000]), duration },
        Fault::ClockFreeze => ActionKind::ClockFreeze { target, duration },
        Fault::NoNtp => ActionKind::NoNtp { side: ReplicaSet(draw.below(1 << replicas) as u8), duration },
        Fault::WrongNtp => {
            ActionKind::WrongNtp { target, micros: draw.pick(&[-500_000, -60_000, 60_000, 500_000]), duration }
        }
        Fault::Burst => ActionKind::Burst { client, requests: draw.between(2, 8) as u8 },
        Fault::ClientCrash => ActionKind::ClientCrash { client },
        Fault::Reconfiguration => {
            ActionKind::Reconfigure { members: ReplicaSet(draw.between(1, (1 << replicas) - 1) as u8) }
        }
        Fault::Lie if !palette.lies.is_empty() => {
            let (kind, field, how) = palette.random_lie(draw);
            let to = draw.chance(25).then(|| ReplicaId(draw.below(replicas) as u8));
            let amount_max = draw.pick(&[1, 2, 4, 8, 16]);
            let amount = draw.between(1, amount_max) as u8;
            ActionKind::Lie(Lie { kind, field, how, amount, to, count: draw.pick(&[1, 2, 5, 20, 255]) })
        }
        Fault::DuplicateRequest | Fault::Lie => ActionKind::DuplicateRequest { client },
        Fault::FlippedBits => {
            let (bit, count) = (draw.below(1 << 12) as u16, draw.between(2, 16) as u8);
            ActionKind::FlippedBits { target, zone, record, bit, count }
        }
        Fault::TruncatedRecord => ActionKind::TruncatedRecord { target, zone, record, keep: draw.below(1 << 8) as u16 },
        Fault::ShiftedRecord => {
            let (from, by) = (draw.below(1 << 8) as u16, draw.between(1, 8) as u8);
            ActionKind::ShiftedRecord { target, zone, record, from, by }
        }
        Fault::StaleRead => ActionKind::StaleRead {
            target,
            zone,
            away: draw.below(4) as u8,
            per_mille: draw.pick(&[100, 500, 1000]) as u16,
            duration,
        },
    }
}

/// A lie about any field.
pub(crate) fn random_derived_lie(draw: &mut Draw, config: &Config) -> DerivedLie {
    // Nearly all protocols have the kinds from `Prepare` to `Repair`, and most fields are numbers.
    let kinds = if draw.chance(85) { &MessageKind::ALL[2..=10] } else { &MessageKind::ALL };
    let ways = if draw.chance(35) { &Way::ALL[..4] } else { &Way::ALL };
    DerivedLie {
        kind: draw.chance(80).then(|| draw.pick(kinds)),
        field: Path::Hashed(draw.below(1 << 16) as u16),
        way: draw.pick(ways),
        amount: draw.pick(&[1, 1, 1, 2, 2, 3, 4, 7, 11, 16]),
        item: draw.pick(&[0, 0, 1, 2, 3]),
        to: ReplicaSet(if draw.chance(40) { draw.below(1 << config.cluster.replicas) as u8 } else { 0 }),
        count: draw.pick(&[1, 2, 5, 20, 60, 0]),
    }
}

/// One link, or one of the shapes in which elections are known to fail. It takes several timeouts for that to show.
fn random_links(target: Target, duration: Time, replicas: u64, draw: &mut Draw) -> ActionKind {
    let duration = duration * draw.pick(&[1, 4]);
    match draw.below(5) {
        0 => ActionKind::Star { target, duration },
        1 => ActionKind::Chain { target, duration },
        2 => ActionKind::Bridge { target, side: ReplicaSet(draw.between(1, (1 << replicas) - 1) as u8), duration },
        _ => ActionKind::Link { from: target, to: Target::Replica(ReplicaId(draw.below(replicas) as u8)), duration },
    }
}

/// The target stays down, cut off, deaf, mute, or with some of its links.
fn random_stranding(target: Target, replicas: u64, draw: &mut Draw) -> ActionKind {
    let (none, all, some) =
        (ReplicaSet::default(), ReplicaSet::first(replicas as u8), ReplicaSet(draw.below(1 << replicas) as u8));
    let (hears, reaches) = draw.pick(&[(none, none), (none, all), (all, none), (some, some)]);
    if draw.chance(25) { ActionKind::Kill { target } } else { ActionKind::Strand { target, hears, reaches } }
}
