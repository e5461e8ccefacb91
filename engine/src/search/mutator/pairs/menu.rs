//! The faults that a search tries at a site: the columns of its table.

use scenarios::__private::{admits, roster_of};
use scenarios::{Draw, FAILOVER, Scenario};
use sim::__private::{Deed, Label, Named, Situation};
use sim::base::time::MILLISECOND;
use sim::{ActionKind, ReplicaSet, Target, Time};

const NODE: Target = Target::Subject;
const LEADER: Target = Target::Primary;

/// Where a fault is tried.
#[derive(Clone, Copy)]
enum Spot {
    /// Before a call of one of these kinds.
    Before(&'static [Deed]),
    /// After any step.
    After,
    /// After a step of a node that does not lead.
    AfterFollower,
}

/// Draws the actions of a fault, for a cluster of this many nodes.
type Make = Box<dyn Fn(&mut Draw, u8) -> Vec<ActionKind>>;

/// A fault with open details.
pub(super) struct Column {
    pub name: String,
    /// Among pairs that were tried equally often, those of this fault are chosen in proportion to this number.
    pub weight: u64,
    spot: Spot,
    pub make: Make,
}

impl Column {
    pub fn fits(&self, Situation { site, role, .. }: &Situation) -> bool {
        match self.spot {
            Spot::Before(deeds) => site.is_before && deeds.contains(&site.deed),
            Spot::After => !site.is_before,
            Spot::AfterFollower => !site.is_before && *role == Label::of("follower"),
        }
    }
}

/// A time that is longer than a failover.
fn long(draw: &mut Draw) -> Time {
    draw.between(FAILOVER * 3 / 2, FAILOVER * 5 / 2)
}

/// A time that no other node notices.
fn short(draw: &mut Draw) -> Time {
    draw.between(10, 60) * MILLISECOND
}

fn either(draw: &mut Draw) -> Time {
    if draw.chance(50) { short(draw) } else { long(draw) }
}

/// The faults that one of the scenarios admits.
pub(super) fn columns(scenarios: &[Scenario]) -> Vec<Column> {
    let Some(roster) = scenarios.iter().find_map(roster_of) else { return Vec::new() };
    let mut all: Vec<_> = of_calls().into_iter().chain(of_nodes()).chain(of_several_actions()).collect();
    for named in roster.operations(NODE) {
        let name = if let Named::Admin { name, .. } = named { format!("`{name}`") } else { "upgrade".into() };
        all.push(Column { name, weight: 2, spot: Spot::After, make: Box::new(move |_, _| vec![named.into()]) });
    }
    let is_admitted = |what: &ActionKind| scenarios.iter().any(|scenario| admits(scenario, what));
    all.retain(|column| (column.make)(&mut Draw::new(0, "menu"), 3).iter().all(is_admitted));
    all
}

fn column(name: &str, weight: u64, spot: Spot, make: fn(&mut Draw) -> ActionKind) -> Column {
    Column { name: name.into(), weight, spot, make: Box::new(move |draw, _| vec![make(draw)]) }
}

fn of_calls() -> [Column; 7] {
    use Deed::{Change, Create, Local, Message, Open, Stream, Sync, Write};
    let before = Spot::Before;
    // On Linux, a write is mostly short because the disk has become full.
    let short_write = |draw: &mut Draw, _| {
        let both = [Named::ShortWrite { target: NODE }, Named::NoSpace { target: NODE }].map(ActionKind::from);
        both[..draw.between(1, 2) as usize].to_vec()
    };
    [
        column("ENOSPC", 8, before(&[Write, Create]), |_| Named::NoSpace { target: NODE }.into()),
        column("EIO", 8, before(&[Write, Sync, Create, Change]), |_| Named::IoError { target: NODE }.into()),
        Column { name: "short write".into(), weight: 8, spot: before(&[Write]), make: Box::new(short_write) },
        column("held thread", 4, before(&[Open, Write, Sync, Create, Change, Stream, Message, Local]), |draw| {
            Named::HoldThread { target: NODE, duration: either(draw) }.into()
        }),
        // TCP would only send it again.
        column("lost message", 4, before(&[Message]), |_| Named::DropMessage { target: NODE }.into()),
        column("late message", 4, before(&[Message, Stream]), |draw| {
            Named::DelayMessage { target: NODE, duration: either(draw) }.into()
        }),
        column("reset", 4, before(&[Stream]), |_| Named::ResetConnection { target: NODE }.into()),
    ]
}

fn of_nodes() -> [Column; 12] {
    let (after, of_follower) = (Spot::After, Spot::AfterFollower);
    [
        column("power failure", 8, after, |draw| ActionKind::Crash { target: NODE, down: either(draw) }),
        column("power failure of all", 2, after, |draw| ActionKind::PowerLoss { down: short(draw) }),
        column("kill", 2, after, |_| Named::Restart { target: NODE }.into()),
        column("SIGTERM", 1, after, |_| Named::Terminate { target: NODE }.into()),
        column("isolation", 4, after, |draw| ActionKind::Isolate { target: NODE, duration: long(draw) }),
        column("one-way cut", 1, after, |draw| ActionKind::Cut {
            target: NODE,
            outgoing: draw.chance(50),
            duration: long(draw),
        }),
        column("pause", 2, after, |draw| ActionKind::Pause { target: NODE, duration: long(draw) }),
        column("slow disk", 1, after, |draw| ActionKind::DiskSlow {
            target: NODE,
            extra: draw.magnitude(30 * MILLISECOND, 5),
            duration: long(draw),
        }),
        column("clock step", 1, after, |draw| ActionKind::ClockStep {
            target: NODE,
            micros: draw.pick(&[-1_000, 1_000]) * draw.magnitude(250, 7) as i32,
        }),
        column("crash of the leader", 2, of_follower, |draw| ActionKind::Crash { target: LEADER, down: either(draw) }),
        column("isolation of the leader", 2, of_follower, |draw| ActionKind::Isolate {
            target: LEADER,
            duration: long(draw),
        }),
        column("transfer", 1, after, |_| ActionKind::Transfer { target: NODE }),
    ]
}

fn of_several_actions() -> [Column; 3] {
    let column = |name: &str, make: Make| Column { name: name.into(), weight: 2, spot: Spot::After, make };
    // A server reads its files only when it starts.
    let damage = |draw: &mut Draw, _| {
        let (target, zone, record, offset) = (NODE, 0, draw.magnitude(1, 4) as u16 - 1, draw.below(1 << 12) as u16);
        let damage = match draw.below(3) {
            0 => ActionKind::BitFlip { target, zone, record, bit: offset },
            1 => ActionKind::TruncatedRecord { target, zone, record, keep: offset },
            _ => ActionKind::LostWrite { target, zone, record },
        };
        vec![damage, ActionKind::Crash { target, down: short(draw) }]
    };
    let removal = |draw: &mut Draw, nodes: u8| {
        let members = ReplicaSet::first(nodes).without(ReplicaSet(1 << draw.below(nodes.into())));
        vec![ActionKind::Reconfigure { members }]
    };
    [
        column("damage", Box::new(damage)),
        column("empty disk", Box::new(|draw, _| vec![ActionKind::Wipe { target: NODE, down: short(draw) }])),
        column("removal of a member", Box::new(removal)),
    ]
}
