//! Draws rounds, and the crashes, damage and lies between them. Most faults hit the replica that has just acted.

use scenarios::{Draw, Scenario};
use sim::base::time::MILLISECOND;
use sim::plan::Detail;
use sim::plan::round::{Blocked, Group, Held, Round, RoundStep};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Lie, MessageKind, Plan, ReplicaId, ReplicaSet, Target, Time, When};

/// A fresh plan has from so many rounds to eight times as many.
const FRESH_ROUNDS_MIN: u64 = 6;
/// The percentages of continuations that first repeat the last actions, and that first let the interrupted round go on.
const REPEATING: u64 = 10;
const FINISHING: u64 = 30;
/// The percentage of rounds after a rare step that have more crashes, damage and stalled disks.
const AIMED: u64 = 40;
/// A replica restarts at once. To keep it away, a round cuts it off.
const DOWN: Time = MILLISECOND;
/// The kinds of damage before a crash. One that is listed twice is drawn twice as often.
const DAMAGE: [Fault; 7] = {
    use Fault::{BitFlip, LostWrite, MisdirectedWrite, StaleRead, Wipe};
    [BitFlip, BitFlip, LostWrite, LostWrite, MisdirectedWrite, StaleRead, Wipe]
};
/// Stale reads last until the restart has read the disk.
const STALE_READS: Time = 5 * MILLISECOND;
/// The same for the kinds of crashes.
const CRASHES: [Fault; 12] = {
    let mut kinds = [Fault::Crash; _];
    (kinds[0], kinds[1], kinds[2]) = (Fault::CrashMidway, Fault::CrashMidway, Fault::PowerLoss);
    kinds
};
/// The same for the messages to lie about.
const LIED_ABOUT: [MessageKind; 14] = {
    use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, Repair, StartView, StartViewChange, State};
    [
        Prepare,
        Prepare,
        PrepareOk,
        Commit,
        StartViewChange,
        DoViewChange,
        StartView,
        StartView,
        StartView,
        StartView,
        Repair,
        Repair,
        State,
        State,
    ]
};

/// The percentages of rounds that have each thing. Every plan draws its own, and leaves some faults out.
#[derive(Clone, Copy)]
struct Mix {
    cuts: u64,
    holds: u64,
    stalled_disks: u64,
    crashes: u64,
    /// Of the crashes.
    damage: u64,
    lies: u64,
    client_crashes: u64,
    changes_of_members: u64,
    elections: u64,
    early_ends: u64,
    /// For each fault of the round before.
    mends: u64,
}

impl Mix {
    fn draw(draw: &mut Draw) -> Mix {
        Mix {
            cuts: draw.pick(&[15, 35, 60]),
            holds: draw.pick(&[0, 25, 70]),
            stalled_disks: draw.pick(&[0, 0, 10, 30]),
            crashes: draw.pick(&[0, 8, 20, 50]),
            damage: draw.pick(&[0, 0, 0, 15, 40]),
            lies: draw.pick(&[10, 40]),
            client_crashes: draw.pick(&[0, 0, 3, 15]),
            changes_of_members: draw.pick(&[5, 20, 40]),
            elections: draw.pick(&[10, 25, 50]),
            early_ends: draw.pick(&[10, 30, 60]),
            mends: draw.pick(&[10, 25, 50]),
        }
    }
}

pub(super) struct Generator<'a> {
    scenario: &'a Scenario,
    mix: Mix,
    /// Whether the last round is likely to have ended at a rare step.
    is_at_rare_step: bool,
    /// The members that the plan has asked for last.
    members: ReplicaSet,
    /// For so many further rounds, a liar probably runs twice.
    twin_rounds: u64,
}

impl<'a> Generator<'a> {
    /// For the rounds that follow this plan.
    pub(super) fn behind(plan: &Plan, scenario: &'a Scenario, is_at_rare_step: bool, draw: &mut Draw) -> Self {
        let members = plan.actions.iter().rev().find_map(|action| match action.what {
            ActionKind::Reconfigure { members } => Some(members),
            _ => None,
        });
        let members = members.unwrap_or(scenario.config.cluster.initial());
        let has_twins = plan.actions.iter().rev().take(6).any(|action| action.what.fault() == Fault::Twins);
        Generator { scenario, mix: Mix::draw(draw), is_at_rare_step, members, twin_rounds: 3 * u64::from(has_twins) }
    }

    /// Adds the rounds of a whole run.
    pub(super) fn begin(&mut self, actions: &mut Vec<Action>, draw: &mut Draw) {
        for _ in 0..draw.magnitude(FRESH_ROUNDS_MIN, 3) {
            self.add_round(actions, draw);
        }
        end(actions, draw);
    }

    /// Adds a few rounds to a run that has stopped at some step.
    pub(super) fn go_on(&mut self, actions: &mut Vec<Action>, draw: &mut Draw) {
        if draw.chance(REPEATING) {
            // What has led to a rare step may lead on from it.
            let is_branch = |action: &&Action| matches!(action.what, ActionKind::Branch { .. });
            let earlier = actions.iter().rev().filter(|it| it.when == When::InOrder && !is_branch(it));
            let mut again: Vec<Action> = earlier.take(draw.between(2, 5) as usize).copied().collect();
            again.reverse();
            actions.extend(again.repeat(draw.magnitude(1, 3) as usize));
        } else if draw.chance(FINISHING) {
            add(actions, unchanged());
            self.is_at_rare_step = false;
        }
        for _ in 0..draw.magnitude(1, 3) {
            self.add_round(actions, draw);
        }
        end(actions, draw);
    }

    fn add_round(&mut self, actions: &mut Vec<Action>, draw: &mut Draw) {
        let mut mix = self.mix;
        if self.is_at_rare_step && draw.chance(AIMED) {
            // A rare step often leaves a disk half written.
            mix = Mix { crashes: 45, damage: 30, stalled_disks: 25, elections: 10, ..mix };
        }
        let mut round = mended(&mix, draw);
        if draw.chance(mix.cuts) {
            self.cut(&mut round, draw);
        }
        if draw.chance(mix.stalled_disks) {
            round.stalled_disks = self.someone(draw);
        }
        if draw.chance(mix.crashes) {
            self.crash(&mix, actions, draw);
        }
        if self.scenario.config.cluster.byzantine > 0 {
            self.lie(&mix, actions, draw);
        }
        if draw.chance(mix.client_crashes) {
            self.fault(Fault::ClientCrash, draw).into_iter().for_each(|what| add(actions, what));
        }
        Self::choose_end(&mix, &mut round, draw);
        self.choose_work(&mix, &mut round, actions, draw);
        self.is_at_rare_step = matches!(round.until, RoundStep::Rare | RoundStep::ViewStarted);
        add(actions, round);
    }

    fn cut(&self, round: &mut Round, draw: &mut Draw) {
        let one = self.someone(draw);
        match draw.below(10) {
            0..3 => (round.mute, round.deaf) = (one, one),
            3..5 => split(round, Group::PrimaryQuorum(any_pick(draw))),
            5 => split(round, Group::of(self.some(draw))),
            6 => round.mute = one,
            7 => round.deaf = one,
            _ => {
                let of_protocol = Blocked::Kind(draw.pick(&MessageKind::ALL[2..=10]));
                round.blocked = if draw.chance(60) { Blocked::JustSent } else { of_protocol };
                round.blocked_to = if draw.chance(40) { Group::All } else { Group::of(self.some(draw)) };
            }
        }
    }

    /// A crash, sometimes just after damage to the disk: a replica reads most of its disk only when it restarts.
    fn crash(&self, mix: &Mix, actions: &mut Vec<Action>, draw: &mut Draw) {
        let target = match self.someone(draw) {
            Group::Subject => Target::Subject,
            Group::Replicas(set) => Target::Replica(set.iter().next().unwrap_or_default()),
            _ => Target::Primary,
        };
        let mut aimed = |fault, draw: &mut Draw| {
            let Some(mut what) = self.fault(fault, draw) else { return false };
            what.details(|detail| match detail {
                Detail::Target(it) => *it = target,
                Detail::Duration(it) => *it = if fault == Fault::StaleRead { STALE_READS } else { DOWN },
                // The records that were written last, and the zones of the log.
                Detail::Record(it) if draw.chance(60) => *it = draw.below(2) as u16,
                Detail::Zone(it) if draw.chance(20) => *it = draw.below(2) as u8,
                _ => {}
            });
            add(actions, what);
            true
        };
        if draw.chance(mix.damage) {
            let damage = draw.pick(&DAMAGE);
            if aimed(damage, draw) && damage == Fault::Wipe {
                return;
            }
        }
        let kind = draw.pick(&CRASHES);
        if !aimed(kind, draw) {
            aimed(Fault::Crash, draw);
        }
    }

    fn lie(&mut self, mix: &Mix, actions: &mut Vec<Action>, draw: &mut Draw) {
        let Scenario { palette, config, .. } = self.scenario;
        self.twin_rounds = self.twin_rounds.saturating_sub(1);
        if self.has(Fault::Twins) && draw.chance(if self.twin_rounds > 0 { 50 } else { mix.lies / 2 }) {
            let (one, all) = (self.one(draw), ReplicaSet::first(config.cluster.replicas));
            let some = self.some(draw);
            let duration = draw.magnitude(config.cluster.view_change_timeout / 2, 3);
            add(actions, ActionKind::Twins { side: draw.pick(&[some, one, all.without(one)]), duration });
            self.twin_rounds = self.twin_rounds.max(draw.between(1, 4));
        }
        if !draw.chance(mix.lies) {
            return;
        }
        if self.has(Fault::Falsification) && (palette.lies.is_empty() || draw.chance(20)) {
            return add(actions, palette.random(Fault::Falsification, draw, config));
        }
        let all = || palette.lies.iter().chain(palette.system_lies);
        let kind = draw.pick(&LIED_ABOUT);
        // A named target has only the lies of its subject.
        let has_kind = all().any(|rule| rule.0 == kind);
        let rules: Vec<_> = all().filter(|rule| rule.0 == kind || !has_kind).collect();
        let to = if draw.chance(50) { self.one(draw).iter().next() } else { None };
        let count = draw.pick(&[1, 1, 2, 5, 20]);
        // A second lie in the same message may make the first one fit.
        for _ in 0..draw.pick(&[1, 1, 2]).min(rules.len()) {
            let (kind, field, how) = *draw.pick(&rules);
            add(actions, ActionKind::Lie(Lie { kind, field, how, amount: draw.pick(&[1, 1, 2, 3]), to, count }));
        }
    }

    fn choose_end(mix: &Mix, round: &mut Round, draw: &mut Draw) {
        if draw.chance(mix.early_ends + 10) {
            (round.until, round.count) = (RoundStep::Rare, draw.pick(&[1, 1, 1, 2, 2, 3]));
        } else if draw.chance(mix.early_ends) {
            (round.until, round.count) = (RoundStep::Notable, draw.magnitude(1, 4) as u8);
        }
    }

    /// One piece of work: an election, a change of the members, some requests, a wait, or none.
    fn choose_work(&mut self, mix: &Mix, round: &mut Round, actions: &mut Vec<Action>, draw: &mut Draw) {
        let cluster = &self.scenario.config.cluster;
        let (heartbeat, timeout) = (cluster.heartbeat, cluster.view_change_timeout);
        if draw.chance(mix.elections) {
            return election(round, timeout, draw);
        }
        round.elects = draw.chance(50);
        if cluster.reconfigures() && self.has(Fault::Reconfiguration) && draw.chance(mix.changes_of_members) {
            self.members = self.other_members(draw);
            add(actions, ActionKind::Reconfigure { members: self.members });
            round.wait = draw.pick(&[0, 2 * heartbeat]);
        } else if self.has(Fault::Transfer) && draw.chance(5) {
            self.fault(Fault::Transfer, draw).into_iter().for_each(|what| add(actions, what));
        } else if draw.chance(55) {
            let to_checkpoint = 2 * cluster.checkpoint_interval.clamp(1, 4) as u8;
            round.requests = draw.pick(&[1, 1, 2, 3, to_checkpoint]);
            round.asked = if draw.chance(85) { Group::Nobody } else { Group::OldPrimary };
        } else if draw.chance(75) {
            round.wait = draw.pick(&[heartbeat, 2 * heartbeat, timeout, 2 * timeout]);
            round.stopped_timers = draw.pick(&[Group::Nobody, Group::Nobody, Group::Outside, Group::Same]);
        }
    }

    /// One member more or fewer, one in the place of another, or any members.
    fn other_members(&self, draw: &mut Draw) -> ReplicaSet {
        let toggled = match draw.below(8) {
            0..4 => self.one(draw).0,
            4..6 => self.one(draw).0 | self.one(draw).0,
            _ => self.some(draw).0,
        };
        let members = ReplicaSet(self.members.0 ^ toggled);
        if members.is_empty() { self.one(draw) } else { members }
    }

    fn has(&self, fault: Fault) -> bool {
        let palette = &self.scenario.palette;
        palette.faults.contains(&fault) || palette.system_faults.contains(&fault)
    }

    /// This fault with random details, if it is allowed.
    fn fault(&self, fault: Fault, draw: &mut Draw) -> Option<ActionKind> {
        self.has(fault).then(|| self.scenario.palette.random(fault, draw, &self.scenario.config))
    }

    fn someone(&self, draw: &mut Draw) -> Group {
        match draw.below(10) {
            0..6 => Group::Subject,
            6..8 => Group::Primary,
            _ => Group::of(self.one(draw)),
        }
    }

    fn one(&self, draw: &mut Draw) -> ReplicaSet {
        let mut set = ReplicaSet::default();
        set.insert(ReplicaId(draw.below(self.scenario.config.cluster.replicas.into()) as u8));
        set
    }

    fn some(&self, draw: &mut Draw) -> ReplicaSet {
        ReplicaSet(draw.between(1, ReplicaSet::first(self.scenario.config.cluster.replicas).0.into()) as u8)
    }
}

fn add(actions: &mut Vec<Action>, what: impl Into<ActionKind>) {
    actions.push(Action { when: When::InOrder, what: what.into() });
}

fn any_pick(draw: &mut Draw) -> u8 {
    draw.below(Group::PICKS.into()) as u8
}

/// The round that keeps the faults of the one before it.
fn unchanged() -> Round {
    Round {
        side: Group::Same,
        mute: Group::Same,
        deaf: Group::Same,
        blocked: Blocked::Same,
        blocked_to: Group::Same,
        stalled_disks: Group::Same,
        stopped_timers: Group::Same,
        ..Round::PLAIN
    }
}

/// The faults of the round before, of which each may be mended.
fn mended(mix: &Mix, draw: &mut Draw) -> Round {
    let mut round = unchanged();
    if draw.chance(mix.mends) {
        split(&mut round, Group::Nobody);
        round.stopped_timers = Group::Nobody;
    }
    if draw.chance(2 * mix.mends) {
        (round.blocked, round.blocked_to) = (Blocked::Nothing, Group::Nobody);
    }
    if draw.chance(mix.mends) {
        round.stalled_disks = Group::Nobody;
    }
    round.holds = draw.chance(mix.holds);
    round.copies = draw.chance(mix.holds / 5);
    round.retries = draw.chance(15);
    if draw.chance(40) {
        round.held = draw.pick(&[Held::Deliver, Held::Deliver, Held::DeliverSome, Held::DeliverSome, Held::Lose]);
    }
    round
}

/// Replaces all cuts by one between a side and the others.
fn split(round: &mut Round, side: Group) {
    (round.side, round.mute, round.deaf) = (side, Group::Nobody, Group::Nobody);
}

/// Only a bare quorum hears each other and has timers, until it has a primary.
fn election(round: &mut Round, timeout: Time, draw: &mut Draw) {
    let pick = any_pick(draw);
    split(round, if draw.chance(30) { Group::SubjectElectors(pick) } else { Group::Electors(pick) });
    if draw.chance(20) {
        round.side = Group::Nobody;
    }
    round.stopped_timers = Group::OutsideAndPrimaries;
    if draw.chance(80) {
        (round.blocked, round.blocked_to, round.stalled_disks) = (Blocked::Nothing, Group::Nobody, Group::Nobody);
    }
    round.wait = 3 * timeout;
    if round.until == RoundStep::None || draw.chance(50) {
        use RoundStep::{Committed, ViewStarted, Voted};
        (round.until, round.count) = (draw.pick(&[ViewStarted, ViewStarted, ViewStarted, Voted, Committed]), 1);
    }
}

/// Most runs are healed without new requests, since those would end some stalls. Half of them lose the held messages first.
fn end(actions: &mut Vec<Action>, draw: &mut Draw) {
    if draw.chance(50) {
        add(actions, Round { held: Held::Lose, until: RoundStep::Sent, ..unchanged() });
    }
    if draw.chance(70) {
        add(actions, ActionKind::Heal);
    }
}
