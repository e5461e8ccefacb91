//! Scrub completeness: a tour of the scrubber reads every record that it covers, and ends within its time.
//!
//! 1. A completed tour has read and judged as many different records of each zone as it was announced to cover. For the
//!    first zone, which contains the entries, these are at least as many as the replica had acknowledged in its view
//!    when the tour started, without those that its checkpoint covers by now.
//! 2. A replica that stays up, with an intact disk, completes a tour within the configured time by its own clock, repeatedly.
//!    A tour is late as soon as this time has passed, whether or not it ever ends.
//!
//! Source: this project's reference protocol, after disk scrubbing against latent errors (Bairavasundaram et al., "An
//! Analysis of Latent Sector Errors in Disk Drives", 2007): damage to a record that no tour reads stays undetected.
//! Rule 1 uses what the replica acknowledged, independently of its scrubber. Not checked: that the other zones are
//! covered completely.

use educe::Educe;

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::scrub_conditions::{self, ScrubConditions};
use crate::invariants::support::{Context, Invariant, Violation, kinds, set};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::observers::coverage::Waypoint;
use crate::protocol::observation::Observation;

/// The invariant's name.
pub const NAME: &str = "scrub_completeness";
const INTERESTS: u128 = scrub_conditions::INTERESTS
    | kinds::LOADING
    | kinds::ACKNOWLEDGED
    | kinds::STATE_INSTALLED
    | kinds::SCRUB_TOUR_STARTED
    | kinds::SCRUB_TOUR_COVERS
    | kinds::SCRUB_READ
    | kinds::SCRUB_READ_DONE
    | kinds::SCRUB_TOUR_COMPLETED;

/// Higher records are ignored; no configuration has that many.
const RECORDS_MAX: u32 = 1 << 20;

/// The records of one zone that a tour has read.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
struct Zone {
    covered: u32,
    /// The records that were read, one bit each, and their number.
    read: Vec<u64>,
    count: u32,
}

/// The tours of a replica.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
struct Tours {
    zones: Vec<Zone>,
    /// The zone, first record and number of records of the current read.
    reading: (u8, u32, u32),
    /// The op up to which the replica has acknowledged in its view, now and at the start of the tour.
    promised: u64,
    promised_then: u64,
    /// The op of its checkpoint at the start of the tour.
    checkpoint_then: u64,
    /// When the last tour was completed.
    completed: Time,
}

#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct ScrubCompleteness {
    on: bool,
    tour_max: Time,
    replicas: [Tours; REPLICAS_MAX],
    conditions: ScrubConditions,
}

impl Invariant for ScrubCompleteness {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Scrub completeness: a tour of the scrubber reads every record that it covers, and ends within its time.";
    const INTERESTS: u128 = INTERESTS;

    fn promised(config: &Config, _: ReplicaSet) -> bool {
        config.cluster.scrub_iops > 0
    }

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.on = config.cluster.scrub_iops > 0;
        self.tour_max = config.cluster.scrub_tour_max;
        self.conditions = ScrubConditions::default();
        for tours in &mut self.replicas {
            tours.begin();
            (tours.promised, tours.completed) = (0, 0);
        }
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.conditions.observe(context);
        let (id, at) = (context.id, context.seen.at);
        let tours = &mut self.replicas[id.index()];
        let completed = tours.completed;
        match context.seen.what {
            Observation::Loading | Observation::ViewStarted { .. } | Observation::Truncated { .. } => {
                tours.promised = 0;
                tours.promised_then = 0;
            }
            // A state can replace entries that were not committed.
            Observation::StateInstalled { last, .. } => {
                tours.promised = tours.promised.min(last);
                tours.promised_then = 0;
            }
            Observation::Acknowledged { op, .. } => tours.promised = tours.promised.max(op),
            Observation::ScrubTourStarted => {
                tours.begin();
                tours.checkpoint_then = context.me.checkpoint;
                tours.promised_then = tours.promised.saturating_sub(context.me.checkpoint);
            }
            Observation::ScrubTourCovers { zone, records } => tours.zone(zone).covered = records,
            Observation::ScrubRead { zone, record, records, .. } => tours.reading = (zone, record, records),
            Observation::ScrubReadDone { judged: true } => tours.read(),
            Observation::ScrubTourCompleted { .. } => {
                tours.completed = at;
                let promised = u32::try_from(tours.promised_then).unwrap_or(u32::MAX);
                tours.zone(0).covered = tours.zone(0).covered.max(promised);
                // A checkpoint since then takes the place of some entries and headers.
                let replaced = context.me.checkpoint.saturating_sub(tours.checkpoint_then) as u32;
                let guaranteed = |(number, zone): &(usize, &Zone)| {
                    zone.covered - if *number < 2 { replaced.min(zone.covered) } else { 0 }
                };
                if let Some((number, zone)) =
                    tours.zones.iter().enumerate().find(|zone| zone.1.count < guaranteed(zone))
                {
                    return context.violation(
                        NAME,
                        "a tour has left records out",
                        format!("{id} reads all {} durable records of zone {number} in its tour", zone.covered),
                        format!("it read {} of them", zone.count),
                    );
                }
            }
            _ => {}
        }
        // What is done to a liar is observed as well.
        let running = context.cluster_view.correct(id) && scrubs(context.me);
        let near = |waited: &Time| context.nearness.exceeds(Waypoint::ScrubCompleteness, *waited, self.tour_max);
        let waited = self.conditions.waited(id, completed, at).filter(|waited| running && near(waited))?;
        context.violation(NAME, LATE, self.expected(id), seen(waited))
    }
}

impl ScrubCompleteness {
    pub(crate) fn held_up(&mut self, replicas: ReplicaSet) {
        self.conditions.held_up(replicas);
    }

    pub(crate) fn healed(&mut self, at: Time) {
        self.conditions.healed(at);
    }

    /// For how long the replica has completed no tour since `completed`, if that is too long.
    fn overdue(&self, id: ReplicaId, completed: Time, now: Time) -> Option<Time> {
        self.conditions.waited(id, completed, now).filter(|waited| *waited > self.tour_max)
    }

    fn expected(&self, id: ReplicaId) -> String {
        format!("{id} completes a tour every {}", time(self.tour_max))
    }

    /// Checks at the end of the run whether a tour is overdue.
    pub(crate) fn finish(&mut self, at: Time, event: u64, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        if !self.on {
            return None;
        }
        let mut running = cluster_view.correct_replicas().filter(|(_, state)| scrubs(state));
        let (id, waited) =
            running.find_map(|(id, _)| Some((id, self.overdue(id, self.replicas[id.index()].completed, at)?)))?;
        Some(Box::new(Violation {
            invariant: NAME,
            rule: LATE,
            at,
            event,
            replicas: set([id]),
            expected: self.expected(id),
            seen: seen(waited),
        }))
    }
}

/// Whether the replica runs. One with an empty disk has nothing to read before it has recovered.
fn scrubs(replica: &ReplicaView) -> bool {
    replica.up && !replica.paused && !replica.replaced
}

const LATE: &str = "a tour takes longer than it may";

fn seen(waited: Time) -> String {
    format!("it had completed none for {}", time(waited))
}

impl Tours {
    fn begin(&mut self) {
        for zone in &mut self.zones {
            zone.covered = 0;
            zone.count = 0;
            zone.read.clear();
        }
    }

    fn zone(&mut self, zone: u8) -> &mut Zone {
        let zone = usize::from(zone);
        if self.zones.len() <= zone {
            self.zones.resize_with(zone + 1, Zone::default);
        }
        &mut self.zones[zone]
    }

    fn read(&mut self) {
        let (zone, first, records) = self.reading;
        let zone = self.zone(zone);
        for record in first..first.saturating_add(records).min(RECORDS_MAX) {
            let (word, bit) = (record as usize / 64, 1 << (record % 64));
            if zone.read.len() <= word {
                zone.read.resize(word + 1, 0);
            }
            zone.count += u32::from(zone.read[word] & bit == 0);
            zone.read[word] |= bit;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ReplicaSet;
    use crate::base::time::{MILLISECOND, SECOND};
    use crate::invariants::harness::{Script, entry};
    use crate::protocol::observation::{Fault, Who};
    use Observation as O;

    const LEFT_OUT: &str = "a tour has left records out";
    const COMPLETED: Observation = O::ScrubTourCompleted { duration: 0, reads: 0 };

    /// Replica 1 has acknowledged ops 1 to 3 and starts a tour that covers `covered` entries.
    fn tour(covered: u32) -> Script {
        let mut script = Script::new();
        script.append(1, 1..=3);
        script.ok(1, O::Acknowledged { view: 0, op: 3, entry: entry(3) });
        script.ok(1, O::ScrubTourStarted);
        script.ok(1, O::ScrubTourCovers { zone: 0, records: covered });
        script.ok(1, O::ScrubTourCovers { zone: 2, records: 1 });
        script
    }

    #[test]
    fn a_whole_tour_passes_in_whatever_order() {
        let mut script = tour(3);
        script.scrub(1, 0, 2..3, 0);
        script.scrub(1, 2, 0..1, 0);
        script.scrub(1, 0, 0..2, 0);
        script.ok(1, COMPLETED);
    }

    #[test]
    fn a_record_that_was_left_out_is_caught_even_if_the_scrubber_never_meant_to_read_it() {
        let mut script = tour(2);
        script.scrub(1, 0, 0..2, 0);
        script.scrub(1, 2, 0..1, 0);
        script.caught(1, COMPLETED, NAME, LEFT_OUT);

        let mut script = tour(3);
        script.scrub(1, 0, 0..3, 0);
        script.caught(1, COMPLETED, NAME, LEFT_OUT);

        let mut script = tour(3);
        script.scrub(1, 0, 0..2, 0);
        script.ok(1, O::ScrubRead { zone: 0, record: 2, records: 1, clock: SECOND });
        script.ok(1, O::ScrubReadDone { judged: false });
        script.scrub(1, 2, 0..1, 2 * SECOND);
        script.caught(1, COMPLETED, NAME, LEFT_OUT);
    }

    #[test]
    fn what_a_new_view_took_back_need_not_be_read() {
        let mut script = tour(2);
        script.ok(1, O::ViewStarted { view: 1, op: 3, commit: 0, primary: true });
        script.scrub(1, 0, 0..2, 0);
        script.scrub(1, 2, 0..1, 0);
        script.ok(1, COMPLETED);
    }

    #[test]
    fn a_late_tour_is_caught_unless_something_kept_the_replica_from_it() {
        let empty = |script: &mut Script, at| {
            script.ok_at(at, 0, O::ScrubTourStarted);
            script.ok_at(at, 0, COMPLETED);
        };
        let mut script = Script::new();
        empty(&mut script, SECOND);
        empty(&mut script, 2 * SECOND);
        script.ok_at(2 * SECOND, 0, O::ScrubTourStarted);
        script.caught_at(3 * SECOND + 1, 0, COMPLETED, NAME, LATE);

        for back in [O::Resumed, O::Restarted] {
            let mut script = Script::new();
            script.ok_at(900 * MILLISECOND, 0, back);
            empty(&mut script, 1900 * MILLISECOND);
        }

        let mut script = Script::new();
        script.ok_at(0, 0, O::Injected { fault: Fault::DiskSlow });
        empty(&mut script, 3 * SECOND);
        assert_eq!(script.see(Who::World, O::Healed), None);
        script.caught_at(9 * SECOND, 0, COMPLETED, NAME, LATE);

        // Reads and syncs that a slow disk delays end after the start of the heal phase.
        let conditions = |sound| O::Conditions { hears: ReplicaSet(0b111), sound, delay: 0 };
        let mut script = Script::new();
        script.ok_at(0, 0, O::Injected { fault: Fault::DiskSlow });
        script.ok_at(0, 0, conditions(false));
        assert_eq!(script.see(Who::World, O::Healed), None);
        script.ok_at(6 * SECOND, 0, conditions(true));
        empty(&mut script, 7 * SECOND);
        script.caught_at(9 * SECOND, 0, COMPLETED, NAME, LATE);
    }

    #[test]
    fn a_round_excuses_only_the_replicas_that_it_holds_and_only_until_the_heal_phase() {
        let mut script = Script::new();
        script.checkers.held_up(ReplicaSet(0b10));
        script.ok_at(3 * SECOND, 1, COMPLETED);
        script.caught_at(3 * SECOND, 0, COMPLETED, NAME, LATE);
        assert_eq!(script.see(Who::World, O::Healed), None);
        script.caught_at(5 * SECOND, 1, COMPLETED, NAME, LATE);
    }

    #[test]
    fn a_tour_that_never_ends_is_late_meanwhile_and_the_heal_phase_gives_it_no_more_time() {
        let read = O::ScrubReadDone { judged: true };
        let mut script = Script::new();
        script.ok_at(0, 1, O::ScrubTourStarted);
        script.ok_at(600 * MILLISECOND, 1, read);
        assert_eq!(script.see(Who::World, O::Healed), None);
        script.ok_at(SECOND, 1, read);
        script.caught_at(SECOND + 1, 1, read, NAME, LATE);
    }

    #[test]
    fn a_tour_has_the_time_that_the_replica_measures() {
        for (rate, end) in [(10_000_000, 100 * MILLISECOND), (500_000, 2 * SECOND)] {
            let mut script = Script::new();
            script.ok_at(0, 1, O::ClockSet { error: 0, rate });
            script.ok_at(0, 1, O::Injected { fault: Fault::ClockDrift });
            script.ok_at(end, 1, O::ScrubTourStarted);
            script.caught_at(end + MILLISECOND, 1, COMPLETED, NAME, LATE);
        }
    }

    #[test]
    fn the_end_of_the_run_counts() {
        let script = Script::clean_run();
        let mut checkers = script.checkers;
        let late = checkers.each.scrub_completeness.finish(2 * SECOND, 9, &script.cluster_view).expect("it is late");
        assert_eq!((late.invariant, late.rule), (NAME, LATE));
    }
}
