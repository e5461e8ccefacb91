//! Scrub repair: a record that the scrubber finds damaged is soon repaired, and stays intact.
//!
//! 1. A record that was found damaged is rewritten durably within the time of one tour. Owed if the replica is in
//!    normal status (otherwise it may lack the content itself) with intact disk and clock.
//! 2. A record that was reported as repaired is not found damaged again, unless the disk was damaged again since.
//!
//! Source: this project's reference protocol. Not checked: repairs that a crash interrupts, since the restart finds the
//! damage again; records that a new view may have removed from the log, or a checkpoint may cover.

use crate::base::ids::{REPLICAS_MAX, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::scrub_conditions::{self, ScrubConditions};
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::protocol::observation::{Fault, Observation, Status};

/// The invariant's name.
pub const NAME: &str = "scrub_repair";
const INTERESTS: u128 = scrub_conditions::INTERESTS
    | kinds::CRASHED
    | kinds::SCRUB_FOUND
    | kinds::SCRUB_REPAIRED
    | kinds::SCRUB_READ_DONE
    | kinds::CHECKPOINTED
    | kinds::STATE_INSTALLED;

/// The findings of a replica.
#[derive(Clone, Debug, Default)]
struct Findings {
    /// Damaged records that are not repaired yet, with the time of the first finding.
    open: Vec<(u8, u32, Time)>,
    /// Records that were repaired since the last damage to the disk.
    closed: Vec<(u8, u32)>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct ScrubRepair {
    tour_max: Time,
    replicas: [Findings; REPLICAS_MAX],
    /// The replicas whose disks may return wrong content.
    misreading: ReplicaSet,
    conditions: ScrubConditions,
}

impl Invariant for ScrubRepair {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Scrub repair: a record that the scrubber finds damaged is soon repaired, and stays intact.";
    const INTERESTS: u128 = INTERESTS;

    fn promised(config: &Config, _: ReplicaSet) -> bool {
        config.cluster.scrub_iops > 0
    }

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.tour_max = config.cluster.scrub_tour_max;
        self.misreading = ReplicaSet::default();
        self.conditions = ScrubConditions::default();
        for findings in &mut self.replicas {
            findings.forget();
        }
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.conditions.observe(context);
        let (id, at) = (context.id, context.seen.at);
        let findings = &mut self.replicas[id.index()];
        match context.seen.what {
            Observation::Crashed => findings.forget(),
            // What a checkpoint covers need not be repaired.
            Observation::Truncated { .. } | Observation::Checkpointed { .. } | Observation::StateInstalled { .. } => {
                findings.open.clear();
            }
            Observation::Injected { fault } if fault.damages() => {
                findings.closed.clear();
                if fault == Fault::StaleRead {
                    self.misreading.insert(id);
                }
            }
            Observation::ScrubFound { zone, record } => {
                if findings.closed.contains(&(zone, record)) && !self.misreading.has(id) {
                    return context.violation(
                        NAME,
                        "damaged again after its repair",
                        format!("record {record} of zone {zone}, which {id} has repaired, stays intact"),
                        "it was found damaged again, without new damage to the disk".to_owned(),
                    );
                }
                if !findings.open.iter().any(|open| (open.0, open.1) == (zone, record)) {
                    findings.open.push((zone, record, at));
                }
            }
            Observation::ScrubRepaired { zone, record } => {
                findings.open.retain(|open| (open.0, open.1) != (zone, record));
                findings.closed.push((zone, record));
            }
            Observation::ScrubReadDone { .. } if context.me.status == Status::Normal => {
                let (zone, record, found) = *findings.open.first()?;
                let tour_max = self.tour_max;
                let waited = self.conditions.waited(id, found, at).filter(|waited| *waited > tour_max)?;
                return context.violation(
                    NAME,
                    "found and not repaired",
                    format!(
                        "{id} repairs record {record} of zone {zone} within {} after it found the damage",
                        time(tour_max)
                    ),
                    format!("it has not repaired it for {}", time(waited)),
                );
            }
            _ => {}
        }
        None
    }
}

impl ScrubRepair {
    pub(crate) fn held_up(&mut self, replicas: ReplicaSet) {
        self.conditions.held_up(replicas);
    }

    pub(crate) fn healed(&mut self, at: Time) {
        self.misreading = ReplicaSet::default();
        self.conditions.healed(at);
    }
}

impl Findings {
    fn forget(&mut self) {
        self.open.clear();
        self.closed.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::SECOND;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::Who;
    use Observation as O;

    const FOUND: Observation = O::ScrubFound { zone: 1, record: 7 };
    const REPAIRED: Observation = O::ScrubRepaired { zone: 1, record: 7 };
    const DONE: Observation = O::ScrubReadDone { judged: true };

    /// Replica 1, which has crashed before, is normal and finds a record damaged.
    fn found() -> Script {
        let mut script = Script::new();
        script.ok(1, O::Crashed);
        script.ok(1, O::StatusChanged { status: Status::Normal, view: 0, primary: false });
        script.ok(1, O::Injected { fault: Fault::BitFlip });
        script.ok(1, FOUND);
        script
    }

    #[test]
    fn what_is_found_and_repaired_passes_and_may_be_damaged_again() {
        let mut script = found();
        script.ok(1, REPAIRED);
        script.ok_at(3 * SECOND, 1, DONE);
        script.ok(1, O::Injected { fault: Fault::LostWrite });
        script.ok(1, FOUND);
        script.ok(1, REPAIRED);
    }

    #[test]
    fn a_finding_without_repair_is_caught_in_normal_status() {
        let mut script = found();
        script.ok_at(SECOND, 1, DONE);
        script.caught_at(2 * SECOND, 1, DONE, NAME, "found and not repaired");

        let mut script = found();
        script.ok(1, O::ViewChangeStarted { view: 1 });
        script.ok_at(2 * SECOND, 1, DONE);

        let mut script = found();
        script.ok(1, O::Crashed);
        script.ok_at(2 * SECOND, 1, DONE);
    }

    #[test]
    fn a_repair_that_does_not_hold_is_caught() {
        let mut script = found();
        script.ok(1, REPAIRED);
        script.caught(1, FOUND, NAME, "damaged again after its repair");

        let mut script = found();
        script.ok(1, REPAIRED);
        script.ok(1, O::Injected { fault: Fault::StaleRead });
        script.ok(1, FOUND);
        script.ok(1, REPAIRED);
        script.ok(1, FOUND);
        script.ok(1, REPAIRED);
        assert_eq!(script.see(Who::World, O::Healed), None);
        script.caught(1, FOUND, NAME, "damaged again after its repair");
    }
}
