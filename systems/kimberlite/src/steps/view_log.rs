//! View log: a backup that is normal in a view has the log of that view's primary, or the beginning of it.
//!
//! 1. The primary has started the view.
//! 2. The backup has no entry that the primary has not had in that view.
//! 3. It has all entries that the view started with. Its next vote says that it was normal in this view, and outranks all
//!    logs of earlier views, even those with more committed entries.
//!
//! Source: "Viewstamped Replication Revisited", section 4.2, step 5: a backup replaces its log by that of the StartView.
//! It holds for a liar, too, whose log is that of the ordinary code.

use std::collections::BTreeMap;

use sim::{Config, Context, EntryHash, Invariant, Observation, ReplicaSet, Status, Violation, kinds};

const NAME: &str = "view_log";
const UNSTARTED: &str = "is normal in a view that no primary has started";
const SHORT: &str = "lacks entries that its view started with";
const FOREIGN: &str = "has an entry that the log of its view does not have";

/// The invariant.
#[derive(Clone, Debug, Default)]
pub struct ViewLog {
    /// For each view that a primary has started: the number of entries that it started with, and all its entries.
    views: BTreeMap<u64, (u64, Vec<EntryHash>)>,
}

impl Invariant for ViewLog {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "View log: a backup that is normal in a view has the log of that view's primary, or the beginning of it.";
    const INTERESTS: u128 = kinds::VIEW_STARTED | kinds::APPENDED;
    const OF_LIARS: bool = true;
    const RULES: &'static [&'static str] = &[UNSTARTED, SHORT, FOREIGN];

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.views.clear();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let me = context.me;
        match context.seen.what {
            Observation::ViewStarted { view, primary: true, .. } => {
                self.views.entry(view).or_insert_with(|| (me.op(), me.log.iter().map(|held| held.entry).collect()));
                None
            }
            Observation::ViewStarted { view, .. } if view > 0 => self.follows(context, view),
            // `log_consistency` has a rule for an entry that is out of its place.
            Observation::Appended { op, entry, .. } if me.status == Status::Normal && op == me.op() + 1 => {
                if !me.primary {
                    return self.holds(context, me.view, op, entry);
                }
                self.views.get_mut(&me.view)?.1.push(entry);
                None
            }
            _ => None,
        }
    }
}

impl ViewLog {
    fn follows(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let Context { id, me, .. } = *context;
        let Some((started_with, _)) = self.views.get(&view) else {
            return context.violation(
                NAME,
                UNSTARTED,
                format!("{id} follows the primary of view {view} when that has started it"),
                "it did so before".to_owned(),
            );
        };
        let other = me.log.last().and_then(|last| self.holds(context, view, me.op(), last.entry));
        if other.is_some() || me.op() >= *started_with {
            return other;
        }
        context.violation(
            NAME,
            SHORT,
            format!("{id} has the {started_with} entries of the start of view {view} when it is normal there"),
            format!("its log ends at op {}", me.op()),
        )
    }

    /// An entry's hash covers all entries before it.
    fn holds(&self, context: &Context<'_>, view: u64, op: u64, entry: EntryHash) -> Option<Box<Violation>> {
        let (_, log) = self.views.get(&view)?;
        if log.get(op as usize - 1) == Some(&entry) {
            return None;
        }
        context.violation(
            NAME,
            FOREIGN,
            format!("the log of {} is that of the primary of view {view}", context.id),
            format!("it differs at op {op} or before"),
        )
    }
}
