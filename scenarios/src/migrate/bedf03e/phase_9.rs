//! Phase 9 as the release bedf03e had it.

use sim::config::spec::Cluster;
use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Config, Mark, ReplicaId};

use super::phase_2::{damage, first_damage};
use super::{Row, five_config, scrub_config};
use crate::palette::Palette;
use crate::script::{Setup, at, ms};

pub(super) const SCENARIOS: &[Row] = &[
    Row {
        name: "scrub_detects_corruption",
        config: scrub_config,
        palette: Palette::faults(&[
            Fault::BitFlip,
            Fault::FlippedBits,
            Fault::TruncatedRecord,
            Fault::ShiftedRecord,
            Fault::LostWrite,
            Fault::MisdirectedWrite,
            Fault::StaleRead,
            Fault::Partition,
            Fault::Pause,
            Fault::Burst,
        ]),
        baseline: rot,
        marks: &[Mark::Committed(40), Mark::ScrubTours(2), Mark::ScrubFound(1)],
    },
    Row {
        name: "scrub_completes_tour",
        config: scrub_config,
        palette: Palette::faults(&[Fault::Burst, Fault::DuplicateRequest, Fault::Pause, Fault::Crash]),
        baseline: |_| Vec::new(),
        marks: &[Mark::Committed(40), Mark::ScrubTours(3)],
    },
    Row {
        name: "scrub_rate_limited",
        config: busy_config,
        palette: Palette::faults(&[
            Fault::Burst,
            Fault::DuplicateRequest,
            Fault::DiskSlow,
            Fault::ClockDrift,
            Fault::Crash,
            Fault::Pause,
        ]),
        baseline: |_| Vec::new(),
        marks: &[Mark::Committed(40), Mark::ScrubTours(4)],
    },
    Row {
        name: "scrub_triggers_repair",
        config: repair_config,
        palette: Palette::faults(&[
            Fault::BitFlip,
            Fault::FlippedBits,
            Fault::LostWrite,
            Fault::MisdirectedWrite,
            Fault::Crash,
            Fault::Partition,
            Fault::Loss,
            Fault::DiskError,
            Fault::Burst,
        ]),
        baseline: repair,
        marks: &[Mark::Committed(40), Mark::ScrubRepaired(1), Mark::HoleFilled],
    },
];

fn busy_config() -> Config {
    let config = scrub_config();
    Config { cluster: Cluster { scrub_iops: 150, ..config.cluster }, ..config }
}

fn repair_config() -> Config {
    let Config { cluster: Cluster { scrub_iops, scrub_tour_max, .. }, workload, heal_at, .. } = scrub_config();
    let config = five_config();
    Config { cluster: Cluster { scrub_iops, scrub_tour_max, ..config.cluster }, workload, heal_at, ..config }
}

fn rot(setup: &mut Setup<'_>) -> Vec<Action> {
    let target = setup.anyone();
    let zone = if setup.draw.chance(70) { 0 } else { setup.draw.between(1, 3) as u8 };
    let mut actions = first_damage(setup, target, zone);
    for _ in 0..setup.draw.between(1, 3) {
        let patterns = damage(setup, target, zone);
        let what = setup.draw.pick(&patterns);
        actions.push(at(setup.span(300, 1000), what));
    }
    if setup.draw.chance(30) {
        let (away, per_mille) = (setup.draw.below(4) as u8, setup.draw.between(300, 1000) as u16);
        let duration = setup.span(100, 400);
        actions.push(at(setup.span(300, 900), ActionKind::StaleRead { target, zone, away, per_mille, duration }));
    }
    actions
}

fn repair(setup: &mut Setup<'_>) -> Vec<Action> {
    let mut actions = Vec::new();
    let mut backups = [1, 2, 3, 4].map(ReplicaId);
    setup.draw.shuffle(&mut backups);
    let target = Target::Replica(backups[0]);
    actions.extend(first_damage(setup, target, 0));
    for _ in 0..setup.draw.between(1, 3) {
        let patterns = damage(setup, target, 0);
        let what = setup.draw.pick(&patterns);
        actions.push(at(setup.span(300, 900), what));
    }
    let target = Target::Replica(backups[1]);
    actions.extend(first_damage(setup, target, 0));
    let time = setup.span(400, 900);
    for record in 1..setup.draw.between(3, 5) as u16 {
        let bit = setup.draw.below(1 << 12) as u16;
        actions.push(at(time, ActionKind::BitFlip { target, zone: 0, record, bit }));
    }
    let down = setup.span(5, 30);
    actions.push(at(time, ActionKind::Crash { target, down }));
    let duration = setup.long_absence();
    actions.push(at(time + down / 2, ActionKind::Isolate { target: Target::Primary, duration }));
    if setup.draw.chance(30) {
        actions.push(at(time + down + ms(2), ActionKind::Isolate { target, duration: ms(60) }));
    }
    actions
}
