//! Repeats a case that has ended at a known cause with the [remedy](crate::stored::remedy) of that cause.

use sim::world::input::RunInput;

use crate::cases::cause::{Cause, Stepped};
use crate::stored::known::Known;

/// Whether the case shows the known cause of its outcome with the remedy, too, so that another bug is behind it.
pub(crate) fn persists(
    known: &Known,
    input: &RunInput,
    outcome: &Stepped,
    run: impl FnOnce(&RunInput) -> Stepped,
) -> bool {
    let entry_of = |outcome: &Stepped| known.find(&Cause::of(outcome)?);
    let Some(entry) = entry_of(outcome).filter(|_| known.beyond_the_promise(outcome).is_none()) else { return false };
    let Some(plain) = known.remedy(entry).and_then(|remedy| remedy.applied_to(&input.plain)) else { return false };
    plain == input.plain || entry_of(&run(&RunInput { plain, ..input.clone() })) == Some(entry)
}
