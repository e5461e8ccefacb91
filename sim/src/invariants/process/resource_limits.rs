//! Resource limits: the memory of a correct replica is bounded, whatever messages it receives.
//!
//! 1. Outside its log a replica holds no more items and bytes (waiting entries and messages) than [`Bounds`] allows.
//! 2. Its log has no more entries after its newest durable checkpoint than the configured slots.
//! 3. It takes in no message that is larger than the limit of the system ([`crate::System::MESSAGE_BYTES_MAX`]): it refuses
//!    such a message before it does anything else with it, for its size or for its sender, and refuses no smaller one for
//!    its size. The world measures every message, so this does not depend on what the replica reports to hold.
//! 4. It does not fill the queue of a link with a bandwidth, if neither end of the link has a fault. Owed without liars, and
//!    until the first view change or crash: after these, whole logs are sent.
//!
//! Always owed. Source: this project's first rule; a flood or an oversized message must not exhaust the memory. The
//! bounds are generous. They detect memory that grows without limit or in proportion to a liar's claims, not constant
//! factors.
//! Not checked: memory that the replica does not report in `Holding`.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds, set};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Observation, RejectReason};

/// The invariant's name.
pub const NAME: &str = "resource_limits";
const INTERESTS: u128 =
    kinds::HOLDING | kinds::APPENDED | kinds::REJECTED | kinds::VIEW_CHANGE_STARTED | kinds::CRASHED;

/// The most bytes that a replica may hold outside its log, in any configuration.
const BYTES_MAX: u64 = 64 << 20;

/// The bounds of a replica's memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The number of items outside the log.
    pub items: u64,
    /// The size of these items in bytes.
    pub bytes: u64,
    /// The number of entries in the log.
    pub entries: u64,
}

impl Bounds {
    /// The bounds for this configuration. Items: four pipelines of every replica, and two whole logs. Bytes: four whole
    /// logs and pipelines of every replica, since a view change holds a log of each, and the proofs of one. Both also
    /// allow for the entries that a replica may request at a time, which can be more than a short log has slots.
    pub fn new(config: &Config) -> Self {
        let cluster = &config.cluster;
        let (replicas, pipeline) = (u64::from(cluster.replicas), u64::from(cluster.pipeline_max));
        let slots = u64::from(cluster.log_slots);
        let entry = cluster.entry_bytes_max();
        let requested = u64::from(cluster.repair_credits) * u64::from(cluster.repair_entries);
        let bytes = (4 * replicas * (slots + pipeline) + requested) * entry;
        Bounds { items: 4 * pipeline * replicas + 2 * slots + requested, bytes: bytes.min(BYTES_MAX), entries: slots }
    }
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct ResourceLimits {
    bounds: Bounds,
    /// The last events in which a replica refused a message for its size, and for its sender.
    too_large_in: u64,
    wrong_sender_in: u64,
    /// Whether whole logs may be sent.
    logs_sent: bool,
}

impl Invariant for ResourceLimits {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Resource limits: the memory of a correct replica is bounded, whatever messages it receives.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        let (bounds, logs_sent) = (Bounds::new(config), !liars.is_empty());
        *self = ResourceLimits { bounds, logs_sent, ..ResourceLimits::default() };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let id = context.id;
        let Bounds { items: items_max, bytes: bytes_max, entries } = self.bounds;
        match context.seen.what {
            Observation::ViewChangeStarted { .. } | Observation::Crashed => {
                self.logs_sent = true;
                None
            }
            Observation::Rejected { why: RejectReason::Oversized, .. } => {
                self.too_large_in = context.seen.event;
                None
            }
            Observation::Rejected { why: RejectReason::WrongSender, .. } => {
                self.wrong_sender_in = context.seen.event;
                None
            }
            Observation::Holding { items, .. } if u64::from(items) > items_max => context.violation(
                NAME,
                "holds too many items",
                format!("{id} holds at most {items_max} items outside its log"),
                format!("it holds {items}"),
            ),
            Observation::Holding { bytes, .. } if bytes > bytes_max => context.violation(
                NAME,
                "holds too many bytes",
                format!("{id} holds at most {bytes_max} bytes outside its log"),
                format!("it holds {bytes}"),
            ),
            Observation::Appended { op, .. } if context.me.op().saturating_sub(context.me.checkpoint) >= entries => {
                context.violation(
                    NAME,
                    "the log is longer than its slots",
                    format!("the log of {id} has at most {entries} entries after its checkpoint"),
                    format!("it appended op {op}; its checkpoint is at op {}", context.me.checkpoint),
                )
            }
            _ => None,
        }
    }
}

impl ResourceLimits {
    /// A message of the first replica to the second was lost because the queue of their link is full.
    pub(crate) fn link_full(
        &self,
        (from, to): (ReplicaId, ReplicaId),
        at: Time,
        event: u64,
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        let sound = |id: ReplicaId| cluster_view.replicas[id.index()].sound;
        if self.logs_sent || !sound(from) || !sound(to) {
            return None;
        }
        Some(Box::new(Violation {
            invariant: NAME,
            rule: "fills a link",
            at,
            event,
            replicas: set([from]),
            expected: format!("{from} sends no more to {to} than the link between them carries"),
            seen: "so many bytes waited for the link that a message was lost".to_owned(),
        }))
    }

    /// A replica has handled a message of this size in this event.
    pub(crate) fn handled(
        &self,
        id: ReplicaId,
        at: Time,
        event: u64,
        bytes: u64,
        bytes_max: u64,
    ) -> Option<Box<Violation>> {
        let too_large = self.too_large_in == event;
        let (rule, seen) = if bytes > bytes_max && !too_large && self.wrong_sender_in != event {
            ("takes in a message that is too large", "it took in")
        } else if bytes <= bytes_max && too_large {
            ("refuses a message that is not too large", "it refused")
        } else {
            return None;
        };
        Some(Box::new(Violation {
            invariant: NAME,
            rule,
            at,
            event,
            replicas: set([id]),
            expected: format!("{id} refuses messages of more than {bytes_max} bytes, and no others for their size"),
            seen: format!("{seen} one of {bytes} bytes"),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::MessageKind;
    use Observation as O;

    #[test]
    fn what_fits_the_bounds_passes_and_one_more_is_caught() {
        let bounds = Bounds::new(&Config::default());
        let items = u32::try_from(bounds.items).unwrap();
        let mut script = Script::new();
        script.ok(0, O::Holding { items, bytes: bounds.bytes });
        script.caught(0, O::Holding { items: items + 1, bytes: 0 }, NAME, "holds too many items");
        script.caught(0, O::Holding { items: 0, bytes: bounds.bytes + 1 }, NAME, "holds too many bytes");
    }

    #[test]
    fn a_replica_with_a_short_log_may_hold_all_that_it_may_request() {
        let mut config = Config::default();
        (config.cluster.log_slots, config.cluster.pipeline_max) = (8, 1);
        (config.cluster.repair_credits, config.cluster.repair_entries) = (8, 32);
        let Bounds { items, bytes, .. } = Bounds::new(&config);
        let kept = 1 + 8 * 32;
        assert!((kept..2 * kept).contains(&items) && bytes >= kept * config.cluster.entry_bytes_max());
    }

    #[test]
    fn a_message_is_refused_for_its_size_if_it_is_too_large_and_only_then() {
        let mut script = Script::new();
        let rule = |script: &Script, event, bytes| {
            script.checkers.handled(ReplicaId(1), 0, event, bytes, 100).map(|violation| violation.rule)
        };
        script.ok(1, O::Rejected { kind: MessageKind::StartView, why: RejectReason::Oversized });
        assert_eq!(rule(&script, 1, 101), None);
        assert_eq!(rule(&script, 1, 100), Some("refuses a message that is not too large"));
        script.ok(1, O::Rejected { kind: MessageKind::StartView, why: RejectReason::WrongSender });
        assert_eq!(rule(&script, 2, 101), None);
        script.ok(1, O::Rejected { kind: MessageKind::StartView, why: RejectReason::OldView });
        assert_eq!(rule(&script, 3, 100), None);
        assert_eq!(rule(&script, 3, 101), Some("takes in a message that is too large"));
    }

    #[test]
    fn a_full_link_between_sound_replicas_is_caught_until_whole_logs_are_sent() {
        let full = |script: &Script| {
            script.checkers.link_full((ReplicaId(0), ReplicaId(2)), 0, 0, &script.cluster_view).map(|it| it.rule)
        };
        let sound = |sound| O::Conditions { hears: ReplicaSet(0b111), sound, delay: 0 };
        let mut script = Script::new();
        script.ok(2, sound(false));
        assert_eq!(full(&script), None);
        script.ok(2, sound(true));
        assert_eq!(full(&script), Some("fills a link"));
        script.ok(1, O::ViewChangeStarted { view: 1 });
        assert_eq!(full(&script), None);
    }

    #[test]
    fn a_log_fills_its_slots_and_no_more() {
        let slots = u64::from(Config::default().cluster.log_slots);
        let mut script = Script::new();
        script.append(1, 1..=slots);
        script.caught(1, Script::appended(slots + 1, 0), NAME, "the log is longer than its slots");
    }
}
