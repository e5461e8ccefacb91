//! Repeats a case that has ended at a known bug with the [remedy](crate::stored::remedy) of that cause.

use sim::Case;

use crate::cases::cause::Cause;
use crate::stored::known::Known;
use sim::Outcome;

/// Whether the case shows the known bug of its outcome with the remedy, too, so that another bug is behind it.
pub(crate) fn persists(known: &Known, case: &Case, outcome: &Outcome, run: impl FnOnce(&Case) -> Outcome) -> bool {
    let entry_of = |outcome: &Outcome| known.find(&Cause::of(outcome)?);
    let Some(entry) = entry_of(outcome).filter(|_| known.beyond_the_promise(outcome).is_none()) else { return false };
    let Some(mended) = known.remedy(entry).and_then(|remedy| remedy.applied_to(case)) else { return false };
    mended == *case || entry_of(&run(&mended)) == Some(entry)
}
