//! Paths of an earlier release. [`SystemEntry::description`] takes their place.

use super::SystemEntry;
use crate::base::error::Error;
pub use crate::base::system_file::SYSTEM as NAME;

pub fn try_out(system: &str) -> Result<(), Error> {
    if system == NAME { SystemEntry::find(system)?.try_out() } else { Ok(()) }
}

pub fn difference(case: &sim::Case) -> Option<String> {
    SystemEntry::find(&case.system).ok()?.description()?.difference(case)
}
