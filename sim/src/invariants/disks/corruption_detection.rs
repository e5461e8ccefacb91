//! Corruption detection: a replica uses no damaged content from its disk, and reports what it has lost.
//!
//! 1. An entry that a replica loads from its disk at a start was appended at that op by a correct replica before.
//! 2. Its content matches the entry's hash.
//! 3. A replica that loads less than it acknowledged, or other entries, reports damage at that op or before it. Not owed
//!    if it had reported a loss before this start, and has been normal in a later view than that of its last acknowledgement.
//! 4. If a scrub read returns a record with other content than was written, the read is not judged, or the record is
//!    reported. Not owed for a record that the last start read so without reporting damage. A lost write can bring back what
//!    a crash had left of another, and the replica then expects just that. Rules 1 to 3 and 7 judge what a start believes.
//! 5. A scrubber reports no intact record. (After a crash, unsynced copies may be torn, which is no damage.)
//! 6. A replica that starts on a disk without any damage misses nothing that was synced. A disk is without damage again when
//!    each record was rewritten, and the replica has acknowledged an entry after the last loss that it reported.
//! 7. A replica that starts on a damaged disk takes no view from it that it had never entered; on a new, empty disk it takes none
//!    that no replica has entered.
//! 8. Damage that a start has read is repaired (`redundancy.rs`).
//! 9. All copies of a record are written.
//!
//! Source: "Protocol-Aware Recovery for Consensus-Based Storage" (Alagappan et al., 2018), section 3.3: a checksum and
//! an identifier distinguish a faulty entry from a good one and from one that never existed. The world reports what the
//! disk really returned (`Misread`). `hash_chain` and `log_consistency` check the order of the loaded entries;
//! `vsr_recovery_safety` has rule 3 for undamaged replicas, without the exception. Not checked: content from other
//! replicas.

use educe::Educe;

use crate::base::ids::{REPLICAS_MAX, ReplicaSet};
use crate::config::spec::Config;
use crate::invariants::support::disk_excuses::{self, Excuses};
use crate::invariants::support::{Context, Invariant, Violation, kinds, short};
use crate::protocol::observation::{EntryHash, Observation};

/// The invariant's name.
pub const NAME: &str = "corruption_detection";
const INTERESTS: u128 = disk_excuses::INTERESTS
    | kinds::APPENDED
    | kinds::CRASHED
    | kinds::LOADING
    | kinds::LOADED
    | kinds::DAMAGED
    | kinds::RECOVERED
    | kinds::MISREAD
    | kinds::SCRUB_FOUND
    | kinds::SCRUB_READ_DONE;

/// Higher ops are ignored; no log is that long.
const OP_MAX: u64 = 1 << 20;

/// The records that the current read returned wrong, and those that the scrubber has reported.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
struct Reading {
    event: u64,
    wrong: Vec<(u8, u32)>,
}

#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct CorruptionDetection {
    /// The first entry that was appended at each op; 0 if there is none.
    first: Vec<EntryHash>,
    /// Further entries for the same ops, from logs that a view change has replaced.
    others: Vec<(u64, EntryHash)>,
    /// The lowest damaged op that each replica has reported during its start.
    damaged: [Option<u64>; REPLICAS_MAX],
    /// Whether each replica had reported a loss before that start, and not made up for it.
    lost_before: [bool; REPLICAS_MAX],
    reading: [Reading; REPLICAS_MAX],
    /// The records that each replica's last start read with wrong content and did not report, nor its scrubber since.
    believed: [Vec<(u8, u32)>; REPLICAS_MAX],
    /// Whether each replica has crashed and not yet recovered.
    starting: [bool; REPLICAS_MAX],
    crashed: ReplicaSet,
    /// The highest view that each replica was in before a restart. It may have named it to others, and lost it with its disk.
    /// After a misread, it may also find that view only at a later start.
    view_before_restart: [u64; REPLICAS_MAX],
    pub excuses: Excuses,
}

impl Invariant for CorruptionDetection {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Corruption detection: a replica uses no damaged content from its disk, and reports what it has lost.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.first.clear();
        self.others.clear();
        self.damaged = [None; REPLICAS_MAX];
        self.lost_before = [false; REPLICAS_MAX];
        self.believed.iter_mut().for_each(Vec::clear);
        self.starting = [false; REPLICAS_MAX];
        self.crashed = ReplicaSet::default();
        self.view_before_restart = [0; REPLICAS_MAX];
        self.excuses = Excuses::default();
        for reading in &mut self.reading {
            reading.event = 0;
        }
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let (id, event) = (context.id, context.seen.event);
        let (reading, believed) = (&mut self.reading[id.index()], &mut self.believed[id.index()]);
        match context.seen.what {
            Observation::Appended { op, entry, .. } if context.me.loading => self.loaded(context, op, entry),
            Observation::Appended { op, entry, .. } => {
                self.appended(op, entry);
                None
            }
            Observation::Loaded { op, content } => content_fits(context, op, content),
            Observation::Crashed => {
                believed.clear();
                self.starting[id.index()] = true;
                self.crashed.insert(id);
                self.view_before_restart[id.index()] = self.view_before_restart[id.index()].max(context.me.view);
                None
            }
            Observation::Loading => {
                self.damaged[id.index()] = None;
                self.lost_before[id.index()] = context.me.lost;
                None
            }
            Observation::Damaged { op } if !context.me.damaged => context.violation(
                NAME,
                "damage on a sound disk",
                format!("{id} finds all that it had synced: its disk holds each record as it was written"),
                format!("it cannot read its entry at op {op}"),
            ),
            Observation::Damaged { op } => {
                let lowest = &mut self.damaged[id.index()];
                *lowest = Some(lowest.map_or(op, |lowest| lowest.min(op)));
                None
            }
            Observation::Recovered { view, last_normal, .. } => {
                self.starting[id.index()] = false;
                if self.damaged[id.index()].is_some() {
                    believed.clear();
                }
                never_entered(context, view.max(last_normal), self.view_before_restart)
                    .or_else(|| self.recovered(context, last_normal))
            }
            Observation::Misread { zone, record } => {
                if reading.event != event {
                    reading.event = event;
                    reading.wrong.clear();
                }
                reading.wrong.push((zone, record));
                if self.starting[id.index()] {
                    believed.push((zone, record));
                }
                None
            }
            Observation::ScrubFound { zone, record } => {
                let misread = reading.event == event && reading.wrong.contains(&(zone, record));
                reading.wrong.retain(|wrong| *wrong != (zone, record));
                believed.retain(|wrong| *wrong != (zone, record));
                if misread || self.crashed.has(id) {
                    return None;
                }
                context.violation(
                    NAME,
                    "reported as damaged as it was written",
                    format!("{id} reports only records that it read with other content than was written"),
                    format!("it reported record {record} of zone {zone}, which it read correctly"),
                )
            }
            Observation::ScrubReadDone { judged: true } if reading.event == event => {
                let (zone, record) = *reading.wrong.iter().find(|wrong| !believed.contains(wrong))?;
                context.violation(
                    NAME,
                    "the scrubber overlooks damage",
                    format!("{id} reports record {record} of zone {zone}, which its disk returned with wrong content"),
                    "it accepted the record as correct".to_owned(),
                )
            }
            _ => {
                self.excuses.observe(context);
                None
            }
        }
    }
}

impl CorruptionDetection {
    fn appended(&mut self, op: u64, entry: EntryHash) {
        if op == 0 || op > OP_MAX {
            return;
        }
        let index = op as usize - 1;
        if self.first.len() <= index {
            self.first.resize(index + 1, 0);
        }
        let first = &mut self.first[index];
        if *first == 0 {
            *first = entry;
        } else if *first != entry && !self.others.contains(&(op, entry)) {
            self.others.push((op, entry));
        }
    }

    fn loaded(&self, context: &Context<'_>, op: u64, entry: EntryHash) -> Option<Box<Violation>> {
        let first = usize::try_from(op).ok().and_then(|op| self.first.get(op.checked_sub(1)?));
        if op > OP_MAX || first == Some(&entry) || self.others.contains(&(op, entry)) {
            return None;
        }
        let id = context.id;
        context.violation(
            NAME,
            "an entry that nobody wrote is believed",
            format!("{id} loads an entry at op {op} that was appended there before, or reports damage"),
            format!("it loaded {}, which no replica appended at that op", short(entry)),
        )
    }

    fn recovered(&self, context: &Context<'_>, last_normal: u64) -> Option<Box<Violation>> {
        let (id, me) = (context.id, context.me);
        // A later view may have given it a shorter log. If it had reported its own as lost, there was nothing to truncate.
        let lost = self.lost_before[id.index()];
        let (_, op, entry) = me.acknowledged.filter(|(view, ..)| me.damaged && !(lost && last_normal > *view))?;
        let held = me.entry(op).map(|held| held.entry);
        if held == Some(entry) || self.damaged[id.index()].is_some_and(|damaged| damaged <= op) {
            return None;
        }
        context.violation(
            NAME,
            "lost what it had acknowledged without a word",
            format!("{id} comes back with {} at op {op}, which it acknowledged, or says what is damaged", short(entry)),
            held.map_or_else(
                || format!("its log ends at op {}, and it reported no damage up to op {op}", me.op()),
                |held| format!("it came back with {} there, and reported no damage", short(held)),
            ),
        )
    }
}

/// Rule 7.
fn never_entered(context: &Context<'_>, view: u64, before_restart: [u64; REPLICAS_MAX]) -> Option<Box<Violation>> {
    let (id, me) = (context.id, context.me);
    // After the loss of its disk, the others tell it which views there are.
    let others = context.cluster_view.replicas.iter().map(|replica| replica.view).chain(before_restart);
    let highest = others.filter(|_| me.replaced).fold(me.view.max(me.voted).max(before_restart[id.index()]), u64::max);
    if !me.damaged || view <= highest {
        return None;
    }
    context.violation(
        NAME,
        "a view that was never entered is believed",
        format!("{id} comes back in view {highest}, the highest that it has entered, or an earlier one"),
        format!("it came back in view {view}"),
    )
}

fn content_fits(context: &Context<'_>, op: u64, found: EntryHash) -> Option<Box<Violation>> {
    let stated = context.me.entry(op)?.entry;
    if stated == found {
        return None;
    }
    let id = context.id;
    context.violation(
        NAME,
        "damaged content is believed",
        format!("the content that {id} loads for entry {} at op {op} has that hash", short(stated)),
        format!("its hash is {}", short(found)),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, entry};
    use crate::protocol::observation::{Fault, Status};
    use Observation as O;

    const MISREAD: Observation = O::Misread { zone: 0, record: 4 };
    const FOUND: Observation = O::ScrubFound { zone: 0, record: 4 };
    const DONE: Observation = O::ScrubReadDone { judged: true };

    /// Replica 1 has acknowledged ops 1 to 3 and reads its damaged disk after a crash.
    fn restarted() -> Script {
        let mut script = Script::new();
        script.append(1, 1..=3);
        script.ok(1, O::Acknowledged { view: 0, op: 3, entry: entry(3) });
        script.ok(1, O::Injected { fault: Fault::BitFlip });
        script.ok(1, O::Crashed);
        script.ok(1, O::Restarted);
        script.ok(1, O::Loading);
        script
    }

    fn recovered(op: u64) -> Observation {
        O::Recovered { view: 0, last_normal: 0, op }
    }

    #[test]
    fn what_was_written_and_what_is_reported_passes() {
        let mut script = restarted();
        script.append(1, 1..=3);
        script.ok(1, O::Loaded { op: 2, content: entry(2) });
        script.ok(1, O::Damaged { op: 3 });
        script.ok(1, recovered(3));
        let mut script = restarted();
        script.append(1, 1..=2);
        script.ok(1, O::Damaged { op: 3 });
        script.ok(1, recovered(2));
        script.ok(1, O::Truncated { op: 1 });
        script.ok(1, O::Appended { op: 2, view: 1, entry: 9, parent: entry(1) });
        script.ok(1, O::Loading);
        script.append(1, 1..=1);
        script.ok(1, O::Appended { op: 2, view: 1, entry: 9, parent: entry(1) });
    }

    #[test]
    fn an_entry_that_nobody_wrote_is_caught() {
        let mut script = restarted();
        script.append(1, 1..=1);
        let unknown = O::Appended { op: 2, view: 0, entry: 9, parent: entry(1) };
        script.caught(1, unknown, NAME, "an entry that nobody wrote is believed");
    }

    #[test]
    fn damaged_content_is_caught() {
        let mut script = restarted();
        script.append(1, 1..=1);
        script.caught(1, O::Loaded { op: 1, content: 5 }, NAME, "damaged content is believed");
    }

    #[test]
    fn a_silent_loss_is_caught() {
        let rule = "lost what it had acknowledged without a word";
        let mut script = restarted();
        script.append(1, 1..=2);
        script.caught(1, recovered(2), NAME, rule);
    }

    #[test]
    fn a_later_view_excuses_a_shorter_log_only_after_a_loss_at_an_earlier_start() {
        for earlier in [false, true] {
            let mut script = restarted();
            if earlier {
                script.ok(1, O::Damaged { op: 1 });
                script.ok(1, recovered(0));
            }
            script.ok(1, O::StatusChanged { status: Status::ViewChange, view: 1, primary: false });
            script.ok(1, O::Loading);
            script.append(1, 1..=2);
            script.ok(1, O::Damaged { op: 4 });
            let recovered = O::Recovered { view: 1, last_normal: 1, op: 2 };
            if earlier {
                script.ok(1, recovered);
            } else {
                script.caught(1, recovered, NAME, "lost what it had acknowledged without a word");
            }
        }
    }

    #[test]
    fn a_view_from_a_damaged_superblock_is_caught() {
        let mut script = restarted();
        script.append(1, 1..=3);
        let recovered = O::Recovered { view: 1 << 40, last_normal: 0, op: 3 };
        script.caught(1, recovered, NAME, "a view that was never entered is believed");
    }

    #[test]
    fn damage_without_a_fault_is_caught() {
        let mut script = Script::new();
        script.append(1, 1..=1);
        script.ok(1, O::Crashed);
        script.ok(1, O::Restarted);
        script.ok(1, O::Loading);
        script.append(1, 1..=1);
        script.caught(1, O::Damaged { op: 1 }, NAME, "damage on a sound disk");
    }

    #[test]
    fn a_loss_that_was_made_up_for_is_no_excuse() {
        for made_up_for in [false, true] {
            let mut script = restarted();
            script.ok(1, O::Damaged { op: 1 });
            script.ok(1, recovered(0));
            script.append(1, 1..=2);
            if made_up_for {
                script.ok(1, O::Acknowledged { view: 0, op: 2, entry: entry(2) });
            }
            script.ok(1, O::Crashed);
            script.ok(1, O::Restarted);
            script.ok(1, O::DiskIntact);
            script.ok(1, O::Loading);
            if made_up_for {
                script.caught(1, O::Damaged { op: 1 }, NAME, "damage on a sound disk");
            } else {
                script.ok(1, O::Damaged { op: 1 });
            }
        }
    }

    #[test]
    fn the_scrubber_reports_what_it_read_wrong_and_nothing_else() {
        let mut script = Script::new();
        script.ok(0, MISREAD);
        assert_eq!((script.same_event(0, FOUND), script.same_event(0, DONE)), (None, None));
        script.ok(0, MISREAD);
        assert_eq!(script.same_event(0, O::ScrubReadDone { judged: false }), None);
        script.ok(0, DONE);
        script.ok(0, MISREAD);
        let overlooked = script.same_event(0, DONE).expect("it was not reported");
        assert_eq!((overlooked.invariant, overlooked.rule), (NAME, "the scrubber overlooks damage"));
        script.caught(0, FOUND, NAME, "reported as damaged as it was written");
        script.ok(0, O::Crashed);
        script.ok(0, FOUND);
    }

    #[test]
    fn a_replica_with_frozen_clocks_need_not_have_repeated_a_failed_write() {
        let guarantees_repair = |happened: &[O]| {
            let mut script = Script::new();
            for what in happened {
                script.ok(1, *what);
            }
            script.checkers.knows_its_disk(crate::ReplicaId(1), crate::base::time::SECOND)
        };
        let frozen = O::Injected { fault: crate::protocol::observation::Fault::ClockFreeze };
        assert!(guarantees_repair(&[O::DiskFailed]) && guarantees_repair(&[frozen]));
        assert!(!guarantees_repair(&[frozen, O::DiskFailed]));
    }

    #[test]
    fn the_scrubber_need_not_notice_what_a_start_believed() {
        let overlooks = |script: &mut Script, misread| {
            script.ok(1, misread);
            script.same_event(1, DONE).is_some()
        };
        let started = |reports: bool| {
            let mut script = restarted();
            script.ok(1, MISREAD);
            script.append(1, 1..=3);
            if reports {
                script.ok(1, O::Damaged { op: 3 });
            }
            script.ok(1, recovered(3));
            script
        };
        assert!(overlooks(&mut started(true), MISREAD), "it knew of damage");
        assert!(overlooks(&mut started(false), O::Misread { zone: 0, record: 5 }), "another record");
        let mut script = started(false);
        assert!(!overlooks(&mut script, MISREAD));
        script.ok(1, FOUND);
        assert!(overlooks(&mut script, MISREAD), "the record was rewritten");
    }
}
