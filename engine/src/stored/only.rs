//! The values of `--only`. A value that can match nothing would let every run pass, so it is an error.

use sim::invariants::check_filter::ONLY;
use sim::invariants::diagnosis;

use crate::base::error::Error;
use crate::stored::ignored;
use crate::stored::named::{self, Named};
use crate::systems::SystemEntry;

/// The entry of [`sim::Case::ignored`] for a value.
pub fn only_entry(system: &SystemEntry, value: &str) -> Result<String, Error> {
    let named = Named::parse(system, value).map_err(Error::Usage)?;
    // A violation gets its diagnosis only after the run has decided to check its rule.
    if named::invariant(&named.rule) == diagnosis::NAME {
        return Err(Error::usage("--only takes an invariant or a rule, and not a diagnosis alone"));
    }
    if let Some(why) = named.never_met(system) {
        return Err(Error::usage(format!("--only would check nothing: {why}")));
    }
    let entry = ignored::stored(system, value, "--only")?;
    named::check_spelling(system, &named.rule, "--only")?;
    Ok(format!("{ONLY}{entry}"))
}
