//! The names of the release bedf03e, for programs that were written against it. Nothing here uses them.

use sim::Time;

use crate::script::Setup;

#[doc(hidden)]
impl Setup<'_> {
    pub fn patience(&mut self) -> Time {
        self.long_absence()
    }
}
