//! The trace: a rolling digest of every observation, and the observations themselves if the run is recorded.
//!
//! The digest covers every field of every observation, so two runs with one digest are the same run. It is computed
//! from integers, the same on every machine: each observation becomes a few words (the first contains its kind, so
//! that no two kinds can be confused), and the words alternate between two lanes. For a given word, a lane's step is a
//! bijection of the lane, so a difference that has entered a lane never disappears by itself.

use crate::base::ids::ReplicaId;
use crate::base::steps::StepFeed;
use crate::base::time::Time;
use crate::history::Transcript;
use crate::observers::cut_off::CutOff;
use crate::observers::exercised::Exercised;
use crate::observers::facts::FactsAt;
use crate::observers::journal::{JournalEntry, NodeStep};
pub use crate::observers::notes::Note;
use crate::observers::notes::{PacketLabel, SentPacket};
use crate::observers::sites::{SiteTally, SiteVisit};
use crate::observers::timing::Timing;
use crate::protocol::observation::{Seen, Who};

const LANE_A: u64 = 0x9E37_79B9_7F4A_7C15;
const LANE_B: u64 = 0xC2B2_AE3D_27D4_EB4F;

/// The trace of a run.
#[derive(Clone, Debug)]
pub struct Trace {
    a: u64,
    b: u64,
    len: u64,
    record: bool,
    recorded: Vec<Seen>,
    notes: Vec<Note>,
    packets: Vec<SentPacket>,
    journal: Vec<JournalEntry>,
    pub(crate) cut_off: Option<CutOff>,
    pub(crate) transcript: Option<Box<Transcript>>,
    pub(crate) own_with_data: u64,
    pub(crate) reached_its_situation: bool,
    pub(crate) exercised: Exercised,
    pub(crate) visits: Vec<SiteVisit>,
    pub(crate) tally: SiteTally,
    pub(crate) facts: Vec<FactsAt>,
    pub(crate) timing: Timing,
    pub(crate) feed: StepFeed,
}

impl NodeStep {
    /// All of the run with this trace.
    pub fn of(trace: &Trace) -> &[JournalEntry] {
        &trace.journal
    }

    #[inline]
    pub(crate) fn note(self, trace: &mut Trace, now: (Time, u64), node: ReplicaId) {
        if trace.is_recorded() {
            trace.journal.push((now, node, self));
        }
    }
}

impl SiteVisit {
    /// Where the run with this trace came to sites, behind the last branch of its plan and before its heal phase.
    pub fn of(trace: &Trace) -> &[SiteVisit] {
        &trace.visits
    }
}

impl FactsAt {
    /// The steps in the rounds of the run with this trace, behind the last branch of its plan.
    pub fn of(trace: &Trace) -> &[FactsAt] {
        &trace.facts
    }
}

impl SiteTally {
    /// That of the run with this trace.
    pub fn of(trace: &Trace) -> &SiteTally {
        &trace.tally
    }
}

impl SentPacket {
    /// Those of the run with this trace.
    pub fn of(trace: &Trace) -> &[SentPacket] {
        &trace.packets
    }
}

impl Timing {
    /// That of the run with this trace.
    pub fn of(trace: &Trace) -> &Timing {
        &trace.timing
    }
}

impl StepFeed {
    /// That of the run with this trace.
    pub fn of(trace: &Trace) -> &StepFeed {
        &trace.feed
    }
}

impl Exercised {
    /// What the run with this trace has exercised.
    pub fn of(trace: &Trace) -> &Exercised {
        &trace.exercised
    }
}

impl Default for Trace {
    fn default() -> Self {
        Trace {
            a: LANE_A,
            b: LANE_B,
            len: 0,
            record: false,
            recorded: Vec::new(),
            notes: Vec::new(),
            packets: Vec::new(),
            journal: Vec::new(),
            cut_off: None,
            transcript: None,
            own_with_data: 0,
            reached_its_situation: false,
            exercised: Exercised::default(),
            visits: Vec::new(),
            tally: SiteTally::default(),
            facts: Vec::new(),
            timing: Timing::default(),
            feed: StepFeed::default(),
        }
    }
}

impl Trace {
    /// Resets the trace for a new run. Observations are kept only if `record` is true.
    pub fn reset(&mut self, record: bool) {
        let mut recorded = std::mem::take(&mut self.recorded);
        recorded.clear();
        *self = Trace { record, recorded, ..Trace::default() };
    }

    /// Whether the run reached the situation that its scenario tests before it ended, even if it ended at a violation: it showed
    /// all marks of the scenario, except perhaps a number of commits.
    pub fn reached_its_situation(&self) -> bool {
        self.reached_its_situation
    }

    /// Why the run was not checked to its end, if it has no violation and was not.
    pub fn cut_off(&self) -> Option<&CutOff> {
        self.cut_off.as_ref()
    }

    /// The calls of a recorded run in words, and the witness of its violation. A system that reports its commits has a
    /// transcript only if it names a workload, or if one of its own invariants gives a witness.
    pub fn transcript(&self) -> Option<&Transcript> {
        self.transcript.as_deref()
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.record
    }

    /// The first 64 of the system's own invariants, as bits: those that saw data in the run.
    pub fn own_with_data(&self) -> u64 {
        self.own_with_data
    }

    /// Adds one observation, with all of its fields, to the digest.
    // Where the kind of an observation is known, a few multiplications remain. But each such place first gets a copy of
    // the code for all kinds, for each system, and a debug build should not wait for that.
    #[cfg_attr(not(debug_assertions), inline(always))]
    pub fn observe(&mut self, seen: &Seen) {
        self.len += 1;
        if self.record {
            self.keep(seen);
        }
        self.pair(seen.at, seen.event);
        let who = match seen.who {
            Who::World => 0,
            Who::Replica(id) => 1 << 16 | u64::from(id.0),
            Who::Client(id) => 2 << 16 | u64::from(id.0),
        };
        // The kind takes the lowest 8 bits, the replica or client the next 18.
        seen.what.digest(seen.what.kind() as u64 | who << 8, &mut |x, y| self.pair(x, y));
    }

    #[cold]
    fn keep(&mut self, seen: &Seen) {
        self.recorded.push(*seen);
    }

    /// Adds a word to the digest that no observation has.
    pub(crate) fn mix_in(&mut self, word: u64) {
        self.pair(word, 0);
    }

    /// The digest so far.
    pub fn digest(&self) -> u64 {
        finish(self.a ^ finish(self.b ^ self.len))
    }

    /// The number of observations.
    pub fn len(&self) -> u64 {
        self.len
    }

    /// Whether there are no observations.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The observations, if they were recorded.
    pub fn recorded(&self) -> &[Seen] {
        &self.recorded
    }

    /// Adds what a replica printed, line by line.
    pub(crate) fn note(&mut self, (at, event): (Time, u64), replica: ReplicaId, text: &str) {
        let place = self.recorded.len();
        self.notes.extend(text.lines().map(|line| Note { place, at, event, replica, line: line.to_string() }));
    }

    pub(crate) fn label_packet(&mut self, (at, event): (Time, u64), replica: ReplicaId, label: PacketLabel) {
        self.packets.push(SentPacket {
            note: Note { place: self.recorded.len(), at, event, replica, line: String::new() },
            label,
        });
    }

    /// What the replicas printed, if someone listened ([`World::record_output`](crate::World::record_output)).
    pub fn notes(&self) -> &[Note] {
        &self.notes
    }

    #[inline(always)]
    fn pair(&mut self, x: u64, y: u64) {
        self.a = (self.a.rotate_left(23) ^ x).wrapping_mul(LANE_A);
        self.b = (self.b.rotate_left(29) ^ y).wrapping_mul(LANE_B);
    }
}

/// A bijection in which every input bit reaches every output bit (the finalizer of `SplitMix64`).
fn finish(mut word: u64) -> u64 {
    word = (word ^ word >> 30).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ word >> 27).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ word >> 31
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::{ClientId, ReplicaId};
    use crate::protocol::observation::{Observation, samples};

    fn digest(seen: &[Seen]) -> u64 {
        let mut trace = Trace::default();
        trace.reset(false);
        for seen in seen {
            trace.observe(seen);
        }
        trace.digest()
    }

    #[test]
    fn every_field_counts() {
        let (at, event, who) = (5, 7, Who::Replica(ReplicaId(1)));
        let mut all: Vec<Seen> = samples().into_iter().map(|what| Seen { at, event, who, what }).collect();
        let base = all[0];
        all.push(Seen { at: 6, ..base });
        all.push(Seen { event: 8, ..base });
        all.push(Seen { who: Who::World, ..base });
        all.push(Seen { who: Who::Client(ClientId(1)), ..base });
        all.push(Seen { who: Who::Replica(ReplicaId(2)), ..base });
        let mut digests: Vec<u64> = all.iter().map(|seen| digest(&[*seen])).collect();
        digests.push(digest(&[base, base]));
        digests.push(digest(&[base, all[1]]));
        digests.push(digest(&[all[1], base]));
        digests.push(digest(&[]));
        let count = digests.len();
        digests.sort_unstable();
        digests.dedup();
        assert_eq!(digests.len(), count);
    }

    #[test]
    fn a_reset_forgets_and_recording_is_optional() {
        let seen = Seen { at: 1, event: 1, who: Who::World, what: Observation::Healed };
        let mut trace = Trace::default();
        let empty = trace.digest();
        trace.reset(true);
        trace.observe(&seen);
        assert_eq!((trace.len(), trace.recorded()), (1, &[seen][..]));
        let digest = trace.digest();
        trace.reset(false);
        assert!(trace.is_empty());
        assert_eq!(trace.digest(), empty);
        trace.observe(&seen);
        assert!(trace.recorded().is_empty());
        assert_eq!(trace.digest(), digest);
    }

    #[test]
    fn the_digest_is_the_same_everywhere() {
        let who = Who::Replica(ReplicaId(1));
        let seen: Vec<Seen> = samples().into_iter().map(|what| Seen { at: 3, event: 4, who, what }).collect();
        let (later, first): (Vec<Seen>, Vec<Seen>) = seen.into_iter().partition(|seen| seen.what.kind() >= 74);
        expect_test::expect!["9524788a392d8871"].assert_eq(&format!("{:016x}", digest(&first)));
        let (votes, files): (Vec<Seen>, Vec<Seen>) = later.into_iter().partition(|seen| seen.what.kind() == 74);
        expect_test::expect!["952fa2df1e69c3cf"].assert_eq(&format!("{:016x}", digest(&votes)));
        let (lies, files): (Vec<Seen>, Vec<Seen>) = files.into_iter().partition(|seen| seen.what.kind() >= 78);
        expect_test::expect!["599f8bf51c961bbe"].assert_eq(&format!("{:016x}", digest(&files)));
        expect_test::expect!["97124c99a3cdb05e"].assert_eq(&format!("{:016x}", digest(&lies)));
    }
}
