//! What the invariants share: the trait, their input, the violation, and the history of requests and sessions.

pub(in crate::invariants) mod any_order;
mod by_view;
pub(in crate::invariants) mod context;
pub(in crate::invariants) mod disk_excuses;
pub(in crate::invariants) mod history;
mod nearness;
#[cfg(test)]
mod porcupine_tests;
pub(in crate::invariants) mod scrub_conditions;
pub(in crate::invariants) mod session_history;
mod syncs;
pub(in crate::invariants) mod violation;
pub(in crate::invariants) mod witness;

pub(in crate::invariants) use crate::base::words::entry as short;
pub(in crate::invariants) use crate::protocol::kinds;
pub(in crate::invariants) use by_view::ByView;
pub(in crate::invariants) use context::{Answered, set};
pub use context::{Context, Finish};
pub(super) use nearness::Nearness;
pub(crate) use syncs::Syncs;
pub use violation::Violation;

use std::fmt::Debug;

use crate::base::ids::ReplicaSet;
use crate::config::spec::Config;
use crate::history::{Verdict, Witness};
use crate::protocol::observation::MessageKind;

/// An invariant. Each has its own file, and a line in `invariants!` or in the list of a system (`System::INVARIANTS`). The
/// fields of the type are its state during a run.
pub trait Invariant: Clone + Debug + Default {
    /// The name, for users.
    const NAME: &'static str;
    /// The description; the file begins with the same sentence.
    const SENTENCE: &'static str;
    /// The kinds of observations that it checks, as bits ([`kinds`]).
    const INTERESTS: u128;
    /// Of the observations that a message was sent or delivered, it needs only those of these kinds. Others may be left out.
    const MESSAGES: &'static [MessageKind] = &MessageKind::ALL;
    /// Whether a violation means that something does not happen. Its explanation then ends with the state of each replica.
    const ABSENCE: bool = false;
    /// Whether an invariant of a system judges liars, too. A liar runs the ordinary code, so a bug there shows at its own step
    /// and not in what the liar sends afterwards.
    const OF_LIARS: bool = false;
    /// For an invariant of a system: all of its rules, so that a misspelt rule in `--only` or `System::LOCAL_RULES` is an
    /// error. Write `invariant: rule` for a rule that it reports under the name of another invariant.
    const RULES: &'static [&'static str] = &[];

    /// Whether the invariant is owed at all with this configuration and these liars.
    fn promised(_config: &Config, _liars: ReplicaSet) -> bool {
        true
    }

    /// Prepares for a new run with this configuration. An invariant of your own begins each run as its `Default` value, before this call.
    fn reset(&mut self, _config: &Config, _liars: ReplicaSet) {}

    /// Checks an observation of a correct replica against the state before it, in constant time. Invariants that check
    /// replies or the end of a run have other functions, which `mod.rs` calls by name.
    fn observe(&mut self, _context: &Context<'_>) -> Option<Box<Violation>> {
        None
    }

    /// For an invariant of a system: checks the end of a run, after the faults and the calm period. Return
    /// [`Verdict::Undecided`] if there was nothing to check; the run is then not a pass.
    fn finish(&mut self, _end: &Finish<'_>) -> Verdict {
        Verdict::Valid
    }

    /// For an invariant of a system: the facts behind the violation that `observe` has returned, for `vopr explain`.
    fn witness(&self) -> Option<Witness> {
        None
    }

    /// For an invariant of a system: whether any observation of this run was one that it checks. Reports name the invariants
    /// that never saw any data. Implement it if `observe` skips some observations of its kinds, as is usual with custom ones.
    fn has_data(&self) -> bool {
        true
    }
}
