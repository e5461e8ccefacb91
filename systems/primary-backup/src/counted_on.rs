//! Counted on: what the primary counts on a backup to hold, that backup has acknowledged.
//!
//! An invariant of this system alone, over an observation of its own. No property in the source could state it, since it is about
//! two replicas.

use vopr::{Context, CustomKind, Invariant, Observation, Violation, kinds};

/// The primary takes it as certain that a replica holds the log up to an op.
pub(crate) static COUNTED_ON: CustomKind<2> = CustomKind::new("counted on", ["replica", "op"]);

/// The invariant; it needs no state, since the world follows what each replica acknowledged.
#[derive(Clone, Debug, Default)]
pub struct CountedOn;

impl Invariant for CountedOn {
    const NAME: &'static str = "counted_on";
    const SENTENCE: &'static str =
        "Counted on: what the primary counts on a backup to hold, that backup has acknowledged.";
    const INTERESTS: u128 = kinds::CUSTOM;
    const RULES: &'static [&'static str] = &["the primary counts on what no backup has acknowledged"];

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Observation::Custom { what } = context.seen.what else { return None };
        let [replica, op] = COUNTED_ON.numbers(&what)?;
        let backup = context.cluster_view.replicas.get(replica as usize)?;
        let holds = backup.acknowledged.map_or(0, |(_, op, _)| op);
        if op <= holds {
            return None;
        }
        context.violation(
            Self::NAME,
            Self::RULES[0],
            format!("at most op {holds}, which replica {replica} acknowledged"),
            format!("the primary counts on replica {replica} to hold op {op}"),
        )
    }
}
